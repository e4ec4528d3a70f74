//! The entry points of the figures that show how callers handle failures: call trees and circuit breakers.

use faultline_model::{Figure, FigureKind};

use super::{Drawn, FigureNeeds, Renderer, Style, breaker, panel_items};
use crate::{Layout, Scene};

pub(super) static RENDERER: Renderer = Renderer {
    describe: |figure, scene, _, _| scene.figure = Some(figure),
    // Both figures have a fixed size.
    include: FigureNeeds::include_fixed,
    measure,
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn measure(style: Style, needs: &FigureNeeds, max_width: f64) -> (f64, f64, bool) {
    let height = match needs.kind {
        FigureKind::Breaker => style.breaker_height(),
        _ => style.call_tree_height(),
    };
    let [narrowest, widest] = [10.0 * style.row, 14.0 * style.row.max(28.0)];
    (max_width.min(widest), height, max_width < narrowest)
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (bounds, style, _) = layout.figure.as_ref()?;
    let (mut pen, inner) = style.draw_panel(*bounds);
    let (label, switch) = match scene.figure.as_ref()? {
        Figure::Tree(tree) => (style.draw_call_tree(&mut pen, scene, tree, inner), None),
        Figure::Breaker(it) => (style.draw_breaker(&mut pen, it, inner), breaker::switch(layout, it)),
        _ => return None,
    };
    panel_items(*bounds, pen, label, Vec::from_iter(switch))
}
