//! The result of a test, as text and as JSON.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

use faultline_model::text::shorten;
use faultline_sim::stats::percentile;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use crate::network::MessageCounts;
use crate::options::Options;
use crate::process::Tail;
use crate::runner::Run;
use crate::store::Files;
use crate::workload::{self, Assessment, Verdict};

const REAL_TIME_NOTE: &str = "This run used real time, so it can't be replayed exactly or searched, and another run may end differently.";

/// The length at which a quoted line is cut off, in bytes.
const MAX_QUOTE_BYTES: usize = 400;

/// Something that a node did wrong, apart from giving wrong answers.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Misbehavior {
    /// The node's name.
    pub node: String,
    /// The rest of a sentence that starts with the node's name, possibly followed by advice.
    pub problem: String,
    /// The offending line of stdout.
    pub line: Option<String>,
    /// The node's last message, if no particular line is to blame.
    pub last_message: Option<String>,
    /// Text at the end of stdout that no newline followed.
    pub unfinished_line: Option<String>,
    /// The last lines of the node's stderr.
    pub stderr: Vec<String>,
}

impl Misbehavior {
    /// Shortens a line, and escapes control characters so that it can't disturb the terminal.
    pub(crate) fn quote(line: &str) -> String {
        let escape = |c: char| {
            if c.is_control() && c != '\t' { c.escape_default().to_string() } else { c.to_string() }
        };
        shorten(line.trim_end(), MAX_QUOTE_BYTES).chars().map(escape).collect()
    }

    pub(crate) fn attach(&mut self, tail: &Tail) {
        self.stderr = tail.stderr.iter().map(|line| Misbehavior::quote(line)).collect();
        self.unfinished_line =
            Some(Misbehavior::quote(&tail.unfinished_line)).filter(|line| !line.is_empty());
    }

    fn write_quotes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let node = &self.node;
        for (label, lines) in [
            ("The line was".to_owned(), self.line.as_slice()),
            (format!("{node}'s last message was"), self.last_message.as_slice()),
            ("Its stdout ends without a newline".to_owned(), self.unfinished_line.as_slice()),
            (format!("{node}'s stderr ends with"), &self.stderr),
        ] {
            if !lines.is_empty() {
                writeln!(f, "  {label}:")?;
                lines.iter().try_for_each(|line| writeln!(f, "    | {line}"))?;
            }
        }
        if self.stderr.is_empty() { writeln!(f, "  {node} wrote nothing to stderr.") } else { Ok(()) }
    }
}

/// The results of one kind of operation.
#[derive(Clone, Debug, Default, Serialize)]
pub struct OperationStats {
    /// The number that succeeded.
    pub ok: usize,
    /// The number that definitely had no effect.
    pub fail: usize,
    /// The number whose effect is unknown.
    pub info: usize,
    /// How often each error occurred.
    pub errors: BTreeMap<&'static str, usize>,
    /// The latencies of those that succeeded.
    #[serde(rename = "latency_ms")]
    pub latencies: Latencies,
}

/// A set of latencies, which is serialized as its quantiles.
#[derive(Clone, Debug, Default)]
pub struct Latencies(pub Vec<Duration>);

impl Latencies {
    /// Returns the median, the 95th and 99th percentiles and the maximum in milliseconds, by the nearest-rank method.
    fn quantiles(&self) -> Option<[f64; 4]> {
        let mut sorted: Vec<u64> = self.0.iter().map(|latency| latency.as_micros() as u64).collect();
        sorted.sort_unstable();
        let at = |per_mille| Some(percentile(&sorted, per_mille)? as f64 / 1000.0);
        Some([at(500)?, at(950)?, at(990)?, at(1_000)?])
    }
}

impl Serialize for Latencies {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let named = |[median, p95, p99, max]: [f64; 4]| json!({ "median": median, "p95": p95, "p99": p99, "max": max });
        self.quantiles().map(named).serialize(serializer)
    }
}

/// The result of a test. [`Display`] formats it for a terminal.
#[derive(Clone, Debug)]
pub struct Report {
    /// The name of the workload.
    pub workload: &'static str,
    /// The seed of the operations and faults.
    pub seed: u64,
    /// The verdict and its explanation, which take misbehavior and availability into account.
    pub assessment: Assessment,
    /// The misbehavior that failed the test. If this is set, the history wasn't checked.
    pub misbehavior: Option<Misbehavior>,
    /// Suspicious behavior that didn't fail the test by itself.
    pub suspicious: Vec<Misbehavior>,
    /// The number of operations that were invoked.
    pub operation_count: usize,
    /// The results of each kind of operation.
    pub operations: BTreeMap<&'static str, OperationStats>,
    /// The number of messages.
    pub messages: MessageCounts,
    /// Where the results are saved.
    pub files: Files,
}

impl Report {
    /// Judges a run.
    pub(crate) fn new(options: &Options, seed: u64, run: &Run, files: Files) -> Report {
        let assessment = match &run.misbehavior {
            Some(Misbehavior { node, problem, .. }) => Assessment {
                verdict: Verdict::Invalid,
                headline: format!("{node} misbehaved"),
                summary: format!("{node} {problem}"),
                ..Assessment::default()
            },
            None => workload::check(&options.workload, &run.clients.history),
        };
        let mut report = Report {
            workload: options.workload.kind.name(),
            seed,
            assessment,
            misbehavior: run.misbehavior.clone(),
            suspicious: run.suspicious.clone(),
            operation_count: run.clients.invoked,
            operations: run.clients.stats.clone(),
            messages: run.network.counts,
            files,
        };
        report.require_availability(options.required_availability());
        let warnings = &mut report.assessment.warnings;
        warnings.extend(run.warnings.iter().cloned());
        // Web pages sometimes turn `--` into a dash. Maelstrom passes such an option to the program, too.
        let mistyped = options.args.iter().filter(|arg| arg.starts_with(['–', '—']));
        warnings
            .extend(mistyped.map(|arg| {
                format!("`{arg}` went to the program, because it doesn't start with two hyphens")
            }));
        report
    }

    fn require_availability(&mut self, required: f64) {
        if self.availability() >= required || self.assessment.verdict == Verdict::Invalid {
            return;
        }
        let (unsuccessful, total) = (self.operation_count - self.ok_count(), self.operation_count);
        let summary =
            format!("{unsuccessful} of {total} operations didn't succeed, but {} must", percent(required));
        let assessment = &mut self.assessment;
        assessment.evidence = vec![format!("Apart from that: {}.", assessment.summary)];
        (assessment.verdict, assessment.summary) = (Verdict::Invalid, summary);
        "not available enough".clone_into(&mut assessment.headline);
    }

    fn ok_count(&self) -> usize {
        self.operations.values().map(|stats| stats.ok).sum()
    }

    /// Returns the fraction of operations that succeeded, or 1 if there were none.
    pub fn availability(&self) -> f64 {
        if self.operation_count == 0 { 1.0 } else { self.ok_count() as f64 / self.operation_count as f64 }
    }

    /// Returns the messages per operation among servers, and in all. These are Maelstrom's `msgs-per-op`.
    fn messages_per_operation(&self) -> Option<[f64; 2]> {
        let MessageCounts { servers, clients, .. } = self.messages;
        (self.operation_count > 0)
            .then(|| [servers, servers + clients].map(|count| count as f64 / self.operation_count as f64))
    }

    /// Returns the report as a JSON object. Its `valid` is null if there is no verdict.
    pub fn to_json(&self) -> Value {
        let Assessment { verdict, headline, summary, evidence, warnings, figures, .. } = &self.assessment;
        let per_operation =
            self.messages_per_operation().map(|[servers, all]| json!({ "servers": servers, "all": all }));
        // JSON can't hold a path that isn't Unicode.
        let files = serde_json::to_value(&self.files).unwrap_or_default();
        json!({
            "workload": self.workload,
            "seed": self.seed,
            "valid": (*verdict != Verdict::Unknown).then_some(*verdict == Verdict::Valid),
            "headline": headline,
            "summary": summary,
            "evidence": evidence,
            "warnings": warnings,
            "misbehavior": self.misbehavior,
            "oddities": self.suspicious,
            "availability": self.availability(),
            "operation_count": self.operation_count,
            "operations": self.operations,
            "messages": self.messages,
            "messages_per_operation": per_operation,
            "figures": BTreeMap::from_iter(figures.iter().cloned()),
            "files": files,
            "note": REAL_TIME_NOTE,
        })
    }

    fn write_statistics(&self, f: &mut Formatter<'_>, [servers, all]: [f64; 2]) -> fmt::Result {
        writeln!(f, "\nOperation            ok    fail  unknown   median      p95      p99      max (ms)")?;
        for (name, stats) in &self.operations {
            write!(f, "{name:<15} {:>7} {:>7} {:>8}", stats.ok, stats.fail, stats.info)?;
            stats
                .latencies
                .quantiles()
                .iter()
                .flatten()
                .try_for_each(|latency| write!(f, " {latency:>8.1}"))?;
            writeln!(f)?;
        }
        let availability = format!(
            "{} ({} of {} operations)",
            percent(self.availability()),
            self.ok_count(),
            self.operation_count
        );
        let errors = self.operations.iter().flat_map(|(name, stats)| {
            stats.errors.iter().map(move |(error, count)| format!("{count} × {error} in {name}"))
        });
        let MessageCounts { servers: between_servers, clients, dropped } = self.messages;
        let rows = [
            ("availability", availability),
            ("errors", errors.collect::<Vec<_>>().join(", ")),
            (
                "messages",
                format!("{between_servers} between servers, {clients} with clients, {dropped} dropped"),
            ),
            ("messages per operation", format!("{servers:.2} between servers, {all:.2} in all")),
        ];
        writeln!(f)?;
        let mut rows = rows.iter().chain(&self.assessment.figures).filter(|(_, value)| !value.is_empty());
        rows.try_for_each(|(label, value)| writeln!(f, "{:<23} {value}", capitalize(label)))
    }
}

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Assessment { verdict, headline, summary, evidence, warnings, .. } = &self.assessment;
        let label = match verdict {
            Verdict::Valid => "PASS",
            Verdict::Unknown => "UNKNOWN",
            Verdict::Invalid => "FAIL",
        };
        writeln!(f, "{label} {}: {headline}\n  {}.", self.workload, capitalize(summary))?;
        evidence.iter().try_for_each(|line| writeln!(f, "    {line}"))?;
        self.misbehavior.iter().try_for_each(|misbehavior| misbehavior.write_quotes(f))?;
        for behavior in &self.suspicious {
            writeln!(f, "\nWarning: {} {}.", behavior.node, behavior.problem)?;
            behavior.write_quotes(f)?;
        }
        warnings.iter().try_for_each(|warning| writeln!(f, "\nWarning: {warning}."))?;
        if let Some(per_operation) = self.messages_per_operation() {
            self.write_statistics(f, per_operation)?;
        }
        let Files { history, recording, node_logs, .. } = &self.files;
        writeln!(f, "\nHistory    {}", history.display())?;
        writeln!(f, "Stderr     {}", node_logs.display())?;
        writeln!(f, "Recording  {} (open it on the site's /trace/ page)", recording.display())?;
        writeln!(f, "\n{REAL_TIME_NOTE}")
    }
}

/// Formats a fraction, rounding down so that only 1 becomes 100%.
fn percent(fraction: f64) -> String {
    format!("{}%", (fraction * 10_000.0 + 1e-9).floor() / 100.0)
}

/// Capitalizes a clause, unless it starts with a name such as `n1`.
fn capitalize(clause: &str) -> String {
    let first_word = clause.split(' ').next().unwrap_or_default();
    match clause.split_at_checked(1) {
        Some((first, rest)) if !first_word.contains(|c: char| c.is_ascii_digit()) => {
            first.to_uppercase() + rest
        }
        _ => clause.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_use_the_nearest_rank() {
        let latencies = |count| Latencies((1..=count).rev().map(Duration::from_millis).collect());
        assert_eq!(latencies(200).quantiles(), Some([100.0, 190.0, 198.0, 200.0]));
        assert_eq!(latencies(1).quantiles(), Some([1.0; 4]));
        assert_eq!(latencies(0).quantiles(), None);
    }

    #[test]
    fn only_total_availability_is_100_percent() {
        assert_eq!([1.0, 0.999_999, 0.57].map(percent), ["100%", "99.99%", "57%"]);
    }

    #[test]
    fn a_quote_is_short_and_harmless() {
        assert_eq!(Misbehavior::quote("\x1b[2Jhi\r\n"), "\\u{1b}[2Jhi");
        assert_eq!(Misbehavior::quote(&"€".repeat(200)), "€".repeat(133) + "…");
    }
}
