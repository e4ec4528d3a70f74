//! Construction of charts from a run's events, client operations and metrics.

use faultline_i18n::{msg, tr, translate};
use faultline_model::{NodeId, SortedMap, SortedSet, Time, format, sort, sort_by_key};
use faultline_sim::stats::{Histogram, Windows, percentile};
use faultline_sim::{EventKind, Events, Load, Operation};

use super::chart::{Axis, Chart, Lane, Point, Unit};
use super::recorder::{Measurement, Recorder};
use crate::ui::plot::{Mark, Table};

/// The maximum number of time windows and of histogram buckets.
const MAX_WINDOWS: usize = 56;
const MAX_BUCKETS: usize = 40;
/// The default lane height, and the height for latency charts.
const LANE_PX: i32 = 30;
const TALL_LANE_PX: i32 = 64;
/// A metric with at least this many samples, all equal to 1, is treated as a counter.
const MIN_COUNTER_SAMPLES: usize = 10;
/// The maximum number of message kinds or nodes per chart. Any others are omitted.
const MAX_LANES: usize = 24;
/// The metrics of a protocol that generates its own load: a sample for each new request, and one for each success.
const REQUESTS: &str = "requests";
const RESPONSE_TIME: &str = "response time, µs";

/// The input data for all charts.
pub struct RunData<'a> {
    /// The events of the branch.
    pub events: Events<'a>,
    /// Queue lengths and protocol metrics.
    pub recorder: &'a Recorder,
    /// Client operations.
    pub history: &'a [Operation],
    /// The start of the time axis.
    pub from: Time,
    /// The end of the time axis.
    pub until: Time,
    /// Returns a node's name.
    pub name: &'a dyn Fn(NodeId) -> String,
    /// Returns the CSS color name for a message kind.
    pub hue: &'a dyn Fn(&str) -> &'static str,
}

impl RunData<'_> {
    /// Returns all charts that have data, in display order.
    pub fn charts(&self) -> Vec<Chart> {
        let mut charts = vec![];
        if !self.history.is_empty() {
            charts.push(self.latency());
            charts.extend(self.latency_histogram());
            charts.push(self.throughput());
        }
        // The protocol's own metrics are more relevant than the generic charts, and durations most of all.
        let is_informative = |(_, values): &(&&str, &Vec<Measurement>)| {
            // Skip counters, which would be flat lines. "Messages over time" already shows the counts.
            values.len() < MIN_COUNTER_SAMPLES || values.iter().any(|(_, _, value)| *value != 1)
        };
        let metrics = self.recorder.metrics.iter().filter(is_informative);
        let mut metric_charts: Vec<Chart> =
            metrics.map(|(series, values)| self.metric(series, values)).collect();
        sort_by_key(&mut metric_charts, |chart| chart.unit != Unit::Micros);
        charts.append(&mut metric_charts);
        if self.events.last().is_some() {
            charts.push(self.availability());
            charts.push(self.queues());
        }
        charts.extend(self.messages());
        charts
    }

    fn windows(&self) -> Windows {
        Windows::covering(self.from, self.until, MAX_WINDOWS)
    }

    fn bars(&self) -> Mark {
        Mark::Bars(self.windows().width)
    }

    fn time_series(&self, id: &str, title: &str, unit: Unit, mark: Mark, lanes: Vec<Lane>) -> Chart {
        Chart {
            id: id.to_owned(),
            title: title.to_owned(),
            subtitle: String::new(),
            axis: Axis::Time(self.from.0, self.until.0),
            unit,
            mark,
            height: LANE_PX,
            lanes,
            markers: vec![],
            table: None,
        }
    }

    fn latency(&self) -> Chart {
        let mut lanes =
            [lane(msg!("succeeded"), "teal"), lane(msg!("failed"), "red"), lane(msg!("pending"), "gray")];
        for operation in self.history {
            let (index, duration) = match latency(operation) {
                Some(duration) => (usize::from(operation.failed), duration),
                None => (2, self.until.since(operation.invoked).0),
            };
            let (x, seek_time) = (operation.invoked.0, operation.invoked);
            lanes[index].points.push(Point { x, y: duration as i64, seek_time });
        }
        lanes.iter_mut().for_each(|lane| sort_by_key(&mut lane.points, |point| point.x));
        let lanes = lanes.into_iter().filter(|lane| !lane.points.is_empty()).collect();
        let title = tr!("Operation latency");
        let column_names =
            [msg!("client"), msg!("request"), msg!("response"), msg!("invoked (us)"), msg!("latency (us)")];
        let headers = column_names.map(str::to_owned).to_vec();
        let row = |operation: &Operation| {
            vec![
                operation.process.clone(),
                operation.call.clone(),
                operation.result.clone().unwrap_or_else(|| "pending".to_owned()),
                operation.invoked.0.to_string(),
                latency(operation).map(|micros| micros.to_string()).unwrap_or_default(),
            ]
        };
        let table = Some(Table { headers, rows: self.history.iter().map(row).collect() });
        Chart {
            height: TALL_LANE_PX,
            table,
            ..self.time_series("latency", title, Unit::Micros, Mark::Dots, lanes)
        }
    }

    fn latency_histogram(&self) -> Option<Chart> {
        let mut samples: Vec<(u64, Time)> = self.history.iter().filter_map(success_latency).collect();
        sort(&mut samples);
        let sorted: Vec<u64> = samples.iter().map(|(latency, _)| *latency).collect();
        let largest = *sorted.last()?;
        let histogram = Histogram::new(&sorted, MAX_BUCKETS);
        let bucket = |(index, count): (usize, &u32)| {
            let x = index as u64 * histogram.width;
            // Clicking a bucket seeks to the response of its slowest operation.
            let slowest =
                samples.partition_point(|(latency, _)| *latency < x + histogram.width).saturating_sub(1);
            Point { x, y: i64::from(*count), seek_time: samples[slowest].1 }
        };
        let points = histogram.counts.iter().enumerate().map(bucket).collect();
        let markers = percentiles(&sorted);
        let lanes = vec![Lane { points, ..lane(msg!("operations"), "teal") }];
        Some(Chart {
            subtitle: format_percentiles(&markers),
            axis: Axis::Duration(largest + histogram.width),
            mark: Mark::Bars(histogram.width),
            height: TALL_LANE_PX,
            markers,
            ..self.time_series(
                "latency-histogram",
                tr!("Latency distribution"),
                Unit::Count,
                Mark::Dots,
                lanes,
            )
        })
    }

    fn throughput(&self) -> Chart {
        let windows = self.windows();
        let rate_lane = |name: &str, hue, failed: bool| {
            let has_outcome = |operation: &&Operation| operation.failed == failed;
            let times = self.history.iter().filter(has_outcome).filter_map(|operation| operation.returned);
            let counts = windows.counts(times);
            let value = |count: u32| windows.rate(count) as i64;
            Lane { points: points(windows, counts.into_iter().map(value)), ..lane(name, hue) }
        };
        let lanes =
            vec![rate_lane(msg!("successes"), "green", false), rate_lane(msg!("errors"), "red", true)];
        let count =
            |failed| self.history.iter().filter(|op| op.returned.is_some() && op.failed == failed).count();
        let subtitle = tr!(
            "{succeeded} succeeded, {failed} failed, {pending} pending; {window} windows",
            succeeded = count(false),
            failed = count(true),
            pending = self.history.iter().filter(|operation| operation.returned.is_none()).count(),
            window = format::duration(windows.width),
        );
        Chart {
            subtitle,
            ..self.time_series("throughput", tr!("Throughput and errors"), Unit::Rate, self.bars(), lanes)
        }
    }

    /// Charts the percentage of each window's requests that have succeeded, and of servers that are up.
    fn availability(&self) -> Chart {
        let windows = self.windows();
        let (requests, successes) = self.requests();
        let invoked = windows.counts(requests);
        let served = windows.counts(successes.iter().map(|(_, invoked)| *invoked));
        let mut latencies: Vec<u64> = successes.iter().map(|(latency, _)| *latency).collect();
        sort(&mut latencies);
        // Metrics don't say which requests are still in progress, so a window only counts once nearly all of its
        // requests would have succeeded.
        let grace = percentile(&latencies, 990).unwrap_or(0);
        let is_settled = |index: usize| windows.start(index + 1).0.saturating_add(grace) <= self.until.0;
        let has_metrics = self.recorder.metrics.contains_key(REQUESTS);
        let is_known = |&index: &usize| invoked[index] > 0 && (!has_metrics || is_settled(index));
        let percentage = |index: usize| {
            let x = windows.start(index).0;
            Point { x, y: i64::from((served[index] * 100 / invoked[index]).min(100)), seek_time: Time(x) }
        };
        let points = (0..windows.count).filter(is_known).map(percentage).collect();
        let success_rate = Lane { points, ..lane(msg!("success rate"), "green") };
        let running = self.load_lane(msg!("servers running"), "blue", |load| {
            load.running_servers * 100 / load.servers.max(1)
        });
        let mut lanes = vec![running];
        if !success_rate.points.is_empty() {
            lanes.insert(0, success_rate);
        }
        self.time_series("availability", tr!("Availability"), Unit::Percent, Mark::Steps, lanes)
    }

    /// Returns the start of every request, and the latency and the start of each one that succeeded.
    fn requests(&self) -> (Vec<Time>, Vec<(u64, Time)>) {
        let Some(requests) = self.recorder.metrics.get(REQUESTS) else {
            let success = |operation: &Operation| Some((success_latency(operation)?.0, operation.invoked));
            let starts = self.history.iter().map(|operation| operation.invoked).collect();
            return (starts, self.history.iter().filter_map(success).collect());
        };
        let success = |&(_, at, latency): &Measurement| {
            (latency.unsigned_abs(), Time(at.0.saturating_sub(latency.unsigned_abs())))
        };
        let successes = self.recorder.metrics.get(RESPONSE_TIME).into_iter().flatten().map(success).collect();
        (requests.iter().map(|(_, at, _)| *at).collect(), successes)
    }

    fn queues(&self) -> Chart {
        let lanes = vec![
            self.load_lane(msg!("messages in flight"), "blue", |load| load.in_flight),
            self.load_lane(msg!("queued inputs"), "amber", |load| load.queued_inputs),
            self.load_lane(msg!("pending disk writes"), "violet", |load| load.pending_writes),
        ];
        self.time_series("queues", tr!("Queue lengths"), Unit::Count, Mark::Steps, lanes)
    }

    fn load_lane(&self, name: &str, hue: &'static str, value: impl Fn(&Load) -> u32) -> Lane {
        let mut points: Vec<Point> = vec![];
        for (at, load) in &self.recorder.loads {
            let y = i64::from(value(load));
            if points.last().is_none_or(|last| last.y != y) {
                points.push(Point { x: at.0, y, seek_time: *at });
            }
        }
        Lane { points, ..lane(name, hue) }
    }

    /// Charts the arrivals and losses of each message kind.
    fn messages(&self) -> Option<Chart> {
        let windows = self.windows();
        let mut kinds = vec![];
        let mut times_by_kind: SortedMap<(&'static str, bool), Vec<Time>> = SortedMap::new();
        let mut queued = SortedSet::new();
        for event in self.events.iter() {
            let lost = match event.kind {
                // Count a queued message when it arrives, and not again when it is handled.
                EventKind::Queued => {
                    queued.insert(event.msg_id);
                    false
                }
                EventKind::Delivered if queued.remove(&event.msg_id) => continue,
                EventKind::Delivered => false,
                EventKind::Lost(_) => true,
                _ => continue,
            };
            if !kinds.contains(&event.variant) {
                kinds.push(event.variant);
            }
            times_by_kind.entry((event.variant, lost)).or_default().push(event.at);
        }
        let mut lanes = vec![];
        for kind in kinds.iter().take(MAX_LANES) {
            for lost in [false, true] {
                let Some(times) = times_by_kind.get(&(*kind, lost)) else { continue };
                let counts = windows.counts(times.iter().copied()).into_iter().map(i64::from);
                let name = if lost { format!("{kind} lost ✕") } else { (*kind).to_owned() };
                let label = if lost { tr!("{kind} lost ✕") } else { name.clone() };
                let hue = if lost { "red" } else { (self.hue)(kind) };
                lanes.push(Lane { name, label, hue, points: points(windows, counts) });
            }
        }
        let count = |lost| {
            times_by_kind.iter().filter(|(key, _)| key.1 == lost).map(|(_, times)| times.len()).sum::<usize>()
        };
        let subtitle = tr!(
            "{arrived} arrived, {lost} lost; {window} windows",
            arrived = count(false),
            lost = count(true),
            window = format::duration(windows.width),
        );
        let chart = self.time_series("messages", tr!("Messages over time"), Unit::Count, self.bars(), lanes);
        (!kinds.is_empty()).then_some(Chart { subtitle, ..chart })
    }

    fn metric(&self, series: &str, values: &[Measurement]) -> Chart {
        let mut lanes: SortedMap<NodeId, Lane> = SortedMap::new();
        for &(node, seek_time, y) in values {
            let lane = lanes.entry(node).or_insert_with(|| lane(&(self.name)(node), "teal"));
            match lane.points.last_mut() {
                Some(last) if last.x == seek_time.0 => last.y = y,
                _ => lane.points.push(Point { x: seek_time.0, y, seek_time }),
            }
        }
        let mut durations: Vec<u64> = vec![];
        let mut name = series;
        if let Some(base_name) = series.strip_suffix(", µs")
            && values.iter().all(|(_, _, value)| *value >= 0)
        {
            name = base_name;
            durations = values.iter().map(|(_, _, value)| value.unsigned_abs()).collect();
            sort(&mut durations);
        }
        let sanitize = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
        let id: String = name.chars().map(sanitize).collect();
        let title = tr!("Measured: {metric}", metric = translate(name));
        let unit = if durations.is_empty() { Unit::Count } else { Unit::Micros };
        let lanes = lanes.into_values().take(MAX_LANES).collect();
        let chart = self.time_series(&format!("measured-{id}"), &title, unit, Mark::Steps, lanes);
        Chart { subtitle: format_percentiles(&percentiles(&durations)), ..chart }
    }
}

/// Returns the p50, p90, p99 and maximum of `sorted`, or an empty list if it has no values.
fn percentiles(sorted: &[u64]) -> Vec<(String, u64)> {
    let compute = |(name, per_mille): (&str, _)| Some((name.to_owned(), percentile(sorted, per_mille)?));
    [("p50", 500), ("p90", 900), ("p99", 990), ("max", 1_000)].into_iter().filter_map(compute).collect()
}

fn format_percentiles(percentiles: &[(String, u64)]) -> String {
    let parts: Vec<String> =
        percentiles.iter().map(|(name, value)| format!("{name} {}", format::duration(*value))).collect();
    parts.join(" · ")
}

fn lane(name: &str, hue: &'static str) -> Lane {
    Lane { name: name.to_owned(), label: translate(name).to_owned(), hue, points: vec![] }
}

fn points(windows: Windows, values: impl Iterator<Item = i64>) -> Vec<Point> {
    let point = |(index, y)| {
        let seek_time = windows.start(index);
        Point { x: seek_time.0, y, seek_time }
    };
    values.enumerate().map(point).collect()
}

/// Returns an operation's latency in microseconds, or `None` if it is still pending.
fn latency(operation: &Operation) -> Option<u64> {
    operation.returned.map(|returned| returned.since(operation.invoked).0)
}

/// Returns the latency and response time of a successful operation.
fn success_latency(operation: &Operation) -> Option<(u64, Time)> {
    latency(operation).zip(operation.returned).filter(|_| !operation.failed)
}

#[cfg(test)]
mod tests;
