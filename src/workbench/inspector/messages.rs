//! The Messages tab, which lists in-flight messages and their payloads.

use faultline_model::{MsgId, format};
use faultline_sim::{InFlightMessage, Row, rows};

use super::lifecycle::{self, MessageDetails};
use crate::session::{Session, Target, use_session};
use crate::ui::widgets::hue_attr;
use crate::ui::*;

/// The maximum number of messages listed. The diagram is better suited to larger numbers.
const MAX_LISTED: usize = 120;

/// The list of in-flight messages.
#[component]
pub fn Messages() -> impl IntoView {
    let session = use_session();
    let in_flight = Memo::new(move |_| {
        session.view().in_flight.iter().take(MAX_LISTED).map(|message| message.msg_id).collect::<Vec<_>>()
    });
    let overflow = Memo::new(move |_| session.view().in_flight.len().saturating_sub(MAX_LISTED));
    // A selected message that is no longer in flight is shown above the list.
    let past_message = Memo::new(move |_| match session.selected.get() {
        Some(Target::Msg(msg)) if find_in_flight(session, msg).is_none() => message_details(session, msg),
        _ => None,
    });
    view! {
        {move || past_message.get().map(|details| lifecycle::render(session, details))}
        <Show when=move || in_flight.with(Vec::is_empty)>
            <p class="empty-state">{tr!("No messages in flight.")}</p>
        </Show>
        <ul class="flights">
            <For each=move || in_flight.get() key=|msg| *msg children=move |msg| view! { <Message session msg/> }/>
        </ul>
        {move || (overflow.get() > 0).then(|| view! { <p class="empty-state">{tr!("and {count} more", count = overflow.get())}</p> })}
    }
}

fn find_in_flight(session: Session, msg: MsgId) -> Option<InFlightMessage> {
    session.view().in_flight.iter().find(|message| message.msg_id == msg).cloned()
}

#[component]
fn Message(session: Session, msg: MsgId) -> impl IntoView {
    // Only the delivery time can change, so the rest is read once.
    let message = untrack(|| find_in_flight(session, msg))?;
    let due = Memo::new(move |_| {
        find_in_flight(session, msg).map(|message| format::time_until(message.due, session.view().time))
    });
    let payload = StoredValue::new(untrack(|| payload(session, msg)));
    let is_selected = Memo::new(move |_| session.selected.get() == Some(Target::Msg(msg)));
    let select = move |_| {
        let was_selected = session.selected.get_untracked() == Some(Target::Msg(msg));
        session.selected.set((!was_selected).then_some(Target::Msg(msg)));
    };
    let text = [translate(&message.verb), message.text.as_str()].into_iter().filter(|part| !part.is_empty());
    let text = text.collect::<Vec<_>>().join(" · ");
    let row = |row: Row| {
        let value: String = row.runs.into_iter().map(|run| run.text).collect();
        view! { <tr><th scope="row">{row.label}</th><td>{value}</td></tr> }
    };
    Some(view! {
        <li
            class="flight"
            class:shown=is_selected
            data-hue=hue_attr(message.hue)
            on:mouseenter=move |_| session.highlighted.set(Some(Target::Msg(msg)))
            on:mouseleave=move |_| session.highlighted.set(None)
        >
            <button type="button" class="flight-head" aria-expanded=move || is_selected.get().to_string() on:click=select>
                <svg class="envelope" class:hollow=message.reply viewBox="0 0 22 14" aria-hidden="true">
                    <path d="M2 1.5H13L20 7L13 12.5H2Z"/>
                </svg>
                <span class="flight-kind">{message.kind}</span>
                <span class="flight-route">{message.from.name}"→"{message.to.name}</span>
                <span class="flight-due">{move || due.get()}</span>
                <span class="flight-text">{text}</span>
            </button>
            <Show when=move || is_selected.get()>
                <table class="state payload"><tbody>
                    {payload.get_value().into_iter().map(row).collect_view()}
                </tbody></table>
                {move || message_details(session, msg).map(|details| lifecycle::render(session, details))}
            </Show>
        </li>
    })
}

/// Describes a message's lifecycle up to the end of the recorded run.
fn message_details(session: Session, msg: MsgId) -> Option<MessageDetails> {
    session.events_revision();
    session.with_timeline(|timeline| lifecycle::describe(timeline, msg)).flatten()
}

/// Returns a row for each field of a message's payload.
fn payload(session: Session, msg: MsgId) -> Vec<Row> {
    session
        .with_timeline(|timeline| {
            let world = timeline.world();
            world.payload(msg).map(|payload| rows(None, &payload, world.cast())).unwrap_or_default()
        })
        .unwrap_or_default()
}
