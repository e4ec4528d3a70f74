//! Publishes `docs/embedding.md` as a page, for teachers who don't have the repository.

use faultline_course::content;
use pulldown_cmark::html::push_html;
use pulldown_cmark::{Options, Parser};

use super::Page;

/// The page's path within the site.
const PATH: &str = "embedding/";
/// The script that substitutes the site's own URL into the examples.
const SCRIPT: &str = include_str!("guide.js");

/// Renders the guide.
pub(super) fn page() -> Page {
    let text = content::read_repository_file("docs/embedding.md");
    let mut html = String::new();
    push_html(&mut html, Parser::new_ext(&text, Options::ENABLE_TABLES));
    html.push_str(&format!("<script src=\"{PATH}guide.js\" defer></script>\n"));
    Page {
        path: PATH.to_owned(),
        title: "Embedding lessons · Faultline".to_owned(),
        description: "How to embed a lesson in Moodle, Canvas, Docusaurus, slides or any web page."
            .to_owned(),
        html,
        protocol: None,
        data: vec![("guide.js".to_owned(), SCRIPT.into())],
    }
}
