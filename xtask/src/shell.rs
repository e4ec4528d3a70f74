//! Repository paths and helpers for running external commands.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::OnceLock;

use anyhow::{Context, Result, bail};

/// The extensions of the programs that Windows can start, in order of preference. Beside each `.cmd` file, npm installs
/// a shell script without an extension, which it can't.
const WINDOWS_SUFFIXES: &[&str] = &[".exe", ".cmd", ".bat"];

/// Returns the repository root. Prefers the path that Cargo provides at run time, because the checkout may
/// have moved since this binary was compiled.
pub fn root() -> &'static Path {
    static ROOT: OnceLock<PathBuf> = OnceLock::new();
    ROOT.get_or_init(|| {
        let runtime_dir = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        let xtask_dir = runtime_dir.filter(|dir| dir.ends_with("xtask"));
        let xtask_dir = xtask_dir.unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
        xtask_dir.parent().expect("xtask has a parent directory").to_owned()
    })
}

/// Returns Cargo's target directory.
pub fn target_dir() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |dir| root().join(dir))
}

/// Returns the git-ignored directory that `cargo xtask setup` installs tools into.
pub fn tools_dir() -> PathBuf {
    root().join(".tools")
}

/// Returns the prefix where wasm-opt and its shared library are installed from conda-forge.
pub fn binaryen_dir() -> PathBuf {
    tools_dir().join("binaryen")
}

/// Removes a directory and its contents, if it exists.
pub fn remove_dir(dir: &Path) -> Result<()> {
    if dir.exists() {
        std::fs::remove_dir_all(dir).with_context(|| format!("cannot remove {}", dir.display()))?;
    }
    Ok(())
}

/// Creates a command that runs in the repository root with the pinned tools first on `PATH`.
pub fn program(name: impl AsRef<OsStr>) -> Command {
    // On Windows, `Command` finds only `.exe` files by itself.
    let found = name.as_ref().to_str().and_then(which);
    let mut command = Command::new(found.unwrap_or_else(|| name.as_ref().into()));
    command.current_dir(root()).stdin(Stdio::null()).env("PATH", search_path());
    command
}

/// Creates a command for the `cargo` that invoked this binary.
pub fn cargo() -> Command {
    program(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

fn search_path() -> OsString {
    let pinned = [tools_dir().join("bin"), binaryen_dir().join("bin"), root().join("e2e/node_modules/.bin")];
    let inherited = std::env::var_os("PATH").unwrap_or_default();
    std::env::join_paths(pinned.into_iter().chain(std::env::split_paths(&inherited)))
        .expect("tool directories contain no path separator")
}

/// Looks up an executable on `PATH`, including the pinned tools.
pub fn which(name: &str) -> Option<PathBuf> {
    find_program(name, &search_path(), if cfg!(windows) { WINDOWS_SUFFIXES } else { &[""] })
}

fn find_program(name: &str, search_path: &OsStr, suffixes: &[&str]) -> Option<PathBuf> {
    std::env::split_paths(search_path)
        .flat_map(|dir| suffixes.iter().map(move |suffix| dir.join(format!("{name}{suffix}"))))
        .find(|file| file.is_file())
}

/// Echoes the command line and spawns the command. Fails if it cannot be started.
pub fn spawn(command: &mut Command) -> Result<Child> {
    println!("  $ {}", command_line(command));
    command.spawn().with_context(|| format!("cannot start {}", command_line(command)))
}

/// Runs a command to completion. Fails if it cannot be started or exits unsuccessfully.
pub fn run(command: &mut Command) -> Result<()> {
    let status = spawn(command)?.wait()?;
    if !status.success() {
        bail!("`{}` failed with {status}", command_line(command));
    }
    Ok(())
}

/// Builds a binary from `tools/` and returns its path. Their profile has a directory of its own, so this doesn't wait
/// for other builds.
pub fn build_tool(package: &str, binary: &str) -> Result<PathBuf> {
    run(cargo().args(["build", "--quiet", "--profile", "tools", "--package", package]))?;
    Ok(target_dir().join("tools").join(format!("{binary}{}", std::env::consts::EXE_SUFFIX)))
}

/// Runs a command and returns its trimmed standard output, or `None` if it fails.
pub fn capture(command: &mut Command) -> Option<String> {
    let output = command.output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Returns what a program prints for `--version`, or `None` if it doesn't run.
pub fn version_of(name: impl AsRef<OsStr>) -> Option<String> {
    capture(program(name).arg("--version"))
}

fn command_line(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_stem().unwrap_or_default();
    let mut parts = vec![program.to_string_lossy().into_owned()];
    parts.extend(command.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    parts.join(" ")
}

/// Prints the error, if any, and converts the result to an exit code.
pub fn exit_code(result: Result<()>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Returns `true` when running in continuous integration.
pub fn in_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| value == "true")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_gets_npms_batch_file_instead_of_its_shell_script() -> Result<()> {
        let dir = tempfile::tempdir()?;
        for name in ["npm", "npm.cmd", "node.cmd", "node.exe", "script"] {
            std::fs::write(dir.path().join(name), "")?;
        }
        let find = |name| find_program(name, dir.path().as_os_str(), WINDOWS_SUFFIXES);
        assert_eq!(find("npm"), Some(dir.path().join("npm.cmd")));
        assert_eq!(find("node"), Some(dir.path().join("node.exe")));
        assert_eq!(find("script"), None);
        Ok(())
    }
}
