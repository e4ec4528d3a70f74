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

    /// Returns `true` if the workbench is open. Otherwise, the stage has the lesson's labels and handles.
    pub fn shows_details(self) -> bool {
        !self.publisher.is_simplified.get()
    }

    pub fn set_details(self, is_open: bool) {
        if untrack(|| self.shows_details()) != is_open {
            self.publisher.is_simplified.set(!is_open);
            self.publisher.publish();
        }
    }

    pub fn is_presenting(self) -> bool {
        self.is_presenting.get()
    }

    pub fn set_presenting(self, is_presenting: bool) {
        self.is_presenting.set(is_presenting);
    }

    /// Returns the arrangement of nodes that overrides the page's own in the workbench, if any.
    pub fn arrangement(self) -> Option<Arrangement> {
        self.arrangement.get()
    }

    pub fn set_arrangement(self, arrangement: Option<Arrangement>) {
        self.arrangement.set(arrangement);
    }
}
