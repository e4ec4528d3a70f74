//! The pane for a custom lesson. While an author edits it, the preview follows the edits and keeps its answers.

use faultline_course::{Lesson, LessonPart};
use faultline_player::LessonProgress;
use faultline_player::runner::Screen;

use super::player::LessonPlayer;
use super::{Pane, fetch_code, waiting, worksheet};
use crate::platform::progress::ProgressStore;
use crate::session::{Startup, use_startup};
use crate::shell::use_details;
use crate::ui::*;

/// The lesson to play, once it has been compiled.
pub type LessonSource = RwSignal<Option<Lesson>>;

/// The player for the current version of the lesson.
type CurrentPlayer = RwSignal<Option<LessonPlayer>>;

/// Plays `source`, and restarts it whenever it changes.
#[component]
pub fn CustomLessonPane(
    source: LessonSource,
    #[prop(optional_no_strip)] step: Option<Screen>,
) -> impl IntoView {
    let (startup, store, details) = (use_startup(), ProgressStore::provide(), use_details());
    let page = Owner::current().unwrap_or_default();
    let current = CurrentPlayer::new(None);
    // The reactive owner of the current version of the lesson.
    let lesson_owner = StoredValue::new(None::<Owner>);
    effect(move |_| {
        let Some(lesson) = source.get() else { return };
        // The notices and Details were about the previous version.
        if current.with_untracked(Option::is_some) {
            clear_notices();
            details.close();
        }
        let page = page.clone();
        leptos::task::spawn_local(async move {
            if let Err(error) = fetch(startup, &lesson).await {
                return notify(
                    Severity::Warning,
                    tr!("The lesson cannot be played: {reason}.", reason = error),
                );
            }
            let owner = page.child();
            let started = owner.with(|| start(store, current, lesson, step));
            let Some(player) = started else { return };
            current.set(Some(player));
            let previous = lesson_owner.try_update_value(|slot| slot.replace(owner)).flatten();
            // Dispose of the old version once the page no longer refers to it.
            request_animation_frame(move || previous.iter().for_each(Owner::cleanup));
        });
    });
    move || match current.get() {
        None => waiting(tr!("A lesson")).into_view(),
        Some(player) => view! { <Pane player/> },
    }
}

async fn fetch(startup: Startup, lesson: &Lesson) -> Result<(), String> {
    fetch_code(lesson, LessonPart::All).await?;
    // Custom lessons have no prerendered worksheet, so they must be printable as soon as they appear.
    worksheet::load(lesson).await;
    startup.fetch_protocols(&lesson.protocol).await
}

/// Starts a lesson at the position of its previous version. Returns `None` if nothing has changed.
fn start(
    store: ProgressStore,
    current: CurrentPlayer,
    lesson: Lesson,
    step: Option<Screen>,
) -> Option<LessonPlayer> {
    let Some(previous) = current.get_untracked() else {
        return Some(LessonPlayer::resume(store, lesson, step));
    };
    let old = previous.lesson();
    if *old == lesson {
        return None;
    }
    let (mut screen, mut progress) =
        untrack(|| previous.with(|runner| (runner.screen(), runner.progress().clone())));
    if let Some(step) = edited_step(&old, &lesson) {
        (screen, progress.step) = (Screen::Step(step), step as u32);
    }
    store.save_lesson(&lesson.slug, &carry_over(&old, &lesson, progress));
    Some(LessonPlayer::begin(store, lesson, (screen == Screen::End).then_some(screen)))
}

/// Returns the step to show after an edit: the first main step that changed, or the start of another lesson.
fn edited_step(old: &Lesson, new: &Lesson) -> Option<usize> {
    if old.slug != new.slug {
        return Some(0);
    }
    (0..new.steps.len()).find(|&step| old.steps.get(step) != new.steps.get(step))
}

/// Returns the progress that is still valid after a lesson has been edited.
fn carry_over(old: &Lesson, new: &Lesson, mut progress: LessonProgress) -> LessonProgress {
    let (old_step, new_step) =
        (|step: u32| old.steps.get(step as usize), |step: u32| new.steps.get(step as usize));
    progress.predictions.retain(|answer| {
        let question = |step: Option<&faultline_course::Step>| step.map(|step| step.prediction.clone());
        question(old_step(answer.step)) == question(new_step(answer.step))
    });
    progress.quiz.retain(|answer| {
        let index = answer.question as usize;
        old.quiz.get(index) == new.quiz.get(index)
    });
    progress.quiz_retry = None;
    // Reopen the goals, so that the author can try them again.
    progress.goals = Default::default();
    progress.designs.iter_mut().for_each(|design| design.is_solved = false);
    progress.reached = progress.step;
    progress.completed = false;
    progress
}

#[cfg(test)]
mod tests {
    use faultline_course::content;
    use faultline_player::PredictionAnswer;

    use super::*;

    #[test]
    fn answer_is_kept_unless_its_question_changes() {
        let old = content::lesson("message-loss").unwrap().unwrap();
        let has_prediction = |index: &u32| old.steps[*index as usize].prediction.is_some();
        let predictions: Vec<_> = (0..old.steps.len() as u32)
            .filter(has_prediction)
            .map(|step| PredictionAnswer { step, option: 0, correct: true })
            .collect();
        let last = predictions.last().unwrap().step;
        let progress =
            LessonProgress { step: last, predictions, completed: true, ..LessonProgress::default() };
        let mut new = old.clone();
        new.steps[0].title = "Another title".to_owned();
        let kept = carry_over(&old, &new, progress.clone());
        assert_eq!((kept.step, &kept.predictions, kept.completed), (last, &progress.predictions, false));
        new.steps[last as usize].prediction.as_mut().unwrap().options.swap(0, 1);
        let kept = carry_over(&old, &new, progress.clone());
        assert_eq!(kept.predictions, progress.predictions[..progress.predictions.len() - 1]);
    }
}
