//! The verdict and the live charts.

use faultline_design::rate;
use faultline_model::{Duration, Tone, format};
use faultline_system::live::Figures;
use faultline_system::report::percent;
use leptos::html::Div;

use super::state::Page;
use crate::ui::plot::{Axes, Domain, Layout, Margins, Mark, Plot, Series, Style};
use crate::ui::*;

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
    view! {
        <div class="design-verdict" data-tone=class>
            <b>{move || verdict.read().headline.clone()}</b>
            <p>
                {move || verdict.read().reason.clone()}" "
                <button type="button" class="design-link" hidden=move || !has_failures.get()
                    on:click=move |_| super::traces::show_failure(page, None)>{tr!("Trace a failed request")}</button>
            </p>
        </div>
        <div class="sr" role="status">{announcement}</div>
    }
}

/// One of the live charts.
#[derive(Clone, Copy)]
struct Chart {
    name: &'static str,
    hue: &'static str,
    value: fn(&Figures) -> Option<f64>,
    format: fn(f64) -> String,
    /// The least value at the top of the scale.
    min_top: f64,
    /// The objective, and whether it's a minimum.
    objective: Signal<Option<(f64, bool)>>,
}

/// Renders the charts of the last minute.
pub fn charts(page: Page) -> View {
    let objectives = move || page.system.read().file().objectives.clone();
    let charts = [
        Chart {
            name: tr!("Succeeded"),
            hue: "green",
            value: |it| (it.succeeded + it.failed > 0.0).then(|| it.succeeded / (it.succeeded + it.failed)),
            format: percent,
            min_top: 1.0,
            objective: Signal::derive(move || objectives().success.map(|it| (f64::from(it.0.0) / 1e6, true))),
        },
        Chart {
            name: tr!("p99 of successes"),
            hue: "violet",
            value: |it| it.p99.map(|Duration(micros)| micros as f64),
            format: |micros| format::duration(micros as u64),
            min_top: 1e3,
            objective: Signal::derive(move || objectives().p99.map(|it| (it.0.0 as f64, false))),
        },
        Chart {
            name: tr!("Goodput"),
            hue: "blue",
            value: |it| Some(it.goodput),
            format: rate,
            min_top: 1.0,
            objective: Signal::derive(move || objectives().goodput.map(|it| (it.0, true))),
        },
        Chart {
            name: tr!("Retries"),
            hue: "amber",
            value: |it| Some(it.retries),
            format: rate,
            min_top: 10.0,
            objective: Signal::stored(None),
        },
    ];
    let history = Memo::new(move |_| page.run.snapshot.read().history.clone());
    view! { <div class="design-charts">{charts.map(|chart| chart.view(page, history))}</div> }
}

impl Chart {
    fn view(self, page: Page, history: Memo<Vec<Figures>>) -> View {
        let frame = NodeRef::<Div>::new();
        let size = use_element_size(frame);
        let value = Memo::new(move |_| (self.value)(&page.run.snapshot.read().figures));
        let is_missed = move || {
            let pair = value.get().zip(self.objective.get());
            pair.is_some_and(
                |(value, (target, is_minimum))| if is_minimum { value < target } else { value > target },
            )
        };
        view! {
            <div class="design-chart">
                <p>{self.name}" "<b class:missed=is_missed>{move || value.get().map_or("–".to_owned(), self.format)}</b></p>
                <div node_ref=frame>{move || self.plot(&history.read(), size.width.get(), size.height.get())}</div>
            </div>
        }
    }

    fn plot(self, history: &[Figures], width: f64, height: f64) -> View {
        let time = |figures: &Figures| figures.time.as_secs_f64();
        let points: Vec<_> = history.iter().filter_map(|it| Some((time(it), (self.value)(it)?))).collect();
        // A line just under 100% would only hide the series.
        let limit = self.objective.get().map(|(target, _)| target).filter(|&target| target > 1.0);
        let top = points.iter().map(|point| point.1).chain(limit).fold(self.min_top, f64::max);
        let start = history.first().map_or(0.0, |first| time(first) - 1.0);
        let layout = Layout {
            width: width.max(8.0),
            margins: Margins { top: 3.0, right: 2.0, bottom: 2.0, left: 2.0 },
            lanes: 1,
            lane_height: (height - 5.0).max(1.0),
            x: Domain::Linear(start, start + history.len().max(MIN_CHART_SECONDS) as f64),
            y: Domain::Linear(0.0, top),
            snap: false,
        };
        let faults = history.iter().filter(|it| it.has_fault).map(|it| (time(it) - 1.0, top)).collect();
        let series = vec![
            Series { style: Style::solid(Mark::Bars(1), "red"), points: faults, heading: None },
            Series { style: Style::solid(Mark::Line, self.hue), points, heading: None },
        ];
        let limit = limit.map(|limit| (limit, String::new()));
        Plot { limit, ..Plot::new(layout, Axes::Baseline(vec![]), series) }.render()
    }
}
