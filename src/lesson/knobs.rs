//! The knobs that a lesson lets the learner adjust. Changing one restarts the step's run.

use faultline_catalog::{self as catalog, KnobInfo};
use faultline_course::Setting;
use faultline_model::KnobKind;
use faultline_player::Navigation;
use faultline_player::prepare::prepare_setup;
use faultline_player::runner::{LessonRunner, Phase};

use super::player::LessonPlayer;
use crate::session::use_run;
use crate::ui::*;

/// The lesson's knobs, in a collapsed section.
#[component]
pub fn Knobs(player: LessonPlayer) -> impl IntoView {
    let lesson = player.lesson();
    let step = Memo::new(move |_| player.with(LessonRunner::step_index));
    let open = Memo::new(move |_| player.with(LessonRunner::phase) > Phase::Watch);
    move || {
        if !open.get() || lesson.knobs.is_empty() {
            return ().into_view();
        }
        // Each step can run a different system, and so have different knobs.
        let scenario = lesson.scenario(&lesson.settings_at(step.get()));
        let info = catalog::describe_scenario(&scenario).map(|info| info.knobs).unwrap_or_default();
        let knobs: Vec<_> = lesson
            .knobs
            .iter()
            .filter_map(|name| info.iter().find(|knob| knob.knob.name == name).cloned())
            .collect();
        if knobs.is_empty() {
            return ().into_view();
        }
        let fields = knobs.into_iter().map(|knob| view! { <Field player knob/> }).collect_view();
        view! {
            <details class="lesson-knobs">
                <summary>{tr!("Turn the knobs")}</summary>
                <p class="lesson-quiet">{tr!("The run starts again with the same seed. Goals count only with the step’s own settings.")}</p>
                {fields}
                {move || player.read(|it| !it.overrides().set.is_empty()).then(|| view! {
                    <button type="button" class="btn" on:click=move |_| player.send(Navigation::SetKnobs(vec![]))>{tr!("Restore defaults")}</button>
                })}
            </details>
        }
    }
}

/// Sets a knob and restarts the run. Returns the reason if the value is invalid.
fn set_knob(player: LessonPlayer, knob: &str, value: &str) -> Result<(), String> {
    let (lesson, step) = player.place();
    let mut overrides = untrack(|| player.read(|it| it.overrides().clone()));
    overrides.set.retain(|setting| setting.knob != knob);
    overrides.set.push(Setting { knob: knob.to_owned(), value: value.to_owned() });
    prepare_setup(&lesson, step, &overrides).map_err(|error| error.to_string())?;
    player.send(Navigation::SetKnobs(overrides.set));
    announce(tr!("{knob} is {value}: the run starts again."));
    Ok(())
}

/// The form control for one knob.
#[component]
fn Field(player: LessonPlayer, knob: KnobInfo) -> impl IntoView {
    let run = use_run();
    let KnobInfo { knob, default, .. } = knob;
    let name = knob.name;
    let current = Memo::new(move |_| {
        run.events_revision();
        let overrides = run.scenario().map(|scenario| scenario.overrides).unwrap_or_default();
        let found = overrides.into_iter().rev().find(|(key, _)| key == name);
        found.map_or_else(|| default.clone(), |(_, value)| value)
    });
    let error = RwSignal::new(String::new());
    let on_change = move |value: String| error.set(set_knob(player, name, &value).err().unwrap_or_default());
    let id = format!("lesson-knob-{name}");
    let control = match knob.kind {
        KnobKind::Flag | KnobKind::Rule { .. } => view! {
            <input
                id=id.clone() type="checkbox" role="switch" prop:checked=move || current.with(|current| current == "on")
                on:change=move |event| on_change(if event_target_checked(&event) { "on" } else { "off" }.to_owned())
            />
        },
        KnobKind::Choice { options } => {
            let option = |option: &&'static str| {
                let value = *option;
                view! { <option value=value selected=move || current.with(|current| current == value)>{value}</option> }
            };
            view! {
                <select id=id.clone() class="select" on:change=move |event| on_change(event_target_value(&event))>
                    {options.iter().map(option).collect_view()}
                </select>
            }
        }
        _ => view! {
            <input
                id=id.clone() class="input" type="text" autocomplete="off" spellcheck="false" maxlength="80"
                aria-invalid=move || (!error.get().is_empty()).then_some("true") prop:value=current
                on:change=move |event| on_change(event_target_value(&event).trim().to_owned())
            />
        },
    };
    let error_message = move || {
        let message = error.get();
        (!message.is_empty()).then(|| view! { <p class="error">{message}</p> })
    };
    view! {
        <div class="lesson-knob">
            <label for=id title=translate(knob.description)>{name}</label>
            {control}
            {error_message}
        </div>
    }
}
