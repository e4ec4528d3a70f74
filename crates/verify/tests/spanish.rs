//! Finds English words on the stage of the Spanish sandboxes.
//!
//! This test has its own binary because an installed catalog applies to the whole process.

use std::collections::BTreeSet;

use faultline_course::content::{self, SandboxSource};
use faultline_scene::Mark;
use faultline_verify::frames::sandbox;
use regex_lite::Regex;

/// Names from papers and code, and sample data that reads the same in Spanish.
const SHARED_WORDS: &str = "choke unchoke pay folk jazz rock pasta pizza sushi tacos";

/// Returns the words of `text` in lowercase. Skips abbreviations, clipped words and names such as `AppendEntries`.
fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_alphanumeric() && c != '…')
        .filter(|word| word.starts_with(char::is_alphabetic) && word.chars().count() > 2)
        .filter(|word| word.chars().skip(1).all(char::is_lowercase))
        .map(str::to_lowercase)
}

/// Returns the words that the translators have used in the given PO files, outside of placeholders, link targets, code
/// and quoted English terms.
fn vocabulary<'a>(files: impl Iterator<Item = &'a str>) -> BTreeSet<String> {
    let english = Regex::new(r"\{.*?\}|\]\(.*?\)|`.*?`|\(\*.*?\*\)").unwrap();
    let mut known: BTreeSet<String> = words(SHARED_WORDS).collect();
    for entry in files.flat_map(|file| file.split("\n\n")) {
        let Some((_, translated)) = entry.split_once("\nmsgstr") else { continue };
        let text = english.replace_all(translated, " ");
        known.extend(text.split(|c: char| !c.is_alphabetic()).map(str::to_lowercase));
    }
    known
}

#[test]
#[ignore = "slow"]
fn full_frames_of_spanish_sandboxes_have_no_english_words() {
    let lessons = [content::lessons().unwrap(), content::playgrounds().unwrap()].concat();
    let sources = content::sandbox_sources(lessons.iter()).unwrap();
    let mut files = content::translations().unwrap();
    files.retain(|file| file.language() == Some("es"));
    let shared = [include_str!("../../../locales/es.po"), include_str!("../../../content/sandboxes.es.po")];
    let known = vocabulary(files.iter().map(|file| file.text.as_str()).chain(shared));
    content::interface_catalog("es").unwrap().install();

    let check = |source: &SandboxSource| {
        let (spanish, _) = source.translate(&files).unwrap().remove(0);
        let mut unknown = BTreeSet::new();
        for (_, scenario) in sandbox::situations(&spanish) {
            for picture in sandbox::draw(&spanish, &scenario, &sandbox::ROOMS[..1]).unwrap() {
                let items = picture.frame.items.iter().chain(&picture.frame.moving);
                for (text, ..) in items.flat_map(|item| item.marks.iter()).filter_map(Mark::text) {
                    unknown.extend(words(text).filter(|word| !known.contains(word)));
                }
            }
        }
        (!unknown.is_empty()).then(|| format!("{}: {unknown:?}", spanish.protocol))
    };
    let failures: Vec<String> = content::in_parallel(&sources, check).into_iter().flatten().collect();
    assert!(failures.is_empty(), "translate these, or add them to SHARED_WORDS:\n{}", failures.join("\n"));
}
