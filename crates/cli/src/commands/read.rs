//! `faultline read`: prints everything that a learner reads in a lesson.

use faultline_verify::transcript;
use miette::{IntoDiagnostic, Result};

use super::verify::load_lesson;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline read`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The lesson's slug or file.
    lesson: String,
    /// Print the compiled lesson in the format of the site's `lesson.json`.
    #[arg(long)]
    page: bool,
}

/// Plays a lesson and prints its transcript, with playback times in seconds.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let lesson = load_lesson(&args.lesson)?;
    if args.page {
        print_json(&lesson)?;
        return Ok(Outcome::Pass);
    }
    let transcript = transcript::transcribe(&lesson).into_diagnostic()?;
    if json {
        print_json(&transcript)?;
    } else {
        print(&transcript.to_string());
    }
    Ok(Outcome::Pass)
}
