//! Plans: actions scheduled in advance for a specific time.
//!
//! A [`Plan`] belongs to one branch of a [`crate::Timeline`]. When an entry comes due, the timeline performs
//! it as an ordinary intervention, so logs, links and scripts can replay it without knowing about plans. An
//! entry that is not possible at that point is recorded as an [`crate::Action::Skip`] with the reason.
//! Scheduled events at the same microsecond run first, as they do for `at 1.2s crash S2` in a script.
//!
//! Editing the part of a plan that lies in the past starts a new branch.

use faultline_i18n::{tr, untranslated};
use faultline_model::Time;
use serde::{Deserialize, Serialize};

use crate::script::{Command, Script};
use crate::{Act, Action, ActionError, AnyWorld, Event, Run};

/// An action scheduled for a specific time.
#[derive(Clone, Debug, PartialEq)]
pub struct PlanEntry {
    /// The entry's id, starting at 1.
    pub id: u32,
    /// The true time at which to perform the action.
    pub at: Time,
    /// The action to perform.
    pub act: Act,
}

/// A list of scheduled actions in time order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    entries: Vec<PlanEntry>,
    /// The highest id assigned so far.
    last_id: u32,
    /// The total length of all entries as script text.
    bytes: usize,
}

/// An error from editing or loading a plan.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PlanError {
    /// The script line could not be parsed.
    #[error(transparent)]
    Parse(#[from] crate::ScriptError),
    /// The script line is not a single action.
    #[error("{}", tr!("`{line}` cannot be planned; expected an action such as `crash S2`", line = .0))]
    NotAnAction(String),
    /// The plan has reached its size limit.
    #[error("{}", tr!(
        "a plan can have at most {entries} entries and {bytes} bytes of text",
        entries = Plan::MAX_ENTRIES,
        bytes = Plan::MAX_BYTES
    ))]
    Full,
    /// The time exceeds [`Run::MAX_MICROS`].
    #[error("{}", tr!("{time} is more than ten years after the start", time = .0))]
    TooLate(Time),
    /// The change affects events before this time, which the timeline has forgotten.
    #[error("{}", tr!("this run can’t be rewound to before {time}", time = .0))]
    Forgotten(Time),
    /// A loaded entry is out of order or contradicts the run's interventions.
    #[error("{}", tr!("plan entry {number} is inconsistent with the run", number = .0))]
    Inconsistent(usize),
}

/// The state of a plan entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum PlanState {
    /// Not yet reached on this branch.
    Pending,
    /// Performed successfully.
    Done,
    /// Not possible when it came due. The corresponding event gives the reason.
    Skipped,
}

/// A plan entry, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PlanView {
    /// The entry's id.
    pub id: u32,
    /// The true time at which the action is due.
    pub at: Time,
    /// The action in script syntax, such as "crash S2".
    pub text: String,
    /// The entry's state on this branch, regardless of the cursor position.
    pub state: PlanState,
    /// The number of the resulting event, once the entry has been performed or skipped.
    pub event: Option<u32>,
}

/// The serialized form of a plan entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlanLine {
    /// The true time, in microseconds.
    pub at: Time,
    /// The action in script syntax.
    pub act: String,
    /// The number of events before the entry was performed, or `None` if it is pending.
    #[serde(rename = "done")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub performed_after: Option<u32>,
}

impl Plan {
    /// The maximum number of entries.
    pub const MAX_ENTRIES: usize = 1_000;
    /// The maximum total length of all entries, which keeps the run small enough for a link or script.
    pub const MAX_BYTES: usize = 128 * 1_024;

    /// Returns the entries in time order.
    pub fn entries(&self) -> &[PlanEntry] {
        &self.entries
    }

    /// Returns `true` if the plan has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Schedules an action. Each entry is a single event, so an action on both directions of a link produces two.
    pub fn add(&mut self, at: Time, act: Act) -> Result<(), PlanError> {
        if at.0 > Run::MAX_MICROS {
            return Err(PlanError::TooLate(at));
        }
        if matches!(act, Act::Skip(_)) {
            return Err(PlanError::NotAnAction(act.to_string()));
        }
        let acts = act.split_directions();
        let bytes: usize = acts.iter().map(|act| act.to_string().len()).sum();
        if self.entries.len() + acts.len() > Plan::MAX_ENTRIES || self.bytes + bytes > Plan::MAX_BYTES {
            return Err(PlanError::Full);
        }
        for act in acts {
            self.last_id += 1;
            self.insert(PlanEntry { id: self.last_id, at, act });
        }
        Ok(())
    }

    /// Schedules a script line such as "crash S2" or "at 1.2s crash S2". A time in the line overrides `at`.
    pub fn add_line(&mut self, at: Time, line: &str) -> Result<(), PlanError> {
        let (time, act) = parse_line(line)?;
        self.add(time.unwrap_or(at), act)
    }

    /// Removes all but the first `len` entries. Their ids are not reused.
    pub fn truncate(&mut self, len: usize) {
        self.entries.truncate(len);
        self.bytes = self.entries.iter().map(|entry| entry.act.to_string().len()).sum();
    }

    /// Loads a run's plan, along with the number of events before each performed entry. Checks that the
    /// performed entries come first and that each matches an intervention.
    pub(crate) fn from_run(run: &Run) -> Result<(Plan, Vec<u32>), PlanError> {
        let (mut plan, mut performed) = (Plan::default(), vec![]);
        for (i, line) in run.plan.iter().enumerate() {
            let inconsistent = Err(PlanError::Inconsistent(i + 1));
            plan.add_line(line.at, &line.act)?;
            // Each line must produce exactly one entry, in time order.
            if plan.entries.len() != i + 1
                || plan.entries.get(i).map(|entry| (entry.id, entry.at)) != Some((plan.last_id, line.at))
            {
                return inconsistent;
            }
            let Some(after) = line.performed_after else { continue };
            let interventions = &run.interventions;
            let was_performed = interventions
                .binary_search_by_key(&after, |intervention| intervention.after)
                .is_ok_and(|index| interventions[index].at == line.at);
            if performed.len() != i
                || performed.last().is_some_and(|&previous| previous >= after)
                || !was_performed
            {
                return inconsistent;
            }
            performed.push(after);
        }
        Ok((plan, performed))
    }

    /// Inserts an entry, keeping the list sorted by time and then id.
    fn insert(&mut self, entry: PlanEntry) {
        let index = self.entries.partition_point(|other| (other.at, other.id) < (entry.at, entry.id));
        self.bytes += entry.act.to_string().len();
        self.entries.insert(index, entry);
    }
}

/// Parses a script line into an optional time and an action.
fn parse_line(line: &str) -> Result<(Option<Time>, Act), PlanError> {
    let not_an_action = || PlanError::NotAnAction(line.chars().take(60).collect());
    let script = Script::parse(line)?;
    let mut steps = script.steps();
    match (steps.next(), steps.next(), script.lines.len()) {
        (Some((_, step)), None, 1) if step.after.is_none() => match &step.command {
            Command::Act(act) => Ok((step.at, act.clone())),
            _ => Err(not_an_action()),
        },
        _ => Err(not_an_action()),
    }
}

impl PlanEntry {
    /// Resolves the entry's action in the `target`'s world and passes it to `apply`. If either step fails,
    /// applies an [`Action::Skip`] with the reason instead.
    pub(crate) fn perform<T>(
        &self,
        target: &mut T,
        world: impl Fn(&T) -> &dyn AnyWorld,
        apply: impl Fn(&mut T, Action) -> Result<Event, ActionError>,
    ) -> Option<Event> {
        // The reason becomes part of the run and its digest, so it must not depend on the language.
        let result = untranslated(|| {
            let action = self.resolve(world(target))?;
            apply(target, action).map_err(|error| error.to_string())
        });
        result.or_else(|reason| apply(target, self.skip(&reason))).ok()
    }

    fn resolve(&self, world: &dyn AnyWorld) -> Result<Action, String> {
        match self.act.resolve(world)?.as_slice() {
            [action] => Ok(action.clone()),
            _ => Err("expected a single action".to_owned()),
        }
    }

    /// Returns the action that records why this entry was skipped.
    fn skip(&self, reason: &str) -> Action {
        Action::Skip(format!("{}: {reason}", self.act).chars().take(Self::MAX_SKIP_CHARS).collect())
    }

    /// The maximum length of a skip message. At four bytes per character, it still fits a run's text limit.
    const MAX_SKIP_CHARS: usize = 240;
}
