//! Student IDs.

use std::fmt;
use std::str::FromStr;

use faultline_i18n::tr;
use serde::{Deserialize, Serialize};

/// The name under which a student works, such as a username or an enrollment number.
///
/// It's stored in lowercase with single spaces, so that a phone's automatic capital doesn't select another variant.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct StudentId(String);

/// An ID that is empty, too long or contains control characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", tr!("a student ID must have 1 to {max} printable characters", max = StudentId::MAX_CHARS))]
pub struct StudentIdError;

impl StudentId {
    /// The maximum length of an ID.
    pub const MAX_CHARS: usize = 64;

    /// Returns the normalized ID.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the seed of the random runs that judge this student's code. It also tags each of their answers.
    pub fn lab_variant(&self) -> u32 {
        crate::stable_hash([self.as_str()]) as u32
    }
}

impl FromStr for StudentId {
    type Err = StudentIdError;

    fn from_str(text: &str) -> Result<StudentId, StudentIdError> {
        let id = text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
        let is_valid = (1..=Self::MAX_CHARS).contains(&id.chars().count()) && !id.contains(char::is_control);
        is_valid.then_some(StudentId(id)).ok_or(StudentIdError)
    }
}

impl fmt::Display for StudentId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl TryFrom<String> for StudentId {
    type Error = StudentIdError;
    fn try_from(text: String) -> Result<StudentId, StudentIdError> {
        text.parse()
    }
}

impl From<StudentId> for String {
    fn from(id: StudentId) -> String {
        id.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_and_spacing_are_ignored() {
        assert_eq!(" Ana\t PÉREZ ".parse::<StudentId>().unwrap().as_str(), "ana pérez");
        for invalid in ["", "  ", "a\u{1b}[2J", &"x".repeat(65)] {
            assert_eq!(invalid.parse::<StudentId>(), Err(StudentIdError));
        }
    }
}
