//! An experiment's results so far: the plot, a comparison with the published values and a data table.

use std::sync::Arc;

use faultline_experiments::{Curve, CurveStyle, Provenance, Report, Row};
use leptos::html::Div;

use crate::platform::exchange::ChartToolbar;
use crate::ui::plot::{self, Axes, Axis, Domain, Layout, Margins, Mark, Plot, Series, Style, Table};
use crate::ui::*;

/// The colors and dash patterns of an experiment's arms. Dashes ensure that curves differ by more than color.
const HUES: [&str; 7] = ["violet", "pink", "amber", "teal", "blue", "green", "gray"];
const DASHES: [&str; 3] = ["none", "7 3", "2 3"];
/// The maximum number of points per curve in the data table. The CSV export has no limit.
const MAX_TABLE_POINTS: usize = 12;
const MARGINS: Margins = Margins { top: 26.0, right: 10.0, bottom: 38.0, left: 46.0 };
/// The height of the plot area, and the minimum width of the figure.
const PLOT_HEIGHT: f64 = 188.0;
const MIN_WIDTH: f64 = 240.0;

/// A partial or final report.
#[derive(Clone, PartialEq)]
pub struct Measurements {
    /// The results of the trials so far.
    pub report: Arc<Report>,
    /// Whether all trials are done.
    pub done: bool,
}

/// An experiment's plot, legend, comparison table and export buttons.
#[component]
pub fn Figure(results: Memo<Option<Measurements>>) -> impl IntoView {
    let container = NodeRef::<Div>::new();
    let size = use_element_size(container);
    let show_table = RwSignal::new(false);
    let report = move || results.get().map(|results| results.report);
    let drawing = move || {
        let report = report().filter(|report| !report.curves.is_empty())?;
        let width = size.width.get();
        (width > 0.0).then(|| drawing(&report, width))
    };
    let has_curves = Memo::new(move |_| report().is_some_and(|report| !report.curves.is_empty()));
    view! {
        <div class="experiment-plot chart-plot" node_ref=container class:empty=move || !has_curves.get()>{drawing}</div>
        {move || report().map(|report| legend(&report))}
        {move || results.get().map(|results| comparison_table(&results))}
        <Show when=move || has_curves.get() && results.get().is_some_and(|results| results.done)>
            {toolbar(results, show_table, container)}
        </Show>
        {move || report().filter(|_| show_table.get() && has_curves.get()).map(|report| data_table(&report))}
    }
}

fn style(curve: &Curve) -> Style {
    let hue = curve.arm.map_or("gray", |arm| HUES[arm % HUES.len()]);
    let is_published = curve.source.is_some();
    let dashes =
        if is_published { "1 3" } else { curve.arm.map_or("none", |arm| DASHES[arm % DASHES.len()]) };
    match curve.style {
        CurveStyle::Points => Style::solid(if is_published { Mark::Diamonds } else { Mark::Dots }, hue),
        CurveStyle::Line => Style { mark: Mark::Line, hue, dashes },
        CurveStyle::Steps => Style { mark: Mark::Steps, hue, dashes },
    }
}

/// Returns the curves in painting order: published lines, then measured curves, then published points.
fn layers(report: &Report) -> Vec<&Curve> {
    let (points, lines): (Vec<&Curve>, Vec<&Curve>) =
        report.references.iter().partition(|curve| curve.style == CurveStyle::Points);
    lines.into_iter().chain(&report.curves).chain(points).collect()
}

/// Returns the series that draws `curve`. A cumulative distribution starts at zero, at the plot's `left` edge.
fn series(curve: &Curve, left: f64) -> Series {
    let origin = (curve.style == CurveStyle::Steps).then_some((left, 0.0));
    let points = origin.into_iter().chain(curve.points.iter().copied()).collect();
    Series { style: style(curve), points, heading: None }
}

fn drawing(report: &Report, width: f64) -> View {
    let domain = |axis: &faultline_experiments::Axis| {
        let (low, high) = axis.range;
        if axis.log { Domain::Log(low, high) } else { Domain::Linear(low, high) }
    };
    let (width, x, y) = (width.max(MIN_WIDTH), domain(&report.x), domain(&report.y));
    let layout = Layout { width, margins: MARGINS, lanes: 1, lane_height: PLOT_HEIGHT, x, y, snap: false };
    let x = Axis { title: translate(&report.x.name), format: &|value| report.x.unit.format(value) };
    let y = Axis { title: translate(&report.y.name), format: &|value| report.y.unit.format(value) };
    let description = Some(tr!("{y} over {x}; the numbers are below", y = y.title, x = x.title));
    let series = layers(report).into_iter().map(|curve| series(curve, report.x.range.0)).collect();
    Plot { description, ..Plot::new(layout, Axes::Grid { x, y }, series) }.render()
}

/// Returns a label that says how reliable a reference value is. It needs no key, which a slide has no room for.
fn provenance_label(provenance: Provenance) -> &'static str {
    match provenance {
        Provenance::Primary => tr!("published"),
        Provenance::Quoted => tr!("quoted secondhand"),
        Provenance::Computed => tr!("computed"),
        Provenance::Recalled => tr!("unverified"),
    }
}

/// Renders the legend. Published curves that share a name get a single entry.
fn legend(report: &Report) -> View {
    let mut curves: Vec<Curve> = report.curves.clone();
    for curve in &report.references {
        match curves.iter_mut().find(|other| other.name == curve.name) {
            Some(other) => other.arm = None,
            None => curves.push(curve.clone()),
        }
    }
    let entry = |curve: &Curve| {
        let name = translate(&curve.name);
        let provenance = curve.source.as_ref().map(|(_, provenance)| provenance_label(*provenance));
        let suffix = provenance.filter(|label| *label != name).map(|label| format!(" ({label})"));
        (style(curve), view! { <span>{name.to_owned()}{suffix}</span> })
    };
    (!curves.is_empty()).then(|| plot::legend(curves.iter().map(entry).collect())).into_view()
}

/// Renders a table that compares each measured value with the published one.
fn comparison_table(results: &Measurements) -> View {
    let row = |row: &Row| {
        let text = |value| row.unit.format(value);
        let verdict = results.done.then(|| {
            let (class, sign) = if row.within_tolerance {
                ("held", tr!("✓ agrees"))
            } else {
                ("found", tr!("✕ does not agree"))
            };
            let (low, high) = (text(row.range.0), text(row.range.1));
            let range = if low == high { String::new() } else { format!(", {}", tr!("{low} to {high}")) };
            view! { <small><span class=class>{sign}</span>{range}</small> }
        });
        let measured = if row.measured.is_nan() { "–".to_owned() } else { text(row.measured) };
        view! {
            <tr>
                <th scope="row">{translate(&row.label).to_owned()}</th>
                <td><b>{measured}</b>{verdict}</td>
                <td><b>{translate(&row.printed).to_owned()}</b><small>{format!("{} ({})", translate(&row.citation), provenance_label(row.provenance))}</small></td>
            </tr>
        }
    };
    let rows: Vec<View> = results.report.rows.iter().map(row).collect();
    view! {
        <table class="experiment-numbers">
            <thead><tr><th scope="col">{tr!("Number")}</th><th scope="col">{tr!("Measured here")}</th><th scope="col">{tr!("Source")}</th></tr></thead>
            <tbody>{rows}</tbody>
        </table>
    }
}

fn toolbar(results: Memo<Option<Measurements>>, show_table: RwSignal<bool>, container: NodeRef<Div>) -> View {
    let labels = [
        tr!("Table: the points of the curves"),
        tr!("SVG: the figure as a file"),
        tr!("CSV: all points as a file"),
    ]
    .map(|label| Signal::stored(label.to_owned()));
    let report = move || results.get().map(|results| results.report);
    let file_stem = Signal::derive(move || {
        report().map(|report| format!("faultline-{}", report.slug)).unwrap_or_default()
    });
    let all_points = |curve: &Curve| {
        curve.points.iter().map(|(x, y)| vec![curve.name.clone(), x.to_string(), y.to_string()]).collect()
    };
    let data = Signal::derive(move || report().map(|report| table(&report, &all_points)).unwrap_or_default());
    ChartToolbar { container, show_table, labels, file_stem, data }.render()
}

/// Returns a table with the `rows` of every curve.
fn table(report: &Report, rows: &dyn Fn(&Curve) -> Vec<Vec<String>>) -> Table {
    Table {
        headers: [msg!("curve"), &report.x.name, &report.y.name].map(str::to_owned).to_vec(),
        rows: report.curves.iter().chain(&report.references).flat_map(rows).collect(),
    }
}

/// Renders the curves as a table, downsampling long ones.
fn data_table(report: &Report) -> View {
    let rows = |curve: &Curve| {
        let stride = curve.points.len().div_ceil(MAX_TABLE_POINTS).max(1);
        let row = |(x, y)| {
            vec![translate(&curve.name).to_owned(), report.x.unit.format(x), report.y.unit.format(y)]
        };
        downsample(&curve.points, stride).into_iter().map(row).collect()
    };
    view! {
        <div class="chart-table" role="region" tabindex="0" aria-label=tr!("Points: {title}", title = translate(&report.title))>
            {table(report, &rows).render(0)}
        </div>
    }
}

/// Returns every `stride`-th point, counting back from the last.
fn downsample(points: &[(f64, f64)], stride: usize) -> Vec<(f64, f64)> {
    let mut kept: Vec<(f64, f64)> = points.iter().rev().step_by(stride).copied().collect();
    kept.reverse();
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn downsampling_keeps_last_point() {
        let points: Vec<(f64, f64)> = (0..10).map(|i| (f64::from(i), 1.0)).collect();
        let kept: Vec<f64> = downsample(&points, 4).into_iter().map(|(x, _)| x).collect();
        assert_eq!(kept, [1.0, 5.0, 9.0]);
        assert_eq!(downsample(&points, 1), points);
    }

    #[test]
    fn distribution_starts_at_zero() {
        let points = |style| series(&Curve::measured("a", 0, style, vec![(5.0, 0.5)]), 1.0).points;
        assert_eq!(points(CurveStyle::Steps), [(1.0, 0.0), (5.0, 0.5)]);
        assert_eq!(points(CurveStyle::Line), [(5.0, 0.5)]);
    }

    #[test]
    fn published_and_measured_points_have_different_markers() {
        let measured = Curve::measured("a", 0, CurveStyle::Points, vec![]);
        let published =
            Curve::reference("a", Some(0), CurveStyle::Points, vec![], ("b", Provenance::Primary));
        assert!(style(&measured).mark == Mark::Dots && style(&published).mark == Mark::Diamonds);
    }

    #[test]
    fn curves_differ_in_more_than_their_color() {
        let curve = |arm| Curve::measured("a", arm, CurveStyle::Line, vec![]);
        for arm in 0..HUES.len() {
            for other in 0..arm {
                let same = style(&curve(arm)).dashes == style(&curve(other)).dashes;
                assert!(!same || arm - other >= DASHES.len(), "{arm} and {other}");
            }
        }
    }
}
