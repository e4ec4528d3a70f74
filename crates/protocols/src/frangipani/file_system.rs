//! The file system: two directories, each of which occupies one block together with its files.

use std::fmt;
use std::ops::{Index, IndexMut};

use faultline_model::prelude::*;
use faultline_model::{Argument, Purpose, sort};

use super::{Ctx, Mode, Op};

/// A directory, which also names its block and its lock. Locks are acquired in this order (§5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Directory {
    Todo,
    Done,
}

impl Directory {
    pub const ALL: [Directory; 2] = [Directory::Todo, Directory::Done];
}

impl fmt::Display for Directory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Directory::Todo => "todo",
            Directory::Done => "done",
        })
    }
}

impl Argument for Directory {
    fn parse(text: &str) -> Option<Directory> {
        Directory::ALL.into_iter().find(|directory| directory.to_string() == text)
    }

    fn expected() -> String {
        "`todo` or `done`".to_owned()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PerDirectory<T> {
    pub todo: T,
    pub done: T,
}

impl<T> Index<Directory> for PerDirectory<T> {
    type Output = T;

    fn index(&self, directory: Directory) -> &T {
        match directory {
            Directory::Todo => &self.todo,
            Directory::Done => &self.done,
        }
    }
}

impl<T> IndexMut<Directory> for PerDirectory<T> {
    fn index_mut(&mut self, directory: Directory) -> &mut T {
        match directory {
            Directory::Todo => &mut self.todo,
            Directory::Done => &mut self.done,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Block {
    /// Increases with every update to the block, whichever workstation makes it (§4).
    pub version: u64,
    /// The contents of each file, by name.
    pub files: SortedMap<Symbol, Symbol>,
}

/// A block's address and contents.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Update {
    pub directory: Directory,
    pub block: Block,
}

/// A redo log record: an operation and the new contents of every block that it changed (§4).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Record {
    pub op: Op,
    pub updates: Vec<Update>,
}

/// The file that exists at the start of a run, in `todo`.
pub const FIRST_FILE: &str = msg!("essay");

impl Op {
    /// Picks an operation for a workstation's simulated user.
    pub(super) fn random(cx: &mut Ctx<'_>) -> Op {
        const PURPOSE: Purpose = Purpose::new("file operation");
        let file = Symbol::from(FIRST_FILE);
        match cx.random_between(PURPOSE, 0, 5) {
            0 => Op::Rename(Directory::Todo, file, Directory::Done),
            1 => Op::Rename(Directory::Done, file, Directory::Todo),
            2 => Op::List(Directory::Done),
            3 => Op::Read(Directory::Todo, file),
            _ => Op::Write(Directory::Todo, file, cx.random_between(PURPOSE, 1, 99).to_string().into()),
        }
    }

    /// Returns the directories that the operation uses, in lock order.
    pub(super) fn directories(&self) -> Vec<Directory> {
        let mut directories = match *self {
            Op::Write(directory, ..)
            | Op::Read(directory, _)
            | Op::Delete(directory, _)
            | Op::List(directory) => {
                vec![directory]
            }
            Op::Rename(source, _, destination) => vec![source, destination],
            Op::Sync => vec![],
        };
        sort(&mut directories);
        directories.dedup();
        directories
    }

    pub(super) fn lock_mode(&self) -> Mode {
        match self {
            Op::Write(..) | Op::Rename(..) | Op::Delete(..) => Mode::Write,
            Op::Read(..) | Op::List(_) | Op::Sync => Mode::Read,
        }
    }

    /// Returns the operation's result and the new versions of the blocks that it changes. `read` returns a
    /// copy of one of the blocks in [`Op::directories`].
    pub(super) fn evaluate(&self, read: impl Fn(Directory) -> Block) -> (Symbol, Vec<Update>) {
        let change = |directory: Directory, file: &Symbol, value: Option<Symbol>| {
            let mut block = read(directory);
            block.version += 1;
            match value {
                Some(value) => block.files.insert(file.clone(), value),
                None => block.files.remove(file),
            };
            Update { directory, block }
        };
        let find = |directory: Directory, file: &Symbol| read(directory).files.get(file).cloned();
        let updates = match self {
            Op::Read(directory, file) | Op::Delete(directory, file) | Op::Rename(directory, file, _)
                if find(*directory, file).is_none() =>
            {
                return (msg!("missing").into(), vec![]);
            }
            Op::Read(directory, file) => return (find(*directory, file).unwrap_or_default(), vec![]),
            Op::List(directory) => {
                return (listing(&read(*directory), |file, _| file.to_string()).into(), vec![]);
            }
            Op::Write(directory, file, value) => vec![change(*directory, file, Some(value.clone()))],
            Op::Delete(directory, file) => vec![change(*directory, file, None)],
            Op::Rename(source, file, destination) if source != destination => {
                vec![change(*source, file, None), change(*destination, file, find(*source, file))]
            }
            Op::Rename(..) | Op::Sync => vec![],
        };
        ("ok".into(), updates)
    }
}

/// Formats each of a block's files with `entry`, which takes its name and contents.
pub(super) fn listing(block: &Block, entry: fn(&Symbol, &Symbol) -> String) -> String {
    let entries: Vec<String> = block.files.iter().map(|(file, value)| entry(file, value)).collect();
    if entries.is_empty() { msg!("empty").to_owned() } else { entries.join(",") }
}
