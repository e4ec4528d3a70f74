//! The protocols' presentations: the drawings, colors and labels that every lesson on a protocol starts from.
//!
//! `content/presentations.yaml` has an entry for each protocol. A presentation complements the protocol's
//! `ProtocolDisplay`, whose own terms appear under Details.

use std::ops::Range;
use std::sync::OnceLock;

use super::error::{CompileResult, Diagnostic};
use super::form::PresentationForm;
use super::locate;
use super::lower::{self, BlockContext};
use crate::{Casting, Labels};

static SOURCE: OnceLock<String> = OnceLock::new();

/// Initializes the presentations from the text of `content/presentations.yaml`. Later calls have no effect. In a native
/// build, that happens automatically.
pub fn init_presentations(text: impl FnOnce() -> String) {
    SOURCE.get_or_init(text);
}

/// The appearance of a protocol before a lesson adds its story.
#[derive(Default)]
pub(super) struct Presentation {
    pub casting: Casting,
    pub labels: Labels,
}

impl BlockContext<'_> {
    /// Returns the presentation of the protocol that this block names, which is empty if it has none.
    pub fn presentation(&self, protocol: &str) -> Presentation {
        #[cfg(not(target_family = "wasm"))]
        init_presentations(|| crate::content::read_content_file("presentations.yaml"));
        compile(SOURCE.get().map_or("", String::as_str), protocol).unwrap_or_else(|error| {
            let message = format!("the presentation of `{protocol}` is invalid: {}", error.message);
            self.report(self.span_of_key("protocol"), message);
            Presentation::default()
        })
    }
}

fn compile(source: &str, protocol: &str) -> CompileResult<Presentation> {
    let Some(entry) = find_entry(source, protocol) else { return Ok(Presentation::default()) };
    let context = BlockContext::new(source, entry);
    let PresentationForm { cast, colors, clocks, words } = context.parse()?;
    let clocks = context.clocks(clocks).unwrap_or_default();
    let casting = Casting { clocks, ..context.casting(cast, colors, None) };
    // The names aren't resolved, because a lesson's cast needn't have every role.
    let mut errors: Vec<Diagnostic> = vec![];
    context.finish(&mut errors);
    errors
        .pop()
        .map_or_else(|| Ok(Presentation { casting, labels: lower::labels(words, &Labels::default()) }), Err)
}

/// Returns the indented lines under the top-level key `protocol`.
fn find_entry(source: &str, protocol: &str) -> Option<Range<usize>> {
    let is_key = |line: &Range<usize>| source[line.clone()].trim_end().strip_suffix(':') == Some(protocol);
    let start = locate::lines(source, &(0..source.len())).find(is_key)?.end;
    let next = locate::lines(source, &(start..source.len()))
        .find(|line| source[line.clone()].starts_with(char::is_alphabetic));
    Some(start..next.map_or(source.len(), |line| line.start))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str =
        "paxos:\n  words: { no-timers: true }\n\nmulti-paxos:\n  colors: { Accept: mauve }\n";

    #[test]
    fn an_entry_is_compiled_by_itself() {
        assert!(compile(SOURCE, "paxos").unwrap().labels.no_timers);
        assert!(compile(SOURCE, "raft").unwrap().labels.is_empty());
        assert!(compile(SOURCE, "multi-paxos").err().unwrap().message.contains("mauve"));
    }

    #[test]
    fn every_protocol_has_a_presentation() {
        let source = crate::content::read_content_file("presentations.yaml");
        for entry in faultline_catalog::protocols() {
            assert!(!compile(&source, entry.slug).unwrap().labels.is_empty(), "{}", entry.slug);
        }
    }
}
