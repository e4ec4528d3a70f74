//! A chart over time, for the live run and for a comparison.

use faultline_design::charts::scale_top;
use faultline_model::format;
use leptos::html::Div;

use crate::ui::plot::{Axes, Domain, Layout, Margins, Plot, Scale, Series, Style, series_table};
use crate::ui::*;

/// Pairs of a time in seconds and a value.
pub type Points = Vec<(f64, f64)>;

/// The name, style and points of a series. The only one in a chart needs no name.
pub type Line = (String, Style, Points);

/// The unit of a chart's values.
#[derive(Clone, Copy, PartialEq)]
pub enum Unit {
    /// A share from 0 to 1.
    Share,
    Milliseconds,
    Count,
}

/// The contents of a chart.
#[derive(Clone, PartialEq)]
pub struct Chart {
    pub title: String,
    pub unit: Unit,
    /// The first and the last second.
    pub span: (f64, f64),
    pub series: Vec<Line>,
    /// The times of the events that [`event_list`] numbers.
    pub events: Vec<f64>,
}

/// Renders a chart at the size that the style sheet gives it.
pub fn chart(contents: impl Fn() -> Chart + 'static) -> View {
    let (chart, frame) = (Memo::new(move |_| contents()), NodeRef::<Div>::new());
    let size = use_element_size(frame);
    view! {
        <div class="design-chart">
            <p>{move || chart.read().title.clone()}</p>
            <div node_ref=frame>{move || chart.read().plot(size.width.get(), size.height.get())}</div>
            {move || chart.read().tables()}
        </div>
    }
}

/// Renders the key to the numbered lines of the charts.
pub fn event_list(events: &[(f64, String)]) -> View {
    let item = |(index, (at, text)): (usize, &(f64, String))| {
        view! { <li><b>{index + 1}</b>" "{tr!("{text} at {seconds} s", seconds = at.round())}</li> }
    };
    view! { <ol class="design-events" role="list">{events.iter().enumerate().map(item).collect_view()}</ol> }
}

impl Chart {
    fn tables(&self) -> View {
        let cells = |seconds: f64, value: f64| {
            let value = match self.unit {
                Unit::Share => format!("{}%", (1e3 * value).round() / 10.0),
                Unit::Milliseconds => format::brief_duration((value * 1e3) as u64),
                Unit::Count => format::thousands(value.round() as u32),
            };
            vec![format!("{} s", seconds.round()), value]
        };
        let table = |(name, _, points): &Line| series_table(msg!("Elapsed time"), name, points, &cells);
        self.series.iter().map(table).collect_view()
    }

    fn plot(&self, width: f64, height: f64) -> View {
        let highest =
            self.series.iter().flat_map(|(_, _, points)| points).map(|point| point.1).fold(0.0, f64::max);
        let top = if self.unit == Unit::Share { 1.0 } else { scale_top(highest) };
        let lane_height = (height - 20.0).max(24.0);
        let layout = Layout {
            width: width.max(80.0),
            margins: Margins { top: 2.0, right: 4.0, bottom: 18.0, left: 54.0 },
            lanes: 1,
            lane_height,
            x: Domain::Linear(self.span.0, self.span.1),
            // The events' numbers need 15 pixels above the lines.
            y: Domain::Linear(0.0, top * lane_height / (lane_height - 15.0)),
            snap: false,
        };
        let label = |value: f64| match self.unit {
            Unit::Share => format!("{}%", 100.0 * value),
            Unit::Milliseconds if value >= 1e3 => format!("{} s", value / 1e3),
            Unit::Milliseconds if value > 0.0 => format!("{value} ms"),
            _ => format::thousands(value as u32),
        };
        let y = [0.0, top / 2.0, top].into_iter().step_by(if lane_height < 50.0 { 2 } else { 1 });
        let ticks = Scale::linear(self.span, (0.0, 1.0)).ticks();
        let stride = ticks.len().div_ceil(layout.width as usize / 60).max(1);
        let axes = Axes::Ticks {
            x: ticks.into_iter().step_by(stride).map(|tick| (tick, format!("{tick} s"))).collect(),
            y: y.map(|tick| (tick, label(tick))).collect(),
        };
        let series =
            self.series.iter().cloned().map(|(_, style, points)| Series { style, points, heading: None });
        let markers =
            self.events.iter().enumerate().map(|(index, &at)| (at, (index + 1).to_string())).collect();
        Plot { markers, ..Plot::new(layout, axes, series.collect()) }.render()
    }
}
