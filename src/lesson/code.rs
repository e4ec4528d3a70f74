//! Downloads the code that a lesson is waiting for. The shell prefetches the rest while the learner reads.

use faultline_chunk::{Chunk, fetch_all};
use faultline_course::{Lesson, LessonPart};
use faultline_player::Navigation;
use faultline_player::runner::{LessonRunner, Screen};

use super::{LessonPlayer, Place, end, step};
use crate::platform::location::collection;
use crate::platform::progress::ProgressStore;
use crate::session::{use_current_lesson, use_startup, use_view_mode};
use crate::ui::widgets::{INDICATOR_DELAY, spawn_eager, when_fetched};
use crate::ui::*;

/// Returns the chunks that playing and rendering a part of a lesson needs.
fn chunks(lesson: &Lesson, part: LessonPart) -> Vec<&'static Chunk> {
    let mut chunks = faultline_player::page_chunks(lesson, part);
    for step in lesson.steps_in(part) {
        chunks.extend(step::view_chunks(step));
    }
    chunks
}

fn is_loaded(lesson: &Lesson, part: LessonPart) -> bool {
    chunks(lesson, part).iter().all(|chunk| chunk.is_loaded())
}

/// Downloads the protocols, figures and other code that a part of a lesson uses.
pub async fn fetch_code(lesson: &Lesson, part: LessonPart) -> Result<(), String> {
    fetch_all(&chunks(lesson, part)).await.map_err(|error| error.to_string())
}

/// Downloads the code for opening `lesson` on the page of `owner`, whose URL may name a `screen`.
pub async fn fetch_opening(owner: &Owner, lesson: &Lesson, screen: Option<Screen>) -> Result<(), String> {
    let (startup, current_lesson) = owner.with(|| (use_startup(), use_current_lesson()));
    current_lesson.set_chunks(chunks(lesson, LessonPart::Steps));
    // The progress or the URL's fragment may change during a download.
    let part = || owner.with(|| untrack(|| opening_part(lesson, screen)));
    while !is_loaded(lesson, part()) {
        fetch_code(lesson, part()).await?;
    }
    if startup.has_linked_run() {
        startup.fetch_protocols(&lesson.protocol).await?;
    }
    Ok(())
}

/// Returns a part of the lesson that includes the screen on which [`LessonPlayer::resume`] would open.
fn opening_part(lesson: &Lesson, screen: Option<Screen>) -> LessonPart {
    if collection().is_some() || use_startup().has_linked_run() || use_view_mode().is_presenting() {
        return LessonPart::Steps;
    }
    let saved = Screen::Step(ProgressStore::provide().lesson(&lesson.slug).step as usize);
    match Place::recoverable_screen().or(screen).unwrap_or(saved) {
        Screen::Step(step) if lesson.puzzle.is_none() => step_part(step, lesson.steps.len()),
        _ => LessonPart::Steps,
    }
}

/// Returns the part for a step. An index past the end selects the summary, which draws on every step.
fn step_part(step: usize, step_count: usize) -> LessonPart {
    if step < step_count { LessonPart::Step(step) } else { LessonPart::Steps }
}

/// Returns the part of the lesson that `navigation` leads to, if it's one that turns to another screen.
fn destination(navigation: &Navigation, from: Screen, step_count: usize) -> Option<LessonPart> {
    let step = match (navigation, from) {
        (Navigation::GoTo(step), _) => *step,
        (Navigation::Next, Screen::Step(step)) => step + 1,
        (Navigation::Back, Screen::Step(step)) => step.saturating_sub(1),
        (Navigation::Back, Screen::End) => step_count.saturating_sub(1),
        _ => return None,
    };
    Some(step_part(step, step_count))
}

/// Tells the shell which step to prefetch first, and has the next lesson follow this one's code.
pub fn plan_prefetch(player: LessonPlayer) {
    let (lesson, step) = player.place();
    let current_lesson = use_current_lesson();
    current_lesson.set_next_step_chunks(chunks(&lesson, step_part(step + 1, lesson.steps.len())));
    effect(move |_| {
        if current_lesson.is_prefetched() && collection().is_none() {
            when_fetched(end::load_prefetcher, move |prefetch| prefetch(player));
        }
    });
}

/// Holds a change of step back until that step's code has arrived. Meanwhile, the current step stays playable.
#[derive(Clone, Copy)]
pub struct StepLoader {
    /// The latest request that is waiting, so pressing Next twice during a download advances only once.
    pending: StoredValue<Option<Navigation>>,
    /// Whether the wait has lasted long enough to be shown.
    pub is_slow: RwSignal<bool>,
}

impl StepLoader {
    pub fn new() -> StepLoader {
        StepLoader { pending: StoredValue::new(None), is_slow: RwSignal::new(false) }
    }

    /// Returns `true` if `navigation` has to wait for code. In that case, it's sent to `player` again later.
    pub fn postpone(self, player: LessonPlayer, navigation: &Navigation) -> bool {
        let (lesson, screen) = (player.lesson(), untrack(|| player.with(LessonRunner::screen)));
        let part = destination(navigation, screen, lesson.steps.len());
        if part.is_none() && !matches!(navigation, Navigation::Adopt(_)) {
            return false;
        }
        // After a deployment, the old chunks are gone, and only a reload helps.
        let failure = tr!("The step could not be loaded. Try again, or reload the page.");
        dismiss_notice(failure);
        let Some(part) = part.filter(|part| !is_loaded(&lesson, *part)) else {
            self.stop_waiting();
            return false;
        };
        let (navigation, pending) = (navigation.clone(), move || self.pending.try_get_value().flatten());
        self.pending.set_value(Some(navigation.clone()));
        set_timeout(move || self.is_slow.set(pending().is_some()), INDICATOR_DELAY);
        spawn_eager(Box::pin(async move {
            let result = fetch_code(&lesson, part).await;
            if pending().as_ref() == Some(&navigation) {
                self.stop_waiting();
                match result {
                    Ok(()) => player.send(navigation),
                    Err(_) => offer_retry(failure, move || player.send(navigation.clone())),
                }
            }
        }));
        true
    }

    fn stop_waiting(self) {
        self.pending.set_value(None);
        self.is_slow.set(false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn navigation_needs_only_the_step_that_it_leads_to() {
        for (navigation, from, part) in [
            (Navigation::Next, Screen::Step(0), Some(LessonPart::Step(1))),
            (Navigation::Next, Screen::Step(2), Some(LessonPart::Steps)),
            (Navigation::Back, Screen::Step(2), Some(LessonPart::Step(1))),
            (Navigation::Back, Screen::End, Some(LessonPart::Step(2))),
            (Navigation::GoTo(0), Screen::End, Some(LessonPart::Step(0))),
            (Navigation::Enter, Screen::Step(1), None),
        ] {
            assert_eq!(destination(&navigation, from, 3), part, "{navigation:?} from {from:?}");
        }
    }
}
