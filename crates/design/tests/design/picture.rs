use faultline_design::edit::BLANK;
use faultline_design::layout::Layout;
use faultline_design::traffic::{Dot, Traffic};
use faultline_scene::{MIN_HANDLE_DISTANCE, Rect};
use faultline_system::EXAMPLE;
use faultline_system::live::{CallRates, ComponentState, Snapshot};

use crate::graph;

const TEN_COMPONENTS: &str = include_str!("../../../../bench/simpy/ten-components.yaml");
const TWO_CALLS: &str = "clients: { a: { calls: [{ to: b }, { to: b }, { to: c }] } }
services: { b: { calls: [{ to: c }] }, c: {}, alone: {} }";

#[test]
fn nothing_overlaps_or_is_cut_off() {
    for text in [EXAMPLE, BLANK, TEN_COMPONENTS, TWO_CALLS] {
        let graph = graph(text);
        for (width, height) in [(390.0, 0.0), (694.0, 380.0), (1060.0, 520.0), (1540.0, 800.0)] {
            let layout = Layout::new(&graph, width, height);
            let canvas = Rect { x: 0.0, y: 0.0, width: layout.width, height: layout.height };
            for (index, component) in graph.components.iter().enumerate() {
                let (bounds, context) = (layout.bounds(index), format!("{} at {width}", component.name));
                assert!(canvas.contains(bounds), "{context}");
                assert!((0..index).all(|other| !layout.bounds(other).overlaps(bounds)), "{context}");
                for wire in layout.wires.iter().filter(|wire| wire.caller != component.name) {
                    let is_target = graph.get(&wire.caller).unwrap().calls[wire.index] == component.name;
                    let crosses = wire.points.iter().any(|&at| bounds.overlaps(Rect::around(at, 1.0, 1.0)));
                    assert!(is_target || !crosses, "a call from {} crosses {context}", wire.caller);
                }
            }
            for (index, wire) in layout.wires.iter().enumerate() {
                assert_eq!(layout.nearest(&graph, wire.handle), Some(wire.part()));
                let is_apart = |other: &faultline_design::layout::Wire| {
                    other.handle.distance(wire.handle) >= MIN_HANDLE_DISTANCE / 2.0
                };
                assert!(layout.wires[..index].iter().all(is_apart), "{:?} at {width}", wire.part());
            }
        }
    }
}

#[test]
fn typical_systems_fit_without_scrolling() {
    let laptop = Layout::new(&graph(EXAMPLE), 1060.0, 520.0);
    assert_eq!((laptop.width, laptop.height, laptop.size), (1060.0, 520.0, 88.0));
    let crowded = Layout::new(&graph(TEN_COMPONENTS), 1060.0, 520.0);
    assert_eq!((crowded.width, crowded.height), (1060.0, 520.0));
    assert_eq!(Layout::new(&graph(EXAMPLE), 390.0, 0.0).width, 390.0);
}

#[test]
fn dots_are_in_proportion_to_the_attempts() {
    let layout = Layout::new(&graph(BLANK), 1060.0, 520.0);
    let counts = |rates| {
        let users = ComponentState { calls: vec![rates], ..ComponentState::default() };
        let snapshot = Snapshot { components: [("users".to_owned(), users)].into(), ..Snapshot::default() };
        let (mut traffic, mut counts) = (Traffic::default(), [0.0; 2]);
        for _ in 0..1_000 {
            traffic.advance(&layout, &snapshot, 0.05);
            for (count, kind) in counts.iter_mut().zip([Dot::Request, Dot::Retry]) {
                *count += traffic.path(&layout, kind).matches('M').count() as f64;
            }
        }
        counts
    };
    let [requests, retries] = counts(CallRates { first: 100.0, repeated: 300.0, failed: 200.0 });
    assert_eq!((retries / requests).round(), 3.0);
    assert_eq!(counts(CallRates::default()), [0.0; 2]);
}
