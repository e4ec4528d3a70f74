//! Tests for the happened-before relation, checked against a naive implementation of its definition.

#![expect(clippy::needless_range_loop, reason = "the definition is stated over pairs of event indices")]

use crate::common;

use common::{any_action, play, timeline};
use faultline_model::{MsgId, NodeId, Time};
use faultline_sim::{Action, Causality, Event, EventKind, Events, Loss};
use proptest::prelude::*;

/// A reference implementation of happened-before as a matrix: the transitive closure of process order and
/// message order. It shares no code with [`Causality`].
struct Reference {
    before: Vec<Vec<bool>>,
    is_process_event: Vec<bool>,
}

impl Reference {
    fn new(events: &[Event]) -> Reference {
        let is_process_event: Vec<bool> = events.iter().map(|event| event.kind.is_process_event()).collect();
        let count = events.len();
        let mut before = vec![vec![false; count]; count];
        for later in 0..count {
            for earlier in 0..later {
                before[earlier][later] = directly_precedes(events, &is_process_event, earlier, later);
            }
        }
        for middle in 0..count {
            for first in 0..middle {
                if before[first][middle] {
                    for last in middle..count {
                        before[first][last] |= before[middle][last];
                    }
                }
            }
        }
        Reference { before, is_process_event }
    }

    /// Returns the vector clock of `event`: for each node, the number of its events at or before `event`.
    fn vector(&self, events: &[Event], event: usize, nodes: usize) -> Vec<u32> {
        let mut vector = vec![0; nodes];
        for (other, record) in events.iter().enumerate() {
            if self.is_process_event[other] && (other == event || self.before[other][event]) {
                vector[record.node.index()] += 1;
            }
        }
        vector
    }
}

/// Returns `true` if `earlier` directly precedes `later`: they share a process or a message, or `earlier`
/// sent the message or set the timer that caused `later`.
fn directly_precedes(events: &[Event], is_process_event: &[bool], earlier: usize, later: usize) -> bool {
    let (a, b) = (&events[earlier], &events[later]);
    let same_process = is_process_event[earlier] && is_process_event[later] && a.node == b.node;
    let same_message = a.msg_id.is_some() && a.msg_id == b.msg_id;
    let sender = match b.kind {
        EventKind::Delivered | EventKind::Queued => b.peer,
        _ => Some(b.node),
    };
    let sent = b.cause as usize == earlier + 1 && sender == Some(a.node);
    same_process || same_message || sent
}

fn run(seed: u64, plan: &[(u8, Action)]) -> Vec<Event> {
    let mut timeline = timeline(seed);
    play(&mut timeline, plan, 60);
    timeline.events().iter().copied().collect()
}

fn plans() -> impl Strategy<Value = Vec<(u8, Action)>> {
    prop::collection::vec((0u8..20, any_action()), 0..12)
}

/// Returns a run truncated at the first queued timer or request. The events don't record which queued input
/// is processed later, so the reference implementation can't handle them.
fn run_without_queueing(seed: u64, plan: &[(u8, Action)]) -> Vec<Event> {
    let is_queued = |event: &Event| matches!(event.kind, EventKind::FireQueued | EventKind::InvokeQueued);
    let events = run(seed, plan);
    let first = events.iter().position(is_queued).unwrap_or(events.len());
    events[..first].to_vec()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn happened_before_matches_definition(seed: u64, plan in plans()) {
        let events = run_without_queueing(seed, &plan);
        let (causality, reference) = (Causality::new(Events::new(&events)), Reference::new(&events));
        for first in 0..events.len() {
            for last in 0..events.len() {
                let expected = reference.before[first][last];
                let (a, b) = (first as u32 + 1, last as u32 + 1);
                prop_assert_eq!(causality.happened_before(a, b), expected, "{} to {}", a, b);
            }
        }
    }

    #[test]
    fn cones_and_vectors_match_definition(seed: u64, plan in plans()) {
        let events = run_without_queueing(seed, &plan);
        let (causality, reference) = (Causality::new(Events::new(&events)), Reference::new(&events));
        let numbers: Vec<u32> = (1..=events.len() as u32).collect();
        let vectors = causality.vector_timestamps(&numbers);
        let nodes = vectors.first().map_or(0, Vec::len);
        for event in 0..events.len() {
            let number = event as u32 + 1;
            prop_assert_eq!(&vectors[event], &reference.vector(&events, event, nodes));
            let events_on = |node: usize, in_cone: &dyn Fn(usize) -> bool| -> Vec<u32> {
                let is_selected = |&other: &usize| {
                    reference.is_process_event[other] && events[other].node.index() == node
                        && (other == event || in_cone(other))
                };
                (0..events.len()).filter(is_selected).map(|other| other as u32 + 1).collect()
            };
            let (past, future) = (causality.past(number), causality.future(number));
            let (mut past_count, mut future_count) = (0, 0);
            for node in 0..nodes {
                let before = events_on(node, &|other| reference.before[other][event]);
                let after = events_on(node, &|other| reference.before[event][other]);
                prop_assert_eq!(past[node], before.last().copied().unwrap_or(0));
                prop_assert_eq!(future[node], after.first().copied().unwrap_or(0));
                past_count += before.iter().filter(|&&other| other != number).count();
                future_count += after.iter().filter(|&&other| other != number).count();
            }
            let process_events = reference.is_process_event.iter().filter(|is_process| **is_process).count();
            prop_assert_eq!(causality.cone_sizes(number), (past_count as u32, future_count as u32, process_events as u32));
        }
    }

    #[test]
    fn vector_order_matches_happened_before(seed: u64, plan in plans()) {
        let events = run(seed, &plan);
        let causality = Causality::new(Events::new(&events));
        let numbers: Vec<u32> = (1..=causality.len()).filter(|&n| causality.process(n).is_some()).collect();
        let vectors = causality.vector_timestamps(&numbers);
        for (a, vector_a) in numbers.iter().zip(&vectors) {
            for (b, vector_b) in numbers.iter().zip(&vectors) {
                let less = vector_a != vector_b && vector_a.iter().zip(vector_b).all(|(x, y)| x <= y);
                prop_assert_eq!(less, causality.happened_before(*a, *b), "{} and {}", a, b);
            }
        }
    }

    #[test]
    fn lamport_timestamp_increases_along_paths(seed: u64, plan in plans(), a: u32, b: u32) {
        let events = run(seed, &plan);
        let causality = Causality::new(Events::new(&events));
        let to_event = |n: u32| n % causality.len() + 1;
        let (a, b) = (to_event(a).min(to_event(b)), to_event(a).max(to_event(b)));
        if let Some(path) = causality.path(a, b) {
            prop_assert_eq!((path.first(), path.last()), (Some(&a), Some(&b)));
            for step in path.windows(2) {
                let parents = [causality.previous(step[1]), causality.cause(step[1])];
                prop_assert!(parents.contains(&Some(step[0])), "{:?}", path);
                prop_assert!(causality.lamport_timestamp(step[0]) < causality.lamport_timestamp(step[1]));
            }
        }
    }

    #[test]
    fn incremental_build_matches_batch_build(seed: u64, plan in plans(), split in 0usize..80) {
        let events = run(seed, &plan);
        let mut incremental = Causality::default();
        incremental.extend(Events::new(&events).until(split as u32));
        incremental.extend(Events::new(&events));
        let batch = Causality::new(Events::new(&events));
        let last = batch.len();
        prop_assert_eq!(incremental.len(), last);
        for event in 1..=last {
            prop_assert_eq!(incremental.previous(event), batch.previous(event));
            prop_assert_eq!(incremental.cause(event), batch.cause(event));
            prop_assert_eq!(incremental.lamport_timestamp(event), batch.lamport_timestamp(event));
        }
    }
}

fn event(kind: EventKind, node: u16, message: Option<(u16, u32, u32)>) -> Event {
    Event {
        peer: message.map(|(peer, ..)| NodeId(peer)),
        msg_id: message.map(|(_, msg_id, _)| MsgId(msg_id)),
        cause: message.map_or(0, |(.., cause)| cause),
        ..Event::new(Time(0), kind, NodeId(node))
    }
}

/// S1 sends requests to S2 and S3. Both reply, but S3's reply is lost. Meanwhile, a timer fires on S3.
fn sample() -> Causality {
    Causality::new(Events::new(&[
        event(EventKind::Fired, 0, None),
        event(EventKind::Delivered, 1, Some((0, 1, 1))),
        event(EventKind::Fired, 2, None),
        event(EventKind::Delivered, 2, Some((0, 2, 1))),
        event(EventKind::Lost(Loss::Random), 2, Some((0, 4, 4))),
        event(EventKind::Delivered, 0, Some((1, 3, 2))),
        event(EventKind::Cut, 0, Some((1, 9, 0))),
    ]))
}

#[test]
fn unconnected_events_are_concurrent() {
    let sample = sample();
    assert!(sample.happened_before(1, 6) && sample.happened_before(3, 4));
    assert!(!sample.happened_before(3, 6), "S3's reply was lost");
    assert!(!sample.happened_before(6, 3) && !sample.happened_before(1, 3));
    assert!(!sample.happened_before(2, 2) && !sample.happened_before(0, 1) && !sample.happened_before(1, 99));
}

#[test]
fn path_uses_fewest_messages() {
    let sample = sample();
    assert_eq!(sample.path(1, 6), Some(vec![1, 6]), "both events are on S1, so no message is needed");
    assert_eq!(sample.path(2, 6), Some(vec![2, 6]));
    assert_eq!(sample.path(4, 6), None);
    assert_eq!(sample.path(2, 2), Some(vec![2]));
}

#[test]
fn chain_follows_messages_to_root_cause() {
    let sample = sample();
    assert_eq!(sample.chain(6), [6, 2, 1]);
    assert_eq!(sample.chain(5), [5, 4, 1]);
    assert_eq!(sample.chain(3), [3]);
    assert!(sample.chain(0).is_empty() && sample.chain(99).is_empty());
}

#[test]
fn message_loss_has_no_effects() {
    let sample = sample();
    assert_eq!(sample.vector_timestamp(5), [1, 0, 2], "a loss has the vector of its send event");
    assert_eq!(sample.process(5), None);
    assert_eq!(sample.future(5), [0, 0, 0]);
    assert_eq!(sample.future(1), [1, 2, 4]);
    assert_eq!(sample.past(6), [6, 2, 0]);
}

#[test]
fn queued_timer_is_caused_by_its_queue_event() {
    let causality = Causality::new(Events::new(&[
        event(EventKind::Fired, 0, None),
        event(EventKind::FireQueued, 0, None),
        event(EventKind::Delivered, 0, Some((1, 1, 0))),
        event(EventKind::Fired, 0, None),
    ]));
    assert_eq!(causality.cause(4), Some(2));
    assert_eq!(causality.cause(3), None, "the message was sent before the first event");
}
