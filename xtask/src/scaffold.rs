//! `cargo xtask new-protocol` and `new-lesson`: copy a working skeleton from `xtask/templates/` and register it.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use xtask::files::walk;

use crate::shell::root;

/// Compiling the template as a test module keeps it in sync with the model crate.
#[cfg(test)]
#[path = "../templates/protocol/mod.rs"]
#[allow(dead_code)]
mod template;

/// Creates a protocol's folder, and adds it to the list of protocols.
pub fn protocol(slug: &str) -> Result<()> {
    let values = [("__slug__", slug), ("__title__", &title(slug)?)];
    let templates = root().join("xtask/templates/protocol");
    let folder = protocol_folder(slug);
    ensure!(!root().join(&folder).exists(), "{folder} already exists");
    for template in walk(&templates)? {
        create(&format!("{folder}/{}", template.strip_prefix(&templates)?.display()), &template, &values)?;
    }
    register("crates/protocols/src/lib.rs", |lib| with_protocol(lib, slug))?;
    println!(
        "\nNext, give it a playground: cargo xtask new-lesson <lesson> --chapter <number> --protocol {slug}"
    );
    Ok(())
}

/// Creates a draft lesson on `protocol`, and adds it to the end of its chapter.
pub fn lesson(slug: &str, chapter: u8, protocol: &str) -> Result<()> {
    let is_known = root().join(protocol_folder(protocol)).join("scripts").exists();
    ensure!(is_known, "unknown protocol `{protocol}`: choose one with --protocol");
    let values = [
        ("__slug__", slug),
        ("__title__", &title(slug)?),
        ("__chapter__", &chapter.to_string()),
        ("__protocol__", protocol),
    ];
    let file = format!("content/lessons/{}/{slug}.md", chapter_directory(chapter)?);
    create(&file, &root().join("xtask/templates/lesson.md"), &values)?;
    register("content/course.txt", |course| with_lesson(course, slug, chapter))?;
    println!("\nTo see what the draft still lacks: cargo xtask test {protocol}");
    Ok(())
}

fn protocol_folder(slug: &str) -> String {
    format!("crates/protocols/src/{}", slug.replace('-', "_"))
}

/// Returns the name of a chapter's directory, such as `06-consensus`.
fn chapter_directory(chapter: u8) -> Result<String> {
    let entries = fs::read_dir(root().join("content/lessons"))?.flatten();
    entries
        .filter_map(|entry| entry.file_name().into_string().ok())
        .find(|name| name.starts_with(&format!("{chapter:02}-")))
        .with_context(|| format!("unknown chapter {chapter}: see content/course.txt"))
}

/// Turns `two-phase-commit` into "Two phase commit". Fails if the slug is invalid.
fn title(slug: &str) -> Result<String> {
    let is_word = |word: &str| !word.is_empty() && word.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9'));
    ensure!(
        slug.split('-').all(is_word) && slug.starts_with(char::is_alphabetic),
        "invalid slug {slug:?}: expected lowercase words joined by hyphens, such as two-phase-commit"
    );
    Ok(slug[..1].to_ascii_uppercase() + &slug[1..].replace('-', " "))
}

/// Copies `template` to `file`, replacing each placeholder with its value.
fn create(file: &str, template: &Path, values: &[(&str, &str)]) -> Result<()> {
    let path = root().join(file);
    ensure!(!path.exists(), "{file} already exists");
    let text = values.iter().fold(fs::read_to_string(template)?, |text, (from, to)| text.replace(from, to));
    fs::create_dir_all(path.parent().unwrap_or(root()))?;
    fs::write(&path, text).with_context(|| format!("cannot write {file}"))?;
    println!("  wrote {file}");
    Ok(())
}

fn register(file: &str, add: impl Fn(&str) -> Option<String>) -> Result<()> {
    let path = root().join(file);
    let text = add(&fs::read_to_string(&path)?).with_context(|| format!("cannot find the list in {file}"))?;
    fs::write(path, text)?;
    println!("  registered it in {file}");
    Ok(())
}

/// Declares the protocol's module in alphabetical order, and appends its entry to the list.
fn with_protocol(lib: &str, slug: &str) -> Option<String> {
    let module = slug.replace('-', "_");
    let declaration = format!("pub mod {module};");
    let entry = format!("            {module} Server \"{slug}\";");
    let mut lines: Vec<&str> = lib.lines().collect();
    let first = lines.iter().position(|line| module_name(line).is_some())?;
    let earlier = lines.iter().filter_map(|line| module_name(line)).filter(|name| **name < *module).count();
    lines.insert(first + earlier, &declaration);
    lines.insert(lines.iter().rposition(|line| line.ends_with("\";"))? + 1, &entry);
    Some(lines.join("\n") + "\n")
}

fn module_name(line: &str) -> Option<&str> {
    line.trim_start_matches("pub ").strip_prefix("mod ")?.strip_suffix(';')
}

fn with_lesson(course: &str, slug: &str, chapter: u8) -> Option<String> {
    let mut lines: Vec<&str> = course.lines().collect();
    let heading = lines.iter().position(|line| line.starts_with(&format!("{chapter} ")))?;
    let length = lines[heading..].iter().take_while(|line| !line.is_empty()).count();
    lines.insert(heading + length, slug);
    Some(lines.join("\n") + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_slugs_have_a_title() {
        assert_eq!(title("two-phase-commit").unwrap(), "Two phase commit");
        for invalid in ["", "Raft", "two--phase", "2pc", "a_b", "a/b", "../a"] {
            assert!(title(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn finds_chapter_directory() {
        assert_eq!(chapter_directory(6).unwrap(), "06-consensus");
        assert!(chapter_directory(10).is_err());
    }

    #[test]
    fn registers_protocol_in_lib() {
        let lib = "//! Top.\n\nmod b;\npub mod d;\n\nlist {\n    d D \"d\";\n}\n";
        let register = |slug| with_protocol(lib, slug).unwrap();
        assert!(register("a").contains("\n\npub mod a;\nmod b;\n"));
        assert!(register("c-d").contains("\nmod b;\npub mod c_d;\npub mod d;\n"));
        assert!(register("c-d").ends_with(" c_d Server \"c-d\";\n}\n"));
        assert_eq!(with_protocol("//! Top.\n", "a"), None);
    }

    #[test]
    fn registers_lesson_at_the_end_of_its_chapter() {
        let register = |chapter| with_lesson("1 One\na\n\n2 Two\nb\n", "new", chapter).unwrap();
        assert_eq!(register(1), "1 One\na\nnew\n\n2 Two\nb\n");
        assert_eq!(register(2), "1 One\na\n\n2 Two\nb\nnew\n");
    }
}
