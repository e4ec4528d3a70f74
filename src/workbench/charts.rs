//! The Charts tab: latency, throughput, availability, queue lengths, messages and protocol metrics.
//!
//! [`build`] turns a run into charts and [`figure`] displays each one. This module connects them to
//! the session. Every chart can also be viewed as a table and shares the stage's cursor.

mod build;
mod chart;
mod figure;
mod recorder;

use std::rc::Rc;
use std::sync::Arc;

use build::RunData;
use chart::Chart;
use faultline_chunk::chunk;
use faultline_scene::Names;
use faultline_sim::Timeline;
use gloo_timers::callback::Timeout;
use leptos::html::Div;
use recorder::Recorder;

use crate::session::{CurrentRun, use_playback, use_run};
use crate::ui::widgets::{LazyPane, hue_attr};
use crate::ui::*;
use crate::workbench::spacetime::DiagramModel;

/// The minimum interval between redraws during playback.
const REDRAW_INTERVAL_MS: u32 = 250;
/// The number of events replayed before yielding to the browser.
const BATCH_EVENTS: u32 = 2_000;

/// State shared by all charts.
#[derive(Clone, Copy)]
struct Panel {
    run: CurrentRun,
    charts: RwSignal<Vec<Arc<Chart>>>,
    /// The time under the pointer in any chart, in microseconds.
    hover: RwSignal<Option<u64>>,
    width: Signal<f64>,
}

chunk! { panels: pub fn load_charts() -> LazyPane { Rc::new(|| view! { <Charts/> }) } }

/// The charts panel.
#[component]
fn Charts() -> impl IntoView {
    let container = NodeRef::<Div>::new();
    let size = use_element_size(container);
    let panel = Panel {
        run: use_run(),
        charts: RwSignal::new(vec![]),
        hover: RwSignal::new(None),
        width: size.width,
    };
    let model = DiagramModel::for_current_run();
    let progress = watch_run(panel, model);
    let ids = Memo::new(move |_| {
        panel.charts.with(|charts| charts.iter().map(|chart| chart.id.clone()).collect::<Vec<_>>())
    });
    view! {
        <div class="charts" node_ref=container>
            {move || progress.get().map(|(done, total)| view! {
                <p class="empty-state">
                    <label>{tr!("Analyzing the run…")}" " <progress max=total.max(1) value=done></progress></label>
                </p>
            })}
            <Show when=move || ids.with(Vec::is_empty) && progress.get().is_none()>
                <p class="empty-state">{tr!("No data yet. Press Play to fill the charts.")}</p>
            </Show>
            <For each=move || ids.get() key=Clone::clone let(id)>
                {figure::figure(panel, id)}
            </For>
        </div>
    }
}

/// Keeps the charts up to date. The returned signal holds `(processed, total)` events while catching up.
fn watch_run(panel: Panel, model: Memo<DiagramModel>) -> Signal<Option<(u32, u32)>> {
    let (run, playback) = (use_run(), use_playback());
    let recorder = StoredValue::new(Recorder::default());
    let progress = RwSignal::new(None::<(u32, u32)>);
    let scheduled = StoredValue::new(false);
    let revision = Memo::new(move |_| run.events_revision());
    effect(move |previous: Option<()>| {
        revision.get();
        if scheduled.get_value() {
            return;
        }
        scheduled.set_value(true);
        // Draw immediately the first time, but throttle redraws during playback.
        let playing = previous.is_some() && untrack(|| playback.is_playing());
        Timeout::new(if playing { REDRAW_INTERVAL_MS } else { 0 }, move || {
            process_batch(panel, model, recorder, progress, scheduled)
        })
        .forget();
    });
    progress.into()
}

/// Replays a batch of events, then either updates the charts or schedules the next batch.
fn process_batch(
    panel: Panel,
    model: Memo<DiagramModel>,
    recorder: StoredValue<Recorder>,
    progress: RwSignal<Option<(u32, u32)>>,
    scheduled: StoredValue<bool>,
) {
    // The panel may have been closed since this call was scheduled.
    let result = recorder.try_update_value(|recorder| {
        untrack(|| {
            panel.run.with_timeline(|timeline| {
                let done = recorder.advance(timeline, BATCH_EVENTS);
                done.then(|| build_charts(recorder, timeline, &panel.run.names(), model))
                    .ok_or((recorder.event_count(), timeline.len()))
            })
        })
    });
    let Some(result) = result else { return };
    match result {
        Some(Err(counts)) => {
            progress.set(Some(counts));
            Timeout::new(0, move || process_batch(panel, model, recorder, progress, scheduled)).forget();
        }
        done => {
            progress.set(None);
            scheduled.set_value(false);
            set_charts(panel, done.and_then(Result::ok).unwrap_or_default());
        }
    }
}

/// Replaces the panel's charts, reusing the unchanged ones.
fn set_charts(panel: Panel, charts: Vec<Chart>) {
    panel.charts.update(|current| {
        let reuse = |chart: Chart| {
            let existing = current.iter().find(|old| ***old == chart);
            existing.cloned().unwrap_or_else(|| Arc::new(chart))
        };
        *current = charts.into_iter().map(reuse).collect();
    });
}

fn build_charts(
    recorder: &Recorder,
    timeline: &Timeline,
    names: &Names,
    model: Memo<DiagramModel>,
) -> Vec<Chart> {
    let events = timeline.events();
    let from = timeline.start_time();
    let mut history = recorder.history();
    history.retain(|operation| operation.invoked_event > events.start());
    for operation in &mut history {
        operation.process = names.of(&operation.process).to_owned();
    }
    let run = RunData {
        events,
        recorder,
        history: &history,
        from,
        until: events.last().map_or(from, |event| event.at),
        name: &|node| names.of(timeline.world().cast().name(node)).to_owned(),
        hue: &|kind| model.with_untracked(|model| hue_attr(model.style(kind).hue)),
    };
    run.charts()
}
