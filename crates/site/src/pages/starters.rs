//! The starting points that the editor offers: the course's lessons and puzzles, and a playground for each protocol.

use faultline_catalog as catalog;
use faultline_course::content::{self, LessonFile};
use faultline_course::{CompileError, Lesson, Puzzle, sandbox};

/// Returns the path within `author/` and the text of every starting point.
pub(super) fn files<'a>(
    compiled: impl Iterator<Item = &'a Lesson> + Clone,
) -> Result<Vec<(String, String)>, CompileError> {
    let course = content::files()?;
    let sources = [course.clone(), content::playground_files()?].concat();
    let protocols = catalog::protocols().iter().filter_map(|entry| {
        let text = sources.iter().find_map(|file| {
            let lesson = compiled.clone().find(|lesson| lesson.slug == file.slug())?;
            let index = sandbox::playground_index(entry.slug, lesson)?;
            Some(single_step(file, index, &format!("my-{}", entry.slug)))
        })?;
        Some((format!("protocols/{}.md", entry.slug), text))
    });
    let course = course.into_iter().map(|file| (format!("lessons/{}.md", file.slug()), file.text));
    let puzzles = content::puzzle_files()?.into_iter().map(|file| {
        // Almost any edit would invalidate the variants.
        let text = file.text.split(Puzzle::VARIANTS_HEADING).next().unwrap_or_default();
        (format!("puzzles/{}.md", file.slug()), text.to_owned())
    });
    Ok(course.chain(protocols).chain(puzzles).collect())
}

/// Returns a lesson's front matter, with another slug, and the step at `index`.
fn single_step(file: &LessonFile, index: usize, slug: &str) -> String {
    let mut sections = file.text.split("\n## ");
    let front = sections.next().unwrap_or_default().replacen(file.slug(), slug, 1);
    format!("{front}\n## {}", sections.nth(index).unwrap_or_default())
}
