//! Multiple-choice questions with immediate feedback, and buttons that put a trial run on the stage.

use faultline_course::{Choice, Inline, plain_text};
use faultline_player::QuestionInput;
use leptos::ev::MouseEvent;

use super::player::LessonPlayer;
use super::prose::{correction, line};
use crate::shell::use_details;
use crate::ui::widgets::hand_off_focus;
use crate::ui::*;

/// Returns `true` if a phone needs two columns for this many options.
pub fn are_many(options: usize) -> bool {
    options > 4
}

/// A question that can be answered once, after which the correct and the chosen answer are marked and explained.
#[component]
pub fn Choices(
    /// The element ID of the question, which labels the group of answers.
    id: &'static str,
    question: Vec<Inline>,
    options: Vec<Choice>,
    /// The index of the learner's answer.
    chosen: Memo<Option<usize>>,
    choose: Callback<usize>,
) -> impl IntoView {
    // A right answer's explanation goes below the list, where it moves nothing.
    let right = options.iter().cloned().enumerate().find(|(_, option)| option.correct);
    let confirmation = move || {
        right
            .as_ref()
            .filter(|(index, _)| chosen.get() == Some(*index))
            .map(|(_, option)| explanation(option))
    };
    let option = move |(index, option): (usize, Choice)| {
        let feedback = option.feedback.clone();
        let (name, correct) = (plain_text(&option.text), option.correct);
        let is_chosen = move || chosen.get() == Some(index);
        let is_right = move || correct && chosen.get().is_some();
        let is_wrong = move || !correct && is_chosen();
        let suffix = move || match (is_right(), is_wrong()) {
            (true, _) => tr!(", right"),
            (_, true) => tr!(", yours, wrong"),
            _ => "",
        };
        view! {
            <button
                type="button" class="answer" class:mine=is_chosen class:right=is_right class:wrong=is_wrong
                aria-label=move || format!("{name}{}", suffix())
                disabled=move || chosen.get().is_some() on:click=move |_| choose.run(index)
            >
                {line(&option.text)}
            </button>
            {move || is_wrong().then(|| correction(&feedback))}
        }
    };
    view! {
        <div class="answers" class:many=are_many(options.len()) role="group" aria-labelledby=id>
            <p class="question" id=id>{line(&question)}</p>
            {options.into_iter().enumerate().map(option).collect_view()}
        </div>
        {confirmation}
    }
}

/// Renders the explanation for a chosen answer.
fn explanation(choice: &Choice) -> View {
    view! { <p class="lesson-said">{line(&choice.feedback)}</p> }
}

/// Renders the explanation of a right prediction, and a button that leaves Details for the run that tests the answer.
pub fn belief(player: LessonPlayer) -> Option<View> {
    let (details, (lesson, step)) = (use_details(), player.place());
    let answer = player.read(|it| it.runner().prediction_answer().filter(|_| it.question().is_revealed()))?;
    let index = answer.option as usize;
    let choice = lesson.steps[step].prediction.as_ref()?.options.get(index)?;
    let label = if choice.correct { tr!("Run it") } else { tr!("Run my answer") };
    let show = move |_| {
        player.send(QuestionInput::ShowTrial(index));
        details.close();
    };
    Some(view! {
        {choice.correct.then(|| explanation(choice))}
        {choice.belief.is_some().then(|| view! { <button type="button" class="btn try" on:click=show>{label}</button> })}
    })
}

/// Renders the result of the trial on the stage, and a button that leads back to the step's run.
pub fn trial_result(player: LessonPlayer) -> Option<View> {
    let (failure, summary) =
        untrack(|| player.read(|it| it.trial().map(|trial| (trial.failure.clone(), trial.summary()))))?;
    let (class, mark) = if failure.is_some() { ("found", "✕ ") } else { ("held", "✓ ") };
    let back = move |event: MouseEvent| {
        hand_off_focus(&event, ".lesson", "#go");
        player.send(QuestionInput::ShowOwnRun);
    };
    Some(view! {
        <div class="tried">
            <p><span class=class>{mark}</span>{summary}</p>
            {failure.map(|text| view! { <p class="lesson-quiet">{text}</p> })}
            <button type="button" class="btn try" on:click=back>{tr!("Back to my run")}</button>
        </div>
    })
}
