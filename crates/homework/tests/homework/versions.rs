//! An update of Faultline never silently changes a grade.

use std::collections::BTreeSet;

use faultline_course::{Lesson, compile, content};
use faultline_homework::{
    Answer, Assignment, Build, Fingerprint, Gradebook, Hints, ItemSource, Outcome, PuzzleGrader, Status,
    Titles, exercise_fingerprint, grade_exercise,
};
use faultline_lab::exercise::builtin;
use faultline_player::moves::move_keys;
use faultline_player::task::behavior_digest;
use faultline_system::Problem;
use serde_json::{Value, json};

use crate::grading::{ECHO, PUZZLE, assert_row, assignment, file, item, puzzle};

fn fingerprint(puzzle: &Lesson) -> Fingerprint {
    PuzzleGrader::new(puzzle.clone()).fingerprint().unwrap()
}

#[track_caller]
fn edit(text: &str, (old, new): (&str, &str)) -> String {
    assert!(text.contains(old), "{old}");
    text.replacen(old, new, 1)
}

#[test]
fn a_puzzles_fingerprint_covers_its_moves_and_goal_but_not_its_wording() {
    let source = content::read_content_file("puzzles/charge-her-twice.md");
    let after = |change| fingerprint(&compile("", &edit(&source, change)).unwrap());
    let original = after(("", ""));
    for wording in [
        ("title: Charge her twice", "title: Twice"),
        ("label: Pay $30", "label: Buy"),
        ("text: Make one", "text: Let one"),
        ("The phone can’t tell", "Nobody can tell"),
        ("color: teal", "color: blue"),
        ("text: Never retry", "text: Give up"),
    ] {
        assert_eq!(after(wording), original, "{wording:?}");
    }
    for rule in [
        ("{ timeout: 1 }", "{ timeout: 2 }"),
        ("waits: [Request, Reply]", "waits: [Request]"),
        ("run: credit 30 }", "run: credit 31 }"),
        (
            "{ violated: exactly-once-effect }",
            "{ all: [{ violated: exactly-once-effect }, { quiet: true }] }",
        ),
        ("{ dedup: off }", "{ dedup: durable }"),
    ] {
        assert_ne!(after(rule), original, "{rule:?}");
    }
}

#[test]
fn removing_or_reordering_variants_changes_the_fingerprint() {
    let original = content::lesson("a-free-lamp").unwrap().unwrap();
    let (mut fewer, mut swapped) = (original.clone(), original.clone());
    fewer.puzzle.as_mut().unwrap().variants.pop();
    swapped.puzzle.as_mut().unwrap().variants.swap(0, 1);
    assert_eq!(BTreeSet::from([&original, &fewer, &swapped].map(fingerprint)).len(), 3);
}

/// A repair is a small change to a protocol that often shows only under faults, like one that an update might make. The
/// digest doesn't read the knobs, so it has to notice from the runs alone.
#[test]
#[ignore = "slow"]
fn full_plays_notice_every_change_of_behavior_that_stops_an_attack() {
    content::in_parallel(&content::puzzles().unwrap(), |puzzle| {
        let original = behavior_digest(puzzle).unwrap_or_else(|| panic!("{} has no digest", puzzle.slug));
        let repairs = puzzle.steps.iter().filter_map(|step| step.repairs()).flat_map(|it| &it.options);
        for repair in repairs.filter(|it| it.outcome != faultline_course::RepairOutcome::StillWorks) {
            let mut changed = puzzle.clone();
            let stage = changed.steps[0].stage.as_mut().unwrap();
            stage.settings = stage.settings.with(&repair.settings);
            assert_ne!(behavior_digest(&changed), Some(original), "{}: {:?}", puzzle.slug, repair.settings);
        }
    });
}

#[test]
fn a_defenses_fingerprint_covers_its_survivors_but_not_its_wording() {
    let original = content::lesson("second-thoughts").unwrap().unwrap();
    let (mut reworded, mut easier) = (original.clone(), original.clone());
    reworded.steps[0].design.as_mut().unwrap().aims[0].text.push('!');
    easier.steps[0].design.as_mut().unwrap().verdicts.iter_mut().for_each(|verdict| verdict.broken = None);
    assert_eq!(fingerprint(&reworded), fingerprint(&original));
    assert_ne!(fingerprint(&easier), fingerprint(&original));
}

#[test]
fn an_exercises_fingerprint_covers_its_stages_but_not_its_wording() {
    let after = |change| {
        let file = edit(builtin("broadcast").unwrap().markdown, change);
        exercise_fingerprint(&ItemSource::new(&item("own-lab/a"), Some(&file), "")).unwrap()
    };
    for wording in [("title: ", "title: A "), ("- name: ", "- name: A "), ("// ", "// A ")] {
        assert_eq!(after(wording), after(("", "")), "{wording:?}");
    }
    for rule in [("runs: ", "runs: 1"), ("function init", "function start")] {
        assert_ne!(after(rule), after(("", "")), "{rule:?}");
    }
}

#[test]
fn a_design_problems_fingerprint_covers_its_objectives_but_not_its_wording() {
    let problem = Problem::find("hot-key").unwrap();
    let after =
        |change| Problem { system: edit(&problem.system, change), brief: String::new(), ..problem.clone() };
    let original = problem.fingerprint();
    assert_eq!(after(("clients:", "# A comment.\nclients:")).fingerprint(), original);
    assert_ne!(after(("p99: 200ms", "p99: 201ms")).fingerprint(), original);
    assert_ne!(Problem { cacheable: vec![], ..problem }.fingerprint(), original);
}

/// Returns the puzzle after an update that makes its solution impossible.
fn updated_puzzle() -> Lesson {
    let mut updated = puzzle();
    updated.steps[0].task.as_mut().unwrap().requests[0].id = "buy".to_owned();
    updated
}

/// Returns the teacher's assignment, as it comes out of a link that was made before the update.
fn week() -> Assignment {
    let week = assignment("Week 1", &[PUZZLE, ECHO]);
    let echo = exercise_fingerprint(&week.source(&item(ECHO), "")).unwrap();
    let build = Build::new("0.1.0+abc", [(item(PUZZLE), fingerprint(&puzzle())), (item(ECHO), echo)]);
    Assignment::from_link(&week.made_with(build).to_link()).unwrap()
}

/// Grades files with a build that has this version of the puzzle.
fn grade(version: &Lesson, given: Option<&Assignment>, files: &[&str]) -> Gradebook {
    let (mut book, grader) = (Gradebook::default(), PuzzleGrader::new(version.clone()));
    book.set_assignment(given.cloned());
    files.iter().for_each(|text| book.add_upload("a.json", text.as_bytes()));
    let compute =
        |it: &ItemSource| if it.item.is_puzzle() { grader.fingerprint() } else { exercise_fingerprint(it) };
    book.record_fingerprints(
        book.missing_fingerprints().iter().map(|it| (it.clone(), compute(it))).collect(),
    );
    for task in book.tasks() {
        let replay = || grader.grade(&task.item, &task.student, &task.answer);
        book.record(&task, if task.item.is_puzzle() { replay() } else { grade_exercise(&task) });
    }
    book
}

#[test]
fn an_item_that_changed_since_the_teachers_link_is_graded_for_nobody() {
    let week = week();
    let (ana, bo) = (file("ana", &week, &[PUZZLE, ECHO]), file("bo", &week, &[]));
    let before = grade(&puzzle(), Some(&week), &[&ana]);
    assert_row(&before.rows()[0], Status::Graded, 2, "");
    assert_eq!(before.version_warning(), None);

    let after = grade(&updated_puzzle(), Some(&week), &[&ana, &bo, &ana.replace("\"ana\"", "\"eve\"")]);
    let rows = after.rows();
    assert_row(&rows[0], Status::Incomplete, 1, "changed since the link was made with Faultline 0.1.0+abc");
    let outcomes: Vec<Outcome> = rows.iter().map(|row| row.marks[0].outcome).collect();
    assert_eq!(outcomes, [Outcome::NotGraded, Outcome::NotGraded, Outcome::Rejected]);
    assert!(rows[0].is_incomplete() && after.tasks().is_empty());
    assert!(after.to_csv(&Titles::new()).contains("ana,a.json,incomplete,1,2,,1,"));
    assert!(after.version_warning().unwrap().contains("Grade with Faultline 0.1.0+abc"));
}

#[test]
fn without_the_teachers_link_a_changed_item_is_replayed_and_flagged() {
    let rows = grade(&updated_puzzle(), None, &[&file("ana", &week(), &[PUZZLE, ECHO])]).rows();
    assert_row(&rows[0], Status::Rejected, 1, "another version of this item, in Faultline 0.1.0+abc");
}

#[test]
fn nothing_is_graded_before_the_fingerprints_have_been_compared() {
    let (week, mut book) = (week(), Gradebook::default());
    book.add_file("a.json", Ok(file("ana", &week, &[PUZZLE])));
    book.set_assignment(Some(week));
    assert!(book.tasks().is_empty() && book.rows()[0].is_incomplete());
}

#[test]
fn the_checksum_of_a_link_covers_its_build() {
    let link = week().to_link();
    for change in [("abc", "abd"), ("&fingerprints=", "&other=")] {
        assert!(Assignment::from_link(&edit(&link, change)).is_err(), "{change:?}");
    }
}

#[test]
fn editing_a_files_version_cannot_raise_a_score_blank_one_or_hide_a_rejection() {
    let (week, puzzle) = (week(), puzzle());
    let solved: Value = serde_json::from_str(&file("ana", &week, &[PUZZLE])).unwrap();
    let with = |file: &Value, pointer: &str, value: Value| {
        let mut file = file.clone();
        *file.pointer_mut(pointer).unwrap() = value;
        file
    };
    let moves = "/answers/puzzle~1charge-her-twice/moves";
    let files = [
        (with(&solved, moves, json!(["pay"])), Outcome::Unsolved),
        (with(&solved, moves, json!(["crash Bank"])), Outcome::Rejected),
        (with(&solved, "/student", json!("eve")), Outcome::Rejected),
        (with(&solved, "/answers", json!({})), Outcome::Missing),
        (solved, Outcome::Solved),
    ];
    let other = json!({ "name": "9.9.9", "fingerprints": { PUZZLE: "00000000", ECHO: "00000000" } });
    let claims = [other.clone(), json!(null), json!(7), json!({ "fingerprints": { PUZZLE: [], "..": "x" } })];
    let edits = claims.iter().flat_map(|claim| [("/build", claim), ("/assignment/build", claim)]);
    let newer_format = json!(2);
    for (pointer, claim) in edits.chain([("/version", &newer_format)]) {
        for ((file, outcome), given) in files.iter().flat_map(|it| [(it, Some(&week)), (it, None)]) {
            let row =
                grade(&puzzle, given, &[&with(file, pointer, claim.clone()).to_string()]).rows().remove(0);
            let case = format!("{pointer} = {claim}: {row:?}");
            assert_eq!(
                (row.marks[0].outcome, row.score),
                (*outcome, f64::from(*outcome == Outcome::Solved)),
                "{case}"
            );
            assert_eq!(row.status == Status::Rejected, *outcome == Outcome::Rejected, "{case}");
            assert!(!row.is_incomplete(), "{case}");
            assert_eq!(row.notes.concat().contains("newer format"), *claim == newer_format, "{case}");
            if *claim == other && *outcome != Outcome::Missing {
                assert!(row.status >= Status::OtherVersion && row.notes.concat().contains("9.9.9"), "{case}");
            }
        }
    }
}

#[test]
fn a_win_in_a_translation_counts_after_its_names_have_changed() {
    let (student, spanish) =
        ("ana".parse().unwrap(), content::translated_lesson("charge-her-twice", "es").unwrap().unwrap());
    let moves = move_keys(&spanish.steps[0].goals[0].solution).into_iter().map(str::to_owned).collect();
    let answer = PuzzleGrader::new(spanish).answer(&student, Hints::On, moves);
    let in_english =
        |answer: &Answer| PuzzleGrader::new(puzzle()).grade(&item(PUZZLE), &student, answer).outcome;
    assert_eq!(in_english(&answer), Outcome::Solved);
    for choices in [None, Some("0-0".to_owned()), Some("99".to_owned())] {
        assert_eq!(in_english(&Answer { choices, ..answer.clone() }), Outcome::Rejected);
    }
}
