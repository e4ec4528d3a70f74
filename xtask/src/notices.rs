//! Writes the license notices that ship with the site and the command.
//!
//! cargo-about collects those of the crates, and generate-license-file those of the npm packages. The result is
//! committed, so that a build needs neither tool. The full tier checks that it's current.

use std::collections::BTreeSet;
use std::fs;

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::Value;

use crate::pins;
use crate::setup::{self, Tool};
use crate::shell::{self, capture, cargo, program, root, target_dir};

const FILE: &str = "assets/NOTICES.txt";
const SEPARATOR: &str = "\n\n-----------\n\n";

/// The platforms that the command is released for.
const COMMAND_TARGETS: &[&str] = &[
    "x86_64-unknown-linux-gnu",
    "aarch64-unknown-linux-gnu",
    "x86_64-apple-darwin",
    "aarch64-apple-darwin",
    "x86_64-pc-windows-msvc",
];

/// The heading and the license of everything that no package manager knows about.
const OTHER_NOTICES: &[(&str, &str)] = &[
    (
        "Faultline is available under the MIT License or the Apache License 2.0, at your option. Its site and its\n\
         command include the work of others, whose licenses follow this one.",
        "LICENSE-MIT",
    ),
    ("The typeface Figtree:", "assets/fonts/OFL.txt"),
    ("Icons from Phosphor:", "assets/phosphor-LICENSE.txt"),
    ("Runtime libraries:", "xtask/notices/runtimes.txt"),
];

/// The part of cargo-about's output that we use.
#[derive(Deserialize)]
struct Report {
    licenses: Vec<License>,
}

#[derive(Deserialize)]
struct License {
    name: String,
    text: String,
    used_by: Vec<Usage>,
}

#[derive(Deserialize)]
struct Usage {
    #[serde(rename = "crate")]
    package: Package,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    version: String,
    authors: Vec<String>,
}

/// Rewrites the notices, unless they're current.
pub fn update() -> Result<()> {
    if outdated_entries()?.is_empty() {
        return Ok(());
    }
    setup::ensure(&[Tool::WebPackages, Tool::CargoAbout])?;
    let sections = [other_notices()?, crate_notices()?, vec![npm_notices()?]].concat();
    let text = sections.join(SEPARATOR);
    fs::write(root().join(FILE), text.lines().flat_map(|line| [line, "\n"]).collect::<String>())?;
    println!("  wrote {FILE}");
    Ok(())
}

/// Returns what is shipped without a notice, or has a notice without being shipped.
fn outdated_entries() -> Result<Vec<String>> {
    let text = fs::read_to_string(root().join(FILE)).unwrap_or_default();
    let entries = text.lines().filter_map(|line| line.strip_prefix(" - ")?.split(' ').next());
    let listed: BTreeSet<String> = entries.filter(|it| it.contains('@')).map(str::to_owned).collect();
    let shipped = &shipped_crates()? | &shipped_npm_packages()?;
    let missing = other_notices()?.into_iter().filter(|notice| !text.contains(notice));
    Ok(listed.symmetric_difference(&shipped).cloned().chain(missing).collect())
}

/// Returns the third-party crates in the app and the command, as `name@version`.
fn shipped_crates() -> Result<BTreeSet<String>> {
    let mut crates = BTreeSet::new();
    for (package, targets) in [("faultline", &[setup::TARGET][..]), ("faultline-cli", COMMAND_TARGETS)] {
        let mut command = cargo();
        command.args(["tree", "--all-features", "--edges=normal", "--prefix=none", "--package", package]);
        command.args(targets.iter().map(|target| format!("--target={target}")));
        let tree = capture(&mut command).context("cargo tree failed")?;
        let third_party = tree.lines().filter(|line| !line.starts_with("faultline"));
        crates.extend(third_party.filter_map(|line| {
            let (name, rest) = line.split_once(" v")?;
            Some(format!("{name}@{}", rest.split(' ').next()?))
        }));
    }
    Ok(crates)
}

/// Returns the npm packages that the site may bundle, as `name@version`.
fn shipped_npm_packages() -> Result<BTreeSet<String>> {
    let lock: Value = serde_json::from_slice(&fs::read(root().join("package-lock.json"))?)?;
    let packages = lock["packages"].as_object().context("package-lock.json has no packages")?;
    let id = |(path, package): (&String, &Value)| {
        Some(format!("{}@{}", path.rsplit_once("node_modules/")?.1, package["version"].as_str()?))
    };
    Ok(packages.iter().filter(|(_, package)| package["dev"] != true).filter_map(id).collect())
}

fn other_notices() -> Result<Vec<String>> {
    let read = |(heading, file): &(&str, &str)| {
        Ok(format!("{heading}\n\n{}", fs::read_to_string(root().join(file))?.trim()))
    };
    OTHER_NOTICES.iter().map(read).collect()
}

/// Returns a section for each distinct license text. Fails if `about.toml` doesn't accept a license.
fn crate_notices() -> Result<Vec<String>> {
    let output = target_dir().join("crate-licenses.json");
    let mut command = program("cargo-about");
    command.args(["generate", "--workspace", "--all-features", "--frozen", "--fail", "--format=json"]);
    command.args(COMMAND_TARGETS.iter().chain([&setup::TARGET]).map(|target| format!("--target={target}")));
    shell::run(command.args(["--config=xtask/notices/about.toml", "--output-file"]).arg(&output))?;
    let (report, shipped): (Report, _) = (serde_json::from_slice(&fs::read(output)?)?, shipped_crates()?);
    // The authors are listed because some crates have no license file, and so no copyright line.
    let entry = |Usage { package: Package { name, version, authors } }: &Usage| {
        let names: Vec<&str> = authors.iter().filter_map(|author| author.split(" <").next()).collect();
        let credit = if names.is_empty() { String::new() } else { format!(" by {}", names.join(", ")) };
        shipped.get(&format!("{name}@{version}")).map(|id| format!(" - {id}{credit}\n"))
    };
    let section = |License { name, text, used_by }: &License| {
        let entries: String = used_by.iter().filter_map(entry).collect();
        (!entries.is_empty()).then(|| format!("Rust crates under this {name}:\n\n{entries}\n{}", text.trim()))
    };
    Ok(report.licenses.iter().filter_map(section).collect())
}

fn npm_notices() -> Result<String> {
    let output = target_dir().join("npm-licenses.txt");
    let mut command = program("npx");
    command.args(["--yes", &format!("generate-license-file@{}", pins::GENERATE_LICENSE_FILE)]);
    shell::run(
        command.args(["--ci", "--overwrite", "--eol=lf", "--input=package.json", "--output"]).arg(&output),
    )?;
    // The first and the last paragraph say that the tool wrote the whole file.
    let text = fs::read_to_string(output)?;
    let body = text.split_once("\n\n").and_then(|(_, rest)| rest.rsplit_once(SEPARATOR));
    Ok(body.context("generate-license-file has changed its format")?.0.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "only a release needs them to be current"]
    fn full_generated_notices_cover_every_shipped_dependency() -> Result<()> {
        assert_eq!(outdated_entries()?, [""; 0], "{FILE} is out of date: run `cargo xtask generate`");
        Ok(())
    }

    #[test]
    fn covers_the_platforms_of_a_release() {
        let workflow = include_str!("../../.github/workflows/release.yml");
        let released = workflow.split(", target: ").skip(1).filter_map(|rest| rest.split([' ', ',']).next());
        assert_eq!(BTreeSet::from_iter(released), BTreeSet::from_iter(COMMAND_TARGETS.iter().copied()));
    }
}
