//! A code editor, which wraps the CodeMirror setup in `scripts/modules/editor/`.
//!
//! CodeMirror is downloaded when the editor is first rendered. Lines are numbered from 1.

use std::collections::BTreeMap;
use std::rc::Rc;

use leptos::html::Div;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

use super::{LazyPane, lazy_from};
use crate::ui::script::{self, Script};
use crate::ui::*;

/// The text of CodeMirror's own controls and announcements.
const PHRASES: [&str; 18] = [
    msg!("Find"),
    msg!("Replace"),
    msg!("next"),
    msg!("previous"),
    msg!("all"),
    msg!("match case"),
    msg!("regexp"),
    msg!("by word"),
    msg!("replace"),
    msg!("replace all"),
    msg!("close"),
    msg!("current match"),
    msg!("on line"),
    msg!("Go to line"),
    msg!("go"),
    msg!("Completions"),
    msg!("Show the title, protocol and other settings"),
    msg!("Press Esc, then Tab, to leave the editor"),
];

/// The language that an editor highlights and indents.
#[derive(Clone, Copy)]
pub enum Language {
    JavaScript,
    /// Markdown with YAML in its front matter and code blocks.
    Markdown,
    Yaml,
}

/// A message about a line, shown as an underline with a tooltip.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Diagnostic {
    pub line: usize,
    pub severity: Severity,
    pub message: String,
}

/// How serious a [`Diagnostic`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Severity {
    #[serde(rename = "error")]
    Error,
    #[serde(rename = "warning")]
    Advice,
}

/// An inclusive range of lines with a colored background.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Highlight {
    pub first_line: usize,
    pub last_line: usize,
    pub style: HighlightStyle,
}

/// The meaning of a [`Highlight`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum HighlightStyle {
    /// The code that ran for the current event.
    Executed,
    /// The code that caused a failure.
    Offending,
}

/// The position for which completions are requested.
#[derive(Deserialize)]
pub struct Cursor {
    pub line: usize,
    /// The text of the line up to the caret.
    pub before: String,
    /// Whether the user asked for completions with Ctrl+Space, instead of by typing.
    pub explicit: bool,
}

/// The suggestions for a [`Cursor`].
#[derive(Serialize)]
pub struct Completions {
    /// The end of [`Cursor::before`] that a suggestion replaces. The editor filters the options by it.
    pub typed: String,
    pub options: Vec<Completion>,
}

/// A suggestion.
#[derive(Default, Serialize)]
pub struct Completion {
    pub label: String,
    /// A few words shown after the label, such as a signature.
    pub detail: String,
    /// A description shown while the suggestion is selected.
    pub info: String,
    /// The text to insert instead of the label, with placeholders such as `${name}`.
    pub snippet: Option<String>,
}

/// A handle to an editor's contents. It can be used before the editor has loaded.
#[derive(Clone, Copy)]
pub struct Editor {
    /// The messages to show. They move with their lines as the user types.
    pub diagnostics: RwSignal<Vec<Diagnostic>>,
    /// The lines to highlight. Setting them scrolls them into view without moving the focus.
    pub highlights: RwSignal<Vec<Highlight>>,
    text: RwSignal<String>,
    on_change: StoredValue<Option<Callback<String>>>,
    /// The object returned by `createEditor`, while the editor is on the page.
    instance: StoredValue<Option<Script>>,
    /// The text that was replaced while there was no instance, which the next one can restore with undo.
    replaced_text: StoredValue<Option<String>>,
}

impl Editor {
    pub fn new(text: impl Into<String>) -> Editor {
        Editor {
            diagnostics: RwSignal::new(vec![]),
            highlights: RwSignal::new(vec![]),
            text: RwSignal::new(text.into()),
            on_change: StoredValue::new(None),
            instance: StoredValue::new(None),
            replaced_text: StoredValue::new(None),
        }
    }

    pub fn text(self) -> Signal<String> {
        self.text.into()
    }

    /// Replaces the whole text as a single edit that the user can undo.
    pub fn replace(self, text: &str) {
        if !self.call("replace", text.into()) {
            self.replaced_text.set_value(Some(self.text.get_untracked()));
            self.handle_change(text.to_owned());
        }
    }

    /// Starts a new document with an empty undo history. This doesn't count as a change.
    pub fn reset(self, text: &str) {
        self.replaced_text.set_value(None);
        self.text.set(text.to_owned());
        self.call("reset", text.into());
    }

    /// Reverts the last edit.
    pub fn undo(self) {
        if !self.call("undo", JsValue::UNDEFINED)
            && let Some(text) = self.replaced_text.try_update_value(Option::take).flatten()
        {
            self.handle_change(text);
        }
    }

    /// Focuses the editor and moves the caret to a line.
    pub fn go_to_line(self, line: usize) {
        self.call("goToLine", (line as f64).into());
    }

    /// Calls a method of the instance. Returns `false` if there is none.
    fn call(self, method: &str, argument: JsValue) -> bool {
        let instance = self.instance.try_get_value().flatten();
        instance.is_some_and(|instance| instance.call(method, &[argument]).is_ok())
    }

    fn handle_change(self, text: String) {
        self.text.set(text.clone());
        if let Some(on_change) = self.on_change.get_value() {
            on_change.run(text);
        }
    }
}

/// The view of an [`Editor`], which fills its parent.
#[derive(Clone, Copy)]
pub struct CodeEditor {
    pub editor: Editor,
    pub language: Language,
    /// The accessible name.
    pub label: &'static str,
    /// Receives the new text after every edit.
    pub on_change: Callback<String>,
    /// Runs on Ctrl+Enter, or Cmd+Enter on a Mac.
    pub on_submit: Option<Callback<()>>,
    pub complete: Callback<Cursor, Option<Completions>>,
}

/// The settings for `createEditor`.
#[derive(Serialize)]
struct Settings {
    text: String,
    label: &'static str,
    phrases: BTreeMap<&'static str, &'static str>,
}

impl CodeEditor {
    pub fn view(self) -> View {
        self.editor.on_change.set_value(Some(self.on_change));
        let name = match self.language {
            Language::JavaScript => "editor-javascript",
            Language::Markdown => "editor-markdown",
            Language::Yaml => "editor-yaml",
        };
        lazy_from(tr!("The editor"), move || {
            Box::pin(async move {
                let module = script::import(name).await?;
                Ok(Rc::new(move || self.render(module.clone())) as LazyPane)
            })
        })
    }

    fn render(self, module: Script) -> View {
        let (editor, host) = (self.editor, NodeRef::<Div>::new());
        let mounted = RwSignal::new(false);
        effect(move |_| {
            if let Some(host) = host.get() {
                untrack(|| self.mount(&module, host.into()));
                mounted.set(true);
            }
        });
        effect(move |_| {
            mounted.track();
            editor.call("setDiagnostics", editor.diagnostics.with(to_js));
        });
        effect(move |_| {
            mounted.track();
            editor.call("setHighlights", editor.highlights.with(to_js));
        });
        view! { <div style="display: contents" node_ref=host></div> }
    }

    /// Creates the CodeMirror instance, which lives until the current owner is cleaned up.
    fn mount(self, module: &Script, host: JsValue) {
        let editor = self.editor;
        let replaced_text = editor.replaced_text.try_update_value(Option::take).flatten();
        let settings = Settings {
            text: replaced_text.unwrap_or_else(|| editor.text.get_untracked()),
            label: self.label,
            phrases: PHRASES.into_iter().map(|phrase| (phrase, translate(phrase))).collect(),
        };
        let on_change = callback(move |text| {
            let text = text.as_string().unwrap_or_default();
            if editor.text.with_untracked(|current| *current != text) {
                editor.handle_change(text);
            }
            JsValue::UNDEFINED
        });
        let on_submit = callback(move |_| self.on_submit.map(|submit| submit.run(())).is_some().into());
        let complete = callback(move |cursor| {
            to_js(&serde_wasm_bindgen::from_value(cursor).ok().and_then(|cursor| self.complete.run(cursor)))
        });
        let arguments = [host, to_js(&settings), on_change, on_submit, complete];
        let instance = Script::from(module.call("createEditor", &arguments).expect("the settings are valid"));
        editor.instance.set_value(Some(instance.clone()));
        editor.replace(&editor.text.get_untracked());
        let instance = send_wrapper::SendWrapper::new(instance);
        on_cleanup(move || {
            editor.instance.try_update_value(Option::take);
            // Destroying an editor only removes its elements and listeners, which can't fail.
            let _ = instance.call("destroy", &[]);
        });
    }
}

fn callback(run: impl Fn(JsValue) -> JsValue + 'static) -> JsValue {
    Closure::<dyn Fn(JsValue) -> JsValue>::new(move |argument| untrack(|| run(argument))).into_js_value()
}

fn to_js(value: &impl Serialize) -> JsValue {
    value.serialize(&serde_wasm_bindgen::Serializer::json_compatible()).unwrap_or_default()
}
