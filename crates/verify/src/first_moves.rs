//! Checks that tapping the most prominent thing on the stage doesn't lose a task without a lesson.

use std::sync::Arc;

use faultline_course::Lesson;
use faultline_course::runs::PrepareError;
use faultline_player::moves::{Move, move_keys};
use faultline_player::rehearsal::{Driver, attempt};
use faultline_player::task::{Adviser, Inquiry};
use faultline_scene::Gesture;

use crate::{LessonCheck, Report, step_subject};

/// The most moves for which a learner follows the system's normal course before the author has to explain the loss.
const MAX_NATURAL_MOVES: usize = 8;

/// The highest par of the puzzles that teach the gestures. In a longer one, the obvious move may just lose.
const MAX_OPENING_PAR: u32 = 5;

/// Checks the task of a lesson's step or of a short puzzle.
pub(super) fn check(lesson: &Arc<Lesson>, step: usize, report: &mut Report) {
    if lesson.steps[step].task.is_none()
        || lesson.puzzle.as_ref().and_then(|it| it.par).is_some_and(|par| par > MAX_OPENING_PAR)
    {
        return;
    }
    let result = match unfair_moves(lesson, step) {
        Ok(faults) if faults.is_empty() => Ok("the prominent moves are fair".to_owned()),
        Ok(faults) => Err(faults.join("; ")),
        Err(error) => Err(error.to_string()),
    };
    report.record(LessonCheck::FirstMovesAreFair, &step_subject(lesson, step), result);
}

fn unfair_moves(lesson: &Arc<Lesson>, step: usize) -> Result<Vec<String>, PrepareError> {
    let driver = Driver::attempting(lesson, step, "")?;
    let prominent = prominent_moves(driver.moves());
    // Several bubbles are a choice, but a newcomer takes a single one for an instruction.
    let may_lose = step > 0 || prominent.len() > 1 || lesson.puzzle.is_some();
    let solution = lesson.steps[step].goals.first().map(|goal| move_keys(&goal.solution)).unwrap_or_default();
    let (mut adviser, mut faults) = (Adviser::default(), vec![]);
    for key in prominent.into_iter().filter(|key| solution.first() != Some(key)) {
        let inquiry = Inquiry { step, repair: None, moves: vec![key.to_owned()] };
        let loses = attempt(lesson, step, key)?.mistake.is_some()
            || adviser
                .advise(lesson, &inquiry, usize::MAX)
                .is_some_and(|advice| advice.last_winnable.is_some());
        if loses && !may_lose {
            faults.push(format!(
                "`{key}` loses the first step; offer it later with `when`, or let the learner recover"
            ));
        } else if loses && !leads_to_feedback(lesson, step, key)? {
            faults.push(format!("`{key}` loses, and none of the goal's `tries` says why"));
        }
    }
    Ok(faults)
}

/// Returns the keys of the speech bubbles or, if there are none, of the waiting messages.
fn prominent_moves(moves: &[Move]) -> Vec<&str> {
    let keys = |is_wanted: fn(Gesture) -> bool| -> Vec<&str> {
        moves.iter().filter(|it| is_wanted(it.open.gesture)).map(|it| it.key.as_str()).collect()
    };
    let bubbles = keys(|gesture| matches!(gesture, Gesture::Request(..)));
    if bubbles.is_empty() { keys(|gesture| matches!(gesture, Gesture::Deliver(_))) } else { bubbles }
}

/// Returns `true` if a learner who starts with `first`, and lets the system take its course, gets the author's feedback.
fn leads_to_feedback(lesson: &Arc<Lesson>, step: usize, first: &str) -> Result<bool, PrepareError> {
    let mut moves = first.to_owned();
    for _ in 0..MAX_NATURAL_MOVES {
        let result = attempt(lesson, step, &moves)?;
        let Some(next) = result.remaining.first().filter(|_| result.mistake.is_none()) else {
            return Ok(result.mistake.is_some());
        };
        moves = format!("{moves}\n{next}");
    }
    Ok(false)
}
