//! One of the protocol's figures, drawn at the width of the panel.

use std::rc::Rc;

use faultline_model::FigureKind;
use faultline_scene::{Frame, figure_chunk, panel_figure};
use faultline_sim::AnyWorld;
use leptos::html::Div;

use crate::session::{use_run, use_stage_setup};
use crate::ui::widgets::{LazyPane, lazy_from};
use crate::ui::*;

/// Renders the figure of `world`, or else of the run at its cursor, once its code has been fetched.
pub fn view(kind: FigureKind, world: Option<Signal<Option<Box<dyn AnyWorld>>>>) -> View {
    lazy_from(tr!("The panel"), move || {
        Box::pin(async move {
            figure_chunk(kind).fetch().await.map_err(|error| error.to_string())?;
            Ok(Rc::new(move || figure(kind, world)) as LazyPane)
        })
    })
}

fn figure(kind: FigureKind, world: Option<Signal<Option<Box<dyn AnyWorld>>>>) -> View {
    let (run, setup) = (use_run(), use_stage_setup());
    let container = NodeRef::<Div>::new();
    let ElementSize { width, .. } = use_element_size(container);
    let casting = Memo::new(move |_| setup.staging().casting.clone());
    // Most events leave the frame as it is, and so don't touch the DOM.
    let frame = Memo::new(move |_| {
        let width = Some(width.get()).filter(|width| *width > 0.0)?;
        if let Some(world) = world {
            let world = world.read();
            let world = Option::as_deref(&world)?;
            let mut view = world.view();
            untrack(|| setup.config()).labels.apply(&mut view);
            return panel_figure(&view, world, &casting.read(), kind, width);
        }
        run.with_timeline(|timeline| {
            panel_figure(&run.view(), timeline.world(), &casting.read(), kind, width)
        })?
    });
    let svg = move || frame.with(|frame| frame.as_ref().map(Frame::to_svg).unwrap_or_default());
    let height =
        move || format!("{}px", frame.with(|frame| frame.as_ref().map_or(0.0, |frame| frame.height)));
    view! {
        <div class="panel-figure" style:--height=height node_ref=container prop:innerHTML=svg></div>
        <Show when=move || { width.get() > 0.0 && frame.read().is_none() }><p class="empty-state">{tr!("Nothing yet.")}</p></Show>
    }
}
