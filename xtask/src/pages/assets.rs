//! Files that every page shares, named by their content so that a host may cache them for ever.

use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

const OPEN: &str = "<script type=\"module\">";
const CLOSE: &str = "</script>";

/// Moves Trunk's inline module into `start-<hash>.js` at the top of the site. Its imports begin
/// with `./`, which in a file means "beside this file", so they keep working at any depth. `first` stands
/// before it, `more` behind it.
pub fn move_inline_script(html: &str, dist: &Path, first: &str, more: &str) -> Result<String> {
    let (before, rest) = html.split_once(OPEN).context("Trunk wrote no inline module script")?;
    let (script, after) = rest.split_once(CLOSE).context("the inline script has no end")?;
    ensure!(!after.contains(OPEN), "Trunk wrote more than one inline script");
    // A worker runs the same file, and has no window.
    let script = first.to_owned() + &script.trim_start().replace("window.", "globalThis.") + more;
    let name = hashed("start", "js", &script);
    fs::write(dist.join(&name), script)?;
    Ok(format!("{before}<script type=\"module\" src=\"{name}\">{CLOSE}{after}"))
}

/// Joins the `wanted` of `style/*.css` into `<stem>-<hash>.css` and returns its name: the tokens first, then by
/// file name. Addresses in it are relative to the site's top, such as `url("assets/a.woff2")`.
pub fn join_styles(folder: &Path, dist: &Path, stem: &str, wanted: impl Fn(&str) -> bool) -> Result<String> {
    let mut files = files(folder, "css")?;
    files.retain(|path| wanted(&path.file_stem().unwrap_or_default().to_string_lossy()));
    files.sort_by_key(|path| !path.ends_with("tokens.css"));
    let mut all = String::new();
    for path in files {
        let css = fs::read_to_string(&path)?;
        ensure!(
            !css.contains("@import"),
            "{}: every file in style/ is in the page already, without @import",
            path.display()
        );
        all.push_str(&css);
        all.push('\n');
    }
    let name = hashed(stem, "css", &all);
    fs::write(dist.join(&name), all)?;
    Ok(name)
}

/// The folder's files of that kind, by name.
pub fn files(folder: &Path, kind: &str) -> Result<Vec<PathBuf>> {
    let mut files: Vec<_> = fs::read_dir(folder)
        .with_context(|| format!("no folder {}", folder.display()))?
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == kind))
        .collect();
    files.sort();
    Ok(files)
}

/// Makes Trunk's start script load the module `handler` (`scripts/failure.js`) if the app fails to start.
pub fn catch_start_failure(html: &str, handler: &str) -> Result<String> {
    let (before, rest) = html.split_once("await init(").context("Trunk's start script doesn't call init")?;
    let (arguments, after) = rest.split_once(");").context("the call to init has no end")?;
    let catch = format!("async (error) => (await import(\"./{handler}\")).reportStartFailure(error)");
    Ok(format!("{before}await init({arguments}).catch({catch});{after}"))
}

/// Copies `script` to `dist` as `<stem>-<hash>.js` and returns that name.
pub fn name_script(script: &Path, dist: &Path) -> Result<String> {
    let content = fs::read_to_string(script).with_context(|| format!("no file {}", script.display()))?;
    let stem = script.file_stem().unwrap_or_default().to_string_lossy();
    let name = hashed(&stem, "js", &content);
    fs::write(dist.join(&name), content)?;
    Ok(name)
}

/// A file's name with what it says of its content.
pub fn hashed(stem: &str, extension: &str, content: &str) -> String {
    format!("{stem}-{}.{extension}", hash(content.as_bytes()))
}

/// What a file's name says of its content.
pub fn hash(content: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(content);
    format!("{:016x}", hasher.finish())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn start_failures_reach_the_handler() {
        let script = catch_start_failure("const wasm = await init({ path: 'a' });\nnext();", "f.js").unwrap();
        assert!(script.starts_with("const wasm = await init({ path: 'a' }).catch("), "{script}");
        assert!(script.ends_with("import(\"./f.js\")).reportStartFailure(error));\nnext();"), "{script}");
        assert!(catch_start_failure("next();", "f.js").is_err());
    }

    #[test]
    fn the_inline_script_becomes_a_file() {
        let dist = std::env::temp_dir().join(format!("faultline-assets-{}", std::process::id()));
        fs::create_dir_all(&dist).unwrap();
        let html = format!("<head>{OPEN}\nimport init from './a.js';window.b = init;{CLOSE}</head>");
        let moved = move_inline_script(&html, &dist, "first;", "more").unwrap();
        let name = moved.split('"').nth(3).unwrap();
        assert_eq!(moved, format!("<head><script type=\"module\" src=\"{name}\"></script></head>"));
        assert_eq!(
            fs::read_to_string(dist.join(name)).unwrap(),
            "first;import init from './a.js';globalThis.b = init;more"
        );
        assert!(move_inline_script("<head></head>", &dist, "", "").is_err());
        fs::remove_dir_all(dist).unwrap();
    }
}
