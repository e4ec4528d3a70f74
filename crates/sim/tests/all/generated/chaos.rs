//! Tests for chaos: it stays within its budget, is deterministic, and repairs every fault that it injects.

use std::collections::{BTreeMap, BTreeSet};

use crate::common::{timeline, world};
use faultline_model::{Duration, Time};
use faultline_sim::{Chaos, PlanState, Script, Status, Verb, perform};
use proptest::prelude::*;

prop_compose! {
    fn any_chaos()(
        seed in any::<u64>(),
        rate in 1_000u32..600_000,
        kinds in prop::sample::subsequence(Chaos::KINDS.to_vec(), 1..=7),
        max_down in 0u16..3,
        within in 1_000u64..10_000_000,
        from in 0u64..1_000_000,
        duration_micros in 1_000_000u64..60_000_000,
    ) -> Chaos {
        Chaos { seed, rate, kinds, max_down, max_duration: Duration(within), from: Time(from), until: Time(from + duration_micros) }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn never_exceeds_budget(chaos in any_chaos()) {
        let faults = chaos.faults(&world(1));
        let mut active: BTreeMap<String, Time> = BTreeMap::new();
        let (mut down, mut partitions) = (BTreeSet::new(), 0);
        for (at, act) in &faults {
            prop_assert!((chaos.from..=chaos.until).contains(at), "{act} at {at}");
            let line = act.to_string();
            let words: Vec<&str> = line.split(' ').collect();
            let (is_repair, fault) = match (words[0], words.get(1).copied().unwrap_or("")) {
                ("crash" | "pause", node) => (false, format!("down {node}")),
                ("restart" | "resume", node) => (true, format!("down {node}")),
                ("partition", _) => (false, "split".to_owned()),
                ("heal", "all") => (true, "split".to_owned()),
                ("cut", _) => (false, "split".to_owned()),
                ("heal", _) => (true, "split".to_owned()),
                ("latency", link) => (line.ends_with("default"), format!("latency {link}")),
                ("slow", node) => (line.ends_with(" 100%"), format!("slow {node}")),
                ("skew", node) => (line.ends_with(" +0s"), format!("skew {node}")),
                other => panic!("unexpected chaos fault {other:?}"),
            };
            if is_repair {
                let started = active.remove(&fault);
                prop_assert!(started.is_some_and(|started| *at <= started + chaos.max_duration), "{line} at {at}: {started:?}");
            } else {
                prop_assert_eq!(active.insert(fault.clone(), *at), None, "{} is already active", fault);
            }
            if let Some(node) = fault.strip_prefix("down ") {
                if is_repair { down.remove(node); } else { down.insert(node.to_owned()); }
                prop_assert!(down.len() <= usize::from(chaos.max_down), "{down:?} at {at}");
            }
            if fault == "split" {
                partitions += if is_repair { -1 } else { 1 };
                prop_assert!((0..=1).contains(&partitions));
            }
        }
        prop_assert!(active.is_empty(), "never healed: {active:?}");
    }

    #[test]
    fn faults_depend_only_on_chaos_seed(chaos in any_chaos(), other in any::<u64>()) {
        prop_assert_eq!(chaos.faults(&world(1)), chaos.faults(&world(2)), "the run's seed must not matter");
        let reseeded = Chaos { seed: other, ..chaos.clone() };
        if chaos.faults(&world(1)).len() > 4 && other != chaos.seed {
            prop_assert_ne!(chaos.faults(&world(1)), reseeded.faults(&world(1)));
        }
    }

    #[test]
    fn all_faults_apply_and_heal(chaos in any_chaos(), seed in 0u64..100) {
        let chaos = Chaos { until: chaos.until.min(chaos.from + Duration::secs(8)), ..chaos };
        let mut run = timeline(seed);
        run.plan_chaos(&chaos).unwrap();
        prop_assert!(run.run_to(chaos.until, 200_000));
        let incomplete: Vec<_> = run.plan_views().into_iter().filter(|view| view.state != PlanState::Done).collect();
        prop_assert_eq!(incomplete, vec![]);
        let view = run.world().view();
        for node in &view.nodes {
            prop_assert!(matches!(node.status, Status::Up | Status::Busy), "{} is {:?}", node.id, node.status);
            prop_assert_eq!((node.slowdown_percent, node.offset), (100, 0));
        }
        prop_assert!(view.links.iter().all(|link| !link.cut && link.latency.is_none()));
    }

    #[test]
    fn chaos_command_round_trips(chaos in any_chaos()) {
        let mut run = timeline(1);
        perform(&mut run, &format!("chaos {chaos}")).unwrap();
        let lines: Vec<(Time, String)> = run.plan_views().into_iter().map(|view| (view.at, view.text)).collect();
        let expected = chaos.faults(&world(1)).into_iter().map(|(at, act)| (at, act.to_string()));
        prop_assert_eq!(lines, expected.collect::<Vec<_>>());
    }
}

#[test]
fn fault_count_matches_rate() {
    let chaos = Chaos {
        rate: 60_000,
        kinds: vec![Verb::Skew],
        max_duration: Duration::millis(1),
        until: Time(300_000_000),
        ..Chaos::with_defaults(5, Time::ZERO)
    };
    // One fault per second for 300 s. Allow four standard deviations of a Poisson count.
    let faults = chaos.faults(&world(1)).len() / 2;
    assert!((230..=370).contains(&faults), "{faults}");
}

#[test]
fn partitions_have_servers_on_both_sides() {
    for seed in 0..200 {
        let chaos =
            Chaos { rate: 600_000, kinds: vec![Verb::Partition], ..Chaos::with_defaults(seed, Time::ZERO) };
        for (_, act) in chaos.faults(&world(1)) {
            let line = act.to_string();
            let Some(groups) = line.strip_prefix("partition ") else { continue };
            assert!(groups.split('|').all(|group| group.contains('S')), "{line}");
        }
    }
}

#[test]
fn rejects_invalid_configurations() {
    let error = |text: &str| Script::parse(text).unwrap_err().to_string();
    assert!(error("chaos").contains("10/min"));
    assert!(error("chaos 10").contains("invalid rate `10`"));
    assert!(error("chaos 10/min earthquake").contains("unknown option `earthquake`"));
    assert!(error("chaos 10/min crash crash").contains("twice"));
    assert!(error("chaos 10/min from 5s until 5s").contains("must end after it starts"));
    assert!(error("chaos 10/min within 2s within 3s").contains("twice"));
    assert!(error("chaos 9999/min").contains("more than 6000 faults per minute"));
    let defaults = Chaos::with_defaults(3, Time(1_000_000));
    assert_eq!(
        defaults.to_string(),
        "10/min crash pause partition down 1 within 5s from 1s until 61s seed 3"
    );
    assert!(Chaos { kinds: vec![], ..defaults.clone() }.faults(&world(1)).is_empty());
    assert!(Chaos { rate: 0, ..defaults }.faults(&world(1)).is_empty());
}
