//! The Events tab: every event on the current branch, or the explanation of the selected one.

use faultline_model::{Annotation, format};
use faultline_sim::Narration;
use leptos::ev;
use leptos::html::Div;

use super::scroll::{scroll_to_reveal, visible_rows};
use super::why::Why;
use crate::session::{CurrentRun, Playback, Target, use_playback, use_run, use_selection};
use crate::ui::widgets::{focus_on, preserve_focus};
use crate::ui::*;
use crate::workbench::event_chain::select;

/// The row height. Must match `style/inspector.css`.
const ROW_PX: f64 = 68.0;

/// The contents of the Events tab.
#[component]
pub fn Events() -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let selected = Memo::new(move |_| match selection.selected() {
        Some(Target::Event(event)) => run.event(event).map(|_| event),
        _ => None,
    });
    move || match selected.get() {
        Some(event) => view! { <Why event/> },
        None => view! { <EventList/> },
    }
}

/// A virtualized list of the events.
#[component]
fn EventList() -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    let container = NodeRef::<Div>::new();
    let ElementSize { height, .. } = use_element_size(container);
    let top = RwSignal::new(0.0);
    let count = Memo::new(move |_| (run.len() - run.start()) as usize);
    let rows = Memo::new(move |_| visible_rows(count.get(), ROW_PX, top.get(), height.get()));
    // Keep the event at the cursor in view.
    effect(move |_| {
        let (cursor, viewport_px) = ((run.cursor() - run.start()) as usize, height.get());
        let Some(list) = container.get() else { return };
        let scroll_top = f64::from(list.scroll_top());
        if let Some(to) =
            cursor.checked_sub(1).and_then(|row| scroll_to_reveal(row, ROW_PX, scroll_top, viewport_px))
        {
            list.set_scroll_top(to as i32);
        }
    });
    let on_scroll = move |_| {
        if let Some(list) = container.get_untracked() {
            top.set(f64::from(list.scroll_top()));
        }
    };
    // Event numbers are reused across branches and runs, so the key includes the event's identity and wording.
    let row_keys = Memo::new(move |_| {
        let branch = run.branches().iter().position(|branch| branch.current);
        let key = |row: usize| {
            let number = run.start() + row as u32 + 1;
            let event = run.event(number)?;
            Some((
                row,
                number,
                branch,
                event.at,
                event.node,
                event.kind,
                event.msg_id,
                run.narrate(number)?.text,
            ))
        };
        rows.get().filter_map(key).collect::<Vec<_>>()
    });
    view! {
        <Show when=move || count.get() == 0>
            <p class="empty-state">{tr!("No events yet.")}</p>
        </Show>
        <div class="events" node_ref=container on:scroll=on_scroll on:keydown=move |event| on_key_down(run, playback, &event)>
            <ol style:height=move || format!("{}px", count.get() as f64 * ROW_PX)>
                <For
                    each=move || {
                        preserve_focus("data-row");
                        row_keys.get()
                    }
                    key=Clone::clone
                    children=move |(row, number, ..)| view! { <EventRow row number count/> }
                />
            </ol>
        </div>
    }
}

#[component]
fn EventRow(row: usize, number: u32, count: Memo<usize>) -> impl IntoView {
    let (run, playback, selection) = (use_run(), use_playback(), use_selection());
    let Narration { text, source, .. } = untrack(|| run.narrate(number)).unwrap_or_default();
    let event = untrack(|| run.event(number));
    let time = event.map(|event| format::timestamp(event.at)).unwrap_or_default();
    let intervention = event.is_some_and(|event| event.kind.is_intervention());
    let is_current = Memo::new(move |_| run.cursor() == number);
    let is_future = Memo::new(move |_| run.cursor() < number);
    let is_highlighted = Memo::new(move |_| selection.highlighted() == Some(Target::Event(number)));
    let output =
        Memo::new(move |_| (!is_future.get()).then(|| untrack(|| logged_output(run, number))).flatten());
    // The tab stop is at the cursor, or on the first row at the start of the run.
    let is_tab_stop = Memo::new(move |_| run.cursor().max(run.start() + 1) == number);
    let explain = move |_| {
        select(run, selection, number);
        request_animation_frame(|| _ = focus_on(".why-head"));
    };
    let seek = move |_| playback.pause_at(number);
    view! {
        <li
            style:top=format!("{}px", row as f64 * ROW_PX)
            aria-setsize=move || count.get()
            aria-posinset=row + 1
            class:here=is_current
            class:ahead=is_future
            class:highlighted=is_highlighted
            class:intervention=intervention
            class:in-violation=move || selection.evidence().events.contains(&number)
        >
            <button
                type="button"
                data-row=number
                tabindex=move || if is_tab_stop.get() { "0" } else { "-1" }
                aria-current=move || is_current.get().then_some("true")
                title=text.clone()
                on:click=seek
                on:mouseenter=move |_| selection.highlight(Some(Target::Event(number)))
                on:mouseleave=move |_| selection.highlight(None)
                on:focus=move |_| selection.highlight(Some(Target::Event(number)))
                on:blur=move |_| selection.highlight(None)
            >
                <span class="event-meta" aria-hidden="true">
                    <span class="event-number">{number}</span>
                    <span>{time}</span>
                    <cite>{source}</cite>
                </span>
                <span class="event-text">{text.clone()}</span>
                {move || output.get().map(|output| view! { <samp class="event-output" title=output.clone()>{output}</samp> })}
            </button>
            <button
                type="button"
                class="event-why"
                tabindex=move || if is_tab_stop.get() { "0" } else { "-1" }
                aria-label=tr!("Why event {number}")
                on:click=explain
            >
                {tr!("why")}
            </button>
        </li>
    }
}

/// Returns the lines that the handler of an event up to the cursor has logged, if any.
fn logged_output(run: CurrentRun, event: u32) -> Option<String> {
    let output = run.with_timeline(|timeline| {
        let records = timeline.annotations().filter(|record| record.event == event);
        let lines = records.filter_map(|record| match &record.annotation {
            Annotation::Log(line) => Some(&**line),
            _ => None,
        });
        lines.collect::<Vec<_>>().join("\n")
    });
    output.filter(|output| !output.is_empty())
}

/// Moves the cursor and the focus to the previous or next event on Up and Down.
fn on_key_down(run: CurrentRun, playback: Playback, event: &ev::KeyboardEvent) {
    let cursor = untrack(|| run.cursor());
    let (next, len) = (cursor + 1, untrack(|| run.len()));
    let to = match event.key().as_str() {
        "ArrowDown" if next <= len => next,
        "ArrowUp" if cursor > untrack(|| run.start()) + 1 => cursor - 1,
        _ => return,
    };
    event.prevent_default();
    event.stop_propagation();
    playback.pause_at(to);
    request_animation_frame(move || {
        focus_on(&format!("[data-row=\"{to}\"]"));
    });
}
