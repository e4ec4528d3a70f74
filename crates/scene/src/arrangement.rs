//! Arrangements of nodes on the stage, set by a lesson or chosen by the learner.

use faultline_i18n::tr;
use faultline_model::{Cast, SortedSet};
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// An arrangement of nodes. Variants that take a list fall back to a default arrangement if it is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Arrangement {
    /// Servers side by side, with their clients on the outside.
    Pair,
    /// Servers on a circle, clients outside it.
    #[default]
    Ring,
    /// Servers in a line, starting with the head.
    Chain,
    /// The first server in the middle, the others around it.
    Star,
    /// Servers in rows and columns.
    Grid,
    /// Rows of nodes from top to bottom: `{tiers: [[C1], [S1, S2]]}`. By default, nodes are grouped by
    /// function, with clients on top.
    Tiers(Vec<Vec<String>>),
    /// Geographic regions: `{regions: [{name: Europe, nodes: [S1, S2]}]}`. By default, servers are spread
    /// over three regions.
    Regions(Vec<Region>),
    /// Explicit positions: `{free: [{node: S1, x: 500, y: 100}]}`. Unlisted nodes are placed on the ring.
    Free(Vec<NodePosition>),
}

/// A geographic group of nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Region {
    /// The display name, such as "Europe".
    pub name: String,
    /// The names of the nodes in the region.
    pub nodes: Vec<String>,
}

/// An explicit position for a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NodePosition {
    /// The node's name.
    pub node: String,
    /// The distance from the left edge, in thousandths of the width.
    pub x: u16,
    /// The distance from the top edge, in thousandths of the height.
    pub y: u16,
}

/// An error in a layout's parameters.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ArrangementError {
    /// The layout refers to a node that doesn't exist.
    #[error("`layout` refers to unknown node `{name}`; expected one of: {nodes}")]
    UnknownNode {
        /// The unknown name.
        name: String,
        /// The first few valid names, separated by commas.
        nodes: String,
    },
    /// A node is listed more than once.
    #[error("`layout` lists `{0}` more than once")]
    DuplicateNode(String),
    /// A server is not listed.
    #[error("`layout` is missing `{0}`; every server must be in a tier or region")]
    MissingServer(String),
    /// A tier or region has no nodes.
    #[error("`layout` has an empty {0}; add a node or remove it")]
    Empty(&'static str),
    /// A position is outside the stage.
    #[error("`layout` puts `{0}` outside the stage: x and y must be between 0 and 1000")]
    OutOfBounds(String),
}

/// The maximum number of names that an error lists.
const MAX_LISTED_NAMES: usize = 8;

impl Arrangement {
    /// Returns every kind of layout with default parameters, in menu order.
    pub fn all() -> [Arrangement; 8] {
        [
            Arrangement::Pair,
            Arrangement::Ring,
            Arrangement::Chain,
            Arrangement::Star,
            Arrangement::Grid,
            Arrangement::Tiers(vec![]),
            Arrangement::Regions(vec![]),
            Arrangement::Free(vec![]),
        ]
    }

    /// Returns the identifier used in URLs and menus, such as "ring".
    pub fn slug(&self) -> &'static str {
        match self {
            Arrangement::Pair => "pair",
            Arrangement::Ring => "ring",
            Arrangement::Chain => "chain",
            Arrangement::Star => "star",
            Arrangement::Grid => "grid",
            Arrangement::Tiers(_) => "tiers",
            Arrangement::Regions(_) => "regions",
            Arrangement::Free(_) => "free",
        }
    }

    /// Returns the translated display name.
    pub fn label(&self) -> &'static str {
        match self {
            Arrangement::Pair => tr!("Pair"),
            Arrangement::Ring => tr!("Ring"),
            Arrangement::Chain => tr!("Chain"),
            Arrangement::Star => tr!("Star"),
            Arrangement::Grid => tr!("Grid"),
            Arrangement::Tiers(_) => tr!("Tiers"),
            Arrangement::Regions(_) => tr!("Regions"),
            Arrangement::Free(_) => tr!("Free"),
        }
    }

    /// Returns the layout with the given [`Arrangement::slug`] and default parameters.
    pub fn from_slug(slug: &str) -> Option<Arrangement> {
        Arrangement::all().into_iter().find(|layout| layout.slug() == slug)
    }

    /// Validates the layout's parameters against `cast`.
    ///
    /// # Errors
    ///
    /// Returns the first unknown, duplicate or missing node, empty group, or out-of-bounds position.
    pub fn check(&self, cast: &Cast) -> Result<(), ArrangementError> {
        let (names, must_list_all): (Vec<&String>, bool) = match self {
            Arrangement::Tiers(tiers) => {
                if tiers.iter().any(Vec::is_empty) {
                    return Err(ArrangementError::Empty("tier"));
                }
                (tiers.iter().flatten().collect(), !tiers.is_empty())
            }
            Arrangement::Regions(regions) => {
                if regions.iter().any(|region| region.nodes.is_empty()) {
                    return Err(ArrangementError::Empty("region"));
                }
                (regions.iter().flat_map(|region| &region.nodes).collect(), !regions.is_empty())
            }
            Arrangement::Free(positions) => {
                if let Some(position) =
                    positions.iter().find(|position| position.x > 1_000 || position.y > 1_000)
                {
                    return Err(ArrangementError::OutOfBounds(position.node.clone()));
                }
                (positions.iter().map(|position| &position.node).collect(), false)
            }
            _ => (vec![], false),
        };
        let mut seen = SortedSet::new();
        for name in names {
            if cast.find(name).is_none() {
                let nodes: Vec<&str> =
                    cast.iter().take(MAX_LISTED_NAMES).map(|(_, member)| &*member.name).collect();
                let ellipsis = if cast.len() > MAX_LISTED_NAMES { ", …" } else { "" };
                return Err(ArrangementError::UnknownNode {
                    name: name.clone(),
                    nodes: format!("{}{ellipsis}", nodes.join(", ")),
                });
            }
            if !seen.insert(name.as_str()) {
                return Err(ArrangementError::DuplicateNode(name.clone()));
            }
        }
        let missing =
            cast.of_kind(faultline_model::Kind::Server).find(|&node| !seen.contains(cast.name(node)));
        match missing {
            Some(node) if must_list_all => Err(ArrangementError::MissingServer(cast.name(node).to_owned())),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn region(name: &str, nodes: &[&str]) -> Region {
        Region { name: name.to_owned(), nodes: nodes.iter().map(|&node| node.to_owned()).collect() }
    }

    fn tiers(rows: &[&[&str]]) -> Arrangement {
        Arrangement::Tiers(rows.iter().map(|row| row.iter().map(|&name| name.to_owned()).collect()).collect())
    }

    #[test]
    fn default_layouts_round_trip_and_validate() {
        let cast = Cast::servers_and_clients(3, 1);
        for layout in Arrangement::all() {
            assert_eq!(Arrangement::from_slug(layout.slug()), Some(layout.clone()));
            assert_eq!(layout.check(&cast), Ok(()));
            let json = serde_json::to_string(&layout).unwrap();
            assert_eq!(serde_json::from_str::<Arrangement>(&json).unwrap(), layout);
        }
        assert_eq!(serde_json::to_string(&Arrangement::Ring).unwrap(), "\"ring\"");
        assert_eq!(Arrangement::from_slug("circle"), None);
    }

    #[test]
    fn rejects_invalid_parameters() {
        let cast = Cast::servers_and_clients(3, 1);
        assert_eq!(tiers(&[&["C1"], &["S1", "S2", "S3"]]).check(&cast), Ok(()));
        assert_eq!(tiers(&[&["S1", "S2", "S3"]]).check(&cast), Ok(()), "clients may be left out");
        for (layout, expected) in [
            (tiers(&[&["S1", "S2"]]), "is missing `S3`"),
            (tiers(&[&["S1", "S2", "S3"], &["S1"]]), "`S1` more than once"),
            (tiers(&[&["S1", "S9"]]), "unknown node `S9`; expected one of: S1, S2, S3, C1"),
            (tiers(&[&["S1", "S2", "S3"], &[]]), "empty tier"),
            (Arrangement::Regions(vec![region("Asia", &[])]), "empty region"),
            (
                Arrangement::Free(vec![NodePosition { node: "S1".into(), x: 0, y: 1_001 }]),
                "between 0 and 1000",
            ),
        ] {
            let error = layout.check(&cast).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
