//! Input for the page's logic: a lesson player, the code lab or the home page's demo.

use std::rc::Rc;

use faultline_player::Input;
use faultline_scene::Target;

use crate::ui::*;

/// The controller's decision after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flow {
    /// Run the next event, if it's due.
    Continue,
    /// Run no more events in this frame.
    Stop,
}

/// A direction to move through a lesson's steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepDirection {
    Next,
    Previous,
}

/// The receiver of the learner's input and the run's events. It ignores them until the page attaches its
/// handlers.
#[derive(Clone, Copy)]
pub struct Controller {
    pub(super) handlers: StoredValue<Option<Handlers>>,
}

#[derive(Clone)]
pub(super) struct Handlers {
    on_input: Rc<dyn Fn(Input) -> Flow>,
    on_tap: Rc<dyn Fn(Target) -> bool>,
}

pub fn use_controller() -> Controller {
    expect_context()
}

impl Controller {
    pub(super) fn new() -> Controller {
        Controller { handlers: StoredValue::new(None) }
    }

    /// Replaces the handlers for [`Controller::send`] and [`Controller::tap`].
    pub fn attach(
        self,
        on_input: impl Fn(Input) -> Flow + 'static,
        on_tap: impl Fn(Target) -> bool + 'static,
    ) {
        self.handlers.set_value(Some(Handlers { on_input: Rc::new(on_input), on_tap: Rc::new(on_tap) }));
    }

    /// Passes on an input. Returns `None` if nothing is attached.
    pub fn send(self, input: impl Into<Input>) -> Option<Flow> {
        self.handlers.get_value().map(|handlers| (handlers.on_input)(input.into()))
    }

    /// Passes on a tap on the stage. Returns `true` if it was handled, in which case no menu should open.
    pub fn tap(self, target: Target) -> bool {
        self.handlers.get_value().is_some_and(|handlers| (handlers.on_tap)(target))
    }
}
