//! Checks the runs plotted on the summary map, the end-of-lesson chart of answered requests and stale reads.

use faultline_check::client_stats::ClientStats;
use faultline_course::Lesson;
use faultline_player::prepare::{PreparedRun, prepare_dial};

use super::execution::scripted_runs;

/// Checks that each run of a step has a label and at least one client request to evaluate.
pub(super) fn check_summary_map(lesson: &Lesson, index: usize) -> Result<String, String> {
    let step = &lesson.steps[index];
    if step.summary_labels.len() != step.run_count() {
        return Err(format!("expected {} labels, found {}", step.run_count(), step.summary_labels.len()));
    }
    let values = step.dial.iter().flat_map(|dial| 0..dial.values.len());
    let dial_runs = values.filter_map(|value| prepare_dial(lesson, index, value));
    let dial_runs = dial_runs.map(|run| run.map(|(run, _)| run).map_err(|error| error.to_string()));
    let runs = dial_runs.chain(scripted_runs(lesson, index));
    let describe_point = |(name, run): (&String, Result<PreparedRun, String>)| {
        let PreparedRun { mut timeline, outcome, .. } = run?;
        let start_time = timeline.world().now();
        timeline.seek(outcome.unwrap_or(timeline.len()));
        let stats = ClientStats::from_operations(&timeline.world().history(), start_time)
            .map_err(|error| error.to_string())?;
        let ClientStats { invoked, succeeded, stale_reads, .. } = stats;
        if invoked == 0 {
            Err(format!("“{name}” has no client requests"))
        } else {
            Ok(format!("{name}: {succeeded} of {invoked} answered, {stale_reads} stale"))
        }
    };
    Ok(step.summary_labels.iter().zip(runs).map(describe_point).collect::<Result<Vec<_>, _>>()?.join("; "))
}
