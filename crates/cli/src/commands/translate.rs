//! `faultline translate`: prints the PO file for translating a lesson.

use faultline_course::{Translation, content};
use miette::{IntoDiagnostic, Result};

use super::verify::load_lesson;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline translate`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The lesson's slug or file.
    lesson: String,
    /// The language code, such as `es`.
    language: String,
}

/// Prints an entry for each text of the lesson, blank unless it is already translated.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let lesson = load_lesson(&args.lesson)?;
    let files = content::translations().into_diagnostic()?;
    let existing = files
        .iter()
        .find(|file| file.slug() == lesson.slug && file.language() == Some(args.language.as_str()));
    let translation = match existing {
        Some(file) => file.parse_translation().into_diagnostic()?,
        None => Translation::new(&args.language),
    };
    let po = translation.to_po(&lesson);
    if json {
        print_json(&serde_json::json!({ "lesson": lesson.slug, "language": args.language, "po": po }))?;
    } else {
        print(&po);
    }
    Ok(Outcome::Pass)
}
