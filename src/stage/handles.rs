//! The buttons and knobs that the scene draws for gestures. Using one sends an input to the lesson player.

use std::hash::{Hash, Hasher};

use faultline_course::moves::OpenMove;
use faultline_model::StableHasher;
use faultline_player::Touch;
use faultline_scene::{Gesture, Handle, Point, Scene};
use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::context::StageContext;
use super::faults::target_id;
use super::renderer::set;
use crate::session::Target;
use crate::ui::*;

/// Returns the ID of a handle's element.
pub fn handle_id(gesture: Gesture) -> String {
    let mut hasher = StableHasher::default();
    gesture.hash(&mut hasher);
    format!("handle-{}", hasher.finish())
}

/// Returns the handle for `gesture`, if the stage has one.
pub fn find(stage: StageContext, gesture: Gesture) -> Option<Handle> {
    stage.scene.get_untracked().handles.iter().find(|handle| handle.gesture == gesture).cloned()
}

/// Returns `true` if a tap can cut or reconnect some wire.
pub fn can_cut(stage: StageContext) -> bool {
    let scene = stage.scene.get_untracked();
    scene.handles.iter().any(|handle| matches!(handle.gesture, Gesture::Cut(..) | Gesture::Reconnect(..)))
}

/// Returns the handle that an event occurred on.
pub fn handle_of(stage: StageContext, event: &Event) -> Option<Handle> {
    let id = event.target()?.dyn_into::<Element>().ok()?.closest(".handle").ok()??.id();
    stage.scene.get_untracked().handles.iter().find(|handle| handle_id(handle.gesture) == id).cloned()
}

/// Presses a button, or lets go of a knob at its current stop.
pub fn activate(stage: StageContext, handle: &Handle) {
    stage.touch(Touch::Use(OpenMove { gesture: handle.gesture, stop: handle.stop }));
}

/// Previews a knob at the stop that is nearest to `point`.
pub fn drag_to(stage: StageContext, gesture: Gesture, point: Point) {
    let nearest = stage.renderer.with_untracked(|renderer| {
        let stops = renderer.frame()?.stops(gesture).iter().map(|stop| stop.distance(point));
        Some(stops.enumerate().min_by(|a, b| a.1.total_cmp(&b.1))?.0)
    });
    if let Some(stop) = nearest.filter(|stop| find(stage, gesture).is_some_and(|handle| handle.stop != *stop))
    {
        stage.touch(Touch::Drag(OpenMove { gesture, stop }));
    }
}

/// Moves a focused knob with the keys of a slider. Enter then makes its move. Returns `false` for other keys.
pub fn handle_key(stage: StageContext, event: &KeyboardEvent) -> bool {
    let Some(Handle { gesture, stop, stops, .. }) = handle_of(stage, event) else { return false };
    let Some(last) = stops.len().checked_sub(1) else { return false };
    let stop = match event.key().as_str() {
        "ArrowLeft" => stop.saturating_sub(1),
        "ArrowRight" => (stop + 1).min(last),
        "Home" => 0,
        "End" => last,
        _ => return false,
    };
    stage.touch(Touch::Drag(OpenMove { gesture, stop }));
    true
}

/// Finds an element of the stage by its ID. A search of the whole document could find the prerendered page's copy.
pub fn element_in(field: &Element, id: &str) -> Option<Element> {
    field.query_selector(&format!("#{id}")).ok()?
}

/// Sets `aria-disabled`, which also dims an element, on exactly those handles that are disabled.
pub fn mark_disabled(field: &Element, handles: &[Handle]) {
    while let Ok(Some(element)) = field.query_selector("g[aria-disabled]") {
        let _ = element.remove_attribute("aria-disabled");
    }
    let disable = |id: String| {
        if let Some(element) = element_in(field, &id) {
            set(&element, "aria-disabled", "true");
        }
    };
    for handle in handles.iter().filter(|handle| handle.is_disabled) {
        if let Gesture::Cut(a, b) = handle.gesture {
            disable(target_id(&Target::Link(a, b)));
            disable(target_id(&Target::Link(b, a)));
        } else {
            disable(handle_id(handle.gesture));
        }
    }
}

/// Tells assistive technology where each knob is, whose each request is, and what activating a message does. It
/// announces a new message that a keyboard user could catch.
pub fn describe_handles(field: &Element, scene: &Scene) {
    for handle in &scene.handles {
        if let Gesture::Deliver(id) | Gesture::Catch(id) = handle.gesture
            && let Some(message) = element_in(field, &target_id(&Target::Msg(id)))
        {
            let is_waiting = handle.gesture == Gesture::Deliver(id);
            let effect = if is_waiting {
                tr!("Waiting. Activate to deliver it")
            } else {
                tr!("Moving. Activate to catch it")
            };
            let is_new = !is_waiting && !scene.has_tools && !message.has_attribute("aria-description");
            if is_new && matches!(field.query_selector(":focus-visible"), Ok(Some(_))) {
                announce(message.get_attribute("aria-label").unwrap_or_default());
            }
            set(&message, "aria-description", effect);
            continue;
        }
        let element = element_in(field, &handle_id(handle.gesture));
        if let (Some(element), Gesture::Request(node, _)) = (&element, handle.gesture) {
            set(element, "aria-description", scene.node(node).map_or("", |node| &node.name));
        }
        if let Some((element, (_, label))) = element.zip(handle.stops.get(handle.stop)) {
            set(&element, "aria-valuemin", "0");
            set(&element, "aria-valuemax", &(handle.stops.len() - 1).to_string());
            set(&element, "aria-valuenow", &handle.stop.to_string());
            set(&element, "aria-valuetext", label);
        }
    }
}
