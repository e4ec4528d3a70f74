//! Time travel: a run stored as a list of interventions, with checkpoints, branches and a cursor.
//!
//! The scenario, seed and interventions determine the entire run, so any moment can be restored by
//! replaying from the preceding checkpoint. Each event costs one [`Event`] of at most 64 bytes, and
//! checkpoints become sparser with age. A run that never ends can forget its oldest events.

use std::rc::Rc;

use faultline_model::{StableHasher, Time};

use crate::run::{Intervention, Scenario};
use crate::{
    Action, ActionError, AnnotationRecord, AnyWorld, Event, Events, InFlightMessage, Measurement, Narration,
};

mod branches;
mod cursors;
mod inspect;
mod metrics;
mod planning;
mod restore;
mod window;

pub use cursors::{Lookahead, Replayer};
pub use inspect::MAX_NAME_LENGTH;
pub use restore::{RestoreError, Restorer};

/// The checkpoint spacing within the last [`NEAR_EVENTS`] events.
const DENSE_SPACING: u32 = 64;
const NEAR_EVENTS: u32 = 1_024;
/// The checkpoint spacing within the last [`FAR_EVENTS`] events.
const MEDIUM_SPACING: u32 = 512;
const FAR_EVENTS: u32 = 16_384;
/// The spacing of older checkpoints. Replaying this many events takes a few milliseconds in WebAssembly.
const SPARSE_SPACING: u32 = 8_192;
/// A seek leaves an extra checkpoint this many events before its target, which keeps stepping backward fast.
const SEEK_MARGIN_EVENTS: u32 = 128;

/// The maximum number of events in a run loaded from a link or file.
pub const MAX_EVENTS: u32 = 2_000_000;

/// One alternative history of the run.
#[derive(Default)]
struct Branch {
    /// The index of the branch that this one forked from.
    parent: Option<usize>,
    /// The number of events shared with the parent. For the root, the number that have been forgotten.
    base: u32,
    /// All interventions since the start of the run, even if their events have been forgotten.
    interventions: Vec<Intervention>,
    /// Worlds in order of their event count. The first is at [`Timeline::start`].
    checkpoints: Vec<Rc<dyn AnyWorld>>,
    /// The events after `base`. Empty for the current branch, whose events are in the timeline's log.
    tail: Vec<Event>,
    /// The measurements of the events after `base`. The root branch also has those from boot.
    measurements: Vec<Measurement>,
    /// The annotations of the same events.
    annotations: Vec<AnnotationRecord>,
    /// The messages that interventions have dropped, which the world has forgotten, each with its event number.
    dropped: Vec<(u32, InFlightMessage)>,
    /// The name that the user gave the branch.
    name: Option<String>,
    /// The branch's plan and its progress.
    progress: planning::PlanProgress,
}

impl Branch {
    /// Returns a branch without a parent that shares this one's first `base` events, and has none of its own.
    fn prefix(&self, base: u32) -> Branch {
        let interventions = self.interventions.partition_point(|intervention| intervention.after < base);
        let checkpoints = self.checkpoints.partition_point(|world| world.event_count() <= base);
        Branch {
            base,
            interventions: self.interventions[..interventions].to_vec(),
            checkpoints: self.checkpoints[..checkpoints].to_vec(),
            dropped: self.dropped.iter().filter(|(event, _)| *event <= base).cloned().collect(),
            progress: self.progress.as_of(base),
            ..Branch::default()
        }
    }
}

/// A summary of a branch, for display.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BranchView {
    /// The branch's zero-based index.
    pub index: usize,
    /// The index of the branch that this one forked from.
    pub parent: Option<usize>,
    /// The number of events shared with the parent. For the root, this is [`Timeline::start`].
    pub base: u32,
    /// The total number of events, including shared ones.
    pub length: u32,
    /// Whether the cursor is on this branch.
    pub current: bool,
    /// The user's name for the branch, or else a description of its first intervention.
    pub label: String,
    /// Whether `label` is a name chosen by the user.
    pub named: bool,
}

/// A recorded run with branches and a cursor.
pub struct Timeline {
    scenario: Scenario,
    /// The world before the first event.
    origin: Rc<dyn AnyWorld>,
    branches: Vec<Branch>,
    current: usize,
    /// The events of the current branch after [`Timeline::start`].
    log: Vec<Event>,
    /// The world at the cursor.
    world: Box<dyn AnyWorld>,
    /// The extra checkpoint left by the last seek.
    seek_checkpoint: Option<Rc<dyn AnyWorld>>,
    /// The maximum number of events after [`Timeline::start`] that a script may run to.
    event_limit: u32,
}

impl Timeline {
    /// Creates an empty timeline. `world` must not have run any events.
    pub fn new(scenario: Scenario, world: Box<dyn AnyWorld>) -> Timeline {
        assert_eq!(world.event_count(), 0, "a timeline must start from a fresh world");
        let origin: Rc<dyn AnyWorld> = Rc::from(world.fork());
        let root = Branch {
            checkpoints: vec![Rc::clone(&origin)],
            measurements: world.measurements().to_vec(),
            annotations: world.annotations().to_vec(),
            ..Branch::default()
        };
        Timeline {
            scenario,
            origin,
            branches: vec![root],
            current: 0,
            log: vec![],
            world,
            seek_checkpoint: None,
            event_limit: MAX_EVENTS,
        }
    }

    /// Limits scripts to `events` events, so that running one synchronously cannot freeze the page.
    pub fn with_event_limit(mut self, events: u32) -> Timeline {
        self.event_limit = events.min(MAX_EVENTS);
        self
    }

    /// Returns the maximum number of events that a script may run to.
    pub(crate) fn event_limit(&self) -> u32 {
        self.start().saturating_add(self.event_limit)
    }

    /// Returns the run's initial configuration.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the world at the cursor.
    pub fn world(&self) -> &dyn AnyWorld {
        self.world.as_ref()
    }

    /// Returns the number of events before the cursor.
    pub fn cursor(&self) -> u32 {
        self.world.event_count()
    }

    /// Returns the number of events on the current branch, including forgotten ones.
    pub fn len(&self) -> u32 {
        self.events().end()
    }

    /// Returns `true` if the current branch has no events.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the events on the current branch that haven't been forgotten.
    pub fn events(&self) -> Events<'_> {
        Events::starting_at(self.start(), &self.log)
    }

    /// Returns event number `event` on the current branch, unless it has been forgotten.
    pub fn event(&self, event: u32) -> Option<&Event> {
        self.events().get(event)
    }

    /// Returns the current branch's interventions in order, including those after the cursor.
    pub fn interventions(&self) -> &[Intervention] {
        &self.branches[self.current].interventions
    }

    /// Returns the interventions that have happened by the cursor, in order.
    pub fn past_interventions(&self) -> &[Intervention] {
        let all = self.interventions();
        &all[..all.partition_point(|intervention| intervention.after < self.cursor())]
    }

    /// Returns the action behind event number `event`, if that event was an intervention.
    pub fn action_at(&self, event: u32) -> Option<&Action> {
        let after = event.checked_sub(1)?;
        let interventions = self.interventions();
        let index = interventions.binary_search_by_key(&after, |intervention| intervention.after).ok()?;
        Some(&interventions[index].action)
    }

    /// Describes event number `event`.
    pub fn narrate(&self, event: u32) -> Option<Narration> {
        Some(self.world.narrate(self.event(event)?, self.action_at(event)))
    }

    /// Returns the digest of the trace up to the cursor. See [`StableHasher::NAME`].
    pub fn digest(&self) -> u64 {
        self.world.digest()
    }

    /// Returns [`Timeline::digest`] as 16 hexadecimal digits.
    pub fn digest_hex(&self) -> String {
        format!("{:016x}", self.digest())
    }

    /// The name of the digest algorithm.
    pub const DIGEST: &'static str = StableHasher::NAME;

    /// Returns the time of the next event: the recorded one if the cursor is in the past, and otherwise
    /// the next scheduled or planned one.
    pub fn next_due(&mut self) -> Option<Time> {
        match self.event(self.cursor() + 1) {
            Some(event) => Some(event.at),
            None => self.next_planned_time().or_else(|| self.world.next_due()),
        }
    }

    /// Advances by one event, replaying the recorded one if the cursor is in the past. Returns `None` if
    /// nothing is recorded, scheduled or planned.
    pub fn step(&mut self) -> Option<Event> {
        if self.cursor() < self.len() {
            let interventions = &self.branches[self.current].interventions;
            return Some(replay_next(self.world.as_mut(), interventions));
        }
        if self.next_planned_time().is_some() {
            return self.perform_planned();
        }
        let event = self.world.step()?;
        self.record(event);
        Some(event)
    }

    /// Moves back by one event. Returns `false` if the cursor is already at [`Timeline::start`].
    pub fn step_back(&mut self) -> bool {
        let cursor = self.cursor();
        if cursor == self.start() {
            return false;
        }
        self.seek(cursor - 1);
        true
    }

    /// Moves the cursor to just after event number `event`, clamped to [`Timeline::start`] and the end of the
    /// branch.
    pub fn seek(&mut self, event: u32) {
        let target = event.clamp(self.start(), self.len());
        let branch = &self.branches[self.current];
        let near_enough = self.cursor() <= target && target - self.cursor() <= DENSE_SPACING;
        if !near_enough || self.world.now() > self.time_of(self.cursor()) {
            let index = branch.checkpoints.partition_point(|world| world.event_count() <= target);
            let checkpoint = &branch.checkpoints[index - 1];
            let start = match &self.seek_checkpoint {
                Some(world) if (checkpoint.event_count()..=target).contains(&world.event_count()) => world,
                _ => checkpoint,
            };
            self.world = start.fork();
        }
        if target - self.world.event_count() > SEEK_MARGIN_EVENTS {
            replay(self.world.as_mut(), &branch.interventions, target - SEEK_MARGIN_EVENTS);
            self.seek_checkpoint = Some(Rc::from(self.world.fork()));
        }
        replay(self.world.as_mut(), &branch.interventions, target);
    }

    /// Moves the cursor past the last recorded event at or before `time`. If later events are recorded,
    /// also advances true time to `time`.
    pub fn seek_time(&mut self, time: Time) {
        let events = self.events().position_at(time);
        self.seek(events);
        let next = self.next_due();
        let until = next.map_or(time, |next| next.min(time));
        if events < self.len() {
            self.world.wait(until);
        }
    }

    /// Advances true time to `time`. No event may be due earlier.
    pub fn wait(&mut self, time: Time) {
        assert!(self.next_due().is_none_or(|due| due >= time), "an event is due before {time}");
        self.world.wait(time);
    }

    /// Runs every event due at or before `time`, then advances true time to `time`. Returns `false` if it
    /// stopped early after `max_events` events.
    pub fn run_to(&mut self, time: Time, max_events: u32) -> bool {
        for _ in 0..max_events {
            match self.next_due() {
                Some(due) if due <= time => self.step(),
                _ => {
                    self.wait(time);
                    return true;
                }
            };
        }
        false
    }

    /// Applies an intervention at the cursor. If the cursor is in the past, this starts a new branch.
    ///
    /// # Errors
    ///
    /// Fails, leaving the timeline unchanged, if the action is not possible at the cursor.
    pub fn act(&mut self, action: Action) -> Result<Event, ActionError> {
        let after = self.cursor();
        let at = self.world.now();
        let dropped = match action {
            Action::Drop(id) => self.world.stage_view().in_flight.into_iter().find(|it| it.msg_id == id),
            _ => None,
        };
        let event = self.world.apply(&action)?;
        if after < self.len() {
            self.start_branch(after);
        }
        let branch = &mut self.branches[self.current];
        branch.interventions.push(Intervention { after, at, action });
        branch.dropped.extend(dropped.map(|message| (after + 1, message)));
        self.record(event);
        Ok(event)
    }

    /// Returns the messages that interventions have dropped between event number `after` and the cursor, oldest first.
    pub fn dropped_since(&self, after: u32) -> Vec<&InFlightMessage> {
        let (events, dropped) = (after + 1..=self.cursor(), &self.branches[self.current].dropped);
        dropped.iter().filter(|(event, _)| events.contains(event)).map(|(_, message)| message).collect()
    }

    /// Starts a new branch at the cursor, preserving the old one.
    pub fn fork(&mut self) {
        self.start_branch(self.cursor());
    }

    /// Switches to a new child branch that shares the first `base` events of the current one.
    fn start_branch(&mut self, base: u32) {
        let (start, parent) = (self.start(), &mut self.branches[self.current]);
        parent.tail = self.log[(parent.base - start) as usize..].to_vec();
        let branch = Branch { parent: Some(self.current), ..parent.prefix(base) };
        self.log.truncate((base - start) as usize);
        // A later seek checkpoint belongs to the old branch.
        self.seek_checkpoint.take_if(|world| world.event_count() > base);
        self.branches.push(branch);
        self.current = self.branches.len() - 1;
    }

    /// Appends a new event to the log and takes a checkpoint if one is due.
    fn record(&mut self, event: Event) {
        self.log.push(event);
        let (measurements, annotations) = (self.world.measurements(), self.world.annotations());
        if !measurements.is_empty() || !annotations.is_empty() {
            let branch = &mut self.branches[self.current];
            branch.measurements.extend_from_slice(measurements);
            branch.annotations.extend_from_slice(annotations);
        }
        let count = self.len();
        if count.is_multiple_of(DENSE_SPACING) {
            let branch = &mut self.branches[self.current];
            branch.checkpoints.push(Rc::from(self.world.fork()));
            if count.is_multiple_of(NEAR_EVENTS) {
                thin_checkpoints(&mut branch.checkpoints, count);
            }
        }
    }

    fn time_of(&self, event: u32) -> Time {
        self.event(event).map_or_else(|| self.start_time(), |event| event.at)
    }
}

/// Removes checkpoints so that their spacing grows with age. The first always stays.
fn thin_checkpoints(checkpoints: &mut Vec<Rc<dyn AnyWorld>>, event_count: u32) {
    let first = checkpoints[0].event_count();
    checkpoints.retain(|world| {
        let event = world.event_count();
        let age = event_count - event;
        let spacing = if age <= NEAR_EVENTS {
            DENSE_SPACING
        } else if age <= FAR_EVENTS {
            MEDIUM_SPACING
        } else {
            SPARSE_SPACING
        };
        event == first || event.is_multiple_of(spacing)
    });
}

/// Replays the next recorded event.
fn replay_next(world: &mut dyn AnyWorld, interventions: &[Intervention]) -> Event {
    let after = world.event_count();
    match interventions.binary_search_by_key(&after, |intervention| intervention.after) {
        Ok(index) => {
            world.wait(interventions[index].at);
            world.apply(&interventions[index].action).expect("replay is deterministic")
        }
        Err(_) => world.step().expect("replay is deterministic"),
    }
}

/// Replays recorded events up to event number `target`.
fn replay(world: &mut dyn AnyWorld, interventions: &[Intervention], target: u32) {
    let mut next = interventions.partition_point(|intervention| intervention.after < world.event_count());
    while world.event_count() < target {
        match interventions.get(next) {
            Some(intervention) if intervention.after == world.event_count() => {
                world.wait(intervention.at);
                world.apply(&intervention.action).expect("replay is deterministic");
                next += 1;
            }
            _ => {
                world.step().expect("replay is deterministic");
            }
        }
    }
}
