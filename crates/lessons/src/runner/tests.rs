use faultline_sim::{Amount, Predicate};
use proptest::prelude::*;

use super::*;
use crate::prose::Inline;
use crate::{
    Choice, Contrast, Dial, Goal, Layout, Note, NotePlace, Prediction, Question, QuestionKind, Scene,
    Setting, Settings, Side, Stage, Trial, Try, Words,
};

mod links;
mod pairs;
mod scenes;
mod trials;
mod watching;

fn text(words: &str) -> Vec<Inline> {
    vec![Inline::Text(words.to_owned())]
}

fn choice(words: &str, right: bool) -> Choice {
    Choice { text: text(words), right, feedback: text("because"), belief: None }
}

fn leaders(count: u32) -> Predicate {
    Predicate::Role { role: "leader".to_owned(), amount: Amount::exactly(count) }
}

fn crashes(count: u32) -> Predicate {
    Predicate::Fault { verb: "crash".to_owned(), amount: Amount::exactly(count) }
}

fn goal(id: &str, predicate: Predicate) -> Goal {
    Goal {
        id: id.to_owned(),
        text: text(id),
        predicate,
        par: None,
        tries: vec![],
        hints: vec![text("look closer"), text("do it")],
        solution: String::new(),
        wrong: String::new(),
        resists: None,
        search: None,
    }
}

fn step(title: &str) -> Step {
    Step { title: title.to_owned(), ..Step::default() }
}

fn note(when: Predicate, says: &str) -> Note {
    Note { at: NotePlace::Node("S1".to_owned()), when, says: says.to_owned() }
}

/// Who leads? The cluster loses its leader, and then another one. That was it.
fn lesson() -> Lesson {
    let ask = Prediction {
        question: text("Who leads?"),
        options: vec![choice("S1", false), choice("One", true)],
        needs_all: false,
    };
    let first = Step {
        stage: Some(Stage { script: "run until leader\nrun 200ms".to_owned(), ..Stage::default() }),
        prediction: Some(ask),
        until: Some(leaders(1)),
        notes: vec![note(leaders(1), "Two of three are enough.")],
        ..step("Ask")
    };
    let lost = Predicate::Then(vec![leaders(1), leaders(0), leaders(1)]);
    let mut lose = goal("lose", lost);
    lose.tries = vec![
        Try { when: crashes(3), says: text("Nobody is left to lead."), by: String::new() },
        Try { when: crashes(2), says: text("One alone is no majority."), by: String::new() },
    ];
    let second = Step {
        stage: Some(Stage { before: "run until leader".to_owned(), ..Stage::default() }),
        goals: vec![lose, goal("crash-two", crashes(2))],
        ..step("Do")
    };
    let question = Question {
        kind: QuestionKind::Prediction,
        question: text("And now?"),
        stage: None,
        options: vec![choice("yes", true), choice("no", false)],
    };
    Lesson {
        id: "L99".to_owned(),
        slug: "test".to_owned(),
        lang: String::new(),
        title: "Test".to_owned(),
        topic: String::new(),
        chapter: 6,
        minutes: 5,
        summary: String::new(),
        objectives: vec![],
        prerequisites: vec![],
        protocol: "raft".to_owned(),
        nodes: 3,
        seed: 7,
        set: vec![Setting { knob: "clients".to_owned(), value: "0".to_owned() }],
        layout: Layout::Ring,
        words: Words::default(),
        takeaway: String::new(),
        panels: vec![],
        palette: vec![],
        knobs: vec![],
        experiments: vec![],
        notes: vec![],
        steps: vec![first, second, step("Read")],
        quiz: vec![question.clone(), question],
        sources: vec![],
    }
}

/// By how much the servers' patience differs. If all wait equally long, nobody ever leads.
fn patience() -> Dial {
    let value = |words: &str, value: &str| Setting { knob: words.to_owned(), value: value.to_owned() };
    let settings = Settings { set: vec![value("election-max", "$")], ..Settings::default() };
    Dial {
        second: None,
        label: "Up to".to_owned(),
        values: vec![value("no longer", "150ms"), value("twice as long", "300ms")],
        scene: Scene { settings, script: "run 2s".to_owned(), ..Scene::default() },
        goal: Some(leaders(1)),
        none: String::new(),
        buttons: false,
        says: vec![],
    }
}

fn runner() -> Runner {
    Runner::new(Arc::new(lesson()), LessonProgress::default())
}

/// A step that has everything that a step can have.
fn with_all_parts() -> Runner {
    let mut lesson = lesson();
    lesson.steps[0].dial = Some(patience());
    lesson.steps[0].goals = std::mem::take(&mut lesson.steps[1].goals);
    Runner::new(Arc::new(lesson), LessonProgress::default())
}

#[test]
fn a_class_that_answers_aloud_sees_what_comes_of_each_question() {
    let mut runner = Runner::new(Arc::new(lesson()), LessonProgress::default());
    assert_eq!(runner.phase(), Phase::Ask);
    runner.ask_nobody();
    assert_eq!((runner.phase(), runner.explained()), (Phase::Watch, false));
    runner.finish(Phase::Watch);
    assert!(runner.phase() > Phase::Watch && runner.explained());
    assert!(runner.record().predictions.is_empty(), "nobody has answered");
}

#[test]
fn an_answer_starts_the_run_and_stays() {
    let mut runner = runner();
    assert_eq!((runner.phase(), runner.predict(9)), (Phase::Ask, None));
    let first = runner.predict(0).unwrap();
    assert_eq!((first.right, runner.phase()), (false, Phase::Watch));
    assert_eq!(runner.predict(1), Some(first));
    assert_eq!(runner.record().predictions, [first]);
}

#[test]
fn a_step_asks_shows_is_turned_is_done_and_then_all_is_told() {
    let mut runner = with_all_parts();
    let mut seen = vec![(runner.phase().word(), runner.explained())];
    runner.predict(1);
    for phase in [Phase::Watch, Phase::Turn, Phase::Do] {
        seen.push((runner.phase().word(), runner.explained()));
        assert_eq!(runner.phase(), phase);
        runner.finish(phase);
    }
    seen.push((runner.phase().word(), runner.explained()));
    assert_eq!(seen, [("ask", false), ("watch", false), ("turn", true), ("do", true), ("told", true)]);
    runner.finish(Phase::Watch);
    assert_eq!(runner.phase(), Phase::Told, "what is done stays done");
}

#[test]
fn met_goals_finish_a_step_and_its_why_does_not_give_them_away() {
    let mut runner = runner();
    runner.open_at(1);
    assert_eq!((runner.phase(), runner.explained()), (Phase::Do, false));
    runner.meet("lose", GoalCost { steps: 9, faults: 2 });
    assert_eq!((runner.phase(), runner.explained()), (Phase::Do, false), "one goal is open");
    runner.meet("crash-two", GoalCost { steps: 2, faults: 2 });
    assert_eq!((runner.phase(), runner.explained()), (Phase::Told, true));
}

#[test]
fn nothing_refuses_to_go_on_and_reaching_the_end_completes() {
    let mut runner = runner();
    let screens: Vec<Screen> = (0..4).map(|_| runner.advance()).collect();
    assert_eq!(screens, [Screen::Step(1), Screen::Step(2), Screen::End, Screen::End]);
    assert!(runner.record().completed);
    assert_eq!((runner.back(), runner.phase()), (Screen::Step(2), Phase::Told));
    assert_eq!((runner.back(), runner.phase()), (Screen::Step(1), Phase::Told), "its why can be read");
    assert_eq!(
        (runner.back(), runner.phase()),
        (Screen::Step(0), Phase::Ask),
        "its question still comes first"
    );
    assert_eq!(runner.back(), Screen::Step(0));
    runner.open_at(99);
    assert_eq!(runner.screen(), Screen::Step(2));
}

#[test]
fn the_best_attempt_at_a_goal_is_kept() {
    let mut runner = runner();
    assert!(runner.meet("lose", GoalCost { steps: 9, faults: 2 }));
    assert!(!runner.meet("lose", GoalCost { steps: 30, faults: 1 }));
    assert!(!runner.meet("lose", GoalCost { steps: 40, faults: 3 }));
    assert_eq!(runner.met("lose"), Some(GoalCost { steps: 30, faults: 1 }));
    assert!(!runner.meet("no-such-goal", GoalCost { steps: 1, faults: 1 }));
}

#[test]
fn hints_come_one_rung_at_a_time_and_end() {
    let mut runner = runner();
    let taken: Vec<usize> = (0..4).map(|_| runner.hint("lose")).collect();
    assert_eq!(taken, [1, 2, 2, 2]);
    assert_eq!((runner.hint("no-such-goal"), runner.hints("crash-two")), (0, 0));
}

#[test]
fn an_answer_that_is_given_on_the_way_back_is_shown_like_any_other() {
    let mut runner = runner();
    runner.advance();
    runner.back();
    assert_eq!(runner.phase(), Phase::Ask);
    runner.predict(0);
    assert_eq!(runner.phase(), Phase::Watch);
    runner.finish(Phase::Watch);
    assert_eq!(runner.phase(), Phase::Told);
}

#[test]
fn the_first_answer_of_the_quiz_counts() {
    let mut runner = runner();
    assert_eq!((runner.answer(0, 7), runner.answer(7, 0)), (None, None));
    assert_eq!((runner.answer(0, 1), runner.answer(0, 0)), (Some(false), Some(false)));
    assert_eq!(runner.answered(0).map(|answered| answered.option), Some(1));
    assert!(!runner.record().completed, "it stands behind the end");
}

#[test]
fn the_score_is_the_share_of_answers_and_goals() {
    let mut runner = runner();
    assert!(runner.score().abs() < f64::EPSILON);
    runner.predict(1);
    runner.meet("lose", GoalCost { steps: 9, faults: 2 });
    assert!((runner.score() - 2.0 / 3.0).abs() < 1e-9);
    runner.meet("crash-two", GoalCost { steps: 9, faults: 2 });
    assert!((runner.score() - 1.0).abs() < f64::EPSILON);
}

#[test]
fn a_record_survives_and_one_of_another_edition_is_used_as_far_as_it_fits() {
    let mut runner = runner();
    runner.predict(0);
    runner.advance();
    let again = Runner::new(Arc::new(lesson()), runner.record().clone());
    assert_eq!((again.screen(), again.record()), (Screen::Step(1), runner.record()));
    let mut odd = runner.record().clone();
    odd.step = 900;
    odd.reached = 3;
    odd.predictions.push(Predicted { step: 7, option: 0, right: true });
    odd.quiz.push(Answered { question: 44, option: 0, right: true });
    odd.goals.insert("gone".to_owned(), GoalCost { steps: 1, faults: 0 });
    let fitted = Runner::new(Arc::new(lesson()), odd);
    assert_eq!(fitted.screen(), Screen::Step(2));
    assert_eq!(
        (fitted.record().predictions.len(), fitted.record().quiz.len(), fitted.record().goals.len()),
        (1, 0, 0)
    );
}

#[test]
fn a_lesson_without_steps_or_quiz_neither_panics_nor_traps() {
    let mut runner =
        Runner::new(Arc::new(Lesson { steps: vec![], quiz: vec![], ..lesson() }), LessonProgress::default());
    assert_eq!((runner.phase(), runner.predict(0)), (Phase::Told, None));
    assert_eq!(runner.advance(), Screen::End);
    assert_eq!(runner.back(), Screen::Step(0));
    runner.open_at(5);
}

proptest! {
    /// Whatever a learner does in whatever order: within a visit a step never waits for something again, and
    /// it is always one tap to the next screen.
    #[test]
    fn a_step_only_goes_forward(deeds in prop::collection::vec((0u8..7, 0usize..4), 0..40)) {
        let mut runner = with_all_parts();
        for (deed, which) in deeds {
            let (screen, phase) = (runner.screen(), runner.phase());
            match deed {
                0 => drop(runner.predict(which)),
                1 => runner.finish([Phase::Ask, Phase::Watch, Phase::Turn, Phase::Do][which]),
                2 => drop(runner.meet(["lose", "crash-two", "none", ""][which], GoalCost { steps: 1, faults: 1 })),
                3 => drop(runner.hint("lose")),
                4 => runner.fail(),
                5 => drop(runner.back()),
                _ => {
                    let next = match screen {
                        Screen::Step(step) if step < 2 => Screen::Step(step + 1),
                        _ => Screen::End,
                    };
                    prop_assert_eq!(runner.advance(), next);
                }
            }
            prop_assert!(deed > 4 || runner.phase() >= phase, "{:?} after {:?}", runner.phase(), phase);
        }
    }
}
