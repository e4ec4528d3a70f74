//! Pointer, wheel and keyboard handlers for the diagram.

use leptos::ev;
use wasm_bindgen::JsCast;

use super::event_buttons::{navigate, target_event_number};
use super::model::DiagramModel;
use super::state::DiagramState;
use crate::ui::*;

/// The distance the pointer must move before a click becomes a drag.
const DRAG_THRESHOLD_PX: f64 = 4.0;
/// A lower bound on the horizontal pinch distance, so that vertically aligned fingers don't zoom wildly.
const MIN_PINCH_PX: f64 = 40.0;
/// The zoom factor per wheel notch.
const WHEEL_FACTOR: f64 = 1.25;

/// The state of a drag or two-finger pinch.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Drag {
    /// The pointer's x coordinate when the drag started.
    start_x: f64,
    /// The time at the left edge when the drag started.
    left: f64,
    /// Whether the pointer has moved too far for a click.
    pub moved: bool,
    /// The active pointers, up to two.
    pointers: [Option<Finger>; 2],
}

/// An active pointer.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Finger {
    id: i32,
    x: f64,
}

impl Drag {
    fn new(finger: Finger, left: f64) -> Drag {
        Drag { start_x: finger.x, left, moved: false, pointers: [Some(finger), None] }
    }

    /// Adds a pointer, turning the drag into a pinch. A third pointer replaces the second.
    fn with_pointer(self, finger: Finger) -> Drag {
        let others = self.pointers.into_iter().flatten().filter(|other| other.id != finger.id);
        let first = others.take(1).next();
        Drag { moved: true, pointers: [first, Some(finger)], ..self }
    }

    /// Removes a pointer. Any remaining pointer starts a new drag with the left edge at `left`.
    fn without_pointer(self, id: i32, left: f64) -> Drag {
        let remaining = self.pointers.into_iter().flatten().find(|finger| finger.id != id);
        Drag {
            start_x: remaining.map_or(self.start_x, |finger| finger.x),
            left,
            pointers: [remaining, None],
            ..self
        }
    }

    /// Updates a pointer's position. During a pinch, returns the zoom factor and the old and new midpoints.
    fn track(&mut self, finger: Finger) -> Option<(f64, f64, f64)> {
        let before = self.pointers;
        let tracked = self.pointers.iter_mut().flatten().find(|known| known.id == finger.id)?;
        tracked.x = finger.x;
        let ([Some(a), Some(b)], [Some(c), Some(d)]) = (before, self.pointers) else { return None };
        let distance = |a: Finger, b: Finger| (a.x - b.x).abs().max(MIN_PINCH_PX);
        Some((distance(c, d) / distance(a, b), (a.x + b.x) / 2.0, (c.x + d.x) / 2.0))
    }

    fn is_active(&self) -> bool {
        self.pointers.iter().any(Option::is_some)
    }
}

/// Returns the pointer's position relative to the top left corner of the lanes.
fn pointer_position(diagram: DiagramState, event: &web_sys::MouseEvent) -> Option<(f64, f64)> {
    let plot = diagram.plot.get_untracked()?;
    let bounds = plot.get_bounding_client_rect();
    let x = f64::from(event.client_x()) - bounds.left() - diagram.gutter.get_untracked();
    let y = f64::from(event.client_y()) - bounds.top() + f64::from(plot.scroll_top());
    Some((x, y))
}

/// Focuses the window instead of the clicked event, so that the arrow keys keep moving the cursor. This
/// also works inside an iframe.
pub fn on_mouse_down(event: &ev::MouseEvent) {
    event.prevent_default();
    let _ = window().focus();
}

/// Starts a drag, or a pinch if this is a second touch.
pub fn on_pointer_down(diagram: DiagramState, drag: RwSignal<Option<Drag>>, event: &ev::PointerEvent) {
    if event.button() != 0 {
        return;
    }
    let Some((x, _)) = pointer_position(diagram, event) else {
        return;
    };
    let finger = Finger { id: event.pointer_id(), x };
    let next = match drag.get_untracked().filter(Drag::is_active) {
        Some(active) if event.pointer_type() == "touch" => {
            capture(diagram, event);
            active.with_pointer(finger)
        }
        _ => Drag::new(finger, diagram.left.get_untracked()),
    };
    drag.set(Some(next));
}

/// Captures the pointer so that a drag continues outside the diagram.
fn capture(diagram: DiagramState, event: &ev::PointerEvent) {
    if let Some(plot) = diagram.plot.get_untracked() {
        let _ = plot.set_pointer_capture(event.pointer_id());
    }
}

/// Continues a drag or pinch, or updates the hovered event if no button is pressed.
pub fn on_pointer_move(diagram: DiagramState, drag: RwSignal<Option<Drag>>, event: &ev::PointerEvent) {
    let Some((x, y)) = pointer_position(diagram, event) else {
        return;
    };
    let pressed = drag.get_untracked().filter(|_| event.buttons() & 1 == 1);
    let Some(mut current) = pressed else {
        let bubble = diagram.bubble_under(x, y);
        let event = if bubble.is_none() { diagram.event_under(x, y) } else { None };
        diagram.bubble.set(bubble);
        diagram.set_hovered(event);
        return;
    };
    if let Some((factor, old_midpoint, new_midpoint)) = current.track(Finger { id: event.pointer_id(), x }) {
        drag.set(Some(current));
        diagram.viewport.zoom_by(factor, Some(old_midpoint));
        diagram.viewport.pan_by(old_midpoint - new_midpoint);
        return;
    }
    let dx = x - current.start_x;
    if current.moved || dx.abs() > DRAG_THRESHOLD_PX {
        if !current.moved {
            current.moved = true;
            capture(diagram, event);
        }
        drag.set(Some(current));
        diagram.viewport.pan_to(current.left - dx * untrack(|| diagram.viewport.scale()));
    }
}

/// Releases a pointer, but keeps the drag state so that the click that follows can be ignored.
pub fn on_pointer_up(diagram: DiagramState, drag: RwSignal<Option<Drag>>, event: &ev::PointerEvent) {
    let left = diagram.left.get_untracked();
    drag.update(|drag| {
        *drag = drag.filter(|drag| drag.moved).map(|drag| drag.without_pointer(event.pointer_id(), left))
    });
}

/// Seeks to the clicked event, picks it as the end of a path, or zooms in on the clicked bubble.
pub fn on_click(diagram: DiagramState, drag: RwSignal<Option<Drag>>, event: &ev::MouseEvent) {
    let dragged = drag.get_untracked().is_some_and(|drag| drag.moved);
    drag.set(None);
    if dragged {
        return;
    }
    // Clicks from assistive technology have no coordinates.
    let position = (event.detail() > 0).then(|| pointer_position(diagram, event)).flatten();
    if let Some(bubble) = position.and_then(|(x, y)| diagram.bubble_under(x, y)) {
        diagram.bubble.set(None);
        diagram.viewport.zoom_to(bubble.from, bubble.until);
        return;
    }
    let hit = position.and_then(|(x, y)| diagram.event_under(x, y));
    if let Some(hit) = hit.or_else(|| target_event_number(event)) {
        if diagram.picking_path.get_untracked() || event.shift_key() {
            diagram.find_path(hit);
        } else {
            diagram.go_to(hit);
        }
    }
}

/// Zooms on vertical scrolling and pans on horizontal or Shift+scrolling.
pub fn on_wheel(diagram: DiagramState, event: &ev::WheelEvent) {
    let Some(plot) = diagram.plot.get_untracked() else {
        return;
    };
    let sideways = event.shift_key() || event.delta_x().abs() > event.delta_y().abs();
    let is_scrollable = plot.scroll_height() > plot.client_height() + 1;
    if sideways {
        event.prevent_default();
        let delta = if event.delta_x() == 0.0 { event.delta_y() } else { event.delta_x() };
        diagram.viewport.pan_by(delta);
    } else if !is_scrollable || event.ctrl_key() || event.meta_key() {
        event.prevent_default();
        let Some((x, _)) = pointer_position(diagram, event) else {
            return;
        };
        let factor = if event.delta_y() < 0.0 { WHEEL_FACTOR } else { 1.0 / WHEEL_FACTOR };
        // While following the cursor, zoom around the cursor rather than the pointer.
        let is_following = untrack(|| diagram.viewport.is_following());
        diagram.viewport.zoom_by(factor, (!is_following).then_some(x));
    }
}

/// Handles the diagram's keyboard shortcuts.
///
/// Arrow keys move between events, and Enter or Space seeks to the focused one. P, F, T and V control the
/// causality tools, and `+`, `-` and `0` zoom. If no event has focus, these apply to the current event.
pub fn on_key_down(diagram: DiagramState, event: &ev::KeyboardEvent) {
    if event.ctrl_key() || event.alt_key() || event.meta_key() {
        return;
    }
    let key = event.key();
    let focused = target_event_number(event);
    let handled = focused
        .is_some_and(|number| handle_navigation_key(diagram, number, &key, event.shift_key()))
        || focused
            .or_else(|| untrack(|| diagram.current_event()))
            .is_some_and(|number| handle_tool_key(diagram, number, &key));
    if handled {
        // Keep the page's global shortcuts from firing too.
        event.prevent_default();
        event.stop_propagation();
    }
}

/// Handles navigation and selection keys on a focused event. Returns `true` if `key` was handled.
fn handle_navigation_key(diagram: DiagramState, focused: u32, key: &str, shift: bool) -> bool {
    let step = |model: &DiagramModel| {
        diagram.lanes.with_untracked(|lanes| navigate(&model.trace, lanes, focused, key))
    };
    match (diagram.model.with_untracked(step), key) {
        (Some(_), _) if shift => return false,
        (Some(next), _) => diagram.focus(next),
        // There is no lane in that direction, but the page shouldn't scroll either.
        (None, "ArrowUp" | "ArrowDown") => {}
        (None, "Enter" | " ") if diagram.picking_path.get_untracked() => diagram.find_path(focused),
        (None, "Enter" | " ") => diagram.go_to(focused),
        _ => return false,
    }
    true
}

/// Handles causality and zoom keys. Returns `true` if `key` was handled.
fn handle_tool_key(diagram: DiagramState, event: u32, key: &str) -> bool {
    match key {
        "p" | "P" => diagram.toggle_cone(event, false),
        "f" | "F" => diagram.toggle_cone(event, true),
        "t" | "T" => diagram.find_path(event),
        "v" | "V" => diagram.toggle_vectors(event),
        "+" | "=" => diagram.viewport.zoom_by(2.0, diagram.event_x(event)),
        "-" => diagram.viewport.zoom_by(0.5, diagram.event_x(event)),
        "0" => diagram.viewport.fit(),
        "Escape" if untrack(|| diagram.highlight.get().is_active() || diagram.picking_path.get()) => {
            diagram.clear_highlight()
        }
        _ => return false,
    }
    true
}

/// Returns the tab stop to the cursor when focus moves elsewhere on the page, but not when the focused
/// button is merely removed during navigation.
pub fn on_focus_out(diagram: DiagramState, event: &ev::FocusEvent) {
    diagram.set_hovered(None);
    let next = event.related_target().and_then(|next| next.dyn_into::<web_sys::Element>().ok());
    if next.is_some_and(|next| !next.has_attribute("data-event")) {
        diagram.focused_event.set(None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finger(id: i32, x: f64) -> Finger {
        Finger { id, x }
    }

    #[test]
    fn pinch_zooms_then_continues_as_drag() {
        let mut drag = Drag::new(finger(1, 100.0), 5_000.0);
        assert_eq!(drag.track(finger(1, 103.0)), None, "one finger does not zoom");
        drag = drag.with_pointer(finger(2, 203.0));
        assert!(drag.moved, "a pinch is not a click");
        assert_eq!(drag.track(finger(2, 303.0)), Some((2.0, 153.0, 203.0)));
        assert_eq!(drag.track(finger(3, 0.0)), None, "an untracked finger is ignored");
        drag = drag.without_pointer(1, 7_000.0);
        assert_eq!((drag.start_x, drag.left, drag.is_active()), (303.0, 7_000.0, true));
        assert_eq!(drag.track(finger(2, 310.0)), None);
        assert!(!drag.without_pointer(2, 0.0).is_active());
    }

    #[test]
    fn vertically_aligned_fingers_do_not_zoom() {
        let mut drag = Drag::new(finger(1, 100.0), 0.0).with_pointer(finger(2, 101.0));
        assert_eq!(drag.track(finger(2, 120.0)).map(|(factor, ..)| factor), Some(1.0));
    }
}
