//! The non-reactive state of a session.

use faultline_course::Labels;
use faultline_model::Time;
use faultline_player::player::Input;
use faultline_sim::{AnyWorld, EventKind, Timeline, WorldView};

use super::{Flow, LostMessage, StartupOptions, progress};

/// The number of events for which a lost message is retained while its marker fades.
const LOSS_RETENTION_EVENTS: u32 = 40;

type TapHandler = std::rc::Rc<dyn Fn(&super::Target) -> bool>;

/// The timeline and its bookkeeping. Changes reach the UI only when the session publishes a snapshot.
#[derive(Default)]
pub(super) struct Engine {
    pub timeline: Option<Timeline>,
    /// The world one event before the cursor, used to show what the last event changed.
    pub previous_world: Option<Box<dyn AnyWorld>>,
    /// Whether the event list may have changed since the last snapshot.
    pub events_changed: bool,
    /// Recently lost messages, oldest first.
    pub lost_messages: Vec<LostMessage>,
    /// A wrapping frame counter, used to throttle updates during playback.
    pub frame: u32,
    pub input_handler: Option<std::rc::Rc<dyn Fn(Input) -> Flow>>,
    pub tap_handler: Option<TapHandler>,
    /// The page's changes to every view before it is displayed.
    pub view_filter: Option<fn(&Timeline, &mut WorldView)>,
    /// The URL options, consumed by the first run.
    pub startup_options: StartupOptions,
}

impl Engine {
    /// Steps forward one event and saves the previous world. Returns `false` if no event is pending.
    pub(super) fn step(&mut self) -> bool {
        self.step_with(true)
    }

    /// Like [`Engine::step`], but saves the previous world only if `save_previous` is set.
    ///
    /// Under heavy traffic, copying the world costs more than running an event. Playback then skips most
    /// copies, and [`Engine::refresh_previous_world`] catches up when it pauses.
    pub(super) fn step_with(&mut self, save_previous: bool) -> bool {
        let Some(timeline) = &mut self.timeline else {
            return false;
        };
        let before = save_previous.then(|| timeline.world().fork());
        let stepped = timeline.step().is_some();
        if stepped {
            if let Some(before) = before {
                self.previous_world = Some(before);
            }
            self.record_loss();
        }
        stepped
    }

    /// Recomputes `previous_world` if it is stale. Returns `true` if it was.
    pub(super) fn refresh_previous_world(&mut self) -> bool {
        let Some(timeline) = &mut self.timeline else {
            return false;
        };
        let cursor = timeline.cursor();
        let up_to_date = self.previous_world.as_ref().is_none_or(|before| before.event_count() + 1 == cursor);
        if !up_to_date {
            timeline.seek(cursor - 1);
            self.previous_world = Some(timeline.world().fork());
            timeline.seek(cursor);
        }
        !up_to_date
    }

    pub(super) fn seek(&mut self, event: u32) {
        let Some(timeline) = &mut self.timeline else {
            return;
        };
        let event = event.clamp(timeline.start(), timeline.len());
        self.previous_world = None;
        if event > timeline.start() {
            timeline.seek(event - 1);
            self.previous_world = Some(timeline.world().fork());
        }
        timeline.seek(event);
        self.lost_messages.clear();
        self.record_loss();
    }

    /// Returns `true` if the next event is due by `until`, and the cursor is before `limit`.
    pub(super) fn is_due(&mut self, until: Time, limit: Option<u32>) -> bool {
        let timeline =
            self.timeline.as_mut().filter(|timeline| limit.is_none_or(|limit| timeline.cursor() < limit));
        timeline.and_then(Timeline::next_due).is_some_and(|due| due <= until)
    }

    pub(super) fn now(&self) -> Option<Time> {
        self.timeline.as_ref().map(|timeline| timeline.world().now())
    }

    /// Advances the world's clock to `time`, unless an event is due first.
    pub(super) fn wait_until(&mut self, time: Time) {
        let Some(timeline) = &mut self.timeline else {
            return;
        };
        let idle = timeline.next_due().is_none_or(|due| due >= time);
        if idle && time > timeline.world().now() {
            timeline.wait(time);
        }
    }

    /// Builds the view at the cursor. With a lesson's `labels`, the view is simplified, and keeps the
    /// narration from `last` if the event has none.
    pub(super) fn build_view(
        &self,
        timeline: &Timeline,
        labels: Option<&Labels>,
        last: &WorldView,
    ) -> WorldView {
        let mut view = timeline.view();
        if let Some(filter) = self.view_filter {
            filter(timeline, &mut view);
        }
        let Some(labels) = labels else { return view };
        if labels.is_streaming() {
            // Streaming runs don't narrate individual events, so the previous world isn't needed.
            view.because = last.because.clone();
            labels.apply(&mut view);
            return view;
        }
        let event = timeline.event(timeline.cursor());
        let action = timeline.action_at(timeline.cursor());
        let narration = event
            .zip(self.previous_world.as_ref())
            .map(|(event, before)| labels.narrate(event, &before.stage_view(), &view, action));
        view.because = match narration {
            Some(narration) => narration.or_else(|| last.because.clone()),
            None => None,
        };
        labels.apply(&mut view);
        view
    }

    /// Records the message lost by the event at the cursor, if any, and discards expired records.
    pub(super) fn record_loss(&mut self) {
        let Some(timeline) = &self.timeline else {
            return;
        };
        let cursor = timeline.cursor();
        self.lost_messages.retain(|lost| lost.event < cursor && lost.event + LOSS_RETENTION_EVENTS > cursor);
        let Some(event) = timeline.event(cursor) else {
            return;
        };
        let EventKind::Lost(loss) = event.kind else { return };
        let Some(before) = &self.previous_world else { return };
        let message =
            before.stage_view().in_flight.into_iter().find(|message| Some(message.msg_id) == event.msg_id);
        if let Some(message) = message {
            let progress_at_loss = progress(&message, event.at.0 as f64);
            self.lost_messages.push(LostMessage {
                event: cursor,
                at: event.at,
                message,
                progress: progress_at_loss,
                loss,
            });
        }
    }
}
