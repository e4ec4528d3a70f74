//! Installs what the other commands need, and only that. Each step says what it does and why, does
//! nothing when the thing is there, and never asks.

mod browser;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Child;

use anyhow::{Context, Result, bail, ensure};

pub use browser::chrome;

use crate::pins;
use crate::shell::{
    EVERYTHING, ask, begin, binaryen_dir, build, cargo, find, program, root, run, target_dir, tools_dir,
};

/// Something that a command may need.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Need {
    WasmTarget,
    Trunk,
    WasmBindgen,
    NodePackages,
    WasmOpt,
    Browser,
}

/// What building the page takes.
pub const TO_BUILD: &[Need] = &[Need::WasmTarget, Need::Trunk, Need::WasmBindgen];

/// What building it for visitors takes.
pub const TO_RELEASE: &[Need] =
    &[Need::WasmTarget, Need::Trunk, Need::WasmBindgen, Need::NodePackages, Need::WasmOpt];

/// What testing everything takes.
pub const TO_TEST: &[Need] =
    &[Need::WasmTarget, Need::Trunk, Need::WasmBindgen, Need::NodePackages, Need::WasmOpt, Need::Browser];

/// `cargo xtask setup`.
pub fn everything() -> Result<()> {
    ensure(TO_TEST, || Ok(()))?;
    println!("\nReady. `cargo xtask serve` shows the page, `cargo xtask test` checks everything.");
    Ok(())
}

/// Makes sure that all of these are there. Trunk takes by far the longest, much of it on one core: when
/// it is missing, the others come while it compiles, and then what the caller has to do in any case.
pub fn ensure(needs: &[Need], meanwhile: impl FnOnce() -> Result<()>) -> Result<()> {
    println!("Setting up");
    if needs.contains(&Need::WasmTarget) {
        wasm_target()?;
    }
    let trunk = if needs.contains(&Need::Trunk) { begin_trunk()? } else { None };
    for need in needs {
        match need {
            Need::WasmTarget | Need::Trunk => {}
            Need::WasmBindgen => wasm_bindgen()?,
            Need::NodePackages => node_packages()?,
            Need::WasmOpt => wasm_opt(),
            Need::Browser => browser::ensure()?,
        }
    }
    if let Some(mut compiling) = trunk {
        meanwhile()?;
        println!("  waiting for trunk");
        let status = compiling.wait()?;
        ensure!(status.success(), "trunk could not be installed: what cargo says stands above");
    }
    Ok(())
}

fn there(what: &str) {
    println!("  {what}: already there");
}

fn missing(what: &str, why: &str) {
    println!("  {what}: installing, {why}");
}

fn wasm_target() -> Result<()> {
    const TARGET: &str = "wasm32-unknown-unknown";
    let what = "Rust's standard library for WebAssembly";
    let libs = ask(program("rustc").args(["--print", "target-libdir", "--target", TARGET]));
    if libs.is_some_and(|dir| Path::new(&dir).is_dir()) {
        there(what);
        return Ok(());
    }
    missing(what, "since the page runs as WebAssembly");
    run(program("rustup").args(["target", "add", TARGET]))
        .with_context(|| format!("add the target {TARGET} to this Rust toolchain by hand"))
}

/// Begins to install Trunk unless it is there: from conda-forge in seconds where micromamba or one of its
/// kin is at hand, else by compiling it.
fn begin_trunk() -> Result<Option<Child>> {
    let what = format!("trunk {}", pins::TRUNK);
    if says("trunk", "--version", &what) {
        there(&what);
        return Ok(None);
    }
    if let Some(mamba) = mamba() {
        missing(&what, "which builds the page, from conda-forge");
        match trunk_from_conda(&mamba) {
            Ok(()) if says("trunk", "--version", &what) => return Ok(None),
            Ok(()) => println!("  it does not run here"),
            Err(error) => println!("  not from conda-forge: {error:#}"),
        }
    }
    missing(&what, "which builds the page (400 crates, some minutes, once)");
    begin_compiling_trunk().map(Some)
}

fn trunk_from_conda(mamba: &Path) -> Result<()> {
    let folder = target_dir().join("trunk");
    from_conda(mamba, &format!("trunk={}", pins::TRUNK), &folder)?;
    put_in_tools(&folder.join("bin/trunk"))
}

/// What installs from conda-forge, where somebody has it.
fn mamba() -> Option<PathBuf> {
    ["micromamba", "mamba", "conda"].into_iter().find_map(find)
}

fn from_conda(mamba: &Path, package: &str, folder: &Path) -> Result<()> {
    let mut create = program(mamba);
    create.args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"]).arg(folder);
    run(create.arg(package))
}

/// In a folder of its own under `target`, so that an interrupted build goes on where it stopped. A debug
/// build takes a third of the time and works as well; what the defaults add is self-update and servers
/// that nobody uses here.
fn begin_compiling_trunk() -> Result<Child> {
    let versioned = format!("trunk@{}", pins::TRUNK);
    let mut command = cargo();
    command
        .args(["install", "--locked", "--debug", "--no-default-features", &versioned, "--root"])
        .arg(tools_dir())
        .arg("--target-dir")
        .arg(target_dir().join("tools-install"))
        .env("CARGO_PROFILE_DEV_DEBUG", "false");
    begin(&mut command)
}

/// Copies a program to where `program` looks first.
fn put_in_tools(built: &Path) -> Result<()> {
    let bin = tools_dir().join("bin");
    fs::create_dir_all(&bin)?;
    fs::copy(built, bin.join(built.file_name().unwrap_or_default()))
        .with_context(|| format!("cannot copy {} to .tools/bin", built.display()))?;
    Ok(())
}

/// Built from the workspace's own `tools` package and copied beside Trunk, which must find this
/// version first on PATH or it would try to download one.
fn wasm_bindgen() -> Result<()> {
    let what = format!("wasm-bindgen {}", pins::WASM_BINDGEN);
    if says("wasm-bindgen", "--version", &what) {
        there(&what);
        return Ok(());
    }
    missing(&what, "which joins WebAssembly to JavaScript (about a minute, once)");
    put_in_tools(&build("wasm-bindgen", &EVERYTHING)?)
}

/// `npm ci` unless the lock file is the one that was installed last.
fn node_packages() -> Result<()> {
    let what = "Playwright, axe, esbuild, Zopfli and wasm-opt";
    let e2e = root().join("e2e");
    let lock = fs::read(e2e.join("package-lock.json")).context("e2e/package-lock.json is missing")?;
    let stamp = e2e.join("node_modules/.installed-lock.json");
    if fs::read(&stamp).is_ok_and(|installed| installed == lock) {
        there(what);
        return Ok(());
    }
    missing(what, "which test the page and shrink its download");
    if find("npm").is_none() {
        bail!("npm is not on PATH: install Node.js 20 or newer, then run this again");
    }
    run(program("npm").current_dir(&e2e).args([
        "ci",
        "--ignore-scripts",
        "--no-audit",
        "--no-fund",
        "--loglevel=error",
    ]))?;
    fs::write(stamp, lock)?;
    Ok(())
}

/// The npm package has wasm-opt as JavaScript, which takes minutes longer over the page's many pieces.
fn wasm_opt() {
    let what = format!("wasm-opt {}", pins::WASM_OPT);
    if says("wasm-opt", "--version", &what.replace(' ', " version ")) {
        there(&what);
    } else if let Some(mamba) = mamba() {
        missing(&what, "which makes the page small, from conda-forge");
        if let Err(error) = from_conda(&mamba, &format!("binaryen={}", pins::WASM_OPT), &binaryen_dir()) {
            println!("  not from conda-forge, so the slower one does it: {error:#}");
        }
    }
}

fn says(name: &str, flag: &str, expected: &str) -> bool {
    find(name).and_then(|path| ask(program(path).arg(flag))).is_some_and(|text| text == expected)
}
