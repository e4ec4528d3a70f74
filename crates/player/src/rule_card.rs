//! The rule card beside the stage: which of its lines are new, edited or lit in the frame on screen.

use faultline_course::moves::last_move;
use faultline_course::{Lesson, RuleCard, WordedLine};
use faultline_sim::{AnyWorld, Event, EventKind, Timeline};

use crate::{Player, RunId};

/// The number of events for which a line stays lit if no other takes its place.
const MAX_LIT_EVENTS: usize = 40;

/// A line of the card as it's displayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub line: WordedLine,
    pub change: Option<Change>,
}

/// The way in which a line differs from what the learner has read before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// No earlier step had the line in these words.
    New,
    /// The step opened without the line.
    Added,
    /// The step opened with the line, which no longer applies.
    Removed,
    /// The step opened with these words in the line's blank.
    Replaced(String),
}

impl From<WordedLine> for Row {
    fn from(line: WordedLine) -> Row {
        Row { line, change: None }
    }
}

impl Row {
    /// Returns `true` if the line has changed since the step opened.
    pub fn is_edited(&self) -> bool {
        !matches!(self.change, None | Some(Change::New))
    }
}

/// A step's card, with the earlier versions that it's compared to.
pub struct StepCard {
    card: RuleCard,
    /// The slug of the protocol that the step runs, which may not be the lesson's.
    protocol: String,
    /// The lines that earlier steps ended with. Empty if this is the first card.
    known: Vec<WordedLine>,
    /// The card under the step's own settings, or `None` in a slider's step, where no value is the original.
    pub opening: Option<Vec<WordedLine>>,
}

impl StepCard {
    /// Returns the card beside a step's text. A design step has none, because its card is what the learner fills in.
    pub fn new(lesson: &Lesson, step: usize) -> Option<StepCard> {
        let card = lesson.card_at(step);
        if card.is_empty() || lesson.steps[step].design.is_some() {
            return None;
        }
        // Another protocol's card has nothing to compare with, and its code may not be loaded.
        let known = (0..step)
            .filter(|&it| lesson.protocol_at(it) == lesson.protocol_at(step))
            .flat_map(|it| lesson.word_card(&lesson.card_at(it), &lesson.settings_after(it)))
            .collect();
        let has_slider = lesson.steps[step].dial.as_ref().is_some_and(|dial| !dial.buttons);
        let opening = (!has_slider).then(|| lesson.word_card(&card, &lesson.settings_at(step)));
        let protocol = card.lines[0].protocol(lesson).to_owned();
        Some(StepCard { card, protocol, known, opening })
    }

    /// Returns the rows for the current frame of a run. There are none if it's a run of another protocol.
    pub fn rows_in(&self, timeline: &Timeline) -> Vec<Row> {
        if timeline.scenario().protocol == self.protocol { self.rows(timeline.world()) } else { vec![] }
    }

    /// Returns the lines under the knobs of `world`, along with those that have been removed.
    pub fn rows(&self, world: &dyn AnyWorld) -> Vec<Row> {
        let current = self.card.in_world(world);
        let opening = self.opening.as_ref().unwrap_or(&current);
        let row = |id: &str| {
            let find = |lines: &[WordedLine]| lines.iter().find(|line| line.id == id).cloned();
            let (line, change) = match (find(opening), find(&current)) {
                (None, None) => return None,
                (None, Some(line)) => (line, Some(Change::Added)),
                (Some(line), None) => (line, Some(Change::Removed)),
                (Some(old), Some(line)) if old != line => (line, Some(Change::Replaced(old.choice))),
                (Some(_), Some(line)) => {
                    let is_new = !self.known.is_empty() && !self.known.contains(&line);
                    (line, is_new.then_some(Change::New))
                }
            };
            Some(Row { line, change })
        };
        self.card.lines.iter().filter_map(|line| row(&line.id)).collect()
    }
}

/// Returns the row to show where there is room for only one: a repair's edit, or else a lit line, or else a new one.
/// Among equals, a line with a knob goes first, because that's where the protocol decides something.
pub fn featured<'r>(rows: &'r [Row], lit: &[String], is_repair: bool) -> Option<&'r Row> {
    rows.iter().rev().max_by_key(|row| {
        let applies = row.change != Some(Change::Removed);
        let is_lit = applies && lit.contains(&row.line.id);
        let decides = is_lit && !row.line.choice.is_empty();
        // Repairs may share an edit, and differ only in the line that they add to it.
        let is_addition = is_repair && row.change == Some(Change::Added);
        (is_repair && row.is_edited(), is_addition, applies, is_lit, row.change.is_some(), decides)
    })
}

impl Player {
    /// Returns `true` if the line with this ID depends on a choice that the learner has yet to make.
    pub fn is_undecided(&self, line: &str) -> bool {
        let (Some(dial), Some(line)) = (&self.cx.step().dial, self.cx.lesson.card.line(line)) else {
            return false;
        };
        let is_chosen = |knob: &String| dial.scene.settings.set.iter().any(|setting| setting.knob == *knob);
        self.run_id() == Some(RunId::Preview) && line.knobs().any(is_chosen)
    }

    /// Returns the IDs of the lines that light up at the cursor: those that were cited last since the learner's latest move.
    pub fn lit_lines(&self, timeline: &Timeline) -> Vec<String> {
        let (step, world) = (self.cx.step(), timeline.world());
        let mut lines: Vec<_> =
            self.cx.lesson.card.lines.iter().filter(|line| step.shows_line(line)).collect();
        lines.retain(|line| line.protocol(&self.cx.lesson) == world.metadata().slug);
        lines.retain(|line| line.applies(&|knob| world.knob(knob)));

        let start = self.run().map_or(0, crate::Playback::start);
        let since = last_move(timeline, start);
        let (mut lit, mut latest): (Vec<String>, Option<(u32, &Event)>) = (vec![], None);
        for number in (since + 1..=timeline.cursor()).rev().take(MAX_LIT_EVENTS) {
            let Some(event) = timeline.event(number) else { break };
            if latest.is_none_or(|later| look_simultaneous(timeline, (number, event), later)) {
                for line in lines.iter().filter(|line| line.is_cited_by(event, world)) {
                    lit.push(line.id.clone());
                    latest = Some((number, event));
                }
            }
        }
        lit
    }
}

/// Returns `true` if the stage shows two numbered events as one: the later one completes the other's disk write, or they
/// were scheduled for the same instant.
fn look_simultaneous(timeline: &Timeline, earlier: (u32, &Event), (number, later): (u32, &Event)) -> bool {
    let (cause, earlier) = earlier;
    let completes_write = later.kind == EventKind::Synced && later.cause == cause;
    completes_write || later.at == earlier.at && timeline.action_at(number).is_none()
}
