//! Node summaries and message labels.

use faultline_model::prelude::*;

use super::{CausalBroadcast, Knobs, Msg, VectorClock};

/// The number of delivered or held-back messages shown on the stage.
const MAX_DISPLAYED: usize = 3;

impl ProtocolDisplay for CausalBroadcast {
    type DisplayState = ();

    fn summary(&self, _: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        // Keep the full text so that a lesson can relabel "lunch yes" as "yes".
        let row = |label, texts: Vec<&str>, is_solid| {
            let cards = texts.iter().map(|text| Card::new(text).detail(text).solid(is_solid)).collect();
            (!texts.is_empty()).then(|| Cell::cards(label, texts.join(", "), cards))
        };
        let recent = &self.delivered[self.delivered.len().saturating_sub(MAX_DISPLAYED)..];
        let (hue, mood) =
            if self.held_back.is_empty() { (Hue::Blue, Mood::Fine) } else { (Hue::Violet, Mood::Busy) };
        NodeSummary::new("process", Body::Phone, hue)
            .mood(mood)
            .cell("vector", self.vector.format(cast))
            .cells(row("heard", recent.iter().map(|entry| &*entry.text).collect(), true))
            .cells(row(
                "held back",
                self.held_back.iter().take(MAX_DISPLAYED).map(|post| &*post.text).collect(),
                false,
            ))
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let (verb, post, hue) = match msg {
            Msg::Submit(post) => ("submit", post, Hue::Violet),
            Msg::Post(post) if post.addressee.is_some() => ("ask", post, Hue::Amber),
            Msg::Post(post) => ("say", post, Hue::Teal),
        };
        // Lessons expect the text to be the last part of the label.
        MessageLabel::new(verb, format!("[{}] {}", post.vector.format(cast), post.text), hue)
    }
}

impl VectorClock {
    /// Formats the counts in process order, as in "1 0 2".
    fn format(&self, cast: &Cast) -> String {
        cast.iter().map(|(node, _)| self.count(node).to_string()).collect::<Vec<_>>().join(" ")
    }
}
