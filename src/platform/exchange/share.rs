//! The export, recording and import controls of the Share sheet.

use leptos::html::Textarea;

use super::image::CaptureTarget;
use super::{Exchange, ExportFormat, use_exchange, video};
use crate::ui::widgets::{FileButton, focus_on, is_focus_lost};
use crate::ui::*;

/// Renders the Save, Record and Open rows.
#[component]
pub fn Share(
    /// Closes the sheet, so that it doesn't cover a run that was just opened or is being recorded.
    close: Callback<()>,
) -> impl IntoView {
    let exchange = use_exchange();
    effect(move |previous: Option<u32>| {
        let replacement_count = exchange.replacement_count.get();
        if previous.is_some_and(|previous| previous != replacement_count) {
            close.run(());
            // Closing the sheet drops the focus. Move it to the button that restores the previous run.
            request_animation_frame(|| {
                if is_focus_lost() {
                    focus_on(".export-status button");
                }
            });
        }
        replacement_count
    });
    let save_button = move |format: ExportFormat| {
        let (label, tooltip) = format.label();
        button(label, tooltip, move || exchange.save(format))
    };
    view! {
        <div class="share">
            <div class="share-row" role="group" aria-label=tr!("Save")>
                <span class="share-head" aria-hidden="true">{tr!("Save")}</span>
                {ExportFormat::ALL.into_iter().filter(|format| *format != ExportFormat::Link).map(save_button).collect_view()}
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
    if !video::is_supported() {
        return view! { <small>{tr!("This browser cannot record video.")}</small> };
    }
    let start = move |target: CaptureTarget| {
        close.run(());
        exchange.record(target);
    };
    view! {
        {button(tr!("Record the stage"), tr!("Save a video of the stage"), move || start(CaptureTarget::Stage))}
        {button(tr!("Record the diagram"), tr!("Save a video of the space-time diagram"), move || start(CaptureTarget::Diagram))}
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
            label=tr!("Choose a file…")
            title=tr!("A JSON run, a script, or an image exported from Faultline")
            accept=".json,.txt,.svg,.png,application/json,text/plain,image/svg+xml,image/png"
            on_select=move |file| exchange.open_file(file)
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
