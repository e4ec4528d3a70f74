//! The fingerprints of the items that a teacher picks, which go into the assignment's link.

use faultline_homework::{Assignment, Build, Fingerprints, Item, ItemSource};

use crate::platform::location::build_name;
use crate::platform::worker::start_fingerprinting;
use crate::ui::*;

/// The fingerprints that a worker has computed so far.
#[derive(Clone, Copy)]
pub struct Fingerprinter {
    known: RwSignal<Fingerprints>,
}

impl Fingerprinter {
    /// Computes the missing fingerprints whenever the result of `sources` changes.
    pub fn new(sources: impl Fn() -> Vec<ItemSource> + 'static) -> Fingerprinter {
        let (known, worker) = (RwSignal::new(Fingerprints::new()), StoredValue::new(None));
        let is_missing = move |source: &ItemSource| known.with(|known| !known.contains_key(source));
        let missing = Memo::new(move |_| sources().into_iter().filter(is_missing).collect::<Vec<_>>());
        effect(move |_| {
            let (sources, on_done) = (missing.get(), move |found| known.update(|known| known.extend(found)));
            worker.set_value((!sources.is_empty()).then(|| start_fingerprinting(sources, on_done)));
        });
        Fingerprinter { known }
    }

    /// Describes this build for an assignment, or returns `None` while the worker is busy. Reactive.
    ///
    /// The error is an item that can't be loaded, and the reason as a clause.
    pub fn build_for(self, assignment: &Assignment) -> Option<Result<Build, (Item, String)>> {
        let mut fingerprints = vec![];
        for item in assignment.items() {
            match self.known.with(|known| known.get(&assignment.source(item, "")).cloned())? {
                Ok(fingerprint) => fingerprints.push((item.clone(), fingerprint)),
                Err(reason) => return Some(Err((item.clone(), reason))),
            }
        }
        Some(Ok(Build::new(&build_name(), fingerprints)))
    }

    /// Returns `true` if an item is known to have changed since `assignment` was made. Reactive.
    pub fn has_changed(self, item: &Item, assignment: &Assignment) -> bool {
        self.known.with(|known| assignment.has_changed(item, known))
    }

    /// Tries again to load the items that have failed to.
    pub fn retry(self) {
        self.known.update(|known| known.retain(|_, result| result.is_ok()));
    }
}
