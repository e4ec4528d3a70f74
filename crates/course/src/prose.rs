//! Rich text as a typed tree. No variant can hold raw HTML, so untrusted lessons cannot inject markup.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A paragraph or a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Block {
    Paragraph(Vec<Inline>),
    /// A list of single-line items.
    List(Vec<Vec<Inline>>),
}

/// A run of text within a paragraph.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Inline {
    /// Plain text.
    Text(String),
    Emphasis(Vec<Inline>),
    /// Strong emphasis.
    Strong(Vec<Inline>),
    /// Inline code, such as a field name or a value.
    Code(String),
    /// A glossary term.
    Term {
        /// The displayed text.
        text: String,
        /// The term's definition, preceded by its name if `text` doesn't contain that.
        tooltip: String,
    },
    Link {
        text: Vec<Inline>,
        /// The link target.
        href: Href,
    },
    /// A formula in plain Unicode, such as "p³".
    Formula(String),
}

/// A validated link target: an `http:` or `https:` URL, or a relative URL within the site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Href(String);

/// The error returned for an invalid link target.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "invalid link target `{0}`; expected an https:// or http:// URL, or a relative one such as \
     lesson/raft-logs/"
)]
pub struct InvalidHref(pub String);

const MAX_HREF_LENGTH: usize = 2_000;

impl Href {
    /// Validates a link target. Rejects schemes other than `http` and `https`, protocol-relative URLs
    /// (`//host`), and characters that browsers silently normalize, such as control characters and
    /// backslashes.
    pub fn new(text: &str) -> Result<Href, InvalidHref> {
        let invalid = || Err(InvalidHref(text.chars().take(80).collect()));
        let is_forbidden =
            |c: char| c.is_control() || c.is_whitespace() || matches!(c, '\\' | '<' | '>' | '"' | '`');
        if text.is_empty() || text.len() > MAX_HREF_LENGTH || text.contains(is_forbidden) {
            return invalid();
        }
        let lower = text.to_ascii_lowercase();
        let rest = lower.strip_prefix("https://").or_else(|| lower.strip_prefix("http://"));
        match rest {
            Some(host) if host.is_empty() || host.starts_with(['/', ':', '?', '#']) => invalid(),
            Some(_) => Ok(Href(text.to_owned())),
            None => {
                let path = text.split(['?', '#']).next().unwrap_or("");
                if path.contains(':') || text.starts_with("//") {
                    invalid()
                } else {
                    Ok(Href(text.to_owned()))
                }
            }
        }
    }

    /// Returns the URL.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns `true` if the link is absolute.
    pub fn is_external(&self) -> bool {
        self.0.get(..4).is_some_and(|scheme| scheme.eq_ignore_ascii_case("http")) && self.0.contains("://")
    }
}

impl TryFrom<String> for Href {
    type Error = InvalidHref;
    fn try_from(text: String) -> Result<Href, InvalidHref> {
        Href::new(&text)
    }
}

impl From<Href> for String {
    fn from(href: Href) -> String {
        href.0
    }
}

impl fmt::Display for Href {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Returns the text of a line without formatting.
pub fn plain_text(line: &[Inline]) -> String {
    let mut text = String::new();
    for inline in line {
        match inline {
            Inline::Text(t) | Inline::Code(t) | Inline::Formula(t) | Inline::Term { text: t, .. } => {
                text.push_str(t);
            }
            Inline::Emphasis(inner) | Inline::Strong(inner) | Inline::Link { text: inner, .. } => {
                text.push_str(&plain_text(inner));
            }
        }
    }
    text
}

/// Counts the whitespace-separated words in `blocks`.
pub fn word_count(blocks: &[Block]) -> usize {
    let count = |block: &Block| match block {
        Block::Paragraph(line) => plain_text(line).split_whitespace().count(),
        Block::List(items) => items.iter().map(|item| plain_text(item).split_whitespace().count()).sum(),
    };
    blocks.iter().map(count).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_only_http_and_relative_links() {
        for good in
            ["https://raft.github.io/raft.pdf", "http://a.b/c:d", "lesson/raft-logs/", "../x?y=a:b", "#s=abc"]
        {
            assert!(Href::new(good).is_ok(), "{good}");
        }
        for bad in [
            "",
            "javascript:alert(1)",
            "JaVaScRiPt:alert(1)",
            "data:text/html,x",
            "java\nscript:alert(1)",
            " https://a.b",
            "//evil.example",
            "\\\\evil.example",
            "https://",
            "https:///a",
            "vbscript:x",
            "mailto:a@b.c",
        ] {
            assert!(Href::new(bad).is_err(), "{bad}");
        }
        assert!(serde_json::from_str::<Href>("\"javascript:x\"").is_err());
    }

    #[test]
    fn only_absolute_links_are_external() {
        assert!(Href::new("https://a.b").unwrap().is_external());
        assert!(!Href::new("http-notes/").unwrap().is_external());
    }

    #[test]
    fn counts_words_across_formatting() {
        let line = vec![
            Inline::Text("S2 wins ".to_owned()),
            Inline::Term { text: "term 3".to_owned(), tooltip: "Not counted.".to_owned() },
            Inline::Strong(vec![Inline::Text(" at once".to_owned())]),
        ];
        assert_eq!(word_count(&[Block::Paragraph(line.clone()), Block::List(vec![line.clone(), line])]), 18);
    }
}
