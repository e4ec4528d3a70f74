//! `faultline lab`: lists the code lab's exercises and judges solutions to them.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use faultline_lab::exercise::{self, BLANK, BUILTINS, Builtin, Exercise};
use faultline_lab::judge::{Failure, Report, StageStatus, Verdict, judge};
use miette::{IntoDiagnostic, Result, WrapErr, miette};
use serde::Serialize;

use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The subcommands of `faultline lab`.
#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// List the exercises.
    List,
    /// Print an exercise's starter code.
    Starter(ExerciseArgs),
    /// Try to break a solution, and print the shortest failing run that turns up.
    Check(CheckArgs),
}

#[derive(Debug, clap::Args)]
pub struct ExerciseArgs {
    /// The slug of a built-in exercise, `blank`, or the path of an exercise file.
    exercise: String,
    /// The workload of the blank page.
    #[arg(long)]
    workload: Option<String>,
}

#[derive(Debug, clap::Args)]
pub struct CheckArgs {
    #[command(flatten)]
    exercise: ExerciseArgs,
    /// The solution, or `-` for standard input.
    #[arg(value_name = "FILE.js")]
    solution: PathBuf,
    /// A JavaScript module that exports an `invariant` to check as well.
    #[arg(long, value_name = "FILE.js")]
    invariant: Option<PathBuf>,
    /// Use different random runs. The page uses 0.
    #[arg(long, value_name = "N", default_value_t = 0)]
    variant: u32,
    /// Save the failing run, which `faultline run --replay` and `faultline validate` accept.
    #[arg(long, value_name = "FILE.json")]
    save_run: Option<PathBuf>,
}

#[derive(Serialize)]
struct ExerciseSummary {
    number: u8,
    slug: String,
    title: String,
    lesson: Option<String>,
    workload: String,
    stages: Vec<String>,
}

/// Runs a subcommand. Code that doesn't load fails the check, like any other wrong solution.
pub fn run(command: &Command, json: bool) -> Result<Outcome> {
    match command {
        Command::List => list(json),
        Command::Starter(args) => {
            let starter = load(args)?.starter;
            if json {
                print_json(&starter)?
            } else {
                print(&starter)
            }
            Ok(Outcome::Pass)
        }
        Command::Check(args) => check(args, json),
    }
}

fn list(json: bool) -> Result<Outcome> {
    let summarize = |builtin: &Builtin| {
        let Exercise { slug, title, lesson, workload, stages, .. } = builtin.exercise();
        let stages = stages.into_iter().map(|stage| stage.name).collect();
        ExerciseSummary { number: builtin.number, slug, title, lesson, workload, stages }
    };
    let summaries: Vec<ExerciseSummary> = BUILTINS.iter().map(summarize).collect();
    if json {
        print_json(&summaries)?;
    } else {
        summaries.iter().for_each(|summary| print(&format!("{:<18} {}\n", summary.slug, summary.title)));
    }
    Ok(Outcome::Pass)
}

fn load(args: &ExerciseArgs) -> Result<Exercise> {
    let (name, path) = (args.exercise.as_str(), Path::new(&args.exercise));
    if name == BLANK {
        return exercise::blank(args.workload.as_deref()).ok_or_else(|| {
            miette!("unknown workload; expected one of: {}", exercise::blank_workloads().join(", "))
        });
    }
    if args.workload.is_some() {
        return Err(miette!("--workload applies only to `{BLANK}`"));
    }
    if let Some(builtin) = exercise::builtin(name) {
        return Ok(builtin.exercise());
    }
    if path.extension().is_none() && !path.is_file() {
        let slugs: Vec<&str> = BUILTINS.iter().map(|builtin| builtin.slug).chain([BLANK]).collect();
        return Err(miette!(
            "unknown exercise `{name}`; expected a Markdown file or one of: {}",
            slugs.join(", ")
        ));
    }
    Exercise::parse(&input::read(path)?)
        .into_diagnostic()
        .wrap_err_with(|| format!("{name} is not a valid exercise"))
}

fn check(args: &CheckArgs, json: bool) -> Result<Outcome> {
    let mut exercise = load(&args.exercise)?;
    exercise.invariant = args.invariant.as_deref().map(input::read).transpose()?.or(exercise.invariant);
    let report = judge(&exercise, &input::read(&args.solution)?, args.variant).into_diagnostic()?;
    if let Some((path, failure)) = args.save_run.as_ref().zip(report.failure.as_ref()) {
        let saved = std::fs::write(path, serde_json::to_string_pretty(&failure.run).into_diagnostic()?);
        saved.into_diagnostic().wrap_err_with(|| format!("cannot write {}", path.display()))?;
    }
    if json {
        print_json(&report)?;
    } else {
        print(&format_report(&report, &args.solution));
    }
    if report.verdict == Verdict::Undecided {
        return Err(miette!("no verdict: the interpreter had to be stopped"));
    }
    Ok(Outcome::from_passed(report.verdict == Verdict::Passed))
}

fn format_report(report: &Report, file: &Path) -> String {
    let location =
        |line: Option<u32>| format!("{}{}", file.display(), line.map_or(String::new(), |n| format!(":{n}")));
    if let Some(error) = &report.error {
        return format!("{}: {}\n", location(error.line), error.message);
    }
    let mut text = String::new();
    for stage in &report.stages {
        let mark = match stage.status {
            StageStatus::Passed => "ok",
            StageStatus::Failed => "FAIL",
            StageStatus::NotRun | StageStatus::Running => "-",
        };
        let _ = writeln!(text, "{mark:<4}  {}: {}", stage.name, stage.summary);
    }
    match &report.failure {
        Some(failure) => text += &format_failure(failure, &location(failure.line)),
        None => text += "\nPassed: no violation within these bounds.\n",
    }
    text + &format!("digest {}\n", report.digest)
}

fn format_failure(failure: &Failure, location: &str) -> String {
    let mut text = format!("\n{location}: {}\n\n", failure.headline);
    for (number, step) in (1..).zip(&failure.steps) {
        let handler = step.handler.as_ref().zip(step.line);
        let source = handler.map_or(String::new(), |(name, line)| format!("  [{name}, line {line}]"));
        let mark = if failure.cause == Some(number - 1) { '>' } else { ' ' };
        let _ = writeln!(text, "{mark}{number:>3}. {}{source}", step.text);
    }
    if !failure.conclusion.is_empty() {
        let _ = writeln!(text, "      {}", failure.conclusion);
    }
    if !failure.waiting.is_empty() {
        text += "\nWhat each node is waiting for:\n";
        failure.waiting.iter().for_each(|sentences| _ = writeln!(text, "   - {sentences}"));
    }
    text + "\n"
}
