//! The `search` call, which asks the worker to look for a property violation in the current scenario.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::{Function, Promise, Reflect};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

use super::{ApiResult, as_u32, get_property, invoke_callback, js_error, to_js};
use crate::platform::worker::{self, SearchEnd, SearchProgress};
use crate::session::CurrentRun;
use crate::ui::*;
use crate::workbench::checks::{BUDGETS, Budgets};

/// The result of a search.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SearchResult<'a> {
    states: u32,
    depth: u32,
    exhausted: bool,
    /// One of "found", "exhausted", "too-deep", "too-many-states" or "out-of-memory".
    ended: SearchEnd,
    bounds: &'a str,
    milliseconds: f64,
    property: Option<&'a str>,
    steps: Option<u32>,
    /// The counterexample as a script, from the start of the run.
    counterexample: Option<&'a str>,
    /// The counterexample encoded for a share link, with the cursor before the last event.
    run: Option<&'a str>,
}

/// Runs a search with the options `{property, faults, maxStates}`.
///
/// `faults` is either a total for all kinds of fault or an object of budgets such as
/// `{restarts: 1, timeouts: 2}`. `from: "here"` starts at the cursor instead of the initial state.
/// `clocks: true` fires timers in the order of the nodes' clocks instead of in any order.
pub async fn search(run: CurrentRun, argument: &JsValue) -> ApiResult {
    let property = get_property(argument, "property").and_then(|property| property.as_string());
    let from = get_property(argument, "from").and_then(|from| from.as_string());
    let from_here = match from.as_deref() {
        Some("here") => true,
        None | Some("start") => false,
        Some(_) => return Err("`from` must be \"start\" or \"here\"".to_owned()),
    };
    let budgets = parse_budgets(argument)?;
    let request = untrack(|| budgets.to_request(run, property, from_here));
    let request = request.ok_or("no run is loaded yet")?;
    // Keep the task alive until it reports a result.
    let task_slot = Rc::new(RefCell::new(None));
    let slot = task_slot.clone();
    let mut request = Some(request);
    let promise = Promise::new(&mut |resolve: Function, reject: Function| {
        let slot = slot.clone();
        let Some(request) = request.take() else { return };
        let task = worker::start_search(request, move |progress| match progress {
            SearchProgress::Done(report) => {
                invoke_callback(&resolve, &format_result(&report).unwrap_or_default());
                drop_later(&slot);
            }
            SearchProgress::Failed(reason) => {
                invoke_callback(&reject, &js_error(&reason));
                drop_later(&slot);
            }
            SearchProgress::Ready | SearchProgress::Progress(_) => {}
        });
        task_slot.replace(Some(task));
    });
    JsFuture::from(promise).await.map_err(|exception| {
        let message = get_property(&exception, "message").and_then(|message| message.as_string());
        message.unwrap_or_else(|| "the search failed".to_owned())
    })
}

/// Defers dropping the task, because it owns the callback that is currently running.
fn drop_later(slot: &Rc<RefCell<Option<worker::WorkerTask>>>) {
    let slot = slot.clone();
    leptos::task::spawn_local(async move {
        slot.take();
    });
}

fn format_result(report: &worker::SearchReport) -> ApiResult {
    let found = report.finding.as_ref();
    to_js(&SearchResult {
        states: report.stats.states,
        depth: report.stats.depth,
        exhausted: report.end == SearchEnd::Exhausted,
        ended: report.end,
        bounds: &report.bounds,
        milliseconds: report.stats.millis,
        property: found.map(|found| found.property.as_str()),
        steps: found.map(|found| found.steps),
        counterexample: found.map(|found| found.script.as_str()),
        run: found.map(|found| found.run.as_str()),
    })
}

/// The largest allowed fault total.
const MAX_FAULTS: u32 = 20;

/// Rejects unknown keys, so that a misspelled budget isn't silently ignored.
fn check_budget_names(budgets: &JsValue) -> Result<(), String> {
    let keys = Reflect::own_keys(budgets).unwrap_or_default();
    let unknown = keys
        .iter()
        .filter_map(|key| key.as_string())
        .find(|key| BUDGETS.iter().all(|budget| budget.name != key));
    unknown.map_or(Ok(()), |key| {
        let names: Vec<&str> = BUDGETS.iter().map(|budget| budget.name).collect();
        Err(format!("unknown budget `{key}`; expected one of: {}", names.join(", ")))
    })
}

fn parse_budgets(argument: &JsValue) -> Result<Budgets, String> {
    let ordered_timers = get_property(argument, "clocks").is_some_and(|clocks| clocks.is_truthy());
    let mut budgets = Budgets { ordered_timers, ..Budgets::default() };
    let faults = get_property(argument, "faults");
    match &faults {
        Some(value) if value.is_object() => check_budget_names(value)?,
        Some(value) => {
            let count = as_u32(value).filter(|count| *count <= MAX_FAULTS);
            let expected =
                || format!("faults must be an integer from 0 to {MAX_FAULTS}, or an object of budgets");
            let count = count.ok_or_else(expected)?;
            budgets.faults = count as u8;
            // Drops, duplicates, restarts and permanent crashes may each use up the whole total.
            budgets.values[1..5].fill(count);
        }
        None => {}
    }
    for (index, budget) in BUDGETS.iter().enumerate() {
        let lookup = |object: &JsValue| get_property(object, budget.name);
        if let Some(value) = lookup(argument).or_else(|| faults.as_ref().and_then(lookup)) {
            budgets.set(index, as_u32(&value))?;
        }
    }
    Ok(budgets)
}
