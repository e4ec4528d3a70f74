//! The page on which a student solves their variant of one challenge.

use std::rc::Rc;

use faultline_homework::{Answer, Assignment, Item, Outcome, StudentId, Variant, VariantError};
use faultline_sim::Timeline;

use super::{assignment_url, navigate, storage};
use crate::lesson::{self, AssignedPane};
use crate::page_url::PageUrl;
use crate::session::{Pane, StartupOptions, use_session};
use crate::shell::{self, Heading, Player};
use crate::ui::*;
use crate::widgets::{Icon, LazyPane, ThemeButton, lazy_from};
use crate::{api, prerender};

/// The state shared by the components of the challenge page.
struct Challenge {
    assignment: Assignment,
    item: Item,
    student: StudentId,
    variant: Variant,
}

pub fn view(mut url: PageUrl, assignment: Assignment, item: Item, student: StudentId) -> View {
    // A seed or a run from the URL would replace the student's variant.
    url.startup = StartupOptions::default();
    let session = shell::start_session(&url);
    session.set_details(false);
    api::install(session);
    lazy_from(tr!("The challenge"), move || {
        let (assignment, item, student) = (assignment.clone(), item.clone(), student.clone());
        Box::pin(async move {
            let Item::Challenge { lesson, goal } = &item else {
                return Err(VariantError::UnknownGoal.to_string());
            };
            let lesson = lesson::fetch(lesson).await?;
            let variant = Variant::new(&lesson, goal, &student).map_err(|error| error.to_string())?;
            prerender::hand_over();
            let challenge = Rc::new(Challenge { assignment, item, student, variant });
            Ok(Rc::new(move || untrack(|| player(challenge.clone()))) as LazyPane)
        })
    })
}

fn player(challenge: Rc<Challenge>) -> View {
    let lesson = challenge.variant.lesson();
    let heading = Signal::stored(Heading {
        title: lesson.title.clone(),
        embed: None,
        sandbox: None,
        left_tab_label: tr!("Lesson"),
    });
    let saved = storage::answer(&challenge.student, &challenge.item);
    let was_saved = saved.is_some_and(|it| challenge.variant.grade(&it).outcome == Outcome::Solved);
    let (is_saved, lesson) = (RwSignal::new(false), use_session().lesson);
    // A winning move is saved before it plays out, but the badge mustn't give away its outcome.
    let is_met = move || lesson.with(|it| it.as_ref().is_some_and(|it| it.goals.iter().all(|goal| goal.met)));
    let has_badge = Memo::new(move |_| was_saved || is_saved.get() && is_met());
    let problem = RwSignal::new(None::<String>);
    let shared = challenge.clone();
    let header = Some(Callback::new(move |_| header(&shared, has_badge)));
    let left: LazyPane = Rc::new(move || {
        let (solved, back) = (challenge.clone(), assignment_url("", &challenge.assignment));
        let on_solved = move |timeline: &Timeline, moves| match solved.save(&Answer::from_run(
            solved.variant.lesson(),
            timeline,
            moves,
        )) {
            Ok(()) => is_saved.set(true),
            Err(reason) => problem.set(Some(reason)),
        };
        let notice = (move || problem.get().map(not_saved)).into_view();
        let lesson = challenge.variant.lesson().clone();
        view! { <AssignedPane lesson on_solved on_leave=move || navigate(&back) notice/> }
    });
    view! { <Player heading first=Pane::Lesson header left/> }
}

impl Challenge {
    /// Stores an answer if the teacher's replay will accept it, so that a grade is never a surprise.
    fn save(&self, answer: &Answer) -> Result<(), String> {
        let mark = self.variant.grade(answer);
        if mark.outcome != Outcome::Solved {
            return Err(mark.reason);
        }
        let is_stored = storage::save_answer(&self.student, &self.item, answer);
        is_stored.then_some(()).ok_or_else(|| tr!("This browser’s storage is blocked or full.").to_owned())
    }
}

fn not_saved(reason: String) -> View {
    request_animation_frame(|| crate::widgets::reveal(".homework-notice"));
    view! {
        <div class="homework-notice bad" role="alert">
            <p><b>{tr!("This run wasn’t saved.")}</b>" "{reason}</p>
            <button type="button" class="btn" on:click=|_| _ = window().location().reload()>{tr!("Start over")}</button>
        </div>
    }
}

fn header(challenge: &Challenge, has_badge: Memo<bool>) -> View {
    let back = tr!("Back to the assignment");
    view! {
        <header class="top lesson-header homework-header">
            <a class="btn square quiet" href=assignment_url("", &challenge.assignment) aria-label=back title=back>
                {Icon::Back.view()}
            </a>
            <p class="top-title"><b>{challenge.assignment.title()}</b><span>{challenge.student.as_str()}</span></p>
            <p role="status">
                {move || has_badge.get().then(|| view! { <span class="homework-badge solved">{tr!("Saved")}</span> })}
            </p>
            {shell::details_button(|_| ())}
            <ThemeButton/>
        </header>
    }
}
