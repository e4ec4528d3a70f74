//! A client, which sends each request once, to its own site.

use faultline_model::prelude::*;

use super::{CLIENT_RULES, Ctx, Msg, Op, Timer, TwoSites};

const CLIENT_CONFIG: ClientConfig<TwoSites> = ClientConfig {
    rules: CLIENT_RULES,
    timeout_result: Response::Unknown,
    timer: Timer::Timeout,
    retry_policy: |knobs| (knobs.client_timeout, 1),
};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub pending: PendingRequests<Op>,
    /// The result of the last operation.
    pub last_result: Option<Symbol>,
}

impl Client {
    pub(super) fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let sites: Vec<NodeId> = cx.cast().of_role("site").collect();
        let site = sites[cx.cast().rank(cx.me()) % sites.len()];
        self.last_result = None;
        self.pending.start((id, op), &CLIENT_CONFIG, cx, |request, cx| {
            cx.send(site, Msg::Request(request.id, request.op.clone()))
        });
    }

    pub(super) fn on_reply(&mut self, id: OpId, version: Version, cx: &mut Ctx<'_>) {
        if self.pending.is_pending(id) {
            self.last_result = Some(version.client_result());
        }
        self.pending.on_response(id, version, &CLIENT_CONFIG, cx);
    }

    pub(super) fn on_timeout(&mut self, id: OpId, cx: &mut Ctx<'_>) {
        self.pending.on_timeout(id, &CLIENT_CONFIG, cx, |_, _| {});
    }
}
