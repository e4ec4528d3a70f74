//! A step's live chart, which grows as the run plays.

mod figure;

use faultline_course::{Chart, Statistic, XAxis};
use faultline_model::format;
use faultline_player::activity::DialState;
use faultline_sim::Timeline;

use super::player::LessonPlayer;
use crate::session::{use_playback, use_run};
use crate::ui::plot::Scale;
use crate::ui::*;

/// The interval between redraws during playback, in seconds of screen time.
const REDRAW_INTERVAL_S: f64 = 0.15;
/// The minimum length of the time axis, in seconds of screen time.
const MIN_AXIS_S: f64 = 8.0;
/// The length of a time axis that scrolls in a playground, in seconds of screen time.
const PLAYGROUND_AXIS_S: f64 = 30.0;
/// The part of a step's setup that a time axis that scrolls begins with, in seconds of screen time.
const HISTORY_S: f64 = 4.0;
/// The time that a rate is counted over, in microseconds.
const RATE_WINDOW_US: f64 = 1e6;
/// The number of intervals that the time axis is divided into.
const BUCKETS: usize = 80;

/// A data series, drawn as a line, dots or bars.
#[derive(Clone, Debug, Default, PartialEq)]
struct Series {
    name: String,
    /// `(x, value)` pairs, where x runs from 0 to [`BUCKETS`].
    points: Vec<(f64, f64)>,
    /// The length of one unit of x in microseconds, or 0 if the x-axis is a dial.
    bucket_us: f64,
    /// The current value of the statistic, shown in the legend.
    summary: Option<f64>,
}

/// A time in microseconds, and the value measured at that time.
type Sample = (f64, f64);

/// Returns a run's samples so far of the metrics whose names start with `metric`.
fn samples(metric: &str, timeline: &Timeline) -> Vec<Sample> {
    let matching = timeline.measurements().filter(|measurement| measurement.series.starts_with(metric));
    matching.map(|measurement| (measurement.at.0 as f64, measurement.value as f64)).collect()
}

/// Returns the number of samples in the second before `end`, which is in microseconds.
fn rate(samples: &[Sample], end: f64) -> f64 {
    let count_until = |end: f64| samples.partition_point(|(at, _)| *at <= end);
    (count_until(end) - count_until(end - RATE_WINDOW_US)) as f64
}

/// Computes the chart's statistic, or returns `None` if it's undefined because there are no samples.
fn summarize(chart: &Chart, samples: &[Sample]) -> Option<f64> {
    let count = samples.len() as f64;
    let sum = || samples.iter().map(|(_, value)| value).sum::<f64>();
    match chart.statistic {
        Statistic::Count => Some(count),
        Statistic::Rate => Some(samples.last().map_or(0.0, |(at, _)| rate(samples, *at))),
        _ if samples.is_empty() => None,
        Statistic::Mean | Statistic::Each => Some(sum() / count),
        Statistic::Value => samples.last().map(|(_, value)| *value),
    }
}

/// Returns the time axis for [`time_series`], given the times at which the run's record and the step begin. A rate or
/// a latest value scrolls, over `scrolling_s` seconds of screen time, and begins with the end of the step's setup.
fn time_axis(
    statistic: Statistic,
    [remembered, from, now]: [f64; 3],
    scrolling_s: f64,
    us_per_screen_second: f64,
) -> [f64; 3] {
    let earliest = match statistic {
        // An earlier rate would count only part of its window.
        Statistic::Rate => from.min(remembered + RATE_WINDOW_US),
        Statistic::Value => remembered,
        _ => return [from, now, now.max(from + MIN_AXIS_S * us_per_screen_second)],
    };
    let length = scrolling_s * us_per_screen_second;
    let from = (from - HISTORY_S * us_per_screen_second).max(earliest).max(now - length);
    [from, now, from + length]
}

/// Builds a series over the time axis `from..=until`, in microseconds, of a run that has reached `now`.
fn time_series(chart: &Chart, name: &str, samples: &[Sample], [from, now, until]: [f64; 3]) -> Series {
    let bucket_us = (until - from) / BUCKETS as f64;
    // Samples from the step's setup aren't drawn, but they count toward running statistics such as the mean.
    let visible = &samples[samples.partition_point(|(at, _)| *at < from)..];
    let x_scale = Scale::linear((from, until), (0.0, BUCKETS as f64));
    let points = match chart.statistic {
        Statistic::Each | Statistic::Value => {
            visible.iter().map(|&(at, value)| (x_scale.position(at), value)).collect()
        }
        Statistic::Count => {
            let mut counts = vec![0.0; BUCKETS];
            for (at, _) in visible {
                counts[(((at - from) / bucket_us) as usize).min(BUCKETS - 1)] += 1.0;
            }
            counts.into_iter().enumerate().map(|(index, count)| (index as f64, count)).collect()
        }
        Statistic::Rate => {
            // Fixed times keep the line from shimmering as it scrolls.
            let times =
                ((from / bucket_us).ceil() as u64..=(now / bucket_us) as u64).map(|it| it as f64 * bucket_us);
            let points = times.map(|at| (x_scale.position(at), rate(samples, at))).collect();
            return Series { name: name.to_owned(), points, bucket_us, summary: Some(rate(samples, now)) };
        }
        Statistic::Mean => {
            let up_to = |end: f64| &samples[..samples.partition_point(|(at, _)| *at <= end)];
            let ends = (1..=BUCKETS).map(|number| from + bucket_us * number as f64);
            let reached = ends.filter(|end| samples.last().is_some_and(|(last, _)| *end <= last + bucket_us));
            reached.filter_map(|end| Some((x_scale.position(end), summarize(chart, up_to(end))?))).collect()
        }
    };
    // If samples are drawn individually, the legend must match what is visible.
    let counted =
        if matches!(chart.statistic, Statistic::Each | Statistic::Count) { visible } else { samples };
    Series { name: name.to_owned(), points, bucket_us, summary: summarize(chart, counted) }
}

/// Returns the x position of one of a dial's `count` values.
fn dial_position(index: usize, count: usize) -> f64 {
    (index as f64 + 0.5) / count as f64 * BUCKETS as f64
}

/// Formats a value of the chart's statistic with its unit.
fn format_value(chart: &Chart, value: f64) -> String {
    let round = |value: f64| value.round_ties_even() as i64;
    match chart.statistic {
        Statistic::Count | Statistic::Rate => round(value).to_string(),
        // Lessons state annual downtime in hours, so this doesn't switch to days.
        _ if value >= 7_200e6 => tr!("{count} hours", count = round(value / 3_600e6)),
        _ if value >= 120e6 => tr!("{count} minutes", count = round(value / 60e6)),
        _ => format::brief_duration(value.max(0.0) as u64),
    }
}

/// The chart of the current step, with its title and legend.
#[component]
pub fn LiveChart(player: LessonPlayer, chart: Chart) -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    // The result for each dial value that the learner has tried.
    let dial_results = StoredValue::new(Vec::<(usize, f64)>::new());
    let (lesson, step) = player.place();
    let content = lesson.steps.get(step).cloned().unwrap_or_default();
    let us_per_screen_second = content.per_second.map_or(1e6, |duration| duration.0 as f64);
    let scrolling_s = if content.playground.is_some() { PLAYGROUND_AXIS_S } else { HISTORY_S + MIN_AXIS_S };
    let labels: Vec<String> = match (chart.x_axis, content.dial) {
        (XAxis::Dial, Some(dial)) => dial.values.into_iter().map(|value| value.label).collect(),
        _ => vec![],
    };
    let redraw = Memo::new(move |_| {
        let tick = (playback.time_us() / us_per_screen_second / REDRAW_INTERVAL_S) as u64;
        (tick, player.run_index(), player.dial(DialState::value), playback.is_playing())
    });
    let (spec, dial_len) = (chart.clone(), labels.len());
    let series_by_run = StoredValue::new(Vec::<Series>::new());
    let staged_samples =
        move |metric: &str| untrack(|| run.with_timeline(|run| samples(metric, run))).unwrap_or_default();
    let series = Memo::new(move |_| {
        // A memo subscribes to its sources only once it has been read.
        redraw.get();
        let values = staged_samples(&spec.metric);
        if dial_len > 0 {
            let selected = untrack(|| player.dial(DialState::value)).filter(|index| *index < dial_len);
            let result = selected.zip(summarize(&spec, &values));
            let points = dial_results.try_update_value(|results| {
                if let Some((selected, value)) = result {
                    results.retain(|(index, _)| *index != selected);
                    results
                        .insert(results.partition_point(|(index, _)| *index < selected), (selected, value));
                }
                results.iter().map(|&(index, value)| (dial_position(index, dial_len), value)).collect()
            });
            let summary = result.map(|(_, value)| value);
            return vec![Series {
                name: String::new(),
                points: points.unwrap_or_default(),
                bucket_us: 0.0,
                summary,
            }];
        }
        let remembered = untrack(|| run.with_timeline(Timeline::start_time)).unwrap_or_default();
        let from = player.start_time.get_value().max(remembered).0 as f64;
        let now = untrack(|| playback.time_us());
        let times = [remembered.0 as f64, from, now];
        let axis = time_axis(spec.statistic, times, scrolling_s, us_per_screen_second);
        // The step's earlier runs keep their final series.
        let run_index = player.run_index();
        let name = spec.names.get(run_index).map_or("", String::as_str);
        let current = time_series(&spec, name, &values, axis);
        let mut series = series_by_run
            .try_update_value(|series| {
                series.resize(run_index, Series::default());
                series.push(current);
                series.clone()
            })
            .unwrap_or_default();
        for extra in &spec.extra_series {
            let other = staged_samples(&extra.metric);
            series.push(time_series(&spec, &extra.label, &other, axis));
        }
        series
    });
    figure::figure(chart, series, labels)
}

#[cfg(test)]
mod tests {
    use faultline_model::Duration;

    use super::*;

    fn chart(statistic: Statistic) -> Chart {
        Chart {
            title: "How long they wait".to_owned(),
            metric: "response time".to_owned(),
            statistic,
            above: Some(Duration::millis(3)),
            x_axis: XAxis::Time,
            names: vec!["You".to_owned()],
            extra_series: vec![],
        }
    }

    #[test]
    fn rate_falls_to_zero_when_samples_stop() {
        let values: Vec<_> = (1..=20).map(|number| (f64::from(number) * 1e5, 1.0)).collect();
        let series = time_series(&chart(Statistic::Rate), "You", &values, [0.0, 4e6, 8e6]);
        assert_eq!((series.points[20], series.points.last()), ((20.0, 10.0), Some(&(40.0, 0.0))));
    }

    #[test]
    fn only_rates_and_latest_values_begin_with_the_setup() {
        let start = |statistic| time_axis(statistic, [0.0, 3e6, 3e6], 12.0, 1e6)[0];
        assert_eq!([Statistic::Value, Statistic::Rate, Statistic::Mean].map(start), [0.0, 1e6, 3e6]);
    }

    #[test]
    fn series_reflect_samples_so_far() {
        let values = [(0.0, 2_000.0), (40.0, 4_000.0), (80.0, 9_000.0)];
        let series = |statistic| time_series(&chart(statistic), "You", &values, [0.0, 80.0, 160.0]);
        let mean = series(Statistic::Mean);
        assert_eq!((mean.points[0].1, mean.summary), (2_000.0, Some(5_000.0)));
        assert!(mean.points.iter().all(|(x, _)| *x <= 41.0), "the line should end at the last sample");
        assert_eq!(series(Statistic::Each).points[1], (20.0, 4_000.0));
        assert_eq!(series(Statistic::Count).points.iter().map(|(_, count)| count).sum::<f64>(), 3.0);
        let late = time_series(&chart(Statistic::Count), "You", &values, [50.0, 80.0, 160.0]);
        assert_eq!(late.summary, Some(1.0), "setup samples shouldn't be counted");
        let durations =
            [4_240_000.0, 3_000e6, 158_000e6].map(|value| format_value(&chart(Statistic::Mean), value));
        assert_eq!(durations, ["4.2 s", "50 minutes", "44 hours"]);
        assert_eq!(series(Statistic::Value).summary, Some(9_000.0));
        assert_eq!(summarize(&chart(Statistic::Mean), &[]), None);
    }
}
