//! A client, which sends its operations to one replica and retries them.

use std::collections::VecDeque;

use faultline_model::prelude::*;

use super::{COMPLETE, Ctx, GIVE_UP, LATE_RESPONSE, Msg, Op, QUEUE, REQUEST, RETRY, Timer, TimestampSource};
use crate::register::Ret;

/// A client operation that is queued or in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingOp {
    pub id: OpId,
    pub op: Op,
    /// The client's clock reading at invocation, if clients assign timestamps.
    pub timestamp: Option<Time>,
    /// The number of times the request has been sent.
    pub attempts: u64,
}

/// A client that runs its operations one at a time, in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// The replica that receives this client's requests.
    pub replica: NodeId,
    /// Unfinished operations. The first one is in progress.
    pub pending: VecDeque<PendingOp>,
    pub last_result: Option<Ret>,
    /// The number of operations that ran out of retries. Their outcome is unknown.
    pub abandoned: u64,
}

impl Client {
    /// Creates a client for the replica with the same rank.
    pub(super) fn boot(cx: &Ctx<'_>) -> Client {
        let (cast, rank) = (cx.cast(), cx.cast().rank(cx.me()));
        let replica = cast.iter().find(|&(id, member)| member.role == "replica" && cast.rank(id) == rank);
        let (replica, _) = replica.expect("every client should have a replica of the same rank");
        Client { replica, pending: VecDeque::new(), last_result: None, abandoned: 0 }
    }

    pub(super) fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let timestamp = (cx.params().timestamp_source == TimestampSource::Client && op != Op::Read)
            .then(|| cx.time_of_day());
        self.pending.push_back(PendingOp { id, op, timestamp, attempts: 0 });
        if self.pending.len() == 1 {
            cx.because(REQUEST);
            self.send_request(cx);
        } else {
            cx.because(QUEUE);
        }
    }

    /// Sends the first pending operation to the replica.
    fn send_request(&mut self, cx: &mut Ctx<'_>) {
        let Some(current) = self.pending.front_mut() else { return };
        current.attempts += 1;
        cx.send(
            self.replica,
            Msg::Request { id: current.id, op: current.op.clone(), timestamp: current.timestamp },
        );
        cx.set_timer(Timer::Retry, cx.params().client_timeout);
    }

    pub(super) fn on_response(&mut self, id: OpId, ret: Ret, cx: &mut Ctx<'_>) {
        if self.pending.front().is_none_or(|current| current.id != id) {
            return cx.because(LATE_RESPONSE);
        }
        cx.because(COMPLETE);
        self.pending.pop_front();
        cx.cancel_timer(Timer::Retry);
        self.last_result = Some(ret.clone());
        cx.reply(id, ret);
        self.send_request(cx);
    }

    pub(super) fn on_retry(&mut self, cx: &mut Ctx<'_>) {
        let Some(current) = self.pending.front() else { return };
        if current.attempts <= cx.params().client_retries {
            cx.because(RETRY);
            return self.send_request(cx);
        }
        // Leave the operation open in the history, because it may have taken effect or may still do so.
        cx.because(GIVE_UP);
        self.pending.pop_front();
        self.abandoned += 1;
        self.send_request(cx);
    }
}
