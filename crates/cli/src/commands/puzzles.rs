//! `faultline puzzles`: lists the puzzles, proves their pars, measures their difficulty, and generates their variants.

use std::fmt::{self, Write};

use faultline_course::{Lesson, Puzzle, Variant, content};
use faultline_player::moves::move_keys;
use faultline_player::task::{Difficulty, generate_variants};
use faultline_verify::{Checker, Finding};
use miette::{IntoDiagnostic, Result, WrapErr, miette};
use serde::Serialize;

use super::verify::load_lesson;
use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline puzzles`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The slugs or files of the puzzles (default: the campaign).
    puzzles: Vec<String>,
    /// Prove that no shorter win exists, that each repair has its stated outcome, and that the variants are fair.
    #[arg(long)]
    verify: bool,
    /// Measure how often random and greedy play win, and how many moves are dead ends.
    #[arg(long)]
    difficulty: bool,
    /// Generate starting positions for homework, and write them to the end of each puzzle's file.
    #[arg(long, requires = "puzzles", conflicts_with = "verify")]
    generate: bool,
}

#[derive(Serialize)]
struct Row {
    slug: String,
    title: String,
    par: Option<u32>,
    lesson: String,
    variants: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    difficulty: Option<Difficulty>,
    #[serde(skip_serializing_if = "Option::is_none")]
    score: Option<f64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    findings: Vec<Finding>,
}

/// Prints a line for each puzzle, followed by its proofs if they were asked for.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let mut passed = true;
    for name in args.puzzles.iter().filter(|_| args.generate) {
        match generate_variants(&load_puzzle(name)?) {
            Ok(variants) => write_variants(name, &variants)?,
            Err(reason) => {
                eprintln!("{name}: {reason}");
                passed = false;
            }
        }
    }
    let puzzles = match &args.puzzles[..] {
        [] => content::puzzles().into_diagnostic()?,
        names => names.iter().map(|name| load_puzzle(name)).collect::<Result<_>>()?,
    };
    let rows =
        content::in_parallel(&puzzles, |puzzle| row(puzzle, args)).into_iter().collect::<Result<Vec<_>>>()?;
    let proven = rows.iter().filter(|row| row.findings.iter().all(|finding| finding.passed)).count();
    if json {
        print_json(&rows)?;
    } else {
        let mut text: String = rows.iter().map(ToString::to_string).collect();
        text.extend(args.verify.then(|| format!("{proven} of {} puzzles are proven\n", rows.len())));
        print(&text);
    }
    Ok(Outcome::from_passed(passed && proven == rows.len()))
}

fn row(puzzle: &Lesson, args: &Args) -> Result<Row> {
    let Puzzle { par, lesson, variants, .. } = puzzle.puzzle.clone().unwrap_or_default();
    let (slug, title) = (puzzle.slug.clone(), puzzle.title.clone());
    let difficulty = args.difficulty.then(|| Difficulty::of(puzzle));
    let difficulty = difficulty.transpose().map_err(|reason| miette!("{slug}: {reason}"))?;
    let findings = match args.verify {
        true => Checker::new(puzzle.clone()).only_searches().finish().findings,
        false => vec![],
    };
    let score = difficulty.as_ref().map(Difficulty::score);
    Ok(Row { slug, title, par, lesson, variants: variants.len(), difficulty, score, findings })
}

impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:<32} {:<36} ", self.slug, self.title)?;
        if let Some((it, score)) = self.difficulty.zip(self.score) {
            let [random, greedy, dead_ends] = [it.random, it.greedy, it.dead_ends].map(|rate| 100.0 * rate);
            write!(f, "score {score:7.1}  random {random:6.2}%  greedy {greedy:6.2}%  ")?;
            write!(f, "dead ends {dead_ends:2.0}%  ")?;
        }
        match (self.par, self.variants) {
            (None, _) => writeln!(f, "defense")?,
            (Some(par), 0) => writeln!(f, "par {par}")?,
            (Some(par), variants) => writeln!(f, "par {par}, {variants} variants")?,
        }
        for Finding { passed, subject, detail, .. } in &self.findings {
            writeln!(f, "  {} {subject}: {detail}", if *passed { "✓" } else { "✗" })?;
        }
        Ok(())
    }
}

fn load_puzzle(slug_or_path: &str) -> Result<Lesson> {
    if !slug_or_path.ends_with(".md") && content::lesson(slug_or_path).is_none() {
        return Err(miette!("unknown puzzle `{slug_or_path}`; `faultline puzzles` lists them"));
    }
    let not_a_puzzle =
        || miette!("`{slug_or_path}` isn't a puzzle, because its front matter has no `puzzle` key");
    Some(load_lesson(slug_or_path)?).filter(|lesson| lesson.puzzle.is_some()).ok_or_else(not_a_puzzle)
}

/// Replaces the variants at the end of a puzzle's file.
fn write_variants(slug_or_path: &str, variants: &[Variant]) -> Result<()> {
    let path = input::editable_lesson(slug_or_path)?;
    let old = input::read(&path)?;
    let puzzle = old.split(Puzzle::VARIANTS_HEADING).next().unwrap_or_default().trim_end();
    let mut text = format!("{puzzle}\n{}\n```variants\n", Puzzle::VARIANTS_HEADING);
    for Variant { par, opening } in variants {
        let opening = serde_json::to_string(&move_keys(opening).join("; ")).into_diagnostic()?;
        let _ = writeln!(text, "- {{ par: {par}, opening: {opening} }}");
    }
    std::fs::write(&path, text + "```\n")
        .into_diagnostic()
        .wrap_err_with(|| format!("failed to write {}", path.display()))
}
