//! Secondary cursors that step through a timeline without moving its main cursor.

use faultline_model::Time;

use super::{Timeline, replay_next};
use crate::plan::PlanEntry;
use crate::run::Intervention;
use crate::{AnyWorld, Event, Scenario};

/// A preview of the events after the cursor: first the recorded ones, then scheduled and planned ones.
pub struct Lookahead<'t> {
    timeline: &'t Timeline,
    world: Box<dyn AnyWorld>,
    /// The number of plan entries performed by the timeline and by this preview.
    performed: usize,
}

impl<'t> Lookahead<'t> {
    /// Starts a preview at the timeline's cursor.
    pub fn new(timeline: &'t Timeline) -> Lookahead<'t> {
        let performed = timeline.branches[timeline.current].progress.performed.len();
        Lookahead { timeline, world: timeline.world.fork(), performed }
    }

    /// Returns an independent copy at the same position.
    #[must_use]
    pub fn fork(&self) -> Lookahead<'t> {
        Lookahead { world: self.world.fork(), ..*self }
    }

    /// Returns the time of the next event, if any.
    pub fn next_due(&mut self) -> Option<Time> {
        let recorded = self.timeline.event(self.world.event_count() + 1);
        recorded
            .map(|event| event.at)
            .or_else(|| self.next_planned().map(|entry| entry.at))
            .or_else(|| self.world.next_due())
    }

    /// Returns the next plan entry if it precedes every scheduled event.
    fn next_planned(&mut self) -> Option<&'t PlanEntry> {
        let entry = self.timeline.plan().entries().get(self.performed)?;
        self.world.next_due().is_none_or(|due| due > entry.at).then_some(entry)
    }

    /// Advances by one event.
    pub fn step(&mut self) -> Option<Event> {
        if self.world.event_count() < self.timeline.len() {
            return Some(replay_next(self.world.as_mut(), self.timeline.interventions()));
        }
        let Some(entry) = self.next_planned() else { return self.world.step() };
        self.performed += 1;
        self.world.wait(entry.at);
        entry.perform(&mut self.world, |world| world.as_ref(), |world, action| world.apply(&action))
    }

    /// Returns the world at the preview's position.
    pub fn world(&self) -> &dyn AnyWorld {
        self.world.as_ref()
    }
}

/// Replays a timeline's current branch in a separate world, to recover data that the log omits, such as
/// digests and queue lengths. It can continue as the branch grows.
pub struct Replayer {
    scenario: Scenario,
    branch: usize,
    /// The interventions replayed so far.
    replayed: Vec<Intervention>,
    last_event: Option<Event>,
    world: Box<dyn AnyWorld>,
}

impl Replayer {
    /// Creates a replayer before the first event of the run, even if that has been forgotten.
    pub fn new(timeline: &Timeline) -> Replayer {
        Replayer::at(timeline, timeline.origin.fork())
    }

    /// Creates a replayer at [`Timeline::start`].
    pub fn skipping_forgotten(timeline: &Timeline) -> Replayer {
        Replayer::at(timeline, timeline.world_after(timeline.start()))
    }

    fn at(timeline: &Timeline, world: Box<dyn AnyWorld>) -> Replayer {
        let (position, interventions) = (world.event_count(), timeline.interventions());
        Replayer {
            scenario: timeline.scenario.clone(),
            branch: timeline.current,
            replayed: interventions[..interventions.partition_point(|it| it.after < position)].to_vec(),
            last_event: None,
            world,
        }
    }

    /// Returns `true` if the events replayed so far are still a prefix of the current branch.
    pub fn is_prefix_of(&self, timeline: &Timeline) -> bool {
        let position = self.world.event_count();
        let next = timeline.interventions().get(self.replayed.len());
        self.branch == timeline.current
            && next.is_none_or(|next| next.after >= position)
            && (position <= timeline.start() || timeline.event(position) == self.last_event.as_ref())
            && timeline.interventions().get(..self.replayed.len()) == Some(&self.replayed)
            && self.scenario == timeline.scenario
    }

    /// Replays the next event, or returns `None` at the end of the branch. Requires
    /// [`Replayer::is_prefix_of`] to hold.
    pub fn step(&mut self, timeline: &Timeline) -> Option<Event> {
        let position = self.world.event_count();
        if position >= timeline.len() {
            return None;
        }
        let interventions = timeline.interventions();
        let event = replay_next(self.world.as_mut(), interventions);
        if let Some(next) = interventions.get(self.replayed.len()).filter(|next| next.after == position) {
            self.replayed.push(next.clone());
        }
        self.last_event = Some(event);
        Some(event)
    }

    /// Returns the world after the last replayed event.
    pub fn world(&self) -> &dyn AnyWorld {
        self.world.as_ref()
    }
}
