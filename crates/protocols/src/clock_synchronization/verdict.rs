//! The verdict: how wrong the worst clock is, and whether its machine can know.

use faultline_model::prelude::*;

use super::ClockSynchronization;
use super::display::format_offset;
use super::properties::LARGE_ERROR_US;
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, ClockSynchronization>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let server = global.cast.node_with_role("time server");
    let offset = |id| (global.clock)(id).reading(global.now) - (global.clock)(server).reading(global.now);
    let machines = global.live_nodes().filter(|(_, machine)| !machine.is_server);
    let (id, machine) = machines.max_by_key(|&(id, _)| offset(id).abs())?;
    let (node, error) = (global.name(id), format_offset(offset(id).abs()));
    let bound = machine.bound((global.clock)(id).local(global.now), global.params);
    let server_error = (global.clock)(server).offset(global.now).abs();
    let (tone, text) = match bound {
        Some(bound) if offset(id).unsigned_abs() > bound.0 => {
            (Tone::Bad, tr!("{node} is off by {error}, more than its error bound"))
        }
        _ if !conditions.are_connected(id, server) => {
            (Tone::Warn, tr!("{node} can’t check its clock, which is off by {error}"))
        }
        None => (Tone::Neutral, tr!("{node} hasn’t synchronized its clock yet")),
        _ if offset(id) >= LARGE_ERROR_US => (Tone::Warn, tr!("{node} is {error} ahead, and can’t tell")),
        _ if offset(id) <= -LARGE_ERROR_US => (Tone::Warn, tr!("{node} is {error} behind, and can’t tell")),
        _ if server_error >= LARGE_ERROR_US => (
            Tone::Warn,
            tr!("{node} trusts a server that is off by {error}", error = format_offset(server_error)),
        ),
        Some(bound) => {
            let bound = format_offset(bound.0 as i64);
            return Some(all_clear(global, tr!("{node} is on time, and sure to within {bound}")));
        }
    };
    Some(SystemVerdict::new(tone, text, &[id]))
}
