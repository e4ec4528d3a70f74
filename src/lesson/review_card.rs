//! Spaced review: a question that the learner missed in another lesson, to answer now or postpone.

use faultline_lessons::{Review, ReviewQuestion, find_lesson};

use super::card::Choices;
use super::player::LessonPlayer;
use crate::progress::ProgressStore;
use crate::ui::*;
use crate::widgets::focus_on;

#[derive(Clone)]
enum State {
    Offered,
    Asked(ReviewQuestion),
    /// The question's lesson failed to load, for this reason.
    Failed(String),
}

/// The review question that is due in this lesson, if any.
#[component]
pub fn ReviewCard(player: LessonPlayer) -> impl IntoView {
    let store = ProgressStore::provide();
    let slug = player.lesson().slug.clone();
    untrack(|| store.due_review(&slug)).map(|review| card(player, store, review))
}

fn card(player: LessonPlayer, store: ProgressStore, review: Review) -> View {
    let title = find_lesson(&review.lesson)
        .map_or(review.lesson.clone(), |(_, lesson)| translate(lesson.title).to_owned());
    let link = format!("lesson/{}/?step={}", review.lesson, review.step + 1);
    let review = StoredValue::new(review);
    let state = RwSignal::new(State::Offered);
    let closed = RwSignal::new(false);
    let chosen = RwSignal::new(None::<usize>);
    // `None` postpones the question.
    let record = move |correct: Option<bool>| {
        let slug = &player.lesson().slug;
        review.with_value(|review| store.update(|progress| progress.answer_review(review, slug, correct)));
    };
    let close = move || {
        if chosen.get_untracked().is_none() {
            record(None);
        }
        closed.set(true);
        focus_on(".lesson-step-title");
    };
    let ask = move || {
        let review = review.get_value();
        leptos::task::spawn_local(async move {
            match super::read("lesson", &review.lesson).await.map(|lesson| review.question(&lesson)) {
                Ok(Some(question)) => state.set(State::Asked(question)),
                // The lesson no longer has this question.
                Ok(None) => close(),
                Err(reason) => state.set(State::Failed(reason)),
            }
            request_animation_frame(|| _ = focus_on(".again .answer"));
        });
    };
    let answer = move |option: usize, correct: bool| {
        chosen.set(Some(option));
        record(Some(correct));
        player.session().announce(if correct { tr!("Right.") } else { tr!("Not right.") });
        request_animation_frame(|| _ = focus_on(".again a"));
    };
    let button = move |label: &'static str| {
        view! { <button type="button" class="btn" on:click=move |_| ask()>{label}</button> }
    };
    let body = move || match state.get() {
        State::Asked(question) => question_view(question, chosen, answer, link.clone()),
        State::Failed(reason) => view! {
            <p>{tr!("The lesson could not be loaded: {reason}.")}</p>
            {button(tr!("Try again"))}
        },
        State::Offered => view! {
            <p>{tr!("Try a question from “{title}” again.")}</p>
            {button(tr!("Answer it"))}
        },
    };
    let close_label = move || if chosen.get().is_some() { tr!("Close") } else { tr!("Not now") };
    view! {
        <section class="recap again" aria-labelledby="again-title" hidden=closed>
            <h2 id="again-title">{tr!("Review")}</h2>
            {body}
            <button type="button" class="btn quiet" on:click=move |_| close()>{close_label}</button>
        </section>
    }
}

/// Renders the question and, once it's answered, the feedback and a link to the step it came from.
fn question_view(
    question: ReviewQuestion,
    chosen: RwSignal<Option<usize>>,
    answer: impl Fn(usize, bool) + 'static,
    link: String,
) -> View {
    let options = StoredValue::new(question.options);
    let revisit = move || chosen.get().map(|_| view! { <a href=link.clone()>{tr!("Revisit this step")}</a> });
    let choose = Callback::new(move |index: usize| answer(index, options.read_value()[index].correct));
    let chosen = Memo::new(move |_| chosen.get());
    view! {
        <Choices id="again-question" question=question.question options=options.get_value() chosen choose/>
        {revisit}
    }
}
