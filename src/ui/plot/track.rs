//! Placement of horizontal bars with CSS lengths.

use faultline_model::format_decimal;

use super::Scale;

/// The horizontal axis of a bar chart or timeline that is drawn with HTML elements.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Track {
    scale: Scale,
    unit: &'static str,
}

/// The position of a bar on a [`Track`], as CSS lengths.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Extent {
    /// The distance from the start of the track.
    pub left: String,
    /// The length of the bar.
    pub width: String,
}

impl Track {
    /// Creates a track on which the values `from..=to` fill the parent element.
    pub fn relative(from: f64, to: f64) -> Track {
        Track { scale: Scale::linear((from, to), (0.0, 100.0)), unit: "%" }
    }

    /// Creates a track for the values `0..=length`, with a fixed number of pixels per unit.
    pub fn fixed(length: f64, unit_px: f64) -> Track {
        Track { scale: Scale::linear((0.0, length), (0.0, length * unit_px)), unit: "px" }
    }

    /// Returns the CSS length from the start of the track to `value`.
    pub fn offset(&self, value: f64) -> String {
        self.css_length(self.scale.position(value))
    }

    /// Returns the bar between two values, clipped to the track. It has no width if `until` precedes `from`.
    pub fn extent(&self, from: f64, until: f64) -> Extent {
        let (left, right) = (self.scale.position(from), self.scale.position(until));
        Extent { left: self.css_length(left), width: self.css_length((right - left).max(0.0)) }
    }

    fn css_length(&self, length: f64) -> String {
        format_decimal((length * 1e3).round() as u64, 3) + self.unit
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn css(Extent { left, width }: Extent) -> [String; 2] {
        [left, width]
    }

    #[test]
    fn relative_bars_are_clipped_percentages() {
        let track = Track::relative(100.0, 400.0);
        assert_eq!(css(track.extent(200.0, 250.0)), ["33.333%", "16.667%"]);
        assert_eq!(css(track.extent(250.0, 999.0)), ["50%", "50%"]);
        assert_eq!(css(track.extent(250.0, 200.0)), ["50%", "0%"]);
    }

    #[test]
    fn fixed_bars_are_in_pixels() {
        let track = Track::fixed(4.0, 58.0);
        assert_eq!(css(track.extent(1.0, 3.0)), ["58px", "116px"]);
        assert_eq!(track.offset(4.0), "232px");
    }
}
