//! Messages to the user: notices above the stage, and announcements for screen readers.
//!
//! A document has one list of notices and one live region, so any code can write to them without a context.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use super::widgets::Icon;
use super::*;

/// The maximum number of notices visible at the same time.
const MAX_NOTICES: usize = 8;
/// The time for which announcements are added to the live region instead of replacing its text.
const BATCH_DURATION: Duration = Duration::from_millis(150);
/// The number of texts that a batch keeps. Skipping to the end of a run can produce hundreds.
const MAX_BATCH_TEXTS: usize = 6;

thread_local! {
    static BATCH: Cell<Option<Batch>> = const { Cell::new(None) };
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

/// Announcements so close together that a screen reader would miss all but the last.
#[derive(Default)]
struct Batch {
    /// The description of the latest event, which the other texts usually comment on.
    event: String,
    texts: Vec<String>,
}

impl Batch {
    fn add(&mut self, text: String) {
        self.texts.retain(|other| *other != text);
        self.texts.push(text);
        if self.texts.len() > MAX_BATCH_TEXTS {
            self.texts.remove(0);
        }
    }

    fn text(&self) -> String {
        let mut all = self.event.clone();
        for text in self.texts.iter().filter(|text| **text != self.event) {
            if !all.is_empty() {
                all.push_str(if all.ends_with(['.', '!', '?']) { " " } else { ". " });
            }
            all.push_str(text);
        }
        all
    }
}

/// Announces `text` to screen readers, after anything else that has just been announced.
pub fn announce(text: impl Into<String>) {
    update_batch(Batch::add, text.into());
}

/// Announces an event of the run. It replaces the previous event, but no other announcement.
pub fn announce_narration(text: String) {
    update_batch(|batch, text| batch.event = text, text);
}

fn update_batch(update: fn(&mut Batch, String), text: String) {
    let mut batch = BATCH.take().unwrap_or_else(|| {
        set_timeout(|| BATCH.set(None), BATCH_DURATION);
        Batch::default()
    });
    update(&mut batch, text);
    let region = ANNOUNCEMENT.with(RwSignal::clone);
    region.set(make_distinct(&region.get_untracked(), batch.text()));
    BATCH.set(Some(batch));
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
    use super::{Batch, make_distinct};

    #[test]
    fn simultaneous_announcements_are_each_spoken_once() {
        let mut batch = Batch { event: "S1 crashes.".to_owned(), texts: vec![] };
        for text in ["S1 crashes.", "No leader: met", "Done.", "Done."] {
            batch.add(text.to_owned());
        }
        assert_eq!(batch.text(), "S1 crashes. No leader: met. Done.");
    }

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
