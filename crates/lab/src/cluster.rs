//! The nodes of a run, the program they execute, and the cache of handler calls.
//!
//! A handler is a pure function of its node's state, disk and input, and sometimes of the clock and a random seed.
//! A search makes the same few calls over and over, so nearly all of them are answered without running JavaScript.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

use faultline_model::{Cast, NodeId, OpId, Time};
use serde_json::json;

use crate::error::missing_handler;
use crate::names::ROLES;
use crate::outcome::Outcome;
use crate::program::Program;
use crate::value::stable_hash;
use crate::workload::{self, Member};
use crate::{CodeError, Config, ErrorKind, Topology, Value, Workload};

/// The approximate size at which a cache is emptied, in bytes.
const MAX_CACHE_BYTES: usize = 48 << 20;

thread_local! {
    /// Shared by all clusters, so that runs with different seeds reuse each other's calls.
    static CALLS: RefCell<Cache<Cached>> = const { RefCell::new(Cache::new()) };
}

/// A map from hashes to results, with bounded memory.
pub(crate) struct Cache<T> {
    entries: BTreeMap<u64, T>,
    bytes: usize,
}

impl<T: Clone> Cache<T> {
    pub const fn new() -> Cache<T> {
        Cache { entries: BTreeMap::new(), bytes: 0 }
    }

    pub fn get(&self, key: u64) -> Option<T> {
        self.entries.get(&key).cloned()
    }

    /// Adds an entry that was parsed from `text_len` bytes of text.
    pub fn insert(&mut self, key: u64, value: T, text_len: usize) {
        if self.bytes > MAX_CACHE_BYTES {
            *self = Cache::new();
        }
        // Parsed JSON takes several times as much memory as its text.
        self.bytes += 400 + 12 * text_len;
        self.entries.insert(key, value);
    }
}

/// A cache entry for a handler call, keyed by its inputs.
#[derive(Clone)]
enum Cached {
    Done(Rc<Outcome>),
    /// The result also depends on the time.
    ReadsClock,
    /// The result also depends on a random seed.
    NeedsSeed,
}

/// The arguments of a handler call, other than the time and the seed.
#[derive(Clone, Copy, Hash)]
pub(crate) struct Invocation<'a> {
    pub node: NodeId,
    pub handler: &'a str,
    pub state: &'a Value,
    pub disk: Option<&'a Value>,
    pub input: Option<&'a Value>,
    pub sender: Sender,
}

/// All the arguments of a handler call that has been made.
#[derive(Clone, Debug)]
pub(crate) struct Arguments {
    node: NodeId,
    pub state: Value,
    pub disk: Option<Value>,
    pub input: Option<Value>,
    pub sender: Sender,
    now: Time,
    seed: Option<u64>,
}

/// The origin of a handler's input.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) enum Sender {
    /// A boot or a timer.
    Nobody,
    Node(NodeId),
    Client(OpId),
}

/// Returns the name of the client that is connected to `node`.
pub(crate) fn client_name(node: NodeId) -> String {
    format!("c{}", node.index() + 1)
}

/// A node's role in the cast, such as "node/broadcast/line".
///
/// [`faultline_model::Protocol::is_linked`] and [`faultline_model::Operation::forms`] see roles but not knobs, so
/// the role has to carry the workload and the topology.
pub(crate) struct CastRole<'a> {
    pub role: &'a str,
    pub workload: &'static dyn Workload,
    pub topology: Topology,
}

impl CastRole<'_> {
    pub fn intern(&self) -> &'static str {
        let text = format!("{}/{}/{}", self.role, self.workload.name(), self.topology.name());
        ROLES.intern(&text).expect("role and workload names should be short")
    }

    pub fn parse(text: &str) -> Option<CastRole<'_>> {
        let mut parts = text.split('/');
        let (role, workload) = (parts.next()?, workload::find(parts.next()?)?);
        Some(CastRole { role, workload, topology: Topology::find(parts.next()?)? })
    }
}

/// Returns `true` if both the topology and the workload link two nodes.
pub(crate) fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
    CastRole::parse(cast.role(from)).zip(CastRole::parse(cast.role(to))).is_some_and(|(a, b)| {
        a.topology.links(from.index(), to.index(), cast.len()) && a.workload.links(a.role, b.role)
    })
}

/// The constant part of a node.
pub(crate) struct Peer {
    pub member: Member,
    pub neighbors: Vec<NodeId>,
    /// The constant fields of the `node` object, as JSON.
    identity: String,
}

/// Everything about a run that its nodes share and that never changes.
pub(crate) struct Cluster {
    /// A hash of everything else, which separates this cluster's cached calls from those of others.
    pub key: u64,
    pub workload: &'static dyn Workload,
    pub peers: Vec<Peer>,
    /// The learner's module, which every node runs.
    pub program: Rc<Program>,
    /// The modules whose `invariant` is checked, and whether each is the learner's.
    pub invariants: Vec<(Rc<Program>, bool)>,
}

/// The cluster of a [`Config`], built when the first node boots. A clone starts out empty, since it may be changed.
#[derive(Debug, Default)]
pub(crate) struct ClusterCache(OnceCell<Rc<Cluster>>);

impl Clone for ClusterCache {
    fn clone(&self) -> ClusterCache {
        ClusterCache::default()
    }
}

impl Cluster {
    pub fn of<'a>(config: &'a Config, cast: &Cast) -> &'a Rc<Cluster> {
        config.cluster.0.get_or_init(|| Rc::new(Cluster::new(config, cast)))
    }

    fn new(config: &Config, cast: &Cast) -> Cluster {
        // The cast doesn't record the size it was built for, and a workload may add nodes of its own.
        let sizes = (1..=Config::MAX_NODES).map(|count| config.workload.members(count));
        let members = sizes.into_iter().find(|members| members.len() == cast.len());
        let members = members.expect("the cast should come from `Workload::members`");
        let learner = Program::load(&config.source);
        let ids = || cast.iter().map(|(id, _)| id);
        let names =
            |ids: &[NodeId]| ids.iter().map(|id| members[id.index()].name.as_str()).collect::<Vec<_>>();
        let peer = |(id, member): (NodeId, &Member)| {
            let neighbors: Vec<NodeId> = ids().filter(|&other| is_linked(cast, id, other)).collect();
            let identity = json!({
                "id": member.name,
                "role": member.role,
                "nodeIds": names(&ids().collect::<Vec<_>>()),
                "peers": names(&ids().filter(|&other| other != id).collect::<Vec<_>>()),
                "neighbors": names(&neighbors),
            });
            Peer { member: member.clone(), neighbors, identity: Value::from(identity).text().into() }
        };
        let peers: Vec<Peer> = ids().zip(&members).map(peer).collect();

        let own = learner.export("invariant").map(|_| (Rc::clone(&learner), true));
        let separate =
            (!config.invariant.trim().is_empty()).then(|| (Program::load(&config.invariant), false));
        Cluster {
            key: stable_hash(&(learner.key, config.workload.name(), config.topology, peers.len())),
            program: learner,
            workload: config.workload,
            peers,
            invariants: own.into_iter().chain(separate).collect(),
        }
    }

    pub fn peer(&self, node: NodeId) -> &Peer {
        &self.peers[node.index()]
    }

    pub fn find(&self, name: &str) -> Option<NodeId> {
        self.peers.iter().position(|peer| peer.member.name == name).map(|index| NodeId(index as u16))
    }

    /// Returns the outcome of a handler call. `draw` is called only if the handler uses random numbers, whether or
    /// not the outcome is cached, so the cache never affects a run.
    pub fn call(&self, invocation: Invocation<'_>, now: Time, mut draw: impl FnMut() -> u64) -> Rc<Outcome> {
        let mut key = stable_hash(&(self.key, invocation));
        let (mut has_clock, mut seed) = (false, None);
        let mut fresh: Option<(Rc<Outcome>, usize)> = None;
        loop {
            let cached = CALLS.with_borrow(|calls| calls.get(key)).unwrap_or_else(|| {
                let (outcome, text_len) =
                    fresh.get_or_insert_with(|| self.execute("call", invocation, now, seed));
                let (cached, text_len) = match &**outcome {
                    Outcome { reads_clock: true, .. } if !has_clock => (Cached::ReadsClock, 0),
                    Outcome { needs_seed: true, .. } if seed.is_none() => (Cached::NeedsSeed, 0),
                    _ => (Cached::Done(Rc::clone(outcome)), *text_len),
                };
                if !outcome.error.as_ref().is_some_and(|error| error.kind == ErrorKind::Internal) {
                    CALLS.with_borrow_mut(|calls| calls.insert(key, cached.clone(), text_len));
                }
                cached
            });
            match cached {
                Cached::Done(outcome) => return outcome,
                Cached::ReadsClock => (has_clock, key) = (true, stable_hash(&(key, now))),
                Cached::NeedsSeed => {
                    (seed, fresh) = (Some(draw()), None);
                    key = stable_hash(&(key, seed));
                }
            }
        }
    }

    /// Makes the call that led to `outcome` again, starting from `state`, and traces it. Returns `None` if it fails.
    pub fn repeat(&self, outcome: &Outcome, state: &Value) -> Option<Rc<Outcome>> {
        let Arguments { node, ref disk, ref input, sender, now, seed, .. } = *outcome.arguments.as_ref()?;
        let (handler, disk, input) = (&*outcome.handler.as_ref()?.name, disk.as_ref(), input.as_ref());
        let invocation = Invocation { node, handler, state, disk, input, sender };
        let (repeated, _) = self.execute("trace", invocation, now, seed.or(Some(0)));
        repeated.error.is_none().then_some(repeated)
    }

    /// Runs a handler in the interpreter. Also returns the length of the response.
    fn execute(
        &self,
        verb: &str,
        invocation: Invocation<'_>,
        now: Time,
        seed: Option<u64>,
    ) -> (Rc<Outcome>, usize) {
        let Invocation { node, handler, state, disk, input, sender } = invocation;
        let (program, identity) = (&self.program, &self.peer(node).identity);
        let (src, msg_id) = match sender {
            Sender::Nobody => (String::new(), String::new()),
            Sender::Node(from) => (self.peer(from).member.name.clone(), String::new()),
            Sender::Client(id) => (client_name(node), id.0.to_string()),
        };
        let fields = [
            format!("{}.{:03}", now.0 / 1_000, now.0 % 1_000).as_str(),
            &seed.map(|seed| seed.to_string()).unwrap_or_default(),
            identity,
            state.text(),
            disk.map_or("", Value::text),
            input.map_or("{}", Value::text),
            &src,
            &msg_id,
        ]
        .join("\t");
        let response = if handler != "init" && program.handlers.is_ok() && program.export(handler).is_none() {
            let message = missing_handler(handler, program.exports().iter().map(|export| &*export.name));
            Err(CodeError::new(ErrorKind::Misuse, message, None))
        } else {
            program.request(verb, handler, &fields)
        };
        let text_len = response.as_ref().map_or(0, String::len);
        let (state, disk, input) = (state.clone(), disk.cloned(), input.cloned());
        let arguments = Some(Arguments { node, state, disk, input, sender, now, seed });
        (Rc::new(Outcome { arguments, ..Outcome::parse(self, node, handler, response) }), text_len)
    }
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").field("workload", &self.workload).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cache_is_emptied_when_it_outgrows_its_budget() {
        let mut cache = Cache::new();
        for key in 0..1_000 {
            cache.insert(key, (), 64 << 10);
        }
        assert!(cache.entries.len() * (64 << 10) < MAX_CACHE_BYTES);
        assert_eq!((cache.get(0), cache.get(999)), (None, Some(())));
    }
}
