//! Checks the committed files that are derived from the source code. `cargo xtask generate` makes the same test
//! update them instead, so it needs no build of its own.

mod course;
mod locales;
mod reference;

use std::fs;

use anyhow::{Context, Result};
use faultline_catalog::ProtocolInfo;
use xtask::shell::root;

#[test]
#[ignore = "only a release needs them to be current"]
fn full_generated_files_are_up_to_date() -> Result<()> {
    if std::env::var_os("FAULTLINE_UPDATE_GENERATED").is_some() {
        return update();
    }
    for (file, expected) in generated_files()? {
        assert!(read(file)? == expected, "{file} is out of date: run `cargo xtask generate`");
    }
    Ok(())
}

/// Rewrites every generated file and merges new messages into the translations.
fn update() -> Result<()> {
    for (file, content) in generated_files()? {
        fs::write(root().join(file), content).with_context(|| format!("cannot write {file}"))?;
        eprintln!("  wrote {file}");
    }
    locales::update_translations()
}

/// Returns the path and expected content of each generated file.
fn generated_files() -> Result<[(&'static str, String); 3]> {
    Ok([
        ("README.md", course::update_table(&read("README.md")?)?),
        ("docs/protocols.md", reference::render()?),
        (locales::TEMPLATE, locales::render_template()?),
    ])
}

/// Reads a file, given its path relative to the repository root.
fn read(file: &str) -> Result<String> {
    fs::read_to_string(root().join(file)).with_context(|| format!("cannot read {file}"))
}

fn protocols() -> Result<Vec<ProtocolInfo>> {
    let entries = faultline_catalog::protocols().iter();
    entries.map(|entry| Ok(faultline_catalog::describe(entry.slug)?)).collect()
}

/// Formats a Markdown table.
fn table<const N: usize>(headers: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let mut text = format!("| {} |\n|{}\n", headers.join(" | "), "---|".repeat(N));
    for row in rows {
        text += &format!("| {} |\n", row.map(|cell| cell.replace('|', "\\|")).join(" | "));
    }
    text
}
