//! The page's instructions to the stage: what it draws, and what it lets the learner do.

use std::rc::Rc;

use faultline_course::{Labels, Verb};
use faultline_scene::Staging;
use faultline_sim::{Timeline, WorldView};
use leptos::html::Div;

use crate::ui::*;

/// A lesson's configuration of the stage. The default allows every fault.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageConfig {
    /// The number of the chapter whose tint the stage has, or 0 for the default.
    pub chapter: u8,
    /// The available faults. `None` allows all of them.
    pub palette: Option<Vec<Verb>>,
    /// Whether nodes, messages and links have their full menus even outside the sandbox.
    pub has_menus: bool,
    /// Whether a tap on a machine inspects it, so that only a long press or a right-click opens its menu.
    pub inspects: bool,
    /// The reason why the run can't be changed at the moment, if it can't.
    pub refusal: Option<&'static str>,
    /// The labels that replace the protocol's own terms.
    pub labels: Labels,
    /// Whether time is paused between the learner's moves.
    pub pauses_time: bool,
    /// Whether an attempt that can still be won is waiting for the learner's next move.
    pub awaits_move: bool,
    /// Whether a playground is in slow motion after a move.
    pub is_slowed: bool,
    /// Whether the space-time diagram is shown below the stage.
    pub show_diagram: bool,
    /// Whether the operation-ordering exercise replaces the stage.
    pub show_ordering: bool,
    /// Whether that exercise displays its solution.
    pub solves_ordering: bool,
}

impl StageConfig {
    /// Returns `true` if the fault is available.
    pub fn allows(&self, verb: Verb) -> bool {
        self.palette.as_ref().is_none_or(|palette| palette.contains(&verb))
    }

    /// Returns this configuration with all faults disabled.
    pub fn read_only(self) -> StageConfig {
        StageConfig { palette: Some(vec![]), has_menus: false, ..self }
    }
}

/// A change to every view before it is displayed.
type ViewFilter = fn(&Timeline, &mut WorldView);

handle! {
    /// The stage's settings, which the page's controller writes.
    StageSetup of SetupState
}

pub struct SetupState {
    config: RwSignal<StageConfig>,
    staging: RwSignal<Staging>,
    view_filter: StoredValue<ViewFilter>,
    chart_slot: NodeRef<Div>,
}

pub fn use_stage_setup() -> StageSetup {
    expect_context()
}

impl StageSetup {
    pub(super) fn new() -> StageSetup {
        StageSetup::from_signals(SetupState {
            config: RwSignal::new(StageConfig::default()),
            staging: RwSignal::new(Staging::default()),
            view_filter: StoredValue::new(|_, _| ()),
            chart_slot: NodeRef::new(),
        })
    }

    pub fn config(self) -> Rc<StageConfig> {
        self.config.read()
    }

    /// Replaces the configuration. If that lifts a refusal, its notice disappears.
    pub fn set_config(self, config: StageConfig) {
        let refusal = self.config.with_untracked(|old| old.refusal);
        if let Some(lifted) = refusal.filter(|_| config.refusal != refusal) {
            dismiss_notice(lifted);
        }
        self.config.set_if_changed(config);
    }

    pub fn update_config(self, update: impl FnOnce(&mut StageConfig)) {
        self.config.update(update);
    }

    /// Returns the casting, the reserved room and the annotations.
    pub fn staging(self) -> Rc<Staging> {
        self.staging.read()
    }

    pub fn set_staging(self, staging: Staging) {
        self.staging.set_if_changed(staging);
    }

    pub fn update_staging(self, update: impl FnOnce(&mut Staging)) {
        self.staging.update(update);
    }

    pub(super) fn view_filter(self) -> ViewFilter {
        self.view_filter.get_value()
    }

    pub fn set_view_filter(self, filter: ViewFilter) {
        self.view_filter.set_value(filter);
    }

    /// Returns the container below the stage for a lesson step's chart.
    pub fn chart_slot(self) -> NodeRef<Div> {
        self.chart_slot
    }
}
