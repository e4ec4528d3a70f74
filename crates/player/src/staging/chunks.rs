//! The code that a step's stage needs, judged from the lesson alone. When in doubt, a chunk is included.

use faultline_chunk::Chunk;
use faultline_course::{FaultMove, Lesson, Setting, Step};
use faultline_scene::{Feature, chunks_for};

/// The words with which a script or a system file can cut links.
const CUTTING_WORDS: [&str; 5] = ["cut", "partition", "isolate", "chaos", "plan"];

/// Returns the chunks that draw whatever can happen in a step without Details.
pub(crate) fn stage_chunks(lesson: &Lesson, index: usize) -> Vec<&'static Chunk> {
    let mut chunks = chunks_for(&lesson.casting_at(index));
    chunks.extend(lesson.layout_at(index).is_pattern().then(|| Feature::Patterns.chunk()));
    let Some(step) = lesson.steps.get(index) else { return chunks };
    // These steps take over another step's run, search for runs, or offer faults in menus.
    let is_open_ended = step.stage.is_none()
        || step.playground.is_some()
        || step.repairs().is_some()
        || step.design.is_some()
        || !step.goals.is_empty() && step.rules().is_none();
    let sources = run_sources(lesson, step);
    let may_use = |words: &[&str]| {
        let mut used = sources.iter().flat_map(|text| text.split(|c: char| !c.is_ascii_alphabetic()));
        is_open_ended || used.any(|word| words.contains(&word))
    };
    let has_clock_knob = step.dial.as_ref().is_some_and(|dial| dial.clock.is_some());
    if step.rules().is_some() || has_clock_knob || may_use(&["catch"]) {
        chunks.push(Feature::Moves.chunk());
    }
    let budget = step.rules().map_or(&[][..], |rules| &rules.budget);
    let allows_cuts = budget.iter().any(|(fault, _)| matches!(fault, FaultMove::Cut | FaultMove::Partition));
    if allows_cuts || may_use(&CUTTING_WORDS) {
        chunks.push(Feature::Partitions.chunk());
    }
    if step.design.is_some() {
        chunks.push(Feature::Gremlin.chunk());
    }
    chunks
}

/// Returns the scripts and the values of the settings that a step's runs are made from.
fn run_sources<'l>(lesson: &'l Lesson, step: &'l Step) -> Vec<&'l str> {
    let mut sources = vec![];
    let mut add = |settings: &'l [Setting], scripts: &[&'l str]| {
        sources.extend(settings.iter().map(|setting| setting.value.as_str()));
        sources.extend_from_slice(scripts);
    };
    add(&lesson.set, &[]);
    if let Some(stage) = &step.stage {
        add(&stage.settings.set, &[&stage.before, &stage.script]);
    }
    for run in &step.follow_ups {
        add(&run.settings.set, &[&run.setup, &run.script]);
    }
    for trial in step.trials() {
        add(&trial.settings.set, &[&trial.script]);
    }
    for goal in &step.goals {
        add(&[], &[&goal.solution]);
    }
    if let Some(dial) = &step.dial {
        add(&dial.scene.settings.set, &[&dial.scene.setup, &dial.scene.script]);
        dial.values.iter().for_each(|it| add(&[], &[&it.value]));
    }
    if let Some(rules) = step.rules() {
        rules.requests.iter().for_each(|request| add(&[], &[&request.run]));
    }
    sources
}
