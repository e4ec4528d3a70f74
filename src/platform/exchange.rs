//! Import and export of runs and images: files, links, scripts and video.
//!
//! [`Exchange`] holds the state, [`Share`] is the sheet with the controls, and [`ExchangeStatusBar`] shows
//! progress and results under the header. Opening a run replaces the current one, which is kept so that the
//! user can go back to it.

mod chart;
mod embedded;
mod events;
mod formats;
mod fragment;
mod handoff;
mod handout;
mod image;
mod incoming;
mod json;
mod open;
mod replay;
mod run_file;
mod save;
mod share;
mod status;
mod video;

use std::rc::Rc;

pub use chart::ChartToolbar;
use faultline_player::runner::Screen;
use faultline_sim::Timeline;
pub use formats::{ExportFormat, export_text};
pub use handout::{FORMATS as HANDOUT_FORMATS, HandoutControls};
pub use json::run_from_json;
pub use save::{download, file_name, text_blob};
pub use share::Share;
pub use status::{ExchangeStatusBar, on_drop_or_paste};

use crate::platform::page_url::PageKind;
use crate::session::{
    CurrentLesson, CurrentRun, Playback, RunEditor, Startup, use_current_lesson, use_editor, use_playback,
    use_startup,
};
use crate::ui::*;

/// The contents of the status bar.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum ExchangeStatus {
    #[default]
    Idle,
    /// A job in progress: its label, the units of work done, and the total.
    Busy(String, u32, u32),
    /// The result of a job.
    Message {
        /// Whether to style the message as a warning.
        warning: bool,
        /// The message text.
        text: String,
        /// Whether to offer a button that returns to the previous run.
        can_go_back: bool,
    },
}

/// A video recording in progress.
#[derive(Clone, Debug, PartialEq)]
pub struct Recording {
    /// The view being recorded.
    pub target: image::CaptureTarget,
    /// The duration so far.
    pub seconds: u32,
    /// The size so far.
    pub kilobytes: u32,
}

/// The user's latest command to the recorder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecordingRequest {
    Continue,
    Stop,
    Cancel,
}

/// A callback that runs after the current run has been replaced.
type OnRunReplaced = Rc<dyn Fn()>;

/// The handles for exporting and replacing a page's run.
#[derive(Clone, Copy)]
struct Host {
    run: CurrentRun,
    playback: Playback,
    editor: RunEditor,
    startup: Startup,
    lesson: CurrentLesson,
}

/// A handle to the page's import and export state.
#[derive(Clone, Copy)]
pub struct Exchange {
    /// The page's run. Without one, opened runs are handed off to another page.
    host: Option<Host>,
    page: StoredValue<PageKind>,
    /// The contents of the status bar.
    pub status: RwSignal<ExchangeStatus>,
    /// The recording in progress, if any.
    pub recording: RwSignal<Option<Recording>>,
    /// Whether a file or text is being dragged over the page.
    pub dragging: RwSignal<bool>,
    recording_request: StoredValue<RecordingRequest>,
    /// The ID of the current job. A job with any other ID has been canceled.
    job: StoredValue<u32>,
    /// The run that the current one replaced.
    previous: StoredValue<Option<Timeline>>,
    /// The lesson screens that the current and the previous run belong to, if known.
    screens: StoredValue<(Option<Screen>, Option<Screen>)>,
    on_run_replaced: StoredValue<Option<OnRunReplaced>>,
    /// The run from the page that handed off to this one, as JSON.
    previous_page_run: StoredValue<Option<String>>,
    /// The number of times the run has been replaced.
    replacement_count: RwSignal<u32>,
}

/// Returns the page's [`Exchange`].
///
/// # Panics
///
/// Panics if [`Exchange::provide`] hasn't been called.
pub fn use_exchange() -> Exchange {
    expect_context::<Exchange>()
}

impl Exchange {
    /// Creates the page's exchange and provides it as context. The page's session, if it has one, must come
    /// first.
    pub fn provide(page: &PageKind) -> Exchange {
        let exchange = Exchange {
            host: use_context().map(|run| Host {
                run,
                playback: use_playback(),
                editor: use_editor(),
                startup: use_startup(),
                lesson: use_current_lesson(),
            }),
            page: StoredValue::new(page.clone()),
            status: RwSignal::new(ExchangeStatus::Idle),
            recording: RwSignal::new(None),
            dragging: RwSignal::new(false),
            recording_request: StoredValue::new(RecordingRequest::Continue),
            job: StoredValue::new(0),
            previous: StoredValue::new(None),
            screens: StoredValue::new((None, None)),
            on_run_replaced: StoredValue::new(None),
            previous_page_run: StoredValue::new(None),
            replacement_count: RwSignal::new(0),
        };
        provide_context(exchange);
        fragment::watch(exchange);
        exchange
    }

    /// Registers a callback for whenever the run is replaced, then opens any run handed off by another page.
    /// Call this once the page has loaded its own run.
    pub fn ready(self, on_run_replaced: impl Fn() + 'static) {
        self.on_run_replaced.set_value(Some(Rc::new(on_run_replaced)));
        handoff::receive(self);
    }

    /// Uses another callback until the current owner is cleaned up. No previous run is carried into or out of that time.
    pub fn divert(self, on_run_replaced: impl Fn() + 'static) {
        let own = StoredValue::new(self.on_run_replaced.get_value());
        let switch_to = move |callback| {
            self.start_job();
            self.previous.set_value(None);
            self.status.set(ExchangeStatus::Idle);
            self.on_run_replaced.set_value(callback);
        };
        switch_to(Some(Rc::new(on_run_replaced)));
        on_cleanup(move || switch_to(own.get_value()));
    }

    /// Returns the lesson screen that the most recently opened run belongs to, if known.
    pub fn opened_screen(self) -> Option<Screen> {
        self.screens.get_value().0
    }

    /// Shows a message in the status bar and announces it to screen readers.
    fn show_message(self, warning: bool, text: String, can_go_back: bool) {
        announce(text.clone());
        self.status.set(ExchangeStatus::Message { warning, text, can_go_back });
    }

    /// Shows a warning in the status bar.
    pub fn warn(self, text: impl Into<String>) {
        self.show_message(true, text.into(), self.can_go_back());
    }

    /// Cancels the current job and returns the ID for a new one.
    fn start_job(self) -> u32 {
        self.job.update_value(|job| *job += 1);
        self.job.get_value()
    }

    /// Returns `true` if `job` has been canceled or superseded.
    fn is_canceled(self, job: u32) -> bool {
        self.job.try_get_value() != Some(job)
    }

    /// Cancels the current job.
    pub fn cancel(self) {
        self.start_job();
        self.show_message(false, tr!("Canceled. Nothing was changed.").to_owned(), self.can_go_back());
    }

    /// Downloads the code for opening a run of `protocol`, which may belong to any step of the page's lesson.
    async fn fetch_code(self, protocol: &str) -> Result<(), String> {
        if let Some(host) = self.host {
            host.lesson.fetch_code().await?;
        }
        faultline_catalog::fetch(protocol).await.map_err(|error| error.to_string())
    }

    /// Replaces the current run, keeping it as the previous one.
    fn replace_run(self, timeline: Timeline, screen: Option<Screen>) {
        let Some(host) = self.host else { return };
        self.screens.set_value((screen, untrack(|| host.lesson.screen())));
        self.previous.set_value(host.editor.open(timeline));
        if let Some(callback) = self.on_run_replaced.get_value() {
            callback();
        }
        self.replacement_count.update(|count| *count += 1);
    }

    /// Swaps the current run with the previous one.
    pub fn go_back(self) {
        if let Some(timeline) = self.previous.try_update_value(Option::take).flatten() {
            self.replace_run(timeline, self.screens.get_value().1);
            self.show_message(false, tr!("Returned to the previous run.").to_owned(), true);
        } else {
            handoff::go_back(self);
        }
    }
}

/// Yields to the event loop so that the browser can paint and handle input.
pub async fn yield_to_browser() {
    gloo_timers::future::TimeoutFuture::new(0).await;
}
