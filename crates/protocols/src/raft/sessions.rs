//! The server's side of client interaction: redirects, responses and the detection of retries (Raft §8).

use faultline_model::Annotation;
use faultline_model::prelude::*;
use serde::Serializer;

use super::{
    Command, Ctx, DUPLICATE_REQUEST, Msg, Op, REDIRECT, REQUEST_IN_PROGRESS, ReadMode, Ret, Role, Server,
    ServerName, StateMachine,
};

/// Identifies a request by its client and serial number (Raft §8).
///
/// The serial number is the operation's [`faultline_model::OpId`], so it increases with every request and is
/// never reused, even after the client crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct RequestId {
    /// The client, or the server itself for an operation submitted directly.
    pub client: NodeId,
    /// The serial number.
    pub serial: u32,
}

/// A client request (Raft §8).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Request {
    /// The client's serial number for this request. Retries reuse it, because a leader may crash after
    /// committing a command but before responding, and the command must not execute twice.
    pub serial: u32,
    #[serde(serialize_with = "serialize_as_text")]
    pub op: Op,
}

fn serialize_as_text<S: Serializer>(op: &Op, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(op)
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Response {
    pub serial: u32,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Outcome {
    Done(Ret),
    /// "If the client's first choice is not the leader, that server will reject the client's request and
    /// supply information about the most recent leader it has heard from" (Raft §8).
    NotLeader(Option<NodeId>),
}

/// The serial number and result of a client's most recently executed command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Session {
    pub serial: u32,
    pub result: Ret,
}

impl StateMachine {
    /// Returns the saved result if `id` is its client's most recently executed request.
    pub fn cached_result(&self, id: RequestId) -> Option<&Ret> {
        self.sessions
            .get(&id.client)
            .filter(|session| session.serial == id.serial)
            .map(|session| &session.result)
    }

    /// Returns `true` if this request, or a later one from the same client, has been executed.
    pub fn is_duplicate(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|session| session.serial >= id.serial)
    }
}

impl Server {
    /// Handles an operation submitted directly to this server rather than through a client.
    pub fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if self.role != Role::Leader || self.transfer.is_some() {
            cx.because(REDIRECT);
            cx.reply(id, Ret::NotLeader);
            return;
        }
        self.route_request(RequestId { client: cx.me(), serial: id.0 }, op, cx);
    }

    pub(super) fn on_client_request(&mut self, from: NodeId, request: Request, cx: &mut Ctx<'_>) {
        let Request { serial, op } = request;
        let request_id = RequestId { client: from, serial };
        let is_in_log = self.pending_requests.contains(&request_id);
        if self.transfer.as_ref().is_some_and(|transfer| transfer.request_id == request_id) {
            cx.because(REQUEST_IN_PROGRESS);
        } else if self.role != Role::Leader || self.transfer.is_some() {
            cx.because(REDIRECT);
            let leader = self.transfer.as_ref().map(|transfer| transfer.target).or(self.leader);
            let outcome = Outcome::NotLeader(leader);
            cx.send(from, Msg::Response(Response { serial, outcome }));
        } else if let Some(result) = self.machine.cached_result(request_id) {
            cx.because(DUPLICATE_REQUEST);
            let outcome = Outcome::Done(result.clone());
            cx.send(from, Msg::Response(Response { serial, outcome }));
        } else if is_in_log || self.pending_reads.iter().any(|read| read.request_id == request_id) {
            cx.because(REQUEST_IN_PROGRESS);
        } else {
            self.route_request(request_id, op, cx);
        }
    }

    /// Passes a new request to Figure 2, or to the extension that handles its operation.
    fn route_request(&mut self, request_id: RequestId, op: Op, cx: &mut Ctx<'_>) {
        match op {
            Op::Read(register) if cx.params().reads != ReadMode::Log => {
                self.on_read(request_id, register, cx)
            }
            Op::Read(_) | Op::Write(..) | Op::WriteAt(..) | Op::Cas(..) | Op::Append(..) => {
                self.on_command(request_id, op, cx)
            }
            Op::Transfer(ServerName(to)) => self.start_transfer(request_id, to, cx),
            Op::Add(_) | Op::Remove(_) | Op::Learn(_) | Op::Configure(_) => {
                self.change_membership(request_id, op, cx)
            }
        }
    }

    /// Forgets the requests that a deposed leader won't respond to.
    pub(super) fn abandon_requests(&mut self, cx: &Ctx<'_>) {
        // Clients time out and find the new leader. Keep operations submitted directly to this server,
        // since another leader may still commit them.
        self.pending_requests.retain(|id| id.client == cx.me());
    }
}

/// Tells the whole-run checkers that a command is about to execute, unless it is a duplicate.
pub(super) fn annotate_execution(machine: &StateMachine, command: &Command, cx: &mut Ctx<'_>) {
    if let Command::Execute(_, Some(request_id)) = *command
        && !machine.is_duplicate(request_id)
    {
        cx.annotate(Annotation::Applies(OpId(request_id.serial)));
    }
}

/// "After the entry has been safely replicated, the leader applies the entry to its state machine and
/// returns the result of that execution to the client" (§5.3).
pub(super) fn respond(request_id: RequestId, result: Ret, cx: &mut Ctx<'_>) {
    if request_id.client == cx.me() {
        cx.reply(OpId(request_id.serial), result);
    } else {
        let outcome = Outcome::Done(result);
        cx.send(request_id.client, Msg::Response(Response { serial: request_id.serial, outcome }));
    }
}
