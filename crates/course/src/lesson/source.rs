//! Citations for a lesson's claims and numbers.

pub use faultline_experiments::Provenance;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::prose::Inline;

/// A claim and its citation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Source {
    /// The authors, title, venue and year.
    pub citation: String,
    /// The section, figure or table.
    pub section: String,
    /// The claim that the source supports.
    #[serde(rename = "what")]
    pub claim: Vec<Inline>,
    /// A number quoted from the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<QuotedNumber>,
    /// The verification status of the claim.
    pub status: Provenance,
}

impl Source {
    /// Returns `true` if the claim was verified. Unverified sources are listed as further reading.
    pub fn is_verified(&self) -> bool {
        self.status != Provenance::Recalled
    }
}

/// A number quoted from a source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuotedNumber {
    /// The name of its row in the reference table, such as "raft-election-median".
    pub reference: String,
    /// The number exactly as it appears in that row, such as "287 ms".
    pub value: String,
}

/// References to a textbook and two courses. Each is a number and a title, such as `9 Unreliable Networks`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Syllabus {
    /// Chapters and sections of Designing Data-Intensive Applications, 2nd edition.
    pub ddia: Vec<String>,
    /// Lectures of MIT 6.5840, spring 2026.
    pub mit: Vec<String>,
    /// Sections of Cambridge's lecture notes, 2025-26.
    pub cambridge: Vec<String>,
}

impl Syllabus {
    pub fn is_empty(&self) -> bool {
        *self == Syllabus::default()
    }
}
