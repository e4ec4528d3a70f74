//! Fault injection over the whole catalog.
//!
//! Every protocol is run with random knobs, cluster sizes, operations and faults. No run may panic or
//! livelock. Each of the protocol's [`Claim`]s must hold in every run that meets the claim's assumptions,
//! which `assumptions.txt` declares. A failing run is shrunk and printed as a script for `faultline run`.
//!
//! Three more checks compare a run with its twin: without clock jumps (in [`run`]), without duplicates
//! ([`duplication`]), and with a slow restart in place of a quick one ([`quick_restart`]).
//!
//! `FAULTLINE_SEEDS` is `all`, a number of runs per protocol, or a range of seeds such as `200..10000`. This is
//! a separate test binary so that a long soak doesn't rerun the other tests.

mod actions;
mod case;
mod claims;
mod duplication;
mod quick_restart;
mod random;
mod run;
mod shrink;

use std::collections::BTreeSet;
use std::ops::Range;

use faultline_sim::{Scenario, Script, Timeline, VERBS};

use crate::case::Case;
use crate::claims::{Claim, Goal, Spec};
use crate::run::{Failure, Outcome};

/// The number of runs per protocol in the full tier.
const ALL_SEEDS: u64 = 200;
/// The number of runs per protocol by default.
const SAMPLE_SEEDS: u64 = 48;

macro_rules! survives_faults {
    ($($module:ident $protocol:ident $slug:literal;)+) => {$(
        mod $module {
            #[test]
            fn keeps_its_claims() {
                crate::check(&crate::claims::load($slug));
            }

            #[test]
            fn duplicates_do_not_multiply() {
                crate::assert_no_failures(&crate::duplication::failures(&crate::claims::load($slug)));
            }

            #[test]
            fn quick_restart_is_no_worse_than_slow() {
                crate::assert_no_failures(&crate::quick_restart::failures(&crate::claims::load($slug)));
            }
        }
    )+};
}

faultline_protocols::every_protocol!(survives_faults);

#[allow(clippy::disallowed_methods, reason = "it selects which runs to try, and doesn't affect any of them")]
fn seeds() -> Range<u64> {
    let Ok(text) = std::env::var("FAULTLINE_SEEDS") else { return 0..SAMPLE_SEEDS };
    if text == "all" {
        return 0..ALL_SEEDS;
    }
    let (start, end) = text.split_once("..").unwrap_or(("0", &text));
    let number =
        |text: &str| text.parse().expect("FAULTLINE_SEEDS is `all`, a number or a range such as 200..1000");
    number(start)..number(end)
}

fn assert_no_failures(scripts: &[String]) {
    assert!(scripts.is_empty(), "\n\n{}", scripts.join("\n"));
}

/// Runs all seeds, and reports the first run that fails in each distinct way.
fn check(spec: &Spec) {
    let mut failures: Vec<Failure> = vec![];
    let mut reports = vec![];
    let mut checked = vec![0; spec.claims.len()];
    for seed in seeds() {
        let case = Case::generate(spec, seed);
        let outcome = case.run(spec);
        outcome.checked.iter().for_each(|&claim| checked[claim] += 1);
        if let Some(failure) = outcome.failure.filter(|failure| !failures.contains(failure)) {
            println!("{}, seed {seed}: {failure}", spec.info.slug);
            reports.push(case.shrink(spec, &failure).script(spec));
            failures.push(failure);
        }
    }
    assert_no_failures(&reports);
    for (claim, runs) in spec.claims.iter().zip(checked) {
        println!("{}: {} checked in {runs} of {} runs", spec.info.slug, claim.goal, seeds().count());
        assert!(runs >= seeds().count() / 25, "the assumptions of {} held in only {runs} runs", claim.goal);
    }
}

#[test]
fn every_kind_of_action_takes_effect() {
    let mut missing: BTreeSet<&str> = VERBS.iter().copied().filter(|verb| *verb != "skip").collect();
    for slug in ["paxos", "last-writer-wins", "request-chain", "raft", "mapreduce"] {
        let spec = claims::load(slug);
        for seed in 0..ALL_SEEDS {
            if missing.is_empty() {
                return;
            }
            let Outcome { verbs, .. } = Case::generate(&spec, seed).run(&spec);
            missing.retain(|verb| !verbs.contains(verb));
        }
    }
    assert!(missing.is_empty(), "never applied: {missing:?}");
}

/// Finds and shrinks a run in which `goal` fails, then replays its script. Returns the failing statement.
fn find_and_replay(spec: &Spec, goal: &Goal) -> Option<String> {
    let failure = Failure::Unmet(goal.clone());
    let mut cases = (0..5_000).map(|seed| Case::generate(spec, seed));
    let case = cases.find(|case| case.run(spec).failure.as_ref() == Some(&failure));
    let case = case.unwrap_or_else(|| panic!("{goal} never failed in {}", spec.info.slug));
    let shrunk = case.clone().shrink(spec, &failure);
    assert!(shrunk.steps.len() < case.steps.len());
    let script = Script::parse(&shrunk.script(spec)).expect("a valid script");
    let scenario = script.scenario(Scenario::default());
    let world = faultline_catalog::build(&scenario).expect("a valid scenario");
    let mut timeline = Timeline::new(scenario, world);
    let error = script.run(&mut timeline).err().map(|failure| failure.statement);
    assert_eq!(timeline.digest(), shrunk.run(spec).digest, "the script replays the same run");
    error
}

/// Uses the protocols' rule switches as ready-made mutants.
#[test]
fn detects_disabled_rule() {
    for (slug, rule, property) in claims::MUTANTS {
        let mut spec = claims::load(slug);
        let goal = Goal::Safety(property);
        spec.claims.retain(|claim| claim.goal == goal);
        spec.claims[0].knobs.insert(rule, vec!["off"]);
        assert_eq!(find_and_replay(&spec, &goal), Some(format!("expect holds {property}")));
    }
}

#[test]
fn detects_failure_to_recover() {
    let mut spec = claims::load(claims::NEVER_RECOVERS);
    spec.claims = vec![Claim::strict(Goal::Progress, &spec.info)];
    assert!(find_and_replay(&spec, &Goal::Progress).is_some_and(|line| line.starts_with("expect")));
}

#[test]
fn detects_use_of_the_time_of_day() {
    let spec = Spec { reads_time_of_day: false, ..claims::load("last-writer-wins") };
    let mut failures = (0..ALL_SEEDS).map(|seed| Case::generate(&spec, seed).run(&spec).failure);
    assert!(failures.any(|failure| failure == Some(Failure::ReadsTimeOfDay)));
}

#[test]
fn detects_unnoticed_restart() {
    let mut spec = claims::load("kafka");
    spec.claims.retain(|claim| claim.goal == Goal::Safety("acknowledged-records-durable"));
    spec.claims[0].knobs.insert("broker-epochs", vec!["off"]);
    assert!(!quick_restart::failures(&spec).is_empty());
}
