//! Handles: the buttons and knobs on the things that they affect.

use faultline_model::{Hue, MsgId, NodeId};

use crate::Target;

/// The least distance between the centers of two handles, in pixels. It's the size of a touch target.
pub const MIN_HANDLE_DISTANCE: f64 = 44.0;

/// Something that the learner can do on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Gesture {
    /// Sends a client's request, identified by its index among the step's requests. A button on its screen,
    /// or else a speech bubble.
    Request(NodeId, u8),
    /// Delivers a waiting message. Its handle is the message itself.
    Deliver(MsgId),
    /// Stops a moving message. Its handle is the message itself.
    Catch(MsgId),
    /// Drops a message. An ✕ on its corner.
    Drop(MsgId),
    /// Lets a node's timer run out. A ring.
    TimeOut(NodeId),
    /// Crashes a node. A power button.
    Crash(NodeId),
    /// Restarts a crashed node. The same power button.
    Restart(NodeId),
    /// Crashes a node and restarts it at once. The same power button.
    Reboot(NodeId),
    /// Pauses a node. A pause button.
    Pause(NodeId),
    /// Resumes a paused node. The same button.
    Resume(NodeId),
    /// Sets a node's clock to one of the handle's stops, which are offsets in microseconds. A knob on its dial,
    /// or a button that steps through them in the sandbox.
    Skew(NodeId),
    /// Sends the request with this index for one of the handle's stops. A knob on the figure, whose stops are the
    /// numbers of a log's slots or, in lanes, positions on their axis.
    Slide(NodeId, u8),
    /// Cuts the link between two nodes, lower index first, in both directions. Its handle is the wire.
    Cut(NodeId, NodeId),
    /// Restores a link that was cut. Its handle is the wire.
    Reconnect(NodeId, NodeId),
    /// Partitions the network. A swipe across the ground, or a button that picks the sides by tapping.
    Partition,
    /// Heals every link. A button on the crack.
    Heal,
}

/// A gesture that is allowed at the moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handle {
    /// What the handle does.
    pub gesture: Gesture,
    /// The words in a request's bubble or beside a figure's knob. For a timer, a replacement for "Time out".
    pub text: String,
    /// The color of a word in the text, which a button on a screen takes.
    pub hue: Option<Hue>,
    /// The positions of a knob in ascending order, each with its label. Empty for a button.
    pub stops: Vec<(i64, String)>,
    /// The index of the stop that the knob is at, or is being dragged to.
    pub stop: usize,
    /// Whether a hint circles the handle.
    pub is_hinted: bool,
    /// Whether a tip may point at the handle. Learners take a tip for advice, so a losing move gets none.
    pub allows_tip: bool,
    /// Whether the handle is a fault that has to wait, because it would have changed the move that is playing.
    pub is_disabled: bool,
}

impl Handle {
    /// Creates a button without any text of its own.
    pub fn new(gesture: Gesture) -> Handle {
        Handle {
            gesture,
            text: String::new(),
            hue: None,
            stops: vec![],
            stop: 0,
            is_hinted: false,
            allows_tip: true,
            is_disabled: false,
        }
    }

    /// Returns `true` if the handle causes or ends a fault on a machine. A labeled timer is part of the story instead.
    pub(crate) fn is_machine_fault(&self) -> bool {
        match self.gesture {
            Gesture::Request(..) => false,
            Gesture::TimeOut(_) => self.text.is_empty(),
            gesture => gesture.node().is_some(),
        }
    }
}

impl Gesture {
    /// Returns the node that the gesture's handle is on, if any.
    pub fn node(self) -> Option<NodeId> {
        match self {
            Gesture::Request(node, _)
            | Gesture::TimeOut(node)
            | Gesture::Crash(node)
            | Gesture::Restart(node)
            | Gesture::Reboot(node)
            | Gesture::Pause(node)
            | Gesture::Resume(node)
            | Gesture::Skew(node) => Some(node),
            _ => None,
        }
    }

    /// Returns `true` if the gesture ends a crash, a pause, a cut or a partition.
    pub fn undoes_fault(self) -> bool {
        matches!(self, Gesture::Heal | Gesture::Reconnect(..) | Gesture::Restart(_) | Gesture::Resume(_))
    }

    /// Returns `true` if tapping `target` could mean this gesture.
    pub fn is_on(self, target: Target) -> bool {
        match (self, target) {
            (Gesture::Deliver(id) | Gesture::Catch(id), Target::Message(tapped)) => id == tapped,
            (Gesture::Cut(a, b) | Gesture::Reconnect(a, b), Target::Link(from, to)) => {
                (a, b) == (from.min(to), from.max(to))
            }
            (_, Target::Node(node)) => self.node() == Some(node),
            _ => false,
        }
    }
}
