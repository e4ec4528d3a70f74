//! The architecture editor's running system, which stays in the worker from one request to the next.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_design::remote::{self, Host, Reply};

use super::client::{Listener, WorkerTask, start_task};
use super::job::SlicedJob;
use super::message::{Request, Response};
use super::search::now_ms;

/// The time after which a request is answered, even if the run hasn't got as far as it was asked to.
const MAX_REQUEST_MS: f64 = 170.0;
const EVENTS_PER_CLOCK_READING: u32 = 256;

thread_local! {
    static HOST: RefCell<Host> = RefCell::default();
}

/// The page's connection to a running system. Dropping it ends the run.
pub struct LiveWorker {
    task: Option<WorkerTask>,
    listener: Listener,
}

impl LiveWorker {
    /// Creates a connection whose worker starts with the first request. After an error, the worker may be dead.
    pub fn new(on_reply: impl Fn(Result<Reply, String>) + 'static) -> LiveWorker {
        let listener = move |response| match response {
            Response::Live(Some(json)) => {
                on_reply(serde_json::from_str(&json).map_err(|error| error.to_string()))
            }
            Response::Failed(reason) => on_reply(Err(reason)),
            _ => {}
        };
        LiveWorker { task: None, listener: Rc::new(RefCell::new(listener)) }
    }

    /// Sends a request. The previous one must have been answered.
    pub fn send(&mut self, request: &remote::Request) {
        let request = Request::Live(serde_json::to_string(request).expect("a request has no maps"));
        match &self.task {
            Some(task) => task.run_next(request, &self.listener),
            None => self.task = Some(start_task(request, self.listener.clone())),
        }
    }

    /// Terminates the worker, so that the next request gets a new one.
    pub fn reset(&mut self) {
        self.task = None;
    }
}

/// A request in progress, with the time by which it must be answered.
struct LiveJob {
    deadline_ms: f64,
}

chunk! { design: fn load_job(request: String) -> Result<Box<dyn SlicedJob>, String> { begin(&request) } }

/// Fetches the simulator and carries out a request's commands.
pub async fn start(request: String) -> Result<Box<dyn SlicedJob>, String> {
    load_job(request).await.map_err(|error| error.to_string())?
}

fn begin(request: &str) -> Result<Box<dyn SlicedJob>, String> {
    let request = serde_json::from_str(request).map_err(|error| error.to_string())?;
    HOST.with_borrow_mut(|host| host.begin(request));
    Ok(Box::new(LiveJob { deadline_ms: now_ms() + MAX_REQUEST_MS }))
}

impl SlicedJob for LiveJob {
    fn run_for(&mut self, millis: f64) -> Option<Response> {
        HOST.with_borrow_mut(|host| {
            let end_of_slice = now_ms() + millis;
            while !host.advance(EVENTS_PER_CLOCK_READING) && now_ms() < self.deadline_ms {
                if now_ms() >= end_of_slice {
                    return None;
                }
            }
            Some(Response::Live(Some(serde_json::to_string(&host.reply()).expect("every key is a string"))))
        })
    }

    fn progress(&self) -> Response {
        Response::Live(None)
    }
}
