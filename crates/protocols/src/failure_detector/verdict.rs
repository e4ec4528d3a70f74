//! The verdict: whether the monitor's suspicions are right.

use faultline_model::prelude::*;

use super::FailureDetector;
use super::timeline::{current_silence, find_monitor};
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, FailureDetector>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let (id, monitor) = find_monitor(global)?;
    if !conditions.is_running(id) {
        return Some(SystemVerdict::new(
            Tone::Warn,
            tr!("The monitor has stopped, so no one is watching"),
            &[id],
        ));
    }
    let find = |is_up: bool, is_suspected: bool| {
        let mut peers = monitor.peers.iter();
        let (&id, _) = peers.find(|&(&id, peer)| {
            global.is_up(id) == is_up && current_silence(peer).suspected.is_some() == is_suspected
        })?;
        Some((id, global.name(id)))
    };
    Some(if let Some((id, server)) = find(true, true) {
        SystemVerdict::new(Tone::Bad, tr!("False alarm: {server} hasn’t crashed"), &[id])
    } else if let Some((id, server)) = find(false, false) {
        SystemVerdict::new(Tone::Warn, tr!("{server} has crashed, but the monitor hasn’t noticed"), &[id])
    } else if let Some((id, server)) = find(false, true) {
        SystemVerdict::new(Tone::Neutral, tr!("{server} has crashed, and the monitor has noticed"), &[id])
    } else {
        all_clear(global, tr!("No server has crashed, and there’s no alarm"))
    })
}
