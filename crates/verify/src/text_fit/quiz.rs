//! Checks that a quiz question with its choices, and then its result, fit under its picture on a phone.
//!
//! The sizes here mirror `style/summary.css`.

use faultline_course::{Choice, Lesson, plain_text};
use faultline_player::rehearsal::Still;

use super::{
    BOLD, BOXED, FOOTER, GAP, HEADER, PHONE, Style, TOUCH_TARGET, answer, boxed, correction, option_list,
    stack, tallest,
};
use crate::{LessonCheck, Report, frames};

/// The least height of a still picture. A question without one uses that room for larger type.
const PICTURE: f64 = 210.0;
/// The height of the caption and the padding around the summary's code.
const CODE_FRAME: f64 = 70.0;
const CODE_LINE: f64 = 20.5;
const CODE_COLUMNS: usize = 40;
const RULE: Style = Style { size: 14.0, line_height: 17.5, width: 326.0, ..BOLD };
/// The space above and below a line of the rule card, together.
const RULE_PADDING: f64 = 5.5;
const RULE_HEADING: f64 = 25.0;

/// Records a finding for each of a question's two cards. `stills` are those of its run, if it has one.
pub(crate) fn check_question(lesson: &Lesson, index: usize, stills: &[Still], report: &mut Report) {
    if !lesson.lang.is_empty() {
        return;
    }
    let question = &lesson.quiz[index];
    let picture = match stills {
        [] if question.shows_code && lesson.recap.code.is_empty() => rule_card(lesson),
        [] if question.shows_code => code(&lesson.recap.code),
        [] => PICTURE,
        _ => tallest(frames::draw(stills, PHONE).iter().map(|frame| frame.height)),
    };
    // The question's number is in a row with the way back to the summary.
    let room = f64::from(PHONE.height) - HEADER - picture - TOUCH_TARGET;

    let labels: Vec<String> = question.options.iter().map(|it| plain_text(&it.text)).collect();
    let choices = stack([BOLD.height(&question.question), option_list(&labels)]) + GAP;
    let confirmation = |it: &Choice| stack([answer(it), boxed(BOXED.height(&it.feedback))]);
    let right = tallest(question.options.iter().filter(|it| it.correct).map(confirmation));
    let result = right.max(correction(&question.options)) + GAP + FOOTER;
    for (card, height) in [("choices", choices), ("result", result)] {
        let summary = format!("the {card} card takes {height} of {room} px");
        let outcome = if height <= room { Ok(summary) } else { Err(summary) };
        report.record(LessonCheck::TextFits, &format!("quiz question {}", index + 1), outcome);
    }
}

fn rule_card(lesson: &Lesson) -> f64 {
    let lines = lesson.quiz_card();
    let headings = lines.chunk_by(|a, b| a.role == b.role).count() as f64 * RULE_HEADING;
    CODE_FRAME
        + headings
        + lines.iter().map(|line| RULE.plain_height(&line.text()) + RULE_PADDING).sum::<f64>()
}

fn code(code: &str) -> f64 {
    let lines: usize = code.lines().map(|line| line.chars().count().div_ceil(CODE_COLUMNS).max(1)).sum();
    CODE_FRAME + lines as f64 * CODE_LINE
}
