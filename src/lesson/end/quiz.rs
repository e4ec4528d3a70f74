//! The quiz, which asks one question at a time and ends with a score.

use faultline_course::Question;
use faultline_player::runner::LessonRunner;
use faultline_player::{QuestionInput, pictures};

use super::super::card::Choices;
use super::super::player::LessonPlayer;
use super::super::scroll::begin_reading;
use crate::ui::widgets::{Icon, focus_on, reveal};
use crate::ui::*;

/// The quiz, starting at the first unanswered question.
#[component]
pub fn Quiz(player: LessonPlayer) -> impl IntoView {
    let lesson = player.lesson();
    let count = lesson.quiz.len();
    let is_correct =
        move |index: usize| player.with(|runner| runner.quiz_answer(index)).map(|answer| answer.correct);
    let first = untrack(|| (0..count).find(|index| is_correct(*index).is_none()));
    // The index of the question on screen, or `count` for the score.
    let current = RwSignal::new(first.unwrap_or(count));
    crate::platform::visit::keep("question", current);
    // The stage is hidden unless it shows a run that belongs to the current question.
    let has_run = RwSignal::new(false);
    let show_run = Callback::new(move |question: usize| {
        player.send(QuestionInput::ShowQuizRun(question));
        has_run.set(true);
    });
    effect(move |_| {
        current.track();
        untrack(|| player.send(QuestionInput::ShowOwnRun));
        has_run.set(false);
        begin_reading();
    });
    let close = move || {
        player.send(QuestionInput::ShowOwnRun);
        player.quiz_open.set(false);
        begin_reading();
    };
    let marks = (0..count).map(|index| {
        view! {
            <i
                class:on=move || current.get() == index
                class:right=move || is_correct(index) == Some(true) class:wrong=move || is_correct(index) == Some(false)
            ></i>
        }
    });
    let body = move || {
        let index = current.get();
        let Some(question) = lesson.quiz.get(index) else {
            let (first, latest) = untrack(|| player.with(LessonRunner::quiz_scores));
            let score = latest.or(first).unwrap_or_default();
            let at_first = latest.and(first).map(|first| {
                view! { <p class="lesson-quiet">{tr!("On your first try, you got {first}.")}</p> }
            });
            let retry = move |_| {
                current.set(0);
                player.send(QuestionInput::RetryQuiz);
            };
            return view! {
                <h1 class="lesson-step-title" tabindex="-1">{tr!("You got {score} of {count} right")}</h1>
                {at_first}
                <button type="button" id="go" class="go" on:click=move |_| close()>{tr!("See the summary")}</button>
                <button type="button" class="btn" on:click=retry>{tr!("Try again")}</button>
                <button type="button" class="btn quiet" on:click=move |_| current.set(0)>{tr!("Review your answers")}</button>
            };
        };
        let picture = pictures::of_question(&lesson, index)
            .map(|frame| view! { <div class="quiz-picture" prop:innerHTML=frame.to_svg()></div> });
        let label = if index + 1 < count { tr!("Next question") } else { tr!("See your score") };
        view! {
            <h1 class="lesson-step-title" tabindex="-1">{tr!("Question {number} of {count}", number = index + 1)}</h1>
            {picture}
            {ask(player, index, question, show_run)}
            <button
                type="button" id="go" class="go" hidden=move || is_correct(index).is_none()
                on:click=move |_| current.set(index + 1)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="quiz" class:has-run=has_run class:scored=move || current.get() == count>
            <div class="quiz-head">
                <button type="button" class="btn quiet" on:click=move |_| close()>{Icon::Back.view()}{tr!("Summary")}</button>
                <div class="steps" aria-hidden="true">{marks.collect_view()}</div>
            </div>
            {body}
        </div>
    }
}

/// Renders a question and, once it's answered, the feedback and a button that runs the correct answer.
fn ask(player: LessonPlayer, index: usize, question: &Question, show_run: Callback<usize>) -> View {
    let chosen = Memo::new(move |_| {
        player.with(|runner| runner.quiz_answer(index)).map(|answer| answer.option as usize)
    });
    let has_proof = question.proof().is_some();
    let run = move |_| {
        show_run.run(index);
        // On a phone, the stage has just pushed the feedback out of view.
        request_animation_frame(|| reveal(".quiz .go"));
    };
    let run_button = move || {
        (has_proof && chosen.get().is_some()).then(|| {
            view! { <button type="button" class="btn try" on:click=run>{Icon::Play.view()}{tr!("Show the run")}</button> }
        })
    };
    let choose = Callback::new(move |option| {
        player.send(QuestionInput::AnswerQuiz { question: index, option });
        request_animation_frame(|| {
            focus_on("#go");
            reveal(".quiz .lesson-said");
        });
    });
    view! {
        <Choices id="quiz-question" question=question.question.clone() options=question.options.clone() chosen choose/>
        {run_button}
    }
}
