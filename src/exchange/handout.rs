//! Lessons to take along: as a file that opens anywhere, or as a package for a learning platform.
//!
//! What is in them is put together by the script of `scripts/handout/`, which is fetched when it is first asked for.

use faultline_lessons::{Chapter, planned};
use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::{Exchange, State, download, use_exchange};
use crate::ui::*;

/// The forms, by the names that the script has for them, with what they are for.
const FORMS: [(&str, &str, &str); 4] = [
    ("html", "HTML file", "One file that opens from a disk, without a network"),
    ("zip", "Zip", "The same as a folder for any web host"),
    ("scorm-1.2", "SCORM 1.2", "A package for a learning platform, which hears of the score"),
    ("scorm-2004", "SCORM 2004", "The same for platforms that speak the newer version (4th edition)"),
];

/// Hands out the lesson of that slug, or its whole chapter. In a page that was handed out itself there is
/// nothing to do it with.
#[component]
pub fn HandOut(slug: String) -> impl IntoView {
    let exchange = use_exchange();
    let script = Reflect::get(&window(), &"handOut".into()).ok()?.dyn_into::<Function>().ok()?;
    let script = StoredValue::new(script);
    let (chapter, lesson) = planned(&slug)?;
    let whole = RwSignal::new(false);
    let hand_out = move |form: &'static str| {
        let wanted = if whole.get_untracked() {
            let lessons = chapter.lessons.iter().filter(|lesson| lesson.written());
            Wanted {
                name: chapter_name(chapter),
                title: chapter.title,
                slugs: lessons.map(|l| l.slug).collect(),
            }
        } else {
            Wanted { name: slug.clone(), title: lesson.title, slugs: vec![lesson.slug] }
        };
        exchange.hand_out(script.get_value(), form, wanted);
    };
    let buttons = FORMS.map(|(form, word, about)| {
        let hand_out = hand_out.clone();
        view! { <button type="button" class="btn" title=about on:click=move |_| hand_out(form)>{word}</button> }
    });
    Some(view! {
        <div class="share">
            <div class="share-row" role="group" aria-label="Hand out">
                <span class="share-head" aria-hidden="true">"Hand out"</span>
                <select
                    class="input" aria-label="What to hand out"
                    on:change=move |event| whole.set(event_target_value(&event) == "chapter")
                >
                    <option value="lesson">"This lesson"</option>
                    <option value="chapter">{format!("The chapter “{}”", chapter.title)}</option>
                </select>
                {buttons.into_iter().collect_view()}
                <small>"Everything is inside. SCORM is for learning platforms such as Moodle, which then see the score."</small>
            </div>
        </div>
    })
}

/// What is to be handed out.
struct Wanted {
    /// What the file is called.
    name: String,
    title: &'static str,
    slugs: Vec<&'static str>,
}

fn chapter_name(chapter: &Chapter) -> String {
    let title = chapter.title.to_lowercase();
    let words: Vec<_> =
        title.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-")
}

impl Exchange {
    fn hand_out(self, script: Function, form: &'static str, wanted: Wanted) {
        let job = self.begin();
        self.state.set(State::Busy("Packing".to_owned(), 0, 1));
        leptos::task::spawn_local(async move {
            let made = made(&script, form, &wanted).await;
            if self.cancelled(job) {
                return;
            }
            match made.and_then(|(name, blob)| download(&name, &blob).map(|()| name)) {
                Ok(name) => self.say(false, format!("Saved as {name}."), self.can_go_back()),
                Err(why) => self.warn(format!("It could not be packed: {why}.")),
            }
        });
    }
}

/// The file's name and its content.
async fn made(script: &Function, form: &str, wanted: &Wanted) -> Result<(String, web_sys::Blob), String> {
    let why = |thrown: JsValue| match thrown.dyn_ref::<js_sys::Error>() {
        Some(error) => String::from(error.message()),
        None => "this browser cannot do it".to_owned(),
    };
    let slugs: Array = wanted.slugs.iter().map(|slug| JsValue::from_str(slug)).collect();
    let (name, title) = (wanted.name.as_str().into(), wanted.title.into());
    let made = script.call4(&JsValue::NULL, &form.into(), &name, &slugs, &title).map_err(why)?;
    let made = JsFuture::from(made.unchecked_into::<Promise>()).await.map_err(why)?;
    let made: Array = made.unchecked_into();
    Ok((made.get(0).as_string().unwrap_or_default(), made.get(1).unchecked_into()))
}
