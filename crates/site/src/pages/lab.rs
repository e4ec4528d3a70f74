//! The code lab's pages: the list of exercises, one page for each, and the embed.

use faultline_lab::exercise::{BLANK, BUILTINS};
use faultline_model::text::escape;
use pulldown_cmark::{Options, Parser, html::push_html};

use super::Page;

const SUMMARY: &str = "Write a node in JavaScript, and Faultline finds the shortest run that breaks it.";

/// Returns the pages. Their content is the fallback for browsers that can't run the app.
pub(super) fn pages() -> Vec<Page> {
    let mut list = String::new();
    let mut pages = vec![];
    for builtin in BUILTINS {
        let (exercise, path) = (builtin.exercise(), format!("lab/{}/", builtin.slug));
        list.push_str(&format!("<li><a href=\"{path}\">{}</a></li>\n", escape(&exercise.title)));
        let mut task = String::new();
        push_html(
            &mut task,
            Parser::new_ext(&format!("{}\n\n{}", exercise.goal, exercise.text), Options::ENABLE_TABLES),
        );
        let description = exercise.goal.replace(['`', '*'], "").replace('\n', " ");
        pages.push(Page { description, ..page(path, &exercise.title, &task) });
    }
    let summary = format!("<p>{SUMMARY}</p>\n");
    pages.extend([
        page("lab/".to_owned(), "Code lab", &format!("{summary}<ol>\n{list}</ol>\n")),
        page(format!("lab/{BLANK}/"), "Blank page", &summary),
        page("lab/custom/".to_owned(), "Your teacher’s exercise", &summary),
        page("embed/free/lab/".to_owned(), "Code lab", &summary),
    ]);
    pages
}

fn page(path: String, title: &str, html: &str) -> Page {
    Page {
        path,
        title: format!("{title} · Faultline"),
        description: SUMMARY.to_owned(),
        html: format!("<h1>{}</h1>\n{html}", escape(title)),
        protocol: None,
        data: vec![],
    }
}
