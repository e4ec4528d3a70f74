//! The subset of the script language that exercises use.
//!
//! An exercise's script runs against solutions that its author has never seen, so it can't name a message kind
//! or a timer, and a command that doesn't apply is skipped.

use faultline_model::{Duration, Latency, NodeId, Time};
use faultline_sim::script::{Command, Condition, MessageRef, Peer, Test};
use faultline_sim::{Act, Action, Script};

use super::Roster;
use crate::judge::LATENCY;

/// A command with its node names resolved.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Instruction {
    RunTo(Time),
    RunFor(Duration),
    RunEvents(u32),
    /// Runs until a node emits an event of this type.
    RunUntilEmitted(String),
    /// Runs until the nodes only repeat themselves.
    RunUntilStable,
    /// Acts on every message on a link, or only on the one at the given 1-based position.
    Messages {
        action: MessageAction,
        from: NodeId,
        to: NodeId,
        ordinal: Option<u32>,
    },
    /// Fires the node's next timer now.
    Fire(NodeId),
    /// Sets the latency of the messages that are sent on a link from now on.
    SlowLink(NodeId, NodeId, Duration),
    Apply(Action),
}

/// Something that the network can do with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageAction {
    Deliver,
    Drop,
    Duplicate,
}

const SUPPORTED: &str = "an exercise's script can use only invoke, run, deliver, drop, duplicate, fire, sync, \
    hold, release, latency, cut, partition, heal, crash, restart, pause, resume, disk, jump and skew";

/// Compiles a script. An error starts with the line within the script.
pub(crate) fn compile_script(text: &str, roster: &Roster) -> Result<Vec<Instruction>, String> {
    let script = Script::parse(text).map_err(|error| error.to_string())?;
    if script.header().next().is_some() {
        return Err(SUPPORTED.to_owned());
    }
    let mut instructions = vec![];
    for (line, step) in script.steps() {
        instructions.extend(step.at.map(Instruction::RunTo));
        let compiled = match &step.command {
            _ if step.after.is_some() => Err("event numbers depend on the solution; use `at`".to_owned()),
            Command::Act(act) => compile_act(act, roster),
            Command::RunFor(duration) => Ok(vec![Instruction::RunFor(*duration)]),
            Command::RunEvents(count) => Ok(vec![Instruction::RunEvents(*count)]),
            Command::RunUntil(Condition { negated: false, test: Test::Role(None, kind) }) => {
                let emitted = Instruction::RunUntilEmitted(kind.clone());
                Ok(vec![if kind == "stable" { Instruction::RunUntilStable } else { emitted }])
            }
            Command::RunUntil(_) => {
                Err("`run until` takes `stable` or the type of an emitted event".to_owned())
            }
            _ => Err(SUPPORTED.to_owned()),
        };
        instructions.extend(compiled.map_err(|message| format!("line {line}: {message}"))?);
    }
    Ok(instructions)
}

fn compile_act(act: &Act, roster: &Roster) -> Result<Vec<Instruction>, String> {
    let node = |name: &String| roster.node(name);
    let on_messages = |action, message: &MessageRef| match message.kind {
        Some(_) => Err("message types depend on the solution; name only the link".to_owned()),
        None => {
            let (from, to, ordinal) = (node(&message.from)?, node(&message.to)?, message.ordinal);
            Ok(vec![Instruction::Messages { action, from, to, ordinal }])
        }
    };
    let on_link = |instruction: &dyn Fn(NodeId, NodeId) -> Instruction, from: &String, peer: &Peer| {
        let (from, to) = (node(from)?, node(&peer.name)?);
        Ok([instruction(from, to)]
            .into_iter()
            .chain(peer.bidirectional.then(|| instruction(to, from)))
            .collect())
    };
    let apply = |action: fn(NodeId, NodeId) -> Action| move |from, to| Instruction::Apply(action(from, to));
    let slow_link = |latency| move |from, to| Instruction::SlowLink(from, to, latency);
    match act {
        Act::Deliver(message) => on_messages(MessageAction::Deliver, message),
        Act::Drop(message) => on_messages(MessageAction::Drop, message),
        Act::Duplicate(message) => on_messages(MessageAction::Duplicate, message),
        Act::Fire(name, timer) if timer.kind.is_none() => Ok(vec![Instruction::Fire(node(name)?)]),
        Act::Fire(..) => Err("timer names depend on the solution; name only the node".to_owned()),
        Act::Cut(from, to) => on_link(&apply(Action::Cut), from, to),
        Act::Heal(from, to) => on_link(&apply(Action::Heal), from, to),
        Act::Hold(from, to) => on_link(&apply(Action::Hold), from, to),
        Act::Release(from, to) => on_link(&apply(Action::Release), from, to),
        Act::Latency(from, to, None) => on_link(&slow_link(LATENCY), from, to),
        Act::Latency(from, to, Some(Latency::Constant(latency))) if *latency >= LATENCY => {
            on_link(&slow_link(*latency), from, to)
        }
        Act::Latency(..) => Err(format!("expected `default` or a constant latency of at least {LATENCY}")),
        Act::Invoke(name, operation) => {
            let request = roster.request(&format!("{name} {operation}"))?;
            Ok(vec![Instruction::Apply(Action::Invoke(request.node, request.op))])
        }
        Act::Sync(_)
        | Act::Partition(_)
        | Act::HealAll
        | Act::Crash(_)
        | Act::Kill(_)
        | Act::Restart(..)
        | Act::Pause(_)
        | Act::Resume(_)
        | Act::DiskLatency(..)
        | Act::JumpClock(..)
        | Act::Skew(..) => {
            let unsupported = || SUPPORTED.to_owned();
            let action =
                act.map_ids(&node, &|_, _| Err(unsupported()), &|_| Err(unsupported()), &|_, _| {
                    Err(unsupported())
                })?;
            Ok(vec![Instruction::Apply(action)])
        }
        _ => Err(SUPPORTED.to_owned()),
    }
}
