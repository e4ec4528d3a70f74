//! Assets shared by all pages. File names include a content hash, so they can be cached indefinitely.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use xtask::files::{hash, list_files};

const SCRIPT_OPEN: &str = "<script type=\"module\">";
const SCRIPT_CLOSE: &str = "</script>";

/// Moves Trunk's inline module to `start-<hash>.js` at the site root, between `prefix` and `suffix`, and
/// returns the updated HTML. Its `./` imports then resolve against that file, so they work at any page depth.
pub fn move_inline_script(html: &str, dist: &Path, prefix: &str, suffix: &str) -> Result<String> {
    let (before, rest) = html.split_once(SCRIPT_OPEN).context("Trunk wrote no inline module script")?;
    let (script, after) = rest.split_once(SCRIPT_CLOSE).context("unterminated inline script")?;
    ensure!(!after.contains(SCRIPT_OPEN), "Trunk wrote more than one inline script");
    // Web workers run the same file and have no `window`.
    let script = prefix.to_owned() + &script.trim_start().replace("window.", "globalThis.") + suffix;
    let name = hashed_name("start", "js", &script);
    fs::write(dist.join(&name), script)?;
    Ok(format!("{before}<script type=\"module\" src=\"{name}\">{SCRIPT_CLOSE}{after}"))
}

/// Concatenates the stylesheets selected by `include` into `<stem>-<hash>.css` and returns the file name.
///
/// `tokens.css` comes first, and the rest are sorted by name. URLs in the stylesheets must be relative to the
/// site root, as in `url("assets/a.woff2")`.
pub fn bundle_styles(dir: &Path, dist: &Path, stem: &str, include: impl Fn(&str) -> bool) -> Result<String> {
    let mut files = list_files(dir, "css")?;
    files.retain(|path| include(&path.file_stem().unwrap_or_default().to_string_lossy()));
    files.sort_by_key(|path| !path.ends_with("tokens.css"));
    let mut bundle = String::new();
    for path in files {
        let css = fs::read_to_string(&path)?;
        ensure!(
            !css.contains("@import"),
            "{}: @import is not allowed, because all files in style/ are bundled",
            path.display()
        );
        bundle.push_str(&css);
        bundle.push('\n');
    }
    let name = hashed_name(stem, "css", &bundle);
    fs::write(dist.join(&name), bundle)?;
    Ok(name)
}

/// Makes Trunk's start script load the module `handler` (`scripts/failure.js`) if the app fails to start.
pub fn catch_start_failure(html: &str, handler: &str) -> Result<String> {
    let (before, rest) = html.split_once("await init(").context("Trunk's start script doesn't call init")?;
    let (arguments, after) = rest.split_once(");").context("unterminated call to init")?;
    let catch = format!("async (error) => (await import(\"./{handler}\")).reportStartFailure(error)");
    Ok(format!("{before}await init({arguments}).catch({catch});{after}"))
}

/// Makes wasm-bindgen's script in `dist` show every exception that enters or leaves the app to `scripts/visit.js`.
/// Otherwise a trap would go unnoticed whenever something catches it, such as a caller of `window.faultline`.
pub fn report_caught_traps(dist: &Path) -> Result<()> {
    let is_bindings = |path: &PathBuf| {
        path.file_name().is_some_and(|name| name.to_string_lossy().starts_with("faultline-app-"))
    };
    let path = list_files(dist, "js")?.into_iter().find(is_bindings).context("no bindings found")?;
    Ok(fs::write(&path, with_trap_checks(fs::read_to_string(&path)?)?)?)
}

fn with_trap_checks(mut script: String) -> Result<String> {
    const CHECK: &str = "} catch (e) { globalThis.faultlineVisit?.check(e);";
    let rethrow = format!("{CHECK} throw e; }} finally {{");
    for (function, old, new) in [
        ("handleError", "} catch (e) {", CHECK),
        ("makeClosure", "} finally {", &rethrow),
        ("makeMutClosure", "} finally {", &rethrow),
    ] {
        let error = || format!("wasm-bindgen's script has no `{old}` in {function}");
        let start = script.find(&format!("function {function}(")).with_context(error)?;
        let body = script[start..].split("\n}").next().unwrap_or_default();
        let index = start + body.find(old).with_context(error)?;
        script.replace_range(index..index + old.len(), new);
    }
    Ok(script)
}

/// Copies `script` to `dist` as `<stem>-<hash>.js` and returns that name.
pub fn copy_script(script: &Path, dist: &Path) -> Result<String> {
    let content =
        fs::read_to_string(script).with_context(|| format!("failed to read {}", script.display()))?;
    write_script(&script.file_stem().unwrap_or_default().to_string_lossy(), &content, dist)
}

/// Writes `content` to `dist` as `<stem>-<hash>.js` and returns that name.
pub fn write_script(stem: &str, content: &str, dist: &Path) -> Result<String> {
    let name = hashed_name(stem, "js", content);
    fs::write(dist.join(&name), content)?;
    Ok(name)
}

/// Returns the file name `<stem>-<hash>.<extension>` for `content`.
pub fn hashed_name(stem: &str, extension: &str, content: &str) -> String {
    format!("{stem}-{}.{extension}", hash(content.as_bytes()))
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
    fn bindings_check_every_exception() {
        let function =
            |name: &str, clause: &str| format!("function {name}(f) {{\n  try {{ f(); }} {clause} {{}}\n}}\n");
        let closures = function("makeClosure", "finally") + &function("makeMutClosure", "finally");
        let script = with_trap_checks(function("handleError", "catch (e)") + &closures).unwrap();
        assert_eq!((script.matches("check(e);").count(), script.matches("throw e;").count()), (3, 2));
        let changed = function("handleError", "finally") + &closures + &function("other", "catch (e)");
        assert!(with_trap_checks(changed).is_err());
    }

    #[test]
    fn moves_inline_script_to_a_file() {
        let dist = std::env::temp_dir().join(format!("faultline-assets-{}", std::process::id()));
        fs::create_dir_all(&dist).unwrap();
        let html =
            format!("<head>{SCRIPT_OPEN}\nimport init from './a.js';window.b = init;{SCRIPT_CLOSE}</head>");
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
