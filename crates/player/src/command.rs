//! The player's instructions to its driver.

use faultline_course::runs::PrepareError;
use faultline_scene::Target;
use faultline_sim::{Action, Timeline};

use crate::pacing::Advance;
use crate::runner::Screen;

/// An instruction to the driver, which reports every event that results as [`Input::Event`](crate::Input::Event).
pub enum Command {
    /// Pauses playback and puts this timeline on the stage.
    Load(Box<Timeline>),
    Play,
    Pause,
    /// Runs the events that are due.
    Advance(Advance),
    /// Ends the current [`Command::Advance`] at this event without pausing.
    Yield,
    /// Runs this many events at once.
    Step(u32),
    /// Applies an intervention at the displayed time.
    Act(Action),
    /// Like [`Command::Act`], for a line of a script.
    Perform(String),
    /// Forgets the events before this position, with [`Timeline::forget_before`].
    Forget(u32),
    /// Tells the learner something, and leaves the run as it is.
    Show(Feedback),
}

/// A message for the learner.
pub enum Feedback {
    /// A short note that is shown for a moment, at a target if there is one, and spoken.
    Remark(Option<Target>, String),
    /// Like a remark, about something else that a move has done.
    SideEffect(&'static str),
    /// Text for the live region.
    Announcement(String),
    /// Text for a notice above the page.
    Notice(&'static str),
    /// A new verdict to bring into view. Its text is spoken after the narration of the last event.
    Verdict(String),
    /// The lesson's main win, which gets confetti.
    Win,
    /// A new screen to present from its top.
    Screen(Screen),
    /// A run that couldn't be prepared.
    Error(PrepareError),
}
