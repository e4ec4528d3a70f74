//! Logs: a row of numbered slots beside each machine, and markers that point at them.
//!
//! Entries and markers are items of their own, so that they travel to their places.

mod columns;
mod copies;
pub(super) mod progress;

use std::ops::Range;

use faultline_i18n::tr;
use faultline_model::{Body, Card, Figure, LogMarker, LogRow, LogSlot, Logs, NodeId};

use self::columns::{Policy, has_one_heading, heading_width, slot_title};
use super::seal::draw_seal;
use super::{Drawn, EM, FigureNeeds, Renderer, knob};
use crate::card::{draw_chip_box, tint};
use crate::describe::{colored, join};
use crate::geometry::{Point, Rect, point};
use crate::layout::Dock;
use crate::mark::{Align, Pen, Shape};
use crate::picture::Picture;
use crate::requirements::raise;
use crate::{Casting, Drag, Face, Font, Item, Key, Layout, MIN_TEXT_SIZE, Scene};

/// The fewest slots in a row, if they fit.
const MIN_SLOTS: usize = 2;
/// The most slots in a row. A longer log scrolls.
const MAX_SLOTS: usize = 8;
/// The width of a row on a phone, which holds three short words or two with tags.
const MIN_ROW_WIDTH: f64 = 128.0;
const MAX_ROW_WIDTH: f64 = 190.0;
/// The width for a value or two on each of two machines, which leaves room to label a lone client's messages.
const SMALL_ROW_WIDTH: f64 = 96.0;
const HEADING_HEIGHT: f64 = 19.0;
const MARKER_HEIGHT: f64 = 25.0;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, scene| {
        let Figure::Logs(logs) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| needs.include_logs(logs, scene))
    },
    // Logs are docked, and never on a panel.
    measure: |_, _, width| (width, f64::INFINITY, false),
    dock: |composer, needs| composer.docked(needs),
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Logs(mut logs) = figure else { return };
    logs.rows.retain(|row| scene.node(row.node).is_some());
    logs.markers.retain(|marker| scene.node(marker.node).is_some());
    let Some(last) = logs.rows.last() else { return };
    let host = leader_row(&logs, scene).unwrap_or(last).node;
    for marker in logs.markers.iter().filter(|marker| marker.replaces_node) {
        merge_node(scene, marker.node, host);
    }
    for card in logs.rows.iter_mut().flat_map(|row| &mut row.slots).filter_map(|slot| slot.entry.as_mut()) {
        *card = colored(card, casting);
    }
    // A lesson shows what is true, and the sandbox what each machine knows.
    if !scene.has_tools {
        logs.progress.clear();
    }
    for row in &mut logs.rows {
        let Some(progress) = logs.progress.iter().find(|it| it.node == row.node) else { continue };
        for (number, slot) in (logs.first..).zip(&mut row.slots) {
            slot.entry.iter_mut().for_each(|card| card.solid = number <= progress.committed);
        }
    }
    scene.figure = Some(Figure::Logs(logs));
}

/// Takes `node` off the stage, and gives its messages to `host`.
fn merge_node(scene: &mut Scene, node: NodeId, host: NodeId) {
    scene.nodes.retain(|other| other.id != node);
    scene.links.retain(|link| !link.ends.contains(&node));
    for end in scene.messages.iter_mut().flat_map(|message| [&mut message.from, &mut message.to]) {
        if *end == node {
            *end = host;
        }
    }
    scene.messages.retain(|message| message.from != message.to);
}

fn leader_row<'l>(logs: &'l Logs, scene: &Scene) -> Option<&'l LogRow> {
    logs.rows.iter().find(|row| scene.node(row.node).is_some_and(|node| node.is_leader))
}

/// Returns the number after the last slot that is used, marked or within reach of a knob.
fn end(logs: &Logs, scene: &Scene) -> u64 {
    let used = logs.rows.iter().map(|row| logs.first + row.slots.len() as u64);
    let marked = logs.markers.iter().filter_map(|marker| marker.slot).chain(knob::last_stop(scene));
    // A leader's pointers reach one slot beyond its log.
    let spare = u64::from(!logs.progress.is_empty());
    used.map(|end| end + spare)
        .chain(marked.map(|slot| slot + 1))
        .fold(logs.first + logs.columns.fixed_count().unwrap_or(0) as u64, u64::max)
}

/// Returns the first of the `count` slots to show. They're the last ones, unless that would just hide a slot about which
/// the rows disagree, or in which one has erased an entry.
fn first_shown(logs: &Logs, scene: &Scene, count: u64) -> u64 {
    let is_contested = |number: u64| {
        let slots = || logs.rows.iter().filter_map(|row| row.slots.get((number - logs.first) as usize));
        let texts = || slots().filter_map(|slot| Some(&slot.entry.as_ref()?.text));
        // A playground goes on, so it leaves an erased entry behind once its replacement is final.
        let is_settled =
            |slot: &LogSlot| scene.has_menus && slot.entry.as_ref().is_some_and(|card| card.solid);
        texts().min() != texts().max() || slots().any(|slot| slot.erased.is_some() && !is_settled(slot))
    };
    let first = end(logs, scene).saturating_sub(count).max(logs.first);
    if first > logs.first && Policy::of(logs).is_replicated && is_contested(first - 1) {
        first - 1
    } else {
        first
    }
}

impl FigureNeeds {
    fn include_logs(&mut self, logs: &Logs, scene: &Scene) {
        raise(&mut self.knobs, knob::handles(scene).count());
        raise(&mut self.columns, ((end(logs, scene) - logs.first) as usize).clamp(MIN_SLOTS, MAX_SLOTS));
        for row in &logs.rows {
            if !self.dock.heads.contains(&row.node) {
                self.dock.heads.push(row.node);
            }
            for slot in &row.slots {
                raise(&mut self.text, slot.erased.as_ref().map_or(0.0, |text| EM.width(text)));
                if let Some(card) = &slot.entry {
                    raise(&mut self.text, EM.width(&card.text));
                    raise(&mut self.tag, EM.width(&card.tag));
                }
            }
        }
        // Fixed columns shouldn't scroll away.
        let pitch = (self.text.max(self.tag) * MIN_TEXT_SIZE).max(30.0) + 10.0;
        let count = logs.columns.fixed_count().unwrap_or(0);
        let is_small = matches!(count, 1 | 2) && logs.rows.len() == 2 && scene.nodes.len() == 3;
        let least = if is_small { SMALL_ROW_WIDTH } else { MIN_ROW_WIDTH };
        raise(&mut self.dock.width, (count as f64 * pitch).max(least).min(MAX_ROW_WIDTH));
        self.dock.has_cuts |= scene.handles.iter().any(|it| matches!(it.gesture, crate::Gesture::Cut(..)));
        self.dock.has_partition |= crate::buttons::find(scene, &[crate::Gesture::Partition]).is_some();
        if logs.rows.iter().filter_map(|row| scene.node(row.node)).any(|head| scene.has_loose_requests(head))
        {
            // Each slot has to be as wide as a button.
            raise(&mut self.dock.width, MAX_ROW_WIDTH);
        }
        self.dock.header = HEADING_HEIGHT + self.knobs_height();
        raise(&mut self.dock.footer, logs.markers.len() as f64 * MARKER_HEIGHT);
    }
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let ((bounds, _, needs), Figure::Logs(logs)) = (layout.figure.as_ref()?, scene.figure.as_ref()?) else {
        return None;
    };
    let dock = layout.dock.as_ref()?;
    let grid = Grid::new(logs, scene, dock, needs);
    let mut header = dock.header;
    let headings = header.take_bottom(grid.small.line_height() + grid.gap - 2.0);
    // The item that is read out needs an extent, although its parts are items of their own.
    let mut pen = Pen::default();
    pen.rect("extent", *bounds, 0.0);
    let whole = Item::decoration(Key::Figure, "figure", *bounds, pen);
    let mut items = vec![Item { label: spoken(logs, scene), ..whole }, grid.headings(headings)];
    items.extend(logs.rows.iter().filter_map(|row| grid.tray(row)));
    for row in &logs.rows {
        items.extend(grid.shown.clone().filter_map(|number| grid.entry(row, number)));
    }
    // A lower marker's stem passes behind those above it.
    items
        .extend(logs.markers.iter().enumerate().rev().filter_map(|(rank, marker)| grid.marker(marker, rank)));
    let tracks = header.take_bottom(needs.knobs_height());
    items.extend(knob::items(scene, tracks, dock.footer.y, grid.pitch, &|number| grid.x(number)));
    let mut layout = Box::new(layout.clone());
    if dock.has_room_for_copies() {
        let copies = grid.copies(&layout);
        layout.figure_messages = copies.iter().map(|item| item.key).collect();
        items.extend(copies);
    }
    hide_idle_wires(&mut layout, logs, scene);
    Some((items, Some(layout)))
}

/// Leaves out the followers' wires unless they have faults or handles, because they would be a tangle.
fn hide_idle_wires(layout: &mut Layout, logs: &Logs, scene: &Scene) {
    if logs.rows.len() < 2 {
        return;
    }
    let leader = leader_row(logs, scene).map(|row| row.node);
    let is_head = |id: &NodeId| logs.rows.iter().any(|row| row.node == *id);
    let is_follower = |id: &NodeId| Some(*id) != leader && is_head(id);
    // A shared disk, or a client that has a server of its own, doesn't follow the leader.
    let is_fixed = |id: &NodeId| {
        let pins = scene.links.iter().filter(|it| it.is_pinned && it.ends.contains(id)).count();
        scene.node(*id).is_some_and(|node| node.body == Body::Disk || node.is_client && pins == 1)
    };
    let is_database = |id: &NodeId| scene.node(*id).is_some_and(|node| node.body == Body::Database);
    // The rows of a table have no leader, so each has its own wires to the machines beside them.
    let needed = if Policy::of(logs).is_replicated { 1 } else { 2 };
    layout.hide_wires(&scene.links, |link| {
        let has_menu = scene.has_menus && link.ends.iter().all(is_head);
        let is_shared_store =
            link.ends.iter().all(is_head) && link.ends.iter().filter(|id| is_database(id)).count() == 1;
        let is_permanent = link.is_pinned && (is_shared_store || link.ends.iter().any(is_fixed));
        !has_menu && !is_permanent && link.ends.iter().filter(|id| is_follower(id)).count() >= needed
    });
}

/// Returns the figure's accessible name.
fn spoken(logs: &Logs, scene: &Scene) -> String {
    let mut sentences = vec![];
    for row in &logs.rows {
        let mut slots = vec![];
        for (number, slot) in (logs.first..).zip(&row.slots) {
            if let Some(card) = &slot.entry {
                let state = if card.solid { logs.solid_name.as_str() } else { "" };
                slots.push(join(" ", &[&slot_title(logs, number), &card.text, &card.tag, state]));
            }
            slots.extend(slot.erased.as_ref().map(|text| join(" ", &[text, tr!("erased")])));
        }
        let next = logs.first + row.slots.len() as u64;
        if logs.promised.iter().any(|(node, slots)| *node == row.node && slots.contains(&next)) {
            slots.push(join(" ", &[&slot_title(logs, next), tr!("promised")]));
        }
        let contents = if slots.is_empty() { tr!("empty").to_owned() } else { slots.join(", ") };
        sentences.extend(scene.node(row.node).map(|node| format!("{}: {contents}", node.name)));
    }
    for marker in &logs.markers {
        sentences.extend(marker.slot.map(|slot| format!("{}: {}", marker.label, slot_title(logs, slot))));
    }
    join(". ", &[if Policy::of(logs).is_replicated { tr!("Log") } else { "" }, &sentences.join(". ")])
}

/// The slots that are on the stage, and their measurements.
struct Grid<'a> {
    logs: &'a Logs,
    scene: &'a Scene,
    dock: &'a Dock,
    /// The numbers of the slots.
    shown: Range<u64>,
    /// The distance from one slot to the next, including the gap.
    pitch: f64,
    gap: f64,
    radius: f64,
    text: Font,
    /// The font of tags, headings and markers.
    small: Font,
}

impl<'a> Grid<'a> {
    fn new(logs: &'a Logs, scene: &'a Scene, dock: &'a Dock, needs: &FigureNeeds) -> Grid<'a> {
        let (gap, radius, padding, small, [least, most]) = if dock.is_roomy {
            (9.0, 14.0, 24.0, Font::bold(16.0), [22.0, 27.0])
        } else {
            (3.0, 9.0, 6.0, Font::bold(MIN_TEXT_SIZE), [MIN_TEXT_SIZE, 18.0])
        };
        let (width, height) = (dock.header.width - gap, dock.rows[0].1.height);
        let min_pitch = (needs.text * least).max(needs.tag * small.size).max(30.0) + padding + gap;
        // A wide row gets more slots instead of flat ones.
        let wanted = needs.columns.max((width / (height * 1.4)).round() as usize);
        // Fixed columns squeeze their entries rather than scroll away.
        let (wanted, min_pitch) = match logs.columns.fixed_count() {
            None => (wanted, min_pitch),
            Some(count) => (count, (needs.text * least).max(26.0) + gap + 2.0),
        };
        let policy = Policy::of(logs);
        let most = (height * policy.text_share).floor().max(most);
        let count = wanted.min((width / min_pitch) as usize).clamp(1, MAX_SLOTS) as u64;
        let pitch = (width / count as f64).min(height * policy.max_aspect);
        let size = ((pitch - gap - padding * 1.4) / needs.text.max(1.0)).floor().max(least).min(most);
        let first = first_shown(logs, scene, count);
        Grid {
            logs,
            scene,
            dock,
            shown: first..first + count,
            pitch,
            gap,
            radius,
            text: Font::bold(size),
            small,
        }
    }

    /// Returns the middle of a slot's column, or of the nearest one if it has scrolled away.
    fn x(&self, number: u64) -> f64 {
        self.dock.header.x
            + self.gap / 2.0
            + (number.min(self.shown.end - 1).saturating_sub(self.shown.start) as f64 + 0.5) * self.pitch
    }

    fn row_bounds(&self, row: &LogRow) -> Option<Rect> {
        let width = (self.shown.end - self.shown.start) as f64 * self.pitch + self.gap;
        Some(Rect { width, ..self.dock.row(row.node)? })
    }

    fn slot<'r>(&self, row: &'r LogRow, number: u64) -> Option<&'r LogSlot> {
        row.slots.get((number - self.logs.first) as usize)
    }

    fn slot_bounds(&self, row: Rect, number: u64) -> Rect {
        Rect::around(
            point(self.x(number), row.center().y),
            self.pitch - self.gap,
            row.height - 2.0 * self.gap,
        )
    }

    /// Returns the height that an erased entry keeps at the bottom of its slot, under the one that replaced it.
    fn erased_height(&self) -> f64 {
        self.small.size + self.gap + 1.0
    }

    /// Numbers the columns. If they are narrow, only the first says what the numbers are.
    fn headings(&self, strip: Rect) -> Item {
        let font = (Policy::of(self.logs).heading_font)(self.small.size);
        let has_names = heading_width(self.logs, self.shown.end, font) + 3.0 <= self.pitch;
        let mut pen = Pen::default();
        // A heading that all the columns share is drawn once.
        let is_shared = has_one_heading(self.logs);
        for number in self.shown.clone().filter(|&number| !is_shared || number == self.shown.start) {
            let title = slot_title(self.logs, number);
            let next = slot_title(self.logs, number + 1);
            let next_width = font.width(next.rsplit(' ').next().unwrap_or_default());
            let leads = number == self.shown.start
                && font.width(&title) + next_width / 2.0 <= self.pitch * 1.5
                && knob::handles(self.scene).next().is_none()
                && font.width(&title) + font.width(&self.shown.end.to_string()) <= self.pitch * 1.4;
            let text = if has_names || leads || is_shared {
                title.as_str()
            } else {
                title.rsplit(' ').next().unwrap_or_default()
            };
            let is_cramped = self.scene.has_tools && !(has_names || leads || is_shared);
            let is_word = text.contains(char::is_alphabetic);
            let short = (is_cramped && is_word).then(|| font.elide(text, self.pitch)).flatten();
            let text = short.as_deref().unwrap_or(text);
            let bounds =
                Rect::around(point(self.x(number), strip.center().y), font.width(text), strip.height)
                    .kept_inside(strip);
            pen.text("dim", bounds, Align::Center, font, text);
        }
        Item::fixed(Key::Inset, "log-headings", strip, pen, String::new())
    }

    /// Draws a row's empty slots and erased entries.
    fn tray(&self, row: &LogRow) -> Option<Item> {
        let (bounds, mut pen) = (self.row_bounds(row)?, Pen::default());
        let is_down = self.scene.node(row.node)?.face == Face::Crashed;
        if !is_down {
            pen.shadow(bounds, self.radius + self.gap);
        }
        pen.rect(if is_down { "tray offline" } else { "tray" }, bounds, self.radius + self.gap);
        for number in self.shown.clone() {
            let mut room = self.slot_bounds(bounds, number);
            pen.rect("slot", room, self.radius);
            if let Some(LogSlot { entry, erased: Some(text) }) = self.slot(row, number) {
                let room = if entry.is_some() { room.take_bottom(self.erased_height()) } else { room };
                self.draw_erased(&mut pen, room, text);
            } else if self.slot(row, number).is_none()
                && self.logs.promised.iter().any(|(node, slots)| *node == row.node && slots.contains(&number))
            {
                self.draw_promise(&mut pen, room);
            }
        }
        Some(Item::fixed(Key::Row(row.node), "figure", bounds, pen, String::new()))
    }

    fn draw_promise(&self, pen: &mut Pen, mut bounds: Rect) {
        let (font, text) = (Font::regular(self.small.size), tr!("promised"));
        if font.width(text) + 2.0 <= bounds.width && bounds.height >= 3.0 * font.size {
            pen.text("dim", bounds.take_bottom(font.size + 2.0 * self.gap), Align::Center, font, text);
            bounds.take_top(self.gap);
        }
        draw_seal(pen, bounds.center(), (bounds.height * 0.8).min(self.small.size + 3.0 * self.gap));
    }

    fn draw_erased(&self, pen: &mut Pen, bounds: Rect, text: &str) {
        draw_chip_box(pen, bounds, &Card::default().struck_out(true));
        let font = if bounds.height > self.erased_height() { self.text } else { self.small };
        pen.text("bad struck", bounds, Align::Center, font, text);
    }

    /// Returns an entry, which arrives from the leader's side if it has it too, or else from the head of its own row.
    fn entry(&self, row: &LogRow, number: u64) -> Option<Item> {
        let (slot, tray) = (self.slot(row, number)?, self.row_bounds(row)?);
        let (card, mut bounds) = (slot.entry.as_ref()?, self.slot_bounds(tray, number));
        if slot.erased.is_some() {
            bounds.take_bottom(self.erased_height() + self.gap / 2.0);
        }
        let has_copy = |other: &&LogRow| {
            let copy = self.slot(other, number).and_then(|slot| slot.entry.as_ref());
            other.node != row.node && copy.is_some_and(|copy| fingerprint(copy) == fingerprint(card))
        };
        let origin = match leader_row(self.logs, self.scene).filter(has_copy) {
            Some(leader) => self.threshold(self.slot_bounds(self.row_bounds(leader)?, number), bounds),
            None if Policy::of(self.logs).is_replicated => point(tray.x, tray.center().y),
            // A table's value would seem to belong to the columns that it crossed.
            None => bounds.center(),
        };
        let pen = self.draw_entry(Rect::around(Point::default(), bounds.width, bounds.height), card);
        let key = Key::Entry(row.node, number as u16, fingerprint(card));
        Some(Item {
            at: bounds.center(),
            origin: Some(origin),
            ..Item::decoration(key, "log-entry", bounds, pen)
        })
    }

    /// Draws an entry's text, and as much of its tag and its state as there is room for.
    fn draw_entry(&self, bounds: Rect, card: &Card) -> Pen {
        let (mut pen, hue) = (Pen::default(), Some(tint(card)));
        let (box_class, text_class) =
            if card.solid { ("entry", "entry-label") } else { ("entry tentative", "tinted") };
        *pen.rect(box_class, bounds.inflated(-1.0), self.radius - 1.0) = hue;
        let state = if card.solid { self.logs.solid_name.as_str() } else { "" };
        let line_height = |font: Font| font.size + self.gap / 2.0;
        // The tag is worth more than large type.
        let is_low = line_height(self.text) + line_height(self.small) + 3.0 > bounds.height;
        let font = if is_low && !card.tag.is_empty() { self.small } else { self.text };
        let (mut lines, mut height) = (vec![(font, card.text.as_str())], line_height(font));
        for (font, text) in [(self.small, card.tag.as_str()), (Font::regular(MIN_TEXT_SIZE), state)] {
            let fits =
                font.width(text) + 4.0 <= bounds.width && height + line_height(font) + 3.0 <= bounds.height;
            if fits && !text.is_empty() {
                lines.push((font, text));
                height += line_height(font);
            }
        }
        // A picture gets the height that is left, unless the entry's state may need it.
        let side = (bounds.height - height - self.gap - 6.0).min(bounds.width * 0.7);
        let subject = Picture::named(&card.text).or_else(|| Picture::named(&card.detail));
        let picture = subject.filter(|_| side >= 24.0 && self.logs.solid_name.is_empty());
        let mut rest = Rect::around(bounds.center(), bounds.width, height + picture.map_or(0.0, |_| side));
        if let Some(picture) = picture {
            draw_pictures(&mut pen, picture, card, rest.take_top(side));
        } else if let Some(picture) = subject.filter(|_| bounds.width >= 120.0) {
            // A wide entry still has a free corner.
            let corner = point(bounds.right() - 16.0, bounds.y + 14.0);
            pen.dot("cover", corner, 40.0);
            picture.draw(&mut pen, Rect::around(corner, 30.0, 30.0), tint(card));
        }
        for (font, text) in lines {
            *pen.text(text_class, rest.take_top(line_height(font)), Align::Center, font, text) = hue;
        }
        pen
    }

    /// Returns a marker on its own line of the footer. If its slot has scrolled away, it gives the number instead.
    fn marker(&self, marker: &LogMarker, rank: usize) -> Option<Item> {
        let (number, footer, hue) = (marker.slot?, self.dock.footer, Some(marker.hue));
        // A knob with the marker's label takes its place.
        if knob::handles(self.scene).any(|knob| knob.text == marker.label) {
            return None;
        }
        let is_shown = self.shown.contains(&number);
        let arrow = if number < self.shown.start { '←' } else { '→' };
        let text = match format!("{arrow} {} {number}", marker.label) {
            _ if is_shown => marker.label.clone(),
            full if self.small.width(&full) <= footer.width => full,
            _ => format!("{arrow} {number}"),
        };
        let line = footer.height / self.logs.markers.len() as f64;
        let at = point(self.x(number), footer.y);
        let center = point(at.x, at.y + (rank as f64 + 0.6) * line);
        let width = (self.small.width(&text) + self.small.size).min(footer.width);
        let bounds = Rect::around(center, width, line * 0.8).kept_inside(footer);
        let (mut pen, label) = (Pen::default(), bounds.shifted(point(-at.x, -at.y)));
        if is_shown {
            *pen.add("marker-stem", Shape::Polyline(vec![Point::default(), point(0.0, label.y)])) = hue;
            *pen.arrowhead("marker-head", point(0.0, -self.gap), point(0.0, -1.0), self.gap / 2.0 + 5.0) =
                hue;
        }
        *pen.rect("marker-label", label, label.height / 2.0) = hue;
        *pen.text("tinted", label, Align::Center, self.small, &text) = hue;
        let item = Item::fixed(Key::Marker(rank as u16), "log-marker", bounds, pen, String::new());
        Some(Item { at, origin: Some(at), ..item })
    }
}

/// Draws an entry's picture on a plate. A count gets that many pictures if they fit.
fn draw_pictures(pen: &mut Pen, picture: Picture, card: &Card, room: Rect) {
    let side = room.height * 0.74;
    let width = |count: u8| room.height + f64::from(count - 1) * side;
    let count =
        card.text.parse::<u8>().ok().filter(|&it| it > 0 && width(it) + 8.0 <= room.width).unwrap_or(1);
    let plate = Rect::around(room.center(), width(count), room.height);
    pen.rect("cover", plate, room.height / 2.0);
    let mut rest = plate.inflated((side - room.height) / 2.0);
    for _ in 0..count {
        picture.draw(pen, rest.take_left(side), tint(card));
    }
}

/// Returns a hash that tells an entry from the one that it overwrites. A tag without a number is only its state.
fn fingerprint(card: &Card) -> u16 {
    card.text
        .bytes()
        .chain(card.tag.bytes().filter(u8::is_ascii_digit))
        .fold(0, |hash: u16, byte| hash.wrapping_mul(31) ^ u16::from(byte))
}
