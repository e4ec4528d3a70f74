//! A wrapper for protocol state that exists only to be displayed.

use std::hash::{Hash, Hasher};

use serde::Serialize;

/// A value that is ignored by equality and hashing, and so by digests and searches.
///
/// Protocol logic must not depend on it. Prefer [`faultline_model::ProtocolDisplay::DisplayState`], which handlers can't
/// see. This is for values that must travel in a message, survive on disk or reach the ghost state, and for those that
/// only the inside of a handler knows.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct DisplayOnly<T>(pub T);

impl<T> PartialEq for DisplayOnly<T> {
    fn eq(&self, _: &DisplayOnly<T>) -> bool {
        true
    }
}

impl<T> Eq for DisplayOnly<T> {}

impl<T> Hash for DisplayOnly<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
