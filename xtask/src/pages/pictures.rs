//! Draws the picture on the card of each lesson, puzzle, incident and playground, from the lesson files of a generated site.

use std::fs;
use std::path::Path;

use anyhow::{Result, anyhow};
use faultline_lessons::{Lesson, content, picture_file, pictures};

use super::assets;
use crate::shell::{self, program, root, target_dir};

/// Writes the script that defines `<lazy-picture>`, and returns its file name.
pub fn write_script(dist: &Path) -> Result<String> {
    let read = |path: &str| fs::read_to_string(root().join(path));
    let style = serde_json::to_string(&(read("style/tokens.css")? + &read("style/scene.css")?))?;
    let script = format!("const STYLE = {style};\n{}", read("scripts/lazy-picture.js")?);
    assets::write_script("pictures", &script, dist)
}

/// Draws the pictures in every language. A process can install only one catalog, so each translation gets its own.
pub fn draw_all(dist: &Path, release: bool) -> Result<()> {
    for language in content::interface_languages() {
        let mut command = program(std::env::current_exe()?);
        shell::run(command.arg("pictures").arg(dist).arg(language).args(release.then_some("--release")))?;
    }
    draw(dist, "", release)
}

/// Draws the pictures of the lessons that exist in `language`, which is empty for English.
///
/// Playing every lesson takes too long to repeat on every save, so a development build only redraws those that have
/// changed. It doesn't notice changes to the code that draws them.
pub fn draw(dist: &Path, language: &str, release: bool) -> Result<()> {
    let mut source = "lesson.json".to_owned();
    if !language.is_empty() {
        content::interface_catalog(language).map_err(|error| anyhow!("{error}"))?.install();
        source = format!("lesson.{language}.json");
    }
    let cache = target_dir().join("pictures");
    fs::create_dir_all(&cache)?;
    let mut sources = vec![];
    for section in ["incidents", "lesson", "puzzles", "sandbox"] {
        let files = dist.join(section).read_dir()?.flatten().map(|page| page.path().join(&source));
        sources.extend(files.filter(|file| file.exists()).map(|file| (section, file)));
    }
    let results = content::in_parallel(&sources, |(section, file)| -> Result<()> {
        let json = fs::read(file)?;
        let cached = cache.join(assets::hash(&json));
        if release || !cached.exists() {
            let lesson: Lesson = serde_json::from_slice(&json)?;
            let frame = match *section {
                "lesson" => pictures::of_lesson(lesson),
                "incidents" | "puzzles" => pictures::of_puzzle(lesson),
                _ => pictures::of_playground(lesson),
            };
            // The card of a lesson that can't be played stays blank. `faultline verify` explains why.
            fs::write(&cached, frame.map(|frame| frame.to_svg()).unwrap_or_default())?;
        }
        fs::copy(cached, file.with_file_name(picture_file(language)))?;
        Ok(())
    });
    results.into_iter().collect()
}
