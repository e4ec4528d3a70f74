//! The state that the panes of a page share: one run, and how it's being watched.
//!
//! [`provide`] puts a few `Copy` handles into the context, and each component takes the ones that it uses.
//! Components never call each other.
//!
//! | Handle | Job |
//! |---|---|
//! | [`CurrentRun`] | Reads the run at the cursor |
//! | [`Navigator`] | Moves the cursor |
//! | [`Playback`] | Moves it as time passes |
//! | [`RunEditor`] | Replaces the run, intervenes in it and branches it |
//! | [`Startup`] | Opens the first run, as the URL asks |
//! | [`Selection`] | Holds the items that every pane marks |
//! | [`ViewMode`] | Switches between the lesson's view, Details and a presentation |
//! | [`Controller`] | Passes the learner's input to the lesson, or to whatever else is in charge |
//! | [`StageSetup`], [`StageEffects`], [`CurrentLesson`] | Carry its output to the stage and the header |
//! | [`Restrictions`] | Lists the features that the URL hides or locks (plain data, not added by [`provide`]) |
//!
//! Only this module can modify the timeline. A command does so and then publishes one [`Snapshot`], however many
//! events it ran. Getters are reactive unless they say otherwise, and commands never subscribe their caller.
//!
//! The `use_` functions panic without a context. Event handlers, timers and futures have none, so take a handle
//! while rendering and move it into them.

mod branching;
mod controller;
mod editor;
mod engine;
mod error;
mod lesson;
mod lost_messages;
mod navigator;
mod playback;
mod publisher;
mod restrictions;
mod run;
mod selection;
mod stage_effects;
mod stage_setup;
mod startup;
mod suspension;
mod view_mode;

pub use self::controller::{Controller, Flow, StepDirection, use_controller};
pub use self::editor::{RunEditor, changed_run_notice, replay, use_editor};
pub use self::error::SessionError;
pub use self::lesson::{AnswerStatus, CurrentLesson, GoalStatus, LessonStatus, use_current_lesson};
pub use self::lost_messages::{LostMessage, flight_fraction};
pub use self::navigator::{Navigator, use_navigator};
pub use self::playback::{Playback, Speed, start_clock, use_playback};
use self::publisher::Publisher;
pub use self::publisher::Snapshot;
pub use self::restrictions::{Feature, Restrictions, use_restrictions};
pub use self::run::{CurrentRun, use_run};
pub use self::selection::{Highlights, Selection, Target, use_selection};
pub use self::stage_effects::{Remark, StageEffects, use_stage_effects};
pub use self::stage_setup::{StageConfig, StageSetup, use_stage_setup};
pub use self::startup::{RunPosition, Startup, StartupOptions, use_startup};
pub use self::suspension::suspend;
pub use self::view_mode::{ViewMode, use_view_mode};
use crate::ui::provide_context;

/// Adds every handle to the context, with no run loaded. A handle can depend only on those before it.
pub fn provide() {
    provide_context(Controller::new());
    provide_context(CurrentLesson::new());
    provide_context(Selection::new());
    provide_context(StageEffects::new());
    provide_context(StageSetup::new());
    let publisher = Publisher::new();
    provide_context(CurrentRun::new(publisher));
    provide_context(ViewMode::new(publisher));
    provide_context(Navigator::new(publisher));
    provide_context(Playback::new(publisher));
    provide_context(RunEditor::new(publisher));
    provide_context(Startup::new());
}
