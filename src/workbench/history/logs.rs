//! The Logs tab, which merges the nodes' logs either by local timestamp, as an operator would see them, or
//! in the order in which the lines were actually written.

use std::ops::Range;

use faultline_model::{NodeId, format, sort_by_key};
use faultline_sim::{LogLine, MergedLog, Timeline};
use leptos::html::Div;

use crate::session::{Session, Target, use_session};
use crate::ui::widgets::event_chain::select;
use crate::ui::widgets::preserve_focus;
use crate::ui::*;
use crate::workbench::checks::use_evidence;
use crate::workbench::inspector::visible_rows;

/// The row height for mouse input and for touch input.
const ROW_PX: f64 = 26.0;
const TOUCH_ROW_PX: f64 = 44.0;
/// The maximum number of events scanned for log lines.
const MAX_EVENTS: u32 = 20_000;

/// The merged log panel.
#[component]
pub fn Logs() -> impl IntoView {
    let session = use_session();
    let (true_order, node, query) =
        (RwSignal::new(false), RwSignal::new(None::<NodeId>), RwSignal::new(String::new()));
    // The cursor and the timeline revision at which the logs were last read.
    let snapshot = Memo::new(move |previous: Option<&(u32, u64)>| {
        let (revision, playing) = (session.events_revision(), session.playing.get());
        let cursor = throttled_cursor(previous.map(|previous| previous.0), session.cursor(), playing);
        let unchanged = previous.filter(|previous| playing && previous.0 == cursor);
        unchanged.copied().unwrap_or((cursor, revision))
    });
    let log = Memo::new(move |_| {
        let (cursor, _) = snapshot.get();
        untrack(|| session.with_timeline(|timeline| timeline.merged_log(cursor, MAX_EVENTS)))
            .unwrap_or_default()
    });
    let lines = Memo::new(move |_| {
        let (true_order, node, query) = (true_order.get(), node.get(), query.get().to_lowercase());
        log.with(|log| {
            session
                .with_timeline(|timeline| filter_lines(timeline, log, true_order, node, &query))
                .unwrap_or_default()
        })
    });
    let status = Memo::new(move |_| log.with(summary));
    view! {
        <div class="logs">
            <div class="history-bar">
                {order_toggle(true_order)}
                {node_filter(session, node)}
                <input
                    class="input"
                    type="search"
                    aria-label=tr!("Filter by text")
                    placeholder=tr!("Filter…")
                    on:input=move |event| query.set(event_target_value(&event))
                />
                <p class="history-status" role="status">{status}</p>
            </div>
            {list(session, lines, true_order)}
        </div>
    }
}

/// Returns the event up to which to read the logs. Each read sorts them, so during playback of a long run
/// the result advances in batches.
fn throttled_cursor(previous: Option<u32>, cursor: u32, playing: bool) -> u32 {
    /// The logs are reread once they have grown by more than one part in this many.
    const REFRESH_DIVISOR: u32 = 64;
    match previous {
        Some(last)
            if playing && cursor > last && cursor - last <= cursor.min(MAX_EVENTS) / REFRESH_DIVISOR =>
        {
            last
        }
        _ => cursor,
    }
}

/// Returns the lines that match the node and text filters, in the requested order.
fn filter_lines(
    timeline: &Timeline,
    log: &MergedLog,
    true_order: bool,
    node: Option<NodeId>,
    query: &str,
) -> Vec<LogLine> {
    let matches_query = |line: &LogLine| {
        query.is_empty()
            || timeline
                .narrate(line.event)
                .is_some_and(|narration| narration.text.to_lowercase().contains(query))
    };
    let is_match = |line: &&LogLine| node.is_none_or(|node| line.node == node) && matches_query(line);
    let mut lines: Vec<LogLine> = log.lines.iter().filter(is_match).copied().collect();
    if true_order {
        sort_by_key(&mut lines, |line| line.event);
    }
    lines
}

/// Summarizes how much the timestamp order differs from the true order.
fn summary(log: &MergedLog) -> String {
    let total = log.lines.len();
    let mut sentences = vec![match (total, log.displaced_count) {
        (0, _) => tr!("No log lines yet.").to_owned(),
        (_, 0) => trn!("{n} line, in the correct order.", "{n} lines, all in the correct order.", total),
        (_, displaced) => {
            trn!("{n} of {total} lines is out of order.", "{n} of {total} lines are out of order.", displaced)
        }
    }];
    if log.displaced_count > 0 && log.before_cause_count > 0 {
        sentences.push(trn!(
            "{n} line appears before its cause.",
            "{n} lines appear before their causes.",
            log.before_cause_count
        ));
    }
    if log.omitted_count > 0 {
        sentences.push(trn!(
            "The first event is omitted.",
            "The first {n} events are omitted.",
            log.omitted_count
        ));
    }
    sentences.join(" ")
}

/// Renders the toggle between timestamp order and true order.
fn order_toggle(true_order: RwSignal<bool>) -> View {
    let choice = |label: &'static str, value: bool| {
        view! {
            <button
                type="button"
                class="chip"
                aria-pressed=move || (true_order.get() == value).to_string()
                on:click=move |_| true_order.set(value)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="history-choice" role="group" aria-label=tr!("Order")>
            {choice(tr!("By timestamp"), false)}
            {choice(tr!("True order"), true)}
        </div>
    }
}

fn node_filter(session: Session, node: RwSignal<Option<NodeId>>) -> View {
    let names = Memo::new(move |_| {
        session.view().nodes.iter().map(|node| (node.node, node.id.clone())).collect::<Vec<_>>()
    });
    let option = move |(id, name): (NodeId, String)| {
        view! { <option value=id.0 selected=node.get_untracked() == Some(id)>{name}</option> }
    };
    view! {
        <select
            class="select"
            aria-label=tr!("Filter by node")
            on:change=move |event| node.set(event_target_value(&event).parse().ok().map(NodeId))
        >
            <option value="">{tr!("All nodes")}</option>
            {move || names.get().into_iter().map(option).collect_view()}
        </select>
    }
}

/// Renders the lines as a virtualized list.
fn list(session: Session, lines: Memo<Vec<LogLine>>, true_order: RwSignal<bool>) -> View {
    let container = NodeRef::<Div>::new();
    let ElementSize { height, .. } = use_element_size(container);
    let top = RwSignal::new(0.0);
    let is_touch = use_media_query("(pointer: coarse), (max-width: 699px)");
    let row_px = Signal::derive(move || if is_touch.get() { TOUCH_ROW_PX } else { ROW_PX });
    let count = Memo::new(move |_| lines.with(Vec::len));
    let rows = Memo::new(move |_| visible_rows(count.get(), row_px.get(), top.get(), height.get()));
    // Stick to the bottom like `tail -f`, unless the user has scrolled up.
    let at_bottom = RwSignal::new(true);
    effect(move |_| {
        let end = count.get() as f64 * row_px.get() - height.get();
        if let Some(list) = container.get().filter(|_| at_bottom.get_untracked()) {
            list.set_scroll_top(end.max(0.0) as i32);
        }
    });
    let on_scroll = move |_| {
        if let Some(list) = container.get_untracked() {
            let scroll_top = f64::from(list.scroll_top());
            top.set(scroll_top);
            let (viewport_px, row_height) = (height.get_untracked(), row_px.get_untracked());
            at_bottom.set(scroll_top + viewport_px + row_height >= count.get_untracked() as f64 * row_height);
        }
    };
    let visible_lines = Memo::new(move |_| {
        let Range { start, end } = rows.get();
        let revision = session.events_revision();
        lines.with(|lines| {
            (start..end.min(lines.len())).map(|row| (row, revision, lines[row])).collect::<Vec<_>>()
        })
    });
    view! {
        <div class="log" node_ref=container on:scroll=on_scroll>
            <ol aria-label=tr!("Log lines") style:height=move || format!("{}px", count.get() as f64 * row_px.get()) style:--row=move || format!("{}px", row_px.get())>
                <For
                    each=move || {
                        preserve_focus("data-line");
                        visible_lines.get()
                    }
                    key=move |(row, revision, line)| (*row, *revision, line.event, true_order.get_untracked())
                    children=move |(row, _, line)| item(session, row, line, true_order.get_untracked())
                />
            </ol>
        </div>
    }
}

fn item(session: Session, row: usize, line: LogLine, true_order: bool) -> View {
    let LogLine { event, node, local_micros, before_cause, .. } = line;
    let displaced = line.displaced && !true_order;
    let cast = session.cast();
    let name = cast.name(node).to_owned();
    let text = untrack(|| session.narrate(event)).map(|narration| narration.text).unwrap_or_default();
    // Strip the leading node name, which has a separate column.
    let stripped =
        text.strip_prefix(name.as_str()).and_then(|rest| rest.strip_prefix(' ').or(rest.strip_prefix("’s ")));
    let text = stripped.map(str::to_owned).unwrap_or(text);
    let note = match before_cause.filter(|_| !true_order) {
        Some(cause) => Some(tr!("before its cause, event {cause}")),
        None => displaced.then(|| tr!("out of order").to_owned()),
    };
    let is_highlighted = Memo::new(move |_| session.highlighted.get() == Some(Target::Event(event)));
    let evidence = use_evidence();
    let in_violation = Memo::new(move |_| evidence.has_event(event));
    let set_highlight = move |on: bool| session.highlighted.set(on.then_some(Target::Event(event)));
    view! {
        <li style:--place=row.to_string() class:displaced=displaced class:highlighted=is_highlighted class:in-violation=in_violation>
            <button
                type="button"
                data-line=event
                on:click=move |_| select(session, event)
                on:mouseenter=move |_| set_highlight(true)
                on:mouseleave=move |_| set_highlight(false)
                on:focus=move |_| set_highlight(true)
                on:blur=move |_| set_highlight(false)
            >
                <span class="log-stamp">{format::local_time(local_micros)}</span>
                {true_order.then(|| view! { <span class="log-true-time">{format::timestamp(line.at)}</span> })}
                <span class="log-node">{name}</span>
                <span class="log-text">{text}</span>
                {note.map(|note| view! { <span class="log-note">{note}</span> })}
            </button>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_counts_out_of_order_lines() {
        let line = |event: u32, displaced: bool, before_cause: Option<u32>| LogLine {
            event,
            node: NodeId(0),
            at: faultline_model::Time(0),
            local_micros: 0,
            displaced,
            before_cause,
        };
        let summarize = |lines: Vec<LogLine>, omitted_count: u32| {
            let displaced_count = lines.iter().filter(|line| line.displaced).count();
            let before_cause_count = lines.iter().filter(|line| line.before_cause.is_some()).count();
            summary(&MergedLog { lines, displaced_count, before_cause_count, omitted_count })
        };
        assert_eq!(summarize(vec![], 0), "No log lines yet.");
        assert_eq!(summarize(vec![line(1, false, None)], 0), "1 line, in the correct order.");
        assert_eq!(
            summarize(vec![line(1, true, Some(2)), line(2, false, None)], 9),
            "1 of 2 lines is out of order. 1 line appears before its cause. The first 9 events are omitted."
        );
    }

    #[test]
    fn throttles_reads_during_playback() {
        assert_eq!(throttled_cursor(None, 5_000, true), 5_000);
        assert_eq!(throttled_cursor(Some(40), 41, true), 41);
        assert_eq!(throttled_cursor(Some(6_400), 6_450, true), 6_400);
        assert_eq!(throttled_cursor(Some(6_400), 6_600, true), 6_600);
        assert_eq!(throttled_cursor(Some(6_400), 6_450, false), 6_450);
        assert_eq!(throttled_cursor(Some(6_400), 20, true), 20);
    }
}
