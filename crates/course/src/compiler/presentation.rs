//! The protocols' presentations: the drawings, colors, labels and rule card that every lesson on a protocol starts from.
//!
//! Each is the `presentation.yaml` in its protocol's folder. A presentation complements the protocol's
//! `ProtocolDisplay`, whose own terms appear under Details.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use super::error::{CompileResult, Diagnostic};
use super::form::PresentationForm;
use super::lower::{self, BlockContext};
use crate::{Casting, Labels, RuleCard};

static SOURCES: OnceLock<BTreeMap<String, String>> = OnceLock::new();

/// Initializes the presentations from [`crate::content::presentations`]. Later calls have no effect. In a native
/// build, that happens automatically.
pub fn init_presentations(sources: impl FnOnce() -> BTreeMap<String, String>) {
    SOURCES.get_or_init(sources);
}

/// The appearance of a protocol before a lesson adds its story.
#[derive(Default)]
pub(super) struct Presentation {
    pub casting: Casting,
    pub labels: Labels,
    pub card: RuleCard,
}

impl BlockContext<'_> {
    /// Returns the presentation of the protocol that this block names, which is empty if it has none.
    pub fn presentation(&self, protocol: &str) -> Presentation {
        let Some(source) = source(protocol) else {
            return Presentation::default();
        };
        compile(source).unwrap_or_else(|error| {
            let message = format!("the presentation of `{protocol}` is invalid: {}", error.message);
            self.report(self.span_of_key("protocol"), message);
            Presentation::default()
        })
    }
}

/// Returns every line that a lesson on `protocol` can put on its rule card.
pub fn rule_card_of(protocol: &str) -> RuleCard {
    presentation_of(protocol).card
}

/// Returns the casting that a lesson on `protocol` inherits.
pub fn casting_of(protocol: &str) -> Casting {
    presentation_of(protocol).casting
}

/// Returns the presentation of `protocol`, or an empty one if it has none that compiles.
pub(super) fn presentation_of(protocol: &str) -> Presentation {
    source(protocol).and_then(|source| compile(source).ok()).unwrap_or_default()
}

pub(super) fn source(protocol: &str) -> Option<&'static String> {
    #[cfg(not(target_family = "wasm"))]
    init_presentations(crate::content::presentations);
    SOURCES.get()?.get(protocol)
}

fn compile(source: &str) -> CompileResult<Presentation> {
    let context = BlockContext::new(source, 0..source.len());
    let PresentationForm { cast, colors, clocks, words, rules, .. } = context.parse()?;
    let clocks = context.clocks(clocks).unwrap_or_default();
    let casting = Casting { clocks, ..context.casting(cast, colors, None) };
    let card = context.protocol_card(rules);
    let labels = lower::labels(&context, words, &Labels::default());
    // The names aren't resolved, because a lesson's cast needn't have every role.
    let mut errors: Vec<Diagnostic> = vec![];
    context.finish(&mut errors);
    errors.pop().map_or(Ok(Presentation { casting, labels, card }), Err)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_an_unknown_color() {
        assert!(compile("colors: { Accept: mauve }").err().unwrap().message.contains("mauve"));
    }

    #[test]
    fn every_protocol_has_a_presentation() {
        for (slug, source) in crate::content::presentations() {
            assert!(compile(&source).is_ok_and(|it| !it.labels.is_empty()), "{slug}");
        }
    }
}
