//! Parsing of the `plan` and `chaos` commands.

use faultline_model::Time;

use super::reader::Reader;
use super::{ParseResult, act};
use crate::script::Command;
use crate::workload::parse_thousandths;
use crate::{Chaos, Verb};

/// Parses the arguments of `plan at 1.2s crash S2`.
pub(super) fn plan(reader: &mut Reader<'_>) -> ParseResult<Command> {
    reader.keyword("at")?;
    let at = Time(reader.duration("a time, such as 1.2s")?.0);
    Ok(Command::Plan(at, act::act(reader)?))
}

/// Parses the arguments of `chaos 10/min crash pause down 1 within 5s from 0s until 60s seed 7`. Omitted
/// options take their default values.
pub(super) fn chaos(reader: &mut Reader<'_>) -> ParseResult<Chaos> {
    const RATE: &str = "a number of faults per minute, such as 10/min";
    let start = reader.remaining();
    let word = reader.next_word(RATE)?;
    let Some(rate) = word.text.strip_suffix("/min").and_then(parse_thousandths) else {
        return reader.error_at_word(
            word,
            format!("invalid rate `{}`", word.text),
            &format!("expected {RATE}"),
        );
    };
    let defaults = Chaos::with_defaults(0, Time::ZERO);
    let mut chaos = Chaos { rate, kinds: vec![], ..defaults.clone() };
    let mut until = None;
    let mut seen = vec![];
    while let Some(word) = reader.next_option(&mut seen)? {
        match word.text {
            "down" => {
                chaos.max_down =
                    reader.number("a maximum number of servers down, such as 1", 0..=1_000)? as u16
            }
            "within" => chaos.max_duration = reader.duration("a maximum fault duration, such as 5s")?,
            "from" => chaos.from = Time(reader.duration("a start time, such as 1s")?.0),
            "until" => until = Some(Time(reader.duration("an end time, such as 60s")?.0)),
            "seed" => chaos.seed = reader.number("an integer seed", 0..=u64::MAX)?,
            other => match Chaos::KINDS.into_iter().find(|kind| kind.keyword() == other) {
                Some(kind) => chaos.kinds.push(kind),
                None => {
                    let kinds = Chaos::KINDS.map(Verb::keyword);
                    let help =
                        format!("expected one of: down, within, from, until, seed, {}", kinds.join(", "));
                    return reader.error_at_word(word, format!("unknown option `{other}`"), &help);
                }
            },
        }
    }
    if chaos.kinds.is_empty() {
        chaos.kinds = defaults.kinds;
    }
    chaos.until = until.unwrap_or(chaos.from + faultline_model::Duration::secs(60));
    chaos.validate().or_else(|reason| {
        reader.error_at(
            start.start,
            start.text.len(),
            format!("this chaos configuration {reason}"),
            "try chaos 10/min crash",
        )
    })?;
    Ok(chaos)
}
