//! Waiting messages, which keep their places until they're delivered or dropped.
//!
//! The layout reserves a waiting area for each place at which messages wait during the run, so that a message's position
//! doesn't depend on which others are there.

use faultline_i18n::tr;
use faultline_model::{MsgId, NodeId, Prominence};

use crate::buttons::{self, is_hinted};
use crate::envelope::Envelope;
use crate::geometry::{Point, Rect, point, rect};
use crate::layout::CardSlot;
use crate::mark::{Align, Pen};
use crate::wire::{Wire, interpolate};
use crate::{Font, Gesture, Item, Key, Layout, MIN_HANDLE_DISTANCE, Message, Scene, Travel, messages};

/// The percentages of its path at which a message waits if it's caught as it's sent. Only these get reserved areas.
pub(crate) const STOP_PERCENTS: [u8; 3] = [15, 50, 85];
/// The distance by which the second and third envelopes of a stack stick out, in pixels.
const STACK_OFFSET: f64 = 3.0;
const DROP_DIAMETER: f64 = 24.0;
/// The greatest distance from a waiting area to its wire, in pixels.
const MAX_DETOUR: f64 = 110.0;

/// Returns the percentage at which a message waits that has covered `progress` of its path. It's clear of both ends, and
/// of the stops, because reserving an area could move the machines.
pub(crate) fn unreserved_percent(progress: f64) -> u8 {
    let percent = 35 + (progress * 40.0) as u8;
    percent + u8::from(STOP_PERCENTS.contains(&percent))
}

/// A place at which messages wait.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct WaitingArea {
    /// The sender and the receiver.
    pub route: [NodeId; 2],
    /// The percentage of the path.
    pub percent: u8,
    /// The width of the longest label, in ems.
    pub ems: f64,
    /// The center of the envelope. Only a layout's areas have one.
    pub at: Point,
}

/// The messages at one place, from top to bottom.
struct Stack<'s> {
    area: WaitingArea,
    messages: Vec<&'s Message>,
}

impl WaitingArea {
    /// Returns the area that a message needs, if it's waiting.
    pub fn of(message: &Message) -> Option<WaitingArea> {
        let Travel::Waiting(percent) = message.travel else { return None };
        let (route, ems) = ([message.from, message.to], Font::bold(1.0).width(&message.label));
        (message.prominence != Prominence::Hidden).then_some(WaitingArea {
            route,
            percent,
            ems,
            at: Point::default(),
        })
    }

    pub fn is_same_place(&self, other: &WaitingArea) -> bool {
        (self.route, self.percent) == (other.route, other.percent)
    }

    /// Returns the room for the envelope, its label and its ✕.
    pub fn room(&self, layout: &Layout) -> Rect {
        let envelope = envelope(layout);
        let button = Rect::around(drop_offset(envelope), DROP_DIAMETER, DROP_DIAMETER);
        if layout.canvas.is_phone() && layout.has_logs() {
            // The corridor beside logs is so narrow that the ✕ has to overhang a machine's margin.
            return envelope
                .bounds(self.ems)
                .union(Rect { width: DROP_DIAMETER / 2.0, ..button })
                .shifted(self.at);
        }
        envelope.bounds(self.ems).union(button).inflated(2.0).shifted(self.at)
    }

    /// Returns this area at the point on its wire where it belongs.
    fn on_wire(self, layout: &Layout) -> Option<WaitingArea> {
        let wire = layout.arc(self.route[0], self.route[1])?;
        Some(WaitingArea { at: wire.at(interpolate(wire.visible, f64::from(self.percent) / 100.0)), ..self })
    }

    /// Returns this area at the best position that is clear of `obstacles`, if there's one near enough.
    fn placed(self, layout: &Layout, obstacles: &[Rect], reach: f64) -> Option<WaitingArea> {
        let (wire, home) = (layout.arc(self.route[0], self.route[1])?, self.on_wire(layout)?);
        // Leaving the wire is worse than being a little early or late on it.
        let distance = |wire: &Wire, at: Point| at.distance(wire.at(wire.nearest(at)));
        // Beside another of the sender's wires, a message would seem to be going there.
        let others =
            || layout.arcs.iter().filter(|([from, to], _)| *from == self.route[0] && *to != self.route[1]);
        let stray = |at: Point| {
            let own = distance(&wire, at);
            2.0 * own + if own > 12.0 && others().any(|(_, it)| distance(it, at) < own) { 60.0 } else { 0.0 }
        };
        // The ✕ is smaller than a finger, so it can be clear of a machine's button and still too close to it.
        let centers: Vec<Point> = layout.cards.iter().flat_map(CardSlot::buttons).collect();
        let penalty = |at: Point| {
            let cross = at.moved(drop_offset(envelope(layout)), 1.0);
            stray(at)
                + if centers.iter().any(|it| it.distance(cross) < MIN_HANDLE_DISTANCE) { 60.0 } else { 0.0 }
        };
        let room = WaitingArea { at: Point::default(), ..self }.room(layout);
        let at = buttons::nearest_free(home.at, room, layout.regions.area, obstacles, &penalty)?;
        (distance(&wire, at) <= reach).then_some(WaitingArea { at, ..self })
    }

    /// Returns this area without room for a label, as the last resort on a crowded stage.
    fn unlabeled(self, layout: &Layout, obstacles: &[Rect]) -> WaitingArea {
        let bare = WaitingArea { ems: 0.0, ..self };
        bare.placed(layout, obstacles, f64::INFINITY)
            .or_else(|| bare.squeezed(layout, obstacles))
            .unwrap_or(self)
    }

    /// Returns this area near the middle of its wire, if there's room for an envelope that has no ✕.
    fn squeezed(self, layout: &Layout, obstacles: &[Rect]) -> Option<WaitingArea> {
        let middle = layout.arc(self.route[0], self.route[1])?.middle();
        let bounds = envelope(layout).bounds(self.ems);
        let at = buttons::nearest_free(middle, bounds, layout.regions.area, obstacles, &|_| 0.0)?;
        (at.distance(middle) <= MAX_DETOUR / 2.0).then_some(WaitingArea { at, ..self })
    }
}

fn envelope(layout: &Layout) -> Envelope {
    Envelope { font: layout.message_font, is_large: true }
}

/// Returns the position of the ✕, which is far enough from the envelope's center for a finger to tell them apart.
pub(crate) fn drop_offset(envelope: Envelope) -> Point {
    point(envelope.paper().right() + 6.0, envelope.paper().y - 4.0)
}

/// Returns the size of the largest area that is needed between two nodes, in either direction.
pub(crate) fn area_size(layout: &Layout, areas: &[WaitingArea], ends: [NodeId; 2]) -> Option<Point> {
    let on_link = areas.iter().filter(|area| area.route.iter().all(|node| ends.contains(node)));
    on_link.map(|area| area.room(layout)).reduce(Rect::union).map(|room| point(room.width, room.height))
}

/// Returns the number of areas that have no room on their wire or near it.
pub(crate) fn unplaced_count(layout: &Layout, areas: &[WaitingArea]) -> usize {
    let obstacles = layout.obstacles();
    let is_unplaced = |area: &&WaitingArea| {
        let is_blocked = layout.wire(area.route[0], area.route[1]).is_some_and(|it| it.labeled.is_none());
        is_blocked && area.placed(layout, &obstacles, MAX_DETOUR / 2.0).is_none()
    };
    areas.iter().filter(is_unplaced).count()
}

/// Finds room for areas in the order in which they were first needed, so that a new one moves no others. Between two
/// sites on a phone there is room for only a row in each direction, so there they're placed by route.
pub(crate) fn reserve_areas(layout: &mut Layout, areas: &[WaitingArea]) {
    let mut obstacles = layout.obstacles();
    obstacles.extend(layout.notes.iter().map(|(_, slot, _)| *slot));
    let lanes = lanes(layout, areas, obstacles.clone()).unwrap_or_default();
    obstacles.extend(lanes.iter().map(|lane| lane.room(layout)));
    layout.waiting_areas.extend(&lanes);
    let mut rest = areas[lanes.len()..].to_vec();
    let is_corridor_tight = layout.trunk.is_some() && layout.canvas.is_phone();
    if is_corridor_tight {
        // A message on a short wire has the fewest places to choose from.
        let length = |[from, to]: [NodeId; 2]| {
            Some(layout.card(from)?.center().distance(layout.card(to)?.center()) as i64)
        };
        faultline_model::sort_by_key(&mut rest, |area| (area.route[0], length(area.route)));
    }
    for area in &rest {
        if layout.dock.as_ref().is_some_and(|dock| dock.has_copies_on(area.route)) {
            continue;
        }
        // A second area on a route is worth less of a detour, because its messages can stack on the first.
        let reach =
            if layout.waiting_areas.iter().any(|it| it.route == area.route) { 70.0 } else { MAX_DETOUR };
        // In the middle of a phone's corridor, a message would leave no room for the one behind it.
        let is_followed = areas.iter().any(|it| it.route == area.route && it.percent < area.percent);
        let wanted =
            if is_followed && is_corridor_tight { WaitingArea { percent: 100, ..*area } } else { *area };
        if let Some(WaitingArea { at, .. }) = wanted.placed(layout, &obstacles, reach) {
            let area = WaitingArea { at, ..*area };
            obstacles.push(area.room(layout));
            layout.waiting_areas.push(area);
        }
    }
}

/// Places the first areas from top to bottom, if a run opens with a message at every stop of a wire that is too short for them.
fn lanes(layout: &Layout, areas: &[WaitingArea], mut obstacles: Vec<Rect>) -> Option<Vec<WaitingArea>> {
    let first = areas.get(..STOP_PERCENTS.len())?;
    if !first.is_sorted_by(|a, b| a.route == b.route && a.percent > b.percent) {
        return None;
    }
    let mut lanes: Vec<WaitingArea> = first.iter().map(|it| it.on_wire(layout)).collect::<Option<_>>()?;
    if !lanes.windows(2).any(|pair| pair[0].room(layout).overlaps(pair[1].room(layout))) {
        return None;
    }
    let middle = lanes[1].room(layout);
    let mut top = (middle.y - middle.height).max(layout.regions.area.y);
    for lane in &mut lanes {
        let room = WaitingArea { at: Point::default(), ..*lane }.room(layout);
        let home = point(lane.at.x, top + 1.0 - room.y);
        let stray = |at: Point| 2.0 * (at.y - home.y).abs();
        lane.at = buttons::nearest_free(home, room, layout.regions.area, &obstacles, &stray)?;
        top = lane.room(layout).bottom();
        obstacles.push(lane.room(layout));
    }
    Some(lanes)
}

/// Returns the stack that `id` is in, unless its messages are all alike or a hint has singled this one out.
pub(crate) fn choices<'s>(items: &[Item], scene: &'s Scene, id: MsgId) -> Option<Vec<&'s Message>> {
    let tapped = items.iter().find(|item| item.key == Key::Message(id))?;
    let stack = items.iter().rev().filter(|item| item.at.distance(tapped.at) < 3.0 * STACK_OFFSET);
    let messages: Vec<&Message> = stack
        .filter_map(|item| scene.messages.iter().find(|it| it.tappable && item.key == Key::Message(it.id)))
        .collect();
    (is_mixed(&messages) && !is_hinted(scene, &[Gesture::Deliver(id)])).then_some(messages)
}

fn is_mixed(stack: &[&Message]) -> bool {
    stack.iter().any(|it| (&it.label, it.from, it.to) != (&stack[0].label, stack[0].from, stack[0].to))
}

/// Returns the items of the waiting messages, and adds the room that they take to `obstacles`.
pub(crate) fn items(layout: &Layout, scene: &Scene, obstacles: &mut Vec<Rect>) -> Vec<Item> {
    let (mut trails, mut items) = (vec![], vec![]);
    for Stack { area, messages } in stacks(layout, scene, obstacles) {
        let envelope = envelope(layout);
        for (depth, message) in messages.iter().enumerate().rev() {
            let Some(wire) = layout.arc(message.from, message.to) else { continue };
            let label = if area.ems > 0.0 { message.label.as_str() } else { "" };
            let bounds = envelope.bounds(Font::bold(1.0).width(label));
            let at = area.at.moved(point(-STACK_OFFSET, -STACK_OFFSET), depth.min(2) as f64);
            let mut pen = Pen::default();
            messages::draw_emphasis(&mut pen, scene, message, envelope.paper());
            envelope.draw(&mut pen, message, if depth == 0 { label } else { "" });
            if depth == 0 {
                trails.push(envelope.trail(message, &wire, at, bounds));
                draw_count(&mut pen, envelope, &messages);
            }
            let item = messages::item(scene, message, at, bounds, wire.at(wire.visible[0]), pen);
            // A message that borrows an area can have a longer label than the area was made for.
            obstacles.extend((depth == 0).then_some(item.bounds));
            items.push(Item { is_solid: depth == 0, ..item });
            items.extend(drop_button(scene, message, area.at.moved(drop_offset(envelope), 1.0)));
        }
    }
    trails.append(&mut items);
    trails
}

/// Gives each waiting message a place: its area, any free room, or else the nearest stack, preferably on its route.
fn stacks<'s>(layout: &Layout, scene: &'s Scene, obstacles: &mut Vec<Rect>) -> Vec<Stack<'s>> {
    let (mut stacks, fixed): (Vec<Stack>, _) = (vec![], obstacles.len());
    let can_drop = scene.handles.iter().any(|it| matches!(it.gesture, Gesture::Drop(_)));
    // Messages with a waiting area go first, so that the others can't take it.
    for has_area in [true, false] {
        for message in scene.messages.iter().filter(|it| !layout.is_in_figure(it)) {
            let Some(wanted) = WaitingArea::of(message).and_then(|it| it.on_wire(layout)) else { continue };
            let is_usable = |it: &&WaitingArea| {
                // A message that borrows an area can have a longer label than the area was made for.
                let room = it.room(layout).union(envelope(layout).bounds(wanted.ems).shifted(it.at));
                it.route == wanted.route
                    && STOP_PERCENTS.contains(&wanted.percent)
                    && !obstacles[..fixed].iter().any(|other| other.overlaps(room))
            };
            let usable = layout.waiting_areas.iter().filter(is_usable);
            let reserved = usable.min_by_key(|it| it.percent.abs_diff(wanted.percent)).copied();
            if reserved.is_some() != has_area {
                continue;
            }
            let mut stack = stacks.iter().position(|it| it.area.is_same_place(&reserved.unwrap_or(wanted)));
            if stack.is_none() {
                let free = reserved.or_else(|| wanted.placed(layout, obstacles, f64::INFINITY));
                let free = free.or_else(|| if can_drop { None } else { wanted.squeezed(layout, obstacles) });
                if let Some(area) =
                    free.or_else(|| stacks.is_empty().then(|| wanted.unlabeled(layout, obstacles)))
                {
                    obstacles.push(area.room(layout));
                    stacks.push(Stack { area, messages: vec![message] });
                    continue;
                }
                stack = (0..stacks.len()).min_by_key(|&it| {
                    let area = stacks[it].area;
                    (area.route != wanted.route, area.at.distance(wanted.at) as u32)
                });
            }
            // A hint has to point at something that can be tapped.
            let is_on_top = is_hinted(scene, &[Gesture::Deliver(message.id), Gesture::Drop(message.id)]);
            let messages = &mut stacks[stack.unwrap_or_default()].messages;
            messages.insert(if is_on_top { 0 } else { messages.len() }, message);
        }
    }
    stacks
}

fn draw_count(pen: &mut Pen, envelope: Envelope, stack: &[&Message]) {
    let count = stack.len().min(99);
    if count > 1 {
        // A bare number would read as part of the message.
        let text = if is_mixed(stack) { format!("+{}", count - 1) } else { format!("×{count}") };
        let font = Font::bold(14.0);
        let badge = rect(envelope.paper().x - 5.0, envelope.paper().y - 4.0, font.width(&text) + 8.0, 20.0);
        pen.rect("bubble", badge, 10.0);
        pen.text("inverse", badge, Align::Center, font, &text);
    }
}

/// Returns the ✕ of a message that can be dropped.
pub(crate) fn drop_button(scene: &Scene, message: &Message, at: Point) -> Option<Item> {
    let handle = buttons::find(scene, &[Gesture::Drop(message.id)])?;
    let (mut pen, bounds) = (Pen::default(), Rect::around(Point::default(), DROP_DIAMETER, DROP_DIAMETER));
    pen.rect("network-button fault", bounds.inflated(-1.0), DROP_DIAMETER / 2.0);
    pen.cross(Point::default(), 4.0);
    let label = tr!("Drop {message}", message = message.description);
    // It overlaps its envelope, and the area keeps everything else away.
    Some(Item { is_solid: false, ..buttons::item(handle, at, bounds, pen, label) })
}
