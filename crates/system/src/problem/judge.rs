//! Runs a design on a problem's seeds, in slices and at a bounded cost.

use std::hash::{Hash, Hasher};

use faultline_model::StableHasher;

use super::Problem;
use crate::file::Call;
use crate::{FileError, Report, Simulation, System, simulate};

/// The seeds on which a design must meet the objectives.
const SEEDS: [u64; 5] = [1, 2, 3, 4, 5];
/// The number of events at which a run fails. Known solutions need less than a tenth of it.
const MAX_EVENTS: u32 = 1_000_000;

/// The result of judging a design.
#[derive(Clone, Debug)]
pub struct Judgment {
    /// One sentence on why the design fails, or `None` if it passes.
    pub failure: Option<String>,
    /// The run that failed, or else the last seed's.
    pub report: Report,
}

/// One run that a design must pass.
#[derive(Debug)]
struct Trial {
    system: System,
    seed: u64,
    /// The start of the sentence that reports its failure.
    setting: String,
}

impl Trial {
    fn start(&self) -> Simulation {
        Simulation::new(&self.system, self.seed).with_event_limit(MAX_EVENTS)
    }
}

/// A check of a design that proceeds in slices. It stops at the first run that misses an objective.
#[derive(Debug)]
pub struct Judge {
    trials: Vec<Trial>,
    passed: usize,
    simulation: Simulation,
}

impl Judge {
    /// Starts the first run.
    ///
    /// # Errors
    ///
    /// Fails if the design breaks the rules; see [`Problem::check`].
    pub fn new(problem: &Problem, design: &System) -> Result<Judge, FileError> {
        problem.check(design)?;
        let trial = |seed| Trial { system: design.clone(), seed, setting: format!("On seed {seed},") };
        let mut trials = Vec::from(SEEDS.map(trial));
        // Otherwise a design could pass by never waiting for an optional call at all. This run comes second, so
        // that other mistakes aren't blamed on it.
        if !problem.optional.is_empty() {
            let names = problem.optional.join("` and `");
            let setting =
                format!("With no faults, requests should still get a reply from `{names}`, but then");
            trials.insert(1, Trial { system: healthy(design)?, seed: SEEDS[0], setting });
        }
        Ok(Judge { simulation: trials[0].start(), trials, passed: 0 })
    }

    /// Returns the share of the runs' simulated time that has passed, from 0 to 1.
    pub fn progress(&self) -> f64 {
        (self.passed as f64 + self.simulation.progress()) / self.trials.len() as f64
    }

    /// Runs about `events` more events. Returns the judgment once there is one.
    pub fn advance(&mut self, events: u32) -> Option<Judgment> {
        let report = self.simulation.advance(events)?;
        let failure =
            describe_failure(&report).map(|it| format!("{} {it}.", self.trials[self.passed].setting));
        match self.trials.get(self.passed + 1) {
            Some(next) if failure.is_none() => {
                (self.passed, self.simulation) = (self.passed + 1, next.start());
                None
            }
            _ => Some(Judgment { failure, report }),
        }
    }
}

impl Problem {
    /// Hashes what a judgment depends on, but none of the wording: the traffic, the faults, the objectives, the rules
    /// for a design, and the events and verdicts of two whole runs. Takes about as long as judging a design.
    pub fn fingerprint(&self) -> u64 {
        // The pattern names every field, so that a new one can't be left out.
        let Problem {
            fixed,
            optional,
            cacheable,
            max_age,
            deferrable,
            work,
            // The two designs are made from these.
            system: _,
            parts: _,
            blocking: _,
            smallest: _,
            slug: _,
            title: _,
            brief: _,
            takeaway: _,
            lessons: _,
        } = self;
        let (given, mut hasher) = (self.given(), StableHasher::new());
        let order: Vec<_> = work.iter().map(|it| &it.after).collect();
        let rules = (fixed, optional, cacheable, max_age, deferrable, order);
        let definition = (&given.file, rules, SEEDS, MAX_EVENTS);
        hasher.write(&serde_json::to_vec(&definition).expect("a system file has only string keys"));
        for design in [given, self.smallest_design()] {
            let report = simulate(&design, SEEDS[0]);
            (self.check(&design).is_ok(), report.digest).hash(&mut hasher);
            report.objectives.iter().for_each(|objective| objective.is_met.hash(&mut hasher));
        }
        hasher.finish()
    }
}

/// Returns the design without faults, and with every call required.
fn healthy(design: &System) -> Result<System, FileError> {
    let mut file = design.file.clone();
    file.faults.clear();
    let require = |calls: &mut Vec<Call>| calls.iter_mut().for_each(|call| call.optional = false);
    file.services.values_mut().for_each(|it| require(&mut it.calls));
    file.balancers.values_mut().for_each(|it| require(&mut it.calls));
    file.caches.values_mut().for_each(|it| require(&mut it.calls));
    System::new(file)
}

fn describe_failure(report: &Report) -> Option<String> {
    if let Some(stopped) = &report.stopped {
        return Some(stopped.replacen("The", "the", 1));
    }
    let missed = report.objectives.iter().find(|objective| !objective.is_met)?;
    let figure = match missed.name {
        "success" => "the success rate",
        "p50" => "the median latency",
        "p99" => "the p99 latency",
        "queue-delay" => "the longest wait in a queue",
        "stale-reads" => "the share of stale reads",
        "lost-writes" => "the number of lost writes",
        "duplicate-effects" => "the number of duplicate effects",
        "dead-letters" => "the number of messages that a queue gave up on",
        "degraded" => "the share of degraded requests",
        name => name,
    };
    let subject = missed.request_type.as_ref().map(|kind| format!(" of `{kind}`")).unwrap_or_default();
    Some(format!("{figure}{subject} was {}, and it must be {}", missed.actual, missed.target))
}
