//! Checkers for eventually consistent counters and sets.
//!
//! Reads may be stale while a test runs. The guarantee applies to the *final reads*, which Maelstrom issues
//! after it has stopped all updates, healed the network and waited for the nodes to converge.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use faultline_i18n::{tr, trn};

use super::analysis::{Findings, MAX_EVIDENCE, Verdict};
use super::edn::Edn;
use super::entry::{Entry, EntryType, Syntax};
use super::error::{HistoryError, shorten};
use super::operations::read_elements;
use super::record::Record;

/// A read that begins this long after the last update is a final read. Maelstrom waits ten seconds.
const QUIET_PERIOD_NS: i64 = 5_000_000_000;
/// Beyond this many disjoint ranges of possible sums, only the minimum and maximum are tracked.
const MAX_RANGES: usize = 1_024;
/// The number of processes whose adds an explanation lists, and of terms in each sum.
const MAX_TERMS: usize = 12;
/// This many adds before the first read identify Jepsen's `set` workload, which reads only at the end. A
/// workload that mixes adds and reads evenly starts that way about once in a million runs.
const MIN_ADDS_BEFORE_FINAL_READ: usize = 20;

/// The operations on one counter or set.
struct ObjectHistory<'r, 'a> {
    /// The updates that didn't definitely fail.
    updates: Vec<&'r Record<'a>>,
    /// The successful reads, in invocation order.
    reads: Vec<&'r Record<'a>>,
    /// The last event of any of `updates`.
    last_update: u32,
    /// The successful reads that follow every update and are their process's last operation.
    trailing_reads: Vec<&'r Record<'a>>,
    /// The successful final reads, or `None` if the history doesn't show a final phase.
    final_reads: Option<Vec<&'r Record<'a>>>,
}

impl<'r, 'a> ObjectHistory<'r, 'a> {
    fn new(records: &[&'r Record<'a>], syntax: Syntax, findings: &mut Findings) -> ObjectHistory<'r, 'a> {
        let select = |keep: &dyn Fn(&Record<'a>) -> bool| -> Vec<&'r Record<'a>> {
            records.iter().copied().filter(|record| keep(record)).collect()
        };
        let updates = select(&|record| !record.is_read() && record.status() != EntryType::Fail);
        let last_update = updates.iter().map(|update| update.last_event).max().unwrap_or(0);
        let last_by_process: BTreeMap<&str, u32> =
            records.iter().map(|record| (&*record.call.process, record.invoked)).collect();
        let is_last = |record: &Record<'a>| last_by_process[&*record.call.process] == record.invoked;
        let is_trailing =
            |record: &Record<'a>| record.is_read() && record.invoked > last_update && is_last(record);
        let trailing_reads = select(&|record| record.is_ok() && is_trailing(record));

        // Failed updates count here, because they show that the test was still running.
        let attempts = records.iter().filter(|record| !record.is_read());
        let last_update_time = attempts.filter_map(|update| update.last_entry().time).max();
        let is_after_quiet_period = |read: &Record<'a>| {
            let gap = read.call.time.zip(last_update_time).map(|(read, update)| read.saturating_sub(update));
            is_trailing(read) && gap.is_some_and(|gap| gap >= QUIET_PERIOD_NS)
        };
        let mut final_phase = select(&|record| record.is_read() && record.is_final());
        if final_phase.is_empty() {
            final_phase = select(&is_after_quiet_period);
        }
        // Log lines have no marks or times, but a complete run ends with a read by every surviving process.
        let survivors = select(&|record| is_last(record) && record.status() != EntryType::Info);
        let is_whole_log = syntax == Syntax::Log && records.iter().all(|record| record.completion.is_some());
        if is_whole_log && final_phase.is_empty() && survivors.iter().all(|last| is_trailing(last)) {
            final_phase = survivors;
            findings.warn(tr!(
                "log lines don't mark final reads, so each process's last read was treated as final"
            ));
        }
        let unanswered = final_phase.iter().filter(|read| !read.is_ok()).count();
        if unanswered > 0 {
            findings.warn(trn!(
                "{n} final read didn't succeed",
                "{n} final reads didn't succeed",
                unanswered
            ));
        }
        let final_reads =
            (!final_phase.is_empty()).then(|| final_phase.into_iter().filter(|read| read.is_ok()).collect());
        let reads = select(&|record| record.is_read() && record.is_ok());
        ObjectHistory { updates, reads, last_update, trailing_reads, final_reads }
    }
}

fn no_final_reads() -> &'static str {
    tr!("the history has no successful final reads, so it doesn't show whether the nodes converged")
}

/// Checks that every final read equals the sum of the acknowledged adds plus some subset of the
/// indeterminate ones.
pub(super) fn check_counter(records: &[&Record<'_>], syntax: Syntax) -> Result<Findings, HistoryError> {
    let mut findings = Findings::default();
    let counter = ObjectHistory::new(records, syntax, &mut findings);
    let sums = Sums::new(&counter)?;
    let mut incorrect = BTreeMap::new();
    for read in &counter.reads {
        // Many stores return nil for a counter that hasn't been written yet.
        let entry = read.last_entry();
        let value = if entry.value == Edn::Nil { 0 } else { parse_integer(read, entry)? };
        let bounds = [sums.bounds(read)];
        let expected = if read.invoked > counter.last_update { &sums.totals[..] } else { &bounds };
        if !expected.iter().any(|&(low, high)| (low..=high).contains(&value)) {
            incorrect.insert(read.invoked, (value, format_ranges(expected)));
        }
    }
    let total = format_ranges(&sums.totals);
    let is_correct = |read: &&Record<'_>| !incorrect.contains_key(&read.invoked);
    match &counter.final_reads {
        Some(reads) if !reads.is_empty() => {
            let correct_read = reads.iter().copied().find(is_correct);
            for read in reads {
                let Some((value, expected)) = incorrect.get(&read.invoked) else { continue };
                let process = &read.call.process;
                // A correct read elsewhere shows that the nodes diverged, and that no add was lost entirely.
                let message = tr!("process {process}'s final read is {value}, not {expected}");
                findings.violation(read, correct_read.as_slice(), message);
            }
            findings.conclude(tr!("every final read equals the sum of the adds, {total}"));
        }
        None if !counter.trailing_reads.is_empty() && counter.trailing_reads.iter().all(is_correct) => {
            findings
                .conclude(tr!("every read at the end of the history equals the sum of the adds, {total}"));
        }
        None if !counter.reads.is_empty() && incorrect.is_empty() => {
            findings.warn(no_final_reads());
            findings.conclude(tr!("every read reflects all the adds that were acknowledged before it"));
        }
        _ => findings.inconclusive(no_final_reads()),
    }
    let (low, high) = sums.extremes;
    let is_possible = |value: i128| (low..=high).contains(&value);
    let impossible = counter.reads.iter().find_map(|read| {
        let value = incorrect.get(&read.invoked)?.0;
        (!is_possible(value)).then_some((*read, value))
    });
    if let Some((read, value)) = impossible {
        let message = tr!("a read returned {value}, which no combination of the adds can produce");
        // Maelstrom judges only final reads. Jepsen's counter workload has none, and judges every read.
        if counter.final_reads.is_none() {
            findings.violation(read, &[], message);
        } else if findings.verdict != Verdict::Invalid {
            findings.warn(message);
        }
    }
    if findings.verdict != Verdict::Invalid {
        note_stale_reads(&mut findings, incorrect.values().filter(|(value, _)| is_possible(*value)).count());
    } else {
        findings.evidence.extend(describe_adds(records));
    }
    Ok(findings)
}

/// Lists a counter's adds: each process's acknowledged ones, those with an unknown outcome, and the failed ones.
fn describe_adds(records: &[&Record<'_>]) -> Vec<String> {
    let (mut acknowledged, mut unknown, mut failed) = (BTreeMap::<&str, Vec<i64>>::new(), vec![], vec![]);
    for add in records.iter().filter(|record| !record.is_read()) {
        let deltas = match add.status() {
            EntryType::Ok => acknowledged.entry(&add.call.process).or_default(),
            EntryType::Fail => &mut failed,
            EntryType::Info | EntryType::Invoke => &mut unknown,
        };
        deltas.extend(add.call.value.as_integer());
    }
    let sum = |deltas: &[i64]| {
        let terms: Vec<String> = deltas.iter().take(MAX_TERMS).map(i64::to_string).collect();
        let rest = if deltas.len() > MAX_TERMS { " + …" } else { "" };
        let total: i128 = deltas.iter().copied().map(i128::from).sum();
        if terms.len() > 1 { format!("{}{rest} = {total}", terms.join(" + ")) } else { total.to_string() }
    };
    let mut processes = acknowledged.iter();
    let describe = |(process, deltas): (&&str, &Vec<i64>)| {
        tr!("acknowledged adds by process {process}: {sum}", sum = sum(deltas))
    };
    let mut lines: Vec<String> = processes.by_ref().take(MAX_TERMS).map(describe).collect();
    let others: Vec<i64> = processes.flat_map(|(_, deltas)| deltas).copied().collect();
    for (deltas, label) in [
        (others, tr!("acknowledged adds by other processes")),
        (unknown, tr!("adds with an unknown outcome, which may count")),
        (failed, tr!("adds that were reported as failed, which must not count")),
    ] {
        lines.extend((!deltas.is_empty()).then(|| format!("{label}: {}", sum(&deltas))));
    }
    lines
}

fn note_stale_reads(findings: &mut Findings, count: usize) {
    if count > 0 {
        findings.evidence.push(trn!(
            "{n} read was stale, which eventual consistency allows",
            "{n} reads were stale, which eventual consistency allows",
            count
        ));
    }
}

fn parse_integer(record: &Record<'_>, entry: &Entry<'_>) -> Result<i128, HistoryError> {
    entry.value.as_integer().map(i128::from).ok_or_else(|| {
        let (name, found) = (record.function(), shorten(&entry.value.to_string()));
        HistoryError::invalid(
            entry.line,
            tr!("expected a counter's {name} to have an integer value, found `{found}`"),
        )
    })
}

/// The values that a counter may hold.
struct Sums {
    /// The possible final values, as sorted, disjoint, inclusive ranges.
    totals: Vec<(i128, i128)>,
    /// The sums of all decrements and of all increments.
    extremes: (i128, i128),
    /// Running `(event, lower bound, upper bound)` contributions of adds as they are invoked.
    invoked: Vec<(u32, i128, i128)>,
    /// The same, as adds are acknowledged.
    acknowledged: Vec<(u32, i128, i128)>,
}

impl Sums {
    fn new(counter: &ObjectHistory<'_, '_>) -> Result<Sums, HistoryError> {
        let (mut totals, mut invoked, mut acknowledged) = (vec![(0, 0)], vec![(0, 0, 0)], vec![(0, 0, 0)]);
        let mut definite = 0;
        for add in &counter.updates {
            let delta = parse_integer(add, &add.call)?;
            // Invoking an add widens the bounds on one side; acknowledging it narrows them on the other.
            invoked.push((add.invoked, delta.min(0), delta.max(0)));
            if add.is_ok() {
                acknowledged.push((add.last_event, delta.max(0), delta.min(0)));
                definite += delta;
            } else {
                totals = apply_optional_add(totals, delta);
            }
        }
        for changes in [&mut invoked, &mut acknowledged] {
            changes.sort_unstable();
            for index in 1..changes.len() {
                changes[index].1 += changes[index - 1].1;
                changes[index].2 += changes[index - 1].2;
            }
        }
        let totals = totals.into_iter().map(|(low, high)| (low + definite, high + definite)).collect();
        let extremes = invoked.last().map_or((0, 0), |&(_, low, high)| (low, high));
        Ok(Sums { totals, extremes, invoked, acknowledged })
    }

    /// Returns the range of values that an up-to-date replica could return for `read`.
    fn bounds(&self, read: &Record<'_>) -> (i128, i128) {
        let before =
            |changes: &[(u32, i128, i128)], event| changes[changes.partition_point(|c| c.0 < event) - 1];
        let possible = before(&self.invoked, read.last_event);
        let definite = before(&self.acknowledged, read.invoked);
        (possible.1 + definite.1, possible.2 + definite.2)
    }
}

/// Extends a set of possible sums by an add that may or may not have taken effect.
fn apply_optional_add(mut ranges: Vec<(i128, i128)>, delta: i128) -> Vec<(i128, i128)> {
    ranges.extend(ranges.clone().into_iter().map(|(low, high)| (low + delta, high + delta)));
    ranges.sort_unstable();
    let merge_all = ranges.len() > 2 * MAX_RANGES;
    ranges.dedup_by(|next, merged| {
        let touches = merge_all || next.0 <= merged.1 + 1;
        if touches {
            merged.1 = merged.1.max(next.1);
        }
        touches
    });
    ranges
}

fn format_ranges(ranges: &[(i128, i128)]) -> String {
    let format =
        |&(low, high): &(i128, i128)| if low == high { low.to_string() } else { tr!("{low} to {high}") };
    let listed = ranges.iter().take(8).map(format).reduce(|first, second| tr!("{first} or {second}"));
    listed.unwrap_or_default() + if ranges.len() > 8 { " …" } else { "" }
}

/// Checks that every final read contains every acknowledged element, and that no read contains an element
/// that was never added.
///
/// If `may_be_jepsen_set` is set and every read follows every add, the last read can count as final without
/// being marked. Otherwise a history with no final reads may be truncated, and isn't judged on convergence.
pub(super) fn check_set(
    records: &[&Record<'_>],
    syntax: Syntax,
    may_be_jepsen_set: bool,
) -> Result<Findings, HistoryError> {
    let mut findings = Findings::default();
    let set = ObjectHistory::new(records, syntax, &mut findings);
    let mut elements = Elements::new(records);
    let stale = elements.check_reads(&set.reads, &mut findings)?;
    findings.stable_latencies = elements.stable_latencies();
    let is_complete = |read: &&Record<'_>| !stale.contains(&read.invoked);
    let reads_only_at_end =
        records.iter().all(|record| !record.is_read() || record.invoked > set.last_update);
    let is_jepsen_set = may_be_jepsen_set
        && reads_only_at_end
        && (stale.is_empty() || set.updates.len() >= MIN_ADDS_BEFORE_FINAL_READ);
    let final_reads = match &set.final_reads {
        Some(reads) => reads.clone(),
        None => set.reads.last().copied().filter(|_| is_jepsen_set).into_iter().collect(),
    };
    for read in final_reads.iter().filter(|read| !is_complete(read)).take(MAX_EVIDENCE + 1) {
        elements.report_missing(read, &mut findings);
    }
    if !final_reads.is_empty() {
        if set.final_reads.is_none() && !set.trailing_reads.iter().all(is_complete) {
            findings.warn(tr!(
                "no reads are marked final, so only the last one was checked; another process's last read is missing values"
            ));
        }
        findings.conclude(trn!(
            "every final read has the {n} acknowledged value",
            "every final read has all {n} acknowledged values",
            elements.acknowledged.len()
        ));
    } else {
        findings.inconclusive(no_final_reads());
    }
    if findings.verdict != Verdict::Invalid {
        note_stale_reads(&mut findings, stale.len());
    }
    Ok(findings)
}

/// A value that a client tried to add to a set. Times are in nanoseconds.
struct Element<'r, 'a> {
    /// The most successful attempt.
    add: &'r Record<'a>,
    /// The invocation event of the read that most recently marked this element as present, or 0.
    seen_by: u32,
    /// When the add was acknowledged or a read first returned the element, whichever came first.
    known_at: Option<i64>,
    /// When the last read that missed the element began.
    missed_at: Option<i64>,
    /// Whether the last read returned the element.
    is_stable: bool,
}

/// The elements that clients tried to add to a set.
struct Elements<'r, 'a> {
    list: Vec<Element<'r, 'a>>,
    /// Indexes into `list`, by canonical text.
    by_text: BTreeMap<Cow<'r, str>, usize>,
    /// The same for small integers, which are nearly all that reads contain, and much faster to look up.
    by_integer: Vec<Option<usize>>,
    /// The acknowledged elements' indexes with their events, in event order.
    acknowledged: Vec<(u32, usize)>,
}

fn as_index(value: &Edn<'_>) -> Option<usize> {
    if let Edn::Number(digits) = value { digits.parse().ok() } else { None }
}

impl<'r, 'a> Elements<'r, 'a> {
    fn new(records: &[&'r Record<'a>]) -> Elements<'r, 'a> {
        let (mut list, mut by_text) = (Vec::<Element<'r, 'a>>::new(), BTreeMap::new());
        let mut by_integer = vec![None; records.len()];
        for &add in records.iter().filter(|record| !record.is_read()) {
            let known_at = add.last_entry().time.filter(|_| add.is_ok());
            let element = Element { add, seen_by: 0, known_at, missed_at: None, is_stable: false };
            let index = *by_text.entry(add.call.value.canonical()).or_insert(list.len());
            match list.get_mut(index) {
                None => list.push(element),
                Some(best) if best.add.status() == EntryType::Fail || add.is_ok() && !best.add.is_ok() => {
                    *best = element;
                }
                Some(_) => {}
            }
            if let Some(slot) = as_index(&add.call.value).and_then(|value| by_integer.get_mut(value)) {
                *slot = Some(index);
            }
        }
        let acknowledged = list.iter().enumerate().filter(|(_, element)| element.add.is_ok());
        let mut acknowledged: Vec<_> =
            acknowledged.map(|(index, element)| (element.add.last_event, index)).collect();
        acknowledged.sort_unstable();
        Elements { list, by_text, by_integer, acknowledged }
    }

    fn find(&self, value: &Edn<'_>) -> Option<usize> {
        let small = as_index(value).and_then(|value| *self.by_integer.get(value)?);
        small.or_else(|| self.by_text.get(&*value.canonical()).copied())
    }

    fn acknowledged_before(&self, read: &Record<'_>) -> &[(u32, usize)] {
        &self.acknowledged[..self.acknowledged.partition_point(|(event, _)| *event < read.invoked)]
    }

    /// Returns the invocation events of the reads that miss an acknowledged element, and reports elements
    /// that reads shouldn't have. Takes time linear in the size of the reads.
    fn check_reads(
        &mut self,
        reads: &[&Record<'_>],
        findings: &mut Findings,
    ) -> Result<BTreeSet<u32>, HistoryError> {
        let (mut stale, mut unexpected, mut failed_add) = (BTreeSet::new(), vec![], None);
        // Going backward, these are the elements that every later read returned.
        let mut never_missed: Vec<usize> = (0..self.list.len()).collect();
        for (position, &read) in reads.iter().rev().enumerate() {
            let (mut observed, mut first_unexpected) = (0, None);
            for value in read_elements(read.last_entry())? {
                let Some(index) = self.find(&value) else {
                    first_unexpected.get_or_insert(value);
                    continue;
                };
                let element = &mut self.list[index];
                let is_new = std::mem::replace(&mut element.seen_by, read.invoked) != read.invoked;
                observed +=
                    usize::from(is_new && element.add.is_ok() && element.add.last_event < read.invoked);
                if element.add.status() == EntryType::Fail {
                    failed_add = Some(element.add);
                }
                element.is_stable |= position == 0;
                if let Some(time) = read.last_entry().time {
                    element.known_at = Some(element.known_at.map_or(time, |known| known.min(time)));
                }
            }
            never_missed.retain(|&index| {
                let element = &mut self.list[index];
                let is_present = element.seen_by == read.invoked;
                element.missed_at = read.call.time.filter(|_| !is_present);
                is_present
            });
            unexpected.extend(first_unexpected.map(|value| (read, shorten(&value.to_string()))));
            if observed < self.acknowledged_before(read).len() {
                stale.insert(read.invoked);
            }
        }
        for (read, value) in unexpected.into_iter().rev() {
            let process = &read.call.process;
            findings.violation(read, &[], tr!("process {process} read {value}, which was never added"));
        }
        if let Some(add) = failed_add.map(Record::describe) {
            findings.warn(tr!("a read returned a value whose add was reported as failed: {add}"));
        }
        Ok(stale)
    }

    /// Returns [`Findings::stable_latencies`]. The reads must have been checked.
    fn stable_latencies(&self) -> Vec<u64> {
        let stable = self.list.iter().filter(|element| element.is_stable);
        let latencies = stable.filter_map(|element| {
            let known_at = element.known_at?;
            Some(element.missed_at.map_or(0, |missed_at| missed_at.saturating_sub(known_at).max(0) as u64))
        });
        let mut latencies: Vec<u64> = latencies.collect();
        latencies.sort_unstable();
        latencies
    }

    fn report_missing(&self, read: &Record<'_>, findings: &mut Findings) {
        let values = read.last_entry().value.elements().into_iter().flatten();
        let observed: BTreeSet<usize> = values.filter_map(|value| self.find(&value)).collect();
        let missing = self.acknowledged_before(read).iter().filter(|(_, index)| !observed.contains(index));
        let adds: Vec<&Record<'_>> = missing.map(|&(_, index)| self.list[index].add).collect();
        let values: Vec<_> = adds.iter().map(|add| add.call.value.canonical()).collect();
        let message = trn!(
            "process {process}'s final read is missing {n} acknowledged value: {values}",
            "process {process}'s final read is missing {n} acknowledged values: {values}",
            adds.len(),
            process = read.call.process,
            values = shorten(&values.join(", "))
        );
        findings.violation(read, adds.first().copied().as_slice(), message);
    }
}
