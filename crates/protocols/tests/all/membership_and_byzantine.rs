//! Adding and removing nodes, and Byzantine behaviors, including the interventions that are rejected.

use faultline_model::{NodeId, ProtocolDisplay, Time};
use faultline_protocols::abd_register::AbdRegister;
use faultline_protocols::last_writer_wins::LastWriterWins;
use faultline_protocols::paxos::Paxos;
use faultline_protocols::raft::Raft;
use faultline_sim::{Action, AnyWorld, Disk, Scenario, Script, Status, Timeline, World, run_to};

fn world<P: ProtocolDisplay>(knobs: &[(&str, &str)]) -> World<P> {
    World::with(0, 1, &[&[("latency", "constant 50ms")], knobs].concat())
}

/// Asserts that `action` is rejected without side effects, and returns the error message.
fn rejection(world: &mut dyn AnyWorld, action: &Action) -> String {
    let before = (world.digest(), world.event_count());
    let error = world.apply(action).unwrap_err().to_string();
    assert_eq!((world.digest(), world.event_count()), before, "a rejected action must not change the world");
    error
}

#[test]
fn join_and_leave_script_replays_identically() {
    let script =
        Script::parse(include_str!("../../src/last_writer_wins/scripts/joins-and-leaves.txt")).unwrap();
    let run_script = || {
        let scenario = Scenario { protocol: "last-writer-wins".to_owned(), seed: 1, ..Scenario::default() };
        let mut timeline = Timeline::new(script.scenario(scenario), Box::new(world::<LastWriterWins>(&[])));
        script.run(&mut timeline).unwrap_or_else(|failure| panic!("{failure}"));
        timeline
    };
    let mut timeline = run_script();
    // Seeking, restoring from a link and replaying an exported script must all give the same digest.
    let end = (timeline.digest(), timeline.len());
    timeline.seek(3);
    timeline.seek(end.1);
    assert_eq!(timeline.digest(), end.0);
    let decoded = faultline_sim::link::decode(&faultline_sim::link::encode(&timeline.to_run())).unwrap();
    let restored = Timeline::restore(&decoded, Box::new(world::<LastWriterWins>(&[]))).unwrap();
    assert_eq!(restored.digest(), end.0);
    let exported = faultline_sim::export(&timeline);
    let mut replayed = Timeline::new(timeline.scenario().clone(), Box::new(world::<LastWriterWins>(&[])));
    exported.run(&mut replayed).unwrap();
    assert_eq!(replayed.digest(), end.0);
}

#[test]
fn rejects_actions_on_removed_node() {
    let mut world = world::<LastWriterWins>(&[]);
    world.apply(&Action::AddNode).unwrap();
    let (a, c) = (NodeId(0), NodeId(4));
    assert_eq!(world.cast().name(c), "C");
    let view = world.view();
    assert!(view.supports_membership_changes);
    assert_eq!(view.nodes.len(), 5);
    assert!(view.links.iter().any(|link| link.from.node == c && link.to.node == a));
    assert!(!view.links.iter().any(|link| link.from.node == c && &*link.to.name == "C1"));
    world.apply(&Action::Remove(a)).unwrap();
    assert_eq!(world.view().nodes[0].status, Status::Left);
    let expected = "A has left the cluster";
    for action in [
        Action::Remove(a),
        Action::Crash(a),
        Action::Restart(a, Disk::Kept),
        Action::Pause(a),
        Action::Skew(a, 5),
        Action::Cut(a, c),
        Action::Partition(vec![vec![a], vec![c]]),
    ] {
        assert_eq!(rejection(&mut world, &action), expected, "{action:?}");
    }
    assert!(!world.view().links.iter().any(|link| link.from.node == a || link.to.node == a));
    world.apply(&Action::Remove(c)).unwrap();
    assert_eq!(rejection(&mut world, &Action::Remove(NodeId(1))), "B is the last node of its kind");
}

#[test]
fn fixed_cluster_rejects_add_and_remove() {
    let mut world = world::<Raft>(&[]);
    assert!(!world.view().supports_membership_changes);
    assert_eq!(rejection(&mut world, &Action::AddNode), "Raft does not support adding nodes");
    assert_eq!(
        rejection(&mut world, &Action::Remove(NodeId(1))),
        "Raft does not support removing nodes; crash the node instead"
    );
}

#[test]
fn accepts_only_declared_byzantine_behaviors() {
    let mut paxos = world::<Paxos>(&[]);
    let acceptor = NodeId(0);
    let proposer = paxos.cast().find("P1").unwrap();
    let byzantine = |node, name: &str| Action::MakeByzantine(node, name.to_owned());
    assert_eq!(
        rejection(&mut paxos, &byzantine(proposer, "forget-promises")),
        "Single-decree Paxos defines no Byzantine behavior for P1"
    );
    assert_eq!(
        rejection(&mut paxos, &byzantine(acceptor, "steal")),
        "unknown Byzantine behavior for A1; expected one of: forget-promises, invent-vote, two-faced"
    );
    // Both actions are idempotent, so a playground's control needn't know the previous setting.
    paxos.apply(&Action::MakeHonest(acceptor)).unwrap();
    paxos.apply(&byzantine(acceptor, "invent-vote")).unwrap();
    paxos.apply(&byzantine(acceptor, "invent-vote")).unwrap();
    assert_eq!(paxos.view().nodes[0].active_behavior, Some("invent-vote"));
    paxos.apply(&Action::Invoke(proposer, "propose A".to_owned())).unwrap();
    let mut promises = vec![];
    for _ in 0..6 {
        let event = paxos.step().unwrap();
        if event.variant == "Promise" {
            promises.push((paxos.cast().name(event.peer.unwrap()).to_owned(), event.forged));
            if event.forged {
                let text = paxos.narrate(&event, None).text;
                assert!(text.starts_with("P1 receives a forged Promise from A1 (ballot 1)"), "{text}");
            }
        }
    }
    promises.sort();
    assert_eq!(promises[..2], [("A1".to_owned(), true), ("A2".to_owned(), false)]);
    let mut raft = world::<Raft>(&[]);
    assert!(rejection(&mut raft, &byzantine(NodeId(0), "lie")).contains("defines no Byzantine behavior"));
}

#[test]
fn byzantine_behavior_survives_restart_and_leaves_state_intact() {
    let mut abd = world::<AbdRegister>(&[]);
    let (faulty, reader) = (NodeId(0), abd.cast().find("R1").unwrap());
    abd.apply(&Action::MakeByzantine(faulty, "forged-value".to_owned())).unwrap();
    abd.apply(&Action::Crash(faulty)).unwrap();
    abd.apply(&Action::Restart(faulty, Disk::Kept)).unwrap();
    let state = format!("{:?}", abd.state(faulty));
    abd.apply(&Action::Invoke(reader, "read x".to_owned())).unwrap();
    while abd.view().in_flight.iter().all(|message| !message.forged) {
        abd.step().expect("a forged reply should be sent");
    }
    assert_eq!(format!("{:?}", abd.state(faulty)), state);
    let forged = abd.view().in_flight.into_iter().find(|message| message.forged).unwrap();
    assert_eq!((&*forged.from.name, forged.kind.as_str()), ("S1", "Reply"));
    let original = forged.msg_id;
    abd.apply(&Action::Duplicate(original)).unwrap();
    assert_eq!(
        abd.view().in_flight.iter().filter(|message| message.forged).count(),
        2,
        "the duplicate is forged too"
    );
}

#[test]
fn unreachable_byzantine_node_has_no_effect() {
    let run_history = |byzantine: bool| {
        let mut abd = world::<AbdRegister>(&[]);
        if byzantine {
            abd.apply(&Action::MakeByzantine(NodeId(2), "forged-value".to_owned())).unwrap();
        }
        let (writer, reader) = (abd.cast().find("W1").unwrap(), abd.cast().find("R1").unwrap());
        abd.apply(&Action::Cut(reader, NodeId(2))).unwrap();
        abd.apply(&Action::Invoke(writer, "write x=1".to_owned())).unwrap();
        abd.apply(&Action::Invoke(reader, "read x".to_owned())).unwrap();
        run_to(&mut abd, Time(999_999));
        format!("{:?}", abd.history().iter().map(|op| (&op.result, op.returned)).collect::<Vec<_>>())
    };
    assert_eq!(run_history(true), run_history(false));
}
