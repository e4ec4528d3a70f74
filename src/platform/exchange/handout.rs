//! Controls for downloading lessons as a standalone HTML file or a SCORM package.
//!
//! The files are assembled by the script in `scripts/handout/`, which is loaded on first use.

use faultline_course::{Chapter, find_lesson};
use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::{Exchange, ExchangeStatus, download, use_exchange};
use crate::ui::*;

/// The handout formats: the script's ID for the format, the button label, and the tooltip.
pub const FORMATS: [(&str, &str, &str); 4] = [
    ("html", msg!("HTML file"), msg!("A single file that works offline")),
    ("zip", msg!("Zip"), msg!("A folder that you can upload to any web host")),
    ("scorm-1.2", msg!("SCORM 1.2"), msg!("A package that reports scores to a learning management system")),
    ("scorm-2004", msg!("SCORM 2004"), msg!("A package for systems that require SCORM 2004 (4th Edition)")),
];

/// Renders the download controls for the lesson `slug` and its chapter. Renders nothing inside a handout,
/// which doesn't include the packaging script.
#[component]
pub fn HandoutControls(slug: String) -> impl IntoView {
    let exchange = use_exchange();
    let packager = Reflect::get(&window(), &"handOut".into()).ok()?.dyn_into::<Function>().ok()?;
    let packager = StoredValue::new(packager);
    let (chapter, lesson) = find_lesson(&slug)?;
    let whole_chapter = RwSignal::new(false);
    let save = move |format: &'static str| {
        let contents = if whole_chapter.get_untracked() {
            Contents {
                file_stem: chapter_slug(chapter),
                title: chapter.title,
                slugs: chapter.lessons.iter().map(|lesson| lesson.slug).collect(),
            }
        } else {
            Contents { file_stem: slug.clone(), title: lesson.title, slugs: vec![lesson.slug] }
        };
        exchange.save_handout(packager.get_value(), format, contents);
    };
    let buttons = FORMATS.map(|(format, label, tooltip)| {
        let save = save.clone();
        view! {
            <button type="button" class="btn" title=translate(tooltip) on:click=move |_| save(format)>
                {translate(label)}
            </button>
        }
    });
    Some(view! {
        <div class="share">
            <div class="share-row" role="group" aria-label=tr!("Hand out")>
                <span class="share-head" aria-hidden="true">{tr!("Hand out")}</span>
                <select
                    class="input" aria-label=tr!("What to hand out")
                    on:change=move |event| whole_chapter.set(event_target_value(&event) == "chapter")
                >
                    <option value="lesson">{tr!("This lesson")}</option>
                    <option value="chapter">{tr!("The chapter “{title}”", title = translate(chapter.title))}</option>
                </select>
                {buttons.into_iter().collect_view()}
                <small>{tr!("Each download is self-contained. SCORM packages report scores to systems such as Moodle.")}</small>
            </div>
        </div>
    })
}

/// The lessons that go into a handout.
struct Contents {
    /// The part of the file name that identifies the lesson or chapter.
    file_stem: String,
    title: &'static str,
    slugs: Vec<&'static str>,
}

fn chapter_slug(chapter: &Chapter) -> String {
    let title = chapter.title.to_lowercase();
    let words: Vec<_> =
        title.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-")
}

impl Exchange {
    fn save_handout(self, packager: Function, format: &'static str, contents: Contents) {
        let job = self.start_job();
        self.status.set(ExchangeStatus::Busy(tr!("Packaging").to_owned(), 0, 1));
        leptos::task::spawn_local(async move {
            let result = package(&packager, format, &contents).await;
            if self.is_canceled(job) {
                return;
            }
            match result.and_then(|(name, blob)| download(&name, &blob).map(|()| name)) {
                Ok(name) => self.show_message(false, tr!("Saved as {name}."), self.can_go_back()),
                Err(reason) => self.warn(tr!("Couldn't create the handout: {reason}.")),
            }
        });
    }
}

/// Runs the packaging script and returns the file's name and data.
async fn package(
    packager: &Function,
    format: &str,
    contents: &Contents,
) -> Result<(String, web_sys::Blob), String> {
    let describe = |thrown: JsValue| match thrown.dyn_ref::<js_sys::Error>() {
        Some(error) => String::from(error.message()),
        None => tr!("this browser doesn't support it").to_owned(),
    };
    let slugs: Array = contents.slugs.iter().map(|slug| JsValue::from_str(slug)).collect();
    let (stem, title) = (contents.file_stem.as_str().into(), contents.title.into());
    let promise = packager.call4(&JsValue::NULL, &format.into(), &stem, &slugs, &title).map_err(describe)?;
    let file = JsFuture::from(promise.unchecked_into::<Promise>()).await.map_err(describe)?;
    let file: Array = file.unchecked_into();
    Ok((file.get(0).as_string().unwrap_or_default(), file.get(1).unchecked_into()))
}
