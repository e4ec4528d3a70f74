//! What the bank believes about Ana, compared with what she has done.

use faultline_model::prelude::*;

use super::{Attacker, Authentication, Bank, Customer, Global, Nonce, Party, Payment, Session};

pub fn all() -> Vec<Property<Authentication>> {
    vec![
        Property::always(
            "integrity",
            "The bank makes only payments that Ana has ordered",
            "RFC 2104 §1",
            integrity,
        ),
        Property::always("no-replay", "No order is paid twice", "RFC 4303 §3.4.3", no_replay),
        Property::always(
            "agreement",
            "Each login as Ana matches one of her handshakes with the bank",
            "Lowe 1995",
            agreement,
        ),
        Property::always(
            "secrecy",
            "Eve never reads the nonces that Ana and the bank share",
            "Lowe 1995",
            secrecy,
        ),
    ]
}

pub(super) fn parties<'a>(global: &Global<'a>) -> (&'a Bank, &'a Attacker, &'a Customer) {
    match Party::ALL.map(|party| (global.node)(party.node()).0) {
        [Authentication::Bank(bank), Authentication::Attacker(eve), Authentication::Customer(ana)] => {
            (bank, eve, ana)
        }
        _ => unreachable!("the cast is fixed"),
    }
}

/// Returns the parties' states, including those that they've since forgotten.
fn past_and_present<'a>(global: &Global<'a>) -> impl Iterator<Item = &'a Authentication> {
    global.ghost.iter().chain(global.nodes().map(|(_, state, _)| state))
}

/// Returns every payment that Ana has ever ordered.
fn ordered<'a>(global: &Global<'a>) -> impl Iterator<Item = &'a Payment> {
    past_and_present(global).flat_map(|state| match state {
        Authentication::Customer(ana) => &ana.ordered[..],
        _ => &[],
    })
}

/// Returns every payment that the bank has ever made.
pub(super) fn paid<'a>(global: &Global<'a>) -> impl Iterator<Item = &'a Payment> {
    past_and_present(global).flat_map(|state| match state {
        Authentication::Bank(bank) => &bank.paid[..],
        _ => &[],
    })
}

/// Returns every session that `owner` has ever believed to be with `peer`.
fn sessions<'a>(global: &Global<'a>, owner: Party, peer: Party) -> impl Iterator<Item = &'a Session> {
    let all = past_and_present(global).flat_map(move |state| match (owner, state) {
        (Party::Bank, Authentication::Bank(bank)) => &bank.sessions[..],
        (Party::Ana, Authentication::Customer(ana)) => &ana.sessions[..],
        _ => &[],
    });
    all.filter(move |it| it.peer == peer)
}

fn has_leaked(global: &Global<'_>, nonce: Nonce) -> bool {
    past_and_present(global)
        .any(|it| matches!(it, Authentication::Attacker(eve) if eve.known_nonces().contains(&nonce)))
}

fn count<'a, T: PartialEq + 'a>(items: impl Iterator<Item = &'a T>, item: &T) -> usize {
    items.filter(|it| *it == item).count()
}

pub(super) fn integrity(global: &Global<'_>) -> Verdict {
    let Some(forged) = paid(global).find(|it| count(ordered(global), *it) == 0) else { return Ok(()) };
    let (payee, amount) = (&forged.payee, forged.amount);
    violation(tr!("{payee} got ${amount} that Ana never sent"), &[Party::Bank.node()])
}

pub(super) fn no_replay(global: &Global<'_>) -> Verdict {
    if ordered(global).any(|it| count(paid(global), it) > count(ordered(global), it)) {
        return violation(tr!("The bank paid the same order again"), &[Party::Bank.node()]);
    }
    Ok(())
}

pub(super) fn agreement(global: &Global<'_>) -> Verdict {
    let logins = || sessions(global, Party::Bank, Party::Ana);
    let handshakes = || sessions(global, Party::Ana, Party::Bank);
    let is_unmatched =
        |it: &Session| count(logins(), it) > count(handshakes(), &Session { peer: Party::Bank, ..*it });
    if logins().any(is_unmatched) {
        return violation(tr!("Eve is logged in to the bank as Ana"), &[Party::Bank.node()]);
    }
    Ok(())
}

pub(super) fn secrecy(global: &Global<'_>) -> Verdict {
    let mut shared =
        sessions(global, Party::Bank, Party::Ana).chain(sessions(global, Party::Ana, Party::Bank));
    if shared.any(|it| has_leaked(global, it.hello) || has_leaked(global, it.challenge)) {
        return violation(tr!("Eve has read a secret nonce"), &[Party::Eve.node()]);
    }
    Ok(())
}
