//! Multi-Paxos on the stage: cards, message labels, the verdict, the table of logs, and observables.

use faultline_model::prelude::*;

use super::{Coverage, Global, Knobs, Msg, MultiPaxos, Role, Server};
use crate::replicated_log::LogProtocol;
use crate::replicated_log::display::{self as shared, slot_label};

impl ProtocolDisplay for MultiPaxos {
    fn summary(&self, knobs: &Knobs, _: &Cast) -> NodeSummary {
        let server = match self {
            MultiPaxos::Server(server) => server,
            MultiPaxos::Client(client) => return client.pending.summary(),
        };
        let card = |role, hue| NodeSummary::new(role, Body::Server, hue);
        let summary = match server.role {
            Role::Follower => card(msg!("follower"), Hue::Blue).timer_arc(msg!("timeout")),
            Role::Candidate { .. } => card(msg!("preparing"), Hue::Pink).mood(Mood::Busy),
            Role::Leader { .. } if knobs.stable_leader => card(msg!("leader"), Hue::Amber).leader(true),
            Role::Leader { .. } => card(msg!("proposer"), Hue::Amber),
        };
        summary.epoch(msg!("ballot"), server.promised).cells([shared::log_cell(self)])
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Request(command) => shared::request_label(command),
            Msg::Reply { slot, .. } => shared::reply_label(*slot),
            Msg::Prepare { slots: Coverage::Only(slot), .. } => {
                MessageLabel::new("Prepare", slot_label(*slot), Hue::Violet)
            }
            Msg::Prepare { slots: Coverage::From(slot), .. } => {
                MessageLabel::new("Prepare", slot_label(*slot) + "+", Hue::Violet)
            }
            Msg::Promise { ballot, votes } => {
                let text = match votes.last_key_value() {
                    Some((_, last)) => tr!("{ballot}, voted {vote}", vote = last.command.value),
                    None => tr!("{ballot}, no vote yet"),
                };
                MessageLabel::new("Promise", text, Hue::Violet).reply()
            }
            Msg::Accept { slot, command, .. } => {
                MessageLabel::new("Accept", format!("{slot}: {}", command.value), Hue::Amber)
            }
            Msg::Accepted { slot, .. } => MessageLabel::new("Accepted", slot_label(*slot), Hue::Teal).reply(),
            Msg::Rejected { .. } => MessageLabel::new("Reject", "", Hue::Red).reply(),
            Msg::Heartbeat { .. } => MessageLabel::new("heartbeat", "", Hue::Gray).pulse(),
            Msg::CatchUp { executed } => {
                MessageLabel::new("CatchUp", slot_label(executed + 1) + "+", Hue::Blue)
            }
            Msg::Chosen { after, .. } => {
                MessageLabel::new("Chosen", slot_label(after + 1) + "+", Hue::Green).reply()
            }
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let is_stuck = |server: &Server| {
            matches!(&server.role, Role::Leader { next, proposals, .. }
    if *next > server.executed.len() as u64 + 1 && !proposals.contains_key(&(server.executed.len() as u64 + 1)))
        };
        let verdict = shared::verdict(global, conditions, |node| {
            node.server().map(|server| (server.promised, matches!(server.role, Role::Leader { .. })))
        });
        Some(match global.live_nodes().find(|(_, node)| node.server().is_some_and(is_stuck)) {
            Some((id, _)) if verdict.tone == Tone::Good => {
                SystemVerdict::new(Tone::Bad, tr!("Commands are stuck behind a gap in the log"), &[id])
            }
            _ => verdict,
        })
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Table).then(|| table(global))
    }
    /// Adds these to the shared observables, counting from each server's last boot:
    ///
    /// - `leader.prepares`, the number of times that phase 1 was completed
    /// - `leader.round-trips`, the number of times that either phase was completed
    /// - `leader.queued`, the number of commands that are waiting for phase 1
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let total = |count: fn(&Server) -> u64| -> u64 {
            global.nodes().filter_map(|(_, node, _)| node.server()).map(count).sum()
        };
        let mut observables = shared::observables(global);
        observables.extend([
            Observable::new("leader.prepares", total(|server| server.phases_completed.0[0])),
            Observable::new("leader.round-trips", total(|server| server.phases_completed.0.iter().sum())),
        ]);
        observables
    }
}

/// Marks the free slots that each server has promised, and the commands that are stuck or overwritten.
fn table(global: &Global<'_>) -> Figure {
    let node = |id| (global.node)(id).0;
    let decorate = |id, slot, card: Option<Card>| {
        let is_promised = node(id).server()?.promised_slots.0.is_some_and(|slots| slots.contains(slot));
        card.or_else(|| is_promised.then(|| Card::new(tr!("promised")).hue(Hue::Gray)))
    };
    let remark = |id| {
        let (ghost, log) = (global.ghost, node(id).log());
        if let Some((slot, second)) = &ghost.conflict
            && log.get(*slot as usize - 1) == Some(&Some(second))
        {
            return Some(tr!("lost {command}", command = ghost.chosen.get(slot)?.command.value));
        }
        let blocked = log.iter().skip_while(|slot| slot.is_some()).flatten().next()?;
        Some(tr!("{command} must wait", command = blocked.value))
    };
    shared::table(global, decorate, remark)
}
