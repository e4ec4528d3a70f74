//! Drives the system with the operations that a [`crate::Workload`] generates.

use faultline_i18n::{msg, tr};
use faultline_model::{Kind, NodeId, OpForm, OpId, Time};

use crate::event::EventKind;
use crate::queue::{Pending, Priority, QueueEntry, node_tiebreak};
use crate::workload::RunningWorkload;
use crate::{ActionError, Event, System, Workload};

/// Returns the tiebreaker for a workload session's operations.
pub(crate) fn session_tiebreak(session: u32) -> u64 {
    node_tiebreak(NodeId(0), Priority::Issue, session)
}

impl System {
    /// Starts a workload, replacing the current one.
    pub(crate) fn start_workload(&mut self, spec: &Workload) -> Result<Event, ActionError> {
        if self.search_mode {
            return ActionError::err(tr!("workloads are not supported during a search"));
        }
        spec.validate().or_else(|reason| ActionError::err(format!("this workload {reason}")))?;
        let clients = self.resolve_clients(spec)?;
        let forms = self.common_forms(&clients)?;
        let running =
            RunningWorkload::start(spec, clients, &forms, self.cluster.seed, &self.workload, self.now)
                .map_err(ActionError)?;
        self.parse_operation(&running.arrival(0).text)?;
        self.workload.end();
        self.workload.started_count += 1;
        for (session, at) in running.due() {
            self.schedule_issue(running.number(), session, at);
        }
        self.workload.running = Some(running);
        Ok(self.record_at(EventKind::WorkloadStarted, NodeId(0)))
    }

    pub(crate) fn end_workload(&mut self) -> Result<Event, ActionError> {
        if self.workload.running.as_ref().is_none_or(RunningWorkload::is_finished) {
            return ActionError::err(tr!("no workload is running"));
        }
        self.workload.end();
        Ok(self.record_at(EventKind::WorkloadEnded, NodeId(0)))
    }

    /// Returns the workload's clients. If it lists none, defaults to every client node that accepts the
    /// same operations as the first, falling back to servers if no client accepts operations.
    fn resolve_clients(&self, spec: &Workload) -> Result<Vec<NodeId>, ActionError> {
        let cast = &self.cluster.cast;
        if let Some(&node) =
            spec.clients.iter().find(|&&node| self.protocol.forms(cast.role(node)).is_empty())
        {
            return self.node_error(node, msg!("{node} does not accept operations"));
        }
        let is_duplicate = |i: usize| spec.clients[..i].contains(&spec.clients[i]);
        if let Some(i) = (0..spec.clients.len()).find(|&i| is_duplicate(i)) {
            return self.node_error(spec.clients[i], msg!("{node} is listed as a client twice"));
        }
        if !spec.clients.is_empty() {
            return Ok(spec.clients.clone());
        }
        let default_clients = |kind| {
            let forms = |node: NodeId| self.protocol.forms(cast.role(node));
            let first = cast.of_kind(kind).map(forms).find(|forms| !forms.is_empty())?;
            Some(cast.of_kind(kind).filter(|node| forms(*node) == first).collect::<Vec<_>>())
        };
        match default_clients(Kind::Client).or_else(|| default_clients(Kind::Server)) {
            Some(nodes) => Ok(nodes),
            None => ActionError::err(tr!("no node in this run accepts operations")),
        }
    }

    /// Returns the operation forms that the clients accept, which must be the same for all of them.
    fn common_forms(&self, clients: &[NodeId]) -> Result<Vec<OpForm>, ActionError> {
        let role = |node: NodeId| self.cluster.cast.role(node);
        let first = clients[0];
        let forms = self.protocol.forms(role(first));
        let mismatch = clients
            .iter()
            .find(|&&node| role(node) != role(first) && self.protocol.forms(role(node)) != forms);
        match mismatch {
            Some(&other) => {
                let (first, second) = (self.name(first), self.name(other));
                ActionError::err(tr!("{first} and {second} accept different operations"))
            }
            None => Ok(forms),
        }
    }

    /// Schedules a session's next operation.
    fn schedule_issue(&mut self, workload: u32, session: u32, at: Time) {
        self.schedule(QueueEntry {
            at,
            tiebreak: session_tiebreak(session),
            pending: Pending::Issue { workload, session },
        });
    }

    /// Returns `true` if the session's next operation is still scheduled for `at`.
    pub(crate) fn is_issue_due(&self, workload: u32, session: u32, at: Time) -> bool {
        let running = self.workload.running.as_ref().filter(|running| running.number() == workload);
        running.and_then(|running| running.due_of(session)) == Some(at)
    }

    /// Issues a session's next operation now.
    pub(crate) fn issue(&mut self, session: u32) -> Event {
        let running = self.workload.running.as_ref().expect("a workload is running");
        let (number, arrival) = (running.number(), running.arrival(session));
        let node = arrival.client;
        let op = self.protocol.parse_operation(&arrival.text);
        assert!(op.is_ok(), "template produced an invalid operation: `{}`", arrival.text);
        let op = op.ok().filter(|_| self.slots[node.index()].is_up());
        // Register the operation first, because the handler may reply immediately.
        let id = op.is_some().then(|| self.protocol.next_op_id());
        let now = self.now;
        let next = self.workload.running.as_mut().and_then(|running| running.record_issue(session, id, now));
        if let Some(at) = next {
            self.schedule_issue(number, session, at);
        }
        match op {
            Some(op) => {
                self.workload.current_form = arrival.form;
                let event = self.submit(node, op);
                self.workload.current_form = "";
                event
            }
            None => {
                let event =
                    Event { variant: arrival.form, ..self.new_event(EventKind::OperationSkipped, node) };
                self.add_to_digest(&arrival.text);
                self.record(event)
            }
        }
    }

    pub(crate) fn force_issue(&mut self, session: u32) -> Result<Event, ActionError> {
        let Some(running) = &self.workload.running else {
            return ActionError::err(tr!("no workload is running"));
        };
        if running.due_of(session).is_none() {
            return ActionError::err(tr!("that workload session has no pending operation"));
        }
        Ok(self.issue(session))
    }

    /// Schedules a closed-loop client's next operation after it receives a response.
    pub(crate) fn after_reply(&mut self, op: OpId) {
        let now = self.now;
        let Some(running) = &mut self.workload.running else { return };
        let number = running.number();
        if let Some((session, at)) = running.record_response(op, now) {
            self.schedule_issue(number, session, at);
        }
    }
}
