//! Letters: a strip of messages with their fields, under a seal or in a locked box.
//!
//! The strip has a fixed size, so that it stays in place from step to step.

use faultline_i18n::tr;
use faultline_model::{Figure, Hue, Letter, Wrapping};

use super::locks::draw_lock_and_owner;
use super::seal::draw_seal;
use super::{Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::card::draw_chip;
use crate::describe::join;
use crate::geometry::{Rect, point};
use crate::mark::{Align, Pen};
use crate::{Font, Layout, MIN_TEXT_SIZE, Scene};

const PLACES: usize = 3;
/// The height of the strip, in ems.
const HEIGHT: f64 = 8.2;

pub(super) static RENDERER: Renderer = Renderer {
    describe: |figure, scene, _, _| scene.figure = Some(figure),
    include: FigureNeeds::include_fixed,
    measure: |style, _, width| (width, HEIGHT * font_size(style, width), false),
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn font_size(style: Style, width: f64) -> f64 {
    style.text.size.min(width / 30.0).max(MIN_TEXT_SIZE).floor()
}

/// Returns the latest letters that fit, going back if necessary to the one that is held.
fn visible(letters: &[Letter]) -> &[Letter] {
    let held = letters.iter().position(|letter| letter.holder.is_some()).unwrap_or(letters.len());
    let first = held.min(letters.len().saturating_sub(PLACES));
    &letters[first..letters.len().min(first + PLACES)]
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(strip, style, _), Figure::Letters(letters)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (em, letters, mut pen) = (font_size(style, strip.width), visible(letters), Pen::default());
    let gap = if em > MIN_TEXT_SIZE { 0.6 * em } else { 4.0 };
    let pitch = ((strip.width + gap) / PLACES as f64).min(13.0 * em);
    let mut rest = Rect::around(strip.center(), pitch * PLACES as f64 - gap, strip.height);
    for place in 0..PLACES {
        let bounds = Rect { width: pitch - gap, ..rest.take_left(pitch) };
        if let Some(letter) = letters.get(place) {
            draw_letter(&mut pen, letter, bounds, em, scene);
        } else {
            pen.rect("vacancy", bounds, 0.6 * em);
            if place == 0 {
                pen.paragraph(
                    "dim",
                    bounds.inflated(-gap),
                    Align::Center,
                    Font::regular(em),
                    tr!("Nothing intercepted yet"),
                );
            }
        }
    }
    panel_items(strip, pen, spoken(letters), vec![])
}

fn draw_letter(pen: &mut Pen, letter: &Letter, bounds: Rect, em: f64, scene: &Scene) {
    let holder = letter.holder.and_then(|id| scene.node(id)).map(|node| node.hue);
    *pen.rect(if holder.is_some() { "card in-hand" } else { "card" }, bounds, 0.6 * em) = holder;
    let small = (0.8 * em).max(MIN_TEXT_SIZE).floor();
    let mut rest = bounds.inflated(-0.15 * em);
    pen.text("heading", rest.take_top(1.4 * em), Align::Center, Font::bold(small), &letter.title);
    pen.text("dim", rest.take_bottom(1.4 * em), Align::Center, Font::regular(small), &letter.caption);

    let body = Rect::around(rest.center(), rest.width * 0.94, rest.height);
    let inner = body.inflated(-0.2 * em);
    let count = letter.fields.len().max(1) as f64;
    let pitch = (inner.height / count).min(2.2 * em);
    let mut column = Rect::around(inner.center(), inner.width, pitch * count);
    let side = (inner.width * 0.42).min(inner.height);
    let emblem = |frame: Rect| point(inner.x + side / 2.0, frame.center().y);
    match letter.wrapping {
        Wrapping::None => {}
        Wrapping::Seal { fields, is_intact } => {
            let unsealed = count - fields as f64;
            let frame = if unsealed > 0.0 {
                Rect { height: body.height - unsealed * pitch - 0.2 * em, ..body }
            } else {
                body
            };
            let size = 0.9 * side.min(frame.height);
            *pen.rect(if is_intact { "chip" } else { "chip void" }, frame, 0.4 * em) = Some(Hue::Amber);
            draw_seal(pen, emblem(frame), size);
            if !is_intact {
                pen.cross(emblem(frame), 0.42 * size);
            }
            column.take_left(side);
        }
        Wrapping::Box { owner, is_open } => {
            let owner = scene.node(owner);
            *pen.rect(if is_open { "chip tentative" } else { "entry" }, body, 0.4 * em) =
                owner.map(|node| node.hue);
            draw_lock_and_owner(pen, Rect::around(emblem(body), side, side), Some(!is_open), owner);
            column.take_left(side);
        }
    }
    for field in &letter.fields {
        let chip = Rect::around(column.take_top(pitch).center(), column.width, pitch * 0.86);
        draw_chip(pen, chip, Font::bold(em), field);
    }
}

fn spoken(letters: &[Letter]) -> String {
    let sentence = |letter: &Letter| {
        let held = if letter.holder.is_some() { tr!("in hand") } else { "" };
        let heading = join(", ", &[&letter.title, held, &letter.caption]);
        letter.fields.iter().fold(heading, |text, field| join(", ", &[&text, &field.text]))
    };
    let text = letters.iter().map(sentence).reduce(|text, next| join(". ", &[&text, &next]));
    text.unwrap_or_else(|| tr!("Nothing intercepted yet").to_owned())
}

#[cfg(test)]
mod tests {
    use faultline_model::NodeId;

    use super::*;

    #[test]
    fn the_held_letter_is_always_visible() {
        for (held, expected) in [(1, "1, in hand. 2. 3"), (4, "2. 3. 4, in hand")] {
            let letter = |index: u16| Letter {
                title: index.to_string(),
                holder: (index == held).then_some(NodeId(0)),
                ..Letter::default()
            };
            assert_eq!(spoken(visible(&[0, 1, 2, 3, 4].map(letter))), expected);
        }
    }
}
