//! The pages outside the course: the lesson editor, the external-lesson player, the authoring guide and the
//! trace viewer.

use faultline_course::{CompileError, Lesson, content, glossary};
use pulldown_cmark::{Options, Parser, html};
use serde_json::json;

use super::Page;

/// Generates the pages. The editor needs the course `outline` to resolve prerequisites, and the `compiled` lessons and
/// playgrounds for its starting points.
pub(super) fn pages<'a>(
    outline: &str,
    compiled: impl Iterator<Item = &'a Lesson> + Clone,
) -> Result<Vec<Page>, CompileError> {
    let guide = content::read_repository_file("docs/authoring.md");
    let starter = content::read_content_file("editor-template.md");
    let page = |path: &str, title: &str, description: &str, html: String| Page {
        path: path.to_owned(),
        title: format!("{title} · Faultline"),
        description: description.to_owned(),
        html,
        protocol: None,
        data: vec![],
    };
    let (editor_summary, player_summary) =
        ("Write your own lesson with a live preview.", "Play a lesson hosted on another site.");
    let trace_summary = "Open a vector-clock log, a trace or a history to see what your system did.";
    let design_summary =
        "Model your own services, caches, queues and databases, and watch every request run.";
    let intro = |title: &str, text: &str| format!("<h1>{title}</h1>\n<p>{text}</p>\n");
    let mut author =
        page("author/", "Write a lesson", editor_summary, intro("Write a lesson", editor_summary));
    author.data = [
        ("course.txt", outline),
        ("glossary.json", &json!(glossary::entries()).to_string()),
        ("presentations.json", &json!(content::presentations()).to_string()),
        ("example.md", example(&guide)),
        ("new.md", &starter),
        ("format.json", &super::lesson_format::json()),
    ]
    .map(|(name, text)| (name.to_owned(), text.as_bytes().to_vec()))
    .into();
    author
        .data
        .extend(super::starters::files(compiled)?.into_iter().map(|(name, text)| (name, text.into_bytes())));
    let mut guide_html = String::from("<p><a href=\"author/\">Open the lesson editor</a></p>\n");
    // The protocol reference isn't published on the site, so the link would be broken.
    let markdown =
        guide.replace("[`docs/protocols.md`](protocols.md)", "`docs/protocols.md` in the repository");
    html::push_html(&mut guide_html, Parser::new_ext(&markdown, Options::ENABLE_TABLES));
    Ok(vec![
        author,
        page("trace/", "Your own traces", trace_summary, intro("Your own traces", trace_summary)),
        page("design/", "Design a system", design_summary, intro("Design a system", design_summary)),
        page("play/", "Custom lesson", player_summary, intro("Custom lesson", player_summary)),
        page("guide/", "Writing a lesson", "A complete reference for the lesson format.", guide_html),
    ])
}

/// Extracts the complete example lesson from the guide's first four-backtick fence.
fn example(guide: &str) -> &str {
    let rest = guide.split_once("````markdown\n").map_or("", |(_, rest)| rest);
    rest.split("\n````").next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use faultline_course::compile;

    use super::*;

    #[test]
    fn starter_lessons_compile() {
        let pages = pages("", [].iter()).unwrap();
        for file in ["example.md", "new.md"] {
            let (_, text) = pages[0].data.iter().find(|(name, _)| name == file).unwrap();
            let text = std::str::from_utf8(text).unwrap();
            compile(file, text).unwrap_or_else(|error| panic!("{error}"));
        }
    }
}
