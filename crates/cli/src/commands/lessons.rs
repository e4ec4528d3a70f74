//! `faultline lessons`: lists the lessons, one per line.

use std::fmt::Write;

use faultline_course::{Lesson, chapters, content};
use miette::{IntoDiagnostic, Result};
use serde::Serialize;

use crate::outcome::{Outcome, print, print_json};

#[derive(Serialize)]
struct LessonSummary<'a> {
    slug: &'a str,
    title: &'a str,
    chapter: &'a str,
    protocol: &'a str,
    steps: usize,
    goals: usize,
    /// The kind of each step.
    kinds: Vec<&'static str>,
}

/// Lists all lessons.
pub fn run(json: bool) -> Result<Outcome> {
    let lessons = content::lessons().into_diagnostic()?;
    let summaries: Vec<LessonSummary<'_>> = lessons.iter().map(summarize).collect();
    if json {
        print_json(&summaries)?;
        return Ok(Outcome::Pass);
    }
    let mut text = String::new();
    for summary in summaries {
        let LessonSummary { slug, title, chapter, protocol, steps, goals, .. } = summary;
        let _ = writeln!(
            text,
            "{slug:<20} {title:<50} {chapter:<24} {protocol:<18} {steps} steps, {goals} goals"
        );
    }
    print(&text);
    Ok(Outcome::Pass)
}

fn summarize(lesson: &Lesson) -> LessonSummary<'_> {
    let chapter = chapters().iter().find(|chapter| chapter.number == lesson.chapter);
    LessonSummary {
        slug: &lesson.slug,
        title: &lesson.title,
        chapter: chapter.map_or("", |chapter| chapter.title),
        protocol: &lesson.protocol,
        steps: lesson.steps.len(),
        goals: lesson.steps.iter().map(|step| step.goals.len()).sum(),
        kinds: lesson.steps.iter().map(faultline_course::Step::kind).collect(),
    }
}
