//! Loads the protocols' sandboxes and their translations.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::sync::LazyLock;

use faultline_catalog::claims::Spec;

use super::{
    CONTENT_DIR, LessonFile, originals, playground_owner, protocol_files, protocol_path,
    read_repository_file, translations,
};
use crate::compiler::compile_sandbox;
use crate::sandbox::{Sandbox, find};
use crate::{CompileError, Lesson, Translation, TranslationProblem};

static ASSUMPTIONS: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| protocol_files("assumptions.txt"));

/// A sandbox in English, and the origin of its playground.
pub struct SandboxSource {
    pub sandbox: Sandbox,
    /// The slugs of the playground and of the lesson that ends with it. Either can have the translation.
    slugs: [String; 2],
}

impl SandboxSource {
    /// Compiles a protocol's sandbox, or returns `None` if `lesson` has no playground for it.
    fn compile(protocol: &str, lesson: &Lesson) -> Option<Result<SandboxSource, CompileError>> {
        let playground = find(protocol, [lesson])?;
        let slugs = [playground.slug.clone(), lesson.slug.clone()];
        let spec = Spec::parse(protocol, ASSUMPTIONS.get(protocol)?);
        let read_script =
            |name: &str| read_repository_file(&protocol_path(protocol, &format!("scripts/{name}.txt")));
        let sandbox =
            compile_sandbox(&protocol_path(protocol, "presentation.yaml"), playground, &spec, &read_script);
        Some(sandbox.map(|sandbox| SandboxSource { sandbox, slugs }))
    }

    /// Returns the sandbox in each language of `files` that has a translation of its playground, or else
    /// `content/sandboxes.<language>.po`. That file has the text that the playgrounds lack.
    pub fn translate(
        &self,
        files: &[LessonFile],
    ) -> Result<Vec<(Sandbox, Vec<TranslationProblem>)>, CompileError> {
        let mut versions = vec![];
        for language in BTreeSet::from_iter(files.iter().filter_map(LessonFile::language)) {
            let path = format!("{CONTENT_DIR}/sandboxes.{language}.po");
            let shared =
                Some(LessonFile { text: read_repository_file(&path), path }).filter(|it| !it.text.is_empty());
            let is_own = |file: &&LessonFile| {
                file.language() == Some(language) && self.slugs.iter().any(|slug| slug == file.slug())
            };
            let mut translation = None;
            for file in shared.iter().chain(files.iter().filter(is_own)) {
                translation.get_or_insert(Translation::new(language)).extend(file.parse_translation()?);
            }
            versions.extend(translation.map(|it| it.apply_to_sandbox(&self.sandbox)));
        }
        Ok(versions)
    }
}

/// Compiles the sandbox of each protocol that has a playground in `lessons`, in the order of the catalog.
pub fn sandbox_sources<'l>(
    lessons: impl Iterator<Item = &'l Lesson> + Clone,
) -> Result<Vec<SandboxSource>, CompileError> {
    let compile = |protocol| lessons.clone().find_map(|lesson| SandboxSource::compile(protocol, lesson));
    faultline_catalog::protocols().iter().filter_map(|entry| compile(entry.slug)).collect()
}

/// Compiles a protocol's sandbox in `language`, or in English if it has no such translation. Returns `None` if the
/// protocol has no playground.
pub fn sandbox(protocol: &str, language: &str) -> Option<Result<Sandbox, CompileError>> {
    let load = || {
        let owner = playground_owner(protocol, originals(|_| true)?).transpose()?;
        let Some(source) = owner.and_then(|it| SandboxSource::compile(protocol, &it)).transpose()? else {
            return Ok(None);
        };
        let mut files = translations()?;
        files.retain(|file| file.language() == Some(language));
        Ok(Some(source.translate(&files)?.pop().map_or(source.sandbox, |(translated, _)| translated)))
    };
    load().transpose()
}
