//! Gray and Lamport's `TwoPhase` specification as a stateright model.

use std::collections::BTreeSet;

use stateright::{Model, Property};

/// The two-phase commit model with a given number of resource managers.
pub struct TwoPhase {
    pub managers: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RmState {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TmState {
    Init,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Prepared(usize),
    Commit,
    Abort,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    managers: Vec<RmState>,
    tm_state: TmState,
    prepared: Vec<bool>,
    messages: BTreeSet<Message>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Action {
    ReceivePrepared(usize),
    Commit,
    Abort,
    Prepare(usize),
    ChooseToAbort(usize),
    ReceiveCommit(usize),
    ReceiveAbort(usize),
}

impl Model for TwoPhase {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State {
            managers: vec![RmState::Working; self.managers],
            tm_state: TmState::Init,
            prepared: vec![false; self.managers],
            messages: BTreeSet::new(),
        }]
    }

    /// Lists the actions that are enabled and would change the state.
    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let undecided = state.tm_state == TmState::Init;
        if undecided && state.prepared.iter().all(|prepared| *prepared) {
            actions.push(Action::Commit);
        }
        if undecided {
            actions.push(Action::Abort);
        }
        for (rm, manager) in state.managers.iter().enumerate() {
            if undecided && !state.prepared[rm] && state.messages.contains(&Message::Prepared(rm)) {
                actions.push(Action::ReceivePrepared(rm));
            }
            if *manager == RmState::Working {
                actions.push(Action::Prepare(rm));
                actions.push(Action::ChooseToAbort(rm));
            }
            if *manager != RmState::Committed && state.messages.contains(&Message::Commit) {
                actions.push(Action::ReceiveCommit(rm));
            }
            if *manager != RmState::Aborted && state.messages.contains(&Message::Abort) {
                actions.push(Action::ReceiveAbort(rm));
            }
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match action {
            Action::ReceivePrepared(rm) => state.prepared[rm] = true,
            Action::Commit => {
                state.tm_state = TmState::Committed;
                state.messages.insert(Message::Commit);
            }
            Action::Abort => {
                state.tm_state = TmState::Aborted;
                state.messages.insert(Message::Abort);
            }
            Action::Prepare(rm) => {
                state.managers[rm] = RmState::Prepared;
                state.messages.insert(Message::Prepared(rm));
            }
            Action::ReceiveCommit(rm) => state.managers[rm] = RmState::Committed,
            Action::ChooseToAbort(rm) | Action::ReceiveAbort(rm) => state.managers[rm] = RmState::Aborted,
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<TwoPhase>> {
        vec![Property::always("consistent", |_, state: &State| {
            !(state.managers.contains(&RmState::Committed) && state.managers.contains(&RmState::Aborted))
        })]
    }
}
