//! Measures how far reads lag behind acknowledged writes.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::history::{History, Outcome};
use crate::spec::{Atom, Command, Output};

/// A read that missed a write acknowledged before the read started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StaleRead {
    /// The read's index in [`History::operations`].
    pub read: usize,
    /// The index of the newest write that the read missed.
    pub missed: usize,
    /// The number of writes that the read missed. These started after the returned value's write finished,
    /// and finished before the read started.
    pub versions_behind: u32,
}

/// Returns every stale read in invocation order.
///
/// Each value must be written only once. Reads of values that were never written, or whose write may still be
/// in progress, are not reported.
pub fn stale_reads(history: &History) -> Vec<StaleRead> {
    let operations = history.operations();
    let mut writes: BTreeMap<&Atom, Vec<usize>> = BTreeMap::new();
    for (index, operation) in operations.iter().enumerate() {
        let may_have_written = matches!(operation.call.command, Command::Write(_) | Command::Cas(..))
            && !matches!(operation.outcome, Outcome::Failed | Outcome::Returned(Output::Mismatch));
        if may_have_written {
            writes.entry(&operation.call.key).or_default().push(index);
        }
    }
    let mut stale = vec![];
    for (read, operation) in operations.iter().enumerate() {
        let (Command::Read, Some(Output::Value(value))) = (&operation.call.command, operation.result())
        else {
            continue;
        };
        let writes = writes.get(&operation.call.key).map_or(&[][..], Vec::as_slice);
        let wrote_value = |index: &usize| match &operations[*index].call.command {
            Command::Write(written) | Command::Cas(_, written) => Some(written) == value.as_ref(),
            _ => false,
        };
        let source = writes.iter().copied().find(wrote_value);
        if value.as_ref().is_some_and(|value| !value.is_empty()) && source.is_none() {
            continue;
        }
        let is_missed = |&index: &usize| {
            operations[index].precedes(operation)
                && source.is_none_or(|source| operations[source].precedes(&operations[index]))
        };
        let missed_writes: Vec<usize> = writes.iter().copied().filter(is_missed).collect();
        if let Some(&missed) = missed_writes.iter().max_by_key(|&&index| operations[index].returned) {
            stale.push(StaleRead { read, missed, versions_behind: missed_writes.len() as u32 });
        }
    }
    stale
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_log(lines: &[&str]) -> History {
        let text: Vec<String> = lines.iter().map(|line| format!("INFO  jepsen.util - {line}")).collect();
        History::parse(&text.join("\n")).expect("the log should parse")
    }

    #[test]
    fn counts_missed_acknowledged_writes() {
        let history = parse_log(&[
            "0 :invoke :write 1",
            "0 :ok :write 1",
            "0 :invoke :write 2",
            "0 :ok :write 2",
            "1 :invoke :read nil",
            "0 :invoke :write 3",
            "0 :ok :write 3",
            "1 :ok :read 1",
            "2 :invoke :read nil",
            "2 :ok :read 3",
        ]);
        // The third write is concurrent with the read, so it doesn't count as missed.
        assert_eq!(stale_reads(&history), [StaleRead { read: 2, missed: 1, versions_behind: 1 }]);
    }

    #[test]
    fn empty_read_misses_every_acknowledged_write() {
        let history = parse_log(&[
            "0 :invoke :write 1",
            "0 :ok :write 1",
            "0 :invoke :write 2",
            "0 :ok :write 2",
            "1 :invoke :read nil",
            "1 :ok :read nil",
        ]);
        assert_eq!(stale_reads(&history), [StaleRead { read: 2, missed: 1, versions_behind: 2 }]);
    }

    #[test]
    fn indeterminate_write_causes_no_staleness() {
        let history = parse_log(&[
            "0 :invoke :write 1",
            "0 :info :write 1",
            "1 :invoke :read nil",
            "1 :ok :read nil",
            "2 :invoke :read nil",
            "2 :ok :read 1",
        ]);
        assert_eq!(stale_reads(&history), []);
    }
}
