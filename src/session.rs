//! The state of the run shown on the page.
//!
//! Components get a [`Session`] from the context. Its getters are reactive, and its commands update the
//! timeline and then publish one new [`Snapshot`]. Data flows in one direction: only the session owns a
//! world, and components never call each other.
//!
//! Playback, cursor movement and publishing are in the `transport` module.

mod branching;
mod engine;
mod error;
pub mod frame_loop;
mod lesson;
mod lost_messages;
mod restrictions;
mod startup;
mod state;
mod transport;

use std::sync::Arc;

pub use error::SessionError;
use faultline_catalog as catalog;
use faultline_course::Arrangement;
use faultline_model::{Cast, Metadata, NodeId, Time};
use faultline_player::pacing::Pacing;
use faultline_player::player::Input;
use faultline_player::runner::Screen;
use faultline_scene::{Drag, Names, Staging};
use faultline_sim::{
    Action, BranchView, Event, Narration, NodeView, Operation, OutlineRow, Run, Scenario, Timeline, Tree,
    WorldView, export, outline, perform,
};
pub use lesson::{AnswerStatus, GoalStatus, LessonStatus, StageConfig, StepDirection};
pub use lost_messages::{LostMessage, progress};
pub use restrictions::{Feature, Restrictions};
pub use startup::{RunPosition, StartupOptions};
pub use state::{LowerTab, Notice, Pane, Remark, Severity, Snapshot, Speed, Target};
pub use transport::ThrottledPane;

use self::branching::{graft, shares_prefix};
use self::engine::Engine;
use crate::ui::*;

/// The lesson player's decision after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flow {
    /// Run the next event, if it's due.
    Continue,
    /// Run no more events in this frame.
    Stop,
}

/// The maximum number of events that a URL can fast-forward through on startup.
const MAX_STARTUP_EVENTS: u32 = 100_000;

handle! {
    /// A copyable handle to the page's run and UI state.
    Session of SessionSignals
}

/// The state behind a [`Session`].
pub struct SessionSignals {
    engine: StoredValue<Engine>,
    snapshot: RwSignal<Snapshot>,
    /// A copy of `snapshot` for each [`ThrottledPane`], which is updated less often under heavy traffic.
    throttled_snapshots: [RwSignal<Snapshot>; 2],
    /// The snapshot that this handle subscribes to: `snapshot` or one of `throttled_snapshots`.
    tracked_snapshot: RwSignal<Snapshot>,
    /// The displayed simulation time in microseconds, interpolated between events during playback.
    pub display_time: RwSignal<f64>,
    /// Whether playback is running.
    pub playing: RwSignal<bool>,
    pub speed: RwSignal<Speed>,
    /// Whether the user's system requests reduced motion.
    pub reduced_motion: RwSignal<bool>,
    /// The selection, which the inspector displays.
    pub selected: RwSignal<Option<Target>>,
    /// The hovered or focused item, which every pane highlights.
    pub highlighted: RwSignal<Option<Target>>,
    /// The member of a ring that the learner has picked up.
    pub drag: RwSignal<Option<Drag>>,
    /// The passing note on the stage.
    pub remark: RwSignal<Option<Remark>>,
    /// The number of wins on this screen. The stage celebrates each.
    pub wins: RwSignal<u32>,
    /// The number of the chapter whose tint the stage has, or 0 for the default.
    pub chapter: RwSignal<u8>,
    /// The text of the ARIA live region.
    pub announcement: RwSignal<String>,
    /// The visible notices, oldest first.
    pub notices: RwSignal<Vec<Notice>>,
    /// The active tab of the lower pane.
    pub lower_tab: RwSignal<LowerTab>,
    /// The visible pane on small screens.
    pub pane: RwSignal<Pane>,
    /// The two branches being compared. `None` compares the current branch with its parent.
    pub compared: RwSignal<Option<(usize, usize)>>,
    /// Whether the branch tree is collapsed.
    pub branches_collapsed: RwSignal<bool>,
    /// Whether the workbench is open. When it is closed, the stage uses the lesson's simplified labels.
    pub details: RwSignal<bool>,
    /// Whether the page is in presentation mode.
    pub presenting: RwSignal<bool>,
    /// The cursor position when the run was opened. Earlier events are setup.
    pub start_cursor: RwSignal<u32>,
    /// The cursor position at which the lesson stops playback, if any.
    pub end_cursor: StoredValue<Option<u32>>,
    /// The pacing of guided playback on a page without a lesson.
    pub pacing: StoredValue<Pacing>,
    /// The label for idle time that was just skipped, such as "2 seconds later".
    pub time_skip_label: RwSignal<Option<String>>,
    /// The simulation time, in microseconds, at which the visible part of the run starts.
    pub start_time: RwSignal<f64>,
    /// The container below the stage for a lesson step's chart.
    pub chart: NodeRef<leptos::html::Div>,
    /// The lesson's stage configuration.
    pub config: RwSignal<StageConfig>,
    /// The lesson's casting, reserved room and annotations, which the stage draws.
    pub staging: RwSignal<Staging>,
    /// The names that the casting gives the nodes.
    pub names: Memo<Names>,
    /// The layout chosen by the learner, which overrides the one in `config`.
    pub layout: RwSignal<Option<Arrangement>>,
    /// The learner's status in the lesson, or `None` on a page without one.
    pub lesson: RwSignal<Option<LessonStatus>>,
    /// The features that the URL hides or locks. Set before the first render.
    pub restrictions: StoredValue<Restrictions>,
}

/// Returns the page's session.
///
/// # Panics
///
/// Panics if [`Session::provide`] has not been called.
pub fn use_session() -> Session {
    expect_context::<Session>()
}

impl Session {
    /// Creates a session with no run and adds it to the context.
    pub fn provide() -> Session {
        let snapshot = RwSignal::new(Snapshot::empty());
        let staging = RwSignal::new(Staging::default());
        let session = Session::from_signals(SessionSignals {
            engine: StoredValue::new(Engine::default()),
            snapshot,
            throttled_snapshots: [(); 2].map(|()| RwSignal::new(Snapshot::empty())),
            tracked_snapshot: snapshot,
            display_time: RwSignal::new(0.0),
            playing: RwSignal::new(false),
            speed: RwSignal::new(Speed::default()),
            reduced_motion: RwSignal::new(false),
            selected: RwSignal::new(None),
            highlighted: RwSignal::new(None),
            drag: RwSignal::new(None),
            remark: RwSignal::new(None),
            wins: RwSignal::new(0),
            chapter: RwSignal::new(0),
            announcement: RwSignal::new(String::new()),
            notices: RwSignal::new(vec![]),
            lower_tab: RwSignal::new(LowerTab::Spacetime),
            pane: RwSignal::new(Pane::Stage),
            compared: RwSignal::new(None),
            branches_collapsed: RwSignal::new(false),
            details: RwSignal::new(true),
            presenting: RwSignal::new(false),
            start_cursor: RwSignal::new(0),
            end_cursor: StoredValue::new(None),
            pacing: StoredValue::new(Pacing::default()),
            time_skip_label: RwSignal::new(None),
            start_time: RwSignal::new(0.0),
            chart: NodeRef::new(),
            config: RwSignal::new(StageConfig::default()),
            staging,
            names: Memo::new(move |_| Names::new(&staging.read().casting, &snapshot.read().view.nodes)),
            layout: RwSignal::new(None),
            lesson: RwSignal::new(None),
            restrictions: StoredValue::new(Restrictions::default()),
        });
        provide_context(session);
        session
    }

    // These getters are reactive. Wrap a call in `untrack` to read without subscribing.

    /// Returns the signal that holds all cursor-dependent state.
    pub fn snapshot(self) -> Signal<Snapshot> {
        self.tracked_snapshot.into()
    }

    /// Returns a view of the world at the cursor.
    pub fn view(self) -> Arc<WorldView> {
        self.tracked_snapshot.with(|snapshot| snapshot.view.clone())
    }

    /// Returns a counter that increases whenever the cursor, branch or run changes.
    pub fn revision(self) -> u64 {
        self.tracked_snapshot.with(|snapshot| snapshot.revision)
    }

    /// Returns a counter that increases when the event list may have changed, but not when only the
    /// cursor moves.
    pub fn events_revision(self) -> u64 {
        self.tracked_snapshot.with(|snapshot| snapshot.events_revision)
    }

    /// Returns the earliest position that the cursor can move to. A playground forgets its oldest events.
    pub fn start(self) -> u32 {
        self.tracked_snapshot.with(|snapshot| snapshot.start)
    }

    /// Returns the number of events before the cursor.
    pub fn cursor(self) -> u32 {
        self.tracked_snapshot.with(|snapshot| snapshot.cursor)
    }

    /// Returns the number of events on the current branch.
    pub fn len(self) -> u32 {
        self.tracked_snapshot.with(|snapshot| snapshot.len)
    }

    /// Returns `true` if a run is loaded.
    pub fn is_loaded(self) -> bool {
        self.tracked_snapshot.with(|snapshot| snapshot.loaded)
    }

    /// Returns a view of `node` at the cursor.
    pub fn node(self, node: NodeId) -> Option<NodeView> {
        self.tracked_snapshot.with(|snapshot| snapshot.view.nodes.get(node.index()).cloned())
    }

    /// Returns the run's branches in creation order.
    pub fn branches(self) -> Vec<BranchView> {
        self.with_timeline(Timeline::branches).unwrap_or_default()
    }

    /// Returns the protocol's metadata.
    pub fn metadata(self) -> Option<&'static Metadata> {
        self.with_timeline(|timeline| timeline.world().metadata())
    }

    /// Returns the names and kinds of the nodes.
    pub fn cast(self) -> Cast {
        self.with_timeline(|timeline| timeline.world().cast().clone()).unwrap_or_default()
    }

    /// Returns the name on the stage of the node with the given id.
    pub fn name(self, id: &str) -> String {
        self.names.read().of(id).to_owned()
    }

    /// Returns the scenario that the run started from.
    pub fn scenario(self) -> Option<Scenario> {
        self.with_timeline(|timeline| timeline.scenario().clone())
    }

    /// Returns the run in serializable form, for links and files.
    pub fn run(self) -> Option<Run> {
        self.with_timeline(Timeline::to_run)
    }

    /// Like [`Session::run`], but returns `None` if the run is too long to be opened from a link or a file.
    pub fn shareable_run(self) -> Option<Run> {
        self.run()
            .filter(|run| run.length <= Run::MAX_EVENTS && run.interventions.len() <= Run::MAX_INTERVENTIONS)
    }

    /// Returns the event with the given 1-based number, unless it has been forgotten.
    pub fn event(self, number: u32) -> Option<Event> {
        self.with_timeline(|timeline| timeline.event(number).copied()).flatten()
    }

    /// Describes the event with the given 1-based number.
    pub fn narrate(self, number: u32) -> Option<Narration> {
        self.with_timeline(|timeline| self.names.read().narrate(timeline, number)).flatten()
    }

    /// Returns the state of `node` at the cursor.
    pub fn detail(self, node: NodeId) -> Option<Tree> {
        self.with_timeline(|timeline| timeline.world().node_state(node)).flatten()
    }

    /// Returns the state of `node` as an [`outline`], marking the rows that the last event changed.
    pub fn outline(self, node: NodeId, toggled: &[String]) -> Vec<OutlineRow> {
        self.tracked_snapshot.track();
        self.engine.with_value(|engine| {
            let Some(timeline) = &engine.timeline else {
                return vec![];
            };
            let world = timeline.world();
            let Some(current) = world.node_state(node) else {
                return vec![];
            };
            let before = engine.previous_world.as_ref().and_then(|before| before.node_state(node));
            outline(before.as_ref(), &current, &self.names.read().rename(world.cast()), toggled)
        })
    }

    /// Returns the client operations up to the cursor.
    pub fn history(self) -> Vec<Operation> {
        self.with_timeline(|timeline| timeline.world().history()).unwrap_or_default()
    }

    /// Returns the event numbers of this branch's interventions, except for forgotten ones.
    pub fn intervention_events(self) -> Vec<u32> {
        self.with_timeline(|timeline| {
            let remembered = timeline.interventions().iter().filter(|it| it.after >= timeline.start());
            remembered.map(|it| it.after + 1).collect()
        })
        .unwrap_or_default()
    }

    /// Returns the digest of the trace up to the cursor.
    pub fn digest(self) -> Option<u64> {
        self.with_timeline(Timeline::digest)
    }

    /// Subscribes to changes and calls `read` with the timeline. Returns `None` if no run is loaded.
    pub fn with_timeline<T>(self, read: impl FnOnce(&Timeline) -> T) -> Option<T> {
        self.tracked_snapshot.track();
        self.engine.with_value(|engine| engine.timeline.as_ref().map(read))
    }

    /// Announces `text` to screen readers.
    pub fn announce(self, text: impl Into<String>) {
        self.announcement.update(|current| *current = make_distinct(current, text.into()));
    }

    /// Shows a notice above the stage and announces it.
    pub fn notify(self, severity: Severity, text: impl Into<String>) {
        let text = text.into();
        self.announce(text.clone());
        self.notices.update(|notices| Notice::push(notices, severity, text));
    }

    /// Removes a notice.
    pub fn dismiss(self, id: u32) {
        self.notices.update(|notices| notices.retain(|notice| notice.id != id));
    }

    /// Sets the handler that passes inputs to the lesson player.
    pub fn on_input(self, handler: impl Fn(Input) -> Flow + 'static) {
        self.engine.update_value(|engine| engine.input_handler = Some(std::rc::Rc::new(handler)));
    }

    /// Passes an input to the lesson player. Returns `None` on a page without one.
    pub fn send(self, input: Input) -> Option<Flow> {
        self.engine.with_value(|engine| engine.input_handler.clone()).map(|handler| handler(input))
    }

    /// Sets a function that changes every view before it is displayed.
    pub fn filter_views(self, filter: fn(&Timeline, &mut WorldView)) {
        self.engine.update_value(|engine| engine.view_filter = Some(filter));
    }

    /// Sets the handler for taps on the stage. It returns `true` if it made a move, in which case no menu opens.
    pub fn on_tap(self, handler: impl Fn(&Target) -> bool + 'static) {
        self.engine.update_value(|engine| engine.tap_handler = Some(std::rc::Rc::new(handler)));
    }

    /// Offers a tap on the stage to the page. Returns `true` if it was handled.
    pub fn tap(self, target: &Target) -> bool {
        self.with_engine(|engine| engine.tap_handler.clone()).is_some_and(|handler| handler(target))
    }

    /// Moves to the next or previous lesson step.
    pub fn navigate(self, direction: StepDirection) {
        self.send(match direction {
            StepDirection::Next => Input::Next,
            StepDirection::Previous => Input::Back,
        });
    }

    /// Returns the displayed simulation time without subscribing.
    pub fn displayed_time(self) -> Time {
        Time(self.display_time.get_untracked().max(0.0) as u64)
    }

    /// Starts the page's first run: the run embedded in the URL if there is one, and otherwise `scenario`
    /// with the URL's seed and position. Later calls behave like [`Session::load`].
    ///
    /// Returns `true` if the run came from the URL, in which case its setup has already been played.
    pub fn load_initial(self, mut scenario: Scenario) -> Result<bool, SessionError> {
        let options = self.with_engine(|engine| std::mem::take(&mut engine.startup_options));
        if let Some(run) = options.run {
            match self.restore(&run) {
                Ok(()) => return Ok(true),
                Err(SessionError(reason)) => {
                    self.notify(
                        Severity::Warning,
                        tr!("The linked run could not be opened: {reason}.", reason = reason),
                    );
                }
            }
        }
        if let Some(seed) = options.seed {
            scenario.seed = seed;
        }
        self.load(scenario)?;
        match options.position {
            Some(RunPosition::Event(event)) => self.fast_forward(event.min(MAX_STARTUP_EVENTS), None),
            Some(RunPosition::Time(time)) => self.fast_forward(MAX_STARTUP_EVENTS, Some(time)),
            None => {}
        }
        Ok(false)
    }

    /// Fetches the code that [`Session::load_initial`] needs: `protocol` and the linked run's protocol.
    pub async fn fetch_protocols(self, protocol: &str) -> Result<(), SessionError> {
        let linked = self.with_engine(|engine| {
            engine.startup_options.run.as_ref().map(|run| run.scenario.protocol.clone())
        });
        if let Some(linked) = linked.filter(|linked| linked != protocol) {
            // A failure is reported when the run is opened.
            let _ = catalog::fetch(&linked).await;
        }
        Ok(catalog::fetch(protocol).await?)
    }

    /// Sets the URL options for [`Session::load_initial`].
    pub fn set_startup_options(self, options: StartupOptions) {
        self.engine.update_value(|engine| engine.startup_options = options);
    }

    /// Makes [`Session::load_initial`] ignore the URL's run and position.
    pub fn ignore_linked_run(self) {
        self.with_engine(|engine| {
            (engine.startup_options.run, engine.startup_options.position) = (None, None)
        });
    }

    /// Runs the simulation until the branch has `events` events or the next one is due after `time`.
    pub fn fast_forward(self, events: u32, time: Option<Time>) {
        self.with_engine(|engine| {
            let Some(timeline) = &mut engine.timeline else {
                return;
            };
            while timeline.len() < events {
                let due = timeline.next_due();
                if due.is_none() || time.is_some_and(|time| due > Some(time)) {
                    break;
                }
                timeline.step();
            }
            engine.events_changed = true;
            let end = engine.timeline.as_ref().map_or(0, Timeline::cursor);
            engine.seek(end);
        });
        self.publish_and_sync_time();
    }

    /// Starts a new run of `scenario`.
    pub fn load(self, scenario: Scenario) -> Result<(), SessionError> {
        let world = catalog::build(&scenario)?;
        self.open(Timeline::new(scenario, world));
        Ok(())
    }

    /// Restores a saved run, including its cursor position.
    pub fn restore(self, run: &Run) -> Result<(), SessionError> {
        let world = catalog::build(&run.scenario)?;
        let timeline = Timeline::restore(run, world).map_err(|error| SessionError(error.to_string()))?;
        self.open(timeline);
        Ok(())
    }

    /// Displays an existing timeline at its current cursor position.
    pub fn open(self, timeline: Timeline) {
        self.swap(timeline);
    }

    /// Like [`Session::open`], but returns the previous timeline.
    pub fn swap(self, timeline: Timeline) -> Option<Timeline> {
        self.playing.set(false);
        let cursor = timeline.cursor();
        self.start_cursor.set(cursor);
        self.time_skip_label.set(None);
        let previous = self.with_engine(|engine| {
            let previous = engine.timeline.replace(timeline);
            engine.events_changed = true;
            engine.seek(cursor);
            previous
        });
        self.selected.set(None);
        self.highlighted.set(None);
        self.publish_and_sync_time();
        previous
    }

    /// Applies an intervention at the displayed time. Intervening in the past creates a branch.
    pub fn act(self, action: Action) -> Result<Event, SessionError> {
        self.check_unlocked()?;
        self.intervene(|timeline| timeline.act(action).map_err(SessionError::from))
    }

    /// Executes one script line at the displayed time.
    pub fn perform(self, line: &str) -> Result<(), SessionError> {
        // Letting time pass or testing a condition changes nothing.
        if !matches!(line.split_whitespace().next(), Some("run" | "expect")) {
            self.check_unlocked()?;
        }
        self.intervene(|timeline| perform(timeline, line).map(drop).map_err(|e| SessionError(e.to_string())))
    }

    /// Exports the run up to the cursor as a script.
    pub fn script(self) -> Option<String> {
        untrack(|| self.with_timeline(|timeline| export(timeline).to_string()))
    }

    /// Applies an intervention and shows a warning if it is rejected.
    pub fn act_or_warn(self, action: Action) {
        if let Err(SessionError(reason)) = self.act(action) {
            self.notify(Severity::Warning, reason);
        }
    }

    /// Fails, and shows the reason, if the lesson doesn't allow the run to be changed at the moment.
    pub fn check_unlocked(self) -> Result<(), SessionError> {
        let Some(reason) = self.config.with_untracked(|config| config.refusal) else { return Ok(()) };
        self.notify(Severity::Info, reason);
        Err(SessionError(reason.to_owned()))
    }

    fn intervene<T>(
        self,
        act: impl FnOnce(&mut Timeline) -> Result<T, SessionError>,
    ) -> Result<T, SessionError> {
        let time = self.displayed_time();
        let result = self.with_engine(|engine| {
            engine.wait_until(time);
            let Some(timeline) = &mut engine.timeline else {
                return Err(SessionError::no_run());
            };
            let before = timeline.world().fork();
            let value = act(timeline)?;
            engine.previous_world = Some(before);
            engine.events_changed = true;
            engine.record_loss();
            Ok(value)
        });
        if result.is_ok() {
            self.send(Input::Event);
            self.publish_and_sync_time();
            self.announce_event();
        }
        result
    }

    /// Opens a run that diverged from this one after `base` events, such as a counterexample.
    ///
    /// If the current branch still shares that prefix, adds the run as a new branch and returns `true`.
    /// Otherwise, replaces the current run and returns `false`.
    pub fn open_as_branch(self, run: &Run, base: u32) -> Result<bool, SessionError> {
        self.check_unlocked()?;
        let grafted = self.with_engine(|engine| {
            let timeline = engine.timeline.as_mut().filter(|timeline| shares_prefix(timeline, run, base))?;
            Some(graft(timeline, run, base).map(|()| {
                engine.events_changed = true;
                engine.seek(run.cursor);
            }))
        });
        match grafted {
            None => self.restore(run).map(|()| false),
            Some(result) => {
                result?;
                self.playing.set(false);
                self.publish_and_sync_time();
                self.announce_event();
                Ok(true)
            }
        }
    }

    /// Returns the current screen of the lesson, or `None` on a page without one. Reactive.
    pub fn lesson_screen(self) -> Option<Screen> {
        self.lesson.with(|lesson| lesson.as_ref()?.screen)
    }
}

/// Appends a no-break space if `text` equals `previous`, because screen readers only announce changes to a
/// live region.
fn make_distinct(previous: &str, text: String) -> String {
    if previous == text { text + "\u{a0}" } else { text }
}

#[cfg(test)]
mod tests {
    use super::make_distinct;

    #[test]
    fn repeated_announcement_changes_live_region() {
        let mut previous = String::new();
        for _ in 0..3 {
            let current = make_distinct(&previous, "Right.".to_owned());
            assert_ne!(current, previous, "screen readers only announce changes");
            assert_eq!(current.trim(), "Right.");
            previous = current;
        }
    }
}
