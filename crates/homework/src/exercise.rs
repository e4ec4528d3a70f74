//! Grading code lab exercises by judging the submitted code again.

use faultline_i18n::{tr, trn};
use faultline_lab::exercise::{BUILTINS, Builtin, Exercise, builtin, reference_solutions};
use faultline_lab::judge::{Report, StageStatus, Verdict, judge};
use faultline_sim::{Run, link};

use crate::similarity::lexemes;
use crate::{CodeFingerprint, Fingerprint, Item, ItemSource, Mark, Outcome, Task};

/// Loads an exercise.
///
/// # Errors
///
/// Fails with a clause if there is no such exercise, or if the teacher's own file is invalid.
pub fn load_exercise(source: &ItemSource) -> Result<Exercise, String> {
    let exercise = match (&source.item, &source.file) {
        (Item::OwnExercise(_), Some(file)) => {
            return Exercise::parse(file).map_err(|error| error.to_string());
        }
        (Item::Exercise(slug), _) => builtin(slug).map(Builtin::exercise),
        _ => None,
    };
    exercise.ok_or_else(|| tr!("this version of Faultline has no such exercise").to_owned())
}

/// Returns the fingerprint of an exercise: its cluster, its stages, its code without the comments, and the judge's
/// behavior. It needs no interpreter.
///
/// # Errors
///
/// Fails as [`load_exercise`] does.
pub fn exercise_fingerprint(source: &ItemSource) -> Result<Fingerprint, String> {
    // The pattern names every field, so that a new one can't be left out.
    let Exercise {
        workload,
        nodes,
        topology,
        set,
        operations,
        mut stages,
        starter,
        invariant,
        slug: _,
        title: _,
        lesson: _,
        goal: _,
        text: _,
        hints: _,
    } = load_exercise(source)?;
    for stage in &mut stages {
        stage.name.clear();
        stage.search.iter_mut().for_each(|search| search.within = None);
    }
    // The judge's behavior is pinned for the built-in exercises. Any of them may reveal a change to another workload.
    let judge: Vec<&str> = match BUILTINS.iter().find(|it| it.exercise().workload == workload) {
        Some(builtin) => vec![builtin.digest],
        None => BUILTINS.iter().map(|builtin| builtin.digest).collect(),
    };
    let code = (lexemes(&starter), invariant.as_deref().map(lexemes));
    Ok(Fingerprint::of(&(workload, nodes, topology, set, operations, stages, code, judge)))
}

/// Judges a student's code on this thread, which needs a JavaScript interpreter.
pub fn grade_exercise(task: &Task) -> Mark {
    let mark = load_exercise(&task.source()).and_then(|exercise| {
        let run =
            |code| judge(&exercise, code, task.student.lab_variant()).map_err(|error| error.to_string());
        let report = run(&task.answer.code)?;
        let starter = needs_starter_report(&report).then(|| run(&exercise.starter)).transpose()?;
        Ok(mark_exercise(&exercise, task, &report, starter.as_ref()))
    });
    mark.unwrap_or_else(|reason| Mark::ungraded(&reason))
}

/// Returns `true` if the credit for `report` depends on how far the starter code gets with the same seed.
pub fn needs_starter_report(report: &Report) -> bool {
    report.verdict == Verdict::Failed && passed_stages(report) > 0
}

fn passed_stages(report: &Report) -> usize {
    report.stages.iter().filter(|stage| stage.status == StageStatus::Passed).count()
}

/// Turns the judge's final report on a task's code into a mark, with equal credit for every stage that it passes and
/// the starter code doesn't. Its link opens the failing run, or else just the code.
///
/// `starter` is the report on the starter code, if [`needs_starter_report`] asks for it.
pub fn mark_exercise(exercise: &Exercise, task: &Task, report: &Report, starter: Option<&Report>) -> Mark {
    if [Some(report), starter].into_iter().flatten().any(|it| it.verdict == Verdict::Undecided) {
        let mark =
            Mark::ungraded(&tr!("the code didn’t finish in time, perhaps because the computer was busy"));
        return Mark { link: review_link(exercise, task, report), ..mark };
    }
    let (passed, given) = (passed_stages(report), starter.map_or(0, passed_stages));
    let (total, code) = (report.stages.len(), task.answer.code.as_str());
    let mark = match (report.verdict, &report.failure, &report.error) {
        (Verdict::Passed, ..) => Mark::new(Outcome::Solved, tr!("Passes every stage.")),
        (_, Some(failure), _) => {
            let mut reason =
                tr!("Passes {passed} of {total} stages: {evidence}.", evidence = failure.headline);
            if given > 0 {
                reason.push(' ');
                reason += &trn!(
                    "The starter code passes {n} stage, which earns no points.",
                    "The starter code passes {n} stages, which earn no points.",
                    given
                );
            }
            let credit = if passed > given { (passed - given) as f64 / (total - given) as f64 } else { 0.0 };
            Mark { credit, ..Mark::new(Outcome::Unsolved, reason) }
        }
        (_, _, error) => {
            let message = error.as_ref().map_or("", |error| error.message.trim_end_matches('.'));
            Mark::new(Outcome::Unsolved, tr!("The code doesn’t load: {message}."))
        }
    };
    let fingerprint = CodeFingerprint::new(code, &exercise.starter);
    let references = reference_solutions().map(|solution| CodeFingerprint::new(solution, &exercise.starter));
    let reference_match = references.filter_map(|reference| reference.matches(&fingerprint)).max();
    Mark { link: review_link(exercise, task, report), fingerprint, reference_match, ..mark }
}

fn review_link(exercise: &Exercise, task: &Task, report: &Report) -> Option<String> {
    let run = match &report.failure {
        Some(failure) => Run { digest: u64::from_str_radix(&failure.trace, 16).ok(), ..failure.run.clone() },
        None => Run::new(exercise.scenario(&task.answer.code)),
    };
    let author: String = form_urlencoded::byte_serialize(task.student.as_str().as_bytes()).collect();
    let query = format!("student={author}&variant={}&hide=share", report.variant);
    let page = match &task.item {
        Item::OwnExercise(slug) => format!("lab/custom/?file={slug}&"),
        _ => format!("lab/{}/?", exercise.slug),
    };
    run.validate().is_ok().then(|| format!("{page}{query}#s={}", link::encode(&run)))
}
