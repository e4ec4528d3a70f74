//! `faultline history`: checks recorded histories against their workload's guarantee.

use std::path::{Path, PathBuf};

use faultline_check::history::{
    Analysis, Details, History, HistoryErrorKind, Options, Report, Verdict, Workload,
};
use faultline_check::isolation::Isolation;
use faultline_check::linear::OrderVerdict;
use faultline_trace::Format;
use miette::{Result, miette};
use serde_json::{Value, json};

use crate::input;
use crate::outcome::{Outcome, harmless, print, print_json};

/// The search's memory limit in bytes, which can be higher here than in a browser.
const MEMORY_LIMIT: usize = 1 << 30;

/// Arguments for `faultline history`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The workload to check, if it shouldn't be recognized automatically: register, cas-register, kv, mutex,
    /// queue, linearizable-set, list-append, rw-register, counter, set, broadcast, unique-ids, echo or kafka.
    #[arg(long, value_parser = parse_workload)]
    model: Option<Workload>,
    /// The initial value of every register. By default, registers start empty.
    #[arg(long, value_name = "VALUE")]
    initial: Option<String>,
    /// The isolation level for transactions: read-uncommitted, read-committed, snapshot-isolation,
    /// serializable or strict-serializable. Defaults to the level named in the log, or else strict-serializable.
    #[arg(long, value_name = "LEVEL", value_parser = parse_isolation)]
    isolation: Option<Isolation>,
    /// Ignore real-time order between transactions. Same as `--isolation serializable`.
    #[arg(long, conflicts_with = "isolation")]
    any_order: bool,
    /// Histories in EDN, JSON or JSON Lines, or Jepsen's history.txt or jepsen.log. Use `-` for standard
    /// input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

fn parse_workload(name: &str) -> Result<Workload, String> {
    Workload::from_name(name)
        .ok_or_else(|| format!("expected one of {}", Workload::ALL.map(Workload::name).join(", ")))
}

fn parse_isolation(name: &str) -> Result<Isolation, String> {
    Isolation::from_name(name)
        .ok_or_else(|| format!("expected one of {}", Isolation::ALL.map(Isolation::name).join(", ")))
}

/// Checks each file. A violation in any file takes precedence over another file that has no verdict.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let options = Options {
        workload: args.model,
        initial: args.initial.as_deref().filter(|value| *value != "nil").map(Into::into),
        isolation: args.isolation.or(args.any_order.then_some(Isolation::Serializable)),
        memory_limit: MEMORY_LIMIT,
    };
    let (mut worst, mut documents, mut errors) = (Verdict::Valid, vec![], vec![]);
    for path in &args.files {
        let file = path.display().to_string();
        let report = match check_file(path, &options) {
            Ok(report) => report,
            Err(error) => {
                let message = error.chain().map(ToString::to_string).collect::<Vec<_>>().join(": ");
                documents.push(json!({ "file": file, "valid": null, "error": message }));
                errors.push(message);
                continue;
            }
        };
        worst = worst.max(report.findings.verdict);
        if report.findings.verdict == Verdict::Unknown {
            errors.push(format!("{file}: no verdict: {}", report.findings.summary));
        }
        if json {
            documents.push(to_json(&file, &report));
        } else {
            print(&to_text(&file, &report));
        }
    }
    if json {
        print_json(&documents)?;
    }
    if worst != Verdict::Invalid && !errors.is_empty() {
        return Err(miette!("{}", errors.join("\n")));
    }
    errors.iter().for_each(|error| eprintln!("{}", harmless(&error.to_string())));
    Ok(Outcome::from_passed(worst == Verdict::Valid))
}

fn check_file(path: &Path, options: &Options) -> Result<Report> {
    let file = path.display();
    let wrong_format = |format: Format| {
        let hint = match format {
            Format::Spans | Format::Log => " Open it on the site's /trace/ page.",
            _ => "",
        };
        miette!("{file}: not a history. {}{hint}", format.describe())
    };
    let text = faultline_trace::decode(input::read_history(path)?).map_err(wrong_format)?;
    match Format::detect(&text) {
        Format::History => {}
        other => return Err(wrong_format(other)),
    }
    let analysis = Analysis::new(&text, options).map_err(|error| match (error.line, &error.kind) {
        (Some(line), kind) => miette!("{file}:{line}: {kind}"),
        (None, HistoryErrorKind::UnknownWorkload(_)) => {
            miette!("{file}: {error}. If you know the workload, pass --model.")
        }
        (None, _) => miette!("{file}: {error}"),
    })?;
    Ok(analysis.finish())
}

fn to_text(file: &str, report: &Report) -> String {
    let Report { workload, operations, succeeded, findings, details } = report;
    let location = findings.line.map_or(String::new(), |line| format!("line {line}: "));
    let mut lines = vec![
        format!("{file}: {}", report.headline()),
        format!("workload: {} ({succeeded} of {operations} operations succeeded)", workload.description()),
        format!("{location}{}", findings.summary),
    ];
    lines.extend(findings.evidence.iter().map(|evidence| format!("  {evidence}")));
    lines.extend(findings.warnings.iter().map(|warning| format!("warning: {warning}")));
    if let Some(value) = report.suggested_initial() {
        let quote = if value.chars().all(char::is_alphanumeric) { "" } else { "'" };
        lines.push(format!("hint: if {value} is the initial value, pass --initial {quote}{value}{quote}"));
    }
    if let Details::Transactions { anomaly: Some(anomaly), .. } = details
        && anomaly.violates != Isolation::ReadUncommitted
    {
        lines.push("hint: pass --isolation to check a weaker level".to_owned());
    }
    lines.join("\n    ") + "\n"
}

fn to_json(file: &str, report: &Report) -> Value {
    let findings = &report.findings;
    let valid = (findings.verdict != Verdict::Unknown).then_some(findings.verdict == Verdict::Valid);
    let mut document = json!({
        "file": file,
        "model": report.workload.name(),
        "valid": valid,
        "verdict": report.headline(),
        "operations": report.operations,
        "succeeded": report.succeeded,
        "sentence": findings.summary,
        "line": findings.line,
        "evidence": findings.evidence,
        "warnings": findings.warnings,
    });
    match &report.details {
        Details::None => {}
        Details::Order { history, verdict } => {
            document["linearizable"] = json!(valid);
            add_order_fields(&mut document, history, verdict);
        }
        Details::Transactions { isolation, anomaly } => {
            // A level above the one that was checked is unknown, unless an anomaly rules it out.
            let satisfies = |level: Isolation| match anomaly {
                Some(anomaly) => Some(level < anomaly.violates),
                None => (level <= *isolation).then_some(true),
            };
            document["transactions"] = json!(report.operations);
            document["isolation"] = json!(isolation);
            document["serializable"] = json!(satisfies(Isolation::Serializable));
            document["strictly"] = json!(satisfies(Isolation::StrictSerializable));
            document["anomaly"] = json!(anomaly);
        }
    }
    document
}

fn add_order_fields(document: &mut Value, history: &History, verdict: &OrderVerdict) {
    let describe = |&index: &usize| {
        let operation = &history.operations()[index];
        json!({
            "operation": operation.describe(),
            "invoked": history.line(operation.invoked),
            "returned": operation.returned.and_then(|event| history.line(event)),
        })
    };
    let describe_all = |indices: &[usize]| indices.iter().map(describe).collect::<Value>();
    document["events"] = json!(history.events());
    document["order"] = match verdict {
        OrderVerdict::Holds { order } => describe_all(order),
        OrderVerdict::Undecided { .. } => json!([]),
        OrderVerdict::Violated(violation) => {
            let line = violation.prefix.and_then(|event| history.line(event));
            let (involved, key) = (describe_all(&violation.involved), violation.key.as_deref());
            document["blamed"] = json!(violation.blamed.as_ref().map(describe));
            document["unwritten"] = json!(violation.unwritten.as_deref());
            document["prefix"] = json!({
                "events": violation.prefix,
                "shortest": violation.shortest,
                "line": line,
                "key": key,
                "concerned": involved,
            });
            describe_all(&violation.order)
        }
    };
}
