//! Cards, message labels, figures and observables.

use std::cmp::Reverse;
use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{
    EntryState, LogColumns, LogRow, LogSlot, Logs, Ring, RingArrow, RingKey, RingMember, ScreenEntry,
    sort_by_key,
};

use super::client::HOT_KEY;
use super::placement::{Placement, Status, View};
use super::properties::{merged_view, missing_key_count, servers};
use super::{CHANGE_RING, ConsistentHashing, Global, KeySet, Knobs, Msg, Op, Partitioning, Server, Viewer};

const HUES: [Hue; 7] = [Hue::Blue, Hue::Teal, Hue::Amber, Hue::Violet, Hue::Pink, Hue::Green, Hue::Slate];
/// The most keys that can be told apart on the ring. With more, bars show each server's share.
const MAX_DISTINCT_KEYS: u64 = 200;
/// The largest ring on which a few keys are labeled with their hashes, to show the scale.
const MAX_LABELED_RING: u64 = 100;
const MAX_BARS: usize = 6;
/// The most keys that are listed for each server.
const MAX_COLUMNS: usize = 5;
/// The most keys whose copies are drawn.
const MAX_KEYS_WITH_COPIES: u64 = 30;

/// A membership change that a server has issued.
#[derive(Clone, Debug)]
struct IssuedChange {
    /// The server that joined, moved or left.
    server: NodeId,
    /// The issuer's view just before the change.
    before: View,
}

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The number of reads received since the last restart.
    reads: u64,
    last_change: Option<IssuedChange>,
    /// The server's view after its previous step.
    view: View,
}

impl ProtocolDisplay for ConsistentHashing {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        let Self::Server(server) = self else { return };
        let before = std::mem::replace(&mut display.view, server.view.clone());
        match (step.rule, step.trigger) {
            (_, Trigger::Message(_, Msg::Get { keys, .. })) => display.reads += keys.len() as u64,
            (Some(CHANGE_RING), Trigger::Request(op)) => {
                let removed = if let Op::Remove(name) = op { step.cx.cast().find(name) } else { None };
                display.last_change = Some(IssuedChange { server: removed.unwrap_or(server.id), before });
            }
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            ConsistentHashing::Server(server) => {
                let role = if server.is_member { "server" } else { "spare" };
                NodeSummary::new(role, Body::Server, hue(server.id))
                    .mood(if server.unacknowledged.is_empty() { Mood::Fine } else { Mood::Busy })
                    .cell("keys", server.keys.len())
                    .cell_if(knobs.clients > 0, "reads", display.reads)
            }
            ConsistentHashing::Client(client) => {
                NodeSummary::new("client", Body::Laptop, Hue::Slate).cell("misses", client.misses)
            }
            ConsistentHashing::Viewer(viewer) => viewer_summary(viewer, knobs),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let Rebalancing { current, moved, .. } = Rebalancing::new(global);
        let running = || servers(global).filter(|&(id, ..)| conditions.is_running(id));
        let missing = global.params.keys - KeySet::union(running().map(|(_, server, _)| &server.keys)).len();
        let holders = servers(global).filter(|(_, server, _)| !server.keys.is_empty()).map(|(id, ..)| id);
        let mut nodes: Vec<NodeId> = holders.filter(|&id| !conditions.is_running(id)).collect();
        if missing == 0 {
            nodes.retain(|id| current.members.contains(id));
        }
        let (tone, text) = if missing > 0 {
            (Tone::Bad, trn!("{n} key is on no running server", "{n} keys are on no running server", missing))
        } else if !nodes.is_empty() {
            (Tone::Warn, tr!("Every key is available, but some have lost a copy").to_owned())
        } else if running().any(|(id, server, _)| server.keys != *current.keys_of(id)) {
            (Tone::Neutral, tr!("Keys are moving to their new servers").to_owned())
        } else if moved.is_empty() {
            (Tone::Good, tr!("Every key is where it belongs").to_owned())
        } else {
            (
                Tone::Good,
                tr!(
                    "The last change moved {moved} of {keys} keys",
                    moved = moved.len(),
                    keys = global.params.keys
                ),
            )
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Ring(_) => MessageLabel::new("Ring", "", Hue::Gray),
            Msg::RingReply(_) => MessageLabel::new("Ring", "", Hue::Gray).reply(),
            Msg::Offer { keys, .. } => MessageLabel::new(msg!("Offer"), key_count(keys.len()), Hue::Gray),
            Msg::Transfer { keys, .. } => MessageLabel::new("Transfer", key_count(keys.len()), Hue::Slate),
            Msg::Ack { missing, .. } if missing.is_empty() => MessageLabel::new("Ack", "", Hue::Gray).reply(),
            Msg::Ack { missing, .. } => {
                MessageLabel::new(msg!("Need"), key_count(missing.len()), Hue::Gray).reply()
            }
            Msg::Get { keys, .. } => match keys[..] {
                [key] => MessageLabel::new("Get", format!("k{key}"), Hue::Gray),
                _ => MessageLabel::new("Get", key_count(keys.len() as u64), Hue::Gray),
            },
            Msg::Load(keys) => MessageLabel::new("Get", key_count(keys.len()), Hue::Gray).hidden(),
            Msg::Loaded { keys, .. } => {
                MessageLabel::new(msg!("Found"), key_count(keys.len()), Hue::Green).reply().hidden()
            }
            Msg::Found { .. } => MessageLabel::new(msg!("Found"), "", Hue::Green).reply(),
            Msg::Miss { .. } => MessageLabel::new(msg!("Miss"), "", Hue::Red).reply(),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        match (kind, global.params.partitioning) {
            (FigureKind::Ring, Partitioning::Ring) => Some(Figure::Ring(ring(global))),
            (FigureKind::Logs, Partitioning::Modulo) => Some(Figure::Logs(shards(global))),
            _ => None,
        }
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let rebalancing = Rebalancing::new(global);
        let Rebalancing { current, previous, moved, .. } = &rebalancing;
        let names_where = |predicate: &dyn Fn(NodeId) -> bool| {
            let names: Vec<&str> =
                servers(global).filter(|&(id, ..)| predicate(id)).map(|(id, ..)| global.name(id)).collect();
            if names.is_empty() { "none".to_owned() } else { names.join(", ") }
        };
        let exceeds = |a: &Placement, b: &Placement, id| {
            a.keys_of(id) != b.keys_of(id) && !a.keys_of(id).difference(b.keys_of(id)).is_empty()
        };
        let busiest = |load: &dyn Fn(&Server) -> u64| {
            let loads = servers(global).map(|(id, server, _)| (global.name(id), load(server)));
            loads.min_by_key(|&(_, load)| Reverse(load)).unwrap_or_default()
        };
        let (fullest, most_keys) = busiest(&|server| rebalancing.shown_count(server));
        let (hottest, most_reads) = busiest(&|server| global.display(server.id).reads);
        let reads = global.displays().map(|display| display.reads).sum();
        let is_handing_off =
            servers(global).any(|(id, server, is_up)| is_up && server.keys != *current.keys_of(id));
        // A server that is off the ring reports the position where it would join.
        let per_server = |(id, ..): (NodeId, &Server, bool)| {
            let token = current.tokens[id.index()].first().copied();
            let position = token.unwrap_or_else(|| global.params.tokens(id, Status::Joined)[0]);
            let name = |quantity| format!("server{}.{quantity}", id.index() + 1);
            [
                Observable::new(name("position"), position),
                Observable::new(name("reads"), global.display(id).reads),
            ]
        };
        let mut observables = vec![
            Observable::new("ring.servers", current.members.len()),
            Observable::new("servers.down", servers(global).filter(|(.., is_up)| !is_up).count()),
            Observable::new("handoff.state", if is_handing_off { "running" } else { "done" }),
            Observable::new("handoff.from", names_where(&|id| exceeds(previous, current, id))),
            Observable::new("handoff.to", names_where(&|id| exceeds(current, previous, id))),
            Observable::new("keys.moved", moved.len()),
            Observable::new("keys.unavailable", missing_key_count(global, false)),
            Observable::new("fullest.name", fullest),
            Observable::new("fullest.keys", most_keys),
            Observable::new("fullest.percent", percent(most_keys, global.params.keys)),
            Observable::new("busiest.name", hottest),
            Observable::new("busiest.percent", percent(most_reads, reads)),
            Observable::new("reads.total", reads),
        ];
        observables.extend(servers(global).take(HUES.len()).flat_map(per_server));
        observables
    }
}

fn reason(
    _: &ConsistentHashing,
    _: &DisplayState,
    step: &Transition<'_, ConsistentHashing>,
) -> Option<Reason> {
    let (to, count) = step.sent().find_map(|(to, msg)| match msg {
        Msg::Transfer { keys, rest, .. } => Some((to, keys.len() + rest.len())),
        _ => None,
    })?;
    let (server, keys) = (step.cx.cast().name(to), key_count(count));
    Some(Reason::new(tr!("I hand {keys} to {server}")).brief(tr!("{keys} to {server}")))
}

/// Counts the keys that have loaded, and those that no server has returned for a whole round.
fn viewer_summary(viewer: &Viewer, knobs: &Knobs) -> NodeSummary {
    let loaded = KeySet::union(viewer.previous.iter().chain([&viewer.received])).len();
    let missing = if viewer.previous.is_some() { knobs.keys - loaded } else { 0 };
    let counts = [(loaded, EntryState::Done), (missing, EntryState::Failed)].into_iter();
    let entries = counts
        .filter(|&(count, _)| count > 0)
        .map(|(count, state)| ScreenEntry::new(key_count(count), state));
    NodeSummary::new("client", Body::Laptop, Hue::Slate).cell("keys", loaded).screen(entries)
}

fn hue(server: NodeId) -> Hue {
    HUES[server.index() % HUES.len()]
}

fn key_count(count: u64) -> String {
    trn!("{n} key", "{n} keys", count)
}

fn read_count(count: u64) -> String {
    trn!("{n} read", "{n} reads", count)
}

/// Returns `part` as a percentage of `total`, rounded to the nearest integer.
fn percent(part: u64, total: u64) -> u64 {
    (100 * part + total / 2).checked_div(total).unwrap_or(0)
}

/// The current placement, and its difference from the one before the latest membership change.
struct Rebalancing {
    current: Rc<Placement>,
    /// The same as `current` if there has been no change.
    previous: Rc<Placement>,
    /// The server that joined, moved or left, if that changed its keys.
    subject: Option<NodeId>,
    /// The keys that have arrived at a server that the change assigned them to.
    moved: KeySet,
}

impl Rebalancing {
    fn new(global: &Global<'_>) -> Rebalancing {
        let placement = |view| Placement::of(view, global.params, global.cast);
        let changes = global.displays().filter_map(|display| display.last_change.as_ref());
        let latest = changes.max_by_key(|change| change.before.change_count());

        let view = merged_view(global);
        let current = placement(&view);
        let Some(change) = latest else {
            return Rebalancing {
                previous: Rc::clone(&current),
                current,
                subject: None,
                moved: KeySet::default(),
            };
        };
        let previous = placement(&change.before);
        let subject = Some(change.server).filter(|&id| current.keys_of(id) != previous.keys_of(id));
        let arrivals: Vec<KeySet> = servers(global)
            .filter(|&(id, ..)| current.keys_of(id) != previous.keys_of(id))
            .map(|(id, server, _)| {
                current.keys_of(id).difference(previous.keys_of(id)).intersection(&server.keys)
            })
            .collect();
        Rebalancing { current, previous, subject, moved: KeySet::union(&arrivals) }
    }

    /// Returns `true` if the server was on the ring before the latest change.
    fn was_member(&self, server: NodeId) -> bool {
        !self.previous.tokens[server.index()].is_empty()
    }

    /// Returns the keys to show on a server, leaving out those that it has handed off but not yet deleted.
    fn shown_keys(&self, server: &Server) -> KeySet {
        server.keys.difference(&self.moved.difference(self.current.keys_of(server.id)))
    }

    /// Returns the number of [`Rebalancing::shown_keys`].
    fn shown_count(&self, server: &Server) -> u64 {
        if server.unacknowledged.is_empty() { server.keys.len() } else { self.shown_keys(server).len() }
    }
}

fn ring(global: &Global<'_>) -> Ring {
    let (knobs, rebalancing) = (global.params, Rebalancing::new(global));
    let has_reads = knobs.clients > 0 && knobs.interval > Duration::ZERO;
    let has_hot_key = has_reads && knobs.hot_share.0 > 0;

    let is_dense = knobs.keys > MAX_DISTINCT_KEYS;
    // With virtual nodes, a server has no single position for an arrow to point at.
    let has_arrows = has_hot_key && knobs.virtual_nodes == 1;

    // Each key takes the color of a running server that stores it, preferably its owner.
    let mut hues = vec![None; knobs.keys as usize + 1];
    for (id, server, _) in servers(global).filter(|&(_, _, is_up)| is_up) {
        for key in server.keys.iter() {
            if hues[key as usize].is_none() || rebalancing.current.replicas_of(key)[0] == id {
                hues[key as usize] = Some(hue(id));
            }
        }
    }
    let has_copies = knobs.replicas > 1 && knobs.keys <= MAX_KEYS_WITH_COPIES;
    // A viewer's screen takes the room of the labels, and reports the unavailable keys in place of a legend.
    let has_viewer = knobs.clients > 0 && knobs.reload > Duration::ZERO;
    let has_scale =
        knobs.ring_size <= MAX_LABELED_RING && !has_viewer && !is_dense && !has_hot_key && !has_copies;
    let ring_key = |(index, &(position, key)): (usize, &(u64, u32))| {
        let (stored_hue, is_hot) = (hues[key as usize], has_hot_key && key == HOT_KEY);
        RingKey {
            position,
            copies: if has_copies { copies(global, &rebalancing, key) } else { vec![] },
            hue: stored_hue.unwrap_or(Hue::Red),
            is_marked: is_hot || stored_hue.is_none() || (!is_dense && rebalancing.moved.contains(key)),
            label: if is_hot {
                tr!("hot key").to_owned()
            } else if has_scale && (index as u64).is_multiple_of(knobs.keys.div_ceil(5)) {
                position.to_string()
            } else {
                String::new()
            },
        }
    };
    let bars = if has_arrows {
        vec![]
    } else if has_hot_key || (has_reads && knobs.batch > 1) {
        bars(global, &rebalancing, |server| global.display(server.id).reads, |reads, _| read_count(reads))
    } else if is_dense {
        let share = |keys, total| format!("{}%", percent(keys, total));
        bars(global, &rebalancing, |server| rebalancing.shown_count(server), share)
    } else {
        vec![]
    };
    let initial = Placement::of(&View::default(), knobs, global.cast);
    let member = |(node, server, _): (NodeId, &Server, bool)| {
        let (tokens, count) = (&rebalancing.current.tokens[node.index()], rebalancing.shown_count(server));
        let has_left = tokens.is_empty() && count == 0 && initial.members.contains(&node);
        let gained = count.saturating_sub(rebalancing.previous.keys_of(node).len());
        let label = if has_left {
            tr!("has left").to_owned()
        } else if has_arrows {
            read_count(global.display(server.id).reads)
        } else if bars.is_empty() {
            key_count(count)
        } else if has_hot_key && server.keys.contains(HOT_KEY) {
            tr!("hot key").to_owned()
        } else if gained > 0 {
            format!("+{}", key_count(gained))
        } else {
            String::new()
        };
        // A server that is off the ring waits beside its spot, which the figure expects one lap further on.
        let tokens = if tokens.is_empty() && knobs.virtual_nodes == 1 {
            let former = rebalancing.previous.tokens[node.index()].first().copied();
            vec![knobs.ring_size + former.unwrap_or_else(|| knobs.tokens(node, Status::Joined)[0])]
        } else {
            tokens.clone()
        };
        RingMember {
            node,
            tokens,
            hue: if has_left { Hue::Gray } else { hue(node) },
            label,
            is_highlighted: rebalancing.subject == Some(node),
            move_operation: Some("place"),
        }
    };
    // A hot key would be lost in a dense band of others.
    let is_shown = |&&(_, key): &&(u64, u32)| !has_hot_key || !is_dense || key == HOT_KEY;
    let arrow_style = |text: &str| Card::new(text).hue(Hue::Slate).solid(true);
    let arrow = |server: &NodeId| RingArrow {
        from: knobs.hash_key(HOT_KEY),
        to: rebalancing.current.tokens[server.index()][0],
        card: arrow_style(""),
    };
    let keys = rebalancing.current.clockwise(knobs).iter().filter(is_shown);
    let unavailable = (!has_viewer && hues[1..].contains(&None))
        .then(|| Card::new(tr!("unavailable")).hue(Hue::Red).solid(true));
    let caption = if has_copies {
        tr!("One dot for each copy")
    } else {
        tr!("Each key belongs to the next server clockwise")
    };
    Ring {
        size: knobs.ring_size,
        members: servers(global).map(member).collect(),
        keys: keys.enumerate().map(ring_key).collect(),
        arrows: rebalancing.current.replicas_of(HOT_KEY).iter().filter(|_| has_arrows).map(arrow).collect(),
        caption: caption.to_owned(),
        bars,
        key: unavailable.into_iter().chain(has_arrows.then(|| arrow_style(tr!("stored on")))).collect(),
    }
}

/// Returns the color of each of a key's replicas, and whether it's running. Until a new replica has the key, a former one
/// that still does takes its place.
fn copies(global: &Global<'_>, rebalancing: &Rebalancing, key: u32) -> Vec<(Hue, bool)> {
    let replicas = rebalancing.current.replicas_of(key);
    let holders: Vec<NodeId> =
        servers(global).filter(|(_, server, _)| server.keys.contains(key)).map(|(id, ..)| id).collect();
    let mut former = holders.iter().filter(|id| !replicas.contains(id));
    let copy = |id: &NodeId| {
        let holder = if holders.contains(id) { Some(id) } else { former.next() };
        holder.map_or((Hue::Gray, false), |&id| (hue(id), global.is_up(id)))
    };
    replicas.iter().map(copy).collect()
}

/// Returns a bar for each of the servers with the highest `load`. `format` gets a load and the total.
fn bars(
    global: &Global<'_>,
    rebalancing: &Rebalancing,
    load: impl Fn(&Server) -> u64,
    format: impl Fn(u64, u64) -> String,
) -> Vec<(Card, u64)> {
    let shown = servers(global).filter(|&(id, server, _)| server.is_member || rebalancing.was_member(id));
    let mut loads: Vec<(NodeId, u64)> = shown.map(|(id, server, _)| (id, load(server))).collect();
    let total = loads.iter().map(|&(_, load)| load).sum();
    if loads.len() > MAX_BARS {
        sort_by_key(&mut loads, |&(_, load)| Reverse(load));
        loads.truncate(MAX_BARS);
    }
    let bar =
        |(id, load)| (Card::new(global.name(id)).hue(hue(id)).solid(true).tag(format(load, total)), load);
    loads.into_iter().map(bar).collect()
}

/// Lists the hashes on each server. Each keeps the color of its owner before the latest change.
fn shards(global: &Global<'_>) -> Logs {
    let rebalancing = Rebalancing::new(global);
    let Rebalancing { current, previous, moved, .. } = &rebalancing;
    let row = |(node, server, _): (NodeId, &Server, bool)| {
        let shown = rebalancing.shown_keys(server);
        let (staying, leaving) =
            (shown.intersection(current.keys_of(node)), shown.difference(current.keys_of(node)));
        // Keys that are about to leave are the first to be cut off.
        let mut keys: Vec<u32> = staying.iter().chain(leaving.iter()).take(MAX_COLUMNS).collect();
        sort_by_key(&mut keys, |&key| global.params.hash_key(key));
        let slot = |&key: &u32| {
            let card = Card::new(global.params.hash_key(key)).hue(hue(previous.replicas_of(key)[0]));
            LogSlot::new(card.solid(!moved.contains(key)))
        };
        let mut slots: Vec<LogSlot> = keys.iter().map(slot).collect();
        let rest = staying.iter().skip(MAX_COLUMNS - 1).count();
        if rest > 1 {
            slots[MAX_COLUMNS - 1].entry = Some(Card::new(format!("+{rest}")).hue(Hue::Gray).solid(true));
        }
        LogRow { node, slots }
    };
    let columns = LogColumns::Titled(format!("hash % {}", current.members.len()), MAX_COLUMNS);
    Logs { columns, rows: servers(global).map(row).collect(), ..Logs::default() }
}
