//! Spaced review of wrong answers.
//!
//! Errors are corrected best by retrieval practice that is spaced out and in a new context (Pan & Rickard
//! 2018). A missed question is offered at the end of subsequent lessons until it is answered correctly, and
//! then once more in a later chapter or after a week. Two correct answers retire it. Each lesson offers at
//! most one review, which the learner can skip. The home page offers all that are due, once a day.

use faultline_course::{Lesson, Prediction, find_lesson};
use serde::{Deserialize, Serialize};

use crate::{PredictionAnswer, Progress};

/// The number of days after a wrong answer at which its second review is due, regardless of chapter.
pub const REVIEW_INTERVAL_DAYS: u32 = 7;
/// A cap on stored reviews, well above the number of predictions in the course.
const MAX_REVIEWS: usize = 200;

/// A wrong answer that is scheduled for review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Review {
    /// The slug of the lesson that asked the question.
    pub lesson: String,
    /// The index of the step.
    pub step: u32,
    /// The index of the chosen option.
    pub chosen: u32,
    /// The date of the wrong answer, in days since the Unix epoch.
    pub day: u32,
    /// The lesson in which the review was first answered correctly.
    #[serde(rename = "once")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_correct_in: Option<String>,
    /// The lessons in which the review was answered or skipped.
    #[serde(rename = "passed")]
    #[serde(default)]
    pub offered_in: Vec<String>,
}

impl Review {
    /// Returns the name that replaces a lesson's slug when a review is offered on the home page.
    pub fn daily_occasion(day: u32) -> String {
        format!("day {day}")
    }

    fn is_same_question(&self, other: &Review) -> bool {
        (&self.lesson, self.step) == (&other.lesson, other.step)
    }

    /// Returns `true` if the review should be offered in `lesson` on `day`.
    fn is_due(&self, lesson: &str, day: u32) -> bool {
        if self.lesson == lesson || self.offered_in.iter().any(|slug| slug == lesson) {
            return false;
        }
        let chapter = |slug| find_lesson(slug).map(|(chapter, _)| chapter.number);
        let is_later_chapter = chapter(lesson) > chapter(&self.lesson);
        self.first_correct_in.is_none()
            || is_later_chapter
            || day >= self.day.saturating_add(REVIEW_INTERVAL_DAYS)
    }

    /// Returns the question, or `None` if the lesson has changed and no longer contains it.
    pub fn question(&self, lesson: &Lesson) -> Option<Prediction> {
        let prediction = lesson.steps.get(self.step as usize)?.prediction.clone()?;
        ((self.chosen as usize) < prediction.options.len()).then_some(prediction)
    }
}

impl Progress {
    /// Schedules a review if `answer` is wrong.
    pub fn schedule_review(&mut self, lesson: &str, answer: &PredictionAnswer, day: u32) {
        if !answer.correct {
            self.insert_review(Review {
                lesson: lesson.to_owned(),
                step: answer.step,
                chosen: answer.option,
                day,
                first_correct_in: None,
                offered_in: vec![],
            });
        }
    }

    pub(crate) fn insert_review(&mut self, review: Review) {
        let is_duplicate = self.reviews.iter().any(|existing| existing.is_same_question(&review));
        if !is_duplicate && self.reviews.len() < MAX_REVIEWS {
            self.reviews.push(review);
        }
    }

    /// Returns the oldest review that is due, unless `lesson` has already offered one.
    pub fn due_review(&self, lesson: &str, day: u32) -> Option<&Review> {
        let was_offered = |review: &Review| review.offered_in.iter().any(|slug| slug == lesson);
        if self.reviews.iter().any(was_offered) {
            return None;
        }
        self.reviews.iter().find(|review| review.is_due(lesson, day))
    }

    /// Returns the reviews that the home page offers on `day`, oldest first.
    pub fn daily_reviews(&self, day: u32) -> Vec<&Review> {
        let occasion = Review::daily_occasion(day);
        self.reviews.iter().filter(|review| review.is_due(&occasion, day)).collect()
    }

    /// Records the result of a review offered in `lesson`. `correct` is `None` if the learner skipped it. The
    /// second correct answer removes the review.
    pub fn answer_review(&mut self, offered: &Review, lesson: &str, correct: Option<bool>) {
        let Some(index) = self.reviews.iter().position(|review| review.is_same_question(offered)) else {
            return;
        };
        let review = &mut self.reviews[index];
        match (correct, &review.first_correct_in) {
            (Some(true), Some(_)) => {
                self.reviews.remove(index);
                return;
            }
            (Some(true), None) => review.first_correct_in = Some(lesson.to_owned()),
            _ => {}
        }
        if !review.offered_in.iter().any(|slug| slug == lesson) {
            review.offered_in.push(lesson.to_owned());
        }
    }
}

#[cfg(test)]
mod tests;
