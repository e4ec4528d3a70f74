//! Multiple-choice questions with immediate feedback, and buttons that put a trial run on the stage.

use faultline_course::{Choice, Inline, plain_text};
use faultline_player::QuestionInput;
use leptos::ev::MouseEvent;

use super::player::LessonPlayer;
use super::prose::{correction, line};
use crate::session::use_view_mode;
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

/// A button for the run that tests a chosen answer, if there is one. It also explains a right answer.
#[component]
pub fn Belief(player: LessonPlayer, choice: Choice, index: usize) -> impl IntoView {
    let label = if choice.correct { tr!("Run it") } else { tr!("Run my answer") };
    view! {
        {choice.correct.then(|| explanation(&choice))}
        {choice.belief.is_some().then(|| view! { <TrialButton player index label/> })}
    }
}

/// A button that puts a trial on the stage. It is then replaced by the result and a back button.
#[component]
fn TrialButton(player: LessonPlayer, index: usize, label: &'static str) -> impl IntoView {
    let mode = use_view_mode();
    let result = Memo::new(move |_| {
        player.read(|it| it.trial().map(|trial| (trial.failure.clone(), trial.summary())))
    });
    // Each button replaces the other, so the focus has to be handed over.
    let keep_focus = |event: &MouseEvent| hand_off_focus(event, ".lesson-page", ".try");
    let show = move |event: MouseEvent| {
        keep_focus(&event);
        player.send(QuestionInput::ShowTrial(index));
    };
    let back = move |event: MouseEvent| {
        keep_focus(&event);
        player.send(QuestionInput::ShowOwnRun);
    };
    move || {
        let Some((failure, summary)) = result.get() else {
            return view! {
                <button type="button" class="btn try" on:click=show>{label}</button>
            };
        };
        let (class, mark) = if failure.is_some() { ("found", "✕ ") } else { ("held", "✓ ") };
        // The failed assertion contains raw program values, which only the workbench shows.
        let assertion = failure.filter(|_| mode.shows_details());
        view! {
            <div class="tried">
                <p><span class=class>{mark}</span>{summary}</p>
                {assertion.map(|text| view! { <p class="lesson-quiet">{text}</p> })}
                <button type="button" class="btn try" on:click=back>{tr!("Back to my run")}</button>
            </div>
        }
    }
}
