//! Replays untrusted moves in a puzzle, from a homework file or a shared link.

use faultline_course::Lesson;

use super::search::{Position, Task};

/// The result of replaying an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ruling {
    /// The goal is met after this many moves. Any further moves are ignored.
    Won(usize),
    /// Every move is legal, but the goal isn't met.
    NotWon,
    /// The move with this index isn't possible within the rules and the budget.
    Illegal(usize),
}

/// A puzzle's starting position, from which any number of attempts can be replayed. It never searches.
pub struct Referee {
    task: Task,
    start: Position,
}

impl Referee {
    /// The most moves in an attempt, which bounds the time that a hostile one can take.
    pub const MAX_MOVES: usize = 200;

    /// Sets up the task in a puzzle's first step, and plays its opening. The puzzle's protocol must have been fetched.
    /// Returns `None` if there is no such task, or if its setup fails.
    pub fn new(puzzle: &Lesson) -> Option<Referee> {
        let task = Task::new(puzzle, 0, None)?;
        Some(Referee { start: task.position_after(puzzle.opening(0))?, task })
    }

    /// Replays moves that are named as in a goal's `solution`.
    pub fn judge<'m>(&self, moves: impl IntoIterator<Item = &'m str>) -> Ruling {
        self.replay(moves, &mut vec![])
    }

    fn replay<'m>(&self, moves: impl IntoIterator<Item = &'m str>, choices: &mut Vec<usize>) -> Ruling {
        let mut position = self.start.fork();
        for (index, key) in moves.into_iter().enumerate() {
            let next = self.task.play(&position, key).filter(|_| index < Referee::MAX_MOVES);
            let Some((next, choice)) = next else { return Ruling::Illegal(index) };
            choices.push(choice);
            if next.is_won {
                return Ruling::Won(index + 1);
            }
            position = next;
        }
        Ruling::NotWon
    }

    /// Encodes a win for a link, or returns `None` if the moves don't win. Each move becomes its index among the legal
    /// ones, which gives nothing away and means the same in every language.
    pub fn encode<'m>(&self, moves: impl IntoIterator<Item = &'m str>) -> Option<String> {
        let mut choices = vec![];
        let is_won = matches!(self.replay(moves, &mut choices), Ruling::Won(_));
        is_won.then(|| choices.iter().map(usize::to_string).collect::<Vec<_>>().join("-"))
    }

    /// Returns the names of the moves in the result of [`Referee::encode`], or `None` if they aren't a win.
    pub fn decode(&self, code: &str) -> Option<Vec<String>> {
        let (mut position, mut keys) = (self.start.fork(), vec![]);
        for choice in code.split('-').take(Referee::MAX_MOVES) {
            let chosen = *self.task.moves(&position).get(choice.parse::<usize>().ok()?)?;
            keys.push(self.task.rules.key(&*position.world, chosen));
            position = self.task.after(&position, chosen)?;
            if position.is_won {
                return Some(keys);
            }
        }
        None
    }
}
