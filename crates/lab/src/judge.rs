//! Judges a solution to an exercise by trying to break it.
//!
//! Each stage runs its hostile scripts, seeded random runs, a guided exploration and a bounded search. The first
//! failure is shrunk, replayed as an ordinary run and explained step by step. Every bound is a count of events or states, so the report
//! depends only on the exercise, the code and the variant, and not on the machine or on how the work is sliced.
//! A watchdog can only make the verdict [`Verdict::Undecided`].
//!
//! The verdict comes only from replies and emitted events. The explanation also reads states and messages to find
//! the faulty call, which it repeats with tracing to find the line.
//!
//! ```
//! use faultline_lab::exercise::builtin;
//! use faultline_lab::judge::{Verdict, judge};
//!
//! let echo = builtin("echo").unwrap();
//! assert_eq!(judge(&echo.exercise(), echo.solution, 0).unwrap().verdict, Verdict::Passed);
//! ```

mod adversary;
mod coverage;
mod diagnosis;
mod example;
mod execution;
mod explain;
mod explorer;
mod narrator;
pub(crate) mod plan;
mod replay;
mod report;
mod scripted;
mod settle;
mod shrinker;
mod waiting;

use std::any::Any;
use std::fmt;

use faultline_check::{Counterexample, Search, SearchOutcome};
use faultline_i18n::{tr, trn};
use faultline_model::{Purpose, Rng, StableHasher};
use faultline_sim::{Run, Scenario, World};

pub use self::example::{Example, example};
pub(crate) use self::execution::LATENCY;
use self::execution::{Execution, Timing};
use self::explorer::Explorer;
use self::plan::Plan;
pub use self::report::{Failure, Report, StageReport, StageStatus, Step, Verdict};
use self::shrinker::Shrinker;
pub use crate::CodeError;
use crate::exercise::{Exercise, ExerciseError, FailureMode};
use crate::{ErrorKind, Node, inspect};

const ADVERSARY: Purpose = Purpose::new("lab adversary");
const EXPLORER: Purpose = Purpose::new("lab explorer");
/// The number of seeds for `node.random()` that a stage's random runs take turns with. Runs that share a seed also
/// share cached handler calls.
const SEEDS_PER_STAGE: u32 = 4;
/// The number of states that a search expands at a time.
const SEARCH_SLICE: u32 = 16;

/// Judges `source` all at once. See [`Judge::new`].
pub fn judge(exercise: &Exercise, source: &str, variant: u32) -> Result<Report, ExerciseError> {
    let mut judge = Judge::new(exercise, source, variant)?;
    while !judge.advance(u32::MAX) {}
    Ok(judge.report)
}

/// An incremental judgment of one solution.
pub struct Judge {
    exercise: Exercise,
    source: String,
    plans: Vec<Plan>,
    /// The index of the current stage.
    stage: usize,
    /// The current stage's initial state for each seed used so far.
    starts: Vec<Execution>,
    phase: Phase,
    digest: StableHasher,
    report: Report,
}

enum Phase {
    /// Running the stage's scripts and random runs.
    Testing,
    /// Extending the most unusual runs so far.
    Exploring(Box<Explorer>),
    /// Searching from the end of the given setup.
    Searching(Box<Search>, Box<Execution>),
    /// Shrinking a failure that occurred with the given seed index.
    Shrinking(Box<Shrinker>, u32),
}

impl Judge {
    /// Prepares to judge `source`. Each `variant` gives different random runs, and 0 is the default. Code that
    /// doesn't load gets the verdict [`Verdict::Invalid`] right away.
    ///
    /// # Errors
    ///
    /// Fails if the exercise is invalid, which is possible only if it didn't come from [`Exercise::parse`].
    pub fn new(exercise: &Exercise, source: &str, variant: u32) -> Result<Judge, ExerciseError> {
        let plans = plan::compile(exercise)?;
        let stage_report = |plan: &Plan| StageReport {
            name: plan.stage.name.clone(),
            status: StageStatus::NotRun,
            summary: tr!("not run").to_owned(),
            bounds: None,
            scripts: 0,
            runs: 0,
            explored: 0,
            states: 0,
        };
        let error = load_error(source);
        let report = Report {
            exercise: exercise.slug.clone(),
            variant,
            verdict: match &error {
                Some(error) if error.is_inconclusive() => Verdict::Undecided,
                Some(_) => Verdict::Invalid,
                None => Verdict::Running,
            },
            stages: plans.iter().map(stage_report).collect(),
            error,
            failure: None,
            digest: format!("{:016x}", 0),
        };
        let (exercise, source, digest) = (exercise.clone(), source.to_owned(), StableHasher::new());
        Ok(Judge { exercise, source, plans, stage: 0, starts: vec![], phase: Phase::Testing, digest, report })
    }

    /// Simulates about `budget` events, but always finishes the run in progress. Returns `true` once there's a verdict.
    pub fn advance(&mut self, budget: u32) -> bool {
        let mut spent = 0u64;
        while self.report.verdict == Verdict::Running && spent < u64::from(budget.max(1)) {
            spent += 1 + self.step() as u64;
        }
        if self.report.verdict != Verdict::Invalid {
            self.report.digest = format!("{:016x}", self.digest.state());
        }
        self.report.verdict != Verdict::Running
    }

    /// Returns the estimated fraction of the work that is done, from 0 to 1. It never decreases.
    pub fn progress(&self) -> f32 {
        let (mut done, mut total) = (0, 0);
        for (plan, report) in self.plans.iter().zip(&self.report.stages) {
            let max_states = plan.search.as_ref().map_or(0, |(_, bounds)| bounds.states);
            let all = plan.work(plan.scripts.len() as u32, plan.stage.runs, plan.stage.explore, max_states);
            let is_finished = report.status == StageStatus::Passed || self.report.verdict != Verdict::Running;
            done += if is_finished {
                all
            } else {
                plan.work(report.scripts, report.runs, report.explored, report.states).min(all)
            };
            total += all;
        }
        done as f32 / total as f32
    }

    /// Returns the report, which is complete once [`Judge::advance`] has returned `true`.
    pub fn report(&self) -> &Report {
        &self.report
    }

    /// Does one piece of work, and returns the number of events that it took.
    fn step(&mut self) -> usize {
        let plan = &self.plans[self.stage];
        match &mut self.phase {
            Phase::Shrinking(shrinker, _)
                if let Some((_, error)) = inspect::error(&shrinker.best.world)
                    && error.is_inconclusive() =>
            {
                (self.report.error, self.report.verdict) = (Some(error), Verdict::Undecided);
                self.show_status(tr!("undecided"));
                0
            }
            Phase::Testing => self.test(),
            Phase::Exploring(explorer) if explorer.is_done(plan) => {
                self.phase = Phase::Testing;
                self.start_search();
                0
            }
            Phase::Exploring(explorer) => {
                let (before, result) = (explorer.calls, explorer.step(plan));
                let (work, report) = (explorer.calls - before, &mut self.report.stages[self.stage]);
                report.explored = (explorer.calls as u32).min(plan.stage.explore);
                self.digest.write_word(work as u64);
                match result {
                    Err(failed) => self.start_shrinking(*failed, 0),
                    Ok(()) => self.show_status(tr!("searching…")),
                }
                work
            }
            Phase::Searching(search, _) => {
                let before = search.transition_count();
                let outcome = search.run_for(SEARCH_SLICE).cloned();
                let work = (search.transition_count() - before) as usize;
                self.report.stages[self.stage].states = search.progress().states;
                match outcome {
                    Some(outcome) => self.finish_search(&outcome),
                    None => self.show_status(tr!("searching…")),
                }
                work
            }
            Phase::Shrinking(shrinker, _) if !shrinker.is_done() => shrinker.step(plan),
            Phase::Shrinking(shrinker, seed_index) => {
                let scenario = scenario(&self.exercise, plan, &self.source, self.report.variant, *seed_index);
                let failure = explain::explain(&shrinker.best, scenario, plan);
                self.digest.write_word(shrinker.best.world.fingerprint());
                self.digest.write_word(failure.run.length.into());
                let report = &mut self.report.stages[self.stage];
                report.summary = explain::summarize(&shrinker.best, &failure);
                report.status = StageStatus::Failed;
                (self.report.failure, self.report.verdict) = (Some(failure), Verdict::Failed);
                0
            }
        }
    }

    /// Plays the stage's script or random run with the given index to its end. Also returns the index of its seed.
    fn play(&mut self, is_scripted: bool, index: u32) -> (u32, Execution) {
        let seed_index = if is_scripted { 0 } else { index % SEEDS_PER_STAGE };
        let mut execution = self.start(seed_index);
        let plan = &self.plans[self.stage];
        if is_scripted {
            scripted::play(&mut execution, &plan.scripts[index as usize]);
        } else {
            let rng = Rng::new(self.report.variant.into(), ADVERSARY, self.stage as u64, index.into());
            adversary::attack(&mut execution, plan, rng);
        }
        settle::settle(&mut execution, plan);
        (seed_index, execution)
    }

    /// Runs the stage's next script or random run, or moves on if there are none left.
    fn test(&mut self) -> usize {
        let StageReport { scripts, runs, .. } = self.report.stages[self.stage];
        let is_scripted = (scripts as usize) < self.plans[self.stage].scripts.len();
        if !is_scripted && runs == self.plans[self.stage].stage.runs {
            let rng = Rng::new(self.report.variant.into(), EXPLORER, self.stage as u64, 0);
            let explorer = Explorer::new(self.start(0), &self.plans[self.stage], rng);
            self.phase = Phase::Exploring(Box::new(explorer));
            return 0;
        }
        self.show_status(tr!("testing…"));
        let (seed_index, execution) = self.play(is_scripted, if is_scripted { scripts } else { runs });
        let work = execution.trace.len();
        self.digest.write_word(execution.world.fingerprint());
        self.digest.write_word(work as u64);
        match execution.violation {
            Some(_) => self.start_shrinking(execution, seed_index),
            None if is_scripted => self.report.stages[self.stage].scripts += 1,
            None => self.report.stages[self.stage].runs += 1,
        }
        work
    }

    /// Returns the current stage's initial state for one of its seeds.
    fn start(&mut self, seed_index: u32) -> Execution {
        let plan = &self.plans[self.stage];
        while self.starts.len() <= seed_index as usize {
            let index = self.starts.len() as u32;
            let scenario = scenario(&self.exercise, plan, &self.source, self.report.variant, index);
            let world: Box<dyn Any> = crate::build(&scenario).expect("the plan is valid").fork_for_search();
            let mut start = Execution::new(*world.downcast::<World<Node>>().expect("it's the lab's world"));
            if plan.stage.allows(FailureMode::Reorder) {
                start.timing = Timing::Arbitrary;
            }
            self.starts.push(start);
        }
        self.starts[seed_index as usize].clone()
    }

    fn start_search(&mut self) {
        let mut execution = self.start(0);
        let Some((setup, bounds)) = &self.plans[self.stage].search else { return self.pass_stage(None) };
        scripted::play(&mut execution, setup);
        if execution.violation.is_some() {
            return self.start_shrinking(execution, 0);
        }
        // This fails only if the setup leaves a request's node down, and then there's nothing to search.
        match Search::new(&execution.world, None, bounds.clone()) {
            Ok(search) => self.phase = Phase::Searching(Box::new(search), Box::new(execution)),
            Err(_) => self.pass_stage(None),
        }
    }

    fn finish_search(&mut self, outcome: &SearchOutcome) {
        let Phase::Searching(search, setup) = std::mem::replace(&mut self.phase, Phase::Testing) else {
            return;
        };
        let states = search.progress().states;
        self.digest.write_word(states.into());
        if let SearchOutcome::Found(counterexample) = outcome
            && let Some(failed) = self.reproduce(*setup, counterexample)
        {
            return self.start_shrinking(failed, 0);
        }
        let within = self.plans[self.stage].stage.search.as_ref().and_then(|search| search.within.as_ref());
        let is_exhausted = *outcome == SearchOutcome::Exhausted;
        let summary = match within {
            Some(bounds) if is_exhausted => tr!("no violation within {bounds}"),
            None if is_exhausted => tr!("no violation in all {states} states within the bounds"),
            _ => tr!("no violation in the first {states} states"),
        };
        self.report.stages[self.stage].bounds = Some(search.bounds().describe());
        self.pass_stage(Some(summary));
    }

    /// Replays a search's counterexample, with natural timing if possible. Returns `None` if no timing allows it,
    /// which happens if it needs a disk write to take longer than the disk's latency.
    fn reproduce(&mut self, mut untimed: Execution, counterexample: &Counterexample) -> Option<Execution> {
        let timers_fire_early = self.plans[self.stage].stage.allows(FailureMode::EarlyTimers);
        untimed.timing = Timing::Instant;
        for action in &counterexample.actions {
            if let Some(step) = untimed.move_for(action, timers_fire_early) {
                untimed.make(&step);
            }
        }
        let mut timed = self.start(0);
        timed.timing = Timing::Arbitrary;
        untimed.moves.iter().for_each(|step| timed.make(step));
        [timed, untimed].into_iter().find(|execution| execution.violation.is_some())
    }

    fn start_shrinking(&mut self, failed: Execution, seed_index: u32) {
        let shrinker = Shrinker::new(self.start(seed_index), failed);
        self.phase = Phase::Shrinking(Box::new(shrinker), seed_index);
        self.show_status(tr!("broken; shrinking the run…"));
    }

    fn show_status(&mut self, summary: &str) {
        let report = &mut self.report.stages[self.stage];
        report.status = StageStatus::Running;
        summary.clone_into(&mut report.summary);
    }

    /// Ends the current stage, and summarizes it by its most thorough test.
    fn pass_stage(&mut self, search_summary: Option<String>) {
        let report = &mut self.report.stages[self.stage];
        report.status = StageStatus::Passed;
        report.summary = search_summary.unwrap_or_else(|| match report.runs {
            _ if report.explored > 0 => {
                tr!("no violation in {events} explored events", events = report.explored)
            }
            0 => trn!("{n} scripted run passed", "{n} scripted runs passed", report.scripts),
            runs => trn!("{n} random run passed", "{n} random runs passed", runs),
        });
        self.starts.clear();
        self.stage += 1;
        if self.stage == self.plans.len() {
            self.report.verdict = Verdict::Passed;
        }
    }
}

impl fmt::Debug for Judge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Judge").field("report", &self.report).finish_non_exhaustive()
    }
}

fn scenario(exercise: &Exercise, plan: &Plan, source: &str, variant: u32, seed_index: u32) -> Scenario {
    let seed = u64::from(variant) * u64::from(SEEDS_PER_STAGE) + u64::from(seed_index);
    plan::scenario(exercise, &plan.stage, source, seed)
}

fn load_error(source: &str) -> Option<CodeError> {
    if source.len() > Run::MAX_VALUE_BYTES {
        let message = tr!("The code is longer than {max} KB", max = Run::MAX_VALUE_BYTES / 1_024);
        return Some(CodeError::new(ErrorKind::Memory, message, None));
    }
    crate::compile(source).err()
}
