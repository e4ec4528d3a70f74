//! Compiles the parts of a lesson that control the stage: the cast and the outcome banner.

use faultline_scene::{Casting, Clocks, Part};
use serde::de::DeserializeOwned;

use super::form::{
    ClocksName, FigureName, HueName, OutcomeRuleForm, PartForm, SpannedMap, SpannedText, parse_variant,
};
use super::lower::BlockContext;
use super::resolve::{Name, unknown};
use crate::lesson::OutcomeRule;

impl BlockContext<'_> {
    pub fn casting(
        &self,
        parts: SpannedMap<PartForm>,
        colors: SpannedMap<HueName>,
        figure: Option<FigureName>,
    ) -> Casting {
        let part = |(key, form): (SpannedText, PartForm)| {
            self.refer(self.span_of(&key), Name::CastKey(key.0.value.clone()));
            if let Some(screen) = form.screen.as_ref().filter(|screen| !screen.of.is_empty()) {
                self.refer(self.span_of(&key), Name::Node(screen.of.clone()));
            }
            let part = Part {
                drawing: form.drawing.and_then(|name| self.variant("drawing", &name.0)),
                color: form.color.and_then(|name| self.variant("color", &name.0)),
                name: form.name,
                shows: form.shows,
                hidden: form.hidden,
                volatile: form.volatile,
                links: form.links.map(|names| names.into_iter().map(|name| self.node_name(name)).collect()),
                screen: form.screen.map(Box::new),
            };
            (key.0.value, part)
        };
        let color =
            |(word, hue): (SpannedText, HueName)| Some((word.0.value, self.variant("color", &hue.0)?));
        Casting {
            parts: parts.0.into_iter().map(part).collect(),
            colors: colors.0.into_iter().filter_map(color).collect(),
            figure: figure.and_then(|name| self.variant("figure", &name.0)),
            ..Casting::default()
        }
    }

    pub fn clocks(&self, name: Option<ClocksName>) -> Option<Clocks> {
        self.variant("clock display", &name?.0)
    }

    /// Returns a node's name, which is checked once the cast is known.
    pub fn node_name(&self, name: SpannedText) -> String {
        self.refer(self.span_of(&name), Name::Node(name.0.value.clone()));
        name.0.value
    }

    pub fn variant<T: DeserializeOwned>(&self, noun: &str, name: &SpannedText) -> Option<T> {
        let report = |known| self.report(self.span_of(name), unknown(noun, &name.0.value, known));
        parse_variant(&name.0.value).map_err(report).ok()
    }

    pub fn outcome_rule(&self, form: OutcomeRuleForm) -> OutcomeRule {
        OutcomeRule {
            when: form.when.map(|when| self.predicate(when)),
            at_end: form.at_end,
            tone: form.tone,
            number: form.number.map(|number| self.template(number)).unwrap_or_default(),
            text: self.template(form.says),
            marks: form.marks.into_iter().map(|name| self.node_name(name)).collect(),
        }
    }

    /// Validates a text in which observables appear in braces.
    pub fn template(&self, source: SpannedText) -> String {
        let span = self.span_of(&source);
        let text = source.0.value.trim();
        let names = placeholders(text);
        if text.matches(['{', '}']).count() != 2 * names.len() {
            let message = "unbalanced braces; write an observable as in `{database.queries}`";
            self.report(span, message);
            return text.to_owned();
        }
        for name in names {
            self.refer(span.start..self.range.end, Name::Observable(name.to_owned()));
        }
        text.to_owned()
    }
}

/// Returns the names that appear in braces in `template`.
pub(super) fn placeholders(template: &str) -> Vec<&str> {
    template.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0)).collect()
}
