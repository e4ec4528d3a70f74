use faultline_model::{Duration, MsgId, NodeId};
use proptest::prelude::*;

use super::*;
use crate::Disk;

/// Generates any action that a script can express, with arbitrary IDs.
fn action() -> impl Strategy<Value = Action> {
    let node = |name: &String| Ok::<_, Infallible>(NodeId(name.len() as u16));
    let number = |ordinal: Option<u32>| ordinal.unwrap_or(1);
    crate::script::any_act().prop_map(move |act| {
        let Ok(action) = act.map_ids(
            &node,
            &|from, to| Ok((node(from)?, node(&to.name)?)),
            &|message| Ok(MsgId(number(message.ordinal))),
            &|_, timer| Ok(number(timer.ordinal)),
        );
        action
    })
}

prop_compose! {
    fn run()(
        protocol in "[a-z-]{1,20}",
        lesson in prop::option::of("[a-z-]{1,20}"),
        nodes in 0..=Run::MAX_NODES,
        seed in any::<u64>(),
        overrides in prop::collection::vec(("[a-z-]{1,12}", "[ -~]{0,12}"), 0..4),
        steps in prop::collection::vec((0u32..50, 0u64..500_000, action()), 0..60),
        trailing_events in 1u32..100,
        rewind in 0u32..50,
        planned in prop::collection::vec((0u64..10_000_000, "[a-z]{1,8}"), 0..5),
    ) -> Run {
        let (mut after, mut at) = (0, 0);
        let interventions: Vec<Intervention> = steps.into_iter().map(|(events, micros, action)| {
            at += micros;
            let intervention = Intervention { after: after + events, at: Time(at), action };
            after += events + 1;
            intervention
        }).collect();
        let length = after + trailing_events;
        let mut plan: Vec<PlanLine> = planned.into_iter().map(|(delay, name)| {
            PlanLine { at: Time(at + delay), act: format!("crash {name}"), performed_after: None }
        }).collect();
        plan.sort_by_key(|line| line.at);
        // Completed plan entries must correspond to interventions.
        plan.splice(0..0, interventions.iter().take(3).map(|intervention: &Intervention| {
            let performed_after = Some(intervention.after);
            PlanLine { at: intervention.at, act: "heal all".to_owned(), performed_after }
        }));
        let scenario = Scenario { protocol, lesson, nodes, seed, overrides };
        Run { version: Run::VERSION, scenario, interventions, cursor: length.saturating_sub(rewind), length, plan, digest: None }
    }
}

proptest! {
    #[test]
    fn link_round_trips(run in run(), digest in any::<Option<u64>>()) {
        let run = Run { digest, ..run };
        prop_assert_eq!(run.validate(), Ok(()));
        prop_assert_eq!(decode(&encode(&run)), Ok(run));
    }

    #[test]
    fn json_round_trips(run in run()) {
        let json = serde_json::to_string(&run).unwrap();
        prop_assert_eq!(serde_json::from_str::<Run>(&json).unwrap(), run);
    }

    #[test]
    fn rejects_arbitrary_text(text in "\\PC{0,200}") {
        prop_assert!(decode(&text).is_err());
    }

    #[test]
    fn random_body_never_yields_invalid_run(body in prop::collection::vec(any::<u8>(), 0..400)) {
        if let Ok(run) = decode_body(&body) {
            prop_assert_eq!(run.validate(), Ok(()));
        }
    }

    #[test]
    fn random_record_never_yields_invalid_run(payload in prop::collection::vec(any::<u8>(), 0..200)) {
        let body = miniz_oxide::deflate::compress_to_vec(&payload, 1);
        if let Ok(run) = decode_body(&body) {
            prop_assert_eq!(run.validate(), Ok(()));
        }
    }

    // Bypasses the checksum, which would reject nearly all of these, to exercise the decoder itself.
    #[test]
    fn mutated_record_never_yields_invalid_run(run in run(), index in any::<prop::sample::Index>(), byte in any::<u8>()) {
        let bytes = URL_SAFE_NO_PAD.decode(encode(&run)).unwrap();
        let mut payload = inflate(&bytes[HEADER_BYTES..]).unwrap();
        let i = index.index(payload.len());
        payload[i] = byte;
        let body = miniz_oxide::deflate::compress_to_vec(&payload, 1);
        if let Ok(run) = decode_body(&body) {
            prop_assert_eq!(run.validate(), Ok(()));
        }
        let mut body = bytes[HEADER_BYTES..].to_vec();
        let i = index.index(body.len());
        body[i] = byte;
        if let Ok(run) = decode_body(&body) {
            prop_assert_eq!(run.validate(), Ok(()));
        }
    }

    #[test]
    fn rejects_truncated_link(run in run(), index in any::<prop::sample::Index>()) {
        let text = encode(&run);
        let cut = &text[..index.index(text.len())];
        prop_assert!(matches!(decode(cut), Err(LinkError::Damaged(_) | LinkError::Empty)), "{cut}");
    }
}

/// Builds a Raft run with 40 typical interventions, made in groups of `group_size` per pause.
fn forty_actions_in_groups(group_size: u32) -> Run {
    let mut interventions = vec![];
    let (mut after, mut at) = (0u32, 0u64);
    for i in 0..40u32 {
        after += 1;
        if i % group_size == 0 {
            after += 6 + i * 13 % 11;
            at += 310_337 + u64::from(i * 7_919 % 1_000) * 1_000;
        }
        let (from, to) = (NodeId((i % 5) as u16), NodeId(((i + 2) % 5) as u16));
        let action = match i % 8 {
            0 | 3 => Action::Drop(MsgId(after * 2 + i % 3)),
            1 => Action::Crash(from),
            2 => Action::Restart(NodeId(((i - 1) % 5) as u16), Disk::Kept),
            4 => Action::Cut(from, to),
            5 => Action::Invoke(NodeId(5), format!("write x={i}")),
            6 => Action::Delay(MsgId(after * 2), Duration::millis(20)),
            _ => Action::Heal(NodeId(((i - 3) % 5) as u16), NodeId(((i - 1) % 5) as u16)),
        };
        interventions.push(Intervention { after, at: Time(at), action });
    }
    let scenario = Scenario {
        protocol: "raft".to_owned(),
        lesson: Some("raft-elections".to_owned()),
        nodes: 5,
        seed: 42,
        overrides: vec![("pre-vote".to_owned(), "on".to_owned())],
    };
    Run {
        version: Run::VERSION,
        scenario,
        interventions,
        cursor: after + 20,
        length: after + 31,
        plan: vec![],
        digest: None,
    }
}

fn forty_actions() -> Run {
    forty_actions_in_groups(1)
}

#[test]
fn forty_actions_fit_in_short_url() {
    // During playback each action has its own timestamp. Actions made while paused share one.
    for (group_size, max_len) in [(1, 430), (3, 350)] {
        let run = forty_actions_in_groups(group_size);
        let text = encode(&run);
        println!("{group_size} at a time: {} characters", text.len());
        assert_eq!(decode(&text), Ok(run));
        assert!(text.len() <= max_len, "{} characters", text.len());
    }
}

#[test]
fn reports_specific_errors() {
    let text = encode(&forty_actions());
    assert_eq!(decode(""), Err(LinkError::Empty));
    assert_eq!(decode(&"A".repeat(MAX_LINK_BYTES + 1)), Err(LinkError::TooLong(MAX_LINK_BYTES + 1)));
    assert_eq!(decode("abc%20"), Err(LinkError::InvalidCharacter { character: '%', position: 4 }));
    let newer = URL_SAFE_NO_PAD.encode([9, 0, 0, 0, 0]);
    assert_eq!(decode(&newer), Err(LinkError::Newer));
    let mut changed = text.clone().into_bytes();
    changed[100] = if changed[100] == b'A' { b'B' } else { b'A' };
    let error = decode(std::str::from_utf8(&changed).unwrap()).unwrap_err().to_string();
    assert!(error.starts_with("this link is damaged: its checksum"), "{error}");
    assert!(matches!(decode(&text[..text.len() - 2]), Err(LinkError::Damaged(_))));
}

fn with_header(body: &[u8]) -> String {
    let mut bytes = vec![ENCODING_VERSION];
    bytes.extend(checksum(body));
    bytes.extend(body);
    URL_SAFE_NO_PAD.encode(bytes)
}

#[test]
fn rejects_trailing_data() {
    let run = forty_actions();
    let bytes = URL_SAFE_NO_PAD.decode(encode(&run)).unwrap();
    let mut body = bytes[HEADER_BYTES..].to_vec();
    body.push(0);
    assert_eq!(decode(&with_header(&body)), Err(LinkError::Damaged("it has trailing data")));
    let mut payload = inflate(&bytes[HEADER_BYTES..]).unwrap();
    payload.push(0);
    let body = miniz_oxide::deflate::compress_to_vec(&payload, 6);
    assert_eq!(decode(&with_header(&body)), Err(LinkError::Damaged("it has trailing data")));
}

#[test]
fn rejects_decompression_bomb() {
    let body = miniz_oxide::deflate::compress_to_vec(&vec![0; 40 << 20], 9);
    assert!(body.len() < 48 * 1024, "{}", body.len());
    assert_eq!(
        decode(&with_header(&body)),
        Err(LinkError::Damaged("its decompressed size exceeds the limit"))
    );
}

#[test]
fn rejects_invalid_runs() {
    let error_after = |change: &dyn Fn(&mut Run)| {
        let mut run = forty_actions();
        change(&mut run);
        let error = run.validate().expect_err("the run should be invalid");
        assert!(decode(&encode(&run)).is_err());
        error.to_string()
    };
    assert!(error_after(&|run| run.version = 2).contains("newer"));
    assert!(error_after(&|run| run.scenario.nodes = 1_025).contains("the limit is 1024"));
    assert!(error_after(&|run| run.cursor = run.length + 1).contains("the cursor"));
    assert!(error_after(&|run| run.length = 3).contains("the cursor"));
    assert!(error_after(&|run| run.interventions[7].at = Time(0)).contains("intervention 8 is out of order"));
    assert!(
        error_after(&|run| run.interventions[8].after = run.interventions[7].after)
            .contains("intervention 9")
    );
    assert!(
        error_after(&|run| run.interventions[0].action = Action::Skew(NodeId(0), i64::MIN))
            .contains("ten years")
    );
    assert!(error_after(&|run| run.scenario.protocol = "x".repeat(1_001)).contains("the limit is 1000"));
    let long_value = ("source".to_owned(), "x".repeat(Run::MAX_VALUE_BYTES + 1));
    assert!(
        error_after(&|run| run.scenario.overrides = vec![long_value.clone()]).contains("the limit is 32768")
    );
    let mut empty = forty_actions();
    empty.interventions = vec![];
    assert_eq!(empty.validate(), Ok(()));
}

#[test]
fn distinguishes_newer_runs_from_damaged_links() {
    let run = Run { version: 2, ..forty_actions() };
    assert_eq!(decode(&encode(&run)), Err(LinkError::Run(RunError::Newer { found: 2 })));
}
