//! Messages on the move: labeled envelopes where there is room, and dots otherwise.

use std::cmp::Ordering;

use faultline_model::Prominence;
use faultline_sim::Loss;

use crate::chunks::TOOLS;
use crate::crack::Crack;
use crate::envelope::Envelope;
use crate::geometry::{Point, Rect, point};
use crate::legend::{self, Entry, Swatch};
use crate::mark::{Pen, Shape};
use crate::wire::{Wire, interpolate};
use crate::{Font, Gesture, Item, Key, Layout, Message, Particle, Scene, Travel};
use crate::{buttons, waiting};

/// The number of messages above which they are drawn as particles instead of items.
pub(crate) const MAX_MESSAGE_ITEMS: usize = 80;
/// The most envelopes at once. More would be unreadable.
pub(crate) const MAX_ENVELOPES: usize = 16;
/// The CSS classes of a message that stands still, and that a tap won't move.
pub(crate) const STALLED_CLASS: &str = "message stalled";
/// The position of the ✕ relative to a small envelope or a dot. It clears a label beside them.
const SMALL_DROP_OFFSET: Point = point(12.0, -20.0);
const EM: Font = Font::bold(1.0);

/// The messages of one frame.
#[derive(Default)]
pub(crate) struct Traffic {
    pub items: Vec<Item>,
    pub particles: Vec<Particle>,
    /// The kinds of message that are drawn without a label.
    pub unlabeled: Vec<Entry>,
}

/// Positions the messages that aren't waiting at `time_us`, keeping their labels clear of `obstacles` and each other.
pub(crate) fn place(
    layout: &Layout,
    scene: &Scene,
    crack: &Crack,
    time_us: f64,
    obstacles: &[Rect],
) -> Traffic {
    let mut traffic = Traffic::default();
    for labels in [Labels::Below, Labels::Beside, Labels::Short, Labels::None] {
        traffic = place_with(labels, layout, scene, crack, time_us, obstacles.to_vec());
        // While time is paused, the learner has to choose among the messages, so all should be equally legible.
        if !scene.paused || traffic.unlabeled.is_empty() {
            break;
        }
    }
    if scene.has_tools
        && let Ok(tools) = TOOLS.get()
    {
        (tools.add_drop_buttons)(layout, scene, &mut traffic.items);
    }
    traffic
}

/// Adds the ✕ of each moving message among `items` that can be dropped.
pub(crate) fn add_drop_buttons(layout: &Layout, scene: &Scene, items: &mut Vec<Item>) {
    for index in 0..items.len() {
        let button = traveling_drop_button(layout, scene, &items[index], items);
        items.extend(button);
    }
}

/// Returns the ✕ of a moving message, if it can be dropped. It takes the corner where it covers the fewest `others`.
fn traveling_drop_button(layout: &Layout, scene: &Scene, item: &Item, others: &[Item]) -> Option<Item> {
    let message = scene.messages.iter().find(|message| item.key == Key::Message(message.id))?;
    let large = Envelope { font: layout.message_font, is_large: true };
    let offset = if item.bounds.height > large.paper().height {
        waiting::drop_offset(large)
    } else {
        SMALL_DROP_OFFSET
    };
    let button_at = |offset: Point| {
        let button = waiting::drop_button(scene, message, item.at.moved(offset, 1.0))?;
        Some(Item { origin: item.origin.map(|origin| origin.moved(offset, 1.0)), ..button })
    };
    let covered = |button: &Item| {
        others.iter().filter(|it| it.key != item.key && it.bounds.overlaps(button.bounds)).count()
    };
    [offset, point(-offset.x, offset.y)].into_iter().filter_map(button_at).min_by_key(covered)
}

/// Returns `true` if messages are envelopes, given their number. In the sandbox, so is a stream that can be dropped.
fn is_sparse(layout: &Layout, scene: &Scene, count: usize) -> bool {
    let is_dropping =
        || scene.has_tools && scene.handles.iter().any(|it| matches!(it.gesture, Gesture::Drop(_)));
    count <= MAX_ENVELOPES && (layout.dots.is_none() || is_dropping())
}

/// Returns the item of a message that waits or that the figure draws, as far from its origin as it has come by `time_us`.
pub(crate) fn advanced(item: &Item, scene: &Scene, time_us: f64) -> Item {
    let message = scene.messages.iter().find(|message| item.key == Key::Message(message.id));
    let at = match message.map(|message| message.travel).zip(item.origin) {
        Some((travel @ Travel::Moving(..), origin)) if !scene.paused => {
            origin.toward(item.at, travel.progress(time_us))
        }
        _ => item.at,
    };
    Item { at, bounds: item.bounds.shifted(at.moved(item.at, -1.0)), ..item.clone() }
}

/// The most room that labels may take.
#[derive(Clone, Copy, PartialEq)]
enum Labels {
    /// Below large envelopes, on the wires that have room for those.
    Below,
    /// Beside small envelopes.
    Beside,
    /// The same, up to the label's first separator: "Accept 1" for "Accept 1 · pink".
    Short,
    None,
}

/// Returns how a message is drawn.
fn prominence(layout: &Layout, message: &Message) -> Prominence {
    if layout.is_in_figure(message) { Prominence::Hidden } else { message.prominence }
}

/// Returns a message's path and its progress along it. The path ends at the crack if that is in the way.
fn path(layout: &Layout, crack: &Crack, message: &Message, time_us: f64) -> Option<(Wire, f64)> {
    let (mut wire, progress) = (layout.arc(message.from, message.to)?, message.travel.progress(time_us));
    let is_blocked = crack.separates(message.from, message.to) && message.travel != Travel::Arriving;
    let Some(edge) = is_blocked.then(|| crack.crossing(&wire)).flatten() else {
        return Some((wire, progress));
    };
    wire.visible[1] = edge;
    wire.labeled = wire.labeled.map(|[start, _]| [start.min(edge), edge]);
    // A message that will be lost covers half of its path.
    Some((wire, (progress * 2.0).min(1.0)))
}

fn place_with(
    labels: Labels,
    layout: &Layout,
    scene: &Scene,
    crack: &Crack,
    time_us: f64,
    mut obstacles: Vec<Rect>,
) -> Traffic {
    let mut traffic = Traffic::default();
    let is_live = |it: &&Message| !matches!(it.travel, Travel::Lost(..));
    let live = scene
        .messages
        .iter()
        .filter(is_live)
        .filter(|it| prominence(layout, it) == Prominence::Envelope)
        .count();
    if live > MAX_MESSAGE_ITEMS && !scene.paused {
        return place_particles(layout, scene, crack, time_us);
    }
    let is_sparse = is_sparse(layout, scene, live);
    // Pulses and trails go behind the envelopes.
    let mut background = vec![];
    for message in scene.messages.iter().filter(|message| !matches!(message.travel, Travel::Waiting(_))) {
        let Some((mut wire, progress)) = path(layout, crack, message, time_us) else { continue };
        match prominence(layout, message) {
            Prominence::Envelope => {}
            Prominence::Pulse if background.len() < MAX_MESSAGE_ITEMS => {
                background.push(pulse(layout, scene, message, &wire, progress));
                continue;
            }
            _ => continue,
        }
        let is_lost = !is_live(&message);
        let is_resting = is_resting(layout, scene, message);
        let wants_label = is_sparse || message.tappable && scene.paused;
        let largest = largest_envelope(layout, scene, &wire, labels);
        let in_file =
            wants_label.then(|| single_file_range(largest, scene, message, &wire, time_us)).flatten();
        let is_stacked = in_file.is_none() && wire.labeled.is_some() && wire.direction(0.5).x.abs() > 0.9;
        wire.labeled = in_file.or(wire.labeled).or(scene.has_tools.then_some(wire.visible));
        let (progress, lane) = match message.travel {
            Travel::Lost(_, Loss::Dropped) => (progress, dropped_lane(layout, message, &wire, largest)),
            _ if is_resting => resting_place(scene, message, is_stacked),
            _ => (progress, 0.0),
        };
        let progress =
            if is_resting && labels == Labels::Short { (progress + 0.4).min(1.0) } else { progress };
        let label = match labels {
            Labels::Short => message.label.split(" · ").next().unwrap_or_default(),
            _ => &message.label,
        };
        let ems = EM.width(label);
        let room = |shape: Rect, is_still: bool| {
            find_room(layout, &wire, (progress, lane), shape, &obstacles, is_still)
        };
        let fit = |envelope: Envelope| {
            let shape = envelope.bounds(ems).shifted(Point::default().moved(envelope.pivot(ems), -1.0));
            let (bounds, t) = room(shape, is_resting || is_lost)?;
            // A dot on its own wire says more than an envelope beside another, unless it has to be tapped.
            let must_be_on_wire = if is_resting { !message.tappable } else { scene.has_tools && !is_lost };
            let misleads = must_be_on_wire && is_astray(layout, scene, &wire, bounds.inflated(12.0));
            (!misleads).then_some((envelope, (bounds, t)))
        };
        // A label below its envelope is narrower, which suits the corridor of a docked figure.
        let has_other_shape = largest.is_large || layout.dock.is_some() || scene.has_tools;
        let may_echo = wants_label && !scene.has_tools && !is_resting && !is_lost;
        let is_echo = may_echo && is_echo(layout, scene, message, largest.size(ems));
        if wants_label
            && !is_echo
            && labels != Labels::None
            && let Some((envelope, (bounds, t))) = fit(largest).or_else(|| {
                has_other_shape.then(|| fit(Envelope { is_large: !largest.is_large, ..largest }))?
            })
        {
            obstacles.push(bounds.inflated(if message.tappable { 2.0 } else { 0.0 }));
            let (shape, mut pen) = (envelope.bounds(ems), Pen::default());
            let at = point(bounds.x - shape.x, bounds.y - shape.y);
            draw_emphasis(&mut pen, scene, message, if envelope.is_large { envelope.paper() } else { shape });
            if is_resting && envelope.is_large {
                background.push(envelope.trail(message, &wire, at, shape));
            } else if !is_lost {
                // The heading changes in a few steps, so that moving the envelope rarely redraws it.
                envelope.draw_heading(&mut pen, message, shape, wire.direction((t * 6.0).round() / 6.0));
            }
            envelope.draw(&mut pen, message, label);
            // The sandbox labels every envelope of a broadcast, and they would pile up if all slid in from the sender.
            let slides_in = !scene.has_tools || is_resting;
            let origin = if slides_in { wire.at(wire.labeled.unwrap_or(wire.visible)[0]) } else { at };
            let mut item = Item { is_solid: true, ..item(scene, message, at, shape, origin, pen) };
            if is_lost && crack.separates(message.from, message.to) {
                item.class = "lost-message fallen";
            }
            traffic.items.push(item);
            continue;
        }
        // A dot among envelopes steps aside, unless it's one of a stream.
        let spot = is_sparse.then(|| room(Rect::around(Point::default(), 16.0, 16.0), true));
        let spot = spot.flatten().map(|(bounds, _)| bounds);
        obstacles.extend(spot.filter(|_| is_resting));
        let t = dot_parameter(&wire, progress);
        let is_covered = || obstacles.iter().any(|it| it.overlaps(Rect::around(wire.at(t), 8.0, 8.0)));
        let at = spot.filter(|_| is_resting || is_covered()).map_or(wire.at(t), Rect::center);
        if live > MAX_MESSAGE_ITEMS {
            let particle = Particle { id: message.id, at, hue: message.hue, hollow: message.is_reply };
            traffic.particles.extend((!is_lost).then_some(particle));
        } else {
            traffic.items.push(dot(layout, scene, message, &wire, at));
        }
        if !is_lost && !is_echo {
            legend::add(&mut traffic.unlabeled, Swatch::for_message(message), &message.kind);
        }
    }
    background.append(&mut traffic.items);
    Traffic { items: background, ..traffic }
}

fn largest_envelope(layout: &Layout, scene: &Scene, wire: &Wire, labels: Labels) -> Envelope {
    // The sandbox's wires aren't measured for any particular label.
    let is_roomy =
        if scene.has_tools { layout.canvas.is_roomy() || scene.nodes.len() <= 4 } else { wire.is_roomy };
    Envelope { font: layout.message_font, is_large: is_roomy && labels == Labels::Below }
}

/// Returns `true` if a message lines up with the others on its wire, because time is paused.
fn is_resting(layout: &Layout, scene: &Scene, message: &Message) -> bool {
    // A stream freezes where it is. Lining it up would carry messages past the cut that stops them.
    let is_in_stream = layout.dots.is_some() && !message.tappable;
    scene.paused && !is_in_stream && matches!(message.travel, Travel::Moving(..))
}

/// Returns the lane of a dropped message. It stays, so it falls clear of both directions of its link.
fn dropped_lane(layout: &Layout, message: &Message, wire: &Wire, envelope: Envelope) -> f64 {
    if let Some(dock) = &layout.dock {
        // Beside logs, the ground below a client's wire is crossed by others.
        let has_client = dock.row(message.from).is_none() || dock.row(message.to).is_none();
        return if layout.has_logs() && has_client { -1.1 } else { 0.0 };
    }
    let back = layout.arc(message.to, message.from).unwrap_or(*wire);
    let depth = (back.middle().y - wire.middle().y).max(0.0);
    let size = envelope.size(1.0);
    let lane = 1.1 + depth / (size.y + 10.0);
    // On another link's wire, it would seem to have another sender.
    let fallen = Rect::around(wire.middle().moved(point(0.0, 1.0), lane * (size.y + 10.0)), size.y, size.y);
    let own = [message.from.min(message.to), message.from.max(message.to)];
    let crosses = |wire: &Wire| wire.points(32).any(|at| fallen.contains(Rect::around(at, 0.0, 0.0)));
    let is_crossed = layout.wires.iter().any(|(ends, other)| *ends != own && crosses(other));
    if is_crossed { 0.0 } else { lane }
}

/// Returns `true` if an identical message travels so close to this one that their envelopes, of the given size, would
/// jostle all the way. One label then serves for both, as in a broadcast.
fn is_echo(layout: &Layout, scene: &Scene, message: &Message, size: Point) -> bool {
    let midway = |it: &Message| Some(Rect::around(layout.arc(it.from, it.to)?.at(0.5), size.x, size.y));
    let mut earlier = scene.messages.iter().take_while(|other| other.id != message.id);
    earlier.any(|other| {
        (&other.label, other.travel) == (&message.label, message.travel)
            && (other.from == message.from) != (other.to == message.to)
            && midway(other).zip(midway(message)).is_some_and(|(a, b)| a.overlaps(b))
    })
}

/// Returns the parameter on `wire` of a dot that has made the given progress. The dot stays clear of both cards.
fn dot_parameter(wire: &Wire, progress: f64) -> f64 {
    let [start, end] = wire.visible;
    let inset = (6.0 / wire.curve[0].distance(wire.curve[3])).min((end - start) / 2.0);
    interpolate([start + inset, end - inset], progress)
}

/// Positions a crowd of moving messages. This runs for thousands of them in every frame.
fn place_particles(layout: &Layout, scene: &Scene, crack: &Crack, time_us: f64) -> Traffic {
    let mut traffic = Traffic { particles: Vec::with_capacity(scene.messages.len()), ..Traffic::default() };
    let mut last_kind = "";
    for message in
        scene.messages.iter().filter(|it| matches!(it.travel, Travel::Moving(..) | Travel::Arriving))
    {
        let path = path(layout, crack, message, time_us);
        let Some((wire, progress)) = path.filter(|_| prominence(layout, message) == Prominence::Envelope)
        else {
            continue;
        };
        let at = wire.at(dot_parameter(&wire, progress));
        traffic.particles.push(Particle { id: message.id, at, hue: message.hue, hollow: message.is_reply });
        let swatch = Swatch::for_message(message);
        if last_kind != message.kind || traffic.unlabeled.iter().all(|entry| entry.swatch != swatch) {
            legend::add(&mut traffic.unlabeled, swatch, &message.kind);
        }
        last_kind = &message.kind;
    }
    traffic
}

/// Returns the envelopes that are traveling on the same link and in the same direction as `message`, in send order.
/// They include `message` itself, and there are none if it has been lost.
pub(crate) fn traveling_with<'s>(scene: &'s Scene, message: &Message) -> impl Iterator<Item = &'s Message> {
    let route = |it: &Message| {
        (matches!(it.travel, Travel::Moving(..)) && it.prominence == Prominence::Envelope)
            .then_some((it.from, it.to))
    };
    let own = route(message);
    scene.messages.iter().take(MAX_MESSAGE_ITEMS).filter(move |other| own.is_some() && route(other) == own)
}

/// Returns the part of `wire` on which an envelope leaves room for those ahead of it and behind it, or `None` if it
/// travels alone or they don't fit in single file.
fn single_file_range(
    envelope: Envelope,
    scene: &Scene,
    message: &Message,
    wire: &Wire,
    time_us: f64,
) -> Option<[f64; 2]> {
    traveling_with(scene, message).nth(1).and(wire.labeled)?;
    let progress = |it: &Message| if scene.paused { 0.0 } else { it.travel.progress(time_us) };
    let (mut behind, mut ahead) = (0.0, 0.0);
    for other in traveling_with(scene, message) {
        let size = envelope.size(EM.width(&other.label));
        let share = wire.footprint(size) / wire.length(wire.visible);
        match progress(other).total_cmp(&progress(message)).then(message.id.cmp(&other.id)) {
            Ordering::Less => behind += share,
            Ordering::Equal => (behind, ahead) = (behind + share / 2.0, ahead + share / 2.0),
            Ordering::Greater => ahead += share,
        }
    }
    (behind + ahead <= 1.0)
        .then(|| [interpolate(wire.visible, behind), interpolate(wire.visible, 1.0 - ahead)])
}

/// Returns where a message rests while time is paused, as its progress and its lane below the wire. Messages on
/// one link line up in send order: from top to bottom if `is_stacked`, and otherwise along the wire.
fn resting_place(scene: &Scene, message: &Message, is_stacked: bool) -> (f64, f64) {
    match (
        traveling_with(scene, message).count(),
        traveling_with(scene, message).position(|other| other.id == message.id),
    ) {
        (count @ 2.., Some(index)) => {
            let (index, gaps) = (index as f64, (count - 1) as f64);
            if is_stacked { (0.5, index - gaps / 2.0) } else { (0.95 - 0.9 * index / gaps, 0.0) }
        }
        _ => (0.4, 0.0),
    }
}

/// Returns the free position nearest to where a message belongs, and its parameter on the wire. `shape` is
/// relative to the point that follows the wire.
fn find_room(
    layout: &Layout,
    wire: &Wire,
    (progress, home_lane): (f64, f64),
    shape: Rect,
    obstacles: &[Rect],
    is_still: bool,
) -> Option<(Rect, f64)> {
    // A moving envelope that has no corridor would flicker in and out of being a dot.
    let range = wire.labeled.or(is_still.then_some(wire.visible))?;
    let (area, ideal) = (layout.regions.area, interpolate(range, progress));
    let origin = wire.at(ideal);
    let normal = wire.direction(ideal).normal();
    let lane = (shape.height + 5.0) / normal.y.abs().max(0.3);
    let lanes: &[f64] = if is_still {
        &[0.0, 0.25, -0.25, 0.5, -0.5, 0.75, -0.75, 1.0, -1.0, 1.5, -1.5, 2.0, -2.0]
    } else if normal.y.abs() < 0.3 {
        // Beside a steep wire, even half a lane is wider than the gap to the next wire.
        &[0.0, 0.1, -0.1, 0.2, -0.2, 0.5, -0.5, 1.0, -1.0]
    } else {
        &[0.0, 0.5, -0.5, 1.0, -1.0]
    };
    let mut best: Option<(f64, Rect, f64)> = None;
    for t in [ideal].into_iter().chain((0..=12).map(|step| interpolate(wire.visible, f64::from(step) / 12.0)))
    {
        // If early and late cost the same, a moving envelope would flicker between them, and be eased to the very
        // place that it's avoiding.
        let bias = if is_still || t > ideal { 1.0 } else { 3.0 };
        let cost_along = origin.distance(wire.at(t)) * bias;
        if best.is_some_and(|(least, ..)| least <= cost_along) {
            continue;
        }
        let home = wire.at(t).moved(point(0.0, 1.0), home_lane * (shape.height + 10.0));
        for offset in lanes {
            let center = home.moved(normal, offset * lane);
            let bounds = shape.shifted(center).kept_inside(area);
            // Leaving the wire is worse than being a little early or late on it.
            let cost = cost_along + bounds.center().distance(shape.shifted(home).center()) * 2.0;
            let is_free =
                || area.contains(bounds) && !obstacles.iter().any(|it| it.overlaps(bounds.inflated(1.5)));
            if best.is_none_or(|(least, ..)| cost < least)
                && is_free()
                && (is_still || !is_off_wire(layout, wire, bounds))
            {
                best = Some((cost, bounds, t));
            }
        }
    }
    best.map(|(_, bounds, t)| (bounds, t))
}

/// Returns `true` if an envelope would be mistaken for another wire's. The sandbox has so many that any detour could be.
fn is_astray(layout: &Layout, scene: &Scene, wire: &Wire, bounds: Rect) -> bool {
    if scene.has_tools { !touches(wire, bounds) } else { is_off_wire(layout, wire, bounds) }
}

fn touches(wire: &Wire, bounds: Rect) -> bool {
    wire.points(32).any(|at| bounds.contains(Rect::around(at, 0.0, 0.0)))
}

/// Returns `true` if an envelope has left `wire` and is nearer to another, so that it would seem to come from the wrong
/// node.
fn is_off_wire(layout: &Layout, wire: &Wire, bounds: Rect) -> bool {
    if touches(wire, bounds) {
        return false;
    }
    let distance =
        |wire: &Wire| wire.points(32).map(|at| at.distance(bounds.center())).fold(f64::INFINITY, f64::min);
    // `wire` is among the layout's, perhaps reversed, so the margin keeps it from beating itself.
    let limit = distance(wire) - 1.0;
    let wires = if layout.arcs.is_empty() { &layout.wires } else { &layout.arcs };
    wires.values().any(|other| distance(other) < limit)
}

/// Draws a button behind a message that waits for a tap, and the ring of any hint. A message that is tappable without
/// being a handle gets a halo.
pub(crate) fn draw_emphasis(pen: &mut Pen, scene: &Scene, message: &Message, bounds: Rect) {
    if buttons::find(scene, &[Gesture::Deliver(message.id)]).is_some() {
        pen.rect("deliver-glow", bounds.inflated(9.0), 15.0);
        pen.rect("deliver-button", bounds.inflated(5.0), 11.0);
    }
    match buttons::find(scene, &[Gesture::Deliver(message.id), Gesture::Catch(message.id)]) {
        Some(handle) if handle.is_hinted => buttons::draw_hint(pen, bounds.inflated(3.0)),
        None if message.tappable => {
            let margin = if bounds.width > 2.0 * bounds.height { 3.0 } else { 7.0 };
            pen.rect("halo", bounds.inflated(margin), 14.0);
        }
        _ => {}
    }
}

fn pulse(layout: &Layout, scene: &Scene, message: &Message, wire: &Wire, progress: f64) -> Item {
    let diameter = if layout.canvas.is_phone() { 17.0 } else { 26.0 };
    let (mut pen, bounds) = (Pen::default(), Rect::around(Point::default(), diameter, diameter));
    *pen.rect("pulse", bounds, diameter / 2.0) = Some(message.hue);
    let beat = [(-0.3, 0.0), (-0.15, 0.0), (-0.06, -0.22), (0.06, 0.22), (0.15, 0.0), (0.3, 0.0)];
    let beat = beat.map(|(x, y)| point(x * diameter, y * diameter));
    *pen.add("pulse beat", Shape::Polyline(beat.to_vec())) = Some(message.hue);
    item(scene, message, wire.at(dot_parameter(wire, progress)), bounds, wire.at(wire.visible[0]), pen)
}

fn dot(layout: &Layout, scene: &Scene, message: &Message, wire: &Wire, at: Point) -> Item {
    let diameter = match (layout.canvas.is_phone(), layout.cards.len() > 16, layout.hosted.placed.len() > 16)
    {
        // A message must be smaller than the dots that it travels between.
        (true, _, true) => 6.0,
        (false, _, true) => 9.0,
        (true, ..) | (_, true, _) => 11.0,
        _ => 15.0,
    };
    let heading = wire.direction(interpolate(wire.visible, 0.5));
    let (center, hue) = (point(0.0, 0.0), Some(message.hue));
    let (mut pen, bounds) = (Pen::default(), Rect::around(center, diameter, diameter));
    if matches!(message.travel, Travel::Lost(..)) {
        pen.cross(center, diameter / 2.5);
    } else {
        draw_emphasis(&mut pen, scene, message, bounds);
        // The tail shows the direction in a still.
        let tail = vec![
            center.moved(heading.normal(), diameter / 2.4),
            center.moved(heading, -diameter * 1.2),
            center.moved(heading.normal(), -diameter / 2.4),
        ];
        *pen.add("tail", Shape::Polyline(tail)) = hue;
        *pen.dot(
            if message.is_reply { "dot hollow" } else { "dot" },
            center,
            diameter - f64::from(u8::from(message.is_reply)) * 2.0,
        ) = hue;
    }
    // Replies keep to one side of the wire, so that they don't merge with the requests.
    let aside = |at: Point| at.moved(heading.normal(), if message.is_reply { diameter * 0.9 } else { 0.0 });
    item(scene, message, aside(at), bounds, aside(wire.at(wire.visible[0])), pen)
}

/// Returns the CSS classes of a message in flight. While the learner has moves, one that isn't among them fades if it
/// stands still.
fn class(scene: &Scene, message: &Message) -> &'static str {
    let is_still = match message.travel {
        Travel::Waiting(_) => true,
        Travel::Moving(..) => scene.paused,
        Travel::Arriving | Travel::Lost(..) => false,
    };
    if message.tappable {
        "message tappable"
    } else if is_still && !scene.handles.is_empty() && !scene.has_tools {
        STALLED_CLASS
    } else {
        "message"
    }
}

/// Creates a message's item, which isn't solid. `bounds` and the marks are relative to `at`.
pub(crate) fn item(
    scene: &Scene,
    message: &Message,
    at: Point,
    bounds: Rect,
    origin: Point,
    pen: Pen,
) -> Item {
    let (key, class, origin, label) = match message.travel {
        Travel::Lost(..) => (Key::Lost(message.id), "lost-message", None, String::new()),
        _ => (Key::Message(message.id), class(scene, message), Some(origin), message.description.clone()),
    };
    Item { at, origin, is_solid: false, ..Item::fixed(key, class, bounds.shifted(at), pen, label) }
}
