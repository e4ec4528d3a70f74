//! The static shells of the homework pages, and the list of challenges that they load.

use std::collections::BTreeMap;

use serde_json::json;

use super::PageSource;
use crate::{Lesson, plain_text};

/// Generates the student's page, the assignment editor and the grading page.
pub(super) fn pages(lessons: &[Lesson], translated: &[Lesson]) -> [PageSource; 3] {
    let mut pages = [
        ("homework/", "Homework", "Solve your assignment, and download the file to hand in."),
        ("homework/new/", "Create an assignment", "Pick challenges and code lab exercises, and get a link."),
        ("homework/grade/", "Grade homework", "Replay the files that students handed in, and get a CSV."),
    ]
    .map(|(path, title, description)| PageSource {
        path: path.to_owned(),
        title: format!("{title} · Faultline"),
        description: description.to_owned(),
        html: format!("<h1>{title}</h1>\n<p>{description}</p>\n"),
        protocol: None,
        data: vec![],
    });
    // Each entry has its text in every language that the lesson has been translated into.
    let mut challenges = vec![];
    for lesson in lessons {
        for (index, _, goal) in lesson.assignable_goals() {
            let versions = translated.iter().filter(|other| other.slug == lesson.slug).chain([lesson]);
            let texts: BTreeMap<_, _> = versions
                .flat_map(|version| version.assignable_goals().map(move |it| (version, it)))
                .filter(|(_, (_, _, other))| other.id == goal.id)
                .map(|(version, (_, step, goal))| {
                    (&version.lang, [step.title.clone(), plain_text(&goal.text)])
                })
                .collect();
            let item = format!("{}/{}", lesson.slug, goal.id);
            let moves = goal.solution.lines().count();
            challenges.push(json!({ "item": item, "step": index + 1, "moves": moves, "texts": texts }));
        }
    }
    pages[0].data.push(("challenges.json".to_owned(), json!(challenges).to_string().into_bytes()));
    pages
}
