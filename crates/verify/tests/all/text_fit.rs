//! The cards of a step's text on a phone, and the check that they fit.

use std::sync::Arc;

use faultline_course::{Block, Inline, Lesson, Step, content};
use faultline_player::deck::{CardKind, Deck};
use faultline_player::moves::move_keys;
use faultline_player::rehearsal::Driver;
use faultline_player::{AttemptInput, QuestionInput};
use faultline_verify::{Checker, LessonCheck};

/// The indexes of a task and a prediction in the lesson.
const TASK: usize = 0;
const PREDICTION: usize = 1;

fn lesson() -> Lesson {
    content::lesson("quorums").unwrap().unwrap()
}

/// Returns the kinds of the cards, and of the current one.
fn cards(driver: &Driver, crowded: &[CardKind]) -> (Vec<CardKind>, CardKind) {
    let Deck { cards, current } = Deck::new(&driver.player, crowded);
    (cards.iter().map(|card| card.kind).collect(), cards[current].kind)
}

#[test]
fn the_introduction_gets_its_own_card_only_when_the_choices_are_crowded() {
    let driver = Driver::new(&Arc::new(lesson()), PREDICTION).unwrap();
    assert_eq!(cards(&driver, &[]).0, [CardKind::Choices]);
    assert_eq!(cards(&driver, &[CardKind::Choices]).0, [CardKind::Intro, CardKind::Choices]);
}

#[test]
fn an_answer_turns_to_the_result_and_keeps_the_choices() {
    let mut driver = Driver::new(&Arc::new(lesson()), PREDICTION).unwrap();
    driver.send(QuestionInput::Predict(0)).unwrap();
    assert_eq!(cards(&driver, &[]), (vec![CardKind::Choices, CardKind::Result], CardKind::Result));
}

#[test]
fn a_task_stays_in_front_while_it_is_played() {
    let lesson = Arc::new(lesson());
    let mut driver = Driver::new(&lesson, TASK).unwrap();
    for key in move_keys(&lesson.steps[TASK].goals[0].solution) {
        driver.send(AttemptInput::Move(key.to_owned())).unwrap();
        assert_eq!(cards(&driver, &[]), (vec![CardKind::Task], CardKind::Task));
        driver.play_out().unwrap();
    }
    assert_eq!(cards(&driver, &[]).1, CardKind::Result);
    driver.send(AttemptInput::Reset).unwrap();
    assert_eq!(cards(&driver, &[]).1, CardKind::Task);
}

#[test]
fn long_text_fails_on_the_card_that_shows_it() {
    let assert_fails = |card: &str, index: usize, lengthen: fn(&mut Step, Vec<Inline>)| {
        let mut lesson = lesson();
        lengthen(&mut lesson.steps[index], vec![Inline::Text("far too long ".repeat(50))]);
        let report = Checker::new(lesson).only_step(index).only_check(LessonCheck::TextFits).finish();
        let failures: Vec<_> = report.failures().map(|finding| &finding.detail).collect();
        assert!(matches!(failures[..], [only] if only.contains(card)), "{card}: {failures:?}");
    };
    assert_fails("intro card", TASK, |step, text| step.prose.push(Block::Paragraph(text)));
    assert_fails("task card", TASK, |step, text| step.goals[0].hints.push(text));
    assert_fails("choices card", PREDICTION, |step, text| step.prediction.as_mut().unwrap().question = text);
    assert_fails("result card", PREDICTION, |step, text| step.explanation.push(Block::Paragraph(text)));
}
