//! Fits a sandbox to a run with other settings, from the workbench, a link or the API.

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::{
    Arrangement, Block, Casting, FaultMove, Inline, Labels, Lesson, Playground, Rules, Setting, Settings,
    Stage, Step,
};
use faultline_i18n::{tr, translate};
use faultline_sim::Scenario;

use crate::prepare::prepare_setup;

/// Returns a protocol's run with every knob at its default.
pub fn default_scenario(info: &ProtocolInfo) -> Scenario {
    Scenario { protocol: info.slug.to_owned(), nodes: info.nodes as u16, seed: 42, ..Scenario::default() }
}

/// Returns the sandbox in which to play `scenario`.
///
/// With only another seed, that's `authored`. With other knobs, it keeps its look, its handles and its setup, but not
/// what it says. With other machines, or a run that didn't start in a lesson or a playground, it keeps nothing.
pub fn adapt(authored: &Lesson, scenario: &Scenario) -> Lesson {
    let set = scenario.overrides.iter().cloned().map(|(knob, value)| Setting { knob, value }).collect();
    let (protocol, nodes, seed) = (scenario.protocol.clone(), scenario.nodes, scenario.seed);
    let mut lesson = Lesson { protocol, nodes, seed, set, ..authored.clone() };
    let setup = |lesson: &Lesson| prepare_setup(lesson, 0, &Settings::default()).ok().map(|run| run.timeline);
    let is_related = scenario.lesson.is_some() && lesson.protocol == authored.protocol;
    let has_same_cast = is_related
        && setup(&lesson).zip(setup(authored)).is_some_and(|(a, b)| a.world().cast() == b.world().cast());
    let is_subset = |a: &Lesson, b: &Lesson| a.set.iter().all(|setting| b.set.contains(setting));
    if has_same_cast && is_subset(&lesson, authored) && is_subset(authored, &lesson) {
        return lesson;
    }

    let info = catalog::describe(&lesson.protocol).ok();
    let claim = info.as_ref().map_or("", |info| translate(info.claim));
    let mut step = Step {
        title: tr!("Your own run").to_owned(),
        prose: vec![Block::Paragraph(vec![Inline::Text(claim.to_owned())])],
        ..Step::default()
    };
    if has_same_cast {
        // The dares that have been met are saved under the authored slug.
        lesson.slug += "-variant";
        let own = lesson.steps.swap_remove(0);
        (step.stage, step.layout, step.casting, step.labels) =
            (own.stage, own.layout, own.casting, own.labels);
        (step.per_second, step.chart, step.card_lines) = (own.per_second, own.chart, own.card_lines);
        step.playground = own.playground.map(|playground| Playground { controls: vec![], ..playground });
    } else {
        let budget = [FaultMove::Catch, FaultMove::Crash, FaultMove::Partition]
            .map(|fault| (fault, Rules::UNLIMITED))
            .to_vec();
        (lesson.slug, step.stage) = (String::new(), Some(Stage::default()));
        step.playground =
            Some(Playground { rules: Rules { budget, ..Rules::default() }, ..Playground::default() });
        lesson.card.lines.clear();
        // Only the code for the page's own figure has been fetched.
        let figure = info.filter(|info| info.slug == authored.protocol).and_then(|info| info.figure);
        (lesson.casting, lesson.labels) = (Casting { figure, ..Casting::default() }, Labels::default());
        lesson.layout = Arrangement::Auto;
    }
    Lesson { steps: vec![step], ..lesson }
}
