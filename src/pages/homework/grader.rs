//! Works through a gradebook's tasks in web workers, one at a time.

use std::collections::VecDeque;

use faultline_chunk::chunk;
use faultline_homework::{Gradebook, Item, Mark, Task, load_exercise, mark_exercise, needs_starter_report};
use faultline_lab::exercise::Exercise;
use faultline_lab::judge::Report;
use js_sys::Date;

use crate::platform::lab::store_assigned_exercise;
use crate::platform::worker::{LabError, LabWorker, PuzzleWorker, WorkerTask, start_fingerprinting};
use crate::ui::*;

/// The shortest interval between updates of a large table, whose rendering would otherwise delay the grading.
const REFRESH_INTERVAL_MS: f64 = 1_000.0;
/// The number of tasks up to which every mark is shown at once.
const SMALL_BATCH: usize = 30;

/// A gradebook that is being filled in.
#[derive(Clone, Copy)]
pub struct Grader {
    pub book: RwSignal<Gradebook>,
    /// The number of finished tasks and the total, or `None` while idle.
    pub progress: RwSignal<Option<(usize, usize)>>,
    /// The remaining tasks, starting with the one in progress.
    queue: StoredValue<VecDeque<Task>>,
    /// Increases with every cancellation, so that a download that finishes afterward starts nothing.
    generation: StoredValue<u32>,
    refreshed_at_ms: StoredValue<f64>,
    fingerprinting: StoredValue<Option<WorkerTask>>,
    puzzles: StoredValue<Option<PuzzleWorker>>,
    lab: LabWorker,
}

impl Grader {
    pub fn new() -> Grader {
        Grader {
            book: RwSignal::new(Gradebook::default()),
            progress: RwSignal::new(None),
            queue: StoredValue::new(VecDeque::new()),
            generation: StoredValue::new(0),
            refreshed_at_ms: StoredValue::new(0.0),
            fingerprinting: StoredValue::new(None),
            puzzles: StoredValue::new(None),
            lab: LabWorker::new(),
        }
    }

    /// Changes the gradebook, then fingerprints its items and grades every answer that has no verdict yet.
    pub fn update(self, change: impl FnOnce(&mut Gradebook)) {
        self.cancel();
        self.book.update(change);
        let sources = self.book.with_untracked(Gradebook::missing_fingerprints);
        if sources.is_empty() {
            return self.start_tasks();
        }
        self.progress.set(Some((0, sources.len())));
        self.fingerprinting.set_value(Some(start_fingerprinting(sources, move |fingerprints| {
            self.book.update(|book| book.record_fingerprints(fingerprints));
            self.start_tasks();
        })));
    }

    /// Returns `true` until the items' fingerprints are known, or have failed to load. Reactive.
    pub fn is_fingerprinting(self) -> bool {
        self.progress.with(Option::is_some) && self.fingerprinting.with_value(Option::is_some)
    }

    fn start_tasks(self) {
        self.fingerprinting.set_value(None);
        let mut tasks = self.book.with_untracked(Gradebook::tasks);
        // Most puzzles take milliseconds and the others seconds, so this order fills most of the table first.
        tasks.sort_by_key(|task| !task.item.is_puzzle());
        self.progress.set(Some((0, tasks.len())));
        self.queue.set_value(tasks.into());
        self.start_next();
    }

    /// Stops the workers and keeps the marks so far.
    pub fn cancel(self) {
        self.generation.update_value(|generation| *generation += 1);
        self.queue.set_value(VecDeque::new());
        self.fingerprinting.set_value(None);
        self.puzzles.set_value(None);
        self.lab.cancel();
        self.progress.set(None);
        // The latest marks may not have been shown yet.
        self.book.update(|_| {});
    }

    fn start_next(self) {
        let Some(task) = self.queue.with_value(|queue| queue.front().cloned()) else { return self.cancel() };
        let generation = self.generation.get_value();
        if task.item.is_exercise() {
            leptos::task::spawn_local(async move {
                if let Err(error) = start_exercise(self, task, generation).await {
                    self.finish(generation, Mark::ungraded(&error));
                }
            });
        } else if !self.puzzles.with_value(|worker| worker.as_ref().is_some_and(|it| it.grade_next(&task))) {
            let on_done = move |result: Result<Mark, String>| {
                if result.is_err() {
                    self.puzzles.set_value(None);
                }
                self.finish(generation, result.unwrap_or_else(|reason| Mark::ungraded(&reason)));
            };
            self.puzzles.set_value(Some(PuzzleWorker::start(&task, on_done)));
        }
    }

    /// Records the mark of the task in progress, unless that has been canceled.
    fn finish(self, generation: u32, mark: Mark) {
        let task = self
            .queue
            .try_update_value(|queue| queue.pop_front_if(|_| generation == self.generation.get_value()));
        let (Some(Some(task)), Some((done, total))) = (task, self.progress.get_untracked()) else { return };
        let is_due =
            total <= SMALL_BATCH || Date::now() - self.refreshed_at_ms.get_value() > REFRESH_INTERVAL_MS;
        if is_due {
            self.refreshed_at_ms.set_value(Date::now());
        }
        self.book.maybe_update(|book| {
            book.record(&task, mark);
            is_due
        });
        // Moving the progress bar also lays out the table again, which takes longer than grading a puzzle.
        self.progress.maybe_update(|progress| {
            *progress = Some((done + 1, total));
            is_due
        });
        self.start_next();
    }

    fn judge(self, task: Task, generation: u32) {
        let exercise = match load_exercise(&task.source()) {
            Ok(exercise) => exercise,
            Err(reason) => return self.finish(generation, Mark::ungraded(&reason)),
        };
        if let (Item::OwnExercise(slug), Some(file)) = (&task.item, &task.file) {
            // The mark's link opens the exercise from storage. Grading works without it.
            store_assigned_exercise(slug, file);
        }
        let (judged, code, variant) =
            (exercise.clone(), task.answer.code.clone(), task.student.lab_variant());
        let on_done = move |result| {
            let mark = match result {
                Ok(report) if needs_starter_report(&report) => {
                    let (exercise, task) = (judged.clone(), task.clone());
                    // The worker that has just answered must be gone before the next one starts.
                    return leptos::task::spawn_local(async move {
                        self.judge_starter(exercise, task, report, generation);
                    });
                }
                Ok(report) => mark_exercise(&judged, &task, &report, None),
                Err(LabError::Code(error)) => Mark::ungraded(&error.message),
                Err(LabError::Other(reason)) => Mark::ungraded(&reason),
            };
            self.finish(generation, mark);
        };
        self.lab.judge(exercise, code, variant, |_, _| {}, on_done);
    }

    /// Finds out which stages the starter code passes, and then marks the student's `report`.
    fn judge_starter(self, exercise: Exercise, task: Task, report: Report, generation: u32) {
        if self.generation.get_value() != generation {
            return;
        }
        let (judged, code, variant) = (exercise.clone(), exercise.starter.clone(), report.variant);
        let on_done = move |result| {
            let mark = match result {
                Ok(starter) => mark_exercise(&judged, &task, &report, Some(&starter)),
                Err(LabError::Code(error)) => Mark::ungraded(&error.message),
                Err(LabError::Other(reason)) => Mark::ungraded(&reason),
            };
            self.finish(generation, mark);
        };
        self.lab.judge(exercise, code, variant, |_, _| {}, on_done);
    }
}

chunk! {
    lab: fn start_exercise(grader: Grader, task: Task, generation: u32) {
        if grader.generation.get_value() == generation {
            grader.judge(task, generation);
        }
    }
}
