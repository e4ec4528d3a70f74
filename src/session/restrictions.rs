//! URL options that hide or lock features, typically in an embedded lesson.

use crate::ui::use_context;

/// A feature that can be hidden or locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// The answer choices. Without them, the main button reveals the outcome of a question.
    Answers,
    Hints,
    /// A lesson's Details, and a sandbox's panel.
    Details,
    /// The link from an embed to the full lesson page.
    Share,
    /// All interventions on the stage.
    Faults,
}

impl Feature {
    /// Every feature, with its name in URLs.
    pub const ALL: [(&str, Feature); 5] = [
        ("answers", Feature::Answers),
        ("hints", Feature::Hints),
        ("details", Feature::Details),
        ("share", Feature::Share),
        ("faults", Feature::Faults),
    ];

    /// Parses a comma-separated list of features. Returns `None` if any name is unknown.
    pub fn parse_list(text: &str) -> Option<Vec<Feature>> {
        let parse =
            |input: &str| Feature::ALL.iter().find(|(name, _)| *name == input).map(|(_, feature)| *feature);
        text.split(',').map(str::trim).filter(|name| !name.is_empty()).map(parse).collect()
    }
}

/// The features that are hidden, and those that are visible but disabled.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Restrictions {
    pub hidden: Vec<Feature>,
    pub locked: Vec<Feature>,
}

/// Returns the page's restrictions, which never change.
pub fn use_restrictions() -> Restrictions {
    use_context().unwrap_or_default()
}

impl Restrictions {
    /// Returns `true` if the feature is hidden or locked.
    pub fn disables(&self, feature: Feature) -> bool {
        self.hidden.contains(&feature) || self.locked.contains(&feature)
    }
}
