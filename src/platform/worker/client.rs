//! The page's side of the worker protocol.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use faultline_chunk::chunk;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, HtmlScriptElement, MessageEvent, Worker, WorkerOptions, WorkerType};

use super::job::Job;
use super::message::{
    ExperimentProgress, ExperimentRequest, LessonRequest, LessonResponse, Request, Response, SearchProgress,
    SearchRequest, encode,
};
use crate::ui::{document, tr};

/// The length of a time slice when a job runs on the main thread.
const TIME_SLICE_MS: f64 = 8.0;

/// The interval between watchdog checks.
const WATCHDOG_INTERVAL_MS: u32 = 5_000;
/// The number of consecutive checks without a message after which a worker is presumed dead.
const MAX_MISSED_CHECKS: u32 = 4;
/// The limit before the first message, which is higher because startup can be slow.
const MAX_MISSED_STARTUP_CHECKS: u32 = 12;
/// A sentinel message count that stops the watchdog when the job falls back to the main thread.
const WATCHDOG_DISABLED: u32 = u32::MAX;

pub(super) type Listener = Rc<RefCell<dyn FnMut(Response)>>;

/// A handle to a background job. Dropping it cancels the job.
pub struct WorkerTask {
    worker: Option<Worker>,
    canceled: Rc<Cell<bool>>,
    /// Whether the worker failed to start, so that its job ran on the main thread.
    has_fallen_back: Rc<Cell<bool>>,
    _on_message: Option<Closure<dyn FnMut(MessageEvent)>>,
    _on_error: Option<Closure<dyn FnMut(Event)>>,
}

impl Drop for WorkerTask {
    fn drop(&mut self) {
        self.canceled.set(true);
        if let Some(worker) = &self.worker {
            worker.set_onmessage(None);
            worker.set_onerror(None);
            worker.terminate();
        }
    }
}

/// Starts a search in a new worker. Calls `on_update` until the search finishes, fails or is canceled.
pub fn start_search(
    request: SearchRequest,
    mut on_update: impl FnMut(SearchProgress) + 'static,
) -> WorkerTask {
    let listener = move |response| match response {
        Response::Search(message) => on_update(message),
        Response::Failed(reason) => on_update(SearchProgress::Failed(reason)),
        _ => {}
    };
    start_task(Request::Search(request), Rc::new(RefCell::new(listener)))
}

/// Starts an experiment in a new worker. Calls `on_update` until it finishes, fails or is canceled.
pub fn start_experiment(
    request: ExperimentRequest,
    mut on_update: impl FnMut(Result<ExperimentProgress, String>) + 'static,
) -> WorkerTask {
    let listener = move |response| match response {
        Response::Experiment(progress) => on_update(Ok(*progress)),
        Response::Failed(reason) => on_update(Err(reason)),
        _ => {}
    };
    start_task(Request::Experiment(request), Rc::new(RefCell::new(listener)))
}

/// Compiles a lesson in a new worker. Calls `on_update` until the job finishes, fails or is canceled.
///
/// Once it finishes, the worker can be reused with [`WorkerTask::compile_next`].
pub fn compile_lesson(
    request: LessonRequest,
    mut on_update: impl FnMut(Result<LessonResponse, String>) + 'static,
) -> WorkerTask {
    let listener = move |response| match response {
        Response::Lesson(update) => on_update(Ok(update)),
        Response::Failed(reason) => on_update(Err(reason)),
        _ => {}
    };
    start_task(Request::Lesson(request), Rc::new(RefCell::new(listener)))
}

impl WorkerTask {
    /// Sends another lesson to an idle worker. Returns `false` if there is no worker or sending fails.
    pub fn compile_next(&self, request: LessonRequest) -> bool {
        self.send(&Request::Lesson(request))
    }

    /// Sends a request to an idle worker. Returns `false` if there is no worker or sending fails.
    pub(super) fn send(&self, request: &Request) -> bool {
        let worker = self.worker.as_ref().filter(|_| !self.has_fallen_back.get());
        worker.is_some_and(|worker| worker.post_message(&encode(request)).is_ok())
    }

    /// Runs another request wherever the first one ran. `listener` must be the one that the task started with.
    pub(super) fn run_next(&self, request: Request, listener: &Listener) {
        if !self.send(&request) {
            run_on_main_thread(request, listener.clone(), self.canceled.clone());
        }
    }
}

pub(super) fn start_task(request: Request, listener: Listener) -> WorkerTask {
    let (canceled, has_fallen_back) = (Rc::new(Cell::new(false)), Rc::new(Cell::new(false)));
    let Some(worker) = spawn_worker() else {
        run_on_main_thread(request, listener, canceled.clone());
        return WorkerTask { worker: None, canceled, has_fallen_back, _on_message: None, _on_error: None };
    };
    let (started, message_count) = (Rc::new(Cell::new(false)), Rc::new(Cell::new(0_u32)));
    let counter = message_count.clone();
    let (ready, on_response, port, encoded) =
        (started.clone(), listener.clone(), worker.clone(), encode(&request));
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        counter.set(counter.get() + 1);
        match serde_wasm_bindgen::from_value(event.data()) {
            Ok(Response::Ready) => {
                ready.set(true);
                // Posting plain data cannot fail.
                let _ = port.post_message(&encoded);
            }
            Ok(message) => (on_response.borrow_mut())(message),
            Err(error) => (on_response.borrow_mut())(Response::Failed(error.to_string())),
        }
    });
    // Only searches get a watchdog: they report ten times per second, while other jobs can block for longer.
    if matches!(request, Request::Search(_)) {
        spawn_watchdog(&worker, message_count.clone(), &listener, &canceled);
    }
    let (stopped, fallback) = (canceled.clone(), has_fallen_back.clone());
    let mut request = Some(request);
    let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        event.prevent_default();
        match request.take().filter(|_| !started.get()) {
            // The worker was blocked or its script failed to load, so fall back to the main thread.
            Some(request) => {
                message_count.set(WATCHDOG_DISABLED);
                fallback.set(true);
                run_on_main_thread(request, listener.clone(), stopped.clone());
            }
            None => (listener.borrow_mut())(Response::Failed(describe_error(&event))),
        }
    });
    worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
    WorkerTask {
        worker: Some(worker),
        canceled,
        has_fallen_back,
        _on_message: Some(on_message),
        _on_error: Some(on_error),
    }
}

/// Spawns a worker that runs the page's own script. Returns `None` if workers are unavailable.
fn spawn_worker() -> Option<Worker> {
    let script = document().query_selector("script[type=module][src]").ok()??;
    let script: HtmlScriptElement = script.dyn_into().ok()?;
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    // The worker reads its name to load the same message catalog as the page.
    options.set_name(crate::platform::language::active().unwrap_or("en"));
    Worker::new_with_options(&script.src(), &options).ok()
}

/// Reports a failure if the worker stops sending messages, since a worker that runs out of memory can die
/// without an error event. Counting checks instead of elapsed time avoids false alarms after the page has
/// been suspended.
fn spawn_watchdog(
    worker: &Worker,
    message_count: Rc<Cell<u32>>,
    listener: &Listener,
    canceled: &Rc<Cell<bool>>,
) {
    let (worker, listener, canceled) = (worker.clone(), listener.clone(), canceled.clone());
    leptos::task::spawn_local(async move {
        let (mut last_count, mut missed_checks) = (0, 0);
        while missed_checks < if last_count == 0 { MAX_MISSED_STARTUP_CHECKS } else { MAX_MISSED_CHECKS } {
            TimeoutFuture::new(WATCHDOG_INTERVAL_MS).await;
            let count = message_count.get();
            if canceled.get() || count == WATCHDOG_DISABLED {
                return;
            }
            missed_checks = if count == last_count { missed_checks + 1 } else { 0 };
            last_count = count;
        }
        worker.terminate();
        (listener.borrow_mut())(Response::Failed(tr!("the worker stopped responding").to_owned()));
    });
}

fn describe_error(event: &Event) -> String {
    let message = js_sys::Reflect::get(event, &JsValue::from_str("message")).unwrap_or_default();
    match message.as_string().filter(|message| !message.is_empty()) {
        Some(message) => tr!("the worker crashed: {message}", message = message),
        None => tr!("the worker crashed").to_owned(),
    }
}

/// Loads the job runner and runs the job on the main thread in time slices.
fn run_on_main_thread(request: Request, listener: Listener, canceled: Rc<Cell<bool>>) {
    leptos::task::spawn_local(async move {
        match load_runner().await {
            Ok(run) => run(request, listener, canceled),
            Err(error) => (listener.borrow_mut())(Response::Failed(error.to_string())),
        }
    });
}

chunk! { search: fn load_runner() -> fn(Request, Listener, Rc<Cell<bool>>) { run_in_slices } }

fn run_in_slices(request: Request, listener: Listener, canceled: Rc<Cell<bool>>) {
    leptos::task::spawn_local(async move {
        let mut job = match Job::start(&request).await {
            Ok(job) => job,
            Err(reason) => return (listener.borrow_mut())(Response::Failed(reason)),
        };
        for slice in 0_u32.. {
            TimeoutFuture::new(0).await;
            if canceled.get() {
                return;
            }
            match job.run_for(TIME_SLICE_MS) {
                // Report progress on every eighth slice, to limit rendering work.
                None if slice.is_multiple_of(8) => (listener.borrow_mut())(job.progress()),
                None => {}
                Some(response) => return (listener.borrow_mut())(response),
            }
        }
    });
}
