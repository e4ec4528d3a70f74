//! "Search for a way to break it": the budgets, and how far the search has come.

use super::budget::{BUDGETS, Budget, MEMORY};
use super::search_panel::{SearchPanel, SearchStatus};
use crate::session::use_session;
use crate::ui::*;
use crate::worker::SearchStats;

/// The form, and the progress of what it began.
#[component]
pub fn Find() -> impl IntoView {
    let (session, search_panel) = (use_session(), expect_context::<SearchPanel>());
    let always = Memo::new(move |_| {
        let view = session.view();
        let always = view.verdicts.iter().filter(|verdict| verdict.scope == "always");
        always.map(|verdict| (verdict.property.clone(), verdict.sentence.clone())).collect::<Vec<_>>()
    });
    let servers = Memo::new(move |_| session.view().nodes.iter().filter(|node| !node.client).count());
    let error = RwSignal::new(String::new());
    let options = move || {
        let chosen = search_panel.property.get_untracked();
        let option = move |(id, sentence): (String, String)| {
            let selected = id == chosen;
            view! { <option value=id selected=selected>{sentence}</option> }
        };
        always.get().into_iter().map(option).collect_view()
    };
    let fields = BUDGETS.iter().enumerate().map(|(place, budget)| field(search_panel, place, budget, error));
    let searching = Signal::derive(move || search_panel.searching());
    let press = move |_| {
        if searching.get_untracked() { search_panel.cancel() } else { search_panel.search() }
    };
    view! {
        <section class="check-part" aria-labelledby="find-heading">
            <h2 id="find-heading">"Search for a way to break it"</h2>
            <p class="panel-lead">"Tries everything that can happen, in any order, within these bounds."</p>
            <div class="find-row">
                <label for="find-property">"What should break"</label>
                <select id="find-property" class="select" on:change=move |event| search_panel.property.set(event_target_value(&event))>
                    <option value="">"Anything that must always hold"</option>
                    {options}
                </select>
            </div>
            <div class="find-row">
                <label for="find-from">"Begin"</label>
                <select id="find-from" class="select" on:change=move |event| search_panel.from_here.set(event_target_value(&event) == "here")>
                    <option value="start" selected=!search_panel.from_here.get_untracked()>"At the start of the run"</option>
                    <option value="here" selected=search_panel.from_here.get_untracked()>"Where the run stands"</option>
                </select>
            </div>
            <div class="find-row">
                <label for="find-clocks">"Timers fire"</label>
                <select id="find-clocks" class="select" on:change=move |event| {
                    let clocks = event_target_value(&event) == "clocks";
                    search_panel.budgets.update(|budgets| budgets.clocks = clocks);
                }>
                    <option value="any" selected=!search_panel.budgets.get_untracked().clocks>"At any time, as with pauses and wild clocks"</option>
                    <option value="clocks" selected=search_panel.budgets.get_untracked().clocks>"In the order of the nodes’ clocks"</option>
                </select>
            </div>
            <div class="budgets">{fields.collect_view()}</div>
            {move || (!error.with(String::is_empty)).then(|| view! { <p class="error" role="alert">{error.get()}</p> })}
            <p class="panel-lead">
                {move || (servers.get() > 3).then(|| format!("{} servers have far more states than 3, and 3 show nearly every fault. ", servers.get()))}
                {format!("A search also ends when it takes {MEMORY} MiB.")}
            </p>
            <button type="button" class="btn find-go" class:p=move || !searching.get() disabled=move || !error.with(String::is_empty) on:click=press>
                {move || if searching.get() { "Cancel" } else { "Search" }}
            </button>
            {move || progress(search_panel.now.get())}
        </section>
    }
}

fn field(search_panel: SearchPanel, place: usize, budget: &'static Budget, error: RwSignal<String>) -> View {
    let id = format!("find-{}", budget.name);
    let change = move |event| {
        let value = event_target_value(&event).trim().parse().ok();
        let mut budgets = search_panel.budgets.get_untracked();
        let done = budgets.set(place, value);
        search_panel.budgets.set(budgets);
        error.set(done.err().unwrap_or_default());
    };
    view! {
        <label for=id.clone()>{budget.label}</label>
        <input
            id=id class="input" type="text" inputmode="numeric" autocomplete="off" maxlength="8"
            prop:value=search_panel.budgets.get_untracked().values[place].to_string() on:change=change
        />
    }
}

/// States, depth, rate and memory; and a warning, if the search is not going to end.
fn progress(now: SearchStatus) -> View {
    match now {
        SearchStatus::Idle => ().into_view(),
        SearchStatus::Failed(why) => {
            view! { <p class="error" role="alert">{why}". Nothing is lost: search again."</p> }
        }
        SearchStatus::Searching(reached) => {
            let warning = reached.forecast.map(|forecast| {
                let (whole, tenth) = (forecast.tenfold_growth / 10, forecast.tenfold_growth % 10);
                format!(
                    "This will not end by itself: each step has {whole}.{tenth} times as many states as the one \
                     before, so the most states are reached at step {}. Smaller budgets, fewer servers or a later \
                     start make it end.",
                    forecast.full_at
                )
            });
            view! {
                <div class="find-progress">
                    <progress aria-label="Searching"></progress>
                    <span>{told(&reached)}</span>
                    {warning.map(|warning| view! { <p class="find-warning">{warning}</p> })}
                </div>
            }
        }
    }
}

/// "12,345 states, depth 9, 51,000 states a second, 80 MiB".
pub fn told(reached: &SearchStats) -> String {
    let SearchStats { states, depth, memory, .. } = reached;
    let rate = reached.rate() as u32;
    format!("{} states, depth {depth}, {} states a second, {memory} MiB", grouped(*states), grouped(rate))
}

/// A number with its thousands apart: "12,345".
pub fn grouped(number: u32) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_stand_apart() {
        assert_eq!(grouped(7), "7");
        assert_eq!(grouped(171_446), "171,446");
        assert_eq!(grouped(1_000_000), "1,000,000");
    }

    #[test]
    fn progress_names_states_depth_rate_and_memory() {
        let reached = SearchStats { states: 30_000, depth: 9, millis: 600.0, memory: 42, forecast: None };
        assert_eq!(told(&reached), "30,000 states, depth 9, 50,000 states a second, 42 MiB");
    }
}
