//! The contents of the stage at one event, with no positions or sizes. All text is already translated.

use faultline_model::{
    Body, Card, Duration, Figure, Hue, MsgId, NodeId, Prominence, Reason, Ring, RingMember, Time, Tokens,
    Tone,
};
use faultline_sim::{InFlightMessage, Loss};

use crate::{Arrangement, Casting, Clocks, Gesture, Gremlin, Handle, Requirements, Screen};

/// A table with at most this many rows, or this many columns, leaves room for requests on its machines' cards.
const SMALL_TABLE_SIDE: usize = 3;

/// Everything that a lesson contributes to the stage. The default suits the sandbox.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Staging {
    /// The drawings, colors and names.
    pub casting: Casting,
    /// The arrangement of the nodes.
    pub arrangement: Arrangement,
    /// The room that the step's runs need, found by rehearsing them.
    pub requirements: Requirements,
    /// The annotations at the current event.
    pub overlay: Overlay,
}

/// Annotations that don't come from the protocol.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Overlay {
    /// The outcome banner.
    pub banner: Option<Banner>,
    /// The gremlin, in a design step.
    pub gremlin: Option<Gremlin>,
    /// The visible notes, oldest first.
    pub notes: Vec<Note>,
    /// The reasons that nodes give for their latest decisions, oldest first.
    pub reasons: Vec<(NodeId, Reason)>,
    /// Outlines that show what the observer knows about a node, such as that its value is stale.
    pub outlines: Vec<(NodeId, Tone)>,
    /// The nodes, messages and links to mark as tappable.
    pub tappable: Vec<Target>,
    /// The gestures that are allowed.
    pub handles: Vec<Handle>,
    /// Messages to draw at their receiver, because they are about to be delivered ahead of schedule.
    pub arriving: Vec<MsgId>,
    /// Whether time is paused for a decision. Messages then rest partway along their links.
    pub paused: bool,
    /// The time at which a running system was paused. A moving message that a tap delivers then waits where it was.
    pub held_at: Option<Time>,
    /// Recently lost messages, each with the fraction of its path that it covered.
    pub lost: Vec<(InFlightMessage, f64, Loss)>,
    /// The time from which [`Casting::elapsed`] counts.
    pub start: Time,
    /// The member of a ring that the learner is moving.
    pub drag: Option<Drag>,
}

/// A member of a ring that has been picked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drag {
    /// The member.
    pub node: NodeId,
    /// The position where it would be dropped, or `None` if it hasn't been moved yet.
    pub position: Option<u64>,
}

/// A part of the stage that can be acted on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A node's card.
    Node(NodeId),
    /// An in-flight message.
    Message(MsgId),
    /// A link, from the first node to the second.
    Link(NodeId, NodeId),
}

/// The number or fact that a step is about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Banner {
    /// The color and icon.
    pub tone: Tone,
    /// A figure in large type before the text. May be empty.
    pub number: String,
    /// A phrase or a short sentence.
    pub text: String,
    /// Whether the run is over. On a phone, the banner then takes the band back from the notes.
    pub is_final: bool,
    /// Whether to draw the icon without the tone's color. Green would tell a learner who failed to break the
    /// system that they had succeeded.
    pub is_muted: bool,
    /// The outcome of the same run before a repair, which is struck through above the text. May be empty.
    pub replaces: String,
}

impl Banner {
    /// Returns the number and the text as one phrase.
    pub fn label(&self) -> String {
        crate::describe::join(" ", &[&self.number, &self.text])
    }
}

/// A remark by a node, or about a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The speaker, or the first end of the link.
    pub node: NodeId,
    /// The other end of the link, if the note is about one.
    pub to: Option<NodeId>,
    /// One short sentence.
    pub text: String,
}

/// The contents of the stage at one event.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// The true time of the event.
    pub time: Time,
    /// The visible nodes, in cast order.
    pub nodes: Vec<Node>,
    /// The links between visible nodes, one per pair. Large clusters list only the links with faults.
    pub links: Vec<Link>,
    /// The visible in-flight messages in send order, followed by the recently lost ones.
    pub messages: Vec<Message>,
    /// The protocol's figure, if it's shown.
    pub figure: Option<Figure>,
    /// The nodes that the figure draws, in ascending order. They get no card.
    pub hosted: Vec<NodeId>,
    /// The hidden nodes that head a row of the figure.
    pub row_heads: Vec<Node>,
    /// The outcome banner.
    pub banner: Option<Banner>,
    /// The gremlin, in a design step.
    pub gremlin: Option<Gremlin>,
    /// The visible notes, oldest first.
    pub notes: Vec<Note>,
    /// The reasons that nodes give for their latest decisions, oldest first.
    pub reasons: Vec<(NodeId, Reason)>,
    /// The gestures that are allowed.
    pub handles: Vec<Handle>,
    /// Whether every link that is drawn has a menu, and so needs a button.
    pub has_menus: bool,
    /// Whether the handles for faults are those of the sandbox's tools.
    pub has_tools: bool,
    /// Whether messages are always drawn as dots.
    pub dots: bool,
    /// Whether time is paused for a decision.
    pub paused: bool,
    /// The time from which to show the elapsed time, if at all.
    pub elapsed_since: Option<Time>,
}

/// A node's card.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// The node's index in the cast.
    pub id: NodeId,
    /// The node's name in scripts and arrangements, such as "A1".
    pub key: String,
    /// Its name in the accessible names of its messages, links and buttons. In the sandbox, that's its key.
    pub spoken_name: String,
    /// The node's fixed role in the cast. Nodes with the same one get cards of the same size.
    pub group: &'static str,
    /// Whether the node is a client.
    pub is_client: bool,
    /// The name on the card, such as "Acceptor 1".
    pub name: String,
    /// The drawing.
    pub body: Body,
    /// The user's screen, if it takes the place of the drawing. The drawing is then the user.
    pub screen: Option<Screen>,
    /// The expression.
    pub face: Face,
    /// The color of the drawing.
    pub hue: Hue,
    /// The line under the name, such as "leader · term 4". May be empty.
    pub status: String,
    /// Whether the node wears a crown.
    pub is_leader: bool,
    /// Whether the node carries a padlock.
    pub holds_lock: bool,
    /// The votes that the node is collecting.
    pub tokens: Option<Tokens>,
    /// The timer that runs down beside the node.
    pub timer: Option<Timer>,
    /// The node's analog clock.
    pub dial: Option<Dial>,
    /// The rate or offset of a wrong clock in the sandbox, such as "×4" or "+5 s". May be empty.
    pub clock_badge: String,
    /// Whether the card has a place for the handles of the sandbox's tools.
    pub takes_tools: bool,
    /// The color of the ring that the observer draws on the ground.
    pub outline: Tone,
    /// Whether the card is marked as tappable.
    pub tappable: bool,
    /// The values that the node holds.
    pub rows: Vec<Row>,
    /// The requests waiting at the node.
    pub queue: Option<Queue>,
    /// The nodes that this one points to, each with the name of the relationship.
    pub pointers: Vec<(NodeId, String)>,
    /// The accessible name. It begins with [`Node::key`].
    pub description: String,
}

/// A running timer, drawn as a ring.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timer {
    /// The kind of timer, such as "election". May be empty.
    pub label: String,
    /// The true duration of the whole ring. It changes with the clock's rate, so that the ring doesn't jump.
    pub length: Duration,
    /// The true time at which it runs out.
    pub until: Time,
}

/// An analog clock with one hand. All times are in microseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dial {
    /// The clock's offset from true time. Positive means ahead.
    pub offset: i64,
    /// The time for one turn. Unless it's [`Dial::MINUTE_US`], the true time is always straight up.
    pub period: u64,
    /// The earliest and latest that the node thinks the true time can be, relative to its own clock.
    pub uncertainty: Option<[i64; 2]>,
}

/// A facial expression.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after what it depicts")]
pub enum Face {
    #[default]
    Fine,
    Busy,
    Worried,
    Overloaded,
    Crashed,
    Paused,
    Lying,
}

/// A labeled value on a card.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// A word or two. May be empty.
    pub label: String,
    /// The value.
    pub value: Value,
    /// The box that the row is drawn in, if any.
    pub place: Option<Place>,
}

/// A labeled box under a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// A box with the protocol's own heading, which is translated when it's drawn. It may be empty.
    Named(&'static str),
    /// The values that a crash wipes.
    Memory,
    /// The values that survive a crash.
    Disk,
}

/// The value in a [`Row`].
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// Bold text.
    Text(String),
    /// Colored chips, oldest first. If they don't all fit, the oldest are replaced by their count.
    Chips(Vec<Card>),
    /// Packages, oldest first. If they don't all fit, the oldest are left out.
    Packages(Vec<Card>),
    /// Large tiles with captions.
    Tiles(Vec<Card>),
    /// The latest rows of a statement, oldest first, and its total. A red row is harmful.
    Record(Vec<Card>, String),
    /// A bar filled between two fractions of its width, next to a text.
    Bar(f64, f64, String),
    /// A bar that empties between two true times, next to a text.
    Countdown(Time, Time, String),
    /// A running clock with an offset in microseconds and a drift in parts per million.
    Clock(Clocks, i64, i32),
}

/// The requests waiting at a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Queue {
    /// The words after the count, such as "in its queue".
    pub label: String,
    /// The number of requests.
    pub len: u32,
    /// The number of requests whose deadline has passed.
    pub expired: u32,
    /// Whether the newest request is served first.
    pub is_lifo: bool,
    /// The colors of the latest requests, newest first. The rest have that of the first request to the node.
    pub hues: Vec<Hue>,
}

/// The link between two nodes, in both directions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The two nodes, lower index first.
    pub ends: [NodeId; 2],
    /// Whether the link exists from each end to the other.
    pub exists: [bool; 2],
    /// Whether the link is cut from each end to the other.
    pub cut: [bool; 2],
    /// The link's other faults, such as "loses 10%". May be empty.
    pub faults: String,
    /// Whether the link is drawn even if no message uses it.
    pub is_pinned: bool,
    /// Whether the link is marked as tappable.
    pub tappable: bool,
}

/// A message that is in flight or was just lost.
#[derive(Clone, Debug, PartialEq)]
pub struct Message {
    /// The message's ID.
    pub id: MsgId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The full label, such as "Accept 1 · pink".
    pub label: String,
    /// The label without the payload, for the legend.
    pub kind: String,
    /// The color.
    pub hue: Hue,
    /// The value that the message proposes or votes for, even if its label omits it.
    pub value: Option<String>,
    /// Whether the message is a reply. A reply's dot is hollow.
    pub is_reply: bool,
    /// The attention that the message gets.
    pub prominence: Prominence,
    /// The message's position along its link.
    pub travel: Travel,
    /// Whether the message is marked as tappable.
    pub tappable: bool,
    /// The accessible name, such as "Accept from P1 to A2". Empty in a crowd of messages.
    pub description: String,
}

/// A message's position along its link, from 0 at the sender to 1 at the receiver.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Travel {
    /// Moving at a constant speed between two true times, and stopping at the given fraction.
    Moving(Time, Time, f64),
    /// Caught, and waiting at the given percentage of its path.
    Waiting(u8),
    /// About to be delivered.
    Arriving,
    /// Lost at the given fraction.
    Lost(f64, Loss),
}

impl Scene {
    /// Returns what accessible names call a node, or nothing if it's hidden.
    pub fn spoken_name(&self, id: NodeId) -> &str {
        self.node(id).map_or("", |node| &node.spoken_name)
    }

    /// Returns the visible node with the given ID.
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        self.nodes.binary_search_by_key(&id, |node| node.id).ok().map(|index| &self.nodes[index])
    }

    /// Returns `true` if the node heads a row of a table so tall and wide that its card has no room for requests.
    pub(crate) fn has_loose_requests(&self, node: &Node) -> bool {
        let Some(Figure::Logs(logs)) = &self.figure else { return false };
        let is_head = logs.rows.iter().any(|row| row.node == node.id);
        is_head
            && logs.rows.len() > SMALL_TABLE_SIDE
            && logs.columns.fixed_count().is_some_and(|count| count > SMALL_TABLE_SIDE)
            && node.screen.is_none()
    }

    /// Returns the index of the graph's vertex that a request is named after, by its column's heading and its own text.
    /// That vertex is the request's button.
    pub(crate) fn vertex_of(&self, gesture: Gesture, label: &str) -> Option<usize> {
        let (Some(Figure::Graph(graph)), Gesture::Request(..)) = (&self.figure, gesture) else { return None };
        let (heading, text) = label.rsplit_once(' ')?;
        let column = graph.columns.iter().position(|it| it == heading)?;
        graph.vertices.iter().position(|it| usize::from(it.column) == column && it.card.text == text)
    }

    /// Returns `true` if the figure holds the button for a node's request with this label.
    pub fn has_request_in_figure(&self, node: &Node, label: &str) -> bool {
        self.has_loose_requests(node) || self.vertex_of(Gesture::Request(node.id, 0), label).is_some()
    }

    /// Returns the ring and the node's entry in it, if the node is a running member that can be moved.
    pub fn movable_member(&self, id: NodeId) -> Option<(&Ring, &RingMember)> {
        let Some(Figure::Ring(ring)) = &self.figure else { return None };
        let member = ring.members.iter().find(|it| it.node == id && it.move_operation.is_some())?;
        (self.node(id)?.face != Face::Crashed).then_some((ring, member))
    }

    /// Returns the handles on a node.
    pub(crate) fn handles_on(&self, id: NodeId) -> impl Iterator<Item = &Handle> {
        self.handles.iter().filter(move |handle| handle.gesture.node() == Some(id))
    }

    /// Returns the handles for the requests that a node can send.
    pub(crate) fn requests_of(&self, id: NodeId) -> impl Iterator<Item = &Handle> {
        self.handles_on(id).filter(|it| {
            matches!(it.gesture, Gesture::Request(..)) && self.vertex_of(it.gesture, &it.text).is_none()
        })
    }

    /// Returns the nodes that are drawn as cards.
    pub(crate) fn card_nodes(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().filter(|node| self.hosted.binary_search(&node.id).is_err())
    }

    /// Returns the node with the given ID if it's drawn anywhere: as a card, or at the head of a row.
    pub fn node_or_row_head(&self, id: NodeId) -> Option<&Node> {
        self.node(id).or_else(|| self.row_heads.iter().find(|node| node.id == id))
    }
}

impl Node {
    /// Returns the CSS classes of the node's item.
    pub(crate) fn class(&self) -> &'static str {
        match (self.face, self.tappable) {
            (Face::Crashed, true) => "node down tappable",
            (Face::Crashed, false) => "node down",
            (_, true) => "node tappable",
            (_, false) => "node",
        }
    }
}

impl Link {
    /// Returns `true` if the link has no fault and no handle, so that a figure may leave it out.
    pub(crate) fn is_plain(&self) -> bool {
        !self.tappable && self.cut == [false; 2] && self.faults.is_empty()
    }

    /// Returns `true` if the link is cut, and carries nothing in either direction.
    pub(crate) fn is_dead(&self) -> bool {
        self.cut.contains(&true) && (0..2).all(|side| self.cut[side] || !self.exists[side])
    }
}

impl Travel {
    /// Returns the fraction of the path covered at `time_us`.
    pub fn progress(self, time_us: f64) -> f64 {
        match self {
            Travel::Moving(departure, due, limit) if due > departure => {
                let fraction = (time_us - departure.0 as f64) / (due.0 - departure.0) as f64;
                fraction.clamp(0.0, 1.0) * limit
            }
            Travel::Moving(.., limit) | Travel::Lost(limit, _) => limit,
            Travel::Waiting(percent) => f64::from(percent) / 100.0,
            Travel::Arriving => 1.0,
        }
    }
}
