//! The Rules tab: the rule card, and the rules that the protocol's handlers cite from its paper.

use faultline_model::{Rule, SortedMap};

use super::settings::{Restart, RuleSwitches};
use crate::session::use_run;
use crate::ui::*;

/// Renders `card`, the switches if the page can `restart` its run, and the paper's rules by section.
pub fn view(card: View, restart: Option<Restart>) -> View {
    let run = use_run();
    let slug = Memo::new(move |_| run.metadata().map(|metadata| metadata.slug));
    let paper = move || {
        slug.get()?;
        let metadata = untrack(|| run.metadata())?;
        let mut sections: SortedMap<&str, Vec<View>> = SortedMap::new();
        for Rule { source, sentence, .. } in metadata.rules {
            sections.entry(source).or_default().push(view! { <li>{translate(sentence)}</li> });
        }
        let sections = sections.into_iter().map(|(source, rules)| {
            view! { <details class="fold"><summary>{source}</summary><ul class="paper-rules">{rules}</ul></details> }
        });
        Some(
            view! { <h2>{tr!("In the paper")}</h2><p class="panel-lead">{metadata.source}</p>{sections.collect_view()} },
        )
    };
    view! { {card} {restart.map(|restart| view! { <RuleSwitches restart/> })} <section class="check-part">{paper}</section> }
}
