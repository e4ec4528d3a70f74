//! The [`ProtocolDisplay`] trait.

use serde::{Deserialize, Serialize};

use crate::{
    Cast, Explain, Figure, FigureKind, GlobalState, MessageLabel, NodeId, NodeSummary, Observable, Protocol,
    Transition,
};

/// A judgment about the system, never about the learner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Tone {
    /// No judgment yet.
    #[default]
    Neutral,
    /// The system held. Green, with a shield.
    Good,
    /// Surprising, but legal. Amber, with a warning triangle.
    Warn,
    /// The system failed. Red, with a warning triangle.
    Bad,
}

/// One sentence about what clients are experiencing, or about the property that has been violated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SystemVerdict {
    /// How well the system is doing.
    pub tone: Tone,
    /// The translated sentence, without a final period. About 60 characters fit on a phone.
    pub text: String,
    /// The nodes to mark.
    pub nodes: Vec<NodeId>,
}

impl SystemVerdict {
    /// Creates a verdict that marks `nodes`.
    pub fn new(tone: Tone, text: impl ToString, nodes: &[NodeId]) -> SystemVerdict {
        SystemVerdict { tone, text: text.to_string(), nodes: nodes.to_vec() }
    }
}

/// The faults and backlogs that a verdict can see, although no node can.
pub trait Conditions {
    /// Returns `true` if the node is neither down nor paused.
    fn is_running(&self, node: NodeId) -> bool;
    /// Returns `true` if both nodes are running, and neither direction of the link between them is cut.
    fn are_connected(&self, a: NodeId, b: NodeId) -> bool;
    /// Returns the number of inputs that wait in the node's inbox.
    fn backlog(&self, node: NodeId) -> usize;
}

/// The appearance of a protocol on the stage, and the values that lessons can read from it.
///
/// Nothing here can affect a run, because the engine's transition function needs only [`Protocol`].
pub trait ProtocolDisplay: Protocol {
    /// The counters and history that are shown for a node but aren't part of its state, or `()` for none.
    ///
    /// Handlers can't see it, and digests and fingerprints leave it out. A crashed node keeps it until it restarts.
    type DisplayState: Clone + Default + 'static;

    /// Updates this node's display state after each handler call. The model checker skips it, so properties must use
    /// [`Protocol::Ghost`] instead.
    fn update_display(&self, display: &mut Self::DisplayState, step: &Transition<'_, Self>) {
        let _ = (display, step);
    }

    /// The function that has a node say why it decided something. A lesson chooses the reasons that it shows by the rule
    /// that the handler cited. The model checker skips it.
    const REASON: Option<Explain<Self>> = None;

    /// Returns the summary that the stage displays for this node.
    fn summary(&self, params: &Self::Params, cast: &Cast, display: &Self::DisplayState) -> NodeSummary;

    /// Returns the label that the stage displays for a message.
    fn label(msg: &Self::Msg, cast: &Cast) -> MessageLabel;

    /// Judges any state of the system. With `None`, the stage reports the first violated property, or else how the
    /// clients' requests are faring.
    fn verdict(state: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let _ = (state, conditions);
        None
    }

    /// Returns the figure of the given kind, if the protocol has one. A figure shows state across nodes, such
    /// as their logs.
    fn figure(state: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        let _ = (state, kind);
        None
    }

    /// Returns the named values that lessons can test and display. The names may depend on the knobs and
    /// the cast, but must not change during a run.
    fn observables(state: &GlobalState<'_, Self>) -> Vec<Observable> {
        let _ = state;
        vec![]
    }

    /// Returns at least the observables whose names start with `subject` and a dot. Predicates call this after every
    /// event, so a protocol with many observables should leave out the others.
    fn observables_of(state: &GlobalState<'_, Self>, subject: &str) -> Vec<Observable> {
        let _ = subject;
        Self::observables(state)
    }
}

impl<'a, P: ProtocolDisplay> GlobalState<'a, P> {
    /// Returns a node's display state.
    pub fn display(&self, node: NodeId) -> &'a P::DisplayState {
        (self.erased_display)(node).downcast_ref().expect("the display state belongs to this protocol")
    }

    /// Returns the display state of every node, including those that are down.
    pub fn displays(&self) -> impl Iterator<Item = &'a P::DisplayState> {
        self.cast.iter().map(|(node, _)| self.display(node))
    }
}
