//! The verdict on a system that is working as it should.

use faultline_model::prelude::*;

/// Returns `text` as a good verdict, or as a neutral one while a safety property remains violated.
pub(crate) fn all_clear<P: Protocol>(global: &GlobalState<'_, P>, text: impl ToString) -> SystemVerdict {
    SystemVerdict::new(if global.is_safe() { Tone::Good } else { Tone::Neutral }, text, &[])
}
