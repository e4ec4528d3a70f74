use faultline_catalogue as catalogue;
use faultline_sim::{Scenario, Script};
use proptest::prelude::*;

use super::*;

/// A run that has been played, with the cursor at its beginning.
fn played(protocol: &str, set: &[(&str, &str)], seed: u64, script: &str) -> Timeline {
    let set = set.iter().map(|(knob, value)| ((*knob).to_owned(), (*value).to_owned())).collect();
    let scenario = Scenario { protocol: protocol.to_owned(), nodes: 2, seed, set, ..Scenario::default() };
    let world = catalogue::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    Script::parse(script).unwrap().run(&mut timeline).unwrap();
    timeline.seek(0);
    timeline
}

fn locks(set: &[(&str, &str)], script: &str) -> Timeline {
    let set: Vec<_> = [("latency", "constant 10ms"), ("retry", "0s")].iter().chain(set).copied().collect();
    played("lease-lock", &set, 1, script)
}

/// All beats up to the last recorded event.
fn beats(story: &Story, timeline: &Timeline) -> Vec<Beat> {
    let (mut ahead, mut beats) = (Ahead::of(timeline), vec![]);
    while ahead.world().events() < timeline.len() {
        let Some(beat) = story.beat(&ahead) else { break };
        beats.push(beat);
        while ahead.next_due().is_some_and(|due| due <= beat.until) && ahead.step().is_some() {}
    }
    beats
}

fn length(beats: &[Beat]) -> f64 {
    beats.iter().map(|beat| beat.ms).sum()
}

fn near(one: f64, other: f64) -> bool {
    (one - other).abs() < 1.0
}

#[test]
fn a_message_is_on_show_for_about_a_second_and_a_half_however_long_it_takes() {
    for latency in ["constant 50us", "constant 10ms", "constant 3s"] {
        let timeline = locks(&[("latency", latency)], "invoke C1 lock\nrun 7s");
        let beats = beats(&Story::default(), &timeline);
        let messages: Vec<f64> = beats.iter().map(|beat| beat.ms).filter(|ms| *ms > 0.0).take(2).collect();
        assert!(messages.iter().all(|ms| near(*ms, MESSAGE_MS)), "{latency}: {beats:?}");
        assert!(beats.iter().take(2).all(|beat| beat.skipped.is_none()), "{latency}: {beats:?}");
    }
}

#[test]
fn quiet_time_is_short_and_says_how_much_was_skipped() {
    let timeline = locks(&[], "at 5s crash C1");
    let quiet = beats(&Story::default(), &timeline);
    assert_eq!(quiet.len(), 1);
    assert!(near(quiet[0].ms, QUIET_MS) && quiet[0].skipped == Some(Span::secs(5)), "{quiet:?}");

    // A lease of ten seconds runs out: there is a little more to be seen.
    let timeline = locks(&[], "invoke C1 lock\nrun 11s");
    let beats = beats(&Story::default(), &timeline);
    let skipped = beats.iter().find(|beat| beat.skipped.is_some()).unwrap();
    assert!(near(skipped.ms, TIMERS_MS) && skipped.skipped > Some(Span::secs(9)), "{beats:?}");
}

#[test]
fn what_is_hidden_is_not_waited_for() {
    let script = "invoke C1 lock\nrun 1s\ncrash C1";
    let hidden = |kind: &str| (kind.to_owned(), String::new());
    let words = Words { messages: vec![hidden("Acquire"), hidden("Granted")], ..Words::default() };
    let (all, some) = (Story::default(), Story { words, ..Story::default() });
    let timeline = locks(&[], script);
    let (all, some) = (beats(&all, &timeline), beats(&some, &timeline));
    assert!(length(&some) < length(&all), "{some:?}, {all:?}");
}

#[test]
fn the_same_run_gives_the_same_beats() {
    let script =
        "invoke C1 lock\ninvoke C2 lock\nrun 1s\ndrop all C1->Lock Release\ninvoke C1 unlock\nrun 12s";
    let (one, mut other) = (locks(&[], script), locks(&[], script));
    other.seek(other.len());
    other.seek(0);
    let story = Story::to(&one, one.len(), &Words::default());
    assert_eq!(story, Story::to(&other, other.len(), &Words::default()));
    assert_eq!(beats(&story, &one), beats(&story, &other));
}

#[test]
fn a_long_run_is_hurried_and_a_short_one_takes_its_time() {
    // Of the longer run only the beginning is measured, and the rest taken to be alike.
    for (seconds, most) in [(2, MAX_RUN_MS + 1.0), (60, MAX_RUN_MS * 1.1)] {
        let timeline = played("raft", &[], 7, &format!("run {seconds}s"));
        let story = Story::to(&timeline, timeline.len(), &Words::default());
        let ms = length(&beats(&story, &timeline));
        assert!((MIN_RUN_MS..most).contains(&ms), "{seconds} s of Raft take {ms} ms");
    }
    let timeline = locks(&[], "invoke C1 lock\nrun until C1.role = holder");
    let story = Story::to(&timeline, timeline.len(), &Words::default());
    assert!(near(length(&beats(&story, &timeline)), MIN_RUN_MS), "{}", story.pace);
}

#[test]
fn a_stream_is_shown_at_one_speed_throughout() {
    let words = Words { per_second: Some(Span::millis(500)), ..Words::default() };
    let timeline = locks(&[], "invoke C1 lock\nrun 11s");
    let story = Story::of(Showing::Alone, &timeline, Some(timeline.len()), &words);
    let last = timeline.events().last().unwrap().at;
    let takes = last.0 as f64 / 500.0;
    assert!((story.length(&timeline, timeline.len()) - takes).abs() < 1.0, "{takes}");
    let beat = story.beat(&Ahead::of(&timeline)).unwrap();
    assert!((beat.until.0 as f64 / 500.0 - beat.ms).abs() < 1.0 && beat.skipped.is_none(), "{beat:?}");
}

#[test]
fn a_delayed_message_does_not_stop_the_clock() {
    let late = "invoke C1 lock\ndelay C1->Lock Acquire by 600s\ninvoke C2 lock\nrun 700s";
    let timeline = locks(&[], late);
    let beats = beats(&Story::default(), &timeline);
    assert!(length(&beats) < 8.0 * MESSAGE_MS, "{beats:?}");
    assert!(beats.last().unwrap().until > Time(600_000_000));
    assert!(beats.iter().all(|beat| beat.ms < MESSAGE_MS + 1.0), "{beats:?}");
}

#[test]
fn a_clock_that_drifts_is_not_something_new_at_every_event() {
    let quiet = "drift C1 100ppm\ninvoke C1 lock\nrun 1s\ninvoke C2 lock\nrun 8s\ncrash C2";
    let drifting = locks(&[("retry", "500ms"), ("lease", "600s")], quiet);
    let right = locks(&[("retry", "500ms"), ("lease", "600s")], &quiet.replace("100ppm", "0ppm"));
    let hidden = |kind: &str| (kind.to_owned(), String::new());
    let messages = ["Acquire", "Granted"].map(hidden).to_vec();
    let story = Story { words: Words { messages, ..Words::default() }, ..Story::default() };
    assert_eq!(beats(&story, &drifting).len(), beats(&story, &right).len());
}

fn deeds() -> impl Strategy<Value = String> {
    let deed = prop::sample::select(vec![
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
    prop::collection::vec(deed, 1..12).prop_map(|deeds| deeds.join("\n"))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// Whatever happens, the whole run is shown, once, in a finite time.
    #[test]
    fn beats_cover_a_run_without_gaps(script in deeds(), seed in 0u64..50, latency in 0u64..40) {
        let latency = format!("constant {latency}ms");
        let set = [("latency", latency.as_str())];
        let scenario = Scenario { protocol: "lease-lock".to_owned(), nodes: 2, seed, ..Scenario::default() };
        let scenario = Scenario { set: set.map(|(k, v)| (k.to_owned(), v.to_owned())).to_vec(), ..scenario };
        let world = catalogue::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        // What is not possible here is left out.
        for line in script.lines() {
            let _ = Script::parse(line).unwrap().run(&mut timeline);
        }
        timeline.seek(0);
        let story = Story::default();
        let beats = beats(&story, &timeline);
        let mut now = Time(0);
        for beat in &beats {
            prop_assert_eq!(beat.from, now);
            prop_assert!(beat.until >= beat.from && beat.ms.is_finite() && beat.ms >= 0.0, "{:?}", beat);
            now = beat.until;
        }
        // After the last one nothing is to be seen any more.
        timeline.seek_time(now);
        let look = story.look(timeline.world().view());
        while timeline.cursor() < timeline.len() {
            timeline.step();
            prop_assert_eq!(&story.look(timeline.world().view()), &look);
        }
        timeline.seek(0);
        prop_assert!(near(length(&beats), story.length(&timeline, timeline.len())));
        prop_assert!(length(&beats) <= MESSAGE_MS * beats.len() as f64);
    }
}

#[test]
fn a_length_of_time_is_said_in_the_unit_that_people_use() {
    let said = |seconds: u64| in_words(Span::secs(seconds));
    assert_eq!(
        [said(1), said(40), said(60), said(600)],
        ["a second", "40 seconds", "a minute", "10 minutes"]
    );
    assert_eq!(
        [said(3_600), said(7_200), said(86_400), said(864_000)],
        ["an hour", "2 hours", "a day", "10 days"]
    );
}

#[test]
fn what_is_planned_is_still_to_come() {
    let mut timeline = locks(&[], "");
    timeline.plan_add(Time(60_000_000), "invoke C1 lock").unwrap();
    let beat = Story::default().beat(&Ahead::of(&timeline)).expect("C1 will ask in a minute");
    assert_eq!((beat.until, beat.skipped), (Time(60_000_000), Some(Span(60_000_000))));
}
