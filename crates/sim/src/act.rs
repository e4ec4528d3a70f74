//! The other half of the transition relation: what is done by hand, by a learner or by a search.

use faultline_model::{Cast, MsgId, NodeId, OpId, OpRecord, Operation, Protocol, Span};

use crate::event::{Loss, What};
use crate::slot::{Health, Input};
use crate::{Action, Event, Refused, System};

impl<P: Protocol> System<P> {
    /// Does one thing, or says why it cannot be done; then nothing has changed.
    pub fn apply(&mut self, action: &Action) -> Result<Event, Refused> {
        // Most of what a search does, and it names no node.
        if !matches!(action, Action::Deliver(_)) {
            check_nodes(&self.setup.cast, action)?;
        }
        let done = self.apply_checked(action);
        if self.by_hand {
            self.clear_moot();
            return done;
        }
        done.inspect(|_| {
            // What the learner did is part of the trace, also where the event says less.
            if !action.is_natural() {
                self.trace(action);
            }
        })
    }

    fn apply_checked(&mut self, action: &Action) -> Result<Event, Refused> {
        match action {
            Action::Deliver(msg) => self.find(*msg).map(|slot| {
                // By hand a message arrives even if the network was going to lose it by chance.
                if self.flights.occupied(slot).is_some_and(|flight| flight.doomed.is_some()) {
                    self.flights.header_mut(slot).doomed = None;
                }
                self.arrive(slot)
            }),
            Action::Fire(node, arming) => self.fire(*node, *arming),
            Action::Sync(node) => self.sync_by_hand(*node),
            Action::Take(node) => self.take_by_hand(*node),
            Action::Invoke(node, text) => self.invoke(*node, text),
            Action::Drop(msg) => self.find(*msg).map(|slot| {
                let (flight, payload) = self.flights.take(slot);
                self.lose(&flight, &payload, Loss::Dropped)
            }),
            Action::Delay(msg, by) => self.find(*msg).map(|slot| self.delay(slot, *by)),
            Action::Duplicate(msg) => self.find(*msg).map(|slot| self.duplicate(slot)),
            Action::Cut(from, to) => self.cut(*from, *to, true),
            Action::Heal(from, to) => self.cut(*from, *to, false),
            Action::Partition(groups) => self.partition(groups),
            Action::HealAll => self.heal_all(),
            Action::Lose(from, to, chance) => self.set_loss(*from, *to, *chance),
            Action::Repeat(from, to, chance) => self.set_duplication(*from, *to, *chance),
            Action::Order(from, to, fifo) => self.set_order(*from, *to, *fifo),
            Action::Latency(from, to, latency) => {
                self.set_link(*from, *to, &mut |link| link.latency = *latency)
            }
            Action::Crash(node) => self.crash(*node),
            Action::Restart(node, disk) => self.restart(*node, *disk),
            Action::Pause(node) => self.pause(*node),
            Action::Resume(node) => self.resume(*node),
            Action::Skew(node, offset) => {
                Ok(self.set_clock(*node, What::ClockSet, &mut |clock, now| clock.set_offset(now, *offset)))
            }
            Action::Drift(node, drift) => {
                Ok(self.set_clock(*node, What::ClockSet, &mut |clock, now| clock.set_drift(now, *drift)))
            }
            Action::Jump(node, by) => {
                Ok(self.set_clock(*node, What::ClockSet, &mut |clock, now| clock.jump(now, *by)))
            }
            Action::SyncClock(node, reference, how) => self.sync_clock(*node, *reference, *how),
            Action::Slow(node, percent) => self.slow(*node, *percent),
            Action::DropAll(from, to, kind) => self.drop_all(*from, *to, kind),
            Action::LetThrough(from, to, kind) => self.let_through(*from, *to, kind),
            Action::Hold(from, to) => self.hold(*from, *to),
            Action::Release(from, to) => self.release(*from, *to),
            Action::Bandwidth(from, to, bandwidth) => {
                self.set_link(*from, *to, &mut |link| link.bandwidth = *bandwidth)
            }
            Action::Kill(node) => self.kill(*node),
            Action::DiskLatency(node, latency) => self.set_disk_latency(*node, *latency),
            Action::DiskSlow(node, percent) => self.slow_disk(*node, *percent),
            Action::DiskFull(node, full) => self.fill_disk(*node, *full),
            Action::Corrupt(node) => self.corrupt(*node),
            Action::Workload(spec) => self.begin_workload(spec),
            Action::EndWorkload => self.end_workload(),
            Action::Arrive(session) => self.issue_by_hand(*session),
            Action::Add => self.add_node(),
            Action::Remove(node) => self.remove_node(*node),
            Action::Lie(node, lie) => self.begin_lying(*node, lie),
            Action::Honest(node) => self.stop_lying(*node),
            Action::Skip(_) => Ok(self.happened(What::Skipped, NodeId(0))),
        }
    }

    fn take_by_hand(&mut self, node: NodeId) -> Result<Event, Refused> {
        let slot = &self.slots[node.index()];
        match slot.health {
            _ if slot.inbox.is_empty() && slot.jobs.is_empty() => {
                Refused::because(format!("nothing waits at {}", self.name(node)))
            }
            Health::Paused => self.refuse(node, "is paused"),
            _ => Ok(self.take(node)),
        }
    }

    fn sync_by_hand(&mut self, node: NodeId) -> Result<Event, Refused> {
        let slot = &self.slots[node.index()];
        match slot.health {
            _ if slot.writing.is_empty() => self.refuse(node, "writes nothing to its disk"),
            Health::Paused => self.refuse(node, "is paused"),
            _ if slot.sync_due().is_none() => {
                Refused::because(format!("{}’s disk is full: its writes wait for room", self.name(node)))
            }
            _ => Ok(self.sync(node)),
        }
    }

    fn fire(&mut self, node: NodeId, arming: u32) -> Result<Event, Refused> {
        let slot = &self.slots[node.index()];
        if slot.timers.iter().any(|timer| timer.arming == arming) {
            Ok(self.run_out(node, arming))
        } else {
            Refused::because(format!("that timer of {} no longer runs", self.name(node)))
        }
    }

    fn invoke(&mut self, node: NodeId, text: &str) -> Result<Event, Refused> {
        let forms = P::Op::forms(self.setup.cast.role(node));
        if forms.is_empty() {
            return self.refuse(node, "takes no operations");
        }
        if !self.slots[node.index()].is_up() {
            return self.refuse(node, "is down");
        }
        if text.len() > 200 {
            return Refused::because("an operation has at most 200 characters");
        }
        Ok(self.request(node, operation::<P>(text)?))
    }

    /// Hands an operation to a node that is up.
    pub(crate) fn request(&mut self, node: NodeId, op: P::Op) -> Event {
        let id = OpId(self.history.len() as u32 + 1);
        let record = OpRecord {
            id,
            client: node,
            op: op.clone(),
            invoked: self.now,
            invoked_event: self.current,
            returned: None,
            returned_event: None,
        };
        self.history.push(record);
        let input = Input::Request(id, op);
        if self.slots[node.index()].must_wait(self.now, None) {
            self.put_in_inbox(node, input)
        } else {
            self.handle(node, input, Span::ZERO)
        }
    }

    /// What cannot be done to a node and why. The sentence is made by code that is no protocol's own.
    pub(crate) fn refuse<T>(&self, node: NodeId, why: &str) -> Result<T, Refused> {
        Err(Refused::of(&self.setup.cast, node, why))
    }

    /// What cannot be done to a link and why.
    pub(crate) fn refuse_link<T>(&self, from: NodeId, to: NodeId, why: &str) -> Result<T, Refused> {
        Err(Refused::of_link(&self.setup.cast, from, to, why))
    }

    fn find(&self, msg: MsgId) -> Result<u32, Refused> {
        match self.flights.find(msg) {
            Some(slot) => Ok(slot),
            None => Refused::because(format!("m{} is no longer in flight", msg.0)),
        }
    }
}

/// Whether every node that an action names is there. Compiled once for all protocols.
fn check_nodes(cast: &Cast, action: &Action) -> Result<(), Refused> {
    let here = |&node: &NodeId| match node {
        _ if node.index() >= cast.len() => Refused::because("there is no such node"),
        _ if cast.has_left(node) => Err(Refused::of(cast, node, "has left for good")),
        _ => Ok(node),
    };
    let both = |from: &NodeId, to: &NodeId| Ok((here(from)?, here(to)?));
    action.rename(&here, &both, &|&msg| Ok(msg), &|_, &arming| Ok(arming)).map(drop)
}

/// The operation that a text stands for.
pub(crate) fn operation<P: Protocol>(text: &str) -> Result<P::Op, Refused> {
    text.parse().map_err(|why| Refused(format!("`{text}` is no operation: {why}")))
}
