//! Captures part of the page as a self-contained SVG image.

use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    CanvasRenderingContext2d, CssStyleDeclaration, DomRect, Element, HtmlCanvasElement, HtmlImageElement,
    Response,
};

use super::embedded::RUN_ID;
use super::formats::encode_base64;
use crate::ui::*;

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// The typeface's URL, relative to the site's root.
const FONT_URL: &str = "assets/fonts/figtree.woff2";

/// The inherited CSS properties to inline.
const INHERITED: [&str; 18] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-opacity",
    "stroke-width",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "font-family",
    "font-size",
    "font-weight",
    "font-style",
    "font-variant-numeric",
    "fill-rule",
    "letter-spacing",
    "text-anchor",
    "paint-order",
    "visibility",
];

/// The non-inherited CSS properties to inline, with their initial values.
const NON_INHERITED: [(&str, &str); 6] = [
    ("opacity", "1"),
    ("filter", "none"),
    ("rx", "auto"),
    ("dominant-baseline", "auto"),
    ("vector-effect", "none"),
    ("text-decoration-line", "none"),
];

/// A self-contained SVG image.
pub struct SvgImage {
    /// The SVG source.
    pub svg: String,
    /// The width, in pixels.
    pub width: f64,
    /// The height, in pixels.
    pub height: f64,
}

/// A view that can be saved as an image or a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaptureTarget {
    Stage,
    /// The space-time diagram.
    Diagram,
}

/// Returns the element that displays `target`. Fails if it isn't visible.
pub fn find_target(target: CaptureTarget) -> Result<Element, String> {
    let (selector, error) = match target {
        CaptureTarget::Stage => (".stage-field", tr!("this page has no stage")),
        CaptureTarget::Diagram => (
            ".spacetime-plot",
            tr!(
                "the diagram isn’t showing; in the sandbox or Details, open the Sequence tab and choose Diagram"
            ),
        ),
    };
    let found = document().query_selector(selector).ok().flatten();
    found.filter(|element| element.get_bounding_client_rect().width() > 0.0).ok_or_else(|| error.to_owned())
}

/// Captures the graphics inside `container`, embedding `run` as metadata if given.
pub fn capture_image(container: &Element, run: Option<&str>) -> Result<SvgImage, String> {
    build_image(container, run).map_err(|_| tr!("the image couldn't be captured").to_owned())
}

fn build_image(container: &Element, run: Option<&str>) -> Result<SvgImage, JsValue> {
    let bounds = container.get_bounding_client_rect();
    let (width, height) = (bounds.width().round(), bounds.height().round());
    let root = create_element("svg", [0.0, 0.0, width, height])?;
    if let Some(run) = run {
        let metadata = document().create_element_ns(Some(SVG_NAMESPACE), "metadata")?;
        metadata.set_attribute("id", RUN_ID)?;
        metadata.set_text_content(Some(run));
        root.append_child(&metadata)?;
    }
    let background = create_element("rect", [0.0, 0.0, width, height])?;
    background.set_attribute("fill", &background_color(container))?;
    root.append_child(&background)?;
    for layer in layers(container)? {
        let copy = copy_layer(&layer, container, &bounds)?;
        root.append_child(&copy)?;
    }
    let svg = web_sys::XmlSerializer::new()?.serialize_to_string(&root)?;
    // The zero-width spaces that separate a card's texts for assistive technology would get in the way of editing.
    let svg = svg.replace("\u{200b}</text>", "</text>");
    Ok(SvgImage { svg, width, height })
}

fn create_element(name: &str, [x, y, width, height]: [f64; 4]) -> Result<Element, JsValue> {
    let element = document().create_element_ns(Some(SVG_NAMESPACE), name)?;
    for (name, value) in [("x", x), ("y", y), ("width", width), ("height", height)] {
        element.set_attribute(name, &value.to_string())?;
    }
    Ok(element)
}

/// Returns the outermost SVG and canvas elements from bottom to top, skipping icons in buttons and menus.
fn layers(container: &Element) -> Result<Vec<Element>, JsValue> {
    let found = container.query_selector_all("svg, canvas")?;
    let elements = (0..found.length()).filter_map(|i| found.get(i)?.dyn_into::<Element>().ok());
    let is_outermost = |layer: &Element| {
        let ancestor =
            layer.parent_element().and_then(|parent| parent.closest("svg, button, .menu").ok().flatten());
        ancestor.is_none()
    };
    Ok(elements.filter(is_outermost).collect())
}

/// Copies a layer, preserving its position and clipping.
fn copy_layer(layer: &Element, container: &Element, bounds: &DomRect) -> Result<Element, JsValue> {
    let layer_rect = layer.get_bounding_client_rect();
    let mut clip = [layer_rect.left(), layer_rect.top(), layer_rect.right(), layer_rect.bottom()];
    let mut ancestor = layer.parent_element();
    while let Some(parent) = ancestor {
        let style = window().get_computed_style(&parent)?;
        let clips = style.is_some_and(|style| css_value(&style, "overflow-x") != "visible");
        if clips || parent == *container {
            let rect = parent.get_bounding_client_rect();
            let [left, top, right, bottom] = clip;
            clip = [
                left.max(rect.left()),
                top.max(rect.top()),
                right.min(rect.right()),
                bottom.min(rect.bottom()),
            ];
        }
        ancestor = if parent == *container { None } else { parent.parent_element() };
    }
    let [left, top, right, bottom] = clip;
    let (width, height) = ((right - left).max(0.0), (bottom - top).max(0.0));
    let outer = create_element("svg", [left - bounds.left(), top - bounds.top(), width, height])?;
    let geometry =
        [layer_rect.left() - left, layer_rect.top() - top, layer_rect.width(), layer_rect.height()];
    let inner = match layer.dyn_ref::<HtmlCanvasElement>() {
        Some(canvas) => {
            let image = create_element("image", geometry)?;
            image.set_attribute("href", &canvas.to_data_url()?)?;
            image
        }
        None => {
            let copy: Element = layer.clone_node_with_deep(true)?.unchecked_into();
            inline_styles(layer, &copy, &[], true)?;
            for (name, value) in ["x", "y", "width", "height"].into_iter().zip(geometry) {
                copy.set_attribute(name, &value.to_string())?;
            }
            copy
        }
    };
    outer.append_child(&inner)?;
    Ok(outer)
}

/// Recursively inlines the computed styles of `original` into `copy`. Returns `false` if `original` should
/// be left out.
fn inline_styles(
    original: &Element,
    copy: &Element,
    inherited: &[String],
    is_root: bool,
) -> Result<bool, JsValue> {
    let Some(style) = window().get_computed_style(original)? else {
        return Ok(true);
    };
    // Focus rings and hover outlines aren't part of the picture.
    if css_value(&style, "display") == "none" || original.class_list().contains("hit") {
        return Ok(false);
    }
    let computed: Vec<String> = INHERITED.iter().map(|name| css_value(&style, name)).collect();
    let mut css = String::new();
    let mut declare = |name: &str, value: &str| {
        css.push_str(name);
        css.push(':');
        css.push_str(value);
        css.push(';');
    };
    for (index, name) in INHERITED.iter().enumerate() {
        if inherited.get(index) != Some(&computed[index]) {
            declare(name, &computed[index]);
        }
    }
    for (name, initial) in NON_INHERITED {
        let value = css_value(&style, name);
        if value != initial && !value.is_empty() {
            declare(name, &value);
        }
    }
    // The root's transform is already reflected in its position, and a `transform` attribute is cloned as is.
    if !is_root && !original.has_attribute("transform") {
        let transform = css_value(&style, "transform");
        if transform != "none" {
            declare("transform", &transform);
            declare("transform-origin", &css_value(&style, "transform-origin"));
            declare("transform-box", &css_value(&style, "transform-box"));
        }
    }
    for name in ["class", "tabindex", "role", "style"] {
        copy.remove_attribute(name)?;
    }
    if !css.is_empty() {
        copy.set_attribute("style", &css)?;
    }
    let (mut next_original, mut next_copy) = (original.first_element_child(), copy.first_element_child());
    while let (Some(child), Some(child_copy)) = (next_original, next_copy) {
        let next = child_copy.next_element_sibling();
        if !inline_styles(&child, &child_copy, &computed, false)? {
            child_copy.remove();
        }
        (next_original, next_copy) = (child.next_element_sibling(), next);
    }
    Ok(true)
}

fn css_value(style: &CssStyleDeclaration, name: &str) -> String {
    style.get_property_value(name).unwrap_or_default()
}

/// Returns the background color of `container` or of its nearest ancestor that has one.
fn background_color(container: &Element) -> String {
    let mut ancestor = Some(container.clone());
    while let Some(current) = ancestor {
        let style = window().get_computed_style(&current).ok().flatten();
        let color = style.map(|style| css_value(&style, "background-color")).unwrap_or_default();
        if !color.is_empty() && color != "transparent" && !color.ends_with(", 0)") {
            return color;
        }
        ancestor = current.parent_element();
    }
    "none".to_owned()
}

/// Returns a `<style>` element that embeds the typeface, because an SVG image can't load external resources.
/// Returns an empty string if the download fails, in which case text falls back to a system font.
pub async fn font_style() -> String {
    let download = async {
        let response: Response =
            JsFuture::from(window().fetch_with_str(FONT_URL)).await.ok()?.unchecked_into();
        let buffer = JsFuture::from(response.array_buffer().ok().filter(|_| response.ok())?).await.ok()?;
        encode_base64(&js_sys::Uint8Array::new(&buffer).to_vec()).ok()
    };
    download.await.map_or_else(String::new, |font| {
        format!("<style>@font-face{{font-family:Figtree;font-weight:400 800;src:url(data:font/woff2;base64,{font})}}</style>")
    })
}

impl SvgImage {
    /// Adds the result of [`font_style`] to the image.
    pub fn with_font(mut self, style: &str) -> SvgImage {
        if let Some(end) = self.svg.rfind("</svg>") {
            self.svg.insert_str(end, style);
        }
        self
    }

    /// Clears `canvas` and draws the image on it, scaled to fit.
    pub async fn draw_on(&self, canvas: &HtmlCanvasElement) -> Result<(), String> {
        let failed = |_: JsValue| tr!("the image couldn't be rendered").to_owned();
        let image = HtmlImageElement::new().map_err(failed)?;
        let encoded = String::from(js_sys::encode_uri_component(&self.svg));
        image.set_src(&format!("data:image/svg+xml;charset=utf-8,{encoded}"));
        JsFuture::from(image.decode()).await.map_err(failed)?;
        let context =
            canvas.get_context("2d").map_err(failed)?.ok_or(tr!("this browser doesn't support canvas"))?;
        let context: CanvasRenderingContext2d = context.unchecked_into();
        let (width, height) = (f64::from(canvas.width()), f64::from(canvas.height()));
        let scale = (width / self.width).min(height / self.height);
        context.clear_rect(0.0, 0.0, width, height);
        context
            .draw_image_with_html_image_element_and_dw_and_dh(
                &image,
                0.0,
                0.0,
                self.width * scale,
                self.height * scale,
            )
            .map_err(failed)
    }

    /// Creates a blank canvas `scale` times the size of the image.
    pub fn create_canvas(&self, scale: f64) -> Result<HtmlCanvasElement, String> {
        let failed = |_: JsValue| tr!("this browser doesn't support canvas").to_owned();
        let canvas = document().create_element("canvas").map_err(failed)?;
        let canvas: HtmlCanvasElement = canvas.dyn_into().map_err(|_| failed(JsValue::NULL))?;
        canvas.set_width((self.width * scale) as u32);
        canvas.set_height((self.height * scale) as u32);
        Ok(canvas)
    }

    /// Renders the image at twice its size and returns a PNG `data:` URL.
    pub async fn to_png_url(&self) -> Result<String, String> {
        let canvas = self.create_canvas(2.0)?;
        self.draw_on(&canvas).await?;
        canvas.to_data_url_with_type("image/png").map_err(|_| tr!("the image couldn't be encoded").to_owned())
    }
}
