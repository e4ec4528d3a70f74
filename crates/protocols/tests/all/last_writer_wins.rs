//! Simulation tests for the last-writer-wins register.

use faultline_model::{Duration, NodeId, Protocol, Purpose, Rng, Time};
use faultline_protocols::last_writer_wins::{LastWriterWins, Replica, Version};
use faultline_sim::{Action, AnyWorld, Disk, VerdictView, World, run_to};

mod random_runs;
mod ties;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C1: NodeId = NodeId(2);
const C2: NodeId = NodeId(3);

const NO_LOST_WRITE: &str = "no-lost-acknowledged-write";

struct Cluster(World<LastWriterWins>);

impl Cluster {
    /// Creates two replicas with a constant 50 ms latency, so that the gaps between writes are exact.
    fn new(knobs: &[(&str, &str)]) -> Cluster {
        Cluster(World::with(2, 1, &[&[("latency", "constant 50ms")], knobs].concat()))
    }

    fn run_to(&mut self, time: Time) {
        run_to(&mut self.0, time);
    }

    /// Runs until nothing is in flight.
    fn settle(&mut self) {
        while !self.0.view().in_flight.is_empty() {
            self.0.step().unwrap();
        }
    }

    fn apply(&mut self, action: &Action) {
        self.0.apply(action).unwrap();
    }

    fn invoke(&mut self, client: NodeId, op: &str) {
        self.apply(&Action::Invoke(client, op.to_owned()));
    }

    fn replica(&self, node: NodeId) -> &Replica {
        match self.0.state(node) {
            LastWriterWins::Replica(replica) => replica,
            other => panic!("{other:?}"),
        }
    }

    fn x(&self, node: NodeId) -> Option<&str> {
        self.replica(node).x.as_ref().and_then(|version| version.value.as_deref())
    }

    fn values(&self) -> (Option<&str>, Option<&str>) {
        (self.x(A), self.x(B))
    }

    fn verdict(&self, property: &str) -> VerdictView {
        let found = self.0.verdicts().into_iter().find(|verdict| verdict.property == property);
        found.unwrap_or_else(|| panic!("no property {property}"))
    }

    fn holds(&self, property: &str) -> bool {
        self.verdict(property).holds
    }

    fn result(&self, index: usize) -> Option<String> {
        self.0.history()[index].result.clone()
    }

    /// Runs until a message of the given kind is in flight, and returns its ID.
    fn next_message(&mut self, kind: &str) -> faultline_model::MsgId {
        loop {
            if let Some(message) = self.0.view().in_flight.iter().find(|message| message.kind == kind) {
                return message.msg_id;
            }
            self.0.step().unwrap();
        }
    }
}

fn secs(seconds: u64) -> Time {
    Time(seconds * 1_000_000)
}

/// Runs the lesson's opening scenario. C1 writes red to A at 10 s, and C2 writes blue to B `gap` later.
fn two_writes(skew_a: i64, gap: Duration, knobs: &[(&str, &str)]) -> Cluster {
    let mut cluster = Cluster::new(knobs);
    cluster.apply(&Action::Skew(A, skew_a));
    cluster.run_to(secs(10));
    cluster.invoke(C1, "write x=red");
    cluster.run_to(secs(10) + gap);
    cluster.invoke(C2, "write x=blue");
    cluster.settle();
    cluster
}

#[test]
fn clock_skew_loses_acknowledged_write() {
    let cluster = two_writes(5_000_000, Duration::secs(1), &[]);
    assert_eq!(cluster.values(), (Some("red"), Some("red")));
    assert_eq!(
        (cluster.result(0).as_deref(), cluster.result(1).as_deref()),
        (Some("ok"), Some("ok")),
        "both writes should be acknowledged"
    );
    assert_eq!(
        cluster.replica(A).x.as_ref().unwrap().timestamp,
        Time(15_050_000),
        "the write arrives at 10.05 s and A's clock is 5 s ahead"
    );
    assert!(cluster.holds("convergence"));
    let lost = cluster.verdict(NO_LOST_WRITE);
    assert!(lost.is_violated());
    assert_eq!(
        lost.reason,
        "C2's `write x=blue` started at 11s and was acknowledged at 11.1s, but was lost to an earlier write \
         (A holds red, B holds red)"
    );
    assert_eq!(lost.nodes, ["C2", "A", "B"]);
}

#[test]
fn discarded_write_is_acknowledged_but_not_replicated() {
    let mut cluster = Cluster::new(&[]);
    cluster.apply(&Action::Skew(A, 5_000_000));
    cluster.run_to(secs(10));
    cluster.invoke(C1, "write x=red");
    cluster.run_to(secs(11));
    cluster.invoke(C2, "write x=blue");
    let event = cluster.0.step().unwrap();
    let sentence = cluster.0.narrate(&event, None);
    assert_eq!(sentence.rule, "discard-client-write", "{sentence:?}");
    let kinds: Vec<String> = cluster.0.view().in_flight.into_iter().map(|message| message.kind).collect();
    assert_eq!(kinds, ["Response"], "B should acknowledge the write without replicating it");
}

#[test]
fn later_write_wins_without_skew() {
    let cluster = two_writes(0, Duration::secs(1), &[]);
    assert_eq!(cluster.values(), (Some("blue"), Some("blue")));
    assert!(cluster.holds("convergence") && cluster.holds(NO_LOST_WRITE));
}

#[test]
fn later_write_is_lost_iff_gap_is_below_skew() {
    for (gap, lost) in [(1_000_000, true), (4_999_999, true), (5_000_000, false), (5_000_001, false)] {
        let cluster = two_writes(5_000_000, Duration::micros(gap), &[]);
        assert_eq!(!cluster.holds(NO_LOST_WRITE), lost, "gap {gap} µs");
        assert_eq!(cluster.x(B), Some(if lost { "red" } else { "blue" }), "gap {gap} µs");
    }
}

/// With offsets uniform in ±d, a write issued `gap` later is lost with probability (2d − gap)² / 8d².
#[test]
fn loss_probability_matches_formula() {
    const OFFSETS: Purpose = Purpose::new("test: clock offsets");
    let d = 5.0;
    for (gap_s, case) in [(1u64, 0), (2, 1), (5, 2)] {
        let mut lost = 0u32;
        for trial in 0..1_000 {
            let offset =
                |node| Rng::new(7 + case, OFFSETS, node, trial).between(0, 10_000_000) as i64 - 5_000_000;
            let mut cluster = Cluster::new(&[]);
            cluster.apply(&Action::Skew(A, offset(0)));
            cluster.apply(&Action::Skew(B, offset(1)));
            cluster.run_to(secs(10));
            cluster.invoke(C1, "write x=red");
            cluster.run_to(secs(10 + gap_s));
            cluster.invoke(C2, "write x=blue");
            cluster.settle();
            lost += u32::from(!cluster.holds(NO_LOST_WRITE));
        }
        let expected = (2.0 * d - gap_s as f64) * (2.0 * d - gap_s as f64) / (8.0 * d * d);
        let (loss_rate, tolerance) =
            (f64::from(lost) / 1_000.0, 3.0 * (expected * (1.0 - expected) / 1_000.0).sqrt());
        println!("gap {gap_s} s: lost {loss_rate}, expected {expected} ± {tolerance:.3}");
        assert!(
            (loss_rate - expected).abs() <= tolerance,
            "gap {gap_s} s: {loss_rate} instead of {expected} ± {tolerance}"
        );
    }
}

#[test]
fn only_anti_entropy_repairs_lost_replication() {
    for (interval, converges) in [("0s", false), ("1s", true)] {
        let mut cluster = Cluster::new(&[("anti-entropy", interval)]);
        cluster.invoke(C1, "write x=red");
        let replicate = cluster.next_message("Replicate");
        cluster.apply(&Action::Drop(replicate));
        cluster.run_to(Time(2_500_000));
        assert_eq!(cluster.x(B), converges.then_some("red"), "interval {interval}");
        assert_eq!(cluster.holds("convergence"), converges, "interval {interval}");
        assert!(cluster.holds(NO_LOST_WRITE), "A should still hold the write");
    }
}

#[test]
fn late_write_resurrects_value_without_tombstone() {
    for (tombstones, expected) in [("on", None), ("off", Some("red"))] {
        let mut cluster = Cluster::new(&[("tombstones", tombstones)]);
        cluster.run_to(secs(10));
        cluster.invoke(C1, "write x=red");
        let replicate = cluster.next_message("Replicate");
        cluster.apply(&Action::Delay(replicate, Duration::secs(5)));
        cluster.run_to(secs(11));
        cluster.invoke(C1, "delete x");
        cluster.run_to(secs(20));
        assert_eq!(cluster.values(), (None, expected), "tombstones {tombstones}");
        assert_eq!(cluster.holds("convergence"), expected.is_none(), "tombstones {tombstones}");
        assert_eq!(
            cluster.replica(A).x.is_some(),
            tombstones == "on",
            "a tombstone is a version without a value"
        );
    }
}

#[test]
fn client_timestamps_use_client_clock() {
    let mut cluster = Cluster::new(&[("timestamp-source", "client")]);
    cluster.apply(&Action::Skew(C1, 5_000_000));
    cluster.run_to(secs(10));
    cluster.invoke(C1, "write x=red");
    cluster.run_to(secs(11));
    cluster.invoke(C2, "write x=blue");
    cluster.settle();
    assert_eq!(cluster.values(), (Some("red"), Some("red")));
    assert!(cluster.verdict(NO_LOST_WRITE).is_violated());
    let expected = Version {
        value: Some("red".into()),
        timestamp: secs(15),
        writer: C1,
        real_order: Default::default(),
    };
    assert_eq!(cluster.replica(B).x.as_ref(), Some(&expected));
}

#[test]
fn retried_write_keeps_its_timestamp() {
    let mut cluster = Cluster::new(&[]);
    cluster.run_to(secs(10));
    cluster.invoke(C1, "write x=red");
    let response = cluster.next_message("Response");
    cluster.apply(&Action::Drop(response));
    cluster.run_to(secs(11));
    assert_eq!(cluster.result(0).as_deref(), Some("ok"));
    assert_eq!(cluster.0.history()[0].returned, Some(Time(10_300_000)), "the client retries after 200 ms");
    assert_eq!(cluster.replica(A).x.as_ref().unwrap().timestamp, Time(10_050_000));
}

#[test]
fn abandoned_operation_stays_open_and_next_one_runs() {
    let mut cluster = Cluster::new(&[("client-retries", "1")]);
    cluster.apply(&Action::Cut(A, C1));
    cluster.invoke(C1, "write x=red");
    cluster.invoke(C1, "read x");
    cluster.run_to(Time(410_000));
    cluster.apply(&Action::Heal(A, C1));
    cluster.run_to(secs(2));
    assert_eq!(cluster.result(0), None, "the client never learns that the write took effect");
    assert_eq!(cluster.x(A), Some("red"));
    assert_eq!(cluster.result(1).as_deref(), Some("red"));
}

#[test]
fn write_is_durable_before_acknowledgment() {
    let mut cluster = Cluster::new(&[("client-retries", "0"), ("disk", "20ms")]);
    cluster.invoke(C1, "write x=red");
    cluster.run_to(Time(60_000));
    cluster.apply(&Action::Crash(A));
    cluster.apply(&Action::Restart(A, Disk::Kept));
    cluster.run_to(secs(1));
    assert_eq!(
        (cluster.result(0), cluster.x(A)),
        (None, None),
        "A crashed 10 ms before the write was durable"
    );

    cluster.invoke(C1, "write x=blue");
    cluster.run_to(secs(2));
    cluster.apply(&Action::Crash(A));
    cluster.apply(&Action::Restart(A, Disk::Kept));
    cluster.run_to(secs(3));
    assert_eq!((cluster.result(1).as_deref(), cluster.x(A)), (Some("ok"), Some("blue")));
    assert!(cluster.holds(NO_LOST_WRITE));
}

#[test]
fn reads_are_served_locally() {
    let mut cluster = Cluster::new(&[]);
    cluster.apply(&Action::Cut(A, B));
    cluster.invoke(C1, "write x=red");
    cluster.settle();
    cluster.invoke(C1, "read x");
    cluster.invoke(C2, "read x");
    cluster.settle();
    assert_eq!((cluster.result(1).as_deref(), cluster.result(2).as_deref()), (Some("red"), Some("nothing")));
}

#[test]
fn clients_link_only_to_their_replica() {
    let cluster = Cluster::new(&[]);
    let links: Vec<String> =
        cluster.0.view().links.iter().map(|link| format!("{}{}", link.from.name, link.to.name)).collect();
    assert_eq!(links, ["AB", "AC1", "BA", "BC2", "C1A", "C2B"]);
    let large_cast = LastWriterWins::cast(&<LastWriterWins as Protocol>::Params::default(), 28);
    let names: Vec<&str> = [0, 25, 26, 27, 28].map(|id| large_cast.name(NodeId(id))).to_vec();
    assert_eq!(names, ["A", "Z", "AA", "AB", "C1"]);
}

#[test]
fn rejects_invalid_operations() {
    let mut cluster = Cluster::new(&[]);
    for text in ["", "write", "write y=1", "write x=", "write x=1 2", "read y", "erase x", &"x".repeat(150)] {
        let error = cluster.0.apply(&Action::Invoke(C1, text.to_owned())).unwrap_err().to_string();
        assert!(error.contains("write x=red"), "{text}: {error}");
    }
    assert!(
        cluster.0.apply(&Action::Invoke(A, "read x".to_owned())).is_err(),
        "only clients should accept operations"
    );
}
