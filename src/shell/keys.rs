//! Keyboard shortcuts. They are disabled while the user is typing, and never override keys that the
//! focused control handles.

use faultline_player::Navigation;
use leptos::ev::{KeyboardEvent, keydown};
use wasm_bindgen::JsCast;

use super::{Details, use_details};
use crate::session::{
    Controller, CurrentRun, Navigator, Playback, RunEditor, Selection, StageSetup, StepDirection, Target,
    use_controller, use_editor, use_navigator, use_playback, use_run, use_selection, use_stage_setup,
};
use crate::stage::faults::{keep_focus_on_stage, parse_target_id, shortcut_action};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The shortcuts and their untranslated descriptions, for the help dialog.
pub const SHORTCUTS: [(&[&str], &str); 18] = [
    (&[msg!("Enter")], msg!("Press the lesson’s main button")),
    (&[msg!("Space")], msg!("Play or pause")),
    (&["←", "→"], msg!("Previous or next event")),
    (&[msg!("Shift ←"), msg!("Shift →")], msg!("Previous or next lesson step")),
    (&[msg!("Home"), msg!("End")], msg!("Jump to the start or end")),
    (&["F"], msg!("Fork here")),
    (&["B"], msg!("Show branches")),
    (&["W"], msg!("Show or hide details in a lesson")),
    (&[msg!("Shift Enter")], msg!("All faults of the node, message or link")),
    (&["D"], msg!("Drop the message")),
    (&["C"], msg!("Crash or restart the node")),
    (&[msg!("Enter")], msg!("Open the focused item’s menu")),
    (&["↑", "↓", "Esc"], msg!("Stage: focus the previous or next item, or leave the stage")),
    (&["P", "F", "T"], msg!("Diagram: highlight an event’s past, its future, or the path to it")),
    (&["V", "+", "−"], msg!("Diagram: toggle vector timestamps, zoom in, or zoom out")),
    (&[msg!("Page Down"), msg!("Page Up")], msg!("Presenting: go forward or back")),
    (&["A–D", "Q"], msg!("Presenting: mark the class’s vote, or show the QR code")),
    (&["?"], msg!("Show keyboard shortcuts")),
];

/// Handles shortcuts until the current owner is cleaned up. `show_help` opens the help dialog.
pub fn listen(show_help: impl Fn() + 'static) {
    let shortcuts = Shortcuts {
        run: use_run(),
        navigator: use_navigator(),
        playback: use_playback(),
        editor: use_editor(),
        selection: use_selection(),
        controller: use_controller(),
        setup: use_stage_setup(),
        details: use_details(),
    };
    let on_keydown = move |event: KeyboardEvent| {
        if event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let focus = focus_kind(&event);
        if shortcuts.handle_key(&event, focus, &show_help) {
            event.prevent_default();
        }
    };
    on_window(keydown, on_keydown);
}

/// Calls `turn` for Page Down and Page Up, the keys that a presentation remote sends, until the current owner is
/// cleaned up. If it returns `false`, the key is left for the browser or for the page around an embed.
///
/// This listens on the root element, so it runs after the listeners on the body and before those on the window.
pub fn on_page_key(turn: impl Fn(StepDirection) -> bool + 'static) {
    let Some(root) = document().document_element() else { return };
    on_element(&root, keydown, move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "PageDown" => StepDirection::Next,
            "PageUp" => StepDirection::Previous,
            _ => return,
        };
        if is_available(&event) && turn(direction) {
            event.prevent_default();
        }
    });
}

/// Returns `true` if a key press hasn't been handled or turned off, and belongs neither to the browser nor to the
/// focused control.
pub fn is_available(event: &KeyboardEvent) -> bool {
    let key = event.key();
    let is_reserved = match focus_kind(event) {
        _ if shortcuts::is_turned_off(event) => true,
        FocusKind::TextInput => true,
        FocusKind::Navigable => key.starts_with("Arrow") || key == "Home" || key == "End",
        FocusKind::Button => key == " " || key == "Enter",
        FocusKind::Other => false,
    };
    !(is_reserved || event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key())
}

/// The kind of focused control, which determines the keys that it reserves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FocusKind {
    /// A text field or select, which reserves every key.
    TextInput,
    /// A control that reserves the arrow keys, Home and End, such as a slider or tab list.
    Navigable,
    /// A control that reserves Space and Enter.
    Button,
    /// Anything else.
    Other,
}

fn focus_kind(event: &KeyboardEvent) -> FocusKind {
    let within = |selector: &str| is_within(event, selector);
    if within("input[type=range]") {
        FocusKind::Navigable
    } else if within("select, textarea, [contenteditable], input:not([type=checkbox], [type=radio])") {
        FocusKind::TextInput
    } else if within(
        "[role=menu], [role=tablist], [role=listbox], [role=radiogroup], input[type=radio], .captures-arrow-keys",
    ) {
        FocusKind::Navigable
    } else if within("button, a[href], summary, input") {
        FocusKind::Button
    } else {
        FocusKind::Other
    }
}

/// The parts of the page that the shortcuts operate.
struct Shortcuts {
    run: CurrentRun,
    navigator: Navigator,
    playback: Playback,
    editor: RunEditor,
    selection: Selection,
    controller: Controller,
    setup: StageSetup,
    details: Details,
}

impl Shortcuts {
    /// Runs the shortcut for a key press. Returns `true` if the key was handled.
    fn handle_key(&self, event: &KeyboardEvent, focus: FocusKind, show_help: &impl Fn()) -> bool {
        if focus == FocusKind::TextInput || shortcuts::is_turned_off(event) {
            return false;
        }
        let key = event.key();
        let arrows_available = focus != FocusKind::Navigable;
        match key.as_str() {
            " " if focus == FocusKind::Other => self.playback.toggle(),
            "Enter" if focus == FocusKind::Other => click("#go:not([hidden] *)"),
            "ArrowLeft" if arrows_available && event.shift_key() => {
                _ = self.controller.send(Navigation::Back)
            }
            "ArrowRight" if arrows_available && event.shift_key() => {
                _ = self.controller.send(Navigation::Next)
            }
            "ArrowLeft" if arrows_available => {
                self.playback.pause();
                self.navigator.step_back();
            }
            "ArrowRight" if arrows_available => {
                self.playback.pause();
                self.navigator.step();
            }
            "w" | "W" if self.details.is_available() => self.details.toggle(),
            "Home" if arrows_available => self.navigator.seek_to_start(),
            "End" if arrows_available => self.navigator.seek_to_end(),
            "?" => show_help(),
            "f" | "F" => self.editor.fork(),
            "b" | "B" => {
                if self.run.branches().len() > 1 {
                    click(".branch-list > [aria-expanded=false]");
                    request_animation_frame(|| {
                        focus_on(".branches [aria-current]");
                    });
                } else {
                    announce(tr!("There is only one branch. Press F to create another."));
                }
            }
            "d" | "D" => return self.inject_fault("D"),
            "c" | "C" => return self.inject_fault("C"),
            _ => return false,
        }
        true
    }

    /// Drops, crashes or restarts the focused, hovered or selected item, in that order of preference.
    fn inject_fault(&self, key: &str) -> bool {
        let (view, config) = (self.run.view(), self.setup.config());
        let targets = [focused_target(), self.selection.highlighted(), self.selection.selected()];
        match targets.iter().flatten().find_map(|target| shortcut_action(&view, &config, target, key)) {
            Some(action) => {
                let had_stage_focus = focused_target().is_some();
                self.editor.act_or_warn(action);
                if had_stage_focus {
                    keep_focus_on_stage(self.run);
                }
            }
            None => announce(match key {
                "D" => tr!("Select a message first."),
                _ => tr!("Select a node first."),
            }),
        }
        true
    }
}

/// Clicks the first element that matches `selector`, if there is one.
fn click(selector: &str) {
    let button = document()
        .query_selector(selector)
        .ok()
        .flatten()
        .and_then(|element| element.dyn_into::<web_sys::HtmlElement>().ok());
    if let Some(button) = button {
        button.click();
    }
}

/// Returns the stage element that has keyboard focus. It takes priority over the hovered element, since
/// the pointer may simply be resting where a menu used to be.
fn focused_target() -> Option<Target> {
    document()
        .query_selector(".picture :focus-visible")
        .ok()
        .flatten()
        .and_then(|element| parse_target_id(&element.id()))
}
