//! Node summaries, message labels, reasons, the verdict, observables and the logs.

use faultline_model::prelude::*;
use faultline_model::{LogMarker, LogRow};

use super::properties::{key, lost_writes, primary, running_servers};
use super::server::Role;
use super::{Client, Entry, Global, Knobs, LagPolicy, Msg, Op, ReplicaLag, Server, TokenScope, Write};
use crate::{recent_history, write_logs};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The value that a client read last.
    last_read: Option<Symbol>,
    /// The last value in each of the latest slots of a server's log, by index, even if it has been discarded.
    slots: SortedMap<usize, Symbol>,
}

impl DisplayState {
    /// Returns the greatest length that a server's log has had.
    fn longest_log(&self) -> usize {
        self.slots.last_key_value().map_or(0, |(index, _)| index + 1)
    }
}

impl ProtocolDisplay for ReplicaLag {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if let Some((Op::Read(..), Response::Done(version))) = step.completed().next() {
            display.last_read = Some(version.value.clone());
        }
        if let ReplicaLag::Server(Server { writes, .. }) = self
            && (step.wrote_to_disk() || display.slots.is_empty())
        {
            let skipped = write_logs::skipped([writes.len(), display.longest_log()]);
            display.slots.retain(|&index, _| index >= skipped);
            for (index, entry) in writes.iter().enumerate().skip(skipped) {
                display.slots.insert(index, entry.write.value.clone());
            }
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            ReplicaLag::Server(server) => server.summary(),
            ReplicaLag::Client(client) => client.summary(display),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let assignment = |write: &Write| format!("{}={}", write.key, write.value);
        match msg {
            Msg::Write(_, write) => MessageLabel::new("write", assignment(write), Hue::Amber),
            Msg::Read(_, read) => MessageLabel::new("read", &read.key, Hue::Blue),
            Msg::Promote(..) => MessageLabel::new("promote", "", Hue::Pink),
            Msg::Answer(_, _, Response::Done(version), _) => version.label(),
            Msg::Answer(..) => MessageLabel::new("refuse", "", Hue::Red).reply(),
            Msg::Replicate(_, _, entry) => {
                MessageLabel::new("replicate", assignment(&entry.write), Hue::Teal)
            }
            Msg::Ack(_, index) => MessageLabel::new("ack", index, Hue::Green).reply(),
            Msg::CatchUp(..) => MessageLabel::new("catch up", "", Hue::Violet),
            Msg::Snapshot(_, log) => MessageLabel::new("snapshot", log.len(), Hue::Violet).reply(),
            Msg::Announce(timeline) => {
                MessageLabel::new("primary is", cast.name(timeline.primary), Hue::Amber)
            }
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        Some(recent_history::judge(
            global,
            |a, b| key(a).is_some() && key(a) == key(b),
            health(global, conditions),
        ))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| logs(global))
    }

    /// Publishes the number of lost writes, the latency in milliseconds of the latest completed write, the number of
    /// writes that the primary has yet to confirm, and the value that the first client read last.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let writes = global.history.iter().filter(|record| matches!(record.op, Op::Write(..)));
        let mut latencies =
            writes.filter_map(|record| Some(record.returned.as_ref()?.1.0 - record.invoked.0));
        let last_read = global.displays().find_map(|display| display.last_read.as_deref());
        let unconfirmed = match primary(global).map(|(_, server)| &server.role) {
            Some(Role::Primary(primary)) => primary.pending.len(),
            _ => 0,
        };
        vec![
            Observable::new("read.value", last_read.unwrap_or("none")),
            Observable::new("writes.unconfirmed", unconfirmed),
            Observable::new(
                "writes.lost",
                primary(global).map_or(0, |(_, server)| lost_writes(global, server)),
            ),
            Observable::new("write.latency", latencies.next_back().unwrap_or(0) / 1_000),
        ]
    }
}

/// Judges the primary, and how far its replicas lag.
fn health(global: &Global<'_>, conditions: &dyn Conditions) -> SystemVerdict {
    let Some((id, primary)) = primary(global).filter(|&(id, _)| conditions.is_running(id)) else {
        return SystemVerdict::new(Tone::Bad, tr!("No primary is running, so writes have stopped"), &[]);
    };
    let writes = recent_history::successes(global).filter(|(record, _)| matches!(record.op, Op::Write(..)));
    let lost =
        writes.filter(|(record, _)| primary.writes.iter().rev().all(|it| it.write.op != record.id)).count();
    let others = || running_servers(global).filter(|&(other, _)| other != id);
    let needed = (global.params.synchronous as usize).min(global.cast.of_role("replica").count() - 1);
    let is_cut_off = |client| conditions.is_running(client) && !conditions.are_connected(client, id);
    let server = global.name(id);
    if others().filter(|&(other, _)| conditions.are_connected(id, other)).count() < needed {
        SystemVerdict::new(Tone::Bad, tr!("{server} can’t reach enough replicas to confirm a write"), &[id])
    } else if global.cast.of_role("client").any(is_cut_off) {
        SystemVerdict::new(Tone::Warn, tr!("{server} is the primary, but a client can’t reach it"), &[id])
    } else if lost > 0 {
        let text = trn!("The failover lost {n} saved write", "The failover lost {n} saved writes", lost);
        SystemVerdict::new(Tone::Bad, text, &[id])
    } else if let Some((rival, _)) = others().find(|(_, other)| other.is_primary()) {
        SystemVerdict::new(Tone::Warn, tr!("Split brain: both servers act as the primary"), &[id, rival])
    } else if let Some((slowest, state)) =
        others().min_by_key(|(_, other)| other.len()).filter(|(_, it)| it.len() < primary.len())
    {
        let (replica, lag) = (global.name(slowest), (primary.len() - state.len()) as usize);
        let text = trn!("{replica} is {n} write behind", "{replica} is {n} writes behind", lag);
        if lag > 1 {
            SystemVerdict::new(Tone::Warn, text, &[slowest])
        } else {
            SystemVerdict::new(Tone::Neutral, text, &[])
        }
    } else {
        SystemVerdict::new(Tone::Good, tr!("No running replica is behind"), &[])
    }
}

impl Server {
    fn summary(&self) -> NodeSummary {
        let (summary, waiting) = match &self.role {
            Role::Primary(_) => (NodeSummary::new("primary", Body::Database, Hue::Amber).leader(true), 0),
            Role::Replica(replica) => {
                (NodeSummary::new("replica", Body::Database, Hue::Teal), replica.waiting.len())
            }
        };
        let mut latest: Vec<&Write> = vec![];
        for Entry { write, .. } in &self.writes {
            latest.retain(|earlier| earlier.key != write.key);
            latest.push(write);
        }
        let tag = |write: &Write| if latest.len() == 1 { String::new() } else { write.key.to_string() };
        let cards = latest.iter().map(|write| Card::value(&write.value).tag(tag(write)));
        let entry_card = |(position, Entry { write, .. }): (u64, &Entry)| Card {
            text: format!("#{position} {}", write.value),
            ..Card::value(&write.value)
        };
        summary
            .mood(if waiting > 0 { Mood::Busy } else { Mood::Fine })
            .cells([Cell::row("data", cards)])
            .cell("writes", self.len())
            .cell_if(waiting > 0, msg!("blocked reads"), waiting)
            .cells([Cell::row("log", (1..).zip(&self.writes).map(entry_card))])
    }
}

impl Client {
    fn summary(&self, display: &DisplayState) -> NodeSummary {
        let last_read = display.last_read.as_ref().map(|value| Cell::row(msg!("read"), [Card::value(value)]));
        let result = self.last_result.as_ref().map(|result| Cell::row("result", [Card::value(result)]));
        self.calls
            .summary()
            .cells(result)
            .cell_if(self.seen.index > 0, "token", self.seen.index)
            .cells(last_read)
    }
}

fn reason(node: &ReplicaLag, _: &DisplayState, step: &Transition<'_, ReplicaLag>) -> Option<Reason> {
    let ReplicaLag::Server(server) = node else { return None };
    let (len, primary) = (server.writes.len(), step.cx.cast().name(server.timeline.primary));
    let copies = step.cx.params().synchronous as usize;
    let token = if let Trigger::Message(_, Msg::Read(_, read)) = step.trigger { read.seen.index } else { 0 };
    Some(match step.rule? {
        super::READ if len == 0 => Reason::new(tr!("I have nothing yet")).brief(tr!("none")),
        super::READ => Reason::new(tr!("I answered from slot {len}")).brief(tr!("From slot {len}")),
        super::REDIRECT => {
            Reason::new(tr!("You need slot {token}, so I ask {primary}")).brief(tr!("I ask {primary}"))
        }
        super::WAIT => Reason::refusal(tr!("I wait for slot {token}")),
        super::COMMIT_SYNC => Reason::new(trn!("I wait for {n} copy", "I wait for {n} copies", copies)),
        super::REPLICATED => Reason::new(tr!("Enough copies, so I reply")).brief(tr!("Enough copies")),
        _ => return None,
    })
}

/// Returns the servers' logs, and the first client's position in them. A write is solid once its client has the
/// reply, and erased if a failover has left it out.
fn logs(global: &Global<'_>) -> Figure {
    let primary = primary(global);
    let skipped = write_logs::skipped(global.displays().map(DisplayState::longest_log));
    let slot = |(index, entry): (usize, &Entry)| {
        let is_lost = primary.is_some_and(|(_, server)| server.writes.get(index) != Some(entry));
        let is_confirmed = write_logs::is_confirmed(global, entry.write.op);
        write_logs::slot(Card::value(&entry.write.value).solid(is_confirmed), is_lost)
    };
    let row = |(node, state, _): (NodeId, &ReplicaLag, bool)| {
        let ReplicaLag::Server(server) = state else { return None };
        let mut slots: Vec<_> = server.writes.iter().enumerate().skip(skipped).map(slot).collect();
        // New writes take the slots of lost ones.
        let has_new_writes = server.writes.last().is_some_and(|last| last.epoch == server.timeline.epoch);
        if primary.is_some_and(|(id, _)| id == node) && !has_new_writes {
            let confirmed = server.writes.len() + lost_writes(global, server);
            write_logs::mark_missing(&mut slots, confirmed.saturating_sub(skipped));
        }
        let discarded = global.display(node).slots.range(skipped + slots.len()..);
        slots.extend(discarded.map(|(_, value)| write_logs::slot(Card::new(value), true)));
        Some(LogRow { node, slots })
    };
    let marker = global.nodes().find_map(|(node, state, _)| {
        let ReplicaLag::Client(Client { seen, .. }) = state else { return None };
        let client = global.name(node);
        let label = match (global.params.behind, global.params.token) {
            (LagPolicy::Answer, TokenScope::Both) => tr!("{client} expects"),
            _ => tr!("{client}’s token"),
        };
        let slot = (seen.index > 0).then_some(seen.index);
        Some(LogMarker { label, slot, hue: Hue::Pink, node, replaces_node: false })
    });
    write_logs::figure(tr!("slot"), skipped, global.nodes().filter_map(row).collect(), marker)
}
