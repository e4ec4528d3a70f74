//! Tests the gremlin's search, and design steps.

use std::sync::Arc;

use faultline_course::{Lesson, Puzzle, Verdict, compile, plain_text};
use faultline_scene::{Mood, Tone};

use crate::activity::{DesignPhase, DesignState};
use crate::attack::Attack;
use crate::rehearsal::Driver;
use crate::runner::{LessonRunner, Phase};
use crate::task::Gremlin;
use crate::{AttemptInput, DesignAction, DesignInput, Input, Navigation, Player};

const SILENT: [usize; 2] = [0, 1];
const FORGETFUL: [usize; 2] = [1, 0];
const SOUND: [usize; 2] = [1, 1];

fn unsolved() -> Lesson {
    compile("design.md", include_str!("design.md")).unwrap_or_else(|error| panic!("{error}"))
}

fn judge(lesson: &Lesson, picks: &[usize]) -> Verdict {
    Gremlin::new(lesson, 0).unwrap().judge(lesson, picks, usize::MAX).unwrap().unwrap()
}

fn solved() -> Arc<Lesson> {
    let mut lesson = unsolved();
    let design = lesson.steps[0].design.as_mut().unwrap();
    design.verdicts = design.designs().iter().map(|picks| judge(&unsolved(), picks)).collect();
    Arc::new(lesson)
}

fn release(lesson: &Arc<Lesson>, picks: [usize; 2]) -> Driver {
    let mut driver = Driver::new(lesson, 0).unwrap();
    driver.send(DesignInput::Propose(picks.into())).unwrap();
    driver.send(Navigation::Primary).unwrap();
    driver
}

fn state(driver: &Driver) -> &DesignState {
    driver.player.activity().design().unwrap()
}

/// Presses the main button until the attacks are over, and returns the banner after each turn.
fn watch(driver: &mut Driver) -> Vec<String> {
    let mut banners = vec![];
    loop {
        assert!(state(driver).ticks().contains(&None) && !driver.player.question().shows_explanation());
        driver.play_out().unwrap();
        banners.push(driver.scene().banner.unwrap().text);
        if state(driver).phase() != DesignPhase::Watching {
            return banners;
        }
        driver.send(Navigation::Primary).unwrap();
    }
}

#[test]
fn the_gremlin_breaks_safety_and_liveness() {
    let [forgetful, silent, sound] = [FORGETFUL, SILENT, SOUND].map(|picks| judge(&unsolved(), &picks));
    assert_eq!([forgetful.broken, silent.broken, sound.broken], [Some(0), Some(1), None]);
    assert_eq!(forgetful.attacks[0].lines().count(), 5);
    assert!(silent.attacks[0].matches("timeout").count() > 1, "the client gets free retries");
    assert!(sound.attacks[0].starts_with(&forgetful.attacks[0]) && sound.attacks[1].contains("drop"));
}

#[test]
fn a_fault_is_undone_unless_the_aim_says_otherwise() {
    let text = include_str!("design.md").replace("drop: 1, reboot: 1, timeout: 1", "crash: 1, timeout: 0");
    let broken = |text: &str| judge(&compile("design.md", text).unwrap(), &SOUND).broken;
    assert_eq!(broken(&text), None);
    assert_eq!(broken(&text.replace("eventually:", "stays-down: true, eventually:")), Some(1));
}

#[test]
fn a_request_that_is_a_fault_is_not_made_once_the_gremlin_has_stopped() {
    let text = include_str!("design.md").replace("label: Pay,", "label: Pay, fault: 1 payment,");
    let verdict = judge(&compile("design.md", &text).unwrap(), &SOUND);
    assert_eq!((verdict.broken, verdict.attacks[0].as_str()), (Some(1), ""));
}

#[test]
fn a_message_on_a_cut_wire_is_not_said_to_arrive() {
    let text = include_str!("design.md").replace("```task", "```before\ncut Stub<->Bank\n```\n\n```task");
    let lesson = compile("design.md", &text.replace("eventually:", "stays-down: true, eventually:")).unwrap();
    let attacks = Attack::replay_all(&lesson, 0, &judge(&lesson, &SOUND)).unwrap();
    assert!(attacks[0].turns.iter().any(|turn| turn.action.ends_with("can’t reach Bank")));
}

#[test]
fn a_search_in_slices_reaches_the_same_verdict() {
    let lesson = unsolved();
    let mut gremlin = Gremlin::new(&lesson, 0).unwrap();
    assert_eq!(gremlin.judge(&lesson, &SOUND, 1), Ok(None));
    let verdict = (0..10_000).find_map(|_| gremlin.judge(&lesson, &SOUND, 1).unwrap());
    assert_eq!(verdict, Some(judge(&lesson, &SOUND)));
}

#[test]
fn a_choice_reaches_the_stage_while_other_blanks_are_empty() {
    let mut driver = Driver::new(&Arc::new(unsolved()), 0).unwrap();
    let mut expected = driver.timeline.scenario().overrides.clone();
    expected.push(("dedup".to_owned(), "memory".to_owned()));
    driver.send(DesignInput::Choose { blank: 1, choice: 0 }).unwrap();
    assert_eq!(driver.timeline.scenario().overrides, expected);
}

#[test]
fn an_attack_is_judged_on_its_last_frame_and_blamed_on_one_rule() {
    let mut driver = release(&solved(), FORGETFUL);
    assert_eq!(watch(&mut driver)[3..], ["The bank forgets", "Two charges"]);
    assert_eq!(state(&driver).ticks(), [Some(false), None]);
    for turn in [0, 4] {
        driver.send(DesignInput::Revisit(turn)).unwrap();
        driver.play_out().unwrap();
    }
    assert_eq!(driver.player.runner().progress().failed_attempts, 1);
    driver.send(DesignInput::Accuse(0)).unwrap();
    assert_eq!(state(&driver).guilty(), None);
    driver.send(DesignInput::Accuse(1)).unwrap();
    assert_eq!(state(&driver).guilty(), Some(1));
    assert_eq!(plain_text(state(&driver).remark()), "Right. The key was lost.");
}

#[test]
fn a_survivor_faces_each_aim_and_stays_won() {
    let lesson = solved();
    let mut driver = release(&lesson, SOUND);
    assert!(watch(&mut driver).contains(&"Nobody pays twice".to_owned()));
    let runner = driver.player.runner();
    assert_eq!((runner.phase(), runner.score()), (Phase::Done, 1.0));

    driver.player = Player::new(LessonRunner::new(lesson, runner.progress().clone()), None);
    driver.send(Navigation::Enter).unwrap();
    assert_eq!(state(&driver).ticks(), [Some(true); 2]);
    assert_eq!(driver.scene().gremlin.unwrap().mood, Mood::Defeated);
}

#[test]
fn impatient_taps_reach_the_same_verdict() {
    let mut driver = release(&solved(), FORGETFUL);
    (0..5).for_each(|_| driver.send(Navigation::Primary).unwrap());
    assert_eq!(state(&driver).phase(), DesignPhase::Diagnosing);
    assert_eq!(driver.scene().banner.unwrap().text, "Two charges");
}

#[test]
fn without_stored_attacks_the_driver_searches_until_canceled() {
    let lesson = Arc::new(unsolved());
    let (mut driver, answer) = (release(&lesson, SILENT), DesignInput::Judge(judge(&lesson, &SILENT)));
    assert_eq!(state(&driver).inquiry(), Some(SILENT.to_vec()));
    for (action, phase) in
        [(DesignAction::Cancel, DesignPhase::Drafting), (DesignAction::Release, DesignPhase::Watching)]
    {
        driver.send(DesignInput::Press(action)).unwrap();
        driver.send(answer.clone()).unwrap();
        assert_eq!(state(&driver).phase(), phase);
    }
}

#[test]
fn the_card_words_whatever_the_open_blanks_cannot_change() {
    let lesson = unsolved();
    let design = lesson.steps[0].design.as_ref().unwrap();
    let lines = design.word_card(&lesson.card, &[Some(0), None], &|_| None);
    let open: Vec<_> = lines.iter().filter(|line| line.choice == "…").map(|line| line.id.as_str()).collect();
    assert_eq!(open, ["save"], "`send` has the same knob, but reads the same with either choice");
}

#[test]
fn hints_go_on_to_name_a_choice() {
    let mut driver = Driver::new(&solved(), 0).unwrap();
    driver.send(DesignInput::Propose(FORGETFUL.into())).unwrap();
    for expected in ["reboot", "disk"] {
        driver.send(AttemptInput::Hint).unwrap();
        assert!(plain_text(state(&driver).remark()).contains(expected));
    }
}

#[test]
fn a_link_continues_the_attack() {
    let lesson = solved();
    let (mut sender, mut receiver) = (release(&lesson, FORGETFUL), Driver::unopened(&lesson, 0).unwrap());
    sender.send(DesignInput::Revisit(3)).unwrap();
    sender.play_out().unwrap();
    receiver.timeline = sender.timeline;
    receiver.send(Navigation::Adopt(None)).unwrap();
    assert_eq!(watch(&mut receiver), ["The bank forgets", "Two charges"]);
}

#[test]
fn a_demonstration_plays_a_near_miss_and_then_a_survivor() {
    let mut driver = Driver::new(&solved(), 0).unwrap();
    driver.send(Navigation::Demonstrate).unwrap();
    driver.is_playing = true;
    for tone in [Tone::Bad, Tone::Good, Tone::Bad] {
        driver.play_out().unwrap();
        assert_eq!(driver.scene().banner.unwrap().tone, tone);
        driver.send(Input::Play).unwrap();
    }
}

#[test]
fn skipping_ends_on_the_attack_that_was_being_watched() {
    let lesson = Arc::new(faultline_course::content::lesson("raft-elections").unwrap().unwrap());
    let step = lesson.steps.iter().position(|step| step.design.is_some()).unwrap();
    let mut driver = Driver::new(&lesson, step).unwrap();
    driver.send(DesignInput::Propose([0, 2].into())).unwrap();
    driver.send(DesignInput::Press(DesignAction::Release)).unwrap();
    driver.send(DesignInput::Press(DesignAction::SkipToEnd)).unwrap();
    assert_eq!(state(&driver).phase(), DesignPhase::Survived);
    assert_eq!(driver.scene().banner.unwrap().text, "Each term has at most one winner");
}

fn defense_puzzle() -> Arc<Lesson> {
    Arc::new(Lesson { puzzle: Some(Puzzle::default()), ..Arc::unwrap_or_clone(solved()) })
}

/// Tests a design, and returns the puzzle's attempts and stars afterward.
fn score_after(driver: &mut Driver, picks: [usize; 2]) -> (u32, u8) {
    driver.send(DesignInput::Propose(picks.into())).unwrap();
    driver.send(DesignInput::Press(DesignAction::Release)).unwrap();
    driver.send(DesignInput::Press(DesignAction::SkipToEnd)).unwrap();
    (driver.player.runner().attempts(), driver.player.runner().progress().stars)
}

#[test]
fn a_defense_puzzle_counts_distinct_designs_until_one_survives() {
    let mut driver = Driver::new(&defense_puzzle(), 0).unwrap();
    let scores = [SILENT, SILENT, SOUND, FORGETFUL, SOUND].map(|picks| score_after(&mut driver, picks));
    assert_eq!(scores, [(1, 0), (1, 0), (2, 2), (2, 2), (2, 2)]);
}

#[test]
fn reloading_during_an_attack_does_not_take_the_attempt_back() {
    let puzzle = defense_puzzle();
    let mut driver = release(&puzzle, SILENT);
    driver.player = Player::new(LessonRunner::new(puzzle, driver.player.runner().progress().clone()), None);
    driver.send(Navigation::Enter).unwrap();
    assert_eq!(score_after(&mut driver, SOUND), (2, 2));
}

#[test]
fn a_hint_in_a_defense_puzzle_costs_a_star_after_a_warning() {
    for (requests, stars) in [(0, 3), (1, 3), (2, 2)] {
        let mut driver = Driver::new(&defense_puzzle(), 0).unwrap();
        (0..requests).for_each(|_| driver.send(AttemptInput::Hint).unwrap());
        assert_eq!(score_after(&mut driver, SOUND), (1, stars));
    }
}

#[test]
fn a_link_counts_as_an_attempt_and_a_hint_only_if_it_shows_an_attack() {
    let puzzle = defense_puzzle();
    for shows_attack in [false, true] {
        let (mut sender, mut receiver) = (release(&puzzle, FORGETFUL), Driver::unopened(&puzzle, 0).unwrap());
        sender.play_out().unwrap();
        receiver.timeline = if shows_attack { sender.timeline } else { sender.timeline.copy_until(0) };
        receiver.send(Navigation::Adopt(None)).unwrap();
        let runner = receiver.player.runner();
        assert_eq!((runner.attempts(), runner.progress().used_hint), (u32::from(shows_attack), shows_attack));
    }
}

#[test]
fn a_defense_puzzle_cannot_have_a_par() {
    let with = |key: &str| {
        compile("design.md", &include_str!("design.md").replacen("slug:", &format!("{key}\nslug:"), 1))
    };
    assert!(with("puzzle: {}").unwrap().defense().is_some());
    assert!(with("puzzle: { par: 3 }").is_err());
}

#[test]
fn banner_lists_a_request_that_is_a_fault() {
    let text = include_str!("design.md").replace("label: Pay,", "label: Pay, fault: 1 payment,");
    let driver = Driver::new(&Arc::new(compile("design.md", &text).unwrap()), 0).unwrap();
    let banner = driver.scene().banner.unwrap().text;
    assert!(banner.contains("1 payment"), "{banner}");
}
