//! Starts calls in the order in which they were made, although each asynchronous call first downloads its own code.

use std::cell::Cell;
use std::pin::Pin;

use faultline_chunk::{FetchError, chunk, fetch_all};
use js_sys::Promise;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

use super::{ApiResult, Page, act, calls, export, invoke_callback, measure, search};
use crate::ui::*;

/// A call that starts when it's first polled.
type Call = Pin<Box<dyn Future<Output = ApiResult>>>;

thread_local! {
    /// Resolves when the call that was made last lets the next one start.
    static LAST_TURN: Cell<Option<Promise>> = const { Cell::new(None) };
}

/// Queues a call of either kind. The result must be awaited, or no later call starts.
pub fn enqueue(page: Page, name: String, argument: JsValue) -> Call {
    let mut resolver = None;
    let previous_turn = LAST_TURN.replace(Some(Promise::new(&mut |resolve, _| resolver = Some(resolve))));
    let end_turn = move || resolver.iter().for_each(|resolve| invoke_callback(resolve, &JsValue::UNDEFINED));
    Box::pin(async move {
        if let Some(turn) = previous_turn {
            // A turn is never rejected.
            let _ = JsFuture::from(turn).await;
        }
        // Later calls are meant for the run that `load` opens, but they needn't wait for the end of a search.
        let is_exclusive = name == "load";
        let call = fetch(page, name, argument).await;
        if !is_exclusive {
            end_turn();
        }
        let result = async { call.map_err(|error| error.to_string())?.await }.await;
        end_turn();
        result
    })
}

/// Downloads the code for a call.
async fn fetch(page: Page, name: String, argument: JsValue) -> Result<Call, FetchError> {
    let call = match name.as_str() {
        "load" => load_call(page, argument),
        "act" => act_call(page, argument),
        "export" => export_call(page, argument),
        "search" => search_call(page, argument),
        "measure" => measure_call(argument),
        "selfTest" => self_test_call(argument),
        "protocols" => protocols_call(),
        _ => return Ok(Box::pin(async move { calls::call_sync(page, &name, &argument) })),
    };
    let call = call.await?;
    // A script isn't limited to what the current step allows.
    if matches!(name.as_str(), "load" | "act" | "export") {
        fetch_all(&faultline_player::common_chunks()).await?;
    }
    Ok(call)
}

chunk! {
    api_load: fn load_call(page: Page, argument: JsValue) -> Call {
        Box::pin(async move { calls::load(page, &argument).await })
    }
}
chunk! {
    api_act: fn act_call(page: Page, argument: JsValue) -> Call {
        Box::pin(async move { untrack(|| act::act(page, &argument)) })
    }
}
chunk! {
    api_export: fn export_call(page: Page, argument: JsValue) -> Call {
        Box::pin(async move { export::export(page, &argument).await })
    }
}
chunk! {
    api_search: fn search_call(page: Page, argument: JsValue) -> Call {
        Box::pin(async move { search::search(page.run, &argument).await })
    }
}
chunk! {
    api_measure: fn measure_call(argument: JsValue) -> Call {
        Box::pin(async move { measure::measure(&argument).await })
    }
}
chunk! {
    api_measure: fn self_test_call(argument: JsValue) -> Call {
        Box::pin(async move { measure::self_test(&argument).await })
    }
}
chunk! {
    api_measure: fn protocols_call() -> Call {
        Box::pin(calls::protocols())
    }
}
