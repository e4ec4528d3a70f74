//! What is said of an answer, for who listens: the same that stands on the page.

use faultline_lessons::runner::Runner;
use faultline_lessons::{Block, Prediction, plain};

use super::Study;

impl Study {
    /// What the step's answer, turn or attempt was worth, and why.
    pub(super) fn verdict(self) -> String {
        let lesson = self.lesson();
        let (step, chosen) = self
            .runner
            .with_untracked(|runner| (runner.step(), runner.predicted().map(|known| known.option)));
        let Some(step) = lesson.steps.get(step) else { return String::new() };
        let answer =
            step.prediction.as_ref().zip(chosen).map(|(asked, chosen)| judged(asked, chosen as usize));
        let why =
            if self.runner.with_untracked(Runner::explained) { reasons(&step.explanation) } else { vec![] };
        answer.into_iter().chain(why).collect::<Vec<_>>().join(" ")
    }
}

fn judged(asked: &Prediction, chosen: usize) -> String {
    let Some(choice) = asked.options.get(chosen).filter(|choice| !choice.right) else {
        return "Right.".to_owned();
    };
    let right = asked.options.iter().filter(|option| option.right).map(|option| plain(&option.text));
    let right = right.collect::<Vec<_>>().join(", or ");
    format!("Not right. The answer is: {right}. {}", plain(&choice.feedback))
}

fn reasons(why: &[Block]) -> Vec<String> {
    let lines = |block: &Block| match block {
        Block::Paragraph(line) => vec![plain(line)],
        Block::List(lines) => lines.iter().map(|line| plain(line)).collect(),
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
        let choice = |words: &str, right, feedback: &str| Choice {
            text: text(words),
            right,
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
