//! Pointer gestures and their keyboard equivalents: catching a message, drawing a partition, dragging a knob,
//! opening a menu, panning and zooming.

use std::time::Duration;

use faultline_course::moves::OpenMove;
use faultline_model::{MsgId, NodeId, Prominence};
use faultline_player::Touch;
use faultline_scene::{self as scene, Key, Point, Rect};
use leptos::ev::{self, KeyboardEvent, MouseEvent, PointerEvent, WheelEvent};
use wasm_bindgen::JsCast;

use super::context::StageContext;
use super::early_input::{EarlyInput, Stroke};
use super::focus::{event_target_of, navigate};
use super::partition::{extend, partition_along};
use super::viewport::Viewport;
use super::{handles, ring};
use crate::session::Target;
use crate::ui::*;

/// A press that moves farther than this is a drag.
const DRAG_THRESHOLD_PX: f64 = 6.0;
/// A press on a machine that can't be dragged is still a tap if it moves less than this.
const SLIP_PX: f64 = 12.0;
/// The distance that a waiting message has to be pushed to be delivered or dropped.
const FLICK_PX: f64 = 40.0;
/// The distance within which a finger catches a message.
const TOUCH_REACH_PX: f64 = 44.0;
/// The distance within which a mouse or pen catches a message.
const MOUSE_REACH_PX: f64 = 20.0;
/// The distance within which a tap cuts a wire.
const WIRE_REACH_PX: f64 = 22.0;
/// The time after which a finger that rests on a target opens its menu.
const LONG_PRESS: Duration = Duration::from_millis(500);
/// The wheel movement that zooms by a factor of e.
const WHEEL_ZOOM_PX: f64 = 240.0;
/// The zoom factor of one key press.
const KEY_ZOOM: f64 = 1.4;

/// The gesture in progress.
#[derive(Clone, Copy, Default, PartialEq)]
enum Gesture {
    #[default]
    None,
    /// A press at this point that may still become a tap.
    Press(Point),
    Draw,
    /// Moving a member along the ring.
    Place(NodeId),
    /// Dragging a knob.
    Turn(scene::Gesture),
    /// Pushing a waiting message, which was pressed at this point.
    Flick(MsgId, Point),
    Pan,
    Pinch,
}

#[derive(Clone, Copy)]
struct Gestures {
    stage: StageContext,
    gesture: StoredValue<Gesture>,
    /// The IDs and viewport positions of up to two pointers that are down.
    pointers: StoredValue<Vec<(i32, Point)>>,
}

/// Handles gestures on the stage, starting with `early_input`, until the current owner is cleaned up.
pub fn listen(stage: StageContext, early_input: Option<EarlyInput>) {
    let Some(field) = stage.field.get_untracked() else { return };
    let gestures =
        Gestures { stage, gesture: StoredValue::new(Gesture::None), pointers: StoredValue::new(vec![]) };
    match early_input {
        Some(EarlyInput::Pointer(stroke)) => gestures.replay(&stroke),
        // The page's shortcuts are in the same chunk, so they are listening too by then.
        Some(EarlyInput::Key(event)) if !event.default_prevented() => {
            request_animation_frame(move || _ = event.target().map(|target| target.dispatch_event(&event)));
        }
        _ => {}
    }
    on_element(&field, ev::pointerdown, move |event| gestures.press(&event));
    on_element(&field, ev::pointermove, move |event| gestures.track(&event));
    on_window(ev::pointerup, move |event| gestures.release(&event, true));
    on_window(ev::pointercancel, move |event| gestures.release(&event, false));
    on_element(&field, ev::contextmenu, move |event| {
        if !is_in_menu(&event) && gestures.open_menu(gestures.menu_target(&event)) {
            event.prevent_default();
        }
    });
    on_element(&field, ev::wheel, move |event| gestures.wheel(&event));
    on_element(&field, ev::keydown, move |event| handle_key(stage, &event));
    on_window(ev::keydown, move |event| {
        if event.key() == "Escape" && gestures.gesture.get_value() == Gesture::Draw {
            event.prevent_default();
            gestures.gesture.set_value(Gesture::None);
            stage.sketch.set(vec![]);
            announce(tr!("No partition was drawn."));
        }
    });
}

fn handle_key(stage: StageContext, event: &KeyboardEvent) {
    let is_free = !(event.default_prevented() || event.ctrl_key() || event.meta_key() || is_in_menu(event));
    if is_free
        && (handles::handle_key(stage, event)
            || ring::handle_key(stage, event)
            || navigate(stage, event)
            || zoom(stage, event))
    {
        event.prevent_default();
        event.stop_propagation();
    }
}

impl Gestures {
    fn replay(self, stroke: &Stroke) {
        self.press(&stroke.press);
        stroke.moves.iter().for_each(|event| self.track(event));
        let Some(release) = &stroke.release else { return };
        self.release(release, true);
        if let Some((click, scene)) = &stroke.click
            && let Some(field) = self.stage.field.get_untracked()
        {
            // A message that was sent after the tap may be passing the same spot by now.
            let is_new = |id: MsgId| scene.messages.iter().all(|it| it.id != id);
            if !matches!(self.stage.pressed.get_value(), Some(Target::Msg(id)) if is_new(id)) {
                // This only fails for an event that is already being dispatched.
                let _ = field.dispatch_event(click);
            }
        }
        self.stage.pressed.set_value(None);
    }

    /// Returns an event's position in viewport coordinates.
    fn position(self, event: &MouseEvent) -> Point {
        let Some(field) = self.stage.field.get() else { return Point::default() };
        let bounds = field.get_bounding_client_rect();
        let (x, y) =
            (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
        self.stage.viewport.get().locate(Point { x, y }, Point { x: bounds.width(), y: bounds.height() })
    }

    /// Returns the target that a tap is aimed at. A wire that can be cut wins over the spare room around a machine, and
    /// over messages that are only passing by.
    fn aim(self, event: &MouseEvent) -> Option<Target> {
        let (stage, target) = (self.stage, self.target_near(event));
        let scene = stage.scene.get_untracked();
        let message = scene.messages.iter().find(|it| target == Some(Target::Msg(it.id)));
        let is_for_message = message.is_some_and(|message| {
            let is_hit = event_target_of(event) == target;
            if message.prominence == Prominence::Envelope {
                message.tappable || is_hit && scene.paused
            } else {
                message.tappable && is_hit
            }
        });
        if is_for_message || handles::handle_of(stage, event).is_some() {
            return target;
        }
        let point = stage.viewport.get().to_picture(self.position(event));
        let wire = stage.renderer.with(|it| it.frame()?.wire_near(&scene, point, WIRE_REACH_PX));
        // A moving message may have left the spot that the learner aimed at, so its whole wire catches it.
        let catchable = scene.messages.iter().find(|it| {
            [Target::Link(it.from, it.to), Target::Link(it.to, it.from)].map(Some).contains(&target)
                && handles::find(stage, scene::Gesture::Catch(it.id)).is_some()
        });
        wire.map(|[a, b]| Target::Link(a, b)).or(catchable.map(|it| Target::Msg(it.id))).or(target)
    }

    /// Returns the target under a pointer. Messages are small and move, so a near miss counts.
    fn target_near(self, event: &MouseEvent) -> Option<Target> {
        let stage = self.stage;
        let hit = event_target_of(event);
        if matches!(hit, Some(Target::Node(_) | Target::Msg(_))) {
            return hit;
        }
        let reach = if is_touch(event) { TOUCH_REACH_PX } else { MOUSE_REACH_PX };
        let point = stage.viewport.get().to_picture(self.position(event));
        if let Some(handle) = handles::handle_of(stage, event) {
            // The target of an ✕ overlaps its envelope, and the nearer of the two wins.
            let scene::Gesture::Drop(id) = handle.gesture else { return None };
            let distance =
                |key| stage.renderer.with(|it| it.bounds(key)).map(|it| it.center().distance(point));
            return (distance(Key::Message(id))? < distance(Key::Handle(handle.gesture))?)
                .then_some(Target::Msg(id));
        }
        stage.renderer.with(|renderer| {
            let proxy = renderer.frame().and_then(|frame| frame.proxy_at(point)).map(Target::Node);
            proxy.or(renderer.message_near(point, reach).map(Target::Msg)).or(hit)
        })
    }

    /// Returns the target whose menu a pointer asks for. On a handle, that's the handle's machine.
    fn menu_target(self, event: &MouseEvent) -> Option<Target> {
        let owner = || handles::handle_of(self.stage, event)?.gesture.node().map(Target::Node);
        self.target_near(event).or_else(owner)
    }

    /// Opens the menu of `target` instead of finishing the press. Returns `false` if there is no such menu.
    fn open_menu(self, target: Option<Target>) -> bool {
        let Some(target) = target.filter(|_| self.stage.has_menus()) else { return false };
        self.gesture.set_value(Gesture::None);
        self.stage.has_dragged.set_value(true);
        self.stage.pressed.set_value(None);
        self.stage.open_menu(target);
        true
    }

    fn press(self, event: &PointerEvent) {
        self.stage.pressed.set_value(None);
        self.stage.has_dragged.set_value(false);
        self.stage.effects.set_remark(None);
        if event.button() != 0 || is_in_menu(event) {
            return;
        }
        let (stage, position) = (self.stage, self.position(event));
        self.pointers.update_value(|pointers| {
            pointers.truncate(usize::from(!event.is_primary()));
            pointers.push((event.pointer_id(), position));
        });
        if self.pointers.with_value(Vec::len) == 2 {
            stage.sketch.set(vec![]);
            return self.start(Gesture::Pinch, event);
        }
        if let Some(drag) = untrack(|| stage.effects.drag()) {
            ring::move_to(stage, drag.node, stage.viewport.get().to_picture(position));
            return self.start(Gesture::Place(drag.node), event);
        }
        if let Some(knob) = handles::handle_of(stage, event).filter(|handle| !handle.stops.is_empty()) {
            return self.start(Gesture::Turn(knob.gesture), event);
        }
        let target = self.aim(event);
        // A moving message takes its ✕ along, which could be gone before the pointer is released.
        if let Some(handle) = handles::handle_of(stage, event).filter(|_| stage.tools.is_some())
            && matches!(handle.gesture, scene::Gesture::Drop(_))
            && target.is_none()
        {
            handles::activate(stage, &handle);
            return self.start(Gesture::None, event);
        }
        stage.pressed.set_value(target);
        self.gesture.set_value(Gesture::Press(position));
        // Safari on iOS sends no `contextmenu` event for a long press.
        if is_touch(event) {
            let target = self.menu_target(event);
            let is_held = move || self.gesture.try_get_value() == Some(Gesture::Press(position));
            set_timeout(move || _ = is_held() && self.open_menu(target), LONG_PRESS);
        }
    }

    /// Turns a press into another gesture, which suppresses the click that follows.
    fn start(self, gesture: Gesture, event: &PointerEvent) {
        self.gesture.set_value(gesture);
        self.stage.has_dragged.set_value(true);
        self.stage.pressed.set_value(None);
        // This fails only if the pointer has already been released.
        let _ = self.stage.field.get_untracked().map(|field| field.set_pointer_capture(event.pointer_id()));
    }

    fn start_drag(self, from: Point, event: &PointerEvent) {
        let (stage, viewport) = (self.stage, self.stage.viewport.get());
        let is_slip = from.distance(self.position(event)) < SLIP_PX;
        let from = viewport.to_picture(from);
        let is_on_machine = stage.renderer.with(|it| it.frame().is_some_and(|it| it.is_on_machine(from)));
        // A client's screen can fill the edge of a narrow stage, where a swipe starts.
        let is_from_client = !is_slip
            && matches!(stage.pressed.get_value(), Some(Target::Node(node)) if stage.run.view().nodes[node.index()].is_client);
        if let Some(Target::Node(node)) = stage.pressed.get_value()
            && ring::can_move(stage, node)
        {
            ring::move_to(stage, node, from);
            self.start(Gesture::Place(node), event);
        } else if let Some(Target::Node(node)) = stage.pressed.get_value()
            && let Some(clock) =
                handles::find(stage, scene::Gesture::Skew(node)).filter(|_| stage.tools.is_none())
        {
            // People drag a clock by any part of its hand.
            self.start(Gesture::Turn(clock.gesture), event);
        } else if let Some(Target::Msg(id)) = stage.pressed.get_value()
            && handles::find(stage, scene::Gesture::Deliver(id)).is_some()
        {
            self.start(Gesture::Flick(id, from), event);
        } else if viewport.is_zoomed() && stage.tools.is_some() {
            self.start(Gesture::Pan, event);
        } else if stage.can_draw() && (!is_on_machine || is_from_client || stage.tools.is_some() && !is_slip)
        {
            stage.sketch.set(vec![from]);
            self.start(Gesture::Draw, event);
        } else if viewport.is_zoomed() {
            self.start(Gesture::Pan, event);
        } else if let Some(target @ Target::Node(_)) = stage.pressed.get_value().filter(|_| !is_slip) {
            // Letting go mustn't count as a tap, which could crash the machine.
            self.start(Gesture::None, event);
            let text = match stage.can_draw() {
                true => tr!("I stay here. Swipe between machines to partition them"),
                false => tr!("This machine can’t be moved"),
            };
            stage.effects.show_remark(target.on_stage(), text.to_owned());
        }
    }

    fn track(self, event: &PointerEvent) {
        let (stage, position) = (self.stage, self.position(event));
        let pointers = self.pointers.get_value();
        let Some(index) = pointers.iter().position(|(id, _)| *id == event.pointer_id()) else {
            if !is_in_menu(event) {
                stage.selection.highlight(self.aim(event));
            }
            return;
        };
        self.pointers.update_value(|pointers| pointers[index].1 = position);
        let (last, point) = (pointers[index].1, stage.viewport.get().to_picture(position));
        match self.gesture.get_value() {
            Gesture::Press(from) if from.distance(position) > DRAG_THRESHOLD_PX => {
                self.start_drag(from, event)
            }
            Gesture::None | Gesture::Press(_) | Gesture::Flick(..) => {}
            Gesture::Turn(gesture) => handles::drag_to(stage, gesture, point),
            Gesture::Draw => stage.sketch.maybe_update(|line| extend(line, point)),
            Gesture::Place(node) => ring::move_to(stage, node, point),
            Gesture::Pan => {
                stage.viewport.update(|viewport| viewport.pan_by(last.x - position.x, last.y - position.y))
            }
            Gesture::Pinch => {
                let Some(&(_, other)) = pointers.get(1 - index) else { return };
                stage.viewport.update(|viewport| {
                    viewport.zoom_by(
                        position.distance(other).max(1.0) / last.distance(other).max(1.0),
                        Some(other),
                    );
                });
            }
        }
    }

    /// Ends a gesture. `is_complete` is `false` if the browser canceled it.
    fn release(self, event: &PointerEvent, is_complete: bool) {
        let stage = self.stage;
        if !self.pointers.with_value(|pointers| pointers.iter().any(|(id, _)| *id == event.pointer_id())) {
            return;
        }
        self.pointers.set_value(vec![]);
        let gesture = self.gesture.try_update_value(std::mem::take);
        if !is_complete || !matches!(gesture, Some(Gesture::Press(_))) {
            stage.pressed.set_value(None);
        }
        if let Some(Gesture::Turn(gesture)) = gesture {
            match handles::find(stage, gesture).filter(|_| is_complete) {
                Some(knob) => handles::activate(stage, &knob),
                None => stage.touch(Touch::CancelDrag),
            }
        } else if let Some(Gesture::Flick(id, from)) = gesture.filter(|_| is_complete) {
            flick(stage, id, from, stage.viewport.get().to_picture(self.position(event)));
        } else if is_complete && matches!(gesture, Some(Gesture::Place(_))) {
            ring::drop_member(stage);
        } else if matches!(gesture, Some(Gesture::Place(_) | Gesture::Pinch)) {
            stage.effects.set_drag(None);
        } else if gesture == Some(Gesture::Draw) {
            let line = stage.sketch.try_update(std::mem::take).unwrap_or_default();
            if is_complete {
                partition_along(stage, &line);
            }
        }
    }

    /// Zooms if Ctrl is held, which is also how browsers report a trackpad pinch. Otherwise, pans.
    fn wheel(self, event: &WheelEvent) {
        let viewport = self.stage.viewport;
        if event.ctrl_key() {
            let (factor, anchor) = ((-event.delta_y() / WHEEL_ZOOM_PX).exp(), self.position(event));
            viewport.update(|viewport| viewport.zoom_by(factor, Some(anchor)));
        } else if viewport.get().is_zoomed() && !is_in_menu(event) {
            viewport.update(|viewport| viewport.pan_by(event.delta_x(), event.delta_y()));
        } else {
            return;
        }
        event.prevent_default();
    }
}

/// Drops a waiting message that was pushed away. One that was pushed to its receiver, or hardly at all, is delivered.
fn flick(stage: StageContext, id: MsgId, from: Point, to: Point) {
    let receiver =
        stage.scene.get_untracked().messages.iter().find(|it| it.id == id).and_then(|it| stage.card(it.to));
    let is_closer = |card: Rect| card.center().distance(to) < 0.7 * card.center().distance(from);
    let is_delivery = from.distance(to) < FLICK_PX || receiver.is_some_and(is_closer);
    let gesture = if is_delivery { scene::Gesture::Deliver(id) } else { scene::Gesture::Drop(id) };
    stage.touch(Touch::Use(OpenMove { gesture, stop: 0 }));
}

/// Zooms with the plus, minus and zero keys. Returns `false` for other keys.
fn zoom(stage: StageContext, event: &KeyboardEvent) -> bool {
    let change: fn(&mut Viewport) = match event.key().as_str() {
        "+" | "=" => |viewport| viewport.zoom_by(KEY_ZOOM, None),
        "-" => |viewport| viewport.zoom_by(1.0 / KEY_ZOOM, None),
        "0" => Viewport::fit,
        _ => return false,
    };
    stage.viewport.update(change);
    true
}

fn is_touch(event: &MouseEvent) -> bool {
    event.dyn_ref::<PointerEvent>().is_some_and(|event| event.pointer_type() == "touch")
}

fn is_in_menu(event: &web_sys::Event) -> bool {
    is_within(event, ".menu")
}
