//! The search box and the summary of its results.

use faultline_course::{Chapter, Query, chapters};
use leptos::ev;
use wasm_bindgen::JsValue;
use web_sys::KeyboardEvent;

use crate::platform::location::query_parameter;
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The URL parameter that holds the search text.
const PARAMETER: &str = "q";
const BOX_SELECTOR: &str = "body > .home .search-box";
/// Searches to offer when nothing matches.
const SUGGESTIONS: [&str; 4] = [msg!("Raft"), msg!("clocks"), msg!("retries"), msg!("replication")];

/// The state of the course search.
#[derive(Clone, Copy)]
pub struct Search {
    text: RwSignal<String>,
    /// The parsed text.
    pub query: Memo<Query>,
}

impl Search {
    /// Creates the search, starting with the text in the URL.
    pub fn from_url() -> Search {
        let text = RwSignal::new(query_parameter(PARAMETER).unwrap_or_default());
        Search { text, query: Memo::new(move |_| text.with(|text| Query::new(text))) }
    }

    /// Returns `true` while the lessons are filtered. Reactive.
    pub fn is_active(self) -> bool {
        !self.query.with(Query::is_empty)
    }

    /// Sets the text and mirrors it in the URL, so that Back returns from a lesson to the same results.
    pub fn set(self, text: String) {
        let location = window().location();
        let encoded = String::from(js_sys::encode_uri_component(&text));
        let query = with_search_text(&location.search().unwrap_or_default(), &encoded);
        let url = location.pathname().unwrap_or_default() + &query;
        // Browsers limit the rate of history updates. The search works without them.
        let _ = window()
            .history()
            .and_then(|history| history.replace_state_with_url(&JsValue::NULL, "", Some(&url)));
        self.text.set(text);
    }

    /// Renders the search box. Anywhere on the page, `/` focuses it and Escape clears it.
    pub fn render_box(self) -> View {
        on_window(ev::keydown, move |event: KeyboardEvent| match event.key().as_str() {
            "/" if !event.ctrl_key() && !event.meta_key() && !is_box_focused() => {
                event.prevent_default();
                focus_on(BOX_SELECTOR);
            }
            "Escape" if !self.text.with(String::is_empty) => self.set(String::new()),
            _ => {}
        });
        view! {
            <div class="site-search" role="search">
                <input
                    class="search-box" type="search" autocomplete="off" spellcheck="false" aria-keyshortcuts="/"
                    aria-label=tr!("Search lessons") placeholder=tr!("Search: Raft, CAP, Kafka, retries…")
                    prop:value=move || self.text.get() on:input=move |event| self.set(event_target_value(&event))
                />
            </div>
        }
    }

    /// Renders the number of results, and suggestions if there are none.
    pub fn render_summary(self) -> View {
        let count = Memo::new(move |_| self.query.with(count_matches));
        let suggest = move |suggestion: &'static str| {
            let choose = move |_| {
                self.set(translate(suggestion).to_owned());
                focus_on(BOX_SELECTOR);
            };
            view! { <button type="button" class="btn" on:click=choose>{translate(suggestion)}</button> }
        };
        view! {
            <div class="search-summary" class:active=move || self.is_active()>
                <Show when=move || self.is_active()><h1 class="sr">{tr!("Search results")}</h1></Show>
                <p role="status">{move || self.is_active().then(|| self.text.with(|text| describe(count.get(), text.trim())))}</p>
                <Show when=move || count.get() == 0>
                    <p class="search-help">
                        {tr!("Try a topic, a term or the name of a real system:")}
                        {SUGGESTIONS.into_iter().map(suggest).collect_view()}
                        <a href="glossary/">{tr!("Browse the glossary")}</a>
                    </p>
                </Show>
            </div>
        }
    }
}

fn is_box_focused() -> bool {
    document().active_element().is_some_and(|element| element.matches(BOX_SELECTOR) == Ok(true))
}

/// Returns the number of lessons that match.
fn count_matches(query: &Query) -> usize {
    let count =
        |chapter: &Chapter| chapter.lessons.iter().filter(|lesson| query.matches(chapter, lesson)).count();
    chapters().iter().map(count).sum()
}

fn describe(count: usize, text: &str) -> String {
    match count {
        0 => tr!("No lessons match “{text}”"),
        _ => trn!("{n} lesson matches “{text}”", "{n} lessons match “{text}”", count),
    }
}

/// Returns the query string `current` with its search text replaced by `encoded`, or removed if that is empty.
fn with_search_text(current: &str, encoded: &str) -> String {
    let own = format!("{PARAMETER}={encoded}");
    let pairs = current.trim_start_matches('?').split('&');
    let others = pairs.filter(|pair| !pair.is_empty() && pair.split('=').next() != Some(PARAMETER));
    let pairs: Vec<&str> = others.chain((!encoded.is_empty()).then_some(own.as_str())).collect();
    if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
}

#[cfg(test)]
mod tests {
    use super::with_search_text;

    #[test]
    fn search_text_leaves_other_parameters_alone() {
        assert_eq!(with_search_text("", "raft"), "?q=raft");
        assert_eq!(with_search_text("?q=raf&lang=es", "raft"), "?lang=es&q=raft");
        assert_eq!(with_search_text("?lang=es&q=raft", ""), "?lang=es");
        assert_eq!(with_search_text("?q=raft", ""), "");
    }
}
