//! What the checker tells an author about names in the cast, and about its own progress.

use faultline_course::{Lesson, compile, content};
use faultline_verify::{Checker, LessonCheck};

fn puzzle(shows: &str) -> Lesson {
    let text = content::read_content_file("puzzles/two-crowns.md");
    compile("two-crowns.md", &text.replace("shows: [election", &format!("shows: [{shows}"))).unwrap()
}

#[test]
fn an_unknown_name_in_shows_fails() {
    let report = Checker::new(puzzle("election, trem")).only_check(LessonCheck::FramesAreLegible).finish();
    assert_eq!(report.failures().count(), 1, "{report}");
    assert!(report.to_string().contains("unknown name `trem`"), "{report}");
}

#[test]
fn a_search_is_described_before_it_starts() {
    let status = Checker::new(puzzle("election")).only_searches().status();
    assert_eq!(status.as_deref(), Some("searching every position of step 1"));
}
