//! The panels next to the stage.

use faultline_model::{Cast, Metadata};
use serde::{Deserialize, Serialize};

/// A panel next to the stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Panel {
    /// The local state of the named node.
    Knows(String),
    /// The event log, as seen by an omniscient observer.
    Happened,
    /// The true time and each node's local clock.
    Clocks,
    /// A matrix of which servers can reach each other and which suspect each other of having failed.
    Reach,
    /// A code listing that highlights the lines for the rule behind the latest event.
    Code(Vec<CodeLine>),
}

/// A line in the code panel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CodeLine {
    /// The source text.
    pub text: String,
    /// The IDs of the protocol rules that this line implements.
    pub rules: Vec<String>,
}

impl Panel {
    /// Checks that the nodes and rules that the panel refers to exist.
    ///
    /// # Errors
    ///
    /// Returns a message with the first unknown name and the valid alternatives.
    pub fn check(&self, cast: &Cast, metadata: &Metadata) -> Result<(), String> {
        match self {
            Panel::Knows(name) if cast.find(name).is_none() => {
                let names: Vec<&str> = cast.iter().take(8).map(|(_, member)| &*member.name).collect();
                Err(format!("`knows` refers to unknown node `{name}`; expected one of: {}", names.join(", ")))
            }
            Panel::Code(lines) => {
                let is_known = |id: &&String| metadata.rules.iter().any(|rule| rule.id == **id);
                let Some(id) = lines.iter().flat_map(|line| &line.rules).find(|id| !is_known(id)) else {
                    return Ok(());
                };
                let ids: Vec<&str> = metadata.rules.iter().map(|rule| rule.id).collect();
                Err(format!(
                    "`code` refers to unknown rule `{id}`; the rules of {} are: {}",
                    metadata.slug,
                    ids.join(", ")
                ))
            }
            Panel::Knows(_) | Panel::Happened | Panel::Clocks | Panel::Reach => Ok(()),
        }
    }
}
