//! A hint such as "You are 3 steps from a violation", found by searching from the cursor.

use super::budget::Budgets;
use crate::platform::worker::{self, Finding, SearchEnd, SearchProgress, SearchReport, WorkerTask};
use crate::session::{CurrentRun, Playback, use_playback, use_run};
use crate::ui::*;

/// The progress or result of a hint's search.
#[derive(Clone, Debug, PartialEq)]
enum HintState {
    Idle,
    Searching,
    /// The shortest counterexample found.
    Found(Finding),
    /// No counterexample exists within any of these bounds.
    NotFound(Vec<String>),
    Failed(String),
}

/// A series of searches, each looking for a shorter counterexample than the best so far.
#[derive(Clone, Copy)]
struct Hint {
    run: CurrentRun,
    playback: Playback,
    state: RwSignal<HintState>,
    /// The revision of the run that the hint applies to.
    revision: RwSignal<u64>,
    revealed: RwSignal<bool>,
    task: StoredValue<Option<WorkerTask>>,
}

impl Hint {
    fn start(self) {
        self.playback.pause();
        self.revealed.set(false);
        self.revision.set(untrack(|| self.run.revision()));
        self.state.set(HintState::Searching);
        self.search(0, None, vec![]);
    }

    /// Runs the search numbered `round`, or reports the result if no further search is needed.
    fn search(self, round: usize, best: Option<Finding>, searched_bounds: Vec<String>) {
        let is_minimal = best.as_ref().is_some_and(|best| best.steps <= 1);
        let Some(budgets) = Budgets::for_hints().into_iter().nth(round).filter(|_| !is_minimal) else {
            return self.finish(best.map_or(HintState::NotFound(searched_bounds), HintState::Found));
        };
        let budgets = best.as_ref().map_or(budgets, |best| budgets.shorter_than(best.steps));
        let Some(request) = untrack(|| budgets.to_request(self.run, None, true)) else { return };
        let mut previous_rounds = Some((best, searched_bounds));
        let on_progress = move |progress| match progress {
            SearchProgress::Ready | SearchProgress::Progress(_) => {}
            SearchProgress::Failed(message) => self.finish(HintState::Failed(message)),
            SearchProgress::Done(result) => {
                let Some((best, mut searched_bounds)) = previous_rounds.take() else { return };
                searched_bounds.push(describe_bounds(&result));
                let best = result.finding.or(best);
                // Deferred, because the next search drops the task whose callback is running.
                leptos::task::spawn_local(async move {
                    if self.state.try_get_untracked() == Some(HintState::Searching) {
                        self.search(round + 1, best, searched_bounds);
                    }
                });
            }
        };
        self.task.set_value(Some(worker::start_search(request, on_progress)));
    }

    fn finish(self, state: HintState) {
        announce(describe_distance(&state));
        self.state.set(state);
    }
}

/// Renders the distance to a violation and, on request, the next step toward it.
#[component]
pub fn DistanceHint() -> impl IntoView {
    let run = use_run();
    let hint = Hint {
        run,
        playback: use_playback(),
        state: RwSignal::new(HintState::Idle),
        revision: RwSignal::new(0),
        revealed: RwSignal::new(false),
        task: StoredValue::new(None),
    };
    let Hint { state, revealed, .. } = hint;
    // A hint is valid only for the state that it was computed from.
    effect(move |_| {
        let revision = run.revision();
        if revision != hint.revision.get_untracked()
            && state.with_untracked(|state| *state != HintState::Idle)
        {
            hint.task.set_value(None);
            state.set(HintState::Idle);
        }
    });
    let next_step_view = move || {
        let step = run.names().in_text(&state.with(next_step)?);
        Some(if revealed.get() {
            view! { <p class="distance-result" role="status">{tr!("Next: {step}")}</p> }
        } else {
            view! {
                <button type="button" class="btn" on:click=move |_| revealed.set(true)>{tr!("Show the next step")}</button>
            }
        })
    };
    view! {
        <div class="distance">
            <button
                type="button"
                class="btn"
                disabled=move || state.with(|state| *state == HintState::Searching)
                on:click=move |_| hint.start()
            >
                {tr!("How far is a violation from here?")}
            </button>
            <p class="distance-result">{move || state.with(describe_distance)}</p>
            {next_step_view}
        </div>
    }
}

/// Describes the bounds that a search actually covered.
fn describe_bounds(result: &SearchReport) -> String {
    match result.end {
        SearchEnd::TooManyStates | SearchEnd::OutOfMemory => {
            tr!("{bounds} (only up to {depth} steps)", bounds = result.bounds, depth = result.stats.depth)
        }
        _ => result.bounds.clone(),
    }
}

fn describe_distance(state: &HintState) -> String {
    match state {
        HintState::Idle => String::new(),
        HintState::Searching => tr!("Searching…").to_owned(),
        HintState::Failed(message) => format!("{message}."),
        HintState::NotFound(tried) => {
            tr!("No violation was found within these bounds: {bounds}.", bounds = tried.join(tr!("; or ")))
        }
        HintState::Found(Finding { steps: 0, property, .. }) => tr!("{property} is already violated."),
        HintState::Found(Finding { steps, property, .. }) => {
            trn!(
                "You are {n} step from a violation of {property}.",
                "You are {n} steps from a violation of {property}.",
                *steps
            )
        }
    }
}

/// Returns a description of the counterexample's first step.
fn next_step(state: &HintState) -> Option<String> {
    match state {
        HintState::Found(finding) => finding.narration.first().cloned(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn describes_distance_in_steps() {
        let found = |steps| {
            HintState::Found(Finding {
                property: "agreement".to_owned(),
                steps,
                run: String::new(),
                base: 0,
                script: String::new(),
                narration: vec!["S1 fires".to_owned()],
            })
        };
        assert_eq!(describe_distance(&found(0)), "agreement is already violated.");
        assert_eq!(describe_distance(&found(1)), "You are 1 step from a violation of agreement.");
        assert_eq!(describe_distance(&found(3)), "You are 3 steps from a violation of agreement.");
        assert_eq!(next_step(&found(3)).as_deref(), Some("S1 fires"));
        let not_found = HintState::NotFound(vec!["1 timeout".to_owned(), "1 drop".to_owned()]);
        assert_eq!(
            describe_distance(&not_found),
            "No violation was found within these bounds: 1 timeout; or 1 drop."
        );
    }
}
