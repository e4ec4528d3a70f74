//! A step's chart as it is drawn: first what it has come to, in words, and beside that how.

use faultline_lessons::runner::Phase;
use faultline_lessons::{Chart, Statistic};

use super::{Line, PARTS, said};
use crate::ui::*;

/// The drawing's size, and the room below it for what stands at the dial's values.
const SIZE: (f64, f64) = (360.0, 96.0);
const FOOT: f64 = 18.0;

/// `labels` are the values of the dial that it goes across, if it does. A `large` one has the whole width of a phone.
pub(super) fn figure(
    chart: Chart,
    lines: Memo<Vec<Line>>,
    labels: Vec<String>,
    phase: Memo<Phase>,
    large: bool,
) -> impl IntoView {
    let highest = StoredValue::new(0.0);
    // Runs are compared by one number each: a bar says that best.
    let bars = chart.names.len() + chart.comparisons.len() > 1;
    let (title, chart) = (chart.title.clone(), StoredValue::new(chart));
    // Before the learner has found it, it would give the answer away.
    let formula =
        move || if phase.get() == Phase::Done { chart.read_value().formula.clone() } else { vec![] };
    let words = move || {
        let lines = lines.read();
        let most = lines.iter().filter_map(|line| line.now).fold(f64::MIN_POSITIVE, f64::max);
        let word = |(number, line): (usize, &Line)| {
            let now = line.now.map_or("–".to_owned(), |now| said(&chart.read_value(), now));
            let width = format!("{:.1}%", line.now.unwrap_or(0.0) / most * 100.0);
            let bar = bars.then(|| view! { <span><i style:width=width></i></span> });
            view! { <li data-line=number><span>{line.name.clone()}</span>{bar}" "<b>{now}</b></li> }
        };
        lines.iter().enumerate().map(word).collect_view()
    };
    view! {
        <figure class="live-chart" class:large=large>
            <figcaption>{title}</figcaption>
            <ul class:bars=bars>
                {words}
                {move || (!formula().is_empty()).then(|| view! { <li class="theory">{tr!("In theory")}</li> })}
            </ul>
            {move || (!bars).then(|| drawn(&chart.read_value(), &lines.read(), &labels, &formula(), highest))}
        </figure>
    }
}

/// The path of a line through those points.
fn through(points: impl Iterator<Item = (f64, f64)>) -> String {
    points
        .enumerate()
        .map(|(at, (x, y))| format!("{}{x:.1} {y:.1}", if at == 0 { "M" } else { "L" }))
        .collect()
}

/// `highest` is the largest count of all runs of the step: drawn to one scale they can be compared.
fn drawn(
    chart: &Chart,
    lines: &[Line],
    labels: &[String],
    formula: &[f64],
    highest: StoredValue<f64>,
) -> View {
    let (width, height) = SIZE;
    let most = lines.iter().flat_map(|line| &line.points).map(|(_, y)| y).chain(&chart.formula);
    let most = most.copied().fold(0.0, f64::max);
    let most = match chart.statistic {
        Statistic::Share => 1.0,
        Statistic::Count => {
            highest.update_value(|highest| *highest = highest.max(most).max(1.0));
            highest.get_value()
        }
        _ => most.max(1.0),
    };
    let x = |share: f64| share * width;
    let y = |value: f64| height - value / most * (height - 6.0);
    let line = |(number, line): (usize, &Line)| {
        let points = line.points.iter().map(|&(at, value)| (x(at), y(value)));
        let bar = width / PARTS as f64;
        let path: String = match (chart.statistic, labels.is_empty()) {
            // A line of no length with round ends is a dot.
            (Statistic::Each, true) => points.clone().map(|(x, y)| format!("M{x:.1} {y:.1}h0")).collect(),
            (Statistic::Count, true) => {
                let drawn = points.clone().filter(|(_, y)| *y < height);
                drawn.map(|(x, y)| format!("M{:.1} {height:.1}V{y:.1}", x + bar / 2.0)).collect()
            }
            _ => through(points.clone()),
        };
        let dots: String = match labels.is_empty() {
            true => String::new(),
            false => points.map(|(x, y)| format!("M{x:.1} {y:.1}h0")).collect(),
        };
        view! { <g data-line=number><path d=path/><path class="dots" d=dots/></g> }
    };
    let word = |(number, text): (usize, &String)| {
        let at = x((number as f64 + 0.5) / labels.len() as f64);
        view! { <text x=at y=height + 14.0>{text.clone()}</text> }
    };
    let computed = formula.iter().take(labels.len()).enumerate();
    let formula =
        through(computed.map(|(at, &value)| (x((at as f64 + 0.5) / labels.len() as f64), y(value))));
    let kind = match (chart.statistic, labels.is_empty()) {
        (Statistic::Each, true) => "each",
        (Statistic::Count, true) => "count",
        _ => "line",
    };
    view! {
        <svg viewBox=format!("0 0 {width} {}", height + if labels.is_empty() { 2.0 } else { FOOT }) data-kind=kind aria-hidden="true">
            <path class="ground" d=format!("M0 {height}H{width}")/>
            <path class="theory" d=formula/>
            {lines.iter().enumerate().rev().map(line).collect_view()}
            {labels.iter().enumerate().map(word).collect_view()}
        </svg>
    }
}
