//! Sequential specifications, which define how an object behaves when operations run one at a time.
//!
//! See Herlihy and Wing, *Linearizability: A Correctness Condition for Concurrent Objects*, TOPLAS 1990,
//! §2.2.

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

use serde::Serialize;

/// An immutable, cheaply cloned key, value or process name.
pub type Atom = Arc<str>;

/// A deterministic sequential specification.
pub trait Spec {
    /// The object's state.
    type State: Clone + Eq + Hash;
    type Call;
    /// The result of a call.
    type Ret: PartialEq;

    /// Returns the next state and the call's result.
    fn apply(&self, state: &Self::State, call: &Self::Call) -> (Self::State, Self::Ret);

    /// Returns the next state, or `None` if the call can't return `result` in this state. An unknown result
    /// (`None`) matches anything.
    fn try_apply(
        &self,
        state: &Self::State,
        call: &Self::Call,
        result: Option<&Self::Ret>,
    ) -> Option<Self::State> {
        let (next, returned) = self.apply(state, call);
        result.is_none_or(|result| *result == returned).then_some(next)
    }

    /// Returns `true` if a call with this result never changes the state.
    fn is_read(&self, call: &Self::Call, result: &Self::Ret) -> bool;

    /// Returns the heap memory that a state owns, which counts toward the search's memory limit.
    fn heap_bytes(&self, _state: &Self::State) -> usize {
        0
    }
}

/// An operation on one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Call {
    /// The key of the object. Empty if there is only one object.
    pub key: Atom,
    #[serde(rename = "verb")]
    pub command: Command,
}

/// An operation on a single object.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Command {
    /// Reads the value (`get` in a key-value store).
    Read,
    /// Writes a value (`put` in a key-value store).
    Write(Atom),
    /// Compare-and-set with the expected and new values. `None` expects an empty register.
    Cas(Option<Atom>, Atom),
    /// Appends a string to the value.
    Append(Atom),
    /// Removes the value.
    Delete,
    /// Acquires a free lock.
    Acquire,
    /// Releases a held lock, regardless of which process holds it.
    Release,
    /// Adds an element to a set.
    Add(Atom),
    /// Adds a value to the back of a queue.
    Enqueue(Atom),
    /// Removes the value at the front of a queue.
    Dequeue,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Output {
    Done,
    /// The value that was read, or `None` if the object was empty.
    Value(Option<Atom>),
    /// The precondition of a compare-and-set or lock operation didn't hold, so nothing changed.
    Mismatch,
}

impl Call {
    /// Returns `true` if the call never changes the state.
    pub fn is_read(&self) -> bool {
        self.command == Command::Read
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Call { key, command } = self;
        let space = if key.is_empty() { "" } else { " " };
        match command {
            Command::Read => write!(f, "read{space}{key}"),
            Command::Write(value) if key.is_empty() => write!(f, "write {value}"),
            Command::Write(value) => write!(f, "write {key}={value}"),
            Command::Cas(old, new) => {
                write!(f, "cas{space}{key} {} {new}", old.as_deref().unwrap_or("nil"))
            }
            Command::Append(text) => write!(f, "append{space}{key} {text:?}"),
            Command::Delete => write!(f, "delete{space}{key}"),
            Command::Add(value) => write!(f, "add{space}{key} {value}"),
            Command::Enqueue(value) => write!(f, "enqueue{space}{key} {value}"),
            Command::Dequeue => write!(f, "dequeue{space}{key}"),
            Command::Acquire => write!(f, "acquire{space}{key}"),
            Command::Release => write!(f, "release{space}{key}"),
        }
    }
}

impl fmt::Display for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Output::Done => f.write_str("ok"),
            Output::Value(Some(value)) if value.is_empty() => f.write_str("\"\""),
            Output::Value(Some(value)) => f.write_str(value),
            Output::Value(None) => f.write_str("nil"),
            Output::Mismatch => f.write_str("failed"),
        }
    }
}

/// The built-in specifications. Each describes a single key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Model {
    /// A register with read, write and delete. Initially empty.
    Register,
    /// A register that also supports compare-and-set.
    CasRegister,
    /// A string with get, put, append, delete and compare-and-set. A missing value equals the empty string.
    Kv,
    /// A lock with at most one holder. Initially free.
    Mutex,
    /// A grow-only set that is read as a whole. The state is the sorted, space-separated elements.
    Set,
    /// A FIFO queue. The state is the space-separated values.
    Queue,
}

impl Model {
    pub const ALL: [Model; 6] =
        [Model::CasRegister, Model::Register, Model::Kv, Model::Mutex, Model::Set, Model::Queue];

    /// Returns the name used on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Model::Register => "register",
            Model::CasRegister => "cas-register",
            Model::Kv => "kv",
            Model::Mutex => "mutex",
            Model::Set => "linearizable-set",
            Model::Queue => "queue",
        }
    }

    /// Returns `true` if the model has this operation.
    pub fn supports(self, command: &Command) -> bool {
        match command {
            Command::Acquire | Command::Release => self == Model::Mutex,
            Command::Enqueue(_) | Command::Dequeue => self == Model::Queue,
            Command::Add(_) => self == Model::Set,
            Command::Read if self == Model::Set => true,
            _ if matches!(self, Model::Mutex | Model::Set | Model::Queue) => false,
            Command::Read | Command::Write(_) | Command::Delete => true,
            Command::Cas(..) => self != Model::Register,
            Command::Append(_) => self == Model::Kv,
        }
    }

    /// Lists the model's operations for an error message.
    pub fn operation_names(self) -> &'static str {
        match self {
            Model::Register => "read, write, delete",
            Model::CasRegister => "read, write, cas, delete",
            Model::Kv => "get, put, append, cas, delete",
            Model::Mutex => "acquire, release",
            Model::Set => "add, read",
            Model::Queue => "enqueue, dequeue",
        }
    }

    /// Returns the state for `value`. In a key-value store, the empty string becomes `None`.
    pub(crate) fn state_from_value(self, value: Option<&Atom>) -> Option<Atom> {
        value.filter(|value| self != Model::Kv || !value.is_empty()).cloned()
    }
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Spec for Model {
    type State = Option<Atom>;
    type Call = Command;
    type Ret = Output;

    fn apply(&self, state: &Option<Atom>, command: &Command) -> (Option<Atom>, Output) {
        match command {
            Command::Read => (state.clone(), Output::Value(state.clone())),
            Command::Write(value) => (self.state_from_value(Some(value)), Output::Done),
            Command::Cas(old, new) if self.state_from_value(old.as_ref()) == *state => {
                (self.state_from_value(Some(new)), Output::Done)
            }
            Command::Cas(..) => (state.clone(), Output::Mismatch),
            Command::Append(text) => {
                let appended = [state.as_deref().unwrap_or_default(), text].concat();
                (self.state_from_value(Some(&appended.into())), Output::Done)
            }
            Command::Delete => (None, Output::Done),
            Command::Add(element) => {
                let mut elements: Vec<&str> = state.iter().flat_map(|state| state.split(' ')).collect();
                match elements.binary_search(&&**element) {
                    Ok(_) => return (state.clone(), Output::Done),
                    Err(index) => elements.insert(index, element),
                }
                (Some(elements.join(" ").into()), Output::Done)
            }
            Command::Enqueue(value) => match state {
                None => (Some(value.clone()), Output::Done),
                Some(queue) => (Some(format!("{queue} {value}").into()), Output::Done),
            },
            Command::Dequeue => {
                match state.as_deref().map(|queue| queue.split_once(' ').unwrap_or((queue, ""))) {
                    None => (None, Output::Value(None)),
                    Some((first, rest)) => {
                        let rest = (!rest.is_empty()).then(|| rest.into());
                        (rest, Output::Value(Some(first.into())))
                    }
                }
            }
            Command::Acquire if state.is_none() => (Some("held".into()), Output::Done),
            Command::Release if state.is_some() => (None, Output::Done),
            Command::Acquire | Command::Release => (state.clone(), Output::Mismatch),
        }
    }

    fn try_apply(
        &self,
        state: &Option<Atom>,
        command: &Command,
        result: Option<&Output>,
    ) -> Option<Option<Atom>> {
        // Compare normalized values, so that a key-value store may return the empty string for a missing key.
        if let (Command::Read, Some(result)) = (command, result) {
            let Output::Value(read) = result else {
                return None;
            };
            return (self.state_from_value(read.as_ref()) == *state).then(|| state.clone());
        }
        let (next, returned) = self.apply(state, command);
        result.is_none_or(|result| *result == returned).then_some(next)
    }

    fn is_read(&self, command: &Command, result: &Output) -> bool {
        *command == Command::Read || *result == Output::Mismatch
    }

    fn heap_bytes(&self, state: &Option<Atom>) -> usize {
        // An `Arc` stores two reference counts alongside the string.
        state.as_ref().map_or(0, |text| text.len() + 2 * size_of::<usize>())
    }
}

/// Several objects of the same model, treated as one. Unlike linearizability, sequential consistency isn't
/// local (Herlihy and Wing, §3.3), so its keys can't be checked separately.
#[derive(Clone, Debug)]
pub struct Store {
    /// The model of every object.
    pub model: Model,
    pub key_count: u32,
}

impl Spec for Store {
    type State = Vec<Option<Atom>>;
    /// The object's index and the operation on it.
    type Call = (u32, Command);
    type Ret = Output;

    fn apply(&self, state: &Self::State, (key, command): &(u32, Command)) -> (Self::State, Output) {
        let (value, output) = self.model.apply(&state[*key as usize], command);
        let mut next = state.clone();
        next[*key as usize] = value;
        (next, output)
    }

    fn try_apply(
        &self,
        state: &Self::State,
        (key, command): &(u32, Command),
        result: Option<&Output>,
    ) -> Option<Self::State> {
        let value = self.model.try_apply(&state[*key as usize], command, result)?;
        let mut next = state.clone();
        next[*key as usize] = value;
        Some(next)
    }

    fn is_read(&self, (_, command): &(u32, Command), result: &Output) -> bool {
        self.model.is_read(command, result)
    }

    fn heap_bytes(&self, state: &Self::State) -> usize {
        let value_bytes: usize = state.iter().map(|value| self.model.heap_bytes(value)).sum();
        size_of_val(state.as_slice()) + value_bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cas_writes_only_if_the_value_matches() {
        let model = Model::CasRegister;
        let cas = Command::Cas(Some("1".into()), "2".into());
        let one: Option<Atom> = Some("1".into());
        assert_eq!(model.apply(&one, &cas), (Some("2".into()), Output::Done));
        assert_eq!(model.apply(&None, &cas), (None, Output::Mismatch));
        assert_eq!(model.try_apply(&None, &cas, Some(&Output::Done)), None);
        assert_eq!(model.try_apply(&None, &cas, None), Some(None));
        assert_eq!(model.apply(&None, &Command::Cas(None, "2".into())).1, Output::Done);
    }

    #[test]
    fn kv_treats_missing_and_empty_as_equal() {
        let read = |model: Model, output: Option<&str>| {
            let output = Output::Value(output.map(Atom::from));
            model.try_apply(&None, &Command::Read, Some(&output)).is_some()
        };
        assert!(read(Model::Kv, Some("")) && read(Model::Kv, None));
        assert!(read(Model::Register, None) && !read(Model::Register, Some("")));
    }

    #[test]
    fn sets_deduplicate_and_queues_are_fifo() {
        let run = |model: Model, commands: &[Command]| {
            commands.iter().fold((None, Output::Done), |(state, _), command| model.apply(&state, command))
        };
        let add = |element: &str| Command::Add(element.into());
        let read = run(Model::Set, &[add("2"), add("1"), add("2"), Command::Read]).1;
        assert_eq!(read, Output::Value(Some("1 2".into())));
        let enqueue = |value: &str| Command::Enqueue(value.into());
        let queue = [enqueue("b"), enqueue("a"), Command::Dequeue, Command::Dequeue, Command::Dequeue];
        let outputs: Vec<Output> = (3..=5).map(|count| run(Model::Queue, &queue[..count]).1).collect();
        assert_eq!(
            outputs,
            [Output::Value(Some("b".into())), Output::Value(Some("a".into())), Output::Value(None)]
        );
    }
}
