//! The demonstrations that a lecturer expects of the featured sandboxes.

use faultline_catalog::claims::Hazard;
use faultline_course::Lesson;
use faultline_course::runs::run_script;
use faultline_course::sandbox::{Assumption, Breach, Sandbox};
use faultline_model::{Figure, FigureKind, NodeId, Tone};
use faultline_player::caption::sentences;
use faultline_player::sandbox::{adapt, broken_assumptions};
use faultline_scene::Names;
use faultline_sim::{Action, Scenario, Timeline, system_verdict};

use super::{adopt, load, requests, setup};

struct Demo {
    lesson: Lesson,
    timeline: Timeline,
}

impl Demo {
    fn new(protocol: &str) -> Demo {
        Demo::of(&load(protocol).scenario(0))
    }

    fn of(scenario: &Scenario) -> Demo {
        let lesson = adapt(load(&scenario.protocol), scenario);
        Demo { timeline: setup(&lesson), lesson }
    }

    /// Runs commands that are separated by semicolons.
    #[track_caller]
    fn run(&mut self, commands: &str) {
        if let Err(error) = run_script(&mut self.timeline, &commands.replace("; ", "\n")) {
            panic!("{error}");
        }
    }

    /// Presses the first request's button.
    fn tap(&mut self) {
        self.timeline.act(requests(&self.lesson, &self.timeline).remove(0)).unwrap();
    }

    fn results(&self) -> Vec<String> {
        self.timeline.world().history().into_iter().map(|it| it.result.unwrap_or("open".to_owned())).collect()
    }

    fn banner(&self) -> String {
        adopt(self.lesson.clone(), &self.timeline).staged_scene(&self.timeline).1.banner.unwrap().text
    }

    fn caption(&self) -> String {
        let names = Names::new(&self.lesson.casting, &self.timeline.world().stage_view().nodes);
        sentences(&self.timeline, &names, &self.lesson.labels_at(0).reasons, setup(&self.lesson).cursor())
            .join(" ")
    }

    fn broken(&self) -> String {
        broken_assumptions(load(&self.lesson.protocol), &self.timeline).join("\n")
    }
}

#[test]
fn an_item_commits_in_every_log_at_every_size() {
    let raft = load("raft");
    for &size in &raft.sizes {
        // Figure 8 fixes its own number of servers, which resizing has to undo.
        let mut demo = Demo::of(&raft.resize(&raft.scenario(3), size));
        assert!(demo.lesson.casting.has_screens());
        assert_eq!(demo.timeline.world().cast().of_role("server").count(), usize::from(size));
        demo.tap();
        demo.run("run 300ms");
        for n in 1..=size {
            demo.run(&format!("expect s{n}.last-entry = eggs; expect S{n}.commitIndex = 2"));
        }
    }
}

#[test]
fn items_never_run_out() {
    let mut demo = Demo::new("raft");
    (0..30).for_each(|_| demo.tap());
    demo.run("run 300ms");
    assert_eq!(demo.results(), ["ok"; 31]);
}

#[test]
fn a_fast_follower_starts_an_election() {
    for follower in ["S2", "S3", "S4", "S5"] {
        let mut demo = Demo::new("raft");
        demo.run(&format!("drift {follower} +1000000ppm; run 600ms; expect leader.term > 1"));
        assert_eq!(demo.broken(), "", "Raft assumes nothing about clocks");
    }
    Demo::new("raft").run("run 20s; expect leader.term = 1");
}

#[test]
fn a_fast_lock_service_makes_two_holders() {
    for wait in 0..8 {
        let mut demo = Demo::new("lease-lock");
        demo.run(&format!("run {wait}s; expect holds single-lock-holder"));
        let (cursor, start) = (demo.timeline.cursor(), demo.timeline.world().now());
        demo.run("drift Lock +1000000ppm; run until 2 holder");
        let seconds = demo.timeline.world().now().since(start).0 / demo.lesson.steps[0].per_second.unwrap().0;
        assert!(seconds < 8, "it took {seconds} s after a wait of {wait} s");
        assert_ne!(system_verdict(demo.timeline.world()).tone, Tone::Good);
        assert!(demo.broken().contains("the clocks run at the same rate"));
        demo.timeline.seek(cursor);
        assert_eq!(demo.broken(), "");
    }
}

#[test]
fn the_banner_warns_of_a_holder_that_has_outlived_its_lease() {
    let mut demo = Demo::new("lease-lock");
    demo.run("drift Lock +1000000ppm; run until 2 holder");
    demo.timeline.seek(demo.timeline.cursor() - 1);
    assert!(demo.banner().ends_with("lease has ended, but it doesn’t know"), "{}", demo.banner());
}

#[test]
fn the_votes_keep_the_winner_of_the_previous_term() {
    let mut demo = Demo::new("raft");
    demo.run(
        "partition S1 S2 S3 S4 | S5; fire S2 election; fire S5 election; run 50ms; fire S3 election; run 5ms",
    );
    let Some(Figure::Tally(tally)) = demo.timeline.world().figure(FigureKind::Tally) else {
        panic!("no tally")
    };
    assert_eq!((&*tally.rounds[0].label, &*tally.rounds[0].result), ("term 2", "elected"));
}

#[test]
fn the_client_follows_a_new_leader() {
    let mut demo = Demo::new("raft");
    demo.run("crash S1");
    assert_eq!(demo.banner(), "No leader, so writes must wait");
    demo.run("run until leader; run 20ms");
    assert!(demo.banner().contains("leads term 2"), "{}", demo.banner());
    demo.tap();
    demo.run("run 100ms");
    assert_eq!(demo.results(), ["ok", "ok"]);
}

#[test]
fn a_client_that_missed_the_election_finds_the_leader() {
    let mut demo = Demo::new("raft");
    demo.run("partition S1 C1 | S2 S3 S4 S5; crash S1; run 1s; heal all");
    for _ in 0..2 {
        demo.tap();
        demo.run("run 1100ms");
    }
    assert_eq!(demo.results(), ["ok", "unknown", "ok"]);
}

#[test]
fn an_isolated_leaders_entry_is_overwritten() {
    let mut demo = Demo::new("raft");
    demo.run("partition S1 | S2 S3 S4 S5; run until 2 leader; run 20ms; invoke C1 write at S1 list=cake");
    demo.tap();
    demo.run("run 100ms; expect s1.last-entry = cake");
    assert_eq!(demo.results(), ["ok", "open", "ok"]);
    demo.run("heal all; run 1s; expect s1.overwritten = cake; expect s1.last-entry = tea");
    assert_eq!(demo.results(), ["ok", "unknown", "ok"]);
}

#[test]
fn the_caption_ignores_heartbeats() {
    for wait in [0, 100, 5_000] {
        let mut demo = Demo::new("raft");
        demo.run(&format!("run {wait}ms"));
        assert_eq!(demo.caption(), "");
        demo.run("partition S1 | S2 S3 S4 S5");
        for _ in 0..20 {
            demo.run("run 20ms");
            assert!(!demo.caption().contains("to every follower"), "{}", demo.caption());
        }
    }
}

#[test]
fn the_caption_says_who_won_and_why() {
    let mut demo = Demo::new("raft");
    demo.run("crash S1; run until leader; run 500ms");
    let caption = demo.caption();
    let (winner, reason) = caption.split_once(" timed out first. ").expect(&caption);
    demo.run(&format!("expect {winner}.role = leader"));
    assert!(reason.contains("majority"), "{caption}");
}

#[test]
fn the_caption_tells_of_an_overwrite_once_whenever_the_network_heals() {
    for wait in (0..240).step_by(30) {
        let mut demo = Demo::new("raft");
        demo.run("partition S1 | S2 S3 S4 S5; run until 2 leader; run 20ms; invoke C1 write at S1 list=cake");
        demo.tap();
        demo.run(&format!("run {}ms; heal all; run 400ms; expect s1.overwritten = cake", 40 + wait));
        assert_eq!(
            demo.caption().matches("S1 deletes the conflicting entry").count(),
            1,
            "{}",
            demo.caption()
        );
    }
}

#[test]
fn figure_8_loses_a_committed_entry_only_without_its_rule() {
    let mut scenario = load("raft").scenario(3);
    let ending =
        "crash S1; restart S5; fire S5 election; fire S5 election; run 50ms; expect S5.role = leader";
    Demo::of(&scenario).run(&format!("{ending}; expect holds leader-completeness"));

    scenario.overrides.push(("commit-current-term".to_owned(), "off".to_owned()));
    let mut demo = Demo::of(&scenario);
    demo.run(ending);
    assert_eq!(demo.banner(), "“x=202” was committed, and then overwritten");
    assert!(demo.broken().contains("“Commit current term” is turned off"));
}

#[test]
fn the_banner_names_a_fault_that_no_lesson_causes() {
    for (protocol, faults, banner) in [
        ("lease-lock", "partition Lock | Storage A B", "Lock service can’t reach anyone"),
        ("optimistic-concurrency", "pause P1", "Bank has stopped"),
        ("clock-synchronization", "skew Server +5s; run 20s", "Laptop trusts a server that is off by 5 s"),
        ("chord", "expect N26.status = down", "Every node knows its successor"),
        ("raft", "crash S2", "S1 leads term 1, and can commit writes"),
    ] {
        let mut demo = Demo::new(protocol);
        demo.run(faults);
        assert_eq!(demo.banner(), banner);
    }
}

#[test]
fn gossips_curve_starts_over_with_each_update() {
    let mut demo = Demo::new("gossip");
    demo.run("run 8s");
    demo.tap();
    let Some(Figure::Curve(curve)) = demo.timeline.world().figure(FigureKind::Curve) else {
        panic!("no curve")
    };
    assert_eq!(curve.counts, [1]);
}

#[test]
fn only_the_faults_that_a_protocol_excludes_break_an_assumption() {
    let mut demo = Demo::new("paxos");
    demo.run("crash A1; restart A1; skew A2 +5s; partition A1 | A2 A3; pause A3");
    assert_eq!(demo.broken(), "");
    demo.run("crash A1; restart A1 with empty disk");
    assert_eq!(demo.broken(), "Broken assumption: A1 keeps what it has saved to disk.");

    let mut demo = Demo::new("snapshot");
    demo.run("tune loss to 20%");
    assert_eq!(demo.broken(), "Broken assumption: no message is lost.");
}

#[test]
fn a_server_that_starts_lying_counts_as_faulty() {
    let mut demo = Demo::new("pbft");
    demo.run("lie S1 two-faced");
    assert_eq!(demo.broken(), "");
    demo.run("lie S2 two-faced");
    assert!(demo.broken().contains("fewer than a third"));
}

#[test]
fn a_slower_network_is_a_delay_but_a_return_to_normal_is_not() {
    let (mut demo, node) = (Demo::new("lease-lock"), NodeId(0));
    demo.run("tune latency to constant 1ms");
    for action in [Action::DiskLatency(node, None), Action::Bandwidth(node, NodeId(2), None)] {
        demo.timeline.act(action).unwrap();
    }
    assert_eq!(demo.broken(), "");
    demo.run("tune latency to constant 5s");
    assert!(demo.broken().contains("delayed for long"));
}

#[test]
fn a_majority_that_is_back_up_breaks_no_assumption() {
    let majority = Assumption {
        breach: Breach::Fault(Hazard::MajorityDown),
        text: "down".to_owned(),
        guarantee: String::new(),
    };
    let sandbox = Sandbox { assumptions: vec![majority], ..load("paxos").clone() };
    let mut demo = Demo::new("paxos");
    demo.run("crash A1; crash A2");
    assert_eq!(broken_assumptions(&sandbox, &demo.timeline), ["down"]);
    demo.run("restart A1");
    assert!(broken_assumptions(&sandbox, &demo.timeline).is_empty());
}

#[test]
fn a_number_breaks_an_assumption_only_if_it_is_unsafe() {
    for (protocol, size, knobs, expected) in [
        ("quorum-register", 3, &[("r", "1")][..], Some("quorums overlap")),
        ("quorum-register", 3, &[("r", "1"), ("w", "3")], None),
        ("quorum-register", 4, &[], Some("quorums overlap")),
        ("quorum-register", 5, &[("w", "4")], None),
        ("pbft", 5, &[("quorum", "3")], Some("share an honest server")),
        ("pbft", 5, &[("quorum", "4")], None),
        ("pbft", 7, &[], None),
        ("pbft", 4, &[("traitors", "1")], None),
        ("pbft", 4, &[("traitors", "2")], Some("fewer than a third")),
        ("pbft", 6, &[("traitors", "2")], Some("fewer than a third")),
        ("pbft", 7, &[("traitors", "2")], None),
        ("oral-messages", 4, &[("traitors", "two-lieutenants")], Some("Traitors")),
        ("oral-messages", 3, &[], Some("at least 4 nodes")),
        ("remote-procedure-call", 2, &[("id-lifetime", "1s")], Some("ID lifetime")),
        ("raft", 5, &[("clients", "4")], None),
    ] {
        let mut scenario = load(protocol).resize(&load(protocol).scenario(0), size);
        scenario.overrides.extend(knobs.iter().map(|&(knob, value)| (knob.to_owned(), value.to_owned())));
        let broken = Demo::of(&scenario).broken();
        assert!(
            expected.map_or(broken.is_empty(), |it| broken.contains(it)),
            "{protocol} {knobs:?}: {broken}"
        );
    }
}
