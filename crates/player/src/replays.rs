//! The chunk with the code that replays attacks, on a repair or a design, and the runs behind a quiz.
//!
//! No lesson opens with those, so they stay out of its first download. The rest of the player must call this code through
//! [`replays`], because a single direct call would move it back.

use std::sync::OnceLock;

use faultline_chunk::{FetchError, chunk, now_or_never};
use faultline_course::runs::PrepareError;
use faultline_course::{Lesson, LessonPart, Step};
use faultline_scene::Overlay;
use faultline_sim::Timeline;

use crate::activity::{DesignState, RepairState};
use crate::context::Context;
use crate::prepare::PreparedRun;
use crate::task::{Replay, replay_attack};
use crate::{DesignInput, Input, Result, attack, question};

/// Runs that are prepared one at a time.
type Runs<'l> = Box<dyn Iterator<Item = Result<PreparedRun>> + 'l>;

/// The chunk's entry points.
pub(crate) struct Replays {
    pub design: DesignCode,
    pub repair: RepairCode,
    pub quiz: QuizCode,
}

pub(crate) struct DesignCode {
    pub enter: fn(&mut DesignState, &mut Context) -> Result,
    pub adopt: fn(&mut DesignState, &mut Context, &Timeline) -> bool,
    pub demonstrate: fn(&mut DesignState, bool, &mut Context),
    pub update: fn(&mut DesignState, DesignInput, &mut Context) -> Result,
    pub hint: fn(&mut DesignState, &mut Context),
    pub on_finish: fn(&mut DesignState, &mut Context, &Timeline),
    pub annotate: fn(&DesignState, &mut Overlay, &Context, &Timeline),
    pub stored_runs: fn(&Lesson, usize) -> Runs<'_>,
}

pub(crate) struct RepairCode {
    pub enter: fn(&mut RepairState, &mut Context) -> Result,
    pub load: fn(&mut RepairState, usize, &mut Context) -> Result,
    pub update: fn(&mut RepairState, Input, &mut Context, &Timeline) -> Result,
    pub judge: fn(&mut RepairState, usize, &mut Context) -> Result,
    pub replay_attack: fn(&Lesson, usize, usize, &str) -> Result<Replay>,
}

pub(crate) struct QuizCode {
    pub answer: fn(&mut Context, usize, usize) -> Result,
    pub show_run: fn(&mut Context, usize) -> Result,
}

const ENTRY_POINTS: Replays = Replays {
    design: DesignCode {
        enter: DesignState::enter,
        adopt: DesignState::adopt,
        demonstrate: DesignState::demonstrate,
        update: DesignState::update,
        hint: DesignState::hint,
        on_finish: DesignState::on_finish,
        annotate: DesignState::annotate,
        stored_runs: |lesson, step| Box::new(attack::stored_runs(lesson, step)),
    },
    repair: RepairCode {
        enter: RepairState::enter,
        load: RepairState::load,
        update: RepairState::update,
        judge: RepairState::judge,
        replay_attack,
    },
    quiz: QuizCode { answer: question::answer_quiz, show_run: question::show_quiz_run },
};

chunk! { replays: fn load_replays() -> &'static Replays { &ENTRY_POINTS } }

static LOADED: OnceLock<&'static Replays> = OnceLock::new();

/// Returns `true` if playing a part of a lesson takes [`fetch_replays`].
pub fn needs_replays(lesson: &Lesson, part: LessonPart) -> bool {
    let replays_attacks =
        |step: &Step| step.design.is_some() || step.dial.as_ref().is_some_and(|dial| dial.repairs.is_some());
    match part {
        LessonPart::FirstStep => lesson.steps.first().is_some_and(replays_attacks),
        LessonPart::Steps => lesson.steps.iter().any(replays_attacks),
        LessonPart::All => true,
    }
}

/// Loads the code for repairs, designs and the quiz. In a split build, they report an error until this succeeds.
///
/// # Errors
///
/// Fails if the chunk can't be downloaded.
pub async fn fetch_replays() -> Result<(), FetchError> {
    let replays = load_replays().await?;
    LOADED.get_or_init(|| replays);
    Ok(())
}

/// Returns the chunk's entry points. Fails if it hasn't been fetched.
pub(crate) fn replays() -> Result<&'static Replays> {
    if LOADED.get().is_none() {
        // A build that isn't split has nothing to wait for.
        _ = now_or_never(fetch_replays());
    }
    LOADED.get().copied().ok_or_else(|| PrepareError::Script(FetchError.to_string()))
}
