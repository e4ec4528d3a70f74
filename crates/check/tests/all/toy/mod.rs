//! Tiny protocols that nobody has thought about: what a node does is a hash of a seed and of what it knows.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{StableHasher, renamed};
use faultline_sim::{Setup, World};

params! {
    /// Which toy.
    pub struct Which {
        /// Its number.
        "seed" seed: u64 = 0, KnobKind::Count { min: 0, max: u64::MAX };
    }
}

/// A message that is passed on for `hops` more hops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Msg {
    hops: u8,
    kind: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Only,
}

operations! {
    pub enum Op for "server" {
        Go = "go", "go";
    }
}

/// A node: a number, the nodes that it has heard of, and the one that it trusts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Toy {
    mood: u8,
    heard: SortedSet<NodeId>,
    trusts: Option<NodeId>,
    saved: u8,
}

/// What the whole run has seen: the moods of nodes, some of them in the order in which they came.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Seen {
    moods: SortedSet<(NodeId, u8)>,
    first: Vec<NodeId>,
}

renamed!(nameless Msg, Timer, Op);
renamed!(struct Toy { mood, heard, trusts, saved });
renamed!(struct Seen { moods, first });

impl Toy {
    /// A number below `below` that depends on the seed, on what is known, and on nobody's name.
    fn choice(&self, what: &impl Hash, below: u64, cx: &Cx<'_, Toy>) -> u64 {
        let mut hasher = StableHasher::new();
        (cx.params().seed, self.mood, self.heard.len(), self.trusts.is_some(), self.saved).hash(&mut hasher);
        what.hash(&mut hasher);
        hasher.finish() % below
    }

    fn react(&mut self, from: Option<NodeId>, hops: u8, kind: u8, cx: &mut Cx<'_, Toy>) {
        let known = from.map(|from| (self.heard.contains(&from), self.trusts == Some(from)));
        let what = |aspect: u8| (aspect, hops, kind, known);
        let answer = Msg { hops: hops.saturating_sub(1), kind: self.choice(&what(1), 2, cx) as u8 };
        let (act, mood, trust) =
            (self.choice(&what(2), 6, cx), self.choice(&what(3), 4, cx), self.choice(&what(4), 3, cx));
        self.mood = mood as u8;
        self.heard.extend(from.filter(|_| trust > 0));
        if trust == 1 {
            self.trusts = from;
        }
        if self.choice(&what(5), 4, cx) == 0 {
            self.saved = self.mood;
            cx.persist(self.saved);
        }
        if hops == 0 {
            return;
        }
        match (act, from, self.trusts) {
            (0, ..) => cx.broadcast(&answer),
            (1 | 2, Some(from), _) => cx.send(from, answer),
            (3, _, Some(trusted)) => cx.send(trusted, answer),
            (4, ..) => cx.arm(Timer::Only, Span::millis(1)),
            _ => {}
        }
    }
}

impl Protocol for Toy {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<bool>;
    type Durable = u8;
    type Witness = Seen;
    type Params = Which;

    const ABOUT: About =
        About { slug: "toy", name: "Toy", claim: "None.", source: "Chance.", servers: 3, rules: &[] };

    fn boot(saved: Option<u8>, cx: &mut Cx<'_, Self>) -> Toy {
        cx.arm(Timer::Only, Span::millis(1));
        let saved = saved.unwrap_or_default();
        Toy { mood: 0, heard: SortedSet::new(), trusts: None, saved }
    }
    fn on_timer(&mut self, _: Timer, cx: &mut Cx<'_, Self>) {
        cx.broadcast(&Msg { hops: 1, kind: self.choice(&7, 2, cx) as u8 });
        self.react(None, 1, 2, cx);
    }
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Self>) {
        self.react(Some(from), msg.hops, msg.kind, cx);
    }
    fn on_request(&mut self, id: OpId, _: Op, cx: &mut Cx<'_, Self>) {
        if self.choice(&8, 2, cx) == 0 {
            cx.reply(id, Answer::Done(true));
        }
        self.react(None, 2, 3, cx);
    }
    fn summary(&self, _: &Which, _: &Cast) -> NodeSummary {
        NodeSummary::default()
    }
    fn label(_: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::default()
    }
    /// Two moods are noted, one of them in order, so that some events commute and some do not.
    fn witness(&self, me: NodeId, seen: &mut Rc<Seen>) {
        if self.mood == 2 && !seen.moods.contains(&(me, self.mood)) {
            Rc::make_mut(seen).moods.insert((me, self.mood));
        }
        if self.mood == 3 && !seen.first.contains(&me) {
            Rc::make_mut(seen).first.push(me);
        }
    }
    const SEARCH: SearchHints<Toy> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_kind(Kind::Server).collect()),
        hash_renamed: |piece, names, state| piece.renamed(names, state),
        ..SearchHints::NONE
    };
    fn properties() -> Vec<Property<Toy>> {
        let always = |id, check| Property::always(id, "", "", check);
        vec![
            always("no-two-angry", |global| holds(global, global.witness.first.len() < 2)),
            always("not-all-content", |global| holds(global, !global.up().all(|(_, toy)| toy.mood == 1))),
            always("trust", |global| {
                holds(global, global.up().filter(|(_, toy)| toy.trusts.is_some()).count() < 3)
            }),
        ]
    }
}

fn holds(_: &GlobalState<'_, Toy>, holds: bool) -> Verdict {
    if holds { Ok(()) } else { broken("", &[]) }
}

/// A toy with `nodes` nodes.
pub fn toy(seed: u64, nodes: usize) -> World<Toy> {
    let params = Which { seed };
    World::new(Setup { cast: Toy::cast(&params, nodes), params, environment: Toy::environment(), seed: 1 })
}
