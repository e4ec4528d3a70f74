//! Node summaries, message labels, observables and the ring figure.

use faultline_model::prelude::*;
use faultline_model::{Ring, RingArrow, RingKey, RingMember};

use super::identifiers::Space;
use super::properties::{has_just_misled, is_live, misdirected, stranded};
use super::{Chord, Knobs, Msg, NEWCOMER, Reason, Trace};
use crate::all_clear::all_clear;

type State<'a> = GlobalState<'a, Chord>;

/// The most nodes for which successor pointers are drawn.
const MAX_NODES_WITH_POINTERS: usize = 16;
/// The most nodes that have room for a label on a phone.
const MAX_NODES_WITH_LABELS: usize = 6;
/// The most keys that are marked, besides that of the latest lookup.
const MAX_MARKED_KEYS: usize = 2;

impl ProtocolDisplay for Chord {
    type DisplayState = ();

    const REASON: Option<Explain<Self>> = Some(super::reasons::explain);

    fn summary(&self, _: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        let Some(successor) = self.successor() else {
            let role = if self.join_attempts > 0 { msg!("joining") } else { msg!("outside") };
            return NodeSummary::new(role, Body::Laptop, Hue::Gray);
        };
        let predecessor = self.predecessor.map(|node| Cell::new(msg!("predecessor"), cast.name(node)));
        NodeSummary::new(msg!("member"), Body::Laptop, Hue::Blue)
            .mood(if self.suspect.is_some() { Mood::Worried } else { Mood::Fine })
            .edge("successor", successor)
            .cell(msg!("successor"), cast.name(successor))
            .cells(predecessor)
    }

    fn verdict(state: &State<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let warn = |text: &str, nodes: &[NodeId]| Some(SystemVerdict::new(Tone::Warn, text, nodes));
        if let Some(id) = stranded(state) {
            let text = tr!("The ring is broken: {node} has no successor left", node = state.name(id));
            return Some(SystemVerdict::new(Tone::Bad, text, &[id]));
        }
        let has_misled = has_just_misled(state);
        if let Some(id) = misdirected(state).next() {
            return warn(&tr!("{node} points to the wrong successor", node = state.name(id)), &[id])
                .filter(|_| !has_misled);
        }
        if !state.nodes().any(|(id, node, _)| node.is_member() && conditions.is_running(id)) {
            return Some(SystemVerdict::new(Tone::Bad, tr!("No running node is on the ring"), &[]));
        }
        if has_misled {
            return warn(tr!("The ring is repaired, but a lookup got the wrong owner"), &[]);
        }
        Some(match latest(state) {
            None => all_clear(state, tr!("Every node knows its successor")),
            Some(Trace { lookup, is_answered: false, .. }) => {
                SystemVerdict::new(Tone::Neutral, tr!("Looking up key {key}", key = lookup.key), &[])
            }
            Some(Trace { lookup, .. })
                if state.ghost.lookups.0.missed.contains(&(lookup.origin(), lookup.key)) =>
            {
                SystemVerdict::new(
                    Tone::Warn,
                    tr!("Key {key} was on a node that has crashed", key = lookup.key),
                    &[],
                )
            }
            Some(Trace { lookup, .. }) => all_clear(
                state,
                trn!(
                    "Key {key} was found in {n} hop",
                    "Key {key} was found in {n} hops",
                    lookup.hops(),
                    key = lookup.key
                ),
            ),
        })
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match msg {
            Msg::Lookup { lookup, .. } => match lookup.reason {
                Reason::Join => MessageLabel::new(msg!("join"), cast.name(lookup.origin()), Hue::Gray),
                Reason::Finger(_) => MessageLabel::new(msg!("fix finger"), lookup.key, Hue::Gray).hidden(),
                _ => MessageLabel::new(msg!("find"), lookup.key, Hue::Amber),
            },
            Msg::Ack(_) => MessageLabel::new(msg!("ack"), "", Hue::Gray).reply().hidden(),
            Msg::Found(reason, owner) => {
                let label = |hue| MessageLabel::new(msg!("owner"), cast.name(*owner), hue).reply();
                if matches!(reason, Reason::Finger(_)) {
                    label(Hue::Gray).hidden()
                } else {
                    label(Hue::Amber)
                }
            }
            Msg::Successors(successors) => {
                let first = successors.first().map_or("", |&node| cast.name(node));
                MessageLabel::new(msg!("successor"), first, Hue::Gray).reply()
            }
            Msg::GetPredecessor => MessageLabel::new(msg!("predecessor?"), "", Hue::Gray).pulse(),
            Msg::Predecessor { predecessor, .. } => {
                MessageLabel::new(msg!("predecessor"), cast.format_names(predecessor.as_slice()), Hue::Gray)
                    .pulse()
                    .reply()
            }
            Msg::Notify => MessageLabel::new(msg!("notify"), "", Hue::Gray).pulse(),
            Msg::Ping => MessageLabel::new(msg!("ping"), "", Hue::Gray).hidden(),
            Msg::Pong => MessageLabel::new(msg!("pong"), "", Hue::Gray).reply().hidden(),
        }
    }

    fn figure(state: &State<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Ring).then(|| Figure::Ring(ring(state)))
    }

    fn observables(state: &State<'_>) -> Vec<Observable> {
        let name = |node: Option<NodeId>| node.map_or("none", |node| state.name(node));
        let (stats, trace) = (&state.ghost.lookups.0, latest(state));
        let lookup = trace.map(|trace| &trace.lookup);
        let status = trace.map_or("none", |trace| if trace.is_answered { "answered" } else { "open" });
        let tenths = (stats.hops * 10 + stats.answered / 2).checked_div(stats.answered).unwrap_or(0);
        let space = Space::new(state.params, state.cast);
        let distance = lookup.map(|it| (space.size() + it.key - space.id(it.position())) % space.size());
        let missed: Vec<String> =
            stats.missed.iter().map(|&(origin, key)| format!("{} {key}", state.name(origin))).collect();
        vec![
            Observable::new("lookup.status", status),
            Observable::new("lookup.distance", distance.unwrap_or(0)),
            Observable::new("lookup.key", lookup.map_or(0, |lookup| lookup.key)),
            Observable::new("lookup.at", name(lookup.map(super::Lookup::position))),
            Observable::new("lookup.hops", lookup.map_or(0, super::Lookup::hops)),
            Observable::new("lookups.answered", stats.answered),
            Observable::new("lookups.hops", stats.hops),
            Observable::new(
                "lookups.missed",
                if missed.is_empty() { "none".to_owned() } else { missed.join(", ") },
            ),
            Observable::new("lookups.mean-hops-rounded", (tenths + 5) / 10),
            Observable::new("ring.members", state.live_nodes().filter(|(_, node)| node.is_member()).count()),
            Observable::new("ring.wrong-successors", misdirected(state).count()),
            Observable::new("ring.stranded", name(stranded(state))),
        ]
    }
}

fn latest<'a>(state: &State<'a>) -> Option<&'a Trace> {
    state.ghost.lookups.0.latest.as_ref()
}

/// Returns the first running member at or after `key`.
fn owner(state: &State<'_>, key: u32) -> Option<NodeId> {
    Space::new(state.params, state.cast).nodes_from(key).find(|&node| is_live(state, node))
}

/// Returns the color of a node's arc and keys. Amber and red are left for arrows.
fn hue(node: NodeId, cast: &Cast) -> Hue {
    const HUES: [Hue; 4] = [Hue::Blue, Hue::Teal, Hue::Violet, Hue::Pink];
    // The last node is next to the first.
    let is_last = node.index() + 1 == cast.len();
    HUES[(node.index() % HUES.len()).max(is_last.into())]
}

/// The meaning of an arrow.
#[derive(Clone, Copy, PartialEq)]
enum Pointer {
    Successor,
    /// A successor that has failed, or that isn't the next member.
    Outdated,
    Finger,
    Hop,
}

impl Pointer {
    fn style(self) -> Card {
        match self {
            Pointer::Successor | Pointer::Finger => Card::default().hue(Hue::Slate),
            Pointer::Outdated => Card::default().hue(Hue::Red).solid(true),
            Pointer::Hop => Card::default().hue(Hue::Amber).solid(true),
        }
    }

    fn legend(self) -> Card {
        let text = match self {
            Pointer::Successor => tr!("successor"),
            Pointer::Outdated => tr!("outdated successor"),
            Pointer::Finger => tr!("finger"),
            Pointer::Hop => tr!("hop"),
        };
        Card { text: text.to_owned(), ..self.style() }
    }
}

/// Returns the fingers of a node that holds a lookup routed by hand, or else every node's successor.
fn pointers(state: &State<'_>) -> Vec<(NodeId, NodeId, Pointer)> {
    let mut pointers = vec![];
    if let Some(trace) = latest(state).filter(|trace| matches!(trace.lookup.reason, Reason::ByHand(_))) {
        let holder = trace.lookup.position();
        let node = (state.node)(holder).0;
        let fingers = node.next_hops().filter(|_| node.held.is_some());
        pointers.extend(fingers.map(|finger| (holder, finger, Pointer::Finger)));
        pointers.dedup();
    } else if state.cast.len() <= MAX_NODES_WITH_POINTERS {
        let misdirected: Vec<NodeId> = misdirected(state).collect();
        for (id, node) in state.live_nodes() {
            for &next in &node.successors {
                let is_running = is_live(state, next);
                let is_outdated = !is_running || node.successor() == Some(next) && misdirected.contains(&id);
                pointers.push((id, next, if is_outdated { Pointer::Outdated } else { Pointer::Successor }));
                if is_running {
                    break;
                }
            }
        }
    }
    pointers
}

/// Returns the text under a node's name. `key_owner` is the owner of the key that the figure is about.
fn member_label(state: &State<'_>, id: NodeId, key_owner: Option<NodeId>) -> String {
    if state.cast.len() > MAX_NODES_WITH_LABELS {
        return String::new();
    }
    // Stabilization learns of a new node from the predecessor pointer of the node after it.
    let follows_newcomer =
        state.cast.of_role(NEWCOMER).any(|node| (state.node)(node).0.successor() == Some(id));
    let is_answer = latest(state).is_some_and(|trace| trace.is_answered && trace.lookup.position() == id);
    match (state.node)(id).0.predecessor {
        _ if key_owner == Some(id) => tr!("owner").to_owned(),
        _ if is_answer && has_just_misled(state) => tr!("wrong").to_owned(),
        Some(node) if follows_newcomer && latest(state).is_none() && state.params.keys.0.is_empty() => {
            tr!("after {node}", node = state.name(node))
        }
        _ => String::new(),
    }
}

/// Returns the number of the latest lookup's hop along an arrow, or an empty string if there is none.
fn arrow_label(state: &State<'_>, from: NodeId, to: NodeId) -> String {
    let index =
        latest(state).and_then(|trace| trace.lookup.path.windows(2).position(|hop| hop == [from, to]));
    index.map(|index| (index + 1).to_string()).unwrap_or_default()
}

/// Draws the members, their pointers, the marked keys and the path of the latest lookup.
fn ring(state: &State<'_>) -> Ring {
    let space = Space::new(state.params, state.cast);
    let lookup = latest(state).map(|trace| &trace.lookup);
    let mut keys: Vec<u32> =
        state.params.keys.0.iter().take(MAX_MARKED_KEYS).map(|key| space.key(key)).collect();
    keys.extend(lookup.map(|lookup| lookup.key).filter(|key| !keys.contains(key)));
    let focus = lookup.map(|lookup| lookup.key).or(keys.first().copied().filter(|_| keys.len() == 1));
    let key_owner = focus.and_then(|key| owner(state, key));

    let member = |(id, node, _): (NodeId, &Chord, bool)| RingMember {
        node: id,
        tokens: node.is_member().then(|| space.id(id).into()).into_iter().collect(),
        hue: if is_live(state, id) { hue(id, state.cast) } else { Hue::Gray },
        label: member_label(state, id, key_owner),
        is_highlighted: key_owner == Some(id),
        move_operation: None,
    };
    let key = |key: u32| RingKey {
        position: key.into(),
        hue: owner(state, key).map_or(Hue::Gray, |node| hue(node, state.cast)),
        is_marked: true,
        copies: vec![],
        label: match keys.len() {
            // On a crowded ring, a label would cover a lookup's last hops.
            _ if state.cast.len() > MAX_NODES_WITH_POINTERS => String::new(),
            1 => tr!("key {key}", key = key),
            _ => key.to_string(),
        },
    };
    let mut pointers = pointers(state);
    let hops = lookup.into_iter().flat_map(|lookup| lookup.path.windows(2));
    for hop in hops {
        pointers.retain(|&(from, to, pointer)| pointer != Pointer::Successor || [from, to] != *hop);
        // An outdated pointer stays visible, since it explains where the lookup went wrong.
        if !pointers.contains(&(hop[0], hop[1], Pointer::Outdated)) {
            pointers.push((hop[0], hop[1], Pointer::Hop));
        }
    }
    pointers.retain(|(from, to, _)| from != to);
    // Outdated pointers are drawn last, so that no other arrowhead covers theirs.
    let outdated: Vec<_> = pointers.iter().copied().filter(|it| it.2 == Pointer::Outdated).collect();
    pointers.retain(|it| it.2 != Pointer::Outdated);
    pointers.extend(outdated);
    let arrow = |&(from, to, pointer): &(NodeId, NodeId, Pointer)| RingArrow {
        from: space.id(from).into(),
        to: space.id(to).into(),
        card: Card { text: arrow_label(state, from, to), ..pointer.style() },
    };
    let kinds = [Pointer::Successor, Pointer::Outdated, Pointer::Finger, Pointer::Hop];
    let is_drawn = |kind: &Pointer| pointers.iter().any(|(.., pointer)| pointer == kind);
    Ring {
        size: space.size().into(),
        members: state.nodes().map(member).collect(),
        keys: keys.iter().copied().map(key).collect(),
        arrows: pointers.iter().map(arrow).collect(),
        key: kinds.into_iter().filter(is_drawn).map(Pointer::legend).collect(),
        ..Ring::default()
    }
}
