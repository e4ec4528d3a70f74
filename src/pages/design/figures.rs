//! The verdict, the table of request types and the live charts.

use faultline_course::find_lesson;
use faultline_design::charts::{Shares, events};
use faultline_design::traffic::{Dot, TYPE_HUES};
use faultline_design::{Kind, Part, rate, time_window};
use faultline_model::{Tone, format};
use faultline_system::live::Sample;
use faultline_system::report::percent;

use super::chart::{Chart, Line, Points, Unit, chart, event_list};
use super::picture::swatch;
use super::state::Page;
use crate::ui::plot::{Mark, Style};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The most events that the charts mark.
const MAX_EVENTS: usize = 4;
/// The dashes of each request type's lines.
const DASHES: [&str; TYPE_HUES.len()] = ["none", "6 3", "2 3", "8 3 2 3"];
/// The least time that a chart spans. It grows with the run, up to a minute.
const MIN_CHART_SECONDS: usize = 20;

/// Renders the verdict. Screen readers hear it only when its tone changes.
pub fn verdict(page: Page) -> View {
    let verdict = page.run.verdict;
    let tone = Memo::new(move |_| verdict.read().tone);
    let class = move || match tone.get() {
        Tone::Neutral => "neutral",
        Tone::Good => "good",
        Tone::Warn => "warn",
        Tone::Bad => "bad",
    };
    let announcement = move || {
        tone.track();
        verdict.with_untracked(|it| format!("{}. {}", it.headline, it.reason))
    };
    let has_failures =
        Memo::new(move |_| !page.opening.is_embed && page.run.snapshot.read().figures.failed > 0.0);
    // In a problem, that's for the learner to work out.
    let has_advice =
        move || !page.opening.is_embed && page.opening.problem.is_none() && verdict.read().advice.is_some();
    let advise = move |_| {
        let advice = verdict.get_untracked().advice;
        page.select(advice.as_ref().map(|it| it.part.clone()));
        page.advice.set(advice);
        request_animation_frame(|| _ = focus_on(".design-panel h2"));
    };
    let slug = Memo::new(move |_| verdict.read().lesson);
    let lesson = move || {
        let slug = slug.get()?;
        let label = tr!("Lesson: {title}", title = translate(find_lesson(slug)?.1.title));
        Some(view! { <a class="design-link" href=format!("lesson/{slug}/") target="_blank">{label}</a> })
    };
    view! {
        <div class="design-verdict" data-tone=class>
            <b>{move || verdict.read().headline.clone()}" "<small>{move || time_window(&page.run.snapshot.read())}</small></b>
            <p>
                {move || verdict.read().reason.clone()}" "
                <button type="button" class="design-link" hidden=move || !has_failures.get()
                    on:click=move |_| super::traces::show_failure(page, None)>{tr!("Trace a failed request")}</button>
                " "<button type="button" class="design-link" hidden=move || !has_advice() on:click=advise>{tr!("What to change")}</button>
                " "{lesson}
            </p>
        </div>
        <div class="sr" role="status">{announcement}</div>
    }
}

/// Renders the table of the last seconds, and the charts of the last minute.
pub fn charts(page: Page) -> View {
    let samples = Memo::new(move |_| page.run.snapshot.read().samples.clone());
    let marked = Memo::new(move |_| {
        let mut all = events(&page.run.snapshot.read(), page.system.read().file());
        all.split_off(all.len().saturating_sub(MAX_EVENTS))
    });
    let points = move |value: &dyn Fn(&Sample) -> Option<f64>| -> Points {
        samples.read().iter().filter_map(|it| Some((it.time.as_secs_f64(), value(it)?))).collect()
    };
    let contents = move |title: &str, unit: Unit, series: Vec<Line>| {
        let start = samples.read().first().map_or(0.0, |first| first.time.as_secs_f64() - 1.0);
        let span = (start, start + (samples.read().len() + 1).max(MIN_CHART_SECONDS) as f64);
        Chart {
            title: title.to_owned(),
            unit,
            span,
            series,
            events: marked.read().iter().map(|it| it.0).collect(),
        }
    };
    let by_type = move |value: fn(&Sample, usize) -> Option<f64>| {
        let (graph, chosen) = (page.graph.read(), page.request_type.get());
        let shown = (0..graph.types.len())
            .filter(|&index| chosen.as_ref().is_none_or(|it| *it == graph.types[index]));
        let line = |index: usize| {
            let style = Style {
                mark: Mark::Line,
                hue: Dot::of_type(index).hue(),
                dashes: DASHES[index % DASHES.len()],
            };
            (graph.types[index].clone(), style, points(&|sample| value(sample, index)))
        };
        shown.map(line).collect::<Vec<_>>()
    };
    let timely = move || {
        contents(tr!("In time, each second"), Unit::Share, by_type(|it, index| *it.timely.get(index)?))
    };
    let latency = move || {
        let series = by_type(|it, index| it.p99.get(index)?.map(|p99| p99.0 as f64 / 1e3));
        contents(tr!("p99, each second"), Unit::Milliseconds, series)
    };
    let load = move || {
        let name = charted_component(page).unwrap_or_default();
        let line =
            (String::new(), Style::solid(Mark::Line, "slate"), points(&|it| it.received.get(&name).copied()));
        contents(&tr!("Requests/s to {name}"), Unit::Count, vec![line])
    };
    view! {
        <div class="design-charts">
            {table(page)}{chart(timely)}{chart(latency)}{chart(load)}
            {move || event_list(&marked.read())}
        </div>
    }
}

/// Returns the component whose load is charted: the selected one, or else a database, or else the last. A cache is
/// better judged by the load that it lets through.
fn charted_component(page: Page) -> Option<String> {
    let graph = page.graph.read();
    let selected = page.selection.get().and_then(|part| match part {
        Part::Component(name) => graph.get(&name),
        Part::Call(caller, index) => graph.get(graph.get(&caller)?.calls.get(index)?),
    });
    let selected = selected.filter(|it| !matches!(it.kind, Kind::Clients | Kind::Cache));
    let database = graph.components.iter().find(|it| it.kind == Kind::Database);
    selected.or(database).or(graph.components.last()).map(|it| it.name.clone())
}

/// Renders the figures of each request type, and their total, which the verdict is about.
fn table(page: Page) -> View {
    let types = move || {
        let types = page.graph.read().types.clone();
        let has_several = types.len() > 1;
        types.into_iter().enumerate().filter(move |_| has_several)
    };
    let has_degraded = move || page.run.snapshot.read().history.iter().any(|it| it.degraded > 0.0);
    let headings = [tr!("Sent"), tr!("Failed"), tr!("Late"), tr!("Degraded"), "p99"];
    view! {
        <div class="design-types" class:has-degraded=has_degraded>
            <table>
                <thead><tr>
                    <th scope="col">{move || time_window(&page.run.snapshot.read())}</th>
                    {headings.map(|heading| view! { <th scope="col">{heading}</th> })}
                </tr></thead>
                <tbody>
                    <For each=types key=Clone::clone let(entry)>{type_row(page, entry.0, entry.1)}</For>
                    <tr><th scope="row">{tr!("All")}</th>{move || cells(page, None)}</tr>
                </tbody>
            </table>
        </div>
    }
}

fn type_row(page: Page, index: usize, name: String) -> View {
    let name = StoredValue::new(name);
    let is_chosen = move || page.request_type.get() == Some(name.get_value());
    let toggle = move |_| page.request_type.set((!is_chosen()).then(|| name.get_value()));
    view! {
        <tr>
            <th scope="row">
                <button type="button" title=tr!("Show the calls that carry it") aria-pressed=move || is_chosen().to_string()
                    on:click=toggle>{swatch(Dot::of_type(index))}{name.get_value()}</button>
            </th>
            {move || cells(page, Some(name.read_value().as_str()))}
        </tr>
    }
}

fn cells(page: Page, request_type: Option<&str>) -> View {
    let snapshot = page.run.snapshot.read();
    let figures =
        request_type.map_or(snapshot.figures, |name| snapshot.types.get(name).copied().unwrap_or_default());
    let (shares, allowed) = (Shares::of(&figures), Shares::allowed(page.system.read().file(), request_type));
    let cell = |share: f64, limit: f64| {
        let text = if figures.succeeded + figures.failed > 0.0 { percent(share) } else { "–".to_owned() };
        view! { <td class:missed={share > limit}>{text}</td> }
    };
    let can_be_late =
        request_type.is_none_or(|name| page.system.read().file().objectives.latency_limit(name).is_some());
    let late = if can_be_late {
        cell(shares.late, allowed.late)
    } else {
        view! { <td class="unset">{tr!("no limit")}</td> }
    };
    view! {
        <td>{rate(figures.requests)}</td>
        {cell(shares.failed, allowed.failed)}{late}{cell(shares.degraded, allowed.degraded)}
        <td>{figures.p99.map_or("–".to_owned(), |p99| format::duration(p99.0))}</td>
    }
}
