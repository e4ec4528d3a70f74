//! Lists the files that `src/embedded.rs` compiles in, so that the command works without a checkout.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The repository's root, relative to this package.
const ROOT: &str = "../..";

/// Each directory to search, and the endings of the files to take from it.
const SOURCES: [(&str, &[&str]); 3] = [
    ("content", &[".md", ".po", ".txt"]),
    ("crates/protocols/src", &["/presentation.yaml", ".txt"]),
    ("locales", &[".po"]),
];

fn main() -> io::Result<()> {
    let mut entries = vec![];
    for (dir, endings) in SOURCES {
        println!("cargo::rerun-if-changed={ROOT}/{dir}");
        for path in files_below(dir)?.iter().filter(|path| endings.iter().any(|it| path.ends_with(it))) {
            let location = format!(r#"concat!(env!("CARGO_MANIFEST_DIR"), "/{ROOT}/", {path:?})"#);
            entries.push(format!("({path:?}, include_str!({location})),\n"));
        }
    }
    entries.sort();
    let output = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR"));
    fs::write(output.join("files.rs"), format!("&[{}]", entries.concat()))
}

/// Returns the files that aren't hidden. Paths are relative to [`ROOT`], and have slashes on every platform.
fn files_below(dir: &str) -> io::Result<Vec<String>> {
    let mut files = vec![];
    for entry in Path::new(ROOT).join(dir).read_dir()? {
        let entry = entry?;
        let path = format!("{dir}/{}", entry.file_name().display());
        if path.contains("/.") {
            continue;
        }
        if entry.file_type()?.is_dir() { files.extend(files_below(&path)?) } else { files.push(path) }
    }
    Ok(files)
}
