//! The parts of the code lab that other pages use: consent, saved work, and the links to and from exercises.
//!
//! The lab's own pages are in `pages::lab`, and [`crate::platform::worker::LabWorker`] judges solutions.

mod consent;
mod storage;

pub use consent::{EMBED_SLUG, ask_for_consent, forward_linked_run, needs_consent};
use faultline_course::Href;
pub use storage::{custom_exercise, store_assigned_exercise, store_custom_exercise};

use crate::platform::location::query_parameter;

/// Lessons and their exercises, by slug. This repeats the exercise files, so that a lesson needn't download them.
const LESSON_EXERCISES: [(&str, &str); 12] = [
    ("message-loss", "echo"),
    ("partial-failure", "unique-ids"),
    ("gossip", "broadcast"),
    ("idempotency-keys", "exactly-once"),
    ("crdts", "counter"),
    ("vector-clocks", "causal-chat"),
    ("linearizability", "register"),
    ("leases-and-fencing", "fenced-lock"),
    ("two-phase-commit", "two-phase-commit"),
    ("raft-elections", "leader-election"),
    ("paxos", "paxos"),
    ("raft-commit", "replicated-log"),
];

/// Returns the slug of the exercise that practices a lesson, if there is one.
pub fn exercise_for_lesson(lesson: &str) -> Option<&'static str> {
    LESSON_EXERCISES.iter().find(|(slug, _)| *slug == lesson).map(|(_, exercise)| *exercise)
}

/// Returns the address of the assignment that this exercise was opened from: the `back` parameter, if it stays
/// within the site.
pub fn way_back() -> Option<String> {
    let href = Href::new(&query_parameter("back")?).ok()?;
    (!href.is_external()).then(|| href.into())
}

#[cfg(test)]
mod tests {
    use faultline_lab::exercise::BUILTINS;

    #[test]
    fn lessons_link_to_the_exercises_that_name_them() {
        let named = BUILTINS.iter().filter_map(|builtin| Some((builtin.exercise().lesson?, builtin.slug)));
        let listed = super::LESSON_EXERCISES.map(|(lesson, exercise)| (lesson.to_owned(), exercise));
        assert_eq!(named.collect::<Vec<_>>(), listed);
    }
}
