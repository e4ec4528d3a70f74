//! A button that opens a file picker.

use leptos::html::Input;
use web_sys::File;

use crate::ui::*;

/// A button that opens a file picker and calls `on_select` with the chosen file.
#[component]
pub fn FileButton(
    /// The button's text.
    label: &'static str,
    /// The tooltip.
    #[prop(optional)]
    title: Option<&'static str>,
    /// The accepted file types, as in the `accept` attribute.
    accept: &'static str,
    on_select: impl Fn(File) + 'static,
) -> impl IntoView {
    let input = NodeRef::<Input>::new();
    let open_picker = move |_| {
        if let Some(input) = input.get_untracked() {
            input.click();
        }
    };
    let on_change = move |_| {
        let Some(input) = input.get_untracked() else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            on_select(file);
        }
        // Reset the input so that choosing the same file again fires another event.
        input.set_value("");
    };
    view! {
        <button type="button" class="btn" title=title on:click=open_picker>{label}</button>
        <input node_ref=input type="file" hidden accept=accept on:change=on_change/>
    }
}
