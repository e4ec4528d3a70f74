//! Queries for the measurements ([`faultline_model::Cx::measure`]) and annotations
//! ([`faultline_model::Cx::annotate`]) recorded on a timeline.

use super::{Branch, Timeline};
use crate::{AnnotationRecord, Measurement};
use faultline_model::SortedMap;

impl Timeline {
    /// Returns the current branch's measurements up to the cursor, in event order. This replays nothing,
    /// so a chart can call it on every frame.
    pub fn measurements(&self) -> impl Iterator<Item = &Measurement> {
        self.collect_records(|branch| &branch.measurements, |measurement| measurement.event)
    }

    /// Returns the current branch's annotations up to the cursor, in event order, without replaying.
    pub fn annotations(&self) -> impl Iterator<Item = &AnnotationRecord> {
        self.collect_records(|branch| &branch.annotations, |record| record.event)
    }

    /// Collects records along the path from the root to the current branch. Each branch contributes the
    /// records up to the point where the next one forks.
    fn collect_records<'t, T: 't>(
        &'t self,
        records_of: impl Fn(&'t Branch) -> &'t [T],
        event_of: impl Fn(&T) -> u32,
    ) -> impl Iterator<Item = &'t T> {
        let mut parts = vec![];
        let (mut next, mut until) = (Some(self.current), self.cursor());
        while let Some(index) = next {
            let branch = &self.branches[index];
            let records = records_of(branch);
            parts.push(&records[..records.partition_point(|record| event_of(record) <= until)]);
            until = until.min(branch.base);
            next = branch.parent;
        }
        parts.into_iter().rev().flatten()
    }

    /// Groups [`Timeline::measurements`] by series name.
    pub fn series(&self) -> SortedMap<&'static str, Vec<&Measurement>> {
        let mut series = SortedMap::<_, Vec<_>>::new();
        for measurement in self.measurements() {
            series.entry(measurement.series).or_default().push(measurement);
        }
        series
    }
}
