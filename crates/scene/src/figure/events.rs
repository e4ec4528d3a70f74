//! Events: a space-time diagram, beside the records that are compiled from it.

use faultline_i18n::tr;
use faultline_model::{Card, Events, Figure, NodeId, Tint};

use super::{CAPTION_HEIGHT, Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::card::{chip_width, draw_chip, draw_record_row, is_harmful, tint};
use crate::describe::join;
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::{Font, Layout, Scene};

const MAX_WIDTH: f64 = 1_000.0;
const RECORD_ROWS: usize = 5;
/// The diagram has room for at least this many events, so that the first ones don't move.
const MIN_COLUMNS: usize = 5;

pub(super) static RENDERER: Renderer = Renderer {
    describe: |mut figure, scene, _, _| {
        if let Figure::Events(events) = &mut figure {
            retain_nodes(events, |id| scene.node(id).is_some());
        }
        scene.figure = Some(figure);
    },
    include: FigureNeeds::include_fixed,
    measure: |style, _, max_width| {
        let height = 2.0 * style.padding + (RECORD_ROWS + 1) as f64 * style.text.size * 1.5;
        (max_width.min(MAX_WIDTH), height, style.is_cramped(max_width, 12.0))
    },
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

/// Removes the events of the nodes that aren't shown, and the messages that they sent or received.
fn retain_nodes(figure: &mut Events, is_shown: impl Fn(NodeId) -> bool) {
    let kept: Vec<usize> =
        (0..figure.events.len()).filter(|&index| is_shown(figure.events[index].node)).collect();
    let renumber = |index: &mut usize| {
        let Ok(new) = kept.binary_search(index) else { return false };
        *index = new;
        true
    };
    figure
        .arrows
        .retain_mut(|arrow| renumber(&mut arrow.send) && arrow.receive.as_mut().is_none_or(renumber));
    figure.events.retain(|event| is_shown(event.node));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(bounds, style, _), Figure::Events(figure)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, mut plot) = style.draw_panel(bounds);
    for (title, rows) in figure.records.iter().rev() {
        draw_record(&mut pen, style, &mut plot, title, rows);
        plot.take_right(style.padding);
    }
    let font = Font::bold(style.tag.size);
    let names = plot.take_left(scene.nodes.iter().map(|node| font.width(&node.name)).fold(0.0, f64::max));
    plot.take_left(style.gap);
    let diagram = Diagram::new(figure, scene, style, plot);
    diagram.draw_cut(&mut pen);
    for node in &scene.nodes {
        let y = diagram.level(node.id);
        *pen.text("tinted", Rect { y, height: 0.0, ..names }, Align::Left, font, &node.name) = Some(node.hue);
        pen.add("edge", Shape::Polyline(vec![point(plot.x, y), point(plot.right(), y)]));
        pen.arrowhead("edge", point(plot.right(), y), point(1.0, 0.0), 5.0);
    }
    let labels = diagram.draw_arrows(&mut pen);
    diagram.draw_events(&mut pen, labels);
    panel_items(bounds, pen, spoken(figure, scene), vec![])
}

/// Draws a record at the right of `room`, with the last rows that fit, unless that would hide the first red one.
fn draw_record(pen: &mut Pen, style: Style, room: &mut Rect, title: &str, rows: &[Card]) {
    let font = Font::bold(style.tag.size.max(style.text.size * 0.85));
    let widths = rows.iter().map(|row| font.width(&row.text) + font.width(&row.tag) + 3.6 * style.gap);
    let mut bounds = room.take_right(widths.fold(style.text.size * 7.8, f64::max));
    pen.rect("panel", bounds, style.padding);
    let pitch = (bounds.height - 2.0) / (RECORD_ROWS + 1) as f64;
    pen.text("dim", bounds.take_top(pitch), Align::Center, Font::bold(style.tag.size), title);
    let first_red = rows.iter().position(is_harmful).unwrap_or(rows.len());
    for row in rows.iter().skip(rows.len().saturating_sub(RECORD_ROWS).min(first_red)).take(RECORD_ROWS) {
        let center = bounds.take_top(pitch).center();
        if row.solid {
            *pen.rect("chip", Rect::around(center, bounds.width - style.gap, pitch * 0.88), 7.0) =
                Some(tint(row));
        }
        draw_record_row(
            pen,
            "tinted",
            Rect::around(center, bounds.width - 2.8 * style.gap, pitch),
            font,
            row,
        );
    }
}

/// The geometry of the diagram.
struct Diagram<'f> {
    figure: &'f Events,
    scene: &'f Scene,
    style: Style,
    plot: Rect,
    /// The index of the first event that is shown.
    first: usize,
    /// The distance between two events, in pixels.
    pitch: f64,
    /// The diameter of an event with a number, in pixels.
    diameter: f64,
}

impl<'f> Diagram<'f> {
    fn new(figure: &'f Events, scene: &'f Scene, style: Style, plot: Rect) -> Diagram<'f> {
        let widths = figure.events.iter().map(|event| style.text.width(&event.card.text) + 1.4 * style.gap);
        let diameter = widths.fold(style.text.size * 1.9, f64::max);
        let length = plot.width - 8.0;
        let fitting = (length / (style.text.size * 1.9).max(diameter * 0.8)).max(1.0) as usize;
        let columns = figure.events.len().max(MIN_COLUMNS).min(fitting);
        let (first, pitch) = (figure.events.len().saturating_sub(columns), length / columns as f64);
        Diagram { figure, scene, style, plot, first, pitch, diameter }
    }

    /// Returns the y coordinate of a node's line.
    fn level(&self, id: NodeId) -> f64 {
        let nodes = &self.scene.nodes;
        let margin = self.style.text.size * 1.2 + CAPTION_HEIGHT;
        let spacing = (self.plot.height - 2.0 * margin) / (nodes.len().max(2) - 1) as f64;
        self.plot.y + margin + nodes.iter().position(|node| node.id == id).unwrap_or(0) as f64 * spacing
    }

    /// Returns the center of an event. One that has scrolled away is at the start of its line.
    fn center(&self, index: usize) -> Point {
        let columns = index.checked_sub(self.first).map_or(0.0, |column| column as f64 + 0.5);
        point(self.plot.x + columns * self.pitch, self.level(self.figure.events[index].node))
    }

    fn radius(&self, index: usize) -> f64 {
        if self.figure.events[index].card.text.is_empty() {
            self.style.text.size * 0.35
        } else {
            self.diameter / 2.0
        }
    }

    fn draw_cut(&self, pen: &mut Pen) {
        for (index, event) in self.figure.events.iter().enumerate().filter(|(_, event)| event.is_on_cut) {
            let (end, radius) = (self.center(index), self.diameter / 2.0);
            let past = rect(self.plot.x, end.y - radius, end.x - self.plot.x, self.diameter);
            *pen.rect("app-box own", past, 4.0) = Some(tint(&event.card));
        }
    }

    /// Draws the messages, and returns the bounds of their labels.
    fn draw_arrows(&self, pen: &mut Pen) -> Vec<Rect> {
        let font = Font::bold(self.style.tag.size);
        let number = |index: usize| {
            Rect::around(
                self.center(index),
                self.style.text.width(&self.figure.events[index].card.text),
                self.style.text.size,
            )
        };
        let numbers: Vec<Rect> =
            (self.first..self.figure.events.len()).map(number).filter(|it| it.width > 0.0).collect();
        let mut labels: Vec<(Rect, &Card)> = vec![];
        for arrow in self.figure.arrows.iter().filter(|it| it.receive.unwrap_or(it.send) >= self.first) {
            let (start, hue) = (self.center(arrow.send), Some(tint(&arrow.card)));
            let (class, end) = if let Some(index) = arrow.receive {
                let target = self.center(index);
                ("hop", target.moved(target.direction(start), self.radius(index) + 3.0))
            } else {
                let rise = self.plot.height * if start.y > self.plot.center().y + 1.0 { -0.25 } else { 0.25 };
                let rise = rise / (self.scene.nodes.len().max(2) - 1) as f64;
                ("hop dashed", point(start.x + self.pitch / 2.0, start.y + rise))
            };
            *pen.add(class, Shape::Polyline(vec![start, end])) = hue;
            *pen.arrowhead("hop", end, start.direction(end), font.size * 0.35) = hue;

            let label_at = |share: f64| {
                Rect::around(start.toward(end, share), chip_width(font, &arrow.card), font.size * 1.4)
                    .kept_inside(self.plot)
            };
            // A negative share is behind the sender, outside its line.
            let shares = if arrow.receive.is_some() { [0.55, 0.4, 0.7] } else { [1.0, -0.7, 0.75] };
            let is_free = |place: &Rect| {
                labels.iter().map(|label| &label.0).chain(&numbers).all(|it| !it.overlaps(*place))
            };
            let place = shares.into_iter().map(label_at).find(is_free);
            labels.extend(place.filter(|_| !arrow.card.text.is_empty()).map(|place| (place, &arrow.card)));
        }
        for &(place, card) in &labels {
            draw_chip(pen, place, font, card);
        }
        labels.iter().map(|label| label.0).collect()
    }

    fn draw_events(&self, pen: &mut Pen, mut taken: Vec<Rect>) {
        let font = Font::bold(self.style.tag.size);
        // The newest events have the first claim on room for their captions.
        for (index, event) in self.figure.events.iter().enumerate().skip(self.first).rev() {
            let (center, card) = (self.center(index), &event.card);
            let own = self.scene.node(event.node).filter(|_| card.tint == Tint::Plain);
            let hue = Some(own.map_or(tint(card), |node| node.hue));
            *pen.dot("entry", center, 2.0 * self.radius(index) - 2.0) = hue;
            let face = Rect::around(center, self.diameter, self.diameter);
            pen.text("entry-label", face, Align::Center, self.style.text, &card.text);

            // Captions go outside the outermost lines, where no arrow crosses them.
            let outward = (center.y - self.plot.center().y) / self.plot.height;
            let y = center.y + outward.signum() * (self.diameter + font.size + 6.0) / 2.0;
            let caption = Rect::around(point(center.x, y), font.width(&card.tag) + 4.0, font.size);
            let caption = caption.kept_inside(self.plot.inflated(self.style.gap));
            if !card.tag.is_empty() && outward.abs() > 0.1 && taken.iter().all(|it| !it.overlaps(caption)) {
                *pen.text("tinted", caption, Align::Center, font, &card.tag) = hue;
                taken.push(caption);
            }
        }
    }
}

fn spoken(figure: &Events, scene: &Scene) -> String {
    let mut sentences = vec![tr!("Events, from earliest to latest").to_owned()];
    for (index, event) in figure.events.iter().enumerate() {
        let name = scene.node(event.node).map_or("", |node| &node.name);
        let message = figure.arrows.iter().find(|arrow| arrow.send == index || arrow.receive == Some(index));
        let message = message.map_or("", |arrow| &arrow.card.text);
        sentences.push(join(" ", &[name, &event.card.tag, &event.card.text, message]));
    }
    for (title, rows) in &figure.records {
        let rows: Vec<String> = rows.iter().map(|row| join(" ", &[&row.text, &row.tag])).collect();
        sentences.push(join(": ", &[title, &rows.join(", ")]));
    }
    sentences.join(". ")
}

#[cfg(test)]
mod tests {
    use faultline_model::{EventArrow, NodeEvent};

    use super::*;

    #[test]
    fn a_hidden_node_has_no_events_or_messages() {
        let event = |id| NodeEvent { node: NodeId(id), card: Card::default(), is_on_cut: false };
        let arrow = |send, receive| EventArrow { send, receive: Some(receive), card: Card::default() };
        let mut figure = Events {
            events: [0, 2, 0, 1].map(event).to_vec(),
            arrows: vec![arrow(0, 1), arrow(2, 3)],
            records: vec![],
        };
        retain_nodes(&mut figure, |id| id != NodeId(2));
        assert_eq!(figure.events, [0, 0, 1].map(event));
        assert_eq!(figure.arrows, [arrow(1, 2)]);
    }
}
