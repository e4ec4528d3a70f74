//! Node cards: their styles, their sizes and their contents.
//!
//! A card is the room that a node takes. It has no background: the node stands on the ground among its props,
//! above its name and its values.

mod places;

use std::ops::RangeInclusive;

use faultline_i18n::tr;
use faultline_model::{Card, Duration, Hue, Time, Tint};

use crate::describe::join;
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::package;
use crate::props::{PropNeeds, Props, Stance};
use crate::requirements::NodeNeeds;
use crate::screen::{Device, ScreenSize};
use crate::tile;
use crate::{Canvas, Clocks, Dial, Face, Font, Node, Queue, Row, Scene, Value};

/// The arrangement of a card's drawing and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// The drawing above the name.
    Tall,
    /// The drawing to the left of the name, and the values below both.
    Row,
    /// The drawing to the left of the name and the values, which is the least tall.
    Side,
    /// The drawing alone, or a dot if it would be too small to recognize.
    Token,
}

/// The amount of a node's state that its card shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Detail {
    Name,
    Status,
    /// Values without their labels.
    Values,
    Full,
}

/// One way to draw a card. All lengths are in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Style {
    pub form: Form,
    /// The side of the drawing.
    pub art: f64,
    scale: &'static Scale,
    /// The width of the contents beyond which they wrap.
    wrap: f64,
    pub detail: Detail,
    /// Whether the drawing is on a disc, as in a cluster.
    pub has_disc: bool,
    /// The size of the screen that takes the place of the drawing and the name, if any.
    screen: Option<&'static ScreenSize>,
}

#[derive(Debug, PartialEq)]
struct Scale {
    name: Font,
    label: Font,
    value: Font,
    chip: Font,
    /// The margin on each side of a value in its pill.
    padding: f64,
    /// The height of one line of values.
    line: f64,
}

const fn scale(name: f64, label: f64, value: f64, chip: f64, padding: f64, line: f64) -> Scale {
    Scale {
        name: Font::bold(name),
        label: Font::regular(label),
        value: Font::bold(value),
        chip: Font::bold(chip),
        padding,
        line,
    }
}

const LARGE: Scale = scale(20.0, 16.0, 19.0, 18.0, 11.0, 36.0);
const MEDIUM: Scale = scale(17.0, 14.0, 17.0, 16.0, 8.0, 30.0);
const SMALL: Scale = scale(14.0, 14.0, 14.0, 14.0, 6.0, 24.0);

const fn style(form: Form, art: f64, scale: &'static Scale, wrap: f64, detail: Detail) -> Style {
    Style { form, art, scale, wrap, detail, has_disc: false, screen: None }
}

/// A wrapping width that depends on how many cards share a row. See [`Style::sharing`].
const SHARED: f64 = f64::INFINITY;

/// The sides of a drawing, from large to small.
const ART_SIDES: [f64; 13] =
    [184.0, 148.0, 120.0, 108.0, 94.0, 84.0, 75.0, 66.0, 56.0, 47.0, 43.0, 32.0, 24.0];

/// The shapes of a card from best to worst: the form, the type sizes, the wrapping width, and the sides of the drawings
/// that they suit.
const SHAPES: [(Form, &Scale, f64, RangeInclusive<f64>); 13] = [
    (Form::Tall, &LARGE, 250.0, 184.0..=184.0),
    (Form::Tall, &LARGE, 220.0, 120.0..=148.0),
    (Form::Tall, &MEDIUM, 200.0, 75.0..=108.0),
    (Form::Tall, &SMALL, 150.0, 56.0..=56.0),
    (Form::Tall, &SMALL, 116.0, 66.0..=94.0),
    (Form::Tall, &SMALL, SHARED, 43.0..=94.0),
    (Form::Tall, &SMALL, 90.0, 32.0..=56.0),
    (Form::Row, &MEDIUM, 250.0, 75.0..=94.0),
    (Form::Side, &MEDIUM, 200.0, 75.0..=94.0),
    (Form::Row, &SMALL, 190.0, 24.0..=66.0),
    (Form::Side, &SMALL, 170.0, 43.0..=94.0),
    (Form::Side, &SMALL, 100.0, 43.0..=66.0),
    (Form::Row, &SMALL, 118.0, 24.0..=56.0),
];

/// The styles that leave something out, for casts that fit in no other.
const LAST_RESORTS: [Style; 5] = [
    style(Form::Row, 26.0, &SMALL, 118.0, Detail::Values),
    style(Form::Tall, 30.0, &SMALL, 68.0, Detail::Values),
    style(Form::Row, 26.0, &SMALL, 118.0, Detail::Status),
    style(Form::Tall, 30.0, &SMALL, 68.0, Detail::Status),
    style(Form::Tall, 26.0, &SMALL, 0.0, Detail::Name),
];

/// Returns the styles for ordinary nodes, in the order in which a card gives way.
///
/// It scales down to the canvas's least size, then loses its buttons' captions and puts its text beside the drawing, and
/// then loses its values' labels. Only after that does the machine shrink further.
pub(crate) fn styles(canvas: Canvas) -> Vec<Style> {
    let (mut upright, mut sideways, mut unlabeled, mut small) = (vec![], vec![], vec![], vec![]);
    for art in ART_SIDES {
        for (form, scale, wrap, _) in SHAPES.into_iter().filter(|(.., sides)| sides.contains(&art)) {
            let style = style(form, art, scale, wrap, Detail::Full);
            match form {
                _ if art < canvas.least_art() => small.push(style),
                Form::Tall => upright.push(style),
                _ => sideways.push(style),
            }
            if art == canvas.least_art() {
                unlabeled.push(Style { detail: Detail::Values, ..style });
            }
        }
    }
    [&upright[..], &sideways, &unlabeled, &small, &LAST_RESORTS].concat()
}

const fn token(art: f64) -> Style {
    style(Form::Token, art, &SMALL, 0.0, Detail::Name)
}

/// The styles for the members of a large group, from best to worst.
pub(crate) const CROWD_STYLES: [Style; 11] = [
    style(Form::Tall, 56.0, &SMALL, 0.0, Detail::Name),
    style(Form::Tall, 40.0, &SMALL, 0.0, Detail::Name),
    style(Form::Tall, 28.0, &SMALL, 0.0, Detail::Name),
    token(36.0),
    token(28.0),
    token(22.0),
    token(16.0),
    token(12.0),
    token(8.0),
    token(5.0),
    token(2.0),
];

/// The side of the smallest drawing that doesn't look crowded.
pub(crate) const COMFORTABLE_ART: f64 = 56.0;
/// The side of the smallest recognizable drawing.
pub(crate) const MIN_ART: f64 = 20.0;
/// The distance between a queue's dots below which they would blur together.
const MIN_QUEUE_PITCH: f64 = 4.0;
/// The length of the longest name that shares its line with a status.
const MAX_SHORT_NAME: usize = 3;
const GAP: f64 = 6.0;
const BAR_WIDTH: f64 = 36.0;
/// The vertical distance between two pills.
const PILL_GAP: f64 = 4.0;

/// The room reserved for a card.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Size {
    pub width: f64,
    pub height: f64,
    pub props: Props,
    /// The height of the drawing and its props. It's the same for all nodes that stand side by side.
    drawing_height: f64,
    /// The height of the name and status.
    caption: f64,
    /// The height of the values, including those in boxes.
    values: f64,
    /// The room for the boxes.
    places: places::Room,
    /// The height of the queue below the card, or 0 if there is none.
    pub queue: f64,
}

impl Size {
    /// Returns this size with a screen's user on the side of `card` that faces away from the middle of `area`.
    pub fn facing(mut self, card: Rect, area: Rect) -> Size {
        if self.props.device.is_some() && card.center().x < area.center().x {
            self.props.offset_x = self.props.offset_x.abs();
        }
        self
    }

    /// Returns this size, grown to have room for the contents of `other`.
    pub fn union(self, other: Size, style: Style) -> Size {
        style.with_height(Size {
            width: self.width.max(other.width),
            drawing_height: self.drawing_height.max(other.drawing_height),
            caption: self.caption.max(other.caption),
            values: self.values.max(other.values),
            queue: self.queue.max(other.queue),
            ..self
        })
    }
}

/// Something that changes between events, and the place where it's drawn.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Gauge {
    pub bounds: Rect,
    pub reading: Reading,
}

/// The contents of a [`Gauge`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Reading {
    /// A bar that empties between two true times.
    Countdown(Time, Time),
    /// A ring that runs down between two true times.
    Timer(Duration, Time),
    /// The digits of a [`Value::Clock`].
    Clock(Clocks, i64, i32, Font),
    Dial(Dial),
}

/// Returns a measure by which to pick the value that needs the most room.
pub(crate) fn value_extent(value: &Value) -> f64 {
    // Longer lists than this are cut short anyway, so they shouldn't cause a new layout.
    let extent = SMALL.value_width(value).min(480.0);
    match value {
        Value::Chips(_) => extent + atom_extent(value) / 1e3,
        Value::Record(cards, _) => extent + cards.len() as f64 * 1e3,
        _ => extent,
    }
}

/// Returns a measure by which to pick the value that needs the widest card, however it's wrapped.
pub(crate) fn atom_extent(value: &Value) -> f64 {
    SMALL.unbroken_width(value)
}

fn chip_text(card: &Card) -> String {
    join(" · ", &[&card.text, &card.tag])
}

pub(crate) fn chip_width(font: Font, card: &Card) -> f64 {
    font.width(&chip_text(card)) + font.size * 0.8
}

/// Returns a card's color. Epochs cycle through five hues that don't suggest success or failure.
pub(crate) fn tint(card: &Card) -> Hue {
    match card.tint {
        Tint::Plain => {
            if card.solid {
                Hue::Slate
            } else {
                Hue::Gray
            }
        }
        Tint::Hue(hue) => hue,
        Tint::Epoch(epoch) => {
            [Hue::Violet, Hue::Blue, Hue::Pink, Hue::Teal, Hue::Amber][(epoch % 5) as usize]
        }
    }
}

/// Returns `true` if a card shows the harm. It stays red, whichever color the lesson gives its contents.
pub(crate) fn is_harmful(card: &Card) -> bool {
    card.tint == Tint::Hue(Hue::Red)
}

/// Draws a card as a row of a record, with its text on the left and its tag in bold on the right.
pub(crate) fn draw_record_row(pen: &mut Pen, class: &'static str, mut line: Rect, font: Font, card: &Card) {
    let bold = Font::bold(font.size);
    *pen.text(class, line.take_right(bold.width(&card.tag)), Align::Right, bold, &card.tag) =
        Some(tint(card));
    *pen.text(class, line, Align::Left, font, &card.text) = Some(tint(card));
}

/// Draws the outline of a chip, dashed unless the card is solid.
pub(crate) fn draw_chip_box(pen: &mut Pen, bounds: Rect, card: &Card) {
    let class = match (card.struck_out, card.solid) {
        (true, _) => "chip void",
        (_, true) => "chip",
        (_, false) => "chip tentative",
    };
    *pen.rect(class, bounds, (bounds.height / 3.0).min(9.0)) = Some(tint(card));
}

pub(crate) fn draw_chip(pen: &mut Pen, bounds: Rect, font: Font, card: &Card) {
    draw_chip_box(pen, bounds, card);
    draw_chip_text(pen, bounds, font, card);
}

fn draw_chip_text(pen: &mut Pen, bounds: Rect, font: Font, card: &Card) {
    let class = if card.struck_out { "tinted struck" } else { "tinted" };
    *pen.text(class, bounds.inflated(-3.0), Align::Center, font, &chip_text(card)) = Some(tint(card));
}

impl Scale {
    /// Returns the width of a value on a single line, including the margins of its pill.
    fn value_width(&self, value: &Value) -> f64 {
        let width = match value {
            Value::Text(text) | Value::Record(_, text) => self.value.width(text),
            Value::Chips(cards) => {
                return cards
                    .iter()
                    .rev()
                    .take(24)
                    .map(|card| chip_width(self.chip, card) + 3.0)
                    .sum::<f64>()
                    - 3.0;
            }
            Value::Tiles(cards) => return tile::width(self.chip, cards),
            Value::Packages(cards) => return package::width(self.chip, cards),
            Value::Bar(.., text) | Value::Countdown(.., text) if text.is_empty() => BAR_WIDTH,
            Value::Bar(.., text) | Value::Countdown(.., text) => BAR_WIDTH + GAP + self.chip.width(text),
            Value::Clock(Clocks::TimeOfDay, ..) => self.value.width("00:00:00"),
            Value::Clock(..) => self.value.width("000.000 s"),
        };
        width + 2.0 * self.padding
    }

    /// Returns the width of the widest part of a value that can't be wrapped.
    fn atom_width(&self, value: &Value) -> f64 {
        match value {
            Value::Text(text) => self.value.widest(&self.value.wrap(text, 0.0)) + 2.0 * self.padding,
            Value::Chips(cards) => cards.iter().map(|card| chip_width(self.chip, card)).fold(0.0, f64::max),
            Value::Tiles(cards) => tile::width(self.chip, cards),
            Value::Packages(cards) => package::width(self.chip, &cards[cards.len().saturating_sub(2)..]),
            _ => self.value_width(value),
        }
    }

    /// Distributes the newest chips over at most `max_lines` lines. Older ones are replaced by their count.
    fn chip_lines(&self, cards: &[Card], width: f64, max_lines: usize) -> Vec<Vec<Card>> {
        let mut lines = vec![];
        for skipped in cards.len().saturating_sub(24)..cards.len() {
            let count = (skipped > 0).then(|| Card::new(format!("+{skipped}")));
            lines = vec![vec![]];
            let mut x = 0.0;
            for card in count.iter().chain(&cards[skipped..]) {
                let chip = chip_width(self.chip, card);
                if x > 0.0 && x + chip > width + 0.01 {
                    lines.push(vec![]);
                    x = 0.0;
                }
                lines.last_mut().into_iter().for_each(|line| line.push(card.clone()));
                x += chip + 3.0;
            }
            if lines.len() <= max_lines {
                break;
            }
        }
        lines.split_off(lines.len().saturating_sub(max_lines))
    }
}

impl Style {
    /// Returns the style of a node that is drawn as a screen.
    pub fn for_screen(size: &'static ScreenSize) -> Style {
        let scale = if size.font.size > SMALL.name.size { &MEDIUM } else { &SMALL };
        Style { screen: Some(size), ..style(Form::Tall, size.art, scale, size.phone.x, Detail::Full) }
    }

    /// Resolves a shared wrapping width, for one of `count` cards that stand side by side in `width`.
    pub fn sharing(self, width: f64, count: usize) -> Style {
        let share = (width + GAP) / count as f64 - GAP - 4.0;
        if self.wrap == SHARED { Style { wrap: share.clamp(50.0, 190.0).floor(), ..self } } else { self }
    }

    fn stance(self) -> Stance {
        match self.form {
            _ if self.has_disc => Stance::OnDisc,
            Form::Row | Form::Side => Stance::BesideText,
            Form::Tall | Form::Token => Stance::AboveText,
        }
    }

    /// Returns the most lines that one row's chips may take.
    fn max_chip_lines(self) -> usize {
        if self.form != Form::Row && self.art >= 40.0 { 4 } else { 2 }
    }

    fn label_width(self, row: &Row) -> f64 {
        if self.detail < Detail::Full || row.label.is_empty() {
            0.0
        } else {
            self.scale.label.width(&row.label) + GAP
        }
    }

    /// Returns the heights of a row's label, if it needs a line of its own, and of its value.
    fn row_heights(self, row: &Row, width: f64) -> (f64, f64) {
        let Scale { label, value, line, padding, .. } = *self.scale;
        let label_width = self.label_width(row);
        let height =
            if matches!(row.value, Value::Packages(_) | Value::Tiles(_)) { line * 2.0 } else { line };
        if label_width + self.scale.value_width(&row.value) <= width + 0.01 {
            return (0.0, height);
        }
        let lines = match &row.value {
            Value::Text(text) => value.wrap(text, width - 2.0 * padding).len(),
            Value::Chips(cards) => self.scale.chip_lines(cards, width, self.max_chip_lines()).len(),
            _ => 1,
        };
        (if label_width > 0.0 { label.line_height() } else { 0.0 }, lines as f64 * height)
    }

    /// Returns the width that the values leave to a drawing or a user beside them.
    fn indent(self, size: Size) -> f64 {
        if self.form == Form::Side {
            size.props.stand.x + 2.0
        } else {
            size.props.device.map_or(0.0, Device::overhang)
        }
    }

    fn with_height(self, mut size: Size) -> Size {
        match self.form {
            Form::Row => size.props.clear(size.caption),
            Form::Side => size.props.clear(size.caption + size.values),
            Form::Tall | Form::Token => {}
        }
        size.drawing_height = size.drawing_height.max(size.props.size.y);
        let height = match self.form {
            Form::Row => size.drawing_height.max(size.caption) + size.values,
            Form::Side => size.drawing_height.max(size.caption + size.values),
            Form::Tall | Form::Token => size.drawing_height + size.caption + size.values,
        };
        Size { height, ..size }
    }

    /// Returns the point on `card` that the node and its props stand on.
    pub fn base(self, size: Size, card: Rect) -> Point {
        let height = match self.form {
            Form::Row => size.height - size.values,
            Form::Side => size.height,
            Form::Tall | Form::Token => {
                return point(card.center().x + size.props.offset_x, card.y + size.drawing_height);
            }
        };
        let slack = if size.props.has_bubbles() { 0.0 } else { height - size.drawing_height };
        point(card.x + size.props.stand.x / 2.0 + size.props.offset_x, card.y + height - slack / 2.0)
    }

    /// Returns the middle of the node's drawing on `card`.
    pub fn place(self, size: Size, card: Rect) -> Point {
        let center = size.props.art(self.base(size, card)).center();
        // A screen's place mustn't depend on the side that its user ends up on.
        if self.screen.is_some() { point(card.center().x, center.y) } else { center }
    }

    /// Returns the room that a node needs for its card and its queue.
    pub fn measure(self, node: &NodeNeeds) -> Size {
        let Scale { name, label, .. } = *self.scale;
        let has_props = self.form != Form::Token && (self.detail > Detail::Name || node.props.has_handles());
        let bare = PropNeeds::default();
        let needs = if has_props { &node.props } else { &bare };
        let screen = self.screen.and_then(|size| needs.measure_screen(size));
        let mut props = screen.unwrap_or_else(|| needs.measure(self.art, self.wrap, self.stance()));
        if matches!(self.form, Form::Row | Form::Side) {
            props.trim();
        }
        let beside = if self.form == Form::Row { props.stand.x + 2.0 } else { 0.0 };
        let mut size = Size { width: props.size.x, props, ..Size::default() };
        match (self.form, self.detail) {
            (Form::Token, _) => {}
            (_, Detail::Name) => {
                (size.width, size.caption) = (size.width.max(name.width(&node.name)), name.line_height());
            }
            _ => {
                let rows = if self.detail >= Detail::Values { &node.rows[..] } else { &[] };
                let status = label.wrap(&node.status, self.wrap - beside);
                let title = if screen.is_some() { vec![] } else { name.wrap(&node.name, self.wrap - beside) };
                let mut width = beside
                    + name.widest(&title).max(label.widest(&status)).max(label.width(&node.status_word));
                size.caption =
                    title.len() as f64 * name.line_height() + status.len() as f64 * label.line_height();
                // A name as short as "S1" shares its line with the status.
                let one_line = self.title_width(&node.name, &node.status);
                let shares_line =
                    self.form == Form::Tall && screen.is_none() && node.name.len() <= MAX_SHORT_NAME;
                if shares_line && one_line <= self.wrap {
                    (width, size.caption) = (one_line, name.line_height());
                } else if shares_line
                    && node.props.takes_tools
                    && let Some((role, epoch)) = node.status.split_once(" · ")
                {
                    let title = self
                        .title_width(&node.name, role)
                        .max(self.title_width(&node.name, &node.status_word));
                    (width, size.caption) =
                        (title.max(label.width(epoch)), name.line_height() + label.line_height());
                }
                if let Some((_, value)) = node.widest_atom.as_ref().filter(|_| !rows.is_empty()) {
                    width = width.max(self.scale.atom_width(value));
                }
                if !rows.is_empty() {
                    width = width.max(self.places_width(node));
                }
                let pills = || rows.iter().filter(|row| row.place.is_none());
                for row in pills() {
                    let natural = self.label_width(row) + self.scale.value_width(&row.value);
                    let least = self.label_width(row).max(self.scale.atom_width(&row.value));
                    width = width.max(natural.min(self.wrap)).max(least);
                }
                size.width = size.width.max(self.indent(size) + width);
                let width = size.width - self.indent(size);
                let mut heights: Vec<f64> =
                    pills().map(|row| self.row_heights(row, width)).map(|(a, b)| a + b).collect();
                faultline_model::sort_by(&mut heights, |a, b| b.total_cmp(a));
                size.places = self.measure_places(rows, node.row_count, width);
                size.values = size.places.height() + heights.iter().take(node.row_count).sum::<f64>();
            }
        }
        if let Some(len) = node.queue.filter(|len| *len > 0) {
            size.width = size.width.max(if self.detail > Detail::Name { 88.0 } else { 0.0 });
            size.queue = self.pile(size.width, len).height;
        }
        self.with_height(size)
    }

    /// Returns the width of a name and a status on one line.
    fn title_width(self, name: &str, status: &str) -> f64 {
        self.scale.name.width(name)
            + if status.is_empty() { 0.0 } else { GAP + self.scale.label.width(status) }
    }

    /// Draws a node's card at the origin, and returns the gauges on it.
    pub fn draw(self, pen: &mut Pen, node: &Node, scene: &Scene, size: Size) -> Vec<Gauge> {
        let card = rect(0.0, 0.0, size.width, size.height);
        let mut gauges = size.props.draw(pen, node, scene, self.base(size, card), card);
        if self.form == Form::Token {
            return gauges;
        }
        let mut rest = card;
        // Text beside the drawing stays below any bubbles.
        let bubbles =
            if size.props.has_bubbles() { self.base(size, card).y - size.props.stand.y } else { 0.0 };
        match self.form {
            Form::Row => {
                let mut header = rest.take_top(size.height - size.values);
                header.take_left(size.props.stand.x + 2.0);
                // The name is level with the drawing, rather than with a crown.
                let above = size.props.art(self.base(size, card)).y.min(header.height - size.caption);
                header.take_top(above.max(bubbles));
                self.draw_caption(pen, node, header, size.caption.min(header.height));
            }
            Form::Side => {
                rest.take_left(self.indent(size));
                rest.take_top(bubbles);
                rest.take_top((rest.height - size.caption - size.values).max(0.0) / 2.0);
                self.draw_caption(pen, node, rest.take_top(size.caption), size.caption);
            }
            _ => {
                rest.take_top(size.drawing_height);
                rest = Rect::around(
                    point(self.base(size, card).x, rest.center().y),
                    rest.width - self.indent(size),
                    rest.height,
                )
                .kept_inside(card);
                // The values follow the caption directly, even if another node's takes more lines.
                let height =
                    self.draw_caption(pen, node, Rect { height: size.caption, ..rest }, size.caption);
                rest.take_top(height);
            }
        }
        if size.values > 0.0 {
            self.draw_rows(pen, node, size, rest, &mut gauges);
        } else if let Some(row) = node.rows.first().filter(|_| self.detail > Detail::Name) {
            pen.clip(&row.label);
        }
        gauges
    }

    /// Draws the name and the status in `bounds`, using no more than `limit` of its height. Returns the height
    /// that they take.
    fn draw_caption(self, pen: &mut Pen, node: &Node, mut bounds: Rect, limit: f64) -> f64 {
        let Scale { name, label, .. } = *self.scale;
        let status = if self.detail >= Detail::Status { node.status.as_str() } else { "" };
        let class = match node.face {
            Face::Overloaded => "bad",
            Face::Worried => "warn",
            _ => "dim",
        };
        if self.screen.is_some() {
            pen.paragraph(class, bounds, Align::Center, label, status);
            return limit;
        }
        let draw_title = |pen: &mut Pen, line: Rect, status: &str| {
            let width = self.title_width(&node.name, status).min(line.width);
            let mut line = Rect::around(line.center(), width, line.height);
            pen.text("name", line.take_left(name.width(&node.name) + GAP), Align::Left, name, &node.name);
            pen.text(class, line, Align::Left, label, status);
        };
        let two_lines = name.line_height() + label.line_height();
        if !status.is_empty() && limit < two_lines {
            draw_title(pen, Rect::around(bounds.center(), bounds.width, limit), status);
            return limit;
        }
        // In the sandbox, a role joins a short name even if the epoch has to go below them.
        let shares_line = node.takes_tools && self.form == Form::Tall && node.name.len() <= MAX_SHORT_NAME;
        if let Some((role, epoch)) = status.split_once(" · ").filter(|_| shares_line) {
            draw_title(pen, bounds.take_top(name.line_height()), role);
            pen.text(class, bounds.take_top(label.line_height()), Align::Center, label, epoch);
            return two_lines;
        }
        let status_room = if status.is_empty() { 0.0 } else { label.line_height() };
        let name_height = (name.wrap(&node.name, bounds.width).len() as f64 * name.line_height())
            .min(limit - status_room)
            .max(name.line_height());
        let status_height =
            (label.wrap(status, bounds.width).len() as f64 * label.line_height()).min(limit - name_height);
        let mut align = Align::Center;
        if self.form != Form::Tall {
            bounds.take_top((bounds.height - name_height - status_height) / 2.0);
            align = Align::Left;
        }
        pen.paragraph("name", bounds.take_top(name_height), align, name, &node.name);
        if status_height > 0.0 {
            pen.paragraph(class, bounds.take_top(status_height), align, label, status);
        }
        name_height + status_height
    }

    /// Draws the values from the top of `rest`, so that they stay in place when another is added.
    fn draw_rows(self, pen: &mut Pen, node: &Node, size: Size, mut rest: Rect, gauges: &mut Vec<Gauge>) {
        let Scale { label, line, padding, .. } = *self.scale;
        self.draw_places(pen, node, size.places, rest.take_top(size.places.height()), gauges);
        let pills: Vec<&Row> = node.rows.iter().filter(|row| !size.places.holds(row)).collect();
        for (index, row) in pills.iter().enumerate() {
            if rest.height < line - 0.01 {
                pen.clip(&row.label);
                break;
            }
            // Wrap only as far as it leaves a line for each of the remaining rows.
            let spare = (rest.height - (pills.len() - index - 1) as f64 * line).max(line);
            let (label_height, value_height) = self.row_heights(row, rest.width);
            let label_height = if label_height + line <= spare + 0.01 { label_height } else { 0.0 };
            let mut label_width = self.label_width(row);
            if label_height > 0.0 {
                pen.text(
                    "dim",
                    self.aligned(rest.take_top(label_height), label_width - GAP),
                    Align::Center,
                    label,
                    &row.label,
                );
                label_width = 0.0;
            }
            label_width =
                label_width.min((rest.width - self.scale.atom_width(&row.value)).max(rest.width * 0.4));
            let lines = ((value_height.min(spare - label_height) + 0.01) / line).floor().max(1.0);
            let width = match row.value {
                Value::Bar(..) | Value::Countdown(..) => rest.width,
                _ => label_width + self.scale.value_width(&row.value),
            };
            let mut bounds = self.aligned(rest.take_top(lines * line), width);
            bounds.take_top(PILL_GAP - 1.0);
            bounds.take_bottom(1.0);
            // The label shares the pill of a single value, and precedes a list of chips.
            let (class, inset) = match &row.value {
                Value::Chips(cards) if cards.len() == 1 => {
                    draw_chip_box(pen, bounds, &cards[0]);
                    ("prefix", GAP)
                }
                Value::Chips(_) | Value::Packages(_) | Value::Tiles(_) => ("dim", 0.0),
                _ => {
                    *pen.rect("plaque", bounds, (line / 3.0).min(9.0)) = Some(node.hue);
                    ("prefix", padding)
                }
            };
            if label_width > 0.0 {
                let slot = bounds.take_left(label_width);
                pen.text(
                    class,
                    Rect { x: slot.x + inset, width: slot.width - GAP, ..slot },
                    Align::Left,
                    label,
                    &row.label,
                );
            }
            gauges.extend(self.draw_value(pen, &row.value, bounds, node.hue));
        }
    }

    /// Returns the part of `line` for something that is `width` wide, which lines up with the drawing.
    fn aligned(self, line: Rect, width: f64) -> Rect {
        let width = width.min(line.width);
        if self.form == Form::Tall {
            Rect::around(line.center(), width, line.height)
        } else {
            Rect { width, ..line }
        }
    }

    fn draw_value(self, pen: &mut Pen, value: &Value, mut bounds: Rect, hue: Hue) -> Option<Gauge> {
        let Scale { value: font, chip, line, padding, .. } = *self.scale;
        let mut inner = Rect::around(bounds.center(), bounds.width - 2.0 * padding, bounds.height);
        match value {
            Value::Text(text) | Value::Record(_, text) => {
                pen.paragraph("value", inner, Align::Center, font, text)
            }
            Value::Chips(cards) if cards.len() == 1 => draw_chip_text(pen, bounds, chip, &cards[0]),
            Value::Chips(cards) => {
                for cards in
                    self.scale.chip_lines(cards, bounds.width, (bounds.height / line).ceil() as usize)
                {
                    let width = self.scale.value_width(&Value::Chips(cards.clone()));
                    let mut row =
                        self.aligned(Rect { height: line - PILL_GAP, ..bounds.take_top(line) }, width);
                    for card in &cards {
                        draw_chip(pen, row.take_left(chip_width(chip, card).min(row.width)), chip, card);
                        row.take_left(3.0);
                    }
                }
            }
            Value::Tiles(cards) => tile::draw(pen, bounds, chip, cards),
            Value::Packages(cards) => package::draw(pen, bounds, chip, cards),
            Value::Bar(.., text) | Value::Countdown(.., text) => {
                if !text.is_empty() {
                    let room = chip.width(text).min(inner.width - BAR_WIDTH / 2.0 - GAP);
                    pen.text("amount", inner.take_right(room), Align::Right, chip, text);
                    inner.take_right(GAP);
                }
                let track = Rect::around(inner.center(), inner.width, 8.0);
                pen.rect("track", track, 4.0);
                if let Value::Countdown(since, until, _) = *value {
                    return Some(Gauge { bounds: track, reading: Reading::Countdown(since, until) });
                }
                if let Value::Bar(from, to, _) = value {
                    let fill =
                        Rect { x: track.x + track.width * from, width: track.width * (to - from), ..track };
                    *pen.rect("dot", fill, 4.0) = Some(hue);
                }
            }
            Value::Clock(format, offset, drift) => {
                return Some(Gauge {
                    bounds: inner,
                    reading: Reading::Clock(*format, *offset, *drift, font),
                });
            }
        }
        None
    }

    /// Returns the grid for a queue of up to `capacity` requests under a card of the given width.
    fn pile(self, width: f64, capacity: u32) -> Pile {
        let (mut pitch, max_rows, caption) = match (self.detail, self.scale.padding) {
            (Detail::Name, _) => {
                ((self.art / 4.0).clamp(2.0, 10.0), if self.art < MIN_ART { 2 } else { 4 }, 0.0)
            }
            (_, 11.0) => (20.0, 4, 24.0),
            (_, 8.0) => (15.0, 3, 20.0),
            _ => (10.0, 2, 18.0),
        };
        let columns = |pitch: f64| ((width / pitch) as u32).max(1);
        let mut rows = capacity.div_ceil(columns(pitch)).clamp(1, max_rows);
        let depth = pitch * f64::from(rows);
        let height = depth + pitch * 0.4 + caption;
        // Learners count the dots, so they shrink before each one has to represent several requests.
        let min_pitch = (pitch / 3.0).max(MIN_QUEUE_PITCH);
        while columns(pitch) * rows < capacity && depth / f64::from(rows + 1) >= min_pitch {
            rows += 1;
            pitch = depth / f64::from(rows);
        }
        Pile { pitch, columns: columns(pitch), rows, caption, height }
    }

    /// Draws a queue to scale in `bounds`, which has room for `capacity` requests.
    pub fn draw_queue(self, pen: &mut Pen, queue: &Queue, bounds: Rect, capacity: u32, hue: Hue) {
        let Pile { pitch, columns, rows, caption, .. } = self.pile(bounds.width, capacity);
        let requests_per_dot = capacity.max(queue.len).div_ceil(columns * rows);
        let count = queue.len.div_ceil(requests_per_dot);
        let expired = count - queue.len.saturating_sub(queue.expired).div_ceil(requests_per_dot);
        let left = bounds.center().x - f64::from(count.min(columns) - 1) * pitch / 2.0;
        let position = |index: u32| {
            point(
                left + f64::from(index % columns) * pitch,
                bounds.y + (f64::from(index / columns) + 0.9) * pitch,
            )
        };
        *pen.add("dots faded", Shape::Dots((0..expired).map(position).collect(), pitch * 0.6)) =
            Some(Hue::Gray);
        *pen.add("dots", Shape::Dots((expired..count).map(position).collect(), pitch * 0.8)) = Some(hue);
        if caption > 0.0 {
            let (font, number) = (self.scale.label, queue.len.to_string());
            let short = join(" ", &[&number, &queue.label]);
            let long = (queue.expired > 0)
                .then(|| tr!("{queue}, {count} expired", queue = short, count = queue.expired));
            let text = long
                .into_iter()
                .chain([short])
                .find(|text| font.width(text) <= bounds.width)
                .unwrap_or(number);
            let top = bounds.y + (f64::from(count.div_ceil(columns)) + 0.4) * pitch;
            pen.text("dim", Rect { y: top, height: caption, ..bounds }, Align::Center, font, &text);
        }
    }
}

/// The grid of dots for a queue.
struct Pile {
    pitch: f64,
    columns: u32,
    rows: u32,
    /// The height of the caption.
    caption: f64,
    height: f64,
}
