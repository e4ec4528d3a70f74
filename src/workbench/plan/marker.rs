//! The draggable marker for a plan entry.

use faultline_sim::{PlanState, PlanView};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Div;
use wasm_bindgen::JsCast;

use super::Planner;
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// A pointer that moves less than this is clicking, not dragging.
const DRAG_THRESHOLD_PX: f64 = 4.0;

/// Renders the marker for the entry `id` as a slider in the given row of the lane.
pub fn view(planner: Planner, id: u32, track: NodeRef<Div>, row: Signal<usize>) -> View {
    let Planner { session, axis, dragged, tab_stop, .. } = planner;
    let entry = Memo::new(move |_| planner.entry(id));
    let time = Signal::derive(move || match dragged.get() {
        Some((dragged_id, to)) if dragged_id == id => to,
        _ => entry.with(|entry| entry.as_ref().map_or(0, |entry| entry.at.0)),
    });
    let name = Signal::derive(move || entry.with(|entry| entry.as_ref().map(|entry| entry.text.clone())));
    let status = Signal::derive(move || {
        let entry = entry.get()?;
        Some(describe_status(&entry, time.get(), |event| {
            session.narrate(event).map(|narration| narration.text).unwrap_or_default()
        }))
    });
    let state_name =
        Signal::derive(move || match entry.with(|entry| entry.as_ref().map(|entry| entry.state)) {
            Some(PlanState::Done) => "done",
            Some(PlanState::Skipped) => "skipped",
            _ => "pending",
        });
    let first_id = move || planner.entries.with(|entries| entries.first().map(|entry| entry.id));
    let is_tab_stop = Memo::new(move |_| {
        let exists = planner.entry(tab_stop.get()).is_some();
        if exists { tab_stop.get() == id } else { first_id() == Some(id) }
    });
    let pressed = StoredValue::new(None::<(f64, bool)>);
    let on_pointer_down = move |event: PointerEvent| start_drag(&event, pressed);
    let on_pointer_move = move |event: PointerEvent| update_drag(planner, id, track, &event, pressed);
    let on_pointer_up = move |event: PointerEvent| end_drag(planner, id, &event, pressed);
    view! {
        <div
            class="plan-mark"
            id=format!("plan-{id}")
            role="slider"
            tabindex=move || if is_tab_stop.get() { "0" } else { "-1" }
            data-state=state_name
            aria-label=name
            aria-describedby="plan-hint"
            aria-valuemin="0"
            aria-valuemax=move || axis.get().end / 1_000
            aria-valuenow=move || time.get() / 1_000
            aria-valuetext=status
            title=move || format!("{}, {}", name.get().unwrap_or_default(), status.get().unwrap_or_default())
            style=move || format!("left: {:.3}%; --row: {}", axis.get().position(time.get()) * 100.0, row.get())
            on:focus=move |_| tab_stop.set(id)
            on:keydown=move |event| handle_key(planner, id, &event)
            on:pointerdown=on_pointer_down
            on:pointermove=on_pointer_move
            on:pointerup=on_pointer_up
            on:pointercancel=move |_| { pressed.set_value(None); dragged.set(None); }
        >
            {move || entry.with(|entry| entry.as_ref().map(|entry| icon(&entry.verb).view()))}
        </div>
    }
}

/// Describes an entry's time and status.
fn describe_status(entry: &PlanView, micros: u64, narrate: impl Fn(u32) -> String) -> String {
    let time = faultline_model::Time(micros);
    match (entry.state, entry.event) {
        (PlanState::Skipped, Some(event)) => {
            tr!("at {time}, skipped: {reason}", time = time, reason = narrate(event))
        }
        (PlanState::Done, Some(event)) => tr!("at {time}, done as event {event}", time = time),
        _ => tr!("at {time}, planned", time = time),
    }
}

/// Returns the icon for a script verb.
fn icon(verb: &str) -> Icon {
    match verb {
        "crash" => Icon::Crash,
        "restart" => Icon::Restart,
        "pause" => Icon::Pause,
        "resume" | "release" => Icon::Play,
        "cut" | "partition" => Icon::Cut,
        "heal" | "let" | "honest" => Icon::Heal,
        "drop" | "corrupt" => Icon::Drop,
        "lose" => Icon::Dice,
        "latency" | "delay" => Icon::Delay,
        "slow" | "bandwidth" => Icon::Slow,
        "skew" | "drift" | "jump" | "sync" => Icon::Clock,
        "disk" => Icon::Disk,
        "hold" => Icon::Hold,
        "lie" => Icon::Mask,
        "duplicate" | "repeat" | "add" => Icon::Copy,
        "deliver" => Icon::Deliver,
        "remove" => Icon::Close,
        _ => Icon::Pen,
    }
}

fn handle_key(planner: Planner, id: u32, event: &KeyboardEvent) {
    let steps = if event.shift_key() { 10 } else { 1 };
    let time = untrack(|| planner.entry(id)).map_or(0, |entry| entry.at.0);
    let axis = planner.axis.get_untracked();
    let focus_neighbor = |offset: isize| {
        if let Some(neighbor) = planner.neighbor(id, offset) {
            focus_on(&format!("#plan-{neighbor}"));
        }
    };
    match event.key().as_str() {
        "ArrowLeft" => planner.reschedule(id, axis.offset_by_steps(time, -steps)),
        "ArrowRight" => planner.reschedule(id, axis.offset_by_steps(time, steps)),
        "ArrowUp" => focus_neighbor(-1),
        "ArrowDown" => focus_neighbor(1),
        "Delete" | "Backspace" => planner.remove(id),
        "Enter" | " " => planner.open_edit_form(id),
        _ => return,
    }
    event.prevent_default();
    event.stop_propagation();
}

/// While the pointer is down: its initial x coordinate and whether it has started dragging.
type PressState = StoredValue<Option<(f64, bool)>>;

fn start_drag(event: &PointerEvent, pressed: PressState) {
    if event.button() != 0 {
        return;
    }
    pressed.set_value(Some((f64::from(event.client_x()), false)));
    let marker = event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    // Without pointer capture, the drag would stop as soon as the pointer left the marker.
    let _ = marker.map(|marker| marker.set_pointer_capture(event.pointer_id()));
}

fn update_drag(planner: Planner, id: u32, track: NodeRef<Div>, event: &PointerEvent, pressed: PressState) {
    let Some((start_x, moved)) = pressed.get_value() else { return };
    let x = f64::from(event.client_x());
    if !moved && (x - start_x).abs() < DRAG_THRESHOLD_PX {
        return;
    }
    pressed.set_value(Some((start_x, true)));
    let Some(bounds) = track.get_untracked().map(|track| track.get_bounding_client_rect()) else { return };
    let position = (x - bounds.left()) / bounds.width().max(1.0);
    planner.dragged.set(Some((id, planner.axis.get_untracked().time_at(position))));
}

/// Reschedules the entry after a drag, or opens its edit form after a click.
fn end_drag(planner: Planner, id: u32, event: &PointerEvent, pressed: PressState) {
    let Some((_, moved)) = pressed.get_value() else { return };
    event.prevent_default();
    pressed.set_value(None);
    let dragged = planner.dragged.get_untracked();
    planner.dragged.set(None);
    match dragged {
        Some((dragged_id, to)) if moved && dragged_id == id => planner.reschedule(id, to),
        _ => planner.open_edit_form(id),
    }
}
