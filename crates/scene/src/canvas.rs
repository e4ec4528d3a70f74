//! The size of the picture.

use std::fmt;

use faultline_model::FigureKind;

use crate::geometry::{Point, point};

/// The smallest canvas that screens and figures are composed for, including its spare height, in CSS pixels.
const MIN_COMPOSED_SIZE: Point = point(390.0, 388.0);

/// The windows in which every lesson is checked.
pub const MAIN_WINDOWS: [Window; 3] = [Window::PHONE, Window::LAPTOP, Window::EMBED];

/// The windows in which the built-in lessons are checked for a release. After [`MAIN_WINDOWS`], they are another laptop,
/// two monitors, a tablet held both ways, a small phone, and presentations on a 4:3 and a 16:9 projector.
pub const WINDOWS: [Window; 11] = [
    Window::PHONE,
    Window::LAPTOP,
    Window::EMBED,
    Window::new(1280, 720),
    Window::MONITOR,
    Window::new(1920, 950),
    Window::new(820, 1100),
    Window::new(1024, 768),
    Window::new(360, 640),
    Window::presenting(1024, 768),
    Window::presenting(1920, 1080),
];

/// The smallest area that a presentation is laid out for, in pixels before magnification. On a 1024×768
/// projector, the stage's smallest labels are then 20 pixels high.
const PRESENTATION_SIZE: (f64, f64) = (720.0, 540.0);
/// The height that the text on a phone can give up to a crowded picture, in pixels.
const SPARE_HEIGHT: f64 = 56.0;
/// The height of the picture above the text on an upright tablet, in pixels.
const TABLET_HEIGHT: f64 = 560.0;

/// A browser window that shows a lesson. It's displayed as `1440x900`, `700x560-embed` or `1024x768-present`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// The width, in CSS pixels.
    pub width: u32,
    /// The height, in CSS pixels.
    pub height: u32,
    /// The kind of page.
    pub mode: WindowMode,
}

/// The kind of page in a [`Window`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WindowMode {
    /// The ordinary lesson page.
    Page,
    /// A lesson in a frame on a course page.
    Embed,
    /// Presentation mode.
    Presentation,
}

impl WindowMode {
    /// Returns the text that follows the size in a window's name.
    pub fn suffix(self) -> &'static str {
        match self {
            WindowMode::Page => "",
            WindowMode::Embed => "-embed",
            WindowMode::Presentation => "-present",
        }
    }
}

impl Window {
    /// A small laptop, below the browser's own bars. Pictures are designed and reviewed at this size.
    pub const LAPTOP: Window = Window::new(1366, 650);
    /// A phone with its toolbars showing.
    pub const PHONE: Window = Window::new(390, 664);
    /// The embed snippet in a course page's column.
    pub const EMBED: Window = Window { width: 700, height: 560, mode: WindowMode::Embed };
    /// A desktop monitor.
    pub const MONITOR: Window = Window::new(1440, 900);

    /// Creates a window with the ordinary lesson page.
    pub const fn new(width: u32, height: u32) -> Window {
        Window { width, height, mode: WindowMode::Page }
    }

    /// Creates a window in presentation mode.
    pub const fn presenting(width: u32, height: u32) -> Window {
        Window { width, height, mode: WindowMode::Presentation }
    }

    /// Returns the least height of a machine in a scene of up to seven, in pixels before magnification.
    pub fn min_machine_height(self) -> f64 {
        match (self.mode, self.width, self.height) {
            (WindowMode::Page, 1440.., 900..) => 80.0,
            (WindowMode::Page, 1280.., 650..) | (WindowMode::Page, 820.., 1000..) => 64.0,
            _ => 40.0,
        }
    }

    /// Returns the factor by which the page is magnified, which is 1 outside of presentation mode.
    pub fn magnification(self) -> f64 {
        let (width, height) = (f64::from(self.width), f64::from(self.height));
        let factor = (width / PRESENTATION_SIZE.0).min(height / PRESENTATION_SIZE.1);
        if self.mode == WindowMode::Presentation { factor.max(1.0) } else { 1.0 }
    }
}

impl fmt::Display for Window {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}x{}{}", self.width, self.height, self.mode.suffix())
    }
}

/// The area available to the picture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Canvas {
    /// The width, in CSS pixels.
    pub width: f64,
    /// The height, in CSS pixels.
    pub height: f64,
    /// The height that a layout may add if its machines would otherwise be too small, in CSS pixels.
    pub spare_height: f64,
}

impl Canvas {
    /// Returns the height nearest to `wanted` that the picture can have.
    pub(crate) fn nearest_height(self, wanted: f64) -> f64 {
        // `clamp` would add the formatting of floats to every lesson's download.
        wanted.max(self.height).min(self.height + self.spare_height)
    }

    /// Creates a canvas that can't grow.
    pub const fn new(width: f64, height: f64) -> Canvas {
        Canvas { width, height, spare_height: 0.0 }
    }

    /// Returns the picture's size on the lesson page, before magnification. A lower pane is a chart or a
    /// space-time diagram.
    ///
    /// This mirrors `shell.css`, `embed.css` and `present.css`, and end-to-end tests check that they agree.
    pub fn lesson(window: Window, has_lower_pane: bool) -> Canvas {
        let [width, height] = [window.width, window.height].map(|it| f64::from(it) / window.magnification());
        let page_text = if window.width < 1200 { 360.0 } else { 440.0 };
        // The bars are the header or the footer, and the playback bar.
        let (text_pane, bars, lower_pane) = match (window.mode, window.width, window.height) {
            (WindowMode::Embed, 600.., _) => ((width * 0.38).min(width - 390.0).min(400.0), 84.0, 132.0),
            (_, ..700, _) => {
                let height = if has_lower_pane { 320.0 } else { (height / 2.0).clamp(320.0, 440.0) };
                let spare_height = if has_lower_pane || window.height < 620 { 0.0 } else { SPARE_HEIGHT };
                return Canvas { width, height, spare_height };
            }
            (WindowMode::Presentation, ..) => ((width * 0.33).clamp(290.0, 340.0), 44.0, 124.0),
            (_, ..1100, 1000..) => return Canvas::new(width, TABLET_HEIGHT),
            (_, _, ..800) => (page_text, 96.0, 150.0),
            _ => (page_text, 124.0, 220.0),
        };
        let height = height - bars - if has_lower_pane { lower_pane } else { 0.0 };
        Canvas::new((width - text_pane).round(), height.round())
    }

    /// Enlarges the canvas to the smallest size that holds a casting's screens and its figure, which can't shrink as
    /// machines and queues do. The page scales such a picture down.
    #[must_use]
    pub fn enlarged_for(self, has_screens: bool, figure: Option<FigureKind>) -> Canvas {
        let cramps_figure =
            self.width < MIN_COMPOSED_SIZE.x && figure.is_some_and(|it| it != FigureKind::Queues);
        if !has_screens && !cramps_figure {
            return self;
        }
        let height = self.height.max(MIN_COMPOSED_SIZE.y - self.spare_height);
        Canvas { width: self.width.max(MIN_COMPOSED_SIZE.x), height, ..self }
    }

    /// Returns `true` if the picture is so narrow that templates take their tall form, and notes go in a band.
    pub fn is_phone(self) -> bool {
        self.width < 560.0
    }

    /// Returns `true` if the picture is as wide as on a laptop, and so has room for large type.
    pub(crate) fn is_roomy(self) -> bool {
        self.width >= 800.0
    }

    /// Returns `true` if the picture is as tall as on a monitor, and so can afford margins and a large banner.
    pub(crate) fn is_lofty(self) -> bool {
        self.is_roomy() && self.height >= 680.0
    }

    /// Returns the side of a drawing below which a machine shrinks only as the last resort. It gives a server the height
    /// of [`Window::min_machine_height`].
    pub(crate) fn least_art(self) -> f64 {
        if self.width >= 1000.0 && self.height >= 550.0 {
            94.0
        } else if self.is_roomy() {
            75.0
        } else {
            47.0
        }
    }

    /// Returns the side of a drawing that a figure shrinks to make room for.
    pub(crate) fn typical_art(self) -> f64 {
        if self.is_roomy() { 94.0 } else { 56.0 }
    }
}
