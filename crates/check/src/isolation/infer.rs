//! Infers dependencies between transactions from the values they observed (Elle, §4).

use std::collections::{BTreeMap, BTreeSet};

use faultline_i18n::tr;

use super::{Anomaly, DataType, Isolation, MicroOp, Outcome, Transactions};
use crate::history::HistoryError;
use crate::spec::Atom;
use crate::transactions::Dependency;

/// The maximum number of anti-dependency edges per read. Omitting edges can hide an anomaly but never invents
/// one.
const MAX_FAN_OUT: usize = 64;

/// A dependency: the source transaction must precede `to`.
#[derive(Clone, Debug)]
pub(super) struct Edge {
    pub to: usize,
    pub kind: Dependency,
    /// The key and value that explain the dependency.
    pub key: Atom,
    pub value: Atom,
}

/// The outgoing edges of each transaction.
pub(super) type Edges = Vec<Vec<Edge>>;

/// The transaction that wrote a value, and whether this was its final write to the key.
#[derive(Clone, Copy)]
struct Write {
    writer: usize,
    is_final: bool,
}

/// The writes and reads of one key.
#[derive(Default)]
struct KeyHistory {
    writes: BTreeMap<Atom, Write>,
    /// The longest list that was read, which gives the version order.
    order: Vec<Atom>,
    /// The transaction that read `order`.
    longest_reader: usize,
    /// The external reads: the reader, the values written by others, and whether the reader then wrote the
    /// key.
    reads: Vec<(usize, Vec<Atom>, bool)>,
}

type Keys = BTreeMap<Atom, KeyHistory>;

/// Infers the dependency graph, or returns a non-cycle anomaly that `level` forbids.
pub(super) fn dependencies(
    txns: &Transactions,
    level: Isolation,
) -> Result<Result<Edges, Anomaly>, HistoryError> {
    let mut keys = index_writes(txns)?;
    for index in 0..txns.list.len() {
        // Weaker levels allow non-repeatable reads.
        if let Some(anomaly) =
            index_reads(txns, index, &mut keys).filter(|_| level >= Isolation::SnapshotIsolation)
        {
            return Ok(Err(anomaly));
        }
    }
    let mut edges: Edges = vec![vec![]; txns.list.len()];
    for (name, key) in &keys {
        if let Some(anomaly) = key
            .reads
            .iter()
            .find_map(|(reader, values, _)| key.check_read(txns, name, *reader, values, level))
        {
            return Ok(Err(anomaly));
        }
        if let Some(anomaly) =
            key.find_lost_update(txns, name).filter(|_| level >= Isolation::SnapshotIsolation)
        {
            return Ok(Err(anomaly));
        }
        let mut add = |from: usize, value: &Atom, to: usize, kind| {
            // Aborted writes can be observed at read uncommitted, but they aren't part of any order.
            if from != to && [from, to].iter().all(|&index| txns.list[index].outcome != Outcome::Aborted) {
                edges[from].push(Edge { to, kind, key: name.clone(), value: value.clone() });
            }
        };
        match txns.data_type {
            // Read uncommitted allows reads to disagree, and then there is no version order to use.
            DataType::ListAppend if key.reads.iter().any(|(_, values, _)| !key.order.starts_with(values)) => {
            }
            DataType::ListAppend => key.add_list_edges(txns, &mut add),
            DataType::RwRegister => key.add_register_edges(txns, name, level, &mut add),
        }
    }
    Ok(Ok(edges))
}

fn anomaly(
    txns: &Transactions,
    name: &str,
    meaning: &'static str,
    indices: &[usize],
    reason: String,
) -> Anomaly {
    Anomaly {
        name: name.to_owned(),
        meaning,
        violates: Isolation::ReadUncommitted,
        transactions: indices.iter().map(|&index| txns.describe(index)).collect(),
        indices: indices.to_vec(),
        reasons: vec![reason],
    }
}

fn index_writes(txns: &Transactions) -> Result<Keys, HistoryError> {
    let mut keys = Keys::new();
    for (writer, transaction) in txns.list.iter().enumerate() {
        let mut last: BTreeMap<&Atom, &Atom> = BTreeMap::new();
        for op in &transaction.ops {
            let MicroOp::Write(key, value) = op else { continue };
            let writes = &mut keys.entry(key.clone()).or_default().writes;
            if let Some(first) = writes.insert(value.clone(), Write { writer, is_final: true }) {
                let line = txns.list[first.writer].line;
                let message =
                    tr!("{value} was already written to {key} on line {line}; written values must be unique");
                return Err(HistoryError::invalid(transaction.line, message));
            }
            if let Some(write) = last.insert(key, value).and_then(|previous| writes.get_mut(previous)) {
                write.is_final = false;
            }
        }
    }
    Ok(keys)
}

/// Records a transaction's external reads. Returns an anomaly if it's internally inconsistent.
fn index_reads(txns: &Transactions, index: usize, keys: &mut Keys) -> Option<Anomaly> {
    let transaction = &txns.list[index];
    if transaction.outcome != Outcome::Committed {
        return None;
    }
    let mut internal = None;
    let is_list = txns.data_type == DataType::ListAppend;
    // The transaction's own writes to each key so far, and the value that its next read should return.
    let mut own_writes: BTreeMap<&Atom, Vec<Atom>> = BTreeMap::new();
    let mut expected: BTreeMap<&Atom, Vec<Atom>> = BTreeMap::new();
    for (position, op) in transaction.ops.iter().enumerate() {
        let (key_name, values) = match op {
            MicroOp::Write(key, value) => {
                let own_writes = own_writes.entry(key).or_default();
                if !is_list {
                    own_writes.clear();
                    expected.insert(key, vec![]);
                }
                own_writes.push(value.clone());
                expected.entry(key).and_modify(|expected| expected.push(value.clone()));
                continue;
            }
            MicroOp::Read(_, None) => continue,
            MicroOp::Read(key, Some(values)) => (key, values),
        };
        let own_writes = own_writes.get(key_name).map(Vec::as_slice).unwrap_or_default();
        if expected.get(key_name).is_some_and(|expected| expected != values) || !values.ends_with(own_writes)
        {
            let reason =
                tr!("`{read}` contradicts T1's earlier reads or writes", read = txns.describe_op(op));
            let meaning = tr!("a transaction is inconsistent with itself");
            internal.get_or_insert_with(|| anomaly(txns, "internal", meaning, &[index], reason));
            if !values.ends_with(own_writes) {
                continue;
            }
        }
        let external = &values[..values.len() - own_writes.len()];
        let then_writes = transaction.ops[position..]
            .iter()
            .any(|op| matches!(op, MicroOp::Write(key, _) if key == key_name));
        let key = keys.entry(key_name.clone()).or_default();
        if is_list || own_writes.is_empty() {
            key.reads.push((index, external.to_vec(), then_writes));
        }
        if is_list && values.len() > key.order.len() {
            key.order.clone_from(values);
            key.longest_reader = index;
        }
        expected.insert(key_name, values.clone());
    }
    internal
}

/// Adds an edge, given its source, the value that explains it, its target and its kind.
type AddEdge<'a> = &'a mut dyn FnMut(usize, &Atom, usize, Dependency);

impl KeyHistory {
    /// Checks that a read returned only committed values, in an order consistent with all other reads.
    fn check_read(
        &self,
        txns: &Transactions,
        key: &Atom,
        reader: usize,
        values: &[Atom],
        level: Isolation,
    ) -> Option<Anomaly> {
        let report =
            |name, meaning, indices: &[usize], reason| Some(anomaly(txns, name, meaning, indices, reason));
        let forbids_dirty_reads = level >= Isolation::ReadCommitted;
        let mut distinct = BTreeSet::new();
        for value in values {
            let Some(write) = self.writes.get(value) else {
                let reason = tr!("T1 read {value} from key {key}, but no transaction wrote it");
                return report(
                    "garbage-read",
                    tr!("a read of a value that was never written"),
                    &[reader],
                    reason,
                );
            };
            if !distinct.insert(value) {
                let reason = tr!("T1 read {value} from key {key} twice, but it was appended only once");
                return report(
                    "duplicate-elements",
                    tr!("an append that took effect twice"),
                    &[reader],
                    reason,
                );
            }
            if forbids_dirty_reads && txns.list[write.writer].outcome == Outcome::Aborted {
                let reason = tr!("T1 read {value} from key {key}, but its writer T2 aborted");
                return report("G1a", tr!("aborted read"), &[reader, write.writer], reason);
            }
            if forbids_dirty_reads && write.writer == reader {
                let reason = tr!("T1 read {value} from key {key} before writing it");
                return report(
                    "future-read",
                    tr!("a read of the transaction's own later write"),
                    &[reader],
                    reason,
                );
            }
        }
        if forbids_dirty_reads && txns.data_type == DataType::ListAppend && !self.order.starts_with(values) {
            let reason = tr!("neither read of key {key} is a prefix of the other");
            let meaning = tr!("reads disagree about the order of a list");
            return report("incompatible-order", meaning, &[self.longest_reader, reader], reason);
        }
        let value = values.last()?;
        let write = self.writes[value];
        if forbids_dirty_reads && !write.is_final {
            let reason = tr!("T1 read {value} from key {key}, which wasn't T2's final write to it");
            return report("G1b", tr!("intermediate read"), &[reader, write.writer], reason);
        }
        None
    }

    /// Finds two transactions that read the same version and then both wrote the key.
    fn find_lost_update(&self, txns: &Transactions, key: &Atom) -> Option<Anomaly> {
        let mut updaters = BTreeMap::new();
        self.reads.iter().filter(|(_, _, then_writes)| *then_writes).find_map(|(reader, values, _)| {
            let first = *updaters.entry(values.last()).or_insert(*reader);
            (first != *reader).then(|| {
                let reason = tr!("T1 and T2 read the same version of key {key}, and then both wrote to it");
                anomaly(
                    txns,
                    "lost-update",
                    tr!("concurrent updates both committed"),
                    &[first, *reader],
                    reason,
                )
            })
        })
    }

    fn writer(&self, value: &Atom) -> usize {
        self.writes[value].writer
    }

    /// Returns the committed writes that don't appear in `order`.
    fn unobserved<'k>(&'k self, txns: &'k Transactions) -> impl Iterator<Item = (&'k Atom, usize)> + 'k {
        let observed: BTreeSet<&Atom> = self.order.iter().collect();
        let committed = |write: &Write| txns.list[write.writer].outcome == Outcome::Committed;
        let unobserved =
            self.writes.iter().filter(move |(value, write)| !observed.contains(value) && committed(write));
        unobserved.map(|(value, write)| (value, write.writer)).take(MAX_FAN_OUT)
    }

    /// Adds the edges implied by a list's version order. Unobserved appends come after all observed ones.
    fn add_list_edges(&self, txns: &Transactions, add: AddEdge<'_>) {
        let unobserved: Vec<(&Atom, usize)> = self.unobserved(txns).collect();
        for pair in self.order.windows(2) {
            add(self.writer(&pair[0]), &pair[1], self.writer(&pair[1]), Dependency::WriteWrite);
        }
        if let Some(last) = self.order.last() {
            unobserved
                .iter()
                .for_each(|&(value, writer)| add(self.writer(last), value, writer, Dependency::WriteWrite));
        }
        for (reader, values, _) in &self.reads {
            if let Some(value) = values.last() {
                add(self.writer(value), value, *reader, Dependency::WriteRead);
            }
            match self.order[values.len()..].iter().find(|value| self.writer(value) != *reader) {
                Some(next) => add(*reader, next, self.writer(next), Dependency::ReadWrite),
                None => unobserved
                    .iter()
                    .for_each(|&(value, writer)| add(*reader, value, writer, Dependency::ReadWrite)),
            }
        }
    }

    /// Adds the edges implied by a register: the empty state precedes every write, and a transaction that
    /// reads and then writes a key installs the next version.
    fn add_register_edges(&self, txns: &Transactions, name: &Atom, level: Isolation, add: AddEdge<'_>) {
        let mut successors: BTreeMap<Option<&Atom>, Vec<(&Atom, usize)>> = BTreeMap::new();
        let committed_writes: Vec<(&Atom, usize)> = self.unobserved(txns).collect();
        for (reader, values, then_writes) in &self.reads {
            let final_write = txns.list[*reader].ops.iter().rev().find_map(|op| match op {
                MicroOp::Write(key, value) if key == name => Some(value),
                _ => None,
            });
            if let Some(value) = final_write.filter(|_| *then_writes) {
                successors.entry(values.last()).or_default().push((value, *reader));
            }
        }
        for (reader, values, _) in &self.reads {
            let read = values.last();
            if let Some(value) = read {
                add(self.writer(value), value, *reader, Dependency::WriteRead);
            }
            let later = successors.get(&read).into_iter().flatten().take(MAX_FAN_OUT);
            let later = later.chain(committed_writes.iter().filter(|_| read.is_none()));
            later.for_each(|&(value, writer)| add(*reader, value, writer, Dependency::ReadWrite));
        }
        if level == Isolation::StrictSerializable {
            self.add_real_time_edges(txns, add);
        }
    }

    /// Adds the anti-dependencies that real time implies: a write that begins after another has committed
    /// installs a later version. The one that commits first is enough to expose a stale read.
    fn add_real_time_edges(&self, txns: &Transactions, add: AddEdge<'_>) {
        let final_writes = self.writes.iter().filter(|(_, write)| write.is_final);
        let mut writes: Vec<_> = final_writes
            .filter_map(|(value, write)| {
                Some((txns.list[write.writer].invoked, (txns.list[write.writer].committed?, value)))
            })
            .collect();
        writes.sort_unstable();
        // Turn each entry into the earliest commit among the writes invoked from then on.
        for index in (1..writes.len()).rev() {
            writes[index - 1].1 = writes[index - 1].1.min(writes[index].1);
        }
        for (reader, values, _) in &self.reads {
            let Some(commit) = values.last().and_then(|value| txns.list[self.writer(value)].committed) else {
                continue;
            };
            if let Some((_, (_, next))) = writes.get(writes.partition_point(|(invoked, _)| *invoked < commit))
            {
                add(*reader, next, self.writer(next), Dependency::ReadWrite);
            }
        }
    }
}
