//! The protocol's guarantees.

use faultline_model::prelude::*;

use super::Server;

pub fn all() -> Vec<Property<Server>> {
    vec![Property::eventually("agreement", "All servers learn the news, or none", "Author §2", agreement)]
}

fn agreement(state: &GlobalState<'_, Server>) -> Verdict {
    let is_announced = state.live_nodes().any(|(_, server)| server.informed);
    match state.live_nodes().find(|(_, server)| is_announced && !server.informed) {
        Some((id, _)) => violation(tr!("{server} hasn’t heard", server = state.name(id)), &[id]),
        None => Ok(()),
    }
}
