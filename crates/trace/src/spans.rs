//! Distributed traces, arranged as trees of spans for a waterfall chart.

mod json;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

use faultline_i18n::tr;
use serde_json::Value;

/// The maximum number of spans in a file.
const MAX_SPANS: usize = 200_000;

/// A timed unit of work within a request. Times are in nanoseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Span {
    pub id: String,
    /// The name of the service, such as "checkout".
    pub service: String,
    /// The name of the operation, such as "POST /orders".
    pub name: String,
    /// "client", "server", "producer", "consumer" or "internal". Empty if unspecified.
    pub kind: String,
    /// The start time, relative to the start of the trace.
    pub start: u64,
    pub duration: u64,
    /// The number of ancestors.
    pub depth: u16,
    pub failed: bool,
    /// How long before its parent the span appears to start, which indicates clock skew. Usually zero.
    pub skew: u64,
    /// The span's attributes or tags, as `(key, value)` pairs.
    pub attributes: Vec<(String, String)>,
    /// The attributes of the process that reported the span.
    pub resource: Rc<[(String, String)]>,
    /// Events, logs or annotations, with times relative to the start of the trace.
    pub events: Vec<(u64, String)>,
}

/// All the spans of one request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    pub id: String,
    /// The time from the earliest start to the latest end, in nanoseconds.
    pub duration: u64,
    /// The spans in depth-first order, with siblings sorted by start time.
    pub spans: Vec<Span>,
}

impl Trace {
    /// Returns at most five evenly spaced, round times for an axis, starting at zero.
    pub fn ticks(&self) -> Vec<u64> {
        let mut steps = (0..19).flat_map(|exponent| [1, 2, 5].map(|digit| digit * 10u64.pow(exponent)));
        let step = steps.find(|step| self.duration / step < 5).unwrap_or(u64::MAX);
        (0..=self.duration / step).map(|index| index * step).collect()
    }
}

/// An error from [`parse_traces`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SpanError {
    InvalidJson {
        line: usize,
        column: usize,
    },
    Truncated,
    NoSpans,
    /// The span with this 1-based number lacks a required field.
    MissingField(usize, &'static str),
    TooManySpans,
}

impl fmt::Display for SpanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            SpanError::InvalidJson { line, column } => {
                tr!("This looks like a trace, but its JSON is invalid at line {line}, column {column}.")
            }
            SpanError::Truncated => tr!("This looks like a trace, but its JSON is truncated.").to_owned(),
            SpanError::NoSpans => tr!("This looks like a trace export, but it has no spans.").to_owned(),
            SpanError::MissingField(number, field) => tr!("Span {number} has no {field}."),
            SpanError::TooManySpans => {
                tr!("The file has more than {max} spans. Export fewer traces.", max = MAX_SPANS)
            }
        })
    }
}

impl std::error::Error for SpanError {}

/// A span with absolute times that hasn't been placed in its tree yet.
struct RawSpan {
    trace_id: String,
    parent_id: String,
    /// Zipkin allows spans without a timestamp.
    has_start: bool,
    span: Span,
}

/// Parses OTLP, Jaeger or Zipkin JSON, either one document or one per line. Returns the longest trace first.
///
/// # Errors
///
/// Fails if the text isn't valid JSON, has no spans or too many, or has a span without an ID or times.
pub fn parse_traces(text: &str) -> Result<Vec<Trace>, SpanError> {
    let mut spans = vec![];
    for document in
        serde_json::Deserializer::from_str(text.trim_start_matches('\u{feff}')).into_iter::<Value>()
    {
        let document = document.map_err(|error| match error.is_eof() {
            true => SpanError::Truncated,
            false => SpanError::InvalidJson { line: error.line(), column: error.column() },
        })?;
        json::collect(&document, &mut spans)?;
    }
    if spans.is_empty() {
        return Err(SpanError::NoSpans);
    }
    let mut by_trace: BTreeMap<String, Vec<RawSpan>> = BTreeMap::new();
    for raw in spans {
        by_trace.entry(raw.trace_id.clone()).or_default().push(raw);
    }
    let mut traces: Vec<Trace> = by_trace.into_iter().map(|(id, spans)| build_trace(id, spans)).collect();
    traces.sort_by_key(|trace| Reverse(trace.duration));
    Ok(traces)
}

/// Returns the index of each span's parent.
///
/// In Zipkin, the client and server sides of a call share one ID. The server side becomes a child of the
/// client side, and spans that name the ID as their parent attach to the side in their own service.
fn find_parents(spans: &[RawSpan]) -> Vec<Option<usize>> {
    let mut by_id: BTreeMap<&str, usize> = BTreeMap::new();
    let mut by_service: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    let mut callers: BTreeMap<&str, usize> = BTreeMap::new();
    for (index, RawSpan { span, .. }) in spans.iter().enumerate() {
        if span.kind == "server" {
            by_id.insert(&span.id, index);
            by_service.insert((&span.id, &span.service), index);
        } else {
            by_id.entry(&span.id).or_insert(index);
            by_service.entry((&span.id, &span.service)).or_insert(index);
            callers.entry(&span.id).or_insert(index);
        }
    }
    let parent = |RawSpan { span, parent_id, .. }: &RawSpan| {
        let caller = callers.get(span.id.as_str()).filter(|_| span.kind == "server");
        let named =
            by_service.get(&(parent_id.as_str(), span.service.as_str())).or(by_id.get(parent_id.as_str()));
        caller.or(named.filter(|_| *parent_id != span.id)).copied()
    };
    spans.iter().map(parent).collect()
}

fn build_trace(id: String, mut raw: Vec<RawSpan>) -> Trace {
    raw.sort_by_key(|raw| (!raw.has_start, raw.span.start, Reverse(raw.span.duration)));
    let origin = raw.first().map_or(0, |first| first.span.start);
    let parents = find_parents(&raw);
    let mut children = vec![vec![]; raw.len()];
    for (index, parent) in parents.iter().enumerate() {
        children[parent.unwrap_or(index)].push(index);
    }
    // Spans whose parents form a cycle aren't reachable from a root, so they become roots at the end.
    let roots = (0..raw.len()).filter(|&index| parents[index].is_none()).chain(0..raw.len());
    let mut stack: Vec<(usize, Option<usize>)> = roots.rev().map(|index| (index, None)).collect();
    let mut unvisited: Vec<Option<RawSpan>> = raw.into_iter().map(Some).collect();
    let mut spans: Vec<Span> = vec![];
    while let Some((index, parent)) = stack.pop() {
        let Some(RawSpan { mut span, has_start, .. }) = unvisited[index].take() else { continue };
        let parent = parent.map(|parent| &spans[parent]);
        let parent_start = parent.map_or(0, |parent| parent.start);
        span.start = if has_start { span.start - origin } else { parent_start };
        span.skew = parent_start.saturating_sub(span.start);
        span.depth = parent.map_or(0, |parent| parent.depth.saturating_add(1));
        span.events.iter_mut().for_each(|(time, _)| *time = time.saturating_sub(origin));
        stack.extend(children[index].iter().rev().map(|&child| (child, Some(spans.len()))));
        spans.push(span);
    }
    let duration = spans.iter().map(|span| span.start.saturating_add(span.duration)).max().unwrap_or(0);
    Trace { id, duration, spans }
}
