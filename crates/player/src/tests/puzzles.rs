//! Plays puzzles for their stars.

use std::sync::Arc;

use faultline_course::{Lesson, content};

use crate::AttemptInput;
use crate::moves::move_keys;
use crate::rehearsal::Driver;

const PAR: [&str; 4] = ["pay", "timeout Phone", "deliver Phone->Bank Request", "deliver Phone->Bank Request"];

fn load(slug: &str) -> Lesson {
    content::lesson(slug).unwrap().unwrap()
}

fn open(puzzle: Lesson) -> Driver {
    Driver::new(&Arc::new(puzzle), 0).unwrap()
}

fn win(driver: &mut Driver) -> Option<u8> {
    PAR.into_iter().for_each(|key| driver.make(key));
    driver.task().win()?.stars
}

#[test]
fn a_hint_names_its_cost_before_it_is_given() {
    let mut driver = open(load("charge-her-twice"));
    driver.send(AttemptInput::Hint).unwrap();
    assert!(driver.task().hints().warning(driver.player.runner()).is_some());
    assert_eq!(driver.player.runner().revealed_hints("win"), 0);
    assert_eq!(win(&mut driver), Some(3), "asking about the cost is free");

    let mut driver = open(load("charge-her-twice"));
    (0..2).for_each(|_| driver.send(AttemptInput::Hint).unwrap());
    assert_eq!(driver.player.runner().revealed_hints("win"), 1);
    driver.send(AttemptInput::Reset).unwrap();
    assert_eq!(win(&mut driver), Some(2), "a reset doesn't take the hint back");
}

#[test]
fn stars_are_saved_with_the_winning_move_but_shown_after_it() {
    let mut driver = open(load("charge-her-twice"));
    PAR[..3].iter().for_each(|key| driver.make(key));
    driver.send(AttemptInput::Move(PAR[3].to_owned())).unwrap();
    assert_eq!(
        (driver.player.runner().progress().stars, driver.player.settled_runner().progress().stars),
        (0, 3)
    );
    driver.play_out().unwrap();
    assert_eq!(driver.player.runner().progress().stars, 3);
}

#[test]
fn watching_a_solution_earns_nothing_and_counts_as_a_hint() {
    let mut driver = open(load("charge-her-twice"));
    driver.send(AttemptInput::Replay(PAR.join("\n"))).unwrap();
    (0..300).for_each(|_| driver.tick(100.0).unwrap());
    assert_eq!(driver.player.runner().progress().stars, 0);
    driver.send(AttemptInput::Reset).unwrap();
    assert_eq!(win(&mut driver), Some(2));
}

#[test]
fn the_opening_of_a_variant_is_neither_counted_nor_undone() {
    let puzzle = load("the-stuck-request").variant(29).unwrap();
    let opening = move_keys(puzzle.opening(0)).len();
    let mut driver = open(puzzle);
    let (start, first) = (driver.timeline.digest(), driver.moves()[0].key.clone());
    driver.make(&first);
    assert_eq!(driver.moves_made().len(), 1);
    assert_eq!(driver.player.inquiry().unwrap().moves.len(), opening + 1);
    (0..3).for_each(|_| driver.send(AttemptInput::Undo).unwrap());
    assert_eq!(driver.timeline.digest(), start);
}
