//! Checks what a rehearsal puts on the stage: the frames, the notes, the outcome banner and their timing.

use std::collections::BTreeSet;

use faultline_course::{Casting, Lesson, Step, casting_of};
use faultline_player::rehearsal::{Path, Rehearsal, RehearsedRun, Still, rehearse_quiz};
use faultline_scene::{MAIN_WINDOWS, Tone};

use super::{LessonCheck, Report, step_subject};
use crate::frames::{self, Part, Standard};

/// The maximum screen time from a learner's choice to its outcome.
const MAX_WAIT_MS: f64 = 8_000.0;
/// The maximum screen time of a quiz question's run.
const MAX_QUIZ_RUN_MS: f64 = 15_000.0;
/// The maximum number of defects that a finding lists.
const MAX_LISTED_DEFECTS: usize = 3;

/// Checks every still of a step at the standard window sizes.
pub(super) fn check_frames(lesson: &Lesson, index: usize, rehearsal: &Rehearsal, report: &mut Report) {
    if frames::is_staged(lesson, index) {
        report.record(
            LessonCheck::FramesAreLegible,
            &step_subject(lesson, index),
            check_stills(&rehearsal.stills, Standard::of(lesson, Part::Step(index))),
        );
    }
}

/// Checks that each name in the lesson's own `shows` is a label in its `cells`, or a value or timer in one of its runs.
pub(super) fn check_shown_names(lesson: &Lesson, rehearsals: &[Rehearsal], report: &mut Report) {
    let (mut known, mut shown) = (BTreeSet::new(), BTreeSet::new());
    for node in rehearsals.iter().flat_map(|it| &it.runs).flat_map(|run| &run.cues).flat_map(|cue| &cue.nodes)
    {
        known.extend(node.cells.iter().map(|cell| cell.label.clone()));
        known.extend(node.timers.iter().map(|timer| timer.kind.clone()));
    }
    let mut inherited = shown_names(casting_of(&lesson.protocol));
    for step in 0..lesson.steps.len() {
        known.extend(lesson.labels_at(step).cells.into_iter().map(|(_, label)| label));
        shown.extend(shown_names(lesson.casting_at(step)));
        if let Some(protocol) = lesson.settings_at(step).protocol {
            inherited.extend(shown_names(casting_of(&protocol)));
        }
    }
    for (key, name) in shown.difference(&inherited).filter(|(_, name)| !known.contains(name)) {
        let known: Vec<String> = known.iter().map(|it| format!("`{it}`")).collect();
        let message = format!("`shows` has the unknown name `{name}`; expected one of: {}", known.join(", "));
        report.record(LessonCheck::FramesAreLegible, &format!("cast, {key}"), Err(message));
    }
}

/// Returns the key of each part, paired with each name that it shows.
fn shown_names(casting: Casting) -> BTreeSet<(String, String)> {
    let parts = casting.parts.into_iter();
    parts
        .flat_map(|(key, part)| part.shows.into_iter().flatten().map(move |name| (key.clone(), name)))
        .collect()
}

/// Checks the frames of a quiz question's picture and run, and the run's length. Returns the run's stills.
pub(super) fn check_quiz_run(lesson: &Lesson, question: usize, report: &mut Report) -> Vec<Still> {
    let subject = format!("quiz question {}", question + 1);
    let standard = Standard::of(lesson, Part::Quiz(question));
    if let Some(staged) = lesson.with_quiz_picture(question) {
        let rehearsal =
            faultline_player::rehearsal::rehearse(&staged.into(), 0).map_err(|error| error.to_string());
        let result = rehearsal.and_then(|rehearsal| check_stills(&rehearsal.stills, standard));
        report.record(LessonCheck::FramesAreLegible, &format!("{subject}, picture"), result);
    }
    let rehearsal = match rehearse_quiz(lesson, question) {
        None => return vec![],
        Some(Ok(rehearsal)) => rehearsal,
        Some(Err(error)) => {
            report.record(LessonCheck::RunsAreWatchable, &subject, Err(error.to_string()));
            return vec![];
        }
    };
    report.record(LessonCheck::FramesAreLegible, &subject, check_stills(&rehearsal.stills, standard));
    let duration_ms: f64 = rehearsal.runs.iter().map(|run| run.duration_ms).sum();
    let summary = format!("the run takes {:.1} s", duration_ms / 1_000.0);
    let result = if duration_ms <= MAX_QUIZ_RUN_MS { Ok(summary) } else { Err(summary + "; shorten it") };
    report.record(LessonCheck::RunsAreWatchable, &subject, result);
    report.record(LessonCheck::RunsAreWatchable, &subject, check_opening(&rehearsal.stills));
    rehearsal.stills
}

/// Checks that a quiz question's opening scene shows something, and leaves something for its run to show.
fn check_opening(stills: &[Still]) -> Result<String, String> {
    let [Still { scene: first, .. }, .., Still { scene: last, .. }] = stills else {
        return Err("there is nothing to play".to_owned());
    };
    if first.nodes.is_empty() && first.figure.is_none() {
        Err("the opening scene is empty; set it up in `before`".to_owned())
    } else if (first.time, &first.nodes, &first.messages) == (last.time, &last.nodes, &last.messages) {
        Err("the opening scene gives the outcome away; end `before` sooner".to_owned())
    } else {
        Ok("the run goes on from its opening scene".to_owned())
    }
}

pub(super) fn check_stills(stills: &[Still], standard: Standard) -> Result<String, String> {
    let groups = frames::defects(stills, standard);
    let mut listed: Vec<String> = groups.iter().take(MAX_LISTED_DEFECTS).map(ToString::to_string).collect();
    if groups.len() > listed.len() {
        listed.push(format!("`faultline frames` lists {} more", groups.len() - listed.len()));
    }
    if groups.is_empty() {
        Ok(format!("{} frames", stills.len() * MAIN_WINDOWS.len()))
    } else {
        Err(listed.join("; "))
    }
}

/// Checks that every note appears, and that each run ends promptly and with the right banner.
pub(super) fn check_runs(lesson: &Lesson, index: usize, rehearsal: &Rehearsal, report: &mut Report) {
    let step = &lesson.steps[index];
    let subject = step_subject(lesson, index);
    report.record(LessonCheck::RunsAreWatchable, &subject, check_notes(step, rehearsal));
    let needs_banner =
        lesson.has_house_style() && frames::is_staged(lesson, index) && step.playground.is_none();
    if needs_banner && !rehearsal.stills.iter().any(|still| still.is_outcome) {
        report.record(LessonCheck::OutcomesAreShown, &subject, Err("no run of this step ends".to_owned()));
    }
    for run in &rehearsal.runs {
        let Some(still) = rehearsal.last_still(run) else { continue };
        let subject = format!("{subject}, {}", still.name);
        if answers_choice(step, run.path) {
            report.record(LessonCheck::RunsAreWatchable, &subject, check_wait(still));
        }
        // A wrong path just stops, and the learner can carry on from there.
        let is_open = matches!(run.path, Path::WrongPath(_)) || step.playground.is_some();
        if still.is_outcome && !is_open && (needs_banner || !step.outcome.is_empty()) {
            report.record(LessonCheck::OutcomesAreShown, &subject, check_banner(step, run));
        }
    }
    for still in &rehearsal.stills {
        let is_good = still.scene.banner.as_ref().is_some_and(|banner| banner.tone == Tone::Good);
        if let Some(property) = still.violations.first().filter(|_| is_good) {
            let message = format!("the banner is `good` while `{property}` is violated");
            report.record(LessonCheck::OutcomesAreShown, &format!("{subject}, {}", still.name), Err(message));
        }
    }
}

fn check_notes(step: &Step, rehearsal: &Rehearsal) -> Result<String, String> {
    let cued =
        rehearsal.runs.iter().flat_map(|run| &run.cues).flat_map(|cue| &cue.notes).map(|note| &note.text);
    let drawn = rehearsal.stills.iter().flat_map(|still| &still.scene.notes).map(|note| &note.text);
    let seen: Vec<&String> = cued.chain(drawn).collect();
    let dial = step.dial.iter().map(|dial| &dial.scene);
    let mut notes = step.notes.iter().chain(step.follow_ups.iter().chain(dial).flat_map(|run| &run.notes));
    match notes.find(|note| !note.text.is_empty() && !seen.contains(&&note.text)) {
        Some(note) => Err(format!("the note “{}” never appears", note.text)),
        None => Ok("every note appears".to_owned()),
    }
}

/// Returns `true` if the run shows the result of a learner's choice.
fn answers_choice(step: &Step, path: Path) -> bool {
    match path {
        Path::Main => step.has_prediction(),
        Path::Dial(_) => step.repairs().is_none(),
        Path::FollowUp(_) | Path::Design(_) => false,
        Path::Mistake(..) | Path::WrongPath(_) | Path::Solution(_) => step.task.is_some(),
    }
}

fn check_wait(still: &Still) -> Result<String, String> {
    let summary = format!("the outcome comes {:.1} s after the learner's choice", still.elapsed_ms / 1_000.0);
    if still.elapsed_ms <= MAX_WAIT_MS {
        Ok(summary)
    } else {
        Err(format!("{summary}; the limit is {} s", MAX_WAIT_MS / 1_000.0))
    }
}

/// Checks that a run ends with a toned banner. For a choice, the tone must agree with the verdict.
fn check_banner(step: &Step, run: &RehearsedRun) -> Result<String, String> {
    let Some(banner) = &run.banner else { return Err("the run ends without a banner".to_owned()) };
    let text = format!("{} {}", banner.number, banner.text);
    let text = text.trim();
    let is_choice = matches!(run.path, Path::Dial(_)) && step.dial.as_ref().is_some_and(|dial| dial.buttons);
    match (banner.tone, is_choice.then_some(run.goal_met)) {
        // Wrong repairs have a check of their own, and the words beside the stage explain a mistake in an open task.
        (_, Some(false)) if step.repairs().is_some() => Ok(format!("ends with “{text}”")),
        _ if step.task.is_some() && matches!(run.path, Path::Mistake(..)) => {
            Ok(format!("ends with “{text}”"))
        }
        (Tone::Neutral, _) => Err(format!("the last banner, “{text}”, needs a `tone`")),
        (Tone::Bad, Some(true)) => Err(format!("a right choice ends with the `bad` banner “{text}”")),
        (Tone::Good, Some(false)) => Err(format!("a wrong choice ends with the `good` banner “{text}”")),
        _ => Ok(format!("ends with “{text}”")),
    }
}
