//! Publishes `docs/embedding.md` and `docs/accessibility.md` as pages, for readers who don't have the repository.

use faultline_course::content;
use pulldown_cmark::html::push_html;
use pulldown_cmark::{Options, Parser};

use super::Page;

/// The embedding guide's path within the site.
const PATH: &str = "embedding/";
/// The script that substitutes the site's own URL into the examples.
const SCRIPT: &str = include_str!("guide.js");

/// Renders the embedding guide.
pub(super) fn embedding() -> Page {
    let mut html = document_html("docs/embedding.md");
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

/// Renders the accessibility statement.
pub(super) fn accessibility() -> Page {
    Page {
        path: "accessibility/".to_owned(),
        title: "Accessibility · Faultline".to_owned(),
        description: "How Faultline's accessibility is tested, and where it falls short.".to_owned(),
        html: document_html("docs/accessibility.md"),
        protocol: None,
        data: vec![],
    }
}

fn document_html(path: &str) -> String {
    let text = content::read_repository_file(path);
    let mut html = String::new();
    push_html(&mut html, Parser::new_ext(&text, Options::ENABLE_TABLES));
    html
}
