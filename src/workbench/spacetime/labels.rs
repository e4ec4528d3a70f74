//! Text annotations: epochs, vector timestamps, message labels, loss reasons and local clock readings.

use faultline_i18n::{tr, translate};
use faultline_model::{Time, sort_by_key};
use faultline_scene::Font;
use faultline_sim::Loss;

use super::axis::Axis;
use super::bands::areas;
use super::drawing::push_line;
use super::geometry::{Frame, NETWORK_Y_PX, distance_to_segment, format_seconds};
use super::model::DiagramModel;
use super::state::DiagramState;
use super::trace::{Arrow, Band, Condition, Dot, Mark, Outcome, Trace};

/// The maximum number of vector timestamps, message labels or loss reasons displayed at a time.
const MAX_NOTES: usize = 60;
/// Vector timestamps are omitted for runs with more nodes than this.
const MAX_VECTOR_LEN: usize = 8;
/// The fonts of `.note` and `.note.count` in `spacetime.css`.
const NOTE_FONT: Font = Font { size: 12.0, bold: false };
const EPOCH_FONT: Font = Font { size: 14.0, bold: true };
/// The distance from a lane up to the baseline of its labels.
const BASELINE_OFFSET_PX: f64 = 9.0;

/// A text annotation that scrolls with the diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// The CSS class.
    pub class: &'static str,
    /// The x coordinate of the center.
    pub x: f64,
    /// The y coordinate of the baseline.
    pub y: f64,
    /// The text to display.
    pub text: String,
}

/// Returns vector timestamps for as many visible events as fit.
pub fn vector_notes(diagram: DiagramState) -> Vec<Note> {
    if !diagram.show_vectors.get() || diagram.names.with(Vec::len) > MAX_VECTOR_LEN {
        return vec![];
    }
    let (frame, (from, to)) = (diagram.frame.get(), diagram.visible());
    diagram.model.with(|model| {
        let Some(causality) = &model.causality else {
            return vec![];
        };
        let count = model.trace.count_in(from, to);
        let on_lanes = model.trace.events_in(from, to).filter(|event| causality.process(*event).is_some());
        let events: Vec<u32> = if count <= 4 * MAX_NOTES { on_lanes.collect() } else { vec![] };
        let mut layout = LabelLayout::default();
        let mut placed = vec![];
        // Timestamps are computed only for the events that get a label, so reserve room for a wide one.
        let widest_entry = causality.len().min(999).to_string();
        let width =
            NOTE_FONT.width(&format!("[{}]", vec![widest_entry; diagram.names.with(Vec::len)].join(" ")));
        for event in events {
            let Some(dot) = model.trace.dot(event).filter(|dot| !frame.is_folded(dot.node)) else {
                continue;
            };
            let position = (frame.x(dot.at), frame.y(dot.node) - BASELINE_OFFSET_PX);
            if placed.len() < MAX_NOTES && layout.try_reserve(position, width) {
                placed.push((event, position));
            }
        }
        let vectors =
            causality.vector_timestamps(&placed.iter().map(|(event, _)| *event).collect::<Vec<_>>());
        let text = |vector: &mut Vec<u32>| {
            vector.resize(model.names.len(), 0);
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

/// Returns a label for each visible event that changed a node's term, ballot or logical clock.
pub fn epoch_notes(diagram: DiagramState) -> Vec<Note> {
    if diagram.show_vectors.get() || diagram.axis.get() == Axis::Sequence {
        return vec![];
    }
    let (frame, (from, to)) = (diagram.frame.get(), diagram.visible());
    diagram.model.with(|model| {
        let mut layout = LabelLayout::default();
        let mut notes = vec![];
        let last_revealed = diagram.last_revealed();
        for (event, epoch) in model.epoch_changes.iter().take_while(|(event, _)| *event <= last_revealed) {
            let is_visible = |dot: &&Dot| (from..=to).contains(&dot.at) && !frame.is_folded(dot.node);
            let Some(dot) = model.trace.dot(*event).filter(is_visible) else { continue };
            let (x, y) = (frame.x(dot.at), frame.y(dot.node) - BASELINE_OFFSET_PX);
            let text = epoch.to_string();
            if layout.try_reserve((x, y), EPOCH_FONT.width(&text)) {
                notes.push(Note { class: "note count", x, y, text });
            }
        }
        notes
    })
}

/// A greedy layout that prevents labels from overlapping.
#[derive(Default)]
struct LabelLayout {
    /// The y coordinate and rightmost occupied x coordinate of each row.
    rows: Vec<(f64, f64)>,
}

impl LabelLayout {
    /// Reserves space for a label centered on `(x, y)`, or returns `false` if it would overlap another.
    /// Labels in the same row must be reserved from left to right.
    fn try_reserve(&mut self, (x, y): (f64, f64), width: f64) -> bool {
        let (from, until) = (x - width / 2.0, x + width / 2.0 + 4.0);
        match self.rows.iter_mut().find(|(row_y, _)| (*row_y - y).abs() < 12.0) {
            Some((_, right)) if *right > from => false,
            Some((_, right)) => {
                *right = until;
                true
            }
            None => {
                self.rows.push((y, until));
                true
            }
        }
    }
}

/// Returns a label with the reason for each lost message, where space allows.
pub fn loss_notes(model: &DiagramModel, frame: &Frame, (from, to): (Time, Time)) -> Vec<Note> {
    let lost = model.trace.flows().filter(|(flow, _)| flow.lost).map(|(_, arrows)| arrows);
    let count: usize = lost.map(|arrows| model.trace.count_ending_in(arrows, from, to)).sum();
    if count == 0 || count > MAX_NOTES || frame.min_gap() < 16.0 {
        return vec![];
    }
    let mut layout = LabelLayout::default();
    let mut notes = vec![];
    for arrow in model.trace.arrows_in(from, to) {
        let Outcome::Lost(loss, _) = arrow.outcome else { continue };
        // Skip the label if the receiver's "down" band starts in view, since the band has the same label.
        let starts_in_view = |band: &Band| {
            band.condition == Condition::Down(arrow.to) && (from..=arrow.ended).contains(&band.from)
        };
        if loss == Loss::Down && model.trace.bands().iter().any(starts_in_view) {
            continue;
        }
        let (x, y) = frame.endpoints(arrow).1;
        let text = loss_reason(loss);
        let width = NOTE_FONT.width(text);
        let center_x = x + 9.0 + width / 2.0;
        if layout.try_reserve((center_x, y + 4.0), width) {
            notes.push(Note { class: "note loss", x: center_x, y: y + 4.0, text: text.to_owned() });
        }
    }
    notes
}

/// Returns a label on each arrow in a window, where space allows. `label` looks up the text by the event in which
/// the arrow ends. The arrows that end in `cited` events go first, and are the only ones in a crowded window.
pub fn message_notes(
    trace: &Trace,
    frame: &Frame,
    (from, to): (Time, Time),
    cited: &[u32],
    label: &dyn Fn(u32) -> String,
) -> Vec<Note> {
    /// The places to try, as fractions of an arrow's length. Starting off center keeps replies clear of requests.
    const POSITIONS: [f64; 5] = [0.3, 0.7, 0.5, 0.15, 0.85];
    let is_in_view = |at: Time| (from..=to).contains(&at);
    let is_drawn = |arrow: &&Arrow| !(frame.is_folded(arrow.from) && frame.is_folded(arrow.to));
    let cited_arrows =
        cited.iter().filter_map(|&event| trace.arrows().get(trace.dot(event)?.arrow? as usize));
    let other_limit = if trace.count_in(from, to) > 4 * MAX_NOTES { 0 } else { 4 * MAX_NOTES };
    let others = trace.arrows_in(from, to).take(other_limit).filter(|arrow| !cited.contains(&arrow.event));
    let mut layout = FreeLayout { font: NOTE_FONT, left: frame.x(from), right: frame.x(to), placed: vec![] };
    for (arrow, class) in
        cited_arrows.map(|arrow| (arrow, "note cited")).chain(others.map(|arrow| (arrow, "note message")))
    {
        // A label would be ambiguous on an arrow that merely passes through the window.
        if layout.placed.len() == MAX_NOTES
            || !is_drawn(&arrow)
            || !is_in_view(arrow.sent) && !is_in_view(arrow.ended)
        {
            continue;
        }
        layout.place(class, label(arrow.event), &points_along(frame, arrow, POSITIONS));
    }
    layout.into_notes()
}

/// Returns all the labels of a sequence, where space allows: faults, new roles, and then the messages, newest first.
/// The arrows of a broadcast share a label, as do the replies that say the same, unless it covers no other arrow.
pub fn sequence_notes(
    model: &DiagramModel,
    frame: &Frame,
    (from, to): (Time, Time),
    pending: &[Arrow],
) -> Vec<Note> {
    const POSITIONS: [f64; 5] = [0.5, 0.65, 0.35, 0.8, 0.2];
    const MAX_CHARS: usize = 18;
    let (trace, sequence) = (&model.trace, model.sequence.borrow());
    if trace.count_in(from, to) > 4 * MAX_NOTES {
        return vec![];
    }
    let mut layout = FreeLayout { font: EPOCH_FONT, left: frame.x(from), right: frame.x(to), placed: vec![] };
    let beside_lane = |(x, y): (f64, f64)| [(x, y - 15.0), (x, y + 16.0)];
    for area in areas(trace, frame, (from, to)).iter().filter(|area| !area.label.is_empty()) {
        layout.place("note loss", area.label.to_owned(), &beside_lane((area.x, area.y + area.height / 2.0)));
    }
    for event in trace.events_in(from, to) {
        if let Some((role, dot)) = sequence.new_role(event).zip(trace.dot(event)) {
            layout.place("note role", translate(role).to_owned(), &beside_lane(frame.position(trace, dot)));
        }
    }
    for Note { class, x, y, text } in loss_notes(model, frame, (from, to)) {
        layout.place(class, text, &[(x, y - 4.0)]);
    }
    let arrows: Vec<&Arrow> = trace.arrows_in(from, to).chain(pending).take(4 * MAX_NOTES).collect();
    let mut labeled: Vec<(&Arrow, &str)> = vec![];
    let mut repeats = vec![];
    for arrow in arrows.iter().copied().rev() {
        let kind = trace.kinds().get(usize::from(arrow.kind)).copied();
        let Some(label) = sequence.label(arrow.msg).filter(|label| !label.is_empty()).or(kind) else {
            continue;
        };
        let is_sibling =
            |other: &Arrow| (other.from == arrow.from || other.to == arrow.to) && other.sent < arrow.ended;
        let text = match label.char_indices().nth(MAX_CHARS) {
            Some((end, _)) => format!("{}…", label[..end].trim_end()),
            None => label.to_owned(),
        };
        let half_width = layout.font.width(&text) / 2.0;
        let covered = |center: &(f64, f64)| {
            let others = arrows.iter().filter(|other| other.msg != arrow.msg);
            others.filter(|other| covers(*center, half_width, frame.endpoints(other))).count()
        };
        let mut points = points_along(frame, arrow, POSITIONS).to_vec();
        if labeled.iter().any(|(other, text)| *text == label && is_sibling(other)) {
            points.retain(|point| covered(point) == 0);
            repeats.push((text, points));
            continue;
        }
        sort_by_key(&mut points, covered);
        if layout.place("note sequence", text, &points) {
            labeled.push((arrow, label));
        }
    }
    for (text, points) in repeats {
        layout.place("note sequence", text, &points);
    }
    layout.into_notes()
}

/// Returns `true` if a line crosses the label at `center`, which is taken to be an ellipse.
fn covers(center: (f64, f64), half_width: f64, (start, end): ((f64, f64), (f64, f64))) -> bool {
    let scaled = |(x, y): (f64, f64)| (x / half_width, y / (EPOCH_FONT.size / 2.0));
    distance_to_segment(scaled(center), scaled(start), scaled(end)) < 1.0
}

/// Returns the points at the given fractions of an arrow's length.
fn points_along(frame: &Frame, arrow: &Arrow, fractions: [f64; 5]) -> [(f64, f64); 5] {
    let (start, end) = frame.endpoints(arrow);
    fractions.map(|t| (start.0 + (end.0 - start.0) * t, start.1 + (end.1 - start.1) * t))
}

/// A greedy layout for labels that aren't in rows, between the x coordinates `left` and `right`.
struct FreeLayout {
    font: Font,
    left: f64,
    right: f64,
    /// Each label, with half of its width.
    placed: Vec<(Note, f64)>,
}

impl FreeLayout {
    /// Centers a label on the first of `points` where it overlaps no other. Returns `false` if there is none.
    fn place(&mut self, class: &'static str, text: String, points: &[(f64, f64)]) -> bool {
        let (half_width, line_height) = (self.font.width(&text) / 2.0 + 3.0, self.font.size + 2.0);
        let is_free = |&(x, y): &(f64, f64)| {
            self.placed.iter().all(|(other, other_half_width)| {
                (other.x - x).abs() >= half_width + other_half_width || (other.y - y).abs() >= line_height
            })
        };
        let in_view = points.iter().filter(|(x, _)| (self.left..=self.right).contains(x));
        let mut centers =
            in_view.map(|(x, y)| (x.min(self.right - half_width).max(self.left + half_width), y + 4.0));
        let Some((x, y)) = centers.find(is_free) else { return false };
        self.placed.push((Note { class, x, y, text }, half_width));
        true
    }

    fn into_notes(self) -> Vec<Note> {
        self.placed.into_iter().map(|(note, _)| note).collect()
    }
}

/// Returns the labels of the events above the lanes, which mark where a recording leaves messages out.
pub fn gap_notes(
    trace: &Trace,
    frame: &Frame,
    (from, to): (Time, Time),
    label: &dyn Fn(u32) -> String,
) -> Vec<Note> {
    let mut layout = LabelLayout::default();
    let note = |event: u32| {
        let dot = trace.dot(event).filter(|dot| dot.mark == Mark::Network)?;
        let text = Some(label(event)).filter(|text| !text.is_empty())?;
        let width = NOTE_FONT.width(&text);
        let (x, y) = (frame.x(dot.at) + 9.0 + width / 2.0, NETWORK_Y_PX + 6.0);
        layout.try_reserve((x, y), width).then_some(Note { class: "note message", x, y, text })
    };
    trace.events_in(from, to).take(40 * MAX_NOTES).filter_map(note).collect()
}

fn loss_reason(loss: Loss) -> &'static str {
    match loss {
        Loss::Dropped | Loss::Filtered => tr!("dropped"),
        Loss::Random => tr!("lost"),
        Loss::Cut => tr!("cut"),
        Loss::Down => tr!("down"),
    }
}

/// Returns an SVG path of the tick marks of skewed clocks, and labels with their local times.
pub fn local_ticks(
    model: &DiagramModel,
    frame: &Frame,
    window: (Time, Time),
    step: u64,
) -> (String, Vec<Note>) {
    let mut path = String::new();
    let mut notes = vec![];
    let mut layout = LabelLayout::default();
    for tick in model.clocks.ticks(window, step) {
        if frame.is_folded(tick.node) {
            continue;
        }
        let (x, y) = ((tick.at - frame.origin) / frame.us_per_px, frame.y(tick.node));
        push_line(&mut path, (x, y - 5.0), (x, y + 5.0));
        let sign = if tick.local < 0 { "−" } else { "" };
        let text = format!("{sign}{}", format_seconds(Time(tick.local.unsigned_abs()), step));
        let width = NOTE_FONT.width(&text);
        if frame.min_gap() >= 16.0 && layout.try_reserve((x, y + 15.0), width) {
            notes.push(Note { class: "note local", x, y: y + 15.0, text });
        }
    }
    (path, notes)
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_model::NodeId;
    use faultline_sim::{Action, Scenario, Timeline};

    use super::*;

    fn model(actions: &[(u32, Action)]) -> DiagramModel {
        let scenario = Scenario { protocol: "raft".to_owned(), nodes: 5, seed: 42, ..Scenario::default() };
        let world = catalog::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        for event in 0..120 {
            match actions.iter().find(|(after, _)| *after == event) {
                Some((_, action)) => timeline.act(action.clone()).map(Some).unwrap(),
                None => timeline.step(),
            };
        }
        DiagramModel::default().sync(&timeline)
    }

    const ALL_TIME: (Time, Time) = (Time(0), Time(u64::MAX));

    #[test]
    fn layout_rejects_overlapping_labels() {
        let mut layout = LabelLayout::default();
        assert!(layout.try_reserve((50.0, 20.0), 40.0));
        assert!(!layout.try_reserve((80.0, 20.0), 40.0), "overlaps the first label");
        assert!(layout.try_reserve((80.0, 60.0), 40.0), "a different row is free");
        assert!(layout.try_reserve((95.0, 20.0), 40.0));
    }

    #[test]
    fn loss_reason_appears_at_end_of_arrow() {
        let model = model(&[(60, Action::Cut(NodeId(2), NodeId(0)))]);
        let frame = Frame::evenly_spaced(6, 38.0, 30.0).with_time_scale(0.0, 100.0);
        let notes = loss_notes(&model, &frame, ALL_TIME);
        assert!(!notes.is_empty() && notes.iter().all(|note| note.text == "cut"), "{notes:?}");
        let lost = model.trace.arrows().iter().filter(|arrow| arrow.is_lost());
        for (note, arrow) in notes.iter().zip(lost) {
            let (x, y) = frame.endpoints(arrow).1;
            assert!(note.x > x && (note.y - y).abs() < 6.0);
        }
        assert!(
            loss_notes(&model, &Frame::evenly_spaced(6, 38.0, 12.0), ALL_TIME).is_empty(),
            "lanes are too close"
        );
    }

    #[test]
    fn message_labels_prefer_cited_arrows_and_never_overlap() {
        let trace = model(&[]).trace;
        let window = (Time(0), trace.end());
        let frame = Frame::evenly_spaced(6, 38.0, 30.0).with_time_scale(0.0, trace.end().0 as f64 / 600.0);
        let cited = trace.arrows().last().unwrap().event;
        let notes = message_notes(&trace, &frame, window, &[cited], &|event| format!("message {event}"));
        assert_eq!((notes[0].class, &notes[0].text), ("note cited", &format!("message {cited}")));
        assert!((5..trace.arrows().len()).contains(&notes.len()), "{}", notes.len());
        for (index, a) in notes.iter().enumerate() {
            let half_width = |note: &Note| NOTE_FONT.width(&note.text) / 2.0;
            assert!(a.x - half_width(a) >= 0.0 && a.x + half_width(a) <= 600.0, "{a:?}");
            for b in &notes[..index] {
                assert!((a.x - b.x).abs() > half_width(a) + half_width(b) || (a.y - b.y).abs() > 12.0);
            }
        }
    }

    #[test]
    fn down_label_is_not_duplicated() {
        let model = model(&[(60, Action::Crash(NodeId(0)))]);
        let frame = Frame::evenly_spaced(6, 38.0, 30.0).with_time_scale(0.0, 100.0);
        assert!(model.trace.arrows().iter().any(Arrow::is_lost));
        assert!(loss_notes(&model, &frame, ALL_TIME).is_empty(), "the band's label is visible");
        let later = (Time(model.trace.dot(61).unwrap().at.0 + 1), model.trace.end());
        assert!(loss_notes(&model, &frame, later).iter().all(|note| note.text == "down"));
        assert!(!loss_notes(&model, &frame, later).is_empty());
    }

    #[test]
    fn only_skewed_lanes_have_ticks() {
        let frame = Frame::evenly_spaced(6, 38.0, 30.0).with_time_scale(0.0, 100.0);
        let window = (Time(0), Time(500_000));
        assert_eq!(local_ticks(&model(&[]), &frame, window, 50_000), (String::new(), vec![]));
        let (path, notes) =
            local_ticks(&model(&[(10, Action::Skew(NodeId(1), -7_000_000))]), &frame, window, 50_000);
        assert!(path.matches('M').count() > 3);
        assert!(
            notes.iter().all(|note| note.text.starts_with('−') && note.y == 38.0 + 30.0 + 15.0),
            "{notes:?}"
        );
    }
}
