//! Compiles custom lessons. Their source is untrusted and may take arbitrarily long to run, so this happens
//! in a worker that the page can terminate.

use std::cell::RefCell;
use std::sync::OnceLock;

use faultline_catalog as catalog;
use faultline_chunk::{chunk, fetch_all};
use faultline_course::authoring::{Analysis, Analyzer};
use faultline_course::{chapters, compile_all, glossary, init_outline, init_presentations};
use faultline_player::prepare;
use faultline_verify::Checker;
use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::message::{LessonPurpose, LessonRequest, LessonResponse};
use super::search::now_ms;

/// The sources of the glossary and of the presentations, cached after the first fetch.
static REFERENCES: OnceLock<[String; 2]> = OnceLock::new();

thread_local! {
    /// Remembers what succeeded in the previous version of the lesson being edited.
    static ANALYZER: RefCell<Analyzer> = RefCell::new(Analyzer::new(prepare::dry_run));
}

/// A lesson compilation in progress.
pub trait LessonJob {
    /// Runs for about `millis` milliseconds. Returns the result if the job has finished.
    fn run_for(&mut self, millis: f64) -> Option<LessonResponse>;
    /// Returns a progress report.
    fn progress(&self) -> LessonResponse;
}

chunk! { compiler: fn load_compiler() -> fn(LessonRequest, [String; 2]) -> Box<dyn LessonJob> { new_job } }

/// Fetches the compiler and the protocols that the lesson mentions, then starts the job.
pub async fn start(request: LessonRequest) -> Result<Box<dyn LessonJob>, String> {
    let create_job = load_compiler().await.map_err(|error| error.to_string())?;
    // A worker can't read the course outline from the document, so fetch it along with the glossary.
    if chapters().is_empty() {
        let outline = fetch_text("author/course.txt").await?;
        init_outline(|| outline);
    }
    if REFERENCES.get().is_none() {
        let texts =
            [fetch_text("author/glossary.json").await?, fetch_text("author/presentations.json").await?];
        REFERENCES.get_or_init(|| texts);
    }
    for entry in catalog::protocols().iter().filter(|entry| request.text.contains(entry.slug)) {
        catalog::fetch(entry.slug).await.map_err(|error| error.to_string())?;
    }
    let chunks = [faultline_scene::all_chunks(), faultline_player::activity_chunks()].concat();
    fetch_all(&chunks).await.map_err(|error| error.to_string())?;
    Ok(create_job(request, REFERENCES.get().cloned().unwrap_or_default()))
}

/// Fetches a text file from this site. Works both on the main thread and in a worker.
pub(super) async fn fetch_text(url: &str) -> Result<String, String> {
    let fetch_error = |_: JsValue| format!("failed to fetch {url}");
    let scope = js_sys::global();
    let fetch: Function = Reflect::get(&scope, &"fetch".into()).map_err(fetch_error)?.unchecked_into();
    let response = fetch.call1(&scope, &url.into()).map_err(fetch_error)?;
    let response = JsFuture::from(js_sys::Promise::resolve(&response)).await.map_err(fetch_error)?;
    let response: web_sys::Response = response.unchecked_into();
    if !response.ok() {
        return Err(fetch_error(JsValue::NULL));
    }
    let text = JsFuture::from(response.text().map_err(fetch_error)?).await.map_err(fetch_error)?;
    Ok(text.as_string().unwrap_or_default())
}

enum Phase {
    /// Everything has been fetched. Reported before compiling, so that the page can start its timeout.
    Ready(LessonRequest),
    Compiling(LessonRequest),
    Checking(Box<Checker>),
    Done,
}

fn new_job(request: LessonRequest, [terms, presentations]: [String; 2]) -> Box<dyn LessonJob> {
    glossary::init(|| serde_json::from_str(&terms).unwrap_or_default());
    init_presentations(|| serde_json::from_str(&presentations).unwrap_or_default());
    Box::new(Phase::Ready(request))
}

impl LessonJob for Phase {
    fn run_for(&mut self, millis: f64) -> Option<LessonResponse> {
        let deadline = now_ms() + millis;
        match std::mem::replace(self, Phase::Done) {
            Phase::Ready(request) => *self = Phase::Compiling(request),
            Phase::Compiling(LessonRequest { text, purpose: LessonPurpose::Edit }) => {
                let analysis = ANALYZER.with_borrow_mut(|analyzer| analyzer.analyze(&text));
                return Some(LessonResponse::Analyzed(Box::new(analysis)));
            }
            Phase::Compiling(LessonRequest { text, purpose }) => match compile_all("", &text) {
                Ok(lesson) if purpose == LessonPurpose::Check => {
                    *self = Phase::Checking(Box::new(Checker::new(lesson)))
                }
                result => {
                    if let Ok(lesson) = &result {
                        // The player reports a failing script if the learner gets to it.
                        (0..lesson.steps.len()).for_each(|step| drop(prepare::dry_run(lesson, step)));
                    }
                    return Some(LessonResponse::Analyzed(Box::new(Analysis {
                        result,
                        vocabularies: vec![],
                    })));
                }
            },
            Phase::Checking(mut checker) => {
                while checker.step() {
                    if now_ms() >= deadline {
                        *self = Phase::Checking(checker);
                        return None;
                    }
                }
                return Some(LessonResponse::Checked(checker.report()));
            }
            Phase::Done => {}
        }
        None
    }

    fn progress(&self) -> LessonResponse {
        let (done, count) = match self {
            Phase::Checking(checker) => checker.progress(),
            _ => (0, 0),
        };
        LessonResponse::Checking(done, count)
    }
}
