//! The result of a comparison: figures side by side, charts over time, and the settings that differ.

use faultline_design::comparison::{Figure, headline};
use faultline_design::rate;
use faultline_model::format;
use faultline_system::report::percent;
use faultline_system::{Compared, Difference, Summary, SystemFile};
use leptos::html::Div;

use crate::ui::plot::{Axes, Axis, Domain, Layout, Margins, Mark, Plot, Series, Style, legend};
use crate::ui::*;

/// The lines of the baseline and of the design, and of the requests that both were sent.
const STYLES: [Style; 2] = [
    Style { mark: Mark::Line, hue: "amber", dashes: "7 4" },
    Style { mark: Mark::Line, hue: "blue", dashes: "" },
];
const ARRIVALS: Style = Style { mark: Mark::Line, hue: "gray", dashes: "2 3" };
/// The number of windows by which the end of a run is judged.
const FINAL_WINDOWS: usize = 3;
const MAX_LISTED_DIFFERENCES: usize = 40;

type Points = Vec<(f64, f64)>;

fn side_names() -> [&'static str; 2] {
    [tr!("Before"), tr!("After")]
}

/// Renders the result, given the seed and the current design's file.
pub fn view(compared: &Compared, seed: u64, file: &SystemFile) -> View {
    let fault_ends: Vec<f64> =
        file.faults.iter().filter_map(|it| Some((it.at.0 + it.r#for?.0).0 as f64 / 1e6)).collect();
    let mut markers = compared.faults.clone();
    markers.extend(fault_ends.iter().map(|&at| (at, tr!("ends").to_owned())));
    markers.sort_by(|a, b| a.0.total_cmp(&b.0));
    let chart = |title, series| chart(title, series, &compared.sides, &markers);
    let all_faults_end = fault_ends.len() == file.faults.len();
    let recovery = fault_ends
        .into_iter()
        .reduce(f64::max)
        .filter(|_| all_faults_end)
        .and_then(|end| recovery(&compared.sides, end));
    let [before, after] = &compared.sides;
    let series = |points: fn(&Summary) -> Points| STYLES.into_iter().zip(compared.sides.iter().map(points));
    let arrivals = compared.has_same_arrivals.then(|| {
        let longer = if before.windows.len() > after.windows.len() { before } else { after };
        (
            ARRIVALS,
            per_window(longer, |index| longer.windows[index].requests as f64 / longer.window_seconds as f64),
        )
    });
    let mut names: Vec<_> = STYLES.into_iter().zip(side_names().map(IntoView::into_view)).collect();
    names.extend(arrivals.is_some().then(|| (ARRIVALS, tr!("Requests sent").into_view())));
    view! {
        <p class="versus-headline" role="status">{headline(&compared.sides)}" "{recovery}</p>
        <p class="versus-notes">{conditions(compared, seed).join(" ")}</p>
        <div class="versus-body">
            <div>{figures(&compared.sides, file.warmup.0.0)}{differences(&compared.differences)}</div>
            <div>
                {legend(names)}
                {chart(tr!("Goodput, requests per second"), arrivals.into_iter().chain(series(goodput)).collect())}
                {chart(tr!("Requests in progress"), series(backlog).collect())}
                {findings(&compared.sides)}
            </div>
        </div>
    }
}

/// Returns a sentence if only one design is still failing at the end, long after the last fault ended at `fault_end`
/// seconds.
fn recovery(sides: &[Summary; 2], fault_end: f64) -> Option<&'static str> {
    let final_share = |side: &Summary| {
        let start = side.windows.len().checked_sub(FINAL_WINDOWS)?;
        let (timely, requests) =
            side.windows[start..].iter().fold((0, 0), |sum, it| (sum.0 + it.timely, sum.1 + it.requests));
        ((start as u64 * side.window_seconds) as f64 > fault_end && requests > 0)
            .then(|| timely as f64 / requests as f64)
    };
    match sides.each_ref().map(final_share) {
        [Some(..0.5), Some(0.9..)] => {
            Some(tr!("Only the new design has recovered from the faults by the end."))
        }
        [Some(0.9..), Some(..0.5)] => {
            Some(tr!("Only the earlier design has recovered from the faults by the end."))
        }
        _ => None,
    }
}

/// Returns sentences on how alike the two runs' conditions were.
fn conditions(compared: &Compared, seed: u64) -> Vec<String> {
    let mut notes = vec![match compared.has_same_arrivals {
        true => tr!("Both designs got the same requests at the same times, with seed {seed}."),
        false => tr!("The designs got different requests, because their clients differ or wait for replies.")
            .to_owned(),
    }];
    if compared.has_borrowed_conditions {
        notes.push(tr!("The earlier design ran with the current traffic, faults and objectives.").to_owned());
    }
    if compared.skipped_faults > 0 {
        notes.push(trn!(
            "It was spared {n} fault, because it doesn’t have the target.",
            "It was spared {n} faults, because it doesn’t have the targets.",
            compared.skipped_faults
        ));
    }
    notes
}

/// Renders the table of figures. Counts of anomalies appear only if either design has some.
fn figures(sides: &[Summary; 2], warmup_micros: u64) -> View {
    let row = |name: &'static str, figure: Figure, text: &dyn Fn(&Summary) -> String| {
        let cell = |side: &Summary, other: &Summary| {
            let is_better = figure.is_better(side, other);
            let mark = is_better.then(|| view! { <small>{tr!("better")}</small>" " });
            view! { <td class:better=is_better>{mark}{text(side)}</td> }
        };
        view! { <tr><th scope="row">{name}</th>{cell(&sides[0], &sides[1])}{cell(&sides[1], &sides[0])}</tr> }
    };
    let time = |millis: Option<f64>| match millis {
        Some(millis) => format::duration((millis * 1e3).round() as u64),
        None => tr!("none succeeded").to_owned(),
    };
    let count = |name, figure, count: fn(&Summary) -> u64| {
        sides
            .iter()
            .any(|it| count(it) > 0)
            .then(|| row(name, figure, &|it| format::thousands(count(it) as u32)))
    };
    let objectives = |it: &Summary| {
        let (met, total) = it.objectives;
        tr!("{met} of {total}")
    };
    let warmup = (warmup_micros > 0).then(|| {
        tr!("The charts include the first {time} of warmup, which the success rate, goodput and latencies leave out.", time = format::duration(warmup_micros))
    });
    view! {
        <table class="versus-table">
            {heading_row(tr!("Figure"))}
            <tbody>
                {row(tr!("Success rate"), Figure::SuccessRate, &|it| percent(it.success_rate))}
                {row(tr!("Goodput"), Figure::Goodput, &|it| rate(it.goodput))}
                {row(tr!("Median latency"), Figure::Median, &|it| time(it.latency_ms.map(|it| it.p50)))}
                {row(tr!("p99 latency"), Figure::P99, &|it| time(it.latency_ms.map(|it| it.p99)))}
                {count(tr!("Retries"), Figure::Retries, |it| it.retries)}
                {count(tr!("Stale reads"), Figure::StaleReads, |it| it.stale_reads)}
                {count(tr!("Lost writes"), Figure::LostWrites, |it| it.lost_writes)}
                {count(tr!("Duplicate effects"), Figure::DuplicateEffects, |it| it.duplicate_effects)}
                {count(tr!("Machines"), Figure::Machines, |it| it.machines as u64)}
                {(sides[1].objectives.1 > 0).then(|| row(tr!("Objectives met"), Figure::Objectives, &objectives))}
            </tbody>
        </table>
        <p class="versus-notes">{tr!("Latencies are those of successful requests.")}" "{warmup}</p>
    }
}

fn heading_row(first: &'static str) -> View {
    let heading =
        |(name, style): (&'static str, Style)| view! { <th scope="col" data-hue=style.hue>{name}</th> };
    let headings = side_names().into_iter().zip(STYLES).map(heading).collect_view();
    view! { <thead><tr><th scope="col">{first}</th>{headings}</tr></thead> }
}

fn differences(all: &[Difference]) -> View {
    let row = |Difference { path, values }: &Difference| {
        let cells =
            values.clone().map(|value| view! { <td>{value.unwrap_or_else(|| tr!("none").to_owned())}</td> });
        view! { <tr><th scope="row"><code>{path.clone()}</code></th>{cells}</tr> }
    };
    let note = match all.len().checked_sub(MAX_LISTED_DIFFERENCES) {
        _ if all.is_empty() => Some(tr!("The designs have the same settings.").to_owned()),
        Some(more @ 1..) => Some(trn!("{n} more setting differs.", "{n} more settings differ.", more)),
        _ => None,
    };
    view! {
        <table class="versus-table versus-differences" hidden=all.is_empty()>
            {heading_row(tr!("What changed"))}
            <tbody>{all.iter().take(MAX_LISTED_DIFFERENCES).map(row).collect_view()}</tbody>
        </table>
        {note.map(|note| view! { <p class="versus-notes">{note}</p> })}
    }
}

fn findings(sides: &[Summary; 2]) -> View {
    let describe = |((side, name), style): ((&Summary, &'static str), Style)| {
        let sentences: Vec<_> =
            side.stopped.iter().map(|it| format!("{it}.")).chain(side.findings.clone()).collect();
        (!sentences.is_empty())
            .then(|| view! { <p class="versus-finding"><b data-hue=style.hue>{name}": "</b>{sentences.join(" ")}</p> })
    };
    sides.iter().zip(side_names()).zip(STYLES).filter_map(describe).collect_view()
}

/// Returns a point in the middle of each window, given the value for each window's index.
fn per_window(side: &Summary, mut value: impl FnMut(usize) -> f64) -> Points {
    (0..side.windows.len())
        .map(|index| ((index as f64 + 0.5) * side.window_seconds as f64, value(index)))
        .collect()
}

fn goodput(side: &Summary) -> Points {
    per_window(side, |index| side.windows[index].timely as f64 / side.window_seconds as f64)
}

/// Returns the number of requests that have started but not ended, at the end of each window.
fn backlog(side: &Summary) -> Points {
    let mut open = 0.0;
    let point = |(window, number): (&faultline_system::report::Tally, u64)| {
        open += window.requests as f64 - (window.succeeded + window.failed) as f64;
        ((number * side.window_seconds) as f64, open)
    };
    [(0.0, 0.0)].into_iter().chain(side.windows.iter().zip(1..).map(point)).collect()
}

fn chart(
    title: &'static str,
    series: Vec<(Style, Points)>,
    sides: &[Summary; 2],
    markers: &[(f64, String)],
) -> View {
    let ends = sides.iter().map(|side| side.windows.len() as u64 * side.window_seconds);
    let end = ends.fold(1, u64::max) as f64;
    let top = series.iter().flat_map(|(_, points)| points).map(|point| point.1).fold(1.0, f64::max);
    let markers: Vec<_> = markers.iter().filter(|(at, _)| *at <= end).cloned().collect();
    let container = NodeRef::<Div>::new();
    let width = use_element_size(container).width;
    let plot = move || {
        let layout = Layout {
            width: Some(width.get()).filter(|width| *width > 0.0)?,
            margins: Margins { top: 24.0, right: 10.0, bottom: 36.0, left: 50.0 },
            lanes: 1,
            lane_height: 130.0,
            x: Domain::Linear(0.0, end),
            // The faults' labels need room above the lines.
            y: Domain::Linear(0.0, 1.2 * top),
            snap: false,
        };
        let format = |value: f64| ((value * 100.0).round() / 100.0).to_string();
        let axes = Axes::Grid {
            x: Axis { title: tr!("Seconds"), format: &format },
            y: Axis { title, format: &format },
        };
        let series =
            series.iter().cloned().map(|(style, points)| Series { style, points, heading: None }).collect();
        Some(
            Plot {
                markers: markers.clone(),
                description: Some(title.to_owned()),
                ..Plot::new(layout, axes, series)
            }
            .render(),
        )
    };
    view! { <div class="versus-chart" node_ref=container>{plot}</div> }
}
