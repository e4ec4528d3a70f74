//! Sharing a design as a link, an embed or a file.

use faultline_system::SharedDesign;
use leptos::ev::FocusEvent;
use wasm_bindgen_futures::JsFuture;

use super::compare::Compare;
use super::{Page, Visit, alert, dialog, invalid_document};
use crate::pages::design::faults::keep_injections;
use crate::platform::exchange::{download, text_blob};
use crate::shell::{Snippet, SnippetFormat};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// Returns the text after `#s=` for what's on the page, or a sentence on why there is none. Reactive.
fn fragment(page: Page, compare: Compare) -> Result<String, String> {
    let design =
        SharedDesign { text: page.text.get(), seed: page.seed.get(), baseline: compare.shown_baseline() };
    match invalid_document(page) {
        Some(reason) => Err(reason),
        None => design
            .encode()
            .ok_or_else(|| tr!("This is too large for a link. Share the file instead.").to_owned()),
    }
}

/// Renders an embed's link to the editor.
pub fn full_page_link(page: Page, compare: Compare) -> View {
    let href = move || fragment(page, compare).map_or("design/".to_owned(), |it| format!("design/#s={it}"));
    view! { <a class="btn" href=href target="_blank" rel="noopener">{tr!("Edit in Faultline")}</a> }
}

/// Renders the Share button and its dialog.
pub fn tools(page: Page, compare: Compare, visit: &Visit) -> View {
    let (is_open, slug) = (RwSignal::new(false), visit.problem.as_ref().map(|problem| problem.slug));
    view! {
        <button type="button" class="btn" aria-haspopup="dialog" on:click=move |_| is_open.set(true)>
            {Icon::Share.view()}<span>{tr!("Share")}</span>
        </button>
        {dialog("design-share", tr!("Share"), is_open, move || content(page, compare, slug))}
    }
}

fn content(page: Page, compare: Compare, slug: Option<&'static str>) -> View {
    let status = RwSignal::new(String::new());
    let fields = move |fragment: String| {
        let site = document().base_uri().ok().flatten().unwrap_or_default();
        let link =
            format!("{site}design/{}#s={fragment}", slug.map(|slug| format!("{slug}/")).unwrap_or_default());
        let (slug, title) = ("design".to_owned(), tr!("A system in Faultline").to_owned());
        let language = crate::platform::language::active().map(str::to_owned);
        let embed = Snippet { site, slug, title, language, run: Some(fragment), ..Snippet::default() };
        let contents = match compare.shown_baseline() {
            Some(_) => tr!("The link contains both designs and the seed, and opens this comparison."),
            None => {
                tr!("The link contains the system and its seed. To include a comparison, open Compare first.")
            }
        };
        view! {
            <p>{contents}" "{tr!("Nothing is uploaded.")}</p>
            {field("design-link", tr!("Link"), tr!("Copy link"), link, status, true)}
            {field("design-embed", tr!("Embed in a page"), tr!("Copy HTML"), embed.render(SnippetFormat::Html), status, false)}
        }
    };
    let save = move |_| {
        let name = format!("{}.yaml", slug.unwrap_or("system"));
        status.set(
            match text_blob(&page.text.get_untracked(), "application/yaml")
                .and_then(|it| download(&name, &it))
            {
                Ok(()) => tr!("Downloaded {name}."),
                Err(reason) => tr!("The file couldn’t be saved: {reason}."),
            },
        );
    };
    view! {
        {keep_injections(page)}
        {move || fragment(page, compare).map_or_else(alert, fields)}
        <h3>{tr!("File")}</h3>
        <div class="design-dialog-row">
            <p>{tr!("The same file runs on the command line:")}" "<code>"faultline simulate"</code></p>
            <button type="button" class="btn" on:click=save>{tr!("Download YAML")}</button>
        </div>
        <p class="design-dialog-status" role="status">{move || status.get()}</p>
    }
}

/// Renders a read-only field with a button that copies it.
fn field(
    id: &'static str,
    label: &'static str,
    action: &'static str,
    text: String,
    status: RwSignal<String>,
    is_primary: bool,
) -> View {
    let text = StoredValue::new(text);
    let copy = move |_| {
        let text = text.get_value();
        leptos::task::spawn_local(async move {
            // Pages that aren't served securely have no clipboard.
            let clipboard = window().navigator().clipboard();
            let is_copied =
                !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(&text)).await.is_ok();
            let is_selected = !is_copied && focus_on(&format!("#{id}"));
            status.set(
                if is_selected { tr!("Text selected. Press Ctrl+C to copy it.") } else { tr!("Copied.") }
                    .to_owned(),
            );
        });
    };
    let select = |event: FocusEvent| event_target::<web_sys::HtmlInputElement>(&event).select();
    view! {
        <h3><label for=id>{label}</label></h3>
        <div class="design-dialog-row">
            <input id=id class="input" readonly prop:value=text.get_value() on:focus=select/>
            <button type="button" class="btn" class:p=is_primary on:click=copy>{action}</button>
        </div>
    }
}
