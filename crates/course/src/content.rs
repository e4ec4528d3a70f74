//! Loads lessons and translations from `content/`.
//!
//! Only this repository's tools read these files. The web app fetches compiled lessons as JSON.

mod repository;
mod sandboxes;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, thread};

use faultline_i18n::Catalog;

pub use self::repository::{Repository, fall_back_to, mount};
use self::repository::{checkout, sorted_names};
pub use self::sandboxes::{SandboxSource, sandbox, sandbox_sources};
use crate::compiler::{
    CompileError, Translation, TranslationProblem, compile, glossary_entries, outline_entry, parse_po,
};
use crate::lesson::Lesson;
use crate::{glossary, sandbox};

/// A lesson's Markdown source, or the PO file of a translation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonFile {
    /// The path relative to the repository root, such as `content/lessons/06-consensus/paxos.md`.
    pub path: String,
    pub text: String,
}

impl LessonFile {
    /// Returns the lesson's slug, taken from the file name.
    pub fn slug(&self) -> &str {
        self.split_name().0
    }

    /// Returns the language of a translation: `es` for `paxos.es.po`.
    pub fn language(&self) -> Option<&str> {
        self.split_name().1
    }

    fn split_name(&self) -> (&str, Option<&str>) {
        let name = self.path.rsplit('/').next().unwrap_or_default();
        let name = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
        name.split_once('.').map_or((name, None), |(slug, language)| (slug, Some(language)))
    }

    /// Returns the file's location on disk. Fails outside a checkout.
    pub fn location(&self) -> io::Result<PathBuf> {
        Ok(checkout()?.join(&self.path))
    }

    /// Compiles the file as a lesson.
    pub fn compile(&self) -> Result<Lesson, CompileError> {
        compile(&self.path, &self.text)
    }

    /// Parses the file as a translation.
    pub fn parse_translation(&self) -> Result<Translation, CompileError> {
        Translation::parse(self.language().unwrap_or_default(), &self.text)
            .map_err(|message| file_error(&self.path, message))
    }

    /// Applies this translation to the lesson with the same slug. See [`Translation::apply`].
    pub fn translate(&self) -> Result<(Lesson, Vec<TranslationProblem>), CompileError> {
        let unknown = || file_error(&self.path, format!("unknown lesson `{}`", self.slug()));
        let original = lesson(self.slug()).ok_or_else(unknown)??;
        Ok(self.parse_translation()?.apply(&original))
    }
}

/// Creates an error that applies to a whole file.
fn file_error(path: &str, message: String) -> CompileError {
    CompileError { file: path.to_owned(), line: 1, column: 1, span: 0..0, message }
}

/// Returns the languages that have a catalog in `locales/`, sorted by code.
pub fn interface_languages() -> Vec<String> {
    let names = sorted_names("locales").unwrap_or_default();
    names.iter().filter_map(|name| name.strip_suffix(".po")).map(str::to_owned).collect()
}

/// Reads the finished translations of the interface from `locales/<language>.po`.
///
/// # Errors
///
/// Fails if the file is missing or malformed.
pub fn interface_messages(language: &str) -> Result<polib::catalog::Catalog, CompileError> {
    let path = interface_path(language);
    let text = repository::read(&path).map_err(|error| file_error(&path, error.to_string()))?;
    parse_po(&text).map_err(|message| file_error(&path, message))
}

fn interface_path(language: &str) -> String {
    format!("locales/{language}.po")
}

/// Compiles the [`interface_messages`] for `tr!`. Their memory is never freed.
///
/// # Errors
///
/// Fails if the file is missing or malformed.
pub fn interface_catalog(language: &str) -> Result<Catalog, CompileError> {
    let catalog = interface_messages(language)?;
    let error = |message: String| file_error(&interface_path(language), message);
    // polib can only write the compiled form to a file.
    let compiled = std::env::temp_dir().join(format!("faultline-{}.mo", std::process::id()));
    polib::mo_file::write(&catalog, &compiled).map_err(|cause| error(cause.to_string()))?;
    let bytes = std::fs::read(&compiled).map_err(|cause| error(cause.to_string()))?;
    let _ = std::fs::remove_file(&compiled);
    Catalog::from_mo(bytes.leak()).ok_or_else(|| error("the compiled catalog is malformed".to_owned()))
}

const CONTENT_DIR: &str = "content";
/// The directory of the course, which has a directory per chapter.
const LESSONS_DIR: &str = "lessons";
/// The directory of incidents, which aren't part of the course: outages, and replays of one step with a dial.
const INCIDENTS_DIR: &str = "incidents";
/// The directory of the playgrounds that no lesson ends with. Each is a lesson of one step.
const PLAYGROUNDS_DIR: &str = "playgrounds";
/// The directory of the puzzles.
const PUZZLES_DIR: &str = "puzzles";

/// Returns all lesson files in chapter order, excluding translations.
pub fn files() -> Result<Vec<LessonFile>, CompileError> {
    originals(|dir| dir.starts_with(LESSONS_DIR))
}

/// Returns the PO files of all translations.
pub fn translations() -> Result<Vec<LessonFile>, CompileError> {
    Ok(load(|_| true)?.into_iter().filter(|file| file.language().is_some()).collect())
}

/// Returns the files of the playgrounds that no lesson ends with, excluding translations.
pub fn playground_files() -> Result<Vec<LessonFile>, CompileError> {
    originals(|dir| dir == PLAYGROUNDS_DIR)
}

/// Compiles the playgrounds that no lesson ends with.
pub fn playgrounds() -> Result<Vec<Lesson>, CompileError> {
    in_parallel(&playground_files()?, LessonFile::compile).into_iter().collect()
}

/// Returns the files of the puzzles in the order of `content/puzzles.txt`, excluding translations.
pub fn puzzle_files() -> Result<Vec<LessonFile>, CompileError> {
    let (mut files, order) = (originals(|dir| dir == PUZZLES_DIR)?, read_content_file("puzzles.txt"));
    files.sort_by_key(|file| position(&order, file.slug()));
    Ok(files)
}

/// Returns the title of each level in `content/puzzles.txt`, with the slug of its first puzzle.
pub fn puzzle_levels() -> Vec<(String, String)> {
    let list = read_content_file("puzzles.txt");
    let lines: Vec<&str> = list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    let level = |pair: &[&str]| Some((pair[0].strip_prefix("level ")?.to_owned(), pair[1].to_owned()));
    lines.windows(2).filter_map(level).collect()
}

/// Compiles the puzzles in the order of the campaign.
pub fn puzzles() -> Result<Vec<Lesson>, CompileError> {
    in_parallel(&puzzle_files()?, LessonFile::compile).into_iter().collect()
}

/// Compiles all incidents in the order of `content/incidents.txt`.
pub fn incidents() -> Result<Vec<Lesson>, CompileError> {
    let mut incidents = originals(|dir| dir == INCIDENTS_DIR)?
        .iter()
        .map(LessonFile::compile)
        .collect::<Result<Vec<Lesson>, _>>()?;
    let order = read_content_file("incidents.txt");
    incidents.sort_by_key(|incident| position(&order, &incident.slug));
    Ok(incidents)
}

/// Returns the index of the line of `list` that holds `slug`. A slug that isn't listed yet sorts last.
fn position(list: &str, slug: &str) -> usize {
    list.lines().position(|line| line == slug).unwrap_or(usize::MAX)
}

fn originals(filter: fn(&str) -> bool) -> Result<Vec<LessonFile>, CompileError> {
    Ok(load(filter)?.into_iter().filter(|file| file.language().is_none()).collect())
}

fn load(filter: fn(&str) -> bool) -> Result<Vec<LessonFile>, CompileError> {
    read_files(filter)
        .map_err(|error| file_error(CONTENT_DIR, format!("failed to read the lessons: {error}")))
}

/// Reads the lessons and translations in every directory whose name passes `filter`.
fn read_files(filter: fn(&str) -> bool) -> io::Result<Vec<LessonFile>> {
    let mut files = vec![];
    let chapters =
        sorted_names(&format!("{CONTENT_DIR}/{LESSONS_DIR}"))?.into_iter().filter(|name| !name.contains('.'));
    let others = [INCIDENTS_DIR, PLAYGROUNDS_DIR, PUZZLES_DIR].map(str::to_owned);
    for dir in chapters.map(|name| format!("{LESSONS_DIR}/{name}")).chain(others).filter(|dir| filter(dir)) {
        let dir = format!("{CONTENT_DIR}/{dir}");
        for name in sorted_names(&dir)?.iter().filter(|name| name.ends_with(".md") || name.ends_with(".po")) {
            let path = format!("{dir}/{name}");
            files.push(LessonFile { text: repository::read(&path)?, path });
        }
    }
    Ok(files)
}

/// Applies `work` to every item, using all cores, and returns the results in the same order.
pub fn in_parallel<I: Sync, T: Send>(items: &[I], work: impl Fn(&I) -> T + Sync) -> Vec<T> {
    if cfg!(target_family = "wasm") {
        return items.iter().map(work).collect();
    }
    let next = AtomicUsize::new(0);
    let worker = || {
        let indexes = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        indexes.map_while(|index| Some((index, work(items.get(index)?)))).collect::<Vec<_>>()
    };
    let mut results: Vec<_> = thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(worker)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("a worker panicked")).collect()
    });
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}

/// Compiles all lessons in course order, or returns the first error.
pub fn lessons() -> Result<Vec<Lesson>, CompileError> {
    let mut lessons: Vec<Lesson> =
        in_parallel(&files()?, LessonFile::compile).into_iter().collect::<Result<_, _>>()?;
    let order = read_content_file("course.txt");
    lessons.sort_by_key(|lesson| (lesson.chapter, position(&order, &lesson.slug)));
    Ok(lessons)
}

/// Compiles the lesson, puzzle, incident or playground with the given slug, or returns `None` if it doesn't exist. The slug
/// `<protocol>-playground` names a protocol's playground, even if that comes from a lesson's last step.
pub fn lesson(slug: &str) -> Option<Result<Lesson, CompileError>> {
    let files = match originals(|_| true) {
        Ok(files) => files,
        Err(error) => return Some(Err(error)),
    };
    if let Some(file) = files.iter().find(|file| file.slug() == slug) {
        return Some(file.compile());
    }
    let protocol = slug.strip_suffix("-playground")?;
    playground_owner(protocol, files)?.map(|lesson| sandbox::find(protocol, [&lesson])).transpose()
}

/// Compiles the first of `files`, in course order, that has a playground of `protocol`.
fn playground_owner(protocol: &str, mut files: Vec<LessonFile>) -> Option<Result<Lesson, CompileError>> {
    let (order, line) = (read_content_file("course.txt"), format!("protocol: {protocol}"));
    files.retain(|file| file.text.contains(&line) && !file.path.contains(PUZZLES_DIR));
    files.sort_by_key(|file| position(&order, file.slug()));
    let lacks_playground = |lesson: &Lesson| sandbox::playground_index(protocol, lesson).is_none();
    files.iter().map(LessonFile::compile).find(|result| !result.as_ref().is_ok_and(lacks_playground))
}

/// Compiles a lesson in `language`, or in English if it has no such translation. Returns `None` if the lesson doesn't
/// exist.
pub fn translated_lesson(slug: &str, language: &str) -> Option<Result<Lesson, CompileError>> {
    let is_match = |file: &LessonFile| file.slug() == slug && file.language() == Some(language);
    match translations().map(|files| files.into_iter().find(is_match)) {
        Ok(Some(file)) => Some(file.translate().map(|(lesson, _)| lesson)),
        Ok(None) => lesson(slug),
        Err(error) => Some(Err(error)),
    }
}

/// Collects the terms that the lessons define, in course order.
pub fn glossary() -> Vec<glossary::Entry> {
    let (mut files, order) = (files().unwrap_or_default(), read_content_file("course.txt"));
    files.sort_by_key(|file| position(&order, file.slug()));
    files.iter().filter_map(|file| glossary_entries(&file.text)).flatten().collect()
}

/// Returns the text of each protocol's `presentation.yaml`, by its slug.
pub fn presentations() -> BTreeMap<String, String> {
    protocol_files("presentation.yaml")
}

/// Returns the text of the file with this name in each protocol's folder, by the protocol's slug.
fn protocol_files(name: &str) -> BTreeMap<String, String> {
    let read = |slug: &str| (slug.to_owned(), read_repository_file(&protocol_path(slug, name)));
    faultline_catalog::protocols().iter().map(|entry| read(entry.slug)).collect()
}

fn protocol_path(slug: &str, name: &str) -> String {
    format!("crates/protocols/src/{}/{name}", slug.replace('-', "_"))
}

/// Reads a file in `content/`, like [`read_repository_file`].
pub fn read_content_file(file: &str) -> String {
    read_repository_file(&format!("{CONTENT_DIR}/{file}"))
}

/// Reads a file relative to the repository root. A missing file is empty.
///
/// # Panics
///
/// Panics if the file exists but can't be read.
pub fn read_repository_file(path: &str) -> String {
    match repository::read(path) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
        Err(error) => panic!("cannot read {path}: {error}"),
    }
}

/// Builds the course outline in the format of [`crate::init_outline`] from the lesson files, `content/course.txt`
/// and `content/paths.txt`. Skips files that fail to parse; compiling them reports the error.
pub fn outline() -> String {
    let mut entries: Vec<_> = in_parallel(&files().unwrap_or_default(), |file| outline_entry(&file.text))
        .into_iter()
        .flatten()
        .collect();
    let course = read_content_file("course.txt");
    entries.sort_by_key(|entry| position(&course, &entry.slug));
    let is_chapter =
        |line: &&str| line.split_once(' ').is_some_and(|(number, _)| number.parse::<u8>().is_ok());
    let mut outline = String::new();
    for title in course.lines().filter(is_chapter) {
        let in_chapter = entries.iter().filter(|entry| title.starts_with(&format!("{} ", entry.chapter)));
        let lessons = in_chapter.map(|entry| &*entry.line);
        outline.extend([title].into_iter().chain(lessons).flat_map(|line| [line, "\n"]));
    }
    for path in read_content_file("paths.txt").split("\n\n") {
        let mut lines = path.lines().filter(|line| !line.starts_with('#'));
        if let Some((id, texts)) = lines.next().and_then(|heading| heading.split_once(" | ")) {
            outline += &format!("path {id} {} | {texts}\n", lines.collect::<Vec<_>>().join(" "));
        }
    }
    outline
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{chapters, find_lesson};

    #[test]
    fn outline_matches_lesson_files() {
        for file in files().unwrap() {
            let lesson = file.compile().unwrap();
            let (chapter, entry) =
                find_lesson(&lesson.slug).unwrap_or_else(|| panic!("{} is missing", lesson.slug));
            let actual = (entry.title, entry.minutes, usize::from(entry.steps), chapter.number);
            let expected = (&*lesson.title, lesson.minutes, lesson.steps.len(), lesson.chapter);
            assert_eq!(actual, expected);
            let directory = format!("{CONTENT_DIR}/{LESSONS_DIR}/{:02}-", lesson.chapter);
            assert!(
                file.path.starts_with(&directory) && file.slug() == lesson.slug,
                "{} has the wrong directory or file name",
                file.path
            );
        }
    }

    /// Returns the lines of a file in `content/`, without comments and blank lines.
    fn listed(file: &str) -> Vec<String> {
        let text = read_content_file(file);
        text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect()
    }

    #[test]
    fn course_file_lists_every_lesson_under_its_chapter() {
        let mut expected = vec![];
        for chapter in chapters() {
            expected.push(format!("{} {}", chapter.number, chapter.title));
            expected.extend(chapter.lessons.iter().map(|lesson| lesson.slug.to_owned()));
        }
        assert_eq!(listed("course.txt"), expected);
    }

    #[test]
    fn paths_file_lists_only_known_lessons() {
        let mut expected = vec![];
        for path in crate::learning_paths() {
            expected.push([path.id, path.title, path.description].join(" | "));
            expected.extend(path.lessons.iter().map(|lesson| lesson.slug.to_owned()));
        }
        assert_eq!(listed("paths.txt"), expected);
    }

    #[test]
    fn incidents_file_lists_every_incident() {
        let slugs: Vec<String> = incidents().unwrap().into_iter().map(|incident| incident.slug).collect();
        assert_eq!(listed("incidents.txt"), slugs);
    }

    #[test]
    fn lessons_are_numbered_consecutively() {
        let lessons: Vec<_> = chapters().iter().flat_map(|chapter| chapter.lessons).collect();
        for (i, lesson) in lessons.iter().enumerate() {
            assert_eq!(lesson.number, i + 1);
            assert!((2..=10).contains(&lesson.minutes), "{}", lesson.slug);
            assert!(
                lessons[..i].iter().all(|other| other.slug != lesson.slug),
                "duplicate slug {}",
                lesson.slug
            );
        }
        assert!(chapters().iter().map(|chapter| chapter.number).eq(1..=9));
    }
}
