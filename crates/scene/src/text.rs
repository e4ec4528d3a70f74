//! Text measurement and wrapping, from the metrics of the typeface (Figtree).

/// The characters beyond ASCII that have an entry in [`ADVANCES`].
const EXTRA: &str = "·–‘’“”…×−¿¡í";

/// Advance widths at each [`Weight`], in units of 1/200 em, for printable ASCII and then [`EXTRA`].
///
/// All digits have the width of the widest, so that a changing number doesn't change the layout. Kerning
/// is ignored, since it only makes text narrower.
#[rustfmt::skip]
const ADVANCES: [[u8; 107]; 3] = [
    [
        49, 60, 64, 126, 113, 157, 129, 40, 70, 70, 96, 125, 45, 83, 42, 78, 128, 128, 128, 128,
        128, 128, 128, 128, 128, 128, 51, 52, 125, 125, 125, 101, 198, 135, 122, 144, 138, 118, 109, 152,
        150, 54, 103, 122, 104, 169, 155, 155, 116, 156, 125, 123, 110, 141, 139, 192, 123, 121, 128, 65,
        78, 65, 110, 88, 44, 102, 117, 108, 117, 109, 74, 117, 112, 46, 54, 97, 44, 170, 112, 116,
        118, 116, 68, 93, 76, 112, 104, 157, 95, 105, 98, 77, 51, 77, 113, 51, 110, 36, 36, 66,
        66, 123, 125, 125, 93, 59, 46,
    ],
    [
        49, 62, 76, 126, 112, 161, 130, 46, 74, 74, 97, 126, 49, 83, 47, 83, 129, 129, 129, 129,
        129, 129, 129, 129, 129, 129, 57, 58, 126, 126, 126, 102, 199, 140, 123, 145, 139, 118, 111, 150,
        150, 57, 108, 129, 106, 171, 155, 157, 119, 157, 128, 122, 115, 141, 143, 195, 131, 126, 127, 68,
        83, 68, 114, 88, 50, 105, 119, 109, 119, 111, 77, 120, 113, 50, 57, 104, 48, 173, 113, 117,
        120, 118, 73, 94, 79, 113, 109, 163, 103, 112, 97, 79, 52, 79, 126, 52, 111, 41, 41, 77,
        77, 135, 126, 126, 94, 60, 50,
    ],
    [
        48, 63, 83, 127, 111, 163, 130, 49, 77, 77, 98, 127, 52, 82, 50, 87, 130, 130, 130, 130,
        130, 130, 130, 130, 130, 130, 61, 61, 127, 127, 127, 103, 199, 143, 123, 145, 140, 118, 111, 149,
        150, 58, 111, 134, 108, 172, 155, 158, 121, 158, 129, 122, 117, 141, 145, 197, 136, 130, 127, 69,
        87, 69, 117, 87, 53, 107, 120, 110, 119, 111, 79, 121, 114, 53, 59, 108, 50, 175, 114, 117,
        121, 119, 76, 94, 81, 114, 112, 167, 108, 116, 96, 79, 52, 79, 134, 52, 111, 44, 44, 83,
        83, 142, 127, 127, 94, 60, 53,
    ],
];

/// A weight of the typeface.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight {
    /// 400, for the text beside the stage.
    Normal,
    /// 600.
    Semibold,
    /// 700.
    Bold,
}

impl Weight {
    /// Returns the width of `text` at a type size, without kerning. Both are in pixels.
    pub fn width(self, text: &str, size: f64) -> f64 {
        let advances = &ADVANCES[self as usize];
        let advance = |c: char| match c {
            ' '..='~' => advances[c as usize - 32],
            _ => match EXTRA.chars().position(|extra| extra == c) {
                Some(index) => advances[95 + index],
                None if c.is_lowercase() => 124,
                // Accented capitals, and symbols that come from a fallback typeface.
                None => 190,
            },
        };
        f64::from(text.chars().map(|c| u32::from(advance(c))).sum::<u32>()) * size / 200.0
    }
}

/// A type size and weight on the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Font {
    /// The size, in pixels.
    pub size: f64,
    /// Whether the weight is 700 rather than 600.
    pub bold: bool,
}

impl Font {
    pub(crate) const fn regular(size: f64) -> Font {
        Font { size, bold: false }
    }

    pub(crate) const fn bold(size: f64) -> Font {
        Font { size, bold: true }
    }

    /// Returns an upper bound on the width of `text`, in pixels.
    pub fn width(self, text: &str) -> f64 {
        let weight = if self.bold { Weight::Bold } else { Weight::Semibold };
        weight.width(text, self.size)
    }

    /// Returns the distance between the baselines of consecutive lines, in pixels.
    pub(crate) fn line_height(self) -> f64 {
        (self.size * 1.25).round()
    }

    /// Breaks `text` at spaces into lines no wider than `width`. A word that is too wide gets its own line, and a
    /// final digit stays with the word before it, as in "Acceptor 1".
    pub(crate) fn wrap(self, text: &str, width: f64) -> Vec<&str> {
        let mut lines = vec![];
        let mut rest = text.trim();
        while self.width(rest) > width + SLACK {
            let strands_digit = |index: &usize| matches!(rest.as_bytes()[index + 1..], [b'0'..=b'9']);
            let mut breaks = rest.match_indices(' ').map(|(index, _)| index).filter(|it| !strands_digit(it));
            let Some(first) = breaks.next() else { break };
            let end =
                breaks.take_while(|&end| self.width(&rest[..end]) <= width + SLACK).last().unwrap_or(first);
            // Break at a separator if there is one. It is redundant there, so it is dropped.
            let end = rest[..end].rfind(" · ").unwrap_or(end);
            lines.push(rest[..end].trim_end_matches([' ', '·']));
            rest = rest[end..].trim_start_matches([' ', '·']);
        }
        lines.extend((!rest.is_empty()).then_some(rest));
        lines
    }

    /// Returns the width of the widest line.
    pub(crate) fn widest(self, lines: &[&str]) -> f64 {
        lines.iter().map(|line| self.width(line)).fold(0.0, f64::max)
    }

    /// Shortens `text` with an ellipsis to fit in `width`, or returns `None` if it already fits.
    pub(crate) fn elide(self, text: &str, width: f64) -> Option<String> {
        if self.width(text) <= width + SLACK {
            return None;
        }
        let (mut short, room) = (text.to_owned(), width - self.width("…"));
        while self.width(&short) > room && short.pop().is_some() {}
        Some(short.trim_end().to_owned() + "…")
    }
}

/// The tolerance for rounding errors when text is measured twice, in pixels.
const SLACK: f64 = 0.01;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_final_digit_is_not_left_alone_on_a_line() {
        assert_eq!(Font::bold(14.0).wrap("Old acceptor 1", 1.0), ["Old", "acceptor 1"]);
    }
}
