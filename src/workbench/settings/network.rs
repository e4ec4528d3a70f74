//! Sliders for the network's packet loss and latency, which act on the run without restarting it.

use faultline_catalog as catalog;
use faultline_course::Verb;
use faultline_model::{Environment, Params, sort_by_key};
use faultline_player::knob_value;
use faultline_sim::{Action, Timeline};

use super::current_value;
use crate::session::{CurrentRun, RunEditor, SessionError, use_editor, use_run, use_stage_setup};
use crate::ui::*;

const LOSS_PERCENTS: [u32; 9] = [0, 1, 5, 10, 20, 30, 50, 75, 100];
const LATENCIES_MS: [u32; 9] = [1, 2, 5, 10, 20, 50, 100, 200, 500];

#[component]
pub fn Sliders() -> impl IntoView {
    view! {
        {slider(tr!("Packet loss"), "loss", Verb::Loss, LOSS_PERCENTS.map(|percent| format!("{percent}%")).to_vec())}
        {slider(tr!("Latency"), "latency", Verb::Latency, LATENCIES_MS.map(|ms| format!("constant {ms}ms")).to_vec())}
    }
}

/// Calls `restart`, then brings the new run's sliders to where the old run's were, except for a knob that it `sets`.
pub fn keeping_network(
    run: CurrentRun,
    editor: RunEditor,
    sets: Option<&str>,
    restart: impl FnOnce() -> Result<(), SessionError>,
) -> Result<(), SessionError> {
    let tune = |timeline: &Timeline, knob: &str| {
        let value = current_value(timeline, knob);
        let is_tuned = Some(knob) != sets && value.as_deref() != knob_value(timeline, knob, 0);
        value.filter(|_| is_tuned).map(|value| Action::Tune(knob.to_owned(), value))
    };
    let actions = ["loss", "latency"].map(|knob| untrack(|| run.with_timeline(|it| tune(it, knob)))?);
    restart()?;
    actions.into_iter().flatten().for_each(|action| editor.act_or_warn(action));
    Ok(())
}

/// Renders a slider that stops at `presets` and at the run's own values. It needs the fault `verb` to be allowed.
fn slider(label: &'static str, knob: &'static str, verb: Verb, presets: Vec<String>) -> View {
    let (run, editor, setup) = (use_run(), use_editor(), use_stage_setup());
    let protocol = Memo::new(move |_| run.metadata().map(|metadata| metadata.slug));
    let default = Memo::new(move |_| {
        let knobs = catalog::describe(protocol.get()?).ok()?.knobs;
        knobs.into_iter().find(|info| info.knob.name == knob).map(|info| info.default)
    });
    let or_default =
        move |value: Option<Option<String>>| value.flatten().or_else(|| default.get()).unwrap_or_default();
    let initial =
        Memo::new(move |_| or_default(run.with_timeline(|it| knob_value(it, knob, 0).map(str::to_owned))));
    let current = Memo::new(move |_| or_default(run.with_timeline(|it| current_value(it, knob))));
    let stops = Memo::new(move |_| stops(knob, presets.clone(), [initial.get(), current.get()]));
    // The value under the thumb, which takes effect when the thumb is released.
    let dragged = RwSignal::new(None::<String>);
    let shown = move || dragged.get().unwrap_or_else(|| current.get());
    let text = move || describe(&shown());
    let position = move || stops.read().iter().position(|stop| *stop == shown()).unwrap_or(0).to_string();
    let stop_at = move |position: String| stops.read().get(position.parse::<usize>().ok()?).cloned();
    let apply = move |event| {
        if let Some(value) = stop_at(event_target_value(&event)) {
            editor.act_or_warn(Action::Tune(knob.to_owned(), value));
        }
        dragged.set(None);
    };
    view! {
        <label class="setting-slider">
            <span>{label}</span>
            <input
                type="range" min="0" max=move || stops.read().len() - 1 aria-label=label aria-valuetext=text prop:value=position
                disabled=move || !setup.config().allows(verb)
                on:input=move |event| dragged.set(stop_at(event_target_value(&event))) on:change=apply
            />
            <b aria-hidden="true">{text}</b>
        </label>
    }
}

/// Adds `own` to the preset values of a knob, from the best network to the worst.
fn stops(knob: &str, mut values: Vec<String>, own: [String; 2]) -> Vec<String> {
    for value in own {
        if !values.contains(&value) {
            values.push(value);
        }
    }
    sort_by_key(&mut values, |value| {
        let mut network = Environment::default();
        network.set(knob, value).ok()?;
        let is_below_median = |ms: &u32| network.latency.cdf(f64::from(*ms) * 1_000.0) < 0.5;
        Some((network.loss.0, (0..1_000).take_while(is_below_median).count()))
    });
    values
}

/// Shortens a value for display, such as "uniform 8ms 12ms" to "8ms–12ms".
fn describe(value: &str) -> String {
    match value.split_once(' ') {
        Some(("constant" | "uniform", bounds)) => bounds.replace(' ', "–"),
        _ => value.to_owned(),
    }
}
