//! The checks: what must hold, come true or may be seen, judged at the cursor; the rules that can be
//! switched off; and a search for a run that breaks something.
//!
//! It reads verdicts and knobs as data and knows no protocol. Searches run beside the page, in
//! [`crate::worker`].

mod budget;
mod cards;
mod clients;
mod evidence;
mod find;
mod hint;
mod judges;
mod outcomes;
mod probe;
mod rules;
mod search_panel;
mod since;

use std::rc::Rc;

use faultline_chunk::chunk;

use crate::ui::*;
use crate::widgets::LazyPane;

pub use budget::{BUDGETS, Budgets, MEMORY};
pub use cards::Summary;
pub use evidence::{Evidence, Highlights, use_evidence};
pub use find::{grouped, told};
pub use search_panel::provide;

chunk! { rooms: pub fn show_checks() -> LazyPane { Rc::new(|| view! { <Checks/> }) } }

chunk! {
    /// Says how far a violation of that property is, and the next step of a shortest way to one.
    rooms: pub fn show_distance(property: Option<String>) -> LazyPane {
        Rc::new(move || view! { <hint::Distance property=property.clone()/> })
    }
}

/// The panel.
#[component]
fn Checks() -> impl IntoView {
    let evidence = use_evidence();
    view! {
        {evidence.shown()}
        <cards::Cards/>
        <hint::Distance property=None/>
        <judges::Judges/>
        <rules::Rules/>
        <find::Find/>
        <outcomes::Outcomes/>
    }
}
