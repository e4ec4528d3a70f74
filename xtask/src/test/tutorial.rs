//! Follows `docs/tutorial.md` in a copy of the repository, and checks which files that changes.

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use xtask::files::{repository_files, walk};

use crate::shell::{self, capture, program, remove_dir, root, target_dir};

/// The paths that the tutorial changes, in Git's order: the lesson, the protocol, and the registration of each.
const PLACES: [&str; 4] = [
    "content/course.txt",
    "content/lessons/06-consensus/ring-election.md",
    "crates/protocols/src/chang_roberts/",
    "crates/protocols/src/lib.rs",
];

/// Makes the copy a repository. It gets a pair of unedited skeletons, so that the tutorial's build checks those too.
const SETUP: &str = "git init --quiet --initial-branch main
git config user.name Reader
git config user.email reader@example.org
cargo xtask new-protocol skeleton
cargo xtask new-lesson skeleton --chapter 9
git add --all
git commit --quiet -m Start";

/// Something that the tutorial tells its reader to do.
enum Instruction<'a> {
    Run(&'a str),
    Replace { path: &'a str, content: String },
}

/// Follows the tutorial. Fails if a command does, or if the result changes anything but [`PLACES`].
pub fn run() -> Result<()> {
    let scratch = target_dir().join("tutorial");
    let (checkout, target) = (scratch.join("checkout"), scratch.join("target"));
    copy_sources(&checkout)?;
    copy_artifacts(&target)?;
    let command = |line: &str| -> Command {
        let words = split_words(line);
        let mut command = program(words[0]);
        command.args(&words[1..]).current_dir(&checkout);
        command.env("CARGO_TARGET_DIR", &target).env("GIT_CONFIG_GLOBAL", scratch.join("no-gitconfig"));
        command
    };
    SETUP.lines().try_for_each(|line| shell::run(&mut command(line)))?;
    for instruction in parse(&fs::read_to_string(root().join("docs/tutorial.md"))?)? {
        match instruction {
            Instruction::Run(line) => shell::run(&mut command(line))?,
            Instruction::Replace { path, content } => {
                ensure!(checkout.join(path).exists(), "there is no {path} to replace");
                fs::write(checkout.join(path), content)?;
            }
        }
    }
    let diff = "git diff --name-only main HEAD -- :!*/skeleton/DIGEST";
    let changed = capture(&mut command(diff)).context("git diff failed")?;
    let mut places: Vec<&str> = changed.lines().map(|path| place_of(path).unwrap_or(path)).collect();
    places.dedup();
    ensure!(places == PLACES, "the tutorial changed {places:?}; expected {PLACES:?}");
    Ok(())
}

/// Splits a command at the spaces outside double quotes. Readers use all kinds of shells, so the tutorial can't rely on
/// any other syntax.
fn split_words(line: &str) -> Vec<&str> {
    let parts = line.split('"').zip([false, true].into_iter().cycle());
    parts
        .flat_map(|(part, is_quoted)| if is_quoted { vec![part] } else { part.split_whitespace().collect() })
        .collect()
}

fn place_of(path: &str) -> Option<&'static str> {
    PLACES.into_iter().find(|place| path.starts_with(place))
}

/// Reads the fenced blocks. Each must either hold shell commands or follow a line that names the file it replaces.
fn parse(tutorial: &str) -> Result<Vec<Instruction<'_>>> {
    let (mut instructions, mut lines, mut file) = (vec![], tutorial.lines(), None);
    while let Some(line) = lines.next() {
        if let Some(rest) = line.strip_prefix("Replace `") {
            file = rest.strip_suffix("`:");
        } else if line.starts_with("```") {
            let fence = line.trim_end_matches(char::is_alphabetic);
            let block = lines.by_ref().take_while(|line| *line != fence);
            if line == "```sh" {
                instructions.extend(block.map(Instruction::Run));
            } else {
                let path = file.take().with_context(|| format!("a {line} block names no file"))?;
                let content = block.flat_map(|line| [line, "\n"]).collect();
                instructions.push(Instruction::Replace { path, content });
            }
        }
    }
    Ok(instructions)
}

fn copy_sources(checkout: &Path) -> Result<()> {
    remove_dir(checkout)?;
    for file in repository_files()? {
        copy(&root().join(&file), &checkout.join(&file))?;
    }
    // This file compiles in the path of its checkout, so it mustn't count as fresh.
    let shell = File::options().write(true).open(checkout.join("xtask/src/shell.rs"))?;
    Ok(shell.set_modified(std::time::SystemTime::now())?)
}

/// Starts a new target directory from ours, so that only the protocols and the crates above them are compiled.
fn copy_artifacts(target: &Path) -> Result<()> {
    if !target.exists() {
        for dir in ["debug/build", "debug/deps", "debug/.fingerprint"] {
            for file in walk(&target_dir().join(dir))? {
                copy(&file, &target.join(file.strip_prefix(target_dir())?))?;
            }
        }
    }
    Ok(())
}

/// Copies a file with its modification time, by which Cargo decides what to compile.
fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to.parent().context("a file has no directory")?)?;
    fs::copy(from, to).with_context(|| format!("cannot copy {}", from.display()))?;
    Ok(File::options().write(true).open(to)?.set_modified(from.metadata()?.modified()?)?)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[test]
    fn a_quoted_argument_is_one_word() {
        assert_eq!(split_words(r#"git commit -m "a: b c" -q"#), ["git", "commit", "-m", "a: b c", "-q"]);
    }

    #[test]
    fn the_tutorial_uses_only_real_commands_and_scaffolded_files() -> Result<()> {
        let template = root().join("xtask/templates/protocol");
        let [_, lesson, protocol, _] = PLACES;
        for instruction in parse(include_str!("../../../docs/tutorial.md"))? {
            match instruction {
                Instruction::Run(line) if line.starts_with("cargo xtask ") => {
                    crate::Cli::try_parse_from(line.split(' ').skip(1))?;
                }
                Instruction::Run(line) => assert!(!line.contains(['|', '&', '>', '$', '\'', '#']), "{line}"),
                Instruction::Replace { path, .. } => match path.strip_prefix(protocol) {
                    Some(file) => assert!(template.join(file).exists(), "{path}"),
                    None => assert_eq!(path, lesson),
                },
            }
        }
        Ok(())
    }
}
