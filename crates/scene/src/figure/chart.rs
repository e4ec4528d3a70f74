//! The entry points of the figures that plot numbers: histograms, curves, pulses and suspicion levels.

use faultline_model::{Figure, FigureKind};

use super::lanes::MAX_WIDTH;
use super::{CAPTION_HEIGHT, Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::{Layout, Requirements, Scene};

pub(super) static RENDERER: Renderer = Renderer {
    describe: |mut figure, scene, _, _| {
        if let Figure::Suspicion(suspicion) = &mut figure {
            suspicion.curves.retain(|curve| scene.node(curve.node).is_some());
        }
        scene.figure = Some(figure);
    },
    include,
    measure,
    dock: |_, _| None,
    draw,
    draw_plot: |style, figure, needs, bounds, time_us| {
        let inner = bounds.inflated(-style.padding);
        match figure {
            Figure::Suspicion(suspicion) => {
                Some(style.draw_suspicion_curves(suspicion, needs, inner, time_us))
            }
            Figure::Pulses(pulses) => Some(style.draw_pulses(pulses, inner, time_us)),
            _ => None,
        }
    },
};

fn include(needs: &mut Requirements, figure: &Figure, _: &Scene) -> bool {
    FigureNeeds::grow(needs, figure, |needs| match figure {
        Figure::Histogram(histogram) => needs.include_histogram(histogram),
        Figure::Curve(curve) => needs.include_curve(curve),
        Figure::Suspicion(suspicion) => needs.include_suspicion(suspicion),
        Figure::Pulses(pulses) => needs.rows = needs.rows.max(pulses.len()),
        _ => {}
    })
}

fn measure(style: Style, needs: &FigureNeeds, max_width: f64) -> (f64, f64, bool) {
    let height = match needs.kind {
        FigureKind::Suspicion => style.suspicion_height(needs),
        FigureKind::Pulses => style.pulses_height(needs),
        FigureKind::Curve => 4.0 * CAPTION_HEIGHT + 5.0 * style.row,
        _ => 5.0 * CAPTION_HEIGHT + 3.5 * style.row,
    };
    let is_cramped = max_width < 25.0 * style.padding;
    (max_width.min(MAX_WIDTH), height + 2.0 * style.padding, is_cramped)
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (bounds, style, needs) = layout.figure.as_ref()?;
    let (mut pen, inner) = style.draw_panel(*bounds);
    let label = match scene.figure.as_ref()? {
        Figure::Histogram(histogram) => style.draw_histogram(&mut pen, histogram, needs, inner),
        Figure::Curve(curve) => style.draw_curve(&mut pen, curve, needs, inner),
        Figure::Suspicion(suspicion) => style.draw_suspicion(&mut pen, suspicion, needs, inner),
        Figure::Pulses(pulses) => style.draw_pulse_titles(&mut pen, pulses, inner),
        _ => return None,
    };
    panel_items(*bounds, pen, label, vec![])
}
