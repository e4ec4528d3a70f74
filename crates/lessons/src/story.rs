//! The story clock: how long what happens in a run is on show.
//!
//! Real latencies decide what happens; for a learner a message of five milliseconds has to be there long enough
//! to be read, and an hour in which nothing happens must not last one. So the run is cut into beats, and each
//! is shown as long as it takes to follow it. Which beats there are, and how long each is, follows from the run
//! and from nothing else.

use faultline_model::{Span, Time};
use faultline_sim::{Ahead, FlightView, Timeline, WorldView};

use crate::{Dial, Step, Words};

/// How long a message is on its way before the learner's eyes, milliseconds.
const MESSAGE_MS: f64 = 1_600.0;
/// How long time takes in which nothing is to be seen but timers that run out.
const TIMERS_MS: f64 = 1_400.0;
/// How long time takes in which nothing is to be seen at all.
const QUIET_MS: f64 = 450.0;
/// What is shorter than this is no time that one would notice to be left out.
const SKIPPED: Span = Span::millis(100);
/// How long a run to its outcome may and should take, milliseconds.
const MAX_RUN_MS: f64 = 11_000.0;
const MIN_RUN_MS: f64 = 4_200.0;
/// How long the run of a dial's value may take: it is played at each of them.
const TURNED_MS: f64 = 4_200.0;
/// How long one of several runs may take that follow each other.
const ONE_OF_SEVERAL_MS: f64 = 5_500.0;
/// How long a stretch of a run is that is shown at one speed throughout, milliseconds.
const STEADY_MS: f64 = 100.0;
/// Among how many events the next thing to be seen is looked for.
const LOOKED_AT: u32 = 600;

/// What a run is among those of its step, which decides how long it may be on show.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Showing {
    /// The only one that the step plays.
    Alone,
    /// The first of several that follow each other.
    FirstOfSeveral,
    /// Another of them, at the pace of the one before: what is quicker shall look quicker.
    Next(f64),
    /// That of a dial's value, which is over before the dial is turned on.
    Turned,
}

impl Showing {
    /// Of the runs that a step plays by itself.
    pub fn of(step: &Step) -> Showing {
        if step.again.is_empty() { Showing::Alone } else { Showing::FirstOfSeveral }
    }

    /// Of the run of one value of a dial: what is chosen with a button is looked at longer.
    pub fn turned(dial: &Dial) -> Showing {
        if dial.buttons { Showing::FirstOfSeveral } else { Showing::Turned }
    }
}

/// A stretch of a run that is shown at one speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Beat {
    pub from: Time,
    pub until: Time,
    /// How long it is on show, milliseconds.
    pub ms: f64,
    /// How much time passes in it in which nothing is to be seen, if that is worth a word.
    pub skipped: Option<Span>,
}

/// The clock of one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Story {
    pub words: Words,
    /// By how much each beat is longer or shorter than it would be alone.
    pub pace: f64,
}

impl Default for Story {
    fn default() -> Story {
        Story { words: Words::default(), pace: 1.0 }
    }
}

impl Story {
    /// The clock of a run that is shown from its cursor to event number `outcome`.
    pub fn of(showing: Showing, timeline: &Timeline, outcome: Option<u32>, words: &Words) -> Story {
        let Some(outcome) = outcome.filter(|_| !words.streams()) else {
            return Story { words: words.clone(), ..Story::default() };
        };
        let mut story = match showing {
            Showing::Next(pace) => Story { words: words.clone(), pace },
            _ => Story::to(timeline, outcome, words),
        };
        let most_ms = match showing {
            Showing::Alone => return story,
            Showing::FirstOfSeveral | Showing::Next(_) => ONE_OF_SEVERAL_MS,
            Showing::Turned => TURNED_MS,
        };
        story.pace *= (most_ms / story.length(timeline, outcome).max(1.0)).min(1.0);
        story
    }

    /// The clock that brings a run from its cursor to event number `outcome` in the time that it should take.
    fn to(timeline: &Timeline, outcome: u32, words: &Words) -> Story {
        let alone = Story { words: words.clone(), pace: 1.0 };
        let ms = alone.length(timeline, outcome);
        let pace = if ms > MAX_RUN_MS {
            MAX_RUN_MS / ms
        } else if ms > 0.0 {
            (MIN_RUN_MS / ms).clamp(1.0, 2.0)
        } else {
            1.0
        };
        Story { pace, ..alone }
    }

    /// How long it takes from the cursor to event number `outcome`, milliseconds. Of a very long run the rest
    /// is taken to be as its beginning.
    pub fn length(&self, timeline: &Timeline, outcome: u32) -> f64 {
        let (from, mut ahead, mut ms) = (timeline.cursor(), Ahead::of(timeline), 0.0);
        if let Some(per_second) = self.words.per_second {
            let end = outcome.checked_sub(1).and_then(|last| timeline.events().get(last as usize));
            let takes = end.map_or(0, |event| event.at.since(ahead.world().now()).0);
            return takes as f64 * 1e3 / per_second.0.max(1) as f64;
        }
        while ahead.world().events() < outcome {
            let gone = ahead.world().events() - from;
            if gone > LOOKED_AT {
                return ms * f64::from(outcome - from) / f64::from(gone);
            }
            let Some(beat) = self.beat(&ahead) else { break };
            ms += beat.ms;
            while ahead.world().events() < outcome && ahead.next_due().is_some_and(|due| due <= beat.until) {
                ahead.step();
            }
        }
        ms
    }

    /// The beat that begins now; `None` when nothing is to be seen any more.
    pub fn beat(&self, now: &Ahead<'_>) -> Option<Beat> {
        let from = now.world().now();
        if let Some(per_second) = self.words.per_second {
            let until = from + Span((per_second.0 as f64 * STEADY_MS / 1e3) as u64);
            return Some(Beat { from, until, ms: STEADY_MS, skipped: None });
        }
        let (mut ahead, view) = (now.fork(), now.world().view());
        let due = ahead.next_due()?;
        if let Some(takes) = self.quickest(&view) {
            let ms = due.since(from).0 as f64 / takes * MESSAGE_MS * self.pace;
            return Some(Beat { from, until: due, ms, skipped: None });
        }
        let look = self.look(view);
        for _ in 0..LOOKED_AT {
            ahead.step()?;
            let view = ahead.world().view();
            let until = view.time;
            if self.quickest(&view).is_some() || self.look(view) != look {
                let timers = look.nodes.iter().any(|node| node.arc.is_some());
                let gap = until.since(from);
                let ms = match (gap.0, timers) {
                    (0, _) => 0.0,
                    (_, true) => TIMERS_MS,
                    (_, false) => QUIET_MS,
                };
                return Some(Beat {
                    from,
                    until,
                    ms: ms * self.pace,
                    skipped: Some(gap).filter(|gap| *gap >= SKIPPED),
                });
            }
        }
        None
    }

    /// How long the quickest message on its way takes, microseconds.
    fn quickest(&self, view: &WorldView) -> Option<f64> {
        let takes = |flight: &FlightView| {
            let left = flight.queued_until.unwrap_or(flight.sent_at);
            (flight.due.since(left).0 as f64).max(1.0)
        };
        let moving = view.flights.iter().filter(|flight| !flight.held && self.words.shows(flight));
        moving.map(takes).reduce(f64::min)
    }

    /// What there is to be seen of nodes and links.
    fn look(&self, mut view: WorldView) -> WorldView {
        self.words.apply(&mut view);
        for node in &mut view.nodes {
            node.timers.clear();
            node.writing = 0;
            // A clock that runs wrong shows another time at every event, and nothing has happened to it.
            if node.drift != 0 || node.slewing.is_some() {
                node.offset = 0;
            }
        }
        WorldView { nodes: view.nodes, links: view.links, ..WorldView::default() }
    }
}

/// How long it was, as people say it.
pub fn in_words(gap: Span) -> String {
    let seconds = gap.0 as f64 / 1e6;
    let units = [("a day", "days", 86_400.0), ("an hour", "hours", 3_600.0), ("a minute", "minutes", 60.0)];
    let unit = units.into_iter().find(|(.., length)| seconds > 0.9 * length);
    let (one, many, length) = unit.unwrap_or(("a second", "seconds", 1.0));
    match seconds / length {
        count if count < 1.5 => one.to_owned(),
        count => format!("{count:.0} {many}"),
    }
}

/// How long a note has to stand to be read, milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    if text.is_empty() { 0.0 } else { 400.0 + 230.0 * text.split_whitespace().count() as f64 }
}

#[cfg(test)]
mod tests;
