//! Clients that have several requests open at once (`pipelining`), as an app does whose user doesn't wait.
//!
//! Such a client never retries. Instead, each new leader introduces itself, and responds to every request that it applies,
//! even one that an earlier leader accepted (compare dissertation §6.2 and §6.3). With `give-up`, it also stops waiting
//! for a request that has been lost or overwritten.

use faultline_model::prelude::*;

use super::{
    ANNOUNCE_LEADERSHIP, COMPLETE_REQUEST, Client, Ctx, FOLLOW_LEADER, GIVE_UP, IGNORE_STALE_RESPONSE, Msg,
    Op, Outcome, Request, RequestId, Response, Ret, Role, SEND_REQUEST, Server, ServerName, Timer,
    WRONG_ROLE,
};

/// A leader's notice to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LeaderNotice {
    pub term: u64,
    /// Whether the leader has committed an entry of its own term, and so has no more responses for earlier terms.
    pub has_caught_up: bool,
}

/// A client's request for a [`LeaderNotice`], in case it has missed one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FindLeader {}

/// A client's open requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Pipeline {
    /// The term of the latest leader that the client has heard from.
    pub term: u64,
    /// The term in which each open request was sent, by its serial number.
    pub open: SortedMap<u32, u64>,
}

impl Pipeline {
    pub(super) fn is_empty(&self) -> bool {
        self.open.is_empty()
    }
}

impl Client {
    pub(super) fn send_pipelined(&mut self, request: Request, cx: &mut Ctx<'_>) {
        let server = match request.op {
            Op::WriteAt(ServerName(chosen), ..) => cx.cast().of_role("server").find(|&id| id == chosen),
            _ => Some(self.target),
        };
        let Some(server) = server else {
            cx.because(COMPLETE_REQUEST);
            return cx.reply(OpId(request.serial), Ret::Refused);
        };
        self.pipeline.open.insert(request.serial, self.pipeline.term);
        if cx.params().give_up {
            cx.set_timer(Timer::GiveUp(request.serial), cx.params().client_timeout);
        }
        cx.send_because(SEND_REQUEST, server, Msg::Request(request));
    }

    pub(super) fn on_give_up(&mut self, serial: u32, cx: &mut Ctx<'_>) {
        cx.because(GIVE_UP);
        if self.pipeline.open.remove(&serial).is_some() {
            cx.reply(OpId(serial), Ret::Unknown);
        }
        for server in cx.cast().of_role("server") {
            cx.send(server, Msg::FindLeader(FindLeader {}));
        }
    }

    pub(super) fn on_pipelined_response(&mut self, response: Response, cx: &mut Ctx<'_>) {
        if self.pipeline.open.remove(&response.serial).is_none() {
            return cx.because(IGNORE_STALE_RESPONSE);
        }
        cx.because(COMPLETE_REQUEST);
        let result = match response.outcome {
            Outcome::Done(result) => result,
            Outcome::NotLeader(leader) => {
                self.target = leader.unwrap_or(self.target);
                // The server may have accepted a duplicate of the request while it still led.
                Ret::Unknown
            }
        };
        complete(response.serial, result, cx);
    }

    pub(super) fn on_leader_notice(&mut self, from: NodeId, notice: LeaderNotice, cx: &mut Ctx<'_>) {
        if notice.term < self.pipeline.term {
            return cx.because(IGNORE_STALE_RESPONSE);
        }
        cx.because(FOLLOW_LEADER);
        (self.target, self.pipeline.term) = (from, notice.term);
        self.pipeline.open.retain(|&serial, sent_in| {
            let is_abandoned = notice.has_caught_up && *sent_in < notice.term;
            if is_abandoned {
                complete(serial, Ret::Unknown, cx);
            }
            !is_abandoned
        });
    }
}

/// Reports the result of a request that is no longer open.
fn complete(serial: u32, result: Ret, cx: &mut Ctx<'_>) {
    if cx.params().give_up {
        cx.cancel_timer(Timer::GiveUp(serial));
    }
    cx.reply(OpId(serial), result);
}

impl Server {
    pub(super) fn on_find_leader(&self, cx: &mut Ctx<'_>) {
        if self.role != Role::Leader {
            return cx.because(WRONG_ROLE);
        }
        cx.because(ANNOUNCE_LEADERSHIP);
        self.notify_clients(cx);
    }

    /// Tells pipelining clients that this server leads.
    pub(super) fn notify_clients(&self, cx: &mut Ctx<'_>) {
        if !cx.params().pipelining {
            return;
        }
        let has_caught_up = self.log.term(self.commit_index) == Some(self.current_term);
        for client in cx.cast().of_role("client") {
            cx.send(client, Msg::LeaderNotice(LeaderNotice { term: self.current_term, has_caught_up }));
        }
    }

    /// Returns `true` if this server responds to a request that it applies, whichever leader accepted it.
    pub(super) fn inherits_request(&self, id: RequestId, cx: &Ctx<'_>) -> bool {
        cx.params().pipelining && self.role == Role::Leader && cx.cast().kind(id.client) == Kind::Client
    }
}
