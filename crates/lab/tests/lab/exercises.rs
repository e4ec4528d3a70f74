//! Judges every built-in exercise's starter code, solutions and wrong solutions.
//!
//! A file named `solution*.js` must pass. Each entry in `wrong-solutions.diff` must fail in the way that its comment says:
//! `// Breaks <property> in <stage>: <reason>`, where ` in <stage>` is optional. The stages before that one are skipped.

use std::fs;
use std::hash::{Hash, Hasher};
use std::path::PathBuf;

use faultline_lab::exercise::{BUILTINS, Builtin, Exercise, Stage, builtin};
use faultline_lab::judge::{Failure, Report, StageStatus, Verdict, judge};
use faultline_model::StableHasher;
use faultline_sim::Timeline;

use crate::{causes, wrong_solutions};

/// Defines one test per exercise.
macro_rules! exercises {
    ($($(#[$attribute:meta])* $name:ident),+ $(,)?) => {
        $(#[test]
        $(#[$attribute])*
        fn $name() {
            check(builtin(&slug(stringify!($name))).expect("the exercise is built in"));
        })+

        #[test]
        fn every_exercise_is_tested() {
            let slugs: Vec<&str> = BUILTINS.iter().map(|builtin| builtin.slug).collect();
            assert_eq!(slugs, [$(slug(stringify!($name))),+]);
        }
    };
}

exercises! {
    echo,
    unique_ids,
    broadcast,
    exactly_once,
    counter,
    causal_chat,
    register,
    fenced_lock,
    two_phase_commit,
    leader_election,
    paxos,
    #[ignore = "slow"]
    full_searches_replicated_log,
}

fn slug(test: &str) -> String {
    test.trim_start_matches("full_searches_").replace('_', "-")
}

#[test]
fn an_edit_must_match_exactly_once() {
    let apply = |entry: &str| wrong_solutions::apply(entry, "a\n\n// Comment.\nb\na\n");
    assert_eq!(apply("// Why.\n-a\n+c\n b\n\n a\n+d").unwrap(), "// Why.\nc\nb\na\nd\n");
    assert_eq!(apply("-c").unwrap_err(), "expected 1 match, found 0, for:\n-c");
    assert_eq!(apply("-a").unwrap_err(), "expected 1 match, found 2, for:\n-a");
    assert!(apply("+c").is_err() && apply("b").is_err());
}

fn check(builtin: &Builtin) {
    let exercise = builtin.exercise();
    assert_eq!(exercise.slug, builtin.slug);
    assert!(exercise.hints.len() >= 2 && exercise.lesson.is_some(), "expected hints and a lesson");
    let mut digest = StableHasher::new();
    expect_failure(&exercise, "the starter code", &exercise.starter).digest.hash(&mut digest);
    let folder = format!("{:02}-{}", builtin.number, builtin.slug);
    for (name, source) in solutions(&folder) {
        let mut exercise = exercise.clone();
        // Exploring is what takes time, so only the reference solution gets all of it.
        if name != "solution.js" {
            exercise.stages.iter_mut().for_each(|stage| stage.explore /= 5);
        }
        let report = judge(&exercise, &source, 0).unwrap();
        assert_eq!(report.verdict, Verdict::Passed, "{name}: {}", describe(&report));
        if name == "solution.js" {
            report.digest.hash(&mut digest);
        }
    }
    let wrong_solutions = wrong_solutions::load(&folder);
    assert!(wrong_solutions.len() >= 2, "expected at least two wrong solutions");
    for (name, source) in wrong_solutions {
        let claim = source.strip_prefix("// Breaks ").and_then(|rest| rest.split_once(':'));
        let (claim, _) = claim.unwrap_or_else(|| panic!("{name} doesn't say what it breaks"));
        let stage = claim.split_once(" in ").map(|(_, stage)| stage);
        let report = expect_failure(&skip_to(&exercise, stage), &name, &source);
        let property = &report.failure.as_ref().unwrap().property;
        let stage = &report.stages.iter().find(|stage| stage.status == StageStatus::Failed).unwrap().name;
        let found = if claim.contains(" in ") { format!("{property} in {stage}") } else { property.clone() };
        assert_eq!(found, claim, "{name}: {}", describe(&report));
        causes::check(builtin.slug, &name, &source, report.failure.as_ref().unwrap());
        report.digest.hash(&mut digest);
    }
    check_digest(builtin, &folder, &format!("{:016x}", digest.finish()));
}

/// Compares the judge's behavior with the pinned one, from which assignments learn that their grades could change.
fn check_digest(builtin: &Builtin, folder: &str, digest: &str) {
    if digest != builtin.digest && std::env::var_os("FAULTLINE_UPDATE_DIGESTS").is_some() {
        return fs::write(path_of(folder).join("DIGEST"), format!("{digest}\n")).unwrap();
    }
    assert_eq!(
        digest, builtin.digest,
        "if this change is intentional, run `cargo xtask test --update-digests lab`"
    );
}

fn path_of(folder: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../content/exercises").join(folder)
}

/// Returns the exercise without the work that precedes `stage`. Stages are independent, so whatever fails this
/// exercise fails the whole one too.
fn skip_to(exercise: &Exercise, stage: Option<&str>) -> Exercise {
    let mut exercise = exercise.clone();
    let skipped = exercise.stages.iter().position(|it| Some(it.name.as_str()) == stage).unwrap_or(0);
    // Empty stages stay in the list, because a stage's position seeds its random runs.
    for stage in &mut exercise.stages[..skipped] {
        *stage = Stage {
            name: stage.name.clone(),
            scripts: vec![String::new()],
            liveness: false,
            ..Stage::default()
        };
    }
    exercise
}

fn expect_failure(exercise: &Exercise, name: &str, source: &str) -> Report {
    let report = judge(exercise, source, 0).unwrap();
    assert_eq!(report.verdict, Verdict::Failed, "{name}: {}", describe(&report));
    check_replay(name, report.failure.as_ref().unwrap());
    report
}

/// Checks that an ordinary timeline replays the failure, and ends in a state that shows the same evidence.
fn check_replay(name: &str, failure: &Failure) {
    failure.run.validate().unwrap();
    let world = faultline_lab::build(&failure.run.scenario).unwrap();
    let timeline = Timeline::restore(&failure.run, world).unwrap();
    assert_eq!(timeline.digest_hex(), failure.trace, "{name}");
    assert!(failure.steps.is_sorted_by_key(|step| step.event), "{name}");
    assert!(failure.steps.iter().all(|step| (1..=timeline.len()).contains(&step.event)), "{name}");
    // Floods and budgets are the judge's own properties.
    if !failure.property.starts_with("message-") {
        let verdicts = timeline.world().verdicts();
        let verdict = verdicts.iter().find(|verdict| verdict.property == failure.property).unwrap();
        assert_eq!((verdict.holds, &verdict.reason), (false, &failure.evidence), "{name}");
    }
}

/// Returns the name and contents of each correct solution in an exercise's folder.
fn solutions(folder: &str) -> Vec<(String, String)> {
    let entries = fs::read_dir(path_of(folder)).unwrap();
    let mut files: Vec<(String, String)> = entries
        .map(Result::unwrap)
        .filter(|entry| entry.file_name().to_string_lossy().starts_with("solution"))
        .map(|entry| (entry.file_name().into_string().unwrap(), fs::read_to_string(entry.path()).unwrap()))
        .collect();
    files.sort();
    files
}

fn describe(report: &Report) -> String {
    let failure = report.failure.as_ref().map(|failure| (&failure.headline, &failure.steps));
    format!("{:#?}", (&report.error, &report.stages, failure))
}
