//! Remembers a swipe that is made before the code for gestures has arrived.

use leptos::ev::{self, PointerEvent};

use crate::session::use_current_lesson;
use crate::ui::*;

/// The events of one pointer, from its press on.
pub struct Swipe {
    pub press: PointerEvent,
    pub moves: Vec<PointerEvent>,
    pub release: Option<PointerEvent>,
}

/// Records only the latest swipe, because people repeat one that gets no response.
#[derive(Clone, Copy)]
pub struct SwipeRecorder {
    swipe: StoredValue<Option<Swipe>>,
    is_recording: StoredValue<bool>,
}

impl SwipeRecorder {
    pub fn new() -> SwipeRecorder {
        let this = SwipeRecorder { swipe: StoredValue::new(None), is_recording: StoredValue::new(true) };
        on_window(ev::pointermove, move |event| this.record(event, |swipe, event| swipe.moves.push(event)));
        on_window(ev::pointerup, move |event| this.record(event, |swipe, event| swipe.release = Some(event)));
        on_window(ev::pointercancel, move |_| this.discard());
        // After Reset or an answer, say, the swipe would cut another run than the one that it was aimed at.
        on_window(ev::keydown, move |_| this.discard());
        on_window(ev::pointerdown, move |event| {
            this.swipe.update_value(|swipe| _ = swipe.take_if(|it| it.press != event))
        });
        let lesson = use_current_lesson();
        let screen = Memo::new(move |_| lesson.screen());
        effect(move |_| {
            screen.track();
            this.discard();
        });
        this
    }

    /// Starts a new swipe.
    pub fn press(self, press: PointerEvent) {
        self.swipe.set_value(self.is_recording.get_value().then_some(Swipe {
            press,
            moves: vec![],
            release: None,
        }));
    }

    fn record(self, event: PointerEvent, add: fn(&mut Swipe, PointerEvent)) {
        self.swipe.update_value(|swipe| {
            if let Some(swipe @ Swipe { release: None, .. }) = swipe
                && swipe.press.pointer_id() == event.pointer_id()
            {
                add(swipe, event);
            }
        });
    }

    /// Forgets the swipe, for example because it has been handled as a tap.
    pub fn discard(self) {
        self.swipe.set_value(None);
    }

    /// Stops recording and returns the swipe, which may still be in progress.
    pub fn finish(self) -> Option<Swipe> {
        self.is_recording.set_value(false);
        self.swipe.try_update_value(Option::take).flatten()
    }
}
