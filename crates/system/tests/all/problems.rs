//! The design problems and their rules.

use std::collections::BTreeMap;

use faultline_system::{Problem, System, simulate};
use serde::Deserialize;

#[derive(Deserialize)]
struct Solution {
    idea: String,
    changes: Vec<String>,
}

fn design(problem: &Problem, changes: &[impl AsRef<str>]) -> System {
    problem.start().with_all(changes).unwrap()
}

/// Returns the reason that a design is refused or fails.
fn failure(slug: &str, changes: &[&str]) -> String {
    let problem = Problem::find(slug).unwrap();
    match problem.judge(&design(&problem, changes)) {
        Ok(judgment) => judgment.failure.unwrap_or_else(|| panic!("{changes:?} passes\n{}", judgment.report)),
        Err(error) => error.to_string(),
    }
}

#[test]
fn every_problem_has_two_solutions_and_one_has_the_fewest_machines() {
    let all: BTreeMap<String, Vec<Solution>> =
        serde_saphyr::from_str(include_str!("solutions.yaml")).unwrap();
    for problem in Problem::all() {
        let machines = |Solution { idea, changes }: &Solution| {
            let judgment = problem.judge(&design(&problem, changes)).unwrap();
            assert_eq!(judgment.failure, None, "{}: {idea}\n{}", problem.slug, judgment.report);
            assert!(judgment.report.events < 100_000, "{}: {idea} is near the judge's limit", problem.slug);
            judgment.report.machines
        };
        let solutions = &all[problem.slug];
        assert!(solutions.len() >= 2, "{}", problem.slug);
        assert_eq!(solutions.iter().map(machines).min(), Some(problem.fewest_machines), "{}", problem.slug);
    }
}

#[test]
fn adding_servers_solves_nothing_even_without_a_limit_on_machines() {
    for problem in Problem::all() {
        let file = problem.start().file().clone();
        let scaled = file.services.keys().chain(file.balancers.keys()).chain(file.caches.keys());
        let mut more: Vec<String> = scaled.map(|name| format!("{name}.instances=12")).collect();
        more.extend(file.databases.keys().map(|name| format!("{name}.replicas=5")));
        more.push("objectives.machines=null".to_owned());
        for changes in [vec![], more] {
            let report = simulate(&design(&problem, &changes), 1);
            assert!(!report.passed, "{}: {changes:?}\n{report}", problem.title);
        }
    }
}

#[test]
fn spending_the_spare_machines_on_the_busy_database_is_not_enough() {
    for (slug, changes) in [
        ("hot-key", &["db.shards=5"][..]),
        ("flash-sale", &["web.instances=1", "db.shards=3"]),
        ("cold-cache", &["db.replicas=3", "cache.calls.db.read-from=any"]),
        ("read-your-writes", &["db.replicas=4", "web.calls.db.read-from=any"]),
    ] {
        let reason = failure(slug, changes);
        assert!(reason.starts_with("On seed"), "{slug}: {reason}");
    }
}

#[test]
fn the_obvious_first_move_is_not_enough() {
    let cache = ["caches.cache={ calls: [{ to: db }] }", "web.calls=[{ to: cache }]"];
    let queue = ["queues.later={ calls: [{ to: db }] }", "ingest.calls.db.to=later"];
    let optional = "web.calls.recs.optional=true";
    for (slug, changes, message) in [
        ("launch-day", &cache[..], "On seed"),
        ("launch-day", &["db.queue.limit=10"], "goodput"),
        ("hot-key", &cache[..], "p99"),
        ("slow-dependency", &[optional, "web.calls.recs.timeout=40ms"], "a reply from `recs`"),
        ("slow-dependency", &[optional, "web.calls.recs.timeout=160ms"], "On seed"),
        ("lost-zone", &["db.failover=600ms"], "success rate"),
        ("lost-zone", &["db.failover=600ms", "customers.calls.web.health-check=200ms"], "lost writes"),
        ("flash-sale", &["web.instances=1", "web.calls.db.pool=1"], "p99"),
        ("read-your-writes", &["db.replication=sync"], "success rate"),
        ("read-your-writes", &cache[..], "p99"),
        ("cold-cache", &["db.queue.limit=5"], "success rate"),
        ("cold-cache", &["cache.coalesce=true", "cache.calls.db.timeout=5s"], "success rate"),
        ("write-load", &["db.shards=4"], "success rate"),
        ("write-load", &queue[..], "wait in a queue"),
    ] {
        let reason = failure(slug, changes);
        assert!(reason.contains(message), "{slug}: {changes:?}: {reason}");
    }
}

#[test]
fn every_lesson_exists() {
    let chapters = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../content/lessons")).unwrap();
    let chapters: Vec<_> = chapters.map(|entry| entry.unwrap().path()).collect();
    for lesson in Problem::all().flat_map(|problem| problem.lessons) {
        assert!(chapters.iter().any(|chapter| chapter.join(format!("{lesson}.md")).exists()), "{lesson}");
    }
}

#[test]
fn a_design_cannot_change_the_problem() {
    let many_calls = format!("web.calls=[{}]", ["{ to: db }"; 21].join(", "));
    for (changes, message) in [
        (&["fans.rate=1"][..], "`fans.rate` is part of the problem"),
        (&["db.time=0s"], "`db.time` is part of the problem"),
        (&["objectives.p99=null"], "`objectives` is part of the problem"),
        (&["web.instances=3", "objectives.machines=7"], "it has 7 machines, and the limit is 6"),
        (&["web.calls=[]", "databases={}"], "`db` is part of the problem, and can't be removed"),
        (&["databases.fast={}"], "`fast` isn't allowed"),
        (&["caches.hot={ warm: true, calls: [{ to: db }] }"], "a new cache starts empty"),
        (&["queues.later={ calls: [{ to: db }] }"], "no request in this problem can be left for later"),
        (&["web.calls=[]"], "must still reach `db`"),
        (&["web.calls.db.optional=true"], "must still reach `db`"),
        (&["web.calls.db.share=1%"], "must still reach `db`"),
        (&["web.calls.db.only=[read]"], "each `write` at `web` must still reach `db`"),
        (&["web.calls.db.access=read"], "change the work that a request does"),
        (&[&many_calls], "more than 20 calls"),
    ] {
        let reason = failure("hot-key", changes);
        assert!(reason.contains(message), "{changes:?}: {reason}");
    }
    let queued_reads = ["queues.later={ calls: [{ to: db }] }", "web.calls.db.to=later"];
    assert_eq!(failure("lost-zone", &queued_reads), "each `read` at `web` must still reach `db`");
}

#[test]
fn a_design_cannot_hide_its_failures() {
    let discard =
        "queues.bin={ max-deliveries: 1, workers: 1000, redeliver-after: 1ms, calls: [{ to: db }] }";
    for (slug, changes, message) in [
        ("write-load", &[discard, "ingest.calls.db.to=bin"][..], "the number of lost writes was"),
        ("read-your-writes", &["db.replicas=3", "web.calls.db.fan-out=2"], "change the work"),
        (
            "slow-dependency",
            &["web.calls.recs.optional=true", "web.calls.recs.timeout=1ms"],
            "a reply from `recs`",
        ),
    ] {
        let reason = failure(slug, changes);
        assert!(reason.contains(message), "{slug}: {reason}");
    }
    for problem in Problem::all() {
        let objectives = problem.start().file().objectives.clone();
        assert!(objectives.machines.is_some(), "{}", problem.slug);
        assert!(objectives.queue_delay.is_none() || objectives.lost_writes.is_some(), "{}", problem.slug);
    }
}

#[test]
fn a_wasteful_design_stops_at_the_limit_on_events() {
    let storm = ["web.instances=2", "db.replicas=1", "db.queue.limit=0", "visitors.calls.web.retries=10"];
    let pings = format!(
        "web.calls=[{}]",
        ["{ to: db, retries: 10, read-from: any, health-check: 1ms }"; 18].join(", ")
    );
    let reason = failure("launch-day", &[&storm[..], &[&*pings]].concat());
    assert!(reason.ends_with("it reached 1000000 events."), "{reason}");
}
