//! Serialization of frames as SVG. All text passes through [`escape`].

use std::fmt::{self, Write};
use std::ops::Range;

use faultline_i18n::tr;
use faultline_model::Hue;
use faultline_model::text::escape;

use crate::annotations::REPLACED_OUTCOME;
use crate::mark::{Align, Mark, Shape};
use crate::{Frame, Item, Key, Point, art};

/// Returns a hue's name in the style sheet's `data-hue` attribute.
pub fn hue_name(hue: Hue) -> &'static str {
    match hue {
        Hue::Blue => "blue",
        Hue::Amber => "amber",
        Hue::Pink => "pink",
        Hue::Violet => "violet",
        Hue::Teal => "teal",
        Hue::Green => "green",
        Hue::Red => "red",
        Hue::Gray => "gray",
        Hue::Slate => "slate",
    }
}

/// A coordinate, displayed to a tenth of a pixel. This is several times faster than formatting a float, and keeps
/// the standard library's code for that out of a lesson's first download.
#[derive(Clone, Copy, Debug)]
pub struct Px(pub f64);

impl fmt::Display for Px {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tenths = (self.0 * 10.0).round() as i32;
        let (sign, whole, tenth) = (if tenths < 0 { "-" } else { "" }, tenths.abs() / 10, tenths.abs() % 10);
        if tenth == 0 { write!(f, "{sign}{whole}") } else { write!(f, "{sign}{whole}.{tenth}") }
    }
}

impl fmt::Display for Point {
    /// Formats the point as in SVG path data: `12.5 40`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", Px(self.x), Px(self.y))
    }
}

impl Mark {
    fn write(&self, out: &mut String, changed: bool) -> fmt::Result {
        let mut attributes = format!(r#"class="{}{}""#, self.class, if changed { " changed" } else { "" });
        if let Some(hue) = self.hue {
            write!(attributes, r#" data-hue="{}""#, hue_name(hue))?;
        }
        match &self.shape {
            Shape::Rect(bounds, radius) => {
                let [x, y, width, height, radius] =
                    [bounds.x, bounds.y, bounds.width.max(0.0), bounds.height.max(0.0), *radius].map(Px);
                write!(
                    out,
                    r#"<rect {attributes} x="{x}" y="{y}" width="{width}" height="{height}" rx="{radius}"/>"#
                )
            }
            Shape::Polyline(points) => {
                write!(out, r#"<path {attributes} d="M"#)?;
                points.iter().try_for_each(|point| write!(out, " {point}"))?;
                write!(out, r#""/>"#)
            }
            Shape::Curve([a, b, c, d]) => write!(out, r#"<path {attributes} d="M{a}C{b} {c} {d}"/>"#),
            Shape::Dots(points, diameter) => {
                write!(out, r#"<path {attributes} stroke-width="{}" d=""#, Px(*diameter))?;
                // Relative moves repeat in a grid of dots, so a prerendered page compresses well. Rounding the
                // positions rather than the moves keeps errors from adding up.
                let mut last = Point::default();
                for dot in points {
                    let [x, y] = [dot.x, dot.y].map(|it| (it * 10.0).round() / 10.0);
                    write!(out, "m{} {}h0", Px(x - last.x), Px(y - last.y))?;
                    last = Point { x, y };
                }
                write!(out, r#""/>"#)
            }
            Shape::Text(at, align, font, text) => {
                let anchor = match align {
                    Align::Left => "start",
                    Align::Center => "middle",
                    Align::Right => "end",
                };
                // Browsers disagree about `dominant-baseline`, so center the capitals by hand.
                let [x, y, size] = [at.x, at.y + font.size * 0.35, font.size].map(Px);
                // Read aloud, an outcome that is struck out would sound like the current one.
                let hidden = if self.class == REPLACED_OUTCOME { r#" aria-hidden="true""# } else { "" };
                let (weight, text) = (if font.bold { 700 } else { 600 }, escape(text));
                write!(
                    out,
                    r#"<text {attributes}{hidden} x="{x}" y="{y}" font-size="{size}" font-weight="{weight}" text-anchor="{anchor}">{text}</text>"#
                )
            }
            Shape::Art(bounds, ..) | Shape::Picture(bounds, _) | Shape::Icon(bounds, _) => {
                let grid = if matches!(self.shape, Shape::Icon(..)) { 256.0 } else { 96.0 };
                let [x, y, scale] = [bounds.x, bounds.y, bounds.width * 100.0 / grid].map(Px);
                write!(out, r#"<g {attributes}><g transform="translate({x} {y})scale({scale}e-2)">"#)?;
                match self.shape {
                    Shape::Art(_, body, face) => art::draw(out, body, face),
                    Shape::Picture(_, markup) => out.push_str(markup),
                    Shape::Icon(_, icon) => write!(out, r#"<path d="{}"/>"#, icon.path())?,
                    _ => {}
                }
                write!(out, "</g></g>")
            }
        }
    }
}

impl Item {
    /// Returns, for each mark, the index of an identical one in `previous` that can be kept. The indices ascend.
    pub fn kept_marks(&self, previous: &Item) -> Vec<Option<usize>> {
        let mut next = 0;
        let find = |mark| {
            next += previous.marks[next..].iter().position(|old| old == mark)? + 1;
            Some(next - 1)
        };
        self.marks.iter().map(find).collect()
    }

    /// Returns one SVG element for each mark in `range`, relative to [`Item::at`].
    ///
    /// Values that differ from those in `previous` get the class `changed`, which flashes once.
    pub fn markup(&self, range: Range<usize>, previous: Option<&Item>) -> String {
        let mut out = String::new();
        // After a new layout, every mark differs although no value has changed.
        let previous = previous.filter(|previous| previous.bounds == self.bounds);
        for mark in &self.marks[range] {
            let is_value = mark.class.starts_with("value") || mark.class.starts_with("chip");
            let changed = is_value && previous.is_some_and(|previous| !previous.marks.contains(mark));
            // Writing to a string can't fail.
            let _ = mark.write(&mut out, changed);
            if matches!((self.key, &mark.shape), (Key::Node(_), Shape::Text(..))) {
                // Without a zero-width space, a card's texts would run together into one word of its content.
                out.insert(out.len() - "</text>".len(), '\u{200b}');
            }
        }
        out
    }

    /// Returns the item's accessible name. Speech input finds a machine by the words on it (WCAG 2.5.3), so they follow
    /// its label, unless that already has them in the same order.
    pub fn accessible_name(&self) -> String {
        let marks = self.marks.iter().filter(|_| matches!(self.key, Key::Node(_)));
        let text = marks.filter_map(|mark| Some(mark.text()?.0)).collect::<Vec<_>>().join(" ");
        if words(&self.label).contains(&words(&text)) {
            return self.label.clone();
        }
        tr!("{name}, shown as “{text}”", name = self.label)
    }
}

/// Returns the words of `text` in lowercase, each between spaces.
fn words(text: &str) -> String {
    let is_separator = |it: char| it.is_ascii_punctuation() || " ·…".contains(it);
    let words = text.split(is_separator).filter(|word| !word.is_empty());
    words.fold(" ".to_owned(), |all, word| all + &word.to_ascii_lowercase() + " ")
}

impl Frame {
    /// Returns a static `<svg>` element for a page that includes `style/scene.css`.
    pub fn to_svg(&self) -> String {
        self.serialize("")
    }

    /// Returns a standalone SVG file. `css` must contain `style/tokens.css` and `style/scene.css`.
    pub fn to_document(&self, css: &str) -> String {
        self.serialize(&format!(
            r#"<style>{}</style><rect class="backdrop" width="100%" height="100%"/>"#,
            escape(css)
        ))
    }

    fn serialize(&self, prelude: &str) -> String {
        let [width, height] = [self.width, self.height].map(Px);
        let mut out = format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" class="scene" viewBox="0 0 {width} {height}" width="{width}" height="{height}" role="img" aria-label="{}">{prelude}"#,
            escape(&self.description())
        );
        for item in self.items.iter().chain(&self.moving) {
            let _ = write!(
                out,
                r#"<g class="{}" transform="translate({})">{}</g>"#,
                item.class,
                item.at,
                item.markup(0..item.marks.len(), None)
            );
        }
        for particle in &self.particles {
            let shape = Shape::Dots(vec![particle.at], 7.0);
            let _ = Mark { shape, class: "dots", hue: Some(particle.hue) }.write(&mut out, false);
        }
        out + "</svg>"
    }

    /// Returns a text alternative for the whole picture.
    fn description(&self) -> String {
        let labels = self
            .items
            .iter()
            .filter(|item| !matches!(item.key, Key::Link(..)))
            .map(|item| item.label.as_str());
        labels.filter(|label| !label.is_empty()).take(16).collect::<Vec<_>>().join(". ")
    }
}
