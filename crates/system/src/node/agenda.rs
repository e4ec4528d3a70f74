//! A node's timers.

use faultline_model::{Cx, Time};

use super::Node;
use crate::message::Timer;
use crate::treap::TreapSet;

const KINDS: usize = Timer::ALL.len();

/// Any number of timers, of which the engine sees only the earliest of each kind.
///
/// The engine searches a node's timers linearly, and an overloaded node has a timeout for each of thousands of calls.
#[derive(Clone, Debug, Default, Hash)]
pub struct Agenda {
    /// The due time and ID of each timer, by kind.
    entries: [TreapSet<(Time, u64)>; KINDS],
    /// The time for which the engine's timer of each kind is set.
    armed: [Option<Time>; KINDS],
    /// A bit for each kind that has changed since the last call to `arm`.
    changed: u16,
}

impl Agenda {
    fn entries(&mut self, timer: Timer) -> &mut TreapSet<(Time, u64)> {
        self.changed |= 1 << timer as u16;
        &mut self.entries[timer as usize]
    }

    pub(super) fn insert(&mut self, timer: Timer, due: Time, id: u64) {
        self.entries(timer).insert((due, id));
    }

    pub(super) fn remove(&mut self, timer: Timer, due: Option<Time>, id: u64) {
        if let Some(due) = due {
            self.entries(timer).remove(&(due, id));
        }
    }

    pub(super) fn clear(&mut self, timer: Timer) {
        *self.entries(timer) = TreapSet::default();
    }

    /// Returns the due time of the last timer of a kind.
    pub(super) fn latest(&self, timer: Timer) -> Option<Time> {
        self.entries[timer as usize].last().map(|(due, _)| *due)
    }

    /// Handles the expiry of the engine's timer, and returns the ID of the one that it stood for.
    pub(super) fn pop(&mut self, timer: Timer) -> Option<u64> {
        self.armed[timer as usize] = None;
        self.entries(timer).pop_first().map(|(_, id)| id)
    }

    /// Brings the engine's timers up to date.
    pub(super) fn arm(&mut self, cx: &mut Cx<'_, Node>) {
        while self.changed != 0 {
            let kind = self.changed.trailing_zeros() as usize;
            self.changed &= self.changed - 1;
            let due = self.entries[kind].first().map(|(due, _)| *due);
            if std::mem::replace(&mut self.armed[kind], due) != due {
                match due {
                    Some(due) => cx.set_timer(Timer::ALL[kind], due.since(cx.monotonic_time())),
                    None => cx.cancel_timer(Timer::ALL[kind]),
                }
            }
        }
    }
}
