//! Tests for plans: execution, editing and serialization.

use crate::common::{observable_state, timeline, world};
use faultline_model::{NodeId, Time};
use faultline_sim::{
    Action, EventKind, Plan, PlanError, PlanState, Run, Script, Timeline, export, link, perform,
};
use proptest::prelude::*;

fn ms(milliseconds: u64) -> Time {
    Time(milliseconds * 1_000)
}

fn crash_at(at: Time) -> Plan {
    let mut plan = Plan::default();
    plan.add_line(at, "crash S2").unwrap();
    plan
}

fn states(timeline: &Timeline) -> Vec<(String, PlanState)> {
    timeline.plan_views().into_iter().map(|view| (view.text, view.state)).collect()
}

#[test]
fn due_entry_becomes_intervention() {
    let mut planned = timeline(1);
    planned.plan_add_line(ms(100), "crash S2").unwrap();
    planned.plan_add_line(ms(150), "restart S2").unwrap();
    assert!(planned.run_to(ms(120), 10_000));
    assert_eq!(planned.interventions().len(), 1);
    assert_eq!(
        (planned.interventions()[0].at, &planned.interventions()[0].action),
        (ms(100), &Action::Crash(NodeId(1)))
    );
    assert_eq!(
        states(&planned),
        [("crash S2".to_owned(), PlanState::Done), ("restart S2".to_owned(), PlanState::Pending)]
    );
    planned.run_to(ms(300), 10_000);
    let mut manual = timeline(1);
    for (at, action) in
        [(100, Action::Crash(NodeId(1))), (150, Action::Restart(NodeId(1), faultline_sim::Disk::Kept))]
    {
        manual.run_to(ms(at), 10_000);
        manual.act(action).unwrap();
    }
    manual.run_to(ms(300), 10_000);
    assert_eq!(planned.digest(), manual.digest(), "planned and manual interventions are equivalent");
}

#[test]
fn invalid_entry_is_skipped_with_reason() {
    let mut run = timeline(1);
    run.plan_add_line(ms(50), "crash S2").unwrap();
    run.plan_add_line(ms(60), "crash S2").unwrap();
    run.plan_add_line(ms(70), "crash S9").unwrap();
    run.run_to(ms(80), 10_000);
    let skipped: Vec<u32> = run
        .plan_views()
        .iter()
        .filter(|view| view.state == PlanState::Skipped)
        .filter_map(|view| view.event)
        .collect();
    let texts: Vec<String> = skipped.iter().map(|&event| run.narrate(event).unwrap().text).collect();
    assert_eq!(texts[0], "A planned action is skipped (crash S2: S2 is already down).");
    assert!(texts[1].starts_with("A planned action is skipped (crash S9: unknown node `S9`"), "{texts:?}");
    assert!(skipped.iter().all(|&event| run.event(event).unwrap().kind == EventKind::Skipped));
}

#[test]
fn bidirectional_act_adds_two_entries() {
    let mut run = timeline(1);
    run.plan_add_line(ms(50), "cut S1<->S2").unwrap();
    run.plan_add_line(ms(60), "drop all S1<->S2 Beat").unwrap();
    let texts: Vec<String> = run.plan_views().into_iter().map(|view| view.text).collect();
    assert_eq!(texts, ["cut S1->S2", "cut S2->S1", "drop all S1->S2 Beat", "drop all S2->S1 Beat"]);
    run.run_to(ms(70), 10_000);
    assert!(states(&run).iter().all(|(_, state)| *state == PlanState::Done), "{:?}", states(&run));
}

#[test]
fn replacing_pending_entry_does_not_branch() {
    let mut run = timeline(1);
    run.plan_add_line(ms(500), "crash S2").unwrap();
    run.run_to(ms(100), 10_000);
    run.set_plan(crash_at(ms(200)));
    assert_eq!(run.branches().len(), 1);
    run.run_to(ms(300), 10_000);
    assert_eq!(run.interventions()[0].at, ms(200));
}

#[test]
fn replacing_completed_entry_rewinds_and_branches() {
    let mut run = timeline(1);
    run.plan_add_line(ms(100), "crash S2").unwrap();
    run.run_to(ms(400), 10_000);
    let old = run.digest();
    run.set_plan(crash_at(ms(250)));
    assert_eq!(run.branches().len(), 2);
    assert!(run.world().now() <= ms(100) && run.cursor() == run.len());
    assert_eq!(states(&run)[0].1, PlanState::Pending);
    run.run_to(ms(400), 10_000);
    assert_eq!(run.interventions()[0].at, ms(250));
    // The original branch keeps its events and its plan.
    assert!(run.switch(0));
    run.seek(u32::MAX);
    run.wait(ms(400));
    assert_eq!((run.digest(), run.plan_views()[0].at), (old, ms(100)));
}

#[test]
fn planning_within_recorded_events_truncates_them() {
    let mut run = timeline(1);
    run.run_to(ms(400), 10_000);
    run.seek(5);
    let before = observable_state(run.world());
    run.plan_add_line(ms(200), "pause S1").unwrap();
    assert_eq!(run.branches().len(), 2);
    assert_eq!(observable_state(run.world()), before, "the cursor must not move");
    assert!(run.len() > 5 && run.events().last().unwrap().at <= ms(200));
    run.run_to(ms(400), 10_000);
    assert_eq!(run.interventions()[0].at, ms(200));
}

#[test]
fn planning_rewinds_idle_time() {
    let mut run = timeline(1);
    for node in 0..3 {
        run.act(Action::Crash(NodeId(node))).unwrap();
    }
    run.run_to(ms(1_000), 10_000);
    assert_eq!(run.world().now(), ms(1_000));
    run.plan_add_line(ms(500), "restart S1").unwrap();
    assert!(run.world().now() <= ms(500));
    run.step();
    assert_eq!(run.interventions().last().map(|intervention| intervention.at), Some(ms(500)));
}

#[test]
fn branching_makes_later_entries_pending_again() {
    let mut run = timeline(1);
    run.plan_add_line(ms(100), "crash S2").unwrap();
    run.run_to(ms(200), 10_000);
    run.seek(3);
    run.act(Action::Pause(NodeId(0))).unwrap();
    assert_eq!(states(&run)[0].1, PlanState::Pending);
    run.run_to(ms(200), 10_000);
    assert_eq!(states(&run)[0].1, PlanState::Done);
}

#[test]
fn plan_command_schedules_and_reports_errors() {
    let mut run = timeline(1);
    perform(&mut run, "plan at 100ms crash S2").unwrap();
    assert_eq!(run.cursor(), 0, "planning must not run any events");
    perform(&mut run, "run 200ms").unwrap();
    assert_eq!(run.interventions().len(), 1);
    let late = perform(&mut run, "plan at 100ms crash S1").unwrap_err().to_string();
    assert!(late.contains("is in the past"), "{late}");
    assert!(Script::parse("plan crash S2").unwrap_err().to_string().contains("`at`"));
    let add_error = |line: &str| run.plan().clone().add_line(ms(1), line).unwrap_err();
    assert!(matches!(add_error("run 5s"), PlanError::NotAnAction(_)));
    assert!(matches!(add_error("skip it"), PlanError::NotAnAction(_)));
    assert!(matches!(add_error("crsh S1"), PlanError::Parse(_)));
    assert!(matches!(add_error("crash S1\ncrash S2"), PlanError::NotAnAction(_)));
    assert!(matches!(add_error("at 999999999999s crash S1"), PlanError::Parse(_)));
    let mut full = Plan::default();
    for _ in 0..Plan::MAX_ENTRIES {
        full.add_line(ms(1), "crash S1").unwrap();
    }
    assert_eq!(full.add_line(ms(1), "crash S1"), Err(PlanError::Full));
    let mut long = Plan::default();
    let line = format!("invoke C1 {}", "x".repeat(40_000));
    let fits = (0..9).take_while(|_| long.add_line(ms(1), &line).is_ok()).count();
    assert_eq!(fits, 3, "the total size of all entries is bounded");
}

#[test]
fn rejects_run_with_inconsistent_plan() {
    let mut original = timeline(1);
    original.plan_add_line(ms(50), "crash S2").unwrap();
    original.plan_add_line(ms(500), "restart S2").unwrap();
    original.run_to(ms(100), 10_000);
    let run = original.to_run();
    assert_eq!(run.validate(), Ok(()));
    type Corruption = fn(&mut Run);
    let corruptions: [Corruption; 6] = [
        |run| run.plan[0].performed_after = Some(0),
        |run| run.plan[0].at = Time(1),
        |run| run.plan[1].performed_after = run.plan[0].performed_after,
        |run| run.plan.swap(0, 1),
        |run| run.plan[0].act = "cut S1<->S2".to_owned(),
        |run| run.plan[0].act = "dance".to_owned(),
    ];
    for (i, corrupt) in corruptions.into_iter().enumerate() {
        let mut corrupted = run.clone();
        corrupt(&mut corrupted);
        assert!(corrupted.validate().is_err(), "{i}");
        assert!(Timeline::restore(&corrupted, Box::new(world(1))).is_err(), "{i}");
    }
}

fn any_line() -> impl Strategy<Value = (u64, String)> {
    let line = prop::sample::select(vec![
        "crash S1",
        "restart S1",
        "pause S2",
        "resume S2",
        "partition S1 | S2 S3",
        "heal all",
        "cut S1->S2",
        "invoke C1 add 5",
        "workload open 50/s",
        "drop S1->S2",
        "add node",
    ]);
    (0u64..600, line.prop_map(str::to_owned))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn plan_round_trips_through_link_json_and_script(
        seed in 0u64..1_000,
        lines in prop::collection::vec(any_line(), 0..8),
        until in 0u64..700,
        rewind in 0u32..40,
    ) {
        let mut original = timeline(seed);
        for (at, line) in &lines {
            original.plan_add_line(ms(*at), line).unwrap();
        }
        original.run_to(ms(until), 10_000);
        original.seek(original.len().saturating_sub(rewind));
        let run = original.to_run();
        prop_assert_eq!(run.validate(), Ok(()));
        let linked = link::decode(&link::encode(&run)).unwrap();
        prop_assert_eq!(&linked, &run);
        let json: Run = serde_json::from_str(&serde_json::to_string(&run).unwrap()).unwrap();
        prop_assert_eq!(&json, &run);
        let mut restored = Timeline::restore(&run, Box::new(world(seed))).unwrap();
        let entries = |timeline: &Timeline| {
            timeline.plan_views().into_iter().map(|view| (view.at, view.text, view.state, view.event)).collect::<Vec<_>>()
        };
        prop_assert_eq!(entries(&restored), entries(&original));
        prop_assert_eq!(restored.digest(), original.digest());
        let mut scripted = timeline(seed);
        let script = export(&original);
        prop_assert_eq!(&Script::parse(&script.to_string()).unwrap(), &script);
        script.run(&mut scripted).unwrap();
        prop_assert_eq!(scripted.digest(), original.digest());
        // All three runs must also continue identically.
        for run in [&mut original, &mut restored, &mut scripted] {
            run.run_to(ms(900), 10_000);
        }
        prop_assert_eq!(restored.digest(), original.digest());
        prop_assert_eq!(scripted.digest(), original.digest());
    }

    #[test]
    fn step_and_run_to_execute_plan_identically(seed in 0u64..1_000, lines in prop::collection::vec(any_line(), 0..8)) {
        let plan = |timeline: &mut Timeline| {
            for (at, line) in &lines {
                timeline.plan_add_line(ms(*at), line).unwrap();
            }
        };
        let (mut stepped, mut batched) = (timeline(seed), timeline(seed));
        plan(&mut stepped);
        plan(&mut batched);
        batched.run_to(ms(650), 10_000);
        while stepped.len() < batched.len() {
            let due = stepped.next_due();
            let event = stepped.step().unwrap();
            prop_assert_eq!(due, Some(event.at), "an event must occur at its due time");
        }
        prop_assert_eq!(stepped.digest(), batched.digest());
        prop_assert!(batched.plan_views().iter().all(|view| view.state != PlanState::Pending));
    }

    #[test]
    fn run_replays_after_arbitrary_plan_edits(
        seed in 0u64..1_000,
        changes in prop::collection::vec((0u8..6, any_line(), 0u32..6, 0u64..200), 1..12),
    ) {
        let mut run = timeline(seed);
        for (variant, (at, line), position, advance_ms) in changes {
            let now = run.world().now();
            run.run_to(Time(now.0 + advance_ms * 1_000), 10_000);
            match variant {
                0 | 1 => drop(run.plan_add_line(ms(at), &line)),
                2 => run.set_plan(crash_at(ms(at))),
                3 => run.set_plan(Plan::default()),
                4 => run.seek(position * 7),
                _ => drop(run.act(Action::Pause(NodeId(0)))),
            }
            let pending = run.plan_views().into_iter().find(|view| view.state == PlanState::Pending);
            if let Some(view) = pending {
                let last = run.events().last().map_or(Time::ZERO, |event| event.at);
                prop_assert!(view.at >= last, "{view:?} should have run before {last}");
            }
        }
        let restored = Timeline::restore(&run.to_run(), Box::new(world(seed))).unwrap();
        prop_assert_eq!(restored.digest(), run.digest());
        prop_assert_eq!(restored.plan_views().len(), run.plan_views().len());
    }
}
