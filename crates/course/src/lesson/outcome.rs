//! The rules that compute a step's outcome banner from its run.

use faultline_scene::Tone;
use faultline_sim::Predicate;
use serde::{Deserialize, Serialize};

/// One state of the outcome banner. At each event, the first rule that applies is displayed.
///
/// In `number` and `text`, `{subject.quantity}` expands to the value of that observable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OutcomeRule {
    /// The condition under which the rule applies, or `None` for always.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when: Option<Predicate>,
    /// Whether the rule applies only once the run is over.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub at_end: bool,
    pub tone: Tone,
    /// A figure in large type before the text. May be empty.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub number: String,
    pub text: String,
    /// The names of the nodes to outline in the banner's color.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<String>,
}
