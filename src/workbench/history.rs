//! The lower pane, whose tabs show the space-time diagram and branch comparisons.

mod branch_diagrams;
mod compare;
mod order;

use std::rc::Rc;

use faultline_check::history::History as Operations;
use faultline_chunk::chunk;

use crate::session::{use_stage_setup, use_view_mode};
use crate::stage::Stage;
use crate::ui::widgets::{LazyPane, Tabs, lazy};
use crate::ui::*;
use crate::workbench::spacetime::load_diagram;
use crate::workbench::{LowerTab, use_panes};

chunk! { panels: fn load_compare() -> LazyPane { Rc::new(|| view! { <compare::Compare/> }) } }

chunk! { order: pub fn load_order() -> LazyPane { Rc::new(|| view! { <order::OrderingExercise/> }) } }
chunk! {
    order: fn load_imported(history: Operations) -> LazyPane {
        Rc::new(move || order::for_history(history.clone()))
    }
}

/// Renders the ordering exercise for an imported history.
pub fn ordering_exercise(history: Operations) -> View {
    lazy(tr!("The history"), move || load_imported(history.clone()))
}

/// The stage, or the ordering exercise if the current lesson step calls for it.
#[component]
pub fn StageOrHistory(
    /// Whether to show the stage's fault toolbar.
    #[prop(default = true)]
    bar: bool,
) -> impl IntoView {
    let (mode, setup) = (use_view_mode(), use_stage_setup());
    let show_exercise = Memo::new(move |_| !mode.shows_details() && setup.config().show_ordering);
    move || match show_exercise.get() {
        true => lazy(tr!("The history"), load_order),
        false => view! { <Stage bar/> },
    }
}

/// The lower pane, with its tab strip and the active view.
#[component]
pub fn History() -> impl IntoView {
    let panes = use_panes();
    let active = Memo::new(move |_| panes.lower_tab.get());
    let active_index = move || LowerTab::ALL.iter().position(|tab| *tab == active.get()).unwrap_or(0);
    let tabs = Tabs {
        label: tr!("Views of the run"),
        class: "tab-strip lower-tabs",
        prefix: "lower",
        names: LowerTab::ALL.map(|tab| translate(tab.name())).to_vec(),
        selected: Signal::derive(active_index),
        on_select: Callback::new(move |index: usize| panes.lower_tab.set(LowerTab::ALL[index])),
        badge: Callback::new(|_| ().into_view()),
    };
    view! {
        <div class="lower">
            {tabs.view()}
            <div
                class="lower-panel"
                id="lower-panel"
                role="tabpanel"
                aria-labelledby=move || format!("lower-{}", active_index())
            >
                {move || match active.get() {
                    LowerTab::Spacetime => lazy(tr!("The diagram"), load_diagram),
                    LowerTab::Compare => lazy(tr!("The comparison"), load_compare),
                }}
            </div>
        </div>
    }
}
