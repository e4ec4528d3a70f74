//! The speech bubbles in which machines explain their decisions.
//!
//! What a machine says depends on the learner's moves, so the layout reserves no room for it. A bubble takes the free ground
//! beside its speaker, in the fullest wording that fits there. Failing that, it goes further away and names its speaker,
//! or at last into the band.

use faultline_model::Reason;

use crate::annotations::band_note;
use crate::buttons::nearest_free;
use crate::describe::join;
use crate::geometry::{Point, Rect, point};
use crate::mark::{Align, Pen};
use crate::{Font, Frame, Item, Key, Layout, Node, Note, Scene};

/// The most bubbles at once. Nobody would read more.
const MAX_BUBBLES: usize = 5;
/// The most lines in a bubble.
const MAX_LINES: u8 = 3;
/// The longest distance from its speaker at which a bubble has a tail, in pixels.
const TAIL_REACH: f64 = 18.0;
/// The distance that a bubble would move to avoid a line break or a wire, in pixels.
const FLAW_COST: f64 = 24.0;

impl Frame {
    /// Adds the reasons of the nodes that are drawn. Refusals get the first choice of room.
    pub(crate) fn draw_reasons(&mut self, layout: &Layout, scene: &Scene) {
        if scene.reasons.is_empty() {
            return;
        }
        let mut ground = Ground::new(self, layout);
        let refusals = scene.reasons.iter().filter(|(_, reason)| reason.is_refusal);
        let others = scene.reasons.iter().filter(|(_, reason)| !reason.is_refusal);
        let mut is_first = true;
        for (id, reason) in refusals.chain(others).take(MAX_BUBBLES) {
            let card = self.items.iter().find(|item| item.key == Key::Node(*id));
            let (Some(card), Some(node)) = (card, scene.node_or_row_head(*id)) else { continue };
            let row = layout.dock.as_ref().and_then(|dock| dock.row(*id));
            let under_row = row.and_then(|row| ground.bubble_under(row, node, card.extent(), reason));
            let bubble = under_row.or_else(|| ground.bubble(node, card.extent(), reason, is_first));
            if let Some(item) =
                bubble.or_else(|| if is_first { None } else { ground.bare_answer(node, card, reason) })
            {
                ground.obstacles.push(item.bounds.inflated(3.0));
                self.obstacles.push(item.bounds);
                self.items.push(item);
            } else if is_first && !self.draw_in_band(layout, scene, node, reason) {
                self.omitted.push(format!("the reason “{}”", reason.text));
            }
            is_first = false;
        }
    }

    /// Draws a reason in the band, like a note that has no room. Returns `false` if an outcome or a note is there.
    fn draw_in_band(&mut self, layout: &Layout, scene: &Scene, node: &Node, reason: &Reason) -> bool {
        let is_free = scene.notes.is_empty() && scene.banner.as_ref().is_none_or(|banner| !banner.is_final);
        let Some(band) = layout.regions.band.filter(|_| is_free) else { return false };
        let item = band_note(&Note { node: node.id, to: None, text: reason.text.clone() }, scene, band);
        self.items.retain(|item| item.key != Key::Banner);
        self.items.push(Item {
            key: Key::Reason(node.id),
            label: join(": ", &[&node.name, &reason.text]),
            ..item
        });
        true
    }
}

/// The room that is left for bubbles, and their style.
struct Ground {
    area: Rect,
    obstacles: Vec<Rect>,
    /// The waiting messages, which have no margins.
    messages: Vec<Rect>,
    /// Points along the wires. A bubble on one would be in the way of its messages.
    wires: Vec<Rect>,
    font: Font,
    padding: Point,
}

impl Ground {
    fn new(frame: &Frame, layout: &Layout) -> Ground {
        let mut obstacles = frame.occupied();
        // Running clocks are drawn later, on top.
        obstacles.extend(frame.gauges.iter().map(|(_, gauge)| gauge.bounds));
        obstacles.extend(layout.regions.legend.into_iter().chain(layout.regions.elapsed));
        let wires = layout.wires.values().flat_map(|wire| wire.points(8));
        let (size, padding) =
            if layout.canvas.width < 700.0 { (14.0, point(7.0, 1.5)) } else { (17.0, point(14.0, 7.0)) };
        Ground {
            area: layout.regions.area,
            obstacles,
            messages: frame.waiting.iter().map(|item| item.bounds).collect(),
            wires: wires.map(|at| Rect::around(at, 24.0, 24.0)).collect(),
            font: Font::bold(size),
            padding,
        }
    }

    /// Draws the bubble of `node`, which is at `speaker`. Unless it `may_stray`, it has to be within reach of its tail.
    fn bubble(&self, node: &Node, speaker: Rect, reason: &Reason, may_stray: bool) -> Option<Item> {
        let beside = |text: &String| Some((self.place(text, speaker, true)?, text.clone()));
        let anywhere = || {
            let text = join(": ", &[&node.name, reason.brief.as_ref().unwrap_or(&reason.text)]);
            Some((self.place(&text, speaker, false)?, text))
        };
        let mut wordings = std::iter::once(&reason.text).chain(&reason.brief);
        let (bounds, text) = wordings.find_map(beside).or_else(|| may_stray.then(anywhere)?)?;
        Some(self.draw(node, reason, &text, bounds, tail(bounds, speaker)))
    }

    /// Draws the bubble of a docked figure's head in the strip under its `row`, if it fits there.
    fn bubble_under(&self, row: Rect, node: &Node, speaker: Rect, reason: &Reason) -> Option<Item> {
        let x = speaker.right() + self.font.size / 2.0;
        let y = row.bottom() + self.padding.y + 0.5;
        // The strip is too low for the margins that obstacles come with.
        let is_free = |it: &Rect| {
            self.area.contains(*it)
                && !self.obstacles.iter().any(|other| other.overlaps(it.inflated(-3.0)))
                && !self.messages.iter().any(|other| other.overlaps(*it))
        };
        std::iter::once(&reason.text).chain(&reason.brief).find_map(|text| {
            let bounds = (1..=2).map(|lines| Rect { x, y, ..self.shape(text, lines) }).find(is_free)?;
            let base = point(x, y + self.padding.y + self.font.line_height() / 2.0);
            // A tail that would pass under the speaker starts at the corner instead.
            let tail = if y < speaker.bottom() {
                (base, point(-1.0, 0.0))
            } else {
                let corner = point(x + 3.0, y + 3.0);
                (corner, corner.direction(speaker.center()))
            };
            Some(self.draw(node, reason, text, bounds, Some(tail)))
        })
    }

    /// Draws only the words before the reason's colon, such as "Yes", right beside the drawing on `card`.
    fn bare_answer(&self, node: &Node, card: &Item, reason: &Reason) -> Option<Item> {
        let (answer, _) = reason.text.split_once(':')?;
        let speaker = card.drawing()?;
        let bounds = self.place(answer, speaker, true)?;
        Some(self.draw(node, reason, answer, bounds, tail(bounds, speaker)))
    }

    /// Draws `text`, which is a wording of `reason`. A tail is given as its base and its direction.
    fn draw(
        &self,
        node: &Node,
        reason: &Reason,
        text: &str,
        bounds: Rect,
        tail: Option<(Point, Point)>,
    ) -> Item {
        let class = if reason.is_refusal { "bubble refusal" } else { "bubble" };
        let mut pen = Pen::default();
        pen.rect(class, bounds, self.font.size * 0.6);
        if let Some((base, direction)) = tail {
            let size = self.font.size / 2.0;
            pen.arrowhead(class, base.moved(direction, size - 1.0), direction, size);
        }
        let inner = Rect::around(bounds.center(), bounds.width - 2.0 * self.padding.x + 0.5, bounds.height);
        pen.paragraph("inverse", inner, Align::Center, self.font, text);
        Item::fixed(Key::Reason(node.id), "note", bounds, pen, join(": ", &[&node.name, &reason.text]))
    }

    /// Returns the best free bounds for a bubble with `text`.
    fn place(&self, text: &str, speaker: Rect, needs_tail: bool) -> Option<Rect> {
        // Bubbles that all prefer the same side are easier to attribute.
        let home = point(speaker.center().x, speaker.bottom());
        let (mut best, mut least) = (None, f64::INFINITY);
        for lines in 1..=MAX_LINES {
            let shape = self.shape(text, lines);
            // A word or two on each line is hard to read, so it's a last resort.
            if best.is_some() && shape.width < 2.0 * shape.height {
                break;
            }
            let penalty = |at: Point| {
                let bounds = shape.shifted(at);
                if needs_tail && tail(bounds, speaker).is_none() {
                    return f64::INFINITY;
                }
                let wires = self.wires.iter().filter(|it| it.overlaps(bounds)).count();
                (f64::from(lines - 1) + wires as f64) * FLAW_COST
            };
            let reach = if needs_tail { TAIL_REACH } else { f64::INFINITY };
            let width = (speaker.width + 2.0 * (shape.width + reach)).min(self.area.width);
            let height = (speaker.height + 2.0 * (shape.height + reach)).min(self.area.height);
            let area = Rect::around(speaker.center(), width, height).kept_inside(self.area);
            let Some(at) = nearest_free(home, shape, area, &self.obstacles, &penalty) else { continue };
            let cost = home.distance(at) + penalty(at);
            if cost < least {
                (best, least) = (Some(shape.shifted(at)), cost);
            }
        }
        best
    }

    /// Returns the bounds, around the origin, of a narrow bubble that has `text` on at most `max_lines` lines.
    fn shape(&self, text: &str, max_lines: u8) -> Rect {
        let mut width = self.font.width(text) / f64::from(max_lines);
        while self.font.wrap(text, width).len() > usize::from(max_lines) && width < self.area.width {
            width += self.font.size;
        }
        let lines = self.font.wrap(text, width);
        let size = point(self.font.widest(&lines), lines.len() as f64 * self.font.line_height());
        Rect::around(Point::default(), size.x + 2.0 * self.padding.x, size.y + 2.0 * self.padding.y)
    }
}

/// Returns the base and the direction of a tail from `bubble` to `speaker`, or `None` if no tail would point at it.
fn tail(bubble: Rect, speaker: Rect) -> Option<(Point, Point)> {
    let straight_part = Rect::around(bubble.center(), bubble.width - 36.0, (bubble.height - 36.0).max(0.0));
    let nearest = Rect::around(speaker.center(), 0.0, 0.0).kept_inside(straight_part).center();
    let sides = [
        (point(nearest.x, bubble.y), point(0.0, -1.0)),
        (point(nearest.x, bubble.bottom()), point(0.0, 1.0)),
        (point(bubble.x, nearest.y), point(-1.0, 0.0)),
        (point(bubble.right(), nearest.y), point(1.0, 0.0)),
    ];
    let points_at_speaker = |&(base, direction): &(Point, Point)| {
        !bubble.overlaps(speaker.inflated(4.0))
            && speaker.contains(Rect::around(base.moved(direction, TAIL_REACH), 8.0, 8.0))
    };
    sides.into_iter().find(points_at_speaker)
}
