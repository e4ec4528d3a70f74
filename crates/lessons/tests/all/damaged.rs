//! Lesson files from anybody: damaged, made up, or asking for too much. Each is a lesson or has faults with their
//! lines, and none takes the program down.

use std::sync::LazyLock;

use faultline_lessons::content::{self, LessonFile};
use faultline_lessons::{Settings, compile, compile_all, runner};
use proptest::prelude::*;

use crate::author::{error, file};

/// Pieces that lessons are made of, and pieces that they must not be made of.
fn piece() -> impl Strategy<Value = String> {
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

/// What asks for more than a page can give is refused with a sentence, before anything of it has been played, or
/// where its script says so.
#[test]
fn a_lesson_cannot_ask_for_too_much() {
    let body = "## One\n\ntext\n\n```script\nrun 1ms\n```\n";
    let with = |from: &str, to: &str| {
        let text = file(body).replace(from, to);
        assert_ne!(text, file(body), "{from}");
        compile("a.md", &text)
    };
    for (from, to, right) in [
        ("seed: 1", "seed: 1\nnodes: 60000", "60000"),
        ("seed: 1", "seed: 1\nset: { clients: 1000000 }", "clients"),
    ] {
        let error = with(from, to).unwrap_err().to_string();
        assert!(error.starts_with("a.md:") && error.contains(right), "{error}");
    }
    let endless = with("run 1ms", "run 3600s").unwrap();
    let told = runner::stage(&endless, 0, &Settings::default()).err().expect("it has no end").to_string();
    assert!(told.contains("at most 400000 events"), "{told}");
    let dial = |value: &str| {
        let text = format!(
            "## One\n\n```dial\nlabel: L\nvalues: {{ a: 1s, b: {value} }}\nscript: run $\nnone: No\n```\n"
        );
        error(&text)
    };
    // Each would be put into the other, over and over.
    assert!(dial("$1 $1").contains("without `$`"), "{}", dial("$1 $1"));
    assert!(dial(&"9".repeat(300)).contains("at most 200"), "{}", dial(&"9".repeat(300)));
}

static FILES: LazyLock<Vec<LessonFile>> = LazyLock::new(|| content::files().unwrap());

/// What can happen to a text on its way, or under clumsy hands.
#[derive(Clone, Debug)]
enum Damage {
    Insert(String),
    /// A number of bytes are missing.
    Cut(usize),
    /// They are there twice.
    Repeat(usize),
    /// The rest is missing.
    End,
}

fn damage() -> impl Strategy<Value = Damage> {
    prop_oneof![
        "\\PC{0,6}".prop_map(Damage::Insert),
        "[ \\n\\t:{}\\[\\]|>*&$`#-]{1,4}".prop_map(Damage::Insert),
        (1_usize..400).prop_map(Damage::Cut),
        (1_usize..400).prop_map(Damage::Repeat),
        Just(Damage::End),
    ]
}

impl Damage {
    fn done_to(&self, text: &str, at: usize) -> String {
        let boundary =
            |at: usize| (0..=at.min(text.len())).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0);
        let at = boundary(at);
        let (before, after) = text.split_at(at);
        match self {
            Damage::Insert(junk) => format!("{before}{junk}{after}"),
            Damage::Cut(bytes) => format!("{before}{}", &text[boundary(at + bytes).max(at)..]),
            Damage::Repeat(bytes) => format!("{before}{}{after}", &text[at..boundary(at + bytes).max(at)]),
            Damage::End => before.to_owned(),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn no_text_makes_the_compiler_panic(pieces in prop::collection::vec(piece(), 0..24)) {
        let text = file(&pieces.concat());
        if let Err(error) = compile("a.md", &text) {
            prop_assert!(text.get(error.span.clone()).is_some(), "the span {:?} is no part of the file", error.span);
            prop_assert!(error.line >= 1 && error.column >= 1 && !error.message.is_empty());
        }
    }

    #[test]
    fn a_damaged_lesson_is_a_lesson_or_has_faults_with_their_lines(
        file in any::<prop::sample::Index>(),
        at in any::<prop::sample::Index>(),
        damage in prop::collection::vec(damage(), 1..4),
    ) {
        let text = &file.get(&FILES).text;
        let damaged = damage.iter().fold(text.clone(), |text, damage| damage.done_to(&text, at.index(text.len() + 1)));
        if let Err(faults) = compile_all("a.md", &damaged) {
            prop_assert!(!faults.is_empty());
            for fault in faults {
                prop_assert!((1..=damaged.split('\n').count()).contains(&fault.line), "{fault}");
                prop_assert!(!fault.message.is_empty() && fault.column >= 1, "{fault}");
            }
        }
    }
}

proptest! {
    // Each plays a whole lesson.
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn a_damaged_lesson_that_is_still_one_can_be_rehearsed(
        file in any::<prop::sample::Index>(),
        at in any::<prop::sample::Index>(),
        damage in damage(),
    ) {
        let text = &file.get(&FILES).text;
        if let Ok(lesson) = compile("a.md", &damage.done_to(text, at.index(text.len() + 1))) {
            runner::rehearse(&lesson);
        }
    }
}
