//! Replicated logs on the stage: the rows of slots, cards, the verdict and observables.

use faultline_model::{LogColumns, LogRow, LogSlot, Logs};

use super::*;

/// The number of recent slots in the figure.
const MAX_COLUMNS: u64 = 12;

/// The number of recent slots on a server's card.
const MAX_CARDS: usize = 3;

pub(crate) fn slot_label(slot: u64) -> String {
    tr!("slot {slot}")
}

fn card(command: Option<&Command>) -> Card {
    match command {
        Some(command) if command.origin.is_some() => Card::value(&command.value),
        Some(no_op) => Card::new(&no_op.value).hue(Hue::Gray),
        None => Card::new(tr!("gap")).hue(Hue::Red),
    }
}

/// Shows the end of a server's log. The commands that it has executed are solid.
pub(crate) fn log_cell<P: LogProtocol>(server: &P) -> Cell {
    let (log, executed) = (server.log(), server.executed().map_or(0, <[Command]>::len));
    let recent = log.iter().enumerate().skip(log.len().saturating_sub(MAX_CARDS));
    Cell::row(msg!("log"), recent.map(|(index, &command)| card(command).solid(index < executed)))
}

/// Lays out the ends of the servers' logs, with chosen commands solid. `has_lost` tells whether a server has lost the
/// command that was chosen for a slot.
pub(crate) fn logs<P: LogProtocol>(
    global: &GlobalState<'_, P>,
    has_lost: &dyn Fn(NodeId, u64, &Command) -> bool,
) -> Logs {
    let servers = || global.cast.of_kind(Kind::Server).map(|id| (id, (global.node)(id).0.log()));
    let last_chosen = global.ghost.chosen.last_key_value().map_or(0, |(&slot, _)| slot);
    let last = servers().map(|(_, log)| log.len() as u64).fold(last_chosen, u64::max);
    let first = last.saturating_sub(MAX_COLUMNS) + 1;
    let row = |(node, log): (NodeId, Vec<Option<&Command>>)| {
        let slot = |number: u64| {
            let is_chosen = |command: &Command| global.ghost.is_chosen(number, command);
            let lost = global.ghost.chosen.get(&number).filter(|vote| has_lost(node, number, &vote.command));
            LogSlot {
                entry: log
                    .get(number as usize - 1)
                    .map(|&command| card(command).solid(command.is_some_and(is_chosen))),
                erased: lost.map(|vote| vote.command.value.to_string()),
            }
        };
        let mut slots: Vec<LogSlot> = (first..=last).map(slot).collect();
        while slots.last() == Some(&LogSlot::default()) {
            slots.pop();
        }
        LogRow { node, slots }
    };
    Logs {
        columns: LogColumns::Numbered(tr!("slot").to_owned()),
        first,
        solid_name: tr!("chosen").to_owned(),
        rows: servers().map(row).collect(),
        ..Logs::default()
    }
}

/// Judges whether commands can be chosen. `standing` returns a server's epoch and whether it leads, or `None` for a
/// node that takes no part.
pub(crate) fn verdict<P: LogProtocol>(
    global: &GlobalState<'_, P>,
    conditions: &dyn Conditions,
    standing: fn(&P) -> Option<(u64, bool)>,
) -> SystemVerdict {
    let running = global.nodes().filter(|&(id, ..)| conditions.is_running(id));
    let servers: Vec<_> = running.filter_map(|(id, node, _)| Some((id, standing(node)?))).collect();
    // A server rejects a leader whose epoch is older than its own.
    let has_majority = |id, epoch| {
        let peers = servers.iter().filter(|&&(peer, _)| peer == id || conditions.are_connected(id, peer));
        peers.filter(|(_, (own, _))| *own <= epoch).count() >= global.cast.majority()
    };
    if !servers.iter().any(|&(id, _)| has_majority(id, u64::MAX)) {
        return SystemVerdict::new(Tone::Bad, tr!("No majority: writes have stopped"), &[]);
    }
    if let Some((slot, _)) = &global.ghost.conflict {
        return SystemVerdict::new(Tone::Bad, tr!("Slot {slot} was chosen, and then overwritten"), &[]);
    }
    let leaders = || servers.iter().filter(|(_, (_, leads))| *leads);
    let Some(&(id, _)) = leaders().rfind(|&&(id, (epoch, _))| has_majority(id, epoch)) else {
        return SystemVerdict::new(Tone::Warn, tr!("No leader has a majority yet"), &[]);
    };
    let (leader, rivals) = (global.name(id), leaders().map(|&(id, _)| id).collect::<Vec<_>>());
    let is_cut_off = |client| conditions.is_running(client) && !conditions.are_connected(client, id);
    if rivals.len() > 1 {
        SystemVerdict::new(
            Tone::Warn,
            tr!("{count} leaders, but only {leader} has a majority", count = rivals.len()),
            &rivals,
        )
    } else if global.cast.of_kind(Kind::Client).any(is_cut_off) {
        SystemVerdict::new(Tone::Warn, tr!("{leader} leads, but a client can’t reach it"), &[])
    } else {
        SystemVerdict::new(Tone::Good, tr!("{leader} leads, backed by a majority"), &[])
    }
}

/// Returns these observables:
///
/// - `log.chosen`, the number of slots with a chosen command
/// - `log.executed`, the number of slots that the most advanced server has executed
/// - `s1.log`, for each server: its last few commands joined by hyphens, as in "tea-gap-eggs", or "empty"
/// - `s1.executed`, for each server
pub(crate) fn observables<P: LogProtocol>(global: &GlobalState<'_, P>) -> Vec<Observable> {
    let mut observables = vec![
        Observable::new("log.chosen", global.ghost.chosen.len()),
        Observable::new("log.executed", executed_count(global)),
    ];
    for (id, node, _) in global.nodes() {
        let Some(executed) = node.executed() else { continue };
        let (log, name) = (node.log(), global.name(id).to_ascii_lowercase());
        let recent = &log[log.len().saturating_sub(MAX_COLUMNS as usize)..];
        let values: Vec<&str> = recent.iter().map(|slot| slot.map_or("gap", |it| &it.value)).collect();
        let text = if values.is_empty() { "empty".to_owned() } else { values.join("-") };
        observables.push(Observable::new(format!("{name}.log"), text));
        observables.push(Observable::new(format!("{name}.executed"), executed.len()));
    }
    observables
}

pub(crate) fn request_label(command: &Command) -> MessageLabel {
    MessageLabel::new("Request", &command.value, Hue::Blue)
}

pub(crate) fn reply_label(slot: Slot) -> MessageLabel {
    MessageLabel::new(msg!("Reply"), slot_label(slot.0), Hue::Green).reply()
}
