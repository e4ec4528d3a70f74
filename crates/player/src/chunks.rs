//! The player's chunks, and the list of chunks that each part of a lesson needs.
//!
//! Each kind of activity is created by its chunk, and is a `dyn Machine` from then on. The rest of the player must reach
//! its transitions only through that trait or the tables here, because a single direct call would move them back into the
//! main bundle.

use faultline_catalog as catalog;
use faultline_chunk::{Chunk, code};
use faultline_course::moves::Spent;
use faultline_course::{DesignTask, Dial, Lesson, LessonPart, Playground, Rules};
use faultline_scene::{self as scene, Handle};
use faultline_sim::AnyWorld;

use crate::activity::{
    Activity, DesignState, DialState, PlaygroundState, RepairState, TaskState, clock_handle,
};
use crate::context::Context;
use crate::prepare::{PreparedRun, prepare_moves};
use crate::staging::stage_chunks;
use crate::task::{Replay, replay_attack};
use crate::{Result, attack, question};

/// Runs that are prepared one at a time.
type Runs<'l> = Box<dyn Iterator<Item = Result<PreparedRun>> + 'l>;

pub(crate) struct TaskCode {
    pub start: fn(&Rules, usize) -> Activity,
    pub possible_handles: fn(&Rules, &dyn AnyWorld) -> Vec<Handle>,
    pub prepare_moves: fn(&Lesson, usize, &Rules, &str) -> Result<PreparedRun>,
}

code! {
    tasks: pub(crate) static TASKS: TaskCode = TaskCode {
        start: |rules, step| Activity::of(TaskState::new(rules, Some(step))),
        possible_handles,
        prepare_moves,
    }
}

pub(crate) struct PlaygroundCode {
    pub start: fn(&Playground) -> Activity,
    pub possible_handles: fn(&Rules, &dyn AnyWorld) -> Vec<Handle>,
}

code! {
    playground: pub(crate) static PLAYGROUND: PlaygroundCode =
        PlaygroundCode { start: |it| Activity::of(PlaygroundState::new(it)), possible_handles }
}

pub(crate) struct DialCode {
    pub start: fn(&Dial) -> Activity,
    pub clock_handle: fn(&Dial, &dyn AnyWorld, usize) -> Option<Handle>,
}

code! {
    dials: pub(crate) static DIALS: DialCode =
        DialCode { start: |dial| Activity::of(DialState::new(dial)), clock_handle }
}

/// The code that replays attacks, on a repair or a design, and the runs behind a quiz.
pub(crate) struct ReplayCode {
    pub start_repair: fn(&Dial) -> Activity,
    pub replay_attack: fn(&Lesson, usize, usize, &str) -> Result<Replay>,
    pub start_design: fn(&DesignTask) -> Activity,
    pub stored_runs: fn(&Lesson, usize) -> Runs<'_>,
    pub answer_quiz: fn(&mut Context, usize, usize) -> Result,
    pub show_quiz_run: fn(&mut Context, usize) -> Result,
}

code! {
    replays: pub(crate) static REPLAYS: ReplayCode = ReplayCode {
        start_repair: |dial| Activity::of(RepairState::new(dial)),
        replay_attack,
        start_design: |task| Activity::of(DesignState::new(task)),
        stored_runs: |lesson, step| Box::new(attack::stored_runs(lesson, step)),
        answer_quiz: question::answer_quiz,
        show_quiz_run: question::show_quiz_run,
    }
}

/// Returns the handles that `world` would have with the whole budget of `rules` left.
fn possible_handles(rules: &Rules, world: &dyn AnyWorld) -> Vec<Handle> {
    rules.handles(world, &rules.legal_moves(world, &Spent::default()))
}

/// Returns every chunk of the player, the scene and the protocols.
pub fn all_chunks() -> Vec<&'static Chunk> {
    let protocols = catalog::protocols().iter().filter_map(catalog::Entry::chunk).collect();
    [activity_chunks(), scene::all_chunks(), protocols].concat()
}

/// Returns the chunks of every kind of activity, for a worker that plays lessons that it doesn't know yet.
pub fn activity_chunks() -> Vec<&'static Chunk> {
    vec![TASKS.chunk(), PLAYGROUND.chunk(), DIALS.chunk(), REPLAYS.chunk()]
}

/// Returns the chunks for a page that can open any run in a playground. Protocols, figures and screens aren't among them.
pub fn common_chunks() -> Vec<&'static Chunk> {
    let mut chunks = scene::common_chunks();
    chunks.push(PLAYGROUND.chunk());
    chunks
}

/// Returns the chunks to fetch before playing and drawing a part of a lesson.
///
/// For one step, they cover everything that can happen without Details. Larger parts include [`common_chunks`].
pub fn chunks_for(lesson: &Lesson, part: LessonPart) -> Vec<&'static Chunk> {
    let protocols = lesson.protocols(part).into_iter();
    let mut chunks: Vec<_> = protocols.filter_map(|slug| catalog::find(slug).ok()?.chunk()).collect();
    if let LessonPart::Step(index) = part {
        chunks.extend(step_chunks(lesson, index));
        return distinct(chunks);
    }
    for index in 0..lesson.steps.len() {
        chunks.extend(step_chunks(lesson, index));
    }
    chunks.extend(common_chunks());
    if part == LessonPart::All {
        chunks.push(REPLAYS.chunk());
        let in_quiz = lesson.quiz.iter().filter_map(|it| it.staging.as_ref()?.casting.as_ref());
        for casting in in_quiz.chain([&lesson.casting]) {
            chunks.extend(scene::chunks_for(&lesson.casting.with(casting)));
        }
    }
    distinct(chunks)
}

code! {
    /// The page's code for charts and large clusters.
    figures: pub static FIGURES
}
code! { gremlin: static DESIGN_PANE }

/// Returns the chunks that a page preloads and waits for before it shows a part of a lesson: those of [`chunks_for`],
/// and some of its own views. These could load themselves, but the step would jump when they arrived.
pub fn page_chunks(lesson: &Lesson, part: LessonPart) -> Vec<&'static Chunk> {
    let has_design = lesson.steps_in(part).iter().any(|step| step.design.is_some());
    let needs_figures = if let LessonPart::Step(step) = part { lesson.needs_figures(step) } else { true };
    let mut chunks = chunks_for(lesson, part);
    chunks.extend(has_design.then_some(DESIGN_PANE.chunk()));
    chunks.extend(needs_figures.then_some(FIGURES.chunk()));
    chunks
}

/// Returns the chunks of a step's picture and activity.
fn step_chunks(lesson: &Lesson, index: usize) -> Vec<&'static Chunk> {
    let Some(step) = lesson.steps.get(index) else { return vec![] };
    let mut chunks = stage_chunks(lesson, index);
    // A repair is a choice, and the learner can attack the chosen one in a task.
    let is_repair = step.repairs().is_some();
    chunks.extend((step.task.is_some() || is_repair).then_some(TASKS.chunk()));
    chunks.extend(step.playground.is_some().then_some(PLAYGROUND.chunk()));
    chunks.extend(step.dial.is_some().then_some(DIALS.chunk()));
    chunks.extend((step.design.is_some() || is_repair).then_some(REPLAYS.chunk()));
    chunks
}

/// Removes repeated chunks. It compares addresses, because two tables in one file both have to be fetched.
fn distinct(chunks: Vec<&'static Chunk>) -> Vec<&'static Chunk> {
    let mut distinct: Vec<&Chunk> = vec![];
    for chunk in chunks {
        if !distinct.contains(&chunk) {
            distinct.push(chunk);
        }
    }
    distinct
}
