//! Node summaries, message labels, reasons, the verdict and the histories.

use faultline_model::prelude::*;
use faultline_model::{LogMarker, LogRow};

use super::{Client, IGNORE, Knobs, Master, Msg, Node, Op, Server, Update};
use crate::register::last_result_cell;
use crate::{recent_history, write_logs};

impl ProtocolDisplay for Node {
    type DisplayState = ();

    const REASON: Option<Explain<Self>> = Some(reason);

    fn summary(&self, knobs: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        match self {
            Node::Master(Master { chain }) => {
                NodeSummary::new("master", Body::Monitor, Hue::Gray).cell("chain", cast.format_names(chain))
            }
            Node::Client(Client { pending, last_result, .. }) => {
                pending.summary().timer_arc("timeout").cells(last_result_cell(last_result.as_ref()))
            }
            // Without a master the chain never changes, so the roles already give its order.
            Node::Server(server) if knobs.failure_timeout == Duration::ZERO => server.summary(),
            Node::Server(server) => server.summary().edge("next server", server.successor),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let assignment = |update: &Update| format!("{}={}", update.key, update.value);
        match msg {
            Msg::Write(update) => MessageLabel::new("write", assignment(update), Hue::Amber),
            Msg::Read(_, key) => MessageLabel::new("read", key, Hue::Blue),
            Msg::Update(seq, update, _) => {
                MessageLabel::new(&format!("update {seq}"), assignment(update), Hue::Teal)
            }
            Msg::Ack(seq) => MessageLabel::new("the tail has", seq, Hue::Green).reply(),
            Msg::VersionQuery(_, _, key) => MessageLabel::new("which version?", key, Hue::Violet),
            Msg::VersionReply(.., seq) => MessageLabel::new("up to", seq, Hue::Violet).reply(),
            Msg::Reply(_, version) => version.label(),
            Msg::Ping(_) => MessageLabel::new("ping", "", Hue::Gray).pulse(),
            Msg::Pong => MessageLabel::new("pong", "", Hue::Gray).reply().pulse(),
            Msg::Chain(chain) => MessageLabel::new("chain", cast.format_names(chain), Hue::Amber),
        }
    }

    fn figure(global: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| histories(global))
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let is_same_key = |(Op::Write(a, _) | Op::Read(a)): &Op, (Op::Write(b, _) | Op::Read(b)): &Op| a == b;
        Some(recent_history::judge(global, is_same_key, health(global, conditions)))
    }
}

fn reason(_: &Node, _: &(), step: &Transition<'_, Node>) -> Option<Reason> {
    if let (Some(IGNORE), Trigger::Message(_, Msg::Update(..))) = (step.rule, step.trigger) {
        return Some(Reason::refusal(tr!("This isn’t the next one, so I ignore it")));
    }
    let (mut version, mut peer) = (0, "");
    for (to, msg) in step.sent() {
        match msg {
            Msg::Reply(_, Version { number, .. }) | Msg::VersionReply(.., number) => version = *number,
            _ => peer = step.cx.cast().name(to),
        }
    }
    if let Trigger::Message(from, Msg::VersionReply(..)) = step.trigger {
        let peer = step.cx.cast().name(*from);
        return Some(
            Reason::new(tr!("I asked {peer}, so I answer version {version}")).brief(tr!("I asked {peer}")),
        );
    }
    Some(match step.rule? {
        super::COMMIT | super::RESEND if version > 0 => {
            Reason::new(tr!("I’m the tail, so it’s saved")).brief(tr!("Saved"))
        }
        super::CONFIRM_EARLY => Reason::new(tr!("I have it, so I call it saved")).brief(tr!("Saved")),
        super::READ_COMMITTED => {
            Reason::new(tr!("Nothing is dirty, so I answer version {version}")).brief(tr!("Nothing is dirty"))
        }
        super::READ_DIRTY => {
            Reason::new(tr!("My newest is version {version}")).brief(tr!("Version {version}"))
        }
        super::READ_CLEAN => {
            Reason::new(tr!("My last clean one is version {version}")).brief(tr!("Version {version}"))
        }
        super::QUERY_TAIL | super::QUERY_SUCCESSOR => {
            Reason::new(tr!("It’s dirty, so I ask {peer}")).brief(tr!("I ask {peer}"))
        }
        super::REPORT_VERSION => Reason::new(tr!("I have version {version}")),
        super::DEFER_READ => Reason::refusal(tr!("It’s still dirty")),
        _ => return None,
    })
}

/// Returns each server's clean and dirty versions, with a marker at the latest one that a client was told is saved.
fn histories(global: &GlobalState<'_, Node>) -> Figure {
    let skipped = write_logs::skipped(global.nodes().map(|(_, state, _)| match state {
        Node::Server(server) => server.history.len(),
        _ => 0,
    }));
    let row = |(node, state, is_up): (NodeId, &Node, bool)| {
        let Node::Server(server) = state else { return None };
        let slot = |(seq, update): (u64, &Update)| {
            let is_clean = seq <= server.committed;
            let tag = if is_clean { tr!("clean") } else { tr!("dirty") };
            write_logs::slot(Card::value(&update.value).tag(tag).solid(is_clean), !is_up)
        };
        Some(LogRow { node, slots: (1..).zip(&server.history).skip(skipped).map(slot).collect() })
    };
    let writes = recent_history::successes(global).filter(|(record, _)| matches!(record.op, Op::Write(..)));
    let slot = writes.map(|(_, version)| version.number).max();
    // The marker is below the last row, so it would point at nothing once that server has crashed.
    let is_last_up = global.cast.of_role("server").last().is_some_and(|id| (global.node)(id).1);
    let slot = slot.filter(|_| is_last_up);
    let marker = global.cast.of_role("server").next().map(|node| LogMarker {
        label: tr!("Saved").to_owned(),
        slot,
        hue: Hue::Green,
        node,
        replaces_node: false,
    });
    write_logs::figure(tr!("version"), skipped, global.nodes().filter_map(row).collect(), marker)
}

/// Judges whether a write can pass down the chain.
fn health(global: &GlobalState<'_, Node>, conditions: &dyn Conditions) -> SystemVerdict {
    let servers: Vec<NodeId> = global.cast.of_role("server").collect();
    let configured = global.nodes().find_map(|(_, node, _)| match node {
        Node::Master(master) => Some(&master.chain),
        _ => None,
    });
    let chain = configured.unwrap_or(&servers);
    let is_broken = |&(index, &id): &(usize, &NodeId)| {
        let next = chain.get(index + 1).copied();
        let is_placed =
            matches!((global.node)(id).0, Node::Server(it) if it.tail.is_some() && it.successor == next);
        let is_cut =
            next.is_some_and(|next| conditions.is_running(next) && !conditions.are_connected(id, next));
        !conditions.is_running(id) || !is_placed || is_cut
    };
    if let Some((_, &id)) = chain.iter().enumerate().find(is_broken) {
        let text = tr!("The chain is broken at {server}, so writes must wait", server = global.name(id));
        return SystemVerdict::new(Tone::Warn, text, &[id]);
    }
    let (tone, text) = match chain.len() {
        0 => (Tone::Bad, tr!("No server is left in the chain").to_owned()),
        count if count == servers.len() => {
            (Tone::Good, tr!("Each saved write is on every server").to_owned())
        }
        count => (
            Tone::Warn,
            trn!("The chain carries on with {n} server", "The chain carries on with {n} servers", count),
        ),
    };
    SystemVerdict::new(tone, text, &[])
}

impl Server {
    fn summary(&self) -> NodeSummary {
        let role = match self {
            Server { tail: None, .. } => "removed",
            Server { successor: None, .. } => "tail",
            Server { predecessor: None, .. } => "head",
            _ => "middle",
        };
        // Hide versions that a clean version has superseded, since no read can return them.
        let is_visible = |&(seq, update): &(u64, &Update)| {
            seq > self.committed || self.version_at(&update.key, self.committed).number == seq
        };
        let card = |(seq, update): (u64, &Update)| {
            let key =
                if self.history.iter().all(|other| other.key == update.key) { "" } else { &*update.key };
            Card::value(&update.value).tag(key).solid(seq <= self.committed)
        };
        let (clean, dirty): (Vec<_>, Vec<_>) =
            (1..).zip(&self.history).filter(is_visible).partition(|&(seq, _)| seq <= self.committed);
        NodeSummary::new(role, Body::Database, Hue::Teal).cells([
            Cell::row("clean", clean.into_iter().map(card)),
            Cell::row("dirty", dirty.into_iter().map(card)),
        ])
    }
}
