//! The quiz, which asks one question at a time and ends with a score.

use faultline_course::Question;
use faultline_player::QuestionInput;
use faultline_player::runner::LessonRunner;

use super::super::card::Choices;
use super::super::player::LessonPlayer;
use super::super::rule_card;
use super::super::scroll::begin_reading;
use super::{figure, next_page};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// The quiz, starting at the first unanswered question. A question's run is on the stage, and one without a run may have a
/// picture in the stage's place.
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
    let is_answered = move || is_correct(current.get()).is_some();
    // A phone shows one card at a time, as it does in a step; see `style/phone.css`.
    let is_rereading = RwSignal::new(false);
    let card = move || match is_answered() && !is_rereading.get() {
        _ if current.get() == count => None,
        true => Some(("result", "intro answer")),
        false => Some(("choices", "intro question options")),
    };
    let has_run = move || player.lesson().quiz.get(current.get()).and_then(Question::proof).is_some();
    effect(move |_| {
        player.send(if has_run() {
            QuestionInput::ShowQuizRun(current.get())
        } else {
            QuestionInput::ShowOwnRun
        });
        is_rereading.set(false);
        begin_reading();
    });
    let marks = (0..count).map(|index| {
        view! {
            <i
                class:on=move || current.get() == index
                class:right=move || is_correct(index) == Some(true) class:wrong=move || is_correct(index) == Some(false)
            ></i>
        }
    });
    let title = move || {
        let number = current.get() + 1;
        (number <= count)
            .then(|| view! { <h1 class="lesson-step-title" tabindex="-1">{tr!("Question {number} of {count}")}</h1> })
    };
    let picture = move || match current.get() {
        _ if has_run() => None,
        index if index < count => figure::of_question(&untrack(|| player.lesson()), index),
        _ => figure::of_lesson(&untrack(|| player.lesson())),
    };
    let body = move || match lesson.quiz.get(current.get()) {
        Some(question) => ask(player, current, question, is_rereading),
        None => untrack(|| score(player, current)),
    };
    view! {
        <div
            class="quiz" class:has-run=has_run class:answered=is_answered data-chapter=player.lesson().chapter
            data-card=move || card().map(|(name, _)| name) data-parts=move || card().map(|(_, parts)| parts)
        >
            <div class="quiz-text">
                <div class="quiz-head">
                    <button type="button" class="btn quiet" on:click=move |_| close(player)>{Icon::Back.view()}{tr!("Summary")}</button>
                    {title}
                    <div class="steps" aria-hidden="true">{marks.collect_view()}</div>
                </div>
                {body}
            </div>
            {picture}
        </div>
    }
}

/// Returns to the summary.
fn close(player: LessonPlayer) {
    player.send(QuestionInput::ShowOwnRun);
    player.quiz_open.set(false);
    begin_reading();
}

/// Renders the current question and, once it's answered, the result.
fn ask(
    player: LessonPlayer,
    current: RwSignal<usize>,
    question: &Question,
    is_rereading: RwSignal<bool>,
) -> View {
    let index = current.get_untracked();
    let chosen = Memo::new(move |_| {
        player.with(|runner| runner.quiz_answer(index)).map(|answer| answer.option as usize)
    });
    let choose = Callback::new(move |option| {
        player.send(QuestionInput::AnswerQuiz { question: index, option });
        request_animation_frame(|| _ = focus_on("#go"));
    });
    let lesson = player.lesson();
    let is_last = index + 1 == lesson.quiz.len();
    let (label, rules) = match question.shown_run() {
        Some(run) => (tr!("Rules"), rule_card::lit(player, lesson.fullest_card(&run.settings))),
        None => (tr!("From the summary"), figure::excerpt(&lesson, question)),
    };
    // The rules often state the answer, so they start out folded.
    let is_answered = move || chosen.get().is_some();
    let rules = rules.map(|rules| {
        view! { <details class="fold quiz-rules" open=is_answered><summary>{label}</summary>{rules}</details> }
    });
    view! {
        <div class="quiz-body">
            <Choices id="quiz-question" question=question.question.clone() options=question.options.clone() chosen choose/>
        </div>
        {rules}
        <div class="lesson-foot" hidden=move || chosen.get().is_none()>
            <button type="button" class="turn" on:click=move |_| is_rereading.update(|it| *it = !*it)>
                {move || if is_rereading.get() { tr!("See result") } else { tr!("See question") }}
            </button>
            <button type="button" id="go" class="go" on:click=move |_| current.set(index + 1)>
                {if is_last { tr!("See your score") } else { tr!("Next question") }}
            </button>
        </div>
    }
}

/// Renders the score, and the ways to go on.
fn score(player: LessonPlayer, current: RwSignal<usize>) -> View {
    let (first, latest) = player.with(LessonRunner::quiz_scores);
    let (score, count) = (latest.or(first).unwrap_or_default(), player.lesson().quiz.len());
    let at_first = latest
        .and(first)
        .map(|first| view! { <p class="lesson-quiet">{tr!("On your first try, you got {first}.")}</p> });
    let retry = move |_| {
        player.send(QuestionInput::RetryQuiz);
        current.set(0);
    };
    let main_button = match next_page(player) {
        Some((href, label)) => view! { <a id="go" class="go" href=href>{label}</a> },
        None => {
            view! { <button type="button" id="go" class="go" on:click=move |_| close(player)>{tr!("See the summary")}</button> }
        }
    };
    view! {
        <div class="quiz-body quiz-score">
            <h1 class="lesson-step-title" tabindex="-1">{tr!("You got {score} of {count} right")}</h1>
            {at_first}
            <button type="button" class="btn" on:click=retry>{tr!("Try again")}</button>
            <button type="button" class="btn" on:click=move |_| current.set(0)>{tr!("Review your answers")}</button>
        </div>
        <div class="lesson-foot">{main_button}</div>
    }
}
