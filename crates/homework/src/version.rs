//! Fingerprints of items, which tell whether an update of Faultline could change a grade.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{AssignmentError, Item, stable_hash};

/// The version of the grading code itself. Increase it after a change that can alter a grade but no item's runs, such as to
/// partial credit or to the rules for a design.
const SCORING_VERSION: u32 = 1;

/// A hash of everything that an item's grades depend on, but not of its wording. It's written as eight hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Fingerprint(u32);

impl Fingerprint {
    pub(crate) fn of(inputs: &impl Serialize) -> Fingerprint {
        let json =
            serde_json::to_string(&(SCORING_VERSION, inputs)).expect("the inputs have only string keys");
        Fingerprint((stable_hash([json.as_str()]) >> 32) as u32)
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:08x}", self.0)
    }
}

impl FromStr for Fingerprint {
    type Err = AssignmentError;
    fn from_str(text: &str) -> Result<Fingerprint, AssignmentError> {
        u32::from_str_radix(text, 16).map(Fingerprint).map_err(|_| AssignmentError::Damaged)
    }
}

impl TryFrom<String> for Fingerprint {
    type Error = AssignmentError;
    fn try_from(text: String) -> Result<Fingerprint, AssignmentError> {
        text.parse()
    }
}

impl From<Fingerprint> for String {
    fn from(fingerprint: Fingerprint) -> String {
        fingerprint.to_string()
    }
}

/// The version of Faultline that a link or a file was made with. The default is an unknown one.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Build {
    /// The name to find it by, such as `0.1.0+9d9076a2`. It's only displayed.
    pub name: String,
    /// The fingerprint that each item had.
    pub fingerprints: BTreeMap<Item, Fingerprint>,
}

impl Build {
    const MAX_NAME_CHARS: usize = 40;

    /// Describes a build. The name may be untrusted, so it keeps only the characters of a semantic version.
    pub fn new(name: &str, fingerprints: impl IntoIterator<Item = (Item, Fingerprint)>) -> Build {
        let allowed = name.chars().filter(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '+'));
        Build {
            name: allowed.take(Build::MAX_NAME_CHARS).collect(),
            fingerprints: fingerprints.into_iter().collect(),
        }
    }

    /// Returns an item's fingerprint, if it was recorded.
    pub fn fingerprint(&self, item: &Item) -> Option<Fingerprint> {
        self.fingerprints.get(item).copied()
    }

    /// Returns `true` if an item has one fingerprint here, and another in `current`.
    pub(crate) fn differs(&self, source: &ItemSource, current: &Fingerprints) -> bool {
        let both = self.fingerprints.get(&source.item).zip(current.get(source));
        matches!(both, Some((recorded, Ok(actual))) if recorded != actual)
    }

    /// Returns `true` if no fingerprint was recorded.
    pub fn is_unknown(&self) -> bool {
        self.fingerprints.is_empty()
    }
}

/// Skips whatever is malformed, so that nothing in this part of a student's file can keep its answers from being graded.
impl<'de> Deserialize<'de> for Build {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Build, D::Error> {
        let json = serde_json::Value::deserialize(deserializer)?;
        let entries = json["fingerprints"].as_object().into_iter().flatten();
        let fingerprints =
            entries.filter_map(|(item, it)| Some((item.parse().ok()?, it.as_str()?.parse().ok()?)));
        Ok(Build::new(json["name"].as_str().unwrap_or_default(), fingerprints))
    }
}

/// Everything that's needed to load an item.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ItemSource {
    /// The puzzle, exercise or design problem.
    pub item: Item,
    /// The Markdown of a teacher's own item.
    pub file: Option<String>,
    /// The untrusted language of a built-in puzzle. If there is no such translation, the puzzle is in English.
    pub language: String,
}

impl ItemSource {
    /// Describes an item in `language`, which is empty for English. Only the built-in puzzles have translations.
    pub fn new(item: &Item, file: Option<&str>, language: &str) -> ItemSource {
        let language = if matches!(item, Item::Puzzle(_)) { language } else { "" };
        ItemSource { item: item.clone(), file: file.map(str::to_owned), language: language.to_owned() }
    }
}

/// The fingerprints that items have in this build, or else the reasons that they can't be loaded, as clauses.
pub type Fingerprints = BTreeMap<ItemSource, Result<Fingerprint, String>>;
