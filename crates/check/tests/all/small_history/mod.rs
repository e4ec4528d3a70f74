//! Builds small histories of non-overlapping reads and writes on two keys.

use faultline_check::history::{History, Operation, Outcome};
use faultline_check::spec::{Atom, Call, Command, Output};

/// An operation by one process on one key. A read carries the value it returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Op {
    pub process: usize,
    pub key: usize,
    pub kind: OpKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpKind {
    Write(u8),
    Read(Option<u8>),
}

/// Builds a history in which each operation finishes before the next one starts.
pub fn history(ops: &[Op]) -> History {
    let atom = |value: u8| Atom::from(value.to_string());
    let operation = |(i, op): (u32, &Op)| {
        let (command, output) = match op.kind {
            OpKind::Write(value) => (Command::Write(atom(value)), Output::Done),
            OpKind::Read(value) => (Command::Read, Output::Value(value.map(atom))),
        };
        let call = Call { key: ["x", "y"][op.key].into(), command };
        let process = format!("C{}", op.process + 1).as_str().into();
        let outcome = Outcome::Returned(output);
        Operation { process, call, outcome, invoked: 2 * i + 1, returned: Some(2 * i + 2) }
    };
    History::new((0..).zip(ops).map(operation).collect()).unwrap()
}
