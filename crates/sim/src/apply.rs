//! Applies explicit actions, as opposed to the events that the scheduler triggers.

use std::rc::Rc;

use faultline_i18n::{msg, tr};
use faultline_model::{Cast, Kind, MsgId, NodeId};

use crate::erased::Value;
use crate::event::{EventKind, Loss};
use crate::slot::{Health, Input};
use crate::{Action, ActionError, Event, System};

impl System {
    /// Applies an action and returns the resulting event.
    ///
    /// # Errors
    ///
    /// Fails, leaving the system unchanged, if the action is not possible in the current state.
    pub fn apply(&mut self, action: &Action) -> Result<Event, ActionError> {
        // Deliveries dominate a search and have no node argument to validate.
        if !matches!(action, Action::Deliver(_)) {
            check_nodes(&self.cluster.cast, action)?;
        }
        let result = self.dispatch(action);
        if self.search_mode {
            self.prune_obsolete_messages();
            return result;
        }
        result.inspect(|_| {
            // The event omits the action's arguments, so add them to the digest.
            if !action.is_scheduled() {
                self.add_to_digest(action);
            }
        })
    }

    fn dispatch(&mut self, action: &Action) -> Result<Event, ActionError> {
        match action {
            Action::Deliver(msg_id) => self.find_message(*msg_id).map(|slot| {
                // A manual delivery overrides a loss that was decided at send time.
                self.in_flight.header_mut(slot).loss = None;
                self.arrive(slot)
            }),
            Action::Fire(node, timer_id) => self.force_timer(*node, *timer_id),
            Action::Sync(node) => self.force_sync(*node),
            Action::ProcessNext(node) => self.force_process_next(*node),
            Action::Invoke(node, text) => self.invoke(*node, text),
            Action::Drop(msg_id) => self.find_message(*msg_id).map(|slot| {
                let (header, payload) = self.in_flight.take(slot);
                self.record_loss(&header, &*payload, Loss::Dropped)
            }),
            Action::Delay(msg_id, delay) => self.find_message(*msg_id).map(|slot| self.delay(slot, *delay)),
            Action::Duplicate(msg_id) => self.find_message(*msg_id).map(|slot| self.duplicate(slot)),
            Action::Catch(msg_id) => self.catch(self.find_message(*msg_id)?),
            Action::Tune(knob, value) => self.tune(knob, value),
            Action::Cut(from, to) => self.set_cut(*from, *to, true),
            Action::Heal(from, to) => self.set_cut(*from, *to, false),
            Action::Partition(groups) => self.partition(groups),
            Action::HealAll => self.heal_all(),
            Action::SetLoss(from, to, probability) => self.set_loss(*from, *to, *probability),
            Action::SetDuplication(from, to, probability) => self.set_duplication(*from, *to, *probability),
            Action::SetFifo(from, to, fifo) => self.set_fifo(*from, *to, *fifo),
            Action::Latency(from, to, latency) => {
                self.set_link(*from, *to, &mut |link| link.latency = *latency)
            }
            Action::Crash(node) => self.crash(*node),
            Action::Restart(node, disk) => self.restart(*node, *disk),
            Action::Pause(node) => self.pause(*node),
            Action::Resume(node) => self.resume(*node),
            Action::Skew(node, offset) => {
                Ok(self
                    .set_clock(*node, EventKind::ClockSet, &mut |clock, now| clock.set_offset(now, *offset)))
            }
            Action::Drift(node, drift) => {
                Ok(self.set_clock(*node, EventKind::ClockSet, &mut |clock, now| clock.set_drift(now, *drift)))
            }
            Action::JumpClock(node, micros) => {
                Ok(self.set_clock(*node, EventKind::ClockSet, &mut |clock, _| clock.jump(*micros)))
            }
            Action::SyncClock(node, reference, correction) => self.sync_clock(*node, *reference, *correction),
            Action::Slow(node, percent) => self.set_slowdown(*node, *percent),
            Action::DropAll(from, to, kind) => self.drop_all(*from, *to, kind),
            Action::StopDropping(from, to, kind) => self.let_through(*from, *to, kind),
            Action::Hold(from, to) => self.hold(*from, *to),
            Action::Release(from, to) => self.release(*from, *to),
            Action::Bandwidth(from, to, bandwidth) => {
                self.set_link(*from, *to, &mut |link| link.bandwidth = *bandwidth)
            }
            Action::Kill(node) => self.kill(*node),
            Action::DiskLatency(node, latency) => self.set_disk_latency(*node, *latency),
            Action::DiskSlow(node, percent) => self.set_disk_slowdown(*node, *percent),
            Action::DiskFull(node, full) => self.set_disk_full(*node, *full),
            Action::Corrupt(node) => self.corrupt(*node),
            Action::Workload(spec) => self.start_workload(spec),
            Action::EndWorkload => self.end_workload(),
            Action::IssueNextRequest(session) => self.force_issue(*session),
            Action::AddNode => self.add_node(),
            Action::Remove(node) => self.remove_node(*node),
            Action::MakeByzantine(node, behavior) => self.make_byzantine(*node, behavior),
            Action::MakeHonest(node) => self.make_honest(*node),
            Action::Skip(_) => Ok(self.record_at(EventKind::Skipped, NodeId(0))),
        }
    }

    fn force_process_next(&mut self, node: NodeId) -> Result<Event, ActionError> {
        let slot = &self.slots[node.index()];
        match slot.health {
            _ if slot.inbox.is_empty() && slot.jobs.is_empty() => {
                self.node_error(node, msg!("{node} has no pending input"))
            }
            Health::Paused => self.node_error(node, msg!("{node} is paused")),
            _ => Ok(self.process_next(node)),
        }
    }

    fn force_sync(&mut self, node: NodeId) -> Result<Event, ActionError> {
        let slot = &self.slots[node.index()];
        match slot.health {
            _ if slot.pending_writes.is_empty() => {
                self.node_error(node, msg!("{node} has no pending writes"))
            }
            Health::Paused => self.node_error(node, msg!("{node} is paused")),
            _ if slot.sync_due().is_none() => {
                self.node_error(node, msg!("{node}’s writes are blocked because its disk is full"))
            }
            _ => Ok(self.sync(node)),
        }
    }

    fn force_timer(&mut self, node: NodeId, timer_id: u32) -> Result<Event, ActionError> {
        let slot = &self.slots[node.index()];
        if slot.timers.iter().any(|timer| timer.id == timer_id) {
            Ok(self.expire_timer(node, timer_id))
        } else {
            self.node_error(node, msg!("that timer is no longer running on {node}"))
        }
    }

    fn invoke(&mut self, node: NodeId, text: &str) -> Result<Event, ActionError> {
        if !self.accepts_operations(node) {
            return self.node_error(node, msg!("{node} does not accept operations"));
        }
        if !self.slots[node.index()].is_up() {
            return self.node_error(node, msg!("{node} is down"));
        }
        if text.len() > 200 {
            return ActionError::err(tr!("an operation can be at most 200 characters long"));
        }
        Ok(self.submit(node, self.parse_operation(text)?))
    }

    /// Listing a role's operations costs more than running one, so the answer is remembered.
    fn accepts_operations(&self, node: NodeId) -> bool {
        let (role, mut known) =
            (self.cluster.cast.role(node), self.cluster.roles_with_operations.borrow_mut());
        if !known.contains(&role) && !self.protocol.forms(role).is_empty() {
            known.push(role);
        }
        known.contains(&role)
            || (self.cluster.cast.kind(node) == Kind::Server
                && !self.protocol.manual_forms(Kind::Server).is_empty())
    }

    pub(crate) fn parse_operation(&self, text: &str) -> Result<Rc<dyn Value>, ActionError> {
        let op = self.protocol.parse_operation(text);
        op.map_err(|reason| ActionError(tr!("`{text}` is not a valid operation: {reason}")))
    }

    /// Records an operation in the history and submits it to `node`, which must be up.
    pub(crate) fn submit(&mut self, node: NodeId, op: Rc<dyn Value>) -> Event {
        let (id, stamp) = (self.protocol.next_op_id(), self.stamp());
        self.protocol.record_invocation(node, &*op, stamp);
        let input = Input::Request(id, op);
        if self.must_wait(node, None) { self.enqueue(node, input) } else { self.handle(node, input) }
    }

    /// Fails with `template`, a `msg!` message with a `{node}` placeholder.
    pub(crate) fn node_error<T>(&self, node: NodeId, template: &str) -> Result<T, ActionError> {
        Err(ActionError::for_node(&self.cluster.cast, node, template))
    }

    /// Fails with `template`, a `msg!` message with a `{link}` placeholder.
    pub(crate) fn link_error<T>(&self, from: NodeId, to: NodeId, template: &str) -> Result<T, ActionError> {
        Err(ActionError::for_link(&self.cluster.cast, from, to, template))
    }

    fn find_message(&self, msg_id: MsgId) -> Result<u32, ActionError> {
        match self.in_flight.find(msg_id) {
            Some(slot) => Ok(slot),
            None => ActionError::err(tr!("m{id} is no longer in flight", id = msg_id.0)),
        }
    }
}

/// Checks that every node in `action` exists.
fn check_nodes(cast: &Cast, action: &Action) -> Result<(), ActionError> {
    let check_node = |&node: &NodeId| match node {
        _ if node.index() >= cast.len() => ActionError::err(tr!("no such node")),
        _ if cast.has_left(node) => {
            Err(ActionError::for_node(cast, node, msg!("{node} has left the cluster")))
        }
        _ => Ok(node),
    };
    let check_link = |from: &NodeId, to: &NodeId| Ok((check_node(from)?, check_node(to)?));
    action.map_ids(&check_node, &check_link, &|&msg_id| Ok(msg_id), &|_, &timer_id| Ok(timer_id)).map(drop)
}
