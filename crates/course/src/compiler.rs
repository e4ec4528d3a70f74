//! The compiler from Markdown to [`Lesson`].
//!
//! A lesson file starts with YAML front matter, followed by one `## Title` section per step, each with prose
//! and fenced blocks. Then come `## Summary`, `## Quiz`, `## Sources`, and the generated `## Variants` or
//! `## Attacks`. Fenced blocks contain YAML, except for `before` and `script` (the script language) and
//! `explain` (Markdown).
//!
//! The compiler keeps going after an error, so that an author sees all of them at once.

mod body;
mod card;
mod design;
mod error;
mod execute;
mod form;
mod front_matter;
mod locate;
mod lower;
mod markdown;
mod presentation;
mod resolve;
mod rules;
mod sandbox;
mod scenarios;
mod staging;
mod step;
mod summary;
mod translation;
mod yaml;

use std::ops::Range;

pub use body::is_step_title;
pub use error::CompileError;
pub(crate) use execute::{DryRun, StepRuns};
pub use form::schema;
pub(crate) use front_matter::glossary_entries;
pub use presentation::rule_card_of;
pub use presentation::{casting_of, init_presentations};
pub(crate) use sandbox::compile_sandbox;
pub(crate) use translation::parse_po;
pub use translation::{Translation, TranslationProblem};

use self::body::Body;
use self::error::{CompileResult, Diagnostic};
use self::lower::BlockContext;
use self::resolve::{Name, Scope};
use crate::lesson::Lesson;

/// The maximum size of a lesson file, in bytes.
pub const MAX_FILE_BYTES: usize = 128 * 1024;
/// The maximum number of top-level parts (paragraphs, lists, headings and fenced blocks) in a lesson file.
pub const MAX_PARTS: usize = 500;
/// The maximum number of errors that are reported.
const MAX_ERRORS: usize = 100;

/// Compiles a lesson file, returning only the first error. `file` is the name used in error messages.
pub fn compile(file: &str, text: &str) -> Result<Lesson, CompileError> {
    compile_all(file, text).map_err(|mut errors| errors.swap_remove(0))
}

/// Compiles a lesson file, returning every independent error in the order of the file. The list of errors is
/// never empty.
pub fn compile_all(file: &str, text: &str) -> Result<Lesson, Vec<CompileError>> {
    Draft::compile(text).finish(file, text)
}

/// A lesson that has been compiled as far as its errors allow.
#[derive(Default)]
pub(crate) struct Draft {
    /// The parts that compiled, or `None` if the front matter is unusable.
    pub lesson: Option<Lesson>,
    pub map: SourceMap,
    /// The `attacks` blocks, which are matched to their steps once those are complete.
    attacks: Vec<form::AttacksForm>,
    errors: Vec<Diagnostic>,
}

/// The locations of a lesson's parts, and whether errors make further checks of them misleading.
#[derive(Default)]
pub(crate) struct SourceMap {
    front: Range<usize>,
    pub steps: Vec<StepSource>,
    /// Whether the front matter's protocol or nodes are unknown.
    pub is_scenario_damaged: bool,
}

pub(crate) struct StepSource {
    pub range: Range<usize>,
    /// Whether a block that determines the step's nodes or moves failed to compile.
    is_damaged: bool,
}

impl SourceMap {
    /// Returns `true` if the runs of a step are known, or with `None`, those of the lesson in general.
    pub fn can_check(&self, lesson: &Lesson, step: Option<usize>) -> bool {
        let stage_step = step.and_then(|step| Some(lesson.stage_at(step)?.0));
        !self.is_scenario_damaged
            && step.into_iter().chain(stage_step).all(|step| !self.steps[step].is_damaged)
    }
}

impl Draft {
    pub fn compile(text: &str) -> Draft {
        let mut draft = Draft::default();
        match draft.compile_lesson(text) {
            Ok(lesson) => draft.lesson = Some(lesson),
            Err(error) => draft.errors.push(error),
        }
        draft
    }

    /// Returns the lesson if it has no errors.
    pub fn finish(mut self, file: &str, text: &str) -> Result<Lesson, Vec<CompileError>> {
        self.errors.sort_by_key(|error| error.span.start);
        self.errors.dedup_by(|a, b| a.span == b.span && a.message == b.message);
        self.errors.truncate(MAX_ERRORS);
        match self.lesson {
            Some(lesson) if self.errors.is_empty() => Ok(lesson),
            _ => Err(self.errors.into_iter().map(|error| error.into_error(file, text)).collect()),
        }
    }

    /// Fails if an error rules out any further checks. All others are collected.
    fn compile_lesson(&mut self, text: &str) -> CompileResult<Lesson> {
        if text.len() > MAX_FILE_BYTES {
            let message =
                format!("a lesson file can have at most {MAX_FILE_BYTES} bytes, found {}", text.len());
            return Diagnostic::err(0..0, message);
        }
        let (front, body) = front_matter::split(text)?;
        let context = BlockContext::new(text, front.clone());
        let compiled = front_matter::compile(&context);
        let mut references = vec![(Scope::Lesson, context.finish(&mut self.errors))];
        let (mut lesson, lost_keys) = compiled?;
        self.map.front = front;
        self.map.is_scenario_damaged =
            lost_keys.iter().any(|key| ["protocol", "nodes", "set", "names"].contains(key));

        let parts = markdown::parse_each_part(text, body, &lesson.glossary);
        if parts.len() > MAX_PARTS {
            return Diagnostic::err(
                0..0,
                format!("a lesson can have at most {MAX_PARTS} parts, found {}", parts.len()),
            );
        }
        references.extend(Body::compile(text, parts, &mut lesson, self));
        rules::link_steps(&mut lesson);
        design::link_steps(&mut lesson, &self.attacks);
        if lesson.steps.is_empty() && self.errors.is_empty() {
            let message = "the lesson has no steps; add a `## Title` heading and some prose".to_owned();
            self.errors.push(Diagnostic { span: text.len()..text.len(), message });
        }
        if lesson.puzzle.is_some() && self.errors.is_empty() && !has_puzzle_shape(&lesson) {
            let message = "a puzzle is one step with a `task` and one `goal`, followed by one with its `repair`, and has a \
                 `par`; a defense puzzle is one step with a `design`, and has no `par` or variants";
            self.errors
                .push(Diagnostic { span: self.map.steps[0].range.clone(), message: message.to_owned() });
        }
        // A layout may leave out the nodes that `cast` hides.
        for (_, references) in references.iter_mut().filter(|_| lost_keys.contains(&"cast")) {
            references.retain(|reference| !matches!(reference.name, Name::Layout));
        }
        if !self.map.is_scenario_damaged {
            let systems = scenarios::collect(text, &lesson, &mut self.map, &mut self.errors);
            self.errors.extend(resolve::check(text, &lesson, &self.map, &systems, &references));
        }
        Ok(lesson)
    }
}

/// Returns `true` if a lesson has a puzzle's steps. The repair can be left out, since some failures have none.
fn has_puzzle_shape(lesson: &Lesson) -> bool {
    let (Some(puzzle), [task, rest @ ..]) = (&lesson.puzzle, &lesson.steps[..]) else { return false };
    if puzzle.par.is_none() {
        return task.design.is_some()
            && !task.has_prediction()
            && rest.is_empty()
            && puzzle.variants.is_empty();
    }
    let is_plain_task = task.task.is_some() && task.goals.len() == 1 && !task.has_prediction();
    is_plain_task && !task.has_script() && rest.len() <= 1 && rest.iter().all(|step| step.repairs().is_some())
}

/// A lesson's entry in the course outline.
pub(crate) struct OutlineEntry {
    pub slug: String,
    pub chapter: u8,
    /// The entry in the format of [`crate::init_outline`].
    pub line: String,
}

/// Returns the outline entry for a lesson file, or `None` if it fails to parse or has no steps.
pub(crate) fn outline_entry(text: &str) -> Option<OutlineEntry> {
    let (front, body) = front_matter::split(text).ok()?;
    let form::FrontMatter { slug, minutes, title, hook, chapter, .. } = yaml::parse(text, &front).ok()?;
    let parts = markdown::parse_parts(text, body, &[]).ok()?;
    let titles = parts
        .iter()
        .filter_map(|part| if let markdown::Part::Heading(_, title) = part { Some(title) } else { None });
    let steps = titles.take_while(|title| is_step_title(title)).count();
    let slug = slug.0.value;
    let line = format!("{slug} {minutes} {steps} {title} | {hook}");
    (steps > 0).then_some(OutlineEntry { slug, chapter, line })
}
