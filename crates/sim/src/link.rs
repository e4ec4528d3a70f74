//! Shareable links, which encode a whole run in the URL fragment `#s=…`.
//!
//! The text is unpadded base64url. It decodes to a version byte, a three-byte checksum of the body, and the
//! body, a deflated postcard record. Interventions are stored in three columns, with event numbers, times
//! and message IDs delta-encoded for better compression. New [`Action`] variants must be added at the end
//! of the enum because postcard encodes variants by index.
//!
//! The record may be followed by the plan, and that by the run's digest in eight little-endian bytes.

use std::cell::Cell;
use std::convert::Infallible;
use std::hash::Hasher;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use faultline_i18n::tr;
use faultline_model::{MsgId, StableHasher, Time};
use miniz_oxide::deflate::core::{
    CompressionStrategy, CompressorOxide, TDEFLFlush, TDEFLStatus, compress,
    create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use serde::{Deserialize, Serialize};

use crate::plan::PlanLine;
use crate::{Action, Intervention, Run, RunError, Scenario};

const ENCODING_VERSION: u8 = 1;
/// The size of the version byte plus the checksum.
const HEADER_BYTES: usize = 4;
/// The maximum length of a link, in bytes.
pub const MAX_LINK_BYTES: usize = 64 * 1024;
/// The maximum size of a decompressed link.
const MAX_INFLATED_BYTES: usize = 1024 * 1024;
/// The highest level that miniz_oxide supports.
const COMPRESSION_LEVEL: i32 = 10;

/// An error returned by [`decode`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The link is empty or ends within its header.
    #[error("{}", tr!("this link doesn't contain a run"))]
    Empty,
    /// The link exceeds [`MAX_LINK_BYTES`].
    #[error("{}", tr!("this link is too long ({length} characters; the limit is {max})", length = _0, max = MAX_LINK_BYTES))]
    TooLong(usize),
    /// The link contains a character outside the base64url alphabet.
    #[error("{}", tr!(
        "this link is damaged: unexpected character {character} at position {position}",
        character = format!("{:?}", character),
        position = position
    ))]
    InvalidCharacter {
        /// The invalid character.
        character: char,
        /// The character's 1-based position.
        position: usize,
    },
    /// The link was truncated or modified.
    #[error("{}", tr!("this link is damaged: {reason}; check that it was copied in full", reason = _0))]
    Damaged(&'static str),
    /// The link uses a newer encoding version.
    #[error("{}", tr!("this link was made by a newer Faultline; reload the page to update"))]
    Newer,
    /// The link is intact, but its run fails validation.
    #[error("{}", tr!("this link contains an invalid run: {error}", error = _0))]
    Run(#[from] RunError),
}

/// The wire format of a run, with its interventions stored by column.
#[derive(Serialize, Deserialize)]
struct Columns {
    version: u16,
    // The scenario is flattened because its serde form skips fields, which postcard doesn't support.
    protocol: String,
    lesson: Option<String>,
    nodes: u16,
    seed: u64,
    overrides: Vec<(String, String)>,
    cursor: u32,
    /// The number of events after the cursor.
    events_after_cursor: u32,
    /// For each intervention, the number of events since the previous one.
    event_deltas: Vec<u32>,
    /// For each intervention, the microseconds since the previous one.
    time_deltas: Vec<u64>,
    actions: Vec<Action>,
}

/// The wire format of a plan entry. [`PlanLine`] can't be used because its serde form skips a field.
type PlanRecord = (Time, String, Option<u32>);

fn plan_records(run: &Run) -> Vec<PlanRecord> {
    run.plan.iter().map(|line| (line.at, line.act.clone(), line.performed_after)).collect()
}

/// Encodes `run` as link text, without the `#s=` prefix.
pub fn encode(run: &Run) -> String {
    let (mut previous_event, mut previous_micros, previous_msg_id) = (0u32, 0u64, Cell::new(0));
    let columns = Columns {
        version: run.version,
        protocol: run.scenario.protocol.clone(),
        lesson: run.scenario.lesson.clone(),
        nodes: run.scenario.nodes,
        seed: run.scenario.seed,
        overrides: run.scenario.overrides.clone(),
        cursor: run.cursor,
        events_after_cursor: run.length.wrapping_sub(run.cursor),
        event_deltas: run
            .interventions
            .iter()
            .map(|intervention| {
                intervention.after.wrapping_sub(std::mem::replace(&mut previous_event, intervention.after))
            })
            .collect(),
        time_deltas: run
            .interventions
            .iter()
            .map(|intervention| {
                intervention.at.0.wrapping_sub(std::mem::replace(&mut previous_micros, intervention.at.0))
            })
            .collect(),
        actions: run
            .interventions
            .iter()
            .map(|intervention| renumber(&intervention.action, &|id| encode_delta(id, &previous_msg_id)))
            .collect(),
    };
    let mut payload = postcard::to_allocvec(&columns).expect("serializing to a Vec can't fail");
    if !run.plan.is_empty() || run.digest.is_some() {
        payload.extend(postcard::to_allocvec(&plan_records(run)).expect("serializing to a Vec can't fail"));
    }
    if let Some(digest) = run.digest {
        payload.extend_from_slice(&digest.to_le_bytes());
    }
    let body = deflate(&payload);
    let mut bytes = vec![ENCODING_VERSION];
    bytes.extend(checksum(&body));
    bytes.extend(body);
    URL_SAFE_NO_PAD.encode(bytes)
}

/// Decodes link text into a run.
///
/// Safe on untrusted input: time and memory are bounded, and the function never panics.
///
/// # Errors
///
/// Fails if the link is malformed, too large or from a newer version, or if its run is invalid.
pub fn decode(text: &str) -> Result<Run, LinkError> {
    if text.len() > MAX_LINK_BYTES {
        return Err(LinkError::TooLong(text.len()));
    }
    let is_base64url = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if let Some((i, character)) = text.chars().enumerate().find(|&(_, c)| !is_base64url(c)) {
        return Err(LinkError::InvalidCharacter { character, position: i + 1 });
    }
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| LinkError::Damaged(tr!("it is truncated")))?;
    match bytes.first() {
        None => return Err(LinkError::Empty),
        Some(&version) if version > ENCODING_VERSION => return Err(LinkError::Newer),
        Some(&version) if version < ENCODING_VERSION => {
            return Err(LinkError::Damaged(tr!("its version is unknown")));
        }
        Some(_) => {}
    }
    let (header, body) = bytes.split_at_checked(HEADER_BYTES).ok_or(LinkError::Empty)?;
    if header[1..] != checksum(body) {
        return Err(LinkError::Damaged(tr!("its checksum does not match")));
    }
    decode_body(body)
}

fn decode_body(body: &[u8]) -> Result<Run, LinkError> {
    let payload = inflate(body)?;
    let (columns, rest) = postcard::take_from_bytes::<Columns>(&payload)
        .map_err(|_| LinkError::Damaged(tr!("its contents are malformed")))?;
    let mut run = columns.into_run().ok_or(LinkError::Damaged(tr!("its interventions are inconsistent")))?;
    if !rest.is_empty() {
        let (plan, rest) = postcard::take_from_bytes::<Vec<PlanRecord>>(rest)
            .map_err(|_| LinkError::Damaged(tr!("it has trailing data")))?;
        run.digest = rest.try_into().ok().map(u64::from_le_bytes);
        let ends_with_plan = rest.is_empty() && !plan.is_empty();
        if run.digest.is_none() && !ends_with_plan {
            return Err(LinkError::Damaged(tr!("it has trailing data")));
        }
        run.plan = plan
            .into_iter()
            .map(|(at, act, performed_after)| PlanLine { at, act, performed_after })
            .collect();
    }
    run.validate()?;
    Ok(run)
}

impl Columns {
    fn into_run(self) -> Option<Run> {
        if self.event_deltas.len() != self.actions.len() || self.time_deltas.len() != self.actions.len() {
            return None;
        }
        let (mut after, mut at, previous_msg_id) = (0u32, 0u64, Cell::new(0));
        let interventions = self
            .event_deltas
            .into_iter()
            .zip(self.time_deltas)
            .zip(self.actions)
            .map(|((events, micros), action)| {
                after = after.checked_add(events)?;
                at = at.checked_add(micros)?;
                let action = renumber(&action, &|delta| decode_delta(delta, &previous_msg_id));
                Some(Intervention { after, at: Time(at), action })
            })
            .collect::<Option<Vec<_>>>()?;
        let scenario = Scenario {
            protocol: self.protocol,
            lesson: self.lesson,
            nodes: self.nodes,
            seed: self.seed,
            overrides: self.overrides,
        };
        let length = self.cursor.checked_add(self.events_after_cursor)?;
        let (version, cursor) = (self.version, self.cursor);
        Some(Run { version, scenario, interventions, cursor, length, plan: vec![], digest: None })
    }
}

/// Returns a copy of `action` with `map_id` applied to its message ID, if it has one.
fn renumber(action: &Action, map_id: &dyn Fn(u32) -> u32) -> Action {
    let Ok(action) = action.map_ids(
        &|&node| Ok::<_, Infallible>(node),
        &|&from, &to| Ok((from, to)),
        &|msg_id| Ok(MsgId(map_id(msg_id.0))),
        &|_, &timer_id| Ok(timer_id),
    );
    action
}

/// Returns the zigzag-encoded delta from the previous ID, so that small deltas of either sign stay small.
fn encode_delta(id: u32, previous: &Cell<u32>) -> u32 {
    let delta = id.wrapping_sub(previous.replace(id)) as i32;
    ((delta << 1) ^ (delta >> 31)) as u32
}

fn decode_delta(delta: u32, previous: &Cell<u32>) -> u32 {
    let signed = (delta >> 1) as i32 ^ -((delta & 1) as i32);
    previous.set(previous.get().wrapping_add(signed as u32));
    previous.get()
}

fn checksum(body: &[u8]) -> [u8; 3] {
    let mut hasher = StableHasher::new();
    hasher.write(body);
    let [first, second, third, ..] = hasher.finish().to_le_bytes();
    [first, second, third]
}

/// Compresses with both fixed and dynamic Huffman codes and returns the shorter result. Links are so short
/// that the fixed code (RFC 1951, §3.2.6) usually wins, since a dynamic code must include its table.
fn deflate(payload: &[u8]) -> Vec<u8> {
    let fixed = deflate_with(payload, CompressionStrategy::Fixed);
    let dynamic = deflate_with(payload, CompressionStrategy::Default);
    if fixed.len() <= dynamic.len() { fixed } else { dynamic }
}

fn deflate_with(mut payload: &[u8], strategy: CompressionStrategy) -> Vec<u8> {
    let flags = create_comp_flags_from_zip_params(COMPRESSION_LEVEL, 0, strategy as i32);
    let mut state = CompressorOxide::new(flags);
    let mut out = vec![0; payload.len() + 64];
    let mut written = 0;
    loop {
        let (status, read, produced) = compress(&mut state, payload, &mut out[written..], TDEFLFlush::Finish);
        payload = &payload[read..];
        written += produced;
        match status {
            TDEFLStatus::Okay => out.resize(out.len() * 2, 0),
            TDEFLStatus::Done => break,
            TDEFLStatus::BadParam | TDEFLStatus::PutBufFailed => {
                unreachable!("the parameters are valid and no output callback is used")
            }
        }
    }
    out.truncate(written);
    out
}

/// Decompresses up to [`MAX_INFLATED_BYTES`]. Uses miniz_oxide's core API because
/// `decompress_to_vec_with_limit` doesn't report trailing input.
fn inflate(body: &[u8]) -> Result<Vec<u8>, LinkError> {
    let mut state = Box::<DecompressorOxide>::default();
    let mut out = vec![0; body.len().saturating_mul(4).clamp(256, MAX_INFLATED_BYTES)];
    let (mut read, mut written) = (0, 0);
    loop {
        let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let (status, consumed, produced) = decompress(&mut state, &body[read..], &mut out, written, flags);
        read += consumed;
        written += produced;
        match status {
            TINFLStatus::Done if read < body.len() => {
                return Err(LinkError::Damaged(tr!("it has trailing data")));
            }
            TINFLStatus::Done => {
                out.truncate(written);
                return Ok(out);
            }
            TINFLStatus::HasMoreOutput if out.len() < MAX_INFLATED_BYTES => {
                out.resize(out.len().saturating_mul(2).min(MAX_INFLATED_BYTES), 0);
            }
            TINFLStatus::HasMoreOutput => {
                return Err(LinkError::Damaged(tr!("its decompressed size exceeds the limit")));
            }
            _ => return Err(LinkError::Damaged(tr!("it can't be decompressed"))),
        }
    }
}

#[cfg(test)]
mod tests;
