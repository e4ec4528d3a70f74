//! The outcome banner, the notes, and the band that holds the banner and any note that has no room by its speaker.

use crate::describe::join;
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Icon, Pen, Shape};
use crate::{Banner, Font, Item, Key, Layout, Note, Requirements, Scene, Tone};

const NOTE_FONT: Font = Font::regular(16.0);
const NOTE_PADDING: Point = point(14.0, 9.0);
/// The distance between a note and its speaker, which the bubble's tail spans.
const NOTE_GAP: f64 = 13.0;

/// Returns the size of a bubble whose text wraps at `max_width`.
pub(crate) fn bubble_size(text: &str, max_width: f64) -> Point {
    let mut lines = NOTE_FONT.wrap(text, max_width - 2.0 * NOTE_PADDING.x);
    // Narrow the bubble as far as its number of lines allows, so that no word is left alone on the last one.
    while let narrower = NOTE_FONT.wrap(text, NOTE_FONT.widest(&lines) - 1.0)
        && narrower.len() == lines.len()
        && narrower != lines
    {
        lines = narrower;
    }
    let height = lines.len() as f64 * NOTE_FONT.line_height();
    point(NOTE_FONT.widest(&lines) + 2.0 * NOTE_PADDING.x, height + 2.0 * NOTE_PADDING.y)
}

fn largest_bubble(texts: &str, max_width: f64) -> Point {
    let sizes = texts.lines().map(|text| bubble_size(text, max_width));
    sizes.fold(Point::default(), |a, b| point(a.x.max(b.x), a.y.max(b.y)))
}

/// Finds room next to each speaker for any of its notes. A note with no room goes in the band instead.
pub(crate) fn reserve_note_slots(layout: &mut Layout, needs: &Requirements) {
    if needs.notes.is_empty() || layout.canvas.is_phone() {
        return;
    }
    let area = layout.regions.area;
    let mut obstacles = layout.obstacles();
    let corridor = if layout.dots.is_some() { point(20.0, 20.0) } else { point(70.0, 34.0) };
    let wires = layout.wires.values().flat_map(|wire| wire.points(10));
    obstacles.extend(wires.map(|at| Rect::around(at, corridor.x, corridor.y)));
    for note in &needs.notes {
        let anchor = match note.to {
            None => layout.card(note.node),
            Some(to) => layout.wire(note.node, to).map(|wire| Rect::around(wire.at(0.5), 2.0, 22.0)),
        };
        let Some(anchor) = anchor else { continue };
        let candidates = [330.0, 230.0, 160.0]
            .into_iter()
            .flat_map(|width| around(anchor, largest_bubble(&note.text, width), area));
        let is_free =
            |slot: &Rect| area.contains(*slot) && !obstacles.iter().any(|it| it.overlaps(slot.inflated(3.0)));
        if let Some(slot) = candidates.into_iter().find(is_free) {
            obstacles.extend(needs.has_concurrent_notes.then_some(slot));
            layout.notes.push((note.clone(), slot, anchor));
        }
    }
}

/// Returns the positions next to `anchor` for a bubble of the given size, from best to worst.
fn around(anchor: Rect, size: Point, area: Rect) -> Vec<Rect> {
    let centered = Rect::around(anchor.center(), size.x, size.y);
    let reach = (size.x / 2.0 - 26.0).max(0.0);
    let mut slots = vec![];
    for y in [anchor.y - NOTE_GAP - size.y, anchor.bottom() + NOTE_GAP] {
        slots.extend(
            [0.0, reach, -reach]
                .map(|shift| Rect { y, ..centered.shifted(point(shift, 0.0)).kept_inside(area) }),
        );
    }
    for x in [anchor.right() + NOTE_GAP, anchor.x - NOTE_GAP - size.x] {
        slots.extend([centered.y, anchor.y, anchor.bottom() - size.y].map(|y| Rect { x, y, ..centered }));
    }
    slots
}

/// Returns the items for the banner and the notes.
pub(crate) fn items(layout: &Layout, scene: &Scene) -> Vec<Item> {
    let mut items: Vec<Item> = vec![];
    let mut unplaced = None;
    for note in scene.notes.iter().rev() {
        let slot = layout.notes.iter().find(|(other, ..)| (other.node, other.to) == (note.node, note.to));
        match slot.map(|(_, slot, anchor)| bubble(note, *slot, *anchor)) {
            Some(item) if !items.iter().any(|newer| newer.bounds.overlaps(item.bounds)) => items.push(item),
            _ => unplaced = unplaced.or(Some(note)),
        }
    }
    let Some(mut band) = layout.regions.band else { return items };
    match (&scene.banner, unplaced) {
        (Some(banner), Some(note)) if layout.canvas.is_roomy() => {
            items.push(banner_item(banner, band.take_left(band.width * 0.47)));
            band.take_left(NOTE_GAP);
            items.push(band_note(note, scene, band));
        }
        (Some(banner), note) if banner.is_final || note.is_none() => items.push(banner_item(banner, band)),
        (_, note) => items.extend(note.map(|note| band_note(note, scene, band))),
    }
    items
}

/// Draws a note's bubble at the end of its slot that is nearest to `anchor`.
fn bubble(note: &Note, slot: Rect, anchor: Rect) -> Item {
    let size = bubble_size(&note.text, slot.width);
    let bounds =
        Rect::around(anchor.center(), size.x.min(slot.width), size.y.min(slot.height)).kept_inside(slot);
    let mut pen = Pen::default();
    draw_bubble(&mut pen, bounds, anchor);
    let text = Rect::around(bounds.center(), bounds.width - 2.0 * NOTE_PADDING.x, bounds.height);
    pen.paragraph("inverse", text, Align::Center, NOTE_FONT, &note.text);
    Item::fixed(Key::Note(note.node, note.to), "note", bounds, pen, note.text.clone())
}

/// Draws an empty bubble whose tail points at `anchor`.
pub(crate) fn draw_bubble(pen: &mut Pen, bounds: Rect, anchor: Rect) {
    let base = Rect::around(anchor.center(), 0.0, 0.0).kept_inside(bounds.inflated(-16.0)).center();
    let (base, direction) = match () {
        () if bounds.bottom() <= anchor.y => (point(base.x, bounds.bottom()), point(0.0, 1.0)),
        () if bounds.y >= anchor.bottom() => (point(base.x, bounds.y), point(0.0, -1.0)),
        () if bounds.x >= anchor.right() => (point(bounds.x, base.y), point(-1.0, 0.0)),
        () => (point(bounds.right(), base.y), point(1.0, 0.0)),
    };
    pen.rect("bubble", bounds, 14.0);
    pen.arrowhead("bubble", base.moved(direction, 8.0), direction, 9.0);
}

/// Draws a note in the band, after a small drawing of its speaker and the speaker's name.
pub(crate) fn band_note(note: &Note, scene: &Scene, band: Rect) -> Item {
    let speaker = scene.node_or_row_head(note.node).filter(|_| note.to.is_none());
    let is_phone = band.x == 0.0;
    let font = if is_phone { Font::regular(14.5) } else { NOTE_FONT };
    // Identical drawings don't tell the speakers apart.
    let has_twin = |node: &&crate::Node| {
        scene.nodes.iter().chain(&scene.row_heads).any(|other| other.id != node.id && other.body == node.body)
    };
    let text = join(": ", &[speaker.filter(has_twin).map_or("", |node| &node.name), &note.text]);
    let art = if speaker.is_some() { 40.0 } else { 0.0 };
    let padding = if is_phone { 8.0 } else { 12.0 };
    let bounds = if is_phone {
        in_band(band)
    } else {
        let width = (font.width(&text) + art + 25.0).min(band.width);
        rect(band.center().x - width / 2.0, band.y, width, (band.height - 4.0).min(54.0))
    };
    let mut pen = Pen::default();
    pen.rect("bubble", bounds, 14.0);
    let mut rest = Rect::around(bounds.center(), bounds.width - 2.0 * padding, bounds.height);
    if let Some(node) = speaker {
        let slot = rest.take_left(art);
        *pen.add("art", Shape::Art(rect(slot.x, slot.center().y - 16.0, 32.0, 32.0), node.body, node.face)) =
            Some(node.hue);
    }
    pen.paragraph("inverse", rest, Align::Left, font, &text);
    Item::fixed(Key::Note(note.node, note.to), "note", bounds, pen, note.text.clone())
}

/// Returns the part of a phone's band that keeps clear of the canvas's edges.
fn in_band(band: Rect) -> Rect {
    rect(band.x + 4.0, band.y, band.width - 8.0, band.height - 3.0)
}

/// The CSS classes of an outcome that a better one has replaced.
pub(crate) const REPLACED_OUTCOME: &str = "bad struck replaced";

/// Draws an outcome under the worse one that it replaces. Returns `None` unless each fits on one line.
fn correction_item(banner: &Banner, strip: Rect) -> Option<Item> {
    let (box_class, text_class) = match banner.tone {
        _ if banner.replaces.is_empty() => return None,
        Tone::Good => ("outcome good", "good"),
        Tone::Warn => ("outcome warn", "warn"),
        Tone::Neutral | Tone::Bad => return None,
    };
    let (strip, padding) = if strip.x == 0.0 { (in_band(strip), 8.0) } else { (strip, 24.0) };
    let (old_font, font, height) = match strip.height {
        ..60.0 => (Font::regular(14.0), Font::bold(14.0), 42.0),
        _ => (Font::regular(16.0), Font::bold(20.0), 60.0),
    };
    let label = banner.label();
    let width = old_font.width(&banner.replaces).max(font.width(&label)) + 2.0 * padding;
    if width > strip.width || height > strip.height {
        return None;
    }
    let bounds = rect(strip.center().x - width / 2.0, strip.y, width, height);
    let (mut pen, mut rest) = (Pen::default(), bounds.inflated(-3.0));
    pen.rect(box_class, bounds, 14.0);
    pen.text(
        REPLACED_OUTCOME,
        rest.take_top(old_font.line_height()),
        Align::Center,
        old_font,
        &banner.replaces,
    );
    pen.text(text_class, rest, Align::Center, font, &label);
    Some(Item::fixed(Key::Banner, "banner", bounds, pen, label))
}

/// Draws the banner in `strip` as a pill. A long text shrinks, then wraps, and at last makes the pill taller.
fn banner_item(banner: &Banner, strip: Rect) -> Item {
    if let Some(item) = correction_item(banner, strip) {
        return item;
    }
    let is_band = strip.x == 0.0;
    let strip = if is_band { in_band(strip) } else { strip };
    let (height, icon_size, number, largest): (f64, f64, _, u8) = match strip.height {
        _ if is_band => (38.0, 20.0, Font::bold(22.0), 16),
        ..60.0 => (42.0, 22.0, Font::bold(26.0), 19),
        _ => (54.0, 26.0, Font::bold(32.0), 21),
    };
    let (gap, padding) = (icon_size / 2.0 - 3.0, if is_band { 12.0 } else { height * 0.4 });
    let (icon, box_class, text_class) = match banner.tone {
        Tone::Neutral => (None, "card", "name"),
        Tone::Good if banner.is_muted => (Some(Icon::Shield), "card", "dim"),
        Tone::Good => (Some(Icon::Shield), "outcome good", "good"),
        Tone::Warn => (Some(Icon::Warning), "outcome warn", "warn"),
        Tone::Bad => (Some(Icon::Warning), "outcome bad", "bad"),
    };
    let icon_width = icon.map_or(0.0, |_| icon_size + gap);
    let number_width = if banner.number.is_empty() { 0.0 } else { number.width(&banner.number) + gap };
    let fixed = icon_width + number_width + 2.0 * padding;
    let lines = |font: Font| font.wrap(&banner.text, strip.width - fixed);
    let text_height = |font: Font| lines(font).len() as f64 * font.line_height();
    let fonts = || (14..=largest).rev().map(|size| Font::bold(f64::from(size)));
    let on_one_line = fonts().take(4).find(|&font| lines(font).len() <= 1);
    let wrapped = || fonts().find(|&font| text_height(font) + 6.0 <= strip.height);
    let font = on_one_line.or_else(wrapped).unwrap_or(Font::regular(14.0));
    let width = (font.widest(&lines(font)) + fixed).min(strip.width);
    let height = height.max(text_height(font) + 3.0);
    let top = if is_band { strip.bottom() - height } else { strip.y };
    let (mut pen, bounds) = (Pen::default(), rect(strip.center().x - width / 2.0, top, width, height));
    pen.rect(box_class, bounds, (height / 2.0).min(27.0));
    let mut rest = Rect::around(bounds.center(), bounds.width - 2.0 * padding, bounds.height);
    let slot = rest.take_left(icon_width);
    if let Some(icon) = icon {
        pen.add(
            text_class,
            Shape::Icon(rect(slot.x, slot.center().y - icon_size / 2.0, icon_size, icon_size), icon),
        );
    }
    if number_width > 0.0 {
        pen.text(
            text_class,
            Rect { width: number_width - gap, ..rest.take_left(number_width) },
            Align::Right,
            number,
            &banner.number,
        );
    }
    pen.paragraph(text_class, rest, Align::Left, font, &banner.text);
    Item::fixed(Key::Banner, "banner", bounds, pen, banner.label())
}
