//! One handler call of a failing run: what it received, sent and changed, and on which lines.

use std::rc::Rc;

use faultline_model::{NodeId, Time};
use faultline_sim::EventKind;
use serde_json::Value as Json;

use crate::cluster::Cluster;
use crate::display::is_record;
use crate::outcome::{Effect, Outcome};
use crate::trace::{Access, AccessKind};
use crate::{Handler, Message, Value};

/// The keys that lead from `node.state` to one of its fields.
pub(super) type Path = Vec<String>;

/// A handler call.
pub(super) struct Call {
    /// The position in [`super::History::calls`].
    pub index: usize,
    /// The number of the step that describes the call, counting from 1.
    pub step: usize,
    pub event: u32,
    pub at: Time,
    pub node: NodeId,
    pub kind: EventKind,
    /// The state before the call. For a restart, that's the state before the crash.
    pub before: Value,
    pub after: Value,
    /// The message, the request or the timer's data.
    pub input: Value,
    /// The index of the call that sent the message.
    pub sender: Option<usize>,
    pub outcome: Rc<Outcome>,
    /// The number of the outcome's effects that happen. The rest wait for a write that a crash cancels.
    pub effect_count: usize,
    pub cluster: Rc<Cluster>,
}

impl Call {
    /// Returns the name of the node that made the call.
    pub fn name(&self) -> &str {
        &self.cluster.peer(self.node).member.name
    }

    pub fn handler(&self) -> &str {
        self.outcome.handler.as_ref().map_or("", |handler| &handler.name)
    }

    pub fn first_line(&self) -> Option<u32> {
        self.outcome.handler.as_ref().and_then(Handler::first_line)
    }

    pub fn changes_state(&self) -> bool {
        self.before != self.after
    }

    /// Returns the messages sent to nodes, with their recipients.
    pub fn sends(&self) -> impl Iterator<Item = (NodeId, &Message)> {
        self.outcome.effects[..self.effect_count].iter().filter_map(|(effect, _)| match effect {
            Effect::Send(to, message) => Some((*to, message)),
            _ => None,
        })
    }

    /// Returns the events and replies to clients that have this type, with their lines.
    pub fn results(&self, kind: &'static str) -> impl Iterator<Item = (&Value, Option<u32>)> {
        self.outcome.effects[..self.effect_count].iter().filter_map(move |(effect, line)| match effect {
            Effect::Emit(body) | Effect::Reply(_, body) if body.kind() == kind => Some((body, *line)),
            _ => None,
        })
    }

    /// Repeats the call, and returns its uses of the state. There are none if tracing changes the result.
    pub fn accesses(&self) -> Vec<Access> {
        let state = self.outcome.arguments.as_ref().map(|arguments| &arguments.state);
        let traced = state.and_then(|state| self.cluster.repeat(&self.outcome, state));
        let faithful = traced.filter(|traced| traced.state == self.outcome.state);
        faithful.map(|traced| traced.accesses.clone()).unwrap_or_default()
    }

    /// Returns the first line that changes the state.
    pub fn first_write(&self) -> Option<u32> {
        self.accesses().iter().find(|access| access.kind == AccessKind::Write)?.line()
    }

    /// Returns the first write after which `is_done` holds for the state.
    pub fn write_until(&self, is_done: impl Fn(&Json) -> bool) -> Option<Access> {
        let is_it = |access: &Access| {
            access.kind == AccessKind::Write && is_done(&Value::from_canonical(&access.state))
        };
        self.accesses().into_iter().find(is_it)
    }

    /// Returns the line that gives a field its final value.
    pub fn line_setting(&self, path: &[String]) -> Option<u32> {
        self.write_until(|state| get(state, path) == get(&self.after, path))?.line()
    }

    /// Returns the first line that looks at a collection.
    pub fn first_read(&self, path: &[String]) -> Option<u32> {
        let is_read = |access: &&Access| access.kind == AccessKind::Read && access.target.starts_with(path);
        self.accesses().iter().find(is_read)?.helper_line()
    }

    /// Returns the last line that looks at a collection before the handler acts on what it saw.
    pub fn line_consulting(&self, path: &[String]) -> Option<u32> {
        let accesses = self.accesses();
        let is_read = |access: &&Access| access.kind == AccessKind::Read && access.target.starts_with(path);
        let reads = accesses.iter().skip_while(|access| !is_read(access));
        reads.take_while(|access| access.kind == AccessKind::Read).filter(is_read).last()?.helper_line()
    }
}

/// Returns the field at `path`, or null if there is none.
pub(super) fn get<'a>(state: &'a Json, path: &[String]) -> &'a Json {
    path.iter().fold(state, |json, key| &json[key])
}

/// Returns the fields that differ. It descends into plain objects, but not into collections.
pub(super) fn changes(old: &Json, new: &Json) -> Vec<Path> {
    match (old.as_object(), new.as_object()) {
        _ if old == new => vec![],
        (Some(before), Some(after)) if is_record(old) && is_record(new) => {
            let keys = before.keys().chain(after.keys().filter(|key| !before.contains_key(*key)));
            let below = |key: &String| {
                changes(&old[key], &new[key])
                    .into_iter()
                    .map(|rest| [vec![key.clone()], rest].concat())
                    .collect::<Vec<_>>()
            };
            keys.flat_map(below).collect()
        }
        _ => vec![vec![]],
    }
}

/// Returns `true` if `json` or any part of it satisfies `is_wanted`.
pub(super) fn any_part(json: &Json, is_wanted: &dyn Fn(&Json) -> bool) -> bool {
    is_wanted(json)
        || match json {
            Json::Array(items) => items.iter().any(|item| any_part(item, is_wanted)),
            Json::Object(fields) => fields.values().any(|field| any_part(field, is_wanted)),
            _ => false,
        }
}

/// Returns `true` if `part` occurs anywhere in `json`.
pub(super) fn contains(json: &Json, part: &Json) -> bool {
    any_part(json, &|candidate| candidate == part)
}
