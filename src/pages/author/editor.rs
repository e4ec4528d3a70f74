//! A text editor with line numbers.
//!
//! A native `<textarea>` provides undo and screen reader support. An invisible mirror of its text sits behind
//! it and displays the line numbers, so they stay aligned when lines wrap.

use js_sys::{Array, Function, Reflect};
use leptos::ev::KeyboardEvent;
use leptos::html::{Div, Textarea};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{HtmlTextAreaElement, ScrollIntoViewOptions, ScrollLogicalPosition};

use crate::ui::*;

/// A handle to the editor.
#[derive(Clone, Copy)]
pub struct Editor {
    textarea: NodeRef<Textarea>,
    mirror: NodeRef<Div>,
    /// The lines currently in the mirror.
    lines: StoredValue<Vec<String>>,
    /// The text to load once the textarea is mounted.
    initial_text: StoredValue<String>,
}

impl Editor {
    pub fn new() -> Editor {
        Editor {
            textarea: NodeRef::new(),
            mirror: NodeRef::new(),
            lines: StoredValue::new(vec![]),
            initial_text: StoredValue::new(String::new()),
        }
    }

    fn textarea(self) -> Option<HtmlTextAreaElement> {
        self.textarea.get_untracked()
    }

    pub fn text(self) -> String {
        self.textarea().map_or_else(|| self.initial_text.get_value(), |field| field.value())
    }

    /// Sets the text without firing an input event.
    pub fn set_text(self, text: &str) {
        match self.textarea() {
            None => self.initial_text.set_value(text.to_owned()),
            Some(field) => field.set_value(text),
        }
        self.sync_mirror();
    }

    /// Replaces the text and fires an input event. This clears the browser's undo history, but inserting a
    /// long text with `execCommand` would take half a minute.
    pub fn replace_text(self, text: &str) {
        self.set_text(text);
        if let (Some(field), Ok(event)) = (self.textarea(), web_sys::Event::new("input")) {
            let _ = field.dispatch_event(&event);
            let _ = field.set_selection_range(0, 0);
        }
        self.scroll_to_line(1);
    }

    /// Selects a line (one-based) and scrolls it into view.
    pub fn select_line(self, line: usize) {
        let Some(field) = self.textarea() else { return };
        let text = field.value();
        let mut lines = text.split('\n');
        // Selection offsets are in UTF-16 code units.
        let length = |line: &str| line.encode_utf16().count() as u32;
        let start: u32 = lines.by_ref().take(line.saturating_sub(1)).map(|line| length(line) + 1).sum();
        let end = start + lines.next().map_or(0, length);
        let _ = field.focus();
        let _ = field.set_selection_range(start, end);
        self.scroll_to_line(line);
    }

    fn scroll_to_line(self, line: usize) {
        if let Some(line) = self.line_element(line) {
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Center);
            line.scroll_into_view_with_scroll_into_view_options(&options);
        }
    }

    fn line_element(self, line: usize) -> Option<web_sys::Element> {
        self.mirror.get_untracked()?.children().item(line.checked_sub(1)? as u32)
    }

    /// Highlights exactly the given lines as errors.
    pub fn mark_errors(self, error_lines: Vec<usize>) {
        let count = self.lines.with_value(Vec::len);
        for number in 1..=count {
            let class = if error_lines.contains(&number) { "wrong" } else { "" };
            if let Some(line) = self.line_element(number).filter(|line| line.class_name() != class) {
                line.set_class_name(class);
            }
        }
    }

    /// Updates the mirror to match the textarea, replacing only the lines that changed.
    fn sync_mirror(self) {
        let Some(mirror) = self.mirror.get_untracked() else { return };
        let text = self.text();
        let current: Vec<&str> = text.split('\n').collect();
        self.lines.update_value(|lines| {
            let same = |(old, new): &(&String, &&str)| old == *new;
            let prefix_len = lines.iter().zip(&current).take_while(same).count();
            let rest = lines.len().min(current.len()) - prefix_len;
            let suffix_len = lines.iter().rev().zip(current.iter().rev()).take(rest).take_while(same).count();
            for _ in prefix_len..lines.len() - suffix_len {
                mirror.children().item(prefix_len as u32).iter().for_each(web_sys::Element::remove);
            }
            let after = mirror.children().item(prefix_len as u32);
            let inserted = &current[prefix_len..current.len() - suffix_len];
            for line in inserted {
                let Ok(element) = document().create_element("div") else { continue };
                element.set_text_content(Some(line));
                let _ = mirror.insert_before(&element, after.as_deref());
            }
            drop(lines.splice(
                prefix_len..lines.len() - suffix_len,
                inserted.iter().map(|line| (*line).to_owned()),
            ));
        });
    }

    /// Copies the current line's indentation to the new line when Enter is pressed.
    fn auto_indent(self, event: &KeyboardEvent) {
        let is_enter = event.key() == "Enter" && !event.is_composing();
        if !is_enter || event.shift_key() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let Some(field) = self.textarea() else { return };
        let caret = field.selection_start().ok().flatten().unwrap_or(0) as usize;
        let before: Vec<u16> = field.value().encode_utf16().take(caret).collect();
        let before = String::from_utf16_lossy(&before);
        let line = before.rsplit('\n').next().unwrap_or_default();
        let indentation = " ".repeat(line.len() - line.trim_start_matches(' ').len());
        if !indentation.is_empty() && insert_text(&format!("\n{indentation}")) {
            event.prevent_default();
        }
    }
}

/// Inserts `text` at the caret. `execCommand` is the only method that preserves the browser's undo history.
fn insert_text(text: &str) -> bool {
    let document: JsValue = document().into();
    let Ok(command) = Reflect::get(&document, &"execCommand".into()) else { return false };
    let Some(command) = command.dyn_ref::<Function>() else { return false };
    let arguments = Array::of3(&"insertText".into(), &false.into(), &text.into());
    command.apply(&document, &arguments).is_ok_and(|result| result.is_truthy())
}

/// Renders the editor and calls `on_input` after every change.
#[component]
pub fn TextField(editor: Editor, on_input: Callback<()>) -> impl IntoView {
    // Load the initial text once both elements are mounted.
    effect(move |_| {
        if editor.mirror.get().is_some() && editor.textarea.get().is_some() {
            let initial = editor.initial_text.try_update_value(std::mem::take).unwrap_or_default();
            if !initial.is_empty() {
                editor.set_text(&initial);
            }
            editor.sync_mirror();
        }
    });
    view! {
        <div class="editor">
            <div class="editor-sheet">
                <div class="editor-lines" aria-hidden="true" translate="no" node_ref=editor.mirror></div>
                <textarea
                    node_ref=editor.textarea aria-label=tr!("Lesson source") spellcheck="false" autocapitalize="off" autocomplete="off"
                    on:input=move |_| { editor.sync_mirror(); on_input.run(()) }
                    on:keydown=move |event| editor.auto_indent(&event)
                ></textarea>
            </div>
        </div>
    }
}
