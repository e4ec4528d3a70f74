//! A ring on a narrow stage, which has more height than width for what stands at its nodes: two in a level, level
//! below level, so that words and cards lie beneath their own node and between the levels.

use super::area::{Area, Placement};
use super::beneath::depth;
use super::{AROUND, NARROW, Point, WORDS_FROM};

/// The maximum number of nodes that have room for their words in levels.
const MAX_NODES: usize = 7;
/// Between what stands beneath a node and the node below it, pixels.
const GAP: f64 = 10.0;
/// Two levels are at most so far apart.
const FAR: f64 = 190.0;
/// How far the lowest and the highest are drawn in: so no line between two runs through a third.
const ROUND: f64 = 0.8;
/// Five and more are no larger: what they say needs room, too.
const CROWDED: f64 = 34.0;

/// The first at the top, the others clockwise; `None` where a ring is better.
pub fn levels(area: Area, servers: usize) -> Option<Placement> {
    if area.width >= NARROW || !(2..=MAX_NODES).contains(&servers) {
        return None;
    }
    if servers == 2 {
        return Some(side_by_side(area));
    }
    // An even number begins with two side by side.
    let turned = 1 - servers % 2;
    let last = (servers / 2 - turned) as f64;
    let step = |radius: f64| (area.height - 2.0 * radius - AROUND - depth(radius, area.rows)) / last;
    let need = |radius: f64| {
        // Of four the lower two stand right below the others, else beside what is written there.
        let written = if servers == 4 { depth(radius, area.rows) } else { 0.0 };
        2.0 * radius + GAP + written
    };
    let mut radius = if servers < 5 { area.largest } else { area.largest.min(CROWDED) };
    while radius >= WORDS_FROM && step(radius) < need(radius) {
        radius -= 0.5;
    }
    if radius < WORDS_FROM {
        return None;
    }
    let apart = step(radius).min(FAR);
    let top = area.top + AROUND + radius + (step(radius) - apart) * last / 2.0;
    let edge = area.width / 2.0 - radius - AROUND;
    let place = |node: usize| {
        // Down on the right, up again on the left.
        let (level, side) = match node {
            0 if turned == 0 => (0, 0.0),
            node if (1..=servers / 2).contains(&node) => (node - turned, 1.0),
            node => ((servers - node) % servers, -1.0),
        };
        let height = if last > 1.0 { 2.0 * level as f64 / last - 1.0 } else { 0.5 };
        let out = edge * (1.0 - ROUND * height * height).sqrt();
        Point { x: area.middle().x + side * out, y: top + apart * level as f64 }
    };
    Some(Placement { radius, places: (0..servers).map(place).collect() })
}

/// Two as far apart as they can be: what they say to each other has its place between them, what is said of them
/// above.
fn side_by_side(area: Area) -> Placement {
    let need = |radius: f64| 2.0 * radius + AROUND + depth(radius, area.rows);
    let mut radius = area.largest.min(area.width / 7.5);
    while radius > WORDS_FROM && need(radius) > area.height {
        radius -= 0.5;
    }
    let y = area.top + AROUND + radius + 0.6 * (area.height - need(radius)).max(0.0);
    let edge = radius + AROUND;
    let places = vec![Point { x: area.left + edge, y }, Point { x: area.left + area.width - edge, y }];
    Placement { radius, places }
}
