//! The page on which a teacher watches one student's run, with its result and a list of its moves.

use std::rc::Rc;

use faultline_course::{Lesson, LessonPart};
use faultline_homework::{Mark, PlayedMove, Review, StudentId, Task, played_moves, student_puzzle};

use super::own::compile_puzzle;
use super::{outcome_class, outcome_label, storage};
use crate::api;
use crate::lesson::{self, ReviewPane};
use crate::platform::page_url::PageUrl;
use crate::platform::worker::{PuzzleWorker, fetch_puzzle};
use crate::session::{Feature, StartupOptions, use_playback, use_run, use_startup};
use crate::shell::{self, Heading, Player};
use crate::ui::widgets::{LazyPane, ThemeButton, lazy_from};
use crate::ui::*;

/// An answer that has been replayed against its student's variant.
struct Replayed {
    student: StudentId,
    variant: Lesson,
    /// The keys of `moves`, or the values of a design.
    script: Vec<String>,
    mark: Mark,
    moves: Vec<PlayedMove>,
}

pub fn view(mut url: PageUrl, review: Review) -> View {
    url.startup = StartupOptions::default();
    url.restrictions.hidden.push(Feature::Share);
    // A tap on the stage would otherwise change the run that the mark describes.
    url.restrictions.locked.push(Feature::Faults);
    shell::start_session(&url);
    let startup = use_startup();
    api::install();
    // The browser doesn't load another student's link by itself, because only the fragment differs.
    on_window(leptos::ev::hashchange, |_| _ = window().location().reload());
    lazy_from(tr!("The puzzle"), move || {
        let Review { student, item, answer } = review.clone();
        Box::pin(async move {
            let missing = tr!("its file is in the assignment, so open that link in this browser first");
            let file = item.is_own().then(|| storage::own_puzzle(&item).ok_or(missing)).transpose()?;
            let lesson: Lesson = match &file {
                Some(text) => compile_puzzle(text).await?,
                None => fetch_puzzle(item.slug(), &answer.language).await?,
            };
            lesson::fetch_code(&lesson, LessonPart::Steps).await?;
            startup.fetch_protocols(&lesson.protocol).await?;
            let task = Task { row: 0, student: student.clone(), item, file, answer: answer.clone() };
            let mark = PuzzleWorker::grade_once(&task).await;
            let variant = student_puzzle(&lesson, &student, answer.hints);
            let moves = played_moves(&variant, &answer).unwrap_or_default();
            let script =
                if variant.defense().is_some() { answer.moves } else { answer.moves[..moves.len()].to_vec() };
            document().set_title(&format!("{student} · {} · Faultline", variant.title));
            prerender::hand_over();
            let replayed = Rc::new(Replayed { student, variant, script, mark, moves });
            Ok(Rc::new(move || untrack(|| player(replayed.clone()))) as LazyPane)
        })
    })
}

fn player(replayed: Rc<Replayed>) -> View {
    let heading =
        Signal::stored(Heading { title: replayed.variant.title.clone(), embed: None, sandbox: None });
    let shared = replayed.clone();
    let header = Some(Callback::new(move |()| header(&shared)));
    let left: LazyPane = Rc::new(move || {
        let (lesson, result) = (replayed.variant.clone(), result(&replayed));
        view! { <ReviewPane lesson moves=replayed.script.clone() result/> }
    });
    view! { <Player heading header left/> }
}

fn header(Replayed { student, variant, mark, .. }: &Replayed) -> View {
    view! {
        <header class="top lesson-header homework-header review">
            <p class="top-title">
                <b>{tr!("Run by {student}")}</b><span>{variant.title.clone()}</span>
            </p>
            <p role="status">
                <span class=format!("homework-badge {}", outcome_class(mark.outcome))>{outcome_label(mark.outcome)}</span>
            </p>
            {shell::use_details().button()}
            <ThemeButton/>
        </header>
    }
}

/// Renders the reason for the mark, and a button for each move that shows the run just after it.
fn result(Replayed { mark, moves, .. }: &Replayed) -> View {
    let (run, playback) = (use_run(), use_playback());
    let ends: Vec<u32> = moves.iter().map(|it| it.end).collect();
    let current = Memo::new(move |_| ends.iter().rposition(|end| *end <= run.cursor()));
    let item = |(index, PlayedMove { label, end }): (usize, PlayedMove)| {
        let show = move |_| playback.pause_at(end);
        let is_current = move || (current.get() == Some(index)).then_some("step");
        view! { <li><button type="button" aria-current=is_current on:click=show>{label}</button></li> }
    };
    let items = moves.iter().cloned().enumerate().map(item).collect_view();
    view! {
        <p class=format!("homework-notice {}", outcome_class(mark.outcome))>{mark.reason.clone()}</p>
        {(!moves.is_empty()).then(|| view! { <ol class="homework-moves" role="list" aria-label=tr!("Moves")>{items}</ol> })}
    }
}
