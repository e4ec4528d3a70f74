//! The browser, which requests pages and decodes them.

use faultline_model::prelude::*;

use super::{Ctx, DECODE, LATE_REPLY, Msg, REJECT_CORRUPT, Ret, SHOW_ERROR, TOKEN, UNEXPECTED, WAIT};

/// Requests a page on behalf of the browser.
pub(super) fn load_page(pending: &mut Vec<OpId>, page: OpId, cx: &mut Ctx<'_>) {
    cx.because(WAIT);
    pending.push(page);
    cx.send(cx.cast().node_with_role("gateway"), Msg::Get { page, token: TOKEN });
    if cx.params().eavesdropper && cx.params().extra_nodes {
        let token = (!cx.params().encryption).then_some(TOKEN);
        cx.send(cx.cast().node_with_role("eavesdropper"), Msg::Intercepted(token));
    }
}

/// Handles the gateway's response at the browser.
pub(super) fn on_page(pending: &mut Vec<OpId>, msg: Msg, cx: &mut Ctx<'_>) {
    let Msg::Page { page, outcome, .. } = msg else {
        return cx.because(UNEXPECTED);
    };
    let Some(index) = pending.iter().position(|other| *other == page) else {
        return cx.because(LATE_REPLY);
    };
    pending.remove(index);
    let ret = match outcome {
        Err(error) => {
            cx.because(SHOW_ERROR);
            error
        }
        Ok(field) if cx.params().checksum && !field.is_valid() => {
            cx.because(REJECT_CORRUPT);
            Ret::Corrupt
        }
        Ok(field) => {
            cx.because(DECODE);
            Ret::Likes(field.decode())
        }
    };
    cx.reply(page, ret);
}
