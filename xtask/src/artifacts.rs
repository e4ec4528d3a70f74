//! Runs a Cargo build and reads what it has compiled.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::shell::spawn;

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

/// Runs `cargo`, and calls `on_artifact` as each crate is finished. The compiler's errors are printed as usual.
pub fn build(cargo: &mut Command, on_artifact: impl FnMut(Artifact)) -> Result<()> {
    let mut child = spawn(cargo.arg("--message-format=json-render-diagnostics").stdout(Stdio::piped()))?;
    let lines = BufReader::new(child.stdout.take().context("Cargo has no output")?).lines();
    lines.map_while(Result::ok).filter_map(|line| serde_json::from_str(&line).ok()).for_each(on_artifact);
    ensure!(child.wait()?.success(), "compilation failed; see the errors above");
    Ok(())
}
