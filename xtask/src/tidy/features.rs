//! Detects unwanted feature unification. Trunk builds the app together with the workspace's default members,
//! so a feature that one of them enables in a shared crate would silently end up in the WebAssembly module.

use std::collections::BTreeSet;

use anyhow::{Context, Result};

use super::Finding;
use crate::shell::{capture, cargo};

/// Returns a finding for each dependency that is built with more features than the app requests.
pub fn check() -> Result<Vec<Finding>> {
    let requested = dependency_tree(&["--package", "faultline"])?;
    let built = dependency_tree(&[])?;
    Ok(compare(&requested, &built))
}

fn compare(requested: &BTreeSet<String>, built: &BTreeSet<String>) -> Vec<Finding> {
    let unified = requested.difference(built);
    unified
        .map(|name| Finding {
            file: "Cargo.toml".to_owned(),
            line: 1,
            message: format!("{name} is built with extra features that another workspace member enables"),
        })
        .collect()
}

/// Returns the name, version and features of every WebAssembly dependency of `packages`.
fn dependency_tree(packages: &[&str]) -> Result<BTreeSet<String>> {
    const FORMAT: &[&str] =
        &["--edges", "normal", "--prefix", "none", "--no-dedupe", "--format", "{p} [{f}]"];
    const TARGET: &[&str] = &["--target", "wasm32-unknown-unknown", "--offline"];
    let text =
        capture(cargo().arg("tree").args(packages).args(FORMAT).args(TARGET)).context("cargo tree failed")?;
    Ok(text.lines().map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_extra_features() {
        let set = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect();
        let requested = set(&["serde_json v1 [std]"]);
        assert_eq!(compare(&requested, &set(&["clap v4 []", "serde_json v1 [std]"])), []);
        assert_eq!(compare(&requested, &set(&["serde_json v1 [preserve_order,std]"])).len(), 1);
    }
}
