//! The eavesdropper, which gets a copy of each of the browser's requests.

use super::{Ctx, INTERCEPT_ENCRYPTED, INTERCEPT_PLAINTEXT, Msg, UNEXPECTED};

pub(super) fn on_message(token: &mut Option<u32>, msg: &Msg, cx: &mut Ctx<'_>) {
    match msg {
        Msg::Intercepted(Some(plaintext)) => {
            cx.because(INTERCEPT_PLAINTEXT);
            *token = Some(*plaintext);
        }
        Msg::Intercepted(None) => cx.because(INTERCEPT_ENCRYPTED),
        _ => cx.because(UNEXPECTED),
    }
}
