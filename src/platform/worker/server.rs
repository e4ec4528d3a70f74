//! The worker's side of the message protocol, which runs jobs and reports their progress.

use faultline_chunk::chunk;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::job::Job;
use super::message::{Request, Response, encode};

/// The interval between progress reports.
const PROGRESS_INTERVAL_MS: f64 = 100.0;
/// The interval that an experiment's reports slow down to. The page redraws every sample for each report, so on
/// a slow device it would otherwise fall behind and stop responding.
const MAX_EXPERIMENT_INTERVAL_MS: f64 = 1_000.0;

/// Returns `true` if this code is running in a web worker.
pub fn is_worker() -> bool {
    js_sys::global().is_instance_of::<DedicatedWorkerGlobalScope>()
}

chunk! { search: fn load_server() -> fn() { listen } }

/// Handles requests until the page terminates the worker.
pub fn serve() {
    wasm_bindgen_futures::spawn_local(async {
        crate::platform::language::install(
            &js_sys::global().unchecked_into::<DedicatedWorkerGlobalScope>().name(),
        )
        .await;
        match load_server().await {
            Ok(serve) => serve(),
            Err(error) => post_failure(&error.to_string()),
        }
    });
}

/// Posts a [`Response::Failed`], encoded manually to keep the serializer out of the main bundle.
fn post_failure(reason: &str) {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let response = js_sys::Object::new();
    let result = js_sys::Reflect::set(&response, &"failed".into(), &reason.into());
    debug_assert!(result.is_ok(), "setting a property on a new object should succeed");
    // Posting plain data cannot fail.
    let _ = scope.post_message(&response);
}

fn listen() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let handler_scope = scope.clone();
    let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
        let (scope, request) = (handler_scope.clone(), serde_wasm_bindgen::from_value(event.data()));
        wasm_bindgen_futures::spawn_local(async move {
            handle_request(&scope, request.map_err(|error| error.to_string())).await;
        });
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // Keep the handler alive for the lifetime of the worker.
    on_message.forget();
    post(&scope, &Response::Ready);
}

pub(super) fn post(scope: &DedicatedWorkerGlobalScope, response: &Response) {
    // Posting plain data cannot fail.
    let _ = scope.post_message(&encode(response));
}

async fn handle_request(scope: &DedicatedWorkerGlobalScope, request: Result<Request, String>) {
    let job = match request {
        Ok(request) => Job::start(&request).await,
        Err(reason) => Err(reason),
    };
    let mut job = match job {
        Ok(job) => job,
        Err(reason) => return post(scope, &Response::Failed(reason)),
    };
    let mut interval_ms = PROGRESS_INTERVAL_MS;
    loop {
        match job.run_for(interval_ms) {
            None => post(scope, &job.progress()),
            Some(response) => return post(scope, &response),
        }
        if matches!(job, Job::Experiment(_)) {
            interval_ms = (interval_ms * 1.5).min(MAX_EXPERIMENT_INTERVAL_MS);
        }
    }
}
