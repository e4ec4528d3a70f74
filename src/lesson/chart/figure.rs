//! The view of a step's chart: a legend with each series' current value, and a plot.

use faultline_course::{Chart, Statistic};
use faultline_model::format;

use super::{BUCKETS, Series, dial_position, format_value};
use crate::ui::plot::{self, Axes, Domain, Layout, Margins, Mark, Plot, Style, Track};
use crate::ui::*;

/// The size of the plot area, in SVG user units.
const WIDTH: f64 = 360.0;
const HEIGHT: f64 = 72.0;
/// The space above the largest value, and below the plot for the x-axis labels.
const TOP_MARGIN: f64 = 24.0;
const LABEL_HEIGHT: f64 = 18.0;
/// The top of the y-axis as a multiple of the chart's limit, so that the scale holds still until it's well exceeded.
const LIMIT_HEADROOM: f64 = 1.4;

/// Renders a chart. `labels` are the dial's values if they form the x-axis, and empty otherwise. With
/// labels, a chart takes the full width of a phone.
pub(super) fn figure(chart: Chart, series: Memo<Vec<Series>>, labels: Vec<String>) -> impl IntoView {
    let (large, max_count) = (!labels.is_empty(), StoredValue::new(0.0));
    // Runs are compared by one number each, so they get bars instead of a plot.
    let bars = chart.names.len() > 1;
    let counters = !bars
        && labels.is_empty()
        && matches!(chart.statistic, Statistic::Count | Statistic::Rate)
        && !chart.extra_series.is_empty();
    // With two counters in one run, avoid blue and orange, which the request dots use.
    let hues = match chart.statistic {
        _ if !counters => ["accent", "amber", "violet"],
        // A rate's second series is the failures.
        Statistic::Rate => ["good", "red", "violet"],
        _ => ["good", "violet", "violet"],
    };
    let hue = move |index: usize| *hues.get(index).unwrap_or(&"accent");
    let (title, chart) = (chart.title.clone(), StoredValue::new(chart));
    let legend = move || {
        let series = series.read();
        let track =
            Track::relative(0.0, series.iter().filter_map(|series| series.summary).fold(0.0, f64::max));
        let entry = |(index, series): (usize, &Series)| {
            let value =
                series.summary.map_or("–".to_owned(), |value| format_value(&chart.read_value(), value));
            let width = track.offset(series.summary.unwrap_or(0.0));
            let bar = bars.then(|| view! { <span><i data-hue=hue(index) style:width=width></i></span> });
            (
                Style::solid(Mark::Dots, hue(index)),
                view! { <span>{series.name.clone()}</span>{bar}" "<b>{value}</b> },
            )
        };
        plot::legend(series.iter().enumerate().map(entry).collect())
    };
    let settings = labels.clone();
    // The legend already has every number that bars show.
    let tables = move || (!bars).then(|| data_tables(&chart.read_value(), &series.read(), &settings));
    view! {
        <figure class="live-chart" class:large=large class:bars=bars>
            <figcaption>{title}</figcaption>
            {legend}
            {move || (!bars).then(|| drawing(&chart.read_value(), &series.read(), &hue, &labels, max_count))}
            {tables}
        </figure>
    }
}

/// Renders a table for each series. Times count from the left edge of the plot.
fn data_tables(chart: &Chart, series: &[Series], labels: &[String]) -> View {
    let x_header = if labels.is_empty() { msg!("Elapsed time") } else { msg!("Setting") };
    let table = |series: &Series| {
        plot::series_table(x_header, &series.name, &series.points, &|x, y| {
            let setting = labels.get((x / BUCKETS as f64 * labels.len() as f64) as usize).cloned();
            let place = setting.unwrap_or_else(|| format::brief_duration((x * series.bucket_us) as u64));
            vec![place, format_value(chart, y)]
        })
    };
    series.iter().map(table).collect_view()
}

fn mark(chart: &Chart, labels: &[String]) -> Mark {
    match chart.statistic {
        Statistic::Each if labels.is_empty() => Mark::Dots,
        Statistic::Count if labels.is_empty() => Mark::Bars(1),
        _ => Mark::Line,
    }
}

/// Splits the results of a dial with `count` values at each untried value, where a line would imply a result.
fn adjacent_runs(points: &[(f64, f64)], count: usize) -> impl Iterator<Item = &[(f64, f64)]> {
    let spacing = dial_position(1, count) - dial_position(0, count);
    points.chunk_by(move |left, right| right.0 - left.0 < 1.5 * spacing)
}

/// Renders the SVG. `max_count` tracks the largest count in any of the step's runs, so that they share a scale.
fn drawing(
    chart: &Chart,
    series: &[Series],
    hue: &dyn Fn(usize) -> &'static str,
    labels: &[String],
    max_count: StoredValue<f64>,
) -> View {
    let values = series.iter().flat_map(|series| &series.points).map(|(_, y)| y);
    let limit = chart.above.map(|limit| limit.0 as f64);
    let max = values.copied().fold(limit.map_or(1.0, |limit| limit * LIMIT_HEADROOM), f64::max);
    let max = match chart.statistic {
        Statistic::Count | Statistic::Rate => {
            max_count.update_value(|max_count| *max_count = max_count.max(max));
            max_count.get_value()
        }
        _ => max,
    };
    let bottom = if labels.is_empty() { 2.0 } else { LABEL_HEIGHT };
    let margins = Margins { top: TOP_MARGIN, right: 0.0, bottom, left: 0.0 };
    let (x, y) = (Domain::Linear(0.0, BUCKETS as f64), Domain::Linear(0.0, max));
    let layout = Layout { width: WIDTH, margins, lanes: 1, lane_height: HEIGHT, x, y, snap: false };
    let (mark, dial_x) = (mark(chart, labels), |index| dial_position(index, labels.len()));
    let mut layers = vec![];
    for (index, series) in series.iter().enumerate().rev() {
        let layer = |mark, points: &[(f64, f64)]| plot::Series {
            style: Style::solid(mark, hue(index)),
            points: points.to_vec(),
            heading: None,
        };
        if labels.is_empty() {
            layers.push(layer(mark, &series.points));
        } else {
            layers.extend(adjacent_runs(&series.points, labels.len()).map(|run| layer(mark, run)));
            layers.push(layer(Mark::Dots, &series.points));
        }
    }
    // There's no y-axis. Each dial value shows its result, and a scatter plot shows its highest value.
    let is_labeled = |point: &&(f64, f64)| !labels.is_empty() || mark == Mark::Dots && point.1 == max;
    let values = series.iter().flat_map(|series| &series.points).filter(is_labeled).take(labels.len().max(1));
    let ticks = labels.iter().enumerate().map(|(index, label)| (dial_x(index), label.clone())).collect();
    let plot = Plot {
        limit: limit.map(|limit| (limit, tr!("limit: {limit}", limit = format_value(chart, limit)))),
        values: values.map(|&point| (point, format_value(chart, point.1))).collect(),
        ..Plot::new(layout, Axes::Baseline(ticks), layers)
    };
    plot.render()
}

#[cfg(test)]
mod tests {
    use super::{adjacent_runs, dial_position};

    #[test]
    fn no_line_crosses_an_untried_value() {
        let points = [0, 1, 4].map(|index| (dial_position(index, 5), 1.0));
        assert_eq!(adjacent_runs(&points, 5).map(<[_]>::len).collect::<Vec<_>>(), [2, 1]);
    }
}
