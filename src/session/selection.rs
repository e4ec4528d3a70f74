//! The items of the run that have the learner's attention.

use std::rc::Rc;

use faultline_model::{MsgId, NodeId};

use crate::ui::*;

/// An item that can be selected or highlighted across panes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    Node(NodeId),
    /// A message in flight.
    Msg(MsgId),
    /// A directed link.
    Link(NodeId, NodeId),
    /// An event, by its 1-based number.
    Event(u32),
    /// Every message of this kind, such as "AppendEntries".
    Kind(String),
}

impl Target {
    /// Returns the part of the picture that this is, if it is one.
    pub fn on_stage(&self) -> Option<faultline_scene::Target> {
        match *self {
            Target::Node(node) => Some(faultline_scene::Target::Node(node)),
            Target::Msg(id) => Some(faultline_scene::Target::Message(id)),
            Target::Link(from, to) => Some(faultline_scene::Target::Link(from, to)),
            Target::Event(_) | Target::Kind(_) => None,
        }
    }
}

impl From<faultline_scene::Target> for Target {
    fn from(target: faultline_scene::Target) -> Target {
        match target {
            faultline_scene::Target::Node(node) => Target::Node(node),
            faultline_scene::Target::Message(id) => Target::Msg(id),
            faultline_scene::Target::Link(from, to) => Target::Link(from, to),
        }
    }
}

/// The nodes, events and messages that are involved in a violation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Highlights {
    pub nodes: Vec<NodeId>,
    /// Event numbers.
    pub events: Vec<u32>,
    /// The messages that those events delivered or dropped.
    pub messages: Vec<MsgId>,
}

handle! {
    /// The items that every pane marks.
    Selection of SelectionState
}

pub struct SelectionState {
    selected: RwSignal<Option<Target>>,
    highlighted: RwSignal<Option<Target>>,
    compared: RwSignal<Option<(usize, usize)>>,
    evidence: RwSignal<Signal<Highlights>>,
}

pub fn use_selection() -> Selection {
    expect_context()
}

impl Selection {
    pub(super) fn new() -> Selection {
        Selection::from_signals(SelectionState {
            selected: RwSignal::new(None),
            highlighted: RwSignal::new(None),
            compared: RwSignal::new(None),
            evidence: RwSignal::new(Signal::stored(Highlights::default())),
        })
    }

    /// Returns the item that the inspector displays.
    pub fn selected(self) -> Option<Target> {
        self.selected.get()
    }

    pub fn select(self, target: Option<Target>) {
        self.selected.set(target);
    }

    /// Returns the hovered or focused item.
    pub fn highlighted(self) -> Option<Target> {
        self.highlighted.get()
    }

    pub fn highlight(self, target: Option<Target>) {
        self.highlighted.set_if_changed(target);
    }

    /// Returns the two branches being compared. `None` compares the current branch with its parent.
    pub fn compared(self) -> Option<(usize, usize)> {
        self.compared.get()
    }

    pub fn compare(self, branches: Option<(usize, usize)>) {
        self.compared.set(branches);
    }

    /// Returns the evidence for violated properties, which is empty until the checks supply it.
    pub fn evidence(self) -> Rc<Highlights> {
        self.evidence.get().read()
    }

    pub fn set_evidence(self, evidence: Signal<Highlights>) {
        self.evidence.set(evidence);
    }
}
