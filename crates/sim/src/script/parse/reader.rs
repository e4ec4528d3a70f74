//! A tokenizer for a single line, with parsers for the basic value types.

use std::ops::RangeInclusive;

use faultline_model::Duration;

use super::{ParseResult, ScriptError};
use crate::Run;
use crate::script::Peer;

/// A whitespace-delimited word and its byte offset in the line.
#[derive(Clone, Copy)]
pub(super) struct Word<'t> {
    pub text: &'t str,
    pub start: usize,
}

/// A cursor over the words of a line.
///
/// Methods with an `expected` parameter use it in error hints, as in "expected a node, such as S2".
pub(super) struct Reader<'t> {
    code: &'t str,
    position: usize,
    line: usize,
    /// The byte offset of the line in the script.
    line_offset: usize,
}

/// Returns `true` if `text` is a valid name: a letter followed by letters, digits, `_` and `-`. A name can't
/// end in `-`, which would be ambiguous before an arrow.
pub(crate) fn is_name(text: &str) -> bool {
    text.starts_with(char::is_alphabetic)
        && !text.ends_with('-')
        && text.chars().all(|c| c.is_alphanumeric() || c == '_' || c == '-')
}

impl<'t> Reader<'t> {
    pub fn new(code: &'t str, line: usize, line_offset: usize) -> Reader<'t> {
        Reader { code, position: 0, line, line_offset }
    }

    /// Returns an error for a byte range of the line.
    pub fn error_at<T>(&self, offset: usize, length: usize, message: String, help: &str) -> ParseResult<T> {
        Err(self.locate(offset, length, message, help))
    }

    fn locate(&self, offset: usize, length: usize, message: String, help: &str) -> Box<ScriptError> {
        let column = self.code[..offset].chars().count() + 1;
        let span = self.line_offset + offset..self.line_offset + offset + length;
        Box::new(ScriptError { line: self.line, column, span, message, help: help.to_owned() })
    }

    /// Returns an error that points at `word`.
    pub fn error_at_word<T>(&self, word: Word<'_>, message: String, help: &str) -> ParseResult<T> {
        self.error_at(word.start, word.text.len(), message, help)
    }

    /// Consumes the name of the next option, if any, and adds it to `seen`. Fails if it's already there.
    pub fn next_option(&mut self, seen: &mut Vec<&'t str>) -> ParseResult<Option<Word<'t>>> {
        let Some(word) = self.try_peek() else { return Ok(None) };
        if seen.contains(&word.text) {
            let message = format!("`{}` is specified twice", word.text);
            return self.error_at_word(word, message, "remove one of them");
        }
        seen.push(word.text);
        self.skip();
        Ok(Some(word))
    }

    /// Returns the unconsumed part of the line, trimmed.
    pub fn remaining(&self) -> Word<'t> {
        let rest = &self.code[self.position..];
        let start = self.position + rest.len() - rest.trim_start().len();
        Word { text: rest.trim(), start }
    }

    pub fn is_at_end(&self) -> bool {
        self.remaining().text.is_empty()
    }

    /// Returns the next word without consuming it.
    pub fn try_peek(&self) -> Option<Word<'t>> {
        let rest = self.remaining();
        let text = rest.text.split_whitespace().next()?;
        Some(Word { text, start: rest.start })
    }

    /// Returns the next word without consuming it, or an error at the end of the line.
    pub fn peek(&self, expected: &str) -> ParseResult<Word<'t>> {
        match self.try_peek() {
            Some(word) => Ok(word),
            None => {
                let end = self.code.trim_end().len();
                self.error_at(end, 0, "unexpected end of line".to_owned(), &format!("expected {expected}"))
            }
        }
    }

    pub fn next_word(&mut self, expected: &str) -> ParseResult<Word<'t>> {
        let word = self.peek(expected)?;
        self.skip();
        Ok(word)
    }

    /// Consumes the next word, if any.
    pub fn skip(&mut self) -> &mut Reader<'t> {
        if let Some(word) = self.try_peek() {
            self.position = word.start + word.text.len();
        }
        self
    }

    /// Consumes leading whitespace and the following `bytes` bytes.
    pub fn advance(&mut self, bytes: usize) {
        self.position = self.remaining().start + bytes;
    }

    pub fn try_keyword(&mut self, keyword: &str) -> bool {
        let found = self.try_peek().is_some_and(|word| word.text == keyword);
        if found {
            self.skip();
        }
        found
    }

    pub fn keyword(&mut self, keyword: &str) -> ParseResult<()> {
        self.either_keyword(keyword, keyword)
    }

    pub fn either_keyword(&mut self, a: &str, b: &str) -> ParseResult<()> {
        let word = self.next_word(&format!("`{a}`"))?;
        if word.text == a || word.text == b {
            return Ok(());
        }
        self.error_at_word(word, format!("unexpected `{}`", word.text), &format!("expected `{a}`"))
    }

    /// Returns an error unless the whole line has been consumed.
    pub fn expect_end(&self) -> ParseResult<()> {
        let rest = self.remaining();
        if rest.text.is_empty() {
            return Ok(());
        }
        let help = if rest.text.starts_with('#') {
            "to start a comment, put a space after the #"
        } else {
            "expected one command per line"
        };
        self.error_at_word(rest, format!("unexpected `{}`", rest.text), help)
    }

    pub fn name(&mut self, expected: &str) -> ParseResult<String> {
        let word = self.next_word(expected)?;
        if is_name(word.text) {
            return Ok(word.text.to_owned());
        }
        self.error_at_word(word, format!("invalid name `{}`", word.text), &format!("expected {expected}"))
    }

    /// Parses the name of a knob, which may be a path such as `web.calls.0.retries`.
    pub fn knob(&mut self, expected: &str) -> ParseResult<String> {
        if is_name(&self.peek(expected)?.text.replace('.', "_")) {
            return Ok(self.next_word(expected)?.text.to_owned());
        }
        self.name(expected)
    }

    pub fn node(&mut self) -> ParseResult<String> {
        self.name("a node, such as S2")
    }

    pub fn number(&mut self, expected: &str, range: RangeInclusive<u64>) -> ParseResult<u64> {
        let word = self.next_word(expected)?;
        self.parse_number(word, word.text, expected, range)
    }

    pub fn parse_number(
        &self,
        word: Word<'_>,
        digits: &str,
        expected: &str,
        range: RangeInclusive<u64>,
    ) -> ParseResult<u64> {
        let number = digits.bytes().all(|byte| byte.is_ascii_digit()).then(|| digits.parse::<u64>());
        match number {
            Some(Ok(number)) if range.contains(&number) => Ok(number),
            Some(Err(_) | Ok(_)) if !digits.is_empty() => {
                let (low, high) = (range.start(), range.end());
                let message = format!("`{digits}` is out of range");
                self.error_at_word(word, message, &format!("expected a number from {low} to {high}"))
            }
            _ => self.error_at_word(
                word,
                format!("invalid number `{}`", word.text),
                &format!("expected {expected}"),
            ),
        }
    }

    pub fn duration(&mut self, expected: &str) -> ParseResult<Duration> {
        let word = self.next_word(expected)?;
        self.parse_duration(word, word.text, expected)
    }

    pub fn parse_duration(&self, word: Word<'_>, text: &str, expected: &str) -> ParseResult<Duration> {
        match text.parse::<Duration>() {
            Ok(duration) if duration.0 <= Run::MAX_MICROS => Ok(duration),
            Ok(_) => self.error_at_word(word, format!("`{text}` is too long"), "the limit is ten years"),
            Err(_) => self.error_at_word(
                word,
                format!("invalid duration `{text}`"),
                &format!("expected {expected}"),
            ),
        }
    }

    /// Parses `S1->S2`, or `S1<->S2` if `allow_bidirectional` is set.
    pub fn link(&mut self, allow_bidirectional: bool) -> ParseResult<(String, Peer)> {
        let word = self.next_word("a link, such as S1->S3")?;
        let (from, to, bidirectional) = match (word.text.split_once("<->"), word.text.split_once("->")) {
            (Some((from, to)), _) => (from, to, true),
            (None, Some((from, to))) => (from, to, false),
            (None, None) => {
                let message = format!("invalid link `{}`", word.text);
                return self.error_at_word(word, message, "expected a link without spaces, such as S1->S3");
            }
        };
        if bidirectional && !allow_bidirectional {
            let message = "a message travels in only one direction".to_owned();
            return self.error_at_word(word, message, "expected a one-way link, such as S1->S3");
        }
        for name in [from, to] {
            if !is_name(name) {
                return self.error_at_word(
                    word,
                    format!("invalid node name `{name}`"),
                    "expected a link, such as S1->S3",
                );
            }
        }
        Ok((from.to_owned(), Peer { name: to.to_owned(), bidirectional }))
    }

    /// Parses the rest of the line as either bare text or a quoted string.
    pub fn rest_of_line(&mut self, expected: &str) -> ParseResult<String> {
        self.peek(expected)?;
        let rest = self.remaining();
        if rest.text.starts_with('"') {
            return self.quoted();
        }
        self.position = self.code.len();
        if rest.text.contains(|c: char| c.is_control()) {
            let message = "unexpected control character".to_owned();
            return self.error_at_word(rest, message, "quote the text and use an escape such as \\u{9}");
        }
        Ok(rest.text.to_owned())
    }

    /// Parses a name or a quoted string.
    pub fn name_or_quoted(&mut self, expected: &str) -> ParseResult<String> {
        if self.peek(expected)?.text.starts_with('"') { self.quoted() } else { self.name(expected) }
    }

    fn quoted(&mut self) -> ParseResult<String> {
        let rest = self.remaining();
        let mut text = String::new();
        let mut chars = rest.text.char_indices().skip(1);
        while let Some((i, c)) = chars.next() {
            match c {
                '"' => {
                    self.position = rest.start + i + 1;
                    return Ok(text);
                }
                '\\' => {
                    let tail = &rest.text[i + 1..];
                    match unescape(tail) {
                        Some((c, length)) => {
                            text.push(c);
                            for _ in 0..tail[..length].chars().count() {
                                chars.next();
                            }
                        }
                        None => {
                            let help = "expected \\\", \\\\, \\n or \\u{…}";
                            let message = "invalid escape sequence".to_owned();
                            return self.error_at(rest.start + i, 1, message, help);
                        }
                    }
                }
                other => text.push(other),
            }
        }
        self.error_at_word(rest, "unterminated string".to_owned(), "expected a closing \"")
    }
}

/// Decodes the escape sequence after a backslash. Returns the character and the sequence's length in bytes.
fn unescape(tail: &str) -> Option<(char, usize)> {
    match tail.chars().next()? {
        c @ ('"' | '\\') => Some((c, 1)),
        'n' => Some(('\n', 1)),
        'u' => {
            let digits = tail.strip_prefix("u{")?.split_once('}')?.0;
            let code = u32::from_str_radix(digits, 16).ok().filter(|_| digits.len() <= 6)?;
            Some((char::from_u32(code)?, digits.len() + 3))
        }
        _ => None,
    }
}

/// Returns the candidate closest to `word`, if any is close enough to suggest.
pub(super) fn suggest<'c>(word: &str, candidates: &[&'c str]) -> Option<&'c str> {
    let lower = word.to_ascii_lowercase();
    let (distance, best) = candidates
        .iter()
        .map(|&candidate| (edit_distance(&lower, candidate), candidate))
        .min_by_key(|&(d, _)| d)?;
    (distance <= 2 && distance < best.len()).then_some(best)
}

/// Returns the optimal string alignment distance: the number of substitutions, insertions, deletions and
/// adjacent transpositions. Returns `usize::MAX` if either word is longer than 32 characters.
fn edit_distance(a: &str, b: &str) -> usize {
    let (a, b): (Vec<char>, Vec<char>) = (a.chars().collect(), b.chars().collect());
    if a.len().max(b.len()) > 32 {
        return usize::MAX;
    }
    let mut table = vec![vec![0; b.len() + 1]; a.len() + 1];
    for i in 0..=a.len() {
        for j in 0..=b.len() {
            table[i][j] = if i == 0 || j == 0 {
                i + j
            } else {
                let substitution = table[i - 1][j - 1] + usize::from(a[i - 1] != b[j - 1]);
                let mut best = substitution.min(table[i - 1][j] + 1).min(table[i][j - 1] + 1);
                if i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] {
                    best = best.min(table[i - 2][j - 2] + 1);
                }
                best
            };
        }
    }
    table[a.len()][b.len()]
}
