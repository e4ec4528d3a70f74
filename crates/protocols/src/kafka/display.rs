//! Node summaries, message labels, observables and the figure of the logs.

use faultline_model::prelude::*;
use faultline_model::{EntryState, LogColumns, LogMarker, LogRow, LogSlot, Logs, ScreenEntry};

use super::consumer::Cursor;
use super::consumer::Stage;
use super::producer::VALUES;
use super::properties::{brokers, controller, lost_record, sink};
use super::sink::Output;
use super::verdict::{self, acting_leader, repeated_outputs};
use super::{
    ACKNOWLEDGED, BROKER, Broker, CONSUMER, CONTROLLER, CommitMode, Consumer, DEDUPLICATE, Entry, IGNORE,
    Kafka, Knobs, Msg, Producer, RESUME, RetryCheck, TRUNCATE, partitions,
};

/// The most cards in a row on a node.
const MAX_CARDS: usize = 3;
/// The most records of a log that a broker shows. It counts the earlier ones.
const MAX_RECORDS: u64 = 5;
/// The most offsets in the figure.
const MAX_SLOTS: u64 = 8;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The latest values that a producer has had acknowledged, or that a consumer has read.
    recent: Vec<Symbol>,
}

impl ProtocolDisplay for Kafka {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (self, step.trigger) {
            (Kafka::Producer(producer), _) if step.rule == Some(ACKNOWLEDGED) => {
                display.recent.extend(producer.last_acknowledged.iter().map(|(_, it)| it.value.clone()));
            }
            (Kafka::Consumer(_), Trigger::Message(_, Msg::Record { record, .. }))
                if step.rule != Some(IGNORE) =>
            {
                display.recent.extend(record.iter().map(|it| it.value.clone()));
            }
            _ => return,
        }
        display.recent.drain(..display.recent.len().saturating_sub(MAX_CARDS));
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        let is_atomic = knobs.commit == CommitMode::Atomic;
        match self {
            Kafka::Controller(controller) => {
                let in_sync =
                    controller.metadata.partitions.iter().map(|state| cast.format_names(&state.isr));
                NodeSummary::new(msg!("controller"), Body::Monitor, Hue::Violet)
                    .cell(msg!("in sync"), join(in_sync, " / "))
                    .cells((!is_atomic).then(|| saved_offsets(&controller.offsets)))
            }
            Kafka::Broker(broker) => broker_summary(broker, knobs, cast),
            Kafka::Producer(producer) => {
                let is_waiting = !producer.pending.is_empty();
                let pending =
                    tail(&producer.pending).iter().map(|it| value_card(&it.record.value).solid(false));
                NodeSummary::new(msg!("producer"), Body::Laptop, Hue::Blue)
                    .screen(screen_entries(producer, display))
                    .mood(if is_waiting { Mood::Busy } else { Mood::Fine })
                    .cells([Cell::row(msg!("acked"), display.recent.iter().map(|it| value_card(it)))])
                    .cells(is_waiting.then(|| Cell::row(msg!("waiting"), pending)))
            }
            Kafka::Consumer(consumer) => consumer_summary(consumer, display, knobs),
            Kafka::Sink(sink) => NodeSummary::new(msg!("sink"), Body::Database, Hue::Green)
                .cells([Cell::packages(msg!("output"), packages(&sink.outputs, knobs))])
                .cells(is_atomic.then(|| saved_offsets(&sink.offsets))),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let new = |verb, text: &dyn std::fmt::Display, hue| MessageLabel::new(verb, text, hue);
        match msg {
            Msg::Produce { records, is_idempotent, .. } => match records.as_slice() {
                [record] if *is_idempotent => {
                    new("Produce", &format_args!("#{} {}", record.sequence, record.value), Hue::Blue)
                }
                [record] => new("Produce", &record.value, Hue::Blue),
                _ => new("Produce", &format_args!("×{}", records.len()), Hue::Blue),
            },
            Msg::Ack { last, .. } => new("Ack", &last.value, Hue::Green).reply(),
            Msg::Fetch(request) => new("Fetch", &request.offset, Hue::Teal).pulse(),
            Msg::Entries { entries, high_watermark, .. } => match entries.as_slice() {
                [] => new("Watermark", high_watermark, Hue::Teal).reply().hidden(),
                [entry] => new("Copy", &entry.record.value, Hue::Teal).reply(),
                _ => new("Copy", &format_args!("×{}", entries.len()), Hue::Teal).reply(),
            },
            Msg::Diverging { end_offset, .. } => new(msg!("Truncate"), end_offset, Hue::Red).reply(),
            Msg::AlterIsr { isr, .. } => new("ISR", &cast.format_names(isr), Hue::Violet).hidden(),
            Msg::Heartbeat { .. } => new("Heartbeat", &"", Hue::Gray).pulse(),
            Msg::Metadata(_) => new("Metadata", &"", Hue::Violet).reply().hidden(),
            Msg::Register(_) => new("Register", &"", Hue::Violet).hidden(),
            Msg::Join => new("Join", &"", Hue::Violet).hidden(),
            Msg::Assignment { offsets, .. } => {
                let offsets = offsets.iter().map(|(partition, offset)| format!("P{partition}: {offset}"));
                new(msg!("Assign"), &join(offsets, ", "), Hue::Violet).reply().hidden()
            }
            Msg::Read { offset, .. } => new("Read", offset, Hue::Pink).pulse(),
            Msg::Record { record: Some(record), .. } => new("Record", &record.value, Hue::Pink).reply(),
            Msg::Record { record: None, .. } => new("Empty", &"", Hue::Gray).reply().hidden(),
            Msg::Commit { offset, .. } => new("Commit", offset, Hue::Violet),
            Msg::Committed { offset, .. } => new("Committed", offset, Hue::Violet).reply().hidden(),
            Msg::Write { record, .. } => new("Write", &record.value, Hue::Green),
            Msg::ReadOffset(_) => new("Offset?", &"", Hue::Violet).hidden(),
            Msg::Stored { next, .. } => new("Next", next, Hue::Green).reply().hidden(),
        }
    }

    fn verdict(global: &GlobalState<'_, Kafka>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        Some(verdict::judge(global, conditions))
    }

    fn figure(global: &GlobalState<'_, Kafka>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| Figure::Logs(logs(global)))
    }

    /// Returns the observables. All but the counts describe partition 0, and lists of values are joined by commas.
    fn observables(global: &GlobalState<'_, Kafka>) -> Vec<Observable> {
        let list = |values: Vec<&Symbol>| {
            if values.is_empty() { "none".to_owned() } else { join(tail(&values), ",") }
        };
        let log = |broker: &Broker| {
            list(tail(&broker.replicas[0].log).iter().map(|entry| &entry.record.value).collect())
        };
        let (leader, outputs) = (acting_leader(global, 0), &sink(global).outputs);
        let last_read = global.cast.of_role(CONSUMER).find_map(|id| global.display(id).recent.last());
        let offset = consumer_offset(global);
        let mut observables = vec![
            Observable::new("leader.name", leader.map_or("none", |broker| global.name(broker.id))),
            Observable::new("leader.log", leader.map_or("none".to_owned(), log)),
            Observable::new("isr.size", controller(global).metadata.partition(0).isr.len()),
            Observable::new("isr.last-restarted", controller(global).last_replica_restarted.0),
            Observable::new(
                "producer.acked",
                global.ghost.acknowledged.len() + global.ghost.earlier_records.len(),
            ),
            Observable::new("consumer.last-read", last_read.map_or("none", |value| value)),
            Observable::new("consumer.offset", offset.map_or("none".to_owned(), |offset| offset.to_string())),
            Observable::new("group.offset", controller(global).offsets[0]),
            Observable::new("sink.count", outputs.len()),
            Observable::new("sink.repeats", repeated_outputs(global).count()),
            Observable::new(
                "sink.output",
                list(tail(outputs).iter().map(|output| &output.record.value).collect()),
            ),
        ];
        for (number, broker) in (1..).zip(brokers(global)) {
            observables.push(Observable::new(format!("b{number}.log"), log(broker)));
            observables.push(Observable::new(
                format!("b{number}.high-watermark"),
                broker.replicas[0].high_watermark,
            ));
        }
        observables
    }
}

/// Explains why a node skips a retry, erases records, or resumes where it does.
fn reason(node: &Kafka, _: &DisplayState, step: &Transition<'_, Kafka>) -> Option<Reason> {
    let Trigger::Message(_, msg) = step.trigger else { return None };
    let knobs = step.cx.params();
    match (step.rule?, msg) {
        (DEDUPLICATE, Msg::Produce { records, .. }) => {
            let last = records.last()?;
            let record = match knobs.retry_check {
                RetryCheck::Value => last.value.to_string(),
                RetryCheck::Log | RetryCheck::Memory => format!("#{}", last.sequence),
            };
            Some(Reason::new(tr!("I already have {record}", record = record)))
        }
        (IGNORE, Msg::Entries { request, entries, .. }) if !entries.is_empty() => {
            let has_taken_over = matches!(node, Kafka::Broker(broker) if broker.leads(request.partition));
            has_taken_over
                .then(|| Reason::refusal(tr!("Too late: I’m the leader now")).brief(tr!("Too late")))
        }
        (TRUNCATE, _) => {
            Some(Reason::refusal(tr!("My log must match the leader’s")).brief(tr!("I erase it")))
        }
        (RESUME, Msg::Assignment { offsets, .. })
            if step.cx.incarnation() > 0 && knobs.commit != CommitMode::Atomic =>
        {
            let (_, offset) = offsets.first()?;
            Some(
                Reason::new(tr!("I resumed at offset {offset}", offset = offset))
                    .brief(tr!("Resumed at {offset}", offset = offset)),
            )
        }
        _ => None,
    }
}

/// Returns the producer's latest records, including those that it generated itself.
fn screen_entries(producer: &Producer, display: &DisplayState) -> Vec<ScreenEntry> {
    let acknowledged = display.recent.iter().map(|value| ScreenEntry::new(value, EntryState::Done));
    let pending = producer.pending.iter().map(|it| ScreenEntry::new(&it.record.value, EntryState::Pending));
    acknowledged.chain(pending).collect()
}

fn tail<T>(items: &[T]) -> &[T] {
    &items[items.len().saturating_sub(MAX_CARDS)..]
}

fn join<T: ToString>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(separator)
}

/// Returns a solid card. Each of the producer's own values has a hue to itself.
fn value_card(value: &str) -> Card {
    const HUES: [Hue; VALUES.len()] = [Hue::Teal, Hue::Blue, Hue::Amber, Hue::Pink, Hue::Violet, Hue::Green];
    let card = Card::value(value);
    match VALUES.iter().position(|&known| known == value) {
        Some(index) => card.hue(HUES[index]),
        None => card,
    }
}

/// Returns a package for each of the latest outputs, which is red if it's a repeat. With one partition, a record that
/// was passed over gets an outline.
fn packages(outputs: &[Output], knobs: &Knobs) -> Vec<Card> {
    let mut cards = vec![];
    for (index, output) in outputs.iter().enumerate().skip(outputs.len().saturating_sub(MAX_CARDS)) {
        let Output { partition, record, .. } = output;
        let follows_gap =
            record.sequence > 1 && outputs.iter().all(|other| other.record.sequence + 1 != record.sequence);
        if knobs.partitions == 1 && follows_gap {
            cards.push(Card::new(tr!("none")));
        }
        let is_repeat =
            outputs[..index].iter().any(|other| other.partition == *partition && other.record == *record);
        let card = value_card(&record.value);
        cards.push(if is_repeat { card.hue(Hue::Red) } else { card });
    }
    tail(&cards).to_vec()
}

fn saved_offsets(offsets: &[u64]) -> Cell {
    Cell::new(msg!("saved offset"), join(offsets, " / "))
}

/// Returns the card for the record at `offset`, which is solid if the broker knows that it's committed.
fn record_card(broker: &Broker, partition: usize, offset: u64) -> Option<Card> {
    let replica = &broker.replicas[partition];
    let entry = replica.log.get(offset as usize)?;
    Some(value_card(&entry.record.value).solid(offset < replica.high_watermark))
}

fn broker_summary(broker: &Broker, knobs: &Knobs, cast: &Cast) -> NodeSummary {
    let is_leader = partitions(knobs).any(|partition| broker.leads(partition));
    let log = |partition| {
        let index = usize::from(partition);
        let end = broker.replicas[index].end_offset();
        let start =
            end.saturating_sub(if knobs.partitions == 1 { MAX_RECORDS } else { MAX_CARDS as u64 - 1 });
        let earlier = (start > 0).then(|| Card::new(format!("+{start}")).solid(true));
        let cards =
            earlier.into_iter().chain((start..end).filter_map(|offset| record_card(broker, index, offset)));
        let label = match knobs.partitions {
            1 => msg!("log").to_owned(),
            _ if broker.leads(partition) => tr!("leads P{n}", n = partition),
            _ => format!("P{partition}"),
        };
        Cell::row(&label, cards)
    };
    let is_in_sync = partitions(knobs).all(|it| broker.metadata.partition(it).isr.contains(&broker.id));
    let (role, hue, mood) = match (is_leader, is_in_sync) {
        (true, _) => (msg!("leader"), Hue::Amber, Mood::Fine),
        (false, true) => (msg!("follower"), Hue::Teal, Mood::Fine),
        (false, false) => (msg!("out of sync"), Hue::Gray, Mood::Worried),
    };
    // A lone broker has no one to lead.
    let has_peers = cast.of_role(BROKER).count() > 1;
    NodeSummary::new(role, Body::Server, hue)
        .mood(mood)
        .leader(is_leader && has_peers)
        .cells(partitions(knobs).map(log))
}

fn consumer_summary(consumer: &Consumer, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let is_busy =
        consumer.generation == 0 || consumer.cursors.values().any(|cursor| cursor.stage != Stage::Reading);
    let located = consumer.cursors.iter().filter(|(_, cursor)| cursor.stage != Stage::Locating);
    let offsets = located.map(|(partition, cursor)| match knobs.partitions {
        1 => cursor.position().to_string(),
        _ => format!("P{partition}: {}", cursor.position()),
    });
    let offsets = Cell::new(msg!("offset"), join(offsets, ", ")).stored(Storage::Memory);
    NodeSummary::new(msg!("consumer"), Body::Worker, Hue::Pink)
        .mood(if is_busy { Mood::Busy } else { Mood::Fine })
        .cells((!offsets.text.is_empty()).then_some(offsets))
        .cells([Cell::row(msg!("read"), display.recent.iter().map(|it| value_card(it)))])
}

/// Returns the offset in partition 0 of the first running consumer that has one.
fn consumer_offset(global: &GlobalState<'_, Kafka>) -> Option<u64> {
    global.live_nodes().find_map(|(_, node)| {
        let Kafka::Consumer(consumer) = node else { return None };
        consumer.cursors.get(&0).filter(|cursor| cursor.stage != Stage::Locating).map(Cursor::position)
    })
}

/// Draws each broker's log of partition 0, and the offsets of its consumer.
fn logs(global: &GlobalState<'_, Kafka>) -> Logs {
    let longest = brokers(global).map(|broker| broker.replicas[0].end_offset()).max().unwrap_or(0);
    let first = longest.saturating_sub(MAX_SLOTS);
    let rows = brokers(global).map(|broker| log_row(global, broker, first)).collect();
    Logs {
        columns: LogColumns::Numbered(tr!("offset").to_owned()),
        first,
        solid_name: String::new(),
        rows,
        markers: markers(global),
        ..Logs::default()
    }
}

/// Returns a broker's log from the offset `first`. A record is solid once every broker has it, or any knows that it's
/// committed. Without leader epochs, this broker has to know that itself, or it may still erase the record.
fn log_row(global: &GlobalState<'_, Kafka>, broker: &Broker, first: u64) -> LogRow {
    let log = &broker.replicas[0].log;
    let slot = |(offset, entry): (usize, &Entry)| {
        let holders =
            || brokers(global).map(|it| &it.replicas[0]).filter(|it| it.log.get(offset) == Some(entry));
        let is_committed = if global.params.leader_epochs {
            holders().count() == brokers(global).count()
                || holders().any(|it| (offset as u64) < it.high_watermark)
        } else {
            (offset as u64) < broker.replicas[0].high_watermark
        };
        let tag =
            if global.params.idempotence { format!("#{}", entry.record.sequence) } else { String::new() };
        LogSlot::new(value_card(&entry.record.value).tag(tag).solid(is_committed))
    };
    let mut slots: Vec<LogSlot> = log.iter().enumerate().skip(first as usize).map(slot).collect();
    // An acknowledged record that has been lost is struck out, except in a leader that may never have had it.
    if let Some((leader, lost)) = lost_record(global, 0)
        && log.iter().all(|entry| entry.record != lost)
        && let offset = log.partition_point(|entry| entry.record.sequence < lost.sequence)
        && let Some(index) = offset.checked_sub(first as usize)
    {
        slots.resize(slots.len().max(index + 1), LogSlot::default());
        match &mut slots[index] {
            LogSlot { entry: entry @ None, .. } if broker.id == leader => {
                *entry = Some(Card::new(tr!("none")).hue(Hue::Red))
            }
            slot => slot.erased = Some(lost.value.to_string()),
        }
    }
    LogRow { node: broker.id, slots }
}

/// Returns the offset that the consumer has in memory, and the saved one that it would resume from.
fn markers(global: &GlobalState<'_, Kafka>) -> Vec<LogMarker> {
    let Some(consumer) = global.cast.of_role(CONSUMER).next() else { return vec![] };
    let is_atomic = global.params.commit == CommitMode::Atomic;
    let (label, saved) = match brokers(global).count() {
        _ if !is_atomic => (tr!("bookmark"), Some(controller(global).offsets[0])),
        // Beside a single log, the sink's card has room for the offset that is saved with the output.
        1 => (tr!("bookmark"), None),
        _ => (tr!("bookmark in DB"), Some(sink(global).offsets[0])),
    };
    let [position, bookmark] = [
        LogMarker {
            label: tr!("next offset").to_owned(),
            slot: consumer_offset(global),
            hue: Hue::Slate,
            node: consumer,
            replaces_node: false,
        },
        LogMarker {
            label: label.to_owned(),
            slot: saved,
            hue: Hue::Violet,
            node: global.cast.node_with_role(CONTROLLER),
            replaces_node: true,
        },
    ];
    match brokers(global).count() {
        1 if is_atomic => vec![position, bookmark],
        1 => vec![bookmark, position],
        // Beside several logs, there is room only for the offset that survives a crash.
        _ => vec![bookmark],
    }
}
