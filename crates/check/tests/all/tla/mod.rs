//! The `TwoPhase` specification (Gray and Lamport, *Consensus on Transaction Commit*, 2006) as a protocol.
//!
//! The specification has a single global state and models the network as a growing set of messages. The first
//! node holds that state. Each action of the next-state relation is one of its timers, which is set while the
//! action is enabled and would change the state. The resource managers are passive nodes that exist only so
//! that the search can treat them as interchangeable.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::ops::Range;

use faultline_model::prelude::*;
use faultline_model::{ProtocolValue, Renaming, StableHasher};
use faultline_sim::{Setup, World};

choice! {
    /// The order in which resource managers are hashed.
    pub enum HashOrder {
        /// By index.
        ByNumber = "by-number",
        /// By `rmState` alone, as in stateright's `2pc` example.
        ByState = "by-state",
    }
}

params! {
    /// The specification's `RM` constant and the hashing order.
    pub struct Constants {
        /// The number of resource managers.
        "rm" rm: u64 = 3, KnobKind::Count { min: 1, max: 16 };
        /// The order in which resource managers are hashed.
        "managers" managers: HashOrder = HashOrder::ByNumber, KnobKind::Choice { options: HashOrder::OPTIONS };
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum RmState {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum TmState {
    Init,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    Prepared(u8),
    Commit,
    Abort,
}

/// The actions of the next-state relation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Step {
    TmRcvPrepared(u8),
    TmCommit,
    TmAbort,
    RmPrepare(u8),
    RmChooseToAbort(u8),
    RmRcvCommitMsg(u8),
    RmRcvAbortMsg(u8),
}

/// Returns `TMCommit`, `TMAbort` and every action that involves one of the given resource managers.
fn steps(managers: Range<u8>) -> impl Iterator<Item = Step> + Clone {
    use Step::*;
    let steps_for =
        |rm| [TmRcvPrepared(rm), RmPrepare(rm), RmChooseToAbort(rm), RmRcvCommitMsg(rm), RmRcvAbortMsg(rm)];
    [TmCommit, TmAbort].into_iter().chain(managers.flat_map(steps_for))
}

/// Omits the resource manager's index so that symmetric states hash equally. This loses nothing, because the
/// state determines which actions are enabled.
impl Hash for Step {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
    }
}

/// The variables of the specification.
#[derive(Clone, Debug, Serialize)]
pub struct TwoPhase {
    rm_state: Vec<RmState>,
    tm_state: TmState,
    tm_prepared: Vec<bool>,
    msgs: BTreeSet<Message>,
    order: HashOrder,
}

impl TwoPhase {
    /// Returns a resource manager's state, whether it is in `tmPrepared`, and whether it has sent `Prepared`.
    fn rm_status(&self, rm: u8) -> (RmState, bool, bool) {
        let has_sent = self.msgs.contains(&Message::Prepared(rm));
        (self.rm_state[usize::from(rm)], self.tm_prepared[usize::from(rm)], has_sent)
    }

    fn managers(&self) -> Range<u8> {
        0..self.rm_state.len() as u8
    }

    /// Returns `true` if the action is enabled and would change the state.
    fn is_enabled(&self, step: Step) -> bool {
        let (init, state) = (self.tm_state == TmState::Init, |rm: u8| self.rm_state[usize::from(rm)]);
        match step {
            Step::TmCommit => init && self.tm_prepared.iter().all(|&prepared| prepared),
            Step::TmAbort => init,
            Step::TmRcvPrepared(rm) => init && matches!(self.rm_status(rm), (_, false, true)),
            Step::RmPrepare(rm) | Step::RmChooseToAbort(rm) => state(rm) == RmState::Working,
            Step::RmRcvCommitMsg(rm) => {
                state(rm) != RmState::Committed && self.msgs.contains(&Message::Commit)
            }
            Step::RmRcvAbortMsg(rm) => state(rm) != RmState::Aborted && self.msgs.contains(&Message::Abort),
        }
    }

    fn apply(&mut self, step: Step) {
        let mut set_state = |rm: u8, state| self.rm_state[usize::from(rm)] = state;
        match step {
            Step::TmRcvPrepared(rm) => {
                self.tm_prepared[usize::from(rm)] = true;
            }
            Step::TmCommit => {
                self.tm_state = TmState::Committed;
                self.msgs.insert(Message::Commit);
            }
            Step::TmAbort => {
                self.tm_state = TmState::Aborted;
                self.msgs.insert(Message::Abort);
            }
            Step::RmPrepare(rm) => {
                set_state(rm, RmState::Prepared);
                self.msgs.insert(Message::Prepared(rm));
            }
            Step::RmRcvCommitMsg(rm) => set_state(rm, RmState::Committed),
            Step::RmChooseToAbort(rm) | Step::RmRcvAbortMsg(rm) => set_state(rm, RmState::Aborted),
        }
    }

    /// Sets a timer for each enabled action, ordered so that a search tries them in specification order.
    fn set_timers(&self, cx: &mut Cx<'_, TwoPhase>) {
        for (index, step) in steps(self.managers()).filter(|&step| self.is_enabled(step)).enumerate() {
            cx.set_timer(step, Duration::micros(index as u64 + 1));
        }
    }
}

impl Hash for TwoPhase {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if self.order == HashOrder::ByNumber {
            return (&self.rm_state, self.tm_state, &self.tm_prepared, &self.msgs).hash(state);
        }
        let mut managers: Vec<_> = self.managers().map(|rm| self.rm_status(rm)).collect();
        managers.sort_by_key(|&(rm_state, ..)| rm_state);
        let (commit, abort) = (self.msgs.contains(&Message::Commit), self.msgs.contains(&Message::Abort));
        (managers, self.tm_state, commit, abort).hash(state);
    }
}

impl Protocol for TwoPhase {
    type Msg = Never;
    type Timer = Step;
    type Op = Never;
    type Ret = Never;
    type Durable = ();
    type Ghost = ();
    type Params = Constants;

    const METADATA: Metadata = Metadata {
        slug: "tla-two-phase",
        name: "TwoPhase",
        claim: "No resource manager commits while another aborts.",
        source: "Gray, Lamport: Consensus on Transaction Commit. ACM TODS 31(1), 2006.",
        default_servers: 1,
        rules: &[],
    };

    fn cast(constants: &Constants, _: usize) -> Cast {
        Cast::default().with_node("TwoPhase", "manager").with_nodes(
            "RM",
            constants.rm as usize,
            "resource manager",
        )
    }
    fn boot(_: Option<()>, cx: &mut Cx<'_, Self>) -> TwoPhase {
        let holds_state = cx.me() == NodeId(0);
        let managers = if holds_state { cx.params().rm as usize } else { 0 };
        let initial = TwoPhase {
            rm_state: vec![RmState::Working; managers],
            tm_state: TmState::Init,
            tm_prepared: vec![false; managers],
            msgs: BTreeSet::new(),
            order: cx.params().managers,
        };
        if holds_state {
            initial.set_timers(cx);
        }
        initial
    }

    /// Every node but the first, which holds the global state, is interchangeable.
    const SEARCH_HINTS: SearchHints<TwoPhase> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_role("resource manager").collect()),
        hash_renamed,
        ..SearchHints::NONE
    };

    fn on_timer(&mut self, step: Step, cx: &mut Cx<'_, Self>) {
        if self.order == HashOrder::ByState {
            // Reset all timers so that actions are tried in specification order.
            steps(self.managers()).for_each(|pending| cx.cancel_timer(pending));
            self.apply(step);
            return self.set_timers(cx);
        }
        let affected = steps(match step {
            Step::TmCommit | Step::TmAbort => self.managers(),
            Step::TmRcvPrepared(rm)
            | Step::RmPrepare(rm)
            | Step::RmChooseToAbort(rm)
            | Step::RmRcvCommitMsg(rm)
            | Step::RmRcvAbortMsg(rm) => rm..rm + 1,
        })
        .enumerate();
        let was_enabled: u128 =
            affected.clone().map(|(bit, other)| u128::from(self.is_enabled(other)) << bit).sum();
        self.apply(step);
        affected.for_each(|(bit, other)| {
            match (was_enabled >> bit & 1 == 1 && other != step, self.is_enabled(other)) {
                (true, false) => cx.cancel_timer(other),
                (false, true) => cx.set_timer(other, Duration::micros(1)),
                _ => {}
            }
        });
    }
    fn on_message(&mut self, _: NodeId, msg: Never, _: &mut Cx<'_, Self>) {
        match msg {}
    }
    fn properties() -> Vec<Property<TwoPhase>> {
        vec![Property::always(
            "consistent",
            "No resource manager has committed while another has aborted",
            "TCConsistent",
            consistent,
        )]
    }
}

impl ProtocolDisplay for TwoPhase {
    type DisplayState = ();

    fn summary(&self, _: &Constants, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary::default()
    }

    fn label(msg: &Never, _: &Cast) -> MessageLabel {
        match *msg {}
    }
}

fn hash_renamed(value: ProtocolValue<'_, TwoPhase>, renaming: &Renaming, state: &mut StableHasher) {
    let ProtocolValue::State(spec) = value else {
        return value.hash_plain(state);
    };
    let name = |rm: u8| renaming.apply(NodeId(u16::from(rm) + 1));
    let mut managers: Vec<_> = spec.managers().map(|rm| (name(rm), spec.rm_status(rm))).collect();
    managers.sort_unstable();
    let (commit, abort) = (spec.msgs.contains(&Message::Commit), spec.msgs.contains(&Message::Abort));
    (managers, spec.tm_state, commit, abort).hash(state);
}

fn consistent(system: &GlobalState<'_, TwoPhase>) -> Verdict {
    let state = &(system.node)(NodeId(0)).0.rm_state;
    let disagrees = state.contains(&RmState::Committed) && state.contains(&RmState::Aborted);
    if disagrees { violation("", &[]) } else { Ok(()) }
}

/// Creates a world that runs the specification with `rm` resource managers.
pub fn world(rm: u64, managers: HashOrder) -> World<TwoPhase> {
    let params = Constants { rm, managers };
    let cast = TwoPhase::cast(&params, 1);
    World::new(Setup { cast, params, environment: TwoPhase::environment(), seed: 1 })
}
