//! The entries of a recorded history, from whatever text a run leaves behind: maps in EDN, as in Jepsen's
//! `history.edn`, or lines in which an operation stands somewhere, as in `history.txt` and `jepsen.log`.

use std::borrow::Cow;

use clojure_reader::edn::{self, Edn};
use clojure_reader::error::{Code, Error};

use super::error::{HistoryError, Trouble, shorten};
use crate::spec::Word;

/// The longest entry, in bytes: reading a longer one would take more memory than it is worth.
const MAX_ENTRY: usize = 1 << 20;
const EXAMPLE: &str = "`{:process 3, :type :invoke, :f :write, :value 4}`";

/// What an entry says of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl Kind {
    fn named(name: &str) -> Option<Kind> {
        Some(match name {
            "invoke" => Kind::Invoke,
            "ok" => Kind::Ok,
            "fail" => Kind::Fail,
            "info" => Kind::Info,
            _ => return None,
        })
    }

    pub fn name(self) -> &'static str {
        match self {
            Kind::Invoke => ":invoke",
            Kind::Ok => ":ok",
            Kind::Fail => ":fail",
            Kind::Info => ":info",
        }
    }

    /// Whether it says what was asked or answered; the value of a failure or of an unknown outcome says nothing.
    pub fn is_known(self) -> bool {
        matches!(self, Kind::Invoke | Kind::Ok)
    }
}

/// What a client asked, or what became of it.
#[derive(Clone, Debug)]
pub(crate) struct Entry<'a> {
    /// Empty if the entry does not say it.
    pub process: Word,
    pub kind: Kind,
    /// Its `:f`; empty if there is none.
    pub function: Cow<'a, str>,
    pub key: Option<Edn<'a>>,
    pub value: Edn<'a>,
    pub line: u32,
}

impl Entry<'_> {
    pub fn wrong(&self, text: impl Into<String>) -> HistoryError {
        entry_error(self.line, text)
    }
}

fn entry_error(line: u32, text: impl Into<String>) -> HistoryError {
    HistoryError { line: Some(line), trouble: Trouble::Entry(text.into()) }
}

/// What takes the entries, one by one; it may refuse one, and with it the history.
type Take<'t, 'a> = &'t mut dyn FnMut(Entry<'a>) -> Result<(), HistoryError>;

/// Hands over every entry of a client, in the order of the text. Those of the nemesis are none.
pub(crate) fn read<'a>(text: &'a str, take: Take<'_, 'a>) -> Result<(), HistoryError> {
    let text = text.trim_start_matches('\u{feff}');
    if text.trim_start_matches(|c: char| c == ',' || c.is_whitespace()).starts_with(['{', '[', '(', '#', ';'])
    {
        maps(text, take)
    } else {
        (1u32..)
            .zip(text.lines())
            .try_for_each(|(line, text)| entry_of_line(text, line)?.map_or(Ok(()), &mut *take))
    }
}

// Maps

struct Place<'a> {
    rest: &'a str,
    line: u32,
}

impl<'a> Place<'a> {
    fn advance(&mut self, rest: &'a str) {
        let read = &self.rest.as_bytes()[..self.rest.len() - rest.len()];
        self.line += read.iter().filter(|&&byte| byte == b'\n').count() as u32;
        self.rest = rest;
    }

    /// Goes to where the next value, or a closing bracket, stands.
    fn skip_blanks(&mut self) {
        loop {
            self.advance(self.rest.trim_start_matches(|c: char| c == ',' || c.is_whitespace()));
            if !self.rest.starts_with(';') {
                return;
            }
            self.advance(&self.rest[self.rest.find('\n').unwrap_or(self.rest.len())..]);
        }
    }

    fn value(&mut self) -> Result<Edn<'a>, HistoryError> {
        let window = &self.rest[..self.rest.floor_char_boundary(MAX_ENTRY)];
        let (value, rest) = edn::read(window).map_err(|error| self.error(&error, window.len()))?;
        self.advance(&self.rest[window.len() - rest.len()..]);
        Ok(value)
    }

    /// The library's error, with the line in the whole text and what would be right.
    fn error(&self, error: &Error, looked_at: usize) -> HistoryError {
        // The library begins a line at a lone carriage return, too: its count is not that of the rest.
        let mut at = Place { ..*self };
        at.advance(self.rest.get(error.ptr.unwrap_or(0)..).unwrap_or_default());
        let mut line = at.line;
        let text = match error.code {
            Code::UnexpectedEOF => {
                line = self.line;
                let more = if looked_at < self.rest.len() { " within 1 MiB" } else { "" };
                format!("what opens here is never closed{more}: close it, or remove it if the file was cut")
            }
            Code::UnmatchedDelimiter(found) => {
                format!("`{found}` closes nothing that is open here: check the brackets")
            }
            Code::HashMapDuplicateKey => {
                format!("a map has the same key twice: end it with `}}`, as in {EXAMPLE}")
            }
            Code::SetDuplicateKey => "a set has the same member twice: remove one".to_owned(),
            Code::InvalidEscape => {
                r#"a text has an escape that there is not: use \n, \t, \r, \" or \\"#.to_owned()
            }
            _ => {
                let found = at
                    .rest
                    .split(|c: char| c.is_whitespace() || ")]},;".contains(c))
                    .next()
                    .unwrap_or_default();
                format!("`{}` is no value: use a number, a text in quotes, a :keyword or nil", shorten(found))
            }
        };
        HistoryError { line: Some(line), trouble: Trouble::Edn(text) }
    }

    /// Whether its line is an entry of the nemesis that is no EDN: whatever is written there does not count.
    fn is_strange(&self) -> bool {
        // All entries may stand in one line: no more of it is looked at for each.
        let near = &self.rest[..self.rest.floor_char_boundary(4096)];
        let line = near.lines().next().unwrap_or_default();
        let broken = |line| edn::read(line).is_err_and(|error| error.code != Code::UnexpectedEOF);
        line.contains(":process :nemesis") && broken(line)
    }
}

/// Maps, whether they stand alone or in one vector or list.
fn maps<'a>(text: &'a str, take: Take<'_, 'a>) -> Result<(), HistoryError> {
    let mut place = Place { rest: text, line: 1 };
    let (mut close, mut first) = (None, true);
    loop {
        place.skip_blanks();
        let line = place.line;
        match (place.rest.chars().next(), close) {
            (None, None) => return Ok(()),
            (None, Some(close)) => {
                return Err(entry_error(
                    line,
                    format!("the history ends before its `{close}`: add it, or the rest"),
                ));
            }
            (Some(open @ ('[' | '(')), None) if first => {
                place.advance(&place.rest[1..]);
                close = Some(if open == '[' { ']' } else { ')' });
            }
            (Some(found), Some(expected)) if found == expected => {
                place.advance(&place.rest[1..]);
                place.skip_blanks();
                let more = "something follows the end of the history: remove it";
                return if place.rest.is_empty() { Ok(()) } else { Err(entry_error(place.line, more)) };
            }
            (Some(_), _) if place.is_strange() => {
                place.advance(&place.rest[place.rest.find('\n').unwrap_or(place.rest.len())..]);
            }
            (Some(_), _) => entry_of_value(place.value()?, line)?.map_or(Ok(()), &mut *take)?,
        }
        first = false;
    }
}

fn entry_of_value(value: Edn<'_>, line: u32) -> Result<Option<Entry<'_>>, HistoryError> {
    let mut value = value;
    loop {
        match &mut value {
            // A tag says of what type the value is, such as `#jepsen.history.Op{…}`.
            Edn::Tagged(_, inner) => value = std::mem::replace(&mut **inner, Edn::Nil),
            Edn::Map(map) => {
                let mut get = |name: &'static str| map.remove(&Edn::Key(Cow::Borrowed(name)));
                let process = get("process");
                if process.as_ref().is_some_and(is_nemesis) {
                    return Ok(None);
                }
                let process = process.as_ref().and_then(word).unwrap_or_default();
                let kind = get("type")
                    .as_ref()
                    .and_then(word)
                    .and_then(|kind| Kind::named(kind.trim_start_matches(':')));
                let kind = kind.ok_or_else(|| {
                    entry_error(line, "the entry needs a :type: :invoke, :ok, :fail or :info")
                })?;
                let function = match &get("f") {
                    Some(Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name)) => Cow::Owned(name.to_string()),
                    _ => Cow::Borrowed(""),
                };
                let (key, value) = (get("key"), get("value").unwrap_or(Edn::Nil));
                return Ok(Some(Entry { process, kind, function, key, value, line }));
            }
            other => {
                let found = shorten(&other.to_string());
                return Err(entry_error(
                    line,
                    format!("`{found}` stands where a map should, such as {EXAMPLE}"),
                ));
            }
        }
    }
}

fn is_nemesis(process: &Edn<'_>) -> bool {
    matches!(process, Edn::Key(_) | Edn::Str(_) | Edn::Symbol(_))
        && word(process).is_some_and(|name| name.trim_start_matches(':') == "nemesis")
}

/// A value as a word; `None` for nil. A number and a text with the same digits are the same word.
pub(crate) fn word(value: &Edn<'_>) -> Option<Word> {
    match value {
        Edn::Nil => None,
        Edn::Str(text) | Edn::Symbol(text) => Some(Word::from(&**text)),
        other => Some(other.to_string().into()),
    }
}

/// The members of a vector or a list.
pub(crate) fn sequence<'v, 'a>(value: &'v Edn<'a>) -> Option<&'v [Edn<'a>]> {
    match value {
        Edn::Vector(members) | Edn::List(members) => Some(members),
        _ => None,
    }
}

// Lines

/// The operation that stands in a line, behind whatever a logger writes before it: a process's number, what
/// became of it, the function and its value. All other lines are a log's own.
fn entry_of_line(text: &str, line: u32) -> Result<Option<Entry<'_>>, HistoryError> {
    let wrong = || HistoryError { line: Some(line), trouble: Trouble::Line(shorten(text)) };
    let Some((process, after)) = operation_in(text) else { return Ok(None) };
    let word = |text: &str| text.find(char::is_whitespace).unwrap_or(text.len());
    let (kind, rest) = after.split_at(word(after));
    let (function, rest) = rest.trim_start().split_at(word(rest.trim_start()));
    let function = function.strip_prefix(':').filter(|name| !name.is_empty());
    let (kind, function) = match (Kind::named(&kind[1..]), function) {
        (Some(kind), Some(function)) => (kind, function),
        // A number before some keyword, in what a logger says.
        (None, None) => return Ok(None),
        _ => return Err(wrong()),
    };
    let mut place = Place { rest, line };
    place.skip_blanks();
    // Behind the value may stand an error in any notation.
    let value = if place.rest.is_empty() || !kind.is_known() { Edn::Nil } else { place.value()? };
    let function = Cow::Borrowed(function);
    Ok(Some(Entry { process: process.into(), kind, function, key: None, value, line }))
}

/// The number of a process and what follows it, if a keyword does. What stands in brackets is no operation,
/// but a part of something else.
fn operation_in(text: &str) -> Option<(&str, &str)> {
    let (mut depth, mut at) = (0i32, 0);
    for word in text.split_inclusive(char::is_whitespace) {
        at += word.len();
        let process = word.trim_end();
        if depth == 0 && !process.is_empty() && process.bytes().all(|byte| byte.is_ascii_digit()) {
            let after = text[at..].trim_start();
            if after.starts_with(':') {
                return Some((process, after));
            }
        }
        for byte in process.bytes() {
            match byte {
                b'[' | b'(' | b'{' => depth += 1,
                b']' | b')' | b'}' => depth -= 1,
                _ => {}
            }
        }
    }
    None
}
