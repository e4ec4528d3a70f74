//! Zooming, panning and following the cursor.

use faultline_model::Time;

use super::axis::{Axis, STEP_US};
use super::geometry::default_scale;
use super::model::DiagramModel;
use crate::session::{CurrentRun, use_run, use_view_mode};
use crate::ui::*;

/// The cursor's position while the view follows it, as a fraction of the width.
const CURSOR_FRACTION: f64 = 0.73;
/// The room after the cursor in a sequence, for the messages in flight.
const SEQUENCE_LEAD_PX: f64 = 58.0;
/// The padding between the left edge and the start of the run.
const PAD_PX: f64 = 32.0;
/// The maximum spacing between events when a short run is stretched to fill the width.
const MAX_EVENT_SPACING_PX: f64 = 64.0;
/// The zoom limits, in microseconds per pixel.
const MIN_SCALE: f64 = 0.5;
const MAX_SCALE: f64 = 60_000_000.0;

/// A position that the user panned to.
#[derive(Clone, Copy, Debug, PartialEq)]
struct PanPosition {
    /// The time at the left edge, in microseconds.
    left: f64,
    /// The cursor's event index when the user panned. The view stays put until the cursor moves out of it.
    cursor: u32,
}

/// The visible part of the diagram.
#[derive(Clone, Copy)]
pub struct Viewport {
    run: CurrentRun,
    model: Memo<DiagramModel>,
    /// The width of the lanes, in pixels.
    width: Signal<f64>,
    /// The current position on the axis, in microseconds.
    now: Signal<f64>,
    zoom: RwSignal<Option<f64>>,
    pan: RwSignal<Option<PanPosition>>,
    scale: Memo<f64>,
}

impl Viewport {
    /// Creates a viewport that follows the cursor at the default scale.
    pub fn new(
        model: Memo<DiagramModel>,
        width: Signal<f64>,
        now: Signal<f64>,
        is_imported: bool,
    ) -> Viewport {
        let (run, mode) = (use_run(), use_view_mode());
        let zoom = RwSignal::new(None);
        let auto_scale = Memo::new(move |_| {
            let (axis, latency) = model.with(|model| (model.axis(), model.trace.initial_latency()));
            if let Some(scale) = axis.default_scale() {
                // Lessons and imported logs are short, so stretch them to fill the width.
                let events = f64::from(model.with(|model| model.trace.len())) + 4.0;
                let spacing = (width.get() / events).clamp(STEP_US as f64 / scale, MAX_EVENT_SPACING_PX);
                return if is_imported || !mode.shows_details() { STEP_US as f64 / spacing } else { scale };
            }
            default_scale(latency.or_else(|| expected_latency(run)), width.get())
        });
        let scale = Memo::new(move |_| zoom.get().unwrap_or_else(|| auto_scale.get()));
        Viewport { run, model, width, now, zoom, pan: RwSignal::new(None), scale }
    }

    /// Returns the scale, in microseconds per pixel.
    pub fn scale(self) -> f64 {
        self.scale.get()
    }

    /// Returns the width of the lanes, in pixels.
    pub fn width(self) -> f64 {
        self.width.get()
    }

    /// Returns the time at the left edge, in microseconds. May be negative.
    pub fn left(self) -> f64 {
        let now = self.now.get();
        match self.active_pan(now) {
            Some(pan) => pan.left,
            None => self.left_when_following(now),
        }
    }

    /// Returns `true` if the view scrolls with the cursor.
    pub fn is_following(self) -> bool {
        self.active_pan(self.now.get()).is_none()
    }

    /// Returns the pan position, unless the cursor has since moved outside the visible window.
    fn active_pan(self, now: f64) -> Option<PanPosition> {
        let pan = self.pan.get()?;
        let inside = (pan.left..=pan.left + self.span()).contains(&now);
        let is_still =
            self.model.with(|model| model.position_of(self.run.cursor()) == model.position_of(pan.cursor));
        (inside || is_still).then_some(pan)
    }

    fn span(self) -> f64 {
        self.width() * self.scale()
    }

    fn left_when_following(self, now: f64) -> f64 {
        match self.model.with(DiagramModel::axis) {
            Axis::Sequence => (now - self.span() + SEQUENCE_LEAD_PX * self.scale()).max(self.start()),
            _ => (now - CURSOR_FRACTION * self.span()).max(self.start() - PAD_PX * self.scale()),
        }
    }

    /// Resets zoom and pan to their defaults.
    pub fn reset(self) {
        self.zoom.set(None);
        self.pan.set(None);
    }

    /// Zooms and pans to show exactly `from..=until`.
    pub fn zoom_to(self, from: Time, until: Time) {
        let width = untrack(|| self.width()).max(1.0);
        let scale = (until.since(from).0 as f64 / width).clamp(MIN_SCALE, MAX_SCALE);
        self.zoom.set(Some(scale));
        self.pan_to(from.0 as f64);
    }

    /// Resumes following the cursor.
    pub fn follow(self) {
        self.pan.set(None);
    }

    /// Keeps the view in place while the cursor moves to event `cursor`.
    pub fn pin(self, cursor: u32) {
        let left = untrack(|| self.left());
        self.pan.set(Some(PanPosition { left, cursor }));
    }

    /// Pans so that the left edge is at `left` microseconds, clamped to the run.
    pub fn pan_to(self, left: f64) {
        let min = untrack(|| self.start() - PAD_PX * self.scale());
        let max = untrack(|| self.end()).max(min);
        let cursor = untrack(|| self.run.cursor());
        self.pan.set(Some(PanPosition { left: left.clamp(min, max), cursor }));
    }

    /// Pans right by `pixels`.
    pub fn pan_by(self, pixels: f64) {
        let (left, scale) = untrack(|| (self.left(), self.scale()));
        self.pan_to(left + pixels * scale);
    }

    /// Returns the time at which the diagram begins, in microseconds.
    fn start(self) -> f64 {
        self.model.with(|model| model.trace.start_time()).0 as f64
    }

    /// Returns the later of the last event and the current time, in microseconds.
    fn end(self) -> f64 {
        let last = self.model.with(|model| model.trace.end());
        (last.0 as f64).max(self.now.get())
    }

    /// Zooms in by `factor` around `x`. If `x` is `None`, zooms around the cursor when the view is
    /// following it, and around the center otherwise.
    pub fn zoom_by(self, factor: f64, x: Option<f64>) {
        let (left, scale, is_following) = untrack(|| (self.left(), self.scale(), self.is_following()));
        let next = (scale / factor).clamp(MIN_SCALE, MAX_SCALE);
        let anchor = x.or_else(|| (!is_following).then(|| untrack(|| self.width()) / 2.0));
        self.zoom.set(Some(next));
        if let Some(x) = anchor {
            self.pan_to(left + x * (scale - next));
        }
    }

    /// Zooms to fit the whole run.
    pub fn fit(self) {
        let (width, start, end) = untrack(|| (self.width(), self.start(), self.end()));
        let available = (width - 2.0 * PAD_PX).max(50.0);
        let scale = ((end - start) / available).clamp(MIN_SCALE, MAX_SCALE);
        self.zoom.set(Some(scale));
        self.pan_to(start - PAD_PX * scale);
    }

    /// Centers the view on `at` unless it is already visible and clear of the edges.
    pub fn reveal(self, at: Time) {
        let (left, span) = untrack(|| (self.left(), self.span()));
        let at = at.0 as f64;
        if !(left + 0.03 * span..=left + 0.97 * span).contains(&at) {
            self.pan_to(at - 0.5 * span);
        }
    }
}

/// Estimates the latency from the in-flight messages, in microseconds, for use before any have arrived.
fn expected_latency(run: CurrentRun) -> Option<f64> {
    let view = run.view();
    let sum: u64 = view.in_flight.iter().map(|message| message.due.since(message.sent_at).0).sum();
    (!view.in_flight.is_empty()).then(|| sum as f64 / view.in_flight.len() as f64)
}
