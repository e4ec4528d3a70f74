//! Read-only access to the page's run.

use std::rc::Rc;
use std::sync::Arc;

use faultline_model::{Cast, Metadata, NodeId};
use faultline_scene::Names;
use faultline_sim::{
    BranchView, Event, Narration, NodeView, OutlineRow, Scenario, Timeline, WorldView, outline,
};

use super::engine::Engine;
use super::{Publisher, Snapshot, use_stage_setup};
use crate::ui::*;

handle! {
    /// The run on the stage, as seen from the cursor.
    CurrentRun of Subscription
}

pub struct Subscription {
    pub(super) publisher: Publisher,
    /// The publisher's latest snapshot, or a throttled copy.
    snapshot: RwSignal<Snapshot>,
    names: Memo<Names>,
    /// Whether this handle stays with a run that is suspended.
    is_pinned: bool,
}

pub fn use_run() -> CurrentRun {
    expect_context()
}

impl CurrentRun {
    pub(super) fn new(publisher: Publisher) -> CurrentRun {
        let (setup, snapshot) = (use_stage_setup(), publisher.snapshot);
        let names = Memo::new(move |_| Names::new(&setup.staging().casting, &snapshot.read().view.nodes));
        CurrentRun::from_signals(Subscription { publisher, snapshot, names, is_pinned: false })
    }

    /// Returns a handle that updates less often under heavy traffic.
    pub fn throttled(self) -> CurrentRun {
        CurrentRun::from_signals(Subscription { snapshot: self.publisher.throttled, ..*self })
    }

    /// Returns a handle that stays with the lesson's run while Details works on a copy.
    pub fn pinned(self) -> CurrentRun {
        CurrentRun::from_signals(Subscription { is_pinned: true, ..*self })
    }

    /// Returns `true` if this handle's run has been [suspended](super::suspend).
    pub fn is_suspended(self) -> bool {
        self.is_pinned && self.publisher.suspended.with(Option::is_some)
    }

    pub fn snapshot(self) -> Rc<Snapshot> {
        match &*self.publisher.suspended.read() {
            Some((_, snapshot)) if self.is_pinned => snapshot.clone(),
            _ => self.snapshot.read(),
        }
    }

    /// Calls `read` with this handle's engine, if it has one. Not generic, because it has so many callers.
    fn with_engine(self, read: &mut dyn FnMut(&Engine)) {
        self.snapshot();
        match &*self.publisher.suspended.read() {
            Some((engine, _)) if self.is_pinned => read(engine),
            _ => _ = self.publisher.read(read),
        }
    }

    /// Calls `read` with the timeline. Returns `None` if no run is loaded.
    pub fn with_timeline<T>(self, read: impl FnOnce(&Timeline) -> T) -> Option<T> {
        let (mut read, mut result) = (Some(read), None);
        self.with_engine(&mut |engine| result = read.take().map(|read| read(&engine.timeline)));
        result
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

    /// Returns the world at the cursor, with the lesson's labels.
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

    /// Announces the event at the cursor to screen readers.
    pub(super) fn announce_event(self) {
        announce_narration(untrack(|| self.spoken_event(None)));
    }

    /// Announces the intervention at the cursor, given the view before it.
    pub(super) fn announce_move(self, before: &WorldView) {
        announce(untrack(|| self.spoken_event(before.because.as_ref())));
    }

    /// Describes the event at the cursor. If the lesson has no words for it, or only repeats `stale`, uses the simulator's.
    fn spoken_event(self, stale: Option<&Narration>) -> String {
        let narration = match &self.view().because {
            _ if self.publisher.shows_details.get() => self.narrate(self.cursor()),
            Some(own) if Some(own) != stale => return self.names().in_narration(&own.text),
            _ if self.cursor() > self.publisher.start_cursor.get() => self.narrate(self.cursor()),
            _ => None,
        };
        narration.map_or_else(|| tr!("The start of the run").to_owned(), |narration| narration.text)
    }
}
