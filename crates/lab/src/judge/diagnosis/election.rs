//! The rules of Raft's leader election (Ongaro and Ousterhout, USENIX ATC 2014, §5.2).

use faultline_i18n::tr;
use faultline_model::NodeId;
use faultline_sim::EventKind;

use super::call::{Call, Path, changes, get};
use super::history::{Round, is_alike};
use super::{Cause, History, quorum, restart};
use crate::Message;
use crate::judge::narrator::quote;
use crate::outcome::Effect;

/// Returns the cause if `call` breaks a rule.
pub(super) fn check(history: &History, call: &Call) -> Option<Cause> {
    second_vote(history, call)
        .or_else(|| quorum::shortfall(history, call))
        .or_else(|| second_leader(history, call))
        .or_else(|| lingering_leader(history, call))
}

/// A vote that a node has cast.
pub(super) struct Vote {
    pub round: Round,
    pub candidate: NodeId,
    /// The field that records it.
    path: Option<Path>,
}

/// Returns the vote that `call` casts. Unless it emits one, that's a field that it sets to the candidate's name.
pub(super) fn vote(history: &History, call: &Call) -> Option<Vote> {
    let field_naming = |call: &Call, node: NodeId| {
        changes(&call.before, &call.after)
            .into_iter()
            .find(|path| get(&call.after, path) == history.name(node))
    };
    if let Some((event, _)) = call.results("vote").next() {
        let candidate = history.cluster.find(event["candidate"].as_str()?)?;
        return Some(Vote {
            round: Round::new(&event["term"]),
            candidate,
            path: field_naming(call, candidate),
        });
    }
    if call.effect_count < call.outcome.effects.len() && call.sends().next().is_none() {
        return None;
    }
    // Followers also store the leader's name, but a request for votes comes first.
    let is_stored =
        |call: &&Call| history.sender(call).is_some_and(|it| field_naming(call, it.node).is_some());
    let kind = history.calls.iter().filter(|call| !history.is_answer(call)).find(is_stored)?.input.kind();
    let (candidate, request) = match call.sends().find(|(_, message)| message.kind == kind) {
        Some((_, message)) => (call.node, &message.body),
        None => (history.sender(call).filter(|_| call.input.kind() == kind)?.node, &call.input),
    };
    Some(Vote { round: history.round_in(request)?, candidate, path: Some(field_naming(call, candidate)?) })
}

/// Checks that a node votes for one candidate per term.
fn second_vote(history: &History, call: &Call) -> Option<Cause> {
    let Vote { round: term, candidate, path } = vote(history, call)?;
    let (earlier, first) = history.up_to(call).find_map(|earlier| {
        Some((earlier, vote(history, earlier).filter(|it| it.round == term && it.candidate != candidate)?))
    })?;
    let (node, rival, candidate) = (call.name(), history.name(first.candidate), history.name(candidate));
    let detail = tr!(
        "{node} votes for {rival} in step {first}, and for {candidate} in step {second}, both in term {term}.",
        first = earlier.step,
        second = call.step
    );
    restart::forgotten(history, earlier, call, &detail).or_else(|| {
        let eraser = first.path.as_ref().and_then(|path| {
            let mut between = history.up_to(call).skip(1).take_while(|it| it.index > earlier.index);
            Some((between.find(|it| get(&it.before, path) == rival && get(&it.after, path) != rival)?, path))
        });
        if let Some((eraser, path)) = eraser {
            let headline = tr!("{node} erases its vote in term {term}, and then votes again");
            return Some(Cause::new(eraser, eraser.line_setting(path), headline, detail));
        }
        let line = path.and_then(|path| call.line_setting(&path));
        Some(Cause::new(call, line, tr!("{node} votes twice in term {term}"), detail))
    })
}

/// Returns the term that `call` wins, and the message with which the new leader announces that.
fn election_won<'a>(history: &History, call: &'a Call) -> Option<(Round, &'a Message)> {
    let (_, message) = call.sends().filter(|(_, message)| history.phase_of(message) >= 2).nth(1)?;
    let has_events = history.calls.iter().any(|it| it.results("leader").next().is_some());
    let wins =
        if has_events { call.results("leader").next().is_some() } else { history.phase(call) == Some(1) };
    Some((history.round_in(&message.body).filter(|_| wins)?, message))
}

/// Checks that a term has one leader, which catches second votes that no field records.
fn second_leader(history: &History, call: &Call) -> Option<Cause> {
    let (term, _) = election_won(history, call)?;
    let is_rival =
        |it: &&Call| it.node != call.node && election_won(history, it).is_some_and(|won| won.0 == term);
    let rival = history.calls[..call.index].iter().find(is_rival)?;
    let (node, other) = (call.name(), rival.name());
    let detail = tr!(
        "{other} becomes leader of term {term} in step {first}, and so does {node} in step {second}.",
        first = rival.step,
        second = call.step
    );
    if !is_alike(&rival.input, &call.input) {
        let headline = tr!("{node} counts {message} as a vote", message = quote(&call.input));
        return Some(Cause::new(call, call.first_write(), headline, detail));
    }
    let voters = |winner| {
        let votes = history.up_to(winner).filter(|it| is_alike(&call.input, &it.input));
        votes.filter(|it| history.round(it).as_ref() == Some(&term)).filter_map(|it| history.sender(it))
    };
    let has_stood = |voter: &&Call| [call.node, rival.node].contains(&voter.node);
    let second = voters(call)
        .find_map(|a| voters(rival).find(|b| b.node == a.node).map(|b| if a.index > b.index { a } else { b }))
        .or_else(|| voters(call).chain(voters(rival)).find(has_stood))?;
    let headline = tr!("{node} votes twice in term {term}", node = second.name());
    Some(Cause::new(second, history.answer(second)?.line, headline, detail))
}

/// Checks that a leader steps down, by never sending a leader's message in a term that it hasn't won.
pub(super) fn lingering_leader(history: &History, call: &Call) -> Option<Cause> {
    let (won, (old, first)) = history.up_to(call).find_map(|it| Some((it, election_won(history, it)?)))?;
    let (_, message) = call.sends().find(|(_, message)| message.kind == first.kind)?;
    let new = history.round_in(&message.body).filter(|new| *new > old)?;
    let since = history.up_to(call).take_while(|it| it.index > won.index);
    let news = since.filter(|it| history.round_in(&it.input).is_some_and(|round| round > old)).last()?;
    let (node, message) = (call.name(), quote(&message.body));
    let detail = tr!("{node} won term {old}, but goes on to send {message} without having won term {new}.");
    Some(Cause::new(news, news.first_write(), tr!("{node} sees a newer term, but doesn’t step down"), detail))
}

/// Explains a change of leader that a client didn't expect, by the silence that let a follower time out.
pub(super) fn needless_election(history: &History, call: &Call) -> Option<Cause> {
    let named = |call: &Call| history.cluster.find(call.results("status_ok").next()?.0["leader"].as_str()?);
    let answer = call.results("status_ok").next()?.0;
    let earlier = history.up_to(call).skip(1).find(|it| it.results("status_ok").next().is_some())?;
    let leader = named(earlier).filter(|&leader| answer["leader"] != history.name(leader))?;
    let is_last = call.index + 1 == history.calls.len();
    let won = history.calls[..earlier.index]
        .iter()
        .rfind(|it| it.node == leader && it.results("leader").next().is_some())?;
    let timeout = history.calls[won.index..call.index]
        .iter()
        .find(|it| is_last && it.kind == EventKind::Fired && vote(history, it).is_some())?;
    let heard =
        history.up_to(timeout).find(|it| history.sender(it).is_some_and(|sender| sender.node == leader))?;
    let (node, leader, silence) = (timeout.name(), history.name(leader), timeout.at.since(heard.at));
    let detail = tr!(
        "{node} last hears from {leader} in step {step}, and its `{timer}` timer fires {silence} later, in step {later}.",
        step = heard.step,
        timer = timeout.handler(),
        later = timeout.step
    );
    let sender = history.sender(heard)?;
    let is_timer =
        |call: &Call| call.outcome.effects.iter().any(|(it, _)| matches!(it, Effect::SetTimer(..)));
    Some(if is_timer(heard) {
        let line = sender.sends().find(|(to, _)| *to == heard.node).and_then(|(_, message)| message.line);
        Cause::new(sender, line, tr!("{leader} leads, but sends {node} nothing for {silence}"), detail)
    } else {
        let headline = tr!("{node} hears from the leader, {leader}, but doesn’t restart its timer");
        Cause::new(heard, None, headline, detail)
    })
}

/// Says why the latest campaign of a node that refuses `request` didn't make it leader.
pub(super) fn lost_campaign(history: &History, request: &Call) -> Option<Cause> {
    let is_campaign = |it: &&Call| it.kind == EventKind::Invoked && it.handler() == "campaign";
    let campaign = history.up_to(request).find(is_campaign)?;
    let since = || history.calls[campaign.index..request.index].iter();
    if since().any(|it| election_won(history, it).is_some()) {
        return None;
    }
    let (candidate, step) = (campaign.name(), request.step);
    let detail = tr!("{candidate} never becomes leader, and refuses the request in step {step}.");
    let asked = || since().filter(|it| it.sender == Some(campaign.index));
    let voters: Vec<&Call> = asked().filter(|it| vote(history, it).is_some()).collect();
    if !history.is_majority(voters.len() + 1) {
        let call = asked().find(|it| vote(history, it).is_none())?;
        return Some(Cause::new(
            call,
            None,
            tr!("{node} doesn’t vote for {candidate}", node = call.name()),
            detail,
        ));
    }
    Some(
        match since()
            .rfind(|it| it.node == campaign.node && voters.iter().any(|voter| it.sender == Some(voter.index)))
        {
            Some(call) => Cause::new(
                call,
                None,
                tr!("{candidate} has a majority of the votes, but doesn’t lead"),
                detail,
            ),
            None => {
                let call = voters.into_iter().find(|it| history.answer(it).is_none())?;
                Cause::new(
                    call,
                    None,
                    tr!("{node} votes for {candidate}, but doesn’t tell it", node = call.name()),
                    detail,
                )
            }
        },
    )
}
