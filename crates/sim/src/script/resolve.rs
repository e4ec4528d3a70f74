//! Conversion between script interventions ([`Act`], which uses names) and engine actions ([`Action`], which
//! uses IDs).

use std::cell::Cell;
use std::convert::Infallible;

use faultline_model::{MsgId, NodeId, sort_by_key};

use super::{Command, Header, Line, MessageRef, Peer, Script, Statement, Step, TimerRef};
use crate::{Act, Action, AnyWorld, InFlightMessage, Moment, Replayer, Timeline, TimerView, WorldView};

/// The maximum number of items listed in an error message.
const MAX_LISTED: usize = 12;

/// Formats an action as a script line. `world` is the state that the action is about to be applied to.
///
/// Returns `None` if the action refers to a message or timer that doesn't exist.
pub fn describe_action(action: &Action, world: &dyn AnyWorld) -> Option<String> {
    Act::from_action(action, world).map(|act| act.to_string())
}

/// Exports the run up to the timeline's cursor as a script that replays to the same digest.
///
/// Replays the run from its first event to its last intervention, in order to name messages and timers.
pub fn export(timeline: &Timeline) -> Script {
    let scenario = timeline.scenario();
    let mut header = vec![Header::Protocol(scenario.protocol.clone())];
    header.extend(scenario.lesson.clone().map(Header::Lesson));
    header.extend((scenario.nodes > 0).then_some(Header::Nodes(scenario.nodes)));
    header.push(Header::Seed(scenario.seed));
    header.extend(scenario.overrides.iter().map(|(name, value)| Header::Set(name.clone(), value.clone())));
    let mut statements: Vec<Statement> = header.into_iter().map(Statement::Header).collect();

    let cursor = timeline.cursor();
    let (mut replayer, mut events_covered) = (Replayer::new(timeline), 0);
    for intervention in timeline.past_interventions() {
        while replayer.world().event_count() < intervention.after && replayer.step(timeline).is_some() {}
        let act = Act::from_action(&intervention.action, replayer.world())
            .expect("a recorded intervention refers to an existing message or timer");
        let time_advanced = replayer.world().now() != intervention.at;
        statements.push(Statement::Step(Step {
            after: Some(intervention.after),
            at: time_advanced.then_some(intervention.at),
            command: Command::Act(act),
        }));
        events_covered = intervention.after + 1;
    }
    if cursor > events_covered {
        let command = Command::RunEvents(cursor - events_covered);
        statements.push(Statement::Step(Step { after: None, at: None, command }));
    }
    let planned = timeline.plan_views().into_iter().zip(timeline.plan().entries());
    statements.extend(planned.filter(|(view, _)| view.event.is_none_or(|event| event > cursor)).map(
        |(_, entry)| {
            let command = Command::Plan(entry.at, entry.act.clone());
            Statement::Step(Step { after: None, at: None, command })
        },
    ));
    let line = |statement| Line { statement: Some(statement), comment: None };
    Script { lines: statements.into_iter().map(line).collect() }
}

impl Act {
    /// Converts an action to its named form. Returns `None` if its message or timer doesn't exist.
    pub fn from_action(action: &Action, world: &dyn AnyWorld) -> Option<Act> {
        let name = |node: &NodeId| world.cast().name(*node).to_owned();
        let act = action.map_ids(
            &|node| Ok(name(node)),
            &|from, to| Ok((name(from), name(to).into())),
            &|msg_id| MessageRef::from_id(*msg_id, &world.view()).ok_or(()),
            &|node, timer_id| TimerRef::from_id(*node, *timer_id, &world.view()).ok_or(()),
        );
        act.ok()
    }

    /// Resolves names against `world` and returns the corresponding engine actions.
    ///
    /// # Errors
    ///
    /// Returns a message listing the alternatives if a name is unknown or ambiguous.
    pub fn resolve(&self, world: &dyn AnyWorld) -> Result<Vec<Action>, String> {
        let node = |name: &String| find_node(world, name);
        let resolve_one = |act: Act| {
            act.map_ids(
                &node,
                &|from, to| Ok((node(from)?, node(&to.name)?)),
                &|message| message.find(world),
                &|name, timer| timer.find(world, node(name)?),
            )
        };
        let actions: Vec<Action> =
            self.split_directions().into_iter().map(resolve_one).collect::<Result<_, _>>()?;
        if actions.len() == 1 {
            return Ok(actions);
        }
        // For a bidirectional act, skip a direction that is already in the requested state. If both are,
        // keep them so that the engine reports the error.
        let is_applicable = |action: &&Action| world.fork().apply(action).is_ok();
        let applicable: Vec<Action> = actions.iter().filter(is_applicable).cloned().collect();
        Ok(if applicable.is_empty() { actions } else { applicable })
    }

    /// Splits a bidirectional link act into one act per direction. Other acts are returned unchanged.
    pub(crate) fn split_directions(&self) -> Vec<Act> {
        let bidirectional = Cell::new(false);
        let directed = |reversed: bool| {
            let endpoints = |from: &String, to: &Peer| {
                bidirectional.set(to.bidirectional);
                let (from, to) = if reversed { (&to.name, from) } else { (from, &to.name) };
                Ok((from.clone(), to.clone().into()))
            };
            let Ok(act) = self.map_ids(
                &|name| Ok::<_, Infallible>(name.clone()),
                &endpoints,
                &|message| Ok(message.clone()),
                &|_, timer| Ok(timer.clone()),
            );
            act
        };
        let forward = directed(false);
        if bidirectional.get() { vec![forward, directed(true)] } else { vec![forward] }
    }
}

fn find_node(world: &dyn AnyWorld, name: &str) -> Result<NodeId, String> {
    world.cast().find(name).ok_or_else(|| {
        let names: Vec<&str> = world.cast().iter().map(|(_, member)| member.name.as_str()).collect();
        format!("unknown node `{name}`; expected one of: {}", format_list(&names))
    })
}

fn format_list(names: &[&str]) -> String {
    let joined = names.iter().take(MAX_LISTED).copied().collect::<Vec<_>>().join(", ");
    match names.len() {
        0 => "none".to_owned(),
        n if n > MAX_LISTED => format!("{joined} and {} more", n - MAX_LISTED),
        _ => joined,
    }
}

/// Returns the in-flight messages in send order.
fn messages_in_send_order(view: &WorldView) -> Vec<&InFlightMessage> {
    let mut messages: Vec<&InFlightMessage> = view.in_flight.iter().collect();
    sort_by_key(&mut messages, |message| message.msg_id);
    messages
}

impl MessageRef {
    /// Returns a reference to the given message, or `None` if it isn't in flight.
    fn from_id(msg_id: MsgId, view: &WorldView) -> Option<MessageRef> {
        let messages = messages_in_send_order(view);
        let target = *messages.iter().find(|message| message.msg_id == msg_id)?;
        let mut matching = messages.iter().filter(|other| {
            (&other.from, &other.to, &other.kind) == (&target.from, &target.to, &target.kind)
        });
        let ordinal = matching.position(|other| other.msg_id == msg_id)? as u32 + 1;
        let is_unique = ordinal == 1 && matching.next().is_none();
        Some(MessageRef {
            from: target.from.name.to_string(),
            to: target.to.name.to_string(),
            kind: Some(target.kind.clone()),
            ordinal: (!is_unique).then_some(ordinal),
        })
    }

    /// Returns the ID of the referenced message, or an error listing the candidates.
    fn find(&self, world: &dyn AnyWorld) -> Result<MsgId, String> {
        let (from, to) = (find_node(world, &self.from)?, find_node(world, &self.to)?);
        let view = world.view();
        let messages = messages_in_send_order(&view);
        let is_match = |message: &&&InFlightMessage| {
            let kind = self.kind.as_ref();
            message.from.node == from
                && message.to.node == to
                && kind.is_none_or(|kind| kind.eq_ignore_ascii_case(&message.kind))
        };
        let matching: Vec<&InFlightMessage> = messages.iter().filter(is_match).copied().collect();
        match (matching.as_slice(), self.ordinal) {
            ([flight], None) => Ok(flight.msg_id),
            ([], _) => {
                let labels: Vec<String> = messages.iter().map(|message| format_message(message)).collect();
                let labels: Vec<&str> = labels.iter().map(String::as_str).collect();
                Err(format!("no matching message is in flight (in flight: {})", format_list(&labels)))
            }
            (candidates, Some(ordinal)) => match candidates.get(ordinal as usize - 1) {
                Some(message) => Ok(message.msg_id),
                None => Err(format!(
                    "#{ordinal} is out of range; matching messages: {}",
                    format_candidates(candidates)
                )),
            },
            (candidates, None) => {
                let hint = if candidates.iter().any(|message| message.kind != candidates[0].kind) {
                    "specify the kind or an ordinal such as #1"
                } else {
                    "specify an ordinal such as #1"
                };
                Err(format!("{} messages match: {}; {hint}", candidates.len(), format_candidates(candidates)))
            }
        }
    }
}

fn format_message(message: &InFlightMessage) -> String {
    format!("{}->{} {}", message.from.name, message.to.name, message.kind)
}

fn format_candidates(messages: &[&InFlightMessage]) -> String {
    let format_numbered = |(i, message): (usize, &&InFlightMessage)| match message.text.as_str() {
        "" => format!("#{} {}", i + 1, format_message(message)),
        text => format!("#{} {} ({text})", i + 1, format_message(message)),
    };
    let labels: Vec<String> = messages.iter().enumerate().map(format_numbered).collect();
    format_list(&labels.iter().map(String::as_str).collect::<Vec<_>>())
}

impl TimerRef {
    /// Returns a reference to the given timer, or `None` if it isn't pending.
    fn from_id(node: NodeId, timer_id: u32, view: &WorldView) -> Option<TimerRef> {
        let timers = &view.nodes.iter().find(|view| view.node == node)?.timers;
        let timer = timers.iter().find(|timer| timer.id == timer_id)?;
        let mut matching = timers.iter().filter(|other| other.kind == timer.kind);
        let ordinal = matching.position(|other| other.id == timer_id)? as u32 + 1;
        let is_unique = ordinal == 1 && matching.next().is_none();
        Some(TimerRef { kind: Some(timer.kind.clone()), ordinal: (!is_unique).then_some(ordinal) })
    }

    /// Returns the ID of the referenced timer, or an error listing the candidates.
    fn find(&self, world: &dyn AnyWorld, node: NodeId) -> Result<u32, String> {
        let view = world.view();
        let timers = view.nodes.iter().find(|view| view.node == node).map_or(&[][..], |view| &view.timers);
        let kind = self.kind.as_ref();
        let is_match = |timer: &&TimerView| kind.is_none_or(|kind| kind.eq_ignore_ascii_case(&timer.kind));
        let matching: Vec<&TimerView> = timers.iter().filter(is_match).collect();
        let kinds: Vec<&str> = timers.iter().map(|timer| timer.kind.as_str()).collect();
        let name = world.cast().name(node);
        match (matching.as_slice(), self.ordinal) {
            ([timer], None) => Ok(timer.id),
            ([], _) => Err(format!("{name} has no matching timer (pending: {})", format_list(&kinds))),
            (candidates, Some(ordinal)) => match candidates.get(ordinal as usize - 1) {
                Some(timer) => Ok(timer.id),
                None => Err(format!(
                    "#{ordinal} is out of range; matching timers on {name}: {}",
                    candidates.len()
                )),
            },
            (candidates, None) => Err(format!(
                "{} timers match on {name}: {}; specify the kind or an ordinal such as #1",
                candidates.len(),
                format_list(&kinds)
            )),
        }
    }
}

impl super::Condition {
    /// Returns whether the condition holds, along with a description of the actual state.
    pub(super) fn evaluate(&self, moment: &Moment<'_>) -> (bool, String) {
        let predicate = self.to_predicate();
        let evaluation = predicate.evaluate(moment, &crate::Progress::new(&predicate));
        let actual = evaluation.parts.first().map_or(evaluation.actual, |part| part.actual.clone());
        (evaluation.met, actual)
    }
}
