//! Node summaries, message labels and observables.

use faultline_model::{EntryState, Party, ScreenEntry, prelude::*};

use super::properties::{endpoints, stream_states};
use super::stream::OutstandingMap;
use super::verdict::{abandoned, repeated};
use super::{
    ACCEPT_DUPLICATE, ACK_THE_ACK, DETECT_GAP, DUPLICATE, Decision, FINAL_ACK, GIVE_UP, General, Knobs,
    Label, Msg, RECEIVE, RESEND_ACK, Receiver, Sender, TOO_LATE, Timer, UnreliableLink, WAIT,
};

/// The most messages in a row of cards.
const MAX_CARDS: usize = 4;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The message that the sender gave up on, until another is acknowledged.
    pub(super) abandoned: Option<Label>,
    /// The latest messages that the sender has given up on.
    pub(super) given_up: Vec<Label>,
    /// The number of duplicates that the receiver has discarded.
    discarded: u64,
}

impl ProtocolDisplay for UnreliableLink {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (step.rule, step.trigger) {
            (Some(GIVE_UP), Trigger::Timer(Timer::Retry(label))) => {
                display.abandoned = Some(label.clone());
                display.given_up.push(label.clone());
            }
            (Some(ACK_THE_ACK | FINAL_ACK), _) => display.abandoned = None,
            (Some(DUPLICATE | RESEND_ACK), Trigger::Message(_, Msg::Message { .. })) => {
                display.discarded += 1
            }
            _ => {}
        }
        if let UnreliableLink::Sender(sender) = self {
            display.given_up.retain(|label| latest(&sender.sent).contains(label));
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            UnreliableLink::Sender(sender) => {
                sender.summary(display).screen(sender.conversation(knobs, display))
            }
            UnreliableLink::Receiver(receiver) => receiver.summary().screen(receiver.conversation()),
            UnreliableLink::General(general) => general.summary().screen(general.conversation(knobs)),
        }
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Message { label } => {
                MessageLabel::new("message", format!("{} {}", label.badge(), label.text).trim(), Hue::Teal)
            }
            Msg::Nack { number } => MessageLabel::new("nack", format!("#{number}"), Hue::Amber).reply(),
            Msg::Attack => MessageLabel::new("attack?", "", Hue::Amber),
            Msg::Ack { depth: 1, label } => MessageLabel::new("ack", label.badge(), Hue::Violet).reply(),
            Msg::Ack { depth, label } => {
                MessageLabel::new(&format!("ack {depth}"), label.badge(), Hue::Violet).reply()
            }
        }
    }

    fn figure(global: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        let party = |node: NodeId| {
            let decision = global.ghost.decisions.get(&node).and_then(|decisions| decisions.last());
            Party { node, goes: decision.map(|decision| *decision == Decision::Attack) }
        };
        (kind == FigureKind::Meeting).then(|| Figure::Meeting(endpoints(global.cast).map(party)))
    }

    fn observables(global: &GlobalState<'_, Self>) -> Vec<Observable> {
        let Some((sender, receiver)) = stream_states(global) else {
            let count = |decision| {
                global.ghost.decisions.values().filter(|history| history.contains(&decision)).count()
            };
            return vec![
                Observable::new("generals.attacking", count(Decision::Attack)),
                Observable::new("generals.waiting", count(Decision::Wait)),
                Observable::new("exchange.length", global.params.ack_depth + 1),
            ];
        };
        let is_reordered =
            receiver.received.last().and_then(|it| it.number).is_some_and(|it| it < receiver.highest);
        let given_up = &global.display(endpoints(global.cast)[0]).given_up;
        let has_arrived =
            |label: &Label| label.number.is_some() && latest(&receiver.received).contains(label);
        let acknowledged = sender.sent.iter().filter(|label| sender.has_ack(label, global.params));
        vec![
            Observable::new("sender.sent", sender.sent.len()),
            Observable::new("sender.acknowledged", acknowledged.count()),
            Observable::new("sender.unacknowledged", sender.unacknowledged.len()),
            Observable::new(
                "sender.abandoned",
                match abandoned(global) {
                    _ if given_up.iter().any(has_arrived) => "delivered",
                    None => "none",
                    Some((_, true)) => "delivered",
                    Some((_, false)) => "lost",
                },
            ),
            Observable::new("receiver.repeated", u8::from(repeated(sender, receiver).is_some())),
            Observable::new("receiver.reordered", u8::from(is_reordered)),
            Observable::new("receiver.received", receiver.received.len()),
            Observable::new("receiver.gaps", receiver.missing.len()),
            Observable::new("receiver.discarded", global.display(endpoints(global.cast)[1]).discarded),
        ]
    }
}

fn reason(node: &UnreliableLink, _: &DisplayState, step: &Transition<'_, UnreliableLink>) -> Option<Reason> {
    match (node, step.trigger) {
        (UnreliableLink::Receiver(receiver), Trigger::Message(_, Msg::Message { label })) => {
            let number = label.number?;
            let repeat = |text: String| Reason::new(text).brief(tr!("#{number} again"));
            Some(match step.rule? {
                RECEIVE => Reason::new(tr!("#{number} is new")),
                DETECT_GAP => {
                    let gaps: Vec<String> = receiver.recent_gaps().map(|gap| format!("#{gap}")).collect();
                    Reason::new(tr!("I’m missing {numbers}", numbers = gaps.join(", ")))
                }
                RESEND_ACK => repeat(tr!("#{number} again: I’ll just ack it")),
                DUPLICATE => repeat(tr!("#{number} again: I’ll ignore it")),
                ACCEPT_DUPLICATE => repeat(tr!("#{number} again: I’ll keep both")),
                _ => return None,
            })
        }
        (UnreliableLink::General(general), _) if step.rule == Some(WAIT) => {
            let number = general.last_sent.map_or(1, |depth| depth + 2);
            Some(Reason::refusal(tr!("No #{number}, so I won’t go")))
        }
        (UnreliableLink::General(_), _) if step.rule == Some(TOO_LATE) => {
            Some(Reason::refusal(tr!("Too late: I’ve given up")))
        }
        _ => None,
    }
}

impl Label {
    /// Returns the sequence number as it is displayed, such as "#2", or an empty string if there is none.
    pub(super) fn badge(&self) -> String {
        self.number.map(|number| format!("#{number}")).unwrap_or_default()
    }

    fn card(&self) -> Card {
        Card::new(&self.text).tag(self.badge()).hue(Hue::Teal).solid(true)
    }
}

impl Sender {
    pub(super) fn has_ack(&self, label: &Label, knobs: &Knobs) -> bool {
        knobs.ack_depth > 0 && self.unacknowledged.get(label).is_none_or(|entry| entry.depth > 0)
    }

    fn summary(&self, display: &DisplayState) -> NodeSummary {
        let card = |label: &Label| label.card().solid(!self.unacknowledged.contains_key(label));
        let is_settled = latest(&self.sent).iter().all(|label| !self.unacknowledged.contains_key(label));
        let is_overdue =
            display.abandoned.is_some() || self.unacknowledged.values().any(|entry| entry.copies > 1);
        let mood = match (is_settled, is_overdue) {
            (true, _) => Mood::Fine,
            (false, false) => Mood::Busy,
            (false, true) => Mood::Worried,
        };
        let role = if is_settled { "sender" } else { "awaiting ack" };
        NodeSummary::new(role, Body::Laptop, Hue::Amber)
            .mood(mood)
            .cells([Cell::cards(
                "sent",
                format_labels(self.sent.iter()),
                latest(&self.sent).iter().map(card).collect(),
            )])
            .cells(unacked_cell(&self.unacknowledged))
            .timer_arc("retry")
    }
}

impl Receiver {
    /// Returns the gaps among the latest sequence numbers.
    pub(super) fn recent_gaps(&self) -> impl Iterator<Item = &u32> {
        self.missing.iter().filter(|&&number| number + MAX_CARDS as u32 > self.highest)
    }

    fn summary(&self) -> NodeSummary {
        let card = |entry: ScreenEntry| {
            let card = Card::new(entry.text).tag(entry.tag);
            if entry.state == EntryState::Missing {
                card.hue(Hue::Gray)
            } else {
                card.hue(Hue::Teal).solid(true)
            }
        };
        let cards = self.conversation().into_iter().map(card).collect();
        let (role, mood) = if self.recent_gaps().next().is_none() {
            ("receiver", Mood::Fine)
        } else {
            ("sees a gap", Mood::Worried)
        };
        NodeSummary::new(role, Body::Laptop, Hue::Blue)
            .mood(mood)
            .cells([Cell::cards("inbox", format_labels(self.received.iter()), cards)])
            .cells(unacked_cell(&self.unacknowledged))
    }
}

impl General {
    /// Lists the messages by their position in the exchange. A sent message is solid once it's acknowledged.
    fn summary(&self) -> NodeSummary {
        let row = |label: &str, last: Option<u8>, confirmed: &dyn Fn(u8) -> bool| {
            let depths = last.into_iter().flat_map(|last| (last % 2..=last).step_by(2));
            let card =
                |depth: u8| Card::new(format!("#{}", depth + 1)).hue(Hue::Teal).solid(confirmed(depth));
            if last.is_some() { Cell::row(label, depths.map(card)) } else { Cell::new(label, "–") }
        };
        let (role, mood) = match self.decided {
            None => ("general", Mood::Busy),
            Some(Decision::Attack) => ("attacks", Mood::Fine),
            Some(Decision::Wait) => ("waits", Mood::Worried),
        };
        NodeSummary::new(role, Body::Server, Hue::Blue)
            .mood(mood)
            .cells([row("sent", self.last_sent, &|depth| self.last_received > Some(depth))])
            .cells([row("received", self.last_received, &|_| true)])
            .timer_arc("deadline")
    }
}

/// Returns the items that fit in a row of cards.
pub(super) fn latest<T>(items: &[T]) -> &[T] {
    &items[items.len().saturating_sub(MAX_CARDS)..]
}

/// Returns a cell that lists the unacknowledged transmissions, if there are any.
fn unacked_cell(outstanding: &OutstandingMap) -> Option<Cell> {
    let name = |label: &Label| if label.number.is_some() { label.badge() } else { label.text.to_string() };
    let cards = outstanding.keys().map(|label| Card::new(name(label)).hue(Hue::Teal));
    (!outstanding.is_empty())
        .then(|| Cell::cards("unacked", format_labels(outstanding.keys()), cards.collect()))
}

/// Formats labels for a cell, replacing the oldest with an ellipsis if there are too many.
fn format_labels<'a>(labels: impl DoubleEndedIterator<Item = &'a Label>) -> String {
    const MAX_LABELS: usize = 5;
    let mut parts: Vec<String> = labels.rev().take(MAX_LABELS + 1).map(ToString::to_string).collect();
    if parts.len() > MAX_LABELS {
        parts.truncate(MAX_LABELS - 1);
        parts.push("…".to_owned());
    }
    parts.reverse();
    if parts.is_empty() { "–".to_owned() } else { parts.join(", ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn label(number: Option<u32>, text: &str) -> Label {
        Label { number, text: text.into() }
    }

    #[test]
    fn format_labels_elides_oldest() {
        let labels: Vec<Label> = (1..=7).map(|n| label(Some(n), &format!("m{n}"))).collect();
        assert_eq!(format_labels(labels[..4].iter()), "1 m1, 2 m2, 3 m3, 4 m4");
        assert_eq!(format_labels(labels[..5].iter()), "1 m1, 2 m2, 3 m3, 4 m4, 5 m5");
        assert_eq!(format_labels(labels.iter()), "…, 4 m4, 5 m5, 6 m6, 7 m7");
        assert_eq!(format_labels([].iter()), "–");
    }
}
