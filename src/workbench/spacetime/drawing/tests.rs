use faultline_model::{MsgId, NodeId};
use faultline_sim::{Event, EventKind, Loss};

use super::*;

fn sample(messages: u32) -> Trace {
    let mut trace = Trace::default();
    for i in 0..messages {
        let (at, cause) = (u64::from(i) * 1_000, 2 * i + 1);
        let fired = Event { variant: "Tick", ..Event::new(Time(at), EventKind::Fired, NodeId(0)) };
        let lost = i % 4 == 3;
        let outcome = if lost { EventKind::Lost(Loss::Random) } else { EventKind::Delivered };
        let (node, peer) = if lost { (0, 1) } else { (1, 0) };
        let arrival = Event {
            at: Time(at + 400),
            kind: outcome,
            node: NodeId(node),
            peer: Some(NodeId(peer)),
            msg_id: Some(MsgId(i + 1)),
            cause,
            variant: "Ping",
            ..fired
        };
        trace.push(&fired, None, |_| "");
        trace.push(&arrival, None, |_| "");
    }
    trace
}

fn path_of(drawing: &Drawing, kind: StrokeKind) -> &str {
    drawing.strokes.iter().find(|stroke| stroke.kind == kind).map_or("", |stroke| &stroke.path)
}

const ALL_TIME: (Time, Time) = (Time(0), Time(u64::MAX));
const TEAL: ArrowStyle = ArrowStyle { hue: Hue::Teal, reply: false };

#[test]
fn rounds_coordinates_to_one_decimal() {
    for (value, expected) in
        [(0.0, "0"), (12.0, "12"), (12.34, "12.3"), (-0.26, "-0.3"), (-7.0, "-7"), (1234567.89, "1234567.9")]
    {
        let mut text = String::new();
        push_number(&mut text, value);
        assert_eq!(text, expected);
    }
}

#[test]
fn arrows_of_same_color_share_a_path() {
    let frame = Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 10.0);
    let drawing = Drawing::new(&sample(40), &frame, ALL_TIME, &[TEAL, TEAL]);
    assert_eq!(drawing.item_count, 120);
    assert_eq!(path_of(&drawing, StrokeKind::Shaft).matches('M').count(), 30);
    assert_eq!(path_of(&drawing, StrokeKind::Head).matches('Z').count(), 30);
    assert_eq!(path_of(&drawing, StrokeKind::LostShaft).matches('M').count(), 10);
    assert_eq!(path_of(&drawing, StrokeKind::Cross).matches('M').count(), 20);
    assert_eq!(path_of(&drawing, StrokeKind::Dot(Mark::Timer)).matches('M').count(), 40);
    assert!(drawing.strokes.len() <= 7, "{}", drawing.strokes.len());
}

#[test]
fn replies_have_hollow_heads() {
    let frame = Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 10.0);
    let styles = [TEAL, ArrowStyle { reply: true, ..TEAL }];
    let drawing = Drawing::new(&sample(4), &frame, ALL_TIME, &styles);
    assert_eq!(path_of(&drawing, StrokeKind::Head), "");
    assert_eq!(path_of(&drawing, StrokeKind::ReplyHead).matches('Z').count(), 3);
}

#[test]
fn unknown_kinds_are_gray() {
    let frame = Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 10.0);
    let drawing = Drawing::new(&sample(4), &frame, ALL_TIME, &[]);
    let shaft = drawing.strokes.iter().find(|stroke| stroke.kind == StrokeKind::Shaft).unwrap();
    assert_eq!(shaft.hue, Hue::Gray);
}

#[test]
fn merges_overlapping_shapes() {
    let trace = sample(3_400);
    // Just below the density at which the window would be aggregated.
    let frame = Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 3_400_000.0 / 9_000.0);
    let drawing = Drawing::new(&trace, &frame, ALL_TIME, &[TEAL, TEAL]);
    assert_eq!(drawing.item_count, 3_400 * 3);
    assert!(drawing.labels.is_empty() && drawing.is_large());
    let squeezed = frame.with_time_scale(0.0, 3_400_000.0 / 600.0);
    let mut painter = Painter { frame: &squeezed, styles: &[TEAL, TEAL], strokes: HashMap::new() };
    painter.draw_arrows(&trace, ALL_TIME.0, ALL_TIME.1);
    painter.draw_dots(&trace, 1..=trace.len(), true);
    let shape_count: usize = painter.finish().iter().map(|stroke| stroke.path.matches('M').count()).sum();
    assert!(shape_count < 3_000, "{shape_count}");
}

#[test]
fn aggregates_dense_windows() {
    let trace = sample(3_000);
    let window = (Time(0), trace.end());
    let with_width =
        |width: f64| Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 3_000_000.0 / width);
    assert!(should_aggregate(&trace, &with_width(1_000.0), window));
    assert!(!should_aggregate(&trace, &with_width(20_000.0), window));
    assert!(
        should_aggregate(&sample(30_000), &with_width(1e9), ALL_TIME),
        "huge windows are aggregated at any zoom"
    );
    assert!(!should_aggregate(&sample(40), &with_width(1.0), ALL_TIME), "small windows are never aggregated");
}

#[test]
fn capsule_has_semicircular_ends() {
    let mut path = String::new();
    push_capsule(&mut path, (50.0, 20.0), 8.0, 15.0);
    assert_eq!(path, "M43 28A8 8 0 0 1 43 12L57 12A8 8 0 0 1 57 28Z");
}

#[test]
fn clipping_keeps_only_the_shapes_that_reach_into_the_range() {
    let frame = Frame::evenly_spaced(2, 40.0, 100.0).with_time_scale(0.0, 10.0);
    let draw = |clip| Drawing::new(&sample(4), &frame.clone().clipped(clip), ALL_TIME, &[TEAL, TEAL]);
    let (whole, top) = (draw((0.0, 200.0)), draw((0.0, 60.0)));
    assert_eq!(path_of(&top, StrokeKind::Shaft), path_of(&whole, StrokeKind::Shaft));
    assert_ne!(path_of(&whole, StrokeKind::Dot(Mark::Received)), "");
    assert_eq!(path_of(&top, StrokeKind::Dot(Mark::Received)), "");
    assert_eq!(draw((150.0, 200.0)).strokes, []);
}
