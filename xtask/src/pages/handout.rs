//! Bundles `scripts/handout/` into the script that exports lessons as single files and SCORM packages.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use xtask::files::list_files;

use super::assets::hashed_name;

/// Writes `handout-<hash>.js` and returns its file name. The app and its styles must already be in `dist`.
/// `protocols` identifies the protocol chunks, so that a handout can omit those it doesn't use. No
/// handout includes the files in `omitted`.
pub fn write(
    source_dir: &Path,
    dist: &Path,
    style: &str,
    protocols: &[&str],
    omitted: &[String],
) -> Result<String> {
    let manifest = build_manifest(dist, style, protocols, omitted)?;
    let mut script = format!("const SITE = {manifest};\n");
    for file in list_files(source_dir, "js")? {
        script.push_str(&fs::read_to_string(&file)?);
    }
    let name = hashed_name("handout", "js", &script);
    fs::write(dist.join(&name), script)?;
    Ok(name)
}

/// Returns the start-script snippet that loads the handout script on first use.
pub fn loader(name: &str) -> String {
    format!("globalThis.handOut = async (...what) => (await import(\"./{name}\")).handOut(...what);\n")
}

/// Lists the app's scripts and WebAssembly modules, and identifies the entry point of each kind.
fn build_manifest(
    dist: &Path,
    style: &str,
    protocols: &[&str],
    omitted: &[String],
) -> Result<serde_json::Value> {
    let mut names: Vec<String> = fs::read_dir(dist)?
        .filter_map(|entry| Some(entry.ok()?.file_name().to_string_lossy().into_owned()))
        .collect();
    names.retain(|name| !omitted.contains(name));
    names.sort();
    let with_suffix =
        |suffix: &str| -> Vec<&String> { names.iter().filter(|name| name.ends_with(suffix)).collect() };
    let (scripts, wasm_files) = (with_suffix(".js"), with_suffix(".wasm"));
    let main_bundle =
        wasm_files.iter().find(|name| name.ends_with("_bg.wasm")).context("no main bundle found")?;
    let script = main_bundle.replace("_bg.wasm", ".js");
    ensure!(scripts.contains(&&script), "{main_bundle} has no JavaScript bindings");
    Ok(json!({
        "script": script, "program": main_bundle, "scripts": scripts, "programs": wasm_files, "style": style,
        "protocols": protocols,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn script_starts_with_the_manifest() -> Result<()> {
        let dist = std::env::temp_dir().join(format!("faultline-handout-{}", std::process::id()));
        let source_dir = dist.join("source");
        fs::create_dir_all(&source_dir)?;
        fs::write(source_dir.join("b.js"), "two\n")?;
        fs::write(source_dir.join("a.js"), "one\n")?;
        assert!(write(&source_dir, &dist, "s.css", &["raft"], &[]).is_err(), "the main bundle is missing");
        for name in ["app-1.js", "app-1_bg.wasm", "chunks-1.js", "raft-2.wasm"] {
            fs::write(dist.join(name), "")?;
        }
        let script = fs::read_to_string(dist.join(write(&source_dir, &dist, "s.css", &["raft"], &[])?))?;
        let (site, rest) = script.split_once(";\n").context("no manifest line")?;
        let site: serde_json::Value = serde_json::from_str(site.trim_start_matches("const SITE = "))?;
        assert_eq!(site["script"], "app-1.js");
        assert_eq!(site["program"], "app-1_bg.wasm");
        assert_eq!(site["scripts"], json!(["app-1.js", "chunks-1.js"]));
        assert_eq!(site["programs"], json!(["app-1_bg.wasm", "raft-2.wasm"]));
        assert_eq!(site["protocols"], json!(["raft"]));
        assert_eq!(rest, "one\ntwo\n");
        fs::remove_dir_all(dist)?;
        Ok(())
    }
}
