//! Spaced review: a question that the learner missed in another lesson, to answer now or postpone.

use faultline_chunk::chunk;
use faultline_course::{Block, Lesson, LessonPart, Prediction, find_lesson};
use faultline_player::{Review, pictures};

use super::card::Choices;
use super::player::LessonPlayer;
use super::prose::blocks;
use crate::platform::progress::ProgressStore;
use crate::ui::widgets::{focus_on, reveal};
use crate::ui::*;

#[derive(Clone)]
enum State {
    Offered,
    Asked(Asked),
    /// The question's lesson failed to load, for this reason.
    Failed(String),
}

/// A prediction, with the parts of its step that it refers to.
#[derive(Clone)]
struct Asked {
    prose: Vec<Block>,
    /// The opening scene, as SVG.
    picture: Option<String>,
    question: Prediction,
}

chunk! { panes: fn draw_opening(lesson: Lesson, step: usize) -> Option<String> { pictures::of_step(lesson, step).map(|frame| frame.to_svg()) } }

/// Downloads a review's question. Returns `None` if the lesson no longer has it.
async fn fetch(review: &Review) -> Result<Option<Asked>, String> {
    let lesson = super::read("lesson", &review.lesson).await?;
    let Some(question) = review.question(&lesson) else { return Ok(None) };
    super::fetch_code(&lesson, LessonPart::Steps).await?;
    let step = review.step as usize;
    let prose = lesson.steps[step].prose.clone();
    let picture = draw_opening(lesson, step).await.map_err(|error| error.to_string())?;
    Ok(Some(Asked { prose, picture, question }))
}

/// The review question that is due in this lesson, if any.
#[component]
pub fn ReviewCard(player: LessonPlayer) -> impl IntoView {
    let store = ProgressStore::provide();
    let slug = player.lesson().slug.clone();
    let host = ReviewHost {
        occasion: slug.clone(),
        heading: tr!("Review").to_owned(),
        announce: Callback::new(announce),
        on_close: Callback::new(|_| _ = focus_on(".lesson-step-title")),
    };
    untrack(|| store.due_review(&slug)).map(|review| review_card(store, review, host))
}

/// The page that offers a review.
pub struct ReviewHost {
    /// The lesson's slug, or [`Review::daily_occasion`].
    pub occasion: String,
    /// The card's heading.
    pub heading: String,
    /// Speaks a text to screen readers.
    pub announce: Callback<&'static str>,
    /// Runs when the card closes, with `true` if the question was answered.
    pub on_close: Callback<bool>,
}

/// Renders the offer to answer `review`, and then its question.
pub fn review_card(store: ProgressStore, review: Review, host: ReviewHost) -> View {
    let ReviewHost { occasion, heading, announce, on_close } = host;
    let occasion = StoredValue::new(occasion);
    let title = find_lesson(&review.lesson)
        .map_or(review.lesson.clone(), |(_, lesson)| translate(lesson.title).to_owned());
    let link = format!("lesson/{}/?step={}", review.lesson, review.step.saturating_add(1));
    let review = StoredValue::new(review);
    let state = RwSignal::new(State::Offered);
    let closed = RwSignal::new(false);
    let chosen = RwSignal::new(None::<usize>);
    // `None` postpones the question.
    let record = move |correct: Option<bool>| {
        let occasion = occasion.read_value();
        review
            .with_value(|review| store.update(|progress| progress.answer_review(review, &occasion, correct)));
    };
    let close = move || {
        let is_answered = chosen.get_untracked().is_some();
        if !is_answered {
            record(None);
        }
        closed.set(true);
        on_close.run(is_answered);
    };
    let ask = move || {
        let review = review.get_value();
        leptos::task::spawn_local(async move {
            match fetch(&review).await {
                Ok(Some(question)) => state.set(State::Asked(question)),
                Ok(None) => close(),
                Err(reason) => state.set(State::Failed(reason)),
            }
            request_animation_frame(|| {
                reveal(".again");
                focus_on(".again .answer");
            });
        });
    };
    let answer = move |option: usize, correct: bool| {
        chosen.set(Some(option));
        record(Some(correct));
        announce.run(if correct { tr!("Right.") } else { tr!("Not right.") });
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
            <h2 id="again-title">{heading}</h2>
            {body}
            <button type="button" class="btn quiet" on:click=move |_| close()>{close_label}</button>
        </section>
    }
}

/// Renders the question and, once it's answered, the feedback and a link to the step it came from.
fn question_view(
    Asked { prose, picture, question }: Asked,
    chosen: RwSignal<Option<usize>>,
    answer: impl Fn(usize, bool) + 'static,
    link: String,
) -> View {
    let options = StoredValue::new(question.options);
    let revisit = move || chosen.get().map(|_| view! { <a href=link.clone()>{tr!("Revisit this step")}</a> });
    let choose = Callback::new(move |index: usize| answer(index, options.read_value()[index].correct));
    let chosen = Memo::new(move |_| chosen.get());
    view! {
        {picture.map(|svg| view! { <div class="again-picture" prop:innerHTML=svg></div> })}
        <div class="lesson-prose">{blocks(&prose)}</div>
        <Choices id="again-question" question=question.question options=options.get_value() chosen choose/>
        {revisit}
    }
}
