//! The state of the counterexample search, including past results. It persists while the panel is closed.

use faultline_catalog as catalog;
use faultline_model::KnobKind;
use faultline_sim::link;

use super::budget::Budgets;
use crate::platform::worker::{self, SearchEnd, SearchProgress, SearchReport, SearchStats, WorkerTask};
use crate::session::{CurrentRun, RunEditor, SessionError, use_editor, use_run};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The status of the search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchStatus {
    /// No search is running.
    Idle,
    /// A search is running, with these statistics so far.
    Searching(SearchStats),
    /// The search failed with this error message.
    Failed(String),
}

/// A completed search.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// A sequence number, starting at 1.
    pub number: u32,
    /// A description of the property that was checked.
    pub goal: String,
    /// A summary of the configuration, such as "persist-vote off, 3 servers, from event 12".
    pub config: String,
    /// The result of the search.
    pub result: SearchReport,
}

const MAX_OUTCOMES: usize = 8;

/// A handle to the page's search state.
#[derive(Clone, Copy)]
pub struct SearchPanel {
    run: CurrentRun,
    editor: RunEditor,
    /// The search bounds.
    pub budgets: RwSignal<Budgets>,
    /// The property to check, or an empty string for all invariants.
    pub property: RwSignal<String>,
    /// Whether to search from the cursor instead of the start of the run.
    pub from_cursor: RwSignal<bool>,
    /// The status of the current search.
    pub status: RwSignal<SearchStatus>,
    /// Completed searches, newest first.
    pub outcomes: RwSignal<Vec<Outcome>>,
    task: StoredValue<Option<WorkerTask>>,
}

/// Provides the page's search state as context.
pub fn provide() {
    provide_context(SearchPanel {
        run: use_run(),
        editor: use_editor(),
        budgets: RwSignal::new(Budgets::default()),
        property: RwSignal::new(String::new()),
        from_cursor: RwSignal::new(false),
        status: RwSignal::new(SearchStatus::Idle),
        outcomes: RwSignal::new(vec![]),
        task: StoredValue::new(None),
    });
}

impl SearchPanel {
    /// Returns `true` if a search is running. This read is tracked.
    pub fn is_searching(self) -> bool {
        self.status.with(|status| matches!(status, SearchStatus::Searching(_)))
    }

    /// Starts a search.
    pub fn search(self) {
        let (property, from_cursor) = (self.property.get_untracked(), self.from_cursor.get_untracked());
        let target = (!property.is_empty()).then_some(property);
        let (goal, config) =
            untrack(|| (self.describe_goal(target.as_deref()), self.describe_config(from_cursor)));
        let budgets = self.budgets.get_untracked();
        let Some(request) = untrack(|| budgets.to_request(self.run, target, from_cursor)) else { return };
        self.status.set(SearchStatus::Searching(SearchStats::default()));
        announce(tr!("Searching"));
        let task = worker::start_search(request, move |progress| match progress {
            SearchProgress::Ready => {}
            SearchProgress::Progress(stats) => self.status.set(SearchStatus::Searching(stats)),
            SearchProgress::Failed(message) => {
                announce(&message);
                self.status.set(SearchStatus::Failed(message));
                self.release_task();
            }
            SearchProgress::Done(result) => {
                self.status.set(SearchStatus::Idle);
                self.record_outcome(Outcome {
                    number: 0,
                    goal: goal.clone(),
                    config: config.clone(),
                    result: *result,
                });
                self.release_task();
            }
        });
        self.task.set_value(Some(task));
    }

    /// Cancels the search. The current run is unaffected.
    pub fn cancel(self) {
        self.task.set_value(None);
        self.status.set(SearchStatus::Idle);
        announce(tr!("Search canceled."));
    }

    /// Drops the worker task asynchronously, because the caller is running inside that task's callback.
    fn release_task(self) {
        leptos::task::spawn_local(async move {
            self.task.set_value(None);
        });
    }

    fn record_outcome(self, mut outcome: Outcome) {
        announce(summarize(&outcome.result));
        self.outcomes.update(|outcomes| {
            outcome.number = outcomes.first().map_or(1, |last| last.number + 1);
            outcomes.insert(0, outcome);
            outcomes.truncate(MAX_OUTCOMES);
        });
        // Wait until the outcome has been rendered.
        request_animation_frame(|| {
            focus_on(".result-list .outcome h3");
        });
    }

    /// Opens a counterexample just before its last event, or at the state where the search started.
    pub fn open_counterexample(self, number: u32, from_start: bool) {
        let counterexample = self.outcomes.with_untracked(|outcomes| {
            let outcome = outcomes.iter().find(|outcome| outcome.number == number)?;
            outcome.result.finding.clone()
        });
        let Some(counterexample) = counterexample else { return };
        let result = link::decode(&counterexample.run)
            .map_err(|error| SessionError(error.to_string()))
            .and_then(|mut run| {
                if from_start {
                    run.cursor = counterexample.base;
                }
                self.editor.open_as_branch(&run, counterexample.base)
            });
        match result {
            Err(SessionError(message)) => notify(Severity::Warning, message),
            Ok(is_branch) => announce(match (is_branch, from_start) {
                (true, true) => tr!("Opened on a new branch. Step through it."),
                (true, false) => tr!("Opened on a new branch. The next event causes the violation."),
                (false, true) => tr!("Opened as a new run. Step through it."),
                (false, false) => tr!("Opened as a new run. The next event causes the violation."),
            }),
        }
    }

    fn describe_goal(self, property: Option<&str>) -> String {
        let Some(property) = property else { return tr!("any invariant").to_owned() };
        let view = self.run.view();
        let verdict = view.verdicts.iter().find(|verdict| verdict.property == property);
        verdict.map_or(property, |verdict| translate(&verdict.sentence)).to_owned()
    }

    fn describe_config(self, from_cursor: bool) -> String {
        let Some(scenario) = self.run.scenario() else { return String::new() };
        let mut parts: Vec<String> =
            disabled_rules(self.run).into_iter().map(|rule| tr!("{rule} off")).collect();
        if parts.is_empty() {
            parts.push(tr!("all rules on").to_owned());
        }
        parts.push(trn!("{n} server", "{n} servers", scenario.nodes));
        parts.push(match self.run.cursor() {
            cursor if from_cursor && cursor > 0 => tr!("from event {event}", event = cursor),
            _ => tr!("from the start").to_owned(),
        });
        parts.join(", ")
    }
}

/// Returns the names of the rules that are disabled in the current run. This read is tracked.
pub fn disabled_rules(run: CurrentRun) -> Vec<String> {
    let Some(scenario) = run.scenario() else { return vec![] };
    let knobs = catalog::describe(&scenario.protocol).map(|info| info.knobs).unwrap_or_default();
    let is_rule = |name: &str| {
        knobs.iter().any(|knob| knob.knob.name == name && matches!(knob.knob.kind, KnobKind::Rule { .. }))
    };
    let disabled = scenario.overrides.into_iter().filter(|(name, value)| value == "off" && is_rule(name));
    disabled.map(|(name, _)| name).collect()
}

/// Summarizes a search result.
pub fn summarize(result: &SearchReport) -> String {
    let SearchReport { end, bounds, finding, .. } = result;
    let steps = finding.as_ref().map_or(0, |counterexample| counterexample.steps);
    match end {
        SearchEnd::Found if steps == 0 => tr!("Already violated in the starting state.").to_owned(),
        SearchEnd::Found => trn!(
            "Violated in {n} step.",
            "Violated in {n} steps, the shortest counterexample within the bounds.",
            steps
        ),
        SearchEnd::Exhausted => tr!("Exhausted: no violation within these bounds: {bounds}."),
        SearchEnd::TooDeep => {
            tr!("No violation found, but some runs exceed the depth limit. Bounds: {bounds}.")
        }
        SearchEnd::TooManyStates => {
            tr!("Not exhausted: reached the state limit without finding a violation. Bounds: {bounds}.")
        }
        SearchEnd::OutOfMemory => {
            tr!("Not exhausted: ran out of memory without finding a violation. Bounds: {bounds}.")
        }
    }
}
