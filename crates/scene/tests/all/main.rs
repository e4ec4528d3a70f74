//! Tests of the layout and the frame check, on hand-made and random scenes.

mod backdrops;
mod chunks;
mod figures;
mod fixtures;
mod handles;
mod logs;
mod network;
mod places;
mod rings;
mod templates;

use faultline_model::{Body, NodeId, Reason};
use faultline_scene::{
    Arrangement, Canvas, Defect, Dial, Frame, Item, Key, Requirements, Scene, Shape, Staging, Travel,
    WINDOWS, Window, check, frame, plan,
};
use fixtures::{chips, node, note, send, text};
use proptest::prelude::*;

fn phone() -> Canvas {
    Canvas::lesson(Window::new(390, 664), false)
}

fn desktop() -> Canvas {
    Canvas::lesson(Window::new(1440, 900), false)
}

fn still((staging, scene): (Staging, Scene), canvas: Canvas) -> Frame {
    staging.still(&scene, canvas)
}

fn item(frame: &mut Frame, key: Key) -> &mut Item {
    frame
        .items
        .iter_mut()
        .chain(&mut frame.moving)
        .find(|item| item.key == key)
        .expect("the item should be drawn")
}

#[test]
fn typical_scenes_have_no_defects_at_any_size() {
    for (name, (staging, scene)) in fixtures::all() {
        for window in WINDOWS {
            let frame = staging.still(&scene, Canvas::lesson(window, false));
            assert_eq!(check(&frame), [], "{name} at {window}");
        }
    }
}

#[test]
fn a_reason_does_not_go_behind_a_running_clock() {
    for count in 2..=4 {
        let (staging, mut scene) = fixtures::cluster(count);
        for node in &mut scene.nodes {
            node.dial = Some(Dial { offset: 0, period: Dial::MINUTE_US, uncertainty: None });
        }
        scene.reasons = scene.nodes.iter().map(|node| (node.id, Reason::new("It’s 20"))).collect();
        let frame = staging.still(&scene, phone());
        let reasons: Vec<_> = frame.items.iter().filter(|it| matches!(it.key, Key::Reason(_))).collect();
        assert!(!reasons.is_empty());
        for clock in frame.moving.iter().filter(|it| matches!(it.key, Key::Gauge(..))) {
            assert!(reasons.iter().all(|it| !it.bounds.overlaps(clock.bounds)), "with {count} machines");
        }
    }
}

#[test]
fn a_reason_covers_nothing_and_is_shortened_or_reported_without_room() {
    let (staging, mut scene) = fixtures::pair();
    let endless = Reason::refusal("No, and here is why. ".repeat(40));
    for canvas in [phone(), desktop()] {
        scene.reasons = vec![(NodeId(1), endless.clone().brief("No: 1 < 2"))];
        let mut frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        assert!(item(&mut frame, Key::Reason(NodeId(1))).label.ends_with(&endless.text));
        scene.reasons = vec![(NodeId(1), endless.clone())];
        assert!(matches!(check(&staging.still(&scene, canvas))[..], [Defect::Clipped(_)]));
    }
}

#[test]
fn a_repaired_outcome_shows_the_one_that_it_replaces() {
    for canvas in [phone(), desktop()] {
        let (staging, mut scene) = fixtures::pair();
        scene.banner = Some(faultline_scene::Banner {
            tone: faultline_scene::Tone::Good,
            text: "Charged once".to_owned(),
            replaces: "Charged twice".to_owned(),
            is_final: true,
            ..Default::default()
        });
        let mut frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        let lines = item(&mut frame, Key::Banner).marks.iter().filter_map(|mark| Some(mark.text()?.0));
        assert_eq!(lines.collect::<Vec<_>>(), ["Charged twice", "Charged once"]);
    }
}

#[test]
fn branches_share_a_tier_when_there_is_no_room_for_one_each() {
    let groups = ["client", "balancer", "service", "cache", "queue", "search", "database"];
    let nodes = (0..)
        .zip(groups)
        .map(|(id, group)| node(id, group, group, Body::Database, "", vec![text("queued", "12")]));
    let mut scene = Scene { nodes: nodes.collect(), ..Scene::default() };
    let calls = [(0, 1), (1, 2), (2, 3), (2, 4), (2, 5), (3, 6), (4, 6), (5, 6)];
    for (from, to) in calls {
        send(&mut scene, from, to, "call", 50);
    }
    let mut frame =
        still((Staging { arrangement: Arrangement::Tiers(vec![]), ..Staging::default() }, scene), desktop());
    for (from, to) in calls {
        let [caller, target] = [from, to].map(|id| item(&mut frame, Key::Node(NodeId(id))).bounds);
        assert!(caller.right() <= target.x, "{from} is not to the left of {to}");
    }
}

/// `e2e/tests/present.spec.ts` expects the same sizes in the browser.
#[test]
fn a_presentation_is_laid_out_before_it_is_magnified() {
    let size = |width, height, has_lower_pane| {
        let canvas = Canvas::lesson(Window::presenting(width, height), has_lower_pane);
        (canvas.width, canvas.height)
    };
    assert_eq!([size(1024, 768, false), size(1920, 1080, true)], [(430.0, 496.0), (643.0, 372.0)]);
}

#[test]
fn a_tally_has_a_cell_level_with_each_voter() {
    for canvas in [phone(), desktop()] {
        let mut frame = still(fixtures::paxos(), canvas);
        for voter in (2..5).map(NodeId) {
            let card = item(&mut frame, Key::Node(voter)).bounds;
            let cells =
                frame.items.iter().filter(|item| matches!(item.key, Key::Entry(node, ..) if node == voter));
            let centers: Vec<_> = cells.map(|cell| cell.bounds.center()).collect();
            assert_eq!(centers.len(), 2);
            assert!(centers.iter().all(|at| at.x > card.right() && (card.y..card.bottom()).contains(&at.y)));
        }
    }
}

#[test]
fn a_proposal_waits_in_the_round_for_its_value_whatever_its_label() {
    for (column, value) in [(0, "pink"), (1, "blue")] {
        let (staging, mut scene) = fixtures::paxos();
        let Some(faultline_model::Figure::Tally(tally)) = &mut scene.figure else { panic!("no tally") };
        for round in &mut tally.rounds {
            (round.cells[0].answer, round.cells[0].asked_by) = (None, Some(NodeId(0)));
        }
        let message = &mut scene.messages[0];
        "Proposal".clone_into(&mut message.label);
        (message.value, message.travel) = (Some(value.to_owned()), Travel::Waiting(50));
        let key = Key::Message(message.id);
        let mut frame = staging.still(&scene, desktop());
        let cell = item(&mut frame, Key::Entry(NodeId(2), column, 0)).bounds;
        assert!((cell.x..cell.right()).contains(&item(&mut frame, key).at.x), "{value}");
    }
}

#[test]
fn a_full_tally_keeps_the_round_that_decided() {
    let (staging, mut scene) = fixtures::paxos();
    let Some(faultline_model::Figure::Tally(tally)) = &mut scene.figure else { panic!("no tally") };
    tally.rounds.resize(9, tally.rounds[0].clone());
    let frame = staging.still(&scene, desktop());
    let mut marks = frame.items.iter().flat_map(|item| &item.marks);
    assert!(marks.any(|mark| mark.text().is_some_and(|(text, ..)| text == "ballot 2")));
}

#[test]
fn the_check_catches_a_planted_overlap() {
    let mut frame = still(fixtures::herd(), desktop());
    let card = item(&mut frame, Key::Node(NodeId(1))).bounds;
    let note = item(&mut frame, Key::Note(NodeId(2), None));
    (note.at.x, note.at.y) = (card.x - note.bounds.x, card.y - note.bounds.y);
    (note.bounds.x, note.bounds.y) = (card.x, card.y);
    assert_eq!(check(&frame), [Defect::Overlap("the card of Cache".to_owned(), "a note".to_owned())]);
}

#[test]
fn the_check_catches_small_and_overflowing_text() {
    let resized = |size: f64| {
        let mut frame = still(fixtures::pair(), desktop());
        for mark in &mut item(&mut frame, Key::Banner).marks {
            if let Shape::Text(_, _, font, _) = &mut mark.shape {
                font.size = size;
            }
        }
        check(&frame)
    };
    assert!(matches!(resized(12.0)[..], [Defect::TextTooSmall(_), ..]));
    assert!(resized(40.0).iter().any(|defect| matches!(defect, Defect::Clipped(_))));
}

#[test]
fn the_check_catches_a_note_that_is_too_long_for_the_band() {
    let (staging, mut scene) = fixtures::pair();
    scene.notes = vec![note(0, &"linearizability ".repeat(12))];
    assert!(matches!(check(&staging.still(&scene, phone()))[..], [Defect::Clipped(_)]));
}

#[test]
fn the_check_catches_colors_that_the_legend_omits() {
    let (staging, mut scene) = fixtures::herd();
    for length in 40..43 {
        send(&mut scene, 1, 0, &"m".repeat(length), 50);
    }
    assert!(
        check(&staging.still(&scene, phone())).iter().any(|defect| matches!(defect, Defect::Unexplained(_)))
    );
}

#[test]
fn paused_messages_on_a_short_wire_are_stacked_in_send_order() {
    let (staging, mut scene) = fixtures::pair();
    (scene.messages, scene.paused) = (vec![], true);
    for label in ["#1 Party on Friday", "#2 It starts at 8", "#3 Bring some cake"] {
        send(&mut scene, 0, 1, label, 40);
    }
    let mut frame = staging.still(&scene, phone());
    let tops: Vec<f64> = scene.messages.iter().map(|it| item(&mut frame, Key::Message(it.id)).at.y).collect();
    assert!(tops[0] < tops[1] && tops[1] < tops[2], "{tops:?}");
}

#[test]
fn a_broadcast_shares_one_label_only_where_its_envelopes_would_jostle() {
    let labels = |canvas: Canvas, label: &str| {
        let (staging, mut scene) = fixtures::paxos();
        (scene.paused, scene.messages, scene.figure) = (false, vec![], None);
        (2..5).for_each(|acceptor| send(&mut scene, 0, acceptor, label, 50));
        let frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        frame.moving.iter().filter(|item| matches!(item.key, Key::Message(_)) && item.is_solid).count()
    };
    assert_eq!((labels(phone(), "Accept 1 · pink for the party"), labels(desktop(), "Ack")), (1, 3));
}

#[test]
fn a_paused_stream_stays_behind_the_cut_that_stops_it() {
    let (mut staging, mut scene) = fixtures::pair();
    (scene.messages, scene.dots) = (vec![], true);
    (0..4).for_each(|_| send(&mut scene, 0, 1, "Get", 90));
    for message in &mut scene.messages {
        let Travel::Moving(_, _, limit) = &mut message.travel else { unreachable!() };
        *limit = 0.5;
    }
    staging.requirements.include(&scene);
    let mut positions = |paused: bool| {
        scene.paused = paused;
        let mut frame = staging.still(&scene, desktop());
        scene.messages.iter().map(|it| item(&mut frame, Key::Message(it.id)).at).collect::<Vec<_>>()
    };
    assert_eq!(positions(true), positions(false));
}

#[test]
fn every_arrangement_keeps_all_nodes_on_the_stage_and_apart() {
    let (_, mut scene) = fixtures::cluster(5);
    scene.nodes.truncate(5);
    scene.nodes.push(node(5, "client", "C1", Body::Phone, "", vec![]));
    let mut needs = Requirements::default();
    needs.include(&scene);
    for (width, height) in [(390.0, 400.0), (664.0, 300.0), (760.0, 400.0)] {
        for arrangement in Arrangement::all() {
            let layout = plan(&needs, &arrangement, Canvas::new(width, height));
            let centers: Vec<_> =
                scene.nodes.iter().map(|node| layout.card(node.id).unwrap().center()).collect();
            for (index, center) in centers.iter().enumerate() {
                let is_inside = (0.0..width).contains(&center.x) && (0.0..height).contains(&center.y);
                let is_apart = centers[..index]
                    .iter()
                    .all(|other| libm::hypot(center.x - other.x, center.y - other.y) > 18.0);
                assert!(is_inside && is_apart, "node {index} in {arrangement:?} at {width}×{height}");
            }
        }
    }
}

#[test]
fn cards_stay_in_place_while_a_rehearsed_run_plays() {
    let (mut staging, last) = fixtures::pair();
    let mut first = Scene { messages: vec![], notes: vec![], ..last.clone() };
    first.nodes[1].rows.clear();
    assert!(staging.requirements.include(&last));
    assert!(!staging.requirements.include(&first), "the first scene needs less room than the last");
    let card = |scene: &Scene| item(&mut staging.still(scene, phone()), Key::Node(NodeId(1))).bounds;
    assert_eq!(card(&first), card(&last));
}

#[test]
fn a_note_slot_has_room_for_each_of_its_speakers_notes() {
    let (mut staging, mut scene) = fixtures::pair();
    let texts = ["WWWWWWWWW WWWWWWWWW WWWWWWWWW", "An election starts when a follower times out"];
    for text in texts {
        scene.notes = vec![note(0, text)];
        staging.requirements.include(&scene);
    }
    for text in texts {
        scene.notes = vec![note(0, text)];
        assert_eq!(check(&staging.still(&scene, desktop())), []);
    }
}

#[test]
fn a_card_has_room_for_one_long_chip_as_well_as_for_many_short_ones() {
    let (mut staging, mut scene) = fixtures::pair();
    for cart in [&["milk", "rice", "tea", "eggs", "salt"][..], &["milk, rice and tea"]] {
        scene.nodes[0].rows = vec![chips("cart", cart)];
        staging.requirements.include(&scene);
    }
    for window in WINDOWS {
        let mut frame = staging.still(&scene, Canvas::lesson(window, false));
        assert_eq!(item(&mut frame, Key::Node(NodeId(0))).clipped, None, "{window}");
    }
}

#[test]
fn three_peers_are_drawn_as_a_triangle_even_if_one_link_is_unused() {
    let (staging, mut scene) = fixtures::cluster(3);
    send(&mut scene, 1, 2, "Vote", 50);
    scene.messages.pop();
    item(&mut staging.still(&scene, desktop()), Key::Wire(NodeId(1), NodeId(2)));
}

#[test]
fn three_peers_alone_are_drawn_as_a_triangle_even_if_only_one_link_is_used() {
    let (staging, mut scene) = fixtures::cluster(3);
    send(&mut scene, 1, 2, "Vote", 50);
    scene.messages.truncate(1);
    for (a, b) in [(0, 2), (1, 2)] {
        item(&mut staging.still(&scene, desktop()), Key::Wire(NodeId(a), NodeId(b)));
    }
}

#[test]
fn on_a_phone_the_final_banner_replaces_the_note() {
    let (staging, mut scene) = fixtures::pair();
    let has =
        |scene: &Scene, key: Key| staging.still(scene, phone()).items.iter().any(|item| item.key == key);
    assert!(has(&scene, Key::Note(NodeId(0), None)) && !has(&scene, Key::Banner));
    scene.banner.as_mut().unwrap().is_final = true;
    assert!(has(&scene, Key::Banner) && !has(&scene, Key::Note(NodeId(0), None)));
}

#[test]
fn a_queue_that_is_short_enough_to_count_has_one_dot_per_request() {
    for (len, canvas) in [(5, phone()), (21, phone()), (60, phone()), (200, desktop())] {
        let (staging, mut scene) = fixtures::herd();
        let node = scene.nodes.iter_mut().find(|node| node.queue.is_some()).unwrap();
        node.queue.as_mut().unwrap().len = len;
        let key = Key::Queue(node.id);
        let mut frame = staging.still(&scene, canvas);
        assert_eq!(check(&frame), []);
        let dots = item(&mut frame, key).marks.iter().map(|mark| match &mark.shape {
            Shape::Dots(centers, _) => centers.len() as u32,
            _ => 0,
        });
        assert_eq!(dots.sum::<u32>(), len);
    }
}

#[test]
fn messages_on_one_link_travel_in_single_file() {
    // While time is paused, the first to be sent leads. Otherwise, the one that has come furthest does.
    for (paused, percents, leader) in [(false, [55, 45], 0), (false, [45, 55], 1), (true, [45, 55], 0)] {
        for canvas in [phone(), desktop()] {
            let (staging, mut scene) = fixtures::pair();
            (scene.paused, scene.messages) = (paused, vec![]);
            send(&mut scene, 0, 1, "Marker", percents[0]);
            send(&mut scene, 0, 1, "€30", percents[1]);
            let mut frame = staging.still(&scene, canvas);
            let [ahead, behind] = [leader, 1 - leader]
                .map(|index: usize| item(&mut frame, Key::Message(scene.messages[index].id)).bounds);
            assert!((ahead.y - behind.y).abs() < 1.0 && behind.right() < ahead.x, "{ahead:?} {behind:?}");
        }
    }
}

#[test]
fn text_is_escaped() {
    let (staging, mut scene) = fixtures::pair();
    scene.nodes[0].name = "<b>&".to_owned();
    scene.nodes[0].description = "\"><script>".to_owned();
    let svg = staging.still(&scene, desktop()).to_svg();
    assert!(svg.contains("&lt;b&gt;&amp;") && !svg.contains("<b>") && !svg.contains("<script"));
}

#[test]
fn a_crowd_of_messages_becomes_particles() {
    let (staging, mut scene) = fixtures::cluster(5);
    (0..2_000).for_each(|index| send(&mut scene, 0, 1, "Gossip", index % 100));
    let frame = staging.still(&scene, desktop());
    assert_eq!(frame.particles.len(), 2_004);
    assert!(frame.moving.iter().all(|item| item.target().is_none()));
}

fn random_scene() -> impl Strategy<Value = Scene> {
    let words = || "[a-zA-Z0-9]{1,9}( [a-z]{1,9}){0,2}";
    let member = (0..3usize, words(), prop::collection::vec((words(), words()), 0..3));
    let messages = prop::collection::vec((any::<u16>(), any::<u16>(), words(), 0..100u64), 0..10);
    (prop::collection::vec(member, 1..14), messages, words(), any::<bool>()).prop_map(
        |(members, messages, says, paused)| {
            let mut scene = Scene { paused, notes: vec![note(0, &says)], ..Scene::default() };
            for (id, (group, status, rows)) in members.into_iter().enumerate() {
                let rows = rows
                    .iter()
                    .map(|(label, value)| chips(label, &value.split(' ').collect::<Vec<_>>()))
                    .collect();
                let group = ["client", "server", "store"][group];
                scene.nodes.push(node(id as u16, group, &format!("N{id}"), Body::Server, &status, rows));
            }
            let count = scene.nodes.len() as u16;
            for (from, to, label, percent) in messages {
                send(&mut scene, from % count, to % count, &label, percent);
            }
            scene
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn the_default_layout_has_room_for_any_cast(scene in random_scene(), window in prop::sample::select(&WINDOWS[..])) {
        let frame = Staging::default().still(&scene, Canvas::lesson(window, false));
        prop_assert_eq!((frame.omitted, frame.misfit), (vec![], None));
    }

    /// When room runs out, text may be shortened, but nothing may ever be covered.
    #[test]
    fn nothing_overlaps_in_any_scene(
        scene in random_scene(),
        arrangement in prop::sample::select(vec![Arrangement::Auto, Arrangement::Cluster, Arrangement::Rows, Arrangement::Ring, Arrangement::Star, Arrangement::Chain, Arrangement::Tiers(vec![])]),
        (width, height) in (300.0..1200.0, 240.0..800.0),
            ) {
        let mut needs = Requirements::default();
        needs.include(&scene);
        prop_assert!(!needs.include(&scene));
        let defects = check(&frame(&plan(&needs, &arrangement, Canvas::new(width, height)), &scene, 100.0));
        prop_assert!(!defects.iter().any(|defect| matches!(defect, Defect::Overlap(..))), "{defects:?}");
    }
}

#[test]
fn a_changed_value_replaces_only_its_own_marks() {
    let card = |value| {
        let (staging, mut scene) = fixtures::pair();
        scene.nodes[0].rows = vec![text("sent", value)];
        let key = Key::Node(scene.nodes[0].id);
        item(&mut still((staging, scene), desktop()), key).clone()
    };
    let (old, new) = (card("1"), card("2"));
    let changed = new.kept_marks(&old).into_iter().enumerate().filter(|(_, kept)| kept.is_none());
    let markup: String = changed.map(|(index, _)| new.markup(index..index + 1, Some(&old))).collect();
    assert!(markup.ends_with(">2\u{200b}</text>") && markup.matches("<text").count() == 1, "{markup}");
    assert!(new.kept_marks(&new).into_iter().eq((0..new.marks.len()).map(Some)));
}

#[test]
fn pinned_links_are_drawn_without_messages_and_are_not_completed_to_a_triangle() {
    let (staging, mut scene) = fixtures::cluster(3);
    scene.links.iter_mut().for_each(|link| link.is_pinned = true);
    send(&mut scene, 1, 2, "Vote", 50);
    scene.messages.clear();
    let keys = staging.still(&scene, desktop()).items.into_iter().map(|item| item.key);
    let wires: Vec<Key> = keys.filter(|key| matches!(key, Key::Wire(..))).collect();
    assert_eq!(wires, [1, 2].map(|id| Key::Wire(NodeId(0), NodeId(id))));
}

#[test]
fn a_clock_face_shows_the_local_time_and_shades_its_offset() {
    for (offset_us, direction) in [(0, [0.0, -1.0]), (15_000_000, [1.0, 0.0]), (-15_000_000, [-1.0, 0.0])] {
        let (staging, mut scene) = fixtures::pair();
        scene.nodes[0].dial = Some(Dial { offset: offset_us, period: Dial::MINUTE_US, uncertainty: None });
        let mut frame = staging.still(&scene, phone());
        assert_eq!(check(&frame), []);
        let marks = &item(&mut frame, Key::Gauge(NodeId(0), 0)).marks;
        let shape = |class: &str| marks.iter().find(|mark| mark.class == class).map(|mark| &mark.shape);
        let Some(Shape::Polyline(hand)) = shape("second-hand") else { panic!("expected a second hand") };
        let deltas = [hand[1].x - hand[0].x, hand[1].y - hand[0].y];
        assert_eq!(deltas.map(|delta| (delta / hand[0].distance(hand[1])).round()), direction);
        assert_eq!(shape("skew").is_some(), offset_us != 0);
    }
}
