//! Parses the subset of Markdown allowed in lessons. Raw HTML is always rejected.
//!
//! A `word:` link names one of the lesson's own `terms`, or one from the course's glossary.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag, TagEnd};

use super::error::{CompileResult, Diagnostic};
use crate::glossary::{self, Entry};
use crate::prose::{Block, Href, Inline};

/// The maximum nesting depth of emphasis and links.
const MAX_NESTING: usize = 8;

/// A top-level element of a lesson's body.
#[derive(Debug)]
pub(super) enum Part {
    /// A level-2 heading.
    Heading(Range<usize>, String),
    /// A paragraph or list.
    Prose(Range<usize>, Block),
    /// A fenced block, with its info string and the byte range of its content.
    Fence { span: Range<usize>, info: String, body: Range<usize> },
}

/// Splits `text[range]` into parts, or returns the first error. All returned ranges index into `text`.
pub(super) fn parse_parts(text: &str, range: Range<usize>, terms: &[Entry]) -> CompileResult<Vec<Part>> {
    parse_each_part(text, range, terms).into_iter().collect()
}

/// Like [`parse_parts`], but an error affects only its own part.
pub(super) fn parse_each_part(text: &str, range: Range<usize>, terms: &[Entry]) -> Vec<CompileResult<Part>> {
    let offset = range.start;
    let (mut parts, mut events, mut depth) = (vec![], vec![], 0);
    for (event, span) in Parser::new_ext(&text[range], Options::ENABLE_MATH).into_offset_iter() {
        depth += i32::from(matches!(event, Event::Start(_))) - i32::from(matches!(event, Event::End(_)));
        events.push((event, span.start + offset..span.end + offset));
        if depth == 0 {
            let mut events = events.drain(..);
            parts.extend(events.next().map(|(first, span)| parse_part(first, span, &mut events, terms)));
        }
    }
    parts
}

fn parse_part<'a>(
    first: Event<'a>,
    span: Range<usize>,
    events: &mut impl Iterator<Item = (Event<'a>, Range<usize>)>,
    terms: &[Entry],
) -> CompileResult<Part> {
    match first {
        Event::Start(Tag::Heading { level: HeadingLevel::H2, .. }) => {
            let line = parse_line(events, TagEnd::Heading(HeadingLevel::H2), terms)?;
            Ok(Part::Heading(span, crate::prose::plain_text(&line)))
        }
        Event::Start(Tag::Heading { .. }) => {
            Diagnostic::err(span, "headings must be level 2; write `## Title`")
        }
        Event::Start(Tag::Paragraph) => {
            Ok(Part::Prose(span, Block::Paragraph(parse_line(events, TagEnd::Paragraph, terms)?)))
        }
        Event::Start(Tag::List(_)) => Ok(Part::Prose(span, Block::List(parse_list(events, terms)?))),
        Event::Start(Tag::CodeBlock(kind)) => parse_fence(events, &kind, span),
        other => unsupported(&other, span),
    }
}

/// Parses the content of an `explain` block, which can only contain prose.
pub(super) fn parse_blocks(text: &str, range: Range<usize>, terms: &[Entry]) -> CompileResult<Vec<Block>> {
    let block = |part| match part {
        Part::Prose(_, block) => Ok(block),
        Part::Heading(span, _) => Diagnostic::err(span, "only paragraphs and lists are allowed here"),
        Part::Fence { span, .. } => Diagnostic::err(span, "only paragraphs and lists are allowed here"),
    };
    parse_parts(text, range, terms)?.into_iter().map(block).collect()
}

/// Parses a single paragraph from a YAML string. Errors point to `span`, the location of the whole string.
pub(super) fn parse_inlines(
    source: &str,
    span: &Range<usize>,
    terms: &[Entry],
) -> CompileResult<Vec<Inline>> {
    let relocate = |error: Diagnostic| Diagnostic { span: span.clone(), message: error.message };
    let mut parsed = parse_parts(source, 0..source.len(), terms).map_err(relocate)?.into_iter();
    match (parsed.next(), parsed.next()) {
        (Some(Part::Prose(_, Block::Paragraph(line))), None) => Ok(line),
        _ => Diagnostic::err(span.clone(), "expected a single paragraph of text"),
    }
}

fn parse_fence<'a>(
    events: &mut impl Iterator<Item = (Event<'a>, Range<usize>)>,
    kind: &CodeBlockKind<'_>,
    fence_span: Range<usize>,
) -> CompileResult<Part> {
    let CodeBlockKind::Fenced(info) = kind else {
        return Diagnostic::err(
            fence_span,
            "indented code blocks are not supported; use a fenced block (```script) or remove the indentation",
        );
    };
    let mut body: Option<Range<usize>> = None;
    for (event, span) in events {
        match event {
            Event::End(TagEnd::CodeBlock) => break,
            _ => body = Some(body.map_or(span.clone(), |body| body.start..span.end)),
        }
    }
    let body = body.unwrap_or(fence_span.start..fence_span.start);
    Ok(Part::Fence { span: fence_span, info: info.trim().to_owned(), body })
}

fn parse_list<'a>(
    events: &mut impl Iterator<Item = (Event<'a>, Range<usize>)>,
    terms: &[Entry],
) -> CompileResult<Vec<Vec<Inline>>> {
    let mut items = vec![];
    while let Some((event, span)) = events.next() {
        match event {
            Event::Start(Tag::Item) => items.push(parse_line(events, TagEnd::Item, terms)?),
            Event::End(TagEnd::List(_)) => break,
            other => return unsupported(&other, span),
        }
    }
    Ok(items)
}

/// An inline element that has been opened but not yet closed.
struct Frame {
    inlines: Vec<Inline>,
    link: Option<(String, Range<usize>)>,
}

/// Parses inline content up to the `end` tag.
fn parse_line<'a>(
    events: &mut impl Iterator<Item = (Event<'a>, Range<usize>)>,
    end: TagEnd,
    terms: &[Entry],
) -> CompileResult<Vec<Inline>> {
    let mut stack = vec![Frame { inlines: vec![], link: None }];
    for (event, span) in events {
        if stack.len() > MAX_NESTING {
            return Diagnostic::err(
                span,
                format!("emphasis and links are nested more than {MAX_NESTING} levels deep"),
            );
        }
        let top = stack.last_mut().expect("the root frame is never popped");
        match event {
            Event::End(tag) if tag == end => break,
            // A loose list wraps its items in paragraphs.
            Event::Start(Tag::Paragraph) | Event::End(TagEnd::Paragraph) => {
                push_text(&mut top.inlines, " ");
            }
            Event::Text(text) => push_text(&mut top.inlines, &text),
            Event::SoftBreak | Event::HardBreak => push_text(&mut top.inlines, " "),
            Event::Code(text) => top.inlines.push(Inline::Code(text.into_string())),
            Event::InlineMath(text) => top.inlines.push(Inline::Formula(text.into_string())),
            Event::Start(Tag::Emphasis | Tag::Strong) => stack.push(Frame { inlines: vec![], link: None }),
            Event::Start(Tag::Link { dest_url, title, .. }) if title.is_empty() => {
                stack.push(Frame { inlines: vec![], link: Some((dest_url.into_string(), span)) });
            }
            Event::End(tag @ (TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link)) => {
                let closed = stack.pop().expect("every end tag has a start tag");
                let inline = close_frame(tag, closed, terms)?;
                stack.last_mut().expect("the root frame is never popped").inlines.push(inline);
            }
            other => return unsupported(&other, span),
        }
    }
    let mut inlines = stack.swap_remove(0).inlines;
    trim(&mut inlines);
    Ok(inlines)
}

fn close_frame(tag: TagEnd, frame: Frame, terms: &[Entry]) -> CompileResult<Inline> {
    match (tag, frame.link) {
        (TagEnd::Link, Some((target, span))) => parse_link(frame.inlines, &target, span, terms),
        (TagEnd::Strong, _) => Ok(Inline::Strong(frame.inlines)),
        _ => Ok(Inline::Emphasis(frame.inlines)),
    }
}

fn parse_link(text: Vec<Inline>, target: &str, span: Range<usize>, terms: &[Entry]) -> CompileResult<Inline> {
    if let Some(name) = target.strip_prefix("word:") {
        let Some(Entry { term, definition, .. }) = glossary::find(name, terms) else {
            return Diagnostic::err(span, super::summary::unknown_term(name));
        };
        let text = crate::prose::plain_text(&text);
        return Ok(Inline::Term { tooltip: tooltip(&text, term, definition), text });
    }
    match Href::new(target) {
        Ok(href) => Ok(Inline::Link { text, href }),
        Err(error) => Diagnostic::err(span, format!("{error}; link to the glossary as in word:majority")),
    }
}

/// Returns the tooltip of a glossary link. If the link text doesn't contain the term, the tooltip names it.
pub(super) fn tooltip(link_text: &str, term: &str, definition: &str) -> String {
    if link_text.to_lowercase().contains(&term.to_lowercase()) {
        definition.to_owned()
    } else {
        format!("{term}: {definition}")
    }
}

fn push_text(inlines: &mut Vec<Inline>, text: &str) {
    match inlines.last_mut() {
        Some(Inline::Text(last)) => last.push_str(text),
        _ => inlines.push(Inline::Text(text.to_owned())),
    }
}

fn trim(inlines: &mut Vec<Inline>) {
    if let Some(Inline::Text(first)) = inlines.first_mut() {
        *first = first.trim_start().to_owned();
    }
    if let Some(Inline::Text(last)) = inlines.last_mut() {
        last.truncate(last.trim_end().len());
    }
    inlines.retain(|inline| !matches!(inline, Inline::Text(text) if text.is_empty()));
}

fn unsupported<T>(event: &Event<'_>, span: Range<usize>) -> CompileResult<T> {
    let message = match event {
        Event::Html(_) | Event::InlineHtml(_) | Event::Start(Tag::HtmlBlock) => {
            "HTML is not allowed in lessons; use Markdown, or `\\<` for a literal `<`"
        }
        Event::Start(Tag::Image { .. }) => "images are not supported; use the stage instead",
        Event::DisplayMath(_) => "display math is not supported; use single dollar signs",
        Event::Rule => "horizontal rules are not supported; start a new step with `## Title`",
        Event::Start(Tag::BlockQuote(_)) => "block quotes are not supported; use a `source` block",
        Event::Start(Tag::List(_)) => "nested lists are not supported",
        Event::Start(Tag::Link { .. }) => "link titles are not supported; write [text](target)",
        _ => {
            "unsupported Markdown; use paragraphs, lists, *emphasis*, **strong**, `code`, links and fenced blocks"
        }
    };
    Diagnostic::err(span, message)
}
