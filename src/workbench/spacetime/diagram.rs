//! The diagram component and its layers, which share the session's cursor with the stage.

use std::sync::Arc;

use faultline_model::{SortedMap, Time};

use super::axis::{Axis, STEP_US};
use super::bands::{Areas, BandCaption, BandLabels, areas, captions, place_captions};
use super::canvas::CanvasLayer;
use super::chain;
use super::controls::Controls;
use super::drawing::{Drawing, push_capsule, push_line};
use super::event_buttons::{EventButtons, exceeds_button_limit, focusable_events, target_event_number};
use super::geometry::{BOTTOM_PX, NETWORK_Y_PX, UNCLIPPED, format_seconds, tick_step};
use super::gestures::{
    Drag, on_click, on_focus_out, on_key_down, on_mouse_down, on_pointer_down, on_pointer_move,
    on_pointer_up, on_wheel,
};
use super::happened_before::causal_shapes;
use super::labels::{
    Note, epoch_notes, gap_notes, local_ticks, loss_notes, message_notes, sequence_notes, vector_notes,
};
use super::lanes::{HeaderState, LaneHeaders};
use super::model::DiagramModel;
use super::state::{DiagramState, RunKind};
use super::svg::{AxisTicks, HiddenLabels, Lanes, Names, Strokes};
use crate::session::Highlights;
use crate::session::{use_playback, use_run, use_selection};
use crate::ui::widgets::hue_attr;
use crate::ui::*;

/// The space-time diagram of the session's run.
#[component]
pub fn Diagram(
    /// The origin of the run.
    #[prop(optional)]
    kind: RunKind,
) -> impl IntoView {
    let diagram = DiagramState::new(kind);
    view! {
        <section class="spacetime" aria-label=tr!("Space-time diagram")>
            <Plot diagram/>
            <Controls diagram/>
        </section>
    }
}

#[component]
fn Plot(diagram: DiagramState) -> impl IntoView {
    let (playback, selection) = (use_playback(), use_selection());
    let DiagramState { model, frame, gutter, viewport, plot, .. } = diagram;
    let drag = RwSignal::new(None::<Drag>);
    let height = Signal::derive(move || diagram.bottom() + BOTTOM_PX);
    let scroll_top = RwSignal::new(0.0);
    // Playback redraws constantly, so it skips the lanes that are scrolled out of view. Exports need them all.
    let clip = Memo::new(move |_| {
        let top = (scroll_top.get() / CLIP_STEP_PX).floor() * CLIP_STEP_PX;
        let visible = (top - CLIP_STEP_PX, top + diagram.plot_height.get() + 2.0 * CLIP_STEP_PX);
        if playback.is_playing() && visible.1 - visible.0 < height.get() { visible } else { UNCLIPPED }
    });
    let highlighted_lane =
        Memo::new(move |_| selection.highlighted().as_ref().and_then(chain::highlighted_lane));
    if diagram.kind == RunKind::Recording {
        scroll_to_current_lane(diagram);
    }
    let headers = HeaderState {
        names: diagram.names,
        layout: diagram.lanes,
        user_layout: diagram.user_layout,
        ys: diagram.ys,
    };
    view! {
        <div
            class="spacetime-plot"
            // A scrollable region must be reachable by keyboard, even before it has event buttons.
            tabindex=move || model.with(|model| model.trace.lane_count() == 0).then_some("0")
            class:dragging=move || drag.get().is_some_and(|drag| drag.moved)
            class:picking-path=diagram.picking_path
            node_ref=plot
            on:scroll=move |_| scroll_top.set(plot.get_untracked().map_or(0.0, |plot| f64::from(plot.scroll_top())))
            on:mousedown=move |event| on_mouse_down(&event)
            on:pointerdown=move |event| on_pointer_down(diagram, drag, &event)
            on:pointermove=move |event| on_pointer_move(diagram, drag, &event)
            on:pointerup=move |event| on_pointer_up(diagram, drag, &event)
            on:pointercancel=move |_| drag.set(None)
            on:pointerleave=move |_| if drag.get_untracked().is_none() {
                diagram.bubble.set(None);
                diagram.set_hovered(None);
            }
            on:click=move |event| on_click(diagram, drag, &event)
            on:wheel=move |event| on_wheel(diagram, &event)
            on:keydown=move |event| on_key_down(diagram, &event)
            on:focusin=move |event| {
                let number = target_event_number(&event);
                diagram.focused_event.set(number);
                diagram.set_hovered(number);
            }
            on:focusout=move |event| on_focus_out(diagram, &event)
        >
            <div class="spacetime-sheet" style:height=move || format!("{}px", height.get())>
                <svg class="layer still" width="100%" height=height>
                    <Names names=diagram.names frame lit=highlighted_lane/>
                    <Lanes
                        count=Signal::derive(move || diagram.names.with(Vec::len))
                        frame
                        from=gutter
                        width=Signal::derive(move || viewport.width())
                        lit=highlighted_lane
                    />
                </svg>
                <LaneHeaders headers/>
                <div class="spacetime-window" style:left=move || format!("{}px", gutter.get())>
                    <ScrollingLayers diagram height clip/>
                    <svg class="layer still" width="100%" height=height>
                        <NowLine diagram/>
                        <Captions diagram/>
                    </svg>
                </div>
            </div>
        </div>
    }
}

/// Keeps the event at the cursor in view when there are more lanes than fit.
fn scroll_to_current_lane(diagram: DiagramState) {
    effect(move |_| {
        let (plot, height) = (diagram.plot.get()?, diagram.plot_height.get());
        let (cursor, frame) = (diagram.run.cursor(), diagram.frame.get_untracked());
        let position = |model: &DiagramModel| Some(frame.position(&model.trace, model.trace.dot(cursor)?));
        let (_, y) = diagram.model.with_untracked(position)?;
        let top = f64::from(plot.scroll_top());
        if !(top + VIOLATION_RING_PX..top + height - VIOLATION_RING_PX).contains(&y) {
            plot.set_scroll_top((y - height / 2.0) as i32);
        }
        Some(())
    });
}

/// The distance that the lanes can scroll before the part that is drawn during playback has to move.
const CLIP_STEP_PX: f64 = 40.0;
/// The maximum layer width. Browsers render wider layers poorly.
const MAX_WIDTH_PX: f64 = 8_000.0;
/// The approximate number of in-flight messages drawn during playback.
const MAX_IN_FLIGHT_DRAWN: usize = 100;
/// The width reserved for the current-time label.
const NOW_LABEL_PX: f64 = 112.0;
/// The radius of the ring around an event that is part of a violation.
const VIOLATION_RING_PX: f64 = 8.5;
/// Half the width of a tick label.
const LABEL_HALF_PX: f64 = 27.0;

/// Returns the tick labels to hide because the current-time label or the left edge would clip them.
fn hidden_labels(diagram: DiagramState) -> Memo<HiddenLabels> {
    Memo::new(move |_| {
        let (x, scale) = (diagram.now_x(), diagram.viewport.scale());
        let label_on_right = x <= diagram.viewport.width() - NOW_LABEL_PX;
        let (from, to) = if label_on_right {
            (x - LABEL_HALF_PX, x + NOW_LABEL_PX)
        } else {
            (x - NOW_LABEL_PX, x + LABEL_HALF_PX)
        };
        // Round to whole ticks, so that the memo changes only when a label appears or disappears.
        let step = tick_step(scale, diagram.axis.get().min_tick_step()) as f64;
        let ticks_at = |x: f64| (diagram.left.get() + x * scale) / step;
        let tick = |ticks: f64| Time((ticks.max(0.0) * step) as u64);
        HiddenLabels {
            from: tick(ticks_at(from).ceil()),
            to: tick(ticks_at(to + LABEL_HALF_PX).floor()),
            before: tick(ticks_at(LABEL_HALF_PX - 8.0).ceil()),
        }
    })
}

/// The scrolling content: bands, arrows and dots. It is drawn on separate layers so that the browser can
/// move it without repainting.
#[component]
fn ScrollingLayers(diagram: DiagramState, height: Signal<f64>, clip: Memo<(f64, f64)>) -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let DiagramState { model, frame, window, focused_event, .. } = diagram;
    let bands = Memo::new(move |_| model.with(|model| areas(&model.trace, &frame.get(), window.get())));
    let drawing = Memo::new(move |_| {
        let frame = frame.get().clipped(clip.get());
        Arc::new(model.with(|model| Drawing::new(&model.trace, &frame, window.get(), &model.styles())))
    });
    let canvas_height = Signal::derive(move || height.get().min(clip.get().1));
    let stop = Memo::new(move |_| {
        let event = focused_event.get().unwrap_or_else(|| run.cursor());
        model.with(|model| model.trace.nearest_event(event))
    });
    let events = button_events(diagram, stop);
    let shift = Signal::derive(move || format!("translateX({:.2}px)", diagram.shift()));
    let layer_width = Memo::new(move |_| {
        let (from, to) = window.get();
        (to.since(from).0 as f64 / frame.with(|frame| frame.us_per_px)).min(MAX_WIDTH_PX)
    });
    let highlight_path = Memo::new(move |_| {
        let target = selection.highlighted();
        let arrows = |model: &DiagramModel| {
            target
                .map(|target| chain::highlighted_arrows(&model.trace, &target, window.get()))
                .unwrap_or_default()
        };
        chain::path(&model.with(arrows), &frame.get())
    });
    let violation = violation_paths(diagram);
    let dim_future = Memo::new(move |_| diagram.axis.get() != Axis::Logical);
    view! {
        <svg class="layer moving spacetime-graphics" width=layer_width height=height style:transform=shift>
            <defs>
                <pattern id="hatch-diagram" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                    <line class="hatch-line" x1="0" x2="0" y1="0" y2="6"/>
                </pattern>
            </defs>
            <AxisTicks axis=diagram.axis.into() frame window=window.into() hidden=hidden_labels(diagram)/>
            <Areas areas=bands hatch="hatch-diagram".to_owned()/>
            <CausalShapes shapes=causal_shapes(diagram)/>
            <Strokes drawing/>
        </svg>
        <CanvasLayer drawing width=layer_width height=canvas_height shift/>
        <svg class="layer still spacetime-graphics" width="100%" height=height>
            <InFlight diagram/>
            // In logical time, future events can be left of the cursor, so nothing is dimmed.
            <rect
                class="future-overlay"
                x=move || diagram.now_x() + 4.0
                y=NETWORK_Y_PX - 5.0
                width=move || if dim_future.get() { (diagram.viewport.width() - diagram.now_x()).max(0.0) } else { 0.0 }
                height=move || diagram.bottom() - NETWORK_Y_PX + 19.0
            />
        </svg>
        <svg class="layer moving annotations" width=layer_width height=height style:transform=shift>
            <Show when=move || diagram.axis.get() != Axis::Sequence><BandLabels areas=bands/></Show>
            <path class="highlight-path" d=highlight_path/>
            // These overlay both the SVG and the canvas rendering.
            <path class="violation-path" d=move || violation.with(|paths| paths.0.clone())/>
            <path class="violation-marker" d=move || violation.with(|paths| paths.1.clone())/>
            <Notes diagram/>
            <EventButtons model frame events stop/>
        </svg>
    }
}

/// Returns the events that get a focusable button.
fn button_events(diagram: DiagramState, tab_stop: Memo<u32>) -> Memo<Vec<u32>> {
    let DiagramState { model, frame, .. } = diagram;
    Memo::new(move |previous: Option<&Vec<u32>>| {
        // Dense playback is too fast to navigate, so keep the existing buttons.
        let is_dense = || model.with(|model| exceeds_button_limit(&model.trace, diagram.visible()));
        if let (Some(events), true) = (previous, diagram.playback.is_playing() && is_dense()) {
            return events.clone();
        }
        let last_revealed = diagram.last_revealed();
        let mut events = frame.with(|frame| {
            model.with(|model| focusable_events(&model.trace, frame, diagram.visible(), tab_stop.get()))
        });
        events.retain(|event| *event <= last_revealed);
        events
    })
}

/// Returns SVG paths for the messages involved in a violation and for the rings around its events.
fn violation_paths(diagram: DiagramState) -> Memo<(String, String)> {
    let selection = use_selection();
    Memo::new(move |_| {
        let Highlights { events, messages, .. } = Highlights::clone(&selection.evidence());
        if events.is_empty() {
            return Default::default();
        }
        let frame = diagram.frame.get();
        diagram.model.with(|model| {
            let arrows: Vec<_> =
                messages.iter().filter_map(|msg| model.trace.arrow_of(*msg)).copied().collect();
            let mut rings = String::new();
            for dot in events.iter().filter_map(|&event| model.trace.dot(event)) {
                push_capsule(
                    &mut rings,
                    frame.position(&model.trace, dot),
                    VIOLATION_RING_PX,
                    VIOLATION_RING_PX,
                );
            }
            (chain::path(&arrows, &frame), rings)
        })
    })
}

/// The highlighted causal cones and path.
#[component]
fn CausalShapes(shapes: Memo<Vec<(&'static str, String)>>) -> impl IntoView {
    move || {
        let shape = |(class, path): (&'static str, String)| view! { <path class=class d=path/> };
        shapes.get().into_iter().map(shape).collect_view()
    }
}

/// Text annotations: local clock ticks, loss reasons, message labels, vector timestamps and epochs.
#[component]
fn Notes(diagram: DiagramState) -> impl IntoView {
    let DiagramState { model, frame, axis, .. } = diagram;
    let ticks = Memo::new(move |_| {
        if axis.get() != Axis::Time {
            return (String::new(), vec![]);
        }
        let frame = frame.get();
        model.with(|model| local_ticks(model, &frame, diagram.window.get(), tick_step(frame.us_per_px, 1)))
    });
    let losses = Memo::new(move |_| {
        if axis.get() == Axis::Sequence {
            return vec![];
        }
        frame.with(|frame| model.with(|model| loss_notes(model, frame, diagram.window.get())))
    });
    let vectors = Memo::new(move |_| vector_notes(diagram));
    let epochs = Memo::new(move |_| epoch_notes(diagram));
    let selection = use_selection();
    let pending = Memo::new(move |_| {
        let in_flight = |model: &DiagramModel| {
            diagram.run.view().in_flight.iter().filter_map(|it| model.pending_arrow(it)).collect()
        };
        if axis.get() == Axis::Sequence { model.with(in_flight) } else { vec![] }
    });
    let messages = Memo::new(move |_| {
        if axis.get() == Axis::Sequence {
            return model
                .with(|model| sequence_notes(model, &frame.get(), diagram.visible(), &pending.read()));
        }
        if diagram.kind != RunKind::Recording {
            return vec![];
        }
        let (frame, window, highlights) = (frame.get(), diagram.visible(), selection.evidence());
        let label = |event| untrack(|| diagram.run.narrate(event)).unwrap_or_default().headline;
        model.with(|model| {
            let mut notes = message_notes(&model.trace, &frame, window, &highlights.events, &label);
            notes.extend(gap_notes(&model.trace, &frame, window, &label));
            notes
        })
    });
    let note = |note: Note| view! { <text class=note.class x=note.x y=note.y>{note.text}</text> };
    view! {
        <path class="local-tick" d=move || ticks.with(|ticks| ticks.0.clone())/>
        {move || {
            let tick_notes = ticks.with(|ticks| ticks.1.clone());
            tick_notes.into_iter().chain(losses.get()).chain(vectors.get()).chain(epochs.get()).chain(messages.get()).map(note).collect_view()
        }}
    }
}

/// Partial arrows for messages whose outcome isn't recorded yet.
#[component]
fn InFlight(diagram: DiagramState) -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    let DiagramState { model, frame, .. } = diagram;
    let arrow_paths = Memo::new(move |_| {
        let (view, frame) = (run.view(), frame.get());
        // Thousands of arrows blur together during playback, so draw only a sample.
        // `| 1` keeps the stride nonzero.
        let stride =
            if playback.is_playing() { (view.in_flight.len() / MAX_IN_FLIGHT_DRAWN) as u32 | 1 } else { 1 };
        let pending_paths = |model: &DiagramModel| {
            let real_time = model.axis() == Axis::Time;
            let next_step = Time(model.trace.end().0 + STEP_US);
            let in_flight = view
                .in_flight
                .iter()
                .filter(|message| message.msg_id.0 % stride == 0 && !model.trace.has_ended(message.msg_id));
            let segments = in_flight.filter_map(|message| {
                if model.axis() == Axis::Sequence {
                    let (start, end) = frame.endpoints(&model.pending_arrow(message)?);
                    return Some((hue_attr(message.hue), start, end));
                }
                let (from_y, to_y) = (frame.y(message.from.node), frame.y(message.to.node));
                // A message that will be lost ends at the midpoint, but must look like any other until then.
                let fraction = if message.will_be_lost { 0.5 } else { 1.0 };
                let (sent, due) = if real_time {
                    (message.sent_at, message.due)
                } else {
                    (model.position_of(message.cause), next_step)
                };
                let end = (frame.x(due), from_y + (to_y - from_y) * fraction);
                Some((hue_attr(message.hue), (frame.x(sent), from_y), end))
            });
            // Use one element per color, since there may be thousands of arrows that change on every event.
            let mut paths: SortedMap<&'static str, String> = SortedMap::new();
            segments.for_each(|(hue, start, end)| push_line(paths.entry(hue).or_default(), start, end));
            paths.into_iter().collect::<Vec<_>>()
        };
        model.with(pending_paths)
    });
    // Time doesn't move the cursor of a sequence, so its messages are drawn whole.
    let is_whole = move || diagram.axis.get() == Axis::Sequence;
    let width = move || if is_whole() { diagram.viewport.width() } else { diagram.now_x().max(0.0) };
    view! {
        <svg x="0" y="0" class:pending=is_whole width=width height=move || diagram.bottom() + 10.0>
            <g transform=move || format!("translate({},0)", diagram.shift())>
                {move || {
                    let render = |(hue, path)| view! { <path class="way flying" data-hue=hue d=path/> };
                    arrow_paths.get().into_iter().map(render).collect_view()
                }}
            </g>
        </svg>
    }
}

/// The vertical line that marks the current time.
#[component]
fn NowLine(diagram: DiagramState) -> impl IntoView {
    let x = move || diagram.now_x();
    let text = move || {
        if diagram.axis.get() == Axis::Sequence {
            return tr!("now {time}", time = format_seconds(Time(diagram.playback.time_us() as u64), 10_000));
        }
        let resolution = match diagram.viewport.scale() {
            scale if scale >= 40.0 => 1_000,
            scale if scale >= 4.0 => 100,
            _ => 1,
        };
        let now = Time(diagram.now.get().max(0.0) as u64);
        tr!("now {time}", time = diagram.axis.get().label(now, resolution))
    };
    let near_right_edge = move || x() > diagram.viewport.width() - NOW_LABEL_PX;
    let label_x = move || if near_right_edge() { x() - 7.0 } else { x() + 7.0 };
    view! {
        <line class="now" x1=x x2=x y1="4" y2=move || diagram.bottom() + 14.0/>
        <text class="now-text" class:before=near_right_edge x=label_x y="14">{text}</text>
    }
}

/// Captions for the network bands, shown below the lanes.
#[component]
fn Captions(diagram: DiagramState) -> impl IntoView {
    let DiagramState { model, frame, window, .. } = diagram;
    let candidates = Memo::new(move |_| {
        model.with(|model| captions(&model.trace, model.axis(), &model.names, window.get()))
    });
    move || {
        let layer_frame = frame.get();
        let visible_frame = layer_frame.with_time_scale(diagram.left.get(), layer_frame.us_per_px);
        let placed = candidates.with(|captions: &Vec<BandCaption>| {
            place_captions(captions, &visible_frame, diagram.viewport.width())
        });
        let y = diagram.bottom() + 26.0;
        placed
            .into_iter()
            .map(|(x, text)| view! { <text class="band-caption" x=x y=y>{text}</text> })
            .collect_view()
    }
}
