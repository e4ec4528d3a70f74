//! The course: lessons as typed data, and the learner's progress through them.
//!
//! The crate defines [`Lesson`], the course outline ([`chapters`]) and [`Progress`]. It also has:
//!
//! - the lesson state machine ([`player`]) and the preparation of its runs ([`runner`]);
//! - the compiler from Markdown to [`Lesson`], the editor's support ([`authoring`]) and the lesson checks ([`check`]);
//! - the lesson files and their translations ([`content`]).
//!
//! It never uses browser APIs or the wall clock, and only [`content`] reads files: the web app fetches built-in lessons
//! as JSON and external lessons as Markdown.

// Many fields of the data model are self-explanatory.
#![allow(missing_docs)]

pub mod authoring;
pub mod check;
mod compiler;
pub mod content;
mod course;
pub mod frames;
pub mod glossary;
mod labels;
mod lesson;
pub mod pacing;
pub mod pictures;
pub mod player;
mod progress;
mod prose;
mod reference_values;
mod review;
pub mod runner;
mod runs;
pub mod sandbox;
pub mod task;
pub mod transcript;

pub use compiler::{CompileError, MAX_FILE_BYTES, MAX_PARTS, compile, compile_all, init_presentations};
pub use compiler::{Translation, TranslationProblem, schema};
pub use course::search::fold_letter;
pub use course::{
    Chapter, LearningPath, LessonEntry, Query, SITE_LINKS, all_lessons, chapters, find_lesson, init_outline,
    learning_paths, parse_outline, picture_file,
};
pub use faultline_scene::figure_chunk;
pub use labels::Labels;
pub use lesson::{
    Arrangement, ArrangementError, Casting, Chart, Choice, ClientRequest, CodeLine, Contrast, ContrastSide,
    Control, DefinedTerm, Dial, ExperimentSummary, Fault, Goal, Lesson, LessonPart, MAX_PAIR_WORDS,
    MAX_PAIRS, MAX_STEPS, MAX_WORDS, MIN_PAIRS, Matching, Mistake, NodePosition, Note, NoteAnchor,
    OrderingTask, OutcomeRule, Pair, Panel, Playground, Postmortem, Prediction, Provenance, Puzzle,
    PuzzleEntry, QUIZ_LENGTH, Question, QuestionKind, QuotedNumber, Recap, Region, RepairOutcome, Repairs,
    Rules, ScriptedRun, Setting, Settings, Source, Stage, Statistic, Step, StepPane, Trial, Variant, Verb,
    XAxis,
};
pub use progress::{
    GoalCost, LessonProgress, MatchingAnswer, PROGRESS_VERSION, PredictionAnswer, Progress, QuizAnswer,
};
pub use prose::{Block, Href, Inline, InvalidHref, plain_text, word_count};
pub use review::{REVIEW_INTERVAL_DAYS, Review, ReviewQuestion};
