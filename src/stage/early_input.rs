//! Remembers a swipe, a tap or a key press that comes before the code for gestures and shortcuts has arrived.

use std::rc::Rc;

use faultline_scene::Scene;
use leptos::ev::{self, KeyboardEvent, MouseEvent, PointerEvent};

use crate::session::use_current_lesson;
use crate::ui::*;

/// An input that is waiting for its code.
pub enum EarlyInput {
    Pointer(Stroke),
    Key(KeyboardEvent),
}

/// The events of one pointer, from its press on.
pub struct Stroke {
    pub press: PointerEvent,
    pub moves: Vec<PointerEvent>,
    pub release: Option<PointerEvent>,
    /// The click that followed, and the scene that it was aimed at.
    pub click: Option<(MouseEvent, Rc<Scene>)>,
}

/// Records only the latest input, because people repeat one that gets no response.
#[derive(Clone, Copy)]
pub struct InputRecorder {
    input: StoredValue<Option<EarlyInput>>,
    is_recording: StoredValue<bool>,
}

impl InputRecorder {
    /// Starts recording key presses, and the strokes that are passed to [`InputRecorder::press`].
    pub fn start() -> InputRecorder {
        let this = InputRecorder { input: StoredValue::new(None), is_recording: StoredValue::new(true) };
        on_window(ev::keydown, move |event| this.replace(EarlyInput::Key(event)));
        on_window(ev::pointermove, move |event| this.extend(event, |it, event| it.moves.push(event)));
        on_window(ev::pointerup, move |event| this.extend(event, |it, event| it.release = Some(event)));
        on_window(ev::pointercancel, move |_| this.discard());
        // After Reset or an answer, say, the input would act on another run than the one that it was aimed at.
        on_window(ev::pointerdown, move |event| {
            if !this.input.with_value(|it| matches!(it, Some(EarlyInput::Pointer(it)) if it.press == event)) {
                this.discard();
            }
        });
        let lesson = use_current_lesson();
        let screen = Memo::new(move |_| lesson.screen());
        effect(move |_| {
            screen.track();
            this.discard();
        });
        this
    }

    /// Starts a new stroke.
    pub fn press(self, press: PointerEvent) {
        self.replace(EarlyInput::Pointer(Stroke { press, moves: vec![], release: None, click: None }));
    }

    /// Ends the stroke with a click on `scene`. Returns `false` if no stroke is being recorded.
    pub fn click(self, click: &MouseEvent, scene: Rc<Scene>) -> bool {
        let is_recorded = self.input.try_update_value(|input| {
            let Some(EarlyInput::Pointer(stroke)) = input else { return false };
            stroke.click = Some((click.clone(), scene));
            true
        });
        is_recorded == Some(true)
    }

    fn replace(self, input: EarlyInput) {
        self.input.set_value(self.is_recording.get_value().then_some(input));
    }

    fn extend(self, event: PointerEvent, add: fn(&mut Stroke, PointerEvent)) {
        self.input.update_value(|input| {
            if let Some(EarlyInput::Pointer(stroke @ Stroke { release: None, .. })) = input
                && stroke.press.pointer_id() == event.pointer_id()
            {
                add(stroke, event);
            }
        });
    }

    /// Forgets the input, for example because it has been handled as a direct hit.
    pub fn discard(self) {
        self.input.set_value(None);
    }

    /// Stops recording and returns the input. A stroke may still be in progress.
    pub fn finish(self) -> Option<EarlyInput> {
        self.is_recording.set_value(false);
        self.input.try_update_value(Option::take).flatten()
    }
}
