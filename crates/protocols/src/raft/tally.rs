//! The tally of votes, with a column for each candidate in each recent term. It assumes fixed membership.

use faultline_model::prelude::*;
use faultline_model::{Tally, TallyAnswer, TallyCell, TallyRound};

use super::display::servers;
use super::{Msg, Raft, RequestVoteReply, Role, Server, variants};

type Global<'a> = GlobalState<'a, Raft>;

/// A term and one of its candidates.
type Campaign = (u64, NodeId);

/// The number of answers that a server remembers.
const MAX_ANSWERS: usize = 24;

/// The answers that a server has given or received since it booted. A candidate's answers show what a voter has forgotten.
#[derive(Clone, Debug, Default)]
pub struct Answers {
    /// Whether the vote was granted, by campaign and voter.
    granted: SortedMap<(Campaign, NodeId), bool>,
}

impl Answers {
    pub(super) fn record(&mut self, step: &Transition<'_, Raft>) {
        let me = step.cx.me();
        if let Trigger::Message(from, Msg::RequestVoteReply(RequestVoteReply { term, vote_granted: true })) =
            step.trigger
        {
            self.granted.insert(((*term, me), *from), true);
        }
        for (to, msg) in step.sent() {
            match (msg, step.trigger) {
                (Msg::RequestVote(request), _) => _ = self.granted.insert(((request.term, me), me), true),
                (Msg::RequestVoteReply(reply), Trigger::Message(_, Msg::RequestVote(request))) => {
                    *self.granted.entry(((request.term, to), me)).or_default() |= reply.vote_granted;
                }
                _ => {}
            }
        }
        while self.granted.len() > MAX_ANSWERS {
            self.granted.pop_first();
        }
    }
}

/// Shows every campaign of the latest term. A lone one follows the winner of the term before it, or else a loser.
pub(super) fn tally(global: &Global<'_>) -> Tally {
    let answered = global.displays().flat_map(|answers| answers.granted.keys().map(|key| key.0));
    let campaigns: SortedSet<Campaign> = answered.collect();
    let latest = campaigns.last().map_or(0, |campaign| campaign.0);
    let (mut recent, earlier): (Vec<Campaign>, Vec<Campaign>) =
        campaigns.iter().partition(|it| it.0 == latest);
    if let ([_], Some(previous)) =
        (&recent[..], earlier.into_iter().max_by_key(|&it| (it.0, is_elected(global, it))))
    {
        recent.insert(0, previous);
    }
    let voters: Vec<NodeId> = servers(global).map(|(id, _)| id).collect();
    Tally {
        needed: Some(if global.params.unanimous { voters.len() } else { voters.len() / 2 + 1 }),
        voters,
        rounds: recent.into_iter().map(|campaign| round(global, campaign)).collect(),
    }
}

fn is_elected(global: &Global<'_>, (term, candidate): Campaign) -> bool {
    global.ghost.leaders.get(&term).is_some_and(|it| it.leader == candidate)
}

fn round(global: &Global<'_>, (term, candidate): Campaign) -> TallyRound {
    let is_rival = global
        .ghost
        .duplicate_leaders
        .is_some_and(|it| it.term == term && [it.first, it.second].contains(&candidate));
    let has_won = is_rival || is_elected(global, (term, candidate));
    let leads = matches!((global.node)(candidate), (Raft::Server(it), true) if it.role == Role::Leader && it.current_term == term);
    TallyRound {
        label: tr!("term {term}", term = term),
        value: Some(Card::new(global.name(candidate)).hue(Hue::Slate).solid(true)),
        cells: servers(global).map(|(id, server)| cell(global, (term, candidate), id, server)).collect(),
        result: if has_won { tr!("elected").to_owned() } else { String::new() },
        tone: match (is_rival, leads) {
            (true, _) => Tone::Bad,
            (false, true) => Tone::Good,
            (false, false) => Tone::Neutral,
        },
    }
}

/// Returns `true` if some server holds a vote that it cast before it last booted.
fn has_recovered_vote(global: &Global<'_>) -> bool {
    servers(global).any(|(id, server)| {
        let vote = server.and_then(|it| Some((it.current_term, it.voted_for?)));
        vote.is_some_and(|campaign| global.display(id).granted.get(&(campaign, id)) != Some(&true))
    })
}

fn cell(global: &Global<'_>, campaign: Campaign, voter: NodeId, server: Option<&Server>) -> TallyCell {
    let (term, candidate) = campaign;
    let in_term = server.filter(|server| server.current_term == term);
    let current_voter = in_term.filter(|server| server.voted_for == Some(candidate));
    let answers = [voter, candidate].map(|id| global.display(id).granted.get(&(campaign, voter)).copied());
    let place = |server: &Server| {
        if variants::saves_vote(server, global.params) { Storage::Disk } else { Storage::Memory }
    };
    if voter == candidate || answers.contains(&Some(true)) {
        TallyCell {
            answer: Some(TallyAnswer::Voted),
            // The disk is worth showing once a vote has survived a restart, or where some votes don't reach it.
            storage: current_voter.map(place).filter(|&it| {
                it == Storage::Memory || global.params.forget_own_vote || has_recovered_vote(global)
            }),
            is_forgotten: in_term.is_some() && current_voter.is_none(),
            ..TallyCell::default()
        }
    } else if answers.contains(&Some(false)) {
        TallyCell { answer: Some(TallyAnswer::Rejected), ..TallyCell::default() }
    } else {
        TallyCell { asked_by: Some(candidate), ..TallyCell::default() }
    }
}
