//! The sheets below the header: choosing a starting point, and exporting the lesson.

use faultline_catalog as catalog;
use faultline_course::{Lesson, PuzzleEntry, chapters};
use js_sys::{Array, JSON};
use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast;

use super::AuthorState;
use super::diagnostics::CompileStatus;
use super::preview::to_js;
use crate::lesson::fetch_campaign;
use crate::platform::exchange::{HANDOUT_FORMATS, download};
use crate::platform::language;
use crate::ui::script::Script;
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// A sheet of the authoring page.
#[derive(Clone, Copy, PartialEq)]
pub enum Sheet {
    Start,
    Export,
}

impl Sheet {
    /// Renders the button that opens and closes the sheet.
    pub fn button(self, open: RwSignal<Option<Sheet>>, label: &'static str) -> View {
        let is_open = move || open.get() == Some(self);
        view! {
            <button
                type="button" class="btn" id=self.button_id() aria-expanded=move || is_open().to_string()
                on:click=move |_| open.set((!is_open()).then_some(self))
            >
                {label}
            </button>
        }
    }

    fn button_id(self) -> &'static str {
        match self {
            Sheet::Start => "author-start",
            Sheet::Export => "author-export",
        }
    }

    pub fn view(self, open: RwSignal<Option<Sheet>>, page: AuthorState) -> View {
        let close = move || {
            focus_on(&format!("#{}", self.button_id()));
            open.set(None);
        };
        request_animation_frame(|| {
            focus_on(".sheet :is(select, button):enabled");
        });
        let (label, content) = match self {
            Sheet::Start => (tr!("Starting point"), start_controls(page, close)),
            Sheet::Export => (tr!("Export"), export_controls(page)),
        };
        view! {
            <section class="sheet" aria-label=label on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { close() }>
                {content}
                <button type="button" class="btn square quiet" aria-label=tr!("Close") on:click=move |_| close()>{Icon::Close.view()}</button>
            </section>
        }
    }
}

fn start_controls(page: AuthorState, close: impl Fn() + Copy + 'static) -> View {
    let lessons = chapters().iter().map(|chapter| {
        let options = chapter.lessons.iter().map(|lesson| option(lesson.slug, lesson.title));
        view! { <optgroup label=translate(chapter.title)>{options.collect_view()}</optgroup> }
    });
    let protocols = catalog::protocols().iter().map(|protocol| option(protocol.slug, protocol.name));
    let campaign = fetch_campaign();
    let puzzles = move || {
        let option = |entry: &PuzzleEntry| {
            let title = entry.title(language::active().unwrap_or_default()).to_owned();
            view! { <option value=entry.slug.clone()>{title}</option> }
        };
        campaign.with(|entries| entries.iter().map(option).collect_view())
    };
    let picker = |label: &'static str, action: &'static str, directory: &'static str, options: View| {
        let select = NodeRef::<leptos::html::Select>::new();
        let open = move |_| {
            if let Some(select) = select.get_untracked() {
                page.open_bundled(
                    format!("author/{directory}/{}.md", select.value()),
                    tr!("Opened a starting point."),
                );
                close();
            }
        };
        view! {
            <div class="author-picker">
                <label>{label}<select class="input" node_ref=select>{options}</select></label>
                <button type="button" class="btn" on:click=open>{action}</button>
            </div>
        }
    };
    view! {
        {picker(tr!("A course lesson"), tr!("Edit a copy"), "lessons", lessons.collect_view())}
        {picker(tr!("A protocol"), tr!("Start a lesson"), "protocols", protocols.collect_view())}
        {picker(tr!("A puzzle"), tr!("Start a puzzle"), "puzzles", puzzles.into_view())}
    }
}

fn option(slug: &'static str, name: &'static str) -> View {
    view! { <option value=slug>{translate(name)}</option> }
}

fn export_controls(page: AuthorState) -> View {
    let is_ready = move || page.status.get() == CompileStatus::Compiled;
    // Identifies the export in progress. Clearing it cancels the export.
    let job = RwSignal::new(None::<u32>);
    let job_count = StoredValue::new(0);
    let export = move |format: &'static str| {
        let Some(lesson) = page.lesson.get_untracked() else { return };
        job_count.update_value(|count| *count += 1);
        let id = Some(job_count.get_value());
        job.set(id);
        leptos::task::spawn_local(async move {
            let result = package(format, &lesson).await;
            if job.try_get_untracked() == Some(id) {
                job.set(None);
                page.report(match result.and_then(|(name, blob)| download(&name, &blob).map(|()| name)) {
                    Ok(name) => tr!("Saved as {name}."),
                    Err(reason) => tr!("Couldn't create the handout: {reason}."),
                });
            }
        });
    };
    let buttons = HANDOUT_FORMATS.map(|(format, label, tooltip)| {
        view! {
            <button type="button" class="btn" title=translate(tooltip) disabled=move || !is_ready() on:click=move |_| export(format)>
                {translate(label)}
            </button>
        }
    });
    let status = move || match (job.get(), page.status.get()) {
        (Some(_), _) => view! {
            <progress aria-label=tr!("Packaging")></progress>
            <button type="button" class="btn" on:click=move |_| job.set(None)>{tr!("Cancel")}</button>
        },
        (None, CompileStatus::Errors(_) | CompileStatus::Aborted(_)) => {
            view! { <p>{tr!("Fix the lesson’s errors to export it.")}</p> }
        }
        (None, _) => view! {
            <p>{tr!("Each download is self-contained. SCORM packages report scores to systems such as Moodle.")}</p>
        },
    };
    view! { {buttons.into_iter().collect_view()}{status} }
}

/// Packages a lesson with the app, using `scripts/handout/`. Returns the file's name and data.
async fn package(format: &str, lesson: &Lesson) -> Result<(String, web_sys::Blob), String> {
    let json = JSON::stringify(&to_js(lesson)).map(Into::into).unwrap_or_default();
    let (slug, title) = (lesson.slug.as_str(), lesson.title.as_str());
    let arguments = [format.into(), slug.into(), Array::of1(&slug.into()).into(), title.into(), json];
    let global = Script::from(wasm_bindgen::JsValue::from(window()));
    let file: Array = global.call_async("handOut", &arguments).await?.unchecked_into();
    Ok((file.get(0).as_string().unwrap_or_default(), file.get(1).unchecked_into()))
}
