//! Search by flooding in an unstructured overlay (*The Gnutella Protocol Specification v0.4*, 2001).
//!
//! Each peer is linked to a few others, chosen at random, and nothing relates a file to the peers that share
//! it. A peer that wants a file sends a `Query` to all its neighbors, which forward it to theirs until its
//! time to live runs out. A peer that has the file sends a `QueryHit` back along the query's path.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{Network, Purpose, Rng};

use crate::all_clear::all_clear;

rules! {
    SEARCH = "search", "sends a query to all its neighbors", "Gnutella 0.4, Query";
    FORWARD = "forward", "forwards the query to its other neighbors", "Gnutella 0.4, Descriptor Routing";
    EXPIRE = "expire", "doesn't forward the query, which has reached its hop limit",
        "Gnutella 0.4, Descriptor Routing";
    DEDUPLICATE = "deduplicate", "drops a query that it has already seen", "Gnutella 0.4, Descriptor Routing";
    HIT = "hit", "has the file and replies along the query's path", "Gnutella 0.4, QueryHit";
    RETURN_HIT = "return-hit", "passes the hit to the neighbor that the query came from",
        "Gnutella 0.4, Descriptor Routing";
    FOUND = "found", "learns which peer has the file", "Gnutella 0.4, QueryHit";
    DROP_HIT = "drop-hit", "drops a hit that it has no use for", "Gnutella 0.4, Descriptor Routing";
    GIVE_UP = "give-up", "gives up, although the file may exist", "Gnutella 0.4, Query";
}

params! {
    pub struct Knobs {
        /// Number of hops that a query may travel (its time to live).
        "hop-limit" hop_limit: u64 = 2, KnobKind::count(1, 8);
        /// Number of peers that share each file.
        "copies" copies: u64 = 1, KnobKind::count(1, 64);
        /// Whether a peer drops queries that it has already seen.
        "deduplicate" deduplicate: bool = true, KnobKind::rule("deduplicate");
        /// Time that a peer waits for a hit.
        "timeout" timeout: Duration = Duration::millis(500), KnobKind::duration(Duration::millis(1), Duration::secs(60));
        /// Time between automatic searches, which the peers take turns to start; 0s turns them off.
        "interval" interval: Duration = Duration::secs(1), KnobKind::duration(Duration::ZERO, Duration::secs(60));
    }
}

operations! {
    pub enum Op for "peer" {
        Search(file: u32[1..=1_024]) = "search {file}", "search 5";
    }
}

const LINKS: Purpose = Purpose::new("overlay links");
const QUERY_ID: Purpose = Purpose::new("query id");
const WANTED_FILE: Purpose = Purpose::new("wanted file");
/// The number of queries that a peer remembers.
const MAX_ROUTES: usize = 32;

/// A protocol message. Queries have random IDs, so they don't reveal who is searching.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// A search that may travel `ttl` hops, including this one.
    Query { id: u32, file: u32, ttl: u8 },
    /// The reply of a peer that has the file.
    QueryHit { id: u32, holder: NodeId },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// This peer's next automatic search is due.
    Search,
    /// The query with this ID has had no hit.
    Timeout(u32),
}

/// A peer's record of a query that it has seen.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Route {
    pub id: u32,
    /// The neighbor that the query first came from, or `None` for the peer's own query.
    pub upstream: Option<NodeId>,
    /// The number of times that the peer has passed the query on.
    pub floods: u32,
    /// The number of copies that it has sent.
    pub sent: u32,
    /// Whether a hit has gone upstream from here.
    pub has_hit: bool,
}

/// A search that a peer has started.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Search {
    pub id: u32,
    pub file: u32,
    pub started: Time,
    /// The first peer to reply.
    pub holder: Option<NodeId>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Peer {
    pub neighbors: Vec<NodeId>,
    /// Recent queries, oldest first.
    pub routes: Vec<Route>,
    /// The searches that await a hit, by query ID. Automatic searches have no operation.
    pub pending: SortedMap<u32, Option<OpId>>,
    pub last_search: Option<Search>,
}

type Ctx<'a> = Cx<'a, Peer>;

/// Returns the two random peers, possibly the same, that `peer` connected to when it joined. Peers joined in
/// descending order, so the overlay is connected and P1 is the newest.
fn contacts(peer: NodeId, cast: &Cast) -> impl Iterator<Item = NodeId> + use<> {
    let (first, last) = (u64::from(peer.0) + 1, cast.len() as u64 - 1);
    let mut rng = Rng::new(0, LINKS, peer.0.into(), 0);
    (0..2).filter(move |_| first <= last).map(move |_| NodeId(rng.between(first, last) as u16))
}

/// Returns `true` if `peer` shares `file`. File k is at Pk, and its other copies are at the following peers.
fn shares(peer: NodeId, file: u32, knobs: &Knobs, cast: &Cast) -> bool {
    let (count, file) = (cast.len() as u64, u64::from(file));
    file <= count && (u64::from(peer.0) + 1 + count - file) % count < knobs.copies
}

impl Peer {
    fn route(&self, id: u32) -> Option<&Route> {
        self.routes.iter().find(|route| route.id == id)
    }

    /// Returns the record of a query, creating it if the query is new.
    fn remember(&mut self, id: u32, upstream: Option<NodeId>) -> &mut Route {
        let index = self.routes.iter().position(|route| route.id == id).unwrap_or_else(|| {
            push_bounded(
                &mut self.routes,
                Route { id, upstream, floods: 0, sent: 0, has_hit: false },
                MAX_ROUTES,
            );
            self.routes.len() - 1
        });
        &mut self.routes[index]
    }

    /// Sends a query to every neighbor except the one that it came from.
    fn flood(&mut self, from: Option<NodeId>, id: u32, file: u32, ttl: u8, cx: &mut Ctx<'_>) {
        let mut sent = 0;
        for &neighbor in self.neighbors.iter().filter(|&&neighbor| Some(neighbor) != from) {
            cx.send(neighbor, Msg::Query { id, file, ttl });
            sent += 1;
        }
        let route = self.remember(id, from);
        route.floods += 1;
        route.sent += sent;
    }

    fn search(&mut self, file: u32, op: Option<OpId>, cx: &mut Ctx<'_>) {
        let id = cx.random_between(QUERY_ID, 0, u32::MAX.into()) as u32;
        self.last_search = Some(Search { id, file, started: cx.monotonic_time(), holder: None });
        self.pending.insert(id, op);
        if shares(cx.me(), file, cx.params(), cx.cast()) {
            return self.on_hit(id, cx.me(), cx);
        }
        cx.because(SEARCH);
        cx.set_timer(Timer::Timeout(id), cx.params().timeout);
        self.flood(None, id, file, cx.params().hop_limit as u8, cx);
    }

    fn on_query(&mut self, from: NodeId, id: u32, file: u32, ttl: u8, cx: &mut Ctx<'_>) {
        if cx.params().deduplicate && self.route(id).is_some() {
            return cx.because(DEDUPLICATE);
        }
        self.remember(id, Some(from));
        cx.because(if ttl > 1 { FORWARD } else { EXPIRE });
        if ttl > 1 {
            self.flood(Some(from), id, file, ttl - 1, cx);
        }
        if shares(cx.me(), file, cx.params(), cx.cast()) {
            self.remember(id, Some(from)).has_hit = true;
            cx.send_because(HIT, from, Msg::QueryHit { id, holder: cx.me() });
        }
    }

    fn on_hit(&mut self, id: u32, holder: NodeId, cx: &mut Ctx<'_>) {
        if let Some(op) = self.pending.remove(&id) {
            cx.because(FOUND);
            cx.cancel_timer(Timer::Timeout(id));
            if let Some(search) = self.last_search.as_mut().filter(|search| search.id == id) {
                search.holder = Some(holder);
            }
            if let Some(op) = op {
                cx.reply(op, Response::Done(cx.cast().name(holder).into()));
            }
            return;
        }
        // A peer that restarts during a flood can close a loop of routes, so each route carries one hit.
        match self.routes.iter_mut().find(|route| route.id == id) {
            Some(Route { upstream: Some(upstream), has_hit: has_hit @ false, .. }) => {
                *has_hit = true;
                cx.send_because(RETURN_HIT, *upstream, Msg::QueryHit { id, holder });
            }
            _ => cx.because(DROP_HIT),
        }
    }
}

impl Protocol for Peer {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    /// The number of times that a peer forwarded a query before it restarted, by peer and query.
    type Ghost = SortedMap<(NodeId, u32), u32>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "flooding",
        name: "Flooding",
        claim: "A query spreads to the peers within its hop limit, and finds a file only if one of them has it.",
        source: "Clip2: The Gnutella Protocol Specification v0.4. 2001.",
        default_servers: 8,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["hop-limit", "copies", "deduplicate"];

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().with_nodes("P", servers, "peer")
    }

    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        contacts(from.min(to), cast).any(|contact| contact == from.max(to))
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Peer {
        let (me, interval) = (cx.me(), cx.params().interval);
        if interval > Duration::ZERO {
            cx.set_timer(Timer::Search, Duration(interval.0 / 2) + interval.times(me.0.into()));
        }
        let neighbors = cx.peers().filter(|&peer| Peer::is_linked(cx.cast(), me, peer)).collect();
        Peer { neighbors, ..Peer::default() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Query { id, file, ttl } => self.on_query(from, id, file, ttl, cx),
            Msg::QueryHit { id, holder } => self.on_hit(id, holder, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Search => {
                let count = cx.cast().len() as u64;
                cx.set_timer(Timer::Search, cx.params().interval.times(count));
                let file = cx.random_between(WANTED_FILE, 1, count) as u32;
                self.search(file, None, cx);
            }
            Timer::Timeout(id) => {
                cx.because(GIVE_UP);
                if let Some(op) = self.pending.remove(&id).flatten() {
                    cx.reply(op, Response::Done(msg!("not found").into()));
                }
            }
        }
    }

    fn on_request(&mut self, id: OpId, Op::Search(file): Op, cx: &mut Ctx<'_>) {
        self.search(file, Some(id), cx);
    }

    fn record_loss(&self, me: NodeId, _: Option<&()>, ghost: &mut Rc<Self::Ghost>) {
        for route in &self.routes {
            *Rc::make_mut(ghost).entry((me, route.id)).or_default() += route.floods;
        }
    }

    fn properties() -> Vec<Property<Peer>> {
        let sentence = "A peer forwards each query at most once";
        vec![Property::always("forwards-once", sentence, "Gnutella 0.4, Descriptor Routing", |state| {
            let floods = |id, route: &Route| route.floods + state.ghost.get(&(id, route.id)).unwrap_or(&0);
            match state.live_nodes().find(|&(id, peer)| peer.routes.iter().any(|route| floods(id, route) > 1))
            {
                Some((id, _)) => {
                    violation(tr!("{peer} has forwarded the same query twice", peer = state.name(id)), &[id])
                }
                None => Ok(()),
            }
        })]
    }
}

impl ProtocolDisplay for Peer {
    type DisplayState = ();

    fn summary(&self, _: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        let mood = if self.pending.is_empty() { Mood::Fine } else { Mood::Busy };
        let summary = NodeSummary::new(msg!("peer"), Body::Laptop, Hue::Blue).mood(mood);
        let Some(search) = &self.last_search else { return summary };
        let holder = search.holder.map(|holder| Cell::new(msg!("found at"), cast.name(holder)));
        summary.cell(msg!("wants file"), search.file).cells(holder)
    }

    fn verdict(state: &GlobalState<'_, Self>, _: &dyn Conditions) -> Option<SystemVerdict> {
        let Some((id, search)) = latest_search(state) else {
            return Some(SystemVerdict::new(Tone::Neutral, tr!("No one has searched yet"), &[]));
        };
        let routes = || state.nodes().filter_map(|(_, peer, _)| peer.route(search.id));
        let (peer, messages) = (state.name(id), routes().map(|route| route.sent).sum::<u32>());
        let (count, total) =
            (routes().filter(|route| route.upstream.is_some()).count(), state.cast.len() - 1);
        Some(if routes().any(|route| route.floods > 1) {
            SystemVerdict::new(
                Tone::Bad,
                tr!("Peers repeat the query: {messages} messages for one search"),
                &[],
            )
        } else if search.holder.is_some() {
            all_clear(state, tr!("{peer} found the file. Queries sent: {messages}"))
        } else if (state.node)(id).0.pending.contains_key(&search.id) {
            SystemVerdict::new(Tone::Neutral, tr!("{peer}’s query has reached {count} of {total} peers"), &[])
        } else {
            SystemVerdict::new(
                Tone::Warn,
                tr!("{peer} gave up after reaching {count} of {total} peers"),
                &[id],
            )
        })
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match msg {
            Msg::Query { file, .. } => MessageLabel::new(msg!("query"), file, Hue::Amber),
            Msg::QueryHit { holder, .. } => {
                MessageLabel::new(msg!("hit"), cast.name(*holder), Hue::Green).reply()
            }
        }
    }

    fn figure(state: &GlobalState<'_, Peer>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Network).then(|| Figure::Network(network(state)))
    }

    fn observables(state: &GlobalState<'_, Peer>) -> Vec<Observable> {
        let search = latest_search(state).map(|(_, search)| search);
        let routes = || state.nodes().filter_map(|(_, peer, _)| peer.route(search?.id));
        let is_found = search.is_some_and(|search| search.holder.is_some());
        vec![
            Observable::new("search.messages", routes().map(|route| route.sent).sum::<u32>()),
            Observable::new("search.reached", routes().filter(|route| route.upstream.is_some()).count()),
            Observable::new("search.found", if is_found { "yes" } else { "no" }),
        ]
    }
}

/// Returns the most recent search, and the peer that started it.
fn latest_search<'a>(state: &GlobalState<'a, Peer>) -> Option<(NodeId, &'a Search)> {
    let searches = state.nodes().filter_map(|(id, peer, _)| Some((id, peer.last_search.as_ref()?)));
    searches.max_by_key(|(_, search)| search.started)
}

/// Draws the overlay around the peer that searched last, with the links over which its query spread.
fn network(state: &GlobalState<'_, Peer>) -> Network {
    let names_holders = state.params.copies <= 2;
    let (root, search) = latest_search(state).unzip();
    let root = root.unwrap_or(NodeId(0));
    let route = |peer: NodeId| (state.node)(peer).0.route(search?.id);
    // The root trades places with the first peer.
    let slot = |peer: NodeId| match peer.0 {
        0 => root.0,
        index if index == root.0 => 0,
        index => index,
    };
    let dot = |peer: NodeId| {
        let has_file = search.is_some_and(|search| shares(peer, search.file, state.params, state.cast));
        let is_reached = route(peer).is_some();
        let is_named = peer == root || has_file && names_holders;
        let card =
            Card::new(if is_named { state.name(peer) } else { "" }).hue(match (has_file, is_reached) {
                (true, _) => Hue::Green,
                (false, true) => Hue::Blue,
                (false, false) => Hue::Gray,
            });
        (peer, card.solid(is_reached))
    };
    let hue = |from: NodeId, to: NodeId| {
        let route = route(to).filter(|route| route.upstream == Some(from))?;
        Some(if route.has_hit { Hue::Green } else { Hue::Blue })
    };
    let mut links = vec![];
    for (a, peer, _) in state.nodes() {
        let later = peer.neighbors.iter().filter(|&&b| b > a);
        links.extend(later.map(|&b| ([slot(a), slot(b)], hue(a, b).or_else(|| hue(b, a)))));
    }
    let mut key = vec![Card::new(tr!("asked")).hue(Hue::Blue).solid(true)];
    key.extend((!names_holders).then(|| Card::new(tr!("has the file")).hue(Hue::Green).solid(true)));
    Network {
        nodes: state.cast.iter().map(|(peer, _)| dot(NodeId(slot(peer)))).collect(),
        links,
        reach: state.params.hop_limit as u16,
        key,
        ..Network::default()
    }
}
