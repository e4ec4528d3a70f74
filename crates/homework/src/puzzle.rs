//! A student's own variant of a puzzle, and the replay or the search that grades it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use faultline_course::{DesignTask, Lesson, Settings};
use faultline_i18n::{tr, trn};
use faultline_player::moves::{move_keys, move_label, replay_move};
use faultline_player::prepare::prepare_setup;
use faultline_player::task::{Gremlin, MAX_POSITIONS, Referee, Ruling, behavior_digest};
use faultline_sim::link::MAX_LINK_BYTES;

use crate::{Answer, Fingerprint, Hints, Item, Mark, Outcome, Review, StudentId, stable_hash};

/// One in this many variants is for assignments with hints. Those need fewer, since a hint gives the moves away anyway.
const HINTED_VARIANT_STRIDE: usize = 3;

/// A move that a student made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlayedMove {
    /// The move in words.
    pub label: String,
    /// The cursor position after the move.
    pub end: u32,
}

/// Returns a student's variant of `puzzle`, without the repair. If it has no variants, everyone starts alike.
///
/// Assignments with and without hints have no variant in common, so no edited link shows hints for a position that is
/// graded without them. Nothing else about the assignment matters, so a teacher can add an item without invalidating
/// any work.
pub fn student_puzzle(puzzle: &Lesson, student: &StudentId, hints: Hints) -> Lesson {
    let count = puzzle.puzzle.as_ref().map_or(0, |it| it.variants.len());
    let is_eligible = |index: &usize| index.is_multiple_of(HINTED_VARIANT_STRIDE) == (hints == Hints::On);
    let eligible: Vec<usize> = (0..count).filter(is_eligible).collect();
    let choice = stable_hash([student.as_str(), &puzzle.slug]).checked_rem(eligible.len() as u64);
    let variant = choice.and_then(|choice| puzzle.variant(eligible[choice as usize]));
    let mut own = variant.unwrap_or_else(|| puzzle.clone());
    own.steps.truncate(1);
    if let Some(puzzle) = &mut own.puzzle {
        puzzle.is_homework = true;
    }
    own
}

/// Grades the answers to one puzzle. A design is searched only once, however many students hand it in.
#[derive(Debug)]
pub struct PuzzleGrader {
    puzzle: Lesson,
    design_marks: RefCell<BTreeMap<Vec<usize>, Option<Mark>>>,
}

impl PuzzleGrader {
    /// Takes a puzzle with all of its variants. Its protocol must have been fetched.
    pub fn new(puzzle: Lesson) -> PuzzleGrader {
        PuzzleGrader { puzzle, design_marks: RefCell::default() }
    }

    /// Returns the puzzle.
    pub fn puzzle(&self) -> &Lesson {
        &self.puzzle
    }

    /// Returns the fingerprint of the puzzle: its starting positions, the moves that it allows, its goal, and its
    /// [behavior](behavior_digest) under those moves. This plays a few thousand of them.
    ///
    /// # Errors
    ///
    /// Fails with a clause if the puzzle can't be set up.
    pub fn fingerprint(&self) -> Result<Fingerprint, String> {
        let puzzle = &self.puzzle;
        let behavior = behavior_digest(puzzle).ok_or_else(setup_error)?;
        let (step, scenario) = (&puzzle.steps[0], puzzle.scenario(&puzzle.settings_at(0)));
        let variants = puzzle.puzzle.iter().flat_map(|it| &it.variants);
        let openings: Vec<_> = variants.map(|variant| move_keys(&variant.opening)).collect();
        let rules = step.turn_rules().map(|rules| (rules.without_wording(), rules.flush));
        let goal = step.goals.first().map(|goal| &goal.predicate);
        let defense = puzzle.defense().map(|it| (&it.checksum, Vec::from_iter(it.survivors())));
        Ok(Fingerprint::of(&(scenario, openings, HINTED_VARIANT_STRIDE, rules, goal, defense, behavior)))
    }

    /// Records a student's winning moves.
    pub fn answer(&self, student: &StudentId, hints: Hints, moves: Vec<String>) -> Answer {
        let mut answer = Answer { hints, ..Answer::from_moves(student, &self.puzzle, moves) };
        if !answer.language.is_empty() {
            let referee = Referee::new(&student_puzzle(&self.puzzle, student, hints));
            answer.choices = referee.and_then(|it| it.encode(answer.moves.iter().map(String::as_str)));
        }
        answer
    }

    /// Returns the answer with the names that its moves have now, if its [choices](Answer::choices) are a win.
    fn with_current_names(&self, student: &StudentId, answer: &Answer) -> Option<Answer> {
        let choices = answer.choices.as_ref()?;
        let moves = Referee::new(&student_puzzle(&self.puzzle, student, answer.hints))?.decode(choices)?;
        Some(Answer { moves, ..answer.clone() })
    }

    /// Grades an untrusted answer to the student's variant, which must be in the puzzle's language. A defense can take
    /// seconds, so a page should grade it in a worker.
    pub fn grade(&self, item: &Item, student: &StudentId, answer: &Answer) -> Mark {
        let renamed = self.with_current_names(student, answer);
        let answer = renamed.as_ref().unwrap_or(answer);
        let mark = match self.puzzle.defense() {
            _ if !answer.is_by(student) => return reject_copy(item, student, answer),
            Some(design) => self.grade_defense(design, &answer.moves),
            None => grade_attack(&student_puzzle(&self.puzzle, student, answer.hints), &answer.moves),
        };
        let Some(mark) = mark else {
            return Mark::ungraded(&setup_error());
        };
        Mark { link: review_link(item, student, answer), ..mark }
    }

    /// Grades the design with these `values`. Returns `None` if the setup fails.
    fn grade_defense(&self, design: &DesignTask, values: &[String]) -> Option<Mark> {
        let Some(picks) = design.find(values) else {
            return Some(Mark::new(Outcome::Rejected, tr!("The puzzle doesn’t offer this design.")));
        };
        let mut marks = self.design_marks.borrow_mut();
        marks.entry(picks).or_insert_with_key(|picks| search_design(&self.puzzle, design, picks)).clone()
    }
}

/// Returns the mark for an answer that has another student's tag. A teacher may want to see it all the same.
pub(crate) fn reject_copy(item: &Item, student: &StudentId, answer: &Answer) -> Mark {
    let mark = Mark::new(Outcome::Rejected, tr!("The answer was saved under another ID."));
    Mark { link: review_link(item, student, answer), ..mark }
}

fn review_link(item: &Item, student: &StudentId, answer: &Answer) -> Option<String> {
    let link = Review { student: student.clone(), item: item.clone(), answer: answer.clone() }.to_link();
    (link.len() <= MAX_LINK_BYTES).then_some(link)
}

fn setup_error() -> &'static str {
    tr!("the puzzle’s starting position can’t be set up")
}

/// Replays `moves`. Returns `None` if the setup fails.
fn grade_attack(variant: &Lesson, moves: &[String]) -> Option<Mark> {
    Some(match Referee::new(variant)?.judge(moves.iter().map(String::as_str)) {
        Ruling::Won(count) => {
            Mark::new(Outcome::Solved, trn!("Solved in {n} move.", "Solved in {n} moves.", count))
        }
        Ruling::NotWon => Mark::new(Outcome::Unsolved, tr!("The run doesn’t reach the goal.")),
        Ruling::Illegal(index) => Mark::new(
            Outcome::Rejected,
            tr!("Move {number} isn’t possible in this student’s variant.", number = index + 1),
        ),
    })
}

/// Searches a design for an attack, ignoring the stored verdicts. Returns `None` if the setup fails.
fn search_design(puzzle: &Lesson, design: &DesignTask, picks: &[usize]) -> Option<Mark> {
    let verdict = Gremlin::new(puzzle, 0)?.find_attack(puzzle, picks, MAX_POSITIONS).ok()?;
    let Some(verdict) = verdict.filter(|it| !it.is_unproven) else {
        return Some(Mark::ungraded(&tr!("the gremlin has too many attacks to try")));
    };
    Some(match verdict.broken {
        None => Mark::new(Outcome::Solved, tr!("The design survives.")),
        Some(index) => {
            let aim = &design.aims[index].text;
            Mark::new(Outcome::Unsolved, tr!("The gremlin breaks “{aim}”."))
        }
    })
}

/// Describes the moves that count in an untrusted answer: those up to the win, or before the first impossible one.
/// `variant` is the result of [`student_puzzle`]. Returns `None` for a defense puzzle.
pub fn played_moves(variant: &Lesson, answer: &Answer) -> Option<Vec<PlayedMove>> {
    let count = match Referee::new(variant)?.judge(answer.moves.iter().map(String::as_str)) {
        Ruling::Won(count) | Ruling::Illegal(count) => count,
        Ruling::NotWon => answer.moves.len(),
    };
    let rules = variant.steps.first()?.task.as_ref()?;
    let (mut timeline, mut made) = (prepare_setup(variant, 0, &Settings::default()).ok()?.timeline, vec![]);
    let mut play = |key: &str| {
        let label = move_label(variant, 0, &timeline, key).unwrap_or_else(|| key.to_owned());
        replay_move(&mut timeline, rules, &mut made, key)
            .then(|| PlayedMove { label, end: timeline.cursor() })
    };
    for key in move_keys(variant.opening(0)) {
        play(key)?;
    }
    answer.moves.iter().take(count).map(|key| play(key)).collect()
}
