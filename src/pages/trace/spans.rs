//! Displays a trace as a waterfall chart, with a time axis and a details panel for the selected span.

use std::rc::Rc;

use faultline_model::format;
use faultline_trace::{Span, Trace};
use leptos::ev::KeyboardEvent;

use crate::ui::plot::{Extent, Track};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The maximum number of spans drawn, and of traces offered in the picker.
const MAX_ROWS: usize = 1_000;
/// Service colors, assigned in order of first appearance.
const HUES: [&str; 6] = ["teal", "amber", "violet", "blue", "pink", "green"];

/// Renders a trace picker and the selected trace.
pub fn view(traces: Rc<Vec<Trace>>) -> View {
    let selected = RwSignal::new(0usize);
    let option = |(index, trace): (usize, &Trace)| {
        let label = trn!(
            "{name}: {duration}, {n} span",
            "{name}: {duration}, {n} spans",
            trace.spans.len(),
            name = trace.spans.first().map_or("", |span| span.name.as_str()),
            duration = format::nanos(trace.duration)
        );
        view! { <option value=index>{label}</option> }
    };
    let options = traces.iter().take(MAX_ROWS).enumerate().map(option).collect_view();
    let summary = trn!("{n} trace", "{n} traces, longest first", traces.len());
    view! {
        <div class="import-toolbar">
            <select class="select" aria-label=tr!("Trace") on:change=move |event| selected.set(event_target_value(&event).parse().unwrap_or(0))>
                {options}
            </select>
            <p role="status">{summary}</p>
        </div>
        {move || traces.get(selected.get()).map(waterfall)}
    }
}

fn track(trace: &Trace) -> Track {
    Track::relative(0.0, trace.duration as f64)
}

/// The state of the span tree.
#[derive(Clone, Copy)]
struct Selection {
    /// The row that is in the tab order.
    focused: RwSignal<usize>,
    /// The row whose details are showing.
    open: RwSignal<Option<usize>>,
}

impl Selection {
    fn focus(self, row: usize) {
        self.focused.set(row);
        focus_on(&format!(".waterfall .span:nth-child({})", row + 1));
    }

    fn close(self) {
        self.open.set(None);
        self.focus(self.focused.get_untracked());
    }

    fn on_key(self, event: &KeyboardEvent, last_row: usize) {
        let row = self.focused.get_untracked();
        let (next, opens) = match event.key().as_str() {
            "ArrowDown" => (last_row.min(row + 1), false),
            "ArrowUp" => (row.saturating_sub(1), false),
            "Home" => (0, false),
            "End" => (last_row, false),
            "Enter" | " " => (row, true),
            _ => return,
        };
        event.prevent_default();
        self.focus(next);
        if opens || self.open.get_untracked().is_some() {
            self.open.set(Some(next));
        }
    }
}

fn waterfall(trace: &Trace) -> View {
    let selection = Selection { focused: RwSignal::new(0), open: RwSignal::new(None) };
    let spans: Vec<Span> = trace.spans.iter().take(MAX_ROWS).cloned().collect();
    let mut services: Vec<&str> = vec![];
    let mut rows = vec![];
    for (index, span) in spans.iter().enumerate() {
        let service = services.iter().position(|service| *service == span.service).unwrap_or_else(|| {
            services.push(&span.service);
            services.len() - 1
        });
        rows.push(row(trace, index, HUES[service % HUES.len()], selection));
    }
    let tick = |time: u64| {
        let is_near_end = time > trace.duration - trace.duration / 8;
        view! { <span class:near-end=is_near_end style:left=track(trace).offset(time as f64)>{format::nanos(time)}</span> }
    };
    let axis_label = tr!("Time axis from 0 to {duration}", duration = format::nanos(trace.duration));
    let (last_row, hidden) = (spans.len().saturating_sub(1), trace.spans.len() - spans.len());
    let has_skew = spans.iter().any(|span| span.skew > 0);
    let trace_id = trace.id.clone();
    view! {
        <div class="waterfall" on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { selection.close() }>
            <div class="waterfall-chart">
                <div class="waterfall-axis" role="img" aria-label=axis_label>
                    <div>{trace.ticks().into_iter().map(tick).collect_view()}</div>
                </div>
                <ul class="spans" role="tree" aria-label=tr!("Spans") on:keydown=move |event: KeyboardEvent| selection.on_key(&event, last_row)>
                    {rows.into_iter().collect_view()}
                </ul>
                {has_skew.then(|| view! { <p class="import-note">{tr!("A span appears to start before its parent. That's clock skew between hosts, not an error.")}</p> })}
                {(hidden > 0).then(|| view! { <p class="import-note">{trn!("{n} more span isn't shown.", "{n} more spans aren't shown.", hidden)}</p> })}
            </div>
            {move || selection.open.get().map(|index| details(&spans[index], &trace_id, selection))}
        </div>
    }
}

fn row(trace: &Trace, index: usize, hue: &'static str, selection: Selection) -> View {
    let Span { service, name, start, duration, depth, failed, .. } = &trace.spans[index];
    let source = if *failed { tr!("{service} (failed)") } else { service.clone() };
    let tooltip = tr!(
        "{name}, {source}, starts at {start}, takes {duration}",
        start = format::nanos(*start),
        duration = format::nanos(*duration)
    );
    let Extent { left, width } = track(trace).extent(*start as f64, *start as f64 + *duration as f64);
    let open = move |_| {
        selection.focused.set(index);
        selection.open.set(Some(index));
    };
    view! {
        <li
            role="treeitem" class="span" class:lost=*failed data-hue=hue
            aria-level=depth + 1 title=tooltip
            aria-selected=move || (selection.open.get() == Some(index)).to_string()
            tabindex=move || if selection.focused.get() == index { "0" } else { "-1" }
            on:click=open
        >
            <span class="span-title" style:padding-left=format!("{}px", depth.min(&12) * 12)>{name.clone()}</span>
            <span class="span-track"><i class="span-bar" style:left=left style:width=width></i></span>
            <span class="span-duration">{format::nanos(*duration)}</span>
            <span class="span-end">{source}</span>
        </li>
    }
}

fn details(span: &Span, trace_id: &str, selection: Selection) -> View {
    let table = |heading: Option<&'static str>, pairs: &[(String, String)]| {
        let entry =
            |(key, value): &(String, String)| view! { <dt>{key.clone()}</dt><dd>{value.clone()}</dd> };
        (!pairs.is_empty()).then(|| {
            view! {
                {heading.map(|heading| view! { <h3>{heading}</h3> })}
                <dl>{pairs.iter().map(entry).collect_view()}</dl>
            }
        })
    };
    let skew = (span.skew > 0)
        .then(|| tr!("starts {duration} before its parent", duration = format::nanos(span.skew)));
    let overview = [
        (tr!("Service"), span.service.clone()),
        (tr!("Kind"), span.kind.clone()),
        (tr!("Status"), if span.failed { tr!("failed").to_owned() } else { String::new() }),
        (tr!("Start"), format::nanos(span.start)),
        (tr!("Duration"), format::nanos(span.duration)),
        (tr!("Clock skew"), skew.unwrap_or_default()),
        (tr!("Span ID"), span.id.clone()),
        (tr!("Trace ID"), trace_id.to_owned()),
    ];
    let overview = overview.into_iter().filter(|(_, value)| !value.is_empty());
    let overview: Vec<_> = overview.map(|(key, value)| (key.to_owned(), value)).collect();
    let events: Vec<_> =
        span.events.iter().map(|(time, text)| (format::nanos(*time), text.clone())).collect();
    view! {
        <section class="span-details" aria-label=tr!("Span details") tabindex="0">
            <header>
                <h2>{span.name.clone()}</h2>
                <button type="button" class="btn" on:click=move |_| selection.close()>{tr!("Close")}</button>
            </header>
            {table(None, &overview)}
            {table(Some(tr!("Attributes")), &span.attributes)}
            {table(Some(tr!("Events")), &events)}
            {table(Some(tr!("Resource")), &span.resource)}
        </section>
    }
}
