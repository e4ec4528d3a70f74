//! The plan lane, which displays scheduled faults and the current time on a horizontal axis.

use faultline_model::sort;
use leptos::html::Div;

use super::axis::assign_rows;
use super::{Planner, marker};
use crate::ui::*;

/// Width of a marker including its margin, for mouse and for touch input.
const MARKER_PX: f64 = 28.0;
const TOUCH_MARKER_PX: f64 = 46.0;

/// Renders the lane.
pub fn view(planner: Planner) -> View {
    let Planner { session, entries, axis, .. } = planner;
    let track = NodeRef::<Div>::new();
    // Sort by id, not time, so that a marker dragged past another keeps its DOM position and focus.
    let ids = Memo::new(move |_| {
        let mut ids: Vec<u32> = entries.with(|entries| entries.iter().map(|entry| entry.id).collect());
        sort(&mut ids);
        ids
    });
    // Stack markers that would otherwise overlap.
    let ElementSize { width, .. } = use_element_size(track);
    let is_touch = use_media_query("(pointer: coarse), (max-width: 699px)");
    let marker_rows = Memo::new(move |_| {
        let axis = axis.get();
        let marker_px = if is_touch.get() { TOUCH_MARKER_PX } else { MARKER_PX };
        let min_gap = marker_px / width.get().max(marker_px);
        let positions: Vec<f64> =
            entries.with(|entries| entries.iter().map(|entry| axis.position(entry.at.0)).collect());
        let ids = entries.with(|entries| entries.iter().map(|entry| entry.id).collect::<Vec<_>>());
        ids.into_iter().zip(assign_rows(&positions, min_gap)).collect::<Vec<(u32, usize)>>()
    });
    let row_of = move |id: u32| {
        marker_rows.with(|rows| rows.iter().find(|(marker, _)| *marker == id).map_or(0, |&(_, row)| row))
    };
    let track_style = move || {
        format!("--rows: {}", marker_rows.with(|rows| rows.iter().map(|&(_, row)| row).max().unwrap_or(0)))
    };
    let progress_style = move || {
        let position = axis.get().position(session.display_time.get().max(0.0) as u64);
        format!("width: {:.3}%", position * 100.0)
    };
    let ticks = move || -> Vec<View> {
        let tick = |time: faultline_model::Time| view! { <span>{time.to_string()}</span> };
        axis.get().ticks().into_iter().map(tick).collect()
    };
    view! {
        <p class="sr" id="plan-hint">
            {tr!("Use the left and right arrow keys to reschedule, up and down to select another entry, Enter to edit, and Delete to remove.")}
        </p>
        <div class="plan-lane">
            <div class="plan-track" style=track_style node_ref=track role="group" aria-label=tr!("Planned faults")>
                <div class="plan-now" style=progress_style></div>
                <For each=move || ids.get() key=|id| *id let(id)>{marker::view(planner, id, track, Signal::derive(move || row_of(id)))}</For>
            </div>
            <div class="plan-ticks" aria-hidden="true">{ticks}</div>
        </div>
    }
}
