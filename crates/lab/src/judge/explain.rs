//! Builds the report of a failure: its run, its evidence and its numbered steps.

use std::collections::BTreeMap;

use faultline_i18n::{tr, trn};
use faultline_model::NodeId;
use faultline_sim::{AnyWorld, EventKind, Loss, Scenario, Timeline, VerdictView};

use super::diagnosis::{diagnose, diagnose_stuck};
use super::execution::{Execution, MAX_IN_FLIGHT, Violation};
use super::narrator::{Scene, first_line, scenes};
use super::plan::Plan;
use super::replay::replay;
use super::settle::{message_budget, unmet_goal};
use super::waiting::StuckRun;
use super::{Failure, Step};
use crate::inspect::{self, ActionKind};
use crate::properties::SAFETY;

/// The property that a run breaks by sending more messages than its stage allows.
const MESSAGE_BUDGET: &str = "message-budget";
/// The property that a run breaks by multiplying its messages without end.
const MESSAGE_FLOOD: &str = "message-flood";
/// The number of handler calls listed after the last fault, in a run that never finishes.
const MAX_SETTLING_STEPS: usize = 8;
/// The number of events kept after the last fault, in a run that never finishes.
const MIN_SETTLING_EVENTS: usize = 30;

/// Explains a failed execution, which started from `scenario`.
pub(super) fn explain(execution: &Execution, scenario: Scenario, plan: &Plan) -> Failure {
    let settle_start = execution.settle_start.map_or(execution.trace.len(), |(_, start)| start);
    let length = match execution.violation {
        Some(Violation::Flood) => execution.trace.len().min(settle_start + MIN_SETTLING_EVENTS),
        _ => execution.trace.len(),
    };
    let (mut timeline, events) = replay(scenario, &execution.trace[..length]);
    let scenes = scenes(&mut timeline);
    let first_settling = events.get(settle_start).copied().unwrap_or(u32::MAX);
    let stuck_run = StuckRun::new(execution, &scenes, first_settling);
    let finding = match execution.violation {
        Some(Violation::OverBudget) => over_budget(execution, plan, &scenes),
        Some(Violation::Flood) => flood(&timeline, &scenes, first_settling),
        Some(Violation::Safety(property)) => unsafe_state(property, &timeline, &scenes),
        Some(Violation::Liveness) | None => {
            stuck(execution, &stuck_run, &mut timeline, &scenes, first_settling)
        }
    };
    let (Finding { property, headline, nodes, line, steps, conclusion }, mut run) =
        (finding, timeline.to_run());
    run.truncate_at_cursor();
    // An error in the code is more to the point than any other line.
    let error = inspect::error(&execution.world).map(|(_, error)| error);
    let line = error.as_ref().map_or(line, |error| error.line);
    let (evidence, trace, waiting) = (headline.clone(), timeline.digest_hex(), vec![]);
    let mut failure = Failure {
        property,
        headline,
        evidence,
        cause: None,
        nodes,
        line,
        steps,
        conclusion,
        waiting,
        run,
        trace,
    };
    let cause = match execution.violation {
        _ if error.is_some() => None,
        Some(Violation::Safety(SAFETY)) => diagnose(&timeline, &scenes, &failure.steps),
        Some(Violation::Liveness) => diagnose_stuck(&timeline, &scenes, &mut failure.steps),
        _ => None,
    };
    if let Some(cause) = cause {
        failure.conclusion = tr!(
            "The run goes wrong in step {step}. {detail} In the end, {evidence}.",
            step = cause.step + 1,
            detail = cause.detail,
            evidence = failure.evidence
        );
        failure.steps[cause.step].line = cause.line;
        (failure.headline, failure.cause, failure.line) = (cause.headline, Some(cause.step), cause.line);
    }
    if execution.violation == Some(Violation::Liveness) && error.is_none() && plan.nodes.len() > 1 {
        let describe = |node: &NodeId| stuck_run.describe(*node, &timeline, &failure.steps);
        failure.waiting = plan.nodes.iter().map(describe).filter(|text| !text.is_empty()).collect();
    }
    failure
}

/// Returns the rest of a failed stage's line in the report.
pub(super) fn summarize(execution: &Execution, failure: &Failure) -> String {
    match failure.steps.len() {
        _ if execution.violation == Some(Violation::OverBudget) => tr!("too many messages").to_owned(),
        0 => tr!("broken from the start").to_owned(),
        count => trn!("broken in {n} step", "broken in {n} steps", count),
    }
}

/// The parts of a [`Failure`] that depend on the kind of violation.
#[derive(Default)]
struct Finding {
    property: String,
    headline: String,
    nodes: Vec<String>,
    line: Option<u32>,
    steps: Vec<Step>,
    conclusion: String,
}

impl From<Option<VerdictView>> for Finding {
    fn from(verdict: Option<VerdictView>) -> Finding {
        verdict.map_or_else(Finding::default, |VerdictView { property, reason, nodes, .. }| Finding {
            property,
            headline: reason,
            nodes,
            ..Finding::default()
        })
    }
}

fn unsafe_state(property: &str, timeline: &Timeline, scenes: &[Scene]) -> Finding {
    let world = timeline.world();
    // The step that cuts a link accounts for everything that is lost on it.
    let relevant = scenes.iter().filter(|scene| scene.event.kind != EventKind::Lost(Loss::Cut));
    let mut steps: Vec<Step> = relevant.filter_map(|scene| scene.describe(timeline)).collect();
    // The effects that a step describes may have waited for a disk write.
    if let Some(last) = steps.last_mut() {
        last.event = timeline.len();
    }
    let activity = scenes.last().and_then(|scene| inspect::last_activity(world, scene.event.node));
    let line = activity.and_then(|activity| {
        let is_visible =
            |action: &&inspect::Action| matches!(action.kind, ActionKind::Reply(_) | ActionKind::Emit(_));
        activity.actions.iter().rfind(is_visible).map_or(first_line(&activity.handler), |action| action.line)
    });
    Finding {
        line,
        steps,
        ..world.verdicts().into_iter().find(|verdict| verdict.property == property).into()
    }
}

/// Explains a liveness failure, and moves the cursor back to the point where the outcome is clear.
fn stuck(
    execution: &Execution,
    stuck_run: &StuckRun<'_>,
    timeline: &mut Timeline,
    scenes: &[Scene],
    first_settling: u32,
) -> Finding {
    let finding = Finding::from(unmet_goal(&execution.world));
    let cast = timeline.world().cast();
    let last_changes: Vec<u32> =
        cast.iter().filter_map(|(node, _)| Some(stuck_run.last_change(node)?.number)).collect();
    let steps = list_steps(timeline, scenes, first_settling, &last_changes);
    let is_listed = |scene: &&Scene| steps.iter().any(|step| step.event == scene.number);
    // A node that stays down can't resend a message, or receive one.
    let is_loss = |scene: &&Scene| {
        let is_up = |node| execution.world.system().is_up(node);
        matches!(scene.event.kind, EventKind::Lost(_))
            && is_up(scene.event.node)
            && scene.event.peer.is_some_and(is_up)
    };
    let loss = scenes.iter().filter(is_listed).rfind(is_loss);
    let blamed = finding.nodes.first().and_then(|name| stuck_run.line(cast.find(name)?));
    let sent_by = loss.and_then(|scene| scene.message.as_ref()?.line);
    let line =
        if execution.next_pending(|_| true).is_some() { blamed.or(sent_by) } else { sent_by.or(blamed) };
    let line = line.or_else(|| steps.iter().rev().find_map(|step| step.line));
    let conclusion = match loss.and_then(|scene| scene.event.peer) {
        _ if execution.next_pending(|_| true).is_some() => {
            let last_step = steps.last().map_or(0, |step| step.event);
            timeline.seek(last_step.max(first_settling.saturating_add(MIN_SETTLING_EVENTS as u32)));
            let is_final =
                |world: &dyn AnyWorld| unmet_goal(world).is_some_and(|goal| goal.reason == finding.headline);
            while !is_final(timeline.world()) && timeline.cursor() < timeline.len() {
                timeline.step();
            }
            let (_, start) = execution.settle_start.unwrap_or_default();
            let since = execution.trace.get(start).map_or(execution.now(), |(time, _)| *time);
            let seconds = (execution.now().since(since).0 as f64 / 1e5).round() / 10.0;
            tr!(
                "The nodes then keep running for {seconds} s without any new faults, but that doesn’t fix it."
            )
        }
        Some(recipient) => tr!(
            "Nothing is on its way to {node} and no timer is set, so nothing will ever resend it.",
            node = timeline.world().cast().name(recipient)
        ),
        None => tr!("No message is on its way and no timer is set, so nothing more will happen.").to_owned(),
    };
    Finding { line, steps, conclusion, ..finding }
}

fn flood(timeline: &Timeline, scenes: &[Scene], first_settling: u32) -> Finding {
    let mut steps = list_steps(timeline, scenes, first_settling, &[]);
    steps.truncate(2 * MAX_SETTLING_STEPS);
    Finding {
        property: MESSAGE_FLOOD.to_owned(),
        headline: tr!("Messages flood the network").to_owned(),
        nodes: vec![],
        line: traffic(scenes).first().and_then(|source| source.line),
        steps,
        conclusion: tr!(
            "This goes on until more than {max} messages are in flight at once.",
            max = MAX_IN_FLIGHT
        ),
    }
}

fn over_budget(execution: &Execution, plan: &Plan, scenes: &[Scene]) -> Finding {
    let (sent, budget) = (execution.sent_count, message_budget(execution, plan).unwrap_or_default());
    let traffic = traffic(scenes);
    let step = |source: &Traffic| Step {
        text: trn!(
            "Line {line} sends {n} `{kind}` message.",
            "Line {line} sends {n} `{kind}` messages.",
            source.count,
            line = source.line.unwrap_or_default(),
            kind = source.kind
        ),
        event: scenes.len() as u32,
        handler: None,
        line: source.line,
        is_fault: false,
    };
    Finding {
        property: MESSAGE_BUDGET.to_owned(),
        headline: tr!("The nodes send {sent} messages, but the budget is {budget}"),
        nodes: vec![],
        line: traffic.first().and_then(|source| source.line),
        steps: traffic.iter().take(MAX_SETTLING_STEPS).map(step).collect(),
        conclusion: tr!(
            "The budget is {each} messages for each of the {requests} requests in this run.",
            each = plan.stage.messages_per_request.unwrap_or_default(),
            requests = execution.world.operations().len()
        ),
    }
}

/// The messages of one type that one line sends.
struct Traffic {
    kind: String,
    line: Option<u32>,
    count: u32,
}

/// Counts the messages in a run by their source, busiest first.
fn traffic(scenes: &[Scene]) -> Vec<Traffic> {
    let mut counts: BTreeMap<(Option<u32>, &str), u32> = BTreeMap::new();
    for action in
        scenes.iter().filter_map(|scene| scene.activity.as_ref()).flat_map(|activity| &activity.actions)
    {
        if let ActionKind::Send(_, body) = &action.kind {
            *counts.entry((action.line, body.kind())).or_default() += 1;
        }
    }
    let mut traffic: Vec<Traffic> = counts
        .into_iter()
        .map(|((line, kind), count)| Traffic { kind: kind.to_owned(), line, count })
        .collect();
    faultline_model::sort_by_key(&mut traffic, |source| (u32::MAX - source.count, source.line));
    traffic
}

/// Describes a run that gets stuck. Retries are listed once, and from event `first_settling` on, it lists only repairs,
/// requests, the first few other events that make a difference, and the events in `required`.
fn list_steps(timeline: &Timeline, scenes: &[Scene], first_settling: u32, required: &[u32]) -> Vec<Step> {
    // Each step, with the number of times it occurs before the next intervention.
    let mut steps: Vec<(Step, u32)> = vec![];
    let (mut settling_steps, mut since_intervention) = (0, 0);
    for scene in scenes {
        let Some(step) = scene.describe(timeline) else { continue };
        let is_settling = scene.number >= first_settling;
        if scene.event.kind.is_intervention() {
            since_intervention = steps.len() + 1;
        } else if required.contains(&scene.number) {
            settling_steps = (settling_steps + usize::from(is_settling)).min(MAX_SETTLING_STEPS);
        } else if let Some((_, count)) =
            steps[since_intervention..].iter_mut().find(|(it, _)| it.text == step.text)
        {
            *count += u32::from(!is_settling);
            continue;
        } else if is_settling && (scene.is_idle() || settling_steps == MAX_SETTLING_STEPS) {
            continue;
        } else {
            settling_steps += usize::from(is_settling);
        }
        steps.push((step, 1));
    }
    let with_count = |(step, count): (Step, u32)| match count {
        1 => step,
        _ => Step { text: tr!("{step} This happens {count} times.", step = step.text), ..step },
    };
    steps.into_iter().map(with_count).collect()
}
