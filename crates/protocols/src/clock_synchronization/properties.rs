//! The guarantees of both clocks, and the ghost state that compares timestamps with causality.

use faultline_model::{format, prelude::*};

use super::{ClockSynchronization, Event, Timestamps};

/// The error that one-way delays of 10 ms and 50 ms produce.
pub(super) const LARGE_ERROR_US: i64 = 20_000;

/// A pair of causally ordered events whose timestamps are out of order, and the node of the second event.
type Inversion = Option<(Timestamps, Timestamps, NodeId)>;

/// Ghost state for comparing timestamps with the happened-before relation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ghost {
    /// The first inversion of physical timestamps.
    pub physical_inversion: Inversion,
    /// The first inversion of hybrid timestamps, which must strictly increase.
    pub hybrid_inversion: Inversion,
    /// The largest lead of a hybrid clock over its physical clock, and the node where it occurred.
    pub max_lead: Option<(Duration, NodeId)>,
}

impl Ghost {
    /// Returns the ghost state after an event. Happened-before is transitive, so it's enough to compare the
    /// event with its immediate predecessors.
    pub(super) fn with_event(&self, me: NodeId, Event { time, previous, send }: Event) -> Ghost {
        let mut ghost = self.clone();
        for before in previous.into_iter().chain(send) {
            if time.clock < before.clock {
                ghost.physical_inversion.get_or_insert((before, time, me));
            }
            if time.hybrid <= before.hybrid {
                ghost.hybrid_inversion.get_or_insert((before, time, me));
            }
        }
        let lead = time.hybrid.l.since(time.clock);
        if ghost.max_lead.is_none_or(|(max, _)| lead > max) && lead > Duration::ZERO {
            ghost.max_lead = Some((lead, me));
        }
        ghost
    }
}

pub(super) fn all() -> Vec<Property<ClockSynchronization>> {
    vec![
        Property::always(
            "within-error-bound",
            "Every synchronized clock is within its error bound of the time server's clock",
            "RFC 5905 §8: the error is at most δ/2, and grows by the drift",
            within_error_bound,
        ),
        Property::sometimes(
            "large-error",
            "A synchronized clock is off by 20 ms or more",
            "RFC 5905 §8: half the difference between the one-way delays",
            large_error,
        ),
        Property::always(
            "monotonic-time",
            "No stopwatch measures a negative duration",
            "Kleppmann 2017, ch. 8: time-of-day clocks and monotonic clocks",
            |global| {
                let negative_elapsed =
                    |node: &ClockSynchronization| node.elapsed.filter(|elapsed| elapsed.0 < 0);
                match global.live_nodes().find_map(|(id, node)| Some((id, negative_elapsed(node)?))) {
                    None => Ok(()),
                    Some((id, elapsed)) => {
                        let reason = tr!(
                            "{node} measured {elapsed}",
                            node = global.name(id),
                            elapsed = format::signed(elapsed.0, format::short_millis)
                        );
                        violation(reason, &[id])
                    }
                }
            },
        ),
        Property::always(
            "clock-order",
            "If one event happened before another, its physical timestamp is not later",
            "Kulkarni et al. 2014 §1: physical clocks don't guarantee this",
            |global| {
                check_no_inversion(global, global.ghost.physical_inversion, |time| {
                    format::time_of_day(time.clock.0 as i64)
                })
            },
        ),
        Property::always(
            "hybrid-order",
            "If one event happened before another, its hybrid timestamp is smaller",
            "Kulkarni et al. 2014 §3, Theorem 1",
            |global| {
                check_no_inversion(global, global.ghost.hybrid_inversion, |time| format!("({})", time.hybrid))
            },
        )
        .checker(Checker::CausalConsistency),
        Property::always(
            "near-physical-time",
            "No hybrid timestamp is ahead of its machine’s clock by more than ε",
            "Kulkarni et al. 2014 §3, Corollary 1: if clocks are within ε of each other",
            |global| match global.ghost.max_lead {
                Some((lead, id)) if lead > global.params.epsilon => {
                    let (node, lead) = (global.name(id), format::short_millis(lead.0));
                    violation(tr!("{node}'s hybrid clock was {lead} ahead of its physical clock"), &[id])
                }
                _ => Ok(()),
            },
        ),
    ]
}

/// Returns the machines that have synchronized, each with its offset from the server in microseconds.
fn synchronized_machines<'l, 'w>(
    global: &'l GlobalState<'w, ClockSynchronization>,
) -> impl Iterator<Item = (NodeId, &'w ClockSynchronization, i64)> + 'l {
    let server = (global.clock)(global.cast.node_with_role("time server")).reading(global.now);
    global
        .live_nodes()
        .filter(|(_, node)| node.sample.is_some())
        .map(move |(id, machine)| (id, machine, (global.clock)(id).reading(global.now) - server))
}

fn describe_offset(global: &GlobalState<'_, ClockSynchronization>, id: NodeId, offset_us: i64) -> String {
    let (node, server) = (global.name(id), global.name(global.cast.node_with_role("time server")));
    let offset = format::short_millis(offset_us.unsigned_abs());
    if offset_us < 0 {
        tr!("{node}'s clock is {offset} behind {server}'s")
    } else {
        tr!("{node}'s clock is {offset} ahead of {server}'s")
    }
}

fn within_error_bound(global: &GlobalState<'_, ClockSynchronization>) -> Verdict {
    for (id, machine, offset_us) in synchronized_machines(global) {
        let reading: Time = (global.clock)(id).local(global.now);
        let bound = machine.bound(reading, global.params).unwrap_or_default();
        if offset_us.unsigned_abs() > bound.0 {
            let reason = tr!(
                "{description}, but its error bound is {bound}",
                description = describe_offset(global, id, offset_us),
                bound = format::short_millis(bound.0),
            );
            return violation(reason, &[id, global.cast.node_with_role("time server")]);
        }
    }
    Ok(())
}

fn large_error(global: &GlobalState<'_, ClockSynchronization>) -> Verdict {
    if synchronized_machines(global).any(|(_, _, offset_us)| offset_us.abs() >= LARGE_ERROR_US) {
        return Ok(());
    }
    match synchronized_machines(global).max_by_key(|(_, _, offset_us)| offset_us.unsigned_abs()) {
        None => violation(tr!("no machine has synchronized its clock"), &[]),
        Some((id, _, offset_us)) => violation(describe_offset(global, id, offset_us), &[id]),
    }
}

fn check_no_inversion(
    global: &GlobalState<'_, ClockSynchronization>,
    inversion: Inversion,
    format: fn(Timestamps) -> String,
) -> Verdict {
    let Some((earlier, later, id)) = inversion else { return Ok(()) };
    let (earlier, later, node) = (format(earlier), format(later), global.name(id));
    let reason = tr!("an event with timestamp {earlier} happened before {node}'s with timestamp {later}");
    violation(reason, &[id])
}
