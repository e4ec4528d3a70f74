//! A digest of how a puzzle's system responds to the moves and faults that the puzzle allows.
//!
//! Searching a whole task can take seconds, so this plays a fixed sample. Random moves alone would rarely reach the
//! flaw that a puzzle is about, so they start from each position along its known attacks.

use std::hash::{Hash, Hasher};

use faultline_course::{DesignTask, Lesson};
use faultline_model::{Purpose, Rng, StableHasher};

use super::search::{Position, Task};
use crate::moves::move_keys;
use crate::prepare::prepare_setup;

const WALKS: Purpose = Purpose::new("walks of a puzzle's digest");
/// The most moves in one random walk.
const WALK_MOVES: usize = 16;

/// Hashes the legal moves, the events and the verdict at each position of the sample. The result is the same on every
/// platform. The puzzle's protocol must have been fetched. Returns `None` if it isn't a puzzle, or if its setup fails.
pub fn behavior_digest(puzzle: &Lesson) -> Option<u64> {
    let mut sample = Sample { hasher: StableHasher::new(), rng: Rng::new(0, WALKS, 0, 0) };
    match puzzle.defense() {
        Some(design) => sample.add_defense(puzzle, design)?,
        None => sample.add_attack(puzzle)?,
    }
    Some(sample.hasher.finish())
}

struct Sample {
    hasher: StableHasher,
    rng: Rng,
}

impl Sample {
    /// Adds the solution, every way to leave it, and each variant.
    fn add_attack(&mut self, puzzle: &Lesson) -> Option<()> {
        let task = Task::new(puzzle, 0, None)?;
        for position in self.follow(&task, &puzzle.steps[0].goals[0].solution) {
            for next in task.moves(&position).into_iter().filter_map(|it| task.after(&position, it)) {
                self.walk(&task, next);
            }
        }
        for variant in &puzzle.puzzle.as_ref()?.variants {
            let start = self.follow(&task, &variant.opening).pop()?;
            self.walk(&task, start);
        }
        Some(())
    }

    /// Adds each design's stored attacks, and a walk against each aim.
    fn add_defense(&mut self, puzzle: &Lesson, design: &DesignTask) -> Option<()> {
        for picks in design.designs() {
            let timeline = prepare_setup(puzzle, 0, &design.settings(&picks)).ok()?.timeline;
            let against =
                |aim| Task::starting_at(&timeline, design.rules_against(aim), &design.aims[aim].predicate);
            let tasks: Vec<Task> = (0..design.aims.len()).map(against).collect();
            for (aim, attack) in design.verdict(&picks).iter().flat_map(|it| it.attacks_by_aim()) {
                self.follow(tasks.get(aim)?, attack);
            }
            tasks.iter().for_each(|task| self.walk(task, task.start.fork()));
        }
        Some(())
    }

    /// Plays `moves`, one per line, for as long as they're possible. Returns every position, including the start.
    fn follow(&mut self, task: &Task, moves: &str) -> Vec<Position> {
        let mut keys = move_keys(moves).into_iter();
        let play_next = |position: &Position| Some(task.play(position, keys.next()?)?.0);
        let positions = std::iter::successors(Some(task.start.fork()), play_next);
        positions.inspect(|position| self.add(task, position)).collect()
    }

    fn walk(&mut self, task: &Task, mut position: Position) {
        for _ in 0..WALK_MOVES {
            self.add(task, &position);
            let moves = task.moves(&position);
            if position.is_won || moves.is_empty() {
                return;
            }
            let chosen = moves[self.rng.between(0, moves.len() as u64 - 1) as usize];
            let Some(next) = task.after(&position, chosen) else { return };
            position = next;
        }
    }

    fn add(&mut self, task: &Task, position: &Position) {
        (position.world.digest(), position.is_won).hash(&mut self.hasher);
        // An answer refers to its moves by name.
        for legal in task.moves(position) {
            task.rules.key(&*position.world, legal).hash(&mut self.hasher);
        }
    }
}
