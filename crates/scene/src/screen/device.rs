//! The room for a screen: its size, and the places of its title, app and buttons.

use super::DeviceKind;
use crate::geometry::{Point, Rect, point, rect};
use crate::requirements::raise;
use crate::{Font, MIN_HANDLE_DISTANCE};

const BUTTON_GAP: f64 = 4.0;
/// The margin on each side of a button's text.
const BUTTON_PADDING: f64 = 5.0;
/// The width up to which a device grows to keep a button's text on one line.
const MIN_BUTTON_WRAP: f64 = 84.0;

/// One size of screen. All lengths are in pixels.
#[derive(Debug, PartialEq)]
pub(crate) struct ScreenSize {
    /// The size of a phone, unless its contents need more.
    pub phone: Point,
    pub font: Font,
    /// The side of a machine whose props have the same size, and of the user's drawing.
    pub art: f64,
}

const fn size(width: f64, height: f64, font: f64, art: f64) -> ScreenSize {
    ScreenSize { phone: point(width, height), font: Font::bold(font), art }
}

/// The number of [`SIZES`] at which the user is drawn beside the device.
pub(crate) const LARGE_SIZES: usize = 3;

/// The sizes from best to worst.
pub(crate) static SIZES: [ScreenSize; 8] = [
    size(236.0, 420.0, 20.0, 104.0),
    size(204.0, 344.0, 18.0, 90.0),
    size(172.0, 264.0, 16.0, 76.0),
    size(128.0, 232.0, 14.0, 64.0),
    size(110.0, 204.0, 14.0, 64.0),
    size(98.0, 156.0, 14.0, 52.0),
    size(84.0, 124.0, 14.0, 44.0),
    size(84.0, 100.0, 14.0, 44.0),
];

/// The least room that an app needs during a run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ScreenNeeds {
    pub kind: DeviceKind,
    /// The app's width and height, in ems.
    pub ems: Point,
}

impl ScreenNeeds {
    /// Makes room for `other`. Returns `true` if that took more room.
    pub fn include(&mut self, other: ScreenNeeds) -> bool {
        raise(&mut self.ems.x, other.ems.x) | raise(&mut self.ems.y, other.ems.y)
    }
}

/// The measurements of a device.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Device {
    pub kind: DeviceKind,
    pub size: Point,
    pub font: Font,
    /// The side of the user's drawing, or `None` if the user appears in the title bar.
    pub user: Option<f64>,
    /// The distance from the device's edge to its contents.
    margin: f64,
    button_height: f64,
    button_columns: usize,
    button_rows: usize,
}

impl Device {
    /// Measures a device with `slots` buttons, each of which may have any of the given texts.
    pub fn measure(scale: &ScreenSize, needs: ScreenNeeds, texts: &[String], slots: usize) -> Device {
        let (font, is_large) = (scale.font, scale.font.size > 14.0);
        let size = match needs.kind {
            DeviceKind::Browser if is_large => point(scale.phone.x * 1.2, scale.phone.y * 0.85),
            _ => scale.phone,
        };
        let margin = if is_large { font.size } else { 7.0 };
        let width = (size.x - 2.0 * margin).max(needs.ems.x * font.size);
        let mut button = point(MIN_HANDLE_DISTANCE - BUTTON_GAP, 0.0);
        for text in texts {
            let lines = font.wrap(text, (width - 2.0 * BUTTON_PADDING).max(MIN_BUTTON_WRAP));
            button.x = button.x.max(font.widest(&lines) + 2.0 * BUTTON_PADDING);
            button.y = button.y.max(lines.len() as f64 * font.line_height() + font.size);
        }
        let button_columns = if 2.0 * button.x + BUTTON_GAP <= width { 2 } else { 1 };
        let mut device = Device {
            kind: needs.kind,
            size: point(width.max(button.x) + 2.0 * margin, size.y),
            font,
            user: is_large.then_some(scale.art),
            margin,
            button_height: button.y,
            button_columns,
            button_rows: slots.div_ceil(button_columns),
        };
        let app = device.app(rect(0.0, 0.0, size.x, size.y));
        device.size.y += (needs.ems.y * font.size - app.height).max(0.0);
        device
    }

    /// Returns the distance by which the user sticks out at the side.
    pub fn overhang(self) -> f64 {
        self.user.map_or(0.0, |side| side * 0.72)
    }

    /// Returns `true` if there is room for a phone's notch.
    pub fn has_notch(self) -> bool {
        self.kind == DeviceKind::Phone && self.size.y >= 200.0
    }

    /// Returns the bounds of the title, on a device with the given bounds.
    pub fn title(self, bounds: Rect) -> Rect {
        let top = if self.has_notch() { self.margin + self.font.size * 0.6 } else { self.margin * 0.7 };
        Rect { y: bounds.y + top, height: self.font.size * 1.6, ..bounds.inflated(-self.margin) }
    }

    /// Returns the room between the title and the buttons.
    pub fn app(self, bounds: Rect) -> Rect {
        let mut rest = bounds.inflated(-self.margin);
        rest.take_top(self.title(bounds).bottom() + self.margin / 2.0 - rest.y);
        rest.take_bottom(self.button_room());
        rest
    }

    /// Returns the height that is reserved for buttons.
    pub fn button_room(self) -> f64 {
        if self.button_rows == 0 { 0.0 } else { self.buttons_height(self.button_rows) + self.margin / 2.0 }
    }

    /// Returns the bounds of one of `count` buttons. They read from the top.
    pub fn button(self, bounds: Rect, index: usize, count: usize) -> Rect {
        let (inner, columns) = (bounds.inflated(-self.margin), self.button_columns);
        let (row, column) = (index / columns, index % columns);
        let pitch = (inner.width + BUTTON_GAP) / (count - row * columns).min(columns) as f64;
        let y = inner.bottom() - self.buttons_height(count.div_ceil(columns) - row);
        rect(inner.x + column as f64 * pitch, y, pitch - BUTTON_GAP, self.button_height)
    }

    fn buttons_height(self, rows: usize) -> f64 {
        let pitch = (self.button_height + BUTTON_GAP).max(MIN_HANDLE_DISTANCE);
        (rows - 1) as f64 * pitch + self.button_height
    }
}
