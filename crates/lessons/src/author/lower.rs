//! From what an author writes to the typed lesson.

use std::ops::Range;

use faultline_check::Bounds;
use faultline_experiments::{Repeat, experiments};
use faultline_model::{ParseTimeError, Span};
use faultline_sim::{Predicate, Script};

use super::error::{Outcome, Wrong};
use super::form::{
    AgainForm, ChartForm, ChoiceForm, ContrastForm, DialForm, FixForm, GoalForm, Knobs, NoteForm,
    PredictForm, QuizForm, SearchForm, SideForm, SourceForm, Text, TrialForm, TryForm, WordsForm,
};
use super::{markdown, yaml};
use crate::Words;
use crate::lesson::{
    Chart, Choice, Contrast, Dial, Fix, Goal, Note, Offer, Prediction, Question, Scene, Searched, Setting,
    Settings, Side, Source, Trial, Try,
};
use crate::prose::Inline;

/// The most values of a dial.
const MAX_VALUES: usize = 24;
/// The longest value of a dial, bytes.
const MAX_VALUE: usize = 200;

/// The file and the block that is being read.
pub(super) struct Within<'a> {
    pub text: &'a str,
    pub range: Range<usize>,
}

impl Within<'_> {
    pub fn place(&self, what: &Text) -> Range<usize> {
        yaml::span(self.text, &self.range, what)
    }

    pub fn line(&self, what: &Text) -> Outcome<Vec<Inline>> {
        markdown::inlines(&what.0.value, &self.place(what))
    }

    /// A script within YAML. Its own lines are not lines of the file, so the error says which is meant.
    pub fn script(&self, what: Text) -> Outcome<String> {
        let place = self.place(&what);
        match Script::parse(&what.0.value) {
            Ok(_) => Ok(what.0.value),
            Err(error) => Wrong::at(place, format!("in this script, {error}")),
        }
    }

    pub fn name(&self, what: Text) -> Outcome<String> {
        let place = self.place(&what);
        let name = what.0.value;
        let fits = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if name.is_empty() || name.len() > 60 || !name.chars().all(fits) || name.starts_with('-') {
            return Wrong::at(
                place,
                "a short name has lower case letters, digits and hyphens: `two-leaders`",
            );
        }
        Ok(name)
    }

    pub fn experiment(&self, name: &Text) -> Outcome<Offer> {
        let Some(found) = faultline_experiments::find(&name.0.value) else {
            let known: Vec<&str> = experiments().iter().map(|experiment| experiment.slug).collect();
            return Wrong::at(
                self.place(name),
                format!("there is no experiment of that name; there are: {}", known.join(", ")),
            );
        };
        let once = found.arms.iter().all(|arm| arm.repeat == Repeat::Once);
        Ok(Offer {
            slug: found.slug.to_owned(),
            title: found.title.to_owned(),
            about: found.about.to_owned(),
            trials: if once { 1 } else { found.trials },
        })
    }

    pub fn trial(&self, form: TrialForm) -> Outcome<Trial> {
        super::check_seed(form.seed.unwrap_or(0), &self.range)?;
        let settings =
            Settings { protocol: form.protocol, nodes: form.nodes, seed: form.seed, set: form.set.0 };
        Ok(Trial { settings, script: self.script(form.script)? })
    }

    fn choices(&self, forms: Vec<ChoiceForm>) -> Outcome<Vec<Choice>> {
        if !(2..=4).contains(&forms.len()) {
            return Wrong::at(
                self.range.clone(),
                format!("two to four options, and here are {}", forms.len()),
            );
        }
        if forms.iter().filter(|form| form.right).count() != 1 {
            return Wrong::at(self.range.clone(), "exactly one option has `right: true`");
        }
        let choice = |form: ChoiceForm| {
            Ok(Choice {
                text: self.line(&form.text)?,
                right: form.right,
                feedback: self.line(&form.feedback)?,
                belief: form.belief.map(|trial| self.trial(trial)).transpose()?,
            })
        };
        forms.into_iter().map(choice).collect()
    }

    pub fn prediction(&self, form: PredictForm) -> Outcome<Prediction> {
        Ok(Prediction {
            question: self.line(&form.question)?,
            options: self.choices(form.options)?,
            needs_all: form.needs_all,
        })
    }

    pub fn notes(&self, forms: Vec<NoteForm>) -> Outcome<Vec<Note>> {
        let note = |form: NoteForm| {
            let says = form.says.0.value.trim().to_owned();
            let count = says.split_whitespace().count();
            if count > Note::MAX_WORDS {
                let why = format!("{count} words: a note has at most {}", Note::MAX_WORDS);
                return Wrong::at(self.place(&form.says), why);
            }
            match form.at.0.value.parse() {
                Ok(at) => Ok(Note { at, when: form.when, says }),
                Err(why) => Wrong::at(self.place(&form.at), why),
            }
        };
        forms.into_iter().map(note).collect()
    }

    pub fn again(&self, form: AgainForm) -> Outcome<Scene> {
        super::check_seed(form.seed.unwrap_or(0), &self.range)?;
        Ok(Scene {
            about: self.line(&form.about)?,
            settings: Settings { nodes: form.nodes, seed: form.seed, set: form.set.0, protocol: None },
            before: form.before.map(|script| self.script(script)).transpose()?.unwrap_or_default(),
            script: self.script(form.script)?,
            notes: self.notes(form.notes)?,
        })
    }

    pub fn dial(&self, mut form: DialForm) -> Outcome<Dial> {
        let second = form.second.take().map(|second| {
            let pair = |one: &Setting, other: &Setting| Setting {
                knob: format!("{}{}{}", one.knob, Dial::AND, other.knob),
                value: format!("{} {}", one.value, other.value),
            };
            let others = &second.values.0;
            let pairs = form.values.0.iter().flat_map(|one| others.iter().map(move |other| pair(one, other)));
            form.values.0 = pairs.take(MAX_VALUES + 1).collect();
            (second.label, others.len())
        });
        if form.values.0.len() < 2 {
            return Wrong::at(self.range.clone(), "a dial has at least two `values`");
        }
        // They are put into the run wherever it says `$`: without these bounds it could grow without end.
        let fits = |value: &Setting| value.value.len() <= MAX_VALUE && !value.value.contains(Dial::MARK);
        if form.values.0.len() > MAX_VALUES || !form.values.0.iter().all(fits) {
            let why = format!(
                "a dial has at most {MAX_VALUES} `values`, each of at most {MAX_VALUE} signs and without `$`"
            );
            return Wrong::at(self.range.clone(), why);
        }
        if form.goal.is_some() != form.none.is_empty() {
            let why =
                "either `goal`, which one of the values reaches, or `none`, which says that no value does it";
            return Wrong::at(self.range.clone(), why);
        }
        let scene = Scene {
            about: vec![],
            settings: Settings { set: form.set.0, ..Settings::default() },
            before: form.before.unwrap_or_default(),
            script: form.script,
            notes: self.notes(form.notes)?,
        };
        let DialForm { label, values, goal, none, buttons, says, .. } = form;
        if let Some(other) = says.0.iter().find(|says| values.0.iter().all(|value| value.knob != says.knob)) {
            return Wrong::at(
                self.range.clone(),
                format!("`says` speaks of “{}”, which is no value", other.knob),
            );
        }
        let dial = Dial { label, values: values.0, second, scene, goal, none, buttons, says: says.0 };
        for value in 0..dial.values.len() {
            let scene = dial.at(value).unwrap_or_default();
            for script in [&scene.before, &scene.script] {
                if let Err(error) = Script::parse(script) {
                    let at = &dial.values[value].knob;
                    return Wrong::at(self.range.clone(), format!("at “{at}”, {error}"));
                }
            }
        }
        Ok(dial)
    }

    pub fn span(&self, text: &str) -> Outcome<Span> {
        text.parse().or_else(|error: ParseTimeError| Wrong::at(self.range.clone(), error.to_string()))
    }

    pub fn chart(&self, form: ChartForm) -> Outcome<Chart> {
        let beside = |pair: Setting| match pair.value.split_once(' ') {
            Some((knob, value)) => {
                Ok((pair.knob, Setting { knob: knob.to_owned(), value: value.to_owned() }))
            }
            None => {
                Wrong::at(self.range.clone(), "beside stand a knob and its value: `By chance: choice random`")
            }
        };
        let computed = |text: &String| match text.strip_suffix('%').map(str::parse::<f64>) {
            Some(Ok(percent @ 0.0..=100.0)) => Ok(percent / 100.0),
            _ => text.parse::<u32>().map(f64::from).or_else(|_| self.span(text).map(|span| span.0 as f64)),
        };
        Ok(Chart {
            formula: form.formula.iter().map(computed).collect::<Outcome<_>>()?,
            also: form.also.0,
            above: form.above.map(|text| self.span(&text)).transpose()?,
            beside: form.beside.0.into_iter().map(beside).collect::<Outcome<_>>()?,
            title: form.title,
            of: form.of,
            shows: form.shows,
            across: form.across,
            names: form.names,
        })
    }

    pub fn contrast(&self, form: ContrastForm) -> Outcome<Contrast> {
        let side = |side: SideForm| Ok(Side { label: side.label, trial: self.trial(side.trial)? });
        Ok(Contrast {
            about: self.line(&form.about)?,
            failing: side(form.failing)?,
            fixed: side(form.fixed)?,
        })
    }

    pub fn goal(&self, form: GoalForm) -> Outcome<Goal> {
        let hints = form.hints.iter().map(|hint| self.line(hint)).collect::<Outcome<Vec<_>>>()?;
        if hints.is_empty() {
            return Wrong::at(self.range.clone(), "a goal has at least one hint");
        }
        let search = form.search.map(|search| self.search(search, &form.predicate)).transpose()?;
        Ok(Goal {
            search,
            id: self.name(form.id)?,
            text: self.line(&form.text)?,
            predicate: form.predicate,
            par: form.par,
            tries: form.tries.into_iter().map(|form| self.failed(form)).collect::<Outcome<_>>()?,
            hints,
            solution: self.script(form.solution)?,
            wrong: self.script(form.wrong)?,
            resists: form.resists.map(|fix| self.fix(fix)).transpose()?,
        })
    }

    fn failed(&self, form: TryForm) -> Outcome<Try> {
        Ok(Try { when: form.when, says: self.line(&form.says)?, by: self.script(form.by)? })
    }

    fn fix(&self, form: FixForm) -> Outcome<Fix> {
        let settings = Settings { set: form.set.0, ..Settings::default() };
        Ok(Fix { settings, before: form.before.map(|script| self.script(script)).transpose()? })
    }

    fn search(&self, form: SearchForm, goal: &Predicate) -> Outcome<Searched> {
        let Some(property) = form.property.or_else(|| goal.violated().map(str::to_owned)) else {
            return Wrong::at(self.range.clone(), "`search` needs the `property` that it is to break");
        };
        let usual = Bounds::default();
        let bounds = Bounds {
            timeouts: form.timeouts,
            drops: form.drops,
            duplicates: form.duplicates,
            restarts: form.restarts,
            crashes: form.crashes,
            clocks: form.clocks,
            depth: form.depth.unwrap_or(usual.depth),
            ..usual
        };
        Ok(Searched {
            property,
            settings: Settings { nodes: form.nodes, set: form.set.0, ..Settings::default() },
            before: form.before.map(|script| self.script(script)).transpose()?,
            bounds,
            requests: form.requests,
            states: form.states,
        })
    }

    pub fn question(&self, form: QuizForm) -> Outcome<Question> {
        Ok(Question {
            kind: form.kind,
            question: self.line(&form.question)?,
            stage: form.stage.map(|trial| self.trial(trial)).transpose()?,
            options: self.choices(form.options)?,
        })
    }

    pub fn source(&self, form: SourceForm) -> Outcome<Source> {
        Ok(Source {
            citation: form.citation,
            section: form.section,
            what: self.line(&form.what)?,
            number: form.number,
            status: form.status,
        })
    }
}

pub(super) fn words(form: WordsForm) -> Words {
    let pairs = |knobs: Knobs| knobs.0.into_iter().map(|pair| (pair.knob, pair.value)).collect();
    Words {
        roles: pairs(form.roles),
        messages: pairs(form.messages),
        cells: pairs(form.cells),
        requests: pairs(form.requests),
        clocks: form.clocks,
        no_timers: form.no_timers,
        elapsed: form.elapsed,
        per_second: None,
    }
}

/// A script in a block of its own.
pub(super) fn check_script(text: &str, body: &Range<usize>) -> Outcome<()> {
    match Script::parse(&text[body.clone()]) {
        Ok(_) => Ok(()),
        Err(error) => {
            let span = body.start + error.span.start..body.start + error.span.end;
            let help = if error.help.is_empty() { String::new() } else { format!("; {}", error.help) };
            Wrong::at(span, format!("{}{help}", error.message))
        }
    }
}
