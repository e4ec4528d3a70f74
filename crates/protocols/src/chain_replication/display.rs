//! Node summaries, message labels and the verdict.

use faultline_model::prelude::*;

use super::{Client, Knobs, Master, Msg, Node, Op, Server, Update};
use crate::recent_history;
use crate::register::last_result_cell;

impl ProtocolDisplay for Node {
    type DisplayState = ();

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
            Node::Server(server) => server.summary().edge("next", server.successor),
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

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let is_same_key = |(Op::Write(a, _) | Op::Read(a)): &Op, (Op::Write(b, _) | Op::Read(b)): &Op| a == b;
        Some(recent_history::judge(global, is_same_key, health(global, conditions)))
    }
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
