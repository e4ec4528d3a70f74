//! The file that a student hands in.

use std::collections::BTreeMap;

use faultline_course::Lesson;
use faultline_i18n::tr;
use serde::{Deserialize, Serialize};

use crate::{Assignment, Build, Hints, Item, StudentId};

/// The value of `format`, which tells a submission from other JSON files.
const FORMAT: &str = "faultline-homework";
/// The version that this build writes.
const VERSION: u32 = 1;

/// A student's work on one item: moves for a puzzle, code for an exercise, or a file for a design problem.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Answer {
    /// The keys of the student's own moves, without their variant's opening. In a defense puzzle, the value in each blank.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<String>,
    /// The language of the puzzle that the moves were made in, or empty for English. A translation renames nodes and
    /// values, so moves replay only against the same one.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub language: String,
    /// In a translation, the same moves as their indexes among the legal ones, which still replay after it's reworded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choices: Option<String>,
    /// The JavaScript source, or the system file.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub code: String,
    /// The student's [tag](StudentId::lab_variant), which gives away a copied file in which only the ID was changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variant: Option<u32>,
    /// Whether hints were available. For a puzzle, this also selects the variant.
    pub hints: Hints,
}

impl Answer {
    /// Records a student's moves in `puzzle`.
    pub fn from_moves(student: &StudentId, puzzle: &Lesson, moves: Vec<String>) -> Answer {
        let (language, variant) = (puzzle.lang.clone(), Some(student.lab_variant()));
        Answer { moves, language, variant, ..Answer::default() }
    }

    /// Records a student's source code for an exercise, or their file for a design problem.
    pub fn from_code(student: &StudentId, code: String) -> Answer {
        Answer { code, variant: Some(student.lab_variant()), ..Answer::default() }
    }

    /// Returns `true` if the answer has this student's tag.
    pub fn is_by(&self, student: &StudentId) -> bool {
        self.variant == Some(student.lab_variant())
    }
}

/// A file that isn't a usable submission. The message is a clause.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SubmissionError {
    /// The file exceeds [`Submission::MAX_BYTES`].
    #[error("{}", tr!("it’s too large to be a homework file"))]
    TooLarge,
    /// The file has no content.
    #[error("{}", tr!("it’s empty"))]
    Empty,
    /// The file ends in the middle of the JSON.
    #[error("{}", tr!("it’s cut off"))]
    Truncated,
    /// The file is of some other kind.
    #[error("{}", tr!("it isn’t a Faultline homework file"))]
    WrongFormat,
    /// The file has a later format version, which this build can't make sense of.
    #[error("{}", tr!("it was made by a newer version of Faultline"))]
    Newer,
    /// The file is malformed in the way described.
    #[error("{}", tr!("it’s damaged ({reason})", reason = .0))]
    Damaged(String),
}

/// A student's work on an assignment. It deliberately has no field for a score.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// The ID that selected the student's variants.
    pub student: StudentId,
    /// The assignment that the student claims to have worked on.
    pub assignment: Assignment,
    /// The work on each item that the student attempted.
    pub answers: BTreeMap<Item, Answer>,
    /// The build that checked the answers when the file was saved. Each fingerprint is that of the item in its answer's
    /// language.
    #[serde(default)]
    pub build: Build,
    /// The version of the format that the file claims to have.
    version: u32,
}

/// The answers in a file, sorted by what continuing from it should do with them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Import {
    /// The answers to items that have no saved work.
    pub new: Vec<(Item, Answer)>,
    /// The code that differs from the saved code. Only the student can tell which is better.
    pub conflicts: Vec<(Item, Answer)>,
    /// The number of answers that were saved under another ID. Loading one would give it this ID's tag.
    pub foreign_count: usize,
}

#[derive(Deserialize)]
struct Header {
    format: String,
    version: u32,
}

#[derive(Serialize)]
struct File<'a> {
    format: &'static str,
    version: u32,
    student: &'a StudentId,
    assignment: &'a Assignment,
    answers: &'a BTreeMap<Item, Answer>,
    build: &'a Build,
}

impl Submission {
    /// The maximum size of a file, which fits the largest assignment with the longest answers.
    pub const MAX_BYTES: usize = 4 << 20;

    /// Collects answers that no build has checked yet.
    pub fn new(student: StudentId, assignment: Assignment, answers: BTreeMap<Item, Answer>) -> Submission {
        Submission { student, assignment, answers, build: Build::default(), version: VERSION }
    }

    /// Returns `true` if the file claims to have a later format, so that parts of it may have been ignored.
    pub(crate) fn is_newer(&self) -> bool {
        self.version > VERSION
    }

    /// Parses an untrusted file, ignoring unknown fields.
    ///
    /// # Errors
    ///
    /// Fails if the file is too large, malformed or of another kind.
    pub fn parse(text: &str) -> Result<Submission, SubmissionError> {
        if text.len() > Self::MAX_BYTES {
            return Err(SubmissionError::TooLarge);
        }
        // Some editors add a byte order mark.
        let text = text.trim_start_matches('\u{feff}').trim();
        let damaged = |error: serde_json::Error| {
            SubmissionError::Damaged(error.to_string().chars().take(200).collect())
        };
        match serde_json::from_str::<Header>(text) {
            Ok(header) if header.format != FORMAT => Err(SubmissionError::WrongFormat),
            // Refusing every such file would let a student avoid a grade by editing the number.
            Ok(header) if header.version > VERSION => {
                serde_json::from_str(text).map_err(|_| SubmissionError::Newer)
            }
            Ok(_) => serde_json::from_str(text).map_err(damaged),
            Err(_) if text.is_empty() => Err(SubmissionError::Empty),
            Err(error) if error.is_eof() => Err(SubmissionError::Truncated),
            Err(error) if text.contains(FORMAT) => Err(damaged(error)),
            Err(_) => Err(SubmissionError::WrongFormat),
        }
    }

    /// Returns the contents of the file.
    pub fn to_json(&self) -> String {
        let Submission { student, assignment, answers, build, version: _ } = self;
        let file = File { format: FORMAT, version: VERSION, student, assignment, answers, build };
        serde_json::to_string_pretty(&file).expect("items serialize as string keys") + "\n"
    }

    /// Compares the answers with the `saved` work of the same student. Saved moves are always kept, because only
    /// wins are saved.
    pub fn import(&self, saved: impl Fn(&Item, Hints) -> Option<Answer>) -> Import {
        let mut import = Import::default();
        for (item, answer) in &self.answers {
            match saved(item, answer.hints) {
                _ if !answer.is_by(&self.student) => import.foreign_count += 1,
                None => import.new.push((item.clone(), answer.clone())),
                Some(saved) if !item.is_puzzle() && saved.code != answer.code => {
                    import.conflicts.push((item.clone(), answer.clone()));
                }
                Some(_) => {}
            }
        }
        import
    }

    /// Returns a name for the file, such as `week-3-ana.json`.
    pub fn file_name(&self) -> String {
        format!("{}.json", file_stem(&format!("{} {}", self.assignment.title(), self.student)))
    }
}

/// Reduces `text` to lowercase words joined by hyphens.
pub(crate) fn file_stem(text: &str) -> String {
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-").to_lowercase()
}
