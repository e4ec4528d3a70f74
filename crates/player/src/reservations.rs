//! Reserves room on the stage for all of a step's runs in advance, so that nothing moves while they play.

use faultline_course::{Lesson, Note, Step};
use faultline_model::Cast;
use faultline_scene::{Banner, Handle, Overlay, Requirements, describe};
use faultline_sim::{AnyWorld, Timeline};

use crate::Watcher;
use crate::chunks::{DIALS, PLAYGROUND, TASKS};
use crate::prepare::{PreparedRun, alternative_runs};
use crate::staging::{banner, place_notes};

/// The number of events after which no further run of a step is rehearsed in advance. Those runs reserve
/// their room when they're loaded.
const MAX_REHEARSED_EVENTS: u32 = 6_000;
/// The length of the longest run that is followed event by event. Longer runs are sampled.
const MAX_FOLLOWED_EVENTS: u32 = 200;

/// The room that each rehearsed step needs.
#[derive(Default)]
pub(crate) struct Reservations {
    /// The requirements by step index and cast.
    entries: Vec<(usize, Cast, Requirements)>,
    /// Whether to skip the rehearsals, which take most of the time of a check that never lays out the stage.
    pub is_disabled: bool,
}

impl Reservations {
    fn position(&self, step: usize, cast: &Cast) -> Option<usize> {
        self.entries.iter().position(|(other_step, other_cast, _)| *other_step == step && other_cast == cast)
    }

    pub fn get(&self, step: usize, cast: &Cast) -> Requirements {
        self.position(step, cast).map(|position| self.entries[position].2.clone()).unwrap_or_default()
    }

    pub fn clear(&mut self) {
        self.entries.clear();
    }

    /// Reserves room for a run that is about to be loaded and, the first time, for the step's other runs.
    pub fn reserve(&mut self, lesson: &Lesson, index: usize, timeline: &mut Timeline, notes: &[Note]) {
        if self.is_disabled {
            return;
        }
        let is_new = self.entries.iter().all(|(step, ..)| *step != index);
        self.include(lesson, index, timeline, notes);
        let mut event_count = timeline.len();
        let mut runs = alternative_runs(lesson, index).flatten();
        while is_new
            && event_count <= MAX_REHEARSED_EVENTS
            && let Some(PreparedRun { mut timeline, notes, .. }) = runs.next()
        {
            event_count += timeline.len();
            self.include(lesson, index, &mut timeline, &notes);
        }
    }

    /// Grows the requirements of the run's cast to fit the run from its cursor on, and restores the cursor.
    fn include(&mut self, lesson: &Lesson, index: usize, timeline: &mut Timeline, notes: &[Note]) {
        let (step, labels, casting) =
            (&lesson.steps[index], lesson.labels_at(index), lesson.casting_at(index));
        let cast = timeline.world().cast().clone();
        let position = self.position(index, &cast).unwrap_or_else(|| {
            self.entries.push((index, cast.clone(), Requirements::default()));
            self.entries.len() - 1
        });
        let requirements = &mut self.entries[position].2;
        let mut include = |world: &dyn AnyWorld, overlays: &[Overlay]| {
            let mut view = world.stage_view();
            labels.apply(&mut view);
            for overlay in overlays {
                requirements.include(&describe(&view, Some(world), &casting, overlay));
            }
        };

        let (start, end) = (timeline.cursor(), timeline.len());
        // The longer strides match the timeline's checkpoints, so that seeking replays nothing.
        let stride = match end - start {
            0..=MAX_FOLLOWED_EVENTS => 1,
            201..=1_024 => 16,
            1_025..=16_384 => 512,
            _ => 8_192,
        };
        let mut watcher = (stride == 1 && !notes.is_empty()).then(|| Watcher::new(notes, &[], timeline));
        loop {
            let active = watcher.as_ref().map_or(&[][..], Watcher::active_notes);
            let overlay = Overlay {
                notes: place_notes(notes, active, &cast),
                handles: possible_handles(step, timeline.world()),
                banner: Some(Banner::default()),
                paused: step.turn_rules().is_some(),
                ..Overlay::default()
            };
            include(timeline.world(), &[overlay]);
            if timeline.cursor() >= end {
                break;
            }
            timeline.seek((timeline.cursor() / stride + 1) * stride);
            watcher.iter_mut().for_each(|watcher| _ = watcher.observe(timeline));
        }
        // The learner's own run can trigger any note or banner.
        let mut overlays = vec![];
        for note in 0..notes.len() {
            overlays.push(Overlay { notes: place_notes(notes, &[note], &cast), ..Overlay::default() });
        }
        for rule in &step.outcome {
            overlays
                .push(Overlay { banner: Some(banner(rule, timeline.world(), true)), ..Overlay::default() });
        }
        include(timeline.world(), &overlays);
        timeline.seek(start);
    }
}

/// Returns the handles that `world` would have in the step with its whole budget left.
fn possible_handles(step: &Step, world: &dyn AnyWorld) -> Vec<Handle> {
    let handles = match step {
        Step { task: Some(rules), .. } => TASKS.get().map(|code| (code.possible_handles)(rules, world)),
        Step { playground: Some(it), .. } => {
            PLAYGROUND.get().map(|code| (code.possible_handles)(&it.rules, world))
        }
        Step { dial: Some(dial), .. } => {
            DIALS.get().map(|code| Vec::from_iter((code.clock_handle)(dial, world, 0)))
        }
        _ => Ok(vec![]),
    };
    handles.unwrap_or_default()
}
