//! Checks the sandbox's stage and the figures in its panel.

use std::sync::Arc;

use faultline_course::runs::{new_timeline, run_script};
use faultline_course::sandbox::Sandbox;
use faultline_course::{Casting, Lesson, content};
use faultline_model::{FigureKind, NodeId};
use faultline_player::rehearsal::Driver;
use faultline_player::sandbox::{adapt, of_step};
use faultline_scene::{Frame, Gesture, Item, Key, check, panel_figure};
use faultline_sim::Scenario;
use faultline_verify::frames::{self, sandbox};
use faultline_verify::pictures;

fn assert_sandboxes_fit(scenarios: fn(&Sandbox) -> Vec<(String, Scenario)>, rooms: &[sandbox::Room]) {
    let check = |source: &content::SandboxSource| {
        let mut failures = vec![];
        for (title, scenario) in scenarios(&source.sandbox) {
            let defects = sandbox::defects(&sandbox::draw(&source.sandbox, &scenario, rooms).unwrap());
            failures.extend(defects.iter().map(|group| format!("{} ({title}): {group}", scenario.protocol)));
        }
        failures
    };
    let sources = content::sandbox_sources(pictures::all_content().unwrap().iter()).unwrap();
    assert_eq!(sources.len(), faultline_catalog::protocols().len());
    let failures = content::in_parallel(&sources, check).concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_sandbox_fits_a_laptop_and_a_phone() {
    let [laptop, phone, _] = sandbox::ROOMS;
    assert_sandboxes_fit(sandbox::situations, &[laptop, phone]);
}

#[test]
#[ignore = "slow"]
fn full_frames_fit_every_sandbox_in_an_embed_and_at_every_size() {
    let [.., embed] = sandbox::ROOMS;
    assert_sandboxes_fit(sandbox::situations, &[embed]);
    assert_sandboxes_fit(sandbox::other_sizes, &sandbox::ROOMS);
}

#[test]
#[ignore = "slow"]
fn full_frames_fit_every_sandbox_with_default_knobs() {
    assert_sandboxes_fit(sandbox::default_knobs, &sandbox::ROOMS);
}

#[test]
#[ignore = "slow"]
fn full_frames_fit_the_details_of_every_step() {
    let defects = |lesson: &Lesson| {
        let (lesson, mut failures) = (Arc::new(lesson.clone()), vec![]);
        for step in (0..lesson.steps.len()).filter(|&step| frames::is_staged(&lesson, step)) {
            let details = of_step(&lesson, step, &Driver::new(&lesson, step).unwrap().timeline);
            let driver = Driver::new(&Arc::new(details), 0).unwrap();
            let (staging, scene) = driver.player.staged_scene(&driver.timeline);
            for room in sandbox::ROOMS {
                let defects = check(&staging.still(&scene, room.stage));
                failures.extend(
                    defects
                        .first()
                        .map(|it| format!("{} step {} {}: {it}", lesson.slug, step + 1, room.window)),
                );
            }
        }
        failures
    };
    let failures = content::in_parallel(&content::lessons().unwrap(), defects).concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Plays a protocol's default situation on a laptop, and returns the pictures with the given names.
fn draw<const N: usize>(protocol: &str, nodes: u16, names: [&str; N]) -> [Frame; N] {
    let source = content::sandbox(protocol, "en").unwrap().unwrap();
    let pictures =
        sandbox::draw(&source, &source.resize(&source.scenario(0), nodes), &sandbox::ROOMS[..1]).unwrap();
    names.map(|name| pictures.iter().find(|it| it.name == name).unwrap().frame.clone())
}

fn find(frame: &Frame, key: Key) -> Option<&Item> {
    frame.items.iter().chain(&frame.moving).find(|item| item.key == key)
}

#[test]
fn the_tools_share_one_place_and_a_wrong_clock_keeps_its_badge() {
    let ([skew, crash, pause, end], s5) = (draw("raft", 5, ["skew", "crash", "pause", "end"]), NodeId(4));
    let handles = [(&skew, Gesture::Skew(s5)), (&crash, Gesture::Crash(s5)), (&pause, Gesture::Pause(s5))]
        .map(|(frame, gesture)| find(frame, Key::Handle(gesture)).unwrap());
    assert_eq!(handles.map(|it| it.label.as_str()), ["Clock of S5", "Crash S5", "Pause S5"]);
    assert!(handles.iter().all(|it| it.at.distance(handles[0].at) < 1.0));
    assert_eq!(find(&skew, Key::ClockBadge(s5)), None);
    assert!(end.to_svg().contains(">×2<"));
    assert_eq!(
        [Gesture::Partition, Gesture::Heal].map(|it| find(&end, Key::Handle(it)).is_some()),
        [false, true]
    );
}

#[test]
fn a_moving_message_carries_its_drop_button() {
    let [frame] = draw("paxos", 3, ["drop"]);
    let button = frame.moving.iter().find(|it| it.label.starts_with("Drop Prepare from P1 to A2")).unwrap();
    let Key::Handle(Gesture::Drop(id)) = button.key else { panic!("{:?}", button.key) };
    assert!(find(&frame, Key::Message(id)).unwrap().bounds.overlaps(button.bounds));
}

#[test]
fn the_envelopes_of_a_broadcast_set_out_abreast_and_apart() {
    let [frame] = draw("paxos", 3, ["drop"]);
    let envelopes = frame.moving.iter().filter(|it| matches!(it.key, Key::Message(_)));
    let starts: Vec<_> = envelopes.map(|it| (it.origin.unwrap(), it.bounds)).collect();
    assert_eq!(starts.len(), 3);
    assert!(starts.is_sorted_by(|(upper, size), (lower, _)| lower.y - upper.y >= size.height), "{starts:?}");
}

#[test]
fn a_gossip_round_has_a_ring_that_stays_put_when_its_clock_changes_rate() {
    let source = content::sandbox("gossip", "en").unwrap().unwrap();
    assert!(!source.skews_offset, "an offset wouldn't show on the ring");
    let mut driver = Driver::new(&Arc::new(adapt(&source, &source.scenario(0))), 0).unwrap();
    let [before, after, later] =
        ["run 310ms\ndrift S1 +1ppm", "drift S1 +1000000ppm", "run 100ms\ndrift S2 +1ppm"].map(|script| {
            run_script(&mut driver.timeline, script).unwrap();
            let (staging, scene) = driver.player.staged_scene(&driver.timeline);
            let frame = staging.still(&scene, sandbox::ROOMS[0].stage);
            find(&frame, Key::Gauge(NodeId(0), 0)).unwrap().marks.clone()
        });
    assert_eq!(before, after);
    assert_ne!(after, later);
}

#[test]
fn rafts_logs_show_what_each_server_knows() {
    let source = content::sandbox("raft", "en").unwrap().unwrap();
    let mut timeline = new_timeline(source.scenario(0)).unwrap();
    let script = "fire S1 election\nrun 50ms\ninvoke C1 write list=milk\nrun until log.committed == 1";
    run_script(&mut timeline, script).unwrap();
    let world = timeline.world();
    let logs =
        panel_figure(&world.stage_view(), world, &Casting::default(), FigureKind::Logs, 380.0).unwrap();
    // A majority has the entry, but only the leader knows that.
    let entries = logs.items.iter().filter(|item| matches!(item.key, Key::Entry(_, 1, _)));
    let are_solid: Vec<bool> = entries.map(|item| item.marks[0].class == "entry").collect();
    assert_eq!(are_solid, [true, false, false, false, false]);
    assert_eq!(find(&logs, Key::Legend).unwrap().label.matches("matchIndex 1, nextIndex 2").count(), 2);
}

#[test]
fn a_large_cast_keeps_every_machine_on_the_stage() {
    for (protocol, nodes) in [("raft", 9), ("paxos", 9), ("gossip", 30), ("gossip", 150)] {
        let [frame] = draw(protocol, nodes, ["pause"]);
        assert!(
            (0..nodes).all(|id| find(&frame, Key::Node(NodeId(id))).is_some()),
            "{protocol} with {nodes}"
        );
        assert_eq!(check(&frame), [], "{protocol} with {nodes}");
    }
}
