//! Output and exit status of `faultline grade`. The tests of `faultline-homework` cover the grading itself.

use std::fs;
use std::path::Path;

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use faultline_homework::{Answer, Assignment, Item, Options, Submission};
use faultline_player::moves::move_keys;
use predicates::prelude::*;
use predicates::str::contains;
use serde_json::{Value, json};

fn grade(args: &[&str], stdin: &str) -> Assert {
    Command::new(env!("CARGO_BIN_EXE_faultline")).arg("grade").args(args).write_stdin(stdin).assert()
}

/// Returns an assignment of one own puzzle worth two points, and the file in which `ana` has solved it.
fn solved() -> (Assignment, String) {
    let source = include_str!("../../../../content/puzzles/charge-her-twice.md");
    // Without its variants, the puzzle has the same solution for every ID.
    let source = source.split("## Variants").next().unwrap();
    let (puzzle, student) = (faultline_course::compile("", source).unwrap(), "ana".parse().unwrap());
    let moves = move_keys(&puzzle.steps[0].goals[0].solution).into_iter().map(str::to_owned).collect();
    let item: Item = "own-puzzle/charge-her-twice".parse().unwrap();
    let (weights, files) = ([(item.clone(), 2)].into(), [(item.clone(), source.to_owned())].into());
    let options = Options { weights, files, ..Options::default() };
    let assignment = Assignment::with_options("Week 1", vec![item.clone()], options).unwrap();
    let answers = [(item, Answer::from_moves(&student, &puzzle, moves))].into();
    (assignment.clone(), Submission::new(student, assignment, answers).to_json())
}

#[test]
fn prints_a_row_per_file_and_exits_with_1_if_any_needs_attention() {
    let (_, file) = solved();
    let csv = "student,file,status,score,out_of,Charge her twice,notes\r\nana,'-,graded,2,2,2,\r\n";
    grade(&["-"], &file).code(0).stdout(csv);
    grade(&["missing.json", "-"], &file)
        .code(1)
        .stdout(contains(",missing.json,unreadable,").and(contains("ana,'-,")));
    grade(&["--json", "-"], &file).code(0).stdout(contains("\"credit\": 1.0"));

    let items = ["puzzle/charge-her-twice", "lab/echo"].map(|item| item.parse().unwrap());
    let link = format!("https://example.org/{}", Assignment::new("Week 1", items.into()).unwrap().to_link());
    grade(&["--assignment", &link, "-"], &file)
        .code(1)
        .stdout(contains("Charge her twice,Echo,notes").and(contains("ana,'-,other-assignment,0,2,0,0,")));
}

#[test]
fn fills_in_a_gradebook_and_lists_who_is_missing() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("gradebook.csv");
    fs::write(&path, "First name,Last name,Username\nAna,Pérez,ana\nBo,Li,bo\n").unwrap();
    grade(&["--gradebook", path.to_str().unwrap(), "-"], &solved().1)
        .code(1)
        .stdout("First name,Last name,Username,Week 1\r\nAna,Pérez,ana,100\r\nBo,Li,bo,\r\n")
        .stderr(contains("missing: Bo Li").and(contains("--maximum")));
    grade(&["--gradebook", path.to_str().unwrap(), "--maximum", "7,5", "-"], &solved().1)
        .stdout(contains("ana,7.5"))
        .stderr(contains("warning").not());
}

#[test]
fn gradescope_scores_a_file_only_for_its_owner() {
    let ((assignment, file), root) = (solved(), Path::new(env!("CARGO_TARGET_TMPDIR")).join("autograder"));
    fs::create_dir_all(root.join("submission/folder")).unwrap();
    fs::write(root.join("submission/folder/week-1.json"), file).unwrap();
    let results = |email: &str| -> Value {
        let metadata = json!({ "id": 1, "users": [{ "email": email, "name": "A student", "sid": null }] });
        fs::write(root.join("submission_metadata.json"), metadata.to_string()).unwrap();
        grade(&["--assignment", &assignment.to_link(), "--gradescope", root.to_str().unwrap()], "").code(0);
        serde_json::from_slice(&fs::read(root.join("results/results.json")).unwrap()).unwrap()
    };
    let test = json!({
        "name": "Charge her twice", "score": 2.0, "max_score": 2, "status": "passed", "output": "Solved in 4 moves.",
    });
    assert_eq!(results("Ana@example.edu"), json!({ "score": 2.0, "tests": [test] }));
    assert_eq!(results("eve@example.edu")["score"], 0);
}

/// Writes the files of a class that was assigned `item`, the defense "Second thoughts", and returns their paths. Ana and
/// Cleo have the same surviving design, Bo's is broken, and Dan's isn't on offer.
fn hand_in_defenses(folder: &str, item: &str) -> [String; 4] {
    let source = include_str!("../../../../content/puzzles/second-thoughts.md");
    let (puzzle, item) = (faultline_course::compile("", source).unwrap(), item.parse::<Item>().unwrap());
    let files = item.is_own().then(|| (item.clone(), source.to_owned())).into_iter().collect();
    let options = Options { files, ..Options::default() };
    let assignment = Assignment::with_options("Clocks", vec![item.clone()], options).unwrap();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    fs::create_dir_all(&folder).unwrap();
    [("ana", "client"), ("bo", "hybrid"), ("cleo", "client"), ("dan", "sundial")].map(|(name, clock)| {
        let (student, path) = (name.parse().unwrap(), folder.join(format!("{name}.json")));
        let design = [clock, "1ms", "on"].map(str::to_owned).into();
        let answers = [(item.clone(), Answer::from_moves(&student, &puzzle, design))].into();
        fs::write(&path, Submission::new(student, assignment.clone(), answers).to_json()).unwrap();
        path.display().to_string()
    })
}

#[test]
fn grades_a_defense_from_the_campaign_or_a_teachers_file() {
    for item in ["puzzle/second-thoughts", "own-puzzle/second-thoughts"] {
        let [ana, bo, cleo, dan] = hand_in_defenses("defenses", item);
        grade(&[&ana, &bo, &cleo, &dan], "")
            .code(1)
            .stdout(contains("out_of,Second thoughts,notes"))
            .stdout(contains("ana.json,graded,1,1,1,").and(contains("cleo.json,graded,1,1,1,")))
            .stdout(contains("bo.json,graded,0,1,0,").and(contains("dan.json,rejected,0,1,0,")));
        grade(&["--json", &bo], "").code(0).stdout(contains("The gremlin breaks"));
    }
}

#[test]
fn exports_the_scores_of_a_defense_to_moodle_and_canvas() {
    let [ana, bo, ..] = hand_in_defenses("exported-defenses", "puzzle/second-thoughts");
    let moodle = "First name,Last name,Username\nAna,Pérez,ana\nBo,Li,bo\n";
    let canvas = "Student,ID,Section,SIS Login ID,Clocks (7)\nPoints Possible,,,,10\nAna Pérez,1,A,ana,\nBo Li,2,A,bo,\n";
    for gradebook in [moodle, canvas] {
        grade(&["--gradebook", "-", "--maximum", "10", &ana, &bo], gradebook)
            .code(0)
            .stdout(contains(",ana,10\r\n").and(contains(",bo,0\r\n")));
    }
}

#[test]
fn exits_with_2_for_unusable_arguments() {
    grade(&["--gradescope"], "").code(2).stderr(contains("--assignment"));
    grade(&["missing.json"], "").code(2).stderr(contains("cannot open missing.json"));
    grade(&["--assignment", "title=A&items=lab/echo", "-"], "").code(2).stderr(contains("cut off"));
}
