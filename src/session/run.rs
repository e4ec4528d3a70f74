//! Read-only access to the page's run.

use std::rc::Rc;
use std::sync::Arc;

use faultline_model::{Cast, Metadata, NodeId};
use faultline_scene::Names;
use faultline_sim::{
    BranchView, Event, Narration, NodeView, OutlineRow, Scenario, Timeline, WorldView, outline,
};

use super::{Publisher, Snapshot, ThrottledPane, use_stage_setup};
use crate::ui::*;

handle! {
    /// The run on the stage, as seen from the cursor.
    CurrentRun of Subscription
}

pub struct Subscription {
    publisher: Publisher,
    /// The publisher's latest snapshot, or a throttled copy.
    snapshot: RwSignal<Snapshot>,
    names: Memo<Names>,
}

pub fn use_run() -> CurrentRun {
    expect_context()
}

impl CurrentRun {
    pub(super) fn new(publisher: Publisher) -> CurrentRun {
        let (setup, snapshot) = (use_stage_setup(), publisher.snapshot);
        let names = Memo::new(move |_| Names::new(&setup.staging().casting, &snapshot.read().view.nodes));
        CurrentRun::from_signals(Subscription { publisher, snapshot, names })
    }

    /// Returns a handle that updates less often under heavy traffic, for use by `pane`.
    pub fn throttled(self, pane: ThrottledPane) -> CurrentRun {
        CurrentRun::from_signals(Subscription { snapshot: self.publisher.throttled[pane as usize], ..*self })
    }

    pub fn snapshot(self) -> Rc<Snapshot> {
        self.snapshot.read()
    }

    /// Calls `read` with the timeline. Returns `None` if no run is loaded.
    pub fn with_timeline<T>(self, read: impl FnOnce(&Timeline) -> T) -> Option<T> {
        self.snapshot.track();
        self.publisher.read(|engine| read(&engine.timeline))
    }

    pub fn is_loaded(self) -> bool {
        self.revision() > 0
    }

    /// Returns a counter that increases whenever the cursor, branch or run changes.
    pub fn revision(self) -> u64 {
        self.snapshot().revision
    }

    /// Returns a counter that increases when the event list may have changed, but not when only the cursor moves.
    pub fn events_revision(self) -> u64 {
        self.snapshot().events_revision
    }

    /// Returns the earliest position that the cursor can move to. A playground forgets its oldest events.
    pub fn start(self) -> u32 {
        self.snapshot().start
    }

    /// Returns the position at which the learner starts watching. Earlier events are setup.
    pub fn start_cursor(self) -> u32 {
        self.publisher.start_cursor.get()
    }

    /// Returns the number of events before the cursor.
    pub fn cursor(self) -> u32 {
        self.snapshot().cursor
    }

    /// Returns the number of events on the current branch.
    pub fn len(self) -> u32 {
        self.snapshot().len
    }

    /// Returns the world at the cursor, which has the lesson's labels unless Details is open.
    pub fn view(self) -> Arc<WorldView> {
        self.snapshot().view.clone()
    }

    pub fn node(self, node: NodeId) -> Option<NodeView> {
        self.view().nodes.get(node.index()).cloned()
    }

    /// Returns the state of `node` as an [`outline`], marking the rows that the last event changed.
    pub fn outline(self, node: NodeId, toggled: &[String]) -> Vec<OutlineRow> {
        self.snapshot.track();
        let rows = self.publisher.read(|engine| {
            let world = engine.timeline.world();
            let current = world.node_state(node)?;
            let before = engine.previous_world.as_ref().and_then(|before| before.node_state(node));
            Some(outline(before.as_ref(), &current, &self.names().rename(world.cast()), toggled))
        });
        rows.flatten().unwrap_or_default()
    }

    /// Returns the run's branches in creation order.
    pub fn branches(self) -> Vec<BranchView> {
        self.with_timeline(Timeline::branches).unwrap_or_default()
    }

    pub fn metadata(self) -> Option<&'static Metadata> {
        self.with_timeline(|timeline| timeline.world().metadata())
    }

    pub fn cast(self) -> Cast {
        self.with_timeline(|timeline| timeline.world().cast().clone()).unwrap_or_default()
    }

    /// Returns the names that the casting gives the nodes.
    pub fn names(self) -> Rc<Names> {
        self.names.read()
    }

    /// Returns the name on the stage of the node with the given id.
    pub fn name(self, id: &str) -> String {
        self.names().of(id).to_owned()
    }

    pub fn scenario(self) -> Option<Scenario> {
        self.with_timeline(|timeline| timeline.scenario().clone())
    }

    /// Returns the event with the given 1-based number, unless it has been forgotten.
    pub fn event(self, number: u32) -> Option<Event> {
        self.with_timeline(|timeline| timeline.event(number).copied())?
    }

    /// Describes the event with the given 1-based number.
    pub fn narrate(self, number: u32) -> Option<Narration> {
        self.with_timeline(|timeline| self.names().narrate(timeline, number))?
    }

    /// Describes the event at the cursor, in the lesson's words unless Details is open.
    pub fn narration(self) -> Option<Narration> {
        if self.publisher.is_simplified.get() {
            self.view().because.clone()
        } else {
            self.narrate(self.cursor())
        }
    }

    /// Announces the event at the cursor to screen readers.
    pub(super) fn announce_event(self) {
        let sentence = untrack(|| self.narration()).map(|narration| narration.text);
        announce(sentence.unwrap_or_else(|| tr!("The start of the run").to_owned()));
    }
}
