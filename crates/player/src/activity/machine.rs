//! The interface between the player and a kind of activity.

use std::any::Any;

use faultline_course::Inline;
use faultline_course::moves::OpenMove;
use faultline_scene::{Handle, Staging};
use faultline_sim::Timeline;

use super::{DialState, TaskState};
use crate::context::Context;
use crate::gestures::Offer;
use crate::task::Inquiry;
use crate::{Input, Result, RunId, WatchReport};

/// The state machine of a kind of activity. The defaults describe a step in which the learner only predicts or watches.
#[expect(unused_variables)]
pub(crate) trait Machine: Any + CloneMachine {
    /// Loads the run that the step begins with.
    fn enter(&mut self, cx: &mut Context) -> Result {
        cx.load_main()
    }

    /// Continues a linked run instead. Returns `false` if it isn't one of this activity's.
    fn adopt(&mut self, cx: &mut Context, timeline: &Timeline) -> bool {
        false
    }

    /// Loads one of the activity's runs for a demonstration.
    fn demonstrate(&mut self, run: RunId, cx: &mut Context) -> Result {
        Ok(())
    }

    /// Handles an input from the text pane or the search, or a tick or a seek that playback has already seen.
    fn update(&mut self, input: Input, cx: &mut Context, timeline: &Timeline) -> Result {
        Ok(())
    }

    /// Makes one of the moves in [`Machine::offer_at`].
    fn make_move(&mut self, chosen: OpenMove, cx: &mut Context, timeline: &Timeline) -> Result {
        Ok(())
    }

    /// Handles the goals and mistakes at an event of the run.
    fn on_event(&mut self, report: WatchReport, cx: &mut Context, timeline: &Timeline) {}

    /// Judges a run that has been seen to its end, which `is_first` says hasn't happened before.
    fn on_finish(&mut self, is_first: bool, cx: &mut Context, timeline: &Timeline) -> Result {
        Ok(())
    }

    /// Returns the moves that the learner can make at the cursor.
    fn offer_at(&self, cx: &Context, timeline: &Timeline) -> Offer<'_> {
        Offer::default()
    }

    /// Returns the handles of the moves in [`Machine::offer_at`].
    fn handles(&self, cx: &Context, timeline: &Timeline) -> Vec<Handle> {
        vec![]
    }

    /// Adds whatever else the activity shows to the staging at the cursor.
    fn annotate(&self, staging: &mut Staging, cx: &Context, timeline: &Timeline) {}

    /// Returns the question that the search has yet to answer.
    fn open_inquiry(&self, cx: &Context) -> Option<Inquiry> {
        None
    }

    /// See [`Player::dial_feedback`](crate::Player::dial_feedback).
    fn dial_feedback(&self, value: usize, cx: &Context) -> Option<(Vec<Inline>, bool)> {
        None
    }

    /// See [`Activity::dial`](super::Activity::dial).
    fn dial(&self) -> Option<&DialState> {
        None
    }

    /// See [`Activity::task`](super::Activity::task).
    fn task(&self) -> Option<&TaskState> {
        None
    }
}

/// [`Clone`] for a `dyn Machine`.
pub(crate) trait CloneMachine {
    fn clone_machine(&self) -> Box<dyn Machine>;
}

impl<M: Machine + Clone> CloneMachine for M {
    fn clone_machine(&self) -> Box<dyn Machine> {
        Box::new(self.clone())
    }
}

/// The machine of a step without an activity.
#[derive(Clone)]
pub(super) struct Idle;

impl Machine for Idle {}
