//! Tests that the examples in `docs/authoring.md` work and that the published schemas match the compiler.

use faultline_lessons::content::{self, LessonFile};
use faultline_lessons::{Block, Inline, check, compile, schema};
use faultline_sim::Script;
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
    let report = check::check(&lesson);
    assert!(report.passed(), "{report}");
    assert!(report.findings.len() > 40, "too few findings: {report}");
}

/// Covers the stricter checks that apply to stories.
#[test]
fn rejects_long_or_code_like_stories() {
    let replace = |from: &str, to: &str| {
        let text = example_lesson().replacen(from, to, 1);
        assert_ne!(text, example_lesson(), "{from}");
        text
    };
    let prose = "Ana, Bo and Cleo keep the same list.";
    for (text, subject) in [
        (
            replace(prose, &format!("{prose} They met long ago and like each other well. {prose}")),
            "step 1 (Ana crashes)",
        ),
        (replace("RequestVote: Vote for me", "RequestVote: RequestVote"), "step 1 (Ana crashes)"),
        (replace("says: Two votes make a majority.", "says: votedFor is Bo"), "step 1 (Ana crashes)"),
        (replace("takeaway: Two of three", "takeaway: 2/3 = enough, so two"), "step 4 (the end)"),
        (replace("minutes: 2", "minutes: 5"), "the time"),
        (replace("        - { role: candidate }\n", ""), "step 3 (Two leaders), goal two-leaders, solution"),
    ] {
        let lesson = compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}"));
        let report = check::check(&lesson);
        let failures: Vec<&str> = report.failures().map(|finding| finding.subject.as_str()).collect();
        assert!(failures.contains(&subject), "{subject}: {report}");
    }
    let mut lesson = compile("docs/authoring.md", example_lesson()).unwrap_or_else(|error| panic!("{error}"));
    lesson.steps.extend(vec![lesson.steps[0].clone(); 3]);
    let long = "Long sentences are hard to read, ".repeat(100);
    lesson.steps[0].explanation = vec![Block::Paragraph(vec![Inline::Text(long)])];
    let report = check::check(&lesson);
    let failures: Vec<&str> = report.failures().map(|finding| finding.subject.as_str()).collect();
    assert!(failures.contains(&"the lesson") && failures.contains(&"the sentences"), "{report}");
    lesson.takeaway.clear();
    let report = check::check(&lesson);
    assert!(
        report
            .failures()
            .all(|finding| finding.subject != "the lesson" && finding.subject != "the sentences")
    );
}

#[test]
fn example_blocks_compile() {
    let fragments = &examples()[1..];
    assert!(fragments.len() >= 2);
    let front = example_lesson().split("\n## ").next().expect("front matter");
    for fragment in fragments {
        let text = format!("{front}\n## A step\n\nText.\n\n{fragment}\n");
        compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}\n{fragment}"));
    }
}

#[test]
fn example_goal_passes_checks() {
    let goal = examples().into_iter().find(|example| example.contains("forgotten-vote")).expect("an example");
    let stage = "```stage\nset: { persist-vote: off }\npalette: [crash, restart]\n```\n";
    // Replace the example lesson's goal.
    let (before, rest) = example_lesson().split_once("```goal\n").expect("a goal");
    let (_, after) = rest.split_once("\n```\n").expect("a closing fence");
    let before = before.replace("```stage\npalette: [partition]\n```\n", stage);
    let (before, _) = before.rsplit_once("```before\n").expect("a `before` block");
    let text = format!("{before}{goal}\n{after}");
    let lesson = compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}"));
    let report = check::check(&lesson);
    let goal_findings =
        || report.findings.iter().filter(|finding| finding.subject.contains("forgotten-vote"));
    assert!(goal_findings().count() >= 5 && goal_findings().all(|finding| finding.passed), "{report}");
}

#[test]
fn example_matching_passes_checks() {
    let matching = examples().into_iter().find(|example| example.contains("```match")).expect("an example");
    let (before, rest) = example_lesson().split_once("```predict\n").expect("a prediction");
    let (_, after) = rest.split_once("\n```\n").expect("a closing fence");
    let text = format!("{before}{matching}\n{after}");
    let lesson = compile("docs/authoring.md", &text).unwrap_or_else(|error| panic!("{error}"));
    let report = check::check(&lesson);
    let pairs = report.findings.iter().filter(|finding| finding.subject.contains("” causes “"));
    assert!(report.passed() && pairs.count() >= 9, "{report}");
}

#[test]
fn guide_documents_every_field_and_block() {
    for (block, schema) in schema().as_object().expect("blocks by name") {
        assert!(GUIDE.contains(&format!("`{block}`")) || block == "front", "block {block}");
        // `notes` is a list, so its fields are under `$defs`.
        let fields = [&schema["properties"], &schema["$defs"]["NoteForm"]["properties"]];
        for field in fields.into_iter().filter_map(Value::as_object).flat_map(|fields| fields.keys()) {
            let is_documented = GUIDE.contains(&format!("`{field}`")) || GUIDE.contains(&format!("{field}:"));
            assert!(is_documented, "field {field} of {block}");
        }
    }
    for verb in faultline_lessons::Verb::ALL {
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
    assert!(rejects("minuets", Value::from(5)), "an unknown field");
    let goal = yaml("{ id: g, text: t, predicate: { rolle: leader }, hints: [], solution: s, wrong: w }");
    assert!(validate(&schemas["goal"], &goal).is_err(), "an unknown predicate");
    assert!(validate(&schemas["goal"], &yaml("{ id: g }")).is_err(), "fields are missing");
}

#[test]
fn site_publishes_schemas() {
    let pages = faultline_lessons::pages().expect("all lessons should compile");
    let home = pages.iter().find(|page| page.path.is_empty()).expect("a home page");
    for (name, schema) in schema().as_object().expect("blocks by name") {
        let file = format!("schema/{name}.json");
        let (_, bytes) =
            home.data.iter().find(|(other, _)| *other == file).unwrap_or_else(|| panic!("{file}"));
        let published: Value = serde_json::from_slice(bytes).expect("JSON");
        assert_eq!(&published, schema, "{file}");
    }
}
