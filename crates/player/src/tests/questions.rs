//! Answers the course's questions, and plays the runs behind its quizzes.

use faultline_course::runs::run_script;
use faultline_model::NodeId;
use faultline_sim::Action;

use super::remote::{COURSE, driver, find};
use crate::rehearsal::Driver;
use crate::runner::{Phase, Screen};
use crate::{Command, DialInput, Feedback, Navigation, QuestionInput, RunId, Transport};

fn open(slug: &str, step: usize) -> Driver {
    let mut driver = driver(find(slug), step);
    driver.send(Navigation::Enter).unwrap();
    driver
}

/// Returns the descriptions on the stage's cards and in its banner.
fn picture(driver: &Driver) -> String {
    let scene = driver.scene();
    format!("{:?} {:?} {:?}", scene.nodes, scene.figure, scene.banner)
}

#[test]
fn a_run_is_locked_while_its_question_is_open() {
    for lesson in COURSE.iter() {
        for (index, step) in lesson.steps.iter().enumerate() {
            let asks =
                step.has_prediction() || step.dial.is_some() || step.order.is_some() || step.design.is_some();
            if asks || !step.has_script() {
                let is_locked = open(&lesson.slug, index).player.question().refusal().is_some();
                assert_eq!(is_locked, asks, "{}, step {}", lesson.slug, index + 1);
            }
        }
    }
}

#[test]
fn a_prediction_stays_locked_until_its_run_is_over() {
    let mut driver = open("clock-synchronization", 1);
    driver.send(QuestionInput::Predict(0)).unwrap();
    assert!(driver.player.question().refusal().is_some());
    driver.play_out().unwrap();
    assert_eq!((driver.player.runner().phase(), driver.player.question().refusal()), (Phase::Done, None));
}

#[test]
fn a_linked_run_is_locked_if_it_is_the_steps_own_and_otherwise_replaced_with_a_notice() {
    for is_changed in [false, true] {
        let mut driver = open("clock-synchronization", 1);
        if is_changed {
            driver.timeline.act(Action::Crash(NodeId(1))).unwrap();
        }
        driver.send(Navigation::Adopt(Some(Screen::Step(1)))).unwrap();
        assert_eq!(driver.player.question().refusal().is_none(), is_changed);
        let commands =
            driver.player.update(QuestionInput::Predict(0).into(), &driver.timeline, Transport::Paused);
        assert_eq!(
            commands.iter().any(|command| matches!(command, Command::Show(Feedback::Notice(_)))),
            is_changed
        );
    }
}

#[test]
fn a_failed_option_keeps_its_feedback_while_another_is_tried() {
    let mut dials = find("overload").steps.iter().map(|step| step.dial.as_ref());
    let choice = dials.position(|dial| dial.is_some_and(|it| it.buttons && it.repairs.is_none()));
    let mut driver = open("overload", choice.unwrap());
    let order = crate::demonstration::dial_order(&driver.player.cx);
    for value in &order {
        driver.act(DialInput::Choose(*value));
    }
    let has_feedback = order.iter().map(|value| driver.dial().feedback(*value, Phase::Done).is_some());
    assert_eq!(has_feedback.collect::<Vec<_>>(), [true, true, false]);
}

#[test]
fn every_quiz_run_waits_at_its_opening_scene_and_plays_after_the_answer() {
    for lesson in COURSE.iter() {
        let mut driver = open(&lesson.slug, 0);
        driver.player.cx.runner.open_screen(Screen::End);
        for index in (0..lesson.quiz.len()).filter(|index| lesson.quiz[*index].shown_run().is_some()) {
            let name = format!("{}, question {}", lesson.slug, index + 1);
            driver.send(QuestionInput::ShowQuizRun(index)).unwrap();
            let opening = driver.timeline.cursor();
            assert!(!driver.is_playing && driver.player.question().refusal().is_some(), "{name}");
            driver.is_playing = true;
            driver.play_out().unwrap();
            assert_eq!((driver.timeline.cursor(), driver.scene().banner), (opening, None), "{name}");

            driver.send(QuestionInput::AnswerQuiz { question: index, option: 0 }).unwrap();
            assert_eq!((driver.timeline.cursor(), driver.is_playing), (opening, true), "{name}");
            let (start, end) = (picture(&driver), driver.timeline.len());
            driver.play_out().unwrap();
            assert_eq!(driver.timeline.cursor(), end, "{name}");
            assert_ne!(picture(&driver), start, "{name} ends as it began, so it shows nothing");
        }
    }
}

#[test]
fn a_quiz_run_looks_the_same_whichever_step_came_before_it() {
    let outcome = |step| {
        let mut driver = open("paxos", step);
        driver.act(QuestionInput::AnswerQuiz { question: 1, option: 0 });
        let outcome = picture(&driver);
        driver.send(QuestionInput::ShowOwnRun).unwrap();
        assert!(
            driver.player.run_id() != Some(RunId::Quiz) && driver.player.staged_lesson() == &**find("paxos")
        );
        outcome
    };
    assert_eq!(outcome(0), outcome(5));
    assert!(outcome(0).contains("Ana’s app proposes Bo"), "{}", outcome(0));
}

#[test]
fn paxos_quiz_opens_in_the_ballot_that_its_question_describes() {
    let mut driver = open("paxos", 0);
    driver.send(QuestionInput::ShowQuizRun(1)).unwrap();
    run_script(&mut driver.timeline, "expect a2.promised = 3").unwrap();
}

/// The feedback on this question says that the third acceptor may have accepted Bo.
#[test]
fn paxos_quiz_run_shows_the_vote_that_its_feedback_describes() {
    let mut driver = open("paxos", 0);
    driver.act(QuestionInput::AnswerQuiz { question: 1, option: 0 });
    run_script(&mut driver.timeline, "expect a3.accepted = Bo").unwrap();
}

#[test]
fn a_dropped_message_stays_on_the_stage_until_its_move_is_undone() {
    let mut driver = open("message-loss", 2);
    let lost = |scene: faultline_scene::Scene| -> Vec<String> {
        let messages = scene.messages.into_iter();
        messages
            .filter(|it| matches!(it.travel, faultline_scene::Travel::Lost(..)))
            .map(|it| it.label)
            .collect()
    };
    driver.make("drop Ana->Bo Message");
    assert_eq!(lost(driver.scene()), ["#1 Party at 7"]);
    driver.act(crate::AttemptInput::Undo);
    for key in ["drop Ana->Bo Message #3", "deliver Ana->Bo Message", "deliver Ana->Bo Message"] {
        driver.make(key);
        assert_eq!(lost(driver.scene()), ["#3 Bring cake"]);
    }
}
