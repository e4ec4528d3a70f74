//! Rounds without chance, from which the explorer's survey builds its runs.

use faultline_model::NodeId;

use super::{ALL_HOPS, BURST, Round};
use crate::exercise::FailureMode;
use crate::judge::execution::Message;

/// A way to play a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::judge) enum Tactic {
    /// The leader is elected, is cut off at once, and takes this many values.
    WriteAlone(u32),
    /// The leader is elected and shares what it has with the group, but gets no new value.
    Spread,
    /// The leader is elected, takes a value that nobody else gets, and hears every reply that isn't about it.
    UnrelatedReplies,
    /// The leader is elected and takes a burst of values, which are acknowledged one message at a time.
    Trickle,
    /// The group commits a value, and then earlier leaders carry on where they were cut off. Beforehand, it gets a
    /// chance to forget its votes: it either restarts or hears once more from the last leader.
    StaleLeaders { after_restart: bool },
    /// The leader starts a ballot, and is cut off after this many hops.
    Stall(u32),
    /// The leader starts a ballot, whose second phase reaches only the group's node at this position.
    Reach(usize),
    /// The leader runs a ballot with all other nodes, and never hears from itself.
    Delegate,
    /// The leader starts a ballot, and gets old replies before any new ones.
    Echo { after_restart: bool },
    /// The rest of the group restarts. The leader carries on where it was cut off, and then the others do.
    Resume,
}

impl Round<'_, '_> {
    /// Plays a tactic, leaving copies of all messages if the stage has duplicates. Returns `false` if it doesn't
    /// apply, as when the leader isn't elected.
    pub fn play_tactic(&mut self, tactic: Tactic) -> bool {
        self.style.leaves_copies = self.adversary.faults.contains(&FailureMode::Duplicate);
        if !self.open(tactic) {
            return false;
        }
        let (leader, everyone) = (self.leader, self.adversary.plan.nodes.clone());
        match tactic {
            Tactic::WriteAlone(count) => self.write_many(count),
            Tactic::Spread => self.finish_work(),
            Tactic::UnrelatedReplies => {
                if self.queue.is_empty() {
                    self.time_out();
                }
                let greetings = std::mem::take(&mut self.queue);
                self.write();
                self.deliver_old(|message| message.key.to == leader);
                (self.queue, self.group) = (greetings, everyone);
                self.exchange(2);
            }
            Tactic::Trickle => {
                self.exchange(ALL_HOPS);
                self.write_many(BURST);
                for key in std::mem::take(&mut self.queue) {
                    self.queue = vec![key];
                    self.exchange(2);
                }
            }
            Tactic::StaleLeaders { .. } => {
                self.write();
                self.finish_work();
                self.release(everyone);
            }
            Tactic::Stall(hops) => self.exchange(hops),
            Tactic::Reach(position) => {
                self.exchange(2);
                self.queue.retain(|key| self.group.get(position) == Some(&key.to));
                self.exchange(1);
            }
            Tactic::Delegate => {
                self.group = everyone;
                for _ in 0..ALL_HOPS {
                    self.queue.retain(|key| key.from != key.to);
                    self.exchange(1);
                }
            }
            Tactic::Echo { .. } => {
                self.group = vec![leader];
                self.exchange(2);
                self.queue.clear();
                self.deliver_old(|message| message.key.to == leader && message.key.from != leader);
                self.group = everyone;
                self.exchange(ALL_HOPS);
            }
            Tactic::Resume => {
                self.exchange(ALL_HOPS);
                self.release(everyone);
            }
        }
        true
    }

    /// Makes the first moves of a tactic. Returns `false` if they fail.
    fn open(&mut self, tactic: Tactic) -> bool {
        let (leader, group) = (self.leader, self.group.clone());
        match tactic {
            Tactic::WriteAlone(_) | Tactic::Spread | Tactic::UnrelatedReplies | Tactic::Trickle => {
                self.take_over()
            }
            Tactic::StaleLeaders { after_restart: false } => {
                for voter in &group[1..] {
                    let unheard = self.adversary.messages(|it| !it.is_copy && it.key.to == *voter);
                    unheard.first().into_iter().for_each(|key| self.deliver(*key, true));
                }
                self.take_over()
            }
            Tactic::StaleLeaders { after_restart: true } => {
                group.into_iter().for_each(|node| self.restart(node));
                self.take_over()
            }
            Tactic::Resume => {
                self.queue =
                    self.adversary.messages(|message| !message.is_copy && message.key.from == leader);
                let is_waiting = self.queue.iter().any(|key| group.contains(&key.to));
                group[1..].iter().filter(|_| is_waiting).for_each(|node| self.restart(*node));
                is_waiting
            }
            Tactic::Echo { after_restart: true } => {
                self.restart(leader);
                self.time_out() || self.write()
            }
            Tactic::Stall(_) | Tactic::Reach(_) | Tactic::Delegate | Tactic::Echo { .. } => {
                self.time_out() || self.write()
            }
        }
    }

    /// Lets a new group hear everything that earlier rounds held back.
    fn release(&mut self, group: Vec<NodeId>) {
        self.group = group;
        self.deliver_old(|message| !message.is_copy);
        self.exchange(ALL_HOPS);
    }

    /// Delivers the messages from earlier rounds that satisfy `filter`, oldest first.
    fn deliver_old(&mut self, filter: impl Fn(&Message) -> bool) {
        let keys = self.adversary.messages(|message| message.id <= self.last_old_id && filter(message));
        keys.into_iter().for_each(|key| self.deliver(key, true));
    }
}
