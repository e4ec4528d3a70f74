//! Traces as waterfalls: a bar for each span, below the one that caused it.

use std::rc::Rc;

use faultline_trace::{Span, Trace};

use crate::ui::*;
use crate::widgets::words::{counted, length};

/// At most this many spans are drawn.
const MAX_SPANS: usize = 1_000;
/// The hues of services, in the order in which they come.
const HUES: [&str; 6] = ["teal", "amber", "violet", "sky", "rose", "green"];

/// The traces of a file, one at a time.
pub fn view(traces: &Rc<Vec<Trace>>) -> View {
    let chosen = RwSignal::new(0usize);
    let option = |(index, trace): (usize, &Trace)| {
        let name = trace.spans.first().map_or("", |span| span.name.as_str());
        let text =
            format!("{name}: {}, {}", length(trace.length / 1_000), counted(trace.spans.len(), "span"));
        view! { <option value=index>{text}</option> }
    };
    let options = traces.iter().take(MAX_SPANS).enumerate().map(option).collect_view();
    let traces = traces.clone();
    let told = counted(traces.len(), "trace");
    let traces = StoredValue::new(traces);
    view! {
        <div class="brought-bar">
            <select class="select" aria-label="Trace" on:change=move |event| chosen.set(event_target_value(&event).parse().unwrap_or(0))>
                {options}
            </select>
            <p role="status">{told}", the longest first."</p>
        </div>
        {move || traces.with_value(|traces| traces.get(chosen.get()).map(waterfall))}
    }
}

fn waterfall(trace: &Trace) -> View {
    let mut services: Vec<&str> = vec![];
    for span in &trace.spans {
        if !services.contains(&span.service.as_str()) {
            services.push(&span.service);
        }
    }
    let hue = |span: &Span| {
        let place = services.iter().position(|service| *service == span.service).unwrap_or(0);
        HUES[place % HUES.len()]
    };
    let more = trace.spans.len().saturating_sub(MAX_SPANS);
    let items =
        trace.spans.iter().take(MAX_SPANS).map(|span| item(span, trace.length, hue(span))).collect_view();
    view! {
        <ul class="spans" role="tree" aria-label="Spans" tabindex="0">{items}</ul>
        {(more > 0).then(|| view! { <p class="brought-more">{format!("{} more are not drawn.", counted(more, "span"))}</p> })}
    }
}

fn item(span: &Span, whole: u64, hue: &'static str) -> View {
    let Span { service, name, start, length: took, depth, failed } = span;
    let share = |time: u64| format!("{:.3}%", time as f64 * 100.0 / whole.max(1) as f64);
    let took_words = length(took / 1_000);
    let end = if *failed { "failed" } else { "" };
    let told = format!("{service}, {name}, {took_words} {end}");
    view! {
        <li
            role="treeitem"
            aria-level=depth + 1
            class="span" class:lost=*failed data-hue=hue aria-label=told.clone() title=told
        >
            <span class="span-title" style:padding-left=format!("{}px", depth.min(&12) * 12)>{name.clone()}</span>
            <span class="span-way"><i class="span-bar" style:left=share(*start) style:width=share(*took)></i></span>
            <span class="span-took" aria-hidden="true">{took_words}</span>
            <span class="span-end" aria-hidden="true">{service.clone()}{failed.then_some(", failed")}</span>
        </li>
    }
}
