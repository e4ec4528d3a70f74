//! The export, recording and import controls of the Share sheet.

use leptos::html::Textarea;

use super::{Exchange, Kind, use_exchange, video};
use crate::ui::*;
use crate::widgets::{FileButton, focus_is_lost, focus_on};

/// Renders the Save, Record and Open rows.
#[component]
pub fn Share(
    /// Closes the sheet, so that it doesn't cover a run that was just opened or is being recorded.
    close: Callback<()>,
) -> impl IntoView {
    let exchange = use_exchange();
    effect(move |previous: Option<u32>| {
        let opened_count = exchange.adopted.get();
        if previous.is_some_and(|previous| previous != opened_count) {
            close.run(());
            // Closing the sheet drops the focus. Move it to the button that restores the previous run.
            request_animation_frame(|| {
                if focus_is_lost() {
                    focus_on(".export-status button");
                }
            });
        }
        opened_count
    });
    let save_button = move |kind: Kind| {
        let (label, tooltip) = kind.label();
        button(label, tooltip, move || exchange.save(kind))
    };
    view! {
        <div class="share">
            <div class="share-row" role="group" aria-label=tr!("Save")>
                <span class="share-head" aria-hidden="true">{tr!("Save")}</span>
                {Kind::ALL.into_iter().filter(|kind| *kind != Kind::Link).map(save_button).collect_view()}
            </div>
            <div class="share-row" role="group" aria-label=tr!("Record")>
                <span class="share-head" aria-hidden="true">{tr!("Record")}</span>
                {record_controls(exchange, close)}
            </div>
            <div class="share-row" role="group" aria-label=tr!("Open a run")>
                <span class="share-head" aria-hidden="true">{tr!("Open")}</span>
                {open_controls(exchange)}
            </div>
        </div>
    }
}

fn button(label: &'static str, tooltip: &'static str, on_click: impl Fn() + 'static) -> View {
    view! { <button type="button" class="btn" title=tooltip on:click=move |_| on_click()>{label}</button> }
}

fn record_controls(exchange: Exchange, close: Callback<()>) -> View {
    if !video::possible() {
        return view! { <small>{tr!("This browser cannot record video.")}</small> };
    }
    let start = move |pane: &'static str| {
        close.run(());
        exchange.record(pane);
    };
    view! {
        {button(tr!("Record the stage"), tr!("Save a video of the stage"), move || start("stage"))}
        {button(tr!("Record the diagram"), tr!("Save a video of the space-time diagram"), move || start("diagram"))}
        <small>{tr!("Records until you stop it, for up to two minutes.")}</small>
    }
}

fn open_controls(exchange: Exchange) -> View {
    let input = NodeRef::<Textarea>::new();
    let open_text = move || {
        if let Some(input) = input.get_untracked() {
            exchange.open_text(tr!("The text"), &input.value());
        }
    };
    view! {
        <FileButton
            word=tr!("Choose a file…")
            about=tr!("A JSON run, a script, or an image exported from Faultline")
            accept=".json,.txt,.svg,.png,application/json,text/plain,image/svg+xml,image/png"
            chosen=move |file| exchange.open_file(file)
        />
        <textarea
            node_ref=input
            class="input share-text"
            rows="1"
            spellcheck="false"
            aria-label=tr!("Link, script or JSON")
            placeholder=tr!("or a link, script or JSON")
        ></textarea>
        {button(tr!("Open"), tr!("Open the text as a run"), open_text)}
        <small>{tr!("You can also paste or drop a file anywhere. You can return to the current run afterward.")}</small>
    }
}
