//! The handles on a node: round buttons, requests and the knob on its dial.

use faultline_i18n::tr;

use crate::card::Form;
use crate::clock_face::{self, KNOB_RADIUS};
use crate::describe::join;
use crate::geometry::{Point, Rect, arc, point};
use crate::layout::CardSlot;
use crate::mark::{Align, Pen, Shape};
use crate::props::{Button, CAPTION_FONT};
use crate::{Font, Gesture, Handle, Item, Key, Node, Scene, buttons};

const ORIGIN: Point = point(0.0, 0.0);
/// The most buttons with the same caption that all show it.
const MAX_EQUAL_CAPTIONS: usize = 3;
/// The width that a narrow request keeps for its label, at the cost of its margins.
const MIN_LABEL_EMS: f64 = 2.8;

/// Returns the caption of a round button whose handle has the given text.
pub(crate) fn verb(gesture: Gesture, text: &str) -> &str {
    match gesture {
        _ if !text.is_empty() => text,
        Gesture::Crash(_) => tr!("Crash"),
        Gesture::Restart(_) => tr!("Restart"),
        Gesture::Reboot(_) => tr!("Reboot"),
        Gesture::Pause(_) => tr!("Pause"),
        Gesture::Resume(_) => tr!("Resume"),
        _ => tr!("Time out"),
    }
}

/// Returns a handle's accessible name.
pub(crate) fn name(handle: &Handle, node: &Node) -> String {
    let node = &node.spoken_name;
    match handle.gesture {
        Gesture::Request(..) => handle.text.clone(),
        Gesture::Skew(_) => tr!("Clock of {node}"),
        gesture => join(" ", &[verb(gesture, &handle.text), node]),
    }
}

/// Returns the center of the knob on a node's dial at each of its stops.
pub(crate) fn stops(handle: &Handle, node: &Node, slot: &CardSlot, scene: &Scene) -> Option<Vec<Point>> {
    let (dial, [face, _]) = node.dial.zip(slot.size.props.dial(slot.base()))?;
    let at = |(offset, _): &(i64, String)| clock_face::rim(face, dial.turns(scene.time.0 as f64, *offset));
    Some(handle.stops.iter().map(at).collect())
}

/// Draws a handle on a node's card, or returns `None` if the card has no room for it.
pub(crate) fn draw(handle: &Handle, node: &Node, slot: &CardSlot, scene: &Scene) -> Option<Item> {
    let (props, base) = (slot.size.props, slot.base());
    match handle.gesture {
        Gesture::Request(_, request) => {
            let (index, count) = slot.bubbles.position(request)?;
            if let Some(device) = props.device {
                return Some(screen_button(
                    handle,
                    node,
                    device.button(props.art(base), index, count),
                    device.font,
                ));
            }
            let bounds = props.bubble(base, slot.bounds, index, count, &handle.text)?;
            Some(bubble(handle, node, bounds, base, props.bubble_font()))
        }
        Gesture::Skew(_) => {
            let center = *stops(handle, node, slot, scene)?.get(handle.stop)?;
            let body = Rect::around(ORIGIN, 2.0 * KNOB_RADIUS, 2.0 * KNOB_RADIUS);
            let mut pen = Pen::default();
            draw_hint(&mut pen, handle, body);
            pen.ellipse("dial-knob", body);
            Some(item(handle, node, "handle-knob", body.shifted(center), pen))
        }
        gesture => {
            let center = props.button(base, Button::of(gesture)?)?;
            let text = verb(gesture, &handle.text);
            // In a cluster, one caption explains all the buttons of its kind.
            let is_alike =
                |it: &&Handle| Button::of(it.gesture).is_some() && verb(it.gesture, &it.text) == text;
            let alike = || scene.handles.iter().filter(is_alike);
            let has_caption = alike().count() <= MAX_EQUAL_CAPTIONS || alike().next() == Some(handle);
            // A caption keeps out of the way of a name beside the drawing.
            let width = if slot.style.form == Form::Tall { slot.bounds.width } else { props.stand.x };
            let caption =
                props.caption(base, center, text, Rect { width, ..slot.bounds }).filter(|_| has_caption);
            Some(round_button(handle, node, center, props.radius, caption))
        }
    }
}

/// Draws a request's button on a screen or a row.
pub(crate) fn screen_button(handle: &Handle, node: &Node, bounds: Rect, font: Font) -> Item {
    let body = Rect::around(ORIGIN, bounds.width, bounds.height);
    let mut pen = Pen::default();
    draw_hint(&mut pen, handle, body);
    *pen.rect("request", body, font.size * 0.7) = handle.hue;
    let ink = if handle.hue.is_some() { "tile-label" } else { "inverse" };
    let text = Rect::around(ORIGIN, (body.width - 8.0).max(font.size * MIN_LABEL_EMS), body.height - 8.0);
    pen.paragraph(ink, text, Align::Center, font, &handle.text);
    item(handle, node, "handle-button", bounds, pen)
}

/// Draws a request's speech bubble, with its tail as near to `speaker` as its corners allow.
pub(crate) fn bubble(handle: &Handle, node: &Node, bounds: Rect, speaker: Point, font: Font) -> Item {
    let body = Rect::around(ORIGIN, bounds.width, bounds.height);
    let mut pen = Pen::default();
    draw_hint(&mut pen, handle, body);
    pen.rect("request", body, 14.0);
    let reach = (bounds.width / 2.0 - 22.0).max(0.0);
    let offset = speaker.moved(bounds.center(), -1.0);
    let (base, direction) = if offset.y.abs() < body.bottom() {
        (point(body.right().copysign(offset.x) * 0.94, 0.0), point(offset.x.signum(), 0.0))
    } else {
        (
            point(offset.x.max(-reach).min(reach), body.bottom().copysign(offset.y)),
            point(0.0, offset.y.signum()),
        )
    };
    pen.arrowhead("request", base.moved(direction, 7.0), direction, 8.0);
    let text =
        Rect::around(ORIGIN, (body.width - font.size * 1.5).max(font.size * MIN_LABEL_EMS), body.height);
    pen.paragraph("inverse", text, Align::Center, font, &handle.text);
    item(handle, node, "handle-button", bounds, pen)
}

/// Draws a round button, which is red if it causes a fault.
pub(crate) fn round_button(
    handle: &Handle,
    node: &Node,
    center: Point,
    radius: f64,
    caption: Option<Rect>,
) -> Item {
    let is_fault = matches!(
        handle.gesture,
        Gesture::Crash(_) | Gesture::Reboot(_) | Gesture::Pause(_) | Gesture::Skew(_)
    );
    let (face, glyph, words) =
        if is_fault { ("control fault", "glyph fault", "bad") } else { ("control", "glyph", "accent") };
    let body = Rect::around(ORIGIN, 2.0 * radius, 2.0 * radius);
    let mut pen = Pen::default();
    draw_hint(&mut pen, handle, body);
    pen.ellipse("ground-shadow", body.inflated(1.0).shifted(point(0.0, 2.0)));
    let at = |x: f64, y: f64| ORIGIN.moved(point(x, y), radius);
    let strokes = match handle.gesture {
        Gesture::TimeOut(_) => {
            draw_timer(&mut pen, if node.timer.is_some() { "timer-face" } else { face }, ORIGIN, radius);
            vec![]
        }
        Gesture::Skew(_) => clock_strokes(ORIGIN, radius * 0.58).to_vec(),
        Gesture::Pause(_) => [-0.2, 0.2].map(|x| vec![at(x, -0.35), at(x, 0.35)]).to_vec(),
        Gesture::Resume(_) => vec![vec![at(-0.2, -0.35), at(0.4, 0.0), at(-0.2, 0.35), at(-0.2, -0.35)]],
        _ => vec![arc(at(0.0, 0.04), radius * 0.43, 0.12, 0.88), vec![at(0.0, -0.48), at(0.0, -0.02)]],
    };
    if !strokes.is_empty() {
        pen.ellipse(face, body);
    }
    for points in strokes {
        pen.add(glyph, Shape::Polyline(points));
    }
    if let Some(bounds) = caption {
        let bounds = bounds.shifted(point(-center.x, -center.y));
        pen.text(words, bounds, Align::Center, CAPTION_FONT, verb(handle.gesture, &handle.text));
    }
    let button = item(handle, node, "handle-button", body.shifted(center), pen);
    Item { bounds: caption.map_or(button.bounds, |it| it.union(button.bounds)), ..button }
}

/// Returns the rim and the hands of a clock's icon.
pub(crate) fn clock_strokes(center: Point, radius: f64) -> [Vec<Point>; 2] {
    let hands = [point(0.0, -0.55), ORIGIN, point(0.4, 0.25)].map(|to| center.moved(to, radius));
    [arc(center, radius, 0.0, 1.0), hands.to_vec()]
}

/// Draws the face and hands of a timer. The ring that runs down around it is a gauge.
pub(crate) fn draw_timer(pen: &mut Pen, class: &'static str, center: Point, radius: f64) {
    pen.dot(class, center, 2.0 * radius);
    let hands = [point(0.0, -0.42), ORIGIN, point(0.28, 0.2)].map(|to| center.moved(to, radius));
    pen.add("glyph", Shape::Polyline(hands.to_vec()));
}

fn draw_hint(pen: &mut Pen, handle: &Handle, body: Rect) {
    if handle.is_hinted {
        buttons::draw_hint(pen, body);
    }
}

fn item(handle: &Handle, node: &Node, class: &'static str, bounds: Rect, pen: Pen) -> Item {
    Item {
        at: bounds.center(),
        ..Item::fixed(Key::Handle(handle.gesture), class, bounds, pen, name(handle, node))
    }
}
