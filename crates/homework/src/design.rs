//! Grading design problems by running the submitted system file again.

use faultline_i18n::{tr, trn};
use faultline_system::{Judgment, Problem, SharedDesign, System};

use crate::{Mark, Outcome, Task};

/// Judges a student's untrusted system file on this thread. The judge limits its machines and its events.
///
/// Designs aren't compared with classmates', because two honest answers can be the same few settings.
pub fn grade_design(task: &Task) -> Mark {
    let Some(problem) = Problem::find(task.item.slug()) else {
        return Mark::ungraded(&tr!("this version of Faultline has no such design problem"));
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
