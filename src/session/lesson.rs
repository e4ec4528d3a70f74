//! The status that a lesson publishes to the rest of the page.

use std::rc::Rc;

use faultline_chunk::{Chunk, fetch_all};
use faultline_player::runner::Screen;
use serde::Serialize;

use crate::ui::*;

/// The learner's place in the page's lesson, for the header, links and the API.
#[derive(Clone, Copy)]
pub struct CurrentLesson {
    /// The code of all steps, on a page that starts without some of it.
    chunks: StoredValue<Vec<&'static Chunk>>,
    next_step_chunks: StoredValue<Vec<&'static Chunk>>,
    is_prefetched: RwSignal<bool>,
    status: RwSignal<Option<Rc<LessonStatus>>>,
}

pub fn use_current_lesson() -> CurrentLesson {
    expect_context()
}

impl CurrentLesson {
    pub(super) fn new() -> CurrentLesson {
        CurrentLesson {
            chunks: StoredValue::new(vec![]),
            next_step_chunks: StoredValue::new(vec![]),
            is_prefetched: RwSignal::new(false),
            status: RwSignal::new(None),
        }
    }

    /// Sets the chunks for [`CurrentLesson::fetch_code`].
    pub fn set_chunks(self, chunks: Vec<&'static Chunk>) {
        self.chunks.set_value(chunks);
    }

    /// Returns the code of the step after the one that the page opened on.
    pub fn next_step_chunks(self) -> Vec<&'static Chunk> {
        self.next_step_chunks.try_get_value().unwrap_or_default()
    }

    pub fn set_next_step_chunks(self, chunks: Vec<&'static Chunk>) {
        self.next_step_chunks.set_value(chunks);
    }

    /// Returns `true` once the background download of all steps has succeeded or failed. Reactive.
    pub fn is_prefetched(self) -> bool {
        self.is_prefetched.get()
    }

    pub fn finish_prefetch(self) {
        self.is_prefetched.set(true);
    }

    /// Downloads the code of all steps. Await this before opening a run from elsewhere, which may belong to any of them.
    pub async fn fetch_code(self) -> Result<(), String> {
        fetch_all(&self.chunks.try_get_value().unwrap_or_default()).await.map_err(|error| error.to_string())
    }

    /// Returns the learner's status, or `None` on a page without a lesson.
    pub fn status(self) -> Option<Rc<LessonStatus>> {
        self.status.get()
    }

    pub fn set_status(self, status: LessonStatus) {
        self.status.set_if_changed(Some(Rc::new(status)));
    }

    pub fn screen(self) -> Option<Screen> {
        self.status()?.screen
    }
}

/// The learner's status in a lesson, as returned by `window.faultline.lesson()`.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LessonStatus {
    /// The lesson's slug.
    pub slug: String,
    pub title: String,
    /// The subtitle. May be empty.
    #[serde(skip)]
    pub hook: String,
    /// The current step, starting at 1.
    pub step: u32,
    /// The total number of steps.
    pub steps: u32,
    /// The step's phase: "ask", "watch", "turn", "do" or "told", or "end" after the last step.
    pub phase: &'static str,
    /// The kind of step, such as "prediction", "task", "repair" or "playground".
    pub kind: &'static str,
    pub answers: Vec<AnswerStatus>,
    /// The goals of all steps.
    pub goals: Vec<GoalStatus>,
    /// The number of failed attempts at goals.
    pub tries: u32,
    /// The number of hints used.
    pub hints: u32,
    /// The fraction of questions answered correctly on the first try and goals met, from 0 to 1.
    pub score: f64,
    /// Whether the learner has reached the end.
    pub completed: bool,
    /// The current screen. Unlike `step`, this also identifies the end.
    #[serde(skip)]
    pub screen: Option<Screen>,
}

/// The learner's answer to a question.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AnswerStatus {
    /// The step that contains the question, starting at 1.
    pub step: u32,
    pub question: String,
    /// The text of the chosen answer.
    pub chosen: String,
    /// Whether the answer was correct.
    #[serde(rename = "right")]
    pub correct: bool,
}

/// The status of a lesson goal.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GoalStatus {
    pub id: String,
    /// The description of the goal.
    pub text: String,
    /// The names of its conditions, if it has any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub conditions: Vec<String>,
    /// Whether the goal has been met.
    pub met: bool,
}
