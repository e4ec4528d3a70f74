//! Shows JavaScript values on cards, on messages and in the inspector.

use faultline_i18n::{tr, trn};
use faultline_model::{Card, Cell, Drawing, Hue, MessageLabel};
use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};
use serde_json::Value as Json;

use crate::names::FIELDS;
use crate::{Message, Value};

const MAX_CELLS: usize = 6;
/// A longer collection shows its last items.
const MAX_CARDS: usize = 6;
const MAX_KEY_CHARS: usize = 12;
const MAX_CARD_CHARS: usize = 22;
const MAX_LABEL_CHARS: usize = 24;
const MAX_PAYLOAD_CHARS: usize = 60;
/// The length of one value in an explanation, which has room for about six entries of a log.
const MAX_EXCERPT_CHARS: usize = 140;

/// The fields that route a message, as opposed to its payload.
const ENVELOPE: [&str; 4] = ["type", "src", "msg_id", "in_reply_to"];
/// Field names that add nothing to a message's type: `gossip 7` is clear, but `vote 1` isn't.
const CONTENT_FIELDS: [&str; 4] = ["message", "value", "text", "echo"];

/// One level of a value, with the tags of `runtime/encoding.js` resolved.
pub(crate) enum Shape<'a> {
    Scalar(&'a Json),
    Array(&'a [Json]),
    Set(&'a [Json]),
    /// An object or a `Map`, with its keys as text.
    Entries(Vec<(String, &'a Json)>),
}

impl<'a> Shape<'a> {
    pub fn of(json: &'a Json) -> Shape<'a> {
        match (json, &json["$set"], &json["$map"], &json["$"]) {
            (_, Json::Array(items), ..) => Shape::Set(items),
            (_, _, Json::Array(pairs), _) => {
                Shape::Entries(pairs.iter().map(|pair| (compact(&pair[0]), &pair[1])).collect())
            }
            (.., Json::String(name)) if name == "hole" || name == "undefined" => Shape::Scalar(&Json::Null),
            (.., name @ Json::String(_)) => Shape::Scalar(name),
            (Json::Array(items), ..) => Shape::Array(items),
            (Json::Object(fields), ..) => {
                let unescape = |key: &str| key.strip_prefix('$').unwrap_or(key).to_owned();
                Shape::Entries(fields.iter().map(|(key, value)| (unescape(key), value)).collect())
            }
            _ => Shape::Scalar(json),
        }
    }
}

impl Serialize for Shape<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Shape::Scalar(json) => json.serialize(serializer),
            Shape::Array(items) | Shape::Set(items) => serializer.collect_seq(items.iter().map(Shape::of)),
            Shape::Entries(entries) => {
                serializer.collect_map(entries.iter().map(|(key, value)| (key, Shape::of(value))))
            }
        }
    }
}

/// Formats a value on one line, without quotes around strings.
pub(crate) fn compact(json: &Json) -> String {
    let list = |items: &[Json]| items.iter().map(compact).collect::<Vec<_>>().join(", ");
    match Shape::of(json) {
        Shape::Scalar(Json::String(text)) if !text.is_empty() => text.clone(),
        Shape::Scalar(scalar) => scalar.to_string(),
        Shape::Array(items) => format!("[{}]", list(items)),
        Shape::Set(items) => format!("{{{}}}", list(items)),
        Shape::Entries(entries) => {
            let entries: Vec<String> =
                entries.iter().map(|(key, value)| format!("{key}: {}", compact(value))).collect();
            format!("{{{}}}", entries.join(", "))
        }
    }
}

/// Shortens `text` to at most `max_chars` characters, the last of which is then an ellipsis.
#[inline]
pub fn truncate(text: &str, max_chars: usize) -> String {
    if fits(text, max_chars) {
        return text.to_owned();
    }
    text.chars().take(max_chars.saturating_sub(1)).chain(['…']).collect()
}

#[inline]
fn fits(text: &str, max_chars: usize) -> bool {
    text.chars().count() <= max_chars
}

/// Formats a value in about `max_chars` characters. It leaves out whole fields or items, because half of one is
/// unreadable.
fn brief(json: &Json, max_chars: usize) -> String {
    let text = compact(json);
    match Shape::of(json) {
        _ if fits(&text, max_chars) => text,
        Shape::Scalar(_) => truncate(&text, max_chars),
        Shape::Array(items) | Shape::Set(items) => trn!("{n} item", "{n} items", items.len()),
        Shape::Entries(entries) => {
            let keys = entries.iter().map(|(key, _)| key.as_str()).collect::<Vec<_>>().join(", ");
            if fits(&keys, max_chars.saturating_sub(2)) { format!("{{{keys}}}") } else { "{…}".to_owned() }
        }
    }
}

/// Lists as many `key: value` pairs as fit in about `max_chars` characters, and at least one. Short scalars take
/// precedence, since they tend to be the terms and ballots that tell messages apart.
fn pairs(entries: &[(String, &Json)], max_chars: usize) -> String {
    let pair = |(key, value): &(String, &Json)| {
        let key = truncate(key, MAX_KEY_CHARS);
        format!("{key}: {}", brief(value, max_chars.saturating_sub(key.chars().count() + 2)))
    };
    let mut kept: Vec<(usize, String)> = entries.iter().map(pair).enumerate().collect();
    let is_minor = |json: &Json| json.is_null() || json.is_array() || json.is_object();
    faultline_model::sort_by_key(&mut kept, |(index, text)| (is_minor(entries[*index].1), text.len()));
    let mut length = 0;
    kept.retain(|(_, text)| {
        let is_first = length == 0;
        length += text.chars().count() + if is_first { 0 } else { 2 };
        is_first || length <= max_chars
    });
    faultline_model::sort_by_key(&mut kept, |(index, _)| *index);
    let ellipsis = (kept.len() < entries.len()).then_some("…");
    kept.iter().map(|(_, text)| text.as_str()).chain(ellipsis).collect::<Vec<_>>().join(", ")
}

/// Returns the fields of a body without its envelope.
fn payload_fields(body: &Json) -> Vec<(String, &Json)> {
    let Shape::Entries(mut fields) = Shape::of(body) else { return vec![] };
    fields.retain(|(key, _)| !ENVELOPE.contains(&key.as_str()));
    fields
}

/// Formats what follows a message's type, in the notation of the code that sent it.
fn arguments(body: &Json, max_chars: usize) -> String {
    match payload_fields(body).as_slice() {
        [] => String::new(),
        [(key, value)] if CONTENT_FIELDS.contains(&key.as_str()) => brief(value, max_chars),
        fields => format!("{{{}}}", pairs(fields, max_chars - 2)),
    }
}

/// Formats a body as its type and payload, such as `gossip 7` or `vote {term: 1}`.
pub(crate) fn headline(body: &Json) -> String {
    let kind = body["type"].as_str().unwrap_or_default();
    format!("{kind} {}", arguments(body, MAX_PAYLOAD_CHARS)).trim().to_owned()
}

/// Formats a body like [`headline`], but leaves out none of its fields. The result has no backticks.
pub(crate) fn in_full(body: &Json) -> String {
    let arguments = match payload_fields(body).as_slice() {
        [] => String::new(),
        [(key, value)] if CONTENT_FIELDS.contains(&key.as_str()) => excerpt(value),
        fields => {
            let fields: Vec<String> =
                fields.iter().map(|(key, value)| format!("{key}: {}", excerpt(value))).collect();
            truncate(&format!("{{{}}}", fields.join(", ")), 3 * MAX_EXCERPT_CHARS)
        }
    };
    format!("{} {arguments}", body["type"].as_str().unwrap_or_default()).trim().replace('`', "'")
}

/// Formats a value for an explanation, without backticks. A long array keeps its first item and its last ones, where
/// logs tend to differ, and says how many are between them.
pub(crate) fn excerpt(json: &Json) -> String {
    let text = compact(json);
    let text = match Shape::of(json) {
        Shape::Array([first, rest @ ..]) if rest.len() > 2 && !fits(&text, MAX_EXCERPT_CHARS) => {
            let shorten = |omitted: usize| {
                let last: Vec<String> = rest[omitted..].iter().map(compact).collect();
                format!("[{}, {}, {}]", compact(first), tr!("{omitted} more"), last.join(", "))
            };
            (2..rest.len()).map(shorten).find(|text| fits(text, MAX_EXCERPT_CHARS))
        }
        _ => None,
    };
    text.unwrap_or_else(|| brief(json, MAX_EXCERPT_CHARS)).replace('`', "'")
}

/// Formats the result in a reply to a client. The request says what a single value means, so it gets no name.
pub(crate) fn payload(body: &Json) -> String {
    match payload_fields(body).as_slice() {
        [(_, value)] if !value.is_boolean() => truncate(&compact(value), MAX_PAYLOAD_CHARS),
        fields => pairs(fields, MAX_PAYLOAD_CHARS),
    }
}

/// Labels a message with its type and payload. A reply has the same color as its request.
pub(crate) fn label(message: &Message) -> MessageLabel {
    const HUES: [Hue; 5] = [Hue::Blue, Hue::Violet, Hue::Teal, Hue::Amber, Hue::Pink];
    let request = message.kind.strip_suffix("_ok");
    let hue = match request.unwrap_or(message.kind) {
        "error" => Hue::Red,
        kind => HUES[kind.bytes().map(usize::from).sum::<usize>() % HUES.len()],
    };
    let text = arguments(&message.body, MAX_LABEL_CHARS);
    let label = MessageLabel::new(&truncate(message.kind, MAX_LABEL_CHARS), text, hue);
    if request.is_some() { label.reply() } else { label }
}

/// Returns the top-level fields of a state, starting with those in `order`.
fn fields<'a>(state: &'a Json, order: &[String]) -> Vec<(String, &'a Json)> {
    let mut fields = match Shape::of(state) {
        Shape::Entries(fields) if is_record(state) => fields,
        _ => vec![("state".to_owned(), state)],
    };
    let rank = |key: &String| order.iter().position(|other| other == key).unwrap_or(order.len());
    faultline_model::sort_by_key(&mut fields, |(key, _)| rank(key));
    fields
}

/// Returns a cell for each of the first top-level fields of a state.
pub(crate) fn cells(state: &Value, order: &[String]) -> Vec<Cell> {
    let fields = fields(state, order);
    fields.iter().take(MAX_CELLS).map(|(key, value)| cell(&truncate(key, MAX_KEY_CHARS), value)).collect()
}

/// Returns the cells of a node that is down: the fields that the crash erased, struck out, and then its disk.
pub(crate) fn crashed_cells(state: &Value, order: &[String], disk: Option<&Value>) -> Vec<Cell> {
    let record = disk.filter(|disk| is_record(disk));
    let saved = record.map_or(vec![], |disk| fields(disk, order));
    let mut lost = fields(state, order);
    lost.retain(|field| !field.1.is_null() && !is_empty(field.1) && !saved.contains(field));
    let name = |key: &str| truncate(key, MAX_KEY_CHARS);
    let lost = lost
        .iter()
        .take(MAX_CELLS)
        .map(|(key, value)| strike_out(cell(&tr!("{field} lost", field = name(key)), value)));
    let mut cells: Vec<Cell> = lost.collect();
    let saved_cell = |(key, value): &(String, &Json)| cell(&tr!("{field} on disk", field = name(key)), value);
    match disk {
        None => cells.push(Cell::new(tr!("on disk"), tr!("nothing"))),
        Some(disk) if saved.is_empty() => cells.push(cell(tr!("on disk"), disk)),
        Some(_) => cells.extend(saved.iter().take(MAX_CELLS).map(saved_cell)),
    }
    cells
}

fn strike_out(cell: Cell) -> Cell {
    let cards = match cell.drawing {
        Drawing::Cards(cards) => cards,
        _ => vec![Card::new(&cell.text)],
    };
    let cards = cards.into_iter().map(|card| card.hue(Hue::Gray).struck_out(true)).collect();
    Cell::cards(&cell.label, cell.text, cards)
}

/// Returns `true` for a plain object.
pub(crate) fn is_record(json: &Json) -> bool {
    matches!(Shape::of(json), Shape::Entries(_)) && json.get("$map").is_none()
}

/// Returns `true` for a message that a node has kept, typically to reply to it later.
fn is_message(json: &Json) -> bool {
    json["type"].is_string() && json["src"].is_string()
}

/// Returns `true` for a collection with nothing in it.
fn is_empty(json: &Json) -> bool {
    match Shape::of(json) {
        Shape::Scalar(_) => false,
        Shape::Array(items) | Shape::Set(items) => items.is_empty(),
        Shape::Entries(entries) => entries.is_empty(),
    }
}

/// Formats an item of a collection. A stored message reads as it did on the network.
fn item(json: &Json) -> String {
    match Shape::of(json) {
        _ if is_message(json) => {
            let kind = truncate(json["type"].as_str().unwrap_or_default(), MAX_KEY_CHARS);
            format!("{kind} {}", arguments(json, MAX_CARD_CHARS - kind.chars().count())).trim().to_owned()
        }
        Shape::Entries(entries) if !entries.is_empty() => pairs(&entries, MAX_CARD_CHARS),
        _ => brief(json, MAX_CARD_CHARS),
    }
}

fn cell(label: &str, json: &Json) -> Cell {
    // The color follows the value, so that the same value looks the same under any key.
    let card = |text: String, value: &Json| Card { text, ..Card::value(&compact(value)) };
    let mut cards: Vec<Card> = match Shape::of(json) {
        Shape::Scalar(_) => return Cell::new(label, brief(json, MAX_CARD_CHARS)),
        Shape::Array(items) | Shape::Set(items) => {
            items.iter().map(|value| card(item(value), value)).collect()
        }
        Shape::Entries(_) if is_message(json) => vec![card(item(json), json)],
        Shape::Entries(entries) => {
            let filled = entries.chunks(1).filter(|entry| !is_empty(entry[0].1));
            filled.map(|entry| card(pairs(entry, MAX_CARD_CHARS), entry[0].1)).collect()
        }
    };
    if cards.is_empty() {
        return Cell::row(label, [Card::new(tr!("empty")).hue(Hue::Gray)]);
    }
    if cards.len() > MAX_CARDS {
        let omitted = cards.len() - (MAX_CARDS - 1);
        cards.splice(..omitted, [Card::new(format!("+{omitted}")).hue(Hue::Gray)]);
    }
    Cell::cards(label, truncate(&compact(json), MAX_PAYLOAD_CHARS), cards)
}

/// A state or a message as a struct, which the inspector shows with one row per field.
pub(crate) struct Record<'a> {
    pub name: &'static str,
    pub value: &'a Value,
    /// The fields to show first.
    pub order: &'a [String],
    /// A value to show in an extra row, such as the contents of the disk.
    pub extra: Option<(&'static str, &'a Value)>,
}

impl Record<'_> {
    pub fn message(message: &Message) -> Record<'_> {
        Record { name: message.kind, value: &message.body, order: &[], extra: None }
    }
}

impl Serialize for Record<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = fields(self.value, self.order);
        fields.retain(|(key, value)| key != "type" || **value != self.name);
        let interned = fields.iter().map(|(key, value)| Some((FIELDS.intern(key)?, *value)));
        let mut rows: Vec<(&'static str, &Json)> =
            interned.collect::<Option<_>>().unwrap_or_else(|| vec![("state", &**self.value)]);
        rows.extend(self.extra.map(|(key, value)| (key, &**value)));
        let mut record = serializer.serialize_struct(self.name, rows.len())?;
        for (key, value) in rows {
            record.serialize_field(key, &Shape::of(value))?;
        }
        record.end()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn chips(json: &Json) -> Vec<String> {
        cell("field", json).drawing.cards().iter().map(|card| card.text.clone()).collect()
    }

    #[test]
    fn nested_state_keeps_its_keys() {
        assert_eq!(chips(&json!({ "ballot": 10, "value": 1 })), ["ballot: 10", "value: 1"]);
        assert_eq!(chips(&json!([{ "term": 1, "value": 5 }])), ["term: 1, value: 5"]);
        assert_eq!(chips(&json!({ "n0": { "$set": [] }, "n2": { "$set": [7] } })), ["n2: {7}"]);
        assert_eq!(chips(&json!({ "promises": { "n0": null, "n1": null } })), ["promises: {n0, n1}"]);
        assert_eq!(
            chips(&json!([{ "type": "propose", "src": "c1", "msg_id": 1, "value": 4 }])),
            ["propose 4"]
        );
    }

    #[test]
    fn explanations_keep_every_field_and_the_ends_of_a_long_log() {
        let body = |length: u32| {
            let entries: Vec<Json> = (1..=length).map(|value| json!({ "term": 1, "value": value })).collect();
            in_full(
                &json!({ "type": "replicate", "commit": 0, "entries": entries, "prevIndex": 0, "prevTerm": 0 }),
            )
        };
        assert_eq!(
            body(1),
            "replicate {commit: 0, entries: [{term: 1, value: 1}], prevIndex: 0, prevTerm: 0}"
        );
        assert!(body(20).contains("[{term: 1, value: 1}, 14 more, {term: 1, value: 16}, "), "{}", body(20));
    }

    #[test]
    fn labels_name_their_fields_and_omit_only_whole_ones() {
        let label = |body: Json| arguments(&body, MAX_LABEL_CHARS);
        assert_eq!(label(json!({ "type": "gossip", "message": 7, "msg_id": 3 })), "7");
        assert_eq!(label(json!({ "type": "vote", "term": 1 })), "{term: 1}");
        assert_eq!(label(json!({ "type": "accept", "ballot": 10, "value": 1 })), "{ballot: 10, value: 1}");
        assert_eq!(label(json!({ "type": "promise", "accepted": null, "ballot": 10 })), "{ballot: 10, …}");
    }
}
