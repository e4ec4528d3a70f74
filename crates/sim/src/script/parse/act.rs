//! Parsing of interventions.

use faultline_model::{KnobKind, ParamField, Probability};

use super::ParseResult;
use super::cluster::cluster_command;
use super::node::node_command;
use super::reader::{Reader, is_name, suggest};
use crate::Act;
use crate::link_filters::MAX_KIND_LENGTH;
use crate::script::{MessageRef, Peer, Script, TimerRef};

/// The largest ordinal that can select a message or timer.
const MAX_ORDINAL: u64 = 1_000_000;

pub(super) fn act(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let verb = reader.next_word("a command, such as crash S2")?;
    if let Some(result) = node_command(verb.text, reader).or_else(|| cluster_command(verb.text, reader)) {
        return result;
    }
    match verb.text {
        "deliver" => message_ref(reader).map(Act::Deliver),
        "drop" if reader.try_keyword("all") => link_filter(reader, Act::DropAll),
        "drop" => message_ref(reader).map(Act::Drop),
        "let" => {
            reader.keyword("through")?;
            link_filter(reader, Act::StopDropping)
        }
        "hold" => reader.link(true).map(|(from, to)| Act::Hold(from, to)),
        "release" => reader.link(true).map(|(from, to)| Act::Release(from, to)),
        "duplicate" => message_ref(reader).map(Act::Duplicate),
        "catch" => message_ref(reader).map(Act::Catch),
        "tune" => {
            let knob = reader.knob("a knob, such as timeout")?;
            reader.keyword("to")?;
            Ok(Act::Tune(knob, reader.rest_of_line("a value, such as 100ms")?))
        }
        "delay" => delay(reader),
        "fire" => fire(reader),
        "invoke" => {
            let node = reader.node()?;
            Ok(Act::Invoke(node, reader.rest_of_line("an operation, such as write x=1")?))
        }
        "cut" => reader.link(true).map(|(from, to)| Act::Cut(from, to)),
        "heal" if reader.try_keyword("all") => Ok(Act::HealAll),
        "heal" => reader.link(true).map(|(from, to)| Act::Heal(from, to)),
        "partition" => partition(reader).map(Act::Partition),
        "lose" => link_probability(reader, "a loss rate, such as 10%", Act::SetLoss),
        "repeat" => link_probability(reader, "a duplication rate, such as 10%", Act::SetDuplication),
        "order" => order(reader),
        "latency" => link_setting(reader, &KnobKind::Latency, "latency, such as constant 80ms", Act::Latency),
        "bandwidth" => link_setting(
            reader,
            &KnobKind::Bandwidth,
            "bandwidth, such as 100KB/s, unlimited",
            Act::Bandwidth,
        ),
        other => {
            if let Some(act) = Act::node_constructor(other) {
                return reader.node().map(act);
            }
            let commands = Script::commands();
            let help = match suggest(other, &commands) {
                Some(command) => format!("did you mean `{command}`?"),
                None => format!("expected one of: {}", commands.join(", ")),
            };
            reader.error_at_word(verb, format!("unknown command `{other}`"), &help)
        }
    }
}

fn message_ref(reader: &mut Reader<'_>) -> ParseResult<MessageRef> {
    let (from, to) = reader.link(false)?;
    let mut kind = None;
    if let Some(word) = reader.try_peek()
        && word.text != "by"
        && !word.text.starts_with('#')
    {
        kind = Some(reader.name("a message kind, such as AppendEntries")?);
    }
    let ordinal = ordinal(reader)?;
    Ok(MessageRef { from, to: to.name, kind, ordinal })
}

/// Parses a link followed by a message kind.
fn link_filter(reader: &mut Reader<'_>, act: fn(String, Peer, String) -> Act) -> ParseResult<Act> {
    let (from, to) = reader.link(true)?;
    let word = reader.peek("a message kind, such as AppendEntries")?;
    if word.text.len() > MAX_KIND_LENGTH {
        let message = "the message kind is too long".to_owned();
        return reader.error_at_word(word, message, "use the name shown on the message");
    }
    Ok(act(from, to, reader.name("a message kind, such as AppendEntries")?))
}

/// Parses an optional ordinal such as `#2`.
pub(super) fn ordinal(reader: &mut Reader<'_>) -> ParseResult<Option<u32>> {
    let Some((word, digits)) = reader.try_peek().and_then(|word| Some((word, word.text.strip_prefix('#')?)))
    else {
        return Ok(None);
    };
    reader.skip();
    let expected = "an ordinal, such as #2";
    Ok(Some(reader.parse_number(word, digits, expected, 1..=MAX_ORDINAL)? as u32))
}

fn delay(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let message = message_ref(reader)?;
    reader.keyword("by")?;
    Ok(Act::Delay(message, reader.duration("a delay, such as 20ms")?))
}

fn fire(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    let mut kind = None;
    if reader.try_peek().is_some_and(|word| !word.text.starts_with('#')) {
        kind = Some(reader.name("a timer name, such as election")?);
    }
    Ok(Act::Fire(node, TimerRef { kind, ordinal: ordinal(reader)? }))
}

fn partition(reader: &mut Reader<'_>) -> ParseResult<Vec<Vec<String>>> {
    const EXPECTED: &str = "groups of nodes separated by |, such as S1 S2 | S3 S4 S5";
    let start = reader.peek(EXPECTED)?;
    let mut groups: Vec<Vec<String>> = vec![vec![]];
    while !reader.is_at_end() {
        let word = reader.next_word(EXPECTED)?;
        // Spaces around `|` are optional.
        for (i, part) in word.text.split('|').enumerate() {
            if i > 0 {
                groups.push(vec![]);
            }
            if part.is_empty() {
                continue;
            }
            if !is_name(part) {
                return reader.error_at_word(
                    word,
                    format!("invalid node name `{part}`"),
                    &format!("expected {EXPECTED}"),
                );
            }
            if groups.iter().flatten().any(|name| name.eq_ignore_ascii_case(part)) {
                let message = format!("{part} is listed twice");
                return reader.error_at_word(word, message, "a node can belong to only one group");
            }
            if let Some(group) = groups.last_mut() {
                group.push(part.to_owned());
            }
        }
    }
    if groups.len() < 2 || groups.iter().any(Vec::is_empty) {
        let message = "a partition needs at least two non-empty groups".to_owned();
        return reader.error_at_word(start, message, &format!("expected {EXPECTED}"));
    }
    Ok(groups)
}

/// Parses a link followed by a percentage.
fn link_probability(
    reader: &mut Reader<'_>,
    expected: &str,
    act: fn(String, Peer, Probability) -> Act,
) -> ParseResult<Act> {
    let (from, to) = reader.link(true)?;
    let word = reader.next_word(expected)?;
    match Probability::parse(word.text, &KnobKind::Probability) {
        Ok(probability) if word.text.ends_with('%') => Ok(act(from, to, probability)),
        _ => reader.error_at_word(
            word,
            format!("invalid percentage `{}`", word.text),
            "expected a value from 0% to 100%, such as 2.5%",
        ),
    }
}

fn order(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let (from, to) = reader.link(true)?;
    let word = reader.next_word("kept or free")?;
    match word.text {
        "kept" => Ok(Act::SetFifo(from, to, true)),
        "free" => Ok(Act::SetFifo(from, to, false)),
        other => reader.error_at_word(word, format!("invalid ordering `{other}`"), "expected kept or free"),
    }
}

/// Parses a link followed by a value or `default`. `expected` must start with the setting's name and a comma.
fn link_setting<V: ParamField>(
    reader: &mut Reader<'_>,
    kind: &KnobKind,
    expected: &str,
    act: fn(String, Peer, Option<V>) -> Act,
) -> ParseResult<Act> {
    let (from, to) = reader.link(true)?;
    let word = reader.remaining();
    let text = reader.rest_of_line(&format!("a {expected}, or default"))?;
    if text == "default" {
        return Ok(act(from, to, None));
    }
    match V::parse(&text, kind) {
        Ok(value) => Ok(act(from, to, Some(value))),
        Err(help) => {
            let name = expected.split(',').next().unwrap_or(expected);
            reader.error_at_word(word, format!("invalid {name} `{text}`"), &help)
        }
    }
}
