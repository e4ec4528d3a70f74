//! The QR code that takes the audience to what's on the screen.

use std::fmt::Write;

use qrcodegen::QrCodeEcc;

use crate::platform::language;
use crate::platform::page_url::page_link;
use crate::session::CurrentLesson;
use crate::ui::*;

/// The width of the empty margin that ISO/IEC 18004 requires around a code, in modules.
const QUIET_ZONE: i32 = 4;

/// Returns the URL of the current step or sandbox on the ordinary page, in the presenter's language. Reactive.
pub fn audience_link(lesson: CurrentLesson) -> String {
    let link = page_link(lesson).replacen("/embed/free/", "/sandbox/", 1).replacen("/embed/", "/lesson/", 1);
    let separator = if link.contains('?') { '&' } else { '?' };
    match language::active() {
        Some(language) => format!("{link}{separator}lang={language}"),
        None => link,
    }
}

/// A QR code for `link`. It's empty if the link is too long to encode.
#[component]
pub fn QrCode(link: Memo<String>) -> impl IntoView {
    move || {
        let link = link.get();
        // A projected code doesn't get smudged, and less redundancy means larger modules.
        let code = qrcodegen::QrCode::encode_text(&link, QrCodeEcc::Low).ok()?;
        let (mut path, side) = (String::new(), code.size() + 2 * QUIET_ZONE);
        for y in 0..code.size() {
            for x in (0..code.size()).filter(|&x| code.get_module(x, y)) {
                let _ = write!(path, "M{} {}h1v1h-1z", x + QUIET_ZONE, y + QUIET_ZONE);
            }
        }
        Some(view! {
            <svg class="qr" viewBox=format!("0 0 {side} {side}") role="img" aria-label=tr!("QR code for {link}")>
                <path d=path/>
            </svg>
        })
    }
}
