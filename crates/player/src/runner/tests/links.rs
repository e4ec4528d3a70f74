//! Tests for opening a lesson from a link.

use super::*;

/// Returns a runner for four steps. Only the second step has its own seed.
fn new_runner() -> LessonRunner {
    let mut lesson = lesson();
    lesson.steps[1].stage.as_mut().unwrap().settings.seed = Some(99);
    lesson.steps[2].stage = Some(Stage::default());
    lesson.steps.push(step("Fourth"));
    LessonRunner::new(Arc::new(lesson), LessonProgress::default())
}

#[test]
fn every_screen_round_trips_through_its_parameter() {
    for screen in (0..4).map(Screen::Step).chain([Screen::End]) {
        let mut runner = new_runner();
        assert!(runner.open_screen(Screen::from_parameter(&screen.to_parameter()).unwrap()));
        assert_eq!(runner.screen(), screen);
        assert!(!runner.progress().completed, "{screen:?}");
    }
}

#[test]
fn rejects_invalid_steps() {
    for value in ["", "0", "-1", "1.5", "last", "99999999999"] {
        assert_eq!(Screen::from_parameter(value), None, "{value}");
    }
    let mut runner = new_runner();
    assert!(!runner.open_screen(Screen::Step(4)));
    assert_eq!(runner.screen(), Screen::Step(0));
}

#[test]
fn finds_the_step_of_a_run_by_its_scenario() {
    let mut runner = new_runner();
    let scenario_at = |step| {
        prepare_step(new_runner().lesson(), step, &Settings::default()).unwrap().timeline.scenario().clone()
    };
    runner.open_step_of(&scenario_at(1));
    assert_eq!(runner.screen(), Screen::Step(1));

    // The first and third steps share a scenario, so the current one wins.
    runner.open_screen(Screen::Step(2));
    runner.open_step_of(&scenario_at(0));
    assert_eq!(runner.screen(), Screen::Step(2));

    runner.open_step_of(&faultline_sim::Scenario { seed: 1234, ..scenario_at(0) });
    assert_eq!(runner.screen(), Screen::Step(2), "no step has this seed");
}
