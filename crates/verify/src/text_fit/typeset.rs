//! Breaks formatted text into lines the way a browser does.

use faultline_course::Inline;
use faultline_scene::Weight;

/// The width of a character of inline code, in ems of the surrounding text.
const CODE_ADVANCE: f64 = 0.52;
/// The width of the arrow after a link, in ems.
const LINK_ARROW: f64 = 0.85;

/// The type and the width of a column of text, in pixels.
#[derive(Clone, Copy)]
pub(super) struct Style {
    pub size: f64,
    pub line_height: f64,
    pub weight: Weight,
    pub width: f64,
}

impl Style {
    pub fn text_width(self, text: &str) -> f64 {
        self.weight.width(text, self.size)
    }

    pub fn plain_height(self, text: &str) -> f64 {
        self.height(&[Inline::Text(text.to_owned())])
    }

    /// Returns the height of a paragraph, which breaks after spaces and hyphens.
    pub fn height(self, text: &[Inline]) -> f64 {
        let glyphs = self.glyphs(text);
        let words = glyphs.split_inclusive(|(c, _)| matches!(c, ' ' | '-')).map(|word| {
            let space = word.last().filter(|(c, _)| *c == ' ').map_or(0.0, |(_, width)| *width);
            (word.iter().map(|(_, width)| width).sum::<f64>() - space, space)
        });
        self.wrapped_height(words)
    }

    /// Returns the height of a row of items that wraps. Each is given as its width and the space after it.
    pub fn wrapped_height(self, items: impl Iterator<Item = (f64, f64)>) -> f64 {
        let (mut lines, mut x) = (0.0, f64::INFINITY);
        for (width, space) in items {
            if x + width > self.width {
                (lines, x) = (lines + 1.0, 0.0);
            }
            x += width + space;
        }
        lines * self.line_height
    }

    /// Returns each character with its width.
    fn glyphs(self, text: &[Inline]) -> Vec<(char, f64)> {
        let bold = Style { weight: Weight::Bold, ..self };
        let measure = |style: Style, text: &str| -> Vec<_> {
            text.chars().map(|c| (c, style.text_width(c.encode_utf8(&mut [0; 4])))).collect()
        };
        let glyphs = |inline: &Inline| match inline {
            Inline::Text(text) | Inline::Formula(text) => measure(self, text),
            Inline::Term { text, .. } => measure(bold, text),
            Inline::Emphasis(inner) => self.glyphs(inner),
            Inline::Strong(inner) => bold.glyphs(inner),
            Inline::Code(text) => text.chars().map(|c| (c, CODE_ADVANCE * self.size)).collect(),
            Inline::Link { text, .. } => [self.glyphs(text), vec![('↗', LINK_ARROW * self.size)]].concat(),
        };
        text.iter().flat_map(glyphs).collect()
    }
}
