//! The gateway, which assembles a page by calling the services.

use faultline_model::prelude::*;

use super::{
    BATCH, CALL_USER_SERVICE, Ctx, DUPLICATE, FAIL, Field, LATE_REPLY, LOOK_UP, LOOP, Msg, PAGE_TIMEOUT, Ret,
    SEND_PAGE, TIME_OUT, Timer, UNEXPECTED,
};

/// A page that the gateway is building.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingPage {
    pub page: OpId,
    pub browser: NodeId,
    /// The `number` of the call that is awaiting a reply.
    pub call: u64,
    pub field: Option<Field>,
}

/// The web server that assembles pages. Its state is volatile.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Gateway {
    /// The cached address of the photo service.
    pub photo_service: NodeId,
    pub pages: Vec<PendingPage>,
}

impl Gateway {
    pub(super) fn boot(cx: &mut Ctx<'_>) -> Gateway {
        if cx.params().address_lifetime > Duration::ZERO && cx.params().extra_nodes {
            cx.set_timer(Timer::Lookup, cx.params().address_lifetime);
        }
        Gateway { photo_service: cx.cast().node_with_role("photo service"), pages: vec![] }
    }

    /// Queries the service registry and schedules the next lookup.
    pub(super) fn look_up(cx: &mut Ctx<'_>) {
        cx.because(LOOK_UP);
        cx.send(cx.cast().node_with_role("database"), Msg::Lookup);
        cx.set_timer(Timer::Lookup, cx.params().address_lifetime);
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Get { page, .. } if self.pages.iter().any(|pending| pending.page == page) => {
                cx.because(DUPLICATE);
            }
            Msg::Get { page, .. } => {
                cx.because(CALL_USER_SERVICE);
                self.pages.push(PendingPage { page, browser: from, call: 0, field: None });
                cx.send(cx.cast().node_with_role("user service"), Msg::Call { page, number: 0 });
                if cx.params().administrators > 1 {
                    cx.set_timer(Timer::Deadline(page), PAGE_TIMEOUT);
                }
            }
            Msg::Reply { page, number, field, .. } | Msg::BatchReply { page, number, field, .. } => {
                self.on_reply(page, number, field, cx);
            }
            Msg::Gone(page) => {
                cx.because(FAIL);
                self.finish(page, Err(Ret::Gone), 0, cx);
            }
            Msg::Address(address) => {
                cx.because(LOOK_UP);
                self.photo_service = address;
            }
            _ => cx.because(UNEXPECTED),
        }
    }

    fn on_reply(&mut self, page: OpId, number: u64, field: Field, cx: &mut Ctx<'_>) {
        let (photos, batching) = (cx.params().photos, cx.params().batching);
        let photo_service = self.photo_service;
        let awaits_reply = |pending: &&mut PendingPage| pending.page == page && pending.call == number;
        let Some(pending) = self.pages.iter_mut().find(awaits_reply) else {
            return cx.because(LATE_REPLY);
        };
        let likes = *pending.field.get_or_insert(field);
        if number == photos {
            cx.because(SEND_PAGE);
            let bytes = photos.saturating_mul(cx.params().photo_size);
            return self.finish(page, Ok(likes), u32::try_from(bytes).unwrap_or(u32::MAX), cx);
        }
        if batching {
            cx.because(BATCH);
            pending.call = photos;
            cx.send(photo_service, Msg::BatchCall { page, number: photos });
        } else {
            cx.because(LOOP);
            pending.call = number + 1;
            cx.send(photo_service, Msg::Call { page, number: pending.call });
        }
    }

    /// Sends the page or an error to the browser.
    fn finish(&mut self, page: OpId, outcome: Result<Field, Ret>, bytes: u32, cx: &mut Ctx<'_>) {
        let Some(index) = self.pages.iter().position(|pending| pending.page == page) else {
            return cx.because(LATE_REPLY);
        };
        let pending = self.pages.remove(index);
        cx.cancel_timer(Timer::Deadline(page));
        cx.send(pending.browser, Msg::Page { page, outcome, bytes });
    }

    pub(super) fn on_deadline(&mut self, page: OpId, cx: &mut Ctx<'_>) {
        cx.because(TIME_OUT);
        self.finish(page, Err(Ret::TimedOut), 0, cx);
    }
}
