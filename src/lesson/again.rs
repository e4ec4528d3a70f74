//! What comes back from another lesson: a question that was answered wrongly there, answered here or put off.

use faultline_lessons::{Inline, Review, ReviewQuestion, find_lesson};

use super::card::{Choices, Mark};
use super::prose::line;
use super::study::Study;
use crate::progress::ProgressStore;
use crate::ui::*;
use crate::widgets::focus_on;

/// How far it has come.
#[derive(Clone)]
enum Stage {
    Offered,
    Asked(ReviewQuestion),
    /// Its lesson could not be had.
    Missing(String),
}

/// What comes back in this lesson, if anything does.
#[component]
pub fn Again(study: Study) -> impl IntoView {
    let shelf = ProgressStore::provide();
    let slug = study.lesson().slug.clone();
    let known = untrack(|| shelf.due_review(&slug));
    known.map(|known| card(study, shelf, known))
}

fn card(study: Study, shelf: ProgressStore, known: Review) -> View {
    let here = study.lesson().slug.clone();
    let title = find_lesson(&known.lesson)
        .map_or(known.lesson.clone(), |(_, lesson)| translate(lesson.title).to_owned());
    let kept = StoredValue::new((known, here));
    let stage = RwSignal::new(Stage::Offered);
    let open = RwSignal::new(true);
    let checked = RwSignal::new(None::<usize>);
    let settle = move |right: Option<bool>| {
        kept.with_value(|(known, here)| shelf.update(|all| all.answer_review(known, here, right)));
    };
    let leave = move |_| {
        if checked.get_untracked().is_none() {
            settle(None);
        }
        open.set(false);
        focus_on(".lesson-step-title");
    };
    let ask = move |_| {
        let known = kept.with_value(|(known, _)| known.clone());
        leptos::task::spawn_local(async move {
            match super::read(&known.lesson).await.map(|lesson| known.question(&lesson)) {
                Ok(Some(asked)) => stage.set(Stage::Asked(asked)),
                // The lesson asks something else by now.
                Ok(None) => leave(()),
                Err(why) => stage.set(Stage::Missing(why)),
            }
            request_animation_frame(|| _ = focus_on(".again .answer"));
        });
    };
    let check = move |option: usize, right: bool| {
        checked.set(Some(option));
        settle(Some(right));
        study.session().announce(if right { tr!("Right.") } else { tr!("Not right.") });
        request_animation_frame(|| _ = focus_on(".again a"));
    };
    let button = move |label: &'static str| {
        view! { <button type="button" class="btn" on:click=move |_| ask(())>{label}</button> }
    };
    let link = kept.with_value(|(known, _)| format!("lesson/{}/?step={}", known.lesson, known.step + 1));
    let body = move || match stage.get() {
        Stage::Asked(asked) => asked_again(asked, checked, check, link.clone()),
        Stage::Missing(why) => view! {
            <p>{tr!("The lesson could not be loaded: {reason}.", reason = why)}</p>
            {button(tr!("Try again"))}
        },
        Stage::Offered => view! {
            <p>{tr!("A question from “{title}”. What do you say now?")}</p>
            {button(tr!("Answer it"))}
        },
    };
    let last = move || if checked.get().is_some() { tr!("Close") } else { tr!("Not now") };
    let shut = move || !open.get();
    view! {
        <section class="lesson-card again" aria-labelledby="again-title" hidden=shut>
            <h2 id="again-title">{tr!("Once more")}</h2>
            {body}
            <button type="button" class="btn quiet" on:click=move |_| leave(())>{last}</button>
        </section>
    }
}

/// The question, and once it has been answered what is to be said of it.
fn asked_again(
    asked: ReviewQuestion,
    checked: RwSignal<Option<usize>>,
    check: impl Fn(usize, bool) + Copy + 'static,
    link: String,
) -> View {
    let options: Vec<Vec<Inline>> = asked.options.iter().map(|option| option.text.clone()).collect();
    let choices = StoredValue::new(asked.options);
    let is_right =
        move |index: usize| choices.with_value(|all| all.get(index).is_some_and(|one| one.correct));
    let mark = move |index: usize| match checked.get() {
        None => Mark::Plain,
        Some(own) if is_right(index) => Mark::Right(own == index),
        Some(own) if own == index => Mark::Wrong,
        Some(_) => Mark::Faded,
    };
    let below = move || {
        let own = checked.get()?;
        let right = is_right(own);
        let words = choices.with_value(|all| all.get(own).map(|option| line(&option.feedback)));
        Some(view! {
            <div class="verdict" class:good=right class:bad=!right>
                <span aria-hidden="true">{if right { "✓" } else { "✕" }}</span><span>{words}</span>
            </div>
            <a href=link.clone()>{tr!("To the run that shows it")}</a>
        })
    };
    let choose = Callback::new(move |option| check(option, is_right(option)));
    view! {
        <Choices question=asked.question options group="again-question".to_owned() choose mark/>
        {below}
    }
}
