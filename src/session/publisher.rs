//! The boundary between the [`Engine`] and the reactive panes, which see a change only once it's published.

use std::rc::Rc;
use std::sync::Arc;

use faultline_model::Time;
use faultline_sim::{Timeline, WorldView};

use super::engine::Engine;
use super::{LostMessage, StageSetup, use_stage_setup};
use crate::ui::*;

/// The [`Snapshot::load`] above which traffic is heavy, and the UI is updated less often during playback.
const HEAVY_LOAD: usize = 300;
/// The number of frames between updates of the side panel under heavy traffic.
const PANE_UPDATE_FRAMES: u32 = 60;
/// The frame of that cycle in which the panel updates. The stage doesn't, so that their costs never add up.
const PANE_UPDATE_OFFSET: u32 = 3;

/// All state that depends on the cursor. [`CurrentRun`](super::CurrentRun) explains the counters and positions.
#[derive(Clone, Default)]
pub struct Snapshot {
    pub view: Arc<WorldView>,
    pub revision: u64,
    pub events_revision: u64,
    pub start: u32,
    pub cursor: u32,
    pub len: u32,
    /// The time of the next event, barring interventions.
    pub next_due: Option<Time>,
    /// Recently lost messages, oldest first.
    pub lost_messages: Vec<LostMessage>,
}

impl Snapshot {
    /// Returns `true` if there is so much traffic that playback publishes only some frames.
    pub fn is_heavy(&self) -> bool {
        self.load() > HEAVY_LOAD
    }

    /// Returns the cost of building and drawing the view, counted in messages.
    fn load(&self) -> usize {
        self.view.in_flight.len() + 3 * self.view.nodes.len()
    }
}

handle! {
    /// The owner of the engine, which the session's handles share. None of its methods is reactive.
    Publisher of PublisherState
}

pub struct PublisherState {
    engine: StoredValue<Option<Engine>>,
    setup: StageSetup,
    /// The position in the cycle of [`PANE_UPDATE_FRAMES`].
    frame: StoredValue<u32>,
    pub(super) snapshot: RwSignal<Snapshot>,
    /// A copy of `snapshot` for the side panel, which updates less often under heavy traffic.
    pub(super) throttled: RwSignal<Snapshot>,
    /// The displayed simulation time, in microseconds.
    pub(super) time_us: RwSignal<f64>,
    /// Whether the sandbox's view is on.
    pub(super) shows_details: RwSignal<bool>,
    /// A lesson's run and its last snapshot, while Details works on a copy.
    pub(super) suspended: RwSignal<Option<(Engine, Rc<Snapshot>)>>,
    /// The number of setup events, which a view doesn't narrate.
    pub(super) start_cursor: RwSignal<u32>,
}

impl Publisher {
    pub(super) fn new() -> Publisher {
        Publisher::from_signals(PublisherState {
            engine: StoredValue::new(None),
            setup: use_stage_setup(),
            frame: StoredValue::new(0),
            snapshot: RwSignal::new(Snapshot::default()),
            throttled: RwSignal::new(Snapshot::default()),
            time_us: RwSignal::new(0.0),
            shows_details: RwSignal::new(false),
            suspended: RwSignal::new(None),
            start_cursor: RwSignal::new(0),
        })
    }

    /// Reads the engine. Returns `None` if no run is loaded.
    pub(super) fn read<T>(self, read: impl FnOnce(&Engine) -> T) -> Option<T> {
        self.engine.with_value(|engine| engine.as_ref().map(read))
    }

    /// Changes the engine without publishing. `edit` has it exclusively, so it must not call the controller.
    pub(super) fn edit<T>(self, edit: impl FnOnce(&mut Engine) -> T) -> Option<T> {
        self.engine.try_update_value(|engine| engine.as_mut().map(edit))?
    }

    /// Replaces the timeline without publishing, and returns the previous one.
    pub(super) fn replace(self, timeline: Timeline) -> Option<Timeline> {
        self.start_cursor.set(timeline.cursor());
        let previous = self.engine.try_update_value(|engine| engine.replace(Engine::new(timeline)))??;
        Some(previous.timeline)
    }

    /// Sets the engine aside, which leaves no run loaded.
    pub(super) fn suspend(self) {
        let engine = self.engine.try_update_value(Option::take).flatten();
        self.suspended.set(engine.map(|engine| (engine, untrack(|| self.snapshot.read()))));
    }

    /// Brings back the engine that was set aside, and publishes it.
    pub(super) fn resume(self) {
        let Some((engine, last)) = self.suspended.try_update(Option::take).flatten() else { return };
        self.engine.set_value(Some(Engine { events_changed: true, ..engine }));
        // A view may repeat the narration of the one before it.
        self.snapshot.set(Snapshot { view: last.view.clone(), ..self.snapshot.get_untracked() });
        self.publish();
    }

    /// Returns `true`, and shows the reason, if Details must not run on because the step's question is still open.
    pub(super) fn refuses_new_events(self) -> bool {
        let refusal =
            untrack(|| self.setup.config().refusal.filter(|_| self.suspended.with(Option::is_some)));
        refusal.inspect(|reason| notify(Severity::Info, *reason)).is_some()
    }

    /// Returns the engine's cursor, which may be ahead of the published one.
    pub(super) fn cursor(self) -> u32 {
        self.read(|engine| engine.timeline.cursor()).unwrap_or(0)
    }

    /// Publishes a snapshot to all panes.
    pub(super) fn publish(self) {
        self.update_snapshot();
        self.throttled.set(self.snapshot.get_untracked());
    }

    /// Publishes a snapshot and resets the displayed time to the world's time.
    pub(super) fn publish_and_sync_time(self) {
        self.publish();
        self.time_us.set(self.snapshot.with_untracked(|snapshot| snapshot.view.time.0 as f64));
    }

    /// Publishes a frame of playback. If `is_throttled`, it goes only to the pane whose turn it is, if any.
    pub(super) fn publish_frame(self, is_throttled: bool) {
        let frame = (self.frame.get_value() + 1) % PANE_UPDATE_FRAMES;
        self.frame.set_value(frame);
        // Messages keep moving between the stage's updates.
        let stage_update_frames = if self.snapshot.with_untracked(Snapshot::load) > 1_000 { 12 } else { 10 };
        if !is_throttled && self.is_stale(self.throttled) {
            self.publish();
        } else if frame.is_multiple_of(stage_update_frames) && self.is_stale(self.snapshot) {
            self.update_snapshot();
        } else if frame == PANE_UPDATE_OFFSET && self.is_stale(self.throttled) {
            self.throttled.set(self.snapshot.get_untracked());
        }
    }

    /// Publishes any updates that were throttled during playback.
    pub(super) fn catch_up(self) {
        if self.edit(Engine::refresh_previous_world) == Some(true) || self.is_stale(self.throttled) {
            self.publish();
        }
    }

    fn is_stale(self, published: RwSignal<Snapshot>) -> bool {
        published.with_untracked(|snapshot| snapshot.cursor) != self.cursor()
    }

    fn update_snapshot(self) {
        let old = self.snapshot.get_untracked();
        let new = self.edit(|engine| {
            let events_changed =
                std::mem::take(&mut engine.events_changed) || engine.timeline.len() != old.len;
            Snapshot {
                revision: old.revision + 1,
                events_revision: old.events_revision + u64::from(events_changed),
                start: engine.timeline.start(),
                cursor: engine.timeline.cursor(),
                len: engine.timeline.len(),
                next_due: engine.timeline.next_due(),
                view: Arc::new(untrack(|| self.build_view(engine, &old.view))),
                lost_messages: engine.lost_messages.clone(),
            }
        });
        if let Some(new) = new {
            self.snapshot.set(new);
        }
    }

    fn build_view(self, engine: &Engine, last: &WorldView) -> WorldView {
        let mut view = engine.timeline.view();
        self.setup.view_filter()(&engine.timeline, &mut view);
        let labels = &self.setup.config().labels;
        view.because = engine.narrate(labels, &view, last);
        labels.apply(&mut view);
        view.because.take_if(|_| engine.timeline.cursor() <= self.start_cursor.get());
        view
    }
}
