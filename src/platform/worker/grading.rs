//! Replays a student's answer to a puzzle or a design problem. It comes from an untrusted file, so this happens in a
//! worker that the page can terminate. The same goes for the fingerprints of items.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_chunk::{chunk, fetch_all};
use faultline_course::{Lesson, LessonPart, PuzzleEntry};
use faultline_homework::{
    Fingerprint, Fingerprints, Item, ItemSource, Mark, PuzzleGrader, Task, design_fingerprint,
    exercise_fingerprint, grade_design,
};
use js_sys::Promise;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

use super::client::{WorkerTask, start_task};
use super::lessons::{self, fetch_text};
use super::message::{LessonPurpose, LessonRequest, LessonResponse, Request, Response};
use crate::ui::*;

thread_local! {
    /// The puzzles that this thread has loaded, each with its source.
    static PUZZLES: RefCell<Vec<(ItemSource, Rc<PuzzleGrader>)>> = const { RefCell::new(vec![]) };
}

/// The content of a [`Request::Grade`].
#[derive(Serialize, Deserialize)]
enum Job {
    /// Yields a [`Mark`].
    Grade(Task),
    /// Yields a [`Fingerprint`] or a clause for each item.
    Fingerprint(Vec<ItemSource>),
}

impl Job {
    fn request(&self) -> Request {
        Request::Grade(serde_json::to_string(self).expect("a job has only string keys"))
    }

    fn start<T: DeserializeOwned>(&self, on_done: impl Fn(Result<T, String>) + 'static) -> WorkerTask {
        let listener = move |response| match response {
            Response::Grade(json) => on_done(serde_json::from_str(&json).map_err(|error| error.to_string())),
            Response::Failed(reason) => on_done(Err(reason)),
            _ => {}
        };
        start_task(self.request(), Rc::new(RefCell::new(listener)))
    }
}

/// Computes the fingerprints of items in a new worker. `on_done` receives an entry for each, even if the worker fails.
pub fn start_fingerprinting(
    sources: Vec<ItemSource>,
    on_done: impl Fn(Fingerprints) + 'static,
) -> WorkerTask {
    Job::Fingerprint(sources.clone()).start(move |results: Result<Vec<_>, String>| {
        let results = results.unwrap_or_else(|reason| vec![Err(reason); sources.len()]);
        on_done(sources.iter().cloned().zip(results).collect());
    })
}

/// Grades puzzles and designs one at a time, reusing its worker. Dropping it cancels the one in progress.
pub struct PuzzleWorker {
    task: WorkerTask,
}

impl PuzzleWorker {
    /// Starts grading `task` in a new worker. `on_done` receives the mark of this task and of every later one. After
    /// an error, the worker may be dead.
    pub fn start(task: &Task, on_done: impl Fn(Result<Mark, String>) + 'static) -> PuzzleWorker {
        PuzzleWorker { task: Job::Grade(task.clone()).start(on_done) }
    }

    /// Grades a single task in a worker of its own.
    pub async fn grade_once(task: &Task) -> Mark {
        let (outcome, mut worker) = (Rc::new(RefCell::new(None::<Mark>)), None);
        let finished = Promise::new(&mut |resolve, _| {
            let outcome = outcome.clone();
            worker = Some(PuzzleWorker::start(task, move |result| {
                *outcome.borrow_mut() = Some(result.unwrap_or_else(|reason| Mark::ungraded(&reason)));
                let _ = resolve.call0(&JsValue::NULL);
            }));
        });
        let _ = JsFuture::from(finished).await;
        drop(worker);
        outcome.take().expect("the promise resolves only once there is an outcome")
    }

    /// Sends another task to the idle worker. Returns `false` if there is no worker or sending fails.
    pub fn grade_next(&self, task: &Task) -> bool {
        self.task.send(&Job::Grade(task.clone()).request())
    }
}

/// The eventual result of a [`Job`], as JSON.
type PendingResult = std::pin::Pin<Box<dyn Future<Output = Result<String, String>>>>;

chunk! { homework: fn load_grader(job: String) -> PendingResult { Box::pin(run_job(job)) } }
chunk! { design: fn judge_design(task: Task) -> Mark { grade_design(&task) } }
chunk! { design: fn hash_design(item: Item) -> Result<Fingerprint, String> { design_fingerprint(&item) } }
chunk! { lab: fn hash_exercise(source: ItemSource) -> Result<Fingerprint, String> { exercise_fingerprint(&source) } }

/// Runs a [`Job`] and returns its result, both as JSON.
pub async fn grade(job: String) -> Result<String, String> {
    load_grader(job).await.map_err(|error| error.to_string())?.await
}

async fn run_job(job: String) -> Result<String, String> {
    let json = match serde_json::from_str(&job).map_err(|error| error.to_string())? {
        Job::Grade(task) => serde_json::to_string(&grade_task(task).await),
        Job::Fingerprint(sources) => {
            let mut results = vec![];
            for source in sources {
                results.push(fingerprint(source).await);
            }
            serde_json::to_string(&results)
        }
    };
    json.map_err(|error| error.to_string())
}

async fn grade_task(task: Task) -> Mark {
    let mark = match task.item {
        Item::Design(_) => judge_design(task).await.map_err(|error| error.to_string()),
        _ => load_puzzle(task.source()).await.map(|it| it.grade(&task.item, &task.student, &task.answer)),
    };
    mark.unwrap_or_else(|reason| Mark::ungraded(&reason))
}

async fn fingerprint(source: ItemSource) -> Result<Fingerprint, String> {
    match source.item {
        Item::Design(_) => hash_design(source.item).await.map_err(|error| error.to_string())?,
        Item::Exercise(_) | Item::OwnExercise(_) => {
            hash_exercise(source).await.map_err(|error| error.to_string())?
        }
        Item::Puzzle(_) | Item::OwnPuzzle(_) => load_puzzle(source).await?.fingerprint(),
    }
}

async fn load_puzzle(source: ItemSource) -> Result<Rc<PuzzleGrader>, String> {
    if let Some(grader) =
        PUZZLES.with_borrow(|all| all.iter().find(|it| it.0 == source).map(|it| it.1.clone()))
    {
        return Ok(grader);
    }
    let puzzle = match &source.file {
        Some(file) => compile(file).await?,
        None => fetch_puzzle(source.item.slug(), &source.language).await?,
    };
    fetch_all(&faultline_player::chunks_for(&puzzle, LessonPart::Steps))
        .await
        .map_err(|error| error.to_string())?;
    let grader = Rc::new(PuzzleGrader::new(puzzle));
    PUZZLES.with_borrow_mut(|all| all.push((source, grader.clone())));
    Ok(grader)
}

/// Downloads one of the campaign's puzzles. `language` comes from a student's file, so an unknown one means English
/// instead of an error, which would keep the answer from being graded.
pub async fn fetch_puzzle(slug: &str, language: &str) -> Result<Lesson, String> {
    let campaign: Vec<PuzzleEntry> = fetch(PuzzleEntry::CAMPAIGN_URL).await?;
    let entry = campaign.iter().find(|entry| entry.slug == slug);
    fetch(&entry.ok_or(tr!("this version of Faultline has no such puzzle"))?.url(language)).await
}

async fn fetch<T: DeserializeOwned>(url: &str) -> Result<T, String> {
    let json = js_sys::JSON::parse(&fetch_text(url).await?);
    Ok(json
        .ok()
        .and_then(|json| crate::platform::json::from_value(&json))
        .ok_or(tr!("the file is damaged"))?)
}

async fn compile(source: &str) -> Result<Lesson, String> {
    let mut job =
        lessons::start(LessonRequest { text: source.to_owned(), purpose: LessonPurpose::Play }).await?;
    loop {
        if let Some(LessonResponse::Analyzed(analysis)) = job.run_for(f64::INFINITY) {
            return analysis
                .result
                .map_err(|errors| errors.into_iter().take(1).map(|it| it.message).collect());
        }
    }
}
