//! Controls for exporting, importing and clearing the learner's progress.

use faultline_player::Progress;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use crate::platform::exchange::{download, text_blob};
use crate::platform::progress::{ProgressError, ProgressStore, from_json, to_json};
use crate::ui::widgets::{FileButton, focus_on};
use crate::ui::*;

const FILE_NAME: &str = "faultline-progress.json";
/// Size limit for an imported file. Progress for the whole course takes tens of kilobytes.
const MAX_BYTES: f64 = 1_000_000.0;

/// The result of the last action, with the previous progress if the action can be undone.
#[derive(Clone)]
struct ProgressChange {
    message: String,
    previous: Option<Progress>,
}

/// Renders the export, import and clear buttons.
#[component]
pub fn ProgressControls(store: ProgressStore) -> impl IntoView {
    let last_change = RwSignal::new(None::<ProgressChange>);
    let is_empty = Memo::new(move |_| store.is_empty());
    let report = move |message: String| last_change.set(Some(ProgressChange { message, previous: None }));
    let change = move |message: String, update: &dyn Fn(&mut Progress)| {
        let previous = Some(store.latest());
        store.update(update);
        last_change.set(Some(ProgressChange { message, previous }));
    };
    let export = move |_| {
        let blob = to_json(&store.latest())
            .ok_or_else(|| tr!("not enough memory").to_owned())
            .and_then(|text| text_blob(&text, "application/json"));
        match blob.and_then(|blob| download(FILE_NAME, &blob)) {
            Ok(()) => report(tr!("Saved as {file}.", file = FILE_NAME)),
            Err(error) => report(tr!("Couldn’t save the file: {error}.")),
        }
    };
    let clear = move |_| {
        change(tr!("Progress cleared.").to_owned(), &|progress| *progress = Progress::default());
        // The clear button is now disabled, so move the focus to Undo.
        request_animation_frame(|| _ = focus_on(".progress-controls .undo"));
    };
    let import = move |file: File| {
        leptos::task::spawn_local(async move {
            let name = file.name();
            match read_progress(&file).await {
                Ok(imported) => {
                    change(tr!("Added the progress in {file} to yours.", file = name), &|progress| {
                        progress.merge(&imported)
                    })
                }
                Err(error) => {
                    report(tr!("Couldn’t import {file}: {error}. Your progress is unchanged.", file = name))
                }
            }
        });
    };
    let undo = move |_| {
        if let Some(ProgressChange { previous: Some(progress), .. }) = last_change.get_untracked() {
            store.replace(&progress);
            report(tr!("Change undone.").to_owned());
            request_animation_frame(|| _ = focus_on(".progress-controls button"));
        }
    };
    view! {
        <section id="progress" class="progress-controls" aria-label=tr!("Your progress")>
            <p>{tr!("Your progress is stored only in this browser.")}</p>
            <button type="button" class="btn" disabled=move || is_empty.get() on:click=export>{tr!("Export progress")}</button>
            <FileButton label=tr!("Import progress…") accept=".json,application/json" on_select=import/>
            <button type="button" class="btn" disabled=move || is_empty.get() on:click=clear>{tr!("Clear progress")}</button>
            <span role="status">{move || last_change.get().map(|change| change.message)}</span>
            {move || last_change.with(|last| last.as_ref().is_some_and(|last| last.previous.is_some())).then(|| view! {
                <button type="button" class="btn undo" on:click=undo>{tr!("Undo")}</button>
            })}
        </section>
    }
}

/// Reads progress from an exported file. The error is a translated clause to embed in a sentence.
async fn read_progress(file: &File) -> Result<Progress, &'static str> {
    let invalid = tr!("it isn’t a Faultline progress file");
    if file.size() > MAX_BYTES {
        return Err(invalid);
    }
    let text = JsFuture::from(file.text()).await.map_err(|_| tr!("the browser cannot read it"))?;
    match from_json(&text.as_string().unwrap_or_default()) {
        // Unrelated JSON with a version field parses as empty progress, which is never exported.
        Ok(progress) if progress != Progress::default() => Ok(progress),
        Err(ProgressError::NewerVersion) => Err(tr!("it was saved by a newer version of Faultline")),
        _ => Err(invalid),
    }
}
