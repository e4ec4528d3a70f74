mod dares;
mod design;
mod fairness;
mod hands;
mod puzzles;
mod questions;
mod remote;
mod rings;

use std::sync::Arc;

use faultline_course::{
    Arrangement, Choice, ClientRequest, Dial, DialFeedback, FaultMove, Goal, Inline, LabeledValue, Lesson,
    Mistake, Note, NoteAnchor, OutcomeRule, Prediction, Rules, ScriptedRun, Setting, Stage, Step,
};
use faultline_scene::{Target, Tone};
use faultline_sim::Predicate;
use serde_json::json;

use super::*;
use crate::activity::{DialState, RepairState, TaskState};
use crate::rehearsal::{Driver, attempt, closing_still, rehearse};
use crate::runner::{Phase, Screen};

fn text(text: &str) -> Vec<Inline> {
    vec![Inline::Text(text.to_owned())]
}

fn field(node: &str, role: &str) -> Predicate {
    Predicate::Field {
        node: node.to_owned(),
        path: "role".to_owned(),
        compare: faultline_sim::CompareOp::Equal,
        value: role.to_owned(),
    }
}

fn labeled(label: &str, value: &str) -> LabeledValue {
    LabeledValue { label: label.to_owned(), value: value.to_owned() }
}

fn setting(knob: &str, value: &str) -> Setting {
    Setting { knob: knob.to_owned(), value: value.to_owned() }
}

fn stage(before: &str, script: &str) -> Option<Stage> {
    Some(Stage { before: before.to_owned(), script: script.to_owned(), ..Stage::default() })
}

/// Builds a lesson in which the clients C1 and C2 compete for a lock. A second, empty step follows `step`.
fn lesson(step: Step) -> Arc<Lesson> {
    let lesson: Lesson = serde_json::from_value(json!({
        "slug": "locks", "title": "Locks", "chapter": 1, "minutes": 1, "summary": "",
        "objectives": [], "protocol": "lease-lock", "nodes": 2, "seed": 1, "layout": Arrangement::Ring,
        "palette": ["drop"], "steps": [], "quiz": [], "sources": [],
        "set": [setting("latency", "constant 10ms"), setting("retry", "0s")],
    }))
    .unwrap();
    Arc::new(Lesson { steps: vec![step, Step::default()], ..lesson })
}

fn outcome() -> Vec<OutcomeRule> {
    let rule = |when, at_end, tone, text: &str| OutcomeRule {
        when,
        at_end,
        tone,
        text: text.to_owned(),
        ..OutcomeRule::default()
    };
    vec![
        OutcomeRule {
            marks: vec!["C2".to_owned()],
            ..rule(Some(field("C2", "holder")), false, Tone::Good, "C2 has it")
        },
        rule(None, true, Tone::Bad, "C2 went without"),
        rule(None, false, Tone::Neutral, "undecided"),
    ]
}

fn prediction_step() -> Step {
    let choice = |label, correct| Choice {
        text: text(label),
        correct,
        feedback: text("It asked first."),
        belief: None,
        node: None,
    };
    let note = Note {
        anchor: NoteAnchor::Node("C1".to_owned()),
        when: field("C1", "holder"),
        text: "The lock is mine.".to_owned(),
    };
    Step {
        stage: stage("", "invoke C1 lock\nrun until C1.role = holder"),
        prediction: Some(Prediction {
            question: text("Who?"),
            options: vec![choice("C1", true), choice("C2", false)],
            needs_all: false,
        }),
        notes: vec![note],
        outcome: outcome(),
        explanation: vec![faultline_course::Block::Paragraph(text("First come, first served."))],
        ..Step::default()
    }
}

fn goal(solution: &str, wrong_path: &str, mistake: &str) -> Goal {
    Goal {
        conditions: vec![],
        id: "second".to_owned(),
        text: text("Get C2 the lock."),
        predicate: field("C2", "holder"),
        mistakes: vec![Mistake {
            when: field("C1", "holder"),
            feedback: text("C1 won."),
            script: mistake.to_owned(),
        }],
        hints: vec![],
        solution: solution.to_owned(),
        needs_reset: false,
        wrong_path: wrong_path.to_owned(),
        explanation: vec![],
    }
}

fn task_step() -> Step {
    let ask = ClientRequest {
        id: "ask".to_owned(),
        by: "C2".to_owned(),
        at: "C2".to_owned(),
        label: "Ask for the lock".to_owned(),
        run: "lock".to_owned(),
        times: 1,
        ..ClientRequest::default()
    };
    let (waits, budget) = (vec!["Acquire".to_owned()], vec![(FaultMove::Drop, 2)]);
    Step {
        stage: stage("invoke C1 lock", ""),
        task: Some(Rules { waits, requests: vec![ask], budget, ..Rules::default() }),
        goals: vec![goal(
            "ask\ndeliver C2->Lock Acquire",
            "drop C1->Lock Acquire",
            "deliver C1->Lock Acquire",
        )],
        outcome: outcome(),
        ..Step::default()
    }
}

impl Driver {
    fn open(step: Step) -> Driver {
        Driver::new(&lesson(step), 0).unwrap()
    }

    /// Sends an input and lets the run play until it pauses.
    fn act(&mut self, input: impl Into<Input>) {
        self.send(input).unwrap();
        self.play_out().unwrap();
    }

    fn make(&mut self, key: &str) {
        self.act(AttemptInput::Move(key.to_owned()));
    }

    fn staging(&self) -> faultline_scene::Staging {
        self.player.staged_scene(&self.timeline).0
    }

    fn banner(&self) -> (String, bool) {
        self.staging().overlay.banner.map(|banner| (banner.text, banner.is_final)).unwrap()
    }

    fn primary(&self) -> Option<PrimaryAction> {
        self.player.primary_action(self.transport())
    }

    fn keys(&self) -> Vec<&str> {
        self.moves().iter().map(|it| it.key.as_str()).collect()
    }

    fn feedback(&self) -> Option<String> {
        match self.player.activity.dial() {
            Some(dial) => dial.feedback(dial.value()?, self.player.runner().phase()).map(str::to_owned),
            None => self.task().feedback().map(faultline_course::plain_text),
        }
    }

    fn task(&self) -> &TaskState {
        self.player.task().unwrap()
    }

    fn dial(&self) -> &DialState {
        self.player.activity.dial().unwrap()
    }

    fn repair(&self) -> &RepairState {
        self.player.activity.repair().unwrap()
    }
}

#[test]
fn verdict_waits_until_the_last_note_is_read() {
    let mut driver = Driver::open(prediction_step());
    assert_eq!(driver.primary(), None);
    driver.send(QuestionInput::Predict(1)).unwrap();
    assert_eq!(driver.primary(), Some(PrimaryAction::SkipAhead));
    while driver.staging().overlay.notes.is_empty() {
        driver.tick(16.0).unwrap();
    }
    driver.tick(1_000.0).unwrap();
    assert_eq!(driver.banner(), ("C2 went without".to_owned(), false));
    assert!(!driver.player.question().is_revealed());
    driver.play_out().unwrap();
    assert_eq!(driver.banner(), ("C2 went without".to_owned(), true));
    assert_eq!(
        driver.conclusions,
        ["Not right. The answer is: C1. It asked first. First come, first served."]
    );
    assert_eq!(driver.primary(), Some(PrimaryAction::Next));
}

#[test]
fn banner_keeps_an_unanswered_prediction_secret() {
    let mut driver = Driver::open(prediction_step());
    driver.timeline.seek(driver.timeline.len());
    driver.act(Input::Seek);
    assert_eq!(driver.banner().0, "undecided");
    assert_eq!(driver.player.runner().phase(), Phase::Predict);
}

#[test]
fn notes_follow_the_cursor_and_go_when_false() {
    let script = "invoke C1 lock\nrun until C1.role = holder\ninvoke C1 unlock\nrun 1s";
    let mut driver = Driver::open(Step { stage: stage("", script), ..prediction_step() });
    driver.act(QuestionInput::Predict(0));
    let visible: Vec<usize> = (0..=driver.timeline.len())
        .map(|cursor| {
            driver.timeline.seek(cursor);
            driver.act(Input::Seek);
            driver.staging().overlay.notes.len()
        })
        .collect();
    assert_eq!((visible[0], visible.iter().sum::<usize>(), visible[visible.len() - 1]), (0, 1, 0));
}

#[test]
fn follow_up_waits_for_a_tap_and_continues_the_run() {
    let follow_up = ScriptedRun {
        script: "invoke C1 unlock\nrun 1s".to_owned(),
        continues: true,
        ..ScriptedRun::default()
    };
    let mut driver = Driver::open(Step { follow_ups: vec![follow_up], ..prediction_step() });
    driver.send(QuestionInput::Predict(0)).unwrap();
    driver.act(Navigation::Primary);
    let (cursor, digest) = (driver.timeline.cursor(), driver.timeline.digest());
    assert_eq!((driver.primary(), driver.is_playing), (Some(PrimaryAction::FollowUp(0)), false));
    assert!(driver.player.question().is_revealed() && !driver.player.question().shows_explanation());
    driver.send(Navigation::Primary).unwrap();
    assert_eq!((driver.timeline.cursor(), driver.timeline.digest()), (cursor, digest));
    driver.play_out().unwrap();
    assert_eq!(driver.primary(), Some(PrimaryAction::Next));
}

#[test]
fn follow_up_is_offered_after_the_answer_that_no_value_works() {
    let scene = |script: &str| ScriptedRun { script: script.to_owned(), ..ScriptedRun::default() };
    let dial = Dial {
        values: vec![labeled("The first", "C1"), labeled("The second", "C2")],
        scene: scene("invoke $ lock\nrun 30ms"),
        no_solution_label: "Nobody".to_owned(),
        ..Dial::default()
    };
    let follow_ups = vec![scene("invoke C2 lock\nrun 30ms")];
    let step = Step { stage: stage("", ""), dial: Some(dial), follow_ups, ..Step::default() };
    for tries_first in [false, true] {
        let mut driver = Driver::open(step.clone());
        if tries_first {
            driver.act(DialInput::Choose(0));
            assert_eq!(driver.primary(), None);
        }
        driver.send(DialInput::ChooseNone).unwrap();
        assert_eq!(driver.primary(), Some(PrimaryAction::FollowUp(0)));
        driver.act(Navigation::Primary);
        assert_eq!(driver.primary(), Some(PrimaryAction::Next));
    }
}

#[test]
fn play_cycles_through_the_runs_only_in_a_demonstration() {
    let follow_up = ScriptedRun { script: "invoke C2 lock\nrun 30ms".to_owned(), ..ScriptedRun::default() };
    let mut driver = Driver::open(Step { follow_ups: vec![follow_up], ..prediction_step() });
    driver.timeline.seek(driver.timeline.len());
    driver.act(Input::Seek);
    driver.act(Input::Play);
    assert_eq!(driver.player.run_id(), Some(RunId::Main));

    driver.act(Navigation::Demonstrate);
    assert_eq!(driver.banner().0, "C2 went without", "nobody can answer, so the outcome is no secret");
    for expected in [RunId::FollowUp(0), RunId::Main] {
        driver.act(Input::Play);
        assert_eq!(driver.player.run_id(), Some(expected));
    }
}

#[test]
fn summary_pictures_the_last_step_unless_it_names_another() {
    let mut lesson = Lesson { steps: vec![prediction_step(); 2], ..Lesson::clone(&lesson(Step::default())) };
    assert_eq!(closing_still(&Arc::new(lesson.clone())).map(|still| still.step), Some(1));
    lesson.recap.picture = Some(0);
    assert_eq!(closing_still(&Arc::new(lesson)).map(|still| still.step), Some(0));
}

#[test]
fn summary_pictures_a_slider_at_its_winning_value() {
    let dial = Dial {
        values: vec![labeled("The second", "C2"), labeled("The first", "C1")],
        scene: ScriptedRun { script: "invoke $ lock\nrun 30ms".to_owned(), ..ScriptedRun::default() },
        goal: Some(field("C2", "holder")),
        ..Dial::default()
    };
    let step = Step { stage: stage("", ""), dial: Some(dial), outcome: outcome(), ..Step::default() };
    assert_eq!(closing_still(&lesson(step)).unwrap().scene.banner.unwrap().tone, Tone::Good);
}

#[test]
fn move_chosen_during_another_is_made_next() {
    let mut driver = Driver::open(task_step());
    driver.send(AttemptInput::Move("ask".to_owned())).unwrap();
    driver.send(AttemptInput::Move("deliver C1->Lock Acquire".to_owned())).unwrap();
    assert_eq!(driver.moves_made(), ["ask"]);
    driver.play_out().unwrap();
    assert_eq!(driver.feedback().as_deref(), Some("C1 won."));
}

#[test]
fn answered_prediction_reopens_at_its_outcome() {
    let mut driver = Driver::open(prediction_step());
    driver.act(QuestionInput::Predict(0));
    driver.send(Navigation::Next).unwrap();
    driver.send(Navigation::Back).unwrap();
    assert_eq!(driver.banner().0, "C2 went without");
}

#[test]
fn skipped_task_stays_open_and_is_demonstrated() {
    let mut driver = Driver::open(task_step());
    assert!(driver.player.cx.runner.open_screen(Screen::Step(1)));
    assert!(driver.player.cx.runner.open_screen(Screen::Step(0)));
    assert_eq!(
        (driver.player.cx.runner.phase(), driver.player.question().shows_explanation()),
        (Phase::Solve, false)
    );
    driver.act(Navigation::Demonstrate);
    assert_eq!(driver.player.run_id(), Some(RunId::Demonstration));
}

#[test]
fn trying_a_value_is_a_mistake_only_in_a_choice_with_a_right_answer() {
    let is_exploring = |buttons, no_solution_label: &str| {
        let dial = Dial {
            label: "Who asks?".to_owned(),
            values: vec![labeled("The first", "C1"), labeled("The second", "C2")],
            scene: ScriptedRun { script: "invoke $ lock\nrun 30ms".to_owned(), ..ScriptedRun::default() },
            goal: no_solution_label.is_empty().then(|| field("C2", "holder")),
            no_solution_label: no_solution_label.to_owned(),
            buttons,
            ..Dial::default()
        };
        let mut driver = Driver::open(Step { stage: stage("", ""), dial: Some(dial), ..Step::default() });
        driver.act(DialInput::Choose(0));
        driver.dial().is_exploring(0)
    };
    assert_eq!(
        [is_exploring(true, ""), is_exploring(false, ""), is_exploring(true, "Nobody")],
        [false, true, true]
    );
}

#[test]
fn replaying_an_incident_unchanged_is_not_a_wrong_answer() {
    for incident in faultline_course::content::incidents().unwrap().into_iter().filter(|it| !it.is_outage()) {
        let (slug, dial) = (incident.slug.clone(), incident.steps[0].dial.clone().unwrap());
        let mut driver = Driver::new(&Arc::new(incident), 0).unwrap();
        driver.act(DialInput::Choose(0));
        let state = driver.dial();
        assert_eq!((state.result(0), state.mark(0)), (Some(false), None), "{slug}");
        assert!(state.is_exploring(0) && !state.is_exploring(1), "{slug}");
        assert_eq!(driver.feedback().as_deref(), dial.feedback_for(0), "{slug}");
    }
}

#[test]
fn a_choice_opens_on_the_steps_own_setup_if_its_options_replace_it() {
    let opening_event = |before: &str| {
        let dial = Dial {
            label: "Who asks?".to_owned(),
            values: vec![labeled("The first", "C1"), labeled("The second", "C2")],
            scene: ScriptedRun {
                setup: "invoke $ lock".to_owned(),
                script: "run 30ms".to_owned(),
                ..ScriptedRun::default()
            },
            goal: Some(field("C2", "holder")),
            no_solution_label: String::new(),
            buttons: true,
            ..Dial::default()
        };
        Driver::open(Step { stage: stage(before, ""), dial: Some(dial), ..Step::default() }).timeline.cursor()
    };
    assert!(opening_event("invoke C1 lock\nrun 30ms") > opening_event(""));
}

#[test]
fn right_choice_strikes_out_the_failed_one() {
    let dial = Dial {
        label: "Who asks?".to_owned(),
        values: vec![labeled("The first", "C1"), labeled("The second", "C2")],
        scene: ScriptedRun { script: "invoke $ lock\nrun 30ms".to_owned(), ..ScriptedRun::default() },
        goal: Some(field("C2", "holder")),
        no_solution_label: String::new(),
        buttons: true,
        feedback: vec![DialFeedback { label: "The first".to_owned(), text: "Wrong client.".to_owned() }],
        ..Dial::default()
    };
    let mut driver =
        Driver::open(Step { stage: stage("", ""), dial: Some(dial), outcome: outcome(), ..Step::default() });
    assert_eq!((driver.dial().value(), driver.primary()), (None, None));
    driver.act(DialInput::Choose(0));
    assert_eq!(driver.feedback().as_deref(), Some("Wrong client."));
    assert_eq!(driver.primary(), Some(PrimaryAction::TryAnother));
    let failure = driver.scene().banner.unwrap();
    driver.send(DialInput::Choose(1)).unwrap();
    assert_eq!(driver.scene().banner.unwrap().replaces, "");
    driver.play_out().unwrap();
    assert_eq!((failure.tone, failure.label()), (Tone::Bad, driver.scene().banner.unwrap().replaces));
    assert_eq!((driver.feedback(), driver.primary()), (None, Some(PrimaryAction::Next)));
}

#[test]
fn task_pauses_at_each_decision_and_animates_deliveries() {
    let mut driver = Driver::open(task_step());
    assert_eq!(driver.keys(), ["ask", "deliver C1->Lock Acquire", "drop C1->Lock Acquire"]);
    driver.is_playing = true;
    driver.play_out().unwrap();
    assert_eq!(
        (driver.timeline.cursor(), driver.staging().overlay.paused),
        (driver.player.run().unwrap().start(), true),
        "time can't be started"
    );

    driver.act(Touch::Tap(Target::Node(driver.timeline.world().cast().find("C2").unwrap())));
    assert_eq!(driver.keys().len(), 4, "`ask` is used up: {:?}", driver.keys());
    driver.send(Touch::Use(driver.moves()[1].open)).unwrap();
    driver.tick(16.0).unwrap();
    assert_eq!(driver.staging().overlay.arriving.len(), 1);
    driver.play_out().unwrap();
    assert_eq!(driver.banner(), ("C2 has it".to_owned(), true));
    assert_eq!((driver.primary(), driver.keys().len()), (Some(PrimaryAction::Next), 0));
}

#[test]
fn mistake_ends_the_attempt_until_it_is_undone() {
    let mut driver = Driver::open(task_step());
    driver.make("ask");
    let digest = driver.timeline.digest();
    driver.make("deliver C1->Lock Acquire");
    assert_eq!((driver.feedback().as_deref(), driver.keys().len()), (Some("C1 won."), 0));
    assert_eq!(driver.player.runner().progress().failed_attempts, 1);
    driver.act(AttemptInput::Undo);
    assert_eq!((driver.timeline.digest(), driver.feedback(), driver.keys().len()), (digest, None, 4));
    driver.act(AttemptInput::Undo);
    assert_eq!((driver.keys()[0], driver.player.has_acted(&driver.timeline)), ("ask", false));
}

#[test]
fn good_outcome_is_muted_while_the_goal_is_unmet() {
    let held = OutcomeRule { tone: Tone::Good, text: "It held".to_owned(), ..OutcomeRule::default() };
    let mut driver = Driver::open(Step { outcome: vec![held], ..task_step() });
    driver.make("ask");
    driver.make("deliver C1->Lock Acquire");
    assert!(driver.staging().overlay.banner.unwrap().is_muted);
}

#[test]
fn running_out_of_moves_fails() {
    let mut driver = Driver::open(task_step());
    ["ask", "drop C1->Lock Acquire", "drop C2->Lock Acquire"].into_iter().for_each(|key| driver.make(key));
    assert!(driver.feedback().unwrap().starts_with("No moves are left"));
    assert_eq!(
        (driver.banner().0.as_str(), driver.primary()),
        ("C2 went without", Some(PrimaryAction::Reset))
    );
}

#[test]
fn loss_names_the_missing_condition() {
    let mut step = task_step();
    step.goals[0].predicate = Predicate::All(vec![Predicate::Quiet, field("C2", "holder")]);
    step.goals[0].conditions = vec!["All is quiet".to_owned(), "C2 has the lock".to_owned()];
    let mut driver = Driver::open(step);
    ["ask", "drop C1->Lock Acquire", "drop C2->Lock Acquire"].into_iter().for_each(|key| driver.make(key));
    assert_eq!(driver.player.checklist(0, &driver.timeline), [true, false]);
    assert_eq!(driver.feedback().unwrap(), "No moves are left. Still missing: C2 has the lock.");
}

#[test]
fn task_ends_on_the_frame_that_shows_the_win() {
    let mut step = task_step();
    step.goals[0].predicate = Predicate::InFlight { from: None, to: Some("C1".to_owned()), kind: None };
    let mut driver = Driver::open(step);
    driver.make("deliver C1->Lock Acquire");
    assert!(driver.task().is_won());
    assert_eq!(driver.scene().messages.len(), 1, "the move would have gone on to deliver the reply");
}

#[test]
fn next_handle_is_there_while_the_move_plays_and_cuts_it_short() {
    let mut step = task_step();
    step.task.as_mut().unwrap().requests[0].when = Some(field("C1", "holder"));
    step.goals[0].mistakes.clear();
    let mut driver = Driver::open(step);
    driver.send(AttemptInput::Move("deliver C1->Lock Acquire".to_owned())).unwrap();
    let ask = driver.task().next_moves()[0].open;
    assert_eq!(driver.scene().handles[0].gesture, ask.gesture);
    driver.send(Touch::Use(ask)).unwrap();
    driver.send(Input::Seek).unwrap();
    assert_eq!(driver.moves_made(), ["deliver C1->Lock Acquire", "ask"]);
}

#[test]
fn move_that_is_going_to_lose_still_offers_the_next_ones() {
    let mut driver = Driver::open(task_step());
    driver.send(AttemptInput::Move("deliver C1->Lock Acquire".to_owned())).unwrap();
    assert!(driver.task().is_playing() && !driver.scene().handles.is_empty());
}

#[test]
fn confetti_is_for_the_main_win_and_never_for_a_wrong_guess() {
    let celebrates = |steps: Vec<Step>, guess| {
        let mut driver =
            Driver::new(&Arc::new(Lesson { steps, ..Lesson::clone(&lesson(task_step())) }), 0).unwrap();
        driver.send(QuestionInput::Predict(guess)).unwrap();
        driver.player.cx.celebrate();
        !driver.player.cx.commands.is_empty()
    };
    let step = || Step { prediction: prediction_step().prediction, ..task_step() };
    assert!(celebrates(vec![step()], 0));
    assert!(!celebrates(vec![step()], 1));
    assert!(!celebrates(vec![step(), task_step()], 0));
}

/// Returns `true` if the progress that the page saves has the goal.
fn is_saved(driver: &Driver) -> bool {
    driver.player.settled_runner().goal_cost("second").is_some()
}

#[test]
fn winning_move_is_saved_before_it_plays_out() {
    let mut driver = Driver::open(task_step());
    driver.make("ask");
    assert!(!is_saved(&driver) && driver.task().win().is_none());
    let winning_move = AttemptInput::Move("deliver C2->Lock Acquire".to_owned());
    let commands = driver.player.update(winning_move.into(), &driver.timeline, Transport::Paused);
    assert!(is_saved(&driver));
    driver.execute(commands).unwrap();
    assert_eq!(driver.player.runner().phase(), Phase::Solve, "the verdict still waits");
    let run = driver.timeline.copy_until(driver.task().win().unwrap().length).to_run();
    driver.play_out().unwrap();
    assert_eq!(run, driver.timeline.to_run());
}

#[test]
fn earned_goal_survives_leaving_before_the_verdict() {
    let leaving = [Navigation::Next, Navigation::Enter, Navigation::Adopt(None)].map(Input::from);
    for input in leaving.into_iter().chain([AttemptInput::Reset, AttemptInput::Undo].map(Input::from)) {
        let mut driver = Driver::open(task_step());
        driver.make("ask");
        driver.send(AttemptInput::Move("deliver C2->Lock Acquire".to_owned())).unwrap();
        driver.send(input.clone()).unwrap();
        assert!(is_saved(&driver), "{input:?}");
    }
}

#[test]
fn task_goes_on_if_the_workbench_interrupts_the_winning_move() {
    let mut driver = Driver::open(task_step());
    driver.make("ask");
    driver.send(AttemptInput::Move("deliver C2->Lock Acquire".to_owned())).unwrap();
    driver.execute(vec![Command::Pause, Command::Perform("crash C1".to_owned())]).unwrap();
    assert!(!driver.task().is_over() && !driver.scene().handles.is_empty());
}

#[test]
fn demonstration_earns_nothing() {
    let mut driver = Driver::open(task_step());
    driver.send(Navigation::Demonstrate).unwrap();
    driver.is_playing = true;
    driver.play_out().unwrap();
    assert_eq!((driver.banner().0.as_str(), is_saved(&driver)), ("C2 has it", false));
}

#[test]
fn rehearsal_covers_every_path_within_the_reserved_room() {
    let rehearsal = rehearse(&lesson(task_step()), 0).unwrap();
    let names: Vec<&str> = rehearsal.stills.iter().map(|still| still.name.as_str()).collect();
    assert_eq!(
        names,
        [
            "start",
            "try-1-move-1",
            "try-1-end",
            "wrong-move-1",
            "wrong-end",
            "move-1",
            "move-2",
            "solution-end"
        ]
    );
    let results: Vec<_> = rehearsal.runs.iter().map(|run| (run.goal_met, run.mistake)).collect();
    assert_eq!(results, [(false, Some(0)), (false, None), (true, None)]);
    let mut reserved = rehearsal.stills[0].staging.requirements.clone();
    for still in &rehearsal.stills {
        assert!(!reserved.include(&still.scene), "{} needs more room", still.name);
    }
}

#[test]
fn unavailable_move_lists_the_valid_ones() {
    let error = attempt(&lesson(task_step()), 0, "ask\nask").err().unwrap().to_string();
    assert!(error.contains("move 2, `ask`") && error.contains("deliver C2->Lock Acquire"), "{error}");
}
