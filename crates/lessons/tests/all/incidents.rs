//! Each incident is played as it was and with what would have helped, and shows both.

use faultline_lessons::runner::{Watch, turned};
use faultline_lessons::story::{Showing, Story};
use faultline_lessons::{Block, Lesson, content, plain};

/// How long a run may be on show, milliseconds.
const MAX_RUN_MS: f64 = 16_000.0;

fn incidents() -> Vec<Lesson> {
    content::incidents().unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn what_happened_happens_and_what_would_have_helped_helps() {
    let all = incidents();
    assert_eq!(all.len(), 6);
    for incident in all {
        let dial = incident.steps[0].dial.as_ref().expect("an incident has a dial");
        let mut said = vec![false; dial.scene.notes.len()];
        for (value, setting) in dial.values.iter().enumerate() {
            let what = format!("{}, {}", incident.slug, setting.knob);
            let (run, helps) = turned(&incident, 0, value).unwrap().unwrap_or_else(|e| panic!("{what}: {e}"));
            assert_eq!(helps, value > 0, "{what}");
            let (mut timeline, outcome) = (run.timeline, run.outcome.unwrap_or(0));
            let story = Story::of(Showing::Alone, &timeline, Some(outcome), &incident.words_at(0));
            let ms = story.length(&timeline, outcome);
            assert!((2_000.0..=MAX_RUN_MS).contains(&ms), "{what}: {ms} ms on show");
            let mut watch = Watch::over(None, &run.notes, &[], &timeline);
            while timeline.cursor() < timeline.len() && timeline.step().is_some() {
                watch.observe(&timeline).notes.iter().for_each(|&note| said[note] = true);
            }
        }
        let silent = said.iter().position(|said| !said).map(|note| &dial.scene.notes[note].says);
        assert_eq!(silent, None, "{}: a note that never appears", incident.slug);
    }
}

#[test]
fn each_tells_its_story_in_three_sentences_and_names_its_source() {
    for incident in incidents() {
        let [step] = &incident.steps[..] else { panic!("{}: one step", incident.slug) };
        let [Block::Paragraph(told)] = &step.prose[..] else { panic!("{}: one paragraph", incident.slug) };
        let told = plain(told);
        assert_eq!(told.matches(['.', '!', '?']).count(), 3, "{}: {told}", incident.slug);
        assert!(!incident.sources.is_empty() && !step.explanation.is_empty(), "{}", incident.slug);
    }
}
