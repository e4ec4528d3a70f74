//! What a lesson sets on the stage around it, and what it tells of itself.

use faultline_lessons::runner::Screen;
use faultline_lessons::{Layout, Verb, Words};
use faultline_model::NodeId;
use faultline_sim::{Action, NodeView, Status};
use serde::Serialize;

/// How the stage is set. A lesson writes it; without a lesson everything is allowed.
#[derive(Clone, Debug, PartialEq)]
pub struct Staging {
    /// How the nodes are arranged.
    pub layout: Layout,
    /// The faults on offer; `None` is all of them.
    pub palette: Option<Vec<Verb>>,
    /// What stands on the stage in place of the protocol's own words while the details are shut.
    pub words: Words,
    /// What the learner is to touch. It pulses.
    pub touch: Option<Touch>,
    /// What a tap on a node asks it for, at once, see [`Staging::at_once`]; often empty.
    pub tap: String,
    /// Whether it may be seen whose clock is off.
    pub clocks: bool,
    /// Whether the space-time diagram is shown even while the details are shut.
    pub diagram: bool,
    /// Whether the operations of the run are to be put into an order, in place of the stage.
    pub order: bool,
}

impl Default for Staging {
    fn default() -> Staging {
        Staging {
            layout: Layout::Ring,
            palette: None,
            words: Words::default(),
            touch: None,
            tap: String::new(),
            clocks: true,
            diagram: false,
            order: false,
        }
    }
}

impl Staging {
    /// Whether the learner is at a task in which links can be cut.
    pub fn cuts(&self) -> bool {
        self.touch.is_some() && self.offers(Verb::Cut)
    }

    /// What a tap on a node does at once, if anything: "pause" freezes a server, "resume" wakes it, everything else is
    /// asked of those that take it.
    pub fn at_once(&self, view: &NodeView) -> Option<Action> {
        let word = |text: &str| text.split(' ').next().unwrap_or_default().to_owned();
        let (stands, takes) = (view.status == Status::Paused, |it: &String| word(it) == word(&self.tap));
        match self.tap.as_str() {
            "" => None,
            "pause" => (!stands && !view.client).then_some(Action::Pause(view.node)),
            "resume" => stands.then_some(Action::Resume(view.node)),
            asked => view.operations.iter().any(takes).then(|| Action::Invoke(view.node, asked.to_owned())),
        }
    }

    /// Whether that fault is on offer.
    pub fn offers(&self, verb: Verb) -> bool {
        self.palette.as_ref().is_none_or(|palette| palette.contains(&verb))
    }

    /// The same stage, to be looked at only.
    pub fn untouchable(self) -> Staging {
        Staging { palette: Some(vec![]), touch: None, ..self }
    }
}

/// Something that can be touched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Touch {
    /// A message on its way.
    Message,
    Node,
    Link,
    /// A node that takes what a tap asks for, see [`Staging::tap`].
    Asked,
    /// The network, by a line that is drawn through it.
    Network,
}

impl Touch {
    /// What is to be touched where these faults are on offer: what the first of them is done to.
    pub fn of(palette: &[Verb]) -> Option<Touch> {
        palette
            .iter()
            .find_map(|verb| match verb {
                Verb::Drop | Verb::Delay | Verb::Duplicate => Some(Touch::Message),
                Verb::Partition => Some(Touch::Network),
                Verb::Crash | Verb::Restart | Verb::Pause | Verb::Skew => Some(Touch::Node),
                _ => None,
            })
            .or(palette.contains(&Verb::Cut).then_some(Touch::Link))
    }

    /// The word by which the style sheet knows it.
    pub fn word(self) -> &'static str {
        match self {
            Touch::Message => "message",
            Touch::Node => "node",
            Touch::Link => "link",
            Touch::Asked => "asked",
            Touch::Network => "network",
        }
    }
}

/// What the picture says at a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownNote {
    pub at: NodeId,
    /// The other end, of a note that stands between two nodes.
    pub to: Option<NodeId>,
    pub text: String,
}

/// Where the learner stands in the lesson: what `window.faultline.lesson()` returns.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LessonStatus {
    /// The lesson's slug.
    pub slug: String,
    pub title: String,
    /// The step on screen, from 1.
    pub step: u32,
    /// How many steps there are.
    pub steps: u32,
    /// What the step waits for: "ask", "watch", "turn", "do", "told"; "end" behind the last one.
    pub phase: &'static str,
    pub answers: Vec<AnswerStatus>,
    /// The goals of all steps.
    pub goals: Vec<GoalStatus>,
    /// How many attempts at goals failed.
    pub tries: u32,
    /// How many hints were taken.
    pub hints: u32,
    /// Which share of the answers were right at first and of the goals met, from 0 to 1.
    pub score: f64,
    /// Whether the end has been reached.
    pub completed: bool,
    /// The current screen. Unlike `step`, this also identifies challenges and the end.
    #[serde(skip)]
    pub screen: Option<Screen>,
}

impl super::Session {
    /// Returns the current screen of the lesson, or `None` on a page without one. Tracked.
    pub fn lesson_screen(self) -> Option<Screen> {
        self.lesson.with(|lesson| lesson.as_ref()?.screen)
    }
}

/// One answer.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AnswerStatus {
    /// In which step, from 1.
    pub step: u32,
    pub question: String,
    /// What was chosen, in words.
    pub chosen: String,
    pub right: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GoalStatus {
    pub id: String,
    /// What must become true, in words.
    pub text: String,
    /// Whether it has been met.
    pub met: bool,
}

/// A move through the lesson's steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    /// One step on.
    Next,
    /// One step back.
    Back,
}
