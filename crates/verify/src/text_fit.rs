//! Checks that each card of a step's text fits on a phone without scrolling.
//!
//! The sizes are in CSS pixels. They mirror `style/phone.css`, and `e2e/tests/phone.spec.ts` checks that the two agree.

mod design;
pub(super) mod quiz;
mod typeset;

use faultline_course::{
    Block, Choice, ClientRequest, Dial, Goal, Inline, Lesson, Rules, Step, XAxis, plain_text,
};
use faultline_player::activity::{Dares, describe_dead_end};
use faultline_player::deck::{Card, CardKind, Part};
use faultline_player::rehearsal::{Rehearsal, Still, TextState};
use faultline_player::rule_card::StepCard;
use faultline_scene::{Planner, Weight, Window};

use self::typeset::Style;
use super::{LessonCheck, Report, frames, step_subject};

const PHONE: Window = Window::new(390, 750);
const HEADER: f64 = 48.0;
const FOOTER: f64 = 52.0;
/// The heights of what can come between the stage and the text.
const CHART: f64 = 76.0;
const LARGE_CHART: f64 = 152.0;
const DIAGRAM: f64 = 124.0;
/// The height of the folded rule card.
const RULE_STRIP: f64 = 36.0;
/// The spacing that a card gives up below that strip.
const SAVED_SPACING: f64 = 4.0;
/// The same for a playground's dares and controls, which also move closer together.
const PLAYGROUND_SAVED_SPACING: f64 = 14.0;

const WIDTH: f64 = 358.0;
/// The space above and below a card's parts, together.
const PADDING: f64 = 12.0;
/// The space between parts, paragraphs and options.
const GAP: f64 = 6.0;
const TOUCH_TARGET: f64 = 44.0;
const STAR: f64 = 34.0;
const BUDGET: f64 = 28.0;
/// The space above and below the text in a tinted box, together.
const BOX_PADDING: f64 = 12.0;
/// The width of a condition's tick, and the space between conditions.
const TICK: f64 = 22.0;
const CONDITION_GAP: f64 = 14.0;

const BODY: Style = Style { size: 16.0, line_height: 22.0, weight: Weight::Normal, width: WIDTH };
const BOLD: Style = Style { weight: Weight::Bold, ..BODY };
const SMALL: Style = Style { size: 15.0, line_height: 20.0, ..BODY };
const TITLE: Style = Style { size: 19.0, line_height: 24.0, width: WIDTH - 48.0, ..BOLD };
const CAPTION: Style = Style { weight: Weight::Semibold, width: WIDTH - 15.0, ..BODY };
const OPTION: Style = Style { line_height: 19.0, weight: Weight::Semibold, width: WIDTH - 50.0, ..BODY };
const HALF_OPTION: Style = Style { width: (WIDTH - GAP) / 2.0 - 50.0, ..OPTION };
const BOXED: Style = Style { width: WIDTH - 24.0, ..SMALL };
const DARE: Style = Style { line_height: 20.0, width: WIDTH - 90.0, ..BOLD };
const UNDER_DARE: Style = Style { width: WIDTH - 38.0, ..SMALL };

/// The height of a card, and the height that there is for it.
struct Fit<'a> {
    still: &'a Still,
    height: f64,
    room: f64,
}

/// Records a finding for each card of a step, at the moment when it's fullest. Translations may scroll.
///
/// `planner` has laid out the earlier steps, because a stage that has grown keeps its height.
pub(super) fn check_step(
    lesson: &Lesson,
    index: usize,
    rehearsal: &Rehearsal,
    planner: &mut Planner,
    report: &mut Report,
) {
    if !lesson.lang.is_empty() {
        return;
    }
    let step = &lesson.steps[index];
    let alone = frames::draw(&rehearsal.stills, PHONE);
    let in_turn = frames::draw_after(&rehearsal.stills, PHONE, planner);
    let stage = tallest(alone.iter().chain(&in_turn).map(|frame| frame.height));
    let has_rules = StepCard::new(lesson, index).is_some();
    for kind in CardKind::ALL {
        let fits = rehearsal.stills.iter().filter_map(|still| {
            let card = still.text.deck.cards.iter().find(|card| card.kind == kind)?;
            let height = Text { lesson, step, rehearsal, state: &still.text }.card(card);
            let (rules, saved) = match card.parts {
                _ if !has_rules => (0.0, 0.0),
                [Part::Playground] => (RULE_STRIP, PLAYGROUND_SAVED_SPACING),
                _ => (RULE_STRIP, SAVED_SPACING),
            };
            let room = f64::from(PHONE.height) - HEADER - stage - lower_pane(step, still) - rules - FOOTER;
            Some(Fit { still, height: height - saved, room })
        });
        let tightest = fits.min_by(|a, b| (a.room - a.height).total_cmp(&(b.room - b.height)));
        let Some(Fit { still, height, room }) = tightest else { continue };
        let summary = format!("the {} card takes {height} of {room} px at {}", kind.as_str(), still.name);
        let excess_lines = ((height - room) / BODY.line_height).ceil();
        let result = if height <= room {
            Ok(summary)
        } else {
            Err(format!("{summary}; lines to cut: {excess_lines}"))
        };
        report.record(LessonCheck::TextFits, &step_subject(lesson, index), result);
    }
}

/// Like [`check_step`] for an incident's replay, whose page puts the incident's title and hook before the prose.
pub(super) fn check_replay(incident: &Lesson, index: usize, rehearsal: &Rehearsal, report: &mut Report) {
    let mut page = incident.clone();
    page.steps[index].title.clone_from(&incident.title);
    page.steps[index].prose.push(Block::Paragraph(vec![Inline::Text(incident.hook.clone())]));
    check_step(&page, index, rehearsal, &mut Planner::default(), report);
}

fn lower_pane(step: &Step, still: &Still) -> f64 {
    match &step.chart {
        Some(chart) if chart.x_axis == XAxis::Time => CHART,
        Some(_) => LARGE_CHART,
        None if still.has_lower_pane => DIAGRAM,
        None => 0.0,
    }
}

/// A step's text at one moment. Its methods return heights, for whichever answer, hint or dare is longest.
struct Text<'a> {
    lesson: &'a Lesson,
    step: &'a Step,
    rehearsal: &'a Rehearsal,
    state: &'a TextState,
}

impl Text<'_> {
    fn card(&self, card: &Card) -> f64 {
        PADDING + stack(card.parts.iter().map(|part| self.part(*part)))
    }

    fn part(&self, part: Part) -> f64 {
        let Text { lesson, step, state, .. } = self;
        let is_puzzle = lesson.puzzle.is_some() && step.repairs().is_none();
        match part {
            Part::Intro if is_puzzle => {
                let label = if step.design.is_some() { "Threat:" } else { "Weakened rule:" };
                let rule = labeled(label, &[Inline::Text(lesson.summary.clone())]);
                stack([SMALL.height(&rule), prose(&step.prose)])
            }
            Part::Intro => stack([TITLE.plain_height(&step.title), prose(&step.prose)]),
            Part::Score if is_puzzle => BODY.line_height,
            Part::Win if is_puzzle => TOUCH_TARGET + BOX_PADDING,
            Part::Explanation if state.shows_explanation => prose(&step.explanation),
            Part::Score | Part::Win | Part::Explanation | Part::Ticks => 0.0,
            Part::Aims => step.design.as_ref().map_or(0.0, design::aims),
            Part::Blanks => step.design.as_ref().map_or(0.0, |it| design::card(lesson, &it.blanks)),
            Part::Guilty => step
                .design
                .as_ref()
                .zip(state.guilty)
                .map_or(0.0, |(it, blank)| design::card(lesson, &it.blanks[blank..=blank])),
            Part::Turns => design::TURNS,
            Part::Remark => SMALL.height(&state.remark),
            Part::Question => self.question(),
            Part::Options => self.options(),
            Part::Answer => self.answer(),
            Part::Slider => step.dial.as_ref().map_or(0.0, slider),
            Part::Goal => stack(step.goals.iter().map(|goal| BOLD.height(&goal.text))),
            Part::Progress => self.progress().max(self.dead_end()),
            Part::Caption => CAPTION.plain_height(&state.caption),
            Part::FollowUp => tallest(
                step.follow_ups
                    .iter()
                    .map(|run| stack([CAPTION.height(&run.caption), BODY.height(&run.explanation)])),
            ),
            Part::Playground => {
                let controls = step.playground.as_ref().map_or(0, |playground| playground.controls.len());
                let stars = step.goals.len() as f64 * STAR;
                stack([tallest(step.goals.iter().map(dare)).max(stars), controls as f64 * TOUCH_TARGET])
            }
        }
    }

    fn question(&self) -> f64 {
        let prediction = self.step.prediction.iter().map(|it| BOLD.height(&it.question));
        tallest(prediction.chain(self.step.dial.iter().map(|dial| BOLD.plain_height(&dial.label))))
    }

    fn options(&self) -> f64 {
        let prediction = self.step.prediction.iter().map(|prediction| {
            let labels: Vec<String> = prediction.options.iter().map(|it| plain_text(&it.text)).collect();
            if prediction.has_short_options() { TOUCH_TARGET } else { option_list(&labels) }
        });
        let choice = self.step.dial.iter().filter(|dial| dial.buttons).map(|dial| {
            let labels = dial.values.iter().map(|it| &it.label).chain([&dial.no_solution_label]);
            let labels: Vec<String> = labels.filter(|it| !it.is_empty()).cloned().collect();
            if dial.has_short_options() { TOUCH_TARGET } else { option_list(&labels) }
        });
        tallest(prediction.chain(choice))
    }

    fn answer(&self) -> f64 {
        if let Some((dial, value)) = self.step.dial.as_ref().zip(self.state.dial_value) {
            // A rehearsal doesn't search, so the right repair has yet to get its line of proof.
            let has_proof = dial.repairs.is_some() && dial.feedback_for(value).is_none();
            let proof = if has_proof { BOXED.line_height } else { 0.0 };
            return BOX_PADDING + OPTION.plain_height(&dial.values[value].label) + self.feedback() + proof;
        }
        tallest(self.step.prediction.iter().map(|prediction| correction(&prediction.options)))
    }

    fn feedback(&self) -> f64 {
        match &self.state.feedback {
            Some((text, true)) => BOXED.height(text),
            Some((text, false)) => BOXED.height(&labeled("Not quite.", text)),
            None => 0.0,
        }
    }

    /// Returns the height of a dead end and its Undo button, which replace the conditions.
    fn dead_end(&self) -> f64 {
        let conditions = self.step.goals.iter().flat_map(|goal| &goal.conditions);
        let missing = conditions.max_by_key(|text| text.len());
        let labels = self.rehearsal.runs.iter().flat_map(|run| &run.move_labels);
        let texts = labels.map(|label| describe_dead_end(true, missing, Some((0, label))));
        boxed(tallest(texts.map(|text| stack([BOXED.plain_height(&text), TOUCH_TARGET]))))
    }

    fn progress(&self) -> f64 {
        let goals = &self.step.goals;
        let hints = goals.iter().flat_map(|goal| &goal.hints).map(|hint| boxed(BOXED.height(hint)));
        let has_limits =
            |it: &&Rules| !it.budget.is_empty() || it.requests.iter().any(ClientRequest::is_counted);
        let budget = self.step.task.iter().filter(has_limits).map(|_| BUDGET);
        let prompt = self.step.predicts_moves().then_some(CAPTION.line_height);
        let remark = tallest(hints.chain([stack(budget.chain(prompt)), boxed(self.feedback())]));
        stack(
            goals
                .iter()
                .filter(|goal| goal.conditions.len() > 1)
                .map(|goal| checklist(&goal.conditions, SMALL))
                .chain([remark]),
        )
    }
}

fn prose(blocks: &[Block]) -> f64 {
    let item = Style { width: WIDTH - 20.0, ..BODY };
    stack(blocks.iter().map(|block| match block {
        Block::Paragraph(line) => BODY.height(line),
        Block::List(lines) => lines.iter().map(|line| item.height(line)).sum(),
    }))
}

/// Returns the height of the longest wrong answer with its feedback, above the right answer.
fn correction(options: &[Choice]) -> f64 {
    let corrected = |option: &Choice| answer(option) + BOXED.height(&labeled("Not quite.", &option.feedback));
    stack([
        tallest(options.iter().filter(|it| !it.correct).map(corrected)),
        stack(options.iter().filter(|it| it.correct).map(answer)),
    ])
}

fn answer(option: &Choice) -> f64 {
    BOX_PADDING + OPTION.height(&option.text)
}

/// Returns the height of a list of options, which has two columns if it's long.
fn option_list(labels: &[String]) -> f64 {
    let (columns, style) = if labels.len() > 4 { (2, HALF_OPTION) } else { (1, OPTION) };
    stack(labels.chunks(columns).map(|row| tallest(row.iter().map(|label| option(label, style)))))
}

fn option(label: &str, style: Style) -> f64 {
    if label.is_empty() { 0.0 } else { (style.plain_height(label) + 8.0).max(TOUCH_TARGET) }
}

/// Returns the height of a dial's sliders, which stand side by side, each below its label and value.
fn slider(dial: &Dial) -> f64 {
    let width = if dial.second_dial.is_some() { (WIDTH - 20.0) / 2.0 } else { WIDTH };
    let values = dial.values.iter().flat_map(|value| value.label.split(Dial::SEPARATOR));
    let value_width = values.map(|value| BOLD.text_width(value)).fold(0.0, f64::max);
    let style = Style { width: width - value_width - 10.0, ..BOLD };
    let labels = dial.second_dial.iter().map(|(label, _)| label).chain([&dial.label]);
    stack([
        checklist(&dial.aims, SMALL),
        tallest(labels.map(|label| style.plain_height(label))) + TOUCH_TARGET,
        option(&dial.no_solution_label, OPTION),
    ])
}

fn checklist(items: &[String], style: Style) -> f64 {
    style.wrapped_height(items.iter().map(|text| (TICK + style.text_width(text), CONDITION_GAP)))
}

fn dare(goal: &Goal) -> f64 {
    let explanation = labeled("What happened:", &goal.explanation);
    let remarks = goal.hints.iter().chain([&explanation]).map(|text| UNDER_DARE.height(text));
    let missable = goal.conditions.iter().rev().skip(1);
    let remarks = remarks.chain(missable.map(|it| UNDER_DARE.plain_height(&Dares::describe_near_miss(it))));
    DARE.height(&goal.text).max(TOUCH_TARGET)
        + tallest(remarks.chain([checklist(&goal.conditions, UNDER_DARE)]))
}

/// Puts a label in bold before `text`.
fn labeled(label: &str, text: &[Inline]) -> Vec<Inline> {
    [&[Inline::Strong(vec![Inline::Text(format!("{label} "))])], text].concat()
}

fn boxed(height: f64) -> f64 {
    if height > 0.0 { height + BOX_PADDING } else { 0.0 }
}

/// Returns the height of a column, in which empty items take no room.
fn stack(heights: impl IntoIterator<Item = f64>) -> f64 {
    heights
        .into_iter()
        .filter(|height| *height > 0.0)
        .reduce(|above, below| above + GAP + below)
        .unwrap_or(0.0)
}

fn tallest(heights: impl Iterator<Item = f64>) -> f64 {
    heights.fold(0.0, f64::max)
}
