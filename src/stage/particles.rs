//! Messages that are too many for SVG elements, painted on a canvas.

use std::f64::consts::TAU;

use faultline_model::{Hue, MsgId};
use faultline_scene::Particle;
use leptos::html::Canvas;
use wasm_bindgen::{Clamped, JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, ImageData};

use super::context::StageContext;
use super::viewport::Viewport;
use crate::session::{Target, use_playback, use_run, use_selection};
use crate::stage::faults::target_id;
use crate::ui::widgets::{hue_attr, use_theme};
use crate::ui::*;

const DOT_RADIUS_PX: f64 = 4.5;
/// The most particles that are drawn as circles. A canvas call for each of thousands would take most of a frame, so
/// any more are written into a bitmap as squares.
const MAX_CIRCLES: usize = 300;
const SQUARE_PX: usize = 4;
/// The number of upcoming deliveries that get a button while playback is paused.
const MAX_BUTTONS: usize = 40;

/// The canvas, which covers the picture and ignores the pointer.
#[component]
pub fn ParticleCanvas(stage: StageContext) -> impl IntoView {
    let canvas = NodeRef::<Canvas>::new();
    let (theme, prefers_dark) = (use_theme(), use_media_query("(prefers-color-scheme: dark)"));
    let (colors, bitmap) = (StoredValue::new(Vec::<(Hue, String)>::new()), StoredValue::new(Vec::new()));
    let uses_bitmap = Memo::new(move |_| stage.renderer.read().particles().len() > MAX_CIRCLES);
    let context = Memo::new_owning(move |_| {
        theme.0.track();
        prefers_dark.track();
        colors.set_value(vec![]);
        let ratio = if uses_bitmap.get() { 1.0 } else { window().device_pixel_ratio().min(2.0) };
        (canvas.get().and_then(|canvas| prepare(&canvas, stage.viewport.get(), ratio)), true)
    });
    effect(move |was_blank: Option<Option<bool>>| {
        let (context, canvas, renderer) = (context.get()?, canvas.get()?, stage.renderer.read());
        let (particles, viewport) = (renderer.particles(), stage.viewport.get());
        colors.update_value(|colors| {
            for particle in particles {
                if !colors.iter().any(|(hue, _)| *hue == particle.hue) {
                    colors.push((particle.hue, resolve_color(&canvas, particle.hue).unwrap_or_default()));
                }
            }
            if uses_bitmap.get() {
                return bitmap
                    .update_value(|bitmap| _ = paint_squares(&context, bitmap, particles, colors, viewport));
            }
            if was_blank != Some(Some(true)) {
                context.clear_rect(viewport.origin.x, viewport.origin.y, viewport.width, viewport.height);
            }
            colors.iter().for_each(|(hue, color)| paint_circles(&context, particles, *hue, color));
        });
        Some(particles.is_empty())
    });
    view! { <canvas class="particles" node_ref=canvas aria-hidden="true"></canvas> }
}

/// Sizes the canvas for the viewport at `ratio` pixels per CSS pixel, and returns a context in picture coordinates.
fn prepare(canvas: &HtmlCanvasElement, viewport: Viewport, ratio: f64) -> Option<CanvasRenderingContext2d> {
    canvas.set_width((viewport.width * ratio) as u32);
    canvas.set_height((viewport.height * ratio) as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
    context.scale(ratio, ratio).ok()?;
    context.translate(-viewport.origin.x, -viewport.origin.y).ok()?;
    context.set_line_width(2.0);
    Some(context)
}

/// Reads a hue's color in the current theme from the style sheet, in the form `rgb(77, 127, 247)`.
fn resolve_color(canvas: &HtmlCanvasElement, hue: Hue) -> Option<String> {
    canvas.set_attribute("data-hue", hue_attr(hue)).ok()?;
    window().get_computed_style(canvas).ok()??.get_property_value("color").ok()
}

/// Paints the particles of one hue.
fn paint_circles(context: &CanvasRenderingContext2d, particles: &[Particle], hue: Hue, color: &str) {
    context.set_fill_style_str(color);
    context.set_stroke_style_str(color);
    for Particle { at, hollow, .. } in particles.iter().filter(|particle| particle.hue == hue) {
        context.begin_path();
        // This fails only for a negative radius.
        let _ = context.arc(at.x, at.y, DOT_RADIUS_PX - f64::from(u8::from(*hollow)), 0.0, TAU);
        if *hollow { context.stroke() } else { context.fill() }
    }
}

/// Replaces the canvas's contents with squares. `bitmap` is scratch space that's kept between frames.
fn paint_squares(
    context: &CanvasRenderingContext2d,
    bitmap: &mut Vec<u8>,
    particles: &[Particle],
    colors: &[(Hue, String)],
    viewport: Viewport,
) -> Result<(), JsValue> {
    rasterize(bitmap, particles, colors, viewport);
    let image = ImageData::new_with_u8_clamped_array(Clamped(bitmap), viewport.width as u32)?;
    context.put_image_data(&image, 0.0, 0.0)
}

/// Fills `bitmap` with the viewport's RGBA pixels, row by row. Squares that cross its edge are left out.
fn rasterize(bitmap: &mut Vec<u8>, particles: &[Particle], colors: &[(Hue, String)], viewport: Viewport) {
    let (width, height) = (viewport.width as usize, viewport.height as usize);
    if bitmap.len() == width * height * 4 {
        bitmap.fill(0);
    } else {
        *bitmap = vec![0; width * height * 4];
    }
    let corner = |center: f64, size: usize| {
        let start = center - SQUARE_PX as f64 / 2.0 + 0.5;
        (start >= 0.0 && start as usize + SQUARE_PX <= size).then_some(start as usize)
    };
    for (hue, color) in colors {
        let mut channels =
            color.split(['(', ',', ')']).filter_map(|part| part.trim_ascii().parse::<u8>().ok());
        let pixel: [u8; 4] = std::array::from_fn(|_| channels.next().unwrap_or(u8::MAX));
        let row = [pixel; SQUARE_PX];
        for Particle { at, .. } in particles.iter().filter(|particle| particle.hue == *hue) {
            let (x, y) = (corner(at.x - viewport.origin.x, width), corner(at.y - viewport.origin.y, height));
            let Some((x, y)) = x.zip(y) else { continue };
            for line in y..y + SQUARE_PX {
                bitmap[(line * width + x) * 4..][..SQUARE_PX * 4].copy_from_slice(row.as_flattened());
            }
        }
    }
}

/// Buttons for the selected and the highlighted particle and, while paused, for the next ones to arrive.
#[component]
pub fn ParticleButtons(stage: StageContext) -> impl IntoView {
    let (run, playback, selection) = (use_run(), use_playback(), use_selection());
    let ids = Memo::new(move |_| {
        let mut ids: Vec<MsgId> = vec![];
        if !playback.is_playing() {
            ids.extend(run.view().next.iter().filter_map(|next| next.msg_id).take(MAX_BUTTONS));
        }
        for target in [selection.selected(), selection.highlighted()] {
            if let Some(Target::Msg(id)) =
                target.filter(|target| !ids.iter().any(|id| *target == Target::Msg(*id)))
            {
                ids.push(id);
            }
        }
        stage.renderer.with(|renderer| ids.retain(|id| renderer.particles().iter().any(|dot| dot.id == *id)));
        ids
    });
    let button = move |id: MsgId| {
        let (view, target) = (untrack(|| run.view()), Some(Target::Msg(id)));
        let label = view.in_flight.iter().find(|message| message.msg_id == id).map(|message| {
            tr!(
                "{kind} from {from} to {to}",
                kind = message.kind,
                from = message.from.name,
                to = message.to.name
            )
        });
        let transform = move || {
            let (at, _) = stage.renderer.with(|renderer| renderer.locate(&Target::Msg(id)))?;
            Some(format!("translate({at})"))
        };
        view! {
            <g transform=transform class:highlighted=move || selection.highlighted() == target>
                <g class="handle" id=target_id(&Target::Msg(id)) role="button" tabindex="-1" aria-haspopup="menu" aria-label=label>
                    <circle class="hit" r="8"/>
                </g>
            </g>
        }
    };
    view! { <For each=move || ids.get() key=|id| *id let(id)>{button(id)}</For> }
}

#[cfg(test)]
mod tests {
    use faultline_scene::Point;

    use super::*;

    #[test]
    fn a_particle_becomes_a_square_of_its_color_unless_it_is_out_of_view() {
        let particle = |x, y| Particle { id: MsgId(1), at: Point { x, y }, hue: Hue::Blue, hollow: false };
        let particles = [particle(5.0, 3.0), particle(-9.0, 3.0), particle(9.5, 3.0), particle(5.0, 80.0)];
        let (mut bitmap, colors) = (vec![7; 10 * 6 * 4], [(Hue::Blue, format!("rgb{:?}", (77, 127, 247)))]);
        rasterize(&mut bitmap, &particles, &colors, Viewport::new(10.0, 6.0));
        for (index, pixel) in bitmap.chunks(4).enumerate() {
            let is_inside = (3..7).contains(&(index % 10)) && (1..5).contains(&(index / 10));
            assert_eq!(pixel, if is_inside { [77, 127, 247, 255] } else { [0; 4] }, "pixel {index}");
        }
    }
}
