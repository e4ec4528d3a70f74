//! A chain of related events, rendered as a list of buttons that select them.

use faultline_model::format;
use faultline_scene::Names;
use faultline_sim::Timeline;

use crate::session::{CurrentRun, Selection, Target, use_run, use_selection};
use crate::ui::*;

/// An event in a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChainItem {
    /// The event number. 0 represents the start of the run and cannot be selected.
    pub event: u32,
    /// The relation to the previous item, such as "sent by".
    pub relation: String,
    pub text: String,
    pub time: String,
}

impl ChainItem {
    /// Creates the item for an event.
    pub fn new(timeline: &Timeline, names: &Names, event: u32, relation: impl Into<String>) -> ChainItem {
        let (text, time) = match timeline.event(event).zip(names.narrate(timeline, event)) {
            // The line of an imported log has neither a headline nor a time.
            Some((_, line)) if line.headline.is_empty() => (line.text, line.source),
            Some((record, narration)) => (narration.headline, format::timestamp(record.at)),
            None if event > 0 => (tr!("an earlier event").to_owned(), String::new()),
            None => (tr!("the start of the run").to_owned(), format::timestamp(faultline_model::Time::ZERO)),
        };
        ChainItem { event, relation: relation.into(), text, time }
    }
}

/// Renders a chain. Clicking an item selects its event and calls `on_select`, without moving the cursor.
pub fn list(label: &'static str, class: &'static str, items: Vec<ChainItem>, on_select: fn()) -> View {
    if items.is_empty() {
        return ().into_view();
    }
    let rows = items.into_iter().map(|item| render_item(item, on_select)).collect_view();
    view! { <h3>{label}</h3><ol class=format!("event-chain {class}") aria-label=label>{rows}</ol> }
}

fn render_item(item: ChainItem, on_select: fn()) -> View {
    let (run, selection) = (use_run(), use_selection());
    let ChainItem { event, relation, text, time } = item;
    let position = if event == 0 { time } else { tr!("event {event}, {time}", event = event, time = time) };
    let relation = (!relation.is_empty()).then(|| view! { <span class="step-lead">{relation}</span> });
    let content = view! {
        {relation}
        <span class="step-text">{text}</span>
        <span class="step-position">{position}</span>
    };
    if event == 0 {
        return view! { <li class="step">{content}</li> };
    }
    let highlight = move |on: bool| selection.highlight(on.then_some(Target::Event(event)));
    view! {
        <li class="step">
            <button
                type="button"
                on:click=move |_| {
                    select(run, selection, event);
                    on_select();
                }
                on:mouseenter=move |_| highlight(true)
                on:mouseleave=move |_| highlight(false)
                on:focus=move |_| highlight(true)
                on:blur=move |_| highlight(false)
            >
                {content}
            </button>
        </li>
    }
}

/// Selects and announces an event without moving the cursor.
pub fn select(run: CurrentRun, selection: Selection, event: u32) {
    selection.highlight(None);
    selection.select(Some(Target::Event(event)));
    if let Some(narration) = untrack(|| run.narrate(event)) {
        announce(tr!("Event {event}: {description}", event = event, description = narration.text));
    }
}
