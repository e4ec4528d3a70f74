//! Tests for run analysis: causes and branch comparison.

use crate::common;

use common::{any_action, environment, observable_state, play, setup, timeline};
use faultline_model::NodeId;
use faultline_sim::{
    Action, AnyWorld, CauseKind, EventKind, Timeline, World, cause, cause_chain, common_prefix_len, effects,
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
}

#[test]
fn causes_lead_from_response_through_write_to_request() {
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
