//! An interval diagram, with a row per process and a bar from each invocation to its response.

use faultline_model::SortedSet;
use leptos::html::Div;

use super::{Extent, Track};
use crate::ui::*;

/// An operation, formatted for display.
#[derive(Clone, Debug, PartialEq)]
pub struct Interval {
    pub process: String,
    /// The event number of the invocation.
    pub invoked: u32,
    /// The event number of the response, if there is one.
    pub returned: Option<u32>,
    pub label: String,
    pub tooltip: String,
    pub status: IntervalStatus,
}

/// The outcome of an operation, which determines the look of its bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IntervalStatus {
    Returned,
    Failed,
    /// The operation may take effect at any later time.
    Unanswered,
    /// The operation is part of a violation.
    Blamed,
}

impl IntervalStatus {
    fn class(self) -> &'static str {
        match self {
            IntervalStatus::Returned => "",
            IntervalStatus::Failed => "failed",
            IntervalStatus::Unanswered => "unanswered",
            IntervalStatus::Blamed => "blamed",
        }
    }
}

/// Renders the diagram, scrolled to the last blamed operation. Only the order of invocations and responses matters,
/// so they are evenly spaced, `step_px` apart.
pub fn interval_diagram(intervals: &[Interval], step_px: f64) -> View {
    let events: SortedSet<u32> =
        intervals.iter().flat_map(|it| [Some(it.invoked), it.returned]).flatten().collect();
    let rank = |event: u32| events.iter().take_while(|other| **other < event).count() as f64;
    let end =
        |interval: &Interval| rank(interval.returned.unwrap_or(u32::MAX)).max(rank(interval.invoked) + 1.0);
    let length = intervals.iter().map(end).fold(0.0, f64::max);
    let track = Track::fixed(length, step_px);

    let mut rows: Vec<(&str, Vec<View>)> = vec![];
    for interval in intervals {
        let Extent { left, width } = track.extent(rank(interval.invoked), end(interval));
        let bar = view! {
            <li class=interval.status.class() title=interval.tooltip.clone() style:left=left style:width=width>
                <span>{interval.label.clone()}</span>
            </li>
        };
        match rows.iter_mut().find(|(process, _)| *process == interval.process) {
            Some((_, bars)) => bars.push(bar),
            None => rows.push((&interval.process, vec![bar])),
        }
    }
    let row = |(process, bars): (&str, Vec<View>)| {
        view! { <b>{process.to_owned()}</b><ul style:width=track.offset(length)>{bars}</ul> }
    };

    let blamed = intervals.iter().rfind(|it| it.status == IntervalStatus::Blamed);
    let blamed_px = (blamed.map_or(0.0, end) * step_px) as i32;
    let pane = NodeRef::<Div>::new();
    effect(move |_| pane.get().map(|pane| pane.set_scroll_left(blamed_px - pane.client_width() * 2 / 3)));
    view! {
        <div class="intervals" role="group" aria-label=tr!("Operations over time") tabindex="0" node_ref=pane>
            <div>{rows.into_iter().map(row).collect_view()}</div>
        </div>
    }
}
