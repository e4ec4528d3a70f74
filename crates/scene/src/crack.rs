//! The crack that a partition opens in the ground.
//!
//! It follows the points that are equally far from the machines on either side. That line is nearly straight if
//! the sides face each other, curves around a side that is surrounded, and stays as far from names as it can.

use faultline_model::NodeId;

use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Pen, Shape};
use crate::wire::Wire;
use crate::{Item, Key, Layout, Scene};

/// The most nodes between which a crack is drawn. In a crowd, there is no room for one.
const MAX_NODES: usize = 12;
/// The most steps in each direction from a crack's starting point.
const MAX_STEPS: usize = 80;

/// The cracks between the sides of a partition. There are none if the nodes can all reach each other.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Crack {
    /// The middle line of each branch.
    branches: Vec<Vec<Point>>,
    /// The cut links between different sides.
    links: Vec<[NodeId; 2]>,
}

impl Crack {
    pub fn new(layout: &Layout, scene: &Scene) -> Crack {
        let mut crack = Crack::default();
        if scene.nodes.len() > MAX_NODES || !scene.hosted.is_empty() {
            return crack;
        }
        let index = |id: NodeId| layout.cards.iter().position(|slot| slot.id == id);
        // A partition of the servers often leaves their clients able to reach both sides.
        // A single cut between servers that a client bridges is only a cut.
        let is_server = |id: &NodeId| scene.node(*id).is_some_and(|node| !node.is_client);
        let server_cuts =
            scene.links.iter().filter(|link| link.is_dead() && link.ends.iter().all(is_server)).count();
        // Where wires are cut one by one, a crack across a client's working wire would pass for another cut.
        let may_ignore_clients = server_cuts > 1 && !scene.links.iter().any(|link| link.tappable);
        for with_clients in [true, false].into_iter().take(if may_ignore_clients { 2 } else { 1 }) {
            let sides = sides(layout, scene, with_clients);
            for link in scene.links.iter().filter(|link| link.is_dead()) {
                let [Some(a), Some(b)] = link.ends.map(index) else { continue };
                let Some(wire) = layout.link(link.ends[0], link.ends[1]).filter(|_| sides[a] != sides[b])
                else {
                    continue;
                };
                crack.links.push(link.ends);
                if crack.crossing(&wire).is_none() {
                    crack.add_branch(layout, &|card| sides[card] == sides[a], &wire, with_clients);
                }
            }
            if !crack.links.is_empty() {
                break;
            }
        }
        crack
    }

    /// Returns the middle line of the first branch.
    pub fn line(&self) -> &[Point] {
        self.branches.first().map_or(&[], Vec::as_slice)
    }

    /// Returns `true` if the crack is what cuts the link between two nodes.
    pub fn separates(&self, a: NodeId, b: NodeId) -> bool {
        self.links.contains(&[a.min(b), a.max(b)])
    }

    /// Returns the parameter at which `wire` first reaches the crack, if it does.
    pub fn crossing(&self, wire: &Wire) -> Option<f64> {
        let (from, to) = (wire.curve[0], wire.curve[3]);
        let (heading, mut first) = (from.direction(to), None::<f64>);
        let along = |at: Point, axis: Point| (at.x - from.x) * axis.x + (at.y - from.y) * axis.y;
        for pair in self.branches.iter().flat_map(|branch| branch.windows(2)) {
            let [a, b] = [pair[0], pair[1]].map(|at| along(at, heading.normal()));
            let at = pair[0].toward(pair[1], a / (a - b));
            if (a < 0.0) != (b < 0.0) && (0.0..from.distance(to)).contains(&along(at, heading)) {
                first = Some(first.unwrap_or(1.0).min(wire.nearest(at)));
            }
        }
        first
    }

    /// Traces the border of the cards for which `is_inside` holds, starting where `wire` leaves them.
    fn add_branch(
        &mut self,
        layout: &Layout,
        is_inside: &dyn Fn(usize) -> bool,
        wire: &Wire,
        with_clients: bool,
    ) {
        // Beside a docked figure, the crack keeps to the rows if the clients' wires still reach both sides.
        let dock = layout.dock.as_ref().filter(|_| !with_clients);
        let counts = |card: usize| dock.is_none_or(|dock| dock.row(layout.cards[card].id).is_some());
        // How much nearer a point is to the other cards, and the gradient of that.
        let field = |at: Point| {
            let [own, other] =
                [true, false].map(|side| nearest_card(layout, at, &|it| counts(it) && is_inside(it) == side));
            // Inside a card, the distance to it is zero all around.
            let slope =
                |card: Point| if card.distance(at) < 0.01 { Point::default() } else { card.direction(at) };
            (at.distance(own) - at.distance(other), slope(own).moved(slope(other), -1.0))
        };
        let (step, mut ground) = (step(layout), ground(layout));
        if let Some(head) = dock.and_then(|dock| layout.slot(dock.rows[0].0)) {
            ground.take_left(head.footprint.x - step);
        }
        let settle = |at: Point| {
            let (excess, gradient) = field(at);
            let (origin, slope) = (Point::default(), Point::default().distance(gradient).max(0.1));
            at.moved(origin.direction(gradient), (-excess / slope).max(-step / 2.0).min(step / 2.0))
        };
        let mut samples = wire.points(48);
        let Some(start) = samples.find(|at| field(*at).0 >= 0.0).map(settle) else { return };
        let start = point(start.x.max(ground.x + step / 2.0), start.y);
        let mut branch = vec![start];
        for sign in [1.0, -1.0] {
            branch.reverse();
            let mut at = start;
            for count in 0..MAX_STEPS {
                at = settle(at.moved(Point::default().direction(field(at).1).normal(), sign * step));
                let inside = Rect::around(at, 0.0, 0.0).kept_inside(ground).center();
                // A branch ends where it meets another, or closes a loop.
                let own = &branch[..branch.len().saturating_sub(3)];
                let mut earlier = self.branches.iter().flatten().chain(own);
                let junction = earlier.find(|it| count > 0 && it.distance(at) < step * 0.7).copied();
                branch.push(junction.unwrap_or(inside));
                if junction.is_some() || inside != at {
                    break;
                }
            }
        }
        self.branches.push(branch);
    }

    /// Returns the drawing, if there's a crack.
    pub fn item(&self, layout: &Layout) -> Option<Item> {
        let (mut pen, step) = (Pen::default(), step(layout));
        for (rank, branch) in self.branches.iter().enumerate() {
            let line = smoothed(branch, step);
            // A branch that merges right away would look like a splinter.
            if rank > 0 && line.len() < 4 {
                continue;
            }
            let mut outline = vec![];
            for (index, &at) in line.iter().enumerate() {
                let [before, after] =
                    [index.saturating_sub(1), (index + 1).min(line.len() - 1)].map(|it| line[it]);
                let normal = before.direction(after).normal();
                // The crack tapers at its ends, and narrows where machines are close. It also narrows in a bend,
                // whose inner edge would otherwise cross itself.
                let straightness = before.distance(after) / (2.0 * step);
                let clearance = at.distance(nearest_card(layout, at, &|_| true));
                let reach = (step * 0.8 * (straightness * straightness).min(1.0)).min(clearance.max(5.0));
                let jag = [0.4, -0.25, 0.15, -0.4, 0.3, 0.0, -0.35][index % 7];
                let width = [0.36, 0.55, 0.44][index % 3];
                outline.push(at.moved(normal, reach * (jag + width)));
                outline.insert(0, at.moved(normal, reach * (jag - width)));
            }
            pen.add("crack", Shape::Polyline(outline));
        }
        let middle = self.line().get(self.line().len() / 2)?;
        Some(Item::decoration(Key::Crack, "partition", Rect::around(*middle, 0.0, 0.0), pen))
    }
}

/// Returns `line` with its corners rounded, and without points that are less than half a step from the last.
fn smoothed(line: &[Point], step: f64) -> Vec<Point> {
    let mut points: Vec<Point> = vec![];
    for (index, &at) in line.iter().enumerate() {
        let neighbors = line.get(index.wrapping_sub(1)).zip(line.get(index + 1));
        let at = neighbors.map_or(at, |(before, after)| at.toward(before.toward(*after, 0.5), 0.5));
        if points.last().is_none_or(|last| last.distance(at) >= step / 2.0) {
            points.push(at);
        }
    }
    points
}

/// Returns a number for each card, which is the same for those that can reach each other. Without `with_clients`,
/// a client connects nothing, and is on the side of the nearest server that it can reach.
fn sides(layout: &Layout, scene: &Scene, with_clients: bool) -> Vec<usize> {
    let mut sides: Vec<usize> = (0..layout.cards.len()).collect();
    let index = |id: NodeId| layout.cards.iter().position(|slot| slot.id == id);
    let counts = |id: NodeId| with_clients || scene.node(id).is_some_and(|node| !node.is_client);
    let working = || scene.links.iter().filter(|link| !link.is_dead()).map(|link| link.ends);
    for ends in working().filter(|ends| counts(ends[0]) && counts(ends[1])) {
        if let [Some(a), Some(b)] = ends.map(index) {
            let (kept, merged) = (sides[a], sides[b]);
            sides.iter_mut().filter(|side| **side == merged).for_each(|side| *side = kept);
        }
    }
    for (client, slot) in layout.cards.iter().enumerate().filter(|(_, slot)| !counts(slot.id)) {
        let servers = working().filter(|ends| ends.contains(&slot.id)).flatten().filter(|&id| counts(id));
        let distance =
            |&server: &usize| layout.cards[server].bounds.center().distance(slot.bounds.center()) as u32;
        sides[client] = sides[servers.filter_map(index).min_by_key(distance).unwrap_or(client)];
    }
    sides
}

/// Returns the point that is nearest to `at` on any of the cards whose index is selected.
fn nearest_card(layout: &Layout, at: Point, is_selected: &dyn Fn(usize) -> bool) -> Point {
    let mut nearest = point(1e6, 1e6);
    for (_, slot) in layout.cards.iter().enumerate().filter(|(index, _)| is_selected(*index)) {
        let edge = Rect::around(at, 0.0, 0.0).kept_inside(slot.bounds).center();
        if at.distance(edge) < at.distance(nearest) {
            nearest = edge;
        }
    }
    nearest
}

/// Returns the distance between a crack's corners, in pixels.
fn step(layout: &Layout) -> f64 {
    (layout.regions.area.width.min(layout.regions.area.height) / 16.0).clamp(18.0, 36.0)
}

/// Returns the part of the stage that can crack, which leaves out text that has no background of its own.
fn ground(layout: &Layout) -> Rect {
    let bottom = layout.regions.legend.map_or(layout.canvas.height, |legend| legend.y);
    rect(0.0, 0.0, layout.canvas.width, bottom)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_doubles_back_is_straightened() {
        let line = [0.0, 20.0, 40.0, 30.0, 60.0, 80.0, 78.0].map(|x| point(x, 0.0));
        assert!(smoothed(&line, 20.0).windows(2).all(|pair| pair[1].x - pair[0].x >= 10.0));
    }
}
