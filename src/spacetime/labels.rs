//! What is written into the diagram: counts, vector timestamps, why a message was lost, what clocks read.

use faultline_model::Time;
use faultline_sim::Loss;

use super::board::Board;
use super::geometry::{Frame, clock_text};
use super::picture::line;
use super::story::Story;
use super::trace::{Band, Condition, Dot, End};

/// At most this many vector timestamps are written at once,
const MAX_VECTORS: usize = 60;
/// each with at most this many nodes.
const MAX_ENTRIES: usize = 8;
/// A letter of a label, about.
const LETTER_PX: f64 = 7.2;
/// How far a label stands above its lane.
const ABOVE_PX: f64 = 9.0;

/// A short text in the moving part of the diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// The class in the style sheet.
    pub class: &'static str,
    /// Its middle.
    pub x: f64,
    /// The foot of its letters.
    pub y: f64,
    /// What it says.
    pub text: String,
}

/// The vector timestamps of the visible events that have room for them.
pub fn vector_notes(board: Board) -> Vec<Note> {
    if !board.vectors.get() || board.names.with(Vec::len) > MAX_ENTRIES {
        return vec![];
    }
    let (frame, (from, to)) = (board.frame.get(), board.visible());
    board.story.with(|story| {
        let Some(causality) = &story.causality else {
            return vec![];
        };
        let count = story.trace.count_in(from, to);
        let on_lanes = story.trace.events_in(from, to).filter(|event| causality.process(*event).is_some());
        let events: Vec<u32> = if count <= 4 * MAX_VECTORS { on_lanes.collect() } else { vec![] };
        let mut notes = LabelRoom::default();
        let mut placed = vec![];
        for event in events {
            let Some(dot) = story.trace.dot(event).filter(|dot| !frame.is_folded(dot.node)) else {
                continue;
            };
            let entries = causality.len().to_string().len().min(3) * board.names.with(Vec::len);
            let width = (entries + board.names.with(Vec::len) + 2) as f64 * LETTER_PX;
            let place = (frame.x(dot.at), frame.y(dot.node) - ABOVE_PX);
            if placed.len() < MAX_VECTORS && notes.take(place, width) {
                placed.push((event, place));
            }
        }
        let vectors = causality.vectors(&placed.iter().map(|(event, _)| *event).collect::<Vec<_>>());
        let text = |vector: &mut Vec<u32>| {
            vector.resize(story.names.len(), 0);
            let entries: Vec<String> = vector.iter().map(u32::to_string).collect();
            format!("[{}]", entries.join(" "))
        };
        let note = |((_, (x, y)), mut vector): (&(u32, (f64, f64)), Vec<u32>)| Note {
            class: "note vector",
            x: *x,
            y: *y,
            text: text(&mut vector),
        };
        placed.iter().zip(vectors).map(note).collect()
    })
}

/// What nodes count, at the events at which it changes: a logical clock, a term, a ballot.
pub fn count_notes(board: Board) -> Vec<Note> {
    if board.vectors.get() {
        return vec![];
    }
    let (frame, (from, to)) = (board.frame.get(), board.visible());
    board.story.with(|story| {
        let mut room = LabelRoom::default();
        let mut notes = vec![];
        // What is still to come in a story is not told.
        let told = if board.session.plain() { board.session.cursor() } else { u32::MAX };
        for (event, count) in story.counts.iter().take_while(|(event, _)| *event <= told) {
            let seen = |dot: &&Dot| (from..=to).contains(&dot.at) && !frame.is_folded(dot.node);
            let Some(dot) = story.trace.dot(*event).filter(seen) else { continue };
            let (x, y) = (frame.x(dot.at), frame.y(dot.node) - ABOVE_PX);
            let text = count.to_string();
            if room.take((x, y), text.len() as f64 * LETTER_PX) {
                notes.push(Note { class: "note count", x, y, text });
            }
        }
        notes
    })
}

/// Which room is taken: on each height, up to which x.
#[derive(Default)]
struct LabelRoom {
    taken: Vec<(f64, f64)>,
}

impl LabelRoom {
    /// Takes the room for a label of that width around a place, if it is free. Places must come from
    /// left to right on each height.
    fn take(&mut self, (x, y): (f64, f64), width: f64) -> bool {
        let (from, until) = (x - width / 2.0, x + width / 2.0 + 4.0);
        match self.taken.iter_mut().find(|(height, _)| (*height - y).abs() < 12.0) {
            Some((_, taken)) if *taken > from => false,
            Some((_, taken)) => {
                *taken = until;
                true
            }
            None => {
                self.taken.push((y, until));
                true
            }
        }
    }
}

/// Why messages died, where there is room to say it.
pub fn loss_notes(story: &Story, frame: &Frame, (from, to): (Time, Time)) -> Vec<Note> {
    let lost = story.trace.flows().filter(|(flow, _)| flow.lost).map(|(_, wires)| wires);
    let count: usize = lost.map(|wires| story.trace.count_of(wires, from, to)).sum();
    if count == 0 || count > MAX_VECTORS || frame.least_gap() < 16.0 {
        return vec![];
    }
    let mut free = LabelRoom::default();
    let mut notes = vec![];
    for wire in story.trace.wires_in(from, to) {
        let End::Lost(loss, _) = wire.end else { continue };
        // The band of a node that is down says so itself, where it begins.
        let begins = |band: &Band| {
            band.condition == Condition::Down(wire.to) && (from..=wire.ended).contains(&band.from)
        };
        if loss == Loss::Down && story.trace.bands().iter().any(begins) {
            continue;
        }
        let (x, y) = frame.ends(wire).1;
        let text = reason(loss);
        let width = text.len() as f64 * LETTER_PX;
        let middle = x + 9.0 + width / 2.0;
        if free.take((middle, y + 4.0), width) {
            notes.push(Note { class: "note loss", x: middle, y: y + 4.0, text: text.to_owned() });
        }
    }
    notes
}

/// Why a message was lost, in a word or two.
fn reason(loss: Loss) -> &'static str {
    match loss {
        Loss::Dropped | Loss::Alike => "dropped",
        Loss::Chance => "lost",
        Loss::Cut => "cut",
        Loss::Down => "down",
        Loss::Full => "inbox full",
    }
}

/// The ticks of clocks that are off, on their lanes: the path of the ticks and what they read.
pub fn local_ticks(story: &Story, frame: &Frame, window: (Time, Time), step: u64) -> (String, Vec<Note>) {
    let mut path = String::new();
    let mut notes = vec![];
    let mut free = LabelRoom::default();
    for tick in story.clocks.ticks(window, step) {
        if frame.is_folded(tick.node) {
            continue;
        }
        let (x, y) = ((tick.at - frame.origin) / frame.per_px, frame.y(tick.node));
        line(&mut path, (x, y - 5.0), (x, y + 5.0));
        let sign = if tick.local < 0 { "−" } else { "" };
        let text = format!("{sign}{}", clock_text(Time(tick.local.unsigned_abs()), step));
        let width = text.len() as f64 * LETTER_PX;
        if frame.least_gap() >= 16.0 && free.take((x, y + 15.0), width) {
            notes.push(Note { class: "note local", x, y: y + 15.0, text });
        }
    }
    (path, notes)
}

#[cfg(test)]
mod tests {
    use faultline_catalogue as catalogue;
    use faultline_model::NodeId;
    use faultline_sim::{Action, Scenario, Timeline};

    use super::super::trace::Wire;
    use super::*;

    fn story(acts: &[(u32, Action)]) -> Story {
        let scenario = Scenario { protocol: "raft".to_owned(), nodes: 5, seed: 42, ..Scenario::default() };
        let world = catalogue::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        for event in 0..120 {
            match acts.iter().find(|(after, _)| *after == event) {
                Some((_, action)) => timeline.act(action.clone()).map(Some).unwrap(),
                None => timeline.step(),
            };
        }
        Story::default().follow(&timeline)
    }

    const WHOLE: (Time, Time) = (Time(0), Time(u64::MAX));

    #[test]
    fn labels_take_no_room_that_is_taken() {
        let mut free = LabelRoom::default();
        assert!(free.take((50.0, 20.0), 40.0));
        assert!(!free.take((80.0, 20.0), 40.0), "it would overlap");
        assert!(free.take((80.0, 60.0), 40.0), "another height");
        assert!(free.take((95.0, 20.0), 40.0));
    }

    #[test]
    fn why_a_message_was_lost_stands_where_it_died() {
        let story = story(&[(60, Action::Cut(NodeId(2), NodeId(0)))]);
        let frame = Frame::even(6, 38.0, 30.0).at(0.0, 100.0);
        let notes = loss_notes(&story, &frame, WHOLE);
        assert!(!notes.is_empty() && notes.iter().all(|note| note.text == "cut"), "{notes:?}");
        let deaths = story.trace.wires().iter().filter(|wire| wire.is_lost());
        for (note, wire) in notes.iter().zip(deaths) {
            let (x, y) = frame.ends(wire).1;
            assert!(note.x > x && (note.y - y).abs() < 6.0);
        }
        assert!(loss_notes(&story, &Frame::even(6, 38.0, 12.0), WHOLE).is_empty(), "no room between lanes");
    }

    #[test]
    fn a_node_that_is_down_says_so_once() {
        let story = story(&[(60, Action::Crash(NodeId(0)))]);
        let frame = Frame::even(6, 38.0, 30.0).at(0.0, 100.0);
        assert!(story.trace.wires().iter().any(Wire::is_lost));
        assert!(loss_notes(&story, &frame, WHOLE).is_empty(), "the band begins in sight");
        let later = (Time(story.trace.dot(61).unwrap().at.0 + 1), story.trace.end());
        assert!(loss_notes(&story, &frame, later).iter().all(|note| note.text == "down"));
        assert!(!loss_notes(&story, &frame, later).is_empty());
    }

    #[test]
    fn only_lanes_whose_clock_is_off_have_ticks() {
        let frame = Frame::even(6, 38.0, 30.0).at(0.0, 100.0);
        let window = (Time(0), Time(500_000));
        assert_eq!(local_ticks(&story(&[]), &frame, window, 50_000), (String::new(), vec![]));
        let (path, notes) =
            local_ticks(&story(&[(10, Action::Skew(NodeId(1), -7_000_000))]), &frame, window, 50_000);
        assert!(path.matches('M').count() > 3);
        assert!(
            notes.iter().all(|note| note.text.starts_with('−') && note.y == 38.0 + 30.0 + 15.0),
            "{notes:?}"
        );
    }
}
