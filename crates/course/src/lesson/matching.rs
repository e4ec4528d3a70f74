//! Matching exercises, in which the learner pairs causes with effects.

use faultline_model::sort_by_key;
use serde::{Deserialize, Serialize};

use super::Trial;
use crate::prose::{Inline, plain_text};

/// The minimum number of pairs in a matching.
pub const MIN_PAIRS: usize = 3;
/// The maximum number of pairs in a matching.
pub const MAX_PAIRS: usize = 8;
/// The maximum number of words on either side of a pair.
pub const MAX_PAIR_WORDS: usize = 10;

/// A prediction in which the learner pairs each cause with its effect before the step's run starts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Matching {
    pub question: Vec<Inline>,
    /// The correct pairs, in the order in which the causes are displayed.
    pub pairs: Vec<Pair>,
}

/// A cause and its effect.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pair {
    pub cause: Vec<Inline>,
    pub effect: Vec<Inline>,
    /// The explanation displayed after the learner answers.
    pub feedback: Vec<Inline>,
    /// A run that demonstrates the cause. It starts from the lesson's settings and ignores the step's stage.
    pub run: Trial,
    /// The effect as `expect` lines. All pass after this pair's run, and at least one fails after every other
    /// pair's run.
    #[serde(rename = "shows")]
    pub expectations: String,
}

impl Matching {
    /// Returns the display order of the effects: alphabetical, or reversed if that would reveal the solution.
    pub fn effect_order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.pairs.len()).collect();
        sort_by_key(&mut order, |&index| plain_text(&self.pairs[index].effect).to_lowercase());
        if order.is_sorted() {
            order.reverse();
        }
        order
    }
}
