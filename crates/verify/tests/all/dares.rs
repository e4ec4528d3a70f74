//! Shows that the checks of dares and of their conditions can fail.

use faultline_course::compile;
use faultline_verify::{Checker, LessonCheck};

/// Returns a lesson with a Raft playground, whose dares are each given by a predicate and a solution.
fn playground(dares: &[(&str, &str)]) -> String {
    let mut text = include_str!("dares.md").to_owned();
    for (id, (when, solution)) in ["first", "second"].iter().zip(dares) {
        text.push_str(&goal(id, when, solution));
    }
    text
}

fn goal(id: &str, when: &str, solution: &str) -> String {
    format!(
        "\n```goal\nid: {id}\ntext: Do it.\nconditions: [{{ says: Done, when: {when} }}]\nhints: [Try.]\n\
         solution: {solution:?}\nexplain: It worked.\n```\n"
    )
}

/// Returns the check's failures, one per line.
fn failures(text: &str, check: LessonCheck) -> String {
    let lesson = compile("dares.md", text).unwrap_or_else(|error| panic!("{error}"));
    let report = Checker::new(lesson).only_check(check).finish();
    report.failures().map(|it| format!("{}: {}", it.subject, it.detail)).collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_reports(text: &str, expected: &[&str]) {
    let found = failures(text, LessonCheck::DaresAreIndependent);
    assert!(
        expected.iter().all(|it| found.contains(it)) && found.is_empty() == expected.is_empty(),
        "{found}"
    );
}

#[test]
fn one_idea_must_not_earn_two_dares() {
    let text = playground(&[("{ role: leader, count: 0 }", "crash S1"), ("{ fault: crash }", "crash S2")]);
    assert_reports(
        &text,
        &["[crash S1] also earns second", "[crash S1] earns first and second", "random play"],
    );
}

#[test]
fn a_solution_is_shrunk_and_the_system_runs_on() {
    let new_leader = ("{ observe: { name: leader.term, at-least: 2 } }", "crash S1\nrun 1s");
    let text = playground(&[("{ role: leader, count: 0 }", "crash S2\ncrash S1"), new_leader]);
    assert_reports(&text, &["[crash S1] also earns second"]);
}

#[test]
fn waiting_must_not_earn_a_dare() {
    assert_reports(&playground(&[("{ after: 10s }", "run 11s")]), &["doing nothing"]);
}

#[test]
fn a_request_in_a_solution_must_matter() {
    let text = playground(&[("{ fault: crash }", "invoke S1 write x=1\ncrash S1")]);
    assert_reports(&text, &["earns it with no request"]);
}

#[test]
fn a_chance_that_passes_needs_a_run_that_waits() {
    let text = playground(&[("{ all: [{ fault: crash }, { before: 1s }] }", "crash S1")]);
    assert_reports(&text, &["after a minute"]);
    assert_reports(&text.replace("faults:", "waits: true\nfaults:"), &[]);
}

#[test]
fn a_dare_that_an_earlier_one_spoils_needs_a_reset() {
    let without_crashes = "{ all: [{ fault: crash, count: 0 }, { fault: pause }] }";
    let text = playground(&[("{ fault: crash }", "crash S1"), (without_crashes, "pause S1")]);
    assert_reports(&text, &["goal second, in order"]);
    assert_reports(&text.replace("id: second", "id: second\nreset: true"), &[]);
}

#[test]
fn conditions_must_be_named_briefly() {
    let text = playground(&[("{ fault: crash }", "crash S1")]);
    let condition = "{ says: Done, when: { fault: crash } }";
    for (from, to, expected) in [
        (
            format!("conditions: [{condition}]"),
            "predicate: { fault: crash }".to_owned(),
            "needs `conditions`",
        ),
        (condition.to_owned(), [condition; 5].join(", "), "the limit is 4"),
        ("Done".to_owned(), "Done".repeat(11), "1 to 42 characters"),
    ] {
        let found = failures(&text.replace(&from, &to), LessonCheck::ConditionsAreNamed);
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn a_race_needs_slow_motion() {
    let race = "{ all: [{ fault: restart }, { observe: { name: leader.term, is: 2 } }, { field: { node: S1, path: role, is: leader } }] }";
    let text = playground(&[(race, "crash S1\nrestart S1\nfire S1\nrun 100ms")]);
    let found = failures(&text, LessonCheck::DaresAreUnhurried);
    assert!(
        found.contains("fails with three seconds between moves; give the playground `slow-motion:"),
        "{found}"
    );
    let slowed = text.replace("```playground\n", "```playground\nslow-motion: 8\n");
    assert_eq!(failures(&slowed, LessonCheck::DaresAreUnhurried), "");
}
