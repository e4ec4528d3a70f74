//! Cooperation with a slide deck that contains the embed.
//!
//! Once the user clicks into an iframe, its host no longer receives any keys. The embed therefore passes on the
//! keys that it has no use for, both as a `key` event and in the format of reveal.js's `postMessage` API
//! (<https://revealjs.com/postmessage/>), so that a reveal.js deck needs no script of its own.

use leptos::ev::{KeyboardEvent, keydown, message, pointerdown};
use serde::Serialize;

use crate::api;
use crate::session::{
    CurrentRun, Playback, StepDirection, use_navigator, use_playback, use_run, use_view_mode,
};
use crate::shell::keys;
use crate::ui::*;

/// The value of a `key` event. Its fields are those of the browser's `KeyboardEvent`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Key {
    key: String,
    code: String,
    key_code: u32,
    shift_key: bool,
}

/// Passes on unused keys, and pauses when the slide is left. Call after [`keys::listen`], so that the shortcuts
/// come first. `is_stage_only` says whether the embed shows a step without its text.
pub fn listen(is_stage_only: bool) {
    let (run, navigator) = (use_run(), use_navigator());
    let (playback, mode) = (use_playback(), use_view_mode());
    let Some((parent, body)) = window().parent().ok().flatten().zip(document().body()) else { return };
    if parent == window() {
        return;
    }
    let (parent, is_away) = (StoredValue::new(parent), StoredValue::new(false));
    on_window(message, move |event: web_sys::MessageEvent| match event.data().as_string().as_deref() {
        Some("slide:start") => is_away.set_value(false),
        Some("slide:stop") => {
            is_away.set_value(true);
            playback.pause();
            if document().has_focus() == Ok(true) {
                // If the browser refuses, the embed keeps the focus and passes on every key.
                let _ = parent.read_value().focus();
            }
        }
        _ => {}
    });
    on_window(pointerdown, move |_| is_away.set_value(false));
    // A deck has a use for these shortcuts while they have nothing to do here.
    let is_idle_shortcut = move |event: &KeyboardEvent| {
        let steps_through_run = is_stage_only && !event.shift_key();
        match event.key().as_str() {
            "ArrowLeft" => steps_through_run && run.cursor() <= run.start_cursor(),
            "ArrowRight" => steps_through_run && navigator.is_at_end(),
            // Remotes send B to blank the screen. In a presentation, it may also be a vote.
            "b" | "B" => !mode.is_presenting() && run.branches().len() < 2,
            _ => false,
        }
    };
    on_element(&body, keydown, move |event: KeyboardEvent| {
        if keys::is_available(&event) && (is_away.get_value() || is_idle_shortcut(&event)) {
            event.stop_propagation();
            pass_on(&parent.read_value(), &event);
        }
    });
    on_window(keydown, move |event: KeyboardEvent| {
        if keys::is_available(&event) {
            pass_on(&parent.read_value(), &event);
        }
    });
}

fn pass_on(parent: &web_sys::Window, event: &KeyboardEvent) {
    let key = Key {
        key: event.key(),
        code: event.code(),
        key_code: event.key_code(),
        shift_key: event.shift_key(),
    };
    if matches!(key.key.as_str(), "Tab" | "Shift" | "Control" | "Alt" | "Meta") {
        return;
    }
    // reveal.js takes only a key code, and would mistake a shifted key for the plain one.
    if !key.shift_key {
        let call = format!(r#"{{"method":"triggerKey","args":[{}]}}"#, key.key_code);
        let _ = parent.post_message(&call.into(), "*");
    }
    if let Ok(value) = serde_wasm_bindgen::to_value(&key) {
        api::emit("key", &value);
    }
}

/// Handles Page Down and Page Up for a run without a known end. Page Down plays it if it hasn't started, and Page
/// Up rewinds it if it has. Returns `false` if there was nothing to do.
pub fn turn_open_run(run: CurrentRun, playback: Playback, direction: StepDirection) -> bool {
    let start = run.start_cursor();
    match (direction, playback.is_playing() || run.cursor() > start) {
        (StepDirection::Next, false) if run.snapshot().next_due.is_some() => playback.play(),
        (StepDirection::Previous, true) => playback.pause_at(start),
        _ => return false,
    }
    true
}
