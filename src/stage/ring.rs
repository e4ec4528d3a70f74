//! Moving a member of a ring, by dragging it, by tapping it and then the ring, or with the keyboard.
//!
//! The run doesn't change until the member is dropped. Until then, the scene previews the result.

use faultline_course::moves::OpenMove;
use faultline_model::NodeId;
use faultline_player::Touch;
use faultline_scene::{Drag, Gesture, Handle, Point};
use faultline_sim::Action;
use leptos::ev::KeyboardEvent;

use super::context::StageContext;
use super::focus::event_target_of;
use crate::session::{Feature, Target};
use crate::stage::faults::target_id;
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The number of arrow key presses that go once around the ring. With Shift, it takes a fifth as many.
const KEY_STEPS: u64 = 120;

/// Returns the lesson's handle for moving `node`, whose stops are positions on the ring. The sandbox needs none.
fn handle(stage: StageContext, node: NodeId) -> Option<Handle> {
    let scene = stage.scene.get_untracked();
    let moves_node = |it: &&Handle| matches!(it.gesture, Gesture::Slide(at, _) if at == node);
    scene.movable_member(node).and(scene.handles.iter().find(moves_node)).cloned()
}

/// Returns the index of the stop of `handle` that is nearest to `position`, on a ring of `size` positions.
fn nearest_stop(handle: &Handle, position: u64, size: u64) -> usize {
    let distance = |stop: &usize| {
        let one_way = handle.stops[*stop].0.unsigned_abs().abs_diff(position) % size.max(1);
        one_way.min(size - one_way)
    };
    (0..handle.stops.len()).min_by_key(distance).unwrap_or_default()
}

/// Starts moving a member that was tapped. Returns `false` if `target` has no handle for that.
pub fn pick_up(stage: StageContext, target: &Target) -> bool {
    let &Target::Node(node) = target else { return false };
    handle(stage, node)
        .inspect(|_| {
            stage.effects.set_drag(Some(Drag { node, position: None }));
            focus_on(&format!("#{}", target_id(target)));
            announce(tr!("Tap the ring, or use the arrow keys and Enter"));
        })
        .is_some()
}

/// Returns `true` if the learner can move `node` along the ring.
pub fn can_move(stage: StageContext, node: NodeId) -> bool {
    stage.scene.get_untracked().movable_member(node).is_some_and(|_| {
        if stage.tools.is_some() {
            !stage.restrictions.disables(Feature::Faults)
        } else {
            handle(stage, node).is_some()
        }
    })
}

/// Previews `node` at the position on the ring that is nearest to `point`.
pub fn move_to(stage: StageContext, node: NodeId, point: Point) {
    let position = stage.renderer.with_untracked(|renderer| renderer.frame()?.ring_position(point));
    let size = stage.scene.get_untracked().movable_member(node).map_or(1, |(ring, _)| ring.size);
    let snap = |position| {
        handle(stage, node)
            .map_or(position, |it| it.stops[nearest_stop(&it, position, size)].0.unsigned_abs())
    };
    stage.effects.set_drag(Some(Drag { node, position: position.map(snap) }));
}

/// Drops the member that is being moved at its previewed position.
pub fn drop_member(stage: StageContext) {
    let Some(Drag { node, position: Some(position) }) = untrack(|| stage.effects.drag()) else { return };
    let operation = stage.scene.get_untracked().movable_member(node).and_then(|(_, it)| it.move_operation);
    stage.effects.set_drag(None);
    if let Some(Handle { gesture, stops, .. }) = handle(stage, node) {
        let stop = stops.iter().position(|stop| stop.0.unsigned_abs() == position).unwrap_or_default();
        stage.touch(Touch::Use(OpenMove { gesture, stop }));
    } else if let Some(operation) = operation {
        stage.editor.act_or_warn(Action::Invoke(node, format!("{operation} {position}")));
        stage.playback.play();
    }
}

/// Handles the arrow keys, Enter and Escape on a member that can be moved. Returns `false` for other keys.
pub fn handle_key(stage: StageContext, event: &KeyboardEvent) -> bool {
    let Some(Target::Node(node)) = event_target_of(event) else { return false };
    let is_held = untrack(|| stage.effects.drag()).is_some_and(|drag| drag.node == node);
    let is_clockwise = match event.key().as_str() {
        "ArrowRight" => true,
        "ArrowLeft" => false,
        "ArrowDown" if is_held => true,
        "ArrowUp" if is_held => false,
        "Enter" if is_held => {
            drop_member(stage);
            return true;
        }
        "Escape" if is_held => {
            stage.effects.set_drag(None);
            announce(tr!("The move was canceled."));
            return true;
        }
        _ => return false,
    };
    let scene = stage.scene.get_untracked();
    let Some((ring, member)) = scene.movable_member(node).filter(|_| can_move(stage, node)) else {
        return false;
    };
    let step = (ring.size / KEY_STEPS).max(1) * if event.shift_key() { 5 } else { 1 } % ring.size;
    let turned = |token: &u64| (token + if is_clockwise { step } else { ring.size - step }) % ring.size;
    let position = match (handle(stage, node), member.tokens.first()) {
        (Some(it), token) => {
            let (stop, count) = (nearest_stop(&it, token.copied().unwrap_or(0), ring.size), it.stops.len());
            it.stops[(stop + if is_clockwise { 1 } else { count - 1 }) % count].0.unsigned_abs()
        }
        (None, token) => token.map_or(0, turned),
    };
    stage.effects.set_drag(Some(Drag { node, position: Some(position) }));
    let scene = stage.scene.get_untracked();
    if let Some(((ring, member), node)) = scene.movable_member(node).zip(scene.node(node)) {
        let place = tr!("{node} at {position}", node = node.name);
        announce(format!("{place}, {}. {}", member.label, ring.caption));
    }
    true
}
