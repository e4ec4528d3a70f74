//! The rules that Raft and Paxos share: a node needs a majority to act, and ignores messages from earlier rounds.

use std::collections::BTreeSet;

use faultline_i18n::tr;
use faultline_model::NodeId;

use super::call::{Call, contains};
use super::history::{Round, is_alike};
use super::{Cause, History, restart};
use crate::judge::narrator::quote;

/// Checks that a node moves on to its next phase, leads or decides only with answers from a majority.
pub(super) fn shortfall(history: &History, call: &Call) -> Option<Cause> {
    let phase = history.phase(call).filter(|_| history.is_answer(call))?;
    let request = &history.sender(call)?.input;
    let own_request = history.last_request(call, |message| message.kind == request.kind());
    let round = own_request.map_or(history.round(call), |(_, message)| history.round_in(&message.body))?;
    let decision = call.results("propose_ok").next().filter(|_| phase > 1);
    let mut next_phase = call.sends().filter(|(_, message)| history.phase_of(message) == phase + 1);
    let broadcast = next_phase.nth(1).map(|(_, message)| message).filter(|message| {
        let is_same = |other: &Call| {
            other.sends().any(|(_, it)| {
                it.kind == message.kind && history.round_in(&it.body) == history.round_in(&message.body)
            })
        };
        !history.up_to(call).skip(1).any(is_same)
    });
    let (result, line) = (decision.or_else(|| call.results("leader").next()))
        .or_else(|| broadcast.map(|message| (&message.body, message.line)))?;

    let answers: Vec<&Call> =
        history.up_to(call).filter(|it| it.sender.is_some() && is_alike(&call.input, &it.input)).collect();
    // A node that doesn't send itself the request counts itself without an answer.
    let own =
        own_request.filter(|(sender, _)| sender.sends().all(|(to, _)| to != call.node)).map(|_| call.node);
    let supporters = |round: &Round| -> BTreeSet<NodeId> {
        let in_round = answers.iter().filter(|it| history.round(it).as_ref() == Some(round));
        in_round.filter_map(|it| Some(history.sender(it)?.node)).chain(own).collect()
    };
    // A value stays chosen, so a majority in any round justifies a decision.
    let is_for_decision = |answer: &&&Call| {
        decision
            .zip(history.sender(answer))
            .is_some_and(|((reply, _), it)| contains(&it.input, &reply["value"]))
    };
    let has_majority = |round: &Round| history.is_majority(supporters(round).len());
    let mut rounds = answers.iter().filter(is_for_decision).filter_map(|it| history.round(it));
    if rounds.any(|round| has_majority(&round)) || decision.is_none() && has_majority(&round) {
        return None;
    }
    // The majority accepted another value, so the node may have moved on to a later round.
    let round =
        if has_majority(&round) { history.own_round(call).filter(|own| *own != round)? } else { round };

    let (node, kind, field) = (call.name(), call.input.kind(), &history.round_field);
    let (count, total) = (supporters(&round).len(), history.cluster.peers.len());
    let detail = tr!(
        "In step {step}, {node} goes ahead with {result}, but only {count} of {total} nodes have agreed for `{field}: {round}`.",
        step = call.step,
        result = quote(result)
    );
    let since = own_request.map_or(0, |(sender, _)| sender.index);
    let counted =
        answers.iter().filter(|it| it.index == call.index || it.index > since && it.changes_state());
    if let Some(cause) = counted.clone().find_map(|it| stale_answer(history, it, &round, &detail)) {
        return Some(cause);
    }
    let origin = |answer: &Call| (history.sender(answer).map(|it| it.node), history.round(answer));
    let is_repeat =
        |answer: &&&Call| answers.iter().any(|it| it.index < answer.index && origin(it) == origin(answer));
    Some(match counted.clone().find(is_repeat) {
        Some(repeat) => {
            let headline = tr!(
                "{node} counts the same `{kind}` from {peer} twice",
                peer = history.sender(repeat)?.name()
            );
            Cause::new(repeat, repeat.first_write(), headline, detail)
        }
        None => Cause::new(
            call,
            line,
            tr!("{node} acts on `{kind}` from fewer than a majority for `{field}: {round}`"),
            detail,
        ),
    })
}

/// Blames `call` if the answer that it counts belongs to another round than `current`.
pub(super) fn stale_answer(history: &History, call: &Call, current: &Round, detail: &str) -> Option<Cause> {
    let round = history.round(call).filter(|round| round != current)?;
    let (node, kind, field) = (call.name(), call.input.kind(), &history.round_field);
    let headline = tr!("{node} counts `{kind}` for `{field}: {round}` toward `{field}: {current}`");
    Some(Cause::new(call, call.first_write(), headline, detail.to_owned()))
}

/// Blames `call` if it grants a request from an earlier round than one that its node has already granted.
pub(super) fn stale_request(history: &History, call: &Call) -> Option<Cause> {
    let granted = |call: &Call| {
        let answer = history.answer(call).filter(|_| history.phase(call) <= Some(2))?;
        // The first request of a run has no reason to be refused.
        let model = history.calls.iter().find_map(|it| history.answer(it))?;
        history.round(call).filter(|_| call.changes_state() || is_alike(&answer.body, &model.body))
    };
    let round = granted(call).filter(|_| call.changes_state())?;
    let later_rounds = history.up_to(call).filter_map(|it| Some((granted(it).filter(|it| *it > round)?, it)));
    let (promised, earlier) = later_rounds.max_by_key(|(round, _)| round.clone())?;
    let (node, kind, field) = (call.name(), call.input.kind(), &history.round_field);
    let detail = tr!(
        "{node} answers {first} in step {step}, but still acts on the older {second} in step {later}.",
        first = quote(&earlier.input),
        step = earlier.step,
        second = quote(&call.input),
        later = call.step
    );
    if history.up_to(call).all(|it| !it.changes_state() || granted(it).as_ref() != Some(&promised)) {
        let headline =
            tr!("{node} answers {message}, but doesn’t record that", message = quote(&earlier.input));
        return Some(Cause::new(earlier, history.answer(earlier)?.line, headline, detail));
    }
    restart::forgotten(history, earlier, call, &detail).or_else(|| {
        let headline = tr!(
            "{node} obeys `{kind}` for `{field}: {round}` after answering `{other}` for `{field}: {promised}`",
            other = earlier.input.kind()
        );
        Some(Cause::new(call, call.first_write(), headline, detail))
    })
}
