//! The verdict: whether the monitor's view matches what the servers and their clients experience.

use faultline_model::prelude::*;

use super::HeartbeatMonitor;
use super::client::assigned_server;
use super::properties::view_of;
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, HeartbeatMonitor>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let monitor = global.cast.node_with_role("monitor");
    let Some(view) = view_of(global, monitor).filter(|_| conditions.is_running(monitor)) else {
        return Some(SystemVerdict::new(
            Tone::Warn,
            tr!("The monitor has stopped, so no one is watching"),
            &[monitor],
        ));
    };
    let dead = view.dead();
    for id in global.cast.of_role("server") {
        let server = global.name(id);
        let (tone, text) = match (conditions.is_running(id), dead.contains(&id)) {
            (true, true) => (Tone::Bad, tr!("{server} is running, but the monitor says it’s down")),
            (false, true) if global.is_up(id) => {
                (Tone::Bad, tr!("{server} is only paused, but the monitor says it’s down"))
            }
            (false, false) => (Tone::Warn, tr!("{server} has stopped, but the monitor says it’s up")),
            _ => continue,
        };
        return Some(SystemVerdict::new(tone, text, &[id]));
    }
    for id in global.cast.of_role("client").filter(|&id| conditions.is_running(id)) {
        let is_cut_off = |&to: &NodeId| conditions.is_running(to) && !conditions.are_connected(id, to);
        if let Some(to) = assigned_server(global.cast, id).filter(is_cut_off) {
            let (client, server) = (global.name(id), global.name(to));
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("{client} can’t reach {server}, but the monitor says it’s up"),
                &[id, to],
            ));
        }
    }
    Some(match dead.first() {
        Some(&id) => SystemVerdict::new(
            Tone::Warn,
            tr!("{server} has crashed, and the monitor has noticed", server = global.name(id)),
            &dead,
        ),
        None => all_clear(global, tr!("Every server is up, and the monitor agrees")),
    })
}
