//! The command on another machine: without a checkout, with files from Windows, and with files from an earlier build.

use std::fs;
use std::path::Path;

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use faultline_course::content;
use faultline_sim::{Timeline, link};
use predicates::str::contains;
use tempfile::tempdir;

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compatibility");

/// Runs the command in `dir`. It looks for a checkout only there and in the directories above.
fn run_in(dir: impl AsRef<Path>, args: &[&str]) -> Assert {
    Command::new(env!("CARGO_BIN_EXE_faultline")).current_dir(dir).args(args).assert()
}

fn fixture(name: &str) -> String {
    fs::read_to_string(format!("{FIXTURES}/{name}")).unwrap().trim().to_owned()
}

fn as_on_windows(text: &str) -> String {
    format!("\u{feff}{}", text.replace('\n', "\r\n"))
}

#[test]
fn has_the_same_content_without_a_checkout() {
    let elsewhere = tempdir().unwrap();
    for args in [&["lessons"][..], &["puzzles"], &["verify", "charge-her-twice", "--check", "rule-card"]] {
        let expected = run_in(FIXTURES, args).success().get_output().stdout.clone();
        run_in(&elsewhere, args).success().stdout(expected);
    }
    run_in(&elsewhere, &["frames", "paxos", "--step", "1", "--out", "frames"]).success();
    assert!(elsewhere.path().join("frames").read_dir().unwrap().count() > 0);
    run_in(&elsewhere, &["designs", "second-thoughts", "--generate"]).code(2).stderr(contains("checkout"));
}

#[test]
fn validates_a_lesson_with_a_byte_order_mark() {
    let dir = tempdir().unwrap();
    let lesson = content::read_content_file("puzzles/charge-her-twice.md");
    fs::write(dir.path().join("a.md"), as_on_windows(&lesson)).unwrap();
    run_in(&dir, &["validate", "a.md"]).success();
}

/// If this fails, so would the assignments that teachers have posted; see "Compatibility" in docs/testing.md.
#[test]
fn grades_an_earlier_builds_homework_without_a_checkout() {
    let args = ["grade", &format!("{FIXTURES}/homework.json"), "--assignment", &fixture("assignment.txt")];
    let elsewhere = tempdir().unwrap();
    run_in(&elsewhere, &args).success().stdout(contains(",graded,3,4,1,1,1,0,")).stderr("");
}

#[test]
fn an_earlier_builds_link_replays_and_would_reveal_a_change() {
    run_in(FIXTURES, &["validate", "run.txt"]).success();
    run_in(FIXTURES, &["validate", "changed-run.txt"]).code(1).stdout(contains("another trace"));
    let run = link::decode(fixture("run.txt").split_once("#s=").unwrap().1).unwrap();
    // Knobs that the link doesn't know about play the part of an update.
    let replay = |knobs: &[(&str, &str)]| {
        let mut scenario = run.scenario.clone();
        scenario.overrides.extend(knobs.iter().map(|&(knob, value)| (knob.to_owned(), value.to_owned())));
        Timeline::restore(&run, faultline_catalog::build(&scenario).unwrap()).unwrap()
    };
    assert_eq!(replay(&[]).to_shared_run(), run);
    assert!(!replay(&[]).differs_from(&run));
    assert!(replay(&[("latency", "constant 3ms")]).differs_from(&run));
    let cut_short = replay(&[("loss", "100%")]);
    assert!(cut_short.len() < run.length && cut_short.differs_from(&run));
}
