//! Tests for run analysis: causes, message lifecycles, state provenance, merged logs, request traces and
//! branch comparison.

use crate::common;

use std::collections::BTreeMap;

use common::{any_action, environment, observable_state, play, setup, timeline};
use faultline_model::{MsgId, NodeId, Time};
use faultline_sim::{
    Action, AnyWorld, CauseKind, EventKind, FieldOrigin, LastChange, MessageStatus, SpanKind, Timeline,
    TraceRoot, World, cause, cause_chain, common_prefix_len, copied_from, effects, lifecycle, merge_logs,
    rows, trace,
};
use proptest::prelude::*;

fn run(seed: u64, plan: &[(u8, Action)]) -> Timeline {
    let mut run = timeline(seed);
    play(&mut run, plan, 120);
    run
}

/// Replays the current branch and returns the initial world followed by the world after each event.
fn worlds(run: &Timeline) -> Vec<Box<dyn AnyWorld>> {
    let replay =
        Timeline::restore(&run.to_run(), Box::new(World::new(setup(run.scenario().seed, environment()))));
    let mut replay = replay.unwrap();
    replay.seek(0);
    let mut worlds = vec![replay.world().fork()];
    while replay.cursor() < replay.len() {
        replay.step();
        worlds.push(replay.world().fork());
    }
    worlds
}

fn plans() -> impl Strategy<Value = Vec<(u8, Action)>> {
    prop::collection::vec((0u8..40, any_action()), 0..12)
}

proptest! {
    #[test]
    fn causes_match_replay(seed: u64, plan in plans()) {
        let run = run(seed, &plan);
        let (events, worlds) = (run.events(), worlds(&run));
        for (number, event) in events.numbered() {
            let Some(cause) = cause(events, number) else {
                prop_assert!(event.msg_id.is_none(), "every message event must have a cause: {event:?}");
                continue;
            };
            prop_assert!(cause.event < number);
            prop_assert!(effects(events, cause.event, usize::MAX).contains(&number)
                || cause.event == 0 || matches!(event.kind, EventKind::Delayed | EventKind::Duplicated));
            let Some(cause_index) = (cause.event as usize).checked_sub(1) else { continue };
            let cause_event = events.get(cause.event).unwrap();
            match cause.kind {
                CauseKind::Wrote => {
                    let pending_writes = |world: usize| worlds[world].node(event.node).unwrap().pending_writes;
                    prop_assert_eq!(cause_event.node, event.node);
                    // A sync event also completes earlier writes, so the pending count need not grow.
                    prop_assert!(pending_writes(cause_index + 1) + usize::from(cause_event.kind == EventKind::Synced) > pending_writes(cause_index)
                        || cause_event.kind == EventKind::Synced, "{cause_event:?} should have started a write");
                }
                CauseKind::Armed | CauseKind::StartedJob => prop_assert_eq!(cause_event.node, event.node),
                CauseKind::Queued => prop_assert_eq!((cause_event.node, cause_event.msg_id), (event.node, event.msg_id)),
                CauseKind::Sent => {
                    let is_in_flight = |world: usize| {
                        worlds[world].view().in_flight.iter().any(|message| Some(message.msg_id) == event.msg_id)
                    };
                    prop_assert!(!is_in_flight(cause_index) && is_in_flight(cause_index + 1), "sent by {cause_event:?}");
                }
            }
        }
        for number in 1..=run.len() {
            let chain = cause_chain(events, number);
            prop_assert!(chain.windows(2).all(|pair| pair[1].event < pair[0].event));
            if let Some(last) = chain.last().filter(|last| last.event != 0 && last.kind != CauseKind::Armed) {
                prop_assert_eq!(cause(events, last.event), None);
            }
        }
    }

    #[test]
    fn lifecycle_covers_all_message_events(seed: u64, plan in plans()) {
        let run = run(seed, &plan);
        let events = run.events();
        let mut events_by_msg: BTreeMap<MsgId, Vec<u32>> = BTreeMap::new();
        for (number, event) in events.numbered() {
            if let Some(msg_id) = event.msg_id {
                events_by_msg.entry(msg_id).or_default().push(number);
            }
        }
        let in_flight: Vec<MsgId> = run.world().view().in_flight.iter().map(|message| message.msg_id).collect();
        let queued_inputs: usize = run.world().view().nodes.iter().map(|node| node.inbox_len).sum();
        let mut queued_messages = 0;
        for (msg_id, steps) in &events_by_msg {
            let history = lifecycle(events, *msg_id).unwrap();
            prop_assert_eq!(&history.steps[..steps.len()], &steps[..]);
            prop_assert_eq!(history.status == MessageStatus::InFlight, in_flight.contains(msg_id), "{:?}", history);
            queued_messages += usize::from(history.status == MessageStatus::Queued);
            prop_assert_eq!(history.end().is_none(), matches!(history.status, MessageStatus::InFlight | MessageStatus::Queued));
            if let Some(original) = copied_from(events, &history) {
                prop_assert!(original.0 < msg_id.0);
            }
        }
        prop_assert!(queued_messages <= queued_inputs, "{queued_messages} queued messages but only {queued_inputs} queued inputs");
        prop_assert_eq!(lifecycle(events, MsgId(1_000_000)), None);
    }

    #[test]
    fn provenance_matches_replay(seed: u64, plan in plans(), position in 0u32..400) {
        let run = run(seed, &plan);
        let position = position % (run.len() + 1);
        let worlds = worlds(&run);
        for node in (0..5).map(NodeId) {
            for origin in run.origins(node, position) {
                let value = |event: usize| rendered_value(worlds[event].as_ref(), node, &origin);
                let now = value(position as usize);
                prop_assert_eq!(Some(&origin.value), now.as_ref());
                let changed = (1..=position as usize).rev().find(|&event| value(event) != value(event - 1));
                match changed {
                    Some(event) => {
                        prop_assert_eq!(origin.last_change, LastChange::Event(event as u32), "{}", &origin.label);
                        prop_assert_eq!(&origin.previous, &value(event - 1).unwrap_or_default());
                    }
                    None => prop_assert_eq!(origin.last_change, LastChange::Start),
                }
            }
        }
        prop_assert!(run.origins(NodeId(77), position).is_empty());
    }

    #[test]
    fn inspecting_branch_matches_switching_to_it(
        seed: u64, plans in prop::collection::vec((0u32..200, plans()), 1..4),
    ) {
        let mut run = run(seed, &[]);
        for (position, plan) in &plans {
            run.seek(position % (run.len() + 1));
            run.fork();
            play(&mut run, plan, 20);
        }
        let position = run.cursor() / 2;
        run.seek(position);
        let before = observable_state(run.world());
        let count = run.branches().len();
        let snapshots: Vec<_> = (0..count)
            .map(|index| {
                let half = run.branches()[index].length / 2;
                (run.with_events_of(index, |events| events.whole().unwrap().to_vec()), run.interventions_of(index).to_vec(),
                 observable_state(run.world_on(index, half).as_ref()))
            })
            .collect();
        let prefix_lens: Vec<u32> = (0..count).map(|index| run.compare(0, index).prefix_len).collect();
        prop_assert_eq!(observable_state(run.world()), before, "inspecting must not move the cursor");
        for (index, (events, interventions, half)) in snapshots.iter().enumerate() {
            run.switch(index);
            prop_assert_eq!(run.events().whole(), Some(&events[..]));
            prop_assert_eq!(run.interventions(), &interventions[..]);
            run.seek(run.len() / 2);
            prop_assert_eq!(&observable_state(run.world()).0, &half.0);
            // The branches match up to their last common event and differ after it.
            let (first, prefix_len) = (&snapshots[0].0, prefix_lens[index] as usize);
            prop_assert_eq!(&events[..prefix_len], &first[..prefix_len]);
            let digest = |index: usize, event: u32| run.world_on(index, event).digest();
            prop_assert_eq!(digest(0, prefix_len as u32), digest(index, prefix_len as u32));
            // An intervention can produce the same event that was due anyway, leaving the digests equal.
            if first.len() > prefix_len && events.len() > prefix_len && first[prefix_len] != events[prefix_len] {
                prop_assert_ne!(digest(0, prefix_len as u32 + 1), digest(index, prefix_len as u32 + 1));
            }
        }
    }

    #[test]
    fn merged_log_is_sorted_by_local_time(seed: u64, plan in plans()) {
        let run = run(seed, &plan);
        let worlds = worlds(&run);
        let log = run.merged_log(run.len(), u32::MAX);
        for line in &log.lines {
            let offset = worlds[line.event as usize].clock(line.node).unwrap().offset(line.at);
            prop_assert_eq!(line.local_micros, line.at.0 as i64 + offset, "event {}", line.event);
        }
        prop_assert!(log.lines.windows(2).all(|pair| pair[0].local_micros <= pair[1].local_micros));
        let in_order: Vec<u32> =
            log.lines.iter().filter(|line| !line.displaced).map(|line| line.event).collect();
        prop_assert!(in_order.windows(2).all(|pair| pair[0] < pair[1]), "undisplaced lines must be in event order");
        let clock_changed = run.events().iter().any(|event| matches!(event.kind, EventKind::ClockSet | EventKind::ClockSynced));
        prop_assert!(clock_changed || (log.displaced_count, log.before_cause_count) == (0, 0));
    }

    #[test]
    fn trace_spans_are_well_nested(seed: u64, plan in plans(), has_response: bool) {
        let run = run(seed, &plan);
        let events = run.events();
        let in_flight = run.world().view().in_flight;
        let requests = events.numbered().filter(|(_, e)| matches!(e.kind, EventKind::Invoked | EventKind::InvokeQueued));
        for (number, _) in requests {
            let response_event = Some(number + 30).filter(|&last| has_response && last <= run.len());
            let spans = trace(events, &in_flight, TraceRoot { event: number, response_event }, 300);
            prop_assert_eq!((spans[0].kind, spans[0].start_event, spans[0].depth), (SpanKind::Request, number, 0));
            let mut ancestors: Vec<(u16, Time)> = vec![];
            for span in &spans {
                ancestors.truncate(usize::from(span.depth));
                prop_assert_eq!(ancestors.len(), usize::from(span.depth), "depth must not skip a level");
                prop_assert!(ancestors.last().is_none_or(|(_, start)| *start <= span.start));
                prop_assert!(span.end.is_none_or(|end| span.start <= end));
                ancestors.push((span.depth, span.start));
            }
            if let Some(response) = response_event.filter(|&response| !cause_chain(events, response).is_empty()) {
                let caused_by_start = cause_chain(events, response).into_iter().any(|cause| cause.event == 0);
                prop_assert!(caused_by_start || spans.iter().any(|span| span.event == Some(response))
                    || !matches!(events.get(response).unwrap().kind, EventKind::Delivered));
            }
        }
    }
}

/// Returns the rendered value of the node field that `origin` describes.
fn rendered_value(world: &dyn AnyWorld, node: NodeId, origin: &FieldOrigin) -> Option<String> {
    let view = world.node(node)?;
    if origin.on_stage {
        let cells = view.cells.into_iter().map(|cell| (cell.label, cell.text));
        let epoch = view.epoch.map(|epoch| (view.epoch_name.to_owned(), epoch.to_string()));
        let mut fields = [("role".to_owned(), view.role)].into_iter().chain(epoch).chain(cells);
        return fields.find(|(label, _)| *label == origin.label).map(|(_, text)| text);
    }
    let rows = rows(None, &world.node_state(node)?, world.cast());
    let row = rows.into_iter().find(|row| row.label == origin.label)?;
    Some(row.runs.into_iter().map(|piece| piece.text).collect())
}

#[test]
fn merged_log_minimizes_displaced_lines() {
    let mut run = timeline(3);
    run.act(Action::Skew(NodeId(1), -60_000)).unwrap();
    for _ in 0..60 {
        run.step();
    }
    let log = run.merged_log(run.len(), u32::MAX);
    let skewed_lines = log.lines.iter().filter(|line| line.node == NodeId(1)).count();
    assert!(
        0 < log.displaced_count && log.displaced_count <= skewed_lines,
        "{} of {skewed_lines}",
        log.displaced_count
    );
    assert!(log.before_cause_count > 0, "a reply should be logged before its request");
    let line = log.lines.iter().find(|line| line.before_cause.is_some()).unwrap();
    assert_eq!(line.node, NodeId(1));
    let recent = run.merged_log(run.len(), 10);
    assert_eq!(recent.omitted_count, run.len() - 10);
    assert!(recent.lines.len() <= 10);
    // With strictly decreasing timestamps, all lines but one are displaced.
    let reversed = merge_logs(run.events(), 0, |number, _| -i64::from(number));
    assert_eq!(reversed.displaced_count, reversed.lines.len() - 1);
}

#[test]
fn trace_follows_request_through_write_to_response() {
    let mut run = timeline(11);
    let client = NodeId(3);
    run.act(Action::Invoke(client, "add 2".to_owned())).unwrap();
    let response = loop {
        let event = run.step().unwrap();
        if event.node == client && event.kind == EventKind::Delivered {
            break run.cursor();
        }
        assert!(run.cursor() < 500, "the response was lost; use a different seed");
    };
    let spans = trace(run.events(), &[], TraceRoot { event: 1, response_event: Some(response) }, 100);
    let outline: Vec<(u16, &str, bool)> =
        spans.iter().map(|span| (span.depth, span.variant.as_str(), span.kind == SpanKind::Write)).collect();
    assert_eq!(outline, [(0, "", false), (1, "Add", false), (2, "", true), (3, "Added", false)]);
    let causes: Vec<CauseKind> = cause_chain(run.events(), response).iter().map(|cause| cause.kind).collect();
    assert_eq!(causes, [CauseKind::Sent, CauseKind::Wrote, CauseKind::Sent]);
    assert_eq!(cause_chain(run.events(), response).last().unwrap().event, 1);
}

#[test]
fn comparison_describes_divergence() {
    let mut run = timeline(5);
    assert_eq!(run.compare(0, 0).summary, "Nothing has happened in either run yet.");
    while run.world().view().in_flight.is_empty() || run.len() < 8 {
        run.step();
    }
    let position = run.cursor();
    let message = run.world().view().in_flight[0].clone();
    let stepped = run.step().unwrap();
    run.seek(position);
    run.act(Action::Drop(message.msg_id)).unwrap();
    let comparison = run.compare(0, 1);
    assert_eq!(
        (comparison.prefix_len, comparison.first_difference, comparison.continues),
        (position, Some(position + 1), [true, true])
    );
    assert_eq!(comparison.diverged_at, run.event(position).unwrap().at);
    let (head, tail) = comparison.summary.split_once(". Next in A: ").unwrap();
    assert!(head.starts_with(&format!("The runs are the same up to event {position} at ")), "{head}");
    let dropped = format!("{} from {} to {}", message.kind, message.from.name, message.to.name);
    assert!(tail.ends_with(&format!(". Next in B: {dropped} is dropped.")), "{tail}");
    assert!(run.compare(1, 0).summary.contains(&format!("Next in A: {dropped} is dropped")));
    assert_ne!(stepped.kind, EventKind::Lost(faultline_sim::Loss::Dropped));
    // A new branch ends at its fork point.
    run.seek(4);
    run.fork();
    assert!(run.compare(2, 0).summary.contains(". A ends there. Next in B: "));
    assert!(run.compare(2, 2).summary.ends_with(", where both end."));
    // Different requests diverge even though their events look the same.
    run.act(Action::Invoke(NodeId(3), "add 1".to_owned())).unwrap();
    run.seek(4);
    run.act(Action::Invoke(NodeId(3), "add 2".to_owned())).unwrap();
    let comparison = run.compare(2, 3);
    assert_eq!(comparison.prefix_len, 4);
    assert!(
        comparison.summary.contains("is asked to add 1. Next in B: C1 is asked to add 2"),
        "{}",
        comparison.summary
    );
    assert_eq!(
        common_prefix_len((run.events(), run.interventions()), (run.events(), run.interventions())),
        5
    );
}

#[test]
fn rename_sanitizes_and_resets_branch_name() {
    let mut run = timeline(1);
    run.step();
    run.fork();
    assert!(run.rename(1, "  no\u{7} leader  "));
    assert_eq!((run.branches()[1].label.as_str(), run.branches()[1].named), ("no leader", true));
    assert!(run.rename(0, &"x".repeat(500)));
    assert_eq!(run.branches()[0].label.chars().count(), faultline_sim::MAX_NAME_LENGTH);
    assert!(run.rename(1, " "));
    assert_eq!((run.branches()[1].label.as_str(), run.branches()[1].named), ("No interventions yet", false));
    assert!(!run.rename(9, "x"));
}
