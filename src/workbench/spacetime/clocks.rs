//! The history of each node's local clock, used to draw ticks on the lanes of skewed nodes.

use faultline_model::{NodeId, Time};
use faultline_sim::NodeView;

/// Offsets smaller than this count as no skew.
const NEGLIGIBLE_OFFSET_US: f64 = 0.5;
/// A new reading is recorded when a clock deviates from its predicted value by more than this.
const TOLERANCE_US: f64 = 500.0;
/// The maximum number of ticks per reading.
const MAX_TICKS: u64 = 60;

/// A clock's offset and drift, valid from `since` until the node's next reading.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Reading {
    node: NodeId,
    since: Time,
    /// Microseconds ahead of true time.
    offset: f64,
    /// The drift in parts per million.
    drift: f64,
}

impl Reading {
    fn new(node: &NodeView, since: Time) -> Reading {
        Reading { node: node.node, since, offset: node.offset as f64, drift: f64::from(node.drift) }
    }

    fn local_time(&self, at: f64) -> f64 {
        at + self.offset + (at - self.since.0 as f64) * self.drift / 1e6
    }

    /// Returns the true time at which the clock reads `local`.
    fn true_time(&self, local: f64) -> f64 {
        let since = self.since.0 as f64;
        since + (local - since - self.offset) / (1.0 + self.drift / 1e6)
    }

    fn is_accurate(&self) -> bool {
        self.offset.abs() < NEGLIGIBLE_OFFSET_US && self.drift == 0.0
    }
}

/// A tick of a node's local clock.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tick {
    pub node: NodeId,
    /// The true time of the tick, in microseconds.
    pub at: f64,
    /// The local time of the tick, in microseconds. May be negative.
    pub local: i64,
}

/// The readings of every clock that has ever been skewed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Clocks {
    readings: Vec<Reading>,
}

impl Clocks {
    /// Returns `true` if no clock has ever been skewed.
    pub fn is_empty(&self) -> bool {
        self.readings.is_empty()
    }

    /// Records a reading for each clock that deviates from what its previous reading predicts.
    pub fn record(&mut self, at: Time, nodes: &[NodeView]) {
        for node in nodes {
            let current = Reading::new(node, at);
            let last = self.readings.iter().rev().find(|reading| reading.node == node.node);
            let expected = last.map_or(at.0 as f64, |last| last.local_time(at.0 as f64));
            let drift_changed = last.map_or(0.0, |last| last.drift) != current.drift;
            if drift_changed || (current.local_time(at.0 as f64) - expected).abs() > TOLERANCE_US {
                self.readings.push(current);
            }
        }
    }

    /// Returns the ticks of skewed clocks in a window of true time, `step` local microseconds apart.
    pub fn ticks(&self, (from, to): (Time, Time), step: u64) -> Vec<Tick> {
        let mut ticks = vec![];
        for (index, reading) in self.readings.iter().enumerate() {
            let next = self.readings[index + 1..].iter().find(|next| next.node == reading.node);
            let until = next.map_or(to, |next| next.since.min(to)).0 as f64;
            let from = from.max(reading.since).0 as f64;
            if reading.is_accurate() || from > until {
                continue;
            }
            let step = step.max(1) as f64;
            let first = (reading.local_time(from) / step).ceil();
            for n in 0..MAX_TICKS {
                let local = (first + n as f64) * step;
                let at = reading.true_time(local);
                if at > until {
                    break;
                }
                ticks.push(Tick { node: reading.node, at, local: local as i64 });
            }
        }
        ticks
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reading(node: u16, since: u64, offset: f64, drift: f64) -> Reading {
        Reading { node: NodeId(node), since: Time(since), offset, drift }
    }

    fn ticks(readings: &[Reading], from: u64, to: u64) -> Vec<(f64, i64)> {
        let clocks = Clocks { readings: readings.to_vec() };
        clocks.ticks((Time(from), Time(to)), 1_000).iter().map(|tick| (tick.at, tick.local)).collect()
    }

    #[test]
    fn positive_offset_ticks_early() {
        let ahead = [reading(0, 0, 250.0, 0.0)];
        assert_eq!(ticks(&ahead, 0, 2_000), [(750.0, 1_000), (1_750.0, 2_000)]);
    }

    #[test]
    fn fast_clock_ticks_more_often() {
        let fast = [reading(0, 1_000, 0.0, 1e6)];
        assert_eq!(ticks(&fast, 0, 2_200), [(1_000.0, 1_000), (1_500.0, 2_000), (2_000.0, 3_000)]);
    }

    #[test]
    fn accurate_clock_has_no_ticks() {
        let readings = [reading(0, 0, 250.0, 0.0), reading(0, 1_000, 0.0, 0.0), reading(1, 0, -100.0, 0.0)];
        assert_eq!(ticks(&readings, 0, 2_000), [(750.0, 1_000), (100.0, 0), (1_100.0, 1_000)]);
    }
}
