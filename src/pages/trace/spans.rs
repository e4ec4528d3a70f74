//! Displays a trace as a waterfall chart, with a time axis and a details panel for the selected span.

use std::rc::Rc;

use faultline_model::{Hue, format};
use faultline_trace::{Span, Trace};
use leptos::ev::KeyboardEvent;

use crate::ui::plot::{SpanBar, Track, waterfall};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The maximum number of spans drawn, and of traces offered in the picker.
const MAX_ROWS: usize = 1_000;
/// Service colors, assigned in order of first appearance.
const HUES: [Hue; 6] = [Hue::Teal, Hue::Amber, Hue::Violet, Hue::Blue, Hue::Pink, Hue::Green];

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
        {move || traces.get(selected.get()).map(chart)}
    }
}

fn chart(trace: &Trace) -> View {
    let (track, selected) = (Track::relative(0.0, trace.duration as f64), RwSignal::new(None));
    let spans: Vec<Span> = trace.spans.iter().take(MAX_ROWS).cloned().collect();
    let mut services: Vec<&str> = vec![];
    let mut rows = vec![];
    for span in &spans {
        let service = services.iter().position(|service| *service == span.service).unwrap_or_else(|| {
            services.push(&span.service);
            services.len() - 1
        });
        rows.push(bar(span, track, HUES[service % HUES.len()]));
    }
    let tick = |time: u64| {
        let is_near_end = time > trace.duration - trace.duration / 8;
        view! { <span class:near-end=is_near_end style:left=track.offset(time as f64)>{format::nanos(time)}</span> }
    };
    let axis_label = tr!("Time axis from 0 to {duration}", duration = format::nanos(trace.duration));
    let hidden = trace.spans.len() - spans.len();
    let has_skew = spans.iter().any(|span| span.skew > 0);
    let trace_id = trace.id.clone();
    view! {
        <div class="waterfall" on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { close_details(selected) }>
            <div class="waterfall-chart">
                <div class="waterfall-axis" role="img" aria-label=axis_label>
                    <div>{trace.ticks().into_iter().map(tick).collect_view()}</div>
                </div>
                {waterfall(rows, Some(selected))}
                {has_skew.then(|| view! { <p class="import-note">{tr!("A span appears to start before its parent. That's clock skew between hosts, not an error.")}</p> })}
                {(hidden > 0).then(|| view! { <p class="import-note">{trn!("{n} more span isn't shown.", "{n} more spans aren't shown.", hidden)}</p> })}
            </div>
            {move || selected.get().map(|index| details(&spans[index], &trace_id, selected))}
        </div>
    }
}

fn bar(span: &Span, track: Track, hue: Hue) -> SpanBar {
    let Span { service, start, duration, .. } = span;
    SpanBar {
        name: span.name.clone(),
        source: service.clone(),
        duration: format::nanos(*duration),
        depth: span.depth.into(),
        extent: track.extent(*start as f64, *start as f64 + *duration as f64),
        queued: None,
        hue,
        has_failed: span.failed,
    }
}

/// Closes the details panel and returns the focus to the waterfall.
fn close_details(selected: RwSignal<Option<usize>>) {
    selected.set(None);
    focus_on(".span[tabindex='0']");
}

fn details(span: &Span, trace_id: &str, selected: RwSignal<Option<usize>>) -> View {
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
                <button type="button" class="btn" on:click=move |_| close_details(selected)>{tr!("Close")}</button>
            </header>
            {table(None, &overview)}
            {table(Some(tr!("Attributes")), &span.attributes)}
            {table(Some(tr!("Events")), &events)}
            {table(Some(tr!("Resource")), &span.resource)}
        </section>
    }
}
