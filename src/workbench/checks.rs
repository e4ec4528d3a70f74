//! The Checks panel: property verdicts at the cursor, switches for protocol rules, and a search for
//! counterexamples.
//!
//! This module treats verdicts and knobs as data and has no protocol-specific code. Searches run in
//! [`crate::platform::worker`].

mod budget;
mod cards;
mod checkers;
mod evidence;
mod hint;
mod outcomes;
mod probe;
mod rules;
mod search_form;
mod search_panel;
mod verdict_history;

use std::rc::Rc;

pub use budget::{BUDGETS, Budgets};
pub use evidence::{Evidence, Violation, use_evidence};
use faultline_chunk::chunk;
pub use search_panel::provide;

use crate::ui::widgets::LazyPane;
use crate::ui::*;

chunk! { panels: pub fn load_checks() -> LazyPane { Rc::new(|| view! { <Checks/> }) } }

/// Renders the Checks panel.
#[component]
fn Checks() -> impl IntoView {
    let evidence = use_evidence();
    view! {
        {evidence.render_selected()}
        <cards::Cards/>
        <hint::DistanceHint/>
        <checkers::CheckerResults/>
        <rules::Rules/>
        <search_form::SearchForm/>
        <outcomes::Outcomes/>
    }
}
