//! A log with vector clocks, event by event.

use std::fmt;
use std::ops::Range;
use std::rc::Rc;

use crate::clocks::{Clocks, Folding};
use crate::expression::Expression;
use crate::order::{Arranged, Arranging};

/// The most events of a log.
const MAX_EVENTS: usize = 1_000_000;
/// The most hosts: each has a lane.
const MAX_HOSTS: usize = 1_000;
/// How many unreadable events are passed over before a log is given up half-way.
const MAX_TORN: usize = 100;
/// The longest text of an event that is kept, bytes.
const MAX_TEXT: usize = 2_000;

/// A log whose clocks agree with each other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    /// Who wrote it, in the order of their first events.
    pub hosts: Vec<String>,
    /// The events, each behind all that happened before it, and else as they stand in the text.
    pub events: Vec<Logged>,
    /// The first line that the expression did not read, if there is one, and how many there are.
    pub left_out: Option<(u32, u32)>,
}

/// One event of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logged {
    /// Whose it is, a place in [`Log::hosts`].
    pub host: u16,
    /// The line on which it begins, from 1.
    pub line: u32,
    pub text: String,
    /// The events of other hosts that it is the first of its host to know of, places in [`Log::events`]; those that
    /// follow from one of them are not among them.
    pub heard: Vec<u32>,
}

/// An event as a message names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    pub line: u32,
    pub host: String,
    pub text: String,
}

/// Why a text is no log that can be drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogError {
    /// The line where it is seen, if it is seen at one.
    pub line: Option<u32>,
    /// What is wrong and what would be right, in whole sentences.
    pub why: String,
    /// The two events that contradict each other, if that is what is wrong.
    pub places: Vec<Place>,
}

impl LogError {
    pub(crate) fn at(line: u32, why: String) -> LogError {
        LogError { line: Some(line), why, places: vec![] }
    }

    fn whole(why: impl Into<String>) -> LogError {
        LogError { line: None, why: why.into(), places: vec![] }
    }
}

impl fmt::Display for LogError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "Line {line}: {}", self.why),
            None => f.write_str(&self.why),
        }
    }
}

impl std::error::Error for LogError {}

/// An event as the expression has found it.
#[derive(Clone, Debug)]
pub(crate) struct Found {
    /// Whose it is, by the name's number among the clocks.
    pub host: u32,
    pub clock: usize,
    pub line: u32,
    text: Range<usize>,
}

/// A text that is being read, piece by piece, so that whoever waits for it can be told how far it is.
pub struct Reading {
    text: Rc<str>,
    /// The text without its clocks, which are read first.
    folding: Option<Folding>,
    folded: String,
    pub(crate) clocks: Clocks,
    expression: Expression,
    pub(crate) found: Vec<Found>,
    at: usize,
    /// How many lines lie before `at`.
    lines: u32,
    left_out: Option<(u32, u32)>,
    /// What is wrong with the first event that cannot be read, and how many cannot be.
    torn: Option<(LogError, usize)>,
    /// At last what was found is put into its order.
    arranging: Option<Arranging>,
}

impl Reading {
    /// Begins to read a text.
    pub fn new(text: Rc<str>, expression: Expression) -> Reading {
        Reading {
            text,
            folding: Some(Folding::default()),
            folded: String::new(),
            clocks: Clocks::default(),
            expression,
            found: vec![],
            at: 0,
            lines: 0,
            left_out: None,
            torn: None,
            arranging: None,
        }
    }

    /// How far it is, and of how much.
    pub fn progress(&self) -> (u32, u32) {
        let share = |done: usize, all: usize| (done as f64 / all.max(1) as f64 * 1_000.0) as u32;
        let done = match (&self.folding, &self.arranging) {
            (Some(folding), _) => share(folding.at, self.text.len()),
            (None, None) => 1_000 + share(self.at, self.folded.len()),
            (None, Some(arranging)) => 2_000 + share(arranging.followed(), self.found.len()),
        };
        (done, 3_000)
    }

    /// Goes on by about that many events; the log once all is read.
    pub fn go(&mut self, events: usize) -> Option<Result<Log, LogError>> {
        if let Some(folding) = &mut self.folding {
            if self.clocks.fold_on(&self.text, folding, events) {
                self.folded = std::mem::take(&mut folding.folded);
                self.folding = None;
            }
            return None;
        }
        if let Some(arranging) = &mut self.arranging {
            return match arranging.go(&self.found, &self.clocks, events) {
                Ok(false) => None,
                Ok(true) => self.arranging.take().map(|arranging| self.finish(arranging.done())),
                Err((first, second, why)) => Some(Err(self.contradiction(first, second, why))),
            };
        }
        for _ in 0..events {
            match self.next() {
                Ok(true) => {}
                Ok(false) if self.found.is_empty() || self.too_much_torn(0).is_some() => {
                    return Some(Err(self.too_much_torn(0).unwrap_or_else(|| self.nothing())));
                }
                Ok(false) => {
                    self.arranging = Some(Arranging::new(&self.found, &self.clocks));
                    return None;
                }
                Err(error) => return Some(Err(error)),
            }
        }
        None
    }

    /// Reads all at once.
    pub fn finish_at_once(mut self) -> Result<Log, LogError> {
        loop {
            if let Some(log) = self.go(usize::MAX) {
                return log;
            }
        }
    }

    /// What is wrong with the first event that cannot be read, if more than `most` cannot be, and more than one in ten.
    fn too_much_torn(&self, most: usize) -> Option<LogError> {
        let (error, torn) = self.torn.as_ref()?;
        (*torn > most && torn * 10 > self.found.len()).then(|| error.clone())
    }

    /// The next event; false when there is none.
    fn next(&mut self) -> Result<bool, LogError> {
        let found = self.expression.regex().captures_at(&self.folded, self.at);
        let Some((whole, parts)) = found.as_ref().and_then(|found| Some((found.get(0)?, found))) else {
            self.skip(self.folded.len());
            return Ok(false);
        };
        let (start, end) = (whole.start(), whole.end());
        let part = |name: &str| parts.name(name).map_or(start..start, |part| part.range());
        let (host, clock, text) = (part("host"), part("clock"), part("event"));
        self.skip(start);
        let line = self.lines + 1;
        match self.event(host, clock, text, line) {
            Ok(event) => self.found.push(event),
            // A torn line is no reason to read none.
            Err(error) => {
                let (_, torn) = self.torn.get_or_insert((error, 0));
                *torn += 1;
                let (first, count) = self.left_out.unwrap_or((line, 0));
                self.left_out = Some((first, count + 1));
            }
        }
        if let Some(error) = self.too_much_torn(MAX_TORN) {
            return Err(error);
        }
        if self.found.len() > MAX_EVENTS {
            return Err(LogError::whole(format!(
                "The log has more than {MAX_EVENTS} events. Cut it into parts."
            )));
        }
        self.lines += newlines(&self.folded[start..end]);
        // An expression that matches nothing at all must not stand still.
        self.at = if end > start { end } else { next_letter(&self.folded, end) };
        Ok(self.at < self.folded.len())
    }

    fn event(
        &self,
        host: Range<usize>,
        clock: Range<usize>,
        text: Range<usize>,
        line: u32,
    ) -> Result<Found, LogError> {
        let (name, vector) = (&self.folded[host], &self.folded[clock]);
        if self.clocks.marked(vector).is_none() {
            let seen: String = self.clocks.unfold(vector, &self.text).chars().take(60).collect();
            let why =
                format!("“{seen}” is no vector clock. It is written like {{\"{name}\": 3, \"other\": 1}}.");
            return Err(LogError::at(line, why));
        }
        match self.clocks.own(name, vector) {
            Some((host, clock)) => Ok(Found { host, clock, line, text }),
            None => Err(LogError::at(line, format!("The clock does not count “{name}”, whose event it is."))),
        }
    }

    /// Passes over what no event was found in.
    fn skip(&mut self, to: usize) {
        let gap = &self.folded[self.at..to];
        let mut number = self.lines;
        for line in gap.split_inclusive('\n') {
            number += 1;
            // What a clock is folded into is no letter of the text; a lone end of a line is no line.
            if !line.trim().is_empty() {
                let (first, count) = self.left_out.unwrap_or((number, 0));
                self.left_out = Some((first, count + 1));
            }
        }
        self.lines += newlines(gap);
        self.at = to;
    }

    fn nothing(&self) -> LogError {
        LogError::whole(match self.folded.trim().is_empty() {
            true => "There is nothing in it. A log has a line or two for each event, with a vector clock.",
            false => {
                "The expression finds no event in it. Each needs a vector clock, such as {\"a\": 2, \"b\": 1}. Choose another \
                 expression, or write your own."
            }
        })
    }

    fn finish(&self, arranged: Arranged) -> Result<Log, LogError> {
        let Arranged { order, mut heard } = arranged;
        let mut hosts: Vec<u32> = vec![];
        let mut place = vec![u16::MAX; self.clocks.names.len()];
        for event in &self.found {
            if place[event.host as usize] == u16::MAX {
                place[event.host as usize] = hosts.len() as u16;
                hosts.push(event.host);
            }
            if hosts.len() > MAX_HOSTS {
                return Err(LogError::whole(format!(
                    "More than {MAX_HOSTS} hosts wrote it: too many to be drawn."
                )));
            }
        }
        let logged = |&index: &u32| {
            let found = &self.found[index as usize];
            let heard = std::mem::take(&mut heard[index as usize]);
            Logged { host: place[found.host as usize], line: found.line, text: self.text_of(found), heard }
        };
        Ok(Log {
            events: order.iter().map(logged).collect(),
            hosts: hosts.iter().map(|&host| self.clocks.names[host as usize].clone()).collect(),
            left_out: self.left_out,
        })
    }

    fn text_of(&self, found: &Found) -> String {
        let mut text = self.clocks.unfold(self.folded[found.text.clone()].trim(), &self.text);
        if text.len() > MAX_TEXT {
            let end = (0..=MAX_TEXT).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(0);
            text.truncate(end);
            text.push('…');
        }
        text
    }

    fn contradiction(&self, first: u32, second: u32, why: String) -> LogError {
        let place = |event: u32| {
            let found = &self.found[event as usize];
            let host = self.clocks.names[found.host as usize].clone();
            Place { line: found.line, host, text: self.text_of(found) }
        };
        let (first, second) = (place(first.min(second)), place(first.max(second)));
        let places = vec![first, second];
        LogError { line: None, why, places }
    }
}

fn newlines(text: &str) -> u32 {
    text.bytes().filter(|byte| *byte == b'\n').count() as u32
}

fn next_letter(text: &str, at: usize) -> usize {
    (at + 1..=text.len()).find(|next| text.is_char_boundary(*next)).unwrap_or(text.len() + 1).min(text.len())
}
