//! A client program, which calls the procedure through the stub.

use faultline_model::prelude::*;

use super::{CALL, Ctx, LATE_REPLY, Msg, Op, RAISE, RETURN};

pub(super) fn call(pending: &mut Vec<OpId>, id: OpId, op: Op, cx: &mut Ctx<'_>) {
    cx.because(CALL);
    pending.push(id);
    cx.send(cx.cast().node_with_role("stub"), Msg::Call { call: id, op });
}

/// Completes a call with its result, or with an exception if there is no balance.
pub(super) fn on_return(pending: &mut Vec<OpId>, call: OpId, balance: Option<u64>, cx: &mut Ctx<'_>) {
    if !pending.contains(&call) {
        return cx.because(LATE_REPLY);
    }
    cx.because(if balance.is_some() { RETURN } else { RAISE });
    pending.retain(|&other| other != call);
    let success = |balance| Response::Done(format!("balance {balance}").into());
    cx.reply(call, balance.map_or(Response::Unknown, success));
}
