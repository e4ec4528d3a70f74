//! The checker for Kafka-style logs: Maelstrom's `kafka` workload.
//!
//! Each key is an append-only log of unique messages. Offsets may be sparse, so a poll skips a message only
//! if some other operation shows that the message exists. The anomalies are those that Maelstrom rejects
//! (`doc/workloads.md`), with Jepsen's names.

use std::collections::{BTreeMap, BTreeSet};

use faultline_i18n::{tr, trn};

use super::analysis::{Findings, Verdict};
use super::edn::Edn;
use super::entry::{Entry, EntryType};
use super::error::{HistoryError, shorten};
use super::record::Record;
use crate::spec::Atom;

/// The operations of the workload. A `crash` only replaces its process.
pub(super) const FUNCTIONS: [&str; 4] = ["send", "poll", "assign", "crash"];

/// The interpreted result of a successful operation.
enum Event {
    /// The key and the offset that the message was given.
    Sent(Atom, i64),
    /// The offsets that were returned for each key, in the order of the reply. No list is empty.
    Polled(BTreeMap<Atom, Vec<i64>>),
    /// The keys that the process polls from now on.
    Assigned(BTreeSet<Atom>),
}

/// A message at an offset, and the first operation that showed it there.
struct Slot<'r, 'a> {
    message: Atom,
    source: &'r Record<'a>,
    /// The first poll that returned the message.
    poll: Option<&'r Record<'a>>,
}

/// Everything that is known about one key.
#[derive(Default)]
struct Log<'r, 'a> {
    /// The send of each message, whatever its outcome.
    sends: BTreeMap<Atom, &'r Record<'a>>,
    slots: BTreeMap<i64, Slot<'r, 'a>>,
    offsets: BTreeMap<Atom, i64>,
}

#[derive(Default)]
struct Checker<'r, 'a> {
    logs: BTreeMap<Atom, Log<'r, 'a>>,
    events: Vec<(&'r Record<'a>, Event)>,
    findings: Findings,
}

/// Checks that operations agree about offsets, that each process sends and polls in order without skipping,
/// and that every acknowledged message is eventually polled.
pub(super) fn check(records: &[Record<'_>]) -> Result<Findings, HistoryError> {
    let mut checker = Checker::default();
    records.iter().try_for_each(|record| checker.index_send(record))?;
    records.iter().try_for_each(|record| checker.index_result(record))?;
    // The remaining checks assume that an offset identifies a message.
    if checker.findings.verdict == Verdict::Valid {
        checker.check_order();
    }
    if checker.findings.verdict == Verdict::Valid {
        checker.check_delivery();
    }
    checker.check_committed_offsets(records);
    Ok(checker.findings)
}

fn malformed(entry: &Entry<'_>, example: &str) -> HistoryError {
    let found = shorten(&entry.value.to_string());
    HistoryError::invalid(entry.line, tr!("expected a value such as {example}, found `{found}`"))
}

/// Returns the arguments of an entry's only micro-operation, such as `k 5` in `[[:send k 5]]`.
fn arguments<'e, 'a>(entry: &'e Entry<'a>) -> Option<&'e [Edn<'a>]> {
    let [micro_op] = entry.value.as_list()? else { return None };
    micro_op.as_list()?.get(1..)
}

fn to_atom(value: &Edn<'_>) -> Atom {
    value.canonical().into()
}

fn parse_pair(pair: &Edn<'_>) -> Option<(i64, Atom)> {
    let [offset, message] = pair.as_list()? else { return None };
    Some((offset.as_integer()?, to_atom(message)))
}

impl<'r, 'a> Checker<'r, 'a> {
    fn index_send(&mut self, record: &'r Record<'a>) -> Result<(), HistoryError> {
        let call = &record.call;
        if !FUNCTIONS.contains(&record.function()) {
            let message = tr!("this model has no operation `{name}`", name = shorten(record.function()));
            return Err(HistoryError::invalid(call.line, message));
        }
        if record.function() != "send" {
            return Ok(());
        }
        let Some([key, value]) = arguments(call) else { return Err(malformed(call, "[[:send k 5]]")) };
        let (key, value) = (to_atom(key), to_atom(value));
        let sends = &mut self.logs.entry(key.clone()).or_default().sends;
        sends.insert(value.clone(), record).map_or(Ok(()), |first| {
            let line = first.call.line;
            let message =
                tr!("{value} was already written to {key} on line {line}; written values must be unique");
            Err(HistoryError::invalid(call.line, message))
        })
    }

    fn index_result(&mut self, record: &'r Record<'a>) -> Result<(), HistoryError> {
        let entry = record.last_entry();
        let event = match record.function() {
            _ if !record.is_ok() => return Ok(()),
            "send" => self.index_ack(record).ok_or_else(|| malformed(entry, "[[:send k [0 5]]]"))?,
            "poll" => self.index_poll(record).ok_or_else(|| malformed(entry, "[[:poll {k [[0 5]]}]]"))?,
            "assign" => {
                let keys = record.call.value.elements().into_iter().flatten();
                Event::Assigned(keys.map(|key| to_atom(&key)).collect())
            }
            _ => return Ok(()),
        };
        self.events.push((record, event));
        Ok(())
    }

    fn index_ack(&mut self, record: &'r Record<'a>) -> Option<Event> {
        let [key, pair] = arguments(record.last_entry())? else { return None };
        let (key, (offset, message)) = (to_atom(key), parse_pair(pair)?);
        self.observe(record, &key, offset, message);
        Some(Event::Sent(key, offset))
    }

    fn index_poll(&mut self, record: &'r Record<'a>) -> Option<Event> {
        let [Edn::Map(logs)] = arguments(record.last_entry())? else { return None };
        let mut polled: BTreeMap<Atom, Vec<i64>> = BTreeMap::new();
        for (key, pairs) in logs.iter().filter(|(_, pairs)| *pairs != Edn::Nil) {
            let key = to_atom(key);
            for pair in pairs.as_list()? {
                let (offset, message) = parse_pair(pair)?;
                self.observe(record, &key, offset, message);
                polled.entry(key.clone()).or_default().push(offset);
            }
        }
        Some(Event::Polled(polled))
    }

    /// Records that an operation showed `message` at `offset`, and reports any contradiction.
    fn observe(&mut self, record: &'r Record<'a>, key: &Atom, offset: i64, message: Atom) {
        let log = self.logs.entry(key.clone()).or_default();
        let new_slot = || Slot { message: message.clone(), source: record, poll: None };
        let slot = log.slots.entry(offset).or_insert_with(new_slot);
        if record.function() == "poll" {
            slot.poll.get_or_insert(record);
        }
        let (other, source) = (slot.message.clone(), slot.source);
        let first = *log.offsets.entry(message.clone()).or_insert(offset);
        let (causes, text) = match log.sends.get(&message) {
            None => (vec![], tr!("a poll of key {key} returned {message}, which was never sent to that key")),
            Some(&send) if send.status() == EntryType::Fail => (
                vec![send],
                tr!(
                    "aborted read: a poll of key {key} returned {message}, whose send was reported as failed"
                ),
            ),
            _ if other != message => (
                vec![source],
                tr!("inconsistent offsets: offset {offset} of key {key} holds both {other} and {message}"),
            ),
            _ if first != offset => (
                vec![log.slots[&first].source],
                tr!(
                    "duplicate: message {message} of key {key} is at both offset {first} and offset {offset}"
                ),
            ),
            _ => return,
        };
        self.findings.violation(record, &causes, text);
    }

    /// Checks that each process's sends move forward, and that its polls return consecutive messages for as
    /// long as a key stays assigned.
    fn check_order(&mut self) {
        type Positions<'k, 'r, 'a> = BTreeMap<&'k Atom, (i64, &'r Record<'a>)>;
        let mut processes: BTreeMap<&Atom, (Positions<'_, 'r, 'a>, Positions<'_, 'r, 'a>)> = BTreeMap::new();
        for &(record, ref event) in &self.events {
            let process = &record.call.process;
            let (sent, polled) = processes.entry(process).or_default();
            match event {
                // A final assignment rewinds to the beginning.
                Event::Assigned(keys) => polled.retain(|key, _| keys.contains(*key) && !record.is_final()),
                Event::Sent(key, offset) => {
                    if let Some((previous, cause)) = sent.insert(key, (*offset, record))
                        && previous >= *offset
                    {
                        let text = tr!(
                            "nonmonotonic send: process {process}'s send to key {key} got offset {offset}, after its earlier send got offset {previous}"
                        );
                        self.findings.violation(record, &[cause], text);
                    }
                }
                Event::Polled(logs) => {
                    let pairs = logs.iter().flat_map(|(key, list)| list.iter().map(move |&at| (key, at)));
                    for (key, offset) in pairs {
                        let Some((previous, cause)) = polled.insert(key, (offset, record)) else { continue };
                        if previous >= offset {
                            let text = tr!(
                                "nonmonotonic poll: process {process} polled offset {offset} of key {key} after offset {previous}"
                            );
                            self.findings.violation(record, &[cause], text);
                        } else if let Some((skipped, slot)) =
                            self.logs[key].slots.range(previous + 1..offset).next()
                        {
                            let text = tr!(
                                "poll skip: process {process} polled offset {offset} of key {key} right after offset {previous}, skipping message {message} at offset {skipped}",
                                message = slot.message
                            );
                            self.findings.violation(record, &[cause, slot.source], text);
                        }
                    }
                }
            }
        }
    }

    /// Returns, for each key, a final poll that asked for it and found no more messages.
    fn exhausted_keys(&self) -> BTreeMap<Atom, &'r Record<'a>> {
        let mut assigned: BTreeMap<&Atom, BTreeSet<&Atom>> = BTreeMap::new();
        let mut exhausted = BTreeMap::new();
        for (record, event) in &self.events {
            let keys = assigned.entry(&record.call.process).or_default();
            match event {
                Event::Assigned(new) => *keys = new.iter().filter(|_| record.is_final()).collect(),
                Event::Polled(logs) => keys.retain(|&key| {
                    let has_more = logs.contains_key(key);
                    if !has_more {
                        exhausted.insert(key.clone(), *record);
                    }
                    has_more
                }),
                Event::Sent(..) => {}
            }
        }
        exhausted
    }

    /// Checks that some poll returned each acknowledged message.
    fn check_delivery(&mut self) {
        let exhausted = self.exhausted_keys();
        let (mut polled, mut undecided) = (0, 0);
        for (key, log) in &self.logs {
            let mut later_poll = None;
            for (offset, Slot { message, source, poll }) in log.slots.iter().rev() {
                if let Some(poll) = *poll {
                    (later_poll, polled) = (Some((offset, poll)), polled + 1);
                } else if let Some((later, poll)) = later_poll {
                    let text = tr!(
                        "lost write: message {message} was acknowledged at offset {offset} of key {key}, but no poll returned it, although one reached offset {later}"
                    );
                    self.findings.violation(poll, &[source], text);
                } else if let Some(poll) = exhausted.get(key) {
                    let text = tr!(
                        "unseen write: message {message} was acknowledged at offset {offset} of key {key}, but not even the final polls returned it"
                    );
                    self.findings.violation(poll, &[source], text);
                } else {
                    undecided += 1;
                }
            }
        }
        if undecided > 0 {
            self.findings.inconclusive(&trn!(
                "{n} acknowledged message was never polled, and no final poll reached the end of its log",
                "{n} acknowledged messages were never polled, and no final poll reached the end of their logs",
                undecided
            ));
        } else {
            self.findings.conclude(trn!(
                "polls returned {n} message in order, and none was lost",
                "polls returned {n} messages in order, and none was lost",
                polled
            ));
        }
    }

    /// Warns if an `assign` returned a committed offset that no client can have committed. Maelstrom doesn't
    /// record or judge committed offsets, so this doesn't affect the verdict.
    fn check_committed_offsets(&mut self, records: &[Record<'_>]) {
        // A poll that didn't succeed may still have committed offsets that the history doesn't show.
        if records.iter().any(|record| record.function() == "poll" && !record.is_ok()) {
            return;
        }
        let last_polled =
            |log: &Log<'_, '_>| Some(*log.slots.iter().rfind(|(_, slot)| slot.poll.is_some())?.0);
        let limits: BTreeMap<_, _> = self.logs.iter().map(|(key, log)| (&**key, last_polled(log))).collect();
        for record in records.iter().filter(|record| record.function() == "assign") {
            let Some(Edn::Map(committed)) = record.output() else { continue };
            for (key, offset) in committed {
                let key = key.canonical();
                // Servers may store either the last offset that was processed or the next one.
                let limit = limits.get(&*key).copied().flatten().map_or(0, |last| last.saturating_add(1));
                if offset.as_integer().is_some_and(|offset| offset > limit) {
                    let line = record.last_entry().line;
                    return self.findings.warn(tr!(
                        "on line {line}, the committed offset of key {key} is {offset}, which no client had polled"
                    ));
                }
            }
        }
    }
}
