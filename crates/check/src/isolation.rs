//! Checks transaction histories for isolation anomalies.
//!
//! Clients observe only values, so dependencies between transactions have to be inferred (Kingsbury and
//! Alvaro, *Elle: Inferring Isolation Anomalies from Experimental Observations*, VLDB 2020). Reading a list
//! of unique values reveals its whole version order. A register reveals much less, so some anomalies go
//! undetected, but every reported anomaly is real.

mod cycle;
mod infer;
mod parse;

use faultline_i18n::tr;
use serde::Serialize;

use crate::history::HistoryError;
use crate::history::record::Recording;
use crate::spec::Atom;

/// The type of object that transactions operate on. Each value may be written to a key only once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DataType {
    /// `[:append key value]` and `[:r key [values]]`.
    ListAppend,
    /// `[:w key value]` and `[:r key value]`.
    RwRegister,
}

/// A read or write within a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
enum MicroOp {
    Write(Atom, Atom),
    /// The key and the values read (at most one for a register), or `None` if the result is unknown.
    Read(Atom, Option<Vec<Atom>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Committed,
    Aborted,
    /// Treated as committed if another transaction observes one of its writes.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Transaction {
    process: Atom,
    ops: Vec<MicroOp>,
    outcome: Outcome,
    /// The 0-based event numbers of the invocation and the acknowledged commit.
    invoked: usize,
    committed: Option<usize>,
    /// The line of the successful completion, or else of the invocation.
    line: u32,
}

/// A history of transactions.
#[derive(Clone, Debug)]
pub struct Transactions {
    data_type: DataType,
    list: Vec<Transaction>,
    events: usize,
}

/// An isolation level, from weakest to strongest (Adya, *Weak Consistency*, 1999).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Isolation {
    /// Forbids write cycles (G0).
    ReadUncommitted,
    /// Also forbids aborted reads, intermediate reads and circular information flow (G1).
    ReadCommitted,
    /// Also forbids lost updates, and cycles in which no two anti-dependencies are adjacent (Cerone and
    /// Gotsman, *Analysing Snapshot Isolation*, 2016).
    SnapshotIsolation,
    /// Forbids all dependency cycles.
    Serializable,
    /// Also requires the serial order to respect real time.
    StrictSerializable,
}

impl Isolation {
    /// Every level, from weakest to strongest.
    pub const ALL: [Isolation; 5] = [
        Isolation::ReadUncommitted,
        Isolation::ReadCommitted,
        Isolation::SnapshotIsolation,
        Isolation::Serializable,
        Isolation::StrictSerializable,
    ];

    /// Returns the name that Elle and Maelstrom use.
    pub fn name(self) -> &'static str {
        match self {
            Isolation::ReadUncommitted => "read-uncommitted",
            Isolation::ReadCommitted => "read-committed",
            Isolation::SnapshotIsolation => "snapshot-isolation",
            Isolation::Serializable => "serializable",
            Isolation::StrictSerializable => "strict-serializable",
        }
    }

    /// Looks up a level by its [name](Self::name).
    pub fn from_name(name: &str) -> Option<Isolation> {
        Isolation::ALL.into_iter().find(|level| level.name() == name)
    }

    /// Returns the strongest level that one of Elle's consistency models implies, so that checking it never
    /// reports an anomaly that the model permits. Returns `None` if the model is unknown or isn't transactional.
    pub fn implied_by(model: &str) -> Option<Isolation> {
        if matches!(model, "strong-serializable" | "PL-SS") {
            return Some(Isolation::StrictSerializable);
        }
        // These prefixes add session or real-time order to a level.
        Some(match model.trim_start_matches("strong-").trim_start_matches("session-") {
            "PL-1" => Isolation::ReadUncommitted,
            "PL-2"
            | "cursor-stability"
            | "monotonic-view"
            | "monotonic-atomic-view"
            | "monotonic-snapshot-read"
            | "consistent-view"
            | "forward-consistent-view"
            | "read-atomic"
            | "update-atomic"
            | "causal-cerone"
            | "prefix"
            | "parallel-snapshot-isolation"
            | "update-serializable"
            | "view-serializable" => Isolation::ReadCommitted,
            "PL-SI" => Isolation::SnapshotIsolation,
            // Adya's repeatable read differs from serializability only in predicate reads.
            "PL-3" | "conflict-serializable" | "PL-2.99" | "repeatable-read" => Isolation::Serializable,
            other => return Isolation::from_name(other),
        })
    }

    /// Returns the level's display name, such as "strictly serializable".
    pub fn description(self) -> &'static str {
        match self {
            Isolation::ReadUncommitted => tr!("read uncommitted"),
            Isolation::ReadCommitted => tr!("read committed"),
            Isolation::SnapshotIsolation => tr!("snapshot isolation"),
            Isolation::Serializable => tr!("serializable"),
            Isolation::StrictSerializable => tr!("strictly serializable"),
        }
    }
}

/// A violation of an isolation level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Anomaly {
    /// Elle's name for the anomaly, such as "G-single".
    pub name: String,
    /// A short definition of that name.
    pub meaning: &'static str,
    /// The weakest level that forbids the anomaly. No anomaly was found at any weaker level.
    pub violates: Isolation,
    /// A description of each transaction involved, with its line number.
    pub transactions: Vec<String>,
    /// The position of each of those transactions in the history, in invocation order from 0.
    #[serde(skip)]
    pub indices: Vec<usize>,
    /// The explanation. For a cycle, there is one entry per edge.
    #[serde(rename = "because")]
    pub reasons: Vec<String>,
}

impl Transactions {
    /// Parses entries such as `{:type :ok, :f :txn, :value [[:append 3 2] [:r 3 [1 2]]]}`, in any syntax that
    /// [`crate::history::History::parse`] accepts.
    ///
    /// # Errors
    ///
    /// Fails if the text is malformed or contains anything other than transactions on `data_type`.
    pub fn parse(text: &str, data_type: DataType) -> Result<Transactions, HistoryError> {
        Transactions::from_recording(&Recording::parse(text)?, data_type)
    }

    /// Returns the most severe anomaly that `isolation` forbids, if one can be inferred.
    ///
    /// # Errors
    ///
    /// Fails if the same value is written to a key twice, which makes dependencies ambiguous.
    pub fn check(&self, isolation: Isolation) -> Result<Option<Anomaly>, HistoryError> {
        for level in Isolation::ALL.into_iter().filter(|level| *level <= isolation) {
            let anomaly = match infer::dependencies(self, level)? {
                Ok(edges) => cycle::find(self, &edges, level),
                Err(anomaly) => Some(anomaly),
            };
            if let Some(anomaly) = anomaly {
                return Ok(Some(Anomaly { violates: level, ..anomaly }));
            }
        }
        Ok(None)
    }

    /// If no transaction writes 0 to a register, treats reads of 0 as reads of the empty state. Returns `true`
    /// if there were any. Go's maps return 0 for a missing key, and Elle accepts programs that pass that on.
    pub(crate) fn treat_zero_as_empty(&mut self) -> bool {
        let mut ops = self.list.iter().flat_map(|transaction| &transaction.ops);
        let writes_zero = ops.any(|op| matches!(op, MicroOp::Write(_, value) if &**value == "0"));
        if writes_zero || self.data_type != DataType::RwRegister {
            return false;
        }
        let mut reads_zero = false;
        for op in self.list.iter_mut().flat_map(|transaction| &mut transaction.ops) {
            if let MicroOp::Read(_, Some(values)) = op {
                reads_zero |= values.pop_if(|value| &**value == "0").is_some();
            }
        }
        reads_zero
    }

    fn describe(&self, index: usize) -> String {
        let Transaction { process, ops, line, .. } = &self.list[index];
        let ops = ops.iter().map(|op| self.describe_op(op)).collect::<Vec<_>>().join(", ");
        if process.is_empty() {
            tr!("line {line}: {ops}")
        } else {
            tr!("line {line}, process {process}: {ops}")
        }
    }

    fn describe_op(&self, op: &MicroOp) -> String {
        match (op, self.data_type) {
            (MicroOp::Write(key, value), DataType::ListAppend) => format!("append {value} to {key}"),
            (MicroOp::Write(key, value), DataType::RwRegister) => format!("write {key}={value}"),
            (MicroOp::Read(key, None), _) => format!("read {key}"),
            (MicroOp::Read(key, Some(values)), DataType::ListAppend) => {
                format!("read {key} = [{}]", values.join(" "))
            }
            (MicroOp::Read(key, Some(values)), DataType::RwRegister) => {
                format!("read {key} = {}", values.first().map_or("nil", |value| &**value))
            }
        }
    }
}
