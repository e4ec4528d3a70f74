//! The Traces tab: sampled requests, each as a waterfall.

use faultline_design::deepest_failure;
use faultline_design::remote::Command;
use faultline_model::format;
use faultline_system::report::{Span, Trace};

use super::state::Page;
use crate::plot::{Extent, Track};
use crate::ui::*;

fn time(millis: f64) -> String {
    format::duration((millis * 1e3).round() as u64)
}

/// Opens the tab on the latest failed request.
pub fn show_failure(page: Page) {
    page.run.send(Command::Traces);
    page.show("traces");
}

/// Renders the tab. The list only changes on request, so that it holds still to be read.
pub fn traces(page: Page) -> View {
    let refresh = move || page.run.send(Command::Traces);
    page.run.traces.set(None);
    refresh();
    let list = move || {
        let traces = page.run.traces.get()?;
        let group = |title: &'static str, is_failure: bool| {
            let members = traces.iter().enumerate().filter(|(_, it)| it.failure.is_some() == is_failure);
            let items: Vec<View> = members.map(|(index, it)| trace(it, index == 0)).collect();
            let empty = items
                .is_empty()
                .then(|| view! { <p class="design-summary">{tr!("None among the sampled requests.")}</p> });
            view! { <h3>{title}</h3>{items}{empty} }
        };
        Some([group(tr!("Latest failures"), true), group(tr!("Slowest successes"), false)])
    };
    view! {
        <div class="design-inspector">
            <div class="design-title">
                <h2 tabindex="-1">{tr!("Traces")}</h2>
                <button type="button" class="btn" on:click=move |_| refresh()>{tr!("Refresh")}</button>
            </div>
            <p class="design-summary">{tr!("One request in 50 is traced. The pale part of a bar is time in a queue.")}</p>
            {list}
        </div>
    }
}

fn trace(trace: &Trace, is_open: bool) -> View {
    // Work can go on long after its caller has given up.
    let end =
        trace.spans.iter().map(|span| span.start_ms + span.duration_ms).fold(trace.duration_ms, f64::max);
    let track = Track::relative(0.0, end.max(0.001));
    let title = tr!(
        "{kind} at {start}, took {duration}",
        kind = trace.kind,
        start = time(trace.start_ms),
        duration = time(trace.duration_ms)
    );
    view! {
        <details class="design-trace" prop:open=is_open>
            <summary>{title}{deepest_failure(trace).map(|reason| view! { <em>{reason}</em> })}</summary>
            <ul role="list">{trace.spans.iter().map(|it| span(it, track)).collect_view()}</ul>
        </details>
    }
}

fn span(span: &Span, track: Track) -> View {
    let bar = |class: &'static str, length: f64| {
        let Extent { left, width } = track.extent(span.start_ms, span.start_ms + length);
        view! { <i class=class style:left=left style:width=width></i> }
    };
    view! {
        <li class="span" class:lost=span.has_failed data-hue={if span.is_call { "blue" } else { "teal" }}>
            <span style:padding-left=format!("{}px", u32::from(span.depth.saturating_sub(1).min(8)) * 8)>
                <b>{span.machine.clone()}</b>" "{span.text.clone()}
            </span>
            <span class="span-duration">{time(span.duration_ms)}</span>
            <span class="span-track">{bar("span-bar", span.duration_ms)}{(span.queued_ms > 0.0).then(|| bar("wait", span.queued_ms))}</span>
        </li>
    }
}
