//! The handler calls of a run, and what can be inferred from them about the learner's protocol.

use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_model::NodeId;
use faultline_sim::EventKind;
use serde_json::Value as Json;

use super::call::Call;
use crate::cluster::{Cluster, Sender};
use crate::display::{Shape, compact};
use crate::judge::Step;
use crate::judge::narrator::Scene;
use crate::outcome::Effect;
use crate::{Message, Value};

/// A term or a ballot: a number, or a counter together with a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Round {
    /// The numbers in it, most significant first.
    key: Vec<u64>,
    text: String,
}

impl Round {
    pub fn new(json: &Json) -> Round {
        let text = compact(json);
        let significant = match Shape::of(json) {
            Shape::Entries(mut fields) => {
                let is_node =
                    |name: &str| ["id", "node", "proposer"].iter().any(|it| name.to_lowercase().contains(it));
                faultline_model::sort_by_key(&mut fields, |(name, value)| value.is_string() || is_node(name));
                fields.iter().map(|(_, value)| compact(value)).collect::<Vec<_>>().join(" ")
            }
            _ => text.clone(),
        };
        let numbers =
            significant.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
        Round { key: numbers.collect(), text }
    }
}

impl std::fmt::Display for Round {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.text)
    }
}

/// The handler calls of a run, in order.
pub(super) struct History {
    pub calls: Vec<Call>,
    pub cluster: Rc<Cluster>,
    /// The field that holds the term or ballot: of those in the run's first message, the one in most types of message.
    pub round_field: String,
    /// For each type of message, the number of messages that led up to its first use. Requests are even and answers
    /// are odd: in Paxos, a prepare is 0, a promise is 1, a proposal is 2 and its acceptance is 3.
    phases: BTreeMap<&'static str, u32>,
}

impl History {
    /// Returns `None` if the run has no message with a field that could be a term or a ballot.
    pub fn new(cluster: &Rc<Cluster>, scenes: &[Scene], steps: &[Step]) -> Option<History> {
        let calls = calls(cluster, scenes, steps);
        let mut phases = BTreeMap::new();
        let mut samples: Vec<&Value> = vec![];
        for call in &calls {
            let phase = call.sender.and_then(|_| phases.get(call.input.kind())).map_or(0, |phase| phase + 1);
            for (_, message) in call.sends() {
                phases.entry(message.kind).or_insert_with(|| {
                    samples.push(&message.body);
                    phase
                });
            }
        }
        let fields = samples.first()?.as_object()?.iter().filter(|(name, _)| *name != "type");
        let (round_field, _) = fields.max_by_key(|(name, value)| {
            (
                samples.iter().filter(|body| body.get(name).is_some()).count(),
                value.is_number(),
                value.as_u64(),
            )
        })?;
        Some(History { round_field: round_field.clone(), calls, cluster: Rc::clone(cluster), phases })
    }

    pub fn name(&self, node: NodeId) -> &str {
        &self.cluster.peer(node).member.name
    }

    pub fn is_majority(&self, count: usize) -> bool {
        2 * count > self.cluster.peers.len()
    }

    /// Returns the calls at the same node up to and including `call`, latest first.
    pub fn up_to<'a>(&'a self, call: &'a Call) -> impl Iterator<Item = &'a Call> {
        self.calls[..=call.index].iter().rev().filter(|other| other.node == call.node)
    }

    /// Returns the call that sent `call`'s message.
    pub fn sender(&self, call: &Call) -> Option<&Call> {
        Some(&self.calls[call.sender?])
    }

    /// Returns `true` if the client request that `call` received succeeds at any time in the run.
    pub fn is_acknowledged(&self, call: &Call) -> bool {
        let Some(Sender::Client(request)) = call.outcome.arguments.as_ref().map(|it| it.sender) else {
            return false;
        };
        let mut effects = self.calls.iter().flat_map(|it| &it.outcome.effects);
        effects.any(|(effect, _)| matches!(effect, Effect::Reply(id, body) if *id == request && body.kind() != "error"))
    }

    pub fn phase_of(&self, message: &Message) -> u32 {
        self.phases[message.kind]
    }

    /// Returns the phase of the message that `call` received.
    pub fn phase(&self, call: &Call) -> Option<u32> {
        call.sender.and(self.phases.get(call.input.kind()).copied())
    }

    pub fn is_answer(&self, call: &Call) -> bool {
        self.phase(call).is_some_and(|phase| phase % 2 == 1)
    }

    /// Returns the message with which `call` answers a request.
    pub fn answer<'a>(&self, call: &'a Call) -> Option<&'a Message> {
        let asker = self.sender(call).filter(|_| !self.is_answer(call))?.node;
        call.sends()
            .find(|(to, message)| *to == asker && self.phase_of(message) % 2 == 1)
            .map(|(_, message)| message)
    }

    pub fn round_in(&self, body: &Json) -> Option<Round> {
        body.get(&self.round_field).map(Round::new)
    }

    /// Returns the round of the message that `call` received. An answer belongs to the round of its request.
    pub fn round(&self, call: &Call) -> Option<Round> {
        let request = if self.is_answer(call) { self.sender(call)? } else { call };
        request.sender.and_then(|_| self.round_in(&request.input))
    }

    /// Returns the latest request that `call`'s node has sent and `is_wanted` accepts, with the call that sent it.
    pub fn last_request<'a>(
        &'a self,
        call: &'a Call,
        is_wanted: impl Fn(&Message) -> bool,
    ) -> Option<(&'a Call, &'a Message)> {
        self.up_to(call).find_map(|earlier| {
            let mut sent = earlier.sends().map(|(_, message)| message);
            Some((
                earlier,
                sent.find(|message| self.phase_of(message).is_multiple_of(2) && is_wanted(message))?,
            ))
        })
    }

    /// Returns the latest round in which `call`'s node has asked something of the others.
    pub fn own_round(&self, call: &Call) -> Option<Round> {
        self.round_in(&self.last_request(call, |message| self.round_in(&message.body).is_some())?.1.body)
    }
}

/// Returns `true` if two messages have the same type and flags, so that they both grant or both refuse.
pub(super) fn is_alike(a: &Value, b: &Value) -> bool {
    let mut fields = a.as_object().into_iter().flatten();
    a.kind() == b.kind() && fields.all(|(name, value)| !value.is_boolean() || b[name] == *value)
}

fn calls(cluster: &Rc<Cluster>, scenes: &[Scene], steps: &[Step]) -> Vec<Call> {
    let mut calls: Vec<Call> = vec![];
    let mut by_event: BTreeMap<u32, usize> = BTreeMap::new();
    for scene in scenes {
        let event = scene.event;
        if event.kind == EventKind::Duplicated
            && let Some(&sender) = by_event.get(&event.cause)
        {
            by_event.insert(scene.number, sender);
        }
        let Some(outcome) = &scene.outcome else { continue };
        let Some(arguments) = &outcome.arguments else { continue };
        let input = arguments.input.clone().unwrap_or_else(|| Json::Null.into());
        let has_sent = |call: &&Call| {
            Some(call.node) == event.peer
                && call.sends().any(|(to, sent)| to == event.node && sent.body == input)
        };
        let cause = by_event.get(&event.cause).map(|&index| &calls[index]);
        let sender = cause.filter(has_sent).or_else(|| calls.iter().rfind(has_sent));
        let previous = calls.iter().rfind(|call| call.node == event.node);
        let call = Call {
            index: calls.len(),
            step: steps.partition_point(|step| step.event < scene.number) + 1,
            event: scene.number,
            at: event.at,
            node: event.node,
            kind: event.kind,
            before: previous.map_or(&arguments.state, |call| &call.after).clone(),
            after: outcome.state.as_ref().unwrap_or(&arguments.state).clone(),
            sender: sender.map(|call| call.index),
            input,
            outcome: Rc::clone(outcome),
            effect_count: outcome.effects.len(),
            cluster: Rc::clone(cluster),
        };
        if event.kind == EventKind::Restarted {
            cancel_lost_effects(&mut calls, event.node, arguments.disk.as_ref());
        }
        by_event.insert(scene.number, call.index);
        calls.push(call);
    }
    calls
}

/// Cancels the effects at `node` from its first lost write on, given that it restarts with `disk`.
fn cancel_lost_effects(calls: &mut [Call], node: NodeId, disk: Option<&Value>) {
    let mut first_lost = None;
    'search: for call in calls.iter().rev().filter(|call| call.node == node) {
        for (position, (effect, _)) in call.outcome.effects[..call.effect_count].iter().enumerate().rev() {
            match effect {
                Effect::Persist(value) if Some(value) == disk => break 'search,
                Effect::Persist(_) => first_lost = Some((call.index, position)),
                _ => {}
            }
        }
    }
    let Some((index, position)) = first_lost else { return };
    for call in calls[index..].iter_mut().filter(|call| call.node == node) {
        call.effect_count = if call.index == index { position } else { 0 };
    }
}
