//! The network figure: an overlay on concentric ellipses, one for each hop from its root.

use faultline_i18n::tr;
use faultline_model::{Card, Hue, Network, sort_by_key};

use super::hosting::{HostedNode, HostedNodes, draw_body, draw_dot, node_item};
use super::{FigureNeeds, HEADING};
use crate::card::tint;
use crate::geometry::{Point, Rect, heading, point};
use crate::mark::{Align, Pen, Shape};
use crate::props::draw_ring;
use crate::{Face, Font, Item, Key, MIN_HANDLE_DISTANCE, Node, Scene};

/// The most nodes that are all drawn in full, with their names.
const MAX_NAMED: usize = 12;
/// The extra distance between the root and the first ellipse, in hops, which makes room for the root's drawing.
const ROOT_CLEARANCE: f64 = 0.7;
/// The angle by which each ellipse after the second is turned in a small network, in turns.
const OUTER_TWIST: f64 = 0.125;
/// The widest that the ellipses get, relative to their height.
const MAX_ASPECT: f64 = 1.55;
/// The same in the sandbox, where every node needs room for a handle.
const MAX_SANDBOX_ASPECT: f64 = 2.1;
/// The most nodes that are moved apart for their handles. A phone has no room for more.
const MAX_SPACED: usize = 32;
/// The distance between such nodes. A handle is further from the middle of a drawing than from that of a dot.
const HANDLE_SPACING: f64 = MIN_HANDLE_DISTANCE + 8.0;
/// The place, relative to the root, of a node whose handle would be on the root's request.
const REQUEST_OFFSET: Point = point(50.0, 19.0);
/// The number of times that nodes are pushed apart: first along their ellipses, and then as often in any direction.
const SPACING_ROUNDS: usize = 24;

/// Returns each node's distance from the root and its angle in turns. Unreachable nodes go one hop beyond the
/// farthest.
///
/// Each level of the breadth-first tree is spread evenly, and turned so that nodes are near their parents.
fn polar_positions(network: &Network) -> Vec<(u16, f64)> {
    let count = network.nodes.len();
    let mut neighbors = vec![vec![]; count];
    for ([a, b], _) in network.links.iter().filter(|(ends, _)| ends.iter().all(|&it| usize::from(it) < count))
    {
        neighbors[usize::from(*a)].push(usize::from(*b));
        neighbors[usize::from(*b)].push(usize::from(*a));
    }
    let mut positions = vec![None; count];
    let (mut level, mut hops): (Vec<(usize, f64)>, u16) =
        ((0..count.min(1)).map(|root| (root, 0.0)).collect(), 0);
    while !level.is_empty() {
        let even = |rank: usize| (rank as f64 + 0.5) / level.len() as f64;
        let offsets = level.iter().enumerate().map(|(rank, (_, parent))| parent - even(rank));
        // The root's label hangs below it, so a gap in the first level faces down.
        let turn = if hops > 1 { offsets.sum::<f64>() / level.len() as f64 } else { 0.5 };
        for (rank, (node, _)) in level.iter().enumerate() {
            positions[*node] = Some((hops, even(rank) + turn));
        }
        let mut next: Vec<(usize, f64)> = vec![];
        for (rank, (node, _)) in level.iter().enumerate() {
            neighbors[*node].iter().for_each(|&child| {
                if positions[child].is_none() && next.iter().all(|(other, _)| *other != child) {
                    next.push((child, even(rank) + turn));
                }
            });
        }
        if next.is_empty() {
            next.extend((0..count).filter(|&node| positions[node].is_none()).map(|node| (node, 0.5)));
        }
        (level, hops) = (next, hops + 1);
    }
    positions.into_iter().map(Option::unwrap_or_default).collect()
}

/// Moves the nodes around the root apart within `area`, until each has room for a handle. They leave their ellipses,
/// whose shape is that of `radii`, only if sliding along them isn't enough.
fn space_out(points: &mut [Point], radii: Point, area: Rect) {
    let Some((&mut root, others)) = points.split_first_mut() else { return };
    let scale =
        |at: Point| point((at.x - root.x) / radii.x, (at.y - root.y) / radii.y).distance(Point::default());
    let scales: Vec<f64> = others.iter().map(|&at| scale(at)).collect();
    let fixed = [root, root.moved(REQUEST_OFFSET, 1.0)];
    for round in 0..2 * SPACING_ROUNDS {
        for index in 0..others.len() {
            let mut at = others[index];
            for other in others[..index].iter().chain(&others[index + 1..]).chain(&fixed) {
                let shortfall = HANDLE_SPACING - other.distance(at);
                if shortfall > 0.0 {
                    at = at.moved(other.direction(at), shortfall / 2.0);
                }
            }
            if round < SPACING_ROUNDS {
                at = root.toward(at, scales[index] / scale(at));
            }
            others[index] = Rect::around(at, 0.0, 0.0).kept_inside(area).center();
        }
    }
}

impl FigureNeeds {
    pub(super) fn draw_network(
        &self,
        scene: &Scene,
        network: &Network,
        bounds: Rect,
    ) -> (Vec<Item>, HostedNodes) {
        let (mut pen, mut rest) = (Pen::default(), bounds);
        self.draw_key_with(&mut pen, &network.key, &mut rest, &|pen, slot, entry| {
            draw_dot(pen, slot.center(), 12.0, entry)
        });
        let positions = polar_positions(network);
        let depth = positions.iter().map(|(hops, _)| *hops).max().unwrap_or(0).max(1);
        let is_named = network.nodes.len() <= MAX_NAMED;
        let art = (rest.height / if is_named { 7.0 } else { 11.0 }).clamp(28.0, 76.0);
        if !network.progress.is_empty() {
            // A gauge pushes its caption down, toward the key.
            rest.take_bottom(12.0);
        }
        let half_height = (rest.height - art) / 2.0 - 10.0;
        let is_spaced = scene.has_tools && !is_named && network.nodes.len() <= MAX_SPACED;
        let aspect = if is_spaced { MAX_SANDBOX_ASPECT } else { MAX_ASPECT };
        let radii = point(((rest.width - art) / 2.0 - 12.0).min(half_height * aspect), half_height);
        let center = point(rest.center().x, rest.center().y - 4.0);
        // Each ellipse's size is halfway between even spacing and even density.
        let scale = |hops: u16| {
            let inside = positions.iter().filter(|(other, _)| *other <= hops).count() as f64;
            let spacing = (f64::from(hops) + ROOT_CLEARANCE) / (f64::from(depth) + ROOT_CLEARANCE);
            if hops == 0 { 0.0 } else { (spacing + (inside / positions.len() as f64).sqrt()) / 2.0 }
        };
        let scales: Vec<f64> = (0..=depth).map(scale).chain([1.0 + art / half_height]).collect();
        let locate = |scale: f64, turns: f64| {
            let direction = heading(turns);
            point(center.x + direction.x * radii.x * scale, center.y + direction.y * radii.y * scale)
        };
        if network.reach > 0 {
            let reach = usize::from(network.reach.min(depth));
            let scale = (scales[reach] + scales[reach + 1]) / 2.0;
            pen.add(
                "disk",
                Shape::Polyline((0..=72).map(|it| locate(scale, f64::from(it) / 72.0)).collect()),
            );
        }
        // The outer ellipses are too close for a full drawing to stand right behind its parent's.
        let twist = if is_named && scene.has_tools { OUTER_TWIST } else { 0.0 };
        let stagger = |hops: u16| twist * f64::from(hops.saturating_sub(2));
        let mut points: Vec<Point> = positions
            .iter()
            .map(|&(hops, turns)| locate(scales[usize::from(hops)], turns - stagger(hops)))
            .collect();
        if is_spaced {
            space_out(&mut points, radii, Rect::around(center, 2.0 * radii.x, 2.0 * radii.y));
        }
        draw_links(&mut pen, network, &points);
        let label = tr!(
            "A network of {nodes} nodes and {links} links",
            nodes = points.len(),
            links = network.links.len()
        );
        let mut items =
            vec![Item { is_solid: false, ..Item::fixed(Key::Figure, "figure", bounds, pen, label) }];
        // In a star, all the dots have to fit on one ellipse.
        let spacing = if depth == 1 { 5.8 * radii.x.min(radii.y) / points.len() as f64 } else { f64::MAX };
        let dot = (rest.height / (points.len() as f64).sqrt() / 2.6).min(spacing).clamp(4.0, 26.0);
        let mut placed = vec![];
        for (index, ((id, card), at)) in network.nodes.iter().zip(points).enumerate() {
            let progress = network.progress.get(index).copied();
            let Some(node) = scene.node(*id) else { continue };
            let caption = if card.text.is_empty() && is_named { &node.name } else { &card.text };
            let size = if caption.is_empty() { dot } else { art };
            let meaning = network.key.iter().find(|entry| crate::describe::has_same_style(entry, card));
            let item = draw_node(node, (card, progress), caption, Rect::around(at, size, size), bounds);
            let label = crate::describe::join(", ", &[&item.label, meaning.map_or("", |entry| &entry.text)]);
            // Labeled nodes are painted last, so that no dot covers them.
            items.insert(if caption.is_empty() { 1 } else { items.len() }, Item { label, ..item });
            placed.push(HostedNode { node: *id, bounds: Rect::around(at, size, size), port: at });
        }
        sort_by_key(&mut placed, |place| place.node);
        (items, HostedNodes { placed, ring: None })
    }
}

fn draw_links(pen: &mut Pen, network: &Network, points: &[Point]) {
    let mut links: Vec<_> = network.links.iter().collect();
    sort_by_key(&mut links, |(_, hue)| hue.is_some());
    for (ends, hue) in links {
        let [Some(&from), Some(&to)] = ends.map(|end| points.get(usize::from(end))) else { continue };
        let class = if hue.is_some() { "link-line colored" } else { "link-line" };
        *pen.add(class, Shape::Polyline(vec![from, to])) = *hue;
        if network.is_directed && hue.is_some() {
            *pen.arrowhead(class, from.toward(to, 0.65), from.direction(to), 4.0) = *hue;
        }
    }
}

/// Returns points on the first `percent` of a circle around the origin, clockwise from the top.
fn rim(radius: f64, percent: u8) -> impl Iterator<Item = Point> {
    (0..=30).map(move |step| {
        Point::default().moved(heading(f64::from(step) * f64::from(percent) / 3_000.0), radius)
    })
}

/// Draws a disk whose edge is colored as far as `percent`.
fn draw_gauge(pen: &mut Pen, radius: f64, percent: u8, hue: Hue) {
    pen.dot("gauge-face", Point::default(), 2.0 * radius);
    if percent > 0 {
        *pen.add("gauge-rim", Shape::Polyline(rim(radius, percent).collect())) = Some(hue);
    }
}

fn draw_node(
    node: &Node,
    (card, progress): (&Card, Option<u8>),
    caption: &str,
    place: Rect,
    figure: Rect,
) -> Item {
    let (mut pen, body) = (Pen::default(), Rect::around(Point::default(), place.width, place.height));
    draw_ring(&mut pen, node, body.inflated(2.0));
    if caption.is_empty() && node.face != Face::Crashed {
        draw_dot(&mut pen, body.center(), body.width, card);
        if let Some(percent @ 1..) = progress
            && !card.solid
        {
            *pen.add(
                "sector",
                Shape::Polyline(rim(body.width / 2.0, percent).chain([Point::default()]).collect()),
            ) = Some(tint(card));
        }
    } else {
        if let Some(percent) = progress {
            draw_gauge(&mut pen, body.width * 0.56, percent, tint(card));
        }
        let hue = if card.solid || tint(card) != Hue::Gray { tint(card) } else { node.hue };
        draw_body(&mut pen, node, body.inflated(progress.map_or(0.0, |_| -body.width * 0.11)), hue);
    }
    let mut bounds = place;
    if !caption.is_empty() {
        let font = Font::bold(if place.width > 44.0 { 16.0 } else { HEADING.size });
        let below =
            point(place.center().x, place.bottom() + progress.map_or(8.0, |_| place.width * 0.06 + 10.0));
        let tag = Rect::around(below, font.width(caption) + 8.0, font.size + 3.0).kept_inside(figure);
        let relative = tag.shifted(point(-place.center().x, -place.center().y));
        pen.rect("backdrop", relative, 6.0);
        pen.text("name", relative, Align::Center, font, caption);
        bounds = place.union(tag);
    }
    Item { bounds, is_solid: !caption.is_empty(), ..node_item(node, place, pen, &card.text) }
}
