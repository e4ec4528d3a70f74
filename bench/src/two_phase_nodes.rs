//! The `TwoPhase` specification as an idiomatic Faultline protocol, with one node per manager and real
//! messages.
//!
//! It has the same states and transitions as the specification. A message stays in flight for as long as
//! receiving it would change the recipient's state.

use faultline_model::{NoParams, prelude::*};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum State {
    Working,
    Prepared,
    Committed,
    Aborted,
}

/// The transaction manager or a resource manager.
#[derive(Clone, Debug, Hash, Serialize)]
pub struct Manager {
    state: State,
    /// A bit mask of the nodes that this node knows to be prepared.
    prepared: u32,
}

const TRANSACTION_MANAGER: NodeId = NodeId(0);

impl Manager {
    fn enter(&mut self, state: State, cx: &mut Cx<'_, Manager>) {
        self.state = state;
        [State::Prepared, State::Committed, State::Aborted]
            .into_iter()
            .for_each(|choice| cx.cancel_timer(choice));
    }
}

impl Protocol for Manager {
    /// The state that the sender has entered.
    type Msg = State;
    /// A state that the node may enter spontaneously.
    type Timer = State;
    type Op = Never;
    type Ret = Never;
    type Durable = ();
    type Ghost = ();
    type Params = NoParams;

    const METADATA: Metadata = crate::tla::TwoPhase::METADATA;

    const SEARCH_HINTS: SearchHints<Manager> = SearchHints {
        is_obsolete: Some(|_, _, to, node| matches!(node(to).state, State::Committed | State::Aborted)),
        ..SearchHints::NONE
    };

    fn cast(_: &NoParams, managers: usize) -> Cast {
        Cast::default().with_node("TM", "transaction manager").with_nodes("RM", managers, "resource manager")
    }

    fn boot(_: Option<()>, cx: &mut Cx<'_, Manager>) -> Manager {
        cx.set_timer(State::Aborted, Duration::micros(1));
        if cx.me() != TRANSACTION_MANAGER {
            cx.set_timer(State::Prepared, Duration::micros(1));
        }
        Manager { state: State::Working, prepared: 0 }
    }

    fn on_timer(&mut self, state: State, cx: &mut Cx<'_, Manager>) {
        self.enter(state, cx);
        if cx.me() == TRANSACTION_MANAGER {
            cx.broadcast_all(&state);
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
            cx.set_timer(State::Committed, Duration::micros(1));
        }
    }

    fn properties() -> Vec<Property<Manager>> {
        vec![Property::always(
            "consistent",
            Self::METADATA.claim,
            "TCConsistent",
            |system: &GlobalState<'_, Manager>| {
                let any = |state| system.live_nodes().skip(1).any(|(_, node)| node.state == state);
                if any(State::Committed) && any(State::Aborted) { violation("", &[]) } else { Ok(()) }
            },
        )]
    }
}

impl ProtocolDisplay for Manager {
    type DisplayState = ();

    fn summary(&self, _: &NoParams, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary::default()
    }

    fn label(_: &State, _: &Cast) -> MessageLabel {
        MessageLabel::default()
    }
}
