//! Persistence of the learner's progress in the browser's local storage.
//!
//! If storage is full or blocked, progress is kept in memory for the lifetime of the page and the learner
//! sees a warning.

use faultline_course::find_lesson;
use faultline_player::{LessonProgress, PROGRESS_VERSION, Progress, Review};
use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::ui::*;

/// The storage key for course progress.
const STORAGE_KEY: &str = "faultline.progress";
/// The storage key under which unreadable data is backed up.
const BACKUP_KEY: &str = "faultline.progress.unreadable";

/// The window name of a preview frame. A preview starts with no progress and saves none.
pub const PREVIEW_FRAME_NAME: &str = "faultline-tried-out";

/// The reason progress cannot be saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StorageError {
    /// The browser blocks access to storage.
    Blocked,
    /// The storage quota is exhausted.
    Full,
    /// The stored data comes from a newer version of Faultline and must not be overwritten.
    NewerVersion,
}

impl StorageError {
    /// Returns the warning to show to the learner.
    pub fn message(self) -> &'static str {
        match self {
            StorageError::Blocked => {
                tr!(
                    "This browser is blocking storage, so your progress will be lost when you close the page."
                )
            }
            StorageError::Full => {
                tr!("This browser’s storage is full, so your progress will be lost when you close the page.")
            }
            StorageError::NewerVersion => {
                tr!(
                    "Your progress was saved by a newer version of Faultline and won’t be changed. New progress \
                     will be lost when you close the page."
                )
            }
        }
    }
}

/// An error from parsing saved progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProgressError {
    /// The data comes from a newer version of Faultline.
    NewerVersion,
    /// The data is corrupt or in another format.
    Invalid,
}

/// A reactive store of the learner's progress, shared through the context.
#[derive(Clone, Copy)]
pub struct ProgressStore {
    progress: RwSignal<Progress>,
    error: RwSignal<Option<StorageError>>,
    /// The storage key, or `None` for an in-memory store.
    key: Option<&'static str>,
}

impl ProgressStore {
    /// Returns the store from the context, loading the course progress on first use.
    pub fn provide() -> ProgressStore {
        if let Some(store) = use_context::<ProgressStore>() {
            return store;
        }
        ProgressStore::provide_with_key(Some(STORAGE_KEY))
    }

    /// Provides a separate store for a lesson outside the course, keyed by its URL. Without a URL, the
    /// store is in-memory only.
    pub fn provide_separate(url: Option<&str>) -> ProgressStore {
        // Leaking is fine, because a page creates at most one such store.
        let key = url.map(|url| &*format!("{STORAGE_KEY}:{url}").leak());
        ProgressStore::provide_with_key(key)
    }

    fn provide_with_key(key: Option<&'static str>) -> ProgressStore {
        let (progress, error) = match key.map(read) {
            None => (Progress::default(), None),
            Some(Ok(progress)) => (progress, None),
            Some(Err(error)) => (Progress::default(), Some(error)),
        };
        let store = ProgressStore { progress: RwSignal::new(progress), error: RwSignal::new(error), key };
        provide_context(store);
        store
    }

    /// Returns the progress in a lesson. Reactive.
    pub fn lesson(self, slug: &str) -> LessonProgress {
        self.progress.with(|progress| progress.lessons.get(slug).cloned().unwrap_or_default())
    }

    /// Reads the progress. Reactive.
    pub fn with<R>(self, read: impl FnOnce(&Progress) -> R) -> R {
        self.progress.with(read)
    }

    /// Returns the error that prevents saving, if any. Reactive.
    pub fn error(self) -> Option<StorageError> {
        self.error.get()
    }

    /// Returns the review question to ask today in the given lesson, if any. Reactive.
    pub fn due_review(self, slug: &str) -> Option<Review> {
        self.progress.with(|progress| progress.due_review(slug, today()).cloned())
    }

    /// Returns all progress, including any that other tabs have stored since this one loaded it.
    pub fn latest(self) -> Progress {
        let mut progress = self.key.and_then(|key| read(key).ok()).unwrap_or_default();
        self.progress.with_untracked(|own| progress.merge(own));
        progress
    }

    /// Returns `true` if no progress has been recorded. Reactive.
    pub fn is_empty(self) -> bool {
        self.progress.with(|progress| *progress == Progress::default())
    }

    /// Replaces all progress.
    pub fn replace(self, progress: &Progress) {
        self.update(|current| *current = progress.clone());
    }

    /// Saves a lesson's progress, keeping any that another tab has made in it.
    pub fn save_lesson(self, slug: &str, record: &LessonProgress) {
        let base = untrack(|| self.lesson(slug));
        self.update(|progress| {
            progress.lessons.entry(slug.to_owned()).or_default().update(&base, record);
            if find_lesson(slug).is_some() {
                progress.latest_lesson = slug.to_owned();
            }
        });
    }

    /// Applies `update` to the in-memory and stored progress. Storage is read again first, so that changes
    /// from other tabs are preserved.
    pub fn update(self, update: impl Fn(&mut Progress)) {
        self.progress.update(&update);
        let Some(key) = self.key.filter(|_| self.error.get_untracked() != Some(StorageError::NewerVersion))
        else {
            return;
        };
        let result = read(key).and_then(|mut stored| {
            update(&mut stored);
            write(key, &stored)
        });
        if self.error.get_untracked() != result.err() {
            self.error.set(result.err());
        }
    }
}

/// Returns the number of days since the Unix epoch, according to the browser's clock.
pub fn today() -> u32 {
    const DAY_MS: f64 = 86_400_000.0;
    (js_sys::Date::now() / DAY_MS) as u32
}

fn storage() -> Result<web_sys::Storage, StorageError> {
    local_storage().ok_or(StorageError::Blocked)
}

fn is_preview() -> bool {
    window().name().is_ok_and(|name| name == PREVIEW_FRAME_NAME)
}

fn read(key: &str) -> Result<Progress, StorageError> {
    if is_preview() {
        return Ok(Progress::default());
    }
    let storage = storage()?;
    let text = storage.get_item(key).map_err(|_| StorageError::Blocked)?;
    let Some(text) = text else {
        return Ok(Progress::default());
    };
    match from_json(&text) {
        Ok(progress) => Ok(progress),
        Err(ProgressError::NewerVersion) => Err(StorageError::NewerVersion),
        Err(ProgressError::Invalid) => {
            // Back up the unreadable data before it is overwritten.
            let _ = storage.set_item(BACKUP_KEY, &text);
            Ok(Progress::default())
        }
    }
}

/// Parses progress from JSON.
pub fn from_json(text: &str) -> Result<Progress, ProgressError> {
    let value = js_sys::JSON::parse(text).map_err(|_| ProgressError::Invalid)?;
    if version_of(&value).is_some_and(|version| version > f64::from(PROGRESS_VERSION)) {
        return Err(ProgressError::NewerVersion);
    }
    crate::platform::json::from_value(&value).ok_or(ProgressError::Invalid)
}

/// Serializes progress as JSON. Returns `None` if serialization fails.
pub fn to_json(progress: &Progress) -> Option<String> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    let value = progress.serialize(&serializer).ok()?;
    js_sys::JSON::stringify(&value).ok().map(String::from)
}

fn version_of(value: &JsValue) -> Option<f64> {
    js_sys::Reflect::get(value, &JsValue::from_str("version")).ok()?.as_f64()
}

fn write(key: &str, progress: &Progress) -> Result<(), StorageError> {
    if is_preview() {
        return Ok(());
    }
    let text = to_json(progress).ok_or(StorageError::Full)?;
    storage()?.set_item(key, &text).map_err(|_| StorageError::Full)
}
