//! Checks the dependency graph: crates depend on each other only as ARCHITECTURE.md allows, and the web
//! app's top-level modules form no cycle.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use serde_json::Value;
use xtask::files::repository_files;

use super::Finding;
use crate::shell::{capture, cargo, root};

/// Each workspace crate and the workspace crates it may depend on. Dev-dependencies are unrestricted.
const ALLOWED_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("faultline-i18n-macros", &[]),
    ("faultline-i18n", &["faultline-i18n-macros"]),
    ("faultline-model", &["faultline-i18n"]),
    ("faultline-chunk", &[]),
    ("faultline-markup", &[]),
    ("faultline-protocols", &["faultline-i18n", "faultline-model"]),
    ("faultline-sim", &["faultline-i18n", "faultline-model"]),
    ("faultline-check", &["faultline-i18n", "faultline-model", "faultline-sim"]),
    ("faultline-scene", &["faultline-chunk", "faultline-i18n", "faultline-model", "faultline-sim"]),
    ("faultline-trace", &["faultline-i18n", "faultline-model", "faultline-sim"]),
    ("faultline-system", &["faultline-i18n", "faultline-model", "faultline-sim", "faultline-trace"]),
    (
        "faultline-design",
        &["faultline-i18n", "faultline-model", "faultline-scene", "faultline-sim", "faultline-system"],
    ),
    ("faultline-experiments", &["faultline-i18n", "faultline-model", "faultline-sim"]),
    (
        "faultline-catalog",
        &[
            "faultline-i18n",
            "faultline-model",
            "faultline-chunk",
            "faultline-protocols",
            "faultline-sim",
            "faultline-system",
        ],
    ),
    (
        "faultline-course",
        &[
            "faultline-chunk",
            "faultline-i18n",
            "faultline-model",
            "faultline-sim",
            "faultline-catalog",
            "faultline-check",
            "faultline-scene",
            "faultline-system",
            "faultline-experiments",
        ],
    ),
    (
        "faultline-player",
        &[
            "faultline-chunk",
            "faultline-i18n",
            "faultline-model",
            "faultline-sim",
            "faultline-catalog",
            "faultline-check",
            "faultline-scene",
            "faultline-course",
        ],
    ),
    (
        "faultline-verify",
        &[
            "faultline-i18n",
            "faultline-model",
            "faultline-sim",
            "faultline-catalog",
            "faultline-check",
            "faultline-scene",
            "faultline-experiments",
            "faultline-course",
            "faultline-player",
        ],
    ),
    (
        "faultline-lab",
        &["faultline-i18n", "faultline-model", "faultline-sim", "faultline-catalog", "faultline-check"],
    ),
    (
        "faultline-homework",
        &[
            "faultline-i18n",
            "faultline-model",
            "faultline-sim",
            "faultline-catalog",
            "faultline-check",
            "faultline-course",
            "faultline-player",
            "faultline-lab",
            "faultline-system",
        ],
    ),
    ("faultline-maelstrom", &["faultline-model", "faultline-sim", "faultline-check"]),
    ("faultline", LIBRARIES),
    ("faultline-cli", LIBRARIES),
    ("faultline-site", LIBRARIES),
    ("xtask", &[]),
    ("faultline-bindgen", &[]),
    ("faultline-split", &["xtask"]),
];

const LIBRARIES: &[&str] = &[
    "faultline-i18n",
    "faultline-model",
    "faultline-protocols",
    "faultline-sim",
    "faultline-check",
    "faultline-scene",
    "faultline-trace",
    "faultline-system",
    "faultline-design",
    "faultline-experiments",
    "faultline-chunk",
    "faultline-markup",
    "faultline-catalog",
    "faultline-course",
    "faultline-player",
    "faultline-verify",
    "faultline-lab",
    "faultline-homework",
    "faultline-maelstrom",
];

/// Browser-only dependencies. They are banned in `crates/` because that code also runs natively.
const BROWSER_CRATES: &[&str] =
    &["leptos", "web-sys", "js-sys", "wasm-bindgen", "wasm-bindgen-futures", "gloo-timers", "gloo-worker"];

/// The parts of a Cargo manifest that these checks need.
struct Manifest {
    name: String,
    file: String,
    /// The names of its dependencies, excluding dev-dependencies.
    dependencies: Vec<String>,
}

/// Returns the forbidden dependencies and module cycles. Fails if Cargo or Git cannot be run.
pub fn check() -> Result<Vec<Finding>> {
    let text = capture(cargo().args(["metadata", "--no-deps", "--format-version", "1", "--offline"]))
        .context("cargo metadata failed")?;
    let metadata: Value = serde_json::from_str(&text)?;
    let packages = metadata["packages"].as_array().context("cargo metadata lists no packages")?;
    let mut findings = check_manifests(&packages.iter().map(parse_manifest).collect::<Vec<_>>());
    findings.extend(find_cycle(module_graph()?));
    Ok(findings)
}

/// Maps each top-level module of the web app to the other top-level modules that it refers to.
fn module_graph() -> Result<BTreeMap<String, BTreeSet<String>>> {
    let is_module =
        |file: &&String| file.starts_with("src/") && file.ends_with(".rs") && *file != "src/main.rs";
    let mut graph = BTreeMap::<String, BTreeSet<String>>::new();
    for file in repository_files()?.iter().filter(is_module) {
        let module = file["src/".len()..].split(['/', '.']).next().unwrap_or_default();
        let content = std::fs::read_to_string(root().join(file)).unwrap_or_default();
        let referenced = referenced_modules(&content).into_iter();
        graph.entry(module.to_owned()).or_default().extend(referenced.filter(|name| name != module));
    }
    Ok(graph)
}

/// Returns the first segment of every path that starts with `crate::`, including those in `crate::{a, b::C}`.
fn referenced_modules(source: &str) -> Vec<String> {
    let code = Vec::from_iter(source.lines().filter(|line| !line.trim_start().starts_with("//"))).join("\n");
    let mut paths = Vec::new();
    for rest in code.split("crate::").skip(1) {
        let Some(group) = rest.strip_prefix('{') else {
            paths.push(rest);
            continue;
        };
        paths.push(group);
        let mut depth = 0;
        for (index, c) in group.char_indices() {
            match c {
                '{' => depth += 1,
                '}' if depth == 0 => break,
                '}' => depth -= 1,
                ',' if depth == 0 => paths.push(&group[index + 1..]),
                _ => {}
            }
        }
    }
    let first_segment = |path: &str| -> String {
        path.trim_start().chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
    };
    paths.into_iter().map(first_segment).filter(|name| !name.is_empty()).collect()
}

/// Repeatedly removes modules with no remaining dependencies. Any that are left are in a cycle or depend on
/// one.
fn find_cycle(mut graph: BTreeMap<String, BTreeSet<String>>) -> Option<Finding> {
    loop {
        let remaining: BTreeSet<String> = graph.keys().cloned().collect();
        graph.retain(|_, dependencies| !dependencies.is_disjoint(&remaining));
        if graph.len() == remaining.len() {
            break;
        }
    }
    let names = graph.into_keys().collect::<Vec<_>>().join(", ");
    let message = format!("these modules are in a dependency cycle or depend on one: {names}");
    (!names.is_empty()).then(|| Finding { file: "src/main.rs".to_owned(), line: 1, message })
}

fn parse_manifest(package: &Value) -> Manifest {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let path = text(&package["manifest_path"]);
    let root_prefix = format!("{}/", root().display());
    let entries = package["dependencies"].as_array().into_iter().flatten();
    Manifest {
        name: text(&package["name"]),
        file: path.strip_prefix(&root_prefix).unwrap_or(&path).to_owned(),
        dependencies: entries
            .filter(|entry| entry["kind"] != "dev")
            .map(|entry| text(&entry["name"]))
            .collect(),
    }
}

fn check_manifests(manifests: &[Manifest]) -> Vec<Finding> {
    let rules: BTreeMap<_, _> = ALLOWED_DEPENDENCIES.iter().copied().collect();
    let mut findings = Vec::new();
    for manifest in manifests {
        let mut report = |message: String| {
            findings.push(Finding { file: manifest.file.clone(), line: 1, message });
        };
        let Some(allowed) = rules.get(manifest.name.as_str()) else {
            report(format!(
                "add {} to the dependency table in xtask/src/tidy/dependencies.rs",
                manifest.name
            ));
            continue;
        };
        for dependency in &manifest.dependencies {
            let dependency = dependency.as_str();
            let in_workspace = rules.contains_key(dependency);
            if in_workspace && !allowed.contains(&dependency) {
                report(format!("{} must not depend on {dependency}; see ARCHITECTURE.md", manifest.name));
            }
            if manifest.file.starts_with("crates/") && BROWSER_CRATES.contains(&dependency) {
                report(format!("{} must not depend on {dependency}, which is browser-only", manifest.name));
            }
        }
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finding_count(name: &str, file: &str, depends_on: &[&str]) -> usize {
        let dependencies = depends_on.iter().map(|name| (*name).to_owned()).collect();
        check_manifests(&[Manifest { name: name.to_owned(), file: file.to_owned(), dependencies }]).len()
    }

    #[test]
    fn rejects_upward_dependencies() {
        assert_eq!(finding_count("faultline-sim", "crates/sim/Cargo.toml", &["serde", "faultline-model"]), 0);
        assert_eq!(finding_count("faultline-model", "crates/model/Cargo.toml", &["faultline-sim"]), 1);
        assert_eq!(finding_count("faultline-sim", "crates/sim/Cargo.toml", &["faultline-protocols"]), 1);
        assert_eq!(finding_count("faultline-course", "crates/course/Cargo.toml", &["faultline"]), 1);
    }

    #[test]
    fn only_the_app_may_use_browser_crates() {
        assert_eq!(finding_count("faultline-sim", "crates/sim/Cargo.toml", &["web-sys"]), 1);
        assert_eq!(finding_count("faultline", "Cargo.toml", &["web-sys", "leptos"]), 0);
    }

    #[test]
    fn finds_modules_in_grouped_imports() {
        let code = "
            use crate::ui::*;
            use crate::{lab, language as locale};
            use crate::{
                session::{Feature, clock::{Speed, Tick}},
                // crate::commented, out
                stage::Stage,
            };
            fn open() { crate::visit::save(first, second) }";
        assert_eq!(referenced_modules(code), ["ui", "lab", "language", "session", "stage", "visit"]);
    }

    #[test]
    fn detects_module_cycles() {
        let graph = |edges: &[(&str, &str)]| {
            let mut graph = BTreeMap::<String, BTreeSet<String>>::new();
            for (from, to) in edges {
                graph.entry((*from).to_owned()).or_default().insert((*to).to_owned());
                graph.entry((*to).to_owned()).or_default();
            }
            graph
        };
        assert_eq!(
            find_cycle(graph(&[("stage", "faults"), ("faults", "session"), ("stage", "session")])),
            None
        );
        let found = find_cycle(graph(&[
            ("stage", "faults"),
            ("faults", "plan"),
            ("plan", "stage"),
            ("plan", "session"),
        ]));
        assert!(found.unwrap().message.ends_with("one: faults, plan, stage"));
    }

    #[test]
    fn rejects_unlisted_crates() {
        assert_eq!(finding_count("faultline-new", "crates/new/Cargo.toml", &[]), 1);
    }
}
