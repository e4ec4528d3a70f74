//! A choice among repairs. Each faces the learner's own attack from the task before, and then the search.

use std::sync::Arc;

use faultline_course::{Dial, Inline, RepairOutcome, plain_text};
use faultline_i18n::tr;
use faultline_sim::Timeline;

use super::{DialState, TaskState};
use crate::context::Context;
use crate::prepare::PreparedRun;
use crate::task::{Inquiry, Replay, prepare_attack, prepare_job, replay_attack};
use crate::{Command, DialInput, Feedback, Input, Question, Result, RunId};

/// The screen time for taking in the start of the run that tests a repaired system's job.
const JOB_LEAD_IN_MS: f64 = 1_800.0;

/// A repair that the learner has tried.
#[derive(Clone)]
struct TriedRepair {
    /// The outcome, as far as it's known. Only the search turns [`RepairOutcome::Unproven`] into anything else.
    outcome: RepairOutcome,
    /// The labels of the attack's moves that no longer applied.
    skipped: Vec<String>,
}

/// The repairs that the learner has tried. Options are given by index.
#[derive(Clone)]
pub struct RepairState {
    pub(crate) choice: DialState,
    tried: Vec<Option<TriedRepair>>,
    /// The learner's attempt to break the selected repair by hand.
    pub(super) attack: Option<TaskState>,
}

impl RepairState {
    pub(super) fn new(dial: &Dial) -> RepairState {
        RepairState { choice: DialState::new(dial), tried: vec![None; dial.values.len()], attack: None }
    }

    /// Returns the outcome of a repair, once the attack on it has been seen.
    pub fn outcome(&self, option: usize) -> Option<RepairOutcome> {
        self.choice.result(option)?;
        Some(self.tried[option].as_ref()?.outcome)
    }

    /// Returns `true` if the learner can attack `run` by hand, which they can once the search has found no attack on it.
    pub fn is_attackable(&self, run: RunId) -> bool {
        matches!(run, RunId::Dial(option) if self.outcome(option) == Some(RepairOutcome::Fixed))
    }

    /// Returns the words under a repair: what is being replayed, and afterward what happened and why. `run` is on the stage.
    pub fn report(&self, option: usize, run: RunId) -> Option<Vec<Inline>> {
        let (dial, tried) = (&self.choice.dial, self.tried.get(option)?.as_ref()?);
        let Some(outcome) = self.outcome(option) else {
            let text = match tried.outcome == RepairOutcome::AnotherAttack && !self.choice.meets_goal() {
                true => tr!("That stops your attack. Here’s another…"),
                false => tr!("Replaying your attack…"),
            };
            return (run == RunId::Dial(option)).then(|| vec![Inline::Text(text.to_owned())]);
        };
        let heading = match outcome {
            RepairOutcome::StillWorks => tr!("Your attack still works."),
            RepairOutcome::Useless => tr!("That stops your attack, but breaks something else."),
            RepairOutcome::AnotherAttack => tr!("That stops your attack, but there’s another."),
            RepairOutcome::Fixed => tr!("Fixed."),
            RepairOutcome::Unproven => tr!("That stops your attack."),
        };
        let mut sentences = vec![String::new()];
        if outcome == RepairOutcome::Useless {
            sentences.push(dial.repairs.as_ref()?.job_caption.clone());
        }
        sentences.extend(dial.feedback_for(option).map(str::to_owned));
        if outcome == RepairOutcome::Fixed {
            sentences
                .push(tr!("Faultline tried every sequence of these moves, and found no attack.").to_owned());
        }
        // After a useless repair, the stage shows its job instead of the attack.
        if !tried.skipped.is_empty() && outcome != RepairOutcome::Useless {
            let moves = tried.skipped.join("; ");
            sentences.push(tr!("Moves that no longer applied: {moves}."));
        }
        Some(vec![Inline::Strong(vec![Inline::Text(heading.to_owned())]), Inline::Text(sentences.join(" "))])
    }

    /// Asks the search for another attack on the repair on the stage, if it has stopped the learner's.
    pub(super) fn inquiry(&self, cx: &Context) -> Option<Inquiry> {
        let RunId::Dial(option) = cx.run_id()? else { return None };
        let is_open = self.tried.get(option)?.as_ref()?.outcome == RepairOutcome::Unproven;
        is_open.then_some(Inquiry { step: cx.step_index(), repair: Some(option), moves: vec![] })
    }

    pub(super) fn update(&mut self, input: Input, cx: &mut Context, timeline: &Timeline) -> Result {
        match input {
            Input::Dial(DialInput::Choose(option)) => {
                self.load(option, cx)?;
                cx.commands.push(Command::Play);
            }
            Input::Dial(DialInput::AttackRepair) => self.begin_attack(cx)?,
            Input::Advise(inquiry, advice) if self.inquiry(cx).as_ref() == Some(&inquiry) => {
                if let Some(tried) = inquiry.repair.and_then(|option| self.tried[option].as_mut()) {
                    tried.outcome = advice.repair_outcome();
                }
            }
            input => return self.attack.as_mut().map_or(Ok(()), |attack| attack.update(input, cx, timeline)),
        }
        Ok(())
    }

    /// Loads the learner's attack on the system with a repair.
    pub(crate) fn load(&mut self, option: usize, cx: &mut Context) -> Result {
        self.attack = None;
        cx.stage_lesson(cx.runner.lesson().clone());
        let (lesson, step) = (&cx.lesson, cx.step_index());
        let is_accepted = self.choice.dial.feedback_for(option).is_none();
        let Replay { mut run, succeeds, mut skipped } =
            replay_attack(lesson, step, option, winning_moves(cx))?;
        let mut outcome = match succeeds {
            true => RepairOutcome::StillWorks,
            false if prepare_job(lesson, step, option)?.is_some() => RepairOutcome::Useless,
            false => RepairOutcome::Unproven,
        };
        // A wrong repair may happen to stop the learner's attack. Then the author's shows what is wrong with it.
        if outcome == RepairOutcome::Unproven && !is_accepted {
            let other = replay_attack(lesson, step, option, "")?;
            if other.succeeds {
                (run, skipped, outcome) = (other.run, vec![], RepairOutcome::AnotherAttack);
            }
        }
        skipped.dedup();

        self.tried[option].get_or_insert(TriedRepair { outcome, skipped });
        self.choice.select(option, run, is_accepted, cx);
        Ok(())
    }

    /// Gives the verdict on a repair whose run has ended.
    ///
    /// A useless repair goes on to the run in which the system doesn't do its job. Its verdict comes before that run too, so
    /// that nobody takes the failed attack for a success and moves on.
    pub(super) fn judge(&mut self, option: usize, cx: &mut Context) -> Result {
        let is_useless = self.tried[option].as_ref().is_some_and(|it| it.outcome == RepairOutcome::Useless);
        let is_right = self.choice.meets_goal() && !is_useless;
        self.choice.record(option, is_right, cx);
        let report = self.report(option, RunId::Dial(option)).unwrap_or_default();
        if is_right {
            cx.show(Feedback::Verdict(Question { cx }.verdict(Some(&report))));
        } else if is_useless
            && cx.run_id() == Some(RunId::Dial(option))
            && let Some(job) = prepare_job(&cx.lesson, cx.step_index(), option)?
        {
            cx.load(RunId::Job(option), job).hold(JOB_LEAD_IN_MS);
            cx.show(Feedback::Announcement(plain_text(&report)));
            cx.commands.push(Command::Play);
        } else {
            cx.show(Feedback::Verdict(plain_text(&report)));
        }
        Ok(())
    }

    fn begin_attack(&mut self, cx: &mut Context) -> Result {
        let option = self.choice.value().filter(|_| cx.run_id().is_some_and(|run| self.is_attackable(run)));
        let Some(lesson) = option.and_then(|it| cx.lesson.with_repair(cx.step_index(), it)) else {
            return Ok(());
        };
        cx.stage_lesson(Arc::new(lesson));
        self.attack = cx.step().task.as_ref().map(|rules| TaskState::new(rules, None));
        self.attack.as_mut().map_or(Ok(()), |attack| attack.begin(cx))
    }
}

/// Puts the end of the learner's attack on the stage, as the problem to repair.
pub(super) fn show_attack(cx: &mut Context) -> Result {
    let (mut run, _) = prepare_attack(&cx.lesson, cx.step_index(), winning_moves(cx))?;
    run.timeline.seek(run.timeline.len());
    cx.load(RunId::Preview, PreparedRun { outcome: None, notes: vec![], ..run });
    Ok(())
}

/// Returns the learner's winning moves in the task before this step, one per line. Empty if there are none.
fn winning_moves(cx: &Context) -> &str {
    let goal = cx.lesson.steps[..cx.step_index()].last().and_then(|task| task.goals.first());
    goal.and_then(|goal| cx.runner.progress().attacks.get(&goal.id)).map_or("", String::as_str)
}
