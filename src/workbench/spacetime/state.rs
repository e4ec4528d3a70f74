//! Reactive state shared by the diagram's components.

use faultline_model::{MsgId, Time};
use faultline_scene::Font;
use leptos::html::Div;
use wasm_bindgen::JsCast;

use super::aggregate::{Bubble, bubble_at};
use super::axis::Axis;
use super::cones::CausalHighlight;
use super::drawing::should_aggregate;
use super::geometry::{Frame, MAX_GAP_PX, MAX_SEQUENCE_GAP_PX};
use super::hit_test::event_at;
use super::lanes::LaneLayout;
use super::model::{DiagramModel, ModelOptions};
use super::viewport::Viewport;
use crate::session::{
    CurrentRun, Playback, Selection, Target, ViewMode, use_playback, use_run, use_selection, use_view_mode,
};
use crate::ui::*;

/// Extra width rendered on both sides of the window, for symbols that straddle its edges.
const MARGIN_PX: f64 = 32.0;

/// The most events that are replayed in order to open the diagram as a sequence.
const MAX_SEQUENCE_EVENTS: u32 = 50_000;

/// The origin of a run, which determines what the diagram can show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunKind {
    /// A simulated run.
    #[default]
    Simulation,
    /// A simulated run in the side panel, where the diagram starts as a sequence with its tools folded away.
    Sandbox,
    /// A log that has only causal order, without timestamps.
    Log,
    /// A recording of real programs. There is no stage to show its messages, so the arrows have labels.
    Recording,
}

/// The signals shared by the diagram's components.
#[derive(Clone, Copy)]
pub struct DiagramState {
    pub run: CurrentRun,
    pub playback: Playback,
    pub selection: Selection,
    mode: ViewMode,
    /// The selected horizontal axis.
    pub axis: RwSignal<Axis>,
    pub kind: RunKind,
    /// The run, indexed for drawing.
    pub model: Memo<DiagramModel>,
    /// Zoom and pan.
    pub viewport: Viewport,
    /// The node names.
    pub names: Memo<Vec<String>>,
    /// The lane order and folding that the user chose.
    pub user_layout: RwSignal<LaneLayout>,
    /// `user_layout`, adjusted to the current number of nodes.
    pub lanes: Memo<LaneLayout>,
    /// The y coordinate of each node's lane.
    pub ys: Memo<Vec<f64>>,
    /// The width of the name column, in pixels.
    pub gutter: Memo<f64>,
    /// The rendered time window, which is wider than the visible one.
    pub window: Memo<(Time, Time)>,
    /// The coordinate mapping for the rendered window.
    pub frame: Memo<Frame>,
    /// The time at the left edge, in microseconds.
    pub left: Memo<f64>,
    /// The current position on the axis, in microseconds.
    pub now: Signal<f64>,
    /// The hovered or focused event.
    pub hovered_event: RwSignal<Option<u32>>,
    /// The hovered bubble.
    pub bubble: RwSignal<Option<Bubble>>,
    /// The event that has keyboard focus or is about to receive it.
    pub focused_event: RwSignal<Option<u32>>,
    /// The highlighted causal cones or path.
    pub highlight: RwSignal<CausalHighlight>,
    /// Whether the next click picks the end of a causal path.
    pub picking_path: RwSignal<bool>,
    /// Whether vector timestamps are displayed.
    pub show_vectors: RwSignal<bool>,
    /// Whether a sequence includes heartbeats.
    pub show_heartbeats: RwSignal<bool>,
    /// The element that contains the lanes.
    pub plot: NodeRef<Div>,
    /// The visible height of `plot`, in pixels.
    pub plot_height: Signal<f64>,
}

impl DiagramState {
    /// Creates the state for the session in the current context.
    pub fn new(kind: RunKind) -> DiagramState {
        let (run, playback, mode) = (use_run(), use_playback(), use_view_mode());
        let is_large = untrack(|| run.snapshot().is_heavy() || run.len() - run.start() > MAX_SEQUENCE_EVENTS);
        // In lessons, the order of events matters more than their timing.
        let axis = match kind {
            RunKind::Log => Axis::Logical,
            RunKind::Sandbox if is_large => Axis::Time,
            RunKind::Sandbox => Axis::Sequence,
            RunKind::Simulation if untrack(|| mode.shows_details()) => Axis::Time,
            RunKind::Simulation | RunKind::Recording => Axis::EventNumber,
        };
        let (axis, highlight) = (RwSignal::new(axis), RwSignal::new(CausalHighlight::default()));
        sync_cones_with_selection(highlight);
        let (show_vectors, show_heartbeats) = (RwSignal::new(false), RwSignal::new(false));
        let options = Memo::new(move |_| {
            let causality = show_vectors.get() || highlight.with(|highlight| highlight.is_active());
            ModelOptions { axis: axis.get(), causality, heartbeats: show_heartbeats.get() }
        });
        let model = DiagramModel::with_options(options.into());
        let plot = NodeRef::<Div>::new();
        let ElementSize { width, height } = use_element_size(plot);
        let names = Memo::new(move |_| model.with(|model| model.names.clone()));
        let gutter = Memo::new(move |_| names.with(|names| gutter_width(names)));
        let lanes_width = Signal::derive(move || (width.get() - gutter.get()).max(0.0));
        let now = Memo::new(move |_| current_position(run, playback, model)).into();
        let viewport =
            Viewport::new(model, lanes_width, now, matches!(kind, RunKind::Log | RunKind::Recording));
        let left = Memo::new(move |_| viewport.left());
        // Render 1.5 times the visible width and advance in half-width steps. In between, following
        // the cursor only translates the layer.
        let window = Memo::new(move |_| {
            let step = (viewport.width() * viewport.scale() / 2.0).max(1.0);
            let chunk = (left.get() / step).floor();
            let margin = MARGIN_PX * viewport.scale();
            let to_time = |micros: f64| Time(micros.max(0.0) as u64);
            (to_time(chunk * step - margin), to_time((chunk + 3.0) * step + margin))
        });
        let user_layout = RwSignal::new(LaneLayout::default());
        let lanes = Memo::new(move |_| user_layout.get().resized(names.with(Vec::len)));
        let max_gap = move || if axis.get() == Axis::Sequence { MAX_SEQUENCE_GAP_PX } else { MAX_GAP_PX };
        let ys = Memo::new(move |_| lanes.with(|lanes| lanes.ys(height.get(), max_gap())));
        let frame = Memo::new(move |_| {
            let base = ys.with(|ys| lanes.with(|lanes| Frame::with_lanes(ys, lanes.folded())));
            base.with_time_scale(window.get().0.0 as f64, viewport.scale())
        });
        let (hovered_event, focused_event, bubble) =
            (RwSignal::new(None), RwSignal::new(None), RwSignal::new(None));
        let picking_path = RwSignal::new(false);
        DiagramState {
            run,
            playback,
            selection: use_selection(),
            mode,
            axis,
            kind,
            model,
            viewport,
            names,
            user_layout,
            lanes,
            ys,
            gutter,
            window,
            frame,
            left,
            now,
            hovered_event,
            bubble,
            focused_event,
            highlight,
            picking_path,
            show_vectors,
            show_heartbeats,
            plot,
            plot_height: height,
        }
    }

    /// Returns the number of the last event that may be shown. A lesson doesn't reveal those after the cursor.
    pub fn last_revealed(self) -> u32 {
        if self.mode.shows_details() { u32::MAX } else { self.run.cursor() }
    }

    /// Returns the y coordinate of the bottom lane.
    pub fn bottom(self) -> f64 {
        self.frame.with(Frame::bottom)
    }

    /// Switches the horizontal axis, resetting zoom and pan if it changed.
    pub fn set_axis(self, axis: Axis) {
        if self.axis.get_untracked() != axis {
            self.axis.set(axis);
            self.viewport.reset();
        }
    }

    /// Returns the visible time window.
    pub fn visible(self) -> (Time, Time) {
        let (left, span) = (self.left.get(), self.viewport.width() * self.viewport.scale());
        let to_time = |micros: f64| Time(micros.max(0.0) as u64);
        (to_time(left), to_time(left + span))
    }

    /// Returns the offset of the rendered window from the left edge, in pixels.
    pub fn shift(self) -> f64 {
        let (origin, us_per_px) = self.frame.with(|frame| (frame.origin, frame.us_per_px));
        (origin - self.left.get()) / us_per_px
    }

    /// Returns the x coordinate of the current time, relative to the left end of the lanes.
    pub fn now_x(self) -> f64 {
        (self.now.get() - self.left.get()) / self.viewport.scale()
    }

    /// Returns `true` if the rendered window shows bubbles instead of individual events.
    pub fn is_aggregated(self) -> bool {
        let window = self.window.get();
        self.frame.with(|frame| self.model.with(|model| should_aggregate(&model.trace, frame, window)))
    }

    /// Returns the bubble at a point, relative to the left end of the lanes.
    pub fn bubble_under(self, x: f64, y: f64) -> Option<Bubble> {
        let (frame, shift) = untrack(|| (self.frame.get(), self.shift()));
        let aggregated = untrack(|| self.is_aggregated());
        let find = |model: &DiagramModel| bubble_at(&model.trace, &frame, (x - shift, y));
        aggregated.then(|| self.model.with_untracked(find)).flatten()
    }

    /// Returns the event at a point, relative to the left end of the lanes.
    pub fn event_under(self, x: f64, y: f64) -> Option<u32> {
        let (frame, shift) = untrack(|| (self.frame.get(), self.shift()));
        self.model.with_untracked(|model| event_at(&model.trace, &frame, (x - shift, y)))
    }

    /// Sets the hovered event. If its message is in flight, also highlights the message on the stage.
    pub fn set_hovered(self, event: Option<u32>) {
        if self.hovered_event.get_untracked() == event {
            return;
        }
        self.hovered_event.set(event);
        let msg = event.and_then(|event| self.model.with_untracked(|model| message_of(model, event)));
        let view = untrack(|| self.run.view());
        let in_flight = msg.filter(|msg| view.in_flight.iter().any(|message| message.msg_id == *msg));
        self.selection.highlight(match in_flight {
            Some(msg) => Some(Target::Msg(msg)),
            None => event.map(Target::Event),
        });
    }

    /// Selects `event` and seeks to it without scrolling the diagram.
    pub fn go_to(self, event: u32) {
        self.selection.select(Some(Target::Event(event)));
        self.viewport.pin(event);
        self.playback.pause_at(event);
    }

    /// Returns the x coordinate of `event`, relative to the left end of the lanes.
    pub fn event_x(self, event: u32) -> Option<f64> {
        let at = self.model.with_untracked(|model| model.trace.dot(event).map(|dot| dot.at))?;
        Some(untrack(|| (at.0 as f64 - self.left.get()) / self.viewport.scale()))
    }

    /// Scrolls `event` into view and focuses its button.
    pub fn focus(self, event: u32) {
        self.focused_event.set(Some(event));
        if let Some(at) = self.model.with_untracked(|model| model.trace.dot(event).map(|dot| dot.at)) {
            self.viewport.reveal(at);
        }
        request_animation_frame(move || {
            let selector = format!("[data-event=\"{event}\"]");
            let button = self.plot.get_untracked().and_then(|plot| plot.query_selector(&selector).ok()?);
            if let Some(button) = button.and_then(|button| button.dyn_into::<web_sys::SvgElement>().ok()) {
                let _ = button.focus();
            }
        });
    }
}

/// Returns the current axis position, which is continuous in real time and discrete on a logical axis.
fn current_position(run: CurrentRun, playback: Playback, model: Memo<DiagramModel>) -> f64 {
    model.with(|model| match model.axis() {
        // Under heavy traffic, the cursor moves only when the rest of the diagram does.
        Axis::Time if run.snapshot().is_heavy() && playback.is_playing() => run.view().time.0 as f64,
        Axis::Time => playback.time_us(),
        _ => model.position_of(run.cursor()).0 as f64,
    })
}

fn message_of(model: &DiagramModel, event: u32) -> Option<MsgId> {
    let arrow = model.trace.dot(event)?.arrow?;
    model.trace.arrows().get(arrow as usize).map(|arrow| arrow.msg)
}

/// Returns the width needed for the longest name, in pixels.
pub fn gutter_width(names: &[String]) -> f64 {
    /// The font of `.lane-name` in `spacetime.css`.
    const FONT: Font = Font { size: 14.0, bold: false };
    let widest = names.iter().map(|name| FONT.width(name)).fold(0.0, f64::max);
    (widest.ceil() + 34.0).clamp(56.0, 150.0)
}

/// Moves the highlighted cones to the selected event whenever the selection changes.
fn sync_cones_with_selection(highlight: RwSignal<CausalHighlight>) {
    let selection = use_selection();
    effect(move |_| {
        let current = highlight.get_untracked();
        if let Some(Target::Event(event)) = selection.selected()
            && (current.past || current.future)
            && current.path_end == 0
            && current.event != event
        {
            highlight.set(CausalHighlight { event, ..current });
        }
    });
}
