//! The still pictures, code and rules that accompany quiz questions.

use faultline_course::{Lesson, Question};
use faultline_player::pictures;
use faultline_scene::Frame;

use super::super::rule_card;
use super::code;
use crate::ui::*;

/// Renders the situation that a question asks about, if it has one.
pub fn of_question(lesson: &Lesson, index: usize) -> Option<View> {
    pictures::of_question(lesson, index).map(|frame| captioned(None, picture(&frame)))
}

/// Renders the picture that sums up the lesson.
pub fn of_lesson(lesson: &Lesson) -> Option<View> {
    let frame = pictures::of_lesson(lesson.clone())?;
    Some(captioned(Some(tr!("Earlier in this lesson")), picture(&frame)))
}

/// Renders the summary's code or rules, if the question has them in place of a picture. They may give the answer away.
pub fn excerpt(lesson: &Lesson, question: &Question) -> Option<View> {
    if !question.shows_code || question.shown_run().is_some() || question.picture.is_some() {
        return None;
    }
    match lesson.recap.code.as_str() {
        "" => rule_card::still(lesson.quiz_card()),
        code => Some(code::highlighted(code)),
    }
}

fn picture(frame: &Frame) -> View {
    let size = format!("--width: {}px; --height: {}px", frame.width, frame.height);
    view! { <div class="quiz-picture" style=size prop:innerHTML=frame.to_svg()></div> }
}

/// Renders `content` as a figure, under its caption if it has one.
pub fn captioned(caption: Option<&'static str>, content: View) -> View {
    view! {
        <figure class="quiz-figure">{caption.map(|text| view! { <figcaption>{text}</figcaption> })}{content}</figure>
    }
}
