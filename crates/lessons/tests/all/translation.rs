//! Tests for lesson translations.

use faultline_lessons::check::check;
use faultline_lessons::{Lesson, Translation, TranslationProblem, compile, content};

use crate::compiler::file;

const BODY: &str = "## Colors\n\nS1 stores **red** on a\n[majority](word:majority).\n\n\
                    ```script\ninvoke S1 write credit=red\n```\n";
const PARAGRAPH: &str = "S1 stores **red** on a [majority](word:majority).";

fn compile_body(body: &str) -> Lesson {
    compile("a.md", &file(body)).unwrap()
}

/// Builds a Spanish translation from `(msgctxt, msgid, msgstr)` entries.
fn spanish(entries: &[(&str, &str, &str)]) -> Translation {
    let mut po = vec!["msgid \"\"\nmsgstr \"Language: es\\n\"\n".to_owned()];
    for (context, id, text) in entries {
        po.push(format!("msgctxt {context:?}\nmsgid {id:?}\nmsgstr {text:?}\n"));
    }
    Translation::parse("es", &po.join("\n")).unwrap()
}

#[test]
fn translations_are_complete_and_pass_all_checks() {
    let files = content::translations().unwrap();
    assert!(!files.is_empty());
    for file in files {
        let (lesson, problems) = file.translate().unwrap_or_else(|error| panic!("{error}"));
        let problems: Vec<String> =
            problems.iter().map(|problem| format!("{}: {problem}", file.path)).collect();
        assert!(problems.is_empty(), "\n{}", problems.join("\n"));
        let report = check(&lesson);
        assert!(report.passed(), "{}\n{report}", file.path);
    }
}

#[test]
fn value_translations_apply_only_to_whole_words_in_scripts() {
    let paragraph = "La red guarda **rojo** en una [mayoría](word:majority).";
    let translation =
        spanish(&[("", "Colors", "Colores"), ("", PARAGRAPH, paragraph), ("value", "red", "rojo")]);
    let (translated, _) = translation.apply(&compile_body(BODY));
    let expected =
        compile_body(&format!("## Colores\n\n{paragraph}\n\n```script\ninvoke S1 write credit=rojo\n```\n"));
    assert_eq!(translated.steps, expected.steps);
    assert_eq!(translated.lang, "es");
}

#[test]
fn reports_missing_unused_and_invalid_entries() {
    let translation =
        spanish(&[("", "Hues", "Tonos"), ("", PARAGRAPH, "<b>rojo</b>"), ("value", "blue", "azul")]);
    let lesson = compile_body(BODY);
    let (translated, problems) = translation.apply(&lesson);
    assert_eq!(translated.steps, lesson.steps, "falls back to English");
    assert!(problems.contains(&TranslationProblem::Missing("Colors".to_owned())), "{problems:?}");
    assert!(problems.contains(&TranslationProblem::Unused("Hues".to_owned())), "{problems:?}");
    assert!(problems.contains(&TranslationProblem::Unused("blue".to_owned())), "{problems:?}");
    let is_invalid = |problem: &TranslationProblem| matches!(problem, TranslationProblem::Invalid { .. });
    assert!(problems.iter().any(is_invalid), "{problems:?}");
}

#[test]
fn po_template_lists_every_string() {
    let lesson = compile_body(BODY);
    let blank = Translation::new("es").to_po(&lesson);
    assert!(blank.contains("msgid \"Colors\"\nmsgstr \"\""), "{blank}");
    let filled = blank.replace("msgstr \"\"\n\n", "msgstr \"Texto\"\n\n");
    assert_eq!(Translation::parse("es", &filled).unwrap().apply(&lesson).1, []);
}

#[test]
fn regenerating_an_overlay_keeps_its_entries() {
    for file in content::translations().unwrap() {
        let lesson = content::lesson(file.slug()).unwrap().unwrap();
        let translation = file.parse_translation().unwrap();
        let regenerated = Translation::parse(file.language().unwrap(), &translation.to_po(&lesson));
        assert_eq!(regenerated, Ok(translation), "{}", file.path);
    }
}
