//! The ring figure: the arcs that members own, their keys, arrows across the ring, and the members around it.
//!
//! A token of `size + position` isn't on the ring and owns no arc. It only places its member beside `position`, where
//! the member is about to join or has just left.

use std::f64::consts::TAU;

use faultline_i18n::{tr, trn};
use faultline_model::{Card, Hue, NodeId, Ring, RingArrow, RingKey, RingMember, sort_by, sort_by_key};

use super::hosting::{HostedNode, HostedNodes, Needs, chord, draw_body, draw_dot, node_item};
use super::{CAPTION_HEIGHT, FigureNeeds, HEADING};
use crate::buttons::draw_hint;
use crate::card::tint;
use crate::describe::join;
use crate::geometry::{Point, Rect, heading, point};
use crate::mark::{Align, Pen, Shape};
use crate::props::{draw_ground, draw_ring};
use crate::requirements::raise;
use crate::wire::Wire;
use crate::{Drag, Font, Gesture, Item, Key, Node, Scene};

/// The most members that get cards.
const MAX_CARDS: usize = 16;
/// The most virtual nodes that are labeled.
const MAX_NAMED_TOKENS: usize = 24;
/// The most virtual nodes that are marked at all.
const MAX_MARKED_TOKENS: usize = 100;
/// The most keys that are drawn on the ring itself, rather than inside it.
const MAX_KEYS_ON_RING: usize = 6;
/// The most rows of keys. Keys that fit in none are left out, so a dense band shows a sample.
const MAX_KEY_ROWS: usize = 4;
/// The number of sectors that a dense band of keys is drawn in. Dragging a member redraws only those that change.
const KEY_SECTORS: f64 = 24.0;

/// A token's position and the index of its member.
type Token = (u64, usize);

/// Returns all tokens on the ring, clockwise from the top.
fn tokens(ring: &Ring) -> Vec<Token> {
    let mut tokens = vec![];
    for (index, member) in ring.members.iter().enumerate() {
        let on_ring = member.tokens.iter().filter(|&&position| position < ring.size);
        tokens.extend(on_ring.map(|&position| (position, index)));
    }
    faultline_model::sort(&mut tokens);
    tokens
}

/// Returns the index of each token's member, clockwise from `position`.
fn clockwise(tokens: &[Token], position: u64) -> impl Iterator<Item = usize> {
    let (before, after) = tokens.split_at(tokens.partition_point(|(token, _)| *token < position));
    after.iter().chain(before).map(|&(_, member)| member)
}

/// Returns the index of the member that owns `position`.
fn owner(tokens: &[Token], position: u64) -> Option<usize> {
    clockwise(tokens, position).next()
}

/// Returns the indices of the first `count` different members, clockwise from `position`.
fn replicas(tokens: &[Token], position: u64, count: usize) -> Vec<usize> {
    let mut members = vec![];
    for member in clockwise(tokens, position) {
        if members.len() == count {
            break;
        }
        if !members.contains(&member) {
            members.push(member);
        }
    }
    members
}

/// Changes `ring` to show the result of dropping a member where it's being dragged.
pub(super) fn preview(ring: &mut Ring, drag: Drag, is_up: impl Fn(NodeId) -> bool) {
    let Some(dragged) = ring.members.iter().position(|member| member.node == drag.node) else { return };
    (ring.bars, ring.arrows) = (vec![], vec![]);
    let Some(position) = drag.position else {
        ring.caption = tr!("Now choose a spot on the ring").to_owned();
        return;
    };
    let before = tokens(ring);
    let moved = &mut ring.members[dragged].tokens;
    moved.splice(..moved.len().min(1), [position]);
    let (after, mut counts) = (tokens(ring), vec![0_usize; ring.members.len()]);
    for key in &mut ring.keys {
        let [old, new] =
            [&before, &after].map(|tokens| replicas(tokens, key.position, key.copies.len().max(1)));
        let Some(&owner) = new.first() else { continue };
        key.hue = ring.members[owner].hue;
        key.is_marked = new.iter().any(|member| !old.contains(member));
        for (copy, &member) in key.copies.iter_mut().zip(&new) {
            *copy = (ring.members[member].hue, is_up(ring.members[member].node));
        }
        for member in new {
            counts[member] += 1;
        }
    }
    for (index, (member, count)) in ring.members.iter_mut().zip(counts).enumerate() {
        member.is_highlighted = index == dragged;
        member.label = trn!("{n} key", "{n} keys", count);
    }
    let moving = ring.keys.iter().filter(|key| key.is_marked).count();
    ring.caption = trn!("{n} key would move", "{n} keys would move", moving);
}

/// The shape of the members' cards.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    /// The drawing, of this size, above the name and the label.
    Tall(f64),
    /// A small drawing, of this size, beside the name and the label.
    Row(f64),
    /// A dot of this diameter.
    Dot(f64),
}

impl Form {
    /// Returns the largest form that leaves most of `area` to the ring.
    fn choose(needs: &Needs, area: Rect) -> Form {
        let side = area.width.min(area.height);
        match needs.count {
            ..=8 if side >= 600.0 => Form::Tall(56.0),
            ..=12 if side >= 440.0 => Form::Tall(38.0),
            ..=6 => Form::Row(36.0),
            7..=MAX_CARDS => Form::Row(24.0),
            count => Form::Dot((side * 1.6 / count as f64).clamp(3.0, 14.0)),
        }
    }

    fn font(self) -> Font {
        Font::bold(if matches!(self, Form::Tall(50.0..)) { 17.0 } else { 14.0 })
    }

    fn size(self, needs: &Needs) -> Point {
        let (name, label) = (needs.name * self.font().size, needs.label * HEADING.size);
        let label_height = if label > 0.0 { 16.0 } else { 0.0 };
        match self {
            Form::Tall(art) => {
                point((art + 18.0).max(name.max(label) + 14.0), art + self.font().size + 17.0 + label_height)
            }
            Form::Row(art) => point(name.max(label) + art + 8.0, (art + 4.0).max(19.0 + label_height)),
            Form::Dot(diameter) => point(diameter, diameter),
        }
    }

    /// Draws a member centered on the origin.
    fn draw(self, pen: &mut Pen, node: &Node, member: &RingMember, size: Point, has_grip: bool) {
        let bounds = Rect::around(Point::default(), size.x, size.y);
        let mut rest = bounds.inflated(if matches!(self, Form::Row(_)) { -2.0 } else { -6.0 });
        let (slot, art, align) = match self {
            Form::Tall(art) => (rest.take_top(art), art, Align::Center),
            Form::Row(art) => (rest.take_left(art + 3.0), art, Align::Left),
            Form::Dot(_) => {
                draw_ring(pen, node, bounds.inflated(2.0));
                return draw_body(pen, node, bounds, member.hue);
            }
        };
        let art = Rect::around(slot.center(), art, art);
        draw_ground(pen, node, art);
        draw_body(pen, node, art, member.hue);
        if has_grip {
            super::knob::draw_grip(pen, point(art.x + 2.0, art.bottom() - 6.0));
        }
        if !member.label.is_empty() {
            pen.text("dim", rest.take_bottom(15.0), align, HEADING, &member.label);
        }
        pen.text("name", rest, align, self.font(), &node.name);
    }
}

/// The ring's place on the stage.
#[derive(Clone, Copy)]
struct Circle {
    center: Point,
    radius: f64,
    /// The number of positions.
    size: f64,
    /// The width of an arc's line.
    stroke: f64,
}

impl Circle {
    fn turns(self, position: u64) -> f64 {
        position as f64 / self.size
    }

    /// Returns the point at `turns` that is `inset` pixels inside the ring.
    fn at(self, turns: f64, inset: f64) -> Point {
        self.center.moved(heading(turns), self.radius - inset)
    }

    /// Returns the bounds of something of the given size that is `gap` pixels outside the ring at `turns`.
    fn outside(self, turns: f64, size: Point, gap: f64) -> Rect {
        let reach = radial_reach(turns, size);
        Rect::around(self.at(turns, -(self.stroke / 2.0 + gap + reach)), size.x, size.y)
    }

    fn draw_arcs(self, pen: &mut Pen, ring: &Ring, tokens: &[Token]) {
        let arc = |from: f64, to: f64| {
            let steps = ((to - from) * 120.0).ceil().max(1.0);
            Shape::Polyline(
                (0..=steps as u32)
                    .map(|it| self.at(from + (to - from) * f64::from(it) / steps, 0.0))
                    .collect(),
            )
        };
        let Some((last, _)) = tokens.last() else {
            pen.add("arc vacant", arc(0.0, 1.0));
            return;
        };
        let is_large = self.stroke > 10.0;
        let (mut start, gap) =
            (self.turns(*last) - 1.0, if tokens.len() > 40 { 0.0 } else { 2.0 / self.radius / TAU });
        for (index, &(position, member)) in tokens.iter().enumerate() {
            let (end, member) = (self.turns(position), &ring.members[member]);
            let continues =
                tokens.get(index + 1).is_some_and(|(_, next)| ring.members[*next].hue == member.hue);
            // Slivers under a pixel, and neighbors that can't be told apart, merge with the next arc.
            if gap == 0.0
                && index + 1 < tokens.len()
                && (continues || (end - start) * TAU * self.radius < 1.0)
            {
                continue;
            }
            let class = match (is_large, member.is_highlighted) {
                (false, false) => "arc",
                (false, true) | (true, false) => "arc wide",
                (true, true) => "arc widest",
            };
            let gap = gap.min((end - start) / 4.0);
            // Among many keys, an arc ends in an arrowhead, which points at the member that they belong to.
            let head = self.stroke * 1.7 / self.radius / TAU;
            let has_head = ring.keys.len() > MAX_KEYS_ON_RING && member.tokens.len() == 1;
            if has_head && tokens.len() <= MAX_CARDS && end - start > head * 1.5 {
                let (tip, base) = (end - gap, end - gap - head);
                *pen.add(class, arc(start + gap, base + head / 8.0)) = Some(member.hue);
                let wing = self.stroke * if member.is_highlighted { 1.3 } else { 1.05 };
                let corners = vec![self.at(base, wing), self.at(tip, 0.0), self.at(base, -wing)];
                *pen.add("sector", Shape::Polyline(corners)) = Some(member.hue);
            } else {
                *pen.add(class, arc(start + gap, end - gap)) = Some(member.hue);
            }
            start = end;
        }
    }

    /// Marks the tokens of members that have several: with the last character of its name where there's room, or else
    /// with a dot.
    fn draw_virtual_nodes(self, pen: &mut Pen, ring: &Ring, tokens: &[Token], scene: &Scene) {
        let mut badges = Vec::<Point>::new();
        let diameter = if self.stroke > 10.0 { 28.0 } else { 20.0 };
        let shown = tokens.iter().filter(|(_, member)| {
            tokens.len() <= MAX_MARKED_TOKENS && ring.members[*member].tokens.len() > 1
        });
        for &(position, member) in shown {
            let (member, turns) = (&ring.members[member], self.turns(position));
            let (at, badge) = (self.at(turns, 0.0), self.at(turns, -diameter / 2.0 - self.stroke * 0.7));
            *pen.dot("dot hollow", at, self.stroke + 1.0) = Some(member.hue);
            let has_room =
                tokens.len() <= MAX_NAMED_TOKENS && badges.iter().all(|it| it.distance(badge) > diameter);
            if let Some(letter) =
                scene.node(member.node).and_then(|node| node.name.chars().last()).filter(|_| has_room)
            {
                let bounds = Rect::around(badge, diameter, diameter);
                *pen.rect("chip", bounds, diameter / 2.0) = Some(member.hue);
                *pen.text("tinted", bounds, Align::Center, Font::bold(14.0), &letter.to_string()) =
                    Some(member.hue);
                badges.push(badge);
            }
        }
    }

    /// Returns the diameter of each of `count` keys.
    fn key_diameter(self, count: usize) -> f64 {
        (TAU * self.radius / count as f64 * 0.72).max(3.5).min(self.stroke * 1.45)
    }

    /// Draws each key as a capsule with a dot for each available copy, and a cross for each of the others. Returns the
    /// inset of the free space within them.
    fn draw_copies(self, pen: &mut Pen, keys: &[RingKey]) -> f64 {
        let diameter = self.key_diameter(keys.len()) * 0.85;
        let inset = |row: usize| self.stroke + diameter * (0.7 + 1.1 * row as f64);
        let rows = keys[0].copies.len();
        for key in keys {
            let at = |row: usize| self.at(self.turns(key.position), inset(row));
            let is_lost = key.copies.iter().all(|(_, is_available)| !is_available);
            let class = if self.stroke > 10.0 { "capsule wide" } else { "capsule" };
            *pen.add(class, Shape::Polyline(vec![at(0), at(rows - 1)])) =
                Some(if is_lost { Hue::Red } else { Hue::Gray });
            for (row, &(hue, is_available)) in key.copies.iter().enumerate() {
                if is_available {
                    *pen.dot("dot", at(row), diameter) = Some(hue);
                } else {
                    pen.cross(at(row), diameter * 0.26);
                }
            }
        }
        inset(rows)
    }

    /// Draws the keys in rows inside the ring. Returns the inset of the free space within them.
    fn draw_keys(self, pen: &mut Pen, keys: &[RingKey]) -> f64 {
        if keys.first().is_some_and(|key| !key.copies.is_empty()) {
            return self.draw_copies(pen, keys);
        }
        let diameter = self.key_diameter(keys.len());
        // A handful of keys sit on the ring itself, where it's easiest to see which members they're between.
        let is_few = keys.len() <= MAX_KEYS_ON_RING;
        let first_inset = if is_few { 0.0 } else { self.stroke * 0.8 + diameter * 0.7 + 2.0 };
        let (diameter, pitch) = (if is_few { diameter + 3.0 } else { diameter }, diameter + 1.0);
        let mut sorted: Vec<&RingKey> = keys.iter().collect();
        if !sorted.is_sorted_by_key(|key| key.position) {
            sort_by_key(&mut sorted, |key| key.position);
        }
        let (mut row_ends, mut groups) =
            ([f64::MIN; MAX_KEY_ROWS], Vec::<((bool, Hue, u8), Vec<Point>)>::new());
        let row_count = if diameter > 6.0 { 3 } else { MAX_KEY_ROWS };
        for key in sorted {
            let turns = self.turns(key.position);
            let inset = |row: usize| first_inset + row as f64 * pitch;
            let gap = |row: usize| (turns - row_ends[row]) * TAU * (self.radius - inset(row));
            // A few keys may overlap a little, rather than go missing.
            let roomiest =
                || (0..row_count).max_by(|a, b| gap(*a).total_cmp(&gap(*b))).filter(|_| diameter > 6.0);
            let Some(row) = (0..row_count).find(|&row| gap(row) >= pitch * 0.85).or_else(roomiest) else {
                continue;
            };
            row_ends[row] = turns;
            let sector = if diameter > 6.0 { 0 } else { (turns * KEY_SECTORS) as u8 };
            let (style, at) = ((key.is_marked, key.hue, sector), self.at(turns, inset(row)));
            match groups.iter_mut().rfind(|(other, _)| *other == style) {
                Some((_, points)) => points.push(at),
                None => groups.push((style, vec![at])),
            }
        }
        sort_by_key(&mut groups, |((is_marked, ..), _)| *is_marked);
        for ((is_marked, hue, _), points) in groups {
            // An outline would swamp a small dot's color, so marked ones merge into a solid band instead.
            let is_outlined = is_marked && diameter > 6.0;
            if is_outlined {
                pen.add("dots marked", Shape::Dots(points.clone(), diameter * 1.2 + 2.5));
            }
            *pen.add(
                "dots",
                Shape::Dots(points, if is_marked && !is_outlined { diameter * 1.7 } else { diameter }),
            ) = Some(hue);
        }
        let rows = row_ends.iter().filter(|end| **end > f64::MIN).count();
        (first_inset + (rows as f64 - 0.5) * pitch).max(self.stroke)
    }

    /// Draws an arrow, and returns its curve.
    fn draw_arrow(self, pen: &mut Pen, arrow: &RingArrow) -> Wire {
        let [from, to] = [arrow.from, arrow.to].map(|it| self.at(self.turns(it), self.stroke / 2.0 + 3.0));
        let mut wire = Wire { curve: chord(from, to, self.center), visible: [0.0, 1.0], ..Wire::default() };
        // The tail starts a little way in, or the head of an arrow that ends there would seem to be its own.
        let is_clear = |t: &f64| wire.at(*t).distance(from) > 12.0 + self.stroke / 2.0;
        wire.visible = [(0..20).map(|step| f64::from(step) / 50.0).find(is_clear).unwrap_or(0.0), 0.99];
        *pen.add(arrow_class(&arrow.card), Shape::Polyline(wire.points(24).collect())) =
            Some(tint(&arrow.card));
        if from.distance(to) > 12.0 {
            // In a chain of unlabeled arrows, a head at the end would also seem to be on the next one's tail.
            let t = if arrow.card.text.is_empty() { 0.62 } else { 1.0 };
            let (to, heading, size) = (wire.at(t), wire.direction(t - 0.05), self.stroke / 4.0 + 3.0);
            let corner = |side: f64| to.moved(heading, -2.0 * size).moved(heading.normal(), side * size);
            *pen.add("hop-head", Shape::Polyline(vec![corner(1.0), to, corner(-1.0)])) =
                Some(tint(&arrow.card));
        }
        wire
    }

    /// Labels the keys and, where there's room, the arrows. Returns the bounds of the labels.
    fn draw_labels(self, pen: &mut Pen, ring: &Ring, wires: &[Wire], inset: f64) -> Vec<Rect> {
        let (font, mut taken) =
            (Font::bold(if self.stroke > 10.0 { 16.0 } else { 14.0 }), Vec::<Rect>::new());
        let size = |text: &str| point(font.width(text) + 10.0, font.size + 5.0);
        let mut draw = |card: &Card, spots: &mut dyn Iterator<Item = Point>| {
            let size = size(&card.text);
            let mut spots = spots.map(|at| Rect::around(at, size.x, size.y));
            let bounds = spots.find(|spot| !taken.iter().any(|it| it.overlaps(*spot)))?;
            *pen.rect("tag", bounds, 7.0) = Some(tint(card));
            *pen.text("tinted", bounds, Align::Center, font, &card.text) = Some(tint(card));
            taken.push(bounds);
            Some(())
        };
        let mut missing = None;
        for key in ring.keys.iter().filter(|key| !key.label.is_empty()) {
            let (turns, size) = (self.turns(key.position), size(&key.label));
            let reach = radial_reach(turns, size);
            let spot = |step: u8| {
                let distance = inset + 3.0 + f64::from(step) * 8.0;
                if ring.bars.is_empty() {
                    return self.at(turns, distance + reach);
                }
                // Bars take up the middle, so the label stays level with its key.
                let inward = point(if turns < 0.5 { -1.0 } else { 1.0 }, 0.0);
                self.at(turns, 0.0).moved(inward, distance + size.x / 2.0)
            };
            let covers_arrow = |at: &Point| {
                let bounds = Rect::around(*at, size.x, size.y);
                wires
                    .iter()
                    .flat_map(|wire| wire.points(16))
                    .any(|it| bounds.overlaps(Rect::around(it, 4.0, 4.0)))
            };
            let mut spots = (0..6).map(spot).filter(|at| !covers_arrow(at)).chain((0..6).map(spot));
            let is_drawn = draw(&Card::new(&key.label).hue(key.hue), &mut spots).is_some();
            missing = missing.or((!is_drawn).then_some(&key.label));
        }
        for (arrow, wire) in ring.arrows.iter().zip(wires).rev().filter(|it| !it.0.card.text.is_empty()) {
            draw(&arrow.card, &mut [0.5, 0.62, 0.38, 0.74, 0.26].into_iter().map(|t| wire.at(t)));
        }
        missing.inspect(|label| pen.clip(label));
        taken
    }

    /// Pushes ascending angles apart until cards of the given size at those angles don't overlap.
    fn spread(self, angles: &mut [f64], size: Point, gap: f64, area: Rect) {
        let place = |turns: f64| self.outside(turns, size, gap).kept_inside(area);
        let (count, nudge) = (angles.len(), 1.5 / self.radius / TAU);
        for _ in 0..200 {
            let mut is_settled = true;
            for (a, b) in (0..count).map(|index| (index, (index + 1) % count)).filter(|(a, b)| a != b) {
                let distance = angles[b] + f64::from(u8::from(b == 0)) - angles[a];
                if distance <= 0.0
                    || distance < 0.5 && place(angles[a]).inflated(3.0).overlaps(place(angles[b]))
                {
                    (angles[a], angles[b], is_settled) = (angles[a] - nudge, angles[b] + nudge, false);
                }
            }
            if is_settled {
                break;
            }
        }
    }
}

impl FigureNeeds {
    pub(super) fn include_ring(&mut self, ring: &Ring, scene: &Scene) {
        self.include_key(&ring.key);
        self.members.has_arrows |= !ring.arrows.is_empty();
        raise(&mut self.members.count, ring.members.len());
        for member in ring.members.iter().take(MAX_CARDS) {
            self.include_member(scene.node(member.node).map_or("", |node| &node.name), &member.label);
        }
    }

    /// Draws the ring and its members. The caption gives way to a user's `screen`.
    pub(super) fn draw_ring(
        &self,
        scene: &Scene,
        ring: &Ring,
        bounds: Rect,
        screen: Option<Rect>,
    ) -> (Vec<Item>, HostedNodes) {
        let (mut pen, mut area) = (Pen::default(), bounds);
        self.draw_key_with(&mut pen, &ring.key, &mut area, &|pen, slot, entry| {
            let (center, hue) = (slot.center(), tint(entry));
            if self.members.has_arrows && ring.keys.iter().all(|key| key.hue != hue) {
                let line = vec![point(slot.x, center.y), point(slot.right(), center.y)];
                *pen.add(arrow_class(entry), Shape::Polyline(line)) = Some(hue);
            } else {
                draw_dot(pen, center, 12.0, entry);
            }
        });
        let form = Form::choose(&self.members, area);
        let (size, gap) = (form.size(&self.members), if matches!(form, Form::Tall(_)) { 10.0 } else { 2.0 });
        let stroke = if area.width.min(area.height) >= 440.0 { 14.0 } else { 8.0 };
        // On a narrow canvas, a card at the side may touch the ring.
        let radius =
            ((area.width / 2.0 - size.x + stroke).min(area.height / 2.0 - size.y) - gap - stroke / 2.0)
                .max(30.0);
        let circle = Circle { center: area.center(), radius, size: ring.size.max(1) as f64, stroke };
        let tokens = tokens(ring);
        circle.draw_arcs(&mut pen, ring, &tokens);
        let inset = circle.draw_keys(&mut pen, &ring.keys);
        let wires: Vec<Wire> = ring.arrows.iter().map(|arrow| circle.draw_arrow(&mut pen, arrow)).collect();
        if !matches!(form, Form::Dot(_)) {
            circle.draw_virtual_nodes(&mut pen, ring, &tokens, scene);
        }
        let mut labels = circle.draw_labels(&mut pen, ring, &wires, inset);
        labels.extend(screen);

        let mut anchored: Vec<(&RingMember, f64)> = ring
            .members
            .iter()
            .filter_map(|it| Some((it, circle.turns(anchor(it, form)?).fract())))
            .collect();
        sort_by(&mut anchored, |a, b| a.1.total_cmp(&b.1));
        let mut angles: Vec<f64> = anchored.iter().map(|(_, turns)| *turns).collect();
        if !matches!(form, Form::Dot(_)) {
            circle.spread(&mut angles, size, gap, area);
        }
        let mut placed = vec![];
        for ((member, turns), angle) in anchored.iter().zip(angles) {
            // Room is reserved for the longest label, but a member that has none doesn't need it.
            let size =
                if member.label.is_empty() { form.size(&Needs { label: 0.0, ..self.members }) } else { size };
            let is_on_ring = member.tokens[0] < ring.size;
            let card =
                circle.outside(angle, size, if is_on_ring { gap } else { gap * 4.0 }).kept_inside(area);
            if is_on_ring && !matches!(form, Form::Dot(_)) {
                let bend = circle.at(*turns, -stroke * 0.7);
                let end = Rect::around(bend, 0.0, 0.0).kept_inside(card.inflated(-2.0)).center();
                pen.add("stem", Shape::Polyline(vec![circle.at(*turns, stroke * 0.8), bend, end]));
            }
            placed.push(HostedNode {
                node: member.node,
                bounds: card,
                port: circle.at(*turns, stroke / 2.0 + 3.0),
            });
        }
        place_aside(ring, form, size, circle, area, &mut placed);
        sort_by_key(&mut placed, |place| place.node);
        let hosted = HostedNodes { placed, ring: Some((circle.center, ring.size)) };

        let figure = Item::fixed(Key::Figure, "figure", bounds, pen, describe(scene, ring, &tokens));
        let mut items = vec![Item { is_solid: false, ..figure }];
        items.extend(draw_inset(ring, circle.center, radius - inset - 4.0, &labels));
        for member in &ring.members {
            let Some((node, place)) = scene.node(member.node).zip(hosted.get(member.node)) else { continue };
            let mut pen = Pen::default();
            // On a ring, the member itself is the knob.
            let knob = super::knob::handles(scene)
                .find(|it| matches!(it.gesture, Gesture::Slide(at, _) if at == node.id));
            form.draw(&mut pen, node, member, point(place.bounds.width, place.bounds.height), knob.is_some());
            if knob.is_some_and(|knob| knob.is_hinted) {
                draw_hint(&mut pen, Rect::around(Point::default(), place.bounds.width, place.bounds.height));
            }
            let is_solid = !matches!(form, Form::Dot(_));
            items.push(Item { is_solid, ..node_item(node, place.bounds, pen, &member.label) });
        }
        (items, hosted)
    }
}

/// Returns how far a box of the given size extends from its center along the radius at `turns`.
fn radial_reach(turns: f64, size: Point) -> f64 {
    let direction = heading(turns);
    (direction.x.abs() * size.x + direction.y.abs() * size.y) / 2.0
}

fn arrow_class(style: &Card) -> &'static str {
    if style.solid { "hop" } else { "hop dashed" }
}

/// Returns the position that a member is drawn at. A card beside one of several tokens would look like the only one.
fn anchor(member: &RingMember, form: Form) -> Option<u64> {
    member.tokens.first().copied().filter(|_| member.tokens.len() == 1 || matches!(form, Form::Dot(_)))
}

/// Places the members that have no single position: in a column if that's all of them and it fits, or else in the
/// free corners around the ring.
fn place_aside(
    ring: &Ring,
    form: Form,
    size: Point,
    circle: Circle,
    area: Rect,
    placed: &mut Vec<HostedNode>,
) {
    let (count, x) = (ring.members.len() as f64, circle.center.x - circle.radius - 64.0 - size.x / 2.0);
    // The gaps are for the members' buttons.
    let pitch = (area.height / count).min(size.y + crate::MIN_HANDLE_DISTANCE);
    if placed.is_empty() && pitch >= size.y + 4.0 && x - size.x / 2.0 >= area.x {
        for (index, member) in ring.members.iter().enumerate() {
            let port = point(x, circle.center.y + (index as f64 - (count - 1.0) / 2.0) * pitch);
            placed.push(HostedNode { node: member.node, bounds: Rect::around(port, size.x, size.y), port });
        }
        return;
    }
    let reach = point(circle.radius + size.x * 1.7, circle.radius + size.y);
    let frame = Rect::around(circle.center, 2.0 * reach.x, 2.0 * reach.y);
    for member in ring.members.iter().filter(|member| anchor(member, form).is_none()) {
        let spot = |index: u32| {
            let (corner, row) = (index % 4, f64::from(index / 4));
            let x = if corner % 2 == 0 { frame.right() - size.x / 2.0 } else { frame.x + size.x / 2.0 };
            let down = size.y / 2.0 + row * (size.y + 4.0);
            let y = if corner < 2 { frame.bottom() - down } else { frame.y + down };
            Rect::around(point(x, y), size.x, size.y).kept_inside(area.inflated(-2.0))
        };
        let is_free = |spot: &Rect| !placed.iter().any(|place| place.bounds.inflated(2.0).overlaps(*spot));
        let bounds = (0..32).map(spot).find(is_free).unwrap_or(spot(0));
        placed.push(HostedNode { node: member.node, bounds, port: bounds.center() });
    }
}

/// Draws the bars or the caption in the circle of the given radius, unless arrows or labels need the room.
fn draw_inset(ring: &Ring, center: Point, radius: f64, labels: &[Rect]) -> Option<Item> {
    let (mut pen, is_large) = (Pen::default(), radius > 130.0);
    let bounds = if ring.bars.is_empty() {
        let font = Font::regular(if is_large { 18.0 } else { 14.0 });
        let width = (radius * 1.65).min(220.0);
        let lines = font.wrap(&ring.caption, width);
        let bounds = Rect::around(center, font.widest(&lines) + 1.0, lines.len() as f64 * font.line_height());
        if ring.caption.is_empty() || !ring.arrows.is_empty() || labels.iter().any(|it| it.overlaps(bounds)) {
            return None;
        }
        pen.paragraph("dim", bounds, Align::Center, font, &ring.caption);
        bounds
    } else {
        let row = if is_large { 32.0 } else { CAPTION_HEIGHT - 3.0 };
        let height = row * ring.bars.len() as f64;
        let bounds = Rect::around(
            center,
            (4.0 * radius * radius - height * height).max(8_100.0).sqrt().min(280.0),
            height,
        );
        draw_bars(&mut pen, &ring.bars, bounds, Font::bold(if is_large { 17.0 } else { 14.0 }));
        bounds
    };
    Some(Item::fixed(Key::Inset, "inset", bounds, pen, String::new()))
}

fn draw_bars(pen: &mut Pen, bars: &[(Card, u64)], mut rest: Rect, font: Font) {
    let widest =
        |text: fn(&Card) -> &str| bars.iter().map(|(card, _)| font.width(text(card))).fold(0.0, f64::max);
    let (name, value) = (widest(|card| &card.text) + 5.0, widest(|card| &card.tag) + 4.0);
    // A full bar is 60% of the total, unless one is longer, so that a share keeps its length as the others change.
    let amounts = bars.iter().map(|(_, amount)| *amount as f64);
    let full = amounts.clone().fold(1.0, f64::max).max(amounts.sum::<f64>() * 0.6);
    let height = rest.height / bars.len() as f64;
    for (card, amount) in bars {
        let mut row = rest.take_top(height);
        pen.text("name", row.take_left(name), Align::Left, font, &card.text);
        pen.text("name", row.take_right(value), Align::Right, font, &card.tag);
        let track = Rect::around(row.center(), row.width, height * 0.62);
        pen.rect("track", track, (track.height / 2.0).min(6.0));
        let bar = Rect { width: track.width * *amount as f64 / full, ..track };
        *pen.rect("dot", bar, (track.height / 2.0).min(bar.width / 2.0).min(6.0)) = Some(tint(card));
    }
}

/// Returns the ring's text alternative.
fn describe(scene: &Scene, ring: &Ring, tokens: &[Token]) -> String {
    let name = |member: usize| scene.node(ring.members[member].node).map_or("", |node| node.name.as_str());
    let at = |position: u64| owner(tokens, position).map_or("", name);
    let mut sentences = vec![trn!("A ring of {n} position", "A ring of {n} positions", ring.size)];
    if tokens.len() <= MAX_CARDS {
        let spoken = |(position, member): &Token| {
            tr!("{node} at {position}", node = name(*member), position = position)
        };
        sentences.extend(tokens.iter().map(spoken));
    }
    for key in ring.keys.iter().filter(|key| !key.label.is_empty()) {
        sentences.push(tr!("{node} at {position}", node = key.label, position = key.position));
    }
    for arrow in ring.arrows.iter().take(MAX_CARDS) {
        let meaning = ring.key.iter().find(|entry| crate::describe::has_same_style(entry, &arrow.card));
        let message = join(" ", &[meaning.map_or(tr!("arrow"), |entry| &entry.text), &arrow.card.text]);
        sentences.push(tr!("{message} from {from} to {to}", from = at(arrow.from), to = at(arrow.to)));
    }
    sentences.extend(ring.bars.iter().map(|(card, _)| join(": ", &[&card.text, &card.tag])));
    sentences.extend((!ring.caption.is_empty()).then(|| ring.caption.clone()));
    sentences.join(". ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_preview_marks_exactly_the_keys_that_change_owner() {
        let member = |id, tokens: &[u64], hue| RingMember {
            node: NodeId(id),
            tokens: tokens.to_vec(),
            hue,
            label: String::new(),
            is_highlighted: false,
            move_operation: Some("place"),
        };
        let mut ring = Ring {
            size: 100,
            members: vec![
                member(0, &[20], Hue::Blue),
                member(1, &[60], Hue::Teal),
                member(2, &[], Hue::Pink),
            ],
            keys: [5, 10, 15, 40, 60, 90].map(|position| RingKey { position, ..RingKey::default() }).into(),
            ..Ring::default()
        };
        preview(&mut ring, Drag { node: NodeId(2), position: Some(10) }, |_| true);
        let marked = ring.keys.iter().filter(|key| key.is_marked).map(|key| (key.position, key.hue));
        assert_eq!(marked.collect::<Vec<_>>(), [(5, Hue::Pink), (10, Hue::Pink), (90, Hue::Pink)]);
        assert_eq!(
            ring.members.iter().map(|it| &it.label[..]).collect::<Vec<_>>(),
            ["1 key", "2 keys", "3 keys"]
        );
        assert_eq!(ring.caption, "3 keys would move");

        // The key at 15 swaps its two servers, so neither copy moves. One of them is on a crashed server.
        ring.members[2].tokens = vec![30];
        ring.keys = vec![RingKey {
            position: 15,
            copies: vec![(Hue::Blue, false), (Hue::Pink, true)],
            ..RingKey::default()
        }];
        preview(&mut ring, Drag { node: NodeId(2), position: Some(17) }, |node| node != NodeId(0));
        assert_eq!(ring.keys[0].copies, [(Hue::Pink, true), (Hue::Blue, false)]);
        assert!(!ring.keys[0].is_marked);

        ring.members[2].tokens = vec![110];
        assert_eq!(tokens(&ring), [(20, 0), (60, 1)]);
    }
}
