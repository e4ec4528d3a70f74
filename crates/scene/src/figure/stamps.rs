//! Stamps: when events really happened, above when their timestamps say that they did.

use faultline_model::{Card, Figure, StampedEvent, Stamps, sort_by_key};

use super::{CAPTION_HEIGHT, Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::card::{chip_width, draw_chip, tint};
use crate::describe::{colored, join};
use crate::geometry::{Point, Rect, point};
use crate::mark::{Align, Pen, Shape};
use crate::{Casting, Drag, Font, Layout, Scale, Scene};

const MAX_WIDTH: f64 = 860.0;
/// The width below which the axes' names get lines of their own.
const NARROW_WIDTH: f64 = 360.0;
const SPACING: f64 = 5.0;
/// The index of the timestamps' axis, which is below that of real time.
const STAMPED: usize = 1;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: FigureNeeds::include_fixed,
    measure,
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn measure(style: Style, _: &FigureNeeds, max_width: f64) -> (f64, f64, bool) {
    let name = if max_width < NARROW_WIDTH { CAPTION_HEIGHT } else { 0.0 };
    let height = 2.0 * (style.padding + name + label_height(style) + dot_size(style)) + style.row * 0.9;
    (max_width.min(MAX_WIDTH), height, style.is_cramped(max_width, 7.0))
}

fn label_height(style: Style) -> f64 {
    style.text.size * 1.5
}

fn dot_size(style: Style) -> f64 {
    style.text.size * 0.6
}

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Stamps(mut stamps) = figure else { return };
    for event in &mut stamps.events {
        event.card = colored(&event.card, casting);
    }
    scene.figure = Some(Figure::Stamps(stamps));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(bounds, style, _), Figure::Stamps(stamps)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, mut plot) = style.draw_panel(bounds);
    let (font, name_font) =
        (Font::bold(style.tag.size.max(style.text.size * 0.87)), Font::bold(style.tag.size));
    let captions = (bounds.width < NARROW_WIDTH)
        .then(|| [plot.take_top(CAPTION_HEIGHT), plot.take_bottom(CAPTION_HEIGHT)]);
    let strips = [plot.take_top(label_height(style)), plot.take_bottom(label_height(style))];
    let levels = [plot.y + dot_size(style), plot.bottom() - dot_size(style)];
    let names = captions.unwrap_or_else(|| {
        let width = stamps.axes.iter().map(|axis| name_font.width(&axis.name)).fold(0.0, f64::max);
        let column = plot.take_left(width + 2.0 * style.gap);
        levels.map(|y| Rect { y, height: 0.0, ..column })
    });
    let mut events = fitting_events(stamps, font, strips[0].width);
    let place = |event: &StampedEvent, axis: usize| {
        let [first, last] = stamps.axes[axis].range;
        let ends = (plot.x + style.row / 2.0, plot.right() - style.row);
        let scale = Scale::linear((first as f64, last.max(first + 1) as f64), ends);
        point(scale.position(event.readings[axis].0 as f64), levels[axis])
    };

    for ((axis, y), name) in stamps.axes.iter().zip(levels).zip(names) {
        pen.text("dim", name, Align::Center, name_font, &axis.name);
        pen.add("edge", Shape::Polyline(vec![point(plot.x, y), point(plot.right(), y)]));
        pen.arrowhead("edge", point(plot.right(), y), point(1.0, 0.0), 5.0);
    }
    for event in &events {
        let (ends, hue) = ([place(event, 0), place(event, STAMPED)], Some(tint(&event.card)));
        *pen.add("hop", Shape::Polyline(ends.to_vec())) = hue;
        for end in ends {
            *pen.dot("dot", end, dot_size(style) + 2.0) = hue;
        }
    }
    for (axis, strip) in strips.into_iter().enumerate() {
        sort_by_key(&mut events, |event| event.readings[axis].0);
        let labels = |is_brief: bool| -> Vec<(Point, Card)> {
            events.iter().map(|event| (place(event, axis), label(event, axis, is_brief))).collect()
        };
        let is_crowded = captions.is_some() || total_width(&labels(false), font) > strip.width;
        draw_labels(&mut pen, &labels(is_crowded), font, strip);
    }
    panel_items(bounds, pen, spoken(stamps), vec![])
}

/// Returns the events whose brief labels fit in `width`. The oldest go first, but solid ones and the newest stay if they can.
fn fitting_events(stamps: &Stamps, font: Font, width: f64) -> Vec<&StampedEvent> {
    let room = |event: &&StampedEvent| {
        let [above, below] = [0, STAMPED].map(|axis| chip_width(font, &label(event, axis, true)));
        above.max(below) + SPACING
    };
    let mut events: Vec<&StampedEvent> = stamps.events.iter().collect();
    while events.len() > 1 && events.iter().map(room).sum::<f64>() > width {
        let oldest = events[..events.len() - 1].iter().position(|event| !event.card.solid);
        events.remove(oldest.unwrap_or(0));
    }
    events
}

/// Returns an event's label on one axis: its name and real time, or its timestamp and verdict.
fn label(event: &StampedEvent, axis: usize, is_brief: bool) -> Card {
    let (card, reading) = (&event.card, event.readings[axis].1.as_str());
    if axis == STAMPED {
        let text = join(" ", &[reading, if is_brief { "" } else { &card.tag }]);
        Card { text, tag: String::new(), ..card.clone() }
    } else {
        Card::new(join(" ", &[&card.text, if is_brief { "" } else { reading }])).hue(tint(card)).solid(true)
    }
}

pub(super) fn total_width(labels: &[(Point, Card)], font: Font) -> f64 {
    labels.iter().map(|(_, card)| chip_width(font, card) + SPACING).sum::<f64>() - SPACING
}

/// Draws labels from left to right, each as near its dot as its neighbors allow.
pub(super) fn draw_labels(pen: &mut Pen, labels: &[(Point, Card)], font: Font, mut strip: Rect) {
    for (index, (dot, card)) in labels.iter().enumerate() {
        let width = chip_width(font, card);
        let mut left = (dot.x - width / 2.0).min(strip.right() - total_width(&labels[index..], font));
        if let Some((next, _)) = labels.get(index + 1) {
            // Close neighbors part halfway between their dots.
            left = left.min(dot.toward(*next, 0.5).x - width - SPACING / 2.0);
        }
        strip.take_left((left - strip.x).max(0.0));
        let chip = strip.take_left(width);
        if !(chip.x..=chip.right()).contains(&dot.x) {
            // Without a leader, the dot would seem to belong to the label beside it.
            let end = Rect::around(*dot, 0.0, 0.0).kept_inside(chip.inflated(-3.0)).center();
            *pen.add("hop", Shape::Polyline(vec![*dot, end])) = Some(tint(card));
        }
        pen.rect("cover", chip, 8.0);
        draw_chip(pen, chip, font, card);
        strip.take_left(SPACING);
    }
}

fn spoken(stamps: &Stamps) -> String {
    if stamps.events.is_empty() {
        return join(", ", &[&stamps.axes[0].name, &stamps.axes[STAMPED].name]);
    }
    let sentence = |event: &StampedEvent| {
        let reading = |axis: usize| join(" ", &[&stamps.axes[axis].name, &event.readings[axis].1]);
        join(", ", &[&event.card.text, &reading(0), &reading(STAMPED), &event.card.tag])
    };
    stamps.events.iter().map(sentence).collect::<Vec<_>>().join(". ")
}
