//! Vectors: versions of a list, with their vector clocks aligned so that they can be compared by column.

use faultline_i18n::{tr, translate};
use faultline_model::{Card, Figure, Vectors};

use super::{Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::card::{draw_chip_box, tint};
use crate::describe::join;
use crate::geometry::{Rect, point};
use crate::mark::{Align, Pen, Shape};
use crate::{Font, Layout, Picture, Scene};

const MAX_WIDTH: f64 = 860.0;
/// The width below which versions have only pictures, and columns only names.
const NARROW_WIDTH: f64 = 520.0;
const MAX_ROWS: usize = 3;

pub(super) static RENDERER: Renderer = Renderer {
    describe: |figure, scene, _, _| scene.figure = Some(figure),
    include: FigureNeeds::include_fixed,
    measure: |style, _, max_width| {
        let height = 2.0 * style.padding + style.header() + MAX_ROWS as f64 * style.text.size * 1.7;
        (max_width.min(MAX_WIDTH), height, style.is_cramped(max_width, 7.0))
    },
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(bounds, style, _), Figure::Vectors(vectors)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, mut rest) = style.draw_panel(bounds);
    let (is_wide, font) = (bounds.width >= NARROW_WIDTH, Font::bold(style.tag.size));
    let mut rows: Vec<_> = vectors.rows.iter().collect();
    while rows.len() > MAX_ROWS {
        let discarded = rows.iter().position(|(card, ..)| !card.solid && !card.struck_out);
        rows.remove(discarded.unwrap_or(0));
    }
    let slot_count = rows.len().max(2);
    let pitch = (rest.height - style.header() + style.gap) / slot_count as f64;
    // Draws a column's heading and its empty slots, and returns every slot.
    let draw_column = |pen: &mut Pen, mut column: Rect, heading: &str| {
        let header = Rect { height: font.size, ..column.take_top(style.header()) };
        pen.text("dim", header, Align::Center, font, heading);
        let slot =
            |row: usize| Rect { y: column.y + row as f64 * pitch, height: pitch - style.gap, ..column };
        for row in rows.len()..slot_count {
            pen.rect("app-box vacant", slot(row), 9.0);
        }
        (0..slot_count).map(slot).collect::<Vec<_>>()
    };

    for (index, &id) in vectors.nodes.iter().enumerate().rev() {
        let Some(node) = scene.node(id) else { continue };
        let heading = if is_wide { tr!("Writes in {node}", node = node.name) } else { node.name.clone() };
        let width = font.width(&heading).max(font.size * if is_wide { 7.5 } else { 2.7 });
        let slots = draw_column(&mut pen, rest.take_right(width), &heading);
        rest.take_right(style.gap + 1.0);
        for ((.., clock), slot) in rows.iter().zip(slots) {
            let count = clock[index];
            let is_highest = count > 0 && rows.iter().all(|(.., other)| other[index] <= count);
            let (fill, ink) = if is_highest { ("entry", "entry-label") } else { ("panel", "dim") };
            *pen.rect(fill, slot, 9.0) = Some(node.hue);
            let size = (slot.height.min(slot.width) * 0.62).max(style.text.size).floor();
            pen.text(ink, slot, Align::Center, Font::bold(size), &count.to_string());
        }
    }
    for ((card, items, _), slot) in rows.iter().zip(draw_column(&mut pen, rest, tr!("Version"))) {
        draw_version(&mut pen, style, slot, card, items);
    }
    panel_items(bounds, pen, spoken(vectors, scene), vec![])
}

/// Draws the items' pictures if they all have one, followed by the verdict and the items' names as far as there is room.
fn draw_version(pen: &mut Pen, style: Style, bounds: Rect, card: &Card, items: &[String]) {
    draw_chip_box(pen, bounds, card);
    let mut rest = Rect::around(bounds.center(), bounds.width - 2.0 * style.gap, bounds.height * 0.8);
    let pictures: Vec<Picture> =
        items.iter().map(|item| Picture::named(item)).collect::<Option<_>>().unwrap_or_default();
    let needs_names = pictures.is_empty();
    let (left, side) = (rest.x, rest.height.min(rest.width / pictures.len().max(1) as f64));
    for picture in pictures {
        picture.draw(pen, rest.take_left(side), picture.default_hue());
    }
    if !card.solid {
        let strike = [left, rest.x].map(|x| point(x, rest.center().y));
        *pen.add("hop", Shape::Polyline(strike.to_vec())) = Some(tint(card));
    }
    let (font, names) = (Font::bold(style.tag.size), item_names(items));
    rest.take_left(style.gap);
    if font.width(&card.tag) <= rest.width {
        let verdict = rest.take_right(font.width(&card.tag));
        *pen.text("tinted", verdict, Align::Right, font, &card.tag) = Some(tint(card));
    }
    if needs_names || font.width(&names) + style.gap <= rest.width {
        let names = font.elide(&names, rest.width).unwrap_or(names);
        pen.text(if card.solid { "heading" } else { "dim struck" }, rest, Align::Left, font, &names);
    }
}

fn item_names(items: &[String]) -> String {
    items.iter().map(|item| translate(item)).collect::<Vec<_>>().join(", ")
}

fn spoken(vectors: &Vectors, scene: &Scene) -> String {
    let mut sentences = vec![tr!("Version").to_owned()];
    for (card, items, clock) in &vectors.rows {
        let counters = vectors.nodes.iter().zip(clock);
        let counters: Vec<String> =
            counters.filter_map(|(&id, count)| Some(format!("{} {count}", scene.node(id)?.name))).collect();
        sentences.push(join(": ", &[&item_names(items), &counters.join(", "), &card.tag]));
    }
    sentences.join(". ")
}
