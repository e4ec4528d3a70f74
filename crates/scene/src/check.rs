//! The frame check, which finds what would make a picture hard to read.

use thiserror::Error;

use crate::frame::INK_MARGIN;
use crate::geometry::rect;
use crate::{Frame, Gesture, Item, Key, MIN_HANDLE_DISTANCE, Mark};

/// The smallest legible type size, in pixels.
pub const MIN_TEXT_SIZE: f64 = 14.0;

/// A flaw in a frame. Each names the items or text concerned.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Defect {
    /// Two items, or two texts in one item, cover each other.
    #[error("{0} overlaps {1}")]
    Overlap(String, String),
    /// Something is shortened, left out, or outside its bounds.
    #[error("{0} doesn't fit")]
    Clipped(String),
    /// The centers of two handles are less than [`MIN_HANDLE_DISTANCE`] apart.
    #[error("{0} is too close to {1}")]
    TooClose(String, String),
    /// A text is smaller than [`MIN_TEXT_SIZE`].
    #[error("{0} is too small to read")]
    TextTooSmall(String),
    /// A color is on the stage but not in the legend.
    #[error("the legend has no room to explain {0}")]
    Unexplained(String),
}

/// Returns the defects in a frame.
///
/// Overlaps and sizes are measured on the frame's own geometry, so they don't rely on the layout being right.
pub fn check(frame: &Frame) -> Vec<Defect> {
    let quote = |text: &str| format!("“{text}”");
    let canvas = rect(0.0, 0.0, frame.width, frame.height);
    let items: Vec<&Item> = frame.items.iter().chain(&frame.moving).collect();
    let mut defects: Vec<Defect> = frame.omitted.iter().cloned().map(Defect::Clipped).collect();
    for (index, item) in items.iter().enumerate() {
        if let Some(text) = &item.clipped {
            defects.push(Defect::Clipped(format!("{} in {}", quote(text), name(item))));
        }
        if item.is_solid && !canvas.contains(item.bounds) {
            defects.push(Defect::Clipped(name(item)));
        }
        let covers = |other: &&&Item| {
            let is_overlap =
                item.is_solid && other.is_solid && other.bounds.overlaps(item.bounds.inflated(-0.5));
            match (item.key, other.key) {
                // A reason may use the room that a card has to spare.
                (Key::Node(_), Key::Reason(_)) => item.ink().any(|ink| ink.overlaps(other.bounds)),
                (Key::Node(_), Key::Message(_) | Key::Lost(_) | Key::Handle(Gesture::Heal))
                    if frame.shares_cards =>
                {
                    is_overlap && item.ink().any(|ink| ink.inflated(-INK_MARGIN).overlaps(other.bounds))
                }
                _ => is_overlap && (!is_handle_on(other, item) || covers_text(other, item)),
            }
        };
        defects.extend(
            items[index + 1..].iter().filter(covers).map(|other| Defect::Overlap(name(item), name(other))),
        );
        // An ✕ that travels with its message has to pass the other handles.
        let is_handle = |item: &Item| match item.key {
            Key::Handle(Gesture::Drop(_)) => item.origin.is_none(),
            key => matches!(key, Key::Handle(_)),
        };
        for other in items[index + 1..].iter().filter(|other| is_handle(item) && is_handle(other)) {
            // The buttons of stacked messages lie exactly on top of each other.
            let is_stacked = item.at == other.at && matches!(other.key, Key::Handle(Gesture::Drop(_)));
            if !is_stacked && item.at.distance(other.at) < MIN_HANDLE_DISTANCE - 0.5 {
                defects.push(Defect::TooClose(name(item), name(other)));
            }
        }
        let texts: Vec<_> = item.marks.iter().filter_map(Mark::text).filter(|it| !it.0.is_empty()).collect();
        for (index, (text, font, bounds)) in texts.iter().enumerate() {
            if font.size < MIN_TEXT_SIZE {
                defects.push(Defect::TextTooSmall(quote(text)));
            }
            if !item.bounds.contains(bounds.shifted(item.at)) {
                defects.push(Defect::Clipped(format!("{} in {}", quote(text), name(item))));
            }
            let covered = texts[index + 1..].iter().filter(|other| other.2.overlaps(bounds.inflated(-0.5)));
            defects.extend(covered.map(|other| Defect::Overlap(quote(text), quote(other.0))));
        }
    }
    defects.extend(frame.unexplained.iter().map(|(_, label)| Defect::Unexplained(quote(label))));
    defects
}

/// Returns `true` if `handle` belongs on the card `item`, which has room for it.
fn is_handle_on(handle: &Item, item: &Item) -> bool {
    matches!((handle.key, item.key), (Key::Handle(gesture), Key::Node(node)) if gesture.node() == Some(node))
}

fn covers_text(handle: &Item, item: &Item) -> bool {
    let mut texts = item.marks.iter().filter_map(Mark::text);
    texts.any(|(.., bounds)| bounds.shifted(item.at).overlaps(handle.bounds.inflated(-0.5)))
}

fn name(item: &Item) -> String {
    let subject = item.label.split(',').next().unwrap_or_default();
    match item.key {
        Key::Node(_) => format!("the card of {subject}"),
        Key::Message(_) => format!("the message “{}”", item.label),
        Key::Handle(_) => format!("the handle “{}”", item.label),
        Key::Note(..) => "a note".to_owned(),
        _ => format!("the {}", item.class.split(' ').next().unwrap_or_default().replace('-', " ")),
    }
}
