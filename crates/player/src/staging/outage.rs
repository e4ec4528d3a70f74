//! Faults that a protocol's verdict doesn't mention, because only the sandbox's tools can cause them.

use faultline_i18n::tr;
use faultline_model::{Conditions, Kind, NodeId, SystemVerdict};
use faultline_scene::{Casting, Tone};
use faultline_sim::{Action, Timeline};

use crate::knob_value;

/// Returns the verdict to show in place of one with `tone`, if that would reassure while the system can't work.
/// `start` is the end of the run's setup.
pub(super) fn verdict(
    tone: Tone,
    casting: &Casting,
    timeline: &Timeline,
    start: u32,
) -> Option<SystemVerdict> {
    if !matches!(tone, Tone::Good | Tone::Neutral) {
        return None;
    }
    let (system, cast) = (timeline.world().as_system()?, timeline.world().cast());
    let part = |node| casting.part_of(cast.name(node), cast.role(node));
    let nodes = || cast.iter().filter(|(_, member)| !member.has_left).map(|(node, _)| node);
    let servers: Vec<NodeId> =
        nodes().filter(|&it| cast.kind(it) == Kind::Server && !part(it).is_hidden()).collect();
    if servers.len() > 1 && !servers.iter().any(|&node| system.is_running(node)) {
        return Some(SystemVerdict::new(Tone::Bad, tr!("No server is running"), &[]));
    }
    if knob_value(timeline, "loss", timeline.cursor()) == Some("100%") {
        return Some(SystemVerdict::new(Tone::Warn, tr!("The network is losing every message"), &[]));
    }
    let can_reach = |a, b| a != b && timeline.world().has_link(a, b) && system.are_connected(a, b);
    let is_unreachable = |node| cast.len() > 1 && nodes().all(|other| !can_reach(node, other));
    let has_no_peer =
        |node| servers.iter().all(|&other| other == node || cast.role(other) != cast.role(node));
    // A machine that the setup has switched off is waiting to join.
    let is_spare =
        |node| timeline.interventions().iter().any(|it| it.after < start && it.action == Action::Crash(node));
    let id = *servers
        .iter()
        .find(|&&node| tone == Tone::Good && is_unreachable(node) && has_no_peer(node) && !is_spare(node))?;
    let node = part(id).name_for(cast.name(id));
    let text =
        if system.is_running(id) { tr!("{node} can’t reach anyone") } else { tr!("{node} has stopped") };
    Some(SystemVerdict::new(Tone::Warn, text, &[id]))
}
