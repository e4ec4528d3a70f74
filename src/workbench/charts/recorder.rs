//! Queue lengths and protocol metrics, which the event log omits and which are collected by replay.

use faultline_model::{NodeId, SortedMap, Time};
use faultline_sim::{Load, Operation, Replayer, Timeline};

/// A series is downsampled by half when it reaches this length.
const MAX_POINTS: usize = 60_000;

/// A sample of a protocol metric: the node, the time and the value.
pub type Measurement = (NodeId, Time, i64);

/// The time series collected from the current branch.
#[derive(Default)]
pub struct Recorder {
    replayer: Option<Replayer>,
    /// The system's load at each time it changed.
    pub loads: Vec<(Time, Load)>,
    /// The samples of each protocol metric, in chronological order.
    pub metrics: SortedMap<&'static str, Vec<Measurement>>,
}

impl Recorder {
    /// Replays up to `max_events` more events, starting over if the branch has changed.
    /// Returns `true` if the end of the branch was reached.
    pub fn advance(&mut self, timeline: &Timeline, max_events: u32) -> bool {
        let is_usable = |replayer: &Replayer| {
            replayer.is_prefix_of(timeline) && replayer.world().event_count() >= timeline.start()
        };
        if !self.replayer.as_ref().is_some_and(is_usable) {
            let replayer = Replayer::skipping_forgotten(timeline);
            let loads = vec![(timeline.start_time(), replayer.world().load())];
            *self = Recorder { replayer: Some(replayer), loads, ..Recorder::default() };
        }
        self.forget_before(timeline.start_time());
        let Some(mut replayer) = self.replayer.take() else {
            return true;
        };
        let mut done = false;
        for _ in 0..max_events {
            let Some(event) = replayer.step(timeline) else {
                done = true;
                break;
            };
            self.record_load(event.at, replayer.world().load());
            for sample in replayer.world().measurements() {
                let series = self.metrics.entry(sample.series).or_default();
                downsample(series);
                series.push((sample.node, sample.at, sample.value));
            }
        }
        self.replayer = Some(replayer);
        done
    }

    /// Returns the number of events replayed so far.
    pub fn event_count(&self) -> u32 {
        self.replayer.as_ref().map_or(0, |replayer| replayer.world().event_count())
    }

    /// Returns the client operations replayed so far.
    pub fn history(&self) -> Vec<Operation> {
        self.replayer.as_ref().map(|replayer| replayer.world().history()).unwrap_or_default()
    }

    /// Discards the samples before `time`. The load at that time stays.
    fn forget_before(&mut self, time: Time) {
        self.loads.drain(..self.loads.partition_point(|(at, _)| *at <= time).saturating_sub(1));
        self.loads[0].0 = time;
        for series in self.metrics.values_mut() {
            series.drain(..series.partition_point(|(_, at, _)| *at < time));
        }
    }

    fn record_load(&mut self, at: Time, load: Load) {
        match self.loads.last_mut() {
            Some((_, last)) if *last == load => {}
            // Keep only the last value at each instant, since earlier ones lasted for zero time.
            Some((time, last)) if *time == at => *last = load,
            _ => {
                downsample(&mut self.loads);
                self.loads.push((at, load));
            }
        }
    }
}

/// Drops every other point if the series has reached its maximum length.
fn downsample<T>(points: &mut Vec<T>) {
    if points.len() >= MAX_POINTS {
        let mut keep = false;
        points.retain(|_| {
            keep = !keep;
            keep
        });
    }
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_model::NodeId;
    use faultline_sim::{Action, Scenario};

    use super::*;

    fn raft() -> Timeline {
        let scenario = Scenario { protocol: "raft".to_owned(), nodes: 5, seed: 42, ..Scenario::default() };
        let world = catalog::build(&scenario).unwrap();
        Timeline::new(scenario, world)
    }

    #[test]
    fn advances_in_batches_and_restarts_on_new_branch() {
        let mut timeline = raft();
        (0..200).for_each(|_| assert!(timeline.step().is_some()));
        let mut recorder = Recorder::default();
        let mut batches = 1;
        while !recorder.advance(&timeline, 64) {
            batches += 1;
        }
        assert_eq!((batches, recorder.event_count()), (4, 200));
        let mut unbatched = Recorder::default();
        assert!(unbatched.advance(&timeline, 1_000));
        assert_eq!((&unbatched.loads, &unbatched.metrics), (&recorder.loads, &recorder.metrics));
        assert!(recorder.metrics["term"].iter().any(|(_, _, term)| *term == 1), "expected an election");
        let peak = recorder.loads.iter().map(|(_, load)| load.in_flight).max();
        assert!(peak >= Some(4), "a broadcast should put 4 messages in flight, found {peak:?}");

        timeline.seek(50);
        timeline.act(Action::Crash(NodeId(0))).unwrap();
        assert!(recorder.advance(&timeline, 1_000));
        assert_eq!((recorder.event_count(), recorder.loads.last().unwrap().1.running_servers), (51, 4));

        timeline.forget_before(40);
        assert!(recorder.advance(&timeline, 1));
        assert_eq!(recorder.loads[0].0, timeline.start_time());
        assert!(recorder.metrics["term"].iter().all(|(_, at, _)| *at >= timeline.start_time()));
    }

    #[test]
    fn downsamples_long_series() {
        let mut points: Vec<usize> = (0..MAX_POINTS).collect();
        downsample(&mut points);
        assert_eq!((points.len(), points[1]), (MAX_POINTS / 2, 2));
    }
}
