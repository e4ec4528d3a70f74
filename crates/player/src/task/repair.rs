//! Replays an attack on a repaired system, and tests whether that system still does its job.

use faultline_course::moves::{OpenMove, Spent};
use faultline_course::runs::{PrepareError, new_timeline, run_script};
use faultline_course::{Lesson, Settings};
use faultline_scene::Gesture;
use faultline_sim::Timeline;
use faultline_sim::script::FailureReason;

use crate::Watcher;
use crate::moves::{Move, move_keys, move_label, replay_move};
use crate::prepare::{PreparedRun, prepare_setup};

/// The maximum number of moves with which a run is brought to its end after an attack.
const MAX_CLOSING_MOVES: usize = 24;

/// An attack that has been replayed.
pub struct Replay {
    pub run: PreparedRun,
    /// Whether the run reaches the attack's goal.
    pub succeeds: bool,
    /// The labels of the attack's faults and requests that didn't apply.
    pub skipped: Vec<String>,
}

/// An attempt at a task that is made move by move.
struct Attempt<'l> {
    lesson: &'l Lesson,
    step: usize,
    timeline: Timeline,
    start: u32,
    watcher: Watcher,
    made: Vec<Move>,
    is_won: bool,
}

impl<'l> Attempt<'l> {
    fn new(lesson: &'l Lesson, step: usize) -> Result<Attempt<'l>, PrepareError> {
        let timeline = prepare_setup(lesson, step, &Settings::default())?.timeline;
        let watcher = Watcher::new(&[], &lesson.steps[step].goals, &timeline);
        Ok(Attempt { lesson, step, start: timeline.cursor(), timeline, watcher, made: vec![], is_won: false })
    }

    /// Makes a move. Returns `false` if it doesn't apply.
    fn make(&mut self, key: &str) -> bool {
        let Some(rules) = &self.lesson.steps[self.step].task else { return false };
        let is_made = replay_move(&mut self.timeline, rules, &mut self.made, key);
        self.is_won |= is_made && !self.watcher.observe(&self.timeline).goals.is_empty();
        is_made
    }

    /// Lets time pass until the next labeled timer, if a client is waiting for a response. A repair may delay a
    /// response that the attack got at once. Returns `false` if there is nothing to wait for.
    fn await_response(&mut self) -> bool {
        let Some(rules) = self.lesson.steps[self.step].task.as_ref().filter(|rules| rules.timed) else {
            return false;
        };
        let world = self.timeline.world();
        let is_waiting = world.history().iter().any(|operation| operation.result.is_none());
        let is_labeled_timer = |it: &OpenMove| {
            let Gesture::TimeOut(node) = it.gesture else { return false };
            rules.timer(world, node).is_some_and(|(_, label)| !label.is_empty())
        };
        let timer = rules.legal_moves(world, &Spent::default()).into_iter().find(is_labeled_timer);
        timer.filter(|_| is_waiting).map(|it| rules.key(world, it)).is_some_and(|key| self.make(&key))
    }

    /// Returns the name of a move that undoes a fault or, failing that, delivers the oldest waiting message.
    fn closing_move(&self) -> Option<String> {
        let (rules, world) = (self.lesson.steps[self.step].task.as_ref()?, self.timeline.world());
        let moves = rules.legal_moves(world, &Spent::default());
        let heals = |gesture| matches!(gesture, Gesture::Heal | Gesture::Restart(_) | Gesture::Resume(_));
        let chosen = moves.iter().find(|it| heals(it.gesture));
        Some(rules.key(
            world,
            *chosen.or_else(|| moves.iter().find(|it| matches!(it.gesture, Gesture::Deliver(_))))?,
        ))
    }

    fn into_run(mut self) -> PreparedRun {
        let outcome = Some(self.timeline.cursor());
        self.timeline.seek(self.start);
        PreparedRun { timeline: self.timeline, outcome, notes: self.lesson.steps[self.step].notes.clone() }
    }
}

/// Plays an attack on the task before the repair step `step`, and returns the name and label of each move. If `attack`
/// doesn't win, as when the learner has skipped the task, the author's solution takes its place.
pub fn prepare_attack(
    lesson: &Lesson,
    step: usize,
    attack: &str,
) -> Result<(PreparedRun, Vec<(String, String)>), PrepareError> {
    let task = step.saturating_sub(1);
    let mut attempt = Attempt::new(lesson, task)?;
    let mut moves = vec![];
    for key in move_keys(attack) {
        moves.push((key.to_owned(), move_label(lesson, task, &attempt.timeline, key).unwrap_or_default()));
        attempt.make(key);
    }
    match lesson.steps[task].goals.first().filter(|goal| !attempt.is_won && goal.solution != attack) {
        Some(goal) => prepare_attack(lesson, step, &goal.solution),
        None => Ok((attempt.into_run(), moves)),
    }
}

/// Replays an attack on the system with a repair, then undoes its faults and lets the waiting messages arrive.
pub fn replay_attack(
    lesson: &Lesson,
    step: usize,
    option: usize,
    attack: &str,
) -> Result<Replay, PrepareError> {
    let (_, moves) = prepare_attack(lesson, step, attack)?;
    let repaired =
        lesson.with_repair(step, option).ok_or_else(|| PrepareError::Script("no such repair".to_owned()))?;
    let (mut attempt, mut skipped) = (Attempt::new(&repaired, step)?, vec![]);
    for (key, label) in moves {
        let is_skipped =
            !(attempt.is_won || attempt.make(&key) || attempt.await_response() && attempt.make(&key));
        // A repair may rename a message, and whatever is still waiting gets delivered below.
        if is_skipped && !key.starts_with("deliver ") {
            skipped.push(label);
        }
    }
    for _ in 0..MAX_CLOSING_MOVES {
        if attempt.is_won || !attempt.closing_move().is_some_and(|key| attempt.make(&key)) {
            break;
        }
    }
    if !attempt.is_won {
        attempt.await_response();
    }
    Ok(Replay { succeeds: attempt.is_won, run: attempt.into_run(), skipped })
}

/// Returns the run in which the system with a repair fails to do its job, or `None` if it does it.
pub fn prepare_job(lesson: &Lesson, step: usize, option: usize) -> Result<Option<PreparedRun>, PrepareError> {
    let content = &lesson.steps[step];
    let Some((repairs, stage)) = content.repairs().zip(content.stage.as_ref()) else { return Ok(None) };
    let mut timeline = new_timeline(lesson.scenario(&stage.settings.with(&repairs.options[option].0)))?;
    run_script(&mut timeline, &stage.before)?;
    let start = timeline.cursor();
    match run_script(&mut timeline, &repairs.job) {
        Err(PrepareError::Statement { failure, .. })
            if matches!(failure.reason, FailureReason::ExpectationFailed { .. }) =>
        {
            let outcome = Some(timeline.cursor());
            timeline.seek(start);
            Ok(Some(PreparedRun { timeline, outcome, notes: vec![] }))
        }
        result => result.map(|()| None),
    }
}
