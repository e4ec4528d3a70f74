//! Parses vector clocks such as `{"node0": 2, "node1": 1}`.
//!
//! Clocks make up most of a log, so they are parsed in one fast pass and *masked*: replaced by short
//! placeholders. The much slower line pattern then runs on the masked text.

use std::collections::BTreeMap;
use std::ops::Range;

/// The start of a placeholder, followed by the clock's index. Real logs don't contain this sequence.
const PLACEHOLDER: &str = "{\u{1}";

/// The size of the host name cache.
const CACHE_SLOTS: usize = 4_096;

/// The progress of an incremental mask.
#[derive(Debug, Default)]
pub struct MaskState {
    /// The masked text so far.
    pub masked: String,
    /// The byte offsets up to which the input has been copied and scanned.
    copied: usize,
    pub offset: usize,
}

/// All vector clocks in a text.
#[derive(Debug, Default)]
pub struct Clocks {
    /// Host names in order of first appearance. A host's ID is its index.
    pub names: Vec<String>,
    ids: BTreeMap<String, u32>,
    /// The `(host, count)` entries of all clocks. Each clock's entries are sorted by host.
    entries: Vec<(u32, u32)>,
    /// The end of each clock in `entries`.
    ends: Vec<usize>,
    /// The byte range of each clock in the original text.
    ranges: Vec<Range<usize>>,
    /// A direct-mapped cache in front of `ids`.
    name_cache: Vec<u32>,
}

impl Clocks {
    /// Parses every clock in `text`. Returns the clocks and the masked text.
    pub fn mask(text: &str) -> (Clocks, String) {
        let (mut clocks, mut state) = (Clocks::default(), MaskState::default());
        clocks.mask_next(text, &mut state, usize::MAX);
        (clocks, state.masked)
    }

    /// Returns `true` if `text` contains a vector clock.
    pub fn any_in(text: &str) -> bool {
        let mut clocks = Clocks::default();
        text.match_indices('{').any(|(brace, _)| clocks.parse_clock(text, brace).is_some())
    }

    /// Masks up to `limit` more clocks. Returns `true` at the end of the text.
    pub fn mask_next(&mut self, text: &str, state: &mut MaskState, limit: usize) -> bool {
        let MaskState { masked, copied, offset } = state;
        let until = self.ends.len().saturating_add(limit);
        while let Some(brace) = text[*offset..].find('{').map(|found| *offset + found) {
            if self.ends.len() == until {
                return false;
            }
            *offset = brace + 1;
            if let Some(end) = self.parse_clock(text, brace) {
                push_literal(masked, &text[*copied..brace]);
                masked.push_str(&format!("{PLACEHOLDER}{}}}", self.ends.len() - 1));
                (*copied, *offset) = (end, end);
            }
        }
        push_literal(masked, &text[*copied..]);
        *offset = text.len();
        true
    }

    /// Returns the index of the clock that a placeholder refers to.
    pub fn parse_placeholder(&self, text: &str) -> Option<usize> {
        let number = text.trim().strip_prefix(PLACEHOLDER)?.strip_suffix('}')?;
        number.parse().ok().filter(|number| *number < self.ends.len())
    }

    /// Returns a clock's `(host, count)` entries.
    pub fn entries(&self, clock: usize) -> &[(u32, u32)] {
        let start = clock.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.entries[start..self.ends[clock]]
    }

    /// Returns a clock's count for one host.
    pub fn count(&self, clock: usize, host: u32) -> u32 {
        let entries = self.entries(clock);
        let position = entries.partition_point(|(entry, _)| *entry < host);
        entries.get(position).filter(|(entry, _)| *entry == host).map_or(0, |(_, count)| *count)
    }

    /// Restores the original clocks in part of a masked text.
    pub fn unmask(&self, masked: &str, text: &str) -> String {
        let mut parts = masked.split(PLACEHOLDER);
        let mut unmasked = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (number, rest) = part.split_once('}').unwrap_or((part, ""));
            let range = number.parse().ok().and_then(|number: usize| self.ranges.get(number));
            unmasked.push_str(range.map_or("", |range| &text[range.clone()]));
            unmasked.push_str(rest);
        }
        unmasked
    }

    /// Returns the host ID and clock index of an event, provided that the clock has an entry for the host.
    pub fn resolve(&self, name: &str, placeholder: &str) -> Option<(u32, usize)> {
        let (clock, host) = (self.parse_placeholder(placeholder)?, self.id(name)?);
        self.entries(clock).iter().any(|(entry, _)| *entry == host).then_some((host, clock))
    }

    fn id(&self, name: &str) -> Option<u32> {
        let cached = self.name_cache.get(cache_slot(name)).copied();
        let cached =
            cached.filter(|&cached| self.names.get(cached as usize).is_some_and(|entry| entry == name));
        cached.or_else(|| self.ids.get(name).copied())
    }

    /// Parses the clock that starts at `brace` and returns its end offset.
    fn parse_clock(&mut self, text: &str, brace: usize) -> Option<usize> {
        let start = self.entries.len();
        let end = self.parse_entries(text, brace + 1);
        match end {
            Some(end) => {
                self.entries[start..].sort_by_key(|(host, _)| *host);
                self.ends.push(self.entries.len());
                self.ranges.push(brace..end);
            }
            None => self.entries.truncate(start),
        }
        end
    }

    fn parse_entries(&mut self, text: &str, mut offset: usize) -> Option<usize> {
        let bytes = text.as_bytes();
        let skip_spaces = |mut offset: usize| {
            while matches!(bytes.get(offset), Some(b' ' | b'\t')) {
                offset += 1;
            }
            offset
        };
        loop {
            offset = skip_spaces(offset);
            // TLA+ prints clocks inside strings, with escaped quotes: {\"w1\":1}.
            let quote = if text[offset..].starts_with("\\\"") { "\\\"" } else { "\"" };
            let name_start = offset + text[offset..].strip_prefix(quote).map(|_| quote.len())?;
            let length = bytes[name_start..].iter().position(|b| matches!(b, b'"' | b'\\' | b'\n' | b'{'))?;
            let name = &text[name_start..name_start + length];
            offset = name_start + length;
            text[offset..].strip_prefix(quote)?;
            offset = skip_spaces(offset + quote.len());
            (bytes.get(offset) == Some(&b':')).then_some(())?;
            offset = skip_spaces(offset + 1);
            let digits = bytes[offset..].iter().take_while(|b| b.is_ascii_digit()).count();
            let count: u32 = text[offset..offset + digits].parse().ok()?;
            let id = self.intern(name);
            self.entries.push((id, count));
            offset = skip_spaces(offset + digits);
            match bytes.get(offset)? {
                b',' => offset += 1,
                b'}' => return Some(offset + 1),
                _ => return None,
            }
        }
    }

    fn intern(&mut self, name: &str) -> u32 {
        let id = self.id(name).unwrap_or_else(|| {
            let id = self.names.len() as u32;
            self.names.push(name.to_owned());
            self.ids.insert(name.to_owned(), id);
            id
        });
        self.name_cache.resize(CACHE_SLOTS, u32::MAX);
        self.name_cache[cache_slot(name)] = id;
        id
    }
}

/// Appends text that isn't a clock. Forged placeholders are disarmed, because each could expand to a huge clock.
fn push_literal(masked: &mut String, text: &str) {
    masked.extend(text.chars().map(|c| if c == '\u{1}' { char::REPLACEMENT_CHARACTER } else { c }));
}

/// Returns a host name's slot in the cache, using the djb2 hash.
fn cache_slot(name: &str) -> usize {
    name.bytes().fold(5_381u32, |hash, byte| hash.wrapping_mul(33) ^ u32::from(byte)) as usize % CACHE_SLOTS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forged_placeholders_do_not_expand() {
        let text = "{\u{1}0} {\"a\":1} {\u{1}0}";
        let (clocks, masked) = Clocks::mask(text);
        assert_eq!(clocks.unmask(&masked, text), "{\u{fffd}0} {\"a\":1} {\u{fffd}0}");
    }

    #[test]
    fn mask_round_trips() {
        let text = "a {\"a\":1, \"b b\" : 22} x\n{ \"a\": 2 }{\"a\":true} {\\\"w\\\":3}";
        let (clocks, masked) = Clocks::mask(text);
        assert_eq!(clocks.names, ["a", "b b", "w"]);
        assert_eq!(clocks.entries(0), [(0, 1), (1, 22)]);
        assert_eq!(clocks.entries(2), [(2, 3)]);
        assert!(masked.len() < text.len() && masked.contains("{\"a\":true}"), "{masked}");
        assert_eq!(clocks.unmask(&masked, text), text);
        assert_eq!(clocks.parse_placeholder("{\u{1}1}"), Some(1));
        assert_eq!(clocks.parse_placeholder("{\u{1}9}"), None);
    }
}
