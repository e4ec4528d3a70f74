//! Wires between cards, and the part of each that has room for a message's label.

use crate::card::Form;
use crate::envelope::Envelope;
use crate::geometry::{Point, Rect, point};
use crate::layout::CardSlot;
use crate::{Font, Layout, Requirements};

/// The number of intervals in which a wire is tested against obstacles.
const SAMPLES: u32 = 32;
/// The most links whose two directions are drawn as separate arcs, or half as many on a phone. More would be a tangle.
const MAX_DOUBLED_WIRES: usize = 4;
/// The height at a screen's ends that wires don't fan out over, relative to its width.
const FAN_MARGIN_SHARE: f64 = 0.6;

/// A curve from the center of one card to the center of another.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Wire {
    pub curve: [Point; 4],
    /// The range of the curve's parameter that lies between the two cards.
    pub visible: [f64; 2],
    /// The range in which the longest label fits, if any.
    pub labeled: Option<[f64; 2]>,
    /// Whether the curve bends only to give labels room. Messages follow it, but the link is drawn straight.
    pub is_label_detour: bool,
    /// Whether there is room for large envelopes. [`Wire::labeled`] is then the range in which those fit.
    pub is_roomy: bool,
}

impl Wire {
    pub fn straight(from: Rect, to: Rect) -> Wire {
        let (a, b) = (from.center(), to.center());
        let exit = |card: Rect| {
            let along = |half: f64, delta: f64| half / delta.abs().max(0.01);
            along(card.width / 2.0, b.x - a.x).min(along(card.height / 2.0, b.y - a.y)).min(0.5)
        };
        Wire {
            curve: [a, a.toward(b, 1.0 / 3.0), a.toward(b, 2.0 / 3.0), b],
            visible: [exit(from), 1.0 - exit(to)],
            labeled: None,
            is_label_detour: false,
            is_roomy: false,
        }
    }

    /// Creates an arc whose middle is `rise` pixels to the side of the straight line.
    pub fn bent(from: Rect, to: Rect, rise: f64) -> Wire {
        let (a, b) = (from.center(), to.center());
        let control = |fraction: f64| a.toward(b, fraction).moved(a.direction(b).normal(), rise / 0.75);
        let mut wire = Wire {
            curve: [a, control(0.1), control(0.9), b],
            visible: [0.0, 1.0],
            ..Wire::straight(from, to)
        };
        let outside = wire.longest_range(|at| !from.overlaps(dot(at)) && !to.overlaps(dot(at)));
        wire.visible = outside.unwrap_or([0.5, 0.5]);
        wire
    }

    /// Creates a wire between two nodes' drawings, bowed by `rise` pixels to the left of its direction. It stays out
    /// of the drawings and of the text beside or below them.
    ///
    /// If it `fans_out`, it leaves a screen at the nearest end, so that the envelopes of a broadcast have a lane each.
    pub fn between(ends: [&CardSlot; 2], rise: f64, fans_out: bool) -> Wire {
        let [(from, from_text), (to, to_text)] = ends.map(|slot| {
            let (side, base, card) = (slot.style.art, slot.base(), slot.bounds);
            // Most drawings are narrower than their square, and a wire should touch them.
            let art = match slot.size.props.device {
                Some(_) => slot.size.props.art(base),
                None if let Some(disc) = slot.size.props.disc(base) => disc,
                None => Rect::around(point(slot.place().x, base.y - side / 2.0), side * 0.66, side * 0.9),
            };
            let text = match slot.style.form {
                Form::Tall => Rect { y: base.y, height: card.bottom() - base.y, ..card },
                _ => card,
            };
            (art, text)
        });
        let port = |own: Rect, other: &CardSlot| {
            let height = match other.style.has_disc {
                // A wire to a cluster also leaves a screen at the nearest end, so that it passes the other servers.
                true => own.width.min(own.height),
                false if fans_out => own.width.min(own.height) * FAN_MARGIN_SHARE,
                false => return own.center(),
            };
            Rect::around(other.place(), own.width, height).kept_inside(own).center()
        };
        let (a, b) = (port(from, ends[1]), port(to, ends[0]));
        let control = |fraction: f64| a.toward(b, fraction).moved(a.direction(b).normal(), -rise / 0.75);
        let curve = [a, control(1.0 / 3.0), control(2.0 / 3.0), b];
        let mut wire = Wire { curve, visible: [0.0, 1.0], ..Wire::default() };
        let is_outside = |at: Point| ![from, from_text, to, to_text].iter().any(|it| it.overlaps(dot(at)));
        wire.visible = wire.longest_range(is_outside).unwrap_or([0.5, 0.5]);
        wire
    }

    pub fn at(&self, t: f64) -> Point {
        let [a, b, c, d] = self.curve;
        let (ab, bc, cd) = (a.toward(b, t), b.toward(c, t), c.toward(d, t));
        ab.toward(bc, t).toward(bc.toward(cd, t), t)
    }

    /// Returns the unit tangent at `t`.
    pub fn direction(&self, t: f64) -> Point {
        self.at(t - 0.01).direction(self.at(t + 0.01))
    }

    /// Returns the middle of the visible part.
    pub fn middle(&self) -> Point {
        self.at(interpolate(self.visible, 0.5))
    }

    /// Returns `true` if the wire for the opposite direction is a separate arc.
    pub fn is_apart_from(&self, back: &Wire) -> bool {
        self.at(0.5).distance(back.at(0.5)) > 1.0
    }

    pub fn reversed(&self) -> Wire {
        let [a, b, c, d] = self.curve;
        let flip = |[from, to]: [f64; 2]| [1.0 - to, 1.0 - from];
        Wire { curve: [d, c, b, a], visible: flip(self.visible), labeled: self.labeled.map(flip), ..*self }
    }

    /// Returns evenly spaced points on the visible part.
    pub fn points(&self, intervals: u32) -> impl Iterator<Item = Point> {
        (0..=intervals)
            .map(move |step| self.at(interpolate(self.visible, f64::from(step) / f64::from(intervals))))
    }

    /// Returns the parameter of the visible point that is nearest to `target`.
    pub fn nearest(&self, target: Point) -> f64 {
        let [mut low, mut high] = self.visible;
        // Wires bend so little that the distance has a single minimum.
        for _ in 0..12 {
            let [early, late] = [0.45, 0.55].map(|fraction| interpolate([low, high], fraction));
            if self.at(early).distance(target) < self.at(late).distance(target) {
                high = late;
            } else {
                low = early;
            }
        }
        interpolate([low, high], 0.5)
    }

    /// Returns the straight-line distance between the ends of `range`, in pixels.
    pub fn length(&self, range: [f64; 2]) -> f64 {
        self.at(range[0]).distance(self.at(range[1]))
    }

    /// Returns the length of wire that a message of the given size takes up, including a gap, in pixels.
    pub fn footprint(&self, size: Point) -> f64 {
        let heading = self.direction(0.5);
        ((size.x + 4.0) / heading.x.abs()).min((size.y + 4.0) / heading.y.abs())
    }

    /// Returns the longest stretch of the visible part on which `is_free` holds.
    fn longest_range(&self, is_free: impl Fn(Point) -> bool) -> Option<[f64; 2]> {
        let (mut best, mut start): (Option<[f64; 2]>, _) = (None, None);
        for step in 0..=SAMPLES {
            let t = interpolate(self.visible, f64::from(step) / f64::from(SAMPLES));
            start = if is_free(self.at(t)) { start.or(Some(t)) } else { None };
            if let Some(start) = start.filter(|start| best.is_none_or(|[from, to]| t - start > to - from)) {
                best = Some([start, t]);
            }
        }
        best
    }

    /// Returns the longest stretch on which `shape`, which is relative to the wire, is clear of `obstacles`.
    fn clear_range(&self, shape: Rect, obstacles: &[Rect], area: Rect) -> Option<[f64; 2]> {
        self.longest_range(|at| {
            let bounds = shape.shifted(at).kept_inside(area).inflated(2.0);
            shape.width <= area.width && !obstacles.iter().any(|it| it.overlaps(bounds))
        })
    }

    /// Returns the wire between two cards: straight if that is clear and has room for `label`, or else the first arc that
    /// is. The flag is `true` if the wire has to pass behind an obstacle.
    ///
    /// `label` is the size of the longest message label, if messages have labels. `obstacles` includes both cards.
    pub fn route(
        [from, to]: [Rect; 2],
        label: Option<Point>,
        obstacles: &[Rect],
        area: Rect,
        bending: Bending,
    ) -> (Wire, bool) {
        let is_blocked = |wire: &Wire| {
            let others = || obstacles.iter().filter(|it| **it != from && **it != to);
            let is_hidden =
                |at| !area.contains(dot(at)) || others().any(|it| it.overlaps(dot(at).inflated(2.0)));
            wire.points(SAMPLES / 2).any(is_hidden)
        };
        let with_label = |wire: Wire| Wire {
            labeled: label.and_then(|size| wire.clear_range(centered(size), obstacles, area)),
            ..wire
        };
        let has_room = |wire: &Wire| wire.labeled.is_some() == label.is_some();
        let straight = with_label(Wire::straight(from, to));
        let is_direct = !is_blocked(&straight);
        let may_bend = match bending {
            Bending::Never => false,
            Bending::AroundCards => !is_direct,
            Bending::ForLabels => !is_direct || !has_room(&straight),
        };
        let normal = from.center().direction(to.center()).normal();
        let thickness = |card: Rect| (normal.x.abs() * card.width + normal.y.abs() * card.height) / 2.0;
        // Prefer arcs above the cards, because queues hang below them.
        let clearance = (thickness(from).max(thickness(to)) + 19.0) * if normal.y > 0.0 { -1.0 } else { 1.0 };
        let rises = [1.0, -1.0, 1.35, -1.35].into_iter().filter(|_| may_bend);
        let arcs = rises.map(|rise| Wire::bent(from, to, rise * clearance));
        match arcs.filter(|arc| !is_blocked(arc)).map(with_label).find(has_room) {
            Some(arc) => (Wire { is_label_detour: is_direct, ..arc }, false),
            None => (straight, !is_direct),
        }
    }
}

/// The reasons for which a wire may leave the straight line. Each includes the one before.
#[derive(Clone, Copy)]
pub(crate) enum Bending {
    Never,
    AroundCards,
    ForLabels,
}

/// Returns the value that is `fraction` of the way through `range`.
pub(crate) fn interpolate(range: [f64; 2], fraction: f64) -> f64 {
    range[0] + (range[1] - range[0]) * fraction
}

fn dot(at: Point) -> Rect {
    Rect::around(at, 1.0, 1.0)
}

fn centered(size: Point) -> Rect {
    Rect::around(Point::default(), size.x, size.y)
}

/// Returns the least room that a message needs for a label that is `ems` wide.
pub(crate) fn label_size(font: Font, ems: f64) -> Point {
    Envelope { font, is_large: false }.size(ems)
}

/// Uses the room that the finished layout has to spare: attaches wires to the drawings, gives each direction an
/// arc of its own, and makes envelopes large.
pub(crate) fn add_arcs(layout: &mut Layout, needs: &Requirements) {
    if needs.draws_on_wires() {
        return;
    }
    let (area, font, mut obstacles) = (layout.regions.area, layout.message_font, layout.obstacles());
    let cards = obstacles.len();
    obstacles.extend(layout.notes.iter().map(|(_, slot, _)| *slot));
    let large = Envelope { font, is_large: true };
    let is_quiet =
        needs.messages as f64 * large.size(6.0).x * large.size(6.0).y * 7.0 < area.width * area.height;
    let max_doubled = if layout.canvas.is_phone() { MAX_DOUBLED_WIRES / 2 } else { MAX_DOUBLED_WIRES };
    let may_double = layout.wires.len() <= max_doubled && layout.dots.is_none() && layout.dock.is_none();
    let cluster_size = layout.cards.iter().filter(|slot| slot.style.has_disc).count();
    for (&[a, b], wire) in layout.wires.iter() {
        let (Some(from), Some(to), Some(link)) = (layout.slot(a), layout.slot(b), needs.links.get(&[a, b]))
        else {
            continue;
        };
        let fitted = |wire: Wire| {
            let range = |shape: Rect| {
                wire.clear_range(shape, &obstacles[..cards], area).filter(|_| layout.dots.is_none())
            };
            let small = range(centered(label_size(font, link.label_ems)));
            let burst = link.burst.0 as f64 * wire.footprint(large.size(link.burst.1));
            let roomy = range(large.bounds(link.label_ems)).filter(|&range| {
                is_quiet
                    && burst <= wire.length(wire.visible)
                    && wire.length(range) >= small.map_or(0.0, |small| wire.length(small) / 2.0)
            });
            Wire { labeled: roomy.or(small), is_roomy: roomy.is_some(), ..wire }
        };
        let (length, start, end) = (wire.length(wire.visible), wire.curve[0], wire.curve[3]);
        let is_straight = wire.at(0.5).distance(start.toward(end, 0.5)) < 1.0;
        let is_clear = |arc: &Wire| {
            let is_blocked = |at: Point| {
                let mut others = obstacles.iter().filter(|it| **it != from.footprint && **it != to.footprint);
                !area.contains(dot(at)) || others.any(|it| it.overlaps(dot(at).inflated(10.0)))
            };
            (arc.labeled.is_some() || wire.labeled.is_none()) && !arc.points(SAMPLES / 2).any(is_blocked)
        };
        let is_trunk = layout.trunk == Some([a, b]);
        let is_in_cluster = from.style.has_disc && to.style.has_disc;
        // A cluster looks the same however many of its client's wires are in use.
        let may_double =
            if cluster_size > 0 { is_in_cluster && cluster_size == 3 } else { may_double || is_trunk };
        let rise = if is_trunk {
            // Envelopes that wait in opposite directions mustn't touch.
            large.size(1.0).y * 0.75
        } else if layout.wires.len() == 1 {
            (length * 0.3).min(84.0)
        } else {
            (length * 0.14).clamp(18.0, 38.0)
        };
        let is_triangle = is_in_cluster && may_double;
        let has_screen = [from, to].iter().any(|slot| slot.size.props.device.is_some());
        let is_sideways = (end.x - start.x).abs() > (end.y - start.y).abs();
        let fans_out = needs.has_tools && has_screen && is_sideways && !may_double && cluster_size == 0;
        let arcs = [rise, rise * 0.6, 0.0]
            .into_iter()
            .filter(|&rise| {
                is_straight && (rise == 0.0 || may_double && (is_triangle || length >= 70.0) && rise >= 18.0)
            })
            .map(|rise| [[from, to], [to, from]].map(|ends| fitted(Wire::between(ends, rise, fans_out))))
            .find(|pair| is_triangle || pair.iter().all(is_clear));
        let shared = || {
            fitted(if cluster_size > 0 && is_straight {
                Wire::between([from, to], 0.0, false)
            } else {
                *wire
            })
        };
        let [there, back] = arcs.unwrap_or_else(|| [shared(), shared().reversed()]);
        layout.arcs.insert([a, b], there);
        layout.arcs.insert([b, a], back);
    }
}
