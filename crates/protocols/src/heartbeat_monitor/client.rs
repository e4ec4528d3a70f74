//! A client, which sends each request once to its assigned server.

use faultline_model::prelude::*;

use super::{CLIENT_RULES, Ctx, HeartbeatMonitor, Msg, Op, Timer};

const CLIENT_CONFIG: ClientConfig<HeartbeatMonitor> = ClientConfig {
    rules: CLIENT_RULES,
    timeout_result: Response::Unknown,
    timer: Timer::Timeout,
    retry_policy: |knobs| (knobs.client_timeout, 1),
};

/// Returns the server assigned to `client`. Clients are assigned round-robin.
pub(super) fn assigned_server(cast: &Cast, client: NodeId) -> Option<NodeId> {
    let server_count = cast.of_role("server").count().max(1);
    cast.of_role("server").nth(cast.rank(client) % server_count)
}

pub(super) fn on_request(pending: &mut PendingRequests<Op>, id: OpId, op: Op, cx: &mut Ctx<'_>) {
    pending.start((id, op), &CLIENT_CONFIG, cx, |request, cx| {
        let msg = match &request.op {
            Op::Write(value) => Msg::Write(request.id, value.clone()),
            Op::Dead => Msg::ListDead(request.id),
        };
        assigned_server(cx.cast(), cx.me()).into_iter().for_each(|server| cx.send(server, msg.clone()));
    });
}

pub(super) fn on_written(pending: &mut PendingRequests<Op>, op: OpId, cx: &mut Ctx<'_>) {
    pending.on_response(op, Response::Done("ok".into()), &CLIENT_CONFIG, cx);
}

pub(super) fn on_dead_list(pending: &mut PendingRequests<Op>, op: OpId, dead: &[NodeId], cx: &mut Ctx<'_>) {
    let names = cx.cast().format_names(dead).replace(' ', ", ");
    pending.on_response(op, Response::Done(names.into()), &CLIENT_CONFIG, cx);
}

pub(super) fn on_timeout(pending: &mut PendingRequests<Op>, op: OpId, cx: &mut Ctx<'_>) {
    pending.on_timeout(op, &CLIENT_CONFIG, cx, |_, _| {});
}
