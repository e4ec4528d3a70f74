//! An interval diagram of client operations, marking either a valid order or the conflicting operations.

use faultline_check::checkers::CheckResult;
use faultline_check::history::History;
use faultline_model::{Checker, sort};
use faultline_sim::Operation;

use crate::session::Session;
use crate::ui::*;

/// Width of the diagram and height of each process's row, in SVG user units.
const WIDTH: f64 = 300.0;
const ROW_HEIGHT: f64 = 30.0;

/// Returns the one-based position of the operation `index` in the checker's order.
fn rank(verdict: &CheckResult, index: usize) -> Option<usize> {
    verdict.order.iter().position(|ordered| *ordered == index).map(|rank| rank + 1)
}

/// Returns the CSS class and tooltip for an operation's bar.
fn class_and_tooltip(operation: &Operation, in_violation: bool) -> (&'static str, String) {
    let class = match &operation.result {
        _ if in_violation => "interval in-violation",
        None => "interval unknown",
        Some(_) if operation.call.starts_with("read") => "interval read",
        Some(_) => "interval write",
    };
    let response = operation.result.as_deref().unwrap_or(tr!("no response yet"));
    (class, format!("{}: {} → {response}", operation.process, operation.call))
}

/// Renders each operation as a bar from invocation to response, with one row per process.
///
/// The x axis is event order. A dashed line ends the shortest prefix that has no valid order, and a polygon
/// traces a dependency cycle. Clicking a bar seeks to its response, or to its invocation if it is pending.
/// The diagram is hidden from screen readers, which get the same information from the lists.
pub fn render_intervals(session: Session, operations: &[Operation], verdict: &CheckResult) -> View {
    let mut processes: Vec<&str> = vec![];
    let mut endpoints: Vec<u32> = vec![];
    for operation in operations {
        if !processes.contains(&operation.process.as_str()) {
            processes.push(&operation.process);
        }
        endpoints.extend([Some(operation.invoked_event), operation.returned_event].into_iter().flatten());
    }
    sort(&mut endpoints);
    endpoints.dedup();
    let left = 34.0;
    let step = (WIDTH - left - 4.0) / (endpoints.len() + 1) as f64;
    let x_of =
        |event: u32| left + step * (endpoints.partition_point(|endpoint| *endpoint < event) + 1) as f64;
    let row_of = |process: &str| processes.iter().position(|name| *name == process).unwrap_or(0);
    let center_y = |operation: &Operation| ROW_HEIGHT * (row_of(&operation.process) as f64 + 0.5);
    let x_range = |operation: &Operation| {
        (
            x_of(operation.invoked_event),
            operation.returned_event.map_or(WIDTH, x_of).max(x_of(operation.invoked_event) + 3.0),
        )
    };
    let height = ROW_HEIGHT * processes.len() as f64;
    let rows = processes.iter().enumerate().map(|(row, process)| {
        let y = ROW_HEIGHT * (row as f64 + 0.5);
        view! {
            <text x="0" y=y + 4.0>{(*process).to_owned()}</text>
            <line class="base" x1=left x2=WIDTH y1=y y2=y/>
        }
    });
    let bar = |(index, operation): (usize, &Operation)| {
        let ((x, end), y) = (x_range(operation), center_y(operation));
        let (class, title) = class_and_tooltip(operation, verdict.operations.contains(&index));
        let event = operation.returned_event.unwrap_or(operation.invoked_event);
        view! {
            <g class=class on:click=move |_| session.seek(event)>
                <title>{title}</title>
                <rect x=x y=y - 8.0 width=end - x height="16" rx="4"/>
                <text class="rank" x=(x + end) / 2.0 y=y + 4.0>{rank(verdict, index)}</text>
            </g>
        }
    };
    let bars = operations.iter().enumerate().map(bar).collect_view();
    let prefix_end =
        verdict.violating_operation.and_then(|index| operations.get(index)?.returned_event).map(|event| {
            view! { <line class="until" x1=x_of(event) x2=x_of(event) y1="0" y2=height/> }
        });
    let has_cycle = verdict.checker == Checker::Isolation && verdict.operations.len() > 1;
    let vertex = |index: &usize| {
        let operation = &operations[*index];
        let (x, end) = x_range(operation);
        format!("{:.1},{:.1}", (x + end) / 2.0, center_y(operation))
    };
    let cycle = has_cycle.then(|| {
        let points: Vec<String> = verdict.operations.iter().map(vertex).collect();
        view! { <polygon class="until" points=points.join(" ")/> }
    });
    view! {
        <svg class="intervals" viewBox=format!("0 0 {WIDTH} {height}") aria-hidden="true">
            {rows.collect_view()}
            {bars}
            {prefix_end}
            {cycle}
        </svg>
    }
}

/// Renders the checker's order of operations as a list.
pub fn render_order(history: &History, verdict: &CheckResult) -> View {
    if verdict.order.is_empty() {
        return ().into_view();
    }
    let operations = history.operations();
    let entry = |index: &usize| view! { <li>{operations[*index].describe()}</li> };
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
