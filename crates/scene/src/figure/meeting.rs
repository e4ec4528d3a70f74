//! The meeting: a street with a house at each end and a table for two between them.

use faultline_i18n::tr;
use faultline_model::{Figure, Hue};

use super::{Drawn, FigureNeeds, Renderer, panel_items};
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Pen, Shape};
use crate::{Face, Layout, Scene};

const MAX_WIDTH: f64 = 860.0;

pub(super) static RENDERER: Renderer = Renderer {
    describe: |figure, scene, _, _| scene.figure = Some(figure),
    include: FigureNeeds::include_fixed,
    measure: |style, _, max_width| {
        (max_width.min(MAX_WIDTH), style.row * 2.4, style.is_cramped(max_width, 12.0))
    },
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

/// A point on the street. Lengths are in percent of the figure's height, and heights are above the ground.
#[derive(Clone, Copy)]
struct Spot {
    base: Point,
    unit: f64,
}

impl Spot {
    fn moved(self, distance: f64) -> Spot {
        Spot { base: self.at(distance, 0.0), ..self }
    }

    fn at(self, x: f64, height: f64) -> Point {
        point(self.base.x + x * self.unit, self.base.y - height * self.unit)
    }

    /// Returns a rectangle that is centered above the spot.
    fn block(self, width: f64, bottom: f64, top: f64) -> Rect {
        let corner = self.at(-width / 2.0, top);
        rect(corner.x, corner.y, width * self.unit, (top - bottom) * self.unit)
    }

    /// Returns a triangle that reaches the top of the figure.
    fn roof(self, width: f64, bottom: f64) -> Shape {
        let [left, right] = [-0.5, 0.5].map(|side| self.at(side * width, bottom));
        Shape::Polyline(vec![left, self.at(0.0, 98.0), right, left])
    }
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(bounds, ..), Figure::Meeting(parties)) = (layout.figure.as_ref()?, scene.figure.as_ref()?) else {
        return None;
    };
    let (mut pen, street) = (Pen::default(), bounds.inflated(-3.0));
    let unit = (street.height / 100.0).min(street.width / 500.0);
    let table = Spot { base: point(street.center().x, street.bottom()), unit };
    let half_length = street.width / 2.0 / unit;
    draw_table(&mut pen, table);

    let mut spoken = vec![];
    for (party, other, side) in [(parties[0], parties[1], -1.0), (parties[1], parties[0], 1.0)] {
        let node = scene.node(party.node)?;
        let (house, seat) = (table.moved(side * (half_length - 48.0)), table.moved(side * 54.0));
        draw_house(&mut pen, house, node.hue);
        draw_chair(&mut pen, seat, party.goes == Some(false) && other.goes == Some(true));
        let square = match party.goes {
            Some(true) => seat.block(58.0, 14.0, 72.0),
            Some(false) => house.block(46.0, 10.0, 56.0),
            None => house.moved(side * -66.0).block(58.0, -2.0, 56.0),
        };
        let name = &node.name;
        let (face, sentence) = match (party.goes, other.goes) {
            (Some(true), Some(false)) => (Face::Worried, tr!("{name} sits alone at the table")),
            (Some(true), _) => (Face::Fine, tr!("{name} is at the table")),
            (Some(false), _) => (Face::Paused, tr!("{name} stays home")),
            (None, _) => (Face::Busy, tr!("{name} waits at the door")),
        };
        *pen.add("art", Shape::Art(square, node.body, face)) = Some(node.hue);
        spoken.push(sentence);
    }
    pen.add("wire", Shape::Polyline(vec![table.at(-half_length, 0.0), table.at(half_length, 0.0)]));
    panel_items(bounds, pen, spoken.join(". "), vec![])
}

fn draw_house(pen: &mut Pen, spot: Spot, hue: Hue) {
    *pen.rect("plaque", spot.block(74.0, 0.0, 66.0), 2.0) = Some(hue);
    *pen.add("roof", spot.roof(90.0, 66.0)) = Some(hue);
    *pen.rect("tag", spot.block(52.0, 11.0, 57.0), 6.0 * spot.unit) = Some(hue);
}

/// Draws a table under a striped parasol.
fn draw_table(pen: &mut Pen, spot: Spot) {
    for part in [spot.block(3.0, 0.0, 78.0), spot.block(24.0, 0.0, 4.0), spot.block(56.0, 28.0, 34.0)] {
        pen.rect("gold-dark", part, 2.0 * spot.unit);
    }
    for (class, width) in [("roof", 160.0), ("plaque", 96.0), ("roof", 32.0)] {
        *pen.add(class, spot.roof(width, 76.0)) = Some(Hue::Amber);
    }
}

/// Draws a chair, with the outline of a person if its guest has let the other one down.
fn draw_chair(pen: &mut Pen, spot: Spot, is_missed: bool) {
    let [left, right] = [-14.0, 14.0].map(|x| spot.moved(x).block(3.0, 0.0, 14.0));
    for part in [left, right, spot.block(42.0, 12.0, 17.0)] {
        pen.rect("gold-dark", part, 2.0 * spot.unit);
    }
    if is_missed {
        for part in [spot.block(36.0, 18.0, 35.0), spot.block(28.0, 36.0, 64.0)] {
            pen.rect("chip void", part, part.height / 2.0);
        }
    }
}
