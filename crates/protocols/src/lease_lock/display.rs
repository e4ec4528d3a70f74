//! Node summaries, message labels, the verdict and observables.

use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::properties::clients;
use super::{
    ACCEPT_WRITE, Client, DUPLICATE_WRITE, EXPIRE, FENCE, GRANT, Knobs, LOCK_HELD, LeaseLock, Msg, Op,
    REQUEST_LOCK, Reject, Ret, Timer, UNFENCED, Write, figure, whole_seconds,
};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The monotonic time at which the service started the latest lease.
    pub(super) lease_start: Time,
    /// The token and value of the latest write to be rejected, until a client with a newer lease writes.
    pub(super) rejected: Option<(u64, Symbol)>,
    /// Storage's highest token as of that rejection.
    highest_token: u64,
    /// The write that storage had before the current event.
    stored: Option<Write>,
    /// The value that the stored write has replaced, if that value was the newer one.
    pub(super) lost: Option<Symbol>,
    /// A client's latest finished write since it asked for the lock.
    last_write: Option<ScreenEntry>,
}

impl ProtocolDisplay for LeaseLock {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (self, step.trigger) {
            (Self::Service(_), _) if step.timers_set().any(|timer| matches!(timer, Timer::Expiry(_))) => {
                display.lease_start = step.now;
            }
            (Self::Storage(storage), Trigger::Message(_, Msg::Write { token, value, .. })) => {
                if step.rule == Some(FENCE) {
                    (display.rejected, display.highest_token) =
                        (Some((*token, value.clone())), storage.highest_token);
                } else if storage.highest_token > display.highest_token {
                    display.rejected = None;
                }
                if let (Some(old), Some(new)) = (&display.stored, &storage.write)
                    && new != old
                {
                    // Tokens can't order the writes, since a faulty service may issue the same one twice.
                    display.lost = (new.request < old.request).then(|| old.value.clone());
                }
                display.stored.clone_from(&storage.write);
            }
            (Self::Storage(storage), Trigger::Boot) => display.stored.clone_from(&storage.write),
            (Self::Client(_), _) if step.rule == Some(REQUEST_LOCK) => display.last_write = None,
            (Self::Client(_), _) => {
                if let Some((Op::Write(value), result @ (Ret::Ok | Ret::Rejected))) = step.completed().next()
                {
                    let state = if *result == Ret::Ok { EntryState::Done } else { EntryState::Failed };
                    display.last_write = Some(ScreenEntry::new(value, state));
                }
            }
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Service(service) => {
                let holder = service.grant.map_or(msg!("nobody"), |grant| cast.name(grant.holder.client));
                let start = display.lease_start;
                let lease = if service.grant.is_some() || service.in_grace_period {
                    Cell::time_left("lease", "", start, start + knobs.lease)
                } else {
                    Cell::new("lease", "none")
                };
                NodeSummary::new("service", Body::Lock, Hue::Amber)
                    .epoch("token", service.last_token)
                    .cell("holder", holder)
                    .cells([lease])
            }
            Self::Storage(storage) => NodeSummary::new("storage", Body::Database, Hue::Teal)
                .cells([Cell::row(
                    "highest",
                    storage.write.iter().map(|_| token_card(storage.highest_token)),
                )])
                .cells([Cell::row("value", storage.write.iter().map(|write| Card::value(&write.value)))]),
            Self::Client(client) => {
                let writes = client.pending_write.as_ref().map(|pending| Cell::new("writes", &pending.value));
                let summary = |role, hue| {
                    NodeSummary::new(role, Body::Laptop, hue)
                        .cells(writes)
                        .screen([screen_entry(client, display)])
                };
                // A write in flight keeps its token even after the lease has expired.
                let sent =
                    client.pending_write.as_ref().map(|write| Cell::row("token", [token_card(write.token)]));
                match (client.lease, client.pending_lock) {
                    // Also show the lock in a cell, because a paused node doesn't display its role.
                    (Some(lease), _) => summary("holder", Hue::Green)
                        .padlock(true)
                        .cells([Cell::row("token", [token_card(lease.token)])])
                        .cells([Cell::row("believes", [Card::new("my lock").hue(Hue::Violet).solid(true)])])
                        .timer_arc("lease"),
                    (None, Some(_)) => summary("waiting", Hue::Violet).mood(Mood::Busy).timer_arc("retry"),
                    (None, None) => summary("client", Hue::Gray).cells(sent).timer_arc("retry"),
                }
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let (verb, hue) = match msg {
            Msg::Acquire { .. } => return MessageLabel::new("ask for lock", "", Hue::Violet),
            Msg::Write { token, value, .. } => {
                return MessageLabel::new("write", format!("{value} · token {token}"), Hue::Teal);
            }
            Msg::Granted { .. } => ("grant lock", Hue::Green),
            Msg::Renew { .. } => ("renew", Hue::Violet),
            Msg::Renewed { .. } => ("renewed", Hue::Green),
            Msg::Lost { .. } => ("lost", Hue::Red),
            Msg::Release { .. } => ("release", Hue::Gray),
            Msg::Written { accepted: true, .. } => ("written", Hue::Green),
            Msg::Written { accepted: false, .. } => ("rejected", Hue::Red),
        };
        let token = Self::epoch(msg).map_or_else(String::new, |token| format!("token {token}"));
        let label = MessageLabel::new(verb, token, hue);
        if matches!(msg, Msg::Renew { .. } | Msg::Release { .. }) { label } else { label.reply() }
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let [lock, disk] = ["service", "storage"].map(|role| global.cast.node_with_role(role));
        let (Self::Service(service), Self::Storage(storage)) = ((global.node)(lock).0, (global.node)(disk).0)
        else {
            return None;
        };
        let believers: Vec<NodeId> =
            clients(global).filter(|(_, it)| it.lease.is_some()).map(|(id, _)| id).collect();
        let holder = service.grant.map(|grant| grant.holder.client);
        Some(if let Some(write) = storage.write.as_ref().filter(|it| it.token < storage.highest_token) {
            let text = tr!("{client}’s late write overwrote a newer one", client = global.name(write.client));
            SystemVerdict::new(Tone::Bad, text, &[disk])
        } else if believers.len() > 1 {
            SystemVerdict::new(
                Tone::Warn,
                tr!("{count} clients think that they hold the lock", count = believers.len()),
                &believers,
            )
        } else if !conditions.is_running(lock) {
            SystemVerdict::new(
                Tone::Bad,
                tr!("The lock service has stopped, so no one can get the lock"),
                &[lock],
            )
        } else if !conditions.is_running(disk) {
            SystemVerdict::new(Tone::Bad, tr!("Storage has stopped, so writes must wait"), &[disk])
        } else if let Some(id) = holder.filter(|&id| !conditions.is_running(id)) {
            let text = tr!("{client} has stopped, but its lease is still running", client = global.name(id));
            SystemVerdict::new(Tone::Warn, text, &[id])
        } else if let Some(&id) = believers.iter().find(|&&id| holder != Some(id)) {
            let text = tr!("{client}’s lease has ended, but it doesn’t know", client = global.name(id));
            SystemVerdict::new(Tone::Warn, text, &[id])
        } else {
            let text = match (&global.display(disk).rejected, service.grant) {
                (Some((token, _)), _) => tr!("Storage rejected a late write with token {token}"),
                (None, Some(grant)) => tr!(
                    "{client} holds the lock, with token {token}",
                    client = global.name(grant.holder.client),
                    token = grant.token
                ),
                (None, None) => tr!("No one holds the lock").to_owned(),
            };
            SystemVerdict::new(
                if global.ghost.overwritten.is_some() { Tone::Neutral } else { Tone::Good },
                text,
                &[],
            )
        })
    }

    fn figure(global: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Locks).then(|| Figure::Locks(figure::locks(global)))
    }

    /// Publishes `storage.rejected`, whether storage has rejected a write since the newest token first reached it.
    fn observables(global: &GlobalState<'_, Self>) -> Vec<Observable> {
        let has_rejected = global.displays().any(|display| display.rejected.is_some());
        vec![Observable::new("storage.rejected", has_rejected)]
    }
}

fn token_card(token: u64) -> Card {
    Card::new(token).hue(Hue::Violet).solid(true)
}

/// Returns a client's latest write, or else what it believes about the lock.
fn screen_entry(client: &Client, display: &DisplayState) -> ScreenEntry {
    match (&client.pending_write, &display.last_write) {
        (Some(write), _) => ScreenEntry::new(&write.value, EntryState::Pending),
        (None, Some(entry)) => entry.clone(),
        _ if client.lease.is_some() => ScreenEntry::new(msg!("my lock"), EntryState::Sent),
        _ if client.pending_lock.is_some() => ScreenEntry::new(msg!("waiting"), EntryState::Sent),
        _ => ScreenEntry::new(msg!("no lock"), EntryState::Sent),
    }
}

fn reason(node: &LeaseLock, _: &DisplayState, step: &Transition<'_, LeaseLock>) -> Option<Reason> {
    let knobs = step.cx.params();
    Some(match (node, step.rule?, step.trigger) {
        (LeaseLock::Service(service), LOCK_HELD, _) => {
            let client = step.cx.cast().name(service.grant?.holder.client);
            Reason::refusal(tr!("No: {client}’s lease is still running")).brief(tr!("Taken"))
        }
        (_, GRANT, &Trigger::Message(client, _)) => {
            Reason::new(tr!("It was free, so {client} gets it", client = step.cx.cast().name(client)))
        }
        (_, EXPIRE, _) => Reason::new(tr!("The lease ran out")).brief(tr!("Expired")),
        (_, DUPLICATE_WRITE, _) => {
            Reason::new(tr!("I already have this write, or a later one")).brief(tr!("Already stored"))
        }
        (LeaseLock::Storage(storage), rule @ (FENCE | ACCEPT_WRITE | UNFENCED), Trigger::Message(_, msg)) => {
            let (token, highest) = (LeaseLock::epoch(msg)?, storage.highest_token);
            let now = whole_seconds(step.cx.time_of_day());
            match (rule == FENCE, knobs.reject) {
                _ if !knobs.fencing => Reason::new(tr!("I keep whatever arrives last")).brief(tr!("Stored")),
                (true, Reject::Expired) => {
                    Reason::refusal(tr!("No: it expired at {token}, and my clock reads {now}"))
                        .brief(tr!("Expired"))
                }
                (false, Reject::Expired) => {
                    Reason::new(tr!("OK: it expires at {token}, and my clock reads {now}"))
                        .brief(tr!("Stored"))
                }
                (true, _) => Reason::refusal(tr!("No: your token is {token}, and I’ve seen {highest}"))
                    .brief(tr!("No: I’ve seen {highest}")),
                (false, _) => {
                    Reason::new(tr!("OK: I know of no token above {token}")).brief(tr!("{token} is OK"))
                }
            }
        }
        _ => return None,
    })
}
