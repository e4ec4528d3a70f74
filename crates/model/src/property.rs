//! What must always hold, what must come true, and what may be seen.

use std::fmt;

use crate::{
    Answer, Cast, Clock, History, Mark, NodeId, OpId, Protocol, SortedMap, Time, Version, sort_by_key,
};

/// When a property counts as broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Broken as soon as it does not hold.
    Always,
    /// Must come true in every run that is fair and long enough; shown, never "broken" in a prefix.
    Eventually,
    /// Worth reaching; not reaching it is no error.
    Sometimes,
}

/// Why a property has its verdict: a sentence, and the nodes to highlight on the stage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// One sentence, with node names.
    pub why: String,
    /// The nodes that it speaks of.
    pub nodes: Vec<NodeId>,
}

/// `Ok` when the property holds (or has been reached), else the evidence.
pub type Verdict = Result<(), Evidence>;

/// One client operation, open or closed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OpRecord<P: Protocol> {
    /// The operation's id.
    pub id: OpId,
    /// The node that it was handed to.
    pub client: NodeId,
    /// The operation itself.
    pub op: P::Op,
    /// True time of the call.
    pub invoked: Time,
    /// The number of the event that was the call: it orders what happens at the same time.
    pub invoked_event: u32,
    /// Answer and true time of the answer, once there is one.
    pub returned: Option<(P::Ret, Time)>,
    /// The number of the event that gave the answer.
    pub returned_event: Option<u32>,
}

/// What an all-seeing observer sees at one moment.
pub struct GlobalState<'a, P: Protocol> {
    /// The knobs.
    pub params: &'a P::Params,
    /// All nodes.
    pub cast: &'a Cast,
    /// The state of a node, also of one that is down (as it was), and whether it is up.
    pub node: &'a dyn Fn(NodeId) -> (&'a P, bool),
    /// What has been witnessed over the whole run.
    pub witness: &'a P::Witness,
    /// The client operations so far.
    pub history: &'a History<P>,
    /// True time, which no node can see.
    pub now: Time,
    /// A node's own clock.
    pub clock: &'a dyn Fn(NodeId) -> Clock,
    /// Whether nothing is in flight, no write is pending and no link is cut.
    pub quiet: bool,
}

impl<P: Protocol> fmt::Debug for GlobalState<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GlobalState").field("cast", self.cast).finish_non_exhaustive()
    }
}

impl<'a, P: Protocol> GlobalState<'a, P> {
    /// All nodes, with their states and whether they are up; one that is down is as it was.
    pub fn all(&self) -> impl Iterator<Item = (NodeId, &'a P, bool)> + '_ {
        self.cast.iter().map(|(id, _)| {
            let (state, up) = (self.node)(id);
            (id, state, up)
        })
    }

    /// All nodes that are up, with their states.
    pub fn up(&self) -> impl Iterator<Item = (NodeId, &'a P)> + '_ {
        self.all().filter_map(|(id, state, up)| up.then_some((id, state)))
    }

    /// A node's name, for evidence.
    pub fn name(&self, id: NodeId) -> &'a str {
        self.cast.name(id)
    }
}

/// A property that is broken, and why: a sentence with node names, and the nodes that it speaks of.
pub fn broken(why: impl Into<String>, nodes: &[NodeId]) -> Verdict {
    Err(Evidence { why: why.into(), nodes: nodes.to_vec() })
}

/// Whether no client gets an older version than somebody had got before it asked: with versions numbered in
/// the order in which they count, that is linearizability (Herlihy and Wing 1990 §2). `key` says what an
/// operation is about.
pub fn nothing_older<P: Protocol<Ret = Answer<Version>>, K: Ord>(
    global: &GlobalState<'_, P>,
    key: impl Fn(&P::Op) -> K,
) -> Verdict {
    let version = |record: &OpRecord<P>| match &record.returned {
        Some((Answer::Done(version), _)) => Some(version.clone()),
        _ => None,
    };
    let ended = global.history.iter().filter_map(|record| Some((record.returned_event?, record)));
    let mut ended: Vec<(u32, &OpRecord<P>)> = ended.collect();
    sort_by_key(&mut ended, |(event, _)| *event);
    let mut ended = ended.into_iter().peekable();
    let mut newest: SortedMap<K, Version> = SortedMap::new();
    for record in global.history.iter() {
        while let Some((_, before)) = ended.next_if(|(event, _)| *event < record.invoked_event) {
            let version = version(before).unwrap_or_else(Version::none);
            let known = newest.entry(key(&before.op)).or_insert_with(Version::none);
            if version.number > known.number {
                *known = version;
            }
        }
        if let (Some(found), Some(known)) = (version(record), newest.get(&key(&record.op)))
            && found.number < known.number
        {
            let client = global.name(record.client);
            let why =
                format!("{client} got “{found}” for {}, and a newer version was known before", record.op);
            return broken(why, &[record.client]);
        }
    }
    Ok(())
}

/// Judges one moment.
type Judge<P> = fn(&GlobalState<'_, P>) -> Verdict;

/// A property of a protocol.
pub struct Property<P: Protocol> {
    /// Stable short name, `kebab-case`: "election-safety".
    pub id: &'static str,
    /// One sentence in the field's words: "At most one leader in a term".
    pub sentence: &'static str,
    /// Paper and section.
    pub source: &'static str,
    /// When it counts as broken.
    pub scope: Scope,
    /// Judges one moment.
    pub check: Judge<P>,
    /// The short name of the checker that it is an instance of: "K6". See `faultline_check::registry`.
    pub checker: Option<&'static str>,
    /// What nodes did to break it ([`crate::Annotation::Did`]), and so when.
    pub marks: fn(&GlobalState<'_, P>) -> Vec<Mark>,
}

impl<P: Protocol> Property<P> {
    fn new(
        scope: Scope,
        id: &'static str,
        sentence: &'static str,
        source: &'static str,
        check: Judge<P>,
    ) -> Self {
        Property { id, sentence, source, scope, check, checker: None, marks: |_| vec![] }
    }

    /// What must hold at every moment.
    pub fn always(id: &'static str, sentence: &'static str, source: &'static str, check: Judge<P>) -> Self {
        Property::new(Scope::Always, id, sentence, source, check)
    }

    /// That reads and writes look as if there were one copy; `check` is mostly [`nothing_older`].
    pub fn linearizable(source: &'static str, check: fn(&GlobalState<'_, P>) -> Verdict) -> Property<P> {
        let sentence = "A read returns nothing older than what somebody had before it began";
        Property::always("linearizable", sentence, source, check).is("K1")
    }

    /// What must come true in every run that is fair and long enough.
    pub fn eventually(
        id: &'static str,
        sentence: &'static str,
        source: &'static str,
        check: Judge<P>,
    ) -> Self {
        Property::new(Scope::Eventually, id, sentence, source, check)
    }

    /// What is worth reaching.
    pub fn sometimes(
        id: &'static str,
        sentence: &'static str,
        source: &'static str,
        check: Judge<P>,
    ) -> Self {
        Property::new(Scope::Sometimes, id, sentence, source, check)
    }

    /// Names the checker that the property is an instance of, such as "K6".
    #[must_use]
    pub fn is(self, checker: &'static str) -> Self {
        Property { checker: Some(checker), ..self }
    }

    /// When it is broken, this says what nodes did to break it.
    #[must_use]
    pub fn marked(self, marks: fn(&GlobalState<'_, P>) -> Vec<Mark>) -> Self {
        Property { marks, ..self }
    }
}

impl<P: Protocol> fmt::Debug for Property<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Property").field("id", &self.id).field("scope", &self.scope).finish_non_exhaustive()
    }
}
