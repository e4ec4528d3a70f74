//! What is said of an answer, for who listens: the same that stands on the page.

use faultline_i18n::tr;
use faultline_lessons::runner::LessonRunner;
use faultline_lessons::{Block, Prediction, plain_text};

use super::Study;

impl Study {
    /// What the step's answer, turn or attempt was worth, and why.
    pub(super) fn verdict(self) -> String {
        let lesson = self.lesson();
        let (step, chosen) = self.runner.with_untracked(|runner| {
            (runner.step_index(), runner.prediction_answer().map(|known| known.option))
        });
        let Some(step) = lesson.steps.get(step) else { return String::new() };
        let answer =
            step.prediction.as_ref().zip(chosen).map(|(asked, chosen)| judged(asked, chosen as usize));
        let why = if self.runner.with_untracked(LessonRunner::shows_explanation) {
            reasons(&step.explanation)
        } else {
            vec![]
        };
        answer.into_iter().chain(why).collect::<Vec<_>>().join(" ")
    }
}

fn judged(asked: &Prediction, chosen: usize) -> String {
    let Some(choice) = asked.options.get(chosen).filter(|choice| !choice.correct) else {
        return tr!("Right.").to_owned();
    };
    let right = asked.options.iter().filter(|option| option.correct).map(|option| plain_text(&option.text));
    let right = right.collect::<Vec<_>>().join(&format!(", {} ", tr!("or")));
    tr!(
        "Not right. The answer is: {answer}. {feedback}",
        answer = right,
        feedback = plain_text(&choice.feedback)
    )
}

fn reasons(why: &[Block]) -> Vec<String> {
    let lines = |block: &Block| match block {
        Block::Paragraph(line) => vec![plain_text(line)],
        Block::List(lines) => lines.iter().map(|line| plain_text(line)).collect(),
    };
    why.iter().flat_map(lines).collect()
}

#[cfg(test)]
mod tests {
    use faultline_lessons::{Choice, Inline};

    use super::*;

    #[test]
    fn a_verdict_says_what_is_right_and_why() {
        let text = |text: &str| vec![Inline::Text(text.to_owned())];
        let choice = |words: &str, correct, feedback: &str| Choice {
            text: text(words),
            correct,
            feedback: text(feedback),
            belief: None,
        };
        let options = vec![choice("Red", true, ""), choice("Blue", false, "Its clock is slow.")];
        let asked = Prediction { question: vec![], options, needs_all: false };
        assert_eq!(judged(&asked, 0), "Right.");
        assert_eq!(judged(&asked, 1), "Not right. The answer is: Red. Its clock is slow.");
        let why = [Block::Paragraph(text("The later time wins.")), Block::List(vec![text("Always.")])];
        assert_eq!(reasons(&why), ["The later time wins.", "Always."]);
    }
}
