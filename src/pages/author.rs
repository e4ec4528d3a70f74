//! Where a lesson is written: its text at the left, the lesson at the right, playing as it does on its own page.
//!
//! The lesson is that page, in a frame: whatever happens in it, the text stays.

mod draft;
mod editor;
mod findings;
mod preview;

use faultline_lessons::Lesson;
use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ClipboardEvent, DataTransfer, DragEvent, File};

use self::editor::{Editor, TextField};
use self::findings::{Findings, Judged};
use self::preview::Preview;
use super::own::{LessonReader, text_at};
use crate::address::Address;
use crate::exchange::{download, text_blob};
use crate::ui::*;
use crate::widgets::{FileButton, Tabs, ThemeButton};
use crate::worker::LessonReading;

/// How long nothing is typed before the lesson follows, milliseconds.
const PAUSE: u32 = 400;
/// The largest file that is opened, bytes.
const MAX_BYTES: f64 = 1_000_000.0;
/// What the editor begins with, and what a new lesson does.
const EXAMPLE: &str = "author/example.md";
const EMPTY: &str = "author/new.md";

/// Everything on the page that others speak to.
#[derive(Clone, Copy)]
struct Writing {
    editor: Editor,
    reader: LessonReader,
    judged: RwSignal<Judged>,
    /// What has just been done, and the text that was there before it.
    done: RwSignal<Option<(String, Option<String>)>>,
    /// Fires when nothing has been typed for a while.
    pause: StoredValue<Option<Timeout>>,
}

/// The page.
#[component]
pub fn Author(address: Address) -> impl IntoView {
    let judged = RwSignal::new(Judged::Reading);
    let lesson = RwSignal::new(None::<Lesson>);
    let editor = Editor::new();
    let reader = LessonReader::new(move |said| {
        let now = match said {
            Ok(LessonReading::Good(good)) => {
                lesson.set(Some(*good));
                Judged::Good
            }
            Ok(LessonReading::Faults(faults)) => Judged::Faults(faults),
            Ok(_) => return,
            Err(why) => Judged::Stuck(why),
        };
        editor.mark(now.lines());
        judged.set(now);
    });
    let page = Writing { editor, reader, judged, done: RwSignal::new(None), pause: StoredValue::new(None) };
    page.begin(address.lesson.clone());
    let (shown, anew) = (RwSignal::new(0), RwSignal::new(0));
    let tabs = Tabs {
        label: "Panes",
        class: "author-tabs",
        prefix: "author-tab",
        names: vec!["Text", "Lesson"],
        chosen: shown.into(),
        choose: Callback::new(move |tab| shown.set(tab)),
        badge: Callback::new(|_| ().into_view()),
    };
    view! {
        <div class="author" data-shown=move || shown.get() on:dragover=|event: DragEvent| if brings_file(&event) { event.prevent_default() }
            on:drop=move |event: DragEvent| page.take(event.data_transfer(), || event.prevent_default())
            on:paste=move |event: ClipboardEvent| page.take(event.clipboard_data(), || event.prevent_default())
        >
            <Head page/>
            {(!address.warnings.is_empty()).then(|| view! { <p class="author-said" role="status">{address.warnings.join(" ")}</p> })}
            <main aria-label="Text and lesson">
                {tabs.view()}
                <div class="author-panes" id="author-tab-panel">
                    <section class="author-text" aria-label="Text">
                        <TextField editor typed=Callback::new(move |()| page.typed())/>
                        <Findings editor judged anew/>
                    </section>
                    <Preview lesson anew/>
                </div>
            </main>
        </div>
    }
}

/// What can be done with the text as a whole.
#[component]
fn Head(page: Writing) -> impl IntoView {
    let save = move |_| {
        let text = page.editor.text();
        let name = format!("{}.md", slug(&text));
        let saved = text_blob(&text, "text/markdown").and_then(|blob| download(&name, &blob));
        page.say(saved.map_or_else(
            |why| format!("It cannot be saved: {why}."),
            |()| format!("Saved as {name}. The Guide says how students get it."),
        ));
    };
    let undo = move |_| {
        if let Some((_, Some(before))) = page.done.get_untracked() {
            page.editor.put(&before);
            page.say("It is as it was before.".to_owned());
        }
    };
    view! {
        <header class="top author-head" aria-label="File">
            <a class="brand" href="./">"Faultline"</a>
            <h1>"A lesson of your own"</h1>
            <span class="author-said" role="status">{move || page.done.get().map(|(said, _)| said)}</span>
            {move || page.done.with(|done| matches!(done, Some((_, Some(_))))).then(|| view! {
                <button type="button" class="btn" on:click=undo>"Undo"</button>
            })}
            <span class="grow"></span>
            <a class="btn quiet" href="guide/" target="_blank">"Guide"</a>
            <button type="button" class="btn" on:click=move |_| page.open_ours(EMPTY, "A new lesson.")>"New"</button>
            <FileButton word="Open…" accept=".md,.markdown,.txt,text/markdown,text/plain" chosen=move |file| page.open(file)/>
            <button type="button" class="btn" on:click=save>"Save"</button>
            <ThemeButton/>
        </header>
    }
}

impl Writing {
    /// Puts there what was written last, what the address names, or else an example.
    fn begin(self, from: Option<String>) {
        let kept = draft::kept();
        if let Some(text) = &kept {
            self.editor.begin(text);
            self.typed();
        }
        let Some(from) = from else {
            if kept.is_none() {
                self.open_ours(EXAMPLE, "");
            }
            return;
        };
        leptos::task::spawn_local(async move {
            match text_at(&from).await {
                Ok(text) => {
                    self.replace(&text, format!("{from} is open."));
                    // What is changed now is the reader's own: a reload must not fetch the other over it.
                    let _ = window().history().and_then(|history| {
                        history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some("author/"))
                    });
                }
                Err(why) => self.say(format!("{from} cannot be opened: {why}.")),
            }
        });
    }

    fn say(self, said: String) {
        self.done.set(Some((said, None)));
    }

    /// The text has changed: it is kept at once, and read after a pause.
    fn typed(self) {
        let text = self.editor.text();
        if !draft::keep(&text) {
            self.say(
                "This browser does not keep what you write: save it before you close the page.".to_owned(),
            );
        }
        self.judged.update(Judged::outdate);
        self.pause.set_value(Some(Timeout::new(PAUSE, move || self.reader.read(self.editor.text()))));
    }

    /// Another text takes the place of the one that is there, which can be had back.
    fn replace(self, text: &str, said: String) {
        let before = Some(self.editor.text()).filter(|before| !before.trim().is_empty() && before != text);
        self.editor.put(text);
        self.done.set(Some((said, before)));
    }

    /// Opens a text of this site.
    fn open_ours(self, address: &'static str, said: &'static str) {
        leptos::task::spawn_local(async move {
            match text_at(address).await {
                Ok(text) if self.editor.text().is_empty() => {
                    self.editor.begin(&text);
                    self.typed();
                }
                Ok(text) => self.replace(&text, said.to_owned()),
                Err(why) => self.say(format!("It cannot be opened: {why}.")),
            }
        });
    }

    fn open(self, file: File) {
        let name = file.name();
        if file.size() > MAX_BYTES {
            return self.say(format!("{name} is too large for a lesson."));
        }
        leptos::task::spawn_local(async move {
            match JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string()) {
                Some(text) => self.replace(&text, format!("{name} is open.")),
                None => self.say(format!("{name} cannot be read.")),
            }
        });
    }

    /// Opens the file that was dropped or pasted, if it was one; text goes where the cursor is.
    fn take(self, data: Option<DataTransfer>, prevent: impl FnOnce()) {
        if let Some(file) = data.and_then(|data| data.files()).and_then(|files| files.get(0)) {
            prevent();
            self.open(file);
        }
    }
}

/// Whether a file is being dragged; text finds its way into the field by itself.
fn brings_file(event: &DragEvent) -> bool {
    let kinds = event.data_transfer().map(|data| data.types());
    kinds.is_some_and(|kinds| kinds.iter().any(|kind| kind.as_string().as_deref() == Some("Files")))
}

/// The lesson's name in its front matter, for its file.
fn slug(text: &str) -> String {
    let named = text.lines().take_while(|line| *line != "## ").find_map(|line| line.strip_prefix("slug:"));
    let known = |c: &char| c.is_ascii_lowercase() || c.is_ascii_digit() || *c == '-';
    let slug: String = named.unwrap_or_default().trim().chars().filter(known).take(60).collect();
    if slug.is_empty() { "lesson".to_owned() } else { slug }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_called_as_its_lesson() {
        assert_eq!(slug("---\nid: L00\nslug: one-of-three\n---\n"), "one-of-three");
        assert_eq!(slug("slug: ../../etc"), "etc");
        assert_eq!(slug("nothing"), "lesson");
    }
}
