//! The static shells of the homework pages.

use super::Page;

/// Generates the student's page, the assignment editor and the grading page.
pub(super) fn pages() -> [Page; 3] {
    [
        ("homework/", "Homework", "Solve your assignment, and download the file to hand in."),
        ("homework/new/", "Create an assignment", "Pick puzzles and code lab exercises, and get a link."),
        ("homework/grade/", "Grade homework", "Replay the files that students handed in, and get a CSV."),
    ]
    .map(|(path, title, description)| Page {
        path: path.to_owned(),
        title: format!("{title} · Faultline"),
        description: description.to_owned(),
        html: format!("<h1>{title}</h1>\n<p>{description}</p>\n"),
        protocol: None,
        data: vec![],
    })
}
