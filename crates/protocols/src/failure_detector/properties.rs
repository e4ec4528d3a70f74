//! The accuracy and completeness of each detector.

use faultline_model::prelude::*;

use super::{DetectorState, FailureDetector, PeerState};

pub(super) fn all() -> Vec<Property<FailureDetector>> {
    const SOURCE: &str = "Chandra & Toueg 1996 §2";
    vec![
        Property::always(
            "accuracy-timeout",
            "The fixed timeout never suspects a live peer",
            SOURCE,
            |global| check_detector(global, |peer| &peer.timeout, true),
        )
        .checker(Checker::FailureDetection),
        Property::always("accuracy-phi", "The φ detector never suspects a live peer", SOURCE, |global| {
            check_detector(global, |peer| &peer.accrual, true)
        })
        .checker(Checker::FailureDetection),
        Property::eventually(
            "completeness-timeout",
            "The fixed timeout eventually suspects every crashed peer",
            SOURCE,
            |global| check_detector(global, |peer| &peer.timeout, false),
        )
        .checker(Checker::FailureDetection),
        Property::eventually(
            "completeness-phi",
            "The φ detector eventually suspects every crashed peer",
            SOURCE,
            |global| check_detector(global, |peer| &peer.accrual, false),
        )
        .checker(Checker::FailureDetection),
    ]
}

/// Checks accuracy if `is_up` is `true` (no live peer is suspected), and completeness otherwise (every
/// crashed peer is suspected).
fn check_detector(
    global: &GlobalState<'_, FailureDetector>,
    detector: fn(&PeerState) -> &DetectorState,
    is_up: bool,
) -> Verdict {
    let id = global.cast.node_with_role("monitor");
    let (FailureDetector::Monitor(monitor), true) = (global.node)(id) else { return Ok(()) };
    let is_misjudged =
        |&(&id, peer): &(&NodeId, &PeerState)| global.is_up(id) == is_up && detector(peer).suspects == is_up;
    let misjudged: Vec<NodeId> = monitor.peers.iter().filter(is_misjudged).map(|(&id, _)| id).collect();
    if misjudged.is_empty() {
        return Ok(());
    }
    let (peers, monitor) = (global.cast.format_names(&misjudged).replace(' ', ", "), global.name(id));
    let reason = if is_up {
        trn!(
            "{peers} is up, but {monitor} suspects it",
            "{peers} are up, but {monitor} suspects them",
            misjudged.len()
        )
    } else {
        trn!(
            "{peers} is down, but {monitor} doesn't suspect it yet",
            "{peers} are down, but {monitor} doesn't suspect them yet",
            misjudged.len()
        )
    };
    violation(reason, &misjudged)
}
