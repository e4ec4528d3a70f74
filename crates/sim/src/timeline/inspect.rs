//! Inspects other moments and branches without moving the cursor.

use std::borrow::Cow;

use super::{Branch, Timeline, replay};
use crate::run::Intervention;
use crate::{AnyWorld, Event, Events};

/// The maximum length of a branch's name, in characters.
pub const MAX_NAME_LENGTH: usize = 60;

impl Timeline {
    /// Returns the world after event number `event` on the current branch, clamped as by [`Timeline::seek`].
    pub fn world_after(&self, event: u32) -> Box<dyn AnyWorld> {
        self.world_on(self.current, event)
    }

    /// Returns the world after event number `event` on branch `index`, clamped as by [`Timeline::seek`]. An
    /// invalid index selects the current branch.
    pub fn world_on(&self, index: usize, event: u32) -> Box<dyn AnyWorld> {
        let index = if index < self.branches.len() { index } else { self.current };
        let branch = &self.branches[index];
        let target = event.clamp(self.start(), self.length_of(index));
        let count = branch.checkpoints.partition_point(|world| world.event_count() <= target);
        let mut start = branch.checkpoints[count - 1].as_ref();
        if let Some(world) = self.seek_checkpoint.as_deref().filter(|_| index == self.current)
            && (start.event_count()..=target).contains(&world.event_count())
        {
            start = world;
        }
        let mut world = start.fork();
        replay(world.as_mut(), &branch.interventions, target);
        world
    }

    /// Returns the event numbers of the current branch's checkpoints up to `event`. The first is [`Timeline::start`].
    pub(crate) fn checkpoints_before(&self, event: u32) -> impl DoubleEndedIterator<Item = u32> {
        let checkpoints = &self.branches[self.current].checkpoints;
        let count = checkpoints.partition_point(|world| world.event_count() <= event);
        checkpoints[..count].iter().map(|world| world.event_count())
    }

    /// Replays the next recorded event on `world`, which must be on the current branch.
    pub(crate) fn replay_next_on(&self, world: &mut dyn AnyWorld) {
        let next = world.event_count() + 1;
        replay(world, self.interventions(), next);
    }

    /// Calls `read` with the [`Timeline::events`] of a branch, or with none if the branch does not exist.
    pub fn with_events_of<T>(&self, index: usize, read: impl FnOnce(Events<'_>) -> T) -> T {
        read(Events::starting_at(self.start(), &self.log_of(index)))
    }

    /// Returns a branch's events after [`Timeline::start`], including shared ones.
    pub(super) fn log_of(&self, index: usize) -> Cow<'_, [Event]> {
        if index == self.current {
            return Cow::Borrowed(&self.log);
        }
        if index >= self.branches.len() {
            return Cow::Borrowed(&[]);
        }
        // Walk down from the root. Each branch contributes its events up to the point where the next forks.
        let mut ancestors = vec![index];
        while let Some(parent) = self.branches[ancestors[ancestors.len() - 1]].parent {
            ancestors.push(parent);
        }
        let mut events = vec![];
        for &ancestor in ancestors.iter().rev() {
            events.truncate((self.branches[ancestor].base - self.start()) as usize);
            events.extend_from_slice(self.own_events(ancestor));
        }
        Cow::Owned(events)
    }

    /// Returns a branch's interventions in order, or none if the branch does not exist.
    pub fn interventions_of(&self, index: usize) -> &[Intervention] {
        self.branches.get(index).map_or(&[], |branch| &branch.interventions)
    }

    /// Names a branch, or clears its name if `name` is blank. Returns `false` if the branch does not exist.
    ///
    /// Control characters and surrounding whitespace are removed, and the name is truncated to
    /// [`MAX_NAME_LENGTH`].
    pub fn rename(&mut self, index: usize, name: &str) -> bool {
        let Some(branch) = self.branches.get_mut(index) else {
            return false;
        };
        let sanitized: String = name.chars().filter(|c| !c.is_control()).take(MAX_NAME_LENGTH).collect();
        branch.name = Some(sanitized.trim().to_owned()).filter(|name| !name.is_empty());
        true
    }

    /// Returns the total number of events on a branch.
    fn length_of(&self, index: usize) -> u32 {
        self.branches[index].base + self.own_events(index).len() as u32
    }

    /// Returns the events that a branch does not share with its parent.
    pub(super) fn own_events(&self, index: usize) -> &[Event] {
        let Branch { base, tail, .. } = &self.branches[index];
        if index == self.current { &self.log[(base - self.start()) as usize..] } else { tail }
    }
}
