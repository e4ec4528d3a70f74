//! Describes the events of a lab run in terms of the learner's code.

use std::rc::Rc;

use faultline_i18n::tr;
use faultline_model::{Cast, NodeId};
use faultline_sim::{Action, Event, EventKind, Loss, Timeline};

use super::{LATENCY, Step};
use crate::inspect::{self, ActionKind, Activity};
use crate::outcome::Outcome;
use crate::{Handler, Message, Value, display};

/// The number of a handler's effects that a step lists.
const MAX_EFFECTS: usize = 4;

/// One event, with the details that only the states around it can supply.
pub(super) struct Scene {
    pub number: u32,
    pub event: Event,
    /// The message that the event involves.
    pub message: Option<Message>,
    pub activity: Option<Activity>,
    /// The full result of the handler call that `activity` summarizes.
    pub outcome: Option<Rc<Outcome>>,
    /// Whether the event's node had a write in progress.
    was_writing: bool,
    /// Whether the event fired a timer before it was due.
    is_early: bool,
    /// Whether the message, in one or more copies, is all that the previous event sent.
    was_just_sent: bool,
}

/// Steps through a timeline from the start, and leaves its cursor at the end.
pub(super) fn scenes(timeline: &mut Timeline) -> Vec<Scene> {
    timeline.seek(0);
    let mut scenes: Vec<Scene> = vec![];
    while let Some(&event) = timeline.event(timeline.cursor() + 1) {
        let number = timeline.cursor() + 1;
        let world = timeline.world();
        // A message that waited in an inbox is no longer in flight.
        let queued = || scenes.iter().rfind(|scene| scene.event.msg_id == event.msg_id)?.message.clone();
        let message = event.msg_id.and_then(|id| inspect::message(world, id).or_else(queued));
        let node = || world.node(event.node);
        let was_writing =
            event.kind == EventKind::Crashed && node().is_some_and(|node| node.pending_writes > 0);
        let is_early = match timeline.action_at(number) {
            Some(Action::Fire(_, id)) => node()
                .is_some_and(|node| node.timers.iter().any(|timer| timer.id == *id && timer.due > event.at)),
            _ => false,
        };
        let sender = scenes.iter().rfind(|scene| scene.event.kind != EventKind::Delayed);
        let sender =
            sender.filter(|scene| scene.number == event.cause).and_then(|scene| scene.activity.as_ref());
        let was_just_sent = sender.zip(message.as_ref()).is_some_and(|(activity, message)| {
            let is_other = |action: &inspect::Action| matches!(&action.kind, ActionKind::Send(_, body) if *body != message.body);
            !activity.actions.iter().any(is_other)
        });
        timeline.step();
        let activity = inspect::activity(timeline.world(), &event);
        let outcome =
            activity.as_ref().and_then(|_| inspect::last_outcome(timeline.world(), event.node)).cloned();
        scenes.push(Scene {
            number,
            event,
            message,
            activity,
            outcome,
            was_writing,
            is_early,
            was_just_sent,
        });
    }
    scenes
}

impl Scene {
    /// Returns `true` if a handler ran and did nothing but set or clear timers.
    pub fn is_idle(&self) -> bool {
        let is_timer = |action: &inspect::Action| {
            matches!(action.kind, ActionKind::SetTimer(_) | ActionKind::ClearTimer(_))
        };
        self.activity
            .as_ref()
            .is_some_and(|activity| !activity.changed_state && activity.actions.iter().all(is_timer))
            && matches!(self.event.kind, EventKind::Delivered | EventKind::Fired)
    }

    /// Describes the event. Returns `None` for bookkeeping that other steps account for, such as a delay.
    pub fn describe(&self, timeline: &Timeline) -> Option<Step> {
        let Scene { number, event, .. } = *self;
        let cast = timeline.world().cast();
        let (node, peer) = (cast.name(event.node), event.peer.map_or("", |peer| cast.name(peer)));
        let message =
            self.message.as_ref().map_or_else(|| format!("`{}`", event.variant), |m| quote(&m.body));
        let sending_line = self.message.as_ref().and_then(|message| message.line);
        let (lead, is_fault) = match (event.kind, timeline.action_at(number)) {
            (EventKind::Delayed | EventKind::Synced | EventKind::Queued | EventKind::FireQueued, _) => {
                return None;
            }
            (EventKind::Invoked, Some(Action::Invoke(_, request))) => {
                (tr!("A client asks {node} to {request}"), false)
            }
            (EventKind::Invoked, _) => (tr!("{node} gets to a request that was waiting"), false),
            (EventKind::InvokeQueued, Some(Action::Invoke(_, request))) => {
                (tr!("A client asks {node} to {request}, but {node} is paused"), false)
            }
            (EventKind::Delivered, _) => (self.describe_receipt(timeline, &message), false),
            (EventKind::Fired, _) if self.is_early => {
                (tr!("{node}’s `{timer}` timer fires early", timer = event.variant), false)
            }
            (EventKind::Fired, _) => (tr!("{node}’s `{timer}` timer fires", timer = event.variant), false),
            (EventKind::Lost(Loss::Cut), _) => {
                (tr!("The cut link from {node} to {peer} loses {message}"), true)
            }
            (EventKind::Lost(Loss::Down), _) => {
                (tr!("{peer} is down and misses {message} from {node}"), true)
            }
            (EventKind::Lost(_), _) if self.was_just_sent => {
                (tr!("The network drops that message to {peer}"), true)
            }
            (EventKind::Lost(_), _) => (tr!("The network drops {message} from {node} to {peer}"), true),
            (EventKind::Duplicated, _) => {
                (tr!("The network duplicates {message} from {node} to {peer}"), true)
            }
            (EventKind::Crashed, _) if self.was_writing => (
                tr!(
                    "{node} crashes before its write reaches the disk, so nothing after `node.persist` happens"
                ),
                true,
            ),
            (EventKind::Crashed, _) => (tr!("{node} crashes and loses `node.state`"), true),
            (EventKind::Restarted, _) => (tr!("{node} restarts"), false),
            (_, action) => (timeline.narrate(number)?.headline, action.is_some_and(Action::is_fault)),
        };
        let effects = self.effects(cast);
        let text = match sending_line {
            Some(line) if is_fault => tr!("{lead}, sent by line {line}."),
            _ if effects.is_empty() => format!("{lead}."),
            _ if matches!(event.kind, EventKind::Delivered | EventKind::Restarted) => {
                format!("{}.", join([lead].into_iter().chain(effects).collect()))
            }
            _ => format!("{lead}. {node} {}.", join(effects)),
        };
        let handler = self.activity.as_ref().map(|activity| &activity.handler);
        Some(Step {
            text,
            event: number,
            handler: handler.map(|handler| handler.name.to_string()),
            line: handler.map_or(sending_line, first_line),
            is_fault,
        })
    }

    fn describe_receipt(&self, timeline: &Timeline, message: &str) -> String {
        let cast = timeline.world().cast();
        let (node, peer) = (cast.name(self.event.node), self.event.peer.map_or("", |peer| cast.name(peer)));
        let cause = timeline.event(self.event.cause);
        match cause {
            _ if self.event.peer == Some(self.event.node) => tr!("{node} receives its own {message}"),
            Some(cause) if cause.kind == EventKind::Duplicated => {
                tr!("{node} receives the copy of {message} from {peer}")
            }
            _ if self.event.at.since(cause.map(|cause| cause.at).unwrap_or_default()) > LATENCY.times(2) => {
                tr!("{node} receives a delayed {message} from {peer}")
            }
            _ => tr!("{node} receives {message} from {peer}"),
        }
    }

    /// Describes what the handler did, as phrases whose subject is the node. Timers come up only when they fire.
    fn effects(&self, cast: &Cast) -> Vec<String> {
        let actions = self.activity.as_ref().map_or(&[][..], |activity| &activity.actions);
        let recipients_of = |wanted: &Value| -> Vec<NodeId> {
            let recipient = |action: &inspect::Action| match &action.kind {
                ActionKind::Send(to, body) if body == wanted => Some(*to),
                _ => None,
            };
            actions.iter().filter_map(recipient).collect()
        };
        let mut effects = vec![];
        for action in actions {
            let effect = match &action.kind {
                ActionKind::Send(_, body) => {
                    let nodes = join(
                        recipients_of(body).into_iter().map(|node| cast.name(node).to_owned()).collect(),
                    );
                    if self.message.as_ref().is_some_and(|received| received.body == *body) {
                        tr!("forwards it to {nodes}")
                    } else {
                        tr!("sends {message} to {nodes}", message = quote(body))
                    }
                }
                ActionKind::Reply(body) => tr!("replies {reply}", reply = quote(body)),
                ActionKind::Emit(event) => tr!("emits {event}", event = quote(event)),
                ActionKind::Persist(_) => tr!("writes to disk").to_owned(),
                ActionKind::SetTimer(_) | ActionKind::ClearTimer(_) => continue,
            };
            if !effects.contains(&effect) {
                effects.push(effect);
            }
        }
        if effects.len() > MAX_EFFECTS {
            effects.truncate(MAX_EFFECTS);
            effects.push(tr!("so on").to_owned());
        }
        effects
    }
}

/// Returns the line on which a handler is declared.
pub(super) fn first_line(handler: &Handler) -> Option<u32> {
    handler.lines.map(|(first, _)| first)
}

/// Formats a message, reply or event as code, with all its fields.
pub(super) fn quote(body: &Value) -> String {
    format!("`{}`", display::in_full(body))
}

/// Joins phrases as in "a, b and c".
pub(super) fn join(mut phrases: Vec<String>) -> String {
    match phrases.pop() {
        Some(last) if !phrases.is_empty() => tr!("{first} and {last}", first = phrases.join(", ")),
        last => last.unwrap_or_default(),
    }
}
