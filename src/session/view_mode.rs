//! The learner's choice of how to look at the run.

use faultline_scene::Arrangement;

use super::Publisher;
use crate::ui::*;

handle! {
    /// The switches that change the look of the whole page, but never the run.
    ViewMode of ViewModeState
}

pub struct ViewModeState {
    publisher: Publisher,
    is_presenting: RwSignal<bool>,
    arrangement: RwSignal<Option<Arrangement>>,
}

pub fn use_view_mode() -> ViewMode {
    expect_context()
}

impl ViewMode {
    pub(super) fn new(publisher: Publisher) -> ViewMode {
        let (is_presenting, arrangement) = (RwSignal::new(false), RwSignal::new(None));
        ViewMode::from_signals(ViewModeState { publisher, is_presenting, arrangement })
    }

    /// Returns `true` if the sandbox's view is on, as it always is on a sandbox's own page.
    pub fn shows_details(self) -> bool {
        self.publisher.shows_details.get()
    }

    pub fn set_details(self, is_open: bool) {
        self.publisher.shows_details.set_if_changed(is_open);
    }

    pub fn is_presenting(self) -> bool {
        self.is_presenting.get()
    }

    pub fn set_presenting(self, is_presenting: bool) {
        self.is_presenting.set(is_presenting);
    }

    /// Returns the arrangement of nodes that overrides the page's own in the sandbox, if any.
    pub fn arrangement(self) -> Option<Arrangement> {
        self.arrangement.get()
    }

    pub fn set_arrangement(self, arrangement: Option<Arrangement>) {
        self.arrangement.set(arrangement);
    }
}
