//! Checks goals through the lesson player: the authored attempts at a task, and that no goal can be won without thought.

use std::error::Error;
use std::sync::Arc;

use faultline_course::{Goal, Lesson, Settings, plain_text};
use faultline_player::AttemptInput;
use faultline_player::moves::move_keys;
use faultline_player::prepare::prepare_setup;
use faultline_player::rehearsal::{AttemptResult, Driver, attempt};
use faultline_scene::Gesture;

use super::execution::check_link;
use super::play::first_met;
use super::{LessonCheck, Report, step_subject};

/// The number of moves after which a learner who always takes the first one gives up.
const MAX_BLIND_MOVES: usize = 20;

/// Checks the goals of a step's task.
pub(super) fn check_tasks(lesson: &Arc<Lesson>, index: usize, report: &mut Report) {
    let step = &lesson.steps[index];
    let task = Task { lesson, step: index };
    for goal in step.goals.iter().filter(|_| step.task.is_some()) {
        let mut record = |check, label: &str, result| {
            report.record(
                check,
                &format!("{}, goal {}, {label}", step_subject(lesson, index), goal.id),
                result,
            );
        };
        if lesson.has_house_style() {
            record(LessonCheck::TasksNeedThought, "doing nothing", task.check_idle(goal));
        }
        if lesson.has_house_style() && !step.predicts_moves() {
            record(LessonCheck::TasksNeedThought, "always taking the first move", task.check_blind(goal));
        }
        record(LessonCheck::GoalsCanBeReached, "solution", task.check_solution(goal));
        record(LessonCheck::ReplaysAreIdentical, "solution", task.check_replay(goal));
        if !goal.wrong_path.is_empty() {
            record(
                LessonCheck::GoalsCanBeReached,
                "wrong path",
                task.check_miss(goal, &goal.wrong_path, None),
            );
        }
        for (position, mistake) in goal.mistakes.iter().enumerate() {
            let label = format!("“{}”", plain_text(&mistake.feedback));
            record(
                LessonCheck::GoalsCanBeReached,
                &label,
                task.check_miss(goal, &mistake.script, Some(position)),
            );
        }
    }
}

/// A step that has goals.
struct Task<'l> {
    lesson: &'l Arc<Lesson>,
    step: usize,
}

impl Task<'_> {
    fn attempt(&self, moves: &str) -> Result<AttemptResult, String> {
        attempt(self.lesson, self.step, moves).map_err(|error| error.to_string())
    }

    /// Returns the number of events before the learner's first move.
    fn start(&self) -> Result<u32, String> {
        let run = prepare_setup(self.lesson, self.step, &Settings::default());
        Ok(run.map_err(|error| error.to_string())?.timeline.cursor())
    }

    /// Returns `true` if an attempt meets `goal`, rather than another of the step's goals.
    fn meets(&self, goal: &Goal, result: &mut AttemptResult) -> Result<bool, String> {
        Ok(result.goal_met && first_met(&goal.predicate, &mut result.timeline, self.start()?).is_some())
    }

    fn check_idle(&self, goal: &Goal) -> Result<String, String> {
        let run = prepare_setup(self.lesson, self.step, &Settings::default());
        let mut timeline = run.map_err(|error| error.to_string())?.timeline;
        let from = timeline.cursor();
        match first_met(&goal.predicate, &mut timeline, from) {
            None => Ok("does not reach the goal".to_owned()),
            Some(_) => Err("reaches the goal before the first move".to_owned()),
        }
    }

    fn check_blind(&self, goal: &Goal) -> Result<String, String> {
        let mut moves: Vec<String> = vec![];
        loop {
            let mut result = self.attempt(&moves.join("\n"))?;
            if self.meets(goal, &mut result)? {
                return Err(format!("reaches the goal with: {}", moves.join("; ")));
            }
            match result.remaining.into_iter().next() {
                Some(first) if moves.len() < MAX_BLIND_MOVES => moves.push(first),
                _ => return Ok(format!("does not reach the goal in {} moves", moves.len())),
            }
        }
    }

    fn check_solution(&self, goal: &Goal) -> Result<String, String> {
        let mut result = self.attempt(&goal.solution)?;
        let made = result.moves_made;
        if !self.meets(goal, &mut result)? {
            return Err(match result.mistake {
                Some(mistake) => format!("the solution triggers the feedback of try {}", mistake + 1),
                None => "the solution does not reach the goal".to_owned(),
            });
        }
        if made < move_keys(&goal.solution).len() {
            return Err(format!("the goal is already met after {made} of the solution's moves"));
        }
        Ok(format!("met after {made} moves"))
    }

    fn check_replay(&self, goal: &Goal) -> Result<String, String> {
        // `check_solution` reports a solution that can't be played.
        let (Ok(first), Ok(second)) = (self.attempt(&goal.solution), self.attempt(&goal.solution)) else {
            return Ok("nothing to replay".to_owned());
        };
        if first.timeline.digest() != second.timeline.digest() {
            return Err("the same moves lead to a different run".to_owned());
        }
        check_link(&first.timeline)
    }

    /// Checks that a learner who makes the mistake in `moves`, and then delivers the waiting messages, hears about it.
    fn check_told(&self, moves: &str) -> Result<String, Box<dyn Error>> {
        let mut driver = Driver::attempting(self.lesson, self.step, moves)?;
        for deliveries in 0..MAX_BLIND_MOVES {
            if driver.player.task().is_some_and(|it| it.feedback().is_some() || it.comment().is_some()) {
                return Ok(format!("gets feedback after {deliveries} more deliveries"));
            }
            let delivery = driver.moves().iter().find(|it| matches!(it.open.gesture, Gesture::Deliver(_)));
            let Some(key) = delivery.map(|it| it.key.clone()) else { break };
            driver.send(AttemptInput::Move(key))?;
            driver.play_out()?;
        }
        Err("gets no feedback once the waiting messages are delivered".into())
    }

    /// Checks that `moves` miss the goal and trigger the feedback of `mistake`, if one is given.
    fn check_miss(&self, goal: &Goal, moves: &str, mistake: Option<usize>) -> Result<String, String> {
        let mut result = self.attempt(moves)?;
        if self.meets(goal, &mut result)? {
            return Err(format!("reaches the goal after {} moves", result.moves_made));
        }
        match (mistake, result.mistake) {
            (Some(_), None) => Err("triggers no feedback".to_owned()),
            (Some(expected), Some(actual)) if actual != expected => {
                Err(format!("triggers the feedback of try {} instead", actual + 1))
            }
            (Some(_), _) if !result.remaining.is_empty() => {
                self.check_told(moves).map_err(|error| error.to_string())
            }
            _ => Ok("does not reach the goal".to_owned()),
        }
    }
}
