//! Checks that a quiz question states every taught setting that its answer depends on.

use std::collections::BTreeSet;

use faultline_course::{Control, Dial, Lesson, Question, Setting, Settings, Trial, plain_text};

use super::play::{PlayOutcome, play, start};
use super::{LessonCheck, Report};

/// Reruns the right answer under each setting that the lesson teaches. If that makes it wrong, the question must say
/// which setting it assumes.
pub(super) fn check_question(lesson: &Lesson, index: usize, report: &mut Report) {
    // A translation has the runs of its original, but not its words.
    if !lesson.lang.is_empty() {
        return;
    }
    let question = &lesson.quiz[index];
    let text = plain_text(&question.question);
    let unstated = question.assumes.iter().filter(|(_, words)| words.is_empty() || !text.contains(words));
    let mut problems: BTreeSet<String> =
        unstated.map(|(knob, words)| format!("the question doesn't state `{knob}` as “{words}”")).collect();
    if let Some(proof) = question.proof() {
        let is_declared = |setting: &Setting| question.assumes.iter().any(|(knob, _)| *knob == setting.knob);
        for set in taught_settings(lesson, &lesson.scenario(&proof.settings).protocol) {
            if !set.iter().any(is_declared) && changes_answer(lesson, question, proof, &set) {
                let set: Vec<String> = set.iter().map(|it| format!("{}: {}", it.knob, it.value)).collect();
                problems
                    .insert(format!("the answer changes with `{}`, which `assumes` lacks", set.join(", ")));
            }
        }
    }
    let result = if problems.is_empty() {
        Ok(format!("{} assumptions", question.assumes.len()))
    } else {
        Err(Vec::from_iter(problems).join("; "))
    };
    report.record(LessonCheck::AssumptionsAreStated, &format!("quiz question {}", index + 1), result);
}

/// Returns `true` if the right answer's run fails an `expect` with other knobs. If it fails in another way, the
/// question's story can't happen with them.
fn changes_answer(lesson: &Lesson, question: &Question, proof: &Trial, set: &[Setting]) -> bool {
    let settings = proof.settings.with(&Settings { set: set.to_vec(), ..Settings::default() });
    start(lesson, &settings).is_ok_and(|mut timeline| {
        matches!(play(&mut timeline, &[&question.before, &proof.script]), PlayOutcome::Unmet(_))
    })
}

/// Returns the settings of `protocol` that a learner may have in mind at the end of the lesson: the accepted repairs
/// and choices, and the positions of the playground's controls.
fn taught_settings(lesson: &Lesson, protocol: &str) -> Vec<Vec<Setting>> {
    let mut taught = vec![];
    for (index, step) in lesson.steps.iter().enumerate() {
        if lesson.scenario(&lesson.settings_at(index)).protocol == protocol {
            taught.extend(step.dial.iter().filter(|dial| dial.buttons).flat_map(accepted_settings));
            taught.extend(step.playground.iter().flat_map(|it| &it.controls).flat_map(tuned_settings));
        }
    }
    taught.retain(|set: &Vec<Setting>| !set.is_empty());
    taught
}

/// Returns the knobs of each option that completes a choice or a repair.
fn accepted_settings(dial: &Dial) -> impl Iterator<Item = Vec<Setting>> {
    let accepted = (0..dial.values.len()).filter(|value| dial.feedback_for(*value).is_none());
    accepted.filter_map(|value| match &dial.repairs {
        Some(repairs) => Some(repairs.options.get(value)?.settings.set.clone()),
        None => Some(dial.scene_at(value)?.settings.set),
    })
}

/// Returns the knobs that each position of a control tunes.
fn tuned_settings(control: &Control) -> impl Iterator<Item = Vec<Setting>> {
    let setting = |line: &str| {
        let (knob, value) = line.trim().strip_prefix("tune ")?.split_once(" to ")?;
        Some(Setting { knob: knob.to_owned(), value: value.to_owned() })
    };
    let scripts = control.values.iter().map(|it| control.run.replace(Dial::PLACEHOLDER, &it.value));
    scripts.map(move |script| script.lines().filter_map(setting).collect())
}
