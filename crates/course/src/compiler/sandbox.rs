//! Compiles the `sandbox` key of a protocol's presentation.

use std::mem::take;

use faultline_catalog::claims::Spec;
use faultline_model::FigureKind;
use faultline_scene::is_panel_figure;
use faultline_sim::{Action, Run, Scenario, Script};

use super::error::{CompileError, CompileResult, Diagnostic};
use super::form::{SandboxFile, SandboxForm, SituationForm, SpannedText};
use super::lower::{self, BlockContext};
use super::{presentation, rules};
use crate::runs::{new_timeline, run_script};
use crate::sandbox::{Assumption, Sandbox};
use crate::{Block, ClientRequest, Control, Labels, Lesson, RuleCard, Rules, Setting, Settings, Step};

/// Returns the text of the golden script with a given name, or an empty string if there is none.
type ReadScript<'a> = &'a dyn Fn(&str) -> String;

/// Compiles the sandbox that builds on `playground`. `file` is the presentation's name in error messages.
pub(crate) fn compile_sandbox(
    file: &str,
    playground: Lesson,
    spec: &Spec,
    read_script: ReadScript<'_>,
) -> Result<Sandbox, CompileError> {
    let source = presentation::source(&playground.protocol).map_or("", String::as_str);
    let context = BlockContext::new(source, 0..source.len());
    let sandbox = context.sandbox(playground, spec, read_script);
    let mut errors = vec![];
    context.finish(&mut errors);
    errors.pop().map_or(sandbox, Err).map_err(|error| error.into_error(file, source))
}

/// Returns the run of a script up to a few events before its violation, but at least up to its last intervention that
/// isn't a delivery. Returns `None` if the script fails or violates nothing.
fn search_start(text: &str) -> Option<Run> {
    const EVENTS_LEFT: u32 = 5;
    let script = Script::parse(text).ok()?;
    let mut timeline = new_timeline(script.scenario(Scenario::default())).ok()?;
    script.without_header().run(&mut timeline).ok()?;
    let violation =
        (1..=timeline.len()).find(|event| timeline.world_after(*event).violation(None).is_some())?;
    let is_setup =
        |event: &u32| timeline.action_at(*event).is_some_and(|it| !matches!(it, Action::Deliver(_)));
    let setup_end = (1..violation).rfind(is_setup).unwrap_or(0);
    let mut run = Run { cursor: setup_end.max(violation.saturating_sub(EVENTS_LEFT)), ..timeline.to_run() };
    run.truncate_at_cursor();
    Some(run)
}

impl BlockContext<'_> {
    fn sandbox(
        &self,
        playground: Lesson,
        spec: &Spec,
        read_script: ReadScript<'_>,
    ) -> CompileResult<Sandbox> {
        let mut form = self.parse::<Option<SandboxFile>>()?.unwrap_or_default().sandbox;
        let mut default = self.default_situation(playground, &mut form);
        if let Some(text) = &form.per_second {
            default.steps[0].per_second = Some(self.duration(text)?);
        }
        if let Some(ids) = &form.rules {
            default.card = self.chosen_rules(&default.protocol, ids)?;
        }
        let setup = new_timeline(default.scenario(&Settings::default()))
            .and_then(|mut timeline| run_script(&mut timeline, default.setup()).map(|()| timeline))
            .or_else(|error| Diagnostic::err(self.span_of_key("sandbox"), error.to_string()))?;
        let mut situations = vec![default.clone()];
        for situation in take(&mut form.situations) {
            let slug = format!("{}-{}", default.slug, situations.len() + 1);
            situations.push(Lesson { slug, ..self.situation(&default, situation, read_script)? });
        }
        let offsets = [
            self.offsets(form.offsets.iter().map(String::as_str), "sandbox"),
            default.steps[0].rules().map(|rules| rules.clocks.clone()).unwrap_or_default(),
        ];
        let search_starts = form.failures.iter().map(|name| match search_start(&read_script(name)) {
            Some(run) => Ok(run),
            None => Diagnostic::err(
                self.span_of_key("sandbox"),
                format!("`{name}` is not a script that violates a property"),
            ),
        });
        let search_starts = search_starts.collect::<CompileResult<_>>()?;
        let mut sandbox = Sandbox {
            search_starts,
            figures: self.figures(&default, &mut form),
            assumptions: Assumption::all(spec, &default),
            protocol: default.protocol,
            clocks: form.clocks,
            offsets: offsets.into_iter().find(|it| !it.is_empty()).unwrap_or_default(),
            skews_offset: spec.reads_time_of_day && !form.skews_rate,
            sizes: form.sizes,
            counts: form.counts.unwrap_or(["server", "servers"].map(str::to_owned)),
            size_knob: form.size_knob.map(|name| self.size_knob(name, spec)).transpose()?,
            situations,
            setup_length: setup.interventions().len(),
            resized: vec![],
        };
        for size in form.resized {
            let mut base = sandbox.default_for(size.nodes).clone();
            base.set_scenario(&sandbox.with_size(base.scenario(&Settings::default()), size.nodes));
            let mut lesson = self.default_situation(base, &mut size.into());
            lesson.set.retain(|setting| !setting.value.is_empty());
            lesson.steps[0].goals.clear();
            sandbox.resized.push(lesson);
        }
        Ok(sandbox)
    }

    /// Pairs the name of a knob with its default value, which has to be a count.
    fn size_knob(&self, name: String, spec: &Spec) -> CompileResult<(String, u16)> {
        let knob = spec.info.knobs.iter().find(|it| it.knob.name == name);
        match knob.and_then(|it| it.default.parse().ok()) {
            Some(default) => Ok((name, default)),
            None => {
                Diagnostic::err(self.span_of_key("sandbox"), format!("`{name}` is not a knob with a count"))
            }
        }
    }

    /// Returns the lines of a protocol's rule card that have the given IDs.
    fn chosen_rules(&self, protocol: &str, ids: &[String]) -> CompileResult<RuleCard> {
        let mut card = presentation::rule_card_of(protocol);
        card.lines.retain(|line| ids.contains(&line.id));
        match ids.iter().find(|id| card.lines.iter().all(|line| line.id != **id)) {
            Some(id) => Diagnostic::err(self.span_of_key("sandbox"), format!("unknown rule `{id}`")),
            None => Ok(card),
        }
    }

    fn caption(&self, text: Option<&SpannedText>) -> Option<Vec<Block>> {
        Some(vec![Block::Paragraph(self.inlines(text?))])
    }

    fn figures(&self, default: &Lesson, form: &mut SandboxForm) -> Vec<(String, FigureKind)> {
        if form.figures.0.is_empty() {
            let own = default.casting.figure.filter(|kind| is_panel_figure(*kind));
            return own.map(|kind| ("Figure".to_owned(), kind)).into_iter().collect();
        }
        let listed = take(&mut form.figures).0.into_iter();
        listed.filter_map(|(title, kind)| Some((title.0.value, self.variant("figure", &kind.0)?))).collect()
    }

    /// Applies the sandbox's changes to the playground, and leaves out what belongs to its lesson. That includes the
    /// `outcome` rules, which are only true under the playground's own few faults.
    fn default_situation(&self, mut lesson: Lesson, form: &mut SandboxForm) -> Lesson {
        let own_casting = self.casting(take(&mut form.cast), take(&mut form.colors), None);
        lesson.casting = lesson.casting_at(0).with(&own_casting);
        let labels = reveal(lesson.labels_at(0), &presentation::presentation_of(&lesson.protocol).labels);
        lesson.labels = lower::labels(self, take(&mut form.words), &labels);
        lesson.layout = form.layout.take().unwrap_or_else(|| lesson.layout_at(0).clone());
        lesson.nodes = form.nodes.unwrap_or(lesson.nodes);
        lesson.set = latest_settings([take(&mut lesson.set), take(&mut form.set).0].concat());

        let Step { title, prose, mut stage, mut playground, per_second, chart, goals, .. } =
            lesson.steps.remove(0);
        if let Some(script) = form.before.take() {
            stage.get_or_insert_default().before = self.script(script);
        }
        if let Some(dots) = form.dots {
            playground.get_or_insert_default().dots = dots;
        }
        if let Some(requests) = form.requests.take() {
            let unlimited = |request| ClientRequest { times: Rules::UNLIMITED, ..self.request(request) };
            playground.get_or_insert_default().rules.requests = requests.into_iter().map(unlimited).collect();
        }
        if let Some(controls) = form.controls.take() {
            playground.get_or_insert_default().controls =
                controls.into_iter().map(|it| self.control(it)).collect();
        }
        let title = form.title.take().unwrap_or(title);
        let prose = self.caption(form.about.as_ref()).unwrap_or(prose);
        lesson.title.clone_from(&title);
        lesson.steps =
            vec![Step { title, prose, stage, playground, per_second, chart, goals, ..Step::default() }];
        rules::link_steps(&mut lesson);
        Lesson {
            slug: format!("{}-sandbox", lesson.protocol),
            summary: String::new(),
            objectives: vec![],
            keywords: vec![],
            glossary: vec![],
            syllabus: Default::default(),
            ..lesson
        }
    }

    fn situation(
        &self,
        default: &Lesson,
        form: SituationForm,
        read_script: ReadScript<'_>,
    ) -> CompileResult<Lesson> {
        let error = |message: String| Diagnostic { span: self.span_of(&form.title), message };
        let shorten = |script: &str| match &form.until {
            Some(line) => (script.split_once(&format!("\n{line}")).map(|(start, _)| start.to_owned()))
                .ok_or_else(|| error(format!("no line after the first starts with `{line}`"))),
            None => Ok(script.to_owned()),
        };
        let mut lesson = Lesson { title: form.title.0.value.clone(), ..default.clone() };
        let dares = take(&mut lesson.steps[0].goals);
        let (opening, mut script) = match (&form.dare, &form.script) {
            (Some(_), Some(_)) => {
                return Err(error("expected a `dare` or a `script`, but not both".to_owned()));
            }
            (Some(id), None) => {
                let dare = dares.iter().find(|dare| dare.id == *id);
                (
                    default.setup(),
                    shorten(&dare.ok_or_else(|| error(format!("unknown dare `{id}`")))?.solution)?,
                )
            }
            (None, Some(name)) => {
                let text = Some(read_script(name)).filter(|text| !text.is_empty());
                let text = shorten(&text.ok_or_else(|| error(format!("unknown script `{name}`")))?)?;
                let script = Script::parse(&text).map_err(|cause| error(cause.to_string()))?;
                lesson.set_scenario(&script.scenario(default.scenario(&Settings::default())));
                ("", script.without_header().to_string())
            }
            (None, None) => (default.setup(), String::new()),
        };
        script.extend(form.then.into_iter().map(|line| format!("\n{}", self.script(line))));
        // The expectations needn't hold once the learner has turned off a rule.
        let is_command =
            |line: &&str| !line.is_empty() && !line.starts_with('#') && !line.starts_with("expect ");
        let commands: Vec<&str> = script.lines().filter(is_command).collect();
        lesson.set = latest_settings([lesson.set, form.set.0].concat());

        let step = &mut lesson.steps[0];
        step.title.clone_from(&lesson.title);
        step.prose = self.caption(form.about.as_ref()).unwrap_or_default();
        step.stage.get_or_insert_default().before = format!("{opening}\n{}", commands.join("\n"));
        let playground = step.playground.get_or_insert_default();
        playground.waits = false;
        playground.controls.iter_mut().for_each(|control| control.start = value_after(control, &commands));
        lesson.remove_stale_controls(default);
        Ok(lesson)
    }
}

/// Shows the roles, messages and timers that a lesson hides, in the words of the protocol's presentation.
fn reveal(mut labels: Labels, presentation: &Labels) -> Labels {
    for (own, base) in
        [(&mut labels.roles, &presentation.roles), (&mut labels.messages, &presentation.messages)]
    {
        own.retain(|(_, label)| !label.is_empty());
        let missing: Vec<_> =
            base.iter().filter(|(term, _)| own.iter().all(|it| it.0 != *term)).cloned().collect();
        own.extend(missing);
    }
    labels.revealed()
}

/// Keeps only the last setting of each knob.
fn latest_settings(settings: Vec<Setting>) -> Vec<Setting> {
    let mut latest: Vec<Setting> = vec![];
    for setting in settings {
        latest.retain(|earlier| earlier.knob != setting.knob);
        latest.push(setting);
    }
    latest
}

/// Returns the index of the value that a control has after `commands`. A value is recognized by the last line of its script.
fn value_after(control: &Control, commands: &[&str]) -> usize {
    let sets =
        |command: &str, value| control.script(value).is_some_and(|it| it.lines().last() == Some(command));
    let value_of = |command: &&str| (0..control.values.len()).find(|value| sets(command, *value));
    commands.iter().rev().find_map(value_of).unwrap_or(control.start)
}
