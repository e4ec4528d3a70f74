//! The room that a run needs, accumulated over its scenes.
//!
//! A lesson rehearses a step's runs before it plays them, so there is room for the largest card, the longest
//! message and every note and handle. If a learner's own run needs more, the requirements grow and the stage is
//! laid out again.

use faultline_i18n::tr;
use faultline_model::{FigureKind, Hue, NodeId, Prominence, SortedMap};

use crate::figure::{FigureNeeds, renderer};
use crate::legend::{Entry, Swatch};
use crate::messages::traveling_with;
use crate::props::PropNeeds;
use crate::waiting::{STOP_PERCENTS, WaitingArea};
use crate::{Font, Gesture, Message, Node, Note, Row, Scene, Travel, Value, card};

/// The largest extent of everything that appears during a run. It only ever grows.
///
/// Laying out these requirements instead of a single scene keeps the picture still while the run plays.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Requirements {
    pub(crate) nodes: Vec<NodeNeeds>,
    pub(crate) links: SortedMap<[NodeId; 2], LinkNeeds>,
    pub(crate) has_pinned_links: bool,
    pub(crate) figure: Option<FigureNeeds>,
    /// The room around each card for a figure that is drawn behind the cards, in pixels.
    pub(crate) card_margin: f64,
    /// The notes at each anchor, one per line of the text.
    pub(crate) notes: Vec<Note>,
    pub(crate) has_concurrent_notes: bool,
    pub(crate) has_banner: bool,
    pub(crate) has_elapsed_time: bool,
    /// The kinds of message, as they would appear in the legend.
    pub(crate) kinds: Vec<Entry>,
    /// The most messages in flight at once, up to [`MANY_MESSAGES`].
    pub(crate) messages: usize,
    /// The places at which messages wait, in the order in which they were first needed.
    pub(crate) waiting_areas: Vec<WaitingArea>,
    pub(crate) dots: bool,
    pub(crate) has_tools: bool,
}

/// The number of concurrent messages at which a lesson draws all of them as dots.
pub(crate) const MANY_MESSAGES: usize = 16;
/// Limits the legend when labels are so varied that each message seems to be of a new kind.
const MAX_KINDS: usize = 12;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NodeNeeds {
    pub id: NodeId,
    pub key: String,
    pub group: &'static str,
    pub is_client: bool,
    pub name: String,
    /// The widest status.
    pub status: String,
    /// The widest word in any status. It may be wider than the lines that `status` wraps into.
    pub status_word: String,
    pub props: PropNeeds,
    /// The widest value for each label.
    pub rows: Vec<Row>,
    /// The value with the widest part that can't be wrapped, after that part's extent. It needn't be among
    /// `rows`: one long chip needs a wider card than several short ones.
    pub widest_atom: Option<(f64, Value)>,
    /// The most rows at once.
    pub row_count: usize,
    /// The length of the longest queue, rounded up, or `None` if the node has no queue.
    pub queue: Option<u32>,
    /// The color of the first request sent to the node, which its queue shares.
    pub request_hue: Option<Hue>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct LinkNeeds {
    pub is_used: bool,
    /// The width of the longest message label, in ems.
    pub label_ems: f64,
    /// The largest group of different messages that travel the same way at once: their number, and the mean
    /// width of their labels in ems.
    pub burst: (usize, f64),
}

const EM: Font = Font::bold(1.0);

/// Raises `value` to at least `minimum`. Returns `true` if it changed.
pub(crate) fn raise<T: PartialOrd>(value: &mut T, minimum: T) -> bool {
    let is_lower = *value < minimum;
    if is_lower {
        *value = minimum;
    }
    is_lower
}

/// Replaces `text` with `other` if that is wider. Returns `true` if it changed.
pub(crate) fn widen(text: &mut String, other: &str) -> bool {
    let is_narrower = text != other && EM.width(text) < EM.width(other);
    if is_narrower {
        other.clone_into(text);
    }
    is_narrower
}

impl Requirements {
    /// Returns `true` if two nodes have the stage to themselves.
    pub(crate) fn is_pair(&self) -> bool {
        self.nodes.len() == 2 && self.figure.is_none()
    }

    /// Returns `true` if the figure draws on or along the links, which must then be single lines.
    pub(crate) fn draws_on_wires(&self) -> bool {
        self.card_margin > 0.0
            || self
                .figure
                .as_ref()
                .is_some_and(|figure| matches!(figure.kind, FigureKind::Breaker | FigureKind::Queues))
    }

    /// Makes room for `scene`. Returns `true` if that took more room, so that the layout is out of date.
    pub fn include(&mut self, scene: &Scene) -> bool {
        let mut grew = false;
        for node in scene.card_nodes() {
            let index = self.nodes.binary_search_by_key(&node.id, |needs| needs.id).unwrap_or_else(|index| {
                self.nodes.insert(index, NodeNeeds::new(node));
                grew = true;
                index
            });
            let needs = &mut self.nodes[index];
            grew |= needs.include_outline(node) | needs.props.include(node, scene);
            // The members of a large crowd are drawn without text.
            let has_text = scene.nodes.len() <= 40;
            grew |=
                (has_text || needs.status.is_empty() || node.queue.is_some()) && needs.include_contents(node);
            // Pressing a button mustn't move it, so the status that it leads to has room in advance.
            for handle in scene.handles_on(node.id) {
                grew |= match handle.gesture {
                    Gesture::Crash(_) => widen(&mut needs.status, tr!("crashed")),
                    Gesture::Pause(_) => widen(&mut needs.status, tr!("paused")),
                    _ => false,
                };
            }
            if node.takes_tools {
                grew |= widen(&mut needs.status, tr!("crashed")) | widen(&mut needs.status, tr!("paused"));
            }
        }
        for link in &scene.links {
            let is_new = !self.links.contains_key(&link.ends);
            grew |=
                raise(&mut self.links.entry(link.ends).or_default().is_used, link.tappable || link.is_pinned)
                    || is_new;
            grew |= raise(&mut self.has_pinned_links, link.is_pinned);
        }
        for note in &scene.notes {
            match self.notes.iter_mut().find(|other| (other.node, other.to) == (note.node, note.to)) {
                Some(known) if known.text.lines().any(|text| text == note.text) => {}
                Some(known) => {
                    known.text = format!("{}\n{}", known.text, note.text);
                    grew = true;
                }
                None => {
                    self.notes.push(note.clone());
                    grew = true;
                }
            }
        }
        if let Some(figure) = &scene.figure
            && let Some(renderer) = renderer(figure.kind())
        {
            grew |= (renderer.include)(self, figure, scene);
        }
        grew | self.include_messages(scene)
            | raise(&mut self.has_concurrent_notes, scene.notes.len() > 1)
            | raise(&mut self.has_banner, scene.banner.is_some())
            | raise(&mut self.has_elapsed_time, scene.elapsed_since.is_some())
            | raise(&mut self.dots, scene.dots)
            | raise(&mut self.has_tools, scene.has_tools)
    }

    fn include_messages(&mut self, scene: &Scene) -> bool {
        let is_envelope = |message: &Message| message.prominence == Prominence::Envelope;
        let live =
            scene.messages.iter().filter(|it| is_envelope(it) && !matches!(it.travel, Travel::Lost(..)));
        // The sandbox's traffic never ends, so its envelopes make do with the room that there is.
        let mut grew = !scene.has_tools && raise(&mut self.messages, live.count().min(MANY_MESSAGES));
        for message in scene.messages.iter().filter(|it| !matches!(it.travel, Travel::Lost(..))).take(200) {
            if message.prominence == Prominence::Hidden {
                continue;
            }
            // While time stands still, a message that was caught on its way needs room too.
            let is_at_stop = |area: &WaitingArea| STOP_PERCENTS.contains(&area.percent);
            let snap_to_stop = |area| {
                if is_at_stop(&area) { area } else { WaitingArea { percent: STOP_PERCENTS[1], ..area } }
            };
            if let Some(area) =
                WaitingArea::of(message).filter(|it| scene.paused || is_at_stop(it)).map(snap_to_stop)
            {
                match self.waiting_areas.iter_mut().find(|other| other.is_same_place(&area)) {
                    Some(known) => grew |= raise(&mut known.ems, area.ems),
                    None => {
                        self.waiting_areas.push(area);
                        grew = true;
                    }
                }
            }
            let ends = [message.from.min(message.to), message.from.max(message.to)];
            // Clusters with this many links are drawn without them.
            if self.links.len() < 128 || self.links.contains_key(&ends) {
                let link = self.links.entry(ends).or_default();
                grew |= raise(&mut link.is_used, true);
                if !scene.dots && !scene.has_tools && is_envelope(message) {
                    grew |= raise(&mut link.label_ems, EM.width(&message.label));
                    let labels = || traveling_with(scene, message).map(|it| &it.label);
                    if self.messages < MANY_MESSAGES && labels().any(|label| *label != message.label) {
                        let (count, ems) = (labels().count(), labels().map(|it| EM.width(it)).sum::<f64>());
                        grew |= raise(&mut link.burst, (count, ems / count as f64));
                    }
                }
            }
            if !is_envelope(message) {
                continue;
            }
            let swatch = Swatch::for_message(message);
            if self.kinds.len() < MAX_KINDS
                && !self.kinds.iter().any(|it| it.swatch == swatch && it.label == message.kind)
            {
                self.kinds.push(Entry { swatch, label: message.kind.clone() });
                grew = true;
            }
            if let Ok(index) = self.nodes.binary_search_by_key(&message.to, |needs| needs.id)
                && let receiver @ NodeNeeds { request_hue: None, queue: Some(_), .. } = &mut self.nodes[index]
                && !message.is_reply
            {
                receiver.request_hue = Some(message.hue);
                grew = true;
            }
        }
        grew
    }
}

impl NodeNeeds {
    fn new(node: &Node) -> NodeNeeds {
        NodeNeeds {
            id: node.id,
            key: node.key.clone(),
            group: node.group,
            is_client: node.is_client,
            name: node.name.clone(),
            status: String::new(),
            status_word: String::new(),
            props: PropNeeds::default(),
            rows: vec![],
            widest_atom: None,
            row_count: 0,
            queue: None,
            request_hue: None,
        }
    }

    pub fn has_screen(&self) -> bool {
        self.props.screen.is_some()
    }

    /// Returns `true` if the node has a record or several tiles.
    pub fn has_wide_values(&self) -> bool {
        self.has_record()
            || self.rows.iter().any(|row| matches!(&row.value, Value::Tiles(cards) if cards.len() > 1))
    }

    pub fn has_record(&self) -> bool {
        self.rows.iter().any(|row| matches!(row.value, Value::Record(..)))
    }

    /// Makes room for the name and the queue, which affect even a card in a crowd.
    fn include_outline(&mut self, node: &Node) -> bool {
        // Rounding keeps a growing queue from causing a new layout at every event.
        let round = |len: u32| len.next_multiple_of(len.next_power_of_two() / if len > 128 { 8 } else { 1 });
        let queue = node.queue.as_ref().map(|queue| round(queue.len));
        widen(&mut self.name, &node.name) | raise(&mut self.queue, queue)
    }

    fn include_contents(&mut self, node: &Node) -> bool {
        let mut grew = widen(&mut self.status, &node.status) | raise(&mut self.row_count, node.rows.len());
        node.status.split(' ').for_each(|word| grew |= widen(&mut self.status_word, word));
        for (index, row) in node.rows.iter().enumerate() {
            let atom = card::atom_extent(&row.value);
            if self.widest_atom.as_ref().is_none_or(|(widest, _)| *widest < atom) {
                self.widest_atom = Some((atom, row.value.clone()));
                grew = true;
            }
            // Labels may repeat, in particular the empty one.
            let is_same = |other: &Row| other.label == row.label && other.place == row.place;
            let earlier = node.rows[..index].iter().filter(|other| is_same(other)).count();
            match self.rows.iter_mut().filter(|other| is_same(other)).nth(earlier) {
                Some(widest) if card::value_extent(&widest.value) >= card::value_extent(&row.value) => {
                    continue;
                }
                Some(widest) => *widest = row.clone(),
                None => self.rows.push(row.clone()),
            }
            grew = true;
        }
        grew
    }
}
