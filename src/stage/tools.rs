//! The sandbox's tools on the page. [`faultline_player::tools`] decides what they do.

mod strip;
mod toolbar;

use faultline_model::NodeId;
use faultline_player::Touch;
pub use faultline_player::tools::ClockUse;
use faultline_player::tools::{Response, Tool, Toolbox};
use faultline_scene::{self as scene, Overlay};
use faultline_sim::Action;

pub use self::strip::ToolStrip;
pub use self::toolbar::{ToolButton, Toolbar};
use super::context::ToolHooks;
use crate::session::{
    CurrentRun, Feature, Playback, RunEditor, Selection, StageEffects, StageSetup, Target, ViewMode,
    use_editor, use_playback, use_restrictions, use_run, use_selection, use_stage_effects, use_stage_setup,
    use_view_mode,
};
use crate::ui::*;

/// A form that takes the place of the tool's instruction.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StripForm {
    Request,
    Command,
}

handle! {
    /// A copyable handle to the learner's choice of tool.
    Tools of ToolsState
}

pub struct ToolsState {
    run: CurrentRun,
    playback: Playback,
    editor: RunEditor,
    selection: Selection,
    mode: ViewMode,
    setup: StageSetup,
    effects: StageEffects,
    pub(super) clocks: StoredValue<ClockUse>,
    /// Whether the URL hides or locks all interventions.
    is_locked: bool,
    /// The tools that can't apply to the run's machines, each with its reason.
    obstacles: Memo<Vec<(Tool, &'static str)>>,
    chosen: RwSignal<Option<Tool>>,
    form: RwSignal<Option<StripForm>>,
    /// The machine whose clock was last set or chosen.
    clock_owner: RwSignal<Option<NodeId>>,
    /// The position at which the run stopped to show a message, until it moves on.
    held_at: StoredValue<Option<u32>>,
}

fn watch_obstacles() -> Memo<Vec<(Tool, &'static str)>> {
    let (run, setup) = (use_run(), use_stage_setup());
    let membership = Memo::new(move |_| (run.scenario(), run.view().nodes.len()));
    Memo::new(move |_| {
        // Most events leave the links as they are.
        membership.read();
        let obstacle =
            |tool: Tool| run.with_timeline(|it| tool.obstacle(it.world(), &setup.staging().casting))?;
        untrack(|| Tool::ALL.into_iter().filter_map(|tool| Some((tool, obstacle(tool)?))).collect())
    })
}

impl Tools {
    /// Gives the tools to the stage, toolbar and strip that are rendered afterward.
    pub fn provide(clocks: ClockUse) -> Tools {
        let tools = Tools::from_signals(ToolsState {
            run: use_run(),
            playback: use_playback(),
            editor: use_editor(),
            selection: use_selection(),
            mode: use_view_mode(),
            setup: use_stage_setup(),
            effects: use_stage_effects(),
            clocks: StoredValue::new(clocks),
            is_locked: use_restrictions().disables(Feature::Faults),
            obstacles: watch_obstacles(),
            chosen: RwSignal::new(None),
            form: RwSignal::new(None),
            clock_owner: RwSignal::new(None),
            held_at: StoredValue::new(None),
        });
        provide_context(tools);
        provide_context(ToolHooks {
            draw: Callback::new(move |overlay| tools.draw(overlay)),
            touch: Callback::new(move |touch| untrack(|| tools.touch(&touch))),
        });
        effect(move |_| {
            let is_aiming = tools.active() == Some(Tool::Drop)
                && tools.with_toolbox(|toolbox| toolbox.droppable().any(|it| !it.held)) == Some(true);
            tools.playback.set_aiming(is_aiming);
        });
        on_cleanup(move || tools.playback.set_aiming(false));
        effect(move |_| tools.release_hold());
        tools
    }

    /// Returns the tool whose button is pressed, if any.
    pub fn chosen(self) -> Option<Tool> {
        self.chosen.get()
    }

    pub fn choose(self, tool: Option<Tool>) {
        self.chosen.set(tool);
        self.form.set(None);
        self.clock_owner.set(None);
    }

    /// Returns the chosen tool, if it can be used.
    fn active(self) -> Option<Tool> {
        self.chosen().filter(|tool| self.obstacle(*tool).is_none())
    }

    /// Returns the reason why `tool` can't be used, if it can't.
    fn obstacle(self, tool: Tool) -> Option<&'static str> {
        let config = self.setup.config();
        if self.is_locked || !config.allows(tool.verb()) {
            return Some(tr!("This fault is turned off on this page."));
        }
        config.refusal.or_else(|| Some(self.obstacles.read().iter().find(|(other, _)| *other == tool)?.1))
    }

    fn with_toolbox<T>(self, read: impl FnOnce(&Toolbox<'_>) -> T) -> Option<T> {
        let (tool, clocks, staging, view) =
            (self.active(), self.clocks.read_value(), self.setup.staging(), self.run.view());
        self.run.with_timeline(|timeline| {
            read(&Toolbox { tool, clocks: &clocks, casting: &staging.casting, timeline, view: &view })
        })
    }

    fn draw(self, mut overlay: Overlay) -> Overlay {
        self.with_toolbox(|toolbox| toolbox.draw(&mut overlay));
        if self.is_locked {
            overlay.handles.clear();
        }
        overlay
    }

    /// Responds to a touch. Returns `false` if it's left to the page.
    fn touch(self, touch: &Touch) -> bool {
        let target = match *touch {
            Touch::Tap(target) => Some(target),
            Touch::Use(chosen) => chosen.gesture.node().map(scene::Target::Node),
            _ => None,
        };
        let obstacle = matches!(touch, Touch::Partition(_)).then(|| self.obstacle(Tool::Partition)).flatten();
        match obstacle.map(Response::Refuse).or_else(|| self.with_toolbox(|toolbox| toolbox.respond(touch))) {
            Some(Response::Act(action)) => self.act(action),
            Some(Response::Refuse(reason)) => self.effects.show_remark(target, reason.to_owned()),
            // Without a panel, a tap opens the target's menu.
            Some(Response::Inspect(Some(_))) if !self.mode.shows_details() => return false,
            Some(Response::Inspect(target)) => self.inspect(target.map(Target::from)),
            Some(Response::Pass) | None => return false,
        }
        true
    }

    fn act(self, action: Action) {
        if let Action::Drift(node, _) | Action::Skew(node, _) = action {
            self.clock_owner.set(Some(node));
        }
        self.editor.act_or_warn(action);
    }

    /// Selects `target`. The run stops for a message, which would otherwise be gone before it could be read.
    fn inspect(self, target: Option<Target>) {
        if matches!(target, Some(Target::Msg(_))) && self.playback.is_playing() {
            self.playback.pause();
            self.held_at.set_value(Some(self.run.cursor()));
        }
        if let Some(Target::Node(node)) = target {
            self.clock_owner.set(Some(node));
        }
        self.selection.select(target);
    }

    /// Resumes a run that stopped to show a message, once the learner has intervened or has let go of the message.
    fn release_hold(self) {
        let (cursor, is_selected) = (self.run.cursor(), self.selection.selected().is_some());
        let Some(held_at) = self.held_at.get_value().filter(|it| *it != cursor || !is_selected) else {
            return;
        };
        self.held_at.set_value(None);
        let has_acted =
            cursor > held_at && self.run.with_timeline(|it| it.action_at(cursor).is_some()) == Some(true);
        if has_acted || cursor == held_at {
            self.playback.play();
        }
    }
}
