//! Atomicity, conservation, blocking and termination, and the ghost state that they read.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{MilestoneRef, sort};

use super::participant::{ABORTS, COMMITS};
use super::{Global, Outcome, Participant, Phase, TwoPhaseCommit, TxId, coordinators};

/// Ghost state: the first participant to durably commit, and the first to durably abort, each transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ghost {
    pub committed: SortedMap<TxId, NodeId>,
    pub aborted: SortedMap<TxId, NodeId>,
}

pub(super) fn update_ghost(node: &TwoPhaseCommit, me: NodeId, ghost: &mut Rc<Ghost>) {
    let TwoPhaseCommit::Participant(participant) = node else { return };
    for (&tx, &outcome) in &participant.logged {
        let is_commit = outcome == Outcome::Committed;
        if !if is_commit { &ghost.committed } else { &ghost.aborted }.contains_key(&tx) {
            let ghost = Rc::make_mut(ghost);
            if is_commit { &mut ghost.committed } else { &mut ghost.aborted }.insert(tx, me);
        }
    }
}

pub(super) fn all() -> Vec<Property<TwoPhaseCommit>> {
    vec![
        Property::always(
            "atomic-commit",
            "No transaction is committed at one participant and aborted at another",
            "Bernstein et al. 1987, ch. 7, AC1",
            |global| match find_split_outcome(global.ghost) {
                None => Ok(()),
                Some((tx, committed, aborted)) => violation(
                    tr!(
                        "{tx} committed at {committed} but aborted at {aborted}",
                        committed = global.name(committed),
                        aborted = global.name(aborted)
                    ),
                    &[committed, aborted],
                ),
            },
        )
        .checker(Checker::AtomicCommitment)
        .with_milestones(|global| {
            let Some((tx, committed, aborted)) = find_split_outcome(global.ghost) else { return vec![] };
            let mark = |node, action| MilestoneRef { node, label: action, number: tx.0.into() };
            vec![mark(committed, COMMITS), mark(aborted, ABORTS)]
        }),
        Property::always(
            "conservation",
            "The total balance, including committed transfers not yet applied, never changes",
            "Gray 1978",
            conservation,
        )
        .checker(Checker::Conservation),
        Property::always(
            "non-blocking",
            "Running participants can finish a transaction even while no coordinator can decide",
            "Bernstein et al. 1987, ch. 7 (two-phase commit doesn't have this property)",
            non_blocking,
        )
        .checker(Checker::Liveness),
        Property::eventually(
            "termination",
            "No running node is waiting for a transaction to finish",
            "Bernstein et al. 1987, ch. 7, AC5",
            termination,
        ),
    ]
}

/// Finds a transaction that committed at one node and aborted at another. This uses the whole run's history,
/// so a participant can't hide a violation by changing its outcome.
pub(super) fn find_split_outcome(ghost: &Ghost) -> Option<(TxId, NodeId, NodeId)> {
    ghost.committed.iter().find_map(|(&tx, &node)| Some((tx, node, *ghost.aborted.get(&tx)?)))
}

/// Returns each participant's latest state and whether it is up.
pub(super) fn participants<'l, 'w>(
    global: &'l Global<'w>,
) -> impl Iterator<Item = (NodeId, &'w Participant, bool)> + 'l {
    global.cast.iter().filter_map(|(id, _)| match (global.node)(id) {
        (TwoPhaseCommit::Participant(participant), up) => Some((id, participant, up)),
        (TwoPhaseCommit::Coordinator(_) | TwoPhaseCommit::Standby(_), _) => None,
    })
}

/// Checks the total balance. Once a transfer has committed anywhere, the deltas still in doubt count too.
pub(super) fn conservation(global: &Global<'_>) -> Verdict {
    let committed: SortedSet<TxId> = participants(global)
        .flat_map(|(_, participant, _)| &participant.outcomes)
        .filter(|(_, outcome)| **outcome == Outcome::Committed)
        .map(|(&tx, _)| tx)
        .collect();
    let unapplied = |participant: &Participant| -> i64 {
        let pending = participant.prepared.iter().filter(|(tx, _)| committed.contains(tx));
        pending.map(|(_, prepared)| prepared.delta).sum()
    };
    let (mut total, mut count) = (0, 0);
    for (_, participant, _) in participants(global) {
        total += participant.balance + unapplied(participant);
        count += 1;
    }
    let expected = global.params.balance as i64 * count;
    if total == expected {
        return Ok(());
    }
    let nodes: Vec<NodeId> = participants(global).map(|(id, ..)| id).collect();
    violation(
        tr!("the accounts total {total} instead of {expected}", total = total, expected = expected),
        &nodes,
    )
}

/// Returns `true` if a running coordinator knows the outcome, or hasn't proposed one and can still abort.
fn coordinator_can_resolve(global: &Global<'_>, tx: TxId) -> bool {
    coordinators(global.cast).any(|node| match (global.node)(node) {
        (TwoPhaseCommit::Coordinator(coordinator), true) => {
            let phase = coordinator.transactions.get(&tx).map(|transaction| transaction.phase);
            phase.is_some_and(|phase| phase != Phase::Proposing)
                || coordinator.consensus.decision(tx).is_some()
        }
        (TwoPhaseCommit::Standby(standby), true) => standby.decision(tx).is_some(),
        _ => false,
    })
}

/// Checks for blocking, which is inherent to the protocol and occurs even with every rule enabled.
fn non_blocking(global: &Global<'_>) -> Verdict {
    let down: Vec<NodeId> = coordinators(global.cast).filter(|&node| !global.is_up(node)).collect();
    // A majority of coordinators can always reach a decision.
    if (down.len() as u64) * 2 < global.params.coordinators {
        return Ok(());
    }
    for (id, participant, _) in participants(global).filter(|&(_, _, up)| up) {
        for (tx, prepared) in
            participant.prepared.iter().filter(|(tx, _)| !coordinator_can_resolve(global, **tx))
        {
            let in_doubt = |&other: &NodeId| match (global.node)(other) {
                (TwoPhaseCommit::Participant(other), true) => other.prepared.contains_key(tx),
                _ => true,
            };
            if prepared.others.iter().all(in_doubt) {
                let is_up = |&other: &NodeId| global.is_up(other);
                let mut blocked: Vec<NodeId> = prepared.others.iter().copied().filter(is_up).collect();
                blocked.push(id);
                sort(&mut blocked);
                let join_names = |nodes: &[NodeId]| {
                    nodes.iter().map(|&node| global.name(node)).collect::<Vec<_>>().join(", ")
                };
                let reason = trn!(
                    "{coordinators} is down, so {tx} is blocked, with locks held at {participants}",
                    "{coordinators} are down, so {tx} is blocked, with locks held at {participants}",
                    down.len(),
                    coordinators = join_names(&down),
                    participants = join_names(&blocked)
                );
                blocked.extend(down);
                return violation(reason, &blocked);
            }
        }
    }
    Ok(())
}

fn termination(global: &Global<'_>) -> Verdict {
    for (id, node) in global.live_nodes() {
        let unfinished = match node {
            TwoPhaseCommit::Coordinator(coordinator) => {
                let is_undecided = |phase| matches!(phase, Phase::Voting | Phase::Proposing);
                coordinator
                    .transactions
                    .iter()
                    .find(|(_, record)| is_undecided(record.phase))
                    .map(|(tx, _)| tx)
            }
            TwoPhaseCommit::Participant(participant) => participant.prepared.keys().next(),
            TwoPhaseCommit::Standby(standby) => standby.ballots.keys().next(),
        };
        if let Some(tx) = unfinished {
            return violation(tr!("{node} is waiting for {tx} to finish", node = global.name(id)), &[id]);
        }
    }
    Ok(())
}
