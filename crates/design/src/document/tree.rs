//! The position of every key and value in a YAML document.

use std::ops::Range;

use serde_saphyr::granit_parser::{Event, Parser, Span, StructureStyle};

/// A value. Its span is in bytes, and leaves out any comment after it.
pub struct Node {
    pub span: Range<usize>,
    pub shape: Shape,
    pub is_flow: bool,
    pub entries: Vec<Entry>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// A key with nothing after it, or `null`.
    Null,
    /// A scalar, or anything else that can only be replaced as a whole, such as an alias.
    Opaque,
    Mapping,
    Sequence,
}

/// A mapping's entry, or a sequence's item with its index as the key.
pub struct Entry {
    pub key: String,
    /// The key's span. For an item, an empty span at its dash, or at its start if it has none.
    pub key_span: Range<usize>,
    pub value: Node,
}

impl Entry {
    pub fn span(&self) -> Range<usize> {
        self.key_span.start..self.value.span.end
    }
}

/// Parses the first document of `text`. Returns `None` on a syntax error.
pub fn parse(text: &str) -> Option<Node> {
    let mut reader = Reader { text, events: &mut Parser::new_from_str(text).map_while(Result::ok) };
    let (event, span) = reader.next()?;
    reader.node(event, span)
}

struct Reader<'a, 'e> {
    text: &'a str,
    events: &'e mut dyn Iterator<Item = (Event<'a>, Span)>,
}

impl<'a> Reader<'a, '_> {
    fn next(&mut self) -> Option<(Event<'a>, Range<usize>)> {
        loop {
            let (event, span) = self.events.next()?;
            if let Event::Scalar(..)
            | Event::Alias(_)
            | Event::SequenceStart(..)
            | Event::SequenceEnd
            | Event::MappingStart(..)
            | Event::MappingEnd = event
            {
                return Some((event, span.byte_range()?));
            }
        }
    }

    fn node(&mut self, event: Event<'a>, span: Range<usize>) -> Option<Node> {
        let (shape, style) = match event {
            Event::MappingStart(style, ..) => (Shape::Mapping, style),
            Event::SequenceStart(style, ..) => (Shape::Sequence, style),
            _ => {
                let source = self.text[span.clone()].trim_end();
                let shape =
                    if ["", ":", "~", "null"].contains(&source) { Shape::Null } else { Shape::Opaque };
                let span = span.start..span.start + if source == ":" { 0 } else { source.len() };
                return Some(Node { span, shape, is_flow: false, entries: vec![] });
            }
        };
        let mut node = Node { span, shape, is_flow: style == StructureStyle::Flow, entries: vec![] };
        let end = loop {
            let (event, span) = self.next()?;
            if matches!(event, Event::MappingEnd | Event::SequenceEnd) {
                break span.start;
            }
            let entry =
                if shape == Shape::Mapping { self.entry(event, span) } else { self.item(&node, event, span) };
            node.entries.push(entry?);
        };
        if node.is_flow && self.text[node.span.start..].starts_with(['{', '[']) {
            node.span.end = end + 1;
            return Some(node);
        }
        node.span = node.entries.first()?.key_span.start..node.entries.last()?.value.span.end;
        // A single pair in a flow sequence, as in `[to: db]`, has no braces to add another to.
        if node.is_flow {
            (node.shape, node.entries) = (Shape::Opaque, vec![]);
        }
        Some(node)
    }

    fn entry(&mut self, event: Event<'a>, span: Range<usize>) -> Option<Entry> {
        let key = if let Event::Scalar(key, ..) = &event { key.to_string() } else { String::new() };
        let key_span = self.node(event, span)?.span;
        let (event, span) = self.next()?;
        let mut value = self.node(event, span)?;
        if value.span.is_empty() {
            let rest = &self.text[key_span.end..];
            let end = rest.trim_start_matches(' ').strip_prefix(':').unwrap_or(rest);
            value.span = self.text.len() - end.len()..self.text.len() - end.len();
        }
        Some(Entry { key, key_span, value })
    }

    fn item(&mut self, parent: &Node, event: Event<'a>, span: Range<usize>) -> Option<Entry> {
        let value = self.node(event, span)?;
        let mut start = value.span.start;
        if !parent.is_flow {
            // The dash is the first thing on the nearest line that starts with one.
            let before = &self.text[..start];
            let line = before.rsplit('\n').find(|line| line.trim_start().starts_with('-'))?;
            start = line.trim_start().as_ptr().addr() - self.text.as_ptr().addr();
        }
        Some(Entry { key: parent.entries.len().to_string(), key_span: start..start, value })
    }
}
