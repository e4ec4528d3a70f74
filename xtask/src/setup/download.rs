//! Installs tools from their makers' releases, verified against the SHA-256 checksums that are published with them.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use xtask::files::walk;

use super::copy_to_tools;
use crate::pins::{TRUNK, WASM_BINDGEN};
use crate::shell::{capture, program, remove_dir, target_dir};

/// Installs wasm-bindgen in `.tools/bin`. Fails if it can't be downloaded or verified.
pub fn wasm_bindgen() -> Result<()> {
    let archive = format!("wasm-bindgen-{WASM_BINDGEN}-{}.tar.gz", host_triple("musl")?);
    let url =
        format!("https://github.com/wasm-bindgen/wasm-bindgen/releases/download/{WASM_BINDGEN}/{archive}");
    copy_to_tools(&unpack("wasm-bindgen", &url, "sha256sum", &target_dir().join("download"))?)
}

/// Installs Trunk in `.tools/bin`. Fails if it can't be downloaded or verified.
pub fn trunk() -> Result<()> {
    let archive = format!("trunk-{}.{}", host_triple("gnu")?, if cfg!(windows) { "zip" } else { "tar.gz" });
    let url = format!("https://github.com/trunk-rs/trunk/releases/download/v{TRUNK}/{archive}");
    copy_to_tools(&unpack("trunk", &url, "sha256", &target_dir().join("download"))?)
}

/// Returns this machine's target triple. `libc` only applies to Linux.
fn host_triple(libc: &str) -> Result<String> {
    Ok(match OS {
        "linux" => format!("{ARCH}-unknown-linux-{libc}"),
        "macos" => format!("{ARCH}-apple-darwin"),
        "windows" => format!("{ARCH}-pc-windows-msvc"),
        _ => bail!("there is no release for {OS}"),
    })
}

/// Downloads the archive at `url` into `dir`, compares it with `<url>.<checksum_extension>`, and only then unpacks it.
/// Returns the path of the executable `name`.
fn unpack(name: &str, url: &str, checksum_extension: &str, dir: &Path) -> Result<PathBuf> {
    remove_dir(dir)?;
    fs::create_dir_all(dir)?;
    let (archive, checksum) = (dir.join("archive"), dir.join("checksum"));
    fetch(&format!("{url}.{checksum_extension}"), &checksum)?;
    fetch(url, &archive)?;
    let published = fs::read_to_string(checksum)?;
    ensure!(
        published.split_whitespace().next() == Some(&sha256(&archive)?),
        "{url} doesn't match its checksum"
    );
    capture(program("tar").current_dir(dir).args(["-xf", "archive"])).context("cannot unpack the release")?;
    let executable = walk(dir)?.into_iter().find(|file| file.ends_with(format!("{name}{EXE_SUFFIX}")));
    executable.with_context(|| format!("{url} doesn't contain {name}"))
}

/// Downloads a file with curl, which rustup's installer also uses, and which honors proxy settings.
fn fetch(url: &str, file: &Path) -> Result<()> {
    let flags =
        ["--fail", "--location", "--proto-redir", "=https", "--connect-timeout", "5", "--max-time", "120"];
    let output = capture(program("curl").args(flags).arg("--output").arg(file).arg(url));
    output.map(drop).with_context(|| format!("cannot download {url}"))
}

/// Returns a file's checksum in hexadecimal. Node.js is installed anyway, and a crate would have to be compiled.
fn sha256(file: &Path) -> Result<String> {
    const SCRIPT: &str =
        "require('node:crypto').createHash('sha256').update(fs.readFileSync(process.argv[1])).digest('hex')";
    capture(program("node").args(["--print", SCRIPT]).arg(file)).context("cannot compute a checksum")
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn unpacks_an_archive_only_if_its_checksum_matches() -> Result<()> {
        let dir = std::env::temp_dir().join(format!("faultline-download-{}", std::process::id()));
        let (tool, archive, output) = (dir.join("tool-1/tool"), dir.join("tool.tar.gz"), dir.join("output"));
        fs::create_dir_all(dir.join("tool-1"))?;
        fs::write(&tool, "abc")?;
        // FIPS 180-2, Appendix B.1.
        assert_eq!(sha256(&tool)?, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
        capture(program("tar").current_dir(&dir).args(["-czf", "tool.tar.gz", "tool-1"]))
            .context("tar failed")?;
        let download = || unpack("tool", &format!("file://{}", archive.display()), "sum", &output);
        let publish = |checksum: String| fs::write(archive.with_added_extension("sum"), checksum);

        assert!(download().unwrap_err().to_string().starts_with("cannot download"));
        for wrong in [String::new(), sha256(&tool)?] {
            publish(wrong)?;
            assert!(download().unwrap_err().to_string().ends_with("doesn't match its checksum"));
            assert!(!output.join("tool-1").exists());
        }
        publish(format!("{}  release/tool.tar.gz\n", sha256(&archive)?))?;
        assert_eq!(fs::read_to_string(download()?)?, "abc");
        remove_dir(&dir)
    }
}
