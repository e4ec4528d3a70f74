//! `faultline grade`: replays homework files and prints a row for each.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use faultline_course::{compile, content};
use faultline_homework::{
    Assignment, FilledRoster, Fingerprint, Gradebook, Item, ItemSource, Mark, PuzzleGrader, Roster, Status,
    SubmissionError, Task, Titles, design_fingerprint, exercise_fingerprint, grade_design, grade_exercise,
    gradescope,
};
use faultline_lab::exercise::builtin;
use faultline_system::Problem;
use miette::{IntoDiagnostic, Result, WrapErr, miette};
use serde_json::json;

use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The puzzles that have been compiled so far, or the reasons that they can't be.
type Puzzles = BTreeMap<ItemSource, Result<PuzzleGrader, String>>;

/// The arguments of `faultline grade`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Exits with 1 if any file or student needs your attention. A low score isn't a reason."
)]
pub struct Args {
    /// The files that students handed in, the zip from Canvas or Moodle, or `-` for standard input.
    #[arg(required_unless_present = "gradescope", value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The link that you gave to students (default: the assignment that most files name).
    #[arg(long, value_name = "LINK", value_parser = Assignment::from_link)]
    assignment: Option<Assignment>,
    /// Print this gradebook from Canvas or Moodle with the scores filled in.
    #[arg(long, value_name = "CSV")]
    gradebook: Option<PathBuf>,
    /// The assignment's maximum grade, to scale the scores to. Moodle's gradebook export doesn't include it.
    #[arg(long, value_name = "POINTS", requires = "gradebook", value_parser = Roster::parse_maximum)]
    maximum: Option<f64>,
    /// Act as a Gradescope autograder: grade DIR/submission for the uploader in DIR/submission_metadata.json,
    /// and write DIR/results/results.json.
    #[arg(
        long,
        value_name = "DIR",
        num_args = 0..=1,
        default_missing_value = "/autograder",
        requires = "assignment",
        conflicts_with_all = ["files", "gradebook"]
    )]
    gradescope: Option<PathBuf>,
}

/// Grades the files. Fails if none of them can be opened, or if the gradebook is unusable.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let (mut book, mut puzzles) = (Gradebook::default(), Puzzles::new());
    book.set_assignment(args.assignment.clone());
    if let Some(directory) = &args.gradescope {
        return autograde(book, directory);
    }
    let roster = args.gradebook.as_deref().map(read_roster).transpose()?;
    let mut errors: Vec<_> = args.files.iter().filter_map(|path| add(&mut book, path).err()).collect();
    if errors.len() == args.files.len() {
        return Err(errors.swap_remove(0));
    }
    grade(&mut book, &mut puzzles);
    let (rows, title) = (book.rows(), book.assignment().map_or("", Assignment::title));
    let titles = titles(&book, &mut puzzles);
    let filled = roster.map(|roster| roster.fill(title, &rows, &titles, args.maximum));
    if json {
        print_json(&json!({ "assignment": book.assignment(), "rows": rows, "gradebook": filled }))?;
    } else if let Some(filled) = &filled {
        print(&filled.csv);
        report(filled);
    } else {
        print(&book.to_csv(&titles));
    }
    let is_matched = filled.is_none_or(|filled| filled.missing.is_empty() && filled.unmatched.is_empty());
    Ok(Outcome::from_passed(is_matched && rows.iter().all(|row| row.status == Status::Graded)))
}

/// Grades one upload to Gradescope. A bad file is the student's problem, so it isn't a failure.
fn autograde(mut book: Gradebook, directory: &Path) -> Result<Outcome> {
    let metadata = serde_json::from_str(&input::read(&directory.join("submission_metadata.json"))?);
    let metadata = metadata.into_diagnostic().wrap_err("cannot read submission_metadata.json")?;
    let mut folders = vec![directory.join("submission")];
    while let Some(folder) = folders.pop() {
        let entries = folder.read_dir().into_diagnostic();
        for entry in entries.wrap_err_with(|| format!("cannot open {}", folder.display()))?.flatten() {
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => folders.push(entry.path()),
                // A file that can't be opened still gets its row.
                Ok(kind) if kind.is_file() => drop(add(&mut book, &entry.path())),
                _ => {}
            }
        }
    }
    let mut puzzles = Puzzles::new();
    grade(&mut book, &mut puzzles);
    // Gradescope shows a failure as such, whereas a missing mark would count as 0.
    if let Some(row) = book.rows().iter().find(|row| row.is_incomplete()) {
        return Err(miette!("{} has no score yet. {}", row.file, row.notes.join(" ")));
    }
    let results = gradescope::results(&book, &titles(&book, &mut puzzles), &metadata);
    let path = directory.join("results/results.json");
    let written = fs::create_dir_all(directory.join("results"))
        .and_then(|()| fs::write(&path, format!("{results:#}\n")));
    written.into_diagnostic().wrap_err_with(|| format!("cannot write {}", path.display()))?;
    Ok(Outcome::Pass)
}

fn read_roster(path: &Path) -> Result<Roster> {
    Roster::parse(input::read(path)?.as_bytes())
        .map_err(|reason| miette!("cannot use {}: {reason}", path.display()))
}

/// Adds a file or a zip to the book. If it can't be opened, it's added as unreadable and this fails.
fn add(book: &mut Gradebook, path: &Path) -> Result<()> {
    let name = path.display().to_string();
    let bytes = input::read_limited(path, Gradebook::max_upload_bytes(&name) as u64);
    match &bytes {
        Ok(Some(bytes)) => book.add_upload(&name, bytes),
        Ok(None) => book.add_file(&name, Err(SubmissionError::TooLarge.to_string())),
        Err(error) => book.add_file(&name, Err(error.root_cause().to_string())),
    }
    bytes.map(drop)
}

fn grade(book: &mut Gradebook, puzzles: &mut Puzzles) {
    let sources = book.missing_fingerprints().into_iter();
    book.record_fingerprints(sources.map(|it| (it.clone(), fingerprint(it, puzzles))).collect());
    if let Some(warning) = book.version_warning() {
        eprintln!("warning: {warning}");
    }
    for task in book.tasks() {
        let Task { student, item, answer, .. } = &task;
        let mark = match item {
            Item::Exercise(_) | Item::OwnExercise(_) => grade_exercise(&task),
            Item::Design(_) => grade_design(&task),
            Item::Puzzle(_) | Item::OwnPuzzle(_) => match grader(task.source(), puzzles) {
                Ok(grader) => grader.grade(item, student, answer),
                Err(reason) => Mark::ungraded(reason),
            },
        };
        book.record(&task, mark);
    }
}

fn fingerprint(source: ItemSource, puzzles: &mut Puzzles) -> Result<Fingerprint, String> {
    match source.item {
        Item::Exercise(_) | Item::OwnExercise(_) => exercise_fingerprint(&source),
        Item::Design(_) => design_fingerprint(&source.item),
        Item::Puzzle(_) | Item::OwnPuzzle(_) => grader(source, puzzles).as_ref()?.fingerprint(),
    }
}

/// Returns the grader of a puzzle, compiling it unless it's in `puzzles` already.
fn grader(source: ItemSource, puzzles: &mut Puzzles) -> &Result<PuzzleGrader, String> {
    puzzles.entry(source).or_insert_with_key(|ItemSource { item, file, language }| {
        let compiled = match item {
            Item::Puzzle(slug) => content::translated_lesson(slug, language),
            _ => file.as_ref().map(|file| compile(&item.to_string(), file)),
        };
        compiled
            .ok_or("this version of Faultline has no such puzzle")?
            .map(PuzzleGrader::new)
            .map_err(|error| error.to_string())
    })
}

/// Returns the headings of the items' columns.
fn titles(book: &Gradebook, puzzles: &mut Puzzles) -> Titles {
    let Some(assignment) = book.assignment() else { return Titles::new() };
    let title = |item: &Item| {
        let title = match item {
            Item::Exercise(slug) => builtin(slug)?.exercise().title,
            Item::Design(slug) => Problem::find(slug)?.title,
            Item::Puzzle(_) => {
                grader(assignment.source(item, ""), puzzles).as_ref().ok()?.puzzle().title.clone()
            }
            Item::OwnPuzzle(_) | Item::OwnExercise(_) => assignment.item_title(item)?,
        };
        Some((item.clone(), title))
    };
    assignment.items().iter().filter_map(title).collect()
}

/// Lists what the gradebook's CSV can't show on standard error.
fn report(roster: &FilledRoster) {
    let FilledRoster { column, warning, filled, missing, unreadable, flagged, unmatched, .. } = roster;
    warning.iter().for_each(|warning| eprintln!("warning: {warning} The option is --maximum."));
    let lists =
        [("flagged", flagged), ("unreadable", unreadable), ("missing", missing), ("unmatched", unmatched)];
    let lines =
        lists.into_iter().flat_map(|(label, list)| list.iter().map(move |it| format!("{label}: {it}")));
    for line in lines.chain([format!("scores in “{column}”: {filled}")]) {
        // Students choose their files' names, which must not take over the terminal.
        eprintln!("{}", line.replace(char::is_control, " "));
    }
}
