//! Parses one execution of a log with vector clocks.

use std::fmt;
use std::ops::Range;
use std::rc::Rc;

use faultline_i18n::tr;
use faultline_model::text::shorten;

use crate::causality::{CausalOrder, Sorter};
use crate::clocks::{Clocks, MaskState};
use crate::executions::Execution;
use crate::pattern::Pattern;

/// The maximum number of events in an execution.
const MAX_EVENTS: usize = 1_000_000;
/// The maximum number of hosts. Each needs a lane in the diagram.
pub(crate) const MAX_HOSTS: usize = 1_000;
/// Parsing stops early once there are more malformed events than this, and more than one for every ten
/// valid events so far.
const MAX_MALFORMED: usize = 100;
/// Longer event descriptions are truncated.
const MAX_TEXT_BYTES: usize = 2_000;

/// An execution with consistent vector clocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    /// Host names in order of their first events.
    pub hosts: Vec<String>,
    /// The events in causal order. Concurrent events keep their file order.
    pub events: Vec<LogEvent>,
    /// The first line that the pattern skipped and the number of skipped lines, if there are any.
    pub skipped: Option<(u32, u32)>,
}

/// An event in a [`Log`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEvent {
    /// An index into [`Log::hosts`].
    pub host: u16,
    /// The 1-based line on which the event starts.
    pub line: u32,
    pub text: String,
    /// The text of the pattern's optional `tags` group. See [`TestRun`](crate::TestRun).
    pub tags: String,
    /// The events that this one received a message from, as indices into [`Log::events`].
    pub senders: Vec<u32>,
}

/// An event cited in an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRef {
    pub line: u32,
    pub host: String,
    pub text: String,
}

/// An error from parsing a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogError {
    /// The line of the error, if it concerns a single line.
    pub line: Option<u32>,
    /// The explanation, in complete sentences.
    pub message: String,
    /// The two events whose clocks contradict each other. Empty for other errors.
    pub conflict: Vec<EventRef>,
}

impl LogError {
    pub(crate) fn at_line(line: u32, message: String) -> LogError {
        LogError { line: Some(line), message, conflict: vec![] }
    }

    fn new(message: impl Into<String>) -> LogError {
        LogError { line: None, message: message.into(), conflict: vec![] }
    }
}

impl fmt::Display for LogError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => f.write_str(&tr!("Line {line}: {message}", message = self.message)),
            None => f.write_str(&self.message),
        }
    }
}

impl std::error::Error for LogError {}

/// A match of the line pattern.
#[derive(Clone, Debug)]
pub(crate) struct RawEvent {
    /// The host's ID in [`Clocks`].
    pub host: u32,
    pub clock: usize,
    pub line: u32,
    text: Range<usize>,
    tags: Range<usize>,
}

/// An incremental parser, so that the page can show progress. It masks the clocks with placeholders, matches
/// the line pattern, and then sorts the events.
pub struct LogParser {
    text: Rc<str>,
    /// The progress of the first phase, until it ends.
    mask_state: Option<MaskState>,
    masked: String,
    pub(crate) clocks: Clocks,
    pattern: Pattern,
    pub(crate) raw_events: Vec<RawEvent>,
    offset: usize,
    /// The number of lines in the file before `offset`.
    line_count: u32,
    skipped: Option<(u32, u32)>,
    /// The first malformed event's error, and the number of malformed events.
    malformed: Option<(LogError, usize)>,
    /// The progress of the last phase, once it starts.
    sorter: Option<Sorter>,
}

impl LogParser {
    /// Creates a parser for one execution.
    pub fn new(execution: &Execution, pattern: Pattern) -> LogParser {
        LogParser {
            text: execution.text.clone(),
            mask_state: Some(MaskState::default()),
            masked: String::new(),
            clocks: Clocks::default(),
            pattern,
            raw_events: vec![],
            offset: 0,
            line_count: execution.line_offset,
            skipped: None,
            malformed: None,
            sorter: None,
        }
    }

    /// Returns the progress as `(done, total)` in arbitrary units.
    pub fn progress(&self) -> (u32, u32) {
        let permille = |done: usize, total: usize| (done as f64 / total.max(1) as f64 * 1_000.0) as u32;
        let done = match (&self.mask_state, &self.sorter) {
            (Some(mask_state), _) => permille(mask_state.offset, self.text.len()),
            (None, None) => 1_000 + permille(self.offset, self.masked.len()),
            (None, Some(sorter)) => 2_000 + permille(sorter.processed(), self.raw_events.len()),
        };
        (done, 3_000)
    }

    /// Processes about `events` more events. Returns the result once parsing is complete.
    pub fn advance(&mut self, events: usize) -> Option<Result<Log, LogError>> {
        if let Some(mask_state) = &mut self.mask_state {
            if self.clocks.mask_next(&self.text, mask_state, events) {
                self.masked = std::mem::take(&mut mask_state.masked);
                self.mask_state = None;
            }
            return None;
        }
        if let Some(sorter) = &mut self.sorter {
            return match sorter.advance(&self.raw_events, &self.clocks, events) {
                Ok(false) => None,
                Ok(true) => self.sorter.take().map(|sorter| self.build_log(sorter.finish())),
                Err((first, second, message)) => Some(Err(self.contradiction(first, second, message))),
            };
        }
        for _ in 0..events {
            match self.parse_next() {
                Ok(true) => {}
                Ok(false) if self.raw_events.is_empty() || self.malformed_error(0).is_some() => {
                    return Some(Err(self.malformed_error(0).unwrap_or_else(|| self.no_events_error())));
                }
                Ok(false) => {
                    self.sorter = Some(Sorter::new(&self.raw_events, &self.clocks));
                    return None;
                }
                Err(error) => return Some(Err(error)),
            }
        }
        None
    }

    /// Runs to completion.
    pub fn finish(mut self) -> Result<Log, LogError> {
        loop {
            if let Some(log) = self.advance(usize::MAX) {
                return log;
            }
        }
    }

    /// Returns the first error if there are more than `limit` malformed events, and more than one for every
    /// ten valid events.
    fn malformed_error(&self, limit: usize) -> Option<LogError> {
        let (error, malformed) = self.malformed.as_ref()?;
        (*malformed > limit && malformed * 10 > self.raw_events.len()).then(|| error.clone())
    }

    /// Parses the next event. Returns `false` at the end of the text.
    fn parse_next(&mut self) -> Result<bool, LogError> {
        let captures = self.pattern.regex().captures_at(&self.masked, self.offset);
        let Some((whole, groups)) = captures.as_ref().and_then(|groups| Some((groups.get(0)?, groups)))
        else {
            self.skip(self.masked.len());
            return Ok(false);
        };
        let (start, end) = (whole.start(), whole.end());
        let group = |name: &str| groups.name(name).map_or(start..start, |group| group.range());
        let ranges = ["host", "clock", "event", "tags"].map(group);
        self.skip(start);
        let line = self.line_count + 1;
        match self.parse_event(ranges, line) {
            Ok(event) => self.raw_events.push(event),
            // Tolerate an occasional torn line.
            Err(error) => {
                let (_, malformed) = self.malformed.get_or_insert((error, 0));
                *malformed += 1;
                let (first, count) = self.skipped.unwrap_or((line, 0));
                self.skipped = Some((first, count + 1));
            }
        }
        if let Some(error) = self.malformed_error(MAX_MALFORMED) {
            return Err(error);
        }
        if self.raw_events.len() > MAX_EVENTS {
            return Err(LogError::new(tr!(
                "The log has more than {max} events. Split it into smaller files.",
                max = MAX_EVENTS
            )));
        }
        self.line_count += count_newlines(&self.masked[start..end]);
        // Always advance, even after an empty match.
        self.offset = if end > start { end } else { self.masked.ceil_char_boundary(end + 1) };
        Ok(self.offset < self.masked.len())
    }

    fn parse_event(
        &self,
        [host, clock, text, tags]: [Range<usize>; 4],
        line: u32,
    ) -> Result<RawEvent, LogError> {
        let (name, placeholder) = (&self.masked[host], &self.masked[clock]);
        if self.clocks.parse_placeholder(placeholder).is_none() {
            let excerpt: String = self.clocks.unmask(placeholder, &self.text).chars().take(60).collect();
            let message = tr!(
                "Expected a vector clock such as {example}, found “{text}”.",
                example = format!("{{{name:?}: 3}}"),
                text = excerpt
            );
            return Err(LogError::at_line(line, message));
        }
        match self.clocks.resolve(name, placeholder) {
            Some((host, clock)) => Ok(RawEvent { host, clock, line, text, tags }),
            None => Err(LogError::at_line(line, tr!("The clock has no entry for its own host, “{name}”."))),
        }
    }

    /// Advances past text that the pattern didn't match, counting its nonblank lines as skipped.
    fn skip(&mut self, to: usize) {
        let gap = &self.masked[self.offset..to];
        let mut number = self.line_count;
        for line in gap.split_inclusive('\n') {
            number += 1;
            if !line.trim().is_empty() {
                let (first, count) = self.skipped.unwrap_or((number, 0));
                self.skipped = Some((first, count + 1));
            }
        }
        self.line_count += count_newlines(gap);
        self.offset = to;
    }

    fn no_events_error(&self) -> LogError {
        LogError::new(match self.masked.trim().is_empty() {
            true => tr!("The log is empty."),
            false => {
                tr!("The line pattern doesn't match any events. Choose another pattern, or write your own.")
            }
        })
    }

    fn build_log(&self, sorted: CausalOrder) -> Result<Log, LogError> {
        let CausalOrder { order, mut senders } = sorted;
        let mut hosts: Vec<u32> = vec![];
        let mut host_index = vec![u16::MAX; self.clocks.names.len()];
        for event in &self.raw_events {
            if host_index[event.host as usize] == u16::MAX {
                host_index[event.host as usize] = hosts.len() as u16;
                hosts.push(event.host);
            }
            if hosts.len() > MAX_HOSTS {
                return Err(LogError::new(tr!(
                    "The log has more than {max} hosts, which is too many to draw.",
                    max = MAX_HOSTS
                )));
            }
        }
        let to_event = |&index: &u32| {
            let raw = &self.raw_events[index as usize];
            let senders = std::mem::take(&mut senders[index as usize]);
            LogEvent {
                host: host_index[raw.host as usize],
                line: raw.line,
                text: self.event_text(raw),
                tags: self.clocks.unmask(&self.masked[raw.tags.clone()], &self.text),
                senders,
            }
        };
        Ok(Log {
            events: order.iter().map(to_event).collect(),
            hosts: hosts.iter().map(|&host| self.clocks.names[host as usize].clone()).collect(),
            skipped: self.skipped,
        })
    }

    fn event_text(&self, raw: &RawEvent) -> String {
        shorten(&self.clocks.unmask(self.masked[raw.text.clone()].trim(), &self.text), MAX_TEXT_BYTES)
    }

    fn contradiction(&self, first: u32, second: u32, message: String) -> LogError {
        let event_ref = |event: u32| {
            let raw = &self.raw_events[event as usize];
            let host = self.clocks.names[raw.host as usize].clone();
            EventRef { line: raw.line, host, text: self.event_text(raw) }
        };
        let (first, second) = (event_ref(first.min(second)), event_ref(first.max(second)));
        let conflict = vec![first, second];
        LogError { line: None, message, conflict }
    }
}

fn count_newlines(text: &str) -> u32 {
    text.bytes().filter(|byte| *byte == b'\n').count() as u32
}
