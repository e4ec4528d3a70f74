//! The state machine that the log drives: a set of named registers, and the commands that act on them.

use std::fmt;

use faultline_model::prelude::*;
use serde::Serializer;

use super::{Op, RequestId, Ret, Session};

/// The state machine command in a log entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// The blank entry that a leader appends at the start of its term (Raft §8).
    NoOp,
    /// An operation. The request ID is `None` for a scenario's initial entries and for the membership changes
    /// that a leader makes by itself.
    Execute(Op, Option<RequestId>),
}

/// Formats the command compactly enough to fit on a log card.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::NoOp => f.write_str("no-op"),
            Command::Execute(Op::Write(key, value) | Op::WriteAt(_, key, value), _) => {
                write!(f, "{key}={value}")
            }
            Command::Execute(Op::Append(key, value), _) => write!(f, "{key}+={value}"),
            Command::Execute(Op::Read(key), _) => write!(f, "{key}?"),
            Command::Execute(Op::Cas(key, old, value), _) => write!(f, "{key}:{old}→{value}"),
            Command::Execute(Op::Add(server), _) => write!(f, "+{server}"),
            Command::Execute(Op::Remove(server), _) => write!(f, "−{server}"),
            Command::Execute(Op::Transfer(server), _) => write!(f, "→{server}"),
            Command::Execute(Op::Learn(server), _) => write!(f, "…{server}"),
            Command::Execute(Op::Configure(servers), _) => write!(f, "={servers}"),
        }
    }
}

impl Serialize for Command {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The replicated state machine. Servers that have applied the same entries have identical copies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct StateMachine {
    pub store: SortedMap<Symbol, Symbol>,
    /// "The state machine tracks the latest serial number processed for each client, along with the
    /// associated response" (Raft §8). Sessions are part of the replicated state, so every server detects the
    /// same duplicates.
    pub sessions: SortedMap<NodeId, Session>,
}

impl StateMachine {
    /// Executes a command unless it is a duplicate, and returns its result. Returns `None` for a no-op and
    /// for a request older than the client's latest, whose result is no longer needed.
    pub fn apply(&mut self, command: &Command) -> Option<Ret> {
        let Command::Execute(op, id) = command else { return None };
        let Some(id) = *id else {
            return Some(self.execute(op));
        };
        if self.is_duplicate(id) {
            return self.cached_result(id).cloned();
        }
        let result = self.execute(op);
        let session = Session { serial: id.serial, result: result.clone() };
        self.sessions.insert(id.client, session);
        Some(result)
    }

    /// Returns the value of a register, or [`Ret::Nil`] if it has never been written.
    pub fn read(&self, register: &Symbol) -> Ret {
        self.store.get(register).cloned().map_or(Ret::Nil, Ret::Value)
    }

    fn execute(&mut self, op: &Op) -> Ret {
        match op {
            Op::Read(register) => self.read(register),
            Op::Write(register, value) | Op::WriteAt(_, register, value) => {
                self.store.insert(register.clone(), value.clone());
                Ret::Ok
            }
            Op::Cas(register, old, new) => match self.store.get_mut(register) {
                Some(value) if value == old => {
                    value.clone_from(new);
                    Ret::Ok
                }
                _ => Ret::Failed,
            },
            Op::Append(register, item) => {
                let list = self.store.entry(register.clone()).or_insert(item.clone());
                if list.split(',').all(|other| *item != other) {
                    *list = format!("{list},{item}").into();
                }
                Ret::Value(list.clone())
            }
            // Membership changes take effect when appended (dissertation §4.1). Transfers aren't logged.
            Op::Add(_) | Op::Remove(_) | Op::Learn(_) | Op::Configure(_) | Op::Transfer(_) => Ret::Ok,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn op(text: &str) -> Op {
        text.parse().unwrap()
    }

    #[test]
    fn skips_duplicate_commands() {
        let mut machine = StateMachine::default();
        let id = |serial| Some(RequestId { client: NodeId(9), serial });
        assert_eq!(machine.apply(&Command::Execute(op("write x=1"), id(1))), Some(Ret::Ok));
        let cas = Command::Execute(op("cas x 1 2"), id(4));
        assert_eq!(machine.apply(&cas), Some(Ret::Ok));
        assert_eq!(machine.apply(&cas), Some(Ret::Ok), "a second execution would have failed");
        assert_eq!(machine.apply(&Command::Execute(op("write x=1"), id(1))), None);
        assert_eq!(machine.apply(&Command::Execute(op("read x"), id(5))), Some(Ret::Value("2".into())));
        assert_eq!(machine.apply(&Command::Execute(op("read y"), id(6))), Some(Ret::Nil));
        assert_eq!(machine.apply(&Command::Execute(op("cas x 1 3"), id(7))), Some(Ret::Failed));
    }
}
