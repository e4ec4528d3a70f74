//! A choice among repairs. Each faces the learner's own attack from the task before, and is judged only once the stage
//! has shown the evidence.
//!
//! A wrong repair that stops that attack goes on to a counterexample: another attack, or a job that the system can no
//! longer do. The right one ends by striking out the harm that it prevents, and the search proves it.

use std::sync::Arc;

use faultline_course::moves::OpenMove;
use faultline_course::{Dial, Inline, RepairOutcome, plain_text};
use faultline_i18n::tr;
use faultline_scene::{Handle, Tone};
use faultline_sim::{Action, Timeline};

use super::{DialState, Machine, TaskState};
use crate::context::Context;
use crate::gestures::Offer;
use crate::playback::Ending;
use crate::prepare::PreparedRun;
use crate::task::{Inquiry, Replay, prepare_attack, prepare_job, prepare_other_attack, replay_attack};
use crate::{Command, DialInput, Feedback, Input, Question, Result, RunId, WatchReport, staging};

/// The screen time for taking in the start of a counterexample.
const LEAD_IN_MS: f64 = 1_800.0;

/// The repairs that the learner has tried. Options are given by index.
#[derive(Clone)]
pub struct RepairState {
    pub(crate) choice: DialState,
    /// The outcome of each option that has been chosen, whether or not it has been seen yet. Only the search turns
    /// [`RepairOutcome::Unproven`] into anything else.
    outcomes: Vec<Option<RepairOutcome>>,
    /// The last banner of the learner's attack on the unrepaired system.
    harm: String,
    /// The position at which the learner's moves end in the replay on the stage.
    attack_end: u32,
    /// The learner's attempt to break the selected repair by hand.
    attack: Option<TaskState>,
}

impl RepairState {
    pub(crate) fn new(dial: &Dial) -> RepairState {
        RepairState {
            choice: DialState::new(dial),
            outcomes: vec![None; dial.values.len()],
            harm: String::new(),
            attack_end: 0,
            attack: None,
        }
    }

    /// Returns the outcome of a repair, once the stage has shown it.
    pub fn outcome(&self, option: usize) -> Option<RepairOutcome> {
        self.choice.result(option)?;
        self.outcomes[option]
    }

    /// Returns `true` if the learner can attack `run` by hand, which they can once the search has found no attack on it.
    pub fn is_attackable(&self, run: RunId) -> bool {
        matches!(run, RunId::Dial(option) if self.outcome(option) == Some(RepairOutcome::Fixed))
    }

    /// Returns the words under a repair: what is being played, and afterward the verdict, the reason and any proof. `run` is
    /// on the stage.
    pub fn report(&self, option: usize, run: RunId) -> Option<Vec<Inline>> {
        let text = |text: &str| vec![Inline::Text(text.to_owned())];
        let Some(outcome) = self.outcome(option) else { return Some(text(&self.caption(option, run)?)) };
        let dial = &self.choice.dial;
        let objection = dial.feedback_for(option);
        let heading = match outcome {
            RepairOutcome::StillWorks => tr!("Your attack still works."),
            RepairOutcome::Useless => tr!("That stops your attack, but fails another test."),
            RepairOutcome::AnotherAttack if objection.is_some() => tr!("Another attack still works."),
            RepairOutcome::Fixed => tr!("Fixed."),
            RepairOutcome::AnotherAttack | RepairOutcome::Unproven => tr!("That stops your attack."),
        };
        let reason = objection.unwrap_or(&dial.repairs.as_ref()?.options[option].why);
        let mut report = vec![Inline::Strong(text(heading)), Inline::Text(format!(" {reason} "))];
        if outcome == RepairOutcome::Fixed {
            report.push(Inline::Emphasis(text(tr!("No attack with these moves works now."))));
        }
        Some(report)
    }

    /// Says what is being played, if `run` is one of this option's.
    fn caption(&self, option: usize, run: RunId) -> Option<String> {
        if run == RunId::Dial(option) {
            return Some(tr!("Replaying your attack…").to_owned());
        }
        let next = match (*self.outcomes.get(option)?)? {
            RepairOutcome::Useless => self.choice.dial.repairs.as_ref()?.job_caption.as_str(),
            _ => tr!("Now watch a different one…"),
        };
        (run == RunId::Flaw(option)).then(|| format!("{} {next}", tr!("That stops your attack.")))
    }

    /// Loads the learner's attack on the system with a repair.
    fn load(&mut self, option: usize, cx: &mut Context) -> Result {
        self.attack = None;
        cx.stage_lesson(cx.runner.lesson().clone());
        let Replay { run, succeeds, attack_end } =
            replay_attack(&cx.lesson, cx.step_index(), option, winning_moves(cx))?;
        self.attack_end = attack_end;
        let (outcome, ending) = if succeeds {
            (RepairOutcome::StillWorks, Ending::Plain)
        } else if let Some((outcome, _)) = self.counterexample(option, cx)? {
            // A mark from an earlier try would contradict the first of the two runs.
            self.choice.forget(option);
            (outcome, Ending::Continued)
        } else {
            (RepairOutcome::Unproven, self.ending(option, Tone::Good))
        };
        self.outcomes[option].get_or_insert(outcome);
        let is_right = outcome == RepairOutcome::Unproven && self.choice.dial.feedback_for(option).is_none();
        self.choice.select(option, run, is_right, cx).ending = ending;
        Ok(())
    }

    /// Returns the run that shows what is wrong with a repair that has stopped the learner's attack.
    fn counterexample(&self, option: usize, cx: &Context) -> Result<Option<(RepairOutcome, PreparedRun)>> {
        let (lesson, step) = (&cx.lesson, cx.step_index());
        if let Some(job) = prepare_job(lesson, step, option)? {
            return Ok(Some((RepairOutcome::Useless, job)));
        }
        // If the accepted repair has a flaw, finding it is the learner's next task.
        if self.choice.dial.feedback_for(option).is_none() {
            return Ok(None);
        }
        Ok(prepare_other_attack(lesson, step, option)?.map(|run| (RepairOutcome::AnotherAttack, run)))
    }

    /// Returns the ending of the run that decides an option.
    fn ending(&self, option: usize, tone: Tone) -> Ending {
        let text = self.choice.dial.repairs.as_ref().map(|repairs| repairs.options[option].banner.clone());
        Ending::Verdict {
            tone,
            text: text.unwrap_or_default(),
            replaces: if tone == Tone::Good { self.harm.clone() } else { String::new() },
        }
    }

    /// Explains the event at the cursor of a replay, if it's a recovery that wasn't among the learner's moves.
    fn explain_recovery(&self, cx: &mut Context, timeline: &Timeline) {
        let action = timeline.action_at(timeline.cursor());
        if timeline.cursor() > self.attack_end
            && matches!(
                action,
                Some(Action::Restart(..) | Action::Resume(_) | Action::Heal(..) | Action::HealAll)
            )
        {
            cx.show(Feedback::SideEffect(tr!("Your attack is over, so its faults end")));
        }
    }

    /// Gives the verdict on a repair whose run has ended, or goes on to its counterexample.
    fn judge(&mut self, option: usize, cx: &mut Context) -> Result {
        if cx.run.as_ref().is_some_and(|run| run.ending == Ending::Continued)
            && let Some((_, run)) = self.counterexample(option, cx)?
        {
            let playback = cx.load(RunId::Flaw(option), run);
            playback.ending = self.ending(option, Tone::Bad);
            playback.hold(LEAD_IN_MS);
            cx.show(Feedback::Announcement(self.caption(option, RunId::Flaw(option)).unwrap_or_default()));
            cx.commands.push(Command::Play);
            return Ok(());
        }
        let is_right = self.choice.meets_goal();
        self.choice.record(option, is_right, cx);
        let report = self.report(option, RunId::Dial(option)).unwrap_or_default();
        let verdict = if is_right { Question { cx }.verdict(Some(&report)) } else { plain_text(&report) };
        cx.show(Feedback::Verdict(verdict));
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

impl Machine for RepairState {
    /// Puts the end of the learner's attack on the stage, as the problem to repair.
    fn enter(&mut self, cx: &mut Context) -> Result {
        let (run, _) = prepare_attack(&cx.lesson, cx.step_index(), winning_moves(cx))?;
        let (mut playback, mut timeline) =
            cx.plan(RunId::Preview, PreparedRun { outcome: None, notes: vec![], ..run });
        timeline.seek(timeline.len());
        playback.watcher.observe(&timeline);
        cx.put_on_stage(playback, timeline.copy_until(timeline.len()));
        self.harm = staging::banner_label(cx, &timeline);
        Ok(())
    }

    fn demonstrate(&mut self, run: RunId, cx: &mut Context) -> Result {
        if let RunId::Dial(option) = run { self.load(option, cx) } else { Ok(()) }
    }

    fn update(&mut self, input: Input, cx: &mut Context, timeline: &Timeline) -> Result {
        match input {
            Input::Dial(DialInput::Choose(option)) => {
                self.load(option, cx)?;
                cx.commands.push(Command::Play);
            }
            Input::Dial(DialInput::AttackRepair) => self.begin_attack(cx)?,
            Input::Advise(inquiry, advice) if self.open_inquiry(cx).as_ref() == Some(&inquiry) => {
                if let Some(option) = inquiry.repair {
                    self.outcomes[option] = Some(advice.repair_outcome());
                }
            }
            input => return self.attack.as_mut().map_or(Ok(()), |attack| attack.update(input, cx, timeline)),
        }
        Ok(())
    }

    fn make_move(&mut self, chosen: OpenMove, cx: &mut Context, timeline: &Timeline) -> Result {
        self.attack.as_mut().map_or(Ok(()), |attack| attack.make_move(chosen, cx, timeline))
    }

    fn on_event(&mut self, report: WatchReport, cx: &mut Context, timeline: &Timeline) {
        if let Some(attack) = &mut self.attack {
            attack.on_event(report, cx, timeline);
        } else if let Some(RunId::Dial(_)) = cx.run_id() {
            self.explain_recovery(cx, timeline);
        }
    }

    fn on_finish(&mut self, is_first: bool, cx: &mut Context, timeline: &Timeline) -> Result {
        match cx.run_id() {
            Some(RunId::Dial(option) | RunId::Flaw(option)) if is_first => self.judge(option, cx),
            _ => self.attack.as_mut().map_or(Ok(()), |attack| attack.on_finish(is_first, cx, timeline)),
        }
    }

    fn offer_at(&self, cx: &Context, timeline: &Timeline) -> Offer<'_> {
        self.task().map(|attack| attack.offer_at(cx, timeline)).unwrap_or_default()
    }

    fn handles(&self, cx: &Context, timeline: &Timeline) -> Vec<Handle> {
        self.task().map(|attack| attack.handles(cx, timeline)).unwrap_or_default()
    }

    /// Asks the search for another attack on the repair on the stage, if it has stopped the learner's.
    fn open_inquiry(&self, cx: &Context) -> Option<Inquiry> {
        let RunId::Dial(option) = cx.run_id()? else { return None };
        let is_open = *self.outcomes.get(option)? == Some(RepairOutcome::Unproven);
        is_open.then_some(Inquiry { step: cx.step_index(), repair: Some(option), moves: vec![] })
    }

    fn dial_feedback(&self, option: usize, cx: &Context) -> Option<(Vec<Inline>, bool)> {
        // The report has its own verdict.
        Some((self.report(option, cx.run_id()?)?, true))
    }

    fn dial(&self) -> Option<&DialState> {
        Some(&self.choice)
    }

    fn task(&self) -> Option<&TaskState> {
        self.attack.as_ref()
    }
}

/// Returns the learner's winning moves in the task before this step, one per line. Empty if there are none.
fn winning_moves(cx: &Context) -> &str {
    let goal = cx.lesson.steps[..cx.step_index()].last().and_then(|task| task.goals.first());
    goal.and_then(|goal| cx.runner.progress().attacks.get(&goal.id)).map_or("", String::as_str)
}
