//! Sequential specifications, which define how an object behaves when operations run one at a time.
//!
//! See Herlihy and Wing, *Linearizability: A Correctness Condition for Concurrent Objects*, TOPLAS 1990,
//! §2.2.

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

use serde::Serialize;

/// An immutable, cheaply cloned key, value or process name.
pub type Word  = Arc<str>;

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
    fn after(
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
    pub key: Word,
    #[serde(rename = "verb")]
    pub verb: Verb,
}

/// An operation on a single object.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verb  {
    /// Reads the value (`get` in a key-value store).
    Read,
    /// Writes a value (`put` in a key-value store).
    Write(Word),
    /// Compare-and-set with the expected and new values. `None` expects an empty register.
    Cas(Option<Word>, Word),
    /// Appends a string to the value.
    Append(Word),
    /// Removes the value.
    Delete,
    /// Acquires a free lock.
    Acquire,
    /// Releases a held lock, regardless of which process holds it.
    Release,
    /// Adds an element to a set.
    Add(Word),
    /// Adds a value to the back of a queue.
    Enqueue(Word),
    /// Removes the value at the front of a queue.
    Dequeue,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ret  {
    Done,
    /// The value that was read, or `None` if the object was empty.
    Value(Option<Word>),
    /// The precondition of a compare-and-set or lock operation didn't hold, so nothing changed.
    Mismatch,
}

impl Call {
    /// Returns `true` if the call never changes the state.
    pub fn is_read(&self) -> bool {
        self.verb == Verb::Read
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Call { key, verb } = self;
        let space = if key.is_empty() { "" } else { " " };
        match verb {
            Verb::Read => write!(f, "read{space}{key}"),
            Verb::Write(value) if key.is_empty() => write!(f, "write {value}"),
            Verb::Write(value) => write!(f, "write {key}={value}"),
            Verb::Cas(old, new) => {
                write!(f, "cas{space}{key} {} {new}", old.as_deref().unwrap_or("nil"))
            }
            Verb::Append(text) => write!(f, "append{space}{key} {text:?}"),
            Verb::Delete => write!(f, "delete{space}{key}"),
            Verb::Add(value) => write!(f, "add{space}{key} {value}"),
            Verb::Enqueue(value) => write!(f, "enqueue{space}{key} {value}"),
            Verb::Dequeue => write!(f, "dequeue{space}{key}"),
            Verb::Acquire => write!(f, "acquire{space}{key}"),
            Verb::Release => write!(f, "release{space}{key}"),
        }
    }
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Done => f.write_str("ok"),
            Ret::Value(Some(value)) if value.is_empty() => f.write_str("\"\""),
            Ret::Value(Some(value)) => f.write_str(value),
            Ret::Value(None) => f.write_str("nil"),
            Ret::Mismatch => f.write_str("failed"),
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
    pub fn supports(self, verb: &Verb) -> bool {
        match verb {
            Verb::Acquire | Verb::Release => self == Model::Mutex,
            Verb::Enqueue(_) | Verb::Dequeue => self == Model::Queue,
            Verb::Add(_) => self == Model::Set,
            Verb::Read if self == Model::Set => true,
            _ if matches!(self, Model::Mutex | Model::Set | Model::Queue) => false,
            Verb::Read | Verb::Write(_) | Verb::Delete => true,
            Verb::Cas(..) => self != Model::Register,
            Verb::Append(_) => self == Model::Kv,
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

    /// Returns the state that holds `value`.
    pub(crate) fn holding(self, value: Option<&Word>) -> Option<Word> {
        value.filter(|value| self != Model::Kv || !value.is_empty()).cloned()
    }
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Spec for Model {
    type State = Option<Word>;
    type Call = Verb;
    type Ret = Ret;

    fn apply(&self, state: &Option<Word>, verb: &Verb) -> (Option<Word>, Ret) {
        match verb {
            Verb::Read => (state.clone(), Ret::Value(state.clone())),
            Verb::Write(value) => (self.holding(Some(value)), Ret::Done),
            Verb::Cas(old, new) if self.holding(old.as_ref()) == *state => {
                (self.holding(Some(new)), Ret::Done)
            }
            Verb::Cas(..) => (state.clone(), Ret::Mismatch),
            Verb::Append(text) => {
                let appended = [state.as_deref().unwrap_or_default(), text].concat();
                (self.holding(Some(&appended.into())), Ret::Done)
            }
            Verb::Delete => (None, Ret::Done),
            Verb::Add(element) => {
                let mut elements: Vec<&str> = state.iter().flat_map(|state| state.split(' ')).collect();
                match elements.binary_search(&&**element) {
                    Ok(_) => return (state.clone(), Ret::Done),
                    Err(index) => elements.insert(index, element),
                }
                (Some(elements.join(" ").into()), Ret::Done)
            }
            Verb::Enqueue(value) => match state {
                None => (Some(value.clone()), Ret::Done),
                Some(queue) => (Some(format!("{queue} {value}").into()), Ret::Done),
            },
            Verb::Dequeue => match state.as_deref().map(|queue| queue.split_once(' ').unwrap_or((queue, "")))
            {
                None => (None, Ret::Value(None)),
                Some((first, rest)) => {
                    let rest = (!rest.is_empty()).then(|| rest.into());
                    (rest, Ret::Value(Some(first.into())))
                }
            },
            Verb::Acquire if state.is_none() => (Some("held".into()), Ret::Done),
            Verb::Release if state.is_some() => (None, Ret::Done),
            Verb::Acquire | Verb::Release => (state.clone(), Ret::Mismatch),
        }
    }

    fn after(&self, state: &Option<Word>, verb: &Verb, result: Option<&Ret>) -> Option<Option<Word>> {
        // Compare normalized values, so that a key-value store may return the empty string for a missing key.
        if let (Verb::Read, Some(result)) = (verb, result) {
            let Ret::Value(read) = result else {
                return None;
            };
            return (self.holding(read.as_ref()) == *state).then(|| state.clone());
        }
        let (next, returned) = self.apply(state, verb);
        result.is_none_or(|result| *result == returned).then_some(next)
    }

    fn is_read(&self, verb: &Verb, result: &Ret) -> bool {
        *verb == Verb::Read || *result == Ret::Mismatch
    }

    fn heap_bytes(&self, state: &Option<Word>) -> usize {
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
    pub keys: u32,
}

impl Spec for Store {
    type State = Vec<Option<Word>>;
    /// The object's index and the operation on it.
    type Call = (u32, Verb);
    type Ret = Ret;

    fn apply(&self, state: &Self::State, (key, verb): &(u32, Verb)) -> (Self::State, Ret) {
        let (value, output) = self.model.apply(&state[*key as usize], verb);
        let mut next = state.clone();
        next[*key as usize] = value;
        (next, output)
    }

    fn after(
        &self,
        state: &Self::State,
        (key, verb): &(u32, Verb),
        result: Option<&Ret>,
    ) -> Option<Self::State> {
        let value = self.model.after(&state[*key as usize], verb, result)?;
        let mut next = state.clone();
        next[*key as usize] = value;
        Some(next)
    }

    fn is_read(&self, (_, verb): &(u32, Verb), result: &Ret) -> bool {
        self.model.is_read(verb, result)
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
        let cas = Verb::Cas(Some("1".into()), "2".into());
        let one: Option<Word> = Some("1".into());
        assert_eq!(model.apply(&one, &cas), (Some("2".into()), Ret::Done));
        assert_eq!(model.apply(&None, &cas), (None, Ret::Mismatch));
        assert_eq!(model.after(&None, &cas, Some(&Ret::Done)), None);
        assert_eq!(model.after(&None, &cas, None), Some(None));
        assert_eq!(model.apply(&None, &Verb::Cas(None, "2".into())).1, Ret::Done);
    }

    #[test]
    fn kv_treats_missing_and_empty_as_equal() {
        let read = |model: Model, output: Option<&str>| {
            let output = Ret::Value(output.map(Word::from));
            model.after(&None, &Verb::Read, Some(&output)).is_some()
        };
        assert!(read(Model::Kv, Some("")) && read(Model::Kv, None));
        assert!(read(Model::Register, None) && !read(Model::Register, Some("")));
    }

    #[test]
    fn sets_deduplicate_and_queues_are_fifo() {
        let run = |model: Model, commands: &[Verb]| {
            commands.iter().fold((None, Ret::Done), |(state, _), verb| model.apply(&state, verb))
        };
        let add = |element: &str| Verb::Add(element.into());
        let read = run(Model::Set, &[add("2"), add("1"), add("2"), Verb::Read]).1;
        assert_eq!(read, Ret::Value(Some("1 2".into())));
        let enqueue = |value: &str| Verb::Enqueue(value.into());
        let queue = [enqueue("b"), enqueue("a"), Verb::Dequeue, Verb::Dequeue, Verb::Dequeue];
        let outputs: Vec<Ret> = (3..=5).map(|count| run(Model::Queue, &queue[..count]).1).collect();
        assert_eq!(outputs, [Ret::Value(Some("b".into())), Ret::Value(Some("a".into())), Ret::Value(None)]);
    }
}
