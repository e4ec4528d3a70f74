//! The YAML syntax of blocks that control how runs are presented.

use faultline_sim::Predicate;
#[cfg(feature = "site")]
use schemars::JsonSchema;
use serde::Deserialize;

use super::{OrderedMap, SpannedText};
use crate::lesson::{Statistic, XAxis};

/// The `until` block: the condition that marks the run's outcome. Defaults to the end of the script.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(transparent)]
pub(in crate::compiler) struct UntilForm(pub Predicate);

/// The `notes` block: annotations that appear on the stage during the run.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(transparent)]
pub(in crate::compiler) struct NotesForm(pub Vec<NoteForm>);

/// An annotation on the stage.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct NoteForm {
    /// The node or link to annotate: `B` or `A->B`.
    pub at: SpannedText,
    /// The condition that triggers the note.
    pub when: Predicate,
    /// The text, at most eight words.
    pub says: SpannedText,
}

/// The `again` block: a follow-up run that starts automatically after the previous one.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct FollowUpForm {
    /// The caption displayed when the run starts.
    pub about: SpannedText,
    /// Overrides the number of servers.
    pub nodes: Option<u16>,
    /// Overrides the seed.
    pub seed: Option<u64>,
    /// Knobs that differ from the step's.
    #[serde(default)]
    pub set: OrderedMap,
    /// Replaces the step's `before` script.
    pub before: Option<SpannedText>,
    /// The script that the learner watches.
    pub script: SpannedText,
    /// The annotations for this run.
    #[serde(default)]
    pub notes: Vec<NoteForm>,
}

/// The `dial` block: a parameter that the learner adjusts. Each value is substituted for `$` and the run is
/// replayed.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct DialForm {
    /// The label of the dial.
    pub label: String,
    /// The label and substitution for each value, such as `{5 seconds fast: 5s, right: 0s}`.
    pub values: OrderedMap,
    /// A second dial. The first dial's value replaces `$1`, and the second's replaces `$2`.
    pub second: Option<SecondDialForm>,
    /// Knobs that differ from the step's.
    #[serde(default)]
    pub set: OrderedMap,
    /// A setup script that runs without animation.
    pub before: Option<String>,
    /// The script that the learner watches.
    pub script: String,
    /// The condition that must hold at the end of the run for a value to be correct.
    pub goal: Option<Predicate>,
    /// The label of a button for answering that no value works. Mutually exclusive with `goal`.
    #[serde(default)]
    pub none: String,
    /// Whether the values are unordered and displayed as buttons.
    #[serde(default)]
    pub buttons: bool,
    /// Feedback for incorrect values, by label, such as `{5 seconds fast: "Ana’s clock is ahead."}`.
    #[serde(default)]
    pub says: OrderedMap,
    /// The annotations for the run.
    #[serde(default)]
    pub notes: Vec<NoteForm>,
}

/// The second of two dials.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct SecondDialForm {
    /// The label of the dial.
    pub label: String,
    /// The label and substitution for each value.
    pub values: OrderedMap,
}

/// The `order` block: asks the learner to linearize the client history of the step's run.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct OrderForm {
    /// Whether the history is linearizable.
    pub possible: bool,
}

/// The `map` block: labels for the step's runs on the summary map at the end of the lesson.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(transparent)]
pub(in crate::compiler) struct MapForm(pub Vec<String>);

/// The `chart` block: a live chart below the stage.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "site", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct ChartForm {
    /// The title of the chart.
    pub title: String,
    /// The name of the metric, or a prefix of it, such as `response time`.
    pub of: String,
    /// The statistic to plot, such as `mean`, `p90`, `each`, `count` or `share`.
    pub shows: Statistic,
    /// The threshold for `share`, such as `100ms`.
    pub above: Option<String>,
    /// The x-axis: time, or the values of the step's dial.
    #[serde(default)]
    pub across: XAxis,
    /// The labels of the step's runs, in order.
    #[serde(default)]
    pub names: Vec<String>,
    /// Comparison runs, each with a label, a knob and a value, such as `{Random: choice random}`.
    #[serde(default)]
    pub beside: OrderedMap,
    /// Additional metrics of the same run, each with a label, such as `{Arrivals: requests}`.
    #[serde(default)]
    pub also: OrderedMap,
    /// The theoretical result for each dial value, such as `[2s, 5s]` or `[1%, 9.6%]`.
    #[serde(default)]
    pub formula: Vec<String>,
}
