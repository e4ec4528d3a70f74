//! Times the grading of a class of 200, each of whom has solved ten puzzles from across the campaign.

#![allow(clippy::disallowed_types, reason = "a benchmark needs the wall clock")]

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Instant;

use faultline_course::content;
use faultline_homework::{Answer, Assignment, Gradebook, Item, PuzzleGrader, Submission};
use faultline_player::moves::move_keys;

const STUDENTS: usize = 200;
const PUZZLES: usize = 10;

fn main() -> Result<(), Box<dyn Error>> {
    let mut all = content::puzzles()?;
    all.retain(|puzzle| puzzle.defense().is_none());
    // A file only has the solution from the puzzle's own start, which takes as long to replay as a variant's.
    all.iter_mut().filter_map(|lesson| lesson.puzzle.as_mut()).for_each(|puzzle| puzzle.variants.clear());
    let chosen: Vec<_> = all.iter().step_by((all.len() / PUZZLES).max(1)).take(PUZZLES).collect();
    let items: Vec<Item> = chosen.iter().map(|puzzle| Item::Puzzle(puzzle.slug.clone())).collect();
    let assignment = Assignment::new("Benchmark", items.clone())?;

    let mut files = vec![];
    for number in 1..=STUDENTS {
        let student = format!("student{number:03}").parse()?;
        let mut answers = BTreeMap::new();
        for (item, puzzle) in items.iter().zip(&chosen) {
            let moves =
                move_keys(&puzzle.steps[0].goals[0].solution).into_iter().map(str::to_owned).collect();
            answers.insert(item.clone(), Answer::from_moves(&student, puzzle, moves));
        }
        let submission = Submission::new(student, assignment.clone(), answers);
        files.push((submission.file_name(), submission.to_json()));
    }

    let graders: Vec<_> = chosen.iter().map(|&puzzle| PuzzleGrader::new(puzzle.clone())).collect();
    let (start, mut book) = (Instant::now(), Gradebook::default());
    files.into_iter().for_each(|(name, text)| book.add_file(&name, Ok(text)));
    for task in book.tasks() {
        let grader = &graders[items.iter().position(|item| *item == task.item).ok_or("unknown item")?];
        book.record(&task, grader.grade(&task.item, &task.student, &task.answer));
    }
    let solved: f64 = book.rows().iter().map(|row| row.score).sum();
    let label = format!("grade {STUDENTS} files of {} puzzles", chosen.len());
    println!("{label:<34}{:.1} s, {solved} solved", start.elapsed().as_secs_f64());
    Ok(())
}
