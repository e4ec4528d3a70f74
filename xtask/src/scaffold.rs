//! `cargo xtask new-protocol` and `new-lesson`: generate a skeleton that compiles, with a test that fails
//! until it is filled in.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::shell::root;

const PROTOCOL: &str = include_str!("../templates/protocol.rs");
const PROTOCOL_SCRIPT: &str = include_str!("../templates/protocol_script.txt");
const PLAYGROUND: &str = include_str!("../templates/playground.md");
const LESSON: &str = include_str!("../templates/lesson.md");
const CONTENT_DIR: &str = "content";

/// Compiling the template as a test module keeps it in sync with the model crate.
#[cfg(test)]
#[path = "../templates/protocol.rs"]
#[allow(non_camel_case_types, dead_code)]
mod template;

/// Generates a protocol's source file, golden script and playground, and registers the protocol.
pub fn protocol(slug: &str) -> Result<()> {
    let name = Name::parse(slug)?;
    let module = &name.module;
    let source = format!("crates/protocols/src/{module}.rs");
    let scripts = format!("crates/protocols/scripts/{slug}");
    create(&source, &name.substitute(PROTOCOL))?;
    create(&format!("{scripts}/no-faults.txt"), &name.substitute(PROTOCOL_SCRIPT))?;
    create(&format!("{scripts}/DIGEST"), "unpinned: run the `digests` test to get the value\n")?;
    let playground = format!("{CONTENT_DIR}/playgrounds/{slug}-playground.md");
    create(&playground, &name.substitute(PLAYGROUND))?;
    let lib = root().join("crates/protocols/src/lib.rs");
    let updated = with_protocol(&fs::read_to_string(&lib)?, &name);
    fs::write(&lib, updated.context("no protocol list found in crates/protocols/src/lib.rs")?)?;
    println!(
        "  registered it in crates/protocols/src/lib.rs\n\nNext steps:\n\
        1. Run `cargo xtask test {slug}`. It fails because the server doesn't store writes yet.\n\
        2. Write the roles, messages and rules in {source}, citing the paper's sections.\n\
        3. Add a property for each guarantee, a knob that disables each key rule, and scripts in {scripts}/.\n\
        4. Give it a verdict and an entry in {CONTENT_DIR}/presentations.yaml, and write three dares in {playground}.\n\
        5. Describe its assumptions and omissions in docs/model.md.\n\
        6. Run `cargo xtask generate` and translate the new messages in locales/."
    );
    Ok(())
}

/// Generates a lesson's Markdown file in the directory of its chapter.
pub fn lesson(slug: &str, chapter: u8) -> Result<()> {
    let name = Name::parse(slug)?;
    let file = format!("{CONTENT_DIR}/{}/{slug}.md", chapter_directory(chapter)?);
    create(&file, &lesson_source(&name, chapter))?;
    println!(
        "\nNext steps:\n\
        1. Write the steps, predictions and goals in {file}.\n\
        2. Add its slug to {CONTENT_DIR}/course.txt, and the terms that it introduces to words.txt.\n\
        3. Run `cargo run -p faultline-cli -- verify {slug}` to see which checks fail."
    );
    Ok(())
}

/// Returns the name of a chapter's directory, such as `06-consensus`.
fn chapter_directory(chapter: u8) -> Result<String> {
    let prefix = format!("{chapter:02}-");
    let entries = fs::read_dir(root().join(CONTENT_DIR))?.flatten();
    let mut names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    names
        .find(|name| name.starts_with(&prefix))
        .with_context(|| format!("unknown chapter {chapter}: see {CONTENT_DIR}/course.txt"))
}

fn lesson_source(name: &Name, chapter: u8) -> String {
    name.substitute(LESSON)
        .replace("__title__", &name.title)
        .replace("__chapter__", &chapter.to_string())
        .replace("__minutes__", "7")
}

/// A name in each of the case conventions that the templates use.
#[derive(Debug, PartialEq, Eq)]
struct Name {
    /// `two-phase-commit`
    slug: String,
    /// `two_phase_commit`
    module: String,
    /// `TwoPhaseCommit`
    type_name: String,
    /// `Two phase commit`
    title: String,
}

impl Name {
    fn parse(slug: &str) -> Result<Name> {
        let words: Vec<&str> = slug.split('-').collect();
        let is_word = |word: &&str| {
            !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
        };
        ensure!(
            words.iter().all(is_word) && slug.starts_with(|c: char| c.is_ascii_lowercase()),
            "invalid slug {slug:?}: expected lowercase words joined by hyphens, such as two-phase-commit"
        );
        Ok(Name {
            slug: slug.to_owned(),
            module: words.join("_"),
            type_name: words.iter().map(|word| capitalize(word)).collect(),
            title: capitalize(&words.join(" ")),
        })
    }

    fn substitute(&self, template: &str) -> String {
        template
            .replace("__slug__", &self.slug)
            .replace("__module__", &self.module)
            .replace("__Name__", &self.type_name)
            .replace("__Title__", &self.title)
    }
}

fn capitalize(word: &str) -> String {
    word[..1].to_ascii_uppercase() + &word[1..]
}

fn create(file: &str, content: &str) -> Result<()> {
    let path = root().join(file);
    ensure!(!path.exists(), "{file} already exists");
    fs::create_dir_all(path.parent().unwrap_or(Path::new(".")))?;
    fs::write(&path, content).with_context(|| format!("cannot write {file}"))?;
    println!("  wrote {file}");
    Ok(())
}

/// Returns the source of `lib.rs` with the protocol's module declared in alphabetical order and its entry
/// appended to the protocol list. Returns `None` if either list is missing.
fn with_protocol(lib: &str, name: &Name) -> Option<String> {
    let Name { slug, module, type_name, .. } = name;
    let (declaration, entry) = (format!("pub mod {module};"), format!("{module} {type_name} \"{slug}\";"));
    let mut lines: Vec<String> = lib.lines().map(str::to_owned).collect();
    let is_module = |line: &String| line.starts_with("pub mod ") && line.ends_with(';');
    let previous = lines.iter().rposition(|line| is_module(line) && *line < declaration);
    let index = previous.map(|index| index + 1).or_else(|| lines.iter().position(is_module))?;
    lines.insert(index, declaration);
    let last = lines.iter().rposition(|line| line.ends_with("\";"))?;
    let indent = lines[last].len() - lines[last].trim_start().len();
    lines.insert(last + 1, " ".repeat(indent) + &entry);
    Some(lines.join("\n") + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn converts_slug_to_each_case() {
        let name = Name::parse("two-phase-commit").unwrap();
        assert_eq!(name.module, "two_phase_commit");
        assert_eq!(name.type_name, "TwoPhaseCommit");
        assert_eq!(name.title, "Two phase commit");
        for invalid in ["", "Raft", "two--phase", "2pc", "a_b", "a/b", "../a"] {
            assert!(Name::parse(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn substitutes_every_placeholder() {
        let name = Name::parse("raft").unwrap();
        for template in [PROTOCOL, PROTOCOL_SCRIPT] {
            assert!(!name.substitute(template).contains("__"), "{template}");
        }
        let lesson = lesson_source(&name, 6);
        assert!(!lesson.contains("__") && lesson.contains("\ntitle: Raft\nhook: "), "{lesson}");
    }

    #[test]
    fn finds_chapter_directory() {
        assert_eq!(chapter_directory(6).unwrap(), "06-consensus");
        assert!(chapter_directory(10).is_err());
    }

    #[test]
    fn registers_protocol_in_lib() {
        let lib = "//! Top.\n\npub mod b;\npub mod d;\n\nlist {\n    b B \"b\";\n}\n";
        let register = |slug| with_protocol(lib, &Name::parse(slug).unwrap()).unwrap();
        assert!(register("a").contains("\n\npub mod a;\npub mod b;\npub mod d;\n\n"));
        assert!(register("c-d").contains("\npub mod b;\npub mod c_d;\npub mod d;\n"));
        assert!(register("c-d").ends_with("\n    b B \"b\";\n    c_d CD \"c-d\";\n}\n"));
        assert_eq!(with_protocol("//! Top.\n", &Name::parse("a").unwrap()), None);
    }
}
