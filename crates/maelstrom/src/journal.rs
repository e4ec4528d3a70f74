//! A bounded record of the messages and faults in a run. Times are measured from the start of the run.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use faultline_model::text::shorten;

/// The number of messages kept, which limits a journal to about 60 MB.
const CAPACITY: usize = 150_000;

/// The length at which a body is cut off, in bytes.
const MAX_BODY_BYTES: usize = 240;

/// A message and its outcome. The second copy of a duplicated message has a record of its own.
#[derive(Clone, Debug)]
pub struct MessageRecord {
    /// The sender: a node (`n0`), a client (`c3`) or a service (`lin-kv`).
    pub src: Arc<str>,
    /// The recipient.
    pub dest: Arc<str>,
    /// The body's `type`, or empty if it has none.
    pub kind: Box<str>,
    /// The body as JSON. A long body is cut off and ends in `…`, so it may not parse.
    pub body: Box<str>,
    /// For a client's request or the reply to it, the index of the operation, in order of invocation.
    pub operation: Option<usize>,
    /// When the runner read the message.
    pub sent: Duration,
    /// Whether and when the message arrived.
    pub fate: Fate,
}

/// The outcome of sending a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It was still on its way when the run ended.
    InFlight,
    /// It was handed to its recipient at this time.
    Delivered(Duration),
    /// It was discarded at this time.
    Dropped(Duration, DropReason),
}

/// Why a message was discarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DropReason {
    /// A partition separated the sender from the recipient.
    Partition,
    /// It was lost at random.
    Loss,
    /// The recipient had been killed.
    NodeDown,
}

/// An operation of the nemesis, which starts or ends a fault. Nodes are indexes into the run's list of nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NemesisOp {
    /// Cuts the link between each pair of nodes, in both directions. The lower index comes first.
    Partition(Vec<(usize, usize)>),
    /// Ends the partition.
    Heal,
    /// Kills a node's process.
    Kill(usize),
    /// Starts a killed node again, and repeats its setup messages.
    Restart(usize),
    /// Suspends a node's process. Its messages wait for it.
    Pause(usize),
    /// Resumes a paused node.
    Resume(usize),
}

/// The most recent messages of a run, and all of its faults.
#[derive(Debug, Default)]
pub struct Journal {
    /// The messages, in the order in which they were sent.
    pub messages: VecDeque<MessageRecord>,
    /// The number of earlier messages that were discarded to save memory.
    pub forgotten: u64,
    /// The faults and their times, in order.
    pub faults: Vec<(Duration, NemesisOp)>,
}

impl Journal {
    /// Adds a message, and returns its number for [`Journal::settle`].
    pub fn record(&mut self, mut message: MessageRecord) -> u64 {
        message.kind = shorten(&message.kind, MAX_BODY_BYTES).into();
        message.body = shorten(&message.body, MAX_BODY_BYTES).into();
        if self.messages.len() == CAPACITY {
            self.messages.pop_front();
            self.forgotten += 1;
        }
        self.messages.push_back(message);
        self.forgotten + self.messages.len() as u64 - 1
    }

    /// Sets the fate of a message, unless it has been forgotten.
    pub fn settle(&mut self, number: u64, fate: Fate) {
        if let Some(message) = self.get_mut(number) {
            message.fate = fate;
        }
    }

    pub(crate) fn get_mut(&mut self, number: u64) -> Option<&mut MessageRecord> {
        self.messages.get_mut(number.checked_sub(self.forgotten)? as usize)
    }
}
