//! `faultline pictures`: draws one frame of every built-in scene, for `cargo xtask pictures`.

use std::path::PathBuf;

use faultline_verify::pictures::{self, Picture};
use miette::{Result, miette};

use crate::contact_sheet::{self, write_file};
use crate::outcome::Outcome;

/// The arguments of `faultline pictures`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The directory for `summary.txt`, a contact sheet per window, and each drawing under its digest.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

/// Draws the pictures. Drawings from earlier runs are kept, so that they can be compared.
pub fn run(Args { out }: &Args) -> Result<Outcome> {
    let pictures = pictures::draw_all().map_err(|error| miette!(error))?;
    for picture in &pictures {
        write_file(&out.join("drawings"), &picture.digest(), picture.svg.as_bytes())?;
    }
    for window in pictures::WINDOWS {
        let figure = |it: &Picture| contact_sheet::figure(&it.svg, &format!("{} {}", it.slug, it.part));
        let body: String = pictures.iter().filter(|it| it.window == window).map(figure).collect();
        contact_sheet::write(out, "All pictures", window, &body)?;
    }
    write_file(out, "summary.txt", pictures::summary(&pictures).as_bytes())?;
    Ok(Outcome::from_passed(true))
}
