//! Tie-breaking between writes with the same timestamp.

use super::*;

/// Issues two concurrent writes that both get the timestamp 7 s.
fn run_tie(policy: &str, overrides: &[(&str, &str)]) -> Cluster {
    let mut cluster = Cluster::new(&[&[("resolution", "1s"), ("tie", policy)], overrides].concat());
    cluster.run_to(Time(7_200_000));
    cluster.invoke(C1, "write x=red");
    cluster.invoke(C2, "write x=blue");
    cluster.settle();
    for replica in [A, B] {
        assert_eq!(cluster.replica(replica).x.as_ref().unwrap().timestamp, secs(7));
    }
    cluster
}

#[test]
fn keep_policy_diverges() {
    let cluster = run_tie("keep", &[]);
    assert_eq!(cluster.values(), (Some("red"), Some("blue")));
    let verdict = cluster.verdict("convergence");
    assert!(verdict.is_violated());
    assert_eq!(verdict.reason, "no messages are in flight, but A holds red and B holds blue");
    assert!(cluster.holds("tie"));
}

#[test]
fn incoming_policy_swaps_values() {
    let cluster = run_tie("incoming", &[]);
    assert_eq!(cluster.values(), (Some("blue"), Some("red")));
    assert!(cluster.verdict("convergence").is_violated());
}

#[test]
fn no_policy_diverges_silently() {
    let cluster = run_tie("none", &[]);
    assert_eq!(cluster.values(), (Some("red"), Some("blue")));
    assert!(cluster.verdict("convergence").is_violated());
    assert!(!cluster.holds("tie"), "each replica should mistake the other's write for a duplicate");
    assert_eq!((cluster.replica(A).ties, cluster.replica(B).ties), (0, 0));
}

#[test]
fn node_id_policy_converges() {
    let cluster = run_tie("node-id", &[]);
    assert_eq!(cluster.values(), (Some("blue"), Some("blue")));
    assert!(cluster.holds("convergence"));
    assert!(cluster.holds(NO_LOST_WRITE), "concurrent writes may overwrite each other");
    assert_eq!((cluster.result(0).as_deref(), cluster.result(1).as_deref()), (Some("ok"), Some("ok")));
}

#[test]
fn anti_entropy_does_not_resolve_ties() {
    let mut keep = run_tie("keep", &[("anti-entropy", "10s")]);
    let mut swap = run_tie("incoming", &[("anti-entropy", "10s")]);
    for round in 1..=4 {
        keep.run_to(secs(10 * round + 5));
        swap.run_to(secs(10 * round + 5));
        assert_eq!(keep.values(), (Some("red"), Some("blue")));
        let swapped = (Some("blue"), Some("red"));
        assert_eq!(
            swap.values(),
            if round % 2 == 0 { swapped } else { (swapped.1, swapped.0) },
            "round {round}"
        );
    }
}

#[test]
fn same_node_ties_are_ordered_by_value() {
    let mut cluster = Cluster::new(&[("resolution", "10s")]);
    cluster.invoke(C1, "write x=a");
    cluster.invoke(C1, "write x=b");
    let first = cluster.next_message("Replicate");
    cluster.apply(&Action::Delay(first, Duration::secs(1)));
    cluster.run_to(secs(5));
    assert_eq!(cluster.values(), (Some("b"), Some("b")), "arrival order shouldn't matter");
    assert!(cluster.holds("convergence"));
}
