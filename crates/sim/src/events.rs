//! A view of consecutive events that addresses them by number.

use faultline_model::Time;

use crate::Event;

/// Consecutive events of a run. Event numbers start at 1, and a *position* is the number of events before it.
///
/// A long run may have forgotten its oldest events (see [`crate::Timeline::forget_before`]), so there is no access by
/// index. Lookups return `None` for an event that isn't in the view, and ranges are clamped to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Events<'a> {
    start: u32,
    slice: &'a [Event],
}

impl<'a> Events<'a> {
    /// Numbers `events` from 1.
    pub fn new(events: &'a [Event]) -> Events<'a> {
        Events::starting_at(0, events)
    }

    /// Numbers `events` from `start + 1`.
    pub fn starting_at(start: u32, events: &'a [Event]) -> Events<'a> {
        Events { start, slice: events }
    }

    /// Returns the position before the first event.
    pub fn start(self) -> u32 {
        self.start
    }

    /// Returns the position after the last event, which is that event's number.
    pub fn end(self) -> u32 {
        self.start + self.slice.len() as u32
    }

    /// Returns the event with this number.
    pub fn get(self, number: u32) -> Option<&'a Event> {
        self.slice.get(number.checked_sub(self.start + 1)? as usize)
    }

    /// Returns the last event.
    pub fn last(self) -> Option<&'a Event> {
        self.slice.last()
    }

    /// Returns the events after `position`.
    #[must_use]
    pub fn after(self, position: u32) -> Events<'a> {
        let count = self.count_until(position);
        Events { start: self.start + count as u32, slice: &self.slice[count..] }
    }

    /// Returns the events before `position`.
    #[must_use]
    pub fn until(self, position: u32) -> Events<'a> {
        Events { slice: &self.slice[..self.count_until(position)], ..self }
    }

    fn count_until(self, position: u32) -> usize {
        (position.saturating_sub(self.start) as usize).min(self.slice.len())
    }

    /// Returns the position after the last event at or before `time`.
    pub fn position_at(self, time: Time) -> u32 {
        self.start + self.slice.partition_point(|event| event.at <= time) as u32
    }

    /// Iterates over the events.
    pub fn iter(self) -> std::slice::Iter<'a, Event> {
        self.slice.iter()
    }

    /// Iterates over the events and their numbers.
    pub fn numbered(self) -> impl DoubleEndedIterator<Item = (u32, &'a Event)> {
        (self.start + 1..self.end() + 1).zip(self.slice)
    }

    /// Returns the events as a slice if they begin with the run's first, for an analysis that needs them all.
    pub fn whole(self) -> Option<&'a [Event]> {
        (self.start == 0).then_some(self.slice)
    }
}
