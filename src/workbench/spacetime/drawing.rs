//! Conversion of a time window into SVG paths. Shapes with the same style share a path, so thousands of
//! events need only a few DOM elements.

use std::collections::{HashMap, HashSet};

use faultline_model::{Hue, Time, sort_by_key};

use super::aggregate;
use super::geometry::Frame;
use super::trace::{Arrow, Dot, Mark, Trace};

/// The appearance of the arrows of one message kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ArrowStyle {
    pub hue: Hue,
    /// Whether the message is a reply, which is drawn with a hollow arrowhead.
    pub reply: bool,
}

/// The style of each kind in [`Trace::kinds`], in the same order.
pub type ArrowStyles = [ArrowStyle];

/// The role of a stroke in the drawing. Variants are in paint order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum StrokeKind {
    /// The shafts of delivered messages.
    Shaft,
    /// Near-vertical shafts in a dense window, merged by pixel column.
    MergedShaft,
    /// All messages of one color in a time bucket.
    Bundle,
    /// The shafts of lost messages.
    LostShaft,
    /// Arrowheads of requests.
    Head,
    /// Arrowheads of replies.
    ReplyHead,
    /// The crosses at the ends of lost messages.
    Cross,
    /// Events with the given mark.
    Dot(Mark),
    /// The bubbles of an aggregated window.
    Bubble,
}

impl StrokeKind {
    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            StrokeKind::Shaft => "way",
            StrokeKind::MergedShaft => "way crowd",
            StrokeKind::Bundle => "way bundle",
            StrokeKind::LostShaft => "way gone",
            StrokeKind::Head => "head",
            StrokeKind::ReplyHead => "head hollow",
            StrokeKind::Cross => "cross",
            StrokeKind::Dot(Mark::Received) => "dot received",
            StrokeKind::Dot(Mark::Queued) => "dot waiting",
            StrokeKind::Dot(Mark::Timer) => "dot timer",
            StrokeKind::Dot(Mark::Request) => "dot request",
            StrokeKind::Dot(Mark::Disk) => "dot disk",
            StrokeKind::Dot(Mark::Crash) => "cross crash",
            StrokeKind::Dot(Mark::Fault | Mark::Network) => "dot fault",
            StrokeKind::Dot(Mark::Hidden) => "dot",
            StrokeKind::Bubble => "dot bulk",
        }
    }
}

/// An SVG path that holds all shapes of one kind and color.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stroke {
    /// The role of the shapes.
    pub kind: StrokeKind,
    /// The color.
    pub hue: Hue,
    /// The SVG path data.
    pub path: String,
}

/// Text centered horizontally on a point.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub x: f64,
    /// The y coordinate of the baseline.
    pub y: f64,
    pub text: String,
}

/// The shapes that depict a time window.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    /// The strokes, in paint order.
    pub strokes: Vec<Stroke>,
    /// The event counts drawn on top of the bubbles.
    pub labels: Vec<Label>,
    /// The number of messages and events depicted, before overlapping shapes were merged.
    pub item_count: usize,
}

/// A window with more events than this is always aggregated.
const MAX_INDIVIDUAL_EVENTS: usize = 7_000;
/// A dense window is also aggregated if any lane has more events per pixel than this.
const MAX_EVENTS_PER_PX: f64 = 0.6;
/// Drawings with more items than this go on a canvas, which is about twice as fast as SVG (17 ms versus
/// 33 ms per zoom step for 5,000 arrows in Chromium without a GPU).
const CANVAS_THRESHOLD: usize = 1_500;

/// A window with more items than this is dense, and shapes on the same pixels are merged.
const DENSE_THRESHOLD: usize = 1_500;
/// In a dense window, arrows narrower than this are drawn as vertical lines.
const STEEP_PX: f64 = 4.0;
/// The width of the columns into which shapes are merged.
const COLUMN_PX: f64 = 2.0;
const DOT_RADIUS_PX: f64 = 3.4;
const HEAD_LENGTH_PX: f64 = 8.5;
const HEAD_HALF_WIDTH_PX: f64 = 3.5;
const CROSS_RADIUS_PX: f64 = 4.2;

impl Drawing {
    /// Returns `true` if the drawing is large enough to render on a canvas.
    pub fn is_large(&self) -> bool {
        self.item_count > CANVAS_THRESHOLD
    }

    /// Draws the events and messages in `from..=to`.
    pub fn new(trace: &Trace, frame: &Frame, (from, to): (Time, Time), styles: &ArrowStyles) -> Drawing {
        let count = trace.count_in(from, to);
        if should_aggregate(trace, frame, (from, to)) {
            return aggregate::draw(trace, frame, (from, to), styles);
        }
        let mut painter = Painter { frame, styles, strokes: HashMap::new() };
        let arrow_count = painter.draw_arrows(trace, from, to);
        painter.draw_dots(trace, trace.events_in(from, to), count > DENSE_THRESHOLD);
        Drawing { strokes: painter.finish(), labels: vec![], item_count: arrow_count + count }
    }
}

/// Returns `true` if a window has too many events to draw individually.
pub fn should_aggregate(trace: &Trace, frame: &Frame, (from, to): (Time, Time)) -> bool {
    let width = to.min(trace.end()).since(from).0 as f64 / frame.us_per_px;
    let lanes = (0..trace.lane_count()).map(|lane| trace.count_on_lane(lane, from, to));
    let (count, max_per_lane) = lanes.fold((0, 0), |(sum, max), count| (sum + count, max.max(count)));
    count > MAX_INDIVIDUAL_EVENTS
        || (count > DENSE_THRESHOLD && max_per_lane as f64 > MAX_EVENTS_PER_PX * width)
}

/// A builder that collects shapes into strokes.
pub(super) struct Painter<'a> {
    pub frame: &'a Frame,
    pub styles: &'a ArrowStyles,
    pub strokes: HashMap<(StrokeKind, u8), Stroke>,
}

impl Painter<'_> {
    /// Returns the strokes in paint order.
    pub fn finish(self) -> Vec<Stroke> {
        let mut strokes: Vec<Stroke> = self.strokes.into_values().collect();
        sort_by_key(&mut strokes, |stroke| (stroke.kind, stroke.hue as u8));
        strokes
    }

    pub fn style(&self, kind: u16) -> ArrowStyle {
        self.styles.get(usize::from(kind)).copied().unwrap_or(ArrowStyle { hue: Hue::Gray, reply: false })
    }

    /// Returns the path to which shapes of this kind and color are appended.
    pub fn path_mut(&mut self, kind: StrokeKind, hue: Hue) -> &mut String {
        let blank = || Stroke { kind, hue, path: String::new() };
        &mut self.strokes.entry((kind, hue as u8)).or_insert_with(blank).path
    }

    /// Draws the arrows in `from..=to` and returns their number. In a dense window, near-vertical arrows
    /// are merged into one line per color and pixel column.
    fn draw_arrows(&mut self, trace: &Trace, from: Time, to: Time) -> usize {
        let dense = trace.arrows_in(from, to).nth(DENSE_THRESHOLD).is_some();
        let mut columns = Columns::default();
        let mut count = 0;
        for arrow in trace.arrows_in(from, to) {
            count += 1;
            let (start, end) = self.frame.endpoints(arrow);
            let is_folded = self.frame.is_folded(arrow.from) && self.frame.is_folded(arrow.to);
            if is_folded || self.frame.is_clipped(start.1, end.1) {
                continue;
            }
            if dense && (end.0 - start.0).abs() < STEEP_PX {
                let hue = self.style(arrow.kind).hue;
                columns.add(hue, arrow.is_lost(), start, end);
            } else {
                self.draw_arrow(arrow, start, end);
            }
        }
        for ((_, column), (hue, top, bottom)) in columns.lines {
            let x = column as f64 * COLUMN_PX;
            push_line(self.path_mut(StrokeKind::MergedShaft, hue), (x, top), (x, bottom));
        }
        for (x, y) in columns.losses {
            let center = (x as f64 * 2.0 * COLUMN_PX, y as f64);
            push_cross(self.path_mut(StrokeKind::Cross, Hue::Red), center, CROSS_RADIUS_PX);
        }
        count
    }

    fn draw_arrow(&mut self, arrow: &Arrow, start: (f64, f64), end: (f64, f64)) {
        let ArrowStyle { hue, reply } = self.style(arrow.kind);
        if arrow.is_lost() {
            push_line(self.path_mut(StrokeKind::LostShaft, hue), start, end);
            push_cross(self.path_mut(StrokeKind::Cross, Hue::Red), end, CROSS_RADIUS_PX);
        } else if arrow.from != arrow.to {
            push_line(self.path_mut(StrokeKind::Shaft, hue), start, end);
            push_arrowhead(
                self.path_mut(if reply { StrokeKind::ReplyHead } else { StrokeKind::Head }, hue),
                start,
                end,
            );
        }
    }

    fn draw_dots(&mut self, trace: &Trace, events: impl Iterator<Item = u32>, dense: bool) {
        let mut last_columns: HashMap<(u16, Mark), i64> = HashMap::new();
        let frame = self.frame;
        let is_visible = |dot: &&Dot| dot.mark == Mark::Network || !frame.is_folded(dot.node);
        for dot in events.filter_map(|event| trace.dot(event)).filter(is_visible) {
            let (x, y) = self.frame.position(trace, dot);
            let column = (x / COLUMN_PX).round() as i64;
            let previous = last_columns.insert((dot.node.0, dot.mark), column);
            if dense && previous == Some(column) || frame.is_clipped(y, y) {
                continue;
            }
            let hue = match dot.mark {
                Mark::Received | Mark::Queued => self.style(dot.kind).hue,
                _ => Hue::Gray,
            };
            let path = self.path_mut(StrokeKind::Dot(dot.mark), hue);
            match dot.mark {
                Mark::Hidden => {}
                Mark::Received => push_circle(path, (x, y), DOT_RADIUS_PX),
                Mark::Queued | Mark::Timer => push_circle(path, (x, y), DOT_RADIUS_PX - 0.4),
                Mark::Request => push_diamond(path, (x, y), DOT_RADIUS_PX, DOT_RADIUS_PX),
                Mark::Disk => push_triangle(path, (x, y)),
                Mark::Crash => push_cross(path, (x, y), CROSS_RADIUS_PX + 0.6),
                Mark::Fault | Mark::Network => push_diamond(path, (x, y), 4.6, 0.0),
            }
        }
    }
}

/// Near-vertical arrows, merged by pixel column.
#[derive(Default)]
struct Columns {
    /// `(hue, top, bottom)` of each line, keyed by hue and column.
    lines: HashMap<(u8, i64), (Hue, f64, f64)>,
    /// The positions of lost messages, as `(column / 2, y)`.
    losses: HashSet<(i64, i64)>,
}

impl Columns {
    fn add(&mut self, hue: Hue, lost: bool, start: (f64, f64), end: (f64, f64)) {
        let column = (end.0 / COLUMN_PX).round() as i64;
        let line = self.lines.entry((hue as u8, column)).or_insert((hue, start.1, start.1));
        line.1 = line.1.min(start.1).min(end.1);
        line.2 = line.2.max(start.1).max(end.1);
        if lost {
            let column = (end.0 / (2.0 * COLUMN_PX)).round() as i64;
            self.losses.insert((column, end.1.round() as i64));
        }
    }
}

/// Appends a coordinate with at most one decimal place.
fn push_number(path: &mut String, value: f64) {
    let tenths = (value * 10.0).round() as i64;
    if tenths < 0 {
        path.push('-');
    }
    let magnitude = tenths.unsigned_abs();
    let mut digits = [0u8; 20];
    let mut start = digits.len();
    let mut whole = magnitude / 10;
    loop {
        start -= 1;
        digits[start] = b'0' + (whole % 10) as u8;
        whole /= 10;
        if whole == 0 {
            break;
        }
    }
    for digit in &digits[start..] {
        path.push(char::from(*digit));
    }
    if !magnitude.is_multiple_of(10) {
        path.push('.');
        path.push(char::from(b'0' + (magnitude % 10) as u8));
    }
}

/// Appends a path command and its coordinates.
pub fn push_point(path: &mut String, command: char, (x, y): (f64, f64)) {
    path.push(command);
    push_number(path, x);
    path.push(' ');
    push_number(path, y);
}

/// Appends a line segment.
pub fn push_line(path: &mut String, start: (f64, f64), end: (f64, f64)) {
    push_point(path, 'M', start);
    push_point(path, 'L', end);
}

/// Appends an arrowhead whose tip touches the dot at `end`.
fn push_arrowhead(path: &mut String, start: (f64, f64), end: (f64, f64)) {
    let (dx, dy) = (end.0 - start.0, end.1 - start.1);
    let length = (dx * dx + dy * dy).sqrt();
    if length < HEAD_LENGTH_PX {
        return;
    }
    let (ux, uy) = (dx / length, dy / length);
    let back = |distance: f64| (end.0 - ux * distance, end.1 - uy * distance);
    let (tip, base) = (back(DOT_RADIUS_PX - 0.6), back(DOT_RADIUS_PX - 0.6 + HEAD_LENGTH_PX));
    push_point(path, 'M', tip);
    push_point(path, 'L', (base.0 - uy * HEAD_HALF_WIDTH_PX, base.1 + ux * HEAD_HALF_WIDTH_PX));
    push_point(path, 'L', (base.0 + uy * HEAD_HALF_WIDTH_PX, base.1 - ux * HEAD_HALF_WIDTH_PX));
    path.push('Z');
}

/// Appends a diagonal cross that extends `size` pixels from its center on each axis.
pub fn push_cross(path: &mut String, (x, y): (f64, f64), size: f64) {
    push_line(path, (x - size, y - size), (x + size, y + size));
    push_line(path, (x - size, y + size), (x + size, y - size));
}

/// Appends a pill shape with rounded ends of the given `radius`.
pub fn push_capsule(path: &mut String, (x, y): (f64, f64), radius: f64, half_width: f64) {
    let straight = (half_width - radius).max(0.0);
    for (edge, sign) in [(x - straight, -1.0), (x + straight, 1.0)] {
        push_point(path, if sign < 0.0 { 'M' } else { 'L' }, (edge, y - sign * radius));
        path.push('A');
        push_number(path, radius);
        path.push(' ');
        push_number(path, radius);
        path.push_str(" 0 0 1 ");
        push_number(path, edge);
        path.push(' ');
        push_number(path, y + sign * radius);
    }
    path.push('Z');
}

/// Appends a circle.
fn push_circle(path: &mut String, (x, y): (f64, f64), radius: f64) {
    push_point(path, 'M', (x - radius, y));
    for sign in [1.0, -1.0] {
        path.push('a');
        push_number(path, radius);
        path.push(' ');
        push_number(path, radius);
        path.push_str(" 0 1 0 ");
        push_number(path, sign * 2.0 * radius);
        path.push_str(" 0");
    }
}

/// Appends a diamond if `corner` is 0, or a square if it equals `size`.
fn push_diamond(path: &mut String, (x, y): (f64, f64), size: f64, corner: f64) {
    push_point(path, 'M', (x - corner, y - size));
    push_point(path, 'L', (x + size, y - corner));
    push_point(path, 'L', (x + corner, y + size));
    push_point(path, 'L', (x - size, y + corner));
    path.push('Z');
}

fn push_triangle(path: &mut String, (x, y): (f64, f64)) {
    push_point(path, 'M', (x - 4.0, y - 3.0));
    push_point(path, 'L', (x + 4.0, y - 3.0));
    push_point(path, 'L', (x, y + 4.0));
    path.push('Z');
}

#[cfg(test)]
mod tests;
