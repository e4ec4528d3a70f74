//! Sampled requests: the failed ones in the picture, and the Traces tab, which shows each as a waterfall.

use faultline_design::remote::Command;
use faultline_design::{FailureMark, explain_failure};
use faultline_model::{Hue, format};
use faultline_system::report::{Span, Trace};

use super::state::{Page, Tab};
use crate::ui::plot::{SpanBar, Track, waterfall};
use crate::ui::widgets::{focus_on, reveal};
use crate::ui::*;

fn time(millis: f64) -> String {
    format::duration((millis * 1e3).round() as u64)
}

/// Opens the tab on a failed request, or with `None`, on the latest one.
pub fn show_failure(page: Page, trace: Option<Trace>) {
    let origin = trace.as_ref().and_then(|it| it.origin.as_ref());
    let node = origin.map(|it| format!(".design-node[data-name='{}']", it.component));
    page.run.opened.set(trace);
    page.run.send(Command::Traces);
    page.show(Tab::Traces);
    request_animation_frame(move || {
        // On a phone, the panel may have left no room for the component.
        node.iter().for_each(|selector| reveal(selector));
        focus_on(".design-panel h2");
    });
}

/// Renders a request that failed at a component, as a button that opens its trace.
pub fn failure_mark(page: Page, name: StoredValue<String>) -> View {
    let mark = RwSignal::new(FailureMark::default());
    let (is_hovered, is_focused) = (StoredValue::new(false), StoredValue::new(false));
    effect(move |_| {
        let snapshot = page.run.snapshot.read();
        let latest = snapshot.components.get(&*name.read_value()).and_then(|it| it.failure.as_ref());
        let is_pointed_at = is_hovered.get_value() || is_focused.get_value();
        mark.update(|mark| mark.update(latest, snapshot.now, page.run.speed.get_untracked(), is_pointed_at));
    });
    let shown = Memo::new(move |_| mark.read().trace.clone());
    let label = move || {
        let request = title(&shown.get()?);
        Some(tr!("Trace the request that failed at {name}: {request}", name = name.get_value()))
    };
    view! {
        <button type="button" class="design-handle design-failure" hidden=move || shown.with(Option::is_none)
            aria-label=label title=label on:click=move |_| show_failure(page, shown.get_untracked())
            on:pointerenter=move |_| is_hovered.set_value(true) on:pointerleave=move |_| is_hovered.set_value(false)
            on:focus=move |_| is_focused.set_value(true) on:blur=move |_| is_focused.set_value(false)>
            <svg viewBox="-17 -13 34 26" aria-hidden="true">
                <rect x="-15" y="-10" width="30" height="21" rx="4"/><path d="M-10-5 0 3 10-5"/>
            </svg>
            <span>{tr!("failed")}</span>
        </button>
    }
}

/// Renders the tab. The list only changes on request, so that it holds still to be read.
pub fn traces(page: Page) -> View {
    let refresh = move || page.run.send(Command::Traces);
    page.run.traces.set(None);
    refresh();
    on_cleanup(move || page.run.opened.set(None));
    let opened = move || page.run.opened.get().map(|it| trace(page, &it, true));
    let list = move || {
        let traces = page.run.traces.get()?;
        let is_first_open = page.run.opened.with(Option::is_none);
        let group = |title: &'static str, is_failure: bool| {
            let members = traces.iter().enumerate().filter(|(_, it)| it.failure.is_some() == is_failure);
            let items: Vec<View> =
                members.map(|(index, it)| trace(page, it, index == 0 && is_first_open)).collect();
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
            {opened}
            <p class="design-summary">{tr!("One request in 50 is traced. The pale part of a bar is time in a queue.")}</p>
            {list}
        </div>
    }
}

fn title(trace: &Trace) -> String {
    tr!(
        "{kind} at {start}, took {duration}",
        kind = trace.kind,
        start = time(trace.start_ms),
        duration = time(trace.duration_ms)
    )
}

fn trace(page: Page, trace: &Trace, is_open: bool) -> View {
    // Work can go on long after its caller has given up.
    let end =
        trace.spans.iter().map(|span| span.start_ms + span.duration_ms).fold(trace.duration_ms, f64::max);
    let track = Track::relative(0.0, end.max(0.001));
    let reason =
        page.run.snapshot.with_untracked(|it| explain_failure(trace, it)).map(|it| view! { <em>{it}</em> });
    view! {
        <details class="design-trace" prop:open=is_open>
            <summary>{title(trace)}{reason}</summary>
            {waterfall(trace.spans.iter().map(|span| bar(span, track)).collect(), None)}
        </details>
    }
}

fn bar(span: &Span, track: Track) -> SpanBar {
    let extent = |length_ms: f64| track.extent(span.start_ms, span.start_ms + length_ms);
    SpanBar {
        name: span.text.clone(),
        source: span.machine.clone(),
        duration: time(span.duration_ms),
        depth: span.depth.saturating_sub(1).into(),
        extent: extent(span.duration_ms),
        queued: (span.queued_ms > 0.0).then(|| extent(span.queued_ms)),
        hue: if span.is_call { Hue::Blue } else { Hue::Teal },
        has_failed: span.has_failed,
    }
}
