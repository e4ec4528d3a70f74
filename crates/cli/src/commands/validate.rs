//! `faultline validate`: checks lesson files, scripts, exported runs and share links.

use std::path::{Path, PathBuf};

use faultline_catalog as catalog;
use faultline_course::{CompileError, compile};
use faultline_sim::file::{Difference, TraceComparer};
use faultline_sim::{Run, RunFile, Timeline, link};
use faultline_verify::Checker;
use miette::{IntoDiagnostic, LabeledSpan, MietteDiagnostic, NamedSource, Report, Result, WrapErr, miette};
use serde::Serialize;
use serde_json::Value;

use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline validate`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Files containing a lesson, script, exported run or share link, or `-` for standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

#[derive(Serialize)]
struct FileReport {
    file: String,
    kind: &'static str,
    valid: bool,
    findings: Vec<String>,
}

/// Validates each file. A file that cannot be read or parsed is an error, not a failed check.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let reports: Vec<FileReport> = args.files.iter().map(|file| validate(file)).collect::<Result<_>>()?;
    let valid = reports.iter().all(|report| report.valid);
    if json {
        print_json(&reports)?;
        return Ok(Outcome::from_passed(valid));
    }
    for report in &reports {
        let verdict = if report.valid { "valid" } else { "invalid" };
        print(&format!("{}: {verdict} {}\n", report.file, report.kind));
        report.findings.iter().for_each(|finding| print(&format!("    {finding}\n")));
    }
    Ok(Outcome::from_passed(valid))
}

fn validate(path: &Path) -> Result<FileReport> {
    let text = input::read(path)?;
    let file = path.display().to_string();
    let trimmed = text.trim_start();
    if trimmed.starts_with("---") {
        validate_lesson(file, &text)
    } else if trimmed.starts_with('{') {
        let context = || format!("{file} is not an exported run");
        let value: Value = serde_json::from_str(&text).into_diagnostic().wrap_err_with(context)?;
        if value.get("format").is_some() {
            let run_file: RunFile = serde_json::from_value(value).into_diagnostic().wrap_err_with(context)?;
            return Ok(validate_run_file(file, &run_file));
        }
        let run: Run = serde_json::from_value(value).into_diagnostic().wrap_err_with(context)?;
        Ok(validate_run(file, "run", &run))
    } else if let Some((_, fragment)) = trimmed.split_once("#s=") {
        let run = link::decode(fragment.trim()).into_diagnostic().wrap_err(file.clone())?;
        Ok(validate_run(file, "link", &run))
    } else {
        super::run::parse_script(&file, &text)?;
        Ok(FileReport { file, kind: "script", valid: true, findings: vec![] })
    }
}

fn validate_lesson(file: String, text: &str) -> Result<FileReport> {
    let lesson = compile(&file, text).map_err(|error| to_diagnostic(&error, text))?;
    let report = super::verify::finish(Checker::new(lesson));
    let failures = report.failures().map(|finding| format!("{}: {}", finding.subject, finding.detail));
    let unchecked = report.unchecked.iter().map(|it| format!("not checked: {}: {}", it.subject, it.detail));
    let findings = failures.chain(unchecked).collect();
    Ok(FileReport { file, kind: "lesson", valid: report.passed(), findings })
}

fn to_diagnostic(error: &CompileError, text: &str) -> Report {
    let diagnostic = MietteDiagnostic::new(error.to_string())
        .with_label(LabeledSpan::at(error.span.clone(), error.message.clone()));
    Report::new(diagnostic).with_source_code(NamedSource::new(&error.file, text.to_owned()))
}

/// Validates an exported run by replaying it and comparing the result with the recorded trace.
fn validate_run_file(file: String, run_file: &RunFile) -> FileReport {
    if let Err(error) = run_file.validate() {
        return FileReport { file, kind: "run", valid: false, findings: vec![error.to_string()] };
    }
    let mut report = validate_run(file, "run", &run_file.run);
    let world = catalog::build(&run_file.run.scenario).ok();
    let replayed = world.and_then(|world| Timeline::restore(&run_file.run, world).ok());
    if let Some(timeline) = replayed {
        let difference = TraceComparer::new(run_file, &timeline).advance(&timeline, u32::MAX).flatten();
        report.valid &= !matches!(difference, Some(Difference::Trace { .. }));
        report.findings.extend(difference.map(|difference| difference.to_string()));
    }
    report
}

fn validate_run(file: String, kind: &'static str, run: &Run) -> FileReport {
    let replayed = run.validate().map_err(|error| miette!("{error}")).and_then(|()| {
        let world = catalog::build(&run.scenario).into_diagnostic()?;
        Timeline::restore(run, world).into_diagnostic()
    });
    let (valid, finding) = match replayed {
        Ok(timeline) if timeline.differs_from(run) => (
            false,
            format!("this version replays {} of {} events, with another trace", timeline.len(), run.length),
        ),
        Ok(timeline) => (true, format!("{} events, trace {}", timeline.len(), timeline.digest_hex())),
        Err(error) => (false, error.to_string()),
    };
    FileReport { file, kind, valid, findings: vec![finding] }
}
