//! `cargo xtask pictures`: updates the record of the built-in pictures, and draws those that changed.
//!
//! Drawings are kept under their digests in `target/pictures`. If an earlier one isn't there, the earlier revision is
//! checked out and built to draw it.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use xtask::files::git;

use crate::shell::{self, cargo, program, root, target_dir};
use crate::test::build_cli;

const RECORD: &str = "content/pictures.txt";
const PAGE_HEAD: &str = r#"<!doctype html><meta charset="utf-8"><title>Changed pictures</title>
<link rel="stylesheet" href="sheet.css"><style>figure > svg { max-width: 47vw; height: auto; }</style>
"#;

/// The arguments of `cargo xtask pictures`.
#[derive(clap::Args)]
pub struct Args {
    /// The commit to compare with
    #[arg(long, value_name = "REVISION", default_value = "HEAD")]
    since: String,
}

/// The digests of a scene's drawing before and after. A scene that was added or removed has only one.
type Change<'r> = [Option<&'r str>; 2];

/// Runs `cargo xtask pictures`.
pub fn run(Args { since }: &Args) -> Result<()> {
    let out = target_dir().join("pictures");
    let before =
        git(&["show", &format!("{since}:{RECORD}")]).with_context(|| format!("`{since}` has no {RECORD}"))?;
    build_cli()?;
    shell::run(program(target_dir().join("debug/faultline")).args(["pictures", "--out"]).arg(&out))?;
    let after = fs::read_to_string(out.join("summary.txt"))?;
    fs::write(root().join(RECORD), &after)?;

    let (changes, earlier) = (changes(&before, &after), out.join("earlier"));
    let drawing = |digest: &str| {
        [&out, &earlier].iter().find_map(|dir| fs::read_to_string(dir.join("drawings").join(digest)).ok())
    };
    if changes.values().filter_map(|[before, _]| *before).any(|digest| drawing(digest).is_none()) {
        draw_revision(since, &earlier)?;
    }
    let mut page = PAGE_HEAD.to_owned();
    for (scene, change) in &changes {
        writeln!(page, "<h2>{scene}</h2>")?;
        for (digest, caption) in change.iter().zip(["before", "after"]) {
            let svg = digest.and_then(drawing).unwrap_or_else(|| "no drawing".to_owned());
            writeln!(page, "<figure>{svg}<figcaption>{caption}</figcaption></figure>")?;
        }
    }
    let path = out.join("changes.html");
    fs::write(&path, page)?;
    println!("{} pictures differ from {since}: see {}", changes.len(), path.display());
    Ok(())
}

/// Compares two records. The keys name a lesson, a scene and a window.
fn changes<'r>(before: &'r str, after: &'r str) -> BTreeMap<String, Change<'r>> {
    let mut scenes = BTreeMap::<String, Change<'r>>::new();
    for (side, record) in [before, after].into_iter().enumerate() {
        for line in record.lines().filter(|line| !line.starts_with('#')) {
            if let [lesson, scene, window, .., digest] = line.split(' ').collect::<Vec<_>>()[..] {
                scenes.entry(format!("{lesson} {scene} {window}")).or_default()[side] = Some(digest);
            }
        }
    }
    scenes.retain(|_, [before, after]| before != after);
    scenes
}

/// Draws the pictures of `revision` into `out`, with that revision's own code.
fn draw_revision(revision: &str, out: &Path) -> Result<()> {
    println!("Building {revision} to draw the earlier pictures");
    let commit = git(&["rev-parse", revision]).with_context(|| format!("unknown revision `{revision}`"))?;
    let checkout = out.join("checkout");
    if !checkout.exists() {
        shell::run(program("git").args(["clone", "--quiet", "--shared", "."]).arg(&checkout))?;
    }
    shell::run(
        program("git").args(["checkout", "--quiet", "--detach", commit.trim()]).current_dir(&checkout),
    )?;
    let arguments = ["run", "--package=faultline-cli", "--target-dir=target", "--", "pictures", "--out"];
    shell::run(cargo().args(arguments).arg(out).current_dir(&checkout))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_changed_added_and_removed_scenes() {
        let before = "# a b c d\nx step-1 1x1 pair 64 aa\nx step-2 1x1 pair 64 bb\nx step-3 1x1 pair 64 cc";
        let after = "x step-1 1x1 pair 64 aa\nx step-2 1x1 pair 80 dd\nx step-4 1x1 pair - ee";
        let found: Vec<Change<'_>> = changes(before, after).into_values().collect();
        assert_eq!(found, [[Some("bb"), Some("dd")], [Some("cc"), None], [None, Some("ee")]]);
    }
}
