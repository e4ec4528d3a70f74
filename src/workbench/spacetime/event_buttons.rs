//! Focusable buttons for the events in the diagram, with arrow-key navigation between them.

use faultline_model::{NodeId, Time, sort};
use wasm_bindgen::JsCast;

use super::geometry::Frame;
use super::lanes::LaneLayout;
use super::model::DiagramModel;
use super::trace::{Dot, Mark, Trace};
use crate::session::{use_run, use_selection};
use crate::ui::widgets::preserve_focus;
use crate::ui::*;

/// The maximum number of buttons in the DOM. Dense windows get buttons only near the cursor or focus.
const MAX_BUTTONS: usize = 240;
/// The anchor moves in steps of this many events, so the buttons aren't rebuilt on every event.
const ANCHOR_STRIDE: usize = 60;

/// Returns `true` if the window has too many events to give each a button.
pub fn exceeds_button_limit(trace: &Trace, (from, to): (Time, Time)) -> bool {
    trace.count_in(from, to) > MAX_BUTTONS
}

/// Returns the events that get a button, preferring those near `anchor` and skipping folded lanes.
pub fn focusable_events(trace: &Trace, frame: &Frame, window: (Time, Time), anchor: u32) -> Vec<u32> {
    let visible = |event: &u32| trace.dot(*event).is_some_and(|dot| is_visible(frame, dot));
    if !exceeds_button_limit(trace, window) {
        return trace.events_in(window.0, window.1).filter(visible).collect();
    }
    // Take the events nearest the anchor on every lane, so that each arrow key has a target.
    let lanes: Vec<NodeId> = (0..trace.lane_count()).map(|lane| NodeId(lane as u16)).collect();
    let anchor = (anchor as usize / ANCHOR_STRIDE * ANCHOR_STRIDE + ANCHOR_STRIDE / 2) as u32;
    let anchor_time = trace.dot(trace.nearest_event(anchor)).map_or(Time::ZERO, |dot| dot.at);
    let per_lane = (MAX_BUTTONS / lanes.len().max(1)).max(2);
    let mut events: Vec<u32> = vec![];
    for node in lanes {
        let lane = trace.lane(node);
        let middle = lane.partition_point(|&event| trace.dot(event).is_some_and(|dot| dot.at < anchor_time));
        let first = middle.saturating_sub(per_lane / 2);
        events.extend(lane[first..(first + per_lane).min(lane.len())].iter().filter(|event| visible(event)));
    }
    sort(&mut events);
    events
}

fn is_visible(frame: &Frame, dot: &Dot) -> bool {
    dot.mark == Mark::Network || !frame.is_folded(dot.node)
}

/// Returns the event that `key` moves the focus to from `event`, if any.
///
/// Left and Right move along a lane, Up and Down move between lanes in display order, and Page Up and Page
/// Down follow event numbers.
pub fn navigate(trace: &Trace, lanes: &LaneLayout, event: u32, key: &str) -> Option<u32> {
    let next = match key {
        "ArrowRight" => move_along_lane(trace, event, 1),
        "ArrowLeft" => move_along_lane(trace, event, -1),
        "ArrowUp" => move_across_lanes(trace, lanes, event, -1)?,
        "ArrowDown" => move_across_lanes(trace, lanes, event, 1)?,
        "PageDown" => trace.first_drawn(event + 1..=trace.len()).unwrap_or(event),
        "PageUp" => event.saturating_sub(1),
        "Home" => 1,
        "End" => trace.len(),
        _ => return None,
    };
    Some(trace.nearest_event(next))
}

/// Returns the event `offset` positions along the same lane, or `event` itself if there is none.
fn move_along_lane(trace: &Trace, event: u32, offset: isize) -> u32 {
    let lane = trace.dot(event).map_or(&[][..], |dot| trace.lane(dot.node));
    let index = lane.iter().position(|&other| other == event);
    let next = index.and_then(|i| lane.get(i.checked_add_signed(offset)?));
    next.copied().unwrap_or(event)
}

/// Returns the event closest in time on the next lane above or below, skipping empty and folded lanes.
fn move_across_lanes(trace: &Trace, lanes: &LaneLayout, event: u32, offset: isize) -> Option<u32> {
    let current = *trace.dot(event)?;
    let mut row = lanes.row(current.node);
    loop {
        row = row.checked_add_signed(offset)?;
        let node = *lanes.order().get(row)?;
        if lanes.is_folded(node) {
            continue;
        }
        let lane = trace.lane(node);
        let time = |event: u32| trace.dot(event).map_or(Time::ZERO, |dot| dot.at);
        let after = lane.partition_point(|&event| time(event) < current.at);
        let candidates = lane[after.saturating_sub(1)..(after + 1).min(lane.len())].iter();
        if let Some(nearest) = candidates.min_by_key(|&&event| time(event).0.abs_diff(current.at.0)) {
            return Some(*nearest);
        }
    }
}

/// Returns the number of the event whose button a DOM event targets.
pub fn target_event_number(event: &web_sys::Event) -> Option<u32> {
    let element: web_sys::Element = event.target()?.dyn_into().ok()?;
    element.closest("[data-event]").ok()??.get_attribute("data-event")?.parse().ok()
}

/// The event buttons, which scroll with the diagram.
#[component]
pub fn EventButtons(
    model: Memo<DiagramModel>,
    frame: Memo<Frame>,
    #[prop(into)] events: Signal<Vec<u32>>,
    /// The event whose button is in the tab order.
    #[prop(into)]
    stop: Signal<u32>,
) -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    // An event is narrated with the names at the cursor, which lack the nodes that join later.
    let node_count = Memo::new(move |_| run.view().nodes.len());
    let button = move |event: u32| {
        let transform = move || {
            let frame = frame.get();
            let position =
                |model: &DiagramModel| model.trace.dot(event).map(|dot| frame.position(&model.trace, dot));
            // Appending events never moves existing ones, so the model needn't be tracked.
            let (x, y) = model.with_untracked(position).unwrap_or_default();
            format!("translate({x},{y})")
        };
        let name = Memo::new(move |_| {
            node_count.get();
            run.names();
            untrack(|| run.narrate(event)).map(|narration| narration.text).unwrap_or_default()
        });
        let current = Memo::new(move |_| run.cursor() == event);
        let label = move || match selection.evidence().events.contains(&event) {
            true => tr!("{description}, in a violation", description = name.get()),
            false => name.get(),
        };
        view! {
            <g
                class="event-target"
                role="button"
                data-event=event
                tabindex=move || if stop.get() == event { "0" } else { "-1" }
                aria-label=label
                aria-current=move || current.get().then_some("true")
                transform=transform
            >
                <circle class="reach" r="5"/>
                <circle class="ring" r="6.5"/>
            </g>
        }
    };
    // Key by generation, because event numbers are reused across branches and runs.
    let each = move || {
        preserve_focus("data-event");
        let generation = model.with(DiagramModel::generation);
        events.get().into_iter().map(|event| (generation, event)).collect::<Vec<_>>()
    };
    view! { <For each key=|key| *key children=move |(_, event)| button(event)/> }
}

#[cfg(test)]
mod tests {
    use faultline_model::NodeId;
    use faultline_sim::{Event, EventKind};

    use super::*;

    fn trace(events: &[(u64, u16)]) -> Trace {
        let mut trace = Trace::default();
        for &(at, node) in events {
            let event = Event { variant: "Tick", ..Event::new(Time(at), EventKind::Fired, NodeId(node)) };
            trace.push(&event, None, |_| "");
        }
        trace
    }

    #[test]
    fn arrow_keys_move_along_and_across_lanes() {
        let trace = trace(&[(10, 0), (20, 2), (30, 1), (40, 0), (41, 2)]);
        let lanes = LaneLayout::default().resized(3);
        let press = |event, key| navigate(&trace, &lanes, event, key);
        assert_eq!((press(1, "ArrowRight"), press(4, "ArrowLeft")), (Some(4), Some(1)));
        assert_eq!(press(1, "ArrowLeft"), Some(1), "focus should stay on the first event");
        assert_eq!(press(5, "ArrowRight"), Some(5));
        let below = press(4, "ArrowDown");
        assert_eq!(below, Some(3), "the adjacent lane should win over a closer event on another lane");
        assert_eq!((press(2, "ArrowUp"), press(4, "ArrowUp")), (Some(3), None));
        assert_eq!((press(3, "Home"), press(3, "End")), (Some(1), Some(5)));
        assert_eq!(
            (press(3, "PageUp"), press(3, "PageDown"), press(5, "PageDown")),
            (Some(2), Some(4), Some(5))
        );
        assert_eq!(press(3, "x"), None);
    }

    #[test]
    fn vertical_moves_follow_lane_order_and_skip_folded_lanes() {
        let trace = trace(&[(10, 0), (20, 2), (30, 1), (40, 0), (41, 2)]);
        let mut lanes = LaneLayout::default().resized(3);
        lanes.move_to(NodeId(2), 0);
        assert_eq!(navigate(&trace, &lanes, 4, "ArrowUp"), Some(5));
        assert_eq!(navigate(&trace, &lanes, 2, "ArrowUp"), None);
        lanes.toggle_fold(NodeId(0));
        assert_eq!(navigate(&trace, &lanes, 5, "ArrowDown"), Some(3));
    }

    #[test]
    fn dense_window_has_buttons_near_anchor() {
        let trace = trace(&(0..5_000).map(|at| (at, (at % 4) as u16)).collect::<Vec<_>>());
        let frame = Frame::evenly_spaced(4, 38.0, 30.0);
        let focusable = |from, to, anchor| focusable_events(&trace, &frame, (Time(from), Time(to)), anchor);
        assert_eq!(focusable(10, 19, 4_000).len(), 10);
        for anchor in [0, 1, 2_500, 4_999, 9_999] {
            let events = focusable(0, 5_000, anchor);
            assert!(events.len() <= MAX_BUTTONS, "{}", events.len());
            let clamped = anchor.clamp(1, 5_000);
            assert!(events.contains(&clamped), "{anchor}: {:?}", (events.first(), events.last()));
        }
        let folded = Frame::with_lanes(&[38.0, 68.0, 98.0, 128.0], &[NodeId(1)]);
        let events = focusable_events(&trace, &folded, (Time(0), Time(5_000)), 2_500);
        assert!(!events.is_empty() && events.iter().all(|event| (event - 1) % 4 != 1));
    }
}
