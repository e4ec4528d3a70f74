//! The YAML syntax of open tasks, repairs and playgrounds.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::{KnobsForm, OrderedMap, SpannedText};
use crate::lesson::{FaultMove, RepairOutcome};

/// The `task` block: turns the step's goal into an open task, in which time stands still and any legal move is accepted.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(in crate::compiler) struct TaskForm {
    /// The kinds of message that wait for the learner to deliver them. All others arrive by themselves.
    pub waits: Vec<String>,
    /// The kinds of message that are too slow to arrive while time stands still, such as heartbeats.
    pub stalls: Vec<String>,
    /// Whether a waiting message arrives by itself once its receiver is in a later term or ballot.
    pub flush: bool,
    /// The requests that clients can make.
    pub requests: Vec<RequestForm>,
    /// The kinds of timer that the learner may let run out, each with a label. Those with an empty one count as timeouts.
    pub timers: OrderedMap,
    /// The number of times that each fault may be injected, such as `{drop: 1, reboot: 1}`.
    pub budget: BTreeMap<FaultMove, u8>,
    /// The machines that can fail. Defaults to all visible servers.
    pub targets: Vec<SpannedText>,
    /// The offsets that a clock can be dragged to, such as `[-5s, 0s, 5s]`.
    pub clocks: Vec<String>,
    /// Whether tapping a timer lets all time pass until its deadline.
    pub timed: bool,
    /// The time that passes after every move.
    pub flow: Option<String>,
}

/// A request that a client makes when the learner taps its button or drags its knob.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct RequestForm {
    /// The name by which a solution refers to the request.
    pub id: SpannedText,
    /// The node that makes the request.
    pub by: SpannedText,
    /// The node that shows the button. Defaults to `by`.
    pub at: Option<SpannedText>,
    /// The words on the button, or beside the knob.
    pub label: String,
    /// The operation, such as `write x=1`. `$` is replaced with the knob's value, or with the next of `values`.
    pub run: String,
    /// The values that a playground's button sends in turn, starting over after the last.
    #[serde(default)]
    pub values: Vec<String>,
    /// The label and value of each stop of a knob on the figure: slots of a log, or positions on the lanes' axis.
    #[serde(default)]
    pub stops: OrderedMap,
    /// The observable that gives the knob's value. Required with `stops`.
    pub follows: Option<SpannedText>,
    /// The maximum number of uses. Defaults to 1 in a task, and to no limit in a playground.
    pub times: Option<u8>,
    /// A name such as "Retries". The requests that have it share their `times`.
    #[serde(default)]
    pub pool: String,
    /// A condition for offering the request.
    pub when: Option<faultline_sim::Predicate>,
    /// The time that passes before the request is made, in a task.
    pub after: Option<String>,
    /// The words that list the request among a budget's faults, such as `1 rollback`.
    #[serde(default)]
    pub fault: String,
}

/// The `playground` block: a system that keeps running while the learner injects faults. The step's goals are its dares.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(in crate::compiler) struct PlaygroundForm {
    /// The faults that have handles.
    pub faults: Vec<FaultMove>,
    /// The requests that clients can make.
    pub requests: Vec<RequestForm>,
    /// The kinds of timer that the learner may let run out, each with a label.
    pub timers: OrderedMap,
    /// The machines that can fail. Defaults to all visible servers.
    pub targets: Vec<SpannedText>,
    /// The offsets that a clock can be dragged to, such as `[-5s, 0s, 5s]`.
    pub clocks: Vec<String>,
    /// Whether quiet time is played at the same speed instead of being skipped, because the time between moves matters.
    pub steady: bool,
    /// How many times slower the run plays for a few seconds after each move, so that no dare needs quick hands.
    #[serde(rename = "slow-motion")]
    pub slow_motion: u8,
    /// Whether messages are drawn as dots.
    pub dots: bool,
    /// Whether the run waits for the learner's first move, because a chance in it comes only once.
    pub waits: bool,
    /// Up to three settings that act on the running system.
    pub controls: Vec<ControlForm>,
}

/// A setting that acts on the running system.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct ControlForm {
    /// The label of the control.
    pub label: String,
    /// The script lines to perform, such as `tune timeout to $`.
    pub run: SpannedText,
    /// The label and substitution for each value.
    pub values: OrderedMap,
    /// The label of the value that the system starts with. Defaults to the first.
    pub start: Option<String>,
}

/// The `repair` block: a choice of repairs, on each of which the learner's attack from the previous step is replayed.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct RepairForm {
    /// The question.
    pub question: String,
    /// Two or three repairs.
    pub options: Vec<RepairOptionForm>,
    /// A run that shows whether a repaired system still does its job.
    pub job: Option<JobForm>,
    /// Replaces the task's budget in the search for other attacks.
    #[serde(default)]
    pub budget: BTreeMap<FaultMove, u8>,
}

/// A repair.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct RepairOptionForm {
    /// The proposal.
    pub text: String,
    /// The knobs that it sets.
    #[serde(default)]
    pub set: KnobsForm,
    /// The outcome of replaying the task's solution.
    pub outcome: RepairOutcome,
    /// The reason why it isn't the right repair. The option without one completes the step.
    pub says: Option<String>,
    /// One short sentence on why it works, for the option that completes the step.
    #[serde(default)]
    pub why: String,
    /// The banner of its last frame, which says what is different now, or how the `job` has failed.
    #[serde(default)]
    pub banner: String,
    /// The moves that break it, one per line, if it's wrong but stops the task's solution.
    #[serde(default)]
    pub attack: String,
    /// The IDs of requests to make after an attack has failed, such as a read that shows the result on a screen.
    #[serde(default)]
    pub afterward: Vec<String>,
}

/// A run that shows whether a system does its job.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct JobForm {
    /// A sentence that introduces the run.
    pub about: String,
    /// The script, which continues from the task's `before` and ends with an `expect`.
    pub script: SpannedText,
}
