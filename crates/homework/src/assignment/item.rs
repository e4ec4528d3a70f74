//! The things that can be assigned.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::AssignmentError;

/// One thing to solve, named by its slug.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Item {
    /// A puzzle of the campaign, written `puzzle/<slug>`.
    Puzzle(String),
    /// An exercise of the code lab, written `lab/<slug>`.
    Exercise(String),
    /// A teacher's own puzzle, whose file is in the assignment. Written `own-puzzle/<slug>`.
    OwnPuzzle(String),
    /// A teacher's own exercise, whose file is in the assignment. Written `own-lab/<slug>`.
    OwnExercise(String),
    /// A design problem, written `design/<slug>`.
    Design(String),
}

impl Item {
    /// Returns the slug, which is unique only among items of the same kind.
    pub fn slug(&self) -> &str {
        let (Item::Puzzle(slug)
        | Item::Exercise(slug)
        | Item::OwnPuzzle(slug)
        | Item::OwnExercise(slug)
        | Item::Design(slug)) = self;
        slug
    }

    /// Returns `true` if the answer is moves, and `false` if it's text.
    pub fn is_puzzle(&self) -> bool {
        matches!(self, Item::Puzzle(_) | Item::OwnPuzzle(_))
    }

    /// Returns `true` if the answer is JavaScript for the code lab.
    pub fn is_exercise(&self) -> bool {
        matches!(self, Item::Exercise(_) | Item::OwnExercise(_))
    }

    /// Returns `true` if the item comes from a teacher's file.
    pub fn is_own(&self) -> bool {
        matches!(self, Item::OwnPuzzle(_) | Item::OwnExercise(_))
    }
}

impl FromStr for Item {
    type Err = AssignmentError;

    fn from_str(text: &str) -> Result<Item, AssignmentError> {
        // Slugs end up in URLs and file paths.
        let is_slug = |part: &str| {
            (1..=64).contains(&part.len())
                && part.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
        };
        match text.split_once('/').filter(|(_, slug)| is_slug(slug)) {
            Some(("puzzle", slug)) => Ok(Item::Puzzle(slug.to_owned())),
            Some(("lab", slug)) => Ok(Item::Exercise(slug.to_owned())),
            Some(("design", slug)) => Ok(Item::Design(slug.to_owned())),
            Some(("own-puzzle", slug)) => Ok(Item::OwnPuzzle(slug.to_owned())),
            Some(("own-lab", slug)) => Ok(Item::OwnExercise(slug.to_owned())),
            _ => Err(AssignmentError::InvalidItem(text.chars().take(40).collect())),
        }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self {
            Item::Puzzle(_) => "puzzle",
            Item::Exercise(_) => "lab",
            Item::Design(_) => "design",
            Item::OwnPuzzle(_) => "own-puzzle",
            Item::OwnExercise(_) => "own-lab",
        };
        write!(f, "{kind}/{}", self.slug())
    }
}

impl TryFrom<String> for Item {
    type Error = AssignmentError;
    fn try_from(text: String) -> Result<Item, AssignmentError> {
        text.parse()
    }
}

impl From<Item> for String {
    fn from(item: Item) -> String {
        item.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_cannot_name_other_paths() {
        for name in
            ["", "puzzle", "../secret", "puzzle/a/b", "lab/", "lab/Echo", "own-lab/b?c", "paxos/reboot"]
        {
            assert!(name.parse::<Item>().is_err(), "{name}");
        }
    }
}
