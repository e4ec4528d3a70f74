//! The specification `TwoPhase` once more, as protocols are written here: a node for each manager, and real messages.
//!
//! It has the same states and the same steps. A message of the specification's set is in flight for as long as
//! receiving it would change something.

use faultline_model::{NoParams, prelude::*};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum State {
    Working,
    Prepared,
    Committed,
    Aborted,
}

/// The transaction manager, or a resource manager.
#[derive(Clone, Debug, Hash, Serialize)]
pub struct Manager {
    state: State,
    /// Who it knows to have prepared, one bit a node.
    prepared: u32,
}

const TRANSACTION_MANAGER: NodeId = NodeId(0);

impl Manager {
    fn enter(&mut self, state: State, cx: &mut Cx<'_, Manager>) {
        self.state = state;
        [State::Prepared, State::Committed, State::Aborted].into_iter().for_each(|choice| cx.disarm(choice));
    }
}

impl Protocol for Manager {
    /// The state that the sender has entered.
    type Msg = State;
    /// A state that it may choose to enter.
    type Timer = State;
    type Op = Never;
    type Ret = Never;
    type Durable = ();
    type Witness = ();
    type Params = NoParams;

    const ABOUT: About = crate::tla::TwoPhase::ABOUT;

    const SEARCH: SearchHints<Manager> = SearchHints {
        is_obsolete: |_, _, to, node| matches!(node(to).state, State::Committed | State::Aborted),
        ..SearchHints::NONE
    };

    fn cast(_: &NoParams, managers: usize) -> Cast {
        Cast::default().one("TM", "transaction manager").many("RM", managers, "resource manager")
    }

    fn boot(_: Option<()>, cx: &mut Cx<'_, Manager>) -> Manager {
        cx.arm(State::Aborted, Span::micros(1));
        if cx.me() != TRANSACTION_MANAGER {
            cx.arm(State::Prepared, Span::micros(1));
        }
        Manager { state: State::Working, prepared: 0 }
    }

    fn on_timer(&mut self, state: State, cx: &mut Cx<'_, Manager>) {
        self.enter(state, cx);
        if cx.me() == TRANSACTION_MANAGER {
            cx.tell_everybody(&state);
        } else if state == State::Prepared {
            self.prepared = 1 << cx.me().0;
            cx.send(TRANSACTION_MANAGER, state);
        }
    }

    fn on_message(&mut self, from: NodeId, state: State, cx: &mut Cx<'_, Manager>) {
        if from == TRANSACTION_MANAGER {
            return self.enter(state, cx);
        }
        self.prepared |= 1 << from.0;
        if self.prepared.count_ones() as usize == cx.cast().len() - 1 {
            cx.arm(State::Committed, Span::micros(1));
        }
    }

    fn summary(&self, _: &NoParams, _: &Cast) -> NodeSummary {
        NodeSummary::default()
    }

    fn label(_: &State, _: &Cast) -> MessageLabel {
        MessageLabel::default()
    }

    fn properties() -> Vec<Property<Manager>> {
        vec![Property::always(
            "consistent",
            Self::ABOUT.claim,
            "TCConsistent",
            |global: &GlobalState<'_, Manager>| {
                let any = |state| global.up().skip(1).any(|(_, node)| node.state == state);
                if any(State::Committed) && any(State::Aborted) { broken("", &[]) } else { Ok(()) }
            },
        )]
    }
}
