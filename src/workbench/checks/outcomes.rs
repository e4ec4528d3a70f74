//! The list of search results: counterexamples, or the bounds within which none exists.

use super::search_form::format_stats;
use super::search_panel::{Outcome, SearchPanel, summarize};
use crate::platform::worker::SearchEnd;
use crate::session::use_run;
use crate::ui::*;
use crate::workbench::settings::use_is_locked;

/// Renders the search results, newest first.
#[component]
pub fn Outcomes() -> impl IntoView {
    let search_panel = expect_context::<SearchPanel>();
    move || {
        let outcomes = search_panel.outcomes.get();
        (!outcomes.is_empty()).then(|| {
            let items = outcomes.into_iter().map(|outcome| render_outcome(search_panel, outcome)).collect_view();
            view! {
                <section aria-label=tr!("Search results")>
                    <ul class="result-list" role="list">{items}</ul>
                    <button type="button" class="btn quiet" on:click=move |_| search_panel.outcomes.set(vec![])>{tr!("Clear results")}</button>
                </section>
            }
        })
    }
}

fn render_outcome(search_panel: SearchPanel, outcome: Outcome) -> View {
    let Outcome { number, config, result } = outcome;
    let (class, symbol) = match result.end {
        SearchEnd::Found => ("outcome bad", "✕"),
        SearchEnd::Exhausted => ("outcome good", "✓"),
        _ => ("outcome open", "○"),
    };
    let names = use_run().names();
    let heading = names.in_text(&summarize(&result));
    let counterexample = result.finding.clone().map(|finding| {
        let steps = finding.narration.into_iter().map(|sentence| view! { <li>{names.in_text(&sentence)}</li> }).collect_view();
        let open = move |from_start: bool| move |_| search_panel.open_counterexample(number, from_start);
        let (sentence, is_locked) = (untrack(|| search_panel.describe_goal(Some(&finding.property))), use_is_locked());
        view! {
            <p class="result-property">{tr!("Violated property:")}" "<b>{sentence}</b></p>
            <div class="result-actions">
                <button type="button" class="btn p" disabled=is_locked on:click=open(true)>{tr!("Watch it")}</button>
                <button type="button" class="btn" disabled=is_locked on:click=open(false)>{tr!("Open before the violation")}</button>
            </div>
            <details class="fold">
                <summary>{tr!("Counterexample, step by step")}</summary>
                <ol class="result-steps">{steps}</ol>
            </details>
        }
    });
    let bounds = result.finding.is_some().then(|| tr!("Bounds: {bounds}.", bounds = result.bounds) + " ");
    view! {
        <li class=class>
            <h2 tabindex="-1"><span class="sign" aria-hidden="true">{symbol}</span>{heading}</h2>
            <p class="result-summary">{config}</p>
            {counterexample}
            <p class="result-summary">{bounds}{format_stats(&result.stats)}"."</p>
        </li>
    }
}
