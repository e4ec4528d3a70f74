//! Lanes: bars along a shared axis.

use faultline_i18n::tr;
use faultline_model::{Axis, Bar, Card, Figure, Hue, Lanes, NodeId, SortedSet, format};

use super::{
    CAPTION_HEIGHT, Drawn, EM, FigureNeeds, HEADING, Renderer, Style, knob, name_class, panel_items,
};
use crate::card::tint;
use crate::describe::{colored, has_same_style, join};
use crate::geometry::{Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::requirements::raise;
use crate::{Casting, Drag, Font, Item, Layout, Node, Scale, Scene};

pub(super) const MAX_WIDTH: f64 = 1_000.0;
/// The largest share of the width that the lanes' heads may take, except in the smallest style.
const MAX_HEAD_SHARE: f64 = 0.36;
const PIN_HEIGHT: f64 = CAPTION_HEIGHT + 2.0;
const LABEL: Font = Font::bold(14.0);
const LABEL_SPACING: f64 = 8.0;
/// The number of bars from which a lane can be a row of tiles.
const MIN_TILES: usize = 20;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, scene| {
        let Figure::Lanes(lanes) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| needs.include_lanes(lanes, scene))
    },
    measure: Style::measure_lanes,
    dock: |_, _| None,
    draw,
    draw_plot: |style, figure, needs, bounds, time_us| {
        let Figure::Lanes(lanes) = figure else { return None };
        let mut inner = bounds.inflated(-style.padding);
        inner.take_top(needs.knobs_height());
        Some(style.draw_bars(lanes, needs, inner, time_us))
    },
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Lanes(mut lanes) = figure else { return };
    let recolor = |card: &mut Card| *card = colored(card, casting);
    for lane in &mut lanes.lanes {
        lane.bars.iter_mut().for_each(|bar| recolor(&mut bar.card));
        lane.pins.iter_mut().for_each(|pin| recolor(&mut pin.1));
        if let Some(node) =
            lane.node.and_then(|id| scene.node_or_row_head(id)).filter(|_| lane.label.is_empty())
        {
            lane.label.clone_from(&node.name);
        }
    }
    let bars = || lanes.lanes.iter().flat_map(|lane| &lane.bars);
    lanes.key.retain(|entry| bars().any(|bar| has_same_style(entry, &bar.card)));
    scene.figure = Some(Figure::Lanes(lanes));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let ((bounds, style, needs), Figure::Lanes(lanes)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, mut inner) = style.draw_panel(*bounds);
    let tracks = inner.take_top(needs.knobs_height());
    let knobs = style.lane_knobs(scene, lanes, needs, tracks, inner);
    let label = style.draw_row_heads(&mut pen, scene, lanes, needs, inner);
    panel_items(*bounds, pen, label, knobs)
}

/// The largest extent of lanes during a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Needs {
    /// The length of the axis, in its own unit.
    span: u64,
    has_ticks: bool,

    /// The indices of the lanes that need room for pins.
    pinned: SortedSet<usize>,
    has_markers: bool,
}

impl Needs {
    /// Returns the room for pins above a lane's bars.
    fn pin_height(&self, lane: usize) -> f64 {
        if self.pinned.contains(&lane) { PIN_HEIGHT } else { 0.0 }
    }

    /// Returns the scale from the start of the axis. Its margin keeps a pin or marker at the end inside `plot`.
    fn scale(&self, plot: Rect) -> Scale {
        Scale::linear((0.0, self.span.max(1) as f64), (plot.x, plot.right() - 6.0))
    }

    fn total_pin_height(&self) -> f64 {
        self.pinned.len() as f64 * PIN_HEIGHT
    }
}

impl FigureNeeds {
    fn include_lanes(&mut self, lanes: &Lanes, scene: &Scene) {
        raise(&mut self.knobs, knob::handles(scene).count());
        raise(&mut self.rows, lanes.lanes.len());
        let last = last_position(lanes, scene.time.0).max(knob::last_stop(scene).unwrap_or(0));
        raise(&mut self.lanes.span, last.saturating_sub(lanes.start));
        self.lanes.has_ticks |= lanes.axis != Axis::Order;
        self.lanes.has_markers |= !lanes.markers.is_empty();
        self.include_key(&lanes.key);
        for (index, lane) in lanes.lanes.iter().enumerate() {
            let head = head(lane.node, scene);
            self.has_drawings |= head.is_some();
            if !lane.pins.is_empty() {
                self.lanes.pinned.insert(index);
            }
            raise(&mut self.row_label, EM.width(&lane.label));
            raise(&mut self.remark, head.map_or(0.0, |node| EM.width(&node.status)));
        }
    }
}

/// Returns the node if it's drawn in the figure instead of as a card.
fn head(id: Option<NodeId>, scene: &Scene) -> Option<&Node> {
    scene.row_heads.iter().find(|node| Some(node.id) == id)
}

fn end(bar: &Bar, axis: Axis, time_us: u64) -> u64 {
    bar.end.unwrap_or(if axis == Axis::Order { bar.start + 1 } else { time_us })
}

/// Returns the length of a tile, if the lanes are rows of many equal bars with at most a symbol on each. Those
/// are told apart by color, so they're filled in. Outlines would run together.
fn tile_length(lanes: &Lanes) -> Option<u64> {
    let bars = lanes.lanes.first()?.bars.get(..MIN_TILES).filter(|_| lanes.axis == Axis::Order)?;
    let length = bars[0].end?.checked_sub(bars[0].start)?;
    bars.iter().all(|bar| bar.end == Some(bar.start + length) && bar.card.text.len() <= 1).then_some(length)
}

fn draw_tile(pen: &mut Pen, bounds: Rect, card: &Card) {
    let class = if card.solid { "tile" } else { "tile vacant" };
    *pen.rect(class, bounds, (bounds.width / 4.0).min(8.0)) = Some(tint(card));
    let fits = |text: &&String| !text.is_empty() && LABEL.width(text) <= bounds.width - 2.0;
    if let Some(text) = [&card.detail, &card.text].into_iter().find(fits) {
        pen.text("tile-label", bounds, Align::Center, LABEL, text);
    }
}

pub(super) fn draw_tile_swatch(pen: &mut Pen, bounds: Rect, entry: &Card) {
    draw_tile(pen, bounds, &Card { text: String::new(), ..entry.clone() });
}

/// Returns the rightmost position of anything in the lanes.
fn last_position(lanes: &Lanes, time_us: u64) -> u64 {
    let bars = lanes.lanes.iter().flat_map(|lane| &lane.bars).map(|bar| end(bar, lanes.axis, time_us));
    let pins = lanes.lanes.iter().flat_map(|lane| &lane.pins).map(|pin| pin.0);
    bars.chain(pins).chain(lanes.markers.iter().map(|marker| marker.0)).fold(lanes.start, u64::max)
}

/// Formats a tick in a unit that suits the distance between ticks, so that all of them share one.
fn tick_label(micros: u64, step: u64) -> String {
    match step {
        ..1_000 => format::duration(micros),
        1_000..1_000_000 => format!("{} ms", micros / 1_000),
        _ => format::seconds(micros, 0),
    }
}

/// The regions of a lanes figure.
struct Grid {
    heads: Rect,
    /// The room for all lanes' bars and pins.
    plot: Rect,
    /// The height of one lane, without its pins.
    pitch: f64,
}

impl Style {
    /// Returns `true` if a lane is tall enough for a status under its name.
    fn shows_status(self) -> bool {
        self.row >= 40.0
    }

    fn head_width(self, needs: &FigureNeeds) -> f64 {
        let status = if self.shows_status() { needs.remark * HEADING.size } else { 0.0 };
        self.drawing_width(needs) + (needs.row_label * self.tag.size).max(status) + self.gap + 4.0
    }

    fn measure_lanes(self, needs: &FigureNeeds, max_width: f64) -> (f64, f64, bool) {
        let (width, frame) = (max_width.min(MAX_WIDTH), 2.0 * self.padding);
        let captions = u8::from(needs.lanes.has_ticks) + u8::from(needs.lanes.has_markers);
        let lanes = needs.rows as f64 * self.row.max(27.0) + needs.lanes.total_pin_height();
        let height = frame + lanes + f64::from(captions) * CAPTION_HEIGHT + needs.key_height(width - frame);
        let is_cramped =
            self.shows_status() && self.padding + self.head_width(needs) > width * MAX_HEAD_SHARE;
        (width, height + needs.knobs_height(), is_cramped)
    }

    fn grid(self, needs: &FigureNeeds, mut plot: Rect) -> Grid {
        plot.take_bottom(needs.key_height(plot.width));
        plot.take_bottom(if needs.lanes.has_ticks { CAPTION_HEIGHT } else { 0.0 });
        plot.take_top(if needs.lanes.has_markers { CAPTION_HEIGHT } else { 0.0 });
        let heads = plot.take_left(self.head_width(needs));
        Grid { heads, plot, pitch: (plot.height - needs.lanes.total_pin_height()) / needs.rows.max(1) as f64 }
    }

    /// Draws everything except the plot, and returns the text alternative of the whole figure.
    fn draw_row_heads(
        self,
        pen: &mut Pen,
        scene: &Scene,
        lanes: &Lanes,
        needs: &FigureNeeds,
        mut bounds: Rect,
    ) -> String {
        let Grid { mut heads, pitch, .. } = self.grid(needs, bounds);
        match tile_length(lanes) {
            Some(_) => needs.draw_key_with(pen, &lanes.key, &mut bounds, &draw_tile_swatch),
            None => needs.draw_key(pen, &lanes.key, &mut bounds),
        }
        let mut spoken = vec![];
        for (index, lane) in lanes.lanes.iter().enumerate() {
            heads.take_top(needs.lanes.pin_height(index));
            let (mut slot, head) = (heads.take_top(pitch), head(lane.node, scene));
            self.draw_row_head(pen, head, needs, &mut slot);
            let status = head.map_or("", |node| &node.status);
            if self.shows_status() && !status.is_empty() {
                slot = Rect::around(slot.center(), slot.width, self.tag.size + 2.0 + 17.0);
                pen.text("dim", slot.take_bottom(17.0), Align::Left, HEADING, status);
            }
            pen.text(name_class(head), slot, Align::Left, Font::bold(self.tag.size), &lane.label);
            // A lane can have dozens of blank tiles, which would drown out the bars that say something.
            let named =
                lane.bars.iter().filter(|bar| !bar.card.text.is_empty() || !bar.card.detail.is_empty());
            let bars = named.map(|bar| describe_bar(bar, lanes));
            let entries: Vec<String> = bars.chain(lane.pins.iter().map(|pin| pin.1.text.clone())).collect();
            spoken.push(join(": ", &[&join(", ", &[&lane.label, status]), &entries.join(", ")]));
        }
        spoken.extend(lanes.markers.iter().map(|marker| marker.1.clone()));
        spoken.join(". ")
    }

    /// Returns the knobs in `tracks`, which stop along the axis of the lanes in `bounds`.
    fn lane_knobs(
        self,
        scene: &Scene,
        lanes: &Lanes,
        needs: &FigureNeeds,
        tracks: Rect,
        bounds: Rect,
    ) -> Vec<Item> {
        let plot = self.grid(needs, bounds).plot;
        let x = |position: u64| needs.lanes.scale(plot).position(position.saturating_sub(lanes.start) as f64);
        knob::items(scene, tracks, plot.bottom(), 6.0, &x)
    }

    fn draw_bars(self, lanes: &Lanes, needs: &FigureNeeds, bounds: Rect, time_us: f64) -> Pen {
        let (mut pen, Grid { plot, pitch, .. }) = (Pen::default(), self.grid(needs, bounds));
        let (length, scale) = (needs.lanes.span.max(1) as f64, needs.lanes.scale(plot));
        let x = |position: u64| scale.position(position.saturating_sub(lanes.start) as f64).round();
        if needs.lanes.has_ticks {
            draw_ticks(&mut pen, lanes, length, plot, time_us as u64, &x);
        }
        let (mut rest, tile_length) = (plot, tile_length(lanes));
        let mut pin_labels = vec![];
        for (index, lane) in lanes.lanes.iter().enumerate() {
            let (above, line) = (rest.take_top(needs.lanes.pin_height(index)), rest.take_top(pitch));
            let line = Rect::around(line.center(), line.width, (self.row - self.gap).clamp(23.0, 48.0));
            for bar in &lane.bars {
                let bar_end = end(bar, lanes.axis, time_us as u64);
                let (left, right) = (x(bar.start), x(bar_end));
                if let Some(length) = tile_length.filter(|length| bar.end == Some(bar.start + length)) {
                    // Tiles can be so narrow that rounding would make them uneven.
                    let [left, right] = [bar.start, bar.start + length]
                        .map(|it| scale.position(it.saturating_sub(lanes.start) as f64));
                    let gap = ((right - left) / 5.0).min(4.0);
                    let bounds = Rect { x: left + gap / 2.0, width: right - left - gap, ..line };
                    draw_tile(&mut pen, bounds, &bar.card);
                } else if bar.end.is_none_or(|end| end > lanes.start) && (bar.end.is_some() || right > left) {
                    let bounds = Rect { x: left + 1.0, width: (right - left - 2.0).max(2.0), ..line };
                    // Rounding mustn't give bars of equal length different styles.
                    let length = bar_end.saturating_sub(bar.start.max(lanes.start));
                    let is_narrow = scale.position(length as f64) - plot.x < 14.0;
                    self.draw_bar(&mut pen, bounds, &bar.card, is_narrow);
                }
            }
            let pins =
                lane.pins.iter().map(|(position, card)| (x(*position), card.text.as_str(), tint(card)));
            // A tall lane has room above its bars for larger labels, unless there are too many.
            let large = Font::bold(self.tag.size);
            let width: f64 = lane.pins.iter().map(|(_, card)| large.width(&card.text) + LABEL_SPACING).sum();
            let font = if pitch - line.height >= 12.0 && width <= above.width { large } else { LABEL };
            let extra = (font.size - LABEL.size) * 1.5;
            let labels =
                Rect { y: line.y - above.height - extra, height: CAPTION_HEIGHT - 3.0 + extra, ..above };
            let first_mark = pen.marks.len();
            let pins = draw_labels(&mut pen, pins.collect(), font, labels);
            pin_labels
                .extend(pen.marks[first_mark..].iter().filter_map(|mark| Some(mark.text()?.2.inflated(2.0))));
            for (at, hue) in pins {
                *pen.add(
                    "pin",
                    Shape::Polyline(vec![point(at, line.y), point(at, line.y + line.height / 4.0)]),
                ) = Some(hue);
                *pen.dot("dot", point(at, line.y), 10.0) = Some(hue);
            }
        }
        let markers =
            lanes.markers.iter().map(|(position, label)| (x(*position), label.as_str(), Hue::Slate));
        let labels = Rect { y: plot.y - CAPTION_HEIGHT, height: CAPTION_HEIGHT, ..plot };
        for (at, hue) in draw_labels(&mut pen, markers.collect(), LABEL, labels) {
            // The line is interrupted wherever it would cross a pin's label.
            let crossed = pin_labels.iter().filter(|label| (label.x..label.right()).contains(&at));
            let mut top = plot.y;
            for gap in crossed.chain([&rect(at, plot.bottom(), 0.0, 0.0)]) {
                if top < gap.y {
                    *pen.add("pin dashed", Shape::Polyline(vec![point(at, top), point(at, gap.y)])) =
                        Some(hue);
                }
                top = gap.bottom();
            }
        }
        pen
    }

    fn draw_bar(self, pen: &mut Pen, bounds: Rect, card: &Card, is_narrow: bool) {
        // A class that starts with "chip" would flash whenever the bar grows.
        let class = match (card.struck_out, card.solid) {
            (true, _) => "lane-bar chip void",
            // The outlines of narrow bars would run together.
            (_, true) if is_narrow => "lane-bar chip narrow",
            (_, true) => "lane-bar chip",
            (_, false) => "lane-bar chip tentative",
        };
        let radius = (bounds.width.min(bounds.height) / 4.0).min(9.0);
        pen.rect("cover", bounds, radius);
        *pen.rect(class, bounds, radius) = Some(tint(card));
        let room = bounds.inflated(-2.0);
        let candidates =
            [&card.detail, &card.text].map(|text| [(text, Font::bold(self.tag.size)), (text, LABEL)]);
        let fits = |(text, font): &&(&String, Font)| !text.is_empty() && font.width(text) <= room.width;
        if let Some((text, font)) = candidates.as_flattened().iter().find(fits) {
            let class = if card.struck_out { "tinted struck" } else { "tinted" };
            // Concurrent bars of one lane cover each other, and only the top one's text can be read.
            let middle = Rect::around(room.center(), font.width(text), 1.0);
            pen.marks.retain(|mark| mark.text().is_none_or(|(_, _, earlier)| !earlier.overlaps(middle)));
            *pen.text(class, room, Align::Center, *font, text) = Some(tint(card));
        }
    }
}

fn describe_bar(bar: &Bar, lanes: &Lanes) -> String {
    let name = if bar.card.detail.is_empty() { &bar.card.text } else { &bar.card.detail };
    let time = |position: u64| format::brief_duration(position.saturating_sub(lanes.start));
    match (lanes.axis, bar.end) {
        (Axis::Order, _) => {
            let earlier = lanes.lanes.iter().flat_map(|lane| &lane.bars).filter(|it| it.start < bar.start);
            tr!("{name} at step {step}", step = earlier.count() + 1)
        }
        (_, Some(end)) => tr!("{name} from {start} to {end}", start = time(bar.start), end = time(end)),
        (_, None) => tr!("{name} since {start}", start = time(bar.start)),
    }
}

/// Draws the grid lines, and below `plot` the labels that have room.
fn draw_ticks(pen: &mut Pen, lanes: &Lanes, length: f64, plot: Rect, time_us: u64, x: &dyn Fn(u64) -> f64) {
    let ticks: Vec<u64> = Scale::linear((0.0, length.max(1_000.0)), (0.0, 1.0))
        .ticks()
        .iter()
        .map(|tick| tick.round() as u64)
        .collect();
    let step = ticks.get(1).map_or(0, |second| second - ticks[0]);
    // Elapsed time is revealed as it passes, or the axis would give away how long the run takes.
    let limit = last_position(lanes, time_us).max(time_us);
    let mut free_from = 0.0;
    for &tick in ticks.iter().filter(|&&tick| lanes.start + tick <= limit && tick as f64 <= length) {
        let (at, text) = (x(lanes.start + tick), tick_label(tick, step));
        pen.add("gridline", Shape::Polyline(vec![point(at, plot.y), point(at, plot.bottom())]));
        let width = HEADING.width(&text);
        let label = rect((at - width / 2.0).min(plot.right() - width), plot.bottom(), width, CAPTION_HEIGHT);
        if label.x >= free_from {
            pen.text("dim", label, Align::Center, HEADING, &text);
            free_from = label.right() + 8.0;
        }
    }
}

/// Draws labels in `strip`, each as near its x coordinate as its neighbors allow. Returns the coordinates and
/// colors.
pub(super) fn draw_labels(
    pen: &mut Pen,
    labels: Vec<(f64, &str, Hue)>,
    font: Font,
    mut strip: Rect,
) -> Vec<(f64, Hue)> {
    // An insertion sort, since there are few labels and the standard sort is a large download.
    let mut sorted: Vec<(f64, &str, Hue)> = vec![];
    for label in labels {
        sorted.insert(sorted.partition_point(|other| other.0 <= label.0), label);
    }
    let mut remaining: f64 = sorted.iter().map(|label| font.width(label.1) + LABEL_SPACING).sum();
    for &(at, text, hue) in &sorted {
        let width = font.width(text);
        let left = (at - width / 2.0).min(strip.right() + LABEL_SPACING - remaining).max(strip.x);
        strip.take_left(left - strip.x);
        *pen.text("tinted", strip.take_left(width.min(strip.width)), Align::Center, font, text) = Some(hue);
        strip.take_left(LABEL_SPACING.min(strip.width));
        remaining -= width + LABEL_SPACING;
    }
    sorted.iter().map(|label| (label.0, label.2)).collect()
}
