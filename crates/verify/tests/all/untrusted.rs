//! Tests with untrusted input. Corrupted, random and oversized lesson files must compile or produce located
//! errors, and never panic.

use std::sync::LazyLock;

use faultline_course::content::{self, LessonFile};
use faultline_course::{Settings, compile, compile_all};
use faultline_player::prepare;
use proptest::prelude::*;

use crate::compiler::{error, file};

/// Generates valid and invalid fragments of lesson files.
fn fragment() -> impl Strategy<Value = String> {
    prop_oneof![
        Just("## One\n\n".to_owned()),
        Just("```goal\n".to_owned()),
        Just("```\n".to_owned()),
        Just("```script\nrun 5s\n```\n".to_owned()),
        Just("id: g\n".to_owned()),
        Just("predicate: { all: [ { role: leader } ] }\n".to_owned()),
        Just("## Quiz\n\n".to_owned()),
        Just("<b>".to_owned()),
        Just("[a](b:c)".to_owned()),
        Just("*".to_owned()),
        Just("  - &a *a\n".to_owned()),
        Just("$x$".to_owned()),
        "\\PC{0,12}",
        any::<String>(),
    ]
}

/// Oversized scenarios are rejected at compile time, and overlong scripts stop at the event limit.
#[test]
fn enforces_resource_limits() {
    let body = "## One\n\ntext\n\n```script\nrun 1ms\n```\n";
    let with = |from: &str, to: &str| {
        let text = file(body).replace(from, to);
        assert_ne!(text, file(body), "{from}");
        compile("a.md", &text)
    };
    for (from, to, expected) in [
        ("seed: 1", "seed: 1\nnodes: 60000", "60000"),
        ("seed: 1", "seed: 1\nset: { clients: 1000000 }", "clients"),
    ] {
        let error = with(from, to).unwrap_err().to_string();
        assert!(error.starts_with("a.md:") && error.contains(expected), "{error}");
    }
    let endless = with("run 1ms", "run 3600s").unwrap();
    let message =
        prepare::prepare_step(&endless, 0, &Settings::default()).err().expect("too many events").to_string();
    assert!(message.contains("limit of 400000 events"), "{message}");
    let dial = |value: &str| {
        let text = format!(
            "## One\n\n```dial\nlabel: L\nvalues: {{ a: 1s, b: {value} }}\nscript: run $\nnone: No\n```\n"
        );
        error(&text)
    };
    // Placeholders inside values would expand exponentially.
    assert!(dial("$1 $1").contains("without `$`"), "{}", dial("$1 $1"));
    assert!(dial(&"9".repeat(300)).contains("at most 200"), "{}", dial(&"9".repeat(300)));
}

static FILES: LazyLock<Vec<LessonFile>> = LazyLock::new(|| content::files().unwrap());

/// A corruption of a lesson file.
#[derive(Clone, Debug)]
enum Mutation {
    Insert(String),
    /// Deletes this many bytes.
    Delete(usize),
    /// Duplicates this many bytes.
    Repeat(usize),
    /// Deletes the rest of the file.
    Truncate,
}

fn mutation() -> impl Strategy<Value = Mutation> {
    prop_oneof![
        "\\PC{0,6}".prop_map(Mutation::Insert),
        "[ \\n\\t:{}\\[\\]|>*&$`#-]{1,4}".prop_map(Mutation::Insert),
        (1_usize..400).prop_map(Mutation::Delete),
        (1_usize..400).prop_map(Mutation::Repeat),
        Just(Mutation::Truncate),
    ]
}

impl Mutation {
    fn apply(&self, text: &str, offset: usize) -> String {
        let boundary = |offset: usize| {
            (0..=offset.min(text.len())).rev().find(|index| text.is_char_boundary(*index)).unwrap_or(0)
        };
        let offset = boundary(offset);
        let (before, after) = text.split_at(offset);
        match self {
            Mutation::Insert(junk) => format!("{before}{junk}{after}"),
            Mutation::Delete(bytes) => format!("{before}{}", &text[boundary(offset + bytes).max(offset)..]),
            Mutation::Repeat(bytes) => {
                format!("{before}{}{after}", &text[offset..boundary(offset + bytes).max(offset)])
            }
            Mutation::Truncate => before.to_owned(),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn compiler_never_panics(pieces in prop::collection::vec(fragment(), 0..24)) {
        let text = file(&pieces.concat());
        if let Err(error) = compile("a.md", &text) {
            prop_assert!(text.get(error.span.clone()).is_some(), "span {:?} is out of bounds", error.span);
            prop_assert!(error.line >= 1 && error.column >= 1 && !error.message.is_empty());
        }
    }
}

proptest! {
    // Each case compiles a whole lesson.
    #![proptest_config(ProptestConfig::with_cases(120))]

    #[test]
    fn corrupted_lessons_compile_or_report_locations(
        file in any::<prop::sample::Index>(),
        position in any::<prop::sample::Index>(),
        mutations in prop::collection::vec(mutation(), 1..4),
    ) {
        let mut text = file.get(&FILES).text.clone();
        for mutation in &mutations {
            text = mutation.apply(&text, position.index(text.len() + 1));
        }
        if let Err(errors) = compile_all("a.md", &text) {
            prop_assert!(!errors.is_empty());
            for error in errors {
                prop_assert!((1..=text.split('\n').count()).contains(&error.line), "{error}");
                prop_assert!(!error.message.is_empty() && error.column >= 1, "{error}");
            }
        }
    }
}

proptest! {
    // Each case executes a whole lesson.
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn corrupted_lessons_run_without_panicking(
        file in any::<prop::sample::Index>(),
        position in any::<prop::sample::Index>(),
        mutation in mutation(),
    ) {
        let text = &file.get(&FILES).text;
        if let Ok(lesson) = compile("a.md", &mutation.apply(text, position.index(text.len() + 1))) {
            (0..lesson.steps.len()).for_each(|step| drop(prepare::dry_run(&lesson, step)));
        }
    }
}
