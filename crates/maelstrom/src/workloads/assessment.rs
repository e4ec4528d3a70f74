//! Judges a saved history with the checkers behind `faultline history`.

use std::collections::{BTreeMap, BTreeSet};

use faultline_check::history::{self, Analysis, Details, Findings, Report, Verdict, Workload};
use faultline_check::isolation::Isolation;
use faultline_sim::stats::percentile;
use serde::Deserialize;

use crate::workload::{Assessment, Options, Witness};

/// The memory limit of the linearizability search, in bytes.
const MEMORY_LIMIT: usize = 128 << 20;
/// The number of attempts that shows that a kind of operation never succeeds. With fewer, a correct program
/// could be unlucky: a compare-and-set may find another value, and a read may find no key.
const MIN_ATTEMPTS: usize = 20;
/// The number of faults and repairs that an explanation lists.
const MAX_FAULTS: usize = 4;

/// The fields of a history entry other than its value.
#[derive(Deserialize)]
struct Entry<'a> {
    #[serde(rename = "type")]
    kind: &'a str,
    f: &'a str,
    process: serde_json::Value,
    node: Option<&'a str>,
    #[serde(rename = "final?", default)]
    is_final: bool,
}

/// Checks a history in JSON Lines against the workload's guarantee.
///
/// Any safety property holds for a program that does nothing, so the verdict is unknown instead of valid if
/// some kind of operation never succeeded, or if a node's final state was never read.
pub fn check(options: &Options, history: &str) -> Assessment {
    let settings = history::Options {
        workload: Workload::from_name(options.kind.name()),
        isolation: Some(options.isolation()),
        memory_limit: MEMORY_LIMIT,
        ..history::Options::default()
    };
    let no_verdict = |summary: String| Assessment {
        verdict: Verdict::Unknown,
        headline: "no verdict".to_owned(),
        summary,
        ..Assessment::default()
    };
    let mut report = match Analysis::new(history, &settings) {
        Ok(analysis) => analysis.finish(),
        Err(error) if error.kind == history::HistoryErrorKind::Empty => {
            return no_verdict("the run ended before any client sent a request".to_owned());
        }
        Err(error) => return no_verdict(format!("the history can't be checked: {error}")),
    };
    if report.findings.verdict != Verdict::Invalid
        && let Some(reason) = never_succeeded(&report, history).or_else(|| never_read(history))
    {
        return no_verdict(reason);
    }
    report.minimize();
    let headline = report.headline().to_owned();
    let Findings { verdict, summary, line, mut evidence, mut warnings, witnesses, stable_latencies, .. } =
        report.findings;
    evidence.extend(describe_clients(history, &witnesses));
    evidence.extend(describe_faults(history, &witnesses));
    if let Details::Transactions { isolation, .. } = report.details {
        warnings.extend(unchecked_models(options, isolation));
    }
    let index = |line: u32| line as usize - 1;
    let last_line = witnesses.iter().map(|lines| lines.completed.unwrap_or(lines.invoked)).max();
    let to_indexes = |lines: history::Witness| Witness {
        invocation: index(lines.invoked),
        completion: lines.completed.map(index),
    };
    Assessment {
        verdict,
        headline,
        summary,
        evidence,
        warnings,
        witnesses: witnesses.into_iter().map(to_indexes).collect(),
        violation: line.or(last_line).map(index),
        figures: format_latencies(&stable_latencies)
            .map(|text| ("stable latency", text))
            .into_iter()
            .collect(),
    }
}

fn never_succeeded(report: &Report, history: &str) -> Option<String> {
    if report.succeeded == 0 {
        return Some(
            "no operation succeeded, so the run says nothing about the program's correctness".into(),
        );
    }
    if report.succeeded == report.operations {
        return None;
    }
    let mut counts: BTreeMap<&str, (usize, bool)> = BTreeMap::new();
    let entries = history.lines().filter_map(|line| serde_json::from_str::<Entry<'_>>(line).ok());
    // Kafka's final `assign` sends no request, so its success says nothing about the program.
    for entry in entries.filter(|entry| !(entry.is_final && entry.f == "assign")) {
        let (attempts, has_succeeded) = counts.entry(entry.f).or_default();
        *attempts += usize::from(entry.kind == "invoke");
        *has_succeeded |= entry.kind == "ok";
    }
    let minimum = if matches!(report.workload, Workload::Linearizable(_)) { MIN_ATTEMPTS } else { 1 };
    let (f, (attempts, _)) = counts.into_iter().find(|(_, (attempts, ok))| *attempts >= minimum && !ok)?;
    Some(format!(
        "no `{f}` operation succeeded ({attempts} attempted), so the run doesn't show that it works"
    ))
}

/// Names the nodes whose final reads all failed. They could have lost anything.
fn never_read(history: &str) -> Option<String> {
    let mut was_read: BTreeMap<&str, bool> = BTreeMap::new();
    let entries = history.lines().rev().filter_map(|line| serde_json::from_str::<Entry<'_>>(line).ok());
    for entry in entries.take_while(|entry| entry.is_final).filter(|entry| entry.f == "read") {
        *was_read.entry(entry.node?).or_default() |= entry.kind == "ok";
    }
    let unread: Vec<&str> = was_read.into_iter().filter(|(_, ok)| !ok).map(|(node, _)| node).collect();
    (!unread.is_empty()).then(|| {
        let nodes = unread.join(", ");
        format!("no final read succeeded on {nodes}, so the run doesn't show that every node converged")
    })
}

/// Says which node each witness's process talked to.
fn describe_clients(history: &str, witnesses: &[history::Witness]) -> Option<String> {
    let lines: Vec<&str> = history.lines().collect();
    let describe = |witness: &history::Witness| {
        let entry: Entry<'_> = serde_json::from_str(lines.get(witness.invoked as usize - 1)?).ok()?;
        Some((entry.process.as_u64()?, entry.node?))
    };
    let clients: BTreeSet<_> = witnesses.iter().filter_map(describe).collect();
    let mut clients = clients.into_iter();
    let first = clients.next().map(|(process, node)| format!("process {process} is a client of {node}"))?;
    Some(clients.fold(first, |text, (process, node)| format!("{text}, process {process} of {node}")))
}

/// Lists the last fault or repair before the witnesses, and those that follow until the last witness ends.
fn describe_faults(history: &str, witnesses: &[history::Witness]) -> Option<String> {
    let start = witnesses.iter().map(|lines| lines.invoked).min()?;
    let end = witnesses.iter().map(|lines| lines.completed.unwrap_or(lines.invoked)).max()?;
    let describe = |(number, line): (u32, &str)| {
        serde_json::from_str::<Entry<'_>>(line).ok().filter(|entry| entry.f == "fault")?;
        let entry: serde_json::Value = serde_json::from_str(line).ok()?;
        Some((number, format!("{} (line {number})", entry["value"].as_str()?)))
    };
    let faults: Vec<_> = (1..=end).zip(history.lines()).filter_map(describe).collect();
    let first = faults.partition_point(|(number, _)| *number < start).saturating_sub(1);
    let mut listed: Vec<&str> = faults[first..].iter().map(|(_, text)| text.as_str()).collect();
    if listed.len() > MAX_FAULTS {
        listed.splice(MAX_FAULTS.., ["…"]);
    }
    (!listed.is_empty()).then(|| format!("faults around then: {}", listed.join(", ")))
}

fn unchecked_models(options: &Options, checked: Isolation) -> impl Iterator<Item = String> {
    let is_unchecked = move |model: &&String| {
        checked < Isolation::StrictSerializable && Isolation::from_name(model).is_none()
    };
    let warn =
        move |model| format!("{model} has no checker of its own, so only {} was checked", checked.name());
    options.consistency_models.iter().filter(is_unchecked).map(warn)
}

/// Formats the quantiles that Maelstrom reports, given ascending latencies in nanoseconds.
fn format_latencies(latencies: &[u64]) -> Option<String> {
    let at = |per_mille| Some(percentile(latencies, per_mille)? / 1_000_000);
    let [median, p95, p99, max] = [at(500)?, at(950)?, at(990)?, at(1_000)?];
    Some(format!("median {median} ms, p95 {p95} ms, p99 {p99} ms, max {max} ms"))
}
