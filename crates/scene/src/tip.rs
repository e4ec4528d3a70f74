//! Tips, which teach a gesture the first time that a learner can make it.
//!
//! A tip points at the thing that it's about, from free ground right beside it. If there is none, the tip waits.

use faultline_i18n::tr;

use crate::annotations::draw_bubble;
use crate::buttons::find;
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::{Font, Frame, Gesture, Handle, Item, Key, Scene};

/// The type sizes and the widths at which a tip's text may wrap, from best to worst.
const FORMATS: [(f64, f64); 6] =
    [(16.0, 260.0), (16.0, 150.0), (14.0, 340.0), (14.0, 180.0), (14.0, 120.0), (14.0, 80.0)];
const PADDING: Point = point(10.0, 6.0);
/// The distance between a tip and its subject, which the tail spans.
const GAP: f64 = 9.0;

/// A sentence that teaches a gesture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tip {
    /// A stable name, by which to remember that the learner has seen the tip.
    pub name: &'static str,
    /// The translated sentence.
    pub text: &'static str,
    /// The item that the tip points at.
    pub subject: Key,
}

impl Scene {
    /// Returns the tips for the scene's handles, most needed first. A tip is repeated for each of its possible subjects.
    pub fn tips(&self) -> Vec<Tip> {
        let mut tips = vec![];
        // Nothing on the stage suggests a swipe, so that comes first.
        if find(self, &[Gesture::Partition]).is_some_and(|it| it.allows_tip) {
            let text = tr!("Swipe between machines to partition them");
            let gaps = self.links.iter().map(|link| Key::Wire(link.ends[0], link.ends[1]));
            let subjects = gaps.chain([Key::Handle(Gesture::Partition)]);
            tips.extend(subjects.map(|subject| Tip { name: "partition", text, subject }));
        }
        tips.extend(self.handles.iter().filter(|it| it.allows_tip).filter_map(|it| self.tip_for(it.gesture)));
        // A knob may be too deep in its card or figure for a tip to get near it.
        for tip in tips.clone() {
            let owner = match tip.subject {
                Key::Handle(Gesture::Slide(..)) => Key::Figure,
                Key::Handle(Gesture::Skew(node)) => Key::Node(node),
                _ => continue,
            };
            tips.push(Tip { subject: owner, ..tip });
        }
        tips
    }

    /// Buttons that carry a caption need no tip, and neither do clocks once one of them has been turned.
    fn tip_for(&self, gesture: Gesture) -> Option<Tip> {
        let is_turned = |it: &Handle| {
            matches!(it.gesture, Gesture::Skew(_)) && it.stops.get(it.stop).is_some_and(|stop| stop.0 != 0)
        };
        let offers = |gesture| find(self, &[gesture]).is_some();
        let handle = Key::Handle(gesture);
        let (name, text, subject) = match gesture {
            Gesture::Deliver(id) | Gesture::Drop(id)
                if offers(Gesture::Deliver(id)) && offers(Gesture::Drop(id)) =>
            {
                ("drop", tr!("Tap to deliver it, or ✕ to drop it"), Key::Message(id))
            }
            Gesture::Deliver(id) => ("deliver", tr!("This message waits until you tap it"), Key::Message(id)),
            // Pointing at the timer would draw the learner away from a message that awaits their decision.
            Gesture::TimeOut(_) if self.handles.iter().any(|it| matches!(it.gesture, Gesture::Drop(_))) => {
                return None;
            }
            Gesture::TimeOut(_)
                if self.handles.iter().any(|it| it.gesture == gesture && it.text.is_empty()) =>
            {
                ("timeout", tr!("Tap a timer to run it out"), handle)
            }
            Gesture::Skew(_) if !self.handles.iter().any(is_turned) => {
                ("skew", tr!("Drag the hand to set the clock"), handle)
            }
            Gesture::Slide(node, _) if self.movable_member(node).is_some() => {
                ("ring", tr!("Drag me around the ring"), Key::Node(node))
            }
            Gesture::Slide(..) => ("slide", tr!("Drag the knob, and let go"), handle),
            Gesture::Cut(a, b) => ("cut", tr!("Tap a wire to cut it"), Key::Wire(a, b)),
            // A tip that followed the message would be hard to read.
            Gesture::Catch(id) => {
                let message = self.messages.iter().find(|message| message.id == id)?;
                let wire = Key::Wire(message.from.min(message.to), message.from.max(message.to));
                ("catch", tr!("Tap a moving message to catch it"), wire)
            }
            _ => return None,
        };
        Some(Tip { name, text, subject })
    }
}

impl Frame {
    /// Draws a tip beside its subject. Returns `None` if that isn't drawn, or if the tip would cover something.
    pub fn draw_tip(&self, tip: Tip) -> Option<Item> {
        let subject = self.items.iter().chain(&self.waiting).find(|item| item.key == tip.subject)?;
        let (anchor, obstacles) = (subject.extent(), self.occupied());
        let area = rect(0.0, 0.0, self.width, self.height).inflated(-2.0);
        // A tip covers a wire, and so the messages on it, only if it has to, and never for the two that
        // appear while messages move.
        let mut with_wires = obstacles.clone();
        for mark in self.items.iter().filter(|it| matches!(it.key, Key::Wire(..))).flat_map(|it| &it.marks) {
            if let Shape::Polyline(points) = &mark.shape {
                with_wires.extend(points.iter().map(|&at| Rect::around(at, 3.0 * GAP, 3.0 * GAP)));
            }
        }
        let (font, bounds) = find_room(tip.text, anchor, area, &with_wires).or_else(|| {
            find_room(tip.text, anchor, area, &obstacles).filter(|_| !["catch", "menu"].contains(&tip.name))
        })?;
        let mut pen = Pen::default();
        draw_bubble(&mut pen, bounds, anchor);
        let text = Rect::around(bounds.center(), bounds.width - 2.0 * PADDING.x + 1.0, bounds.height);
        pen.paragraph("inverse", text, Align::Center, font, tip.text);
        Some(Item::fixed(Key::Tip, "tip", bounds, pen, tip.text.to_owned()))
    }
}

/// Returns the font and the bounds of the best bubble beside `anchor` that is inside `area` and clear of `obstacles`.
fn find_room(text: &str, anchor: Rect, area: Rect, obstacles: &[Rect]) -> Option<(Font, Rect)> {
    let is_free = |slot: &Rect| area.contains(*slot) && !obstacles.iter().any(|it| it.overlaps(*slot));
    FORMATS.into_iter().find_map(|(size, width)| {
        let font = Font::bold(size);
        let lines = font.wrap(text, width);
        let size = point(font.widest(&lines), lines.len() as f64 * font.line_height()).moved(PADDING, 2.0);
        Some((font, slots_beside(anchor, size).into_iter().find(is_free)?))
    })
}

/// Returns the positions from which a bubble's tail points at the middle of `anchor`, from best to worst.
fn slots_beside(anchor: Rect, size: Point) -> Vec<Rect> {
    let centered = Rect::around(anchor.center(), size.x, size.y);
    let mut slots = vec![];
    for gap in [GAP, 2.0 * GAP] {
        for shift in [0.0, 0.25, -0.25, 0.5, -0.5, 0.75, -0.75, 1.0, -1.0] {
            let shifted = centered.shifted(point(shift * (size.x / 2.0 - 8.0), shift * (size.y / 2.0 - 8.0)));
            slots.extend([anchor.y - gap - size.y, anchor.bottom() + gap].map(|y| Rect { y, ..shifted }));
            slots.extend([anchor.right() + gap, anchor.x - gap - size.x].map(|x| Rect { x, ..shifted }));
        }
    }
    slots
}
