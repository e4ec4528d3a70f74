//! `cargo xtask tidy`: project lints that rustc and Clippy don't cover. Findings are printed as
//! `file:line: message`.

mod dependencies;
mod features;
mod targets;
mod text;

use std::fmt;

use anyhow::{Result, bail};
use xtask::files::repository_files;

use crate::shell::root;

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
    let mut findings = Vec::new();
    let mut file_count = 0;
    for file in &repository_files()? {
        // Skip binary files.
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
