//! URL options that control a page's first run.

use faultline_model::Time;
use faultline_sim::Run;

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
