//! The stage configuration and status that a lesson publishes to the session.

use faultline_course::{Labels, Verb};
use faultline_player::runner::Screen;
use serde::Serialize;

/// A lesson's configuration of the stage. The default allows every fault.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageConfig {
    /// The available faults. `None` allows all of them.
    pub palette: Option<Vec<Verb>>,
    /// Whether nodes, messages and links have their full menus even while the workbench is closed.
    pub has_menus: bool,
    /// Whether a tap on a machine inspects it, so that only a long press or a right-click opens its menu.
    pub inspects: bool,
    /// The reason why the run can't be changed at the moment, if it can't.
    pub refusal: Option<&'static str>,
    /// The labels that replace the protocol's own terms while the workbench is closed.
    pub labels: Labels,
    /// Whether time is paused between the learner's moves.
    pub pauses_time: bool,
    /// Whether the space-time diagram is shown even while the workbench is closed.
    pub show_diagram: bool,
    /// Whether the operation-ordering exercise replaces the stage.
    pub show_ordering: bool,
    /// Whether that exercise displays its solution.
    pub solves_ordering: bool,
}

impl StageConfig {
    /// Returns `true` if the fault is available.
    pub fn allows(&self, verb: Verb) -> bool {
        self.palette.as_ref().is_none_or(|palette| palette.contains(&verb))
    }

    /// Returns this configuration with all faults disabled.
    pub fn read_only(self) -> StageConfig {
        StageConfig { palette: Some(vec![]), has_menus: false, ..self }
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
    /// Whether the goal has been met.
    pub met: bool,
}

/// A direction to move through a lesson's steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepDirection {
    Next,
    Previous,
}
