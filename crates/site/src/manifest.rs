//! The description of the pages from which `xtask/src/pages` writes their HTML documents.

use faultline_course::sandbox::Sandbox;
use faultline_course::{Lesson, LessonPart, glossary};
use faultline_model::text::escape;
use faultline_player::{common_chunks, page_chunks};
use serde::Serialize;

use crate::BuildInfo;
use crate::pages::{Page, not_found, site_footer, site_header, teach_messages};

/// The pages that are static text and don't load the app.
const STATIC_PAGES: &[&str] =
    &["accessibility/", "embedding/", "glossary/", "guide/", "incidents/", "puzzles/", "sandbox/", "teach/"];

/// The site's pages, without their data files.
#[derive(Serialize)]
pub struct Manifest {
    pages: Vec<Entry>,
    not_found: Entry,
    /// The messages that the app never looks up, because their pages are already translated.
    static_messages: Vec<&'static str>,
}

/// A page whose text is all escaped.
#[derive(Serialize)]
struct Entry {
    path: String,
    title: String,
    description: String,
    body: String,
    is_static: bool,
    /// The chunks that the page needs at startup. The build ignores names that aren't chunks.
    chunks: Vec<String>,
    /// The slug of the course's lesson that the page shows or embeds.
    lesson: Option<String>,
}

impl Manifest {
    /// Describes `pages` and the 404 page.
    pub fn new(pages: &[Page], build: BuildInfo<'_>) -> Manifest {
        let definitions = glossary::entries().iter().map(|entry| entry.definition.as_str());
        // The app may share the short ones.
        let sentences = teach_messages().filter(|text| text.ends_with('.'));
        Manifest {
            pages: pages
                .iter()
                .map(|page| Entry::new(page, STATIC_PAGES.contains(&&*page.path), build))
                .collect(),
            not_found: Entry::new(&not_found(), true, build),
            static_messages: definitions.chain(sentences).collect(),
        }
    }
}

impl Entry {
    fn new(page: &Page, is_static: bool, build: BuildInfo<'_>) -> Entry {
        let (header, footer) =
            if is_static { (site_header(&page.path), site_footer(build)) } else { Default::default() };
        Entry {
            path: page.path.clone(),
            title: escape(&page.title),
            description: escape(&page.description),
            body: format!("{header}<main id=\"prose\">\n{}\n</main>\n{footer}", page.html.trim()),
            is_static,
            chunks: if is_static { vec![] } else { startup_chunks(page) },
            lesson: lesson_slug(page).map(str::to_owned),
        }
    }
}

/// Returns the part of the app that renders a page, which is also the name of its chunk.
fn section(page: &Page) -> &str {
    match page.path.split_once('/') {
        None => "home",
        Some(("embed", "design/")) => "design",
        Some((section, _)) => section,
    }
}

fn lesson_slug(page: &Page) -> Option<&str> {
    let (_, slug) = page.path.trim_end_matches('/').split_once('/')?;
    (matches!(section(page), "lesson" | "embed") && !slug.contains('/')).then_some(slug)
}

fn startup_chunks(page: &Page) -> Vec<String> {
    let json = page.data.iter().find(|(name, _)| name == "lesson.json");
    let section = section(page);
    let lesson: Option<Lesson> = json.and_then(|(_, json)| match section {
        "sandbox" => serde_json::from_slice::<Sandbox>(json).ok()?.situations.into_iter().next(),
        _ => serde_json::from_slice(json).ok(),
    });
    let mut names = vec![section];
    names.extend(page.protocol.as_deref());
    names.extend(["extras", "panes"].into_iter().filter(|_| section == "sandbox"));
    names.extend((section == "embed").then_some("api"));
    let loads_by_step = lesson_slug(page).is_some();
    if !loads_by_step {
        names.extend(common_chunks().iter().map(|chunk| chunk.name()));
    }
    if let Some(lesson) = &lesson {
        let part = if loads_by_step { LessonPart::Step(0) } else { LessonPart::Steps };
        names.extend(page_chunks(lesson, part).iter().map(|chunk| chunk.name()));
        let first = lesson.steps.first();
        names.extend(first.is_some_and(|step| step.order.is_some()).then_some("order"));
    }
    names.into_iter().map(|name| name.replace('-', "_")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(path: &str, protocol: Option<&str>) -> Entry {
        let page = Page {
            path: path.to_owned(),
            title: "Votes & \"terms\"".to_owned(),
            description: "1 < 2".to_owned(),
            html: "<h1>Votes</h1>".to_owned(),
            protocol: protocol.map(str::to_owned),
            data: vec![],
        };
        Manifest::new(&[page], BuildInfo::default()).pages.remove(0)
    }

    #[test]
    fn escapes_the_title_and_the_description() {
        let Entry { title, description, .. } = entry("", None);
        assert_eq!([title, description], ["Votes &amp; &quot;terms&quot;", "1 &lt; 2"]);
    }

    #[test]
    fn names_the_chunks_for_startup() {
        let chunks = |path| entry(path, Some("two-phase-commit")).chunks;
        let common: Vec<_> = common_chunks().iter().map(|chunk| chunk.name()).collect();
        assert_eq!(entry("", None).chunks, [vec!["home"], common.clone()].concat());
        assert_eq!(chunks("sandbox/"), [""; 0]);
        assert_eq!(chunks("embed/design/"), chunks("design/"));
        assert_eq!(chunks("lesson/atomic-commit/"), ["lesson", "two_phase_commit"]);
        assert_eq!(
            chunks("sandbox/two-phase-commit/"),
            [vec!["sandbox", "two_phase_commit", "extras", "panes"], common].concat()
        );
    }

    #[test]
    fn only_lessons_and_their_embeds_name_a_lesson() {
        for path in ["lesson/raft/", "embed/raft/"] {
            assert_eq!(entry(path, None).lesson.as_deref(), Some("raft"));
        }
        for path in ["", "sandbox/raft/", "embed/free/raft/", "embed/design/"] {
            assert_eq!(entry(path, None).lesson, None, "{path}");
        }
    }

    #[test]
    fn only_static_pages_have_the_site_header() {
        assert!(entry("sandbox/", None).body.contains("<a href=\"sandbox/\" aria-current=\"page\">"));
        assert_eq!(entry("lesson/raft/", None).body, "<main id=\"prose\">\n<h1>Votes</h1>\n</main>\n");
    }

    #[test]
    fn the_footer_links_to_a_repository_only_if_the_build_knows_one() {
        let footer = |repository| site_footer(BuildInfo { repository, ..BuildInfo::default() });
        assert!(entry("sandbox/", None).body.ends_with(&footer(None)));
        assert!(footer(None).contains("assets/NOTICES.txt") && !footer(None).contains("/issues"));
        assert!(footer(Some("https://example.org/f")).contains("href=\"https://example.org/f/issues\""));
    }

    #[test]
    fn not_found_page_is_translated() {
        assert!(
            Manifest::new(&[], BuildInfo::default())
                .not_found
                .body
                .contains("<template lang=\"es\" data-for=\"#prose\"")
        );
    }
}
