//! The parts of the workbench that are open.

use crate::ui::*;

/// The open tabs and panes. They outlive the workbench, so it reopens as it was left.
#[derive(Clone, Copy)]
pub struct Panes {
    /// The pane that a small screen shows.
    pub visible: RwSignal<Pane>,
    pub lower_tab: RwSignal<LowerTab>,
    pub branches_collapsed: RwSignal<bool>,
}

pub fn use_panes() -> Panes {
    expect_context()
}

impl Panes {
    pub fn provide() {
        provide_context(Panes {
            visible: RwSignal::new(Pane::Stage),
            lower_tab: RwSignal::new(LowerTab::Spacetime),
            branches_collapsed: RwSignal::new(false),
        });
    }
}

/// A tab of the lower pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LowerTab {
    /// The space-time diagram.
    Spacetime,
    /// Two branches side by side.
    Compare,
}

impl LowerTab {
    /// All tabs, in display order.
    pub const ALL: [LowerTab; 2] = [LowerTab::Spacetime, LowerTab::Compare];

    /// Returns the tab's untranslated label.
    pub fn name(self) -> &'static str {
        match self {
            LowerTab::Spacetime => msg!("Space-time"),
            LowerTab::Compare => msg!("Compare"),
        }
    }
}

/// A pane. Small screens show one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    /// The lesson, or the sandbox's knobs.
    Lesson,
    Stage,
    /// The space-time diagram.
    Diagram,
    Inspector,
}

impl Pane {
    /// All panes, in tab order.
    pub const ALL: [Pane; 4] = [Pane::Lesson, Pane::Stage, Pane::Diagram, Pane::Inspector];

    /// Returns the name used in the style sheet.
    pub fn css_name(self) -> &'static str {
        match self {
            Pane::Lesson => "lesson",
            Pane::Stage => "stage",
            Pane::Diagram => "diagram",
            Pane::Inspector => "inspector",
        }
    }
}
