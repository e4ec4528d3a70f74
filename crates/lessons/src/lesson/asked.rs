//! What a learner is asked: in a step, and in the quiz.

use serde::{Deserialize, Serialize};

use super::Trial;
use crate::prose::Inline;

/// A question whose answer starts the run that shows whether it is so.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Prediction {
    /// The question.
    pub question: Vec<Inline>,
    /// Two to four answers.
    pub options: Vec<Choice>,
    /// Whether it takes all runs of the step to show which is right; else the first does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_all: bool,
}

/// One answer that can be chosen.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Choice {
    /// The answer.
    pub text: Vec<Inline>,
    /// Whether it is right.
    #[serde(default)]
    pub right: bool,
    /// What is said once it has been chosen.
    pub feedback: Vec<Inline>,
    /// The belief as a run that ends in `expect`: with the right answer it passes, with a wrong one
    /// it fails there, and the failure says what was found instead. In a step it starts like the step's
    /// stage, with its own settings on top and after `before`; in the quiz it starts like the lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub belief: Option<Trial>,
}

/// A question of the quiz.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Question {
    /// What it asks for.
    pub kind: QuestionKind,
    /// The question.
    pub question: Vec<Inline>,
    /// The run that it speaks of, if one is shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<Trial>,
    /// Its answers, exactly one of them right.
    pub options: Vec<Choice>,
}

/// What a question of the quiz asks for. A quiz has two predictions and one of each other kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "site", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum QuestionKind {
    /// What will happen.
    Prediction,
    /// What is to be seen.
    Observation,
    /// Which invariant broke.
    Invariant,
    /// The same in another system.
    Transfer,
}

impl Question {
    /// The runs that it tries out.
    pub(super) fn trials(&self) -> impl Iterator<Item = &Trial> {
        self.stage.iter().chain(self.options.iter().filter_map(|option| option.belief.as_ref()))
    }
}
