//! The course outline: all chapters with their lessons.
//!
//! `content::outline` generates the outline as text, with one line per chapter, lesson and path. The web app reads
//! it from the page, so editing a lesson never requires recompiling the app. Only the home page's copy
//! includes search terms and translations.

mod path;
pub(crate) mod search;

use std::sync::OnceLock;

use faultline_i18n::msg;

pub use path::{LearningPath, learning_paths};
pub use search::Query;

/// The untranslated label and the path of each link in the site's navigation. The home page comes first.
pub const SITE_LINKS: [(&str, &str); 8] = [
    (msg!("Lessons"), "./"),
    (msg!("Puzzles"), "puzzles/"),
    (msg!("Code lab"), "lab/"),
    (msg!("Design"), "design/"),
    (msg!("Sandbox"), "sandbox/"),
    (msg!("Glossary"), "glossary/"),
    (msg!("Incidents"), "incidents/"),
    (msg!("For teachers"), "teach/"),
];

/// Returns the untranslated label and the URL of each link in the site's footer. `repository` is the URL of the source
/// code, if the build knows it.
pub fn footer_links(repository: Option<&str>) -> Vec<(&'static str, String)> {
    let mut links = vec![
        (msg!("Accessibility"), "accessibility/".to_owned()),
        (msg!("Licenses"), "assets/NOTICES.txt".to_owned()),
    ];
    if let Some(url) = repository {
        links.extend([
            (msg!("Source code"), url.to_owned()),
            (msg!("Report a problem"), format!("{url}/issues")),
        ]);
    }
    links
}

/// A group of lessons on one subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The 1-based chapter number.
    pub number: u8,
    pub title: &'static str,
    /// The chapter's lessons, in order.
    pub lessons: &'static [LessonEntry],
}

/// A lesson in the outline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LessonEntry {
    /// The 1-based position in the course.
    pub number: usize,
    /// The name used in URLs.
    pub slug: &'static str,
    /// The topic, such as "Caching".
    pub title: &'static str,
    /// The subtitle, such as "The thundering herd". In the app, it's empty except on the home page.
    pub hook: &'static str,
    /// The estimated duration, in minutes.
    pub minutes: u8,
    /// The number of steps.
    pub steps: u8,
    /// The unparsed search terms and translations: `TCP;ack | es`. May be empty.
    details: &'static str,
}

impl LessonEntry {
    /// Returns the lesson's keywords and glossary terms, in English. Empty except on the home page.
    pub fn search_terms(&self) -> impl Iterator<Item = &'static str> + use<> {
        split_field(self.details).0.split(';').filter(|term| !term.is_empty())
    }

    /// Returns `true` if the lesson is translated into `language`. Always `false` except on the home page.
    pub fn has_translation(&self, language: &str) -> bool {
        split_field(self.details).1.split(';').any(|code| code == language)
    }
}

/// The outline as text, and its chapters.
static OUTLINE: OnceLock<(&str, Vec<Chapter>)> = OnceLock::new();

/// Returns the chapters in order. In WebAssembly, this is empty until [`init_outline`] is called.
pub fn chapters() -> &'static [Chapter] {
    outline().map_or(&[], |(_, chapters)| chapters)
}

/// Returns all lessons in course order.
pub fn all_lessons() -> impl Iterator<Item = &'static LessonEntry> {
    chapters().iter().flat_map(|chapter| chapter.lessons)
}

fn outline() -> Option<&'static (&'static str, Vec<Chapter>)> {
    #[cfg(not(target_family = "wasm"))]
    init_outline(crate::content::outline);
    OUTLINE.get()
}

/// Returns the outline entry for `slug` and its chapter.
pub fn find_lesson(slug: &str) -> Option<(&'static Chapter, &'static LessonEntry)> {
    chapters().iter().find_map(|chapter| {
        chapter.lessons.iter().find(|lesson| lesson.slug == slug).map(|lesson| (chapter, lesson))
    })
}

/// Returns the name of the file with a card's picture, which is next to the lesson's page. `language` is empty for
/// English.
pub fn picture_file(language: &str) -> String {
    if language.is_empty() { "picture.svg".to_owned() } else { format!("picture.{language}.svg") }
}

/// Initializes the outline from its text form. Later calls have no effect.
pub fn init_outline(text: impl FnOnce() -> String) {
    OUTLINE.get_or_init(|| {
        let text: &str = text().leak();
        (text, parse_outline(text))
    });
}

/// Parses chapter lines (`6 Consensus`) and lesson lines (`raft-elections 4 5 Raft | Electing a leader`).
/// The numbers are minutes and steps. Other lines are skipped.
pub fn parse_outline(text: &'static str) -> Vec<Chapter> {
    let mut chapters: Vec<(u8, &str, Vec<LessonEntry>)> = vec![];
    let mut lesson_count = 0;
    for line in text.lines() {
        let Some((first, rest)) = line.split_once(' ') else { continue };
        if let Ok(number) = first.parse() {
            chapters.push((number, rest, vec![]));
        } else if let Some(lesson) = parse_entry(lesson_count + 1, line)
            && let Some((.., lessons)) = chapters.last_mut()
        {
            lessons.push(lesson);
            lesson_count += 1;
        }
    }
    let chapter =
        |(number, title, lessons): (_, _, Vec<_>)| Chapter { number, title, lessons: lessons.leak() };
    chapters.into_iter().map(chapter).collect()
}

fn parse_entry(number: usize, line: &'static str) -> Option<LessonEntry> {
    let mut fields = line.splitn(4, ' ');
    let (slug, minutes, steps, title) = (fields.next()?, fields.next()?, fields.next()?, fields.next()?);
    let (title, rest) = split_field(title);
    let (hook, details) = split_field(rest);
    Some(LessonEntry {
        number,
        slug,
        title,
        hook,
        minutes: minutes.parse().ok()?,
        steps: steps.parse().ok()?,
        details,
    })
}

/// Splits `text` at its first bar.
fn split_field(text: &str) -> (&str, &str) {
    text.split_once(" | ").unwrap_or((text, ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_chapters_and_lessons() {
        let text = "1 Networks fail\nmessage-loss 7 6 The message | Loss\nlater 8 4 Once more\n2 Time\nclocks 5 5 Clocks\n";
        let chapters = parse_outline(text);
        let titles: Vec<_> = chapters.iter().map(|chapter| (chapter.number, chapter.title)).collect();
        assert_eq!(titles, [(1, "Networks fail"), (2, "Time")]);
        let [first, second] = chapters[0].lessons else { panic!("{chapters:?}") };
        assert_eq!((first.slug, first.title, first.hook), ("message-loss", "The message", "Loss"));
        assert_eq!((first.minutes, first.steps), (7, 6));
        assert_eq!((second.title, second.hook), ("Once more", ""));
        assert_eq!((first.number, second.number, chapters[1].lessons[0].number), (1, 2, 3));
    }
}
