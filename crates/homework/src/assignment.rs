//! Assignments: their items, the teacher's options, and each student's draw.

mod item;
mod link;

use std::collections::{BTreeMap, BTreeSet};

use faultline_i18n::tr;
use serde::{Deserialize, Serialize};

pub use self::item::Item;
use crate::{Build, Fingerprints, ItemSource, StudentId, stable_hash};

/// An invalid assignment or link. The message is a clause.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AssignmentError {
    /// The link has no assignment in it.
    #[error("{}", tr!("it isn’t a link to an assignment"))]
    NotALink,
    /// The link's checksum is missing or wrong, or its contents are malformed.
    #[error("{}", tr!("the link was cut off or altered"))]
    Damaged,
    /// The title is empty, too long or more than one line.
    #[error("{}", tr!("the title must be one line of 1 to {max} characters", max = Assignment::MAX_TITLE_CHARS))]
    InvalidTitle,
    /// There are no items, too many, or the same one twice.
    #[error("{}", tr!("an assignment must have 1 to {max} different items", max = Assignment::MAX_ITEMS))]
    ItemCount,
    /// An item's name is malformed.
    #[error("{}", tr!("“{name}” isn’t the name of a puzzle or an exercise", name = .0))]
    InvalidItem(String),
    /// The number of items per student is zero or exceeds the pool, whose size this holds.
    #[error("{}", tr!("the number of items per student must be from 1 to {max}", max = .0))]
    InvalidDraw(usize),
    /// A weight is zero or too large.
    #[error("{}", tr!("points must be a whole number from 1 to {max}", max = Assignment::MAX_WEIGHT))]
    InvalidWeight,
    /// The instructions are too long.
    #[error("{}", tr!("the instructions can have at most {max} characters", max = Assignment::MAX_INSTRUCTION_CHARS))]
    LongInstructions,
    /// The due date is too long or more than one line.
    #[error("{}", tr!("the due date must be one line of at most {max} characters", max = Assignment::MAX_DUE_CHARS))]
    InvalidDue,
    /// One of the teacher's own items has no file.
    #[error("{}", tr!("the file of “{name}” is missing", name = .0))]
    MissingFile(Item),
    /// The teacher's own files exceed [`Assignment::MAX_FILE_BYTES`].
    #[error("{}", tr!("an assignment’s files can have at most {max} KB in total", max = Assignment::MAX_FILE_BYTES / 1_024))]
    LargeFiles,
}

/// Whether hints are available. Work that was done with them doesn't count in an assignment without them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Hints {
    /// The student can ask for hints.
    #[default]
    On,
    /// The teacher has turned hints off.
    Off,
}

/// The optional parts of an [`Assignment`].
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default)]
pub struct Options {
    /// The number of items per student, if that's fewer than all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub draw: Option<usize>,
    /// The points for each item that isn't worth one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub weights: BTreeMap<Item, u32>,
    /// Plain text for the top of the student's page.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub instructions: String,
    /// The due date in the teacher's words. It's only displayed, because a student's clock can't be trusted.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub due: String,
    /// Whether students work without hints.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hides_hints: bool,
    /// The Markdown source of each of the teacher's own items.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub files: BTreeMap<Item, String>,
}

/// A titled list of items. Each student gets all of them, or a subset that their ID draws from this pool.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "Unvalidated")]
pub struct Assignment {
    title: String,
    items: Vec<Item>,
    options: Options,
    #[serde(skip_serializing_if = "Build::is_unknown")]
    build: Build,
}

#[derive(Deserialize)]
struct Unvalidated {
    title: String,
    items: Vec<Item>,
    #[serde(default)]
    options: Options,
    #[serde(default)]
    build: Build,
}

impl TryFrom<Unvalidated> for Assignment {
    type Error = AssignmentError;
    fn try_from(
        Unvalidated { title, items, options, build }: Unvalidated,
    ) -> Result<Assignment, AssignmentError> {
        Ok(Assignment::with_options(&title, items, options)?.made_with(build))
    }
}

impl Assignment {
    /// The maximum length of a title.
    pub const MAX_TITLE_CHARS: usize = 80;
    /// The maximum number of items. It keeps a link without attachments below the 2,000 characters that mail programs
    /// preserve.
    pub const MAX_ITEMS: usize = 30;
    /// The most points that one item can be worth.
    pub const MAX_WEIGHT: u32 = 100;
    /// The maximum length of the instructions.
    pub const MAX_INSTRUCTION_CHARS: usize = 2_000;
    /// The maximum length of the due date.
    pub const MAX_DUE_CHARS: usize = 60;
    /// The maximum size of all of the teacher's own files together.
    pub const MAX_FILE_BYTES: usize = 64 * 1_024;

    /// Creates an assignment that gives every student all of the items, for one point each.
    ///
    /// # Errors
    ///
    /// Fails as [`Assignment::with_options`] does.
    pub fn new(title: &str, items: Vec<Item>) -> Result<Assignment, AssignmentError> {
        Assignment::with_options(title, items, Options::default())
    }

    /// Creates an assignment. Options that have no effect are dropped, so that equivalent assignments are equal.
    /// Files aren't compiled here.
    ///
    /// # Errors
    ///
    /// Fails if anything is out of bounds, if an item is repeated, or if one of the teacher's own has no file.
    pub fn with_options(
        title: &str,
        items: Vec<Item>,
        options: Options,
    ) -> Result<Assignment, AssignmentError> {
        let Options { draw, mut weights, instructions, due, hides_hints, mut files } = options;
        let (title, instructions, due) =
            (title.trim(), instructions.trim().to_owned(), due.trim().to_owned());
        weights.retain(|item, weight| items.contains(item) && *weight != 1);
        files.retain(|item, _| items.contains(item) && item.is_own());

        let is_line = |text: &str, max| text.chars().count() <= max && !text.contains(char::is_control);
        if title.is_empty() || !is_line(title, Self::MAX_TITLE_CHARS) {
            return Err(AssignmentError::InvalidTitle);
        }
        let is_repeated = |(index, item)| items[..index].contains(item);
        if !(1..=Self::MAX_ITEMS).contains(&items.len()) || items.iter().enumerate().any(is_repeated) {
            return Err(AssignmentError::ItemCount);
        }
        if draw.is_some_and(|count| !(1..=items.len()).contains(&count)) {
            return Err(AssignmentError::InvalidDraw(items.len()));
        }
        if weights.values().any(|weight| !(1..=Self::MAX_WEIGHT).contains(weight)) {
            return Err(AssignmentError::InvalidWeight);
        }
        if instructions.chars().count() > Self::MAX_INSTRUCTION_CHARS {
            return Err(AssignmentError::LongInstructions);
        }
        if !is_line(&due, Self::MAX_DUE_CHARS) {
            return Err(AssignmentError::InvalidDue);
        }
        if let Some(item) = items.iter().find(|item| item.is_own() && !files.contains_key(item)) {
            return Err(AssignmentError::MissingFile(item.clone()));
        }
        if files.values().map(String::len).sum::<usize>() > Self::MAX_FILE_BYTES {
            return Err(AssignmentError::LargeFiles);
        }
        let draw = draw.filter(|count| *count < items.len());
        let options = Options { draw, weights, instructions, due, hides_hints, files };
        Ok(Assignment { title: title.to_owned(), items, options, build: Build::default() })
    }

    /// Records the build that the assignment is made with. The fingerprints of other items are dropped.
    #[must_use]
    pub fn made_with(self, mut build: Build) -> Assignment {
        build.fingerprints.retain(|item, _| self.items.contains(item));
        Assignment { build: if build.is_unknown() { Build::default() } else { build }, ..self }
    }

    /// Returns the build that the assignment was made with. Its fingerprints are those of the items in English.
    pub fn build(&self) -> &Build {
        &self.build
    }

    /// Returns `true` if an item is known to have another fingerprint now than when the assignment was made.
    pub fn has_changed(&self, item: &Item, current: &Fingerprints) -> bool {
        self.build.differs(&self.source(item, ""), current)
    }

    /// Returns the source of an item in `language`, which is empty for English.
    pub fn source(&self, item: &Item, language: &str) -> ItemSource {
        ItemSource::new(item, self.file(item), language)
    }

    /// Returns the title that students see.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Returns the whole pool, in the order in which the teacher listed it.
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// Returns everything but the title and the items.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// Returns the number of items per student, or `None` if everyone gets all of them.
    pub fn draw(&self) -> Option<usize> {
        self.options.draw
    }

    /// Returns the number of items that each student gets.
    pub fn items_per_student(&self) -> usize {
        self.draw().unwrap_or(self.items.len())
    }

    /// Returns the points that an item is worth.
    pub fn weight(&self, item: &Item) -> u32 {
        self.options.weights.get(item).copied().unwrap_or(1)
    }

    /// Returns the points for all the items that `student` draws.
    pub fn max_score_for(&self, student: &StudentId) -> u32 {
        self.items_for(student).into_iter().map(|item| self.weight(item)).sum()
    }

    /// Returns the teacher's instructions, which may be empty.
    pub fn instructions(&self) -> &str {
        &self.options.instructions
    }

    /// Returns the due date to display, which may be empty.
    pub fn due(&self) -> &str {
        &self.options.due
    }

    /// Returns `true` unless the teacher has turned hints off.
    pub fn allows_hints(&self) -> bool {
        !self.options.hides_hints
    }

    /// Returns the setting that work on this assignment is done under.
    pub fn hints(&self) -> Hints {
        if self.allows_hints() { Hints::On } else { Hints::Off }
    }

    /// Returns the teacher's choices that affect a grade, which leaves out the due date, the instructions and the items' order.
    pub(crate) fn graded_parts(&self) -> impl Ord {
        let Options { draw, weights, hides_hints, files, instructions: _, due: _ } = &self.options;
        (&self.title, BTreeSet::from_iter(&self.items), draw, weights, hides_hints, files)
    }

    /// Describes each way in which the [graded parts](Self::graded_parts) differ from those of `expected`.
    pub(crate) fn differences(&self, expected: &Assignment) -> Vec<String> {
        let shared = || self.items.iter().filter(|item| expected.items.contains(item));
        let hints = if self.allows_hints() { tr!("hints on") } else { tr!("hints off") };
        let title = tr!("the title “{title}”", title = self.title);
        let checks = [
            (self.title != expected.title, title.as_str()),
            (BTreeSet::from_iter(&self.items) != BTreeSet::from_iter(&expected.items), tr!("other items")),
            (self.draw() != expected.draw(), tr!("another number of items per student")),
            (shared().any(|item| self.weight(item) != expected.weight(item)), tr!("other points")),
            (self.hints() != expected.hints(), hints),
            (
                shared().any(|item| self.file(item) != expected.file(item)),
                tr!("another version of your files"),
            ),
        ];
        checks.into_iter().filter(|(differs, _)| *differs).map(|(_, text)| text.to_owned()).collect()
    }

    /// Returns the Markdown source of one of the teacher's own items.
    pub fn file(&self, item: &Item) -> Option<&str> {
        self.options.files.get(item).map(String::as_str)
    }

    /// Returns the title of one of the teacher's own items.
    pub fn item_title(&self, item: &Item) -> Option<String> {
        self.file(item).map(|file| file_title(file).unwrap_or_else(|| item.slug().to_owned()))
    }

    /// Returns the number of different sets of items that a student can draw.
    pub fn variant_count(&self) -> u32 {
        let pool_size = self.items.len() as u64;
        let count = (0..self.items_per_student() as u64)
            .fold(1, |count, drawn| count * (pool_size - drawn) / (drawn + 1));
        u32::try_from(count).unwrap_or(u32::MAX)
    }

    /// Returns the items that `student` draws, in the pool's order. Every subset is equally likely.
    ///
    /// A student gets the items that hash lowest together with their ID and the title (rendezvous hashing). Unlike
    /// with a shuffle, adding or removing an item replaces at most one of theirs, and reordering replaces none.
    pub fn items_for(&self, student: &StudentId) -> Vec<&Item> {
        let rank = |item: &Item| stable_hash([self.title.as_str(), student.as_str(), &item.to_string()]);
        let mut ranked: Vec<(u64, usize)> = self.items.iter().map(rank).zip(0..).collect();
        ranked.sort_unstable();
        ranked.truncate(self.items_per_student());
        let is_drawn = |index: &usize| ranked.iter().any(|(_, drawn)| drawn == index);
        (0..self.items.len()).filter(is_drawn).map(|index| &self.items[index]).collect()
    }
}

/// Returns the title in the front matter of a puzzle or an exercise, if it's on one line. This saves a page that only
/// lists items from downloading a compiler.
pub fn file_title(file: &str) -> Option<String> {
    let mut front_matter = file.lines().skip(1).take_while(|line| line.trim_end() != "---");
    let value = front_matter.find_map(|line| line.strip_prefix("title:"))?.trim();
    let unquoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.strip_suffix(quote));
    let printable = unquoted.unwrap_or(value).chars().filter(|c| !c.is_control());
    let title: String = printable.take(Assignment::MAX_TITLE_CHARS).collect();
    (!title.is_empty() && !value.starts_with(['>', '|'])).then_some(title)
}
