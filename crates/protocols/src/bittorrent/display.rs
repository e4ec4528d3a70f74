//! Cards, message labels, figures and observables.
//!
//! The seed and its uploads are amber. Other peers and their uploads are teal.

use faultline_model::prelude::*;
use faultline_model::{LogColumns, LogRow, LogSlot, Logs, Network};

use super::download::Download;
use super::properties::swarm;
use super::{
    BitTorrent, Bitfield, DISCARD_FILE, Global, Knobs, Msg, Peer, Piece, SEED, STORE, Timer, Tracker, UPLOAD,
    VERIFY,
};

const SEED_HUE: Hue = Hue::Amber;
const PEER_HUE: Hue = Hue::Teal;
const PIECE_HUES: [Hue; 4] = [Hue::Blue, Hue::Teal, Hue::Amber, Hue::Violet];

/// The most nodes whose pieces are listed.
const MAX_ROWS: usize = 6;
/// The most nodes in the network.
const MAX_DOTS: usize = 101;
/// The size of network beyond which the stage names only the nodes that have a label.
const MAX_NAMED: usize = 12;

/// A link of the network figure, with its color if it's highlighted.
type Link = ([u16; 2], Option<Hue>);
/// A peer's ID and state, and whether it's up.
type Member<'a> = (NodeId, &'a Peer, bool);

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// Whether this is the seed that published the file.
    is_origin: bool,
    uploads: u32,
    /// The number of pieces that failed the hash check.
    rejections: u32,
    /// The local time at which the latest piece was stored.
    last_stored: Time,
    /// The neighbor that supplied the latest piece.
    last_supplier: Option<NodeId>,
    /// The neighbors that have supplied a piece.
    suppliers: SortedSet<NodeId>,
}

impl ProtocolDisplay for BitTorrent {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.uploads += step.sent().filter(|(_, msg)| matches!(msg, Msg::Piece(..))).count() as u32;
        match (step.rule, step.trigger) {
            (_, Trigger::Boot) => display.is_origin = step.cx.me() == SEED,
            (Some(VERIFY), _) => display.rejections += 1,
            (Some(STORE), &(Trigger::Message(from, _) | Trigger::Timer(Timer::Download(from)))) => {
                (display.last_stored, display.last_supplier) = (step.now, Some(from));
                display.suppliers.insert(from);
            }
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            BitTorrent::Tracker(tracker) => tracker_summary(tracker),
            BitTorrent::Peer(peer) => peer_summary(peer, display, knobs),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if !global.is_safe() {
            return None;
        }
        let peers = || swarm(global).filter(|&(id, ..)| id != SEED && conditions.is_running(id));
        let wanted = peers().fold(Bitfield::default(), |all, (_, peer, _)| all.union(peer.missing()));
        let rare = peers().fold(wanted, |rest, (_, peer, _)| rest.difference(peer.file.pieces)).len();
        let mut nodes = vec![];
        let (tone, text) = if wanted.is_empty() {
            (Tone::Good, tr!("No running peer is waiting for a piece").to_owned())
        } else if rare > 0 && !conditions.is_running(SEED) {
            nodes.push(SEED);
            (
                Tone::Bad,
                trn!(
                    "{n} piece is offline, so nobody can finish",
                    "{n} pieces are offline, so nobody can finish",
                    rare
                ),
            )
        } else if let Some(&id) = peers().find_map(|(_, peer, _)| peer.banned.first()) {
            nodes.push(id);
            (Tone::Warn, tr!("{peer} sent a fake piece, and was banned", peer = global.name(id)))
        } else if rare > 0 {
            (
                Tone::Neutral,
                trn!("{n} piece is still only on the seed", "{n} pieces are still only on the seed", rare),
            )
        } else {
            (Tone::Good, tr!("Together, the peers have every piece").to_owned())
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Announce { .. } => MessageLabel::new("Announce", "", Hue::Violet),
            Msg::Peers(peers) => MessageLabel::new("Peers", peers.len(), Hue::Violet).reply(),
            Msg::Handshake(_) => MessageLabel::new("Handshake", "", Hue::Gray),
            Msg::Bitfield { .. } => MessageLabel::new("Bitfield", "", Hue::Gray).reply(),
            Msg::Have(piece) => MessageLabel::new("Have", piece, Hue::Gray),
            Msg::Choke => MessageLabel::new("Choke", "", Hue::Red),
            Msg::Unchoke => MessageLabel::new("Unchoke", "", Hue::Green),
            Msg::Request(piece) => MessageLabel::new("Request", piece, Hue::Blue),
            Msg::Cancel(piece) => MessageLabel::new("Cancel", piece, Hue::Blue),
            Msg::Begin(piece) => MessageLabel::new("Begin", piece, Hue::Pink).reply(),
            Msg::Piece(piece, _) => MessageLabel::new("Piece", piece, piece_hue(*piece)),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Logs => Some(Figure::Logs(pieces(global))),
            FigureKind::Network => Some(Figure::Network(network(global))),
            _ => None,
        }
    }

    /// Returns the values that lessons read. `watched` is the peer that got the latest operation, and `others` is
    /// the average of the rest. Neither they nor `peers` and `pieces` include the seed.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let knobs = global.params;
        let finish_time = |node: NodeId, peer: &Peer| match peer.file.pieces == knobs.all_pieces() {
            true => global.true_time(node, global.display(node).last_stored),
            false => global.now.0,
        };
        let unavailable = unavailable(global);
        let (mut peers, mut online, mut done, mut fooled) = (0, 0, 0, 0);
        let (mut held, mut seeded, mut rejected, mut longest_time) = (0, 0, 0, 0);
        for (node, peer, is_up) in swarm(global).filter(|(node, ..)| *node != SEED) {
            peers += 1;
            online += u64::from(is_up);
            done += u64::from(is_up && peer.file.pieces == knobs.all_pieces());
            fooled += u64::from(!peer.file.fakes().is_empty());
            held += peer.file.pieces.len();
            seeded += peer.file.seeded().len();
            rejected += global.display(node).rejections;
            longest_time = finish_time(node, peer).max(longest_time);
        }
        let (watched_pieces, others) = match watched(global) {
            Some((_, peer, _)) => (peer.file.pieces.len(), peers - 1),
            None => (0, peers),
        };
        vec![
            Observable::new("peers.total", peers),
            Observable::new("peers.done", done),
            Observable::new("peers.waiting", online - done),
            Observable::new("peers.fooled", fooled),
            Observable::new(
                "free-riders.done",
                swarm(global).filter(|(_, peer, _)| peer.is_free_rider && peer.missing().is_empty()).count(),
            ),
            Observable::new("swarm.ms", longest_time / 1_000),
            Observable::new("swarm.seconds", longest_time / 1_000_000),
            Observable::new("swarm.minutes", (longest_time + 30_000_000) / 60_000_000),
            Observable::new("bound.ms", knobs.minimum_time(peers).0 / 1_000),
            Observable::new("pieces.held", held),
            Observable::new("pieces.rejected", rejected),
            Observable::new("pieces.unavailable", unavailable.len()),
            Observable::new("pieces.percent-from-peers", percent(held - seeded, held)),
            Observable::new("watched.percent", percent(watched_pieces, knobs.pieces)),
            Observable::new("others.percent", percent(held - watched_pieces, knobs.pieces * others)),
        ]
    }
}

fn source_hue(is_seed: bool) -> Hue {
    if is_seed { SEED_HUE } else { PEER_HUE }
}

fn percent(part: u64, whole: u64) -> u64 {
    100 * part / whole.max(1)
}

fn piece_hue(piece: Piece) -> Hue {
    PIECE_HUES[usize::from(piece - 1) % PIECE_HUES.len()]
}

fn reason(node: &BitTorrent, display: &DisplayState, step: &Transition<'_, BitTorrent>) -> Option<Reason> {
    let BitTorrent::Peer(peer) = node else { return None };
    Some(match step.rule? {
        VERIFY => Reason::refusal(tr!("No: it doesn’t match its hash")).brief(tr!("Wrong hash")),
        DISCARD_FILE => Reason::refusal(tr!("Wrong hash, but which piece?")).brief(tr!("Which piece?")),
        UPLOAD => {
            let (to, _) = step.sent().find(|(_, msg)| matches!(msg, Msg::Piece(..)))?;
            if peer.file.pieces == step.cx.params().all_pieces() {
                Reason::new(tr!("I’m done, so I serve anyone")).brief(tr!("For free"))
            } else {
                display.suppliers.contains(&to).then(|| Reason::new(tr!("I return the favor")))?
            }
        }
        _ => return None,
    })
}

fn tracker_summary(tracker: &Tracker) -> NodeSummary {
    NodeSummary::new(msg!("tracker"), Body::Monitor, Hue::Violet).cell(msg!("peers"), tracker.peers.len())
}

fn peer_summary(peer: &Peer, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let role = match (peer.file.pieces == knobs.all_pieces(), peer.is_free_rider) {
        (_, true) => msg!("free rider"),
        (true, _) => msg!("seeding"),
        _ if peer.missing().is_empty() => msg!("idle"),
        _ if peer.neighbors.is_empty() => msg!("alone"),
        _ => msg!("downloading"),
    };
    let is_origin = display.is_origin;
    NodeSummary::new(role, if is_origin { Body::Server } else { Body::Laptop }, source_hue(is_origin))
        .mood(if role == "alone" { Mood::Worried } else { Mood::Fine })
        .cells([Cell::level(msg!("pieces"), peer.file.pieces.len(), knobs.pieces)])
        .cell(msg!("uploaded"), display.uploads)
}

/// Returns the pieces that are on their way to `peer`, each with its sender.
fn arriving(peer: &Peer, global: &Global<'_>) -> impl Iterator<Item = (NodeId, Piece)> {
    peer.neighbors.iter().filter_map(|(&from, neighbor)| {
        let download = neighbor.download.filter(|download| download.has_begun() && global.is_up(from))?;
        Some((from, download.piece))
    })
}

/// Returns the pieces that no running node has.
fn unavailable(global: &Global<'_>) -> Bitfield {
    let live = swarm(global).filter(|(.., is_up)| *is_up);
    global
        .params
        .all_pieces()
        .difference(live.fold(Bitfield::default(), |all, it| all.union(it.1.file.pieces)))
}

/// Returns a row of pieces for each peer. A piece is dashed while it arrives, and red if it's fake or unavailable.
/// One that is arriving from another peer has that peer's name.
fn pieces(global: &Global<'_>) -> Logs {
    let (all, unavailable) = (global.params.all_pieces(), unavailable(global));
    let row = |(node, peer, is_up): Member<'_>| {
        let card = |piece: Piece| {
            let card = Card::new(piece).hue(piece_hue(piece));
            match (is_up, peer.file.pieces.contains(piece)) {
                (false, is_stored) => is_stored.then(|| card.hue(Hue::Gray)),
                (true, true) if peer.file.fakes().contains(piece) => {
                    Some(Card::new(tr!("fake")).hue(Hue::Red).solid(true))
                }
                (true, true) => Some(card.solid(true)),
                (true, false) if unavailable.contains(piece) => Some(Card::new("?").hue(Hue::Red)),
                (true, false) => {
                    let (from, _) = arriving(peer, global).find(|&(_, it)| it == piece)?;
                    Some(if from == SEED { card } else { card.tag(global.name(from)) })
                }
            }
        };
        LogRow { node, slots: all.iter().map(|piece| LogSlot::new(card(piece))).collect() }
    };
    let columns = LogColumns::Titled(tr!("Pieces").to_owned(), all.len() as usize);
    Logs { columns, rows: swarm(global).take(MAX_ROWS).map(row).collect(), ..Logs::default() }
}

/// Returns the peer that the user has most recently given an order.
fn watched<'a>(global: &Global<'a>) -> Option<(NodeId, &'a Peer, bool)> {
    let client = global.history.iter().next_back()?.client;
    swarm(global).find(|(node, ..)| *node == client)
}

/// Returns `true` if `to` has received a piece from `from`, or is receiving one.
fn has_supplied(from: NodeId, to: NodeId, global: &Global<'_>) -> bool {
    let BitTorrent::Peer(peer) = (global.node)(to).0 else { return false };
    let download = peer.neighbors.get(&from).and_then(|neighbor| neighbor.download);
    global.display(to).suppliers.contains(&from) || download.is_some_and(Download::has_begun)
}

fn key_entry(text: &str, hue: Hue) -> Card {
    Card::new(text).hue(hue).solid(true)
}

fn progress(peer: &Peer, knobs: &Knobs) -> u8 {
    percent(peer.file.pieces.len(), knobs.pieces) as u8
}

/// Returns a breadth-first spanning tree of the connections, each highlighted once it has carried a piece away
/// from the root. Drawing every connection would bury the nodes.
fn spanning_tree(members: &[Member<'_>], global: &Global<'_>) -> Vec<Link> {
    let (mut order, mut links) = (vec![0], vec![]);
    let mut visited = 0;
    while let Some(&from) = order.get(visited).filter(|_| !members.is_empty()) {
        let (node, peer, _) = members[from];
        for neighbor in peer.neighbors.keys() {
            let Ok(to) = members.binary_search_by_key(neighbor, |member| member.0) else { continue };
            if !order.contains(&to) {
                order.push(to);
                let hue = has_supplied(node, *neighbor, global).then(|| source_hue(node == SEED));
                links.push(([from as u16, to as u16], hue));
            }
        }
        visited += 1;
    }
    links
}

/// Returns the swarm around its seed. In a small one, an arrow leads to each peer from its current suppliers,
/// or else from its latest.
fn network(global: &Global<'_>) -> Network {
    let members: Vec<_> = swarm(global).take(MAX_DOTS).collect();
    let (knobs, is_named) = (global.params, members.len() <= MAX_NAMED);
    let is_finished = members.iter().all(|(_, peer, _)| peer.file.pieces == knobs.all_pieces());
    let dot = |&(node, peer, _): &Member<'_>| {
        let label = match node {
            SEED if !is_named => global.name(node).to_owned(),
            SEED if is_finished => {
                let peers = members.iter().filter(|member| member.0 != SEED);
                let seeded: u64 = peers.map(|member| member.1.file.seeded().len()).sum();
                let tenths = (10 * seeded + knobs.pieces / 2) / knobs.pieces;
                let copies = format!("{}.{}", tenths / 10, tenths % 10);
                tr!("copies sent: {copies}", copies = copies.trim_end_matches(".0"))
            }
            _ => String::new(),
        };
        // A drawing shows its progress only while it isn't solid.
        let is_solid = node == SEED || (!is_named && progress(peer, knobs) == 100);
        (node, Card::new(label).hue(source_hue(node == SEED)).solid(is_solid))
    };
    let mut links = spanning_tree(&members, global);
    if is_named {
        for link in &mut links {
            link.1 = None;
        }
        for (to, &(id, peer, _)) in (0..).zip(&members) {
            let current: Vec<NodeId> = arriving(peer, global).map(|(from, _)| from).collect();
            let latest = global.display(id).last_supplier.filter(|_| current.is_empty());
            for node in current.into_iter().chain(latest).filter(|it| peer.neighbors.contains_key(it)) {
                let Ok(from) = members.binary_search_by_key(&node, |member| member.0) else { continue };
                links.push(([from as u16, to], Some(source_hue(node == SEED))));
            }
        }
    }
    Network {
        nodes: members.iter().map(dot).collect(),
        links,
        is_directed: is_named,
        progress: members.iter().map(|(_, peer, _)| progress(peer, knobs)).collect(),
        reach: 0,
        key: match knobs.peer_to_peer {
            true => vec![key_entry(tr!("seed uploads"), SEED_HUE), key_entry(tr!("peer uploads"), PEER_HUE)],
            false => vec![],
        },
    }
}
