//! Learner-friendly labels that replace a protocol's terms on the stage and in narration.

use faultline_i18n::{tr, translate};
use faultline_model::{Cell, Drawing, Duration, Prominence};
use faultline_sim::{
    Action, Event, EventKind, InFlightMessage, LinkView, Loss, Narration, Status, WorldView,
};
use serde::{Deserialize, Serialize};

/// A lesson's labels and display options. Each pair maps a protocol term to its label.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Labels {
    /// Labels for roles, and for the statuses "crashed" and "paused".
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub roles: Vec<(String, String)>,
    /// Labels for messages, by verb ("heartbeat") or else by kind ("AppendEntries"). `{text}` expands to the
    /// payload, `{detail}` to the part after its first comma, and `{value}` to its last word: "tea" for "1: list=tea".
    /// `{first}` is its first word. Messages with an empty label are not drawn and take no playback time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<(String, String)>,
    /// Labels for the cells under nodes. If any are listed, all others are hidden.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cells: Vec<(String, String)>,
    /// Narration for client requests by their first word, such as "saves {value}" for "write".
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<(String, String)>,
    /// The IDs of the rules under which a machine says why it decided something.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reasons: Vec<String>,
    /// Whether timers are hidden.
    pub no_timers: bool,
    /// Whether the stage displays the elapsed time.
    pub elapsed: bool,
    /// The constant playback speed, if any. See [`crate::Step::per_second`].
    #[serde(skip)]
    pub per_second: Option<Duration>,
    /// Whether messages keep their labels even at a constant speed.
    #[serde(skip)]
    pub keeps_envelopes: bool,
    /// Whether playback at a constant speed hurries through stretches in which nothing visible happens.
    #[serde(skip)]
    pub skips_quiet_time: bool,
    /// Whether playback slows down for messages that would be too fast to catch.
    #[serde(skip)]
    pub slows_for_catches: bool,
}

/// The placeholder for a message's payload.
const TEXT: &str = "{text}";
/// The placeholder for the part of a payload after its first comma.
const DETAIL: &str = "{detail}";
/// The placeholder for the first word of a payload, such as its ballot or sequence number.
const FIRST: &str = "{first}";
/// The placeholder for the last word of a payload.
const VALUE: &str = "{value}";

impl Labels {
    pub fn is_empty(&self) -> bool {
        *self == Labels::default()
    }

    /// Returns `true` if the run plays at a constant speed.
    pub fn is_streaming(&self) -> bool {
        self.per_second.is_some()
    }

    /// Returns `true` if messages are drawn as unlabeled dots.
    pub fn uses_dots(&self) -> bool {
        self.is_streaming() && !self.keeps_envelopes
    }

    /// Returns these labels without hiding any role or timer, or any message that the protocol itself shows.
    #[must_use]
    pub fn revealed(mut self) -> Labels {
        self.messages.retain(|(_, label)| !label.is_empty());
        self.roles.retain(|(_, label)| !label.is_empty());
        Labels { no_timers: false, ..self }
    }

    /// Returns `true` unless the lesson hides this message.
    pub fn is_visible(&self, message: &InFlightMessage) -> bool {
        self.template_for(message).map_or(message.prominence != Prominence::Hidden, |label| !label.is_empty())
    }

    fn template_for(&self, message: &InFlightMessage) -> Option<&str> {
        lookup(&self.messages, &message.verb).or_else(|| lookup(&self.messages, &message.kind))
    }

    /// Returns the label for an in-flight message.
    pub fn message_label(&self, message: &InFlightMessage) -> String {
        match (self.template_for(message), message.text.as_str()) {
            (Some(template), text) => {
                let detail = text.split_once(", ").map_or(text, |(_, detail)| detail);
                template
                    .replace(TEXT, text)
                    .replace(DETAIL, detail)
                    .replace(FIRST, text.split([' ', ',', ':']).next().unwrap_or_default())
                    .replace(VALUE, translate(last_word(text)))
            }
            (None, "") if message.verb.is_empty() => message.kind.clone(),
            (None, text) => format!("{} {}", translate(&message.verb), translate(text)).trim().to_owned(),
        }
    }

    /// Returns a lost message with its label, or `None` if messages of its kind are hidden.
    pub fn label_lost(&self, message: &InFlightMessage) -> Option<InFlightMessage> {
        let verb = self.is_visible(message).then(|| self.message_label(message))?;
        Some(InFlightMessage { verb, text: String::new(), ..message.clone() })
    }

    /// Replaces the protocol's terms in `view` with these labels and removes hidden elements.
    pub fn apply(&self, view: &mut WorldView) {
        // Latency is already apparent from how long messages travel.
        if view.links.iter().any(|link| link.latency.is_some()) {
            view.links = view.links.iter().map(|link| LinkView { latency: None, ..link.clone() }).collect();
        }
        view.in_flight.retain(|message| self.is_visible(message));
        for message in &mut view.in_flight {
            if self.template_for(message).is_some() {
                message.prominence = Prominence::Envelope;
            }
            if !self.uses_dots() {
                message.verb = self.message_label(message);
                message.text.clear();
            } else if let Some(name) = self.template_for(message).filter(|template| !template.contains('{')) {
                // A stream's messages are named only in the legend, by kind.
                name.clone_into(&mut message.verb);
            }
        }
        for node in &mut view.nodes {
            if let Some(role) = lookup(&self.roles, &node.role) {
                role.clone_into(&mut node.role);
            }
            let status = match node.status {
                Status::Down => Some(("crashed", tr!("crashed"))),
                Status::Paused => Some(("paused", tr!("paused"))),
                _ => None,
            };
            node.status_label =
                status.map(|(key, default)| lookup(&self.roles, key).unwrap_or(default).to_owned());
            if self.no_timers {
                node.timer_arc = None;
            }
            if self.cells.is_empty() {
                node.cells.retain(|cell| !cell.is_detail);
                continue;
            }
            if lookup(&self.cells, node.epoch_name).is_none() {
                node.epoch = None;
            }
            node.cells.retain_mut(|cell| {
                let label = lookup(&self.cells, &cell.label).map(str::to_owned);
                cell.label = label.clone().unwrap_or_default();
                expand_cards(cell);
                label.is_some()
            });
        }
    }

    fn describe_request(&self, action: Option<&Action>) -> Option<String> {
        let Some(Action::Invoke(_, request)) = action else { return None };
        let template = lookup(&self.requests, request.split(' ').next()?)?;
        Some(template.replace(VALUE, last_word(request)))
    }

    /// Describes an event in one sentence, or returns `None` if it isn't worth narrating.
    ///
    /// `before` and `after` are the unlabeled views around the event, and `action` is the intervention that
    /// caused it, if any.
    pub fn narrate(
        &self,
        event: &Event,
        before: &WorldView,
        after: &WorldView,
        action: Option<&Action>,
    ) -> Option<Narration> {
        if self.is_streaming() {
            // Individual events in a stream are too frequent to narrate.
            return None;
        }
        let name = |node: usize| after.nodes.get(node).map_or("", |node| node.id.as_str());
        let node = name(event.node.index());
        let peer = || event.peer.map_or("", |peer| name(peer.index()));
        let quote = |message: &InFlightMessage| tr!("“{label}”", label = self.message_label(message));
        let subject =
            event.msg_id.and_then(|id| before.in_flight.iter().find(|message| message.msg_id == id));
        let subject = subject.filter(|message| self.is_visible(message)).map(quote);
        let sent = after.in_flight.iter().rev().find(|message| {
            let existed = before.in_flight.iter().any(|other| other.msg_id == message.msg_id);
            !existed && message.from.node == event.node && self.is_visible(message)
        });
        let sent = sent.map(quote);
        let text = match (event.kind, subject, sent) {
            (EventKind::Lost(Loss::Cut), Some(message), _) => tr!("{message} is lost: the link is cut."),
            (EventKind::Lost(Loss::Down), Some(message), _) => {
                tr!("{message} is lost: the receiver is down.")
            }
            (EventKind::Lost(_), Some(message), _) => tr!("{message} is lost."),
            (EventKind::Delivered, Some(message), Some(reply)) if message == reply => {
                tr!("{node} forwards {message}.")
            }
            (EventKind::Delivered, Some(message), Some(reply)) => {
                tr!("{node} receives {message} and sends {reply}.")
            }
            (EventKind::Delivered, Some(message), None) => tr!("{node} receives {message}."),
            (EventKind::Delayed, Some(message), _) if matches!(action, Some(Action::Catch(_))) => {
                tr!("{message} is waiting.")
            }
            (EventKind::Delayed, Some(message), _) => tr!("{message} is delayed."),
            (EventKind::Duplicated, Some(message), _) => tr!("{message} is duplicated."),
            (EventKind::Invoked, ..) if self.describe_request(action).is_some() => {
                format!("{node} {}.", self.describe_request(action).unwrap_or_default())
            }
            (EventKind::Crashed | EventKind::Killed, ..) => tr!("{node} crashes."),
            (EventKind::Restarted | EventKind::RestartedEmpty, ..) => tr!("{node} restarts."),
            (EventKind::Paused, ..) => tr!("{node} is paused."),
            (EventKind::Resumed, ..) => tr!("{node} resumes."),
            (EventKind::Cut, ..) => tr!("The link from {node} to {peer} is cut.", peer = peer()),
            (EventKind::Healed, ..) => tr!("The link from {node} to {peer} is restored.", peer = peer()),
            (EventKind::Partitioned, ..) => tr!("The network is partitioned.").to_owned(),
            (EventKind::HealedAll, ..) => tr!("The partition heals.").to_owned(),
            (_, _, Some(message)) if event.kind.is_at_node() => tr!("{node} sends {message}."),
            _ => return None,
        };
        Some(Narration { text, ..Narration::default() })
    }
}

/// Replaces the abbreviations on a cell's cards with the values they represent.
fn expand_cards(cell: &mut Cell) {
    let Drawing::Cards(cards) = &mut cell.drawing else { return };
    if cards.iter().all(|card| card.detail.is_empty()) {
        return;
    }
    for card in cards.iter_mut().filter(|card| !card.detail.is_empty()) {
        last_word(&card.detail).clone_into(&mut card.text);
    }
    cell.text = cards.iter().map(|card| card.text.as_str()).collect::<Vec<_>>().join(" ");
}

/// Returns the text after the last space or `=`.
fn last_word(text: &str) -> &str {
    text.rsplit([' ', '=']).next().unwrap_or(text)
}

fn lookup<'w>(labels: &'w [(String, String)], term: &str) -> Option<&'w str> {
    labels.iter().find(|(key, _)| key == term).map(|(_, label)| label.as_str())
}

#[cfg(test)]
mod tests;
