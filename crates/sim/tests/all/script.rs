//! Tests for script execution: command effects, failure messages, and exact replay of exported runs.

use crate::common;

use common::{any_action, environment, observable_state, setup, timeline, world};
use faultline_model::{Duration, Environment, Latency, NodeId, Probability, Time};
use faultline_sim::script::FailureReason;
use faultline_sim::{
    Action, ActionCounts, AnyWorld, Scenario, Script, ScriptRunner, Timeline, World, describe_action, export,
    link, perform,
};
use proptest::prelude::*;
use proptest::sample::Index;

/// Returns a `Toy` timeline with a lossless 5 ms network and a 3 ms disk.
fn steady_timeline(seed: u64) -> Timeline {
    let environment = Environment {
        latency: Latency::Constant(Duration::millis(5)),
        loss: Probability(0),
        duplication: Probability(0),
        ..environment()
    };
    let scenario = Scenario { protocol: "toy".to_owned(), nodes: 3, seed, ..Scenario::default() };
    Timeline::new(scenario, Box::new(World::new(setup(seed, environment))))
}

fn script(text: &str) -> Script {
    Script::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn play(text: &str) -> Timeline {
    let mut run = steady_timeline(7);
    script(text).run(&mut run).unwrap_or_else(|failure| panic!("{failure}"));
    run
}

fn failure_reason(text: &str) -> FailureReason {
    script(text).run(&mut steady_timeline(7)).expect_err(text).reason
}

/// A step of a random run. Messages and timers are chosen from those that exist, since random IDs would
/// almost never match.
#[derive(Clone, Debug)]
enum RandomStep {
    Any(Action),
    OnMessage(u8, Index),
    Fire(Index),
    /// Issues several requests together, which puts messages of the same kind in flight.
    Requests(u8),
}

impl RandomStep {
    fn actions(&self, world: &dyn AnyWorld) -> Vec<Action> {
        let view = world.view();
        match self {
            RandomStep::Any(action) => vec![action.clone()],
            RandomStep::Requests(count) => {
                (0..*count % 4).map(|n| Action::Invoke(NodeId(3), format!("add {n}"))).collect()
            }
            RandomStep::OnMessage(verb, index) if !view.in_flight.is_empty() => {
                let msg_id = view.in_flight[index.index(view.in_flight.len())].msg_id;
                vec![match verb % 4 {
                    0 => Action::Drop(msg_id),
                    1 => Action::Deliver(msg_id),
                    2 => Action::Duplicate(msg_id),
                    _ => Action::Delay(msg_id, Duration(u64::from(*verb) * 37)),
                }]
            }
            RandomStep::Fire(index) => {
                let nodes = view.nodes.iter();
                let timers: Vec<(NodeId, u32)> =
                    nodes.flat_map(|node| node.timers.iter().map(|t| (node.node, t.id))).collect();
                match timers.as_slice() {
                    [] => vec![],
                    timers => {
                        let (node, timer_id) = timers[index.index(timers.len())];
                        vec![Action::Fire(node, timer_id)]
                    }
                }
            }
            RandomStep::OnMessage(..) => vec![],
        }
    }
}

fn random_step() -> impl Strategy<Value = RandomStep> {
    prop_oneof![
        2 => any_action().prop_map(RandomStep::Any),
        3 => (any::<u8>(), any::<Index>()).prop_map(|(verb, index)| RandomStep::OnMessage(verb, index)),
        1 => any::<Index>().prop_map(RandomStep::Fire),
        2 => any::<u8>().prop_map(RandomStep::Requests),
    ]
}

/// Executes a random plan, also advancing the clock between events.
fn run_random(run: &mut Timeline, plan: &[(u8, u8, RandomStep)], tail: u32) {
    for (events, wait_fraction, random_step) in plan {
        for _ in 0..*events {
            run.step();
        }
        let now = run.world().now();
        if let Some(due) = run.next_due() {
            let wait = due.since(now).0 * u64::from(*wait_fraction % 5) / 4;
            run.wait(now + Duration(wait));
        }
        for action in random_step.actions(run.world()) {
            let _ = run.act(action);
        }
    }
    for _ in 0..tail {
        run.step();
    }
}

fn plan() -> impl Strategy<Value = Vec<(u8, u8, RandomStep)>> {
    prop::collection::vec((0u8..20, any::<u8>(), random_step()), 0..20)
}

proptest! {
    #[test]
    fn exported_script_replays_to_same_digest(seed: u64, plan in plan(), tail in 0u32..60, rewind in 0u32..80) {
        let mut run = timeline(seed);
        run_random(&mut run, &plan, tail);
        run.seek(run.len().saturating_sub(rewind));
        let before = observable_state(run.world());
        let exported = export(&run);
        prop_assert_eq!(observable_state(run.world()), before, "exporting must restore the cursor");

        let text = exported.to_string();
        let parsed = Script::parse(&text).unwrap();
        prop_assert_eq!(&parsed, &exported);
        let mut replayed = timeline(seed);
        parsed.run(&mut replayed).map_err(|failure| TestCaseError::fail(format!("{failure}\n{text}")))?;
        prop_assert_eq!(replayed.digest(), run.digest(), "{}", text);
        prop_assert_eq!(replayed.cursor(), run.cursor());
        let expected: Vec<_> = run.interventions().iter().filter(|i| i.after < run.cursor()).cloned().collect();
        prop_assert_eq!(replayed.interventions(), &expected[..]);
    }

    #[test]
    fn link_restores_to_same_digest(
        seed: u64,
        first in prop::collection::vec((0u8..40, any_action()), 0..8),
        plan in plan(),
        rewind in 0u32..80,
    ) {
        let mut run = timeline(seed);
        common::play(&mut run, &first, 0);
        run_random(&mut run, &plan, 30);
        run.seek(run.len().saturating_sub(rewind));
        let linked = link::decode(&link::encode(&run.to_run())).unwrap();
        prop_assert_eq!(&linked, &run.to_run());
        let restored = Timeline::restore(&linked, Box::new(world(seed))).unwrap();
        prop_assert_eq!(restored.digest(), run.digest());
        prop_assert_eq!(restored.to_run(), run.to_run());
    }

    #[test]
    fn script_line_is_equivalent_to_action(seed: u64, plan in plan(), request_count in 0u8..4, random_step in random_step()) {
        let (mut by_action, mut by_line) = (timeline(seed), timeline(seed));
        for run in [&mut by_action, &mut by_line] {
            run_random(run, &plan, 0);
            run_random(run, &[(0, 0, RandomStep::Requests(request_count))], 0);
        }
        for action in random_step.actions(by_line.world()) {
            let line = describe_action(&action, by_line.world());
            let acted = by_action.act(action.clone());
            let Some(line) = line else {
                prop_assert!(acted.is_err(), "{action:?} is valid but has no script line");
                continue;
            };
            let performed = perform(&mut by_line, &line);
            prop_assert_eq!(performed.is_ok(), acted.is_ok(), "{}: {:?}", line, performed);
            prop_assert_eq!(observable_state(by_line.world()), observable_state(by_action.world()), "{}", line);
            prop_assert_eq!(by_line.interventions(), by_action.interventions());
        }
    }
}

#[test]
fn advances_by_time_or_event_count() {
    let run = play("run 100ms");
    assert_eq!(run.world().now(), Time(100_000));
    let events = run.cursor();
    assert_eq!(play("run 40ms\nrun 60ms").digest(), run.digest());
    assert_eq!(play(&format!("run {events} events")).digest(), run.digest());
    assert_eq!(play("run 40ms\nat 100ms expect time >= 100ms").digest(), run.digest());
    assert_eq!(play(&format!("after event {events} expect time < 100ms")).digest(), run.digest());
    // An event due at exactly that time runs before the command.
    let due = steady_timeline(7).next_due().unwrap();
    assert_eq!(play(&format!("at {due} crash S1")).cursor(), 2);
    // With `after event`, `at` only advances the clock.
    let run = play(&format!("after event 0 at {due} crash S1"));
    assert_eq!((run.cursor(), run.world().now()), (1, due));
}

#[test]
fn run_until_and_expect_evaluate_conditions() {
    let run = play(
        "\
run until S1.beats >= 3
expect S1.beats = 3
expect S1.role = beater
expect not S1.status = down
expect 5 beater
crash S2
expect 4 beater
expect S2.status = down
expect in flight
invoke C1 add 5
expect C1.operation = open
expect in flight C1->S1 add
expect not quiet
run until C1.operation != open
expect S1.beats >= 8
",
    );
    assert!(run.cursor() > 10);
    // A condition that already holds runs no events.
    assert_eq!(play("run until S1.beats = 0").cursor(), 0);
}

#[test]
fn caught_message_waits_where_it_is_until_it_is_delivered() {
    let caught = "invoke C1 add 100\nrun 2ms\ncatch C1->S1 Add\nrun 50ms\nexpect S1.beats < 100";
    let view = play(caught).world().view();
    assert_eq!(view.in_flight.iter().filter_map(|message| message.caught).collect::<Vec<_>>(), [40]);
    play(&format!("{caught}\ndeliver C1->S1 Add\nexpect S1.beats >= 100"));
}

#[test]
fn only_a_live_knob_can_be_tuned() {
    let mut run = steady_timeline(7);
    let error = run.act(Action::Tune("retries".to_owned(), "3".to_owned())).unwrap_err();
    assert!(error.0.contains("`retries`") && run.is_empty(), "{error:?}");
}

#[test]
fn commands_have_expected_effects() {
    let run = play("invoke C1 add 1 # sends a request");
    assert_eq!(run.world().view().in_flight.len(), 1);
    let run = play("invoke C1 add 1\nduplicate C1->S1\nexpect in flight C1->S1 Add\ndrop C1->S1 Add #2");
    assert_eq!(run.world().view().in_flight.len(), 1);
    let run = play("invoke C1 add 1\ndelay C1->S1 by 20ms");
    assert_eq!(run.world().view().in_flight[0].due, Time(25_000));
    let run = play(
        "invoke C1 add 1\ndeliver C1->S1 Add\nexpect S1.beats = 1\nexpect S1.saved = 0\nsync S1\nexpect S1.saved = 1",
    );
    assert_eq!(run.world().now(), Time::ZERO);
    play("fire S1 pulse\nexpect in flight Beat");
    play("crash S1\nrestart S1 with empty disk\nexpect S1.status = up");
    play("pause S1\nexpect S1.status = paused\nrun 200ms\nexpect S1.beats = 0\nresume S1\ntake S1");
    let links = |text: &str| {
        let view = play(text).world().view();
        let cut = view.links.iter().filter(|link| link.cut);
        cut.map(|link| format!("{}{}", link.from.name, link.to.name)).collect::<Vec<_>>()
    };
    assert_eq!(links("cut S1->S2"), ["S1S2"]);
    assert_eq!(links("cut S1<->S2"), ["S1S2", "S2S1"]);
    assert_eq!(links("cut S1->S2\ncut S1<->S2\nheal S2->S1"), ["S1S2"]);
    assert_eq!(links("partition S1 | S2 S3\nheal S1<->S3"), ["S1S2", "S2S1"]);
    assert_eq!(links("partition S1 | S2 S3\nheal all"), [""; 0]);
    let run = play(
        "lose S1<->S2 10%\nlatency S3->S1 uniform 1ms 2ms\nlatency S3->S2 exponential 1ms\nlatency S3->S2 default",
    );
    let texts: Vec<String> = run
        .world()
        .view()
        .links
        .iter()
        .filter_map(|link| {
            let setting = link.loss.clone().or_else(|| link.latency.clone())?;
            Some(format!("{}{} {setting}", link.from.name, link.to.name))
        })
        .collect();
    assert_eq!(texts, ["S1S2 10%", "S2S1 10%", "S3S1 uniform 1ms 2ms"]);
    let node = play("skew S2 -3s\ndrift S2 +200ppm\nslow S2 150%").world().view().nodes[1].clone();
    assert_eq!((node.offset, node.drift, node.slowdown_percent), (-3_000_000, 200, 150));
}

#[test]
fn duplicates_arrive_in_creation_order() {
    let mut run = play(&format!("invoke C1 add 1\n{}", "duplicate C1->S1 #1\n".repeat(9)));
    let mut arrived = vec![];
    while arrived.len() < 10 {
        let event = run.step().unwrap();
        arrived.extend(event.msg_id.filter(|_| event.peer == Some(NodeId(3))));
    }
    assert!(arrived.is_sorted(), "{arrived:?}");
}

#[test]
fn failures_report_line_and_actual_state() {
    let failure = script("# toy\n\nrun 10ms\nexpect S1.beats = 99").run(&mut steady_timeline(7)).unwrap_err();
    assert_eq!(failure.line, 4);
    assert_eq!(
        failure.to_string(),
        "line 4: `expect S1.beats = 99`: expected: S1’s beats is 99; found: S1’s beats is 0"
    );
    let text = |script: &str| failure_reason(script).to_string();
    assert_eq!(
        text("expect S1.beets = 1"),
        "expected: S1’s beets is 1; found: S1: no field `beets` (available: beats, saved, answers, waiting)"
    );
    assert_eq!(text("crash S9"), "unknown node `S9`; expected one of: S1, S2, S3, C1, C2");
    assert_eq!(text("expect S9.beats = 0"), "unknown node `S9`; expected one of: S1, S2, S3, C1, C2");
    assert_eq!(text("drop S1->S2"), "no matching message is in flight (in flight: none)");
    assert_eq!(
        text("invoke C1 add 1\ndrop C1->S1 Beat"),
        "no matching message is in flight (in flight: C1->S1 Add)"
    );
    assert_eq!(
        text("invoke C1 add 1\ninvoke C1 add 2\ndrop C1->S1"),
        "2 messages match: #1 C1->S1 Add, #2 C1->S1 Add; specify an ordinal such as #1"
    );
    assert!(text("invoke C1 add 1\ninvoke C1 add 2\ndrop C1->S1 #3").starts_with("#3 is out of range"));
    assert_eq!(text("fire S1 election"), "S1 has no matching timer (pending: pulse)");
    assert_eq!(text("restart S1"), "S1 is not down");
    assert_eq!(
        text("invoke C1 multiply 3"),
        "`multiply 3` is not a valid operation: expected `add 1` or `restart`"
    );
    assert!(matches!(failure_reason("run 50ms\nat 40ms crash S1"), FailureReason::InThePast { .. }));
    assert!(matches!(
        failure_reason("run 10 events\nafter event 9 crash S1"),
        FailureReason::InThePast { .. }
    ));
    assert!(matches!(
        failure_reason("after event 0 at 1s crash S1"),
        FailureReason::EventDueFirst { event: 1, .. }
    ));
    assert!(matches!(failure_reason("seed 8"), FailureReason::HeaderMismatch { .. }));
    assert!(matches!(failure_reason("protocol raft"), FailureReason::HeaderMismatch { .. }));
    assert!(matches!(failure_reason("set loss = 3%"), FailureReason::HeaderMismatch { .. }));
    assert_eq!(failure_reason("nodes 4").to_string(), "the header doesn't match this run, which has 3 nodes");
    let crash_all = "crash S1\ncrash S2\ncrash S3\n";
    assert!(matches!(
        failure_reason(&format!("{crash_all}run 1 event")),
        FailureReason::Quiescent { events: 3, .. }
    ));
    assert!(matches!(
        failure_reason(&format!("{crash_all}run until S1.beats = 1")),
        FailureReason::Quiescent { events: 3, .. }
    ));
    assert_eq!(play(&format!("invoke C1 add 1\n{crash_all}run 50 events\nexpect quiet")).cursor(), 5);
    // Time can still advance when no events are pending.
    assert_eq!(play(&format!("{crash_all}run 10s")).world().now(), Time(10_000_000));
}

#[test]
fn run_until_times_out() {
    match failure_reason("run until S1.beats = -1") {
        FailureReason::TimedOut { time, events, found } => {
            assert!(time >= Duration::secs(3_600) || events >= 200_000, "{time} {events}");
            assert!(found.starts_with("S1’s beats is"), "{found}");
        }
        other => panic!("{other}"),
    }
}

#[test]
fn player_steps_through_lines() {
    let script = script("# start\nrun 3 events\n\ncrash S9\nexpect not quiet # soon\n");
    let mut runner = ScriptRunner::new(&script);
    let mut run = steady_timeline(7);
    assert_eq!(runner.next_line(), Some(2));
    let played = runner.step(&mut run).unwrap().unwrap();
    assert_eq!((played.line, played.events), (2, 0..3));
    assert_eq!(runner.step(&mut run).unwrap().unwrap_err().line, 4);
    assert_eq!(runner.next_line(), Some(5));
    assert!(runner.step(&mut run).is_some());
    assert_eq!(runner.next_line(), None);
    assert!(runner.step(&mut run).is_none());
}

#[test]
fn perform_executes_at_cursor() {
    let mut run = steady_timeline(7);
    script("run 20 events").run(&mut run).unwrap();
    run.seek(10);
    let played = perform(&mut run, "partition S1 | S2 S3").unwrap();
    assert_eq!(played.events, 10..11);
    assert_eq!(run.branches().len(), 2, "acting in the past starts a branch");
    for bad in ["", "# nothing", "seed 7", "crash S1\ncrash S2", "crash"] {
        assert!(perform(&mut run, bad).is_err(), "{bad}");
    }
    assert_eq!(perform(&mut run, "restart S1").unwrap_err().to_string(), "S1 is not down");
    assert_eq!(run.cursor(), 11);
}

#[test]
fn action_counts_stop_at_cursor() {
    let mut run = play(
        "invoke C1 add 1\ndrop C1->S1\ncrash S2\nrestart S2\ncrash S2\nrestart S2 with empty disk\nrun 1 event",
    );
    let counts = ActionCounts::at_cursor(&run);
    assert_eq!((counts.count("crash"), counts.count("drop"), counts.count("invoke")), (2, 1, 1));
    assert_eq!(counts.faults(), 4, "a drop, two crashes and a lost disk");
    run.seek(3);
    assert_eq!(
        (ActionCounts::at_cursor(&run).count("crash"), ActionCounts::at_cursor(&run).faults()),
        (1, 2)
    );
}
