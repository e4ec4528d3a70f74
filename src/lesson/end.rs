//! The end of a lesson: what there is to take away, the next lesson, and more for whoever wants more.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_lessons::runner::{LessonRunner, TrialId};
use faultline_lessons::{Question, Source, Step, chapters};

use super::again::Again;
use super::card::{Choices, Feedback, Mark, TryOut};
use super::prose::line;
use super::study::Study;
use crate::session::Feature;
use crate::ui::*;
use crate::widgets::{LazyPane, PaneFuture};

chunk! { panes: fn show_end(study: Study) -> LazyPane { Rc::new(move || view! { <EndScreen study/> }) } }

/// The end, with the protocols that only its questions play.
pub fn fetch(study: Study) -> PaneFuture {
    let lesson = study.lesson();
    Box::pin(async move {
        super::fetch_protocols(lesson.protocols()).await?;
        show_end(study).await.map_err(|unfetched| unfetched.to_string())
    })
}

/// The lesson that follows: its slug and title.
pub fn next_lesson(slug: &str) -> Option<(&'static str, &'static str)> {
    let written =
        chapters().iter().flat_map(|chapter| chapter.lessons).filter(|lesson| lesson.is_published());
    let mut after = written.skip_while(|lesson| lesson.slug != slug).skip(1);
    after.next().map(|lesson| (lesson.slug, translate(lesson.title)))
}

/// What comes behind the last step.
#[component]
fn EndScreen(study: Study) -> impl IntoView {
    let lesson = study.lesson();
    let takeaway = if lesson.takeaway.is_empty() { &lesson.summary } else { &lesson.takeaway };
    let objectives = lesson.objectives.iter().map(|text| view! { <li>{text.clone()}</li> }).collect_view();
    let questions = lesson.quiz.iter().cloned().enumerate();
    let questions =
        questions.map(|(number, question)| view! { <QuizQuestion study number question/> }).collect_view();
    let limits = study.session().restrictions.get_value();
    let (closed, stays) = (limits.disables(Feature::Details), limits.disables(Feature::Share));
    let challenges: Vec<_> =
        lesson.challenges().filter(|_| !closed).map(|(place, step)| challenge(study, place, step)).collect();
    let (read, unread): (Vec<_>, Vec<_>) = lesson.sources.iter().partition(|source| source.is_verified());
    let unread: Vec<_> = unread
        .into_iter()
        .map(|source| view! { <li class="source"><cite>{source.citation.clone()}</cite></li> })
        .collect();
    view! {
        <h1 class="lesson-step-title" tabindex="-1">{takeaway.clone()}</h1>
        {super::map::place(study)}
        <Again study/>
        <h2>{tr!("If you want more")}</h2>
        {(!challenges.is_empty()).then(|| view! {
            <details class="more"><summary>{trn!("{n} challenge", "{n} challenges", challenges.len())}</summary>{challenges}</details>
        })}
        {(!lesson.quiz.is_empty()).then(|| view! {
            <details class="more"><summary>{trn!("{n} question", "{n} questions", lesson.quiz.len())}</summary>{questions}</details>
        })}
        <details class="more">
            <summary>{tr!("What you can do now")}</summary>
            <ul class="hints" role="list">{objectives}</ul>
        </details>
        <details class="more">
            <summary>{tr!("Sources")}</summary>
            <ul class="sources" role="list">{read.into_iter().map(source).collect_view()}</ul>
            {(!unread.is_empty()).then(|| view! {
                <h3>{tr!("Further reading")}</h3>
                <ul class="sources" role="list">{unread}</ul>
            })}
        </details>
        {(!stays).then(|| view! { <a class="more" href=format!("sandbox/{}/", lesson.protocol)>{tr!("Sandbox")}</a> })}
    }
}

/// What can be taken up beyond the lesson, with its title and what is to be reached.
fn challenge(study: Study, place: usize, step: &Step) -> View {
    let goals: Vec<_> = step.goals.iter().map(|goal| goal.id.clone()).collect();
    let met = move || {
        let all = study
            .with(|runner| !goals.is_empty() && goals.iter().all(|goal| runner.goal_cost(goal).is_some()));
        all.then_some(" ✓")
    };
    view! {
        <button type="button" class="answer" on:click=move |_| study.challenge(place)>{step.title.clone()}{met}</button>
    }
}

/// A question of the quiz: a press answers it.
#[component]
fn QuizQuestion(study: Study, number: usize, question: Question) -> impl IntoView {
    let answered = Memo::new(move |_| study.with(|runner: &LessonRunner| runner.quiz_answer(number)));
    let rights = StoredValue::new(question.options.iter().map(|option| option.correct).collect::<Vec<_>>());
    let mark = move |index: usize| {
        let right = rights.with_value(|rights| rights.get(index).copied().unwrap_or(false));
        match answered.get() {
            None => Mark::Plain,
            Some(answered) => match (answered.option as usize == index, right) {
                (own, true) => Mark::Right(own),
                (true, false) => Mark::Wrong,
                (false, false) => Mark::Faded,
            },
        }
    };
    let options = question.options.iter().map(|option| option.text.clone()).collect();
    let shown = question.stage.is_some();
    let choices = StoredValue::new(question.options);
    let feedback = move || {
        let option = answered.get()?.option as usize;
        let choice = choices.with_value(|choices| choices.get(option).cloned())?;
        Some(view! { <Feedback study choice run=TrialId::Answer(number, option)/> })
    };
    let choose = Callback::new(move |option| study.answer_quiz(number, option));
    view! {
        <div class="lesson-card quiz">
            {shown.then(|| view! { <TryOut study what=TrialId::Question(number) label=tr!("Show the run")/> })}
            <Choices question=question.question options group=format!("question-{number}") choose mark/>
            {feedback}
        </div>
    }
}

fn source(source: &Source) -> View {
    let number = source.number.as_ref().map(|number| {
        view! { <p class="lesson-quiet">{tr!("Number: {value}", value = number.value)}</p> }
    });
    view! {
        <li class="source">
            <cite>{source.citation.clone()}</cite>
            <p>{format!("{}: ", source.section)}{line(&source.claim)}</p>
            {number}
            <span class="source-status">{format!("{:?} · {}", source.status, source.status.description())}</span>
        </li>
    }
}
