//! The rules of single-decree Paxos (Lamport, *Paxos Made Simple*, 2001, §2.2).

use faultline_i18n::tr;
use faultline_sim::EventKind;
use serde_json::Value as Json;

use super::call::{Call, any_part, contains};
use super::history::{Round, is_alike};
use super::{Cause, History, quorum, restart};
use crate::Message;
use crate::display::excerpt;
use crate::judge::narrator::quote;
use crate::trace::AccessKind;

/// The phase of the message that asks for promises.
const PREPARE: u32 = 0;
/// The phase of the message that asks to accept a value.
const PROPOSAL: u32 = 2;

/// Returns the cause if `call` breaks a rule.
pub(super) fn check(history: &History, call: &Call) -> Option<Cause> {
    reused_ballot(history, call)
        .or_else(|| quorum::stale_request(history, call))
        .or_else(|| quorum::shortfall(history, call))
        .or_else(|| second_value(history, call))
        .or_else(|| wrong_value(history, call))
}

fn sent<'a>(history: &History, call: &'a Call, phase: u32) -> Option<(Round, &'a Message)> {
    let (_, message) = call.sends().find(|(_, message)| history.phase_of(message) == phase)?;
    Some((history.round_in(&message.body)?, message))
}

/// Returns the value in a proposal: a field other than the ballot that a client has proposed.
fn value<'a>(history: &History, proposal: &'a Json) -> Option<&'a Json> {
    let is_proposed = |value: &Json| {
        history.calls.iter().any(|it| it.kind == EventKind::Invoked && it.input["value"] == *value)
    };
    proposal
        .as_object()?
        .iter()
        .find(|(name, value)| **name != history.round_field && is_proposed(value))
        .map(|it| it.1)
}

/// Checks that no ballot is started twice, whether by two nodes or by one that has restarted.
fn reused_ballot(history: &History, call: &Call) -> Option<Cause> {
    let (ballot, message) = sent(history, call, PREPARE)?;
    let is_same = |it: &&Call| sent(history, it, PREPARE).is_some_and(|(_, other)| other == message);
    let earlier = history.calls[..call.index].iter().find(is_same)?;
    let (node, other) = (call.name(), earlier.name());
    let detail = tr!(
        "{other} sends {message} in step {first}, and {node} uses the same ballot in step {second}.",
        message = quote(&message.body),
        first = earlier.step,
        second = call.step
    );
    let mut between = history.up_to(call).take_while(|it| it.index > earlier.index);
    let headline = if earlier.node != call.node {
        tr!("{other} and {node} both use ballot {ballot}")
    } else if between.any(|it| it.kind == EventKind::Restarted) {
        if let Some(cause) = restart::forgotten(history, earlier, call, &detail) {
            return Some(cause);
        }
        tr!("{node} uses ballot {ballot} again after a restart")
    } else {
        return None;
    };
    Some(Cause::new(call, message.line, headline, detail))
}

/// Checks that a ballot has only one value.
fn second_value(history: &History, call: &Call) -> Option<Cause> {
    let (ballot, message) = sent(history, call, PROPOSAL)?;
    let second = value(history, &message.body)?;
    let (earlier, first) = history.up_to(call).find_map(|earlier| {
        let (_, other) = sent(history, earlier, PROPOSAL).filter(|(other, _)| *other == ballot)?;
        Some((earlier, value(history, &other.body).filter(|first| *first != second)?))
    })?;
    let (node, first, second) = (call.name(), excerpt(first), excerpt(second));
    let headline = tr!("{node} proposes both {first} and {second} in ballot {ballot}");
    let detail = tr!("It has already proposed {first} in step {step}.", step = earlier.step);
    Some(Cause::new(call, call.first_write().or(message.line), headline, detail))
}

/// Returns `true` if `call` accepts a proposal, by answering like the first acceptor that stored one.
fn accepts(history: &History, call: &Call) -> bool {
    let answer = |call| history.answer(call).filter(|_| history.phase(call) == Some(PROPOSAL));
    let model = history.calls.iter().filter(|it| it.changes_state()).find_map(answer);
    answer(call).zip(model).is_some_and(|(answer, model)| is_alike(&answer.body, &model.body))
}

/// Checks that a proposal has the value of the highest ballot that any of its promisers had accepted (P2c).
fn wrong_value(history: &History, call: &Call) -> Option<Cause> {
    let (ballot, proposal) = sent(history, call, PROPOSAL).filter(|_| history.is_answer(call))?;
    if history.up_to(call).skip(1).any(|it| sent(history, it, PROPOSAL).is_some_and(|it| it.0 == ballot)) {
        return None;
    }
    let promises = history
        .up_to(call)
        .filter(|it| is_alike(&call.input, &it.input) && history.round(it).as_ref() == Some(&ballot));
    let reports = promises.filter_map(|promise| {
        let promiser = history.sender(promise)?;
        let acceptance = history.up_to(promiser).find(|it| accepts(history, it))?;
        Some((history.round(acceptance)?, acceptance, promiser, &promise.input))
    });
    let reports: Vec<_> = reports.collect();
    let due_report = reports.iter().max_by_key(|(round, ..)| round)?;
    let (highest, acceptance, ..) = due_report.clone();
    let (due, proposed) = (value(history, &acceptance.input)?, value(history, &proposal.body)?);
    // A proposer that is its own acceptor, without messages, may know of a higher ballot than any promise reports.
    let is_own =
        |it: &Call| sent(history, it, PROPOSAL).is_some_and(|(round, _)| round > highest && round < ballot);
    let is_local = call.sends().all(|(to, _)| to != call.node);
    let has_accepted_higher =
        |it: &Call| is_own(it) || accepts(history, it) && history.round(it).as_ref() > Some(&highest);
    if due == proposed || is_local && history.up_to(call).any(has_accepted_higher) {
        return None;
    }
    let mentions = |promise: &Json, round: &Round| any_part(promise, &|part| Round::new(part) == *round);
    // The proposer is right to trust a promise that overstates the ballot of the value that it chose.
    let overstated = reports.iter().find(|(round, acceptance, _, promise)| {
        value(history, &acceptance.input) == Some(proposed)
            && contains(promise, proposed)
            && !mentions(promise, round)
    });
    let is_faithful = contains(due_report.3, due) && mentions(due_report.3, &highest);
    let (highest, acceptance, promiser, promise) =
        overstated.filter(|_| is_faithful).unwrap_or(due_report).clone();
    let due = value(history, &acceptance.input)?;
    let (node, acceptor, due, proposed) = (call.name(), acceptance.name(), excerpt(due), excerpt(proposed));
    let detail = tr!(
        "{acceptor} accepts {due} in ballot {highest} in step {first}, and sends {promise} in step {second}, but {node} proposes {proposed} in step {third}.",
        first = acceptance.step,
        promise = quote(promise),
        second = promiser.step,
        third = call.step
    );
    if is_faithful && overstated.is_none() {
        let headline =
            tr!("{node} proposes {proposed}, although the highest ballot in its promises has {due}");
        return Some(Cause::new(call, line_choosing(call).or(proposal.line), headline, detail));
    }
    restart::forgotten(history, acceptance, promiser, &detail).or_else(|| {
        let mut older =
            history.up_to(acceptance).filter(|it| accepts(history, it)).filter_map(|it| history.round(it));
        Some(if older.any(|round| mentions(promise, &round)) || !acceptance.changes_state() {
            let headline = tr!("{acceptor} accepts {due} in ballot {highest}, but doesn’t record that");
            Cause::new(acceptance, history.answer(acceptance)?.line, headline, detail)
        } else {
            let headline = tr!("{acceptor}’s promise leaves out that it accepted {due} in ballot {highest}");
            Cause::new(promiser, history.answer(promiser)?.line, headline, detail)
        })
    })
}

/// Returns the last line that reads the state before the proposer stores its choice.
fn line_choosing(call: &Call) -> Option<u32> {
    let accesses = call.accesses();
    let before_sending = accesses.split(|access| access.kind == AccessKind::Effect).next()?;
    let stored = before_sending.iter().rposition(|access| access.kind == AccessKind::Write)?;
    before_sending[..stored].iter().rfind(|access| access.kind == AccessKind::Read)?.helper_line()
}
