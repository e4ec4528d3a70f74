//! The page's first run, which the URL can choose or adjust.

use faultline_catalog as catalog;
use faultline_model::Time;
use faultline_sim::{Run, Scenario};

use super::{Navigator, RunEditor, SessionError, use_editor, use_navigator};
use crate::ui::*;

/// The maximum number of events that a URL can fast-forward through.
const MAX_EVENTS: u32 = 100_000;

/// The URL's options for the first run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StartupOptions {
    /// A complete run, decoded from the URL fragment.
    pub run: Option<Run>,
    /// A seed that overrides the scenario's.
    pub seed: Option<u64>,
    /// The initial cursor position.
    pub position: Option<RunPosition>,
}

/// A position in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunPosition {
    /// After this many events.
    Event(u32),
    /// After all events up to this time.
    Time(Time),
}

/// Holds the URL's options until the page is ready to open its first run.
#[derive(Clone, Copy)]
pub struct Startup {
    options: StoredValue<StartupOptions>,
    editor: RunEditor,
    navigator: Navigator,
}

pub fn use_startup() -> Startup {
    expect_context()
}

impl Startup {
    pub(super) fn new() -> Startup {
        let options = StoredValue::new(StartupOptions::default());
        Startup { options, editor: use_editor(), navigator: use_navigator() }
    }

    pub fn set_options(self, options: StartupOptions) {
        self.options.set_value(options);
    }

    /// Returns `true` if the URL has a run that has yet to be opened.
    pub fn has_linked_run(self) -> bool {
        self.options.with_value(|options| options.run.is_some())
    }

    /// Discards the URL's run and position, but not its seed.
    pub fn ignore_linked_run(self) {
        self.options.update_value(|options| (options.run, options.position) = (None, None));
    }

    /// Fetches the code that [`Startup::load`] needs: `protocol` and the linked run's protocol.
    pub async fn fetch_protocols(self, protocol: &str) -> Result<(), String> {
        let linked = self.options.with_value(|options| Some(options.run.as_ref()?.scenario.protocol.clone()));
        if let Some(linked) = linked.filter(|linked| linked != protocol) {
            // A failure is reported when the run is opened.
            let _ = catalog::fetch(&linked).await;
        }
        catalog::fetch(protocol).await.map_err(|error| error.to_string())
    }

    /// Opens the run in the URL if there is one, and otherwise `scenario` with the URL's seed and position. Later
    /// calls behave like [`RunEditor::load`].
    ///
    /// Returns `true` if the run came from the URL, in which case its setup has already been played.
    pub fn load(self, scenario: Scenario) -> Result<bool, SessionError> {
        let options = self.options.try_update_value(std::mem::take).unwrap_or_default();
        if let Some(run) = options.run {
            let Err(SessionError(reason)) = self.editor.restore(&run) else { return Ok(true) };
            notify(Severity::Warning, tr!("The linked run could not be opened: {reason}."));
        }
        self.editor.load(Scenario { seed: options.seed.unwrap_or(scenario.seed), ..scenario })?;
        match options.position {
            Some(RunPosition::Event(event)) => self.navigator.fast_forward(event.min(MAX_EVENTS), None),
            Some(RunPosition::Time(time)) => self.navigator.fast_forward(MAX_EVENTS, Some(time)),
            None => {}
        }
        Ok(false)
    }
}
