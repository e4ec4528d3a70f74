//! The index that lets the home page search everything besides lessons. It's downloaded for the first search.

use faultline_catalog as catalog;
use faultline_course::{IndexEntry, Lesson, ResultKind, find_lesson, glossary, index_file};
use faultline_i18n::msg;
use faultline_lab::exercise::BUILTINS;
use faultline_system::Problem;

use super::DataFile;
use super::translated::Messages;

/// Returns the index of each language. `campaign` has each puzzle in English, followed by its translations.
pub(super) fn files(campaign: &[Vec<Lesson>], incidents: &[Lesson]) -> Vec<DataFile> {
    let file = |text: &Messages| {
        let json =
            serde_json::to_vec(&index(text, campaign, incidents)).expect("an entry has only string keys");
        (index_file(&text.language), json)
    };
    [&Messages::default()].into_iter().chain(Messages::all()).map(file).collect()
}

fn index(text: &Messages, campaign: &[Vec<Lesson>], incidents: &[Lesson]) -> Vec<IndexEntry> {
    let mut index: Vec<IndexEntry> = campaign.iter().map(|versions| puzzle(text, versions)).collect();
    for info in catalog::protocols().iter().filter_map(|entry| catalog::describe(entry.slug).ok()) {
        let (url, keywords) = (format!("sandbox/{}/", info.slug), [info.slug, msg!("Sandbox")]);
        index.push(entry(text, ResultKind::Playground, url, info.name, info.claim, &keywords));
    }
    for Problem { slug, title, brief, lessons, .. } in Problem::all() {
        let (url, keywords) = (format!("design/{slug}/"), topics(slug, &lessons));
        index.push(entry(text, ResultKind::DesignProblem, url, &title, &brief, &keywords));
    }
    for builtin in BUILTINS {
        let (exercise, url) = (builtin.exercise(), format!("lab/{}/", builtin.slug));
        let keywords = [topics(builtin.slug, &exercise.lesson), vec![msg!("Code lab")]].concat();
        index.push(entry(text, ResultKind::LabExercise, url, &exercise.title, &exercise.goal, &keywords));
    }
    for Lesson { slug, title, hook, summary, prerequisites, .. } in incidents {
        let (url, description) = (format!("incidents/{slug}/"), format!("{hook}. {summary}"));
        index.push(entry(text, ResultKind::Incident, url, title, &description, &topics(slug, prerequisites)));
    }
    for glossary::Entry { term, definition, .. } in glossary::entries() {
        let url = format!("glossary/#{}", super::glossary::anchor(term));
        index.push(entry(text, ResultKind::Term, url, term, definition, &[]));
    }
    index
}

/// Creates a puzzle's entry. Its translation comes with the puzzle, and not from the catalog.
fn puzzle(text: &Messages, versions: &[Lesson]) -> IndexEntry {
    let Lesson { slug, title, summary, puzzle, .. } = &versions[0];
    let keywords = topics(slug, puzzle.iter().map(|puzzle| &puzzle.lesson));
    let english = entry(text, ResultKind::Puzzle, format!("puzzles/{slug}/"), title, summary, &keywords);
    let Some(own) = versions.iter().find(|version| version.lang == text.language) else { return english };
    IndexEntry {
        title: own.title.clone(),
        description: own.summary.clone(),
        is_untranslated: false,
        ..english
    }
}

/// Returns a page's slug, and the titles of the lessons that it builds on.
fn topics<'a>(slug: &'a str, lessons: impl IntoIterator<Item = &'a String>) -> Vec<&'a str> {
    let mut topics = vec![slug];
    topics.extend(lessons.into_iter().filter_map(|slug| find_lesson(slug)).map(|(_, lesson)| lesson.title));
    topics
}

/// Translates an entry. Its English title and keywords still find it.
fn entry(
    text: &Messages,
    kind: ResultKind,
    url: String,
    title: &str,
    description: &str,
    keywords: &[&str],
) -> IndexEntry {
    let is_english = text.language.is_empty();
    let mut words = keywords.to_vec();
    if !is_english {
        words.extend(keywords.iter().map(|keyword| text.get(keyword)).chain([title]));
    }
    IndexEntry {
        kind,
        url,
        title: text.get(title).to_owned(),
        description: text.get(description).replace(['`', '*'], ""),
        keywords: words.join(" "),
        is_untranslated: !is_english && text.get(description) == description,
    }
}
