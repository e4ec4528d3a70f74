//! How large the stage is drawn, and in which colors.

use super::geometry::RADIUS;
use crate::session::Session;
use crate::ui::*;
use crate::widgets::use_theme;

/// A stage that is no higher than this is not enlarged, pixels.
const LOW: f64 = 240.0;

/// How large the stage is drawn.
pub struct Measure {
    pub plain: Memo<bool>,
    pub scale: Memo<f64>,
    /// The field's size in the stage's own measure.
    pub units: Signal<(f64, f64)>,
}

pub fn measure(session: Session, field: Signal<(f64, f64)>, count: Memo<usize>) -> Measure {
    let plain = Memo::new(move |_| session.is_simplified());
    let scale = Memo::new(move |_| if plain.get() { enlarged(count.get(), field.get()) } else { 1.0 });
    let units = Signal::derive(move || {
        let ((width, height), scale) = (field.get(), scale.get());
        (width / scale, height / scale)
    });
    Measure { plain, scale, units }
}

/// How many pixels one of the stage's is where the learner reads it in plain words: letters have 15 at least, but
/// where a phone or a low frame has no room for them.
fn enlarged(nodes: usize, (width, height): (f64, f64)) -> f64 {
    let most = (height / LOW).max(1.0);
    let wanted: f64 = match nodes {
        13.. => 1.0,
        3.. if width < 620.0 => 1.0,
        _ if width < 620.0 => 1.25,
        8.. => 1.25,
        _ => 1.45,
    };
    wanted.min(most)
}

/// The radius of that many nodes there, where there is room.
pub fn large(nodes: usize) -> f64 {
    match nodes {
        0..=3 => 52.0,
        4..=7 => 40.0,
        _ => RADIUS,
    }
}

/// The colors in force.
pub fn colors() -> Memo<(u8, bool)> {
    let themes = use_theme();
    let dark = use_media_query("(prefers-color-scheme: dark)");
    Memo::new(move |_| (themes.0.get() as u8, dark.get()))
}
