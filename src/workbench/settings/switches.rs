//! Switches that turn off a protocol's rules, to show why each is needed.

use faultline_catalog::KnobInfo;
use faultline_model::KnobKind;

use super::knobs::knob_field;
use super::{Restart, Settings, use_is_locked};
use crate::session::{Feature, use_restrictions};
use crate::ui::*;
use crate::workbench::checks::SearchPanel;
use crate::workbench::{PanelView, use_panes};

/// Renders a switch for each rule. A rule that is off offers to search for the failure that it prevents.
#[component]
pub fn RuleSwitches(restart: Restart) -> impl IntoView {
    let (settings, panes, search) = (Settings::new(restart), use_panes(), expect_context::<SearchPanel>());
    let (has_search, is_locked) = (!use_restrictions().disables(Feature::Hints), use_is_locked());
    let find_failure = move |_| {
        panes.open(PanelView::Search);
        search.find_failure();
    };
    let switch = move |info: KnobInfo| {
        let value = settings.value(&info);
        view! {
            <div class="rule">
                {knob_field(settings, info)}
                <Show when=move || has_search && value.get() == "off">
                    <button type="button" class="btn p" on:click=find_failure>{tr!("Find a failure")}</button>
                </Show>
            </div>
        }
    };
    move || {
        let rules =
            settings.knobs().into_iter().filter(|info| matches!(info.knob.kind, KnobKind::Rule { .. }));
        let switches: Vec<View> = rules.map(switch).collect();
        (!switches.is_empty()).then(|| {
            view! {
                <fieldset class="check-part" disabled=is_locked>
                    <h2>{tr!("Turn off a rule")}</h2>
                    <p class="panel-lead">{tr!("Toggling a rule restarts the run with the same seed.")}</p>
                    {switches}
                </fieldset>
            }
        })
    }
}
