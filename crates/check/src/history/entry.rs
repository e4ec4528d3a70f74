//! Splits a history file into entries, one for each invocation or completion.
//!
//! Entries are either maps (`history.edn`, JSON and JSON Lines) or log lines (`history.txt`, `jepsen.log`).

use faultline_i18n::tr;

use super::edn::{Edn, Reader};
use super::error::{HistoryError, shorten};
use crate::spec::Atom;

pub(super) const EXAMPLE: &str = "{:process 3, :type :invoke, :f :write, :value 4}";

/// An entry's `:type`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EntryType {
    Invoke,
    Ok,
    /// The operation definitely didn't take effect.
    Fail,
    /// The operation may take effect at any later time, or never.
    Info,
}

impl EntryType {
    fn from_name(name: &str) -> Option<EntryType> {
        Some(match name {
            "invoke" => EntryType::Invoke,
            "ok" => EntryType::Ok,
            "fail" => EntryType::Fail,
            "info" => EntryType::Info,
            _ => return None,
        })
    }
}

/// The invocation or completion of a client operation.
#[derive(Clone, Debug)]
pub(crate) struct Entry<'a> {
    /// Empty if the entry has no `:process`.
    pub process: Atom,
    pub kind: EntryType,
    /// The `:f` field, or empty if there is none.
    pub function: String,
    pub key: Option<Atom>,
    pub value: Edn<'a>,
    /// Whether a value was given, which distinguishes an explicit nil from a missing field.
    pub has_value: bool,
    /// Whether the entry is marked `:final? true`, or is the rewind that begins Kafka's final polls.
    pub is_final: bool,
    /// Nanoseconds since the test began.
    pub time: Option<i64>,
    pub line: u32,
}

/// The layout of a history file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    Edn,
    Json,
    /// Log lines, which record neither `:final?` nor `:time`.
    Log,
}

impl Syntax {
    pub fn detect(text: &str) -> Syntax {
        let mut reader = Reader::new(text, false);
        if matches!(reader.peek(), Some(b'[' | b'(')) {
            reader.offset += 1;
        }
        let first = reader.peek();
        let after = reader.rest().get(1..).unwrap_or_default();
        match first {
            Some(b'{') if after.trim_start().starts_with('"') => Syntax::Json,
            Some(b'{' | b'[') => Syntax::Edn,
            Some(b'#') if after.starts_with(char::is_alphabetic) => Syntax::Edn,
            _ => Syntax::Log,
        }
    }
}

type Visitor<'v, 'a> = &'v mut dyn FnMut(Entry<'a>) -> Result<(), HistoryError>;

/// Calls `visit` with every client entry in file order, skipping the nemesis.
pub(super) fn for_each<'a>(
    text: &'a str,
    syntax: Syntax,
    visit: Visitor<'_, 'a>,
) -> Result<(), HistoryError> {
    if syntax != Syntax::Log {
        return for_each_map(text, syntax, visit);
    }
    (1u32..)
        .zip(text.lines())
        .try_for_each(|(line, text)| parse_line(text, line)?.map_or(Ok(()), &mut *visit))
}

/// If the file is a map with a `history` field, returns the offset of that field's opening bracket.
fn find_wrapped_history(text: &str, syntax: Syntax) -> Option<usize> {
    let mut reader = Reader::new(text, syntax == Syntax::Json);
    reader.peek().filter(|&byte| byte == b'{')?;
    reader.offset += 1;
    loop {
        let key = reader.read().ok()?;
        if key.name() == Some("history") && matches!(reader.peek(), Some(b'[' | b'(')) {
            return Some(reader.offset);
        }
        let value = reader.read().ok()?;
        if key.name() == Some("type") && value.name().and_then(EntryType::from_name).is_some() {
            // The map is itself an entry.
            return None;
        }
    }
}

/// Reads a sequence of maps, which may be wrapped in a vector or list, and that in a map's `history` field.
fn for_each_map<'a>(text: &'a str, syntax: Syntax, visit: Visitor<'_, 'a>) -> Result<(), HistoryError> {
    let newlines =
        |from: usize, to: usize| text.as_bytes()[from..to].iter().filter(|&&b| b == b'\n').count() as u32;
    let mut reader = Reader::new(text, syntax == Syntax::Json);
    let wrapped = find_wrapped_history(text, syntax);
    reader.offset = wrapped.unwrap_or(0);
    let mut close = match reader.peek() {
        Some(b'[') => Some(b']'),
        Some(b'(') => Some(b')'),
        _ => None,
    };
    reader.offset += usize::from(close.is_some());
    let (mut line, mut start) = (1, 0);
    while let Some(next) = reader.peek() {
        line += newlines(start, reader.offset);
        start = reader.offset;
        if close.take_if(|close| *close == next).is_some() {
            if wrapped.is_some() {
                break;
            }
            reader.offset += 1;
            continue;
        }
        match reader.read() {
            Ok(value) => parse_map(value, line)?.map_or(Ok(()), &mut *visit)?,
            // A nemesis can log arbitrary objects, and its entries don't affect the verdict.
            Err(error) if error.offset.is_some() && is_nemesis_line(&text[start..]) => {
                reader.offset = start;
                reader.skip_line();
            }
            Err(error) => {
                let line = line + newlines(start, error.offset.unwrap_or(start));
                return Err(HistoryError::invalid(line, error.message));
            }
        }
    }
    close.map_or(Ok(()), |close| {
        let message =
            tr!("the closing `{bracket}` is missing; is the file truncated?", bracket = char::from(close));
        Err(HistoryError::invalid(line, message))
    })
}

/// Returns `true` if `text` starts with a line that holds one nemesis entry and nothing else.
fn is_nemesis_line(text: &str) -> bool {
    let line = text.lines().next().unwrap_or_default();
    line.contains(":process :nemesis") && line.matches(":process ").count() == 1
}

fn parse_map(map: Edn<'_>, line: u32) -> Result<Option<Entry<'_>>, HistoryError> {
    let Edn::Map(mut fields) = map else {
        let found = shorten(&map.to_string());
        let message = tr!("expected an entry such as `{example}`, found `{found}`", example = EXAMPLE);
        return Err(HistoryError::invalid(line, message));
    };
    let has_value = fields.iter().any(|(key, _)| key.name() == Some("value"));
    let mut take = |name: &str| {
        let field = fields.iter_mut().find(|(key, _)| key.name() == Some(name));
        field.map(|(_, value)| std::mem::take(value)).unwrap_or_default()
    };
    let process = take("process");
    if process.name() == Some("nemesis") {
        return Ok(None);
    }
    let Some(kind) = take("type").name().and_then(EntryType::from_name) else {
        return Err(HistoryError::invalid(line, tr!("the entry needs a type: invoke, ok, fail or info")));
    };
    Ok(Some(Entry {
        process: process.to_atom().unwrap_or_default(),
        kind,
        function: take("f").name().unwrap_or_default().to_owned(),
        key: take("key").to_atom(),
        value: take("value"),
        has_value,
        is_final: [take("final?"), take("final"), take("seek-to-beginning?")].contains(&Edn::Symbol("true")),
        time: take("time").as_integer(),
        line,
    }))
}

/// Parses `<logger prefix> <process> <type> <f> <value>`. Returns `None` for any other log output.
fn parse_line(text: &str, line: u32) -> Result<Option<Entry<'_>>, HistoryError> {
    let Some((process, rest)) = find_process(text) else { return Ok(None) };
    let (kind, rest) = split_word(rest);
    let (function, rest) = split_word(rest);
    let function = function.strip_prefix(':').filter(|name| !name.is_empty());
    let is_misspelled = function.is_some() && kind.starts_with(":invoke");
    let (kind, function) = match (EntryType::from_name(&kind[1..]), function) {
        (Some(kind), Some(function)) => (kind, function.to_owned()),
        // A number followed by some other keyword, as in the results at the end of `jepsen.log`.
        (None, _) if !is_misspelled => return Ok(None),
        _ => {
            let message = tr!(
                "expected an operation such as `3 :invoke :write 4`, found `{found}`",
                found = shorten(text)
            );
            return Err(HistoryError::invalid(line, message));
        }
    };
    // Failures are followed by an error in no particular syntax, and their values aren't needed.
    let mut reader = Reader::new(rest, false);
    let has_value = reader.peek().is_some();
    let value = match kind {
        EntryType::Invoke | EntryType::Ok if has_value => {
            reader.read().map_err(|error| HistoryError::invalid(line, error.message))?
        }
        _ => Edn::Nil,
    };
    let process = process.into();
    Ok(Some(Entry {
        process,
        kind,
        function,
        key: None,
        value,
        has_value,
        is_final: false,
        time: None,
        line,
    }))
}

fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

/// Finds the first number outside brackets that is followed by a keyword. Also returns the rest.
fn find_process(text: &str) -> Option<(&str, &str)> {
    let (mut depth, mut offset) = (0i32, 0);
    for word in text.split_inclusive(char::is_whitespace) {
        offset += word.len();
        let word = word.trim_end();
        if depth == 0 && word == ":nemesis" {
            return None;
        }
        if depth == 0 && !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit()) {
            let rest = text[offset..].trim_start();
            if rest.starts_with(':') {
                return Some((word, rest));
            }
        }
        for byte in word.bytes() {
            match byte {
                b'[' | b'(' | b'{' => depth += 1,
                b']' | b')' | b'}' => depth -= 1,
                _ => {}
            }
        }
    }
    None
}
