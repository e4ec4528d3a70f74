//! `faultline frames`: draws the stage at every pause and outcome of a lesson, and lists layout defects.

use std::fmt::Write;
use std::path::PathBuf;
use std::sync::Arc;

use faultline_course::sandbox::Sandbox;
use faultline_course::{Lesson, content, plain_text};
use faultline_model::text::escape;
use faultline_scene::{Frame, MAIN_WINDOWS, Planner, WINDOWS, Window, WindowMode};
use faultline_verify::frames::{self, DefectGroup, Part, Standard, sandbox};
use miette::{IntoDiagnostic, Result, miette};
use serde::Serialize;

use super::verify::load_lesson;
use crate::contact_sheet::{self, STYLE, write_file};
use crate::language;
use crate::outcome::{Outcome, print, print_json};

/// The maximum number of defects printed per step.
const MAX_LISTED_DEFECTS: usize = 8;
/// The range of window widths and heights, in CSS pixels.
const WINDOW_EXTENTS: std::ops::RangeInclusive<u32> = 240..=8_000;

/// The arguments of `faultline frames`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The lesson's slug or file.
    lesson: String,
    /// Draw the sandbox of the protocol with that slug instead, in the default windows: each situation, each number of
    /// servers and the default knobs, with every tool.
    #[arg(long, conflicts_with_all = ["size", "all_sizes", "step"])]
    sandbox: bool,
    /// The size of the browser window. Add `-embed` for an embedded lesson, or `-present` for presentation mode. Can be
    /// repeated (default: 390x664, 1366x650 and 700x560-embed).
    #[arg(long, value_name = "WxH", value_parser = parse_window)]
    size: Vec<Window>,
    /// Use every size that a release is checked in, including monitors, tablets and projectors.
    #[arg(long, conflicts_with = "size")]
    all_sizes: bool,
    /// The directory for the SVG files and one contact sheet per size. Without it, frames are only checked.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// The language of a translation to draw, such as `es`.
    #[arg(long)]
    lang: Option<String>,
    /// The only step to draw, starting at 1.
    #[arg(long, value_name = "N")]
    step: Option<usize>,
}

#[derive(Serialize)]
struct StepReport {
    /// "step", "situation", or "quiz" for the run of a quiz question.
    part: &'static str,
    step: usize,
    title: String,
    stills: Vec<String>,
    defects: Vec<DefectGroup>,
}

/// Draws and checks the frames. Fails if any has a defect.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let reports = match args.lang.as_deref().filter(|lang| *lang != "en") {
        Some(lang) if args.sandbox => {
            let translated = load_sandbox(&args.lesson, lang)?;
            language::with_interface(lang, || draw_sandbox(&translated, args))??
        }
        Some(lang) => {
            let translated = translate(&load_lesson(&args.lesson)?, lang)?;
            language::with_interface(lang, || draw_lesson(translated, args))??
        }
        None if args.sandbox => draw_sandbox(&load_sandbox(&args.lesson, "en")?, args)?,
        None => draw_lesson(load_lesson(&args.lesson)?, args)?,
    };
    let defect_count: usize = reports.iter().map(|report| report.defects.len()).sum();
    if json {
        print_json(&reports)?;
        return Ok(Outcome::from_passed(defect_count == 0));
    }
    for StepReport { part, step, title, defects, .. } in
        reports.iter().filter(|report| !report.defects.is_empty())
    {
        print(&format!("{part} {step} ({title})\n"));
        defects.iter().take(MAX_LISTED_DEFECTS).for_each(|group| print(&format!("    {group}\n")));
        if defects.len() > MAX_LISTED_DEFECTS {
            print(&format!("    and {} more, which --json lists\n", defects.len() - MAX_LISTED_DEFECTS));
        }
    }
    let still_count: usize = reports.iter().map(|report| report.stills.len()).sum();
    print(&format!("{} frames, {defect_count} defects\n", still_count * args.windows().len()));
    Ok(Outcome::from_passed(defect_count == 0))
}

impl Args {
    fn windows(&self) -> &[Window] {
        match self.size[..] {
            [] if self.all_sizes => &WINDOWS,
            [] => &MAIN_WINDOWS,
            _ => &self.size,
        }
    }
}

fn parse_window(text: &str) -> Result<Window, String> {
    let extent = |text: &str| text.parse().ok().filter(|pixels| WINDOW_EXTENTS.contains(pixels));
    let with_suffix = |mode: WindowMode| Some((text.strip_suffix(mode.suffix())?, mode));
    let special = with_suffix(WindowMode::Embed).or(with_suffix(WindowMode::Presentation));
    let (size, mode) = special.unwrap_or((text, WindowMode::Page));
    let window = size
        .split_once('x')
        .and_then(|(width, height)| Some(Window { width: extent(width)?, height: extent(height)?, mode }));
    let (min, max) = WINDOW_EXTENTS.into_inner();
    window.ok_or_else(|| {
        format!("expected a width and a height from {min} to {max}, such as 390x664 or 700x560-embed")
    })
}

fn translate(lesson: &Lesson, lang: &str) -> Result<Lesson> {
    let mut files = content::translations().into_diagnostic()?;
    files.retain(|file| file.slug() == lesson.slug);
    let Some(file) = files.iter().find(|file| file.language() == Some(lang)) else {
        let known: Vec<&str> =
            ["en"].into_iter().chain(files.iter().filter_map(|it| it.language())).collect();
        return Err(miette!(
            "{} has no translation `{lang}`; expected one of: {}",
            lesson.slug,
            known.join(", ")
        ));
    };
    Ok(file.parse_translation().into_diagnostic()?.apply(lesson).0)
}

fn draw_lesson(lesson: Lesson, args: &Args) -> Result<Vec<StepReport>> {
    let count = lesson.steps.len();
    let parts = match args.step {
        None => Part::all(&lesson),
        Some(number) if (1..=count).contains(&number) => vec![Part::Step(number - 1)],
        Some(number) => {
            return Err(miette!("there is no step {number}; expected a number from 1 to {count}"));
        }
    };
    let lesson = Arc::new(lesson);
    let mut sheets = vec![(String::new(), Planner::default()); args.windows().len()];
    let mut reports = vec![];
    for part in parts {
        let stills = part.stills(&lesson).map_err(|error| miette!(error))?;
        let standard = Standard::of(&lesson, part);
        let (part, step, title) = match part {
            Part::Step(index) => ("step", index + 1, lesson.steps[index].title.clone()),
            Part::Quiz(_) if stills.is_empty() => continue,
            Part::Quiz(index) => ("quiz", index + 1, plain_text(&lesson.quiz[index].question)),
        };
        let mut defects = vec![];
        for (&window, (sheet, planner)) in args.windows().iter().zip(&mut sheets) {
            let drawn = frames::draw_after(&stills, window, planner);
            frames::collect_defects(&mut defects, &stills, &drawn, window, standard);
            let Some(dir) = &args.out else { continue };
            let _ = writeln!(sheet, "<h2>{part} {step}: {}</h2>", escape(&title));
            for (still, frame) in stills.iter().zip(&drawn) {
                let name = format!("{part}-{step}-{}-{window}.svg", still.name);
                write_file(dir, &name, frame.to_document(STYLE).as_bytes())?;
                let caption =
                    format!("<b>{}</b> after {:.1} s", escape(&still.name), still.elapsed_ms / 1_000.0);
                sheet.push_str(&figure(caption, frame, &standard.defects(still, frame, window)));
            }
        }
        reports.push(StepReport {
            part,
            step,
            title,
            stills: stills.into_iter().map(|it| it.name).collect(),
            defects,
        });
    }
    if let Some(dir) = &args.out {
        for (&window, (sheet, _)) in args.windows().iter().zip(sheets) {
            contact_sheet::write(dir, &lesson.title, window, &sheet)?;
        }
    }
    Ok(reports)
}

fn load_sandbox(protocol: &str, lang: &str) -> Result<Sandbox> {
    let unknown = || miette!("there is no sandbox `{protocol}`; `faultline protocols` lists them");
    content::sandbox(protocol, lang).ok_or_else(unknown)?.into_diagnostic()
}

fn draw_sandbox(source: &Sandbox, args: &Args) -> Result<Vec<StepReport>> {
    let (mut sheets, mut reports) = (sandbox::ROOMS.map(|room| (room.window, String::new())), vec![]);
    let runs = [sandbox::situations(source), sandbox::other_sizes(source), sandbox::default_knobs(source)];
    for (step, (title, scenario)) in (1..).zip(runs.concat()) {
        let pictures =
            sandbox::draw(source, &scenario, &sandbox::ROOMS).map_err(|error| miette!("{title}: {error}"))?;
        for (window, sheet) in &mut sheets {
            let Some(dir) = &args.out else { break };
            let _ = writeln!(sheet, "<h2>situation {step}: {}</h2>", escape(&title));
            for sandbox::Picture { name, frame, defects, .. } in
                pictures.iter().filter(|it| it.window == *window)
            {
                write_file(
                    dir,
                    &format!("situation-{step}-{name}-{window}.svg"),
                    frame.to_document(STYLE).as_bytes(),
                )?;
                sheet.push_str(&figure(format!("<b>{name}</b>"), frame, defects));
            }
        }
        let stills =
            pictures.iter().filter(|it| it.window == Window::LAPTOP).map(|it| it.name.clone()).collect();
        reports.push(StepReport {
            part: "situation",
            step,
            title,
            stills,
            defects: sandbox::defects(&pictures),
        });
    }
    if let Some(dir) = &args.out {
        for (window, sheet) in sheets {
            contact_sheet::write(dir, &source.protocol, window, &sheet)?;
        }
    }
    Ok(reports)
}

/// Returns a frame's entry in the contact sheet, with its defects below the markup of `caption`.
fn figure(mut caption: String, frame: &Frame, defects: &[String]) -> String {
    for defect in defects.iter().take(MAX_LISTED_DEFECTS) {
        let _ = write!(caption, "<p>{}</p>", escape(defect));
    }
    contact_sheet::figure(&frame.to_svg(), &caption)
}
