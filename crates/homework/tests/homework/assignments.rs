//! Assignments, their links, and each student's variant of a puzzle.

use std::collections::{BTreeMap, BTreeSet};

use faultline_course::{Lesson, Variant, content};
use faultline_homework::{
    Answer, Assignment, AssignmentError, Hints, Import, Item, Options, Outcome, PuzzleGrader, Review,
    StudentId, Submission, played_moves, student_puzzle,
};

const DELIVER: &str = "deliver Phone->Bank Request";
const SOLUTION: [&str; 4] = ["pay", "timeout Phone", DELIVER, DELIVER];
const OWN_FILE: &str =
    "---\nslug: ring\ntitle: \"Ring: part 1\"\n---\n\nSend a value around the ring. ¿Sí?\n";

fn id(name: &str) -> StudentId {
    name.parse().unwrap()
}

fn item(name: &str) -> Item {
    name.parse().unwrap()
}

fn options() -> Options {
    Options {
        draw: Some(2),
        weights: BTreeMap::from([(item("lab/echo"), 10), (item("own-lab/ring"), 100)]),
        instructions: "Use your username.\nHand in #1 & #2.".to_owned(),
        due: "Friday, 5 p.m. (UTC+1)".to_owned(),
        hides_hints: true,
        files: BTreeMap::from([(item("own-lab/ring"), OWN_FILE.to_owned())]),
    }
}

fn assignment(options: Options) -> Result<Assignment, AssignmentError> {
    let items = ["puzzle/charge-her-twice", "lab/echo", "own-lab/ring"].map(item);
    Assignment::with_options("¿Qué? 100% A&B #1 + =2", items.into(), options)
}

/// Returns a puzzle whose variants start this many moves into its solution.
fn puzzle(openings: &[usize]) -> Lesson {
    let mut lesson = content::lesson("charge-her-twice").unwrap().unwrap();
    let variant = |made: &usize| Variant { par: 4 - *made as u32, opening: SOLUTION[..*made].join("\n") };
    lesson.puzzle.as_mut().unwrap().variants = openings.iter().map(variant).collect();
    lesson
}

fn answer(puzzle: &Lesson, student: &StudentId, moves: &[&str]) -> Answer {
    Answer::from_moves(student, puzzle, moves.iter().map(|&key| key.to_owned()).collect())
}

#[test]
fn links_and_files_keep_every_option() {
    let original = assignment(options()).unwrap();
    let link = original.to_link();
    assert_eq!(Assignment::from_link(&link).as_ref(), Ok(&original));
    let forwarded = link.replacen('?', "?lang=es&", 1).replacen('#', "&fbclid=x#", 1);
    assert_eq!(Assignment::from_link(&format!(" https://example.org/{forwarded}\n")).as_ref(), Ok(&original));
    assert_eq!(original.item_title(&item("own-lab/ring")).as_deref(), Some("Ring: part 1"));

    let submission = Submission::new(id("ana"), original, BTreeMap::new());
    assert_eq!(Submission::parse(&submission.to_json()), Ok(submission));
}

#[test]
fn a_plain_assignment_has_a_readable_link() {
    let plain = Assignment::new("Week 3", vec![item("puzzle/a"), item("lab/b")]).unwrap();
    let link = plain.to_link();
    assert_eq!(link, format!("homework/?title=Week+3&items=puzzle/a,lab/b&check={}", plain.id()));
    assert_eq!(Assignment::from_link(&format!("{link}#top")), Ok(plain));
}

#[test]
fn truncated_and_edited_links_are_rejected() {
    let link = assignment(options()).unwrap().to_link();
    for length in "homework/?title=".len()..link.len() {
        assert_eq!(Assignment::from_link(&link[..length]), Err(AssignmentError::Damaged), "{length}");
    }
    for part in [",lab/echo:10", ":100", "&hints=off", "&draw=2"] {
        assert_eq!(Assignment::from_link(&link.replace(part, "")), Err(AssignmentError::Damaged), "{part}");
    }
    assert_eq!(Assignment::from_link("https://example.org/"), Err(AssignmentError::NotALink));
}

#[test]
fn options_are_validated() {
    let error = |change: fn(&mut Options)| {
        let mut options = options();
        change(&mut options);
        assignment(options).unwrap_err()
    };
    assert_eq!(error(|it| it.draw = Some(4)), AssignmentError::InvalidDraw(3));
    assert_eq!(error(|it| _ = it.weights.insert(item("lab/echo"), 0)), AssignmentError::InvalidWeight);
    assert_eq!(error(|it| it.instructions = "a".repeat(2_001)), AssignmentError::LongInstructions);
    assert_eq!(error(|it| it.due = "Friday\nor so".to_owned()), AssignmentError::InvalidDue);
    assert_eq!(error(|it| it.files.clear()), AssignmentError::MissingFile(item("own-lab/ring")));
    let enlarge = |it: &mut Options| it.files.values_mut().for_each(|file| *file = file.repeat(2_000));
    assert_eq!(error(enlarge), AssignmentError::LargeFiles);
    assert_eq!(Assignment::new("A", vec![item("lab/echo"); 2]), Err(AssignmentError::ItemCount));
}

#[test]
fn a_file_cannot_replace_a_built_in_item() {
    let mut hostile = options();
    hostile.files.insert(item("lab/echo"), OWN_FILE.to_owned());
    assert_eq!(assignment(hostile), assignment(options()));
}

#[test]
fn a_student_is_graded_out_of_the_items_that_they_draw() {
    let assignment = assignment(options()).unwrap();
    let totals: BTreeSet<u32> = (0..40).map(|n| assignment.max_score_for(&id(&format!("s{n}")))).collect();
    assert_eq!(totals, BTreeSet::from([11, 101, 110]));
}

#[test]
fn an_id_selects_a_variant_and_only_its_moves_win() {
    let (puzzle, item) = (puzzle(&[0, 1, 2]), item("puzzle/charge-her-twice"));
    // Each variant has its own par, and no ID gets hints for a variant that is graded without them.
    for (hints, expected) in [(Hints::On, vec![4]), (Hints::Off, vec![2, 3])] {
        let mut pars = BTreeSet::new();
        for student in (0..10).map(|n| id(&format!("s{n}"))) {
            let own = student_puzzle(&puzzle, &student, hints);
            let par = own.puzzle.as_ref().unwrap().par.unwrap() as usize;
            pars.insert(par);
            assert_eq!(own.steps.len(), 1);
            for made in 0..3 {
                let answer = Answer { hints, ..answer(&puzzle, &student, &SOLUTION[made..]) };
                let is_solved = PuzzleGrader::new(puzzle.clone()).grade(&item, &student, &answer).outcome
                    == Outcome::Solved;
                assert_eq!(is_solved, made + par == 4, "{student}, from move {made}");
            }
            let played = played_moves(&own, &answer(&puzzle, &student, &SOLUTION[4 - par..])).unwrap();
            assert!(played.len() == par && played.is_sorted_by_key(|it| it.end), "{played:?}");
        }
        assert_eq!(Vec::from_iter(pars), expected);
    }
}

#[test]
fn a_file_neither_overwrites_work_nor_brings_in_a_classmates() {
    let code = |student: &str, code: &str| Answer::from_code(&id(student), code.to_owned());
    let [new, same, older, copied] = ["lab/new", "lab/same", "lab/older", "lab/copied"].map(item);
    let answers = BTreeMap::from([
        (new.clone(), code("ana", "a")),
        (same.clone(), code("ana", "saved")),
        (older.clone(), code("ana", "b")),
        (copied, code("bo", "c")),
    ]);
    let file = Submission::new(id("ana"), assignment(options()).unwrap(), answers);
    let import = file.import(|item, _| [&same, &older].contains(&item).then(|| code("ana", "saved")));
    let (new, conflicts) = (vec![(new, code("ana", "a"))], vec![(older, code("ana", "b"))]);
    assert_eq!(import, Import { new, conflicts, foreign_count: 1 });
}

#[test]
fn copied_unfinished_and_impossible_answers_earn_nothing() {
    let (puzzle, item, ana) = (puzzle(&[]), item("puzzle/charge-her-twice"), id("ana"));
    let outcome = |student: &str, moves: &[&str]| {
        PuzzleGrader::new(puzzle.clone()).grade(&item, &id(student), &answer(&puzzle, &ana, moves)).outcome
    };
    assert_eq!(outcome(" ANA ", &SOLUTION), Outcome::Solved);
    assert_eq!(outcome("bo", &SOLUTION), Outcome::Rejected);
    assert_eq!(outcome("ana", &SOLUTION[..3]), Outcome::Unsolved);
    assert_eq!(outcome("ana", &["pay", "timeout Phone", "timeout Phone"]), Outcome::Rejected);
    assert_eq!(
        played_moves(&puzzle, &answer(&puzzle, &ana, &["pay", "crash Bank", DELIVER])).unwrap().len(),
        1
    );
}

#[test]
fn a_mark_links_to_the_student_and_their_moves() {
    let (puzzle, item, student) = (puzzle(&[]), item("puzzle/charge-her-twice"), id("Ana & Bo #1"));
    let huge = answer(&puzzle, &student, &["pay"].repeat(100_000));
    assert_eq!(PuzzleGrader::new(puzzle.clone()).grade(&item, &student, &huge).link, None);
    let answer = Answer { hints: Hints::Off, ..answer(&puzzle, &student, &SOLUTION) };
    let link = PuzzleGrader::new(puzzle.clone()).grade(&item, &student, &answer).link.unwrap();
    assert_eq!(Review::from_link(&link), Some(Review { student, item, answer }));
}

#[test]
fn a_language_cannot_name_other_paths() {
    let titles = ["", "es"].map(|code| (code.to_owned(), "A".to_owned())).into();
    let entry = faultline_course::PuzzleEntry { slug: "a".to_owned(), titles, ..Default::default() };
    let url = |language: &str| entry.url(language);
    assert_eq!(url("zz"), url(""));
    assert_eq!([url("es"), url("/../x")], ["puzzles/a/lesson.es.json", "puzzles/a/lesson.json"]);
}
