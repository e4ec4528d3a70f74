//! The static version of the home page, and the data behind its cards and search.

use std::fmt::Write as _;

use faultline_course::content::LessonFile;
use faultline_course::{Lesson, SITE_LINKS, chapters, learning_paths};
use faultline_i18n::msg;

use super::{Page, escape};

pub(super) fn page(lessons: &[Lesson]) -> Page {
    let description = format!(
        "Drop packets, skew clocks and crash servers in {} short lessons. Every one runs the real protocol, \
         right in your browser.",
        lessons.len()
    );
    let mut html = format!("<h1>Learn distributed systems by breaking them.</h1>\n<p>{description}</p>\n");
    let links = SITE_LINKS[1..].iter().map(|(label, path)| format!("<a href=\"{path}\">{label}</a>"));
    let _ = writeln!(html, "<p>{}</p>", links.collect::<Vec<_>>().join(" · "));
    for chapter in chapters() {
        let _ = writeln!(html, "<h2>{}. {}</h2>\n<ul>", chapter.number, escape(chapter.title));
        for entry in chapter.lessons {
            let (slug, title, hook) = (escape(entry.slug), escape(entry.title), escape(entry.hook));
            let minutes = entry.minutes;
            let _ = writeln!(html, "<li><a href=\"lesson/{slug}/\">{title}</a>: {hook} ({minutes} min)</li>");
        }
        html.push_str("</ul>\n");
    }
    Page {
        path: String::new(),
        title: msg!("Faultline: learn distributed systems by breaking them").to_owned(),
        description,
        html,
        protocol: None,
        data: schemas(),
    }
}

/// Returns the JSON Schemas for lesson files, such as `schema/front.json` and `schema/goal.json`.
fn schemas() -> Vec<(String, Vec<u8>)> {
    let schema = faultline_course::schema();
    let files = schema.as_object().into_iter().flatten();
    let file = |(name, schema): (&String, &serde_json::Value)| {
        (format!("schema/{name}.json"), schema.to_string().into_bytes())
    };
    files.map(file).collect()
}

/// Appends each lesson's search terms and translations to its line in `outline`.
pub(super) fn detailed_outline(outline: &str, lessons: &[Lesson], translations: &[LessonFile]) -> String {
    let mut detailed = String::new();
    for line in outline.lines() {
        detailed.push_str(line);
        if let Some(lesson) = lessons.iter().find(|lesson| line.split(' ').next() == Some(&lesson.slug)) {
            let files = translations.iter().filter(|file| file.slug() == lesson.slug);
            let languages = files.filter_map(LessonFile::language).collect::<Vec<_>>().join(";");
            let _ = write!(detailed, " | {} | {languages}", search_terms(lesson).join(";"));
        }
        detailed.push('\n');
    }
    detailed
}

/// Returns the lesson's keywords, the glossary terms that it introduces or reviews, and the titles of its paths.
fn search_terms(lesson: &Lesson) -> Vec<&str> {
    let mut terms: Vec<&str> = vec![];
    let candidates = lesson.keywords.iter().chain(lesson.glossary.iter().map(|entry| &entry.term));
    for term in candidates.chain(lesson.recap.terms.iter().map(|term| &term.name)) {
        if !terms.contains(&term.as_str()) {
            terms.push(term);
        }
    }
    let paths =
        learning_paths().iter().filter(|path| path.lessons.iter().any(|entry| entry.slug == lesson.slug));
    terms.extend(paths.map(|path| path.title));
    terms
}

#[cfg(test)]
mod tests {
    use faultline_course::{content, parse_outline};

    use super::*;

    #[test]
    fn details_survive_the_outline() {
        let mut lesson = content::lesson("caching").unwrap().unwrap();
        lesson.keywords = vec!["Redis".to_owned(), "Amazon S3".to_owned()];
        let translation = LessonFile { path: "caching.fr.po".to_owned(), text: String::new() };
        let outline = detailed_outline(&content::outline(), std::slice::from_ref(&lesson), &[translation]);
        let chapters = parse_outline(outline.leak());
        let entry = chapters.iter().flat_map(|chapter| chapter.lessons).find(|entry| entry.slug == "caching");
        let entry = entry.unwrap();
        assert_eq!((entry.title, entry.hook), (&*lesson.title, &*lesson.hook));
        assert!(entry.has_translation("fr") && !entry.has_translation("es"));
        let terms: Vec<_> = entry.search_terms().collect();
        assert_eq!(terms[..2], ["Redis", "Amazon S3"]);
        assert_eq!(terms.last(), Some(&"System design interviews"));
        let mut introduced = lesson.glossary.iter();
        assert!(terms.len() > 2 && introduced.all(|term| terms.contains(&&*term.term)), "{terms:?}");
    }
}
