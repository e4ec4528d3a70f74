//! Finds the browsers for the end-to-end tests, and installs them where that's possible without a prompt.
//!
//! Chromium is required. Firefox and WebKit are optional, and their tests are skipped if they're missing.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};

use super::report_installing;
use crate::shell::{capture, in_ci, program, root, run, version_of, which};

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

/// The browsers that aren't on `PATH`, relative to a directory of applications on macOS or Windows.
const CHROME_APPS: &[&str] = &[
    "Google Chrome.app/Contents/MacOS/Google Chrome",
    "Chromium.app/Contents/MacOS/Chromium",
    "Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
    r"Google\Chrome\Application\chrome.exe",
    r"Microsoft\Edge\Application\msedge.exe",
];
const FIREFOX_APPS: &[&str] = &["Firefox.app/Contents/MacOS/firefox", r"Mozilla Firefox\firefox.exe"];

/// Returns the path to Chrome, Chromium or Edge.
pub fn chrome() -> Option<PathBuf> {
    let configured = std::env::var_os(CHROME_VAR).map(PathBuf::from).filter(|path| path.is_file());
    configured
        .or_else(|| find_browser(CHROME_NAMES, CHROME_APPS))
        .or_else(|| playwright_chromium().filter(|path| starts(path)))
}

/// Returns the first browser that works, among the `names` on `PATH` and the installed `apps`.
fn find_browser(names: &[&str], apps: &[&str]) -> Option<PathBuf> {
    let windows = ["ProgramFiles", "ProgramFiles(x86)", "LocalAppData"]
        .map(|it| std::env::var_os(it).map(PathBuf::from));
    let macos =
        [Some(PathBuf::from("/Applications")), std::env::home_dir().map(|home| home.join("Applications"))];
    let installed =
        apps.iter().flat_map(|app| windows.iter().chain(&macos).flatten().map(move |dir| dir.join(app)));
    names.iter().copied().filter_map(which).chain(installed).find(|path| path.is_file() && starts(path))
}

/// Returns `false` if a browser lacks a library, or is one of Ubuntu's stubs that only say how to install the snap.
fn starts(browser: &Path) -> bool {
    // On Windows, `--version` opens a window.
    cfg!(windows) || version_of(browser).is_some()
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
    // Unlike Playwright's download, a package brings the libraries that it needs. Ubuntu has only a snap.
    if may_use_apt()
        && let Err(error) = apt_install(&[HEADLESS_SHELL])
    {
        println!("  couldn't install it with apt: {error:#}");
    }
    if chrome().is_some() {
        return Ok(());
    }
    let remedy = format!("install Chrome, Chromium or Edge, or set {CHROME_VAR} to its path");
    let mut download = program("playwright");
    download.args(["install", "--no-shell", "chromium"]).args(may_use_apt().then_some("--with-deps"));
    run(&mut download).with_context(|| format!("couldn't download a browser; {remedy}"))?;
    ensure!(
        chrome().is_some(),
        "the downloaded browser doesn't start; run `npx playwright install-deps chromium` in e2e/, {remedy}"
    );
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
            Engine::Firefox => configured.or_else(|| find_browser(&["firefox-esr", "firefox"], FIREFOX_APPS)),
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

/// Returns `true` if we may install system packages. That `sudo` needs no password right now isn't a user's consent.
pub fn may_use_apt() -> bool {
    which("apt-get").is_some() && (is_root() || in_ci())
}

fn is_root() -> bool {
    capture(program("id").arg("-u")).is_some_and(|id| id == "0")
}

fn apt_install(packages: &[&str]) -> Result<()> {
    ensure!(may_use_apt(), "packages are only installed with apt, as root or in CI");
    let is_root = is_root();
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
