//! Geometry and descriptions of causal cones (an event's past and future) and causal paths.

use faultline_i18n::{tr, trn};
use faultline_model::NodeId;
use faultline_sim::{Causality, EventKind, Events};

use super::drawing::{push_line, push_point};
use super::geometry::Frame;
use super::trace::{Arrow, Trace};

/// The distance a cone extends past the top and bottom lanes.
const OVERHANG_PX: f64 = 9.0;
/// The maximum number of messages highlighted inside a cone.
const MAX_HIGHLIGHTED: usize = 300;
/// The maximum number of messages listed in the description of a path.
const MAX_LISTED_HOPS: usize = 6;

/// The cones or path that the user has chosen to highlight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CausalHighlight {
    /// The event whose cones are highlighted, or 0 for none.
    pub event: u32,
    /// Whether the causal past is highlighted.
    pub past: bool,
    /// Whether the causal future is highlighted.
    pub future: bool,
    /// The other endpoint of the highlighted path, or 0 for none.
    pub path_end: u32,
}

impl CausalHighlight {
    /// Toggles the past or future cone of `event`. Switching to a different event always turns the cone on.
    #[must_use]
    pub fn toggled(self, event: u32, future: bool) -> CausalHighlight {
        let same_event = self.event == event;
        let mut highlight =
            CausalHighlight { event, path_end: if same_event { self.path_end } else { 0 }, ..self };
        let side = if future { &mut highlight.future } else { &mut highlight.past };
        *side = !(same_event && *side);
        if highlight.past || highlight.future || highlight.path_end != 0 {
            highlight
        } else {
            CausalHighlight::default()
        }
    }

    /// Returns `true` if anything is highlighted.
    pub fn is_active(self) -> bool {
        self.past || self.future || self.path_end != 0
    }
}

/// The causal past or future of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cone {
    /// Whether this is the future cone.
    pub future: bool,
    /// The boundary event on each node, or 0 for none. See [`Causality::past`] and [`Causality::future`].
    pub bounds: Vec<u32>,
}

impl Cone {
    /// Computes the past or future cone of `event`.
    pub fn new(causality: &Causality, event: u32, future: bool) -> Cone {
        let bounds = if future { causality.future(event) } else { causality.past(event) };
        Cone { future, bounds }
    }

    fn bound(&self, node: NodeId) -> Option<u32> {
        self.bounds.get(node.index()).copied().filter(|&bound| bound != 0)
    }

    /// Returns `true` if the message was both sent and received inside the cone.
    fn contains(&self, arrow: &Arrow) -> bool {
        if arrow.is_lost() {
            return false;
        }
        let (node, event) = if self.future { (arrow.from, arrow.cause) } else { (arrow.to, arrow.event) };
        self.bound(node).is_some_and(|bound| if self.future { event >= bound } else { event <= bound })
    }

    /// Returns an SVG polygon that runs through the boundary on each lane and closes at x = `limit`.
    pub fn outline(&self, trace: &Trace, frame: &Frame, lanes: &[NodeId], limit: f64) -> String {
        let x = |node: &NodeId| {
            let dot = self.bound(*node).and_then(|bound| trace.dot(bound));
            let x = dot.map_or(limit, |dot| frame.x(dot.at));
            if self.future { x.min(limit) } else { x.max(limit) }
        };
        let (Some(first), Some(last)) = (lanes.first(), lanes.last()) else {
            return String::new();
        };
        let mut corners = vec![(x(first), frame.y(*first) - OVERHANG_PX)];
        corners.extend(lanes.iter().map(|node| (x(node), frame.y(*node))));
        let bottom = frame.y(*last) + OVERHANG_PX;
        corners.extend([(x(last), bottom), (limit, bottom), (limit, corners[0].1)]);
        polygon(&corners)
    }

    /// Returns an SVG path of the lane segments and arrows inside the cone, up to x = `limit`.
    pub fn interior(
        &self,
        trace: &Trace,
        frame: &Frame,
        limit: f64,
        arrows: impl Iterator<Item = Arrow>,
    ) -> String {
        let mut path = String::new();
        for (node, _) in self.bounds.iter().enumerate() {
            let node = NodeId(node as u16);
            let dot = self.bound(node).and_then(|bound| trace.dot(bound));
            if let Some(x) = dot.map(|dot| frame.x(dot.at)).filter(|x| (*x < limit) == self.future) {
                push_line(&mut path, (x, frame.y(node)), (limit, frame.y(node)));
            }
        }
        for arrow in arrows.filter(|arrow| self.contains(arrow)).take(MAX_HIGHLIGHTED) {
            let (start, end) = frame.endpoints(&arrow);
            push_line(&mut path, start, end);
        }
        path
    }
}

fn polygon(corners: &[(f64, f64)]) -> String {
    let mut path = String::new();
    for pair in corners.windows(2) {
        if path.is_empty() {
            push_line(&mut path, pair[0], pair[1]);
        } else {
            push_point(&mut path, 'L', pair[1]);
        }
    }
    path.push('Z');
    path
}

/// Returns an SVG path that connects `events` in order.
pub fn path_through(trace: &Trace, frame: &Frame, events: &[u32]) -> String {
    let points: Vec<(f64, f64)> =
        events.iter().filter_map(|event| trace.dot(*event)).map(|dot| frame.position(trace, dot)).collect();
    let mut path = String::new();
    for pair in points.windows(2) {
        push_line(&mut path, pair[0], pair[1]);
    }
    path
}

/// Describes how many events happened before, after and concurrently with `event`.
pub fn describe_cone(causality: &Causality, event: u32) -> String {
    let (before, after, total) = causality.cone_sizes(event);
    let concurrent = total - before - after - u32::from(causality.process(event).is_some());
    trn!(
        "Event {event}: {n} event happened before it, {after} after it; {concurrent} concurrent with it.",
        "Event {event}: {n} events happened before it, {after} after it; {concurrent} concurrent with it.",
        before
    )
}

/// Describes the causal `path` from event `a` to event `b`. A path of `None` means they are concurrent.
pub fn describe_path(
    events: Events<'_>,
    names: &[String],
    (a, b): (u32, u32),
    path: Option<&[u32]>,
) -> String {
    let Some(path) = path else {
        return tr!("Events {a} and {b} are concurrent: neither happened before the other.");
    };
    let name = |node: NodeId| names.get(node.index()).map_or("?", String::as_str);
    let describe_hop = |&number: &u32| {
        let event = events.get(number)?;
        let peer = event.peer.filter(|_| matches!(event.kind, EventKind::Delivered | EventKind::Queued))?;
        let (kind, from, to) = (event.variant, name(peer), name(event.node));
        (number != a).then(|| tr!("{kind} {from}→{to} (event {number})"))
    };
    let message_steps = path.windows(2).filter(|step| is_message_hop(events, step));
    let hops: Vec<String> = message_steps.filter_map(|step| describe_hop(&step[1])).collect();
    let join = |hops: &[String]| hops.join(tr!(", then "));
    let messages = match hops.len() {
        0 => {
            let node = events.get(b).map_or("?", |event| name(event.node));
            return tr!("Event {a} happened before event {b}: both occurred on {node}, in that order.");
        }
        1..=MAX_LISTED_HOPS => join(&hops),
        len => {
            format!("{}, …, {}", join(&hops[..MAX_LISTED_HOPS / 2]), join(&hops[len - MAX_LISTED_HOPS / 2..]))
        }
    };
    trn!(
        "Event {a} happened before event {b} via {n} message: {messages}.",
        "Event {a} happened before event {b} via {n} messages: {messages}.",
        hops.len()
    )
}

/// Returns `true` if a step of a path follows a message rather than a node's local order.
fn is_message_hop(events: Events<'_>, step: &[u32]) -> bool {
    match (events.get(step[0]), events.get(step[1])) {
        (Some(a), Some(b)) => b.msg_id.is_some() && (a.msg_id != b.msg_id || a.node != b.node),
        _ => false,
    }
}

/// Formats a vector timestamp with node names, such as "S1 3, S2 0, S3 5".
pub fn format_vector(vector: &[u32], names: &[String]) -> String {
    let entry =
        |(node, count): (usize, &u32)| format!("{} {count}", names.get(node).map_or("?", String::as_str));
    vector.iter().enumerate().map(entry).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests;
