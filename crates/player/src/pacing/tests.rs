use faultline_catalog as catalog;
use faultline_sim::{Scenario, Script};
use proptest::prelude::*;

use super::*;

/// Executes a script and rewinds to the start.
fn record(protocol: &str, set: &[(&str, &str)], seed: u64, script: &str) -> Timeline {
    let overrides = set.iter().map(|(knob, value)| ((*knob).to_owned(), (*value).to_owned())).collect();
    let scenario = Scenario {
        protocol: protocol.to_owned(),
        nodes: match protocol {
            "paxos" => 3,
            "bittorrent" => 100,
            _ => 2,
        },
        seed,
        overrides,
        ..Scenario::default()
    };
    let world = catalog::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    Script::parse(script).unwrap().run(&mut timeline).unwrap();
    timeline.seek(0);
    timeline
}

fn lease_lock_run(set: &[(&str, &str)], script: &str) -> Timeline {
    let set: Vec<_> = [("latency", "constant 10ms"), ("retry", "0s")].iter().chain(set).copied().collect();
    record("lease-lock", &set, 1, script)
}

/// Returns all segments up to the last recorded event.
fn segments(pacing: &Pacing, timeline: &Timeline) -> Vec<Segment> {
    let (mut lookahead, mut position, mut segments) = (Lookahead::new(timeline), Position::default(), vec![]);
    while lookahead.world().event_count() < timeline.len() {
        let Some(segment) = pacing.segment(timeline, &lookahead, position) else { break };
        position.pass(&segment, lookahead.world().event_count());
        while segment.limit.is_none_or(|limit| lookahead.world().event_count() < limit)
            && lookahead.next_due().is_some_and(|due| due <= segment.until)
            && lookahead.step().is_some()
        {}
        segments.push(segment);
    }
    segments
}

fn fit(timeline: &Timeline) -> Pacing {
    Pacing::new(PlaybackMode::Single, timeline, Some(timeline.len()), &Labels::default())
}

fn first_segment(pacing: &Pacing, timeline: &Timeline) -> Option<Segment> {
    pacing.segment(timeline, &Lookahead::new(timeline), Position::default())
}

fn total_ms(segments: &[Segment]) -> f64 {
    segments.iter().map(|segment| segment.screen_ms).sum()
}

fn approx_eq(a: f64, b: f64) -> bool {
    (a - b).abs() < 1.0
}

#[test]
fn message_screen_time_is_independent_of_latency() {
    for latency in ["constant 50us", "constant 10ms", "constant 3s"] {
        let timeline = lease_lock_run(&[("latency", latency)], "invoke C1 lock\nrun 7s");
        let segments = segments(&Pacing::default(), &timeline);
        let messages: Vec<f64> =
            segments.iter().map(|segment| segment.screen_ms).filter(|ms| *ms > 0.0).take(2).collect();
        assert!(messages.iter().all(|ms| approx_eq(*ms, MESSAGE_MS)), "{latency}: {segments:?}");
        assert!(segments.iter().take(2).all(|segment| segment.skipped.is_none()), "{latency}: {segments:?}");
    }
}

#[test]
fn idle_time_is_skipped_and_reported() {
    let timeline = lease_lock_run(&[], "at 5s crash C1");
    let quiet = segments(&Pacing::default(), &timeline);
    assert!(approx_eq(total_ms(&quiet), IDLE_MS));
    assert!(
        approx_eq(quiet[0].screen_ms, IDLE_MS) && quiet[0].skipped == Some(Duration::secs(5)),
        "{quiet:?}"
    );

    // While the 10 s lease expires, its timer is visible.
    let timeline = lease_lock_run(&[], "invoke C1 lock\nrun 11s");
    let segments = segments(&Pacing::default(), &timeline);
    let skipped = segments.iter().find(|segment| segment.skipped.is_some()).unwrap();
    assert!(
        approx_eq(skipped.screen_ms, TIMERS_MS) && skipped.skipped > Some(Duration::secs(9)),
        "{segments:?}"
    );
}

#[test]
fn hidden_messages_take_no_screen_time() {
    let script = "invoke C1 lock\nrun 1s\ncrash C1";
    let hidden = |kind: &str| (kind.to_owned(), String::new());
    let labels = Labels { messages: vec![hidden("Acquire"), hidden("Granted")], ..Labels::default() };
    let (unfiltered, filtered) = (Pacing::default(), Pacing { labels, ..Pacing::default() });
    let timeline = lease_lock_run(&[], script);
    let (unfiltered, filtered) = (segments(&unfiltered, &timeline), segments(&filtered, &timeline));
    assert!(total_ms(&filtered) < total_ms(&unfiltered), "{filtered:?}, {unfiltered:?}");
}

#[test]
fn pacing_is_deterministic() {
    let script =
        "invoke C1 lock\ninvoke C2 lock\nrun 1s\ndrop all C1->Lock Release\ninvoke C1 unlock\nrun 12s";
    let (a, mut b) = (lease_lock_run(&[], script), lease_lock_run(&[], script));
    b.seek(b.len());
    b.seek(0);
    let pacing = fit(&a);
    assert_eq!(pacing, fit(&b));
    assert_eq!(segments(&pacing, &a), segments(&pacing, &b));
}

#[test]
fn runs_are_scaled_into_target_range() {
    // The longer run's duration is extrapolated, so it gets more tolerance.
    for (seconds, max_ms) in [(2, MAX_RUN_MS + 1.0), (60, MAX_RUN_MS * 1.1)] {
        let timeline = record("raft", &[], 7, &format!("run {seconds}s"));
        let pacing = fit(&timeline);
        let ms = total_ms(&segments(&pacing, &timeline));
        assert!((MIN_RUN_MS..max_ms).contains(&ms), "{seconds} s of Raft take {ms} ms");
    }
    let timeline = lease_lock_run(&[], "invoke C1 lock\nrun until C1.role = holder");
    let pacing = fit(&timeline);
    assert!(approx_eq(total_ms(&segments(&pacing, &timeline)), 2.0 * 2_000.0), "two messages of 2 s each");
}

#[test]
fn streams_play_at_constant_speed() {
    let labels = Labels { per_second: Some(Duration::millis(500)), ..Labels::default() };
    let timeline = lease_lock_run(&[], "invoke C1 lock\nrun 11s");
    let pacing = Pacing::new(PlaybackMode::Single, &timeline, Some(timeline.len()), &labels);
    let last = timeline.events().last().unwrap().at;
    let expected_ms = last.0 as f64 / 500.0;
    assert!((pacing.duration_ms(&timeline, timeline.len()) - expected_ms).abs() < 1.0, "{expected_ms}");
    let segment = first_segment(&pacing, &timeline).unwrap();
    assert!(
        (segment.until.0 as f64 / 500.0 - segment.screen_ms).abs() < 1.0 && segment.skipped.is_none(),
        "{segment:?}"
    );
}

#[test]
fn delayed_message_does_not_stall_playback() {
    let script = "invoke C1 lock\ndelay C1->Lock Acquire by 600s\ninvoke C2 lock\nrun 700s";
    let timeline = lease_lock_run(&[], script);
    let segments = segments(&Pacing::default(), &timeline);
    assert!(total_ms(&segments) < 8.0 * MESSAGE_MS, "{segments:?}");
    assert!(segments.last().unwrap().until > Time(600_000_000));
    assert!(segments.iter().all(|segment| segment.screen_ms < MESSAGE_MS + 1.0), "{segments:?}");
}

#[test]
fn clock_drift_is_not_a_visible_change() {
    let script = "drift C1 100ppm\ninvoke C1 lock\nrun 1s\ninvoke C2 lock\nrun 8s\ncrash C2";
    let drifting = lease_lock_run(&[("retry", "500ms"), ("lease", "600s")], script);
    let accurate =
        lease_lock_run(&[("retry", "500ms"), ("lease", "600s")], &script.replace("100ppm", "0ppm"));
    let hidden = |kind: &str| (kind.to_owned(), String::new());
    let messages = ["Acquire", "Granted"].map(hidden).to_vec();
    let pacing = Pacing { labels: Labels { messages, ..Labels::default() }, ..Pacing::default() };
    assert_eq!(segments(&pacing, &drifting).len(), segments(&pacing, &accurate).len());
}

/// Returns the screen time and the number of arriving messages for each segment that takes time.
fn beats(timeline: &Timeline) -> Vec<(f64, usize)> {
    let segments = segments(&Pacing::default(), timeline).into_iter();
    segments.filter(|it| it.screen_ms > 0.0).map(|it| (it.screen_ms, it.arriving.len())).collect()
}

#[test]
fn scripted_deliveries_and_faults_get_beats() {
    let script = "invoke C1 lock\ndeliver C1->Lock Acquire\ncrash C2\ndrop Lock->C1 Granted";
    assert_eq!(
        beats(&lease_lock_run(&[], script)),
        [(SENT_MS, 0), (ARRIVAL_MS, 1), (SENT_MS, 0), (FAULT_MS, 0)]
    );
}

#[test]
fn broadcast_shares_a_beat_but_competing_messages_do_not() {
    let start = "invoke P1 propose A\ninvoke P2 propose B\ndeliver P1->A1 Prepare\n";
    let broadcast = record("paxos", &[], 1, &format!("{start}deliver P1->A2 Prepare"));
    assert_eq!(beats(&broadcast), [(SENT_MS, 0), (ARRIVAL_MS, 2)]);
    let race = record("paxos", &[], 1, &format!("{start}deliver P2->A1 Prepare"));
    assert_eq!(beats(&race), [(SENT_MS, 0), (ARRIVAL_MS, 1), (ARRIVAL_MS, 1)]);
}

fn scripts() -> impl Strategy<Value = String> {
    let command = prop::sample::select(vec![
        "invoke C1 lock",
        "invoke C2 lock",
        "invoke C1 write red",
        "drop all C1->Lock Write",
        "delay C1->Lock Acquire by 2s",
        "pause C1",
        "resume C1",
        "cut C2->Lock",
        "drift C2 400ppm",
        "run 3ms",
        "run 4s",
    ]);
    prop::collection::vec(command, 1..12).prop_map(|commands| commands.join("\n"))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// The segments of any run are contiguous and have finite screen times.
    #[test]
    fn segments_cover_run_without_gaps(script in scripts(), seed in 0u64..50, latency in 0u64..40) {
        let latency = format!("constant {latency}ms");
        let set = [("latency", latency.as_str())];
        let scenario = Scenario { protocol: "lease-lock".to_owned(), nodes: 2, seed, ..Scenario::default() };
        let scenario = Scenario { overrides: set.map(|(k, v)| (k.to_owned(), v.to_owned())).to_vec(), ..scenario };
        let world = catalog::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        // Skip commands that aren't possible in the current state.
        for line in script.lines() {
            let _ = Script::parse(line).unwrap().run(&mut timeline);
        }
        timeline.seek(0);
        let pacing = Pacing::default();
        let segments = segments(&pacing, &timeline);
        let mut now = Time(0);
        for segment in &segments {
            prop_assert_eq!(segment.from, now);
            prop_assert!(segment.until >= segment.from, "{:?}", segment);
            prop_assert!(segment.screen_ms.is_finite() && segment.screen_ms >= 0.0, "{:?}", segment);
            now = segment.until;
        }
        // Nothing visible changes after the last segment.
        timeline.seek_time(now);
        let final_state = pacing.visible_state(timeline.world());
        while timeline.cursor() < timeline.len() {
            timeline.step();
            prop_assert_eq!(&pacing.visible_state(timeline.world()), &final_state);
        }
        timeline.seek(0);
        prop_assert!(approx_eq(total_ms(&segments), pacing.duration_ms(&timeline, timeline.len())));
        prop_assert!(total_ms(&segments) <= MESSAGE_MS * segments.len() as f64);
    }
}

#[test]
fn formats_durations_in_natural_units() {
    let format_secs = |seconds: u64| format_approximate(Duration::secs(seconds));
    assert_eq!(
        [format_secs(1), format_secs(40), format_secs(60), format_secs(600)],
        ["a second", "40 seconds", "a minute", "10 minutes"]
    );
    assert_eq!(
        [format_secs(3_600), format_secs(7_200), format_secs(86_400), format_secs(864_000)],
        ["an hour", "2 hours", "a day", "10 days"]
    );
}

#[test]
fn lookahead_includes_planned_actions() {
    let mut timeline = lease_lock_run(&[], "");
    timeline.plan_add_line(Time(60_000_000), "invoke C1 lock").unwrap();
    let segment = first_segment(&Pacing::default(), &timeline).expect("C1 has a request planned");
    assert_eq!((segment.until, segment.skipped), (Time(60_000_000), Some(Duration(60_000_000))));
}

#[test]
fn a_crowd_of_messages_is_not_paced_event_by_event() {
    let timeline = record("bittorrent", &[], 1, "run 30ms");
    let segments = segments(&Pacing::default(), &timeline);
    assert!(
        segments.len() * 4 < timeline.len() as usize,
        "{} segments for {} events",
        segments.len(),
        timeline.len()
    );
}

#[test]
fn a_playground_skips_quiet_time() {
    let timeline = lease_lock_run(&[("lease", "60s")], "invoke C1 lock\nrun 61s");
    let screen_ms = |skips_quiet_time| {
        let labels =
            Labels { per_second: Some(Duration::millis(1_000)), skips_quiet_time, ..Labels::default() };
        total_ms(&segments(&Pacing { labels, ..Pacing::default() }, &timeline))
    };
    assert!(screen_ms(false) >= 60_000.0);
    assert!(screen_ms(true) < 15_000.0);
}
