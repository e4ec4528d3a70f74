//! The programs that we can't install. A command checks for them first, instead of failing minutes into a build.

use anyhow::{Result, ensure};

use crate::pins;
use crate::shell::{capture, cargo, version_of, which};

/// A program that the user has to provide.
#[derive(Clone, Copy)]
pub enum Prerequisite {
    /// Node.js with npm.
    Node,
    /// A C compiler, for the native build of QuickJS.
    CCompiler,
    /// Clippy and rustfmt.
    Linters,
    Git,
}

/// Fails with a line about each of the `prerequisites` that is missing.
pub fn require(prerequisites: &[Prerequisite]) -> Result<()> {
    let problems: Vec<String> = prerequisites.iter().filter_map(|it| it.problem()).collect();
    ensure!(problems.is_empty(), "{}", problems.join("\nerror: "));
    Ok(())
}

impl Prerequisite {
    fn problem(self) -> Option<String> {
        let unless = |is_met: bool, problem: &str| (!is_met).then(|| problem.to_owned());
        match self {
            Prerequisite::Node => node_problem(version_of("node").as_deref()).or_else(|| {
                unless(which("npm").is_some(), "npm isn't installed; it usually comes with Node.js")
            }),
            Prerequisite::CCompiler => unless(
                has_c_compiler(),
                "there is no C compiler; install GCC or Clang (on macOS: xcode-select --install), or set CC",
            ),
            Prerequisite::Linters => unless(
                ["clippy", "fmt"].iter().all(|name| capture(cargo().args([name, "--version"])).is_some()),
                "Clippy or rustfmt isn't installed; run `rustup component add clippy rustfmt`",
            ),
            Prerequisite::Git => {
                unless(version_of("git").is_some(), "Git isn't installed, and the tutorial uses it")
            }
        }
    }
}

fn has_c_compiler() -> bool {
    match std::env::var("CC") {
        // The variable may be a path with spaces, or a program with arguments.
        Ok(command) => {
            version_of(&command).is_some() || command.split_whitespace().next().and_then(which).is_some()
        }
        // Microsoft's compiler isn't on PATH, but it comes with the linker that has linked this program.
        Err(_) => {
            cfg!(target_env = "msvc") || ["cc", "gcc"].into_iter().any(|name| version_of(name).is_some())
        }
    }
}

/// Explains why Node.js won't do, given its version, such as `v20.19.0`.
fn node_problem(version: Option<&str>) -> Option<String> {
    let remedy = format!("install {}.{} or later from https://nodejs.org", pins::NODE.0, pins::NODE.1);
    let Some(version) = version else { return Some(format!("Node.js isn't installed; {remedy}")) };
    let mut numbers = version.trim_start_matches('v').split('.').map_while(|part| part.parse::<u32>().ok());
    let is_too_old = numbers.next().zip(numbers.next()).is_some_and(|found| found < pins::NODE);
    is_too_old.then(|| format!("Node.js {version} is too old; {remedy}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_a_missing_or_old_node() {
        assert!(node_problem(None).unwrap().starts_with("Node.js isn't installed"));
        for old in ["v8.21.0", "v18.20.4", "v20.9.0"] {
            assert!(node_problem(Some(old)).unwrap().contains(old));
        }
        assert_eq!(["v20.19.0", "v22.0.0"].map(|version| node_problem(Some(version))), [None, None]);
    }
}
