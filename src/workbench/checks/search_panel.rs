//! The state of the counterexample search, including past results. It persists while other tabs are open.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_model::KnobKind;
use faultline_sim::{Run, Scenario, Timeline, link};

use super::budget::Budgets;
use crate::platform::worker::{
    self, SearchEnd, SearchProgress, SearchReport, SearchRequest, SearchStats, WorkerTask,
};
use crate::session::{
    CurrentRun, Navigator, Playback, RunEditor, SessionError, replay, use_editor, use_navigator,
    use_playback, use_run,
};
use crate::ui::widgets::focus_on;
use crate::ui::*;
use crate::workbench::settings::current_value;
use crate::workbench::{PanelView, Panes, use_panes};

/// The status of the search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchStatus {
    /// No search is running.
    Idle,
    /// A search is running, with this configuration and these statistics so far.
    Searching(String, SearchStats),
    /// The search failed with this error message.
    Failed(String),
}

/// A completed search.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// A sequence number, starting at 1.
    pub number: u32,
    /// A sentence that names the property, the rules that were off, the cluster size and the starting point.
    pub config: String,
    /// The result of the search.
    pub result: SearchReport,
}

/// One search in a series, which ends at the first counterexample.
struct Attempt {
    request: SearchRequest,
    /// A summary such as "persist-vote off, 3 servers, from event 12".
    config: String,
}

impl Attempt {
    fn new(timeline: &Timeline, budgets: Budgets, property: Option<String>, from_cursor: bool) -> Attempt {
        let mut parts: Vec<String> =
            disabled_rules(timeline).into_iter().map(|rule| tr!("{rule} off")).collect();
        if parts.is_empty() {
            parts.push(tr!("all rules on").to_owned());
        }
        parts.push(trn!("{n} server", "{n} servers", timeline.scenario().nodes));
        parts.push(match timeline.cursor() {
            cursor if from_cursor && cursor > 0 => tr!("from event {event}", event = cursor),
            _ => tr!("from the start").to_owned(),
        });
        Attempt { request: budgets.request_for(timeline, property, from_cursor), config: parts.join(", ") }
    }
}

const MAX_OUTCOMES: usize = 8;
/// The size of the cluster that "Find a failure" searches. It's the smallest with a majority and a minority.
const SMALL_CLUSTER: u16 = 3;

/// A handle to the page's search state.
#[derive(Clone, Copy)]
pub struct SearchPanel {
    run: CurrentRun,
    editor: RunEditor,
    navigator: Navigator,
    playback: Playback,
    /// The search bounds.
    pub budgets: RwSignal<Budgets>,
    /// The property to check, or an empty string for all invariants.
    pub property: RwSignal<String>,
    /// Whether to search from the cursor instead of the start of the run.
    pub from_cursor: RwSignal<bool>,
    /// Runs that stop shortly before the failure that a rule prevents, if that is too deep to reach from the start.
    pub prepared_starts: StoredValue<Vec<Run>>,
    /// The status of the current search.
    pub status: RwSignal<SearchStatus>,
    /// Completed searches, newest first.
    pub outcomes: RwSignal<Vec<Outcome>>,
    panes: Panes,
    task: StoredValue<Option<WorkerTask>>,
}

/// Provides the page's search state as context.
pub fn provide() {
    provide_context(SearchPanel {
        run: use_run(),
        editor: use_editor(),
        navigator: use_navigator(),
        playback: use_playback(),
        budgets: RwSignal::new(Budgets::default()),
        property: RwSignal::new(String::new()),
        from_cursor: RwSignal::new(false),
        prepared_starts: StoredValue::new(vec![]),
        status: RwSignal::new(SearchStatus::Idle),
        outcomes: RwSignal::new(vec![]),
        panes: use_panes(),
        task: StoredValue::new(None),
    });
}

impl SearchPanel {
    /// Returns `true` if a search is running. This read is tracked.
    pub fn is_searching(self) -> bool {
        self.status.with(|status| matches!(status, SearchStatus::Searching(..)))
    }

    /// Searches the current run within the form's bounds.
    pub fn search(self) {
        let property = Some(self.property.get_untracked()).filter(|property| !property.is_empty());
        let (budgets, from_cursor) = (self.budgets.get_untracked(), self.from_cursor.get_untracked());
        self.start(|timeline| vec![Attempt::new(timeline, budgets, property, from_cursor)]);
    }

    /// Searches a small cluster with the current run's settings, within a series of bounds. A prepared start for a rule
    /// that is off goes first.
    pub fn find_failure(self) {
        self.playback.pause();
        self.start(|timeline| {
            let small = small_cluster(timeline);
            let attempt = |budgets| Attempt::new(small.as_ref().unwrap_or(timeline), budgets, None, false);
            self.prepared_attempt(timeline).into_iter().chain(Budgets::for_failures().map(attempt)).collect()
        });
    }

    fn prepared_attempt(self, timeline: &Timeline) -> Option<Attempt> {
        let (runs, disabled) = (self.prepared_starts.read_value(), disabled_rules(timeline));
        let starts = runs.iter().filter(|run| run.scenario.protocol == timeline.scenario().protocol);
        let applies = |start: &Timeline| disabled_rules(start).iter().all(|rule| disabled.contains(rule));
        let start = starts.filter_map(|run| replay(run).ok()).find(applies)?;
        let Attempt { request, config } = Attempt::new(&start, Budgets::for_deliveries(), None, true);
        Some(Attempt { request, config: tr!("{config} of a run prepared for this rule") })
    }

    fn start(self, plan: impl FnOnce(&Timeline) -> Vec<Attempt>) {
        let Some(attempts) = untrack(|| self.run.with_timeline(plan)) else { return };
        announce(tr!("Searching"));
        self.attempt(attempts.into(), 0);
        // That button has become Cancel, and the progress is below it.
        request_animation_frame(|| _ = focus_on("#find-failure"));
    }

    /// Runs the attempt at `index`, and then the next unless it finds a counterexample.
    fn attempt(self, attempts: Rc<[Attempt]>, index: usize) {
        let (request, config, count) =
            (attempts[index].request.clone(), &attempts[index].config, attempts.len());
        let goal = untrack(|| self.describe_goal(request.property.as_deref()));
        let stage = tr!("Search {number} of {count}: {config}", number = index + 1);
        let config = tr!("Checked: {goal} ({config}).");
        let show = move |stats: SearchStats| {
            // The advice to tighten the bounds is only for someone who chose them.
            let forecast = stats.forecast.filter(|_| count == 1);
            self.status.set(SearchStatus::Searching(stage.clone(), SearchStats { forecast, ..stats }));
        };
        show(SearchStats::default());
        let task = worker::start_search(request, move |progress| match progress {
            SearchProgress::Ready => {}
            SearchProgress::Progress(stats) => show(stats),
            SearchProgress::Failed(message) => {
                announce(&message);
                self.status.set(SearchStatus::Failed(message));
                self.release_task();
            }
            SearchProgress::Done(result) if result.finding.is_none() && index + 1 < count => {
                let attempts = attempts.clone();
                // Deferred, because the next attempt drops the task whose callback is running.
                leptos::task::spawn_local(async move { self.attempt(attempts, index + 1) });
            }
            SearchProgress::Done(result) => {
                self.status.set(SearchStatus::Idle);
                self.record_outcome(Outcome { number: 0, config: config.clone(), result: *result });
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

    /// Silently stops any search and forgets the results.
    pub fn reset(self) {
        self.task.set_value(None);
        self.status.set(SearchStatus::Idle);
        self.outcomes.set(vec![]);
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
            focus_on(".result-list .outcome h2");
        });
    }

    /// Opens a counterexample just before its last event, or plays it from its start.
    pub fn open_counterexample(self, number: u32, from_start: bool) {
        let counterexample = self.outcomes.with_untracked(|outcomes| {
            let outcome = outcomes.iter().find(|outcome| outcome.number == number)?;
            outcome.result.finding.clone()
        });
        let Some(counterexample) = counterexample else { return };
        let result = link::decode(&counterexample.run)
            .map_err(|error| SessionError(error.to_string()))
            .and_then(|run| self.editor.open_as_branch(&run, counterexample.base));
        match result {
            Err(SessionError(message)) => notify(Severity::Warning, message),
            Ok(is_branch) if from_start => {
                // Nothing of a new run has been seen yet, including the events before the search.
                let start = if is_branch { counterexample.base } else { 0 };
                self.navigator.set_start_cursor(start.min(untrack(|| self.run.start_cursor())));
                self.navigator.seek(start);
                self.panes.open(PanelView::Figure(0));
                self.panes.is_open.set(!self.panes.covers_stage.get_untracked());
                // Wait until the page has adopted the run.
                request_animation_frame(move || {
                    self.playback.walk_through();
                    focus_on(".trans .play");
                });
            }
            Ok(true) => announce(tr!("Opened on a new branch. The next event causes the violation.")),
            Ok(false) => announce(tr!("Opened as a new run. The next event causes the violation.")),
        }
    }

    /// Returns the sentence of a property, or a phrase for all of them.
    pub fn describe_goal(self, property: Option<&str>) -> String {
        let Some(property) = property else { return tr!("any invariant").to_owned() };
        let view = self.run.view();
        let verdict = view.verdicts.iter().find(|verdict| verdict.property == property);
        verdict.map_or(property, |verdict| translate(&verdict.sentence)).to_owned()
    }
}

/// Returns the names of the rules that are off at the cursor.
fn disabled_rules(timeline: &Timeline) -> Vec<&'static str> {
    let knobs = catalog::describe(&timeline.scenario().protocol).map(|info| info.knobs).unwrap_or_default();
    let rules = knobs
        .iter()
        .filter(|info| matches!(info.knob.kind, KnobKind::Rule { .. }))
        .map(|info| info.knob.name);
    rules.filter(|rule| current_value(timeline, rule).is_some_and(|value| value == "off")).collect()
}

/// Returns a new run with the same rules off, and with at most [`SMALL_CLUSTER`] servers if the protocol allows it.
/// Settings that need a larger cluster give way to the defaults.
fn small_cluster(timeline: &Timeline) -> Option<Timeline> {
    let own = timeline.scenario();
    let rules: Vec<_> =
        disabled_rules(timeline).iter().map(|&rule| (rule.to_owned(), "off".to_owned())).collect();
    let mut settings = own.overrides.clone();
    settings.extend(rules.iter().filter(|rule| !own.overrides.contains(rule)).cloned());
    let small = if own.nodes == 0 { SMALL_CLUSTER } else { own.nodes.min(SMALL_CLUSTER) };
    [(small, &settings), (small, &rules), (own.nodes, &settings)].into_iter().find_map(
        |(nodes, overrides)| {
            let scenario = Scenario { nodes, overrides: overrides.clone(), lesson: None, ..own.clone() };
            catalog::build(&scenario).ok().map(|world| Timeline::new(scenario, world))
        },
    )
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
