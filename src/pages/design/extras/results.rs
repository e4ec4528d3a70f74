//! The result of a comparison: figures side by side, charts over time, and the settings that differ.

use faultline_design::charts::scheduled_events;
use faultline_design::comparison::{Figure, by_type, headline, latency};
use faultline_design::rate;
use faultline_model::format;
use faultline_system::report::percent;
use faultline_system::{Compared, Difference, Summary, SystemFile};

use crate::pages::design::chart::{Chart, Line, Points, Unit, chart, event_list};
use crate::ui::plot::{Mark, Style, legend};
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

/// The names of the baseline and of the design.
type Names<'a> = [&'a str; 2];

/// Renders the result, given the baseline's name, the seed and the current design's file.
pub fn view(compared: &Compared, name: Option<&str>, seed: u64, file: &SystemFile) -> View {
    let (sides, names) =
        (&compared.sides, name.map_or([tr!("Before"), tr!("After")], |name| [name, tr!("Current")]));
    let ends =
        file.faults.iter().map(|it| it.r#for.map_or(f64::MAX, |length| (it.at.0 + length.0).0 as f64 / 1e6));
    let recovery = ends.reduce(f64::max).and_then(|end| recovery(sides, end));
    let types = by_type(sides);
    let lines = types.iter().map(
        |(name, sides)| view! { <p class="versus-finding"><b>{name.clone()}": "</b>{headline(sides)}</p> },
    );
    let period = tr!(
        "Rates and latencies cover {start} to {end} of the run, and latencies only the successes.",
        start = format::short_seconds(file.warmup.0.0),
        end = format::short_seconds(file.duration.0.0)
    );
    view! {
        <p class="versus-headline" role="status">{headline(sides)}" "{recovery}</p>
        {lines.collect_view()}
        <p class="versus-notes">{conditions(compared, seed).join(" ")}" "{period}</p>
        <div class="versus-body">
            <div>
                {differences(&compared.differences, names)}
                {types.iter().map(|(name, sides)| table(name, names, outcomes(sides))).collect_view()}
                {table(tr!("All requests"), names, view! { {outcomes(sides)}{totals(sides)} })}
            </div>
            <div>{charts(compared, names, file)}{findings(sides, names)}</div>
        </div>
    }
}

fn charts(compared: &Compared, names: Names<'_>, file: &SystemFile) -> View {
    let [before, after] = &compared.sides;
    let longer = if before.windows.len() > after.windows.len() { before } else { after };
    let end = (longer.windows.len() as u64 * longer.window_seconds).max(1) as f64;
    let mut events = scheduled_events(file);
    events.retain(|(at, _)| *at <= end);
    let draw = |title: &str, first: Option<Line>, points: &dyn Fn(&Summary) -> Points| {
        let line = |side: usize| (names[side].to_owned(), STYLES[side], points(&compared.sides[side]));
        let series = first.into_iter().chain([0, 1].map(line)).collect();
        let events = events.iter().map(|it| it.0).collect();
        let contents = Chart { title: title.to_owned(), unit: Unit::Count, span: (0.0, end), series, events };
        chart(move || contents.clone())
    };
    let sent =
        per_window(longer, |index| longer.windows[index].requests as f64 / longer.window_seconds as f64);
    let arrivals = compared.has_same_arrivals.then(|| (tr!("Requests sent").to_owned(), ARRIVALS, sent));
    let mut entries: Vec<_> = STYLES.into_iter().zip(names.map(IntoView::into_view)).collect();
    entries.extend(arrivals.is_some().then(|| (ARRIVALS, tr!("Requests sent").into_view())));
    // A run has at most 600 rates.
    let interval = (file.duration.0.0 as f64 / 600e6).max(1.0);
    let database = |name: &String| {
        draw(&tr!("Requests/s to {name}"), None, &|side| {
            let rates = side.database_rates.get(name).into_iter().flatten().enumerate();
            rates
                .map(|(index, &rate)| ((index as f64 + 0.5) * interval, rate))
                .filter(|it| it.0 < end)
                .collect()
        })
    };
    view! {
        {legend(entries)}{event_list(&events)}
        {draw(tr!("Goodput, requests per second"), arrivals, &goodput)}
        {draw(tr!("Requests in progress"), None, &backlog)}
        {after.database_rates.keys().map(database).collect_view()}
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

fn row(sides: &[Summary; 2], name: &str, figure: Figure, text: &dyn Fn(&Summary) -> String) -> View {
    let cell = |side: &Summary, other: &Summary| {
        let is_better = figure.is_better(side, other);
        let mark = is_better.then(|| view! { <small>{tr!("better")}</small>" " });
        view! { <td class:better=is_better>{mark}{text(side)}</td> }
    };
    view! { <tr><th scope="row">{name}</th>{cell(&sides[0], &sides[1])}{cell(&sides[1], &sides[0])}</tr> }
}

/// Renders the rows that each request type has.
fn outcomes(sides: &[Summary; 2]) -> View {
    let time = |millis: Option<f64>| millis.map_or(tr!("none succeeded").to_owned(), latency);
    let is_late = sides.iter().any(|it| it.late_rate > 0.0);
    let is_degraded = sides.iter().any(|it| it.degraded_rate > 0.0);
    view! {
        {row(sides, tr!("Success rate"), Figure::SuccessRate, &|it| percent(it.success_rate))}
        {is_late.then(|| row(sides, tr!("Succeeded late"), Figure::Late, &|it| percent(it.late_rate)))}
        {is_degraded.then(|| row(sides, tr!("Degraded"), Figure::Degraded, &|it| percent(it.degraded_rate)))}
        {row(sides, tr!("Median latency"), Figure::Median, &|it| time(it.latency_ms.map(|it| it.p50)))}
        {row(sides, tr!("p99 latency"), Figure::P99, &|it| time(it.latency_ms.map(|it| it.p99)))}
    }
}

/// Renders the rows of the whole system. Counts of anomalies appear only if either design has some.
fn totals(sides: &[Summary; 2]) -> View {
    let count = |name: &str, figure, count: fn(&Summary) -> u64| {
        let has_any = sides.iter().any(|it| count(it) > 0);
        has_any.then(|| row(sides, name, figure, &|it| format::thousands(count(it) as u32)))
    };
    let objectives = |it: &Summary| {
        let (met, total) = it.objectives;
        tr!("{met} of {total}")
    };
    view! {
        {row(sides, tr!("Goodput"), Figure::Goodput, &|it| rate(it.goodput))}
        {count(tr!("Retries"), Figure::Retries, |it| it.retries)}
        {count(tr!("Stale reads"), Figure::StaleReads, |it| it.stale_reads)}
        {count(tr!("Lost writes"), Figure::LostWrites, |it| it.lost_writes)}
        {count(tr!("Dead letters"), Figure::DeadLetters, |it| it.dead_letters)}
        {count(tr!("Duplicate effects"), Figure::DuplicateEffects, |it| it.duplicate_effects)}
        {count(tr!("Machines"), Figure::Machines, |it| it.machines as u64)}
        {(sides[1].objectives.1 > 0).then(|| row(sides, tr!("Objectives met"), Figure::Objectives, &objectives))}
    }
}

fn table(title: &str, names: Names<'_>, rows: View) -> View {
    let heading = |(name, style): (&str, Style)| view! { <th scope="col" data-hue=style.hue>{name}</th> };
    let headings = names.into_iter().zip(STYLES).map(heading).collect_view();
    view! { <table class="versus-table"><thead><tr><th scope="col">{title}</th>{headings}</tr></thead><tbody>{rows}</tbody></table> }
}

fn differences(all: &[Difference], names: Names<'_>) -> View {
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
        <div class="versus-differences" hidden=all.is_empty()>
            {table(tr!("What changed"), names, all.iter().take(MAX_LISTED_DIFFERENCES).map(row).collect_view())}
        </div>
        {note.map(|note| view! { <p class="versus-notes">{note}</p> })}
    }
}

fn findings(sides: &[Summary; 2], names: Names<'_>) -> View {
    let describe = |((side, name), style): ((&Summary, &str), Style)| {
        let sentences: Vec<_> =
            side.stopped.iter().map(|it| format!("{it}.")).chain(side.findings.clone()).collect();
        (!sentences.is_empty())
            .then(|| view! { <p class="versus-finding"><b data-hue=style.hue>{name}": "</b>{sentences.join(" ")}</p> })
    };
    sides.iter().zip(names).zip(STYLES).filter_map(describe).collect_view()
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
