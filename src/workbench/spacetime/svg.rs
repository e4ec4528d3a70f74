//! SVG components for the strokes, the lanes and the horizontal axis.

use std::sync::Arc;

use faultline_model::{NodeId, Time};

use super::axis::Axis;
use super::drawing::Drawing;
use super::geometry::{Frame, NETWORK_Y_PX, tick_step, ticks};
use crate::ui::widgets::hue_attr;
use crate::ui::*;

/// The strokes of a drawing in paint order. Empty for large drawings, which go on a canvas instead.
#[component]
pub fn Strokes(#[prop(into)] drawing: Signal<Arc<Drawing>>) -> impl IntoView {
    move || {
        let drawing = drawing.get();
        let strokes = if drawing.is_large() { &[][..] } else { &drawing.strokes[..] };
        strokes
            .iter()
            .map(|stroke| {
                view! {
                    <path class=stroke.kind.class() data-hue=hue_attr(stroke.hue) d=stroke.path.clone()/>
                }
            })
            .collect_view()
    }
}

/// The node name beside each lane.
#[component]
pub fn Names(
    names: Memo<Vec<String>>,
    #[prop(into)] frame: Signal<Frame>,
    #[prop(into)] lit: Signal<Option<usize>>,
) -> impl IntoView {
    move || {
        let label = |(lane, name): (usize, String)| {
            let node = NodeId(lane as u16);
            let (y, folded) = frame.with(|frame| (frame.y(node) + 4.5, frame.is_folded(node)));
            view! {
                <text class="lane-name" class:highlighted=move || lit.get() == Some(lane) class:folded=folded x="16" y=y>
                    {abbreviate(&name)}
                </text>
            }
        };
        names.get().into_iter().enumerate().map(label).collect_view()
    }
}

/// Shortens a long name by replacing its middle with an ellipsis.
fn abbreviate(name: &str) -> String {
    const MAX_CHARS: usize = 15;
    let chars: Vec<char> = name.chars().collect();
    match chars.len() {
        0..=MAX_CHARS => name.to_owned(),
        len => chars[..8].iter().chain(&['…']).chain(&chars[len - 6..]).collect(),
    }
}

/// The horizontal line of each lane.
#[component]
pub fn Lanes(
    #[prop(into)] count: Signal<usize>,
    #[prop(into)] frame: Signal<Frame>,
    /// The x coordinate of the lanes' left end.
    #[prop(into)]
    from: Signal<f64>,
    width: Signal<f64>,
    #[prop(into)] lit: Signal<Option<usize>>,
) -> impl IntoView {
    move || {
        let (from, to) = (from.get(), from.get() + width.get());
        let line = |lane: usize| {
            let node = NodeId(lane as u16);
            let (y, folded) = frame.with(|frame| (frame.y(node), frame.is_folded(node)));
            view! {
                <line
                    class="lane"
                    class:highlighted=move || lit.get() == Some(lane)
                    class:folded=folded
                    x1=from x2=to y1=y y2=y
                />
            }
        };
        (0..count.get()).map(line).collect_view()
    }
}

/// The tick labels to hide.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HiddenLabels {
    /// The start of the range covered by the current-time label.
    pub from: Time,
    /// The inclusive end of that range.
    pub to: Time,
    /// Labels before this time are clipped by the left edge.
    pub before: Time,
}

/// The ticks and labels of the horizontal axis, which scroll with the diagram.
#[component]
pub fn AxisTicks(
    axis: Signal<Axis>,
    #[prop(into)] frame: Signal<Frame>,
    window: Signal<(Time, Time)>,
    #[prop(into)] hidden: Signal<HiddenLabels>,
) -> impl IntoView {
    move || {
        let frame = frame.get();
        let (from, to) = window.get();
        let axis = axis.get();
        let step = tick_step(frame.us_per_px, axis.min_tick_step());
        let bottom = frame.bottom();
        let tick = |at: Time| {
            let x = frame.x(at);
            let is_hidden = move || {
                let HiddenLabels { from, to, before } = hidden.get();
                at < before || (from..=to).contains(&at)
            };
            view! {
                <line class="tick" x1=x x2=x y1=NETWORK_Y_PX y2=bottom/>
                <text class="tick-text" class:tick-hidden=is_hidden x=x y="14">{axis.label(at, step)}</text>
            }
        };
        (axis != Axis::Sequence).then(|| ticks(from, to, step).into_iter().map(tick).collect_view())
    }
}
