//! `cargo xtask tidy`: project lints that rustc and Clippy don't cover. Findings are printed as
//! `file:line: message`.

mod dependencies;
mod features;
mod targets;
mod text;

use std::fmt;

use anyhow::{Context, Result, bail};

use crate::shell::{capture, program, root};

/// A lint violation.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Finding {
    file: String,
    line: usize,
    message: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

/// Lints every file that Git tracks or would track. Fails if there are any findings.
pub fn run() -> Result<()> {
    let listing =
        capture(program("git").args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]))
            .context("git ls-files failed")?;
    let mut findings = Vec::new();
    let mut file_count = 0;
    for file in listing.split('\0').filter(|file| !file.is_empty()) {
        // Skip deleted and binary files.
        let Ok(content) = std::fs::read_to_string(root().join(file)) else {
            continue;
        };
        file_count += 1;
        findings.extend(text::check(file, &content));
        findings.extend(targets::check(file, &content));
    }
    findings.extend(dependencies::check()?);
    findings.extend(features::check()?);
    findings.sort();
    for finding in &findings {
        println!("{finding}");
    }
    match findings.len() {
        0 => println!("  {file_count} files checked"),
        1 => bail!("1 lint violation"),
        count => bail!("{count} lint violations"),
    }
    Ok(())
}
