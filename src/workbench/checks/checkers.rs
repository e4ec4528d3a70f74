//! Results of the protocol-independent checkers, which examine the client history and the nodes'
//! annotations. The operations and annotations in a run determine which checkers apply.

use faultline_check::checkers::{CheckResult, check_client_history};
use faultline_check::history::History;
use faultline_check::run::RunRecord;
use faultline_scene::Names;
use faultline_sim::{AnnotationRecord, Operation, Timeline};

use super::evidence::{Evidence, Violation, use_evidence};
use super::probe::use_liveness_probe;
use crate::session::{use_navigator, use_playback, use_run};
use crate::ui::plot::{Interval, IntervalStatus, interval_diagram};
use crate::ui::*;

/// Longer histories must be checked from the command line.
const MAX_OPERATIONS: usize = 120;
/// The width of the shortest bar in the interval diagram.
const INTERVAL_STEP_PX: f64 = 88.0;

/// A run's client operations and checker results.
#[derive(Clone, Debug, Default, PartialEq)]
struct CheckedHistory {
    operations: Vec<Operation>,
    /// The client history, if the operations are reads and writes.
    history: Option<History>,
    verdicts: Vec<CheckResult>,
}

/// Renders the checker results, or nothing if no checker applies to the run.
#[component]
pub fn CheckerResults() -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    let evidence = use_evidence();
    let selected = RwSignal::new(None::<&'static str>);
    // Don't recheck during playback, when the results would change too fast to read.
    let checked = Memo::new(move |previous: Option<&CheckedHistory>| match previous {
        Some(previous) if playback.is_playing() => previous.clone(),
        _ => run.with_timeline(check_run).unwrap_or_default(),
    });
    let probe = use_liveness_probe();
    move || {
        let CheckedHistory { operations, history, mut verdicts } = checked.get();
        verdicts.extend(probe.get());
        if verdicts.is_empty() {
            return ().into_view();
        }
        let first_violated = verdicts.iter().position(|verdict| verdict.holds == Some(false)).unwrap_or(0);
        let index_of = |name| verdicts.iter().position(|verdict| verdict.name == name);
        let selected_index = selected.get().and_then(index_of).unwrap_or(first_violated);
        let items = verdicts
            .iter()
            .enumerate()
            .map(|(index, verdict)| render_row(verdict, index == selected_index, selected))
            .collect_view();
        let (current, names) = (&verdicts[selected_index], run.names());
        view! {
            <section class="check-part" aria-labelledby="judges-heading">
                <h2 id="judges-heading">{tr!("Checker results")}</h2>
                <ul class="checks client-verdicts" role="list">{items}</ul>
                <p class="result-summary checker-result" role="status">{render_explanation(&names, current)}{render_last_change(current, &operations)}</p>
                {(1..=MAX_OPERATIONS).contains(&operations.len()).then(|| render_intervals(&names, &operations, current))}
                {history.map(|history| render_order(&names, &history, current))}
                {render_evidence(evidence, current, &operations)}
            </section>
        }
    }
}

fn check_run(timeline: &Timeline) -> CheckedHistory {
    let operations = timeline.world().history();
    let annotations: Vec<AnnotationRecord> = timeline.annotations().cloned().collect();
    // These checks would take forgotten annotations for missing ones.
    let record = timeline.events().until(timeline.cursor()).whole().map(|events| RunRecord {
        cast: timeline.world().cast(),
        operations: &operations,
        events,
        annotations: &annotations,
        now: timeline.world().now(),
    });
    let is_checkable = (1..=MAX_OPERATIONS).contains(&operations.len());
    let history = is_checkable.then(|| History::from_run(&operations).ok()).flatten();
    let mut verdicts = history.as_ref().map(check_client_history).unwrap_or_default();
    verdicts.extend(record.map(|record| record.check()).unwrap_or_default());
    CheckedHistory { operations, history, verdicts }
}

fn render_row(verdict: &CheckResult, is_selected: bool, selected: RwSignal<Option<&'static str>>) -> View {
    let (class, symbol, label) = match verdict.holds {
        Some(true) => ("verdict holds", "✓", tr!("holds")),
        Some(false) => ("verdict broken", "✕", tr!("is violated")),
        None => ("verdict not-yet", "○", tr!("undecided")),
    };
    let name = verdict.name;
    view! {
        <li class=class>
            <span class="sign" aria-hidden="true">{symbol}</span>
            <button type="button" class="link verdict-text" aria-pressed=is_selected.to_string() on:click=move |_| selected.set(Some(name))>
                <span class="sr">{label}": "</span>
                {translate(name)}
            </button>
        </li>
    }
}

/// Renders a verdict's explanation, formatting text between backticks as code.
fn render_explanation(names: &Names, verdict: &CheckResult) -> View {
    let CheckResult { name, reason, .. } = verdict;
    let reason = if reason.is_empty() { tr!("no violation found") } else { reason };
    let text = format!("{}: {}.", translate(name), names.in_text(reason));
    let render_segment = |(index, segment): (usize, &str)| match index % 2 {
        1 => view! { <code>{segment.to_owned()}</code> },
        _ => segment.to_owned().into_view(),
    };
    text.split('`').enumerate().map(render_segment).collect_view()
}

/// Returns the event at which the verdict was violated, if known.
fn violating_event(verdict: &CheckResult, operations: &[Operation]) -> Option<u32> {
    let response_event = verdict.violating_operation.and_then(|index| operations.get(index)?.returned_event);
    verdict.events.last().copied().or(response_event).filter(|_| verdict.holds == Some(false))
}

/// Renders when the verdict last changed. A safety property that holds now has held since the start.
fn render_last_change(verdict: &CheckResult, operations: &[Operation]) -> View {
    let navigator = use_navigator();
    if let Some(event) = violating_event(verdict, operations) {
        let seek = move |_| navigator.seek(event);
        return view! { " " <button type="button" class="link" on:click=seek>{tr!("Since event {event}")}</button>"." };
    }
    let always_held = verdict.holds == Some(true) && verdict.is_violation_permanent();
    always_held.then(|| format!(" {}", tr!("It has held since the start."))).into_view()
}

/// Renders links to the evidence for a violated verdict.
fn render_evidence(evidence: Evidence, verdict: &CheckResult, operations: &[Operation]) -> View {
    let run = use_run();
    let is_violated = verdict.holds == Some(false);
    let collect =
        |timeline: &Timeline| Violation::from_check_result(timeline, &run.names(), verdict, operations);
    let violation = is_violated.then(|| untrack(|| run.with_timeline(collect))).flatten();
    violation
        .filter(|violation| !violation.steps.is_empty())
        .map(|violation| evidence.render_steps(violation))
        .into_view()
}

/// Renders the operations as an interval diagram, marking those that the checker blames.
fn render_intervals(names: &Names, operations: &[Operation], verdict: &CheckResult) -> View {
    let interval = |(index, operation): (usize, &Operation)| {
        let label = format!("{} → {}", operation.call, operation.result.as_deref().unwrap_or("?"));
        Interval {
            process: names.of(&operation.process).to_owned(),
            invoked: operation.invoked_event,
            returned: operation.returned_event,
            tooltip: label.clone(),
            label,
            status: match operation.result {
                _ if verdict.operations.contains(&index) => IntervalStatus::Blamed,
                Some(_) => IntervalStatus::Returned,
                None => IntervalStatus::Unanswered,
            },
        }
    };
    interval_diagram(&operations.iter().enumerate().map(interval).collect::<Vec<_>>(), INTERVAL_STEP_PX)
}

/// Renders the checker's order of operations as a list.
fn render_order(names: &Names, history: &History, verdict: &CheckResult) -> View {
    if verdict.order.is_empty() {
        return ().into_view();
    }
    let operations = history.operations();
    let entry = |index: &usize| view! { <li>{names.in_text(&operations[*index].describe())}</li> };
    let title = match verdict.holds {
        Some(true) => tr!("An order that explains every response"),
        _ => tr!("The longest valid order"),
    };
    view! {
        <details class="as-table">
            <summary>{title}</summary>
            <ol class="result-steps">{verdict.order.iter().map(entry).collect_view()}</ol>
        </details>
    }
}
