//! A field for text with numbered lines. Behind the browser's own field, which keeps its undo, its spelling and its
//! way of being read aloud, the same lines stand once more, unseen: they carry the numbers, also where one wraps.

use js_sys::{Array, Function, Reflect};
use leptos::ev::KeyboardEvent;
use leptos::html::{Div, Textarea};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{HtmlTextAreaElement, ScrollIntoViewOptions, ScrollLogicalPosition};

use crate::ui::*;

/// A handle on the field.
#[derive(Clone, Copy)]
pub struct Editor {
    field: NodeRef<Textarea>,
    behind: NodeRef<Div>,
    /// What stands behind the field, line by line.
    lines: StoredValue<Vec<String>>,
    /// What the field has until it is on the page.
    first: StoredValue<String>,
}

impl Editor {
    pub fn new() -> Editor {
        Editor {
            field: NodeRef::new(),
            behind: NodeRef::new(),
            lines: StoredValue::new(vec![]),
            first: StoredValue::new(String::new()),
        }
    }

    fn field(self) -> Option<HtmlTextAreaElement> {
        self.field.get_untracked()
    }

    pub fn text(self) -> String {
        self.field().map_or_else(|| self.first.get_value(), |field| field.value())
    }

    /// The text that the page begins with.
    pub fn begin(self, text: &str) {
        match self.field() {
            None => self.first.set_value(text.to_owned()),
            Some(field) => field.set_value(text),
        }
        self.draw();
    }

    /// Replaces the text, as if somebody had typed it. The browser's own undo ends here: typed by its own means a long
    /// text would take it half a minute.
    pub fn put(self, text: &str) {
        self.begin(text);
        if let (Some(field), Ok(event)) = (self.field(), web_sys::Event::new("input")) {
            let _ = field.dispatch_event(&event);
            let _ = field.set_selection_range(0, 0);
        }
        self.show(1);
    }

    /// Puts the cursor at a line, from 1, and shows it.
    pub fn go_to(self, line: usize) {
        let Some(field) = self.field() else { return };
        let text = field.value();
        let mut lines = text.split('\n');
        // The browser counts as JavaScript does.
        let length = |line: &str| line.encode_utf16().count() as u32;
        let start: u32 = lines.by_ref().take(line.saturating_sub(1)).map(|line| length(line) + 1).sum();
        let end = start + lines.next().map_or(0, length);
        let _ = field.focus();
        let _ = field.set_selection_range(start, end);
        self.show(line);
    }

    fn show(self, line: usize) {
        if let Some(line) = self.line(line) {
            let place = ScrollIntoViewOptions::new();
            place.set_block(ScrollLogicalPosition::Center);
            line.scroll_into_view_with_scroll_into_view_options(&place);
        }
    }

    fn line(self, line: usize) -> Option<web_sys::Element> {
        self.behind.get_untracked()?.children().item(line.checked_sub(1)? as u32)
    }

    /// Marks the lines where something is wrong, and no others.
    pub fn mark(self, wrong: Vec<usize>) {
        let count = self.lines.with_value(Vec::len);
        for number in 1..=count {
            let class = if wrong.contains(&number) { "wrong" } else { "" };
            if let Some(line) = self.line(number).filter(|line| line.class_name() != class) {
                line.set_class_name(class);
            }
        }
    }

    /// Has the lines behind the field say what it says. Only what has changed is touched.
    fn draw(self) {
        let Some(behind) = self.behind.get_untracked() else { return };
        let text = self.text();
        let now: Vec<&str> = text.split('\n').collect();
        self.lines.update_value(|lines| {
            let same = |(one, two): &(&String, &&str)| one == *two;
            let head = lines.iter().zip(&now).take_while(same).count();
            let rest = lines.len().min(now.len()) - head;
            let tail = lines.iter().rev().zip(now.iter().rev()).take(rest).take_while(same).count();
            for _ in head..lines.len() - tail {
                behind.children().item(head as u32).iter().for_each(web_sys::Element::remove);
            }
            let after = behind.children().item(head as u32);
            let new = &now[head..now.len() - tail];
            for line in new {
                let Ok(element) = document().create_element("div") else { continue };
                element.set_text_content(Some(line));
                let _ = behind.insert_before(&element, after.as_deref());
            }
            drop(lines.splice(head..lines.len() - tail, new.iter().map(|line| (*line).to_owned())));
        });
    }

    /// A new line begins where the one above it did.
    fn indent(self, event: &KeyboardEvent) {
        let plain = event.key() == "Enter" && !event.is_composing();
        if !plain || event.shift_key() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let Some(field) = self.field() else { return };
        let at = field.selection_start().ok().flatten().unwrap_or(0) as usize;
        let before: Vec<u16> = field.value().encode_utf16().take(at).collect();
        let before = String::from_utf16_lossy(&before);
        let line = before.rsplit('\n').next().unwrap_or_default();
        let blanks = " ".repeat(line.len() - line.trim_start_matches(' ').len());
        if !blanks.is_empty() && type_in(&format!("\n{blanks}")) {
            event.prevent_default();
        }
    }
}

/// Types into what has the focus. There is no other way that the browser can take back.
fn type_in(text: &str) -> bool {
    let document: JsValue = document().into();
    let Ok(command) = Reflect::get(&document, &"execCommand".into()) else { return false };
    let Some(command) = command.dyn_ref::<Function>() else { return false };
    let arguments = Array::of3(&"insertText".into(), &false.into(), &text.into());
    command.apply(&document, &arguments).is_ok_and(|done| done.is_truthy())
}

/// The field; `typed` hears of every change.
#[component]
pub fn TextField(editor: Editor, typed: Callback<()>) -> impl IntoView {
    // The lines stand behind the first text as soon as both are there.
    effect(move |_| {
        if editor.behind.get().is_some() && editor.field.get().is_some() {
            let first = editor.first.try_update_value(std::mem::take).unwrap_or_default();
            if !first.is_empty() {
                editor.begin(&first);
            }
            editor.draw();
        }
    });
    view! {
        <div class="editor">
            <div class="editor-sheet">
                <div class="editor-lines" aria-hidden="true" translate="no" node_ref=editor.behind></div>
                <textarea
                    node_ref=editor.field aria-label="The lesson as text" spellcheck="false" autocapitalize="off" autocomplete="off"
                    on:input=move |_| { editor.draw(); typed.run(()) }
                    on:keydown=move |event| editor.indent(&event)
                ></textarea>
            </div>
        </div>
    }
}
