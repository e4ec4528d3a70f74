//! The code lab's jobs: judging a solution, and rehearsing a run before the page executes it.
//!
//! A program can get stuck inside one of the interpreter's built-in functions, where no step budget applies.
//! Only terminating the worker stops it, so all code runs here first.

use faultline_catalog as catalog;
use faultline_chunk::chunk;
use faultline_lab::Config;
use faultline_lab::exercise::Exercise;
use faultline_lab::judge::{CodeError, Judge, Report};
use faultline_sim::{Action, AnyWorld, Restorer, Run};
use serde::{Deserialize, Serialize};

use super::interpreter;
use super::job::SlicedJob;
use super::message::Response;
use super::search::now_ms;
use crate::ui::tr;

/// The number of events to judge between checks of the clock.
const BATCH_EVENTS: u32 = 200;
/// The time limit for a rehearsal, in milliseconds. The page replays the same run without yielding.
const MAX_REHEARSAL_MS: f64 = 5_000.0;
/// The number of events for which a rehearsal continues past the end of its run.
const EXTRA_EVENTS: u32 = 60;

/// A job for the lab's worker.
#[derive(Serialize, Deserialize)]
pub enum LabRequest {
    /// Judge a solution.
    Judge { exercise: Box<Exercise>, source: String, variant: u32 },
    /// Replay a run, then send each node some requests, to find out whether its code is safe for the page.
    Rehearse(Box<Run>),
}

/// A message from the lab's worker. Each one also shows that the worker isn't stuck.
#[derive(Serialize, Deserialize)]
pub enum LabResponse {
    /// The job is still running.
    Working,
    /// The handler that starts at this line is about to run. `None` means that calls are no longer reported.
    Entering(Option<u32>),
    /// The fraction of the judging that is done, and the results so far.
    Judging(f32, Box<Report>),
    Judged(Box<Report>),
    Rehearsed,
    Failed(LabError),
}

/// The reason that a job failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum LabError {
    /// The code doesn't load, or had to be stopped.
    Code(CodeError),
    /// Something other than the code is at fault. Holds a clause to embed in a sentence.
    Other(String),
}

impl LabResponse {
    pub(super) fn encode(&self) -> Response {
        serde_json::to_string(self).map_or_else(|error| Response::Failed(error.to_string()), Response::Lab)
    }
}

chunk! { lab: fn load_job(request: String) -> Result<Box<dyn SlicedJob>, String> { new_job(&request) } }

fn new_job(request: &str) -> Result<Box<dyn SlicedJob>, String> {
    let request = serde_json::from_str(request).map_err(|error| error.to_string())?;
    interpreter::report_calls();
    Ok(Box::new(Phase::Ready(request)))
}

/// Fetches the interpreter and starts the job for a [`LabRequest`] in JSON.
pub async fn start(request: String) -> Result<Box<dyn SlicedJob>, String> {
    interpreter::install().await?;
    load_job(request).await.map_err(|error| error.to_string())?
}

enum Phase {
    /// Everything has been fetched. Reported before any code runs, so that the page can start its watchdog.
    Ready(LabRequest),
    Loading(LabRequest),
    Judging(Box<Judge>),
    /// Replaying the run. Holds the time at which to give up.
    Replaying(Box<Restorer>, f64),
    Done,
}

impl Phase {
    fn load(request: LabRequest) -> Result<Phase, LabError> {
        let other = |error: &dyn std::error::Error| LabError::Other(error.to_string());
        match request {
            LabRequest::Judge { exercise, source, variant } => {
                let judge = Judge::new(&exercise, &source, variant).map_err(|error| other(&error))?;
                Ok(Phase::Judging(Box::new(judge)))
            }
            LabRequest::Rehearse(run) => {
                if let Some(config) = Config::from_scenario(&run.scenario) {
                    faultline_lab::compile(&config.source).map_err(LabError::Code)?;
                }
                run.validate().map_err(|error| other(&error))?;
                let world = catalog::build(&run.scenario).map_err(|error| other(&error))?;
                let restorer = Restorer::new(*run, world).map_err(|error| other(&error))?;
                Ok(Phase::Replaying(Box::new(restorer), now_ms() + MAX_REHEARSAL_MS))
            }
        }
    }

    /// Does a small amount of work. Returns the result if the job has finished.
    fn step(&mut self) -> Result<Option<LabResponse>, LabError> {
        match std::mem::replace(self, Phase::Done) {
            Phase::Ready(request) => *self = Phase::Loading(request),
            Phase::Loading(request) => *self = Phase::load(request)?,
            Phase::Judging(mut judge) => {
                if judge.advance(BATCH_EVENTS) {
                    return Ok(Some(LabResponse::Judged(Box::new(judge.report().clone()))));
                }
                *self = Phase::Judging(judge);
            }
            Phase::Replaying(_, deadline) if now_ms() > deadline => {
                return Err(LabError::Other(tr!("the run takes too long to replay").to_owned()));
            }
            Phase::Replaying(mut restorer, deadline) => {
                // If the replay fails, the page's will stop at the same event, and the page says why.
                if restorer.advance(1).unwrap_or(true) {
                    try_requests(restorer.finish().world().fork().as_mut(), deadline);
                    return Ok(Some(LabResponse::Rehearsed));
                }
                *self = Phase::Replaying(restorer, deadline);
            }
            Phase::Done => {}
        }
        Ok(None)
    }
}

/// Sends every node one request of each kind and runs a few more events, as a user is about to.
fn try_requests(world: &mut dyn AnyWorld, deadline: f64) {
    let nodes: Vec<_> = world.cast().iter().map(|(node, _)| node).collect();
    for node in nodes {
        for form in world.forms(node).into_iter().take_while(|_| now_ms() < deadline) {
            // A node that is down refuses requests, which is fine.
            let _ = world.apply(&Action::Invoke(node, form.example));
        }
    }
    for _ in (0..EXTRA_EVENTS).take_while(|_| now_ms() < deadline) {
        world.step();
    }
}

impl SlicedJob for Phase {
    fn run_for(&mut self, millis: f64) -> Option<Response> {
        let deadline = now_ms() + millis;
        loop {
            match self.step() {
                Ok(Some(response)) => return Some(response.encode()),
                Err(error) => return Some(LabResponse::Failed(error).encode()),
                Ok(None) if matches!(self, Phase::Loading(_)) || now_ms() >= deadline => return None,
                Ok(None) => {}
            }
        }
    }

    fn progress(&self) -> Response {
        match self {
            Phase::Judging(judge) => LabResponse::Judging(judge.progress(), Box::new(judge.report().clone())),
            _ => LabResponse::Working,
        }
        .encode()
    }
}
