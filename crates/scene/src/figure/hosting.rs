//! The parts shared by the figures that draw nodes themselves: rings and networks.
//!
//! These nodes can move during a run, so each frame computes their positions.

use faultline_model::{Card, Figure, FigureKind, Hue, NodeId};

use super::{Drawn, EM, FigureNeeds, Renderer};
use crate::card::{MIN_ART, tint};
use crate::geometry::{Point, Rect};
use crate::mark::{Pen, Shape};
use crate::requirements::raise;
use crate::screen::{self, Vacancy};
use crate::wire::Wire;
use crate::{Casting, Drag, Face, Item, Key, Layout, Node, Requirements, Scene};

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include,
    measure: |_, _, max_width| (max_width, 0.0, false),
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

/// Puts `figure` in `scene`, with the result of `drag` previewed.
fn describe(mut figure: Figure, scene: &mut Scene, _: &Casting, drag: Option<Drag>) {
    match &mut figure {
        Figure::Ring(ring) => {
            scene.hosted.extend(ring.members.iter().map(|member| member.node));
            let is_up = |id| scene.node(id).is_none_or(|node| node.face != Face::Crashed);
            drag.inspect(|drag| super::ring::preview(ring, *drag, is_up));
        }
        Figure::Network(network) => scene.hosted.extend(network.nodes.iter().map(|(node, _)| *node)),
        _ => {}
    }
    let viewer = user(scene).map(|node| node.id);
    scene.hosted.extend(viewer);
    faultline_model::sort(&mut scene.hosted);
    scene.hosted.dedup();
    scene.figure = Some(figure);
}

/// Returns the node whose screen is drawn with the figure.
fn user(scene: &Scene) -> Option<&Node> {
    scene.nodes.iter().find(|node| node.screen.is_some())
}

fn include(needs: &mut Requirements, figure: &Figure, scene: &Scene) -> bool {
    let needs = &mut needs.figure;
    let before = needs.clone();
    match (needs.get_or_insert_with(|| FigureNeeds::new(figure.kind())), figure) {
        (needs, Figure::Ring(ring)) => needs.include_ring(ring, scene),
        (needs, Figure::Network(network)) => needs.include_key(&network.key),
        _ => {}
    }
    if let Some(needs) = needs {
        needs.members.has_screen |= user(scene).is_some();
    }
    *needs != before
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (bounds, _, needs) = layout.figure.as_ref()?;
    let mut area = *bounds;
    let vacancy = match needs.vacancy() {
        // The sandbox's stage is lower, so the ring's members reach further into the corner.
        Vacancy::Corner(depth) if scene.has_tools => Vacancy::Corner(depth / 2.0),
        other => other,
    };
    let inset = user(scene)
        .and_then(|node| Some((node, (screen::renderer()?.draw_inset)(node, &mut area, vacancy)?)));
    let (mut items, mut hosted) = match scene.figure.as_ref()? {
        Figure::Ring(ring) => {
            needs.draw_ring(scene, ring, area, inset.as_ref().map(|(_, screen)| screen.bounds))
        }
        Figure::Network(network) => needs.draw_network(scene, network, area),
        _ => return None,
    };
    if let Some((node, screen)) = inset {
        let bounds = screen.bounds;
        // A client has no other place in the figure.
        if let Err(index) = hosted.placed.binary_search_by_key(&node.id, |it| it.node) {
            hosted.placed.insert(index, HostedNode { node: node.id, bounds, port: bounds.center() });
            items.push(Item { is_solid: false, ..node_item(node, bounds, Pen::default(), "") });
        }
        items.push(screen);
    }
    Some((items, Some(Box::new(Layout { hosted, ..layout.clone() }))))
}

/// The positions of the nodes in a figure. Unlike cards, they can move during a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct HostedNodes {
    /// The nodes, ordered by ID.
    pub placed: Vec<HostedNode>,
    /// The center and the number of positions, if the figure is a ring.
    pub ring: Option<(Point, u64)>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct HostedNode {
    pub node: NodeId,
    pub bounds: Rect,
    /// The point where the node's messages start and end.
    pub port: Point,
}

impl HostedNodes {
    pub fn get(&self, node: NodeId) -> Option<&HostedNode> {
        self.placed.binary_search_by_key(&node, |hosted| hosted.node).ok().map(|index| &self.placed[index])
    }

    /// Returns the path of messages between two hosted nodes.
    pub fn wire(&self, from: NodeId, to: NodeId) -> Option<Wire> {
        let (from, to) = (self.get(from)?, self.get(to)?);
        let wire = match self.ring {
            Some((center, _)) => {
                Wire { curve: chord(from.port, to.port, center), visible: [0.0, 1.0], ..Wire::default() }
            }
            None => Wire::straight(from.bounds, to.bounds),
        };
        Some(Wire { labeled: Some(wire.visible), ..wire })
    }
}

/// Returns a curve between two points on a circle that bows toward its center, so that even a short one stands
/// clear of the circle.
pub(super) fn chord(from: Point, to: Point, center: Point) -> [Point; 4] {
    let span = from.distance(to) / from.distance(center).max(1.0);
    let pull = (0.16 + span * 0.3).min(0.5);
    [from, from.toward(center, pull), to.toward(center, pull), to]
}

/// The largest extent of the nodes in a figure. Widths are in ems.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Needs {
    pub count: usize,
    pub has_arrows: bool,
    pub has_screen: bool,
    pub name: f64,
    pub label: f64,
}

impl FigureNeeds {
    fn vacancy(&self) -> Vacancy {
        match self.kind {
            FigureKind::Ring if !self.members.has_arrows => Vacancy::Middle,
            // The members of a crowded ring reach into its corners.
            FigureKind::Ring if self.members.count > 6 => Vacancy::Corner(20.0),
            _ => Vacancy::Corner(52.0),
        }
    }

    /// Returns `true` if, on a phone, a screen takes some of the figure's height.
    pub fn is_below_screen(&self) -> bool {
        self.members.has_screen && self.vacancy() != Vacancy::Middle
    }

    pub(super) fn include_member(&mut self, name: &str, label: &str) {
        raise(&mut self.members.name, EM.width(name));
        raise(&mut self.members.label, EM.width(label));
    }
}

/// Draws a node's drawing in the square `bounds`, or a dot if that's too small.
pub(super) fn draw_body(pen: &mut Pen, node: &Node, bounds: Rect, hue: Hue) {
    let is_down = node.face == Face::Crashed;
    match bounds.width >= MIN_ART {
        true => {
            *pen.add("art", Shape::Art(bounds, node.body, node.face)) =
                Some(if is_down { Hue::Gray } else { hue });
        }
        false if is_down => pen.cross(bounds.center(), bounds.width / 3.0),
        false => *pen.dot("dot", bounds.center(), bounds.width) = Some(hue),
    }
}

/// Draws a dot in the style of `card`.
pub(super) fn draw_dot(pen: &mut Pen, center: Point, diameter: f64, card: &Card) {
    *pen.dot(if card.solid { "dot" } else { "dot hollow fine" }, center, diameter) = Some(tint(card));
}

/// Returns the item of a node whose marks are relative to the middle of `bounds`.
pub(super) fn node_item(node: &Node, bounds: Rect, pen: Pen, label: &str) -> Item {
    let label = crate::describe::join(", ", &[&node.description, label]);
    Item { at: bounds.center(), ..Item::fixed(Key::Node(node.id), node.class(), bounds, pen, label) }
}
