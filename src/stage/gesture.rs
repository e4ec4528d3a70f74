//! What a pointer does to the stage: it draws a partition, moves a node, pans or zooms. Anything
//! shorter than a few pixels is a click and none of its business.

use faultline_model::NodeId;
use leptos::ev::{self, KeyboardEvent, MouseEvent, PointerEvent, WheelEvent, keydown};
use leptos::html::Div;
use wasm_bindgen::JsCast;

use super::geometry::Point;
use super::partition::extend;
use super::{StageContext, StageSignals};
use crate::faults::parse_target_id;
use crate::session::Target;
use crate::ui::*;

/// A movement shorter than this is a click, pixels.
const CLICK: f64 = 6.0;
/// How many pixels of the wheel zoom by the factor e.
const WHEEL: f64 = 240.0;
/// One press of a key zooms by this.
const KEY: f64 = 1.4;

/// What the pointers are at.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum PointerMode {
    #[default]
    Nothing,
    /// Down at a point of the field, perhaps on a node, and not yet moved.
    Pressed(Point, Option<NodeId>),
    /// Drawing the line of a partition.
    Drawing,
    /// Taking a node along.
    Moving(NodeId),
    /// Panning; the point of the field where the pointer was last.
    Panning(Point),
    /// Two fingers: how far apart they are, and the point between them.
    Pinching(f64, Point),
}

/// The pointers that are down, the first two of them.
#[derive(Clone, Debug, Default)]
struct Hand {
    mode: PointerMode,
    /// Whether the last press became more than a click.
    moved: bool,
    down: Vec<(i32, Point)>,
}

/// The hand on one stage.
#[derive(Clone, Copy)]
pub struct Gestures {
    stage: StageContext,
    field: NodeRef<Div>,
    hand: StoredValue<Hand>,
}

impl Gestures {
    /// Follows the pointers on `field`; Escape lets go of what they were at.
    pub fn follow(stage: StageContext, field: NodeRef<Div>) {
        let gestures = Gestures { stage, field, hand: StoredValue::new(Hand::default()) };
        on_window(keydown, move |event| {
            if event.key() == "Escape" && stage.drawing.line.with_untracked(|line| !line.is_empty()) {
                event.prevent_default();
                gestures.let_go();
                stage.session.announce(tr!("No partition was drawn."));
            }
        });
        let Some(field) = field.get_untracked() else { return };
        on_element(&field, ev::pointerdown, move |event| gestures.press(&event));
        on_element(&field, ev::pointermove, move |event| gestures.track(&event));
        on_element(&field, ev::pointerup, move |event| gestures.release(&event, true));
        on_element(&field, ev::pointercancel, move |event| gestures.release(&event, false));
        on_element(&field, ev::click, move |event| gestures.click(&event));
        on_element(&field, ev::wheel, move |event| gestures.wheel(&event));
        on_element(&field, keydown, move |event| gestures.key(&event));
    }

    /// Where an event is in the field, in the stage's own measure.
    fn place(self, event: &MouseEvent) -> Option<Point> {
        let bounds = self.field.get_untracked()?.get_bounding_client_rect();
        let scale = self.stage.scale.get_untracked();
        Some(Point {
            x: (f64::from(event.client_x()) - bounds.left()) / scale,
            y: (f64::from(event.client_y()) - bounds.top()) / scale,
        })
    }

    fn let_go(self) {
        self.stage.drawing.line.set(vec![]);
        self.hand.update_value(|hand| hand.mode = PointerMode::Nothing);
    }

    /// A pointer goes down.
    fn press(self, event: &PointerEvent) {
        let Some(at) = self.place(event) else { return };
        if event.button() != 0 || in_menu(event) {
            return;
        }
        let node = node_under(event);
        self.hand.update_value(|hand| {
            hand.down.retain(|(id, _)| *id != event.pointer_id());
            hand.down.truncate(1);
            hand.down.push((event.pointer_id(), at));
            hand.moved = hand.down.len() > 1;
            hand.mode = match hand.down[..] {
                [(_, a), (_, b)] => PointerMode::Pinching(a.distance(b).max(1.0), a.toward(b, 0.5)),
                _ => PointerMode::Pressed(at, node),
            };
        });
        if self.hand.with_value(|hand| hand.down.len()) == 2 {
            self.stage.drawing.line.set(vec![]);
            self.capture(event);
        }
    }

    /// A pointer moves.
    fn track(self, event: &PointerEvent) {
        let Some(at) = self.place(event) else { return };
        let known = self.hand.try_update_value(|hand| {
            let mine = hand.down.iter_mut().find(|(id, _)| *id == event.pointer_id());
            mine.map(|mine| mine.1 = at).is_some()
        });
        if known != Some(true) {
            self.hover(event, at);
            return;
        }
        let StageSignals { viewport, .. } = *self.stage;
        let mode = self.hand.with_value(|hand| hand.mode);
        let next = match mode {
            PointerMode::Nothing => return,
            PointerMode::Pressed(from, node) if from.distance(at) > CLICK => self.begin(from, node, event),
            PointerMode::Pressed(..) => return,
            PointerMode::Drawing => {
                let at = viewport.on_stage(at);
                self.stage.drawing.line.maybe_update(|line| extend(line, at));
                mode
            }
            PointerMode::Moving(node) => {
                self.stage.settle(node, viewport.on_stage(at));
                mode
            }
            PointerMode::Panning(last) => {
                viewport.pan_by(last.x - at.x, last.y - at.y);
                PointerMode::Panning(at)
            }
            PointerMode::Pinching(apart, middle) => self.pinch(apart, middle),
        };
        self.hand.update_value(|hand| hand.mode = next);
    }

    /// A pointer that is not down points at the painted message below it.
    fn hover(self, event: &PointerEvent, at: Point) {
        let painted = self.stage.bulk.with_untracked(|bulk| bulk.messages);
        if painted && !on_mark(event) {
            let found = self.stage.courses.at(self.stage, self.stage.viewport.on_stage(at));
            self.stage.point_at(found);
        }
    }

    /// A click that no mark took opens the menu of the painted message below it.
    fn click(self, event: &MouseEvent) {
        let moved = self.hand.with_value(|hand| hand.moved);
        let Some(at) = self.place(event).filter(|_| !moved && !on_mark(event) && !in_menu(event)) else {
            return;
        };
        let at = self.stage.viewport.on_stage(at);
        let found = match self.stage.plain.get_untracked() {
            true => self.stage.message_near(at),
            false => self.stage.courses.at(self.stage, at),
        };
        if let Some(target) = found {
            self.stage.open(target, at, 18.0);
        }
    }

    /// The pointer has moved too far for a click.
    fn begin(self, from: Point, node: Option<NodeId>, event: &PointerEvent) -> PointerMode {
        let stage = self.stage;
        let mode = match node {
            Some(node) if untrack(|| stage.can_arrange()) => PointerMode::Moving(node),
            _ if stage.drawing.armed.get_untracked() => {
                stage.drawing.line.set(vec![stage.viewport.on_stage(from)]);
                PointerMode::Drawing
            }
            _ if untrack(|| stage.viewport.near()) => PointerMode::Panning(from),
            _ => PointerMode::Nothing,
        };
        if mode != PointerMode::Nothing {
            // From now on the field gets the events, and no mark below the pointer takes a click.
            self.capture(event);
            self.hand.update_value(|hand| hand.moved = true);
        }
        mode
    }

    fn pinch(self, apart: f64, middle: Point) -> PointerMode {
        let Some([a, b]) = self.hand.with_value(|hand| match hand.down[..] {
            [(_, a), (_, b)] => Some([a, b]),
            _ => None,
        }) else {
            return PointerMode::Nothing;
        };
        let (now, between) = (a.distance(b).max(1.0), a.toward(b, 0.5));
        let viewport = self.stage.viewport;
        viewport.zoom_by(now / apart, Some(between));
        viewport.pan_by(middle.x - between.x, middle.y - between.y);
        PointerMode::Pinching(now, between)
    }

    fn capture(self, event: &PointerEvent) {
        if let Some(field) = self.field.get_untracked() {
            // A pointer that is gone by now needs no capture.
            let _ = field.set_pointer_capture(event.pointer_id());
        }
    }

    /// A pointer goes up, where it was or out of the browser's hands; `done` says which.
    fn release(self, event: &PointerEvent, done: bool) {
        let mode = self.hand.try_update_value(|hand| {
            let before = hand.down.len();
            hand.down.retain(|(id, _)| *id != event.pointer_id());
            (hand.down.len() < before).then(|| std::mem::take(&mut hand.mode))
        });
        if mode.flatten() == Some(PointerMode::Drawing) {
            if done {
                self.stage.split_along_line();
            }
            self.stage.drawing.line.set(vec![]);
        }
    }

    /// The wheel zooms with Ctrl, which is also what a trackpad's pinch says; else it pans.
    fn wheel(self, event: &WheelEvent) {
        let viewport = self.stage.viewport;
        if event.ctrl_key() {
            event.prevent_default();
            viewport.zoom_by((-event.delta_y() / WHEEL).exp(), self.place(event));
        } else if untrack(|| viewport.near()) && !in_menu(event) {
            event.prevent_default();
            viewport.pan_by(event.delta_x(), event.delta_y());
        }
    }

    /// Plus, minus and zero zoom while the stage has the focus.
    fn key(self, event: &KeyboardEvent) {
        let viewport = self.stage.viewport;
        if event.default_prevented() || event.ctrl_key() || event.meta_key() || in_menu(event) {
            return;
        }
        match event.key().as_str() {
            "+" | "=" => viewport.zoom_by(KEY, None),
            "-" => viewport.zoom_by(1.0 / KEY, None),
            "0" => viewport.fit(),
            _ => return,
        }
        event.prevent_default();
    }
}

fn element(event: &web_sys::Event) -> Option<web_sys::Element> {
    event.target()?.dyn_into().ok()
}

fn in_menu(event: &web_sys::Event) -> bool {
    element(event).is_some_and(|element| element.closest(".menu").ok().flatten().is_some())
}

fn on_mark(event: &web_sys::Event) -> bool {
    element(event).is_some_and(|element| element.closest(".handle").ok().flatten().is_some())
}

/// The node whose mark an event is on.
fn node_under(event: &web_sys::Event) -> Option<NodeId> {
    let grip = element(event)?.closest("[id^=node-]").ok().flatten()?;
    match parse_target_id(&grip.id())? {
        Target::Node(node) => Some(node),
        _ => None,
    }
}
