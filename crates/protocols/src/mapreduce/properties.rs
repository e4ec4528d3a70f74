//! The guarantees that the job ends, and that its output matches a sequential run.

use faultline_model::prelude::*;

use super::{COORDINATOR, Coordinator, FILE_SYSTEM, FileSystem, Global, Knobs, MapReduce, word_count};

pub(super) fn all() -> Vec<Property<MapReduce>> {
    let source = "MapReduce §3.3";
    vec![
        Property::always("output-once", "No word appears in the output twice", source, check_output_once)
            .checker(Checker::ExactlyOnce),
        Property::always(
            "matches-sequential",
            "Every count in the output matches a sequential run",
            source,
            check_matches_sequential,
        ),
        Property::eventually("job-finishes", "The job finishes", source, |global| {
            match &coordinator_and_files(global).0.failure {
                Some(failure) => violation(failure.describe(), &[COORDINATOR]),
                None => check_job_ends(global),
            }
        })
        .checker(Checker::Liveness),
        Property::eventually(
            "job-ends",
            "The job finishes or fails",
            "Hadoop, task failures",
            check_job_ends,
        )
        .checker(Checker::Liveness),
    ]
}

pub(super) fn coordinator_and_files<'a>(global: &Global<'a>) -> (&'a Coordinator, &'a FileSystem) {
    match ((global.node)(COORDINATOR).0, (global.node)(FILE_SYSTEM).0) {
        (MapReduce::Coordinator(coordinator), MapReduce::FileSystem(files)) => (coordinator, files),
        _ => unreachable!("the cast starts with the coordinator and the file system"),
    }
}

pub(super) fn sequential_counts(knobs: &Knobs) -> SortedMap<Symbol, u32> {
    knobs.text.count_sequentially(knobs.split_count())
}

fn check_job_ends(global: &Global<'_>) -> Verdict {
    if coordinator_and_files(global).0.has_ended() {
        return Ok(());
    }
    violation(tr!("some reduce tasks aren't done"), &[COORDINATOR])
}

fn check_output_once(global: &Global<'_>) -> Verdict {
    let mut seen = SortedSet::new();
    match coordinator_and_files(global).1.records().find(|(word, _)| !seen.insert(word)) {
        Some((word, _)) => {
            violation(tr!("“{word}” appears in the output twice", word = word), &[FILE_SYSTEM])
        }
        None => Ok(()),
    }
}

/// Checks each output file as soon as it exists, and requires all of them once the job has finished.
pub(super) fn check_matches_sequential(global: &Global<'_>) -> Verdict {
    let (coordinator, file_system) = coordinator_and_files(global);
    if file_system.files.is_empty() && !coordinator.is_finished() {
        return Ok(());
    }
    let counts = file_system.totals();
    for (word, expected) in sequential_counts(global.params) {
        let partition = word_count::partition(&word, global.params.partition_count());
        let count = counts.get(&word).copied().unwrap_or(0);
        if count != expected && (coordinator.is_finished() || file_system.files.contains_key(&partition)) {
            let reason = tr!("the count for “{word}” is {count}, but should be {expected}", word = word);
            return violation(reason, &[FILE_SYSTEM]);
        }
    }
    Ok(())
}
