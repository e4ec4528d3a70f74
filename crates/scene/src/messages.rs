//! Messages: labeled pills where there is room, and dots otherwise.

use std::cmp::Ordering;

use crate::geometry::{Point, Rect, point};
use crate::legend::{self, Entry, Swatch};
use crate::mark::{Align, Pen, Shape};
use crate::wire::{Wire, interpolate, pill_size};
use crate::{Density, Font, Item, Key, Layout, Message, Particle, Scene, Travel};

/// The number of messages above which they are drawn as particles instead of items.
pub(crate) const MAX_MESSAGE_ITEMS: usize = 80;
/// The most pills at once. More would be unreadable.
const MAX_PILLS: usize = 16;

/// The messages of one frame.
#[derive(Default)]
pub(crate) struct Traffic {
    pub items: Vec<Item>,
    pub particles: Vec<Particle>,
    /// The kinds of message that are drawn without a label.
    pub unlabeled: Vec<Entry>,
}

/// Positions the scene's messages at `time_us`, keeping their labels clear of `obstacles` and each other.
pub(crate) fn place(layout: &Layout, scene: &Scene, time_us: f64, obstacles: &[Rect]) -> Traffic {
    let attempt = |labels: Labels| place_with(labels, layout, scene, time_us, obstacles.to_vec());
    let full = attempt(Labels::Full);
    if !scene.paused || full.unlabeled.is_empty() {
        return full;
    }
    // The learner has to choose among these messages, so they should all be equally legible.
    let short = attempt(Labels::Short);
    if short.unlabeled.is_empty() { short } else { attempt(Labels::None) }
}

/// The amount of text on the messages.
#[derive(Clone, Copy, PartialEq)]
enum Labels {
    Full,
    /// The label up to its first separator: "Accept 1" for "Accept 1 · pink".
    Short,
    None,
}

fn place_with(
    labels: Labels,
    layout: &Layout,
    scene: &Scene,
    time_us: f64,
    mut obstacles: Vec<Rect>,
) -> Traffic {
    let mut traffic = Traffic::default();
    let live = scene.messages.iter().filter(|message| !matches!(message.travel, Travel::Lost(..))).count();
    if live > MAX_MESSAGE_ITEMS && !scene.paused {
        return place_particles(layout, scene, time_us);
    }
    for message in &scene.messages {
        let Some(mut wire) = layout.wire(message.from, message.to) else { continue };
        let is_lost = matches!(message.travel, Travel::Lost(..));
        // A stream freezes where it is. Lining it up would carry messages past the cut that stops them.
        let is_in_stream = layout.dots.is_some() && !message.tappable;
        let is_resting = scene.paused && !is_in_stream && matches!(message.travel, Travel::Moving(..));
        let wants_pill = layout.dots.is_none() && live <= MAX_PILLS || message.tappable && scene.paused;
        let in_file = wants_pill.then(|| single_file_range(layout, scene, message, &wire, time_us)).flatten();
        let is_stacked = in_file.is_none() && wire.labeled.is_some() && wire.direction(0.5).x.abs() > 0.9;
        wire.labeled = in_file.or(wire.labeled);
        let (progress, lane) = match is_resting {
            true => resting_place(scene, message, is_stacked),
            false => (message.travel.progress(time_us), 0.0),
        };
        let progress =
            if is_resting && labels == Labels::Short { (progress + 0.4).min(1.0) } else { progress };
        let label = match labels {
            Labels::Short => message.label.split(" · ").next().unwrap_or_default(),
            _ => &message.label,
        };
        let size = pill_size(layout.message_font, Font::bold(1.0).width(label));
        let room = |size: Point, is_still: bool| {
            find_room(layout, &wire, (progress, lane), size, &obstacles, is_still)
        };
        let is_echo = wants_pill && !is_resting && !is_lost && is_echo(layout, scene, message, size);
        if wants_pill
            && !is_echo
            && labels != Labels::None
            && let Some((bounds, t)) = room(size, is_resting || is_lost)
        {
            obstacles.push(bounds.inflated(if message.tappable { 2.0 } else { 0.0 }));
            traffic.items.push(pill(layout, message, label, &wire, bounds, t));
            continue;
        }
        // A dot among pills steps aside, unless it's one of a stream.
        let is_among_pills = layout.dots.is_none() && live <= MAX_PILLS;
        let spot = is_among_pills.then(|| room(point(16.0, 16.0), true)).flatten().map(|(bounds, _)| bounds);
        obstacles.extend(spot.filter(|_| is_resting));
        let t = dot_parameter(&wire, progress);
        let is_covered = || obstacles.iter().any(|it| it.overlaps(Rect::around(wire.at(t), 8.0, 8.0)));
        let at = spot.filter(|_| is_resting || is_covered()).map_or(wire.at(t), Rect::center);
        if live > MAX_MESSAGE_ITEMS {
            let particle = Particle { id: message.id, at, hue: message.hue, hollow: message.is_reply };
            traffic.particles.extend((!is_lost).then_some(particle));
        } else {
            traffic.items.push(dot(layout, message, &wire, at));
        }
        if !is_lost && !is_echo {
            legend::add(&mut traffic.unlabeled, Swatch::for_message(message), &message.kind);
        }
    }
    traffic
}

/// Returns `true` if an identical message travels so close to this one that their pills, of the given size, would
/// jostle all the way. One label then serves for both, as in a broadcast.
fn is_echo(layout: &Layout, scene: &Scene, message: &Message, size: Point) -> bool {
    let midway = |it: &Message| Some(Rect::around(layout.wire(it.from, it.to)?.at(0.5), size.x, size.y));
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
fn place_particles(layout: &Layout, scene: &Scene, time_us: f64) -> Traffic {
    let mut traffic = Traffic { particles: Vec::with_capacity(scene.messages.len()), ..Traffic::default() };
    let mut last_kind = "";
    for message in scene.messages.iter().filter(|message| !matches!(message.travel, Travel::Lost(..))) {
        let Some(wire) = layout.wire(message.from, message.to) else { continue };
        let at = wire.at(dot_parameter(&wire, message.travel.progress(time_us)));
        traffic.particles.push(Particle { id: message.id, at, hue: message.hue, hollow: message.is_reply });
        let swatch = Swatch::for_message(message);
        if last_kind != message.kind || traffic.unlabeled.iter().all(|entry| entry.swatch != swatch) {
            legend::add(&mut traffic.unlabeled, swatch, &message.kind);
        }
        last_kind = &message.kind;
    }
    traffic
}

/// Returns the messages that are traveling on the same link and in the same direction as `message`, in send order.
/// They include `message` itself, and there are none if it has been lost.
pub(crate) fn convoy<'s>(scene: &'s Scene, message: &Message) -> impl Iterator<Item = &'s Message> {
    let route = |it: &Message| matches!(it.travel, Travel::Moving(..)).then_some((it.from, it.to));
    let own = route(message);
    scene.messages.iter().take(MAX_MESSAGE_ITEMS).filter(move |other| own.is_some() && route(other) == own)
}

/// Returns the part of `wire` on which a pill leaves room for those ahead of it and behind it, or `None` if it
/// travels alone or they don't fit in single file.
fn single_file_range(
    layout: &Layout,
    scene: &Scene,
    message: &Message,
    wire: &Wire,
    time_us: f64,
) -> Option<[f64; 2]> {
    convoy(scene, message).nth(1).and(wire.labeled)?;
    let progress = |it: &Message| if scene.paused { 0.0 } else { it.travel.progress(time_us) };
    let (mut behind, mut ahead) = (0.0, 0.0);
    for other in convoy(scene, message) {
        let size = pill_size(layout.message_font, Font::bold(1.0).width(&other.label));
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
    match (convoy(scene, message).count(), convoy(scene, message).position(|other| other.id == message.id)) {
        (count @ 2.., Some(index)) => {
            let (index, gaps) = (index as f64, (count - 1) as f64);
            if is_stacked { (0.5, index - gaps / 2.0) } else { (0.95 - 0.9 * index / gaps, 0.0) }
        }
        _ => (0.4, 0.0),
    }
}

/// Returns the free position nearest to where a pill belongs, and its parameter on the wire.
fn find_room(
    layout: &Layout,
    wire: &Wire,
    (progress, home_lane): (f64, f64),
    size: Point,
    obstacles: &[Rect],
    is_still: bool,
) -> Option<(Rect, f64)> {
    // A moving pill that has no corridor would flicker in and out of being a dot.
    let range = wire.labeled.or(is_still.then_some(wire.visible))?;
    let (area, ideal) = (layout.regions.area, interpolate(range, progress));
    let origin = wire.at(ideal);
    let normal = wire.direction(ideal).normal();
    let lane = (size.y + 5.0) / normal.y.abs().max(0.3);
    let lanes: &[f64] = match layout.screen.density {
        Density::Workbench => &[0.0],
        Density::Lesson if is_still => {
            &[0.0, 0.25, -0.25, 0.5, -0.5, 0.75, -0.75, 1.0, -1.0, 1.5, -1.5, 2.0, -2.0]
        }
        // Beside a steep wire, even half a lane is wider than the gap to the next wire.
        Density::Lesson if normal.y.abs() < 0.3 => &[0.0, 0.1, -0.1, 0.2, -0.2, 0.5, -0.5, 1.0, -1.0],
        Density::Lesson => &[0.0, 0.5, -0.5, 1.0, -1.0],
    };
    let mut best: Option<(f64, Rect, f64)> = None;
    for t in [ideal].into_iter().chain((0..=12).map(|step| interpolate(wire.visible, f64::from(step) / 12.0)))
    {
        for offset in lanes {
            let home = wire.at(t).moved(point(0.0, 1.0), home_lane * (size.y + 10.0));
            let center = home.moved(normal, offset * lane);
            let bounds = Rect::around(center, size.x, size.y).kept_inside(area);
            // Leaving the wire is worse than being a little early or late on it.
            // If early and late cost the same, a moving pill would flicker between them, and be eased to the very
            // place that it's avoiding.
            let bias = if is_still || t > ideal { 1.0 } else { 3.0 };
            let cost = origin.distance(wire.at(t)) * bias + bounds.center().distance(home) * 2.0;
            let is_free =
                || area.contains(bounds) && !obstacles.iter().any(|it| it.overlaps(bounds.inflated(1.5)));
            if best.is_none_or(|(least, ..)| cost < least)
                && is_free()
                && (is_still || !is_astray(layout, wire, bounds))
            {
                best = Some((cost, bounds, t));
            }
        }
    }
    let max_cost = if layout.screen.density == Density::Workbench { 40.0 } else { f64::INFINITY };
    best.filter(|(cost, ..)| *cost <= max_cost).map(|(_, bounds, t)| (bounds, t))
}

/// Returns `true` if a pill has left `wire` and is nearer to another, so that it would seem to come from the wrong
/// node.
fn is_astray(layout: &Layout, wire: &Wire, pill: Rect) -> bool {
    if wire.points(32).any(|at| pill.contains(Rect::around(at, 0.0, 0.0))) {
        return false;
    }
    let distance =
        |wire: &Wire| wire.points(32).map(|at| at.distance(pill.center())).fold(f64::INFINITY, f64::min);
    // `wire` is among the layout's, perhaps reversed, so the margin keeps it from beating itself.
    let limit = distance(wire) - 1.0;
    layout.wires.values().any(|other| distance(other) < limit)
}

fn pill(layout: &Layout, message: &Message, label: &str, wire: &Wire, bounds: Rect, t: f64) -> Item {
    let (font, hue) = (layout.message_font, Some(message.hue));
    let is_lost = matches!(message.travel, Travel::Lost(..));
    let mut body = Rect::around(point(0.0, 0.0), bounds.width, bounds.height);
    let mut pen = Pen::default();
    if message.tappable {
        pen.rect("halo", body.inflated(4.0), body.height / 2.0 + 4.0);
    }
    *pen.rect(if is_lost { "pill lost" } else { "pill" }, body, body.height / 2.0) = hue;
    // The marks must not depend on the exact position, so that moving the pill doesn't redraw it.
    let heading = wire.direction(if wire.labeled.is_some() { 0.5 } else { t });
    body = Rect::around(body.center(), body.width - font.size * 1.1, body.height);
    let sign =
        if heading.x < -0.2 { body.take_left(font.size * 0.9) } else { body.take_right(font.size * 0.9) }
            .center();
    if is_lost {
        pen.cross(sign, 4.0);
    } else {
        let tip = sign.moved(heading, 5.0);
        *pen.add("arrow", Shape::Polyline(vec![sign.moved(heading, -5.0), tip])) = hue;
        *pen.arrowhead("arrow", tip, heading, 3.6) = hue;
    }
    *pen.text(if is_lost { "dim struck" } else { "tinted" }, body, Align::Center, font, label) = hue;
    let origin = wire.at(wire.labeled.unwrap_or(wire.visible)[0]);
    Item { is_solid: true, ..item(message, bounds, origin, pen) }
}

fn dot(layout: &Layout, message: &Message, wire: &Wire, at: Point) -> Item {
    let diameter = match (layout.screen.is_phone(), layout.cards.len() > 16, layout.seating.seats.len() > 16)
    {
        // A message must be smaller than the dots that it travels between.
        (true, _, true) => 6.0,
        (false, _, true) => 9.0,
        (true, ..) | (_, true, _) => 11.0,
        _ => 15.0,
    };
    let heading = wire.direction(interpolate(wire.visible, 0.5));
    let (center, hue) = (point(0.0, 0.0), Some(message.hue));
    let mut pen = Pen::default();
    if matches!(message.travel, Travel::Lost(..)) {
        pen.cross(center, diameter / 2.5);
    } else {
        if message.tappable {
            pen.dot("halo", center, diameter + 14.0);
        }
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
    item(message, Rect::around(aside(at), diameter, diameter), aside(wire.at(wire.visible[0])), pen)
}

fn item(message: &Message, bounds: Rect, origin: Point, pen: Pen) -> Item {
    let (key, class, origin, label) = match message.travel {
        Travel::Lost(..) => (Key::Lost(message.id), "lost-message", None, String::new()),
        _ => (
            Key::Message(message.id),
            if message.tappable { "message tappable" } else { "message" },
            Some(origin),
            message.description.clone(),
        ),
    };
    Item { at: bounds.center(), origin, is_solid: false, ..Item::fixed(key, class, bounds, pen, label) }
}
