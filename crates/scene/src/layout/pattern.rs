//! Patterns for placing cards: tiers, rings and explicit positions.

use super::MAX_GROUP;
use crate::card::{Size, Style};
use crate::geometry::{Point, Rect, heading, point, rect};
use crate::{Arrangement, NodePosition, Region, Requirements};

/// A way to place the nodes, which are given by their index in the requirements.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Pattern {
    /// Tiers from left to right, or from top to bottom if `vertical`. A tier that is too long wraps.
    Tiers { tiers: Vec<Vec<usize>>, vertical: bool },
    /// Nodes on an ellipse, optionally around a hub, with clients in a tier of their own.
    Ring { members: Vec<usize>, hub: Option<usize>, clients: Vec<usize> },
    /// Positions as fractions of the area.
    Spread(Vec<Point>),
    /// Blocks of as many rows as it takes, one above the other, or else side by side.
    Grid(Vec<Vec<usize>>),
    /// The middles of the drawings, in pixels. A card that would stick out of the area is pushed back in.
    Pinned(Vec<Point>),
}

/// The least room between two tiers, which leaves a dot enough of a path to be seen moving.
const MIN_CORRIDOR: f64 = 18.0;
const MAX_CORRIDOR: f64 = 520.0;
/// The most roles that get a tier each.
const MAX_SEPARATE_TIERS: usize = 4;
/// The most nodes in a tier that keeps to one line.
const MAX_UNWRAPPED: usize = 4;
/// The most servers that fit beside a screen on a phone in cells of one size.
const MAX_SMALL_GRID: usize = 6;

/// The places in the tall form of a ring of three to eight, in percent, clockwise from the top. A circle would waste
/// the corners of so small a stage.
const TALL_RINGS: [&[(u8, u8)]; 6] = [
    &[(50, 0), (100, 100), (0, 100)],
    &[(100, 0), (100, 100), (0, 100), (0, 0)],
    &[(50, 0), (100, 32), (85, 100), (15, 100), (0, 32)],
    &[(50, 0), (100, 20), (100, 80), (50, 100), (0, 80), (0, 20)],
    &[(50, 0), (96, 4), (100, 52), (75, 100), (25, 100), (0, 52), (4, 4)],
    &[(50, 0), (100, 0), (100, 50), (100, 100), (50, 100), (0, 100), (0, 50), (0, 0)],
];
/// The same for a triangle and its client.
const TALL_TRIANGLE: &[(u8, u8)] = &[(72, 0), (100, 100), (15, 100), (0, 0)];

/// The same for four to seven servers in the sandbox, which go around the client's screen at the upper left.
const TALL_SANDBOX_CLUSTERS: [&[(u8, u8)]; 4] = [
    &[(52, 0), (100, 25), (80, 100), (18, 100)],
    &[(50, 0), (100, 12), (100, 80), (52, 100), (0, 100)],
    &[(50, 0), (100, 0), (100, 50), (100, 100), (50, 100), (0, 100)],
    &[(50, 0), (100, 0), (100, 50), (100, 100), (50, 100), (0, 100), (40, 50)],
];
/// The same for seven without a client, in two rows so that they have room for their values.
const TALL_SANDBOX_SEVEN: &[(u8, u8)] =
    &[(50, 0), (100, 14), (100, 88), (67, 100), (33, 100), (0, 88), (0, 14)];

impl Pattern {
    /// Returns the wide or the tall form of a template, or `None` if the cast doesn't suit it.
    pub fn of(needs: &Requirements, arrangement: &Arrangement, is_tall: bool) -> Option<Pattern> {
        let all = 0..needs.nodes.len();
        let (clients, servers): (Vec<usize>, Vec<usize>) =
            all.partition(|&index| needs.nodes[index].is_client);
        let singles: Vec<Vec<usize>> = servers.iter().map(|&index| vec![index]).collect();
        let are_peers =
            servers.iter().all(|&index| needs.nodes[index].group == needs.nodes[servers[0]].group);
        let mut tiers = match (arrangement, servers.len()) {
            (Arrangement::Map(map), _) => return mapped(needs, &map.places(is_tall)),
            (Arrangement::Free(positions), _) => return Some(free(needs, positions)),
            (Arrangement::Cluster, count) if !Arrangement::CLUSTER_SIZES.contains(&count) => return None,
            (Arrangement::Cluster | Arrangement::Ring, 3..) => {
                return Some(ring(needs, servers, clients, is_tall));
            }
            (Arrangement::Auto, 3..=MAX_GROUP) if are_peers => {
                return Some(ring(needs, servers, clients, is_tall));
            }
            (Arrangement::Star, 5..) => {
                return Some(Pattern::Ring {
                    members: servers[1..].to_vec(),
                    hub: Some(servers[0]),
                    clients,
                });
            }
            (Arrangement::Star, 1..) => vec![clients, servers[..1].to_vec(), servers[1..].to_vec()],
            (Arrangement::Auto | Arrangement::Pair | Arrangement::Sites | Arrangement::Ring, ..=2) => {
                let (left, right) = clients.split_at(clients.len().div_ceil(2));
                [vec![left.to_vec()], singles, vec![right.to_vec()]].concat()
            }
            (Arrangement::Chain, _) => [vec![clients], singles].concat(),
            (Arrangement::Grid, _)
                if needs.has_tools && is_tall && !are_peers && servers.len() > MAX_SMALL_GRID =>
            {
                // A block's cells are as tall as its tallest card, so those with values get a block of their own.
                let (bare, laden) = servers.iter().partition(|&&index| needs.nodes[index].row_count == 0);
                vec![clients, bare, laden]
            }
            (Arrangement::Grid, _) => vec![clients, servers],
            (Arrangement::Tiers(tiers), _) if !tiers.is_empty() => {
                listed_tiers(needs, tiers.iter().collect())
            }
            (Arrangement::Auto | Arrangement::Tiers(_), _) => automatic_tiers(needs),
            (Arrangement::Regions(regions), _) if !regions.is_empty() => region_tiers(needs, regions),
            (Arrangement::Regions(_), count @ 1..) => {
                [vec![clients], servers.chunks(count.div_ceil(3)).map(<[usize]>::to_vec).collect()].concat()
            }
            _ => return None,
        };
        tiers.retain(|tier| !tier.is_empty());
        if *arrangement == Arrangement::Grid {
            return Some(Pattern::Grid(tiers));
        }
        // A line runs across the stage in both forms.
        let vertical = tiers.len() == 1 || is_tall && tiers.iter().any(|tier| tier.len() > 1);
        Some(Pattern::Tiers { tiers, vertical })
    }

    /// Returns `true` if all the nodes are side by side.
    pub fn is_line(&self) -> bool {
        match self {
            Pattern::Tiers { tiers, .. } => tiers.len() == 1 || tiers.iter().all(|tier| tier.len() == 1),
            Pattern::Spread(places) => places.iter().all(|at| at.y == places[0].y),
            _ => false,
        }
    }
}

/// Returns a ring of servers. In the tall form, the clients join it at the upper left.
fn ring(needs: &Requirements, members: Vec<usize>, clients: Vec<usize>, is_tall: bool) -> Pattern {
    let count = members.len() + clients.len();
    let table = match TALL_RINGS.get(count - 3).filter(|_| is_tall) {
        Some(_) if (members.len(), clients.len()) == (3, 1) => TALL_TRIANGLE,
        Some(_) if needs.has_tools && clients.len() == 1 => TALL_SANDBOX_CLUSTERS[members.len() - 4],
        Some(_) if needs.has_tools && members.len() == TALL_SANDBOX_SEVEN.len() => TALL_SANDBOX_SEVEN,
        Some(table) => table,
        None => return Pattern::Ring { members, hub: None, clients },
    };
    let mut places = vec![Point::default(); count];
    for (&index, &(x, y)) in members.iter().chain(&clients).zip(table) {
        let is_in_corner = clients.last() == Some(&index);
        if !is_in_corner {
            places[index] = point(f64::from(x) / 100.0, f64::from(y) / 100.0);
        }
    }
    Pattern::Spread(places)
}

/// Puts each node between the first and the last of its places on a map. Returns `None` if one has no place.
fn mapped(needs: &Requirements, places: &[(&str, Point)]) -> Option<Pattern> {
    let mut middles = vec![];
    for node in &needs.nodes {
        let own = || places.iter().filter(|(name, _)| node.key.eq_ignore_ascii_case(name));
        middles.push(own().next()?.1.toward(own().next_back()?.1, 0.5));
    }
    Some(Pattern::Spread(middles))
}

fn free(needs: &Requirements, positions: &[NodePosition]) -> Pattern {
    let place = |index: usize| match positions.iter().find(|it| find(needs, &it.node) == Some(index)) {
        Some(it) => point(f64::from(it.x) / 1e3, f64::from(it.y) / 1e3),
        None => point(0.5, 0.5).moved(on_circle(index, needs.nodes.len()), 0.5),
    };
    Pattern::Spread((0..needs.nodes.len()).map(place).collect())
}

fn find(needs: &Requirements, name: &str) -> Option<usize> {
    needs.nodes.iter().position(|node| node.key.eq_ignore_ascii_case(name))
}

/// Returns a tier for each group of names.
fn listed_tiers(needs: &Requirements, groups: Vec<&Vec<String>>) -> Vec<Vec<usize>> {
    let mut tiers: Vec<Vec<usize>> =
        groups.iter().map(|names| names.iter().filter_map(|name| find(needs, name)).collect()).collect();
    // A step may have more nodes than the lesson lists. They join a node with the same role.
    for index in 0..needs.nodes.len() {
        if !tiers.iter().any(|tier| tier.contains(&index)) {
            let has_peer = |tier: &&mut Vec<usize>| {
                tier.iter().any(|&peer| needs.nodes[peer].group == needs.nodes[index].group)
            };
            match tiers.iter_mut().find(has_peer) {
                Some(tier) => tier.push(index),
                None => tiers.insert(if needs.nodes[index].is_client { 0 } else { tiers.len() }, vec![index]),
            }
        }
    }
    tiers
}

/// Returns a tier for each region. Regions of one node each are peers instead, and face the clients side by side.
fn region_tiers(needs: &Requirements, regions: &[Region]) -> Vec<Vec<usize>> {
    let tiers = listed_tiers(needs, regions.iter().map(|region| &region.nodes).collect());
    if regions.iter().any(|region| region.nodes.len() > 1) {
        return tiers;
    }
    let (clients, servers) = tiers.concat().into_iter().partition(|&index| needs.nodes[index].is_client);
    vec![clients, servers]
}

/// Groups the nodes by role, in the order in which a client's request reaches them.
fn automatic_tiers(needs: &Requirements) -> Vec<Vec<usize>> {
    let mut groups: Vec<Vec<usize>> = vec![];
    for (index, node) in needs.nodes.iter().enumerate() {
        match groups.iter_mut().find(|group| needs.nodes[group[0]].group == node.group) {
            Some(group) => group.push(index),
            None => groups.push(vec![index]),
        }
    }
    let mut tiers: Vec<Vec<usize>> = vec![];
    while !groups.is_empty() {
        let is_next = |group: &Vec<usize>| match tiers.last() {
            None => needs.nodes[group[0]].is_client,
            Some(last) => is_linked(needs, last[0], group[0]),
        };
        tiers.push(groups.remove(groups.iter().position(is_next).unwrap_or(0)));
    }
    if tiers.len() > MAX_SEPARATE_TIERS { merge_branches(needs, tiers) } else { tiers }
}

/// Returns fewer tiers, in which groups that are as many links from the first one share a tier.
fn merge_branches(needs: &Requirements, mut groups: Vec<Vec<usize>>) -> Vec<Vec<usize>> {
    let mut tiers = Vec::<Vec<usize>>::new();
    while !groups.is_empty() {
        let mut tier = vec![];
        groups.retain(|group| {
            let is_next =
                tiers.last().is_some_and(|last| last.iter().any(|&node| is_linked(needs, node, group[0])));
            if is_next {
                tier.extend_from_slice(group);
            }
            !is_next
        });
        tiers.push(if tier.is_empty() { groups.remove(0) } else { tier });
    }
    tiers
}

fn is_linked(needs: &Requirements, a: usize, b: usize) -> bool {
    let (a, b) = (needs.nodes[a].id, needs.nodes[b].id);
    needs.links.contains_key(&[a.min(b), a.max(b)])
}

/// Returns one of `count` evenly spaced points on the unit circle, such that the top is symmetric.
fn on_circle(index: usize, count: usize) -> Point {
    let offset = if count.is_multiple_of(2) { -0.5 } else { 0.0 };
    heading((index as f64 + offset) / count as f64)
}

impl Pattern {
    /// Returns the cards' bounds, or `None` if they don't fit in `area`.
    pub fn place(&self, styles: &[Style], sizes: &[Size], mut area: Rect) -> Option<Vec<Rect>> {
        // Each box holds a card and its queue.
        let mut boxes: Vec<Rect> =
            sizes.iter().map(|size| rect(0.0, 0.0, size.width, size.height + size.queue)).collect();
        match self {
            Pattern::Tiers { tiers, vertical: false } => {
                place_tiers(tiers, &mut boxes, area, MAX_UNWRAPPED)?;
                align_line(tiers, sizes, &mut boxes, area);
            }
            Pattern::Tiers { tiers, vertical: true } => place_rows(tiers, &mut boxes, area, MAX_UNWRAPPED)?,
            Pattern::Grid(blocks) => place_rows(blocks, &mut boxes, area, 0)
                .or_else(|| place_tiers(blocks, &mut boxes, area, 0))?,
            Pattern::Ring { members, hub, clients } => {
                if !clients.is_empty() {
                    let width = clients.iter().map(|&index| boxes[index].width).fold(0.0, f64::max);
                    let mut column = area.take_left(width);
                    if let [only] = clients[..] {
                        // From up here, it can reach the top of the ring without crossing it.
                        column.height = column.height.min(boxes[only].height * 1.15);
                    }
                    place_tiers(std::slice::from_ref(clients), &mut boxes, column, 0)?;
                    area.take_left(area.width * 0.08);
                }
                let area = Rect::around(area.center(), area.width.min(area.height * 1.9), area.height);
                let on_ring = |index: usize| on_circle(index, members.len());
                let (right, bottom) = (0..members.len())
                    .map(on_ring)
                    .fold((0.01, 0.01), |(x, y), it| (it.x.max(x), it.y.max(y)));
                let top = on_ring(0).y;
                for (position, &index) in members.iter().enumerate() {
                    let at = on_ring(position);
                    boxes[index] = spread(
                        boxes[index],
                        point(0.5 + at.x / right / 2.0, (at.y - top) / (bottom - top)),
                        area,
                    );
                }
                hub.iter().for_each(|&index| boxes[index] = spread(boxes[index], point(0.5, 0.5), area));
            }
            Pattern::Pinned(places) => {
                for (index, it) in boxes.iter_mut().enumerate() {
                    let offset = places[index].moved(styles[index].place(sizes[index], *it), -1.0);
                    *it = it.shifted(offset).kept_inside(area);
                }
            }
            Pattern::Spread(positions) => {
                boxes.iter_mut().zip(positions).for_each(|(it, at)| *it = spread(*it, *at, area))
            }
        }
        let needs_check = match self {
            Pattern::Tiers { .. } | Pattern::Grid(_) => false,
            Pattern::Ring { .. } | Pattern::Pinned(_) | Pattern::Spread(_) => true,
        };
        if needs_check && !are_apart(&boxes, area) {
            return None;
        }
        Some(boxes.iter().zip(sizes).map(|(it, size)| Rect { height: size.height, ..*it }).collect())
    }
}

/// Positions a box in `area`, from (0, 0) in the top left corner to (1, 1) in the bottom right.
fn spread(size: Rect, at: Point, area: Rect) -> Rect {
    Rect {
        x: area.x + (area.width - size.width) * at.x,
        y: area.y + (area.height - size.height) * at.y,
        ..size
    }
}

fn are_apart(boxes: &[Rect], area: Rect) -> bool {
    boxes.iter().enumerate().all(|(index, it)| {
        let padded = it.inflated((it.width / 5.0).min(4.0));
        // In a large ring, a box can only hit its neighbors.
        it.height <= area.height
            && it.width <= area.width
            && !boxes[index + 1..].iter().take(24).any(|other| other.overlaps(padded))
    })
}

/// Like [`place_tiers`], from top to bottom.
fn place_rows(tiers: &[Vec<usize>], boxes: &mut [Rect], area: Rect, max_unwrapped: usize) -> Option<()> {
    boxes.iter_mut().for_each(|it| *it = it.transposed());
    let placed = place_tiers(tiers, boxes, area.transposed(), max_unwrapped);
    boxes.iter_mut().for_each(|it| *it = it.transposed());
    placed
}

/// Places tiers from left to right, if they fit. Those with more than `max_unwrapped` nodes may wrap.
fn place_tiers(tiers: &[Vec<usize>], boxes: &mut [Rect], area: Rect, max_unwrapped: usize) -> Option<()> {
    // A tier is a block of one or more columns.
    struct Block {
        rows: usize,
        cell: Point,
        width: f64,
    }
    let mut blocks = vec![];
    for tier in tiers {
        let cell = tier.iter().fold(point(0.0, 0.0), |cell, &index| {
            point(cell.x.max(boxes[index].width), cell.y.max(boxes[index].height))
        });
        let gap = (cell.x.min(cell.y) / 4.0).min(6.0);
        let total: f64 = tier.iter().map(|&index| boxes[index].height + gap).sum();
        let fitting = if total - gap <= area.height {
            tier.len()
        } else {
            ((area.height + gap) / (cell.y + gap)) as usize
        };
        let columns = tier.len().div_ceil(Some(fitting).filter(|&rows| rows > 0)?);
        if columns > 1 && tier.len() <= max_unwrapped {
            return None;
        }
        blocks.push(Block {
            rows: tier.len().div_ceil(columns),
            cell,
            width: columns as f64 * (cell.x + gap) - gap,
        });
    }
    let used: f64 = blocks.iter().map(|block| block.width).sum();
    let corridors = tiers.len().saturating_sub(1) as f64;
    if used + corridors * MIN_CORRIDOR > area.width {
        return None;
    }
    if let ([block], [tier]) = (&mut blocks[..], tiers)
        && block.rows < tier.len()
    {
        // A grid on its own spreads out, so that messages can be seen between its members.
        block.width = area.width.min(block.width * 2.0);
    }
    let used: f64 = blocks.iter().map(|block| block.width).sum();
    let corridor = ((area.width - used) / corridors.max(1.0)).min(MAX_CORRIDOR);
    let mut x = area.center().x - (used + corridor * corridors) / 2.0;
    for (tier, block) in tiers.iter().zip(&blocks) {
        let columns = tier.len().div_ceil(block.rows);
        for (column, members) in tier.chunks(block.rows).enumerate() {
            let center = x
                + block.cell.x / 2.0
                + (block.width - block.cell.x) * column as f64 / (columns - 1).max(1) as f64;
            let total: f64 = members.iter().map(|&index| boxes[index].height).sum();
            let (total, count) = if columns > 1 {
                (block.cell.y * block.rows as f64, block.rows)
            } else {
                (total, members.len())
            };
            let gaps = (count - 1) as f64;
            let gap = ((area.height - total) / gaps.max(1.0)).min(if tiers.len() == 1 {
                MAX_CORRIDOR
            } else {
                block.cell.y.min(130.0)
            });
            let mut y = area.center().y - (total + gap * gaps) / 2.0;
            for &index in members {
                (boxes[index].x, boxes[index].y) = (center - boxes[index].width / 2.0, y);
                y += boxes[index].height + gap;
            }
        }
        x += block.width + corridor;
    }
    Some(())
}

/// Centers the cards of single-node tiers on one line regardless of their queues, so that wires are level.
fn align_line(tiers: &[Vec<usize>], sizes: &[Size], boxes: &mut [Rect], area: Rect) {
    let singles = || tiers.iter().filter(|tier| tier.len() == 1).map(|tier| tier[0]);
    let queue = tiers.iter().flatten().map(|&index| sizes[index].queue).fold(0.0, f64::max);
    for index in singles() {
        let y = area.center().y - (queue + sizes[index].height) / 2.0;
        boxes[index] = Rect { y, ..boxes[index] }.kept_inside(area);
    }
}
