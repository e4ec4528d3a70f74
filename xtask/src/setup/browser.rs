//! Finds the browsers for the end-to-end tests, and installs them where that's possible without a prompt.
//!
//! Chromium is required. Firefox and WebKit are optional, and their tests are skipped if they're missing.

use std::path::PathBuf;

use anyhow::{Context, Result, bail, ensure};

use super::report_installing;
use crate::shell::{capture, program, root, run, which};

/// The environment variable that overrides the path to Chrome.
const CHROME_VAR: &str = "FAULTLINE_CHROME";

/// A headless-only build of Chromium, which runs the tests about twice as fast.
const HEADLESS_SHELL: &str = "chromium-headless-shell";

const CHROME_NAMES: &[&str] = &[
    HEADLESS_SHELL,
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "chrome",
    "msedge",
];

const MACOS_CHROME: &str = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";
const MACOS_FIREFOX: &str = "/Applications/Firefox.app/Contents/MacOS/firefox";

/// Returns the path to Chrome or Chromium.
pub fn chrome() -> Option<PathBuf> {
    let configured = std::env::var_os(CHROME_VAR).map(PathBuf::from);
    let on_path = || CHROME_NAMES.iter().find_map(|name| which(name));
    let candidate = configured.or_else(on_path).or_else(|| Some(PathBuf::from(MACOS_CHROME)));
    candidate.filter(|path| path.is_file()).or_else(playwright_chromium)
}

/// Returns the Chromium that `playwright install` put in the user's cache.
fn playwright_chromium() -> Option<PathBuf> {
    const SCRIPT: &str =
        "import('playwright-core').then(p => console.log(p.default.chromium.executablePath()))";
    let path = capture(program("node").current_dir(root().join("e2e")).args(["-e", SCRIPT]))?;
    Some(PathBuf::from(path)).filter(|path| path.is_file())
}

/// Installs Chromium unless a compatible browser is found.
pub fn ensure_chrome() -> Result<()> {
    check_path_var(CHROME_VAR)?;
    if chrome().is_some() {
        return Ok(());
    }
    report_installing("Chromium", "for the end-to-end tests");
    if let Err(error) = apt_install(&[HEADLESS_SHELL]).or_else(|_| apt_install(&["chromium"])) {
        println!("  couldn't install it with apt: {error:#}");
    }
    if chrome().is_none() {
        run(program("npx").current_dir(root().join("e2e")).args(["playwright", "install", "chromium"]))
            .with_context(|| {
                format!(
                    "couldn't install a browser; install Chrome or Chromium, or set {CHROME_VAR} to its path"
                )
            })?;
    }
    Ok(())
}

/// An optional browser engine for the smoke tests in `e2e/engines`.
#[derive(Clone, Copy)]
pub enum Engine {
    Firefox,
    WebKit,
}

impl Engine {
    /// Returns the display name.
    pub fn name(self) -> &'static str {
        match self {
            Engine::Firefox => "Firefox",
            Engine::WebKit => "WebKit",
        }
    }

    /// Returns the environment variable that overrides the path to the executable.
    pub fn path_var(self) -> &'static str {
        match self {
            Engine::Firefox => "FAULTLINE_FIREFOX",
            Engine::WebKit => "FAULTLINE_WEBKIT_DRIVER",
        }
    }

    fn debian_packages(self) -> &'static [&'static str] {
        match self {
            Engine::Firefox => &["firefox-esr"],
            Engine::WebKit => &["webkit2gtk-driver", "xvfb"],
        }
    }

    /// Returns the executable that the tests launch: Firefox itself, or WebKitGTK's WebDriver server.
    pub fn find(self) -> Option<PathBuf> {
        let configured = std::env::var_os(self.path_var()).map(PathBuf::from);
        match self {
            Engine::Firefox => {
                let candidates = [which("firefox-esr"), which("firefox"), Some(PathBuf::from(MACOS_FIREFOX))];
                // On Ubuntu, `firefox` can be a stub that only prints how to install the snap.
                let works = |path: &PathBuf| capture(program(path).arg("--version")).is_some();
                configured.or_else(|| candidates.into_iter().flatten().find(works))
            }
            // WebKitGTK has no headless mode, so it also needs a virtual display.
            Engine::WebKit => which("Xvfb").and(configured.or_else(|| which("WebKitWebDriver"))),
        }
    }

    /// Returns a message that explains how to get the engine.
    pub fn install_hint(self) -> String {
        let (name, packages) = (self.name(), self.debian_packages().join(" "));
        format!("{name} isn't installed (on Debian: apt-get install {packages}; or set {})", self.path_var())
    }

    /// Tries to install the engine if it's missing. A failed installation is reported but isn't an error.
    pub(super) fn try_install(self) -> Result<()> {
        check_path_var(self.path_var())?;
        if self.find().is_some() {
            return Ok(());
        }
        report_installing(self.name(), "for the cross-browser smoke tests");
        if let Err(error) = apt_install(self.debian_packages()) {
            println!("  couldn't install it, so the {} tests will be skipped: {error:#}", self.name());
        }
        Ok(())
    }
}

/// Fails if the environment variable `name` is set to anything but the path of a file.
fn check_path_var(name: &str) -> Result<()> {
    match std::env::var_os(name).map(PathBuf::from) {
        Some(path) if !path.is_file() => bail!("{name} is set to {}, which isn't a file", path.display()),
        _ => Ok(()),
    }
}

fn apt_install(packages: &[&str]) -> Result<()> {
    ensure!(which("apt-get").is_some(), "apt-get isn't available");
    let is_root = capture(program("id").arg("-u")).is_some_and(|id| id == "0");
    ensure!(
        is_root || capture(program("sudo").args(["-n", "true"])).is_some(),
        "installing packages requires root or passwordless sudo"
    );
    let apt_get = || {
        let mut command = program(if is_root { "apt-get" } else { "sudo" });
        if !is_root {
            command.args(["-n", "apt-get"]);
        }
        command.env("DEBIAN_FRONTEND", "noninteractive");
        command
    };
    run(apt_get().args(["update", "-qq"]))?;
    run(apt_get().args(["install", "-y", "-qq", "--no-install-recommends"]).args(packages))
}
