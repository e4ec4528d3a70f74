//! Predictions and the quiz: what stays secret until when, the runs behind the answers, and the spoken verdict.

use std::sync::Arc;

use faultline_course::{Block, Choice, Inline, ScriptedRun, Settings, plain_text};
use faultline_i18n::tr;
use faultline_scene::Target;
use faultline_sim::Timeline;

use crate::context::Context;
use crate::playback::SavedRun;
use crate::prepare::{PreparedRun, TrialResult, prepare_step, run_trial};
use crate::runner::{Phase, Screen};
use crate::script::{LEAD_IN_MS, next_follow_up};
use crate::{Command, Feedback, Result, RunId};

/// The state of whatever the current step asks, derived from the learner's progress and the run on the stage.
#[derive(Clone, Copy)]
pub struct Question<'a> {
    pub(crate) cx: &'a Context,
}

impl<'a> Question<'a> {
    /// Returns the index of the answer that tapping `target` gives to the open prediction, if any.
    pub fn answer_at(self, target: Target, timeline: &Timeline) -> Option<usize> {
        let prediction =
            self.cx.step().prediction.as_ref().filter(|_| self.cx.runner.phase() == Phase::Predict)?;
        let node = |option: &Choice| timeline.world().cast().find(option.node.as_ref()?).map(Target::Node);
        prediction.options.iter().position(|option| node(option) == Some(target))
    }

    /// Returns the follow-up run on the stage.
    pub fn follow_up(self) -> Option<&'a ScriptedRun> {
        let RunId::FollowUp(index) = self.cx.run_id()? else { return None };
        self.cx.step().follow_ups.get(index)
    }

    fn needs_all_runs(self) -> bool {
        self.cx.step().prediction.as_ref().is_some_and(|prediction| prediction.needs_all)
    }

    /// Returns `true` once the correct answer to the prediction can be marked.
    pub fn is_revealed(self) -> bool {
        match self.cx.runner.phase() {
            Phase::Predict => false,
            Phase::Watch => {
                !self.needs_all_runs()
                    && (self.follow_up().is_some() || next_follow_up(self.cx, false).is_some())
            }
            Phase::Solve => !self.cx.step().predicts_moves(),
            Phase::Adjust | Phase::Done => true,
        }
    }

    /// Returns `true` if the follow-up runs come after the step's explanation or goal.
    pub fn explains_before_follow_up(self) -> bool {
        let step = self.cx.step();
        let has_own = step.follow_ups.last().is_some_and(|run| !run.explanation.is_empty());
        !step.goals.is_empty() || !step.has_script() || step.has_prediction() && has_own
    }

    /// Returns the caption of the run on the stage if it goes above the explanation, and otherwise an empty string.
    pub fn leading_caption(self) -> String {
        match (self.cx.run_id(), self.cx.runner.phase()) {
            (Some(RunId::Main), Phase::Watch) => self.cx.caption(),
            (Some(RunId::FollowUp(_)), _) if !self.explains_before_follow_up() => self.cx.caption(),
            _ => String::new(),
        }
    }

    /// Returns `true` once the step's explanation can be displayed. It waits for the follow-up runs unless
    /// they have their own, and leaves while a wrong choice is on the stage, since it describes the right one.
    pub fn shows_explanation(self) -> bool {
        let step = self.cx.step();
        if let (Some(RunId::Dial(option) | RunId::Flaw(option)), Some(dial)) = (self.cx.run_id(), &step.dial)
            && dial.buttons
            && dial.no_solution_label.is_empty()
            && (dial.repairs.is_some() || self.cx.lesson.has_summary())
            && dial.feedback_for(option).is_some()
        {
            return false;
        }
        if step.design.is_some() && self.cx.run_id() != Some(RunId::Attack { survives: true }) {
            return false;
        }
        let is_about_first_run =
            step.has_prediction() && step.follow_ups.last().is_some_and(|run| !run.explanation.is_empty());
        self.cx.runner.shows_explanation() || is_about_first_run && self.is_revealed()
    }

    /// Returns the reason why the learner can't intervene in the run on the stage, or `None` if they can.
    ///
    /// Answers, options and explanations describe the runs as they were written. An intervention would either be
    /// discarded by the next run, or make the stage contradict the verdict.
    pub fn refusal(self) -> Option<&'static str> {
        let Context { run, runner, is_demonstrating, .. } = self.cx;
        let run =
            run.as_ref().filter(|run| run.id != RunId::Linked { is_changed: true } && !is_demonstrating)?;
        let phase = match (run.id, runner.screen()) {
            (RunId::QuizOpening, _) => Phase::Predict,
            (_, Screen::End) => Phase::Done,
            (_, Screen::Step(_)) => runner.phase(),
        };
        let is_scripted =
            matches!(run.id, RunId::Dial(_) | RunId::Flaw(_) | RunId::FollowUp(_) | RunId::Quiz);
        let unfinished = tr!("This run has to play out as it is. You can change it once it’s over.");
        match phase {
            Phase::Predict => Some(tr!("Answer the question first. It’s about this run as it is.")),
            Phase::Watch => Some(unfinished),
            Phase::Adjust => Some(tr!("Finish this step first. Its question is about the run as it is.")),
            Phase::Solve | Phase::Done => (is_scripted && !run.has_finished).then_some(unfinished),
        }
    }

    /// Returns the judgment of the learner's answer, then the activity's `report`, then the visible explanation.
    pub(crate) fn verdict(self, report: Option<&[Inline]>) -> String {
        if let Some(follow_up) = self.follow_up().filter(|run| !run.explanation.is_empty()) {
            return plain_text(&follow_up.explanation);
        }
        let step = self.cx.step();
        let answer =
            step.prediction.as_ref().zip(self.cx.runner.prediction_answer()).filter(|_| self.is_revealed());
        let mut sentences = Vec::from_iter(
            answer.map(|(prediction, answer)| judge(&prediction.options, answer.option as usize)),
        );
        sentences.extend(report.map(plain_text));
        for block in step.explanation.iter().filter(|_| self.shows_explanation()) {
            match block {
                Block::Paragraph(line) => sentences.push(plain_text(line)),
                Block::List(lines) => sentences.extend(lines.iter().map(|line| plain_text(line))),
            }
        }
        sentences.join(" ")
    }
}

fn judge(options: &[Choice], chosen: usize) -> String {
    let Some(choice) = options.get(chosen).filter(|choice| !choice.correct) else {
        return tr!("Right.").to_owned();
    };
    let correct = options.iter().filter(|option| option.correct).map(|option| plain_text(&option.text));
    tr!(
        "Not right. The answer is: {answer}. {feedback}",
        answer = correct.collect::<Vec<_>>().join(&format!(", {} ", tr!("or"))),
        feedback = plain_text(&choice.feedback)
    )
}

/// Announces the verdict on the run or the answer that has just ended a phase.
pub(crate) fn conclude(cx: &mut Context) {
    cx.show(Feedback::Verdict(Question { cx }.verdict(None)));
}

/// Tells the learner if their answer is about to replace a linked run.
pub(crate) fn return_to_own_run(cx: &mut Context) {
    if cx.run_id() == Some(RunId::Linked { is_changed: true }) {
        cx.show(Feedback::Notice(tr!(
            "The question is about the lesson’s own run, so that’s the one you see now."
        )));
    }
}

/// Records and judges an answer, and plays the question's run.
pub(crate) fn answer_quiz(cx: &mut Context, question: usize, option: usize) -> Result {
    let Some(is_correct) = cx.runner.answer_quiz(question, option) else { return Ok(()) };
    let options = &cx.runner.lesson().quiz[question].options;
    let mut sentences = vec![judge(options, option)];
    sentences.extend(is_correct.then(|| plain_text(&options[option].feedback)));
    cx.show(Feedback::Announcement(sentences.join(" ")));
    show_quiz_run(cx, question)
}

/// Puts a question's run on the stage, if it has one. Until the question is answered, the run ends at its opening scene.
pub(crate) fn show_quiz_run(cx: &mut Context, question: usize) -> Result {
    let Some(lesson) = cx.runner.lesson().with_quiz_run(question, cx.step_index()) else { return Ok(()) };
    let run = prepare_step(&lesson, cx.step_index(), &Settings::default())?;
    cx.stage_lesson(Arc::new(lesson));
    if cx.runner.quiz_answer(question).is_some() {
        cx.load(RunId::Quiz, run).hold(LEAD_IN_MS);
        cx.commands.push(Command::Play);
    } else {
        cx.load(RunId::QuizOpening, PreparedRun { outcome: None, ..run });
    }
    Ok(())
}

/// The run that tests an answer to a prediction, while it takes the place of the step's own run.
pub struct Trial {
    /// The expectation that the run failed, if any.
    pub failure: Option<String>,
    replaced: Option<SavedRun>,
}

impl Trial {
    /// Puts the trial of an option on the stage, unless it has none.
    pub(crate) fn open(cx: &mut Context, option: usize, current: &Timeline) -> Result<Option<Trial>> {
        let Some(result) = run_trial(&cx.lesson, cx.step_index(), option) else { return Ok(None) };
        let TrialResult { timeline, failure } = result?;
        let replaced = cx.run.take().map(|playback| SavedRun { inputs: current.to_run(), playback });
        let trial = Trial { failure, replaced };
        cx.follow(RunId::Trial, &timeline);
        cx.commands.push(Command::Load(Box::new(timeline)));
        cx.show(Feedback::Announcement(trial.summary().to_owned()));
        Ok(Some(trial))
    }

    /// Brings back the run that the trial replaced.
    pub(crate) fn close(self, cx: &mut Context) -> Result {
        let Some((playback, timeline)) = self.replaced.and_then(SavedRun::restore) else {
            return cx.load_main();
        };
        cx.put_on_stage(playback, timeline);
        Ok(())
    }

    /// Returns a sentence on how the run went.
    pub fn summary(&self) -> &'static str {
        if self.failure.is_some() {
            tr!("The run turned out differently.")
        } else {
            tr!("The run went as expected.")
        }
    }
}
