//! The script language: the text format for golden tests, lessons, exported sessions, counterexamples and
//! bug reports.
//!
//! A script has one command per line. `#` starts a comment at the beginning of a line, or in the middle of
//! a line when surrounded by whitespace. Messages and timers are identified by their endpoints and kind
//! rather than by ID, because IDs depend on the seed.
//!
//! ```text
//! protocol raft                     # optional header; also: lesson, nodes, seed, set election-min = 150ms
//! at 1.2s crash S2                  # first runs all events due by that time
//! after event 57 pause S4           # or: after 57 events
//! drop S1->S3 AppendEntries #2      # the second matching in-flight message, in send order
//! drop all S1->S3 AppendEntries     # current and future messages, until: let through S1->S3 AppendEntries
//! hold S1->S3                       # suspends delivery, until: release S1->S3
//! delay S1->S3 Vote by 20ms         # also: duplicate, deliver; the kind is optional if unambiguous
//! fire S1 election                  # also: sync S1, take S1
//! cut S1->S2                        # one direction; also: cut S1<->S2, heal S1->S2, heal all
//! partition S1 S2 | S3 S4 S5
//! lose S1->S2 10%                   # also: latency S1->S2 constant 80ms, latency S1->S2 default
//! bandwidth S1->S2 100KB/s          # or default, or unlimited; excess traffic is queued
//! restart S2 with empty disk        # also: crash, pause, resume
//! crash S2 keeping writes           # kills the process, but pending writes still reach the disk
//! jump S2 -2s                       # also: sync clock S2 with S1 step (or slew)
//! disk S2 latency 20ms              # or default; also: disk S2 slow 300%, disk S2 full, disk S2 free
//! corrupt S2                        # makes a record on disk fail its checksum
//! skew S2 +5s                       # also: drift S2 +200ppm, slow S2 150%
//! invoke C1 write x=1
//! workload open 50/s read 90% write 10% keys 10 zipf 0.99   # or closed 1 think 10ms; also: workload stop
//! add node                          # also: remove S4
//! lie S2 forget-promises            # undone by: honest S2
//! plan at 3s crash S2               # schedules the action; the script continues immediately
//! chaos 10/min crash partition down 1 within 5s from 0s until 60s seed 7
//! run 50ms                          # or: run 3 events, run until leader
//! expect S1.log.3.term = 2          # other conditions: 2 leader, quiet, violated X, holds X, time < 2s
//! expect not in flight S1->S3 Vote  # built-in paths: S1.role, S1.status, C1.operation
//! ```

mod parse;
mod print;
mod resolve;
mod run;

use faultline_model::{Duration, Time};

use crate::{Act, Chaos, CompareOp, Predicate, Scenario};

pub(crate) use parse::is_name;

pub use parse::ScriptError;
pub use resolve::{describe_action, export};
pub use run::{FailureReason, PerformError, PlayedLine, ScriptFailure, ScriptRunner, Transcript, perform};

/// A parsed script.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Script {
    /// All lines, including blank lines and comments.
    pub lines: Vec<Line>,
}

/// A line of a script.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    /// The statement, or `None` for a blank or comment-only line.
    pub statement: Option<Statement>,
    /// The text after the `#`. A trailing comment is either empty or starts with whitespace.
    pub comment: Option<String>,
}

/// The content of a line, excluding its comment.
#[derive(Clone, Debug, PartialEq)]
pub enum Statement {
    /// A setting of the initial scenario.
    Header(Header),
    /// A command to execute.
    Step(Step),
}

/// A header line, which configures the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Header {
    /// `protocol raft`
    Protocol(String),
    /// `lesson raft-elections`
    Lesson(String),
    /// `nodes 5`
    Nodes(u16),
    /// `seed 42`
    Seed(u64),
    /// `set election-min = 150ms`
    Set(String, String),
}

/// A command with optional timing.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The number of events that must precede the command.
    pub after: Option<u32>,
    /// The simulated time of the command. Without `after`, all events due by this time run first. With
    /// `after`, the clock advances to this time without running further events.
    pub at: Option<Time>,
    /// The command to execute.
    pub command: Command,
}

/// An executable command.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Applies an intervention.
    Act(Act),
    /// `plan at 1.2s crash S2`: schedules an intervention. See [`crate::Plan`].
    Plan(Time, Act),
    /// `chaos 10/min crash pause down 1 within 5s from 0s until 60s seed 7`: schedules random faults.
    Chaos(Box<Chaos>),
    /// `run 50ms`: runs all events due in that period and advances the clock to its end.
    RunFor(Duration),
    /// `run 3 events`
    RunEvents(u32),
    /// `run until leader`
    RunUntil(Condition),
    /// `expect S1.role = leader`
    Expect(Condition),
}

/// A reference to an in-flight message by link and kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageRef {
    /// The sender's name.
    pub from: String,
    /// The receiver's name.
    pub to: String,
    /// The message kind. Optional if only one message matches.
    pub kind: Option<String>,
    /// The 1-based position among the matching messages, in send order.
    pub ordinal: Option<u32>,
}

/// A reference to one of a node's timers by kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimerRef {
    /// The timer kind. Optional if only one timer is pending.
    pub kind: Option<String>,
    /// The 1-based position among the matching timers.
    pub ordinal: Option<u32>,
}

/// The destination of a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The node's name.
    pub name: String,
    /// Whether the reverse direction is included, as in `S1<->S2`.
    pub bidirectional: bool,
}

impl From<String> for Peer {
    fn from(name: String) -> Peer {
        Peer { name, bidirectional: false }
    }
}

/// The condition of an `expect` or `run until` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    /// Whether the condition is prefixed with `not`.
    pub negated: bool,
    /// The test, excluding any negation.
    pub test: Test,
}

/// An atomic test on the current state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Test {
    /// `S1.log.3.term = 2`
    Field {
        /// The node's name.
        node: String,
        /// The dot-separated path into the node's state.
        path: String,
        /// The comparison operator.
        op: CompareOp,
        /// The value to compare with.
        value: String,
    },
    /// `leader` (at least one) or `2 leader` (exactly two).
    Role(Option<u32>, String),
    /// `violated election-safety`
    Violated(String),
    /// `holds election-safety`
    Holds(String),
    /// `in flight S1->S3 Vote`
    InFlight {
        /// The names of the sender and the receiver, or `None` for any link.
        link: Option<(String, String)>,
        /// The message kind, or `None` for any kind.
        kind: Option<String>,
    },
    /// `quiet`
    Quiet,
    /// `time < 2s`
    Before(Time),
    /// `time >= 2s`
    AtOrAfter(Time),
}

impl Script {
    /// The maximum size of a script, in bytes.
    pub const MAX_BYTES: usize = 256 * 1024;
    /// The maximum number of lines in a script.
    pub const MAX_LINES: usize = 10_000;

    /// Returns the header lines in order.
    pub fn header(&self) -> impl Iterator<Item = &Header> {
        self.lines.iter().filter_map(|line| match &line.statement {
            Some(Statement::Header(header)) => Some(header),
            _ => None,
        })
    }

    /// Blanks the header, so that the script runs on any scenario. Line numbers don't change.
    pub fn without_header(mut self) -> Script {
        for line in &mut self.lines {
            line.statement.take_if(|statement| matches!(statement, Statement::Header(_)));
        }
        self
    }

    /// Returns `base` with the header's settings applied. Knobs set in the header take precedence over
    /// those in `base`.
    pub fn scenario(&self, base: Scenario) -> Scenario {
        self.header().fold(base, |mut scenario, header| {
            match header.clone() {
                Header::Protocol(slug) => scenario.protocol = slug,
                Header::Lesson(slug) => scenario.lesson = Some(slug),
                Header::Nodes(count) => scenario.nodes = count,
                Header::Seed(seed) => scenario.seed = seed,
                Header::Set(name, value) => scenario.overrides.push((name, value)),
            }
            scenario
        })
    }

    /// Returns the commands with their 1-based line numbers.
    pub fn steps(&self) -> impl Iterator<Item = (usize, &Step)> {
        self.lines.iter().enumerate().filter_map(|(i, line)| match &line.statement {
            Some(Statement::Step(step)) => Some((i + 1, step)),
            _ => None,
        })
    }
}

impl Condition {
    /// Converts the condition to the equivalent predicate.
    pub fn to_predicate(&self) -> Predicate {
        let predicate = match self.test.clone() {
            Test::Field { node, path, op, value } => Predicate::Field { node, path, compare: op, value },
            Test::Role(count, role) => Predicate::Role {
                role,
                amount: count.map_or(crate::CountRange::AT_LEAST_ONE, crate::CountRange::exactly),
            },
            Test::Violated(id) => Predicate::Violated(id),
            Test::Holds(id) => Predicate::Holds(id),
            Test::InFlight { link, kind } => {
                let (from, to) = link.unzip();
                Predicate::InFlight { from, to, kind }
            }
            Test::Quiet => Predicate::Quiet,
            Test::Before(time) => Predicate::Before(time),
            Test::AtOrAfter(time) => Predicate::After(time),
        };
        if self.negated { Predicate::Not(Box::new(predicate)) } else { predicate }
    }
}

#[cfg(test)]
mod tests;
#[cfg(test)]
pub(crate) use tests::act as any_act;
