//! Messages to the user: notices above the stage, and announcements for screen readers.
//!
//! A document has one list of notices and one live region, so any code can write to them without a context.

use std::rc::Rc;

use super::widgets::Icon;
use super::*;

/// The maximum number of notices visible at the same time.
const MAX_NOTICES: usize = 8;

thread_local! {
    static ANNOUNCEMENT: RwSignal<String> = RwSignal::global(String::new());
    /// The visible notices, oldest first. Their texts are distinct.
    static NOTICES: RwSignal<Vec<Notice>> = RwSignal::global(vec![]);
}

/// The severity of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Info,
    /// A requested operation failed.
    Warning,
}

#[derive(Clone)]
struct Notice {
    id: u32,
    severity: Severity,
    text: String,
    retry: Option<Rc<dyn Fn()>>,
}

/// Announces `text` to screen readers.
pub fn announce(text: impl Into<String>) {
    ANNOUNCEMENT.with(RwSignal::clone).set(make_distinct(&last_announcement(), text.into()));
}

/// Returns the text of the live region. Not reactive.
pub fn last_announcement() -> String {
    ANNOUNCEMENT.with(RwSignal::clone).get_untracked()
}

/// Shows and announces a notice. It replaces any with the same text, or the oldest if the list is full.
pub fn notify(severity: Severity, text: impl Into<String>) {
    show(severity, text.into(), None);
}

/// Shows and announces a warning with a button that calls `retry`.
pub fn offer_retry(text: &str, retry: impl Fn() + 'static) {
    show(Severity::Warning, text.to_owned(), Some(Rc::new(retry)));
}

fn show(severity: Severity, text: String, retry: Option<Rc<dyn Fn()>>) {
    announce(text.clone());
    notices().update(|notices| {
        let id = notices.last().map_or(1, |last| last.id + 1);
        notices.retain(|notice| notice.text != text);
        notices.push(Notice { id, severity, text, retry });
        if notices.len() > MAX_NOTICES {
            notices.remove(0);
        }
    });
}

pub fn dismiss_notice(text: &str) {
    notices().update(|notices| notices.retain(|notice| notice.text != text));
}

pub fn clear_notices() {
    notices().set(vec![]);
}

fn notices() -> RwSignal<Vec<Notice>> {
    NOTICES.with(RwSignal::clone)
}

/// The list of notices.
#[component]
pub fn Notices() -> impl IntoView {
    let render = |Notice { severity, text, retry, .. }| {
        let retry = retry
            .map(|retry| view! { <button class="btn" on:click=move |_| retry()>{tr!("Try again")}</button> });
        let message = view! { <p>{text.clone()}</p> };
        let dismiss = move |_| dismiss_notice(&text);
        view! {
            <div class="notice" class:warning=severity == Severity::Warning>
                {message}
                {retry}
                <button class="btn square quiet" aria-label=tr!("Dismiss this message") on:click=dismiss>
                    {Icon::Close.view()}
                </button>
            </div>
        }
    };
    view! { <div class="notices"><For each=|| notices().get() key=|notice| notice.id children=render/></div> }
}

/// The page's ARIA live region.
#[component]
pub fn LiveRegion() -> impl IntoView {
    let text = ANNOUNCEMENT.with(RwSignal::clone);
    view! { <div class="sr" aria-live="polite" aria-atomic="true">{move || text.get()}</div> }
}

/// Appends a no-break space if `text` equals `previous`, because screen readers only announce changes to a
/// live region.
fn make_distinct(previous: &str, text: String) -> String {
    if previous == text { text + "\u{a0}" } else { text }
}

#[cfg(test)]
mod tests {
    use super::make_distinct;

    #[test]
    fn repeated_announcement_changes_live_region() {
        let mut previous = String::new();
        for _ in 0..3 {
            let current = make_distinct(&previous, "Right.".to_owned());
            assert_ne!(current, previous, "screen readers only announce changes");
            assert_eq!(current.trim(), "Right.");
            previous = current;
        }
    }
}
