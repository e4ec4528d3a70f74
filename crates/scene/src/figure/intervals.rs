//! Intervals: what each server knows about the time, and the timestamps that it has assigned, on one timeline.
//!
//! Clocks run between events, so everything except the panel is drawn for the time of each frame.

use faultline_i18n::tr;
use faultline_model::format::rounded_millis;
use faultline_model::{Card, Figure, Hue, IntervalRow, Intervals, sort_by_key};

use super::stamps::{draw_labels, total_width};
use super::{Drawn, FigureNeeds, Renderer, Style, knob, panel_items};
use crate::card::{is_harmful, tint};
use crate::describe::{colored, join};
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::requirements::raise;
use crate::{Casting, Drag, Font, Layout, MIN_TEXT_SIZE, Scale, Scene};

/// The width below which the rows' names are on the timeline, instead of in a column.
const NARROW_WIDTH: f64 = 420.0;
/// The timeline's ends are multiples of this, so that it doesn't move with every event.
const TICK_US: u64 = 10_000;
/// The time between two graduations of an axis.
const GRADUATION_US: u64 = 5_000;
const MIN_HEIGHT: f64 = 134.0;
/// The number of rows that keep room for timestamps while they have none.
const MAIN_ROWS: usize = 2;
/// The height of a row without that room, in ems.
const THIN_ROW: f64 = 1.5;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, scene| {
        let Figure::Intervals(intervals) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| {
            raise(&mut needs.knobs, knob::handles(scene).count());
            raise(&mut needs.rows, intervals.rows.len());
        })
    },
    measure: |style, needs, width| {
        let extra = needs.rows.saturating_sub(MAIN_ROWS) as f64 * THIN_ROW * style.tag.size;
        (width, (4.2 * style.row).max(MIN_HEIGHT + extra), style.is_cramped(width, 7.0))
    },
    dock: |_, _| None,
    draw,
    draw_plot: |style, figure, needs, bounds, time_us| {
        let Figure::Intervals(intervals) = figure else { return None };
        Some(Plot::new(intervals, style, needs, bounds, time_us as u64).draw())
    },
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Intervals(mut intervals) = figure else { return };
    for row in &mut intervals.rows {
        if let Some(node) = scene.node(row.node) {
            row.name = Card::new(&node.name).hue(node.hue);
        }
        for (_, card) in row.stamps.iter_mut().filter(|(_, card)| !is_harmful(card)) {
            *card = colored(card, casting);
        }
    }
    scene.figure = Some(Figure::Intervals(intervals));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let ((bounds, style, needs), Figure::Intervals(intervals)) =
        (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let plot = Plot::new(intervals, *style, needs, *bounds, intervals.now);
    let knobs = knob::items(scene, plot.header, plot.rows.bottom(), 6.0, &|time| plot.x(time));
    let (mut pen, _) = style.draw_panel(*bounds);
    if plot.has_knob && knobs.is_empty() {
        // The knob is gone once its task is won.
        plot.draw_read(&mut pen);
    }
    panel_items(*bounds, pen, spoken(intervals), knobs)
}

fn range_label([earliest, latest]: [u64; 2]) -> String {
    format!("{}–{}", rounded_millis(earliest), rounded_millis(latest))
}

fn stamp_label(time: u64, card: &Card) -> String {
    format!("{} {}", card.text, rounded_millis(time))
}

fn now_label(time: u64) -> String {
    tr!("true time {time}", time = rounded_millis(time))
}

fn read_label(time: u64) -> String {
    tr!("read at {time}", time = rounded_millis(time))
}

fn spoken(intervals: &Intervals) -> String {
    let mut sentences = vec![now_label(intervals.now)];
    for row in &intervals.rows {
        let stamps = row.stamps.iter().map(|(time, card)| join(" ", &[&stamp_label(*time, card), &card.tag]));
        let parts: Vec<String> = row.clock.map(range_label).into_iter().chain(stamps).collect();
        sentences.push(join(": ", &[&row.name.text, &parts.join(", ")]));
    }
    sentences.extend(intervals.read.map(read_label));
    sentences.join(". ")
}

/// The figure's regions and scale at one instant.
struct Plot<'a> {
    intervals: &'a Intervals,
    now: u64,
    /// The times at the left and right ends. Anything outside them is drawn at the end.
    range: [u64; 2],
    /// The room for the read's label, or for the knob that replaces it.
    header: Rect,
    has_knob: bool,
    names: Option<Rect>,
    rows: Rect,
    footer: Rect,
    font: Font,
}

impl<'a> Plot<'a> {
    fn new(intervals: &'a Intervals, style: Style, needs: &FigureNeeds, bounds: Rect, now: u64) -> Self {
        let (mut rows, font) = (bounds.inflated(-style.padding * 0.7), Font::bold(style.tag.size));
        let names = (bounds.width >= NARROW_WIDTH).then(|| rows.take_left(font.size * 5.2));
        let header = rows.take_top(needs.knobs_height().max(font.size * 1.3));
        let footer = rows.take_bottom(font.size * 1.3);
        let errors = intervals.rows.iter().filter_map(|row| row.clock).flatten();
        let reach = errors.map(|end| end.abs_diff(intervals.now)).max();
        // Timestamps without intervals are closer together.
        let (reach, span) =
            reach.map_or((TICK_US / 2, 3 * TICK_US), |reach| (reach.max(TICK_US), 4 * TICK_US));
        let end = (now + reach).next_multiple_of(TICK_US).max(span + TICK_US);
        let start = (now.saturating_sub(reach) / TICK_US * TICK_US).min(end - span);
        Plot {
            intervals,
            now,
            range: [start, end],
            header,
            has_knob: needs.knobs > 0,
            names,
            rows,
            footer,
            font,
        }
    }

    fn x(&self, time: u64) -> f64 {
        let ends = (self.rows.x + 4.0, self.rows.right() - 4.0);
        Scale::linear((self.range[0] as f64, self.range[1] as f64), ends).position(time as f64)
    }

    fn draw(&self) -> Pen {
        let (mut pen, mut rest) = (Pen::default(), self.rows);
        if let Some(time) = self.intervals.read {
            // A snapshot contains everything to its left.
            let contents = Rect { width: self.x(time) - rest.x, ..rest };
            pen.rect("knob-guide", contents, 4.0);
            if !self.has_knob {
                self.draw_read(&mut pen);
            }
        }
        let now = Card::new(now_label(self.now)).hue(Hue::Slate);
        self.draw_marker(&mut pen, "pin dashed", self.now, &now, self.footer);
        let (rows, em) = (&self.intervals.rows, self.font.size);
        let thin_count = rows.iter().skip(MAIN_ROWS).rev().take_while(|row| row.stamps.is_empty()).count();
        let (full, thin) = rows.split_at(rows.len() - thin_count);
        for row in thin.iter().rev() {
            let strip = rest.take_bottom(THIN_ROW * em);
            self.draw_axis(&mut pen, row, Rect::around(strip.center(), strip.width, strip.height - 3.0));
        }
        let pitch = rest.height / full.len() as f64;
        for row in full {
            let mut strip =
                Rect::around(rest.take_top(pitch).center(), rest.width, (pitch - 2.0).min(4.0 * em));
            let labels = strip.take_top((strip.height * 0.42).max(1.4 * em));
            strip.take_top(0.4 * em);
            self.draw_axis(&mut pen, row, strip);
            self.draw_stamps(&mut pen, row, labels, strip.y);
        }
        pen
    }

    fn draw_read(&self, pen: &mut Pen) {
        if let Some(time) = self.intervals.read {
            let strip = { self.header }.take_bottom(self.footer.height);
            self.draw_marker(pen, "pin", time, &Card::new(read_label(time)).hue(Hue::Blue), strip);
        }
    }

    /// Draws a line across the rows, with its label in `strip`.
    fn draw_marker(&self, pen: &mut Pen, class: &'static str, time: u64, label: &Card, strip: Rect) {
        let (x, hue) = (self.x(time), Some(tint(label)));
        *pen.add(class, Shape::Polyline(vec![point(x, self.rows.y), point(x, self.rows.bottom())])) = hue;
        let bounds = Rect::around(point(x, strip.center().y), self.font.width(&label.text), strip.height);
        *pen.text("tinted", bounds.kept_inside(strip), Align::Center, self.font, &label.text) = hue;
    }

    /// Draws a row's axis along the top of `below`, with its name and its interval.
    fn draw_axis(&self, pen: &mut Pen, row: &IntervalRow, below: Rect) {
        let (axis, hue) = (below.y, Some(tint(&row.name)));
        pen.add("edge", Shape::Polyline(vec![point(below.x, axis), point(below.right(), axis)]));
        pen.arrowhead("edge", point(below.right(), axis), point(1.0, 0.0), 4.0);
        let step = GRADUATION_US.max((self.range[1] - self.range[0]) / 20);
        for index in 0..(self.range[1] - self.range[0]) / step {
            let x = self.x(self.range[0] + index * step);
            pen.add("edge", Shape::Polyline(vec![point(x, axis - 4.0), point(x, axis)]));
        }

        let clock = row.clock.map(|ends| ends.map(|end| (end + self.now).saturating_sub(self.intervals.now)));
        let [left, right] = clock.unwrap_or([self.now; 2]).map(|end| self.x(end));
        let (name, width) = (&row.name.text, self.font.width(&row.name.text));
        let room = match self.names {
            Some(column) => Some(Rect { y: axis, height: 0.0, ..column }),
            None if below.right() - right > width + 12.0 => {
                Some(Rect { x: below.right() - width - 8.0, width, ..below })
            }
            None => (left - below.x > width + 8.0).then_some(Rect { x: below.x + 4.0, width, ..below }),
        };
        if let Some(room) = room {
            *pen.text("tinted", room, Align::Left, self.font, name) = hue;
        }
        if let Some(ends) = clock {
            let contains_now = (ends[0]..=ends[1]).contains(&self.now);
            let bar = rect(left, axis, right - left, below.height);
            draw_interval(pen, ends, bar, if contains_now { hue } else { Some(Hue::Red) });
        }
    }

    /// Draws the newest timestamps whose labels fit in `strip`.
    fn draw_stamps(&self, pen: &mut Pen, row: &IntervalRow, strip: Rect, axis: f64) {
        let label = |(time, card): &(u64, Card)| {
            let tag = if self.names.is_some() { card.tag.as_str() } else { "" };
            let text = join(" · ", &[&stamp_label(*time, card), tag]);
            (point(self.x(*time), axis), Card { text, tag: String::new(), ..card.clone() })
        };
        // Only the newest timestamp stays at the left end once the timeline has moved past it.
        let past = row.stamps.iter().take_while(|(time, _)| *time < self.range[0]).count();
        let mut labels: Vec<(Point, Card)> = row.stamps[past.saturating_sub(1)..].iter().map(label).collect();
        while labels.len() > 1 && total_width(&labels, self.font) > strip.width {
            labels.remove(0);
        }
        sort_by_key(&mut labels, |(dot, _)| dot.x as i64);
        draw_labels(pen, &labels, self.font, strip);
        // On a thin bar, a large dot would hide a digit.
        let size = self.font.size * if self.names.is_some() { 0.8 } else { 0.5 };
        for (dot, card) in &labels {
            pen.dot("cover", *dot, size + 3.0);
            *pen.dot("dot", *dot, size) = Some(tint(card));
        }
    }
}

/// Draws a bar with the times at its ends, which are named if there is room.
fn draw_interval(pen: &mut Pen, ends: [u64; 2], bar: Rect, hue: Option<Hue>) {
    let font = Font::bold(MIN_TEXT_SIZE);
    *pen.rect("copy", bar, 5.0) = hue;
    let (earliest, latest) = (
        tr!("earliest {time}", time = rounded_millis(ends[0])),
        tr!("latest {time}", time = rounded_millis(ends[1])),
    );
    let room = bar.inflated(-7.0);
    if font.width(&earliest) + font.width(&latest) + 8.0 <= room.width {
        pen.text("entry-label", room, Align::Left, font, &earliest);
        pen.text("entry-label", room, Align::Right, font, &latest);
    } else if font.width(&range_label(ends)) <= bar.width {
        pen.text("entry-label", bar, Align::Center, font, &range_label(ends));
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::{FigureKind, NodeId};

    use super::*;
    use crate::figure::STYLES;
    use crate::{Item, Key};

    #[test]
    fn an_interval_is_red_only_if_it_misses_the_true_time() {
        let row = |clock| IntervalRow {
            node: NodeId(0),
            name: Card::new("X").hue(Hue::Teal),
            clock: Some(clock),
            stamps: vec![],
        };
        let intervals =
            Intervals { now: 30_000, rows: vec![row([30_000, 40_000]), row([31_000, 41_000])], read: None };
        let (needs, bounds) = (FigureNeeds::new(FigureKind::Intervals), rect(0.0, 0.0, 800.0, 280.0));
        // Between events, the intervals move along with the true time.
        for now in [30_000, 45_000] {
            let pen = Plot::new(&intervals, STYLES[0], &needs, bounds, now).draw();
            let item = Item::decoration(Key::Plot, "", bounds, pen);
            let hues: Vec<_> =
                item.marks.iter().filter(|it| it.class == "copy").filter_map(|it| it.hue).collect();
            assert_eq!(hues, [Hue::Teal, Hue::Red]);
        }
    }
}
