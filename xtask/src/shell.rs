//! Where the repository is and how commands are started: shown before they run, quiet on success
//! where nobody needs the output, and with the whole command line in the error.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::OnceLock;

use anyhow::{Context, Result, bail};

/// What lints and tests are built with. Features are those that the chosen
/// packages ask for together: with the same choice everywhere, each crate is compiled once.
pub const EVERYTHING: [&str; 2] = ["--workspace", "--all-features"];

/// The top of the repository: what Cargo says now, since a repository may have moved with its
/// target folder after this was compiled.
pub fn root() -> &'static Path {
    static ROOT: OnceLock<PathBuf> = OnceLock::new();
    ROOT.get_or_init(|| {
        let now = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        let here = now.filter(|folder| folder.ends_with("xtask"));
        let here = here.unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
        here.parent().expect("xtask has a parent folder").to_owned()
    })
}

/// Where Cargo builds.
pub fn target_dir() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |dir| root().join(dir))
}

/// Our own tools, ignored by git.
pub fn tools_dir() -> PathBuf {
    root().join(".tools")
}

/// Where wasm-opt is, if it came with its library.
pub fn binaryen_dir() -> PathBuf {
    tools_dir().join("binaryen")
}

/// A program that runs at the top of the repository, with our tools first on PATH.
pub fn program(name: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(name);
    command.current_dir(root()).stdin(Stdio::null()).env("PATH", path());
    command
}

/// `cargo`, the one that runs us.
pub fn cargo() -> Command {
    program(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

fn path() -> OsString {
    let ours = [tools_dir().join("bin"), binaryen_dir().join("bin"), root().join("e2e/node_modules/.bin")];
    let theirs = std::env::var_os("PATH").unwrap_or_default();
    std::env::join_paths(ours.into_iter().chain(std::env::split_paths(&theirs)))
        .expect("PATH came from the system")
}

/// The program's path, if it can be found on PATH.
pub fn find(name: &str) -> Option<PathBuf> {
    std::env::split_paths(&path())
        .flat_map(|dir| [dir.join(name), dir.join(format!("{name}.exe"))])
        .find(|file| file.is_file())
}

/// Starts it with its output shown, after a line that says what runs.
pub fn begin(command: &mut Command) -> Result<Child> {
    println!("  $ {}", shown(command));
    command.spawn().with_context(|| format!("cannot start {}", shown(command)))
}

/// The same, to its end.
pub fn run(command: &mut Command) -> Result<()> {
    let status = begin(command)?.wait()?;
    if !status.success() {
        bail!("{} ended with {status}", shown(command));
    }
    Ok(())
}

/// Builds that program of the workspace with those flags, and says where it is.
pub fn build(name: &str, flags: &[&str]) -> Result<PathBuf> {
    run(cargo().arg("build").args(flags).args(["--bin", name]))?;
    Ok(target_dir().join("debug").join(format!("{name}{}", std::env::consts::EXE_SUFFIX)))
}

/// What it prints, or nothing when it cannot be started or fails.
pub fn ask(command: &mut Command) -> Option<String> {
    let output = command.output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn shown(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_stem().unwrap_or_default();
    let mut words = vec![program.to_string_lossy().into_owned()];
    words.extend(command.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    words.join(" ")
}

/// How a program ends: with what went wrong, if something did.
pub fn ending(outcome: Result<()>) -> ExitCode {
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Whether this runs in continuous integration.
pub fn in_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| value == "true")
}
