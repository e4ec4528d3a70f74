//! Renders Markdown as views. Exercise files are untrusted, so raw HTML is shown as text and links are validated.

use faultline_course::Href;
use leptos::html::Div;
use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag as Markup};

use crate::ui::script;
use crate::ui::*;

/// Elements nested deeper than this are flattened, because building a view is recursive.
const MAX_DEPTH: usize = 16;

/// Renders a document. Its headings start at level 2, below the page's own.
pub fn blocks(text: &str) -> View {
    children(&mut Parser::new_ext(text, Options::ENABLE_TABLES), 0, "td").into_view()
}

/// Renders a sentence in which backticks enclose code. It may quote the learner's data, so nothing else is markup.
pub fn sentence(text: &str) -> View {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => part.into_view(),
        _ => view! { <code>{part}</code> },
    };
    text.split('`').enumerate().map(part).collect_view()
}

/// Renders JavaScript, which gets the editor's colors once the editor has loaded.
pub fn javascript(source: &str) -> View {
    let block = NodeRef::<Div>::new();
    effect(move |_| {
        let Some(block) = block.get() else { return };
        leptos::task::spawn_local(async move {
            // If this fails, the code is still readable.
            let module = script::import("editor-javascript").await;
            let _ = module.and_then(|module| module.call("highlight", &[block.into()]));
        });
    });
    // The script replaces the children, so they must not belong to the view.
    view! { <div class="lab-code" tabindex="0" prop:textContent=source.trim_end().to_owned() node_ref=block></div> }
}

/// Renders events up to the end of the enclosing element. `cell` is the element for table cells.
fn children(events: &mut Parser<'_>, depth: usize, cell: &'static str) -> Vec<View> {
    let (mut views, mut flattened) = (vec![], 0);
    while let Some(event) = events.next() {
        match event {
            Event::Start(_) if depth == MAX_DEPTH => flattened += 1,
            Event::End(_) if flattened > 0 => flattened -= 1,
            Event::End(_) => break,
            Event::Start(Markup::CodeBlock(CodeBlockKind::Fenced(language))) if &*language == "js" => {
                let text = |event| if let Event::Text(text) = event { Some(text.to_string()) } else { None };
                // This also consumes the end of the block.
                views.push(javascript(&events.by_ref().map_while(text).collect::<String>()));
            }
            Event::Start(markup) => {
                let inner =
                    children(events, depth + 1, if markup == Markup::TableHead { "th" } else { "td" });
                views.push(element(&markup, inner, cell));
            }
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                views.push(text.to_string().into_view())
            }
            Event::Code(code) => views.push(view! { <code>{code.to_string()}</code> }),
            Event::SoftBreak | Event::HardBreak => views.push(" ".into_view()),
            _ => {}
        }
    }
    views
}

fn element(markup: &Markup<'_>, inner: Vec<View>, cell: &'static str) -> View {
    let name = match markup {
        Markup::Paragraph => "p",
        Markup::Heading { level: HeadingLevel::H1 | HeadingLevel::H2, .. } => "h2",
        Markup::Heading { .. } => "h3",
        Markup::List(Some(_)) => "ol",
        Markup::List(None) => "ul",
        Markup::Item => "li",
        Markup::Emphasis => "em",
        Markup::Strong => "strong",
        Markup::CodeBlock(_) => "pre",
        Markup::Table(_) => "table",
        Markup::TableHead | Markup::TableRow => "tr",
        Markup::TableCell => cell,
        // A link to another Markdown file only works in the repository.
        Markup::Link { dest_url, .. }
            if Href::new(dest_url).is_ok_and(|href| href.is_external() || !dest_url.contains(".md")) =>
        {
            return view! { <a href=dest_url.to_string() target="_blank" rel="noopener">{inner}</a> };
        }
        _ => "span",
    };
    Tag::new(name, false).child(inner).into_view()
}
