//! The Settings tab: the network, the playground's controls, the rules that can be turned off, and every knob.
//!
//! Each field reads its value through a memo, so the running simulation never overwrites what is being typed.

mod knobs;
mod network;
mod switches;

use std::rc::Rc;

use faultline_catalog::{self as catalog, KnobInfo};
use faultline_chunk::chunk;
use faultline_player::knob_value;
use faultline_sim::{Scenario, Timeline};
pub use network::keeping_network;
pub use switches::RuleSwitches;

use super::PanelContent;
use crate::session::{
    CurrentRun, Feature, RunEditor, SessionError, use_editor, use_restrictions, use_run, use_stage_setup,
};
use crate::ui::widgets::LazyPane;
use crate::ui::*;

/// Starts a new run of a scenario, or fails if the scenario is invalid.
pub type Restart = Callback<Scenario, Result<(), SessionError>>;

chunk! { panels: pub fn load_settings(content: PanelContent) -> LazyPane { Rc::new(move || untrack(|| view(content.clone()))) } }

fn view(PanelContent { controls, restart, featured_knobs, defaults, .. }: PanelContent) -> View {
    let setup = use_stage_setup();
    let restarting = match restart {
        Some(restart) => {
            view! { <RuleSwitches restart/><knobs::Knobs restart featured=featured_knobs defaults/> }
        }
        None => sandbox_link().into_view(),
    };
    view! {
        {move || setup.config().refusal.map(|reason| view! { <p class="panel-lead">{reason}</p> })}
        <fieldset class="settings" disabled=use_is_locked()>
            <network::Sliders/>
            {controls.map(|render| render())}
            {restarting}
        </fieldset>
    }
}

/// Points to the protocol's sandbox, if it has one.
fn sandbox_link() -> Option<View> {
    let slug = use_run().scenario().filter(|scenario| scenario.protocol != faultline_lab::SLUG)?.protocol;
    Some(view! {
        <p class="panel-lead">
            {tr!("This lesson controls the rules.")}" "
            <a href=format!("sandbox/{slug}/")>{tr!("Turn them off in the sandbox.")}</a>
        </p>
    })
}

/// Tracks whether the URL or the lesson forbids changes to the run.
pub fn use_is_locked() -> Memo<bool> {
    let (setup, has_faults) = (use_stage_setup(), !use_restrictions().disables(Feature::Faults));
    Memo::new(move |_| !has_faults || setup.config().refusal.is_some())
}

/// Returns the value of a knob at the cursor, unless it has its default.
pub fn current_value(timeline: &Timeline, knob: &str) -> Option<String> {
    knob_value(timeline, knob, timeline.cursor()).map(str::to_owned)
}

/// A copyable handle to the settings whose change restarts the run.
#[derive(Clone, Copy)]
struct Settings {
    run: CurrentRun,
    editor: RunEditor,
    scenario: Memo<Scenario>,
    protocol: Memo<String>,
    restart: Restart,
}

impl Settings {
    fn new(restart: Restart) -> Settings {
        let run = use_run();
        let scenario = Memo::new(move |_| run.scenario().unwrap_or_default());
        Settings {
            run,
            editor: use_editor(),
            scenario,
            protocol: Memo::new(move |_| scenario.read().protocol.clone()),
            restart,
        }
    }

    /// Returns the run's knobs. Tracks only the protocol, so that their fields outlive a restart.
    fn knobs(self) -> Vec<KnobInfo> {
        let knobs = catalog::describe(&self.protocol.get()).map(|info| info.knobs).unwrap_or_default();
        if !is_system(&knobs) {
            return knobs;
        }
        catalog::describe_scenario(&self.scenario.get_untracked()).map_or(knobs, |info| info.knobs)
    }

    /// Tracks the value of a knob at the cursor.
    fn value(self, info: &KnobInfo) -> Memo<String> {
        let (name, default) = (info.knob.name, info.default.clone());
        Memo::new(move |_| {
            self.run.with_timeline(|it| current_value(it, name)).flatten().unwrap_or_else(|| default.clone())
        })
    }

    /// Restarts the run with `change` applied to its scenario, and announces `description`. The network's sliders stay
    /// where they are, except for a knob that the change `sets`.
    fn change(
        self,
        description: &str,
        sets: Option<&str>,
        change: impl FnOnce(&mut Scenario),
    ) -> Result<(), String> {
        let mut scenario = self.scenario.get_untracked();
        change(&mut scenario);
        keeping_network(self.run, self.editor, sets, || self.restart.run(scenario))
            .map_err(|SessionError(message)| message)?;
        announce(tr!("{change}. The run has restarted.", change = description));
        Ok(())
    }

    /// Restarts the run with a knob set to `value`.
    fn set(self, info: &KnobInfo, value: &str) -> Result<(), String> {
        let knob = info.knob.name;
        self.change(&tr!("{knob} is {value}"), Some(knob), |scenario| {
            scenario.overrides.retain(|(name, _)| name != knob);
            if value != info.default {
                scenario.overrides.push((knob.to_owned(), value.to_owned()));
            }
        })
    }
}

/// Returns `true` for the knobs of an architecture file, which are paths to its settings, machine counts included.
fn is_system(knobs: &[KnobInfo]) -> bool {
    knobs.iter().any(|info| info.knob.name.contains('.'))
}
