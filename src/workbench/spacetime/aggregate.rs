//! Aggregated rendering for windows with too many events to draw individually.
//!
//! Time is divided into buckets. Each bucket gets a bubble with the event count on each lane, and a vertical
//! line per message color. Counts come from binary searches, so the cost barely grows with the event count.

use std::collections::HashMap;

use faultline_model::{Hue, NodeId, SortedMap, Time};

use super::drawing::{ArrowStyles, Drawing, Label, Painter, StrokeKind, push_capsule, push_cross, push_line};
use super::geometry::{Frame, NETWORK_Y_PX};
use super::trace::Trace;

/// The width of a time bucket.
const BUCKET_PX: f64 = 38.0;
/// The maximum bubble radius.
const MAX_RADIUS_PX: f64 = 14.0;
/// The maximum radius as a fraction of the lane spacing, so that lines stay visible between bubbles.
const MAX_RADIUS_FRACTION: f64 = 0.37;
/// The smallest radius that fits a number.
const MIN_RADIUS_PX: f64 = 8.0;
/// The horizontal padding around the number.
const PAD_PX: f64 = 4.5;
/// The radius of a bubble that holds a single event.
const DOT_RADIUS_PX: f64 = 3.4;
/// The spacing between the lines of one bucket.
const LINE_SPACING_PX: f64 = 3.0;
/// The approximate width of a digit.
const DIGIT_PX: f64 = 6.8;
/// Lines are omitted above this many flows, because they would obscure the bubbles.
const MAX_FLOWS: usize = 600;

/// The events of one lane in one time bucket.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bubble {
    /// The x coordinate of the center.
    pub x: f64,
    /// The y coordinate of the center.
    pub y: f64,
    /// Half the height.
    pub radius: f64,
    /// Half the width, which exceeds `radius` if the count needs more space.
    pub half_width: f64,
    /// The node whose events are counted.
    pub node: NodeId,
    pub count: usize,
    /// The start of the bucket.
    pub from: Time,
    /// The inclusive end of the bucket.
    pub until: Time,
}

/// Returns the buckets that overlap a window. Their bounds depend only on the zoom, so panning doesn't
/// change the bubbles.
fn buckets(trace: &Trace, frame: &Frame, (from, to): (Time, Time)) -> impl Iterator<Item = (Time, Time)> {
    let length = ((BUCKET_PX * frame.us_per_px) as u64).max(1);
    (from.0 / length..=to.min(trace.end()).0 / length)
        .map(move |n| (Time(n * length), Time((n + 1) * length - 1)))
}

/// Returns the x coordinate of a bucket's center, clipping the bucket to the end of the run.
fn center_x(trace: &Trace, frame: &Frame, (from, until): (Time, Time)) -> f64 {
    (frame.x(from) + frame.x(Time(until.0 + 1).min(trace.end()).max(from))) / 2.0
}

/// Returns the bubbles in a window.
pub fn bubbles(trace: &Trace, frame: &Frame, window: (Time, Time), lanes: usize) -> Vec<Bubble> {
    let max_radius = (frame.min_gap() * MAX_RADIUS_FRACTION).clamp(MIN_RADIUS_PX, MAX_RADIUS_PX);
    let mut bubbles = vec![];
    for (from, until) in buckets(trace, frame, window) {
        for lane in 0..lanes {
            let count = trace.count_on_lane(lane, from, until);
            let node = NodeId(lane as u16);
            let (x, y) = (center_x(trace, frame, (from, until)), frame.y(node));
            if count > 0 && !frame.is_folded(node) {
                let radius = radius(count, max_radius);
                let label_len = if count > 1 { abbreviate_count(count).len() as f64 } else { 0.0 };
                let half_width =
                    radius.max(label_len * DIGIT_PX / 2.0 + PAD_PX * f64::from(u8::from(count > 1)));
                bubbles.push(Bubble { x, y, radius, half_width, node, count, from, until });
            }
        }
    }
    bubbles
}

/// Returns a radius that grows logarithmically with `count`.
fn radius(count: usize, max_radius: f64) -> f64 {
    if count == 1 {
        return DOT_RADIUS_PX;
    }
    // Use an integer logarithm so that the result is the same on every platform.
    let bits = f64::from(usize::BITS - count.leading_zeros());
    (MIN_RADIUS_PX - 1.0 + 0.6 * bits).clamp(MIN_RADIUS_PX, max_radius)
}

/// Abbreviates a count, as in "340", "1.2k", "35k" or "1.1M".
pub fn abbreviate_count(count: usize) -> String {
    let (unit, suffix) = match count {
        0..1_000 => return count.to_string(),
        1_000..1_000_000 => (1_000, 'k'),
        _ => (1_000_000, 'M'),
    };
    let tenths = count * 10 / unit;
    match tenths {
        0..100 if !tenths.is_multiple_of(10) => format!("{}.{}{suffix}", tenths / 10, tenths % 10),
        _ => format!("{}{suffix}", tenths / 10),
    }
}

/// Draws a window in aggregated form.
pub fn draw(trace: &Trace, frame: &Frame, window: (Time, Time), styles: &ArrowStyles) -> Drawing {
    let mut painter = Painter { frame, styles, strokes: HashMap::new() };
    let mut item_count = 0;
    if trace.flows().take(MAX_FLOWS + 1).count() <= MAX_FLOWS {
        for bucket in buckets(trace, frame, window) {
            item_count += draw_messages(&mut painter, trace, bucket);
        }
    }
    let mut labels = vec![];
    for bubble in bubbles(trace, frame, window, trace.lane_count()) {
        item_count += bubble.count;
        push_capsule(
            painter.path_mut(StrokeKind::Bubble, Hue::Gray),
            (bubble.x, bubble.y),
            bubble.radius,
            bubble.half_width,
        );
        if bubble.count > 1 {
            labels.push(Label { x: bubble.x, y: bubble.y + 4.2, text: abbreviate_count(bubble.count) });
        }
    }
    Drawing { strokes: painter.finish(), labels, item_count }
}

/// Draws a line per color and a cross per lost flow for one bucket. Returns the number of messages covered.
fn draw_messages(painter: &mut Painter, trace: &Trace, bucket: (Time, Time)) -> usize {
    let frame = painter.frame;
    let mut lines: SortedMap<u8, (Hue, f64, f64)> = SortedMap::new();
    let mut message_count = 0;
    let x = center_x(trace, frame, bucket);
    let mut loss_ys = vec![];
    for (flow, arrows) in trace.flows() {
        let count = trace.count_ending_in(arrows, bucket.0, bucket.1);
        if count == 0 || (frame.is_folded(flow.from) && frame.is_folded(flow.to)) {
            continue;
        }
        message_count += count;
        let (from_y, to_y) = (frame.y(flow.from), frame.y(flow.to));
        let hue = painter.style(flow.kind).hue;
        let line = lines.entry(hue as u8).or_insert((hue, from_y, from_y));
        line.1 = line.1.min(from_y).min(to_y);
        line.2 = line.2.max(from_y).max(to_y);
        if flow.lost {
            loss_ys.push((from_y + to_y) / 2.0);
        }
    }
    let left = x - LINE_SPACING_PX * (lines.len().saturating_sub(1)) as f64 / 2.0;
    for (index, (hue, top, bottom)) in lines.into_values().enumerate() {
        let x = left + LINE_SPACING_PX * index as f64;
        push_line(painter.path_mut(StrokeKind::Bundle, hue), (x, top), (x, bottom));
    }
    for y in loss_ys {
        push_cross(painter.path_mut(StrokeKind::Cross, Hue::Red), (x, y), DOT_RADIUS_PX);
    }
    message_count
}

/// Returns the bubble at a point, assuming that the window is aggregated.
pub fn bubble_at(trace: &Trace, frame: &Frame, (x, y): (f64, f64)) -> Option<Bubble> {
    let at = frame.time(x);
    let is_hit = |bubble: &Bubble| {
        let (dx, dy) = ((bubble.x - x).abs(), (bubble.y - y).abs());
        dx <= bubble.half_width.max(9.0) && dy <= bubble.radius.max(9.0) && bubble.y > NETWORK_Y_PX
    };
    bubbles(trace, frame, (at, at), trace.lane_count()).into_iter().find(is_hit)
}

#[cfg(test)]
mod tests {
    use faultline_model::MsgId;
    use faultline_sim::{Event, EventKind, Loss};

    use super::*;
    use crate::workbench::spacetime::drawing::ArrowStyle;

    /// Builds a trace in which S1 pings S2 and S3 once per round. Every tenth ping to S3 is lost.
    fn sample(rounds: u32) -> Trace {
        let mut trace = Trace::default();
        let event = |at: u64, kind, node: u16, message: Option<(u16, u32, u32)>| Event {
            peer: message.map(|(peer, ..)| NodeId(peer)),
            msg_id: message.map(|(_, msg, _)| MsgId(msg)),
            cause: message.map_or(0, |(.., cause)| cause),
            variant: if message.is_some() { "Ping" } else { "Tick" },
            ..Event::new(Time(at), kind, NodeId(node))
        };
        for round in 0..rounds {
            let (at, first) = (u64::from(round) * 1_000, 3 * round + 1);
            trace.push(&event(at, EventKind::Fired, 0, None), None, |_| "");
            let arrival = event(at + 300, EventKind::Delivered, 1, Some((0, 2 * round + 1, first)));
            trace.push(&arrival, None, |_| "");
            let (outcome, node, peer) = if round % 10 == 9 {
                (EventKind::Lost(Loss::Random), 0, 2)
            } else {
                (EventKind::Delivered, 2, 0)
            };
            trace.push(&event(at + 400, outcome, node, Some((peer, 2 * round + 2, first))), None, |_| "");
        }
        trace
    }

    const TEAL: ArrowStyle = ArrowStyle { hue: Hue::Teal, reply: false };

    #[test]
    fn counts_each_event_once() {
        let trace = sample(20_000);
        for us_per_px in [20_000.0, 33_333.3, 5_000_000.0] {
            let frame = Frame::evenly_spaced(3, 40.0, 40.0).with_time_scale(0.0, us_per_px);
            let window = (Time(0), Time(20_000_000));
            let bubbles = bubbles(&trace, &frame, window, 3);
            assert_eq!(bubbles.iter().map(|bubble| bubble.count).sum::<usize>(), 60_000);
            // A lost message counts toward its sender's lane.
            let on_lane = |node: u16| {
                bubbles
                    .iter()
                    .filter(|bubble| bubble.node == NodeId(node))
                    .map(|bubble| bubble.count)
                    .sum::<usize>()
            };
            assert_eq!([on_lane(0), on_lane(1), on_lane(2)], [22_000, 20_000, 18_000]);
        }
    }

    #[test]
    fn bubbles_are_stable_while_panning() {
        let trace = sample(20_000);
        let frame = Frame::evenly_spaced(3, 40.0, 40.0).with_time_scale(0.0, 20_000.0);
        let central_bubbles = |window| -> Vec<Bubble> {
            let bubbles = bubbles(&trace, &frame, window, 3);
            bubbles.into_iter().filter(|bubble| (200.0..400.0).contains(&bubble.x)).collect()
        };
        let first = central_bubbles((Time(0), Time(20_000_000)));
        assert!(!first.is_empty());
        assert_eq!(first, central_bubbles((Time(1_234_567), Time(15_000_000))));
    }

    #[test]
    fn shape_count_is_independent_of_event_count() {
        let trace = sample(50_000);
        let frame = Frame::evenly_spaced(3, 40.0, 40.0).with_time_scale(0.0, 50_000.0);
        let drawing = Drawing::new(&trace, &frame, (Time(0), Time(50_000_000)), &[TEAL, TEAL]);
        assert_eq!(drawing.item_count, 150_000 + 100_000);
        let shape_count: usize = drawing.strokes.iter().map(|stroke| stroke.path.matches('M').count()).sum();
        assert!(shape_count < 500, "{shape_count}");
        let bubble_stroke = drawing.strokes.iter().find(|stroke| stroke.kind == StrokeKind::Bubble).unwrap();
        assert!(bubble_stroke.path.matches('M').count() >= 3 * 26);
        assert!(
            drawing.strokes.iter().any(|stroke| stroke.kind == StrokeKind::Cross),
            "losses should be marked"
        );
        assert!(drawing.labels.iter().any(|label| label.text == "1.9k"), "{:?}", drawing.labels.first());
    }

    #[test]
    fn finds_bubble_under_pointer() {
        let trace = sample(20_000);
        let frame = Frame::evenly_spaced(3, 40.0, 40.0).with_time_scale(0.0, 20_000.0);
        let bubbles = bubbles(&trace, &frame, (Time(0), Time(20_000_000)), 3);
        for bubble in &bubbles[6..12] {
            assert_eq!(bubble_at(&trace, &frame, (bubble.x + 3.0, bubble.y - 3.0)), Some(*bubble));
        }
        assert_eq!(bubble_at(&trace, &frame, (bubbles[6].x, bubbles[6].y + 18.0)), None);
        assert_eq!(bubble_at(&trace, &frame, (-400.0, 40.0)).map(|bubble| bubble.x < 0.0), None);
    }

    #[test]
    fn abbreviates_counts() {
        let texts = [1, 999, 1_000, 1_249, 9_999, 35_499, 999_999, 1_100_000].map(abbreviate_count);
        assert_eq!(texts, ["1", "999", "1k", "1.2k", "9.9k", "35k", "999k", "1.1M"]);
    }

    #[test]
    fn radius_is_monotonic() {
        let radii: Vec<f64> = (1..5_000).map(|count| radius(count, MAX_RADIUS_PX)).collect();
        assert!(radii.windows(2).all(|pair| pair[0] <= pair[1]));
        assert_eq!(radius(1_000_000, MAX_RADIUS_PX), MAX_RADIUS_PX);
    }
}
