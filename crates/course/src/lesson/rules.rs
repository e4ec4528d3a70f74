//! The rules of open tasks and playgrounds, which say what the learner may do but not in what order.

use faultline_model::Duration;
use faultline_sim::Predicate;
use serde::{Deserialize, Serialize};

use super::{LabeledValue, Lesson, Settings, Stage, Step};

/// The moves that the learner may make, on any target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Rules {
    /// The kinds of message that wait for the learner to deliver them.
    pub waits: Vec<String>,
    /// The kinds of message that are too slow to arrive while time stands still.
    pub stalls: Vec<String>,
    /// Whether a waiting message arrives by itself once its receiver is in a later term or ballot.
    pub flush: bool,
    /// The requests that clients can make, at most [`Rules::MAX_REQUESTS`].
    pub requests: Vec<ClientRequest>,
    /// The kinds of timer that the learner may let run out.
    pub timers: Vec<TimerHandle>,
    /// The number of times that each fault may be injected. [`Rules::UNLIMITED`] is never used up.
    pub budget: Vec<(FaultMove, u8)>,
    /// The names of the machines that can fail. If empty, all visible servers can.
    pub targets: Vec<String>,
    /// Whether the step hides the nodes with a name or a role. The last entry that selects a node decides.
    pub hidden: Vec<(String, bool)>,
    /// The offsets that a clock can be set to, in microseconds and in ascending order.
    pub clocks: Vec<i64>,
    /// Whether a timer runs out only at its deadline, so that all time has to pass until then.
    pub timed: bool,
    /// The time that passes after every move.
    pub flow: Duration,
}

impl Rules {
    /// The budget of a fault that has no limit.
    pub const UNLIMITED: u8 = u8::MAX;
    /// The maximum number of different requests.
    pub const MAX_REQUESTS: usize = 20;

    /// Returns the fields that decide which moves are legal, without their wording, for hashing. `flush` isn't among
    /// them, because it only affects what follows a move.
    pub fn without_wording(&self) -> impl Serialize {
        // The pattern names every field, so that a new one can't be left out.
        let Rules { waits, stalls, flush: _, requests, timers, budget, targets, hidden, clocks, timed, flow } =
            self;
        let requests: Vec<_> =
            requests.iter().map(|it| (&it.id, &it.by, &it.run, it.times, &it.when, it.after)).collect();
        let timers: Vec<_> = timers.iter().map(|it| (&it.kind, it.label.is_empty())).collect();
        (waits, stalls, requests, timers, budget, targets, hidden, clocks, timed, flow)
    }
}

/// A handle that lets a kind of timer run out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimerHandle {
    /// The timer's kind, which is matched case-insensitively.
    pub kind: String,
    /// The handle's label. If it's empty, the move counts as a timeout.
    pub label: String,
}

/// A kind of move that a budget limits. Undoing one, as by restarting or healing, is free.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum FaultMove {
    /// Drop a waiting message.
    Drop,
    /// Stop a moving message, which can then be delivered or dropped.
    Catch,
    /// Let a timer run out.
    Timeout,
    /// Crash a machine.
    Crash,
    /// Crash a machine and restart it at once.
    Reboot,
    /// Pause a machine.
    Pause,
    /// Set a machine's clock.
    Skew,
    /// Cut the link between two machines.
    Cut,
    /// Partition the network.
    #[serde(alias = "split")]
    Partition,
}

/// A request that a client makes when the learner taps its button or drags its knob.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClientRequest {
    /// The `kebab-case` name by which a solution refers to the request.
    pub id: String,
    /// The name of the node that makes the request.
    pub by: String,
    /// The name of the node that shows the button.
    pub at: String,
    /// The words on the button, or beside the knob.
    pub label: String,
    /// The operation. `$` is replaced with the knob's value, or with the next of `values`.
    pub run: String,
    /// The values that a playground's button sends in turn, by the number of operations that its client has made.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<String>,
    /// The values of the knob in ascending order, each with its label. Empty for a button.
    pub stops: Vec<(i64, String)>,
    /// The observable that gives the knob's value. `None` for a button.
    pub follows: Option<String>,
    /// The maximum number of uses per attempt, or [`Rules::UNLIMITED`].
    pub times: u8,
    /// The name of a limit that it shares with other requests, or empty.
    pub pool: String,
    /// A condition for offering the request.
    pub when: Option<Predicate>,
    /// The time that passes before the request is made.
    pub after: Duration,
    /// The words that list the request among a budget's faults. Empty for an ordinary request.
    pub fault: String,
}

/// A system that keeps running while the learner injects faults and turns controls. The step's goals are its dares.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Playground {
    pub rules: Rules,
    pub controls: Vec<Control>,
    /// Whether quiet time is played at the same speed instead of being skipped.
    pub steady: bool,
    /// How many times slower the run plays just after a move, while a dare is open. 0 is the same as 1.
    pub slow_motion: u8,
    /// Whether messages are drawn as dots.
    pub dots: bool,
    /// Whether the run waits for the learner's first move.
    pub waits: bool,
}

/// A setting that acts on the running system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Control {
    pub label: String,
    /// The script lines to perform. `$` is replaced with the chosen value.
    pub run: String,
    pub values: Vec<LabeledValue>,
    /// The index of the value that the system starts with.
    pub start: usize,
}

impl Control {
    /// Returns the script that gives the control the value with this index.
    pub fn script(&self, value: usize) -> Option<String> {
        Some(self.run.replace('$', &self.values.get(value)?.value))
    }
}

/// The repairs that the learner chooses among, in the step after an open task. They are the values of its dial.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Repairs {
    pub options: Vec<Repair>,
    /// The caption of the run that tests whether the system still does its job.
    #[serde(rename = "about")]
    pub job_caption: String,
    /// The script of that run, which ends with an `expect`. If empty, no repair is found to be useless.
    #[serde(rename = "script")]
    pub job: String,
    /// Replaces the task's budget in the search for other attacks, unless it's empty.
    pub budget: Vec<(FaultMove, u8)>,
}

/// A change to the system that the learner has just attacked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair {
    /// The knobs that it sets.
    pub settings: Settings,
    /// The outcome that its text claims.
    pub outcome: RepairOutcome,
    /// The reason why it works. Empty unless it completes the step.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
    /// The banner of its last frame. If empty, the step's own rules decide.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub banner: String,
    /// The moves that break it, one per line. Empty if the task's solution does, or if nothing does.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub attack: String,
    /// The IDs of the requests to make after an attack has failed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub afterward: Vec<String>,
}

/// The outcome of an attack on a repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RepairOutcome {
    /// The attack still works.
    StillWorks,
    /// The system is safe, but no longer does its job.
    Useless,
    /// The attack fails, but another exists.
    AnotherAttack,
    /// No attack exists within the budget.
    Fixed,
    /// The attack fails, but the search is incomplete.
    Unproven,
}

impl Step {
    /// Returns the rules of the step's open task or playground.
    pub fn rules(&self) -> Option<&Rules> {
        self.task.as_ref().or(self.playground.as_ref().map(|playground| &playground.rules))
    }

    /// Returns the rules of a step in which time stands still between moves, whether the learner's or the gremlin's.
    pub fn turn_rules(&self) -> Option<&Rules> {
        self.task.as_ref().or(self.design.as_ref().map(|design| &design.rules))
    }

    pub fn repairs(&self) -> Option<&Repairs> {
        self.dial.as_ref()?.repairs.as_ref()
    }

    /// Returns `true` if the step's goals are dares, which are optional.
    pub fn has_dares(&self) -> bool {
        self.playground.is_some() && self.goals.len() > 1
    }

    /// Returns `true` if the learner's own moves settle the step's prediction.
    pub fn predicts_moves(&self) -> bool {
        self.has_prediction() && self.task.is_some() && !self.has_script()
    }

    /// Returns `true` if the learner answers the step's prediction by tapping a machine.
    pub fn is_answered_on_stage(&self) -> bool {
        self.prediction.iter().flat_map(|it| &it.options).any(|it| it.node.is_some())
    }

    /// Returns the kind of step that `window.faultline.lesson()` and `faultline lessons` report.
    pub fn kind(&self) -> &'static str {
        match &self.dial {
            _ if self.playground.is_some() => "playground",
            _ if self.design.is_some() => "design",
            _ if self.is_answered_on_stage() => "stage-prediction",
            _ if !self.goals.is_empty() || self.order.is_some() => "task",
            Some(dial) if dial.repairs.is_some() => "repair",
            Some(dial) if !dial.buttons => "slider",
            _ if self.has_prediction() => "prediction",
            Some(_) => "choice",
            None => "walkthrough",
        }
    }
}

impl Lesson {
    /// Returns `true` if the lesson is nothing but a playground, as in a protocol's sandbox.
    pub fn is_playground(&self) -> bool {
        matches!(&self.steps[..], [only] if only.playground.is_some())
    }

    /// Returns the script that sets up the first step.
    pub fn setup(&self) -> &str {
        self.stage_at(0).map_or("", |(_, stage)| &stage.before)
    }

    /// Returns the index of the step with the main win: a puzzle's task, or else the last repair or design, or else the
    /// last challenge.
    pub fn main_win(&self) -> Option<usize> {
        if self.puzzle.is_some() {
            return Some(0);
        }
        let is_challenge = |step: &Step| {
            step.dial.as_ref().is_some_and(|dial| !dial.is_observation)
                || !step.goals.is_empty() && !self.has_optional_goals(step)
        };
        let repair = self.steps.iter().rposition(|step| step.repairs().is_some() || step.design.is_some());
        repair.or_else(|| self.steps.iter().rposition(is_challenge))
    }

    /// Returns a copy of the lesson in which the repair step at `index` is the task before it, on the system with the
    /// given repair. Returns `None` if there is no such repair.
    pub fn with_repair(&self, index: usize, option: usize) -> Option<Lesson> {
        let (task, step) = (self.steps.get(index.checked_sub(1)?)?, self.steps.get(index)?);
        let (repairs, stage) = (step.repairs()?, step.stage.clone()?);
        let settings = stage.settings.with(&repairs.options.get(option)?.settings);
        let (mut rules, mut goals) = (task.task.clone(), task.goals.clone());
        if !repairs.budget.is_empty() {
            rules.as_mut()?.budget.clone_from(&repairs.budget);
        }
        // The author's explanations are about the system before the repair.
        goals.iter_mut().for_each(|goal| goal.mistakes.clear());
        let mut lesson = self.clone();
        let step = &mut lesson.steps[index];
        (step.stage, step.dial, step.task, step.goals) =
            (Some(Stage { settings, ..stage }), None, rules, goals);
        Some(lesson)
    }
}
