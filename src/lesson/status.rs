//! The stage configuration and the status that a lesson publishes to the session.

use faultline_course::{Step, StepPane, plain_text};
use faultline_player::activity::{OrderingState, PlaygroundState};
use faultline_player::runner::{LessonRunner, Screen};
use faultline_player::{Playback, Player};

use crate::session::{AnswerStatus, GoalStatus, LessonStatus, StageConfig};

/// Returns the stage configuration for the current step.
pub fn stage_config(player: &Player) -> StageConfig {
    let runner = player.runner();
    let (lesson, index) = (player.staged_lesson(), runner.step_index());
    let step = lesson.steps.get(index);
    let has_menus = player.playground().is_some();
    StageConfig {
        chapter: runner.lesson().chapter,
        palette: (!has_menus).then(|| if player.task().is_some() { vec![] } else { lesson.palette.clone() }),
        has_menus,
        inspects: lesson.is_outage(),
        refusal: player.question().refusal(),
        labels: lesson.labels_at(index),
        pauses_time: player.task().is_some() || player.activity().design().is_some(),
        awaits_move: player.playground().is_some_and(PlaygroundState::is_waiting)
            || player.task().is_some_and(|it| !it.is_over() && !it.is_won() && it.dead_end().is_none()),
        is_slowed: player.run().is_some_and(Playback::is_slowed),
        show_diagram: step.is_some_and(|step| step.show == Some(StepPane::Diagram)),
        show_ordering: player.ordering().is_some(),
        solves_ordering: player.ordering() == Some(OrderingState::Revealed),
    }
}

/// Returns the learner's status, for the header and the API.
pub fn status(runner: &LessonRunner) -> LessonStatus {
    let (lesson, progress) = (runner.lesson(), runner.progress());
    let describe = |answer: &faultline_player::PredictionAnswer| {
        let prediction = lesson.steps.get(answer.step as usize).and_then(|step| step.prediction.as_ref());
        let chosen = prediction.and_then(|prediction| prediction.options.get(answer.option as usize));
        AnswerStatus {
            step: answer.step + 1,
            question: prediction.map(|prediction| plain_text(&prediction.question)).unwrap_or_default(),
            chosen: chosen.map(|choice| plain_text(&choice.text)).unwrap_or_default(),
            correct: answer.correct,
        }
    };
    let goals = lesson.steps.iter().flat_map(|step| &step.goals);
    LessonStatus {
        slug: lesson.slug.clone(),
        title: lesson.title.clone(),
        hook: lesson.hook.clone(),
        step: runner.step_index() as u32 + 1,
        steps: lesson.steps.len() as u32,
        phase: if runner.screen() == Screen::End { "end" } else { runner.phase().as_str() },
        kind: runner.current_step().map_or("", Step::kind),
        answers: progress.predictions.iter().map(describe).collect(),
        goals: goals
            .map(|goal| GoalStatus {
                id: goal.id.clone(),
                text: plain_text(&goal.text),
                conditions: goal.conditions.clone(),
                met: progress.goals.contains_key(&goal.id),
            })
            .collect(),
        tries: progress.failed_attempts,
        hints: progress
            .hints
            .values()
            .copied()
            .chain(progress.designs.iter().map(|it| u32::from(it.hints)))
            .sum(),
        score: runner.score(),
        completed: progress.completed,
        screen: (!lesson.is_playground()).then(|| runner.screen()),
    }
}
