//! Draws a history as a timeline, with a row per process and a bar from each invocation to its response.

use faultline_check::history::{History, Outcome};
use faultline_check::manual_order::describe_action;
use leptos::html::Div;

use crate::ui::plot::{Extent, Track};
use crate::ui::*;

/// The maximum number of operations drawn.
const MAX_OPERATIONS: usize = 200;
/// The horizontal distance between consecutive events.
const EVENT_WIDTH_PX: u32 = 58;

/// One operation. `start` and `end` count events from the left edge.
#[derive(Clone, Debug, PartialEq)]
struct Bar {
    start: u32,
    end: u32,
    label: String,
    /// The tooltip.
    title: String,
    css_class: &'static str,
}

/// The visible part of a history.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Intervals {
    rows: Vec<(String, Vec<Bar>)>,
    /// The number of operations in the whole history.
    total: usize,
}

impl Intervals {
    /// Selects the operations on the same key around the blamed one, or else the start of the history.
    pub fn new(history: &History, blamed: Option<usize>) -> Intervals {
        let operations = history.operations();
        let has_blamed_key = |index: &usize| {
            blamed.is_none_or(|blamed| operations[*index].call.key == operations[blamed].call.key)
        };
        let indices: Vec<usize> = (0..operations.len()).filter(has_blamed_key).collect();
        let first =
            indices.partition_point(|index| Some(*index) < blamed).saturating_sub(MAX_OPERATIONS * 3 / 4);
        let indices = &indices[first..indices.len().min(first + MAX_OPERATIONS)];
        let endpoints =
            indices.iter().flat_map(|&index| [Some(operations[index].invoked), operations[index].returned]);
        let events: faultline_model::SortedSet<u32> = endpoints.flatten().collect();
        let rank = |event: u32| events.iter().take_while(|other| **other < event).count() as u32;
        let mut rows: Vec<(String, Vec<Bar>)> = vec![];
        for &index in indices {
            let operation = &operations[index];
            let (css_class, label) = match operation.outcome {
                Outcome::Failed => ("failed", operation.call.to_string()),
                Outcome::Returned(_) if Some(index) == blamed => ("blamed", describe_action(operation)),
                Outcome::Returned(_) => ("", describe_action(operation)),
                _ => ("unanswered", format!("{}?", operation.call)),
            };
            let (start, end) = (rank(operation.invoked), rank(operation.returned.unwrap_or(u32::MAX)));
            let bar = Bar {
                start,
                end,
                label,
                title: super::capitalize(&history.describe_with_lines(operation)),
                css_class,
            };
            match rows.iter_mut().find(|(process, _)| **process == *operation.process) {
                Some((_, bars)) => bars.push(bar),
                None => rows.push((operation.process.to_string(), vec![bar])),
            }
        }
        Intervals { rows, total: operations.len() }
    }

    /// Renders the timeline, scrolled to the blamed operation. Returns `None` if it's empty.
    pub fn view(&self) -> Option<View> {
        let bars = || self.rows.iter().flat_map(|(_, bars)| bars);
        let length = f64::from(bars().map(|bar| bar.end).max()?);
        let blamed_end_px =
            bars().find(|bar| bar.css_class == "blamed").map_or(0, |bar| bar.end * EVENT_WIDTH_PX);
        let pane = NodeRef::<Div>::new();
        effect(move |_| {
            pane.get().map(|pane| pane.set_scroll_left(blamed_end_px as i32 - pane.client_width() * 2 / 3))
        });
        let track = Track::fixed(length, f64::from(EVENT_WIDTH_PX));
        let bar = |Bar { start, end, label, title, css_class }| {
            let Extent { left, width } = track.extent(f64::from(start), f64::from(end));
            view! { <li class=css_class title=title style:left=left style:width=width><span>{label}</span></li> }
        };
        let row = |(process, bars): (String, Vec<Bar>)| {
            view! { <b>{process}</b><ul style:width=track.offset(length)>{bars.into_iter().map(bar).collect_view()}</ul> }
        };
        let section = view! {
            <section class="import-order">
                <h2>{tr!("Timeline: {shown} of {total} operations", shown = bars().count(), total = self.total)}</h2>
                <p>{tr!("Each row is a process. Failed operations are struck through. Those with no response may take effect at any later time.")}</p>
                <div class="intervals" role="group" aria-label=tr!("Operations over time") tabindex="0" node_ref=pane>
                    <div>{self.rows.iter().cloned().map(row).collect_view()}</div>
                </div>
            </section>
        };
        Some(section.into_view())
    }
}
