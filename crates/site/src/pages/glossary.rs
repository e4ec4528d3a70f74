//! The glossary page.

use std::fmt::Write as _;

use faultline_course::glossary::{self, Entry};
use faultline_course::{Lesson, fold_letter};
use faultline_i18n::msg;

use super::translated::{Messages, with_translations};
use super::{Page, escape, filter_html};

/// Lists all terms alphabetically, each with a link to the lesson that introduces it.
pub(super) fn page(lessons: &[Lesson]) -> Page {
    Page {
        path: "glossary/".to_owned(),
        title: "Glossary · Faultline".to_owned(),
        description: "Short definitions of common terms in distributed systems.".to_owned(),
        html: with_translations(msg!("Glossary"), |text| body_html(text, lessons)),
        protocol: None,
        data: vec![],
    }
}

fn body_html(text: &Messages, lessons: &[Lesson]) -> String {
    let sort_key = |entry: &Entry| text.get(&entry.term).chars().map(fold_letter).collect::<String>();
    let initial =
        |entry: &Entry| sort_key(entry).chars().take(1).flat_map(char::to_uppercase).collect::<String>();
    let mut entries: Vec<&Entry> = glossary::entries().iter().collect();
    entries.sort_by_cached_key(|entry| sort_key(entry));
    let (mut index, mut sections) = (String::new(), String::new());
    for group in entries.chunk_by(|a, b| initial(a) == initial(b)) {
        let letter = escape(&initial(group[0]));
        let _ = write!(index, "<a href=\"glossary/#letter-{letter}\">{letter}</a>");
        let definitions: String = group.iter().map(|entry| definition_html(text, entry, lessons)).collect();
        let _ = writeln!(
            sections,
            "<section class=\"glossary-letter\" data-group><h2 id=\"letter-{letter}\">{letter}</h2>\n\
             <dl>\n{definitions}</dl></section>"
        );
    }
    let lead = text.html(msg!("{count} terms, each linked to the lesson that shows it in action."));
    format!(
        "<h1>{}</h1>\n<p class=\"lead\">{}</p>\n{}<nav class=\"glossary-index\" aria-label=\"{}\">{index}</nav>\n\
         {sections}",
        text.html(msg!("Glossary")),
        lead.replace("{count}", &entries.len().to_string()),
        filter_html(text, msg!("Filter terms")),
        text.html(msg!("Letters")),
    )
}

/// Returns the element ID of an English term's entry.
pub(super) fn anchor(term: &str) -> String {
    term.replace(' ', "-")
}

/// Renders an entry. A translated term keeps its English anchor, and is followed by the English term, which is
/// the one that papers and documentation use.
fn definition_html(text: &Messages, entry: &Entry, lessons: &[Lesson]) -> String {
    let (english, term, definition) =
        (escape(&entry.term), text.html(&entry.term), text.html(&entry.definition));
    let id = anchor(&english);
    let original =
        if term == english { String::new() } else { format!(" <small lang=\"en\">{english}</small>") };
    let link = lessons.iter().find(|lesson| lesson.slug == entry.lesson).map(|lesson| {
        let (slug, title) = (escape(&lesson.slug), text.html(&lesson.title));
        format!("<dd class=\"glossary-lesson\"><a href=\"lesson/{slug}/\">{title}</a></dd>")
    });
    format!(
        "<div id=\"{id}\" data-item><dt><a href=\"glossary/#{id}\">{term}</a>{original}</dt><dd>{definition}</dd>{}</div>\n",
        link.unwrap_or_default()
    )
}

#[cfg(test)]
mod tests {
    use faultline_course::content;

    use super::*;
    use crate::pages::translated::split;

    #[test]
    fn lists_every_term_alphabetically_with_its_lesson() {
        let html = page(&content::lessons().unwrap()).html;
        let rows: Vec<&str> = split(&html).0.lines().filter(|line| line.contains("<dt>")).collect();
        assert_eq!(rows.len(), glossary::entries().len());
        let term = |row: &&str| row.split("</a>").next().unwrap().rsplit('>').next().unwrap().to_lowercase();
        assert!(rows.iter().map(term).is_sorted());
        let row = rows.iter().find(|row| row.contains("id=\"idempotency-key\"")).unwrap();
        assert!(row.contains("href=\"lesson/idempotency-keys/\""), "{row}");
    }

    #[test]
    fn translation_is_sorted_by_its_own_terms_and_keeps_the_anchors() {
        let html = page(&content::lessons().unwrap()).html;
        let spanish = split(&html).1;
        let position = |id: &str| spanish.find(&format!("<div id=\"{id}\"")).unwrap();
        // "acuse de recibo", "índice", "instantánea" and "latido".
        assert!(["acknowledgment", "index", "snapshot", "heartbeat"].map(position).is_sorted());
        assert!(spanish.contains(">latido</a> <small lang=\"en\">heartbeat</small>"));
        let text = &Messages::all()[0];
        for entry in glossary::entries() {
            assert!(spanish.contains(&text.html(&entry.definition)), "{}", entry.term);
        }
    }

    #[test]
    fn translated_lessons_agree_with_the_catalog() {
        for file in content::translations().unwrap() {
            let (original, (translated, _)) =
                (content::lesson(file.slug()).unwrap().unwrap(), file.translate().unwrap());
            // A puzzle's title comes from the campaign, not from the catalog.
            if original.puzzle.is_some() {
                continue;
            }
            let text = Messages::all().iter().find(|text| text.language == translated.lang).unwrap();
            let mut pairs = vec![(&original.title, &translated.title), (&original.hook, &translated.hook)];
            for (english, term) in original.recap.terms.iter().zip(&translated.recap.terms) {
                pairs.extend([(&english.name, &term.name), (&english.definition, &term.definition)]);
            }
            for (english, translation) in pairs {
                let is_missing = translation == english || text.get(english) == english;
                assert!(is_missing || text.get(english) == translation, "{}: {translation}", file.path);
            }
            for experiment in &original.experiments {
                assert_ne!(
                    text.get(&experiment.about),
                    experiment.about,
                    "mark {} with `msg!`",
                    experiment.slug
                );
            }
        }
    }
}
