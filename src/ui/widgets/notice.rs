//! Notices and screen reader announcements.

use super::Icon;
use crate::session::{Severity, use_session};
use crate::ui::*;

/// The list of notices above the stage.
#[component]
pub fn Notices() -> impl IntoView {
    let session = use_session();
    view! {
        <div class="notices">
            <For each=move || session.notices.get() key=|notice| notice.id let(notice)>
                <div class="notice" class:warning=notice.severity == Severity::Warning>
                    <p>{notice.text}</p>
                    <button
                        class="btn square quiet"
                        aria-label=tr!("Dismiss this message")
                        on:click=move |_| session.dismiss(notice.id)
                    >
                        {Icon::Close.view()}
                    </button>
                </div>
            </For>
        </div>
    }
}

/// The page's ARIA live region, which announces events and status messages.
#[component]
pub fn LiveRegion() -> impl IntoView {
    let session = use_session();
    view! { <div class="sr" aria-live="polite" aria-atomic="true">{move || session.announcement.get()}</div> }
}
