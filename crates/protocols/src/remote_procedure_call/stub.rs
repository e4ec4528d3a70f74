//! The client stub, which sends each call to the bank and retries it after a timeout.

use faultline_model::prelude::*;

use super::{COMPLETE, Ctx, Dedup, GIVE_UP, IN_PROGRESS, LATE_REPLY, Msg, Op, REQUEST, RETRY, Timer};
use crate::display_only::DisplayOnly;

/// A call for which the stub is awaiting a reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingCall {
    pub call: OpId,
    pub client: NodeId,
    pub op: Op,
    pub attempts: u64,
}

/// The client stub. Its state is volatile.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Stub {
    pub calls: Vec<PendingCall>,
}

impl Stub {
    fn find(&self, call: OpId) -> Option<usize> {
        self.calls.iter().position(|pending| pending.call == call)
    }

    pub(super) fn on_call(&mut self, client: NodeId, call: OpId, op: Op, cx: &mut Ctx<'_>) {
        if self.find(call).is_some() {
            return cx.because(IN_PROGRESS);
        }
        cx.because(REQUEST);
        self.calls.push(PendingCall { call, client, op, attempts: 0 });
        self.send_request(self.calls.len() - 1, cx);
    }

    fn send_request(&mut self, index: usize, cx: &mut Ctx<'_>) {
        let pending = &mut self.calls[index];
        pending.attempts += 1;
        let has_key = DisplayOnly(cx.params().dedup != Dedup::Off);
        cx.send(
            cx.cast().node_with_role("bank"),
            Msg::Request { call: pending.call, op: pending.op.clone(), has_key },
        );
        cx.set_timer(Timer::Timeout(pending.call), cx.params().timeout);
    }

    pub(super) fn on_timeout(&mut self, call: OpId, cx: &mut Ctx<'_>) {
        let Some(index) = self.find(call) else { return cx.because(LATE_REPLY) };
        if self.calls[index].attempts <= cx.params().retries {
            cx.because(RETRY);
            return self.send_request(index, cx);
        }
        cx.because(GIVE_UP);
        let pending = self.calls.remove(index);
        cx.send(pending.client, Msg::Return { call, balance: None });
    }

    pub(super) fn on_reply(&mut self, call: OpId, balance: u64, cx: &mut Ctx<'_>) {
        let Some(index) = self.find(call) else { return cx.because(LATE_REPLY) };
        cx.because(COMPLETE);
        let pending = self.calls.remove(index);
        cx.cancel_timer(Timer::Timeout(call));
        cx.send(pending.client, Msg::Return { call, balance: Some(balance) });
    }
}
