//! Bundles `scripts/modules/`, the JavaScript that the app imports on demand (see `src/ui/script.rs`).

use std::path::Path;
use std::process::Stdio;

use anyhow::{Context, Result, ensure};

use crate::shell::{program, root};

/// Writes the bundles to `dist/modules/`, and returns the start-script snippet that defines `importModule`.
/// Fails if Node.js or the npm packages are missing, or if a module doesn't compile.
pub fn bundle(dist: &Path) -> Result<String> {
    let mut node = program("node");
    node.arg(root().join("xtask/src/bundle.mjs")).arg(dist).stderr(Stdio::inherit());
    let output = node.output().context("cannot start node")?;
    ensure!(output.status.success(), "failed to bundle scripts/modules/; see the error above");
    let files = String::from_utf8(output.stdout)?;
    Ok(format!(
        "globalThis.importModule = (name, query = \"\") => import(\"./modules/\" + {}[name] + query);\n",
        files.trim()
    ))
}
