//! Questions with answers to choose from.

use faultline_lessons::runner::TrialId;
use faultline_lessons::{Choice, Inline, plain_text};
use leptos::ev::MouseEvent;

use super::prose::line;
use super::study::{StagedRun, Study};
use crate::ui::*;
use crate::widgets::hand_off_focus;

/// How an answer stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// Nothing is known of it.
    Plain,
    /// It is right; whether it is the learner's.
    Right(bool),
    /// It is the learner's, and wrong.
    Wrong,
    /// It is not the learner's, and no longer to be had.
    Faded,
}

/// A question with its answers; a press chooses. `mark` says how each stands; with any mark but plain they are
/// closed.
#[component]
pub fn Choices(
    /// The question, above the answers.
    question: Vec<Inline>,
    /// The answers.
    options: Vec<Vec<Inline>>,
    /// The document's id of the question.
    group: String,
    choose: Callback<usize>,
    /// How each answer stands.
    mark: impl Fn(usize) -> Mark + Copy + 'static,
) -> impl IntoView {
    let choice = move |(index, text): (usize, Vec<Inline>)| {
        let mark = Memo::new(move |_| mark(index));
        let name = plain_text(&text);
        let verdict = move || match mark.get() {
            Mark::Plain | Mark::Faded => "",
            Mark::Right(_) => tr!(", right"),
            Mark::Wrong => tr!(", yours, wrong"),
        };
        view! {
            <button
                type="button" class="answer"
                class:mine=move || matches!(mark.get(), Mark::Right(true) | Mark::Wrong)
                class:right=move || matches!(mark.get(), Mark::Right(_)) class:wrong=move || mark.get() == Mark::Wrong
                aria-label=move || format!("{name}{}", verdict())
                disabled=move || mark.get() != Mark::Plain on:click=move |_| choose.run(index)
            >
                {line(&text)}
            </button>
        }
    };
    view! {
        <div class="answers" role="group" aria-labelledby=group.clone()>
            <p class="question" id=group.clone()>{line(&question)}</p>
            {options.into_iter().enumerate().map(choice).collect_view()}
        </div>
    }
}

/// What is said of a chosen answer, and its run if it has one.
#[component]
pub fn Feedback(
    /// The lesson.
    study: Study,
    /// The answer.
    choice: Choice,
    run: TrialId,
) -> impl IntoView {
    let right = choice.correct;
    let button = choice.belief.is_some().then(|| {
        let label = if right { tr!("Run it") } else { tr!("Run what I believed") };
        view! { <TryOut study what=run label/> }
    });
    view! {
        <div class="verdict" class:good=right class:bad=!right>
            <span aria-hidden="true">{if right { "✓" } else { "✕" }}</span>
            <span>{line(&choice.feedback)}</span>
        </div>
        {button}
    }
}

/// A button that puts a run on stage, then says how it ended and takes it away again.
#[component]
pub fn TryOut(
    /// The lesson.
    study: Study,
    what: TrialId,
    /// The button's words.
    #[prop(into)]
    label: String,
    /// Its accessible name, where the words alone do not say which run.
    #[prop(optional)]
    name: Option<String>,
) -> impl IntoView {
    let shown = Memo::new(move |_| match study.on_stage() {
        StagedRun::Tried(now, failure) if now == what => Some(failure),
        _ => None,
    });
    // Either press takes its button away; the other one stands where it stood.
    let stay = |event: &MouseEvent| hand_off_focus(event, ".side, .lesson-card, .lesson-page", ".try");
    let show = move |event: MouseEvent| {
        stay(&event);
        study.try_out(what);
    };
    let back = move |event: MouseEvent| {
        stay(&event);
        study.put_back();
    };
    move || match shown.get() {
        None => {
            let label = label.clone();
            view! {
                <button type="button" class="btn try" aria-label=name.clone() on:click=show>{label}</button>
            }
        }
        Some(failure) => {
            let (class, mark) = match (&failure, what) {
                (Some(_), _) => ("found", "✕ "),
                (None, TrialId::Side { .. } | TrialId::Question(_)) => ("", ""),
                (None, _) => ("held", "✓ "),
            };
            view! {
                <div class="tried">
                    <p><span class=class>{mark}</span>{came_of_it(what, failure.as_deref())}</p>
                    <button type="button" class="btn try" on:click=back>{tr!("Back to my run")}</button>
                </div>
            }
        }
    }
}

/// What is said of a run that was put on stage.
pub fn came_of_it(what: TrialId, failure: Option<&str>) -> String {
    let words = match (failure, what) {
        (Some(failure), _) => failure,
        (None, TrialId::Side { .. }) => {
            tr!("The two runs are the same up to here. Step on: the next event differs.")
        }
        (None, TrialId::Question(_)) => tr!("This is the run that the question describes."),
        (None, _) => tr!("The run went as expected."),
    };
    words.to_owned()
}
