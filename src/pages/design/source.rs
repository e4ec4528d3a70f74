//! The YAML tab: the document as text.

use super::state::Page;
use crate::ui::widgets::editor::{CodeEditor, Diagnostic, Editor, Language, Severity};
use crate::ui::*;

/// Renders the tab.
pub fn source(page: Page) -> View {
    let editor = Editor::new(page.text.get_untracked());
    effect(move |_| {
        let text = page.text.get();
        if editor.text().with_untracked(|shown| *shown != text) {
            untrack(|| editor.replace(&text));
        }
    });
    effect(move |_| {
        let line = |line: Option<u64>| line.unwrap_or(1) as usize;
        let error = page.error.get();
        let diagnostic = error.map(|it| Diagnostic {
            line: line(it.line),
            severity: Severity::Error,
            message: it.message,
        });
        editor.diagnostics.set(Vec::from_iter(diagnostic));
    });
    let code = CodeEditor {
        editor,
        language: Language::Yaml,
        label: tr!("System file"),
        on_change: Callback::new(move |text| page.type_text(text)),
        on_submit: None,
        complete: Callback::new(|_| None),
    };
    let status = move || {
        let error = page.error.get()?;
        let go = move |_| editor.go_to_line(error.line.unwrap_or(1) as usize);
        let text = page.error.get()?.to_string();
        Some(view! {
            <p class="design-problem">
                <button type="button" class="design-link" on:click=go>{text}</button>" "
                {tr!("The last valid version is still running.")}
            </p>
        })
    };
    view! { <div class="design-source">{code.view()}</div><div role="status">{status}</div> }
}
