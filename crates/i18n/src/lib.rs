//! Message lookup for translated text, in the style of GNU gettext.
//!
//! The English text in the source code is the lookup key. Until a [`Catalog`] is installed, and for any
//! message that it lacks, the English is used.
//!
//! ```
//! use faultline_i18n::{msg, tr, translate, trn};
//!
//! let node = "S1";
//! assert_eq!(tr!("{node} votes for {peer}", peer = "S2"), "S1 votes for S2");
//! assert_eq!(trn!("{n} server", "{n} servers", 3), "3 servers");
//!
//! const TITLE: &str = msg!("Inspector");
//! assert_eq!(translate(TITLE), "Inspector");
//! ```
//!
//! Translated text is for display only. It must never reach protocol state, a digest or a script, and
//! code must never branch on it.

use std::cell::Cell;
use std::fmt::{Display, Write};
use std::sync::OnceLock;

pub use faultline_i18n_macros::{tr, trn};

/// Marks a string literal for extraction without translating it, for use in constants. Pass the value to
/// [`translate`] where it is displayed.
#[macro_export]
macro_rules! msg {
    ($message:literal $(,)?) => {
        $message
    };
}

/// The translations for one language.
#[derive(Debug)]
pub struct Catalog {
    /// `(message, translation)` pairs sorted by message. Plural forms are separated by NUL.
    entries: Vec<(&'static str, &'static str)>,
}

impl Catalog {
    /// Parses a little-endian gettext `.mo` file. Returns `None` if the file is malformed.
    pub fn from_mo(bytes: &'static [u8]) -> Option<Catalog> {
        const MAGIC: usize = 0x9504_12de;
        let word = |offset: usize| Some(u32::from_le_bytes(*bytes.get(offset..)?.first_chunk()?) as usize);
        let string = |table: usize, index: usize| {
            let descriptor = table.checked_add(index.checked_mul(8)?)?;
            let (length, offset) = (word(descriptor)?, word(descriptor + 4)?);
            str::from_utf8(bytes.get(offset..)?.get(..length)?).ok()
        };
        if word(0)? != MAGIC {
            return None;
        }
        let (count, messages, translations) = (word(8)?, word(12)?, word(16)?);
        let mut entries = Vec::new();
        for index in 0..count {
            // A plural entry is keyed by its singular form.
            let message = string(messages, index)?.split('\0').next()?;
            // The empty message holds the file's metadata.
            if !message.is_empty() {
                entries.push((message, string(translations, index)?));
            }
        }
        entries.is_sorted_by_key(|entry| entry.0).then_some(Catalog { entries })
    }

    /// Makes this the catalog for the rest of the process. Only the first call has any effect.
    pub fn install(self) {
        INSTALLED.get_or_init(|| self);
    }

    fn get(&self, message: &str) -> Option<&'static str> {
        let index = self.entries.binary_search_by_key(&message, |entry| entry.0).ok()?;
        Some(self.entries[index].1)
    }
}

static INSTALLED: OnceLock<Catalog> = OnceLock::new();

thread_local! {
    /// Whether this thread is inside [`untranslated`].
    static SUSPENDED: Cell<bool> = const { Cell::new(false) };
}

fn active_catalog() -> Option<&'static Catalog> {
    INSTALLED.get().filter(|_| !SUSPENDED.get())
}

/// Runs `f` with translation turned off, for messages that are stored or hashed rather than displayed.
pub fn untranslated<R>(f: impl FnOnce() -> R) -> R {
    let previous = SUSPENDED.replace(true);
    let result = f();
    SUSPENDED.set(previous);
    result
}

/// Returns the translation of `message`, or `message` itself if there is none.
///
/// Use this for text that was marked with [`msg!`] or declared by a protocol, and [`tr!`] for literals.
pub fn translate(message: &str) -> &str {
    active_catalog().and_then(|catalog| catalog.get(message)).unwrap_or(message)
}

/// Implements [`tr!`]. `values` follow the order in which the placeholders first appear in `message`.
#[doc(hidden)]
pub fn format(message: &str, values: &[&dyn Display]) -> String {
    interpolate(translate(message), message, values)
}

/// Implements [`trn!`] for languages with two plural forms.
#[doc(hidden)]
pub fn format_plural(singular: &str, plural: &str, is_one: bool, values: &[&dyn Display]) -> String {
    let translated = active_catalog().and_then(|catalog| catalog.get(singular)?.split_once('\0'));
    let (one, other) = translated.unwrap_or((singular, plural));
    interpolate(if is_one { one } else { other }, plural, values)
}

/// Fills in `template`, taking the order of `values` from the placeholders of the English `message`.
fn interpolate(template: &str, message: &str, values: &[&dyn Display]) -> String {
    let names = placeholders(message);
    let mut text = String::new();
    for segment in (Segments { rest: template }) {
        match segment {
            Segment::Literal(literal) => text.push_str(literal),
            Segment::Placeholder(name) => {
                if let Some((_, value)) = names.iter().zip(values).find(|(known, _)| **known == name) {
                    let _ = write!(text, "{value}");
                }
            }
        }
    }
    text
}

/// Returns the distinct placeholder names in `message`, in order of first appearance.
pub fn placeholders(message: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for segment in (Segments { rest: message }) {
        if let Segment::Placeholder(name) = segment
            && !names.contains(&name)
        {
            names.push(name);
        }
    }
    names
}

enum Segment<'a> {
    Literal(&'a str),
    Placeholder(&'a str),
}

/// Splits a template into literal text and placeholders. `{{` and `}}` are escaped braces.
struct Segments<'a> {
    rest: &'a str,
}

impl<'a> Iterator for Segments<'a> {
    type Item = Segment<'a>;

    fn next(&mut self) -> Option<Segment<'a>> {
        let text = self.rest;
        let find = |from: usize, stops: &[u8]| {
            (from..text.len()).find(|&index| stops.contains(&text.as_bytes()[index])).unwrap_or(text.len())
        };
        let (segment, end) = match text.as_bytes() {
            [] => return None,
            [b'{', b'{', ..] => (Segment::Literal("{"), 2),
            [b'}', b'}', ..] => (Segment::Literal("}"), 2),
            [b'{', ..] => (Segment::Placeholder(&text[1..find(1, b":}")]), find(1, b"}") + 1),
            [b'}', ..] => (Segment::Literal("}"), 1),
            _ => {
                let end = find(0, b"{}");
                (Segment::Literal(&text[..end]), end)
            }
        };
        self.rest = text.get(end..).unwrap_or_default();
        Some(segment)
    }
}
