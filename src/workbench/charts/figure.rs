//! The view of a single chart, with its pointer and keyboard readout, data table and export buttons.

use std::sync::Arc;

use leptos::ev::KeyboardEvent;
use leptos::html::Div;

use super::Panel;
use super::chart::{Axis, Chart, Lane};
use crate::platform::exchange::{ChartToolbar, file_name};
use crate::session::{CurrentRun, Navigator, Playback, use_navigator, use_playback, use_run};
use crate::ui::plot::{Axes, Domain, Layout, Margins, Plot, Series, Style, Table};
use crate::ui::*;

/// The maximum number of table rows on the page. The CSV export has no limit.
const MAX_ROWS: usize = 200;
const MARGINS: Margins = Margins { top: 19.0, right: 6.0, bottom: 20.0, left: 6.0 };
const MIN_WIDTH: f64 = 120.0;

/// The reactive state of one chart.
#[derive(Clone, Copy)]
struct Figure {
    run: CurrentRun,
    navigator: Navigator,
    playback: Playback,
    chart: Memo<Option<Arc<Chart>>>,
    layout: Memo<Option<Layout>>,
    /// The x value under the pointer or keyboard cursor. Shared by all time series charts.
    hover: RwSignal<Option<u64>>,
    show_table: RwSignal<bool>,
    container: NodeRef<Div>,
}

/// Renders the chart with the given ID.
pub fn figure(panel: Panel, id: String) -> View {
    let (navigator, playback) = (use_navigator(), use_playback());
    let chart_id = id.clone();
    let chart = Memo::new(move |_| {
        panel.charts.with(|charts| charts.iter().find(|chart| chart.id == chart_id).cloned())
    });
    let is_time_series = chart
        .with_untracked(|chart| chart.as_ref().is_some_and(|chart| matches!(chart.axis, Axis::Time(..))));
    let figure = Figure {
        run: panel.run,
        navigator,
        playback,
        chart,
        layout: Memo::new(move |_| {
            let width = panel.width.get();
            chart.with(|chart| chart.as_ref().map(|chart| layout(chart, width)))
        }),
        hover: if is_time_series { panel.hover } else { RwSignal::new(None) },
        show_table: RwSignal::new(false),
        container: NodeRef::new(),
    };
    let title = figure.text_signal(|chart| chart.title.clone());
    let subtitle = figure.text_signal(|chart| chart.subtitle.clone());
    view! {
        <figure class="chart" id=format!("chart-{id}")>
            <figcaption>{title}</figcaption>
            <p class="chart-note">{subtitle}</p>
            {figure.plot_area()}
            {figure.toolbar(id.clone())}
            {move || figure.show_table.get().then(|| figure.data_table())}
        </figure>
    }
}

fn layout(chart: &Chart, panel_width: f64) -> Layout {
    let (low, high) = chart.range();
    Layout {
        // The style sheet extends the plot's margins into the panel's.
        width: (panel_width.floor() + MARGINS.left + MARGINS.right).max(MIN_WIDTH),
        margins: MARGINS,
        lanes: chart.lanes.len(),
        lane_height: f64::from(chart.height),
        x: Domain::Linear(chart.axis.start() as f64, chart.axis.end() as f64),
        y: Domain::Linear(low as f64, high as f64),
        snap: true,
    }
}

impl Figure {
    fn text_signal(self, read: fn(&Chart) -> String) -> Signal<String> {
        Signal::derive(move || self.chart.with(|chart| chart.as_deref().map(read).unwrap_or_default()))
    }

    fn read<T>(self, read: impl FnOnce(&Chart) -> T) -> Option<T> {
        self.chart.with(|chart| chart.as_deref().map(read))
    }

    /// Returns the x value to read out: the hovered one, or else the current time.
    fn readout_x(self) -> Option<u64> {
        let is_time_series = self.read(|chart| matches!(chart.axis, Axis::Time(..)))?;
        self.hover.get().or_else(|| is_time_series.then(|| self.run.view().time.0))
    }

    fn plot_area(self) -> View {
        let value = Signal::derive(move || self.readout_x().unwrap_or(0).to_string());
        let end = Signal::derive(move || self.read(|chart| chart.axis.end()).unwrap_or(0).to_string());
        let text = Signal::derive(move || {
            let readout_x = self.readout_x();
            self.read(|chart| readout_x.map_or_else(|| chart.subtitle.clone(), |x| chart.describe_at(x)))
                .unwrap_or_default()
        });
        let name = Signal::derive(move || self.read(|chart| tr!("Chart: {title}", title = chart.title)));
        view! {
            <div
                class="chart-plot captures-arrow-keys"
                node_ref=self.container
                role="slider"
                tabindex="0"
                aria-label=name
                aria-valuemin="0"
                aria-valuemax=end
                aria-valuenow=value
                aria-valuetext=text
                on:pointermove=move |event| self.hover_at(event.offset_x())
                on:pointerleave=move |_| self.hover.set(None)
                on:click=move |event| {
                    self.hover_at(event.offset_x());
                    self.seek();
                }
                on:keydown=move |event| self.on_key_down(&event)
                on:blur=move |_| self.hover.set(None)
            >
                {move || self.drawing()}
            </div>
        }
    }

    /// Renders the SVG. Only the cursor lines and the readout values update as the pointer moves.
    fn drawing(self) -> Option<View> {
        let (layout, chart) = (self.layout.get()?, self.chart.get()?);
        let (low, high) = chart.range();
        let scale = match low {
            0 => tr!("y-axis: 0 to {max}", max = chart.unit.format(high)),
            low => tr!("y-axis: {min} to {max}", min = chart.unit.format(low), max = chart.unit.format(high)),
        };
        let (axis, start, end) = (chart.axis, chart.axis.start(), chart.axis.end());
        let labels = vec![
            (start as f64, axis.format(start)),
            ((start + end) as f64 / 2.0, scale),
            (end as f64, axis.format(end)),
        ];
        let series = |(index, lane): (usize, &Lane)| Series {
            style: Style::solid(chart.mark, lane.hue),
            points: lane.points.iter().map(|point| (point.x as f64, point.y as f64)).collect(),
            heading: Some((
                lane.label.clone(),
                Signal::derive(move || self.readout(index).unwrap_or_default()),
            )),
        };
        let now =
            Signal::derive(move || matches!(axis, Axis::Time(..)).then(|| self.run.view().time.0 as f64));
        let hover = Signal::derive(move || self.hover.get().map(|x| x as f64));
        let plot = Plot {
            markers: chart.markers.iter().map(|(name, x)| (*x as f64, name.clone())).collect(),
            cursors: vec![("chart-now", now), ("chart-hover-line", hover)],
            ..Plot::new(layout, Axes::Baseline(labels), chart.lanes.iter().enumerate().map(series).collect())
        };
        Some(plot.render())
    }

    /// Returns a lane's value at the readout position.
    fn readout(self, lane: usize) -> Option<String> {
        let x = self.readout_x()?;
        self.read(|chart| Some(chart.unit.format(chart.lanes.get(lane)?.point_at(x, chart.mark)?.y)))?
    }

    fn hover_at(self, pixel: i32) {
        if let Some(layout) = self.layout.get_untracked() {
            self.hover.set(Some(layout.value_at(f64::from(pixel)) as u64));
        }
    }

    /// Seeks to the time that corresponds to the readout position.
    fn seek(self) {
        let target = untrack(|| {
            let x = self.readout_x()?;
            self.read(|chart| chart.seek_time(x)).flatten()
        });
        if let Some(time) = target {
            self.playback.pause();
            self.navigator.seek_time(time);
        }
    }

    fn on_key_down(self, event: &KeyboardEvent) {
        let Some(stops) = untrack(|| self.read(Chart::x_values)).filter(|stops| !stops.is_empty()) else {
            return;
        };
        let current = untrack(|| self.readout_x()).unwrap_or(0);
        let (before, after) =
            (stops.partition_point(|x| *x < current), stops.partition_point(|x| *x <= current));
        let last = stops.len() - 1;
        let index = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => before.saturating_sub(1),
            "ArrowRight" | "ArrowUp" => after.min(last),
            "PageDown" => before.saturating_sub(10),
            "PageUp" => (after + 9).min(last),
            "Home" => 0,
            "End" => last,
            "Enter" => {
                event.prevent_default();
                return self.seek();
            }
            "Escape" => return self.hover.set(None),
            _ => return,
        };
        event.prevent_default();
        self.hover.set(Some(stops[index]));
    }

    fn toolbar(self, id: String) -> View {
        let run = use_run();
        let Figure { container, show_table, .. } = self;
        let labels = [tr!("Table"), "SVG", "CSV"].map(|label| {
            Signal::derive(move || self.read(|chart| format!("{label}: {}", chart.title)).unwrap_or_default())
        });
        let file_stem = Signal::derive(move || file_name(run, &format!("-{id}")));
        let data = Signal::derive(move || self.read(Chart::to_table).unwrap_or_default());
        ChartToolbar { container, show_table, labels, file_stem, data }.render()
    }

    fn data_table(self) -> View {
        let table = Memo::new(move |_| self.read(Chart::to_table).unwrap_or_default());
        let label = Signal::derive(move || self.read(|chart| tr!("Data: {title}", title = chart.title)));
        view! {
            <div class="chart-table" role="region" tabindex="0" aria-label=label>
                {move || table.with(render_table)}
            </div>
        }
    }
}

fn render_table(table: &Table) -> View {
    let skipped = table.rows.len().saturating_sub(MAX_ROWS);
    view! {
        {(skipped > 0).then(|| {
            tr!("Showing the last {count} of {total} rows. Download the CSV for all of them.", count = MAX_ROWS, total = table.rows.len())
        })}
        {table.render(skipped)}
    }
}
