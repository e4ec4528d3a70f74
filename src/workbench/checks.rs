//! The Checks tab: property verdicts at the cursor, and a search for counterexamples.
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
mod search_form;
mod search_panel;
mod verdict_history;

use std::rc::Rc;

pub use budget::{BUDGETS, Budgets};
pub use evidence::{Evidence, Violation, use_evidence};
use faultline_chunk::chunk;
pub use search_panel::{SearchPanel, provide};

use super::settings::{Restart, RuleSwitches};
use crate::ui::widgets::LazyPane;
use crate::ui::*;

chunk! { panels: pub fn load_checks() -> LazyPane { Rc::new(|| view! { <Checks/> }) } }
chunk! { panels: pub fn load_search(restart: Option<Restart>) -> LazyPane { Rc::new(move || view! { <Search restart/> }) } }

/// Renders the verdicts.
#[component]
fn Checks() -> impl IntoView {
    let evidence = use_evidence();
    view! {
        {evidence.render_selected()}
        <cards::Cards/>
        <checkers::CheckerResults/>
    }
}

/// Renders the model checker, with the switches for rules if the page can `restart` its run.
#[component]
fn Search(restart: Option<Restart>) -> impl IntoView {
    view! {
        <search_form::FindFailure/>
        <outcomes::Outcomes/>
        {restart.map(|restart| view! { <RuleSwitches restart/> })}
        <search_form::SearchForm/>
        <hint::DistanceHint/>
    }
}
