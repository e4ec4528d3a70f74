//! The tally: a column for each round of voting, with a cell level with each voter and the count at its foot.

use faultline_i18n::tr;
use faultline_model::{
    Card, Figure, Hue, NodeId, Prominence, Storage, Tally, TallyAnswer, TallyCell, TallyRound,
};

use super::seal::draw_seal;
use super::{Drawn, EM, FigureNeeds, Renderer};
use crate::card::tint;
use crate::describe::{colored, join};
use crate::envelope::Envelope;
use crate::geometry::{Point, Rect, point};
use crate::layout::Dock;
use crate::mark::{Align, Pen, Shape};
use crate::picture::Picture;
use crate::requirements::raise;
use crate::{
    Casting, Drag, Font, Item, Key, Layout, MIN_TEXT_SIZE, Message, Scene, Tone, Travel, messages, waiting,
};

/// The fewest columns. Those without a round are faint.
const MIN_COLUMNS: usize = 2;
/// The width on a phone, which holds two columns of words or three of symbols.
const MIN_WIDTH: f64 = 134.0;
/// The width of a column of words on a phone.
const WORD_PITCH: f64 = 66.0;
const HEADER_HEIGHT: f64 = 22.0;
const FOOTER_HEIGHT: f64 = 26.0;
/// The diameter of the smallest picture on a vote.
const MIN_EMBLEM: f64 = 26.0;
/// A ballot going into its box, on the grid of a [`Picture`].
const BALLOT_BOX: &str = concat!(
    r#"<path class="d" d="M22 42h52l12 16H10z"/><rect class="l" x="29" y="6" width="38" height="45" rx="4"/>"#,
    r#"<path class="sd" stroke-width="6" d="M38 28l7 8 13-16"/><path class="h" d="M10 58h76v20q0 8-8 8H18q-8 0-8-8z"/>"#,
    r#"<path class="sl" stroke-width="5" d="M38 72h20"/>"#,
);

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, _| {
        let Figure::Tally(tally) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| {
            let dock = &mut needs.dock;
            (dock.header, dock.footer) = (HEADER_HEIGHT, FOOTER_HEIGHT);
            // Without counts, the columns differ only in their words.
            let words = if tally.needed.is_none() { tally.rounds.len().min(3) } else { 0 };
            raise(&mut dock.width, MIN_WIDTH.max(words as f64 * WORD_PITCH));
            if tally.voters.len() > dock.heads.len() {
                dock.heads.clone_from(&tally.voters);
            }
        })
    },
    // A tally is docked, and never on a panel.
    measure: |_, _, width| (width, f64::INFINITY, false),
    dock: |composer, needs| composer.docked_sheet(needs),
    draw,
    draw_plot: |_, _, _, _, _| None,
};

/// The type sizes and spacing of a tally, in pixels.
struct Style {
    value: Font,
    heading: Font,
    caption: Font,
    symbol: f64,
    /// The distance between two columns.
    gap: f64,
    /// The distance from a cell to the side of its column.
    padding: f64,
    radius: f64,
    min_pitch: f64,
}

const ROOMY: Style = Style {
    value: Font::bold(34.0),
    heading: Font::bold(18.0),
    caption: Font::bold(17.0),
    symbol: 44.0,
    gap: 14.0,
    padding: 12.0,
    radius: 14.0,
    min_pitch: 110.0,
};

const MEDIUM: Style = Style {
    value: Font::bold(26.0),
    heading: Font::bold(16.0),
    caption: Font::bold(15.0),
    symbol: 32.0,
    gap: 8.0,
    padding: 6.0,
    radius: 11.0,
    min_pitch: 80.0,
};

const COMPACT: Style = Style {
    value: Font::bold(19.0),
    heading: Font::bold(MIN_TEXT_SIZE),
    caption: Font::regular(MIN_TEXT_SIZE),
    symbol: 21.0,
    gap: 3.0,
    padding: 2.5,
    radius: 8.0,
    min_pitch: 42.0,
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Tally(mut tally) = figure else { return };
    for round in &mut tally.rounds {
        for card in round.cells.iter_mut().filter_map(|cell| cell.value.as_mut()).chain(&mut round.value) {
            *card = colored(card, casting);
        }
    }
    scene.figure = Some(Figure::Tally(tally));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (dock, Figure::Tally(tally)) = (layout.dock.as_ref()?, scene.figure.as_ref()?) else { return None };
    let style = match dock.rows.first()?.1.height {
        _ if dock.is_roomy => &ROOMY,
        95.0.. if layout.canvas.is_roomy() => &MEDIUM,
        _ => &COMPACT,
    };
    let bounds = dock.header.union(dock.footer);
    let width = bounds.width + style.gap;
    let rounds = shown_rounds(tally, ((width / style.min_pitch) as usize).max(MIN_COLUMNS));
    let pitch = width / rounds.len().max(MIN_COLUMNS) as f64;
    // Only a vote can have further rounds.
    let count = rounds.len().max(tally.needed.map_or(0, |_| MIN_COLUMNS));

    let mut items = vec![Item::fixed(Key::Figure, "figure", bounds, Pen::default(), spoken(tally, scene))];
    let (blank, mut pending) = (TallyCell::default(), vec![]);
    for index in 0..count {
        let column = Rect { x: bounds.x + index as f64 * pitch, width: pitch - style.gap, ..bounds };
        let round = rounds.get(index).copied();
        let pen = style.draw_column(column, dock, tally, round);
        items.push(Item::decoration(Key::Column(index as u16), "tally", column, pen));
        for (voter, row) in &dock.rows {
            let room = Rect::around(
                point(column.center().x, row.center().y),
                column.width - 2.0 * style.padding,
                row.height - style.padding,
            );
            let position = tally.voters.iter().position(|other| other == voter);
            let cell = round.and_then(|round| round.cells.get(position?)).unwrap_or(&blank);
            if let Some((from, round)) = cell.asked_by.zip(round) {
                let value = round.value.as_ref().map(|card| card.text.as_str());
                // Without counts, a column belongs to a voter that is waiting to hear from the others.
                let is_report = tally.needed.is_none() && tally.voters.contains(&from);
                pending.push(PendingCell {
                    route: if is_report { [*voter, from] } else { [from, *voter] },
                    value,
                    room,
                });
            }
            let mut pen = Pen::default();
            match round {
                Some(round) => style.draw_cell(&mut pen, room, round, cell),
                None => _ = pen.rect("slot unused", room, style.radius),
            }
            // A new answer is a new item, so that it alone is animated.
            let key = Key::Entry(*voter, index as u16, cell.answer.map_or(0, |answer| answer as u16 + 1));
            items.push(Item::decoration(key, "tally-cell", room, pen));
        }
    }
    let (requests, mut layout) = (place_requests(pending, layout, scene), Box::new(layout.clone()));
    layout.figure_messages = requests.iter().map(|item| item.key).collect();
    items.extend(requests);
    // The wires among many voters would be a tangle.
    if tally.voters.len() > 3 && !scene.has_menus {
        let is_follower =
            |id: &NodeId| tally.voters.contains(id) && scene.node(*id).is_some_and(|it| !it.is_leader);
        let has_leader = scene.nodes.iter().any(|it| it.is_leader && tally.voters.contains(&it.id));
        let is_led = |id: &NodeId| is_follower(id) || has_leader && !tally.voters.contains(id);
        layout.hide_wires(&scene.links, |link| link.ends.iter().all(is_led));
    }
    Some((items, Some(layout)))
}

/// An empty cell, in which the request for its vote can wait.
struct PendingCell<'t> {
    /// The request's sender and receiver.
    route: [NodeId; 2],
    value: Option<&'t str>,
    room: Rect,
}

/// Returns the waiting messages that have a pending cell. Each takes the one for its value, or else the newest.
fn place_requests(mut pending: Vec<PendingCell<'_>>, layout: &Layout, scene: &Scene) -> Vec<Item> {
    let is_waiting = |it: &&Message| {
        matches!(it.travel, Travel::Waiting(_)) && it.prominence == Prominence::Envelope && !it.is_reply
    };
    let (envelope, mut items) = (Envelope { font: layout.message_font, is_large: true }, vec![]);
    for message in scene.messages.iter().rev().filter(is_waiting) {
        let on_route = (0..pending.len()).filter(|&index| pending[index].route == [message.from, message.to]);
        let Some(index) = on_route.max_by_key(|&index| pending[index].value == message.value.as_deref())
        else {
            continue;
        };
        let room = pending.remove(index).room;
        let labeled = envelope.bounds(EM.width(&message.label));
        let fits = labeled.width <= room.width && labeled.height <= room.height;
        let (label, bounds) = if fits { (message.label.as_str(), labeled) } else { ("", envelope.paper()) };
        let (mut pen, at) = (Pen::default(), room.center().moved(bounds.center(), -1.0));
        // The last column has to leave room for the ✕.
        let can_drop = waiting::drop_button(scene, message, at).is_some();
        let at = if can_drop { point(at.x - 3.0, at.y) } else { at };
        // The button includes the label if it can, so that its outline doesn't cross it.
        let has_margin = room.contains(bounds.shifted(at).inflated(9.0));
        messages::draw_emphasis(&mut pen, scene, message, if has_margin { bounds } else { envelope.paper() });
        envelope.draw(&mut pen, message, label);
        let origin = layout.card(message.from).map_or(at, Rect::center);
        items.push(messages::item(scene, message, at, bounds, origin, pen));
        items.extend(waiting::drop_button(scene, message, at.moved(waiting::drop_offset(envelope), 1.0)));
    }
    items
}

/// Returns the newest `limit` rounds, except that the first one to decide each value is the last to go.
fn shown_rounds(tally: &Tally, limit: usize) -> Vec<&TallyRound> {
    let mut rounds: Vec<&TallyRound> = tally.rounds.iter().collect();
    while rounds.len() > limit {
        let is_decisive = |index: usize| {
            let decides = |other: &&TallyRound| {
                tally.needed.is_none_or(|needed| other.votes() >= needed)
                    && other.value == rounds[index].value
            };
            rounds.iter().position(decides) == Some(index)
        };
        let oldest = (0..rounds.len()).find(|&index| !is_decisive(index));
        rounds.remove(oldest.unwrap_or_default());
    }
    rounds
}

fn short_label(round: &TallyRound) -> &str {
    round.label.rsplit(' ').next().unwrap_or_default()
}

fn count_label(tally: &Tally, round: &TallyRound) -> String {
    if tally.needed.is_none() {
        return String::new();
    }
    tr!("{votes} of {voters}", votes = round.votes(), voters = tally.voters.len())
}

fn answer_label(answer: TallyAnswer) -> &'static str {
    match answer {
        TallyAnswer::Promised => tr!("promise"),
        TallyAnswer::Closed => tr!("blocked"),
        TallyAnswer::Rejected => tr!("rejected"),
        TallyAnswer::Voted => tr!("vote"),
    }
}

/// Returns the long and the short way to say where an answer is kept. They may be empty.
fn storage_labels(cell: &TallyCell) -> [&'static str; 2] {
    match cell.storage {
        _ if cell.is_forgotten => [tr!("forgotten"), tr!("erased")],
        Some(Storage::Memory) => [tr!("in memory"), tr!("memory")],
        Some(Storage::Disk) => [tr!("on disk"), tr!("disk")],
        None => ["", ""],
    }
}

/// Returns the figure's accessible name.
fn spoken(tally: &Tally, scene: &Scene) -> String {
    let mut sentences = vec![];
    if let Some(needed) = tally.needed {
        sentences.push(tr!("{needed} of {voters} needed", voters = tally.voters.len()));
    }
    for round in &tally.rounds {
        let value = round.value.as_ref().map_or("", |card| &card.text);
        sentences.push(join(", ", &[&round.label, value, &count_label(tally, round), &round.result]));
        for (&voter, cell) in tally.voters.iter().zip(&round.cells) {
            let value = cell.value.as_ref().map(|card| join(" ", &[&card.text, &card.tag]));
            let words = value.or_else(|| Some(answer_label(cell.answer?).to_owned()));
            if let Some((node, words)) = scene.node(voter).zip(words) {
                sentences.push(join(", ", &[&node.name, &words, storage_labels(cell)[0]]));
            }
        }
    }
    sentences.join(". ")
}

/// Returns the first of `texts` that isn't empty and fits in `width`.
fn fitting<'t>(texts: &[&'t str], font: Font, width: f64) -> Option<&'t str> {
    texts.iter().copied().find(|text| !text.is_empty() && font.width(text) + 3.0 <= width)
}

impl Style {
    /// Draws a column's sheet, its heading and its result.
    fn draw_column(&self, bounds: Rect, dock: &Dock, tally: &Tally, round: Option<&TallyRound>) -> Pen {
        let (mut pen, radius) = (Pen::default(), self.radius + self.padding / 2.0);
        let Some(round) = round else {
            pen.rect("round unused", bounds, radius);
            let footer = Rect { x: bounds.x, width: bounds.width, ..dock.footer };
            pen.text("dim", footer, Align::Center, self.caption, &count_label(tally, &TallyRound::default()));
            return pen;
        };
        let (sheet_class, result_class, text_class) = match round.tone {
            Tone::Good => ("round good", "round-result good", "inverse"),
            Tone::Bad => ("round bad", "round-result bad", "inverse"),
            Tone::Neutral | Tone::Warn => ("round", "round-result", "dim"),
        };
        pen.shadow(bounds, radius);
        pen.rect(sheet_class, bounds, radius);

        let mut rest =
            Rect::around(bounds.center(), bounds.width - 2.0 * self.padding, bounds.height - self.padding);
        let (header, mut footer) = (rest.take_top(dock.header.height), rest.take_bottom(dock.footer.height));
        let last_word = short_label(round);
        let value = round.value.as_ref().map(|card| card.text.as_str()).filter(|&value| value != last_word);
        let with_value = join(": ", &[&round.label, value.unwrap_or_default()]);
        let heading = fitting(&[&with_value, &round.label], self.heading, header.width).unwrap_or(last_word);
        pen.text("name", header, Align::Center, self.heading, heading);

        footer.take_top(self.padding / 2.0 + 1.0);
        footer.take_bottom(self.padding / 2.0 + 1.0);
        let (count, fraction) =
            (count_label(tally, round), format!("{}/{}", round.votes(), tally.voters.len()));
        let full = match round.result.as_str() {
            "" => tr!("{count} voted"),
            result => format!("{count}: {result}"),
        };
        let result = fitting(&[&full, &round.result, &count], self.heading, footer.width - self.padding);
        pen.rect(result_class, footer, self.radius);
        let text = if tally.needed.is_none() { round.result.as_str() } else { result.unwrap_or(&fraction) };
        pen.text(text_class, footer, Align::Center, self.heading, text);
        pen
    }

    /// Draws an answer as the value or a symbol, above as many words as there is room for.
    fn draw_cell(&self, pen: &mut Pen, bounds: Rect, round: &TallyRound, cell: &TallyCell) {
        let answer = match (cell.answer, &cell.value) {
            (None, None) => {
                pen.rect("slot", bounds, self.radius);
                return;
            }
            // A node that has no part in the round has no slot, only a caption.
            (Some(TallyAnswer::Closed), Some(card)) => {
                let font = Font::regular(self.caption.size);
                let text = fitting(&[card.tag.as_str()], font, bounds.width).unwrap_or("–");
                pen.text("dim", bounds, Align::Center, font, text);
                return;
            }
            (answer, _) => answer.unwrap_or(TallyAnswer::Voted),
        };
        let card = cell.value.as_ref().or(round.value.as_ref());
        let (box_class, text_class, hue) = match answer {
            _ if cell.is_forgotten => ("setback forgotten", "bad", card.map(tint)),
            // A value without an answer doesn't count yet.
            _ if cell.answer.is_none() => ("entry tentative", "tinted", card.map(tint)),
            TallyAnswer::Voted => ("entry", "entry-label", card.map(tint)),
            TallyAnswer::Promised => ("chip", "tinted", Some(Hue::Amber)),
            TallyAnswer::Rejected => ("setback", "bad", None),
            TallyAnswer::Closed => ("slot", "dim", None),
        };
        *pen.rect(box_class, bounds.inflated(-1.0), self.radius) = hue;

        let mut room = bounds.inflated(1.5 - self.padding);
        let top_size = if answer == TallyAnswer::Voted { self.value.size + 2.0 } else { self.symbol };
        let (top_height, line) = (top_size + 3.0, self.caption.size + self.padding / 3.0);
        let place_height = self.caption.size + self.padding + 1.0;
        if let Some(place) = fitting(&storage_labels(cell), self.caption, room.width + 2.0)
            && room.height >= top_height + place_height
        {
            self.draw_place(pen, room.take_bottom(place_height), cell, place);
        }
        let pledge = match answer {
            TallyAnswer::Promised => tr!("nothing below {number}", number = short_label(round)),
            _ => String::new(),
        };
        let is_plain_vote = answer == TallyAnswer::Voted && cell.value.is_none();
        let caption = if is_plain_vote {
            fitting(&[tr!("voted for")], self.caption, room.width - 2.0).unwrap_or(tr!("voted"))
        } else {
            cell.value.as_ref().map_or(answer_label(answer), |card| card.tag.as_str())
        };
        let words = [caption, pledge.as_str()].map(|text| fitting(&[text], self.caption, bounds.width));
        let max_lines = ((room.height - top_height) / line) as usize;
        let mut words: Vec<&str> = words.into_iter().flatten().take(max_lines).collect();
        let height = top_height + words.len() as f64 * line;
        let diameter = (room.height - height - 4.0).min(room.width * 0.7);
        let emblem = card.filter(|_| {
            cell.answer == Some(TallyAnswer::Voted) && !cell.is_forgotten && diameter >= MIN_EMBLEM
        });
        let mut rest =
            Rect::around(room.center(), bounds.width, height + emblem.map_or(0.0, |_| diameter + 2.0));
        if let Some(card) = emblem {
            draw_emblem(pen, rest.take_top(diameter + 2.0).center(), diameter, card);
        }
        // "Voted for" reads as a phrase with the value below it.
        if is_plain_vote && let Some(word) = words.pop() {
            *pen.text(text_class, rest.take_top(line), Align::Center, self.caption, word) = hue;
        }
        let top = rest.take_top(top_height);
        match answer {
            TallyAnswer::Voted => {
                let value = card.map_or("", |card| &card.text);
                let size = ((top.width - 2.0 * self.padding - 1.0) / EM.width(value).max(0.5)).floor();
                let font = Font::bold(size.min(self.value.size).max(self.heading.size));
                let class = if cell.is_forgotten { "tinted" } else { text_class };
                *pen.text(class, top, Align::Center, font, value) = hue;
            }
            TallyAnswer::Promised => draw_seal(pen, top.center(), self.symbol),
            TallyAnswer::Rejected => pen.cross(top.center(), self.symbol * 0.3),
            TallyAnswer::Closed => draw_no_entry(pen, top.center(), self.symbol * 0.8),
        }
        for word in words {
            *pen.text(text_class, rest.take_top(line), Align::Center, self.caption, word) = hue;
        }
    }

    /// Draws the tag that says where an answer is kept. Like the box under a machine, memory's is dashed.
    fn draw_place(&self, pen: &mut Pen, bounds: Rect, cell: &TallyCell, text: &str) {
        let (box_class, text_class) = match cell.storage {
            Some(Storage::Memory) => ("storage-tag volatile", "name"),
            Some(Storage::Disk) => ("storage-tag", "name"),
            None => ("round-result bad", "inverse"),
        };
        pen.rect(box_class, bounds, self.radius * 0.7);
        pen.text(text_class, bounds, Align::Center, self.caption, text);
    }
}

/// Draws the picture of a vote's value, or else a ballot box.
fn draw_emblem(pen: &mut Pen, center: Point, diameter: f64, card: &Card) {
    pen.dot("cover", center, diameter);
    let square = Rect::around(center, diameter * 0.7, diameter * 0.7);
    match Picture::named(&card.text) {
        Some(picture) => picture.draw(pen, square, tint(card)),
        None => *pen.add("value art", Shape::Picture(square, BALLOT_BOX)) = Some(tint(card)),
    }
}

fn draw_no_entry(pen: &mut Pen, center: Point, diameter: f64) {
    pen.dot("no-entry", center, diameter);
    let ends = [-0.35, 0.35].map(|it| center.moved(point(1.0, 1.0), it * diameter));
    pen.add("no-entry", Shape::Polyline(ends.to_vec()));
}
