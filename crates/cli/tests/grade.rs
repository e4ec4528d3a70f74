//! Output and exit status of `faultline grade`. The tests of `faultline-homework` cover the grading itself.

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use faultline_homework::{Assignment, Item, Submission, Variant};
use faultline_lessons::content;
use predicates::prelude::*;
use predicates::str::contains;

fn grade(args: &[&str], stdin: &str) -> Assert {
    Command::cargo_bin("faultline").unwrap().arg("grade").args(args).write_stdin(stdin).assert()
}

#[test]
fn prints_a_row_per_file_and_exits_with_1_if_any_needs_attention() {
    let (lesson, student) = (content::lesson("message-loss").unwrap().unwrap(), "ana".parse().unwrap());
    let item: Item = "message-loss/alone".parse().unwrap();
    let variant = Variant::new(&lesson, "alone", &student).unwrap();
    let answer = variant.play(&variant.lesson().steps[0].goals[0].solution).unwrap();
    let assignment = Assignment::new("Week 1", vec![item.clone()]).unwrap();
    let file = Submission { student, assignment, answers: [(item.clone(), answer)].into() }.to_json();

    let csv = "student,file,status,score,out_of,Stand Bo up (Message loss),notes\r\nana,'-,graded,1,1,1,\r\n";
    grade(&["-"], &file).code(0).stdout(csv);
    grade(&["missing.json", "-"], &file)
        .code(1)
        .stdout(contains(",missing.json,unreadable,").and(contains("ana,'-,")));

    let longer = Assignment::new("Week 1", vec![item, "lab/echo".parse().unwrap()]).unwrap();
    let link = format!("https://example.org/homework/?{}", longer.to_query());
    grade(&["--assignment", &link, "-"], &file).code(1).stdout(contains("ana,'-,other-assignment,1,2,1,0,"));
    grade(&["--json", "-"], &file).code(0).stdout(contains("\"link\": \"homework/grade/#student=ana&"));
}

#[test]
fn grades_a_run_that_was_made_in_a_translated_lesson() {
    let lesson = content::translated_lesson("lamport-clocks", "es").unwrap().unwrap();
    let (student, item): (_, Item) = ("ana".parse().unwrap(), "lamport-clocks/two-writers".parse().unwrap());
    let variant = Variant::new(&lesson, "two-writers", &student).unwrap();
    let answer = variant.play(&variant.lesson().steps[0].goals[0].solution).unwrap();
    let assignment = Assignment::new("Semana 1", vec![item.clone()]).unwrap();
    let file = Submission { student, assignment, answers: [(item, answer)].into() }.to_json();
    grade(&["-"], &file).code(0).stdout(contains("graded,1,1,1,"));
}

#[test]
fn exits_with_2_for_unusable_arguments() {
    grade(&["missing.json"], "").code(2).stderr(contains("cannot open missing.json"));
    grade(&["--assignment", "title=A&items=lab/echo", "-"], "").code(2).stderr(contains("cut off"));
}
