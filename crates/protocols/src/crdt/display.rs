//! Node summaries, message labels, reasons, the verdict and observables.

use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::data::SHARED;
use super::properties::{check_no_lost_adds, check_no_lost_updates, completed_ops};
use super::{CountMerge, Counter, Crdt, Data, Knobs, Msg, Op, Replication, WordId, columns};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The replica's counters after its previous step.
    counters: SortedMap<Symbol, Counter>,
}

impl ProtocolDisplay for Crdt {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, _: &Transition<'_, Self>) {
        display.counters.clone_from(&self.data.counters);
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, _: &DisplayState) -> NodeSummary {
        let role = if self.unacked.is_empty() { "replica" } else { "unsynced" };
        NodeSummary::new(role, Body::Phone, Hue::Blue)
            .cells(self.data.cells(knobs.replication == Replication::State))
            .screen(self.data.screen())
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
                MessageLabel::new("insert", tr!("“{word}” at {position}"), Hue::Amber)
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
        (kind == FigureKind::Logs).then(|| Figure::Logs(columns::figure(global)))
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

    /// Returns the rows of the user's list.
    fn screen(&self) -> Vec<ScreenEntry> {
        let row = |text: &str| ScreenEntry::new(text, EntryState::Received);
        let mut rows = vec![];
        for (name, counter) in self.counters.iter() {
            let state = if counter.value() < 0 { EntryState::Failed } else { EntryState::Received };
            rows.push(ScreenEntry::new(name, state).tag(format_count(counter.value())));
        }
        rows.extend(self.items.iter().filter(|(_, item)| item.is_present()).map(|(name, _)| row(name)));
        rows.extend(Some(self.sequence.text()).filter(|text| !text.is_empty()).as_deref().map(row));
        rows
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
            for (label, counts) in
                [(msg!("increments"), &counter.increments), (msg!("decrements"), &counter.decrements)]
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

/// Explains the merge of one count that the sender may change, preferring one whose values differ.
fn reason(_: &Crdt, before: &DisplayState, step: &Transition<'_, Crdt>) -> Option<Reason> {
    let Trigger::Message(from, Msg::State(_, remote)) = step.trigger else { return None };
    let (name, remote) = remote.counters.first_key_value()?;
    let (local, sender) =
        (before.counters.get(name).cloned().unwrap_or_default(), step.cx.cast().name(*from));
    let mut pairs = vec![];
    for (local, remote) in [(&local.decrements, &remote.decrements), (&local.increments, &remote.increments)]
    {
        let sent = remote.iter().filter(|&(owner, _)| *owner == sender || *owner == SHARED);
        pairs.extend(sent.map(|(owner, &count)| (local.get(owner).copied().unwrap_or(0), count)));
    }
    let (mine, yours) = pairs.into_iter().min_by_key(|(mine, yours)| mine == yours)?;
    Some(Reason::new(match step.cx.params().merge {
        CountMerge::Max => tr!("The higher of {mine} and {yours} is {result}", result = mine.max(yours)),
        CountMerge::Sum => format!("{mine} + {yours} = {}", mine + yours),
        CountMerge::Sender => tr!("I replace {mine} with {yours}"),
    }))
}

/// Formats a counter's value with a typographic minus sign.
fn format_count(value: i64) -> String {
    value.to_string().replace('-', "−")
}

/// Returns a label for each replica's count, such as "Ana 2". A shared count has none.
fn count_labels(counts: &SortedMap<Symbol, u64>) -> impl Iterator<Item = String> {
    let per_replica = counts.iter().filter(|&(replica, _)| *replica != SHARED);
    per_replica.map(|(replica, count)| format!("{replica} {count}"))
}
