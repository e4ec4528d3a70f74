//! The entry point for checking a history file, shared by the command line and the web page.

use std::collections::BTreeMap;

use faultline_i18n::{tr, trn};

use super::entry::EntryType;
use super::error::{HistoryError, shorten};
use super::record::{Record, Recording};
use super::workload::{Workload, recognize};
use super::{History, Operation, eventual, kafka, operations};
use crate::isolation::{Anomaly, DataType, Isolation, Transactions};
use crate::linear::{Consistency, OrderChecker, OrderVerdict};
use crate::minimize::{effective_failure, minimal_history};
use crate::spec::{Atom, Model};

/// The maximum number of violations listed after the first.
pub(super) const MAX_EVIDENCE: usize = 3;

/// Settings for an [`Analysis`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The workload to check. By default it's recognized from the operations.
    pub workload: Option<Workload>,
    /// The initial value of every register. By default they start empty.
    pub initial: Option<Atom>,
    /// The isolation level for transactions. Defaults to the one named in the log, if any, and otherwise to
    /// strict serializability.
    pub isolation: Option<Isolation>,
    /// The memory limit of the linearizability search, in bytes.
    pub memory_limit: usize,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            workload: None,
            initial: None,
            isolation: None,
            memory_limit: OrderChecker::DEFAULT_MEMORY_LIMIT,
        }
    }
}

/// The overall result of checking a history, from best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The workload's guarantee holds.
    #[default]
    Valid,
    /// The history doesn't show whether the guarantee holds, or the search ran out of memory.
    Unknown,
    /// The workload's guarantee is violated.
    Invalid,
}

/// A verdict with its explanation. All texts are lowercase clauses, with operations in backticks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    pub verdict: Verdict,
    /// The reason for the verdict.
    pub summary: String,
    /// The line of the operation that `summary` refers to.
    pub line: Option<u32>,
    /// Supporting details, one per line of output.
    pub evidence: Vec<String>,
    /// Caveats that make the verdict less meaningful than it appears.
    pub warnings: Vec<String>,
    /// The operations that show the violation in `summary`, in invocation order.
    pub witnesses: Vec<Witness>,
    /// For a set or broadcast with timestamps, how long each value took from being known to exist until
    /// reads stopped missing it, in nanoseconds and ascending order. Jepsen calls this the stable latency.
    pub stable_latencies: Vec<u64>,
    /// The index of an update that was reported as failed, and that explains a violation of linearizability if it took
    /// effect.
    pub suspect: Option<usize>,
}

/// The source lines of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Witness {
    /// The line of the invocation.
    pub invoked: u32,
    /// The line of the completion, if the operation has one.
    pub completed: Option<u32>,
}

impl Witness {
    /// Returns the lines of an operation, if `history` was parsed from text.
    pub fn of(operation: &Operation, history: &History) -> Option<Witness> {
        let completed = operation.returned.and_then(|event| history.line(event));
        Some(Witness { invoked: history.line(operation.invoked)?, completed })
    }
}

impl Findings {
    /// Makes `operations` the evidence and the witnesses, along with the suspect. All belong to `history`.
    fn show<'a>(&mut self, operations: impl Iterator<Item = &'a Operation>, history: &'a History) {
        let suspect = self.suspect.map(|index| &history.operations()[index]);
        let shown: Vec<&Operation> = operations.filter(|it| Some(*it) != suspect).chain(suspect).collect();
        self.evidence = shown.iter().map(|operation| history.describe_with_lines(operation)).collect();
        self.witnesses = shown.iter().filter_map(|operation| Witness::of(operation, history)).collect();
        self.witnesses.sort_unstable();
    }

    pub(super) fn warn(&mut self, warning: impl AsRef<str>) {
        if !self.warnings.iter().any(|existing| existing == warning.as_ref()) {
            self.warnings.push(warning.as_ref().to_owned());
        }
    }

    /// Records that `record` is wrong, given `causes`. The first violation becomes the summary, and its
    /// operations the witnesses. Later ones are only listed.
    pub(super) fn violation(&mut self, record: &Record<'_>, causes: &[&Record<'_>], message: String) {
        let line = record.last_entry().line;
        if self.verdict != Verdict::Invalid {
            (self.verdict, self.summary, self.line) = (Verdict::Invalid, message, Some(line));
            let mut operations: Vec<&Record<'_>> = causes.iter().copied().chain([record]).collect();
            operations.sort_by_key(|operation| operation.invoked);
            operations.dedup_by_key(|operation| operation.invoked);
            self.witnesses = operations.iter().map(|operation| operation.witness()).collect();
            self.evidence = operations.iter().map(|operation| operation.describe()).collect();
        } else if self.evidence.len() < self.witnesses.len() + MAX_EVIDENCE {
            self.evidence.push(tr!("also on line {line}: {error}", error = message));
        }
    }

    /// Sets the summary, unless a violation was recorded.
    pub(super) fn conclude(&mut self, summary: impl Into<String>) {
        if self.verdict != Verdict::Invalid {
            self.summary = summary.into();
        }
    }

    /// Withholds the verdict, unless a violation was recorded.
    pub(super) fn inconclusive(&mut self, reason: &str) {
        self.conclude(reason);
        self.verdict = self.verdict.max(Verdict::Unknown);
    }
}

/// Checker-specific results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Details {
    None,
    /// The result of the linearizability search. Its indices refer to `history`.
    Order {
        history: History,
        verdict: OrderVerdict,
    },
    /// The isolation level that was checked, and the anomaly that violates it.
    Transactions {
        isolation: Isolation,
        anomaly: Option<Anomaly>,
    },
}

/// The result of an [`Analysis`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub workload: Workload,
    /// The number of client operations.
    pub operations: usize,
    /// The number of operations that completed successfully.
    pub succeeded: usize,
    pub findings: Findings,
    pub details: Details,
}

impl Report {
    /// Returns the verdict in the workload's own terms, such as "not linearizable".
    pub fn headline(&self) -> &'static str {
        match (self.findings.verdict, &self.details) {
            (Verdict::Unknown, _) => tr!("no verdict"),
            (Verdict::Valid, Details::Order { .. }) => tr!("linearizable"),
            (Verdict::Invalid, Details::Order { .. }) => tr!("not linearizable"),
            (Verdict::Valid, Details::Transactions { isolation, .. }) => isolation.description(),
            (Verdict::Invalid, Details::Transactions { isolation, anomaly: Some(anomaly) }) => {
                match (isolation, anomaly.violates) {
                    (_, Isolation::StrictSerializable) => tr!("not strictly serializable"),
                    (Isolation::ReadUncommitted, _) => tr!("violates read uncommitted"),
                    (Isolation::ReadCommitted, _) => tr!("violates read committed"),
                    (Isolation::SnapshotIsolation, _) => tr!("violates snapshot isolation"),
                    _ => tr!("not serializable"),
                }
            }
            (Verdict::Valid, _) => tr!("valid"),
            (Verdict::Invalid, _) => tr!("invalid"),
        }
    }

    /// Replaces the operations around a linearizability violation with a minimal set that has no valid order.
    pub fn minimize(&mut self) {
        if let Workload::Linearizable(model) = self.workload
            && let Details::Order { history, verdict: OrderVerdict::Violated(violation) } = &self.details
            && let Some(minimal) = minimal_history(history, model, violation)
        {
            let kept: Vec<_> = minimal.operations().iter().map(|it| minimal.line(it.invoked)).collect();
            let operations =
                history.operations().iter().filter(|it| kept.contains(&history.line(it.invoked)));
            self.findings.show(operations, history);
        }
    }

    /// Returns a value that was read before anything wrote it, and so may be the register's initial value.
    pub fn suggested_initial(&self) -> Option<&Atom> {
        match &self.details {
            Details::Order { verdict: OrderVerdict::Violated(violation), .. } => violation.unwritten.as_ref(),
            _ => None,
        }
    }
}

/// A resumable check of a history file.
pub struct Analysis {
    report: Report,
    /// The linearizability search, while it's running. The other checkers finish in [`Analysis::new`].
    search: Option<OrderChecker>,
}

impl Analysis {
    /// Parses a history in any supported syntax and selects its checker.
    ///
    /// # Errors
    ///
    /// Fails if the text is malformed, the workload is unknown, or the operations don't belong to
    /// [`Options::workload`].
    pub fn new(text: &str, options: &Options) -> Result<Analysis, HistoryError> {
        let mut recording = Recording::parse(text)?;
        if !recording
            .records
            .iter()
            .any(|record| matches!(record.function(), "txn" | "" | "echo" | "send" | "poll" | "assign"))
        {
            recording.split_keys()?;
        }
        let workload = options.workload.map_or_else(|| recognize(&recording), Ok)?;
        let (mut search, mut details) = (None, Details::None);
        let syntax = recording.syntax;
        let mut findings = match workload {
            Workload::Linearizable(model) => {
                let history = operations::build_history(&recording)?.with_initial(options.initial.clone());
                search =
                    Some(OrderChecker::new(history, model, Consistency::Linearizable, options.memory_limit)?);
                Findings::default()
            }
            Workload::Transactions(data_type) => {
                let isolation = options.isolation.or_else(|| logged_isolation(text));
                check_transactions(&recording, data_type, isolation, &mut details)?
            }
            Workload::Counter => {
                check_per_key(&recording, &["add"], |ops| eventual::check_counter(ops, syntax))?
            }
            Workload::Set => {
                check_per_key(&recording, &["add"], |ops| eventual::check_set(ops, syntax, true))?
            }
            Workload::Broadcast => {
                check_per_key(&recording, &["broadcast"], |ops| eventual::check_set(ops, syntax, false))?
            }
            Workload::UniqueIds => check_per_key(&recording, &["generate"], |ops| Ok(check_unique_ids(ops)))?,
            Workload::Echo => check_per_key(&recording, &["echo"], |ops| Ok(check_echo(ops)))?,
            Workload::Kafka => kafka::check(&recording.records)?,
        };
        let records = &recording.records;
        let succeeded = records.iter().filter(|record| record.is_ok()).count();
        warn_about_failures(records, succeeded, &mut findings);
        let report = Report { workload, operations: records.len(), succeeded, findings, details };
        Ok(Analysis { report, search })
    }

    /// Runs for at most `steps` search steps. Returns the report once it's complete.
    pub fn run_for(&mut self, steps: u32) -> Option<&Report> {
        if let Some(search) = &mut self.search {
            let verdict = search.run_for(steps)?.clone();
            record_order_verdict(&mut self.report, search, verdict);
            self.search = None;
        }
        Some(&self.report)
    }

    /// Runs to completion.
    pub fn finish(mut self) -> Report {
        while self.run_for(u32::MAX).is_none() {}
        self.report
    }
}

fn record_order_verdict(report: &mut Report, search: &OrderChecker, verdict: OrderVerdict) {
    let (history, findings) = (search.history(), &mut report.findings);
    findings.summary = search.explanation().unwrap_or_default();
    match &verdict {
        OrderVerdict::Holds { .. } => {}
        OrderVerdict::Undecided { .. } => findings.verdict = Verdict::Unknown,
        OrderVerdict::Violated(violation) => {
            let operations = history.operations();
            findings.verdict = Verdict::Invalid;
            findings.line = violation.blamed.and_then(|index| history.line(operations[index].returned?));
            let involved = violation.involved.iter().filter(|index| Some(**index) != violation.blamed);
            let indices = violation.blamed.iter().chain(involved);
            if let Workload::Linearizable(model) = report.workload {
                findings.suspect = effective_failure(history, model, violation);
            }
            findings.show(indices.map(|&index| &operations[index]), history);
            if let Some(Operation { process, call, .. }) = findings.suspect.map(|index| &operations[index]) {
                findings.summary = tr!(
                    "{summary}; it would be valid if process {process}'s `{call}` had taken effect, but that was reported as failed",
                    summary = findings.summary
                );
            }
            if !violation.shortest {
                findings.warn(tr!(
                    "this may not be the earliest violation, because that search reached its limit"
                ));
            }
            if report.workload == Workload::Linearizable(Model::Queue) {
                findings.warn(tr!("this verdict assumes strict FIFO order, which many queues don't promise"));
            }
        }
    }
    report.details = Details::Order { history: history.clone(), verdict };
}

/// Warns when a kind of operation never succeeded. Any safety property holds for a system that does nothing.
fn warn_about_failures(records: &[Record<'_>], succeeded: usize, findings: &mut Findings) {
    if succeeded == 0 {
        let warning =
            tr!("no operation succeeded, so this history says nothing about the system's correctness");
        findings.warnings.insert(0, warning.to_owned());
        return;
    }
    let mut has_succeeded: BTreeMap<&str, bool> = BTreeMap::new();
    for record in records.iter().filter(|record| !matches!(record.function(), "" | "crash")) {
        *has_succeeded.entry(record.function()).or_default() |= record.is_ok();
    }
    for (name, _) in has_succeeded.into_iter().filter(|(_, succeeded)| !succeeded) {
        findings.warn(tr!("no `{name}` operation succeeded; Maelstrom fails such runs"));
    }
}

/// Checks each key separately and returns the worst result. `updates` lists the operations allowed besides
/// reads.
fn check_per_key(
    recording: &Recording<'_>,
    updates: &[&str],
    check: impl Fn(&[&Record<'_>]) -> Result<Findings, HistoryError>,
) -> Result<Findings, HistoryError> {
    let mut keys: BTreeMap<Option<&Atom>, Vec<&Record<'_>>> = BTreeMap::new();
    let allows_reads = !matches!(updates, ["generate" | "echo"]);
    for record in &recording.records {
        if !(updates.contains(&record.function()) || allows_reads && record.is_read()) {
            let message = tr!("this model has no operation `{name}`", name = shorten(record.function()));
            return Err(HistoryError::invalid(record.call.line, message));
        }
        keys.entry(record.call.key.as_ref()).or_default().push(record);
    }
    let mut worst: Option<Findings> = None;
    for (key, records) in keys {
        let mut findings = check(&records)?;
        if let Some(key) = key {
            findings.summary = tr!("for key {key}, {summary}", summary = findings.summary);
        }
        worst = worst.filter(|worst| worst.verdict >= findings.verdict).or(Some(findings));
    }
    Ok(worst.unwrap_or_default())
}

fn check_unique_ids(records: &[&Record<'_>]) -> Findings {
    let mut findings = Findings::default();
    let mut first_uses: BTreeMap<_, &Record<'_>> = BTreeMap::new();
    for (record, id) in records.iter().filter_map(|record| Some((record, record.output()?))) {
        if let Some(&first) = first_uses.get(&id.canonical()) {
            let line = first.last_entry().line;
            let (process, id) = (&record.call.process, shorten(&id.to_string()));
            findings.violation(
                record,
                &[first],
                tr!("process {process} got the duplicate ID {id}, also returned on line {line}"),
            );
        } else {
            first_uses.insert(id.canonical(), record);
        }
    }
    findings.conclude(trn!(
        "no duplicates in {n} generated ID",
        "no duplicates in {n} generated IDs",
        first_uses.len()
    ));
    findings
}

fn check_echo(records: &[&Record<'_>]) -> Findings {
    let mut findings = Findings::default();
    for (record, reply) in records.iter().filter_map(|record| Some((record, record.output()?))) {
        // Maelstrom records the whole message body.
        let (sent, received) = (&record.call.value, reply.get("echo").unwrap_or(reply));
        if sent.canonical() != received.canonical() && sent.canonical() != reply.canonical() {
            let message = tr!(
                "process {process} sent {sent} but received {received}",
                process = record.call.process,
                sent = shorten(&sent.to_string()),
                received = shorten(&received.to_string())
            );
            findings.violation(record, &[], message);
        }
    }
    if records.iter().any(|record| record.status() != EntryType::Ok) {
        findings.warn(tr!("some requests got no reply; Maelstrom fails such runs"));
    }
    findings.conclude(tr!("every reply matches its request"));
    findings
}

/// Finds the `--consistency-models` setting in the command line or test map at the top of `jepsen.log`, or in
/// the first entry of a history that `faultline test` saved.
fn logged_isolation(text: &str) -> Option<Isolation> {
    let (_, rest) = text.split_once("consistency-models")?;
    let mut tokens =
        rest.split(|c: char| !c.is_ascii_alphabetic() && c != '-').filter(|word| !word.is_empty());
    Isolation::implied_by(tokens.next()?)
}

fn check_transactions(
    recording: &Recording<'_>,
    data_type: DataType,
    requested: Option<Isolation>,
    details: &mut Details,
) -> Result<Findings, HistoryError> {
    let mut findings = Findings::default();
    let mut isolation = requested.unwrap_or(Isolation::StrictSerializable);
    if !recording.has_invocations && isolation == Isolation::StrictSerializable {
        isolation = Isolation::Serializable;
        findings.warn(tr!("the history has no invocations, so real-time order wasn't checked"));
    }
    let mut transactions = Transactions::from_recording(recording, data_type)?;
    if transactions.treat_zero_as_empty() {
        findings.warn(tr!("reads of 0 were treated as nil; a key that has no value yet should read as null"));
    }
    let anomaly = transactions.check(isolation)?;
    let count = recording.records.len();
    findings.summary =
        trn!("found no anomalies in {n} transaction", "found no anomalies in {n} transactions", count);
    if let Some(anomaly) = &anomaly {
        findings.verdict = Verdict::Invalid;
        findings.summary = format!("{}: {}", anomaly.name, anomaly.meaning);
        findings.witnesses =
            anomaly.indices.iter().map(|&index| recording.records[index].witness()).collect();
        findings.witnesses.sort_unstable();
        findings.witnesses.dedup();
        let numbered = (1..).zip(&anomaly.transactions).map(|(number, text)| format!("T{number}: {text}"));
        findings.evidence = numbered.chain(anomaly.reasons.iter().cloned()).collect();
        let weaker = Isolation::ALL.into_iter().rfind(|level| *level < anomaly.violates);
        // A level that was asked for is what the system promises.
        if let Some(weaker) = weaker.filter(|_| requested.is_none()) {
            findings.warn(tr!(
                "no anomalies were found at the {isolation} level, so this is a bug only if the system promises more",
                isolation = weaker.name()
            ));
        }
    }
    *details = Details::Transactions { isolation, anomaly };
    Ok(findings)
}
