//! Runs that are played before the learner's eyes, and what the picture says in them.

use std::fmt;
use std::str::FromStr;

use faultline_sim::Predicate;
use serde::{Deserialize, Serialize};

use super::{Setting, Settings, Step};
use crate::prose::Inline;

/// What the picture says, where and when.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Note {
    pub at: NotePlace,
    /// It appears at the first event after which this is so.
    pub when: Predicate,
    /// At most [`Note::MAX_WORDS`] words. Without any it takes away the note that stands there.
    pub says: String,
}

impl Note {
    /// What can be read while a picture waits.
    pub const MAX_WORDS: usize = 8;
}

/// Where a note stands: at a node, or on the way between two.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum NotePlace {
    /// At a node, by its name.
    Node(String),
    /// Between two nodes, by their names: `A->B`.
    Way(String, String),
}

impl FromStr for NotePlace {
    type Err = String;

    fn from_str(text: &str) -> Result<NotePlace, String> {
        let name = |text: &str| {
            let name = text.trim();
            let wrong = || "a note stands at a node or between two: `B` or `A->B`".to_owned();
            if name.is_empty() { Err(wrong()) } else { Ok(name.to_owned()) }
        };
        match text.split_once("->") {
            Some((from, to)) => Ok(NotePlace::Way(name(from)?, name(to)?)),
            None => Ok(NotePlace::Node(name(text)?)),
        }
    }
}

impl TryFrom<String> for NotePlace {
    type Error = String;
    fn try_from(text: String) -> Result<NotePlace, String> {
        text.parse()
    }
}

impl From<NotePlace> for String {
    fn from(place: NotePlace) -> String {
        place.to_string()
    }
}

impl fmt::Display for NotePlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NotePlace::Node(name) => f.write_str(name),
            NotePlace::Way(from, to) => write!(f, "{from}->{to}"),
        }
    }
}

impl Step {
    /// How many runs a learner can make of it: its own and those that follow, or one at each value of its dial; and
    /// last the attempt at its goals.
    pub fn runs(&self) -> usize {
        let own = if self.plays() { 1 + self.again.len() } else { 0 };
        self.dial.as_ref().map_or(own, |dial| dial.values.len()) + usize::from(!self.goals.is_empty())
    }
}

/// A run that is played by itself, from its beginning to its end.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Scene {
    /// What is said as it begins.
    pub about: Vec<Inline>,
    /// What differs from the step's settings.
    pub settings: Settings,
    /// Played at once.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub before: String,
    /// Played before the learner's eyes.
    pub script: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
}

/// One thing that the learner turns; the run is played anew at each value.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Dial {
    /// What is turned, for people.
    pub label: String,
    /// The values: what each is called, and what stands in the run for it. It begins at the first.
    pub values: Vec<Setting>,
    /// What a second dial turns, and how many values it has. [`Dial::values`] then has every pair, named with
    /// [`Dial::AND`] between both; the second one changes first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub second: Option<(String, usize)>,
    /// The run, with [`Dial::MARK`] where the value goes.
    pub scene: Scene,
    /// The value does what is asked for if this is so at the run's end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub goal: Option<Predicate>,
    /// What a button says that is right: that no value does it. Empty where one does.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub none: String,
    /// Whether each value is a button: they have no order, and none is chosen at first.
    #[serde(default)]
    pub buttons: bool,
    /// What is said where a value, by its name, does not do what is asked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub says: Vec<Setting>,
}

impl Dial {
    /// Where the value goes.
    pub const MARK: char = '$';
    /// What stands between the names of two dials' values.
    pub const AND: &str = " & ";

    /// What is turned, by one dial or by both.
    pub fn labels(&self) -> String {
        let second = self.second.as_ref().map(|(label, _)| [Dial::AND, label].concat());
        self.label.clone() + &second.unwrap_or_default()
    }

    /// What is said to a value, by its number, that does not do what is asked.
    pub fn said_to(&self, value: usize) -> Option<&str> {
        let name = &self.values.get(value)?.knob;
        self.says.iter().find(|says| says.knob == *name).map(|says| says.value.as_str())
    }

    /// The run at a value, by its number. Of a value of several words `$1` is the first, and so on.
    pub fn at(&self, value: usize) -> Option<Scene> {
        let value = &self.values.get(value)?.value;
        let put = |text: &str| {
            let parts = value.split(' ').enumerate();
            let each = |text: String, (number, part): (usize, &str)| {
                text.replace(&format!("{}{}", Dial::MARK, number + 1), part)
            };
            parts.fold(text.to_owned(), each).replace(Dial::MARK, value)
        };
        let mut scene = self.scene.clone();
        for setting in &mut scene.settings.set {
            setting.value = put(&setting.value);
        }
        scene.before = put(&scene.before);
        scene.script = put(&scene.script);
        Some(scene)
    }
}

/// The learner puts the operations of the step's run into an order that explains every answer, or says that none does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ordering {
    /// Whether there is such an order.
    pub possible: bool,
}

/// A pane that a step opens beside the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "site", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Shown {
    /// The space-time diagram.
    Diagram,
}
