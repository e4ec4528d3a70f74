//! The learner's place in a lesson, to which the app returns after a crash, or a reload during a task.

use faultline_player::activity::TaskState;
use faultline_player::runner::{LessonRunner, Phase, Screen};
use faultline_player::{LessonProgress, Player, RunId};
use serde::{Deserialize, Serialize};

use crate::platform::visit::{self, Start};

const KEY: &str = "lesson";

/// The state of a lesson that a restart brings back.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Place {
    /// The screen, as the `step` URL parameter.
    screen: String,
    /// A copy of the progress, which isn't stored in homework, in previews or where storage is blocked.
    pub progress: Option<LessonProgress>,
    /// Whether the step's run has been watched. The progress doesn't record this.
    is_watched: bool,
    /// Whether the step's choice, slider or ordering has been solved. Nor does it record this.
    is_adjusted: bool,
    /// Whether the run on the stage came from a link.
    pub is_linked: bool,
    /// The keys of the moves in the current attempt.
    pub moves: Vec<String>,
}

impl Place {
    /// Records the player's place. A presentation has no `progress`, because its answers aren't the learner's.
    pub fn save(player: &Player, progress: Option<&LessonProgress>) {
        let (screen, phase) = (player.runner().screen(), player.runner().phase());
        let mut moves: Vec<String> =
            player.task().into_iter().flat_map(TaskState::moves_made).map(str::to_owned).collect();
        if player.task().and_then(TaskState::feedback).is_some() {
            // Repeating the mistake would count as another failed attempt.
            moves.pop();
        }
        let place = Place {
            screen: screen.to_parameter(),
            progress: progress.cloned(),
            is_watched: phase > Phase::Watch,
            is_adjusted: phase > Phase::Adjust,
            is_linked: matches!(player.run_id(), Some(RunId::Linked { .. })),
            moves,
        };
        visit::save(KEY, &place);
    }

    /// Makes the next reload start the step again.
    pub fn forget() {
        visit::save(KEY, &());
    }

    /// Returns the place at which the app crashed, or at which a reload interrupted a task. After a failed restart,
    /// that's the start of the step.
    pub fn recover() -> Option<Place> {
        Place::from_saved(visit::take(KEY))
    }

    /// Returns the screen of the place that [`Place::recover`] will return.
    pub fn recoverable_screen() -> Option<Screen> {
        Place::from_saved(visit::peek(KEY))?.screen()
    }

    fn from_saved(place: Option<Place>) -> Option<Place> {
        match (visit::start(), place) {
            // The stored progress may be newer than the copy, or may have been cleared.
            (Start::Normal, place) => {
                place.filter(|place| !place.moves.is_empty()).map(|place| Place { progress: None, ..place })
            }
            (Start::Restart, place) => place,
            (Start::Fresh, place) => {
                place.map(|Place { screen, progress, .. }| Place { screen, progress, ..Place::default() })
            }
        }
    }

    pub fn screen(&self) -> Option<Screen> {
        Screen::from_parameter(&self.screen)
    }

    /// Completes the phases of the runner's step that the learner had completed.
    pub fn finish_phases(&self, runner: &mut LessonRunner) {
        if self.is_watched {
            runner.finish(if self.is_adjusted { Phase::Adjust } else { Phase::Watch });
        }
    }
}
