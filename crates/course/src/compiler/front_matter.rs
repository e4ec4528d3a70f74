//! Compiles the front matter. Invalid entries are reported and left out, so that the rest of the file can
//! still be checked.

use std::ops::Range;

use super::error::{CompileResult, Diagnostic};
use super::form::{FrontMatter, OrderedMap, SpannedMap};
use super::lower::{self, BlockContext};
use super::resolve::Name;
use super::yaml;
use crate::lesson::{Casting, Lesson, Puzzle, Recap, Setting};
use crate::{find_lesson, glossary};

/// The required keys, each with an example that is also the fallback for a missing or invalid value.
const REQUIRED_KEYS: [(&str, &str); 10] = [
    ("slug", "my-lesson"),
    ("title", "My lesson"),
    ("chapter", "1"),
    ("minutes", "5"),
    ("summary", "One sentence."),
    ("objectives", "[Explain a quorum]"),
    ("protocol", "raft"),
    ("seed", "1"),
    ("layout", "auto"),
    ("palette", "[crash, drop]"),
];

/// Returns the byte ranges of the front matter and the body.
pub(super) fn split(text: &str) -> CompileResult<(Range<usize>, Range<usize>)> {
    let opening = ["---\n", "---\r\n"].into_iter().find(|open| text.starts_with(open));
    let Some(opening) = opening else {
        return Diagnostic::err(0..text.len().min(3), "expected front matter between two `---` lines");
    };
    let mut offset = opening.len();
    for line in text[offset..].split_inclusive('\n') {
        if line.trim_end() == "---" {
            return Ok((opening.len()..offset, offset + line.len()..text.len()));
        }
        offset += line.len();
    }
    Diagnostic::err(0..3, "unterminated front matter; add a closing `---` line")
}

/// Returns a lesson with no steps, and the keys whose values were lost to errors. Fails only if nothing can
/// be recovered.
pub(super) fn compile<'a>(context: &BlockContext<'a>) -> CompileResult<(Lesson, Vec<&'a str>)> {
    let (front, lost_keys) = match yaml::parse(context.text, &context.range) {
        Ok(front) => (front, vec![]),
        Err(error) => recover(context, error)?,
    };
    Ok((to_lesson(context, front), lost_keys))
}

/// Reports every invalid or missing entry, and parses the others.
fn recover<'a>(context: &BlockContext<'a>, error: Diagnostic) -> CompileResult<(FrontMatter, Vec<&'a str>)> {
    let (text, range) = (context.text, &context.range);
    let key = |entry: &Range<usize>| text[entry.clone()].split(':').next().unwrap_or_default().trim();
    let (mut valid, mut lost_keys) = (vec![], vec![]);
    for entry in yaml::entries(text, range) {
        let errors = yaml::entry_errors::<FrontMatter>(text, range, &entry);
        if errors.is_empty() {
            valid.push(entry);
        } else {
            lost_keys.push(key(&entry));
            errors.into_iter().for_each(|error| context.report(error.span, error.message));
        }
    }
    if valid.is_empty() && lost_keys.is_empty() {
        return Err(error);
    }
    let mut source = yaml::excerpt(text, range, &valid);
    for (name, example) in REQUIRED_KEYS {
        if valid.iter().all(|entry| key(entry) != name) {
            source += &format!("{name}: {example}\n");
            if !lost_keys.contains(&name) {
                lost_keys.push(name);
                let message = format!("missing key `{name}`; add a line such as `{name}: {example}`");
                context.report(range.end..range.end + "---".len(), message);
            }
        }
    }
    if lost_keys.is_empty() {
        return Err(error);
    }
    Ok((yaml::parse_excerpt(text, range, &source)?, lost_keys))
}

fn to_lesson(context: &BlockContext<'_>, front: FrontMatter) -> Lesson {
    if !(1..=9).contains(&front.chapter) {
        context.report(context.span_of_key("chapter"), "`chapter` must be a number from 1 to 9");
    }
    context.check_seed(front.seed);
    for slug in front.prerequisites.iter().filter(|slug| find_lesson(slug).is_none()) {
        let message = format!("unknown prerequisite `{slug}`; expected a lesson slug such as `message-loss`");
        context.report(context.span_of_word("prerequisites", slug), message);
    }
    if front.puzzle.as_ref().is_some_and(|it| !it.lesson.is_empty() && find_lesson(&it.lesson).is_none()) {
        context.report(
            context.span_of_key("puzzle"),
            "unknown `lesson`; expected a slug such as `message-loss`",
        );
    }
    if front.objectives.is_empty() {
        let message = "`objectives` must list at least one learning objective";
        context.report(context.span_of_key("objectives"), message);
    }
    for knob in &front.knobs {
        context.refer(context.span_of_word("knobs", knob), Name::Knob(knob.clone()));
    }
    context.refer(context.span_of_key("layout"), Name::Layout);
    context.refer(context.span_of_key("panels"), Name::Panels);
    let presentation = context.presentation(&front.protocol);
    let own = context.casting(front.cast, front.colors, front.figure);
    let clocks = context.clocks(front.clocks).unwrap_or(presentation.casting.clocks);
    let mut cards =
        [&front.rules, &front.summary_rules].map(|ids| context.lesson_card(&presentation.card, ids));
    context.reword_cards(&mut cards, front.wording);
    let [card, summary_rules] = cards;
    Lesson {
        glossary: to_entries(&front.slug.0.value, front.glossary),
        syllabus: front.syllabus,
        draft: front.draft,
        slug: context.identifier(front.slug),
        lang: front.lang,
        solutions: String::new(),
        title: front.title,
        hook: front.hook,
        chapter: front.chapter,
        minutes: front.minutes,
        summary: front.summary,
        objectives: front.objectives,
        prerequisites: front.prerequisites,
        protocol: front.protocol,
        nodes: front.nodes,
        seed: front.seed,
        set: name_settings(front.names).into_iter().chain(front.set.after(front.system.as_ref())).collect(),
        layout: front.layout,
        casting: Casting { clocks, ..presentation.casting.with(&own) },
        card,
        summary_rules,
        keywords: front.keywords,
        recap: Recap::default(),
        labels: lower::labels(context, front.words, &presentation.labels),
        takeaway: front.takeaway,
        panels: front.panels,
        palette: front.palette,
        knobs: front.knobs,
        experiments: front
            .experiments
            .iter()
            .filter_map(|name| context.recover(context.experiment(name)))
            .collect(),
        notes: front.notes,
        steps: vec![],
        quiz: vec![],
        sources: vec![],
        puzzle: front.puzzle.map(|it| Puzzle {
            lesson: it.lesson,
            par: it.par.map(u32::from),
            ..Puzzle::default()
        }),
    }
}

/// Returns the terms that a lesson file defines. Other lessons link to them, so mistakes in its other keys are ignored.
pub(crate) fn glossary_entries(text: &str) -> Option<Vec<glossary::Entry>> {
    #[derive(serde::Deserialize)]
    struct Definitions {
        slug: String,
        glossary: SpannedMap<String>,
    }
    let (front, _) = split(text).ok()?;
    let Definitions { slug, glossary } = yaml::parse(text, &front).ok()?;
    Some(to_entries(&slug, glossary))
}

fn to_entries(slug: &str, definitions: SpannedMap<String>) -> Vec<glossary::Entry> {
    let entry = |term, definition| glossary::Entry { term, definition, lesson: slug.to_owned() };
    definitions.0.into_iter().map(|(term, definition)| entry(term.0.value, definition)).collect()
}

/// Converts node display names to the corresponding `name-*` settings.
fn name_settings(names: OrderedMap) -> Vec<Setting> {
    let setting = |(node, name)| Setting { knob: format!("name-{node}"), value: name };
    names.0.into_iter().map(setting).collect()
}
