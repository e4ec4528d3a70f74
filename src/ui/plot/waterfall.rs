//! A waterfall chart, with a row for each span of a trace.

use faultline_model::Hue;
use leptos::ev::KeyboardEvent;

use super::Extent;
use crate::ui::widgets::{focus_on, hue_attr};
use crate::ui::*;

/// The depth beyond which spans aren't indented any further.
const MAX_INDENT: usize = 12;

/// A span, formatted for display.
pub struct SpanBar {
    pub name: String,
    /// The service or machine that recorded the span.
    pub source: String,
    pub duration: String,
    /// The number of ancestors.
    pub depth: usize,
    pub extent: Extent,
    /// The part of the span that was spent in a queue.
    pub queued: Option<Extent>,
    pub hue: Hue,
    pub has_failed: bool,
}

/// Renders spans as a tree. A click or Enter sets `selected` to a span's index, which then follows the arrow keys.
pub fn waterfall(spans: Vec<SpanBar>, selected: RwSignal<Option<usize>>) -> View {
    let (tab_stop, last) = (RwSignal::new(0), spans.len().saturating_sub(1));
    let on_key = move |event: KeyboardEvent| {
        let current = tab_stop.get_untracked();
        let (next, selects) = match event.key().as_str() {
            "ArrowDown" => (last.min(current + 1), false),
            "ArrowUp" => (current.saturating_sub(1), false),
            "Home" => (0, false),
            "End" => (last, false),
            "Enter" | " " => (current, true),
            _ => return,
        };
        event.prevent_default();
        tab_stop.set(next);
        focus_on(&format!(".spans:focus-within > :nth-child({})", next + 1));
        if selects || selected.get_untracked().is_some() {
            selected.set(Some(next));
        }
    };
    let rows = spans.into_iter().enumerate().map(|(index, span)| row(span, index, tab_stop, selected));
    view! { <ul class="spans" role="tree" aria-label=tr!("Spans") on:keydown=on_key>{rows.collect_view()}</ul> }
}

fn row(span: SpanBar, index: usize, tab_stop: RwSignal<usize>, selected: RwSignal<Option<usize>>) -> View {
    let SpanBar { name, source, duration, depth, extent, queued, hue, has_failed } = span;
    let bar = |class: &'static str, Extent { left, width }| view! { <i class=class style:left=left style:width=width></i> };
    let select = move |_| {
        tab_stop.set(index);
        selected.set(Some(index));
    };
    view! {
        <li
            role="treeitem" class="span" class:failed=has_failed data-hue=hue_attr(hue) aria-level=depth + 1
            aria-selected=move || (selected.get() == Some(index)).to_string()
            tabindex=move || if tab_stop.get() == index { "0" } else { "-1" }
            style:--depth=depth.min(MAX_INDENT).to_string() on:click=select
        >
            <span class="span-title">{name}</span>
            <span class="span-track">{bar("span-bar", extent)}{queued.map(|extent| bar("span-queued", extent))}</span>
            <span class="span-duration">{duration}</span>
            <span class="span-source">{source}</span>
        </li>
    }
}
