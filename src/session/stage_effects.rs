//! Short-lived feedback on the stage, which isn't part of the run.

use std::rc::Rc;

use faultline_scene::{Drag, Key};

use crate::ui::*;

/// A passing note on the stage, which answers a tap.
pub struct Remark {
    /// The item that the note points at, if any.
    pub anchor: Option<Key>,
    pub text: String,
}

handle! {
    /// The remark and the preview of a drag.
    StageEffects of EffectsState
}

pub struct EffectsState {
    remark: RwSignal<Option<Rc<Remark>>>,
    drag: RwSignal<Option<Drag>>,
}

pub fn use_stage_effects() -> StageEffects {
    expect_context()
}

impl StageEffects {
    pub(super) fn new() -> StageEffects {
        StageEffects::from_signals(EffectsState { remark: RwSignal::new(None), drag: RwSignal::new(None) })
    }

    pub fn remark(self) -> Option<Rc<Remark>> {
        self.remark.get()
    }

    pub fn set_remark(self, remark: Option<Remark>) {
        self.remark.set(remark.map(Rc::new));
    }

    /// Shows a remark, at a target if there is one, and speaks it.
    pub fn show_remark(self, target: Option<faultline_scene::Target>, text: String) {
        announce(text.clone());
        self.set_remark(Some(Remark { anchor: target.map(Into::into), text }));
    }

    /// Removes `remark` unless it has been replaced, even by one with the same text.
    pub fn expire_remark(self, remark: &Rc<Remark>) {
        self.remark.maybe_update(|current| current.take_if(|it| Rc::ptr_eq(it, remark)).is_some());
    }

    /// Returns the member of a ring that the learner has picked up.
    pub fn drag(self) -> Option<Drag> {
        self.drag.get()
    }

    pub fn set_drag(self, drag: Option<Drag>) {
        self.drag.set_if_changed(drag);
    }
}
