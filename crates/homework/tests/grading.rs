//! Grading by replay, against the course's own challenges.

use std::collections::BTreeMap;

use faultline_catalog as catalog;
use faultline_homework::{
    Answer, Assignment, Gradebook, Item, Outcome, Review, Row, Status, StudentId, Submission, Variant,
    grade_challenge, grade_exercise,
};
use faultline_lab::exercise::builtin;
use faultline_lessons::runner::prepare_setup;
use faultline_lessons::{Fault, Lesson, Settings, content};
use faultline_sim::{Run, Script, Timeline, link};

/// A challenge that is played with messages and timers.
const TASK: &str = "message-loss/alone";
/// A challenge on three Raft servers, whose solution starts by cutting off S1.
const RAFT: &str = "raft-logs/lacks-committed";

fn id(name: &str) -> StudentId {
    name.parse().unwrap()
}

fn lesson(slug: &str) -> Lesson {
    content::lesson(slug).unwrap().unwrap()
}

fn variant(item: &str, student: &str) -> Variant {
    let (slug, goal) = item.split_once('/').unwrap();
    Variant::new(&lesson(slug), goal, &id(student)).unwrap()
}

fn solution(variant: &Variant) -> Answer {
    variant.play(&variant.lesson().steps[0].goals[0].solution).unwrap()
}

fn setup(variant: &Variant) -> Timeline {
    prepare_setup(variant.lesson(), 0, &Settings::default()).unwrap().timeline
}

/// Returns the answer with its run edited and given a valid checksum.
fn forge(answer: &Answer, edit: impl FnOnce(&mut Run)) -> Answer {
    let mut run = link::decode(&answer.run).unwrap();
    edit(&mut run);
    Answer { run: link::encode(&run), ..answer.clone() }
}

#[track_caller]
fn assert_rejected(variant: &Variant, answer: &Answer, reason: &str) {
    let mark = variant.grade(answer);
    assert!(mark.outcome == Outcome::Rejected && mark.reason.contains(reason), "{mark:?}");
}

/// The assignment editor offers all of these, so each must survive a change of seed.
#[test]
fn every_assignable_challenge_has_fair_variants() {
    const STUDENTS: u32 = 3;
    let mut problems = vec![];
    for lesson in content::lessons().unwrap() {
        for (_, _, goal) in lesson.assignable_goals() {
            let mut report =
                |problem: String| problems.push(format!("{}/{}: {problem}", lesson.slug, goal.id));
            let mut seeds = 0;
            for student in 0..STUDENTS {
                let variant = match Variant::new(&lesson, &goal.id, &id(&format!("s{student}"))) {
                    Ok(variant) => variant,
                    Err(error) => {
                        report(error.to_string());
                        break;
                    }
                };
                seeds += variant.seeds_tried();
                let outcome = |script| variant.play(script).map(|answer| variant.grade(&answer).outcome);
                if outcome(&goal.solution) != Ok(Outcome::Solved) {
                    report("the solution doesn't score".to_owned());
                }
                if ["", &goal.wrong_path].into_iter().any(|script| outcome(script) == Ok(Outcome::Solved)) {
                    report("doing nothing or the wrong path scores".to_owned());
                }
            }
            if seeds > 8 * STUDENTS {
                report(format!("only {STUDENTS} of {seeds} seeds are solvable"));
            }
        }
    }
    assert_eq!(problems, [""; 0]);
}

#[test]
fn a_seed_that_the_solution_fails_on_is_skipped() {
    let mut lesson = lesson("raft-logs");
    let step = lesson.steps.iter_mut().find(|step| step.challenge).unwrap();
    // The solution needs S1 to lead, and which server wins an election depends on the seed.
    let stage = step.stage.as_mut().unwrap();
    stage.before = stage.before.replacen("fire S1 election", "run until leader", 1);
    let (goal, script) = (step.goals[0].id.clone(), step.goals[0].solution.clone());
    let variants: Vec<_> =
        (0..8).map(|n| Variant::new(&lesson, &goal, &id(&format!("s{n}"))).unwrap()).collect();
    assert!(variants.iter().any(|variant| variant.seeds_tried() > 1));
    assert!(variants.iter().all(|variant| variant.play(&script).is_ok()));
}

/// Files that students have already handed in must keep their grades.
#[test]
fn seeds_are_stable() {
    assert_eq!(setup(&variant(TASK, "ana")).scenario().seed, 82_591_615_467_426);
}

#[test]
fn a_run_counts_only_for_its_own_student_and_challenge() {
    for item in [TASK, RAFT] {
        let answer = solution(&variant(item, "ana"));
        assert_eq!(variant(item, " ANA ").grade(&answer).outcome, Outcome::Solved);
        assert_rejected(&variant(item, "bo"), &answer, "this student’s variant");
    }
    assert_rejected(&variant(RAFT, "ana"), &solution(&variant(TASK, "ana")), "another lesson");
}

#[test]
fn a_run_in_a_translated_lesson_names_its_language() {
    let spanish = content::translated_lesson("lamport-clocks", "es").unwrap().unwrap();
    let variant = Variant::new(&spanish, "two-writers", &id("ana")).unwrap();
    let answer = solution(&variant);
    assert_eq!(variant.grade(&answer).outcome, Outcome::Solved);
    assert_eq!(answer.lesson_url("lamport-clocks"), "lesson/lamport-clocks/lesson.es.json");
    let hostile = Answer { language: "/../x".to_owned(), ..answer };
    assert_eq!(hostile.lesson_url("lamport-clocks"), "lesson/lamport-clocks/lesson.json");
}

#[test]
fn a_mark_links_to_the_student_and_their_moves() {
    for (item, first_move) in [(TASK, "Deliver “#1 Meet at 8?”"), (RAFT, "Cut off S2, S3")] {
        let variant = variant(item, "Ana & Bo #1");
        let answer = solution(&variant);
        let moves = variant.played_moves(&answer);
        assert!(moves[0].label.contains(first_move) && moves.is_sorted_by_key(|it| it.end), "{moves:?}");
        let review = Review::from_link(&variant.grade(&answer).link.unwrap());
        assert_eq!(review, Some(Review { student: id("ana & bo #1"), item: item.parse().unwrap(), answer }));
    }
}

#[test]
fn settings_and_setup_are_enforced() {
    let variant = variant(RAFT, "ana");
    let answer = solution(&variant);
    let knob = forge(&answer, |run| run.scenario.overrides.push(("loss".into(), "50%".into())));
    assert_rejected(&variant, &knob, "settings");
    assert_rejected(&variant, &forge(&answer, |run| run.scenario.nodes = 5), "settings");
    assert_rejected(&variant, &forge(&answer, |run| run.length = 1_000_000), "too long");
    assert_rejected(&variant, &Answer { run: answer.run[1..].to_owned(), ..answer }, "damaged");

    let scenario = setup(&variant).scenario().clone();
    let mut early = Timeline::new(scenario.clone(), catalog::build(&scenario).unwrap());
    Script::parse("partition S1 | S2 S3\nrun 5s").unwrap().run(&mut early).unwrap();
    assert_rejected(&variant, &Answer::from_run(variant.lesson(), &early, vec![]), "starting position");
}

#[test]
fn a_task_allows_only_its_moves() {
    let variant = variant(TASK, "ana");
    let answer = solution(&variant);
    let moves = [vec!["crash Ana".to_owned()], answer.moves.clone()].concat();
    assert_rejected(&variant, &Answer { moves, ..answer.clone() }, "move 1");
    // The right moves don't vouch for some other run, nor the right run for other moves.
    assert_rejected(&variant, &Answer { moves: vec![], ..answer.clone() }, "more than");
    assert_rejected(
        &variant,
        &Answer::from_run(variant.lesson(), &setup(&variant), answer.moves.clone()),
        "more than",
    );

    let unfinished = variant.play(&answer.moves[..answer.moves.len() - 1].join("\n")).unwrap();
    assert_eq!(variant.grade(&unfinished).outcome, Outcome::Unsolved);
}

#[test]
fn a_task_keeps_to_its_budget() {
    let mut lesson = lesson("raft-logs");
    let step = lesson.steps.iter_mut().find(|step| step.challenge).unwrap();
    let goal = step.goals[0].id.clone();
    step.task.as_mut().unwrap().budget.push((Fault::Pause, 1));
    let variant = Variant::new(&lesson, &goal, &id("ana")).unwrap();
    assert!(variant.play("pause S1\nresume S1").is_ok());
    assert!(variant.play("pause S1\nresume S1\npause S1").is_err_and(|reason| reason.contains("move 3")));
}

fn assignment(title: &str, items: &[&str]) -> Assignment {
    Assignment::new(title, items.iter().map(|item| item.parse().unwrap()).collect()).unwrap()
}

/// Returns the file of a student who has solved `items`.
fn file(student: &str, assignment: &Assignment, items: &[&str]) -> String {
    let answer = |item: &str| match item.strip_prefix("lab/") {
        Some(slug) => Answer::from_code(&id(student), builtin(slug).unwrap().solution.to_owned()),
        None => solution(&variant(item, student)),
    };
    let answers = items.iter().map(|item| (item.parse().unwrap(), answer(item))).collect();
    Submission { student: id(student), assignment: assignment.clone(), answers }.to_json()
}

fn grade(assignment: Option<&Assignment>, files: &[&str]) -> Gradebook {
    let mut book = Gradebook::default();
    book.set_assignment(assignment.cloned());
    for (index, text) in files.iter().enumerate() {
        book.add_file(&format!("{index}.json"), Ok((*text).to_owned()));
    }
    for task in book.tasks() {
        let mark = match &task.item {
            Item::Challenge { lesson: slug, goal } => {
                grade_challenge(&lesson(slug), goal, &task.student, &task.answer)
            }
            Item::Exercise(slug) => grade_exercise(slug, &task.student, &task.answer.code),
        };
        book.record(&task, mark);
    }
    book
}

#[track_caller]
fn assert_row(row: &Row, status: Status, score: usize, note: &str) {
    assert!((row.status, row.score) == (status, score) && row.notes.join(" ").contains(note), "{row:#?}");
}

#[test]
fn every_bad_file_gets_its_own_row() {
    let week = assignment("Week 1", &[TASK, RAFT]);
    let (ana, bo) = (file("ana", &week, &[TASK, RAFT]), file("bo", &week, &[TASK]));
    let files = [
        &ana[..ana.len() / 2],
        &ana,
        &bo.replacen('{', "\u{feff}{ \"score\": 2,", 1),
        &ana.replace("\"ana\"", "\"=eve\""),
        &ana,
        "%PDF-1.7",
        &ana.replace("\"version\": 1", "\"version\": 2"),
        &ana.replace("\"ana\"", "7"),
    ];
    let book = grade(None, &files);
    let rows = book.rows();
    assert_row(&rows[0], Status::Unreadable, 0, "cut off");
    assert_row(&rows[1], Status::Graded, 2, "");
    assert_row(&rows[2], Status::Graded, 1, "");
    assert_row(&rows[3], Status::Rejected, 0, "identical to the answer of ana");
    assert_row(&rows[4], Status::Duplicate, 2, "Identical to 1.json");
    assert_row(&rows[5], Status::Unreadable, 0, "isn’t a Faultline homework file");
    assert_row(&rows[6], Status::Unreadable, 0, "newer version");
    assert_row(&rows[7], Status::Unreadable, 0, "damaged");

    let csv = book.to_csv(&[(TASK.parse().unwrap(), "Stand Bo up".to_owned())].into());
    let lines: Vec<&str> = csv.lines().collect();
    assert_eq!(lines[0], format!("student,file,status,score,out_of,Stand Bo up,{RAFT},notes"));
    assert_eq!(lines[3], "bo,2.json,graded,1,2,1,0,");
    assert!(lines[4].starts_with("'=eve,3.json,rejected,0,2,0,0,Stand Bo up: The run"), "{csv}");
}

#[test]
fn a_file_cannot_choose_its_own_assignment() {
    let (week, shorter) = (assignment("Week 1", &[TASK, RAFT]), assignment("Week 1", &[TASK]));
    let (ana, bo) = (file("ana", &week, &[TASK]), file("bo", &shorter, &[TASK]));
    for book in [grade(None, &[&bo, &ana]), grade(Some(&week), &[&bo])] {
        assert_eq!(book.assignment(), Some(&week));
        assert_row(&book.rows()[0], Status::OtherAssignment, 1, "different assignment");
        assert_eq!(book.rows()[0].marks[1].outcome, Outcome::Missing);
    }
}

#[test]
fn two_different_files_with_one_id_are_both_flagged() {
    let week = assignment("Week 1", &[TASK]);
    let rows = grade(None, &[&file("ana", &week, &[]), &file("Ana", &week, &[TASK])]).rows();
    assert_row(&rows[0], Status::Duplicate, 0, "1.json");
    assert_row(&rows[1], Status::Duplicate, 1, "0.json");
}

#[test]
fn code_is_judged_again_and_copies_are_flagged() {
    let week = assignment("Week 1", &["lab/echo"]);
    let with_code = |student, code: &str| {
        let answers = [(week.items()[0].clone(), Answer::from_code(&id(student), code.to_owned()))].into();
        Submission { student: id(student), assignment: week.clone(), answers }.to_json()
    };
    let echo = builtin("echo").unwrap();
    let files = [
        file("ana", &week, &["lab/echo"]),
        with_code("bo", &echo.solution.replace('\n', "\n\n  ")),
        with_code("cleo", &echo.exercise().starter),
        with_code("dev", "export function ("),
        file("ana", &week, &["lab/echo"]).replace("\"ana\"", "\"eve\""),
    ];
    let rows = grade(None, &files.each_ref().map(String::as_str)).rows();
    assert_row(&rows[0], Status::SameCode, 1, "Same code as bo");
    assert_row(&rows[1], Status::SameCode, 1, "Same code as ana");
    assert_row(&rows[4], Status::Rejected, 0, "identical to the answer of ana");
    for (row, reason) in rows[2..].iter().zip(["Passes 0 of", "doesn’t load"]) {
        assert_row(row, Status::Graded, 0, "");
        assert!(row.marks[0].reason.contains(reason) && row.marks[0].link.is_some(), "{row:?}");
    }
    assert!(rows[1].marks[0].link.as_ref().unwrap().contains("&student=bo&"));
}

const POOL: [&str; 6] = ["lab/a", "lab/b", "lab/c", "lab/d", "lab/e", "lab/f"];

fn pool(title: &str, items: &[&str], draw: usize) -> Assignment {
    assignment(title, items).with_draw(Some(draw)).unwrap()
}

fn drawn(assignment: &Assignment, student: &str) -> Vec<String> {
    assignment.items_for(&id(student)).into_iter().map(Item::to_string).collect()
}

#[test]
fn a_pool_draws_every_subset_equally_often() {
    let (week, next_week) = (pool("Week 1", &POOL, 3), pool("Week 2", &POOL, 3));
    let (mut counts, mut repeats) = (BTreeMap::<Vec<String>, u32>::new(), 0);
    for student in (0..10_000).map(|n| format!("s{n:07}")) {
        let items = drawn(&week, &student);
        repeats += u32::from(items == drawn(&next_week, &student));
        *counts.entry(items).or_default() += 1;
    }
    assert_eq!((counts.len(), week.variant_count()), (20, 20));
    assert!(counts.keys().all(|items| items.len() == 3 && items.is_sorted()));
    // Each count has a mean of 500 and a standard deviation of 22.
    assert!(counts.values().chain([&repeats]).all(|count| count.abs_diff(500) < 80), "{counts:?} {repeats}");
}

#[test]
fn correcting_a_pool_replaces_at_most_one_item_per_student() {
    let corrected = pool("Week 1", &["lab/f", "lab/e", "lab/d", "lab/c", "lab/b"], 3);
    for student in (0..100).map(|n| format!("s{n}")) {
        let (before, after) = (drawn(&pool("Week 1", &POOL, 3), &student), drawn(&corrected, &student));
        assert!(before.iter().all(|item| item == "lab/a" || after.contains(item)), "{before:?} {after:?}");
    }
}

/// Links that teachers have already posted must keep their meaning.
#[test]
fn pool_links_and_draws_are_stable() {
    let all = Assignment::from_link("title=Week+1&items=lab/a,lab/b&check=6626c7").unwrap();
    assert_eq!(drawn(&all, "ana"), ["lab/a", "lab/b"]);
    assert_eq!(all, pool("Week 1", &POOL[..2], 2));

    let week = pool("Week 1", &POOL, 3);
    assert_eq!(drawn(&week, " ANA "), ["lab/c", "lab/d", "lab/f"]);
    let query = week.to_query();
    assert_eq!(Assignment::from_link(&query), Ok(week));
    for edit in ["&draw=1", ""] {
        assert!(Assignment::from_link(&query.replace("&draw=3", edit)).is_err(), "{edit}");
    }
}

#[test]
fn a_draw_must_fit_its_pool() {
    let text = file("ana", &pool("Week 1", &POOL, 3), &[]);
    for draw in [0, 7] {
        let refused = assignment("Week 1", &POOL).with_draw(Some(draw)).unwrap_err();
        assert!(refused.to_string().contains("from 1 to 6"), "{refused}");
        let edited = text.replace("\"draw\": 3", &format!("\"draw\": {draw}"));
        assert_row(&grade(None, &[&edited]).rows()[0], Status::Unreadable, 0, "from 1 to 6");
    }
}

#[test]
fn only_the_items_drawn_from_a_pool_count() {
    let week = pool("Week 1", &[TASK, RAFT], 1);
    let students = (0..100).map(|n| format!("s{n}"));
    let students: Vec<_> = students.filter(|it| drawn(&week, it) == [TASK]).take(3).collect();
    let files = [
        file(&students[0], &week, &[TASK]),
        // These two have valid runs for an item that they didn't draw, and the second claims to have drawn it.
        file(&students[1], &week, &[TASK, RAFT]),
        file(&students[2], &pool("Week 1", &[RAFT], 1), &[RAFT]),
    ];
    for given in [Some(&week), None] {
        let book = grade(given, &files.each_ref().map(String::as_str));
        let rows = book.rows();
        assert_row(&rows[0], Status::Graded, 1, "");
        assert_row(&rows[1], Status::Rejected, 1, "Not assigned to this ID");
        assert_row(&rows[2], Status::OtherAssignment, 0, "Not assigned to this ID");
        assert!(rows.iter().all(|row| row.out_of == 1 && row.marks[1].outcome == Outcome::Unassigned));
        assert_eq!(book.tasks(), []);
        let csv = book.to_csv(&BTreeMap::new());
        assert!(csv.contains(",graded,1,1,1,,\r\n") && csv.contains(",other-assignment,0,1,0,,"), "{csv}");
    }
}
