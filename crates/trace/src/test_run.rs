//! Reads the recordings that `faultline test` saves.
//!
//! A recording is a vector-clock log whose line pattern has one more group, `tags`. It holds a JSON object with
//! the facts that clocks can't express: times, lost and overtaken messages, faults and the verdict.
//! `docs/traces.md` lists the tags. An event whose tags make no sense is shown as an ordinary line.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use faultline_model::text::shorten;
use faultline_model::{Cast, MsgId, NodeId, Time, format};
use faultline_sim::{Action, Event, EventKind, Loss, Narration, Timeline};
use serde_json::Value;

use crate::log::{Log, LogEvent, MAX_HOSTS};
use crate::playback::{MESSAGE_LABEL, Recording};

/// Longer tags are ignored.
const MAX_TAGS_BYTES: usize = 100_000;
/// The maximum length of a lane's name or a label.
const MAX_LABEL_BYTES: usize = 48;
/// The maximum length of the verdict's headline, of each paragraph, and of each operation's description.
const MAX_PARAGRAPH_BYTES: usize = 1_000;
/// The maximum number of paragraphs, of cited operations, and of events in each operation.
const MAX_ITEMS: usize = 100;
/// The maximum number of message types in one recording, and in all recordings that a page opens.
const MAX_KINDS: usize = 64;
const MAX_INTERNED_KINDS: usize = 4_096;
/// The maximum number of faults drawn as bands, since the diagram searches them linearly.
const MAX_FAULTS: usize = 10_000;
/// The maximum number of links in all partitions together, since the diagram tracks each link.
const MAX_PARTITION_LINKS: usize = 1_000_000;
/// Later times are clamped to this one, which is about 11 days.
const MAX_TIME_US: u64 = 1_000_000_000_000;

/// The result of a recorded test.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TestRun {
    /// Whether the test passed, or `None` if it reached no verdict.
    pub passed: Option<bool>,
    pub headline: String,
    /// The reasons for the verdict, and what the recording leaves out. Code is in backticks.
    pub paragraphs: Vec<String>,
    /// The operations that show the violation.
    pub operations: Vec<CitedOperation>,
    /// The index in `operations` of the one that shows it best.
    pub violation: usize,
}

/// An operation that the verdict cites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CitedOperation {
    pub description: String,
    /// The numbers of its events in the timeline, in order. Never empty.
    pub events: Vec<u32>,
}

impl CitedOperation {
    /// Returns the event in which the operation completed, or else the last that is known of it.
    pub fn last_event(&self) -> u32 {
        self.events.last().copied().unwrap_or_default()
    }
}

impl TestRun {
    /// Converts a log into a test's result and timeline, or returns `None` if it isn't a recording.
    ///
    /// The cursor is at the violation. If the test failed but cites no operation, the cursor is at the end.
    /// Otherwise, it's at the start.
    pub fn from_log(log: &Log) -> Option<(TestRun, Timeline)> {
        let header = parse_tags(log.events.first()?);
        let mut builder = Builder::new(&header["lanes"])?;
        for event in &log.events {
            builder.push(&log.hosts[usize::from(event.host)], event);
        }
        let mut run = TestRun {
            passed: header["passed"].as_bool(),
            headline: shorten(header["headline"].as_str().unwrap_or_default(), MAX_PARAGRAPH_BYTES),
            paragraphs: paragraphs(&header["explanation"]).collect(),
            ..TestRun::default()
        };
        for (index, description) in (0..).zip(paragraphs(&header["operations"])) {
            let Some(events) = builder.operation_events.remove(&index) else { continue };
            if header["violation"].as_u64().is_none_or(|violation| index <= violation) {
                run.violation = run.operations.len();
            }
            run.operations.push(CitedOperation { description, events });
        }
        let mut timeline = builder.recording.into_timeline(builder.partitions);
        timeline.seek(match run.operations.get(run.violation) {
            Some(operation) => operation.last_event(),
            None if run.passed == Some(false) => timeline.len(),
            None => 0,
        });
        Some((run, timeline))
    }
}

/// The state of a conversion, in which each log event becomes one timeline event.
#[derive(Default)]
struct Builder {
    recording: Recording,
    lanes: BTreeMap<String, NodeId>,
    kinds: BTreeSet<&'static str>,
    /// The send event and the label of each message, by its ID in the file.
    sends: BTreeMap<u64, (u32, String)>,
    operation_events: BTreeMap<u64, Vec<u32>>,
    partitions: BTreeMap<u32, Action>,
    fault_count: usize,
    partition_links: usize,
}

impl Builder {
    fn new(lanes: &Value) -> Option<Builder> {
        let (mut builder, mut cast) = (Builder::default(), Cast::default());
        for name in items(lanes).filter_map(Value::as_str).take(MAX_HOSTS) {
            if !builder.lanes.contains_key(name) {
                builder.lanes.insert(name.to_owned(), NodeId(cast.len() as u16));
                cast = cast.with_node(&shorten(name, MAX_LABEL_BYTES), "host");
            }
        }
        builder.recording.cast = cast;
        (!builder.lanes.is_empty()).then_some(builder)
    }

    fn push(&mut self, host: &str, logged: &LogEvent) {
        let tags = parse_tags(logged);
        let number = self.recording.events.len() as u32 + 1;
        let earliest = self.recording.events.last().map_or(0, |previous| previous.at.0 + 1);
        let at = Time(tags["at"].as_u64().unwrap_or(0).min(MAX_TIME_US).max(earliest));
        let lane = self.lanes.get(host).copied();
        // The diagram draws a skipped action above the lanes, which suits a host that has none.
        let kind = if lane.is_some() { EventKind::Fired } else { EventKind::Skipped };
        let plain = Event::new(at, kind, lane.unwrap_or(NodeId(0)));
        let (event, label) = self.arrival(&tags, plain, number).unwrap_or_else(|| {
            let kind = self.fault(&tags, lane, number).unwrap_or(kind);
            (Event { kind, ..plain }, shorten(tags["label"].as_str().unwrap_or_default(), MAX_LABEL_BYTES))
        });
        if let (Some(id), EventKind::Fired) = (tags["send"].as_u64(), event.kind) {
            self.sends.insert(id, (number, label.clone()));
        }
        if let Some(operation) = tags["operation"].as_u64() {
            let events = self.operation_events.entry(operation).or_default();
            events.truncate(MAX_ITEMS - 1);
            events.push(number);
        }
        let text = format!("{}: {}", shorten(host, MAX_LABEL_BYTES), logged.text);
        let narration =
            Narration { text, headline: label, source: format::timestamp(at), ..Narration::default() };
        self.recording.events.push(event);
        self.recording.narrations.push(narration);
    }

    /// Returns the event and the message's label, if `tags` describe the delivery or loss of a known message.
    fn arrival(&mut self, tags: &Value, plain: Event, number: u32) -> Option<(Event, String)> {
        let id = tags["receive"].as_u64().or(tags["lose"].as_u64())?;
        let (cause, label) = self.sends.get(&id)?.clone();
        let sender = self.recording.events[cause as usize - 1].node;
        let (kind, node, peer) = if tags["lose"].is_null() {
            (plain.kind == EventKind::Fired).then_some((EventKind::Delivered, plain.node, sender))?
        } else {
            let loss = match tags["reason"].as_str() {
                Some("partition") => Loss::Cut,
                Some("down") => Loss::Down,
                _ => Loss::Random,
            };
            (EventKind::Lost(loss), sender, *self.lanes.get(tags["to"].as_str()?)?)
        };
        let variant = self.kind(label.split(' ').next().unwrap_or_default());
        let (peer, msg_id) = (Some(peer), Some(MsgId(number)));
        Some((Event { kind, node, peer, msg_id, cause, variant, ..plain }, label))
    }

    /// Returns the kind of fault that `tags` describe, if any.
    fn fault(&mut self, tags: &Value, lane: Option<NodeId>, number: u32) -> Option<EventKind> {
        let kind = match (tags["fault"].as_str()?, lane) {
            _ if self.fault_count == MAX_FAULTS => return None,
            ("kill", Some(_)) => EventKind::Killed,
            ("restart", Some(_)) => EventKind::Restarted,
            ("pause", Some(_)) => EventKind::Paused,
            ("resume", Some(_)) => EventKind::Resumed,
            ("partition", _) => EventKind::Partitioned,
            ("heal", _) => EventKind::HealedAll,
            _ => return None,
        };
        self.fault_count += 1;
        if kind == EventKind::Partitioned {
            let find = |name: &Value| self.lanes.get(name.as_str()?).copied();
            let groups: Vec<Vec<NodeId>> =
                items(&tags["groups"]).map(|group| items(group).filter_map(find).collect()).collect();
            let size: usize = groups.iter().map(|group| group.len().max(1)).sum();
            self.partition_links = self.partition_links.saturating_add(size.saturating_mul(size));
            if self.partition_links <= MAX_PARTITION_LINKS {
                self.partitions.insert(number, Action::Partition(groups));
            }
        }
        Some(kind)
    }

    /// Returns a static copy of a message type, as events require. Copies are never freed, so there are limits.
    fn kind(&mut self, name: &str) -> &'static str {
        thread_local!(static INTERNED: RefCell<BTreeSet<&'static str>> = const { RefCell::new(BTreeSet::new()) });
        if !name.is_empty() && self.kinds.len() < MAX_KINDS {
            INTERNED.with_borrow_mut(|interned| {
                if !interned.contains(name) && interned.len() < MAX_INTERNED_KINDS {
                    interned.insert(name.to_owned().leak());
                }
                self.kinds.extend(interned.get(name));
            });
        }
        self.kinds.get(name).copied().unwrap_or(MESSAGE_LABEL)
    }
}

fn parse_tags(event: &LogEvent) -> Value {
    let tags = Some(&event.tags).filter(|tags| tags.len() <= MAX_TAGS_BYTES);
    tags.and_then(|tags| serde_json::from_str(tags).ok()).unwrap_or_default()
}

fn items(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

fn paragraphs(array: &Value) -> impl Iterator<Item = String> {
    items(array).take(MAX_ITEMS).map(|text| shorten(text.as_str().unwrap_or_default(), MAX_PARAGRAPH_BYTES))
}
