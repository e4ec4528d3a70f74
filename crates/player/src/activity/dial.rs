//! A slider or a choice. The learner picks a value and watches its run, until one meets the goal.

use faultline_course::moves::OpenMove;
use faultline_course::{Dial, Inline, LabeledValue, ScriptedRun};
use faultline_i18n::tr;
use faultline_model::Offset;
use faultline_scene::{Gesture, Handle, Tone};
use faultline_sim::{AnyWorld, Timeline};

use super::Machine;
use crate::context::Context;
use crate::gestures::Offer;
use crate::playback::Ending;
use crate::prepare::{PreparedRun, prepare_dial, prepare_scene};
use crate::runner::Phase;
use crate::{Command, DialInput, Feedback, Input, Playback, PrimaryAction, Result, RunId, question, staging};

/// The values of a dial that the learner has tried. Values are given by index.
#[derive(Clone)]
pub struct DialState {
    pub(super) dial: Dial,
    /// The selected value. A choice has none at first.
    value: Option<usize>,
    /// Whether the selected value's run meets the goal, which the learner only finds out at its end.
    meets_goal: bool,
    /// For each value whose run was seen to the end, whether it met the goal.
    results: Vec<Option<bool>>,
    /// The final banner of the last option that failed.
    last_failure: Option<String>,
}

impl DialState {
    pub(crate) fn new(dial: &Dial) -> DialState {
        DialState {
            dial: dial.clone(),
            value: (!dial.buttons).then_some(0),
            meets_goal: false,
            results: vec![None; dial.values.len()],
            last_failure: None,
        }
    }

    /// Returns the selected value.
    pub fn value(&self) -> Option<usize> {
        self.value
    }

    /// Returns `true` if a value other than the baseline is selected.
    pub(crate) fn has_answer(&self) -> bool {
        self.value.is_some_and(|value| !self.is_baseline(value))
    }

    /// Returns `true` if the selected value meets the goal, even before the learner has seen that.
    pub fn meets_goal(&self) -> bool {
        self.meets_goal
    }

    /// Returns `true` if the selected value meets the goal, or the learner has answered that none does.
    pub(super) fn is_won(&self, phase: Phase) -> bool {
        self.meets_goal || phase == Phase::Done && !self.dial.no_solution_label.is_empty()
    }

    /// Returns whether a value met the goal, or `None` if its run hasn't been seen to the end.
    pub fn result(&self, value: usize) -> Option<bool> {
        *self.results.get(value)?
    }

    /// Returns whether a value is marked right or wrong. Unlike [`DialState::result`], it's `None` for a baseline.
    pub fn mark(&self, value: usize) -> Option<bool> {
        self.result(value).filter(|_| !self.is_baseline(value))
    }

    fn is_baseline(&self, value: usize) -> bool {
        value == 0 && self.dial.baseline
    }

    /// Returns `true` if it isn't a mistake that `value` misses the goal. That's so for a slider, whose values are there to
    /// be explored, for a choice in which no value works, and for a baseline.
    pub fn is_exploring(&self, value: usize) -> bool {
        !self.dial.buttons || !self.dial.no_solution_label.is_empty() || self.is_baseline(value)
    }

    /// Returns the feedback on a value that has been tried and has failed.
    pub fn feedback(&self, value: usize, phase: Phase) -> Option<&str> {
        let (is_open, has_solution) = (phase == Phase::Adjust, self.dial.no_solution_label.is_empty());
        // After "no value works", feedback on an earlier try would read as a reply to that answer.
        if self.result(value)? || !is_open && !has_solution {
            return None;
        }
        let fallback = if self.dial.buttons {
            tr!("That doesn’t work. Try another.")
        } else if self.dial.is_observation {
            tr!("Now slide further.")
        } else {
            tr!("Now try another value.")
        };
        self.dial
            .feedback_for(value)
            .or((is_open && has_solution && !self.is_baseline(value)).then_some(fallback))
    }

    /// Returns whether each of a slider's aims is met in the frame on screen, or `None` if the run may yet meet it.
    pub fn aims(&self, run: &Playback, timeline: &Timeline) -> Vec<Option<bool>> {
        if !matches!(run.id, RunId::Dial(_)) || timeline.cursor() <= run.start() {
            return vec![None; self.dial.aims.len()];
        }
        let is_over = run.is_at_end(timeline);
        self.dial.aims_met(timeline).into_iter().map(|is_met| (is_met || is_over).then_some(is_met)).collect()
    }

    /// Returns the dial's handle on the stage, if that's a clock.
    fn clock(&self, cx: &Context, timeline: &Timeline) -> Option<Handle> {
        let RunId::Dial(value) = cx.run_id()? else { return None };
        clock_handle(&self.dial, timeline.world(), value)
    }

    pub(super) fn primary_action(&self, run: &Playback, is_playing: bool) -> Option<PrimaryAction> {
        match run.id {
            RunId::Dial(_) | RunId::Flaw(_) if run.has_finished => {
                self.dial.buttons.then_some(PrimaryAction::TryAnother)
            }
            RunId::Dial(_) | RunId::Flaw(_) if !is_playing => Some(PrimaryAction::Watch),
            _ => None,
        }
    }

    fn load(&mut self, value: usize, cx: &mut Context) -> Result {
        if let Some((run, meets_goal)) = prepare_dial(&cx.lesson, cx.step_index(), value).transpose()? {
            self.select(value, run, meets_goal, cx);
        }
        Ok(())
    }

    /// Puts the run of a value on the stage, beside the last one that failed.
    pub(super) fn select<'c>(
        &mut self,
        value: usize,
        run: PreparedRun,
        meets_goal: bool,
        cx: &'c mut Context,
    ) -> &'c mut Playback {
        (self.value, self.meets_goal) = (Some(value), meets_goal);
        let playback = cx.load(RunId::Dial(value), run);
        if let Some(replaces) = self.last_failure.clone().filter(|_| meets_goal) {
            playback.ending = Ending::Verdict { tone: Tone::Good, text: String::new(), replaces };
        }
        playback
    }

    /// Selects a value that has met the goal, if there is one, without loading its run.
    pub(crate) fn select_solution(&mut self) {
        self.value = self.results.iter().position(|result| *result == Some(true)).or(self.value);
    }

    /// Records the result of a value. A success completes the step.
    pub(super) fn record(&mut self, value: usize, meets_goal: bool, cx: &mut Context) {
        self.results[value] = Some(meets_goal);
        if meets_goal {
            if cx.runner.phase() == Phase::Adjust {
                cx.celebrate();
            }
            cx.runner.finish(Phase::Adjust);
        }
    }

    /// Takes back the result of a value, until its run has been seen again.
    pub(super) fn forget(&mut self, value: usize) {
        self.results[value] = None;
    }

    /// Gives the verdict on a value whose run has ended. A slider that has been solved is only explored.
    fn judge(&mut self, value: usize, cx: &mut Context, timeline: &Timeline) {
        if !self.dial.buttons && cx.runner.phase() != Phase::Adjust {
            return;
        }
        self.record(value, self.meets_goal, cx);
        if self.meets_goal {
            return question::conclude(cx);
        }
        self.last_failure = self.dial.buttons.then(|| staging::banner_label(cx, timeline));
        if let Some(feedback) = self.feedback(value, cx.runner.phase()) {
            cx.show(Feedback::Verdict(feedback.to_owned()));
        }
    }
}

impl Machine for DialState {
    fn enter(&mut self, cx: &mut Context) -> Result {
        let (phase, step) = (cx.runner.phase(), cx.step());
        let has_nothing_to_watch = phase >= Phase::Adjust && !step.has_script();
        if !self.dial.buttons && (has_nothing_to_watch || phase == Phase::Adjust) {
            return self.load(0, cx);
        }
        if !has_nothing_to_watch {
            return cx.load_main();
        }
        // If the options replace the step's setup, that setup is there to show the problem.
        let shows_problem =
            !self.dial.scene.setup.is_empty() && step.stage.as_ref().is_some_and(|it| !it.before.is_empty());
        let first = self.dial.demonstration_order().first().and_then(|&value| self.dial.scene_at(value));
        let setup =
            ScriptedRun { script: String::new(), ..first.filter(|_| !shows_problem).unwrap_or_default() };
        cx.load(RunId::Preview, prepare_scene(&cx.lesson, cx.step_index(), &setup)?);
        Ok(())
    }

    fn demonstrate(&mut self, run: RunId, cx: &mut Context) -> Result {
        if let RunId::Dial(value) = run { self.load(value, cx) } else { Ok(()) }
    }

    fn update(&mut self, input: Input, cx: &mut Context, _: &Timeline) -> Result {
        let Input::Dial(input) = input else { return Ok(()) };
        let value = match input {
            DialInput::Choose(value) => value,
            DialInput::ChooseNone => {
                cx.runner.finish(Phase::Adjust);
                question::conclude(cx);
                if self.results.iter().any(Option::is_some) {
                    return Ok(());
                }
                // The learner has yet to see a value fail.
                self.results.len().saturating_sub(1)
            }
            DialInput::AttackRepair => return Ok(()),
        };
        self.load(value, cx)?;
        cx.commands.push(Command::Play);
        Ok(())
    }

    /// Shows the outcome for a stop of the clock at once.
    fn make_move(&mut self, chosen: OpenMove, cx: &mut Context, _: &Timeline) -> Result {
        if self.value != Some(chosen.stop) {
            self.load(chosen.stop, cx)?;
            cx.commands.extend(cx.run.as_ref().map(|run| Command::Step(run.event_count())));
        }
        Ok(())
    }

    fn on_finish(&mut self, is_first: bool, cx: &mut Context, timeline: &Timeline) -> Result {
        if is_first && let Some(RunId::Dial(value)) = cx.run_id() {
            self.judge(value, cx, timeline);
        }
        Ok(())
    }

    fn offer_at(&self, cx: &Context, timeline: &Timeline) -> Offer<'_> {
        Offer { clock: self.clock(cx, timeline).map(|it| it.gesture), ..Offer::default() }
    }

    fn handles(&self, cx: &Context, timeline: &Timeline) -> Vec<Handle> {
        Vec::from_iter(self.clock(cx, timeline))
    }

    fn dial_feedback(&self, value: usize, cx: &Context) -> Option<(Vec<Inline>, bool)> {
        let text = self.feedback(value, cx.runner.phase())?;
        Some((vec![Inline::Text(text.to_owned())], self.is_exploring(value)))
    }

    fn dial(&self) -> Option<&DialState> {
        Some(self)
    }
}

/// Returns the handle of a dial at the value with index `stop`, if that handle is a clock.
pub(crate) fn clock_handle(dial: &Dial, world: &dyn AnyWorld, stop: usize) -> Option<Handle> {
    let node = world.cast().find(dial.clock.as_ref()?)?;
    let offset = |value: &LabeledValue| Some((value.value.parse::<Offset>().ok()?.0, value.label.clone()));
    Some(Handle {
        stops: dial.values.iter().map(offset).collect::<Option<_>>()?,
        stop,
        ..Handle::new(Gesture::Skew(node))
    })
}
