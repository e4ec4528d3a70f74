//! Runs an experiment in time slices.

use faultline_catalog as catalog;
use faultline_experiments::{Plan, Runner, find};
use faultline_sim::{AnyWorld, Scenario};

use super::message::{ExperimentProgress, ExperimentRequest, Response};
use super::search::now_ms;

/// A running experiment.
pub struct ExperimentJob {
    runner: Runner,
    start_ms: f64,
}

impl ExperimentJob {
    /// Fetches the experiment's protocol and starts the job.
    pub async fn start(request: &ExperimentRequest) -> Result<ExperimentJob, String> {
        let experiment = find(&request.slug).ok_or("unknown experiment")?;
        catalog::fetch(experiment.protocol).await.map_err(|error| error.to_string())?;
        let plan = Plan::new(experiment, request.trials, request.seed, build);
        Ok(ExperimentJob { runner: Runner::new(plan), start_ms: now_ms() })
    }

    /// Runs for about `millis` milliseconds. Returns `true` if all trials are complete.
    pub fn run_for(&mut self, millis: f64) -> bool {
        let deadline = now_ms() + millis;
        loop {
            if self.runner.run_for(1) {
                return true;
            }
            if now_ms() >= deadline {
                return false;
            }
        }
    }

    /// Returns the results so far.
    pub fn progress(&self) -> Response {
        let (done, count) = self.runner.progress();
        let millis = now_ms() - self.start_ms;
        Response::Experiment(Box::new(ExperimentProgress {
            done,
            count,
            millis,
            report: self.runner.report(),
        }))
    }
}

fn build(scenario: &Scenario) -> Result<Box<dyn AnyWorld>, String> {
    catalog::build(scenario).map_err(|error| error.to_string())
}
