//! The dare that the learner is working on, and the latest news about it.

use faultline_course::plain_text;
use faultline_i18n::tr;
use faultline_sim::Timeline;

use crate::context::Context;
use crate::{Feedback, WatchReport};

/// The screen time before a move can dismiss a star's explanation. The learner may have been in the middle of one.
const MIN_EXPLANATION_MS: f64 = 4_000.0;

/// The learner's place among a playground's dares, which are given by index. Any of them can be earned at any time.
#[derive(Clone, Default)]
pub struct Dares {
    current: usize,
    /// Whether the learner has chosen the current dare, so that earning another doesn't displace it.
    is_chosen: bool,
    /// The dare that was current when the run started, and for every move since.
    fresh: Option<usize>,
    /// Whether the learner has made a move for the current dare. Background traffic alone makes no near miss.
    is_attempted: bool,
    /// The index of the condition that the last near miss lacked, and the sentence that says so.
    near_miss: Option<(usize, String)>,
    /// The part of [`MIN_EXPLANATION_MS`] that is left.
    explanation_ms: f64,
}

impl Dares {
    /// Returns the dare whose conditions are on display or, once it's met, whose explanation is.
    pub fn current(&self) -> usize {
        self.current
    }

    pub(super) fn is_chosen(&self) -> bool {
        self.is_chosen
    }

    /// Returns `true` if the run was started for the current dare.
    pub fn is_run_fresh(&self) -> bool {
        self.fresh == Some(self.current)
    }

    /// Returns `true` if the current dare needs a run of its own, and doesn't have one yet.
    pub(super) fn needs_reset(&self, cx: &Context) -> bool {
        !self.is_run_fresh() && cx.step().goals.get(self.current).is_some_and(|dare| dare.needs_reset)
    }

    /// Returns the sentence that names the condition that the current dare has just missed.
    pub fn near_miss(&self) -> Option<&str> {
        self.near_miss.as_ref().map(|(_, text)| text.as_str())
    }

    /// Returns the sentence for a near miss that lacked `condition`.
    pub fn describe_near_miss(condition: &str) -> String {
        tr!("Close! Missing at that moment: “{condition}”.")
    }

    pub(super) fn dismiss_near_miss(&mut self) {
        (self.near_miss, self.is_attempted) = (None, false);
    }

    pub(super) fn choose(&mut self, dare: usize) {
        self.pick(dare);
        self.is_chosen = true;
    }

    fn pick(&mut self, dare: usize) {
        *self = Dares { current: dare, fresh: self.fresh, ..Dares::default() };
    }

    /// Starts over with a new run.
    pub(super) fn restart(&mut self, cx: &Context) {
        self.move_on(cx);
        *self = Dares {
            current: self.current,
            is_chosen: self.is_chosen,
            fresh: Some(self.current),
            ..Dares::default()
        };
    }

    /// Leaves a dare that is met for the first that isn't, if there is one.
    pub(super) fn move_on(&mut self, cx: &Context) {
        if let Some(next) = cx.runner.open_goal().filter(|_| !self.is_open(cx)) {
            self.pick(next);
        }
    }

    fn is_open(&self, cx: &Context) -> bool {
        cx.step().goals.get(self.current).is_some_and(|dare| cx.runner.goal_cost(&dare.id).is_none())
    }

    pub(super) fn tick(&mut self, delta_ms: f64) {
        self.explanation_ms = (self.explanation_ms - delta_ms).max(0.0);
    }

    /// Takes note of a move by the learner.
    pub(super) fn on_move(&mut self, cx: &Context) {
        if self.explanation_ms <= 0.0 {
            self.move_on(cx);
        }
        self.fresh.take_if(|fresh| *fresh != self.current);
        self.is_attempted = true;
    }

    /// Judges the event at the cursor. Returns `true` if it earns a dare whose explanation is now on display.
    pub(super) fn judge(&mut self, report: WatchReport, cx: &mut Context, timeline: &Timeline) -> bool {
        let mut is_explaining = false;
        for (id, cost) in report.goals {
            if cx.runner.complete_goal(&id, cost)
                && let Some(dare) = cx.step().goals.iter().position(|dare| dare.id == id)
            {
                if self.is_chosen && self.is_open(cx) || is_explaining {
                    cx.show(Feedback::SideEffect(tr!("That earned another dare’s star")));
                } else {
                    self.award(dare, cx);
                    is_explaining = true;
                }
            }
        }
        if let Some(run) = &cx.run {
            let ticks = || run.watcher.checklist(self.current, timeline);
            // The sentence stays until a move supplies the condition, so that one that comes and goes can't make it flicker.
            let is_move = timeline.action_at(timeline.cursor()).is_some();
            self.near_miss.take_if(|(missing, _)| is_move && ticks().get(*missing) == Some(&true));
        }
        let near_miss = report.near_misses.into_iter().find(|(dare, _)| *dare == self.current);
        if let Some((_, missing)) = near_miss.filter(|_| self.is_attempted && self.is_open(cx)) {
            self.report_near_miss(missing, cx);
        }
        is_explaining
    }

    fn award(&mut self, dare: usize, cx: &mut Context) {
        self.pick(dare);
        self.explanation_ms = MIN_EXPLANATION_MS;
        if !cx.lesson.has_optional_goals(cx.step()) && cx.runner.open_goal().is_none() {
            cx.celebrate();
        }
        let verdict = plain_text(&cx.step().goals[dare].explanation);
        cx.show(Feedback::Verdict(tr!("Done. {verdict}")));
    }

    fn report_near_miss(&mut self, missing: usize, cx: &mut Context) {
        let Some(condition) = cx.step().goals[self.current].conditions.get(missing) else { return };
        let text = Dares::describe_near_miss(condition);
        if self.near_miss() != Some(&text) {
            self.near_miss = Some((missing, text.clone()));
            cx.show(Feedback::Announcement(text));
        }
    }
}
