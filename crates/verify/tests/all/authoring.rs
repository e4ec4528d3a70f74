//! Tests that the examples in `docs/authoring.md` work and that the published schemas match the compiler.

use std::sync::Arc;

use faultline_course::content::{self, LessonFile};
use faultline_course::{Block, FaultMove, Inline, Lesson, Stage, compile, schema};
use faultline_player::rehearsal::rehearse;
use faultline_scene::Key;
use faultline_sim::Script;
use faultline_verify::{Checker, LessonCheck, frames};
use serde_json::Value;

use crate::schema::validate;

const GUIDE: &str = include_str!("../../../../docs/authoring.md");

/// Returns the contents of the guide's four-backtick fences.
fn examples() -> Vec<&'static str> {
    let pieces: Vec<&str> = GUIDE.split("\n````").collect();
    assert!(pieces.len() % 2 == 1, "every fence is closed");
    let examples = pieces.into_iter().skip(1).step_by(2);
    examples.map(|piece| piece.strip_prefix("markdown\n").expect("an example in Markdown")).collect()
}

/// Returns the first example, which is a complete lesson. The others are individual blocks.
fn example_lesson() -> &'static str {
    examples()[0]
}

#[test]
fn example_lesson_passes_all_checks() {
    let lesson = compile("docs/authoring.md", example_lesson()).unwrap_or_else(|error| panic!("{error}"));
    let report = faultline_verify::check(&lesson);
    assert!(report.passed(), "{report}");
    assert_eq!(crate::lessons::vacuous_checks(&lesson, &report), []);
}

#[test]
fn short_lesson_without_a_summary_passes() {
    let mut lesson = edited_example("", "");
    (lesson.takeaway, lesson.recap) = Default::default();
    lesson.steps.truncate(2);
    lesson.steps[0].outcome.clear();
    let report = faultline_verify::check(&lesson);
    assert!(report.passed(), "{report}");
}

/// Compiles the example lesson with the first occurrence of `from` replaced.
pub fn edited_example(from: &str, to: &str) -> Lesson {
    assert!(example_lesson().contains(from), "the example doesn't contain {from:?}");
    compile("docs/authoring.md", &example_lesson().replacen(from, to, 1))
        .unwrap_or_else(|error| panic!("{error}"))
}

/// Asserts that `check` fails on `lesson`, with a reason that contains `expected`.
fn assert_fails(lesson: &Lesson, check: LessonCheck, expected: &str) {
    let report = Checker::new(lesson.clone()).without_searches().finish();
    let is_expected =
        report.failures().any(|finding| finding.check == check && finding.detail.contains(expected));
    assert!(is_expected, "expected {check:?} to report {expected:?}:\n{report}");
}

#[test]
fn frame_check_reports_a_label_that_cannot_fit() {
    let name = format!("drawing: database, name: {}", "W".repeat(80));
    let lesson = edited_example("drawing: database", &name);
    assert_fails(&lesson, LessonCheck::FramesAreLegible, "390x664");
    assert!(!faultline_verify::check_replay(&lesson).passed());
}

#[test]
fn frame_check_reports_a_template_that_does_not_fit() {
    let lesson = edited_example("layout: ring", "layout: rows");
    assert_fails(&lesson, LessonCheck::FramesAreLegible, "don't fit `layout: rows`");
}

#[test]
fn frame_check_reports_a_planted_overlap() {
    let stills = rehearse(&Arc::new(edited_example("", "")), 0).unwrap().stills;
    let window = faultline_scene::Window::new(1440, 900);
    let mut drawn = frames::draw(&stills, window);
    let mut cards = drawn[0].items.iter_mut().filter(|item| matches!(item.key, Key::Node(_)));
    let (first, second) = (cards.next().unwrap(), cards.next().unwrap());
    (second.at, second.bounds) = (first.at, first.bounds);
    let mut groups = vec![];
    frames::collect_defects(&mut groups, &stills, &drawn, window, frames::Standard::Legible);
    let defects: Vec<String> = groups.iter().map(ToString::to_string).collect();
    assert_eq!(defects, ["the card of S1 overlaps the card of S2 [1440x900: start]"]);
}

#[test]
fn machines_may_change_places_only_for_a_reason() {
    let swapped = "per-second: 20ms\nlayout: { tiers: [[S2], [S3], [S1]] }";
    let check = LessonCheck::MachinesKeepPlaces;
    assert_fails(&edited_example("per-second: 20ms", swapped), check, "rearranged");
    let excused = edited_example("per-second: 20ms", &format!("{swapped}\nrearranged: They form a chain"));
    let report = Checker::new(excused).only_check(check).finish();
    assert!(report.passed(), "{report}");
}

#[test]
fn outcome_check_reports_missing_and_misleading_banners() {
    for (from, to, expected) in [
        ("at-end: true, tone: good,", "at-end: true,", "needs a `tone`"),
        ("when: { role: leader }, tone: good", "when: { role: leader }, tone: bad", "a right choice"),
        ("at-end: true, tone: bad", "at-end: true, tone: good", "a wrong choice"),
    ] {
        assert_fails(&edited_example(from, to), LessonCheck::OutcomesAreShown, expected);
    }
}

#[test]
fn outcome_check_reports_a_good_banner_over_a_violation() {
    let mut lesson = edited_example("clients: 0", "clients: 0, persist-vote: off");
    let two_leaders_in_one_term = "fire S1 election\nfire S2 election\ndeliver S1->S3 RequestVote\ncrash S3\n\
        restart S3\ndeliver S2->S3 RequestVote\ndeliver S3->S1 RequestVoteReply\ndeliver S3->S2 RequestVoteReply";
    lesson.steps[0].stage = Some(Stage { script: two_leaders_in_one_term.to_owned(), ..Stage::default() });
    assert_fails(&lesson, LessonCheck::OutcomesAreShown, "`election-safety` is violated");
}

#[test]
fn task_check_reports_goals_that_need_no_thought() {
    let mut lesson = edited_example("predicate: { role: leader, count: 2 }", "predicate: { role: leader }");
    assert_fails(&lesson, LessonCheck::TasksNeedThought, "reaches the goal before the first move");
    lesson.steps[2].goals[0].predicate = lesson.steps[2].goals[0].mistakes[0].when.clone();
    assert_fails(&lesson, LessonCheck::TasksNeedThought, "reaches the goal with: timeout S2");
}

#[test]
fn attempts_at_a_task_are_played() {
    let solution = "solution: |\n  partition S1 | S2 S3\n  timeout S3\n";
    for (from, to, expected) in [
        (solution, "solution: partition S1 | S2 S3\n", "does not reach the goal"),
        (solution, "solution: timeout S3\n", "triggers the feedback of try 1"),
        (solution, "solution: crash S1\n", "`crash S1`, isn't available"),
        ("partition S1 S3 | S2", "partition S1 | S2 S3", "reaches the goal"),
        ("by: timeout S3", "by: partition S1 | S2 S3", "triggers no feedback"),
    ] {
        assert_fails(&edited_example(from, to), LessonCheck::GoalsCanBeReached, expected);
    }
}

#[test]
fn a_playground_must_respond_to_its_faults() {
    let mut lesson = edited_example("", "");
    lesson.steps[3].playground.as_mut().unwrap().rules.targets = vec!["C1".to_owned()];
    lesson.steps[3].playground.as_mut().unwrap().rules.budget.retain(|(fault, _)| *fault == FaultMove::Crash);
    lesson.set.iter_mut().filter(|it| it.knob == "clients").for_each(|it| "1".clone_into(&mut it.value));
    let report = Checker::new(lesson).only_step(3).finish();
    assert!(report.failures().any(|it| it.detail.contains("visible consequence within 5 s")), "{report}");
}

#[test]
fn term_check_reports_unused_and_unexplained_terms() {
    let lesson = edited_example("terms: [leader,", "terms: [Paxos, leader,");
    assert_fails(&lesson, LessonCheck::TermsAreIntroduced, "never uses it");

    let mut lesson = edited_example("is a [majority](word:majority)", "is a majority, as in Paxos");
    "message-loss".clone_into(&mut lesson.slug);
    assert_fails(&lesson, LessonCheck::TermsAreIntroduced, "[Paxos](word:Paxos)");
    let mut lesson =
        edited_example("is a [majority](word:majority)", "is a majority, as in [Paxos](word:paxos)");
    "message-loss".clone_into(&mut lesson.slug);
    assert!(faultline_verify::check(&lesson).failures().all(|finding| finding.subject != "Paxos"));
}

#[test]
fn limits_are_enforced() {
    let sizes = LessonCheck::SizesAreWithinLimits;
    let prose = "A shop keeps its orders on three database servers.";
    assert_fails(&edited_example(prose, &[prose; 4].join(" ")), sizes, "the limit is 55");
    let mut lesson = edited_example("", "");
    lesson.minutes += 3;
    assert_fails(&lesson, sizes, "but `minutes` is");

    let mut lesson = edited_example("", "");
    lesson.steps.truncate(3);
    lesson.steps[0].explanation = vec![Block::Paragraph(vec![Inline::Text("Too long, ".repeat(300))])];
    lesson.recap.terms[0].definition = "word ".repeat(26);
    for expected in ["expected 4 to 8", "words per sentence", "the limit is 25"] {
        assert_fails(&lesson, sizes, expected);
    }
    let mut lesson = edited_example("", "");
    let prediction = lesson.steps[0].clone();
    lesson.steps[2..].fill(prediction);
    assert_fails(&lesson, sizes, "no step is a task");
    let mut lesson = edited_example("", "");
    (lesson.steps[0].prediction, lesson.steps[1].dial) = (None, None);
    assert_fails(&lesson, sizes, "one walkthrough");

    let slow = "```stage\nper-second: 1ms\n```\n\n```script\ncrash S1";
    assert_fails(
        &edited_example("```script\ncrash S1", slow),
        LessonCheck::RunsAreWatchable,
        "the limit is 8 s",
    );
}

#[test]
fn raw_program_values_are_rejected_in_steps_and_in_the_quiz() {
    for from in ["S1 has gone quiet.", "A restarted server can vote right away."] {
        assert_fails(&edited_example(from, "Its votedFor is S2."), LessonCheck::LanguageIsPlain, "votedFor");
    }
}

#[test]
fn example_blocks_compile() {
    let fragments = &examples()[1..];
    assert!(fragments.len() >= 2);
    let front = example_lesson().split("\n## ").next().expect("front matter");
    let task = fragments.iter().find(|fragment| fragment.contains("```task")).expect("a task");
    for fragment in fragments {
        let earlier = if fragment.contains("```repair") {
            format!("## A task\n\nText.\n\n{task}\n")
        } else {
            String::new()
        };
        let text = format!("{front}\n{earlier}## A step\n\nText.\n\n{fragment}\n");
        compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}\n{fragment}"));
    }
}

/// Compiles a lesson whose only step consists of `blocks` and the example that contains `marker`.
pub fn example_step(blocks: &str, marker: &str) -> Lesson {
    let example = examples().into_iter().find(|example| example.contains(marker)).expect("an example");
    let front = example_lesson().split("\n## ").next().expect("front matter");
    let text = format!("{front}\n## A step\n\nText.\n\n{blocks}\n{example}\n");
    compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}"))
}

/// Checks an [`example_step`]. Returns the number of findings whose subject contains `subject`, all of which must
/// pass.
fn check_example_step(blocks: &str, marker: &str, subject: &str) -> usize {
    let report = faultline_verify::check(&example_step(blocks, marker));
    let findings = || report.findings.iter().filter(|finding| finding.subject.contains(subject));
    assert!(findings().all(|finding| finding.passed), "{report}");
    findings().count()
}

#[test]
fn example_open_task_passes_checks() {
    assert!(check_example_step("", "two-crowns", "two-crowns") >= 2);
}

#[test]
fn guide_documents_every_field_and_block() {
    for (block, schema) in schema().as_object().expect("blocks by name") {
        assert!(GUIDE.contains(&format!("`{block}`")) || block == "front", "block {block}");
        let nested = ["NoteForm", "OutcomeRuleForm", "RequestForm", "PartForm"];
        let fields = nested.map(|form| &schema["$defs"][form]["properties"]);
        for field in fields
            .into_iter()
            .chain([&schema["properties"]])
            .filter_map(Value::as_object)
            .flat_map(|fields| fields.keys())
        {
            let is_documented = GUIDE.contains(&format!("`{field}`")) || GUIDE.contains(&format!("{field}:"));
            assert!(is_documented, "field {field} of {block}");
        }
    }
    for verb in faultline_course::Verb::ALL {
        let name = serde_json::to_value(verb).unwrap();
        assert!(GUIDE.contains(&format!("`{}`", name.as_str().unwrap())), "{name}");
    }
}

/// Every line in the guide's command lists parses, and every command is listed.
#[test]
fn guide_documents_every_script_command() {
    let section = GUIDE.split("### Scripts").nth(1).and_then(|rest| rest.split("\n### ").next()).unwrap();
    let lists = section.split("```text\n").skip(1).filter_map(|list| list.split("```").next());
    let lines: Vec<&str> = lists.flat_map(str::lines).collect();
    for line in &lines {
        Script::parse(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    }
    for command in Script::commands() {
        assert!(lines.iter().any(|line| line.split(' ').next() == Some(command)), "{command} is missing");
    }
}

/// Parses YAML into a JSON value.
fn yaml(text: &str) -> Value {
    serde_saphyr::from_str(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// Returns the front matter and YAML blocks of a lesson file, each with the name of its schema.
fn parts(text: &str) -> Vec<(String, Value)> {
    let (front, body) =
        text.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n")).expect("front");
    let mut parts = vec![("front".to_owned(), yaml(front))];
    let pieces: Vec<&str> = body.split("\n```").collect();
    for piece in pieces.into_iter().skip(1).step_by(2) {
        let (name, content) = piece.split_once('\n').unwrap_or((piece, ""));
        if !["before", "script", "explain"].contains(&name) {
            parts.push((name.to_owned(), yaml(content)));
        }
    }
    parts
}

#[test]
fn schemas_accept_every_lesson() {
    let schemas = schema();
    let mut checked = 0;
    let guide = LessonFile { path: "docs/authoring.md".to_owned(), text: example_lesson().to_owned() };
    for LessonFile { path: file, text } in content::files().unwrap().into_iter().chain([guide]) {
        for (name, value) in parts(&text) {
            let schema = schemas.get(&name).unwrap_or_else(|| panic!("{file}: no schema for {name}"));
            if let Err(error) = validate(schema, &value) {
                panic!("{file}, {name}: {error}\n{value:#}");
            }
            checked += 1;
        }
    }
    assert!(checked > 100, "{checked}");
}

#[test]
fn schemas_reject_invalid_blocks() {
    let schemas = schema();
    let (_, front) = parts(example_lesson()).swap_remove(0);
    validate(&schemas["front"], &front).expect("the unmodified front matter is valid");
    let rejects = |field: &str, value: Value| {
        let mut front = front.clone();
        front[field] = value;
        validate(&schemas["front"], &front).is_err()
    };
    assert!(rejects("chapter", Value::from("six")));
    assert!(rejects("palette", Value::from(vec!["smash"])));
    assert!(rejects("layout", Value::from("circle")));
    assert!(rejects("cast", yaml("{ S1: { drawing: cake } }")));
    assert!(rejects("colors", yaml("{ milk: white }")));
    assert!(rejects("minuets", Value::from(5)), "an unknown field");
    let goal = yaml("{ id: g, text: t, predicate: { rolle: leader }, hints: [], solution: s, wrong: w }");
    assert!(validate(&schemas["goal"], &goal).is_err(), "an unknown predicate");
    assert!(validate(&schemas["goal"], &yaml("{ id: g }")).is_err(), "fields are missing");
}
