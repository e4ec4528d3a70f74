//! Interprets recorded operations as transactions.

use faultline_i18n::tr;

use super::{DataType, MicroOp, Outcome, Transaction, Transactions};
use crate::history::HistoryError;
use crate::history::edn::Edn;
use crate::history::entry::EntryType;
use crate::history::record::{Record, Recording};

impl Transactions {
    pub(crate) fn from_recording(
        recording: &Recording<'_>,
        data_type: DataType,
    ) -> Result<Transactions, HistoryError> {
        let list = recording.records.iter().map(|record| parse_transaction(record, data_type));
        Ok(Transactions { data_type, list: list.collect::<Result<_, _>>()?, events: recording.lines.len() })
    }
}

fn parse_transaction(record: &Record<'_>, data_type: DataType) -> Result<Transaction, HistoryError> {
    let entry = if record.is_ok() { record.last_entry() } else { &record.call };
    let ops = entry.value.as_list().filter(|_| matches!(record.function(), "txn" | ""));
    let ops = ops.and_then(|ops| ops.iter().map(|op| parse_op(op, data_type, record.is_ok())).collect());
    let Some(ops) = ops else {
        let example = match data_type {
            DataType::ListAppend => "[[:append 3 2] [:r 3 [1 2]]]",
            DataType::RwRegister => "[[:w 3 2] [:r 3 2]]",
        };
        return Err(HistoryError::invalid(entry.line, tr!("expected a transaction such as {example}")));
    };
    Ok(Transaction {
        process: entry.process.clone(),
        ops,
        outcome: match record.status() {
            EntryType::Ok => Outcome::Committed,
            EntryType::Fail => Outcome::Aborted,
            EntryType::Info | EntryType::Invoke => Outcome::Unknown,
        },
        invoked: record.invoked as usize - 1,
        committed: record.is_ok().then_some(record.last_event as usize - 1),
        line: entry.line,
    })
}

fn parse_op(op: &Edn<'_>, data_type: DataType, has_result: bool) -> Option<MicroOp> {
    let (name, key, value) = match op.as_list()? {
        [name, key] => (name, key, &Edn::Nil),
        [name, key, value] => (name, key, value),
        _ => return None,
    };
    let key = key.to_atom()?;
    Some(match (name.name()?, data_type) {
        ("append", DataType::ListAppend) | ("w", DataType::RwRegister) => {
            MicroOp::Write(key, value.to_atom()?)
        }
        ("r", _) if !has_result => MicroOp::Read(key, None),
        ("r", DataType::ListAppend) if *value != Edn::Nil => {
            MicroOp::Read(key, Some(value.as_list()?.iter().map(Edn::to_atom).collect::<Option<_>>()?))
        }
        ("r", _) => MicroOp::Read(key, Some(value.to_atom().into_iter().collect())),
        _ => return None,
    })
}
