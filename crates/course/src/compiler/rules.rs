//! Compiles open tasks, repairs and playgrounds.

use faultline_model::{Duration, Offset};

use super::error::{CompileResult, Diagnostic};
use super::form::{ControlForm, PlaygroundForm, RepairForm, RequestForm, TaskForm};
use super::lower::BlockContext;
use super::resolve::Name;
use crate::{
    ClientRequest, Control, Dial, DialFeedback, LabeledValue, Lesson, Playground, Repair, Repairs, Rules,
    Settings, Stage, TimerHandle,
};

const MAX_CONTROLS: usize = 3;
/// The maximum number of stops of a knob or a clock, each of which is a move.
const MAX_STOPS: usize = 32;

impl BlockContext<'_> {
    pub fn task(&self, form: TaskForm) -> Rules {
        self.refer(self.range.clone(), Name::Goal);
        if form.requests.len() > Rules::MAX_REQUESTS {
            let message = format!("a step can have at most {} `requests`", Rules::MAX_REQUESTS);
            self.report(self.span_of_key("requests"), message);
        }
        let is_uneven = |it: &RequestForm| {
            !it.pool.is_empty()
                && form.requests.iter().any(|other| other.pool == it.pool && other.times != it.times)
        };
        if form.requests.iter().any(is_uneven) {
            self.report(self.span_of_key("requests"), "the requests in a `pool` need the same `times`");
        }
        Rules {
            waits: form.waits,
            stalls: form.stalls,
            flush: form.flush,
            requests: form.requests.into_iter().map(|request| self.request(request)).collect(),
            timers: form.timers.0.into_iter().map(|(kind, label)| TimerHandle { kind, label }).collect(),
            budget: form.budget.into_iter().collect(),
            targets: form.targets.into_iter().map(|name| self.node_name(name)).collect(),
            hidden: vec![],
            clocks: self.offsets(form.clocks.iter().map(String::as_str), "clocks"),
            timed: form.timed,
            flow: self.optional_duration(form.flow),
        }
    }

    fn optional_duration(&self, text: Option<String>) -> Duration {
        text.and_then(|text| self.recover(self.duration(&text))).unwrap_or_default()
    }

    /// Parses the stops of a clock, which are listed under `key`, into microseconds.
    pub fn offsets<'t>(&self, texts: impl Iterator<Item = &'t str>, key: &str) -> Vec<i64> {
        let offsets =
            texts.map(|text| Some(text.trim_start_matches('+').parse::<Offset>().ok()?.0)).collect();
        self.stops(offsets, key, "offsets such as `-5s`")
    }

    fn stops(&self, stops: Option<Vec<i64>>, key: &str, noun: &str) -> Vec<i64> {
        stops.filter(|stops| stops.is_sorted() && stops.len() <= MAX_STOPS).unwrap_or_else(|| {
            self.report(
                self.span_of_key(key),
                format!("expected up to {MAX_STOPS} {noun}, in ascending order"),
            );
            vec![]
        })
    }

    pub fn request(&self, form: RequestForm) -> ClientRequest {
        let values = form.stops.0.iter().map(|(_, value)| value.parse().ok()).collect();
        let values = self.stops(values, "requests", "integers as `stops`");
        if !values.is_empty() && form.follows.is_none() {
            self.report(
                self.span_of(&form.id),
                "a knob needs `follows`, the observable that gives its value",
            );
        }
        ClientRequest {
            id: self.identifier(form.id),
            at: self.node_name(form.at.unwrap_or(form.by.clone())),
            by: self.node_name(form.by),
            label: form.label,
            run: form.run,
            values: form.values,
            stops: values.into_iter().zip(form.stops.0).map(|(value, (label, _))| (value, label)).collect(),
            follows: form.follows.map(|name| {
                self.refer(self.span_of(&name), Name::Observable(name.0.value.clone()));
                name.0.value
            }),
            times: form.times.unwrap_or(1),
            when: form.when.map(|when| self.predicate(when)),
            after: self.optional_duration(form.after),
            fault: form.fault,
            pool: form.pool,
        }
    }

    pub fn playground(&self, form: PlaygroundForm) -> Playground {
        let PlaygroundForm {
            faults,
            requests,
            timers,
            targets,
            clocks,
            steady,
            slow_motion,
            dots,
            waits,
            controls,
        } = form;
        if controls.len() > MAX_CONTROLS {
            self.report(
                self.span_of_key("controls"),
                format!("a playground can have at most {MAX_CONTROLS} `controls`"),
            );
        }
        let budget = faults.into_iter().map(|fault| (fault, Rules::UNLIMITED)).collect();
        let mut rules =
            self.task(TaskForm { requests, timers, targets, clocks, budget, ..TaskForm::default() });
        rules.requests.iter_mut().for_each(|request| request.times = Rules::UNLIMITED);
        Playground {
            waits,
            rules,
            steady,
            slow_motion,
            dots,
            controls: controls.into_iter().map(|control| self.control(control)).collect(),
        }
    }

    pub(super) fn control(&self, ControlForm { label, run, values, start }: ControlForm) -> Control {
        let (span, values) = (self.span_of(&run), values.labeled_values());
        let start = start.map_or(Some(0), |start| values.iter().position(|value| value.label == start));
        if start.is_none() || !(2..=MAX_STOPS).contains(&values.len()) {
            self.report(
                span.clone(),
                format!("a control needs 2 to {MAX_STOPS} `values`, and `start` must be one of them"),
            );
        }
        for value in values.iter().take(MAX_STOPS) {
            self.check_embedded_script(
                &run.0.value.replace('$', &value.value),
                &span,
                &format!("at “{}”", value.label),
            );
        }
        Control { label, run: run.0.value, values, start: start.unwrap_or_default() }
    }

    pub fn repair(&self, form: RepairForm) -> CompileResult<Dial> {
        let accepted = form.options.iter().filter(|option| option.says.is_none()).count();
        if !(2..=3).contains(&form.options.len()) || accepted != 1 {
            let message = "expected two or three options, exactly one of which has no `says`";
            return Diagnostic::err(self.span_of_key("options"), message);
        }
        self.refer(self.range.clone(), Name::Attack);
        let mut dial = Dial { label: form.question, buttons: true, ..Dial::default() };
        let mut repairs = Repairs { budget: form.budget.into_iter().collect(), ..Repairs::default() };
        if let Some(job) = form.job {
            (repairs.job_caption, repairs.job) = (job.about, self.script(job.script));
        }
        for option in form.options {
            for id in &option.afterward {
                self.refer(self.span_of_word("options", id), Name::Request(id.clone()));
            }
            dial.feedback.extend(option.says.map(|text| DialFeedback { label: option.text.clone(), text }));
            dial.values.push(LabeledValue { label: option.text, value: String::new() });
            repairs.options.push(Repair {
                settings: Settings { set: option.set.0, ..Settings::default() },
                outcome: option.outcome,
                why: option.why,
                banner: option.banner,
                attack: option.attack,
                afterward: option.afterward,
            });
        }
        Ok(Dial { repairs: Some(repairs), ..dial })
    }
}

/// Completes the steps with what they take from the rest of the lesson: a repair gets the stage of its task, and rules
/// get the nodes that are hidden.
pub(super) fn link_steps(lesson: &mut Lesson) {
    for index in 0..lesson.steps.len() {
        let settings = lesson.stage_at(index.saturating_sub(1)).map(|it| it.1.clone());
        if let [.., task, step] = &mut lesson.steps[..=index]
            && step.repairs().is_some()
        {
            step.stage = Some(Stage { script: String::new(), ..settings.unwrap_or_default() });
            step.layout = step.layout.take().or(task.layout.clone());
            step.card_lines = step.card_lines.take().or(task.card_lines.clone());
            step.per_second = step.per_second.or(task.per_second);
            step.labels = step.labels.take().or(task.labels.clone());
            step.casting = match (&task.casting, step.casting.take()) {
                (Some(base), Some(own)) => Some(base.with(&own)),
                (base, own) => own.or(base.clone()),
            };
            if step.outcome.is_empty() {
                step.outcome.clone_from(&task.outcome);
            }
        }
        let parts = lesson.casting_at(index).parts.into_iter();
        let step = &mut lesson.steps[index];
        if let Some(rules) =
            step.task.as_mut().or(step.playground.as_mut().map(|playground| &mut playground.rules))
        {
            rules.hidden = parts.filter_map(|(key, part)| Some((key, part.hidden?))).collect();
        }
    }
}
