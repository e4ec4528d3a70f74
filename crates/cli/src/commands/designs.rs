//! `faultline designs`: attacks every design in a lesson's design steps, and stores the attacks.

use std::fmt::{self, Write};

use faultline_course::{DesignTask, Lesson, Verdict};
use faultline_player::attack::Attack;
use faultline_verify::designs;
use miette::{IntoDiagnostic, Result, WrapErr, miette};
use serde::Serialize;
use serde_json::json;

use super::verify::load_lesson;
use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline designs`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The slug or file of a lesson.
    lesson: String,
    /// Write the attacks to the end of the lesson's file, so that the page needn't search.
    #[arg(long)]
    generate: bool,
    /// Replay the stored attacks instead of searching, which is enough to check their wording.
    #[arg(long, conflicts_with = "generate")]
    no_search: bool,
}

#[derive(Serialize)]
struct StepReport {
    step: usize,
    checksum: String,
    designs: Vec<Row>,
    problems: Vec<String>,
}

/// The verdict on one design. Aims and failures count from 1.
#[derive(Serialize)]
struct Row {
    design: String,
    breaks: Option<usize>,
    failure: Option<usize>,
    /// The line that the failure blames.
    line: Option<String>,
    positions: usize,
    /// The moves of each attack.
    runs: Vec<String>,
    /// The caption of each tap in each attack.
    captions: Vec<Vec<String>>,
}

/// Prints the verdicts, and whatever is wrong with the steps.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let (lesson, mut reports) = (load_lesson(&args.lesson)?, vec![]);
    for (step, content) in lesson.steps.iter().enumerate() {
        let Some(design) = &content.design else { continue };
        let solved = match args.no_search {
            true => design.verdicts.iter().map(|verdict| (verdict.clone(), 0)).collect(),
            false => {
                designs::solve(&lesson, step).map_err(|reason| miette!("step {}: {reason}", step + 1))?
            }
        };
        let verdicts: Vec<Verdict> = solved.iter().map(|(verdict, _)| verdict.clone()).collect();
        reports.push(StepReport {
            step: step + 1,
            checksum: design.checksum.clone(),
            designs: solved
                .iter()
                .map(|(verdict, positions)| row(&lesson, step, design, verdict, *positions))
                .collect(),
            problems: designs::problems(&lesson, step, &verdicts),
        });
    }
    if reports.is_empty() {
        return Err(miette!("`{}` has no step with a `design` block", args.lesson));
    }
    if args.generate {
        write_attacks(&args.lesson, &reports)?;
    }
    if json {
        print_json(&reports)?;
    } else {
        print(&reports.iter().map(ToString::to_string).collect::<String>());
    }
    Ok(Outcome::from_passed(reports.iter().all(|report| report.problems.is_empty())))
}

fn row(lesson: &Lesson, step: usize, design: &DesignTask, verdict: &Verdict, positions: usize) -> Row {
    // An attack that can't be replayed is among the step's problems.
    let attacks = Attack::replay_all(lesson, step, verdict).unwrap_or_default();
    let failure = attacks.first().and_then(|attack| attack.failure);
    Row {
        design: design.name(&verdict.picks),
        breaks: verdict.broken.map(|aim| aim + 1),
        failure: failure.map(|failure| failure + 1),
        line: failure.map(|failure| design.blanks[design.failures[failure].blank].line.clone()),
        positions,
        runs: verdict.attacks.iter().map(|moves| moves.replace('\n', "; ")).collect(),
        captions: attacks
            .iter()
            .map(|it| it.turns.iter().map(|turn| turn.caption().to_owned()).collect())
            .collect(),
    }
}

impl fmt::Display for StepReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Row { design, breaks, failure, line, positions, runs, captions } in &self.designs {
            let verdict = match (breaks, failure.zip(line.as_ref())) {
                (None, _) => "survives".to_owned(),
                (Some(aim), None) => format!("breaks aim {aim}, unexplained"),
                (Some(aim), Some((failure, line))) => {
                    format!("breaks aim {aim}, failure {failure} blames `{line}`")
                }
            };
            writeln!(f, "[{design}] {verdict} ({positions} positions)")?;
            for (moves, captions) in runs.iter().zip(captions) {
                writeln!(f, "    moves: {moves}\n    taps:  {}", captions.join(" | "))?;
            }
        }
        let survivors = self.designs.iter().filter(|row| row.breaks.is_none()).count();
        writeln!(f, "step {}: {survivors} of {} designs survive", self.step, self.designs.len())?;
        self.problems.iter().try_for_each(|problem| writeln!(f, "✗ {problem}"))
    }
}

/// Replaces the attacks at the end of a lesson's file.
fn write_attacks(slug_or_path: &str, reports: &[StepReport]) -> Result<()> {
    let path = input::editable_lesson(slug_or_path)?;
    let old = input::read(&path)?;
    let lesson = old.split(DesignTask::ATTACKS_HEADING).next().unwrap_or_default().trim_end();
    let mut text = format!("{lesson}\n{}", DesignTask::ATTACKS_HEADING);
    for StepReport { checksum, designs, .. } in reports {
        let _ = writeln!(text, "\n```attacks\nchecksum: \"{checksum}\"\nverdicts:");
        for Row { design, breaks, runs, .. } in designs {
            let breaks = breaks.map(|aim| format!(" breaks: {aim},")).unwrap_or_default();
            let _ = writeln!(text, "  - {{ design: {},{breaks} runs: {} }}", json!(design), json!(runs));
        }
        text.push_str("```\n");
    }
    std::fs::write(&path, text)
        .into_diagnostic()
        .wrap_err_with(|| format!("failed to write {}", path.display()))
}
