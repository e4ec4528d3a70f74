//! The architecture editor: a system file as a picture, as forms and as text, with the system running all the while.
//!
//! Its logic is in `faultline_design`, and the system runs in a worker.
//!
//! The only document is the file's text. Forms and gestures splice it, and the picture is laid out from the
//! last valid version. The page uses neither the session nor the stage, because a timeline can't hold its
//! traffic.

mod chart;
mod extras;
mod faults;
mod figures;
mod form;
mod gestures;
mod inspector;
mod picture;
mod run;
mod source;
mod state;
mod traces;

use std::rc::Rc;

use leptos::ev;
use wasm_bindgen::JsCast;

use self::state::{Page, Panel, Tab};
use crate::platform::page_url::PageUrl;
use crate::ui::widgets::{Icon, Tabs, ThemeButton, tab_id};
use crate::ui::*;

/// Renders the editor.
#[component]
pub fn Design(url: PageUrl) -> impl IntoView {
    let page = Page::new(extras::opening(&url));
    run::drive(page);
    let is_embed = page.opening.is_embed;
    if !is_embed {
        on_window(ev::keydown, move |event| handle_shortcut(page, &event));
    }
    let cover =
        move || page.cover.get().map(|cover| view! { <div class="design-cover">{untrack(&*cover)}</div> });
    view! {
        <div class="design" class:embedded=is_embed class:adding=page.is_palette_open>
            {header(page)}
            <main>
                <section class="design-stage" aria-label=tr!("Running system") hidden=move || page.cover.with(Option::is_some)>
                    {figures::verdict(page)}
                    {picture::picture(page, figures::charts(page))}
                    {run::transport(page)}
                </section>
                {cover}
                <div class="design-notice">
                    <div role="status">{move || page.notice.get().map(|text| notice(page, text))}</div>
                    {page.draft.notices(tr!("The other is under Open, in “Earlier drafts”."))}
                </div>
                {(!is_embed).then(|| side(page))}
            </main>
        </div>
    }
}

fn header(page: Page) -> View {
    let history = view! {
        <button type="button" class="btn square quiet" aria-label=tr!("Undo") title=tr!("Undo")
            disabled=move || !page.can_undo() on:click=move |_| page.undo()>{Icon::Undo.view()}</button>
        <button type="button" class="btn square quiet design-redo" aria-label=tr!("Redo") title=tr!("Redo")
            disabled=move || !page.can_redo() on:click=move |_| page.redo()>{Icon::Undo.view()}</button>
    };
    let is_embed = page.opening.is_embed;
    view! {
        <header class="design-head">
            <a class="brand" href="./" target=is_embed.then_some("_blank")>
                <img src="assets/favicon.svg" alt=""/><span>"Faultline"</span>
            </a>
            <h1>{page.opening.title.clone()}</h1>
            {(!is_embed).then_some(history)}
            <div class="design-tools">{extras::tools(page)}</div>
            {(!is_embed).then(|| view! { <ThemeButton/> })}
        </header>
    }
}

fn notice(page: Page, text: String) -> View {
    view! {
        <div class="notice">
            <p>{text}</p>
            <button type="button" class="btn square quiet" aria-label=tr!("Dismiss this message")
                on:click=move |_| page.notice.set(None)>{Icon::Close.view()}</button>
        </div>
    }
}

/// Renders the panel of tabs, which is a sheet at the bottom of a phone's screen.
fn side(page: Page) -> View {
    let own = |id, name, view: fn(Page) -> View| Panel {
        id,
        name,
        is_first: false,
        view: Rc::new(move || view(page)),
    };
    let (mut panels, last): (Vec<_>, Vec<_>) = extras::panels(page).into_iter().partition(|it| it.is_first);
    page.is_panel_open.set(!panels.is_empty());
    panels.push(own(Tab::Edit, tr!("Edit"), inspector::inspector));
    panels.push(own(Tab::Traces, tr!("Traces"), traces::traces));
    panels.push(own(Tab::Yaml, "YAML", source::source));
    panels.extend(last);
    page.tab.set(panels[0].id);
    let names = panels.iter().map(|panel| panel.name.to_owned()).collect();
    let panels = StoredValue::new(panels);
    let id = move |index: usize| panels.read_value()[index].id;
    let selected =
        Memo::new(move |_| panels.read_value().iter().position(|it| it.id == page.tab.get()).unwrap_or(0));
    let tabs = Tabs {
        label: tr!("Panels"),
        class: "design-tabs",
        prefix: "design-tab",
        names,
        selected: selected.into(),
        on_select: Callback::new(move |index| page.show(id(index))),
        badge: Callback::new(move |index| {
            let has_error = id(index) == Tab::Yaml && page.error.with(Option::is_some);
            has_error.then(|| view! { <span class="design-badge">{tr!("error")}</span> }).into_view()
        }),
    };
    let content = move || {
        let index = selected.get();
        let view = panels.read_value()[index].view.clone();
        // Keying the content gives each tab new elements, and so its own scroll position.
        view! {
            <For each=move || [index] key=|index| *index let(index)>
                <div class="design-panel" id="design-tab-panel" role="tabpanel" aria-labelledby=tab_id("design-tab", index)>
                    {untrack(&*view)}
                </div>
            </For>
        }
    };
    view! {
        <aside class="design-side" class:open=page.is_panel_open class:low=page.is_panel_low
            class:shows-yaml=move || page.tab.get() == Tab::Yaml aria-label=tr!("Design")>
            <div class="design-side-head">
                {tabs.view()}
                <button type="button" class="btn design-add" aria-expanded=move || page.is_palette_open.get().to_string()
                    on:click=move |_| page.is_palette_open.update(|it| *it = !*it)>{tr!("Add")}</button>
                <button type="button" class="btn square quiet design-collapse" aria-label=tr!("Close the panel")
                    on:click=move |_| page.is_panel_open.set(false)>{Icon::Close.view()}</button>
            </div>
            {content}
        </aside>
    }
}

fn handle_shortcut(page: Page, event: &ev::KeyboardEvent) {
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let is_in = |selector| target.as_ref().is_some_and(|it| matches!(it.closest(selector), Ok(Some(_))));
    // Text fields have an undo of their own.
    if is_in("input[type=text], textarea, [contenteditable], dialog") {
        return;
    }
    match (&*event.key().to_lowercase(), event.ctrl_key() || event.meta_key()) {
        ("z", true) if !event.shift_key() => page.undo(),
        ("z" | "y", true) => page.redo(),
        ("delete" | "backspace", false) if is_in(".design-canvas") => page.delete_selection(),
        _ => return,
    }
    event.prevent_default();
}
