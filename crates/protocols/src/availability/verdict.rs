//! The verdict: whether the site is up, and how close it is to an outage.

use faultline_model::prelude::*;

use super::Availability;
use super::figures::services;
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, Availability>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let (site, services) = (global.name(global.cast.node_with_role("site")), services(global));
    let down = services.iter().find(|(id, service, _)| !service.is_up() || !conditions.is_running(*id));
    let degraded = services.iter().find(|(_, service, _)| service.machines.contains(&false));
    Some(if let Some(&(id, ..)) = down {
        SystemVerdict::new(
            Tone::Bad,
            tr!("{service} is down, and takes {site} with it", service = global.name(id)),
            &[id],
        )
    } else if let Some(&(id, ..)) = degraded {
        SystemVerdict::new(
            Tone::Warn,
            tr!("{service} has lost a machine, but {site} is still up", service = global.name(id)),
            &[id],
        )
    } else {
        all_clear(global, tr!("Every machine is up"))
    })
}
