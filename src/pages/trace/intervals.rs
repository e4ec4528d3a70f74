//! A history as it happened: a row for each process, a bar for each operation from its call to its answer.

use faultline_check::by_hand::deed;
use faultline_check::history::{History, Outcome};
use leptos::html::Div;

use crate::ui::*;

/// How many operations are drawn at most.
const MAX_OPERATIONS: usize = 200;
/// From one event to the next, pixels.
const EVENT: u32 = 58;

/// An operation between two events, which are counted from the first that is drawn.
#[derive(Clone, Debug, PartialEq)]
struct Bar {
    from: u32,
    until: u32,
    says: String,
    /// What is said of it in full.
    title: String,
    /// How the style sheet knows what came of it.
    kind: &'static str,
}

/// The part of a history that is drawn.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Intervals {
    rows: Vec<(String, Vec<Bar>)>,
    /// How many operations the whole has.
    all: usize,
}

impl Intervals {
    /// The beginning of a history; or, where one operation is to blame, those of its key around it.
    pub fn of(history: &History, blamed: Option<usize>) -> Intervals {
        let all = history.operations();
        let of_key = |place: &usize| blamed.is_none_or(|blamed| all[*place].call.key == all[blamed].call.key);
        let places: Vec<usize> = (0..all.len()).filter(of_key).collect();
        let first =
            places.partition_point(|place| Some(*place) < blamed).saturating_sub(MAX_OPERATIONS * 3 / 4);
        let places = &places[first..places.len().min(first + MAX_OPERATIONS)];
        let ends = places.iter().flat_map(|&place| [Some(all[place].invoked), all[place].returned]);
        let events: faultline_model::SortedSet<u32> = ends.flatten().collect();
        let rank = |event: u32| events.iter().take_while(|other| **other < event).count() as u32;
        let mut rows: Vec<(String, Vec<Bar>)> = vec![];
        for &place in places {
            let operation = &all[place];
            let (kind, says) = match operation.outcome {
                Outcome::Failed => ("failed", operation.call.to_string()),
                Outcome::Returned(_) if Some(place) == blamed => ("blamed", deed(operation)),
                Outcome::Returned(_) => ("", deed(operation)),
                _ => ("unanswered", format!("{}?", operation.call)),
            };
            let (from, until) = (rank(operation.invoked), rank(operation.returned.unwrap_or(u32::MAX)));
            let bar = Bar { from, until, says, title: super::history::line(history, operation), kind };
            match rows.iter_mut().find(|(process, _)| **process == *operation.process) {
                Some((_, bars)) => bars.push(bar),
                None => rows.push((operation.process.to_string(), vec![bar])),
            }
        }
        Intervals { rows, all: all.len() }
    }

    /// With what is to blame in sight; nothing where there are no operations.
    pub fn view(&self) -> Option<View> {
        let bars = || self.rows.iter().flat_map(|(_, bars)| bars);
        let width = bars().map(|bar| bar.until).max()?;
        let blamed = bars().find(|bar| bar.kind == "blamed").map_or(0, |bar| bar.until * EVENT);
        let pane = NodeRef::<Div>::new();
        effect(move |_| {
            pane.get().map(|pane| pane.set_scroll_left(blamed as i32 - pane.client_width() * 2 / 3))
        });
        let pixels = |events: u32| format!("{}px", events * EVENT);
        let bar = |Bar { from, until, says, title, kind }| {
            view! { <li class=kind title=title style:left=pixels(from) style:width=pixels(until - from)><span>{says}</span></li> }
        };
        let row = |(process, bars): (String, Vec<Bar>)| {
            view! { <b>{process}</b><ul style:width=pixels(width)>{bars.into_iter().map(bar).collect_view()}</ul> }
        };
        let section = view! {
            <section class="brought-order">
                <h2>{format!("As it happened: {} of {} operations", bars().count(), self.all)}</h2>
                <p>"A row for each process. What failed is struck out; what got no answer may take effect at any later time."</p>
                <div class="intervals" role="group" aria-label="Operations over time" tabindex="0" node_ref=pane>
                    <div>{self.rows.iter().cloned().map(row).collect_view()}</div>
                </div>
            </section>
        };
        Some(section.into_view())
    }
}
