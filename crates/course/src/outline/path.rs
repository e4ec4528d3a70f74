//! Short paths through the course.

use std::sync::OnceLock;

use super::{LessonEntry, find_lesson, outline, split_field};

/// A selection of lessons for one purpose, from `content/paths.txt`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LearningPath {
    /// The name under which a learner's choice is saved.
    pub id: &'static str,
    /// In the app, it's empty except on the home page.
    pub title: &'static str,
    /// One sentence. In the app, it's empty except on the home page.
    pub description: &'static str,
    /// The lessons, in order.
    pub lessons: Vec<&'static LessonEntry>,
}

impl LearningPath {
    /// The page of the first design problem, relative to the site's root.
    pub const FIRST_PROBLEM_URL: &str = "design/launch-day/";

    /// Returns `true` if the design problems follow its last lesson.
    pub fn ends_with_design_problems(&self) -> bool {
        self.id == "interviews"
    }
}

/// Returns the paths in the outline.
pub fn learning_paths() -> &'static [LearningPath] {
    static PATHS: OnceLock<Vec<LearningPath>> = OnceLock::new();
    outline().map_or(&[], |(text, _)| PATHS.get_or_init(|| text.lines().filter_map(parse_path).collect()))
}

/// Parses a line of the outline such as `path raft raft-elections raft-logs | Raft | Just Raft.`
fn parse_path(line: &'static str) -> Option<LearningPath> {
    let (names, texts) = split_field(line.strip_prefix("path ")?);
    let (mut names, (title, description)) = (names.split(' '), split_field(texts));
    let id = names.next()?;
    let lessons = names.filter_map(|slug| Some(find_lesson(slug)?.1)).collect();
    Some(LearningPath { id, title, description, lessons })
}
