//! The course: lessons as typed data, and the learner's progress through them.
//!
//! The core of the crate defines [`Lesson`], the course outline ([`chapters`]) and [`Progress`]. Features
//! add:
//!
//! - `play`: the lesson state machine ([`player`]) and the preparation of its runs ([`runner`]).
//! - `author`: the compiler from Markdown to [`Lesson`], the editor's support ([`authoring`]) and, with `play`,
//!   the lesson checks ([`check`]).
//! - `site`: the lesson files, their translations and the site's static pages.
//!
//! The crate never uses browser APIs or the wall clock, and reads files only with `site`: the web app fetches
//! built-in lessons as JSON and external lessons as Markdown. Lesson text becomes HTML only in `pages`, which
//! escapes it.

// Many fields of the data model are self-explanatory.
#![allow(missing_docs)]

#[cfg(feature = "author")]
pub mod authoring;
#[cfg(all(feature = "author", feature = "play"))]
pub mod check;
#[cfg(feature = "author")]
mod compiler;
#[cfg(feature = "site")]
pub mod content;
mod course;
#[cfg(all(feature = "author", feature = "play"))]
pub mod frames;
#[cfg(feature = "author")]
pub mod glossary;
mod labels;
mod lesson;
#[cfg(feature = "play")]
pub mod pacing;
#[cfg(feature = "site")]
mod pages;
#[cfg(feature = "play")]
pub mod pictures;
#[cfg(feature = "play")]
pub mod player;
mod progress;
mod prose;
#[cfg(all(feature = "author", feature = "play"))]
mod reference_values;
mod review;
#[cfg(feature = "play")]
pub mod runner;
#[cfg(feature = "author")]
#[cfg_attr(not(feature = "play"), allow(dead_code, reason = "only the lesson checks execute the runs"))]
mod runs;
pub mod sandbox;
#[cfg(feature = "play")]
pub mod task;
#[cfg(all(feature = "author", feature = "play"))]
pub mod transcript;

#[cfg(feature = "author")]
pub use compiler::{CompileError, MAX_FILE_BYTES, MAX_PARTS, compile, compile_all, init_presentations};
#[cfg(feature = "site")]
pub use compiler::{Translation, TranslationProblem, schema};
pub use course::{
    Chapter, LearningPath, LessonEntry, Query, SITE_LINKS, all_lessons, chapters, find_lesson, init_outline,
    learning_paths, picture_file,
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
#[cfg(feature = "site")]
pub use pages::{
    EncodeAssignment, PageSource, not_found_html, pages, puzzle_messages, site_header, teach_messages,
};
pub use progress::{
    GoalCost, LessonProgress, MatchingAnswer, PROGRESS_VERSION, PredictionAnswer, Progress, QuizAnswer,
};
pub use prose::{Block, Href, Inline, InvalidHref, plain_text, word_count};
pub use review::{REVIEW_INTERVAL_DAYS, Review, ReviewQuestion};
