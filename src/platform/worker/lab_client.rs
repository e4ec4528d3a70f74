//! The page's side of the code lab's jobs, with a watchdog for programs that get stuck.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_lab::exercise::Exercise;
use faultline_lab::judge::{CodeError, Report};
use faultline_sim::Run;
use gloo_timers::callback::Timeout;

use super::client::{WorkerTask, start_task};
use super::lab::{LabError, LabRequest, LabResponse};
use super::message::{Request, Response};
use crate::ui::*;

/// The interval between watchdog checks.
const CHECK_INTERVAL_MS: u32 = 250;
/// The number of consecutive checks without a message after which the worker is terminated. Counting checks
/// instead of elapsed time avoids false alarms after the page has been busy or suspended.
const MAX_MISSED_CHECKS: u32 = 12;

type Listener = Rc<dyn Fn(LabResponse)>;

/// Runs the code lab's jobs, one at a time. A new job cancels the one in progress, and so does cleaning up the
/// current owner.
#[derive(Clone, Copy)]
pub struct LabWorker {
    task: StoredValue<Option<WorkerTask>>,
    /// The listener of the job in progress, or `None` while the worker is idle.
    listener: StoredValue<Option<Listener>>,
    watchdog: StoredValue<Option<Timeout>>,
    /// The first line of the handler that is running, if the worker has reported it.
    handler_line: StoredValue<Option<u32>>,
}

impl LabWorker {
    /// Creates a handle. The worker itself starts with the first job.
    pub fn new() -> LabWorker {
        LabWorker {
            task: StoredValue::new(None),
            listener: StoredValue::new(None),
            watchdog: StoredValue::new(None),
            handler_line: StoredValue::new(None),
        }
    }

    /// Judges a solution with random runs seeded by `variant`. `on_progress` receives
    /// the fraction that is done and the results so far.
    pub fn judge(
        self,
        exercise: Exercise,
        source: String,
        variant: u32,
        on_progress: impl Fn(f32, Report) + 'static,
        on_done: impl Fn(Result<Report, LabError>) + 'static,
    ) {
        self.start(&LabRequest::Judge { exercise: Box::new(exercise), source, variant }, move |response| {
            match response {
                LabResponse::Judging(fraction, report) => on_progress(fraction, *report),
                LabResponse::Judged(report) => {
                    // WebAssembly memory never shrinks, so only a new worker gives back what a search has used.
                    self.cancel();
                    on_done(Ok(*report));
                }
                LabResponse::Failed(error) => on_done(Err(error)),
                _ => {}
            }
        });
    }

    /// Plays a run and a few requests after it. Once that has succeeded, the page may open the run.
    pub fn rehearse(self, run: Run, on_done: impl Fn(Result<(), LabError>) + 'static) {
        self.start(&LabRequest::Rehearse(Box::new(run)), move |response| match response {
            LabResponse::Rehearsed => on_done(Ok(())),
            LabResponse::Failed(error) => on_done(Err(error)),
            _ => {}
        });
    }

    /// Terminates the worker without notifying the job's listener.
    pub fn cancel(self) {
        self.task.set_value(None);
        self.listener.set_value(None);
        self.watchdog.set_value(None);
    }

    fn start(self, request: &LabRequest, listener: impl Fn(LabResponse) + 'static) {
        if self.listener.with_value(Option::is_some) {
            self.cancel();
        }
        let request = Request::Lab(serde_json::to_string(request).expect("a request has only string keys"));
        self.handler_line.set_value(None);
        self.listener.set_value(Some(Rc::new(listener)));
        if !self.task.with_value(|task| task.as_ref().is_some_and(|task| task.send(&request))) {
            let on_response = Rc::new(RefCell::new(move |response| self.receive(response)));
            self.task.set_value(Some(start_task(request, on_response)));
        }
    }

    fn receive(self, response: Response) {
        let response = match response {
            Response::Lab(json) => serde_json::from_str(&json).map_err(|error| error.to_string()),
            Response::Failed(reason) => Err(reason),
            _ => return,
        };
        let (Ok(response), Some(listener)) =
            (response.map_err(|reason| self.abort(LabError::Other(reason))), self.listener.get_value())
        else {
            return;
        };
        if let LabResponse::Entering(line) = response {
            self.handler_line.set_value(line);
        }
        if matches!(response, LabResponse::Judged(_) | LabResponse::Rehearsed | LabResponse::Failed(_)) {
            self.listener.set_value(None);
            self.watchdog.set_value(None);
        } else {
            self.watch(0);
        }
        listener(response);
    }

    /// Schedules the next check, replacing the pending one.
    fn watch(self, missed_checks: u32) {
        if missed_checks < MAX_MISSED_CHECKS {
            let check = Timeout::new(CHECK_INTERVAL_MS, move || self.watch(missed_checks + 1));
            return self.watchdog.set_value(Some(check));
        }
        self.abort(LabError::Code(CodeError::stalled(self.handler_line.get_value())));
    }

    fn abort(self, error: LabError) {
        let listener = self.listener.get_value();
        self.cancel();
        if let Some(listener) = listener {
            listener(LabResponse::Failed(error));
        }
    }
}
