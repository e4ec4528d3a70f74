//! The synchronous API calls, `load` and `protocols`.

use faultline_catalog as catalog;
use faultline_course::Lesson;
use faultline_model::{SortedMap, Time};
use faultline_player::{Input, Navigation};
use faultline_sim::{Run, Scenario, Timeline, TreeJson};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::{ApiResult, Page, act, as_u32, get_property, to_js};
use crate::lesson;
use crate::platform::lab::{ask_for_consent, needs_consent};
use crate::session::SessionError;
use crate::ui::widgets::Theme;
use crate::ui::*;

/// The limit for one `step` call, which blocks the page while it runs.
const MAX_STEPS: u32 = 1_000_000;

/// Handles a synchronous call.
pub fn call_sync(page: Page, name: &str, argument: &JsValue) -> ApiResult {
    untrack(|| dispatch_sync(page, name, argument))
}

fn dispatch_sync(page: Page, name: &str, argument: &JsValue) -> ApiResult {
    match name {
        "view" => to_js(&page.view()),
        "detail" => detail(page, argument),
        "step" => step(page, argument),
        "seek" => seek(page, argument),
        "play" => {
            page.controller.send(Input::Play);
            page.playback.play();
            Ok(JsValue::from_bool(page.playback.is_playing()))
        }
        "pause" => {
            page.playback.pause();
            Ok(JsValue::UNDEFINED)
        }
        "fork" => {
            page.editor.fork();
            to_js(&page.run.branches())
        }
        "branches" => to_js(&page.run.branches()),
        "switchTo" => {
            let count = page.run.branches().len();
            let branch = as_u32(argument).map(|branch| branch as usize).filter(|branch| *branch < count);
            let branch = branch
                .ok_or_else(|| format!("switchTo expects a branch index from 0 to {}", count.max(1) - 1))?;
            page.editor.switch(branch);
            to_js(&page.run.branches())
        }
        "digest" => Ok(page.run.with_timeline(|it| format!("{:016x}", it.digest())).into()),
        "history" => to_js(&page.run.with_timeline(|it| it.world().history()).unwrap_or_default()),
        "lesson" => to_js(&page.lesson.status().as_deref()),
        "events" => events(page, argument),
        "run" => to_js(&page.run.with_timeline(Timeline::to_run)),
        "theme" => {
            let theme = argument.as_string().and_then(|name| Theme::from_name(&name));
            page.theme_state.0.set(theme.ok_or("theme expects \"light\", \"dark\" or \"auto\"")?);
            Ok(JsValue::UNDEFINED)
        }
        _ => Err(format!("unknown method `{name}`")),
    }
}

fn detail(page: Page, argument: &JsValue) -> ApiResult {
    let name = argument.as_string().ok_or("detail expects a node ID such as \"S2\"")?;
    let cast = page.run.cast();
    let node = cast.find(&name).ok_or_else(|| act::unknown_node_error(&name, &cast))?;
    match page.run.with_timeline(|timeline| timeline.world().node_state(node)).flatten() {
        Some(tree) => to_js(&TreeJson(&tree, &cast)),
        None => Ok(JsValue::NULL),
    }
}

fn step(page: Page, argument: &JsValue) -> ApiResult {
    let count = if argument.is_undefined() { Some(1) } else { as_u32(argument) };
    let count = count.filter(|count| *count <= MAX_STEPS);
    let count = count.ok_or_else(|| format!("step expects an event count of at most {MAX_STEPS}"))?;
    page.playback.pause();
    page.navigator.step_by(count);
    to_js(&page.view())
}

fn seek(page: Page, argument: &JsValue) -> ApiResult {
    page.playback.pause();
    let position =
        |name| get_property(argument, name).and_then(|value| value.as_f64()).filter(|value| *value >= 0.0);
    if let Some(event) = position("event") {
        page.navigator.seek(event as u32);
    } else if let Some(time) = position("time") {
        page.navigator.seek_time(Time(time as u64));
    } else if get_property(argument, "end").is_some_and(|end| end.is_truthy()) {
        page.navigator.seek_to_end();
    } else {
        return Err("seek expects {event: 128}, {time: 1871000} (microseconds) or {end: true}".to_owned());
    }
    to_js(&page.view())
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
/// Forgotten events are left out. Nodes go by their ids, not by the lesson's names.
fn events(page: Page, argument: &JsValue) -> ApiResult {
    let bound = |name| get_property(argument, name).as_ref().and_then(as_u32);
    let (from, to) = (bound("from").unwrap_or(1).max(1), bound("to").unwrap_or_else(|| page.run.cursor()));
    let narrated: Vec<NarratedEvent> = (from.max(page.run.start() + 1)..=to.min(page.run.len()))
        .filter_map(|event| {
            let narration = page.run.with_timeline(|it| it.narrate(event))??;
            Some(NarratedEvent {
                event,
                at: page.run.event(event)?.at,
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

/// Replaces the page's run.
pub async fn load(page: Page, argument: &JsValue) -> ApiResult {
    page.lesson.fetch_code().await?;
    let to_message = |SessionError(message)| message;
    if let Some(slug) = get_property(argument, "lesson").and_then(|slug| slug.as_string()) {
        let lesson: Lesson = lesson::read("lesson", &slug).await?;
        let scenario = lesson.scenario(&lesson.settings_at(0));
        fetch_protocol(&scenario.protocol).await?;
        page.editor.load(scenario).map_err(to_message)?;
    } else if let Some(run) = get_property(argument, "run") {
        let run = parse_run(&run)?;
        divert_code(&run)?;
        fetch_protocol(&run.scenario.protocol).await?;
        page.editor.restore(&run).map_err(to_message)?;
    } else {
        let options: ScenarioObject = serde_wasm_bindgen::from_value(argument.clone()).map_err(|error| {
            format!("load expects {{lesson}}, {{run}} or {{protocol, nodes, params, seed}}: {error}")
        })?;
        let ScenarioObject { protocol, nodes, params, seed } = options;
        let scenario =
            Scenario { protocol, lesson: None, nodes, seed, overrides: params.into_iter().collect() };
        divert_code(&Run::new(scenario.clone()))?;
        fetch_protocol(&scenario.protocol).await?;
        page.editor.load(scenario).map_err(to_message)?;
    }
    // The run is no longer the one that a lesson's question is about.
    page.controller.send(Navigation::Adopt(untrack(|| page.lesson.screen())));
    untrack(|| to_js(&page.view()))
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
pub async fn protocols() -> ApiResult {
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
