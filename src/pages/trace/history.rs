//! Displays the result of checking a history. The checks are the same as in `faultline history`.

use faultline_check::history::{Details, History, Report, Verdict, Workload};
use faultline_check::isolation::Isolation;
use faultline_check::linear::OrderVerdict;
use faultline_check::manual_order::simplify;
use faultline_check::minimize::minimal_history;

use super::intervals::Intervals;
use super::{Content, PageState, capitalize, to_sentence, verdict_heading, with_code_spans};
use crate::ui::*;
use crate::workbench::history::ordering_exercise;

/// The maximum number of operations listed from a valid order.
const MAX_LISTED: usize = 500;
/// The maximum number of operations that the user can order manually.
const MAX_EXERCISE_OPERATIONS: usize = 12;

/// A report, plus the visualizations of a linearizability result.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryResult {
    report: Report,
    /// Empty if the exercise already shows the whole history.
    intervals: Intervals,
    /// The operations in a valid order.
    order: Vec<String>,
    /// Operations for the user to order: all of a small history, or a minimal part that has no valid order.
    exercise: Option<History>,
}

impl HistoryResult {
    pub fn new(mut report: Report) -> HistoryResult {
        let Details::Order { history, verdict } = &report.details else {
            return HistoryResult { report, intervals: Intervals::default(), order: vec![], exercise: None };
        };
        let operations = history.operations();
        let is_small = |part: &History| (1..=MAX_EXERCISE_OPERATIONS).contains(&part.operations().len());
        let has_one_key = operations.iter().all(|operation| operation.call.key == operations[0].call.key);
        let whole = simplify(history)
            .ok()
            .filter(|part| has_one_key && is_small(part) && part.operations().len() > 1);
        let (mut order, mut minimal, mut blamed) = (vec![], None, None);
        match verdict {
            OrderVerdict::Holds { order: indices } => {
                order = indices.iter().take(MAX_LISTED).map(|&index| operations[index].describe()).collect();
            }
            OrderVerdict::Violated(violation) => {
                minimal = minimal_history(history, history.model(), violation).filter(is_small);
                blamed = violation.blamed;
            }
            OrderVerdict::Undecided { .. } => {}
        }
        if let Some(part) = &minimal {
            report.findings.evidence =
                part.operations().iter().map(|op| part.describe_with_lines(op)).collect();
        }
        let intervals = if whole.is_some() { Intervals::default() } else { Intervals::new(history, blamed) };
        let exercise = whole.or(minimal).filter(|part| part.operations().len() > 1).and_then(label_processes);
        HistoryResult { report, intervals, order, exercise }
    }
}

/// Renames process "3" to "Process 3", so that the exercise can use it in sentences.
fn label_processes(history: History) -> Option<History> {
    let mut operations = history.operations().to_vec();
    for operation in &mut operations {
        if operation.process.bytes().all(|byte| byte.is_ascii_digit()) {
            operation.process = tr!("Process {number}", number = operation.process).into();
        }
    }
    Some(History::new(operations).ok()?.with_initial(history.initial().cloned()))
}

/// Renders the pickers that override the recognized workload and the isolation level.
pub fn settings(page: PageState) -> View {
    // Keep the previous value while loading, so that the picker doesn't disappear under the user's focus.
    let isolation = Memo::new(move |previous: Option<&Option<Isolation>>| {
        page.content.with(|content| match content {
            Content::History(result) => match result.report.details {
                Details::Transactions { isolation, .. } => Some(isolation),
                _ => None,
            },
            _ => previous.copied().flatten(),
        })
    });
    let has_isolation = Memo::new(move |_| isolation.get().is_some());
    let set_workload = move |event| {
        page.options
            .update_value(|options| options.workload = Workload::from_name(&event_target_value(&event)));
        page.reload();
    };
    let set_isolation = move |event| {
        page.options
            .update_value(|options| options.isolation = Isolation::from_name(&event_target_value(&event)));
        page.reload();
    };
    let workload_option = |workload: Workload| view! { <option value=workload.name()>{capitalize(workload.description())}</option> };
    let isolation_option = move |level: Isolation| {
        let is_selected = isolation.get_untracked() == Some(level);
        view! { <option value=level.name() selected=is_selected>{capitalize(level.description())}</option> }
    };
    view! {
        <div class="import-toolbar">
            <label>
                {tr!("Workload")}
                <select class="select" on:change=set_workload>
                    <option value="">{tr!("Detect automatically")}</option>
                    {Workload::ALL.into_iter().map(workload_option).collect_view()}
                </select>
            </label>
            {move || has_isolation.get().then(|| view! {
                <label>
                    {tr!("Isolation level")}
                    <select class="select" on:change=set_isolation>
                        {Isolation::ALL.into_iter().map(isolation_option).collect_view()}
                    </select>
                </label>
            })}
        </div>
    }
}

/// Renders the verdict with its warnings and evidence.
pub fn view(result: &HistoryResult) -> View {
    let HistoryResult { report, intervals, order, exercise } = result;
    let findings = &report.findings;
    let passed = match findings.verdict {
        Verdict::Valid if report.succeeded > 0 => Some(true),
        Verdict::Invalid => Some(false),
        Verdict::Valid | Verdict::Unknown => None,
    };
    let initial = if let Details::Order { history, .. } = &report.details { history.initial() } else { None };
    let heading = match initial {
        Some(value) => tr!("Linearizable if the initial value was {value}"),
        None => capitalize(report.headline()),
    };
    let workload = tr!(
        "Workload: {workload}. {succeeded} of {total} operations succeeded.",
        workload = report.workload.description(),
        succeeded = report.succeeded,
        total = report.operations
    );
    let summary = match findings.line {
        Some(line) => tr!("line {line}: {error}", error = findings.summary),
        None => findings.summary.clone(),
    };
    let warning = |text: &String| {
        view! { <p class="history-warning"><b>{tr!("Warning:")}</b>" "{with_code_spans(&to_sentence(text))}</p> }
    };
    let items = |lines: &[String]| {
        lines.iter().map(|line| view! { <li>{with_code_spans(&capitalize(line))}</li> }).collect_view()
    };
    view! {
        <div class="import-status" role="status">
            {verdict_heading(passed, heading)}
            <p class="history-workload">{workload}</p>
            <p>{with_code_spans(&to_sentence(&summary))}</p>
            {findings.warnings.iter().map(warning).collect_view()}
            <ul class="evidence-list" class:neutral={findings.verdict != Verdict::Invalid}>{items(&findings.evidence)}</ul>
            {(!order.is_empty()).then(|| view! { <details><summary>{tr!("Show a valid order")}</summary><ol>{items(order)}</ol></details> })}
        </div>
        {intervals.view()}
        {exercise.clone().map(|history| view! {
            <section class="import-order">
                <h2>{tr!("Order the operations yourself")}</h2>
                <p>{tr!("Drag each point to the moment when the operation took effect.")}</p>
                {ordering_exercise(history)}
            </section>
        })}
    }
}
