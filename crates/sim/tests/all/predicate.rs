//! Tests for predicate evaluation, using the lamp protocol.

use crate::lamp;

use faultline_model::Time;
use faultline_sim::{ActionCounts, Moment, Predicate, Progress, perform};
use lamp::lamps;

fn goal(json: &str) -> Predicate {
    serde_json::from_str(json).unwrap_or_else(|error| panic!("{error}: {json}"))
}

/// Runs `commands` and returns `true` if the goal then holds.
fn holds_after(commands: &[&str], json: &str) -> bool {
    let mut run = lamps();
    for command in commands {
        perform(&mut run, command).unwrap();
    }
    let goal = goal(json);
    let counts = ActionCounts::at_cursor(&run);
    goal.validate(run.world()).unwrap();
    goal.is_met(&Moment::new(run.world(), &counts), &Progress::new(&goal))
}

#[test]
fn evaluates_stateless_predicates() {
    let cases: &[(&str, &[&str], &[&str])] = &[
        (r#"{"role": "lit"}"#, &["run 12ms"], &["run 9ms"]),
        (r#"{"role": "LIT", "count": 2}"#, &["run 16ms"], &["run 12ms"]),
        (r#"{"role": "lit", "at-most": 1}"#, &["run 12ms"], &["run 16ms"]),
        (r#"{"role": "dark", "at-least": 2}"#, &["run 9ms"], &["run 9ms", "crash A"]),
        (r#"{"field": {"node": "A", "path": "lit", "is": true}}"#, &["run 12ms"], &["run 9ms"]),
        (r#"{"field": {"node": "a", "path": "role", "is-not": "dark"}}"#, &["run 12ms"], &["run 9ms"]),
        (r#"{"field": {"node": "A", "path": "since", "at-least": "10ms"}}"#, &["run 12ms"], &["run 9ms"]),
        (r#"{"field": {"node": "B", "path": "log.1", "is": 12}}"#, &["run 12ms"], &["run 9ms"]),
        (r#"{"field": {"node": "B", "path": "log.len", "less-than": 2}}"#, &["run 12ms"], &["run 22ms"]),
        (r#"{"field": {"node": "B", "path": "log.len", "more-than": 1}}"#, &["run 22ms"], &["run 12ms"]),
        (r#"{"field": {"node": "B", "path": "log.len", "at-most": 1}}"#, &["run 12ms"], &["run 22ms"]),
        (r#"{"field": {"node": "B", "path": "status", "is": "down"}}"#, &["crash B"], &["pause B"]),
        (
            r#"{"field": {"node": "A", "path": "operation", "is": "open"}}"#,
            &["invoke A ask"],
            &["run 12ms", "invoke A ask"],
        ),
        (r#"{"violated": "never-both"}"#, &["run 16ms"], &["run 12ms"]),
        (r#"{"holds": "never-both"}"#, &["run 12ms"], &["run 16ms"]),
        (
            r#"{"operation": {"process": "A", "call": "ask", "result": "true"}}"#,
            &["run 12ms", "invoke A ask"],
            &["invoke A ask"],
        ),
        (
            r#"{"operation": {"result": "open"}, "count": 2}"#,
            &["invoke A ask", "invoke B ask"],
            &["invoke A ask"],
        ),
        (r#"{"fault": "crash", "at-most": 1}"#, &["crash A"], &["crash A", "crash B"]),
        (r#"{"fault": "any", "count": 2}"#, &["crash A", "pause B"], &["crash A", "restart A"]),
        (r#"{"in-flight": {"from": "A", "kind": "flipped"}}"#, &["run 11ms"], &["run 16ms"]),
        (r#"{"in-flight": {"to": "A"}}"#, &["run 16ms"], &["run 11ms"]),
        (r#"{"quiet": true}"#, &["run 12ms"], &["run 11ms"]),
        (r#"{"quiet": false}"#, &["run 11ms"], &["run 12ms"]),
        (r#"{"before": "12ms"}"#, &["run 11ms"], &["run 12ms"]),
        (r#"{"after": "12ms"}"#, &["run 12ms"], &["run 11ms"]),
        (r#"{"all": [{"role": "lit"}, {"quiet": true}]}"#, &["run 12ms"], &["run 11ms"]),
        (
            r#"{"any": [{"role": "lit"}, {"quiet": true}]}"#,
            &["run 9ms"],
            &["crash A", "crash B", "restart A", "fire A", "fire A"],
        ),
        (r#"{"not": {"role": "lit"}}"#, &["run 9ms"], &["run 12ms"]),
    ];
    for (json, met, unmet) in cases {
        assert!(holds_after(met, json), "{json} after {met:?}");
        assert!(!holds_after(unmet, json), "{json} after {unmet:?}");
    }
}

/// Observes the first 60 ms and returns the cursor positions at which the goal changes to true.
fn rising_edges(json: &str) -> Vec<u32> {
    let (mut run, goal) = (lamps(), goal(json));
    let mut progress = Progress::new(&goal);
    let mut edges = vec![];
    let mut was_met = false;
    loop {
        let counts = ActionCounts::at_cursor(&run);
        let moment = Moment::new(run.world(), &counts);
        progress.observe(&goal, &moment);
        let met = goal.is_met(&moment, &progress);
        if met && !was_met {
            edges.push(run.cursor());
        }
        was_met = met;
        if run.next_due().is_none_or(|due| due > Time(60_000)) {
            return edges;
        }
        run.step();
    }
}

#[test]
fn sequence_requires_distinct_ordered_events() {
    let first_met = |json: &str| rising_edges(json).first().copied();
    let lit = rising_edges(r#"{"role": "lit"}"#)[0];
    let both = rising_edges(r#"{"violated": "never-both"}"#)[0];
    assert!(lit < both);
    assert_eq!(first_met(r#"{"then": [{"role": "lit"}, {"violated": "never-both"}]}"#), Some(both));
    // Each step needs its own moment, even if it is true from the start.
    assert_eq!(first_met(r#"{"then": [{"before": "1s"}, {"before": "1s"}]}"#), Some(1));
    assert_eq!(first_met(r#"{"then": [{"before": "1s"}]}"#), Some(0));
    // Order matters, and a step that never holds blocks the sequence.
    let reversed =
        first_met(r#"{"then": [{"violated": "never-both"}, {"role": "lit", "count": 0}]}"#).unwrap();
    assert!(reversed > both);
    assert_eq!(first_met(r#"{"then": [{"role": "green"}, {"role": "lit"}]}"#), None);
    assert_eq!(first_met(r#"{"then": [{"after": "20ms"}, {"before": "15ms"}]}"#), None);
}

#[test]
fn sequences_latch_and_nest() {
    // The sequence becomes true exactly once, even though its last step keeps toggling.
    assert_eq!(rising_edges(r#"{"then": [{"role": "lit"}, {"violated": "never-both"}]}"#).len(), 1);
    assert!(rising_edges(r#"{"violated": "never-both"}"#).len() > 1);
    let nested = r#"{"all": [
        {"then": [{"role": "lit", "count": 2}, {"role": "lit", "count": 0}]},
        {"not": {"then": [{"role": "green"}, {"role": "lit"}]}},
        {"then": [{"any": [{"role": "lit"}, {"then": [{"role": "green"}]}]}, {"quiet": true}]},
        {"role": "lit"}
    ]}"#;
    let first_sequence =
        rising_edges(r#"{"then": [{"role": "lit", "count": 2}, {"role": "lit", "count": 0}]}"#)[0];
    assert!(rising_edges(nested)[0] > first_sequence);
}

#[test]
fn becomes_holds_for_one_event() {
    let lit = rising_edges(r#"{"role": "lit"}"#);
    assert_eq!(rising_edges(r#"{"becomes": {"role": "lit"}}"#), lit);
    let stays_lit = r#"{"all": [{"role": "lit"}, {"not": {"becomes": {"role": "lit"}}}]}"#;
    assert_eq!(rising_edges(stays_lit)[0], lit[0] + 1);
    assert!(rising_edges(r#"{"becomes": {"after": "0s"}}"#).is_empty(), "it was never false");
}

#[test]
fn checklist_keeps_completed_steps_and_waits_with_later_ones() {
    let goal = goal(
        r#"{"then": [
            {"all": [{"role": "lit", "count": 0}]},
            {"all": [{"role": "lit"}, {"role": "green"}]},
            {"all": [{"role": "lit"}]}
        ]}"#,
    );
    let (mut run, mut progress, counts) = (lamps(), Progress::new(&goal), ActionCounts::default());
    for _ in 0..2 {
        progress.observe(&goal, &Moment::new(run.world(), &counts));
        run.step();
    }
    assert_eq!(goal.checklist(&Moment::new(run.world(), &counts), &progress), [true, true, false, false]);
}

#[test]
fn fault_becomes_true_each_time() {
    let (goal, mut run) = (goal(r#"{"becomes": {"fault": "crash"}}"#), lamps());
    let mut progress = Progress::new(&goal);
    let is_met = ["cut A->B", "crash A", "restart A", "crash A"].map(|line| {
        perform(&mut run, line).unwrap();
        let counts = ActionCounts::at_cursor(&run);
        let moment = Moment::new(run.world(), &counts);
        progress.observe(&goal, &moment);
        goal.is_met(&moment, &progress)
    });
    assert_eq!(is_met, [false, true, false, true]);
}

#[test]
fn cut_holds_until_the_link_heals() {
    let (goal, mut run, counts) = (goal(r#"{"cut": ["B", "A"]}"#), lamps(), ActionCounts::default());
    let is_met = ["cut A->B", "heal all"].map(|line| {
        perform(&mut run, line).unwrap();
        goal.is_met(&Moment::new(run.world(), &counts), &Progress::new(&goal))
    });
    assert_eq!(is_met, [true, false]);
}

#[test]
fn tuned_follows_the_last_change() {
    let (goal, run, mut counts) =
        (goal(r#"{"tuned": {"knob": "size", "to": 2}}"#), lamps(), ActionCounts::default());
    let is_met = [("size", "2"), ("other", "3"), ("size", "3")].map(|(knob, value)| {
        counts.record(&faultline_sim::Action::Tune(knob.to_owned(), value.to_owned()));
        goal.is_met(&Moment::new(run.world(), &counts), &Progress::new(&goal))
    });
    assert_eq!(is_met, [true, true, false]);
}

#[test]
fn evaluation_describes_each_operand() {
    let goal = goal(
        r#"{"all": [
            {"violated": "never-both"},
            {"field": {"node": "a", "path": "log.1", "is": 3}},
            {"not": {"quiet": true}},
            {"then": [{"role": "lit"}, {"role": "lit", "count": 2}]},
            {"fault": "crash", "at-most": 1}
        ]}"#,
    );
    let mut run = lamps();
    let mut progress = Progress::new(&goal);
    for _ in 0..2 {
        let counts = ActionCounts::at_cursor(&run);
        progress.observe(&goal, &Moment::new(run.world(), &counts));
        run.step();
    }
    let counts = ActionCounts::at_cursor(&run);
    let moment = Moment::new(run.world(), &counts);
    progress.observe(&goal, &moment);
    let evaluation = goal.evaluate(&moment, &progress);
    assert!(!evaluation.met);
    let parts: Vec<(String, bool, String)> =
        evaluation.parts.iter().map(|part| (part.text.clone(), part.met, part.actual.clone())).collect();
    let part = |text: &str, met, actual: &str| (text.to_owned(), met, actual.to_owned());
    assert_eq!(
        parts,
        [
            part("Property never-both is violated", false, "never-both holds"),
            part("A’s log.1 is 3", false, "A: no element 1 in a list of length 0"),
            part("Something is in flight or pending", false, ""),
            part("First at least one node is lit, then exactly 2 nodes have the role lit", false, ""),
            part("At most 1 “crash” fault is injected", true, "used 0 times"),
        ]
    );
    let sequence = &evaluation.parts[3].parts;
    assert_eq!((sequence[0].met, sequence[1].met), (true, false));
    assert_eq!(sequence[1].actual, "A is lit");
    assert_eq!(evaluation.parts[2].parts[0].actual, "nothing is in flight or pending");
}

#[test]
fn validate_rejects_unknown_names() {
    let error = |json: &str| goal(json).validate(lamps().world()).unwrap_err().to_string();
    assert_eq!(
        error(r#"{"violated": "never-boht"}"#),
        "unknown property `never-boht`; expected one of: never-both, one-at-most"
    );
    let nested =
        r#"{"all": [{"quiet": true}, {"not": {"field": {"node": "C", "path": "lit", "is": true}}}]}"#;
    assert_eq!(error(nested), "unknown node `C`; expected one of: A, B");
    assert!(error(r#"{"operation": {"process": "C1"}}"#).contains("unknown node `C1`"));
    assert!(error(r#"{"in-flight": {"to": "S1"}}"#).contains("unknown node `S1`"));
}
