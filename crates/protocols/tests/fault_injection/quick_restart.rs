//! Checks that a quick restart counts as a failure.
//!
//! A node that comes back before any timeout has expired is still trusted with everything that it has forgotten.
//! If a protocol survives the loss of a node's disk when the others notice, it must also survive it when they don't.
//! This holds whatever `assumptions.txt` says about disks.
//!
//! Some slow restarts are harmful only along with a second fault, which these runs don't have. A golden script named
//! `<role>-loses-disk.txt` can show that instead.

use faultline_model::Duration;

use crate::case::Case;
use crate::claims::Spec;
use crate::run::Outcome;
use crate::shrink::shrink;

/// A downtime that outlasts every default timeout and lease.
const SLOW: Duration = Duration::secs(40);

/// Returns a script for each way in which a role's quick restart fails and none of its slow restarts does.
pub fn failures(spec: &Spec) -> Vec<String> {
    let seeds = || crate::seeds().step_by(2).filter(|_| !spec.claims.is_empty());
    let cases = || seeds().map(|seed| Case::with_one_quick_restart(spec, seed));
    let (mut seen, mut scripts) = (vec![], vec![]);
    for case in cases() {
        let Outcome { failure: Some(failure), restarted_role, .. } = case.run(spec) else { continue };
        let is_known_unsafe = restarted_role.is_some_and(|role| has_slow_counterexample(spec, role));
        if is_known_unsafe || seen.contains(&(failure.clone(), restarted_role)) {
            continue;
        }
        let fails_alike = |case: &Case| {
            let outcome = case.run(spec);
            outcome.failure.as_ref() == Some(&failure) && outcome.restarted_role == restarted_role
        };
        let variants = cases().map(|other| Case { steps: other.steps, ..case.clone() });
        let mut slow_cases = [case.clone()].into_iter().chain(variants).map(|case| case.with_downtime(SLOW));
        if !slow_cases.any(|case| fails_alike(&case)) {
            // With other settings, it might fail after a slow restart too.
            let shrunk =
                shrink(case.clone(), |simpler| simpler.scenario == case.scenario && fails_alike(simpler));
            scripts.push(shrunk.script(spec));
            seen.push((failure, restarted_role));
        }
    }
    scripts
}

fn has_slow_counterexample(spec: &Spec, role: &str) -> bool {
    let folder = spec.info.slug.replace('-', "_");
    let path = format!("{}/src/{folder}/scripts/{role}-loses-disk.txt", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(path).is_ok_and(|script| {
        script.contains(&format!("run {SLOW}\nrestart ")) && script.contains("expect violated")
    })
}
