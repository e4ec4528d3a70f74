//! Grading design problems by running the submitted system file again.

use faultline_i18n::{tr, trn};
use faultline_system::{Judgment, Problem, SharedDesign, System};

use crate::{Fingerprint, Item, Mark, Outcome, Task};

fn load_problem(item: &Item) -> Result<Problem, String> {
    Problem::find(item.slug())
        .ok_or_else(|| tr!("this version of Faultline has no such design problem").to_owned())
}

/// Returns the fingerprint of a design problem; see [`Problem::fingerprint`].
///
/// # Errors
///
/// Fails with a clause if there is no such problem.
pub fn design_fingerprint(item: &Item) -> Result<Fingerprint, String> {
    Ok(Fingerprint::of(&load_problem(item)?.fingerprint()))
}

/// Judges a student's untrusted system file on this thread. The judge limits its machines and its events.
///
/// Designs aren't compared with classmates', because two honest answers can be the same few settings.
pub fn grade_design(task: &Task) -> Mark {
    let problem = match load_problem(&task.item) {
        Ok(problem) => problem,
        Err(reason) => return Mark::ungraded(&reason),
    };
    let text = &task.answer.code;
    let (mark, seed) = match System::parse(text).and_then(|design| problem.judge(&design)) {
        Ok(Judgment { failure: None, report }) => {
            let reason = trn!(
                "Meets the objectives with {n} machine.",
                "Meets the objectives with {n} machines.",
                report.machines
            );
            (Mark::new(Outcome::Solved, reason), report.seed)
        }
        Ok(Judgment { failure: Some(reason), report }) => (Mark::new(Outcome::Unsolved, reason), report.seed),
        Err(reason) => (Mark::new(Outcome::Unsolved, tr!("The design can’t be checked: {reason}.")), 1),
    };
    let author: String = form_urlencoded::byte_serialize(task.student.as_str().as_bytes()).collect();
    let fragment = SharedDesign { text: text.clone(), seed, baseline: None }.encode();
    Mark { link: fragment.map(|it| format!("design/{}/?student={author}#s={it}", problem.slug)), ..mark }
}
