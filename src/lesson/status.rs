//! What the lesson asks of the stage, and what it tells of itself.

use faultline_lessons::runner::{Phase, Runner, Screen};
use faultline_lessons::{Shown, plain};

use crate::session::{AnswerStatus, GoalStatus, LessonStatus, Staging, Touch};

/// How the stage is to be set; `doing` says whether the learner is at the step's goals.
pub fn staging(runner: &Runner, doing: bool) -> Staging {
    let lesson = runner.lesson();
    let palette = lesson.palette_at(runner.step());
    let open = doing && runner.phase() >= Phase::Do;
    let tap = runner.content().map(|step| step.tap.clone()).filter(|_| open).unwrap_or_default();
    let touch = if tap.is_empty() { Touch::of(palette) } else { Some(Touch::Asked) };
    Staging {
        layout: lesson.layout.clone(),
        palette: Some(palette.to_vec()),
        words: lesson.words_at(runner.step()),
        touch: touch.filter(|_| doing && runner.phase() == Phase::Do),
        tap,
        clocks: runner.phase() > Phase::Watch,
        diagram: runner.content().is_some_and(|step| step.show == Some(Shown::Diagram)),
        order: runner.phase() > Phase::Watch && runner.content().is_some_and(|step| step.order.is_some()),
    }
}

/// Where the learner stands.
pub fn status(runner: &Runner) -> LessonStatus {
    let (lesson, record) = (runner.lesson(), runner.record());
    let answer = |known: &faultline_lessons::Predicted| {
        let asked = lesson.steps.get(known.step as usize).and_then(|step| step.prediction.as_ref());
        let chosen = asked.and_then(|asked| asked.options.get(known.option as usize));
        AnswerStatus {
            step: known.step + 1,
            question: asked.map(|asked| plain(&asked.question)).unwrap_or_default(),
            chosen: chosen.map(|choice| plain(&choice.text)).unwrap_or_default(),
            right: known.right,
        }
    };
    let paired = record.matchings.iter().map(|known| AnswerStatus {
        step: known.step + 1,
        question: lesson
            .steps
            .get(known.step as usize)
            .and_then(|step| step.matching.as_ref())
            .map(|matching| plain(&matching.question))
            .unwrap_or_default(),
        chosen: format!("{} of {} pairs", known.rights(), known.effects.len()),
        right: known.rights() == known.effects.len(),
    });
    let goals = lesson.steps.iter().flat_map(|step| &step.goals);
    LessonStatus {
        slug: lesson.slug.clone(),
        title: lesson.title.clone(),
        step: (runner.step() + 1).min(lesson.story().len()) as u32,
        steps: lesson.story().len() as u32,
        phase: if runner.screen() == Screen::End { "end" } else { runner.phase().word() },
        answers: record.predictions.iter().map(answer).chain(paired).collect(),
        goals: goals
            .map(|goal| GoalStatus {
                id: goal.id.clone(),
                text: plain(&goal.text),
                met: record.goals.contains_key(&goal.id),
            })
            .collect(),
        tries: record.tries,
        hints: record.hints.values().sum(),
        score: runner.score(),
        completed: record.completed,
        screen: Some(runner.screen()),
    }
}
