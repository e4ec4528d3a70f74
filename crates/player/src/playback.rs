//! Guided playback of the run on the stage, from its first event to its outcome.

use faultline_catalog as catalog;
use faultline_course::moves::separates;
use faultline_course::{Note, Step};
use faultline_model::{Cast, Time};
use faultline_scene::Tone;
use faultline_sim::{Action, ActionCounts, Intervention, Lookahead, Moment, Run, Timeline};

use crate::pacing::{Advance, Pacing, Playhead, reading_ms};
use crate::reasons::SpokenReasons;
use crate::{Command, WatchReport, Watcher};

/// The maximum number of events to replay after a seek in order to work out which notes are visible.
const MAX_REPLAYED_EVENTS: u32 = 2_000;
/// The maximum number of events that a playground replays after a seek in order to follow its dares.
const MAX_REPLAYED_DARE_EVENTS: u32 = 500;
/// The maximum number of events to run for hidden messages before an attempt is considered over.
const MAX_HIDDEN_EVENTS: u32 = 200;
/// The limit for the screen time of one move and its consequences, not counting notes.
const MAX_MOVE_MS: f64 = 6_000.0;
/// The factor on the screen time of the gremlin's moves. The learner can study each one after it has played.
const TURN_TIME_SCALE: f64 = 0.7;
/// Long enough to read the last banner of a run before the next one replaces it.
const SEQUEL_DELAY_MS: f64 = 1_400.0;

/// The origin of the run on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunId {
    /// The step's own run.
    Main,
    /// The setup of a choice that hasn't been made yet.
    Preview,
    /// The run for the dial value with this index.
    Dial(usize),
    /// The run that shows the flaw of this repair, a dial value: another attack, or a failed job. It follows that value's run.
    Flaw(usize),
    /// The follow-up run with this index.
    FollowUp(usize),
    /// The learner's attempt at the goals.
    Attempt,
    /// The gremlin's attack on the learner's design, which either `survives` or is broken by it.
    Attack { survives: bool },
    /// A scripted attempt, which doesn't count toward the learner's progress.
    Demonstration,
    /// A run that tests an answer.
    Trial,
    /// The opening scene of an unanswered quiz question.
    QuizOpening,
    /// The run of an answered quiz question.
    Quiz,
    /// A run from a link or a file. It `is_changed` if it departs from the step's own run.
    Linked { is_changed: bool },
}

/// The treatment of a run's last frame.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Ending {
    Plain,
    /// Another run follows by itself, once there has been time to look.
    Continued,
    /// The frame decides a repair or a choice.
    Verdict {
        tone: Tone,
        /// The repair's own banner. May be empty.
        text: String,
        /// The banner of the failed run that this one improves on. May be empty.
        replaces: String,
    },
}

/// The way in which time passes in a run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TimeFlow {
    /// The run plays to its outcome, and stands still while a note is read.
    Scripted,
    /// Time stands still between the moves of a task.
    TurnBased,
    /// A playground keeps running.
    Continuous,
}

/// The position in screen time, which is lost when the cursor jumps.
#[derive(Clone, Default)]
pub(crate) struct Animation {
    pub playhead: Playhead,
    /// The remaining screen time for reading, during which the run stands still.
    pub hold_ms: f64,
    /// Whether playback has just reached its end and is waiting for the last note to be read.
    pub is_ending: bool,
    /// The cursor position at which the current beat ends, if messages arrive in it.
    beat_end: Option<u32>,
}

/// The effect of an input on playback.
pub(crate) enum Motion {
    /// Playback goes on, after this command if there is one.
    Continue(Option<Command>),
    /// The run has been seen to its end.
    Finish,
}

/// The state of one run on the stage.
#[derive(Clone)]
pub struct Playback {
    pub id: RunId,
    /// The virtual time at which the visible part of the run starts.
    pub start_time: Time,
    /// The cursor position at which playback stops: the outcome, or the next decision in a task.
    pub end: Option<u32>,
    /// Whether playback has reached `end` at least once.
    pub has_finished: bool,
    /// The cast at the start of the run.
    pub(crate) cast: Cast,
    pub(crate) pacing: Pacing,
    pub(crate) animation: Animation,
    pub(crate) watcher: Watcher,
    pub(crate) notes: Vec<Note>,
    /// The goals and mistakes that are waiting for a verdict.
    pub(crate) unjudged: WatchReport,
    pub(crate) ending: Ending,
    pub(crate) spoken_reasons: SpokenReasons,
    flow: TimeFlow,
    /// The last known cursor position.
    cursor: u32,
}

impl Playback {
    /// Starts following `timeline` at its cursor.
    pub(crate) fn new(
        id: RunId,
        timeline: &Timeline,
        notes: Vec<Note>,
        step: &Step,
        pacing: Pacing,
    ) -> Playback {
        let mut watcher = Watcher::new(&notes, &step.goals, timeline);
        let counts = ActionCounts::at_cursor(timeline);
        let moment = Moment::new(timeline.world(), &counts);
        for condition in step.outcome.iter().filter_map(|rule| rule.when.as_ref()) {
            watcher.track(condition, &moment);
        }
        let flow = if step.playground.is_some() {
            watcher.limit_replay(MAX_REPLAYED_DARE_EVENTS);
            watcher.report_near_misses(&step.goals, timeline);
            TimeFlow::Continuous
        } else if matches!(id, RunId::Attempt | RunId::Attack { .. }) {
            TimeFlow::TurnBased
        } else {
            TimeFlow::Scripted
        };
        Playback {
            id,
            start_time: timeline.world().now(),
            end: None,
            has_finished: false,
            cast: timeline.world().cast().clone(),
            pacing,
            animation: Animation::default(),
            watcher,
            notes,
            unjudged: WatchReport::default(),
            ending: Ending::Plain,
            spoken_reasons: SpokenReasons::default(),
            flow,
            cursor: timeline.cursor(),
        }
    }

    /// Returns the cursor position at which the visible part of the run starts.
    pub fn start(&self) -> u32 {
        self.watcher.start()
    }

    /// Returns the number of events from the start to the end, or 0 if there is no end.
    pub(crate) fn event_count(&self) -> u32 {
        self.end.map_or(0, |end| end.saturating_sub(self.start()))
    }

    /// Returns `true` if the run has an end, and the cursor has reached it.
    pub fn is_at_end(&self, timeline: &Timeline) -> bool {
        self.end.is_some_and(|end| timeline.cursor() >= end)
    }

    /// Returns `true` while the run plays in slow motion.
    pub fn is_slowed(&self) -> bool {
        self.animation.playhead.is_slowed()
    }

    /// Returns a value that changes whenever a tick changes the staging without running an event.
    pub fn animation_state(&self, timeline: &Timeline) -> (usize, bool, bool) {
        let Animation { playhead, hold_ms, .. } = &self.animation;
        (playhead.arriving().len(), playhead.is_past(timeline.world().now()), *hold_ms > 0.0)
    }

    /// Speeds the run up so that it reaches position `end` within `total_ms`, including the time to read its notes.
    pub(crate) fn fit_into(&mut self, total_ms: f64, timeline: &mut Timeline, end: u32) {
        let (start, mut watcher, mut reading_ms) = (timeline.cursor(), self.watcher.clone(), 0.0);
        while !self.notes.is_empty() && timeline.cursor() < end && timeline.step().is_some() {
            let notes = watcher.observe(timeline).notes;
            reading_ms += notes.iter().fold(0.0, |ms, &note| add_reading_time(ms, &self.notes[note].text));
        }
        timeline.seek(start);
        self.pacing.limit_to(total_ms - reading_ms, timeline, end);
    }

    /// Stands still for `duration_ms` of screen time before playing on.
    pub(crate) fn hold(&mut self, duration_ms: f64) {
        self.animation.hold_ms = duration_ms;
    }

    /// Sets a new end, which playback has yet to reach.
    pub(crate) fn play_until(&mut self, end: u32) {
        (self.end, self.has_finished) = (Some(end), false);
    }

    /// Plays a task's move, which goes from the cursor of `timeline` to position `end`. `time_scale` multiplies its screen time.
    ///
    /// Returns the command for its first frame, so that the move is drawn together with the handles that follow from it.
    pub(crate) fn play_move(&mut self, timeline: &Timeline, end: u32, time_scale: f64) -> Option<Command> {
        self.play_until(end);
        self.animation = Animation::default();
        self.pacing.time_scale = time_scale;
        self.pacing.limit_to(MAX_MOVE_MS, timeline, end);
        match self.tick(0.0, timeline) {
            Motion::Continue(command) => command,
            Motion::Finish => None,
        }
    }

    /// Plays a turn of the gremlin's attack, from the cursor of `timeline` to position `end`, after a pause.
    pub(crate) fn play_turn(&mut self, timeline: &Timeline, end: u32, lead_in_ms: f64) {
        self.play_until(end);
        self.seek(timeline);
        self.animation = Animation { hold_ms: lead_in_ms, ..Animation::default() };
        self.pacing.time_scale = TURN_TIME_SCALE;
        self.pacing.limit_to(MAX_MOVE_MS, timeline, end);
    }

    /// Waits at a position that needs no verdict.
    pub(crate) fn wait_at(&mut self, position: u32) {
        (self.end, self.has_finished) = (Some(position), true);
    }

    /// Removes the end, so that the run goes on indefinitely.
    pub(crate) fn play_on(&mut self) {
        (self.end, self.animation.is_ending) = (None, false);
    }

    /// Records that the end has been seen. Returns `true` the first time.
    pub(crate) fn finish(&mut self) -> bool {
        self.animation = Animation::default();
        !std::mem::replace(&mut self.has_finished, true)
    }

    /// Catches up if the cursor has jumped.
    pub(crate) fn seek(&mut self, timeline: &Timeline) -> Motion {
        let cursor = timeline.cursor();
        if std::mem::replace(&mut self.cursor, cursor) != cursor {
            self.animation = Animation::default();
        }
        if !self.watcher.is_current(timeline) {
            if self.flow == TimeFlow::TurnBased {
                // A move must be judged, however long it is and even if it was skipped.
                self.unjudged.append(self.watcher.observe(timeline));
            } else if cursor <= MAX_REPLAYED_EVENTS.max(self.start()) {
                self.watcher.observe(timeline);
            }
        }
        let is_finishing = self.is_at_end(timeline) && (self.animation.is_ending || !self.has_finished);
        if is_finishing { Motion::Finish } else { Motion::Continue(None) }
    }

    /// Lets `delta_ms` of screen time pass.
    pub(crate) fn tick(&mut self, delta_ms: f64, timeline: &Timeline) -> Motion {
        let motion = self.seek(timeline);
        if self.animation.hold_ms > 0.0 {
            self.animation.hold_ms = (self.animation.hold_ms - delta_ms).max(0.0);
            return Motion::Continue(None);
        }
        if matches!(motion, Motion::Finish) {
            return motion;
        }
        if self.flow == TimeFlow::TurnBased && self.is_at_end(timeline) {
            return Motion::Continue(Some(Command::Pause));
        }
        let has_arrivals = !self.animation.playhead.arriving().is_empty();
        let Some(advance) = self.animation.playhead.tick(&self.pacing, timeline, delta_ms) else {
            return self.skip_hidden_events(timeline);
        };
        self.animation.beat_end = advance.limit.filter(|_| has_arrivals);
        Motion::Continue(Some(Command::Advance(advance)))
    }

    /// Runs the events that remain once nothing visible is left. They take no screen time.
    fn skip_hidden_events(&self, timeline: &Timeline) -> Motion {
        let limit = match self.end {
            Some(end) if end > timeline.cursor() => end,
            _ if self.undo_point(timeline).is_some() => hidden_messages_end(timeline),
            _ => timeline.cursor(),
        };
        match Lookahead::new(timeline).next_due().filter(|_| limit > timeline.cursor()) {
            Some(due) => {
                let time = timeline.event(limit).map_or(due, |event| event.at);
                Motion::Continue(Some(jump_to(time, limit)))
            }
            // A playground waits for the learner's next request.
            None if self.id == RunId::Attempt && self.end.is_none() => Motion::Continue(None),
            None => Motion::Finish,
        }
    }

    /// Takes in the event at the cursor. Call [`Playback::after_event`] once the step has had its say.
    pub(crate) fn observe(&mut self, timeline: &Timeline, is_guided: bool) -> WatchReport {
        self.cursor = timeline.cursor();
        let report = self.watcher.observe(timeline);
        if !is_guided {
            self.animation = Animation::default();
        } else if self.flow != TimeFlow::Continuous {
            let texts = report.notes.iter().map(|&note| self.notes[note].text.as_str());
            self.animation.hold_ms = texts.fold(self.animation.hold_ms, add_reading_time);
        }
        report
    }

    /// Decides whether playback stops at the event that was just observed.
    pub(crate) fn after_event(&mut self, is_guided: bool) -> Motion {
        if self.end == Some(self.cursor) {
            if !is_guided {
                return Motion::Finish;
            }
            self.animation.is_ending = true;
            self.animation.hold_ms += if self.ending == Ending::Continued { SEQUEL_DELAY_MS } else { 0.0 };
        }
        let Animation { playhead, hold_ms, is_ending, beat_end } = &mut self.animation;
        // Messages that share a beat all arrive before a note holds playback.
        let is_mid_beat = beat_end.is_some_and(|end| self.cursor < end);
        let stops = *is_ending || *hold_ms > 0.0 && !is_mid_beat;
        if stops {
            playhead.interrupt();
        }
        Motion::Continue(stops.then_some(Command::Yield))
    }

    /// Returns the position and time just before the learner's last intervention in an attempt, unless it's too old to undo.
    pub(crate) fn undo_point(&self, timeline: &Timeline) -> Option<(u32, Time)> {
        let is_by_hand = |it: &&Intervention| !timeline.is_planned(it.after + 1);
        let last = timeline.past_interventions().iter().rfind(is_by_hand)?;
        if self.id != RunId::Attempt || last.after < self.start().max(timeline.start()) {
            return None;
        }
        let end = cut_that_dropped(timeline, last.after + 1).unwrap_or(last.after + 1);
        // Cutting or healing a link takes one intervention per direction.
        let is_second_half = match (timeline.action_at(end), timeline.action_at(end - 1)) {
            (Some(Action::Cut(a, b)), Some(Action::Cut(c, d)))
            | (Some(Action::Heal(a, b)), Some(Action::Heal(c, d))) => {
                (a, b) == (d, c) && end - 1 > self.start()
            }
            _ => false,
        };
        Some(((end - 1 - u32::from(is_second_half)).max(self.start()), last.at))
    }

    /// Follows a copy of the first `length` events of `timeline`, and returns that copy.
    pub(crate) fn truncate(&mut self, timeline: &Timeline, length: u32) -> Timeline {
        let earlier = timeline.copy_until(length);
        self.watcher.observe(&earlier);
        (self.end, self.animation, self.unjudged) = Default::default();
        earlier
    }
}

/// A run that has been set aside. Only its inputs are kept.
pub(crate) struct SavedRun {
    pub inputs: Run,
    pub playback: Playback,
}

impl SavedRun {
    /// Replays the run. Returns `None` if that fails.
    pub fn restore(self) -> Option<(Playback, Timeline)> {
        let timeline = Timeline::restore(&self.inputs, catalog::build(&self.inputs.scenario).ok()?).ok()?;
        Some((self.playback, timeline))
    }
}

/// Returns the command that moves the displayed time to `time` at once, without going past position `limit`.
pub(crate) fn jump_to(time: Time, limit: u32) -> Command {
    Command::Advance(Advance { time_us: time.0 as f64, limit: Some(limit), is_last: true, skipped: None })
}

/// Adds the time to read `text` to `hold_ms`. Simultaneous notes share it: the shorter time counts half.
fn add_reading_time(hold_ms: f64, text: &str) -> f64 {
    let ms = reading_ms(text);
    hold_ms.max(ms) + hold_ms.min(ms) / 2.0
}

/// Returns the cursor position at which no more messages are moving, or the cursor if there is no such
/// position nearby.
fn hidden_messages_end(timeline: &Timeline) -> u32 {
    let mut lookahead = Lookahead::new(timeline);
    for _ in 0..MAX_HIDDEN_EVENTS {
        if lookahead.world().in_flight().iter().all(|message| message.held) || lookahead.step().is_none() {
            return lookahead.world().event_count();
        }
    }
    timeline.cursor()
}

/// If event `number` drops a message that was waiting on a link that has just been cut, returns the number of that cut.
fn cut_that_dropped(timeline: &Timeline, number: u32) -> Option<u32> {
    let cut = (1..=number).rfind(|&it| !matches!(timeline.action_at(it), Some(Action::Drop(_))))?;
    let drop = timeline.event(number).filter(|_| cut < number)?;
    separates(timeline.action_at(cut)?, drop.node, drop.peer?).then_some(cut)
}
