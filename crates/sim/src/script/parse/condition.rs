//! Parsing of the conditions in `expect` and `run until`.

use faultline_model::Time;

use super::ParseResult;
use super::reader::{Reader, is_name};
use crate::CompareOp;
use crate::script::{Condition, Test};

/// Keywords that start a condition. A role with one of these names must be quoted.
pub(in crate::script) const CONDITION_KEYWORDS: [&str; 6] =
    ["not", "violated", "holds", "in", "quiet", "time"];

const EXPECTED: &str = "a condition, such as S1.role = leader, 2 leader, quiet, violated election-safety, \
                    in flight S1->S3 Vote or time < 2s";

pub(super) fn condition(reader: &mut Reader<'_>) -> ParseResult<Condition> {
    let negated = reader.try_keyword("not");
    Ok(Condition { negated, test: test(reader)? })
}

fn test(reader: &mut Reader<'_>) -> ParseResult<Test> {
    let word = reader.peek(EXPECTED)?;
    match word.text {
        "quiet" => {
            reader.skip();
            Ok(Test::Quiet)
        }
        "violated" => reader.skip().name("a property, such as election-safety").map(Test::Violated),
        "holds" => reader.skip().name("a property, such as election-safety").map(Test::Holds),
        "in" => in_flight(reader.skip()),
        digits if digits.bytes().all(|byte| byte.is_ascii_digit()) => {
            let count = reader.number("a node count", 0..=100_000)? as u32;
            reader.name_or_quoted("a role, such as leader").map(|role| Test::Role(Some(count), role))
        }
        _ => comparison_or_role(reader),
    }
}

fn in_flight(reader: &mut Reader<'_>) -> ParseResult<Test> {
    reader.keyword("flight")?;
    let mut link = None;
    if reader.try_peek().is_some_and(|word| word.text.contains("->")) {
        let (from, to) = reader.link(false)?;
        link = Some((from, to.name));
    }
    let kind = if reader.is_at_end() { None } else { Some(reader.name("a message kind")?) };
    Ok(Test::InFlight { link, kind })
}

fn comparison_or_role(reader: &mut Reader<'_>) -> ParseResult<Test> {
    let rest = reader.remaining();
    if rest.text.starts_with('"') {
        return reader.name_or_quoted(EXPECTED).map(|role| Test::Role(None, role));
    }
    let is_delimiter = |c: char| c.is_whitespace() || matches!(c, '=' | '!' | '<' | '>');
    let left = &rest.text[..rest.text.find(is_delimiter).unwrap_or(rest.text.len())];
    let field = left.split_once('.');
    if field.is_none() && left != "time" {
        return reader.name_or_quoted(EXPECTED).map(|role| Test::Role(None, role));
    }
    reader.advance(left.len());
    let op = operator(reader)?;
    let Some((node, path)) = field else {
        return time(reader, op);
    };
    if !is_name(node) || path.is_empty() || path.contains(['"', '#']) || path.contains(char::is_control) {
        let message = format!("invalid state path `{left}`");
        return reader.error_at(
            rest.start,
            left.len(),
            message,
            "expected a path, such as S1.role or S1.log.3.term",
        );
    }
    let value = reader.rest_of_line("a value, such as leader or 2")?;
    Ok(Test::Field { node: node.to_owned(), path: path.to_owned(), op, value })
}

fn operator(reader: &mut Reader<'_>) -> ParseResult<CompareOp> {
    const OPERATORS: [(&str, CompareOp); 7] = [
        ("!=", CompareOp::NotEqual),
        ("<=", CompareOp::AtMost),
        (">=", CompareOp::AtLeast),
        ("==", CompareOp::Equal),
        ("=", CompareOp::Equal),
        ("<", CompareOp::Less),
        (">", CompareOp::Greater),
    ];
    const HELP: &str = "expected one of: = != < <= > >=";
    let rest = reader.remaining();
    for (symbol, op) in OPERATORS {
        if rest.text.starts_with(symbol) {
            reader.advance(symbol.len());
            return Ok(op);
        }
    }
    match reader.try_peek() {
        Some(word) => reader.error_at_word(word, format!("invalid operator `{}`", word.text), HELP),
        None => reader.peek("one of: = != < <= > >=").map(|_| CompareOp::Equal),
    }
}

fn time(reader: &mut Reader<'_>, op: CompareOp) -> ParseResult<Test> {
    let word = reader.remaining();
    let time = Time(reader.duration("a time, such as 2s")?.0);
    match op {
        CompareOp::Less => Ok(Test::Before(time)),
        CompareOp::AtLeast => Ok(Test::AtOrAfter(time)),
        _ => reader.error_at_word(
            word,
            "time can only be compared with < or >=".to_owned(),
            "use time < 2s or time >= 2s",
        ),
    }
}
