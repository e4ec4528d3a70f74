//! A student's own version of a challenge, and the replay that grades it.

use faultline_catalog as catalog;
use faultline_i18n::{tr, trn};
use faultline_lessons::player::{move_label, replay_move};
use faultline_lessons::runner::{Watcher, prepare_setup};
use faultline_lessons::{Lesson, Rules, Settings, Step};
use faultline_sim::{Action, Intervention, Run, Timeline, link};

use crate::{Answer, Item, Mark, Outcome, Review, StudentId, stable_hash};

/// The number of seeds to try for a student. The tests check that about one in eight works, or more.
const MAX_SEEDS: u32 = 256;
/// Limits on what a student adds to the setup, which bound the time that a hostile file can take.
const MAX_EVENTS: u32 = 50_000;
const MAX_INTERVENTIONS: usize = 1_000;
const MAX_MOVES: usize = 200;

/// The reason a student can't be given a challenge. The message is a clause.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VariantError {
    /// The lesson has no challenge with this goal.
    #[error("{}", tr!("this version of Faultline has no such challenge"))]
    UnknownGoal,
    /// The lesson's solution fails for every seed, most recently for this reason.
    #[error("{}", tr!("the challenge has no solvable variant ({reason})", reason = .0))]
    Unsolvable(String),
}

/// A challenge with a seed that is derived from a student's ID, and for which the lesson's solution works.
#[derive(Clone, Debug)]
pub struct Variant {
    /// A lesson whose only step is the challenge.
    lesson: Lesson,
    rules: Rules,
    student: StudentId,
    seeds_tried: u32,
}

/// Something that a student did in their run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlayedMove {
    /// The move in words, or else the narration of the intervention.
    pub label: String,
    /// The cursor position after the move.
    pub end: u32,
}

/// Grades a student's answer to the challenge of `lesson` that has this goal. The lesson must be in the answer's
/// language.
pub fn grade_challenge(lesson: &Lesson, goal: &str, student: &StudentId, answer: &Answer) -> Mark {
    match Variant::new(lesson, goal, student) {
        Ok(variant) => variant.grade(answer),
        Err(error) => Mark::ungraded(&error),
    }
}

impl Variant {
    /// Derives a student's variant. The lesson's protocols must have been fetched.
    ///
    /// The result doesn't depend on the assignment, so a teacher can add an item without invalidating any work.
    ///
    /// # Errors
    ///
    /// Fails if the challenge doesn't exist, or if its solution works for none of the student's seeds.
    pub fn new(lesson: &Lesson, goal: &str, student: &StudentId) -> Result<Variant, VariantError> {
        let mut variant = Variant::isolate(lesson, goal, student).ok_or(VariantError::UnknownGoal)?;
        let mut failure = String::new();
        while variant.seeds_tried < MAX_SEEDS {
            let attempt = variant.seeds_tried.to_string();
            // 48 bits make collisions unlikely, and fit into a JavaScript number.
            let seed = stable_hash([student.as_str(), &lesson.slug, goal, &attempt]) >> 16;
            variant.lesson.steps[0].stage.get_or_insert_default().settings.seed = Some(seed);
            variant.seeds_tried += 1;
            match variant.check_seed() {
                Ok(()) => return Ok(variant),
                Err(reason) => failure = reason,
            }
        }
        Err(VariantError::Unsolvable(failure))
    }

    /// Cuts a lesson down to one challenge, without the runs that were scripted for the lesson's own seed.
    fn isolate(lesson: &Lesson, goal: &str, student: &StudentId) -> Option<Variant> {
        let (source_step, step, goal) = lesson.assignable_goals().find(|(_, _, other)| other.id == goal)?;
        let rules = step.task.clone()?;
        let step = Step {
            stage: lesson.stage_at(source_step).map(|(_, stage)| stage.clone()),
            goals: vec![goal.clone()],
            follow_ups: vec![],
            contrast: None,
            ..step.clone()
        };
        let lesson =
            Lesson { steps: vec![step], knobs: vec![], quiz: vec![], experiments: vec![], ..lesson.clone() };
        Some(Variant { lesson, rules, student: student.clone(), seeds_tried: 0 })
    }

    /// Returns a lesson whose only step is this variant, for the lesson player.
    pub fn lesson(&self) -> &Lesson {
        &self.lesson
    }

    /// Returns the number of seeds that were tried until the solution worked, including the last.
    pub fn seeds_tried(&self) -> u32 {
        self.seeds_tried
    }

    fn step(&self) -> &Step {
        &self.lesson.steps[0]
    }

    /// Runs the setup, up to the point where the student takes over.
    fn setup(&self) -> Result<Timeline, String> {
        let run = prepare_setup(&self.lesson, 0, &Settings::default());
        run.map(|run| run.timeline).map_err(|error| error.to_string())
    }

    /// Plays an attempt that is written like a goal's `solution`, and returns the answer that it amounts to.
    ///
    /// # Errors
    ///
    /// Fails if a move is impossible.
    pub fn play(&self, moves: &str) -> Result<Answer, String> {
        let (mut timeline, keys) = (self.setup()?, move_keys(moves));
        self.make_moves(&mut timeline, &keys)?;
        Ok(Answer::from_run(&self.lesson, &timeline, keys))
    }

    /// Makes the moves with the given keys within the task's budget, and returns the cursor position after each.
    /// Submitted files are untrusted, so every move is checked again.
    fn make_moves(&self, timeline: &mut Timeline, keys: &[String]) -> Result<Vec<u32>, String> {
        let mut made = vec![];
        let make = |(index, key): (usize, &String)| match replay_move(timeline, &self.rules, &mut made, key) {
            true => Ok(timeline.cursor()),
            false => Err(tr!("The challenge doesn’t allow move {number}.", number = index + 1)),
        };
        keys.iter().enumerate().map(make).collect()
    }

    /// Checks that the lesson's solution works with the current seed.
    fn check_seed(&self) -> Result<(), String> {
        let (_, is_solved) = self.replay_task(self.setup()?, &move_keys(&self.step().goals[0].solution))?;
        if is_solved { Ok(()) } else { Err(misses_goal().reason) }
    }

    /// Replays an untrusted answer under the challenge's rules.
    pub fn grade(&self, answer: &Answer) -> Mark {
        let mark = self.replay(answer).unwrap_or_else(|reason| Mark::new(Outcome::Rejected, reason));
        // A teacher may want to see a rejected run too.
        let item =
            Item::Challenge { lesson: self.lesson.slug.clone(), goal: self.step().goals[0].id.clone() };
        let review = Review { student: self.student.clone(), item, answer: answer.clone() };
        Mark { link: link::decode(&answer.run).is_ok().then(|| review.to_link()), ..mark }
    }

    /// Lists the student's moves in an untrusted answer. If it's rejected, those are the run's interventions after the
    /// setup. A run that can't be replayed has none.
    pub fn played_moves(&self, answer: &Answer) -> Vec<PlayedMove> {
        let played = match self.replay(answer) {
            Ok(_) => self.label_moves(&answer.moves),
            Err(_) => self.narrate_interventions(answer),
        };
        played.unwrap_or_default()
    }

    fn label_moves(&self, keys: &[String]) -> Option<Vec<PlayedMove>> {
        let (mut timeline, mut made) = (self.setup().ok()?, vec![]);
        let play = |key: &String| {
            let label = move_label(&self.lesson, 0, &timeline, key)?;
            replay_move(&mut timeline, &self.rules, &mut made, key)
                .then(|| PlayedMove { label, end: timeline.cursor() })
        };
        keys.iter().map(play).collect()
    }

    fn narrate_interventions(&self, answer: &Answer) -> Option<Vec<PlayedMove>> {
        let (run, setup) = (link::decode(&answer.run).ok()?, self.setup().ok()?);
        let timeline = Timeline::restore(&run, catalog::build(&run.scenario).ok()?).ok()?;
        let own = timeline.interventions().iter().skip(setup.interventions().len());
        let narrate = |intervention: &Intervention| {
            let end = intervention.after + 1;
            Some(PlayedMove { label: timeline.narrate(end)?.headline, end })
        };
        own.filter(|it| !matches!(it.action, Action::Skip(_))).take(MAX_MOVES).map(narrate).collect()
    }

    /// Returns the mark for a legitimate answer, or else the reason for rejecting it.
    fn replay(&self, answer: &Answer) -> Result<Mark, String> {
        let run = link::decode(&answer.run).map_err(|reason| tr!("The run is damaged: {reason}."))?;
        let setup = self.setup()?;
        check_origin(&run, &setup)?;
        let (timeline, is_solved) = self.replay_task(setup, &answer.moves)?;
        if (timeline.interventions(), timeline.len()) != (&run.interventions[..], run.length) {
            return Err(tr!("The run contains more than the challenge’s own moves.").to_owned());
        }
        let reason = trn!("Solved in {n} move.", "Solved in {n} moves.", answer.moves.len());
        Ok(if is_solved { Mark::new(Outcome::Solved, reason) } else { misses_goal() })
    }

    /// Makes the moves. Returns the run, and whether it reaches the goal.
    fn replay_task(&self, mut timeline: Timeline, keys: &[String]) -> Result<(Timeline, bool), String> {
        if keys.len() > MAX_MOVES {
            return Err(too_long());
        }
        let start = timeline.cursor();
        let ends = self.make_moves(&mut timeline, keys)?;
        let (goal, mistake) = self.watch(&mut timeline, start);
        // A move that triggers the feedback on a mistake ends the attempt, unless it also reaches the goal.
        let move_at = |cursor: u32| ends.partition_point(|end| *end < cursor);
        let is_solved =
            goal.is_some_and(|goal| mistake.is_none_or(|mistake| move_at(mistake) == move_at(goal)));
        Ok((timeline, is_solved))
    }

    /// Returns the cursor position at which the goal is first met, and that of the first mistake until then.
    fn watch(&self, timeline: &mut Timeline, start: u32) -> (Option<u32>, Option<u32>) {
        timeline.seek(start);
        let mut watcher = Watcher::new(None, &[], &self.step().goals, timeline);
        let mut mistake = None;
        while timeline.cursor() < timeline.len() && timeline.step().is_some() {
            let report = watcher.observe(timeline);
            mistake = mistake.or((!report.mistakes.is_empty()).then_some(timeline.cursor()));
            if !report.goals.is_empty() {
                return (Some(timeline.cursor()), mistake);
            }
        }
        (None, mistake)
    }
}

/// Checks that `run` continues this student's `setup`, and stays within the limits.
fn check_origin(run: &Run, setup: &Timeline) -> Result<(), String> {
    let (claimed, expected) = (&run.scenario, setup.scenario());
    let own = run.interventions.strip_prefix(setup.interventions());
    let follows_setup = own.is_some_and(|own| own.iter().all(|it| it.after >= setup.cursor()));
    let reason = if (&claimed.protocol, &claimed.lesson) != (&expected.protocol, &expected.lesson) {
        tr!("The run belongs to another lesson.")
    } else if claimed.seed != expected.seed {
        tr!("The run wasn’t made with this student’s variant.")
    } else if claimed != expected {
        tr!("The run changes the challenge’s settings.")
    } else if !follows_setup || run.length < setup.cursor() {
        tr!("The run changes the challenge’s starting position.")
    } else if run.length - setup.cursor() > MAX_EVENTS || own.map_or(0, <[_]>::len) > MAX_INTERVENTIONS {
        return Err(too_long());
    } else {
        return Ok(());
    };
    Err(reason.to_owned())
}

fn move_keys(script: &str) -> Vec<String> {
    faultline_lessons::player::move_keys(script).into_iter().map(str::to_owned).collect()
}

fn too_long() -> String {
    tr!("The run is too long to grade.").to_owned()
}

fn misses_goal() -> Mark {
    Mark::new(Outcome::Unsolved, tr!("The run doesn’t reach the goal."))
}
