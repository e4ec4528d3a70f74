//! A family of small random protocols. Each node's behavior is a hash of a seed and the node's local state.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{StableHasher, renamed};
use faultline_sim::{Setup, World};

params! {
    /// The parameters that select a protocol from the family.
    pub struct ToyParams {
        /// The seed that determines the protocol's behavior.
        "seed" seed: u64 = 0, KnobKind::Count { min: 0, max: u64::MAX };
    }
}

/// A message that can trigger a chain of up to `hops` further messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Msg {
    hops: u8,
    kind: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Tick,
}

operations! {
    pub enum Op for "server" {
        Go = "go", "go";
    }
}

/// A node with a small value, a set of known peers and a favorite peer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Toy {
    value: u8,
    peers: SortedSet<NodeId>,
    favorite: Option<NodeId>,
    persisted: u8,
}

/// Ghost state that records the nodes that have had value 2, as a set, and value 3, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ToyGhost {
    unordered: SortedSet<(NodeId, u8)>,
    ordered: Vec<NodeId>,
}

renamed!(nameless Msg, Timer, Op);
renamed!(struct Toy { value, peers, favorite, persisted });
renamed!(struct ToyGhost { unordered, ordered });

impl Toy {
    /// Returns a number below `bound` derived from the seed, the local state and `salt`, but not from node
    /// IDs.
    fn pick(&self, salt: &impl Hash, bound: u64, cx: &Cx<'_, Toy>) -> u64 {
        let mut hasher = StableHasher::new();
        (cx.params().seed, self.value, self.peers.len(), self.favorite.is_some(), self.persisted)
            .hash(&mut hasher);
        salt.hash(&mut hasher);
        hasher.finish() % bound
    }

    fn react(&mut self, from: Option<NodeId>, hops: u8, kind: u8, cx: &mut Cx<'_, Toy>) {
        let sender_status = from.map(|from| (self.peers.contains(&from), self.favorite == Some(from)));
        let salt = |aspect: u8| (aspect, hops, kind, sender_status);
        let outgoing = Msg { hops: hops.saturating_sub(1), kind: self.pick(&salt(1), 2, cx) as u8 };
        let (action, value, affinity) =
            (self.pick(&salt(2), 6, cx), self.pick(&salt(3), 4, cx), self.pick(&salt(4), 3, cx));
        self.value = value as u8;
        self.peers.extend(from.filter(|_| affinity > 0));
        if affinity == 1 {
            self.favorite = from;
        }
        if self.pick(&salt(5), 4, cx) == 0 {
            self.persisted = self.value;
            cx.persist(self.persisted);
        }
        if hops == 0 {
            return;
        }
        match (action, from, self.favorite) {
            (0, ..) => cx.broadcast(&outgoing),
            (1 | 2, Some(from), _) => cx.send(from, outgoing),
            (3, _, Some(favorite)) => cx.send(favorite, outgoing),
            (4, ..) => cx.set_timer(Timer::Tick, Duration::millis(1)),
            _ => {}
        }
    }
}

impl Protocol for Toy {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<bool>;
    type Durable = u8;
    type Ghost = ToyGhost;
    type Params = ToyParams;

    const METADATA: Metadata = Metadata {
        slug: "toy",
        name: "Toy",
        claim: "None.",
        source: "Randomly generated.",
        default_servers: 3,
        rules: &[],
    };

    fn boot(durable: Option<u8>, cx: &mut Cx<'_, Self>) -> Toy {
        cx.set_timer(Timer::Tick, Duration::millis(1));
        let persisted = durable.unwrap_or_default();
        Toy { value: 0, peers: SortedSet::new(), favorite: None, persisted }
    }
    fn on_timer(&mut self, _: Timer, cx: &mut Cx<'_, Self>) {
        cx.broadcast(&Msg { hops: 1, kind: self.pick(&7, 2, cx) as u8 });
        self.react(None, 1, 2, cx);
    }
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Self>) {
        self.react(Some(from), msg.hops, msg.kind, cx);
    }
    fn on_request(&mut self, id: OpId, _: Op, cx: &mut Cx<'_, Self>) {
        if self.pick(&8, 2, cx) == 0 {
            cx.reply(id, Response::Done(true));
        }
        self.react(None, 2, 3, cx);
    }
    /// Records one value without order and one with, so that only some events commute.
    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<ToyGhost>) {
        if self.value == 2 && !ghost.unordered.contains(&(me, self.value)) {
            Rc::make_mut(ghost).unordered.insert((me, self.value));
        }
        if self.value == 3 && !ghost.ordered.contains(&me) {
            Rc::make_mut(ghost).ordered.push(me);
        }
    }
    const SEARCH_HINTS: SearchHints<Toy> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_kind(Kind::Server).collect()),
        hash_renamed: |value, renaming, state| value.hash_renamed(renaming, state),
        ..SearchHints::NONE
    };
    fn properties() -> Vec<Property<Toy>> {
        let always = |id, check| Property::always(id, "", "", check);
        vec![
            always("at-most-one-visitor", |system| verdict(system, system.ghost.ordered.len() < 2)),
            always("not-all-ones", |system| {
                verdict(system, !system.live_nodes().all(|(_, toy)| toy.value == 1))
            }),
            always("few-favorites", |system| {
                verdict(system, system.live_nodes().filter(|(_, toy)| toy.favorite.is_some()).count() < 3)
            }),
        ]
    }
}

impl ProtocolDisplay for Toy {
    type DisplayState = ();

    fn summary(&self, _: &ToyParams, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary::default()
    }

    fn label(_: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::default()
    }
}

fn verdict(_: &GlobalState<'_, Toy>, holds: bool) -> Verdict {
    if holds { Ok(()) } else { violation("", &[]) }
}

/// Creates a world that runs the protocol selected by `seed` on `nodes` nodes.
pub fn toy(seed: u64, nodes: usize) -> World<Toy> {
    let params = ToyParams { seed };
    World::new(Setup { cast: Toy::cast(&params, nodes), params, environment: Toy::environment(), seed: 1 })
}
