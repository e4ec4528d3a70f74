//! Tests for preparing a step's main, follow-up and dial runs.

use super::*;

#[test]
fn prepared_run_is_rewound_and_knows_its_outcome() {
    let prepared = prepare_step(&lesson(), 0, &Settings::default()).unwrap();
    assert_eq!((prepared.timeline.cursor(), prepared.notes.len()), (0, 1));
    assert_eq!(prepared.outcome, Some(prepared.timeline.len()));
    assert_eq!(prepare_step(&lesson(), 1, &Settings::default()).unwrap().outcome, None);
    let reseeded = prepare_step(&lesson(), 0, &Settings { seed: Some(8), ..Settings::default() }).unwrap();
    assert_ne!(reseeded.timeline.events(), prepared.timeline.events(), "the seed can be overridden");
}

#[test]
fn follow_up_inherits_settings_and_setup() {
    let mut lesson = lesson();
    let settings = Settings { nodes: Some(5), seed: Some(3), ..Settings::default() };
    lesson.steps[0].stage =
        Some(Stage { settings, before: "run until leader".to_owned(), script: "run 100ms".to_owned() });
    let inheriting = ScriptedRun { script: "crash S1\nrun 50ms".to_owned(), ..ScriptedRun::default() };
    let run = prepare_scene(&lesson, 0, &inheriting).unwrap();
    let scenario = run.timeline.scenario();
    assert_eq!((scenario.nodes, scenario.seed), (5, 3));
    let view = run.timeline.world().view();
    assert!(view.nodes.iter().any(|node| node.role == "leader"), "the setup script has run");
    assert_eq!(run.outcome, Some(run.timeline.len()));

    let overriding = ScriptedRun {
        settings: Settings { seed: Some(4), ..Settings::default() },
        setup: "run 1ms".to_owned(),
        notes: vec![note(leaders(1), "Here.")],
        ..inheriting
    };
    let run = prepare_scene(&lesson, 0, &overriding).unwrap();
    assert_eq!((run.timeline.scenario().nodes, run.timeline.scenario().seed), (5, 4));
    assert!(run.timeline.world().view().nodes.iter().all(|node| node.role != "leader"));
    assert_eq!(run.notes, overriding.notes);
}

#[test]
fn dial_evaluates_goal_for_each_value() {
    let mut lesson = lesson();
    assert!(prepare_dial(&lesson, 0, 0).is_none(), "no dial");
    lesson.steps[2].dial = Some(timeout_dial());
    let meets_goal = |value| prepare_dial(&lesson, 2, value).map(|run| run.unwrap().1);
    assert_eq!([meets_goal(0), meets_goal(1), meets_goal(2)], [Some(false), Some(true), None]);
    let (run, _) = prepare_dial(&lesson, 2, 1).unwrap().unwrap();
    assert_eq!((run.timeline.cursor(), run.outcome), (0, Some(run.timeline.len())));
    let set = &run.timeline.scenario().overrides;
    assert!(set.contains(&("election-max".to_owned(), "300ms".to_owned())), "{set:?}");
}
