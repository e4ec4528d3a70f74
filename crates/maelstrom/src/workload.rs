//! Workloads: the requests that clients send, and the guarantee that the replies must satisfy.
//!
//! A [`Workload`] does no I/O and has no clock. The runner asks it for operations, exchanges the messages
//! that it prescribes, and records the history. [`check`] then judges the saved text with the same checkers
//! as `faultline history`.

use std::num::{NonZeroU16, NonZeroU64};

use faultline_check::isolation::Isolation;
use serde_json::{Value, json};

pub use faultline_check::history::Verdict;

pub use crate::workloads::{Topology, check, create, quote_big_integers};

/// One of Maelstrom's workloads (`doc/workloads.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Kind {
    /// A server that returns what it was sent.
    Echo,
    /// A generator of globally unique IDs.
    UniqueIds,
    /// Messages that must eventually reach every node.
    Broadcast,
    /// An eventually consistent counter that only grows.
    GCounter,
    /// An eventually consistent counter with increments and decrements.
    PnCounter,
    /// An eventually consistent set that only grows.
    GSet,
    /// A linearizable key-value store.
    LinKv,
    /// Append-only logs with offsets.
    Kafka,
    /// Transactions over read/write registers.
    TxnRwRegister,
    /// Transactions over append-only lists.
    TxnListAppend,
}

impl Kind {
    /// Returns the value of `--workload` that selects this workload.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Echo => "echo",
            Kind::UniqueIds => "unique-ids",
            Kind::Broadcast => "broadcast",
            Kind::GCounter => "g-counter",
            Kind::PnCounter => "pn-counter",
            Kind::GSet => "g-set",
            Kind::LinKv => "lin-kv",
            Kind::Kafka => "kafka",
            Kind::TxnRwRegister => "txn-rw-register",
            Kind::TxnListAppend => "txn-list-append",
        }
    }

    /// Returns `true` if the test ends by healing all faults, waiting for the nodes to converge, and running
    /// [`Workload::generate_final`].
    pub fn has_final_phase(self) -> bool {
        matches!(self, Kind::Broadcast | Kind::GCounter | Kind::PnCounter | Kind::GSet | Kind::Kafka)
    }
}

/// The settings of a workload, with Maelstrom's names and defaults.
#[derive(Clone, Debug, PartialEq, Eq, clap::Args)]
#[group(id = "workload-options")]
pub struct Options {
    /// The workload to run.
    #[arg(short = 'w', long = "workload", value_name = "NAME", default_value = "lin-kv")]
    pub kind: Kind,
    /// The neighbors that the broadcast workload suggests to each node.
    #[arg(long, default_value = "grid")]
    pub topology: Topology,
    /// The isolation levels that transactions must satisfy, separated by commas: read-uncommitted,
    /// read-committed, snapshot-isolation, serializable, strict-serializable, or another of Maelstrom's names.
    #[arg(long, value_name = "MODELS", value_delimiter = ',', value_parser = parse_model)]
    #[arg(default_value = "strict-serializable")]
    pub consistency_models: Vec<String>,
    /// The number of keys that transactions and kafka use at any time.
    #[arg(long, value_name = "COUNT", default_value = "10")]
    pub key_count: NonZeroU16,
    /// The maximum number of reads and writes in a transaction.
    #[arg(long, value_name = "COUNT", default_value = "4")]
    pub max_txn_length: NonZeroU16,
    /// The number of writes after which transactions and kafka replace a key with a new one.
    #[arg(long, value_name = "COUNT", default_value = "16")]
    pub max_writes_per_key: NonZeroU64,
}

fn parse_model(name: &str) -> Result<String, String> {
    let name = name.trim();
    let names = || Isolation::ALL.map(Isolation::name).join(", ");
    let known = Isolation::implied_by(name).map(|_| name.to_owned());
    known.ok_or_else(|| format!("expected a transactional consistency model, such as {}", names()))
}

impl Options {
    /// Returns the strongest level that the consistency models imply. Each level includes the weaker ones.
    pub fn isolation(&self) -> Isolation {
        let levels = self.consistency_models.iter().filter_map(|model| Isolation::implied_by(model));
        levels.max().unwrap_or(Isolation::StrictSerializable)
    }

    /// Returns the first line of the history, without a line break. It isn't a client operation, and it tells
    /// `faultline history` which isolation level to check.
    pub fn history_header(&self) -> String {
        let mut value = json!({ "workload": self.kind.name() });
        if matches!(self.kind, Kind::TxnRwRegister | Kind::TxnListAppend) {
            value["consistency-models"] = json!([self.isolation().name()]);
        }
        format!(
            r#"{{"index":0,"time":0,"type":"info","process":"nemesis","f":"start-test","value":{value}}}"#
        )
    }
}

/// A client operation, as its invocation appears in the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The history's `f` field, such as `read`.
    pub f: &'static str,
    /// The `value` of the invocation, and of a `fail` or `info` completion.
    pub value: Value,
    /// Whether the operation belongs to the final phase. Its entries must be marked `"final?": true`.
    pub is_final: bool,
}

impl Operation {
    /// Returns `true` if the operation has no effect, so that even a timeout is recorded as `fail`.
    pub fn is_read_only(&self) -> bool {
        matches!(self.f, "read" | "assign")
    }
}

/// The next step of an operation. Most operations are one request, but Kafka's take between zero and two.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Send this body, with a `msg_id` added, and pass the reply to [`Workload::resume`].
    Send(Value),
    /// The operation succeeded. This is the `value` of its `ok` entry.
    Done(Value),
}

/// The clients' side of a workload.
///
/// Clients are numbered from 0 and have at most one operation in progress. A client keeps its number when
/// an operation ends in a timeout or an `error` reply, which the runner handles.
pub trait Workload: Send {
    /// Returns a request that every node must acknowledge after `init`, and again after a restart.
    fn setup(&self) -> Option<Value> {
        None
    }

    /// Returns a client's next operation.
    fn generate(&mut self, client: usize) -> Operation;

    /// Returns a client's next operation in the final phase, or `None` once it has finished.
    fn generate_final(&mut self, _client: usize) -> Option<Operation> {
        None
    }

    /// Begins an operation.
    fn start(&mut self, client: usize, operation: &Operation) -> Step;

    /// Continues an operation, given the body of a reply whose type is the request's type plus `_ok`.
    ///
    /// # Errors
    ///
    /// Fails if the reply is malformed. The message is a lowercase clause that says what was expected.
    fn resume(&mut self, client: usize, operation: &Operation, reply: Value) -> Result<Step, String>;

    /// Notes that a client's operation was recorded as `info`, so it may still take effect.
    fn on_indeterminate(&mut self, _client: usize) {}
}

/// The result of checking a history. Texts are lowercase clauses, with operations in backticks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assessment {
    /// Only [`Verdict::Valid`] is a pass.
    pub verdict: Verdict,
    /// The verdict in the workload's own terms, such as "not linearizable".
    pub headline: String,
    /// The reason for the verdict.
    pub summary: String,
    /// The operations that show a violation and how they conflict, one per line of output.
    pub evidence: Vec<String>,
    /// Caveats that don't change the verdict.
    pub warnings: Vec<String>,
    /// The operations that show the violation, in invocation order. Empty unless the verdict is invalid.
    pub witnesses: Vec<Witness>,
    /// The index of the entry that best shows the violation, usually the completion of a wrong read.
    pub violation: Option<usize>,
    /// Measurements specific to the workload, as labels and formatted values.
    pub figures: Vec<(&'static str, String)>,
}

/// An operation's position in the history. An entry's index is its line number minus 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The index of the invocation.
    pub invocation: usize,
    /// The index of the completion, if there is one.
    pub completion: Option<usize>,
}
