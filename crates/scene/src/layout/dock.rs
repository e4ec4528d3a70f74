//! The layout for a *docked* figure, which has a row beside each of some machines, its *heads*.
//!
//! ```text
//!                          header
//!   clients   ╭─ head   [ row       ]
//!             ╰─ head   [ row       ]
//!                          footer
//!           the other machines
//! ```
//!
//! All messages to and from the heads share the corridor on their left. Places are fixed shares of the stage, so the
//! machines stay still when their cards grow.

mod queues;
mod sheet;

use faultline_model::NodeId;

use super::{CardSlot, Composer, Layout};
use crate::buttons::BUTTON_SIZE;
use crate::card::{self, Detail, Form, Size};
use crate::geometry::{Point, Rect, point, rect};
use crate::props::PropNeeds;
use crate::requirements::NodeNeeds;
use crate::wire::Wire;
use crate::{Arrangement, Font, annotations, figure};

/// The side of the largest drawing at the head of a row.
const MAX_ART: f64 = 120.0;
/// Half the width of a small machine with its buttons.
const HEAD_REACH: f64 = 54.0;
/// The room for a client on a phone that also has machines below the rows.
const SMALL_COLUMN: Point = point(106.0, 194.0);
/// The height that the last row leaves below it for its head's reasons, if it can.
const REASON_HEIGHT: f64 = 24.0;
/// The factor by which headers and footers are larger on a roomy stage.
const ROOMY_SCALE: f64 = 1.4;

/// The room that a docked figure needs on a phone, in pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DockNeeds {
    /// The machines that have rows. The figure isn't docked if there are none.
    pub heads: Vec<NodeId>,
    /// The width of a row.
    pub width: f64,
    /// The height above the first row.
    pub header: f64,
    /// The height below the last row.
    pub footer: f64,
    /// Whether the stage has a Partition button, which goes below a lone client.
    pub has_partition: bool,
    /// Whether a wire can be cut, which brings up the Heal button.
    pub has_cuts: bool,
}

/// The room for a docked figure.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Dock {
    /// Each head and its row, from top to bottom. There is at least one.
    pub rows: Vec<(NodeId, Rect)>,
    pub header: Rect,
    pub footer: Rect,
    /// Whether there is room for large type.
    pub is_roomy: bool,
}

impl Dock {
    /// Returns the font of the labels and buttons in the rows.
    pub fn font(&self) -> Font {
        Font::bold(if self.is_roomy { 20.0 } else { 14.0 })
    }

    /// Returns the bounds of the rows, the header and the footer. The ground between them is free.
    pub fn parts(&self) -> impl Iterator<Item = Rect> {
        self.rows.iter().map(|(_, row)| *row).chain([self.header, self.footer])
    }

    /// Returns the height of a message between two rows.
    pub fn copy_height(&self) -> f64 {
        if self.is_roomy { 52.0 } else { 31.0 }
    }

    /// Returns `true` if messages can wait between the rows.
    pub fn has_room_for_copies(&self) -> bool {
        matches!(self.rows[..], [(_, upper), (_, lower), ..] if lower.y - upper.bottom() > self.copy_height() + 1.0)
    }

    /// Returns `true` if the messages between two nodes wait between their rows.
    pub fn has_copies_on(&self, route: [NodeId; 2]) -> bool {
        self.has_room_for_copies() && route.iter().all(|&node| self.row(node).is_some())
    }

    /// Returns the row beside `head`.
    pub fn row(&self, head: NodeId) -> Option<Rect> {
        self.rows.iter().find(|(other, _)| *other == head).map(|(_, row)| *row)
    }

    /// Returns the wire between two cards. Those between heads are nested arcs in a corridor of the given width.
    fn wire(&self, ends: [&CardSlot; 2], corridor: f64) -> Wire {
        let ranks = ends.map(|slot| self.rows.iter().position(|(head, _)| *head == slot.id));
        let [from, to] = [0, 1].map(|end| match ranks[end] {
            // A wire from below ends at the head's feet, so that it doesn't cross a client's.
            Some(_) if ends[1 - end].place().y > self.footer.bottom() => {
                rect(ends[end].footprint.x, ends[end].base().y, 0.0, 0.0)
            }
            Some(_) => rect(ends[end].footprint.x, ends[end].place().y, 0.0, 0.0),
            None => ends[end].bounds,
        });
        let mut wire = Wire::straight(from, to);
        if let [Some(a), Some(b)] = ranks {
            let span = a.abs_diff(b) as f64 / (self.rows.len() - 1).max(2) as f64;
            let bulge = point(-corridor.min(170.0) * span, 0.0);
            wire.curve[1] = from.center().moved(bulge, 1.0);
            wire.curve[2] = to.center().moved(bulge, 1.0);
        }
        wire
    }
}

impl Composer<'_> {
    /// Lays out a docked figure and the cards. Returns `None` if they don't fit.
    pub(crate) fn docked(&self, figure: &figure::FigureNeeds) -> Option<Layout> {
        let (nodes, is_phone) = (&self.needs.nodes, self.canvas.is_phone());
        let (mut heads, others): (Vec<usize>, Vec<usize>) =
            (0..nodes.len()).partition(|&index| figure.dock.heads.contains(&nodes[index].id));
        faultline_model::sort_by_key(&mut heads, |&index| {
            figure.dock.heads.iter().position(|&id| id == nodes[index].id)
        });
        let has_clients = others.iter().any(|&index| nodes[index].is_client);
        let (mut beside, below): (Vec<usize>, Vec<usize>) =
            others.into_iter().partition(|&index| nodes[index].is_client || !has_clients || self.has_hub());
        faultline_model::sort_by_key(&mut beside, |&index| (!nodes[index].is_client, index));

        let (mut area, mut cards) = (self.regions.area, Vec::<CardSlot>::new());
        let width = area.width;
        if !below.is_empty() {
            let mut strip = area.take_bottom((area.height * 0.24).max(72.0));
            strip.take_left(if is_phone { 0.0 } else { width * 0.15 });
            cards = self.place_below(&below, strip)?;
            area.take_bottom(4.0);
        }
        let wide = cards.iter().filter(|card| card.style.form == Form::Side);
        let floor = wide.map(|card| card.bounds.y).fold(f64::INFINITY, f64::min);
        if !beside.is_empty() {
            let mut column = area.take_left(width * if is_phone { 0.3 } else { 0.285 });
            if let Some(first) = cards.first() {
                column.height = column.height.min(first.bounds.y - column.y);
                if is_phone && beside.len() == 1 {
                    (column.width, column.height) = (SMALL_COLUMN.x, column.height.min(SMALL_COLUMN.y));
                }
            }
            if is_phone && figure.dock.has_partition && beside.len() == 1 && cards.is_empty() {
                column.take_bottom(BUTTON_SIZE + 4.0);
            }
            cards.extend(self.place_beside(&beside, column)?);
        }
        let (heads, dock) = self.place_rows(&heads, &figure.dock, area, floor)?;
        let corridor = heads[0].footprint.x - area.x;
        cards.extend(heads);
        Some(self.docked_layout(figure, cards, dock, corridor))
    }

    /// Adds the wires and the room for notes to cards and rows that have their places.
    fn docked_layout(
        &self,
        figure: &figure::FigureNeeds,
        mut cards: Vec<CardSlot>,
        dock: Dock,
        corridor: f64,
    ) -> Layout {
        faultline_model::sort_by(&mut cards, |a, b| a.id.cmp(&b.id));

        let figure = Some((dock.header.union(dock.footer), figure::STYLES[0], figure.clone()));
        let mut layout = Layout { cards, figure, ..self.empty_layout() };
        for (ends, _) in &self.links {
            if let [Some(from), Some(to)] = ends.map(|id| layout.slot(id)) {
                let wire = dock.wire([from, to], corridor);
                layout.wires.insert(*ends, wire);
            }
        }
        let omits = |(node, slot): (&NodeNeeds, &CardSlot)| self.omits_contents(node, slot.style);
        layout.flaws.omits_contents = self.needs.nodes.iter().zip(&layout.cards).any(omits);
        layout.dock = Some(dock);
        annotations::reserve_note_slots(&mut layout, self.needs);
        layout
    }

    /// Stacks cards in the middle of equal shares of `column`.
    fn place_beside(&self, nodes: &[usize], mut column: Rect) -> Option<Vec<CardSlot>> {
        let pitch = column.height / nodes.len() as f64;
        let place = |&index: &usize| {
            // A hub is no larger than the heads, and keeps its place when it gains a button or a value.
            let is_hub = self.has_hub() && !self.needs.nodes[index].is_client;
            let max_art = self.max_art() * if is_hub { 1.0 } else { 1.3 };
            let modest = |style: card::Style| (style.art <= max_art).then_some(style);
            let (style, sizes) = self.best_style(&[index], point(column.width, pitch - 4.0), &modest)?;
            let share = column.take_top(pitch);
            let mut bounds = Rect::around(share.center(), sizes[0].width, sizes[0].height);
            if is_hub {
                // Alone on a phone, it leaves the top of the column to its messages.
                let depth = if nodes.len() == 1 && self.canvas.is_phone() { 0.85 } else { 0.44 };
                bounds.y += share.y + pitch * depth - style.place(sizes[0], bounds).y;
                bounds = bounds.kept_inside(share);
            } else if nodes.len() == 1 && self.canvas.is_phone() && self.has_hub() {
                // Centered, a screen with values could leave too little room for a message at either end.
                let needs = &self.needs.nodes[index];
                if needs.has_screen() && needs.row_count > 0 {
                    bounds.y = share.y;
                }
            }
            Some(self.card_slot(index, bounds, style, sizes[0]))
        };
        nodes.iter().map(place).collect()
    }

    /// Stands cards side by side at the bottom of `strip`. It's low, so their values go beside them.
    fn place_below(&self, nodes: &[usize], mut strip: Rect) -> Option<Vec<CardSlot>> {
        let (pitch, mut cards) = (strip.width / nodes.len() as f64, vec![]);
        for &index in nodes {
            let is_wide = self.needs.nodes[index].row_count > 0;
            let room = strip.take_left(pitch);
            let adapt = |mut style: card::Style| {
                style.form = if is_wide { Form::Side } else { Form::Tall };
                let max_art = room.height * if is_wide { 0.85 } else { 0.68 };
                let least =
                    if self.canvas.is_phone() { self.canvas.least_art() } else { self.canvas.typical_art() };
                (style.art <= max_art.max(least)).then_some(style)
            };
            // A card may rise above the strip, and further if it is in the corridor.
            let headroom = if is_wide { 20.0 } else { 56.0 };
            let (style, sizes) =
                self.best_style(&[index], point(pitch * 0.9, room.height + headroom), &adapt)?;
            let Size { width, height, queue, .. } = sizes[0];
            let x = room.x + if is_wide { pitch * 0.1 } else { (pitch * 0.36 - width / 2.0).max(0.0) };
            let bounds = rect(x, room.bottom() - height - queue, width, height);
            cards.push(self.card_slot(index, bounds, style, sizes[0]));
        }
        Some(cards)
    }

    /// Places the heads and their rows in `area`, which includes the corridor. The heads stay above `floor`.
    fn place_rows(
        &self,
        nodes: &[usize],
        needs: &DockNeeds,
        mut area: Rect,
        floor: f64,
    ) -> Option<(Vec<CardSlot>, Dock)> {
        let is_roomy = self.canvas.is_roomy() && area.height >= 300.0;
        let (scale, max_pitch, max_height) =
            if is_roomy { (ROOMY_SCALE, 196.0, 112.0) } else { (1.0, 150.0, 66.0) };
        let has_screens = nodes.iter().any(|&index| self.needs.nodes[index].has_screen());
        let (max_pitch, max_height) =
            if has_screens { (f64::INFINITY, max_height * 1.4) } else { (max_pitch, max_height) };
        let (header, footer) = (needs.header * scale, needs.footer * scale);
        let center = area.center();
        area.take_top(header);
        area.take_bottom(footer);
        let pitch = (area.height / nodes.len() as f64).min(max_pitch);
        area = Rect::around(center, area.width, pitch * nodes.len() as f64).kept_inside(area);

        // The heads may also use the height of the header and the footer.
        let mut column = Rect { y: area.y - header, height: area.height + header + footer, ..area };
        column.height = column.height.min(floor - column.y);
        let head_pitch = column.height / nodes.len() as f64;
        // The corridor gives way to the rows.
        let indent = (self.regions.area.width * 0.18)
            .max(if is_roomy { 180.0 } else { 140.0 })
            .min(area.width - needs.width - HEAD_REACH);
        let indent = if has_screens { area.width * 0.25 } else { indent.max(HEAD_REACH) };
        let room = point((area.width - needs.width * 0.75).min(area.width * 0.3 + 90.0), pitch - 2.0);
        let small = |style: card::Style| {
            let narrows_corridor = style.form != Form::Tall && self.canvas.is_phone();
            (style.art <= if narrows_corridor { self.canvas.least_art() } else { self.max_art() })
                .then_some(style)
        };
        // A head stays within its own row, unless that keeps it small on a stage that has room.
        let enough = if is_roomy { self.canvas.typical_art() } else { self.canvas.least_art() };
        let upright = |style| {
            small(style).filter(|it| it.form == Form::Tall && it.detail == Detail::Full && it.art >= enough)
        };
        let (style, mut sizes) = self
            .best_style(nodes, room, &upright)
            .or_else(|| self.best_style(nodes, point(room.x, head_pitch), &small))?;
        // The drawings line up, so a head without a button has no use for the width of one that has it.
        for (size, &index) in sizes.iter_mut().zip(nodes).filter(|_| style.form != Form::Tall) {
            size.width = style.measure(&self.needs.nodes[index]).width;
        }
        let anchor = |size: Size| style.place(size, rect(0.0, 0.0, size.width, size.height));
        let left_reach = sizes.iter().map(|&size| anchor(size).x).fold(0.0, f64::max);
        let right_reach = sizes.iter().map(|&size| size.width - anchor(size).x).fold(0.0, f64::max);
        // A name beside its drawing takes its room from the corridor, and not from the row.
        let limit =
            if style.form == Form::Tall { indent } else { area.width - needs.width * 1.1 - right_reach };
        // Beside screens or tools, the corridor is the only ground for the Partition and Heal buttons.
        let needs_ground = self.needs.has_tools || has_screens && (needs.has_partition || needs.has_cuts);
        let ground = if needs_ground { BUTTON_SIZE + 6.0 } else { 0.0 };
        let x = area.x + indent.min(limit).max(left_reach + ground);

        // The rows leave room for messages between them, unless that makes them too low.
        let gap = if is_roomy { 56.0 } else { 33.0 };
        let row_height = if pitch > 2.1 * gap { pitch - gap } else { pitch * 0.84 }.min(max_height);
        let has_values = nodes.iter().any(|&index| self.needs.nodes[index].row_count > 0);
        let (mut cards, mut rows) = (vec![], vec![]);
        for (&index, size) in nodes.iter().zip(sizes) {
            let (line, share) = (area.take_top(pitch), column.take_top(head_pitch));
            let anchor = anchor(size);
            let card = rect(x - anchor.x, line.center().y - anchor.y, size.width, size.height);
            // A card with values may outgrow its line during a step, and mustn't jump when it does.
            let card = card.kept_inside(if size.height <= pitch && !has_values { line } else { share });
            cards.push(self.cropped(index, self.card_slot(index, card, style, size)));
            let room = Rect { height: pitch - (REASON_HEIGHT - footer).max(0.0), ..line };
            rows.push((
                self.needs.nodes[index].id,
                Rect::around(line.center(), line.width, row_height).kept_inside(room),
            ));
        }
        let edge = cards.iter().map(|slot| slot.footprint.right()).fold(0.0, f64::max);
        for (_, row) in &mut rows {
            row.take_left(edge + if has_screens { 7.0 * scale } else { 2.0 } - row.x);
        }
        let (first, last) = (rows.first()?.1, rows.last()?.1);
        let header = Rect { y: first.y - header, height: header, ..first };
        let footer = Rect { y: last.bottom(), height: footer, ..last };
        Some((cards, Dock { rows, header, footer, is_roomy }))
    }

    fn has_hub(&self) -> bool {
        *self.arrangement == Arrangement::Hub
    }

    fn max_art(&self) -> f64 {
        (self.canvas.width / 8.0).clamp(card::COMFORTABLE_ART, MAX_ART)
    }

    /// Returns the width of a node's card without its buttons and other props.
    fn bare_width(&self, index: usize, style: card::Style) -> f64 {
        let bare = NodeNeeds { props: PropNeeds::default(), ..self.needs.nodes[index].clone() };
        style.measure(&bare).width
    }

    /// Takes the room for buttons out of a card's footprint, on each side that has none.
    fn cropped(&self, index: usize, mut slot: CardSlot) -> CardSlot {
        if slot.style.form != Form::Tall
            || slot.size.props.device.is_some()
            || slot.size.props.has_bubbles()
            || slot.size.props.dial(slot.base()).is_some()
        {
            return slot;
        }
        let width = self.bare_width(index, slot.style);
        let (spare, base) = ((slot.bounds.width - width).max(0.0) / 2.0, slot.base());
        let buttons = slot.buttons().collect::<Vec<_>>();
        if buttons.iter().all(|at| at.x > base.x) {
            slot.footprint.take_left(spare);
        }
        if buttons.iter().all(|at| at.x < base.x) {
            slot.footprint.take_right(spare);
        }
        slot
    }

    /// Returns the best style in which the cards of `nodes` each fit in `room`, and their matching sizes. `adapt` may
    /// change a style or rule it out.
    fn best_style(
        &self,
        nodes: &[usize],
        room: Point,
        adapt: &dyn Fn(card::Style) -> Option<card::Style>,
    ) -> Option<(card::Style, Vec<Size>)> {
        let screens = self.screen_sizes().iter().map(card::Style::for_screen);
        let styles: Vec<card::Style> = if nodes.iter().all(|&index| self.needs.nodes[index].has_screen()) {
            screens.collect()
        } else {
            card::styles(self.canvas).iter().filter_map(|style| adapt(style.sharing(room.x, 1))).collect()
        };
        styles.into_iter().find_map(|style| {
            let measure = |&index: &usize| style.measure(&self.needs.nodes[index]);
            let largest = nodes.iter().map(measure).reduce(|a, b| a.union(b, style))?;
            let fits = largest.width <= room.x && largest.height + largest.queue <= room.y;
            fits.then(|| (style, nodes.iter().map(|index| measure(index).union(largest, style)).collect()))
        })
    }
}
