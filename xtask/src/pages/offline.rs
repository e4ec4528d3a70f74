//! Generates the service worker that makes visited pages available offline.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Context, Result};
use serde_json::json;

/// The service worker's file name. It isn't hashed, because browsers poll this URL for updates.
const FILE_NAME: &str = "sw.js";

/// The typeface. It is cached by name across versions, so a changed font needs a new file name.
const FONT: &str = "assets/fonts/figtree.woff2";

/// The service worker for development builds. It unregisters any worker left by a release build, which
/// would otherwise serve stale files.
const UNREGISTER_SCRIPT: &str = "addEventListener('install', () => skipWaiting());\n\
    addEventListener('activate', (event) => event.waitUntil(registration.unregister()));\n";

/// Returns the start-script snippet that registers the service worker. It waits a few seconds so as not to
/// compete with the page's own downloads, and skips iframes, where storage may be blocked.
pub fn registration() -> String {
    format!(
        "if (globalThis.document && top === window && navigator.serviceWorker) \
         setTimeout(() => navigator.serviceWorker.register(\"{FILE_NAME}\").catch(() => {{}}), 4000);\n"
    )
}

/// Writes the service worker to `dist`. `cache_version` must change whenever any file
/// does. `lab_files` are cached only for visitors of the code lab.
pub fn write(
    script: &Path,
    dist: &Path,
    release: bool,
    cache_version: &str,
    lab_files: &[String],
) -> Result<()> {
    let content = if release {
        let source =
            fs::read_to_string(script).with_context(|| format!("cannot read {}", script.display()))?;
        format!(
            "const CACHE_VERSION = \"{cache_version}\";\nconst SITE = {};\n{source}",
            build_manifest(dist, lab_files)?
        )
    } else {
        UNREGISTER_SCRIPT.to_owned()
    };
    fs::write(dist.join(FILE_NAME), content)?;
    Ok(())
}

/// Lists the files shared by all pages, and the start script, whose hashed name identifies the build.
fn build_manifest(dist: &Path, lab_files: &[String]) -> Result<serde_json::Value> {
    let is_shared = |name: &String| [".js", ".wasm", ".css"].iter().any(|suffix| name.ends_with(suffix));
    let names = list_names(dist)?.into_iter();
    let mut files: Vec<String> =
        names.filter(is_shared).filter(|name| name != FILE_NAME && !lab_files.contains(name)).collect();
    files.push(FONT.to_owned());
    let start = files.iter().find(|name| name.starts_with("start-")).context("no start script found")?;
    let (catalogs, modules) = (list_paths(dist, "locales")?, list_paths(dist, "modules")?);
    Ok(json!({ "catalogs": catalogs, "files": files, "lab": lab_files, "modules": modules, "start": start }))
}

/// Returns the sorted paths of the files in `directory`, relative to `dist`.
fn list_paths(dist: &Path, directory: &str) -> Result<Vec<String>> {
    Ok(list_names(&dist.join(directory))?.iter().map(|name| format!("{directory}/{name}")).collect())
}

/// Returns the sorted names of the entries in `directory`. A missing directory counts as empty.
fn list_names(directory: &Path) -> Result<Vec<String>> {
    let context = || format!("cannot read {}", directory.display());
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(vec![]),
        result => result.with_context(context)?,
    };
    let mut names = vec![];
    for entry in entries {
        names.push(entry.with_context(context)?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_release_builds_get_a_caching_worker() -> Result<()> {
        let dist = std::env::temp_dir().join(format!("faultline-offline-{}", std::process::id()));
        fs::create_dir_all(dist.join("modules"))?;
        for name in [
            "app-1.js",
            "lab-6.wasm",
            "raft-2.wasm",
            "start-3.js",
            "style-4.css",
            "index.html",
            "modules/editor-5.js",
        ] {
            fs::write(dist.join(name), "work();\n")?;
        }
        let generate = |release| {
            write(&dist.join("app-1.js"), &dist, release, "e5", &["lab-6.wasm".to_owned()])
                .and_then(|()| Ok(fs::read_to_string(dist.join(FILE_NAME))?))
        };
        let files = r#"{"catalogs":[],"files":["app-1.js","raft-2.wasm","start-3.js","style-4.css","assets/fonts/figtree.woff2"],"lab":["lab-6.wasm"],"modules":["modules/editor-5.js"],"start":"start-3.js"}"#;
        // The second pass finds the first one's `sw.js` in `dist`, and must leave it out of the manifest.
        for _ in 0..2 {
            assert_eq!(
                generate(true)?,
                format!("const CACHE_VERSION = \"e5\";\nconst SITE = {files};\nwork();\n")
            );
        }
        assert!(generate(false)?.contains("unregister") && !generate(false)?.contains("SITE"));
        fs::remove_dir_all(dist)?;
        Ok(())
    }
}
