//! The specification `TwoPhase` of Gray and Lamport (*Consensus on Transaction Commit*, 2006) as a protocol.
//!
//! It has one global state and no network: messages are a set that only grows. So the first node holds that
//! state; the actions of the next-state relation are its timers, armed while the action is enabled and would
//! change something. The resource managers are nodes that do nothing by themselves, so that a search knows
//! who is interchangeable.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::ops::Range;

use faultline_model::prelude::*;
use faultline_model::{Piece, Renaming, StableHasher};
use faultline_sim::{Setup, World};

choice! {
    /// In which order a state's hash goes through the resource managers.
    pub enum Managers {
        /// In that of their numbers.
        ByNumber = "by-number",
        /// Sorted by their states alone, as in stateright's example `2pc`.
        ByState = "by-state",
    }
}

params! {
    /// The constant RM of the specification, and how states are compared.
    pub struct Constants {
        /// How many resource managers there are.
        "rm" rm: u64 = 3, KnobKind::Count { min: 1, max: 16 };
        /// In which order a state's hash goes through them.
        "managers" managers: Managers = Managers::ByNumber, KnobKind::Choice { options: Managers::WORDS };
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

/// The actions of the transaction manager, and all that are about those resource managers.
fn steps(managers: Range<u8>) -> impl Iterator<Item = Step> + Clone {
    use Step::*;
    let about =
        |rm| [TmRcvPrepared(rm), RmPrepare(rm), RmChooseToAbort(rm), RmRcvCommitMsg(rm), RmRcvAbortMsg(rm)];
    [TmCommit, TmAbort].into_iter().chain(managers.flat_map(about))
}

/// Which actions are enabled follows from the state, so nothing is lost by leaving out for whom; and
/// states that differ in numbers only have the same hash.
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
    order: Managers,
}

impl TwoPhase {
    /// What the state says of one resource manager.
    fn about(&self, rm: u8) -> (RmState, bool, bool) {
        let said = self.msgs.contains(&Message::Prepared(rm));
        (self.rm_state[usize::from(rm)], self.tm_prepared[usize::from(rm)], said)
    }

    fn managers(&self) -> Range<u8> {
        0..self.rm_state.len() as u8
    }

    /// Whether an action is enabled and changes something.
    fn can(&self, step: Step) -> bool {
        let (init, state) = (self.tm_state == TmState::Init, |rm: u8| self.rm_state[usize::from(rm)]);
        match step {
            Step::TmCommit => init && self.tm_prepared.iter().all(|&prepared| prepared),
            Step::TmAbort => init,
            Step::TmRcvPrepared(rm) => init && matches!(self.about(rm), (_, false, true)),
            Step::RmPrepare(rm) | Step::RmChooseToAbort(rm) => state(rm) == RmState::Working,
            Step::RmRcvCommitMsg(rm) => {
                state(rm) != RmState::Committed && self.msgs.contains(&Message::Commit)
            }
            Step::RmRcvAbortMsg(rm) => state(rm) != RmState::Aborted && self.msgs.contains(&Message::Abort),
        }
    }

    fn take(&mut self, step: Step) {
        let mut now = |rm: u8, state| self.rm_state[usize::from(rm)] = state;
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
                now(rm, RmState::Prepared);
                self.msgs.insert(Message::Prepared(rm));
            }
            Step::RmRcvCommitMsg(rm) => now(rm, RmState::Committed),
            Step::RmChooseToAbort(rm) | Step::RmRcvAbortMsg(rm) => now(rm, RmState::Aborted),
        }
    }

    /// In the order of the steps, so that a search tries them in it.
    fn arm(&self, cx: &mut Cx<'_, TwoPhase>) {
        for (place, step) in steps(self.managers()).filter(|&step| self.can(step)).enumerate() {
            cx.arm(step, Span::micros(place as u64 + 1));
        }
    }
}

impl Hash for TwoPhase {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if self.order == Managers::ByNumber {
            return (&self.rm_state, self.tm_state, &self.tm_prepared, &self.msgs).hash(state);
        }
        let mut managers: Vec<_> = self.managers().map(|rm| self.about(rm)).collect();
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
    type Witness = ();
    type Params = Constants;

    const ABOUT: About = About {
        slug: "tla-two-phase",
        name: "TwoPhase",
        claim: "No resource manager commits while another aborts.",
        source: "Gray, Lamport: Consensus on Transaction Commit. ACM TODS 31(1), 2006.",
        servers: 1,
        rules: &[],
    };

    fn cast(constants: &Constants, _: usize) -> Cast {
        Cast::default().one("TwoPhase", "manager").many("RM", constants.rm as usize, "resource manager")
    }
    fn boot(_: Option<()>, cx: &mut Cx<'_, Self>) -> TwoPhase {
        let holds_the_state = cx.me() == NodeId(0);
        let managers = if holds_the_state { cx.params().rm as usize } else { 0 };
        let start = TwoPhase {
            rm_state: vec![RmState::Working; managers],
            tm_state: TmState::Init,
            tm_prepared: vec![false; managers],
            msgs: BTreeSet::new(),
            order: cx.params().managers,
        };
        if holds_the_state {
            start.arm(cx);
        }
        start
    }

    /// All but the first node, which holds the one state.
    const SEARCH: SearchHints<TwoPhase> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_role("resource manager").collect()),
        hash_renamed,
        ..SearchHints::NONE
    };

    fn on_timer(&mut self, step: Step, cx: &mut Cx<'_, Self>) {
        if self.order == Managers::ByState {
            // The order in which steps are tried is that of the specification.
            steps(self.managers()).for_each(|armed| cx.disarm(armed));
            self.take(step);
            return self.arm(cx);
        }
        let touched = steps(match step {
            Step::TmCommit | Step::TmAbort => self.managers(),
            Step::TmRcvPrepared(rm)
            | Step::RmPrepare(rm)
            | Step::RmChooseToAbort(rm)
            | Step::RmRcvCommitMsg(rm)
            | Step::RmRcvAbortMsg(rm) => rm..rm + 1,
        })
        .enumerate();
        let before: u128 = touched.clone().map(|(bit, other)| u128::from(self.can(other)) << bit).sum();
        self.take(step);
        touched.for_each(|(bit, other)| match (before >> bit & 1 == 1 && other != step, self.can(other)) {
            (true, false) => cx.disarm(other),
            (false, true) => cx.arm(other, Span::micros(1)),
            _ => {}
        });
    }
    fn on_message(&mut self, _: NodeId, msg: Never, _: &mut Cx<'_, Self>) {
        match msg {}
    }
    fn summary(&self, _: &Constants, _: &Cast) -> NodeSummary {
        NodeSummary::default()
    }
    fn label(msg: &Never, _: &Cast) -> MessageLabel {
        match *msg {}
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

fn hash_renamed(piece: Piece<'_, TwoPhase>, names: &Renaming, state: &mut StableHasher) {
    let Piece::State(all) = piece else {
        return piece.plain(state);
    };
    let name = |rm: u8| names.of(NodeId(u16::from(rm) + 1));
    let mut managers: Vec<_> = all.managers().map(|rm| (name(rm), all.about(rm))).collect();
    managers.sort_unstable();
    let (commit, abort) = (all.msgs.contains(&Message::Commit), all.msgs.contains(&Message::Abort));
    (managers, all.tm_state, commit, abort).hash(state);
}

fn consistent(global: &GlobalState<'_, TwoPhase>) -> Verdict {
    let state = &(global.node)(NodeId(0)).0.rm_state;
    let clash = state.contains(&RmState::Committed) && state.contains(&RmState::Aborted);
    if clash { broken("", &[]) } else { Ok(()) }
}

/// The specification with `rm` resource managers.
pub fn world(rm: u64, managers: Managers) -> World<TwoPhase> {
    let params = Constants { rm, managers };
    let cast = TwoPhase::cast(&params, 1);
    World::new(Setup { cast, params, environment: TwoPhase::environment(), seed: 1 })
}
