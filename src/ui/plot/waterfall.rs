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

impl SpanBar {
    /// Returns the source, with a note if the span has failed.
    fn source_label(&self) -> String {
        let service = &self.source;
        if self.has_failed { tr!("{service} (failed)") } else { service.clone() }
    }

    fn tooltip(&self) -> String {
        format!("{} · {} · {}", self.name, self.source_label(), self.duration)
    }
}

/// Renders spans as an interactive tree, or without `selected`, as a plain list that takes no focus.
pub fn waterfall(spans: Vec<SpanBar>, selected: Option<RwSignal<Option<usize>>>) -> View {
    if let Some(selected) = selected {
        return tree(spans, selected);
    }
    let rows = spans.into_iter().map(list_row);
    view! { <ul class="spans" aria-label=tr!("Spans")>{rows.collect_view()}</ul> }
}

fn list_row(span: SpanBar) -> View {
    let SpanBar { depth, hue, has_failed, .. } = span;
    let tooltip = span.tooltip();
    view! {
        <li class="span" class:failed=has_failed data-hue=hue_attr(hue) style:--depth=depth.min(MAX_INDENT).to_string() title=tooltip>
            {cells(span)}
        </li>
    }
}

/// Renders spans as a tree. A click or Enter sets `selected` to a span's index, which then follows the arrow keys.
fn tree(spans: Vec<SpanBar>, selected: RwSignal<Option<usize>>) -> View {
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
    let rows = spans.into_iter().enumerate().map(|(index, span)| tree_row(span, index, tab_stop, selected));
    view! { <ul class="spans" role="tree" aria-label=tr!("Spans") on:keydown=on_key>{rows.collect_view()}</ul> }
}

fn tree_row(
    span: SpanBar,
    index: usize,
    tab_stop: RwSignal<usize>,
    selected: RwSignal<Option<usize>>,
) -> View {
    let SpanBar { depth, hue, has_failed, .. } = span;
    let tooltip = span.tooltip();
    let select = move |_| {
        tab_stop.set(index);
        selected.set(Some(index));
    };
    view! {
        <li
            role="treeitem" class="span" class:failed=has_failed data-hue=hue_attr(hue) aria-level=depth + 1
            aria-selected=move || (selected.get() == Some(index)).to_string()
            tabindex=move || if tab_stop.get() == index { "0" } else { "-1" }
            style:--depth=depth.min(MAX_INDENT).to_string() title=tooltip on:click=select
        >
            {cells(span)}
        </li>
    }
}

fn cells(span: SpanBar) -> View {
    let source = span.source_label();
    let SpanBar { name, duration, extent, queued, .. } = span;
    let bar = |class: &'static str, Extent { left, width }| view! { <i class=class style:left=left style:width=width></i> };
    view! {
        <span class="span-title">{name}</span>
        <span class="span-track">{bar("span-bar", extent)}{queued.map(|extent| bar("span-queued", extent))}</span>
        <span class="span-duration">{duration}</span>
        <span class="span-source">{source}</span>
    }
}
