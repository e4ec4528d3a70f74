//! Availability, staleness and latency as experienced by a run's clients.

use faultline_model::{Duration, Time};
use faultline_sim::Operation;

use crate::history::{History, HistoryError};
use crate::staleness::stale_reads;

/// Summary statistics for a run's client operations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClientStats {
    /// The number of operations invoked.
    pub invoked: u32,
    /// The number of operations that succeeded. Failed and indeterminate operations don't count.
    pub succeeded: u32,
    /// The number of reads that missed a write acknowledged before they started.
    pub stale_reads: u32,
    /// The mean latency of the successful operations, or `None` if there were none.
    pub mean_latency: Option<Duration>,
}

impl ClientStats {
    /// Summarizes the operations invoked at or after `since`. Staleness is measured against all operations.
    ///
    /// # Errors
    ///
    /// Fails if the operations don't form a valid register history.
    pub fn from_operations(operations: &[Operation], since: Time) -> Result<ClientStats, HistoryError> {
        let stale = stale_reads(&History::from_run(operations)?);
        let is_included = |operation: &Operation| operation.invoked >= since;
        let successful = operations.iter().filter(|&op| is_included(op) && !op.failed);
        let latencies: Vec<u64> =
            successful.filter_map(|op| Some(op.returned?.since(op.invoked).0)).collect();
        Ok(ClientStats {
            invoked: operations.iter().filter(|op| is_included(op)).count() as u32,
            succeeded: latencies.len() as u32,
            stale_reads: stale.iter().filter(|stale| is_included(&operations[stale.read])).count() as u32,
            mean_latency: latencies.iter().sum::<u64>().checked_div(latencies.len() as u64).map(Duration),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn operation(call: &str, result: Option<&str>, start: u64, end: u64) -> Operation {
        Operation {
            process: format!("at {start}"),
            call: call.to_owned(),
            result: result.map(str::to_owned),
            failed: result == Some("unavailable"),
            invoked: Time(start),
            invoked_event: start as u32,
            returned: result.map(|_| Time(end)),
            returned_event: result.map(|_| end as u32),
        }
    }

    #[test]
    fn counts_recent_operations_against_full_history() {
        let operations = [
            operation("write x=8", Some("ok"), 1, 2),
            operation("write x=7", Some("ok"), 10, 14),
            operation("read x", Some("8"), 20, 22),
            operation("read x", Some("7"), 30, 33),
            operation("read x", None, 40, 0),
            operation("read x", Some("unavailable"), 50, 90),
        ];
        let expected =
            ClientStats { invoked: 5, succeeded: 3, stale_reads: 1, mean_latency: Some(Duration(3)) };
        assert_eq!(ClientStats::from_operations(&operations, Time(10)), Ok(expected));
        assert_eq!(
            ClientStats::from_operations(&operations, Time(35)),
            Ok(ClientStats { invoked: 2, ..ClientStats::default() })
        );
    }

    #[test]
    fn rejects_non_register_operations() {
        assert!(
            ClientStats::from_operations(&[operation("transfer 5 from a to b", Some("ok"), 1, 2)], Time(0))
                .is_err()
        );
    }
}
