//! What is written at nodes and messages, and what assistive technology calls them. Pure.

use std::iter;

use faultline_i18n::{tr, translate};
use faultline_model::{Cell, Duration};
use faultline_sim::{InFlightMessage, Loss, NodeView, Status};

use super::geometry::{Geometry, LabelDetail};
use super::labels::text_width;
use crate::session::LostMessage;

/// A line of a node's label has at most about this many letters before the rest goes to a second one.
const LINE: usize = 24;
/// The same where rows of cards and other marks follow.
const ABOVE_ROWS: usize = 40;
/// How wide the dot of an epoch is, with its space, at the beginning of a line.
pub const DOT: f64 = 16.0;

/// Where a role stands beneath a node, what follows it makes the line no wider.
const ROLE_PX: f64 = 230.0;
/// On a narrow stage several parts in one line beneath a node are no wider.
const NARROW_PX: f64 = 150.0;
/// What is wider than this does not fit within a node.
const WITHIN_PX: f64 = 56.0;

/// What stands within a node under its name.
pub fn role(node: &NodeView) -> String {
    match node.status {
        _ if node.status_label.is_some() => node.status_label.clone().unwrap_or_default(),
        Status::Down => tr!("crashed").to_owned(),
        Status::Left => tr!("has left").to_owned(),
        Status::Paused => tr!("paused").to_owned(),
        Status::Up | Status::Busy => translate(&node.role).to_owned(),
    }
}

/// The role, if it fits within a node; else it stands beneath.
pub fn role_within(node: &NodeView) -> Option<String> {
    Some(role(node)).filter(|role| width_of(role, 6.3) <= WITHIN_PX)
}

/// How large a name is written so that it stays within a node of that radius, pixels.
pub fn name_size(name: &str, radius: f64) -> f64 {
    let (largest, smallest) = (15.0, 12.0);
    // The width of bold letters for their size, about.
    ((2.0 * radius - 12.0) / width_of(name, 0.62)).clamp(smallest, largest)
}

/// How wide a text is whose letters are `letter` wide on average; narrow ones have half of it.
fn width_of(text: &str, letter: f64) -> f64 {
    text.chars().map(|c| if "ijl. ".contains(c) { letter / 2.0 } else { letter }).sum()
}

/// One or two lines beneath a node, as wide as its neighbors allow: its role, if that does not fit within, its
/// epoch, and these cells. `most` is how many lines there may be, and `above_rows` whether rows follow.
pub fn beneath<'n>(
    node: &'n NodeView,
    cells: impl Iterator<Item = &'n Cell>,
    geometry: &Geometry,
    most: usize,
    above_rows: bool,
) -> [String; 2] {
    let room = || geometry.label_room(node.node.index()) - if node.epoch.is_some() { DOT } else { 0.0 };
    let role = role(node);
    match geometry.detail() {
        LabelDetail::Role => [role, String::new()],
        LabelDetail::Line => {
            let width = geometry.label_room(node.node.index()).min(ROLE_PX);
            let rest = parts(node, cells).filter(|part| *part != role);
            [whole(iter::once(role.clone()).chain(rest), width), String::new()]
        }
        LabelDetail::Narrow => {
            let room = room();
            let cells: Vec<Cell> = cells.map(|cell| bare(cell, room)).collect();
            // A role that has no room, neither within nor here, is left to the shape.
            let parts = parts(node, cells.iter()).filter(|part| *part != role || caption_width(part) <= room);
            if most == 1 { [whole(parts, room), String::new()] } else { packed(parts, room) }
        }
        LabelDetail::Full if most == 1 => [whole(parts(node, cells), room()), String::new()],
        LabelDetail::Full => two_lines(parts(node, cells), if above_rows { ABOVE_ROWS } else { LINE }),
    }
}

/// Everything, the first line no longer than `most` letters unless a single part is.
fn two_lines(parts: impl Iterator<Item = String>, most: usize) -> [String; 2] {
    let mut lines = [String::new(), String::new()];
    let mut line = 0;
    for part in parts {
        let long = lines[line].chars().count() + part.chars().count() + 3 > most;
        if line == 0 && long && !lines[0].is_empty() {
            line = 1;
        }
        if !lines[line].is_empty() {
            lines[line].push_str(" · ");
        }
        lines[line].push_str(&part);
    }
    lines
}

/// The first part, and as many of the next as fit beside it whole.
fn whole(parts: impl Iterator<Item = String>, width: f64) -> String {
    let mut line = String::new();
    for part in parts {
        let longer = if line.is_empty() { part } else { format!("{line} · {part}") };
        if !line.is_empty() && caption_width(&longer) > width {
            break;
        }
        line = longer;
    }
    line
}

/// Two lines of as many parts as fit, and the beginning of the next. What stands alone may be as wide as there
/// is room; what is put together is kept short.
fn packed(parts: impl Iterator<Item = String>, width: f64) -> [String; 2] {
    let mut lines = [String::new(), String::new()];
    let mut line = 0;
    for part in parts {
        let longer = if lines[line].is_empty() { part.clone() } else { format!("{} · {part}", lines[line]) };
        if line == 0 && !lines[0].is_empty() && caption_width(&longer) > width.min(NARROW_PX) {
            lines[1] = part;
            line = 1;
        } else {
            lines[line] = longer;
        }
    }
    lines.map(|line| elided(line, width))
}

/// What there is to say beneath a node: its role if it does not fit within, its epoch, these of its cells.
fn parts<'n>(node: &'n NodeView, cells: impl Iterator<Item = &'n Cell>) -> impl Iterator<Item = String> {
    let outside = Some(role(node)).filter(|_| role_within(node).is_none());
    let epoch = node.epoch.map(|epoch| format!("{} {epoch}", translate(node.epoch_name)).trim().to_owned());
    outside.into_iter().chain(epoch).chain(cells.map(said)).filter(|part| !part.is_empty())
}

/// A cell in words.
fn said(cell: &Cell) -> String {
    format!("{} {}", translate(&cell.label), translate(&cell.text)).trim().to_owned()
}

/// A cell without its label where both are wider than that and the value is more than a letter or two: it
/// says more than half of both.
fn bare(cell: &Cell, width: f64) -> Cell {
    let fits = caption_width(&said(cell)) <= width || cell.text.chars().count() < 4;
    if fits { cell.clone() } else { Cell { label: String::new(), ..cell.clone() } }
}

/// A text cut so that it is no wider.
pub fn elided(text: String, width: f64) -> String {
    if caption_width(&text) <= width {
        return text;
    }
    let mut short = text;
    while !short.is_empty() && caption_width(&short) + caption_width("…") > width {
        short.pop();
    }
    // Rather a word less than half a word.
    if let Some(space) = short.rfind(' ').filter(|&space| space * 2 > short.len()) {
        short.truncate(space);
    }
    short.truncate(short.trim_end_matches(|c: char| !c.is_alphanumeric()).len());
    short + "…"
}

/// How wide a text beneath a node is: it is a little larger than those at messages, 13 pixels to 12.
pub fn caption_width(text: &str) -> f64 {
    text_width(text) * 13.0 / 12.0
}

/// A node's accessible name. It begins with the node's id.
pub fn name_of(node: &NodeView) -> String {
    // A story says with one word what a node is and how it is.
    let mut name = match &node.status_label {
        Some(says) if says.is_empty() => node.id.clone(),
        Some(says) => format!("{}, {says}", node.id),
        None => format!("{}, {}", node.id, translate(&node.role)),
    };
    if let Some(epoch) = node.epoch {
        name.push_str(format!(", {} {epoch}", translate(node.epoch_name)).trim_end());
    }
    match node.status {
        _ if node.status_label.is_some() => {}
        Status::Up => {}
        Status::Busy => name.push_str(&format!(", {}", tr!("busy"))),
        Status::Paused => name.push_str(&format!(", {}", tr!("paused"))),
        Status::Down => name.push_str(&format!(", {}", tr!("crashed"))),
        Status::Left => name.push_str(&format!(", {}", tr!("has left"))),
    }
    for cell in &node.cells {
        name.push_str(&format!(", {}", said(cell)));
    }
    for tie in &node.edges {
        name.push_str(&format!(", {} {}", translate(tie.label), tie.to));
    }
    if let Some(turn) = node.ring_position {
        name.push_str(&format!(
            ", {}",
            tr!("{percent}% around the ring", percent = (u64::from(turn) * 100) >> 32)
        ));
    }
    if node.inbox_len > 0 {
        name.push_str(&format!(", {}", tr!("{count} waiting in its inbox", count = node.inbox_len)));
    }
    if node.pending_writes > 0 {
        name.push_str(&format!(", {}", tr!("writing to disk")));
    }
    if let Some(clock) = clock(node) {
        name.push_str(&format!(", {}", tr!("clock {offset}", offset = clock)));
    }
    if node.slowdown_percent != 100 {
        name.push_str(&format!(", {}", tr!("work takes {percent}%", percent = node.slowdown_percent)));
    }
    name
}

/// How far a node's clock is off; `None` when it is right.
pub fn clock(node: &NodeView) -> Option<String> {
    let offset = match node.offset {
        0 => None,
        off => {
            let sign = if off > 0 { '+' } else { '−' };
            // Microseconds of drift are no news; milliseconds are read at a glance.
            let size = off.unsigned_abs();
            let size = if size >= 10_000 { (size + 500) / 1_000 * 1_000 } else { size };
            Some(format!("{sign}{}", Duration(size)))
        }
    };
    let drift = (node.drift != 0).then(|| format!("{:+} ppm", node.drift).replace('-', "−"));
    match (offset, drift) {
        (None, None) => None,
        (offset, drift) => Some([offset, drift].into_iter().flatten().collect::<Vec<_>>().join(", ")),
    }
}

/// What is written at a message.
pub fn label_of(flight: &InFlightMessage) -> String {
    let verb = if flight.verb.is_empty() { flight.kind.as_str() } else { translate(&flight.verb) };
    match flight.text.as_str() {
        "" => verb.to_owned(),
        text => format!("{verb} · {text}"),
    }
}

/// What is written at the place where a message died.
pub fn loss_label(lost: &LostMessage) -> String {
    let why = match lost.loss {
        Loss::Dropped => tr!("dropped"),
        Loss::Random => tr!("lost"),
        Loss::Cut => tr!("link cut"),
        Loss::Down => tr!("node down"),
        Loss::Full => tr!("inbox full"),
        Loss::Filtered => tr!("kind dropped"),
    };
    format!("{} · {why}", label_of(&lost.message))
}

/// A message's accessible name. In plain words it begins with what stands on its card.
pub fn message_name(flight: &InFlightMessage, plain: bool) -> String {
    let what = if plain { label_of(flight) } else { flight.kind.clone() };
    tr!("{message} from {from} to {to}", message = what, from = flight.from.name, to = flight.to.name)
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::Scenario;

    use super::*;

    fn node() -> NodeView {
        let scenario = Scenario { protocol: "raft".into(), nodes: 3, ..Scenario::default() };
        catalog::build(&scenario).unwrap().view().nodes.remove(0)
    }

    #[test]
    fn a_name_begins_with_the_id_and_says_what_is_wrong() {
        let sick = NodeView { status: Status::Down, offset: -5_000_000, inbox_len: 2, ..node() };
        let name = name_of(&sick);
        assert!(name.starts_with("S1, "), "{name}");
        assert!(name.contains("crashed") && name.contains("2 waiting") && name.contains("−5s"), "{name}");
    }

    #[test]
    fn in_a_story_a_name_says_what_is_written() {
        let cells = vec![Cell::new("", "tea")];
        let told = NodeView {
            status_label: Some("stopped".into()),
            status: Status::Down,
            epoch: None,
            cells,
            ..node()
        };
        assert_eq!(name_of(&told), "S1, stopped, tea");
        assert_eq!(name_of(&NodeView { status_label: Some(String::new()), cells: vec![], ..told }), "S1");
    }

    #[test]
    fn a_role_that_is_too_long_for_a_node_stands_beneath_and_a_long_name_is_smaller() {
        let with = |role: &str| NodeView { role: role.to_owned(), epoch: None, cells: vec![], ..node() };
        for short in ["leader", "follower", "candidate", "database", "acceptor", "crashed"] {
            assert_eq!(role_within(&with(short)).as_deref(), Some(short));
            assert_eq!(parts(&with(short), [].iter()).next(), None);
        }
        for long in ["web server", "coordinator", "participant"] {
            assert_eq!(role_within(&with(long)), None, "{long}");
            assert_eq!(parts(&with(long), [].iter()).next().as_deref(), Some(long));
        }
        assert_eq!((name_size("S1", 34.0), name_size("S1", 20.0)), (15.0, 15.0));
        assert!((12.0..14.0).contains(&name_size("Gateway", 34.0)));
        assert_eq!(name_size("Gateway", 24.0), 12.0);
    }

    #[test]
    fn a_label_that_would_meet_the_next_is_shortened() {
        let text = "cart eggs milk tea ‖ eggs milk rice".to_owned();
        assert_eq!(elided(text.clone(), 400.0), text);
        let short = elided(text, 170.0);
        assert!(short.ends_with("tea…") && caption_width(&short) <= 170.0, "{short}");
        let sees = || ["S1 alive", "S2 dead", "S3 alive"].map(String::from).into_iter();
        assert_eq!(packed(sees(), 140.0), ["S1 alive · S2 dead", "S3 alive"]);
        assert_eq!(packed(sees(), 66.0)[0], "S1 alive");
        assert!(packed(sees(), 66.0)[1].ends_with('…'), "more is to be said");
        let siblings = ["clock Sx:2 Sy:1 ‖ Sx:2 Sz:1", "cart eggs"].map(String::from);
        assert_eq!(packed(siblings.clone().into_iter(), 380.0), siblings, "one part may be long");
        assert_eq!(whole(sees(), 140.0), "S1 alive · S2 dead");
        assert_eq!(whole(sees(), 10.0), "S1 alive");
    }

    #[test]
    fn a_value_stays_where_its_label_has_no_room() {
        let claim = Cell::new("claims", "± 30 ms");
        assert_eq!(bare(&claim, 120.0), claim);
        assert_eq!(bare(&claim, 88.0).label, "");
        assert_eq!(bare(&Cell::new("photographs", "2"), 60.0).label, "photographs", "2 of what?");
    }

    #[test]
    fn what_does_not_fit_goes_to_the_second_line() {
        let cell = |text: &str| Cell::new("log", text);
        let full = NodeView { epoch: Some(3), epoch_name: "term", ..node() };
        let cells = [cell("1 2"), cell("a rather long one"), cell("b")];
        let [first, second] = two_lines(parts(&full, cells.iter()), LINE);
        assert_eq!(first, "term 3 · log 1 2");
        assert!(second.starts_with("log a rather"));
    }

    #[test]
    fn a_name_says_what_is_drawn() {
        let tie = faultline_sim::EdgeView { to: "S3".to_owned(), label: "successor" };
        let cells = vec![Cell::level("queue", 3, 10)];
        let name = name_of(&NodeView { cells, edges: vec![tie], ring_position: Some(1 << 30), ..node() });
        assert!(name.ends_with("queue 3/10, successor S3, 25% around the ring"), "{name}");
    }
}
