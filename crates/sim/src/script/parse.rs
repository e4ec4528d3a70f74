//! The script parser. Every error includes a location and, where possible, a hint.

mod act;
mod chaos;
mod cluster;
mod condition;
mod node;
mod reader;
mod workload;

use std::fmt;
use std::ops::Range;

use faultline_model::{SortedSet, Time};

use self::reader::Reader;
use super::{Command, Header, Line, Script, Statement, Step};
use crate::{MAX_EVENTS, Run, VERBS};

pub(super) use condition::CONDITION_KEYWORDS;
pub(crate) use reader::is_name;

/// A syntax error in a script.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct ScriptError {
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based column, in characters.
    pub column: usize,
    /// The byte range of the offending text.
    pub span: Range<usize>,
    /// A description of the problem.
    pub message: String,
    /// A hint for fixing the problem. May be empty.
    pub help: String,
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}: {}", self.line, self.column, self.message)?;
        if self.help.is_empty() { Ok(()) } else { write!(f, "; {}", self.help) }
    }
}

/// The error is boxed because every `?` in the parser copies it.
type ParseResult<T> = Result<T, Box<ScriptError>>;

impl Script {
    /// Returns the keywords that can start a statement, sorted alphabetically.
    pub fn commands() -> Vec<&'static str> {
        let keywords =
            ["after", "at", "chaos", "expect", "lesson", "nodes", "plan", "protocol", "run", "seed", "set"];
        let verbs = VERBS.iter().filter_map(|verb| verb.split('-').next());
        verbs.chain(keywords).collect::<SortedSet<&str>>().into_iter().collect()
    }

    /// Parses a script.
    ///
    /// # Errors
    ///
    /// Returns the first syntax error, or an error if the text exceeds [`Script::MAX_BYTES`] or
    /// [`Script::MAX_LINES`].
    pub fn parse(text: &str) -> Result<Script, ScriptError> {
        if text.len() > Script::MAX_BYTES {
            let message =
                format!("the script is {} bytes long; the limit is {}", text.len(), Script::MAX_BYTES);
            return Err(line_error(1, 0..0, message));
        }
        let mut script = Script::default();
        let mut seen_command = false;
        let mut start = 0;
        for (i, raw) in text.split_inclusive('\n').enumerate() {
            if i >= Script::MAX_LINES {
                let message = format!("the script exceeds the limit of {} lines", Script::MAX_LINES);
                return Err(line_error(i + 1, start..start, message));
            }
            let content = raw.strip_suffix('\n').unwrap_or(raw);
            let line = parse_line(content, i + 1, start).map_err(|error| *error)?;
            match &line.statement {
                Some(Statement::Header(header)) => {
                    check_header(&script, header, seen_command).map_err(|message| {
                        let from = start + content.len() - content.trim_start().len();
                        line_error(i + 1, from..start + content.trim_end().len(), message)
                    })?;
                }
                Some(Statement::Step(_)) => seen_command = true,
                None => {}
            }
            script.lines.push(line);
            start += raw.len();
        }
        Ok(script)
    }
}

impl Script {
    /// Parses `verb` followed by `text` as a single command. Error positions are relative to `text`.
    pub(crate) fn parse_command(verb: &str, text: &str) -> Result<Command, ScriptError> {
        let relative_to_text = |mut error: ScriptError| {
            error.column = error.column.saturating_sub(verb.chars().count()).max(1);
            let shift = |offset: usize| offset.saturating_sub(verb.len());
            error.span = shift(error.span.start)..shift(error.span.end);
            error
        };
        if text.len() > Script::MAX_BYTES || text.contains('\n') {
            return Err(line_error(1, 0..text.len(), "expected a single line".to_owned()));
        }
        let line = format!("{verb}{text}");
        let mut reader = Reader::new(&line, 1, 0);
        let result = command(&mut reader).and_then(|command| reader.expect_end().map(|()| command));
        result.map_err(|error| relative_to_text(*error))
    }
}

/// Creates an error that applies to a whole line or script.
fn line_error(line: usize, span: Range<usize>, message: String) -> ScriptError {
    ScriptError { line, column: 1, span, message, help: String::new() }
}

fn check_header(script: &Script, header: &Header, seen_command: bool) -> Result<(), String> {
    if seen_command {
        return Err("header lines must appear before the first command".to_owned());
    }
    let is_duplicate = |other: &Header| match (other, header) {
        (Header::Set(a, _), Header::Set(b, _)) => a == b,
        (a, b) => std::mem::discriminant(a) == std::mem::discriminant(b),
    };
    if script.header().any(is_duplicate) { Err("duplicate header line".to_owned()) } else { Ok(()) }
}

fn parse_line(content: &str, number: usize, start: usize) -> ParseResult<Line> {
    let (code, comment) = split_comment(content);
    let comment = comment.map(|comment| comment.trim_end().to_owned());
    if code.trim().is_empty() {
        return Ok(Line { statement: None, comment });
    }
    let mut reader = Reader::new(code, number, start);
    let statement = statement(&mut reader)?;
    reader.expect_end()?;
    Ok(Line { statement: Some(statement), comment })
}

/// Splits a line into its code and the comment text after `#`. In the middle of a line, `#` starts a comment
/// only when surrounded by whitespace and outside quotes, so that `#2` can be used as an ordinal.
fn split_comment(content: &str) -> (&str, Option<&str>) {
    let (mut in_quotes, mut escaped, mut previous) = (false, false, None::<char>);
    for (i, c) in content.char_indices() {
        let starts_word = previous.is_none_or(char::is_whitespace);
        if c == '#' && !in_quotes && starts_word {
            let comment = &content[i + 1..];
            let starts_line = content[..i].trim().is_empty();
            if starts_line || comment.chars().next().is_none_or(char::is_whitespace) {
                return (&content[..i], Some(comment));
            }
        }
        if c == '"' && !escaped {
            in_quotes = !in_quotes;
        }
        escaped = in_quotes && c == '\\' && !escaped;
        previous = Some(c);
    }
    (content, None)
}

fn statement(reader: &mut Reader<'_>) -> ParseResult<Statement> {
    let word = reader.peek("a command")?;
    let header = match word.text {
        "protocol" => Header::Protocol(reader.skip().name("a protocol name, such as raft")?),
        "lesson" => Header::Lesson(reader.skip().name("a lesson name, such as raft-elections")?),
        "nodes" => Header::Nodes(
            reader.skip().number("a server count, such as 5", 1..=u64::from(Run::MAX_NODES))? as u16,
        ),
        "seed" => Header::Seed(reader.skip().number("an integer seed", 0..=u64::MAX)?),
        "set" => {
            let name = reader.skip().knob("a knob name, such as election-min")?;
            reader.keyword("=")?;
            Header::Set(name, reader.rest_of_line("a value for the knob")?)
        }
        _ => return step(reader).map(Statement::Step),
    };
    Ok(Statement::Header(header))
}

fn step(reader: &mut Reader<'_>) -> ParseResult<Step> {
    let (mut after, mut at) = (None, None);
    if reader.try_keyword("after") {
        if reader.try_keyword("event") {
            after = Some(reader.number("an event number", 0..=u64::from(MAX_EVENTS))? as u32);
        } else {
            after = Some(reader.number("an event count", 0..=u64::from(MAX_EVENTS))? as u32);
            reader.either_keyword("events", "event")?;
        }
    }
    if reader.try_keyword("at") {
        at = Some(Time(reader.duration("a time, such as 1.2s")?.0));
    }
    Ok(Step { after, at, command: command(reader)? })
}

fn command(reader: &mut Reader<'_>) -> ParseResult<Command> {
    let word = reader.peek("a command, such as crash S2 or run 50ms")?;
    match word.text {
        "run" => run(reader.skip()),
        "plan" => chaos::plan(reader.skip()),
        "chaos" => chaos::chaos(reader.skip()).map(|chaos| Command::Chaos(Box::new(chaos))),
        "expect" => Ok(Command::Expect(condition::condition(reader.skip())?)),
        _ => act::act(reader).map(Command::Act),
    }
}

fn run(reader: &mut Reader<'_>) -> ParseResult<Command> {
    const EXPECTED: &str = "a stopping point, as in run 50ms, run 3 events or run until leader";
    if reader.try_keyword("until") {
        return Ok(Command::RunUntil(condition::condition(reader)?));
    }
    let word = reader.peek(EXPECTED)?;
    if word.text.bytes().all(|byte| byte.is_ascii_digit()) {
        let count = reader.number(EXPECTED, 1..=u64::from(MAX_EVENTS))?;
        reader.either_keyword("events", "event")?;
        return Ok(Command::RunEvents(count as u32));
    }
    Ok(Command::RunFor(reader.duration(EXPECTED)?))
}
