//! Packages, which represent effects in the real world, such as an order that has been shipped.

use faultline_model::Card;

use crate::Font;
use crate::card::{chip_width, tint};
use crate::geometry::{Rect, point};
use crate::mark::{Align, Pen, Shape};

const GAP: f64 = 4.0;
/// The outline of a gable top with its seam, as fractions of its width and height.
const GABLE: [(f64, f64); 7] =
    [(0.0, 1.0), (0.16, 0.3), (0.16, 0.0), (0.84, 0.0), (0.84, 0.3), (1.0, 1.0), (0.0, 1.0)];

/// Returns the width of a row of packages.
pub(crate) fn width(font: Font, cards: &[Card]) -> f64 {
    cards.iter().map(|card| chip_width(font, card) + GAP).sum::<f64>() - GAP
}

/// Returns the last of `cards` that fit in `limit`.
fn newest(font: Font, cards: &[Card], limit: f64) -> &[Card] {
    let first = (0..cards.len()).find(|&first| width(font, &cards[first..]) <= limit + 0.01);
    &cards[first.unwrap_or(cards.len())..]
}

/// Draws the newest packages that fit, in the middle of `bounds`. One that isn't solid is only an outline.
pub(crate) fn draw(pen: &mut Pen, bounds: Rect, font: Font, cards: &[Card]) {
    let cards = newest(font, cards, bounds.width);
    let mut row = Rect::around(bounds.center(), width(font, cards), bounds.height);
    for card in cards {
        let mut body = row.take_left(chip_width(font, card));
        row.take_left(GAP);
        let top = body.take_top(body.height * 0.3);
        let outline = GABLE.map(|(x, y)| point(top.x + x * top.width, top.y + y * top.height));
        let classes = if card.solid { ["chip", "gable"] } else { ["vacancy"; 2] };
        *pen.rect(classes[0], body, 2.0) = Some(tint(card));
        *pen.add(classes[1], Shape::Polyline(outline.to_vec())) = Some(tint(card));
        *pen.text("tinted", body, Align::Center, font, &card.text) = Some(tint(card));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_narrow_row_keeps_its_newest_packages() {
        let (font, cards) = (Font::bold(14.0), ["tea", "milk", "milk"].map(Card::value));
        assert_eq!(newest(font, &cards, width(font, &cards)), cards);
        assert_eq!(newest(font, &cards, width(font, &cards) - 1.0), &cards[1..]);
    }
}
