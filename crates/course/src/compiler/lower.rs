//! Validates the parsed forms and lowers them to the lesson's data model.

use std::cell::RefCell;
use std::ops::Range;

use faultline_experiments::{Repeat, experiments};
use faultline_model::{Duration, ParseTimeError};
use faultline_sim::script::{Command, ScriptError, Test};
use faultline_sim::{Predicate, Script};
use serde::de::DeserializeOwned;

use super::error::{CompileResult, Diagnostic};
use super::form::{
    ChartForm, ChoiceForm, ConditionForm, DialForm, FollowUpForm, GoalForm, LabelsForm, MistakeForm,
    NoteForm, OrderedMap, PredictForm, QuizForm, SourceForm, SpannedText, TrialForm, VariantForm,
    VariantsForm,
};
use super::resolve::{Name, Reference};
use super::{locate, markdown, yaml};
use crate::lesson::{
    Casting, Chart, Choice, Dial, DialFeedback, ExperimentSummary, ExtraSeries, Goal, LabeledValue, Mistake,
    Note, NoteAnchor, Prediction, Question, ScriptedRun, Settings, Source, Step, Trial, Variant,
};
use crate::prose::Inline;
use crate::{Labels, glossary};

const MAX_DIAL_VALUES: usize = 24;
const MAX_DIAL_VALUE_BYTES: usize = 200;
/// The largest integer that a JavaScript number represents exactly.
const MAX_SEED: u64 = (1 << 53) - 1;
/// The maximum number of syntax errors that are reported for one script.
const MAX_SCRIPT_ERRORS: usize = 10;

/// The source file and the byte range of the block being lowered.
pub(super) struct BlockContext<'a> {
    pub text: &'a str,
    pub range: Range<usize>,
    /// The labels of the front matter, which a `words` block adds to.
    pub labels: Labels,
    /// The terms that the front matter defines.
    pub glossary: Vec<glossary::Entry>,
    /// The names in the block that can be checked only once the whole lesson is known.
    references: RefCell<Vec<Reference>>,
    /// The errors after which the rest of the block could still be checked.
    errors: RefCell<Vec<Diagnostic>>,
}

impl BlockContext<'_> {
    pub fn new(text: &str, range: Range<usize>) -> BlockContext<'_> {
        BlockContext {
            text,
            range,
            labels: Labels::default(),
            glossary: vec![],
            references: RefCell::default(),
            errors: RefCell::default(),
        }
    }

    /// Records a name for [`super::resolve`] to check.
    pub fn refer(&self, span: Range<usize>, name: Name) {
        self.references.borrow_mut().push(Reference { span, name });
    }

    /// Records an error that doesn't stop the block from being compiled.
    pub fn report(&self, span: Range<usize>, message: impl Into<String>) {
        self.errors.borrow_mut().push(Diagnostic { span, message: message.into() });
    }

    /// Reports the error in `result`, if any.
    pub fn recover<T>(&self, result: CompileResult<T>) -> Option<T> {
        result.map_err(|error| self.report(error.span, error.message)).ok()
    }

    /// Adds the reported errors to `errors`, and returns the recorded names.
    pub fn finish(self, errors: &mut Vec<Diagnostic>) -> Vec<Reference> {
        errors.extend(self.errors.into_inner());
        self.references.into_inner()
    }

    /// Parses the block as YAML. If several entries are invalid, it fails with one and reports the others.
    pub fn parse<T: DeserializeOwned>(&self) -> CompileResult<T> {
        yaml::parse(self.text, &self.range).map_err(|first| {
            let entries = yaml::entries(self.text, &self.range);
            let mut errors =
                entries.iter().flat_map(|entry| yaml::entry_errors::<T>(self.text, &self.range, entry));
            let first = errors.next().unwrap_or(first);
            self.errors.borrow_mut().extend(errors);
            first
        })
    }

    /// Returns the line of a top-level key, or the whole block if there is none.
    pub fn span_of_key(&self, key: &str) -> Range<usize> {
        let has_key = |line: &Range<usize>| self.text[line.clone()].split(':').next() == Some(key);
        let line = locate::lines(self.text, &self.range).find(has_key);
        line.map_or(self.range.clone(), |line| locate::trim(self.text, &line))
    }

    /// Returns the location of `word` in the value of a top-level key, or else that of the key.
    pub fn span_of_word(&self, key: &str, word: &str) -> Range<usize> {
        let key = self.span_of_key(key);
        locate::word(self.text, &(key.start..self.range.end), word).unwrap_or(key)
    }

    /// Records the nodes, observables and properties that a predicate names.
    pub fn predicate(&self, predicate: Predicate) -> Predicate {
        let refer = |name| self.refer(self.range.clone(), name);
        let mut pending = vec![&predicate];
        while let Some(part) = pending.pop() {
            match part {
                Predicate::Field { node, .. } if node.starts_with(char::is_uppercase) => {
                    refer(Name::Node(node.clone()))
                }
                Predicate::Field { node, path, .. } => self.refer_to_field(node, path),
                Predicate::Cut(ends) => ends.iter().cloned().map(Name::Node).for_each(refer),
                Predicate::Increases(name) => refer(Name::Field(name.clone())),
                Predicate::InFlight { from, to, .. } => {
                    from.iter().chain(to).cloned().map(Name::Node).for_each(refer)
                }
                Predicate::Operation { process: Some(node), .. } => refer(Name::Node(node.clone())),
                Predicate::Violated(id) | Predicate::Holds(id) => refer(Name::Property(id.clone())),
                _ => {}
            }
            pending.extend(part.parts().iter().rev());
        }
        predicate
    }

    /// Records the observables that a script may read.
    pub fn refer_to_fields(&self, script: &Script) {
        for (_, step) in script.steps() {
            if let Command::Expect(condition) | Command::RunUntil(condition) = &step.command
                && let Test::Field { node, path, .. } = &condition.test
            {
                self.refer_to_field(node, path);
            }
        }
    }

    fn refer_to_field(&self, subject: &str, path: &str) {
        // Observables start with a lowercase letter, and node names usually don't.
        if subject.starts_with(|c: char| c.is_ascii_lowercase()) {
            self.refer(self.range.clone(), Name::Field(format!("{subject}.{path}")));
        }
    }

    /// Validates a run's settings, as far as that's possible without the rest of the lesson.
    pub fn settings(&self, settings: Settings) -> Settings {
        self.check_seed(settings.seed.unwrap_or(0));
        settings
    }

    pub fn check_seed(&self, seed: u64) {
        if seed > MAX_SEED {
            self.report(
                self.span_of_word("seed", &seed.to_string()),
                format!("`seed` must be a whole number up to {MAX_SEED}"),
            );
        }
    }

    /// Parses the name of a node, or of a link as `A->B`.
    pub fn anchor(&self, value: &SpannedText) -> CompileResult<NoteAnchor> {
        let span = self.span_of(value);
        let anchor =
            value.0.value.parse().or_else(|message: String| Diagnostic::err(span.clone(), message))?;
        let names = match &anchor {
            NoteAnchor::Node(name) => vec![name],
            NoteAnchor::Link(from, to) => vec![from, to],
        };
        for name in names {
            self.refer(span.clone(), Name::Node(name.clone()));
        }
        Ok(anchor)
    }

    /// Records an attempt at a goal, which is a script or a list of moves depending on the rest of the step.
    fn attempt(&self, source: SpannedText) -> String {
        let span = self.span_of(&source).start..self.range.end;
        self.refer(span, Name::Attempt(source.0.value.clone()));
        source.0.value
    }

    pub fn span_of(&self, value: &SpannedText) -> Range<usize> {
        yaml::span(self.text, &self.range, value)
    }

    pub fn inlines(&self, value: &SpannedText) -> Vec<Inline> {
        self.recover(markdown::parse_inlines(&value.0.value, &self.span_of(value), &self.glossary))
            .unwrap_or_default()
    }

    /// Validates a script embedded in YAML.
    pub fn script(&self, source: SpannedText) -> String {
        self.check_embedded_script(&source.0.value, &self.span_of(&source), "in this script");
        source.0.value
    }

    /// Validates a script whose YAML string starts at `span`. Each error's message starts with `context`.
    pub fn check_embedded_script(&self, source: &str, span: &Range<usize>, context: &str) {
        for error in self.script_errors(source) {
            let line = locate::script_line(self.text, &(span.start..self.range.end), source, error.line);
            self.report(line.unwrap_or(span.clone()), format!("{context}, {}", describe(&error)));
        }
    }

    /// Validates the script in a `before` or `script` block.
    pub fn check_script_block(&self) {
        let start = self.range.start;
        for error in self.script_errors(&self.text[self.range.clone()]) {
            self.report(start + error.span.start..start + error.span.end, describe(&error));
        }
    }

    /// Returns a script's syntax errors, and records the observables in its valid lines.
    fn script_errors(&self, source: &str) -> Vec<ScriptError> {
        let (mut source, mut errors) = (source.to_owned(), Vec::<ScriptError>::new());
        loop {
            match Script::parse(&source) {
                Ok(script) => self.refer_to_fields(&script),
                Err(error) if errors.len() < MAX_SCRIPT_ERRORS && errors.last() != Some(&error) => {
                    // Blanking the line keeps the positions of the others.
                    let line =
                        locate::lines(&source, &(0..source.len())).nth(error.line - 1).unwrap_or_default();
                    let line = locate::trim(&source, &line);
                    source.replace_range(line.clone(), &" ".repeat(line.len()));
                    errors.push(error);
                    continue;
                }
                Err(_) => {}
            }
            return errors;
        }
    }

    pub fn identifier(&self, value: SpannedText) -> String {
        let name = &value.0.value;
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if name.is_empty() || name.len() > 60 || !name.chars().all(is_allowed) || name.starts_with('-') {
            self.report(
                self.span_of(&value),
                "expected lowercase letters, digits and hyphens, such as `two-leaders`",
            );
        }
        value.0.value
    }

    pub fn experiment(&self, name: &SpannedText) -> CompileResult<ExperimentSummary> {
        let Some(experiment) = faultline_experiments::find(&name.0.value) else {
            let known: Vec<&str> = experiments().iter().map(|experiment| experiment.slug).collect();
            return Diagnostic::err(
                self.span_of(name),
                format!("unknown experiment; expected one of: {}", known.join(", ")),
            );
        };
        let is_deterministic = experiment.arms.iter().all(|arm| arm.repeat == Repeat::Once);
        Ok(ExperimentSummary {
            slug: experiment.slug.to_owned(),
            title: experiment.title.to_owned(),
            about: experiment.description.to_owned(),
            trials: if is_deterministic { 1 } else { experiment.trials },
        })
    }

    pub fn trial(&self, form: TrialForm) -> Trial {
        Trial { settings: self.settings(form.settings()), script: self.script(form.script) }
    }

    fn choices(&self, forms: Vec<ChoiceForm>) -> Vec<Choice> {
        let span = self.span_of_key("options");
        if !(2..=4).contains(&forms.len()) {
            self.report(span, format!("expected two to four options, found {}", forms.len()));
        } else if forms.iter().filter(|form| form.right).count() != 1 {
            self.report(span, "exactly one option must have `right: true`");
        }
        let choice = |form: ChoiceForm| Choice {
            text: self.inlines(&form.text),
            correct: form.right,
            feedback: self.inlines(&form.feedback),
            belief: form.belief.map(|trial| self.trial(trial)),
            node: form.node.map(|name| self.node_name(name)),
        };
        forms.into_iter().map(choice).collect()
    }

    pub fn prediction(&self, form: PredictForm) -> Prediction {
        Prediction {
            question: self.inlines(&form.question),
            options: self.choices(form.options),
            needs_all: form.needs_all,
        }
    }

    pub fn notes(&self, forms: Vec<NoteForm>) -> Vec<Note> {
        let note = |form: NoteForm| {
            let text = form.says.0.value.trim().to_owned();
            let count = text.split_whitespace().count();
            if count > Note::MAX_WORDS {
                let message = format!("a note can have at most {} words, found {count}", Note::MAX_WORDS);
                self.report(self.span_of(&form.says), message);
            }
            let when = self.predicate(form.when);
            Some(Note { anchor: self.recover(self.anchor(&form.at))?, when, text })
        };
        forms.into_iter().filter_map(note).collect()
    }

    pub fn follow_up(&self, form: FollowUpForm) -> CompileResult<ScriptedRun> {
        let settings = self.settings(form.settings());
        if form.continues && (settings != Settings::default() || form.before.is_some()) {
            let message = "a run that `continues` can't have its own settings or `before` script";
            return Diagnostic::err(self.span_of_key("continues"), message);
        }
        Ok(ScriptedRun {
            caption: self.inlines(&form.about),
            settings,
            setup: form.before.map(|script| self.script(script)).unwrap_or_default(),
            script: self.script(form.script),
            notes: vec![],
            button: form.button,
            continues: form.continues,
            explanation: form.explain.map(|text| self.inlines(&text)).unwrap_or_default(),
        })
    }

    /// Returns the predicate that a dial's correct values meet, if any are correct.
    fn dial_goal(&self, form: &DialForm) -> CompileResult<Option<Predicate>> {
        let has_aims = !form.aims.is_empty();
        // Aims that can't both be met come with `none`.
        let endings = [form.goal.is_some(), has_aims || !form.none.is_empty(), form.observation];
        if endings.into_iter().filter(|is_given| *is_given).count() != 1 {
            let message = "a dial needs either `goal` or `aims` (if some value works), `none` (if no value does) \
                           or `observation`, and only one of them";
            return Diagnostic::err(self.range.clone(), message);
        }
        if form.buttons && (has_aims || form.observation) {
            return Diagnostic::err(
                self.span_of_key("buttons"),
                "`aims` and `observation` are only for sliders",
            );
        }
        match &form.aims[..] {
            [] => Ok(form.goal.clone()),
            [first, second] => Ok(Some(Predicate::All(vec![first.when.clone(), second.when.clone()]))),
            _ => Diagnostic::err(
                self.span_of_key("aims"),
                "expected two `aims`, one for each end of the slider",
            ),
        }
    }

    pub fn dial(&self, form: DialForm) -> CompileResult<Dial> {
        let goal = self.dial_goal(&form);
        let (settings, mut values) = (form.settings(), form.values.labeled_values());
        let second_dial = form.second.map(|second| {
            let pair = |a: &LabeledValue, b: &LabeledValue| LabeledValue {
                label: format!("{}{}{}", a.label, Dial::SEPARATOR, b.label),
                value: format!("{} {}", a.value, b.value),
            };
            let second_values = second.values.labeled_values();
            let pairs = values.iter().flat_map(|a| second_values.iter().map(move |b| pair(a, b)));
            values = pairs.take(MAX_DIAL_VALUES + 1).collect();
            (second.label, second_values.len())
        });
        if values.len() < 2 {
            return Diagnostic::err(self.span_of_key("values"), "a dial needs at least two `values`");
        }
        // Values are substituted for `$`, so these limits prevent exponential expansion.
        let is_valid = |value: &LabeledValue| {
            value.value.len() <= MAX_DIAL_VALUE_BYTES && !value.value.contains(Dial::PLACEHOLDER)
        };
        if values.len() > MAX_DIAL_VALUES || !values.iter().all(is_valid) {
            let message = format!(
                "a dial can have at most {MAX_DIAL_VALUES} `values`, each at most {MAX_DIAL_VALUE_BYTES} bytes long and without `$`"
            );
            return Diagnostic::err(self.span_of_key("values"), message);
        }
        let scene = ScriptedRun {
            caption: vec![],
            settings: self.settings(settings),
            setup: form.before.unwrap_or_default(),
            script: form.script,
            notes: self.notes(form.notes),
            ..ScriptedRun::default()
        };
        let DialForm { label, none: no_solution_label, buttons, says, clock, .. } = form;
        if clock.is_some() {
            self.offsets(values.iter().map(|value| value.value.as_str()), "values");
        }
        if let Some((unknown, _)) =
            says.0.iter().find(|(label, _)| values.iter().all(|value| value.label != *label))
        {
            return Diagnostic::err(
                self.span_of_word("says", unknown),
                format!("`says` refers to “{unknown}”, which is not one of the `values`"),
            );
        }
        let dial = Dial {
            label,
            values,
            second_dial,
            scene,
            goal: goal?.map(|goal| self.predicate(goal)),
            aims: form.aims.into_iter().map(|aim| aim.says).collect(),
            is_observation: form.observation,
            no_solution_label,
            buttons,
            baseline: form.baseline,
            feedback: says.0.into_iter().map(|(label, text)| DialFeedback { label, text }).collect(),
            clock: clock.map(|name| self.node_name(name)),
            repairs: None,
        };
        let error_count = self.errors.borrow().len();
        for value in 0..dial.values.len() {
            let scene = dial.scene_at(value).unwrap_or_default();
            for script in [&scene.setup, &scene.script] {
                self.check_embedded_script(
                    script,
                    &self.range,
                    &format!("at “{}”", dial.values[value].label),
                );
            }
            // The other values would mostly repeat the error.
            if self.errors.borrow().len() > error_count {
                break;
            }
        }
        Ok(dial)
    }

    pub fn duration(&self, text: &str) -> CompileResult<Duration> {
        text.parse().or_else(|error: ParseTimeError| {
            Diagnostic::err(
                locate::word(self.text, &self.range, text).unwrap_or(self.range.clone()),
                error.to_string(),
            )
        })
    }

    pub fn chart(&self, form: ChartForm) -> CompileResult<Chart> {
        Ok(Chart {
            extra_series: form
                .also
                .0
                .into_iter()
                .map(|(label, metric)| ExtraSeries { label, metric })
                .collect(),
            above: form.above.map(|text| self.duration(&text)).transpose()?,
            title: form.title,
            metric: form.of,
            statistic: form.shows,
            x_axis: form.across,
            names: form.names,
        })
    }

    pub fn goal(&self, form: GoalForm) -> Goal {
        let hints: Vec<_> = form.hints.iter().map(|hint| self.inlines(hint)).collect();
        if hints.is_empty() {
            self.report(self.span_of_key("hints"), "a goal needs at least one hint");
        }
        self.refer(self.range.clone(), Name::Rules);
        if form.predicate.is_some() != form.conditions.is_empty() {
            self.report(
                self.range.clone(),
                "a goal needs either `conditions` or a `predicate`, but not both",
            );
        }
        Goal {
            id: self.identifier(form.id),
            text: self.inlines(&form.text),
            conditions: form.conditions.iter().map(|condition| condition.says.clone()).collect(),
            predicate: self.predicate(form.predicate.unwrap_or_else(|| combine(&form.conditions))),
            mistakes: form.tries.into_iter().map(|form| self.mistake(form)).collect(),
            hints,
            solution: self.attempt(form.solution),
            needs_reset: form.reset,
            wrong_path: form.wrong.map(|script| self.attempt(script)).unwrap_or_default(),
            explanation: form.explain.map(|text| self.inlines(&text)).unwrap_or_default(),
        }
    }

    pub fn variants(&self, VariantsForm(forms): VariantsForm) -> Vec<Variant> {
        let variant =
            |VariantForm { par, opening }| Variant { par: par.into(), opening: opening.replace(';', "\n") };
        forms.into_iter().map(variant).collect()
    }

    fn mistake(&self, form: MistakeForm) -> Mistake {
        Mistake {
            when: self.predicate(form.when),
            feedback: self.inlines(&form.says),
            script: self.attempt(form.by),
        }
    }

    pub fn question(&self, form: QuizForm) -> Question {
        let stage = form.stage.unwrap_or_default();
        let casting = self.casting(stage.cast, Default::default(), stage.figure);
        let staging = Step {
            layout: stage.layout,
            casting: (casting != Casting::default()).then_some(casting),
            labels: stage.words.map(|words| labels(self, words, &self.labels)),
            per_second: stage.per_second.and_then(|text| self.recover(self.duration(&text))),
            outcome: form.outcome.into_iter().map(|rule| self.outcome_rule(rule)).collect(),
            ..Step::default()
        };
        Question {
            kind: form.kind,
            question: self.inlines(&form.question),
            options: self.choices(form.options),
            staging: (staging != Step::default()).then(|| Box::new(staging)),
            before: form.before.map(|script| self.script(script)).unwrap_or_default(),
            assumes: form.assumes.0,
            shows_code: form.code,
            is_text_only: form.text_only,
            picture: form.picture.map(|trial| self.trial(trial)),
        }
    }

    pub fn source(&self, form: SourceForm) -> Source {
        Source {
            citation: form.citation,
            section: form.section,
            claim: self.inlines(&form.what),
            number: form.number,
            status: form.status,
        }
    }
}

/// Applies a `words` block to the labels that it inherits.
pub(super) fn labels(context: &BlockContext<'_>, form: LabelsForm, base: &Labels) -> Labels {
    let rule = |id: SpannedText| {
        context.refer(context.span_of(&id), Name::ProtocolRule(id.0.value.clone()));
        id.0.value
    };
    let merge = |base: &[(String, String)], OrderedMap(own)| {
        let inherited = base.iter().filter(|(key, _)| own.iter().all(|(other, _)| other != key));
        inherited.chain(&own).filter(|(_, label)| label != "default").cloned().collect()
    };
    Labels {
        roles: merge(&base.roles, form.roles),
        messages: merge(&base.messages, form.messages),
        cells: form.cells.map_or_else(|| base.cells.clone(), |cells| cells.0),
        requests: merge(&base.requests, form.requests),
        reasons: form.reasons.map_or_else(|| base.reasons.clone(), |ids| ids.into_iter().map(rule).collect()),
        no_timers: form.no_timers.unwrap_or(base.no_timers),
        elapsed: form.elapsed.unwrap_or(base.elapsed),
        ..Labels::default()
    }
}

/// Formats a syntax error without its location, which is relative to the script.
fn describe(ScriptError { message, help, .. }: &ScriptError) -> String {
    if help.is_empty() { message.clone() } else { format!("{message}; {help}") }
}

/// Returns the predicate of a goal's conditions: an `all`, or a sequence of them if some come later.
fn combine(conditions: &[ConditionForm]) -> Predicate {
    let groups = conditions.chunk_by(|_, next| !next.later);
    let mut steps: Vec<_> =
        groups.map(|group| Predicate::All(group.iter().map(|it| it.when.clone()).collect())).collect();
    if steps.len() == 1 { steps.remove(0) } else { Predicate::Then(steps) }
}
