//! Recordings of `faultline test`. The fixture is the output of a test in `crates/maelstrom`.

use faultline_model::NodeId;
use faultline_sim::{Action, Causality, EventKind, Loss, Timeline};
use faultline_trace::{Format, LogFile, LogParser, Pattern, TestRun};
use proptest::prelude::*;
use serde_json::{Value, json};

const RECORDING: &str = include_str!("../fixtures/recording.log");

fn open(text: &str) -> Option<(TestRun, Timeline)> {
    assert_eq!(Format::detect(text), Format::Log);
    let file = LogFile::parse(text).unwrap();
    let log = LogParser::new(&file.executions[0], Pattern::new(&file.pattern).unwrap()).finish().unwrap();
    TestRun::from_log(&log)
}

/// Returns the fixture after `edit` has changed each event's tags. It also gets the event's 0-based index.
fn edited(mut edit: impl FnMut(usize, &mut Value)) -> String {
    let (preamble, events) = RECORDING.split_at(RECORDING.find("(runner)").unwrap());
    let lines = events.lines().enumerate().map(|(index, line)| {
        let (event, tags) = line.split_once('\t').unwrap();
        let mut tags = serde_json::from_str(tags).unwrap();
        edit(index, &mut tags);
        format!("{event}\t{tags}\n")
    });
    preamble.to_owned() + &lines.collect::<String>()
}

#[test]
fn opens_at_the_violation() {
    let (run, timeline) = open(RECORDING).unwrap();
    assert_eq!((run.passed, run.headline.as_str(), run.violation), (Some(false), "not linearizable", 1));
    let events: Vec<&[u32]> = run.operations.iter().map(|operation| &operation.events[..]).collect();
    assert_eq!(events, [[82, 83, 84, 85], [90, 91, 92, 93]]);
    let narration = timeline.narrate(timeline.cursor()).unwrap();
    assert!(narration.text.starts_with("c2: receives read_ok from n1"), "{narration:?}");
    assert_eq!((narration.headline.as_str(), narration.source.as_str()), ("read_ok value=1", "0.223 s"));
    assert_eq!(timeline.world().cast().len(), 7, "the runner has no lane");
}

#[test]
fn without_operations_a_pass_opens_at_the_start_and_a_failure_at_the_end() {
    for (passed, cursor) in [(true, 0), (false, 96)] {
        let text = edited(|_, tags| (tags["passed"], tags["operations"]) = (passed.into(), Value::Null));
        assert_eq!(open(&text).unwrap().1.cursor(), cursor);
    }
}

#[test]
fn shows_faults_and_lost_messages() {
    use EventKind::*;
    let (_, timeline) = open(RECORDING).unwrap();
    let name = |node: NodeId| timeline.world().cast().name(node);
    let faults = timeline.events().iter().filter(|event| !matches!(event.kind, Fired | Delivered | Skipped));
    let faults: Vec<_> = faults
        .map(|event| {
            (event.kind, event.peer.or(event.kind.is_at_node().then_some(event.node)).map_or("", name))
        })
        .collect();
    let expected = [
        (Paused, "n1"),
        (Resumed, "n1"),
        (Partitioned, ""),
        (Killed, "n2"),
        (Lost(Loss::Cut), "n1"),
        (Lost(Loss::Down), "n2"),
        (Restarted, "n2"),
        (HealedAll, ""),
    ];
    assert_eq!(faults, expected);
    let groups = vec![vec![NodeId(2), NodeId(4)], vec![NodeId(3)]];
    assert_eq!(timeline.action_at(80), Some(&Action::Partition(groups)));
}

#[test]
fn an_overtaken_message_keeps_its_arrow() {
    let (_, timeline) = open(RECORDING).unwrap();
    let arrival = |number| timeline.event(number).map(|event| (event.kind, event.variant, event.cause));
    assert_eq!(arrival(77), Some((EventKind::Delivered, "cas", 76)));
    assert_eq!(arrival(78), Some((EventKind::Delivered, "read", 75)));
}

#[test]
fn only_a_log_with_lanes_is_a_recording() {
    assert!(open(&edited(|_, tags| tags["lanes"] = json!([]))).is_none());
    assert!(open(&RECORDING.replace("is killed", ":invoke :type :ok")).is_some(), "not taken for a history");
}

#[test]
fn expensive_tags_are_limited() {
    let text = edited(|index, tags| {
        tags["label"] = format!("{index}{}", "x".repeat(500)).into();
        if tags["groups"].is_array() {
            tags["groups"] = json!(vec![["n0"]; 2_000]);
        }
    });
    let (_, timeline) = open(&text).unwrap();
    assert_eq!((timeline.event(80).unwrap().kind, timeline.action_at(80)), (EventKind::Partitioned, None));
    assert!(timeline.events().iter().all(|event| event.variant.len() < 60));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn nonsense_tags_give_a_consistent_timeline(edits in prop::collection::vec((0..96usize, 0..12usize, 0..12usize), 200)) {
        let keys = [
            "at", "send", "receive", "lose", "to", "label", "fault", "groups", "operation", "operations", "violation",
            "explanation",
        ];
        let values = json!([null, 0, 1, 40, u64::MAX, -1, "", "n1", "kill", "partition", [["n0", "?"], 3], ["a", {}]]);
        let text = edited(|index, tags| {
            for (_, key, value) in edits.iter().filter(|edit| edit.0 == index) {
                tags[keys[*key]] = values[value].clone();
            }
        });
        let (run, mut timeline) = open(&text).unwrap();
        prop_assert_eq!(Causality::new(timeline.events()).len(), 96);
        prop_assert!(run.operations.is_empty() || run.violation < run.operations.len());
        for number in (1..=96).rev() {
            timeline.seek(number);
            let event = timeline.event(number).unwrap();
            prop_assert!(event.cause < number && event.node.max(event.peer.unwrap_or(event.node)).index() < 7);
            prop_assert!(timeline.event(number - 1).is_none_or(|previous| previous.at < event.at));
        }
    }
}
