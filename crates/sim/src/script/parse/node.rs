//! Parsing of commands that affect a single node's process, clock or disk.

use faultline_model::Clock;

use super::ParseResult;
use super::reader::Reader;
use crate::{Act, Correction, Disk, Run};

/// Parses the arguments of `verb`, or returns `None` if it isn't one of these commands.
pub(super) fn node_command(verb: &str, reader: &mut Reader<'_>) -> Option<ParseResult<Act>> {
    Some(match verb {
        "crash" => crash(reader),
        "restart" => restart(reader),
        "slow" => slow(reader),
        "skew" => clock_offset(reader, "a clock offset, such as +5s or -300ms", Act::Skew),
        "jump" => clock_offset(reader, "a clock jump, such as +5s or -300ms", Act::JumpClock),
        "drift" => drift(reader),
        "sync" => sync(reader),
        "disk" => disk(reader),
        _ => return None,
    })
}

fn crash(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    if !reader.try_keyword("keeping") {
        return Ok(Act::Crash(node));
    }
    reader.keyword("writes")?;
    Ok(Act::Kill(node))
}

fn restart(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    if !reader.try_keyword("with") {
        return Ok(Act::Restart(node, Disk::Kept));
    }
    reader.keyword("empty")?;
    reader.keyword("disk")?;
    Ok(Act::Restart(node, Disk::Empty))
}

/// Parses either a disk sync (`sync S1`) or a clock sync (`sync clock S2 with S1 step`).
fn sync(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    if node != "clock" || reader.is_at_end() {
        return Ok(Act::Sync(node));
    }
    let node = reader.node()?;
    reader.keyword("with")?;
    let reference = reader.node()?;
    let word = reader.next_word("step or slew")?;
    match word.text {
        "step" => Ok(Act::SyncClock(node, reference, Correction::Step)),
        "slew" => Ok(Act::SyncClock(node, reference, Correction::Slew)),
        other => reader.error_at_word(word, format!("invalid correction `{other}`"), "expected step or slew"),
    }
}

/// Parses `disk S2 latency 20ms`, `disk S2 slow 300%`, `disk S2 full` or `disk S2 free`.
fn disk(reader: &mut Reader<'_>) -> ParseResult<Act> {
    const EXPECTED: &str = "latency 20ms, latency default, slow 300%, full or free";
    let node = reader.node()?;
    let word = reader.next_word(EXPECTED)?;
    match word.text {
        "latency" if reader.try_keyword("default") => Ok(Act::DiskLatency(node, None)),
        "latency" => {
            const EXPECTED_LATENCY: &str = "a write latency of at most 3600s, such as 20ms, or default";
            let word = reader.next_word(EXPECTED_LATENCY)?;
            let latency = reader.parse_duration(word, word.text, EXPECTED_LATENCY)?;
            if latency > Run::MAX_WRITE_TIME {
                return reader.error_at_word(
                    word,
                    format!("`{}` is too long", word.text),
                    "the limit is 3600s",
                );
            }
            Ok(Act::DiskLatency(node, Some(latency)))
        }
        "slow" => percent(reader, "a percentage of the normal write time, such as 300%")
            .map(|percent| Act::DiskSlow(node, percent)),
        "full" => Ok(Act::DiskFull(node, true)),
        "free" => Ok(Act::DiskFull(node, false)),
        other => reader.error_at_word(
            word,
            format!("unknown disk setting `{other}`"),
            &format!("expected {EXPECTED}"),
        ),
    }
}

fn clock_offset(reader: &mut Reader<'_>, expected: &str, act: fn(String, i64) -> Act) -> ParseResult<Act> {
    let node = reader.node()?;
    let word = reader.next_word(expected)?;
    let (sign, magnitude) = split_sign(word.text);
    let micros = reader.parse_duration(word, magnitude, expected)?.0 as i64;
    Ok(act(node, sign * micros))
}

fn drift(reader: &mut Reader<'_>) -> ParseResult<Act> {
    const EXPECTED: &str = "a drift in parts per million, such as +200ppm";
    let node = reader.node()?;
    let word = reader.next_word(EXPECTED)?;
    let (sign, amount) = split_sign(word.text);
    let Some(digits) = amount.strip_suffix("ppm") else {
        let message = format!("invalid drift `{}`", word.text);
        return reader.error_at_word(word, message, &format!("expected {EXPECTED}"));
    };
    let limit = if sign < 0 { Clock::MIN_DRIFT_PPM } else { Clock::MAX_DRIFT_PPM };
    let ppm = reader.parse_number(word, digits, EXPECTED, 0..=u64::from(limit.unsigned_abs()))?;
    Ok(Act::Drift(node, sign as i32 * ppm as i32))
}

fn slow(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    let expected = "a percentage of the normal processing time, such as 150%";
    Ok(Act::Slow(node, percent(reader, expected)?))
}

fn percent(reader: &mut Reader<'_>, expected: &str) -> ParseResult<u32> {
    let word = reader.next_word(expected)?;
    let Some(digits) = word.text.strip_suffix('%') else {
        let message = format!("invalid percentage `{}`", word.text);
        return reader.error_at_word(word, message, &format!("expected {expected}"));
    };
    Ok(reader.parse_number(word, digits, expected, 1..=u64::from(Run::MAX_SLOWDOWN_PERCENT))? as u32)
}

/// Splits a number into its sign (1 or -1) and its magnitude.
fn split_sign(text: &str) -> (i64, &str) {
    match text.strip_prefix('-') {
        Some(amount) => (-1, amount),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    }
}
