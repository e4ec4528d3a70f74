//! How a leader leaves office, or keeps it: without a majority it steps down (dissertation §6.2), servers that hear
//! from it give no votes (§4.2.3), and it can hand its leadership over (§3.10).

use super::*;

/// "The prior leader sends a TimeoutNow request to the target server" (dissertation §3.10).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TimeoutNow {
    pub term: u64,
}

/// A leader that hands over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Handover {
    /// Its successor.
    pub to: NodeId,
    /// Who asked for it.
    pub ticket: Ticket,
    /// Whether the successor has been told: it has the whole log then.
    pub told: bool,
}

impl Server {
    /// "A leader steps down if an election timeout elapses without a successful round of heartbeats to a majority of
    /// its cluster" (dissertation §6.2).
    pub(super) fn check_quorum(&mut self, cx: &mut Ctx<'_>) {
        let me = cx.me();
        let heard = self.active.iter().copied().chain([me]);
        if self.is_majority(heard, cx) {
            cx.because(QUORUM_HEARD);
            self.active.clear();
            cx.arm(Timer::Quorum, cx.params().election_max);
        } else {
            cx.because(CHECK_QUORUM);
            self.follow(self.current_term, cx);
            self.leader = None;
        }
    }

    /// "If a server receives a RequestVote request within the minimum election timeout of hearing from a current
    /// leader, it does not update its term or grant its vote" (dissertation §4.2.3), unless that leader wants it.
    pub(super) fn keeps_its_leader(&self, ask: &RequestVote, cx: &Ctx<'_>) -> bool {
        let recently = |heard| cx.now().since(heard) < cx.params().election_min;
        let led = self.role == Role::Leader || self.heard.is_some_and(recently);
        cx.params().check_quorum && ask.term > self.current_term && !ask.handover && led
    }

    /// A leader is asked to hand over.
    pub(super) fn hand_over(&mut self, ticket: Ticket, to: NodeId, cx: &mut Ctx<'_>) {
        if !self.others(cx).any(|other| other == to) || !self.is_voter(to) {
            cx.because(NO_SUCCESSOR);
            return respond(ticket, Ret::Refused, cx);
        }
        cx.because(HAND_OVER);
        self.handover = Some(Handover { to, ticket, told: false });
        cx.arm(Timer::Handover, cx.params().election_max);
        self.replicate(to, cx);
        self.tell_successor(cx);
    }

    /// Tells the successor to begin an election once it has every entry.
    pub(super) fn tell_successor(&mut self, cx: &mut Ctx<'_>) {
        let (last, term) = (self.log.last_index(), self.current_term);
        let Some(handover) = self.handover.as_mut().filter(|handover| !handover.told) else { return };
        if self.match_index.get(&handover.to).is_some_and(|&index| index == last) {
            handover.told = true;
            cx.because(TELL_SUCCESSOR);
            cx.send(handover.to, Msg::TimeoutNow(TimeoutNow { term }));
        }
    }

    /// "If leadership transfer does not complete after about an election timeout, the prior leader aborts the
    /// transfer and resumes accepting client requests" (dissertation §3.10).
    pub(super) fn give_up_handover(&mut self, cx: &mut Ctx<'_>) {
        cx.because(HANDOVER_FAILED);
        if let Some(handover) = self.handover.take() {
            respond(handover.ticket, Ret::Failed, cx);
        }
    }

    /// The successor is told: it does not wait for its election timeout.
    pub(super) fn on_timeout_now(&mut self, now: TimeoutNow, cx: &mut Ctx<'_>) {
        if now.term < self.current_term {
            cx.because(STALE_REQUEST);
        } else if self.role == Role::Leader {
            cx.because(NOT_ADDRESSED);
        } else if !self.is_voter(cx.me()) {
            cx.because(STAND_ASIDE);
        } else {
            self.start_election(true, cx);
            cx.because(TAKE_OVER);
        }
    }
}
