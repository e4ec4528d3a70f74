//! The verdict on any state: the latest anomaly, or else whatever keeps records from flowing.

use faultline_i18n::translate;
use faultline_model::prelude::*;

use super::properties::{Global, all_outputs, controller, leader, missing_records};
use super::sink::Output;
use super::{BROKER, Broker, CONSUMER, CommitMode, Kafka, PRODUCER, Partition, Record, SINK, partitions};

/// The number of later acknowledgments after which an anomaly is no longer reported.
const RECENT: u64 = 5;

/// Something that went wrong with one record.
struct Anomaly {
    partition: Partition,
    sequence: u64,
    verdict: SystemVerdict,
}

pub(super) fn judge(global: &Global<'_>, conditions: &dyn Conditions) -> SystemVerdict {
    let mut anomalies = anomalies(global);
    let is_recent = |anomaly: &Anomaly| {
        !global.ghost.acknowledged.contains_key(&(anomaly.partition, anomaly.sequence + RECENT))
    };
    if let Some(index) = anomalies.iter().rposition(is_recent) {
        return anomalies.swap_remove(index).verdict;
    }
    let obstacle = obstacle(global, conditions);
    if let Some(broker) = lagging_broker(global).filter(|_| obstacle.is_none()) {
        let number = global.cast.of_role(BROKER).filter(|&other| other <= broker).count();
        return SystemVerdict::new(Tone::Warn, tr!("Broker {number} has fallen out of sync"), &[broker]);
    }
    let (tone, text) = match obstacle {
        Some(text) => (Tone::Warn, text),
        None if anomalies.is_empty() => (Tone::Good, tr!("No record has been lost or repeated")),
        None => (Tone::Neutral, tr!("Records are flowing again")),
    };
    SystemVerdict::new(tone, text, &[])
}

/// Returns a partition's leader, but only once it has heard of its election, which is when it gets its crown.
pub(super) fn acting_leader<'a>(global: &Global<'a>, partition: Partition) -> Option<&'a Broker> {
    leader(global, partition).filter(|broker| broker.leads(partition))
}

/// Returns a broker that a clean election would pass over, because it isn't in sync with some partition.
fn lagging_broker(global: &Global<'_>) -> Option<NodeId> {
    let states = &controller(global).metadata.partitions;
    let lags = |broker: &NodeId| states.iter().any(|state| !state.isr.contains(broker));
    global.cast.of_role(BROKER).find(lags).filter(|_| global.params.clean_election)
}

/// Returns the outputs whose record had already been processed, at the same offset or another.
pub(super) fn repeated_outputs<'a>(global: &Global<'a>) -> impl Iterator<Item = &'a Output> {
    let mut seen = SortedSet::new();
    all_outputs(global).filter(move |output| !seen.insert((output.partition, output.record.sequence)))
}

/// Returns the anomalies so far, in the order in which they happen on a record's way to the sink.
fn anomalies(global: &Global<'_>) -> Vec<Anomaly> {
    let (mut anomalies, sink_id) = (vec![], global.cast.node_with_role(SINK));
    let mut add = |partition, sequence, text: String, node| {
        anomalies.push(Anomaly {
            partition,
            sequence,
            verdict: SystemVerdict::new(Tone::Bad, text, &[node]),
        });
    };
    for partition in partitions(global.params) {
        let Some(leader) = acting_leader(global, partition) else { continue };
        let outputs = all_outputs(global).filter(|output| output.partition == partition);
        let processed: SortedSet<u64> = outputs.map(|output| output.offset).collect();
        let (position, mut stored) = (consumed(global, partition), SortedSet::new());
        for (offset, entry) in (0..).zip(&leader.replicas[usize::from(partition)].log) {
            let (sequence, value) = (entry.record.sequence, &entry.record.value);
            if !stored.insert(sequence) {
                add(
                    partition,
                    sequence,
                    tr!("“{value}” is in the log twice", value = translate(value)),
                    leader.id,
                );
            } else if offset < position && !processed.contains(&offset) {
                add(partition, sequence, tr!("“{value}” was skipped", value = translate(value)), sink_id);
            }
        }
        let log = leader.replicas[usize::from(partition)].log.iter().map(|entry| &entry.record);
        for Record { sequence, value } in missing_records(global, partition, log) {
            let text = tr!("“{value}” was acked, but the new leader lacks it", value = translate(&value));
            add(partition, sequence, text, leader.id);
        }
    }
    for Output { partition, record, .. } in repeated_outputs(global) {
        add(
            *partition,
            record.sequence,
            tr!("“{value}” was processed twice", value = translate(&record.value)),
            sink_id,
        );
    }
    anomalies
}

/// Returns the offset below which the consumers should have processed every record of a partition.
fn consumed(global: &Global<'_>, partition: Partition) -> u64 {
    let offsets = global.live_nodes().filter_map(|(_, node)| match node {
        Kafka::Consumer(consumer) if global.params.commit != CommitMode::Never => {
            consumer.cursors.get(&partition).map(|cursor| cursor.offset)
        }
        _ => None,
    });
    offsets.max().unwrap_or(0)
}

/// Describes the first thing that stops records on their way to the sink, if anything does.
fn obstacle(global: &Global<'_>, conditions: &dyn Conditions) -> Option<&'static str> {
    let (producer, sink) = (global.cast.node_with_role(PRODUCER), global.cast.node_with_role(SINK));
    if !conditions.is_running(producer) {
        return Some(tr!("The producer has stopped"));
    }
    let needed = global.cast.of_role(BROKER).take(global.params.min_insync as usize).count();
    for partition in partitions(global.params) {
        if acting_leader(global, partition)
            .is_none_or(|leader| !conditions.are_connected(producer, leader.id))
        {
            return Some(tr!("No leader can be reached, so new records wait"));
        }
        let isr = &controller(global).metadata.partition(partition).isr;
        if isr.len() < needed {
            return Some(tr!("Too few replicas are in sync to commit records"));
        }
        if !isr.iter().all(|&broker| conditions.is_running(broker)) {
            return Some(tr!("An in-sync replica has stopped, so commits wait"));
        }
    }
    let can_write = |consumer| conditions.are_connected(consumer, sink);
    (global.params.consumers > 0 && !global.cast.of_role(CONSUMER).any(can_write))
        .then(|| tr!("Nothing is being processed, so records wait in the log"))
}
