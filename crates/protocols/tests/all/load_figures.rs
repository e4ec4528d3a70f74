//! The figures of the service, availability and request chain protocols.

use faultline_model::{BreakerState, Drawing, Figure, FigureKind, Hue, Lane, ProtocolDisplay, Tint};
use faultline_protocols::availability::Availability;
use faultline_protocols::request_chain::RequestChain;
use faultline_protocols::service::Service;
use faultline_sim::Timeline;
use faultline_sim::script::Script;

use crate::golden;

const FAN_OUT: &str = "protocol service\nnodes 3\nset fan-out = 3\nset latency = constant 10us\n";
const MANUAL: &str = "set arrival-interval = constant 0ms\nset work = constant 100ms\n";

pub fn run<P: ProtocolDisplay>(text: &str) -> Timeline {
    let script = Script::parse(text).unwrap();
    let mut timeline = golden::timeline::<P>(&script);
    script.run(&mut timeline).unwrap_or_else(|failure| panic!("{failure}"));
    timeline
}

pub fn figure<P: ProtocolDisplay>(text: &str, kind: FigureKind) -> Figure {
    run::<P>(text).world().figure(kind).expect("protocol should have a figure")
}

pub fn lanes<P: ProtocolDisplay>(text: &str) -> Vec<Lane> {
    let Figure::Lanes(figure) = figure::<P>(text, FigureKind::Lanes) else { panic!("expected lanes") };
    figure.lanes
}

fn first_labels(lanes: &[Lane]) -> Vec<&str> {
    lanes.iter().map(|lane| lane.bars[0].card.text.as_str()).collect()
}

fn red_tiles(lane: &Lane) -> Vec<u64> {
    lane.bars.iter().filter(|bar| bar.card.tint == Tint::Hue(Hue::Red)).map(|bar| bar.start).collect()
}

#[test]
fn the_star_shows_only_the_latest_request() {
    let text = format!("{FAN_OUT}{MANUAL}invoke C1 ask 1\nrun 1s\nslow S2 1000%\ninvoke C1 ask 1\nrun 2s");
    let Figure::Network(star) = figure::<Service>(&text, FigureKind::Network) else {
        panic!("expected a star")
    };
    let labels: Vec<&str> = star.nodes.iter().map(|(_, card)| card.text.as_str()).collect();
    assert_eq!(labels, ["Page: 1.0 s", "100 ms", "1.0 s", "100 ms"]);
}

#[test]
fn a_hedged_request_is_drawn_under_the_call_that_it_races() {
    let text = format!(
        "{FAN_OUT}{MANUAL}set workers = 2\nset hedge-after = 200ms\nslow S1 1000%\ninvoke C1 ask 1\nrun 2s"
    );
    let lanes = lanes::<Service>(&text);
    assert_eq!(first_labels(&lanes), ["300 ms", "abandoned", "100 ms", "100 ms", "100 ms"]);
    assert!(lanes[2].label.starts_with("Copy to"));
    assert_eq!(lanes[1].bars[0].end, Some(1_000_020), "the abandoned call lasts until its late reply");
}

#[test]
fn a_long_queue_counts_only_requests_past_their_deadline_as_expired() {
    let load = "set arrival-interval = constant 10ms\nset timeout = 1s\nset retries = 0\n";
    let text = format!("protocol service\nnodes 1\nset latency = constant 10us\n{load}pause S1\nrun 3005ms");
    let view = run::<Service>(&text).world().view();
    let mut cells = view.nodes.iter().flat_map(|node| &node.cells);
    let queue = cells.find(|cell| cell.label == "queue").unwrap();
    assert!(matches!(queue.drawing, Drawing::Queue { len: 300, expired: 200, lifo: false, .. }), "{queue:?}");
}

#[test]
fn a_queued_retry_keeps_its_color() {
    let setup = "protocol service\nnodes 1\nset timeout = 1s\nset retries = 1\nset order = newest\n";
    let text = format!("{setup}{MANUAL}pause S1\ninvoke C1 ask 1\nrun 1500ms\ninvoke C1 ask 1\nrun 100ms");
    let view = run::<Service>(&text).world().view();
    let queue = view.nodes.iter().flat_map(|node| &node.cells).find(|cell| cell.label == "queue").unwrap();
    assert_eq!(
        queue.drawing,
        Drawing::Queue { len: 3, expired: 1, lifo: true, hues: vec![Hue::Blue, Hue::Amber] }
    );
}

#[test]
fn the_worker_timeline_marks_the_time_that_one_worker_would_need() {
    let server = "set io-wait = 100ms\nset workers = 2\nset cores = 1\nset latency = constant 10us\n";
    let text = format!("protocol service\nnodes 1\n{MANUAL}{server}invoke C1 ask 4\nrun 1s");
    let Figure::Lanes(figure) = figure::<Service>(&text, FigureKind::Lanes) else { panic!("expected lanes") };
    assert_eq!(first_labels(&figure.lanes), ["core 1", "waiting"], "the workers share one core");
    let end = figure.lanes[1].bars.last().and_then(|bar| bar.end).unwrap();
    assert_eq!((end - figure.start, figure.markers[0].0 - figure.start), (500_000, 800_000));

    let mut timeline = run::<Service>(&text);
    for cursor in 0..timeline.len() {
        timeline.seek(cursor);
        let Some(Figure::Lanes(earlier)) = timeline.world().figure(FigureKind::Lanes) else {
            panic!("expected lanes")
        };
        assert!(
            earlier.markers.is_empty() || earlier.markers == figure.markers,
            "the marker moves at event {cursor}"
        );
    }
}

#[test]
fn the_waits_between_attempts_are_labeled() {
    let setup = "protocol service\nnodes 1\nset layers = 0\nset database = on\nset retries = 2\nset backoff = 200ms\n";
    let waiting = lanes::<Service>(&format!("{setup}{MANUAL}invoke D fail\ninvoke C1 ask 1\nrun 150ms"));
    assert_eq!(waiting[0].bars[1].end, None, "a wait is drawn while it lasts");
    let lanes = lanes::<Service>(&format!("{setup}{MANUAL}invoke D fail\ninvoke C1 ask 1\nrun 1s"));
    let texts: Vec<&str> = lanes[0].bars.iter().map(|bar| bar.card.text.as_str()).collect();
    assert_eq!(texts, ["failed", "200 ms", "failed", "400 ms", "failed"]);
}

#[test]
fn a_request_is_queued_until_the_one_before_it_is_answered() {
    let text = format!("protocol service\nset latency = constant 0ms\n{MANUAL}invoke C1 ask 3\nrun 1s");
    assert_eq!(first_labels(&lanes::<Service>(&text)[..3]), ["", "100 ms", "200 ms"]);
}

#[test]
fn a_failed_servers_load_pushes_the_others_over_their_capacity() {
    let load =
        "set arrival-interval = constant 62.5ms\nset work = constant 100ms\nset balancing = round-robin\n";
    let text = format!("protocol service\nnodes 2\n{load}set memory = 50\nset retries = 1\nrun 2s");
    assert!(red_tiles(&lanes::<Service>(&text)[0]).is_empty());
    assert_eq!(red_tiles(&lanes::<Service>(&format!("{text}\ninvoke S2 fail\nrun 1s"))[0]), [0]);
}

#[test]
fn percentiles_are_pinned_to_their_tiles() {
    let load = "set arrival-interval = constant 1s\nset work = constant 100ms\n";
    let text = format!("{FAN_OUT}{load}run 2500ms\nslow S1 600%\nrun 2s\nslow S1 100%\nrun 96s");
    let lanes = lanes::<Service>(&text);
    let pins: Vec<&str> = lanes.iter().flat_map(|lane| &lane.pins).map(|pin| pin.1.text.as_str()).collect();
    assert_eq!(pins, ["p50 = 100 ms", "p99 = 600 ms"]);
    assert_eq!(red_tiles(&lanes[4]), [90, 95]);
}

#[test]
fn each_span_of_a_trace_contains_the_next() {
    let setup = "protocol service\nnodes 1\nset layers = 3\nset latency = constant 50ms\n";
    let lanes = lanes::<Service>(&format!("{setup}{MANUAL}invoke C1 ask 1\nrun 1s"));
    assert_eq!(first_labels(&lanes), ["150 ms"; 3], "100 ms of work, and one message");
    let lengths = lanes.iter().map(|lane| lane.bars.last().unwrap().end.unwrap() - lane.bars[0].start);
    assert_eq!(lengths.collect::<Vec<_>>(), [550_000, 350_000, 150_000]);
    assert!(lanes.windows(2).all(|pair| pair[0].bars[0].start < pair[1].bars[0].start));
}

#[test]
fn a_second_core_is_idle_until_there_is_a_second_worker() {
    let setup = format!("protocol service\nnodes 1\n{MANUAL}set cores = 2\nset io-wait = 100ms\n");
    let run =
        |workers: u64| lanes::<Service>(&format!("{setup}set workers = {workers}\ninvoke C1 ask 4\nrun 1s"));
    assert_eq!(first_labels(&run(1)), ["core 1", "idle"]);
    let lanes = run(2);
    assert_eq!(first_labels(&lanes), ["core 1", "core 2"]);
    assert_eq!(lanes[0].bars[0].start, lanes[1].bars[0].start);
}

#[test]
fn the_site_is_down_in_every_week_that_a_service_is() {
    let lanes = lanes::<Availability>(
        "protocol availability\nnodes 2\nset time-to-failure = 60000min\nrun 525960min",
    );
    let mut weeks = [red_tiles(&lanes[0]), red_tiles(&lanes[1])].concat();
    weeks.sort_unstable();
    weeks.dedup();
    assert!(weeks.len() > 5);
    assert_eq!(red_tiles(&lanes[2]), weeks);
}

#[test]
fn the_histogram_colors_only_slow_pages_red() {
    let load = "set arrival-interval = constant 1s\nset work = constant 100ms\n";
    let text = format!("{FAN_OUT}{load}run 2500ms\nslow S1 510%\nrun 2s\nslow S1 100%\nrun 96s");
    let Figure::Histogram(histogram) = figure::<Service>(&text, FigureKind::Histogram) else {
        panic!("expected a histogram")
    };
    let filled: Vec<_> = histogram.bins.into_iter().enumerate().filter(|(_, bin)| bin.0 > 0).collect();
    assert_eq!(filled, [(1, (98, Hue::Green)), (5, (2, Hue::Red))]);
    let markers: Vec<_> = histogram.markers.iter().map(|(bin, card)| (*bin, card.text.as_str())).collect();
    assert_eq!(markers, [(1, "p50 = 100 ms"), (5, "p99 = 510 ms")]);
}

#[test]
fn the_balancer_points_at_the_server_that_it_chose_and_marks_the_other_choice() {
    let setup = "protocol service\nnodes 4\nset balancer = on\nset balancing = two-choices\nset latency = constant 1ms\n";
    let lanes = lanes::<Service>(&format!("{setup}{MANUAL}invoke C1 ask 1\nrun 10ms"));
    let mut routes: Vec<_> =
        lanes.iter().filter_map(|lane| Some((lane.route.as_ref()?.solid, lane.bars.len()))).collect();
    routes.sort_unstable();
    assert_eq!(routes, [(false, 0), (true, 1)]);
}

#[test]
fn a_failed_probe_reopens_the_breaker_and_a_successful_one_closes_it() {
    use BreakerState::{Closed, HalfOpen, Open};
    let mut text = format!(
        "protocol service\nnodes 1\nset layers = 0\nset database = on\nset breaker = 2\n{MANUAL}\
         set probe-interval = 3s\nset time-to-recovery = constant 60s\ninvoke D fail\n"
    );
    for (commands, state) in [
        ("invoke C1 ask 1\nrun 1s\n", Closed),
        ("invoke C1 ask 1\nrun 1s\n", Open),
        ("run 3s\ninvoke C1 ask 1\n", HalfOpen),
        ("run 1s\n", Open),
        ("invoke D recover\ninvoke C1 ask 1\nrun 1s\n", Open),
        ("run 3s\nslow C1 100%\n", HalfOpen),
        ("invoke C1 ask 1\nrun 1s\n", Closed),
    ] {
        text += commands;
        let Figure::Breaker(breaker) = figure::<Service>(&text, FigureKind::Breaker) else {
            panic!("expected a breaker")
        };
        assert_eq!(breaker.state, state, "after\n{text}");
    }
}

#[test]
fn each_attempt_in_a_call_tree_belongs_to_the_call_that_caused_it() {
    let setup = format!(
        "protocol service\nnodes 1\nset database = on\nset retries = 2\nset latency = constant 10ms\n{MANUAL}"
    );
    let positions = |script: &str| -> Vec<Vec<u16>> {
        let Figure::Tree(tree) = figure::<Service>(&format!("{setup}{script}"), FigureKind::Tree) else {
            panic!("expected a tree")
        };
        tree.tiers.iter().map(|tier| tier.attempts.iter().map(|it| it.position).collect()).collect()
    };
    let failure = "invoke D fail\ninvoke C1 ask 1\nrun 3s\n";
    assert_eq!(positions(failure), [vec![0], vec![0, 1, 2], (0..9).collect()]);
    assert_eq!(positions(&format!("{failure}invoke C1 ask 1\nrun 1s")), [[0]; 3], "only the latest request");
    let earlier = "invoke C1 ask 1\nrun 1s\n".repeat(250);
    assert_eq!(positions(&format!("{earlier}{failure}")), positions(failure), "after the log has filled up");
    let too_deep = run::<Service>(&format!("{setup}set layers = 5\n"));
    assert_eq!(too_deep.world().figure(FigureKind::Tree), None);
}

#[test]
fn a_servers_timeline_draws_the_request_in_progress_and_counts_the_queued() {
    let setup = "protocol service\nnodes 1\nset balancing = manual\nset latency = constant 1ms\n";
    let lanes = lanes::<Service>(&format!("{setup}{MANUAL}invoke C1 ask 3\nrun 150ms"));
    let tints: Vec<Tint> = lanes[0].bars.iter().map(|bar| bar.card.tint).collect();
    assert_eq!(tints, [Hue::Green, Hue::Blue].map(Tint::Hue));
    assert_eq!(
        (Some(lanes[0].bars[1].start), &*lanes[0].pins[0].1.text),
        (lanes[0].bars[0].end, "1 of 3 done")
    );
}

#[test]
fn a_power_failure_reaches_the_site_only_through_a_shared_plug() {
    let failed_columns = |service: &str| {
        let setup = "protocol availability\nnodes 2\nset machines = 2\nset single-plug = 2\n";
        let text = format!("{setup}invoke {service} unplug\nrun 1s");
        let Figure::Graph(graph) = figure::<Availability>(&text, FigureKind::Graph) else {
            panic!("expected a graph")
        };
        graph
            .vertices
            .iter()
            .filter(|vertex| !vertex.card.solid)
            .map(|vertex| vertex.column)
            .collect::<Vec<_>>()
    };
    assert_eq!((failed_columns("S1"), failed_columns("S2")), (vec![0, 1], vec![3, 2, 0, 1, 1]));
}

#[test]
fn photos_that_miss_the_objective_are_red() {
    let text = "protocol request-chain\nset photos = 3\nset extra-nodes = off\nset objective = 500ms\n\
                set latency = constant 100ms\ninvoke Browser load\nrun 2s";
    let tints: Vec<Tint> = lanes::<RequestChain>(text).iter().map(|lane| lane.bars[0].card.tint).collect();
    assert_eq!(tints, [Hue::Green, Hue::Green, Hue::Red].map(Tint::Hue));
}

#[test]
fn large_photos_show_their_size_and_count_once_they_arrive() {
    let text = "protocol request-chain\nset photos = 5\nset photo-size = 1200000\ninvoke Browser load\n\
                expect page.megabytes = 0\nrun 2s\nexpect page.megabytes = 6";
    assert_eq!(first_labels(&lanes::<RequestChain>(text)), ["1.2 MB"; 5]);
}
