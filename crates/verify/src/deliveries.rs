//! Checks that a task's messages never vanish without an explanation.

use std::collections::BTreeSet;

use faultline_course::moves::Spent;
use faultline_course::{Lesson, Settings};
use faultline_model::{Purpose, Rng};
use faultline_player::futile::{Futility, futility};
use faultline_player::prepare::prepare_setup;

use crate::{LessonCheck, Report, step_subject};

const PLAYS: u32 = 30;
const MOVES_PER_PLAY: usize = 16;

/// Tries every delivery along `percent` of the random plays of a step's task.
pub(super) fn check(lesson: &Lesson, step: usize, percent: u32, report: &mut Report) {
    let Some(rules) = lesson.steps[step].task.as_ref().filter(|rules| !rules.waits.is_empty()) else {
        return;
    };
    // Another check reports a setup that fails.
    let Ok(setup) = prepare_setup(lesson, step, &Settings::default()) else { return };
    let (mut explained, mut silent) = (BTreeSet::new(), BTreeSet::new());
    for seed in 0..(PLAYS * percent).div_ceil(100) {
        let mut rng = Rng::new(seed.into(), Purpose::new("random play"), 0, 0);
        let (mut timeline, mut spent) =
            (setup.timeline.copy_until(setup.timeline.cursor()), Spent::default());
        for _ in 0..MOVES_PER_PLAY {
            let (world, moves) = (timeline.world(), rules.legal_moves(timeline.world(), &spent));
            for (event, why) in moves.iter().filter_map(|it| futility(it.gesture, world)) {
                match why {
                    Futility::Unexplained => silent.insert(event.variant),
                    _ => explained.insert(format!("{}: {}", event.variant, why.describe("it"))),
                };
            }
            let Some(last) = moves.len().checked_sub(1) else { break };
            let chosen = moves[rng.between(0, last as u64) as usize];
            spent = rules.spend(spent, world, chosen.gesture);
            if rules.perform(&mut timeline, chosen).is_err() {
                break;
            }
        }
    }
    let result = match silent.is_empty() {
        true => Ok(format!("explains [{}]", Vec::from_iter(explained).join("; "))),
        false => {
            Err(format!("a handler ignores {} without citing a rule", Vec::from_iter(silent).join(", ")))
        }
    };
    report.record(LessonCheck::IgnoredMessagesSayWhy, &step_subject(lesson, step), result);
}
