//! The work on one design in local storage, which `/design/` writes and the homework pages hand in.

use crate::draft;
use crate::lab::SavedWork;
use crate::ui::*;

/// The address of the work on a design problem, or on the visitor's own system.
#[derive(Clone, Debug)]
pub struct SavedDesign {
    /// The problem's slug, or an empty string.
    slug: String,
    /// Keeps apart the assignments of students who share a browser.
    owner: Option<String>,
}

impl SavedDesign {
    pub fn new(slug: &str, owner: Option<String>) -> SavedDesign {
        SavedDesign { slug: slug.to_owned(), owner }
    }

    /// Returns the key under which the editor keeps its text.
    pub fn draft_key(&self) -> String {
        let parts = ["faultline.design", &self.slug].into_iter().chain(self.owner.as_deref());
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(":")
    }

    /// Returns the editor's most recent text in any tab, unless it has never been edited.
    pub fn draft(&self) -> Option<String> {
        window().local_storage().ok()??.get_item(&self.draft_key()).ok()?
    }

    /// Returns the smallest design that has passed, and the drafts that were replaced.
    pub fn work(&self) -> SavedWork {
        SavedWork::load(self.owner.as_deref(), &self.work_slug())
    }

    /// Changes [`SavedDesign::work`]. Returns `false` if storage is blocked or full.
    pub fn update(&self, change: impl FnOnce(&mut SavedWork)) -> bool {
        let mut work = self.work();
        change(&mut work);
        work.save(self.owner.as_deref(), &self.work_slug())
    }

    /// Keeps a copy of the draft, which is about to be replaced.
    pub fn set_draft_aside(&self) {
        if let Some(draft) = self.draft() {
            self.update(|work| work.set_aside(&draft));
        }
    }

    /// Makes `text` the draft and the design to hand in, keeping copies of both. Returns `false` if storage is blocked
    /// or full.
    pub fn replace(&self, text: &str) -> bool {
        self.update(|work| {
            work.passed.take().into_iter().chain(self.draft()).for_each(|old| work.set_aside(&old))
        }) && draft::save(&self.draft_key(), text)
    }

    fn work_slug(&self) -> String {
        format!("design/{}", self.slug)
    }
}
