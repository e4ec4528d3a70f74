//! The search box and its results.

use faultline_course::{Hit, IndexEntry, Query, ResultGroup, chapters, index_file};
use leptos::ev;
use wasm_bindgen::JsValue;
use web_sys::KeyboardEvent;

use super::card;
use crate::lesson::read_json;
use crate::platform::language;
use crate::platform::location::query_parameter;
use crate::platform::progress::ProgressStore;
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The URL parameter that holds the search text.
const PARAMETER: &str = "q";
const BOX_SELECTOR: &str = "body > .home .search-box";
/// Searches to offer when nothing matches.
const SUGGESTIONS: [&str; 4] = [msg!("Raft"), msg!("clocks"), msg!("retries"), msg!("replication")];

/// The download of the search index. Lessons are found without it.
#[derive(Clone, Copy)]
enum Index {
    NotRequested,
    Loading,
    Loaded(&'static [IndexEntry]),
    Failed,
}

/// The state of the search.
#[derive(Clone, Copy)]
pub struct Search {
    text: RwSignal<String>,
    /// The parsed text.
    pub query: Memo<Query>,
    index: RwSignal<Index>,
    results: Memo<Vec<ResultGroup<'static>>>,
}

impl Search {
    /// Creates the search, starting with the text in the URL.
    pub fn from_url() -> Search {
        let text = RwSignal::new(query_parameter(PARAMETER).unwrap_or_default());
        let query = Memo::new(move |_| text.with(|text| Query::new(text)));
        let index = RwSignal::new(Index::NotRequested);
        let results = Memo::new(move |_| {
            let entries = if let Index::Loaded(entries) = index.get() { entries } else { &[] };
            query.with(|query| if query.is_empty() { vec![] } else { query.search(chapters(), entries) })
        });
        let search = Search { text, query, index, results };
        effect(move |_| {
            if search.is_active() {
                search.fetch_index();
            }
        });
        search
    }

    /// Downloads the index, unless that's under way or done.
    fn fetch_index(self) {
        if matches!(self.index.get_untracked(), Index::NotRequested | Index::Failed) {
            self.index.set(Index::Loading);
            leptos::task::spawn_local(async move {
                let file = index_file(language::active().unwrap_or_default());
                let entries = read_json::<Vec<IndexEntry>>(&file).await;
                // Like the outline, the index lives as long as the page.
                self.index.set(entries.map_or(Index::Failed, |entries| Index::Loaded(entries.leak())));
            });
        }
    }

    /// Returns `true` while results replace the course outline. Reactive.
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

    /// Renders the search box. Anywhere on the page, `/` focuses it and Escape clears it. Enter and the down arrow
    /// move from it to the first result.
    pub fn render_box(self) -> View {
        on_window(ev::keydown, move |event: KeyboardEvent| match event.key().as_str() {
            _ if shortcuts::is_turned_off(&event) => {}
            "/" if !event.ctrl_key() && !event.meta_key() && !is_box_focused() => {
                event.prevent_default();
                focus_on(BOX_SELECTOR);
            }
            "Enter" | "ArrowDown" if is_box_focused() && !event.is_composing() => {
                event.prevent_default();
                focus_on(".search-results a");
            }
            "Escape" if !self.text.with(String::is_empty) => self.set(String::new()),
            _ => {}
        });
        view! {
            <div class="site-search" role="search">
                <input
                    class="search-box" type="search" autocomplete="off" spellcheck="false" aria-keyshortcuts="/"
                    aria-label=tr!("Search Faultline") placeholder=tr!("Search: Raft, CAP, Kafka, retries…")
                    on:focus=move |_| self.fetch_index()
                    prop:value=move || self.text.get() on:input=move |event| self.set(event_target_value(&event))
                />
            </div>
        }
    }

    /// Renders the number of results, and suggestions if there are none.
    pub fn render_summary(self) -> View {
        // The number of results, once it's known.
        let count = Memo::new(move |_| {
            let is_known = self.is_active() && matches!(self.index.get(), Index::Loaded(_) | Index::Failed);
            is_known.then(|| {
                self.results.with(|groups| groups.iter().map(|group| group.hits.len()).sum::<usize>())
            })
        });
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
                <Show when=move || self.is_active() && matches!(self.index.get(), Index::Failed)>
                    <p class="search-help">{tr!("Only lessons were searched, because the rest could not be loaded.")}</p>
                </Show>
                <Show when=move || count.get() == Some(0)>
                    <p class="search-help">
                        {tr!("Try a topic, a term or the name of a real system:")}
                        {SUGGESTIONS.into_iter().map(suggest).collect_view()}
                        <a href="glossary/">{tr!("Browse the glossary")}</a>
                    </p>
                </Show>
            </div>
        }
    }

    /// Renders the results under a heading for each kind. Reactive.
    pub fn render_results(self, store: ProgressStore) -> View {
        let render_hit = |hit| match hit {
            Hit::Lesson(lesson) => view! { <li>{card::render(lesson, self.query, store)}</li> },
            Hit::Entry(entry) => view! { <li>{card::render_entry(entry)}</li> },
        };
        let render_group = |ResultGroup { kind, hits }| {
            let heading = translate(kind.heading());
            view! {
                <section class="chapter search-results" aria-label=heading>
                    <h2>{heading}</h2>
                    <ol class="lesson-tiles" role="list">{hits.into_iter().map(render_hit).collect_view()}</ol>
                </section>
            }
        };
        self.results.get().into_iter().map(render_group).collect_view()
    }
}

fn is_box_focused() -> bool {
    document().active_element().is_some_and(|element| element.matches(BOX_SELECTOR) == Ok(true))
}

fn describe(count: Option<usize>, text: &str) -> String {
    match count {
        None => tr!("Searching…").to_owned(),
        Some(0) => tr!("No results for “{text}”"),
        Some(count) => trn!("{n} result for “{text}”", "{n} results for “{text}”", count),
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
