//! Compiles design steps, and attaches their stored attacks.

use std::hash::Hasher;
use std::ops::RangeInclusive;

use faultline_model::StableHasher;

use super::error::{CompileResult, Diagnostic};
use super::form::{AimForm, AttacksForm, CaptionForm, DesignForm, FailureForm, SpannedText, VerdictForm};
use super::lower::BlockContext;
use super::resolve::{Name, unknown};
use crate::{Aim, AimKind, Blank, DesignTask, Failure, Lesson, OutcomeRule, Rules, Step, Verdict};

/// The number of blanks in a step, of choices in a blank, and of aims.
const COUNT: RangeInclusive<usize> = 2..=4;
/// The most moves in a stored attack, which bounds the time that a hostile one can take.
const MAX_MOVES: usize = 200;

impl BlockContext<'_> {
    pub fn design(&self, form: DesignForm) -> CompileResult<DesignTask> {
        let blanks = form.blanks.0.into_iter();
        let blanks: Vec<Blank> = blanks
            .map(|(line, choices)| Blank { line: line.0.value, knob: String::new(), choices })
            .collect();
        if !COUNT.contains(&blanks.len()) || blanks.iter().any(|it| !COUNT.contains(&it.choices.len())) {
            let message = "expected two to four blanks, each with two to four choices";
            return Diagnostic::err(self.span_of_key("blanks"), message);
        }
        for Blank { line, choices, .. } in &blanks {
            if let Some(index) = (1..choices.len()).find(|&it| choices[..it].contains(&choices[it])) {
                let message = format!("the blank `{line}` offers `{}` twice", choices[index]);
                return Diagnostic::err(self.span_of_key("blanks"), message);
            }
        }
        let aims = form.aims.into_iter().map(|aim| self.aim(aim)).collect::<CompileResult<Vec<Aim>>>()?;
        if !COUNT.contains(&aims.len()) || aims.iter().all(|aim| aim.kind == AimKind::Safety) {
            let message = "expected two to four aims, including one with `eventually`, since doing nothing is always safe";
            return Diagnostic::err(self.span_of_key("aims"), message);
        }
        self.refer(self.span_of_key("blanks"), Name::Design);
        let caption = |CaptionForm { when, says }| OutcomeRule {
            when: Some(self.predicate(when)),
            text: self.template(says),
            ..OutcomeRule::default()
        };
        Ok(DesignTask {
            failures: form
                .failures
                .into_iter()
                .filter_map(|it| self.recover(self.failure(it, &blanks)))
                .collect(),
            captions: form.captions.into_iter().map(caption).collect(),
            hints: form.hints.iter().map(|hint| self.inlines(hint)).collect(),
            blanks,
            aims,
            ..DesignTask::default()
        })
    }

    fn aim(&self, form: AimForm) -> CompileResult<Aim> {
        let (kind, predicate) = match (form.never, form.eventually) {
            (Some(harm), None) => (AimKind::Safety, harm),
            (None, Some(job)) => (AimKind::Liveness, job),
            _ => {
                return Diagnostic::err(
                    self.span_of(&form.says),
                    "an aim needs either `never` or `eventually`",
                );
            }
        };
        let text = form.says.0.value;
        Ok(Aim {
            banner: form.banner.unwrap_or_else(|| text.clone()),
            text,
            kind,
            predicate: self.predicate(predicate),
            budget: form.budget.into_iter().collect(),
            stays_down: form.stays_down,
        })
    }

    fn failure(&self, form: FailureForm, blanks: &[Blank]) -> CompileResult<Failure> {
        let mut designs = vec![self.picks(&form.line, &form.choices, blanks)?];
        let blank = designs[0].0;
        for (line, choices) in &form.with.0 {
            designs.push(self.picks(line, choices, blanks)?);
        }
        designs.retain(|(_, picks)| !picks.is_empty());
        Ok(Failure {
            when: self.predicate(form.when),
            designs,
            blank,
            banner: form.banner,
            why: self.inlines(&form.why),
        })
    }

    /// Returns the indexes of a blank and of some of its choices.
    fn picks(
        &self,
        line: &SpannedText,
        choices: &[String],
        blanks: &[Blank],
    ) -> CompileResult<(usize, Vec<usize>)> {
        let find = |noun: &str, name: &str, known: &[&str]| match known.iter().position(|it| *it == name) {
            Some(index) => Ok(index),
            None => Diagnostic::err(self.span_of(line), unknown(noun, name, known)),
        };
        let lines: Vec<&str> = blanks.iter().map(|blank| blank.line.as_str()).collect();
        let blank = find("blank", &line.0.value, &lines)?;
        let offered: Vec<&str> = blanks[blank].choices.iter().map(String::as_str).collect();
        let picks = choices.iter().map(|choice| find("choice", choice, &offered));
        Ok((blank, picks.collect::<CompileResult<_>>()?))
    }
}

/// Completes each design step with the rules of its `task`, the knobs of its blanks, and its verdicts among `stored`.
pub(super) fn link_steps(lesson: &mut Lesson, stored: &[AttacksForm]) {
    for index in 0..lesson.steps.len() {
        let Some(mut design) = lesson.steps[index].design.take() else { continue };
        design.rules = lesson.steps[index].task.take().unwrap_or_default();
        for blank in &mut design.blanks {
            blank.knob = lesson.card.line(&blank.line).map(|line| line.knob.clone()).unwrap_or_default();
        }
        design.checksum = checksum(lesson, index, &design);
        if let Some(block) = stored.iter().find(|block| block.checksum == design.checksum) {
            let verdicts = design.designs().into_iter().map(|picks| verdict(&design, picks, &block.verdicts));
            design.verdicts = verdicts.collect::<Option<_>>().unwrap_or_default();
        }
        lesson.steps[index].design = Some(design);
    }
}

/// Checks a design step against the rest of the lesson.
pub(super) fn check(lesson: &Lesson, index: usize) -> Result<(), String> {
    let step @ Step { design: Some(design), .. } = &lesson.steps[index] else { return Ok(()) };
    if design.rules == Rules::default() {
        return Err("a `design` needs a `task` block, which says what the gremlin may do".to_owned());
    }
    if step.has_script() || step.has_prediction() || !step.follow_ups.is_empty() || !step.goals.is_empty() {
        return Err(
            "a step with a `design` can't have a `script`, `predict`, `again` or `goal` block".to_owned()
        );
    }
    let card = lesson.card_at(index);
    let fillable = || card.lines.iter().filter(|line| !line.knob.is_empty());
    for blank in &design.blanks {
        let Some(line) = fillable().find(|line| line.id == blank.line) else {
            let known: Vec<&str> = fillable().map(|line| line.id.as_str()).collect();
            return Err(unknown("line with a knob", &blank.line, &known));
        };
        if design.blanks.iter().filter(|other| other.knob == blank.knob).count() > 1 {
            return Err(format!("two blanks set the knob `{}`; keep only one", blank.knob));
        }
        if let Some(choice) = blank.choices.iter().find(|choice| line.words_for(choice).is_none()) {
            let known: Vec<&str> = line.choices.iter().map(|(value, _)| value.as_str()).collect();
            return Err(unknown("choice", choice, &known));
        }
    }
    Ok(())
}

/// Hashes the starting position, the moves, the blanks and the aims, but none of their wording.
fn checksum(lesson: &Lesson, step: usize, design: &DesignTask) -> String {
    let scenario = lesson.scenario(&lesson.settings_at(step));
    let setup = lesson.stage_at(step).map(|(_, stage)| stage.before.split_whitespace().collect::<Vec<_>>());
    let aims: Vec<_> =
        design.aims.iter().map(|it| (it.kind, &it.predicate, &it.budget, it.stays_down)).collect();
    let inputs = (
        (scenario.protocol, scenario.nodes, scenario.seed, scenario.overrides, setup),
        design.rules.without_wording(),
        (&design.blanks, aims),
    );
    let mut hasher = StableHasher::default();
    hasher.write(&serde_json::to_vec(&inputs).expect("the inputs have only string keys"));
    if design.rules.flush {
        hasher.write(b"flush");
    }
    format!("{:016x}", hasher.finish())
}

/// Returns the verdict on a design, or `None` if it's missing or malformed.
fn verdict(design: &DesignTask, picks: Vec<usize>, forms: &[VerdictForm]) -> Option<Verdict> {
    let name = design.name(&picks);
    let VerdictForm { breaks, runs, .. } = forms.iter().find(|form| form.design == name)?;
    let (broken, count) = match breaks {
        Some(number) => (Some((0..design.aims.len()).find(|aim| aim + 1 == usize::from(*number))?), 1),
        None => (None, design.aims.len()),
    };
    let attacks: Vec<String> = runs.iter().map(|run| run.replace("; ", "\n")).collect();
    let is_valid = attacks.len() == count && attacks.iter().all(|it| it.lines().count() <= MAX_MOVES);
    is_valid.then_some(Verdict { picks, broken, attacks, is_unproven: false })
}
