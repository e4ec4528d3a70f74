//! Guided playback of the run on the stage, from its first event to its outcome.

use std::sync::Arc;

use faultline_course::runs::PrepareError;
use faultline_course::{Note, Step, plain_text};
use faultline_i18n::tr;
use faultline_model::{Cast, Time};
use faultline_scene::Scene;
use faultline_sim::{ActionCounts, Lookahead, Moment, Timeline};

use super::{Command, Player, PlottedRun, RunId};
use crate::GoalCost;
use crate::pacing::{Advance, Pacing, Playhead, reading_ms};
use crate::runner::{Phase, Watcher};

/// The maximum number of events to replay after a seek in order to work out which notes are visible.
const MAX_REPLAYED_EVENTS: u32 = 2_000;
/// The maximum number of events that a playground replays after a seek in order to follow its dares.
const MAX_REPLAYED_DARE_EVENTS: u32 = 500;
/// The number of events that a playground can always rewind: a few minutes of the busiest one.
pub(super) const REWIND_EVENTS: u32 = 32_768;
/// The number of events that a playground forgets at once. The workbench has to start over each time.
pub(super) const FORGOTTEN_EVENTS: u32 = 8_192;
/// The maximum number of events to run for hidden messages before an attempt is considered over.
const MAX_HIDDEN_EVENTS: u32 = 200;
/// Long enough to see the last change of a run before the stage is divided.
const COMPARISON_DELAY_MS: f64 = 900.0;

/// The state of one run on the stage.
#[derive(Clone)]
pub(super) struct Playback {
    pub id: RunId,
    /// The cast at the start of the run.
    pub cast: Cast,
    /// The virtual time at which the visible part of the run starts.
    pub start_time: Time,
    /// The cursor position at which playback stops: the outcome, or the next decision in a task.
    pub end: Option<u32>,
    /// Whether playback has reached `end` at least once.
    pub has_finished: bool,
    /// Whether playback has just reached `end` and is waiting for the last note to be read.
    pub is_ending: bool,
    /// The remaining screen time for reading, during which the run stands still.
    pub hold_ms: f64,
    /// The cursor position at which the current beat ends, if messages arrive in it.
    beat_end: Option<u32>,
    /// The last known cursor position.
    cursor: u32,
    pub pacing: Pacing,
    pub playhead: Playhead,
    pub watcher: Watcher,
    pub notes: Vec<Note>,
    /// Whether the run meets the dial's goal.
    pub meets_dial_goal: bool,
    /// The goals that were met since the last verdict.
    pub goals_met: Vec<(String, GoalCost)>,
    /// The length of the run that last earned a goal. In a task, that includes the rest of the move.
    pub winning_length: Option<u32>,
    /// The first mistake since the last verdict, as the index of the goal and of its mistake.
    pub mistake: Option<(usize, usize)>,
    /// The final scene of an earlier run that stays beside this one.
    pub previous: Option<Arc<Scene>>,
}

impl Playback {
    /// Starts following `timeline` at its cursor.
    pub fn new(
        id: RunId,
        timeline: &Timeline,
        notes: Vec<Note>,
        step: Option<&Step>,
        pacing: Pacing,
    ) -> Playback {
        let goals = step.map_or(&[][..], |step| &step.goals);
        let mut watcher = Watcher::new(&notes, goals, timeline);
        if step.is_some_and(|step| step.playground.is_some()) {
            watcher.limit_replay(MAX_REPLAYED_DARE_EVENTS);
        }
        let counts = ActionCounts::at_cursor(timeline);
        let moment = Moment::new(timeline.world(), &counts);
        for condition in step.iter().flat_map(|step| &step.outcome).filter_map(|rule| rule.when.as_ref()) {
            watcher.track(condition, &moment);
        }
        Playback {
            id,
            cast: timeline.world().cast().clone(),
            start_time: timeline.world().now(),
            end: None,
            has_finished: false,
            is_ending: false,
            hold_ms: 0.0,
            beat_end: None,
            cursor: timeline.cursor(),
            pacing,
            playhead: Playhead::default(),
            watcher,
            notes,
            meets_dial_goal: false,
            goals_met: vec![],
            winning_length: None,
            mistake: None,
            previous: None,
        }
    }

    pub fn is_at_end(&self, timeline: &Timeline) -> bool {
        self.end.is_some_and(|end| timeline.cursor() >= end)
    }

    /// Returns the screen time for which the outcome has the stage to itself before it's compared with
    /// [`Playback::previous`]. Streaming runs are compared throughout.
    pub fn comparison_delay_ms(&self) -> f64 {
        if self.previous.is_some() && !self.pacing.labels.is_streaming() { COMPARISON_DELAY_MS } else { 0.0 }
    }

    fn is_finishing(&self, timeline: &Timeline) -> bool {
        self.is_at_end(timeline) && (self.is_ending || !self.has_finished)
    }

    /// Catches up if the cursor has jumped. With `keeps_verdicts`, skipped goals and mistakes still count.
    fn follow_cursor(&mut self, timeline: &Timeline, keeps_verdicts: bool) {
        let cursor = timeline.cursor();
        if std::mem::replace(&mut self.cursor, cursor) != cursor {
            self.restart_clock();
        }
        // A move must be judged however long it is.
        let is_cheap = cursor <= MAX_REPLAYED_EVENTS.max(self.watcher.start());
        if (is_cheap || keeps_verdicts) && !self.watcher.is_current(timeline) {
            let report = self.watcher.observe(timeline);
            if keeps_verdicts {
                self.mistake = self.mistake.or(report.mistakes.first().copied());
                self.goals_met.extend(report.goals);
            }
        }
    }

    /// Forgets the playback position after a jump.
    pub fn restart_clock(&mut self) {
        (self.playhead, self.hold_ms, self.is_ending) = (Playhead::default(), 0.0, false);
    }
}

/// Adds the time to read `text` to `hold_ms`. Simultaneous notes share it: the shorter time counts half.
pub(super) fn add_reading_time(hold_ms: f64, text: &str) -> f64 {
    let ms = reading_ms(text);
    hold_ms.max(ms) + hold_ms.min(ms) / 2.0
}

impl Player {
    /// Returns the cursor position and virtual time at which the visible part of the run starts.
    pub fn start(&self) -> Option<(u32, Time)> {
        self.playback.as_ref().map(|playback| (playback.watcher.start(), playback.start_time))
    }

    /// Returns the cursor position at which playback stops, if there is one.
    pub fn end(&self) -> Option<u32> {
        self.playback.as_ref()?.end
    }

    /// Returns a value that changes whenever a tick changes the staging without running an event.
    pub fn animation_state(&self, timeline: &Timeline) -> Option<(usize, bool, bool)> {
        let Playback { playhead, hold_ms, .. } = self.playback.as_ref()?;
        Some((playhead.arriving().len(), playhead.is_past(timeline.world().now()), *hold_ms > 0.0))
    }

    pub(super) fn tick(&mut self, delta_ms: f64, timeline: &Timeline) -> Result<(), PrepareError> {
        let is_task = self.is_task();
        let Some(playback) = &mut self.playback else {
            self.commands.push(Command::Pause);
            return Ok(());
        };
        playback.follow_cursor(timeline, is_task);
        if playback.hold_ms > 0.0 {
            playback.hold_ms = (playback.hold_ms - delta_ms).max(0.0);
            return Ok(());
        }
        if playback.is_finishing(timeline) {
            return self.finish(timeline);
        }
        if is_task && playback.is_at_end(timeline) {
            self.commands.push(Command::Pause);
            return Ok(());
        }
        let has_arrivals = !playback.playhead.arriving().is_empty();
        if let Some(advance) = playback.playhead.tick(&playback.pacing, timeline, delta_ms) {
            playback.beat_end = advance.limit.filter(|_| has_arrivals);
            self.commands.push(Command::Advance(advance));
            return Ok(());
        }
        // Nothing visible is left, so the remaining events take no screen time.
        let limit = match self.end() {
            Some(end) if end > timeline.cursor() => end,
            _ if self.has_acted(timeline) => hidden_messages_end(timeline),
            _ => timeline.cursor(),
        };
        match Lookahead::new(timeline).next_due().filter(|_| limit > timeline.cursor()) {
            Some(due) => {
                let last = timeline.event(limit).map_or(due, |event| event.at);
                let advance =
                    Advance { time_us: last.0 as f64, limit: Some(limit), is_last: true, skipped: None };
                self.commands.push(Command::Advance(advance));
            }
            // A playground waits for the learner's next request.
            None if self.playground().is_some() && self.end().is_none() => {}
            None => return self.finish(timeline),
        }
        Ok(())
    }

    /// Handles the event at the cursor.
    pub(super) fn observe(&mut self, timeline: &Timeline, is_guided: bool) -> Result<(), PrepareError> {
        let has_playground = self.step().is_some_and(|step| step.playground.is_some());
        let (is_task, is_judged) = (self.is_task(), self.is_judged());
        let Some(playback) = &mut self.playback else { return Ok(()) };
        let cursor = timeline.cursor();
        playback.cursor = cursor;
        if has_playground && cursor - timeline.start() >= REWIND_EVENTS + FORGOTTEN_EVENTS {
            self.commands.push(Command::Forget(cursor - REWIND_EVENTS));
        }
        let is_new = cursor == timeline.len();
        let report = playback.watcher.observe(timeline);
        let is_by_hand = is_new && timeline.action_at(cursor).is_some() && !timeline.is_planned(cursor);
        if is_task && is_new && playback.end != Some(cursor) {
            // The workbench can change a task's run behind the player's back.
            self.visit.moves_made.retain(|(_, before)| *before < cursor);
            self.visit.is_off_track = true;
            (playback.end, playback.has_finished, self.visit.result) = (Some(cursor), false, None);
        } else if !is_task && is_by_hand && playback.id == RunId::Attempt && playback.end != Some(cursor) {
            (playback.end, playback.is_ending) = (None, false);
            self.visit.result.take_if(|result| result.is_err());
        }
        if !is_guided {
            playback.restart_clock();
        }
        for note in report.notes.iter().filter_map(|&note| playback.notes.get(note)) {
            if !note.text.is_empty() {
                self.commands.push(Command::Announce(note.text.clone()));
            }
            if is_guided && !has_playground {
                playback.hold_ms = add_reading_time(playback.hold_ms, &note.text);
            }
        }
        if is_judged && has_playground {
            // The system keeps running, so a dare gets its verdict at once.
            let step = &self.lesson.steps[self.runner.step_index()];
            for (id, cost) in report.goals {
                let goal = step.goals.iter().find(|goal| goal.id == id);
                if playback.id == RunId::Demonstration {
                    playback.goals_met.push((id, cost));
                } else if let Some(goal) = goal.filter(|_| self.runner.complete_goal(&id, cost)) {
                    let text = tr!("Done. {verdict}", verdict = plain_text(&goal.explanation));
                    self.commands.extend([Command::Celebrate, Command::Conclude(text)]);
                }
            }
        } else if is_judged {
            let mistake = report.mistakes.first().copied();
            let is_first = |(goal, _): &(String, GoalCost)| self.runner.goal_cost(goal).is_none();
            if is_task && !report.goals.is_empty() {
                playback.winning_length = playback.end.or(Some(cursor));
                self.visit.earned.extend(report.goals.iter().cloned());
                self.commands.push(Command::Save);
            } else if !is_task && (mistake.is_some() || report.goals.iter().any(is_first)) {
                // A move plays out first, but a demonstration ends at once.
                playback.end = Some(cursor);
            }
            playback.mistake = playback.mistake.or(mistake);
            playback.goals_met.extend(report.goals);
        }
        if playback.end == Some(cursor) {
            playback.is_ending = true;
            if !is_guided {
                return self.finish(timeline);
            }
            playback.hold_ms += playback.comparison_delay_ms();
        }
        // Messages that share a beat all arrive before a note holds playback.
        let is_mid_beat = !playback.is_ending && playback.beat_end.is_some_and(|end| cursor < end);
        if is_guided && (playback.is_ending || playback.hold_ms > 0.0 && !is_mid_beat) {
            playback.playhead.interrupt();
            self.commands.push(Command::Yield);
        }
        Ok(())
    }

    pub(super) fn seek(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        let is_task = self.is_task();
        let Some(playback) = &mut self.playback else { return Ok(()) };
        playback.follow_cursor(timeline, is_task);
        if playback.is_finishing(timeline) { self.finish(timeline) } else { Ok(()) }
    }

    pub(super) fn skip_ahead(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        match self.end().map_or(0, |end| end.saturating_sub(timeline.cursor())) {
            0 => return self.finish(timeline),
            count => self.commands.extend([Command::Pause, Command::Step(count)]),
        }
        Ok(())
    }

    /// Ends playback of the run, and moves the lesson on the first time.
    fn finish(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        self.commands.push(Command::Pause);
        if let Some(option) = self.pending_job() {
            return self.play_job(option);
        }
        let Some(playback) = &mut self.playback else { return Ok(()) };
        playback.restart_clock();
        let (id, meets_goal) = (playback.id, playback.meets_dial_goal);
        let is_first = !std::mem::replace(&mut playback.has_finished, true);
        self.plot(timeline);
        if id == RunId::Demonstration || self.judge(timeline) || !is_first {
            return Ok(());
        }
        match id {
            RunId::Main | RunId::FollowUp(_) if self.runner.phase() > Phase::Predict => {
                let is_watching = self.runner.phase() == Phase::Watch;
                if is_watching && self.next_follow_up().is_none() {
                    self.runner.finish(Phase::Watch);
                }
                if is_watching || id != RunId::Main {
                    self.conclude();
                }
            }
            RunId::Dial(value) | RunId::Job(value) => self.finish_dial(value, meets_goal, timeline),
            _ => {}
        }
        Ok(())
    }

    /// Records the run for the summary map, replacing an earlier try.
    fn plot(&mut self, timeline: &Timeline) {
        let (Some(step), Some(playback)) = (self.step(), &self.playback) else { return };
        let index = match playback.id {
            RunId::Main => 0,
            RunId::FollowUp(index) => index + 1,
            RunId::Dial(value) | RunId::Job(value) => value,
            RunId::Attempt => step.summary_labels.len().saturating_sub(1),
            _ => return,
        };
        let Some(name) = step.summary_labels.get(index).cloned() else { return };
        let position = (self.runner.step_index(), index);
        let run =
            PlottedRun { position, name, operations: timeline.world().history(), since: playback.start_time };
        self.plotted.retain(|other| other.position != position);
        self.plotted.insert(self.plotted.partition_point(|other| other.position < position), run);
    }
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
