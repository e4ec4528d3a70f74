//! Tests for run files: round trips and divergence detection.

use crate::common;

use common::{any_action, observable_state, play, timeline, world};
use faultline_model::NodeId;
use faultline_sim::file::{Difference, RunFile, RunFileWriter, TraceComparer, behavior_digest};
use faultline_sim::{Action, Replayer, RestoreError, Restorer, Run, Timeline};
use proptest::prelude::*;

fn write_file(timeline: &Timeline, batch_size: u32) -> RunFile {
    let mut writer = RunFileWriter::new(timeline);
    while !writer.advance(timeline, batch_size) {}
    writer.finish("0.1.0", behavior_digest(Box::new(world(1))))
}

fn compare_file(file: &RunFile, timeline: &Timeline, batch_size: u32) -> Option<Difference> {
    let mut comparer = TraceComparer::new(file, timeline);
    loop {
        if let Some(outcome) = comparer.advance(timeline, batch_size) {
            return outcome;
        }
    }
}

fn restore(run: &Run, batch_size: u32) -> Result<Timeline, RestoreError> {
    let mut restorer = Restorer::new(run.clone(), Box::new(world(run.scenario.seed)))?;
    while !restorer.advance(batch_size)? {}
    Ok(restorer.finish())
}

proptest! {
    #[test]
    fn file_round_trips_for_any_batch_size(
        seed: u64,
        plan in prop::collection::vec((0u8..40, any_action()), 0..12),
        rewind in 0u32..100,
        batch_size in 1u32..97,
    ) {
        let mut run = timeline(seed);
        play(&mut run, &plan, 60);
        run.seek(run.len().saturating_sub(rewind));
        let file = write_file(&run, batch_size);
        let text = serde_json::to_string(&file).unwrap();
        let parsed: RunFile = serde_json::from_str(&text).unwrap();
        prop_assert_eq!(&parsed, &file);
        prop_assert_eq!(parsed.validate(), Ok(()));
        let restored = restore(&parsed.run, batch_size).unwrap();
        prop_assert_eq!(restored.digest_hex(), file.trace.digest.clone());
        prop_assert_eq!(restored.cursor(), run.cursor());
        prop_assert_eq!(restored.events(), run.events());
        prop_assert_eq!(compare_file(&file, &restored, batch_size), None);
    }

    #[test]
    fn replayer_matches_timeline_without_moving_it(
        seed: u64, plan in prop::collection::vec((0u8..40, any_action()), 0..12),
    ) {
        let mut run = timeline(seed);
        play(&mut run, &plan, 60);
        let before = observable_state(run.world());
        let mut replayer = Replayer::new(&run);
        let mut digests = vec![replayer.world().digest()];
        while let Some(event) = replayer.step(&run) {
            prop_assert_eq!(Some(&event), run.event(digests.len() as u32));
            prop_assert!(replayer.is_prefix_of(&run));
            digests.push(replayer.world().digest());
        }
        prop_assert_eq!(observable_state(run.world()), before);
        prop_assert_eq!(digests.len() as u32, run.len() + 1);
        for position in [0, run.len() / 3, run.len()] {
            run.seek(position);
            prop_assert_eq!(run.digest(), digests[position as usize]);
        }
    }
}

#[test]
fn finds_first_divergent_event() {
    let mut original = timeline(7);
    play(&mut original, &[(120, Action::Crash(NodeId(1)))], 100);
    let file = write_file(&original, 1_000);
    let mut diverged = timeline(7);
    play(&mut diverged, &[(120, Action::Pause(NodeId(1)))], 100);
    assert_eq!(compare_file(&file, &diverged, 9), Some(Difference::Trace { after: 120, by: 121 }));

    let mut coarse = file.clone();
    coarse.trace.mark_interval = 50;
    let marks: Vec<&str> = (1..=4).map(|i| &file.trace.marks[(i * 50 - 1) * 6..i * 50 * 6]).collect();
    coarse.trace.marks = marks.concat();
    assert_eq!(compare_file(&coarse, &original, 9), None);
    let difference = compare_file(&coarse, &diverged, 9).unwrap();
    assert_eq!(difference, Difference::Trace { after: 100, by: 150 });
    assert_eq!(difference.to_string(), "the replay diverges between events 101 and 150");

    let mut wrong_end = file.clone();
    wrong_end.trace.marks = String::new();
    wrong_end.trace.end = "0".repeat(16);
    assert_eq!(compare_file(&wrong_end, &original, 9), Some(Difference::Trace { after: 0, by: 221 }));
    let mut wrong_algorithm = file;
    wrong_algorithm.trace.algorithm = "sha-4".to_owned();
    assert!(matches!(compare_file(&wrong_algorithm, &original, 9), Some(Difference::Algorithm { .. })));
}

#[test]
fn long_runs_have_sparse_marks() {
    let mut run = timeline(3);
    while run.len() < 10_000 {
        run.step();
    }
    let file = write_file(&run, 700);
    assert_eq!((file.trace.mark_interval, file.trace.marks.len()), (3, 3_333 * 6));
    assert_eq!(compare_file(&file, &run, 700), None);
    let mut replayer = Replayer::new(&run);
    (0..300).for_each(|_| assert!(replayer.step(&run).is_some()));
    let expected = format!("{:016x}", replayer.world().digest());
    assert_eq!(&file.trace.marks[99 * 6..100 * 6], &expected[..6]);
}

#[test]
fn replayer_detects_branch_change() {
    let mut run = timeline(3);
    play(&mut run, &[(10, Action::Crash(NodeId(1)))], 10);
    let mut replayer = Replayer::new(&run);
    while replayer.step(&run).is_some() {}
    run.step();
    assert!(replayer.is_prefix_of(&run), "extending the run keeps the replayer valid");
    run.seek(5);
    assert!(replayer.is_prefix_of(&run), "seeking keeps the replayer valid");
    run.act(Action::Crash(NodeId(2))).unwrap();
    assert!(!replayer.is_prefix_of(&run));
    run.switch(0);
    assert!(replayer.is_prefix_of(&run));
    assert!(!replayer.is_prefix_of(&timeline(4)));
}

#[test]
fn failed_restore_keeps_replayed_prefix() {
    let mut run = timeline(3);
    play(
        &mut run,
        &[(30, Action::Crash(NodeId(1))), (10, Action::Restart(NodeId(1), faultline_sim::Disk::Kept))],
        20,
    );
    let mut invalid_run = write_file(&run, 64).run;
    invalid_run.interventions[1].action = Action::Crash(NodeId(1));
    let mut restorer = Restorer::new(invalid_run, Box::new(world(3))).unwrap();
    let error = restorer.advance(1_000).unwrap_err();
    assert!(matches!(error, RestoreError::InvalidIntervention { after: 41, .. }), "{error}");
    let timeline = restorer.finish();
    assert_eq!((timeline.len(), timeline.cursor()), (41, 41));
}

#[test]
fn reports_only_differing_versions() {
    let mut file = write_file(&timeline(3), 64);
    let current = file.protocol_version.clone();
    assert_eq!(current.len(), 8);
    assert_eq!(file.version_differences("0.1.0", &current), []);
    file.app = "9.9.9".to_owned();
    file.protocol_version = "0".repeat(9_000);
    let messages: Vec<String> =
        file.version_differences("0.1.0", &current).iter().map(ToString::to_string).collect();
    assert_eq!(messages[0], "it was made by Faultline 9.9.9, but this is version 0.1.0");
    assert!(
        messages[1].starts_with("the toy protocol has changed from version 0000") && messages[1].len() < 200
    );
    file.version = 2;
    assert!(file.validate().unwrap_err().to_string().contains("newer Faultline"));
}

#[test]
fn load_matches_view() {
    let mut run = timeline(5);
    let mut peak = faultline_sim::Load::default();
    for _ in 0..300 {
        run.step();
        let (load, view) = (run.world().load(), run.world().view());
        assert_eq!(load.in_flight as usize, view.in_flight.len());
        assert_eq!(load.queued_inputs as usize, view.nodes.iter().map(|node| node.inbox_len).sum::<usize>());
        assert_eq!(
            load.pending_writes as usize,
            view.nodes.iter().map(|node| node.pending_writes).sum::<usize>()
        );
        peak.in_flight = peak.in_flight.max(load.in_flight);
        peak.pending_writes = peak.pending_writes.max(load.pending_writes);
    }
    assert!(peak.in_flight > 1 && peak.pending_writes > 0, "{peak:?}");
    run.act(Action::Crash(NodeId(1))).unwrap();
    let load = run.world().load();
    assert_eq!((load.servers, load.running_servers), (3, 2));
}
