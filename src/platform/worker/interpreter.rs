//! The code lab's JavaScript interpreter: QuickJS in a WebAssembly instance of its own, on the page or in a worker.

use std::cell::Cell;
use std::pin::Pin;

use faultline_chunk::chunk;
use faultline_lab::interpreter::{self, HEAP_BYTES, Interpreter, MAX_MILLIS, MAX_POLLS, RUNTIME};
use wasm_bindgen::JsCast;

use super::lab::LabResponse;
use super::search::now_ms;
use super::server::{is_worker, post};
use crate::ui::script::{self, Script};

/// The number of handler calls per job that are reported one by one. Code that gets stuck nearly always does so
/// early, and reporting every call would slow down a search.
const MAX_REPORTED_CALLS: u32 = 1_000;
/// The interval between signs of life after that, in milliseconds.
const HEARTBEAT_MS: f64 = 100.0;

thread_local! {
    static IS_INSTALLED: Cell<bool> = const { Cell::new(false) };
    /// The number of handler calls in the current job, or `None` if no watchdog is listening.
    static CALL_COUNT: Cell<Option<u32>> = const { Cell::new(None) };
}

type Installation = Pin<Box<dyn Future<Output = Result<(), String>>>>;

chunk! { lab: fn load_installer() -> Installation { Box::pin(start_quickjs()) } }

/// Downloads QuickJS and adds the lab's protocol to the catalog, unless this thread already has.
///
/// # Errors
///
/// Fails with a clause to embed in a sentence if a download fails.
pub async fn install() -> Result<(), String> {
    load_installer().await.map_err(|error| error.to_string())?.await
}

async fn start_quickjs() -> Result<(), String> {
    if IS_INSTALLED.get() {
        return Ok(());
    }
    let arguments = [RUNTIME.into(), HEAP_BYTES.into(), MAX_POLLS.into(), MAX_MILLIS.into()];
    let instance = script::import("quickjs").await?.call_async("start", &arguments).await?;
    interpreter::install(Box::new(QuickJs { instance: instance.into(), last_report_ms: 0.0 }));
    faultline_lab::register();
    IS_INSTALLED.set(true);
    Ok(())
}

/// Starts telling the page's watchdog about calls, so that it can tell slow code from stuck code and name the line.
pub(super) fn report_calls() {
    CALL_COUNT.set(is_worker().then_some(0));
}

struct QuickJs {
    instance: Script,
    last_report_ms: f64,
}

impl QuickJs {
    fn report(&mut self, response: &LabResponse) {
        self.last_report_ms = now_ms();
        post(&js_sys::global().unchecked_into(), &response.encode());
    }
}

impl Interpreter for QuickJs {
    fn entering(&mut self, line: u32) {
        let Some(count) = CALL_COUNT.get().filter(|count| *count <= MAX_REPORTED_CALLS) else { return };
        CALL_COUNT.set(Some(count + 1));
        // The last report withdraws the line, which would be out of date from now on.
        self.report(&LabResponse::Entering((count < MAX_REPORTED_CALLS).then_some(line)));
    }

    fn call(&mut self, request: &str) -> Result<String, String> {
        if CALL_COUNT.get().is_some() && now_ms() - self.last_report_ms > HEARTBEAT_MS {
            self.report(&LabResponse::Working);
        }
        self.instance.call("call", &[request.into()]).map(|response| response.as_string().unwrap_or_default())
    }
}
