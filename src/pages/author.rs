//! The authoring page, with a lesson's source, a reference for its protocol and a live preview.
//!
//! The preview runs in an iframe, so nothing that happens in it can affect the source.

mod diagnostics;
mod preview;
mod reference;
mod sheets;

use faultline_course::Lesson;
use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ClipboardEvent, DataTransfer, DragEvent, File};

use self::diagnostics::{CompileStatus, Diagnostics};
use self::preview::Preview;
use self::reference::{Names, Reference};
use self::sheets::Sheet;
use super::custom::{LessonCompiler, fetch_text};
use crate::platform::draft::{Draft, WorkKey};
use crate::platform::exchange::{download, text_blob};
use crate::platform::page_url::PageUrl;
use crate::platform::worker::{LessonPurpose, LessonResponse};
use crate::ui::widgets::editor::{CodeEditor, Editor, Language};
use crate::ui::widgets::{FileButton, Tabs, ThemeButton, focus_on};
use crate::ui::*;

/// Delay between the last keystroke and recompiling.
const DEBOUNCE_MS: u32 = 400;
/// Size limit for an opened file.
const MAX_BYTES: f64 = 1_000_000.0;
/// The example loaded on a first visit, and the template for a new lesson.
const EXAMPLE_URL: &str = "author/example.md";
const TEMPLATE_URL: &str = "author/new.md";
/// The description of the lesson format that completion uses.
const FORMAT_URL: &str = "author/format.json";

/// State shared by the page's components.
#[derive(Clone, Copy)]
pub struct AuthorState {
    editor: Editor,
    draft: Draft,
    compiler: LessonCompiler,
    status: RwSignal<CompileStatus>,
    /// The most recent version of the lesson that had no errors.
    lesson: RwSignal<Option<Lesson>>,
    /// The last action's status message, and whether the action replaced the text and can still be undone.
    last_action: RwSignal<Option<(String, bool)>>,
    /// The timer that triggers recompilation, while one is due.
    debounce: StoredValue<Option<Timeout>>,
}

/// Renders the authoring page.
#[component]
pub fn Author(url: PageUrl) -> impl IntoView {
    let status = RwSignal::new(CompileStatus::Compiling);
    let lesson = RwSignal::new(None::<Lesson>);
    let editor = Editor::new("");
    let names = Names { format: RwSignal::new(Default::default()), vocabularies: RwSignal::new(vec![]) };
    let debounce = StoredValue::new(None);
    let compiler = LessonCompiler::new(LessonPurpose::Edit, move |result| match result {
        // The text has changed since, and is about to be compiled again.
        _ if debounce.with_value(Option::is_some) => {}
        Ok(LessonResponse::Analyzed(analysis)) => {
            if !analysis.vocabularies.is_empty() {
                names.vocabularies.set(analysis.vocabularies);
            }
            let result = analysis.result.map(|compiled| lesson.set(Some(compiled)));
            status.set(result.map_or_else(CompileStatus::Errors, |()| CompileStatus::Compiled));
        }
        Ok(_) => {}
        Err(message) => status.set(CompileStatus::Aborted(message)),
    });
    let draft = Draft::open(Some(WorkKey::lesson()));
    let page =
        AuthorState { editor, draft, compiler, status, lesson, last_action: RwSignal::new(None), debounce };
    page.load_format(names);
    let draft = untrack(|| draft.with(|work| work.draft.clone())).filter(|text| !text.trim().is_empty());
    let shows_intro = RwSignal::new(url.lesson.is_none() && draft.is_none());
    page.load_initial(url.lesson.clone(), draft);
    let (active_tab, restart_count) = (RwSignal::new(0), RwSignal::new(0));
    let tabs = Tabs {
        label: tr!("Panes"),
        class: "author-tabs",
        prefix: "author-tab",
        names: [tr!("Text"), tr!("Protocol"), tr!("Lesson")].map(String::from).into(),
        selected: active_tab.into(),
        on_select: Callback::new(move |tab| active_tab.set(tab)),
        badge: Callback::new(|_| ().into_view()),
    };
    let code_editor = CodeEditor {
        editor,
        language: Language::Markdown,
        label: tr!("Lesson source"),
        on_change: Callback::new(move |_| page.handle_edit()),
        on_submit: None,
        complete: Callback::new(move |cursor| names.complete(&editor.text().read(), &cursor)),
    };
    view! {
        <div class="author" data-shown=move || active_tab.get() on:dragover=|event: DragEvent| if has_file(&event) { event.prevent_default() }
            on:drop:capture=move |event: DragEvent| page.handle_transfer(event.data_transfer(), || event.prevent_default())
            on:paste:capture=move |event: ClipboardEvent| page.handle_transfer(event.clipboard_data(), || event.prevent_default())
        >
            <Header page/>
            {(!url.warnings.is_empty()).then(|| view! { <p class="author-status" role="status">{url.warnings.join(" ")}</p> })}
            <main aria-label=tr!("Text and lesson")>
                {tabs.view()}
                <div class="author-panes" id="author-tab-panel">
                    <section class="author-text" aria-label=tr!("Text")>
                        {move || shows_intro.get().then(|| intro(shows_intro))}
                        {page.draft.notices(tr!("“Earlier draft” switches between them."))}
                        <div class="author-editor">{code_editor.view()}</div>
                        <Diagnostics editor status restart_count/>
                    </section>
                    <Reference names/>
                    <Preview lesson restart_count has_errors=Signal::derive(move || status.with(CompileStatus::is_failure))/>
                </div>
            </main>
        </div>
    }
}

/// Renders the instructions for a first-time author.
fn intro(is_shown: RwSignal<bool>) -> View {
    let dismiss = move |_| {
        is_shown.set(false);
        focus_on(".author-editor [role=textbox]");
    };
    view! {
        <div class="author-intro">
            <p>
                <b>{tr!("This example is yours to edit.")}</b>" "
                {tr!("Change a sentence, and the preview follows. A ## heading starts a step, and typing ``` offers scripts, questions and goals. Export… makes a file for your students.")}
            </p>
            <button type="button" class="btn" on:click=dismiss>{tr!("Got it")}</button>
        </div>
    }
}

/// Renders the header with the file commands.
#[component]
fn Header(page: AuthorState) -> impl IntoView {
    let save = move |_| {
        let text = page.text();
        let name = format!("{}.md", file_stem(&text));
        let result = text_blob(&text, "text/markdown").and_then(|blob| download(&name, &blob));
        page.report(result.map_or_else(
            |error| tr!("Couldn’t save the file: {error}."),
            |()| tr!("Saved as {file}. See the Guide for how to share it with students.", file = name),
        ));
    };
    let undo = move |_| {
        page.editor.undo();
        page.editor.go_to_line(1);
        page.report(tr!("Change undone.").to_owned());
    };
    let sheet = RwSignal::new(None);
    view! {
        <header class="top author-head" aria-label=tr!("File")>
            <a class="brand" href="./">"Faultline"</a>
            <h1>{tr!("Write a lesson")}</h1>
            <span class="author-status" role="status">{move || page.last_action.get().map(|(message, _)| message)}</span>
            {move || page.last_action.with(|action| matches!(action, Some((_, true)))).then(|| view! {
                <button type="button" class="btn" on:click=undo>{tr!("Undo")}</button>
            })}
            <span class="grow"></span>
            <a class="btn quiet" href="guide/" target="_blank">{tr!("Guide")}</a>
            <button type="button" class="btn" on:click=move |_| page.open_bundled(TEMPLATE_URL.to_owned(), tr!("Started a new lesson."))>{tr!("New")}</button>
            <Show when=move || page.draft.with(|work| !work.earlier_drafts.is_empty())>
                <button type="button" class="btn" on:click=move |_| page.restore_draft()>{tr!("Earlier draft")}</button>
            </Show>
            {Sheet::Start.button(sheet, tr!("Start from…"))}
            <FileButton label=tr!("Open…") accept=".md,.markdown,.txt,text/markdown,text/plain" on_select=move |file| page.open_file(file)/>
            <button type="button" class="btn" on:click=save>{tr!("Save")}</button>
            {Sheet::Export.button(sheet, tr!("Export…"))}
            <ThemeButton/>
        </header>
        {move || sheet.get().map(|open| untrack(|| open.view(sheet, page)))}
    }
}

impl AuthorState {
    /// Loads the initial text: the lesson at `url` if given, otherwise the saved draft or the example.
    fn load_initial(self, url: Option<String>, draft: Option<String>) {
        if let Some(text) = &draft {
            self.editor.reset(text);
            self.handle_edit();
        }
        let Some(url) = url else {
            if draft.is_none() {
                self.open_bundled(EXAMPLE_URL.to_owned(), "");
            }
            return;
        };
        leptos::task::spawn_local(async move {
            match fetch_text(&url).await {
                Ok(text) => {
                    self.replace(&text, tr!("Opened {source}.", source = url));
                    // Remove the lesson from the URL so that a reload doesn't overwrite the author's edits.
                    let _ = window().history().and_then(|history| {
                        history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some("author/"))
                    });
                }
                Err(error) => self.report(tr!("Couldn’t open {source}: {error}.", source = url)),
            }
        });
    }

    fn load_format(self, names: Names) {
        leptos::task::spawn_local(async move {
            let parse = |text: String| {
                let json = js_sys::JSON::parse(&text).unwrap_or_default();
                crate::platform::json::from_value(&json).ok_or_else(|| tr!("the file is damaged").to_owned())
            };
            match fetch_text(FORMAT_URL).await.and_then(parse) {
                Ok(format) => names.format.set(format),
                Err(error) => self.report(tr!("Couldn’t load the completions: {error}.")),
            }
        });
    }

    fn text(self) -> String {
        self.editor.text().get_untracked()
    }

    fn report(self, message: String) {
        self.last_action.set(Some((message, false)));
    }

    /// Saves the draft immediately and schedules recompilation.
    fn handle_edit(self) {
        // The Undo button would now undo this edit instead of the action.
        self.last_action.maybe_update(|action| action.take_if(|(_, can_undo)| *can_undo).is_some());
        self.draft.update(|work| work.draft = Some(self.text()));
        self.status.update(CompileStatus::invalidate);
        self.debounce.set_value(Some(Timeout::new(DEBOUNCE_MS, move || {
            self.debounce.set_value(None);
            self.compiler.compile(self.text());
        })));
    }

    /// Replaces the text, keeping the previous version for undo and among the earlier drafts.
    fn replace(self, text: &str, message: String) {
        let previous = self.text();
        let is_worth_keeping = !previous.trim().is_empty() && previous != text;
        if is_worth_keeping {
            self.draft.update(|work| work.set_aside(&previous));
        }
        self.editor.replace(text);
        self.last_action.set(Some((message, is_worth_keeping)));
    }

    fn restore_draft(self) {
        if let Some(earlier) = self.draft.take_earlier(Some(&self.text())) {
            self.editor.replace(&earlier);
            self.report(tr!("Your earlier draft is back.").to_owned());
        }
    }

    /// Opens a lesson that ships with the site.
    fn open_bundled(self, url: String, message: &'static str) {
        leptos::task::spawn_local(async move {
            match fetch_text(&url).await {
                Ok(text) if self.text().is_empty() => {
                    self.editor.reset(&text);
                    self.handle_edit();
                }
                Ok(text) => self.replace(&text, message.to_owned()),
                Err(error) => self.report(tr!("Couldn’t open the lesson: {error}.")),
            }
        });
    }

    fn open_file(self, file: File) {
        let name = file.name();
        if file.size() > MAX_BYTES {
            return self.report(tr!("{file} is too large for a lesson.", file = name));
        }
        leptos::task::spawn_local(async move {
            match JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string()) {
                Some(text) => self.replace(&text, tr!("Opened {source}.", source = name)),
                None => self.report(tr!("Couldn’t read {file}.", file = name)),
            }
        });
    }

    /// Opens a dropped or pasted file. Plain text is left to the browser's default handling.
    fn handle_transfer(self, data: Option<DataTransfer>, prevent_default: impl FnOnce()) {
        if let Some(file) = data.and_then(|data| data.files()).and_then(|files| files.get(0)) {
            prevent_default();
            self.open_file(file);
        }
    }
}

/// Returns `true` if the drag contains a file.
fn has_file(event: &DragEvent) -> bool {
    let kinds = event.data_transfer().map(|data| data.types());
    kinds.is_some_and(|kinds| kinds.iter().any(|kind| kind.as_string().as_deref() == Some("Files")))
}

/// Returns a safe file name based on the slug in the lesson's front matter.
fn file_stem(text: &str) -> String {
    let declared =
        text.lines().take_while(|line| !line.starts_with("## ")).find_map(|line| line.strip_prefix("slug:"));
    let is_allowed = |c: &char| c.is_ascii_lowercase() || c.is_ascii_digit() || *c == '-';
    let slug: String = declared.unwrap_or_default().trim().chars().filter(is_allowed).take(60).collect();
    if slug.is_empty() { "lesson".to_owned() } else { slug }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_stem_is_the_sanitized_slug() {
        assert_eq!(file_stem("---\ntitle: One\nslug: one-of-three\n---\n"), "one-of-three");
        assert_eq!(file_stem("slug: ../../etc"), "etc");
        assert_eq!(file_stem("nothing"), "lesson");
        assert_eq!(file_stem("---\n---\n## First step\nslug: in-the-body\n"), "lesson");
    }
}
