//! The buttons that act on the network, and the search for free ground to put them on.

use faultline_i18n::tr;

use crate::frame::drawn_wire;
use crate::geometry::{Point, Rect, point};
use crate::layout::CardSlot;
use crate::mark::{Align, Pen, Shape};
use crate::{Font, Gesture, Handle, Item, Key, Layout, Scene};

const FONT: Font = Font::bold(14.0);
pub(crate) const BUTTON_SIZE: f64 = 48.0;
/// The room between the Heal button and other things to tap, in pixels.
const MARGIN: f64 = 8.0;
/// The distance between the positions that [`nearest_free`] tries, in pixels.
const GRID: f64 = 6.0;

/// Returns the scene's handle for any of the gestures.
pub(crate) fn find<'s>(scene: &'s Scene, gestures: &[Gesture]) -> Option<&'s Handle> {
    scene.handles.iter().find(|handle| gestures.contains(&handle.gesture))
}

/// Returns `true` if a hint points at any of the gestures.
pub(crate) fn is_hinted(scene: &Scene, gestures: &[Gesture]) -> bool {
    scene.handles.iter().any(|handle| handle.is_hinted && gestures.contains(&handle.gesture))
}

/// Draws a hint's ring around `bounds`.
pub(crate) fn draw_hint(pen: &mut Pen, bounds: Rect) {
    let ring = bounds.inflated(7.0);
    pen.rect("hint-ring", ring, ring.width.min(ring.height) / 2.0);
}

/// Creates a handle's button. `bounds` and the marks are relative to `at`.
pub(crate) fn item(handle: &Handle, at: Point, bounds: Rect, mut pen: Pen, label: String) -> Item {
    if handle.is_hinted {
        draw_hint(&mut pen, bounds);
    }
    Item { at, ..Item::fixed(Key::Handle(handle.gesture), "handle-button", bounds.shifted(at), pen, label) }
}

/// Returns the Partition and Heal buttons, and adds them to `obstacles`. `crack` is the middle line of the crack, if any.
pub(crate) fn items(layout: &Layout, scene: &Scene, crack: &[Point], obstacles: &mut Vec<Rect>) -> Vec<Item> {
    let (area, mut items) = (layout.regions.area, vec![]);
    let gestures = if scene.has_tools { &[Gesture::Heal][..] } else { &[Gesture::Partition, Gesture::Heal] };
    if find(scene, gestures).is_some() {
        // The buttons on a disc's shoulders are at the very edge of its card. A tool's may appear at any time.
        let centers = layout
            .cards
            .iter()
            .filter(|slot| slot.style.has_disc || scene.has_tools)
            .flat_map(CardSlot::buttons);
        obstacles.extend(centers.map(|at| Rect::around(at, BUTTON_SIZE, BUTTON_SIZE)));
    }
    for (gesture, label) in [(Gesture::Partition, tr!("Partition")), (Gesture::Heal, tr!("Heal"))] {
        let Some(handle) = find(scene, &[gesture]).filter(|_| gestures.contains(&gesture)) else { continue };
        let is_heal = gesture == Gesture::Heal;
        let labeled =
            Rect::around(Point::default(), (FONT.width(label) + 14.0).max(BUTTON_SIZE), BUTTON_SIZE);
        // On a crowded stage, a button is only its icon.
        let anywhere = |bounds| nearest_free(area.center(), bounds, area, obstacles, &|_| 0.0);
        let has_label = anywhere(labeled).is_some();
        let bounds =
            if has_label { labeled } else { Rect::around(Point::default(), BUTTON_SIZE, BUTTON_SIZE) };
        let pen = draw_button(bounds, is_heal, has_label.then_some(label));

        let crack = if is_heal { crack } else { &[] };
        let stray = |at: Point| crack.iter().map(|it| 4.0 * it.distance(at)).reduce(f64::min).unwrap_or(0.0);
        let mut reserved = obstacles.clone();
        reserved.extend(layout.waiting_areas.iter().map(|area| area.room(layout)));
        reserved.extend(layout.notes.iter().map(|(_, slot, _)| *slot));
        let corners = [
            (area.x, area.bottom()),
            (area.right(), area.bottom()),
            (area.x, area.y),
            (area.right(), area.y),
        ]
        .map(|(x, y)| bounds.shifted(point(x, y)).kept_inside(area));
        let corner = corners.iter().find(|corner| !reserved.iter().any(|it| it.overlaps(**corner)));
        // Without a crack, Heal goes beside the cross on a wire that has been cut.
        let cut = scene.links.iter().find(|link| is_heal && crack.is_empty() && link.cut.contains(&true));
        let cross = cut.and_then(|link| layout.link(link.ends[0], link.ends[1])).map(|wire| wire.middle());
        reserved.extend(cross.map(|at| Rect::around(at, 44.0, 44.0)));
        let home = crack.get(crack.len() / 2).copied().or(cross);
        let home = home.unwrap_or(corner.unwrap_or(&corners[0]).center());
        let free = |obstacles: &[Rect]| nearest_free(home, bounds, area, obstacles, &stray);
        let off_wires = if is_heal { with_cuttable_wires(layout, scene, &reserved) } else { None };
        let at = off_wires.and_then(|it| free(&it)).or_else(|| free(&reserved)).or_else(|| free(obstacles));
        // The search tries a grid around its start, so the one from `home` can miss a narrow gap.
        let at = at.or_else(|| anywhere(bounds)).unwrap_or(bounds.shifted(home).kept_inside(area).center());
        obstacles.push(bounds.shifted(at));
        items.push(item(handle, at, bounds, pen, label.to_owned()));
    }
    items
}

/// Returns `obstacles` and the wires that a tap would cut, all with a margin, or `None` if there are no such wires.
fn with_cuttable_wires(layout: &Layout, scene: &Scene, obstacles: &[Rect]) -> Option<Vec<Rect>> {
    let mut taken: Vec<Rect> = obstacles.iter().map(|it| it.inflated(MARGIN)).collect();
    for handle in &scene.handles {
        let Gesture::Cut(a, b) = handle.gesture else { continue };
        for wire in [drawn_wire(layout, a, b), drawn_wire(layout, b, a)].into_iter().flatten() {
            taken.extend(wire.points(16).map(|at| Rect::around(at, 2.0 * MARGIN, 2.0 * MARGIN)));
        }
    }
    (taken.len() > obstacles.len()).then_some(taken)
}

fn draw_button(bounds: Rect, is_heal: bool, label: Option<&str>) -> Pen {
    let (mut pen, mut face) = (Pen::default(), bounds.inflated(-2.0));
    pen.rect(if is_heal { "network-button" } else { "network-button fault" }, face, 22.0);
    if !is_heal {
        let rise = if label.is_some() { 10.0 } else { 0.0 };
        let zigzag = [(-11.0, 1.0), (-4.0, -4.0), (3.0, 3.0), (11.0, -2.0)].map(|(x, y)| point(x, y - rise));
        pen.add("cross", Shape::Polyline(zigzag.to_vec()));
        face.take_top(rise);
    } else if label.is_none() {
        pen.add("app-ticks", Shape::Polyline(vec![point(-9.0, 0.0), point(-3.0, 6.0), point(9.0, -6.0)]));
    }
    if let Some(label) = label {
        pen.text(if is_heal { "accent" } else { "bad" }, face, Align::Center, FONT, label);
    }
    pen
}

/// Returns the cheapest position at which `shape`, which is relative to it, is inside `area` and clear of
/// `obstacles`. The cost is the distance from `home` plus `penalty`.
pub(crate) fn nearest_free(
    home: Point,
    shape: Rect,
    area: Rect,
    obstacles: &[Rect],
    penalty: &dyn Fn(Point) -> f64,
) -> Option<Point> {
    let (mut best, mut least) = (None, f64::INFINITY);
    // Growing squares around `home` let the search stop as soon as the distance alone costs too much.
    for radius in 0..(area.width.max(area.height) / GRID) as i32 {
        if f64::from(radius) * GRID >= least {
            break;
        }
        for along in -radius..=radius {
            for (x, y) in [(along, -radius), (along, radius), (-radius, along), (radius, along)] {
                let at = home.moved(point(f64::from(x), f64::from(y)), GRID);
                let bounds = shape.shifted(at);
                if area.contains(bounds) && !obstacles.iter().any(|it| it.overlaps(bounds)) {
                    let cost = home.distance(at) + penalty(at);
                    if cost < least {
                        (best, least) = (Some(at), cost);
                    }
                }
            }
        }
    }
    best
}
