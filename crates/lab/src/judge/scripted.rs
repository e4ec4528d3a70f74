//! Plays an exercise's hand-written script.

use std::collections::BTreeSet;

use faultline_model::{Duration, MsgId, NodeId, Time};
use faultline_sim::{Action, AnyWorld};

use super::execution::{Execution, LATENCY, Message, Move, Timing};
use crate::exercise::{Instruction, MessageAction};
use crate::value::stable_hash;

/// The time after which `run until` gives up, and the script goes on.
const MAX_WAIT: Duration = Duration::secs(5);
/// The number of events that `run until stable` allows even after [`MAX_WAIT`], for the sake of slow timers.
const MIN_STABILIZING_EVENTS: usize = 200;
/// The time that it takes for the effects of a timer to show: a few messages and disk writes.
const REACTION_TIME: Duration = Duration(5 * LATENCY.0);

/// Plays a script. Messages on links that it leaves on hold stay in flight.
pub(super) fn play(execution: &mut Execution, script: &[Instruction]) {
    let reorders = |instruction: &Instruction| {
        matches!(
            instruction,
            Instruction::Apply(Action::Hold(..))
                | Instruction::SlowLink(..)
                | Instruction::Messages { action: MessageAction::Deliver, .. }
        )
    };
    if script.iter().any(reorders) {
        execution.timing = Timing::Arbitrary;
    }
    let mut player = Player { execution, held: vec![], latencies: vec![] };
    script.iter().for_each(|instruction| player.perform(instruction));
}

struct Player<'a> {
    execution: &'a mut Execution,
    held: Vec<(NodeId, NodeId)>,
    /// Each change to a link's latency, with the ID of the last message that was sent before it.
    latencies: Vec<((NodeId, NodeId), MsgId, Duration)>,
}

impl Player<'_> {
    fn perform(&mut self, instruction: &Instruction) {
        let (now, event_count) = (self.execution.now(), self.execution.trace.len());
        match *instruction {
            Instruction::RunTo(time) => self.run_to(time),
            Instruction::RunFor(duration) => self.run_to(now + duration),
            Instruction::RunEvents(count) => {
                self.run_until(now + MAX_WAIT, |execution| {
                    execution.trace.len() - event_count >= count as usize
                });
            }
            Instruction::RunUntilEmitted(ref kind) => {
                let earlier = self.execution.emitted.len();
                self.run_until(now + MAX_WAIT, |execution| {
                    execution.emitted[earlier..].iter().any(|event| event.kind() == kind)
                });
            }
            Instruction::RunUntilStable => self.run_until_stable(),
            Instruction::Messages { action, from, to, ordinal } => {
                let messages = self.execution.messages.iter().map(|message| message.key);
                let on_link = (1..).zip(messages.filter(|key| (key.from, key.to) == (from, to)));
                let selected =
                    on_link.filter(|(position, _)| ordinal.is_none_or(|wanted| wanted == *position));
                let moves: Vec<Move> = selected.map(|(_, key)| Move::Message(action, key)).collect();
                moves.iter().for_each(|step| self.execution.make(step));
            }
            Instruction::Fire(node) => {
                if let Some(timer) = self.execution.timers.iter().find(|timer| timer.node == node) {
                    self.execution.make(&Move::Fire { timer: self.execution.timer_key(timer), early: true });
                }
            }
            Instruction::SlowLink(from, to, latency) => {
                self.latencies.push(((from, to), self.execution.last_id, latency));
            }
            Instruction::Apply(Action::Hold(from, to)) => self.held.push((from, to)),
            Instruction::Apply(Action::Release(from, to)) => self.held.retain(|link| *link != (from, to)),
            Instruction::Apply(ref action) => self.execution.apply_all([action.clone()]),
        }
    }

    fn run_to(&mut self, time: Time) {
        self.run_until(time, |_| false);
        self.execution.wait_until(time);
    }

    /// Runs until every timer has had its turn without bringing any node into a new state. Unlike a fixed time,
    /// that suits any heartbeat interval.
    fn run_until_stable(&mut self) {
        let (give_up, first_event) = (self.execution.now() + MAX_WAIT, self.execution.trace.len());
        let mut seen = BTreeSet::new();
        let mut is_changing = true;
        while std::mem::take(&mut is_changing) {
            let Execution { timers, trace, .. } = &*self.execution;
            let now = self.execution.now();
            let deadline = timers.last().map_or(now, |timer| timer.due) + REACTION_TIME;
            let is_patient = trace.len() - first_event < MIN_STABILIZING_EVENTS;
            self.run_until(if is_patient { deadline } else { deadline.min(give_up) }, |execution| {
                for (id, _) in execution.world.cast().iter() {
                    let node = execution.world.state(id);
                    // A node that watches the clock may be waiting for a deadline.
                    let time = node.last_outcome().is_some_and(|it| it.reads_clock).then(|| execution.now());
                    is_changing |= seen.insert(stable_hash(&(id, node, time)));
                }
                is_changing
            });
        }
    }

    /// Runs events in order until `is_done`, or until none is due by `deadline`.
    fn run_until(&mut self, deadline: Time, mut is_done: impl FnMut(&Execution) -> bool) {
        while !self.execution.is_over() && !is_done(self.execution) {
            let now = self.execution.now();
            let next = self.execution.next_pending(|message| self.blocked_until(message) <= now);
            let blocked = self.execution.messages.iter().map(|message| self.blocked_until(message));
            let wake = blocked.filter(|time| *time > now && *time <= deadline).min();
            match (next, wake) {
                (Some(next), _) if next.0 <= wake.unwrap_or(deadline) => self.execution.run_pending(next),
                (_, Some(time)) => self.execution.wait_until(time),
                _ => return,
            }
        }
    }

    /// Returns the time before which a held or slow link won't deliver `message`.
    fn blocked_until(&self, message: &Message) -> Time {
        let link = (message.key.from, message.key.to);
        match self.latencies.iter().rfind(|(other, last_id, _)| *other == link && *last_id < message.id) {
            _ if self.held.contains(&link) => Time(u64::MAX),
            Some(&(_, _, latency)) => message.due + (latency - LATENCY),
            None => Time::ZERO,
        }
    }
}
