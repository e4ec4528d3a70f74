//! Checks that a lesson uses the terms that it teaches, and explains those that it borrows from later lessons.

use faultline_course::glossary::{self, Entry};
use faultline_course::{Block, Inline, Lesson, Step, find_lesson, plain_text};

use super::{LessonCheck, Report};
use crate::transcript::{LineKind, Transcript};

/// Checks the terms in the summary and those that later lessons introduce.
pub(super) fn check_terms(lesson: &Lesson, transcript: &Transcript, report: &mut Report) {
    for term in &lesson.recap.terms {
        report.record(LessonCheck::TermsAreIntroduced, &term.name, check_taught(transcript, &term.name));
    }
    // The glossary is in English.
    if !matches!(lesson.lang.as_str(), "" | "en") {
        return;
    }
    // A lesson from outside the course may use any term.
    let number = |slug: &str| find_lesson(slug).map(|(_, entry)| entry.number);
    let Some(own_number) = number(&lesson.slug) else { return };
    let is_later = |entry: &Entry| number(&entry.lesson).is_some_and(|other| other > own_number);
    let paragraphs: Vec<&[Inline]> = lesson.steps.iter().flat_map(paragraphs).collect();
    let is_taught = |entry: &Entry| lesson.recap.terms.iter().any(|term| entry.occurs_in(&term.name));
    for entry in glossary::entries().iter().filter(|entry| is_later(entry) && !is_taught(entry)) {
        report.record(LessonCheck::TermsAreIntroduced, &entry.term, check_borrowed(&paragraphs, entry));
    }
}

fn check_taught(transcript: &Transcript, term: &str) -> Result<String, String> {
    // Narration is only spoken, and the list of definitions contains every term by construction.
    let is_visible = |kind| !matches!(kind, LineKind::Run | LineKind::Narration | LineKind::Definition);
    let texts = transcript.lines.iter().filter(|line| is_visible(line.kind)).map(|line| &line.text);
    if texts.chain([&transcript.title]).any(|text| glossary::contains_term(text, term)) {
        Ok("taught here".to_owned())
    } else {
        Err("the summary lists this term, but the lesson's visible text never uses it".to_owned())
    }
}

fn check_borrowed(paragraphs: &[&[Inline]], entry: &Entry) -> Result<String, String> {
    let mut texts = paragraphs.iter().map(|paragraph| plain_text(paragraph));
    match texts.find(|text| entry.occurs_in(text)) {
        None => Ok(format!("not used before `{}`", entry.lesson)),
        Some(_) if paragraphs.iter().any(|paragraph| links_to(paragraph, entry)) => {
            Ok("linked to its definition".to_owned())
        }
        Some(text) => Err(format!(
            "“{text}” uses a term that `{}` introduces; link it once, as in [{}](word:{})",
            entry.lesson,
            entry.term,
            entry.term.replace(' ', "-")
        )),
    }
}

fn links_to(paragraph: &[Inline], entry: &Entry) -> bool {
    paragraph.iter().any(|inline| match inline {
        // A link to "fencing token" also explains its use of "token".
        Inline::Term { tooltip, .. } => {
            glossary::find_by_tooltip(tooltip).is_some_and(|linked| entry.occurs_in(&linked.term))
        }
        Inline::Emphasis(inner) | Inline::Strong(inner) => links_to(inner, entry),
        _ => false,
    })
}

/// Returns the paragraphs of a step that every learner reads and that can contain links.
fn paragraphs(step: &Step) -> Vec<&[Inline]> {
    let blocks = step.prose.iter().chain(&step.explanation).flat_map(|block| match block {
        Block::Paragraph(line) => std::slice::from_ref(line),
        Block::List(items) => items.as_slice(),
    });
    let questions = step.prediction.iter().map(|prediction| &prediction.question);
    let goals = step.goals.iter().map(|goal| &goal.text);
    let follow_ups = step.follow_ups.iter().flat_map(|run| [&run.caption, &run.explanation]);
    blocks.chain(questions).chain(goals).chain(follow_ups).map(Vec::as_slice).collect()
}
