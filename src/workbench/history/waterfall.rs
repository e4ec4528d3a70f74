//! A waterfall view of a client request, with a span for each message, timer and write that it caused.
//! Unlike the nodes' logs, it includes lost messages, in-flight messages and time spent in queues.

use faultline_model::{Cast, format};
use faultline_sim::{Operation, SpanKind, Timeline, TraceRoot, TraceSpan, is_logged, trace};
use leptos::ev;

use crate::session::{Session, Target, use_session};
use crate::ui::plot::{Extent, Track};
use crate::ui::widgets::event_chain::select;
use crate::ui::widgets::{focus_on, hue_attr};
use crate::ui::*;
use crate::workbench::checks::use_evidence;

/// The maximum number of spans drawn.
const MAX_SPANS: usize = 400;

/// An entry in the request menu.
#[derive(Clone, Debug, PartialEq)]
struct RequestOption {
    root: TraceRoot,
    text: String,
}

/// A span, formatted for display.
#[derive(Clone, Debug, PartialEq)]
struct Bar {
    depth: u16,
    title: String,
    /// A note such as "lost", or an empty string if the span completed normally.
    status: String,
    duration: String,
    extent: Extent,
    /// The part of the span that was spent in a queue.
    queued: Option<Extent>,
    lost: bool,
    open: bool,
    hue: &'static str,
    event: Option<u32>,
    target: Option<Target>,
}

/// The request trace panel.
#[component]
pub fn Waterfall() -> impl IntoView {
    let session = use_session();
    let requests = Memo::new(move |_| {
        session.events_revision();
        let list_requests = |timeline: &Timeline| {
            let mut requests = request_options(&timeline.world().history());
            requests.retain(|request| request.root.event > timeline.start());
            requests
        };
        session.with_timeline(list_requests).unwrap_or_default()
    });
    let selected = RwSignal::new(None::<u32>);
    let root = Memo::new(move |_| {
        let event = selected.get();
        requests.with(|requests| {
            let found = requests.iter().find(|request| Some(request.root.event) == event);
            found.or(requests.last()).map(|request| request.root)
        })
    });
    let bars = Memo::new(move |_| {
        let root = root.get()?;
        session.with_timeline(|timeline| bars(timeline, root))
    });
    view! {
        <div class="trace">
            <div class="history-bar">
                {request_menu(requests, root, selected)}
                <p class="history-status" role="status">{move || bars.get().map(|(_, summary)| summary)}</p>
            </div>
            {move || match bars.get() {
                None => view! {
                    <p class="empty-state">{tr!("No client requests yet. Send one to see its trace.")}</p>
                },
                Some((bars, _)) => tree(session, bars),
            }}
        </div>
    }
}

fn request_options(history: &[Operation]) -> Vec<RequestOption> {
    let to_option = |operation: &Operation| {
        let Operation { process, call, result, invoked_event, returned_event, .. } = operation;
        let response = result.as_deref().unwrap_or(tr!("no response yet"));
        RequestOption {
            root: TraceRoot { event: *invoked_event, response_event: *returned_event },
            text: format!("{process}: {call} → {response}"),
        }
    };
    history.iter().map(to_option).collect()
}

fn request_menu(
    requests: Memo<Vec<RequestOption>>,
    root: Memo<Option<TraceRoot>>,
    selected: RwSignal<Option<u32>>,
) -> View {
    let option = move |request: RequestOption| {
        let event = request.root.event;
        let is_selected = root.get_untracked().is_some_and(|root| root.event == event);
        view! { <option value=event selected=is_selected>{request.text}</option> }
    };
    view! {
        <select
            class="select"
            aria-label=tr!("Request")
            disabled=move || requests.with(Vec::is_empty)
            on:change=move |event| selected.set(event_target_value(&event).parse().ok())
        >
            {move || requests.get().into_iter().map(option).collect_view()}
        </select>
    }
}

/// Returns the bars for a request up to the cursor, and a summary of the spans missing from the logs.
fn bars(timeline: &Timeline, root: TraceRoot) -> (Vec<Bar>, String) {
    let world = timeline.world();
    let events = timeline.events().until(timeline.cursor());
    let view = world.view();
    let spans = trace(events, &view.in_flight, root, MAX_SPANS);
    let now = world.now();
    let start = spans.iter().map(|span| span.start).min().unwrap_or_default();
    let end = spans.iter().map(|span| span.end.unwrap_or(now)).max().unwrap_or(start);
    let track = Track::relative(start.0 as f64, end.0 as f64);
    let unlogged = spans.iter().filter(|span| !is_logged(span) && span.kind != SpanKind::Request).count();
    let queued = spans.iter().filter(|span| span.queued_at.is_some()).count();
    let summary_text = summary(&spans, unlogged, queued);
    let in_flight = |span: &TraceSpan| match span.kind {
        SpanKind::Message(msg) => view.in_flight.iter().find(|message| message.msg_id == msg),
        _ => None,
    };
    let bar = |span: &TraceSpan| {
        let until = span.end.unwrap_or(now);
        Bar {
            depth: span.depth,
            title: title(span, world.cast(), timeline),
            status: status_note(span),
            duration: format::duration(until.since(span.start).0),
            extent: track.extent(span.start.0 as f64, until.0 as f64),
            queued: span.queued_at.map(|from| track.extent(from.0 as f64, until.0 as f64)),
            lost: span.lost.is_some(),
            open: span.end.is_none(),
            hue: hue(span),
            event: span.event,
            target: match (span.kind, in_flight(span)) {
                (SpanKind::Message(msg), Some(_)) => Some(Target::Msg(msg)),
                _ => span.event.map(Target::Event),
            },
        }
    };
    (spans.iter().map(bar).collect(), summary_text)
}

fn hue(span: &TraceSpan) -> &'static str {
    use faultline_model::Hue;
    hue_attr(match span.kind {
        SpanKind::Request => Hue::Amber,
        SpanKind::Message(_) => Hue::Teal,
        SpanKind::Timer | SpanKind::Other => Hue::Gray,
        SpanKind::Write => Hue::Violet,
        SpanKind::Work => Hue::Amber,
    })
}

fn title(span: &TraceSpan, cast: &Cast, timeline: &Timeline) -> String {
    let node = cast.name(span.node);
    let narrate = |event: Option<u32>| Some(timeline.narrate(event?)?.text);
    match span.kind {
        SpanKind::Request => {
            narrate(Some(span.start_event)).unwrap_or_default().trim_end_matches('.').to_owned()
        }
        SpanKind::Message(_) => {
            format!("{} {node}→{}", span.variant, span.to.map_or("?", |to| cast.name(to)))
        }
        SpanKind::Timer => tr!("{node}’s {kind} timer", kind = span.variant.to_lowercase()),
        SpanKind::Write => tr!("{node} writes to disk"),
        SpanKind::Work => tr!("processing on {node}"),
        SpanKind::Other => narrate(span.event).unwrap_or_default(),
    }
}

fn status_note(span: &TraceSpan) -> String {
    match (span.lost, span.end, span.queued_at) {
        (Some(_), ..) => tr!("lost (not logged)").to_owned(),
        (None, None, _) if span.kind == SpanKind::Request => tr!("no response yet").to_owned(),
        (None, None, Some(_)) => tr!("queued (not logged)").to_owned(),
        (None, None, None) => tr!("in flight (not logged)").to_owned(),
        (None, Some(_), Some(_)) => tr!("was queued (not logged)").to_owned(),
        (None, Some(_), None) => String::new(),
    }
}

/// Summarizes how much of the trace is missing from the nodes' logs.
fn summary(spans: &[TraceSpan], unlogged: usize, queued: usize) -> String {
    let total = match spans.len() {
        MAX_SPANS => tr!("{count}+ spans", count = MAX_SPANS),
        count => trn!("{n} span", "{n} spans", count),
    };
    match (unlogged, queued) {
        (0, 0) => tr!("{total}, all visible in the logs."),
        (_, 0) => tr!("{total}; {unlogged} missing from the logs."),
        (0, _) => tr!("{total}; {queued} with queueing time that isn’t logged."),
        _ => tr!("{total}; {unlogged} missing from the logs, {queued} with queueing time that isn’t logged."),
    }
}

/// Renders the spans as a tree that can be navigated with the arrow keys.
fn tree(session: Session, bars: Vec<Bar>) -> View {
    let len = bars.len();
    let items = bars.into_iter().enumerate().map(|(row, bar)| item(session, row, bar)).collect_view();
    let on_key_down = move |event: ev::KeyboardEvent| {
        let current = widgets::focused_index("data-span").unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowDown" => (current + 1).min(len.saturating_sub(1)),
            "ArrowUp" => current.saturating_sub(1),
            "Home" => 0,
            "End" => len.saturating_sub(1),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        focus_on(&format!("[data-span=\"{next}\"]"));
    };
    view! { <ul class="spans captures-arrow-keys" role="tree" aria-label=tr!("Request trace") on:keydown=on_key_down>{items}</ul> }
}

fn item(session: Session, row: usize, bar: Bar) -> View {
    let Bar { depth, title, status, duration, extent, queued, lost, open, hue, event, target } = bar;
    let name = format!("{title}, {duration}{}{status}", if status.is_empty() { "" } else { ", " });
    let target = StoredValue::new(target);
    let evidence = use_evidence();
    let in_violation = Memo::new(move |_| event.is_some_and(|event| evidence.has_event(event)));
    let set_highlight = move |on: bool| session.highlighted.set(target.get_value().filter(|_| on));
    let select_event = move || {
        if let Some(event) = event {
            select(session, event);
        }
    };
    let wait =
        queued.map(|Extent { left, width }| view! { <i class="wait" style:left=left style:width=width></i> });
    view! {
        <li
            role="treeitem"
            aria-level=depth + 1
            class="span"
            class:lost=lost
            class:open=open
            class:in-violation=in_violation
            data-hue=hue
            data-span=row
            aria-label=name
            tabindex={if row == 0 { "0" } else { "-1" }}
            on:click=move |_| select_event()
            on:keydown=move |event| if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                event.stop_propagation();
                select_event();
            }
            on:mouseenter=move |_| set_highlight(true)
            on:mouseleave=move |_| set_highlight(false)
            on:focus=move |_| set_highlight(true)
            on:blur=move |_| set_highlight(false)
        >
            <span class="span-title" style:padding-left=format!("{}px", depth.min(12) * 12)>{title}</span>
            <span class="span-track">
                <i class="span-bar" style:left=extent.left style:width=extent.width></i>
                {wait}
            </span>
            <span class="span-duration" aria-hidden="true">{duration}</span>
            <span class="span-end" aria-hidden="true">{status}</span>
        </li>
    }
}
