//! The two ways to run Trunk. Either `cargo xtask` calls it between its own steps, or the user starts it, and its hooks
//! call those same steps.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use xtask::files::walk;

use super::{app_dir, compile, enable_splitting, generator, prepare, stages};
use crate::pages::{Content, with_head};
use crate::progress::Progress;
use crate::shell::{self, program, root, target_dir, tools_dir};

/// The line in `Trunk.toml` after which the settings are only for plain Trunk.
const END_OF_SHARED_SETTINGS: &str = "# `cargo xtask` uses only the settings above this line";

/// The number of a build's stages that come before Trunk's own work.
const PRE_BUILD_STAGES: usize = 2;

/// The file for the script with which `trunk serve` reloads pages and shows errors.
const RELOAD_SCRIPT: &str = "trunk-reload.js";

/// A stage of Trunk's pipeline.
#[derive(Clone, Copy, clap::ValueEnum)]
pub enum Hook {
    /// Install the npm packages, and compile the app together with the page generator
    PreBuild,
    /// Generate the site in Trunk's staging directory
    PostBuild,
}

/// Runs Trunk on the compiled app. It's offline, so that it cannot download an unpinned tool.
pub(super) fn run(release: bool) -> Result<()> {
    // Trunk has no flag to skip hooks, and their `cargo xtask` would wait for any native build to release its lock.
    let (settings, config) = (fs::read_to_string(root().join("Trunk.toml"))?, tools_dir().join("Trunk.toml"));
    let (shared, _) =
        settings.split_once(END_OF_SHARED_SETTINGS).context("Trunk.toml has lost its dividing line")?;
    fs::create_dir_all(tools_dir())?;
    fs::write(&config, shared)?;

    let mut command = program("trunk");
    command.args(["build", "--log", "warn", "--offline", "true", "--config"]).arg(config);
    command.arg("--dist").arg(app_dir(release)).arg(root().join("index.html"));
    if release {
        enable_splitting(command.arg("--release"));
    }
    // Trunk runs Cargo beside its configuration, where a relative path would mean something else.
    command.env("CARGO_TARGET_DIR", target_dir());
    // A Trunk backtrace would only bury the compiler's error.
    command.env("RUST_BACKTRACE", "0");
    // Trunk parses NO_COLOR as a boolean and rejects the conventional value 1.
    if std::env::var_os("NO_COLOR").is_some() {
        command.env("NO_COLOR", "true");
    }
    shell::run(&mut command)
}

/// Runs `cargo xtask trunk-hook`. Fails unless Trunk has started it.
pub fn run_hook(hook: Hook) -> Result<()> {
    let variable =
        |name| std::env::var(name).with_context(|| format!("only Trunk runs this, and sets {name}"));
    let release = variable("TRUNK_PROFILE")? == "release";
    match hook {
        Hook::PreBuild => {
            let progress = Progress::start(&stages(release)[..PRE_BUILD_STAGES]);
            prepare()?;
            progress.next_stage();
            compile::run(release, false, &progress, || ())
        }
        Hook::PostBuild => finish_site(
            &PathBuf::from(variable("TRUNK_STAGING_DIR")?),
            release,
            &variable("TRUNK_PUBLIC_URL")?,
        ),
    }
}

fn finish_site(staging: &Path, release: bool, public_url: &str) -> Result<()> {
    println!("Generating the pages");
    let index = staging.join("index.html");
    // Each page gets a relative base, which works under any `--public-url`.
    let base = |url: &str| format!("<base href=\"{url}\"");
    let mut html = fs::read_to_string(&index)?.replace(&base(public_url), &base("./"));
    let reload_script = take_reload_script(&mut html);
    fs::write(index, html)?;
    Content::generate(staging, &generator(release), release)?.finish(staging, None)?;

    let Some(script) = reload_script else { return Ok(()) };
    fs::write(staging.join(RELOAD_SCRIPT), script)?;
    let tag = format!("<script defer src=\"{RELOAD_SCRIPT}\"></script>");
    for page in walk(staging)?.iter().filter(|file| file.ends_with("index.html")) {
        fs::write(page, with_head(&fs::read_to_string(page)?, &tag)?)?;
    }
    Ok(())
}

/// Removes the script that `trunk serve` inlines, which the Content Security Policy would block, and returns its code.
/// Trunk fills in its placeholders only in HTML, so they're replaced with expressions.
fn take_reload_script(html: &mut String) -> Option<String> {
    let (before, rest) = html.rsplit_once("<script>")?;
    let (script, after) = rest.split_once("</script>")?;
    let script = script
        .replace("'{{__TRUNK_ADDRESS__}}'", "location.host")
        .replace("'{{__TRUNK_WS_BASE__}}'", "new URL(document.baseURI).pathname");
    *html = format!("{before}{after}");
    Some(script)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn takes_only_the_reload_script() {
        let start = "<script type=\"module\">init();</script>";
        let mut html = format!("{start}<script>connect('{{{{__TRUNK_ADDRESS__}}}}');</script></body>");
        assert_eq!(take_reload_script(&mut html).as_deref(), Some("connect(location.host);"));
        assert_eq!(take_reload_script(&mut html), None);
        assert_eq!(html, format!("{start}</body>"));
    }
}
