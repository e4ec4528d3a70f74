//! Generates the course table in the README.

use anyhow::{Context, Result};
use faultline_course::{Chapter, chapters};

use super::table;

const START_MARKER: &str = "<!-- course -->\n";
const END_MARKER: &str = "<!-- /course -->";

/// Returns `readme` with a fresh course table between its markers. Fails if a marker is missing.
pub fn update_table(readme: &str) -> Result<String> {
    let (before, rest) = readme.split_once(START_MARKER).context("README.md has no course table")?;
    let (_, after) = rest.split_once(END_MARKER).context("the course table has no end marker")?;
    let table = table(["Chapter", "Lessons"], chapters().iter().map(row));
    Ok(format!("{before}{START_MARKER}{table}{END_MARKER}{after}"))
}

fn row(chapter: &Chapter) -> [String; 2] {
    let titles: Vec<_> = chapter.lessons.iter().map(|lesson| lesson.title).collect();
    [format!("{}. {}", chapter.number, chapter.title), titles.join(" · ")]
}
