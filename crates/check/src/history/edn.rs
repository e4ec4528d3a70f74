//! A reader for the values in a recorded history, in either EDN or JSON.
//!
//! General-purpose parsers don't fit this job. Jepsen writes histories with Clojure's printer, whose output
//! is a superset of EDN (`#object[…]`, `##Inf`, `#"regex"`), and numbers must be compared exactly at any
//! size: rounding two 128-bit IDs to the same float would report a duplicate that doesn't exist.

use std::borrow::Cow;
use std::fmt;

use faultline_i18n::tr;

use super::error::shorten;
use crate::spec::Atom;

/// Nesting limit, which keeps the recursive descent from overflowing the stack.
const MAX_DEPTH: usize = 100;

/// The length from which a list of integers is kept as text, in bytes.
const MIN_UNPARSED_BYTES: usize = 256;

/// A parsed value. Tags are dropped, and lists and vectors are the same, as they are for Clojure's `=`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Edn<'a> {
    #[default]
    Nil,
    /// A number, exactly as written but without a `+` sign, an `N` or `M` suffix, or JSON's `.0`.
    Number(&'a str),
    /// A keyword (with its colon), symbol, boolean or character.
    Symbol(&'a str),
    String(Cow<'a, str>),
    List(Vec<Edn<'a>>),
    /// A long list of unsigned integers that is an entry's value, as the text between its brackets. A
    /// broadcast history holds millions of these integers, which would take 32 bytes each once parsed.
    Integers(&'a str),
    Set(Vec<Edn<'a>>),
    Map(Vec<(Edn<'a>, Edn<'a>)>),
}

impl<'a> Edn<'a> {
    /// Returns the name of a keyword, symbol or string, so that EDN's `:ok` matches JSON's `"ok"`.
    pub fn name(&self) -> Option<&str> {
        match self {
            Edn::Symbol(name) => Some(name.trim_start_matches(':')),
            Edn::String(name) => Some(name.trim_start_matches(':')),
            _ => None,
        }
    }

    pub fn as_list(&self) -> Option<&[Edn<'a>]> {
        if let Edn::List(items) = self { Some(items) } else { None }
    }

    /// Returns the elements of a list or set.
    pub fn elements(&self) -> Option<impl Iterator<Item = Cow<'_, Edn<'a>>>> {
        let (items, text): (&[Edn<'a>], &'a str) = match self {
            Edn::List(items) | Edn::Set(items) => (items, ""),
            Edn::Integers(text) => (&[], text),
            _ => return None,
        };
        let integers = text.split([',', ' ']).filter(|digits| !digits.is_empty());
        Some(items.iter().map(Cow::Borrowed).chain(integers.map(|digits| Cow::Owned(Edn::Number(digits)))))
    }

    /// Returns the value of an integer. `5.0` counts as 5, since JSON has only one number type.
    pub fn as_integer(&self) -> Option<i64> {
        let Edn::Number(digits) = self else { return None };
        digits.strip_suffix(".0").unwrap_or(digits).parse().ok()
    }

    /// Looks up a map entry by the name of its key.
    pub fn get(&self, name: &str) -> Option<&Edn<'a>> {
        let Edn::Map(entries) = self else { return None };
        entries.iter().find(|(key, _)| key.name() == Some(name)).map(|(_, value)| value)
    }

    /// Returns a canonical text for comparison and display. Strings are quoted only when they could be
    /// mistaken for another type, so the number 7 and the string "7" stay distinct.
    pub fn canonical(&self) -> Cow<'_, str> {
        match self {
            Edn::Number(text) | Edn::Symbol(text) => Cow::Borrowed(text),
            Edn::String(text) if text.is_empty() || is_unambiguous(text) => Cow::Borrowed(text),
            other => Cow::Owned(other.to_string()),
        }
    }

    /// Returns the [canonical](Self::canonical) text, or `None` for nil.
    pub fn to_atom(&self) -> Option<Atom> {
        (*self != Edn::Nil).then(|| self.canonical().into())
    }
}

fn is_unambiguous(text: &str) -> bool {
    text.starts_with(char::is_alphabetic)
        && !matches!(text, "nil" | "true" | "false")
        && !text.contains(char::is_control)
}

/// Prints EDN. Sets and maps are sorted, so equal values print identically.
impl fmt::Display for Edn<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (open, mut items, close): (_, Vec<String>, _) = match self {
            Edn::Nil => return f.write_str("nil"),
            Edn::Number(text) | Edn::Symbol(text) => return f.write_str(text),
            Edn::String(text) => return write!(f, "{text:?}"),
            Edn::List(_) | Edn::Integers(_) => {
                ("[", self.elements().into_iter().flatten().map(|item| item.to_string()).collect(), "]")
            }
            Edn::Set(items) => ("#{", items.iter().map(Edn::to_string).collect(), "}"),
            Edn::Map(entries) => ("{", entries.iter().map(|(k, v)| format!("{k} {v}")).collect(), "}"),
        };
        if open != "[" {
            items.sort_unstable();
        }
        write!(f, "{open}{}{close}", items.join(" "))
    }
}

/// A syntax error.
#[derive(Debug)]
pub(super) struct SyntaxError {
    /// Byte offset of the error, or `None` if a bracket or string is never closed.
    pub offset: Option<usize>,
    pub message: String,
}

impl SyntaxError {
    fn unclosed() -> SyntaxError {
        let message = tr!("a bracket or string that opens here is never closed; is the file truncated?");
        SyntaxError { offset: None, message: message.to_owned() }
    }
}

/// A cursor that reads values from a string.
pub(super) struct Reader<'a> {
    text: &'a str,
    /// Byte offset of the next unread character.
    pub offset: usize,
    /// In JSON, colons are separators and `null` is nil.
    is_json: bool,
}

impl<'a> Reader<'a> {
    pub fn new(text: &'a str, is_json: bool) -> Reader<'a> {
        Reader { text, offset: 0, is_json }
    }

    pub fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    pub fn skip_line(&mut self) {
        self.offset += self.rest().find('\n').unwrap_or(self.rest().len());
    }

    /// Skips separators and comments, and returns the next byte without consuming it.
    pub fn peek(&mut self) -> Option<u8> {
        loop {
            match *self.text.as_bytes().get(self.offset)? {
                b';' => self.skip_line(),
                byte if self.is_separator(byte) => self.offset += 1,
                byte => return Some(byte),
            }
        }
    }

    pub fn read(&mut self) -> Result<Edn<'a>, SyntaxError> {
        self.read_nested(0)
    }

    fn is_separator(&self, byte: u8) -> bool {
        byte.is_ascii_whitespace() || byte == b',' || self.is_json && byte == b':'
    }

    fn error(&self, message: impl Into<String>) -> SyntaxError {
        SyntaxError { offset: Some(self.offset), message: message.into() }
    }

    fn read_nested(&mut self, depth: usize) -> Result<Edn<'a>, SyntaxError> {
        match self.peek().filter(|_| depth < MAX_DEPTH).ok_or_else(SyntaxError::unclosed)? {
            b'[' if depth <= 1
                && let Some(text) = self.read_integers() =>
            {
                Ok(Edn::Integers(text))
            }
            b'[' => self.read_items(b']', depth).map(Edn::List),
            b'(' => self.read_items(b')', depth).map(Edn::List),
            b'{' => {
                let items = self.read_items(b'}', depth)?;
                if items.len() % 2 == 1 {
                    return Err(self.error(tr!("this map has a key without a value")));
                }
                let mut items = items.into_iter();
                Ok(Edn::Map(std::iter::from_fn(|| items.next().zip(items.next())).collect()))
            }
            b'"' => self.read_string().map(Edn::String),
            close @ (b']' | b')' | b'}') => {
                Err(self.error(tr!("unmatched `{bracket}`", bracket = char::from(close))))
            }
            b'#' if self.rest().starts_with("#{") => {
                self.offset += 1;
                self.read_items(b'}', depth).map(Edn::Set)
            }
            // A tag, such as `#jepsen.history.Op`, applies to the next value.
            b'#' if !self.rest().starts_with("##") && !self.rest().starts_with("#'") => {
                self.read_token();
                self.read_nested(depth + 1)
            }
            _ => self.read_scalar(),
        }
    }

    /// Consumes a vector if it's long and holds only unsigned integers.
    fn read_integers(&mut self) -> Option<&'a str> {
        let body = &self.rest()[1..];
        let length = body.bytes().position(|byte| !matches!(byte, b'0'..=b'9' | b',' | b' '))?;
        (length >= MIN_UNPARSED_BYTES && body.as_bytes()[length] == b']').then(|| {
            self.offset += length + 2;
            &body[..length]
        })
    }

    fn read_items(&mut self, close: u8, depth: usize) -> Result<Vec<Edn<'a>>, SyntaxError> {
        self.offset += 1;
        let mut items = vec![];
        while self.peek() != Some(close) {
            items.push(self.read_nested(depth + 1)?);
        }
        self.offset += 1;
        Ok(items)
    }

    fn read_token(&mut self) -> &'a str {
        let rest = self.rest();
        // The character after a backslash is literal, even if it's a bracket.
        let start = if rest.starts_with('\\') { rest.len().min(2) } else { 1 };
        let is_end = |&byte: &u8| self.is_separator(byte) || b"[](){}\";".contains(&byte);
        let length = rest.as_bytes()[start..].iter().position(is_end).map_or(rest.len(), |end| start + end);
        self.offset += length;
        &rest[..length]
    }

    fn read_scalar(&mut self) -> Result<Edn<'a>, SyntaxError> {
        let token = self.read_token();
        if token == "nil" || self.is_json && token == "null" {
            return Ok(Edn::Nil);
        }
        if !token.trim_start_matches(['-', '+']).starts_with(|c: char| c.is_ascii_digit()) {
            return Ok(Edn::Symbol(token));
        }
        let number = token.trim_start_matches('+').trim_end_matches(['N', 'M']);
        // JSON has only one number type, so `2.0` and `2` are the same value.
        let number = number.strip_suffix(".0").filter(|_| self.is_json).unwrap_or(number);
        if number.starts_with("0x") || number.bytes().all(|b| b.is_ascii_digit() || b"+-./eE".contains(&b)) {
            return Ok(Edn::Number(number));
        }
        Err(self.error(tr!("`{token}` is not a valid number", token = shorten(token))))
    }

    fn read_string(&mut self) -> Result<Cow<'a, str>, SyntaxError> {
        let body = &self.rest()[1..];
        let mut escaped = false;
        let is_end = |byte: u8| {
            let is_quote = byte == b'"' && !escaped;
            escaped = byte == b'\\' && !escaped;
            is_quote
        };
        let body = &body[..body.bytes().position(is_end).ok_or_else(SyntaxError::unclosed)?];
        self.offset += body.len() + 2;
        Ok(if body.contains('\\') { Cow::Owned(unescape(body)) } else { Cow::Borrowed(body) })
    }
}

/// Decodes the escapes of EDN and JSON. Others, which occur in regex literals, are left as written.
fn unescape(text: &str) -> String {
    let mut units: Vec<u16> = vec![];
    let mut chars = text.chars();
    while let Some(mut c) = chars.next() {
        if c == '\\' {
            let hex = chars.as_str().strip_prefix('u').and_then(|rest| rest.get(..4));
            if let Some(unit) = hex.and_then(|hex| u16::from_str_radix(hex, 16).ok()) {
                units.push(unit);
                chars.nth(4);
                continue;
            }
            c = match chars.next().unwrap_or('\\') {
                'n' => '\n',
                't' => '\t',
                'r' => '\r',
                'b' => '\u{8}',
                'f' => '\u{c}',
                literal @ ('"' | '\\' | '/') => literal,
                other => {
                    units.push(u16::from(b'\\'));
                    other
                }
            };
        }
        units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16_lossy(&units)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn canonical(text: &str, is_json: bool) -> String {
        Reader::new(text, is_json).read().unwrap().canonical().into_owned()
    }

    #[test]
    fn equal_values_have_the_same_canonical_text() {
        assert_eq!(canonical("#{2 1}", false), canonical("#{1, 2}", false));
        assert_eq!(canonical("(1N nil)", false), canonical("[1,null]", true));
        assert_eq!(canonical("[2.0,2.05]", true), canonical("[2 2.05]", false));
        assert_eq!(
            canonical(r#"{"b" 2, "a" "é😀"}"#, false),
            canonical(r#"{"a":"\u00e9\ud83d\ude00","b":2}"#, true)
        );
    }

    #[test]
    fn long_lists_of_integers_stay_unparsed_but_equal() {
        let integers = (0..200).map(|i| i.to_string()).collect::<Vec<_>>().join(", ");
        let vector = format!("[{integers}]");
        assert!(matches!(Reader::new(&vector, true).read(), Ok(Edn::Integers(_))));
        assert_eq!(canonical(&vector, true), canonical(&format!("({integers})"), false));
        assert_eq!(
            Reader::new(&format!("[{integers} -1]"), true).read().unwrap().as_list().unwrap().len(),
            201
        );
    }

    #[test]
    fn types_and_large_numbers_stay_distinct() {
        let values =
            ["7", "\"7\"", ":a", "\":a\"", "\"a\"", "true", "\"true\"", "nil", "\"nil\"", "[7]", "\"[7]\""];
        let large = ["340282366920938463463374607431768211455", "340282366920938463463374607431768211454"];
        let texts: std::collections::BTreeSet<String> =
            values.iter().chain(&large).map(|value| canonical(value, false)).collect();
        assert_eq!(texts.len(), values.len() + large.len());
    }

    #[test]
    fn reads_clojure_printer_output() {
        let text = r#"{:at #object[java.lang.Object 0x5e9f23b4 "x"], :re #"\d+", :max ##Inf, :c \}, :f a.b$c_BANG_,
            :var #'a/b, :ns #:a{:b 1/2}, :last 1}"#;
        assert_eq!(Reader::new(text, false).read().unwrap().get("last"), Some(&Edn::Number("1")));
    }
}
