//! `faultline history`: whether recorded histories are linearizable, or serializable.

mod transactions;

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use faultline_check::history::{History, HistoryError};
use faultline_check::isolation::Objects;
use faultline_check::linear::{Check, Disorder, Order, OrderVerdict};
use faultline_check::spec::{Model, Word};
use miette::{Result, miette};
use serde::Serialize;

use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// What a check may hold, in bytes: more than in a browser.
const BYTES: usize = 1 << 30;

/// What was asked, and so how it is judged.
#[derive(Clone, Copy, Debug)]
enum HistoryKind {
    /// Single operations, judged for linearizability.
    Of(Model),
    /// Transactions, judged for serializability.
    Transactions(Objects),
}

impl FromStr for HistoryKind {
    type Err = String;

    fn from_str(text: &str) -> Result<HistoryKind, String> {
        match text {
            "list-append" => Ok(HistoryKind::Transactions(Objects::ListAppend)),
            "rw-register" => Ok(HistoryKind::Transactions(Objects::RwRegister)),
            _ => text.parse().map(HistoryKind::Of).map_err(|_| {
                "use cas-register, register, kv, mutex, set or queue, or for transactions list-append or rw-register"
                    .to_owned()
            }),
        }
    }
}

/// The arguments of `faultline history`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// What was asked: cas-register, register, kv for a key-value store, mutex for a lock, set,
    /// queue; of transactions list-append or rw-register.
    #[arg(long)]
    model: HistoryKind,
    /// What a register, or each of its keys, holds at first; nothing if this is not said.
    #[arg(long, value_name = "VALUE")]
    initial: Option<String>,
    /// Accept transactions whose order does not keep to real time: serializable, but not strictly.
    #[arg(long)]
    any_order: bool,
    /// Histories as runs of Jepsen or Maelstrom leave them: history.edn, history.txt, or a whole log; `-` is
    /// standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

/// What is said of one file.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Judged {
    file: String,
    model: Model,
    /// `None` when the bound on memory was reached before an answer was found.
    linearizable: Option<bool>,
    operations: usize,
    events: u32,
    sentence: String,
    /// The operation whose answer nothing explains.
    #[serde(skip_serializing_if = "Option::is_none")]
    blamed: Option<Entry>,
    /// What it saw although nobody had written it, if the object may have held that at first.
    #[serde(skip_serializing_if = "Option::is_none")]
    unwritten: Option<String>,
    /// The shortest prefix that cannot be ordered.
    #[serde(skip_serializing_if = "Option::is_none")]
    prefix: Option<Prefix>,
    /// An order that explains every answer, or all before the end of the prefix.
    order: Vec<Entry>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Prefix {
    events: u32,
    /// Whether there is surely no shorter one.
    shortest: bool,
    /// The line with which it ends.
    line: Option<u32>,
    key: String,
    /// The last change in the order, and the operations under way when the prefix ends.
    concerned: Vec<Entry>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    operation: String,
    /// The lines on which it begins and ends.
    invoked: Option<u32>,
    returned: Option<u32>,
}

/// Judges each file.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    match args.model {
        HistoryKind::Of(model) => operations(args, model, json),
        HistoryKind::Transactions(objects) => transactions::run(&args.files, objects, !args.any_order, json),
    }
}

/// Reads a file, and says of a mistake where it is.
fn parse<T>(path: &Path, parse: impl FnOnce(&str) -> Result<T, HistoryError>) -> Result<(String, T)> {
    let file = path.display().to_string();
    let text = input::read_history(path)?;
    let parsed = parse(&text).map_err(|error| match error.line {
        Some(line) => miette!("{file}:{line}: {}", error.trouble),
        None => miette!("{file}: {error}"),
    })?;
    Ok((file, parsed))
}

fn operations(args: &Args, model: Model, json: bool) -> Result<Outcome> {
    let initial: Option<Word> = args.initial.as_deref().filter(|value| *value != "nil").map(Into::into);
    // All are read before the first is judged: a mistake in the last is said at once.
    let check = |text: &str| {
        let history = History::parse(text)?.starting_with(initial.clone());
        Check::new(history, model, Order::Linearizable, BYTES)
    };
    let checks = args.files.iter().map(|path| parse(path, check)).collect::<Result<Vec<_>>>()?;
    let mut all = vec![];
    for (file, mut check) in checks {
        let verdict = check.finish().clone();
        let judged = judged(file, model, &check, &verdict);
        if !json {
            print(&describe(&judged));
        }
        all.push(judged);
    }
    if json {
        print_json(&all)?;
    }
    if all.iter().any(|judged| judged.linearizable == Some(false)) {
        return Ok(Outcome::DoesNotHold);
    }
    match all.iter().find(|judged| judged.linearizable.is_none()) {
        Some(judged) => Err(miette!("{}: {}: cut it into shorter histories", judged.file, judged.sentence)),
        None => Ok(Outcome::Holds),
    }
}

fn judged(file: String, model: Model, check: &Check, verdict: &OrderVerdict) -> Judged {
    let history = check.history();
    let entry = |&place: &usize| {
        let operation = &history.operations()[place];
        Entry {
            operation: operation.describe(),
            invoked: history.line(operation.invoked),
            returned: operation.returned.and_then(|event| history.line(event)),
        }
    };
    let (mut blamed, mut unwritten) = (None, None);
    let (linearizable, order, prefix) = match verdict {
        OrderVerdict::Holds { order } => (Some(true), order.as_slice(), None),
        OrderVerdict::Undecided { .. } => (None, &[][..], None),
        OrderVerdict::Broken(disorder) => {
            let Disorder { key, prefix, shortest, concerned, order, .. } = disorder;
            blamed = disorder.blamed.as_ref().map(entry);
            unwritten = disorder.unwritten.as_deref().map(str::to_owned);
            let prefix = prefix.map(|events| Prefix {
                events,
                shortest: *shortest,
                line: history.line(events),
                key: key.as_deref().unwrap_or_default().to_owned(),
                concerned: concerned.iter().map(entry).collect(),
            });
            (Some(false), order.as_slice(), prefix)
        }
    };
    Judged {
        file,
        model,
        linearizable,
        operations: history.operations().len(),
        events: history.events(),
        sentence: check.sentence().unwrap_or_default(),
        blamed,
        unwritten,
        prefix,
        order: order.iter().map(entry).collect(),
    }
}

fn describe(judged: &Judged) -> String {
    let verdict = match judged.linearizable {
        Some(true) => "linearizable",
        Some(false) => "not linearizable",
        None => "undecided",
    };
    let mut text = format!("{}: {verdict}\n", judged.file);
    let Some(prefix) = &judged.prefix else { return text };
    let line = judged.blamed.as_ref().and_then(|blamed| blamed.returned);
    let line = line.map_or(String::new(), |line| format!("line {line}: "));
    let _ = writeln!(text, "    {line}{}", judged.sentence);
    if let Some(value) = &judged.unwritten {
        let _ = writeln!(text, "    if {value} was there at first, say so: --initial {value}");
    }
    let lines = |entry: &Entry| match (entry.invoked, entry.returned) {
        (Some(invoked), Some(returned)) => format!("lines {invoked} to {returned}"),
        (Some(invoked), None) => format!("since line {invoked}"),
        _ => String::new(),
    };
    for entry in &prefix.concerned {
        let _ = writeln!(text, "    concerned: {} ({})", entry.operation, lines(entry));
    }
    if !prefix.shortest {
        text.push_str(
            "    there may be a shorter prefix: the bound on memory was reached while looking for it\n",
        );
    }
    text
}
