//! Switches for disabling individual protocol rules, to demonstrate why each is needed.

use faultline_catalog::{self as catalog, KnobInfo, ProtocolInfo};
use faultline_model::KnobKind;

use super::search_panel::disabled_rules;
use crate::session::{CurrentRun, RunEditor, SessionError, use_current_lesson, use_editor, use_run};
use crate::ui::*;

/// Renders the rule switches, or a link to the sandbox if a lesson controls the rules.
#[component]
pub fn Rules() -> impl IntoView {
    let (run, current_lesson) = (use_run(), use_current_lesson());
    let slug = Memo::new(move |_| {
        run.events_revision();
        run.scenario().map(|scenario| scenario.protocol).unwrap_or_default()
    });
    let in_lesson = Memo::new(move |_| current_lesson.screen().is_some());
    let disabled = Memo::new(move |_| {
        run.events_revision();
        disabled_rules(run)
    });
    move || {
        let Ok(info) = catalog::describe(&slug.get()) else { return ().into_view() };
        let rules: Vec<(KnobInfo, String, String)> = rule_knobs(&info);
        if rules.is_empty() {
            return ().into_view();
        }
        let body = if in_lesson.get() {
            let url = format!("sandbox/{}/", info.slug);
            view! {
                <p class="panel-lead">
                    {tr!("This lesson controls the rules.")}" "
                    <a href=url>{tr!("Turn them off in the sandbox.")}</a>
                </p>
            }
        } else {
            let switches = rules.into_iter().map(|(knob, source, sentence)| {
                let name = knob.knob.name;
                let enabled = Signal::derive(move || {
                    disabled.with(|disabled| !disabled.iter().any(|rule| rule == name))
                });
                render_switch(name, source, sentence, enabled)
            });
            view! {
                <p class="panel-lead">{tr!("Toggling a rule restarts the run with the same seed.")}</p>
                {switches.collect_view()}
            }
        };
        view! {
            <section class="check-part" aria-labelledby="rules-heading">
                <h2 id="rules-heading">{tr!("Rules")}</h2>
                {body}
            </section>
        }
    }
}

/// Returns each rule knob with the rule's citation and translated description.
fn rule_knobs(info: &ProtocolInfo) -> Vec<(KnobInfo, String, String)> {
    let describe = |knob: &KnobInfo| {
        let KnobKind::Rule { rule } = knob.knob.kind else { return None };
        let declared = info.rules.iter().find(|declared| declared.id == rule);
        let (source, sentence) =
            declared.map_or((knob.knob.name, knob.knob.description), |rule| (rule.source, rule.sentence));
        Some((knob.clone(), source.to_owned(), translate(sentence).to_owned()))
    };
    info.knobs.iter().filter_map(describe).collect()
}

fn render_switch(name: &'static str, source: String, sentence: String, enabled: Signal<bool>) -> View {
    let (run, editor) = (use_run(), use_editor());
    let label = source.clone();
    let on_change = move |event| {
        let enabled = event_target_checked(&event);
        if let Err(SessionError(message)) = set_rule(run, editor, name, enabled) {
            notify(Severity::Warning, message);
            return;
        }
        announce(if enabled {
            tr!("{rule} is on. The run has restarted.", rule = label)
        } else {
            tr!("{rule} is off. The run has restarted.", rule = label)
        });
    };
    view! {
        <div class="rule" class:off=move || !enabled.get()>
            <label class="switch">
                <input type="checkbox" role="switch" data-rule=name prop:checked=move || enabled.get() on:change=on_change/>
                <span>{source}</span>
                <span class="rule-off">{move || (!enabled.get()).then_some(tr!("off"))}</span>
            </label>
            <small>{sentence}</small>
        </div>
    }
}

/// Restarts the scenario with the rule `name` enabled or disabled.
fn set_rule(run: CurrentRun, editor: RunEditor, name: &str, enabled: bool) -> Result<(), SessionError> {
    let Some(mut scenario) = untrack(|| run.scenario()) else { return Ok(()) };
    scenario.overrides.retain(|(knob, _)| knob != name);
    if !enabled {
        scenario.overrides.push((name.to_owned(), "off".to_owned()));
    }
    editor.load(scenario)
}
