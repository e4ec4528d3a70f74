//! Dispatches API calls and implements the simpler ones.

use faultline_catalog as catalog;
use faultline_model::{SortedMap, Time};
use faultline_player::player::Input;
use faultline_sim::{Run, Scenario, TreeJson};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::{ApiResult, Page, act, as_u32, export, get_property, measure, search, to_js};
use crate::lesson;
use crate::platform::lab::{ask_for_consent, needs_consent};
use crate::platform::page_url::Theme;
use crate::session::{Session, SessionError};
use crate::ui::*;

/// The limit for one `step` call, which blocks the page while it runs.
const MAX_STEPS: u32 = 1_000_000;

/// Handles a synchronous call.
pub fn call_sync(page: Page, name: &str, argument: &JsValue) -> ApiResult {
    untrack(|| dispatch_sync(page, name, argument))
}

fn dispatch_sync(Page { session, theme_state, .. }: Page, name: &str, argument: &JsValue) -> ApiResult {
    match name {
        "view" => to_js(&*session.full_view()),
        "detail" => detail(session, argument),
        "step" => step(session, argument),
        "seek" => seek(session, argument),
        "play" => {
            session.press_play();
            Ok(JsValue::from_bool(session.playing.get()))
        }
        "pause" => {
            session.pause();
            Ok(JsValue::UNDEFINED)
        }
        "fork" => {
            session.fork();
            to_js(&session.branches())
        }
        "branches" => to_js(&session.branches()),
        "switchTo" => {
            let count = session.branches().len();
            let branch = as_u32(argument).map(|branch| branch as usize).filter(|branch| *branch < count);
            let branch = branch
                .ok_or_else(|| format!("switchTo expects a branch index from 0 to {}", count.max(1) - 1))?;
            session.switch(branch);
            to_js(&session.branches())
        }
        "digest" => Ok(session.digest().map(|digest| format!("{digest:016x}")).into()),
        "history" => to_js(&session.history()),
        "lesson" => to_js(&session.lesson.get()),
        "events" => events(session, argument),
        "run" => to_js(&session.run()),
        "theme" => {
            let theme = argument.as_string().and_then(|name| Theme::from_name(&name));
            theme_state.0.set(theme.ok_or("theme expects \"light\", \"dark\" or \"auto\"")?);
            Ok(JsValue::UNDEFINED)
        }
        _ => Err(format!("unknown method `{name}`")),
    }
}

/// Handles an asynchronous call.
pub async fn call_async(session: Session, name: &str, argument: JsValue) -> ApiResult {
    match name {
        "load" => load(session, &argument).await,
        "act" => untrack(|| act::act(session, &argument)),
        "export" => export::export(session, &argument).await,
        "measure" => measure::measure(&argument).await,
        "selfTest" => measure::self_test(&argument).await,
        "protocols" => protocols().await,
        "search" => search::search(session, &argument).await,
        _ => Err(format!("unknown method `{name}`")),
    }
}

fn detail(session: Session, argument: &JsValue) -> ApiResult {
    let name = argument.as_string().ok_or("detail expects a node ID such as \"S2\"")?;
    let cast = session.cast();
    let node = cast.find(&name).ok_or_else(|| act::unknown_node_error(&name, &cast))?;
    match session.detail(node) {
        Some(tree) => to_js(&TreeJson(&tree, &cast)),
        None => Ok(JsValue::NULL),
    }
}

fn step(session: Session, argument: &JsValue) -> ApiResult {
    let count = if argument.is_undefined() { Some(1) } else { as_u32(argument) };
    let count = count.filter(|count| *count <= MAX_STEPS);
    let count = count.ok_or_else(|| format!("step expects an event count of at most {MAX_STEPS}"))?;
    session.pause();
    session.step_by(count);
    to_js(&*session.full_view())
}

fn seek(session: Session, argument: &JsValue) -> ApiResult {
    session.pause();
    let position =
        |name| get_property(argument, name).and_then(|value| value.as_f64()).filter(|value| *value >= 0.0);
    if let Some(event) = position("event") {
        session.seek(event as u32);
    } else if let Some(time) = position("time") {
        session.seek_time(Time(time as u64));
    } else if get_property(argument, "end").is_some_and(|end| end.is_truthy()) {
        session.seek_to_end();
    } else {
        return Err("seek expects {event: 128}, {time: 1871000} (microseconds) or {end: true}".to_owned());
    }
    to_js(&*session.full_view())
}

#[derive(Serialize)]
struct NarratedEvent {
    event: u32,
    at: Time,
    text: String,
    source: String,
    rule: String,
}

/// Returns the narration of the events in `{from, to}`, which defaults to all events up to the cursor.
/// Forgotten events are left out.
fn events(session: Session, argument: &JsValue) -> ApiResult {
    let bound = |name| get_property(argument, name).as_ref().and_then(as_u32);
    let (from, to) = (bound("from").unwrap_or(1).max(1), bound("to").unwrap_or_else(|| session.cursor()));
    let narrated: Vec<NarratedEvent> = (from.max(session.start() + 1)..=to.min(session.len()))
        .filter_map(|event| {
            let narration = session.narrate(event)?;
            Some(NarratedEvent {
                event,
                at: session.event(event)?.at,
                text: narration.text,
                source: narration.source,
                rule: narration.rule,
            })
        })
        .collect();
    to_js(&narrated)
}

/// The `{protocol, nodes, params, seed}` argument of `load`. `params` maps knob names to values.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ScenarioObject {
    protocol: String,
    #[serde(default)]
    nodes: u16,
    #[serde(default)]
    params: SortedMap<String, String>,
    #[serde(default)]
    seed: u64,
}

async fn load(session: Session, argument: &JsValue) -> ApiResult {
    let to_message = |SessionError(message)| message;
    if let Some(slug) = get_property(argument, "lesson").and_then(|slug| slug.as_string()) {
        let lesson = lesson::fetch(&slug).await?;
        session.load(lesson.scenario(&lesson.settings_at(0))).map_err(to_message)?;
    } else if let Some(run) = get_property(argument, "run") {
        let run = parse_run(&run)?;
        divert_code(&run)?;
        fetch_protocol(&run.scenario.protocol).await?;
        session.restore(&run).map_err(to_message)?;
    } else {
        let options: ScenarioObject = serde_wasm_bindgen::from_value(argument.clone()).map_err(|error| {
            format!("load expects {{lesson}}, {{run}} or {{protocol, nodes, params, seed}}: {error}")
        })?;
        let ScenarioObject { protocol, nodes, params, seed } = options;
        let scenario =
            Scenario { protocol, lesson: None, nodes, seed, overrides: params.into_iter().collect() };
        divert_code(&crate::platform::worker::empty_run(scenario.clone()))?;
        fetch_protocol(&scenario.protocol).await?;
        session.load(scenario).map_err(to_message)?;
    }
    // The run is no longer the one that a lesson's question is about.
    session.send(Input::Adopt(untrack(|| session.lesson_screen())));
    untrack(|| to_js(&*session.full_view()))
}

/// Fails for a code lab run, after passing it to the lab. A script can't consent on the user's behalf.
fn divert_code(run: &Run) -> Result<(), String> {
    if !needs_consent(&run.scenario) {
        return Ok(());
    }
    run.validate().map_err(|error| error.to_string())?;
    ask_for_consent(run);
    Err("this run contains code, so the code lab is asking the user whether to run it".to_owned())
}

async fn fetch_protocol(protocol: &str) -> Result<(), String> {
    catalog::fetch(protocol).await.map_err(|error| error.to_string())
}

/// Describes every protocol, including its knobs, rules and properties.
async fn protocols() -> ApiResult {
    let mut infos = vec![];
    for entry in catalog::protocols() {
        fetch_protocol(entry.slug).await?;
        infos.push(catalog::describe(entry.slug).map_err(|error| error.to_string())?);
    }
    to_js(&infos)
}

/// Parses a run from an object, a share link, or JSON text that holds a run or a run file.
fn parse_run(value: &JsValue) -> Result<Run, String> {
    if let Some(text) = value.as_string() {
        if text.trim_start().starts_with('{') {
            return crate::platform::exchange::run_from_json(&text);
        }
        let text = text.rsplit_once("#s=").map_or(text.as_str(), |(_, run)| run);
        return faultline_sim::link::decode(text).map_err(|error| error.to_string());
    }
    let run: Run =
        serde_wasm_bindgen::from_value(value.clone()).map_err(|error| format!("invalid run: {error}"))?;
    run.validate().map_err(|error| error.to_string())?;
    Ok(run)
}
