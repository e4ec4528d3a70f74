//! The value types of a session's signals.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use faultline_model::{MsgId, NodeId, Time};
use faultline_sim::WorldView;

use super::LostMessage;
use crate::ui::{msg, tr};

/// All state that depends on the cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The world at the cursor.
    pub view: Arc<WorldView>,
    /// A counter that increases on every change.
    pub revision: u64,
    /// A counter that increases when the event list may have changed.
    pub events_revision: u64,
    /// The earliest position that the cursor can move to.
    pub start: u32,
    /// The number of events before the cursor.
    pub cursor: u32,
    /// The number of events on the current branch.
    pub len: u32,
    /// Whether a run is loaded.
    pub loaded: bool,
    /// The time of the next event, barring interventions.
    pub next_due: Option<Time>,
    /// Recently lost messages, oldest first.
    pub lost_messages: Vec<LostMessage>,
}

impl Snapshot {
    /// Returns the snapshot for a session with no run.
    pub fn empty() -> Snapshot {
        Snapshot {
            view: Arc::new(WorldView::default()),
            revision: 0,
            events_revision: 0,
            start: 0,
            cursor: 0,
            len: 0,
            loaded: false,
            next_due: None,
            lost_messages: vec![],
        }
    }
}

/// An item that can be selected or highlighted across panes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    Node(NodeId),
    /// A message in flight.
    Msg(MsgId),
    /// A directed link.
    Link(NodeId, NodeId),
    /// An event, by its 1-based number.
    Event(u32),
    /// Every message of this kind, such as "AppendEntries".
    Kind(String),
}

impl Target {
    /// Returns the part of the picture that this is, if it is one.
    pub fn on_stage(&self) -> Option<faultline_scene::Target> {
        match *self {
            Target::Node(node) => Some(faultline_scene::Target::Node(node)),
            Target::Msg(id) => Some(faultline_scene::Target::Message(id)),
            Target::Link(from, to) => Some(faultline_scene::Target::Link(from, to)),
            Target::Event(_) | Target::Kind(_) => None,
        }
    }
}

/// A passing note on the stage, which answers a tap or teaches a gesture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The item that the note points at, if any.
    pub anchor: Option<faultline_scene::Key>,
    pub text: String,
    /// Tells a repeated remark from the one that it replaces.
    serial: u32,
}

impl Remark {
    pub fn new(anchor: Option<faultline_scene::Key>, text: String) -> Remark {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        Remark { anchor, text, serial: COUNT.fetch_add(1, Ordering::Relaxed) }
    }
}

/// A tab of the lower pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LowerTab {
    /// The space-time diagram.
    Spacetime,
    /// Two branches side by side.
    Compare,
}

impl LowerTab {
    /// All tabs, in display order.
    pub const ALL: [LowerTab; 2] = [LowerTab::Spacetime, LowerTab::Compare];

    /// Returns the tab's untranslated label.
    pub fn name(self) -> &'static str {
        match self {
            LowerTab::Spacetime => msg!("Space-time"),
            LowerTab::Compare => msg!("Compare"),
        }
    }
}

/// A pane. Small screens show one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    /// The lesson, or the sandbox's knobs.
    Lesson,
    Stage,
    /// The space-time diagram.
    Diagram,
    Inspector,
}

impl Pane {
    /// All panes, in tab order.
    pub const ALL: [Pane; 4] = [Pane::Lesson, Pane::Stage, Pane::Diagram, Pane::Inspector];

    /// Returns the name used in the style sheet.
    pub fn css_name(self) -> &'static str {
        match self {
            Pane::Lesson => "lesson",
            Pane::Stage => "stage",
            Pane::Diagram => "diagram",
            Pane::Inspector => "inspector",
        }
    }
}

/// The playback speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Speed {
    /// Simulated seconds per real second.
    Scaled(f64),
    /// A fixed real time per event, regardless of the simulated time between events.
    ByEvent,
    /// Lesson pacing, which lingers on important events and skips idle time.
    Guided,
}

impl Default for Speed {
    fn default() -> Speed {
        Speed::Scaled(0.05)
    }
}

impl Speed {
    /// The options in the speed menu.
    pub const CHOICES: [Speed; 11] = [
        Speed::Guided,
        Speed::ByEvent,
        Speed::Scaled(0.001),
        Speed::Scaled(0.005),
        Speed::Scaled(0.01),
        Speed::Scaled(0.02),
        Speed::Scaled(0.05),
        Speed::Scaled(0.1),
        Speed::Scaled(0.5),
        Speed::Scaled(1.0),
        Speed::Scaled(10.0),
    ];

    /// Returns the URL parameter value, such as "0.05" or "event".
    pub fn to_param(self) -> String {
        match self {
            Speed::Scaled(factor) => factor.to_string(),
            Speed::ByEvent => "event".to_owned(),
            Speed::Guided => "story".to_owned(),
        }
    }

    /// Returns the display label, such as "×0.05".
    pub fn label(self) -> String {
        match self {
            Speed::Scaled(factor) => format!("×{factor}"),
            Speed::ByEvent => tr!("by event").to_owned(),
            Speed::Guided => tr!("guided").to_owned(),
        }
    }

    /// Parses the output of [`Speed::to_param`]. Accepts any factor from 0.001 to 10.
    pub fn parse(text: &str) -> Option<Speed> {
        match text {
            "event" => return Some(Speed::ByEvent),
            "story" => return Some(Speed::Guided),
            _ => {}
        }
        let factor = faultline_model::parse_decimal(text.trim_start_matches('×'))?;
        (0.001..=10.0).contains(&factor).then_some(Speed::Scaled(factor))
    }
}

/// The severity of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Info,
    /// A requested operation failed.
    Warning,
}

/// A message shown above the stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// A sequence number that identifies the notice.
    pub id: u32,
    pub severity: Severity,
    pub text: String,
}

/// The maximum number of notices visible at the same time.
const MAX_NOTICES: usize = 8;

impl Notice {
    /// Adds a notice, replacing any with the same text and evicting the oldest if the list is full.
    pub fn push(notices: &mut Vec<Notice>, severity: Severity, text: String) {
        let id = notices.last().map_or(1, |last| last.id + 1);
        notices.retain(|notice| notice.text != text);
        notices.push(Notice { id, severity, text });
        if notices.len() > MAX_NOTICES {
            notices.remove(0);
        }
    }
}
