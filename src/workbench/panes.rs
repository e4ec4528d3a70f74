//! Whether the side panel is open, and on which view.

use crate::session::{Target, use_selection, use_view_mode};
use crate::ui::*;

/// The windows in which the panel covers the stage, and so starts closed. This must match the style sheet.
const PANEL_COVERS_STAGE: &str = "(width < 700px), (width < 1000px) and (height < 900px)";

/// The state of the side panel, which other parts of the page can open.
#[derive(Clone, Copy)]
pub struct Panes {
    /// Whether the side panel is showing.
    pub is_open: RwSignal<bool>,
    /// Whether the window is too small to show the panel beside the stage.
    pub covers_stage: Signal<bool>,
    view: RwSignal<PanelView>,
}

pub fn use_panes() -> Panes {
    expect_context()
}

impl Panes {
    pub fn provide() {
        let panes = Panes {
            is_open: RwSignal::new(true),
            covers_stage: use_media_query(PANEL_COVERS_STAGE),
            view: RwSignal::new(PanelView::Figure(0)),
        };
        provide_context(panes);
        let (selection, mode) = (use_selection(), use_view_mode());
        effect(move |_| {
            let is_on_stage = selection.selected().as_ref().and_then(Target::on_stage).is_some();
            if is_on_stage && untrack(|| mode.shows_details()) {
                panes.open(PanelView::State);
            }
        });
    }

    /// Returns the view that was opened last. A panel that doesn't have it shows its first.
    pub fn view(self) -> PanelView {
        self.view.get()
    }

    /// Shows the side panel with `view`.
    pub fn open(self, view: PanelView) {
        self.view.set_if_changed(view);
        self.is_open.set_if_changed(true);
    }
}

/// A view of the side panel. Related views share a tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelView {
    /// One of the protocol's figures, by index.
    Figure(usize),
    Charts,
    /// The space-time diagram.
    Sequence,
    Events,
    /// The causes and effects of a log's current event.
    Causes,
    /// Two branches side by side.
    Compare,
    State,
    Rules,
    /// The verdict on each property.
    Checks,
    /// The model checker.
    Search,
    Settings,
}

impl PanelView {
    /// Returns `true` if the view is watched together with the stage. On a phone, the others take the stage's room.
    pub fn accompanies_stage(self) -> bool {
        matches!(self, PanelView::Figure(_) | PanelView::Charts | PanelView::State | PanelView::Rules)
    }
}
