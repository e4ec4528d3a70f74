//! Tests for matching exercises.

use faultline_course::{Matching, Pair};

use super::*;

fn pair(cause: &str, effect: &str, script: &str, expectations: &str) -> Pair {
    let run = Trial { settings: Settings::default(), script: script.to_owned() };
    let (cause, effect, feedback) = (text(cause), text(effect), text("because"));
    Pair { cause, effect, feedback, run, expectations: expectations.to_owned() }
}

fn lesson_with_matching() -> Lesson {
    let mut lesson = lesson();
    let pairs = vec![
        pair("nothing", "one leads", "run until leader", "expect 1 leader"),
        pair("all crash", "nobody leads", "crash S1\ncrash S2\ncrash S3\nrun 1s", "expect not leader"),
        pair("no time", "a beginning", "run 1us", "expect time < 1ms"),
    ];
    lesson.steps[0].prediction = None;
    lesson.steps[0].matching = Some(Matching { question: text("What makes what?"), pairs });
    lesson
}

#[test]
fn first_complete_pairing_starts_run_and_is_final() {
    let mut runner = LessonRunner::new(Arc::new(lesson_with_matching()), LessonProgress::default());
    let mut pairing = Pairing::new(3);
    pairing.pair(0, Some(1));
    pairing.pair(1, Some(0));
    assert!(!runner.submit_pairing(&pairing), "the pairing is incomplete");
    pairing.pair(2, Some(2));
    assert!(!runner.submit_pairing(&Pairing::new(0)), "the pairing has the wrong size");
    assert_eq!((runner.phase(), runner.matching_answer()), (Phase::Predict, None));
    assert!(runner.submit_pairing(&pairing));
    assert_eq!(runner.phase(), Phase::Watch);
    let answer = runner.matching_answer().unwrap().clone();
    assert_eq!((answer.correct_count(), answer.is_correct(0), answer.is_correct(2)), (1, false, true));
    pairing.undo();
    assert!(runner.submit_pairing(&pairing));
    assert_eq!(runner.matching_answer(), Some(&answer), "the first answer is final");
    assert_eq!(runner.progress().prediction_score(), (1, 3));
    let resumed = LessonRunner::new(Arc::new(lesson_with_matching()), runner.progress().clone());
    assert_eq!(resumed.matching_answer(), Some(&answer));
    let other = LessonRunner::new(Arc::new(lesson()), runner.progress().clone());
    assert_eq!(other.matching_answer(), None, "this version of the lesson has no matching");
}

#[test]
fn each_cause_produces_only_its_effect() {
    let lesson = lesson_with_matching();
    let play = |cause, effect| run_trial(&lesson, 0, TrialId::Pair(cause, effect)).unwrap().unwrap().failure;
    assert_eq!(play(0, 0), None);
    assert_eq!(play(1, 1), None);
    assert!(play(0, 1).is_some_and(|message| message.starts_with("Expected: ")));
    assert!(play(1, 0).is_some());
    assert!(run_trial(&lesson, 0, TrialId::Pair(0, 3)).is_none());
    assert!(run_trial(&lesson, 1, TrialId::Pair(0, 0)).is_none());
    // The display order must not reveal the solution.
    assert_eq!(lesson.steps[0].matching.as_ref().unwrap().effect_order(), [2, 1, 0]);
}
