//! The entry points of the figure that is drawn behind the cards: sets.

use faultline_model::Figure;

use super::{Drawn, Renderer, sets};
use crate::requirements::raise;
use crate::{Casting, Drag, Layout, Scene};

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, _, _| raise(&mut needs.card_margin, sets::MARGIN),
    measure: |_, _, max_width| (max_width, 0.0, false),
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn describe(mut figure: Figure, scene: &mut Scene, _: &Casting, _: Option<Drag>) {
    if let Figure::Sets(sets) = &mut figure {
        sets.retain(|set| scene.node(set.owner).is_some());
        sets.truncate(sets::STYLES.len());
    }
    scene.figure = Some(figure);
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let Figure::Sets(sets) = scene.figure.as_ref()? else { return None };
    Some((sets::draw(layout, scene, sets), None))
}
