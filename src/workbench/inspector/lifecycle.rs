//! The lifecycle of a message: why it was sent, what happened to it in transit, and what it caused.

use faultline_model::{MsgId, format};
use faultline_sim::{
    EventKind, InFlightMessage, Loss, MessageStatus, Timeline, copied_from, effects, lifecycle,
};

use crate::session::Session;
use crate::ui::widgets::event_chain::{self, ChainItem};
use crate::ui::*;

/// The maximum number of effects listed.
const MAX_EFFECTS: usize = 20;

/// A message's lifecycle, formatted for display.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageDetails {
    /// A description such as "RequestVote from S1 to S3".
    pub name: String,
    /// A sentence that describes the message's current status.
    status: String,
    /// The events that involve the message, starting with the one that sent it.
    steps: Vec<ChainItem>,
    /// The events caused by handling the message.
    effects: Vec<ChainItem>,
}

/// Describes the lifecycle of `msg`, or returns `None` if the run has no such message.
pub fn describe(timeline: &Timeline, msg: MsgId) -> Option<MessageDetails> {
    let (events, world) = (timeline.events(), timeline.world());
    let cast = world.cast();
    let Some(lifecycle) = lifecycle(events, msg) else {
        // No event mentions the message yet, so it can only be found among those in flight.
        let message = world.view().in_flight.into_iter().find(|message| message.msg_id == msg)?;
        return Some(describe_in_flight(timeline, &message));
    };
    let original = copied_from(events, &lifecycle);
    let origin = match original {
        Some(source) => tr!("duplicated from m{id}", id = source.0),
        None => tr!("sent by").to_owned(),
    };
    let mut steps = vec![ChainItem::new(timeline, lifecycle.sent, origin)];
    let step = |&event: &u32| Some(ChainItem::new(timeline, event, step_label(events.get(event)?.kind)));
    steps.extend(lifecycle.steps.iter().filter_map(step));
    let end = lifecycle.end();
    let time_of = |event: u32| events.get(event).map_or(timeline.start_time(), |event| event.at);
    let elapsed = end.map(|end| format::duration(time_of(end).since(time_of(lifecycle.sent)).0));
    let caused = end
        .filter(|_| lifecycle.status == MessageStatus::Handled)
        .map(|end| effects(events, end, MAX_EFFECTS));
    Some(MessageDetails {
        name: title(lifecycle.kind, cast.name(lifecycle.from), cast.name(lifecycle.to)),
        status: describe_status(lifecycle.status, elapsed.unwrap_or_default()),
        steps,
        effects: caused
            .unwrap_or_default()
            .into_iter()
            .map(|event| ChainItem::new(timeline, event, ""))
            .collect(),
    })
}

fn title(kind: &str, from: &str, to: &str) -> String {
    tr!("{kind} from {from} to {to}")
}

fn describe_in_flight(timeline: &Timeline, message: &InFlightMessage) -> MessageDetails {
    MessageDetails {
        name: title(&message.kind, &message.from.name, &message.to.name),
        status: describe_status(MessageStatus::InFlight, String::new()),
        steps: vec![ChainItem::new(timeline, message.cause, tr!("sent by"))],
        effects: vec![],
    }
}

/// Returns a label for the effect that an event had on the message.
fn step_label(kind: EventKind) -> &'static str {
    match kind {
        EventKind::Queued => tr!("queued"),
        EventKind::Delivered => tr!("handled"),
        EventKind::Lost(_) => tr!("lost"),
        EventKind::Delayed => tr!("delayed manually"),
        EventKind::Duplicated => tr!("duplicated manually"),
        _ => tr!("discarded"),
    }
}

fn describe_status(status: MessageStatus, elapsed: String) -> String {
    match status {
        MessageStatus::InFlight => tr!("Still in flight.").to_owned(),
        MessageStatus::Queued => tr!("Waiting in the receiver’s inbox.").to_owned(),
        MessageStatus::Handled => tr!("Handled {elapsed} after it was sent."),
        MessageStatus::Lost(Loss::Dropped) => tr!("Dropped manually after {elapsed}."),
        MessageStatus::Lost(_) => tr!("Lost after {elapsed}."),
        MessageStatus::Discarded => {
            tr!("Discarded from the inbox after {elapsed}, when the receiver crashed.")
        }
    }
}

/// Renders a message's lifecycle as lists of clickable events.
pub fn render(session: Session, details: MessageDetails) -> View {
    let MessageDetails { name, status, steps, effects } = details;
    let effects_heading = (!effects.is_empty()).then(|| view! { <h3>{tr!("Effects")}</h3> });
    let heading = tr!("Lifecycle of {message}", message = name);
    view! {
        <div class="life">
            <h3>{heading.clone()}</h3>
            <p class="panel-lead">{status}</p>
            {event_chain::list(session, &heading, "life-steps", steps, |_| ())}
            {effects_heading}
            {event_chain::list(session, tr!("Effects"), "life-effects", effects, |_| ())}
        </div>
    }
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::{Action, Scenario};

    use super::*;

    #[test]
    fn describes_in_flight_dropped_and_duplicated_messages() {
        let scenario = Scenario { protocol: "raft".to_owned(), nodes: 3, seed: 7, ..Scenario::default() };
        let mut run = Timeline::new(scenario.clone(), catalog::build(&scenario).unwrap());
        while run.world().view().in_flight.is_empty() {
            run.step();
        }
        let sender = run.len();
        let flights = run.world().view().in_flight;
        let details = describe(&run, flights[0].msg_id).unwrap();
        assert_eq!((details.steps.len(), details.steps[0].event), (1, sender));
        assert_eq!(details.status, "Still in flight.");
        run.act(Action::Drop(flights[0].msg_id)).unwrap();
        let details = describe(&run, flights[0].msg_id).unwrap();
        assert_eq!(
            details.steps.iter().map(|step| step.relation.as_str()).collect::<Vec<_>>(),
            ["sent by", "lost"]
        );
        run.act(Action::Duplicate(flights[1].msg_id)).unwrap();
        let copy = run.world().view().in_flight.last().unwrap().msg_id;
        while run.world().view().in_flight.iter().any(|message| message.msg_id == copy) {
            run.step();
        }
        let details = describe(&run, copy).unwrap();
        assert_eq!(details.steps[0].relation, format!("duplicated from m{}", flights[1].msg_id.0));
        assert_eq!(details.steps.last().unwrap().relation, "handled");
        assert_eq!(describe(&run, MsgId(9_999)), None);
    }
}
