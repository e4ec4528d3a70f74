//! The violations in Raft's golden scripts, and the rules that prevent them.

use std::collections::BTreeSet;

use faultline_model::{KnobKind, Params, Scope};
use faultline_protocols::raft::{RULES, Raft, RaftParams};
use faultline_sim::Timeline;
use faultline_sim::script::Script;

use crate::golden;

fn run_script(name: &str) -> Timeline {
    let script = golden::script::<Raft>(name);
    let mut timeline = golden::timeline::<Raft>(&script);
    script.run(&mut timeline).unwrap_or_else(|failure| panic!("{name}, {failure}"));
    timeline
}

/// Returns the explanation and the nodes involved in the verdict for `property`.
fn explain(timeline: &Timeline, property: &str) -> (String, Vec<String>) {
    let verdicts = timeline.world().verdicts();
    let verdict = verdicts.into_iter().find(|v| v.property == property).expect("property should exist");
    (verdict.reason, verdict.nodes)
}

#[test]
fn violations_name_cause_and_nodes() {
    let cases = [
        ("vote-forgotten", "election-safety", "S1 and S2 were both elected leader in term 1", "S1 S2"),
        (
            "up-to-date-off",
            "leader-completeness",
            "S3, the leader of term 2, is missing entry 1, which S1 committed in term 1",
            "S3 S1",
        ),
        (
            "up-to-date-off",
            "state-machine-safety",
            "S3 applied an entry at index 1 that differs from the one S1 committed",
            "S1 S3",
        ),
        (
            "committed-by-counting",
            "leader-completeness",
            "S2, the leader of term 4, is missing entry 1, which S1 committed in term 3",
            "S2 S1",
        ),
        (
            "two-majorities",
            "leader-completeness",
            "S1, the leader of term 3, is missing entry 1, which S2 committed in term 2",
            "S1 S2",
        ),
        (
            "leader-without-a-majority",
            "leader-elected",
            "S1 leads term 1 but has only 2 of 5 servers, so nothing can be committed",
            "S1",
        ),
    ];
    for (script, property, expected, expected_nodes) in cases {
        let (reason, involved) = explain(&run_script(script), property);
        assert_eq!((reason.as_str(), involved.join(" ").as_str()), (expected, expected_nodes), "{script}");
    }
}

#[test]
fn enabling_rule_prevents_violation() {
    for (script, rule, property) in [
        ("vote-forgotten", "persist-vote", "election-safety"),
        ("up-to-date-off", "up-to-date", "leader-completeness"),
        ("committed-by-counting", "commit-current-term", "leader-completeness"),
        ("figure-8-broken", "commit-current-term", "leader-completeness"),
        ("two-majorities", "change-after-commit", "leader-completeness"),
        ("deposed-leader-reads", "confirm-leadership", "no-stale-read"),
    ] {
        let script = golden::script_without::<Raft>(script, rule);
        let mut timeline = golden::timeline::<Raft>(&script);
        let failure = script.run(&mut timeline).expect_err("the run should diverge").to_string();
        assert!(failure.contains("`expect"), "with {rule}: {failure}");
        assert_eq!(explain(&timeline, property).0, "", "{property} should hold until the run diverges");
    }
}

#[test]
fn rule_ids_are_unique_and_match_knobs() {
    let ids: BTreeSet<&str> = RULES.iter().map(|rule| rule.id).collect();
    assert_eq!(ids.len(), RULES.len());
    let rule_knobs = RaftParams::knobs().iter().filter_map(|knob| match knob.kind {
        KnobKind::Rule { rule } => Some((knob.name, rule)),
        _ => None,
    });
    let rule_knobs: Vec<_> = rule_knobs.collect();
    assert_eq!(rule_knobs.len(), 5);
    for (knob, rule) in rule_knobs {
        assert_eq!(knob, rule);
        assert!(ids.contains(rule), "{rule}");
    }
}

#[test]
fn initial_states_satisfy_invariants() {
    for start in ["empty", "figure-7", "figure-8", "shorter-logs"] {
        let script =
            Script::parse(&format!("protocol raft\nset start = {start}")).expect("script should parse");
        let timeline = golden::timeline::<Raft>(&script);
        for verdict in timeline.world().verdicts().into_iter().filter(|v| v.scope == Scope::Always) {
            assert!(verdict.holds, "{start}: {}", verdict.reason);
        }
    }
}
