//! The spoken form of the verdicts that the page displays.

use faultline_course::{Block, Prediction, plain_text};
use faultline_i18n::tr;

use super::{Command, Player};

impl Player {
    /// Announces the verdict on the run that just ended.
    pub(super) fn conclude(&mut self) {
        self.commands.push(Command::Conclude(self.verdict()));
    }

    /// Returns the judgment of the learner's answer, followed by the visible explanations.
    pub(super) fn verdict(&self) -> String {
        let Some(step) = self.step() else { return String::new() };
        if let Some((follow_up, _)) = self.follow_up().filter(|(run, _)| !run.explanation.is_empty()) {
            return plain_text(&follow_up.explanation);
        }
        let answer =
            step.prediction.as_ref().zip(self.runner.prediction_answer()).filter(|_| self.reveals_answer());
        let mut sentences: Vec<String> = answer
            .map(|(prediction, answer)| judge(prediction, answer.option as usize))
            .into_iter()
            .collect();
        let report = self.visit.value.and_then(|value| self.repair_report(value));
        sentences.extend(report.map(|report| plain_text(&report)));
        for block in step.explanation.iter().filter(|_| self.shows_explanation()) {
            match block {
                Block::Paragraph(line) => sentences.push(plain_text(line)),
                Block::List(lines) => sentences.extend(lines.iter().map(|line| plain_text(line))),
            }
        }
        sentences.join(" ")
    }

    pub(super) fn answer_quiz(&mut self, question: usize, option: usize) {
        if let Some(correct) = self.runner.answer_quiz(question, option) {
            let verdict = if correct { tr!("Right.") } else { tr!("Not right.") };
            self.commands.push(Command::Announce(verdict.to_owned()));
        }
    }
}

fn judge(prediction: &Prediction, chosen: usize) -> String {
    let Some(choice) = prediction.options.get(chosen).filter(|choice| !choice.correct) else {
        return tr!("Right.").to_owned();
    };
    let correct =
        prediction.options.iter().filter(|option| option.correct).map(|option| plain_text(&option.text));
    tr!(
        "Not right. The answer is: {answer}. {feedback}",
        answer = correct.collect::<Vec<_>>().join(&format!(", {} ", tr!("or"))),
        feedback = plain_text(&choice.feedback)
    )
}

/// Returns a sentence about a trial that was put on the stage.
pub fn describe_trial(trial: TrialId, failed: bool) -> &'static str {
    match trial {
        _ if failed => tr!("The run turned out differently."),
        TrialId::Side { .. } => {
            tr!("The two runs are identical up to here. Step forward to see them diverge.")
        }
        _ => tr!("The run went as expected."),
    }
}
