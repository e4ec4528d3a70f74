//! The view of a step's chart: a legend with each series' current value, and a plot.

use faultline_lessons::runner::Phase;
use faultline_lessons::{Chart, Statistic};

use super::{BUCKETS, Series, dial_position, format_value};
use crate::plot::{Scale, Track, path};
use crate::ui::*;

/// The size of the plot, in SVG user units.
const WIDTH: f64 = 360.0;
const HEIGHT: f64 = 96.0;
/// The space above the largest value, and below the plot for the x-axis labels.
const TOP_MARGIN: f64 = 24.0;
const LABEL_HEIGHT: f64 = 18.0;
/// The top of the y-axis as a multiple of the chart's limit, so that the scale holds still until it's well exceeded.
const LIMIT_HEADROOM: f64 = 1.4;

/// Renders a chart. `labels` are the dial's values if they form the x-axis, and empty otherwise. With
/// labels, a chart takes the full width of a phone.
pub(super) fn figure(
    chart: Chart,
    series: Memo<Vec<Series>>,
    labels: Vec<String>,
    phase: Memo<Phase>,
) -> impl IntoView {
    let (large, max_count) = (!labels.is_empty(), StoredValue::new(0.0));
    // Runs are compared by one number each, so they get bars instead of a plot.
    let bars = chart.names.len() > 1;
    let (title, chart) = (chart.title.clone(), StoredValue::new(chart));
    // The theoretical curve would give away the answer, so it appears only once the step is done.
    let formula =
        move || if phase.get() == Phase::Done { chart.read_value().formula.clone() } else { vec![] };
    let legend = move || {
        let series = series.read();
        let track =
            Track::relative(0.0, series.iter().filter_map(|series| series.summary).fold(0.0, f64::max));
        let entry = |(index, series): (usize, &Series)| {
            let value =
                series.summary.map_or("–".to_owned(), |value| format_value(&chart.read_value(), value));
            let width = track.offset(series.summary.unwrap_or(0.0));
            let bar = bars.then(|| view! { <span><i style:width=width></i></span> });
            view! { <li data-line=index><span>{series.name.clone()}</span>{bar}" "<b>{value}</b></li> }
        };
        series.iter().enumerate().map(entry).collect_view()
    };
    view! {
        <figure class="live-chart" class:large=large>
            <figcaption>{title}</figcaption>
            <ul class:bars=bars>
                {legend}
                {move || (!formula().is_empty()).then(|| view! { <li class="theory">{tr!("In theory")}</li> })}
            </ul>
            {move || (!bars).then(|| plot(&chart.read_value(), &series.read(), &labels, &formula(), max_count))}
        </figure>
    }
}

/// Renders the SVG. `max_count` tracks the largest count in any of the step's runs, so that they share a scale.
fn plot(
    chart: &Chart,
    series: &[Series],
    labels: &[String],
    formula: &[f64],
    max_count: StoredValue<f64>,
) -> View {
    let values = series.iter().flat_map(|series| &series.points).map(|(_, y)| y).chain(&chart.formula);
    let limit = chart.above.filter(|_| chart.statistic != Statistic::Share).map(|limit| limit.0 as f64);
    let max = values.copied().fold(limit.map_or(1.0, |limit| limit * LIMIT_HEADROOM), f64::max);
    let max = match chart.statistic {
        Statistic::Share => 1.0,
        Statistic::Count => {
            max_count.update_value(|max_count| *max_count = max_count.max(max));
            max_count.get_value()
        }
        _ => max,
    };
    let y_scale = Scale::linear((0.0, max), (HEIGHT, TOP_MARGIN));
    let project = |(fraction, value): (f64, f64)| (fraction * WIDTH, y_scale.position(value));
    let kind = match (chart.statistic, labels.is_empty()) {
        (Statistic::Each, true) => "each",
        (Statistic::Count, true) => "count",
        _ => "line",
    };
    let draw = |(index, series): (usize, &Series)| {
        let points = Vec::from_iter(series.points.iter().copied().map(project));
        let bar = |&(x, y): &path::Point| path::vertical((x + WIDTH / BUCKETS as f64 / 2.0, HEIGHT), y);
        let shape = match kind {
            "each" => path::dots(&points),
            "count" => points.iter().filter(|(_, y)| *y < HEIGHT).map(bar).collect(),
            _ => path::polyline(&points),
        };
        let dots = if labels.is_empty() { String::new() } else { path::dots(&points) };
        view! { <g data-line=index><path d=shape/><path class="dots" d=dots/></g> }
    };
    let label = |(index, text): (usize, &String)| {
        let x = dial_position(index, labels.len()) * WIDTH;
        view! { <text x=x y=HEIGHT + 14.0>{text.clone()}</text> }
    };
    let limit = limit.map(|limit| {
        let (y, text) = (y_scale.position(limit), tr!("limit: {limit}", limit = format_value(chart, limit)));
        view! { <path class="limit" d=path::horizontal((0.0, y), WIDTH)/><text class="limit" y=y - 5.0>{text}</text> }
    });
    // There's no y-axis. Each dial value shows its result, and a scatter plot shows its highest value.
    let is_labeled = |point: &&(f64, f64)| !labels.is_empty() || kind == "each" && point.1 == max;
    let value = |&point: &(f64, f64)| {
        let (x, y) = project(point);
        view! { <text class="value" x=x y=y - 9.0>{format_value(chart, point.1)}</text> }
    };
    let values = series.iter().flat_map(|series| &series.points).filter(is_labeled).take(labels.len().max(1));
    let theory = formula.iter().take(labels.len()).enumerate();
    let theory =
        Vec::from_iter(theory.map(|(index, &value)| project((dial_position(index, labels.len()), value))));
    view! {
        <svg viewBox=format!("0 0 {WIDTH} {}", HEIGHT + if labels.is_empty() { 2.0 } else { LABEL_HEIGHT }) data-kind=kind aria-hidden="true">
            <path class="ground" d=path::horizontal((0.0, HEIGHT), WIDTH)/>
            <path class="theory" d=path::polyline(&theory)/>
            {limit}
            {series.iter().enumerate().rev().map(draw).collect_view()}
            {values.map(value).collect_view()}
            {labels.iter().enumerate().map(label).collect_view()}
        </svg>
    }
}
