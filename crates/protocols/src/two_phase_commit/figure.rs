//! The figure: each account with its lock and its log, around the coordinator's votes and log.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{Locks, Resource};

use super::properties::participants;
use super::{Coordinator, Global, Op, Outcome, Participant, Phase, TwoPhaseCommit, TxId};

/// The most accounts that are drawn.
const MAX_ACCOUNTS: usize = 4;

/// Draws the latest transaction. An account that an earlier one has locked shows that one instead.
pub(super) fn accounts(global: &Global<'_>) -> Locks {
    let latest = TxId(global.history.len() as u32);
    let banks = participants(global).take(MAX_ACCOUNTS);
    let mut resources: Vec<Resource> = banks.map(|(id, bank, _)| account(global, id, bank, latest)).collect();
    let id = global.cast.node_with_role("coordinator");
    if let (TwoPhaseCommit::Coordinator(coordinator), is_up) = (global.node)(id) {
        resources.insert(
            resources.len() / 2,
            Resource { node: Some(id), ..decision(global, coordinator, is_up, latest) },
        );
    }
    Locks { resources, ..Locks::default() }
}

fn log_row(record: Option<&str>) -> Card {
    let row = Card::new(tr!("Log:"));
    match record {
        Some(record) => row.tag(translate(record)).hue(Hue::Violet).solid(true),
        None => row.tag(tr!("empty")),
    }
}

/// Formats a transaction's change to an account, such as "−€30".
fn change(global: &Global<'_>, tx: TxId, id: NodeId) -> Option<String> {
    let Op::Transfer { amount, from, to } = &global.history.record(OpId(tx.0))?.op;
    if *from == id.0 {
        Some(format!("−€{}", amount * to.len() as i64))
    } else {
        to.contains(&id.0).then(|| format!("+€{amount}"))
    }
}

fn account(global: &Global<'_>, id: NodeId, bank: &Participant, latest: TxId) -> Resource {
    let prepared = bank.prepared.keys().next().copied();
    let tx = prepared.unwrap_or(latest);
    let outcome = bank.outcomes.get(&tx).copied();
    let is_harmed = outcome.is_some()
        && global.ghost.committed.contains_key(&tx)
        && global.ghost.aborted.contains_key(&tx);
    let amount = change(global, tx, id).unwrap_or_default();
    let entry = match outcome {
        Some(Outcome::Committed) => Card::new(tr!("Settled")).tag(amount).hue(Hue::Green).solid(true),
        Some(Outcome::Aborted) => Card::new(tr!("Change")).tag(amount).hue(Hue::Red).struck_out(true),
        None if prepared.is_some() => Card::new(tr!("Pending")).tag(amount).hue(Hue::Amber),
        None => Card::new(tr!("Change")).tag("–"),
    };
    let vote = (prepared.is_some() && global.params.log_vote).then_some(msg!("yes"));
    Resource {
        node: Some(id),
        value: Some(Card::new(format!("€{}", bank.balance))),
        is_locked: Some(prepared.is_some()),
        rows: vec![entry, log_row(outcome.map(Outcome::verb).or(vote))],
        is_harmed,
        ..Resource::default()
    }
}

/// Draws the coordinator's decision and votes, which a crash erases, above its log.
fn decision(global: &Global<'_>, coordinator: &Coordinator, is_up: bool, tx: TxId) -> Resource {
    let transaction = coordinator.transactions.get(&tx);
    let is_logged = global.params.log_decision && transaction.is_some_and(|it| it.phase == Phase::Committed);
    let count = |count: usize, total: usize| tr!("{count} of {total}");
    let (value, votes) = match transaction.filter(|_| is_up) {
        None if !is_up => (Card::new(tr!("crashed")).hue(Hue::Gray), "–".to_owned()),
        None if tx.0 == 0 => (Card::new(tr!("idle")).hue(Hue::Gray), "–".to_owned()),
        None => (Card::new(tr!("No record")).hue(Hue::Gray), "–".to_owned()),
        Some(transaction) => {
            let total = transaction.participants.len();
            match transaction.phase {
                Phase::Voting | Phase::Proposing => {
                    (Card::new(tr!("undecided")), count(transaction.yes_votes.len(), total))
                }
                Phase::Committed => (Card::new(tr!("commit")).hue(Hue::Green), count(total, total)),
                Phase::Aborted => (Card::new(tr!("abort")).hue(Hue::Red), tr!("too few").to_owned()),
            }
        }
    };
    let rows =
        vec![Card::new(tr!("Yes")).tag(votes), log_row(is_logged.then_some(Outcome::Committed.verb()))];
    Resource { value: Some(value), rows, ..Resource::default() }
}
