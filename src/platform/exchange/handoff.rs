//! Hands a run off to the lesson or sandbox page that can display it.

use faultline_course::find_lesson;
use faultline_sim::Scenario;
use faultline_sim::Timeline;
use web_sys::Storage;

use super::incoming::RunSource;
use super::{Exchange, json};
use crate::platform::page_url::PageKind;
use crate::ui::*;

/// The session storage key for the input to open. The value's first line is the input's name.
const HANDOFF_KEY: &str = "faultline-sent";
/// The session storage key for the previous page's run.
const PREVIOUS_RUN_KEY: &str = "faultline-left";

/// Returns `true` if `page` can display runs of `scenario`.
pub fn can_display(page: &PageKind, scenario: &Scenario) -> bool {
    match page {
        PageKind::Sandbox(slug) => *slug == scenario.protocol,
        PageKind::Lesson(slug) | PageKind::Puzzle(slug) | PageKind::Incident(slug) => {
            scenario.lesson.as_ref() == Some(slug)
        }
        PageKind::Lab(_) => scenario.protocol == faultline_lab::SLUG,
        _ => false,
    }
}

/// Returns the relative URL of the page that displays runs of `scenario`.
fn page_url(scenario: &Scenario) -> String {
    match scenario.lesson.as_deref().and_then(find_lesson) {
        Some((_, lesson)) => format!("lesson/{}/", lesson.slug),
        None => format!("sandbox/{}/", scenario.protocol),
    }
}

/// Returns the session storage, if the browser allows access to it.
fn storage() -> Option<Storage> {
    window().session_storage().ok().flatten()
}

/// Stores `source` in session storage and navigates to the page that can open it.
pub fn send(exchange: Exchange, scenario: &Scenario, name: &str, source: &RunSource) -> Result<(), String> {
    let url = page_url(scenario);
    let (RunSource::Json(text) | RunSource::Script(text) | RunSource::Link(text)) = source;
    let name: String = name.chars().filter(|c| !c.is_control()).take(80).collect();
    let stored = storage().and_then(|storage| storage.set_item(HANDOFF_KEY, &format!("{name}\n{text}")).ok());
    stored.ok_or_else(|| tr!("session storage is unavailable; go to {url} and open it there"))?;
    let run = exchange.host.and_then(|host| untrack(|| host.run.with_timeline(Timeline::to_run)));
    if let (Some(storage), Some(Ok(text))) = (storage(), run.map(|run| json::to_string_pretty(&run))) {
        // If this fails, the next page just won't offer to return to this run.
        let _ = storage.set_item(PREVIOUS_RUN_KEY, &text);
    }
    window().location().set_href(&url).map_err(|_| tr!("couldn't navigate to {url}"))
}

/// Opens the input that another page handed off, if any.
pub fn receive(exchange: Exchange) {
    let take = |key: &str| {
        let storage = storage()?;
        let text = storage.get_item(key).ok().flatten();
        let _ = storage.remove_item(key);
        text
    };
    let Some(sent) = take(HANDOFF_KEY) else { return };
    exchange.previous_page_run.set_value(take(PREVIOUS_RUN_KEY));
    let (name, text) = sent.split_once('\n').unwrap_or((tr!("Imported run"), &sent));
    exchange.open(name.to_owned(), text.as_bytes().to_vec(), true);
}

/// Reopens the previous page's run.
pub fn go_back(exchange: Exchange) {
    if let Some(text) = exchange.previous_page_run.try_update_value(Option::take).flatten() {
        exchange.open(tr!("Previous run").to_owned(), text.into_bytes(), false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn routes_run_to_lesson_or_sandbox() {
        let mut scenario = Scenario { protocol: "raft".to_owned(), ..Scenario::default() };
        assert_eq!(page_url(&scenario), "sandbox/raft/");
        assert!(can_display(&PageKind::Sandbox("raft".to_owned()), &scenario));
        assert!(!can_display(&PageKind::Sandbox("paxos".to_owned()), &scenario));
        assert!(!can_display(&PageKind::Lesson("raft-elections".to_owned()), &scenario));
        scenario.lesson = Some("raft-elections".to_owned());
        assert_eq!(page_url(&scenario), "lesson/raft-elections/");
        assert!(can_display(&PageKind::Lesson("raft-elections".to_owned()), &scenario));
        assert!(!can_display(&PageKind::Home, &scenario));
        scenario.lesson = Some("../../elsewhere".to_owned());
        assert_eq!(page_url(&scenario), "sandbox/raft/", "an unknown lesson falls back to the sandbox");
    }
}
