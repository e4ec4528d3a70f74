//! A lesson as data: what an author writes, what the page fetches as JSON, what the gates check.
//!
//! A lesson is a story that one plays, in steps of four kinds: the learner answers and sees whether it is so,
//! watches, turns a dial, or makes something happen. Every run in it is settings and a script, never a recording.

mod asked;
mod chart;
mod goal;
mod layout;
mod matching;
mod scene;
mod source;
mod tools;

use faultline_model::Span;
use faultline_sim::{Predicate, Scenario};
use serde::{Deserialize, Serialize};

pub use asked::{Choice, Prediction, Question, QuestionKind};
pub use chart::{Across, Chart, Shows};
pub use faultline_sim::Verb;
pub use goal::{Fix, Goal, Par, Searched, Try};
pub use layout::{Layout, LayoutError, Region, Spot};
pub use matching::{MAX_PAIR_WORDS, MAX_PAIRS, MIN_PAIRS, Matching, Pair};
pub use scene::{Dial, Note, NotePlace, Ordering, Scene, Shown};
pub use source::{Mark, Number, Source};
pub use tools::{CodeLine, Panel};

use crate::Words;
use crate::prose::{Block, Inline};

/// The maximum number of steps in a lesson.
pub const MAX_STEPS: usize = 7;
/// The same in one that is told as a story.
pub const MAX_STORY_STEPS: usize = 5;
/// The maximum number of words in a step's prose.
pub const MAX_WORDS: usize = 40;
/// The same in a story, where it stands before the question.
pub const MAX_STORY_WORDS: usize = 35;
/// The number of questions in a quiz.
pub const QUIZ_LENGTH: usize = 5;

/// A whole lesson.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Lesson {
    /// Its place in the course: "L31".
    pub id: String,
    /// Its name in addresses: "raft-elections".
    pub slug: String,
    /// The language of a translation: "es". Empty for English.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub lang: String,
    /// Its title for people.
    pub title: String,
    /// What the field calls it: "Raft elections".
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub topic: String,
    /// The chapter that it belongs to, 1 to 9.
    pub chapter: u8,
    /// How long it takes, in minutes.
    pub minutes: u8,
    /// One sentence for cards and previews.
    pub summary: String,
    /// What a learner can do afterwards.
    pub objectives: Vec<String>,
    /// Slugs of the lessons to take before.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prerequisites: Vec<String>,
    /// The protocol that every run uses unless its settings name another.
    pub protocol: String,
    /// How many servers there are unless a run says otherwise.
    pub nodes: u16,
    /// The seed of every run unless it says otherwise.
    pub seed: u64,
    /// The knobs that differ from the protocol's defaults, in every run of the same protocol.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<Setting>,
    /// How the stage arranges the nodes.
    pub layout: Layout,
    /// What learners read in place of the protocol's own words, until they open the details.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub words: Words,
    /// The one sentence to take away. A lesson that is told as a story has one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub takeaway: String,
    /// What is shown beside the stage.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub panels: Vec<Panel>,
    /// The faults that the learner may cause in any step.
    pub palette: Vec<Verb>,
    /// The knobs that the learner may turn, by name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub knobs: Vec<String>,
    /// Figures and tables that the reader can measure, in the order in which they are offered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub experiments: Vec<Offer>,
    /// For teachers: what was decided where the course plan left room.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The steps, at most [`MAX_STEPS`], and after them the challenges.
    pub steps: Vec<Step>,
    /// The quiz, [`QUIZ_LENGTH`] questions; offered behind the end.
    pub quiz: Vec<Question>,
    /// Where the claims come from.
    pub sources: Vec<Source>,
}

/// An experiment as a page offers it before anything of it has run; all else comes from the worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// The experiment's slug: "raft-figure-16".
    pub slug: String,
    pub title: String,
    /// What is done in one trial, and what of it the source does not say.
    pub about: String,
    /// How many trials each curve has; 1 when nothing is left to chance.
    pub trials: u32,
}

/// One knob set to a value, both as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setting {
    /// The knob's name.
    pub knob: String,
    /// The value as the knob reads it.
    pub value: String,
}

/// What differs from the lesson's own scenario in one run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// Another protocol; then the lesson's own knobs do not apply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<String>,
    /// Another number of servers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nodes: Option<u16>,
    /// Another seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// Knobs, set after the lesson's own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<Setting>,
}

/// A run: from which settings, and what happens in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// What differs from the run that it stands beside.
    #[serde(default)]
    pub settings: Settings,
    /// What happens, in the script language.
    pub script: String,
}

/// One step of a lesson: one screen.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Step {
    pub title: String,
    /// Whether it waits behind the end, for whoever wants more.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub challenge: bool,
    /// What is read before anything is done; at most [`MAX_WORDS`] words.
    pub prose: Vec<Block>,
    /// The run that it shows. `None`: the run of the step before stays on stage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<Stage>,
    /// The faults on offer in this step; `None` offers the lesson's whole palette.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub palette: Option<Vec<Verb>>,
    /// Asked first; the answer starts the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prediction: Option<Prediction>,
    /// A prediction of another kind, in its place: a step has one of the two at most.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matching: Option<Matching>,
    /// How much time of the run passes in a second, throughout; its messages are then dots. Without it each thing that
    /// happens is shown for as long as it takes to follow it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_second: Option<Span>,
    /// What a tap on a node asks it for, at once and without a menu: "ask 1"; "pause" and "resume" do that to it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub tap: String,
    /// What stands below its own run, where another one follows.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub about: String,
    /// What grows below the stage while the run goes on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chart: Option<Chart>,
    /// What its runs are called on the map of the learner's runs at the lesson's end, in the order of
    /// [`Step::runs`]; empty where they are not on it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub map: Vec<String>,
    /// When the run has reached its outcome; else it is played to its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Predicate>,
    /// What the picture says while the run is played.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
    /// Runs that follow by themselves once the first has been seen.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub again: Vec<Scene>,
    /// What the learner turns, and sees the outcome change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dial: Option<Dial>,
    /// What the clients of its run asked and got, to be put into an order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Ordering>,
    /// A pane of the workbench that this step opens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub show: Option<Shown>,
    /// Why it happened; counted apart from the prose, with the same limit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub explanation: Vec<Block>,
    /// The failing run beside the fixed one, to be stepped through in the details.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contrast: Option<Contrast>,
    /// What the learner must make true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goals: Vec<Goal>,
}

/// The run of a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stage {
    /// What differs from the lesson's scenario.
    #[serde(default)]
    pub settings: Settings,
    /// Played at once on entering; the learner starts where it ends.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub before: String,
    /// What then happens while the learner watches: it is played ahead and the cursor set back to the
    /// end of `before`, so that "Play" runs into it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub script: String,
}

/// Two runs side by side: the same happenings without and with the rule that matters.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Contrast {
    /// What differs, one sentence.
    pub about: Vec<Inline>,
    /// The run that goes wrong; its script's last `expect` states how. Both sides have the step's settings
    /// and start at the beginning, without `before`.
    pub failing: Side,
    /// The run that does not; its script's last `expect` states so.
    pub fixed: Side,
}

/// One side of a contrast.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    /// Its name: "votedFor in memory".
    pub label: String,
    /// The run.
    pub trial: Trial,
}

impl Lesson {
    /// Whether its first run shows a chart, a partition or a crowd, which not every page draws.
    pub fn begins_with_figures(&self) -> bool {
        let Some(step) = self.steps.first() else { return false };
        let parted = step.stage.as_ref().is_some_and(|stage| stage.before.contains("partition"));
        step.chart.is_some() || parted || self.scenario(&self.settings_at(0)).nodes > 60
    }

    /// The most events that a script brings a run to. A learner watches a few hundred and waits for all of them, but
    /// among a thousand nodes much happens unseen.
    pub const MAX_EVENTS: u32 = 400_000;

    /// Whether it is told as a story, of which more is demanded.
    pub fn is_story(&self) -> bool {
        !self.takeaway.is_empty()
    }

    /// The steps that lead to the end.
    pub fn story(&self) -> &[Step] {
        let end = self.steps.iter().position(|step| step.challenge).unwrap_or(self.steps.len());
        &self.steps[..end]
    }

    /// What waits behind the end: each step with its place among all.
    pub fn challenges(&self) -> impl Iterator<Item = (usize, &Step)> {
        self.steps.iter().enumerate().filter(|(_, step)| step.challenge)
    }

    /// The scenario of a run with these settings.
    pub fn scenario(&self, settings: &Settings) -> Scenario {
        let own: &[Setting] = if settings.protocol.is_none() { &self.set } else { &[] };
        let set = own.iter().chain(&settings.set).map(|s| (s.knob.clone(), s.value.clone()));
        Scenario {
            protocol: settings.protocol.clone().unwrap_or_else(|| self.protocol.clone()),
            lesson: Some(self.slug.clone()),
            nodes: settings.nodes.unwrap_or(self.nodes),
            seed: settings.seed.unwrap_or(self.seed),
            set: set.collect(),
        }
    }

    /// The step whose stage is in force at `step`: its own, or the nearest before it that has one.
    pub fn staged_by(&self, step: usize) -> Option<(usize, &Stage)> {
        let upto = self.steps.iter().take(step.saturating_add(1)).enumerate();
        upto.rev().find_map(|(index, step)| step.stage.as_ref().map(|stage| (index, stage)))
    }

    /// The settings that are in force at `step`.
    pub fn settings_at(&self, step: usize) -> Settings {
        self.staged_by(step).map(|(_, stage)| stage.settings.clone()).unwrap_or_default()
    }

    /// With which settings and after what a scene of a step begins: where it says nothing else, like the step's
    /// own run.
    pub fn begins<'l>(&'l self, step: usize, scene: &'l Scene) -> (Settings, &'l str) {
        let own = self.steps.get(step).and_then(|step| step.stage.as_ref());
        let settings = own.map_or_else(|| scene.settings.clone(), |own| own.settings.with(&scene.settings));
        let before = own.filter(|_| scene.before.is_empty()).map_or(scene.before.as_str(), |own| &own.before);
        (settings, before)
    }

    /// The protocols of all its runs, its own first, each once.
    pub fn protocols(&self) -> Vec<&str> {
        self.protocols_with(&self.steps, &self.quiz)
    }

    /// Those that are needed before its end.
    pub fn protocols_of_steps(&self) -> Vec<&str> {
        self.protocols_with(&self.steps, &[])
    }

    /// Those that are needed before its second step.
    pub fn protocols_to_begin(&self) -> Vec<&str> {
        self.protocols_with(self.steps.get(..1).unwrap_or_default(), &[])
    }

    fn protocols_with<'l>(&'l self, steps: &'l [Step], quiz: &'l [Question]) -> Vec<&'l str> {
        let mut found = vec![self.protocol.as_str()];
        let trials = steps.iter().flat_map(Step::trials).chain(quiz.iter().flat_map(Question::trials));
        let staged = steps.iter().filter_map(|step| Some(&step.stage.as_ref()?.settings));
        let goals = steps.iter().flat_map(|step| &step.goals);
        let mended = goals.filter_map(|goal| Some(&goal.resists.as_ref()?.settings));
        let again = steps.iter().flat_map(|step| &step.again).map(|scene| &scene.settings);
        for settings in staged.chain(trials.map(|trial| &trial.settings)).chain(mended).chain(again) {
            if let Some(name) = settings.protocol.as_deref().filter(|name| !found.contains(name)) {
                found.push(name);
            }
        }
        found
    }

    /// What learners read in `step`, and how fast its runs are told.
    pub fn words_at(&self, step: usize) -> Words {
        let per_second = self.steps.get(step).and_then(|step| step.per_second);
        Words { per_second, ..self.words.clone() }
    }

    /// The faults on offer at `step`.
    pub fn palette_at(&self, step: usize) -> &[Verb] {
        self.steps.get(step).and_then(|step| step.palette.as_deref()).unwrap_or(&self.palette)
    }
}

impl Step {
    /// Whether something is to be predicted before its run starts.
    pub fn predicts(&self) -> bool {
        self.prediction.is_some() || self.matching.is_some()
    }

    /// Whether it has a run that is played before the learner's eyes.
    pub fn plays(&self) -> bool {
        self.stage.as_ref().is_some_and(|stage| !stage.script.trim().is_empty())
    }

    /// The runs that it tries out beside its own.
    fn trials(&self) -> impl Iterator<Item = &Trial> {
        let beliefs = self.prediction.iter().flat_map(|asked| &asked.options);
        let sides =
            self.contrast.iter().flat_map(|contrast| [&contrast.failing.trial, &contrast.fixed.trial]);
        let paired = self.matching.iter().flat_map(|matching| &matching.pairs).map(|pair| &pair.run);
        beliefs.filter_map(|option| option.belief.as_ref()).chain(paired).chain(sides)
    }
}

impl Settings {
    /// These settings with `over` on top of them.
    #[must_use]
    pub fn with(&self, over: &Settings) -> Settings {
        let keeps = over.protocol.is_none() || over.protocol == self.protocol;
        let mut set = if keeps { self.set.clone() } else { vec![] };
        set.retain(|own| over.set.iter().all(|other| other.knob != own.knob));
        set.extend(over.set.iter().cloned());
        Settings {
            protocol: over.protocol.clone().or_else(|| self.protocol.clone()),
            nodes: over.nodes.or(self.nodes),
            seed: over.seed.or(self.seed),
            set,
        }
    }
}
