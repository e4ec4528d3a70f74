//! Builds a first model from distributed traces.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use faultline_model::{Duration, Latency, Probability};
use faultline_trace::{Span, Trace};

use crate::file::{Call, Clients, Database, Int, Number, Period, Queue, Service, Text};
use crate::{FileError, System, SystemFile};

/// The guessed number of requests per second, over all entry points.
const RATE: f64 = 10.0;
/// The utilization that the guessed numbers of cores stay under at that rate.
const UTILIZATION: f64 = 0.5;
/// The number of times that one request can repeat a call in the model.
const MAX_REPEATS: u64 = 20;

/// A model, and what the traces couldn't tell. Its `Display` is a system file that starts with the guesses.
#[derive(Clone, Debug)]
pub struct Import {
    /// The model.
    pub system: System,
    /// A sentence for each guess.
    pub guesses: Vec<String>,
}

impl fmt::Display for Import {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "# Imported from traces. Check these guesses:")?;
        self.guesses.iter().try_for_each(|guess| writeln!(f, "# - {guess}"))?;
        f.write_str(&self.system.file.to_yaml())
    }
}

/// The totals over all visits to a component. Times are in nanoseconds.
#[derive(Default)]
struct Observed {
    is_database: bool,
    visits: u64,
    /// The number of visits that were the root of a trace.
    entries: u64,
    own_time: u128,
    calls: BTreeMap<String, ObservedCall>,
}

#[derive(Default)]
struct ObservedCall {
    count: u64,
    /// The sum of its start times within the caller's visits.
    offset: u128,
    /// The number of times that it began while an earlier call was in progress.
    overlaps: u64,
    is_async: bool,
}

/// One request to one component.
struct Visit {
    name: String,
    time: Range<u64>,
    /// The target, time and asynchrony of each call.
    calls: Vec<(String, Range<u64>, bool)>,
}

/// Derives services, databases, queues, calls and service times from traces.
///
/// # Errors
///
/// Fails if there are no spans, or the model exceeds a limit of [`System`].
pub fn import(traces: &[Trace]) -> Result<Import, FileError> {
    let (mut observed, mut names) = (BTreeMap::new(), Names::default());
    traces.iter().for_each(|trace| observe(trace, &mut observed, &mut names));
    let requests: u64 = observed.values().map(|component: &Observed| component.entries).sum();
    let mut builder = Builder {
        observed: &observed,
        requests,
        names,
        file: SystemFile::default(),
        guesses: vec![],
        done: BTreeSet::new(),
    };
    for (name, component) in observed.iter().filter(|(_, component)| component.entries > 0) {
        let rate = Some(Number(RATE * component.entries as f64 / requests as f64));
        let call = Call { to: name.clone(), timeout: Some(Period(Duration::secs(30))), ..Call::default() };
        let clients = Clients { rate, calls: vec![call], ..Clients::default() };
        builder.file.clients.insert(builder.names.get(name, "-users"), clients);
        builder.add(&mut vec![name]);
    }
    let mut guesses = vec![
        format!(
            "Traffic is {RATE} reads a second with a 30 s timeout. Sampled traces don't show the real rate."
        ),
        format!(
            "Each component is one machine, with enough cores to be at most {}% busy.",
            100.0 * UTILIZATION
        ),
        "A span's own time is all spent on a core, and is exponential with the observed mean.".to_owned(),
        "Threads don't block, queues are unbounded, and calls have no timeouts or retries.".to_owned(),
    ];
    guesses.append(&mut builder.guesses);
    Ok(Import { system: System::new(builder.file)?, guesses })
}

/// The component name of everything seen or generated so far. No two things share one.
#[derive(Default)]
struct Names {
    by_origin: BTreeMap<(String, &'static str), String>,
    /// The number of things that wanted each name.
    claims: BTreeMap<String, u32>,
}

impl Names {
    /// Returns the name for any text, or with a `suffix`, for a component that is generated to go with it.
    fn get(&mut self, text: &str, suffix: &'static str) -> String {
        let unique = || {
            let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
            let stem = words.collect::<Vec<_>>().join("-").to_ascii_lowercase();
            let prefix = if stem.starts_with(|c: char| c.is_ascii_lowercase()) { "" } else { "s" };
            let wanted = prefix.chars().chain(stem.chars()).take(26).collect::<String>() + suffix;
            let mut name = wanted.clone();
            while self.claims.contains_key(&name) {
                let count = self.claims.entry(wanted.clone()).and_modify(|count| *count += 1).or_default();
                let number = format!("-{count}");
                name = wanted.chars().take(32 - number.len()).chain(number.chars()).collect();
            }
            self.claims.insert(name.clone(), 1);
            name
        };
        self.by_origin.entry((text.to_lowercase(), suffix)).or_insert_with(unique).clone()
    }
}

/// Returns the name of an uninstrumented target of a span, and whether it's a database.
fn external_target(span: &Span) -> Option<(&str, bool)> {
    let attribute = |keys: &[&str]| span.attributes.iter().find(|(key, _)| keys.contains(&key.as_str()));
    let database = attribute(&["db.system", "db.system.name", "db.type"]);
    let (_, name) = database.or_else(|| attribute(&["peer.service"]).filter(|_| span.kind == "client"))?;
    (!name.eq_ignore_ascii_case(&span.service)).then_some((name, database.is_some()))
}

fn observe(trace: &Trace, observed: &mut BTreeMap<String, Observed>, names: &mut Names) {
    let time = |span: &Span| span.start..span.start.saturating_add(span.duration);
    let mut visits: Vec<Visit> = vec![];
    // The current span's ancestors, each with the index of the visit that it belongs to.
    let mut ancestors: Vec<(&Span, usize)> = vec![];
    for (index, span) in trace.spans.iter().enumerate() {
        ancestors.truncate(span.depth.into());
        let name = names.get(&span.service, "");
        let visit = match ancestors.last() {
            Some(&(_, visit)) if visits[visit].name == name => visit,
            parent => {
                match parent {
                    Some(&(parent, visit)) => {
                        // The caller's own span includes the network, and is on the caller's clock.
                        let waited =
                            if matches!(&*parent.kind, "client" | "producer") { parent } else { span };
                        visits[visit].calls.push((name.clone(), time(waited), span.kind == "consumer"));
                    }
                    None => observed.entry(name.clone()).or_default().entries += 1,
                }
                visits.push(Visit { name, time: time(span), calls: vec![] });
                visits.len() - 1
            }
        };
        let is_leaf = trace.spans.get(index + 1).is_none_or(|next| next.depth <= span.depth);
        if let Some((target, is_database)) = external_target(span).filter(|_| is_leaf) {
            let name = names.get(target, "");
            observed.entry(name.clone()).or_default().is_database |= is_database;
            visits[visit].calls.push((name.clone(), time(span), false));
            visits.push(Visit { name, time: time(span), calls: vec![] });
        }
        ancestors.push((span, visit));
    }
    for Visit { name, time, mut calls } in visits {
        let component = observed.entry(name).or_default();
        calls.sort_by_key(|(_, time, _)| time.start);
        let (mut own_time, mut busy_until) = (0, time.start);
        for (target, during, is_async) in calls {
            let call = component.calls.entry(target).or_default();
            call.count += 1;
            call.offset += u128::from(during.start.saturating_sub(time.start));
            call.overlaps += u64::from(during.start < busy_until && busy_until > time.start);
            call.is_async |= is_async;
            own_time += during.start.min(time.end).saturating_sub(busy_until);
            busy_until = busy_until.max(during.end);
        }
        component.visits += 1;
        component.own_time += u128::from(own_time + time.end.saturating_sub(busy_until));
    }
}

struct Builder<'a> {
    observed: &'a BTreeMap<String, Observed>,
    /// The number of root spans.
    requests: u64,
    names: Names,
    file: SystemFile,
    guesses: Vec<String>,
    done: BTreeSet<&'a String>,
}

impl<'a> Builder<'a> {
    /// Adds the last component of a chain of calls, and everything that it calls.
    fn add(&mut self, chain: &mut Vec<&'a String>) {
        let name = chain[chain.len() - 1];
        // A longer chain has too many components for a system anyway.
        if chain.len() > 101 || !self.done.insert(name) {
            return;
        }
        let component = &self.observed[name];
        let mean =
            Duration((component.own_time / u128::from(component.visits) / 1_000) as u64).min(Latency::MAX);
        let load = RATE * component.visits as f64 / self.requests as f64 * mean.0 as f64 / 1e6;
        let (time, cores) =
            (Text(Latency::Exponential(mean)), Int(((load / UTILIZATION) as u32).min(999) + 1));
        if component.is_database && component.calls.is_empty() {
            self.file.databases.insert(name.clone(), Database { time, cores, ..Database::default() });
            return;
        }
        let mut observed: Vec<_> = component.calls.iter().collect();
        observed.sort_by_key(|(_, call)| call.offset / u128::from(call.count));
        let mut calls = vec![];
        for (target, call) in observed {
            if chain.contains(&target) {
                self.guesses.push(format!(
                    "The call from {name} back to {target} is left out, since it forms a cycle."
                ));
                continue;
            }
            chain.push(target);
            self.add(chain);
            chain.pop();
            let to = if call.is_async { self.add_queue(target) } else { target.clone() };
            if call.count > MAX_REPEATS * component.visits {
                self.guesses.push(format!(
                    "{name} calls {target} more than {MAX_REPEATS} times a request; the rest are left out."
                ));
            }
            // A mean of 2.5 calls a request becomes two calls, and a third that half of the requests make.
            for repeat in 0..call.count.div_ceil(component.visits).min(MAX_REPEATS) {
                let ppm =
                    (1_000_000 * (call.count - repeat * component.visits) / component.visits).min(1_000_000);
                let parallel = !calls.is_empty() && 2 * call.overlaps >= call.count;
                calls.push(Call {
                    to: to.clone(),
                    parallel,
                    share: Text(Probability(ppm as u32)),
                    ..Call::default()
                });
            }
        }
        self.file.services.insert(name.clone(), Service { time, cores, calls, ..Service::default() });
    }

    fn add_queue(&mut self, consumer: &str) -> String {
        let (name, calls) =
            (self.names.get(consumer, "-queue"), vec![Call { to: consumer.to_owned(), ..Call::default() }]);
        if self.file.queues.insert(name.clone(), Queue { calls, ..Queue::default() }).is_none() {
            self.guesses.push(format!("{name} has the default workers and redelivery timeout."));
        }
        name
    }
}
