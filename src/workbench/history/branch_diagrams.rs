//! Stacked space-time diagrams of two branches on a shared time axis. The region after they diverge is
//! shaded, and the first differing event is circled.

use std::rc::Rc;

use faultline_model::{NodeId, Time, format};
use faultline_sim::{Comparison, Timeline};
use leptos::ev;
use leptos::html::Div;

use crate::session::use_playback;
use crate::ui::widgets::hue_attr;
use crate::ui::*;
use crate::workbench::spacetime::{DiagramModel, Drawing, Frame, gutter_width};

/// The spacing between lanes.
const GAP_PX: f64 = 22.0;
/// The margin above each diagram's first lane.
const TOP_PX: f64 = 22.0;
/// The margin below each diagram's last lane.
const BOTTOM_PX: f64 = 16.0;
/// The width of the initial window, as a multiple of the mean message latency.
const INITIAL_WINDOW_LATENCIES: f64 = 14.0;

/// One of the two branches being compared.
#[derive(Clone)]
pub struct Side {
    model: DiagramModel,
    /// The node and time of the first differing event.
    first_difference: Option<(NodeId, Time)>,
}

/// Two branches and the time at which they diverge.
#[derive(Clone)]
pub struct BranchPair {
    sides: [Side; 2],
    diverged_at: Time,
    end: Time,
    summary: String,
}

impl BranchPair {
    /// Builds the diagrams for branches `a` and `b`, taking node names and colors from `template`.
    pub fn new(
        timeline: &Timeline,
        template: &DiagramModel,
        (a, b): (usize, usize),
        comparison: &Comparison,
    ) -> BranchPair {
        let sides = [a, b].map(|index| build_side(timeline, template, index, comparison.first_difference));
        let ends = sides.iter().map(|side| side.model.trace.dots().last().map_or(Time::ZERO, |dot| dot.at));
        BranchPair {
            diverged_at: comparison.diverged_at,
            end: ends.max().unwrap_or_default(),
            summary: comparison.summary.clone(),
            sides,
        }
    }

    /// Returns the initial window around the divergence, as `(left, width)` in microseconds.
    fn initial_window(&self) -> (f64, f64) {
        let latency = self.sides[0].model.trace.initial_latency().unwrap_or(10_000.0);
        let end = self.end.0 as f64 * 1.02 + 1.0;
        let span = (latency * INITIAL_WINDOW_LATENCIES).min(end).max(1_000.0);
        let left = (self.diverged_at.0 as f64 - span * 0.3).min(end - span).max(0.0);
        (left, span)
    }
}

fn build_side(
    timeline: &Timeline,
    template: &DiagramModel,
    index: usize,
    first_difference: Option<u32>,
) -> Side {
    let mut model = template.clone();
    model.trace = model.empty_trace(timeline);
    let (interventions, cast) = (timeline.interventions_of(index), timeline.world().cast());
    timeline.with_events_of(index, |events| {
        for (number, event) in events.numbered() {
            let position = interventions.binary_search_by_key(&(number - 1), |it| it.after).ok();
            model.trace.push(event, position.map(|i| &interventions[i].action), |node| cast.name(node));
        }
    });
    let first_difference =
        first_difference.and_then(|event| model.trace.dot(event)).map(|dot| (dot.node, dot.at));
    Side { model, first_difference }
}

/// Returns the window after the pan or zoom bound to `key`, or `None` if the key is unbound.
fn apply_key((left, span): (f64, f64), key: &str, end: f64) -> Option<(f64, f64)> {
    let middle = left + span / 2.0;
    let zoomed = |factor: f64| {
        let span = (span * factor).clamp(500.0, end.max(1_000.0) * 1.1);
        (middle - span / 2.0, span)
    };
    let (left, span) = match key {
        "ArrowLeft" => (left - span / 4.0, span),
        "ArrowRight" => (left + span / 4.0, span),
        "+" | "=" => zoomed(0.5),
        "-" => zoomed(2.0),
        "0" => (0.0, end.max(1_000.0) * 1.02),
        _ => return None,
    };
    Some((left.min(end - span / 4.0).max(0.0), span))
}

/// Renders both diagrams with their pan and zoom controls.
pub fn render_diagrams(pair: Rc<BranchPair>) -> View {
    let playback = use_playback();
    let container = NodeRef::<Div>::new();
    let ElementSize { width, .. } = use_element_size(container);
    let window = RwSignal::new(pair.initial_window());
    let end = pair.end.0 as f64;
    let handle_key = move |key: &str| match apply_key(window.get_untracked(), key, end) {
        Some(next) => {
            window.set(next);
            true
        }
        None => false,
    };
    let on_key_down = move |event: ev::KeyboardEvent| {
        if handle_key(&event.key()) {
            event.prevent_default();
            event.stop_propagation();
        }
    };
    let button = |symbol: &'static str, label: &'static str, key: &'static str| {
        view! {
            <button type="button" class="zoom-button" aria-label=label title=label on:click=move |_| { handle_key(key); }>
                <span aria-hidden="true">{symbol}</span>
            </button>
        }
    };
    let gutter = gutter_width(&pair.sides[0].model.names);
    let lanes = pair.sides[0].model.names.len();
    let diagram_height = TOP_PX + GAP_PX * lanes.saturating_sub(1) as f64 + BOTTOM_PX;
    let name = tr!("Branches A and B on a shared time axis. {summary}", summary = pair.summary);
    let content = move || {
        let (left, span) = window.get();
        let plot_width = (width.get() - gutter).max(1.0);
        let frame = Frame::evenly_spaced(lanes, TOP_PX, GAP_PX).with_time_scale(left, span / plot_width);
        draw(&pair, &frame, plot_width, diagram_height)
    };
    let now = move || {
        let (left, span) = window.get();
        let x = gutter + (playback.time_us() - left) * (width.get() - gutter).max(1.0) / span;
        format!("translate({:.1},0)", x.max(gutter - 2.0))
    };
    view! {
        <div class="plots">
            <div class="plots-bar" role="group" aria-label=tr!("Pan and zoom")>
                {button("←", tr!("Earlier"), "ArrowLeft")}
                {button("→", tr!("Later"), "ArrowRight")}
                {button("+", tr!("Zoom in"), "+")}
                {button("−", tr!("Zoom out"), "-")}
                {button("↔", tr!("Zoom to fit"), "0")}
            </div>
            <div
                class="plots-frame captures-arrow-keys"
                node_ref=container
                role="img"
                tabindex="0"
                aria-label=name
                on:keydown=on_key_down
            >
                <svg class="spacetime-graphics" width="100%" height=diagram_height * 2.0>
                    {content}
                    <line class="plots-now" x1="0" x2="0" y1="0" y2=diagram_height * 2.0 transform=now/>
                </svg>
            </div>
        </div>
    }
}

/// Draws everything except the current-time line.
fn draw(pair: &BranchPair, frame: &Frame, width: f64, height: f64) -> View {
    let window = (frame.time(0.0), frame.time(width));
    let gutter = gutter_width(&pair.sides[0].model.names);
    let divergence_x = frame.x(pair.diverged_at).clamp(0.0, width);
    let diagrams = pair.sides.iter().enumerate().map(|(index, side)| {
        let Side { model, first_difference } = side;
        let drawing = Drawing::new(&model.trace, frame, window, &model.styles());
        let strokes = drawing.strokes.into_iter().map(|stroke| {
            view! { <path class=stroke.kind.class() data-hue=hue_attr(stroke.hue) d=stroke.path/> }
        });
        let lane = |(lane, name): (usize, &String)| {
            let y = frame.y(NodeId(lane as u16));
            view! {
                <text class="lane-name" x="16" y=y + 4.0>{name.clone()}</text>
                <line class="lane" x1=gutter x2=gutter + width y1=y y2=y/>
            }
        };
        let ring = first_difference.filter(|(_, at)| (window.0..=window.1).contains(at)).map(|(node, at)| {
            view! { <circle class="first-difference-marker" cx=frame.x(at) cy=frame.y(node) r="9"/> }
        });
        let letter = ["A", "B"][index];
        view! {
            <g transform=format!("translate(0,{:.1})", height * index as f64)>
                <rect class="diverged-region" x=gutter + divergence_x y="6" width=width - divergence_x height=height - 10.0/>
                <text class="branch-label" x="2" y=frame.y(NodeId(0)) + 4.0>{letter}</text>
                {model.names.iter().enumerate().map(lane).collect_view()}
                <svg x=gutter y="0" width=width height=height>
                    {strokes.collect_view()}
                    {ring}
                </svg>
            </g>
        }
    });
    let label = |fraction: f64| {
        let x = gutter + width * fraction;
        view! { <text class="tick-text" x=x y="11">{format::timestamp(frame.time(width * fraction))}</text> }
    };
    view! {
        {diagrams.collect_view()}
        {[0.15, 0.5, 0.85].map(label).into_iter().collect_view()}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn window_is_clamped_to_run() {
        let end = 1_000_000.0;
        let (left, span) = apply_key((0.0, 100_000.0), "ArrowLeft", end).unwrap();
        assert_eq!((left, span), (0.0, 100_000.0));
        let (left, _) =
            (0..99).fold((0.0, 100_000.0), |window, _| apply_key(window, "ArrowRight", end).unwrap());
        assert!(left <= end);
        let (left, span) = apply_key((400_000.0, 100_000.0), "+", end).unwrap();
        assert_eq!((left, span), (425_000.0, 50_000.0));
        let (_, min_span) = (0..99).fold((0.0, 100_000.0), |window, _| apply_key(window, "+", end).unwrap());
        assert_eq!(min_span, 500.0);
        assert_eq!(apply_key((5.0, 7.0), "0", end).unwrap().0, 0.0);
        assert_eq!(apply_key((0.0, 1.0), "x", end), None);
    }
}
