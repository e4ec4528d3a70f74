//! Where a learner's progress is kept: the browser's own storage, and nowhere else.
//!
//! A storage that is full or forbidden loses nothing on screen: the progress then lives as long as
//! the page, and the learner is told so.

use faultline_lessons::{LessonProgress, PROGRESS_VERSION, Progress, Review};
use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::ui::*;

/// Under which name the course's is kept.
const KEY: &str = "faultline.progress";
/// Where text goes that could not be read, so that nothing is thrown away.
const ASIDE: &str = "faultline.progress.unreadable";

/// The name of a frame that shows a page to somebody who only looks how it would be: it begins as for a newcomer, and
/// keeps nothing.
pub const TRIED_OUT: &str = "faultline-tried-out";

/// Why progress is not kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StorageProblem {
    /// The browser forbids it.
    Forbidden,
    /// There is no room.
    Full,
    /// A newer program wrote what is there; it is left alone.
    Newer,
}

impl StorageProblem {
    /// For the learner.
    pub fn sentence(self) -> &'static str {
        match self {
            StorageProblem::Forbidden => {
                "This browser does not let the page keep your progress. It lasts until you close the page."
            }
            StorageProblem::Full => {
                "This browser’s storage is full, so your progress is not kept. It lasts until you close the page."
            }
            StorageProblem::Newer => {
                "Your progress was kept by a newer Faultline and is left as it is. What you do now lasts until \
                 you close the page."
            }
        }
    }
}

/// Why a text is not somebody's progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProgressError {
    /// A newer program wrote it.
    Newer,
    /// It is something else, or damaged.
    Other,
}

/// The learner's progress, for every component of the page.
#[derive(Clone, Copy)]
pub struct Shelf {
    progress: RwSignal<Progress>,
    trouble: RwSignal<Option<StorageProblem>>,
    /// Under which name it is kept; `None` where it lasts as long as the page.
    key: Option<&'static str>,
}

impl Shelf {
    /// What was kept before, put into the context. Asking twice gives the same shelf.
    pub fn provide() -> Shelf {
        if let Some(shelf) = use_context::<Shelf>() {
            return shelf;
        }
        Shelf::under(Some(KEY))
    }

    /// A shelf of its own for a lesson that is no part of the course: by the address that it came from, or for as
    /// long as the page lives.
    pub fn apart(address: Option<&str>) -> Shelf {
        // There is one such shelf a page.
        let key = address.map(|address| &*format!("{KEY}:{address}").leak());
        Shelf::under(key)
    }

    fn under(key: Option<&'static str>) -> Shelf {
        let (progress, trouble) = match key.map(read) {
            None => (Progress::default(), None),
            Some(Ok(progress)) => (progress, None),
            Some(Err(trouble)) => (Progress::default(), Some(trouble)),
        };
        let shelf = Shelf { progress: RwSignal::new(progress), trouble: RwSignal::new(trouble), key };
        provide_context(shelf);
        shelf
    }

    /// How far a lesson has come; subscribes.
    pub fn lesson(self, slug: &str) -> LessonProgress {
        self.progress.with(|progress| progress.lessons.get(slug).cloned().unwrap_or_default())
    }

    /// How many lessons are completed; subscribes.
    pub fn completed(self) -> usize {
        self.progress.with(Progress::completed)
    }

    /// Why progress is not kept, if it is not; subscribes.
    pub fn trouble(self) -> Option<StorageProblem> {
        self.trouble.get()
    }

    /// What comes back today in a lesson; subscribes.
    pub fn comeback(self, slug: &str) -> Option<Review> {
        self.progress.with(|progress| progress.comeback(slug, today()).cloned())
    }

    /// All of it; subscribes.
    pub fn all(self) -> Progress {
        self.progress.get()
    }

    /// Whether nothing is kept; subscribes.
    pub fn is_empty(self) -> bool {
        self.progress.with(|progress| *progress == Progress::default())
    }

    /// Keeps this and nothing of what was kept before.
    pub fn replace(self, progress: &Progress) {
        self.change(|kept| *kept = progress.clone());
    }

    /// Keeps a lesson's progress.
    pub fn keep(self, slug: &str, record: &LessonProgress) {
        self.change(|progress| drop(progress.lessons.insert(slug.to_owned(), record.clone())));
    }

    /// Changes what is kept. All else stays as it is in the storage: another tab may have written it since.
    pub fn change(self, change: impl Fn(&mut Progress)) {
        self.progress.update(&change);
        let Some(key) = self.key.filter(|_| self.trouble.get_untracked() != Some(StorageProblem::Newer))
        else {
            return;
        };
        let kept = read(key).and_then(|mut stored| {
            change(&mut stored);
            write(key, &stored)
        });
        if self.trouble.get_untracked() != kept.err() {
            self.trouble.set(kept.err());
        }
    }
}

/// The day by the learner's clock, in whole days since 1970.
pub fn today() -> u32 {
    const DAY_MS: f64 = 86_400_000.0;
    (js_sys::Date::now() / DAY_MS) as u32
}

fn storage() -> Result<web_sys::Storage, StorageProblem> {
    window().local_storage().ok().flatten().ok_or(StorageProblem::Forbidden)
}

fn tried_out() -> bool {
    window().name().is_ok_and(|name| name == TRIED_OUT)
}

fn read(key: &str) -> Result<Progress, StorageProblem> {
    if tried_out() {
        return Ok(Progress::default());
    }
    let storage = storage()?;
    let text = storage.get_item(key).map_err(|_| StorageProblem::Forbidden)?;
    let Some(text) = text else {
        return Ok(Progress::default());
    };
    match of_text(&text) {
        Ok(progress) => Ok(progress),
        Err(ProgressError::Newer) => Err(StorageProblem::Newer),
        Err(ProgressError::Other) => {
            // Somebody else's text, or a damaged one: put aside rather than overwritten.
            let _ = storage.set_item(ASIDE, &text);
            Ok(Progress::default())
        }
    }
}

/// Progress as it is kept and saved.
pub fn of_text(text: &str) -> Result<Progress, ProgressError> {
    let value = js_sys::JSON::parse(text).map_err(|_| ProgressError::Other)?;
    if version_of(&value).is_some_and(|version| version > f64::from(PROGRESS_VERSION)) {
        return Err(ProgressError::Newer);
    }
    crate::json::read(&value).ok_or(ProgressError::Other)
}

/// The text that [`of_text`] reads; nothing when there is no memory for it.
pub fn to_text(progress: &Progress) -> Option<String> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    let value = progress.serialize(&serializer).ok()?;
    js_sys::JSON::stringify(&value).ok().map(String::from)
}

fn version_of(value: &JsValue) -> Option<f64> {
    js_sys::Reflect::get(value, &JsValue::from_str("version")).ok()?.as_f64()
}

fn write(key: &str, progress: &Progress) -> Result<(), StorageProblem> {
    if tried_out() {
        return Ok(());
    }
    let text = to_text(progress).ok_or(StorageProblem::Full)?;
    storage()?.set_item(key, &text).map_err(|_| StorageProblem::Full)
}
