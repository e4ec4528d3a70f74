//! The search's advice to the learner: hints, dead ends, the fewest moves, and the outcome of a repair.
//!
//! The player never searches. It publishes an [`Inquiry`], and the driver answers whenever it's ready.

use faultline_course::runs::PrepareError;
use faultline_course::{Inline, RepairOutcome, Settings, plain_text};
use faultline_i18n::tr;
use faultline_sim::Timeline;

use super::{Command, Move, Player, RunId};
use crate::runner::PreparedRun;
use crate::task::{Advice, Inquiry, Replay, prepare_attack, prepare_job, replay_attack};

/// The screen time for taking in the start of the run that tests a repaired system's job.
const JOB_LEAD_IN_MS: f64 = 1_800.0;

/// A repair that the learner has tried.
#[derive(Clone)]
pub(super) struct TriedRepair {
    option: usize,
    /// The outcome, as far as it's known. Only the search turns [`RepairOutcome::Unproven`] into anything else.
    outcome: RepairOutcome,
    /// The labels of the attack's moves that no longer applied.
    skipped: Vec<String>,
}

impl Player {
    /// Returns the question that the driver should answer with [`super::Input::Advise`], if any.
    pub fn inquiry(&self) -> Option<Inquiry> {
        let step = self.runner.step_index();
        match self.run_id().filter(|_| !self.is_demonstrating)? {
            RunId::Dial(option) => {
                let is_open = self.tried_repair(option)?.outcome == RepairOutcome::Unproven;
                is_open.then_some(Inquiry { step, repair: Some(option), moves: vec![] })
            }
            // The search knows only the step's own system.
            RunId::Attempt if self.overrides == Settings::default() && self.visit.attacked.is_none() => {
                self.step()?.task.as_ref().filter(|_| !self.visit.is_off_track)?;
                Some(Inquiry { step, repair: None, moves: self.history().map(|it| it.key.clone()).collect() })
            }
            _ => None,
        }
    }

    pub(super) fn accept_advice(&mut self, inquiry: Inquiry, advice: Advice) {
        if self.inquiry().as_ref() != Some(&inquiry) {
            return;
        }
        if let Some(tried) = self.visit.repairs.iter_mut().find(|it| Some(it.option) == inquiry.repair) {
            tried.outcome = advice.repair_outcome();
        }
        let was_stuck =
            self.visit.advice.as_ref().is_some_and(|(_, earlier)| earlier.last_winnable.is_some());
        if advice.last_winnable.is_some() && !was_stuck {
            self.commands.push(Command::Announce(tr!("There’s no way to win from here.").to_owned()));
        }
        self.visit.advice = Some((inquiry, advice));
    }

    /// Returns the search's answer to the current inquiry, once it has arrived.
    pub fn advice(&self) -> Option<&Advice> {
        let (inquiry, advice) = self.visit.advice.as_ref()?;
        (self.inquiry().as_ref() == Some(inquiry)).then_some(advice)
    }

    /// Returns `true` if the task's goal is out of reach.
    pub fn is_dead_end(&self) -> bool {
        self.advice().is_some_and(|advice| advice.last_winnable.is_some())
    }

    /// Returns to the last position from which the goal was within reach.
    pub(super) fn backtrack(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        let Some(count) = self.advice().and_then(|advice| advice.last_winnable) else { return Ok(()) };
        self.visit.queued_move = None;
        self.visit.moves_made.truncate(count.saturating_sub(self.visit.opening.len()) + 1);
        self.undo(timeline)
    }

    /// Returns the move that a hint circles.
    pub fn hinted_move(&self) -> Option<&Move> {
        let key = self.advice().filter(|_| self.visit.wants_hint)?.next.as_ref()?;
        self.moves().iter().find(|it| it.key == *key)
    }

    /// Returns `true` if the search can point out the next move, and hasn't done so yet.
    pub(super) fn has_move_hint(&self) -> bool {
        let may_have_move = self.advice().is_none_or(|advice| advice.next.is_some());
        self.is_task()
            && self.inquiry().is_some()
            && !self.moves().is_empty()
            && !self.visit.wants_hint
            && may_have_move
    }

    /// Compares the winning attempt with the shortest one.
    pub fn win_summary(&self) -> Option<String> {
        // A task that tests a prediction is an experiment, and has no shortest way. A puzzle shows its stars instead.
        self.step().filter(|step| step.prediction.is_none() && self.lesson.puzzle.is_none())?;
        let (advice, count) =
            (self.advice().filter(|_| self.visit.result == Some(Ok(())))?, self.visit.moves_made.len());
        match advice.fewest.filter(|fewest| advice.is_exhaustive && *fewest > 1)? {
            fewest if count <= fewest => Some(tr!("You did it in {count} moves, the fewest possible.")),
            fewest => Some(tr!("You did it in {count} moves. It can also be done in {fewest}.")),
        }
    }

    /// Returns the learner's winning moves in the task before this step, one per line. Empty if there are none.
    fn attack(&self) -> String {
        let task = self.runner.step_index().checked_sub(1).and_then(|index| self.lesson.steps.get(index));
        let attack = task.and_then(|task| self.runner.progress().attacks.get(&task.goals.first()?.id));
        attack.cloned().unwrap_or_default()
    }

    /// Puts the end of the learner's attack on the stage, as the problem to repair.
    pub(super) fn show_attack(&mut self) -> Result<(), PrepareError> {
        let (mut run, _) = prepare_attack(&self.lesson, self.runner.step_index(), &self.attack())?;
        run.timeline.seek(run.timeline.len());
        self.load(RunId::Preview, PreparedRun { outcome: None, notes: vec![], ..run });
        Ok(())
    }

    /// Loads the learner's attack on the system with a repair.
    pub(super) fn load_repair(&mut self, option: usize, is_accepted: bool) -> Result<(), PrepareError> {
        let (lesson, step) = (self.lesson.clone(), self.runner.step_index());
        let Replay { mut run, succeeds, mut skipped } = replay_attack(&lesson, step, option, &self.attack())?;
        let mut outcome = match succeeds {
            true => RepairOutcome::StillWorks,
            false if prepare_job(&lesson, step, option)?.is_some() => RepairOutcome::Useless,
            false => RepairOutcome::Unproven,
        };
        // A wrong repair may happen to stop the learner's attack. Then the author's shows what is wrong with it.
        if outcome == RepairOutcome::Unproven && !is_accepted {
            let other = replay_attack(&lesson, step, option, "")?;
            if other.succeeds {
                (run, skipped, outcome) = (other.run, vec![], RepairOutcome::AnotherAttack);
            }
        }
        skipped.dedup();
        if self.tried_repair(option).is_none() {
            self.visit.repairs.push(TriedRepair { option, outcome, skipped });
        }
        self.visit.value = Some(option);
        self.load(RunId::Dial(option), run).meets_dial_goal = is_accepted;
        Ok(())
    }

    /// Returns the repair on the stage if it's useless, in which case its job's run follows the attack.
    pub(super) fn pending_job(&self) -> Option<usize> {
        let RunId::Dial(option) = self.run_id()? else { return None };
        (self.tried_repair(option)?.outcome == RepairOutcome::Useless).then_some(option)
    }

    /// Follows an attack that has failed with the run in which the repaired system doesn't do its job.
    /// The verdict comes first, so that nobody takes the failed attack for a success and moves on.
    pub(super) fn play_job(&mut self, option: usize) -> Result<(), PrepareError> {
        let Some(run) = prepare_job(&self.lesson, self.runner.step_index(), option)? else { return Ok(()) };
        self.load(RunId::Job(option), run).hold_ms = JOB_LEAD_IN_MS;
        self.record_dial_result(option, false);
        self.commands.extend(self.repair_report(option).map(|report| Command::Announce(plain_text(&report))));
        self.commands.push(Command::Play);
        Ok(())
    }

    fn tried_repair(&self, option: usize) -> Option<&TriedRepair> {
        self.visit.repairs.iter().find(|tried| tried.option == option)
    }

    /// Returns the outcome of a repair, once the attack on it has been seen.
    pub fn repair_outcome(&self, option: usize) -> Option<RepairOutcome> {
        self.dial_result(option).and(self.tried_repair(option)).map(|tried| tried.outcome)
    }

    /// Returns the words under a repair: what is being replayed, and afterward what happened and why.
    pub fn repair_report(&self, option: usize) -> Option<Vec<Inline>> {
        let (step, tried) = (self.runner.current_step()?, self.tried_repair(option)?);
        let Some(outcome) = self.repair_outcome(option) else {
            let playback = self.playback.as_ref().filter(|it| it.id == RunId::Dial(option))?;
            let text = match tried.outcome == RepairOutcome::AnotherAttack && !playback.meets_dial_goal {
                true => tr!("That stops your attack. Here’s another…"),
                false => tr!("Replaying your attack…"),
            };
            return Some(vec![Inline::Text(text.to_owned())]);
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
            sentences.push(step.repairs()?.job_caption.clone());
        }
        sentences.extend(step.dial.as_ref()?.feedback_for(option).map(str::to_owned));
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

    /// Returns the repair that the learner can attack by hand: the one on the stage, if no attack on it exists.
    pub fn attackable_repair(&self) -> Option<usize> {
        let RunId::Dial(option) = self.run_id()? else { return None };
        (self.repair_outcome(option)? == RepairOutcome::Fixed).then_some(option)
    }

    pub(super) fn attack_repair(&mut self) -> Result<(), PrepareError> {
        let option = self.attackable_repair();
        let Some(lesson) = option.and_then(|it| self.lesson.with_repair(self.runner.step_index(), it)) else {
            return Ok(());
        };
        self.stage_lesson(std::sync::Arc::new(lesson));
        self.visit.attacked = option;
        self.begin_attempt()
    }
}
