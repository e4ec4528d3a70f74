//! Runs a Cargo build and reads what it has compiled.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, IsTerminal};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::shell::spawn;

/// Cargo's environment variable that asks for colors even in a pipe.
pub const COLOR_VAR: &str = "CARGO_TERM_COLOR";

/// A `compiler-artifact` message; see "External Tools" in the Cargo Book.
#[derive(Deserialize)]
pub struct Artifact {
    pub manifest_path: PathBuf,
    pub target: Target,
    pub profile: Profile,
    pub executable: Option<PathBuf>,
    /// Whether it was already up to date.
    pub fresh: bool,
}

#[derive(Deserialize)]
pub struct Target {
    pub name: String,
}

#[derive(Deserialize)]
pub struct Profile {
    pub test: bool,
}

#[derive(Deserialize)]
#[serde(tag = "reason", rename_all = "kebab-case")]
enum Message {
    CompilerArtifact(Artifact),
    CompilerMessage { message: Diagnostic },
}

#[derive(Deserialize)]
struct Diagnostic {
    rendered: String,
}

/// Runs `cargo`, and calls `on_artifact` as each crate is finished. Prints the compiler's errors and warnings, and
/// returns their number. Cargo repeats those of crates that are up to date.
pub fn build(cargo: &mut Command, mut on_artifact: impl FnMut(Artifact)) -> Result<usize> {
    let has_colors =
        std::io::stderr().is_terminal() || std::env::var(COLOR_VAR).is_ok_and(|it| it == "always");
    let format = if has_colors { "json-diagnostic-rendered-ansi" } else { "json" };
    let mut child = spawn(cargo.args(["--message-format", format]).stdout(Stdio::piped()))?;
    let lines = BufReader::new(child.stdout.take().context("Cargo has no output")?).lines();
    // A library and its unit tests have the same warnings.
    let mut printed = BTreeSet::new();
    for message in lines.map_while(Result::ok).filter_map(|line| serde_json::from_str(&line).ok()) {
        match message {
            Message::CompilerArtifact(artifact) => on_artifact(artifact),
            Message::CompilerMessage { message } if printed.insert(message.rendered.clone()) => {
                eprint!("{}", message.rendered);
            }
            Message::CompilerMessage { .. } => {}
        }
    }
    ensure!(child.wait()?.success(), "compilation failed; see the errors above");
    Ok(printed.len())
}
