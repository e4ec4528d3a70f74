//! Node summaries, message labels, the verdict, observables and the graph of the latest merge.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{Graph, GraphEdge, Vertex};

use super::data::SHARED;
use super::properties::{check_no_lost_adds, check_no_lost_updates, completed_ops};
use super::{Counter, Crdt, Data, Knobs, Msg, Op, Replication, WordId};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    last_merge: Option<Rc<Merge>>,
    /// The replica's data after its previous step.
    data: Data,
}

impl ProtocolDisplay for Crdt {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        let local = std::mem::replace(&mut display.data, self.data.clone());
        if let Trigger::Message(_, Msg::State(_, remote)) = step.trigger {
            display.last_merge = Some(Rc::new(Merge { at: step.now, local, remote: remote.clone() }));
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, _: &DisplayState) -> NodeSummary {
        let role = if self.unacked.is_empty() { "replica" } else { "unsynced" };
        NodeSummary::new(role, Body::Phone, Hue::Blue)
            .cells(self.data.cells(knobs.replication == Replication::State))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::State(_, data) => MessageLabel::new("state", data.describe(), Hue::Teal),
            Msg::Ack(_) => MessageLabel::new("ack", "", Hue::Green).reply(),
            Msg::Operation(Op::Increment(item)) => MessageLabel::new("increment", item, Hue::Amber),
            Msg::Operation(Op::Decrement(item)) => MessageLabel::new("decrement", item, Hue::Amber),
            Msg::Operation(Op::Add(item)) => MessageLabel::new("add", item, Hue::Amber),
            Msg::Operation(Op::Remove(item)) => MessageLabel::new("remove", item, Hue::Amber),
            Msg::Operation(Op::Insert(word, position)) => {
                MessageLabel::new("insert", format!("“{word}” at {position}"), Hue::Amber)
            }
            Msg::Operation(Op::Erase(position)) => MessageLabel::new("erase word", position, Hue::Amber),
        }
    }

    fn verdict(global: &GlobalState<'_, Crdt>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let all: Vec<NodeId> = global.cast.of_role("replica").collect();
        let is_negative = |replica: &Crdt| replica.data.counters.values().any(|counter| counter.value() < 0);
        if let Some((id, _)) = global.live_nodes().find(|(_, replica)| is_negative(replica)) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("More was taken than there was: a count is below zero"),
                &[id],
            ));
        }
        let versions: SortedSet<Vec<String>> =
            global.nodes().map(|(_, node, _)| node.data.visible_contents()).collect();
        let is_apart = all.iter().any(|&a| all.iter().any(|&b| a != b && !conditions.are_connected(a, b)));
        let is_settled =
            global.is_quiescent && global.nodes().all(|(_, replica, _)| replica.unacked.is_empty());
        let (tone, text) = match (versions.len() == 1, is_apart, is_settled) {
            (true, true, _) => (Tone::Neutral, tr!("The replicas can’t sync, but they still agree")),
            (false, true, _) => (Tone::Warn, tr!("The replicas can’t sync, so their copies differ")),
            (false, false, false) => (Tone::Neutral, tr!("The copies differ until the next sync")),
            (false, false, true) => (Tone::Bad, tr!("The copies differ, and nothing is left to send")),
            (true, false, true) if check_no_lost_updates(global).and(check_no_lost_adds(global)).is_err() => {
                (Tone::Bad, tr!("The replicas agree, but on the wrong result"))
            }
            (true, false, _) => (Tone::Good, tr!("The replicas agree")),
        };
        Some(SystemVerdict::new(tone, text, if tone == Tone::Bad { &all } else { &[] }))
    }

    fn figure(global: &GlobalState<'_, Crdt>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Graph).then(|| Figure::Graph(merge_graph(global)))
    }

    fn observables(global: &GlobalState<'_, Crdt>) -> Vec<Observable> {
        let count = |matches: fn(&Op) -> bool| completed_ops(global).filter(|op| matches(op)).count();
        let versions: SortedSet<Vec<String>> =
            global.nodes().map(|(_, node, _)| node.data.visible_contents()).collect();
        let last_set_edit = completed_ops(global).rfind(|op| matches!(op, Op::Add(_) | Op::Remove(_)));
        let mut observables = vec![
            Observable::new("set.removed-last", matches!(last_set_edit, Some(Op::Remove(_)))),
            Observable::new("updates.increments", count(|op| matches!(op, Op::Increment(_)))),
            Observable::new("updates.decrements", count(|op| matches!(op, Op::Decrement(_)))),
            Observable::new("replicas.versions", versions.len()),
            Observable::new(
                "replicas.unsynced",
                global.nodes().filter(|(_, node, _)| !node.unacked.is_empty()).count(),
            ),
        ];
        for (id, Crdt { data, .. }, _) in global.nodes() {
            let name = |quantity: &str| format!("replica{}.{quantity}", id.index() + 1);
            observables.extend([
                Observable::new(name("count"), data.counters.values().map(Counter::value).sum::<i64>()),
                Observable::new(name("items"), data.items.values().filter(|item| item.is_present()).count()),
                Observable::new(name("text"), data.sequence.text()),
            ]);
        }
        observables
    }
}

impl Data {
    /// Returns the user-visible contents as text: the set's items, the counters and the sequence.
    pub(super) fn visible_contents(&self) -> Vec<String> {
        let items = self.items.iter().filter(|(_, item)| item.is_present()).map(|(name, _)| name.to_string());
        items
            .chain(self.counter_labels())
            .chain(Some(self.sequence.text()).filter(|text| !text.is_empty()))
            .collect()
    }

    fn counter_labels(&self) -> impl Iterator<Item = String> {
        self.counters.iter().map(|(name, counter)| format!("{name}: {}", format_count(counter.value())))
    }

    /// Returns a card for every add to the set, named after its replica and struck out if it was removed.
    fn item_cards(&self) -> Vec<Card> {
        let mut cards = vec![];
        for (name, item) in self.items.iter() {
            cards.extend(item.added.iter().map(|tag| {
                let card = match &*tag.0 {
                    SHARED => Card::new(name),
                    replica => Card::new(tr!("{replica}’s {item}", item = name)),
                };
                card.hue(Hue::Teal).struck_out(item.removed.contains(tag))
            }));
        }
        cards
    }

    /// Returns a card for every word of the sequence, struck out if it was erased.
    fn word_cards(&self) -> Vec<Card> {
        let card = |(id, word)| Card::new(word).hue(Hue::Teal).struck_out(self.sequence.erased.contains(id));
        self.sequence.all_words().into_iter().map(card).collect()
    }

    /// Returns the words' cards tagged with their IDs. The replica's name is needed only to break a tie.
    fn identified_word_cards(&self) -> Vec<Card> {
        let words = self.sequence.all_words();
        let tag = |(card, ((number, replica), _)): (Card, &(&WordId, &Symbol))| {
            let is_tied = words.iter().filter(|(id, _)| id.0 == *number).count() > 1;
            card.tag(format!("#{number}{}", if is_tied { replica } else { "" }))
        };
        self.word_cards().into_iter().zip(&words).map(tag).collect()
    }

    /// Returns the values for a replica's card. Word IDs matter only if replicas merge by them.
    fn cells(&self, with_ids: bool) -> Vec<Cell> {
        let mut cells = vec![];
        let mut rows = vec![];
        for (name, counter) in self.counters.iter() {
            cells.push(Cell::new(name, format_count(counter.value())));
            for (label, counts) in [("increments", &counter.increments), ("decrements", &counter.decrements)]
            {
                let cards = count_labels(counts).map(|text| Card::new(text).hue(Hue::Amber).solid(true));
                rows.push(Cell::row(label, cards));
            }
        }
        let present = self.items.iter().filter(|(_, item)| item.is_present()).map(|(name, _)| &**name);
        rows.push(Cell::cards("set", present.collect::<Vec<_>>().join(" "), self.item_cards()));
        let words = if with_ids { self.identified_word_cards() } else { self.word_cards() };
        rows.push(Cell::cards("text", self.sequence.text(), words));
        cells.extend(rows.into_iter().filter(|row| !row.drawing.cards().is_empty()));
        if cells.is_empty() {
            cells.push(Cell::new("entries", 0));
        }
        cells
    }

    fn describe_or_nothing(&self) -> String {
        Some(self.describe()).filter(|text| !text.is_empty()).unwrap_or_else(|| tr!("nothing").to_owned())
    }

    /// Describes the state for the label of a message. A grow-only counter is listed by replica.
    fn describe(&self) -> String {
        let mut parts = vec![];
        for ((_, counter), total) in self.counters.iter().zip(self.counter_labels()) {
            let counts: Vec<String> = count_labels(&counter.increments).collect();
            parts.push(if counts.is_empty() || !counter.decrements.is_empty() {
                total
            } else {
                counts.join(", ")
            });
        }
        for Card { text, tag, struck_out, .. } in
            self.item_cards().into_iter().chain(self.identified_word_cards())
        {
            let entry = if tag.is_empty() { text } else { format!("{text} {tag}") };
            parts.push(if struck_out { tr!("{entry} removed", entry = entry) } else { entry });
        }
        parts.join(", ")
    }
}

/// The inputs of a merge.
#[derive(Debug)]
struct Merge {
    /// The merging replica's local time.
    at: Time,
    local: Data,
    remote: Data,
}

/// Draws the latest merge at any replica: the two states that went in, and the one that came out.
fn merge_graph(global: &GlobalState<'_, Crdt>) -> Graph {
    let merges = global.nodes().filter_map(|(id, ..)| Some((id, global.display(id).last_merge.as_ref()?)));
    let latest = merges.max_by_key(|(_, merge)| merge.at);
    let (title, [local, remote, merged]) = match latest {
        Some((id, merge)) => {
            let mut merged = merge.local.clone();
            merged.merge(&merge.remote);
            let states = [&merge.local, &merge.remote, &merged].map(Data::describe_or_nothing);
            (tr!("{replica}’s last merge", replica = global.name(id)), states)
        }
        None => (tr!("No merge yet").to_owned(), ["?"; 3].map(str::to_owned)),
    };
    let vertex = |column, half_row, text: String, tag: &str, hue| {
        let card = Card::new(text).tag(tag);
        Vertex { column, half_row, card: if latest.is_some() { card.hue(hue).solid(true) } else { card } }
    };
    Graph {
        title,
        vertices: vec![
            vertex(0, 0, local, tr!("before"), Hue::Slate),
            vertex(0, 2, remote, tr!("received"), Hue::Teal),
            vertex(1, 1, merged, tr!("merged"), Hue::Violet),
        ],
        edges: [0, 1].map(|from| GraphEdge { from, to: 2, ..GraphEdge::default() }).to_vec(),
        ..Graph::default()
    }
}

/// Formats a counter's value with a typographic minus sign.
fn format_count(value: i64) -> String {
    value.to_string().replace('-', "−")
}

/// Returns a label for each replica's count, such as "Ana 2". A shared count has none.
fn count_labels(counts: &SortedMap<Symbol, u64>) -> impl Iterator<Item = String> {
    let per_replica = counts.iter().filter(|(replica, _)| &***replica != SHARED);
    per_replica.map(|(replica, count)| format!("{replica} {count}"))
}
