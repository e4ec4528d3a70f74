//! Attribute values that select colors from `style/tokens.css`.

use faultline_model::Hue;

/// Returns the `data-hue` value for a hue.
pub fn hue_attr(hue: Hue) -> &'static str {
    match hue {
        Hue::Blue => "blue",
        Hue::Amber => "amber",
        Hue::Pink => "pink",
        Hue::Slate => "slate",
        Hue::Violet => "violet",
        Hue::Teal => "teal",
        Hue::Green => "green",
        Hue::Red => "red",
        Hue::Gray => "gray",
    }
}
