//! Tests for the runs behind answers.

use faultline_course::runs::PrepareError;

use super::*;

#[test]
fn trials_report_failures() {
    let trial = |script: &str| Trial { settings: Settings::default(), script: script.to_owned() };
    let mut lesson = lesson();
    let question = lesson.steps[0].prediction.as_mut().unwrap();
    question.options[0].belief = Some(trial("run until leader\nexpect 2 leader"));
    question.options[1].belief = Some(trial("run until leader\nexpect 1 leader"));
    let play = |id| run_trial(&lesson, 0, id).unwrap().unwrap();
    assert_eq!(play(1).failure, None);
    assert!(play(0).failure.is_some_and(|message| message.starts_with("Expected: ")));
    assert!(run_trial(&lesson, 0, 7).is_none());
    lesson.steps[0].prediction.as_mut().unwrap().options[0].belief = Some(trial("launch S1"));
    assert!(run_trial(&lesson, 0, 0).unwrap().is_err(), "the script is invalid");
}

#[test]
fn belief_continues_from_setup_script() {
    let mut lesson = lesson();
    lesson.steps[0].stage = Some(Stage { before: "crash S1".to_owned(), ..Stage::default() });
    let belief = Trial { settings: Settings::default(), script: "expect S1.status = down".to_owned() };
    lesson.steps[0].prediction.as_mut().unwrap().options[0].belief = Some(belief);
    assert_eq!(run_trial(&lesson, 0, 0).unwrap().unwrap().failure, None);
}

#[test]
fn rejects_unknown_protocol() {
    let mut lesson = lesson();
    lesson.protocol = "rafft".to_owned();
    let error = prepare_step(&lesson, 0, &Settings::default()).err().unwrap();
    assert!(matches!(
        error,
        PrepareError::Scenario(faultline_catalog::ScenarioError::UnknownProtocol { .. })
    ));
}
