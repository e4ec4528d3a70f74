//! Views of a whole history: the comparison of two branches, and the ordering exercise.

mod branch_diagrams;
mod compare;
mod order;

use std::rc::Rc;

use faultline_check::history::History as Operations;
use faultline_chunk::chunk;
use faultline_model::FigureKind;

use crate::session::{use_run, use_stage_setup};
use crate::stage::Stage;
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;

chunk! { panels: pub fn load_compare(figure: Option<FigureKind>) -> LazyPane { Rc::new(move || view! { <compare::Compare figure/> }) } }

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
pub fn StageOrHistory() -> impl IntoView {
    let (run, setup) = (use_run(), use_stage_setup());
    // Behind Details, the exercise keeps the learner's order. The stage gives way to the sandbox's.
    let shows_exercise = Memo::new(move |shown: Option<&bool>| match run.is_suspended() {
        true => shown == Some(&true),
        false => setup.config().show_ordering,
    });
    move || match shows_exercise.get() {
        true => lazy(tr!("The history"), load_order),
        false => view! { <Show when=move || !run.is_suspended()><Stage/></Show> },
    }
}
