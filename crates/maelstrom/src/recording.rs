//! Writes the recording that the site's `/trace/` page opens as a space-time diagram.
//!
//! A recording is a vector-clock log in ShiViz's format. Each line ends in a JSON object of *tags*, for the facts
//! that clocks can't express: times, lost messages, faults and the verdict. `docs/traces.md` lists the tags.

mod excerpt;
mod witnesses;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use faultline_model::text::shorten;
use faultline_model::{Time, format};
use serde_json::{Value, json};

use self::excerpt::{Excerpt, Gap};
use self::witnesses::CitedOperation;
use crate::journal::{DropReason, Fate, Journal, MessageRecord, NemesisOp};
use crate::workload::{Assessment, Verdict};

/// The line pattern, and the empty line on which ShiViz expects a delimiter between executions.
const PREAMBLE: &str = "(?<host>\\S+) (?<clock>\\S+) (?<event>[^\\t\\n]*)\\t(?<tags>.*)\n\n";
/// The host of events that no lane observes. [`lane_name`] never returns it.
const RUNNER: &str = "(runner)";

/// The maximum length of an arrow's label, or of a lane's name.
const MAX_LABEL_BYTES: usize = 32;
/// The maximum length of a paragraph of the explanation, or of an event's text.
const MAX_TEXT_BYTES: usize = 1_000;
/// The maximum number of lines of evidence and warnings.
const MAX_DETAILS: usize = 20;

/// A line of the recording, before it gets its vector clock.
struct Line {
    at: Duration,
    host: String,
    text: String,
    tags: Value,
}

impl Line {
    fn new(at: Duration, host: &str, text: impl Into<String>, tags: Value) -> Line {
        Line { at, host: host.to_owned(), text: text.into(), tags }
    }
}

/// Returns the recording of a run. `history` is the text that `assessment` refers to.
///
/// The result has a few megabytes at most. From a larger journal, it keeps the messages closest in time to the
/// operations that show the violation. Without any, it keeps the end of a failed run and the start of any other.
pub fn write(nodes: &[impl AsRef<str>], journal: &Journal, history: &str, assessment: &Assessment) -> String {
    let nodes: Vec<String> = nodes.iter().map(|node| lane_name(node.as_ref())).collect();
    let cited = witnesses::cite(journal, history, assessment);
    let excerpt = Excerpt::new(journal, &cited, assessment.verdict == Verdict::Invalid);
    let lanes = lanes(&nodes, &excerpt, &cited);

    let mut lines = vec![header(&lanes, &excerpt, &cited, assessment)];
    lines.extend(journal.faults.iter().map(|(at, fault)| fault_line(*at, fault, &nodes)));
    for (id, message) in excerpt.messages.iter().enumerate() {
        let operation = cited.iter().position(|operation| operation.includes(message));
        for mut line in message_lines(id, message).into_iter().flatten() {
            if let Some(operation) = operation {
                line.tags["operation"] = operation.into();
            }
            lines.push(line);
        }
    }
    lines.extend(excerpt.gaps.iter().map(gap_line));
    for (index, operation) in cited.iter().enumerate().filter(|(_, operation)| operation.client.is_none()) {
        let text = format!("{} (no messages recorded)", operation.description);
        let tags = json!({ "operation": index, "label": "operation not recorded" });
        lines.push(Line::new(operation.at, RUNNER, text, tags));
    }
    // The sort is stable, so a message is sent before it arrives even if the times are equal.
    lines.sort_by_key(|line| line.at);
    render(lines)
}

/// Returns the lanes from top to bottom: the cited operations' clients, the nodes, the services and other clients.
fn lanes(nodes: &[String], excerpt: &Excerpt<'_>, cited: &[CitedOperation]) -> Vec<String> {
    let ends = excerpt.messages.iter().flat_map(|message| [&message.src, &message.dest]);
    let mut lanes: Vec<String> = ends.map(|name| lane_name(name)).chain(nodes.iter().cloned()).collect();
    lanes.sort_by_cached_key(|name| {
        let is_cited = cited.iter().any(|operation| operation.client.as_ref() == Some(name));
        let is_client = name.strip_prefix('c').is_some_and(|number| number.parse::<u64>().is_ok());
        // Comparing lengths first puts n2 before n10.
        (!is_cited, !nodes.contains(name), is_client, name.len(), name.clone())
    });
    lanes.dedup();
    lanes
}

fn header(
    lanes: &[String],
    excerpt: &Excerpt<'_>,
    cited: &[CitedOperation],
    assessment: &Assessment,
) -> Line {
    let details = assessment.evidence.iter().chain(&assessment.warnings).take(MAX_DETAILS);
    let omission = excerpt.omission();
    let paragraphs = [&assessment.summary].into_iter().chain(details).chain(&omission);
    let tags = json!({
        "lanes": lanes,
        "passed": match assessment.verdict {
            Verdict::Valid => Some(true),
            Verdict::Invalid => Some(false),
            Verdict::Unknown => None,
        },
        "headline": one_line(&assessment.headline),
        "explanation": paragraphs.filter(|text| !text.is_empty()).map(|text| one_line(text)).collect::<Vec<_>>(),
        "operations": cited.iter().map(|operation| one_line(&operation.description)).collect::<Vec<_>>(),
        "violation": cited.iter().position(|operation| operation.is_violation),
    });
    Line::new(Duration::ZERO, RUNNER, "starts the test", tags)
}

/// Returns the lines for a message's send, and for its delivery or loss if the run lasted long enough.
fn message_lines(id: usize, message: &MessageRecord) -> [Option<Line>; 2] {
    let (src, dest, body) = (lane_name(&message.src), lane_name(&message.dest), &message.body);
    let kind = if message.kind.is_empty() { "message" } else { &message.kind };
    let tags = json!({ "send": id, "label": label(kind, body) });
    let send = Line::new(message.sent, &src, format!("sends {kind} to {dest}: {body}"), tags);
    let end = match message.fate {
        Fate::InFlight => None,
        Fate::Delivered(at) => {
            let text = format!("receives {kind} from {src}: {body}");
            Some(Line::new(at.max(message.sent), &dest, text, json!({ "receive": id })))
        }
        Fate::Dropped(at, reason) => {
            let (reason, because) = match reason {
                DropReason::Partition => ("partition", "because of the partition"),
                DropReason::Loss => ("random", "at random"),
                DropReason::NodeDown => ("down", "because the recipient is down"),
            };
            let text = format!("drops {kind} from {src} to {dest} {because}: {body}");
            Some(Line::new(
                at.max(message.sent),
                RUNNER,
                text,
                json!({ "lose": id, "to": dest, "reason": reason }),
            ))
        }
    };
    [Some(send), end]
}

/// Summarizes a message for its arrow, as in `write key=1 value=3`. A body that was cut off shows only its type.
fn label(kind: &str, body: &str) -> String {
    let mut label = kind.replace(' ', "_");
    let body: Value = serde_json::from_str(body).unwrap_or_default();
    for (key, value) in body.as_object().into_iter().flatten() {
        if !matches!(key.as_str(), "type" | "msg_id" | "in_reply_to") {
            let _ = write!(label, " {key}={value}");
        }
    }
    shorten(&label, MAX_LABEL_BYTES)
}

fn fault_line(at: Duration, fault: &NemesisOp, nodes: &[String]) -> Line {
    let (host, text, name) = match *fault {
        NemesisOp::Partition(ref links) => return partition_line(at, links, nodes),
        NemesisOp::Heal => (RUNNER, "heals the partition", "heal"),
        NemesisOp::Kill(node) => (nodes[node].as_str(), "is killed", "kill"),
        NemesisOp::Restart(node) => (nodes[node].as_str(), "restarts", "restart"),
        NemesisOp::Pause(node) => (nodes[node].as_str(), "is paused", "pause"),
        NemesisOp::Resume(node) => (nodes[node].as_str(), "resumes", "resume"),
    };
    Line::new(at, host, text, json!({ "fault": name }))
}

/// Describes a partition by its groups, or by its links if some node can still reach both sides.
fn partition_line(at: Duration, links: &[(usize, usize)], nodes: &[String]) -> Line {
    let mut is_cut = vec![vec![false; nodes.len()]; nodes.len()];
    for &(a, b) in links {
        (is_cut[a][b], is_cut[b][a]) = (true, true);
    }
    let mut groups: BTreeMap<&[bool], Vec<&str>> = BTreeMap::new();
    for (row, node) in is_cut.iter().zip(nodes) {
        groups.entry(row).or_default().push(node);
    }
    let is_isolated =
        |(row, group): (&&[bool], &Vec<&str>)| row.iter().filter(|cut| !**cut).count() == group.len();
    let mut tags = json!({ "fault": "partition" });
    let text = if groups.iter().all(is_isolated) {
        tags["groups"] = groups.values().cloned().collect();
        let groups: Vec<String> = groups.values().map(|group| format!("{{{}}}", group.join(" "))).collect();
        format!("partitions the network into {}", groups.join(" | "))
    } else {
        let links: Vec<String> = links.iter().map(|&(a, b)| format!("{}↔{}", nodes[a], nodes[b])).collect();
        format!("cuts the links {}", links.join(", "))
    };
    Line::new(at, RUNNER, text, tags)
}

fn gap_line(gap: &Gap) -> Line {
    let messages = if gap.count == 1 { "1 message".to_owned() } else { format!("{} messages", gap.count) };
    let (from, until) = (timestamp(gap.from), timestamp(gap.until));
    let text = format!("leaves out {messages} sent between {from} and {until}");
    Line::new(gap.from, RUNNER, text, json!({ "label": format!("{messages} left out") }))
}

/// Assigns vector clocks to lines that are in causal order, and formats them.
fn render(lines: Vec<Line>) -> String {
    let mut hosts: Vec<String> = lines.iter().map(|line| line.host.clone()).collect();
    hosts.sort();
    hosts.dedup();
    let mut clocks = vec![vec![0u32; hosts.len()]; hosts.len()];
    let mut in_flight: BTreeMap<u64, Vec<u32>> = BTreeMap::new();
    let mut output = PREAMBLE.to_owned();
    for Line { at, host, text, mut tags } in lines {
        let index = hosts.partition_point(|other| *other < host);
        let clock = &mut clocks[index];
        if let Some(sent) = tags["receive"].as_u64().and_then(|id| in_flight.remove(&id)) {
            clock.iter_mut().zip(sent).for_each(|(own, sent)| *own = sent.max(*own));
        }
        clock[index] += 1;
        if let Some(id) = tags["send"].as_u64() {
            in_flight.insert(id, clock.clone());
        }
        let mut entries = String::new();
        for (name, count) in hosts.iter().zip(clock).filter(|(_, count)| **count > 0) {
            let _ = write!(entries, ",\"{name}\":{count}");
        }
        tags["at"] = (at.as_micros() as u64).into();
        let _ = writeln!(output, "{host} {{{}}} {}\t{tags}", &entries[1..], one_line(&text));
    }
    output
}

/// Makes a name safe to use as a host. A program can address a message to any string.
fn lane_name(name: &str) -> String {
    let safe = |c: char| if c.is_ascii_alphanumeric() || c == '-' { c } else { '_' };
    if name.is_empty() { "_".to_owned() } else { name.chars().take(MAX_LABEL_BYTES).map(safe).collect() }
}

/// Shortens text and replaces its line breaks and tabs, which delimit the parts of a recording.
fn one_line(text: &str) -> String {
    shorten(text, MAX_TEXT_BYTES).replace(char::is_control, " ")
}

fn timestamp(at: Duration) -> String {
    format::timestamp(Time(at.as_micros() as u64))
}

#[cfg(test)]
mod tests;
