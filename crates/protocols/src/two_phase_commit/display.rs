//! Node summaries, message labels and observables.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::properties::{conservation, find_split_outcome, participants};
use super::{
    ABORT, ABORT_UNILATERALLY, ASK_COORDINATOR, COMMIT, COMMIT_UNILATERALLY, Coordinator, DECIDE_ABORT,
    DECIDE_COMMIT, GUESS_FROM_PEER, Global, Knobs, LOCKED, Msg, Outcome, PREPARE_LOST, PRESUME_ABORT,
    PRESUME_COMMIT, PRESUME_NOTHING, Participant, Phase, RECOVER_COORDINATOR, ReplicatedCoordinator,
    TwoPhaseCommit, TxId, VOTE_NO, VOTE_TIMEOUT, coordinators, figure,
};

impl ProtocolDisplay for TwoPhaseCommit {
    type DisplayState = ();

    const REASON: Option<Explain<Self>> = Some(|node, (), step| reason(node, step));

    fn summary(&self, knobs: &Knobs, _: &Cast, _: &()) -> NodeSummary {
        let (summary, last_record) = match self {
            Self::Coordinator(coordinator) => {
                let has_commit = coordinator.transactions.values().any(|tx| tx.phase == Phase::Committed);
                (coordinator.summary(), (has_commit && knobs.log_decision).then_some("commit"))
            }
            Self::Participant(participant) => {
                let vote = (knobs.log_vote && !participant.prepared.is_empty()).then_some("yes");
                let outcome = participant.outcomes.values().next_back().map(|outcome| outcome.verb());
                (participant.summary().screen(participant.latest_transfer()), vote.or(outcome))
            }
            Self::Standby(standby) => return standby.summary(),
        };
        summary.cell("last record", last_record.unwrap_or("empty"))
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let locked: Vec<NodeId> =
            participants(global).filter(|(_, it, _)| !it.prepared.is_empty()).map(|(id, ..)| id).collect();
        let has_coordinator = |id| coordinators(global.cast).any(|it| conditions.are_connected(id, it));
        let is_blocked = locked.iter().any(|&id| conditions.is_running(id) && !has_coordinator(id));
        if !is_blocked {
            if let Some((_, committed, aborted)) = find_split_outcome(global.ghost) {
                let text = tr!(
                    "Only half a transfer happened: the total is now {total}",
                    total = format!("€{}", total_balance(global))
                );
                return Some(SystemVerdict::new(Tone::Bad, text, &[committed, aborted]));
            }
            conservation(global).ok()?;
        }
        let (tone, text) = if is_blocked {
            (
                Tone::Bad,
                trn!(
                    "{n} account is locked, with no coordinator to ask",
                    "{n} accounts are locked, with no coordinator to ask",
                    locked.len()
                ),
            )
        } else if !locked.is_empty() {
            (
                Tone::Neutral,
                trn!(
                    "{n} account is locked until the decision arrives",
                    "{n} accounts are locked until the decision arrives",
                    locked.len()
                ),
            )
        } else if !conditions.is_running(NodeId(0)) {
            (Tone::Warn, tr!("The coordinator is down, so no transfer can start").to_owned())
        } else if participants(global).any(|(id, ..)| !has_coordinator(id)) {
            (Tone::Warn, tr!("A bank can’t vote, so its transfers will abort").to_owned())
        } else {
            (
                Tone::Good,
                tr!(
                    "Nothing is locked, and the total is still {total}",
                    total = format!("€{}", total_balance(global))
                ),
            )
        };
        Some(SystemVerdict::new(tone, text, if tone == Tone::Bad { &locked } else { &[] }))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Prepare { tx, delta, .. } => {
                MessageLabel::new("prepare", format!("{tx}: {delta:+}"), Hue::Teal)
            }
            Msg::Yes { tx } => MessageLabel::new("vote yes", tx, Hue::Violet).reply(),
            Msg::No { tx } => MessageLabel::new("vote no", tx, Hue::Red).reply(),
            Msg::Commit { tx } => MessageLabel::new("commit", tx, Hue::Green),
            Msg::Abort { tx } => MessageLabel::new("abort", tx, Hue::Red),
            Msg::Ack { tx } => MessageLabel::new("acknowledge", tx, Hue::Gray).reply(),
            Msg::Inquire { tx } => MessageLabel::new("what was decided?", tx, Hue::Amber),
            Msg::TakeOver { tx, ballot } => {
                MessageLabel::new("take over", tr!("{tx}, ballot {ballot}"), Hue::Violet)
            }
            Msg::Promise { tx, accepted, .. } => {
                let accepted = match accepted {
                    None => tr!("nothing accepted").to_owned(),
                    Some((ballot, outcome)) => {
                        tr!("accepted {outcome} in {ballot}", outcome = translate(outcome.verb()))
                    }
                };
                MessageLabel::new("promise", format!("{tx}, {accepted}"), Hue::Violet).reply()
            }
            Msg::Propose { tx, outcome, .. } => {
                MessageLabel::new("propose", format!("{tx}: {}", outcome.verb()), Hue::Amber)
            }
            Msg::Accepted { tx, .. } => MessageLabel::new("accepted", tx, Hue::Teal).reply(),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Locks).then(|| Figure::Locks(figure::accounts(global)))
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        vec![Observable::new("accounts.total", total_balance(global))]
    }
}

fn reason(node: &TwoPhaseCommit, step: &Transition<'_, TwoPhaseCommit>) -> Option<Reason> {
    if let (
        TwoPhaseCommit::Participant(bank),
        Some(VOTE_NO),
        Trigger::Message(_, Msg::Prepare { delta, .. }),
    ) = (node, step.rule, step.trigger)
    {
        let (amount, balance) = (delta.abs(), bank.balance);
        return Some(
            Reason::refusal(tr!("No: that’s €{amount}, and I have €{balance}")).brief(tr!("Only €{balance}")),
        );
    }
    Some(match step.rule? {
        LOCKED => Reason::refusal(tr!("No: another transfer has the lock")).brief(tr!("Locked")),
        DECIDE_COMMIT => Reason::new(tr!("Every vote is yes, so commit")).brief(tr!("All yes")),
        DECIDE_ABORT => Reason::new(tr!("One no is enough to abort")).brief(tr!("One no")),
        VOTE_TIMEOUT => Reason::new(tr!("A vote is missing, so abort")).brief(tr!("Too late")),
        ASK_COORDINATOR => Reason::new(tr!("I voted yes, so I can only ask")).brief(tr!("I must ask")),
        COMMIT | ABORT => Reason::new(tr!("Now I know the decision")).brief(tr!("Now I know")),
        ABORT_UNILATERALLY => Reason::new(tr!("No decision came, so I abort")).brief(tr!("I guess")),
        COMMIT_UNILATERALLY => Reason::new(tr!("No decision came, so I commit")).brief(tr!("I guess")),
        GUESS_FROM_PEER => Reason::new(tr!("We’re both in doubt, so I guess")).brief(tr!("I guess")),
        PREPARE_LOST => Reason::refusal(tr!("Commit what? I have no record")).brief(tr!("No record")),
        PRESUME_ABORT => Reason::new(tr!("I have no record, so abort")).brief(tr!("No record")),
        PRESUME_COMMIT => Reason::new(tr!("I have no record, so commit")).brief(tr!("No record")),
        PRESUME_NOTHING => Reason::refusal(tr!("I have no record, so I can’t say")).brief(tr!("No record")),
        RECOVER_COORDINATOR => Reason::new(tr!("My log says commit")),
        _ => return None,
    })
}

fn total_balance(global: &Global<'_>) -> i64 {
    participants(global).map(|(_, participant, _)| participant.balance).sum()
}

impl Outcome {
    pub(super) fn verb(self) -> &'static str {
        if self == Outcome::Committed { msg!("commit") } else { msg!("abort") }
    }
}

impl Coordinator {
    fn summary(&self) -> NodeSummary {
        let latest = self.transactions.last_key_value().map(|(tx, latest)| {
            let total = latest.participants.len();
            let text = match latest.phase {
                Phase::Voting => tr!("votes {count}/{total}", count = latest.yes_votes.len()),
                Phase::Committed => {
                    tr!("commit, acks {count}/{total}", count = total - latest.unacknowledged.len())
                }
                Phase::Aborted => "abort".to_owned(),
                Phase::Proposing => msg!("proposes commit").to_owned(),
            };
            Cell::new(&tx.to_string(), text)
        });
        let committed = self.transactions.iter().filter(|(_, record)| record.phase == Phase::Committed);
        let log = log_cell(committed.map(|(tx, _)| (tx, "commit")));
        let summary =
            NodeSummary::new("coordinator", Body::Server, Hue::Amber).leader(true).cells(latest).cells(log);
        if self.transactions.values().any(|record| record.phase == Phase::Voting) {
            summary.mood(Mood::Busy).timer_arc("votes")
        } else if self.transactions.values().any(|record| !record.unacknowledged.is_empty()) {
            summary.timer_arc("resend")
        } else {
            summary
        }
    }
}

impl Participant {
    /// Returns the transfer that the bank shows its customer: the one that has locked the account, or else the last.
    fn latest_transfer(&self) -> Option<ScreenEntry> {
        if let Some((tx, _)) = self.prepared.first_key_value() {
            return Some(ScreenEntry::new(tx, EntryState::Pending));
        }
        let (tx, &outcome) = self.outcomes.last_key_value()?;
        Some(ScreenEntry::new(
            tx,
            if outcome == Outcome::Committed { EntryState::Done } else { EntryState::Failed },
        ))
    }

    /// Summarizes the participant, using Gray and Lamport's resource manager states as roles.
    fn summary(&self) -> NodeSummary {
        let finished = self.outcomes.iter().map(|(tx, outcome)| (tx, outcome.verb()));
        let log = log_cell(finished.chain(self.prepared.keys().map(|tx| (tx, "yes"))));
        let summary = match (self.prepared.first_key_value(), self.outcomes.values().next_back()) {
            (Some((tx, prepared)), _) => {
                let delta_label = if prepared.delta < 0 { msg!("set aside") } else { msg!("expected") };
                return NodeSummary::new("prepared", Body::Bank, Hue::Violet)
                    .padlock(true)
                    .mood(Mood::Busy)
                    .cell("balance", self.balance)
                    .cell(delta_label, prepared.delta.abs())
                    .cell("lock", tx)
                    .cells(log)
                    .timer_arc("decision");
            }
            (None, Some(Outcome::Committed)) => NodeSummary::new("committed", Body::Bank, Hue::Green),
            (None, Some(Outcome::Aborted)) => NodeSummary::new("aborted", Body::Bank, Hue::Red),
            (None, None) => NodeSummary::new("working", Body::Bank, Hue::Blue),
        };
        summary.cell("balance", self.balance).cells(log)
    }
}

impl ReplicatedCoordinator {
    fn summary(&self) -> NodeSummary {
        let decree = self.decrees.last_key_value().map(|(tx, decree)| {
            let text = match (decree.decided, decree.accepted) {
                (Some(outcome), _) => outcome.verb().to_owned(),
                (None, Some((ballot, outcome))) => {
                    tr!("accepted {outcome} in {ballot}", outcome = translate(outcome.verb()))
                }
                (None, None) => tr!("promised {ballot}", ballot = decree.promised),
            };
            Cell::new(&tx.to_string(), text)
        });
        let summary = NodeSummary::new("standby", Body::Server, Hue::Amber).cells(decree);
        if self.inquirers.is_empty() { summary } else { summary.mood(Mood::Worried).timer_arc("take-over") }
    }
}

/// Renders the most recent log records, newest last. Yes votes are drawn as tentative and outcomes as final.
fn log_cell<'a>(records: impl Iterator<Item = (&'a TxId, &'static str)>) -> Option<Cell> {
    const MAX_CARDS: usize = 6;
    let records: Vec<_> = records.collect();
    let recent = &records[records.len().saturating_sub(MAX_CARDS)..];
    let text: Vec<String> = recent.iter().map(|(tx, status)| format!("{tx} {status}")).collect();
    let cards = recent.iter().map(|(tx, status)| Card::new(tx).solid(*status != "yes"));
    (!records.is_empty()).then(|| Cell::cards("log", text.join(", "), cards.collect()))
}
