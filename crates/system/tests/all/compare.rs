//! Comparing two designs, and the links that carry them.

use std::collections::BTreeSet;

use faultline_sim::link;
use faultline_system::{Baseline, Compared, Comparison, SharedDesign, System, SystemFile, simulate};

const SHOP: &str = "duration: 6s
clients:
  users: { rate: 200, mix: { read: 3, write: 1 }, zipf: 0.8, calls: [{ to: web, timeout: 1s }] }
services:
  web: { time: 1ms, calls: [{ to: db, timeout: 200ms, retries: 2 }] }
databases:
  db: { time: 4ms }
objectives: { success: 70% }";
const SLOW: &str = "faults=[{ at: 1s, slow: db, times: 2, for: 1s }]";
const REBUILT: [&str; 4] = [
    "balancers.a-gate={ calls: [{ to: web }] }",
    "users.calls.web.to=a-gate",
    "web.instances=3",
    "db.replicas=2",
];

fn shop(changes: &[&str]) -> System {
    changes.iter().fold(crate::system(SHOP), |system, change| system.with(change).unwrap())
}

fn compare(before: &[&str], after: &[&str]) -> Compared {
    let (mut comparison, mut progress) = (Comparison::new(shop(before), shop(after), 7), 0.0);
    loop {
        if let Some(compared) = comparison.advance(1_000) {
            return compared;
        }
        assert!((progress..=1.0).contains(&comparison.progress()));
        progress = comparison.progress();
    }
}

fn differences(compared: &Compared) -> Vec<String> {
    let describe = |it: &faultline_system::Difference| {
        let [before, after] = it.values.clone().map(Option::unwrap_or_default);
        format!("{}: {before} > {after}", it.path)
    };
    compared.differences.iter().map(describe).collect()
}

#[test]
fn a_different_structure_gets_the_same_requests() {
    // Every request fails at once, so both runs keep the traces of the same ones.
    let requests = |changes: &[&str]| {
        let report = simulate(&shop(&[changes, &["web.errors=100%"]].concat()), 7);
        let describe =
            |it: &faultline_system::report::Trace| format!("{} {} {}", it.start_ms, it.kind, it.key);
        report.traces.iter().map(describe).collect::<BTreeSet<_>>()
    };
    assert_eq!(requests(&[]).len(), 10);
    assert_eq!(requests(&[]), requests(&REBUILT));

    let compared = compare(&[], &REBUILT);
    assert!(compared.has_same_arrivals && !compared.has_borrowed_conditions);
    let expected = [
        "a-gate:  > balancer",
        "db.replicas: 0 > 2",
        "users.calls.a-gate:  > call",
        "users.calls.web: call > ",
        "web.instances: 1 > 3",
    ];
    assert_eq!(differences(&compared), expected);
}

#[test]
fn the_baseline_faces_the_faults_and_traffic_of_the_design() {
    let compared = compare(&["users.rate=10"], &[SLOW, "web.calls.db.budget=10%"]);
    assert!(compared.has_same_arrivals && compared.has_borrowed_conditions);
    assert_eq!(differences(&compared), ["web.calls.db.budget:  > 10%"]);
    let [before, after] = &compared.sides;
    assert!(before.success_rate < 0.5 && after.success_rate > before.success_rate, "{compared:?}");
    assert_eq!(after.goodput, simulate(&shop(&[SLOW, "web.calls.db.budget=10%"]), 7).goodput);
}

#[test]
fn a_fault_on_a_machine_that_the_baseline_lacks_is_reported() {
    let faults = "faults=[{ at: 1s, crash: web-2 }, { at: 2s, pause: db, for: 10ms }]";
    let compared = compare(&[], &["web.instances=2", faults]);
    assert_eq!(compared.skipped_faults, 1);
    assert!(compared.differences.iter().any(|it| it.path == "faults"));
}

#[test]
fn different_arrivals_are_reported() {
    let compared = compare(&["users.rate=50"], &[]);
    assert!(!compared.has_same_arrivals && !compared.has_borrowed_conditions);
    assert_eq!(differences(&compared), ["users.rate: 50 > 200"]);

    let closed = ["users.rate=null", "users.users=20", "users.think=50ms"];
    assert!(!compare(&closed, &[&closed[..], &["db.time=20ms"]].concat()).has_same_arrivals);
}

#[test]
fn a_link_keeps_both_files_and_the_seed() {
    let baseline = Some(Baseline { text: SHOP.to_owned(), name: Some("Producción".to_owned()) });
    let design = SharedDesign { text: format!("# Año\n{SHOP}"), seed: u64::MAX, baseline };
    let run = link::decode(&design.encode().unwrap()).unwrap();
    assert!(!design.differs_from(&run));
    assert!(SharedDesign { seed: 1, ..design.clone() }.differs_from(&run));
    assert_eq!(SharedDesign::from_run(&run), Some(design.clone()));
    assert_eq!(SharedDesign { text: "#".repeat(SystemFile::MAX_BYTES + 1), ..design }.encode(), None);
}
