//! The Why tab, which explains an event: its rule, its chain of causes, its state changes and its effects.
//! Browsing the chain doesn't move the cursor.

use faultline_model::{MsgId, NodeId, format};
use faultline_sim::{
    Cause, CauseKind, EventKind, Events, TextRun, Timeline, cause, cause_chain, effects, rows,
};

use crate::session::{Session, Target, use_session};
use crate::ui::widgets::event_chain::{self, ChainItem};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The maximum number of effects listed.
const MAX_EFFECTS: usize = 40;

/// A field of a node's state that an event changed.
#[derive(Clone, Debug, PartialEq)]
struct Change {
    label: String,
    before: String,
    after: Vec<TextRun>,
}

/// An event's explanation, formatted for display.
#[derive(Clone, Debug, PartialEq)]
struct EventDetails {
    event: u32,
    time: String,
    headline: String,
    reason: Option<String>,
    source: String,
    node: String,
    msg: Option<MsgId>,
    causes: Vec<ChainItem>,
    /// A description of the root cause, such as "a timer".
    root: &'static str,
    changes: Vec<Change>,
    effects: Vec<ChainItem>,
}

/// The explanation of the selected event, or of the event at the cursor.
#[component]
pub fn Why() -> impl IntoView {
    let session = use_session();
    let selected = Memo::new(move |_| match session.selected.get() {
        Some(Target::Event(event)) => Some(event).filter(|event| (1..=session.len()).contains(event)),
        _ => None,
    });
    let details = Memo::new(move |_| {
        session.events_revision();
        let event = selected.get().unwrap_or_else(|| session.cursor());
        untrack(|| session.with_timeline(|timeline| explain(timeline, event))).flatten()
    });
    move || match details.get() {
        None => view! { <p class="empty-state">{tr!("No events yet.")}</p> },
        Some(details) => render(session, details, selected.get().is_some()),
    }
}

fn explain(timeline: &Timeline, event: u32) -> Option<EventDetails> {
    let events = timeline.events();
    let record = *events.get(event)?;
    let narration = timeline.narrate(event)?;
    let causes = cause_chain(events, event);
    let steps = causes.iter().map(|cause| ChainItem::new(timeline, cause.event, cause_label(*cause)));
    Some(EventDetails {
        event,
        time: format::timestamp(record.at),
        headline: narration.headline,
        reason: narration.reason,
        source: narration.source,
        node: timeline.world().cast().name(record.node).to_owned(),
        msg: record.msg_id,
        causes: steps.collect(),
        root: describe_root(events, event, &causes),
        changes: changes(timeline, event, record.node),
        effects: effects(events, event, MAX_EFFECTS)
            .into_iter()
            .map(|effect| ChainItem::new(timeline, effect, ""))
            .collect(),
    })
}

/// Returns a label for the relation between a cause and its effect.
fn cause_label(cause: Cause) -> &'static str {
    match cause.kind {
        CauseKind::Sent => tr!("sent by"),
        CauseKind::Armed => tr!("set by"),
        CauseKind::Wrote => tr!("requested by"),
        CauseKind::StartedJob => tr!("started by"),
        CauseKind::Queued => tr!("queued since"),
    }
}

/// Describes the root of a chain of causes.
fn describe_root(events: Events<'_>, event: u32, causes: &[Cause]) -> &'static str {
    let last = match causes {
        [.., timer, Cause { kind: CauseKind::Armed, .. }] => timer.event,
        [Cause { kind: CauseKind::Armed, .. }] => event,
        [.., last] => last.event,
        [] => event,
    };
    match events.get(last).map(|event| event.kind) {
        None if last == 0 => tr!("the start of the run"),
        Some(EventKind::Fired | EventKind::FireQueued) => tr!("a timer"),
        Some(EventKind::Invoked | EventKind::InvokeQueued) => tr!("a client request"),
        Some(kind) if kind.is_intervention() => tr!("an intervention"),
        Some(_) if cause(events, last).is_none() => tr!("the network"),
        _ => tr!("an earlier event"),
    }
}

/// Returns the fields of `node`'s state that `event` changed.
fn changes(timeline: &Timeline, event: u32, node: NodeId) -> Vec<Change> {
    let [before, after] = [event - 1, event].map(|event| timeline.world_after(event));
    let (Some(old_state), Some(new_state)) = (before.node_state(node), after.node_state(node)) else {
        return vec![];
    };
    let cast = after.cast();
    let old_rows = rows(None, &old_state, cast);
    let old_value = |label: &str| {
        let row = old_rows.iter().find(|row| row.label == label);
        row.map(|row| row.runs.iter().map(|run| run.text.as_str()).collect()).unwrap_or_default()
    };
    let changed = rows(Some(&old_state), &new_state, cast).into_iter().filter(|row| row.changed);
    changed.map(|row| Change { before: old_value(&row.label), label: row.label, after: row.runs }).collect()
}

fn render(session: Session, details: EventDetails, is_selected: bool) -> View {
    let EventDetails { event, time, headline, reason, source, node, msg, causes, root, changes, effects } =
        details;
    let root_cause = match causes.is_empty() {
        true => tr!("No earlier event caused this. Origin: {root}."),
        false => tr!("Root cause: {root}."),
    };
    let no_changes = changes.is_empty().then(|| {
        view! { <p class="panel-lead">{tr!("The state of {node} didn’t change.")}</p> }
    });
    let effects_heading = (!effects.is_empty()).then(|| view! { <h3>{tr!("Effects")}</h3> });
    view! {
        <h2 class="why-head" tabindex="-1">
            {tr!("Event {event}")}<span class="node-note">{time}</span>
        </h2>
        <div class="why">
            <b>{headline}</b>
            {reason.map(|reason| view! { <span>{reason}" "</span> })}
            {(!source.is_empty()).then(|| view! { <cite>{source}</cite> })}
        </div>
        <div class="why-bar">{toolbar(session, event, msg, is_selected)}</div>
        <h3>{tr!("Causes")}</h3>
        {event_chain::list(session, tr!("Causes"), "why-chain", causes, focus_next_cause)}
        <p class="panel-lead">{root_cause}</p>
        <h3>{tr!("Changes on {node}")}</h3>
        {no_changes}
        {changes_table(changes)}
        {effects_heading}
        {event_chain::list(session, tr!("Effects"), "why-effects", effects, focus_next_cause)}
    }
}

/// Moves the focus to the next cause after the user follows a link.
fn focus_next_cause(_: Session) {
    request_animation_frame(|| {
        if !focus_on(".why-chain button") {
            focus_on(".why-head");
        }
    });
}

/// Renders the action buttons for an event.
fn toolbar(session: Session, event: u32, msg: Option<MsgId>, is_selected: bool) -> View {
    let chip = |label: String, action: Box<dyn Fn()>| {
        view! { <button type="button" class="chip" on:click=move |_| action()>{label}</button> }
    };
    let mut chips = vec![];
    if is_selected {
        chips.push(chip(
            tr!("Go to event {event}"),
            Box::new(move || {
                session.pause();
                session.seek(event);
            }),
        ));
        chips.push(chip(tr!("Follow the cursor").to_owned(), Box::new(move || session.selected.set(None))));
    }
    if let Some(msg) = msg {
        let select_message = move || session.selected.set(Some(Target::Msg(msg)));
        chips.push(chip(tr!("Inspect m{id}", id = msg.0), Box::new(select_message)));
    }
    chips.into_view()
}

fn changes_table(changes: Vec<Change>) -> View {
    let row = |change: Change| {
        let runs = change.after.into_iter().map(|run| match run.highlighted {
            true => view! { <mark>{run.text}</mark> },
            false => run.text.into_view(),
        });
        view! {
            <tr>
                <th scope="row">{change.label}</th>
                <td><del>{change.before}</del>" "{runs.collect_view()}</td>
            </tr>
        }
    };
    if changes.is_empty() {
        return ().into_view();
    }
    view! { <table class="state changes"><tbody>{changes.into_iter().map(row).collect_view()}</tbody></table> }
}
