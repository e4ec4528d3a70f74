//! Tests of the handles on nodes.

use faultline_model::{Duration, NodeId, Time};
use faultline_scene::{
    Canvas, Defect, Dial, Frame, Gesture, Handle, Key, Mark, Planner, Rect, Requirements, Scene, Shape,
    Staging, Timer, WINDOWS, check,
};

use crate::fixtures::{self, text};
use crate::{desktop, item, phone};

const S1: NodeId = NodeId(0);

/// Returns a cluster in which every server has a timer and a power button.
fn cluster(servers: u16) -> (Staging, Scene) {
    let (staging, mut scene) = fixtures::cluster(servers);
    for node in &mut scene.nodes {
        node.timer = Some(Timer { label: "election".to_owned(), length: Duration(400), until: Time(400) });
        scene.handles.extend([Gesture::TimeOut(node.id), Gesture::Crash(node.id)].map(Handle::new));
    }
    (staging, scene)
}

fn request(index: u8, text: &str) -> Handle {
    Handle { text: text.to_owned(), ..Handle::new(Gesture::Request(S1, index)) }
}

fn art_size(frame: &mut Frame) -> f64 {
    let mut marks = item(frame, Key::Node(S1)).marks.iter();
    marks
        .find_map(|mark| if let Shape::Art(bounds, ..) = mark.shape { Some(bounds.width) } else { None })
        .unwrap()
}

#[test]
fn typical_handles_fit_at_any_size() {
    let mut pair = cluster(2);
    pair.1.handles.push(request(0, "Pay $30"));
    pair.1.nodes.iter_mut().for_each(|node| node.rows = vec![text("on disk:", "$70"), text("keys", "2")]);
    let mut three = cluster(3);
    three.1.nodes.iter_mut().for_each(|node| node.rows = vec![text("in memory:", "S1")]);
    for (staging, scene) in [pair, three, cluster(5)] {
        for window in WINDOWS {
            let frame = staging.still(&scene, Canvas::lesson(window, false));
            assert_eq!(check(&frame), [], "{} nodes at {window}", scene.nodes.len());
        }
        let is_crowded = scene.nodes.len() > 3;
        assert!(
            is_crowded || art_size(&mut staging.still(&scene, phone())) >= 56.0,
            "{} nodes",
            scene.nodes.len()
        );
        assert!(art_size(&mut staging.still(&scene, desktop())) >= 120.0, "{} nodes", scene.nodes.len());
    }
}

#[test]
fn a_node_can_have_every_handle_at_once_and_each_is_named() {
    let (staging, mut scene) = fixtures::cluster(2);
    let buttons = [Gesture::TimeOut(S1), Gesture::Crash(S1), Gesture::Reboot(S1), Gesture::Pause(S1)];
    scene.handles = [&buttons.map(Handle::new)[..], &[request(0, "Read"), request(1, "Write")]].concat();
    for canvas in [phone(), desktop()] {
        let frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        let handles = frame.items.iter().filter(|item| matches!(item.key, Key::Handle(_)));
        let names: Vec<&str> = handles.map(|item| item.label.as_str()).collect();
        assert_eq!(names, ["Time out S1", "Crash S1", "Reboot S1", "Pause S1", "Read", "Write"]);
    }
}

#[test]
fn nothing_moves_when_handles_come_and_go() {
    let (mut staging, mut scene) = cluster(3);
    staging.requirements.include(&scene);
    let mut before = staging.still(&scene, phone());
    scene.handles = vec![Handle::new(Gesture::Restart(S1))];
    let mut after = staging.still(&scene, phone());
    assert_eq!(item(&mut before, Key::Node(S1)).bounds, item(&mut after, Key::Node(S1)).bounds);
    let crash = item(&mut before, Key::Handle(Gesture::Crash(S1))).at;
    assert_eq!(crash, item(&mut after, Key::Handle(Gesture::Restart(S1))).at);
}

#[test]
fn a_bubble_keeps_its_place_when_another_goes() {
    let (mut staging, mut scene) = cluster(2);
    let requests = [request(0, "Read"), request(1, "Write")];
    scene.handles = requests.to_vec();
    staging.requirements.include(&scene);
    let mut both = staging.still(&scene, phone());
    for request in requests {
        let key = Key::Handle(request.gesture);
        scene.handles = vec![request];
        assert_eq!(item(&mut staging.still(&scene, phone()), key).at, item(&mut both, key).at);
    }
}

#[test]
fn a_button_keeps_its_place_when_its_card_outgrows_the_layout() {
    let (staging, mut scene) = cluster(2);
    let (mut planner, mut needs) = (Planner::default(), Requirements::default());
    let mut place = |scene: &mut Scene, gesture| {
        scene.handles = vec![Handle::new(gesture)];
        assert!(needs.include(scene));
        let layout = planner.plan(&needs, &staging.arrangement, desktop());
        item(&mut faultline_scene::frame(&layout, scene, 0.0), Key::Handle(gesture)).at
    };
    let pause = place(&mut scene, Gesture::Pause(S1));
    scene.nodes[0].rows.push(text("inbox", "292"));
    assert!(place(&mut scene, Gesture::Resume(S1)).distance(pause) < 0.5);
}

#[test]
fn a_tip_is_beside_its_subject_and_covers_nothing() {
    let (staging, mut scene) = cluster(3);
    scene.handles.push(Handle::new(Gesture::Partition));
    let tips = scene.tips();
    assert_eq!(tips[0].name, "partition");
    for canvas in [phone(), desktop()] {
        let mut frame = staging.still(&scene, canvas);
        let drawn: Vec<_> = tips.iter().filter_map(|&tip| Some((tip, frame.draw_tip(tip)?))).collect();
        assert!(!drawn.is_empty());
        for (tip, bubble) in drawn {
            assert!(bubble.bounds.inflated(20.0).overlaps(item(&mut frame, tip.subject).bounds), "{tip:?}");
            assert!(!frame.is_obscured_by(bubble.bounds) && bubble.clipped.is_none(), "{tip:?}");
        }
    }
    let timer = *tips.iter().find(|tip| tip.name == "timeout").unwrap();
    scene.handles.clear();
    assert_eq!(staging.still(&scene, desktop()).draw_tip(timer), None, "its subject is gone");
}

#[test]
fn a_knob_is_on_the_rim_of_its_dial_at_the_current_stop() {
    let (staging, mut scene) = cluster(2);
    let stops = [-15_000, 0, 15_000].map(|offset| (offset, String::new())).to_vec();
    scene.nodes[0].dial = Some(Dial { offset: 15_000, period: 60_000, uncertainty: Some([-7_000, 7_000]) });
    scene.handles.push(Handle { stops, stop: 2, ..Handle::new(Gesture::Skew(S1)) });
    for canvas in [phone(), desktop()] {
        let mut frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        let &[left, top, right] = frame.stops(Gesture::Skew(S1)) else { panic!("expected three stops") };
        assert!(left.x < top.x && top.x < right.x && top.y < right.y);
        let knob = item(&mut frame, Key::Handle(Gesture::Skew(S1)));
        assert!(knob.at.distance(right) < 0.01 && knob.label == "Clock of S1");
    }
}

#[test]
fn a_remark_covers_no_text_and_no_handle() {
    let (staging, scene) = cluster(3);
    let mut frame = staging.still(&scene, desktop());
    let anchor = item(&mut frame, Key::Handle(Gesture::TimeOut(S1))).bounds;
    let remark = frame.place_remark("A timer runs out when you tap it", Some(anchor)).unwrap();
    for item in &frame.items {
        assert!(!matches!(item.key, Key::Handle(_)) || !item.bounds.overlaps(remark), "{}", item.label);
        for (text, _, bounds) in item.marks.iter().filter_map(Mark::text) {
            let bounds = Rect { x: bounds.x + item.at.x, y: bounds.y + item.at.y, ..bounds };
            assert!(!bounds.overlaps(remark), "{text}");
        }
    }
}

#[test]
fn without_free_ground_a_remark_still_covers_no_handle_and_no_verdict() {
    let (staging, scene) = cluster(3);
    let frame = staging.still(&scene, phone());
    let remark = frame.place_remark("Swipe between the machines to partition the network", None);
    for item in frame.items.iter().filter(|item| matches!(item.key, Key::Handle(_) | Key::Banner)) {
        assert!(frame.is_obscured_by(item.bounds), "{}", item.label);
        assert!(!remark.is_some_and(|remark| remark.overlaps(item.bounds)), "{}", item.label);
    }
}

#[test]
fn the_check_catches_misplaced_handles() {
    let (staging, mut scene) = cluster(2);
    let moved_to = |target: Key| {
        let mut frame = staging.still(&scene, desktop());
        let target = item(&mut frame, target).clone();
        let button = item(&mut frame, Key::Handle(Gesture::Crash(S1)));
        (button.at, button.bounds) = (target.at, target.bounds);
        check(&frame)
    };
    let too_close =
        Defect::TooClose("the handle “Time out S1”".to_owned(), "the handle “Crash S1”".to_owned());
    assert!(moved_to(Key::Handle(Gesture::TimeOut(S1))).contains(&too_close));
    let covered = Defect::Overlap("the card of S1".to_owned(), "the handle “Crash S1”".to_owned());
    assert!(moved_to(Key::Node(S1)).contains(&covered));

    scene.handles = vec![Handle::new(Gesture::Skew(S1))];
    let missing = Defect::Clipped("the handle “Clock of S1”".to_owned());
    assert_eq!(check(&staging.still(&scene, desktop())), [missing], "the node has no dial");
}

#[test]
fn only_a_crowded_picture_takes_spare_height() {
    let (staging, mut scene) = cluster(5);
    scene.nodes.iter_mut().for_each(|node| node.rows = vec![text("log", "3 entries"), text("term", "2")]);
    let rigid = Canvas { spare_height: 0.0, ..phone() };
    let (mut grown, mut cramped) = (staging.still(&scene, phone()), staging.still(&scene, rigid));
    assert!(grown.height > cramped.height && grown.height <= rigid.height + phone().spare_height);
    assert!(art_size(&mut grown) > art_size(&mut cramped));

    let (staging, scene) = cluster(2);
    assert_eq!(staging.still(&scene, phone()).height, rigid.height);
}

#[test]
fn a_name_stays_with_its_machine_under_a_wide_bubble() {
    let (staging, mut scene) = cluster(3);
    scene.handles = vec![request(0, "View my cart")];
    scene.nodes.iter_mut().for_each(|node| node.timer = None);
    for height in (200..340).step_by(20) {
        let canvas = Canvas::new(390.0, f64::from(height));
        let marks = item(&mut staging.still(&scene, canvas), Key::Node(S1)).marks.clone();
        let art =
            marks.iter().find_map(|it| if let Shape::Art(art, ..) = it.shape { Some(art) } else { None });
        let (.., name) = marks.iter().find_map(Mark::text).unwrap();
        assert!(art.unwrap().inflated(16.0).overlaps(name), "at {height} px");
    }
}
