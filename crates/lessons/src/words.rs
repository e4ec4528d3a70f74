//! What learners read on the stage in place of the protocol's own words.

use faultline_model::{Cell, Drawing, Span};
use faultline_sim::{Action, Event, FlightView, LinkView, Loss, Sentence, Status, What, WorldView};
use serde::{Deserialize, Serialize};

/// The words of a lesson: each pair is the protocol's word and the learner's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Words {
    /// Roles: "follower" is "follows". Also "crashed" and "paused", which stand there instead.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub roles: Vec<(String, String)>,
    /// What stands on a message, by what it does ("heartbeat") or else by its kind ("AppendEntries"). `{text}` is
    /// what it carries, `{value}` the last word of that: of "1: list=tea" it is "tea". Messages with nothing on them
    /// are no part of the story: they are neither drawn nor waited for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<(String, String)>,
    /// What stands under a node, by its label. Where something is listed, nothing else stands there.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cells: Vec<(String, String)>,
    /// What somebody does who asks a node for something, by the first word of the request: "write" is "saves {value}".
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<(String, String)>,
    /// Whether each node shows the time that its own clock has.
    pub clocks: bool,
    /// Whether timers are left out of the picture.
    pub no_timers: bool,
    /// Whether it is told how long the run has gone on.
    pub elapsed: bool,
    /// How much time of the run passes in a second; then messages are dots. See [`crate::Step::per_second`].
    #[serde(skip)]
    pub per_second: Option<Span>,
}

/// Where what a message carries goes.
const TEXT: &str = "{text}";
/// Where the last word of it goes.
const VALUE: &str = "{value}";

impl Words {
    pub fn is_empty(&self) -> bool {
        *self == Words::default()
    }

    /// Whether requests come as a stream, which is told by its rate.
    pub fn streams(&self) -> bool {
        self.per_second.is_some()
    }

    /// Whether a message is part of the story.
    pub fn shows(&self, flight: &FlightView) -> bool {
        self.listed(flight) != Some("")
    }

    fn listed(&self, flight: &FlightView) -> Option<&str> {
        found(&self.messages, &flight.verb).or_else(|| found(&self.messages, &flight.kind))
    }

    /// What stands on a message.
    pub fn on(&self, flight: &FlightView) -> String {
        match (self.listed(flight), flight.text.as_str()) {
            (Some(words), text) => words.replace(TEXT, text).replace(VALUE, value(text)),
            (None, "") if flight.verb.is_empty() => flight.kind.clone(),
            (None, "") => flight.verb.clone(),
            (None, text) => format!("{} {text}", flight.verb).trim().to_owned(),
        }
    }

    /// Puts the learners' words in the place of the protocol's.
    pub fn apply(&self, view: &mut WorldView) {
        // How far somebody is can be seen by how long messages are on their way.
        if view.links.iter().any(|link| link.latency.is_some()) {
            view.links = view.links.iter().map(|link| LinkView { latency: None, ..link.clone() }).collect();
        }
        view.flights.retain(|flight| self.shows(flight));
        // In a stream there are thousands, and nothing is written on them.
        for flight in view.flights.iter_mut().filter(|_| !self.streams()) {
            flight.verb = self.on(flight);
            flight.text.clear();
        }
        for node in &mut view.nodes {
            if let Some(role) = found(&self.roles, &node.role) {
                role.clone_into(&mut node.role);
            }
            let health = match node.status {
                Status::Down => Some(("crashed", "stopped")),
                Status::Paused => Some(("paused", "frozen")),
                _ => None,
            };
            node.says = health.map(|(own, usual)| found(&self.roles, own).unwrap_or(usual).to_owned());
            if self.no_timers {
                node.arc = None;
            }
            if self.cells.is_empty() {
                continue;
            }
            if found(&self.cells, node.epoch_name).is_none() {
                node.epoch = None;
            }
            node.cells.retain_mut(|cell| {
                let words = found(&self.cells, &cell.label).map(str::to_owned);
                cell.label = words.clone().unwrap_or_default();
                in_full(cell);
                words.is_some()
            });
        }
    }

    fn asks(&self, action: Option<&Action>) -> Option<String> {
        let Some(Action::Invoke(_, request)) = action else { return None };
        let words = found(&self.requests, request.split(' ').next()?)?;
        Some(words.replace(VALUE, value(request)))
    }

    /// What an event was, in one plain sentence; `None` where there is nothing to be said to a learner.
    /// `before` and `after` are the world on either side of it, as the protocol has it, and `action` is what was done
    /// by hand, if it was that.
    pub fn tell(
        &self,
        event: &Event,
        before: &WorldView,
        after: &WorldView,
        action: Option<&Action>,
    ) -> Option<Sentence> {
        if self.streams() {
            // Of a stream of requests no single one is told.
            return None;
        }
        let name = |node: usize| after.nodes.get(node).map_or("", |node| node.id.as_str());
        let node = name(event.node.index());
        let on = |flight: &FlightView| format!("“{}”", self.on(flight));
        let carried = event.msg.and_then(|msg| before.flights.iter().find(|flight| flight.msg == msg));
        let carried = carried.filter(|flight| self.shows(flight)).map(on);
        let sent = after.flights.iter().rev().find(|flight| {
            let known = before.flights.iter().any(|other| other.msg == flight.msg);
            !known && flight.from.node == event.node && self.shows(flight)
        });
        let sent = sent.map(on);
        let text = match (event.what, carried, sent) {
            (What::Lost(Loss::Cut), Some(carried), _) => format!("{carried} does not get through."),
            (What::Lost(Loss::Down), Some(carried), _) => format!("Nobody is there to hear {carried}."),
            (What::Lost(_), Some(carried), _) => format!("{carried} is lost."),
            (What::Delivered, Some(carried), Some(sent)) if carried == sent => {
                format!("{node} passes on {sent}.")
            }
            (What::Delivered, Some(carried), Some(sent)) => {
                format!("{node} hears {carried} and says {sent}.")
            }
            (What::Delivered, Some(carried), None) => format!("{node} hears {carried}."),
            (What::Delayed, Some(carried), _) => format!("{carried} will be late."),
            (What::Duplicated, Some(carried), _) => format!("{carried} will come twice."),
            (What::Invoked, ..) if self.asks(action).is_some() => {
                format!("{node} {}.", self.asks(action).unwrap_or_default())
            }
            (What::Crashed | What::Killed, ..) => format!("{node} stops."),
            (What::Restarted | What::RestartedEmpty, ..) => format!("{node} is back."),
            (What::Paused, ..) => format!("{node} freezes."),
            (What::Resumed, ..) => format!("{node} goes on."),
            (What::Partitioned, ..) => "The network is split.".to_owned(),
            (What::HealedAll, ..) => "The network is whole again.".to_owned(),
            (_, _, Some(sent)) if event.what.is_at_its_node() => format!("{node} says {sent}."),
            _ => return None,
        };
        Some(Sentence { text, ..Sentence::default() })
    }
}

/// Puts what cards stand for in the place of the signs on them.
fn in_full(cell: &mut Cell) {
    let Drawing::Cards(cards) = &mut cell.drawing else { return };
    if cards.iter().all(|card| card.full.is_empty()) {
        return;
    }
    for card in cards.iter_mut().filter(|card| !card.full.is_empty()) {
        value(&card.full).clone_into(&mut card.text);
    }
    cell.text = cards.iter().map(|card| card.text.as_str()).collect::<Vec<_>>().join(" ");
}

/// The last word of what a message or an entry carries.
fn value(text: &str) -> &str {
    text.rsplit([' ', '=']).next().unwrap_or(text)
}

fn found<'w>(words: &'w [(String, String)], word: &str) -> Option<&'w str> {
    words.iter().find(|(own, _)| own == word).map(|(_, learners)| learners.as_str())
}

#[cfg(all(test, feature = "play"))]
mod tests;
