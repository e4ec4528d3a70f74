//! Checks on interaction: a lesson's shape, the search of each open task, the outcome of each repair, and random play.

use std::sync::Arc;

use faultline_course::{Lesson, Repair, RepairOutcome, Step};
use faultline_player::rehearsal::attempt;
use faultline_player::still_staging;
use faultline_player::task::{
    Advice, Adviser, Inquiry, MAX_POSITIONS, prepare_job, prove_par, replay_attack,
};
use faultline_scene::{Node, Tone};

use super::consequences::{CONSEQUENCE_SECONDS, silent_faults};
use super::frames::{Part, Standard};
use super::impatient_play::play_impatiently;
use super::random_play::play_randomly;
use super::staging::check_stills;
use super::{LessonCheck, Report, step_subject};

/// The most steps that may be answered only from a list.
const MAX_LIST_STEPS: usize = 2;
/// The number of random attempts at an open task, and the most inputs in each.
const TASK_PLAYS: (u32, u64) = (200, 12);
/// The same for a playground, where time passes between inputs.
const PLAYGROUND_PLAYS: (u32, u64) = (30, 24);
/// The number of attempts at an open task that tap during its animations.
const IMPATIENT_PLAYS: u32 = 20;

/// Checks that a lesson is mostly played on the stage, on one scene, and ends in a playground.
pub(super) fn check_shape(lesson: &Lesson, report: &mut Report) {
    if !lesson.has_summary() {
        return;
    }
    let steps = &lesson.steps;
    let count = |kinds: &[&str]| steps.iter().map(Step::kind).filter(|kind| kinds.contains(kind)).count();
    let (listed, watched) = (count(&["prediction", "choice"]), count(&["walkthrough"]));
    let summary =
        format!("{listed} of {} steps are answered from a list, and {watched} only watched", steps.len());
    let is_balanced = listed <= MAX_LIST_STEPS && 2 * (listed + watched) <= steps.len();
    report.record(
        LessonCheck::StepsAreInteractive,
        "the lesson",
        if is_balanced { Ok(summary) } else { Err(summary) },
    );
    let ending = match steps.last().is_some_and(Step::has_dares) {
        true => Ok("ends with a playground".to_owned()),
        false => Err("expected a `playground` with dares".to_owned()),
    };
    report.record(LessonCheck::StepsAreInteractive, "the last step", ending);
    for index in 1..steps.len() {
        report.record(
            LessonCheck::StepsAreInteractive,
            &step_subject(lesson, index),
            check_colors(lesson, index),
        );
    }
}

/// Checks that the machines of a step have the colors that they had in the one before, unless its `cast` says otherwise.
fn check_colors(lesson: &Lesson, index: usize) -> Result<String, String> {
    let [Some((earlier_staging, earlier)), Some((staging, scene))] =
        [index - 1, index].map(|it| still_staging(lesson, it, false))
    else {
        return Ok("no stage".to_owned());
    };
    let step = &lesson.steps[index];
    let is_same = |a: &Node, b: &Node| a.key == b.key;
    let look = |casting: &faultline_course::Casting, node: &Node| {
        let parts = casting
            .parts
            .iter()
            .filter(|(key, _)| faultline_course::Casting::selects(key, &node.key, node.group));
        parts.rev().find_map(|(_, part)| part.color)
    };
    let is_recolored = |node: &&Node| {
        earlier.nodes.iter().any(|other| is_same(other, node))
            && look(&staging.casting, node) != look(&earlier_staging.casting, node)
            && step.casting.as_ref().and_then(|own| look(own, node)).is_none()
    };
    match scene.nodes.iter().find(is_recolored) {
        Some(node) => {
            Err(format!("{} changes color; repeat the earlier `cast`, or state the new one", node.key))
        }
        None => Ok("continues the scene".to_owned()),
    }
}

/// Checks a step's open task, repairs or playground.
pub(super) fn check_step(lesson: &Arc<Lesson>, index: usize, report: &mut Report) {
    let (step, subject) = (&lesson.steps[index], step_subject(lesson, index));
    if step.task.is_some() {
        let (name, result) = match lesson.puzzle {
            Some(_) => ("par", check_par(lesson)),
            None => ("search", check_search(lesson, index)),
        };
        report.record(LessonCheck::GoalsCanBeReached, &format!("{subject}, {name}"), result);
    }
    if step.has_dares() {
        report.record(
            LessonCheck::RunsAreWatchable,
            &format!("{subject}, faults"),
            check_consequences(lesson, index),
        );
    }
    for (option, Repair { outcome: claim, .. }) in
        step.repairs().iter().flat_map(|repairs| repairs.options.iter().enumerate())
    {
        let result =
            repair_outcome(lesson, index, option).and_then(|(outcome, detail)| match outcome == *claim {
                true => Ok(format!("{outcome:?}{detail}")),
                false => Err(format!("the outcome is {outcome:?}{detail}, not {claim:?}")),
            });
        report.record(LessonCheck::FixesHold, &format!("{subject}, repair {}", option + 1), result);
    }
}

/// Plays a step's open task or playground at random.
pub(super) fn check_play(lesson: &Arc<Lesson>, index: usize, percent: u32, report: &mut Report) {
    if lesson.steps[index].rules().is_some() {
        report.record(
            LessonCheck::AnyPlayWorks,
            &step_subject(lesson, index),
            check_random_play(lesson, index, percent),
        );
    }
}

/// Plays a step without waiting for its animations.
pub(super) fn check_impatient_play(lesson: &Arc<Lesson>, index: usize, percent: u32, report: &mut Report) {
    if let Some(result) = play_impatiently(lesson, index, (IMPATIENT_PLAYS * percent).div_ceil(100)) {
        report.record(
            LessonCheck::VerdictsMatchFrames,
            &step_subject(lesson, index),
            result.map(|()| "every frame agrees".to_owned()).map_err(|it| it.to_string()),
        );
    }
}

/// Searches a task to the end, and returns the first advice and the moves that its hints lead to.
fn follow_hints(lesson: &Lesson, step: usize, repair: Option<usize>) -> (Advice, Vec<String>) {
    let (mut adviser, mut inquiry) = (Adviser::default(), Inquiry { step, repair, moves: vec![] });
    let mut advise = |inquiry: &Inquiry| adviser.advise(lesson, inquiry, usize::MAX).unwrap_or_default();
    let first = advise(&inquiry);
    for _ in 0..first.fewest.unwrap_or_default() {
        let next = advise(&inquiry).next;
        inquiry.moves.extend(next);
    }
    (first, inquiry.moves)
}

/// Checks that the search exhausts a task, and that its hints win it in the player.
fn check_search(lesson: &Arc<Lesson>, step: usize) -> Result<String, String> {
    let (advice, moves) = follow_hints(lesson, step, None);
    if !advice.is_exhaustive {
        return Err(format!(
            "the task has more than {MAX_POSITIONS} positions; shrink its budget, or start later"
        ));
    }
    let summary = format!("{} positions, and the shortest win is [{}]", advice.positions, moves.join("; "));
    match attempt(lesson, step, &moves.join("\n")).map_err(|error| error.to_string())? {
        result if result.goal_met => Ok(summary),
        _ => Err(format!("{summary}, but it doesn't win in the player")),
    }
}

/// Checks a puzzle's par and variants, and that the player agrees with the search about each shortest win.
fn check_par(lesson: &Lesson) -> Result<String, String> {
    let proof = prove_par(lesson)?;
    let variants = (0..).map_while(|index| lesson.variant(index));
    for (puzzle, moves) in [lesson.clone()].into_iter().chain(variants).zip(&proof.wins) {
        let result = attempt(&Arc::new(puzzle), 0, &moves.join("\n")).map_err(|error| error.to_string())?;
        if !result.goal_met || result.moves_made != moves.len() {
            return Err(format!(
                "the shortest win is [{}], but it doesn't win in the player",
                moves.join("; ")
            ));
        }
    }
    Ok(proof.to_string())
}

/// Returns the outcome of the author's attack on a repair, and the evidence.
fn repair_outcome(lesson: &Lesson, step: usize, option: usize) -> Result<(RepairOutcome, String), String> {
    if replay_attack(lesson, step, option, "").map_err(|error| error.to_string())?.succeeds {
        return Ok((RepairOutcome::StillWorks, String::new()));
    }
    if prepare_job(lesson, step, option).map_err(|error| error.to_string())?.is_some() {
        return Ok((RepairOutcome::Useless, String::new()));
    }
    let (advice, moves) = follow_hints(lesson, step, Some(option));
    Ok((advice.repair_outcome(), format!(" ({} positions, attack [{}])", advice.positions, moves.join("; "))))
}

fn check_consequences(lesson: &Arc<Lesson>, index: usize) -> Result<String, String> {
    match silent_faults(lesson, index).map_err(|error| error.to_string())?.first() {
        Some(fault) => {
            Err(format!("no fault like {fault:?} has a visible consequence within {CONSEQUENCE_SECONDS} s"))
        }
        None => Ok(format!("every kind of fault can show within {CONSEQUENCE_SECONDS} s")),
    }
}

fn check_random_play(lesson: &Arc<Lesson>, index: usize, percent: u32) -> Result<String, String> {
    let (plays, inputs) =
        if lesson.steps[index].playground.is_some() { PLAYGROUND_PLAYS } else { TASK_PLAYS };
    let stills = play_randomly(lesson, index, (plays * percent).div_ceil(100), inputs)?;
    for still in &stills {
        match (&still.scene.banner, still.violations.first()) {
            (None, _) => return Err(format!("{} has no verdict", still.name)),
            // A playground's verdict is about the present, and it recovers from an earlier violation.
            (Some(banner), Some(property))
                if banner.tone == Tone::Good && lesson.steps[index].task.is_some() =>
            {
                return Err(format!(
                    "in {}, the verdict is `good` while `{property}` is violated",
                    still.name
                ));
            }
            _ => {}
        }
    }
    check_stills(&stills, Standard::of(lesson, Part::Step(index)))
}
