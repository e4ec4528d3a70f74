//! Help with a task: the author's hints, and the search's next move, dead ends and shortest win.
//!
//! The player never searches. It publishes an [`Inquiry`], and the driver answers whenever it's ready.

use faultline_i18n::tr;

use crate::Feedback;
use crate::context::Context;
use crate::runner::LessonRunner;
use crate::task::{Advice, Inquiry};

/// The help that is available at the current position of a task.
#[derive(Clone, Default)]
pub struct Hints {
    /// The position, or `None` if the search doesn't know this system, because a repair, the URL or the workbench has
    /// changed it.
    position: Option<Inquiry>,
    advice: Option<Advice>,
    /// Whether the learner has asked for any hint.
    was_asked: bool,
    /// Whether the learner has asked to see the next move.
    wants_move: bool,
    cost: HintCost,
}

impl Hints {
    pub(super) fn move_to(&mut self, position: Option<Inquiry>) {
        if self.position != position {
            *self = Hints { position, ..Hints::default() };
        }
    }

    /// Returns the question that the search has yet to answer.
    pub(super) fn inquiry(&self) -> Option<&Inquiry> {
        self.position.as_ref().filter(|_| self.advice().is_none())
    }

    pub(super) fn accept(&mut self, inquiry: Inquiry, advice: Advice) {
        if self.position.as_ref() == Some(&inquiry) {
            self.advice = Some(advice);
        }
    }

    /// Returns the search's answer for the current position, once it has arrived.
    pub(super) fn advice(&self) -> Option<&Advice> {
        self.advice.as_ref()
    }

    /// Returns `true` if the search has found that a move loses, or has yet to answer.
    pub(super) fn may_lose(&self, key: &str) -> bool {
        self.advice().map_or(self.position.is_some(), |advice| advice.losing.iter().any(|it| it == key))
    }

    pub(super) fn was_asked(&self) -> bool {
        self.was_asked
    }

    /// Returns `true` if the search may have something to say about the next move, and hasn't been asked to.
    pub(super) fn can_show_move(&self) -> bool {
        self.position.is_some()
            && !self.wants_move
            && self.advice().is_none_or(|advice| advice.next.is_some() || advice.last_winnable.is_some())
    }

    /// Returns `true` if the learner has asked for the next move, and the adviser has yet to answer.
    pub fn is_pending(&self) -> bool {
        self.wants_move && self.inquiry().is_some()
    }

    /// Returns the key of the next move, if the learner has asked for it.
    pub(super) fn next_move(&self) -> Option<&str> {
        self.advice().filter(|_| self.wants_move)?.next.as_deref()
    }

    /// Returns the cost of a hint, between the learner's first request for one and the second.
    pub fn warning(&self, runner: &LessonRunner) -> Option<&'static str> {
        cost_warning(runner).filter(|_| self.cost.is_known)
    }

    /// Answers a request for a hint with its cost, the author's next hint, or else the next move.
    pub(super) fn reveal(&mut self, cx: &mut Context) {
        if let Some(warning) = self.cost.warn_once(&cx.runner) {
            return cx.show(Feedback::Verdict(warning.to_owned()));
        }
        self.was_asked = true;
        cx.runner.record_hint();
        match cx.runner.hinted_goal() {
            Some(goal) => cx.reveal_hint(goal),
            None => self.wants_move = true,
        }
    }
}

/// Tracks whether the learner has been told what a hint costs in a puzzle.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct HintCost {
    is_known: bool,
}

impl HintCost {
    /// Returns the warning that answers the first request for a hint, if a star is at stake.
    pub(super) fn warn_once(&mut self, runner: &LessonRunner) -> Option<&'static str> {
        cost_warning(runner).filter(|_| !std::mem::replace(&mut self.is_known, true))
    }
}

fn cost_warning(runner: &LessonRunner) -> Option<&'static str> {
    runner
        .hint_costs_star()
        .then(|| tr!("A hint limits this puzzle to two stars. Press Hint again to take it."))
}
