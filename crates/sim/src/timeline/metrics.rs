//! Queries for the measurements ([`faultline_model::Cx::measure`]) and annotations
//! ([`faultline_model::Cx::annotate`]) recorded on a timeline.

use super::{Branch, Timeline};
use crate::{AnnotationRecord, Measurement};

impl Timeline {
    /// Returns the current branch's measurements from [`Timeline::start`] to the cursor, in event order. This
    /// replays nothing, so a chart can call it on every frame.
    pub fn measurements(&self) -> impl Iterator<Item = &Measurement> {
        self.measurements_until(self.cursor())
    }

    pub(super) fn measurements_until(&self, until: u32) -> impl Iterator<Item = &Measurement> {
        self.collect_records(until, |branch| &branch.measurements, |measurement| measurement.event)
    }

    /// Returns the current branch's annotations in the same way as [`Timeline::measurements`].
    pub fn annotations(&self) -> impl Iterator<Item = &AnnotationRecord> {
        self.annotations_until(self.cursor())
    }

    pub(super) fn annotations_until(&self, until: u32) -> impl Iterator<Item = &AnnotationRecord> {
        self.collect_records(until, |branch| &branch.annotations, |record| record.event)
    }

    /// Collects records along the path from the root to the current branch. Each branch contributes the
    /// records up to the point where the next one forks.
    fn collect_records<'t, T: 't>(
        &'t self,
        mut until: u32,
        records_of: impl Fn(&'t Branch) -> &'t [T],
        event_of: impl Fn(&T) -> u32,
    ) -> impl Iterator<Item = &'t T> {
        let mut parts = vec![];
        let mut next = Some(self.current);
        while let Some(index) = next {
            let branch = &self.branches[index];
            let records = records_of(branch);
            parts.push(&records[..records.partition_point(|record| event_of(record) <= until)]);
            until = until.min(branch.base);
            next = branch.parent;
        }
        parts.into_iter().rev().flatten()
    }
}
