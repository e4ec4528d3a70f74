//! Tests that a timeline that forgets its oldest events, or is copied, still describes the same run.

use faultline_model::Duration;
use faultline_sim::{
    Action, Causality, PlanError, Replayer, Timeline, cause_chain, effects, export, perform, verdict_changes,
};
use proptest::prelude::*;

use crate::common::{any_action, observable_state, play, timeline, world};

/// A position to fork at, and the actions on the new branch.
type Fork = (u32, Vec<(u8, Action)>);

fn forks() -> impl Strategy<Value = Vec<Fork>> {
    prop::collection::vec((0u32..600, prop::collection::vec((0u8..40, any_action()), 0..5)), 0..5)
}

/// Builds a tree of branches, each named after its index, and leaves the cursor at the end of branch `current`.
fn tree(seed: u64, forks: &[Fork], current: usize) -> Timeline {
    let mut run = timeline(seed);
    play(&mut run, &[], 300);
    run.rename(0, "0");
    for (index, (position, plan)) in (1..).zip(forks) {
        run.switch(*position as usize % index);
        run.seek(position % (run.len() + 1));
        run.fork();
        run.rename(index, &index.to_string());
        play(&mut run, plan, 100);
    }
    run.switch(current % (forks.len() + 1));
    run.seek(u32::MAX);
    run
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn remaining_branches_are_unchanged(
        seed: u64, forks in forks(), current: usize, starts in [0u32..300, 0u32..400], position in 0u32..600,
    ) {
        let (mut full, mut run) = (tree(seed, &forks, current), tree(seed, &forks, current));
        starts.into_iter().for_each(|start| run.forget_before(start));
        let start = starts[0].max(starts[1]).min(full.cursor());
        prop_assert_eq!((run.start(), run.start_time()), (start, full.world_after(start).now()));
        prop_assert_eq!(observable_state(run.world()), observable_state(full.world()));
        for branch in run.branches() {
            prop_assert!(run.switch(branch.index) && full.switch(branch.label.parse().unwrap()));
            run.seek(position);
            full.seek(position.max(start));
            prop_assert_eq!(observable_state(run.world()), observable_state(full.world()));
            prop_assert_eq!(run.events(), full.events().after(start));
            prop_assert_eq!(run.to_run(), full.to_run());
            prop_assert!(run.measurements().eq(full.measurements().filter(|it| it.event >= start)));
            prop_assert!(run.compare(0, branch.index).prefix_len >= start);
        }
    }

    #[test]
    fn run_continues_as_if_nothing_was_forgotten(
        seed: u64,
        rounds in prop::collection::vec((prop::collection::vec((0u8..250, any_action()), 0..5), 0u32..300), 1..6),
    ) {
        let (mut full, mut run) = (timeline(seed), timeline(seed));
        for (plan, rewound) in &rounds {
            play(&mut full, plan, 400);
            play(&mut run, plan, 400);
            run.forget_before(run.cursor().saturating_sub(300));
            run.seek(run.cursor().saturating_sub(*rewound));
            full.seek(run.cursor());
        }
        prop_assert_eq!(observable_state(run.world()), observable_state(full.world()));
        prop_assert_eq!(export(&run).to_string(), export(&full).to_string());
        let restored = Timeline::restore(&run.to_run(), Box::new(world(seed))).expect("the run is valid");
        prop_assert_eq!(restored.digest(), run.digest());
        for mut replayer in [Replayer::new(&run), Replayer::skipping_forgotten(&run)] {
            while replayer.is_prefix_of(&run) && replayer.step(&run).is_some() {}
            prop_assert_eq!(replayer.world().digest(), full.world_after(u32::MAX).digest());
        }
        while run.step_back() {}
        prop_assert_eq!(run.digest(), full.world_after(run.start()).digest());
    }

    #[test]
    fn analyses_stay_within_the_window(seed: u64, forks in forks(), start in 0u32..200, event in 0u32..400) {
        let mut run = tree(seed, &forks, forks.len());
        let full = run.copy_until(u32::MAX);
        run.forget_before(start);
        let (events, start) = (run.events(), run.start());
        let (causality, reference) = (Causality::new(events), Causality::new(full.events()));
        for other in (start + 1..=run.len()).step_by(7) {
            prop_assert_eq!(causality.path(other, event), reference.path(other, event));
        }
        let remembered = |last: u32| if last > start { last } else { 0 };
        let mut past: Vec<u32> = reference.past(event).into_iter().map(remembered).collect();
        past.truncate(causality.past(event).len());
        prop_assert_eq!(causality.past(event), past);
        prop_assert!(cause_chain(events, event).iter().rev().skip(1).all(|cause| cause.event > start));
        prop_assert!(effects(events, event, 10).iter().all(|&effect| effect > start));
        prop_assert!(verdict_changes(&run, event, 100).is_empty());
    }

    #[test]
    fn copy_matches_replay(seed: u64, forks in forks(), current: usize, start in 0u32..100, end in 0u32..600) {
        let mut run = tree(seed, &forks, current);
        run.forget_before(start);
        let mut copy = run.copy_until(end);
        run.seek(end);
        let mut inputs = run.to_run();
        inputs.truncate_at_cursor();
        prop_assert_eq!(&copy.to_run(), &inputs);
        let mut replayed = Timeline::restore(&inputs, Box::new(world(seed))).expect("the run is valid");
        replayed.forget_before(run.start());
        play(&mut copy, &[], 80);
        play(&mut replayed, &[], 80);
        prop_assert_eq!(observable_state(copy.world()), observable_state(replayed.world()));
        prop_assert_eq!(copy.events(), replayed.events());
        prop_assert!(copy.measurements().eq(replayed.measurements()));
    }
}

#[test]
fn only_branches_that_diverge_too_early_are_forgotten() {
    let mut run = tree(1, &[(50, vec![]), (200, vec![])], 0);
    run.forget_before(100);
    let branches: Vec<_> = run.branches().into_iter().map(|it| (it.label, it.parent, it.base)).collect();
    assert_eq!(branches, [("0".to_owned(), None, 100), ("2".to_owned(), Some(0), 200)]);
}

#[test]
fn forgotten_past_cannot_be_planned() {
    let mut run = tree(1, &[], 0);
    run.forget_before(100);
    let start = run.start_time();
    assert_eq!(run.plan_add_line(start, "crash S1"), Err(PlanError::Forgotten(start)));
    assert!(run.plan_add_line(start + Duration(1), "crash S1").is_ok());
}

#[test]
fn event_limit_counts_from_the_start_of_the_window() {
    let mut run = tree(1, &[], 0).with_event_limit(300);
    assert!(perform(&mut run, "crash S1").is_err());
    run.forget_before(100);
    assert!(perform(&mut run, "crash S1").is_ok());
}
