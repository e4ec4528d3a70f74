//! The page on which a student solves their variant of one puzzle.

use std::rc::Rc;

use faultline_course::{Lesson, LessonPart};
use faultline_homework::{Answer, Assignment, Item, Outcome, PuzzleGrader, StudentId, student_puzzle};

use super::own::compile_puzzle;
use super::{assignment_url, navigate, storage};
use crate::api;
use crate::lesson::{self, AssignedPane};
use crate::platform::page_url::PageUrl;
use crate::session::{Feature, StartupOptions, use_current_lesson, use_startup};
use crate::shell::{self, Heading, Player};
use crate::ui::widgets::{Icon, LazyPane, ThemeButton, lazy_from};
use crate::ui::*;

/// The state shared by the components of the page.
struct Assigned {
    assignment: Assignment,
    item: Item,
    student: StudentId,
    /// The puzzle with all of its variants, as the grader gets it.
    puzzle: Lesson,
}

pub fn view(mut url: PageUrl, assignment: Assignment, item: Item, student: StudentId) -> View {
    // A seed or a run from the URL would replace the student's variant.
    url.startup = StartupOptions::default();
    url.restrictions.hidden.push(Feature::Share);
    if !assignment.allows_hints() {
        // Details has a model checker, which would give the answer away.
        url.restrictions.hidden.extend([Feature::Hints, Feature::Details]);
    }
    shell::start_session(&url);
    let startup = use_startup();
    api::install();
    lazy_from(tr!("The puzzle"), move || {
        let (assignment, item, student) = (assignment.clone(), item.clone(), student.clone());
        Box::pin(async move {
            let puzzle = match assignment.file(&item) {
                Some(text) => compile_puzzle(text).await?,
                None => lesson::read("puzzles", item.slug()).await?,
            };
            lesson::fetch_code(&puzzle, LessonPart::Steps).await?;
            startup.fetch_protocols(&puzzle.protocol).await?;
            prerender::hand_over();
            let assigned = Rc::new(Assigned { assignment, item, student, puzzle });
            Ok(Rc::new(move || untrack(|| player(assigned.clone()))) as LazyPane)
        })
    })
}

fn player(assigned: Rc<Assigned>) -> View {
    let heading =
        Signal::stored(Heading { title: assigned.puzzle.title.clone(), embed: None, sandbox: None });
    let saved = storage::answer(&assigned.student, &assigned.item, assigned.assignment.hints());
    // The moves of another translation can't be checked here, but the assignment's page does that.
    let was_saved =
        saved.is_some_and(|it| it.language != assigned.puzzle.lang || assigned.check(&it).is_ok());
    let (is_saved, lesson) = (RwSignal::new(false), use_current_lesson());
    // A winning move is saved before it plays out, but the badge mustn't give away its outcome.
    let is_met = move || lesson.status().is_some_and(|it| it.goals.iter().all(|goal| goal.met));
    let has_badge = Memo::new(move |_| was_saved || is_saved.get() && is_met());
    let problem = RwSignal::new(None::<String>);
    let shared = assigned.clone();
    let header = Some(Callback::new(move |()| header(&shared, has_badge)));
    let left: LazyPane = Rc::new(move || {
        let (solved, back) = (assigned.clone(), assignment_url("", &assigned.assignment));
        let on_solved = move |moves| match solved.save(moves) {
            Ok(()) => is_saved.set(true),
            Err(reason) => problem.set(Some(reason)),
        };
        let notice = (move || problem.get().map(not_saved)).into_view();
        let lesson = student_puzzle(&assigned.puzzle, &assigned.student, assigned.assignment.hints());
        view! { <AssignedPane lesson on_solved on_leave=move || navigate(&back) notice/> }
    });
    view! { <Player heading header left/> }
}

impl Assigned {
    /// Fails with the reason if the teacher's replay won't accept an answer.
    fn check(&self, answer: &Answer) -> Result<(), String> {
        // A design has survived on the stage already. The assignment's page repeats that search in a worker.
        if self.puzzle.defense().is_some() {
            return Ok(());
        }
        let mark = PuzzleGrader::new(self.puzzle.clone()).grade(&self.item, &self.student, answer);
        if mark.outcome == Outcome::Solved { Ok(()) } else { Err(mark.reason) }
    }

    /// Stores the moves if the teacher's replay will accept them, so that a grade is never a surprise.
    fn save(&self, moves: Vec<String>) -> Result<(), String> {
        let hints = self.assignment.hints();
        let answer = PuzzleGrader::new(self.puzzle.clone()).answer(&self.student, hints, moves);
        self.check(&answer)?;
        let is_stored = storage::save_answer(&self.student, &self.item, hints, &answer);
        is_stored.then_some(()).ok_or_else(|| tr!("This browser’s storage is blocked or full.").to_owned())
    }
}

fn not_saved(reason: String) -> View {
    request_animation_frame(|| widgets::reveal(".homework-notice"));
    let start_over = |_| {
        lesson::Place::forget();
        _ = window().location().reload();
    };
    view! {
        <div class="homework-notice bad" role="alert">
            <p><b>{tr!("This run wasn’t saved.")}</b>" "{reason}</p>
            <button type="button" class="btn" on:click=start_over>{tr!("Start over")}</button>
        </div>
    }
}

fn header(assigned: &Assigned, has_badge: Memo<bool>) -> View {
    let back = tr!("Back to the assignment");
    view! {
        <header class="top lesson-header homework-header">
            <a class="btn square quiet" href=assignment_url("", &assigned.assignment) aria-label=back title=back>
                {Icon::Back.view()}
            </a>
            <p class="top-title"><b>{assigned.assignment.title()}</b><span>{assigned.student.as_str()}</span></p>
            <p role="status">
                {move || has_badge.get().then(|| view! { <span class="homework-badge solved">{tr!("Saved")}</span> })}
            </p>
            {shell::use_details().button()}
            <ThemeButton/>
        </header>
    }
}
