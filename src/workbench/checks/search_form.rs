//! The counterexample search form and its progress display.

use faultline_model::{Scope, format};

use super::budget::{BUDGETS, Budget, MAX_MEMORY_MIB};
use super::search_panel::{SearchPanel, SearchStatus};
use crate::platform::worker::SearchStats;
use crate::session::use_run;
use crate::ui::*;

/// Renders the button that searches without asking for bounds, and the progress of any running search.
#[component]
pub fn FindFailure() -> impl IntoView {
    let search_panel = expect_context::<SearchPanel>();
    let is_searching = Memo::new(move |_| search_panel.is_searching());
    let has_results = move || !search_panel.outcomes.read().is_empty();
    let on_click = move |_| {
        if is_searching.get_untracked() { search_panel.cancel() } else { search_panel.find_failure() }
    };
    view! {
        <p class="panel-lead" hidden=has_results>
            {tr!("The model checker tries every order of messages, timeouts and crashes on a small cluster, looking for a run that violates a property.")}
        </p>
        <button type="button" class="btn search-submit" id="find-failure" class:p=move || !is_searching.get() && !has_results() on:click=on_click>
            {move || if is_searching.get() { tr!("Cancel") } else { tr!("Find a failure") }}
        </button>
        {move || render_progress(search_panel.status.get())}
    }
}

/// Renders the folded form for a search of the current run, within bounds that the user chooses.
#[component]
pub fn SearchForm() -> impl IntoView {
    let (run, search_panel) = (use_run(), expect_context::<SearchPanel>());
    let invariants = Memo::new(move |_| {
        let view = run.view();
        let invariants = view.verdicts.iter().filter(|verdict| verdict.scope == Scope::Always);
        invariants.map(|verdict| (verdict.property.clone(), verdict.sentence.clone())).collect::<Vec<_>>()
    });
    let server_count = Memo::new(move |_| run.view().nodes.iter().filter(|node| !node.is_client).count());
    let error = RwSignal::new(String::new());
    let options = move || {
        let selected_id = search_panel.property.get_untracked();
        let option = move |(id, sentence): (String, String)| {
            let selected = id == selected_id;
            view! { <option value=id selected=selected>{translate(&sentence).to_owned()}</option> }
        };
        invariants.get().into_iter().map(option).collect_view()
    };
    let fields = BUDGETS
        .iter()
        .enumerate()
        .map(|(index, budget)| render_budget_field(search_panel, index, budget, error));
    view! {
        <details class="fold">
            <summary>{tr!("Search with your own bounds")}</summary>
            <p class="panel-lead">{tr!("Explores every possible order of events within these bounds.")}</p>
            <div class="search-row">
                <label for="find-property">{tr!("Property to check")}</label>
                <select id="find-property" class="select" on:change=move |event| search_panel.property.set(event_target_value(&event))>
                    <option value="">{tr!("Any invariant")}</option>
                    {options}
                </select>
            </div>
            <div class="search-row">
                <label for="find-from">{tr!("Start from")}</label>
                <select id="find-from" class="select" on:change=move |event| search_panel.from_cursor.set(event_target_value(&event) == "here")>
                    <option value="start" selected=!search_panel.from_cursor.get_untracked()>{tr!("The start of the run")}</option>
                    <option value="here" selected=search_panel.from_cursor.get_untracked()>{tr!("The current event")}</option>
                </select>
            </div>
            <div class="search-row">
                <label for="find-clocks">{tr!("Timers fire")}</label>
                <select id="find-clocks" class="select" on:change=move |event| {
                    let clocks = event_target_value(&event) == "clocks";
                    search_panel.budgets.update(|budgets| budgets.ordered_timers = clocks);
                }>
                    <option value="any" selected=!search_panel.budgets.get_untracked().ordered_timers>{tr!("At any time (pauses, unbounded clock drift)")}</option>
                    <option value="clocks" selected=search_panel.budgets.get_untracked().ordered_timers>{tr!("In the order of the nodes’ clocks")}</option>
                </select>
            </div>
            <div class="budgets">{fields.collect_view()}</div>
            {move || (!error.with(String::is_empty)).then(|| view! { <p class="error" role="alert">{error.get()}</p> })}
            <p class="panel-lead">
                {move || (server_count.get() > 3).then(|| tr!("{count} servers have far more states than 3, and 3 are enough to expose most bugs.", count = server_count.get()) + " ")}
                {tr!("The search also stops if it uses {limit} MiB of memory.", limit = MAX_MEMORY_MIB)}
            </p>
            <button type="button" class="btn p search-submit" disabled=move || !error.with(String::is_empty) on:click=move |_| search_panel.search()>
                {tr!("Search")}
            </button>
        </details>
    }
}

fn render_budget_field(
    search_panel: SearchPanel,
    index: usize,
    budget: &'static Budget,
    error: RwSignal<String>,
) -> View {
    let id = format!("find-{}", budget.name);
    let on_change = move |event| {
        let value = event_target_value(&event).trim().parse().ok();
        let mut budgets = search_panel.budgets.get_untracked();
        let result = budgets.set(index, value);
        search_panel.budgets.set(budgets);
        error.set(result.err().unwrap_or_default());
    };
    view! {
        <label for=id.clone()>{translate(budget.label)}</label>
        <input
            id=id class="input" type="text" inputmode="numeric" autocomplete="off" maxlength="8"
            prop:value=search_panel.budgets.get_untracked().values[index].to_string() on:change=on_change
        />
    }
}

/// Renders the search statistics, with a warning if the search is projected to hit the state limit.
fn render_progress(status: SearchStatus) -> View {
    match status {
        SearchStatus::Idle => ().into_view(),
        SearchStatus::Failed(message) => {
            view! { <p class="error" role="alert">{tr!("{error}. Your run is unaffected, so you can search again.", error = message)}</p> }
        }
        SearchStatus::Searching(stage, stats) => {
            let warning = stats.forecast.map(|forecast| {
                let (whole, tenth) = (forecast.growth_tenths / 10, forecast.growth_tenths % 10);
                tr!(
                    "This search won’t finish: the number of states grows {factor} times per step and will hit the \
                     limit at step {step}. Try tighter bounds, fewer servers or a later starting point.",
                    factor = format!("{whole}.{tenth}"),
                    step = forecast.limit_depth
                )
            });
            view! {
                <div class="search-progress">
                    <progress aria-label=tr!("Searching")></progress>
                    <b>{stage}</b>
                    <span>{format_stats(&stats)}</span>
                    {warning.map(|warning| view! { <p class="search-warning">{warning}</p> })}
                </div>
            }
        }
    }
}

/// Formats search statistics, as in "12,345 states, depth 9, 51,000 states per second, 80 MiB".
pub fn format_stats(stats: &SearchStats) -> String {
    let SearchStats { states, depth, memory, .. } = stats;
    let rate = stats.rate() as u32;
    tr!(
        "{states} states, depth {depth}, {rate} states per second, {memory} MiB",
        states = format::thousands(*states),
        depth = depth,
        rate = format::thousands(rate),
        memory = memory
    )
}
