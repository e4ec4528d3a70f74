//! The non-reactive state of the page's run.

use faultline_course::Labels;
use faultline_model::Time;
use faultline_sim::{AnyWorld, EventKind, Narration, Timeline, WorldView};

use super::{LostMessage, SessionError, flight_fraction};

/// The number of events for which a lost message is retained while its marker fades.
const LOSS_RETENTION_EVENTS: u32 = 40;

/// A timeline, with the recent past that the panes display.
pub(super) struct Engine {
    pub timeline: Timeline,
    /// The world one event before the cursor, used to show what the last event changed.
    pub previous_world: Option<Box<dyn AnyWorld>>,
    /// Whether the event list may have changed since the last snapshot.
    pub events_changed: bool,
    /// Recently lost messages, oldest first.
    pub lost_messages: Vec<LostMessage>,
}

impl Engine {
    pub fn new(timeline: Timeline) -> Engine {
        let mut engine =
            Engine { timeline, previous_world: None, events_changed: true, lost_messages: vec![] };
        engine.seek(engine.timeline.cursor());
        engine
    }

    /// Steps forward one event. Returns `false` if no event is pending.
    ///
    /// Under heavy traffic, copying the world costs more than running an event. Playback then rarely sets
    /// `save_previous`, and [`Engine::refresh_previous_world`] catches up when it pauses.
    pub fn step(&mut self, save_previous: bool) -> bool {
        let before = save_previous.then(|| self.timeline.world().fork());
        let stepped = self.timeline.step().is_some();
        if stepped {
            self.previous_world = before.or(self.previous_world.take());
            self.record_loss();
        }
        stepped
    }

    /// Recomputes `previous_world` if it is stale. Returns `true` if it was.
    pub fn refresh_previous_world(&mut self) -> bool {
        let cursor = self.timeline.cursor();
        let is_stale = self.previous_world.as_ref().is_some_and(|before| before.event_count() + 1 != cursor);
        if is_stale {
            self.replay_event(cursor);
        }
        is_stale
    }

    pub fn seek(&mut self, event: u32) {
        self.replay_event(event.clamp(self.timeline.start(), self.timeline.len()));
        self.lost_messages.clear();
        self.record_loss();
    }

    /// Moves the cursor to just after `event`, saving the world before it.
    fn replay_event(&mut self, event: u32) {
        self.previous_world = (event > self.timeline.start()).then(|| {
            self.timeline.seek(event - 1);
            self.timeline.world().fork()
        });
        self.timeline.seek(event);
    }

    /// Returns `true` if the next event is due by `until`, and the cursor is before `limit`.
    pub fn is_due(&mut self, until: Time, limit: Option<u32>) -> bool {
        limit.is_none_or(|limit| self.timeline.cursor() < limit)
            && self.timeline.next_due().is_some_and(|due| due <= until)
    }

    /// Advances the world's clock to `time`, unless an event is due first, and then calls `act`.
    pub fn intervene(
        &mut self,
        time: Time,
        act: impl FnOnce(&mut Timeline) -> Result<(), SessionError>,
    ) -> Result<(), SessionError> {
        if self.timeline.next_due().is_none_or(|due| due >= time) && time > self.timeline.world().now() {
            self.timeline.wait(time);
        }
        let before = self.timeline.world().fork();
        act(&mut self.timeline)?;
        self.previous_world = Some(before);
        self.events_changed = true;
        self.record_loss();
        Ok(())
    }

    /// Describes the event that led to `view` in a lesson's words, or repeats `last` if the lesson has none
    /// for it.
    pub fn narrate(&self, labels: &Labels, view: &WorldView, last: &WorldView) -> Option<Narration> {
        if labels.is_streaming() {
            // Streaming runs don't narrate individual events, so the previous world isn't needed.
            return last.because.clone();
        }
        let cursor = self.timeline.cursor();
        let (event, before) = (self.timeline.event(cursor)?, self.previous_world.as_ref()?.stage_view());
        labels.narrate(event, &before, view, self.timeline.action_at(cursor)).or_else(|| last.because.clone())
    }

    /// Records the message lost by the event at the cursor, if any, and discards expired records.
    fn record_loss(&mut self) {
        let cursor = self.timeline.cursor();
        self.lost_messages.retain(|lost| lost.event < cursor && lost.event + LOSS_RETENTION_EVENTS > cursor);
        let Some((event, before)) = self.timeline.event(cursor).zip(self.previous_world.as_ref()) else {
            return;
        };
        let EventKind::Lost(loss) = event.kind else { return };
        let mut in_flight = before.stage_view().in_flight.into_iter();
        if let Some(message) = in_flight.find(|message| Some(message.msg_id) == event.msg_id) {
            let progress = flight_fraction(&message, event.at.0 as f64);
            self.lost_messages.push(LostMessage { event: cursor, message, progress, loss });
        }
    }
}
