//! Makes a playground for any run: one of a sandbox's, one from a link, the API or the model checker, or a lesson's.

mod assumptions;
mod picture;
mod recast;

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::sandbox::{Sandbox, extract};
use faultline_course::{
    Arrangement, Casting, ClientRequest, FaultMove, Labels, Lesson, Playground, Rules, Settings, Stage, Step,
};
use faultline_i18n::tr;
use faultline_sim::{Scenario, Timeline};

pub use self::assumptions::broken_assumptions;
pub use self::picture::restage;
use self::recast::{recast, show_clients};
use crate::prepare::prepare_setup;

/// Returns a protocol's run with every knob at its default.
pub fn default_scenario(info: &ProtocolInfo) -> Scenario {
    Scenario { protocol: info.slug.to_owned(), nodes: info.nodes as u16, seed: 42, ..Scenario::default() }
}

/// Returns the largest number of servers that Settings accepts for a protocol.
pub fn max_servers(protocol: &str) -> u16 {
    const MAX_ON_STAGE: u16 = 200;
    catalog::max_nodes(protocol).map_or(MAX_ON_STAGE, |max| max.min(MAX_ON_STAGE))
}

/// Returns the playground in which to play `scenario`.
///
/// With only another seed, that's the situation that it names. With other knobs or another size, it has no dares. If
/// it names none, or that one's setup doesn't suit its settings, it starts from nothing. It always has the sandbox's
/// look and requests.
pub fn adapt(sandbox: &Sandbox, scenario: &Scenario) -> Lesson {
    // Only the default situation is written for every size.
    let size = sandbox.size_of(scenario);
    let fits = |index: usize| sandbox.size_of(&sandbox.scenario(index)) == size;
    let situation = sandbox.situation_of(scenario).map(|index| if fits(index) { index } else { 0 });
    let index = situation.unwrap_or(0);
    let authored = if index == 0 { sandbox.default_for(size) } else { &sandbox.situations[index] };
    let mut lesson = fit(authored, scenario);
    let is_resized = !fits(index) || scenario.nodes != authored.nodes;
    let is_variant = is_resized || !lesson.changed_knobs(authored).is_empty();
    let is_as_authored = !is_variant && lesson.seed == authored.seed;
    let has_setup = situation.is_some() && (is_as_authored || setup(&lesson).is_some());
    if !has_setup {
        start_from_nothing(&mut lesson);
        catalog::cast(scenario).iter().for_each(|cast| show_clients(&mut lesson, cast));
    } else if is_variant {
        lesson.slug += Sandbox::VARIANT_SUFFIX;
        lesson.steps[0].goals.clear();
    }
    if situation.is_none() && lesson.changed_knobs(authored).iter().any(|knob| knob == "latency") {
        // The speed was chosen for the sandbox's own network.
        lesson.steps[0].per_second = None;
    }
    restage(lesson)
}

/// Returns a playground without goals that looks like a lesson's step, and that can adopt `timeline`, one of its runs.
/// An index past the last step selects that step.
pub fn of_step(lesson: &Lesson, step: usize, timeline: &Timeline) -> Lesson {
    let mut base = extract(lesson, step.min(lesson.steps.len() - 1));
    (base.casting, base.layout) = (base.casting_at(0), base.layout_at(0).clone());
    base.labels = base.labels_at(0).revealed();
    let own = base.steps.remove(0);
    let playground = own.playground.clone().unwrap_or_else(|| {
        let Rules { requests, timers, .. } = own.turn_rules().cloned().unwrap_or_default();
        let requests =
            requests.into_iter().map(|it| ClientRequest { times: Rules::UNLIMITED, ..it }).collect();
        let hidden =
            base.casting.parts.iter().filter_map(|(key, part)| Some((key.clone(), part.hidden?))).collect();
        let rules = Rules { requests, timers, hidden, ..plain_rules() };
        Playground { rules, dots: own.per_second.is_some(), ..Playground::default() }
    });
    let Step { title, stage, per_second, chart, .. } = own;
    let step = Step { title, stage, per_second, chart, playground: Some(playground), ..Step::default() };
    let mut fitted =
        fit(&Lesson { slug: String::new(), steps: vec![step], puzzle: None, ..base }, timeline.scenario());
    // A dial or a follow-up can have a setup of its own.
    let begins_run = |setup: Timeline| {
        setup.len() <= timeline.len() && timeline.interventions().starts_with(setup.interventions())
    };
    if !setup(&fitted).is_some_and(begins_run) {
        fitted.steps[0].stage = Some(Stage::default());
    }
    restage(fitted)
}

/// Gives a playground the settings of `scenario`, and keeps as much of the rest as still applies.
fn fit(authored: &Lesson, scenario: &Scenario) -> Lesson {
    let mut lesson = authored.clone();
    lesson.set_scenario(scenario);
    if lesson.protocol != authored.protocol {
        (lesson.casting, lesson.labels, lesson.layout) =
            (Casting::default(), Labels::default(), Arrangement::Auto);
        lesson.card.lines.clear();
        let playground = Some(Playground { rules: plain_rules(), ..Playground::default() });
        lesson.steps = vec![Step { playground, stage: Some(Stage::default()), ..Step::default() }];
    } else if let (Ok(old), Ok(new)) =
        (catalog::cast(&authored.scenario(&Settings::default())), catalog::cast(scenario))
        && old != new
    {
        recast(&mut lesson, &old, &new);
    }
    lesson.remove_stale_controls(authored);
    lesson
}

fn start_from_nothing(lesson: &mut Lesson) {
    (lesson.slug, lesson.title) = (String::new(), tr!("Your own run").to_owned());
    let step = &mut lesson.steps[0];
    (step.title, step.stage, step.goals) = (lesson.title.clone(), Some(Stage::default()), vec![]);
}

fn setup(lesson: &Lesson) -> Option<Timeline> {
    prepare_setup(lesson, 0, &Settings::default()).ok().map(|run| run.timeline)
}

/// Returns the rules of a playground that no author wrote.
fn plain_rules() -> Rules {
    let faults = [FaultMove::Catch, FaultMove::Crash, FaultMove::Partition];
    Rules { budget: faults.map(|fault| (fault, Rules::UNLIMITED)).to_vec(), ..Rules::default() }
}
