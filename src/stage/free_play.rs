//! Handles for a run that no lesson is in charge of, as on the home page and in the code lab.

use faultline_course::moves::{OpenMove, Spent, only_split};
use faultline_course::{FaultMove, Rules, TimerHandle};
use faultline_model::NodeId;
use faultline_player::player::Input;
use faultline_scene::{Gesture, Handle, Key, Overlay, Target};
use faultline_sim::Timeline;

use crate::session::{
    CurrentRun, Playback, Remark, RunEditor, StageEffects, use_editor, use_playback, use_run,
    use_stage_effects, use_stage_setup,
};
use crate::ui::*;

/// The faults that have handles. The menus have the rest.
const FAULTS: [FaultMove; 4] = [FaultMove::Catch, FaultMove::Timeout, FaultMove::Crash, FaultMove::Split];

/// A copyable handle to the moves on a session's run. There is no goal and no budget.
#[derive(Clone, Copy)]
pub struct FreePlay {
    run: CurrentRun,
    playback: Playback,
    editor: RunEditor,
    effects: StageEffects,
    /// Selects the kinds of timer that the learner may let run out.
    has_ring: fn(&str) -> bool,
    /// The machines that have been tapped to form one side of a partition, while the learner is picking them.
    picked: RwSignal<Option<Vec<NodeId>>>,
}

impl FreePlay {
    /// Gives the session's stage menus. The page must pass on its taps and inputs, and stage [`FreePlay::overlay`].
    pub fn new(has_ring: fn(&str) -> bool) -> FreePlay {
        use_stage_setup().update_config(|config| config.has_menus = true);
        FreePlay {
            run: use_run(),
            playback: use_playback(),
            editor: use_editor(),
            effects: use_stage_effects(),
            has_ring,
            picked: RwSignal::new(None),
        }
    }

    /// Returns the rules and the legal moves at the cursor.
    fn moves(self, timeline: &Timeline) -> (Rules, Vec<OpenMove>) {
        let (world, mut timers) = (timeline.world(), vec![]);
        world.collect_timers(&mut timers);
        let kinds = timers.iter().map(|timer| timer.kind).filter(|kind| (self.has_ring)(kind));
        let rules = Rules {
            timers: kinds.map(|kind| TimerHandle { kind: kind.to_owned(), label: String::new() }).collect(),
            budget: FAULTS.map(|fault| (fault, Rules::UNLIMITED)).to_vec(),
            ..Rules::default()
        };
        let moves = rules.legal_moves(world, &Spent::default());
        (rules, moves)
    }

    /// Returns the handles at the cursor of `timeline`.
    pub fn handles(self, timeline: &Timeline) -> Vec<Handle> {
        let (rules, moves) = self.moves(timeline);
        rules.handles(timeline.world(), &moves)
    }

    /// Returns an overlay with the handles and the picked machines. Reactive.
    pub fn overlay(self) -> Overlay {
        Overlay {
            handles: self.run.with_timeline(|timeline| self.handles(timeline)).unwrap_or_default(),
            tappable: self.picked.get().into_iter().flatten().map(Target::Node).collect(),
            ..Overlay::default()
        }
    }

    /// Makes the move of a tapped target that has exactly one. Returns `false` if its menu should open instead.
    pub fn tap(self, target: Target) -> bool {
        if let (Target::Node(node), Some(mut picked)) = (target, self.picked.get_untracked()) {
            let (was_picked, cast) = (picked.contains(&node), untrack(|| self.run.cast()));
            picked.retain(|other| *other != node);
            picked.extend((!was_picked).then_some(node));
            self.picked.set(Some(picked));
            let name = cast.name(node);
            let text =
                if was_picked { tr!("{name} stays with the rest") } else { tr!("{name} will be cut off") };
            self.remark(Some(target), text);
            return true;
        }
        let mut moves = untrack(|| self.run.with_timeline(|it| self.moves(it).1)).unwrap_or_default();
        moves.retain(|it| it.gesture.is_on(target));
        matches!(moves[..], [only] if self.make(only))
    }

    /// Carries out an input from the stage, and ignores any other.
    pub fn handle(self, input: &Input) {
        match input {
            Input::Use(OpenMove { gesture: Gesture::Split, .. }) => {
                let only = untrack(|| self.run.with_timeline(|it| only_split(&self.moves(it).1))).flatten();
                match (only, self.picked.get_untracked()) {
                    (Some(only), _) => _ = self.make(only),
                    (None, Some(side)) => self.split(&side),
                    (None, None) => {
                        self.picked.set(Some(vec![]));
                        self.remark(None, tr!("Tap the machines on one side, then Split again").to_owned());
                    }
                }
            }
            Input::Use(chosen) => _ = self.make(*chosen),
            Input::Split(side) => self.split(side),
            Input::Explain(_) => {
                self.remark(None, tr!("Tap a message, a bubble or a button").to_owned());
            }
            _ => {}
        }
    }

    fn split(self, side: &[NodeId]) {
        self.picked.set(None);
        let split = |timeline: &Timeline| Rules::default().split(timeline.world().cast(), side);
        if !untrack(|| self.run.with_timeline(split)).is_some_and(|chosen| self.make(chosen)) {
            self.remark(None, tr!("Leave at least one machine on each side").to_owned());
        }
    }

    /// Makes a move, and plays its consequences. Returns `false` if it isn't legal.
    fn make(self, chosen: OpenMove) -> bool {
        let actions = |timeline: &Timeline| {
            let (rules, moves) = self.moves(timeline);
            moves.contains(&chosen).then(|| rules.actions(timeline.world(), chosen))
        };
        let Some(actions) = untrack(|| self.run.with_timeline(actions)).flatten() else { return false };
        self.picked.set(None);
        for action in actions {
            self.editor.act_or_warn(action);
        }
        // Someone who has paused to catch a message may want to catch the next one too.
        if !matches!(chosen.gesture, Gesture::Catch(_)) {
            self.playback.play();
        }
        true
    }

    fn remark(self, target: Option<Target>, text: String) {
        announce(text.clone());
        self.effects.set_remark(Some(Remark { anchor: target.map(Key::from), text }));
    }
}
