//! Canvas rendering for drawings that have too many shapes for SVG.
//!
//! The style sheet still controls their appearance: a hidden probe element is given each stroke's class, and
//! its computed style is copied to the canvas context.

use std::sync::Arc;

use leptos::html::Canvas;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, CssStyleDeclaration, Element, Path2d};

use super::drawing::{Drawing, Stroke};
use crate::ui::widgets::{hue_attr, use_theme};
use crate::ui::*;

/// The maximum canvas area. Larger drawings are rendered below the screen's resolution.
const MAX_PIXELS: f64 = 12e6;

/// A canvas that renders large drawings and is hidden for small ones.
#[component]
pub fn CanvasLayer(
    #[prop(into)] drawing: Signal<Arc<Drawing>>,
    #[prop(into)] width: Signal<f64>,
    height: Signal<f64>,
    /// The CSS transform that positions the layer.
    shift: Signal<String>,
) -> impl IntoView {
    let canvas = NodeRef::<Canvas>::new();
    let theme = use_theme();
    let dark = use_media_query("(prefers-color-scheme: dark)");
    effect(move |_| {
        dark.track();
        // Track the theme, so that the canvas is repainted when it changes.
        theme.label();
        let size = (width.get(), height.get());
        let Some(canvas) = canvas.get() else {
            return;
        };
        drawing.with(|drawing| {
            let large = drawing.is_large();
            if large {
                // If canvas is unavailable, the lanes and the event list still work.
                let _ = draw(&canvas, drawing, size);
            }
            let _ = canvas.toggle_attribute_with_force("hidden", !large);
        });
    });
    view! { <canvas class="layer moving" node_ref=canvas aria-hidden="true" style:transform=shift></canvas> }
}

fn draw(canvas: &web_sys::HtmlCanvasElement, drawing: &Drawing, size: (f64, f64)) -> Result<(), JsValue> {
    let pixel_ratio = window().device_pixel_ratio().min((MAX_PIXELS / (size.0 * size.1).max(1.0)).sqrt());
    canvas.set_width((size.0 * pixel_ratio) as u32);
    canvas.set_height((size.1 * pixel_ratio) as u32);
    let style = canvas.unchecked_ref::<web_sys::HtmlElement>().style();
    style.set_property("width", &format!("{}px", size.0))?;
    style.set_property("height", &format!("{}px", size.1))?;
    let context: CanvasRenderingContext2d = canvas.get_context("2d")?.ok_or(JsValue::NULL)?.unchecked_into();
    context.scale(pixel_ratio, pixel_ratio)?;
    let parent = canvas.parent_element().ok_or(JsValue::NULL)?;
    let probe = Probe::attach_to(&parent)?;
    for stroke in &drawing.strokes {
        probe.apply_class(stroke)?;
        paint(&context, &probe.style, &stroke.path)?;
    }
    probe.element.set_attribute("class", "bulk-count")?;
    context.set_global_alpha(1.0);
    context.set_fill_style_str(&probe.style.get_property_value("fill")?);
    context.set_font(&probe.style.get_property_value("font")?);
    context.set_text_align("center");
    for label in &drawing.labels {
        context.fill_text(&label.text, label.x, label.y)?;
    }
    probe.element.parent_element().ok_or(JsValue::NULL)?.remove();
    Ok(())
}

/// Fills and strokes an SVG path according to a computed style.
fn paint(context: &CanvasRenderingContext2d, style: &CssStyleDeclaration, path: &str) -> Result<(), JsValue> {
    let value = |name: &str| style.get_property_value(name);
    let shape = Path2d::new_with_path_string(path)?;
    context.set_global_alpha(value("opacity")?.parse().unwrap_or(1.0));
    let fill = value("fill")?;
    if fill != "none" {
        context.set_fill_style_str(&fill);
        context.fill_with_path_2d(&shape);
    }
    let stroke = value("stroke")?;
    if stroke != "none" {
        let length = |name: &str| value(name).map(|text| text.trim_end_matches("px").parse().unwrap_or(1.0));
        context.set_stroke_style_str(&stroke);
        context.set_line_width(length("stroke-width")?);
        context.set_line_cap(&value("stroke-linecap")?);
        context.set_line_join(&value("stroke-linejoin")?);
        let dashes = js_sys::Array::new();
        for dash in value("stroke-dasharray")?.split([',', ' ']) {
            if let Ok(dash) = dash.trim_end_matches("px").parse::<f64>() {
                dashes.push(&dash.into());
            }
        }
        context.set_line_dash(&dashes)?;
        context.stroke_with_path(&shape);
    }
    Ok(())
}

/// An invisible SVG element used to read computed styles.
struct Probe {
    element: Element,
    style: CssStyleDeclaration,
}

impl Probe {
    fn attach_to(parent: &Element) -> Result<Probe, JsValue> {
        const SVG: Option<&str> = Some("http://www.w3.org/2000/svg");
        let svg = document().create_element_ns(SVG, "svg")?;
        svg.set_attribute("class", "layer spacetime-graphics")?;
        svg.set_attribute("width", "0")?;
        let element = document().create_element_ns(SVG, "path")?;
        svg.append_child(&element)?;
        parent.append_child(&svg)?;
        let style = window().get_computed_style(&element)?.ok_or(JsValue::NULL)?;
        Ok(Probe { element, style })
    }

    fn apply_class(&self, stroke: &Stroke) -> Result<(), JsValue> {
        self.element.set_attribute("class", stroke.kind.class())?;
        self.element.set_attribute("data-hue", hue_attr(stroke.hue))
    }
}
