//! Multiple-choice questions in steps and in the quiz.

use serde::{Deserialize, Serialize};

use super::{Arrangement, Casting, Lesson, Stage, Step, Trial};
use crate::Labels;
use crate::prose::{Inline, plain_text};

/// A question about the outcome of a run. Answering it starts the run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Prediction {
    /// The question.
    pub question: Vec<Inline>,
    /// Two to four answers.
    pub options: Vec<Choice>,
    /// Whether the answer is revealed only after all of the step's runs, rather than after the first.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_all: bool,
}

/// The maximum length of options that are laid out in a row, in bytes.
pub(super) const MAX_SHORT_OPTION: usize = 8;

impl Prediction {
    /// Returns `true` if the options are laid out in a row.
    pub fn has_short_options(&self) -> bool {
        self.options.iter().all(|option| plain_text(&option.text).len() <= MAX_SHORT_OPTION)
    }
}

/// A multiple-choice answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Choice {
    /// The answer.
    pub text: Vec<Inline>,
    /// Whether this is the correct answer.
    #[serde(rename = "right")]
    #[serde(default)]
    pub correct: bool,
    /// The explanation displayed when this answer is chosen.
    pub feedback: Vec<Inline>,
    /// A run that tests this answer. Its final `expect` passes if and only if the answer is correct. In a
    /// step, it continues from the `before` script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub belief: Option<Trial>,
    /// The node that gives this answer to a prediction when it's tapped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
}

/// A quiz question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Question {
    /// The skill that the question tests.
    pub kind: QuestionKind,
    /// The question.
    pub question: Vec<Inline>,
    /// The answers, exactly one of which is correct.
    pub options: Vec<Choice>,
    /// The layout, casting, labels, speed and outcome banner for the run of the correct answer, as a step would
    /// set them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub staging: Option<Box<Step>>,
    /// The script that sets up the opening scene. The answers' runs continue from it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub before: String,
    /// The knobs that the answer depends on, each with the words of the English question that state its setting.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumes: Vec<(String, String)>,
    /// Whether the summary's code is shown with a question that has no run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shows_code: bool,
    /// Whether the run of the correct answer stays off the stage.
    pub is_text_only: bool,
    /// The run whose last frame is shown with a question that has no other run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Trial>,
}

/// The skill that a quiz question tests. A quiz has two predictions and one of each other kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum QuestionKind {
    /// Predicting an outcome.
    Prediction,
    /// Reading the state of a run.
    Observation,
    /// Identifying the violated invariant.
    Invariant,
    /// Applying the idea to a different system.
    Transfer,
}

impl Lesson {
    /// Returns a copy of the lesson in which the step at `index` plays the run of a quiz question's correct answer, or
    /// `None` if there is no such run. The run builds on the front matter, and on none of the steps.
    pub fn with_quiz_run(&self, question: usize, index: usize) -> Option<Lesson> {
        let question = self.quiz.get(question)?;
        let Trial { settings, script } = question.shown_run()?.clone();
        self.with_quiz_stage(question, Stage { settings, before: question.before.clone(), script }, index)
    }

    /// Returns a copy of the lesson whose first step opens with a quiz question's picture, or `None` if it has none.
    pub fn with_quiz_picture(&self, question: usize) -> Option<Lesson> {
        let question = self.quiz.get(question)?;
        let Trial { settings, script } = question.picture.clone()?;
        self.with_quiz_stage(question, Stage { settings, before: script, script: String::new() }, 0)
    }

    fn with_quiz_stage(&self, question: &Question, stage: Stage, index: usize) -> Option<Lesson> {
        let mut lesson = self.clone();
        if stage.settings.protocol.as_ref().is_some_and(|protocol| *protocol != self.protocol) {
            (lesson.layout, lesson.casting) = (Arrangement::Auto, Casting::default());
            lesson.labels = Labels::default();
        }
        let step = lesson.steps.get_mut(index)?;
        *step = Step { stage: Some(stage), ..question.staging.as_deref().cloned().unwrap_or_default() };
        Some(lesson)
    }
}

impl Question {
    /// Returns the run of the correct answer, if it has one.
    pub fn proof(&self) -> Option<&Trial> {
        self.options.iter().find(|option| option.correct)?.belief.as_ref()
    }

    /// Returns the run that is drawn beside the question, if any.
    pub fn shown_run(&self) -> Option<&Trial> {
        self.proof().filter(|_| !self.is_text_only)
    }

    /// Returns the runs of the question's answers and of its picture.
    pub(super) fn trials(&self) -> impl Iterator<Item = &Trial> {
        self.options.iter().filter_map(|option| option.belief.as_ref()).chain(&self.picture)
    }
}
