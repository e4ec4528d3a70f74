//! The result of grading one item.

use serde::{Deserialize, Serialize};

use crate::CodeFingerprint;

/// The verdict on an answer. Only [`Outcome::Solved`] earns full credit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The replay reaches the goal, or the code passes every stage.
    Solved,
    /// The answer is legitimate but wrong.
    Unsolved,
    /// The file has no answer.
    Missing,
    /// The answer can't have come from this student's homework page: it's damaged, copied or forged.
    Rejected,
    /// Grading failed or hasn't happened yet, so nothing is known about the answer.
    Ungraded,
    /// The item has changed since the teacher's link was made, so nobody's answer is graded.
    NotGraded,
    /// The student didn't draw this item, so it doesn't count, even if the file has an answer.
    Unassigned,
}

impl Outcome {
    /// Returns `true` if the item counts, but its points aren't known.
    pub fn is_undecided(self) -> bool {
        matches!(self, Outcome::Ungraded | Outcome::NotGraded)
    }
}

/// An outcome with its evidence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mark {
    /// The verdict.
    pub outcome: Outcome,
    /// The share of the item's points that the answer earns, from 0 to 1.
    pub credit: f64,
    /// One or two sentences that explain the verdict.
    pub reason: String,
    /// The URL that opens the student's run or code, relative to the site's root.
    pub link: Option<String>,
    /// How closely the code matches a reference solution, in percent, if that's close enough to report.
    #[serde(skip)]
    pub reference_match: Option<usize>,
    /// The code in the form in which it's compared with classmates'. Empty for a puzzle.
    #[serde(skip)]
    pub fingerprint: CodeFingerprint,
}

impl Mark {
    /// Creates a mark that has no run to open, with full credit if it's solved and none otherwise.
    pub fn new(outcome: Outcome, reason: impl Into<String>) -> Mark {
        let (credit, fingerprint) = (f64::from(outcome == Outcome::Solved), CodeFingerprint::default());
        Mark { outcome, credit, reason: reason.into(), link: None, reference_match: None, fingerprint }
    }

    /// Returns `true` if the answer earns some of the points, but not all.
    pub fn is_partial(&self) -> bool {
        self.outcome == Outcome::Unsolved && self.credit > 0.0
    }

    /// Creates the mark for an item that couldn't be graded. `reason` is a clause.
    pub fn ungraded(reason: &dyn std::fmt::Display) -> Mark {
        Mark::new(Outcome::Ungraded, faultline_i18n::tr!("Couldn’t be graded: {reason}."))
    }
}
