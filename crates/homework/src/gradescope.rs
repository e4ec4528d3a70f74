//! The files of a Gradescope autograder (<https://gradescope-autograders.readthedocs.io/en/latest/specs/>).

use faultline_i18n::tr;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::roster::ids_of;
use crate::{Gradebook, Outcome, Row, StudentId, Titles, round_points, with_title};

/// The part of `submission_metadata.json` that says who uploaded a submission.
#[derive(Debug, Deserialize)]
pub struct Metadata {
    /// Empty when an instructor tests the autograder.
    users: Vec<User>,
}

#[derive(Debug, Deserialize)]
struct User {
    email: Option<String>,
    sid: Option<String>,
}

impl Metadata {
    fn allows(&self, student: &StudentId) -> bool {
        let texts = self.users.iter().flat_map(|user| user.email.iter().chain(&user.sid));
        self.users.is_empty() || texts.flat_map(|text| ids_of(text)).any(|id| id == *student)
    }
}

/// Returns the contents of `results.json` for a graded book that holds the files of one upload.
pub fn results(book: &Gradebook, titles: &Titles, metadata: &Metadata) -> Value {
    let refuse = |output: String| json!({ "score": 0, "output": output });
    let rows = book.rows();
    let readable: Vec<(&Row, &StudentId)> =
        rows.iter().filter_map(|row| Some((row, row.student.as_ref()?))).collect();
    let (&[(row, student)], Some(assignment)) = (&readable[..], book.assignment()) else {
        let problems = rows.iter().filter(|row| row.student.is_none());
        let problems = problems.map(|row| format!("\n{}: {}", row.file, row.notes.join(" ")));
        return refuse(tr!("Upload exactly one homework file.").to_owned() + &problems.collect::<String>());
    };
    if !metadata.allows(student) {
        return refuse(tr!(
            "This file was made with the ID {student}, which isn’t your email address, username or student ID."
        ));
    }
    let mut tests = vec![];
    for (item, mark) in assignment.items().iter().zip(&row.marks) {
        let weight = assignment.weight(item);
        tests.extend((mark.outcome != Outcome::Unassigned).then(|| {
            json!({
                "name": titles.get(item).cloned().unwrap_or_else(|| item.to_string()),
                "score": round_points(mark.credit * f64::from(weight)),
                "max_score": weight,
                "status": if mark.outcome == Outcome::Solved { "passed" } else { "failed" },
                "output": mark.reason,
            })
        }));
    }
    // A student who saw a similarity flag could edit their copy until it went away.
    let notes: Vec<String> = row.notes.iter().map(|note| with_title(note, titles)).collect();
    if !notes.is_empty() {
        tests.push(json!({ "name": tr!("Notes"), "output": notes.join("\n"), "visibility": "hidden" }));
    }
    json!({ "score": row.score, "tests": tests })
}
