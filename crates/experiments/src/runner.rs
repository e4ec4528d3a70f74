//! Trial scheduling and incremental execution.

use faultline_model::{Purpose, Rng};

use crate::report::build_report;
use crate::{Build, Experiment, Repeat, Report, Results, Trial};

/// The maximum number of trials that can be requested.
pub const MAX_TRIALS: u32 = 1_000_000;

/// The random stream that trial seeds are derived from. Changing the string changes every result.
const TRIAL_SEED: Purpose = Purpose::new("trial of an experiment");

/// An experiment with a trial count and a seed, which together determine every trial.
#[derive(Clone, Copy, Debug)]
pub struct Plan {
    /// The experiment to run.
    pub experiment: &'static Experiment,
    /// The requested number of trials per arm.
    pub trials: u32,
    pub seed: u64,
    build: Build,
}

impl Plan {
    /// Creates a plan, using the experiment's defaults where `trials` or `seed` is `None`. The trial count is
    /// clamped between 1 and [`MAX_TRIALS`].
    pub fn new(
        experiment: &'static Experiment,
        trials: Option<u32>,
        seed: Option<u64>,
        build: Build,
    ) -> Plan {
        let trials = trials.unwrap_or(experiment.trials).clamp(1, MAX_TRIALS);
        Plan { experiment, trials, seed: seed.unwrap_or(experiment.seed), build }
    }

    /// Returns the number of trials in one pass over the randomized arms.
    fn trials_per_round(&self) -> u64 {
        let multiplier = |repeat| match repeat {
            Repeat::Once => 0,
            Repeat::Times(times) => u64::from(times),
        };
        self.experiment.arms.iter().map(|arm| multiplier(arm.repeat)).sum()
    }

    fn deterministic_arm_count(&self) -> u64 {
        self.experiment.arms.iter().filter(|arm| arm.repeat == Repeat::Once).count() as u64
    }

    /// Returns the total number of trials across all arms.
    pub fn total_trials(&self) -> u64 {
        self.deterministic_arm_count() + self.trials_per_round() * u64::from(self.trials)
    }

    /// Maps a global trial index to an arm and an index within that arm. Arms are interleaved so that partial
    /// results cover all of them.
    fn locate(&self, trial_index: u64) -> (usize, u64) {
        let arms = self.experiment.arms.iter().enumerate();
        if trial_index < self.deterministic_arm_count() {
            let mut deterministic = arms.filter(|(_, arm)| arm.repeat == Repeat::Once);
            let (arm, _) =
                deterministic.nth(trial_index as usize).expect("index is below the deterministic arm count");
            return (arm, 0);
        }
        let rest = trial_index - self.deterministic_arm_count();
        let (round, mut offset) = (rest / self.trials_per_round(), rest % self.trials_per_round());
        for (index, arm) in arms {
            let Repeat::Times(times) = arm.repeat else { continue };
            let times = u64::from(times);
            if offset < times {
                return (index, round * times + offset);
            }
            offset -= times;
        }
        unreachable!("every offset within a round belongs to an arm")
    }

    /// Runs the trial with the given zero-based index and returns its measurements.
    pub fn run_trial(&self, index: u64) -> Vec<f64> {
        let (arm, ordinal) = self.locate(index);
        // Keep 53 bits so that the seed is exactly representable as a JavaScript number.
        let seed = Rng::new(self.seed, TRIAL_SEED, arm as u64, ordinal).next_u64() >> 11;
        let values = (self.experiment.trial)(&Trial {
            arm,
            seed,
            protocol: self.experiment.protocol,
            build: &self.build,
        });
        assert_eq!(values.len(), self.experiment.measures.len(), "{}", self.experiment.slug);
        values
    }
}

/// An experiment in progress.
#[derive(Debug)]
pub struct Runner {
    plan: Plan,
    completed: u64,
    /// Indexed by arm, then by measure, then by trial.
    values: Vec<Vec<Vec<f64>>>,
}

impl Runner {
    /// Creates a runner with no completed trials.
    pub fn new(plan: Plan) -> Runner {
        let arm = vec![vec![]; plan.experiment.measures.len()];
        Runner { plan, completed: 0, values: vec![arm; plan.experiment.arms.len()] }
    }

    /// Returns the number of completed trials and the total number of trials.
    pub fn progress(&self) -> (u64, u64) {
        (self.completed, self.plan.total_trials())
    }

    /// Runs up to `trials` more trials. Returns `true` if the experiment is complete.
    pub fn run_for(&mut self, trials: u64) -> bool {
        let end = self.completed.saturating_add(trials).min(self.plan.total_trials());
        while self.completed < end {
            let values = self.plan.run_trial(self.completed);
            self.record(&values);
        }
        self.completed == self.plan.total_trials()
    }

    /// Records the result of [`Plan::run_trial`] for the next trial. Results must be recorded in index order.
    pub fn record(&mut self, values: &[f64]) {
        let (arm, _) = self.plan.locate(self.completed);
        for (sample, &value) in self.values[arm].iter_mut().zip(values) {
            sample.push(value);
        }
        self.completed += 1;
    }

    /// Returns a report on the trials completed so far.
    pub fn report(&self) -> Report {
        build_report(&self.plan, &Results::new(self.values.clone()))
    }
}
