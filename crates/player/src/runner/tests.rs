use faultline_course::{
    Arrangement, Choice, Dial, Goal, Inline, LabeledValue, Labels, Mistake, Note, NoteAnchor, Prediction,
    Question, QuestionKind, ScriptedRun, Setting, Settings, Stage, Trial,
};
use faultline_sim::{CountRange, Predicate};
use proptest::prelude::*;

use super::*;
use crate::prepare::*;
use crate::{WatchReport, Watcher};

mod links;
mod scenes;
mod trials;
mod watcher;

fn text(content: &str) -> Vec<Inline> {
    vec![Inline::Text(content.to_owned())]
}

fn choice(label: &str, correct: bool) -> Choice {
    Choice { text: text(label), correct, feedback: text("because"), belief: None, node: None }
}

fn leaders(count: u32) -> Predicate {
    Predicate::Role { role: "leader".to_owned(), amount: CountRange::exactly(count) }
}

fn crashes(count: u32) -> Predicate {
    Predicate::Fault { verb: "crash".to_owned(), amount: CountRange::exactly(count) }
}

fn goal(id: &str, predicate: Predicate) -> Goal {
    Goal {
        conditions: vec![],
        id: id.to_owned(),
        text: text(id),
        predicate,
        mistakes: vec![],
        hints: vec![text("look closer"), text("do it")],
        solution: String::new(),
        needs_reset: false,
        wrong_path: String::new(),
        explanation: vec![],
    }
}

fn step(title: &str) -> Step {
    Step { title: title.to_owned(), ..Step::default() }
}

fn note(when: Predicate, text: &str) -> Note {
    Note { anchor: NoteAnchor::Node("S1".to_owned()), when, text: text.to_owned() }
}

/// Builds a three-step lesson: predict a Raft election, crash the leader, and read a summary.
fn lesson() -> Lesson {
    let prediction = Prediction {
        question: text("Who leads?"),
        options: vec![choice("S1", false), choice("One", true)],
        needs_all: false,
    };
    let first = Step {
        stage: Some(Stage { script: "run until leader\nrun 200ms".to_owned(), ..Stage::default() }),
        prediction: Some(prediction),
        notes: vec![note(leaders(1), "Two of three are enough.")],
        ..step("Ask")
    };
    let lost = Predicate::Then(vec![leaders(1), leaders(0), leaders(1)]);
    let mut lose = goal("lose", lost);
    lose.mistakes = vec![
        Mistake { when: crashes(3), feedback: text("Nobody is left to lead."), script: String::new() },
        Mistake { when: crashes(2), feedback: text("One alone is no majority."), script: String::new() },
    ];
    let second = Step {
        stage: Some(Stage { before: "run until leader".to_owned(), ..Stage::default() }),
        goals: vec![lose, goal("crash-two", crashes(2))],
        ..step("Do")
    };
    let question = Question {
        staging: None,
        picture: None,
        before: String::new(),
        assumes: vec![],
        shows_code: false,
        is_text_only: false,
        kind: QuestionKind::Prediction,
        question: text("And now?"),
        options: vec![choice("yes", true), choice("no", false)],
    };
    Lesson {
        draft: false,
        glossary: vec![],
        syllabus: Default::default(),
        slug: "test".to_owned(),
        lang: String::new(),
        title: "Test".to_owned(),
        hook: String::new(),
        casting: Default::default(),
        card: Default::default(),
        summary_rules: Default::default(),
        keywords: vec![],
        recap: Default::default(),
        chapter: 6,
        minutes: 5,
        summary: String::new(),
        objectives: vec![],
        prerequisites: vec![],
        protocol: "raft".to_owned(),
        nodes: 3,
        seed: 7,
        set: vec![Setting { knob: "clients".to_owned(), value: "0".to_owned() }],
        layout: Arrangement::Ring,
        labels: Labels::default(),
        takeaway: String::new(),
        panels: vec![],
        palette: vec![],
        knobs: vec![],
        experiments: vec![],
        notes: vec![],
        steps: vec![first, second, step("Read")],
        quiz: vec![question.clone(), question],
        sources: vec![],
        solutions: String::new(),
        puzzle: None,
    }
}

/// Builds a dial for the maximum election timeout. With identical timeouts, no leader is ever elected.
fn timeout_dial() -> Dial {
    let value = |label: &str, value: &str| LabeledValue { label: label.to_owned(), value: value.to_owned() };
    let settings = Settings {
        set: vec![Setting { knob: "election-max".to_owned(), value: "$".to_owned() }],
        ..Settings::default()
    };
    Dial {
        label: "Up to".to_owned(),
        values: vec![value("no longer", "150ms"), value("twice as long", "300ms")],
        scene: ScriptedRun { settings, script: "run 2s".to_owned(), ..ScriptedRun::default() },
        goal: Some(leaders(1)),
        ..Dial::default()
    }
}

fn runner() -> LessonRunner {
    LessonRunner::new(Arc::new(lesson()), LessonProgress::default())
}

/// Returns a runner whose first step goes through every phase.
fn runner_with_all_phases() -> LessonRunner {
    let mut lesson = lesson();
    lesson.steps[0].dial = Some(timeout_dial());
    lesson.steps[0].goals = std::mem::take(&mut lesson.steps[1].goals);
    LessonRunner::new(Arc::new(lesson), LessonProgress::default())
}

#[test]
fn skipping_predictions_still_plays_the_run() {
    let mut runner = LessonRunner::new(Arc::new(lesson()), LessonProgress::default());
    assert_eq!(runner.phase(), Phase::Predict);
    runner.skip_predictions();
    assert_eq!((runner.phase(), runner.shows_explanation()), (Phase::Watch, false));
    runner.finish(Phase::Watch);
    assert!(runner.phase() > Phase::Watch && runner.shows_explanation());
    assert!(runner.progress().predictions.is_empty(), "no answer is recorded");
}

#[test]
fn first_prediction_starts_run_and_is_final() {
    let mut runner = runner();
    assert_eq!((runner.phase(), runner.predict(9)), (Phase::Predict, None));
    let first = runner.predict(0).unwrap();
    assert_eq!((first.correct, runner.phase()), (false, Phase::Watch));
    assert_eq!(runner.predict(1), Some(first));
    assert_eq!(runner.progress().predictions, [first]);
}

#[test]
fn phases_advance_in_order() {
    let mut runner = runner_with_all_phases();
    let mut seen = vec![(runner.phase().as_str(), runner.shows_explanation())];
    runner.predict(1);
    for phase in [Phase::Watch, Phase::Adjust, Phase::Solve] {
        seen.push((runner.phase().as_str(), runner.shows_explanation()));
        assert_eq!(runner.phase(), phase);
        runner.finish(phase);
    }
    seen.push((runner.phase().as_str(), runner.shows_explanation()));
    assert_eq!(seen, [("ask", false), ("watch", false), ("turn", true), ("do", true), ("told", true)]);
    runner.finish(Phase::Watch);
    assert_eq!(runner.phase(), Phase::Done, "phases never go backward");
}

#[test]
fn explanation_is_hidden_until_all_goals_are_met() {
    let mut runner = runner();
    runner.go_to(1);
    assert_eq!((runner.phase(), runner.shows_explanation()), (Phase::Solve, false));
    runner.complete_goal("lose", GoalCost { steps: 9, faults: 2 });
    assert_eq!((runner.phase(), runner.shows_explanation()), (Phase::Solve, false), "one goal remains");
    runner.complete_goal("crash-two", GoalCost { steps: 2, faults: 2 });
    assert_eq!((runner.phase(), runner.shows_explanation()), (Phase::Done, true));
}

#[test]
fn skipping_to_the_end_completes_the_lesson() {
    let mut runner = runner();
    let screens: Vec<Screen> = (0..4).map(|_| runner.advance()).collect();
    assert_eq!(screens, [Screen::Step(1), Screen::Step(2), Screen::End, Screen::End]);
    assert!(runner.progress().completed);
    assert_eq!((runner.back(), runner.phase()), (Screen::Step(2), Phase::Done));
    assert_eq!((runner.back(), runner.phase()), (Screen::Step(1), Phase::Done), "revisited steps are done");
    assert_eq!(
        (runner.back(), runner.phase()),
        (Screen::Step(0), Phase::Predict),
        "an unanswered prediction still comes first"
    );
    assert_eq!(runner.back(), Screen::Step(0));
    runner.go_to(99);
    assert_eq!(runner.screen(), Screen::Step(2));
}

#[test]
fn a_step_that_was_jumped_over_hides_its_explanation_until_it_is_played() {
    let mut lesson = lesson();
    lesson.steps[0].prediction = None;
    let mut linked = LessonRunner::new(Arc::new(lesson), LessonProgress::default());
    linked.open_screen(Screen::Step(2));
    let mut runner = LessonRunner::new(Arc::clone(linked.lesson()), linked.progress().clone());
    for phase in [Phase::Solve, Phase::Watch] {
        runner.back();
        assert_eq!((runner.phase(), runner.shows_explanation()), (phase, false));
    }
    runner.finish(Phase::Watch);
    runner.go_to(2);
    runner.go_to(0);
    assert_eq!(runner.phase(), Phase::Done);
}

#[test]
fn keeps_lowest_goal_cost() {
    let mut runner = runner();
    assert!(runner.complete_goal("lose", GoalCost { steps: 9, faults: 2 }));
    assert!(!runner.complete_goal("lose", GoalCost { steps: 30, faults: 1 }));
    assert!(!runner.complete_goal("lose", GoalCost { steps: 40, faults: 3 }));
    assert_eq!(runner.goal_cost("lose"), Some(GoalCost { steps: 30, faults: 1 }));
    assert!(!runner.complete_goal("no-such-goal", GoalCost { steps: 1, faults: 1 }));
}

#[test]
fn reveals_hints_one_at_a_time() {
    let mut runner = runner();
    let revealed: Vec<usize> = (0..4).map(|_| runner.reveal_hint("lose")).collect();
    assert_eq!(revealed, [1, 2, 2, 2]);
    assert_eq!((runner.reveal_hint("no-such-goal"), runner.revealed_hints("crash-two")), (0, 0));
}

#[test]
fn late_prediction_still_plays_the_run() {
    let mut runner = runner();
    runner.advance();
    runner.back();
    assert_eq!(runner.phase(), Phase::Predict);
    runner.predict(0);
    assert_eq!(runner.phase(), Phase::Watch);
    runner.finish(Phase::Watch);
    assert_eq!(runner.phase(), Phase::Done);
}

#[test]
fn only_first_quiz_answer_counts() {
    let mut runner = runner();
    assert_eq!((runner.answer_quiz(0, 7), runner.answer_quiz(7, 0)), (None, None));
    assert_eq!((runner.answer_quiz(0, 1), runner.answer_quiz(0, 0)), (Some(false), Some(false)));
    assert_eq!(runner.quiz_answer(0).map(|answer| answer.option), Some(1));
    assert!(!runner.progress().completed, "the quiz doesn't complete the lesson");
}

#[test]
fn retrying_the_quiz_keeps_the_first_answers_on_record() {
    let mut runner = runner();
    let count = runner.lesson().quiz.len();
    let answer_all =
        |runner: &mut LessonRunner, option| (0..count).for_each(|it| _ = runner.answer_quiz(it, option));
    runner.retry_quiz();
    answer_all(&mut runner, 1);
    assert_eq!(runner.quiz_scores(), (Some(0), None), "there is nothing to retry before the first try");
    let (first, score) = (runner.progress().quiz.clone(), runner.score());
    runner.retry_quiz();
    assert_eq!((runner.quiz_answer(0), runner.quiz_scores()), (None, (Some(0), None)));
    answer_all(&mut runner, 0);
    let resumed = LessonRunner::new(runner.lesson().clone(), runner.progress().clone());
    assert_eq!(resumed.quiz_scores(), (Some(0), Some(count)));
    assert_eq!((&resumed.progress().quiz, resumed.score()), (&first, score));
}

#[test]
fn score_counts_predictions_goals_and_first_quiz_answers() {
    let mut runner = runner();
    let total = 3 + runner.lesson().quiz.len();
    let points = |runner: &LessonRunner| (runner.score() * total as f64).round() as usize;
    assert!(total > 3 && points(&runner) == 0);
    runner.predict(1);
    runner.complete_goal("lose", GoalCost { steps: 9, faults: 2 });
    assert_eq!(points(&runner), 2);
    runner.complete_goal("crash-two", GoalCost { steps: 9, faults: 2 });
    assert_eq!(points(&runner), 3, "an unanswered question is wrong");
    (0..total - 3).for_each(|question| _ = runner.answer_quiz(question, 0));
    assert_eq!(points(&runner), total);
}

#[test]
fn resumes_progress_and_drops_stale_entries() {
    let mut runner = runner();
    runner.predict(0);
    runner.advance();
    let resumed = LessonRunner::new(Arc::new(lesson()), runner.progress().clone());
    assert_eq!((resumed.screen(), resumed.progress()), (Screen::Step(1), runner.progress()));
    let mut stale = runner.progress().clone();
    stale.step = 900;
    stale.reached = 3;
    stale.predictions.push(PredictionAnswer { step: 7, option: 0, correct: true });
    stale.quiz.push(QuizAnswer { question: 44, option: 0, correct: true });
    stale.goals.insert("gone".to_owned(), GoalCost { steps: 1, faults: 0 });
    let repaired = LessonRunner::new(Arc::new(lesson()), stale);
    assert_eq!(repaired.screen(), Screen::Step(2));
    assert_eq!(
        (
            repaired.progress().predictions.len(),
            repaired.progress().quiz.len(),
            repaired.progress().goals.len()
        ),
        (1, 0, 0)
    );
}

#[test]
fn handles_empty_lesson() {
    let mut runner = LessonRunner::new(
        Arc::new(Lesson { steps: vec![], quiz: vec![], ..lesson() }),
        LessonProgress::default(),
    );
    assert_eq!((runner.phase(), runner.predict(0)), (Phase::Done, None));
    assert_eq!(runner.advance(), Screen::End);
    assert_eq!(runner.back(), Screen::Step(0));
    runner.go_to(5);
}

proptest! {
    /// For any sequence of actions, the phase never goes backward within a visit to a step, and `advance`
    /// always moves to the next screen.
    #[test]
    fn phase_never_goes_backward(actions in prop::collection::vec((0u8..7, 0usize..4), 0..40)) {
        let mut runner = runner_with_all_phases();
        for (action, index) in actions {
            let (screen, phase) = (runner.screen(), runner.phase());
            match action {
                0 => drop(runner.predict(index)),
                1 => runner.finish([Phase::Predict, Phase::Watch, Phase::Adjust, Phase::Solve][index]),
                2 => drop(runner.complete_goal(["lose", "crash-two", "none", ""][index], GoalCost { steps: 1, faults: 1 })),
                3 => drop(runner.reveal_hint("lose")),
                4 => runner.record_failure(),
                5 => drop(runner.back()),
                _ => {
                    let next = match screen {
                        Screen::Step(step) if step < 2 => Screen::Step(step + 1),
                        _ => Screen::End,
                    };
                    prop_assert_eq!(runner.advance(), next);
                }
            }
            prop_assert!(action > 4 || runner.phase() >= phase, "{:?} after {:?}", runner.phase(), phase);
        }
    }
}
