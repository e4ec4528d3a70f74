//! Node summaries, message labels, reasons, the verdict and the logs.

use faultline_model::LogRow;
use faultline_model::prelude::*;

use super::properties::live_servers;
use super::server::latest_write;
use super::{Client, Disk, Entry, Knobs, Mode, Msg, OnSilence, Op, PrimaryBackup, Server};
use crate::register::last_result_cell;
use crate::{recent_history, write_logs};

impl ProtocolDisplay for PrimaryBackup {
    type DisplayState = ();

    const REASON: Option<Explain<Self>> = Some(reason);

    fn summary(&self, knobs: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        match self {
            PrimaryBackup::Server(server) => server.summary(knobs),
            PrimaryBackup::Client(Client { pending, last_result, .. }) => {
                pending.summary().timer_arc("timeout").cells(last_result_cell(last_result.as_ref()))
            }
            PrimaryBackup::Disk(Disk { flag }) => {
                let flag = flag.iter().map(|&node| Card::new(cast.name(node)).hue(Hue::Amber).solid(true));
                NodeSummary::new("shared disk", Body::Disk, Hue::Violet).cells([Cell::row("mark", flag)])
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let op_label = |verb: &str, op: &Op| match op {
            Op::Write(key, value) => MessageLabel::new(verb, format!("{key}={value}"), Hue::Amber),
            Op::Read(key) => MessageLabel::new(&verb.replace("write", "read"), key, Hue::Blue),
        };
        match msg {
            Msg::Request(_, op) => op_label("write", op),
            Msg::Reply(_, version) => version.label(),
            Msg::Log(_, logged) => op_label(msg!("log write"), &logged.op),
            Msg::Ack(seq) => MessageLabel::new("has", seq, Hue::Green).reply(),
            Msg::Heartbeat => MessageLabel::new("heartbeat", "", Hue::Gray).pulse(),
            Msg::TestAndSet => MessageLabel::new("may I go on?", "", Hue::Violet),
            Msg::Granted => MessageLabel::new("yes", "", Hue::Green).reply(),
            Msg::Denied => MessageLabel::new("no", "", Hue::Red).reply(),
            Msg::Redirect => MessageLabel::new("ask me", "", Hue::Amber),
        }
    }

    fn figure(global: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| logs(global))
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let servers = || {
            global.live_nodes().filter_map(|(id, node)| match node {
                PrimaryBackup::Server(server) => Some((id, server)),
                _ => None,
            })
        };
        if let Some(anomaly) = anomaly(global) {
            return Some(anomaly);
        }
        let running =
            |mode| servers().find(|&(id, it)| it.mode == mode && conditions.is_running(id)).map(|(id, _)| id);
        let Some(id) = running(Mode::Live).or(running(Mode::Primary)) else {
            let can_win = |id| {
                global.nodes().all(|(disk, node, _)| match node {
                    PrimaryBackup::Disk(Disk { flag }) => {
                        conditions.are_connected(id, disk) && flag.is_none_or(|owner| owner == id)
                    }
                    _ => true,
                })
            };
            let is_heir = |&(id, it): &(NodeId, &Server)| {
                let can_go_live = match global.params.on_silence(it.mode) {
                    OnSilence::Claim => can_win(id),
                    OnSilence::GoLive => true,
                    OnSilence::Wait => false,
                };
                can_go_live && conditions.is_running(id)
            };
            return Some(match servers().find(is_heir) {
                Some(_) => {
                    SystemVerdict::new(Tone::Warn, tr!("No primary, so requests wait for the failover"), &[])
                }
                None => SystemVerdict::new(Tone::Bad, tr!("No server can take over, so requests fail"), &[]),
            });
        };
        let server = global.name(id);
        let is_cut_off = |client| conditions.is_running(client) && !conditions.are_connected(client, id);
        let text = match running(Mode::Backup).filter(|&backup| conditions.are_connected(id, backup)) {
            _ if global.cast.of_role("client").any(is_cut_off) => {
                tr!("{server} is the primary, but a client can’t reach it")
            }
            _ if running(Mode::Live).is_some() => tr!("{server} carries on alone, with no backup"),
            None if global.params.output_rule => tr!("{server} can’t reach a backup, so replies must wait"),
            None => tr!("{server} can’t reach a backup, but still confirms writes"),
            Some(backup) => {
                let text = tr!("{server} answers, and {backup} keeps a copy", backup = global.name(backup));
                return Some(SystemVerdict::new(Tone::Good, text, &[]));
            }
        };
        Some(SystemVerdict::new(Tone::Warn, text, &[id]))
    }
}

fn reason(node: &PrimaryBackup, _: &(), step: &Transition<'_, PrimaryBackup>) -> Option<Reason> {
    let winner = match node {
        PrimaryBackup::Disk(Disk { flag: Some(id) }) => step.cx.cast().name(*id),
        _ => "",
    };
    Some(match step.rule? {
        super::REPLY_IMMEDIATELY | super::ABANDON_ACK => {
            Reason::new(tr!("I reply without an ack")).brief(tr!("No ack yet"))
        }
        super::OUTPUT_RULE => Reason::new(tr!("I hold my reply until the ack")).brief(tr!("I wait")),
        super::RELEASE if step.sent().next().is_some() => {
            Reason::new(tr!("We both have it, so I reply")).brief(tr!("We both have it"))
        }
        super::SUSPECT_BACKUP | super::SUSPECT_PRIMARY => {
            Reason::new(tr!("No heartbeat, but I wait")).brief(tr!("I wait"))
        }
        super::GO_LIVE_UNCHECKED => {
            Reason::new(tr!("I hear nothing, so I carry on alone")).brief(tr!("I’m in charge"))
        }
        super::GO_LIVE => Reason::new(tr!("My claim won, so I carry on alone")).brief(tr!("My claim won")),
        super::HALT => Reason::refusal(tr!("My claim lost, so I halt")).brief(tr!("I halt")),
        super::DENY => Reason::refusal(tr!("No: {winner} was first")),
        _ => return None,
    })
}

/// Returns each server's writes. A write is solid once its client has the reply, and a crash erases it.
fn logs(global: &GlobalState<'_, PrimaryBackup>) -> Figure {
    let card = |entry: &Entry| match &entry.op {
        Op::Write(_, value) => Some(Card::value(value).solid(write_logs::is_confirmed(global, entry.id))),
        Op::Read(_) => None,
    };
    let writes = global.history.iter().filter(|record| matches!(record.op, Op::Write(..)));
    let confirmed = writes.filter(|record| write_logs::is_confirmed(global, record.id)).count();
    let is_write = |entry: &&Entry| matches!(entry.op, Op::Write(..));
    let skipped = write_logs::skipped(global.nodes().map(|(_, state, is_up)| match state {
        PrimaryBackup::Server(server) => {
            let expected = if is_up && server.mode == Mode::Live { confirmed } else { 0 };
            server.log.iter().filter(is_write).count().max(expected)
        }
        _ => 0,
    }));
    let row = |(node, state, is_up): (NodeId, &PrimaryBackup, bool)| {
        let PrimaryBackup::Server(server) = state else { return None };
        let cards = server.log.iter().filter(is_write).skip(skipped).filter_map(card);
        let mut slots: Vec<_> = cards.map(|card| write_logs::slot(card, !is_up)).collect();
        if is_up && server.mode == Mode::Live {
            write_logs::mark_missing(&mut slots, confirmed.saturating_sub(skipped));
        }
        Some(LogRow { node, slots })
    };
    write_logs::figure(tr!("slot"), skipped, global.nodes().filter_map(row).collect(), None)
}

/// Reports a split brain, or the recent writes that a failover has lost.
fn anomaly(global: &GlobalState<'_, PrimaryBackup>) -> Option<SystemVerdict> {
    let (id, server) = match live_servers(global)[..] {
        [] => return None,
        [only] => only,
        [(a, _), (b, _), ..] => {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("Split brain: both servers act as the primary"),
                &[a, b],
            ));
        }
    };
    let writes = recent_history::successes(global).filter(|(record, _)| matches!(record.op, Op::Write(..)));
    let lost =
        writes.filter(|(record, _)| server.log.iter().rev().all(|entry| entry.id != record.id)).count();
    let text = trn!("The failover lost {n} saved write", "The failover lost {n} saved writes", lost);
    (lost > 0).then(|| SystemVerdict::new(Tone::Bad, text, &[id]))
}

impl Server {
    fn summary(&self, knobs: &Knobs) -> NodeSummary {
        let (role, hue) = match self.mode {
            Mode::Primary => ("primary", Hue::Amber),
            Mode::Backup => ("backup", Hue::Blue),
            Mode::Claiming => ("asks the disk", Hue::Violet),
            Mode::Live => ("alone", Hue::Amber),
            Mode::Halted => ("halted", Hue::Gray),
        };
        let latest = |key: &Symbol| latest_write(&self.log, key).map(|(seq, _)| seq);
        let cards = (1..).zip(&self.log).filter_map(|(seq, entry)| match &entry.op {
            Op::Write(key, value) if latest(key) == Some(seq) => {
                let is_other = |entry: &Entry| matches!(&entry.op, Op::Write(other, _) if other != key);
                let tag = if self.log.iter().any(is_other) { &**key } else { "" };
                Some(Card::value(value).tag(tag))
            }
            _ => None,
        });
        let is_holding_reply =
            knobs.output_rule && self.mode == Mode::Primary && self.replicated < self.last_seq();
        let mood = match self.mode {
            Mode::Claiming | Mode::Halted => Mood::Worried,
            _ if is_holding_reply => Mood::Busy,
            _ => Mood::Fine,
        };
        let summary = NodeSummary::new(role, Body::Server, hue)
            .leader(matches!(self.mode, Mode::Primary | Mode::Live))
            .mood(mood)
            .timer_arc("suspicion");
        let latest_reply = || Card::new(self.result(self.last_seq()).client_result());
        let unsent = match self.mode {
            _ if is_holding_reply => Some(Cell::row("held", [latest_reply().hue(Hue::Green)])),
            Mode::Backup if !self.log.is_empty() => {
                Some(Cell::row("discarded", [latest_reply().struck_out(true)]))
            }
            _ => None,
        };
        summary.cells([Cell::row("has", cards)]).cells(unsent)
    }
}
