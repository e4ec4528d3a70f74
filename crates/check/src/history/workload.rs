//! Recognizes which workload produced a history, and therefore which guarantee to check.

use std::collections::BTreeSet;

use faultline_i18n::tr;

use super::edn::Edn;
use super::error::{HistoryError, HistoryErrorKind, shorten};
use super::kafka;
use super::record::{Record, Recording, is_transaction};
use crate::isolation::DataType;
use crate::spec::Model;

/// A kind of test that Jepsen, Maelstrom, Porcupine or Elle runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Single operations on a linearizable object.
    Linearizable(Model),
    /// Transactions, checked for isolation anomalies.
    Transactions(DataType),
    /// An eventually consistent counter: Maelstrom's `g-counter` and `pn-counter`.
    Counter,
    /// An eventually consistent grow-only set: Maelstrom's `g-set`, and Jepsen's `set` and `set-full`.
    Set,
    /// Messages that must eventually reach every node.
    Broadcast,
    /// An ID generator that must never return the same ID twice.
    UniqueIds,
    /// A server that must return what it was sent.
    Echo,
    /// Append-only logs with offsets: Maelstrom's `kafka`.
    Kafka,
}

impl Workload {
    /// Every supported workload.
    pub const ALL: [Workload; 14] = [
        Workload::Linearizable(Model::Register),
        Workload::Linearizable(Model::CasRegister),
        Workload::Linearizable(Model::Kv),
        Workload::Linearizable(Model::Mutex),
        Workload::Linearizable(Model::Queue),
        Workload::Linearizable(Model::Set),
        Workload::Transactions(DataType::ListAppend),
        Workload::Transactions(DataType::RwRegister),
        Workload::Counter,
        Workload::Set,
        Workload::Broadcast,
        Workload::UniqueIds,
        Workload::Echo,
        Workload::Kafka,
    ];

    /// Returns the name used on the command line and in JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Workload::Linearizable(model) => model.name(),
            Workload::Transactions(DataType::ListAppend) => "list-append",
            Workload::Transactions(DataType::RwRegister) => "rw-register",
            Workload::Counter => "counter",
            Workload::Set => "set",
            Workload::Broadcast => "broadcast",
            Workload::UniqueIds => "unique-ids",
            Workload::Echo => "echo",
            Workload::Kafka => "kafka",
        }
    }

    /// Looks up a workload by its [name](Self::name), or by the name that Maelstrom or Jepsen uses.
    pub fn from_name(name: &str) -> Option<Workload> {
        let name = match name {
            "g-counter" | "pn-counter" => "counter",
            "g-set" | "set-full" => "set",
            "lin-kv" => "cas-register",
            "txn-list-append" => "list-append",
            "txn-rw-register" => "rw-register",
            other => other,
        };
        Workload::ALL.into_iter().find(|workload| workload.name() == name)
    }

    /// Returns a noun phrase that describes the workload.
    pub fn description(self) -> &'static str {
        match self {
            Workload::Linearizable(Model::Register) => tr!("read/write register"),
            Workload::Linearizable(Model::CasRegister) => tr!("compare-and-set register"),
            Workload::Linearizable(Model::Kv) => tr!("key-value store"),
            Workload::Linearizable(Model::Mutex) => tr!("mutex"),
            Workload::Linearizable(Model::Queue) => tr!("FIFO queue"),
            Workload::Linearizable(Model::Set) => tr!("strongly consistent set"),
            Workload::Transactions(DataType::ListAppend) => tr!("list-append transactions"),
            Workload::Transactions(DataType::RwRegister) => tr!("read/write register transactions"),
            Workload::Counter => tr!("eventually consistent counter"),
            Workload::Set => tr!("eventually consistent set"),
            Workload::Broadcast => tr!("broadcast"),
            Workload::UniqueIds => tr!("unique ID generation"),
            Workload::Echo => tr!("echo"),
            Workload::Kafka => tr!("Kafka-style log"),
        }
    }
}

fn unknown_workload(reason: impl Into<String>) -> HistoryError {
    HistoryErrorKind::UnknownWorkload(reason.into()).into()
}

/// Infers the workload from the operations' names and the types of their values. Ambiguous histories are
/// rejected, because checking the wrong guarantee could report a violation in a correct system.
pub(super) fn recognize(recording: &Recording<'_>) -> Result<Workload, HistoryError> {
    let records = &recording.records;
    if records.iter().all(|record| is_transaction(&record.call)) {
        return recognize_transactions(records);
    }
    let functions: BTreeSet<&str> = records.iter().map(Record::function).collect();
    let updates: BTreeSet<&str> =
        records.iter().filter(|record| !record.is_read()).map(Record::function).collect();
    let has_only = |names: &[&str]| functions.iter().all(|function| names.contains(function));
    let updates: Vec<&str> = updates.into_iter().collect();
    let reads = records.iter().filter(|record| record.is_read()).filter_map(Record::output);
    let reads: Vec<&Edn<'_>> = reads.filter(|value| **value != Edn::Nil).collect();
    let is_collection = |value: &&Edn<'_>| value.elements().is_some();
    Ok(match updates[..] {
        [] if !reads.is_empty() => return Err(unknown_workload(tr!("the history has reads but no updates"))),
        ["add"] if !records.iter().any(Record::is_ok) => {
            return Err(unknown_workload(tr!(
                "no operation succeeded, so this could be either a counter or a set"
            )));
        }
        ["add"] if reads.is_empty() => {
            return Err(unknown_workload(tr!(
                "no read returned a value, so this could be either a counter or a set"
            )));
        }
        ["add"] if reads.iter().all(is_collection) => Workload::Set,
        ["add"] if reads.iter().all(|value| matches!(value, Edn::Number(_))) => Workload::Counter,
        ["add"] => {
            return Err(unknown_workload(tr!("the reads are neither all numbers nor all collections")));
        }
        ["broadcast"] => Workload::Broadcast,
        _ if has_only(&["generate"]) => Workload::UniqueIds,
        _ if has_only(&["echo"]) => Workload::Echo,
        _ if has_only(&["acquire", "release", "lock", "unlock"]) => Workload::Linearizable(Model::Mutex),
        _ if has_only(&["enqueue", "dequeue"]) => Workload::Linearizable(Model::Queue),
        _ if has_only(&["read", "write", "get", "put", "cas", "append", "delete"]) => {
            Workload::Linearizable(recognize_register(records, &functions, &reads)?)
        }
        _ if has_only(&kafka::FUNCTIONS) => Workload::Kafka,
        _ if functions.contains("poll") || functions.contains("send") => {
            return Err(unknown_workload(tr!(
                "this looks like a Kafka-style log with transactions or subscriptions, which has no checker here"
            )));
        }
        _ if functions.contains("transfer") => {
            return Err(unknown_workload(tr!(
                "this looks like Jepsen's bank workload, which has no checker here"
            )));
        }
        _ if has_only(&[""]) => {
            return Err(unknown_workload(tr!("the entries have no f field to name their operations")));
        }
        _ => {
            let names = shorten(&functions.into_iter().collect::<Vec<_>>().join(", "));
            return Err(unknown_workload(tr!("no supported workload has these operations: {names}")));
        }
    })
}

fn recognize_register(
    records: &[Record<'_>],
    functions: &BTreeSet<&str>,
    reads: &[&Edn<'_>],
) -> Result<Model, HistoryError> {
    let is_compound = |value: &Edn<'_>| matches!(value, Edn::Map(_)) || value.elements().is_some();
    let inputs = |names: &'static [&str]| {
        records
            .iter()
            .filter(move |record| names.contains(&record.function()))
            .map(|record| &record.call.value)
    };
    // Many other workloads, such as long-fork, comments and multi-register, also call their operations
    // read and write.
    let writes_compound = inputs(&["write", "put"]).any(is_compound);
    let reads_compound = reads.iter().any(|value| is_compound(value));
    let reads_scalar = reads.iter().any(|value| !is_compound(value));
    let is_keyed_cas =
        |value: &Edn<'_>| matches!(value.as_list(), Some([key, Edn::List(_)]) if !is_compound(key));
    if inputs(&["read", "get"]).any(|value| matches!(value, Edn::List(_)))
        || reads_compound && !writes_compound
        || writes_compound && reads_scalar && !reads_compound
        || inputs(&["cas"]).any(is_keyed_cas)
    {
        return Err(unknown_workload(tr!("the reads and writes don't have the shape of a register's")));
    }
    let is_pair = |value: &Edn<'_>| matches!(value.as_list(), Some([_, _]));
    if writes_compound
        && inputs(&["write", "put"]).all(is_pair)
        && records.iter().all(|record| record.call.key.is_none())
    {
        return Err(unknown_workload(tr!(
            "the writes look like [key value] pairs, but the reads don't name a key"
        )));
    }
    let reads_empty_string = reads.iter().any(|value| value.canonical().is_empty());
    Ok(if reads_empty_string || ["get", "put", "append"].iter().any(|name| functions.contains(name)) {
        Model::Kv
    } else if functions.contains("cas") {
        Model::CasRegister
    } else {
        Model::Register
    })
}

fn recognize_transactions(records: &[Record<'_>]) -> Result<Workload, HistoryError> {
    let values = records.iter().flat_map(|record| record.output().into_iter().chain([&record.call.value]));
    let micro_ops = values.filter_map(Edn::as_list).flatten().filter_map(Edn::as_list);
    let (mut names, mut reads_list) = (BTreeSet::new(), false);
    for micro_op in micro_ops {
        names.extend(micro_op.first().and_then(Edn::name));
        reads_list |= matches!(micro_op.get(2), Some(Edn::List(_)));
    }
    names.remove("r");
    match names.into_iter().collect::<Vec<_>>()[..] {
        ["append"] => Ok(Workload::Transactions(DataType::ListAppend)),
        [] if reads_list => Ok(Workload::Transactions(DataType::ListAppend)),
        [] | ["w"] => Ok(Workload::Transactions(DataType::RwRegister)),
        ref names => {
            let names = shorten(&names.join(", "));
            Err(unknown_workload(tr!(
                "no supported workload has transactions with these operations: {names}"
            )))
        }
    }
}
