//! Tests the whole-run checks on handwritten annotations and on simulated protocols.

use faultline_check::checkers::CheckResult;
use faultline_check::run::RunRecord;
use faultline_model::{Annotation, Cast, Duration, NodeId, OpId, ProtocolDisplay, SERVER, Time};
use faultline_protocols::heartbeat_monitor::HeartbeatMonitor;
use faultline_protocols::raft::Raft;
use faultline_protocols::remote_procedure_call::RemoteProcedureCall;
use faultline_protocols::two_phase_commit::TwoPhaseCommit;
use faultline_sim::{
    Action, AnnotationRecord, Event, EventKind, Operation, Scenario, Script, Timeline, World,
};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn event(time: u64, kind: EventKind, node: NodeId) -> Event {
    Event::new(Time(time), kind, node)
}

fn operation(call: &str, invoked: u32, returned: Option<u32>) -> Operation {
    let time = |event: u32| Time(u64::from(event) * 10);
    Operation {
        process: "C1".to_owned(),
        call: call.to_owned(),
        result: returned.map(|_| "ok".to_owned()),
        failed: false,
        invoked: time(invoked),
        invoked_event: invoked,
        returned: returned.map(time),
        returned_event: returned,
    }
}

/// Checks a run of 20 events, where event `n` happens at 10`n` µs. The events in `faults` happen on B, and
/// the rest are timeouts on A.
fn check(
    operations: &[Operation],
    faults: &[(u32, EventKind)],
    annotated: &[(u32, NodeId, Annotation)],
) -> Vec<CheckResult> {
    let fault_at = |number: u32| faults.iter().find(|(event, _)| *event == number).map(|(_, kind)| *kind);
    let events: Vec<Event> = (1..=20)
        .map(|number| match fault_at(number) {
            Some(kind) => event(u64::from(number) * 10, kind, B),
            None => event(u64::from(number) * 10, EventKind::Fired, A),
        })
        .collect();
    let annotations: Vec<AnnotationRecord> = annotated
        .iter()
        .map(|(event, node, annotation)| {
            let at = Time(u64::from(*event) * 10);
            AnnotationRecord { event: *event, node: *node, at, annotation: annotation.clone() }
        })
        .collect();
    let cast = Cast::default().with_node("A", SERVER).with_node("B", SERVER).with_node("C", SERVER);
    let record =
        RunRecord { cast: &cast, operations, events: &events, annotations: &annotations, now: Time(200) };
    record.check()
}

fn find<'a>(results: &'a [CheckResult], name: &str) -> &'a CheckResult {
    results.iter().find(|result| result.name == name).unwrap_or_else(|| panic!("no {name:?} in {results:?}"))
}

#[test]
fn no_checks_without_annotations() {
    assert_eq!(check(&[operation("write x=1", 1, Some(4))], &[], &[]), []);
}

#[test]
fn checks_detector_completeness_and_accuracy() {
    let watches = |node| (0, node, Annotation::Monitors(if node == A { B } else { A }, Duration(50)));
    let crash = [(5, EventKind::Crashed)];
    let detected = check(&[], &crash, &[watches(A), watches(B), (9, A, Annotation::Suspects(B))]);
    for name in ["Strong completeness", "Eventual accuracy", "Strong accuracy"] {
        assert_eq!(find(&detected, name).holds, Some(true), "{name}");
    }
    let undetected = check(&[], &crash, &[watches(A)]);
    let missed = find(&undetected, "Strong completeness");
    assert_eq!((missed.holds, &missed.nodes[..], &missed.events[..]), (Some(false), &[A, B][..], &[10][..]));
    assert_eq!(missed.reason, "B was down for 50us, but A didn't suspect it");
    // A suspects B while it is up, then withdraws the suspicion.
    let false_alarm = [watches(A), (3, A, Annotation::Suspects(B)), (8, A, Annotation::Trusts(B))];
    let corrected = check(&[], &[], &false_alarm);
    let strong = find(&corrected, "Strong accuracy");
    assert_eq!((strong.holds, &strong.events[..]), (Some(false), &[3][..]));
    assert_eq!(find(&corrected, "Eventual accuracy").holds, Some(true));
    assert_eq!(find(&check(&[], &[], &false_alarm[..2]), "Eventual accuracy").holds, Some(false));
}

#[test]
fn counts_effects_per_replica() {
    let operations = [operation("add 1", 1, Some(6)), operation("add 2", 2, None)];
    let replicated = [(3, A, Annotation::Applies(OpId(1))), (4, B, Annotation::Applies(OpId(1)))];
    assert_eq!(find(&check(&operations, &[], &replicated), "Exactly once").holds, Some(true));
    let twice = [&replicated[..], &[(7, B, Annotation::Applies(OpId(1)))]].concat();
    let results = check(&operations, &[], &twice);
    let violated = find(&results, "Exactly once");
    assert_eq!((violated.holds, &violated.operations[..]), (Some(false), &[0][..]));
    assert_eq!((&violated.nodes[..], &violated.events[..]), (&[B][..], &[4, 7][..]));
    // The crash erases B's in-memory state, so applying the operation again is fine.
    assert_eq!(
        find(&check(&operations, &[(5, EventKind::Crashed)], &twice), "Exactly once").holds,
        Some(true)
    );
    let durable_effects =
        [(3, A, Annotation::TakesEffect(OpId(1))), (7, B, Annotation::TakesEffect(OpId(1)))];
    assert_eq!(
        find(&check(&operations, &[(5, EventKind::Crashed)], &durable_effects), "Exactly once").holds,
        Some(false)
    );
    // A kind of operation that never takes effect is treated as read-only.
    let with_read = [operation("add 1", 1, Some(6)), operation("read", 2, Some(7))];
    assert_eq!(find(&check(&with_read, &[], &replicated), "Exactly once").holds, Some(true));
    // The first operation is acknowledged but never takes effect.
    let results = check(&operations, &[], &[(4, A, Annotation::TakesEffect(OpId(2)))]);
    let lost = find(&results, "Exactly once");
    assert_eq!((lost.holds, &lost.operations[..], &lost.events[..]), (Some(false), &[0][..], &[6][..]));
}

#[test]
fn write_skew_reports_both_transactions() {
    let operations = [operation("t1", 1, Some(9)), operation("t2", 2, Some(10))];
    let reads = |tx, key: &str| Annotation::Reads(OpId(tx), key.into(), 0);
    let writes = |tx, key: &str| Annotation::Writes(OpId(tx), key.into(), 1);
    let annotations = [
        (3, A, reads(1, "x")),
        (4, B, reads(1, "y")),
        (4, A, reads(2, "x")),
        (5, B, reads(2, "y")),
        (6, A, Annotation::Commits(OpId(1))),
        (6, A, writes(1, "x")),
        (7, B, Annotation::Commits(OpId(2))),
        (7, B, writes(2, "y")),
    ];
    let results = check(&operations, &[], &annotations);
    assert_eq!(find(&results, "Snapshot isolation").holds, Some(true));
    let cycle = find(&results, "Serializable");
    assert_eq!((cycle.holds, &cycle.events[..]), (Some(false), &[6, 7][..]));
    assert_eq!(
        cycle.reason,
        "dependency cycle: `t1` read a value that `t2` overwrote; `t2` read a value that `t1` overwrote"
    );
}

fn start<P: ProtocolDisplay>(nodes: usize) -> Timeline {
    start_with::<P>(nodes, &[])
}

fn start_with<P: ProtocolDisplay>(nodes: usize, knobs: &[(&str, &str)]) -> Timeline {
    Timeline::new(Scenario::default(), Box::new(World::<P>::with(nodes, 1, knobs)))
}

fn check_timeline(timeline: &Timeline) -> Vec<CheckResult> {
    let annotations: Vec<AnnotationRecord> = timeline.annotations().cloned().collect();
    let world = timeline.world();
    let operations = world.history();
    let record = RunRecord {
        cast: world.cast(),
        operations: &operations,
        events: timeline.events().until(timeline.cursor()).whole().unwrap(),
        annotations: &annotations,
        now: world.now(),
    };
    record.check()
}

fn advance(timeline: &mut Timeline, count: u32) {
    for _ in 0..count {
        timeline.step();
    }
}

#[test]
fn raft_applies_command_exactly_once() {
    let mut timeline = start::<Raft>(3);
    advance(&mut timeline, 200);
    let client = timeline.world().cast().iter().last().unwrap().0;
    timeline.act(Action::Invoke(client, "write x=1".to_owned())).unwrap();
    advance(&mut timeline, 400);
    assert!(timeline.world().history()[0].result.is_some(), "the write should complete");
    let results = check_timeline(&timeline);
    assert_eq!(find(&results, "Exactly once").holds, Some(true));
    assert_eq!(find(&results, "Exactly once").reason, "1 operation took effect exactly once");
    timeline.seek(100);
    assert_eq!(check_timeline(&timeline), [], "nothing has taken effect before the write");
}

#[test]
fn two_phase_commit_is_strictly_serializable() {
    let mut timeline = start::<TwoPhaseCommit>(4);
    for transfer in ["transfer 30 P1 P2", "transfer 10 P2 P3", "transfer 5 P3 P1"] {
        timeline.act(Action::Invoke(A, transfer.to_owned())).unwrap();
        advance(&mut timeline, 40);
    }
    let results = check_timeline(&timeline);
    for name in ["Strictly serializable", "Serializable", "Snapshot isolation"] {
        let result = find(&results, name);
        assert_eq!(result.holds, Some(true), "{name}");
        assert_eq!(result.reason, "no forbidden dependency cycle among 3 committed transactions");
    }
}

fn run_script(timeline: &mut Timeline, script: &str) {
    Script::parse(script).unwrap().run(timeline).unwrap_or_else(|failure| panic!("{failure}"));
}

/// Drops the reply to a credit and to a balance query. Only the retried credit can take effect twice.
#[test]
fn rpc_retry_is_exactly_once_only_with_dedup() {
    for (dedup, holds) in [("off", false), ("durable", true)] {
        let mut timeline = start_with::<RemoteProcedureCall>(2, &[("dedup", dedup)]);
        for call in ["credit 1", "balance"] {
            let drop_reply = "run until in flight Bank->Stub Reply\ndrop Bank->Stub Reply\nrun 1s";
            run_script(&mut timeline, &format!("invoke C1 {call}\n{drop_reply}"));
        }
        assert_eq!(find(&check_timeline(&timeline), "Exactly once").holds, Some(holds), "{dedup}");
    }
}

#[test]
fn heartbeat_monitor_is_inaccurate_during_partition() {
    let mut timeline = start::<HeartbeatMonitor>(3);
    run_script(&mut timeline, "at 1s crash S1\ncut M<->S2\nrun 3s");
    let results = check_timeline(&timeline);
    assert_eq!(find(&results, "Strong completeness").holds, Some(true));
    assert_eq!(find(&results, "Eventual accuracy").holds, Some(false), "S2 is up but unreachable");
    run_script(&mut timeline, "heal M<->S2\nrun 1s");
    assert_eq!(find(&check_timeline(&timeline), "Eventual accuracy").holds, Some(true));
}
